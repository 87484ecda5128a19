// SPDX-License-Identifier: MIT
/* names: the printed names of states and reasons. */
#include "state.h"

static const struct {
    const char *code;
    const char *text;
} reasons[] = {
#define X(name, code, text) {code, text},
    REASONS(X)
#undef X
};

const char *vip_state_name(enum vip_state state)
{
    static const char *const names[VIP_STATE_COUNT] = {[VIP_STANDBY] = "standby",
                                                       [VIP_CLAIMING] = "claiming",
                                                       [VIP_HOLDING] = "holding",
                                                       [VIP_RELEASING] = "releasing",
                                                       [VIP_FAULT] = "fault"};
    ASSERT(state < VIP_STATE_COUNT);
    return names[state];
}

const char *assigned_name(enum assigned assigned)
{
    static const char *const names[ASSIGNED_COUNT] = {[ASSIGNED_UNKNOWN] = "unknown",
                                                      [ASSIGNED_PENDING] = "pending",
                                                      [ASSIGNED_YES] = "done",
                                                      [ASSIGNED_NO] = "failed"};
    ASSERT(assigned < ASSIGNED_COUNT);
    return names[assigned];
}

const char *member_state_name(enum member_state state)
{
    static const char *const names[MEMBER_STATE_COUNT] = {[MEMBER_UNKNOWN] = "unknown",
                                                          [MEMBER_ALIVE] = "alive",
                                                          [MEMBER_SUSPECT] = "suspect",
                                                          [MEMBER_DEAD] = "dead",
                                                          [MEMBER_LEFT] = "left"};
    ASSERT(state < MEMBER_STATE_COUNT);
    return names[state];
}

const char *check_state_name(enum check_state state)
{
    static const char *const names[CHECK_STATE_COUNT] = {
        [CHECK_UNKNOWN] = "unknown", [CHECK_OK] = "ok", [CHECK_FAILED] = "failed"};
    ASSERT(state < CHECK_STATE_COUNT);
    return names[state];
}

const char *verified_name(enum verified verified)
{
    static const char *const names[VERIFIED_COUNT] = {
        [VERIFIED_UNKNOWN] = "unknown", [VERIFIED_YES] = "verified", [VERIFIED_NO] = "unverified"};
    ASSERT(verified < VERIFIED_COUNT);
    return names[verified];
}

const char *preserve_role_name(enum preserve_role role)
{
    static const char *const names[PRESERVE_ROLE_COUNT] = {[PRESERVE_NONE] = "none",
                                                           [PRESERVE_SERVING] = "serving",
                                                           [PRESERVE_FORWARDING] = "passing"};
    ASSERT(role < PRESERVE_ROLE_COUNT);
    return names[role];
}

const char *availability_name(enum availability availability)
{
    static const char *const names[AVAILABILITY_COUNT] = {[AVAILABILITY_UNKNOWN] = "unknown",
                                                          [AVAILABILITY_ACTIVE] = "active",
                                                          [AVAILABILITY_PAUSED] = "pause",
                                                          [AVAILABILITY_DRAINED] = "drain"};
    ASSERT(availability < AVAILABILITY_COUNT);
    return names[availability];
}

bool reason_has_mac(enum reason reason)
{
    return reason == REASON_ADDRESS_ANSWERED || reason == REASON_ADDRESS_USED ||
           reason == REASON_FOREIGN_HOST || reason == REASON_FOREIGN_GONE ||
           reason == REASON_UNHEARD_NODE || reason == REASON_UNHEARD_GONE;
}

const char *reason_text(enum reason reason)
{
    ASSERT(reason < REASON_COUNT);
    return reasons[reason].text;
}

const char *reason_code(enum reason reason)
{
    ASSERT(reason < REASON_COUNT);
    return reasons[reason].code;
}

const char *delay_kind_code(unsigned kind)
{
    static const char *const codes[DELAY_KIND_COUNT] = {
        [DELAY_NONE] = "none",           [DELAY_BOOTED] = "booted",
        [DELAY_STARTED] = "started",     [DELAY_PREEMPT] = "preempt_delay",
        [DELAY_UNSTEADY] = "failed_run", [DELAY_UNCHECKED] = "unchecked",
        [DELAY_STAYS] = "stays",         [DELAY_SECOND] = "holder_restart",
    };
    return kind < DELAY_KIND_COUNT ? codes[kind] : "unknown";
}
