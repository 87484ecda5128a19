// SPDX-License-Identifier: MIT
#include "webhook/spool.h"

#include <string.h>

#define PAUSE_FIRST_NS   NS_PER_S
#define PAUSE_MAX_NS     (10 * NS_PER_S)
#define PAUSE_EXPIRED_NS (5 * NS_PER_M)
/* A longer pause would delay the message about the next outage. Also, some receivers give
 * Retry-After in milliseconds. */
#define RETRY_AFTER_MAX_S 60

static void remove_at(struct spool *spool, unsigned index)
{
    bulletin_free(&spool->entries[index].bulletin);
    spool->count--;
    memmove(&spool->entries[index], &spool->entries[index + 1],
            (spool->count - index) * sizeof spool->entries[0]);
}

static void drop_at(struct spool *spool, unsigned index)
{
    remove_at(spool, index);
    spool->dropped++;
}

void spool_add(struct spool *spool, const struct bulletin *bulletin, uint64_t now_ns)
{
    if (spool->count == SPOOL_MAX)
        drop_at(spool, 1);
    spool->entries[spool->count++] = (struct spool_entry){now_ns, *bulletin};
    spool_hurry(spool); /* what has changed may have brought the receiver back */
}

uint64_t spool_due_ns(const struct spool *spool)
{
    return spool->count > 0 ? span_max(spool->retry_ns, spool->embargo_ns) : UINT64_MAX;
}

static bool first_has_expired(const struct spool *spool, uint64_t now_ns)
{
    return spool->count > 0 && now_ns >= spool->entries[0].added_ns + SPOOL_LIFETIME_NS;
}

void spool_settle(struct spool *spool, const struct reply *reply, uint64_t now_ns)
{
    if (reply_is_success(reply)) {
        remove_at(spool, 0);
        spool->failing_since_ns = 0;
        spool->pause_ns = 0;
        return;
    }
    if (spool->failing_since_ns == 0)
        spool->failing_since_ns = now_ns;
    if (spool->count > 1 && reply_is_rejection(reply))
        drop_at(spool, 0);
    while (spool->count > 1 && first_has_expired(spool, now_ns))
        drop_at(spool, 0);
    spool->pause_ns = span_min(span_max(2 * spool->pause_ns, PAUSE_FIRST_NS), PAUSE_MAX_NS);
    spool->retry_ns =
        now_ns + (first_has_expired(spool, now_ns) ? PAUSE_EXPIRED_NS : spool->pause_ns);
    spool->embargo_ns = now_ns + span_min(reply->retry_after_s, RETRY_AFTER_MAX_S) * NS_PER_S;
}

void spool_hurry(struct spool *spool)
{
    spool->retry_ns = 0;
    spool->pause_ns = 0;
}

void spool_change_receiver(struct spool *spool)
{
    spool_hurry(spool);
    spool->embargo_ns = 0;
    spool->failing_since_ns = 0;
}

bool spool_remove(struct spool *spool, bool (*matches)(const struct bulletin *bulletin))
{
    const unsigned before = spool->count;

    for (unsigned i = before; i > 0; i--)
        if (matches(&spool->entries[i - 1].bulletin))
            remove_at(spool, i - 1);
    return spool->count < before;
}

void spool_clear(struct spool *spool)
{
    while (spool->count > 0)
        remove_at(spool, spool->count - 1);
}
