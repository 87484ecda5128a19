// SPDX-License-Identifier: MIT
#include "gather.h"

#include "conf/environment.h"
#include "conf/members.h"
#include "facts/cluster.h"
#include "facts/processes.h"
#include "facts/scan.h"
#include "facts/systemd.h"
#include "facts/traffic.h"
#include "host/installed.h"
#include "host/locate.h"
#include "launch/reader.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

/* Connects to the daemon's socket, and returns 0 or the errno. `ret_pid` receives the listening
 * process, or 0 if that is in another pid namespace. */
static int try_socket(const char *path, long *ret_pid)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    struct ucred peer = {};
    socklen_t size = sizeof(peer);
    int result = 0;

    *ret_pid = 0;
    if (fd < 0 || strlen(path) >= sizeof(address.sun_path)) {
        result = fd < 0 ? errno : ENAMETOOLONG;
    } else {
        memcpy(address.sun_path, path, strlen(path) + 1);
        if (connect(fd, (const struct sockaddr *)&address, sizeof(address)) < 0)
            result = errno;
        else if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0)
            *ret_pid = peer.pid;
    }
    if (fd >= 0)
        (void)close(fd);
    return result;
}

bool doctor_find_daemon_file(const struct doctor *doctor, char *path, size_t size)
{
    long pid;

    return try_socket(doctor->socket, &pid) == 0 && doctor_find_file(doctor, pid, path, size);
}

/* Chooses the configuration as vipgossipd does. Without -c or environment variables, the running
 * daemon's file is preferred to the default. The file is parsed in a child process, because the
 * parser may exit. */
static void read_configuration(struct doctor *doctor, const char *given)
{
    const bool environment =
        given != nullptr ? conf_environment_is_used() : conf_environment_is_source();

    if (environment && given != nullptr) {
        (void)snprintf(doctor->conf_error.text, sizeof(doctor->conf_error.text),
                       "-c cannot be combined with %s: use either a file or the environment",
                       conf_environment_selector());
        doctor->source = given;
        return;
    }
    if (environment) {
        doctor->source = "the environment";
    } else {
        doctor->file = given != nullptr ? given : CONF_FILE_DEFAULT;
        if (given == nullptr &&
            doctor_find_daemon_file(doctor, doctor->daemon_file, sizeof(doctor->daemon_file)))
            doctor->file = doctor->daemon_file;
        doctor->source = doctor->file;
    }
    doctor->has_conf = reader_read(doctor->file, nullptr, &doctor->conf, &doctor->conf_error) == 0;
    if (doctor->has_conf && environment)
        locate_adapt_conf(&doctor->conf);
}

void doctor_guess_deployment(struct doctor *doctor)
{
    struct snapshot *ret = doctor->status;

    doctor_ask_for_unit_files(doctor);
    ret->lacks_units = doctor->unit_file[0] == '\0' && installed_lacks_units(doctor->root);
    ret->socket = doctor->socket;
    ret->config_file = doctor->file;
    ret->environment = doctor->file == nullptr;
    /* An image without our entrypoint may not set `container`. */
    ret->container = !doctor_has_systemd(doctor) &&
                     (ret->environment || getenv("container") != nullptr || getpid() == 1 ||
                      doctor_find_process(doctor, "vipgossipd") == 1);
}

/* Fetches the status. Keeps the previous one if there is no reply. */
static void fetch_status(struct doctor *doctor)
{
    struct client_error error;
    long pid;

    doctor->socket_error = try_socket(doctor->socket, &pid);
    struct snapshot *status =
        doctor->socket_error == 0 ? snapshot_fetch(doctor->socket, &error) : nullptr;

    if (status == nullptr)
        return;
    snapshot_check_files(status);
    snapshot_free(doctor->status);
    doctor->status = status;
}

int doctor_find_self(const struct doctor *doctor)
{
    const char *name = snapshot_text_or(doctor->status->node, doctor->conf.self_name);

    if (name[0] != '\0' || !doctor->has_host)
        return conf_node_index(&doctor->conf, name);
    const uint64_t nodes = host_find_nodes(&doctor->host, &doctor->conf);
    return __builtin_popcountll(nodes) == 1 ? __builtin_ctzll(nodes) : -1;
}

void doctor_gather(struct doctor *doctor, const struct invocation *invocation)
{
    doctor->socket = invocation->socket;
    doctor->lacks_root = geteuid() != 0;
    read_configuration(doctor, invocation->config);
    doctor->has_host = host_read(&doctor->host) == 0;
    if (!invocation->socket_is_given && doctor->has_conf)
        doctor->socket = doctor->conf.control_socket;
    doctor_guess_deployment(doctor);
    fetch_status(doctor);
    doctor->self = -1;
    if (doctor->has_conf && doctor->conf.is_open)
        doctor_add_members(doctor);
    if (!doctor->has_conf)
        return;
    doctor->self = doctor_find_self(doctor);
    if (doctor->self >= 0)
        conf_set_self(&doctor->conf, doctor->self);
    if (doctor->has_host) {
        doctor_try_preserve_rules(doctor);
        doctor_find_detour(doctor);
        doctor_scan_network(doctor);
    }
    /* The daemon has seen the replies to these probes too, so fetch its status again. */
    if (doctor->status->is_known)
        fetch_status(doctor);
}
