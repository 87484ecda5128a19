// SPDX-License-Identifier: MIT
/* The key `mac` of a VIP: a MAC address that moves with the VIP. */
#include "conf_internal.h"

#include "conf/routed.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* Accepts six pairs of hex digits, separated by colons. */
static bool parse(const char *text, uint8_t ret[static CONF_MAC_BYTES])
{
    if (strlen(text) != CONF_MAC_TEXT - 1)
        return false;
    for (size_t i = 0; i < CONF_MAC_BYTES; i++) {
        const char *pair = text + 3 * i;

        if (!isxdigit((unsigned char)pair[0]) || !isxdigit((unsigned char)pair[1]) ||
            (pair[2] != ':' && pair[2] != '\0'))
            return false;
        ret[i] = (uint8_t)strtoul(pair, NULL, 16);
    }
    return true;
}

int conf_set_vip_mac(struct conf_target *target, const struct conf_place *place, const char *text)
{
    static const uint8_t zero[CONF_MAC_BYTES];
    struct conf_vip *vip = &target->draft->conf.vips[target->vip];

    if (strcasecmp(text, "none") == 0)
        return 0;
    if (!parse(text, vip->mac))
        return conf_fail(place,
                         "\"%.64s\" is not a MAC address; expected an address such as "
                         "02:00:5e:10:00:01, or none",
                         text);
    if ((vip->mac[0] & 1) != 0 || memcmp(vip->mac, zero, sizeof(zero)) == 0)
        return conf_fail(place, "%s is not a unicast MAC address; try one that begins with 02",
                         text);
    vip->has_mac = true;
    target->draft->vip_mac_line[target->vip] = place->line;
    return 0;
}

/* A switch has one port for a MAC address, so VIPs that share one on a link must move together. */
static bool collide(const struct conf_vip *a, const struct conf_vip *b)
{
    return a->has_mac && b->has_mac && memcmp(a->mac, b->mac, sizeof(a->mac)) == 0 &&
           strcmp(a->interface, b->interface) == 0 &&
           (a->group[0] == '\0' || strcmp(a->group, b->group) != 0);
}

int conf_mac_check(const struct conf_draft *draft)
{
    const struct conf_vip *vips = draft->conf.vips;

    for (int i = 0; i < draft->conf.vip_count; i++) {
        const struct conf_place place = {draft->file, draft->vip_mac_line[i], "mac", draft->error};

        if (vips[i].has_mac && conf_is_routed(vips[i].interface))
            return conf_fail(&place, "\"%s\" is on lo, which uses no MAC address; remove this key",
                             vips[i].name);
        for (int j = 0; j < i; j++)
            if (collide(&vips[j], &vips[i]))
                return conf_fail(&place,
                                 "\"%s\" and \"%s\" have the same MAC address; give each its own, "
                                 "put them in one group, or set different interfaces",
                                 vips[j].name, vips[i].name);
    }
    return 0;
}
