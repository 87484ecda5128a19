// SPDX-License-Identifier: MIT
/* proxy_arp: recognizes a gateway that replies for a VIP by proxy ARP. */
#pragma once

#include "host/frame.h"
#include "ipc/ipc.h"

struct keeper;

/* Classifies the host `mac`, which claims a VIP's address in `binding`. May send probes that help
 * classify the gateway's next frame. */
enum ipc_frame proxy_arp_classify(struct keeper *keeper, unsigned vip,
                                  const struct frame_binding *binding, const uint8_t *mac);
