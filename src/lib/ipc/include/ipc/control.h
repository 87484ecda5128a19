// SPDX-License-Identifier: MIT
/*
 * control: the protocol of the control socket, a Unix stream socket. The client sends one line. The
 * engine replies with msgpack maps and closes the connection. An invalid request, or a client over
 * the limit, gets {"error": "..."}. The engine sends only facts; the client derives the problems,
 * the overall status and the JSON.
 *
 *   status               one map with the keys listed in docs/reference/STATUS.md
 *   status-count         the same with "egress_bypassing", which may take a second
 *   events               one map per stored event, oldest first
 *   events follow        the same, then each new event until the client closes
 *   drain [VIP]          an empty map; "drain" in the status shows whether it is saved
 *   undrain [VIP]        likewise
 *   take [VIP]           {"vips": [NAME, ...]}, the VIPs that this node has now taken
 *   take-release [VIP]   likewise, those that it has released
 *   reload               {"number": N}; "reload" in the status has the result once it reaches N
 *   forget NODE          removes the node from an open cluster; an empty map
 *   keys first|second    probes each peer once with that cluster key; replies like "keys"
 *   keys                 "ids" of the "first" and "second" key, and "replies": the nodes that
 *                        replied to the last probe, each with the key that it used
 *   test-message         calls the hook with the event "test"; replies like "test-result"
 *   test-result          "timeout_ms" while that call runs, then its "output" or "failure"
 *   migrating            for the next 30 s, keepalived may serve a VIP that has no holder; an
 *                        empty map
 *   migrated             ends that at once; likewise
 */
#pragma once

#define CONTROL_STATUS        "status"
#define CONTROL_STATUS_COUNT  "status-count"
#define CONTROL_EVENTS        "events"
#define CONTROL_EVENTS_FOLLOW "events follow"

#define CONTROL_DRAIN        "drain"
#define CONTROL_UNDRAIN      "undrain"
#define CONTROL_TAKE         "take"
#define CONTROL_TAKE_RELEASE "take-release"
#define CONTROL_RELOAD       "reload"
#define CONTROL_FORGET       "forget"
#define CONTROL_KEYS         "keys"
#define CONTROL_TEST         "test-message"
#define CONTROL_TEST_RESULT  "test-result"
#define CONTROL_MIGRATING    "migrating"
#define CONTROL_MIGRATED     "migrated"

/* The prefix of the error for an unknown request. It is the same in every release. */
#define CONTROL_NO_SUCH_REQUEST "no such request"

#define CONTROL_KEY_FIRST  "first"
#define CONTROL_KEY_SECOND "second"

/* The engine stores this many bytes of events. Their keys and time alone exceed the minimum, so it
 * never replays more than CONTROL_EVENTS_MAX events. */
#define CONTROL_EVENTS_BYTES_MAX (512 * 1024)
#define CONTROL_EVENT_BYTES_MIN  96
#define CONTROL_EVENTS_MAX       (CONTROL_EVENTS_BYTES_MAX / CONTROL_EVENT_BYTES_MIN)

#define CONTROL_REQUEST_MAX    128 /* bytes of a request line, including the newline */
#define CONTROL_SLOTS_MAX      16  /* concurrent requests, and as many event followers */
#define CONTROL_SOCKET_DEFAULT "/run/vipgossip/control.sock"
