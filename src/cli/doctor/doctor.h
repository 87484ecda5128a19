// SPDX-License-Identifier: MIT
/*
 * doctor: what the checks of `vipgossip doctor` see, and how they say what they found. A check is a
 * function of this view; it changes nothing on the host. doctor.c has the table of them: a new one
 * is a function and a line there.
 *
 * What the daemon's status means is decided by status/problems.h alone; a check adds what it finds
 * on this host.
 *
 * Each check fills one line: the worst of its findings, and for that a sentence that says what to
 * type. Files are read below `root`, so that a test can lay out a /proc, /sys and /etc of its own.
 */
#ifndef DOCTOR_H
#define DOCTOR_H

#include "conf/conf.h"
#include "host/host.h"
#include "host/vrrp.h"
#include "status/advice.h"
#include "status/problems.h"

#include <jansson.h>
#include <pwd.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

enum doctor_result {
    DOCTOR_SKIP, /* could not be looked at */
    DOCTOR_OK,
    DOCTOR_WARN,
    DOCTOR_FAIL,
    DOCTOR_RESULT_COUNT,
};

#define DOCTOR_FINDINGS_MAX 32

/* Where one finding and its remedy stand in the texts of a line. */
struct doctor_finding {
    struct doctor_span {
        size_t start;
        size_t end;
    } detail, remedy;
};

struct doctor_line {
    enum doctor_result result;
    bool is_last_shown; /* the finding said last is part of the line, so its remedy counts */
    bool is_capped;     /* no finding is worse than a warning */
    char detail[4096];
    char remedy[8192]; /* empty: nothing to do */
    unsigned finding_count;
    struct doctor_finding findings[DOCTOR_FINDINGS_MAX];
};

/* --- what two seconds on the network showed, doctor_wire.c --- */

#define DOCTOR_SPEAKERS_MAX 16
#define DOCTOR_ANSWERS_MAX  32
#define DOCTOR_ASKED_MAX    16 /* addresses that are asked for with ARP */

enum doctor_reach {
    REACH_UNKNOWN,   /* not tried */
    REACH_SILENT,    /* sent, and nothing came back */
    REACH_REFUSED,   /* ICMP: no program listens on the port */
    REACH_FILTERED,  /* ICMP: a firewall on the way refuses */
    REACH_FORBIDDEN, /* the kernel of this host refused to send: its own firewall */
    REACH_NO_ROUTE,
    REACH_NO_HOST, /* no answer to ARP or neighbour discovery */
};

/* Who answered for an address of a VIP. */
struct doctor_answer {
    uint16_t address; /* index of conf.addresses */
    uint8_t mac[KERNEL_MAC_BYTES];
};

/* A node that sends heartbeats to another port than that of the configuration. */
struct doctor_stray {
    struct conf_address from;
    uint16_t port;
};
#define DOCTOR_STRAYS_MAX 8

/* An address that nobody should have, and who answers for it all the same. */
struct doctor_spare {
    struct conf_address address;
    uint8_t mac[KERNEL_MAC_BYTES];
};
#define DOCTOR_SPARES_MAX 4

struct doctor_wire {
    bool listened; /* a packet socket was to be had */
    unsigned speaker_count;
    unsigned answer_count;
    unsigned asked_count; /* of conf.addresses, IPv4, from the first */
    struct vrrp_advert speakers[DOCTOR_SPEAKERS_MAX];
    struct doctor_answer answers[DOCTOR_ANSWERS_MAX];
    enum doctor_reach reach[CONF_NODES_MAX][CONF_PATHS_MAX];
    bool has_twin; /* another host has the address of this node */
    uint8_t twin[KERNEL_MAC_BYTES];
    unsigned stray_count;
    struct doctor_stray strays[DOCTOR_STRAYS_MAX];
    unsigned spare_count; /* 0: no host outside the cluster uses a VIP, so none was asked for */
    struct doctor_spare spares[DOCTOR_SPARES_MAX];
};

struct doctor {
    const char *root;                    /* "" but in tests */
    const char *source;                  /* what the configuration was read from, for people */
    const char *file;                    /* path of the configuration, NULL: the environment */
    char daemon_file[CONF_PATH_MAX + 1]; /* that the running daemon was started with */
    const char *socket;
    bool has_conf;
    struct conf conf;
    struct conf_error conf_error; /* why there is none */
    bool has_host;
    struct host host;
    int self; /* index of conf.nodes, -1: not known */
    struct snapshot
        *status;      /* of the running daemon; without one, only the deployment is guessed */
    int socket_error; /* why none answers: errno of connecting to it */
    struct doctor_wire wire;
    int keep_rules_error;     /* errno of trying the rules that keep connections, or 0 */
    struct problems problems; /* of `status` */
};

