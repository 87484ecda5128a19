// SPDX-License-Identifier: MIT
/*
 * checker: the checker's messages to and from the engine, the keeper and the gateway process. The
 * engine links nothing that a check needs, and never waits for one. Text fields hold printable
 * characters, padded with NULs.
 *
 * If conf_needs_checker(), the parent executes libexec/vipgossip-checker with these descriptors:
 *   IPC_CHECKER_FD_ENGINE   socket to the engine
 *   IPC_CHECKER_FD_CONF     sealed memfd with a struct ipc_setup
 *   IPC_CHECKER_FD_PARENT   socket to the parent, see ipc/parent.h
 *   IPC_CHECKER_FD_KEEPER   socket to the keeper
 *   IPC_CHECKER_FD_GATEWAY  socket to the gateway process
 *   IPC_CHECKER_FD_ALIVE    the checker's watchdog timer, see ipc/alive.h
 */
#ifndef IPC_CHECKER_H
#define IPC_CHECKER_H

#include "conf/conf.h"
#include "ipc/setup.h"

#define IPC_CHECKER_FD_ENGINE  3
#define IPC_CHECKER_FD_CONF    4
#define IPC_CHECKER_FD_PARENT  5
#define IPC_CHECKER_FD_KEEPER  6
#define IPC_CHECKER_FD_GATEWAY 7
#define IPC_CHECKER_FD_ALIVE   8

enum ipc_checker_type {
    IPC_CHECKER_RESULT = IPC_TYPES_CHECKER,
    IPC_CHECKER_SERVICE,
    IPC_CHECKER_HOOK,
    IPC_CHECKER_SWARM,
    IPC_CHECKER_NEWS,
    IPC_CHECKER_HELD,
    IPC_CHECKER_STOPS,
    IPC_CHECKER_NEIGHBOUR,
};

#define IPC_DETAIL_MAX 96 /* bytes of a result's text, the NUL included */

enum ipc_outcome {
    IPC_OUTCOME_OK = 1,
    IPC_OUTCOME_FAILED,
    IPC_OUTCOME_GONE,    /* a failure that needs no repetition to count */
    IPC_OUTCOME_ERROR,   /* a failure of the check itself: a problem even if it is a role check */
    IPC_OUTCOME_UNKNOWN, /* it cannot be said: what was known stays */
};

/* Checker to engine: a check has run. Its name says which: a reload may give it another index while
 * this is on its way. All texts are printable, the rest NUL. */
struct ipc_result {
    uint16_t type; /* IPC_CHECKER_RESULT */
    uint16_t unused;
    char check[CONF_NAME_MAX + 1];
    uint32_t outcome;            /* enum ipc_outcome */
    uint32_t took_us;            /* how long it ran */
    uint32_t generation;         /* of the setup that the checker works with */
    char detail[IPC_DETAIL_MAX]; /* what it found, for people */
};
_Static_assert(sizeof(struct ipc_result) == CONF_NAME_MAX + 1 + 16 + IPC_DETAIL_MAX, "no padding");

enum ipc_service_state {
    IPC_SERVICE_UNKNOWN, /* before the first message */
    IPC_SERVICE_STARTING,
    IPC_SERVICE_STARTED,
    IPC_SERVICE_STOPPED,
    IPC_SERVICE_FAILED, /* systemd refuses, or the start has failed */
    IPC_SERVICE_STATE_COUNT,
};

/* Checker to engine: the systemd units of a VIP. All texts are printable, the rest NUL. */
struct ipc_service {
    uint16_t type; /* IPC_CHECKER_SERVICE */
    uint16_t unused;
    char vip[CONF_NAME_MAX + 1];
    uint32_t state; /* enum ipc_service_state */
    char detail[IPC_DETAIL_MAX];
};
_Static_assert(sizeof(struct ipc_service) == CONF_NAME_MAX + 1 + 8 + IPC_DETAIL_MAX, "no padding");

/* Exit codes of a hook that moves addresses, for `holding` and `reassert`; see vipgossip.conf(5).
 * With the first, its line may begin with "wait=SECONDS ". Then may follow what its lookup found.
 */
