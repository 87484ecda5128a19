// SPDX-License-Identifier: MIT
/* mac_leftovers: removes the guard tables of killed keepers (mac_rules.h), for --cleanup. */
#include "keeper/process.h"

#include "mac_rules.h"

#include "host/rtnetlink.h"
#include "nftables/expression.h"

#include <errno.h>
#include <linux/netfilter/nfnetlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

struct leftovers {
    struct netlink netfilter;
    struct netlink route;
    bool has_mark;                    /* see kernel_address_is_ours() */
    char guard[MAC_RULES_NAME_BYTES]; /* empty: none was found */
    _Alignas(struct nlmsghdr) char buffer[NETLINK_SEND_BYTES];
};

/* A running keeper has a link table beside each guard. */
static void note_table(void *arg, struct nlmsghdr *message)
{
    const size_t prefix = strlen(MAC_RULES_GUARD_PREFIX);
    struct leftovers *found = arg;
    struct nlattr *name = netlink_parse(message, sizeof(struct nfgenmsg)).of[NFTA_TABLE_NAME];
    char guard[MAC_RULES_NAME_BYTES];
    char link[MAC_RULES_NAME_BYTES];

    if (name == NULL || nla_strlcpy(guard, name, sizeof(guard)) >= sizeof(guard) ||
        strncmp(guard, MAC_RULES_GUARD_PREFIX, prefix) != 0)
        return;
    (void)snprintf(link, sizeof(link), "%s%s", MAC_RULES_PREFIX, guard + prefix);
    if (transaction_find_table(&found->netfilter, link) == -ENOENT)
        memcpy(found->guard, guard, sizeof(guard));
}

static void remove_if_guarded(void *arg, struct nlmsghdr *message)
{
    struct leftovers *found = arg;
    struct kernel_address address;

    if (!kernel_address_parse(message, &address) ||
        !kernel_address_is_ours(&address, found->has_mark) ||
        transaction_find_address(&found->netfilter, found->guard, &address.address) < 0)
        return;
    (void)netlink_command(&found->route, rtnetlink_address_request(&(struct rtnetlink_item){
                                             .verb = RTNETLINK_REMOVE,
                                             .address = &address.address,
                                             .prefix = address.address.prefix,
                                             .ifindex = address.ifindex}));
}

/* The addresses go first: without the guard, the host would answer for them. */
static int remove_guard(struct leftovers *found)
{
    struct transaction work = transaction_begin(found->buffer, found->guard);
    const int result = rtnetlink_dump_addresses(&found->route, AF_UNSPEC,
                                                NETLINK_VISITOR(remove_if_guarded, found));

    if (result < 0)
        return result;
    transaction_delete_table(&work, NFPROTO_NETDEV);
    return transaction_commit(&work, &found->netfilter);
}

/* A kernel without nftables has no guard. */
static bool find_guard(struct leftovers *found)
{
    found->guard[0] = '\0';
    (void)netlink_query(&found->netfilter, transaction_query(NFT_MSG_GETTABLE, NLM_F_DUMP),
                        NETLINK_VISITOR(note_table, found));
    return found->guard[0] != '\0';
}

int keeper_remove_guards(void)
{
    struct leftovers *found = calloc(1, sizeof(*found));
    struct utsname system;
    int result;

    if (found == NULL)
        return -ENOMEM;
    found->has_mark = uname(&system) < 0 || kernel_release_has_mark(system.release);
    result = netlink_open(&found->route, NETLINK_ROUTE);
    if (netlink_open(&found->netfilter, NETLINK_NETFILTER) == 0)
        while (result == 0 && find_guard(found))
            result = remove_guard(found);
    netlink_close(&found->netfilter);
    netlink_close(&found->route);
    free(found);
    return result;
}
