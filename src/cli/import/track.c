// SPDX-License-Identifier: MIT
#include "track.h"

#include "keyword.h"
#include "native.h"
#include "program.h"

#include <string.h>

#define WEIGHT_MAX      254
#define INTERVAL_MIN_MS 100
#define INTERVAL_MAX_MS 3600000
#define TIMEOUT_MIN_MS  10
#define TIMEOUT_MAX_MS  60000
#define PATIENT_MS      10000 /* a timeout for what had none in keepalived */
#define LISTEN_ADVERTS  3
#define COUNT_MAX       100
/* A file that is missing, or contains only a 0, passes. */
#define FILE_IS_ZERO "! grep -qsv '^[[:blank:]]*0*[[:blank:]]*$' \"$1\""
#define HAS_CARRIER  "ip -o link show dev \"$1\" | grep -q LOWER_UP"

#define LIST(...)         \
    (const char *const[]) \
    {                     \
        __VA_ARGS__, NULL \
    }

/* The blocks, and where what they name is defined. */
static const struct {
    const char *keyword;
    const char *sections[2]; /* the current name, and the former one */
} blocks[] = {
    {"track_script", {"vrrp_script", NULL}},
    {"track_process", {"vrrp_track_process", NULL}},
    {"track_file", {"track_file", "vrrp_track_file"}},
};

static bool is_kind(const struct track *track, const char *keyword)
{
    return strcmp(track->keyword, keyword) == 0;
}

static void find_weight(struct plan *plan, struct track *track)
{
    const struct statement *own =
        track->definition != NULL ? value_find(track->definition, "weight") : NULL;
    const char *text = track->member.weight;

    track->is_reverse = track->member.is_reverse;
    if (text == NULL && own != NULL) {
        text = tree_word(own, 1);
        track->is_reverse |= strcmp(tree_word(own, 2), "reverse") == 0;
    }
    const bool is_file = is_kind(track, "track_file");
    int weight = value_number(plan->pool, text, is_file ? 1 : 0);
    /* The weight of a file counts while it is not 0, whatever its sign. Of a script that is said by
     * a negative weight, which reverse turns into a gain. */
    if (is_file && weight > 0) {
        weight = -weight;
        track->is_reverse = !track->is_reverse;
    }
    track->weight = weight > WEIGHT_MAX ? WEIGHT_MAX : weight < -WEIGHT_MAX ? -WEIGHT_MAX : weight;
}

bool track_find(struct plan *plan, struct track *track)
{
    const char *section = NULL;

    track->definition = NULL;
    for (size_t i = 0; i < sizeof(blocks) / sizeof(blocks[0]); i++) {
        for (size_t j = 0; is_kind(track, blocks[i].keyword) && j < 2 && track->definition == NULL;
             j++) {
            section = blocks[i].sections[0];
            if (blocks[i].sections[j] != NULL)
                track->definition =
                    plan_find_section(plan, track->node, blocks[i].sections[j], track->member.text);
        }
    }
    find_weight(plan, track);
    if (track->definition != NULL && tree_is_below(track->definition, track->member.statement)) {
        note_add(plan->notes,
                 &(struct note){.weight = NOTE_INFO, .place = track->member.statement->place},
                 "%s %.64s: keepalived ignores it, because its %s comes later in the file, and so "
                 "does the result. To use it, move that section up and import again.",
                 track->keyword, track->member.text, track->definition->words[0]);
        return false;
    }
    if (section == NULL || track->definition != NULL)
        return true;
    note_add(plan->notes,
             &(struct note){.weight = NOTE_REVIEW, .place = track->member.statement->place},
             "%s %.64s: not converted, because no %s has that name. If another file defines it, "
             "pass that file too.",
             track->keyword, track->member.text, section);
    return false;
}

static const char **exec_for(struct plan *plan, const char *key, const char *value)
{
    if (strcmp(key, "process") == 0)
        return plan_list(plan, LIST("/usr/bin/env", "pidof", "-x", value), NULL);
    return plan_list(plan, LIST("/bin/sh", "-c", HAS_CARRIER, "sh", value), NULL);
}

static void read_timing(struct plan *plan, const struct statement *script, struct plan_check *ret)
{
    const char *seconds = value_text(script, "interval");
    struct value_variable variable;

    ret->interval_ms = value_ms(plan->pool, seconds, TRACK_INTERVAL_MS);
    ret->timeout_ms = value_ms(plan->pool, value_text(script, "timeout"), 0);
    if (ret->timeout_ms == 0)
        ret->timeout_ms = ret->interval_ms;
    ret->rise = value_number(plan->pool, value_text(script, "rise"), 1);
    ret->fall = value_number(plan->pool, value_text(script, "fall"), 1);
    ret->rises_at_start = value_find(script, "init_fail") != NULL;
    /* ${NAME:-3} may stay a variable. */
    if (seconds != NULL && value_variable(seconds, &variable) && seconds[variable.length] == '\0' &&
        variable.word_length > 0 && strspn(variable.word, "0123456789") == variable.word_length)
        ret->interval = seconds;
}

static void take_native(struct plan *plan, const struct native *native, struct plan_check *ret)
{
    ret->key = native->key;
    ret->values = plan_list(plan, LIST(native->value), NULL);
    ret->takes_any_status = native->takes_any_status;
    ret->is_insecure = native->is_insecure;
    if (native->timeout_ms > 0 && native->timeout_ms < ret->timeout_ms)
        ret->timeout_ms = native->timeout_ms;
    if (strcmp(native->key, "process") == 0)
        ret->exec = exec_for(plan, native->key, native->value); /* a signal needs root */
    if (strcmp(native->key, "tcp") == 0)
        ret->exec = plan_list(
            plan,
            LIST("/bin/bash", "-c", "</dev/tcp/\"$(echo \"$1\" | tr : /)\"", "bash", native->value),
            NULL);
}