/* --- findings, doctor_finding.c --- */

/* Adds a finding. A worse one takes the place of those before, one as bad stands beside them. */
void doctor_say(struct doctor_line *line, enum doctor_result result, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* What to type about the finding just said: a whole sentence without its full stop. */
void doctor_remedy(struct doctor_line *line, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Takes a sentence "what is wrong; what to do" apart; `fallback` is the remedy if it has none. */
void doctor_say_error(struct doctor_line *line, enum doctor_result result, const char *text,
                      const char *fallback);

/* --- remedies that depend on the deployment, doctor_finding.c --- */

/* A setting of a VIP, as a key of the file and as a variable. */
struct doctor_setting {
    const char *key;
    const char *variable;
    const char *value;
};

/* Guesses what a daemon here would report about its deployment. */
void doctor_guess_deployment(struct doctor *doctor);
/* "run 'systemctl start vipgossipd' on this host", and so on */
struct advice_text doctor_advise_start(const struct doctor *doctor);
struct advice_text doctor_advise_restart(const struct doctor *doctor);
struct advice_text doctor_advise_apply(const struct doctor *doctor);
/* Stops another program, such as keepalived, for good. */
struct advice_text doctor_advise_disable(const struct doctor *doctor, const char *program);
/* "interface = "br0" in the vip section", "VIPGOSSIP_INTERFACE=br0" */
struct advice_text doctor_advise_setting(const struct doctor *doctor,
                                         struct doctor_setting setting);

/* --- reading below the root, doctor_host.c --- */

#define DOCTOR_FILE_MAX 16384 /* bytes that are looked at of a file */
#define DOCTOR_PATH_MAX 512

/* The whole text of a file, NUL-terminated and without its last newline; "" and false if there is
 * none. `path` begins with a slash. */
bool doctor_read(const struct doctor *doctor, const char *path, char *text, size_t size);
bool doctor_exists(const struct doctor *doctor, const char *path);
/* The number in a file, or -1. */
long doctor_read_number(const struct doctor *doctor, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* The value of the last "KEY=value" line, "" if there is none. */
void doctor_find_value(const char *text, const char *key, char *value, size_t size);
/* Is this what systemd takes for a true boolean? */
bool doctor_is_yes(const char *value);
/* Is `word` in a file of this directory, as a word of its own? The file's path in `found`. */
bool doctor_mentions(const struct doctor *doctor, const char *directory, const char *word,
                     char found[static DOCTOR_PATH_MAX]);
bool doctor_file_mentions(const struct doctor *doctor, const char *path, const char *word);

/* --- processes in this network namespace, doctor_process.c --- */

/* The configuration that a vipgossipd was told on its command line, by its absolute path; of its
 * engine, what its parent was told. */
bool doctor_find_file(const struct doctor *doctor, long pid, char *path, size_t size);
/* The pid of a process of that name, 0: there is none. */
long doctor_find_process(const struct doctor *doctor, const char *name);
/* The process that has this socket open: its pid and name, or 0. */
long doctor_find_socket(const struct doctor *doctor, unsigned long inode, char name[static 16]);
/* The number of that process's descriptor for the socket, or -1. */
int doctor_find_descriptor(const struct doctor *doctor, long pid, unsigned long inode);
/* A process that is known to hold virtual addresses, other than vipgossipd: its name, or NULL. */
const char *doctor_find_rival(const struct doctor *doctor, long *ret_pid);

/* --- the user that the unit runs the daemon as, doctor_user.c --- */

#define DOCTOR_UNIT_USER "vipgossip"

/* False: there is no such unit or user, or it is root. */
bool doctor_unit_user(const struct doctor *doctor, struct passwd *ret);
/* Has a user with these ids the right `bit` (4 to read, 2 to write, 1 to execute) by these
 * permissions? */
bool doctor_may(const struct stat *status, const struct passwd *user, unsigned bit);
/* Why the daemon cannot see `path`, though root can: a directory that is closed to it, or a setting
 * of the unit; NULL: it sees it. The text is in `why`. */
#define DOCTOR_WHY_MAX 160
const char *doctor_why_hidden(const struct doctor *doctor, const char *path,
                              char why[static DOCTOR_WHY_MAX]);

/* --- hosts that answer for any address, doctor_conflict.c --- */

/* If the daemon sees a host outside the cluster use a VIP: chooses the spares in the network of
 * that VIP, which has this IPv4 address. NULL: it sees none. */
const struct conf_address *doctor_proxy_choose(struct doctor *doctor);
void doctor_proxy_note(struct doctor_wire *wire, const struct conf_address *address,
                       const uint8_t mac[static KERNEL_MAC_BYTES]);

/* --- shorthands, doctor_host.c --- */

bool doctor_is_witness(const struct doctor *doctor);
/* May this node hold the VIP? If not, its interface is not checked. */
bool doctor_is_candidate(const struct doctor *doctor, const struct conf_vip *vip);
/* The interface of a VIP's `index`-th address, configured or by route: its name, or "" if no route
 * says it, or this node is no candidate; and that of the first one. */
void doctor_address_interface(const struct doctor *doctor, const struct conf_vip *vip,
                              unsigned index, char name[static 16]);
void doctor_vip_interface(const struct doctor *doctor, const struct conf_vip *vip,
                          char name[static 16]);
/* Calls `visit` once for each interface that a VIP of this family (0: any) is on. */
typedef void doctor_visit_interface(const struct doctor *doctor, const char *name,
                                    struct doctor_line *line);
void doctor_each_interface(const struct doctor *doctor, int family, struct doctor_line *line,
                           doctor_visit_interface *visit);
bool doctor_has_address(const struct doctor *doctor, const struct conf_address *address);
bool doctor_has_family(const struct doctor *doctor, uint8_t family);
/* Has the host an IPv4 address of its own there? Without one a VIP gets scope host. */
bool doctor_has_own_ipv4(const struct doctor *doctor, const char *interface);
/* Is this an address of a VIP that the host may need for itself? Then it must not be removed. */
bool doctor_is_own_address(const struct doctor *doctor, const struct kernel_address *address);
/* VIP that has the address, or NULL. */
const struct conf_vip *doctor_find_vip(const struct doctor *doctor,
                                       const struct conf_address *address);
/* Is this address of a VIP a copy on another interface that answers nobody (host/silent.h)? */
bool doctor_is_silent(const struct doctor *doctor, const struct kernel_address *address);
/* Does the daemon hear this node directly? Then its port is not probed. */
bool doctor_is_heard(const struct doctor *doctor, const char *name);
/* The name of an interface as sysctl(8) wants it: eth0.10 is eth0/10 there. */
void doctor_sysctl_name(const char *interface, char name[static 16]);
/* The text of the unit of vipgossipd; false: there is none. */
bool doctor_read_unit(const struct doctor *doctor, char *text, size_t size);
/* The end of a plural: "s", or "" for one. */
const char *doctor_plural(unsigned count);

/* Probes the network and listens to it for about two seconds. */
void doctor_wire_ask(struct doctor *doctor);
/* Asks the kernel whether it would keep connections. */
void doctor_try_keeping(struct doctor *doctor);
/* Returns whether /proc/net/ip_vs has a virtual service on an address of the VIP. */
bool doctor_has_ipvs_service(const struct doctor *doctor, const struct conf_vip *vip);

/* --- the checks --- */

typedef void doctor_check(const struct doctor *doctor, struct doctor_line *line);

doctor_check doctor_configuration, doctor_key, doctor_node, doctor_state_dir;
doctor_check doctor_programs, doctor_groups, doctor_checks, doctor_units;
doctor_check doctor_capabilities, doctor_limits, doctor_kernel, doctor_service, doctor_daemon,
    doctor_agreement, doctor_port;
doctor_check doctor_interface, doctor_route, doctor_address, doctor_manager, doctor_other_daemons,
    doctor_mtu;
doctor_check doctor_arp_ignore, doctor_arp_announce, doctor_rp_filter, doctor_nonlocal_bind,
    doctor_promote_secondaries, doctor_ipv6, doctor_ip_vs, doctor_connections, doctor_conntrack;
doctor_check doctor_firewall, doctor_peers, doctor_reachable, doctor_duplicate, doctor_vrrp;
doctor_check doctor_udp_source, doctor_mac, doctor_cloud, doctor_clock;

/* Adds the problems of the daemon's status that belong to the check of that name. */
void doctor_say_problems(const struct doctor *doctor, const char *check, struct doctor_line *line);

/* doctor_peer.c */
/* Completes an open cluster's configuration with the daemon's nodes, or else with this host. */
void doctor_add_members(struct doctor *doctor);
doctor_check doctor_members;

#endif
