// SPDX-License-Identifier: MIT
/*
 * transaction: atomic changes to one nftables table. libnftnl encodes them, and host/netlink.h
 * sends them.
 */
#pragma once

#include "conf/conf.h"
#include "host/netlink.h"

#include <libnftnl/rule.h>
#include <libnftnl/set.h>

/* nft's numbers for key types. A concatenation uses six bits per type. */
#define TRANSACTION_TYPE_IPV4    7U
#define TRANSACTION_TYPE_IPV6    8U
#define TRANSACTION_TYPE_MAC     9U
#define TRANSACTION_TYPE_SERVICE 13U
#define TRANSACTION_TYPE_MARK    19U
#define TRANSACTION_TYPE_IFINDEX 20U

/* Room for some ten thousand rules. Only the used pages take memory. */
#define TRANSACTION_LARGE_BYTES (8 * 1024 * 1024)

struct transaction {
    const char *table;
    uint8_t family; /* of the messages that follow; NFPROTO_NETDEV by default */
    struct netlink_batch batch;
    struct nlmsghdr *message; /* the unfinished message at the end of the batch */
    struct nftnl_rule *rule;  /* the unfinished rule, or nullptr */
    uint32_t sets;            /* number of sets created so far */
};

/* The part of a table name that identifies a VIP, in characters that nft accepts. */
struct transaction_suffix {
    char text[CONF_ADDRESS_TEXT + 16];
};

/* Returns the VIP's first address, followed by its interface if another VIP has that address. */
struct transaction_suffix transaction_suffix_of(const struct conf *conf, unsigned vip);

/* Begins a transaction in a buffer of NETLINK_SEND_BYTES. `table` has to outlive it. */
struct transaction transaction_begin(char *buffer, const char *table);

/* Begins a transaction in an allocated buffer, which transaction_commit_large() frees. Returns
 * false if out of memory. */
bool transaction_begin_large(struct transaction *ret, const char *table, uint8_t family);

/* Creates the table, owned by the netlink socket: `nft flush ruleset` skips it, and the kernel
 * deletes it when the process exits. Needs Linux 5.12. */
void transaction_add_table(struct transaction *work);
/* Creates a table that outlives the process. With `is_owned`, only this socket can change it while
 * the process runs; kernels before 6.9 refuse that with -EOPNOTSUPP. */
void transaction_add_persistent_table(struct transaction *work, bool is_owned);
/* Creates a table without an owner, unless it exists. */
void transaction_ensure_table(struct transaction *work);
/* Deletes the table in the given NFPROTO_* family. */
void transaction_delete_table(struct transaction *work, uint8_t family);
void transaction_delete_rules(struct transaction *work);

struct transaction_hook {
    uint32_t number; /* NF_NETDEV_..., NF_INET_... or NF_BR_... */
    int32_t priority;
    const char *interface; /* only for the netdev family; otherwise nullptr */
};
/* Adds a base chain, or a regular chain if `hook` is nullptr. */
void transaction_add_chain(struct transaction *work, const char *name,
                           const struct transaction_hook *hook);
void transaction_add_nat_chain(struct transaction *work, const char *name,
                               const struct transaction_hook *hook);

/* Appends an empty rule to a chain. Fill it in before the next call on this transaction. */
struct nftnl_rule *transaction_add_rule(struct transaction *work, const char *chain);

/* Allocates a set object. Pass it to one of the next three functions, which free it. */
struct nftnl_set *transaction_new_set(const struct transaction *work, const char *name);
void transaction_add_set(struct transaction *work, struct nftnl_set *set);
/* Adds the set object's elements, at most 60 kB of them, to the kernel's set. */
void transaction_add_elements(struct transaction *work, struct nftnl_set *set);
void transaction_empty_set(struct transaction *work, struct nftnl_set *set);
/* Adds an element to a set object. */
struct nftnl_set_elem *transaction_element(struct nftnl_set *set, const void *key, size_t length);

/* Creates the sets TRANSACTION_SET_... with the addresses of a VIP. */
#define TRANSACTION_SET_IPV4 "vip4"
#define TRANSACTION_SET_IPV6 "vip6"
void transaction_add_addresses(struct transaction *work, const struct conf *conf, unsigned vip);

/* Commits the transaction. Returns 0, or the kernel's first error as -errno. */
[[nodiscard]] int transaction_commit(struct transaction *work, struct netlink *netfilter);
[[nodiscard]] int transaction_commit_large(struct transaction *work, struct netlink *netfilter);
/* Lets the kernel check the transaction without applying it. */
[[nodiscard]] int transaction_try(struct transaction *work, struct netlink *netfilter);
/* Deletes a table in a transaction of its own. Returns 0 or -errno. */
[[nodiscard]] int transaction_drop_table(struct netlink *netfilter, char *buffer, uint8_t family,
                                         const char *table);

/* Builds an NFT_MSG_* query for an NFPROTO_* family, to be sent with netlink_query(). */
struct nl_msg *transaction_query(uint8_t family, int type, int flags);
/* Looks up a netdev table without taking the nftables lock. Returns 0 or -errno. */
[[nodiscard]] int transaction_find_table(struct netlink *netfilter, const char *table);
/* Looks up an address in the sets of transaction_add_addresses(). Returns 0 or -errno. */
[[nodiscard]] int transaction_find_address(struct netlink *netfilter, const char *table,
                                           const struct conf_address *address);
