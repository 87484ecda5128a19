// SPDX-License-Identifier: MIT
/*
 * followers: what follows a VIP in the kernel, such as its routes. A follower comes after the
 * addresses and goes before them. It cannot fail the VIP: it logs what is missing and tries again.
 * Each one is a file, and a row of the table in followers.c.
 */
#ifndef KEEPER_FOLLOWERS_H
#define KEEPER_FOLLOWERS_H

#include "conf/conf.h"

struct keeper;

/* Opens what cannot be opened in the sandbox. */
void followers_open(struct keeper *keeper);
/* Removes what would outlive the process, once no address is left. */
void followers_close(struct keeper *keeper);
/* Removes what an earlier run left. May be called without followers_open(). */
void followers_remove_leftovers(struct keeper *keeper);

/* Runs just before the VIP's addresses are added. followers_remove() follows if that fails. */
void followers_prepare(struct keeper *keeper, unsigned vip);

/* Adds what belongs to a VIP that is held. Called again after a reload. */
void followers_add(struct keeper *keeper, unsigned vip);
/* Removes it. Called also when it is not there. */
void followers_remove(struct keeper *keeper, unsigned vip);

/* Removes what `after` does not have. `replaced`: a bit per VIP whose slot another one gets. */
void followers_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
void followers_after_reload(struct keeper *keeper);

/* When followers_due() has work next. It is called in every turn of the loop. */
uint64_t followers_next_ns(const struct keeper *keeper);
void followers_due(struct keeper *keeper);

#endif
