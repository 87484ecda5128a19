// SPDX-License-Identifier: MIT
/*
 * keys: the cluster key, which no other long-lived process has. Its memory is locked, excluded from
 * core dumps, and zeroed in every fork. The engine gets only a keyring: this node's signing keys,
 * and a public key and a MAC key for each peer.
 */
#pragma once

#include "conf/key.h"
#include "ipc/channel.h"
#include "wire/keyring.h"

#define KEYS_MISMATCH                                                                       \
    "key mismatch: node_key_file must contain the private key for this node's public_key, " \
    "and every public_key must be a valid key"

struct keys {
    struct conf_keys current;
    struct conf_keys next;        /* for the reload in progress */
    uint64_t inherits;            /* bit per peer whose keys need not be derived again */
    struct keyring_config config; /* scratch space for keys_derive() */
    struct keyring keyring;       /* valid from keys_derive() until keyring_wipe() */
};

/* Returns nullptr if out of memory. */
struct keys *keys_new(void);
void keys_free(struct keys *keys);

/* Reads the keys in a child process, and wipes their text from `conf` and from the environment.
 * Returns 0, or logs the reason and returns -1. */
int keys_read(struct keys *keys, struct conf *conf);

/* Fills `ret`, which points into `conf` and `source`: both must outlive it. */
void keys_describe(const struct conf *conf, const struct conf_keys *source, uint8_t self,
                   struct keyring_config *ret);

/* Derives `keys->keyring` for node `self` from `source`. Returns 0, or -1 for KEYS_MISMATCH. */
int keys_derive(struct keys *keys, const struct conf_keys *source, const struct conf *conf,
                uint8_t self);
/* Returns the keyring as an attachment for ipc_send_with(). */
struct ipc_attachment keys_attachment(struct keys *keys);
