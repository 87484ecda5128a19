// SPDX-License-Identifier: MIT
/*
 * judge: watches a simulated cluster and says when it breaks a rule of proto/SPEC.md. It looks at
 * what the kernels have, not at what the cores believe, and knows what the cores cannot know: who
 * lives, which paths are whole, who was not scheduled. It is told of each fault by whoever makes
 * it.
 */
#ifndef SIM_JUDGE_H
#define SIM_JUDGE_H

#include "cluster_files.h"
#include "journal.h"

/* What can be broken: the rule as SPEC.md numbers it, and in words. */
#define RULES(X)                                                                           \
    X(NONE, "", "")                                                                        \
    X(TWO, "S1", "two nodes hold the VIP in mode quorum")                                  \
    X(DUAL, "S2", "a second node holds the VIP although the nodes are well connected")     \
    X(MEET, "S2", "two holders can hear each other, and both still hold the VIP")          \
    X(DEATH, "S2", "a live, well-connected node was declared dead")                        \
    X(ROUNDS, "R32", "a node was declared dead before twelve probes were sent")            \
    X(LEFT, "R25", "a node that shut down cleanly was declared dead")                      \
    X(GAP, "S3", "the VIP has no holder for longer than failure detection takes")          \
    X(CONVERGE, "S3", "after the faults, the elected node is not the only holder")         \
    X(AGREE, "S3", "after the faults, a node reports a state that is not true")            \
    X(STILL, "S6", "a VIP moved without a fault")                                          \
    X(FORGED, "S5", "a forged datagram was accepted")                                      \
    X(REPLAYED, "S5", "a datagram was accepted twice")                                     \
    X(ENDED, "R23", "an incarnation that had ended was confirmed")                         \
    X(BACKWARDS, "R20", "an older record replaced a newer one")                            \
    X(TRUTH, "R64", "a record says holding, but the kernel does not have the address")     \
    X(DEAF, "R68", "a holder keeps the VIP although a lower-ranked holder cannot hear it") \
    X(ANNOUNCE, "R80", "the last announcement did not come from the holder")               \
    X(RIVAL, "R67", "the holder did not announce again when a split brain began or ended") \
    X(HANDOVER, "R63", "a live node did not take a VIP that was released to it")           \
    X(AGE, "R13", "the age of a record is underestimated")                                 \
    X(DELAY, "R53", "a VIP moved from a healthy holder before preempt_delay expired")      \
    X(HELLO, "R40", "a node claims a VIP before probing every peer twelve times")          \
    X(PREEMPT, "R52", "a VIP moved from a healthy holder although preempt is off")         \
    X(PUT_BACK, "R69", "an address that another program removed was not restored")         \
    X(OVERDUE, "R37", "a node reports holding after its own deadline")                     \
    X(UNVERIFIED, "R87", "a holder that replies on the link is not verified")              \
    X(KEPT, "R71", "a holder forwards connections to a dead host or to the wrong server")  \
    X(CLONES, "R24", "two machines run under one name, and neither stops")                 \
    X(VOTES, "R97", "a holder lost the majority although the majority hears it")           \
    X(GROUP, "R54", "after the faults the VIPs of a group are on two nodes")               \
    X(CLIENT, "S7", "a client does not reach the node that serves the VIP")                \
    X(HELD, "R76", "a VIP moved although its holder replies on the link")                  \
    X(SOLE, "R48", "a stall cost a node a VIP that no other node could take")              \
    X(LINGERS, "R49", "a node claims a VIP beside a stalled sole holder")                  \
    X(RETRY, "R69", "a node backs off although no node serves the VIP")                    \
    X(JOIN, "J13", "a running node is unknown, or listed at the wrong address")            \
    X(FORGET, "J11", "a node that should be forgotten is listed")                          \
    X(REFUSED, "J9", "a duplicate or a 65th node is not told why it cannot join")          \
    X(ASSERTED, "R69", "an assertion failed in the core")

