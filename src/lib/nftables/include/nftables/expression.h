// SPDX-License-Identifier: MIT
/*
 * expression: builds nftables rules. Each function appends to the rule and uses register 1, unless
 * it takes a register argument. A failed comparison or lookup ends the rule.
 */
#pragma once

#include <arpa/inet.h> /* the headers below need these two first */
#include <stdio.h>

#include <libnftnl/expr.h>
#include <libnftnl/rule.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>

/* A field of a packet header. */
struct field {
    uint32_t base; /* NFT_PAYLOAD_... */
    uint32_t at;
    uint32_t bytes;
};

#define FIELD_MAC_DESTINATION      ((struct field){NFT_PAYLOAD_LL_HEADER, 0, 6})
#define FIELD_MAC_SOURCE           ((struct field){NFT_PAYLOAD_LL_HEADER, 6, 6})
#define FIELD_NETWORK(at, bytes)   ((struct field){NFT_PAYLOAD_NETWORK_HEADER, at, bytes})
#define FIELD_TRANSPORT(at, bytes) ((struct field){NFT_PAYLOAD_TRANSPORT_HEADER, at, bytes})

/* Appends an expression of the named type. The caller sets its attributes. */
struct nftnl_expr *expression_add(struct nftnl_rule *rule, const char *name);

void expression_load(struct nftnl_rule *rule, struct field field, uint32_t to);
void expression_load_meta(struct nftnl_rule *rule, uint32_t key);
void expression_load_value(struct nftnl_rule *rule, const void *value, uint32_t bytes);
struct nftnl_expr *expression_store(struct nftnl_rule *rule, struct field field);

/* ANDs the first four bytes of register `of` with `mask`. */
void expression_mask(struct nftnl_rule *rule, uint32_t of, uint32_t mask);
/* Does the same for up to NFT_REG_SIZE bytes. */
void expression_mask_bytes(struct nftnl_rule *rule, uint32_t of, const void *mask, uint32_t bytes);

/* Converts a number in the register to network byte order, as comparisons are bytewise. */
void expression_to_network_order(struct nftnl_rule *rule, uint32_t bytes);

/* Compares the register with `value`, using an NFT_CMP_* operation. */
void expression_compare(struct nftnl_rule *rule, uint32_t operation, const void *value,
                        uint32_t bytes);
struct nftnl_expr *expression_look_up(struct nftnl_rule *rule, const char *set);
/* Makes the rule update a set for each matching packet, using an NFT_DYNSET_OP_* operation. */
struct nftnl_expr *expression_insert(struct nftnl_rule *rule, uint32_t operation, const char *set);
/* Appends a verdict. `chain` is the target of NFT_GOTO, otherwise nullptr. */
void expression_verdict(struct nftnl_rule *rule, int verdict, const char *chain);

/* Loads a field and compares it with `value`. */
void expression_match(struct nftnl_rule *rule, struct field field, uint32_t operation,
                      const void *value);
void expression_match_ethertype(struct nftnl_rule *rule, uint16_t ethertype);
void expression_match_protocol(struct nftnl_rule *rule, uint8_t protocol);
/* Matches TCP segments with (flags & mask) == set. */
void expression_match_tcp_flags(struct nftnl_rule *rule, uint8_t mask, uint8_t set);
/* Tests with NFT_CMP_EQ or NFT_CMP_NEQ whether an address is this host's. `flags` selects it, with
 * NFTA_FIB_F_SADDR or NFTA_FIB_F_DADDR. With NFTA_FIB_F_IIF, only the incoming interface counts. */
void expression_match_local(struct nftnl_rule *rule, uint32_t operation, uint32_t flags);
/* Writes a constant into the packet. */
struct nftnl_expr *expression_set(struct nftnl_rule *rule, struct field field, const void *value);
