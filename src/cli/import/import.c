// SPDX-License-Identifier: MIT
#include "import/import.h"

#include "hosts.h"
#include "import/command.h"
#include "keyword.h"
#include "plan.h"
#include "write.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static void make_plan(struct plan *plan)
{
    for (unsigned i = 0; i < plan->host_count; i++)
        keyword_note_sections(plan->notes, plan->hosts[i].root);
    plan_nodes(plan);
    plan_vips(plan);
    plan_groups(plan);
    plan_routes(plan);
    plan_checks(plan);
    plan_priorities(plan);
    plan_hook(plan);
}

/* A note that stands at several places of the result is one line here. */
static bool is_printed(const struct notes *notes, const struct note *note)
{
    for (const struct note *one = notes->first; one != note; one = one->next) {
        if (strcmp(one->text, note->text) == 0)
            return true;
    }
    return false;
}

static void print_notes(const struct notes *notes, enum note_weight weight, FILE *err)
{
    for (const struct note *one = notes->first; one != NULL; one = one->next) {
        if (one->weight != weight || is_printed(notes, one))
            continue;
        if (one->place.file != NULL && one->place.line > 0)
            (void)fprintf(err, "  %s:%d: %s\n", one->place.file, one->place.line, one->text);
        else if (one->place.file != NULL)
            (void)fprintf(err, "  %s: %s\n", one->place.file, one->text);
        else
            (void)fprintf(err, "  %s\n", one->text);
    }
}

static void print_all_notes(const struct notes *notes, FILE *err)
{
    if (note_is_there(notes, NOTE_LOOK)) {
        (void)fprintf(err, "vipgossip: to look at:\n");
        print_notes(notes, NOTE_LOOK, err);
    }
    if (note_is_there(notes, NOTE_LEFT_OUT)) {
        (void)fprintf(err, "vipgossip: left out, and nothing to do:\n");
        print_notes(notes, NOTE_LEFT_OUT, err);
    }
}

/* "24: what is wrong" of "PATH:24: what is wrong". */
static const char *after_path(const char *text, const char *path)
{
    const size_t length = strlen(path);

    return strncmp(text, path, length) == 0 && text[length] == ':' ? text + length + 1 : text;
}

/* What the daemon would say of the result. */
static void check_result(struct plan *plan, const char *text, size_t length)
{
    struct conf *conf = malloc(sizeof(*conf));
    struct conf_error error;
    const int fd = memfd_create("vipgossip.conf", MFD_CLOEXEC);
    const char *path = pool_format(plan->pool, "/proc/self/fd/%d", fd);

    if (conf != NULL && fd >= 0 && write(fd, text, length) == (ssize_t)length &&
        conf_read_file(path, plan->nodes[0].name, conf, &error) < 0)
        note_add(plan->notes, &(struct note){.weight = NOTE_LOOK},
                 "vipgossipd refuses the result, line %s", after_path(error.text, path));
    if (fd >= 0)
        (void)close(fd);
    free(conf);
}

static enum import_result finish(struct plan *plan, FILE *out, FILE *err)
{
    char *text = NULL;
    size_t length = 0;
    FILE *stream = plan->vip_count > 0 ? open_memstream(&text, &length) : NULL;

    if (stream != NULL) {
        write_plan(plan, stream);
        (void)fclose(stream);
        check_result(plan, text, length);
        (void)fwrite(text, 1, length, out);
        free(text);
    }
    print_all_notes(plan->notes, err);
    if (plan->vip_count == 0) {
        (void)fprintf(err,
                      "vipgossip: there is no vrrp_instance here, so there is nothing to make a "
                      "VIP of\n");
        return IMPORT_FAILED;
    }
    return note_is_there(plan->notes, NOTE_LOOK) ? IMPORT_LOOK : IMPORT_DONE;
}

enum import_result import_files(const struct import_file *files, size_t count, FILE *out, FILE *err)
{
    struct pool pool = {0};
    struct notes notes = {.pool = &pool};
    struct plan *plan = calloc(1, sizeof(*plan));
    enum import_result ret = IMPORT_FAILED;

    if (plan == NULL) {
        (void)fprintf(err, "vipgossip: out of memory\n");
        return ret;
    }
    plan->pool = &pool;
    plan->notes = &notes;
    if (hosts_read(plan, files, count, err)) {
        make_plan(plan);
        ret = finish(plan, out, err);
    }
    pool_clear(&pool);
    free(plan);
    return ret;
}
