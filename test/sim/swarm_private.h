// SPDX-License-Identifier: MIT
/*
 * The internals of a run. draw.c and feature.c draw the cluster, swarm.c single faults, scenes.c
 * combined faults, parts.c faults of one component, clones.c duplicate nodes, pools.c containers,
 * and open.c the members of open clusters.
 */
#ifndef SIM_SWARM_PRIVATE_H
#define SIM_SWARM_PRIVATE_H

#include "swarm.h"

/* chrony's default maximum slew rate. */
#define SLEW_PPM_MAX 83333U

#define MANY_LEAST 8U /* one node more than the maximum of other runs */

#define MS(n) ((uint64_t)(n) * NS_PER_MS)

enum fault {
    FAULT_CRASH,
    FAULT_CRASH_TWO,
    FAULT_STOP,
    FAULT_STALL,
    FAULT_FREEZE,
    FAULT_CUT_ONE_WAY,
    FAULT_CUT,
    FAULT_SPLIT,
    FAULT_ISOLATE,
    FAULT_JOIN,
    FAULT_WEATHER,
    FAULT_LINK,
    FAULT_FOREIGN,
    FAULT_REFUSE,
    FAULT_CONDITION,
    FAULT_PRIORITY,
    FAULT_ATTACK,
    FAULT_CLOCK,
    FAULT_HINT,
    FAULT_HOLD,      /* a path delays its datagrams, then delivers them all at once */
    FAULT_CHECK,     /* a weighted check fails or recovers */
    FAULT_SCENE,     /* a combination of faults: scenes.c */
    FAULT_KEEP,      /* a kernel starts or stops refusing to remove addresses */
    FAULT_FILE,      /* nodes or VIPs are added or removed: files.c */
    FAULT_PART,      /* a single component fails: parts.c */
    FAULT_CLONE,     /* a second machine runs under the name of a node: clones.c */
    FAULT_MEMBER,    /* a host of an open cluster moves, loses its state or is forgotten: open.c */
    FAULT_CONTAINER, /* containers start, stop, move or change their health: pools.c */
    FAULT_SERVICE,   /* the service of one VIP fails or recovers: scenes_service.c */
    FAULT_QUIET,     /* the cluster is left alone for a while */
    FAULT_COUNT,
};

/* How the hosts' configurations vary; see files.c. */
struct files {
    bool differ;  /* the order of nodes and VIPs differs */
    bool paces;   /* the interval differs too */
    bool mixed;   /* quorum mode: some VIPs are in available mode */
    bool leases;  /* quorum mode: leases differ until the faults end */
    bool changes; /* nodes and VIPs are added and removed */
    struct cluster_file wanted;
    unsigned starts;            /* voter starts during the current rollout */
    uint64_t former[NODES_MAX]; /* per running node: its previous set of nodes; 0: none */
};

struct swarm {
    struct cluster *cluster;
    struct judge judge;
    uint64_t random;
    uint64_t steering_random; /* a separate stream, so that the faults stay the same */
    unsigned take_percent;    /* of the pauses between faults */
    unsigned weight[FAULT_COUNT];
    unsigned weights;
    uint64_t pause_ns; /* mean time between two faults */
    unsigned loss_permille_max;
    uint64_t delay_max_ns;
    int clock_ppm;           /* maximum clock error */
    uint64_t keeper_late_ns; /* maximum lateness of a keeper's timer */
    uint64_t kernel_ns;      /* maximum extra kernel delay */
    int16_t weight_of_check;
    bool has_check;
    bool has_one_primary;    /* the role belongs on one node */
    bool has_unsteady_check; /* on a node that starts now, that check survives one failed run */
    bool has_services;       /* each VIP has a check of its own */
    bool spreads;            /* a node's priorities differ from VIP to VIP */
    bool attacker;
    bool has_operator;       /* see repair.c */
    uint64_t network_due_ns; /* when the operator repairs the network; 0: no repair is pending */
    bool votes_late;         /* enables the scenes about votes */
    bool waits;              /* also wait for verification after healing */
    struct files files;
    uint8_t grouped; /* up to this many leading VIPs form one group */
    uint8_t many;    /* size of an occasional large cluster; 0: normal size */
    bool is_small;   /* two to four nodes at the default interval */
    bool turns_back; /* enables scenes in which a holder recovers during a switchover */
    struct features features;
    enum cluster_paths paths;
    bool has_seed;
    uint64_t forget_after_ns;
    uint32_t services; /* that request pool addresses; 0: there is no pool */
};

