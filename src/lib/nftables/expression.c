// SPDX-License-Identifier: MIT
#include "nftables/expression.h"

#include <linux/rtnetlink.h>

#define TCP_FLAGS_AT 13

struct nftnl_expr *expression_add(struct nftnl_rule *rule, const char *name)
{
    struct nftnl_expr *expression = nftnl_expr_alloc(name);

    nftnl_rule_add_expr(rule, expression);
    return expression;
}

static struct nftnl_expr *add_payload(struct nftnl_rule *rule, struct field field)
{
    struct nftnl_expr *one = expression_add(rule, "payload");

    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_BASE, field.base);
    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_OFFSET, field.at);
    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_LEN, field.bytes);
    return one;
}

void expression_load(struct nftnl_rule *rule, struct field field, uint32_t to)
{
    nftnl_expr_set_u32(add_payload(rule, field), NFTNL_EXPR_PAYLOAD_DREG, to);
}

void expression_load_meta(struct nftnl_rule *rule, uint32_t key)
{
    struct nftnl_expr *one = expression_add(rule, "meta");

    nftnl_expr_set_u32(one, NFTNL_EXPR_META_KEY, key);
    nftnl_expr_set_u32(one, NFTNL_EXPR_META_DREG, NFT_REG_1);
}

void expression_load_value(struct nftnl_rule *rule, const void *value, uint32_t bytes)
{
    struct nftnl_expr *one = expression_add(rule, "immediate");

    nftnl_expr_set_u32(one, NFTNL_EXPR_IMM_DREG, NFT_REG_1);
    nftnl_expr_set(one, NFTNL_EXPR_IMM_DATA, value, bytes);
}

struct nftnl_expr *expression_store(struct nftnl_rule *rule, struct field field)
{
    struct nftnl_expr *one = add_payload(rule, field);

    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_SREG, NFT_REG_1);
    return one;
}

void expression_mask_bytes(struct nftnl_rule *rule, uint32_t of, const void *mask, uint32_t bytes)
{
    const uint8_t zero[NFT_REG_SIZE] = {};
    struct nftnl_expr *one = expression_add(rule, "bitwise");

    nftnl_expr_set_u32(one, NFTNL_EXPR_BITWISE_SREG, of);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BITWISE_DREG, of);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BITWISE_LEN, bytes);
    nftnl_expr_set(one, NFTNL_EXPR_BITWISE_MASK, mask, bytes);
    nftnl_expr_set(one, NFTNL_EXPR_BITWISE_XOR, zero, bytes);
}

void expression_mask(struct nftnl_rule *rule, uint32_t of, uint32_t mask)
{
    expression_mask_bytes(rule, of, &mask, sizeof(mask));
}

void expression_to_network_order(struct nftnl_rule *rule, uint32_t bytes)
{
    struct nftnl_expr *one = expression_add(rule, "byteorder");

    nftnl_expr_set_u32(one, NFTNL_EXPR_BYTEORDER_SREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BYTEORDER_DREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BYTEORDER_OP, NFT_BYTEORDER_HTON);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BYTEORDER_LEN, bytes);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BYTEORDER_SIZE, bytes);
}

void expression_compare(struct nftnl_rule *rule, uint32_t operation, const void *value,
                        uint32_t bytes)
{
    struct nftnl_expr *one = expression_add(rule, "cmp");

    nftnl_expr_set_u32(one, NFTNL_EXPR_CMP_SREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_CMP_OP, operation);
    nftnl_expr_set(one, NFTNL_EXPR_CMP_DATA, value, bytes);
}

struct nftnl_expr *expression_look_up(struct nftnl_rule *rule, const char *set)
{
    struct nftnl_expr *one = expression_add(rule, "lookup");

    nftnl_expr_set_u32(one, NFTNL_EXPR_LOOKUP_SREG, NFT_REG_1);
    nftnl_expr_set_str(one, NFTNL_EXPR_LOOKUP_SET, set);
    return one;
}

struct nftnl_expr *expression_insert(struct nftnl_rule *rule, uint32_t operation, const char *set)
{
    struct nftnl_expr *one = expression_add(rule, "dynset");

    nftnl_expr_set_u32(one, NFTNL_EXPR_DYNSET_SREG_KEY, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_DYNSET_OP, operation);
    nftnl_expr_set_str(one, NFTNL_EXPR_DYNSET_SET_NAME, set);
    return one;
}

void expression_verdict(struct nftnl_rule *rule, int verdict, const char *chain)
{
    struct nftnl_expr *one = expression_add(rule, "immediate");

    nftnl_expr_set_u32(one, NFTNL_EXPR_IMM_DREG, NFT_REG_VERDICT);
    nftnl_expr_set_u32(one, NFTNL_EXPR_IMM_VERDICT, (uint32_t)verdict);
    if (chain != nullptr)
        nftnl_expr_set_str(one, NFTNL_EXPR_IMM_CHAIN, chain);
}

void expression_match(struct nftnl_rule *rule, struct field field, uint32_t operation,
                      const void *value)
{
    expression_load(rule, field, NFT_REG_1);
    expression_compare(rule, operation, value, field.bytes);
}

void expression_match_ethertype(struct nftnl_rule *rule, uint16_t ethertype)
{
    const uint16_t value = htons(ethertype);

    expression_load_meta(rule, NFT_META_PROTOCOL);
    expression_compare(rule, NFT_CMP_EQ, &value, sizeof(value));
}

void expression_match_protocol(struct nftnl_rule *rule, uint8_t protocol)
{
    expression_load_meta(rule, NFT_META_L4PROTO);
    expression_compare(rule, NFT_CMP_EQ, &protocol, sizeof(protocol));
}

void expression_match_tcp_flags(struct nftnl_rule *rule, uint8_t mask, uint8_t set)
{
    expression_match_protocol(rule, IPPROTO_TCP);
    expression_load(rule, FIELD_TRANSPORT(TCP_FLAGS_AT, 1), NFT_REG_1);
    expression_mask_bytes(rule, NFT_REG_1, &mask, sizeof(mask));
    expression_compare(rule, NFT_CMP_EQ, &set, sizeof(set));
}

void expression_match_local(struct nftnl_rule *rule, uint32_t operation, uint32_t flags)
{
    const uint32_t local = RTN_LOCAL;
    struct nftnl_expr *one = expression_add(rule, "fib");

    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_DREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_RESULT, NFT_FIB_RESULT_ADDRTYPE);
    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_FLAGS, flags);
    expression_compare(rule, operation, &local, sizeof(local));
}

struct nftnl_expr *expression_set(struct nftnl_rule *rule, struct field field, const void *value)
{
    expression_load_value(rule, value, field.bytes);
    return expression_store(rule, field);
}
