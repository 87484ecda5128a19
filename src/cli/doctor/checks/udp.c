// SPDX-License-Identifier: MIT
#include "checks/udp.h"

#include "common/array.h"
#include "common/number.h"
#include "facts/cluster.h"
#include "facts/files.h"
#include "facts/host.h"
#include "facts/processes.h"
#include "findings/remedy.h"
#include "servers/running.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#define DAEMON      "vipgossipd"
#define SOCKETS_MAX 1024
#define PORTS_MAX   64 /* each port costs a search through /proc */

struct listeners {
    unsigned count;
    struct udp_socket all[SOCKETS_MAX];
};

static void add_listener(void *arg, const struct udp_socket *socket)
{
    struct listeners *listeners = arg;

    if (!socket->is_connected && listeners->count < SOCKETS_MAX)
        listeners->all[listeners->count++] = *socket;
}

static bool is_wildcard(const struct conf_address *address)
{
    return conf_address_equal(address, &(struct conf_address){.family = address->family});
}

/* Returns whether the port is in the range that client sockets use. */
static bool is_ephemeral(const struct doctor *doctor, unsigned port)
{
    char text[32];
    const char *rest = text;
    uint64_t first;

    if (!doctor_read(doctor, text, sizeof(text), "/proc/sys/net/ipv4/ip_local_port_range"))
        return false;
    (void)number_next(&rest, 10, &first);

    /* Tuning guides extend the range down to 1024, where it includes many service ports. */
    return port >= (first > 32768 ? first : 32768) && port <= number_leading(rest, 10);
}

static bool is_service_port(const struct doctor *doctor, unsigned port)
{
    /* Ports of DHCP clients, of SNMP traps and syslog (which never reply), and of multicast
     * discovery. */
    static const unsigned others[] = {68, 546, 162, 514, 1900, 3702, 5353, 5355};

    for (size_t i = 0; i < ARRAY_SIZE(others); i++)
        if (port == others[i])
            return false;
    return port != doctor->conf.port && !is_ephemeral(doctor, port);
}

/* Returns true for programs that only reserve a port for NAT, or that talk only to the other nodes'
 * own addresses. ntpd ignores its wildcard socket; doctor_servers() examines it. */
static bool is_exempt(const char *name)
{
    static const char *const names[] = {"docker-proxy", "dockerd",   "kube-proxy",
                                        "conmon",       "vipgossip", "ntpd"};

    for (size_t i = 0; i < ARRAY_SIZE(names); i++)
        if (strncmp(name, names[i], strlen(names[i])) == 0)
            return true;
    return false;
}

static bool has_option(int fd, int level, int option)
{
    int value = 0;
    socklen_t length = sizeof(value);

    return getsockopt(fd, level, option, &value, &length) == 0 && value != 0;
}

/* Returns whether the socket receives requests for this address, but cannot tell which address they
 * were sent to. */
static bool cannot_see_destination(int fd, const struct udp_socket *listener,
                                   const struct conf_address *address, const char *interface)
{
    char device[16] = "";
    socklen_t length = sizeof(device);

    if (getsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, device, &length) == 0 && device[0] != '\0' &&
        interface[0] != '\0' && strcmp(device, interface) != 0)
        return false;
    if (address->family == AF_INET &&
        (has_option(fd, IPPROTO_IP, IP_PKTINFO) || has_option(fd, IPPROTO_IP, IP_RECVORIGDSTADDR)))
        return false;
    if (listener->address.family == AF_INET)
        return address->family == AF_INET;
    if (address->family == AF_INET && has_option(fd, IPPROTO_IPV6, IPV6_V6ONLY))
        return false;
    return !has_option(fd, IPPROTO_IPV6, IPV6_RECVPKTINFO) &&
           !has_option(fd, IPPROTO_IPV6, IPV6_2292PKTINFO) &&
           !has_option(fd, IPPROTO_IPV6, IPV6_RECVORIGDSTADDR);
}

/* Returns whether another socket on this port receives the requests to this address. Servers such
 * as ntpd bind to each address as it appears. A standby lacks the VIP, so there a socket bound to
 * the node's own address counts as evidence. */
static bool has_own_socket(const struct doctor *doctor, const struct listeners *listeners,
                           unsigned port, const struct conf_address *address)
{
    for (unsigned i = 0; i < listeners->count; i++) {
        const struct udp_socket *other = &listeners->all[i];

        if (other->port != port)
            continue;
        if (conf_address_equal(&other->address, address))
            return true;
        if (doctor->self >= 0 && host_link_of(&doctor->host, address) == 0 &&
            conf_node_has_address(&doctor->conf.nodes[doctor->self], &other->address))
            return true;
    }
    return false;
}

/* Returns whether the kernel may send replies from the VIP. With `source` set, IPv6 may choose it,
 * and IPv4 does if the interface has no other address. */
