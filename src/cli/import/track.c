// SPDX-License-Identifier: MIT
#include "track.h"

#include "keyword.h"
#include "program.h"

#include <string.h>

#define WEIGHT_MAX  254
#define INTERVAL_MS 1000
/* A file that is missing, or has nothing but a 0, is well. */
#define FILE_IS_ZERO "! grep -qsv '^[[:blank:]]*0*[[:blank:]]*$'"

/* The blocks, and where what they name is defined. */
static const struct {
    const char *keyword;
    const char *sections[2]; /* the first one is the name of today */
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
                track->definition = plan_find_section(plan, (int)track->node, blocks[i].sections[j],
                                                      track->member.text);
        }
    }
    find_weight(plan, track);
    if (section == NULL || track->definition != NULL)
        return true;
    note_add(plan->notes,
             &(struct note){.weight = NOTE_LOOK, .place = track->member.statement->place},
             "%s %.64s: there is no %s of that name; if it is in another file, name that, too",
             track->keyword, track->member.text, section);
    return false;
}

/* The command line behind the keyword script: one string in quotes, or all words of the line. */
static const char *script_of(const struct track *track)
{
    const struct statement *found = value_find(track->definition, "script");

    if (found == NULL)
        return "";
    const char *rest = found->text + strcspn(found->text, " \t");
    rest += strspn(rest, " \t");
    return *rest == '"' || *rest == '\'' ? tree_word(found, 1) : rest;
}

/* The name of a process is the last part of what was started. */
static const char *process_of(const struct track *track)
{
    const char *process = value_text(track->definition, "process");
    const char *slash = process != NULL ? strrchr(process, '/') : NULL;

    return slash != NULL ? slash + 1 : process != NULL ? process : "";
}

static const char *file_of(const struct track *track)
{
    const char *path = value_text(track->definition, "file");

    return path != NULL ? path : "";
}

static const char *line_of(struct plan *plan, const struct track *track)
{
    if (is_kind(track, "track_script"))
        return program_for_check(plan->pool, script_of(track));
    if (is_kind(track, "track_process"))
        return pool_format(plan->pool, "pidof '%s'", process_of(track));
    if (is_kind(track, "track_file"))
        return pool_format(plan->pool, FILE_IS_ZERO " '%s'", file_of(track));
    return pool_format(plan->pool, "grep -qx 1 '/sys/class/net/%s/carrier'", track->member.text);
}

const char *track_line(struct plan *plan, const struct track *track)
{
    const char *line = line_of(plan, track);

    return track->weight == 0 && track->is_reverse ? pool_format(plan->pool, "! { %s; }", line)
                                                   : line;
}

static const char **values_of(struct plan *plan, const char *const *values, size_t size)
{
    const char **ret = pool_take(plan->pool, size);

    if (ret != NULL)
        memcpy(ret, values, size);
    return ret;
}

static bool ask_script(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const char *seconds = value_text(track->definition, "interval");
    struct program program;

    if (!program_of_check(plan->pool, script_of(track), &program))
        return false;
    ret->key = program.key;
    ret->values = values_of(plan, program.values, sizeof(program.values));
    ret->advice = program.advice;
    ret->interval_ms = value_ms(plan->pool, seconds, INTERVAL_MS);
    ret->timeout_ms =
        value_ms(plan->pool, value_text(track->definition, "timeout"), ret->interval_ms);
    ret->rise = value_number(plan->pool, value_text(track->definition, "rise"), 1);
    ret->fall = value_number(plan->pool, value_text(track->definition, "fall"), 1);
    /* ${NAME:-3} may stay a variable. */
    const char *number =
        seconds != NULL && strncmp(seconds, "${", 2) == 0 ? strstr(seconds, ":-") : NULL;
    const size_t digits = number != NULL ? strspn(number + 2, "0123456789") : 0;
    ret->interval = digits > 0 && strcmp(number + 2 + digits, "}") == 0 ? seconds : NULL;
    return true;
}

static bool ask_process(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const char *const values[] = {process_of(track), NULL};
    const int64_t delay_ms = value_ms(plan->pool, value_text(track->definition, "delay"), 0);
    const char *up = value_text(track->definition, "fork_delay");
    const char *down = value_text(track->definition, "terminate_delay");

    ret->key = "process";
    ret->values = values_of(plan, values, sizeof(values));
    ret->rise = 1 + (int)(value_ms(plan->pool, up, delay_ms) / INTERVAL_MS);
    ret->fall = 1 + (int)(value_ms(plan->pool, down, delay_ms) / INTERVAL_MS);
    return values[0][0] != '\0';
}

static bool ask_interface(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const char *const values[] = {track->member.text, NULL};

    ret->key = "interface";
    ret->values = values_of(plan, values, sizeof(values));
    return value_is_interface(plan->pool, track->member.text);
}

static bool ask_file(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const char *const values[] = {"/bin/sh", "-c", line_of(plan, track), NULL};

    ret->key = "exec";
    ret->values = values_of(plan, values, sizeof(values));
    if (track->weight != 0)
        ret->advice = "keepalived multiplies the weight by the number in the file; here it counts "
                      "once while that is not 0. For maintenance there is 'vipgossip drain'";
    return file_of(track)[0] != '\0';
}

bool track_ask(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    bool is_known;

    ret->interval_ms = INTERVAL_MS;
    ret->rise = 1;
    ret->fall = 1;
    if (is_kind(track, "track_script"))
        is_known = ask_script(plan, track, ret);
    else if (is_kind(track, "track_process"))
        is_known = ask_process(plan, track, ret);
    else if (is_kind(track, "track_file"))
        is_known = ask_file(plan, track, ret);
    else
        is_known = ask_interface(plan, track, ret);
    return is_known && ret->values != NULL;
}

/* Whom keepalived ran the script as. */
static const char *user_of(struct plan *plan, const struct track *track)
{
    const char *user = value_text(track->definition, "user");

    for (unsigned i = 0; i < plan->host_count && user == NULL; i++) {
        const struct host *host = &plan->hosts[i];
        const struct statement *globals = plan_next_section(host, "global_defs", NULL);
        if (globals != NULL && (host->node < 0 || host->node == (int)track->node))
            user = value_text(globals, "script_user");
    }
    return user != NULL ? user : "root";
}

static bool may_need_rights(struct plan *plan, const struct track *track)
{
    const char *user = user_of(plan, track);

    return is_kind(track, "track_script") && strcmp(user, "nobody") != 0 &&
           strcmp(user, "keepalived_script") != 0 &&
           !program_is_plain(plan->pool, line_of(plan, track));
}

void track_note(struct plan *plan, const struct track *track, const struct plan_check *check)
{
    if (track->definition == NULL)
        return;
    const struct note what = {
        .weight = NOTE_LOOK, .place = track->definition->place, .subject = check};
    if (check->advice != NULL)
        note_add(plan->notes, &what, "%s: %s", check->name, check->advice);
    else if (may_need_rights(plan, track))
        note_add(plan->notes, &what,
                 "%s: ran as %.32s; a check runs as user vipgossip, without privileges: try that "
                 "it can",
                 check->name, user_of(plan, track));
    keyword_note(plan->notes, track->definition, check);
}
