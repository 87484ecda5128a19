// SPDX-License-Identifier: MIT
/*
 * `vipgossip report`: this node's status, doctor results, events, versions and configuration, and
 * what the other nodes last reported. The text is built in memory, and then redacted as a whole.
 */
#include "common/clock.h"
#include "conf/conf.h"
#include "doctor/command.h"
#include "redact.h"
#include "shared/duration.h"
#include "shared/file_mode.h"
#include "shared/subcommands.h"
#include "status/peer.h"
#include "text/textfile.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#define CONFIGURATION_MAX 262144

static void print_title(FILE *out, const char *title)
{
    (void)fprintf(out, "\n=== %s\n\n", title);
}

static void print_head(FILE *out)
{
    FILE *file = fopen("/etc/os-release", "re");
    struct utsname names;
    char line[256];

    (void)fprintf(
        out,
        "vipgossip report, created %.19sZ. Keys, passwords and program arguments are " SECRET_HIDDEN
        ".\n\nvipgossip  %s\n",
        clock_utc_text(clock_wall_ms()).text, VG_VERSION);
    if (uname(&names) == 0)
        (void)fprintf(out, "host       %s, Linux %s, %s\n", names.nodename, names.release,
                      names.machine);
    while (file != nullptr && fgets(line, sizeof(line), file) != nullptr)
        if (strncmp(line, "PRETTY_NAME=", 12) == 0)
            (void)fprintf(out, "system     %s", line + 12);
    if (file != nullptr)
        (void)fclose(file);
}

/* Prints "; drained for web, mail", or nothing for an empty list. */
static void print_list(const char *label, const struct snapshot_list *names, FILE *out)
{
    if (names->count == 0)
        return;
    (void)fprintf(out, "; %s ", label);
    for (size_t i = 0; i < names->count; i++)
        (void)fprintf(out, "%s%s", i > 0 ? ", " : "", names->items[i]);
}

static void print_age(const struct snapshot_node *node, FILE *out)
{
    const char *state = snapshot_text_or(snapshot_node_states[node->state], "unknown");
    const struct duration_text age = duration_from_ms(node->last_heard_ms);

    (void)fprintf(out, "%s (%s), ", node->name, state);
    if (node->last_heard_ms < 0)
        (void)fprintf(out, "never heard by this node\n");
    else if (node->state == NODE_IS_ALIVE)
        (void)fprintf(out, "last heard %s ago, %s:\n", age.text, snapshot_text_or(node->path, "-"));
    else
        (void)fprintf(out, "last heard %s ago, so this may be out of date:\n", age.text);
}

static void print_node(const struct snapshot_node *node, FILE *out)
{
    const struct snapshot_list *unheard = &node->unheard;

    (void)fprintf(out, "  %s; %s", node->healthy == TRUTH_NO ? "unhealthy" : "healthy",
                  node->drained == TRUTH_YES ? "drained" : "not drained");
    print_list("unhealthy for", &node->unhealthy_vips, out);
    print_list("drained for", &node->drained_vips, out);
    if (unheard->count == 0)
        (void)fprintf(out, "; hears every live node");
    print_list("does not hear", unheard, out);
    (void)fprintf(out, "\n  configuration %s, %s", snapshot_text_or(node->config_hash, "-"),
                  node->config == CONFIG_IS_DIFFERENT ? "differs from this node's"
                                                      : "same as on this node");
    print_list("differs in VIP", &node->config_vips, out);
    (void)fputc('\n', out);
}

static const char *role_of(const struct snapshot_vip *vip, const char *name)
{
    if (snapshot_has(&vip->faults, name))
        return "in fault";
    if (snapshot_has(&vip->holders, name))
        return "holder";
    if (snapshot_has(&vip->verified_by, name))
        return "not the holder, reaches the VIP";
    if (snapshot_has(&vip->unverified_by, name))
        return "not the holder, cannot reach the VIP";
    return "not the holder";
}

static void print_vip(const struct snapshot_node *node, const struct snapshot_vip *vip, FILE *out)
{
    const char *name = vip->name;
    const int64_t priority = snapshot_entry(&node->effective_priority, name).number;
    const char *elects = snapshot_entry(&node->elects, name).text;

    (void)fprintf(out, "  VIP %s: %s; ", name, role_of(vip, node->name));
    if (priority >= 0)
        (void)fprintf(out, "priority %" PRId64 "; ", priority);
    (void)fprintf(out, "elects %s\n", elects != nullptr ? elects : "nobody");
}

