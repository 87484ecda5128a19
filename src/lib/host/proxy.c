// SPDX-License-Identifier: MIT
#include "host/proxy.h"

#include <string.h>

void proxy_add(struct proxy_samples *samples, struct proxy_network network,
               const struct conf_address *address)
{
    if (samples->count < PROXY_SAMPLES_MAX &&
        local_network_contains(&network.route->network, address) &&
        !conf_address_is_non_host(address, network.route->network.prefix) &&
        !network.is_excluded(network.arg, address))
        samples->addresses[samples->count++] = *address;
}

void proxy_add_distant(struct proxy_samples *samples, struct proxy_network network,
                       const struct conf_address *vip, uint8_t block_size)
{
    static const uint8_t distances[] = {0x80, 0x40, 0xc0, 0x20, 0x10, 0x08, 0x04, 0x02, 0x01};

    for (size_t i = 0; i < sizeof(distances) && distances[i] >= block_size; i++) {
        struct conf_address sample = *vip;

        sample.bytes[conf_family_bytes(vip->family) - 1] ^= distances[i];
        proxy_add(samples, network, &sample);
    }
}

int proxy_find(const struct proxy_samples *samples, const struct conf_address *address)
{
    for (unsigned i = 0; i < samples->count; i++)
        if (conf_address_equal(&samples->addresses[i], address))
            return (int)i;
    return -1;
}

struct proxy_suspect *proxy_find_suspect(struct proxy_suspects *suspects, const uint8_t *mac)
{
    for (unsigned i = 0; i < PROXY_SUSPECTS_MAX; i++) {
        struct proxy_suspect *suspect = &suspects->hosts[i];

        if (suspect->probed_ns != 0 && memcmp(suspect->mac, mac, FRAME_MAC_BYTES) == 0)
            return suspect;
    }
    return nullptr;
}

static struct proxy_suspect *find_oldest(struct proxy_suspects *suspects)
{
    struct proxy_suspect *oldest = &suspects->hosts[0];

    for (unsigned i = 1; i < PROXY_SUSPECTS_MAX; i++)
        if (suspects->hosts[i].probed_ns < oldest->probed_ns)
            oldest = &suspects->hosts[i];
    return oldest;
}

struct proxy_suspect *proxy_add_suspect(struct proxy_suspects *suspects, const uint8_t *mac,
                                        uint64_t now_ns)
{
    struct proxy_suspect *suspect = proxy_find_suspect(suspects, mac);

    if (suspect == nullptr)
        suspect = find_oldest(suspects);
    if (suspect->probed_ns != 0 && now_ns - suspect->probed_ns < PROXY_RETEST_NS)
        return nullptr;
    *suspect = (struct proxy_suspect){.probed_ns = now_ns};
    memcpy(suspect->mac, mac, FRAME_MAC_BYTES);
    return suspect;
}

void proxy_note_reply(struct proxy_suspects *suspects, const struct frame_binding *binding)
{
    struct proxy_suspect *suspect = proxy_find_suspect(suspects, binding->mac);
    const int sample = suspect != nullptr ? proxy_find(&suspect->samples, &binding->address) : -1;

    if (sample >= 0)
        suspect->answered |= 1U << sample;
}

bool proxy_is_proven(const struct proxy_suspect *suspect)
{
    return suspect != nullptr && suspect->answered == (1U << PROXY_SUSPECT_SAMPLES) - 1;
}
