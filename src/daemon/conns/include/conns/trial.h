// SPDX-License-Identifier: MIT
/*
 * trial: would the kernel take the rules that keep connections? It checks them as it would before
 * it uses them, and keeps none.
 */
#ifndef CONNECTIONS_TRIAL_H
#define CONNECTIONS_TRIAL_H

#include "conf/conf.h"

/* For this VIP: 0, or -errno. -EPERM: only who has CAP_NET_ADMIN may ask. */
int trial_run(const struct conf *conf, unsigned vip);

#endif
