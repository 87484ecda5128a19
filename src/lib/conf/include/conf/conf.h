// SPDX-License-Identifier: MIT
/*
 * conf: the configuration as one flat value.
 *
 * `struct conf` has no pointer in it, so that the child which parses a file can hand it over a
 * pipe, the keeper can hand it to the engine, and a comparison is a loop over arrays. Every bound
 * of the cluster is checked here, when the configuration is read; nothing later runs into one. conf
 * knows files, environment and spelling; it does not know sockets, interfaces or keys in use.
 */
#ifndef CONF_CONF_H
#define CONF_CONF_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CONF_NODES_MAX     64   /* nodes of a cluster */
#define CONF_VIPS_MAX      32   /* vip sections */
#define CONF_ADDRESSES_MAX 1000 /* addresses of all VIPs together */
#define CONF_PATHS_MAX     4    /* addresses of one node */
#define CONF_JOIN_MAX      64   /* entries of `join` */
#define CONF_NAME_MAX      63   /* bytes of a name, without the NUL */
#define CONF_VARIABLE_MAX  127  /* bytes of NAME in ${NAME}, without the NUL */
#define CONF_PATH_MAX      255  /* bytes of a file path, without the NUL */
#define CONF_STATE_DIR     "/var/lib/vipgossip"
#define CONF_FILE_DEFAULT  "/etc/vipgossip/vipgossip.conf"
/* The cluster of every host that `vipgossip import` converts by itself. */
#define CONF_CLUSTER_IMPORTED "keepalived"
#define CONF_KEY_BYTES        32
#define CONF_MAC_BYTES        6
#define CONF_CHECKS_MAX       32   /* check sections */
#define CONF_ROUTES_MAX       64   /* routes of all VIPs together */
#define CONF_NOTIFIES_MAX     160  /* notify sections of all VIPs together */
#define CONF_ARGUMENTS_MAX    64   /* of a check or the hook, the program included */
#define CONF_WORDS_BYTES      8192 /* text of all checks and the hook */
/* preempt_delay = never: a hundred years. */
#define CONF_DELAY_NEVER_NS   UINT64_C(3155760000000000000)
#define CONF_PRIORITY_DEFAULT 100
/* The longest lease that there is, in mode quorum. */
#define CONF_LEASE_MAX_NS UINT64_C(10000000000)

/* An IPv4 or IPv6 address; `bytes` in network order, IPv4 in the first four, the rest zero. */
struct conf_address {
    uint8_t family; /* AF_INET or AF_INET6 */
    uint8_t prefix; /* 32 or 128 unless the file says otherwise; of a node's address always full */
    uint8_t bytes[16];
};

/*
 * Text of any length (the program and arguments of a check or hook, an URL): `count` strings, each
 * ended by a NUL, one after the other from conf.words[first] on. Read them with conf_word().
 */
struct conf_words {
    uint16_t first;
    uint16_t count;
};

/* A route that is there while its VIP is held. What is not given is 0 or empty. */
struct conf_route {
    struct conf_address network; /* with its prefix; 0: everything */
    struct conf_address gateway;
    struct conf_address source; /* one of the VIP's own */
    char interface[16];         /* empty: as the gateway says, or that of the VIP */
    uint32_t metric;
    bool onlink; /* the gateway is a neighbour, whatever the other routes say */
};

enum conf_mode {
    CONF_AVAILABLE,
    CONF_QUORUM,
};

struct conf_node {
    char name[CONF_NAME_MAX + 1]; /* canonical: as in the file, or inet_ntop of the address */
    struct conf_address addresses[CONF_PATHS_MAX];
    uint8_t address_count;
    uint8_t further_count; /* own node: so many at the end only lead to seeds or members */
    uint8_t rank;          /* where it stands in the file, after a reload (conf/slots.h); else 0 */
    uint8_t priority;      /* 1..255 */
    bool witness;
    bool has_public_key;
    uint8_t public_key[CONF_KEY_BYTES];
    bool joined;        /* by itself: the configuration does not give its addresses */
    uint64_t swarm_key; /* of a node that joined: its key in a Docker Swarm [SPEC F7]; 0: none */
};

