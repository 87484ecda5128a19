// SPDX-License-Identifier: MIT
/*
 * stream: the events for one guest, as server-sent events: each is a line of JSON.
 */
#ifndef SERVE_STREAM_H
#define SERVE_STREAM_H

#include "guest.h"

/* From the oldest event that is kept, and then each new one, until the guest goes. */
struct MHD_Response *stream_events(struct guest *guest);

#endif
