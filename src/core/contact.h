// SPDX-License-Identifier: MIT
#ifndef CORE_CONTACT_H
#define CORE_CONTACT_H

#include "core/beacon.h"

bool contact_address_is_same(const struct ip_address *a, const struct ip_address *b);
bool contact_has_address(const struct contact *contact, const struct ip_address *address);
bool contact_shares_address(const struct contact *a, const struct contact *b);
bool contact_has_same_addresses(const struct contact *a, const struct contact *b);
bool contact_has_same_name(const struct contact *a, const struct contact *b);
/* Of id and addresses [SPEC J2]. */
uint64_t contact_place_hash(const struct contact *contact);
/* Of all that the contact says. */
uint64_t contact_hash(const struct contact *contact);

#endif
