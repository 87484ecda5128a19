// SPDX-License-Identifier: MIT
/* `vipgossip events`: prints each change, with its time and reason. */
#include "common/clock.h"
#include "conf/conf.h"
#include "events/command.h"
#include "events/since.h"
#include "events/stored.h"
#include "ipc/archive.h"
#include "ipc/control.h"
#include "shared/client.h"
#include "shared/json_field.h"
#include "shared/table.h"
#include "text/utf8.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define NEWEST_COUNT 50 /* events shown on a terminal */
#define TIME_WIDTH   25 /* with the gap that follows the time */
#define GAP          "  "

struct local_time {
    char text[40];
};

struct view {
    FILE *out;
    int64_t since_ms; /* since 1970 */
    size_t skip;      /* number of leading events to omit */
    size_t seen;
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
    const size_t digits = fraction != NULL ? strspn(fraction, ".0123456789") : 0;
    const time_t seconds = timegm(&utc);

    (void)snprintf(ret.text, sizeof(ret.text), "%s", rfc3339);
    utf8_clean(ret.text);
    if (fraction == NULL || strcmp(fraction + digits, "Z") != 0)
        return ret;
    if (localtime_r(&seconds, &local) == NULL)
        return ret;
    const size_t used = strftime(ret.text, sizeof(ret.text), "%Y-%m-%d %H:%M:%S", &local);
    (void)snprintf(ret.text + used, sizeof(ret.text) - used, "%.*s", (int)digits, fraction);
    return ret;
}

/* Prints what changed, such as "ingress holder swarm-1 -> swarm-2". */
static void print_change(const json_t *event, FILE *out)
{
    const char *nothing =
        json_field_is(event, "kind", "holder") || json_field_is(event, "kind", "take") ? "nobody"
        : json_field_is(event, "kind", "service")                                      ? "free"
                                                                                       : "-";
    const char *label =
        json_field_is(event, "kind", "state") ? "here" : json_field_text_or(event, "kind", "-");
    const char *subject = json_field_text(event, "vip");

    if (subject == NULL)
        subject = json_field_text_or(event, "check", json_field_text_or(event, "node", "-"));
    (void)fprintf(out, "%-12s  %-8s ", subject, label);
    if (!json_field_is(event, "kind", "daemon") &&
        !json_field_is(event, "kind", "drain")) /* these have no "from" */
        (void)fprintf(out, "%s -> ", json_field_text_or(event, "from", nothing));
    (void)fputs(json_field_text_or(event, "to", nothing), out);
}

static void print_reason(const json_t *event, FILE *out)
{
    const char *reason = json_field_text_or(event, "reason", "");
    const char *node = json_field_text(event, "node");
    const char *error = json_field_text(event, "error");
    const char *mac = json_field_text(event, "mac");
    const char *detail = json_field_text(event, "detail");

    (void)fputs(reason, out);
    if (json_field_text(event, "vip") != NULL && node != NULL && strstr(reason, node) == NULL)
        (void)fprintf(out, " (%s)", node);
    if (detail != NULL && !json_field_is(event, "kind", "service")) /* its reason lists the ports */
        (void)fprintf(out, " (%s)", detail);
    if (error != NULL)
        (void)fprintf(out, " (%s)", error);
    if (mac != NULL)
        (void)fprintf(out, " (%s)", mac);
}

/* Returns what `print` says of an event, without control characters, or NULL if memory ran out. The
 * caller frees it. */
static char *capture(void (*print)(const json_t *, FILE *), const json_t *event)
{
    char *text = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&text, &size);

    if (stream == NULL)
        return NULL;
    print(event, stream);
    if (fclose(stream) != 0) {
        free(text);
        return NULL;
    }
    utf8_clean(text);
    return text;
}

/* Prints one line if it fits, as it always does in a pipe. Otherwise the reason goes below. */
static void print_lines(const char *when, const char *change, const char *reason, FILE *out)
{
    const struct wrap_layout layout = {.label_width = TIME_WIDTH, .columns = wrap_columns(out)};
    const struct wrap_layout below = {.label_width = TIME_WIDTH + strlen(GAP),
                                      .columns = layout.columns};

    if (TIME_WIDTH + strlen(change) + strlen(GAP) + strlen(reason) <= layout.columns) {
        (void)fprintf(out, "%s" GAP "%s" GAP "%s\n", when, change, reason);
        return;
    }
    wrap_item(out, layout, when, change);
    if (reason[0] != '\0')
        wrap_item(out, below, "", reason);
}

