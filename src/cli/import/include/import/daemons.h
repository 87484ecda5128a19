// SPDX-License-Identifier: MIT
/* daemons: the keepalived daemons that run on this host, and what their command lines say. */
#pragma once

#include <limits.h>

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
    bool shares_network; /* it runs in this network namespace */
    int rank;            /* how surely vipgossip is to replace this one; 0 if it is not */
    struct daemon_options options;
};

/* Calls `visit` for each daemon that root or the user of keepalived's unit runs, or that may add
 * addresses. A program that any user has merely named keepalived is none of these. */
typedef void daemons_visitor(void *arg, const struct daemon *daemon);
void daemons_visit(daemons_visitor *visit, void *arg);

/* Reads the options of the process `pid`, or the defaults of the installed keepalived if `pid` is
 * 0. `root` precedes each path that is opened, and is "" except in tests. */
void daemons_read_options(const char *root, long pid, struct daemon_options *ret);

/* Returns true if `path` is the same file as the configuration that the process sees. */
bool daemons_has_file(const struct daemon_options *options, const char *path);
