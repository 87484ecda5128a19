// SPDX-License-Identifier: MIT
/*
 * withdraw: removes addresses from the kernel, and what follows them. Functions that return an int
 * return 0 if the kernel has confirmed it, and else -errno.
 */
#ifndef KEEPER_WITHDRAW_H
#define KEEPER_WITHDRAW_H

struct keeper;

/* Removes the addresses of a VIP. After a failure it is tried again. */
int withdraw_vip(struct keeper *keeper, unsigned vip);
/* Removes one address of a VIP, which a reload takes away. */
void withdraw_address(struct keeper *keeper, unsigned vip, unsigned index);
int withdraw_all(struct keeper *keeper);

/* Removes what an earlier run left, on any interface. */
int withdraw_leftovers(struct keeper *keeper);
/* Removes what is ours and not on the interface of its VIP. After a failure it is tried again. */
int withdraw_strays(struct keeper *keeper);

#endif
