// SPDX-License-Identifier: MIT
#include "checks/conflict.h"

#include "common/array.h"
#include "facts/arp.h"
#include "facts/cluster.h"
#include "facts/files.h"
#include "facts/host.h"
#include "facts/keepalived.h"
#include "facts/processes.h"
#include "facts/systemd.h"
#include "findings/remedy.h"
#include "host/leftover.h"
#include "import/daemons.h"
#include "status/network.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

/* Searches the files that may add an address at boot. */
static bool find_origin(const struct doctor *doctor, const char *address,
                        char found[static DOCTOR_PATH_MAX])
{
    static const char *const files[] = {"/etc/keepalived/keepalived.conf",
                                        "/etc/network/interfaces", "/etc/rc.local"};
    static const char *const directories[] = {
        "/etc/keepalived",      "/etc/network/interfaces.d",
        "/etc/netplan",         "/etc/systemd/network",
        "/run/systemd/network", "/etc/NetworkManager/system-connections",
    };

    for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
        (void)snprintf(found, DOCTOR_PATH_MAX, "%s", files[i]);
        if (doctor_file_mentions(doctor, files[i], address))
            return true;
    }
    for (size_t i = 0; i < ARRAY_SIZE(directories); i++)
        if (doctor_mentions(doctor, directories[i], address, found))
            return true;
    return false;
}

/* Returns true, after setting the remedy, if the cluster has already replaced the keepalived that
 * has this address on `host`. */
static bool advise_leftover(const struct doctor *doctor, const struct conf_address *address,
                            const char *host, struct doctor_line *line)
{
    const struct conf_vip *vip = doctor_find_vip(doctor, address);
    const char *holder = vip != nullptr ? snapshot_vip(doctor->status, vip->name)->holder : nullptr;

    if (holder == nullptr || snapshot_is_migrating(doctor->status, nullptr))
        return false;
    doctor_remedy(line,
                  "vipgossip already serves the VIP on %s, so %s on %s; if keepalived has other "
                  "work there, remove the VIP from its configuration instead",
                  holder, doctor_advise_disable(doctor, "keepalived").text, host);
    return true;
}

/* The holder learns only from this host's daemon that a stray copy has gone. */
static const char *advise_starting_first(const struct doctor *doctor)
{
    if (doctor->status->is_known || doctor_is_locked_out(doctor))
        return "";
    return ". If another node holds the VIP, start vipgossipd here first, or this host's clients "
           "wait for up to a minute";
}

static struct advice_text describe_pid(long pid)
{
    return pid != 0 ? advice_format("pid %ld", pid) : advice_format("outside this container");
}

/* Reports a copy of a VIP that must not be deleted, for the reason `need`. */
static void say_needed(const struct doctor *doctor, const struct kernel_address *address,
                       const char *need, struct doctor_line *line)
{
    const struct kernel_link *link = host_find_link(&doctor->host, address->ifindex);
    const char *interface = link != nullptr ? link->name : "?";
    const char *text = CONF_ADDRESS_STRING(&address->address);

    if (leftover_why_needed(&doctor->conf, &doctor->host, address) == nullptr) {
        /* Only other leftovers would go with it, and each has a finding of its own. */
        doctor_say(line, DOCTOR_FAIL, "%s is on %s, added by another program: %s", text, interface,
                   need);
        doctor_remedy(line, "Deal with the other VIPs in its network first, then run %s again",
                      doctor_quote(doctor, RUN_DOCTOR).text);
        return;
    }
    doctor_say(line, DOCTOR_FAIL,
               "%s is a VIP, but appears to be this host's own address on %s: %s", text, interface,
               need);
    doctor_advise(line, "%s; remove the address only if the host does not need it",
                  advice_for_own_address(doctor->status).text);
}

/* Reports a VIP address on this host that vipgossip did not add. */
static void say_foreign(const struct doctor *doctor, const struct kernel_address *address,
                        struct doctor_line *line)
{
    const struct kernel_link *link = host_find_link(&doctor->host, address->ifindex);
    const char *interface = link != nullptr ? link->name : "?";
    const char *text = CONF_ADDRESS_STRING(&address->address);
    const struct advice_text deletion = advice_delete_address(&address->address, interface);
    char origin[DOCTOR_PATH_MAX];
    long pid;
    const char *daemon = doctor_find_other_daemon(doctor, &pid);
    const char *need = leftover_why_needed_alone(&doctor->conf, &doctor->host, address);

