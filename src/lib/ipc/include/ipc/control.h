// SPDX-License-Identifier: MIT
/*
 * control: the conversation on the control socket, a SOCK_STREAM Unix socket. The client sends one
 * line, the engine answers with msgpack values, one after the other, and closes; after "events
 * follow" it goes on until the client closes. An answer to a line that is no request, or to a
 * client for whom there is no place, is one map {"error": "..."}.
 *
 *   "status\n"         one map: the facts (docs/STATUS.md lists every key)
 *   "events\n"         one map for each event that is remembered, oldest first
 *   "events follow\n"  the same, and then each new one as it happens
 *   "drain\n", "undrain\n", "drain NAME\n", "undrain NAME\n"
 *                      this node, or for that VIP alone: one empty map. "drain" of the facts says
 *                      what holds now, and whether it is kept for the next start
 *   "drain-for MS\n", "drain-for MS NAME\n"
 *                      like "drain", but keeps connections for MS milliseconds instead of 30 s,
 *                      where keep_connections is not set
 *
 *   "reload\n"         reads the configuration again: one map {"number": N}. "reload" of the
 *                      facts has the result, once its "number" is N or more
 *
 *   "forget NAME\n"    removes that node from an open cluster: one empty map
 *
 *   "keys first\n", "keys second\n"
 *                      probes each peer once with that cluster key; answered like "keys"
 *   "keys\n"           one map: "ids" has the key ids of the "first" and "second" key, "replies"
 *                      the nodes that replied to the last probe, each with the key that it used
 *
 * The engine states facts; the sentences ("problems"), the status (ok, warning, critical) and the
 * JSON are the tool's.
 */
#ifndef IPC_CONTROL_H
#define IPC_CONTROL_H

#define CONTROL_STATUS        "status"
#define CONTROL_EVENTS        "events"
#define CONTROL_EVENTS_FOLLOW "events follow"

#define CONTROL_DRAIN     "drain"
#define CONTROL_DRAIN_FOR "drain-for"
#define CONTROL_UNDRAIN   "undrain"
#define CONTROL_RELOAD    "reload"
#define CONTROL_FORGET    "forget"
#define CONTROL_KEYS      "keys"

/* How the error for an unknown request begins, in every release. */
#define CONTROL_NO_SUCH_REQUEST "no such request"

#define CONTROL_KEY_FIRST  "first"
#define CONTROL_KEY_SECOND "second"

#define CONTROL_REQUEST_MAX    128 /* bytes of a request line, newline included */
#define CONTROL_PLACES_MAX     16  /* connections at a time for requests, and as many that follow */
#define CONTROL_SOCKET_DEFAULT "/run/vipgossip/control.sock"

#endif
