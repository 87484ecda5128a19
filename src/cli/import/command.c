// SPDX-License-Identifier: MIT
/*
 * The modules of import, by part. Each calls only those below it, which test/layers.sh checks.
 *
 * ./: the command
 *   command           reads the files, runs the steps, verifies the result and prints it
 *   stopper           refuses scripts that stop or start keepalived, for migrate
 *   answer            the result as JSON, and what it says about this host's keepalived
 *   privacy           keeps the output as private as the input
 *   result_notes      notes that follow from the loaded result
 *   survey            what this host's keepalived is configured to do, for doctor and migrate
 *   own_file          the running keepalived's file, which is converted if the command names none
 *   daemons           finds keepalived's unit, its processes, and the files that they read
 *
 * plan/: decides the content of the result, from the files of all hosts
 *   plan_write        prints it as vipgossip.conf
 *   plan_balancer     what replaces a virtual_server
 *   plan_notify       notify scripts
 *   plan_election     groups, priorities and preemption
 *   plan_check        checks
 *   plan_network      heartbeat interfaces, and routed VIPs
 *   plan_route        routes
 *   plan_vip          VIPs
 *   plan_node         nodes
 *   patience          the higher `fall` and `rise` of a check with a weight
 *   advice            what to change for scripts that stop keepalived, or that need time
 *   program           a script's command and user, or the built-in check that replaces it
 *   reliance          finds scripts that control keepalived itself, or rely on its wait
 *   stops             finds the commands that certainly stop or start keepalived
 *   words             splits a command as keepalived does
 *   plan              lookups that the steps share
 *
 * container/: turns the KEEPALIVED_* variables of containers into a keepalived.conf per host
 *   container_hosts   assigns the containers to hosts
 *   container_conf    writes a container's instance
 *   container_setup   looks up what its variables mean, in conf/image.h
 *   container_file    recognizes a file that describes containers, and chooses its reader
 *   container_yaml    finds the variables in Compose files and other YAML
 *   container_text    finds them in scripts, env files and templates
 *   container_value   reduces a value to words, and reports its placeholders
 *   container         sorts the variables into containers
 *   document          YAML as a tree; the only user of libyaml
 *
 * keepalived/: reads a keepalived.conf
 *   timers            how long an instance waits before it takes over
 *   model             its instances, groups and tracked objects as structs
 *   keyword           how each keyword is converted
 *   expand            includes, @ID lines, definitions and sequences
 *   tree              statements and blocks
 *
 * base/: what the other parts share
 *   note              what import reports about its input
 *   local_host        facts about the host that import runs on
 *   default_file      where keepalived looks for its configuration
 *   input             reads files, and finds included ones
 *   shell             splits a shell script into commands
 *   value             numbers, addresses and placeholders in text
 *   arena             memory
 */
#include "import/command.h"

#include "answer.h"
#include "container/container_file.h"
#include "container/container_hosts.h"
#include "keepalived/expand.h"
#include "keepalived/keyword.h"
#include "own_file.h"
#include "plan/advice.h"
#include "plan/steps.h"
#include "privacy.h"
#include "result_notes.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* The files named on the command line. */
struct reading {
    struct plan *plan;
    bool has_no_operand; /* the command named no file, and reads `own` */
    struct daemon own;   /* the keepalived, if any, that reads the current file */
    const char *names[HOSTS_MAX];
    size_t count;
};

struct outputs {
    struct cli_streams streams;
    json_t *answer; /* with --json, receives the result in place of standard output */
};

/* Returns true if the file is one of this host's keepalived. */
static bool is_local(const struct reading *reading, const char *file)
{
    return reading->has_no_operand || reading->own.shares_network || local_is_keepalived_path(file);
}

static void note_braces(struct plan *plan, const struct tree *tree)
{
    if (tree->extra_brace.line != 0)
        note_add(plan->notes, REVIEW_AT(tree->extra_brace), "Unexpected }.");
    if (tree->missing_brace.line != 0)
        note_add(plan->notes, REVIEW_AT(tree->missing_brace), "A } is missing before this line.");
}

