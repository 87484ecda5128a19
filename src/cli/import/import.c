// SPDX-License-Identifier: MIT
#include "import/import.h"

#include "hosts.h"
#include "keyword.h"
#include "plan.h"
#include "write.h"

#include <errno.h>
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
    hosts_note_shared_files(plan);
    plan_vips(plan);
    plan_groups(plan);
    plan_routes(plan);
    plan_networks(plan);
    plan_checks(plan);
    plan_priorities(plan);
    plan_notifies(plan);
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
    if (note_is_there(notes, NOTE_REVIEW)) {
        (void)fprintf(err, "vipgossip: differences to review:\n");
        print_notes(notes, NOTE_REVIEW, err);
    }
    if (note_is_there(notes, NOTE_INFO)) {
        (void)fprintf(err, "vipgossip: for information:\n");
        print_notes(notes, NOTE_INFO, err);
    }
}

/* "24: what is wrong" of "PATH:24: what is wrong". */
static const char *after_path(const char *text, const char *path)
{
    const size_t length = strlen(path);

    return strncmp(text, path, length) == 0 && text[length] == ':' ? text + length + 1 : text;
}

/* Loads the result as the daemon would. Returns NULL, or why it is refused. */
static const char *refusal_of(struct pool *pool, const char *text, size_t length)
{
    struct conf *conf = malloc(sizeof(*conf));
    struct conf_error error;
    const int fd = memfd_create("vipgossip.conf", MFD_CLOEXEC);
    const char *path = pool_format(pool, "/proc/self/fd/%d", fd);
    const char *ret = NULL;

    if (conf == NULL || fd < 0 || write(fd, text, length) != (ssize_t)length)
        ret = pool_format(pool, "the result cannot be verified: %s", strerror(errno));
    else if (conf_read_file(path, NULL, conf, &error) < 0)
        ret = pool_format(pool, "vipgossipd would reject the result, at line %s",
                          after_path(error.text, path));
    if (fd >= 0)
        (void)close(fd);
    free(conf);
    return ret;
}

/* Prints the result only if the daemon accepts it. Returns NULL, or why there is none. */
static const char *print_result(struct plan *plan, FILE *out)
{
    char *text = NULL;
    size_t length = 0;

    if (plan->vip_count == 0)
        return "no vrrp_instance with an address was found";
    FILE *stream = open_memstream(&text, &length);
    if (stream == NULL)
        return "out of memory";
    write_plan(plan, stream);
    const char *ret = fclose(stream) != 0 ? "out of memory" : refusal_of(plan->pool, text, length);
    if (plan->pool->is_full)
        ret = "the input is too large";
    if (ret == NULL)
        (void)fwrite(text, 1, length, out);
    free(text);
    return ret;
}

static enum import_result finish(struct plan *plan, FILE *out, FILE *err)
{
    const char *failure = print_result(plan, out);

    print_all_notes(plan->notes, err);
    if (failure == NULL)
        return note_is_there(plan->notes, NOTE_REVIEW) ? IMPORT_REVIEW : IMPORT_DONE;
    (void)fprintf(err, "vipgossip: nothing was converted: %s\n", failure);
    return IMPORT_FAILED;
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
