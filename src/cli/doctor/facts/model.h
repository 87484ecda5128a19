// SPDX-License-Identifier: MIT
/*
 * doctor: the input and output of the checks of `vipgossip doctor`. A check is a function of struct
 * doctor and a row in the table in doctor.c; it changes nothing on the host.
 *
 * Only status/problems.h interprets the daemon's status; a check adds what it finds on this host.
 *
 * Each check fills one line with its worst findings and their remedies. Files are read below
 * `root`, so that a test can provide its own /proc, /sys and /etc.
 */
#pragma once

#include "conf/conf.h"
#include "host/host.h"
#include "host/proxy.h"
#include "host/sender.h"
#include "host/vrrp.h"
#include "shared/file_mode.h"
#include "shared/unit.h"
#include "status/advice.h"
#include "status/problems.h"

#include <pwd.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

enum doctor_result {
    DOCTOR_SKIP, /* the check could not run */
    DOCTOR_OK,
    DOCTOR_WARN,
    DOCTOR_FAIL,
    DOCTOR_RESULT_COUNT,
};

#define DOCTOR_FINDINGS_MAX 32

/* The offsets of one finding in doctor_line.detail, and of its remedy in doctor_line.remedy. */
struct doctor_finding {
    struct doctor_span {
        size_t start;
        size_t end;
    } detail, remedy;
};

struct doctor_line {
    enum doctor_result result;
    bool is_last_shown; /* the last finding was recorded, so record its remedy too */
    bool only_warns;    /* failures are downgraded to warnings */
    bool is_summary;    /* the line only repeats the result of other checks */
    bool has_advice;    /* the remedy is shown even if the result is ok */
    char detail[4096];
    char remedy[8192]; /* empty: nothing to do */
    unsigned finding_count;
    struct doctor_finding findings[DOCTOR_FINDINGS_MAX];
};

/* --- results of probing and listening, doctor_scan.c --- */

#define DOCTOR_VRRP_ROUTERS_MAX 16
#define DOCTOR_ANSWERS_MAX      (2 * DOCTOR_PROBED_MAX)
#define DOCTOR_PROBED_MAX       VIPS_MAX /* maximum number of addresses probed with ARP */

enum doctor_reach {
    REACH_UNKNOWN,   /* not tried */
    REACH_SILENT,    /* sent, and nothing came back */
    REACH_REFUSED,   /* ICMP: no program listens on the port */
    REACH_FILTERED,  /* ICMP: rejected by a firewall on the path */
    REACH_FORBIDDEN, /* blocked by this host's firewall */
    REACH_NO_ROUTE,
    REACH_NO_HOST, /* no answer to ARP or neighbour discovery */
};

/* An ARP reply for an address of a VIP. */
struct doctor_answer {
    uint16_t address; /* index of conf.addresses */
    uint8_t mac[KERNEL_MAC_BYTES];
};

/* A node that sends heartbeats to a port other than the configured one. */
struct doctor_wrong_port {
    struct conf_address from;
    uint16_t port;
};
#define DOCTOR_WRONG_PORTS_MAX 8

/* A neighbour that the kernel routes through an interface outside its network, such as a VPN. */
struct doctor_detour {
    struct conf_address to;
    const struct kernel_link *expected; /* nullptr: there is no detour */
    const struct kernel_link *actual;
};

struct doctor_scan {
    bool listened; /* a packet socket could be opened */
    unsigned vrrp_router_count;
    unsigned answer_count;
    unsigned probed_count;              /* number of IPv4 addresses probed */
    uint16_t probed[DOCTOR_PROBED_MAX]; /* their indexes in conf.addresses */
    struct vrrp_advert vrrp_routers[DOCTOR_VRRP_ROUTERS_MAX];
    struct doctor_answer answers[DOCTOR_ANSWERS_MAX];
    enum doctor_reach reach[NODES_MAX][CONF_PATHS_MAX];
    bool has_duplicate; /* another host has the address of this node */
    uint8_t duplicate_mac[KERNEL_MAC_BYTES];
    unsigned wrong_port_count;
    struct doctor_wrong_port wrong_ports[DOCTOR_WRONG_PORTS_MAX];
    struct proxy_samples unused;                        /* none unless a foreign host uses a VIP */
    char unused_macs[PROXY_SAMPLES_MAX][CONF_MAC_TEXT]; /* who replied for each */
};

