// SPDX-License-Identifier: MIT
/*
 * checker: the checker's messages to and from the engine, the keeper and the gateway process. The
 * engine links nothing that a check needs, and never waits for one. Text fields hold printable
 * characters, padded with NULs.
 */
#pragma once

#include "conf/conf.h"
#include "ipc/pool.h"
#include "ipc/setup.h"

/* The descriptors that the parent passes to libexec/vipgossip-checker. */
#define IPC_CHECKER_FD_ENGINE  3
#define IPC_CHECKER_FD_CONF    4 /* sealed memfd with a struct ipc_setup */
#define IPC_CHECKER_FD_PARENT  5
#define IPC_CHECKER_FD_KEEPER  6
#define IPC_CHECKER_FD_GATEWAY 7
#define IPC_CHECKER_FD_ALIVE   8 /* watchdog timer, see ipc/alive.h */
#define IPC_CHECKER_FD_CONNS   9 /* see ipc/ports.h */

enum ipc_checker_type {
    IPC_CHECKER_RESULT = IPC_TYPES_CHECKER,
    IPC_CHECKER_SERVICE,
    IPC_CHECKER_HOOK_RESULT,
    IPC_CHECKER_SWARM,
    IPC_CHECKER_HOOK_CALL,
    IPC_CHECKER_HELD,
    IPC_CHECKER_STOPS,
    IPC_CHECKER_NEIGHBOUR,
    IPC_CHECKER_NOTIFY_RESULT,
};

#define IPC_DETAIL_MAX 96 /* bytes of a result's text, including the NUL */
/* Begins the text of a result if the check may not use its socket. */
#define IPC_DETAIL_DENIED "permission denied on "
/* What the engine puts in place of the results of a checker that has stalled. */
#define IPC_DETAIL_STALLED "vipgossip-checker does not respond"
/* Begins it if the check runs ping, which cannot open its socket. */
#define IPC_DETAIL_PING "ping lacks a privilege"

enum ipc_outcome : uint32_t {
    IPC_OUTCOME_OK = 1,
    IPC_OUTCOME_FAILED,
    IPC_OUTCOME_GONE,     /* a failure that counts at once, regardless of `fall` */
    IPC_OUTCOME_ERROR,    /* the check itself is broken; reported even for a role check */
    IPC_OUTCOME_STARTING, /* a failure within start_period, which does not count */
    IPC_OUTCOME_UNKNOWN,  /* no result; the previous state stays */
};

/* Checker to engine: the result of a check. The check is identified by name, because a reload may
 * change its index while the message is in flight. */
struct ipc_result {
    uint16_t type;     /* IPC_CHECKER_RESULT */
    uint8_t is_global; /* not 0: the check has found a task of a global Swarm service */
    uint8_t lingers;   /* not 0: `detail` names a container that lingers; see IPC_LINGER_S */
    char check[CONF_NAME_MAX + 1];
    enum ipc_outcome outcome;
    enum stopping stopping; /* the best container that is stopping, if no other one serves */
    uint8_t unused[3];
    uint32_t generation;         /* generation of the checker's configuration */
    char detail[IPC_DETAIL_MAX]; /* human-readable */
};
static_assert(sizeof(struct ipc_result) == CONF_NAME_MAX + 1 + 16 + IPC_DETAIL_MAX, "no padding");

enum ipc_service_state : uint32_t {
    IPC_SERVICE_UNKNOWN, /* before the first message */
    IPC_SERVICE_STARTING,
    IPC_SERVICE_STARTED,
    IPC_SERVICE_STOPPED,
    IPC_SERVICE_FAILED, /* a start or stop has failed, or a started unit is down */
    IPC_SERVICE_STATE_COUNT,
};

/* Checker to engine: the state of a VIP's systemd units. */
struct ipc_service {
    uint16_t type; /* IPC_CHECKER_SERVICE */
    uint16_t unused;
    char vip[CONF_NAME_MAX + 1];
    enum ipc_service_state state;
    char detail[IPC_DETAIL_MAX];
    char unit[CONF_UNIT_MAX + 1]; /* the unit that is down after it had started, or empty */
};
static_assert(sizeof(struct ipc_service) ==
                  CONF_NAME_MAX + 1 + 8 + IPC_DETAIL_MAX + CONF_UNIT_MAX + 1,
              "no padding");

/* Exit codes and output prefixes of a hook that moves addresses; see vipgossip.conf(5). With
 * IPC_HOOK_NOT_MOVED the output may begin with "wait=SECONDS ". A "found=" prefix may follow. */
#define IPC_HOOK_NOT_MOVED  75
#define IPC_HOOK_MOVED      76
#define IPC_HOOK_WAIT       "wait="
#define IPC_HOOK_WAIT_MAX_S 3600
#define IPC_HOOK_ELSEWHERE  "found=elsewhere "
#define IPC_HOOK_HERE       "found=here "
#define IPC_HOOK_UNKNOWN    "found=unknown "

