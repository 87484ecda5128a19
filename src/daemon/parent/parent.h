// SPDX-License-Identifier: MIT
/*
 * parent: vipgossipd itself. It reads configuration and keys, starts the other processes and
 * supervises them, and talks to systemd. It relays nothing: its children have sockets to each
 * other, so VIPs and their services move even while it is stopped. Once they run it has no
 * CAP_NET_ADMIN, reads no packet and waits for no disk. docs/ARCHITECTURE.md has the tree.
 */
#ifndef PARENT_PARENT_H
#define PARENT_PARENT_H

#include "child.h"
#include "keys.h"
#include "run_dir.h"
#include "systemd.h"

#include "ipc/parent.h"
#include "launch/privilege.h"
#include "launch/reader.h"

#define START_EXIT_OK     0
#define START_EXIT_FAILED 1 /* runtime error */
#define START_EXIT_CONF   2 /* usage or configuration error */

enum child_id {
    /* If one of these ends, the daemon ends. */
    CHILD_KEEPER,
    CHILD_ENGINE,
    CHILD_CONNS,
    /* These are replaced. */
    CHILD_STATE,
    CHILD_GATEWAY,
    CHILD_CHECKER,
    CHILD_COUNT,
};

/* Socketpairs between children; end 0 is that of the first one named. The parent retains the ends
 * of the children that it can replace, so that the other side notices nothing, and never reads
 * them. */
enum socket_pair {
    CHANNEL_ENGINE_KEEPER,
    CHANNEL_ENGINE_CONNS,
    CHANNEL_ENGINE_EVENTS,  /* to the state process */
    CHANNEL_ENGINE_DRAINED, /* likewise */
    CHANNEL_ENGINE_CHECKER,
    CHANNEL_KEEPER_CHECKER,
    CHANNEL_CHECKER_GATEWAY,
    CHANNEL_COUNT,
};

struct reload {
    struct reader reader;
    struct reload_report *report; /* while the reader reads; else NULL */
    struct ipc_reload *offer;     /* until keeper and engine have answered it; else NULL */
    bool is_wanted;               /* a read was asked for while one was under way */
    bool was_announced;           /* systemd has heard RELOADING=1 */
    uint64_t asked;               /* sequence of the engine's newest request */
    uint64_t covers;              /* of the newest one before the file was read */
    uint32_t offered;             /* how many were sent */
};

struct members {
    bool is_wanted;
    bool looks_around;
    uint64_t look_ns; /* when the parent looks around unasked; first at its start */
    uint64_t eager_until_ns;
    uint32_t address_changes; /* of the keeper's report, at the last look */
    uint64_t settled_ns;      /* the routes of the last such change are there by then */
    uint64_t rested_ns;       /* no look for such a change before */
    struct conf_members wanted;
};

struct naming {
    bool yields;       /* the engine has said so since the last look */
    uint32_t activity; /* enum conf_activity, as the engine said last */
    uint64_t look_ns;  /* when the host name is read next */
    uint64_t follows_until_ns;
};

#define SEEDS_PER_NAME 8

struct seeds_answer {
    int error; /* of getaddrinfo() */
    uint32_t count;
    struct conf_address addresses[SEEDS_PER_NAME];
};

struct seeds {
    struct reader reader;
    bool is_asking;
    unsigned at;       /* the entry of `join` that is looked up */
    uint64_t names;    /* bit per entry that is a DNS name */
    uint64_t round_ns; /* when all were last looked up; 0: never */
    struct seeds_answer answer;
    struct seeds_answer known[CONF_JOIN_MAX];
    struct ipc_seeds all; /* as last sent to the engine */
};

struct parent {
    const char *file; /* NULL: the configuration is the environment */
    struct launch_title title;
    struct privilege_user user;
    struct ipc_setup *setup;  /* the running configuration */
    struct ipc_places places; /* the keeper's newest report */
    struct keys *keys;
    struct reload reload;
    struct members members;
    struct naming naming;
    struct seeds seeds;
    struct duplicate duplicate;

