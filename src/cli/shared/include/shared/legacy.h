// SPDX-License-Identifier: MIT
/* legacy: completes what a daemon of a release without reason codes says or has stored. */
#ifndef SHARED_LEGACY_H
#define SHARED_LEGACY_H

#include <jansson.h>

/* Adds `reason_code` to an event, or to each VIP of the facts, where only `reason` is there. */
void legacy_add_reason_codes(json_t *value);

#endif
