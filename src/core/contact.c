// SPDX-License-Identifier: MIT
/* contact: compares names and addresses of nodes. */
#include "contact.h"

#include "election.h"

const char *refusal_name(enum refusal refusal)
{
    static const char names[REFUSAL_COUNT][9] = {"none", "unlisted", "full", "name"};
    return names[refusal];
}

unsigned beacon_contact_bytes(const struct contact *contact)
{
    /* Two array heads, the head of the name, priority and swarm key. */
    unsigned bytes = 2 + 2 + 2 + 9;
    for (unsigned i = 0; contact->name[i] != '\0'; i++) {
        bytes++;
    }
    for (unsigned i = 0; i < contact->address_count; i++) {
        bytes += 2U + contact->addresses[i].length;
    }
    return bytes;
}

bool contact_address_is_same(const struct ip_address *a, const struct ip_address *b)
{
    return a->length == b->length && __builtin_memcmp(a->bytes, b->bytes, a->length) == 0;
}

bool contact_has_address(const struct contact *contact, const struct ip_address *address)
{
    for (unsigned i = 0; i < contact->address_count; i++) {
        if (contact_address_is_same(&contact->addresses[i], address)) {
            return true;
        }
    }
    return false;
}

bool contact_shares_address(const struct contact *a, const struct contact *b)
{
    for (unsigned i = 0; i < a->address_count; i++) {
        if (contact_has_address(b, &a->addresses[i])) {
            return true;
        }
    }
    return false;
}

bool contact_has_same_addresses(const struct contact *a, const struct contact *b)
{
    bool same = a->address_count == b->address_count;
    for (unsigned i = 0; same && i < a->address_count; i++) {
        same = contact_address_is_same(&a->addresses[i], &b->addresses[i]);
    }
    return same;
}

bool contact_has_same_name(const struct contact *a, const struct contact *b)
{
    return __builtin_memcmp(a->name, b->name, sizeof a->name) == 0;
}

uint64_t contact_place_hash(const struct contact *contact)
{
    uint64_t hash = election_mix(contact->id);
    for (unsigned i = 0; i < contact->address_count; i++) {
        const struct ip_address *address = &contact->addresses[i];
        for (unsigned at = 0; at < address->length; at++) {
            hash = election_mix(hash + address->bytes[at]);
        }
    }
    return hash;
}

uint64_t contact_hash(const struct contact *contact)
{
    return election_mix(election_mix(contact_place_hash(contact) + contact->priority) ^
                        contact->swarm_key);
}