static bool convert_script(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const struct program_site site = {.statement = value_find(track->definition, "script"),
                                      .user = value_find(track->definition, "user"),
                                      .node = track->node,
                                      .is_check = true};
    struct program program;
    struct native native;

    if (site.statement == NULL) {
        note_add(plan->notes,
                 &(struct note){.weight = NOTE_REVIEW, .place = track->definition->place},
                 "vrrp_script %.64s: not converted, because it has no script.", track->member.text);
        return false;
    }
    if (!program_read(plan, &site, &program))
        return false;
    read_timing(plan, track->definition, ret);
    ret->values = ret->exec = program.exec;
    if (native_find(plan->pool, &program.words, &native)) {
        take_native(plan, &native, ret);
        return true;
    }
    ret->user = program.user;
    program_note_user(plan, &program, &site.statement->place);
    return true;
}

static void convert_process(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const char *path = value_text(track->definition, "process");
    const char *slash = path != NULL ? strrchr(path, '/') : NULL;
    const char *name = slash != NULL ? slash + 1 : path != NULL ? path : "";
    const int64_t delay_ms = value_ms(plan->pool, value_text(track->definition, "delay"), 0);
    const char *up = value_text(track->definition, "fork_delay");
    const char *down = value_text(track->definition, "terminate_delay");

    ret->key = "process";
    ret->values = name[0] != '\0' ? plan_list(plan, LIST(name), NULL) : NULL;
    ret->exec = exec_for(plan, ret->key, name);
    ret->rise = 1 + (int)(value_ms(plan->pool, up, delay_ms) / TRACK_INTERVAL_MS);
    ret->fall = 1 + (int)(value_ms(plan->pool, down, delay_ms) / TRACK_INTERVAL_MS);
}

static void convert_interface(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const char *name = value_plain(plan->pool, track->member.text);

    ret->key = "interface";
    /* A node that loses the link of its heartbeats must know before it declares the others dead.
     * When the link is back it listens for them first, as keepalived does. */
    if (track->is_primary) {
        const int64_t listen_ms =
            LISTEN_ADVERTS * value_within(plan->interval_ms, ADVERT_DEFAULT_MS, INTERVAL_MAX_MS);

        ret->interval_ms = INTERVAL_MIN_MS;
        ret->rise = (int)value_within(listen_ms / INTERVAL_MIN_MS, 1, COUNT_MAX);
    }
    ret->values = value_is_interface(plan->pool, name) ? plan_list(plan, LIST(name), NULL) : NULL;
    ret->exec = exec_for(plan, ret->key, name);
}

static void convert_file(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const char *path = value_text(track->definition, "file");

    if (path != NULL)
        ret->values = ret->exec =
            plan_list(plan, LIST("/bin/sh", "-c", FILE_IS_ZERO, "sh", path), NULL);
    if (track->weight != 0)
        note_add(
            plan->notes, &(struct note){.weight = NOTE_REVIEW, .place = track->definition->place},
            "track_file %.64s: keepalived multiplies the weight by the number in the file. The "
            "result applies it once while that number is not 0.",
            track->member.text);
}

static void limit_timing(struct plan *plan, const struct track *track, struct plan_check *check)
{
    const struct plan_check wanted = *check;

    check->interval_ms = value_within(check->interval_ms, INTERVAL_MIN_MS, INTERVAL_MAX_MS);
    if (check->timeout_ms > 0)
        check->timeout_ms = value_within(check->timeout_ms, TIMEOUT_MIN_MS, TIMEOUT_MAX_MS);
    check->rise = (int)value_within(check->rise, 1, COUNT_MAX);
    check->fall = (int)value_within(check->fall, 1, COUNT_MAX);
    if (check->interval_ms != wanted.interval_ms || check->timeout_ms < wanted.timeout_ms ||
        check->rise < wanted.rise || check->fall < wanted.fall)
        note_add(plan->notes,
                 &(struct note){.weight = NOTE_REVIEW, .place = track->member.statement->place},
                 "%s %.64s: the timing was adjusted. The limits are an interval of 100ms to 60m, a "
                 "timeout of 1m, and %d for rise and fall.",
                 track->keyword, track->member.text, COUNT_MAX);
}

bool track_convert(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    *ret = (struct plan_check){.key = "exec",
                               .interval_ms = TRACK_INTERVAL_MS,
                               .timeout_ms = PATIENT_MS,
                               .rise = 1,
                               .fall = 1};
    if (is_kind(track, "track_process"))
        convert_process(plan, track, ret);
    else if (is_kind(track, "track_file"))
        convert_file(plan, track, ret);
    else if (is_kind(track, "track_interface"))
        convert_interface(plan, track, ret);
    else if (!convert_script(plan, track, ret))
        return false;
    if (track->definition != NULL)
        keyword_note(plan->notes, track->definition, NULL);
    limit_timing(plan, track, ret);
    if (ret->values != NULL && ret->exec != NULL)
        return true;
    note_add(plan->notes,
             &(struct note){.weight = NOTE_REVIEW, .place = track->member.statement->place},
             "%s %.64s: not converted, because it names nothing that can be checked.",
             track->keyword, track->member.text);
    return false;
}
