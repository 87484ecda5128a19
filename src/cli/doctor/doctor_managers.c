// SPDX-License-Identifier: MIT
/* The doctor's check for network managers that may remove a VIP from its interface. */
#include "doctor.h"

#include <stdio.h>
#include <string.h>

/* Does networkd keep foreign addresses on this link? The last setting counts, of the link's own
 * file and its drop-ins. */
static bool networkd_keeps(const struct doctor *doctor, const char *state, char *file, size_t size)
{
    char dropins[2048];
    char all[2048 + DOCTOR_PATH_MAX];
    char text[DOCTOR_FILE_MAX];
    char value[32];
    char kept[32] = "";
    char *rest = NULL;

    doctor_find_value(state, "NETWORK_FILE", file, size);
    doctor_find_value(state, "NETWORK_FILE_DROPINS", dropins, sizeof(dropins));
    (void)snprintf(all, sizeof(all), "%s %s", file, dropins);
    for (char *path = strtok_r(all, " \"", &rest); path != NULL;
         path = strtok_r(NULL, " \"", &rest)) {
        (void)doctor_read(doctor, path, text, sizeof(text));
        doctor_find_value(text, "KeepConfiguration", value, sizeof(value));
        if (value[0] != '\0')
            memcpy(kept, value, sizeof(kept));
    }
    return doctor_is_yes(kept);
}

/* True if networkd manages the link and that was said. */
static bool look_for_networkd(const struct doctor *doctor, const struct host_link *link,
                              struct doctor_line *line)
{
    char path[64];
    char state[4096];
    char value[32];
    char file[256];
    const char *name;

    (void)snprintf(path, sizeof(path), "/run/systemd/netif/links/%u", link->ifindex);
    if (!doctor_read(doctor, path, state, sizeof(state)))
        return false;
    doctor_find_value(state, "ADMIN_STATE", value, sizeof(value));
    if (strcmp(value, "configured") != 0 && strcmp(value, "configuring") != 0)
        return false;
    if (networkd_keeps(doctor, state, file, sizeof(file))) {
        doctor_say(line, DOCTOR_OK, "systemd-networkd manages %s and keeps foreign addresses",
                   link->name);
        return true;
    }
    name = strrchr(file, '/') != NULL ? strrchr(file, '/') + 1 : file;
    doctor_say(line, DOCTOR_WARN,
               "systemd-networkd manages %s, and 'networkctl reconfigure' briefly removes the VIPs",
               link->name);
    doctor_remedy(
        line,
        "Add '[Network]' and 'KeepConfiguration=yes' to /etc/systemd/network/%s.d/vipgossip.conf, "
        "then run 'networkctl reload' (this also keeps expired DHCP addresses)",
        name);
    return true;
}

static bool look_for_manager(const struct doctor *doctor, const struct host_link *link,
                             struct doctor_line *line)
{
    char path[64];
    char state[4096];
    char uuid[64];

    (void)snprintf(path, sizeof(path), "/run/NetworkManager/devices/%u", link->ifindex);
    if (!doctor_read(doctor, path, state, sizeof(state)))
        return false;
    doctor_find_value(state, "connection-uuid", uuid, sizeof(uuid));
    if (uuid[0] == '\0')
        return false;
    doctor_say(line, DOCTOR_WARN,
               "NetworkManager manages %s, and reapplying its connection briefly removes the VIPs",
               link->name);
    doctor_remedy(line,
                  "Use 'vipgossip drain --wait 10s' before 'nmcli device reapply %s' or 'nmcli "
                  "connection up'",
                  link->name);
    return true;
}

static void look_for_managers(const struct doctor *doctor, const char *name,
                              struct doctor_line *line)
{
    const struct host_link *link = host_find_link_named(&doctor->host, name);
    char state[4096];
    bool found;

    if (link == NULL)
        return;
    found = look_for_networkd(doctor, link, line);
    found = look_for_manager(doctor, link, line) || found;
    if (doctor_read(doctor, "/run/network/ifstate", state, sizeof(state))) {
        char value[64];

        doctor_find_value(state, name, value, sizeof(value));
        if (value[0] != '\0') {
            doctor_say(line, DOCTOR_OK, "ifupdown manages %s; 'ifdown %s' also removes the VIPs",
                       name, name);
            found = true;
        }
    }
    if (doctor_find_process(doctor, "dhcpcd") != 0) {
        doctor_say(line, DOCTOR_OK, "dhcpcd is running, and removes only its own addresses");
        found = true;
    }
    if (!found)
        doctor_say(line, DOCTOR_OK, "no network manager detected for %s", name);
}

void doctor_manager(const struct doctor *doctor, struct doctor_line *line)
{
    doctor_each_interface(doctor, 0, line, look_for_managers);
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_SKIP, "no VIP's interface is known");
}
