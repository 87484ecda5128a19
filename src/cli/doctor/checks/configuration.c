// SPDX-License-Identifier: MIT
#include "checks/configuration.h"

#include "conf/key.h"
#include "conf/notes.h"
#include "facts/access.h"
#include "facts/files.h"
#include "facts/host.h"
#include "findings/remedy.h"
#include "host/leftover.h"
#include "launch/launch.h"
#include "shared/file_mode.h"
#include "status/network.h"

#include <errno.h>
#include <sodium.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define LIST_BYTES 300

/* Returns whether the unit makes this file readable before each start (tmpfiles.conf, vipgossipd
 * --groups). */
static bool is_made_readable(const char *path)
{
    return strcmp(path, "/etc/vipgossip/cluster.key") == 0 ||
           strcmp(path, "/etc/vipgossip/node.key") == 0 || strcmp(path, CONF_FILE_DEFAULT) == 0;
}

/* Checks that the unit's user can read the file; the doctor itself usually runs as root. */
static void check_unit_can_read(const struct doctor *doctor, const char *path,
                                struct doctor_line *line)
{
    struct passwd user;
    struct stat status;

    if (path[0] == '\0' || stat(path, &status) < 0 || !doctor_unit_user(doctor, &user) ||
        file_mode_allows(&status, &user, 4) ||
        (!doctor->status->is_known && is_made_readable(path)))
        return;
    doctor_say(line, doctor->status->is_known ? DOCTOR_WARN : DOCTOR_FAIL,
               "%s is not readable by the user of vipgossipd.service", path);
    doctor_remedy(line, "Run 'chgrp " DOCTOR_UNIT_USER " %s && chmod 640 %s'", path, path);
}

/* The combination may be intended, so the finding does not change the result. */
static void say_no_retry(void *arg, const char *problem)
{
    struct doctor_line *line = arg;

    doctor_say(line, line->result, "%s", problem);
    doctor_remedy(line, "Unless that is intended, " CONF_NO_RETRY_REMEDY);
    line->has_advice = true;
}

void doctor_configuration(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf *conf = &doctor->conf;

    if (doctor->has_conf) {
        doctor_say(line, DOCTOR_OK, "%s is valid: cluster %s, %u node%s, %u VIP%s", doctor->source,
                   conf->cluster, (unsigned)conf->node_count, doctor_plural(conf->node_count),
                   (unsigned)conf->vip_count, doctor_plural(conf->vip_count));
        check_unit_can_read(doctor, doctor->file != nullptr ? doctor->file : "", line);
        conf_notes_no_retry(conf, say_no_retry, line);
        return;
    }
    if (doctor_needs_root_for(doctor, doctor->file)) {
        /* Without a sign of a daemon either, nothing supports the result "ok". */
        if (doctor->socket_error == ENOENT || doctor->socket_error == ECONNREFUSED)
            doctor_say(line, DOCTOR_WARN, "no permission to read %s, and no daemon listens on %s",
                       doctor->file, doctor->socket);
        else
            doctor_say(line, DOCTOR_SKIP, "no permission to read %s", doctor->file);
        doctor_remedy_sudo(doctor, line);
        return;
    }
    if (launch_obstacle() != nullptr) {
        doctor_say(line, DOCTOR_FAIL, "%s", launch_obstacle());
        doctor_remedy(line, "Upgrade this host; the configuration has not been read");
        return;
    }
    doctor_say(line, DOCTOR_FAIL, "%s", doctor->conf_error.text);
    if (doctor->file != nullptr && access(doctor->file, F_OK) < 0 && errno == ENOENT)
        doctor_remedy(line, "Create the file (see vipgossip.conf(5)), or pass its path with %s",
                      doctor_quote(doctor, RUN_TOOL("doctor", .file = "FILE")).text);
    else if (doctor->file != nullptr)
        doctor_remedy(line, "Correct the file, then validate it with %s",
                      doctor_quote(doctor, RUN_DAEMON("-t", .file = doctor->file)).text);
    else
        doctor_remedy(line, "Correct the variables, then validate them with %s",
                      doctor_quote(doctor, RUN_DAEMON("-t")).text);
}

/* Returns a file with a secret that this user may not read, or nullptr. */
static const char *find_unreadable_secret(const struct doctor *doctor)
{
    const struct conf *conf = &doctor->conf;

    if (conf->key_text[0] == '\0' && doctor_needs_root_for(doctor, conf->key_file))
        return conf->key_file;
    if (doctor_needs_root_for(doctor, conf->node_key_file))
        return conf->node_key_file;
    return doctor_needs_root_for(doctor, conf->webhook_file) ? conf->webhook_file : nullptr;
}

/* The error may concern the cluster key, the node key or the webhook's file. */
static void say_bad_key(const struct conf_error *error, struct doctor_line *line)
{
    const char *advice = error->advice_at == 0
                             ? "correct that file, or its setting in the configuration"
                             : error->text + error->advice_at + strlen(CONF_ADVICE);

    doctor_say(line, DOCTOR_FAIL, "%.*s",
               error->advice_at == 0 ? (int)sizeof(error->text) : error->advice_at, error->text);
    doctor_advise(line, "%s", advice);
}

