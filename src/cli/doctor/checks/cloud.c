// SPDX-License-Identifier: MIT
/*
 * Checks whether a cloud or hypervisor may filter a VIP or its virtual MAC address. DMI names the
 * vendor of the machine.
 */
#include "facts/model.h"

#include "common/array.h"

#include <string.h>

enum cloud_method {
    METHOD_ALLOW,      /* a command allows the address on each port */
    METHOD_USER_HOOK,  /* a user's hook must call the provider's API */
    METHOD_CLOUD_HOOK, /* vipgossip-cloud can call the provider's API */
};

struct cloud {
    const char *name;
    const char *file;   /* below /sys/class/dmi/id */
    const char *prefix; /* prefix of the file's text */
    enum cloud_method method;
    const char
        *command; /* the command, with %s for a VIP's address; or vipgossip-cloud's arguments */
};

/* Commands that move an address from machine OLD to NEW. Some clouds refuse an address that another
 * machine has, even a dead one, so it is removed from OLD first. If OLD lacks it or was deleted,
 * the first command fails and the second must still run. */
#define OPENSTACK_ALLOW "openstack port set --allowed-address ip-address=%s PORT"

#define GOOGLE_UPDATE "gcloud compute instances network-interfaces update "
#define GOOGLE_MOVE                                                                             \
    GOOGLE_UPDATE "OLD --zone ZONE --aliases \"\"; " GOOGLE_UPDATE "NEW --zone ZONE --aliases " \
                  "%s/32"
#define AZURE_CONFIG "az network nic ip-config "
#define AZURE_MOVE                                                                        \
    AZURE_CONFIG "delete --resource-group GROUP --nic-name OLD --name vip; " AZURE_CONFIG \
                 "create --resource-group GROUP --nic-name NEW --name vip "               \
                 "--private-ip-address %s"
#define TOKEN_ARGUMENTS ", \"--token-file\", \"/etc/vipgossip/token\""

static const struct cloud clouds[] = {
    {"OpenStack", "product_name", "OpenStack", METHOD_ALLOW, OPENSTACK_ALLOW},
    {"OpenStack", "chassis_asset_tag", "OpenStack", METHOD_ALLOW, OPENSTACK_ALLOW},
    {"AWS", "sys_vendor", "Amazon EC2", METHOD_CLOUD_HOOK, "\"aws\""},
    {"AWS", "bios_vendor", "Amazon EC2", METHOD_CLOUD_HOOK, "\"aws\""},
    {"Google Cloud", "product_name", "Google Compute Engine", METHOD_USER_HOOK, GOOGLE_MOVE},
    {"Azure", "chassis_asset_tag", "7783-7084-3265-9085-8269-3286-77", METHOD_USER_HOOK,
     AZURE_MOVE},
    {"Hetzner", "sys_vendor", "Hetzner", METHOD_CLOUD_HOOK, "\"hetzner\"" TOKEN_ARGUMENTS},
    {"DigitalOcean", "sys_vendor", "DigitalOcean", METHOD_CLOUD_HOOK,
     "\"digitalocean\"" TOKEN_ARGUMENTS},
};

/* Returns whether a standby has reached a VIP, which proves that the cloud lets it through. */
static bool any_vip_is_reached(const struct doctor *doctor)
{
    EACH_VIP (vip, doctor->status)
        if (vip->verified_by.count > 0)
            return true;
    return false;
}

static void advise(const struct doctor *doctor, const struct cloud *cloud, struct doctor_line *line)
{
    const int before = (int)strcspn(cloud->command, "%");
    char vip[CONF_ADDRESS_TEXT] = "VIP";

    if (doctor->conf.address_count > 0)
        (void)conf_address_text(&doctor->conf.addresses[0], false, vip);
    if (cloud->method == METHOD_ALLOW)
        doctor_remedy(line, "Run '%.*s%s%s' for the port of every node", before, cloud->command,
                      vip, cloud->command + before + 2);
    else if (cloud->method == METHOD_USER_HOOK)
        doctor_remedy(line, "Configure a hook (see vipgossip.conf(5)) that runs '%.*s%s%s'", before,
                      cloud->command, vip, cloud->command + before + 2);
    else
        doctor_remedy(
            line,
            "Set hook = {\"" VG_LIBEXEC_DIR
            "/vipgossip-cloud\", %s}, hook_timeout = 30s, and interface = \"lo\" in each VIP",
            cloud->command);
}

/* KEEPALIVED_NOTIFY stands for all VIPs, as a hook does. A notify section in a file does not. */
static bool has_program_for_all_vips(const struct doctor *doctor)
{
    return doctor->conf.hook.count > 0 ||
           (doctor->file == nullptr && doctor->conf.notify_count > 0);
}

static void say_cloud(const struct doctor *doctor, const struct cloud *cloud,
                      struct doctor_line *line)
{
    if (cloud->method != METHOD_ALLOW && has_program_for_all_vips(doctor)) {
        doctor_say(line, DOCTOR_OK,
                   "this host runs on %s, and a %s is configured, which has to move the addresses",
                   cloud->name, doctor->conf.hook.count > 0 ? "hook" : "notify script");
    } else if (cloud->method != METHOD_ALLOW) {
        doctor_say(line, DOCTOR_WARN,
                   "this host runs on %s, where only an API call can move an address", cloud->name);
        advise(doctor, cloud, line);
    } else if (any_vip_is_reached(doctor)) {
        doctor_say(line, DOCTOR_OK, "this host runs on %s, and a standby has reached a VIP",
                   cloud->name);
    } else {
        doctor_say(
            line, DOCTOR_WARN,
            "this host runs on %s, where port security drops traffic for unassigned addresses",
            cloud->name);
        advise(doctor, cloud, line);
    }
}

void doctor_cloud(const struct doctor *doctor, struct doctor_line *line)
{
    char text[128];

    for (size_t i = 0; i < ARRAY_SIZE(clouds); i++) {
        (void)doctor_read(doctor, text, sizeof(text), "/sys/class/dmi/id/%s", clouds[i].file);
        if (strncmp(text, clouds[i].prefix, strlen(clouds[i].prefix)) == 0) {
            say_cloud(doctor, &clouds[i], line);
            return;
        }
    }
    if (!doctor_exists(doctor, "/sys/class/dmi/id"))
        doctor_say(line, DOCTOR_SKIP,
                   "cannot identify the platform: /sys/class/dmi/id does not exist");
    else
        doctor_say(line, DOCTOR_OK, "no cloud detected that is known to drop VIP traffic");
}

void doctor_clock(const struct doctor *, struct doctor_line *line)
{
    doctor_say(line, DOCTOR_OK, "the nodes' clocks need not be synchronised");
}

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
