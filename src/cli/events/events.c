// SPDX-License-Identifier: MIT
/* `vipgossip events`: prints each change, with its time and reason. */
#include "common/clock.h"
#include "conf/conf.h"
#include "events/since.h"
#include "events/stored.h"
#include "ipc/archive.h"
#include "ipc/control.h"
#include "shared/client.h"
#include "shared/json_field.h"
#include "shared/subcommands.h"
#include "shared/table.h"
#include "text/buffer.h"
#include "text/utf8.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define NEWEST_COUNT      50 /* events shown on a terminal */
#define TIME_WIDTH        25 /* with the gap that follows the time */
#define SUBJECT_WIDTH_MIN 12
#define KIND_WIDTH        8
#define GAP               "  "
#define TEXT_BYTES        8192 /* real events are far smaller */

struct local_time {
    char text[40];
};

struct view {
    FILE *out;
    int64_t since_ms; /* since 1970 */
    size_t skip;      /* number of leading events to omit */
    size_t seen;
    size_t subject_width;
    bool newest_only;
    bool json;
};

/* Converts "2026-11-22T14:03:11.123Z" to local time, "2026-11-22 15:03:11.123". Any other text is
 * returned unchanged. */
static struct local_time to_local_time(const char *rfc3339)
{
    struct local_time ret;
    struct tm utc = {.tm_isdst = 0};
    struct tm local;
    const char *fraction = strptime(rfc3339, "%Y-%m-%dT%H:%M:%S", &utc);
    const size_t digits = fraction != nullptr ? strspn(fraction, ".0123456789") : 0;
    const time_t seconds = timegm(&utc);

    (void)snprintf(ret.text, sizeof(ret.text), "%s", rfc3339);
    utf8_clean(ret.text);
    if (fraction == nullptr || strcmp(fraction + digits, "Z") != 0)
        return ret;
    if (localtime_r(&seconds, &local) == nullptr)
        return ret;
    (void)strftime(ret.text, sizeof(ret.text), "%Y-%m-%d %H:%M:%S", &local);
    (void)buffer_append(ret.text, sizeof(ret.text), "%.*s", (int)digits, fraction);
    return ret;
}

static const char *subject_of(const json_t *event)
{
    const char *node = json_field_text_or(event, "node", "-");

    return json_field_text_or(event, "vip", json_field_text_or(event, "check", node));
}

/* Widens the column of subjects for this event, as long as the next column still fits on the
 * terminal. */
static void make_room(struct view *view, const json_t *event)
{
    const size_t width = strnlen(subject_of(event), CONF_NAME_MAX);

    if (width > view->subject_width &&
        TIME_WIDTH + width + strlen(GAP) + KIND_WIDTH <= wrap_columns(view->out))
        view->subject_width = width;
}

/* Appends what changed, such as "holder swarm-1 -> swarm-2". */
static void append_change(const json_t *event, char text[static TEXT_BYTES])
{
    const bool names_nodes = json_field_is(event, "kind", "holder") ||
                             json_field_is(event, "kind", "take") ||
                             json_field_is(event, "kind", "second_primary");
    const char *nothing = names_nodes                               ? "nobody"
                          : json_field_is(event, "kind", "service") ? "free"
                                                                    : "-";
    const char *label =
        json_field_is(event, "kind", "state") ? "here" : json_field_text_or(event, "kind", "-");

    (void)buffer_append(text, TEXT_BYTES, "%-*s ", KIND_WIDTH, label);
    if (!json_field_is(event, "kind", "daemon") &&
        !json_field_is(event, "kind", "drain")) /* these have no "from" */
        (void)buffer_append(text, TEXT_BYTES, "%s -> ", json_field_text_or(event, "from", nothing));
    (void)buffer_append(text, TEXT_BYTES, "%s", json_field_text_or(event, "to", nothing));
}