/* Parses `text` as keepalived would on the host `id`, and adds that host to the plan. */
static void host_add(const struct reading *reading, const char *file, const char *text,
                     const char *id, bool is_container)
{
    struct plan *plan = reading->plan;
    struct statement *root = arena_alloc(plan->arena, sizeof(*root));
    struct expand expand;

    expand_init(&expand, plan->notes, id);
    expand.given = reading->names;
    expand.given_count = reading->count;
    expand.is_local = is_local(reading, file);
    expand.has_no_lines = is_container;
    if (reading->own.pid != 0 && strcmp(file, reading->own.options.file) == 0)
        expand.base.root = "";
    expand_read(&expand, file, text);
    if (reading->own.pid != 0)
        own_file_compare_includes(&reading->own, &expand);
    /* A container's text has the values of variables, which were examined with their own quotes. */
    if (!is_container)
        keyword_refuse_misprints(plan->notes, &expand.tree.root);
    note_braces(plan, &expand.tree);
    if (plan->host_count == HOSTS_MAX)
        note_refuse(plan->notes, nullptr, "the files describe more than %d hosts", HOSTS_MAX);
    if (root == nullptr || note_find_refusal(plan->notes) != nullptr)
        return;
    *root = expand.tree.root;
    for (struct statement *section = root->child; section != nullptr; section = section->next)
        section->parent = root;
    if (expand.is_local && plan->local_addresses == nullptr)
        plan->local_addresses = local_addresses(plan->arena);
    plan->hosts[plan->host_count++] = (struct host){file,
                                                    id,
                                                    root,
                                                    .node = -1,
                                                    .included = expand.included,
                                                    .is_local = expand.is_local,
                                                    .is_container = is_container};
    model_read(plan->arena, &plan->hosts[plan->host_count - 1]);
}

/* Reads this host's own file once, and any other file once per host named in its @ID lines. */
static void read_configuration(const struct reading *reading, const char *file, const char *text)
{
    struct notes unused = {.arena = reading->plan->arena};
    struct expand expand;

    if (reading->own.pid != 0 || is_local(reading, file)) {
        const char *id = reading->own.options.id;

        if (reading->own.pid != 0 && !daemons_has_file(&reading->own.options, file))
            note_add(reading->plan->notes, REVIEW_AT({file, 0}),
                     "Converted as the file of this host's keepalived (pid %ld), with the ID %s. "
                     "That daemon has a relative path, so only the file name matches. If this "
                     "is another host's file, pass a copy with a different name.",
                     reading->own.pid, id);
        host_add(reading, file, text, arena_text(unused.arena, id, strlen(id)), false);
        return;
    }
    expand_init(&expand, &unused, "");
    expand.given = reading->names;
    expand.given_count = reading->count;
    expand_read(&expand, file, text);
    for (unsigned i = 0; i < expand.id_count; i++)
        host_add(reading, file, text, expand.ids[i], false);
    /* With at most one @ID, also read the file for a host that matches no ID. */
    if (expand.id_count <= 1)
        host_add(reading, file, text, "", false);
}

