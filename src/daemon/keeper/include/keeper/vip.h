// SPDX-License-Identifier: MIT
/*
 * vip: the bookkeeping of one VIP: until when its addresses may live, when the kernel's lifetime is
 * to be renewed, and which round of work over its addresses is under way. Pure: time is a
 * parameter, nothing here touches the kernel.
 *
 * A VIP stays only while two timers run: the engine's deadline and the address lifetime in the
 * kernel (`kernel_lease`). A keeper that was suspended for longer than that lifetime cannot know
 * what the kernel has kept, so it gives the VIP up as if the deadline had passed.
 *
 * In mode quorum the lifetime may be tied to the deadline: where the lease is long enough, the
 * kernel is never told a lifetime that could end after the deadline. Then the address is gone
 * before another node gets it, even if no process here is scheduled any more.
 *
 * In mode available both timers run SOLE_NS longer while no other node could take the VIP.
 */
#ifndef KEEPER_VIP_H
#define KEEPER_VIP_H

#include <stdbool.h>
#include <stdint.h>

enum vip_phase {
    VIP_ABSENT,  /* none of its addresses is ours in the kernel */
    VIP_HELD,    /* the engine asked for them and the kernel has them */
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
    bool to_gateway;        /* announcements: the second pass, to the default gateway alone */
    uint16_t next;          /* address of the VIP, counted from 0 */
    uint16_t end;           /* announcements: the address after the last one; 0: to the end */
    uint64_t not_before_ns; /* resume time after a full transmit queue */
};

struct vip {
    enum vip_phase phase;
    uint64_t deadline_ns;     /* VIP_LEAVING: when to try again */
    uint64_t added_ns;        /* when the addresses were added */
    uint64_t renewed_ns;      /* start of the last renewal of the kernel's lifetime */
    uint64_t lifetime_ns;     /* lifetime set by that renewal; 0: unlimited */
    uint64_t kernel_lease_ns; /* 0: the kernel keeps the addresses for ever */
    uint64_t lateness_ns;     /* how late the kernel may expire an address; 0: ignored */
    uint64_t sole_end;        /* sequence of an IPC_SOLE_END that is not answered; 0: none */
    uint64_t contested_ns;    /* the deadline when a conflict was last seen */
    uint64_t probed_ns;       /* last conflict probe after the deadline */
    bool is_sole;             /* no other node could take it [SPEC R48] */
    bool is_lease_fixed;      /* kernel_lease is set: extend only the deadline */
    bool too_long;            /* the lifetime is outdated: renew at once */
    bool loss_untold;         /* VIP_LEAVING: report the loss once removed */
    bool check_order;         /* the host's addresses may have changed */
    struct {
        uint64_t renewed_ns;
        uint64_t lifetime_ns;
    } former; /* before the renewal that is under way */
    struct sweep renew;
    struct sweep announce;
    struct sweep probe;
};

/* Delay before a failed removal is retried. */
#define VIP_RETRY_NS UINT64_C(100000000)

#define VIP_FOR_EVER UINT32_MAX

/* `lateness_ns` is conf_vip_lateness_ns(). */
void vip_init(struct vip *vip, uint32_t kernel_lease_s, uint64_t lateness_ns);

/* Changes these values on a reload, when the VIP may be held. */
void vip_set_kernel_lease(struct vip *vip, uint32_t kernel_lease_s, uint64_t lateness_ns);

/* Returns the lifetime in seconds to give the addresses at `now_ns`: 0 if less than a second is
 * left, VIP_FOR_EVER if unlimited. */
uint32_t vip_lifetime_s(const struct vip *vip, uint64_t deadline_ns, uint64_t now_ns);

/* Returns the time before which the kernel must receive `lifetime_s`. Set any later, the lifetime
 * would outlast the deadline. */
uint64_t vip_tell_before_ns(const struct vip *vip, uint64_t deadline_ns, uint32_t lifetime_s);

/* Records that all addresses were added at `now_ns`. */
void vip_held(struct vip *vip, uint64_t now_ns, uint64_t deadline_ns);

/* Moves the deadline. Has no effect unless the VIP is held. */
void vip_set_deadline(struct vip *vip, uint64_t deadline_ns);

/* Extends the timers of a VIP that is held, or ends that. A renewal is due at once. */
void vip_set_sole(struct vip *vip, bool is_sole);

/* Notes that another host uses an address. The present deadline is then not extended. */
void vip_contest(struct vip *vip);
bool vip_is_contested(const struct vip *vip);

/* Returns the time of the next conflict probe, or UINT64_MAX. Probes are `spacing_ns` apart while
 * the deadline is being extended. */
uint64_t vip_probe_ns(const struct vip *vip, uint64_t spacing_ns);

/* None of the addresses is in the kernel; every sweep ends. */
void vip_gone(struct vip *vip);

/* The kernel refused to remove: try again after VIP_RETRY_NS. */
void vip_leaving(struct vip *vip, uint64_t now_ns);

/* Records the start of a renewal. vip_shortened() records a batch with a shorter lifetime. */
void vip_renewed(struct vip *vip, uint64_t now_ns, uint32_t lifetime_s);
void vip_shortened(struct vip *vip, uint32_t lifetime_s);
/* Reverts to the previous renewal after an incomplete one. */
void vip_not_renewed(struct vip *vip);

/* Returns the action due at `now_ns`; removal takes precedence over renewal. */
enum vip_due vip_due(const struct vip *vip, uint64_t now_ns);

/* Returns when vip_due() next has an action, or UINT64_MAX. */
uint64_t vip_next_ns(const struct vip *vip, uint64_t now_ns);

/* May announcements be sent at `now_ns`? */
bool vip_may_claim(const struct vip *vip, uint64_t now_ns);

/* Starts a round from the first address; one that is under way starts over. */
void sweep_start(struct sweep *sweep);
/* Starts a sweep of one address. A running full sweep continues; sweeps of two different addresses
 * become a full one. */
void sweep_start_of(struct sweep *sweep, uint16_t index);
/* The second pass of the same round. */
void sweep_start_to_gateway(struct sweep *sweep);
/* The address after the last one of the round. */
uint16_t sweep_end(const struct sweep *sweep, uint16_t address_count);
void sweep_stop(struct sweep *sweep);
bool sweep_is_ready(const struct sweep *sweep, uint64_t now_ns);
/* When the sweep is ready; UINT64_MAX: there is none. */
uint64_t sweep_next_ns(const struct sweep *sweep);

#endif
