// SPDX-License-Identifier: MIT
/* A network in which nobody answers. */
#ifndef SILENT_NETWORK_H
#define SILENT_NETWORK_H

/* Puts this process into a network namespace for good, where it is 10.9.0.1 and all else of
 * 10.0.0.0/8 stays silent. The descriptor that keeps the network, or -1 where that is not allowed.
 */
int silent_network_open(void);

#endif