/* Returns a pseudo-random number below `below`. */
static inline uint64_t draw(struct swarm *swarm, uint64_t below)
{
    swarm->random += UINT64_C(0x9E3779B97F4A7C15);
    uint64_t z = swarm->random;
    z = (z ^ z >> 30) * UINT64_C(0xBF58476D1CE4E5B9);
    z = (z ^ z >> 27) * UINT64_C(0x94D049BB133111EB);
    return (z ^ z >> 31) % below;
}

static inline bool chance(struct swarm *swarm, unsigned percent)
{
    return draw(swarm, 100) < percent;
}

static inline uint8_t swarm_other_than(struct swarm *swarm, uint8_t node)
{
    const uint8_t count = cluster_node_count(swarm->cluster);
    return (uint8_t)((node + 1 + draw(swarm, count - 1U)) % count);
}

/* These apply a fault to a node if possible, and notify the judge. */
void swarm_start(struct swarm *swarm, uint8_t node);
void swarm_crash(struct swarm *swarm, uint8_t node);
/* Kills the whole host, so that no last will is sent. */
void swarm_die(struct swarm *swarm, uint8_t node);
void swarm_stop(struct swarm *swarm, uint8_t node);
void swarm_stall(struct swarm *swarm, uint8_t node, uint64_t span_ns, bool frozen);
void swarm_delete_address(struct swarm *swarm, uint8_t node, uint8_t vip);
void swarm_cut(struct swarm *swarm, uint8_t from, uint8_t to);
/* Cuts the bitmask of nodes off from the others. */
void swarm_split(struct swarm *swarm, uint64_t side, bool one_way);
void swarm_link(struct swarm *swarm, uint8_t node, bool up);
void swarm_refuse(struct swarm *swarm, uint8_t node, int error);
void swarm_keep(struct swarm *swarm, uint8_t node, int error);
void swarm_condition(struct swarm *swarm, uint8_t node, bool healthy, bool drained);
void swarm_drain_vip(struct swarm *swarm, uint8_t node, uint8_t vip);
/* Changes a check's result, which changes the priority at once [SPEC R57]. */
void swarm_check(struct swarm *swarm, uint8_t node, bool passes);
/* Starts the node, or undrains it and lets all its checks pass. */
void swarm_repair(struct swarm *swarm, uint8_t node);
/* If the run has an operator, ends a lasting fault of the network, and repairs hosts until each VIP
 * has one that could serve it. */
void swarm_attend(struct swarm *swarm);
/* Heals all paths, and restores good conditions. */
void swarm_clear_up(struct swarm *swarm);
/* Waits for as long as a cluster without faults may take to converge, and checks the result. */
void swarm_converge(struct swarm *swarm);

/* Draws the cluster and the faults of a run, and initialises the judge. */
void swarm_draw(struct swarm *swarm, const struct swarm_config *config, struct journal *journal,
                struct cluster_config *ret);
/* Draws kernel_lease, a pool and, unless `is_open` demands it, whether the cluster is open. */
void swarm_draw_features(struct swarm *swarm, bool is_open, struct cluster_config *config);
/* The callback for cluster_config.watch: notes the features that are exercised, and judges. */
void swarm_watch(void *arg, const struct cluster_news *news);
void swarm_exercise(struct swarm *swarm, enum feature feature);
/* Notes whether an address depends on its kernel lifetime. */
void swarm_note_leftovers(struct swarm *swarm);

void swarm_member(struct swarm *swarm, uint8_t node, uint8_t other);
/* Waits until all running nodes of an open cluster have found each other. */
void swarm_await_members(struct swarm *swarm);
/* Runs some scenes of an open cluster, which must have converged. */
void swarm_open_scenes(struct swarm *swarm);

void swarm_container(struct swarm *swarm, uint8_t node, uint8_t other);
/* Gives the node a healthy container, if the VIP is a pool address. */
void swarm_deploy(struct swarm *swarm, uint8_t node, uint8_t vip);
void swarm_first_containers(struct swarm *swarm, uint8_t node);
/* In a cluster that has converged, another service requests a held address, in vain. */
void swarm_newcomer(struct swarm *swarm);

void swarm_file(struct swarm *swarm);
/* Returns false if the node's configuration is stale, or too many voters started during a
 * rollout. */
