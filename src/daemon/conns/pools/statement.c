// SPDX-License-Identifier: MIT
#include "pools/statement.h"

#include "common/span.h"

#include <endian.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_nat.h>
#include <time.h>

#define LABEL_WORDS 4

static void load_conntrack(struct nftnl_rule *rule, uint32_t key)
{
    struct nftnl_expr *one = expression_add(rule, "ct");

    nftnl_expr_set_u32(one, NFTNL_EXPR_CT_KEY, key);
    nftnl_expr_set_u32(one, NFTNL_EXPR_CT_DREG, NFT_REG_1);
    if (key != NFT_CT_STATUS && key != NFT_CT_DIRECTION && key != NFT_CT_LABELS)
        nftnl_expr_set_u8(one, NFTNL_EXPR_CT_DIR, IP_CT_DIR_ORIGINAL);
}

void statement_match_direction(struct nftnl_rule *rule, uint8_t direction)
{
    load_conntrack(rule, NFT_CT_DIRECTION);
    expression_compare(rule, NFT_CMP_EQ, &direction, sizeof(direction));
}

void statement_match_translated(struct nftnl_rule *rule)
{
    const uint32_t zero = 0;

    load_conntrack(rule, NFT_CT_STATUS);
    expression_mask(rule, NFT_REG_1, IPS_DST_NAT);
    expression_compare(rule, NFT_CMP_NEQ, &zero, sizeof(zero));
    statement_match_direction(rule, IP_CT_DIR_ORIGINAL);
}

static uint8_t nfproto_of(const struct conf_address *address)
{
    return address->family == AF_INET ? NFPROTO_IPV4 : NFPROTO_IPV6;
}

static struct field field_of(enum side side, const struct conf_address *address)
{
    if (address->family == AF_INET)
        return FIELD_NETWORK(side == SIDE_SOURCE ? 12 : 16, 4);
    return FIELD_NETWORK(side == SIDE_SOURCE ? 8 : 24, 16);
}

static void match_family(struct nftnl_rule *rule, const struct conf_address *address)
{
    const uint8_t family = nfproto_of(address);

    expression_load_meta(rule, NFT_META_NFPROTO);
    expression_compare(rule, NFT_CMP_EQ, &family, sizeof(family));
}

void statement_compare_address(struct nftnl_rule *rule, enum side side, uint32_t operation,
                               const struct conf_address *address)
{
    if (side == SIDE_ORIGINAL)
        load_conntrack(rule, address->family == AF_INET ? NFT_CT_DST_IP : NFT_CT_DST_IP6);
    else if (side == SIDE_ORIGINAL_SOURCE)
        load_conntrack(rule, address->family == AF_INET ? NFT_CT_SRC_IP : NFT_CT_SRC_IP6);
    else
        expression_load(rule, field_of(side, address), NFT_REG_1);
    expression_compare(rule, operation, address->bytes, conf_family_bytes(address->family));
}

void statement_match_address(struct nftnl_rule *rule, enum side side,
                             const struct conf_address *address)
{
    match_family(rule, address);
    statement_compare_address(rule, side, NFT_CMP_EQ, address);
}

void statement_match_range(struct nftnl_rule *rule, enum side side, const struct range *range)
{
    match_family(rule, &range->first);
    /* Some versions of nft cannot read back a range of one address. */
    if (conf_address_equal(&range->first, &range->last)) {
        statement_compare_address(rule, side, NFT_CMP_EQ, &range->first);
        return;
    }
    statement_compare_address(rule, side, NFT_CMP_GTE, &range->first);
    statement_compare_address(rule, side, NFT_CMP_LTE, &range->last);
}

void statement_match_port(struct nftnl_rule *rule, uint16_t protocol, uint16_t port)
{
    const uint16_t value = htons(port);

    expression_match_protocol(rule, (uint8_t)protocol);
    expression_match(rule, FIELD_TRANSPORT(2, 2), NFT_CMP_EQ, &value);
}

void statement_match_original_port(struct nftnl_rule *rule, uint16_t port)
{
    const uint16_t value = htons(port);

    load_conntrack(rule, NFT_CT_PROTO_DST);
    expression_compare(rule, NFT_CMP_EQ, &value, sizeof(value));
}

void statement_match_interface(struct nftnl_rule *rule, uint32_t key, uint32_t operation,
                               const char name[static 16])
{
    expression_load_meta(rule, key);
    expression_compare(rule, operation, name, 16);
}

void statement_match_route(struct nftnl_rule *rule, const char name[static 16])
{
    struct nftnl_expr *one = expression_add(rule, "fib");

    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_DREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_RESULT, NFT_FIB_RESULT_OIFNAME);
    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_FLAGS, NFTA_FIB_F_DADDR);
    expression_compare(rule, NFT_CMP_EQ, name, 16);
}

void statement_set_original_zone(struct nftnl_rule *rule, uint16_t zone)
{
    expression_load_value(rule, &zone, sizeof(zone));
    struct nftnl_expr *one = expression_add(rule, "ct");
    nftnl_expr_set_u32(one, NFTNL_EXPR_CT_KEY, NFT_CT_ZONE);
    nftnl_expr_set_u8(one, NFTNL_EXPR_CT_DIR, IP_CT_DIR_ORIGINAL);
    nftnl_expr_set_u32(one, NFTNL_EXPR_CT_SREG, NFT_REG_1);
}

