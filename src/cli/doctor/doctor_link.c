// SPDX-License-Identifier: MIT
/*
 * Of the doctor: the interfaces of the VIPs, the addresses on them, and other programs that manage
 * them.
 */
#include "doctor.h"

#include "conf/routed.h"
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

/* The largest datagram [SPEC D2] with the headers of UDP and IPv6. */
#define MTU_NEEDED 1448

static void say_no_interface(const struct doctor *doctor, const struct conf_vip *vip,
                             struct doctor_line *line)
{
    char text[CONF_ADDRESS_TEXT];

    doctor_say(
        line, DOCTOR_FAIL,
        "VIP %s: no connected network of this host contains %s, and vipgossipd waits for one",
        vip->name, conf_address_text(&doctor->conf.addresses[vip->address_first], false, text));
    doctor_remedy(line,
                  "Give this host an address of that network ('ip route' shows those that there "
                  "are); or, in vip \"%s\", name the other nodes alone in `nodes` if this one is "
                  "never to hold it, or the interface: interface = \"eth0\" (VIPGOSSIP_INTERFACE "
                  "without a file)",
                  vip->name);
}

/* What an interface is a port of, or NULL. */
static const struct host_link *find_switch(const struct host *host, const struct host_link *link)
{
    const struct host_link *master = link->master != 0 ? host_find_link(host, link->master) : NULL;

    return master != NULL && kernel_is_switch(master->kind) ? master : NULL;
}

/* It tells each client the MAC address of one of its ports, which the others do not know. */
static bool balances_answers(const struct doctor *doctor, const struct host_link *link)
{
    char path[DOCTOR_PATH_MAX];
    char mode[64];

    (void)snprintf(path, sizeof(path), "/sys/class/net/%s/bonding/mode", link->name);
    return doctor_read(doctor, path, mode, sizeof(mode)) &&
           strncmp(mode, "balance-alb", sizeof("balance-alb") - 1) == 0;
}

/* " && ip route replace default via 10.0.0.254 dev br0", if the default route leaves by `link`. */
static void find_default_route(const struct doctor *doctor, const struct host_link *link,
                               const char *to, char text[static 128])
{
    char table[DOCTOR_FILE_MAX];

    text[0] = '\0';
    (void)doctor_read(doctor, "/proc/net/route", table, sizeof(table));
    for (const char *at = strchr(table, '\n'); at != NULL; at = strchr(at + 1, '\n')) {
        const size_t length = strlen(link->name);
        struct conf_address address = {.family = AF_INET, .prefix = 32};
        char gateway_text[CONF_ADDRESS_TEXT];
        unsigned long destination;
        uint32_t gateway;
        char *end;

        if (strncmp(at + 1, link->name, length) != 0 || at[1 + length] != '\t')
            continue;
        destination = strtoul(at + 1 + length, &end, 16);
        gateway = (uint32_t)strtoul(end, NULL, 16);
        if (destination != 0 || gateway == 0)
            continue;
        memcpy(address.bytes, &gateway, sizeof(gateway));
        (void)snprintf(text, 128, " && ip route replace default via %s dev %s",
                       conf_address_text(&address, false, gateway_text), to);
        return;
    }
}

/* The host's own address has to move to the bridge; on the port even its neighbours lose it. */
static void say_port(const struct doctor *doctor, const struct host_link *link,
                     const struct host_link *master, struct doctor_line *line)
{
    bool moves = false;

    doctor_say(line, DOCTOR_FAIL, "%s is a port of %s: nobody reaches an address there", link->name,
               master->name);
    for (size_t i = 0; i < doctor->host.address_count; i++) {
        const struct kernel_address *address = &doctor->host.addresses[i];
        char text[CONF_ADDRESS_TEXT];
        char route[128];

        if (address->ifindex != link->ifindex || address->address.family != AF_INET ||
            doctor_find_vip(doctor, &address->address) != NULL)
            continue;
        (void)conf_address_text(&address->address, true, text);
        find_default_route(doctor, link, master->name, route);
        doctor_remedy(
            line,
            "Type 'ip link set %s up && ip address del %s dev %s && ip address add %s dev "
            "%s%s', and write the same into the configuration of the network",
            master->name, text, link->name, text, master->name, route);
        moves = true;
    }
    for (unsigned i = 0; i < doctor->conf.vip_count; i++)
        moves = moves && strcmp(doctor->conf.vips[i].interface, link->name) != 0;
    if (!moves)
        doctor_remedy(line,
                      "Set interface = \"%s\" in the vip section, then type 'vipgossip reload'",
                      master->name);
}

