// SPDX-License-Identifier: MIT
#include "chain.h"

#include "common/bytes.h"

#include <sodium.h>
#include <string.h>

#define STEP_DOMAIN  "vipgossip-1 token"
#define CHAIN_DOMAIN "vipgossip-1 chain"
#define DOMAIN_BYTES (sizeof(STEP_DOMAIN) - 1)
static_assert(sizeof(CHAIN_DOMAIN) == sizeof(STEP_DOMAIN), "both domains have the same length");

/* The input of one hash step. */
struct walk {
    uint8_t domain[DOMAIN_BYTES];
    uint8_t node[4];
    uint8_t incarnation[8];
    uint8_t token[TOKEN_BYTES];
};
static_assert(sizeof(struct walk) == DOMAIN_BYTES + 4 + 8 + TOKEN_BYTES, "no gaps");

static struct walk begin_walk(const struct chain_author *author,
                              const uint8_t token[static TOKEN_BYTES])
{
    struct walk walk;
    memcpy(walk.domain, STEP_DOMAIN, DOMAIN_BYTES);
    bytes_put(walk.node, sizeof(walk.node), author->node);
    bytes_put(walk.incarnation, sizeof(walk.incarnation), author->incarnation);
    memcpy(walk.token, token, TOKEN_BYTES);
    return walk;
}

static void hash_step(struct walk *walk)
{
    uint8_t hash[crypto_generichash_BYTES_MIN];
    (void)crypto_generichash(hash, sizeof(hash), (const uint8_t *)walk, sizeof(*walk), nullptr, 0);
    memcpy(walk->token, hash, TOKEN_BYTES);
}

/* Derives the secret token at the far end of the chain. */
static void derive_last_token(const struct keyring *keyring, const struct record *record,
                              uint8_t ret[static TOKEN_BYTES])
{
    uint8_t bytes[DOMAIN_BYTES + 8 + 8];
    uint8_t hash[crypto_generichash_BYTES_MIN];
    memcpy(bytes, CHAIN_DOMAIN, DOMAIN_BYTES);
    bytes_put(bytes + DOMAIN_BYTES, 8, record->incarnation);
    bytes_put(bytes + DOMAIN_BYTES + 8, 8, record->seq);
    /* The first half of the secret key is the seed [SPEC K3]. */
    (void)crypto_generichash(hash, sizeof(hash), bytes, sizeof(bytes), keyring->secret[0],
                             KEY_BYTES);
    memcpy(ret, hash, TOKEN_BYTES);
}

void chain_make(const struct keyring *keyring, const struct record *record, struct chain *ret)
{
    const struct chain_author author = {record->node, record->incarnation};
    derive_last_token(keyring, record, ret->tokens[CHAIN_STEPS]);
    struct walk walk = begin_walk(&author, ret->tokens[CHAIN_STEPS]);
    for (unsigned left = CHAIN_STEPS; left > 0; left--) {
        hash_step(&walk);
        memcpy(ret->tokens[left - 1], walk.token, TOKEN_BYTES);
    }
}

bool chain_follows(const struct chain_author *author, const struct renewal *known,
                   const struct renewal *renewal)
{
    if (renewal->steps <= known->steps)
        return false;
    struct walk walk = begin_walk(author, renewal->token);
    for (unsigned left = renewal->steps - known->steps; left > 0; left--)
        hash_step(&walk);
    return memcmp(walk.token, known->token, TOKEN_BYTES) == 0;
}
