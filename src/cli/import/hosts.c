// SPDX-License-Identifier: MIT
#include "hosts.h"

#include "container.h"
#include "expand.h"
#include "local.h"
#include "source.h"

#include <string.h>

/* The files that were named, while they are read. */
struct reading {
    struct plan *plan;
    const char *names[HOSTS_MAX];
    size_t count;
};

static void note_braces(struct plan *plan, const struct tree *tree)
{
    if (tree->extra_brace.line != 0)
        note_add(plan->notes, &(struct note){.weight = NOTE_REVIEW, .place = tree->extra_brace},
                 "Unexpected }.");
    if (tree->no_brace.line != 0)
        note_add(plan->notes, &(struct note){.weight = NOTE_REVIEW, .place = tree->no_brace},
                 "A } is missing before this line.");
}

/* Reads a text as the host `id` does. */
static void host_add(const struct reading *reading, const char *file, const char *text,
                     const char *id, bool is_container)
{
    struct plan *plan = reading->plan;
    struct statement *root = pool_take(plan->pool, sizeof(*root));
    struct expand expand;

    expand_init(&expand, plan->notes, id);
    expand.given = reading->names;
    expand.given_count = reading->count;
    expand.is_local = local_is_own(file);
    expand.has_no_lines = is_container;
    expand_read(&expand, file, text);
    if (expand.is_too_long)
        note_add(plan->notes, &(struct note){.weight = NOTE_REVIEW, .place = {file, 0}},
                 "The file is too long after expansion. The rest was skipped.");
    note_braces(plan, &expand.tree);
    if (root == NULL || plan->host_count == HOSTS_MAX)
        return;
    *root = expand.tree.root;
    for (struct statement *section = root->child; section != NULL; section = section->next)
        section->parent = root;
    if (expand.is_local && plan->local_addresses == NULL)
        plan->local_addresses = local_addresses(plan->pool);
    plan->hosts[plan->host_count++] = (struct host){
        file, id, root, .node = -1, .included = expand.included, .is_local = expand.is_local};
}

/* Reads this host's file as keepalived does here, and any other for each host that @ID names. */
static void read_configuration(const struct reading *reading, const char *file, const char *text)
{
    struct notes unused = {.pool = reading->plan->pool};
    struct expand expand;

    if (local_is_own(file)) {
        host_add(reading, file, text, local_name(unused.pool), false);
        return;
    }
    expand_init(&expand, &unused, "");
    expand.given = reading->names;
    expand.given_count = reading->count;
    expand_read(&expand, file, text);
    for (unsigned i = 0; i < expand.id_count; i++)
        host_add(reading, file, text, expand.ids[i], false);
    /* With one name in it, the file is for that host and for others. */
    if (expand.id_count <= 1)
        host_add(reading, file, text, "", false);
}

/* A compose file may have several containers, a script may start them on several hosts. */
static void read_containers(const struct reading *reading, const char *file, const char *text)
{
    struct plan *plan = reading->plan;
    const char *at = text;
    const char *configuration;

    while ((configuration = container_next(plan->pool, &at)) != NULL)
        host_add(reading, file, configuration, "", true);
    note_add(plan->notes, &(struct note){.weight = NOTE_REVIEW, .place = {file, 0}},
             "The vipgossip image reads these variables itself, so you may not need this "
             "file. Defaults of the keepalived image are not converted.");
}

static const char *read_text(struct pool *pool, const struct import_file *file,
                             const char **ret_error)
{
    const char *text = file->stream != NULL ? source_read_stream(pool, file->stream, ret_error)
                                            : source_read(pool, file->name, ret_error);

    if (text == NULL || text[strspn(text, " \t\n")] != '\0')
        return text;
    *ret_error = "the file is empty";
    return NULL;
}

/* Was the file of that number named before? */
static bool is_repeated(const struct reading *reading, size_t number)
{
    for (size_t i = 0; i < number; i++) {
        if (strcmp(reading->names[i], reading->names[number]) == 0)
            return true;
    }
    return false;
}

/* People name all that lies in /etc/keepalived, and a compose file that starts keepalived. */
static bool is_something_else(struct plan *plan, const char *file, const char *text)
{
    const bool is_program = strncmp(text, "#!", 2) == 0 && strstr(text, "vrrp_instance") == NULL;

    if (is_program)
        note_add(plan->notes, &(struct note){.weight = NOTE_INFO, .place = {file, 0}},
                 "Skipped, because it is a script.");
    else if (container_mounts(text))
        note_add(plan->notes, &(struct note){.weight = NOTE_INFO, .place = {file, 0}},
                 "Skipped. Pass the keepalived.conf that this container mounts.");
    return is_program || container_mounts(text);
}

bool hosts_read(struct plan *plan, const struct import_file *files, size_t count, FILE *err)
{
    struct reading reading = {.plan = plan};

    for (size_t i = 0; i < count && i < HOSTS_MAX; i++)
        reading.names[reading.count++] = files[i].name;
    for (size_t i = 0; i < reading.count; i++) {
        const char *error = NULL;
        if (is_repeated(&reading, i))
            continue;
        const char *text = read_text(plan->pool, &files[i], &error);
        if (text == NULL) {
            (void)fprintf(err, "vipgossip: %s: %s\n", files[i].name, error);
            return false;
        }
        if (container_is(text))
            read_containers(&reading, files[i].name, text);
        else if (!is_something_else(plan, files[i].name, text))
            read_configuration(&reading, files[i].name, text);
    }
    return true;
}

static void note_shared(struct plan *plan, const struct host *a, const struct host *b)
{
    for (const struct included *one = a->included; one != NULL; one = one->next) {
        const struct included *other = b->included;

        while (other != NULL && !include_is_same(one->path, &other->path, 1))
            other = other->next;
        if (other == NULL)
            continue;
        note_add(plan->notes, &(struct note){.weight = NOTE_REVIEW, .place = {one->path, 0}},
                 "This one file was read for two nodes, %s and %s. If each host has its own "
                 "version, run 'vipgossip import' on each host.",
                 plan->nodes[a->node].name, plan->nodes[b->node].name);
        return;
    }
}

void hosts_note_shared_files(struct plan *plan)
{
    for (const struct host *b = plan->hosts; b < plan->hosts + plan->host_count; b++) {
        for (const struct host *a = plan->hosts; a < b; a++) {
            if (a->node >= 0 && b->node >= 0 && a->node != b->node && strcmp(a->file, b->file) != 0)
                note_shared(plan, a, b);
        }
    }
}