static void look_at_link(const struct doctor *doctor, const char *name, struct doctor_line *line)
{
    const struct host_link *link = host_find_link_named(&doctor->host, name);
    const struct host_link *master = link != NULL ? find_switch(&doctor->host, link) : NULL;

    if (link == NULL) {
        doctor_say(line, DOCTOR_FAIL, "there is no interface %s", name);
        doctor_remedy(line, "Correct interface in the vip section; 'ip link' shows which there "
                            "are");
    } else if (!link->up) {
        doctor_say(line, DOCTOR_FAIL, "%s is down", name);
        doctor_remedy(line, "Type 'ip link set %s up'", name);
    } else if (!link->carrier) {
        doctor_say(line, DOCTOR_FAIL, "%s has no carrier", name);
        doctor_remedy(line,
                      "Look at its cable and the port of the switch; 'ip link show %s' says "
                      "LOWER_UP once it is well",
                      name);
    } else if (master != NULL) {
        say_port(doctor, link, master, line);
    } else if (balances_answers(doctor, link)) {
        doctor_say(line, DOCTOR_WARN,
                   "%s is a bond in mode balance-alb and answers with the MAC addresses of its "
                   "ports: the other nodes take them for hosts outside the cluster",
                   name);
        doctor_remedy(line, "Give it the mode active-backup, 802.3ad or balance-tlb");
    } else if (conf_is_routed(name)) {
        doctor_say(line, DOCTOR_OK,
                   "%s is up; a routing daemon or a cloud hook must bring its VIPs here", name);
    } else if (!link->ethernet) {
        doctor_say(line, DOCTOR_WARN, "%s is no Ethernet: nobody can be told who holds the VIP",
                   name);
        doctor_remedy(line,
                      "Name another interface in the vip section, or see to it that %s is "
                      "routed to the holder",
                      name);
    } else {
        doctor_say(line, DOCTOR_OK, "%s is up", name);
    }
}

void doctor_interface(const struct doctor *doctor, struct doctor_line *line)
{
    char name[16];

    for (unsigned i = 0; i < doctor->conf.vip_count; i++) {
        doctor_vip_interface(doctor, &doctor->conf.vips[i], name);
        if (name[0] == '\0' && doctor_is_candidate(doctor, &doctor->conf.vips[i]))
            say_no_interface(doctor, &doctor->conf.vips[i], line);
    }
    doctor_each_interface(doctor, 0, line, look_at_link);
}

/* See network.c of the keeper. */
static bool brings_network(const struct conf_vip *vip, const struct conf_address *address)
{
    return vip->interface[0] != '\0' && address->family == AF_INET && address->prefix < 32;
}

static void say_edge(const struct conf_vip *vip, const struct conf_address *address,
                     const struct local_route *route, struct doctor_line *line)
{
    char network[CONF_ADDRESS_TEXT];
    char text[CONF_ADDRESS_TEXT];

    doctor_say(line, DOCTOR_FAIL,
               "%s of VIP %s is the network or broadcast address of %s: no host is reached there",
               conf_address_text(address, false, text), vip->name,
               conf_address_text(&route->network, true, network));
    doctor_remedy(line, "Give VIP \"%s\" an address between the first and the last one of %s",
                  vip->name, network);
}

void doctor_route(const struct doctor *doctor, struct doctor_line *line)
{
    const struct host *host = &doctor->host;
    char text[CONF_ADDRESS_TEXT];
    char name[16];
    unsigned count = 0;
    bool any_routed = false;

    for (unsigned i = 0; i < doctor->conf.vip_count; i++) {
        const struct conf_vip *vip = &doctor->conf.vips[i];

        if (conf_is_routed(vip->interface)) {
            any_routed = true;
            continue;
        }
        doctor_vip_interface(doctor, vip, name);
        for (unsigned j = 0; name[0] != '\0' && j < vip->address_count; j++) {
            const struct conf_address *address = &doctor->conf.addresses[vip->address_first + j];
            const struct local_route *route =
                local_find_route(address, host->routes, host->route_count);
            const struct host_link *link =
                route != NULL ? host_find_link(host, route->ifindex) : NULL;

            count++;
            if (route != NULL && local_is_edge(address, route))
                say_edge(vip, address, route, line);
            if (link == NULL && brings_network(vip, address))
                continue;
            if (link != NULL && (vip->interface[0] == '\0' || strcmp(link->name, name) == 0))
                continue; /* without `interface`, the route of each address decides */
            doctor_say(line, DOCTOR_WARN, "%s of VIP %s goes on %s, but %s%s",
                       conf_address_text(address, false, text), vip->name, name,
                       link != NULL ? "its network is on " : "no network there contains it",
                       link != NULL ? link->name : "");
            doctor_remedy(line,
                          "Keep it if routers send it there; else correct interface or address of "
                          "vip \"%s\" ('ip route get %s' shows the way)",
                          vip->name, text);
        }
    }
    if (count > 0)
        doctor_say(line, DOCTOR_OK, "a connected network contains the address%s of every VIP%s",
                   count == 1 ? "" : "es", any_routed ? " that is not routed" : "");
    else if (any_routed)
        doctor_say(line, DOCTOR_OK, "a routed VIP needs no connected network");
    else
        doctor_say(line, DOCTOR_SKIP, "the interface of no VIP is known");
}

