// SPDX-License-Identifier: MIT
/*
 * environment: the configuration of a container, VIPGOSSIP_* alone. KEEPALIVED_*, the variables of
 * the usual images of keepalived, stand for those that are not set.
 */
#ifndef CONF_ENVIRONMENT_H
#define CONF_ENVIRONMENT_H

#include "conf/conf.h"

/*
 * Is the environment the configuration, where no file is named? It is with VIPGOSSIP_PEERS
 * (conf_environment_is_used(), which refuses a file), and with VIPGOSSIP_VIRTUAL_IPS or
 * KEEPALIVED_* where there is no CONF_FILE_DEFAULT.
 */
bool conf_environment_is_source(void);

/* May this host be missing among the nodes, because KEEPALIVED_* name only the others? */
bool conf_environment_may_lack_self(void);
/* Is the interface that of KEEPALIVED_INTERFACE, which may be the default of an image? */
bool conf_environment_guesses_interface(void);

/* Takes a sentence without a newline at its end. */
typedef void conf_noter(void *arg, const char *text);

/* What is to be said about variables: those that do not count or are not needed, and why. `file` is
 * the configuration; NULL: the environment is. */
void conf_environment_notes(const char *file, conf_noter *note, void *arg);

/* Where the environment is the configuration and has no key: a sentence that offers one. It is the
 * same at each call with that `directory`, where it is kept; NULL: a fresh one. False: there is a
 * key. */
bool conf_environment_offer_key(const char *directory, char *text, size_t size);

/* Overwrites what a key was read from; /proc shows the environment as it was. */
void conf_environment_wipe_key(void);

/*
 * Appends a node with this one address, which is its name too: KEEPALIVED_UNICAST_PEERS may name
 * the others only. Its index, or -1: there is no room.
 */
int conf_add_self(struct conf *conf, const struct conf_address *address);

#endif
