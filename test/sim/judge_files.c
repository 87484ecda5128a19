// SPDX-License-Identifier: MIT
/*
 * Adapts the judge to hosts with differing configurations: different intervals, and nodes that do
 * not know each other.
 */
#include "judge_private.h"

/* Returns true if the node's configuration has gained a node or a VIP. */
static bool follow_names(struct judge *judge, uint8_t node)
{
    const struct cluster_file *file = cluster_file_in_use(judge->cluster, node);
    struct judge_node *state = &judge->nodes[node];
    uint64_t nodes = 0;
    uint64_t vips = 0;
    for (uint8_t i = 0; i < file->node_count; i++) {
        nodes |= BIT(file->nodes[i]);
    }
    for (uint8_t i = 0; i < file->vip_count; i++) {
        vips |= BIT(file->vips[i]);
    }
    bool news = (nodes & ~state->nodes) != 0 || (vips & ~state->vips) != 0;
    state->nodes = nodes;
    state->vips = vips;
    return news;
}

/* Peers keep using a node's old interval until they hear the new one. */
void judge_follow_file(struct judge *judge, uint8_t node)
{
    uint64_t interval_ns = cluster_file_in_use(judge->cluster, node)->interval_ns;
    judge->interval_ns = longest(judge->interval_ns, interval_ns);
    judge->interval_least_ns = shortest(judge->interval_least_ns, interval_ns);
    if (follow_names(judge, node)) {
        judge->news_ns = now_of(judge);
    }
}

static bool sees_all_holders(const struct judge *judge, uint8_t node)
{
    for (uint8_t vip = 0; vip < cluster_vip_count(judge->cluster); vip++) {
        struct vip_view view;
        cluster_view_vip(judge->cluster, node, vip, &view);
        if (view.holder == NODE_NONE && cluster_names_vip(judge->cluster, node, vip) &&
            !cluster_is_pooled(judge->cluster, vip)) {
            return false;
        }
    }
    return true;
}

/* A removed node is forgotten, and an added one gets a new replay window [SPEC D5]. */
void judge_reloaded(struct judge *judge, const struct cluster_news *news)
{
    const uint8_t node = news->node;
    struct judge_node *state = &judge->nodes[node];
    for (uint8_t other = 0; other < cluster_node_count(judge->cluster); other++) {
        uint64_t incarnation = cluster_member_incarnation(judge->cluster, node, other);
        if (incarnation != state->known[other].incarnation ||
            !cluster_names_node(judge->cluster, node, other)) {
            memset(&state->known[other], 0, sizeof state->known[other]);
            state->known[other].questions = cluster_questions(judge->cluster, node, other);
            state->known[other].incarnation = incarnation;
            state->known[other].window_ns = now_of(judge);
        }
        state->known[other].seq = cluster_member_seq(judge->cluster, node, other);
    }
    for (uint8_t vip = 0; vip < cluster_vip_count(judge->cluster); vip++) {
        if (!cluster_names_vip(judge->cluster, node, vip)) {
            judge->vips[vip].successor[node] = NODE_NONE;
            state->drained_vips &= ~BIT(vip);
        }
    }
    const uint64_t former = state->nodes;
    judge_follow_file(judge, node);
    if (state->nodes != former) {
        state->nodes_changed_ns = now_of(judge);
    }
    if (news->of_members && sees_all_holders(judge, node)) {
        state->greeted |= state->nodes & ~former;
    }
    if (!news->is_routine) {
        state->reload_count++;
        judge_fault(judge);
    }
}
