// SPDX-License-Identifier: MIT
/*
 * slots: where a running daemon has what its file names. A node, a VIP or a check keeps its slot,
 * which is its index in struct conf, until it goes from the file, wherever it stands there. So an
 * index means the same before and after a reload, in every process. A slot whose owner went is
 * empty until something new takes it: it has no name, and all else in it is zero.
 */
#ifndef CONF_SLOTS_H
#define CONF_SLOTS_H

#include "conf/change.h"

/*
 * Puts the nodes, VIPs and checks of `conf`, which is reload->after as it was read, into the slots
 * that they have in reload->before; `interfaces` (of the VIPs) is reload->interfaces_after. What is
 * new takes the first free slot. There is always one, because a slot is free as soon as its owner
 * is gone; struct conf_change says whose former owner must not be mistaken for the new one.
 */
void conf_slots_preserve(const struct conf_reload *reload, struct conf *conf,
                         char (*interfaces)[16]);

/* The slots in use in the order of the file, for people. Returns how many. */
unsigned conf_slots_of_nodes(const struct conf *conf, uint8_t ret[static CONF_NODES_MAX]);
unsigned conf_slots_of_vips(const struct conf *conf, uint8_t ret[static CONF_VIPS_MAX]);
unsigned conf_slots_of_checks(const struct conf *conf, uint8_t ret[static CONF_CHECKS_MAX]);

#endif
