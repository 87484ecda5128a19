// SPDX-License-Identifier: MIT
/* Declarations shared by the files that read environment variables. */
#pragma once

#include "conf/environment.h"
#include "conf_internal.h"
#include "image/list.h"

/* keepalived.c */

/* Returns true if KEEPALIVED_* variables are in use, that is, if they list peers or addresses. */
bool conf_keepalived_is_set(void);
/* Applies the KEEPALIVED_* variables, if any, that provide the setting `role`. */
int conf_keepalived_apply(enum image_role role, struct conf_target *target);
/* Adds the hook and the checks. Call it after all other variables have been applied. */
int conf_keepalived_finish(struct conf_target *target);
/* Updates the settings that depend on this host's addresses. */
void conf_keepalived_adapt(struct conf *conf);
/* Returns true if the cluster key is derived from a keepalived password. */
bool conf_keepalived_has_password(void);
/* Returns the path of an existing keepalived.conf or its template, or NULL. */
const char *conf_keepalived_file(void);
void conf_keepalived_notes(conf_noter *note, void *arg);

/* virtual.c */

struct conf_virtual {
    struct conf_address address;
    char device[16]; /* empty: use KEEPALIVED_INTERFACE, or else the routing table */
    bool has_vip;
};

struct conf_virtuals {
    const char *interface; /* the value of KEEPALIVED_INTERFACE, or "" */
    unsigned count;
    struct conf_virtual all[CONF_ADDRESSES_MAX];
};

/* Appends the addresses in one variable to `list`. */
int conf_virtual_read(struct conf_virtuals *list, const struct conf_place *place, const char *text);
/* Creates the VIPs for `list`. Call it after the nodes have been added. */
int conf_virtual_apply(struct conf_virtuals *list, struct conf_target *target,
                       const struct conf_place *place);

/* variable.c */

/* Returns a copy of a variable's value without surrounding white space and quotes, which
 * docker --env-file leaves in place. The caller frees it. NULL: not set, or out of memory. */
char *conf_environment_value(const char *name);
/* Passes the value of a variable, if it is set, to `set`, and then wipes the copy of the value. */
int conf_variable_apply(const char *name, conf_setter *set, struct conf_target *target);
int conf_set_all_vips(struct conf_target *target, const struct conf_place *place,
                      const struct conf_keyword *key, const char *text);
/* Adds a node that is named after its only address. */
int conf_peer_add(struct conf_target *target, const struct conf_place *place,
                  const struct conf_address *address);

conf_setter conf_environment_pool, conf_environment_priority, conf_environment_docker,
    conf_environment_follow, conf_environment_tcp, conf_environment_http, conf_environment_dns;
