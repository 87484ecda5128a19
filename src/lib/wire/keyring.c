// SPDX-License-Identifier: MIT
/*
 * Key derivation, as specified under "Keys" in proto/spec/wire.md. All primitives (BLAKE2b,
 * Ed25519, X25519) come from libsodium; this file adds only the domain separation strings.
 */
#include "wire/keyring.h"

#include "common/name.h"

#include <string.h>

#include <sodium.h>

#include "common/array.h"
#include "core/record.h"
#include "datagram.h"

static const char domain_key_id[] = "vipgossip-1 key id";
static const char domain_seed[] = "vipgossip-1 node seed";
static const char domain_pair[] = "vipgossip-1 pair";
static const char domain_discovery[] = "vipgossip-1 discovery";

static const char *const domain_signature[] = {
    [KEYRING_RECORD] = "vipgossip-1 record",
    [KEYRING_RESPONSE] = "vipgossip-1 echo",
};
static_assert(ARRAY_SIZE(domain_signature) == KEYRING_PURPOSE_COUNT,
              "every purpose has a domain string");

#define DOMAIN_MAX 32 /* longest domain string */

static void hash_name(crypto_generichash_state *state, const char *name)
{
    size_t length = strlen(name);
    CHECK(length <= UINT16_MAX);
    const uint8_t prefix[2] = {(uint8_t)(length >> 8), (uint8_t)(length & 0xFFU)};
    (void)crypto_generichash_update(state, prefix, sizeof(prefix));
    (void)crypto_generichash_update(state, (const uint8_t *)name, length);
}

/* Derives a node's seed [SPEC K2] or, if `node` is nullptr, the discovery key [SPEC K9]. */
static void derive_key(const struct keyring_config *config, uint8_t generation, const char *node,
                       uint8_t ret[static KEY_BYTES])
{
    const char *domain = node != nullptr ? domain_seed : domain_discovery;
    crypto_generichash_state state;
    (void)crypto_generichash_init(&state, config->keys[generation], KEY_BYTES, KEY_BYTES);
    (void)crypto_generichash_update(&state, (const uint8_t *)domain, strlen(domain));
    hash_name(&state, config->cluster);
    if (node != nullptr)
        hash_name(&state, node);
    (void)crypto_generichash_final(&state, ret, KEY_BYTES);
    sodium_memzero(&state, sizeof(state));
}

static bool has_own_key(const struct keyring *keyring, uint8_t node)
{
    return (keyring->own_keys >> node & 1U) != 0;
}

static bool is_derived(const struct keyring *keyring, uint8_t node)
{
    return keyring->node_id[node] != ID_NONE && (keyring->inherits >> node & 1U) == 0;
}

/* Derives the public keys of all nodes, and this node's secret key [SPEC K2] [SPEC K3]. */
static int derive_public(struct keyring *keyring, const struct keyring_config *config,
                         uint8_t generation)
{
    for (uint8_t n = 0; n < keyring->node_count; n++) {
        uint8_t *public = keyring->public[generation][n];
        uint8_t seed[KEY_BYTES];
        uint8_t secret[crypto_sign_SECRETKEYBYTES];
        bool own = has_own_key(keyring, n);
        if (!is_derived(keyring, n))
            continue;
        if (own && n != keyring->self) {
            memcpy(public, config->nodes[n].public_key, KEY_BYTES);
            continue;
        }
        if (own)
            memcpy(seed, config->node_key, KEY_BYTES);
        else
            derive_key(config, generation, config->nodes[n].name, seed);
        (void)crypto_sign_seed_keypair(public, secret, seed);
        if (n == keyring->self)
            memcpy(keyring->secret[generation], secret, sizeof(secret));
        sodium_memzero(seed, sizeof(seed));
        sodium_memzero(secret, sizeof(secret));
        if (own && memcmp(public, config->nodes[n].public_key, KEY_BYTES) != 0)
            return -1;
    }
    return 0;
}

/* Two nodes with the same key could impersonate each other. */
static bool public_keys_differ(const struct keyring *keyring, uint8_t generation)
{
    for (uint8_t a = 0; a < keyring->node_count; a++)
        for (uint8_t b = 0; b < a; b++)
            if (is_derived(keyring, a) && memcmp(keyring->public[generation][a],
                                                 keyring->public[generation][b], KEY_BYTES) == 0)
                return false;
    return true;
}

static void derive_pair(const uint8_t shared[static KEY_BYTES], const uint8_t a[static KEY_BYTES],
                        const uint8_t b[static KEY_BYTES], uint8_t ret_pair[static KEY_BYTES])
{
    bool a_first = memcmp(a, b, KEY_BYTES) < 0;
    crypto_generichash_state state;
    (void)crypto_generichash_init(&state, shared, KEY_BYTES, KEY_BYTES);
    (void)crypto_generichash_update(&state, (const uint8_t *)domain_pair, strlen(domain_pair));
    (void)crypto_generichash_update(&state, a_first ? a : b, KEY_BYTES);
    (void)crypto_generichash_update(&state, a_first ? b : a, KEY_BYTES);
    (void)crypto_generichash_final(&state, ret_pair, KEY_BYTES);
    sodium_memzero(&state, sizeof(state));
}

