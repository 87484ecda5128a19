// SPDX-License-Identifier: MIT
#include "cheap.h"

#include <sodium.h>
#include <string.h>

#define MARK      "a cheap hashing" /* begins a state, and the sum follows */
#define KEY_PAIRS 1024U             /* enough that the keys of 64 nodes rarely evict each other */

/* Declares cheap_NAME, which gets the calls of crypto_NAME, and real_NAME, which is the original.
 */
#define WRAP(name)                                                      \
    typeof(crypto_##name) cheap_##name __asm__("__wrap_crypto_" #name); \
    typeof(crypto_##name) real_##name __asm__("__real_crypto_" #name)

WRAP(generichash_init);
WRAP(generichash_update);
WRAP(generichash_final);
WRAP(generichash);
WRAP(sign_seed_keypair);

struct key_pair {
    bool is_known;
    uint8_t seed[crypto_sign_SEEDBYTES];
    uint8_t public_key[crypto_sign_PUBLICKEYBYTES];
    uint8_t secret_key[crypto_sign_SECRETKEYBYTES];
};

static bool is_enabled;

void cheap_enable(void)
{
    is_enabled = true;
}

/* Two rounds, so that a flipped bit in the next word cannot cancel one in this word. */
static uint64_t mix(uint64_t sum)
{
    sum = (sum ^ sum >> 30) * UINT64_C(0xBF58476D1CE4E5B9);
    sum = (sum ^ sum >> 27) * UINT64_C(0x94D049BB133111EB);
    return sum ^ sum >> 31;
}

static uint64_t absorb(uint64_t sum, const uint8_t *bytes, size_t length)
{
    size_t at = 0;
    for (; at + sizeof sum <= length; at += sizeof sum) {
        uint64_t word;
        memcpy(&word, bytes + at, sizeof word);
        sum = mix(sum ^ word);
    }
    uint64_t rest = length;
    for (; at < length; at++) {
        rest = rest << 8 | bytes[at];
    }
    return mix(sum ^ rest);
}

static void squeeze(uint64_t sum, uint8_t *hash, size_t length)
{
    for (size_t at = 0; at < length; at += sizeof sum) {
        const uint64_t word = mix(sum + at);
        memcpy(hash + at, &word, length - at < sizeof word ? length - at : sizeof word);
    }
}

static bool is_cheap(const crypto_generichash_state *state)
{
    return memcmp(state->opaque, MARK, sizeof MARK) == 0;
}

static uint64_t load(const crypto_generichash_state *state)
{
    uint64_t sum;
    memcpy(&sum, state->opaque + sizeof MARK, sizeof sum);
    return sum;
}

static void store(crypto_generichash_state *state, uint64_t sum)
{
    memcpy(state->opaque, MARK, sizeof MARK);
    memcpy(state->opaque + sizeof MARK, &sum, sizeof sum);
}

int cheap_generichash_init(crypto_generichash_state *state, const uint8_t *key, size_t key_length,
                           size_t hash_length)
{
    if (!is_enabled || key_length == 0) {
        return real_generichash_init(state, key, key_length, hash_length);
    }
    store(state, absorb(hash_length, key, key_length));
    return 0;
}

int cheap_generichash_update(crypto_generichash_state *state, const uint8_t *bytes,
                             unsigned long long length)
{
    if (!is_cheap(state)) {
        return real_generichash_update(state, bytes, length);
    }
    store(state, absorb(load(state), bytes, (size_t)length));
    return 0;
}

int cheap_generichash_final(crypto_generichash_state *state, uint8_t *hash, size_t length)
{
    if (!is_cheap(state)) {
        return real_generichash_final(state, hash, length);
    }
    squeeze(load(state), hash, length);
    return 0;
}

/* Is the result a cheap signature, or a token of a hash chain? */
static bool is_proof(size_t hash_length, const uint8_t *bytes, size_t length)
{
    static const char domain[] = "vipgossip-1 ";
    const bool has_domain =
        length >= sizeof domain && memcmp(bytes, domain, sizeof domain - 1) == 0;
    return hash_length == crypto_sign_BYTES ||
           (hash_length == crypto_generichash_BYTES_MIN && has_domain);
}

int cheap_generichash(uint8_t *hash, size_t hash_length, const uint8_t *bytes,
                      unsigned long long length, const uint8_t *key, size_t key_length)
{
    if (!is_enabled || !is_proof(hash_length, bytes, (size_t)length)) {
        return real_generichash(hash, hash_length, bytes, length, key, key_length);
    }
    const uint64_t keyed = absorb(hash_length, key, key_length);
    squeeze(absorb(keyed, bytes, (size_t)length), hash, hash_length);
    return 0;
}

/* Every node derives the keys of all nodes, and every run uses the same names. */
int cheap_sign_seed_keypair(uint8_t *public_key, uint8_t *secret_key, const uint8_t *seed)
{
    static struct key_pair pairs[KEY_PAIRS];
    struct key_pair *pair = &pairs[absorb(0, seed, crypto_sign_SEEDBYTES) % KEY_PAIRS];
    if (!pair->is_known || memcmp(pair->seed, seed, sizeof pair->seed) != 0) {
        memcpy(pair->seed, seed, sizeof pair->seed);
        pair->is_known = real_sign_seed_keypair(pair->public_key, pair->secret_key, seed) == 0;
    }
    memcpy(public_key, pair->public_key, sizeof pair->public_key);
    memcpy(secret_key, pair->secret_key, sizeof pair->secret_key);
    return pair->is_known ? 0 : -1;
}
