// SPDX-License-Identifier: MIT
/* command: `vipgossip doctor`, which checks everything that a VIP needs on this host. */
#pragma once

#include "shared/invocation.h"

#include <stdio.h>

int doctor_command(const struct invocation *invocation);

/* Finds the configuration file that the doctor checks. Returns false if the environment is used. */
#define DOCTOR_FILE_BYTES 512
bool doctor_find_configuration(const struct invocation *invocation,
                               char path[static DOCTOR_FILE_BYTES]);

struct conf;
struct snapshot;

/* Returns false, after printing each cause and its fix, if a check, a notify script or the hook
 * certainly cannot run as `conf`, the default file, asks. `status` is empty if no daemon runs. For
 * root only. */
bool doctor_accept_programs(const struct conf *conf, struct snapshot *status, FILE *err);

/* Prints the list of checks for `vipgossip help doctor`. */
void doctor_list_checks(FILE *out);
