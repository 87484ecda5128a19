// SPDX-License-Identifier: MIT
/*
 * review: finds the servers on this host that work with keepalived's VIP but not with ours, which
 * is a /32 or /128 and is renewed every second. Import and doctor print the findings.
 */
#pragma once

#include "host/host.h"

#define REVIEW_TEXT_MAX 512

struct review {
    const char *root; /* precedes each path; "" except in tests */
    const struct conf *conf;
    const struct host *host;
    uint32_t vips;       /* a bit for each VIP that this host may hold */
    bool is_environment; /* the configuration consists of variables */
    /* Receives each finding as two sentences without their full stops. */
    void (*report)(void *arg, const char *problem, const char *remedy);
    void *arg;
};

/* Reports each setting for which dnsmasq would need a VIP's prefix or label. */
void dnsmasq_review(const struct review *review);

/* Reports an ntpd that the renewals would keep from finding a VIP. */
void ntpd_review(const struct review *review);
