// SPDX-License-Identifier: MIT
/*
 * journal: systemd's journal by its native protocol, a datagram of "NAME=VALUE" lines. Unlike lines
 * on standard error these have fields that journalctl can search.
 */
#ifndef LOG_JOURNAL_H
#define LOG_JOURNAL_H

#include "log/log.h"

#include <stdbool.h>

/* Is this descriptor the journal's, and not that of a program in between, such as tee? */
bool journal_is(int fd);

/* A socket to the journal that listens at `path`, or -1. */
int journal_open(const char *path);

/* Never waits. False: it was not taken. */
bool journal_send(int fd, int priority, const char *text, const struct log_field *fields);

#endif
