// SPDX-License-Identifier: MIT
/*
 * control_socket: the path on which the tool talks to the engine. The parent makes the socket, with
 * owner and mode, and hands it to the engine listening.
 */
#ifndef PARENT_CONTROL_SOCKET_H
#define PARENT_CONTROL_SOCKET_H

/* The listening descriptor (close-on-exec, non-blocking), or -1 with the reason in the log. */
int control_socket_open(const char *path);

/* Removes the path, then closes the descriptor: in the other order a daemon that starts meanwhile
 * could lose its own socket. */
void control_socket_close(int fd, const char *path);

#endif
