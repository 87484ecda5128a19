// SPDX-License-Identifier: MIT
/*
 * parent: vipgossipd itself. It reads the configuration and keys, starts and supervises the other
 * processes, and talks to systemd. Its children have direct sockets to each other, so VIPs and
 * services move even while the parent is stopped. After startup it has no CAP_NET_ADMIN, reads no
 * packets and never waits for a disk. See docs/internals/ARCHITECTURE.md.
 */
#pragma once

#include "child.h"
#include "keys.h"
#include "notify.h"
#include "run_dir.h"

#include "ipc/parent.h"
#include "launch/privilege.h"
#include "launch/reader.h"

#define START_EXIT_OK     0
#define START_EXIT_FAILED 1 /* runtime error */
#define START_EXIT_CONF   2 /* usage or configuration error */

enum child_id {
    /* If one of these exits, the daemon exits. */
    CHILD_KEEPER,
    CHILD_ENGINE,
    CHILD_CONNS,
    /* These are restarted. */
    CHILD_STATE,
    CHILD_GATEWAY,
    CHILD_CHECKER,
    CHILD_WEBHOOK,
    CHILD_COUNT,
};

/* The socketpairs between children; end 0 belongs to the child named first. The parent keeps the
 * ends of restartable children open, without reading them, so that the other end does not notice a
 * restart. */
enum socket_pair {
    CHANNEL_ENGINE_KEEPER,
    CHANNEL_ENGINE_CONNS,
    CHANNEL_ENGINE_EVENTS,  /* to the state process */
    CHANNEL_ENGINE_DRAINED, /* to the state process */
    CHANNEL_ENGINE_CHECKER,
    CHANNEL_ENGINE_WEBHOOK,
    CHANNEL_KEEPER_CHECKER,
    CHANNEL_CHECKER_GATEWAY,
    CHANNEL_CHECKER_CONNS,
    CHANNEL_COUNT,
};

struct reload {
    struct reader reader;
    struct reload_report *report; /* nullptr unless the reader is running */
    struct ipc_reload *offer;     /* the new configuration, until it is applied or refused */
    bool is_wanted;               /* another reload was requested during this one */
    bool was_announced;           /* RELOADING=1 was sent to systemd */
    uint64_t requested;           /* the sequence number of the engine's last request */
    uint64_t covers;              /* the last request that this reload will answer */
    uint32_t offered;             /* number of configurations sent to the keeper */
};

struct members {
    bool is_wanted;
    bool wants_rescan;
    uint64_t rescan_ns; /* the next periodic rescan; the first is at startup */
    uint64_t fast_until_ns;
    uint32_t address_changes;    /* the last value seen in the keeper's report */
    uint64_t settled_ns;         /* when the routes for a new address should have appeared */
    uint64_t earliest_rescan_ns; /* rate limit: no rescan for an address change before this */
    struct conf_members wanted;
};

struct naming {
    bool yields;                 /* the engine asks to give up the name; see naming_step() */
    enum conf_activity activity; /* what the engine last reported */
    uint64_t check_ns;           /* when to read the host name again */
    uint64_t follows_until_ns;
};

#define SEEDS_PER_NAME 8

struct seeds_answer {
    int error; /* from getaddrinfo() */
    uint32_t count;
    struct conf_address addresses[SEEDS_PER_NAME];
};

struct seeds {
    struct reader reader;
    bool is_resolving;
    unsigned join_index; /* the entry of `join` that is being resolved */
    uint64_t names;      /* one bit per entry that is a DNS name */
    uint64_t round_ns;   /* when the last round of lookups ended, or 0 */
    struct seeds_answer answer;
    struct seeds_answer known[CONF_JOIN_MAX];
    struct ipc_seeds all; /* the addresses last sent to the engine */
};

struct parent {
    const char *file; /* nullptr if configured by the environment */
    struct launch_title title;
    struct privilege_user user;
    struct ipc_setup *setup;              /* the running configuration */
    struct ipc_keeper_state keeper_state; /* the keeper's newest report */
    struct keys *keys;
    struct reload reload;
    struct members members;
    struct naming naming;
    struct seeds seeds;
    struct duplicate_file duplicate_file;
    struct held_file held_file;

    struct child children[CHILD_COUNT];
    int channels[CHANNEL_COUNT][2]; /* -1 if closed in the parent */
    int signal_fd;
    int control_fd;
    int due_fd;           /* see IPC_FD_DEADLINE */
    int expiry_fd;        /* see IPC_FD_EXPIRY */
    int state_directory;  /* a descriptor, or -errno */
    int checker_file;     /* the checker's executable, opened at startup, or -errno */
    int webhook_program;  /* the webhook process's executable, likewise */
    bool checker_retires; /* the checker is being restarted to change its groups */

