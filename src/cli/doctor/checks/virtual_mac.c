// SPDX-License-Identifier: MIT
#include "checks/virtual_mac.h"

#include "common/array.h"
#include "facts/cluster.h"
#include "facts/files.h"
#include "facts/host.h"

#include <string.h>

/* Hypervisors that may filter MAC addresses. `vendor` is a prefix of DMI's sys_vendor. */
static const struct {
    const char *vendor;
    const char *name;
    const char *remedy;
} hypervisors[] = {
    {"VMware", "VMware",
     "Allow forged transmits on the port group, and enable MAC learning or promiscuous mode"},
    {"Microsoft", "Hyper-V", "Enable MAC address spoofing on the network adapter of every node"},
    {"innotek", "VirtualBox", "Set the promiscuous mode of every node's adapter to Allow All"},
    {"QEMU", "KVM",
     "Turn off the MAC filter of every node (Proxmox: macfilter; libvirt: nwfilter)"},
    {"Xen", "Xen", "Unlock the virtual interface of every node"},
    {"OpenStack", "OpenStack", "Add the VIP and its MAC address to allowed-address-pairs"},
};

static void check_interface(const struct doctor *doctor, const struct conf_vip *vip,
                            struct doctor_line *line)
{
    const char *name = doctor_vip_interface(doctor, vip);
    const struct kernel_link *link = host_find_link_named(&doctor->host, name);
    if (link == nullptr)
        return;
    if (!link->ethernet) {
        doctor_say(line, DOCTOR_WARN, "mac of VIP %s has no effect: %s is not Ethernet", vip->name,
                   name);
        doctor_remedy(line, "Remove mac from the VIP");
    } else if (strcmp(link->kind, "macvlan") == 0 || strcmp(link->kind, "ipvlan") == 0) {
        doctor_say(line, DOCTOR_FAIL,
                   "%s of VIP %s is a %s device, which receives only its own MAC address", name,
                   vip->name, link->kind);
        doctor_remedy(line, "Put the VIP on the parent interface, or remove mac");
    }
}

/* Reports ARP replies that do not come from the VIP's virtual MAC address. A holder replies with
 * its interface's MAC address if its kernel rejects the rules for the virtual one. */
static void check_replies(const struct doctor *doctor, const struct conf_vip *vip,
                          struct doctor_line *line)
{
    for (unsigned i = 0; i < doctor->scan.answer_count; i++) {
        const struct doctor_answer *reply = &doctor->scan.answers[i];

        if (doctor_find_vip(doctor, &doctor->conf.addresses[reply->address]) != vip ||
            memcmp(reply->mac, vip->mac, sizeof(vip->mac)) == 0)
            continue;
        doctor_say(line, DOCTOR_WARN,
                   "ARP replies for VIP %s come from %s, not from its virtual MAC address",
                   vip->name, CONF_MAC_STRING(reply->mac));
        doctor_remedy(line, "Look for 'cannot use mac' in the holder's log, and check that its "
                            "configuration has mac");
        return;
    }
}

static void check_hypervisor(const struct doctor *doctor, const struct conf_vip *vip,
                             struct doctor_line *line)
{
    char vendor[128];

    (void)doctor_read(doctor, vendor, sizeof(vendor), "/sys/class/dmi/id/sys_vendor");
    for (size_t i = 0; i < ARRAY_SIZE(hypervisors); i++) {
        if (strncmp(vendor, hypervisors[i].vendor, strlen(hypervisors[i].vendor)) != 0)
            continue;
        doctor_say(line, DOCTOR_WARN,
                   "the hypervisor (%s) may filter MAC addresses, and no standby has reached %s of "
                   "VIP %s yet",
                   hypervisors[i].name, CONF_MAC_STRING(vip->mac), vip->name);
        doctor_remedy(line, "%s", hypervisors[i].remedy);
    }
}

void doctor_mac(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf_vip *unverified = nullptr;
    char release[128];
    bool any = false;

    EACH_CONF_VIP (vip, doctor) {
        if (!vip->has_mac || !doctor_is_candidate(doctor, vip))
            continue;
        any = true;
        check_interface(doctor, vip, line);
        check_replies(doctor, vip, line);
        /* A standby that has reached the VIP proves that its virtual MAC address works. */
        if (snapshot_vip(doctor->status, vip->name)->verified_by.count == 0)
            unverified = vip;
    }
    if (!any) {
        doctor_say(line, DOCTOR_OK, "no VIP has a virtual MAC address");
        return;
    }
    if (doctor_read(doctor, release, sizeof(release), "/proc/sys/kernel/osrelease") &&
        !kernel_release_is_at_least(release, 5, 16)) {
        doctor_say(line, DOCTOR_WARN,
                   "mac needs Linux 5.16: on %s the VIP may have the interface's own MAC address",
                   release);
        doctor_remedy(line, "Upgrade the kernel if the log says 'cannot use mac'");
    }
    if (unverified != nullptr)
        check_hypervisor(doctor, unverified, line);
    doctor_say(line, DOCTOR_OK,
               "a hypervisor or switch port that filters MAC addresses must allow the virtual one "
               "on every node");
}
