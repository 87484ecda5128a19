// SPDX-License-Identifier: MIT
/*
 * journal: the last lines of what happened, for whoever has to understand a violation. It lies in
 * memory that outlives the process which runs the cluster: a core that stops at an assertion of its
 * own leaves its story behind.
 */
#ifndef SIM_JOURNAL_H
#define SIM_JOURNAL_H

#include <stdint.h>
#include <stdio.h>

#define JOURNAL_LINES  60U
#define JOURNAL_WIDTH  160U
#define JOURNAL_COUNTS 64U

struct journal {
    FILE *echo; /* each line goes there too, NULL: nowhere */
    unsigned count;
    /* Of all runs so far, see excuses.h. */
    uint64_t episodes;
    uint64_t counts[JOURNAL_COUNTS]; /* episodes in which each excuse was used */
    uint64_t used;                   /* bit per excuse: in the present episode */
    char lines[JOURNAL_LINES][JOURNAL_WIDTH];
};

/* A new run. */
void journal_begin(struct journal *journal, FILE *echo);
void journal_say(struct journal *journal, uint64_t now_ns, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The last lines, oldest first. */
void journal_print(const struct journal *journal, FILE *to);

#endif
