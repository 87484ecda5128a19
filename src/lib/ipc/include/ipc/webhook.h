// SPDX-License-Identifier: MIT
/*
 * webhook: the messages between the engine and vipgossip-webhook. The engine describes the present,
 * at least once a second, and the webhook process works out what is news. Each message replaces the
 * previous one, so none needs to be queued or repeated. Texts are set with ipc_text_set().
 *
 * With conf.webhook_is_hook, the engine also sends each ipc_hook_call that is not routine.
 */
#pragma once

#include "conf/conf.h"
#include "ipc/channel.h"

/* The descriptors that the parent passes to libexec/vipgossip-webhook. */
#define IPC_WEBHOOK_FD_ENGINE 3
#define IPC_WEBHOOK_FD_CONF   4 /* sealed memfd with a struct ipc_setup */
#define IPC_WEBHOOK_FD_PARENT 5
#define IPC_WEBHOOK_FD_ALIVE  6 /* watchdog timer, see ipc/alive.h */
#define IPC_WEBHOOK_FD_LEDGER 7 /* IPC_WEBHOOK_LEDGER in state_dir; closed if that failed */

#define IPC_WEBHOOK_LEDGER     "incidents"
#define IPC_WEBHOOK_TIMEOUT_MS 10000 /* for one request */
#define IPC_WEBHOOK_EXIT_MS    2000  /* for the last messages, after the engine has exited */

/* A restarted node is no standby until its checks pass and it may vote. */
#define IPC_WARM_UP_MS 15000

enum ipc_webhook_type {
    IPC_WEBHOOK_SITUATION = IPC_TYPES_WEBHOOK,
    IPC_WEBHOOK_DELIVERY,
};

enum subject_kind : uint8_t {
    SUBJECT_VIP,
    SUBJECT_NODE,    /* a peer; impaired while it is absent */
    SUBJECT_CONTACT, /* this node; impaired while it hears nobody and has no verdict */
    SUBJECT_CHECK,   /* a check on this node */
    SUBJECT_FAULT,   /* a VIP that this node cannot add; listed while that lasts or flaps */
    SUBJECT_ROLE,    /* a VIP that should have one primary; impaired while it has several */
    SUBJECT_KIND_COUNT,
};

enum condition : uint8_t {
    CONDITION_FINE,
    CONDITION_IMPAIRED, /* of a VIP: unprotected */
    CONDITION_DOWN,     /* only of a VIP */
    CONDITION_UNUSED,   /* a free pool address, or a subject that is no longer listed */
    CONDITION_UNKNOWN,
    CONDITION_COUNT,
};

#define IPC_REASON_MAX 232

/* What has happened to a VIP's holder. The counters may wrap. */
struct ipc_moves {
    uint8_t gains;      /* times that the VIP came to this node, other than at its first use */
    uint8_t yields;     /* times that this node left it to a second holder */
    uint8_t is_first;   /* 1: the last gain only made this node the first holder after a start */
    uint8_t ends_crash; /* 1: this node is the first holder after its unclean shutdown */
    char reason[IPC_REASON_MAX]; /* of the last gain */
};

/* The present series of a subject's failures. */
struct ipc_incidents {
    uint64_t first_ns;
    uint64_t last_ns;
    uint32_t count;
    uint32_t is_flapping;
};

/* Something that a message may be about. */
struct ipc_subject {
    enum subject_kind kind;
    enum condition condition;
    uint16_t cause;         /* of an outage: never 0, and changes when the cause does */
    uint8_t is_intended;    /* 1: a VIP is unprotected on purpose */
    uint8_t is_muted;       /* 1: the condition is no news, or a VIP's verdict already covers it */
    uint8_t is_unreachable; /* 1: the holder has lost the network, and may not reach the receiver */
    uint8_t lacks_webhook;  /* 1: a live peer that cannot send messages */
    /* 1: the cause only shows that the nodes are trying the service again */
    uint8_t is_cause_routine;
    struct ipc_moves moves;
    struct ipc_incidents incidents;
    char name[CONF_NAME_MAX + 1];
    char service[CONF_NAME_MAX + 1]; /* of a pool address */
    char holder[CONF_NAME_MAX + 1];
    char check[CONF_NAME_MAX + 1];    /* the failed check behind the condition of a VIP */
    char reason[IPC_REASON_MAX];      /* of the condition */
    char past_outage[IPC_REASON_MAX]; /* an outage that outlasted the previous run */
};

#define IPC_SUBJECTS_MAX (3 * VIPS_MAX + NODES_MAX + CHECKS_MAX)

/* Engine to webhook process. */
struct ipc_situation {
    uint16_t type; /* IPC_WEBHOOK_SITUATION */
    uint16_t count;
    uint8_t is_alone; /* 1: this node has peers, and hears none of them */
    uint8_t is_last;  /* 1: the daemon is about to exit */
    uint8_t reunions; /* times that a peer was heard again that had been running all along */
    uint32_t test;    /* the number of a test message that has no result yet, or 0 */
    uint64_t now_ns;
    uint64_t absence_ns; /* a node that is absent for longer is not just restarting */
    char self[CONF_NAME_MAX + 1];
    struct ipc_subject subjects[IPC_SUBJECTS_MAX];
};

/* Returns nullptr if the subject is not listed. */
const struct ipc_subject *ipc_find_subject(const struct ipc_situation *situation,
                                           enum subject_kind kind, const char *name);

#define IPC_OUTCOME_TEXT_MAX 128
#define IPC_REPLY_MAX        400

/* Webhook process to engine, in reply to each situation. */
struct ipc_delivery {
    uint16_t type; /* IPC_WEBHOOK_DELIVERY */
    uint16_t queued;
    uint32_t dropped;
    uint64_t failing_since_ns;        /* 0 unless the last request failed */
    char error[IPC_OUTCOME_TEXT_MAX]; /* why it failed; has no text from the receiver */
    struct ipc_test_result {
        uint32_t number;
        uint32_t is_delivered;
        char reply[IPC_REPLY_MAX];
    } test;
};
