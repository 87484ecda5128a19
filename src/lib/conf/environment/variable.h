// SPDX-License-Identifier: MIT
/* Values of environment variables, and the checks that VIPGOSSIP_* variables define. */
#pragma once

#include "parse/draft.h"

/* Returns a copy of a variable's value without surrounding white space and quotes, which
 * docker --env-file leaves in place. The caller frees it. nullptr: not set, or out of memory. */
char *conf_environment_value(const char *name);
/* Passes the value of a variable, if it is set, to `set`, and then wipes the copy of the value. */
int conf_variable_apply(const char *name, conf_setter *set, struct conf_target *target);
/* Overwrites the value of a variable, and unsets it. */
void conf_variable_wipe(const char *name);
/* Cuts a variable's name after its first space or colon. If the user wrote that for the =, a secret
 * may follow. */
void conf_variable_cut_name(char *name);
/* Replaces an error about a variable whose value includes the next assignment, as in systemd's
 * Environment="A=1 B=2". The error would quote the value of B. */
void conf_variable_blame_joined(struct conf_error *error);
int conf_set_all_vips(struct conf_target *target, const struct conf_place *place,
                      const struct conf_keyword *key, const char *text);
/* Sets a key of the check that `target` points at. */
int conf_check_set(const char *key, struct conf_target *target, const struct conf_place *place,
                   const char *text);
/* Adds a node that is named after its only address. */
int conf_peer_add(struct conf_target *target, const struct conf_place *place,
                  const struct conf_address *address);

/* Each of these is the conf_setter of one VIPGOSSIP_* variable. */
int conf_environment_pool(struct conf_target *target, const struct conf_place *place,
                          const char *text);
int conf_environment_priority(struct conf_target *target, const struct conf_place *place,
                              const char *text);
int conf_environment_docker(struct conf_target *target, const struct conf_place *place,
                            const char *text);
int conf_environment_follow(struct conf_target *target, const struct conf_place *place,
                            const char *text);
int conf_environment_tcp(struct conf_target *target, const struct conf_place *place,
                         const char *text);
int conf_environment_http(struct conf_target *target, const struct conf_place *place,
                          const char *text);
int conf_environment_dns(struct conf_target *target, const struct conf_place *place,
                         const char *text);