/* What the configuration says about the node of a name, whether or not it has joined. */
struct conf_settings {
    char name[CONF_NAME_MAX + 1];
    uint8_t priority; /* 0: not given */
    bool witness;
};

#define CONF_IDENTITY_FILE "identity" /* in state_dir */

enum conf_name_standing {
    CONF_NAME_OWN,
    CONF_NAME_ALIAS,   /* another host has the name, and this one runs under an alias */
    CONF_NAME_REFUSED, /* another host has the name, and this one stays out of the cluster */
    CONF_NAME_STANDING_COUNT,
};

/* Who this host is, if it joins an open cluster by itself [SPEC J21]; else all zero. */
struct conf_identity {
    uint64_t machine;             /* one of its MAC addresses, or the hash of an address */
    char name[CONF_NAME_MAX + 1]; /* that it asks for */
    uint8_t standing;             /* enum conf_name_standing, at the start or the last rename */
    bool is_host_name;            /* `name` does not come from -n or VIPGOSSIP_NODE */
    bool is_copy;                 /* its state_dir was another machine's, under that name */
};

/* When a notify section is called. The first four are the states of keepalived. */
enum conf_notify_when {
    CONF_NOTIFY_NONE,
    CONF_NOTIFY_MASTER,
    CONF_NOTIFY_BACKUP,
    CONF_NOTIFY_FAULT,
    CONF_NOTIFY_STOP,
    CONF_NOTIFY_ANY,   /* in every state, which follows the arguments, with the priority */
    CONF_NOTIFY_GROUP, /* the same with priority 0 */
};

struct conf_notify {
    struct conf_words exec;
    struct conf_words user; /* count 0: that of the checker */
    uint8_t when;           /* enum conf_notify_when */
};

struct conf_vip {
    char name[CONF_NAME_MAX + 1];
    char interface[16]; /* empty: found by the connected route that contains the first address */
    char group[CONF_NAME_MAX + 1]; /* VIPs of one group are on one node; empty: it is in none */
    uint16_t address_first;        /* into conf.addresses */
    uint16_t address_count;
    uint8_t route_first; /* into conf.routes */
    uint8_t route_count;
    uint8_t rank; /* as that of a node */
    enum conf_mode mode;
    bool preempt;
    bool preempt_equal;   /* a candidate of equal priority may take it from the holder */
    uint8_t notify_first; /* into conf.notifies */
    uint8_t notify_count;
    bool fail_open; /* its own, or that of the top level */
    uint64_t preempt_delay_ns;
    uint64_t lease_ns;
    uint32_t kernel_lease_s; /* whole seconds; 0: off, the address has no lifetime */
    bool has_kernel_lease;   /* the key is set, so a sole holder does not extend the lifetime */
    uint64_t announce_refresh_ns;
    uint64_t keep_connections_ns; /* by a former holder, after a planned move; 0: not at all */
    bool keep_only_on_drain;      /* keep_connections is not set, and a drain says for how long */
    bool allow_two_servers;       /* mode quorum: keep_connections is meant */
    bool tickle;                  /* the next holder resets the clients of a dead one */
    bool source;                  /* what the host sends may come from the VIP */
    bool has_mac;
    uint8_t mac[CONF_MAC_BYTES];      /* moves with the VIP; all 0 without has_mac */
    struct conf_words services;       /* systemd units that run where it is */
    uint64_t service_stop_timeout_ns; /* see conf_vip_stop_wait_ns() */
    uint8_t priority[CONF_NODES_MAX]; /* per node: its own on this VIP, or the node's */
    uint64_t candidates;              /* bit per node: may hold (no witness; `nodes`, if given) */
    bool is_restricted;               /* `nodes` is given */
    uint8_t own_priority;             /* `priority`: of this node, whichever it is; 0: not given */
    uint64_t named_candidates;        /* `candidates` by index of conf.settings */
    uint8_t named_priority[CONF_NODES_MAX]; /* likewise, from its sections node; 0: not given */
};

