// SPDX-License-Identifier: MIT
/*
 * The doctor's network tests, which take about two seconds. They send an empty UDP packet to each
 * peer's port to detect ICMP errors, an ARP probe for each VIP, and an ARP request for each silent
 * peer, and they listen for VRRP and CARP. None of this affects other hosts: a peer drops the empty
 * packet as too short, and no ARP packet names a VIP as its sender.
 */
#pragma once

#include "facts/model.h"

/* Probes the network and listens to it for about two seconds. */
void doctor_scan_network(struct doctor *doctor);