    if (daemon != nullptr && doctor_can_migrate(doctor, daemon) &&
        doctor_has_keepalived_setup(doctor)) {
        doctor_say(line, DOCTOR_FAIL, "%s is on %s, probably added by keepalived (pid %ld)", text,
                   interface, pid);
        if (!advise_leftover(doctor, &address->address, ADVICE_HERE, line))
            doctor_remedy_migrate(doctor, line);
    } else if (link != nullptr && link->isolated && address->address.family == AF_INET &&
               (link->ifindex == KERNEL_LOOPBACK || strcmp(link->name, "kube-ipvs0") == 0)) {
        doctor_say(line, DOCTOR_FAIL,
                   "%s is on %s, so this host answers ARP for it even as a standby", text,
                   interface);
        doctor_remedy(
            line,
            "Run 'sysctl -w net.ipv4.conf.all.arp_ignore=1 "
            "net.ipv4.conf.all.arp_announce=2' (kube-proxy: strictARP)%s",
            need != nullptr
                ? ""
                : advice_format(", or '%s' if the address is not needed there", deletion.text)
                      .text);
    } else if (need != nullptr && daemon == nullptr) {
        say_needed(doctor, address, need, line);
    } else if (daemon != nullptr) {
        doctor_say(line, DOCTOR_FAIL, "%s is on %s, probably added by %s (%s)", text, interface,
                   daemon, describe_pid(pid).text);
        doctor_remedy(line,
                      "If %s has other work, only remove the VIP from its configuration on every "
                      "host, and here last. Otherwise "
                      "stop it on all other hosts first, or one of them takes over; then %s here, "
                      "and run %s again",
                      daemon, doctor_advise_disable(doctor, daemon).text,
                      doctor_quote(doctor, RUN_DOCTOR).text);
    } else if (find_origin(doctor, text, origin)) {
        doctor_say(line, DOCTOR_FAIL, "%s is on %s, probably added by %s", text, interface, origin);
        doctor_remedy(line, ADVICE_IF_NEEDED " remove it from %s, then run '%s'%s", origin,
                      deletion.text, advise_starting_first(doctor));
    } else {
        doctor_say(line, DOCTOR_FAIL, "%s is on %s, added by hand or by an unknown program", text,
                   interface);
        doctor_remedy(line, ADVICE_IF_NEEDED " run '%s'%s", deletion.text,
                      advise_starting_first(doctor));
    }
}

static void say_own(const struct doctor *doctor, const struct kernel_address *address,
                    const char *interface, struct doctor_line *line)
{
    const char *text = CONF_NETWORK_STRING(&address->address);

    if (doctor->status->is_known || doctor_is_locked_out(doctor)) {
        doctor_say(line, DOCTOR_OK, "%s is on %s, held by vipgossipd", text, interface);
    } else if (address->valid_s == UINT32_MAX) {
        doctor_say(line, DOCTOR_WARN, "%s was left on %s by a vipgossipd that was killed", text,
                   interface);
        if (leftover_why_needed_alone(nullptr, &doctor->host, address) != nullptr)
            doctor_remedy(line, "To remove it, %s", doctor_advise_start(doctor).text);
        else
            doctor_remedy(line, "To remove it, %s, or run '%s'", doctor_advise_start(doctor).text,
                          advice_delete_address(&address->address, interface).text);
    } else {
        doctor_say(line, DOCTOR_OK, "%s was left on %s by an earlier run, and expires in %u s",
                   text, interface, (unsigned)address->valid_s);
    }
}

void doctor_address(const struct doctor *doctor, struct doctor_line *line)
{
    char release[128];

    (void)doctor_read(doctor, release, sizeof(release), "/proc/sys/kernel/osrelease");
    const bool has_mark = kernel_release_has_mark(release);
    EACH_HOST_ADDRESS (address, doctor) {
        const struct kernel_link *link = host_find_link(&doctor->host, address->ifindex);
        const char *interface = link != nullptr ? link->name : "?";

        if (doctor_find_vip(doctor, &address->address) == nullptr)
            continue;
        if (doctor_is_silent_copy(doctor, address))
            doctor_say(line, DOCTOR_OK,
                       "%s is on %s, but this host does not answer for it, so there is no conflict",
                       CONF_ADDRESS_STRING(&address->address), interface);
        else if (kernel_address_is_ours(address, has_mark))
            say_own(doctor, address, interface, line);
        else
            say_foreign(doctor, address, line);
    }
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK, "no VIP is on this host now");
}