enum conf_check_kind {
    CONF_CHECK_NONE, /* while it is read */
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
    uint8_t rank; /* as that of a node */
    uint8_t kind; /* enum conf_check_kind */
    uint8_t rise; /* results in a row */
    uint8_t fall;
    bool rise_at_start;         /* else the first good result after the start counts */
    bool role;                  /* it says where its VIPs belong, not whether the node is healthy */
    int16_t weight;             /* added to the priority while it fails; 0: none, it makes the node
                                   unhealthy */
    uint32_t vips;              /* bit per VIP that it is for; 0: for all */
    uint64_t interval_ns;       /* between two starts of it */
    uint64_t timeout_ns;        /* after which it has failed */
    uint64_t grace_ns;          /* http: how long after a good answer none is needed; 0: never */
    struct conf_words target;   /* what the key of its kind says */
    struct conf_words user;     /* exec: whom vipgossip-scripts runs it as */
    struct conf_words socket;   /* http: instead of host and port; container: Docker's */
    struct conf_words contains; /* http: what the answer must have in it */
    struct conf_words headers;  /* http: sent with the question, "Name: value" */
    struct conf_words server;   /* dns: "address:port" or "[address]:port" */
    struct conf_words ca_file;  /* http: trusted in place of the system's certificates */
    struct conf_words cert_file; /* http: the client's certificate */
    struct conf_words cert_key_file;
    bool insecure;       /* http: the server's certificate is not verified */
    uint16_t status_min; /* http: the answer's status is in this range */
    uint16_t status_max;
};

struct conf {
    char file[CONF_PATH_MAX + 1]; /* absolute path of the regular file that was read, or empty */
    int64_t file_mtime_ms;        /* of that file, from before it was read */
    char cluster[CONF_NAME_MAX + 1];
    char key_file[CONF_PATH_MAX + 1];
    char node_key_file[CONF_PATH_MAX + 1];  /* empty: derived from the cluster key */
    char control_socket[CONF_PATH_MAX + 1]; /* at most 107 bytes, a Unix socket's limit */
    char state_dir[CONF_PATH_MAX + 1];
    char self_name[CONF_NAME_MAX +
                   1];  /* -n or VIPGOSSIP_NODE; empty: find out by the local addresses */
    char key_text[256]; /* VIPGOSSIP_KEY (base64), instead of key_file; wiped once the keys are read
                         */
    uint16_t port;
    uint8_t self_priority; /* VIPGOSSIP_PRIORITY; 0: none. conf_set_self() applies it */
    uint8_t own_priority;  /* the top-level `priority`; likewise */
    bool is_open;          /* any host that has the key may join; see conf/members.h */
    struct conf_words join;
    struct conf_words heartbeat_interfaces; /* besides those of the VIPs; at most CONF_PATHS_MAX */
    bool has_join_off;                      /* `join` had a word such as "no", which is left out */
    uint32_t glued_line; /* the first line with a comment that touches a value; 0: none */
    uint64_t forget_after_ns;
    uint8_t min_nodes;
    uint32_t own_links[CONF_PATHS_MAX]; /* ifindex of each address of this node; 0: not known */
    struct conf_identity identity;
    uint8_t settings_count;
    struct conf_settings settings[CONF_NODES_MAX];
    uint64_t interval_ns;
    bool fail_open;
    bool realtime;
    uint8_t log_level;  /* enum log_level of log/log.h */
    uint8_t node_count; /* after a reload some may be empty slots, of VIPs and checks too */
    uint8_t vip_count;
    uint8_t route_count;
    uint16_t address_count;
    struct conf_node nodes[CONF_NODES_MAX];
    struct conf_vip vips[CONF_VIPS_MAX];
    struct conf_address addresses[CONF_ADDRESSES_MAX];
    struct conf_route routes[CONF_ROUTES_MAX];
    struct conf_words hook; /* program and arguments; count 0: none */
    uint32_t hook_id;       /* name_id() of its program, for the engine, which gets no words */
    bool hook_is_cloud;     /* that program is vipgossip-cloud */
    uint64_t hook_timeout_ns;
    uint8_t notify_count;
    struct conf_notify notifies[CONF_NOTIFIES_MAX];
    uint8_t check_count;
    uint16_t words_length; /* bytes in use */
    struct conf_check checks[CONF_CHECKS_MAX];
    char words[CONF_WORDS_BYTES];
};

