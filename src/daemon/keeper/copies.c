// SPDX-License-Identifier: MIT
#include "copies.h"

#include "state.h"

#include "conf/routed.h"
#include "host/clock.h"
#include "host/silent.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#define CHECK_EVERY_NS NS_PER_S

void copies_open(struct copies *copies)
{
    copies->sysctl_fd = open("/proc/sys/net/ipv4/conf/all/arp_ignore", O_RDONLY | O_CLOEXEC);
    copies->has_sysctl = copies->sysctl_fd >= 0;
}

static long read_sysctl(const struct copies *copies)
{
    char text[16] = "";

    if (!copies->has_sysctl || lseek(copies->sysctl_fd, 0, SEEK_SET) < 0 ||
        read(copies->sysctl_fd, text, sizeof(text) - 1) < 0)
        return 0;
    return strtol(text, NULL, 10);
}

/* Asks the kernel. If it does not answer, the former verdict stays. */
static bool judge(struct keeper *keeper, const struct copy *copy)
{
    const struct interface *place = &keeper->interfaces[copy->place];
    const long all = read_sysctl(&keeper->copies);
    struct kernel_link there;
    struct kernel_link here = {0};
    int result = rtnetlink_get_link(&keeper->netlink, copy->ifindex, &there);

    if (result == -ENODEV)
        return true; /* the address has gone with its interface */
    if (result == 0 && place->ifindex != 0)
        result = rtnetlink_get_link(&keeper->netlink, place->ifindex, &here);
    if (result < 0)
        return copy->is_silent;
    return silent_is(&(struct silent_facts){
        .family = copy->family,
        .scope = copy->scope,
        .interface = there.name,
        .kind = there.kind,
        .set_up = there.set_up,
        .isolated = there.isolated,
        .is_routed = place->ifindex != 0 && !here.ethernet,
        .is_assigned = conf_is_routed(place->name) &&
                       conf_is_in_cloud(&keeper->conf, &keeper->conf.vips[copy->vip]),
        .arp_ignore = here.arp_ignore > all ? here.arp_ignore : all});
}

bool copies_is_silent(struct keeper *keeper, const struct kernel_address *found, uint8_t vip,
                      const struct interface *place)
{
    struct copies *copies = &keeper->copies;
    struct copy copy = {.ifindex = found->ifindex,
                        .place = (uint8_t)(place - keeper->interfaces),
                        .vip = conf_is_routed(place->name) ? vip : 0,
                        .family = found->address.family,
                        .scope = found->scope};

    for (unsigned i = 0; i < copies->count; i++) {
        const struct copy *known = &copies->all[i];

        if (known->ifindex == copy.ifindex && known->place == copy.place &&
            known->vip == copy.vip && known->family == copy.family && known->scope == copy.scope)
            return known->is_silent;
    }
    if (copies->count == COPIES_MAX)
        return false;
    copy.is_silent = judge(keeper, &copy);
    if (copies->count == 0)
        copies->due_ns = clock_now_ns() + CHECK_EVERY_NS;
    copies->all[copies->count++] = copy;
    return copy.is_silent;
}

void copies_note_change(struct keeper *keeper, unsigned ifindex)
{
    for (unsigned i = 0; i < keeper->copies.count; i++)
        if (keeper->copies.all[i].ifindex == ifindex)
            keeper->updates.resync = true;
}

void copies_forget(struct copies *copies)
{
    copies->count = 0;
}

uint64_t copies_next_ns(const struct copies *copies)
{
    return copies->count == 0 ? CLOCK_NEVER_NS : copies->due_ns;
}

void copies_due(struct keeper *keeper)
{
    struct copies *copies = &keeper->copies;

    if (clock_now_ns() < copies_next_ns(copies))
        return;
    for (unsigned i = 0; i < copies->count; i++)
        if (judge(keeper, &copies->all[i]) != copies->all[i].is_silent)
            keeper->updates.resync = true;
    copies->due_ns = clock_now_ns() + CHECK_EVERY_NS;
}