/* Files that may add an address at boot. */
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

    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        (void)snprintf(found, DOCTOR_PATH_MAX, "%s", files[i]);
        if (doctor_file_mentions(doctor, files[i], address))
            return true;
    }
    for (size_t i = 0; i < sizeof(directories) / sizeof(directories[0]); i++)
        if (doctor_mentions(doctor, directories[i], address, found))
            return true;
    return false;
}

/* Addresses of a VIP that are on this host, and that vipgossip did not put there. */
static void say_foreign(const struct doctor *doctor, const struct kernel_address *address,
                        struct doctor_line *line)
{
    const struct host_link *link = host_find_link(&doctor->host, address->ifindex);
    const char *interface = link != NULL ? link->name : "?";
    char text[CONF_ADDRESS_TEXT];
    char whole[CONF_ADDRESS_TEXT];
    char origin[DOCTOR_PATH_MAX];
    long pid;
    const char *rival = doctor_find_rival(doctor, &pid);

    (void)conf_address_text(&address->address, false, text);
    (void)conf_address_text(&address->address, true, whole);
    if (link != NULL && link->isolated && address->address.family == AF_INET &&
        (link->ifindex == KERNEL_LOOPBACK || strcmp(link->name, "kube-ipvs0") == 0)) {
        doctor_say(line, DOCTOR_FAIL,
                   "%s is on %s, and this host answers ARP for it whether it holds the VIP or not",
                   text, interface);
        doctor_remedy(line,
                      "Run 'sysctl -w net.ipv4.conf.all.arp_ignore=1 "
                      "net.ipv4.conf.all.arp_announce=2' (kube-proxy: strictARP), or 'ip addr del "
                      "%s dev %s' if the address is not needed there",
                      whole, interface);
    } else if (rival != NULL) {
        doctor_say(line, DOCTOR_FAIL,
                   "%s is on %s and vipgossip did not put it there: %s (pid %ld) runs here, likely "
                   "it did",
                   text, interface, rival, pid);
        doctor_remedy(line,
                      "Stop %s on all other hosts first, or one of them takes the address; then "
                      "type 'systemctl disable --now %s' here and, if the address is still there, "
                      "'ip addr del %s dev %s'",
                      rival, rival, whole, interface);
    } else if (find_origin(doctor, text, origin)) {
        doctor_say(line, DOCTOR_FAIL,
                   "%s is on %s and vipgossip did not put it there: it is written in %s", text,
                   interface, origin);
        doctor_remedy(line, "Remove it from %s, then type 'ip addr del %s dev %s'", origin, whole,
                      interface);
    } else {
        doctor_say(line, DOCTOR_FAIL,
                   "%s is on %s and vipgossip did not put it there; who did is not known", text,
                   interface);
        doctor_remedy(line,
                      "Type 'ip addr del %s dev %s'; vipgossipd never takes such an address "
                      "away",
                      whole, interface);
    }
}

static void say_own(const struct doctor *doctor, const struct kernel_address *address,
                    struct doctor_line *line)
{
    const struct host_link *link = host_find_link(&doctor->host, address->ifindex);
    const char *interface = link != NULL ? link->name : "?";
    char text[CONF_ADDRESS_TEXT];

    (void)conf_address_text(&address->address, true, text);
    if (doctor->facts != NULL || doctor->socket_error == EACCES) {
        doctor_say(line, DOCTOR_OK, "%s is on %s, held by vipgossipd", text, interface);
    } else if (address->valid_s == UINT32_MAX) {
        doctor_say(line, DOCTOR_WARN, "%s is left on %s by a vipgossipd that was killed", text,
                   interface);
        doctor_remedy(line, "Type '%s', which removes it, or 'ip addr del %s dev %s'",
                      doctor_start_command(doctor), text, interface);
    } else {
        doctor_say(line, DOCTOR_OK, "%s is on %s for %u more seconds, left by an earlier run", text,
                   interface, (unsigned)address->valid_s);
    }
}

static void say_silent(const struct doctor *doctor, const struct kernel_address *address,
                       struct doctor_line *line)
{
    char text[CONF_ADDRESS_TEXT];

    doctor_say(line, DOCTOR_OK, "%s is on %s, where it answers no neighbour: that is no conflict",
               conf_address_text(&address->address, false, text),
               host_find_link(&doctor->host, address->ifindex)->name);
}