struct doctor {
    const char *root;                    /* "" except in tests */
    const char *source;                  /* the configuration's origin, for messages */
    const char *file;                    /* path of the configuration, nullptr: the environment */
    char daemon_file[CONF_PATH_MAX + 1]; /* the running daemon's file */
    const char *socket;
    /* Doctor does not run as root, so its own access and limits say nothing about the daemon's. */
    bool lacks_root;
    bool has_conf;
    struct conf conf;
    struct conf_error conf_error; /* set unless has_conf */
    bool has_host;
    struct host host;
    int self;                /* index of conf.nodes, -1: not known */
    struct snapshot *status; /* the daemon's status; if none runs, only the guessed deployment */
    int socket_error;        /* errno of connecting to the daemon, or 0 */
    struct advice_footnote footnote;
    struct doctor_scan scan;
    struct doctor_detour detour;
    int preserve_rules_error; /* errno from testing the keep_connections rules, or 0 */
    struct problems problems; /* the problems found in `status` */
};

/* A host that could not be read has no array of addresses. */
#define EACH_HOST_ADDRESS(address, of)                                                        \
    for (const struct kernel_address *(address) = (of)->host.addresses;                       \
         (address) != nullptr && (address) < (of)->host.addresses + (of)->host.address_count; \
         (address)++)
#define EACH_CONF_VIP(vip, of) \
    SNAPSHOT_EACH (struct conf_vip, vip, (of)->conf.vips, (of)->conf.vip_count)
#define EACH_VIP_ADDRESS(address, of, vip)                                                    \
    SNAPSHOT_EACH (struct conf_address, address, (of)->conf.addresses + (vip)->address_first, \
                   (vip)->address_count)

/* --- findings, doctor_finding.c --- */

/* Adds a finding. It replaces less severe findings, and is appended to equally severe ones. */
[[gnu::format(printf, 3, 4)]]
void doctor_say(struct doctor_line *line, enum doctor_result result, const char *format, ...);
/* Adds the remedy for the last finding: a sentence without its full stop. */
[[gnu::format(printf, 2, 3)]]
void doctor_remedy(struct doctor_line *line, const char *format, ...);

/* --- remedies that depend on the deployment, doctor_finding.c --- */

/* Guesses how the daemon would run on this host: in a container, from its unit or otherwise, and
 * configured by a file or by the environment. */
void doctor_guess_deployment(struct doctor *doctor);
/* Returns one of our commands in single quotes, as this host can run it. */
struct advice_text doctor_quote(const struct doctor *doctor, struct advice_command command);
/* Sets the remedy for a check that only root can run. */
void doctor_remedy_sudo(const struct doctor *doctor, struct doctor_line *line);
/* Remedies for this host, such as "run 'systemctl start vipgossipd' on this host". */
struct advice_text doctor_advise_start(const struct doctor *doctor);
struct advice_text doctor_advise_restart(const struct doctor *doctor);
/* Returns whether `vipgossip migrate` can replace that program on this host. */
bool doctor_can_migrate(const struct doctor *doctor, const char *program);
/* Sets the remedy to the remaining steps of that migration. */
void doctor_remedy_migrate(const struct doctor *doctor, struct doctor_line *line);
/* Advises stopping and disabling another program, such as keepalived. The advice has a command only
 * if the program has a unit of its name. */