static void append_reason(const json_t *event, char text[static TEXT_BYTES])
{
    const char *reason = json_field_text_or(event, "reason", "");
    const char *node = json_field_text(event, "node");
    const char *error = json_field_text(event, "error");
    const char *mac = json_field_text(event, "mac");
    const char *detail = json_field_text(event, "detail");

    (void)buffer_append(text, TEXT_BYTES, "%s", reason);
    if (json_field_text(event, "vip") != nullptr && node != nullptr &&
        strstr(reason, node) == nullptr)
        (void)buffer_append(text, TEXT_BYTES, " (%s)", node);
    if (detail != nullptr &&
        !json_field_is(event, "kind", "service")) /* its reason lists the ports */
        (void)buffer_append(text, TEXT_BYTES, " (%s)", detail);
    if (error != nullptr)
        (void)buffer_append(text, TEXT_BYTES, " (%s)", error);
    if (mac != nullptr)
        (void)buffer_append(text, TEXT_BYTES, " (%s)", mac);
}

/* Prints one line if it fits, as it always does in a pipe. Otherwise the reason goes below. */
static void print_lines(const char *when, const char *what, const char *reason, FILE *out)
{
    const struct wrap_layout layout = {.label_width = TIME_WIDTH, .columns = wrap_columns(out)};
    const struct wrap_layout below = {.label_width = TIME_WIDTH + strlen(GAP),
                                      .columns = layout.columns};

    if (TIME_WIDTH + strlen(what) + strlen(GAP) + strlen(reason) <= layout.columns) {
        (void)fprintf(out, "%s" GAP "%s" GAP "%s\n", when, what, reason);
        return;
    }
    wrap_item(out, layout, when, what);
    if (reason[0] != '\0')
        wrap_item(out, below, "", reason);
}

static void print_event(const struct view *view, const json_t *event)
{
    const struct local_time when = to_local_time(json_field_text_or(event, "time", "-"));
    char what[TEXT_BYTES];
    char reason[TEXT_BYTES] = "";

    (void)snprintf(what, sizeof(what), "%-*s" GAP, (int)view->subject_width, subject_of(event));
    append_change(event, what);
    append_reason(event, reason);
    utf8_clean(what);
    utf8_clean(reason);
    print_lines(when.text, what, reason, view->out);
}

/* Prints an event unless it is filtered out. An event whose time cannot be parsed is shown
 * regardless of --since. */
static void show_event(struct view *view, const json_t *event)
{
    const int64_t event_ms = since_parse_ms(json_field_text_or(event, "time", ""), 0);

    if (view->seen++ < view->skip)
        return;
    if (event_ms >= 0 && event_ms < view->since_ms)
        return;
    if (!view->json) {
        make_room(view, event);
        print_event(view, event);
        return;
    }
    (void)json_dumpf(event, view->out, JSON_COMPACT | JSON_PRESERVE_ORDER);
    (void)fputc('\n', view->out);
}

/* Finds the local daemon's state_dir. Returns false if --socket names another daemon. */
static bool find_state_dir(const struct invocation *invocation, char ret[static CONF_PATH_MAX + 1])
{
    const char *file = invocation->config != nullptr ? invocation->config : CONF_FILE_DEFAULT;
    struct conf *conf = malloc(sizeof(*conf));
    struct conf_error error;
    struct stat status;
    /* Only regular files are read, because a pipe may never end. */
    const bool is_read = conf != nullptr && stat(file, &status) == 0 && S_ISREG(status.st_mode) &&
                         conf_read_file(file, nullptr, conf, &error) == 0;
    const bool is_meant = !invocation->socket_is_given ||
                          (is_read && strcmp(invocation->socket, conf->control_socket) == 0);

    (void)snprintf(ret, CONF_PATH_MAX + 1, "%s", is_read ? conf->state_dir : CONF_STATE_DIR);
    free(conf);
    return is_meant;
}

/* Chooses which of these events to omit, and columns that suit them all. */
static void plan_view(struct view *view, const json_t *events)
{
    const size_t count = json_array_size(events);
    const json_t *event;
    size_t i;

    view->skip = view->newest_only && count > NEWEST_COUNT ? count - NEWEST_COUNT : 0;
    json_array_foreach (events, i, event)
        make_room(view, event);
}

