// SPDX-License-Identifier: MIT
#include "excuses.h"

static const struct {
    const char *name;
    const char *rule;
    const char *reason;
} excuses[] = {
#define X(name, rule, limit, reason) {#name, rule, reason},
    DUAL_EXCUSES(X) EXCUSES(X)
#undef X
};
#define EXCUSE_COUNT (sizeof excuses / sizeof excuses[0])
static_assert(EXCUSE_COUNT <= JOURNAL_TALLIES, "a tally for each");
static_assert(EXCUSE_NONE <= 64, "a bit of journal.used for each");

static unsigned index_of(enum excuse excuse)
{
    return (unsigned)DUAL_NONE + (unsigned)excuse;
}

void excuses_next_episode(struct journal *journal)
{
    journal->used = 0;
}

void excuses_count_episode(struct journal *journal, enum excuse excuse)
{
    uint64_t bit = UINT64_C(1) << excuse;
    if ((journal->used & bit) == 0) {
        journal->used |= bit;
        journal->tallies[index_of(excuse)].episodes++;
    }
}

/* The judge looks at every event and every VIP, but each moment counts once. */
static void count_time(struct tally *tally, uint64_t from_ns, uint64_t now_ns, uint64_t span_ns)
{
    from_ns = from_ns > tally->until_ns ? from_ns : tally->until_ns;
    tally->total_ns += now_ns > from_ns ? now_ns - from_ns : 0;
    tally->until_ns = now_ns > from_ns ? now_ns : tally->until_ns;
    tally->longest_ns = span_ns > tally->longest_ns ? span_ns : tally->longest_ns;
}

void excuses_count_time(struct journal *journal, enum excuse excuse, uint64_t from_ns,
                        uint64_t now_ns)
{
    if (from_ns < now_ns) {
        count_time(&journal->tallies[index_of(excuse)], from_ns, now_ns, now_ns - from_ns);
    }
}

void excuses_count_dual(struct journal *journal, enum dual_excuse excuse, uint64_t from_ns,
                        uint64_t now_ns, uint64_t limited_ns)
{
    count_time(&journal->tallies[excuse], from_ns, now_ns, limited_ns);
}

void excuses_print(const struct journal *journal, FILE *to)
{
    for (unsigned i = 0; i < EXCUSE_COUNT; i++) {
        const struct tally *tally = &journal->tallies[i];
        if (tally->total_ns > 0) {
            fprintf(to, "excuse %-12s %.6f s, longest %.6f s [%s]: %s\n", excuses[i].name,
                    (double)tally->total_ns / 1e9, (double)tally->longest_ns / 1e9, excuses[i].rule,
                    excuses[i].reason);
        }
        if (tally->episodes > 0) {
            fprintf(to, "excuse %-12s %llu episodes [%s]: %s\n", excuses[i].name,
                    (unsigned long long)tally->episodes, excuses[i].rule, excuses[i].reason);
        }
    }
}
