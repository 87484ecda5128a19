// SPDX-License-Identifier: MIT
/*
 * keys: the cluster key, which no other lasting process has. It lies in memory that is locked, in
 * no core file, and zeroed in every fork. The engine gets only a keyring: this node's signing keys,
 * the public keys of its peers, and a MAC key for each of them.
 */
#ifndef PARENT_KEYS_H
#define PARENT_KEYS_H

#include "conf/key.h"
#include "ipc/channel.h"
#include "wire/keyring.h"

#define KEYS_MISMATCH                                                                       \
    "key mismatch: node_key_file must contain the private key for this node's public_key, " \
    "and every public_key must be a valid key"

struct keys {
    struct conf_keys current;
    struct conf_keys next;        /* of the reload that is under way */
    uint64_t inherits;            /* for the next keys_derive(): peers that the engine has */
    struct keyring_config config; /* during a derivation */
    struct keyring keyring;       /* from keys_derive() until keys_wipe_keyring() */
};

/* NULL: out of memory. */
struct keys *keys_new(void);
void keys_free(struct keys *keys);

/* Reads the current keys, in a child, and wipes their text from `conf` and from the environment.
 * 0, or -1 with the reason in the log. */
int keys_read(struct keys *keys, struct conf *conf);

/* Fills `ret`, which points into `conf` and `source`: both must outlive it. */
void keys_describe(const struct conf *conf, const struct conf_keys *source, uint8_t self,
                   struct keyring_config *ret);

/* Derives `keys->keyring` for node `self` from `source`. 0, or -1: KEYS_MISMATCH. */
int keys_derive(struct keys *keys, const struct conf_keys *source, const struct conf *conf,
                uint8_t self);
/* Returns the keyring as an attachment for ipc_send_with(). */
struct ipc_attachment keys_attachment(struct keys *keys);
void keys_wipe_keyring(struct keys *keys);

#endif
