// SPDX-License-Identifier: MIT
/*
 * sole: how long the addresses of a VIP outlive their deadlines on a node that no other node can
 * replace [SPEC R48]. Core, engine and keeper must agree on it.
 *
 * The time has an end because the kernel cannot tell a stalled daemon from a killed one, and the
 * next holder has to wait for what a killed daemon leaves. It equals WatchdogSec of the systemd
 * unit: a daemon that is silent for that long needs a restart.
 */
#ifndef COMMON_SOLE_H
#define COMMON_SOLE_H

#include "common/span.h"

#define SOLE_S  30U
#define SOLE_NS (SOLE_S * NS_PER_S)

#endif