/* Reports a keepalived that does not run, but whose file at `path` contains the VIP. */
static void say_stopped_keepalived(const struct doctor *doctor, const char *path,
                                   const struct conf_address *address, struct doctor_line *line)
{
    const enum doctor_install package = doctor_find_install(doctor, UNIT_KEEPALIVED);

    if (!doctor_has_systemd(doctor) || package == INSTALL_ENABLED ||
        doctor_find_install(doctor, UNIT_KEEPALIVED_SNAP) == INSTALL_ENABLED) {
        doctor_say(line, DOCTOR_WARN, "keepalived is not running, but %s still contains the VIP %s",
                   path, CONF_ADDRESS_STRING(address));
        doctor_remedy(line, "To keep it from starting at boot, %s",
                      doctor_advise_disable(doctor, "keepalived").text);
    } else if (package == INSTALL_UNKNOWN) {
        doctor_say_no_systemd_reply(doctor, UNIT_KEEPALIVED, line);
    } else {
        doctor_say(line, DOCTOR_OK, "keepalived is stopped and disabled; %s remains for a rollback",
                   path);
    }
}

void doctor_other_daemons(const struct doctor *doctor, struct doctor_line *line)
{
    char path[DOCTOR_PATH_MAX];
    long pid;
    const char *daemon = doctor_find_other_daemon(doctor, &pid);
    const struct conf_address *address = doctor_find_keepalived_file(doctor, path);
    const bool mentions = address != nullptr;

    if (mentions && daemon != nullptr) {
        doctor_say(line, DOCTOR_FAIL, "%s is running (%s), and %s contains the VIP %s", daemon,
                   describe_pid(pid).text, path, CONF_ADDRESS_STRING(address));
        if (strcmp(daemon, "keepalived") == 0 &&
            advise_leftover(doctor, address, ADVICE_HERE, line))
            return;
        if (doctor_can_migrate(doctor, daemon))
            doctor_remedy_migrate(doctor, line);
        else
            doctor_remedy(
                line,
                "To migrate, %s on all nodes but one; start vipgossipd on every node; then "
                "stop the last %s",
                doctor_advise_disable(doctor, daemon).text, daemon);
    } else if (mentions) {
        say_stopped_keepalived(doctor, path, address, line);
    } else if (daemon != nullptr && pid == 0) {
        doctor_say(line, DOCTOR_OK,
                   "keepalived or another VRRP daemon is running outside this container");
    } else if (daemon != nullptr) {
        doctor_say(line, DOCTOR_OK,
                   "%s is running (pid %ld), but does not appear to manage a VIP of this cluster",
                   daemon, pid);
    } else {
        doctor_say(line, DOCTOR_OK, "no keepalived, ucarp or similar daemon is running");
    }
}

/* Returns true, after reporting proxy ARP, if the foreign host replied for several unused
 * addresses. */
static bool judge_proxy_arp(const struct doctor *doctor, struct doctor_line *line)
{
    EACH_CONF_VIP (vip, doctor) {
        const char *mac = doctor_foreign_mac(doctor, vip);

        if (mac == nullptr || !doctor_is_proxy(&doctor->scan, mac))
            continue;
        doctor_say(line, DOCTOR_FAIL,
                   "%s answers for VIP %s and for unused addresses, so it has proxy ARP enabled",
                   mac, vip->name);
        doctor_remedy(line,
                      "Run 'sysctl net.ipv4.conf.all.proxy_arp=0 net.ipv4.conf.eth0.proxy_arp=0' "
                      "on the host with MAC address %s (replace eth0 with its interface)",
                      mac);
        return true;
    }
    return false;
}

