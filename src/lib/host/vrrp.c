// SPDX-License-Identifier: MIT
#include "host/vrrp.h"

#include <string.h>
#include <sys/socket.h>

#define IPV4_HEADER_MIN    20
#define IPV6_HEADER        40
#define VRRP_HEADER        8
#define CARP_BYTES         36 /* fixed size, including authentication */
#define CARP_AUTH_WORDS    7  /* length of counter and digest, in 32-bit words */
#define TYPE_ADVERTISEMENT 1
#define VERSION_CARP_VRRP2 2
#define VERSION_VRRP3      3

/* Finds the VRRP payload and its sender. Returns the payload's length, or 0. */
static size_t find_payload(const uint8_t *packet, size_t length, const uint8_t **ret_payload,
                           struct conf_address *ret_from)
{
    size_t header;

    if (length >= IPV4_HEADER_MIN && packet[0] >> 4 == 4) {
        header = (size_t)(packet[0] & 0x0f) * 4;
        if (header < IPV4_HEADER_MIN || header > length || packet[9] != VRRP_PROTOCOL)
            return 0;
        *ret_from = (struct conf_address){.family = AF_INET, .prefix = 32};
        memcpy(ret_from->bytes, packet + 12, 4);
        const size_t total = (size_t)packet[2] << 8 | packet[3];
        if (total >= header && total < length)
            length = total; /* ignore Ethernet padding */
    } else if (length >= IPV6_HEADER && packet[0] >> 4 == 6) {
        header = IPV6_HEADER;
        if (packet[6] != VRRP_PROTOCOL)
            return 0;
        *ret_from = (struct conf_address){.family = AF_INET6, .prefix = 128};
        memcpy(ret_from->bytes, packet + 8, 16);
    } else {
        return 0;
    }
    *ret_payload = packet + header;
    return length - header;
}

static bool parse_payload(const uint8_t *payload, size_t length, const struct conf_address *from,
                          struct vrrp_advert *ret)
{
    const size_t size = conf_family_bytes(from->family);

    if (length < VRRP_HEADER || (payload[0] & 0x0f) != TYPE_ADVERTISEMENT)
        return false;
    *ret = (struct vrrp_advert){.from = *from, .version = payload[0] >> 4, .id = payload[1]};
    if (ret->version != VERSION_CARP_VRRP2 && ret->version != VERSION_VRRP3)
        return false;
    ret->is_carp =
        ret->version == VERSION_CARP_VRRP2 && length == CARP_BYTES && payload[3] == CARP_AUTH_WORDS;
    if (ret->is_carp)
        return true;
    ret->priority = payload[2];
    for (size_t at = VRRP_HEADER; ret->address_count < payload[3] && at + size <= length;
         at += size) {
        struct conf_address *address = &ret->addresses[ret->address_count++];

        *address = (struct conf_address){.family = from->family, .prefix = from->prefix};
        memcpy(address->bytes, payload + at, size);
    }
    return true;
}

bool vrrp_parse(const uint8_t *packet, size_t length, struct vrrp_advert *ret)
{
    struct conf_address from = {};
    const uint8_t *payload = packet;
    const size_t size = find_payload(packet, length, &payload, &from);

    return parse_payload(payload, size, &from, ret);
}

bool vrrp_parse_raw(const uint8_t *bytes, size_t length, uint8_t family, struct vrrp_advert *ret)
{
    const struct conf_address unknown = {.family = AF_INET6, .prefix = 128};

    return family == AF_INET ? vrrp_parse(bytes, length, ret)
                             : parse_payload(bytes, length, &unknown, ret);
}