bool swarm_may_start(struct swarm *swarm, uint8_t node);
void swarm_draw_files(struct swarm *swarm, struct cluster_config *config);
void swarm_first_files(struct swarm *swarm);
/* Completes the rollout on all hosts. */
void swarm_finish_files(struct swarm *swarm);
void swarm_part(struct swarm *swarm, uint8_t node, uint8_t other);
void swarm_kill_both(struct swarm *swarm, uint8_t node);
void swarm_freeze_keeper(struct swarm *swarm, uint8_t node, uint64_t span_ns);
void swarm_mend_parts(struct swarm *swarm);
/* Leaves no process on the host to remove addresses, temporarily or permanently. */
void swarm_leave_to_kernel(struct swarm *swarm, uint8_t node);

void swarm_clone(struct swarm *swarm, uint8_t node);

/* A standby receives nothing, or the holder's heartbeats are cut: the client must not notice. */
void swarm_deaf_standby(struct swarm *swarm, uint8_t vip);
void swarm_cut_heartbeats(struct swarm *swarm, uint8_t vip);
/* No other node could take the VIP, and its holder stalls. */
void swarm_sole_holder(struct swarm *swarm, uint8_t vip);
/* Such a holder's daemon is killed together with its service, and a healthy standby appears. */
void swarm_killed_holder(struct swarm *swarm, uint8_t vip);
/* Returns the holder if the cluster is calm and the VIP is no pool address, or NODE_NONE. */
uint8_t swarm_calm_holder(struct swarm *swarm, uint8_t vip);

/* After a recovery, repairs every node and plays some of the following scenes. */
void swarm_calm_scenes(struct swarm *swarm);
void swarm_drain_holder(struct swarm *swarm, uint8_t holder, uint8_t vip);
void swarm_port_scene(struct swarm *swarm, uint8_t holder, uint8_t vip);
void swarm_unseen_claimant(struct swarm *swarm, uint8_t holder, uint8_t vip);
void swarm_silent_holder(struct swarm *swarm, uint8_t holder, uint8_t vip);
void swarm_pause_scene(struct swarm *swarm, uint8_t holder, uint8_t vip);
void swarm_lasting_fault(struct swarm *swarm, uint8_t holder);
/* Ends a run that has a preempt_delay: a holder dies, and returns with slow checks. If one has a
 * weight, it then fails now and then [SPEC R53]. */
void swarm_slow_checks(struct swarm *swarm);
/* Plays the scenes of a VIP that does not fail back. The cluster is fit for no other afterwards. */
void swarm_old_data_scenes(struct swarm *swarm);
void swarm_stranded_holder(struct swarm *swarm, uint8_t holder, uint8_t vip);
/* Leaves all nodes stopped. */
void swarm_add_role_check(struct swarm *swarm);
/* `holder` has the first VIP, which follows a role. */
void swarm_second_primary(struct swarm *swarm, uint8_t holder);
/* Blocks or unblocks every port of the node. Its links keep their carrier. */
void swarm_cut_off(struct swarm *swarm, uint8_t node, bool is_cut_off);

void swarm_service(struct swarm *swarm, uint8_t node, uint8_t vip, bool works);
/* In a cluster that has converged, the holder's service fails and recovers. Only this VIP may move.
 * Without preempt it does not come back, not even to a taker. */
void swarm_fail_and_recover(struct swarm *swarm, uint8_t vip);
void swarm_service_scene(struct swarm *swarm);

/* Draws whether the run has takes and spreading, and adapts the cluster to that. */
void swarm_draw_steering(struct swarm *swarm, struct cluster_config *config);
/* Lets the time between two faults pass, in which an operator may take or release VIPs. */
void swarm_pause(struct swarm *swarm, uint64_t span_ns);
/* Do the loads of the fit nodes differ by one at most? Every VIP must have a holder. */
bool swarm_has_even_shares(const struct swarm *swarm);
/* Runs the scenes of takes and spreading. The cluster must have converged. */
void swarm_steer(struct swarm *swarm);

void swarm_scene(struct swarm *swarm);
/* In a calm cluster, lets a holder with a shortened lease die, and nothing else [SPEC R140]. */
void swarm_short_lease_ends(struct swarm *swarm);
/* The callback for cluster_config.configure. */
void swarm_configure(void *arg, uint8_t self, struct core_config *ret);

#endif