struct advice_text doctor_advise_disable(const struct doctor *doctor, const char *program);
/* Formats a setting as `interface = "br0" in the vip section` or as `VIPGOSSIP_INTERFACE=br0`. */
struct advice_text doctor_advise_setting(const struct doctor *doctor, const char *key,
                                         const char *variable, const char *value);

/* --- reading files under doctor->root, doctor_host.c --- */

#define DOCTOR_FILE_MAX 16384 /* bytes read per file */
#define DOCTOR_PATH_MAX 512

struct doctor_path {
    char text[DOCTOR_PATH_MAX];
};

/* Returns an absolute path below the root, or "" if that would be too long. */
struct doctor_path doctor_locate(const struct doctor *doctor, const char *path);
/* Reads a file as a string, without its last newline. Returns false and "" if that fails. `format`
 * yields an absolute path. */
[[gnu::format(printf, 4, 5)]]
bool doctor_read(const struct doctor *doctor, char *text, size_t size, const char *format, ...);
bool doctor_exists(const struct doctor *doctor, const char *path);
/* Returns the number in a file, or -1. */
[[gnu::format(printf, 2, 3)]]
long doctor_read_number(const struct doctor *doctor, const char *format, ...);
/* Copies the value of the last "KEY=value" line. If there is none, leaves `value` alone and returns
 * false. */
bool doctor_find_value(const char *text, const char *key, char *value, size_t size);
/* Returns whether systemd would parse `value` as true. */
bool doctor_is_yes(const char *value);
/* Returns whether a file in the directory contains the whole word, and its path in `found`. */
bool doctor_mentions(const struct doctor *doctor, const char *directory, const char *word,
                     char found[static DOCTOR_PATH_MAX]);
bool doctor_file_mentions(const struct doctor *doctor, const char *path, const char *word);

/* --- processes in this network namespace, doctor_process.c --- */

/* Finds the absolute path of the configuration file on the command line of the vipgossipd process
 * `pid`, or else on that of its parent. */
bool doctor_find_file(const struct doctor *doctor, long pid, char *path, size_t size);
/* Returns the pid of a process with that name, or 0. */
long doctor_find_process(const struct doctor *doctor, const char *name);
/* Returns the pid and name of the process that has this socket open, or 0. */
long doctor_find_socket(const struct doctor *doctor, unsigned long inode, char name[static 16]);
/* Returns the process's descriptor number for the socket, or -1. */
int doctor_find_descriptor(const struct doctor *doctor, long pid, unsigned long inode);
/* Returns the name of a running VIP daemon other than vipgossipd, or nullptr. The pid is 0 if a
 * container sees only the daemon's VRRP socket; that daemon is assumed to be keepalived. */
const char *doctor_find_other_daemon(const struct doctor *doctor, long *ret_pid);

/* --- what the daemon and other users may access, programs/doctor_access.c --- */

#define DOCTOR_UNIT_USER "vipgossip"

/* Looks up the user that the unit runs as. Returns false if the unit or the user does not exist, or
 * if the user is root. */
bool doctor_unit_user(const struct doctor *doctor, struct passwd *ret);
/* Looks up the user of the programs that have no `user`: the unit's, or the one to which a daemon
 * that root starts switches. Returns false if that user's rights are not known. */
bool doctor_checker_user(const struct doctor *doctor, struct passwd *ret);
/* Returns true only if neither the mode, nor another group of the user, nor an ACL may grant `bit`:
 * R_OK, W_OK or X_OK. */
bool doctor_is_denied(const char *path, const struct passwd *user, unsigned bit);
/* Describes in `why` the directory or unit setting that hides `path` from the daemon, and returns
 * `why`. Returns nullptr if the path is visible. */
#define DOCTOR_WHY_MAX 160
const char *doctor_why_hidden(const struct doctor *doctor, const char *path,
                              char why[static DOCTOR_WHY_MAX]);
/* Returns whether a setting of the unit or its drop-ins hides `path` or the target of its links,
 * and names that setting in `why`. */