    uint64_t watchdog_every_ns;
    uint64_t watchdog_ns;  /* the next WATCHDOG=1, or CLOCK_NEVER_NS */
    uint64_t stop_wait_ns; /* the longest service_stop_timeout seen in this run */
    uint64_t stop_end_ns;  /* when to kill the keeper; CLOCK_NEVER_NS unless stopping */
    uint64_t signalled_ns; /* the time of the first stop signal, or 0 */
    bool has_failed;
};

/* Runs the daemon and returns its exit code. The caller sets only `conf` and `verbose` in `setup`.
 * `file` is read again on reload; nullptr means that the configuration came from the environment.
 */
int start_daemon(struct ipc_setup *setup, const char *file, struct launch_title title);

/* Returns true in an application container. `file` is as for start_daemon(). */
bool start_is_in_container(const char *file);

/* Runs until the keeper and the engine have exited. Returns true after a clean shutdown that was
 * requested by a signal. */
bool supervise_run(struct parent *parent);
/* Stops all remaining children, also after a failed start. */
void supervise_finish(struct parent *parent);

/* Adds the members saved by the previous run to the initial configuration. */
void members_load(struct ipc_setup *setup);
/* Stores the engine's list of members for members_apply(). */
void members_store(struct parent *parent, const struct ipc_members *message);
/* Applies changes to the members and to this node's addresses, unless a reload is in progress. */
void members_apply(struct parent *parent);

/* Chooses the node's name. Call it once the node has an address and conf.identity.is_host_name is
 * set, and before members_load(). */
void naming_start(struct parent *parent);
/* Renames the running node if the host name has changed, or if another host has the same name. */
void naming_step(struct parent *parent);
void open_cluster_watch(const struct parent *parent, struct loop *loop);

/* Rereads the configuration and the keys, after any reload in progress. */
void reload_begin(struct parent *parent);
/* Applies `conf`, which differs from the running configuration only in the members or in this
 * node's name or addresses. Uses the keys in memory. No reload may be in progress. */
void reload_members(struct parent *parent, const struct conf *conf);
bool reload_is_under_way(const struct parent *parent);
void reload_step(struct parent *parent);
void reload_close(struct parent *parent);
conf_noter reload_log_note;
/* Logs a warning for each setting that will not work as written. Call it after each read. */
void reload_log_notes(const struct conf *conf);

/* Restarts the DNS lookups of the `join` entries, using the running configuration. */
void seeds_begin(struct parent *parent);
void seeds_watch(const struct parent *parent, struct loop *loop);
void seeds_step(struct parent *parent);
void seeds_end(struct parent *parent);
/* Confines the child that parses DNS replies to what getaddrinfo() needs. Above all, it can no
 * longer read the key file or run programs. Returns 0 or -errno. */
[[nodiscard]] int resolver_confine(const struct privilege_user *user);

/* Deletes the VIPs that a killed keepalived container has left, unless a VRRP daemon runs or the
 * host may need one of them. Logs each deletion and each failure. Needs CAP_NET_ADMIN. */
void leftovers_delete(const struct conf *conf);

/* Prepares the table of children and the sockets between them. Returns 0 or -errno. */
[[nodiscard]] int children_init(struct parent *parent);
/* Starts the children that the configuration needs, then drops the parent's privileges. Like the
 * next two functions, it returns 0, or logs the reason and returns -1. */
int children_start(struct parent *parent);
/* Starts only the engine, without keys, to answer status requests while the daemon waits. */
int children_start_engine(struct parent *parent);
/* Starts a restartable child. */
int children_replace(struct parent *parent, enum child_id id);
/* Returns true for a restartable child that the configuration needs. */
bool children_is_wanted(const struct parent *parent, enum child_id id);
/* Sends the running configuration to all children but the keeper and the engine. The checker is
 * restarted unless `checker_fits`. */
void children_reconfigure(struct parent *parent, bool checker_fits);
/* Returns true if a check of `conf` uses the Unix socket `path`. */
bool children_use_socket(const struct conf *conf, const char *path);
/* Returns true if a checker started for `conf` has exactly the groups that `other` needs. */
bool children_checker_has_groups(const struct privilege_user *user, const struct conf *conf,
                                 const struct conf *other);
