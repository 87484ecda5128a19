// SPDX-License-Identifier: MIT
/*
 * heard: the other nodes in their own words, as far as this one has heard them.
 */
#ifndef REPORT_HEARD_H
#define REPORT_HEARD_H

#include <stdio.h>

/* Asks the daemon with that control socket. Without one it says so. */
void heard_print(const char *control_socket, FILE *out);

#endif