void doctor_key(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf *conf = &doctor->conf;
    const bool in_text = conf->key_text[0] != '\0';
    const char *unreadable = find_unreadable_secret(doctor);
    struct conf_keys keys;
    struct conf_error error = {};

    if (unreadable != nullptr) {
        doctor_say(line, DOCTOR_SKIP, "no permission to read %s", unreadable);
        doctor_remedy_sudo(doctor, line);
        return;
    }
    if (conf_keys_read(conf, &keys, &error) < 0) {
        say_bad_key(&error, line);
        return;
    }
    doctor_say(line, DOCTOR_OK, "%s has %s", in_text ? "VIPGOSSIP_KEY" : conf->key_file,
               keys.cluster_count == 2 ? "two keys; the first one signs" : "one key");
    if (keys.has_node_key)
        doctor_say(line, DOCTOR_OK, "%s matches this node's public_key", conf->node_key_file);
    sodium_memzero(&keys, sizeof(keys));
    if (!in_text)
        check_unit_can_read(doctor, conf->key_file, line);
    check_unit_can_read(doctor, conf->node_key_file, line);
    check_unit_can_read(doctor, conf->webhook_file, line);
}

#define LOCAL_MAX 64 /* maximum number of host addresses listed */

/* Lists the addresses of this host, other than those of lo. */
static void list_host_addresses(const struct doctor *doctor, char ret[static LIST_BYTES])
{
    struct conf_address addresses[LOCAL_MAX] = {};
    size_t count = 0;

    EACH_HOST_ADDRESS (own, doctor)
        if (count < LOCAL_MAX && !conf_address_is_loopback(&own->address) &&
            own->ifindex != KERNEL_LOOPBACK)
            addresses[count++] = own->address;
    local_list_addresses(addresses, count, ret, LIST_BYTES);
}

static void say_unknown_node(const struct doctor *doctor, struct doctor_line *line)
{
    char configured[LIST_BYTES];
    char here[LIST_BYTES];
    const int matches = __builtin_popcountll(host_find_nodes(&doctor->host, &doctor->conf));

    local_list_nodes(&doctor->conf, configured, sizeof(configured));
    list_host_addresses(doctor, here);
    if (doctor->conf.self_name[0] != '\0')
        doctor_say(line, DOCTOR_FAIL, "\"%s\" is not a configured node", doctor->conf.self_name);
    else
        doctor_say(line, DOCTOR_FAIL, "this host (%s) matches %s of the nodes' addresses (%s)",
                   here, matches > 1 ? "several" : "none", configured);
    doctor_remedy(line,
                  "Correct this host's address in %s on every node, or name the node with "
                  "'vipgossipd -n NODE' or VIPGOSSIP_NODE=NODE",
                  advice_configuration(doctor->status));
}

/* Guesses which interface has lost this node's address: the only one that is up without IPv4. VIPs
 * do not count, because an isolated node may have claimed them. */
static const struct kernel_link *find_interface_without_ipv4(const struct doctor *doctor)
{
    const struct kernel_link *home = nullptr;

    for (size_t i = 0; i < doctor->host.link_count; i++) {
        const struct kernel_link *link = &doctor->host.links[i];

        if (!link->ethernet || !link->up || link->master != 0 ||
            doctor_has_own_ipv4(doctor, link->name))
            continue;
        if (home != nullptr)
            return nullptr;
        home = link;
    }
    return home;
}

/* Returns the common prefix length of the nodes' first addresses, at most 24. */
static unsigned common_prefix(const struct doctor *doctor)
{
    const struct conf *conf = &doctor->conf;
    unsigned prefix = 24;

    for (unsigned i = 0; i < conf->node_count; i++)
        while (
            prefix > 0 && conf->nodes[i].addresses[0].family == AF_INET &&
            !conf_same_network(&conf->nodes[i].addresses[0], &conf->nodes[0].addresses[0], prefix))
            prefix--;
    return prefix;
}

/* Reports that this node has no address, unless a running daemon already does so. */
static void say_no_address(const struct doctor *doctor, struct doctor_line *line)
{
    if (doctor->status->waits_for != nullptr) {
        doctor_say(line, DOCTOR_SKIP, "this node has no usable address yet");
        return;
    }
    EACH_HOST_ADDRESS (own, doctor) {
        if (doctor_find_vip(doctor, &own->address) != nullptr &&
            leftover_why_needed_alone(&doctor->conf, &doctor->host, own) != nullptr) {
            doctor_say(line, DOCTOR_FAIL, "this host's only address in the network is a VIP");
            doctor_remedy(line, "Give the VIP an unused address");
            return;
        }
    }
    doctor_say(line, DOCTOR_FAIL, "this host has no address in a VIP's network");
    doctor_remedy(line, "Add such an address, correct the VIP's address, or set join");
}

