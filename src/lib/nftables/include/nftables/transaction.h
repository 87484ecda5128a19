// SPDX-License-Identifier: MIT
/*
 * transaction: changes to one nftables table, which the kernel makes all at once or not at all.
 * libnftnl encodes them, and host/netlink.h sends them.
 */
#ifndef NFTABLES_TRANSACTION_H
#define NFTABLES_TRANSACTION_H

#include "conf/conf.h"
#include "host/netlink.h"

#include <libnftnl/rule.h>
#include <libnftnl/set.h>

/* The types of keys as nft shows them; several in one key take six bits each. */
#define TRANSACTION_TYPE_IPV4    7U
#define TRANSACTION_TYPE_IPV6    8U
#define TRANSACTION_TYPE_MAC     9U
#define TRANSACTION_TYPE_SERVICE 13U
#define TRANSACTION_TYPE_MARK    19U
#define TRANSACTION_TYPE_IFINDEX 20U

struct transaction {
    const char *table;
    uint8_t family; /* NFPROTO_NETDEV, unless the caller changes it before the first message */
    struct netlink_batch batch;
    struct nlmsghdr *message; /* being written, at the end of the batch */
    struct nftnl_rule *rule;  /* being written */
    uint32_t sets;            /* created so far */
};

/* What identifies a VIP in the name of a table, in a form that nft accepts. */
struct transaction_suffix {
    char text[CONF_ADDRESS_TEXT + 16];
};

/* Returns the VIP's first address, followed by its interface if another VIP has that address. */
struct transaction_suffix transaction_suffix_of(const struct conf *conf, unsigned vip);

/* Begins a transaction in a buffer of NETLINK_SEND_BYTES. `table` has to outlive it. */
struct transaction transaction_begin(char *buffer, const char *table);

/* Creates the table. It belongs to the netlink socket: `nft flush ruleset` leaves it alone, and it
 * goes when the process ends. Needs Linux 5.12. */
void transaction_add_table(struct transaction *work);
/* Creates a table that outlives the process. With `is_owned` it belongs to the socket until then,
 * which needs Linux 6.9: an older kernel refuses it with -EOPNOTSUPP. */
void transaction_add_lasting_table(struct transaction *work, bool is_owned);
/* Deletes the table, which is of `family` (NFPROTO_...). */
void transaction_delete_table(struct transaction *work, uint8_t family);
void transaction_delete_rules(struct transaction *work);

struct transaction_hook {
    uint32_t number; /* NF_NETDEV_..., or NF_BR_... */
    int32_t priority;
    const char *interface; /* for the family netdev, and else NULL */
};
/* `hook` NULL: packets come here from another chain only. */
void transaction_add_chain(struct transaction *work, const char *name,
                           const struct transaction_hook *hook);

/* Appends an empty rule to a chain, to be filled before the next call with this transaction. */
struct nftnl_rule *transaction_add_rule(struct transaction *work, const char *chain);

/* Returns a description of a set of the table, which one of the next three functions frees. */
struct nftnl_set *transaction_set(const struct transaction *work, const char *name);
void transaction_add_set(struct transaction *work, struct nftnl_set *set);
/* At most 60 kB of elements. */
void transaction_add_elements(struct transaction *work, struct nftnl_set *set);
void transaction_empty_set(struct transaction *work, struct nftnl_set *set);
/* Adds an element to the description. */
struct nftnl_set_elem *transaction_element(struct nftnl_set *set, const void *key, size_t length);

/* Creates the sets TRANSACTION_SET_... with the addresses of a VIP. */
#define TRANSACTION_SET_IPV4 "vip4"
#define TRANSACTION_SET_IPV6 "vip6"
void transaction_add_addresses(struct transaction *work, const struct conf *conf, unsigned vip);

/* Ends the transaction. 0, or the first error that the kernel found, as -errno. */
int transaction_commit(struct transaction *work, struct netlink *netfilter);
/* Lets the kernel check the transaction without applying it. */
int transaction_try(struct transaction *work, struct netlink *netfilter);

/* Returns a query of the type NFT_MSG_... about the family netdev, for netlink_query(). */
struct nl_msg *transaction_query(int type, int flags);
/* Looks up a table of the family netdev, without taking the lock of nftables. 0 or -errno. */
int transaction_find_table(struct netlink *netfilter, const char *table);
/* Looks up an address in the sets of transaction_add_addresses(). Returns 0 or -errno. */
int transaction_find_address(struct netlink *netfilter, const char *table,
                             const struct conf_address *address);

#endif