bool doctor_is_hidden_by_unit(const struct doctor *doctor, const char *path,
                              char why[static DOCTOR_WHY_MAX]);
/* Returns whether the user cannot enter a directory that leads to `path` or to the target of its
 * links, and names that directory in `why`. */
bool doctor_is_closed(const char *path, const struct passwd *user, char why[static DOCTOR_WHY_MAX]);

/* --- the checks with `exec`, the notify scripts and the hook, programs/doctor_commands.c --- */

/* Reports each of them that this node needs, but that would not run as configured. Returns true if
 * the line had no warning, and all of them can at least start. */
bool doctor_say_commands(const struct doctor *doctor, struct doctor_line *line);

/* --- keepalived, doctor_keepalived.c --- */

/* Returns a VIP's address that a file of keepalived contains, or nullptr. */
const struct conf_address *doctor_find_keepalived_file(const struct doctor *doctor,
                                                       char ret_path[static DOCTOR_PATH_MAX]);
/* Returns whether keepalived is configured with a VIP here, and `vipgossip migrate` can replace it.
 * That command, not the operator, should then enable and start vipgossipd. */
bool doctor_has_keepalived_setup(const struct doctor *doctor);
/* Returns true if keepalived's configuration has a virtual_server, and no instance with a VIP. */
bool doctor_keepalived_only_balances(const struct doctor *doctor);

/* --- the boot, doctor_boot.c --- */

/* Reports the units that vipgossipd's start waits for. Returns false if it waits for none. */
bool doctor_say_boot_wait(const struct doctor *doctor, struct doctor_line *line);

/* --- detecting proxy ARP, doctor_conflict.c --- */

/* If a foreign host uses a VIP, chooses unused addresses in its network to probe, and returns the
 * VIP's IPv4 address. Otherwise returns nullptr. */
const struct conf_address *doctor_proxy_choose(struct doctor *doctor);
void doctor_proxy_note(struct doctor_scan *scan, const struct conf_address *address,
                       const uint8_t mac[static KERNEL_MAC_BYTES]);

/* --- helpers, doctor_host.c --- */

/* Returns whether the file may exist, but only another user can read it. */
bool doctor_needs_root_for(const struct doctor *doctor, const char *path);
/* Returns whether a daemon may be running that this user is not allowed to query. */
bool doctor_is_locked_out(const struct doctor *doctor);
bool doctor_has_net_admin(const struct doctor *doctor);
bool doctor_is_witness(const struct doctor *doctor);
/* Returns whether this node may hold the VIP. If not, the VIP's interface is not checked. */
bool doctor_is_candidate(const struct doctor *doctor, const struct conf_vip *vip);
/* These two functions return the interface for a VIP's address at `index`, or for its first
 * address. The interface is the configured one, or is found by route. The name is "" if no route
 * matches or this node cannot hold the VIP. */
const char *doctor_address_interface(const struct doctor *doctor, const struct conf_vip *vip,
                                     unsigned index);
const char *doctor_vip_interface(const struct doctor *doctor, const struct conf_vip *vip);
/* Calls `visit` once for each interface that has a VIP of this family (0: any). */
typedef void doctor_visit_interface(const struct doctor *doctor, const char *name,
                                    struct doctor_line *line);
void doctor_each_interface(const struct doctor *doctor, int family, struct doctor_line *line,
                           doctor_visit_interface *visit);
bool doctor_has_family(const struct doctor *doctor, uint8_t family);
/* Returns whether the interface has an IPv4 address that is not a VIP. If not, a VIP gets scope
 * host. */
bool doctor_has_own_ipv4(const struct doctor *doctor, const char *interface);
/* Returns the interface of this host that has the MAC address, or nullptr. */
const char *doctor_find_mac(const struct doctor *doctor, const uint8_t *mac);
/* Returns whether this VIP address may be the host's own, in which case it must not be removed. */
bool doctor_is_own_address(const struct doctor *doctor, const struct kernel_address *address);
/* Returns the VIP that has the address, or nullptr. */
const struct conf_vip *doctor_find_vip(const struct doctor *doctor,
                                       const struct conf_address *address);