/* Returns the node that has this MAC address, or nullptr. */
static const char *node_of_mac(const struct doctor *doctor, const uint8_t *mac)
{
    const struct conf *conf = &doctor->conf;
    uint8_t found[KERNEL_MAC_BYTES];
    bool failed;

    for (unsigned i = 0; i < conf->node_count; i++)
        for (unsigned j = 0; j < conf->nodes[i].address_count; j++)
            if (host_find_neighbour(&conf->nodes[i].addresses[j], found, &failed) &&
                memcmp(found, mac, sizeof(found)) == 0)
                return conf->nodes[i].name;
    return nullptr;
}

/* Returns whether this host answers for the address, whoever added it. */
static bool host_answers_for(const struct doctor *doctor, const struct conf_address *address)
{
    EACH_HOST_ADDRESS (own, doctor)
        if (conf_address_equal(&own->address, address) && !doctor_is_silent_copy(doctor, own))
            return true;
    return false;
}

/* Returns whether this is the virtual MAC address of a VRRP or CARP router, 00:00:5e:00:01:ID. */
static bool is_virtual_mac(const uint8_t *mac)
{
    static const uint8_t prefix[] = {0x00, 0x00, 0x5e, 0x00, 0x01};

    return memcmp(mac, prefix, sizeof(prefix)) == 0;
}

static struct advice_text describe_mac(const struct doctor *doctor, const uint8_t *mac)
{
    const char *interface = doctor_find_mac(doctor, mac);
    const char *node = node_of_mac(doctor, mac);
    const char *text = CONF_MAC_STRING(mac);

    if (interface != nullptr)
        return advice_format("%s of this host (%s)", interface, text);
    if (node != nullptr)
        return advice_format("%s (%s)", node, text);
    if (is_virtual_mac(mac))
        return advice_format("%s (VRRP or CARP router %u)", text,
                             (unsigned)mac[KERNEL_MAC_BYTES - 1]);
    return advice_format("%s (not a known node)", text);
}

/* Returns whether all replies for the address come from nodes. A Linux host may reply on several
 * interfaces in one network. The nodes exchange their MAC addresses, so the daemon would report a
 * conflict for any other host. */
static bool only_nodes_replied(const struct doctor *doctor, const struct conf_address *address)
{
    const struct conf_vip *vip = doctor_find_vip(doctor, address);
    const struct snapshot_vip *seen =
        snapshot_vip(doctor->status, vip != nullptr ? vip->name : nullptr);

    return seen->is_known && !seen->conflict.is_known && seen->answered_by == nullptr;
}

/* Finds the first two replies for an address; a missing one is nullptr. */
static void find_answers(const struct doctor_scan *scan, uint16_t address,
                         const struct doctor_answer *ret[static 2])
{
    unsigned count = 0;

    ret[0] = ret[1] = nullptr;
    for (unsigned i = 0; i < scan->answer_count && count < 2; i++)
        if (scan->answers[i].address == address)
            ret[count++] = &scan->answers[i];
}

/* The remedy for an address conflict. The doctor cannot tell which host should have the address. */
#define ADVICE_COMPARE_MAC                                                                        \
    "Compare the MAC address with 'ip link' on the nodes. If the host is a node, make sure that " \
    "it hears the others; if it needs the address, give the VIP an unused address; only a "       \
    "leftover should be removed"

static bool is_mac_of_vip(const struct doctor *doctor, const struct conf_address *address,
                          const uint8_t *mac)
{
    const struct conf_vip *vip = doctor_find_vip(doctor, address);

    return vip != nullptr && vip->has_mac && memcmp(vip->mac, mac, sizeof(vip->mac)) == 0;
}

static void judge_answers(const struct doctor *doctor, uint16_t address, struct doctor_line *line)
{
    const struct conf_address *probed = &doctor->conf.addresses[address];
    const struct doctor_answer *answers[2];
    const char *text = CONF_ADDRESS_STRING(probed);

    find_answers(&doctor->scan, address, answers);
    if (answers[0] == nullptr)
        return;
    const struct advice_text one = describe_mac(doctor, answers[0]->mac);
    const bool is_shared = answers[1] != nullptr || host_answers_for(doctor, probed);

    if (is_shared && only_nodes_replied(doctor, probed)) {
        doctor_say(line, DOCTOR_OK, "only nodes answer for %s", text);
    } else if (is_shared) {
        doctor_say(line, DOCTOR_FAIL, "%s is in use on both %s and %s", text,
                   answers[1] != nullptr ? describe_mac(doctor, answers[1]->mac).text : "this host",
                   one.text);
        doctor_remedy(line, ADVICE_COMPARE_MAC);
    } else if (is_mac_of_vip(doctor, probed, answers[0]->mac)) {
        doctor_say(line, DOCTOR_OK, "%s replies from its virtual MAC address", text);
    } else if (node_of_mac(doctor, answers[0]->mac) == nullptr) {
        doctor_say(line, DOCTOR_WARN, "%s is in use on %s", text, one.text);
        if (snapshot_is_migrating(doctor->status, nullptr))
            doctor_remedy_migrate(doctor, line);
        else
            doctor_remedy(line, ADVICE_COMPARE_MAC);
    } else {
        doctor_say(line, DOCTOR_OK, "%s answers for %s", one.text, text);
    }
}