/* What went wrong, ready to be printed: "FILE:LINE: what is wrong and what is allowed". */
struct conf_error {
    char text[512];
};

/*
 * Reads the file at `path`. `self_name` (may be NULL) is -n; without it VIPGOSSIP_NODE counts.
 * Returns 0 and fills `ret`, or -1 and fills `error`; `ret` is untouched on failure. It may wait
 * for ever, for a disk or for the writer of a pipe; launch/reader.h does not.
 */
int conf_read_file(const char *path, const char *self_name, struct conf *ret,
                   struct conf_error *error);

/* Is VIPGOSSIP_PEERS or VIPGOSSIP_CONFIG set, so that the environment is the configuration? */
bool conf_environment_is_used(void);
/* Returns the name of the one that is set. */
const char *conf_environment_cause(void);

/*
 * Writes a sentence about the variables that are set and do not count into `text`: with a `file`
 * all but VIPGOSSIP_NODE, maybe misspelt; with NULL those that Kubernetes sets for a service.
 * False: there are none.
 */
bool conf_environment_ignored(const char *file, char *text, size_t size);

/* The same as conf_read_file from VIPGOSSIP_* alone. */
int conf_read_environment(const char *self_name, struct conf *ret, struct conf_error *error);

/*
 * Says which node this is: self_name becomes its name, and it gets the priorities that are given
 * for "this node". `index` is one of conf->nodes.
 */
void conf_set_self(struct conf *conf, int index);

/*
 * Sentences about what `-t` could not check, and about what is allowed but unwise (a VIP with one
 * candidate, kernel_lease = "off"...). Calls `note` once per sentence, without a newline at its
 * end.
 */
void conf_notes(const struct conf *conf, void (*note)(void *arg, const char *text), void *arg);

/* "192.168.4.3/32" or "fe80::1/128"; `text` of at least CONF_ADDRESS_TEXT bytes. Returns `text`. */
#define CONF_ADDRESS_TEXT 52
const char *conf_address_text(const struct conf_address *address, bool with_prefix, char *text);

/* Writes "02:00:5e:10:00:01" into `text`, and returns `text`. */
#define CONF_MAC_TEXT 18
const char *conf_mac_text(const uint8_t mac[static CONF_MAC_BYTES], char *text);

/* "10.20.0.0/16 via 192.168.4.9 dev eth1"; `text` of at least CONF_ROUTE_TEXT bytes. Returns
 * `text`. */
#define CONF_ROUTE_TEXT (2 * CONF_ADDRESS_TEXT + 32)
const char *conf_route_text(const struct conf_route *route, char *text);

/* May the kernel have only one of both? It tells routes apart by network and metric. */
bool conf_route_is_same(const struct conf_route *a, const struct conf_route *b);

/* True if both are the same host address; prefixes are not compared. */
bool conf_address_equal(const struct conf_address *a, const struct conf_address *b);

/* Reads an IPv4 or IPv6 address without a prefix. False: the text is none. */
bool conf_address_parse(const char *text, struct conf_address *ret);

/* Is it an address of any VIP? */
bool conf_has_vip_address(const struct conf *conf, const struct conf_address *address);

/* True for fe80::/10, which is a different address on each link. */
bool conf_address_is_link_local_v6(const struct conf_address *address);

/* Returns the VIP that has the address, or NULL; of several, the one on `interface` if any. */
const struct conf_vip *conf_find_vip(const struct conf *conf, const struct conf_address *address,
                                     const char *interface);

/* True if VIPs on several interfaces have this address. */
bool conf_address_is_ambiguous(const struct conf *conf, const struct conf_address *address);

