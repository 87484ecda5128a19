// SPDX-License-Identifier: MIT
#pragma once

#include "core/core.h"
#include "core/view.h"

/* May the frame be a proxy's reply for an address that its host does not have? [SPEC R81] */
static inline bool frame_is_proxied(const struct event *event)
{
    return event->frame.is_gateway || event->frame.is_proxy;
}

/* State of a standby that probes the VIP's link because the holder is silent [SPEC R74..R76]. */
struct linkprobe {
    bool has_neighbours; /* the keeper had a neighbour to probe */
    bool awaits_keeper;  /* the holder is dead, but the last probe is pending [SPEC R163] */
    uint8_t holder;
    uint8_t unanswered;   /* probes since the start, or since the holder's last reply */
    uint8_t round;        /* the round of a suspicion in which the last probe was sent */
    enum reason waits;    /* why the takeover is delayed, or REASON_NONE */
    struct mono since;    /* time of the first probe */
    struct mono received; /* first packet received after `since`; 0: none */
    struct mono replied;  /* time of the holder's last reply; 0: none */
    struct mono sent;     /* time of the last probe, even one sent as the holder */
    struct mono next;     /* time of the next probe; 0: none are being sent */
};

/* The mark that a silent node's kernel may still have a VIP's addresses [SPEC R49]. */
struct leftover {
    uint64_t nodes;     /* bitmask of those nodes; 0: the mark is not set */
    struct mono heard;  /* when the link last delivered a frame; 0 until one of them replies */
    enum reason waits;  /* why this node does not claim the VIP meanwhile, or REASON_NONE */
    uint8_t misses;     /* probes that count, since the last reply; one may be pending */
    uint8_t doubts;     /* consecutive attempts in which no other host replied either */
    bool is_virtual;    /* a virtual MAC has replied after the lease */
    bool probes_passed; /* probes were known to pass when the mark was set */
    struct mono next;
};

static inline bool leftover_has_replied(const struct leftover *mark)
{
    return mark->heard.ns != 0;
}

/* Rate limit for the ARP or NA announcements that override another node's [SPEC R78]. */
struct overrides {
    uint8_t count; /* announcements sent since `since` */
    struct mono since;
    struct mono last;
    struct mono stalemate; /* until then, ignore the other holder's frames [SPEC R77] */
};

/* Probes of a foreign host, to detect the end of the conflict. */
struct conflict_probe {
    struct mono next; /* time of the next probe; 0: none */
    struct mono sent;
    uint16_t address; /* index of the address that the host used last */
    uint8_t misses;   /* probes since its last frame */
    bool replies;     /* the host has replied to a probe */
};

/* Probes that check whether a VIP's new addresses are already in use after a reload. */
struct vetting {
    bool runs; /* replies are accepted */
    uint8_t probes_left;
    bool has_failed; /* the default gateway has one of the addresses */
    struct mono next;
};

/* An address conflict with a foreign host. `mac` is MAC_NONE if there is none. */
struct conflict {
    uint64_t mac;
    uint64_t router;              /* MAC of the default gateway, if it was seen using the address */
    uint8_t node;                 /* the dead node that reported this MAC, or NODE_NONE */
    uint32_t count;               /* frames seen from the host, at least 1 */
    struct mono last;             /* when any node last saw the host */
    struct mono seen;             /* when this node last saw the host; 0: never */
    struct mono defended_until;   /* do not defend the address again before then */
    bool is_disputed;             /* the host has used the address since the last defence */
    uint16_t disputed;            /* index of the address to defend, or ALL_ADDRESSES */
    struct mono unreported_since; /* since when `unreported` has recurred without a gap */
    struct mono unreported;       /* when a node with an unknown MAC last had the VIP */
    uint64_t unknown_mac;         /* a MAC not yet confirmed as foreign */
    uint16_t unknown_address;     /* the address that it used, or ALL_ADDRESSES */
    uint32_t unknown_count;
    struct mono unknown_since;
    uint64_t released_mac;   /* MAC of the host that last released the VIP */
    struct mono fell_silent; /* when probes showed the host gone; 0: never */
    uint64_t occupants;      /* core_view_occupied() at the last step */
    uint64_t heirs;          /* the occupants when their program last released the VIP */
    struct mono heirs_until; /* the other nodes leave the VIP to them until then */
    struct mono occupied;    /* when the VIP last had an occupant and no holder; 0: never */
    struct mono announced;   /* when another host last announced it beside this holder */
    struct vetting vetting;
    struct conflict_probe probe;
};

/* The results of a standby's probes of a VIP that another node holds. */
struct verify {
    uint32_t holder; /* id of the holder being verified, or ID_NONE */
    enum verified result;
    bool is_untested; /* no probe has been seen to pass the port [SPEC R161] */
    bool waits;       /* waiting for a reply until `next` */
    bool is_proxied;  /* the reply came from what may be an ARP proxy */
    uint8_t pings;    /* routed VIP: bitmask of enum ping_result since the last probe */
    uint8_t misses;   /* consecutive probes without a reply */
    uint16_t turn;    /* index of the address being probed */
    struct mono next;
    uint64_t pingable;    /* routed VIP: addresses (modulo 64) that a ping has ever reached */
    uint32_t lost_holder; /* id of the holder that replied until `lost`, or ID_NONE */
    struct mono lost;
};

/* What a node has reported about the links of the VIPs [SPEC F8]. */
struct link_report {
    uint64_t vips;               /* bitmask of VIPs whose MAC it has reported */
    uint64_t occupied;           /* bitmask of VIPs used by another program on its host */
    bool knows_occupied;         /* it has been sent this node's `occupied` */
    uint64_t macs[VIPS_MAX];     /* its MAC per VIP */
    uint64_t others[OTHER_MACS]; /* MACs of its other interfaces, newest first */
    uint32_t verifies[VIPS_MAX]; /* per VIP, id of the holder that replies to its probes */
    uint32_t misses[VIPS_MAX];   /* per VIP, id of the holder that does not reply to it */
    uint32_t checks[VIPS_MAX];   /* per VIP, its record_link.checks; 0: not reported */
    struct mono shown;           /* its last link frame while it was not live [SPEC J22] */
};

/* A record reports on one VIP's link, so the VIPs take turns. */
struct link_turns {
    uint64_t urgent;   /* bitmask of VIPs whose report must go out now */
    uint8_t vip;       /* the VIP whose turn it is */
    struct mono since; /* when `vip` last advanced */
    uint8_t other;     /* which other interface's MAC is reported next */
};
