// SPDX-License-Identifier: MIT
#include "excuses.h"

static const struct {
    const char *name;
    const char *rule;
    const char *reason;
} excuses[] = {
#define X(name, rule, reason) [EXCUSE_##name] = {#name, rule, reason},
    EXCUSES(X)
#undef X
};
#define EXCUSE_COUNT (sizeof excuses / sizeof excuses[0])
_Static_assert(EXCUSE_COUNT <= JOURNAL_COUNTS, "a count for each");

void excuses_next_episode(struct journal *journal)
{
    journal->episodes++;
    journal->used = 0;
}

bool excused(struct journal *journal, enum excuse excuse, bool is_so)
{
    uint64_t bit = UINT64_C(1) << excuse;
    if (is_so && (journal->used & bit) == 0) {
        journal->used |= bit;
        journal->counts[excuse]++;
    }
    return is_so;
}

uint64_t excused_ns(struct journal *journal, enum excuse excuse, bool is_so, uint64_t span_ns)
{
    return excused(journal, excuse, is_so && span_ns > 0) ? span_ns : 0;
}

void excuses_print(const struct journal *journal, FILE *to)
{
    for (unsigned i = 0; i < EXCUSE_COUNT; i++) {
        if (journal->counts[i] > 0) {
            fprintf(to, "excuse %-12s %7.3f %% of %llu episodes [%s]: %s\n", excuses[i].name,
                    100.0 * (double)journal->counts[i] / (double)journal->episodes,
                    (unsigned long long)journal->episodes, excuses[i].rule, excuses[i].reason);
        }
    }
}
