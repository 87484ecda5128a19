// SPDX-License-Identifier: MIT
#include "progress.h"

#include "conf/routed.h"
#include "shared/invocation.h"
#include "status/peer.h"
#include "status/pool.h"

bool progress_is_ready(const struct snapshot *facts)
{
    EACH_CHECK (check, facts)
        if (check->ok == TRUTH_UNKNOWN)
            return false;
    return !facts->starting && facts->waits_for == nullptr;
}

bool progress_keepalived_holds_here(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    EACH_VIP (one, facts)
        if ((vip == nullptr || one == vip) && snapshot_has(&one->taken_on, facts->node))
            return true;
    return false;
}

/* Returns true if a host that does not run vipgossipd yet answers for the VIP. With a virtual MAC
 * address this shows as a fault without a kernel error, rather than as a conflict. */
static bool is_held_outside(const struct snapshot_vip *vip)
{
    return vip->taken_on.count == 0 && vip->holder == nullptr &&
           (vip->conflict.is_known || vip->answered_by != nullptr ||
            (vip->state == VIP_IS_FAULT && vip->error == nullptr));
}

bool progress_keepalived_holds(const struct snapshot *facts)
{
    EACH_VIP (vip, facts)
        if (vip->taken_on.count > 0 || is_held_outside(vip))
            return true;
    return false;
}

bool progress_has_holders(const struct snapshot *facts)
{
    EACH_VIP (vip, facts)
        if (vip->holder == nullptr && !pool_lacks_container(vip))
            return false;
    return true;
}

static bool may_be_routed_elsewhere(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    return conf_is_routed(snapshot_text_or(vip->interface, "")) && vip->taken_on.count == 0 &&
           vip->holder == nullptr && snapshot_has(&snapshot_self(facts)->drained_vips, vip->name);
}

bool progress_awaits_routed(const struct snapshot *facts)
{
    EACH_VIP (vip, facts)
        if (may_be_routed_elsewhere(facts, vip))
            return true;
    return false;
}

static bool has_undrained_node(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    EACH_NODE (node, facts)
        if (node->state == NODE_IS_ALIVE && !snapshot_has(&node->drained_vips, vip->name))
            return true;
    return false;
}

bool progress_has_masters(const struct snapshot *facts)
{
    EACH_VIP (vip, facts)
        if (may_be_routed_elsewhere(facts, vip) && !has_undrained_node(facts, vip))
            return false;
    return true;
}

bool progress_has_peer(const struct snapshot *facts)
{
    EACH_NODE (node, facts)
        if (!node->self && node->state == NODE_IS_ALIVE)
            return true;
    return false;
}

bool progress_has_released(const struct snapshot *before, const struct snapshot *now)
{
    EACH_VIP (vip, now) {
        const struct snapshot_vip *former = snapshot_vip(before, vip->name);

        if (may_be_routed_elsewhere(before, former) && vip->holder != nullptr)
            return true;
        EACH_NODE (node, now)
            if (node->state == NODE_IS_ALIVE && snapshot_has(&former->taken_on, node->name) &&
                !snapshot_has(&vip->taken_on, node->name))
                return true;
    }
    return false;
}

bool progress_has_vanished_here(const struct snapshot *before, const struct snapshot *now,
                                const char *name)
{
    const struct snapshot_vip *vip = snapshot_vip(now, name);

    return progress_keepalived_holds_here(before, snapshot_vip(before, name)) &&
           !progress_keepalived_holds_here(now, vip) && vip->holder == nullptr;
}

enum progress_loss progress_find_loss(const struct snapshot *before, const struct snapshot *now)
{
    enum progress_loss ret = LOSS_NONE;

    EACH_VIP (vip, now) {
        const struct snapshot_vip *former = snapshot_vip(before, vip->name);

        EACH_NODE (node, now) {
            if (!snapshot_has(&former->taken_on, node->name) ||
                snapshot_has(&vip->taken_on, node->name))
                continue;
            if (!peer_is_live(node))
                return LOSS_OF_HOST;
            if (peer_is_unhealthy(node, vip->name))
                ret = LOSS_OF_SERVICE;
        }
    }
    return ret;
}

static bool nodes_allow_finish(const struct snapshot *facts, FILE *err)
{
    EACH_NODE (node, facts) {
        if (node->state == NODE_IS_UNKNOWN)
            return CLI_FAIL(false, err,
                            "%s has not joined.\nRun 'vipgossip migrate prepare' there.",
                            node->name);
        if (node->state == NODE_IS_ALIVE && node->config == CONFIG_IS_DIFFERENT)
            return CLI_FAIL(false, err,
                            "%s has different VIPs or a different preempt setting.\n"
                            "Make the vip sections agree, and run 'vipgossip reload'.",
                            node->name);
    }
    if (progress_has_peer(facts))
        return true;
    return CLI_FAIL(false, err,
                    "no other node has joined.\nRun 'vipgossip migrate prepare' on every host, or "
                    "'vipgossip doctor' if you have.");
}

/* Returns a failed check of the VIP, or nullptr. keepalived is master here, so its own script
 * passes, and a failure means that the check was converted incorrectly. */
static const struct snapshot_check *failed_check(const struct snapshot *facts,
                                                 const struct snapshot_vip *vip)
{
    EACH_CHECK (check, facts)
        if (check->ok == TRUTH_NO && check->weight == 0 &&
            (check->vips.count == 0 || snapshot_has(&check->vips, vip->name)))
            return check;
    return nullptr;
}

bool progress_allows_finish(const struct snapshot *facts, FILE *err)
{
    EACH_VIP (vip, facts) {
        const struct snapshot_check *check =
            progress_keepalived_holds_here(facts, vip) ? failed_check(facts, vip) : nullptr;

        if (check != nullptr)
            return CLI_FAIL(false, err,
                            "check %s fails here although keepalived is master: %s\nFix the check, "
                            "and run 'vipgossip reload'.",
                            check->name, snapshot_text_or(check->detail, ""));
        if (is_held_outside(vip))
            return CLI_FAIL(false, err,
                            "VIP %s is held by a host that has not joined.\n"
                            "Run 'vipgossip migrate prepare' on every host.",
                            vip->name);
    }
    return nodes_allow_finish(facts, err);
}
