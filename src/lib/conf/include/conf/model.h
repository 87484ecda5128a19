// SPDX-License-Identifier: MIT
/*
 * The configuration as one flat value.
 *
 * `struct conf` contains no pointers, so processes can pass it to each other as bytes. Every limit
 * of the cluster is enforced when the configuration is read, so later code cannot exceed one.
 */
#pragma once

#include "common/bits.h"
#include "common/cluster.h"
#include "log/log.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

#define CONF_ADDRESSES_MAX 1000 /* total for all VIPs */
#define CONF_PATHS_MAX     NODE_ADDRESSES_MAX
#define CONF_JOIN_MAX      64 /* entries of `join` */
#define CONF_NAME_MAX      NAME_LENGTH_MAX
#define CONF_VARIABLE_MAX  127         /* bytes of NAME in ${NAME}, without the NUL */
#define CONF_PATH_MAX      255         /* bytes of a file path, without the NUL */
#define CONF_USER          "vipgossip" /* the user that the daemon runs as */
#define CONF_STATE_DIR     "/var/lib/vipgossip"
#define CONF_BOOT_NOTE     "boot" /* in state_dir */
#define CONF_FILE_DEFAULT  "/etc/vipgossip/vipgossip.conf"
/* The cluster name that `vipgossip import` writes when it converts a host on its own. */
#define CONF_CLUSTER_IMPORTED "keepalived"
#define CONF_MAC_BYTES        6
#define CONF_POOLS_MAX        8
#define CONF_ROUTES_MAX       64   /* total for all VIPs */
#define CONF_NOTIFIES_MAX     160  /* total for all VIPs */
#define CONF_UNIT_MAX         255  /* the name of a systemd unit */
#define CONF_ARGUMENTS_MAX    64   /* per check or hook, including the program */
#define CONF_WORDS_BYTES      8192 /* text of all checks and the hook */
#define CONF_PRIORITY_DEFAULT 100
/* The longest lease in mode quorum. */
#define CONF_LEASE_MAX_NS UINT64_C(10000000000)

/* The longest pause_tolerance. */
#define CONF_PAUSE_MAX_NS UINT64_C(10000000000)

/* An IPv4 or IPv6 address in network byte order. IPv4 uses the first four bytes; the rest are 0. */
struct conf_address {
    uint8_t family; /* AF_INET or AF_INET6 */
    uint8_t prefix; /* 32 or 128, unless configured; a node's address never has another prefix */
    uint8_t bytes[16];
};

/* A list of strings, such as a program and its arguments: `count` consecutive NUL-terminated
 * strings that start at conf.words[first]. Read them with conf_word(). */
struct conf_words {
    uint16_t first;
    uint16_t count;
};

/* A route that is installed while its VIP is held. Parts that are not set are 0 or empty. */
struct conf_route {
    struct conf_address network; /* prefix 0 is the default route */
    struct conf_address gateway;
    struct conf_address source; /* an address of the VIP */
    char interface[16];         /* empty: the interface towards the gateway, or else the VIP's */
    uint32_t metric;
    bool onlink; /* the gateway is directly reachable, regardless of other routes */
};

enum conf_mode {
    CONF_AVAILABLE,
    CONF_QUORUM,
};

struct conf_node {
    char name[CONF_NAME_MAX + 1]; /* as in the file, or the address in canonical form */
    struct conf_address addresses[CONF_PATHS_MAX];
    uint8_t address_count;
    uint8_t unicast_only_count; /* local node: how many trailing addresses send no broadcasts */
    uint8_t rank;               /* position in the file after a reload (conf/slots.h); else 0 */
    uint8_t priority;           /* 1..255 */
    bool witness;
    bool has_public_key;
    uint8_t public_key[KEY_BYTES];
    bool joined;        /* discovered at run time; its addresses are not configured */
    uint64_t swarm_key; /* identifies a joined node in a Docker Swarm [SPEC F7]; 0: none */
};

/* The settings configured for a node name, even if no node of that name has joined. */
struct conf_settings {
    char name[CONF_NAME_MAX + 1];
    uint8_t priority; /* 0: not set */
    bool witness;
};

#define CONF_IDENTITY_FILE "identity" /* in state_dir */

enum conf_name_status : uint8_t {
    CONF_NAME_OWN,
    CONF_NAME_ALIAS,   /* another host has the name, and this one runs under an alias */
    CONF_NAME_REFUSED, /* another host has the name, and this one stays out of the cluster */
    CONF_NAME_STATUS_COUNT,
};

/* This host's identity in an open cluster that does not list it [SPEC J21]; otherwise all zero. */
struct conf_identity {
    uint64_t machine;                  /* one of its MAC addresses, or the hash of an address */
    char name[CONF_NAME_MAX + 1];      /* the name that this host wants */
    enum conf_name_status name_status; /* as of startup or the last rename */
    bool is_host_name;                 /* `name` does not come from -n or VIPGOSSIP_NODE */
    bool is_cloned;                    /* state_dir was copied from another machine of that name */
};