static bool may_be_source(const struct doctor *doctor, const struct conf_vip *vip,
                          const struct conf_address *address, const char *interface)
{
    return vip->source && (address->family == AF_INET6 || !doctor_has_own_ipv4(doctor, interface));
}

/* Returns false for a pool's address that is free, or whose ports all lead to a container. */
static bool reaches_host(const struct doctor *doctor, const struct conf_vip *vip)
{
    const struct snapshot_vip *seen = snapshot_vip(doctor->status, vip->name);

    return vip->pool == 0 || (seen->pool_service != nullptr && seen->ports.count == 0);
}

/* Returns the first VIP address whose clients get replies from another address, or nullptr. */
static const struct conf_address *find_affected(const struct doctor *doctor,
                                                const struct listeners *listeners,
                                                const struct udp_socket *listener, int fd)
{
    EACH_CONF_VIP (vip, doctor) {
        if (!doctor_is_candidate(doctor, vip) || !reaches_host(doctor, vip))
            continue;
        for (unsigned j = 0; j < vip->address_count; j++) {
            const struct conf_address *address = &doctor->conf.addresses[vip->address_first + j];
            const char *interface = doctor_address_interface(doctor, vip, j);

            if (cannot_see_destination(fd, listener, address, interface) &&
                !may_be_source(doctor, vip, address, interface) &&
                !has_own_socket(doctor, listeners, listener->port, address))
                return address;
        }
    }
    return nullptr;
}

/* Returns a duplicate of the socket's descriptor, or -errno. Needs Linux 5.6 and ptrace access. */
[[nodiscard]] static int duplicate_descriptor(const struct doctor *doctor, long pid,
                                              unsigned long inode)
{
    const int theirs = doctor_find_descriptor(doctor, pid, inode);
    const int process = (int)syscall(SYS_pidfd_open, (pid_t)pid, 0);

    if (process < 0)
        return -errno;
    int fd = (int)syscall(SYS_pidfd_getfd, process, theirs, 0);
    if (fd < 0)
        fd = -errno;
    (void)close(process);
    return fd;
}

static const char *advice_for(const char *name)
{
    return strcmp(name, "unbound") == 0 ? "Set 'interface-automatic: yes' in unbound.conf"
                                        : "Bind the service to each address separately, including "
                                          "the VIP (this needs ip_nonlocal_bind)";
}

static void examine_listener(const struct doctor *doctor, const struct listeners *listeners,
                             const struct udp_socket *listener, struct doctor_line *line)
{
    char name[16] = "";
    const long pid = doctor_find_socket(doctor, listener->inode, name);

    if (is_exempt(name))
        return;
    if (pid == 0 && geteuid() == 0) {
        doctor_say(line, DOCTOR_OK,
                   "UDP port %u belongs to the kernel or to another container, and is not examined",
                   listener->port);
        return;
    }
    const int fd = pid == 0 ? -EPERM : duplicate_descriptor(doctor, pid, listener->inode);
    if (fd < 0) {
        doctor_say(line, DOCTOR_SKIP, "cannot examine UDP port %u: %s", listener->port,
                   strerror(-fd));
        return;
    }
    const struct conf_address *affected = find_affected(doctor, listeners, listener, fd);
    (void)close(fd);
    if (affected == nullptr)
        return;
    doctor_say(line, DOCTOR_WARN,
               "%s (pid %ld) listens on UDP port %u of %s, so it replies to clients of %s from the "
               "wrong address",
               name, pid, listener->port, listener->address.family == AF_INET ? "0.0.0.0" : "[::]",
               CONF_ADDRESS_STRING(affected));
    doctor_remedy(line, "%s", advice_for(name));
}

/* Returns whether an earlier socket has the same address and port. Multithreaded servers open one
 * socket per thread (SO_REUSEPORT). */
static bool is_duplicate(const struct listeners *listeners, const struct udp_socket *listener)
{
    for (const struct udp_socket *other = listeners->all; other < listener; other++)
        if (other->port == listener->port &&
            conf_address_equal(&other->address, &listener->address))
            return true;
    return false;
}

static void examine_all(const struct doctor *doctor, const struct listeners *listeners,
                        struct doctor_line *line)
{
    unsigned examined = 0;

    for (unsigned i = 0; i < listeners->count && examined < PORTS_MAX; i++) {
        const struct udp_socket *listener = &listeners->all[i];

        if (!is_wildcard(&listener->address) || !is_service_port(doctor, listener->port) ||
            is_duplicate(listeners, listener))
            continue;
        examined++;
        examine_listener(doctor, listeners, listener, line);
    }
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK,
                   "no UDP service replies to a VIP's clients from another address");
}

