// SPDX-License-Identifier: MIT
/* link_frames: the messages that daemons exchange on the link of a VIP. */
#pragma once

#include "host/frame.h"

struct interface;
struct keeper;

/* Rate limit: counts the frames from other daemons that were accepted since `since_ns`. */
struct link_budget {
    uint64_t since_ns;
    unsigned used;
};

/* Sends `link` to `to`, or broadcasts it if `to` is nullptr. */
void link_frames_send(struct keeper *keeper, unsigned vip, struct frame_link link,
                      const uint8_t *to);
/* Replies to the link probe of `mac`, if this node may hold the VIP. */
void link_frames_reply(struct keeper *keeper, unsigned vip, const uint8_t *mac);
/* Broadcasts an echo request, which every node that has a VIP on this link answers. */
void link_frames_echo(struct keeper *keeper, unsigned vip);
/* Sends the echo requests that are due to test the ports [SPEC R161]. */
void link_frames_test_ports(struct keeper *keeper);
uint64_t link_frames_next_ns(const struct keeper *keeper);
/* Handles a frame from another node's daemon. */
void link_frames_handle(struct keeper *keeper, struct interface *interface,
                        const struct frame_link *link);