/* When a notify section runs. MASTER to STOP are the states of keepalived. */
enum conf_notify_when : uint8_t {
    CONF_NOTIFY_NONE,
    CONF_NOTIFY_MASTER,
    CONF_NOTIFY_BACKUP,
    CONF_NOTIFY_FAULT,
    CONF_NOTIFY_STOP,
    CONF_NOTIFY_ANY,   /* in every state; the state and the priority are appended as arguments */
    CONF_NOTIFY_GROUP, /* like ANY, with priority 0 */
};

struct conf_notify {
    struct conf_words exec;
    struct conf_words user; /* count 0: the checker's user */
    enum conf_notify_when when;
};

struct conf_vip {
    char name[CONF_NAME_MAX + 1];
    char interface[16];            /* empty: the interface whose subnet has the first address */
    char group[CONF_NAME_MAX + 1]; /* VIPs of a group stay on one node; empty: no group */
    uint16_t address_first;        /* index into conf.addresses */
    uint16_t address_count;
    uint8_t route_first; /* index into conf.routes */
    uint8_t route_count;
    uint8_t rank; /* see conf_node.rank */
    uint8_t pool; /* 1 + its index into conf.pools; 0: not a pool's VIP */
    enum conf_mode mode;
    bool preempt;
    bool preempt_equal;   /* a candidate of equal priority may preempt the holder */
    uint8_t notify_first; /* index into conf.notifies */
    uint8_t notify_count;
    bool fail_open; /* defaults to the top-level value */
    uint64_t preempt_delay_ns;
    uint64_t lease_ns;
    uint64_t renewal_max_ns; /* renew kernel_lease at least this often; 0: twice per lifetime */
    uint32_t kernel_lease_s; /* whole seconds; 0: off, the address has no lifetime */
    bool has_preempt;        /* set explicitly; see conf/stay.h */
    bool has_preempt_equal;  /* likewise */
    bool has_preempt_delay;  /* set explicitly, so there is no default wait after a boot */
    bool has_lease;          /* set explicitly, so a holder never requests a shorter one */
    bool has_kernel_lease;   /* set explicitly, so a sole holder does not extend the lifetime */
    uint64_t announce_refresh_ns;
    uint64_t keep_connections_ns; /* how long a former holder serves after a switchover */
    bool keep_connections_unset;  /* that time is only for peers and stopping containers */
    bool allow_two_servers;       /* permits keep_connections in mode quorum */
    bool tickle;                  /* after a failover, reset the old holder's connections */
    bool source;                  /* the VIP may be the source address of outgoing traffic */
    bool has_mac;
    uint8_t mac[CONF_MAC_BYTES];       /* moves with the VIP; all 0 without has_mac */
    struct conf_words services;        /* systemd units that run on the holder */
    uint64_t service_stop_timeout_ns;  /* see conf_vip_stop_wait_ns() */
    uint8_t priority[NODES_MAX];       /* by node slot, with all overrides applied */
    uint64_t candidates;               /* one bit per node that may hold the VIP */
    bool is_restricted;                /* `nodes` is set */
    uint8_t own_priority;              /* `priority`, which applies to the local node; 0: not set */
    uint64_t named_candidates;         /* like `candidates`, but indexed like conf.settings */
    uint8_t named_priority[NODES_MAX]; /* from node sections, by conf.settings; 0: unset */
};

/* Each address of a pool is a VIP that a node may hold only while a container there requests it. */
struct conf_pool {
    char name[CONF_NAME_MAX + 1];
    struct conf_words socket; /* the Docker socket */
};

enum conf_check_kind : uint8_t {
    CONF_CHECK_NONE, /* only during parsing */
    CONF_CHECK_DOCKER,
    CONF_CHECK_HTTP,
    CONF_CHECK_TCP,
    CONF_CHECK_EXEC,
    CONF_CHECK_PROCESS,
    CONF_CHECK_INTERFACE,
    CONF_CHECK_GATEWAY,
    CONF_CHECK_CONTAINER,
    CONF_CHECK_DNS,
    CONF_CHECK_KIND_COUNT,
};

