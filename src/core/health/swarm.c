// SPDX-License-Identifier: MIT
/*
 * swarm: tracks this node's availability in its Docker Swarm. Workers cannot query it, so managers
 * report the inactive nodes in their records. The report with the highest log index counts; without
 * one, the last known state stays [SPEC R59].
 */
#include "health/swarm.h"

#include "base/outbox.h"
#include "membership/members.h"

/* Two managers whose log indexes differ and stay unchanged for this long are in different
 * swarms. */
#define SPLIT_AFTER_NS (60 * NS_PER_S)

static uint64_t key_of(uint64_t exception)
{
    return exception & ~EXCEPTION_AVAILABILITY;
}

void swarm_init(struct core *core)
{
    core->swarm.check = CHECK_NONE;
    core->swarm.split[0] = core->swarm.split[1] = NODE_NONE;
}

static bool reports_differ(const struct swarm_report *a, const struct swarm_report *b)
{
    return a->is_current != b->is_current || a->count != b->count ||
           __builtin_memcmp(a->exceptions, b->exceptions, a->count * sizeof a->exceptions[0]) != 0;
}

void swarm_set_report(struct core *core, uint8_t check, const struct swarm_report *report)
{
    struct swarm *swarm = &core->swarm;
    ASSERT(check < core->config.check_count && report->count <= SWARM_EXCEPTIONS_MAX);
    for (uint16_t i = 1; i < report->count; i++)
        ASSERT(key_of(report->exceptions[i - 1]) < key_of(report->exceptions[i]));
    if (reports_differ(&swarm->report, report)) {
        swarm->is_urgent = true;
        swarm->first = swarm->next = 0;
    }
    swarm->check = check;
    swarm->report = *report;
}

/* Returns true if the node has a usable swarm report, and stores its log index in `ret`. Reports
 * from witnesses are ignored: a witness is trusted to vote, but not to drain the candidates. */
static bool has_report(const struct core *core, uint8_t node, uint32_t *ret)
{
    const struct record_swarm *published = &core->members[node].record.swarm;
    bool is_own = node == core->config.self;
    *ret = is_own ? core->swarm.report.index : published->index;
    if (core->config.nodes[node].witness)
        return false;
    return is_own ? core->swarm.report.is_current
                  : members_is_live(core, node) && published->coverage != SWARM_REPORT_NONE;
}

uint8_t core_view_swarm_reporter(const struct core *core)
{
    uint32_t highest;
    uint8_t best = has_report(core, core->config.self, &highest) ? core->config.self : NODE_NONE;
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        uint32_t index;
        if (has_report(core, node, &index) && (best == NODE_NONE || index > highest)) {
            best = node;
            highest = index;
        }
    }
    return best;
}

static enum availability listed_availability(const uint64_t *exceptions, uint16_t count,
                                             uint64_t key)
{
    for (uint16_t i = 0; i < count; i++)
        if (key_of(exceptions[i]) == key)
            return (enum availability)(exceptions[i] & EXCEPTION_AVAILABILITY);
    return AVAILABILITY_UNKNOWN;
}

/* Does the report's range of keys, which may wrap around, include `key`? */
static bool covers(const struct record_swarm *published, uint64_t key)
{
    if (published->coverage == SWARM_REPORT_WHOLE)
        return true;
    if (published->exception_count == 0)
        return false;
    uint64_t first = key_of(published->exceptions[0]);
    uint64_t last = key_of(published->exceptions[published->exception_count - 1]);
    return first <= last ? key >= first && key <= last : key >= first || key <= last;
}

/* Returns this node's availability according to that manager, or AVAILABILITY_UNKNOWN. */
static enum availability availability_from(const struct core *core, uint8_t node)
{
    const struct swarm_report *own = &core->swarm.report;
    const struct record_swarm *published = &core->members[node].record.swarm;
    bool is_own = node == core->config.self;
    enum availability availability =
        is_own
            ? listed_availability(own->exceptions, own->count, own->own_key)
            : listed_availability(published->exceptions, published->exception_count, own->own_key);
    if (availability == AVAILABILITY_UNKNOWN && (is_own || covers(published, own->own_key)))
        return AVAILABILITY_ACTIVE;
    return availability;
}

