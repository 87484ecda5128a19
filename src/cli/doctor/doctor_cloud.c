// SPDX-License-Identifier: MIT
/*
 * Of the doctor: is this a cloud that drops addresses which it did not assign? DMI names the vendor
 * of the machine. And the clock, which needs no care.
 */
#include "doctor.h"

#include <stdio.h>
#include <string.h>

enum way {
    WAY_ALLOW,    /* the address only has to be allowed, with a command */
    WAY_OWN_HOOK, /* an address goes where the API says: a command moves it */
    WAY_OUR_HOOK, /* the same, and vipgossip-cloud knows that API */
};

struct cloud {
    const char *name;
    const char *file;  /* below /sys/class/dmi/id */
    const char *begin; /* of its text */
    enum way way;
    const char *how; /* the command, with %s for a VIP's address; or vipgossip-cloud's arguments */
};

/* Some refuse an address that another machine has, dead or not: OLD has to lose it first. Where it
 * does not have it, or is deleted itself, the first command fails and the second is needed. */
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
#define WITH_TOKEN ", \"--token-file\", \"/etc/vipgossip/token\""

static const struct cloud clouds[] = {
    {"OpenStack", "product_name", "OpenStack", WAY_ALLOW, OPENSTACK_ALLOW},
    {"OpenStack", "chassis_asset_tag", "OpenStack", WAY_ALLOW, OPENSTACK_ALLOW},
    {"AWS", "sys_vendor", "Amazon EC2", WAY_OUR_HOOK, "\"aws\""},
    {"AWS", "bios_vendor", "Amazon EC2", WAY_OUR_HOOK, "\"aws\""},
    {"Google Cloud", "product_name", "Google Compute Engine", WAY_OWN_HOOK, GOOGLE_MOVE},
    {"Azure", "chassis_asset_tag", "7783-7084-3265-9085-8269-3286-77", WAY_OWN_HOOK, AZURE_MOVE},
    {"Hetzner", "sys_vendor", "Hetzner", WAY_OUR_HOOK, "\"hetzner\"" WITH_TOKEN},
    {"DigitalOcean", "sys_vendor", "DigitalOcean", WAY_OUR_HOOK, "\"digitalocean\"" WITH_TOKEN},
};

/* Has a standby reached a VIP on its holder? Then the cloud lets it pass. */
static bool is_reached(const struct doctor *doctor)
{
    EACH_VIP (vip, doctor->status)
        if (vip->verified_by.count > 0)
            return true;
    return false;
}

static void advise(const struct doctor *doctor, const struct cloud *cloud, struct doctor_line *line)
{
    const int before = (int)strcspn(cloud->how, "%");
    char vip[CONF_ADDRESS_TEXT] = "VIP";

    if (doctor->conf.address_count > 0)
        (void)conf_address_text(&doctor->conf.addresses[0], false, vip);
    if (cloud->way == WAY_ALLOW)
        doctor_remedy(line, "Run '%.*s%s%s' for the port of every node", before, cloud->how, vip,
                      cloud->how + before + 2);
    else if (cloud->way == WAY_OWN_HOOK)
        doctor_remedy(line, "Configure a hook (see vipgossip.conf(5)) that runs '%.*s%s%s'", before,
                      cloud->how, vip, cloud->how + before + 2);
    else
        doctor_remedy(
            line,
            "Set hook = {\"" VG_LIBEXEC_DIR
            "/vipgossip-cloud\", %s}, hook_timeout = 30s, and interface = \"lo\" in each VIP",
            cloud->how);
}

static void say_cloud(const struct doctor *doctor, const struct cloud *cloud,
                      struct doctor_line *line)
{
    if (cloud->way != WAY_ALLOW && doctor->conf.hook.count > 0) {
        doctor_say(line, DOCTOR_OK,
                   "this host runs on %s, and a hook is configured to move the addresses",
                   cloud->name);
    } else if (cloud->way != WAY_ALLOW) {
        doctor_say(line, DOCTOR_WARN,
                   "this host runs on %s, where only an API call can move an address", cloud->name);
        advise(doctor, cloud, line);
    } else if (is_reached(doctor)) {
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
    char path[DOCTOR_PATH_MAX];
    char text[128];

    for (size_t i = 0; i < sizeof(clouds) / sizeof(clouds[0]); i++) {
        (void)snprintf(path, sizeof(path), "/sys/class/dmi/id/%s", clouds[i].file);
        (void)doctor_read(doctor, path, text, sizeof(text));
        if (strncmp(text, clouds[i].begin, strlen(clouds[i].begin)) == 0) {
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

void doctor_clock(const struct doctor *doctor, struct doctor_line *line)
{
    (void)doctor;
    doctor_say(line, DOCTOR_OK, "the nodes' clocks need not be synchronised");
}
