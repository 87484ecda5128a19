// SPDX-License-Identifier: MIT
/* Remedies that depend on how this host runs its daemons. */
#pragma once

#include "findings/line.h"

/* Returns one of our commands in single quotes, as this host can run it. */
struct advice_text doctor_quote(const struct doctor *doctor, struct advice_command command);
/* Sets the remedy for a check that only root can run. */
void doctor_remedy_sudo(const struct doctor *doctor, struct doctor_line *line);
/* Skips a check because the state of a unit is unknown, although systemd is running. */
void doctor_say_no_systemd_reply(const struct doctor *doctor, const char *unit,
                                 struct doctor_line *line);
/* Remedies for this host, such as "run 'systemctl start vipgossipd' on this host". */
struct advice_text doctor_advise_start(const struct doctor *doctor);
struct advice_text doctor_advise_restart(const struct doctor *doctor);
/* Returns whether `vipgossip migrate` can replace that program on this host. */
bool doctor_can_migrate(const struct doctor *doctor, const char *program);
/* Sets the remedy to the remaining steps of that migration. */
void doctor_remedy_migrate(const struct doctor *doctor, struct doctor_line *line);
/* Advises stopping and disabling another program, such as keepalived. The advice has a command only
 * if the program has a unit of its name. */
struct advice_text doctor_advise_disable(const struct doctor *doctor, const char *program);
/* Formats a setting as `interface = "br0" in the vip section` or as `VIPGOSSIP_INTERFACE=br0`. */
struct advice_text doctor_advise_setting(const struct doctor *doctor, const char *key,
                                         const char *variable, const char *value);