struct conf_check {
    char name[CONF_NAME_MAX + 1];
    uint8_t rank; /* see conf_node.rank */
    enum conf_check_kind kind;
    uint8_t rise; /* consecutive results needed to change state */
    uint8_t fall;
    bool rise_at_start;   /* false: the first success after startup is enough */
    bool role;            /* selects the node for its VIPs; does not affect node health */
    bool holder_only;     /* runs only while this node holds one of its VIPs */
    int16_t weight;       /* added to the priority on failure; 0: the node turns unhealthy */
    uint32_t vips;        /* one bit per VIP that the check applies to; 0: all */
    uint64_t interval_ns; /* from the start of one run to the start of the next */
    uint64_t timeout_ns;
    uint64_t start_period_ns;    /* holder_only: how long the service may take to start */
    uint64_t grace_ns;           /* http: tolerate no response for this long after a success */
    struct conf_words target;    /* the value of the key that selects the kind */
    struct conf_words user;      /* exec: the user that vipgossip-scripts runs it as */
    struct conf_words socket;    /* http: a Unix socket; container: the Docker socket */
    struct conf_words contains;  /* http: text that the response must contain */
    struct conf_words headers;   /* http: request headers, as "Name: value" */
    struct conf_words server;    /* dns: "address:port" or "[address]:port" */
    struct conf_words ca_file;   /* http: replaces the system's CA certificates */
    struct conf_words cert_file; /* http: the client's certificate */
    struct conf_words cert_key_file;
    bool is_swarm_optional; /* docker: a host that has not been in a swarm passes */
    bool insecure;          /* http: the server's certificate is not verified */
    uint16_t status_min;    /* http: the range of accepted status codes */
    uint16_t status_max;
};

struct conf {
    char file[CONF_PATH_MAX + 1]; /* absolute path of the regular file that was read, or empty */
    int64_t file_mtime_ms;        /* that file's mtime, taken before reading */
    /* The same for the files with secrets; 0 if such a file is not set, or missing. */
    int64_t key_file_mtime_ms;
    int64_t node_key_file_mtime_ms;
    int64_t webhook_file_mtime_ms;
    char cluster[CONF_NAME_MAX + 1];
    char key_file[CONF_PATH_MAX + 1];
    char node_key_file[CONF_PATH_MAX + 1];  /* empty: derived from the cluster key */
    char control_socket[CONF_PATH_MAX + 1]; /* at most 107 bytes, a Unix socket's limit */
    char state_dir[CONF_PATH_MAX + 1];
    /* From -n or VIPGOSSIP_NODE. If empty, the node is identified by its local addresses. */
    char self_name[CONF_NAME_MAX + 1];
    char key_text[256]; /* VIPGOSSIP_KEY, in place of key_file; wiped once the keys are read */
    uint16_t port;
    uint8_t self_priority; /* VIPGOSSIP_PRIORITY, or 0; applied by conf_set_self() */
    uint8_t own_priority;  /* the top-level `priority`, or 0; applied by conf_set_self() */
    bool is_open;          /* any host that has the key may join; see conf/members.h */
    struct conf_words join;
    struct conf_words heartbeat_interfaces;   /* in addition to those of the VIPs */
    char heartbeat_names[CONF_PATHS_MAX][16]; /* the same for the engine, which gets no `words` */
    bool has_join_off; /* `join` had a word such as "no", which was dropped */
    /* The first line on which a comment directly follows a value, or 0. */
    uint32_t attached_comment_line;
    uint64_t forget_after_ns;
    uint8_t min_nodes;
    uint32_t own_links[CONF_PATHS_MAX]; /* ifindex of each address of this node; 0: unknown */
    struct conf_identity identity;
    uint64_t interval_ns;
    uint64_t startup_delay_ns;
    uint64_t pause_tolerance_ns; /* 0: not set; see conf/pause.h */
    bool fail_open;
    bool spread; /* share the VIPs evenly among nodes of equal priority */
    bool realtime;
    enum log_level log_level;
    uint8_t node_count; /* includes slots emptied by a reload, as do vip_count and check_count */
    uint8_t vip_count;
    uint8_t pool_count;
    uint8_t notify_count;
    uint8_t route_count;
    uint16_t address_count;
    uint8_t settings_count;
    struct conf_settings settings[NODES_MAX];
    struct conf_node nodes[NODES_MAX];
    struct conf_vip vips[VIPS_MAX];
    struct conf_pool pools[CONF_POOLS_MAX];
    struct conf_address addresses[CONF_ADDRESSES_MAX];
    struct conf_route routes[CONF_ROUTES_MAX];
    struct conf_words hook; /* program and arguments; count 0: none */
    uint32_t hook_id;       /* name_id() of the hook's path, as the engine gets no `words` */
    bool hook_is_cloud;     /* the hook is vipgossip-cloud */
    bool hook_is_custom;    /* the hook is not named like one that vipgossip ships */
    bool webhook_is_hook;   /* stands in for the shipped script, so it gets the hook's events */
    bool has_hook_timeout;  /* set explicitly, so it also ends a container's notify script */
    bool had_nopreempt; /* the old container did, so a delay does not override a peer's script */
    uint64_t hook_timeout_ns;
    struct conf_words webhook; /* the URL, also if it comes from the file; count 0: none */
    char webhook_file[CONF_PATH_MAX + 1];
    int32_t webhook_file_errno; /* why that file could not be read, or 0 */
    struct conf_words webhook_proxy;
    struct conf_notify notifies[CONF_NOTIFIES_MAX];
    uint8_t check_count;
    uint16_t words_length; /* bytes in use */
    struct conf_check checks[CHECKS_MAX];
    char words[CONF_WORDS_BYTES];
};
