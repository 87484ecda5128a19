// SPDX-License-Identifier: MIT
/* notes_sink: takes the notes of a status, and prints them or lists them as JSON. */
#pragma once

#include "status/snapshot.h"

#include <jansson.h>
#include <stdio.h>

/* Exactly one of `out` and `list` is set. */
struct notes_sink {
    FILE *out;      /* gets every note as text */
    json_t *list;   /* gets the notes about VIPs, as the entries of `vip_notes` */
    json_t *newest; /* the entry of the last note, or nullptr if it has none */
};

/* These add a note about no VIP, about one, or about several. Write its commands with COMMAND(),
 * and its settings with SETTING(). */
[[gnu::format(printf, 2, 3)]]
void notes_add(struct notes_sink *sink, const char *format, ...);
[[gnu::format(printf, 3, 4)]]
void notes_add_vip(struct notes_sink *sink, const char *vip, const char *format, ...);
[[gnu::format(printf, 3, 4)]]
void notes_add_vips(struct notes_sink *sink, const struct snapshot_list *vips, const char *format,
                    ...);

/* Sets the remedy of the last note. */
[[gnu::format(printf, 2, 3)]]
void notes_remedy(struct notes_sink *sink, const char *format, ...);
