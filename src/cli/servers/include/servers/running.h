// SPDX-License-Identifier: MIT
/*
 * running: the processes and UDP sockets of this network namespace, from /proc. `root` precedes
 * each path, and is "" except in tests.
 */
#pragma once

#include "conf/conf.h"

/* Calls `visit` for each live process that has one of the `names`, a list that ends with NULL.
 * "keepalived" also stands for the other names under which that program runs. */
typedef void running_visit_process(void *arg, long pid, const char *name);
void running_each_process(const char *root, const char *const *names, running_visit_process *visit,
                          void *arg);

/* Returns true if the path or name is one that keepalived's program has. */
bool running_is_keepalived_program(const char *path);

/* Returns true if the process is in this network namespace. */
bool running_shares_network(const char *root, const char *pid);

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