void doctor_udp_source(const struct doctor *doctor, struct doctor_line *line)
{
    struct listeners *listeners = calloc(1, sizeof(*listeners));

    if (listeners != nullptr &&
        running_each_socket(doctor->root, AF_INET, add_listener, listeners)) {
        (void)running_each_socket(doctor->root, AF_INET6, add_listener, listeners);
        examine_all(doctor, listeners, line);
    } else {
        doctor_say(line, DOCTOR_SKIP, "cannot read /proc/net/udp");
    }
    free(listeners);
}

static void note_first_on_port(void *arg, const struct udp_socket *socket)
{
    struct udp_socket *wanted = arg;

    if (wanted->inode == 0 && socket->port == wanted->port)
        *wanted = *socket;
}

/* Returns the inode of the first UDP socket on the configured port, or 0. */
static unsigned long find_port(const struct doctor *doctor)
{
    struct udp_socket wanted = {.port = doctor->conf.port};

    (void)running_each_socket(doctor->root, AF_INET, note_first_on_port, &wanted);
    (void)running_each_socket(doctor->root, AF_INET6, note_first_on_port, &wanted);
    return wanted.inode;
}

/* Writes the name of the node that has the sender's address, or else the address. */
static void name_sender(const struct doctor *doctor, const struct doctor_wrong_port *stray,
                        char text[static CONF_NAME_MAX + 1])
{
    const struct conf *conf = &doctor->conf;

    (void)conf_address_text(&stray->from, false, text);
    for (unsigned i = 0; i < conf->node_count; i++)
        if (conf_node_has_address(&conf->nodes[i], &stray->from))
            (void)snprintf(text, CONF_NAME_MAX + 1, "%s", conf->nodes[i].name);
}

static unsigned count_heard(const struct doctor *doctor)
{
    unsigned count = 0;

    for (unsigned i = 0; i < doctor->conf.node_count; i++)
        count += (int)i != doctor->self && doctor_is_heard(doctor, doctor->conf.nodes[i].name);
    return count;
}

/* Reports heartbeats that are sent to another port. The remedy assumes that the majority of nodes
 * has the right port. */
static void judge_wrong_ports(const struct doctor *doctor, struct doctor_line *line)
{
    const struct doctor_scan *scan = &doctor->scan;
    const struct snapshot *deployment = doctor->status;
    const bool is_here = scan->wrong_port_count > count_heard(doctor);
    const unsigned port = doctor->conf.port;
    char name[CONF_NAME_MAX + 1];

    for (unsigned i = 0; i < scan->wrong_port_count; i++) {
        const unsigned theirs = scan->wrong_ports[i].port;

        name_sender(doctor, &scan->wrong_ports[i], name);
        doctor_say(line, DOCTOR_FAIL, "%s sends heartbeats to port %u, but %s has port %u", name,
                   theirs, doctor->source, port);
        if (doctor->status->environment)
            doctor_remedy(line, "Set VIPGOSSIP_PORT=%u, then %s", is_here ? theirs : port,
                          advice_apply(deployment, is_here ? ADVICE_HERE : name).text);
        else if (is_here)
            doctor_remedy(line, "Set port = %u in %s, then %s", theirs, doctor->source,
                          doctor_advise_restart(doctor).text);
        else
            doctor_remedy(line, "Set port = %u in the configuration of %s, then %s", port, name,
                          advice_restart(deployment, name).text);
    }
}

void doctor_port(const struct doctor *doctor, struct doctor_line *line)
{
    const unsigned port = doctor->conf.port;
    const unsigned long inode = find_port(doctor);
    char name[16] = "";

    judge_wrong_ports(doctor, line);
    if (inode == 0 && (!doctor->status->is_known || doctor->status->waits_for != nullptr)) {
        doctor_say(line, DOCTOR_OK, "UDP port %u is free", port);
        return;
    }
    if (inode == 0) {
        doctor_say(line, DOCTOR_FAIL,
                   DAEMON " is running, but UDP port %u is not open in this network namespace",
                   port);
        doctor_remedy(
            line, "Run doctor where the daemon runs; if the port has changed, restart the daemon");
        return;
    }
    const long pid = doctor_find_socket(doctor, inode, name);
    if (strncmp(name, "vipgossip", strlen("vipgossip")) == 0 ||
        (pid == 0 && doctor->status->is_known)) {
        doctor_say(line, DOCTOR_OK, "UDP port %u is in use by " DAEMON, port);
        return;
    }
    if (pid != 0)
        doctor_say(line, DOCTOR_FAIL, "UDP port %u is used by %s (pid %ld)", port, name, pid);
    else
        doctor_say(line, DOCTOR_FAIL, "UDP port %u is used by another process", port);
    doctor_remedy(line, "Choose another port on every node, or stop that program if it is not "
                        "needed ('ss -ulpn' as root shows it)");
}
