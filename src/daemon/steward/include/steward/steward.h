// SPDX-License-Identifier: MIT
/*
 * steward: the file helper of the keeper, a process that keeps access to files when the keeper
 * gives it up. It reads configuration and keys again for a reload, starts the checker for what it
 * has read, and writes what this node is drained for (writer.h). Its only sockets are those to its
 * keeper, which can order nothing but "read", "take it" and the text of that one file. So the
 * configuration alone says which programs run as checks and hooks, not the keeper.
 */
#ifndef STEWARD_STEWARD_H
#define STEWARD_STEWARD_H

#include "launch/privilege.h"

#include "ipc/setup.h"

#include <poll.h>
#include <stdbool.h>
#include <sys/types.h>

struct steward {
    pid_t pid; /* 0: there is none */
    int pidfd;
    int fd;       /* -1: it was abandoned, and has yet to end */
    int texts_fd; /* to its writer; -1: as above */
    int stops_fd; /* from the supervisor: struct ipc_stops; -1: as above */
};

struct steward_begin {
    const char *file;              /* NULL: the environment, which is not read again */
    const struct ipc_setup *setup; /* without keys */
    struct privilege_user user;
    int checker_fd; /* the checker's end of the socketpair with the engine, -1: there is none */
    int drain_directory; /* of struct drain */
};

enum steward_order {
    STEWARD_READ = 1, /* answer: struct steward_report */
    STEWARD_TAKE,     /* what was read last is in use, and is for the checker too */
    STEWARD_HELD,     /* which VIPs are here, for the services that follow them */
};

struct steward_request {
    uint32_t order;      /* enum steward_order */
    uint32_t generation; /* STEWARD_TAKE: of the configuration; STEWARD_HELD: 1 if the other VIPs
                            are not here, as in struct ipc_checker_setup */
    uint32_t held[CONF_VIPS_MAX]; /* STEWARD_HELD: as there */
    uint32_t serial;              /* likewise */
};

/* Crosses a socketpair; both ends are the same program. */
struct steward_report {
    int32_t result; /* 0, or -1 and `error` says why */
    struct conf_error error;
    struct ipc_setup setup; /* with the keys */
};

/* Starts the process, and the checker if the configuration has something for it. Fills `ret`. 0, or
 * -1 with the reason in the log. */
int steward_start(const struct steward_begin *begin, struct steward *ret);

/* Sends one order. 0, or -errno if the steward has ended. */
int steward_ask(const struct steward *steward, enum steward_order order, uint32_t generation);

/* Sends STEWARD_HELD. 0, or -errno if the steward has ended. */
int steward_tell_held(const struct steward *steward, const uint32_t held[static CONF_VIPS_MAX],
                      bool knows, uint32_t serial);

/* Stops listening for struct ipc_stops. */
void steward_close_stops(struct steward *steward);

/*
 * Reads a piece of the report; `length` counts what is there. 1: it is complete, 0: more will come,
 * -errno: the process has ended.
 */
int steward_read(const struct steward *steward, struct steward_report *report, size_t *length);

/* What to poll: its answers, or its end once it was abandoned. */
struct pollfd steward_source(const struct steward *steward);

/* Kills it without waiting for its end, which is readable on `pidfd` when it has come. */
void steward_abandon(struct steward *steward);
/* Collects an abandoned one, if it has ended. */
void steward_reap(struct steward *steward);

/* Once the engine has ended: the checker finishes the calls of the hook that wait. After
 * `patience_ns` the steward and what it started are killed; a process that hangs in a disk is left
 * to end when it can. */
void steward_stop(struct steward *steward, uint64_t patience_ns);

#endif
