// SPDX-License-Identifier: MIT
#include "checks/manager.h"

#include "facts/files.h"
#include "facts/processes.h"
#include "findings/remedy.h"

#include <stdio.h>
#include <string.h>

/* Returns whether networkd keeps foreign addresses on this link. The last setting in the link's
 * file and its drop-ins wins. */
static bool networkd_spares_foreign(const struct doctor *doctor, const char *state, char *file,
                                    size_t size)
{
    char dropins[2048] = "";
    char all[2048 + DOCTOR_PATH_MAX];
    char text[DOCTOR_FILE_MAX];
    char value[32];
    bool ret = false;
    char *rest = nullptr;

    (void)doctor_find_value(state, "NETWORK_FILE", file, size);
    (void)doctor_find_value(state, "NETWORK_FILE_DROPINS", dropins, sizeof(dropins));
    (void)snprintf(all, sizeof(all), "%s %s", file, dropins);
    for (char *path = strtok_r(all, " \"", &rest); path != nullptr;
         path = strtok_r(nullptr, " \"", &rest)) {
        (void)doctor_read(doctor, text, sizeof(text), "%s", path);
        if (doctor_find_value(text, "KeepConfiguration", value, sizeof(value)) && value[0] != '\0')
            ret = doctor_is_yes(value);
    }
    return ret;
}

/* Adds a finding and returns true if networkd manages the link. */
static bool check_networkd(const struct doctor *doctor, const struct kernel_link *link,
                           struct doctor_line *line)
{
    char state[4096];
    char value[32];
    char file[256] = "";

    if (!doctor_read(doctor, state, sizeof(state), "/run/systemd/netif/links/%u", link->ifindex) ||
        !doctor_find_value(state, "ADMIN_STATE", value, sizeof(value)) ||
        (strcmp(value, "configured") != 0 && strcmp(value, "configuring") != 0))
        return false;
    if (networkd_spares_foreign(doctor, state, file, sizeof(file))) {
        doctor_say(line, DOCTOR_OK, "systemd-networkd manages %s and keeps foreign addresses",
                   link->name);
        return true;
    }
    doctor_say(line, DOCTOR_WARN,
               "systemd-networkd manages %s, and 'networkctl reconfigure' briefly removes the VIPs",
               link->name);
    doctor_remedy(
        line,
        "Add '[Network]' and 'KeepConfiguration=yes' to /etc/systemd/network/%s.d/vipgossip.conf, "
        "then run 'networkctl reload' (this also keeps expired DHCP addresses)",
        basename(file));
    return true;
}

static bool check_network_manager(const struct doctor *doctor, const struct kernel_link *link,
                                  struct doctor_line *line)
{
    char state[4096];
    char uuid[64];

    if (!doctor_read(doctor, state, sizeof(state), "/run/NetworkManager/devices/%u",
                     link->ifindex) ||
        !doctor_find_value(state, "connection-uuid", uuid, sizeof(uuid)) || uuid[0] == '\0')
        return false;
    doctor_say(line, DOCTOR_WARN,
               "NetworkManager manages %s, and reapplying its connection briefly removes the VIPs",
               link->name);
    doctor_remedy(line, "Use %s before 'nmcli device reapply %s' or 'nmcli connection up'",
                  doctor_quote(doctor, RUN_TOOL("drain --wait 10s")).text, link->name);
    return true;
}

static void check_managers(const struct doctor *doctor, const char *name, struct doctor_line *line)
{
    const struct kernel_link *link = host_find_link_named(&doctor->host, name);
    char state[4096];
    char value[64];

    if (link == nullptr)
        return;
    bool found = check_networkd(doctor, link, line);
    found = check_network_manager(doctor, link, line) || found;
    if (doctor_read(doctor, state, sizeof(state), "/run/network/ifstate") &&
        doctor_find_value(state, name, value, sizeof(value)) && value[0] != '\0') {
        doctor_say(line, DOCTOR_OK, "ifupdown manages %s; 'ifdown %s' also removes the VIPs", name,
                   name);
        found = true;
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
    doctor_each_interface(doctor, 0, line, check_managers);
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_SKIP, "no VIP's interface is known");
}
