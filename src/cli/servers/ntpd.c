// SPDX-License-Identifier: MIT
/*
 * ntpd opens a socket for each address. It looks for new addresses once the kernel has reported no
 * change for 2 s, and each renewal of any VIP is such a change.
 */
#include "servers/review.h"

#include "common/bits.h"
#include "common/span.h"
#include "conf/pause.h"
#include "servers/running.h"

#include <stdio.h>
#include <sys/param.h>

#define NTP_PORT 123

/* A configured lifetime is renewed when half of it is over, or sooner for pause_tolerance. */
#define LEASE_ENOUGH_S  4U
#define LEASE_ADVISED_S 6U
#define QUIET_S         2U

struct sockets {
    bool has_loopback;
    bool has_external;
};

static void note_socket(void *arg, const struct udp_socket *socket)
{
    const struct conf_address wildcard = {.family = socket->address.family};
    struct sockets *sockets = arg;

    if (socket->port != NTP_PORT || conf_address_equal(&socket->address, &wildcard))
        return;
    if (conf_address_is_loopback(&socket->address))
        sockets->has_loopback = true;
    else
        sockets->has_external = true;
}

/* Recognizes ntpd by its sockets, because a container does not see the host's processes, and
 * BusyBox has another program of that name. chrony has only one socket per family. */
static bool listens_per_address(const char *root, uint8_t family)
{
    struct sockets sockets = {};

    (void)running_each_socket(root, family, note_socket, &sockets);
    return sockets.has_loopback && sockets.has_external;
}

static bool is_renewed_too_often(const struct conf_vip *vip)
{
    const bool is_hastened = vip->renewal_max_ns != 0 && vip->renewal_max_ns < QUIET_S * NS_PER_S;

    return vip->kernel_lease_s != 0 &&
           (!vip->has_kernel_lease || vip->kernel_lease_s < LEASE_ENOUGH_S || is_hastened);
}

/* Returns a lifetime that leaves ntpd its quiet time and still outlasts a tolerated pause. */
static unsigned advised_lease_s(const struct conf *conf, const struct conf_vip *vip)
{
    const unsigned least_s = conf_pause_tolerance_ns(conf) != 0
                                 ? conf_pause_lifetime_s(conf, vip) + QUIET_S
                                 : vip->kernel_lease_s;

    return MAX(least_s, LEASE_ADVISED_S);
}

/* What the VIPs that are renewed too often need. */
struct renewals {
    unsigned lease_s; /* 0: there is no such VIP */
    bool has_quorum;
};

static struct renewals find_renewals(const struct review *review)
{
    struct renewals ret = {};

    EACH_BIT (slot, review->vips) {
        const struct conf_vip *vip = &review->conf->vips[slot];

        if (!is_renewed_too_often(vip))
            continue;
        ret.lease_s = MAX(ret.lease_s, advised_lease_s(review->conf, vip));
        ret.has_quorum |= vip->mode == CONF_QUORUM;
    }
    return ret;
}

static void write_remedy(const struct review *review, struct renewals renewals,
                         char ret[static REVIEW_TEXT_MAX])
{
    static const char chrony[] = "If clients get the time from a VIP, replace ntpd with chrony";
    char setting[80];

    /* A longer lifetime would weaken the promise of a single holder. */
    if (renewals.has_quorum) {
        (void)snprintf(ret, REVIEW_TEXT_MAX, "%s", chrony);
        return;
    }
    if (review->is_environment)
        (void)snprintf(setting, sizeof(setting), "VIPGOSSIP_KERNEL_LEASE=%us", renewals.lease_s);
    else
        (void)snprintf(setting, sizeof(setting), "kernel_lease = \"%us\" in every %s section",
                       renewals.lease_s, review->conf->pool_count > 0 ? "vip and pool" : "vip");
    (void)snprintf(ret, REVIEW_TEXT_MAX,
                   "%s, or set %s; a killed daemon's VIP then stays for up to %u s", chrony,
                   setting, renewals.lease_s + 1);
}

void ntpd_review(const struct review *review)
{
    const bool has_pools_only = (review->vips & ~conf_pool_vips(review->conf)) == 0;
    const struct renewals renewals = find_renewals(review);
    char remedy[REVIEW_TEXT_MAX];

    if (has_pools_only || renewals.lease_s == 0)
        return;
    if (!listens_per_address(review->root, AF_INET) && !listens_per_address(review->root, AF_INET6))
        return;
    write_remedy(review, renewals, remedy);
    review->report(review->arg,
                   "ntpd on this host will not answer on a VIP, because each renewal of the VIP "
                   "postpones its scan for new addresses",
                   remedy);
}
