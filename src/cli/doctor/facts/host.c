// SPDX-License-Identifier: MIT
/* Helpers with which the checks inspect the host: its files, and the interfaces of the VIPs. */
#include "facts/model.h"

#include "common/array.h"
#include "common/number.h"
#include "host/installed.h"
#include "import/daemons.h"
#include "text/buffer.h"
#include "text/textfile.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <linux/rtnetlink.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#define SYSTEMCTL "/usr/bin/systemctl"
#define FILES_MAX 256 /* files searched per directory */

struct doctor_path doctor_locate(const struct doctor *doctor, const char *path)
{
    struct doctor_path ret = {""};

    (void)buffer_append_whole(ret.text, sizeof(ret.text), "%s%s", doctor->root, path);
    return ret;
}

bool doctor_read(const struct doctor *doctor, char *text, size_t size, const char *format, ...)
{
    char path[DOCTOR_PATH_MAX];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(path, sizeof(path), format, arguments);
    va_end(arguments);
    const ssize_t length = textfile_read(doctor_locate(doctor, path).text, 0, text, size);

    if (length > 0 && text[length - 1] == '\n')
        text[length - 1] = '\0';
    return length >= 0;
}

bool doctor_exists(const struct doctor *doctor, const char *path)
{
    return access(doctor_locate(doctor, path).text, F_OK) == 0;
}

long doctor_read_number(const struct doctor *doctor, const char *format, ...)
{
    char path[DOCTOR_PATH_MAX];
    char text[64];
    const char *rest = text;
    uint64_t number;
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(path, sizeof(path), format, arguments);
    va_end(arguments);
    (void)doctor_read(doctor, text, sizeof(text), "%s", path);
    return number_next(&rest, 10, &number) && number <= LONG_MAX ? (long)number : -1;
}

bool doctor_find_value(const char *text, const char *key, char *value, size_t size)
{
    bool is_set = false;

    for (const char *line = text; line != nullptr; line = strchr(line, '\n')) {
        line += *line == '\n' ? 1 : 0;
        const char *found = unit_value_of(line, key);

        if (found == nullptr)
            continue;
        size_t length = strcspn(found, "\r\n");

        while (length > 0 && isblank((unsigned char)found[length - 1]))
            length--;
        (void)snprintf(value, size, "%.*s", (int)length, found);
        is_set = true;
    }
    return is_set;
}

bool doctor_is_yes(const char *value)
{
    static const char *const words[] = {"yes", "y", "true", "t", "on", "1"};

    for (size_t i = 0; i < ARRAY_SIZE(words); i++)
        if (strcasecmp(value, words[i]) == 0)
            return true;
    return false;
}

static bool is_part_of_word(char byte)
{
    return isalnum((unsigned char)byte) || byte == '.' || byte == ':';
}

bool doctor_file_mentions(const struct doctor *doctor, const char *path, const char *word)
{
    char text[DOCTOR_FILE_MAX];
    const size_t length = strlen(word);

    (void)doctor_read(doctor, text, sizeof(text), "%s", path);
    for (const char *at = strstr(text, word); at != nullptr; at = strstr(at + 1, word))
        if ((at == text || !is_part_of_word(at[-1])) && !is_part_of_word(at[length]))
            return true;
    return false;
}

bool doctor_mentions(const struct doctor *doctor, const char *directory, const char *word,
                     char found[static DOCTOR_PATH_MAX])
{
    DIR *listing = opendir(doctor_locate(doctor, directory).text);
    const struct dirent *entry;
    bool mentions = false;

    if (listing == nullptr)
        return false;
    for (unsigned i = 0; i < FILES_MAX && !mentions && (entry = readdir(listing)) != nullptr; i++) {
        (void)snprintf(found, DOCTOR_PATH_MAX, "%s/%s", directory, entry->d_name);
        mentions = entry->d_name[0] != '.' && doctor_file_mentions(doctor, found, word);
    }
    (void)closedir(listing);
    return mentions;
}

bool doctor_needs_root_for(const struct doctor *doctor, const char *path)
{
    return doctor->lacks_root && path != nullptr && access(path, R_OK) < 0 && errno == EACCES;
}

/* The socket's path is in the configuration, so a user who cannot read that may not find the
 * daemon. */
bool doctor_is_locked_out(const struct doctor *doctor)
{
    return !doctor->status->is_known &&
           (doctor->socket_error == EACCES || doctor->socket_error == EPERM ||
            doctor_needs_root_for(doctor, doctor->file));
}

bool doctor_is_witness(const struct doctor *doctor)
{
    return doctor->self >= 0 && doctor->conf.nodes[doctor->self].witness;
}

bool doctor_is_candidate(const struct doctor *doctor, const struct conf_vip *vip)
{
    return doctor->self < 0 || (vip->candidates >> doctor->self & 1) != 0;
}