static void print_event(const json_t *event, FILE *out)
{
    const struct local_time when = to_local_time(json_field_text_or(event, "time", "-"));
    char *change = capture(print_change, event);
    char *reason = capture(print_reason, event);

    if (change != NULL && reason != NULL)
        print_lines(when.text, change, reason, out);
    free(change);
    free(reason);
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
        print_event(event, view->out);
        return;
    }
    (void)json_dumpf(event, view->out, JSON_COMPACT | JSON_PRESERVE_ORDER);
    (void)fputc('\n', view->out);
}

/* Finds the local daemon's state_dir. Returns false if --socket names another daemon. */
static bool find_state_dir(const struct invocation *invocation, char ret[static CONF_PATH_MAX + 1])
{
    const char *file = invocation->config != NULL ? invocation->config : CONF_FILE_DEFAULT;
    struct conf *conf = malloc(sizeof(*conf));
    struct conf_error error;
    struct stat status;
    /* Only regular files are read, because a pipe may never end. */
    const bool is_read = conf != NULL && stat(file, &status) == 0 && S_ISREG(status.st_mode) &&
                         conf_read_file(file, NULL, conf, &error) == 0;
    const bool is_meant = !invocation->socket_is_given ||
                          (is_read && strcmp(invocation->socket, conf->control_socket) == 0);

    (void)snprintf(ret, CONF_PATH_MAX + 1, "%s", is_read ? conf->state_dir : CONF_STATE_DIR);
    free(conf);
    return is_meant;
}

static void show_stored(const struct invocation *invocation, struct view *view)
{
    char state_dir[CONF_PATH_MAX + 1];

    if (!find_state_dir(invocation, state_dir))
        return;
    json_t *events = stored_events(state_dir);
    const size_t count = json_array_size(events);

    if (view->newest_only)
        view->skip = count > NEWEST_COUNT ? count - NEWEST_COUNT : 0;
    for (size_t i = 0; i < count; i++)
        show_event(view, json_array_get(events, i));
    json_decref(events);
    if (count > 0 && fflush(view->out) == 0)
        cli_error(invocation->streams.err, "these events are from %s/" ARCHIVE_FILE, state_dir);
}

static int show_all(const struct invocation *invocation, struct view *view)
{
    const bool follow = (invocation->flags & FLAG_FOLLOW) != 0;
    struct client_error error = {.text = "vipgossipd closed the connection: it stopped or is "
                                         "restarting, or this client read too slowly"};
    struct client client;
    json_t *event;
    int result = client_open(invocation->socket, follow ? CONTROL_EVENTS_FOLLOW : CONTROL_EVENTS,
                             follow, &client, &error);

    if (result == 0) {
        while ((result = client_next(&client, &event, &error)) == 1) {
            show_event(view, event);
            json_decref(event);
            /* With --follow each line is written as it happens, also into a pipe. */
            if (follow && fflush(view->out) != 0)
                break;
        }
        client_close(&client);
    } else if (!follow) {
        show_stored(invocation, view);
    }
    if (result == 1 || (result == 0 && !follow))
        return CLI_DONE;
    return CLI_FAIL(CLI_NO_DAEMON, invocation->streams.err, "%s", error.text);
}

/* Returns how many events to skip so that NEWEST_COUNT remain; 0 if no daemon replies. */
static size_t count_older_events(const struct invocation *invocation)
{
    size_t count = 0;
    struct client_error error;
    struct client client;
    json_t *event;

    if (client_open(invocation->socket, CONTROL_EVENTS, false, &client, &error) == 0) {
        while (client_next(&client, &event, &error) == 1) {
            count++;
            json_decref(event);
        }
        client_close(&client);
    }
    return count > NEWEST_COUNT ? count - NEWEST_COUNT : 0;
}

/* Shows only the newest events on a terminal, and says how to get the others. */
static int show_newest(const struct invocation *invocation, struct view *view)
{
    const bool follow = (invocation->flags & FLAG_FOLLOW) != 0;
    int code = CLI_DONE;

    view->newest_only = true;
    view->skip = count_older_events(invocation);
    if (!follow)
        code = show_all(invocation, view);
    if (view->skip > 0 && fflush(view->out) == 0)
        cli_error(invocation->streams.err,
                  "%zu earlier events are not shown: use '--since 1d', or a pager", view->skip);
    return follow ? show_all(invocation, view) : code;
}

int events_command(const struct invocation *invocation)
{
    struct view view = {.out = invocation->streams.out,
                        .json = (invocation->flags & FLAG_JSON) != 0};

    if (invocation->since != NULL)
        view.since_ms = since_parse_ms(invocation->since, clock_wall_ms());
    else if (!view.json && isatty(fileno(view.out)) == 1)
        return show_newest(invocation, &view);
    if (view.since_ms >= 0)
        return show_all(invocation, &view);
    return CLI_FAIL(CLI_USAGE, invocation->streams.err,
                    "--since '%.60s' is not a time: use " SINCE_FORMS, invocation->since);
}