enum ipc_hook_found : uint16_t {
    IPC_HOOK_FOUND_UNSPECIFIED,
    IPC_HOOK_FOUND_UNKNOWN,   /* the lookup failed, so the addresses may well be here */
    IPC_HOOK_FOUND_HERE,      /* every address was here already */
    IPC_HOOK_FOUND_ELSEWHERE, /* an address was not here when the call began */
};

enum ipc_hook_end : uint16_t {
    IPC_HOOK_END_DONE = 1, /* exit code 0 */
    IPC_HOOK_END_MOVED,
    IPC_HOOK_END_NOT_MOVED,
    IPC_HOOK_END_FAILED, /* any other outcome */
};

/* Checker to engine: the result of a hook call for `holding` or `reassert`, or without `vip` for
 * `test`. */
struct ipc_hook_result {
    uint16_t type; /* IPC_CHECKER_HOOK_RESULT */
    uint16_t unused;
    char vip[CONF_NAME_MAX + 1];
    enum ipc_hook_end end;
    enum ipc_hook_found found;
    uint32_t wait_s; /* the minimum delay before the next call */
    char detail[IPC_DETAIL_MAX];
};
static_assert(sizeof(struct ipc_hook_result) == CONF_NAME_MAX + 1 + 12 + IPC_DETAIL_MAX,
              "no padding");

struct ipc_notify {
    uint16_t section;            /* index among the VIP's notify sections */
    enum conf_notify_when state; /* CONF_NOTIFY_MASTER to CONF_NOTIFY_STOP */
    uint8_t priority;
};

enum ipc_notify_end : uint16_t {
    IPC_NOTIFY_RAN,          /* the script ran as configured, or succeeded without its user */
    IPC_NOTIFY_NOT_STARTED,  /* it was refused, or could not be started */
    IPC_NOTIFY_WITHOUT_USER, /* it failed after running without its user */
};

/* Checker to engine: how the call of a notify script has ended. */
struct ipc_notify_result {
    uint16_t type; /* IPC_CHECKER_NOTIFY_RESULT */
    enum ipc_notify_end end;
    uint32_t generation; /* generation of the checker's configuration when the call began */
    uint32_t script_id;  /* the same for all sections that run one script as one user */
    struct ipc_notify call;
    char vip[CONF_NAME_MAX + 1];
    char script[CONF_PATH_MAX + 1];
    char detail[IPC_DETAIL_MAX];
};
static_assert(sizeof(struct ipc_notify_result) ==
                  16 + CONF_NAME_MAX + 1 + CONF_PATH_MAX + 1 + IPC_DETAIL_MAX,
              "no padding");

#define IPC_MANAGERS_MAX 16

/* The ready, active swarm nodes on which the stack should run vipgossip. */
struct ipc_stack {
    uint32_t count;
    uint32_t is_assumed; /* 1: Docker lists no tasks, so all such nodes are included */
    struct ipc_stack_node {
        uint64_t key;
        char name[CONF_NAME_MAX + 1];
    } nodes[NODES_MAX];
};

/* Checker to engine: the swarm's state according to a Docker check. A key is the hash of a NodeID
 * with its two lowest bits cleared. */
struct ipc_swarm {
    uint16_t type; /* IPC_CHECKER_SWARM */
    uint16_t unused[3];
    char check[CONF_NAME_MAX + 1];
    uint32_t is_current; /* 1 if this is a manager and the data is current */
    uint32_t generation; /* generation of the checker's configuration */
    uint64_t own_key;    /* this node's key; 0 if it is not in a swarm */
    uint32_t index;      /* position in the swarm's log */
    uint32_t count;      /* number of `exceptions` */
    /* The key of each inactive node, + 2 if paused or + 3 if drained. Ascending, padded with 0. */
    uint64_t exceptions[SWARM_EXCEPTIONS_MAX];
    uint32_t key_count; /* 0 if unknown or too many */
    uint32_t manager_count;
    uint64_t keys[SWARM_EXCEPTIONS_MAX];            /* the keys of all nodes */
    struct conf_address managers[IPC_MANAGERS_MAX]; /* their addresses; workers know them too */
    struct ipc_stack stack;
};
static_assert(sizeof(struct ipc_swarm) == CONF_NAME_MAX + 1 + 40 + 16 * SWARM_EXCEPTIONS_MAX +
                                              IPC_MANAGERS_MAX * sizeof(struct conf_address) + 8 +
                                              NODES_MAX * (8 + CONF_NAME_MAX + 1),
              "no padding");

union ipc_checker_report {
    uint16_t type;
    struct ipc_result result;
    struct ipc_service service;
    struct ipc_hook_result hook;
    struct ipc_notify_result notify;
    struct ipc_swarm swarm;
    struct ipc_tenants tenants;
    struct ipc_mistakes mistakes;
};