/* Adds the hosts on which the containers run. */
static void read_containers(const struct reading *reading, const char *file, const char *text)
{
    struct plan *plan = reading->plan;
    struct containers all = {.notes = plan->notes, .place = {file, 0}};
    struct container_hosts hosts;
    const unsigned hosts_before = plan->host_count;

    container_read_file(&all, text);
    if (note_find_refusal(plan->notes) != nullptr)
        return;
    container_hosts_find(&all, reading->count == 1, &hosts);
    for (unsigned i = 0; i < hosts.count; i++)
        host_add(reading, file, hosts.confs[i], "", true);
    if (all.is_compose && all.has_unresolved)
        note_add(plan->notes, REVIEW_AT({file, 0}),
                 "To let Compose fill in its variables and files, run: "
                 "docker compose config | vipgossip import -");
    if (container_mounts_conf(plan->arena, text))
        note_add(plan->notes, REVIEW_AT({file, 0}),
                 "Only the variables are converted, so checks and other settings in the mounted "
                 "file are missing. Pass the keepalived.conf that this container mounts instead.");
    else if (plan->host_count == hosts_before)
        note_add(
            plan->notes, REVIEW_AT({file, 0}),
            "Skipped, because no container sets KEEPALIVED_VIRTUAL_IPS or a similar variable.");
    else
        note_add(plan->notes, REVIEW_AT({file, 0}),
                 "The vipgossip image reads these variables itself, so you may not need this "
                 "file. Of the keepalived image's defaults, only the priority is converted.");
}

/* Skips scripts and compose files, which users often pass along with the configuration. */
static bool is_not_configuration(struct plan *plan, const char *file, const char *text)
{
    const bool is_program = strncmp(text, "#!", 2) == 0 && strstr(text, "vrrp_instance") == nullptr;
    const bool mounts_conf = container_mounts_conf(plan->arena, text);

    if (is_program)
        note_add(plan->notes, INFO_AT({file, 0}), "Skipped, because it is a script.");
    else if (mounts_conf)
        note_add(plan->notes, INFO_AT({file, 0}),
                 "Skipped. Pass the keepalived.conf that this container mounts.");
    return is_program || mounts_conf;
}

/* Sets reading->own for a file on the command line. Returns false if that is ambiguous. */
static bool find_reader(struct reading *reading, const struct import_file *file)
{
    reading->own = (struct daemon){};
    return file->stream != nullptr ||
           daemons_find_reader(file->name,
                               reading->count == 1 || local_is_keepalived_path(file->name),
                               &reading->own);
}

/* Returns nullptr, or why the file cannot be read. */
static const char *read_file(struct reading *reading, const struct import_file *file)
{
    struct arena *arena = reading->plan->arena;
    const char *error = nullptr;
    const char *bytes = file->stream != nullptr ? source_read_stream(arena, file->stream, &error)
                                                : source_read(arena, file->name, &error);

    if (bytes == nullptr)
        return error;
    const char *text = source_clean(arena, bytes);
    if (text[strspn(text, " \t\n")] == '\0')
        return arena->is_full ? "out of memory" : "the file is empty";
    if (!reading->has_no_operand && !find_reader(reading, file))
        return "several keepalived daemons read this file, each with its own ID; pass a copy "
               "that has only the lines for one of them";
    if (container_is_described(arena, text))
        read_containers(reading, file->name, text);
    else if (!is_not_configuration(reading->plan, file->name, text))
        read_configuration(reading, file->name, text);
    return nullptr;
}

/* Fills plan->hosts. Returns false, after a message to `err`, if a file cannot be read. */
static bool hosts_read(struct reading *reading, const struct import_file *files, size_t count,
                       FILE *err)
{
    for (size_t i = 0; i < count && i < HOSTS_MAX; i++)
        reading->names[reading->count++] = files[i].name;
    for (size_t i = 0; i < reading->count; i++) {
        if (value_is_among(reading->names, (unsigned)i, reading->names[i]))
            continue;
        const char *error = read_file(reading, &files[i]);
        if (error != nullptr)
            return CLI_FAIL(false, err, "%s: %s", files[i].name, error);
        if ((error = note_find_refusal(reading->plan->notes)) != nullptr)
            return CLI_FAIL(false, err, "%s", error);
    }
    return true;
}

static void note_shared(struct plan *plan, const struct host *a, const struct host *b)
{
    for (const struct included *one = a->included; one != nullptr; one = one->next) {
        const struct included *other = b->included;

        while (other != nullptr && !include_is_same(one->path, &other->path, 1))
            other = other->next;
        if (other == nullptr)
            continue;
        note_add(plan->notes, REVIEW_AT({one->path, 0}),
                 "This one file was read for two nodes, %s and %s. If each host has its own "
                 "version, run 'vipgossip import' on each host.",
                 plan->nodes[a->node].name, plan->nodes[b->node].name);
        return;
    }
}

