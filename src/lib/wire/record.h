// SPDX-License-Identifier: MIT
/* record: converts between struct record and the bytes that are signed, [SPEC F1] to [SPEC F6]. */
#pragma once

#include <stddef.h>

#include "core/record.h"
#include "datagram.h"

/* Valid ranges of a record's fields. */
#define RECORD_INTERVAL_MS_MIN 10U
#define RECORD_INTERVAL_MS_MAX 10000U
#define RECORD_LEASE_MS_MAX    60000U

/* Appends the record. Returns false if it does not fit. */
bool record_encode(const struct record *record, struct buffer *buffer);

/* Decodes exactly one record. Returns false, with `ret` undefined, if it is malformed. */
bool record_decode(const uint8_t *bytes, size_t length, struct record *ret);