/* Events for the hook, named as in VIPGOSSIP_EVENT. */
enum ipc_hook_event : uint16_t {
    IPC_EVENT_HOLDING = 1, /* this node holds the VIP */
    IPC_EVENT_STANDBY,     /* this node has released the VIP */
    IPC_EVENT_FAULT,       /* the kernel refused an address, or another program owns it */
    IPC_EVENT_CONFLICT,    /* another node holds it too, or a foreign host uses it */
    IPC_EVENT_REASSERT,    /* the conflict is over and this node still holds the VIP */
    IPC_EVENT_NODE_LOST,   /* another node has been dead or stopped for a while */
    IPC_EVENT_NODE_BACK,   /* that node is alive again */
    IPC_EVENT_TEST,        /* an operator tests the hook */
    IPC_EVENT_NOTIFY,      /* not for the hook: call a notify section of the VIP */
    IPC_EVENT_HEALTH,      /* a check on this node has failed or recovered */
    IPC_EVENT_RECHECK,     /* not for the hook: run `check` now */
};

#define IPC_HOOK_STATE_MAX  16
#define IPC_HOOK_REASON_MAX 232

/* Engine to checker: an event. It carries names and addresses instead of indexes, because a reload
 * may renumber or remove them while it is in flight. Unused texts are empty. */
struct ipc_hook_call {
    uint16_t type; /* IPC_CHECKER_HOOK_CALL */
    enum ipc_hook_event event;
    uint16_t address_count;           /* number of the VIP's addresses */
    uint16_t is_routine;              /* 1 if a person needs no message about it */
    struct ipc_notify notify;         /* for IPC_EVENT_NOTIFY */
    char state[IPC_HOOK_STATE_MAX];   /* state of the VIP on this node, or of the check */
    char reason[IPC_HOOK_REASON_MAX]; /* human-readable */
    char vip[CONF_NAME_MAX + 1];      /* empty for the events of a check */
    char holder[CONF_NAME_MAX + 1];   /* the holder, as this node sees it */
    char check[CONF_NAME_MAX + 1];    /* for IPC_EVENT_HEALTH and IPC_EVENT_RECHECK */
    char peer[CONF_NAME_MAX + 1];     /* for IPC_EVENT_NODE_LOST and IPC_EVENT_NODE_BACK */
    char service[CONF_NAME_MAX + 1];  /* the service that has a pool address */
    struct conf_address addresses[];
};
static_assert(sizeof(struct ipc_hook_call) == 8 + sizeof(struct ipc_notify) + IPC_HOOK_STATE_MAX +
                                                  IPC_HOOK_REASON_MAX + 5 * (CONF_NAME_MAX + 1),
              "no padding");
static_assert(sizeof(struct conf_address) == 18, "no padding");

#define IPC_HOOK_BYTES_MAX \
    (sizeof(struct ipc_hook_call) + CONF_ADDRESSES_MAX * sizeof(struct conf_address))

/* Returns the size of an event with this many addresses. */
size_t ipc_hook_call_size(unsigned address_count);
#define IPC_HOOK_NAME_MAX (CONF_NAME_MAX + sizeof " (service )" + CONF_NAME_MAX)
/* Writes "web", or "192.168.4.100 (service proxy)" for a pool address, and returns `text`. */
const char *ipc_hook_call_name(const char *vip, const char *service,
                               char text[static IPC_HOOK_NAME_MAX]);
/* Returns the value of VIPGOSSIP_EVENT, such as "holding". */
const char *ipc_hook_event_name(enum ipc_hook_event event);

/* The checker's request to probe a gateway, and the gateway process's reply with `mac` or
 * `error`. */
struct ipc_neighbour {
    uint16_t type; /* IPC_CHECKER_NEIGHBOUR */
    struct conf_address address;
    uint8_t mac[6];
    int16_t error; /* errno, or 0 */
};
static_assert(sizeof(struct ipc_neighbour) == 28, "no padding");

/* Copies `text` into a field of `size` bytes: truncated, cleaned by utf8_clean() and padded with
 * NULs. */
void ipc_text_set(char *ret, size_t size, const char *text);

#define IPC_ABSENT(id) (~(id))

/* Keeper to checker: which VIPs are on this host, so that their systemd units and holder_only
 * checks can follow. Each message has the full state and replaces earlier ones. */
struct ipc_held {
    uint16_t type; /* IPC_CHECKER_HELD */
    uint16_t unused;
    uint32_t generation; /* generation of the keeper's configuration */
    uint32_t serial;     /* counts these messages, from 1 */
    uint32_t is_settled; /* 0 just after startup, when absent VIPs may soon return */
    /* For each slot: the id of a VIP that is here or about to be, IPC_ABSENT(id) for an absent VIP,
     * or 0 to leave its units alone. */
    uint32_t vips[VIPS_MAX];
    uint32_t started[VIPS_MAX]; /* from ipc_stops, for VIPs that have been here ever since */
};

/* Checker to keeper: which units may still be running. The keeper never waits for them beyond
 * service_stop_timeout, whatever this message says. */
struct ipc_stops {
    uint16_t type; /* IPC_CHECKER_STOPS */
    uint16_t unused;
    uint32_t serial;  /* serial of the newest ipc_held; a new checker sends 0 to get one */
    uint32_t pending; /* one bit per absent VIP whose units may still be running */
    /* For each slot: the hash of the units that have been started, or 0. The keeper passes it on to
     * the next checker, which must not start a unit that someone has stopped meanwhile. */
    uint32_t started[VIPS_MAX];
};