void doctor_node(const struct doctor *doctor, struct doctor_line *line)
{
    char list[LIST_BYTES];

    if (doctor->self < 0) {
        say_unknown_node(doctor, line);
        return;
    }
    const struct conf_node *node = &doctor->conf.nodes[doctor->self];
    if (node->address_count == 0) {
        say_no_address(doctor, line);
        return;
    }
    local_list_addresses(node->addresses, node->address_count, list, sizeof(list));
    const bool is_here = (host_find_nodes(&doctor->host, &doctor->conf) >> doctor->self & 1) != 0;
    if (is_here && doctor->scan.has_duplicate) {
        const char *mac = CONF_MAC_STRING(doctor->scan.duplicate_mac);

        doctor_say(line, DOCTOR_FAIL,
                   "another host (%s) also has this node's address (%s); it may be a clone", mac,
                   list);
        doctor_remedy(line, "To fix this, %s",
                      advice_for_clone(doctor->status,
                                       advice_format("the host with MAC address %s", mac).text)
                          .text);
        return;
    }
    if (is_here) {
        doctor_say(line, DOCTOR_OK, "this host is node %s%s (%s)", node->name,
                   node->witness ? ", a witness" : "", list);
        return;
    }
    doctor_say(line, DOCTOR_FAIL, "this is node %s, but its address %s is missing from this host",
               node->name, list);
    const struct kernel_link *home = find_interface_without_ipv4(doctor);
    if (home != nullptr && node->addresses[0].family == AF_INET)
        doctor_remedy(line,
                      "Run 'ip address add %s/%u dev %s' (check the prefix length), or correct the "
                      "address of node \"%s\"",
                      CONF_ADDRESS_STRING(&node->addresses[0]), common_prefix(doctor), home->name,
                      node->name);
    else
        doctor_remedy(line, "Add that address to this host, or correct the address of node \"%s\"",
                      node->name);
}

/* Returns whether the inodes are used up. A file system without an inode limit has f_files 0. */
static bool is_without_inodes(const struct statvfs *space)
{
    return space->f_files > 0 && space->f_favail == 0;
}

/* Checks access as the unit's user, because root may write anywhere. */
void doctor_state_dir(const struct doctor *doctor, struct doctor_line *line)
{
    const char *path = doctor->conf.state_dir;
    struct statvfs space;
    struct passwd user;
    struct stat status;

    if (stat(path, &status) < 0 && errno == ENOENT) {
        doctor_say(line, DOCTOR_OK, "%s does not exist yet; it is created at startup", path);
        return;
    }
    if (stat(path, &status) < 0) {
        doctor_say(line, DOCTOR_SKIP, "cannot access %s: %s", path, strerror(errno));
        doctor_remedy_sudo(doctor, line);
        return;
    }
    if (!S_ISDIR(status.st_mode)) {
        doctor_say(line, DOCTOR_FAIL,
                   "%s is not a directory, so a drain would not survive a restart", path);
        doctor_remedy(line,
                      "Set state_dir to a directory, or move that file away if nothing needs it");
    } else if (strcmp(path, CONF_STATE_DIR) != 0 && /* systemd chowns the default directory */
               doctor_unit_user(doctor, &user) && !file_mode_allows(&status, &user, 2)) {
        doctor_say(line, DOCTOR_WARN,
                   "%s is not writable by the user of vipgossipd.service, so a drain would not "
                   "survive a restart",
                   path);
        doctor_remedy(line,
                      "If nothing else uses that directory, run 'chown -R " DOCTOR_UNIT_USER
                      ": %s'; otherwise set state_dir to a directory of its own",
                      path);
    } else if (geteuid() == 0 && access(path, W_OK) < 0) {
        doctor_say(line, DOCTOR_FAIL, "%s is not writable: %s", path, strerror(errno));
        doctor_remedy(
            line, "Make it writable ('findmnt -T %s' shows its mount), or change state_dir", path);
    } else if (statvfs(path, &space) == 0 && (space.f_bavail == 0 || is_without_inodes(&space))) {
        doctor_say(line, DOCTOR_FAIL,
                   "the file system of %s is full, so a drain would not survive a restart", path);
        doctor_remedy(
            line,
            "Free some space; run 'du -xah $(stat -c %%m %s) | sort -h | tail' to find large files",
            path);
    } else if (doctor->status->drain.error != nullptr) {
        doctor_say(line, DOCTOR_FAIL, "vipgossipd could not store the drain state in %s: %s", path,
                   doctor->status->drain.error);
        doctor_remedy(line, "Correct the cause, then repeat %s or %s",
                      doctor_quote(doctor, RUN_TOOL("drain")).text,
                      doctor_quote(doctor, RUN_TOOL("undrain")).text);
    } else {
        doctor_say(line, DOCTOR_OK, "the drain state is stored in %s", path);
    }
}