/* Warns of each included file that was read for two different nodes. Call it after plan_nodes(). */
static void hosts_note_shared_files(struct plan *plan)
{
    for (const struct host *b = plan->hosts; b < plan->hosts + plan->host_count; b++) {
        for (const struct host *a = plan->hosts; a < b; a++)
            if (a->node >= 0 && b->node >= 0 && a->node != b->node && strcmp(a->file, b->file) != 0)
                note_shared(plan, a, b);
    }
}

static void make_plan(struct plan *plan)
{
    for (unsigned i = 0; i < plan->host_count; i++)
        keyword_note_sections(plan->notes, plan->hosts[i].root);
    plan_nodes(plan);
    hosts_note_shared_files(plan);
    plan_vips(plan);
    plan_groups(plan);
    plan_routes(plan);
    plan_networks(plan);
    plan_checks(plan);
    plan_priorities(plan);
    plan_notifies(plan);
    plan_server_scripts(plan);
    plan_failback(plan);
    plan_balancer(plan);
    advice_add_notes(plan);
}

/* Standard error shows each text once. */
static void print_notes(const struct notes *notes, enum note_severity severity, const char *heading,
                        FILE *err)
{
    if (note_exists(notes, severity))
        cli_error(err, "%s", heading);
    for (const struct note *one = notes->first; one != nullptr; one = one->next) {
        if (one->severity != severity || one->is_repeated)
            continue;
        if (one->place.file != nullptr && one->place.line > 0)
            (void)fprintf(err, "  %s:%d: %s\n", one->place.file, one->place.line, one->text);
        else if (one->place.file != nullptr)
            (void)fprintf(err, "  %s: %s\n", one->place.file, one->text);
        else
            (void)fprintf(err, "  %s\n", one->text);
        for (unsigned i = 0; i < one->steps.count; i++)
            (void)fprintf(err, "    - %s\n", one->steps.all[i]);
    }
}

/* Strips "PATH:" from "PATH:24: message". */
static const char *strip_path(const char *text, const char *path)
{
    const size_t length = strlen(path);

    return strncmp(text, path, length) == 0 && text[length] == ':' ? text + length + 1 : text;
}

/* Loads the generated configuration as the daemon would, and adds the notes that follow from it.
 * Returns the error, or nullptr if it loads. */
static const char *verify_result(struct plan *plan, const char *text, size_t length)
{
    struct arena *arena = plan->arena;
    struct conf *conf = malloc(sizeof(*conf));
    struct conf_error error;
    const int fd = memfd_create("vipgossip.conf", MFD_CLOEXEC);
    const char *path = arena_format(arena, "/proc/self/fd/%d", fd);
    const char *ret = nullptr;

    if (conf == nullptr || fd < 0 || write(fd, text, length) != (ssize_t)length)
        ret = arena_format(arena, "the result cannot be verified: %s", strerror(errno));
    else if (conf_read_file(path, nullptr, conf, &error) < 0)
        ret = arena_format(arena, "vipgossipd would reject the result, at line %s",
                           strip_path(error.text, path));
    else
        result_notes_add(plan->notes, conf, plan->local_addresses != nullptr);
    if (fd >= 0)
        (void)close(fd);
    free(conf);
    return ret;
}

