// SPDX-License-Identifier: MIT
/* port: an interface as its switch sees it. Sends probes and announcements, and counts them. */
#pragma once

#include "switch_port/pace.h"
#include "switch_port/port_security.h"

struct interface;
struct keeper;

/* The room that packets of little urgency need, so that two announcements still fit after them. */
#define PORT_ROUTINE_ROOM 6U

struct port {
    struct port_test test;
    struct pace pace;
    struct sender sender;
    unsigned sender_ifindex; /* ifindex for which `sender` has the addresses; 0: none */
};

/* Returns the interface's current addresses, and the result of its test. */
const struct sender *port_sender(struct keeper *keeper, struct interface *interface);

/* Notes that the host's own addresses have changed on some interface. */
void port_forget_addresses(struct keeper *keeper);

/* Counts ARP packets against the port's budget. */
void port_charge(struct interface *interface, unsigned packets);

/* False for the only node of a closed cluster. */
bool port_may_have_peer(const struct keeper *keeper);

/* Notes that the daemon begins to use the interface, so that the kernel will resolve its peers. */
void port_note_start(const struct keeper *keeper, struct interface *interface);

/* Sends frames, and counts the ARP packets among them. Returns like packet_send(). */
int port_send(const struct keeper *keeper, struct interface *interface, struct frame *frames,
              unsigned count);

/* Builds and sends one probe. Errors are ignored, since probes repeat. */
void port_probe(struct keeper *keeper, struct interface *interface, struct sender_probe probe);

/* True if that many more ARP packets would stay within the port's budget [SPEC R162]. Ask before
 * sending any that can be omitted or put off. */
bool port_has_room(struct keeper *keeper, struct interface *interface, unsigned packets);