enum rule {
#define X(name, number, text) RULE_##name,
    RULES(X)
#undef X
    RULE_COUNT,
};

const char *rule_number(enum rule rule);
const char *rule_text(enum rule rule);

#define MISSED_BEATS  3U /* of a node that no probe reaches [SPEC R30] */
#define LIVES_MAX     64U
#define PUBLISHED_MAX 64U

struct judge_node {
    uint64_t down_since_ns; /* not scheduled, dead or without link; UINT64_MAX: none of these */
    uint64_t up_since_ns;   /* run, alive and with a link since then */
    uint64_t links_down;    /* bit per VIP, and above them one for the heartbeats */
    uint64_t relinked_ns[VIPS_MAX]; /* when its link or theirs came back; 0: never */
    uint64_t started_ns;
    uint64_t stalled_until_ns;
    uint64_t frozen_until_ns; /* the keeper, alone or with the engine; UINT64_MAX: it has ended */
    uint64_t nodes;           /* that its file names, and VIPs */
    uint64_t vips;
    uint64_t told; /* bit per node that must have heard that it shuts down */
    bool in_order; /* the last life ended, or ends, with a clean shutdown */
    bool healthy;
    bool drained;
    bool check_fails;
    bool refuses; /* the kernel does, or did of late */
    /* Its claims may not have come to a majority, now, and when that was last. */
    bool unheard;
    uint64_t unheard_ns;
    bool is_deaf;      /* by its newest record [SPEC R78] */
    uint64_t heard_ns; /* when its records last stopped saying so; 0: never */
    /* When it published its newest records. */
    struct {
        uint64_t seq;
        uint64_t at_ns;
        bool may_renew; /* it took all other nodes to understand renewals */
    } published[PUBLISHED_MAX];
    unsigned life_count;
    struct {
        uint64_t incarnation;
        uint64_t ended_ns; /* UINT64_MAX: runs */
    } lives[LIVES_MAX];
    uint64_t copy; /* incarnation of the last machine that ran beside this one; 0: none */
    /* What this node knows of each other. */
    struct {
        uint64_t incarnation;
        uint64_t former;    /* incarnation */
        uint64_t window_ns; /* the window of the incarnation remembers since then [SPEC D5] */
        uint64_t other;     /* the last other incarnation that a datagram was taken of */
        uint64_t other_ns;  /* its window remembers since then */
        uint64_t alive_ns;
        uint64_t seq;
        uint64_t questions; /* that it had for it in all its lives, at the last look */
        uint64_t asked_ns;  /* the last of these that counts; 0: none */
        unsigned asked;     /* how many count since the newest record came straight from it */
        uint32_t rival;     /* bit per VIP: its record claims to have it, or to be releasing it */
        uint32_t released;  /* bit per VIP: its record says that it released it to somebody */
        bool live;          /* by the last look, for these two */
    } known[NODES_MAX];
};

/* What a scene promises for a VIP, whatever it does to the network. */
enum shield {
    SHIELD_NONE,
    SHIELD_CLIENT, /* the client goes on being served */
    SHIELD_HOLDER, /* and no other node gets the address */
    SHIELD_SOLE,   /* the same, although the holder stalls [SPEC R48, R49] */
};

