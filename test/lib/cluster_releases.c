// SPDX-License-Identifier: MIT
/*
 * Nodes that behave as those of an earlier release [SPEC D9]. They run this core, but say and hear
 * only what that release understood, and their addresses live as long as they did there. The
 * incarnation decides, so each restart may be an upgrade or a way back.
 */
#include "cluster_private.h"
#include "state.h"

static const struct {
    uint8_t understands;
    uint8_t rounds_percent; /* of T [SPEC R3] */
} releases[RELEASE_COUNT] = {
    [RELEASE_THIS] = {RECORD_CAPABILITIES_ALL | RECORD_DEAF | RECORD_SOLE, 45},
    [RELEASE_1_2] = {RECORD_CAPABILITIES_ALL | RECORD_DEAF | RECORD_SOLE, 45},
    [RELEASE_1_1] = {(RECORD_CAPABILITIES_ALL & ~RECORD_DEFERS) | RECORD_DEAF | RECORD_SOLE, 45},
    [RELEASE_1_0] = {RECORD_RENEWAL | RECORD_PACE | RECORD_FAST | RECORD_LISTS | RECORD_DEAF, 45},
    [RELEASE_SECOND] = {RECORD_RENEWAL | RECORD_PACE | RECORD_FAST, 45},
    [RELEASE_FIRST] = {0, 75},
};

/* Of the node whose core makes a step. */
static enum cluster_release stepping;

/* The linker's names for the core's function and for this one, see CMakeLists.txt. */
uint64_t __real_timing_lifetime(uint64_t interval_ns);
uint64_t __wrap_timing_lifetime(uint64_t interval_ns);

uint64_t __wrap_timing_lifetime(uint64_t interval_ns)
{
    return stepping == RELEASE_THIS ? __real_timing_lifetime(interval_ns)
                                    : cluster_lifetime_ns(stepping, interval_ns);
}

void __real_sole_step(struct core *core, uint8_t vip);
void __wrap_sole_step(struct core *core, uint8_t vip);

/* Before 1.1.0, a node never takes itself for a sole holder [SPEC R48]. */
void __wrap_sole_step(struct core *core, uint8_t vip)
{
    if (stepping <= RELEASE_1_1) {
        __real_sole_step(core, vip);
    }
}

struct mono __real_sole_retry_at(const struct core *core, uint8_t vip);
struct mono __wrap_sole_retry_at(const struct core *core, uint8_t vip);

/* Such a node also waits out its back-off while no node serves the VIP [SPEC R69]. */
struct mono __wrap_sole_retry_at(const struct core *core, uint8_t vip)
{
    return stepping <= RELEASE_1_1 ? __real_sole_retry_at(core, vip) : core->arbiters[vip].retry_at;
}

void __real_split_brain_on_claim(struct core *core, uint8_t vip);
void __wrap_split_brain_on_claim(struct core *core, uint8_t vip);

/* Before 1.3.0, a node does not note that it heard nobody when it claimed [SPEC R67]. */
void __wrap_split_brain_on_claim(struct core *core, uint8_t vip)
{
    if (stepping == RELEASE_THIS) {
        __real_split_brain_on_claim(core, vip);
    }
}

static uint64_t at_least_ms(uint64_t ns, uint64_t ms)
{
    return ns > ms * NS_PER_MS ? ns : ms * NS_PER_MS;
}

uint64_t cluster_lifetime_ns(enum cluster_release release, uint64_t interval_ns)
{
    return interval_ns + at_least_ms(interval_ns / 4, 5) +
           at_least_ms(interval_ns * releases[release].rounds_percent / 100, 15);
}

static enum cluster_release release_of(const struct cluster *cluster, uint64_t incarnation)
{
    return (incarnation & 2U) != 0 ? cluster->config.neighbour : RELEASE_THIS;
}

enum cluster_release cluster_release(const struct cluster *cluster, uint8_t node)
{
    return release_of(cluster, cluster->hosts[node].config.incarnation);
}

bool cluster_knows_link_probes(const struct cluster *cluster, uint8_t node)
{
    return cluster_release(cluster, node) <= RELEASE_1_0;
}

bool cluster_knows_takes(const struct cluster *cluster, uint8_t node)
{
    return cluster_release(cluster, node) <= RELEASE_1_1;
}

void cluster_configure_as_release(const struct cluster *cluster, uint8_t node,
                                  struct core_config *config)
{
    if (cluster_release(cluster, node) != RELEASE_THIS) {
        config->pause_tolerance_ns = 0;
    }
    if (cluster_knows_takes(cluster, node)) {
        return;
    }
    config->config += config->spread ? 1U : 0U; /* the key is part of the hash */
    config->spread = false;
    for (uint8_t vip = 0; vip < config->vip_count; vip++) {
        assert(!config->vips[vip].is_pooled);
        config->vips[vip].shortens_lease = false;
        config->vips[vip].preserve_only_on_drain = false;
    }
}

static void skip_takes(struct record *record)
{
    record->has_takes = false;
    for (uint8_t i = 0; i < record->vip_count; i++) {
        record->vips[i].take = 0;
    }
}

static void skip_pause_and_contacts(struct record *record)
{
    record->has_pause = false;
    record->pause_ms = 0;
    for (uint8_t i = 0; i < record->vip_count; i++) {
        record->vips[i].contact = (struct record_contact){0};
    }
}

void cluster_step_as_release(struct cluster *cluster, uint8_t node, const struct event *event)
{
    stepping = cluster_release(cluster, node);
    cluster_step_checked(cluster, node, event);
    stepping = RELEASE_THIS;
}

/* Leaves the records as they were signed. */
static void skip_renewals(const struct host *host, struct message_in *message)
{
    message->renewed = 0;
    for (uint8_t i = 0; i < message->record_count; i++) {
        message->records[i].record.seq -= message->records[i].renewal.steps;
    }
    for (uint8_t node = 0; node < host->config.node_count; node++) {
        struct signed_record *stored = &host->wire->records[node];
        stored->seq -= stored->renewal.steps;
        stored->renewal.steps = 0;
    }
}

void cluster_hear_as_release(const struct cluster *cluster, const struct host *host,
                             struct message_in *message)
{
    const enum cluster_release reader = release_of(cluster, host->config.incarnation);
    uint8_t own = releases[reader].understands;
    for (uint8_t i = 0; i < message->record_count; i++) {
        struct record *record = &message->records[i].record;
        const enum cluster_release author = release_of(cluster, record->incarnation);
        const enum cluster_release older = author > reader ? author : reader;
        record->capabilities &= releases[older].understands;
        if (older >= RELEASE_1_2) {
            skip_pause_and_contacts(record);
        }
        if (older > RELEASE_1_1) {
            skip_takes(record);
        }
    }
    if ((own & RECORD_PACE) == 0) {
        message->next_ms = 0;
    }
    if ((own & RECORD_RENEWAL) == 0) {
        skip_renewals(host, message);
    }
}
