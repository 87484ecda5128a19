// SPDX-License-Identifier: MIT
/* verdict_text: the cause of a verdict for people, such as "check web fails on all 3 nodes". */
#pragma once

#include "conf/conf.h"
#include "core/verdict.h"

#define VERDICT_TEXT 256

struct verdict_subject {
    const struct conf *conf;
    const struct conf_check *check; /* the check that fails on the unhealthy nodes, or nullptr */
    bool has_restarted;             /* their containers have yet to outlast a crash loop */
    bool is_stopping;               /* the holder has only a container that is stopping */
    uint8_t self;
    uint8_t vip;
    const char *service; /* that has or last had a pool address, or "" */
    const char *link;    /* what is wrong with the VIP's interface on this node, or "" */
};

/* Writes the cause, cut to fit. For a VIP that is served, it names the holder. */
void verdict_text(const struct verdict_subject *subject, const struct finding *finding,
                  char text[static VERDICT_TEXT]);
