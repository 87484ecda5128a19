// SPDX-License-Identifier: MIT
#include "demand.h"

void demand_print(const double seconds[static DEMAND_COUNT], FILE *to)
{
    static const struct {
        const char *name;
        const char *text;
    } demands[] = {
#define X(name, text) {#name, text},
        DEMANDS(X)
#undef X
    };
    double total = 0;
    for (unsigned i = 0; i < DEMAND_COUNT; i++) {
        total += seconds[i];
    }
    for (unsigned i = 0; total > 0 && i < DEMAND_COUNT; i++) {
        fprintf(to, "demand %-12s %5.1f %% of %.0f s: %s\n", demands[i].name,
                100 * seconds[i] / total, total, demands[i].text);
    }
}
