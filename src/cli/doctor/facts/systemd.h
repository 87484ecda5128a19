// SPDX-License-Identifier: MIT
/* What systemd knows about units, and what a unit waits for while the host boots. */
#pragma once

#include "facts/model.h"
#include "shared/unit.h"

bool doctor_has_systemd(const struct doctor *doctor);
/* Sets `unit_file` and `drop_ins`. */
void doctor_ask_for_unit_files(struct doctor *doctor);
/* Reads vipgossipd.service; returns false if it is not installed. Searches systemd's folders only
 * if systemd has not named the file, as when it does not run. */
bool doctor_read_unit(const struct doctor *doctor, char *text, size_t size);
/* Asks systemd about a unit. The caller must call unit_free(). */
struct unit doctor_show_unit(const struct doctor *doctor, const char *name);
/* Returns whether systemd is running and has that unit, so that systemctl can be advised for it. */
bool doctor_has_unit(const struct doctor *doctor, const char *name);
/* Returns the name of keepalived's unit on this host, without ".service". */
const char *doctor_keepalived_unit(const struct doctor *doctor);

enum doctor_install {
    INSTALL_UNKNOWN, /* systemd does not run or does not answer; without D-Bus, only root may ask */
    INSTALL_MISSING,
    INSTALL_MASKED,
    INSTALL_DISABLED,
    INSTALL_ENABLED,
};

enum doctor_install doctor_install_of(const struct unit *unit);
enum doctor_install doctor_find_install(const struct doctor *doctor, const char *name);

struct doctor_wait {
    struct unit_word first; /* "" if the unit waits for no other */
    char all[512];
};

/* Lists the units that keep this one from starting. */
struct doctor_wait doctor_find_wait(const struct doctor *doctor, const char *name);
/* Follows the waiting units to one that is starting. */
struct unit_word doctor_find_wait_cause(const struct doctor *doctor, struct unit_word name);