const char *doctor_address_interface(const struct doctor *doctor, const struct conf_vip *vip,
                                     unsigned index)
{
    const struct conf_address *addresses = &doctor->conf.addresses[vip->address_first];
    const struct host *host = &doctor->host;
    const struct kernel_link *link;

    if (!doctor_is_candidate(doctor, vip))
        return "";
    if (vip->interface[0] != '\0') { /* may be an altname; /proc has the primary name */
        link = host_find_link_named(host, vip->interface);
        return link != nullptr ? link->name : vip->interface;
    }
    link = host_find_link(host,
                          local_find_interface(&addresses[index], host->routes, host->route_count));
    if (link == nullptr)
        link = host_find_link(host,
                              local_find_interface(&addresses[0], host->routes, host->route_count));
    return link != nullptr ? link->name : "";
}

const char *doctor_vip_interface(const struct doctor *doctor, const struct conf_vip *vip)
{
    return doctor_address_interface(doctor, vip, 0);
}

bool doctor_has_own_ipv4(const struct doctor *doctor, const char *interface)
{
    const struct kernel_link *link = host_find_link_named(&doctor->host, interface);

    EACH_HOST_ADDRESS (address, doctor)
        if (link != nullptr && address->ifindex == link->ifindex &&
            address->address.family == AF_INET && address->scope < RT_SCOPE_HOST &&
            doctor_find_vip(doctor, &address->address) == nullptr)
            return true;
    return false;
}

const char *doctor_find_mac(const struct doctor *doctor, const uint8_t *mac)
{
    for (size_t i = 0; i < doctor->host.link_count; i++)
        if (doctor->host.links[i].ethernet &&
            memcmp(doctor->host.links[i].mac, mac, KERNEL_MAC_BYTES) == 0)
            return doctor->host.links[i].name;
    return nullptr;
}

/* Heuristic: an address that a program added is either listed after the host's primary address, or
 * is a /32 or /128. */
bool doctor_is_own_address(const struct doctor *doctor, const struct kernel_address *address)
{
    const struct kernel_link *link = host_find_link(&doctor->host, address->ifindex);
    const bool is_ipv4 = address->address.family == AF_INET;

    if (doctor_find_vip(doctor, &address->address) == nullptr ||
        (link != nullptr && link->isolated))
        return false;
    EACH_HOST_ADDRESS (other, doctor)
        if (other->ifindex == address->ifindex &&
            other->address.family == address->address.family && other->scope == RT_SCOPE_UNIVERSE &&
            doctor_find_vip(doctor, &other->address) == nullptr &&
            (address->address.prefix == (is_ipv4 ? 32 : 128) || (is_ipv4 && other < address)))
            return false;
    return true;
}

bool doctor_has_family(const struct doctor *doctor, uint8_t family)
{
    EACH_CONF_VIP (vip, doctor)
        if (conf_vip_has_family(&doctor->conf, vip, family))
            return true;
    return false;
}

void doctor_each_interface(const struct doctor *doctor, int family, struct doctor_line *line,
                           doctor_visit_interface *visit)
{
    const struct conf *conf = &doctor->conf;
    struct snapshot_list visited = {};

    EACH_CONF_VIP (vip, doctor)
        for (unsigned j = 0; j < vip->address_count; j++) {
            if (family != 0 && conf->addresses[vip->address_first + j].family != family)
                continue;
            const char *name = doctor_address_interface(doctor, vip, j);

            if (name[0] == '\0' || snapshot_has(&visited, name) || visited.count == VIPS_MAX)
                continue;
            snapshot_append(&visited, name);
            visit(doctor, name, line);
        }
}

const struct conf_vip *doctor_find_vip(const struct doctor *doctor,
                                       const struct conf_address *address)
{
    return conf_find_vip(&doctor->conf, address, "");
}

bool doctor_is_heard(const struct doctor *doctor, const char *name)
{
    const struct snapshot_node *node = snapshot_node(doctor->status, name);

    return node->state == NODE_IS_ALIVE && snapshot_equals(node->path, "direct");
}

bool doctor_read_unit(const struct doctor *doctor, char *text, size_t size)
{
    const char *path = installed_find_unit(doctor->root);

    text[0] = '\0';
    return path != nullptr && doctor_read(doctor, text, size, "%s", path);
}

bool doctor_has_systemd(const struct doctor *doctor)
{
    return installed_has_systemd(doctor->root);
}

bool doctor_starts_at_boot(const struct doctor *doctor, const char *unit)
{
    char path[DOCTOR_PATH_MAX];

    (void)snprintf(path, sizeof(path), "/etc/systemd/system/multi-user.target.wants/%s", unit);
    return doctor_exists(doctor, path);
}

struct unit doctor_show_unit(const struct doctor *doctor, const char *name)
{
    return unit_show_with(doctor_locate(doctor, SYSTEMCTL).text, name);
}

bool doctor_has_unit(const struct doctor *doctor, const char *name)
{
    if (!doctor_has_systemd(doctor))
        return false;
    const struct unit unit = doctor_show_unit(doctor, name);
    const bool ret = unit_has(&unit, "LoadState", "loaded") || unit_is_up(&unit);

    unit_free(unit);
    return ret;
}

const char *doctor_keepalived_unit(const struct doctor *doctor)
{
    return doctor_has_systemd(doctor) ? daemons_choose_unit(doctor_locate(doctor, SYSTEMCTL).text)
                                      : UNIT_KEEPALIVED;
}

const char *doctor_plural(unsigned count)
{
    return count == 1 ? "" : "s";
}
