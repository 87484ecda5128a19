// SPDX-License-Identifier: MIT
/*
 * Finds processes in /proc. A search by name covers only this network namespace, which excludes
 * containers with their own network. A search by socket covers all namespaces.
 */
#pragma once

#include "facts/model.h"

/* Finds the absolute path of the configuration file on the command line of the vipgossipd process
 * `pid`, or else on that of its parent. */
bool doctor_find_file(const struct doctor *doctor, long pid, char *path, size_t size);
/* Returns the pid of a process with that name, or 0. */
long doctor_find_process(const struct doctor *doctor, const char *name);
/* Returns the pid and name of the process that has this socket open, or 0. */
long doctor_find_socket(const struct doctor *doctor, unsigned long inode, char name[static 16]);
/* Returns the process's descriptor number for the socket, or -1. */
int doctor_find_descriptor(const struct doctor *doctor, long pid, unsigned long inode);
/* Returns the name of a running VIP daemon other than vipgossipd, or nullptr. The pid is 0 if a
 * container sees only the daemon's VRRP socket; that daemon is assumed to be keepalived. */
const char *doctor_find_other_daemon(const struct doctor *doctor, long *ret_pid);
/* Reads a capability set of this process ("CapEff:", "CapBnd:"); returns 0 on failure. */
uint64_t doctor_read_capabilities(const struct doctor *doctor, const char *set);
bool doctor_has_net_admin(const struct doctor *doctor);
