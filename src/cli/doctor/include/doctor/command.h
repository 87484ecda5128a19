// SPDX-License-Identifier: MIT
/*
 * command: `vipgossip doctor`, which looks at everything that a VIP needs on this host.
 */
#ifndef DOCTOR_COMMAND_H
#define DOCTOR_COMMAND_H

#include "shared/invocation.h"

#include <stdbool.h>
#include <stdio.h>

/* Returns the exit code. */
int doctor_command(const struct invocation *invocation);

/* The file of the configuration that the doctor looks at. False: it is the environment. */
#define DOCTOR_FILE_BYTES 512
bool doctor_find_configuration(const struct invocation *invocation,
                               char path[static DOCTOR_FILE_BYTES]);

/* What `vipgossip help doctor` says beside its usage. */
void doctor_list_checks(FILE *out);

#endif
