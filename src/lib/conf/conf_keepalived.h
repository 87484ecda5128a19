// SPDX-License-Identifier: MIT
/*
 * conf_keepalived: KEEPALIVED_*, the variables of the usual images of keepalived, as people have
 * them in a compose file or behind docker run. They stand for the VIPGOSSIP_* that are not set.
 */
#ifndef CONF_KEEPALIVED_H
#define CONF_KEEPALIVED_H

#include "conf/environment.h"
#include "conf_internal.h"

/* What a variable is about. */
enum conf_role {
    CONF_ROLE_NONE,
    CONF_ROLE_PEERS,
    CONF_ROLE_VIRTUAL_IPS,
    CONF_ROLE_PRIORITY,
    CONF_ROLE_INTERFACE,
    CONF_ROLE_KEY,
    CONF_ROLE_HOOK,
    CONF_ROLE_PORT,
    CONF_ROLE_CHECK,
};

/* Do they name peers or addresses? */
bool conf_keepalived_is_set(void);

/* Takes what they say about that. 0, also if they say nothing, or -1 after conf_fail(). */
int conf_keepalived_take(enum conf_role role, struct conf_target *target);

/* Takes their hook and their checks, once all else is known. 0, or -1 after conf_fail(). */
int conf_keepalived_finish(struct conf_target *target);

/* Is the key made of their password? */
bool conf_keepalived_has_password(void);

/* A keepalived.conf or its template on this host or in this container; NULL: there is none. */
const char *conf_keepalived_file(void);

/* What is to be said about each of them. */
void conf_keepalived_notes(conf_noter *note, void *arg);

#define CONF_ITEM_MAX 127 /* bytes of one item of a list: an address and what follows it */

/* conf_virtual.c */

struct conf_virtual {
    struct conf_address address;
    char device[16]; /* empty: that of KEEPALIVED_INTERFACE, or by the route */
    bool has_vip;
};

struct conf_virtuals {
    unsigned count;
    struct conf_virtual all[CONF_ADDRESSES_MAX];
};

/* Adds the addresses of one variable to `list`. 0, or -1 after conf_fail(). */
int conf_virtual_read(struct conf_virtuals *list, const struct conf_place *place, const char *text);
/* Makes the VIPs of them, once the nodes are known. 0, or -1 after conf_fail(). */
int conf_virtual_take(struct conf_virtuals *list, struct conf_target *target,
                      const struct conf_place *place);

/* conf_environment_check.c */

conf_setter conf_environment_docker, conf_environment_follow, conf_environment_tcp,
    conf_environment_http, conf_environment_dns;
/* Adds the checks of KEEPALIVED_CHECK_*. 0, or -1 after conf_fail(). */
int conf_keepalived_checks(struct conf_target *target);

/* conf_variable.c */

/* The next item of a list separated by commas or blanks, cut to CONF_ITEM_MAX; `*text` is moved
 * past it. Its length, 0: there is no other. */
size_t conf_list_next(const char **text, char ret[static CONF_ITEM_MAX + 1]);
/* The next item of a list, without the mark in front of it, the u of a string in Python 2 and a
 * dash. False: there is no other. */
bool conf_keepalived_next(const char **text, char ret[static CONF_ITEM_MAX + 1]);
/* Takes a value for the key `name` of that table. */
int conf_key_set(const struct conf_keyword *keys, const char *name, struct conf_target *target,
                 const struct conf_place *place, const char *text);
/* The same for a key of every VIP. */
int conf_key_set_vips(const char *name, struct conf_target *target, const struct conf_place *place,
                      const char *text);

#endif
