// SPDX-License-Identifier: MIT
/* The result of one check: its worst findings and their remedies. */
#pragma once

#include "facts/model.h"

enum doctor_result {
    DOCTOR_SKIP, /* the check could not run */
    DOCTOR_OK,
    DOCTOR_WARN,
    DOCTOR_FAIL,
    DOCTOR_RESULT_COUNT,
};

#define DOCTOR_FINDINGS_MAX 32

/* The offsets of one finding in doctor_line.detail, and of its remedy in doctor_line.remedy. */
struct doctor_finding {
    struct doctor_span {
        size_t start;
        size_t end;
    } detail, remedy;
};

struct doctor_line {
    enum doctor_result result;
    bool is_last_shown; /* the last finding was recorded, so record its remedy too */
    bool only_warns;    /* failures are downgraded to warnings */
    bool is_summary;    /* the line only repeats the result of other checks */
    bool has_advice;    /* the remedy is shown even if the result is ok */
    char detail[4096];
    char remedy[8192]; /* empty: nothing to do */
    unsigned finding_count;
    struct doctor_finding findings[DOCTOR_FINDINGS_MAX];
};

/* A check changes nothing on the host. */
typedef void doctor_check(const struct doctor *doctor, struct doctor_line *line);

/* Adds a finding. It replaces less severe findings, and is appended to equally severe ones. */
[[gnu::format(printf, 3, 4)]]
void doctor_say(struct doctor_line *line, enum doctor_result result, const char *format, ...);
/* Adds the remedy for the last finding: a sentence without its full stop. */
[[gnu::format(printf, 2, 3)]]
void doctor_remedy(struct doctor_line *line, const char *format, ...);
/* The same for a remedy that begins with shared advice, which is in lower case. */
[[gnu::format(printf, 2, 3)]]
void doctor_advise(struct doctor_line *line, const char *format, ...);
/* Gives the first word a capital, unless it is a name such as vipgossipd. */
void doctor_capitalize(char *sentence);

/* Calls `visit` once for each interface that has a VIP of this family (0: any). */
typedef void doctor_visit_interface(const struct doctor *doctor, const char *name,
                                    struct doctor_line *line);
void doctor_each_interface(const struct doctor *doctor, int family, struct doctor_line *line,
                           doctor_visit_interface *visit);

const char *doctor_plural(unsigned count);
