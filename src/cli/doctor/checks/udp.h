// SPDX-License-Identifier: MIT
/*
 * Checks UDP sockets: the daemon's port, and services on the wildcard address.
 *
 * The kernel gives the replies of such a service the host's own address as source, and a client
 * that sent its request to the VIP drops them. A service avoids that by binding to the VIP, or by
 * reading each request's destination (IP_PKTINFO). Neither /proc nor sock_diag shows that option,
 * so it is read from a duplicate of the service's descriptor. Nothing is sent to the service, and
 * nothing is read from its socket.
 */
#pragma once

#include "findings/line.h"

void doctor_port(const struct doctor *doctor, struct doctor_line *line);
void doctor_udp_source(const struct doctor *doctor, struct doctor_line *line);