    struct child children[CHILD_COUNT];
    int channels[CHANNEL_COUNT][2]; /* -1: closed here */
    int signal_fd;
    int control_fd;
    int due_fd;           /* see IPC_FD_DUE */
    int state_directory;  /* or -errno */
    int checker_file;     /* its program, opened at start; or -errno */
    bool checker_retires; /* the next one needs other groups */

    uint64_t watchdog_every_ns;
    uint64_t watchdog_ns;  /* when systemd is told next; CLOCK_NEVER_NS: it does not watch */
    uint64_t stop_wait_ns; /* the longest service_stop_timeout that was configured in this run */
    uint64_t stop_end_ns;  /* the keeper is killed then; CLOCK_NEVER_NS: no stop */
    uint64_t signalled_ns; /* of the first signal to stop; 0: there was none */
    bool has_failed;
};

/* Runs the daemon and returns its exit code. Only `conf` and `verbose` are set in `setup`. `file`
 * is read again on reload; NULL means that the configuration came from the environment. */
int start_daemon(struct ipc_setup *setup, const char *file, struct launch_title title);

/* Runs until the keeper and the engine have exited. Returns true after a clean shutdown that was
 * requested by a signal. */
bool supervise_run(struct parent *parent);
/* Stops all remaining children, also after a failed start. */
void supervise_finish(struct parent *parent);

/* Adds the members saved by the previous run to the initial configuration. */
void members_recall(struct ipc_setup *setup);
/* Stores the engine's list of members for members_apply(). */
void members_take(struct parent *parent, const struct ipc_members *message);
/* Applies new members and new own addresses, unless a reload is in progress. */
void members_apply(struct parent *parent);

/* Chooses the node's name. Call it once the node has an address and conf.identity.is_host_name is
 * set, and before members_recall(). */
void naming_start(struct parent *parent);
/* Renames the running node if the host name has changed, or if the node has yielded its name. */
void naming_step(struct parent *parent);
void open_cluster_watch(const struct parent *parent, struct loop *loop);

/* Rereads the configuration and the keys, after any reload in progress. */
void reload_begin(struct parent *parent);
/* Applies `conf`, the running configuration with other members or own addresses, using the keys in
 * memory. No reload may be in progress. */
void reload_members(struct parent *parent, const struct conf *conf);
bool reload_is_under_way(const struct parent *parent);
void reload_step(struct parent *parent);
void reload_close(struct parent *parent);

/* Restarts the lookups with the running configuration. */
void seeds_begin(struct parent *parent);
void seeds_watch(const struct parent *parent, struct loop *loop);
void seeds_step(struct parent *parent);
void seeds_end(struct parent *parent);
/* Confines the child that parses DNS replies to what getaddrinfo() needs. Above all, it can no
 * longer read the key file or run programs. Returns 0 or -errno. */
int resolver_confine(const struct privilege_user *user);

/* Prepares the table of children and the sockets between them. Returns 0 or -errno. */
int children_init(struct parent *parent);
/* Starts the children that the configuration needs, then drops the parent's privileges. Like the
 * next two functions, it returns 0, or logs the reason and returns -1. */
int children_start(struct parent *parent);
/* Starts only the engine, without keys, for a setup with `waits`. */
int children_start_engine(struct parent *parent);
/* Starts a restartable child. */
int children_replace(struct parent *parent, enum child_id id);
/* Returns true for a restartable child that the configuration needs. */
bool children_is_wanted(const struct parent *parent, enum child_id id);
/* Sends the running configuration to all children but the keeper and the engine. The checker is
 * restarted unless `checker_fits`. */
void children_reconfigure(struct parent *parent, bool checker_fits);
/* Returns true if a checker started for `conf` has exactly the groups that `other` needs. */
bool children_checker_fits(const struct privilege_user *user, const struct conf *conf,
                           const struct conf *other);

#endif
