// SPDX-License-Identifier: MIT
/*
 * The inside of the swarm: swarm.c draws runs and single faults, scenes.c faults that belong
 * together, parts.c those of one part alone, clones.c a name that is used twice.
 */
#ifndef SIM_SWARM_PRIVATE_H
#define SIM_SWARM_PRIVATE_H

#include "swarm.h"

/* As fast as chrony lets a clock run, unless it is told otherwise. */
#define SLEW_PPM_MAX 83333U

#define MS(n) ((uint64_t)(n)*NS_PER_MS)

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
    FAULT_HOLD,  /* a path keeps what it carries for a while, and then hands over all of it */
    FAULT_CHECK, /* a check with a weight fails, or passes again: another priority, at once */
    FAULT_SCENE, /* several faults that belong together: scenes.c */
    FAULT_KEEP,  /* a kernel refuses to remove addresses, or does again what it is told */
    FAULT_FILE,  /* other nodes and VIPs in the files of the hosts: files.c */
    FAULT_PART,  /* of one part alone: parts.c */
    FAULT_CLONE, /* a second machine runs under the name of a node: clones.c */
    FAULT_QUIET, /* nothing happens: the cluster is left alone for a while */
    FAULT_COUNT,
};

/* Of the configuration files of the hosts: files.c */
struct files {
    bool differ;  /* in the order of nodes and VIPs */
    bool paces;   /* in the interval, too */
    bool mixed;   /* mode quorum: some VIPs are in mode available all the same */
    bool leases;  /* mode quorum: and in the lease, until the faults end */
    bool changes; /* other nodes and VIPs are wanted now and then */
    struct cluster_file wanted;
    unsigned starts;            /* of voters, while some have another file */
    uint64_t former[NODES_MAX]; /* of who runs: nodes of the file that it had before; 0: none */
};

struct swarm {
    struct cluster *cluster;
    struct judge judge;
    uint64_t random;
    unsigned weight[FAULT_COUNT];
    unsigned weights;
    uint64_t pause_ns; /* between two faults, in the mean */
    unsigned loss_permille_max;
    uint64_t delay_max_ns;
    int clock_ppm;           /* 0: all run alike; else the most that one runs wrong */
    uint64_t keeper_late_ns; /* that the timers of keepers run late, at most */
    uint64_t kernel_ns;      /* that the kernel takes longer, at most */
    int16_t weight_of_check;
    bool has_check;
    bool spreads; /* a node's priorities differ from VIP to VIP */
    bool attacker;
    bool votes_late; /* scenes of votes: late, seldom, forgotten, or by wrong clocks */
    bool waits;      /* with everything healed, until the wire has been asked, too */
    struct files files;
    uint8_t grouped; /* so many VIPs, from the first, are in one group, if there are so many */
    uint8_t many;    /* so many nodes, seldom, for a short run; 0: as few as in others */
    bool turns_back; /* scenes in which a holder is fit again while its successor's kernel adds */
};

/* A number below that, from the seed. */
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

/* Each does what its name says to a node that can be done that to, and tells the judge. */
void swarm_start(struct swarm *swarm, uint8_t node);
void swarm_crash(struct swarm *swarm, uint8_t node);
/* With its host, and without a last will. */
void swarm_die(struct swarm *swarm, uint8_t node);
void swarm_stop(struct swarm *swarm, uint8_t node);
void swarm_stall(struct swarm *swarm, uint8_t node, uint64_t span_ns, bool frozen);
void swarm_delete_address(struct swarm *swarm, uint8_t node, uint8_t vip);
void swarm_cut(struct swarm *swarm, uint8_t from, uint8_t to);
void swarm_refuse(struct swarm *swarm, uint8_t node, int error);
void swarm_keep(struct swarm *swarm, uint8_t node, int error);
void swarm_condition(struct swarm *swarm, uint8_t node, bool healthy, bool drained);
/* All paths are whole, and the network is good. */
void swarm_clear_up(struct swarm *swarm);

/* files.c */
void swarm_file(struct swarm *swarm);
/* False: its file is out of date, or too many have been started while some have another one. */
bool swarm_may_start(struct swarm *swarm, uint8_t node);
void swarm_draw_files(struct swarm *swarm, struct cluster_config *config);
void swarm_first_files(struct swarm *swarm);
/* The same file is everywhere. */
void swarm_finish_files(struct swarm *swarm);
/* parts.c */
void swarm_part(struct swarm *swarm, uint8_t node, uint8_t other);
void swarm_freeze_keeper(struct swarm *swarm, uint8_t node, uint64_t span_ns);
void swarm_mend_parts(struct swarm *swarm);
/* Nobody on the host removes an address any more, for a while or for good. */
void swarm_leave_to_kernel(struct swarm *swarm, uint8_t node);

/* clones.c */
void swarm_clone(struct swarm *swarm, uint8_t node);

/* scenes_clients.c */
/* A standby receives nothing, or the holder's heartbeats are cut: the client must not notice. */
void swarm_deaf_standby(struct swarm *swarm, uint8_t vip);
void swarm_cut_heartbeats(struct swarm *swarm, uint8_t vip);
/* No other node could take the VIP, and its holder stalls. */
void swarm_sole_holder(struct swarm *swarm, uint8_t vip);

/* scenes.c */
void swarm_scene(struct swarm *swarm);
/* For cluster_config.configure: priorities per VIP, and a check. */
void swarm_configure(void *arg, uint8_t self, struct core_config *ret);

#endif
