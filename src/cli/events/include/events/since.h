// SPDX-License-Identifier: MIT
/*
 * since: a point in time as people write it.
 */
#ifndef EVENTS_SINCE_H
#define EVENTS_SINCE_H

#include <stdint.h>

/* What may be written, for an error. */
#define SINCE_FORMS "10m, 2h, 3d, 03:00, 2026-11-22, '2026-11-22 03:00' or 2026-11-22T03:00:00Z"

/*
 * Milliseconds since 1970 of a span before `now_ms` ("90m", "2h", "3d"), of the last time that the
 * clock showed an hour ("03:00"), or of a date, with or without a time. Without a zone it is that
 * of this host. -1: it is none of these.
 */
int64_t since_parse_ms(const char *text, int64_t now_ms);

#endif
