// SPDX-License-Identifier: MIT
/* daemons: finds keepalived on this host: its unit, its processes, and the files that they read. */
#pragma once

#include <limits.h>

#define DAEMONS_PROGRAM "keepalived"

/* The units of keepalived's package and of its snap, as an operator types them. */
#define UNIT_KEEPALIVED      "keepalived"
#define UNIT_KEEPALIVED_SNAP "snap.keepalived.daemon"

/* Returns UNIT_KEEPALIVED, or UNIT_KEEPALIVED_SNAP if that is the one which this host uses. */
const char *daemons_choose_unit(const char *systemctl);

/* Returns the lowest pid in this network namespace that has keepalived's name or program, whoever
 * runs it, or 0. `root` precedes each path that is opened, and is "" except in tests. */
long daemons_find_any(const char *root);

struct daemons_text {
    char text[3 * PATH_MAX];
};

struct daemon_options {
    char root[PATH_MAX];  /* leads to the directory that the process sees as / */
    char file[PATH_MAX];  /* its configuration, as an absolute path below `root`; may not exist */
    char id[NAME_MAX];    /* selects the @ID lines */
    bool is_relative;     /* the command line names the file by a relative path */
    bool runs_vrrp;       /* false if it was started only to balance load */
    bool keeps_addresses; /* --dont-release-vrrp */
};

/* The parent process of a keepalived. */
struct daemon {
    long pid;
    bool is_in_unit;     /* in keepalived's unit, or that of its snap */
    bool is_tied;        /* in that unit, or in one that systemd stops together with it */
    bool shares_network; /* it runs in this network namespace */
    int rank;            /* how surely vipgossip is to replace this one; 0 if it is not */
    struct daemon_options options;
};

/* Calls `visit` for each daemon that root or the user of keepalived's unit runs, or that may add
 * addresses. A program that any user has merely named keepalived is none of these. */
typedef void daemons_visitor(void *arg, const struct daemon *daemon);
void daemons_visit(daemons_visitor *visit, void *arg);

/* Finds the keepalived that vipgossip is to replace. If none runs, the result has pid 0, and the
 * options of the installed one. Returns false, with the reason, if its file is not certain. */
bool daemons_find_own(struct daemon *ret, struct daemons_text *ret_doubt);

/* The same among those that read `path`. `may_guess` lets the base name decide for a keepalived
 * whose relative path leads nowhere. Returns false if several read the file, with different IDs. */
bool daemons_find_reader(const char *path, bool may_guess, struct daemon *ret);

/* Returns true if the daemon would certainly keep running after a stop of keepalived's unit. */
bool daemons_outlives_unit(const struct daemon *daemon);

/* Returns a sentence, without its full stop, that says how to stop this keepalived for good. */
struct daemons_text daemons_advise_stopping(long pid);

/* Reads the options of the process `pid`, or the defaults of the installed keepalived if `pid` is
 * 0. `root` is that of daemons_find_any(). */
void daemons_read_options(const char *root, long pid, struct daemon_options *ret);

/* Returns true if `path` is the same file as the configuration that the process sees. */
bool daemons_has_file(const struct daemon_options *options, const char *path);
