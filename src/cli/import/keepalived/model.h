// SPDX-License-Identifier: MIT
/* model: keepalived's configuration as structs, read once from the syntax tree. */
#pragma once

#include "base/input.h"
#include "base/value.h"
#include "keepalived/tree.h"

#define PRIORITY_OWNER    255 /* reserved in VRRP for the owner of the address */
#define ADVERT_DEFAULT_MS 1000
#define TRACK_INTERVAL_MS 1000 /* keepalived's default for a script */

enum notify_kind {
    NOTIFY_MASTER,
    NOTIFY_BACKUP,
    NOTIFY_FAULT,
    NOTIFY_STOP,
    NOTIFY_ANY,
    NOTIFY_KINDS
};

enum track_kind {
    TRACK_SCRIPT,
    TRACK_PROCESS,
    TRACK_INTERFACE,
    TRACK_FILE,
    TRACK_KINDS
};

extern const char *const model_track_keywords[TRACK_KINDS];
extern const char *const model_notify_keywords[NOTIFY_KINDS];

/* An entry of a block: an address, a peer, or a reference to a tracked object. */
struct member {
    const struct member *next;
    const struct statement *statement;
    const char *text;
    bool is_address;
    struct value_address value;
    const char *device; /* nullptr: the instance's interface */
    const char *label;
    bool has_vmac;
    const char *weight; /* nullptr: the tracked object's own weight */
    bool is_reverse;
};

/* The settings that instances and sync groups have in common. */
struct unit {
    const struct statement *section;
    const char *name;
    const char *notify_name; /* the name that its notify script gets */
    const struct member *tracks[TRACK_KINDS];
    const struct statement *notifies[NOTIFY_KINDS];
};

struct sync_group {
    const struct sync_group *next;
    struct unit unit;
    const struct statement *members; /* lines of instance names */
    bool uses_weights;
};

struct instance {
    const struct instance *next;
    struct unit unit;
    struct place place;
    const char *interface; /* nullptr: default_interface */
    const char *router_id_text;
    int router_id;
    const char *priority_text;
    int priority; /* before any weight */
    bool starts_as_master;
    bool nopreempt;
    bool has_vmac_addr;
    int64_t preempt_delay_ms;
    bool delay_includes_wait; /* that delay is the default for containers, not keepalived's */
    int64_t advert_ms;
    int down_adverts;        /* 0: not set, here or in an earlier global_defs */
    int version;             /* 0: not set */
    const char *strict_mode; /* its argument; nullptr: not set */
    bool has_ah;             /* auth_type AH */
    const char *refresh;
    const char *unicast_source;
    const char *multicast_source;
    const struct statement *dont_track_primary;
    const struct statement *vmac; /* the use_vmac line, or nullptr */
    const char *virtual_device;   /* argument of use_vmac or use_ipvlan; nullptr: neither is set */
    const struct member *addresses;
    const struct member *excluded_addresses;
    const struct member *peers;
    const struct statement *routes;
};

/* A vrrp_script, vrrp_track_process or track_file. */
struct tracked {
    const struct tracked *next;
    const struct statement *section;
    enum track_kind kind;
    const char *name;
    bool has_old_keyword; /* declared as vrrp_track_file */
    const struct statement *weight;
    const struct statement *script;
    const struct statement *user;
    const char *path; /* process name or file path */
    const char *interval;
    int64_t timeout_ms;
    int rise;
    int fall;
    bool init_fail;
    bool init_file;
};

/* Each member is nullptr or 0 unless global_defs sets it. */
struct globals {
    const char *router_id;
    const char *default_interface;
    const char *refresh;
    const struct statement *script_user;
    int down_adverts;
    int version;
    bool is_strict;
    int64_t startup_delay_ms;    /* vrrp_startup_delay */
    int64_t delay_after_boot_ms; /* vrrp_delay_after_boot */
};

/* A configuration file as one host reads it. */
struct host {
    const char *file;
    const char *id; /* selects the @ID lines; may be "" */
    struct statement *root;
    int node; /* index into plan->nodes; -1: no instance, so all nodes share the file */
    const struct included *included;
    bool is_local;     /* import is running on this host */
    bool is_container; /* the file was written from the variables of containers */
    struct globals globals;
    const struct instance *instances;
    const struct sync_group *groups;
    const struct tracked *tracked;
};

/* Fills in the host's globals, instances, sync groups and tracked objects from host->root. */
void model_read(struct arena *arena, struct host *host);