/* Returns the VIP's interface if its first address alone does not identify it, or else "". */
const char *conf_vip_zone(const struct conf *conf, const struct conf_vip *vip);

/* Has the VIP an address of this family? */
bool conf_vip_has_family(const struct conf *conf, const struct conf_vip *vip, uint8_t family);

/* String number `index` of `words`, "" if there is none. */
const char *conf_word(const struct conf *conf, const struct conf_words *words, unsigned index);

#define CONF_HOST_MAX 253
/*
 * Takes "host:port" or "[IPv6]:port" apart. True, or false if it is neither; then nothing is
 * written.
 */
bool conf_split_host_port(const char *text, char ret_host[static CONF_HOST_MAX + 1],
                          uint16_t *ret_port);

/* The engine of a docker or container check is a path, or this prefix and HOST:PORT. */
#define CONF_DOCKER_TCP "tcp://"

/* The Unix socket that a check speaks to, "" if it does not. */
const char *conf_check_socket(const struct conf *conf, unsigned check);
/* The address that a check for a gateway is about. False: it is another kind of check. */
bool conf_check_gateway(const struct conf *conf, unsigned check, struct conf_address *ret);

/* "tcp", "exec"...: the key that makes a check one of that kind. */
const char *conf_check_kind_name(enum conf_check_kind kind);

/* Returns "MASTER", "BACKUP", "FAULT" or "STOP". */
const char *conf_notify_state_name(enum conf_notify_when state);
/* Returns true if the section is called in that state. */
bool conf_notify_is_for(const struct conf_notify *notify, enum conf_notify_when state);

/* Is there a check, a hook or a service, so that a checker is needed? */
bool conf_needs_checker(const struct conf *conf);

/* Bit per node, VIP and check that there is: all but the empty slots. */
uint64_t conf_nodes(const struct conf *conf);
uint32_t conf_vips(const struct conf *conf);
uint32_t conf_checks(const struct conf *conf);

/* Index of the node with that name, or -1. */
int conf_node_index(const struct conf *conf, const char *name);

/* The nodes that fit a name that a person gave best, by name_match(): bit each. */
uint64_t conf_nodes_called(const struct conf *conf, const char *name);
/* Index of the only such node, or -1. */
int conf_node_called(const struct conf *conf, const char *name);

/*
 * Do datagrams from the own address `from` (index) go to the peer's address `to`? Every address of
 * a peer is a path. Where both have equally many addresses of the family, the first goes to the
 * first, the second to the second (two networks, each with its own subnet); else each goes from
 * every own one, so that one that is missing does not silence the rest. For a discovered
 * peer, two addresses that are nearest to each other by prefix are always a path.
 */
bool conf_is_path(const struct conf_node *own, unsigned from, const struct conf_node *peer,
                  unsigned to);

/*
 * What must be the same on every node, as one number: cluster, nodes (name, addresses, witness,
 * public_key) and VIPs (name, addresses, mode, lease, candidates, preempt, group). The order in the
 * file does not count, nor does anything local. Two nodes compare it for "config same|differs".
 * In an open cluster the nodes do not count, but the names in `nodes` of a VIP do.
 */
uint32_t conf_hash(const struct conf *conf);

/*
 * In mode quorum, with a lease of kernel_lease + 1 s or more: how long before the keeper's own
 * deadline the lifetime that it gives the kernel has to end. So the address is gone before another
 * node gets it, even if keeper and engine are frozen. 0: the lifetime is always the whole
 * kernel_lease.
 */
uint64_t conf_vip_lateness_ns(const struct conf_vip *vip);

/* From this lease on that holds even if other programs change the host's addresses. */
#define CONF_LEASE_FROZEN_NS UINT64_C(2500000000)

/* How long a release of the VIP waits at most for its units to stop. 0: it does not wait, as in
 * mode available. */
uint64_t conf_vip_stop_wait_ns(const struct conf_vip *vip);

/* The addresses (with prefix) of conf->vips[vip] as one number, in whatever order they stand. */
uint32_t conf_vip_addresses_hash(const struct conf *conf, int vip);

#endif
