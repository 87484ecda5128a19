// SPDX-License-Identifier: MIT
/*
 * confine: the server gives up what it does not need, before it has read a byte of a request.
 */
#ifndef SERVE_CONFINE_H
#define SERVE_CONFINE_H

/* Less of the processor than the daemon gets, no capability, and the daemon's user if this process
 * is root and that user may ask at the path `socket`. 0 or -errno. */
int confine_user(const char *socket);

/* No file, and a list of system calls. 0 or -errno. */
int confine_server(void);

#endif