struct judge_vip {
    enum shield shield;
    uint64_t shielded;          /* the holders when it began */
    uint64_t unserved_since_ns; /* of the client; UINT64_MAX: it is served */
    uint64_t holders;           /* bit per node whose kernel has it */
    uint64_t kept;              /* of those: the kernel has refused to remove it */
    uint64_t excused;           /* of those: nobody could know [SPEC S1] */
    uint64_t claimed_ns[NODES_MAX];
    uint64_t installed_ns[NODES_MAX];
    uint64_t linked_ns[NODES_MAX]; /* its interface is up since then; UINT64_MAX: it is down */
    uint64_t announced_ns[NODES_MAX];
    uint64_t dual_since_ns;      /* UINT64_MAX: less than two that are scheduled */
    uint64_t vacant_since_ns;    /* UINT64_MAX: a node that is scheduled has it */
    uint64_t candidate_since_ns; /* while vacant: somebody could take it; UINT64_MAX: nobody */
    /* Faults of the kernel, and successors that did not take it, per node: back-offs [SPEC R3]. */
    unsigned fault_count[NODES_MAX];
    uint64_t faulted_ns[NODES_MAX]; /* by the kernel; 0: the last fault had another cause */
    unsigned refused_count[NODES_MAX];
    uint8_t successor[NODES_MAX]; /* NODE_NONE: none waited for */
    uint64_t released_ns[NODES_MAX];
    bool taken[NODES_MAX];            /* the successor has got it */
    uint64_t releasing_ns[NODES_MAX]; /* since when the last release was under way */
    uint64_t foreign_ns[NODES_MAX];   /* another program removed it then; 0: it is back */
};

struct judge {
    struct cluster *cluster;
    struct journal *journal;
    enum rule broken; /* the first one */
    uint8_t broken_vip;
    uint8_t broken_node;
    uint64_t interval_ns; /* the longest that any node has had, and the shortest */
    uint64_t interval_least_ns;
    uint64_t news_ns; /* a reload named a node or a VIP that was new to its host, last */
    uint64_t preempt_delay_ns;
    enum cluster_release neighbour;
    enum vip_mode mode;
    uint32_t available; /* bit per VIP: in mode available all the same */
    uint64_t lease_ns;
    bool slewed; /* some clocks are wrong by more than 1 % */
    bool preempt;
    bool fail_open;
    bool patient;        /* at the last fault somebody was, see judge_is_patient() */
    uint64_t patient_ns; /* the last time when somebody was, while nobody had a VIP */
    bool spreads;        /* a node's priorities differ from VIP to VIP */
    uint8_t grouped;     /* so many VIPs, from the first, are in one group */
    bool has_check;
    bool check_is_role;
    bool first_vip_differs;               /* its fail_open is not that of the others */
    int16_t weight_of_check;              /* 0: it makes the node unhealthy for the first VIP */
    uint64_t keeper_late_ns;              /* that the timers of keepers run late, at most */
    uint64_t kernel_ns;                   /* that a kernel takes longer for all VIPs, at most */
    uint64_t held_until_ns;               /* a path keeps back what it carries; 0: none does */
    uint64_t copied_ns;                   /* since then two machines had one name; 0: never */
    uint64_t copy_ended_ns;               /* until then; UINT64_MAX: they have it */
    uint64_t copy_missed_ns;              /* and then everybody has noticed */
    bool attacker;                        /* somebody on the wire holds datagrams back */
    struct cluster_conditions conditions; /* the worst of any path: loss, and delay_ns in all */
    /* The network conditions in which S2 is promised; UINT64_MAX: it is not now. */
    uint64_t good_since_ns;
    bool direct;               /* for some time every two live nodes heard each other themselves */
    uint64_t indirect_ns;      /* the last time when they did not */
    uint64_t delay_peak_ns;    /* of the slowest conditions so far */
    uint64_t fault_ns;         /* the last one */
    uint64_t stalled_until_ns; /* the next node that is scheduled again; UINT64_MAX: all are */
    uint64_t paths_ns;         /* last change of the paths */
    /* Per pair, the greater index first: since when they do not hear each other straight and both
     * ways; UINT64_MAX: they do. */
    uint64_t apart_since_ns[NODES_MAX][NODES_MAX];
    uint8_t apart_ways[NODES_MAX][NODES_MAX];      /* so many of the two ways are cut */
    uint64_t apart_until_ns[NODES_MAX][NODES_MAX]; /* NEVER: they still are, or have never been */
    uint64_t backoff_until_ns;
    struct judge_node nodes[NODES_MAX];
    struct judge_vip vips[VIPS_MAX];
    struct vip_view before[VIPS_MAX]; /* of the node that reads a datagram of an attacker */
};

