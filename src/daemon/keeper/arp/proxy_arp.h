// SPDX-License-Identifier: MIT
/* proxy_arp: recognizes a host that replies for a VIP by proxy ARP. */
#pragma once

#include "host/frame.h"
#include "ipc/ipc.h"

struct keeper;

enum proxy_arp_result {
    PROXY_ARP_UNPROVEN, /* the host is not known to be a proxy */
    PROXY_ARP_PROVEN,   /* the host is a proxy */
    PROXY_ARP_BEGUN,    /* the samples were just probed; the caller must repeat its probe */
    PROXY_ARP_PENDING,  /* the reply to that repeated probe has not arrived yet */
};

/* Tests whether the sender of a reply is a proxy other than the default gateway. A proxy answers
 * the samples before it answers the repeated probe, so the test needs no timer. */
enum proxy_arp_result proxy_arp_test(struct keeper *keeper, unsigned vip,
                                     const struct frame_binding *reply);

/* True for a reply to an ordinary probe that comes from the default gateway or a proven proxy. */
bool proxy_arp_is_proxied(struct keeper *keeper, unsigned vip, const struct frame_binding *reply);

/* Classifies the host `mac`, which claims a VIP's address in `binding`. May send probes that help
 * classify the gateway's next frame. */
enum ipc_frame proxy_arp_classify(struct keeper *keeper, unsigned vip,
                                  const struct frame_binding *binding, const uint8_t *mac);