static void show_events(struct view *view, const json_t *events)
{
    const json_t *event;
    size_t i;

    plan_view(view, events);
    json_array_foreach (events, i, event)
        show_event(view, event);
}

static void mention_omitted(const struct invocation *invocation, const struct view *view)
{
    if (view->skip > 0 && fflush(view->out) == 0)
        cli_error(invocation->streams.err,
                  "%zu earlier events are not shown: use '--since 1d', or a pager", view->skip);
}

static void show_stored(const struct invocation *invocation, struct view *view)
{
    char state_dir[CONF_PATH_MAX + 1];

    if (!find_state_dir(invocation, state_dir))
        return;
    json_t *events = stored_events(state_dir);

    show_events(view, events);
    if (json_array_size(events) > 0 && fflush(view->out) == 0)
        cli_error(invocation->streams.err, "these events are from %s/" ARCHIVE_FILE, state_dir);
    json_decref(events);
}

/* Sets `ret` to a new array of the daemon's events, or to nullptr if there is no daemon. Returns
 * false, and fills `error`, unless all of them have arrived. */
static bool fetch_events(const char *socket, json_t **ret, struct client_error *error)
{
    struct client client;
    json_t *event;
    int result;

    *ret = nullptr;
    if (client_open(socket, CONTROL_EVENTS, false, &client, error) != 0)
        return false;
    *ret = json_array();
    while ((result = client_next(&client, &event, error)) == 1)
        (void)json_array_append_new(*ret, event);
    client_close(&client);
    return result == 0;
}

static int show_past(const struct invocation *invocation, struct view *view)
{
    struct client_error error;
    json_t *events;
    const bool is_complete = fetch_events(invocation->socket, &events, &error);

    if (events != nullptr)
        show_events(view, events);
    else
        show_stored(invocation, view);
    json_decref(events);
    mention_omitted(invocation, view);
    return is_complete ? CLI_DONE
                       : CLI_FAIL(CLI_NO_DAEMON, invocation->streams.err, "%s", error.text);
}

/* The stream does not mark where the past events end, so they are fetched separately. */
static void plan_stream(const struct invocation *invocation, struct view *view)
{
    struct client_error error;
    json_t *events;

    (void)fetch_events(invocation->socket, &events, &error);
    plan_view(view, events);
    json_decref(events);
    mention_omitted(invocation, view);
}

static int show_stream(const struct invocation *invocation, struct view *view)
{
    struct client_error error = {.text = "vipgossipd closed the connection: it stopped or is "
                                         "restarting, or this client read too slowly"};
    struct client client;
    json_t *event;
    bool has_reader = true;

    if (!view->json)
        plan_stream(invocation, view);
    if (client_open(invocation->socket, CONTROL_EVENTS_FOLLOW, true, &client, &error) == 0) {
        while (has_reader && client_next(&client, &event, &error) == 1) {
            show_event(view, event);
            json_decref(event);
            has_reader = fflush(view->out) == 0; /* so that a pipe gets each line at once */
        }
        client_close(&client);
    }
    return has_reader ? CLI_FAIL(CLI_NO_DAEMON, invocation->streams.err, "%s", error.text)
                      : CLI_DONE;
}

int events_command(const struct invocation *invocation)
{
    struct view view = {.out = invocation->streams.out,
                        .subject_width = SUBJECT_WIDTH_MIN,
                        .json = (invocation->flags & FLAG_JSON) != 0};

    if (invocation->since != nullptr)
        view.since_ms = since_parse_ms(invocation->since, clock_wall_ms());
    else
        view.newest_only = !view.json && isatty(fileno(view.out)) == 1;
    if (view.since_ms < 0)
        return CLI_FAIL(CLI_USAGE, invocation->streams.err,
                        "--since '%.60s' is not a time: use " SINCE_FORMS, invocation->since);
    return (invocation->flags & FLAG_FOLLOW) != 0 ? show_stream(invocation, &view)
                                                  : show_past(invocation, &view);
}