void statement_match_tag(struct nftnl_rule *rule, uint32_t operation, enum tag tag)
{
    const uint32_t value = tag;

    expression_load_meta(rule, NFT_META_PRIORITY);
    expression_compare(rule, operation, &value, sizeof(value));
}

void statement_set_tag(struct nftnl_rule *rule, enum tag tag)
{
    const uint32_t value = tag;

    expression_load_value(rule, &value, sizeof(value));
    struct nftnl_expr *one = expression_add(rule, "meta");
    nftnl_expr_set_u32(one, NFTNL_EXPR_META_KEY, NFT_META_PRIORITY);
    nftnl_expr_set_u32(one, NFTNL_EXPR_META_SREG, NFT_REG_1);
}

void statement_add_label(struct nftnl_rule *rule, unsigned label)
{
    uint32_t labels[LABEL_WORDS] = {};

    labels[label / 32] = UINT32_C(1) << label % 32;
    expression_load_value(rule, labels, sizeof(labels));
    struct nftnl_expr *one = expression_add(rule, "ct");
    nftnl_expr_set_u32(one, NFTNL_EXPR_CT_KEY, NFT_CT_LABELS);
    nftnl_expr_set_u32(one, NFTNL_EXPR_CT_SREG, NFT_REG_1);
}

void statement_match_label(struct nftnl_rule *rule, unsigned label)
{
    const uint32_t none[LABEL_WORDS] = {};
    uint32_t mask[LABEL_WORDS] = {};

    mask[label / 32] = UINT32_C(1) << label % 32;
    load_conntrack(rule, NFT_CT_LABELS);
    expression_mask_bytes(rule, NFT_REG_1, mask, sizeof(mask));
    expression_compare(rule, NFT_CMP_NEQ, none, sizeof(none));
}

void statement_match_after(struct nftnl_rule *rule, uint32_t delay_s)
{
    const uint64_t end_ns = htobe64(((uint64_t)time(nullptr) + delay_s) * NS_PER_S);

    expression_load_meta(rule, NFT_META_TIME_NS);
    expression_to_network_order(rule, sizeof(end_ns));
    expression_compare(rule, NFT_CMP_GT, &end_ns, sizeof(end_ns));
}

void statement_reset(struct nftnl_rule *rule)
{
    expression_match_protocol(rule, IPPROTO_TCP);
    nftnl_expr_set_u32(expression_add(rule, "reject"), NFTNL_EXPR_REJECT_TYPE, NFT_REJECT_TCP_RST);
}

void statement_match_every_nth(struct nftnl_rule *rule, uint32_t count)
{
    const uint32_t zero = 0;
    struct nftnl_expr *one = expression_add(rule, "numgen");

    nftnl_expr_set_u32(one, NFTNL_EXPR_NG_DREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_NG_TYPE, NFT_NG_INCREMENTAL);
    nftnl_expr_set_u32(one, NFTNL_EXPR_NG_MODULUS, count);
    expression_compare(rule, NFT_CMP_EQ, &zero, sizeof(zero));
}

static struct nftnl_expr *add_nat(struct nftnl_rule *rule, uint32_t type,
                                  const struct conf_address *address)
{
    expression_load_value(rule, address->bytes, conf_family_bytes(address->family));
    struct nftnl_expr *one = expression_add(rule, "nat");
    nftnl_expr_set_u32(one, NFTNL_EXPR_NAT_TYPE, type);
    nftnl_expr_set_u32(one, NFTNL_EXPR_NAT_FAMILY, nfproto_of(address));
    nftnl_expr_set_u32(one, NFTNL_EXPR_NAT_REG_ADDR_MIN, NFT_REG_1);
    return one;
}

void statement_translate(struct nftnl_rule *rule, const struct conf_address *address, uint16_t port)
{
    const uint16_t value = htons(port);
    struct nftnl_expr *one = expression_add(rule, "immediate");

    nftnl_expr_set_u32(one, NFTNL_EXPR_IMM_DREG, NFT_REG_2);
    nftnl_expr_set(one, NFTNL_EXPR_IMM_DATA, &value, sizeof(value));
    if (address == nullptr) {
        nftnl_expr_set_u32(expression_add(rule, "redir"), NFTNL_EXPR_REDIR_REG_PROTO_MIN,
                           NFT_REG_2);
        return;
    }
    one = add_nat(rule, NFT_NAT_DNAT, address);
    nftnl_expr_set_u32(one, NFTNL_EXPR_NAT_REG_PROTO_MIN, NFT_REG_2);
}

void statement_translate_source(struct nftnl_rule *rule, const struct conf_address *address,
                                bool keeps_port)
{
    struct nftnl_expr *one = add_nat(rule, NFT_NAT_SNAT, address);

    if (!keeps_port)
        nftnl_expr_set_u32(one, NFTNL_EXPR_NAT_FLAGS, NF_NAT_RANGE_PROTO_RANDOM_FULLY);
}

void statement_overwrite_source(struct nftnl_rule *rule, const struct conf_address *address)
{
    (void)expression_set(rule, field_of(SIDE_SOURCE, address), address->bytes);
}
