// SPDX-License-Identifier: MIT
#include "answer.h"

#include "keepalived/model.h"
#include "own_file.h"
#include "plan/plan.h"

#include "common/span.h"
#include "servers/running.h"
#include "text/utf8.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Every keyword that names a script for a change of state, whether or not import converts it. */
#define NOTIFY_KEYWORDS                                                                     \
    "notify notify_master notify_backup notify_fault notify_stop notify_deleted notify_up " \
    "notify_down notify_master_rx_lower_pri notify_fifo_script vrrp_notify_fifo_script "    \
    "lvs_notify_fifo_script "

/* A path may have any bytes, but JSON only UTF-8. */
static json_t *make_text(const char *text)
{
    char *copy = text != nullptr ? strdup(text) : nullptr;

    if (copy == nullptr)
        return json_null();
    utf8_clean(copy);
    json_t *ret = json_string(copy);

    free(copy);
    return ret;
}

static json_t *make_place(const char *file, int line)
{
    return json_pack("{s:o, s:o}", "file", make_text(file), "line",
                     line > 0 ? json_integer(line) : json_null());
}

json_t *answer_create(void)
{
    return json_pack("{s:n, s:[], s:n}", "configuration", "notes", "keepalived");
}

const char *answer_set_configuration(json_t *answer, const char *text)
{
    return json_object_set_new(answer, "configuration", json_string(text)) == 0
               ? nullptr
               : "JSON cannot hold the result, because it is not valid UTF-8";
}

void answer_add_notes(json_t *answer, const struct notes *notes)
{
    for (const struct note *one = notes->first; one != nullptr; one = one->next) {
        if (one->is_repeated)
            continue;
        json_t *note = make_place(one->place.file, one->place.line);
        json_t *steps = json_array();

        for (unsigned i = 0; i < one->steps.count; i++)
            (void)json_array_append_new(steps, make_text(one->steps.all[i]));
        (void)json_object_update_new(note, json_pack("{s:b, s:o, s:o}", "review",
                                                     one->severity == NOTE_REVIEW, "text",
                                                     make_text(one->text), "steps", steps));
        (void)json_array_append_new(json_object_get(answer, "notes"), note);
    }
}

/* --- this host's keepalived --- */

/* The configuration of one keepalived. */
struct files {
    struct arena arena;
    struct notes notes;
    struct expand expand;
    struct host host;
};

/* The caller must clear ret->arena. */
static void read_files(const struct daemon_options *options, struct files *ret)
{
    ret->arena = (struct arena){};
    ret->notes = (struct notes){.arena = &ret->arena};
    own_file_read(options, &ret->notes, &ret->expand);
    ret->host =
        (struct host){.file = options->file, .id = options->id, .root = &ret->expand.tree.root};
    model_read(&ret->arena, &ret->host);
}

static const char *strip_root(const char *path, const struct daemon_options *options)
{
    const size_t length = strlen(options->root);

    return strncmp(path, options->root, length) == 0 ? path + length : path;
}

/* Returns the statement that follows in the text, at whichever depth. */
static const struct statement *step(const struct statement *one)
{
    if (one->child != nullptr)
        return one->child;
    while (one != nullptr && one->next == nullptr)
        one = one->parent;
    return one != nullptr ? one->next : nullptr;
}

static json_t *list_scripts(const struct files *files, const struct daemon_options *options)
{
    json_t *ret = json_array();

    for (const struct statement *one = step(files->host.root); one != nullptr; one = step(one))
        if (value_is_in(NOTIFY_KEYWORDS, one->words[0]))
            (void)json_array_append_new(
                ret, make_place(strip_root(one->place.file, options), one->place.line));
    return ret;
}

/* keepalived skips a file that does not exist, but may be able to read one that this user cannot.
 */
static const char *find_doubt(struct files *files)
{
    for (const struct included *one = files->expand.included; one != nullptr; one = one->next)
        if (access(one->path, R_OK) < 0 && errno == EACCES)
            return arena_format(&files->arena, "%s: %s", one->path, strerror(EACCES));
    return note_find_refusal(&files->notes);
}

static json_t *describe_doubt(const char *doubt)
{
    return json_pack("{s:o, s:n, s:n}", "doubt", make_text(doubt), "notify_scripts",
                     "startup_delay_ms");
}

static json_t *describe_files(const struct daemon_options *options)
{
    struct files files;

    read_files(options, &files);
    const char *doubt = find_doubt(&files);
    const struct globals *globals = &files.host.globals;
    const json_int_t delay_ms = value_clamp(
        span_max_ms(globals->startup_delay_ms, globals->delay_after_boot_ms), 0, DELAY_MAX_MS);
    json_t *ret = doubt != nullptr
                      ? describe_doubt(strip_root(doubt, options))
                      : json_pack("{s:n, s:o, s:I}", "doubt", "notify_scripts",
                                  list_scripts(&files, options), "startup_delay_ms", delay_ms);

    arena_clear(&files.arena);
    return ret;
}

/* Returns false if a member is no plain address. */
static bool add_addresses(json_t *addresses, const struct member *members)
{
    for (const struct member *one = members; one != nullptr; one = one->next) {
        if (!one->is_address)
            return false;
        (void)json_array_append_new(addresses, json_string(CONF_ADDRESS_STRING(&one->value.ip)));
    }
    return true;
}

/* In a container, keepalived may have another host name, which selects other @ID lines. */
static bool shares_host_name(long pid)
{
    const char *ours = "/proc/self/ns/uts";

    return include_is_same(running_path("", pid, "ns/uts").text, &ours, 1);
}

/* Returns null if the daemon may have any address. */
static json_t *list_addresses(const struct daemon *daemon)
{
    json_t *ret = json_array();
    struct files files;

    if (!daemon->options.runs_vrrp)
        return ret;
    read_files(&daemon->options, &files);
    bool is_certain = !note_exists(&files.notes, NOTE_REVIEW) &&
                      note_find_refusal(&files.notes) == nullptr &&
                      (files.expand.id_count == 0 || shares_host_name(daemon->pid));

    for (const struct instance *one = files.host.instances; one != nullptr; one = one->next)
        is_certain &=
            add_addresses(ret, one->addresses) && add_addresses(ret, one->excluded_addresses);
    arena_clear(&files.arena);
    if (is_certain)
        return ret;
    json_decref(ret);
    return json_null();
}

static void add_daemon(void *arg, const struct daemon *daemon)
{
    if (!daemon->shares_network)
        return;
    (void)json_array_append_new(
        arg, json_pack("{s:I, s:o, s:b, s:o}", "pid", (json_int_t)daemon->pid, "addresses",
                       list_addresses(daemon), "outlives_unit", daemons_outlives_unit(daemon),
                       "how_to_stop", make_text(daemons_advise_stopping(daemon->pid).text)));
}

void answer_describe_keepalived(json_t *answer)
{
    struct daemon own;
    struct daemons_text doubt;
    json_t *keepalived =
        daemons_find_own(&own, &doubt) ? describe_files(&own.options) : describe_doubt(doubt.text);
    json_t *daemons = json_array();

    daemons_visit(add_daemon, daemons);
    (void)json_object_update_new(keepalived,
                                 json_pack("{s:s+, s:o}", "unit", daemons_choose_unit("systemctl"),
                                           ".service", "daemons", daemons));
    (void)json_object_set_new(answer, "keepalived", keepalived);
}

void answer_print(const json_t *answer, FILE *out)
{
    (void)json_dumpf(answer, out, JSON_INDENT(2) | JSON_PRESERVE_ORDER);
    (void)fputc('\n', out);
}
