// SPDX-License-Identifier: MIT
#include "host/vrrp_daemon.h"

#include "common/fd.h"
#include "conf/endpoint.h"
#include "host/packet.h"
#include "host/vrrp.h"
#include "text/buffer.h"

#include <errno.h>
#include <limits.h>
#include <netinet/in.h>
#include <string.h>

/* Fits an IPv6 address and a protocol in hexadecimal. */
#define LOCAL_BYTES 48

/* Returns 224.0.0.0 or ff0e::, which are never assigned to a multicast group [RFC 1112 4,
 * RFC 4291 2.7.1]. */
static struct conf_address marker_address(uint8_t family)
{
    return family == AF_INET ? (struct conf_address){.family = AF_INET, .bytes = {224}}
                             : (struct conf_address){.family = AF_INET6, .bytes = {0xff, 0x0e}};
}

int vrrp_daemon_open_marker(uint8_t family)
{
    const struct conf_address address = marker_address(family);
    struct sock_filter drop_all[] = {BPF_STMT(BPF_RET | BPF_K, 0)};
    union endpoint local;
    const socklen_t length = endpoint_fill(&address, 0, &local);
    const int fd = packet_open_raw_ip(family, VRRP_PROTOCOL, PACKET_FILTER(drop_all));

    return fd < 0 || bind(fd, &local.any, length) == 0 ? fd : fd_fail(fd);
}

/* Formats the marker's address as the kernel's table does: in 32-bit words of the host's order. */
static void format_marker(uint8_t family, char ret[static LOCAL_BYTES])
{
    const struct conf_address address = marker_address(family);

    ret[0] = '\0';
    for (unsigned at = 0; at < conf_family_bytes(family); at += sizeof(uint32_t)) {
        uint32_t word;

        memcpy(&word, &address.bytes[at], sizeof(word));
        (void)buffer_append(ret, LOCAL_BYTES, "%08X", word);
    }
}

unsigned vrrp_daemon_count_sockets(FILE *table, uint8_t family)
{
    char marker[LOCAL_BYTES], address[LOCAL_BYTES], protocol[5], line[512];
    unsigned sockets = 0, markers = 0;

    format_marker(family, marker);
    while (fgets(line, sizeof(line), table) != nullptr) {
        /* The column of the local port has the protocol. */
        if (sscanf(line, "%*s %32[0-9A-F]:%4s", address, protocol) != 2)
            continue;
        /* With `auth_type AH`, keepalived uses protocol 51 in place of 112. */
        if (strcmp(protocol, "0070") != 0 && strcmp(protocol, "0033") != 0)
            continue;
        if (strcmp(address, marker) == 0)
            markers++;
        else
            sockets++;
    }
    return sockets > markers ? sockets - markers : 0;
}

[[nodiscard]] static int has_socket(const char *root, uint8_t family)
{
    char path[PATH_MAX];

    (void)snprintf(path, sizeof(path), "%s/proc/net/%s", root, family == AF_INET ? "raw" : "raw6");
    FILE *table = fopen(path, "re");

    if (table == nullptr) /* a kernel without IPv6 has no table for it */
        return family == AF_INET6 && errno == ENOENT ? 0 : -errno;
    const unsigned count = vrrp_daemon_count_sockets(table, family);
    const bool has_failed = ferror(table) != 0;

    (void)fclose(table);
    return has_failed ? -EIO : count > 0;
}

int vrrp_daemon_is_running(const char *root)
{
    const int result = has_socket(root, AF_INET);

    return result != 0 ? result : has_socket(root, AF_INET6);
}
