// SPDX-License-Identifier: MIT
/*
 * probe: frames that test the path from a holder to a former holder [SPEC C5]. The kernel of the
 * former holder replies to them, so they work while its daemon is stopped.
 */
#ifndef CONNECTIONS_PACKETS_H
#define CONNECTIONS_PACKETS_H

#include "topology.h"

/* --- probes --- */

#define PROBE_ECHO_ID 0x7667

enum probe_kind {
    PROBE_ARP,  /* the host is there */
    PROBE_ECHO, /* it accepts packets for the VIP and can reply; a firewall may hide this */
    /* A full-size frame with a client's source address passes the network. These get no reply: the
     * daemon of the former holder sees them. */
    PROBE_FOREIGN_IPV4,
    PROBE_FOREIGN_IPV6,
    PROBE_NONE,
};
#define PROBE_REPLY_KINDS 2

/* Opens a socket that sends probes and receives what probe_receive() knows. It, or -errno. */
int probe_open(uint32_t ifindex);

struct probe_path {
    const struct list_host *to;
    uint32_t mtu; /* of that host, whose clients may send packets that large; 0: unknown */
};

void probe_send_foreign(int fd, const struct place *place, struct vip_ref vip,
                        struct probe_path path);
void probe_send_echo(int fd, const struct place *place, struct vip_ref vip,
                     const struct list_host *to);
void probe_send_arp(int fd, const struct place *place, const struct list_host *to);

/* Receives one frame, and stores its sender. Returns an enum probe_kind, or -errno. */
int probe_receive(int fd, struct vip_ref vip, uint8_t ret_mac[static KERNEL_MAC_BYTES]);

/* --- tickles --- */

struct tickle {
    struct flows flows;
    size_t next; /* of this round */
    unsigned round;
    uint64_t due_ns;
};

/* Begins the rounds anew, for the connections that are in the list now. */
void tickle_restart(struct tickle *tickle);

/* Sends a part of what is due. The VIP must be on this host. Empties the list after the last round.
 */
void tickle_step(struct tickle *tickle, const struct place *place, struct vip_ref vip,
                 uint64_t now_ns);

#endif
