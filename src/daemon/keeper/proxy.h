// SPDX-License-Identifier: MIT
/*
 * proxy: tells a gateway that has an address of a VIP, which is a conflict, from one that only does
 * proxy ARP for it [SPEC R81]. When in doubt the gateway counts as a proxy, because a false
 * conflict would keep the VIP from being served.
 */
#ifndef KEEPER_PROXY_H
#define KEEPER_PROXY_H

#include "host/frame.h"
#include "ipc/ipc.h"

struct keeper;

/* Classifies `mac`, the host that speaks for an address of the VIP in `binding`. May send probes,
 * so that the gateway's next frame can be judged. */
enum ipc_frame proxy_classify(struct keeper *keeper, unsigned vip,
                              const struct frame_binding *binding, const uint8_t *mac);

#endif