void judge_init(struct judge *judge, struct journal *journal, const struct cluster_config *config);
/* To be called by the cluster: cluster_config.watch. */
void judge_watch(void *judge, const struct cluster_news *news);

/* A node starts; before it does. */
void judge_starts(struct judge *judge, uint8_t node);
/* Something was done to the cluster: the network is judged again, and the clock of every bound
 * begins again. */
void judge_fault(struct judge *judge);
/* The same; and paths were cut, or healed. */
void judge_paths(struct judge *judge);
/* A node is told to stop; before it is. */
void judge_stops(struct judge *judge, uint8_t node);
/* The conditions have changed, of all paths or of one. */
void judge_conditions_are(struct judge *judge);
/* The node is not scheduled until then. */
void judge_stalls(struct judge *judge, uint8_t node, uint64_t until_ns, bool frozen);
/* The keeper alone is not scheduled until then; UINT64_MAX: it has ended. */
void judge_misses_keeper(struct judge *judge, uint8_t node, uint64_t until_ns);
/* Another program removed an address; after it did. */
void judge_foreign(struct judge *judge, uint8_t node, uint8_t vip);
/* A path keeps back what it carries for that long. */
void judge_holds_back(struct judge *judge, uint64_t span_ns);
/* The check of the node has a result. */
void judge_check(struct judge *judge, uint8_t node, bool passed);
void judge_refuses(struct judge *judge, uint8_t node);
void judge_condition(struct judge *judge, uint8_t node, bool healthy, bool drained);

/* Begins or ends a scene's promise. False: the cluster is not calm enough for one. */
bool judge_shield(struct judge *judge, uint8_t vip, enum shield shield);

/* Turns the promise of a scene that has begun into another one, or suspends it. */
void judge_promise(struct judge *judge, uint8_t vip, enum shield shield);

/* A copy of the node has started; and is gone, or was the one that went on, and is gone now. */
void judge_copied(struct judge *judge, uint8_t node, uint8_t copy);
void judge_copy_ended(struct judge *judge, uint8_t node);
/* Should one of the two have stopped? */
void judge_meeting(struct judge *judge, uint8_t node);

/* Are there enough nodes alive to elect and hold anything? */
bool judge_has_majority(const struct judge *judge);
/* Is the VIP in mode quorum? */
bool judge_is_voted(const struct judge *judge, uint8_t vip);
/* Does somebody give three slow beats to a node that is dead or not scheduled, because its last
 * record said that it did not hear him [SPEC R30]? */
bool judge_is_patient(const struct judge *judge);
bool judge_rejoins_unanswered(const struct judge *judge, uint8_t vip);
void judge_break(struct judge *judge, enum rule rule, uint8_t node, uint8_t vip);

/* --- spans, independent of the core's [SPEC R3] --- */
uint64_t judge_detection_ns(const struct judge *judge);
uint64_t judge_slow_ns(const struct judge *judge);
/* In which every standby has asked the wire, if all is well [SPEC R86]. */
uint64_t judge_asking_ns(const struct judge *judge);
/* Has it had the time to ask that holder, and be answered? */
bool judge_is_verifiable(const struct judge *judge, uint8_t node, uint8_t holder, uint8_t vip);
uint64_t judge_backoff_ns(unsigned count);
/* In which the others make two under one name meet [SPEC R24]. */
uint64_t judge_meeting_ns(const struct judge *judge);
uint64_t judge_delay_ns(const struct judge *judge);
/* From the end of all faults until everything is in order [SPEC S3]. */
uint64_t judge_convergence_ns(const struct judge *judge);

/* --- oracle.c: what has to come out in the end --- */
/* Everybody is joined, and the bound of S3 has passed: is everything in order? */
void oracle_check(struct judge *judge);
bool oracle_fails_open(const struct judge *judge, uint8_t vip);
bool oracle_lacks_role(const struct judge *judge, uint8_t node, uint8_t vip);

#endif
