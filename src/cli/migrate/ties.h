// SPDX-License-Identifier: MIT
/* ties: the dependencies between keepalived's unit and other units, which import cannot see. */
#pragma once

#include "shared/unit.h"

#include <stdio.h>

/* Returns false, after printing each cause and its fix, if systemd would stop a running service
 * together with keepalived. */
bool ties_allow_stop(const struct unit *keepalived, FILE *err);

/* Warns of each tie that behaves differently after the migration. Stock units have none. */
void ties_warn(const struct unit *keepalived, FILE *err);
