// SPDX-License-Identifier: MIT
/*
 * running: the processes and UDP sockets of this network namespace, from /proc. `root` precedes
 * each path, and is "" except in tests.
 */
#pragma once

#include "conf/conf.h"

struct proc_path {
    char text[512];
};

/* Returns the path of one of a process's files. */
struct proc_path running_path(const char *root, long pid, const char *name);

/* Returns what leads to the directory that the process sees as /. Only its owner may follow that
 * link, so other users assume that it sees their files. */
struct proc_path running_find_root(const char *root, long pid);

/* Returns the first number after `key` in a process's status, or -1. */
int64_t running_read_status(const char *root, long pid, const char *key, unsigned base);

struct process_name {
    char text[64];
};

struct process_name running_read_name(const char *root, long pid);

struct command_line {
    char text[64 * 1024];
    char *words[4096]; /* point into `text`, and end with nullptr */
    int count;
};

void running_read_command_line(const char *root, long pid, struct command_line *ret);

/* Calls `visit` for each live process that has one of the `names`, a list that ends with nullptr.
 */
typedef void running_visit_process(void *arg, long pid, const char *name);
void running_each_process(const char *root, const char *const *names, running_visit_process *visit,
                          void *arg);

/* Returns true if the process has not exited, and is in this network namespace. */
bool running_lives_here(const char *root, long pid);

/* Returns true if the process is in this network namespace. */
bool running_shares_network(const char *root, long pid);

/* A line of /proc/net/udp. */
struct udp_socket {
    struct conf_address address;
    unsigned port;
    unsigned long inode;
    bool is_connected;
};

/* Calls `visit` for each UDP socket of the family. Returns false if the table cannot be read. */
typedef void running_visit_socket(void *arg, const struct udp_socket *socket);
bool running_each_socket(const char *root, uint8_t family, running_visit_socket *visit, void *arg);
