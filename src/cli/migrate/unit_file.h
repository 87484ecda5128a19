// SPDX-License-Identifier: MIT
/*
 * unit_file: the units that migrate adds to /etc/systemd/system. The packages' removal scripts and
 * the Ansible role delete the same paths.
 */
#pragma once

#include <stdio.h>

#define UNIT_FILE_DIRECTORY "/etc/systemd/system"

struct unit_file {
    const char *name;
    const char *wanted_by; /* the unit that starts this one */
};

bool unit_file_exists(const struct unit_file *file);

/* Writes the unit, which is `text` and an [Install] section, enables it, and reloads systemd.
 * Returns false after a message. */
bool unit_file_add(const struct unit_file *file, const char *text, FILE *err);

/* Disables and deletes the unit, if it exists, but does not stop it. Returns false after a
 * message. */
bool unit_file_remove(const struct unit_file *file, FILE *err);
