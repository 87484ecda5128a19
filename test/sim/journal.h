// SPDX-License-Identifier: MIT
/*
 * journal: the most recent events, printed to explain a violation. It is in shared memory, so it
 * survives an assertion failure in the process that runs the cluster.
 */
#ifndef SIM_JOURNAL_H
#define SIM_JOURNAL_H

#include <stdint.h>
#include <stdio.h>

#include "demand.h"

#define JOURNAL_LINES   60U
#define JOURNAL_WIDTH   160U
#define JOURNAL_TALLIES 96U

/* How much an excuse has covered, over all runs; see excuses.h. */
struct tally {
    uint64_t episodes;
    uint64_t total_ns;
    uint64_t longest_ns;
    uint64_t until_ns; /* `total_ns` includes the present run up to then */
};

struct journal {
    FILE *echo; /* also receives each line, unless nullptr */
    unsigned count;
    struct tally tallies[JOURNAL_TALLIES];
    double demand_s[DEMAND_COUNT]; /* over all runs and VIPs */
    uint64_t used;                 /* bitmask of excuses used in the current episode */
    char lines[JOURNAL_LINES][JOURNAL_WIDTH];
};

/* Starts a new run. */
void journal_begin(struct journal *journal, FILE *echo);
[[gnu::format(printf, 3, 4)]]
void journal_say(struct journal *journal, uint64_t now_ns, const char *format, ...);
/* Prints the most recent lines, oldest first. */
void journal_print(const struct journal *journal, FILE *to);

#endif