void doctor_address(const struct doctor *doctor, struct doctor_line *line)
{
    char release[128];
    bool has_mark;

    (void)doctor_read(doctor, "/proc/sys/kernel/osrelease", release, sizeof(release));
    has_mark = kernel_release_has_mark(release);
    for (size_t i = 0; i < doctor->host.address_count; i++) {
        const struct kernel_address *address = &doctor->host.addresses[i];

        if (doctor_find_vip(doctor, &address->address) == NULL)
            continue;
        if (doctor_is_silent(doctor, address))
            say_silent(doctor, address, line);
        else if (kernel_address_is_ours(address, has_mark))
            say_own(doctor, address, line);
        else
            say_foreign(doctor, address, line);
    }
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK, "no address of a VIP is on this host now");
}

void doctor_rivals(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf *conf = &doctor->conf;
    char text[CONF_ADDRESS_TEXT];
    char path[DOCTOR_PATH_MAX];
    long pid;
    const char *rival = doctor_find_rival(doctor, &pid);
    bool mentions = false;

    for (unsigned i = 0; i < conf->address_count && !mentions; i++) {
        (void)conf_address_text(&conf->addresses[i], false, text);
        mentions = doctor_mentions(doctor, "/etc/keepalived", text, path);
    }
    if (mentions && rival != NULL) {
        doctor_say(line, DOCTOR_FAIL, "%s runs here (pid %ld), and %s has the VIP %s", rival, pid,
                   path, text);
        doctor_remedy(
            line,
            "Type 'systemctl disable --now %s' on all nodes but one, which gets every VIP; then "
            "'systemctl enable --now vipgossipd' on every node, and stop the last one: the VIP "
            "moves within 100 ms, and 'vipgossip status' says who has it",
            rival);
    } else if (mentions) {
        doctor_say(line, DOCTOR_WARN, "%s still has the VIP %s; keepalived does not run now", path,
                   text);
        doctor_remedy(line, "Type 'systemctl disable keepalived', or it is back after a restart");
    } else if (rival != NULL) {
        doctor_say(line, DOCTOR_OK,
                   "%s runs here (pid %ld); nothing shows that it has a VIP of "
                   "ours",
                   rival, pid);
    } else {
        doctor_say(line, DOCTOR_OK, "no keepalived, ucarp or other holder of addresses runs here");
    }
}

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
        doctor_say(line, DOCTOR_OK, "systemd-networkd manages %s and keeps what others add",
                   link->name);
        return true;
    }
    name = strrchr(file, '/') != NULL ? strrchr(file, '/') + 1 : file;
    doctor_say(line, DOCTOR_WARN,
               "systemd-networkd manages %s and removes a VIP at 'networkctl reconfigure'; "
               "vipgossipd puts it back",
               link->name);
    doctor_remedy(line,
                  "Write '[Network]' and 'KeepConfiguration=yes' into "
                  "/etc/systemd/network/%s.d/vipgossip.conf, then type 'networkctl reload'; an "
                  "address from DHCP is kept then as well when its lease is over",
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
               "NetworkManager manages %s and removes a VIP when its connection is applied again; "
               "vipgossipd puts it back",
               link->name);
    doctor_remedy(line,
                  "Drain first when you type 'nmcli device reapply %s' or 'nmcli connection "
                  "up': 'vipgossip drain --wait 10s'",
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
            doctor_say(line, DOCTOR_OK,
                       "ifupdown configures %s; 'ifdown %s' takes the VIPs with it", name, name);
            found = true;
        }
    }
    if (doctor_find_process(doctor, "dhcpcd") != 0) {
        doctor_say(line, DOCTOR_OK, "dhcpcd runs, and removes no address but its own");
        found = true;
    }
    if (!found)
        doctor_say(line, DOCTOR_OK, "nobody else is seen to manage %s", name);
}

void doctor_manager(const struct doctor *doctor, struct doctor_line *line)
{
    doctor_each_interface(doctor, 0, line, look_for_managers);
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_SKIP, "the interface of no VIP is known");
}

void doctor_mtu(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf_node *self = &doctor->conf.nodes[doctor->self];

    for (size_t i = 0; i < doctor->host.address_count; i++) {
        const struct kernel_address *address = &doctor->host.addresses[i];
        const struct host_link *link = host_find_link(&doctor->host, address->ifindex);

        if (link == NULL || !local_has_node(self, &address->address, 1))
            continue;
        if (link->mtu >= MTU_NEEDED) {
            doctor_say(line, DOCTOR_OK, "%u on %s", (unsigned)link->mtu, link->name);
            continue;
        }
        doctor_say(line, DOCTOR_WARN,
                   "%u on %s: large datagrams (many VIPs, many nodes) travel in fragments, which "
                   "firewalls like to drop",
                   (unsigned)link->mtu, link->name);
        doctor_remedy(line, "Type 'ip link set %s mtu 1500' if the network bears it", link->name);
    }
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_SKIP, "no address of this node is here");
}