#define IPC_HOOK_NOT_MOVED  75
#define IPC_HOOK_MOVED      76
#define IPC_HOOK_WAIT       "wait="
#define IPC_HOOK_WAIT_MAX_S 3600
#define IPC_HOOK_ELSEWHERE  "found=elsewhere "
#define IPC_HOOK_HERE       "found=here "
#define IPC_HOOK_UNKNOWN    "found=unknown "

enum ipc_hook_found {
    IPC_HOOK_FOUND_UNSAID,
    IPC_HOOK_FOUND_UNKNOWN,   /* the lookup failed, so the addresses may well be here */
    IPC_HOOK_FOUND_HERE,      /* every address was here already */
    IPC_HOOK_FOUND_ELSEWHERE, /* an address was not here when the call began */
};

enum ipc_hook_end {
    IPC_HOOK_END_DONE = 1, /* exit code 0 */
    IPC_HOOK_END_MOVED,
    IPC_HOOK_END_NOT_MOVED,
    IPC_HOOK_END_FAILED, /* in any other way */
};

/* Checker to engine: a call of the hook for `holding` or `reassert` has ended. All texts are
 * printable, the rest NUL. */
struct ipc_hook_result {
    uint16_t type; /* IPC_CHECKER_HOOK */
    uint16_t unused;
    char vip[CONF_NAME_MAX + 1];
    uint16_t end;    /* enum ipc_hook_end */
    uint16_t found;  /* enum ipc_hook_found */
    uint32_t wait_s; /* before the next call, at least */
    char detail[IPC_DETAIL_MAX];
};
_Static_assert(sizeof(struct ipc_hook_result) == CONF_NAME_MAX + 1 + 12 + IPC_DETAIL_MAX,
               "no padding");

#define IPC_EXCEPTIONS_MAX 256

#define IPC_MANAGERS_MAX 16

/* The ready and active nodes of a swarm on which its stack should run vipgossip. */
struct ipc_stack {
    uint32_t count;
    uint32_t is_assumed; /* 1: the engine does not list tasks, so these are all such nodes */
    struct ipc_stack_node {
        uint64_t key;
        char name[CONF_NAME_MAX + 1];
    } nodes[CONF_NODES_MAX];
};

/* Checker to engine: what the Docker engine of a check says of its swarm. A key is the hash of a
 * NodeID, the last two bits of it 0. */
struct ipc_swarm {
    uint16_t type; /* IPC_CHECKER_SWARM */
    uint16_t unused[3];
    char check[CONF_NAME_MAX + 1]; /* as in struct ipc_result */
    uint32_t knows;      /* 1: a manager, and what follows is what the swarm says now; else 0 */
    uint32_t generation; /* of the setup that the checker works with */
    uint64_t own;        /* key of this node; 0: it is in no swarm */
    uint32_t index;      /* of the swarm's log */
    uint32_t count;      /* of the nodes that are not active: */
    uint64_t exceptions[IPC_EXCEPTIONS_MAX]; /* key, and 2 paused or 3 drained; ascending; the rest
                                                is 0 */
    uint32_t key_count;                      /* 0: not known, or too many */
    uint32_t manager_count;
    uint64_t keys[IPC_EXCEPTIONS_MAX];              /* of all nodes */
    struct conf_address managers[IPC_MANAGERS_MAX]; /* workers know them too */
    struct ipc_stack stack;
};
_Static_assert(sizeof(struct ipc_swarm) == CONF_NAME_MAX + 1 + 40 + 16 * IPC_EXCEPTIONS_MAX +
                                               IPC_MANAGERS_MAX * sizeof(struct conf_address) + 8 +
                                               CONF_NODES_MAX * (8 + CONF_NAME_MAX + 1),
               "no padding");

union ipc_checker_report {
    uint16_t type;
    struct ipc_result result;
    struct ipc_service service;
    struct ipc_hook_result hook;
    struct ipc_swarm swarm;
};

/* What the hook is told of. The names are those of VIPGOSSIP_EVENT. */
enum ipc_news_event {
    IPC_NEWS_HOLDING = 1, /* this node holds the VIP */
    IPC_NEWS_STANDBY,     /* it does not any more */
    IPC_NEWS_FAULT,       /* the kernel refused, or somebody else owns an address */
    IPC_NEWS_CONFLICT,    /* another node holds it too, or a foreign host uses it */
    IPC_NEWS_REASSERT,    /* and does not any more, while this one does: say again where it is */
    IPC_NEWS_NODE_LOST,   /* another node has been dead or stopped for a while */
    IPC_NEWS_NODE_BACK,   /* and is alive again */
    IPC_NEWS_NOTIFY,      /* not for the hook: call a notify section of the VIP */
    IPC_NEWS_HEALTH,      /* a check of this node has failed, or is ok again */
    IPC_NEWS_RECHECK,     /* not for the hook: run `check` now */
};

