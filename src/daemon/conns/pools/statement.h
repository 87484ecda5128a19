// SPDX-License-Identifier: MIT
/* statement: the parts of the rules in port_rules.c and egress_rules.c. Each function appends to
 * the rule, and an `operation` is one of NFT_CMP_*. */
#pragma once

#include "conf/conf.h"
#include "nftables/expression.h"

#include <linux/netfilter/nf_conntrack_tuple_common.h>

#define HOOK(number, priority) (&(struct transaction_hook){number, priority, nullptr})

/* Where a rule takes an address from. */
enum side {
    SIDE_SOURCE,
    SIDE_DESTINATION,
    SIDE_ORIGINAL, /* the destination before NAT */
    SIDE_ORIGINAL_SOURCE,
};

/* A tag tells later tables about a packet. It is the packet's priority, which means nothing on the
 * way to or from a container, or to a socket. Other programs use all bits of the packet mark. */
enum tag {
    TAG_NONE = 0,
    TAG_APPROVED = 0x71127112, /* by the mapping */
    TAG_SENDER = 0x71127113,   /* from a replica that connects out from its pool address */
};

struct range {
    struct conf_address first; /* family 0: the range is empty */
    struct conf_address last;
};

/* `direction` is one of IP_CT_DIR_*. */
void statement_match_direction(struct nftnl_rule *rule, uint8_t direction);
/* Matches the client's packets of a connection with DNAT. */
void statement_match_translated(struct nftnl_rule *rule);

void statement_match_address(struct nftnl_rule *rule, enum side side,
                             const struct conf_address *address);
void statement_match_range(struct nftnl_rule *rule, enum side side, const struct range *range);
/* Compares an address in a rule that has already matched the family. */
void statement_compare_address(struct nftnl_rule *rule, enum side side, uint32_t operation,
                               const struct conf_address *address);
/* Matches the protocol and the destination port. */
void statement_match_port(struct nftnl_rule *rule, uint16_t protocol, uint16_t port);
/* Matches the destination port before NAT. Call statement_match_port() first, or nft cannot read
 * the rule back from a saved ruleset. */
void statement_match_original_port(struct nftnl_rule *rule, uint16_t port);
/* Compares the name or kind of an interface, given by NFT_META_*. `name` is padded with NULs. */
void statement_match_interface(struct nftnl_rule *rule, uint32_t key, uint32_t operation,
                               const char name[static 16]);
/* Matches a packet whose destination is routed to this interface. `name` is padded with NULs. */
void statement_match_route(struct nftnl_rule *rule, const char name[static 16]);

/* Chooses the conntrack zone of a client's packet. Replies remain in the default zone. */
void statement_set_original_zone(struct nftnl_rule *rule, uint16_t zone);

void statement_set_tag(struct nftnl_rule *rule, enum tag tag);
void statement_match_tag(struct nftnl_rule *rule, uint32_t operation, enum tag tag);

/* A label is a bit of the connection's conntrack entry, from 0 to 127. */
void statement_add_label(struct nftnl_rule *rule, unsigned label);
void statement_match_label(struct nftnl_rule *rule, unsigned label);

/* Matches every packet from `delay_s` seconds after this call, by the wall clock. */
void statement_match_after(struct nftnl_rule *rule, uint32_t delay_s);
/* Matches a TCP segment, drops it and replies with a reset. */
void statement_reset(struct nftnl_rule *rule);

/* Matches the first of every `count` packets. */
void statement_match_every_nth(struct nftnl_rule *rule, uint32_t count);
/* Changes the destination. If `address` is nullptr, it becomes that of the incoming interface. */
void statement_translate(struct nftnl_rule *rule, const struct conf_address *address,
                         uint16_t port);
/* Changes the connection's source. With `keeps_port`, the port stays if it is free. */
void statement_translate_source(struct nftnl_rule *rule, const struct conf_address *address,
                                bool keeps_port);
/* Writes the source of this packet only. The checksums stay, so the rules must undo the change. */
void statement_overwrite_source(struct nftnl_rule *rule, const struct conf_address *address);
