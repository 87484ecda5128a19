// SPDX-License-Identifier: MIT
/*
 * vip: tracks one VIP's deadline, its address lifetime, and the sweeps over its addresses. Does no
 * I/O; the time is a parameter.
 *
 * A VIP is held only while two timers run: the engine's deadline and the address lifetime in the
 * kernel (`kernel_lease`). After a stall longer than that lifetime the keeper cannot know which
 * addresses remain, so it releases the VIP as if the deadline had passed.
 *
 * In mode quorum, if the lease is long enough, the lifetime never extends past the deadline. The
 * kernel then removes the address before another node adds it, even if every process here stalls.
 *
 * In mode available, both timers are extended by SOLE_NS while no other node could take the VIP.
 */
#pragma once

#include <stdint.h>

enum vip_phase {
    VIP_ABSENT,  /* none of the VIP's addresses is in the kernel */
    VIP_HELD,    /* the addresses were added at the engine's request */
    VIP_LEAVING, /* removal failed and will be retried */
};

enum vip_due {
    VIP_DUE_NOTHING,
    VIP_DUE_REMOVE,
    VIP_DUE_RENEW,
};

/* A pass over the addresses of a VIP, split into batches so that it delays no deadline. */
struct sweep {
    bool active;
    bool to_gateway;        /* announcements: second pass, to the gateway only */
    bool is_repeat;         /* announcements: a quick repeat of the last one */
    uint8_t retries;        /* probes: failed attempts to send the next batch */
    uint16_t next;          /* index among the VIP's addresses */
    uint16_t end;           /* index after the last address; 0: all addresses */
    uint64_t not_before_ns; /* resume time after a full transmit queue */
};

struct vip {
    enum vip_phase phase;
    uint64_t deadline_ns;       /* in VIP_LEAVING: time of the next retry */
    uint64_t added_ns;          /* when the addresses were added */
    uint64_t renewed_ns;        /* start of the last lifetime renewal */
    uint64_t lifetime_ns;       /* lifetime set by that renewal; 0: unlimited */
    uint64_t kernel_lease_ns;   /* 0: the addresses never expire */
    uint64_t renewal_max_ns;    /* longest time between renewals; 0: half the lifetime */
    uint64_t lateness_ns;       /* how late the kernel may expire an address; 0: ignored */
    uint64_t sole_end_sequence; /* sequence of an unanswered IPC_SOLE_END; 0: none */
    uint64_t contested_ns;      /* value of deadline_ns at the last address conflict */
    uint64_t probed_ns;         /* last conflict probe after the deadline */
    bool is_sole;               /* no other node could take the VIP [SPEC R48] */
    bool is_lease_fixed;        /* kernel_lease is configured, so is_sole does not extend it */
    bool must_renew;            /* the lifetime is outdated: renew at once */
    bool loss_unreported;       /* VIP_LEAVING: send IPC_LOST once the removal succeeds */
    bool is_unprobed;           /* has a new address, and no IPC_ANNOUNCE has come since */
    bool is_contradicted;       /* another host has used an address since the last announcement */
    bool check_order;           /* the host's addresses may have changed */
    struct {
        uint64_t renewed_ns;
        uint64_t lifetime_ns;
    } former; /* values before the current renewal */
    struct sweep renew;
    struct sweep announce;
    struct sweep probe;
};

/* Delay before a failed removal is retried. */
#define VIP_RETRY_NS UINT64_C(100000000)

#define VIP_FOR_EVER UINT32_MAX

/* Initializes an absent VIP. `lateness_ns` comes from conf_vip_lateness_ns(). */
void vip_init_absent(struct vip *vip, uint32_t kernel_lease_s, uint64_t lateness_ns);

/* Applies new settings after a reload. The VIP may be held. */
void vip_set_kernel_lease(struct vip *vip, uint32_t kernel_lease_s, uint64_t lateness_ns);