#define IPC_NEWS_STATE_MAX  16
#define IPC_NEWS_REASON_MAX 232

struct ipc_notify {
    uint16_t section; /* among those of the VIP */
    uint8_t state;    /* CONF_NOTIFY_MASTER to CONF_NOTIFY_STOP */
    uint8_t priority;
};

/*
 * Engine to checker: something changed. Names and addresses are those of that moment: a reload may
 * give them other indexes while the news are on their way, or take them away. All texts are
 * printable, the rest NUL; an empty one is nobody, nothing.
 */
struct ipc_news {
    uint16_t type;                    /* IPC_CHECKER_NEWS */
    uint16_t event;                   /* enum ipc_news_event */
    uint16_t address_count;           /* of the VIP */
    struct ipc_notify notify;         /* IPC_NEWS_NOTIFY */
    char state[IPC_NEWS_STATE_MAX];   /* of the VIP on this node, or of the check */
    char reason[IPC_NEWS_REASON_MAX]; /* for people */
    char vip[CONF_NAME_MAX + 1];      /* IPC_NEWS_HEALTH: none */
    char holder[CONF_NAME_MAX + 1];   /* as this node sees it */
    char check[CONF_NAME_MAX + 1];    /* IPC_NEWS_HEALTH */
    char peer[CONF_NAME_MAX + 1];     /* IPC_NEWS_NODE_LOST, IPC_NEWS_NODE_BACK */
    struct conf_address addresses[];
};
_Static_assert(sizeof(struct ipc_news) == 6 + sizeof(struct ipc_notify) + IPC_NEWS_STATE_MAX +
                                              IPC_NEWS_REASON_MAX + 4 * (CONF_NAME_MAX + 1),
               "no padding");
_Static_assert(sizeof(struct conf_address) == 18, "no padding");

#define IPC_NEWS_BYTES_MAX \
    (sizeof(struct ipc_news) + CONF_ADDRESSES_MAX * sizeof(struct conf_address))

/* Bytes of news with so many addresses. */
size_t ipc_news_size(unsigned address_count);
/* "holding", "standby"... */
const char *ipc_news_event_name(enum ipc_news_event event);

/* Checker to gateway process: probe the gateway of a check. Back: it has replied, from `mac`; or
 * it could not be probed. */
struct ipc_neighbour {
    uint16_t type; /* IPC_CHECKER_NEIGHBOUR */
    struct conf_address address;
    uint8_t mac[6];
    int16_t error; /* errno, or 0 */
};
_Static_assert(sizeof(struct ipc_neighbour) == 28, "no padding");

/* Copies `text` into `ret`, shortened to what fits in `size` bytes with a NUL, and cleaned by
 * utf8_clean(); the rest is NUL. */
void ipc_text_set(char *ret, size_t size, const char *text);

#define IPC_AWAY(id) (~(id))

/* Keeper to checker. */
struct ipc_held {
    uint16_t type; /* IPC_CHECKER_HELD */
    uint16_t unused;
    uint32_t generation; /* of the keeper's configuration */
    uint32_t serial;     /* one more with each message, from 1 */
    uint32_t is_settled; /* 0: the VIPs that are away may come back in a moment */
    /* By slot: the id of a VIP that is here or about to be, IPC_AWAY() of one that is not. With 0
     * its units are left as they are. */
    uint32_t vips[CONF_VIPS_MAX];
};

/* Checker to keeper: which units are not known to have stopped. It can only shorten the keeper's
 * wait, or make it last until service_stop_timeout. */
struct ipc_stops {
    uint16_t type; /* IPC_CHECKER_STOPS */
    uint16_t unused;
    uint32_t serial;  /* of the newest struct ipc_held; 0: a new checker asks for one */
    uint32_t pending; /* bit per VIP that is away: one of its units may still run */
};

#endif
