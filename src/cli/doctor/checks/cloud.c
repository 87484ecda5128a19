// SPDX-License-Identifier: MIT
#include "checks/cloud.h"

#include "common/array.h"
#include "facts/files.h"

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
