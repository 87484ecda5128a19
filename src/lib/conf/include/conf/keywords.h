// SPDX-License-Identifier: MIT
/*
 * The table of configuration keys. Parsing, defaults, the configuration hash, the comparison on a
 * reload and the redaction in a report all follow from a key's row. A row without flags describes a
 * key that may differ between nodes, can be reloaded, and is hidden in reports.
 */
#pragma once

#include "conf/conf.h"

#define CONF_KEYWORDS_MAX    128 /* rows in the table */
#define CONF_SOCKET_PATH_MAX 107 /* sun_path of sockaddr_un, without the NUL */

/* In parsing order. A section may refer to earlier kinds, wherever they are in the file. */
enum conf_section {
    CONF_SECTION_TOP,
    CONF_SECTION_NODE,
    CONF_SECTION_VIP,
    CONF_SECTION_VIP_NODE,
    CONF_SECTION_NOTIFY,
    CONF_SECTION_POOL, /* also takes keys of a vip; see pool.c */
    CONF_SECTION_CHECK,
    CONF_SECTION_COUNT,
};

struct conf_section_syntax {
    const char *name; /* nullptr for the top level */
    enum conf_section parent;
};

/* Selects the parser of a value. The table holds no function pointers, so that a program can use it
 * without linking the parser. */
enum conf_type {
    /* General types, for a field of any section. */
    CONF_TYPE_BOOLEAN,
    CONF_TYPE_NUMBER,
    CONF_TYPE_DURATION,
    CONF_TYPE_NAME,
    CONF_TYPE_PATH,
    CONF_TYPE_INTERFACE,
    CONF_TYPE_PROGRAM,
    /* Types that are specific to one key (setting.c). */
    CONF_TYPE_JOIN,
    CONF_TYPE_HEARTBEAT_INTERFACE,
    CONF_TYPE_PAUSE_TOLERANCE,
    CONF_TYPE_HOOK,
    CONF_TYPE_HOOK_TIMEOUT,
    CONF_TYPE_WEBHOOK,
    CONF_TYPE_WEBHOOK_FILE,
    CONF_TYPE_WEBHOOK_PROXY,
    CONF_TYPE_LOG_LEVEL,
    CONF_TYPE_NODE_ADDRESS,
    CONF_TYPE_NODE_PRIORITY,
    CONF_TYPE_PUBLIC_KEY,
    CONF_TYPE_VIP_ADDRESS,
    CONF_TYPE_MODE,
    CONF_TYPE_PREEMPT,
    CONF_TYPE_PREEMPT_DELAY,
    CONF_TYPE_LEASE,
    CONF_TYPE_KERNEL_LEASE,
    CONF_TYPE_KEEP_CONNECTIONS,
    CONF_TYPE_MAC,
    CONF_TYPE_ROUTE,
    CONF_TYPE_UNIT,
    CONF_TYPE_CANDIDATE,
    CONF_TYPE_VIP_NODE_PRIORITY,
    CONF_TYPE_POOL_ADDRESS,
    /* Types of check keys (check.c). */
    CONF_TYPE_DOCKER_SOCKET,
    CONF_TYPE_CONTAINER,
    CONF_TYPE_URL,
    CONF_TYPE_UNIX_SOCKET,
    CONF_TYPE_STATUS,
    CONF_TYPE_CONTAINS,
    CONF_TYPE_HEADER,
    CONF_TYPE_DNS_NAME,
    CONF_TYPE_DNS_SERVER,
    CONF_TYPE_HOST_PORT,
    CONF_TYPE_PROCESS,
    CONF_TYPE_GATEWAY,
    CONF_TYPE_WEIGHT,
    CONF_TYPE_VIP_NAME,
    CONF_TYPE_COUNT,
};

enum conf_storage {
    CONF_STORED_PLAIN,  /* a number, or bytes */
    CONF_STORED_STRING, /* an array of char */
    CONF_STORED_WORDS,  /* struct conf_words */
};

enum conf_keyword_flag {
    CONF_LIST = 1 << 0,
    CONF_RESTART = 1 << 1,      /* a change needs a restart (node keys: only the local node's) */
    CONF_HASH_IF_SET = 1 << 2,  /* not hashed while zero, so a new key keeps the hash [SPEC D9] */
    CONF_SELECTS_KIND = 1 << 3, /* the key determines the kind of check */
    CONF_HTTPS_ONLY = 1 << 4,
    CONF_RETAINS_RESULT = 1 << 5, /* a check keeps its result when a reload changes this key */
    CONF_SHOW = 1 << 6,           /* a report shows the value */
    CONF_SHOW_URL = 1 << 7,       /* a report shows it without credentials and query */
    CONF_SHOW_PROGRAM = 1 << 8,   /* a report shows it without arguments */
};

struct conf_range {
    uint64_t min, max;
};

struct conf_keyword {
    const char *name;
    enum conf_section section;
    enum conf_storage storage;
    size_t offset; /* offset of the field in the section's struct */
    size_t size;
    enum conf_type type;
    unsigned flags;
    struct conf_range range;   /* limits of a number, a duration in ns, or a path's length */
    const char *preset;        /* the default, as it would be written; nullptr: zero, or computed */
    const char *required;      /* an example of the value, if the key must be set */
    const char *variable;      /* the environment variable that takes the same value */
    unsigned hash;             /* position in the hash of the section, from 1; 0: not hashed */
    enum conf_check_kind kind; /* the only kind of check that the key applies to */
};

extern const struct conf_section_syntax conf_sections[CONF_SECTION_COUNT];
/* The last row has a nullptr name. */
extern const struct conf_keyword conf_keywords[];

/* Returns the row of a key, which must exist. */
const struct conf_keyword *conf_keyword(enum conf_section section, const char *name);

/* Returns the field of `key` in `record`, which is the struct of the key's section. */
static inline const void *conf_field(const struct conf_keyword *key, const void *record)
{
    return (const char *)record + key->offset;
}