/* Returns the lifetime in seconds to give the addresses at `now_ns`: 0 if less than a second is
 * left, VIP_FOR_EVER if unlimited. */
uint32_t vip_lifetime_s(const struct vip *vip, uint64_t deadline_ns, uint64_t now_ns);

/* Returns the time by which the request that sets `lifetime_s` must reach the kernel. If it arrived
 * later, the address would outlive the deadline. */
uint64_t vip_send_before_ns(const struct vip *vip, uint64_t deadline_ns, uint32_t lifetime_s);

/* Records that all addresses were added at `now_ns`. */
void vip_note_added(struct vip *vip, uint64_t now_ns, uint64_t deadline_ns);

/* Moves the deadline. Has no effect unless the VIP is held. */
void vip_set_deadline(struct vip *vip, uint64_t deadline_ns);

/* Records whether this is the only node that can hold the VIP, in which case the deadline and the
 * address lifetime are extended. Makes a renewal due at once. */
void vip_set_sole(struct vip *vip, bool is_sole);

/* Records an address conflict. The VIP is then not kept past its current deadline, even if no other
 * node could take it. */
void vip_note_conflict(struct vip *vip);
bool vip_is_contested(const struct vip *vip);

/* Returns the time of the next probe for address conflicts, or UINT64_MAX. Probes are sent every
 * `spacing_ns` while the VIP is kept past its deadline. */
uint64_t vip_probe_ns(const struct vip *vip, uint64_t spacing_ns);

/* Records that all addresses are gone, and stops renewals and announcements. */
void vip_note_removed(struct vip *vip);

/* Records a failed removal, to be retried after VIP_RETRY_NS. */
void vip_note_remove_failed(struct vip *vip, uint64_t now_ns);

/* Records the start of a renewal. vip_note_shortened() records a batch with a shorter lifetime. */
void vip_note_renewed(struct vip *vip, uint64_t now_ns, uint32_t lifetime_s);
void vip_note_shortened(struct vip *vip, uint32_t lifetime_s);
/* Restores the previous renewal time and lifetime, because a renewal did not complete. */
void vip_undo_renewal(struct vip *vip);

/* True from halfway to the next renewal, which may then be brought forward. */
bool vip_may_renew_early(const struct vip *vip, uint64_t now_ns);

/* Returns the action due at `now_ns`; removal takes precedence over renewal. */
enum vip_due vip_due(const struct vip *vip, uint64_t now_ns);

/* Returns when vip_due() next has an action, or UINT64_MAX. */
uint64_t vip_next_ns(const struct vip *vip, uint64_t now_ns);
/* Returns when the addresses count as lost if the keeper stalls now, or CLOCK_NEVER_NS. */
uint64_t vip_expiry_ns(const struct vip *vip, uint64_t now_ns);

/* True if the VIP may be announced: it is held, and neither its deadline nor its address lifetime
 * has expired. */
bool vip_may_announce(const struct vip *vip, uint64_t now_ns);

/* Starts or restarts a sweep of all addresses. */
void sweep_start(struct sweep *sweep);
/* Starts a sweep of one address. A running full sweep continues; sweeps of two different addresses
 * become a full one. */
void sweep_start_one(struct sweep *sweep, uint16_t index);
/* Starts a repeat of the last announcement, unless a sweep is running. */
void sweep_start_repeat(struct sweep *sweep);
/* Starts the second pass of an announcement, which is sent by unicast to the gateway. */
void sweep_start_to_gateway(struct sweep *sweep);
/* Returns the index after the sweep's last address. */
uint16_t sweep_end(const struct sweep *sweep, uint16_t address_count);
void sweep_stop(struct sweep *sweep);
bool sweep_is_ready(const struct sweep *sweep, uint64_t now_ns);
/* Returns when the sweep can continue, or UINT64_MAX if it is inactive. */
uint64_t sweep_next_ns(const struct sweep *sweep);