/* Derives the key shared with each peer [SPEC K4]. libsodium rejects invalid and non-canonical
 * points, points of small order and points outside the main subgroup, which would expose that
 * key. */
static int derive_pairs(struct keyring *keyring, uint8_t generation)
{
    uint8_t secret[crypto_scalarmult_SCALARBYTES];
    uint8_t public[crypto_scalarmult_BYTES];
    uint8_t shared[crypto_scalarmult_BYTES];
    const uint8_t *own = keyring->public[generation][keyring->self];
    int result = crypto_sign_ed25519_sk_to_curve25519(secret, keyring->secret[generation]);
    for (uint8_t n = 0; result == 0 && n < keyring->node_count; n++) {
        const uint8_t *peer = keyring->public[generation][n];
        if (n == keyring->self || !is_derived(keyring, n))
            continue;
        if (crypto_sign_ed25519_pk_to_curve25519(public, peer) != 0 ||
            crypto_scalarmult(shared, secret, public) != 0)
            result = -1;
        else
            derive_pair(shared, own, peer, keyring->pair[generation][n]);
    }
    sodium_memzero(secret, sizeof(secret));
    sodium_memzero(shared, sizeof(shared));
    return result;
}

int keyring_init(struct keyring *keyring, const struct keyring_config *config)
{
    CHECK(config->node_count >= 1 && config->node_count <= NODES_MAX);
    CHECK(config->self < config->node_count);
    CHECK((config->inherits >> config->self & 1U) == 0);
    CHECK(config->key_count >= 1 && config->key_count <= KEYRING_GENERATIONS);

    memset(keyring, 0, sizeof(*keyring));
    if (sodium_init() < 0 || config->has_node_key != config->nodes[config->self].has_public_key)
        return -1;
    keyring->self = config->self;
    keyring->node_count = config->node_count;
    keyring->generations = config->key_count;
    keyring->inherits = config->inherits;
    keyring->cluster = name_id(config->cluster);
    for (uint8_t n = 0; n < config->node_count; n++) {
        keyring->node_id[n] =
            config->nodes[n].name[0] != '\0' ? name_id(config->nodes[n].name) : ID_NONE;
        keyring->own_keys |= (uint64_t)config->nodes[n].has_public_key << n;
    }
    for (uint8_t g = 0; g < keyring->generations; g++) {
        keyring->key_id[g] = keyring_key_id(config->keys[g]);
        derive_key(config, g, nullptr, keyring->discovery[g]);
        if (derive_public(keyring, config, g) != 0 || !public_keys_differ(keyring, g) ||
            derive_pairs(keyring, g) != 0) {
            keyring_wipe(keyring);
            return -1;
        }
    }
    return 0;
}

void keyring_inherit(struct keyring *keyring, const struct keyring *former)
{
    for (; keyring->inherits != 0; keyring->inherits &= keyring->inherits - 1) {
        const int n = __builtin_ctzll(keyring->inherits);
        CHECK(keyring->node_id[n] == former->node_id[n]);
        CHECK(memcmp(keyring->discovery, former->discovery, sizeof(keyring->discovery)) == 0);
        for (uint8_t g = 0; g < keyring->generations; g++) {
            memcpy(keyring->public[g][n], former->public[g][n], KEY_BYTES);
            memcpy(keyring->pair[g][n], former->pair[g][n], KEY_BYTES);
        }
    }
}

void keyring_wipe(struct keyring *keyring)
{
    sodium_memzero(keyring, sizeof(*keyring));
}

static void swap_halves(void *array, size_t size)
{
    uint8_t *first = array;
    uint8_t *second = first + size / 2;
    for (size_t i = 0; i < size / 2; i++) {
        const uint8_t byte = first[i];
        first[i] = second[i];
        second[i] = byte;
    }
}

void keyring_swap(struct keyring *keyring)
{
    static_assert(KEYRING_GENERATIONS == 2, "a generation is one half of each array");
    CHECK(keyring->generations == 2);
    swap_halves(keyring->key_id, sizeof(keyring->key_id));
    swap_halves(keyring->secret, sizeof(keyring->secret));
    swap_halves(keyring->public, sizeof(keyring->public));
    swap_halves(keyring->pair, sizeof(keyring->pair));
    swap_halves(keyring->discovery, sizeof(keyring->discovery));
}

/* Concatenates domain string, cluster id and message [SPEC K6]. Returns the length. */
static size_t signed_bytes(const struct keyring *keyring, const struct keyring_message *message,
                           uint8_t ret[static DOMAIN_MAX + 4 + KEYRING_MESSAGE_MAX])
{
    const char *domain = domain_signature[message->purpose];
    size_t prefix = strlen(domain);
    CHECK(prefix <= DOMAIN_MAX);
    CHECK(message->span.length <= KEYRING_MESSAGE_MAX);
    memcpy(ret, domain, prefix);
    bytes_put(ret + prefix, 4, keyring->cluster);
    memcpy(ret + prefix + 4, message->span.bytes, message->span.length);
    return prefix + 4 + message->span.length;
}

