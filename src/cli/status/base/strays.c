// SPDX-License-Identifier: MIT
#include "base/strays.h"

#include "host/leftover.h"
#include "status/network.h"
#include "text/buffer.h"

#include <string.h>

static bool is_address_of(const struct snapshot_vip *vip, const struct conf_address *address)
{
    char text[CONF_ADDRESS_TEXT];
    const size_t length = strlen(conf_address_text(address, false, text));

    for (size_t i = 0; i < vip->addresses.count; i++)
        if (strcspn(vip->addresses.items[i], "/") == length &&
            strncmp(vip->addresses.items[i], text, length) == 0)
            return true;
    return false;
}

/* A copy on an interface without neighbours, such as kube-ipvs0, is not keepalived's. */
static bool is_stray(const struct snapshot_vip *vip, const struct kernel_address *found,
                     const struct kernel_link *link)
{
    return link != nullptr && (!link->isolated || snapshot_equals(vip->interface, link->name)) &&
           found->valid_s == UINT32_MAX && found->mark != KERNEL_MARK &&
           is_address_of(vip, &found->address);
}

void strays_list_deletions(const struct host *host, const struct snapshot_vip *vip, char *text,
                           size_t size)
{
    text[0] = '\0';
    for (size_t i = 0; i < host->address_count; i++) {
        const struct kernel_address *found = &host->addresses[i];
        const struct kernel_link *link = host_find_link(host, found->ifindex);

        if (is_stray(vip, found, link) &&
            leftover_why_needed_alone(nullptr, host, found) == nullptr)
            (void)buffer_append_whole(text, size, "%s%s", buffer_separator(text, "; "),
                                      advice_delete_address(&found->address, link->name).text);
    }
}

void strays_read_host(struct snapshot *facts)
{
    EACH_VIP (vip, facts) {
        if (facts->container && snapshot_has(&vip->taken_on, facts->node)) {
            (void)host_read(&facts->host); /* a failure leaves it empty */
            return;
        }
    }
}