void doctor_duplicate(const struct doctor *doctor, struct doctor_line *line)
{
    if (!doctor->scan.listened) {
        doctor_say(line, DOCTOR_SKIP, "ARP probes need CAP_NET_RAW");
        doctor_remedy_sudo(doctor, line);
        return;
    }
    if (judge_proxy_arp(doctor, line))
        return;
    for (uint16_t i = 0; i < doctor->conf.address_count; i++)
        judge_answers(doctor, i, line);
    if (line->detail[0] == '\0' && doctor->scan.probed_count == 0)
        doctor_say(line, DOCTOR_SKIP, "there is no IPv4 VIP to probe with ARP");
    else if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK, "no other host answers for the VIPs");
}

static void judge_vrrp_router(const struct doctor *doctor, const struct vrrp_advert *speaker,
                              struct doctor_line *line)
{
    const char *from = CONF_ADDRESS_STRING(&speaker->from);
    char text[CONF_ADDRESS_TEXT];

    for (unsigned i = 0; i < speaker->address_count; i++) {
        const struct conf_vip *vip = doctor_find_vip(doctor, &speaker->addresses[i]);

        if (vip == nullptr)
            continue;
        doctor_say(line, DOCTOR_FAIL,
                   "%s advertises %s (VIP %s) by VRRP, with router id %u and priority %u", from,
                   conf_address_text(&speaker->addresses[i], false, text), vip->name,
                   (unsigned)speaker->id, (unsigned)speaker->priority);
        if (advise_leftover(doctor, &speaker->addresses[i], from, line))
            return;
        if (doctor_has_keepalived_setup(doctor))
            doctor_remedy_migrate(doctor, line);
        else
            doctor_remedy(line,
                          "Stop keepalived on all other hosts first, or one of them takes over; "
                          "then %s on %s",
                          doctor_advise_disable(doctor, "keepalived").text, from);
        return;
    }
    for (unsigned i = 0; i < doctor->scan.answer_count; i++) {
        const struct doctor_answer *answer = &doctor->scan.answers[i];

        if (!is_virtual_mac(answer->mac) || answer->mac[KERNEL_MAC_BYTES - 1] != speaker->id)
            continue;
        doctor_say(line, DOCTOR_FAIL,
                   "%s runs %s (id %u), and its virtual MAC address answers for %s", from,
                   speaker->is_carp ? "CARP" : "VRRP", (unsigned)speaker->id,
                   conf_address_text(&doctor->conf.addresses[answer->address], false, text));
        doctor_remedy(line,
                      "Give the VIP an unused address, or, if this cluster is to replace that "
                      "router, remove %s from the configuration of %s",
                      text, from);
        return;
    }
    doctor_say(line, DOCTOR_OK, "%s runs %s (id %u), but for no VIP of this cluster", from,
               speaker->is_carp ? "CARP" : "VRRP", (unsigned)speaker->id);
}

void doctor_vrrp(const struct doctor *doctor, struct doctor_line *line)
{
    if (!doctor->scan.listened) {
        doctor_say(line, DOCTOR_SKIP, "listening for VRRP and CARP needs CAP_NET_RAW");
        doctor_remedy_sudo(doctor, line);
        return;
    }
    for (unsigned i = 0; i < doctor->scan.vrrp_router_count; i++)
        judge_vrrp_router(doctor, &doctor->scan.vrrp_routers[i], line);
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK, "no VRRP or CARP advertisements seen in 2 s");
}
