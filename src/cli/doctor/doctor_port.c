// SPDX-License-Identifier: MIT
/*
 * Of the doctor: the UDP port, here and on the other nodes.
 */
#include "doctor.h"
#include "status/advice.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DAEMON "vipgossipd"

/* The begin of field number `index` of a line, or its end. */
static const char *find_field(const char *line, unsigned index)
{
    line += strspn(line, " ");
    for (; index > 0; index--) {
        line += strcspn(line, " \n");
        line += strspn(line, " ");
    }
    return line;
}

/* Fields of a line of /proc/net/udp:
 * "12: 0A4D0001:1BC8 00000000:0000 07 00000000:00000000 00:00000000 00000000 0 0 777 ..." */
#define FIELD_LOCAL 1
#define FIELD_INODE 9

/* The inode of the first UDP socket on that port, 0: there is none. */
static unsigned long find_port(const char *table, unsigned port)
{
    for (const char *at = strchr(table, '\n'); at != NULL; at = strchr(at + 1, '\n')) {
        const char *local = find_field(at + 1, FIELD_LOCAL);
        const char *colon = local + strcspn(local, ": \n");

        if (*colon == ':' && strtoul(colon + 1, NULL, 16) == port)
            return strtoul(find_field(at + 1, FIELD_INODE), NULL, 10);
    }
    return 0;
}

static unsigned long find_port_in(const struct doctor *doctor, const char *path)
{
    const size_t size = 1024UL * 1024UL;
    char *table = malloc(size);
    unsigned long inode = 0;

    if (table != NULL && doctor_read(doctor, path, table, size))
        inode = find_port(table, doctor->conf.port);
    free(table);
    return inode;
}

/* The node that has this address, or the address itself. */
static void name_stray(const struct doctor *doctor, const struct doctor_stray *stray,
                       char text[static CONF_NAME_MAX + 1])
{
    const struct conf *conf = &doctor->conf;

    (void)conf_address_text(&stray->from, false, text);
    for (unsigned i = 0; i < conf->node_count; i++)
        for (unsigned j = 0; j < conf->nodes[i].address_count; j++)
            if (conf_address_equal(&conf->nodes[i].addresses[j], &stray->from))
                (void)snprintf(text, CONF_NAME_MAX + 1, "%s", conf->nodes[i].name);
}

static unsigned count_heard(const struct doctor *doctor)
{
    unsigned count = 0;

    for (unsigned i = 0; i < doctor->conf.node_count; i++)
        count += (int)i != doctor->self && doctor_is_heard(doctor, doctor->conf.nodes[i].name);
    return count;
}

/* Heartbeats to another port: the smaller part of the nodes has the wrong one. */
static void judge_strays(const struct doctor *doctor, struct doctor_line *line)
{
    const struct doctor_wire *wire = &doctor->wire;
    const struct snapshot *deployment = doctor->status;
    const bool is_here = wire->stray_count > count_heard(doctor);
    const unsigned port = doctor->conf.port;
    char name[CONF_NAME_MAX + 1];

    for (unsigned i = 0; i < wire->stray_count; i++) {
        const unsigned theirs = wire->strays[i].port;

        name_stray(doctor, &wire->strays[i], name);
        doctor_say(line, DOCTOR_FAIL, "%s sends heartbeats to port %u, but %s has port %u", name,
                   theirs, doctor->source, port);
        if (doctor->status->environment)
            doctor_remedy(line, "Set VIPGOSSIP_PORT=%u, then %s", is_here ? theirs : port,
                          advice_apply(deployment, is_here ? "this host" : name).text);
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
    unsigned long inode = find_port_in(doctor, "/proc/net/udp");
    char name[16] = "";
    long pid;

    judge_strays(doctor, line);
    if (inode == 0)
        inode = find_port_in(doctor, "/proc/net/udp6");
    if (inode == 0 && (!doctor->status->is_known || doctor->status->waits_for != NULL)) {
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
    pid = doctor_find_socket(doctor, inode, name);
    if (strncmp(name, "vipgossip", strlen("vipgossip")) == 0 ||
        (pid == 0 && doctor->status->is_known)) {
        doctor_say(line, DOCTOR_OK, "UDP port %u is in use by " DAEMON, port);
        return;
    }
    doctor_say(line, DOCTOR_FAIL, "UDP port %u is used by %s (pid %ld)", port,
               pid != 0 ? name : "another process", pid);
    doctor_remedy(line, "Choose another port on every node, or stop that program if it is not "
                        "needed ('ss -ulpn' shows it)");
}
