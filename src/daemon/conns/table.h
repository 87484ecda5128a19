// SPDX-License-Identifier: MIT
/*
 * table: the nftables table of one VIP, with the rules of rules.h. It belongs to this process:
 * `nft flush ruleset` leaves it alone, and it goes when the process ends. All functions return 0 or
 * -errno.
 */
#ifndef CONNECTIONS_TABLE_H
#define CONNECTIONS_TABLE_H

#include "place.h"
#include "rules.h"

#define TABLE_PREFIX   "vipgossip-"
#define TABLE_NAME_MAX (sizeof(TABLE_PREFIX) + sizeof(struct transaction_suffix))

struct table {
    char name[TABLE_NAME_MAX]; /* empty: there is no table */
};

/* True for the prefix, followed by an address. */
bool table_name_is_ours(const char *name);

/* Makes the table on that interface, with empty chains. */
int table_create(struct channels *kernel, struct vip_ref vip, const char *interface,
                 struct table *ret);
/* Replaces all rules at once. `work` of the rules need not be set. */
int table_write(struct channels *kernel, const struct table *table, const struct rules *rules);

struct table_set {
    enum rules_set set;
    const struct list_host *hosts; /* for RULES_KEPT, by the owner of a connection */
};

/* Adds connections to a set. */
int table_insert(struct channels *kernel, const struct table *table, const struct flows *flows,
                 struct table_set to);
int table_empty(struct channels *kernel, const struct table *table, enum rules_set set);
int table_remove_named(struct channels *kernel, uint8_t family, const char *name);

/* Has the kernel check a table with every kind of rule, and keep nothing. */
int table_try(struct channels *kernel, struct vip_ref vip);

#endif