/* Returns whether this VIP address is on an interface other than the VIP's, such that the host does
 * not answer ARP requests for it (host/kernel.h). */
bool doctor_is_silent_copy(const struct doctor *doctor, const struct kernel_address *address);
/* Returns whether the daemon receives that node's heartbeats directly, so no probe is needed. */
bool doctor_is_heard(const struct doctor *doctor, const char *name);
/* Reads vipgossipd.service; returns false if it is not installed. */
bool doctor_read_unit(const struct doctor *doctor, char *text, size_t size);
bool doctor_has_systemd(const struct doctor *doctor);
bool doctor_starts_at_boot(const struct doctor *doctor, const char *unit);
/* Asks systemd about a unit. The caller must call unit_free(). */
struct unit doctor_show_unit(const struct doctor *doctor, const char *name);
/* Returns whether systemd is running and has that unit, so that systemctl can be advised for it. */
bool doctor_has_unit(const struct doctor *doctor, const char *name);
/* Returns the name of keepalived's unit on this host, without ".service". */
const char *doctor_keepalived_unit(const struct doctor *doctor);
const char *doctor_plural(unsigned count);

/* Probes the network and listens to it for about two seconds. */
void doctor_scan_network(struct doctor *doctor);

/* Sends an ARP request through the packet socket `fd`, and returns whether it could. A request for
 * another host is sent only if this host has an address in the same network. `link` may be nullptr.
 */
bool doctor_arp_send(const struct doctor *doctor, int fd, const struct kernel_link *link,
                     struct sender_probe probe);
/* Adds to scan.answers the hosts that have a VIP, but did not reply because port security dropped
 * the probe. */
void doctor_arp_find_filtered_hosts(struct doctor *doctor, int fd);
/* Chooses addresses in the VIP's network that nothing is known to use. */
struct proxy_samples doctor_proxy_samples(const struct doctor *doctor,
                                          const struct conf_address *vip);
/* Looks up the routes to the other nodes and to the networks of the VIPs. */
void doctor_find_detour(struct doctor *doctor);
/* Tests whether the kernel accepts the rules that preserve connections across a switchover. */
void doctor_try_preserve_rules(struct doctor *doctor);
/* Returns whether /proc/net/ip_vs has a virtual service on an address of the VIP. */
bool doctor_has_ipvs_service(const struct doctor *doctor, const struct conf_vip *vip);

/* --- the checks --- */

typedef void doctor_check(const struct doctor *doctor, struct doctor_line *line);

doctor_check doctor_configuration, doctor_key, doctor_node, doctor_state_dir;
doctor_check doctor_programs, doctor_groups, doctor_checks, doctor_targets, doctor_units;
doctor_check doctor_capabilities, doctor_limits, doctor_kernel, doctor_service, doctor_daemon,
    doctor_agreement, doctor_port;
doctor_check doctor_interface, doctor_route, doctor_address, doctor_manager, doctor_other_daemons,
    doctor_mtu;
doctor_check doctor_arp_ignore, doctor_arp_announce, doctor_rp_filter, doctor_nonlocal_bind,
    doctor_promote_secondaries, doctor_ipv6, doctor_ip_vs, doctor_connections, doctor_conntrack;
doctor_check doctor_firewall, doctor_peers, doctor_reachable, doctor_duplicate, doctor_vrrp;
doctor_check doctor_udp_source, doctor_servers, doctor_mac, doctor_cloud, doctor_clock;

/* Adds the problems of the daemon's status that belong to the check of that name. */
void doctor_say_problems(const struct doctor *doctor, const char *check, struct doctor_line *line);

/* Adds the nodes that the daemon knows to an open cluster's configuration. Without a daemon, adds
 * only this host. */
void doctor_add_members(struct doctor *doctor);
doctor_check doctor_members;
