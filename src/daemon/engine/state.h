// SPDX-License-Identifier: MIT
/*
 * state: the engine's own memory. Everything is allocated once, at start; engine.c owns its life.
 */
#ifndef ENGINE_STATE_H
#define ENGINE_STATE_H

#include "core/discovery.h"
#include "engine/absences.h"
#include "engine/assignment.h"
#include "engine/cause.h"
#include "engine/checker_link.h"
#include "engine/clock.h"
#include "engine/connections_link.h"
#include "engine/control.h"
#include "engine/events.h"
#include "engine/evidence.h"
#include "engine/facts.h"
#include "engine/keeper_link.h"
#include "engine/parent_link.h"
#include "engine/redundancy.h"
#include "engine/state_link.h"
#include "engine/udp.h"
#include "engine/vrrp_state.h"
#include "ipc/setup.h"

enum reload_phase {
    RELOAD_IDLE,
    RELOAD_RELEASING, /* VIPs that go are given up */
    RELOAD_SWITCHING, /* done here, and not by the keeper yet */
};

/* See reload.c. */
struct reload {
    enum reload_phase phase;
    uint64_t asked;  /* how often */
    uint64_t number; /* the last result covers this many of them; SIGHUP may cause others */
    bool any;        /* one has ended; the last one: */
    bool failed;
    char text[IPC_SENTENCE_MAX];
    uint64_t retired;  /* bit per VIP that goes */
    struct mono until; /* patience with the kernel ends */
    struct ipc_reload next;
};

/* See members.c. */
struct members {
    struct discovery discovery;
    struct discovery_actions actions;
    struct ipc_seeds seeds;
    uint32_t manager_count;
    struct conf_address managers[IPC_MANAGERS_MAX];
    struct ipc_forgotten forgotten; /* as last read or stored */
    bool was_mute;
    struct mono rests_until; /* beacons are ignored until then */
    uint64_t dropped;        /* beacons */
};

/* See keyprobe.c. */
struct keyprobe {
    uint64_t round;
    uint64_t replied;   /* bit per node: it accepts the key of this round */
    uint64_t use_first; /* bit per node: its reply was made with this node's first key */
};

struct engine {
    uv_loop_t loop;
    uv_prepare_t prepare;     /* sets the timer before the loop waits */
    uv_timer_t bind;          /* until the first own address is open */
    struct mono second_due;   /* checks each second: addresses that come late, hints for people */
    struct clock_timer timer; /* for those, and for driver_deadline() */
    struct udp udp;
    struct parent_link parent;
    int alive_fd; /* IPC_FD_OWN_ALIVE, or -1 */
    struct keeper_link keeper;
    struct connections_link connections;
    struct checker_link checker;
    struct checker_note checks[CONF_CHECKS_MAX];
    struct service_note services[CONF_VIPS_MAX];
    struct vrrp_state vrrp_states[CONF_VIPS_MAX];
    struct assignment assignments[CONF_VIPS_MAX];
    uint64_t peers_seen; /* see reconcile.c */
    uint64_t deaths_seen;
    struct swarm_report swarm; /* of the last EVENT_SWARM */
    uint8_t swarm_check;       /* the check that it came from */
    struct control control;
    struct conf conf;
    struct ipc_message links[CONF_VIPS_MAX]; /* IPC_LINK of each VIP, as it was told last */
    int32_t routes[CONF_ROUTES_MAX];         /* -errno: why one is missing, as IPC_ROUTE says */
    struct mac_note mac_notes[CONF_VIPS_MAX];
    struct core_config core_config;
    struct core *core;
    struct wire wire;
    struct events events;
    struct state_link state;
    struct evidence evidence;
    struct redundancy redundancy;
    struct absences absences;
    struct cause causes[CONF_VIPS_MAX]; /* of the reason that the core gives for each VIP */
    uint8_t deployment;                 /* enum ipc_deployment */
    struct {
        bool node;     /* for every VIP */
        uint32_t vips; /* bit per VIP, beside `node` */
        int64_t since; /* of the newest order to drain, in ms since 1970; 0: not known */
        int64_t by;    /* the user that gave it, -1: an earlier run was told */
    } drain;
    struct reload reload;
    struct members members;
    struct mono yield_next; /* the parent is told again from then on, see naming.c */
    unsigned told_activity; /* 1 + the enum conf_activity that the parent has; 0: none */
    struct keyprobe keyprobe;
    struct mono started;
    struct mono now;          /* of the last event: the core's time never runs backwards */
    bool has_vip;             /* `nameless`, because this host's own address is a VIP */
    bool nameless;            /* this host has no address of a node, or another one has its name:
                                 the engine only reports that */
    struct mono retry;        /* until then, for the name; 0: for the address */
    bool running;             /* an own address is open: the core lives */
    bool ending;              /* nothing reaches the core any more */
    bool orphaned;            /* the keeper has ended, nobody can remove an address; see orphan.c */
    struct mono orphan_until; /* the kernel's lifetimes are over; MONO_NEVER: said already */
    bool orphan_endless;      /* an address has no lifetime */
    int exit_code;            /* once it ends */
    uint64_t mac_hinted;      /* bit per node: the hint about its MACs was given */
    bool cluster_hinted;
    struct message_in message;
    struct actions actions;
    struct datagram datagrams[EGRESS_DATAGRAMS_MAX];
    uint32_t taken;            /* bit per VIP that another program of this host has */
    uint8_t macs[VIPS_MAX][6]; /* of their interfaces, likewise; until the core runs */
    uint8_t other_macs[OTHER_MACS][6];
    uint8_t other_mac_count;
    bool mute; /* the last heartbeat could not be sent to any node */
};

#endif