/* Prints the result if the daemon would accept it. Returns nullptr, or the reason for failure. */
static const char *print_result(struct plan *plan, const struct outputs *to)
{
    char *text = nullptr;
    size_t length = 0;

    if (note_find_refusal(plan->notes) != nullptr)
        return note_find_refusal(plan->notes);
    if (plan->vip_count == 0)
        return "no vrrp_instance with an address was found";
    if (plan->has_too_many_devices)
        return arena_format(
            plan->arena,
            "the addresses are on more than %d interfaces, which is the limit of a "
            "cluster; split the instances into two files, and run two clusters with "
            "different ports",
            VIPS_MAX);
    FILE *stream = open_memstream(&text, &length);
    if (stream == nullptr)
        return "out of memory";
    plan_write(plan, stream);
    const char *ret = fclose(stream) != 0 ? "out of memory" : verify_result(plan, text, length);
    if (plan->arena->is_full)
        ret = note_find_refusal(plan->notes);
    if (ret == nullptr && to->answer != nullptr)
        ret = answer_set_configuration(to->answer, text);
    else if (ret == nullptr)
        (void)fwrite(text, 1, length, to->streams.out);
    free(text);
    return ret;
}

static enum import_result finish(struct plan *plan, const struct outputs *to)
{
    const char *failure = print_result(plan, to);
    FILE *err = to->streams.err;

    if (to->answer != nullptr)
        answer_add_notes(to->answer, plan->notes);
    print_notes(plan->notes, NOTE_REVIEW, "differences to review:", err);
    print_notes(plan->notes, NOTE_INFO, "for information:", err);
    if (failure == nullptr)
        return note_exists(plan->notes, NOTE_REVIEW) ? IMPORT_REVIEW : IMPORT_DONE;
    return CLI_FAIL(IMPORT_FAILED, err, "nothing was converted: %s", failure);
}

static enum import_result convert(const struct import_file *files, size_t count,
                                  const struct daemon *own, const struct outputs *to)
{
    const struct cli_streams *streams = &to->streams;
    struct arena arena = {};
    struct notes notes = {.arena = &arena};
    struct plan *plan = calloc(1, sizeof(*plan));
    enum import_result ret = IMPORT_FAILED;

    if (plan == nullptr)
        return CLI_FAIL(ret, streams->err, "out of memory");
    plan->arena = &arena;
    plan->notes = &notes;
    struct reading reading = {.plan = plan, .has_no_operand = own != nullptr};

    if (own != nullptr)
        reading.own = *own;
    if (hosts_read(&reading, files, count, streams->err)) {
        make_plan(plan);
        privacy_protect_output(plan, files, count, streams);
        ret = finish(plan, to);
    }
    arena_clear(&arena);
    free(plan);
    return ret;
}

enum import_result import_files(const struct import_file *files, size_t count, FILE *out, FILE *err)
{
    return convert(files, count, nullptr, &(struct outputs){.streams = {.out = out, .err = err}});
}

static enum import_result import_own_file(const struct outputs *to)
{
    struct daemon own;

    if (to->answer != nullptr)
        answer_describe_keepalived(to->answer);
    if (!own_file_find(to->streams.err, &own))
        return IMPORT_FAILED;
    return convert(&(struct import_file){.name = own.options.file}, 1, &own, to);
}

static enum import_result import_operands(const struct invocation *invocation,
                                          const struct outputs *to)
{
    struct import_file files[OPERANDS_MAX] = {};

    for (size_t i = 0; i < invocation->operand_count; i++) {
        const char *name = invocation->operands[i];

        files[i].name = name;
        files[i].stream = strcmp(name, "-") == 0 ? to->streams.in : nullptr;
    }
    return convert(files, invocation->operand_count, nullptr, to);
}

int import_command(const struct invocation *invocation)
{
    struct outputs to = {.streams = invocation->streams};

    if ((invocation->flags & FLAG_JSON) != 0 && (to.answer = answer_create()) == nullptr)
        return CLI_FAIL(IMPORT_FAILED, to.streams.err, "out of memory");
    const enum import_result ret =
        invocation->operand_count == 0 ? import_own_file(&to) : import_operands(invocation, &to);

    if (to.answer != nullptr)
        answer_print(to.answer, to.streams.out);
    json_decref(to.answer);
    return (int)ret;
}