static void print_facts(const struct snapshot *facts, FILE *out)
{
    EACH_NODE (node, facts) {
        if (node->self)
            continue;
        print_age(node, out);
        if (node->config_hash == nullptr)
            continue;
        print_node(node, out);
        EACH_VIP (vip, facts)
            if (peer_is_live(node))
                print_vip(node, vip, out);
    }
}

static void print_peers(const char *control_socket, FILE *out)
{
    struct client_error error = {CLIENT_CLOSED};
    struct snapshot *facts = snapshot_fetch(control_socket, &error);

    if (facts != nullptr)
        print_facts(facts, out);
    else
        (void)fprintf(out, "%s\n", error.text);
    snapshot_free(facts);
    (void)fprintf(out, "\nFor another node's checks, doctor results and events, run "
                       "'vipgossip report' on that node.\n");
}

static void print_configuration(const struct invocation *invocation, json_t *secrets, FILE *out)
{
    char path[DOCTOR_FILE_BYTES];

    if (!doctor_find_configuration(invocation, path)) {
        (void)fputs("The daemon is configured by environment variables, which are not shown.\n",
                    out);
        return;
    }
    (void)fprintf(out, "%s, without comments:\n\n", path);
    char *text = calloc(1, CONFIGURATION_MAX);
    const ssize_t length =
        text != nullptr ? textfile_read(path, 0, text, CONFIGURATION_MAX) : -ENOMEM;

    if (length < 0)
        (void)fprintf(out, "Cannot read the file: %s%s\n", strerror((int)-length),
                      length == -EACCES && geteuid() != 0 ? "; run this command with sudo" : "");
    else
        redact_configuration(text, secrets, out);
    free(text);
}

/* Runs another command, with both its output and its errors going to `out`. */
static void run(const struct invocation *invocation, int (*command)(const struct invocation *),
                unsigned flags, FILE *out)
{
    struct invocation inner = *invocation;

    inner.flags = flags | (invocation->flags & FLAG_CONFIG);
    inner.streams.out = out;
    inner.streams.err = out;
    (void)command(&inner);
}

static void print_all(const struct invocation *invocation, json_t *secrets, FILE *out)
{
    struct invocation recent = *invocation;

    recent.since = "2d"; /* the full history may have 2000 events */
    print_head(out);
    print_title(out, "status: the cluster as this node sees it");
    run(invocation, status_command, 0, out);
    print_title(out, "nodes: what each node last reported about itself");
    print_peers(invocation->socket, out);
    print_title(out, "doctor");
    run(invocation, doctor_command, FLAG_VERBOSE, out);
    print_title(out, "events");
    run(&recent, events_command, 0, out);
    print_title(out, "configuration");
    print_configuration(invocation, secrets, out);
    print_title(out, "status --json");
    run(invocation, status_command, FLAG_JSON, out);
}

/* Returns the redacted report as a new string, or nullptr if out of memory. */
static char *build_report(const struct invocation *invocation)
{
    json_t *secrets = json_array();
    char path[DOCTOR_FILE_BYTES] = CONF_FILE_DEFAULT;
    char *whole = nullptr;
    char *cut = nullptr;
    char *ret = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&whole, &size);

    (void)doctor_find_configuration(invocation, path);
    redact_add_environment(secrets);
    if (out != nullptr) {
        print_all(invocation, secrets, out);
        if (fclose(out) == 0)
            cut = redact_errors(whole, path);
    }
    if (cut != nullptr)
        ret = redact_secrets(secrets, cut);
    free(cut);
    free(whole);
    json_decref(secrets);
    return ret;
}

int report_command(const struct invocation *invocation)
{
    char *text = build_report(invocation);
    int error = 0;

    if (text == nullptr)
        return CLI_FAIL(CLI_REFUSED, invocation->streams.err, "out of memory");
    if (invocation->operand != nullptr)
        error = file_mode_write_private(invocation->operand, text);
    else
        (void)fputs(text, invocation->streams.out);
    free(text);
    if (error < 0)
        return CLI_FAIL(CLI_REFUSED, invocation->streams.err,
                        "cannot write %s: %s; choose a new file in a writable directory",
                        invocation->operand, strerror(-error));
    return CLI_DONE;
}
