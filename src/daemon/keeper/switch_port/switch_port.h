// SPDX-License-Identifier: MIT
/* switch_port: sends the probes and announcements of an interface, and counts them. */
#pragma once

#include "switch_port/pace.h"
#include "switch_port/port_security.h"

struct interface;
struct keeper;

/* Packets that can wait are sent only if the budget has room for this many, so that two
 * announcements still fit after them. */
#define SWITCH_PORT_ROUTINE_ROOM 6U

struct switch_port {
    struct port_security test;
    struct pace pace;
    struct sender sender;
    unsigned sender_ifindex; /* ifindex for which `sender` has the addresses; 0: none */
};

/* Returns the interface's current addresses, and the result of its test. */
const struct sender *switch_port_sender(struct keeper *keeper, struct interface *interface);

/* Notes that the host's own addresses have changed on some interface. */
void switch_port_forget_addresses(struct keeper *keeper);

/* Counts ARP packets against the port's budget. */
void switch_port_charge(struct interface *interface, unsigned packets);

/* False for the only node of a closed cluster. */
bool switch_port_may_have_peer(const struct keeper *keeper);

/* Notes that the daemon begins to use the interface, so that the kernel will resolve its peers. */
void switch_port_note_start(const struct keeper *keeper, struct interface *interface);

/* Sends frames, and counts the ARP packets among them. Returns like packet_send(). */
[[nodiscard]] int switch_port_send(const struct keeper *keeper, struct interface *interface,
                                   struct frame *frames, unsigned count);

/* Builds and sends one probe. Errors are ignored, since probes repeat. */
void switch_port_probe(struct keeper *keeper, struct interface *interface,
                       struct sender_probe probe);

/* Does the same for a probe that concerns a VIP. */
void switch_port_probe_vip(struct keeper *keeper, struct interface *interface,
                           const struct sender_vip_probe *probe);

/* True if that many more ARP packets would stay within the port's budget [SPEC R162]. Ask before
 * sending any that can be omitted or put off. */
bool switch_port_has_room(struct keeper *keeper, struct interface *interface, unsigned packets);
