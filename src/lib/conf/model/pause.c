// SPDX-License-Identifier: MIT
#include "conf/pause.h"

#include "model/fail.h"

#include "common/span.h"
#include "conf/members.h"
#include "conf/query.h"

#include <inttypes.h>

#define RENEW_EVERY_NS NS_PER_S

static uint32_t seconds_up(uint64_t span_ns)
{
    return (uint32_t)((span_ns + NS_PER_S - 1) / NS_PER_S);
}

uint64_t conf_pause_least_ns(uint64_t interval_ns)
{
    return interval_ns / NS_PER_MS * 7 / 10 * NS_PER_MS;
}

uint64_t conf_pause_tolerance_ns(const struct conf *conf)
{
    return conf_find_quorum_vip(conf) != nullptr ? 0 : conf->pause_tolerance_ns;
}

unsigned conf_pause_tolerance_s(const struct conf *conf)
{
    return seconds_up(conf_pause_tolerance_ns(conf));
}

/* Returns the time from a holder's last heartbeat until the standbys take over. */
static uint64_t standby_wait_ns(const struct conf *conf)
{
    return conf->interval_ns +
           span_max(conf_pause_least_ns(conf->interval_ns), conf_pause_tolerance_ns(conf));
}

uint32_t conf_pause_lifetime_s(const struct conf *conf, const struct conf_vip *vip)
{
    /* The guarantee of mode quorum depends on a lifetime that is short beside the lease. */
    if (vip->mode == CONF_QUORUM)
        return CONF_KERNEL_LEASE_USUAL_S;
    /* The limit matters only for intervals above 3 s, and still covers every tolerated pause. */
    return seconds_up(
        span_min(standby_wait_ns(conf) + RENEW_EVERY_NS, CONF_KERNEL_LEASE_UNIT_MAX_S * NS_PER_S));
}

/* People set a long kernel_lease to get fewer renewals, so it gets only those that a pause needs.
 */
static uint64_t renewal_max_ns(const struct conf *conf, const struct conf_vip *vip)
{
    const uint64_t lease_ns = vip->kernel_lease_s * NS_PER_S;
    const uint64_t wait_ns = standby_wait_ns(conf);

    if (!vip->has_kernel_lease)
        return RENEW_EVERY_NS;
    if (conf_pause_tolerance_ns(conf) == 0)
        return 0;
    return lease_ns > wait_ns + RENEW_EVERY_NS ? lease_ns - wait_ns : RENEW_EVERY_NS;
}

void conf_pause_set_lifetimes(struct conf *conf)
{
    for (unsigned i = 0; i < conf->vip_count; i++) {
        struct conf_vip *vip = &conf->vips[i];

        if (!vip->has_kernel_lease)
            vip->kernel_lease_s = conf_pause_lifetime_s(conf, vip);
        vip->renewal_max_ns = renewal_max_ns(conf, vip);
    }
}

static bool is_witness(const struct conf *conf)
{
    const int self = conf->self_name[0] != '\0' ? conf_settings_index(conf, conf->self_name) : -1;

    return self >= 0 && conf->settings[self].witness;
}

/* A pause may begin just before a renewal. */
static bool expires_in_pause(const struct conf *conf, const struct conf_vip *vip)
{
    const uint64_t lease_ns = vip->kernel_lease_s * NS_PER_S;

    return lease_ns != 0 &&
           lease_ns - span_min(lease_ns / 2, RENEW_EVERY_NS) < conf->pause_tolerance_ns;
}

static void note_short_leases(const struct conf *conf, const struct notes *notes)
{
    for (int i = 0; i < conf->vip_count; i++) {
        const struct conf_vip *vip = &conf->vips[i];

        if (!expires_in_pause(conf, vip) || conf_vip_repeats_pool(conf, i))
            continue;
        conf_note(notes,
                  "%s \"%s\": kernel_lease is too short for pause_tolerance, so the addresses "
                  "expire while the standbys still wait; remove it, or set kernel_lease = "
                  "\"%" PRIu32 "s\"",
                  vip->pool != 0 ? "pool" : "vip", conf_vip_section_name(conf, vip),
                  conf_pause_lifetime_s(conf, vip));
    }
}

void conf_pause_notes(const struct conf *conf, conf_noter *note, void *arg)
{
    const struct conf_vip *quorum = conf_find_quorum_vip(conf);
    const struct notes notes = {note, arg};

    if (conf->pause_tolerance_ns == 0)
        return;
    if (quorum != nullptr)
        conf_note(&notes,
                  "pause_tolerance has no effect on any VIP, because \"%s\" is in mode quorum; "
                  "set its lease and kernel_lease instead (\"3500ms\" and \"6s\" tolerate "
                  "2.5 s at the default interval), with all daemons stopped at once",
                  conf_vip_section_name(conf, quorum));
    else if (is_witness(conf))
        conf_note(&notes,
                  "pause_tolerance has no effect on a witness, which holds no VIP; set it on the "
                  "other nodes");
    else
        note_short_leases(conf, &notes);
}