static const enum reason reasons[AVAILABILITY_COUNT] = {
    [AVAILABILITY_UNKNOWN] = REASON_SWARM_LEFT,
    [AVAILABILITY_ACTIVE] = REASON_SWARM_ACTIVE,
    [AVAILABILITY_PAUSED] = REASON_SWARM_PAUSED,
    [AVAILABILITY_DRAINED] = REASON_SWARM_DRAINED,
};

static void set_availability(struct core *core, enum availability availability, uint8_t reported_by)
{
    struct swarm *swarm = &core->swarm;
    enum availability before = swarm->availability;
    if (availability == before)
        return;
    swarm->availability = availability;
    if (availability > AVAILABILITY_ACTIVE || before > AVAILABILITY_ACTIVE) {
        outbox_change(core, &(struct change){.type = CHANGE_AVAILABILITY,
                                             .vip = VIP_NONE,
                                             .node = reported_by,
                                             .from = (uint8_t)before,
                                             .to = (uint8_t)availability,
                                             .reason = reasons[availability]});
    }
    core->dirty = true;
}

/* Finds two managers whose log indexes differ, and tracks for how long. */
static void compare_reports(struct core *core)
{
    struct swarm *swarm = &core->swarm;
    uint8_t found[2] = {NODE_NONE, NODE_NONE};
    uint32_t index[2] = {};
    for (uint8_t node = 0; node < core->config.node_count && found[1] == NODE_NONE; node++) {
        unsigned place = found[0] == NODE_NONE ? 0 : 1;
        if (has_report(core, node, &index[place]) && (place == 0 || index[1] != index[0]))
            found[place] = node;
    }
    for (unsigned i = 0; i < 2; i++) {
        if (swarm->split[i] != found[i] || swarm->split_index[i] != index[i])
            swarm->split_since = core->now;
        swarm->split[i] = found[i];
        swarm->split_index[i] = index[i];
    }
}

bool core_swarm_is_split(const struct core *core, struct mono now, uint8_t ret[static 2])
{
    const struct swarm *swarm = &core->swarm;
    uint64_t timeout_ns = SPLIT_AFTER_NS + 2 * core->config.swarm_max_age_ns;
    if (swarm->split[1] == NODE_NONE || mono_elapsed(now, swarm->split_since) < timeout_ns)
        return false;
    ret[0] = swarm->split[0];
    ret[1] = swarm->split[1];
    return true;
}

void swarm_step(struct core *core)
{
    if (core->swarm.report.own_key == 0) {
        core->swarm.split[1] = NODE_NONE;
        set_availability(core, AVAILABILITY_UNKNOWN, NODE_NONE);
        return;
    }
    compare_reports(core);
    uint8_t manager = core_view_swarm_reporter(core);
    if (manager == NODE_NONE)
        return;
    enum availability availability = availability_from(core, manager);
    if (availability != AVAILABILITY_UNKNOWN)
        set_availability(core, availability, manager);
}

void swarm_compose(struct core *core, struct record *draft, uint16_t most)
{
    struct swarm *swarm = &core->swarm;
    const struct swarm_report *report = &swarm->report;
    struct record_swarm *published = &draft->swarm;
    bool is_whole = report->count <= most;
    uint16_t count = is_whole ? report->count : most;
    published->availability = swarm->availability;
    published->coverage = SWARM_REPORT_NONE;
    published->index = 0;
    published->exception_count = 0;
    if (!report->is_current || core->config.nodes[core->config.self].witness)
        return;
    uint16_t first = is_whole ? 0 : swarm->first;
    published->coverage = is_whole ? SWARM_REPORT_WHOLE : SWARM_REPORT_PART;
    published->index = report->index;
    for (uint16_t i = 0; i < count; i++)
        published->exceptions[published->exception_count++] =
            report->exceptions[(first + i) % report->count];
    /* Consecutive parts overlap by one entry, so that their ranges cover every key. */
    swarm->next = is_whole ? 0 : (uint16_t)((first + (count > 1 ? count - 1 : 1)) % report->count);
}

void swarm_on_published(struct core *core)
{
    core->swarm.is_urgent = false;
    core->swarm.first = core->swarm.next;
}

void swarm_reload(struct core *core, const struct core_reload *reload)
{
    struct swarm *swarm = &core->swarm;
    bool has_check = swarm->check == CHECK_NONE || (reload->checks & BIT(swarm->check)) == 0;
    swarm->split[0] = swarm->split[1] = NODE_NONE;
    if (!has_check) { /* the Docker check was removed */
        *swarm = (struct swarm){.is_urgent = true};
        swarm_init(core);
    }
}
