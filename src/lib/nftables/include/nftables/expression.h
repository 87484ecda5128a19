// SPDX-License-Identifier: MIT
/*
 * expression: the parts of an nftables rule. Each function appends to the rule, and works on the
 * first register unless it names another. A comparison or lookup that fails ends the rule.
 */
#ifndef NFTABLES_EXPRESSION_H
#define NFTABLES_EXPRESSION_H

#include <arpa/inet.h> /* these two come first: the others do not compile without them */
#include <stdio.h>

#include <libnftnl/expr.h>
#include <libnftnl/rule.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>

/* Bytes of a header. */
struct field {
    uint32_t base; /* NFT_PAYLOAD_... */
    uint32_t at;
    uint32_t bytes;
};

#define FIELD_MAC_DESTINATION      ((struct field){NFT_PAYLOAD_LL_HEADER, 0, 6})
#define FIELD_MAC_SOURCE           ((struct field){NFT_PAYLOAD_LL_HEADER, 6, 6})
#define FIELD_NETWORK(at, bytes)   ((struct field){NFT_PAYLOAD_NETWORK_HEADER, at, bytes})
#define FIELD_TRANSPORT(at, bytes) ((struct field){NFT_PAYLOAD_TRANSPORT_HEADER, at, bytes})

/* Appends the expression of that name, whose attributes the caller sets. */
struct nftnl_expr *expression_add(struct nftnl_rule *rule, const char *name);

void expression_load(struct nftnl_rule *rule, struct field field, uint32_t to);
void expression_load_meta(struct nftnl_rule *rule, uint32_t key);
void expression_load_value(struct nftnl_rule *rule, const void *value, uint32_t bytes);
struct nftnl_expr *expression_store(struct nftnl_rule *rule, struct field field);

/* Clears the bits of a register that `mask` does not have, in its first four bytes. */
void expression_mask(struct nftnl_rule *rule, uint32_t of, uint32_t mask);

/* `operation`: NFT_CMP_... */
void expression_compare(struct nftnl_rule *rule, uint32_t operation, const void *value,
                        uint32_t bytes);
struct nftnl_expr *expression_look_up(struct nftnl_rule *rule, const char *set);
/* `operation`: NFT_DYNSET_OP_... */
struct nftnl_expr *expression_insert(struct nftnl_rule *rule, uint32_t operation, const char *set);
/* `chain` is for NFT_GOTO, and else NULL. */
void expression_decide(struct nftnl_rule *rule, int verdict, const char *chain);

/* Loads and compares. */
void expression_match(struct nftnl_rule *rule, struct field field, uint32_t operation,
                      const void *value);
void expression_match_ethertype(struct nftnl_rule *rule, uint16_t ethertype);
void expression_match_protocol(struct nftnl_rule *rule, uint8_t protocol);
/* Writes a constant into the packet. */
struct nftnl_expr *expression_set(struct nftnl_rule *rule, struct field field, const void *value);

#endif