void keyring_sign(const struct keyring *keyring, const struct keyring_message *message,
                  struct keyring_signature *ret)
{
    uint8_t bytes[DOMAIN_MAX + 4 + KEYRING_MESSAGE_MAX];
    size_t length = signed_bytes(keyring, message, bytes);
    ret->key_id = has_own_key(keyring, keyring->self) ? KEY_ID_OWN : keyring->key_id[0];
    CHECK(crypto_sign_detached(ret->bytes, nullptr, bytes, length, keyring->secret[0]) == 0);
}

bool keyring_verify(const struct keyring *keyring, uint8_t node,
                    const struct keyring_message *message,
                    const struct keyring_signature *signature)
{
    CHECK(node < keyring->node_count);
    uint8_t bytes[DOMAIN_MAX + 4 + KEYRING_MESSAGE_MAX];
    size_t length = signed_bytes(keyring, message, bytes);
    bool own = has_own_key(keyring, node);
    /* The two cluster keys may have the same key id, in which case both are tried [SPEC K5]. */
    for (uint8_t g = 0; g < (own ? 1 : keyring->generations); g++) {
        if (signature->key_id != (own ? KEY_ID_OWN : keyring->key_id[g]))
            continue;
        if (crypto_sign_verify_detached(signature->bytes, bytes, length,
                                        keyring->public[g][node]) == 0)
            return true;
    }
    return false;
}

/* Returns true if the key shared with `peer` does not depend on the cluster key. */
static bool pair_uses_own_keys(const struct keyring *keyring, uint8_t peer)
{
    return has_own_key(keyring, keyring->self) && has_own_key(keyring, peer);
}

uint8_t keyring_mac_key_id(const struct keyring *keyring, uint8_t peer)
{
    return pair_uses_own_keys(keyring, peer) ? KEY_ID_OWN : keyring->key_id[0];
}

static void mac_of(const uint8_t key[static KEY_BYTES], const struct keyring_span parts[static 2],
                   uint8_t ret[static MAC_BYTES])
{
    crypto_generichash_state state;
    (void)crypto_generichash_init(&state, key, KEY_BYTES, MAC_BYTES);
    (void)crypto_generichash_update(&state, parts[0].bytes, parts[0].length);
    (void)crypto_generichash_update(&state, parts[1].bytes, parts[1].length);
    (void)crypto_generichash_final(&state, ret, MAC_BYTES);
    sodium_memzero(&state, sizeof(state)); /* the state contains the key */
}

void keyring_mac(const struct keyring *keyring, uint8_t peer,
                 const struct keyring_span parts[static 2], struct keyring_mac *ret)
{
    CHECK(peer < keyring->node_count && peer != keyring->self);
    ret->key_id = keyring_mac_key_id(keyring, peer);
    mac_of(keyring->pair[0][peer], parts, ret->bytes);
}

bool keyring_mac_is_good(const struct keyring *keyring, uint8_t peer,
                         const struct keyring_span parts[static 2], const struct keyring_mac *mac)
{
    CHECK(peer < keyring->node_count && peer != keyring->self);
    bool own = pair_uses_own_keys(keyring, peer);
    for (uint8_t g = 0; g < (own ? 1 : keyring->generations); g++) {
        uint8_t expected[MAC_BYTES];
        if (mac->key_id != (own ? KEY_ID_OWN : keyring->key_id[g]))
            continue;
        mac_of(keyring->pair[g][peer], parts, expected);
        if (sodium_memcmp(expected, mac->bytes, MAC_BYTES) == 0)
            return true;
    }
    return false;
}

void keyring_beacon_mac(const struct keyring *keyring, const struct keyring_span parts[static 2],
                        uint8_t ret[static MAC_BYTES])
{
    mac_of(keyring->discovery[0], parts, ret);
}

bool keyring_beacon_mac_is_good(const struct keyring *keyring,
                                const struct keyring_span parts[static 2],
                                const struct keyring_mac *mac)
{
    for (uint8_t g = 0; g < keyring->generations; g++) {
        uint8_t expected[MAC_BYTES];
        if (mac->key_id != keyring->key_id[g])
            continue;
        mac_of(keyring->discovery[g], parts, expected);
        if (sodium_memcmp(expected, mac->bytes, MAC_BYTES) == 0)
            return true;
    }
    return false;
}

void keyring_public_of_seed(const uint8_t seed[static KEY_BYTES],
                            uint8_t ret_public[static KEY_BYTES])
{
    uint8_t secret[crypto_sign_SECRETKEYBYTES];
    (void)crypto_sign_seed_keypair(ret_public, secret, seed);
    sodium_memzero(secret, sizeof(secret));
}

/* The key id is one byte of the key's hash, but never KEY_ID_OWN [SPEC K5]. */
uint8_t keyring_key_id(const uint8_t key[static KEY_BYTES])
{
    uint8_t hash[32];
    (void)crypto_generichash(hash, sizeof(hash), (const uint8_t *)domain_key_id,
                             strlen(domain_key_id), key, KEY_BYTES);
    return hash[0] == KEY_ID_OWN ? 1 : hash[0];
}
