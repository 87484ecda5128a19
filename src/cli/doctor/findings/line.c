// SPDX-License-Identifier: MIT
/* Collects the findings of a check, and formats the remedies that depend on the deployment. */
#include "facts/model.h"

#include "host/installed.h"
#include "shared/marks.h"
#include "text/buffer.h"
#include "text/utf8.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Appends `text` to `whole`, separated by "; " and truncated with "...". Returns the span of the
 * appended text. */
static struct doctor_span append(char *whole, size_t size, const char *text)
{
    const char *between = buffer_separator(whole, "; ");
    const size_t start = strlen(whole) + strlen(between);

    (void)buffer_append_or_mark(whole, size, "%s%s", between, text);
    return (struct doctor_span){.start = start < size ? start : size - 1, .end = strlen(whole)};
}

/* Records a finding's position. Once the table is full, new findings are merged into the last. */
static void note_finding(struct doctor_line *line, struct doctor_span detail)
{
    if (line->finding_count < DOCTOR_FINDINGS_MAX && detail.start < detail.end)
        line->findings[line->finding_count++] = (struct doctor_finding){.detail = detail};
    else if (line->finding_count > 0)
        line->findings[line->finding_count - 1].detail.end = detail.end;
}

void doctor_say(struct doctor_line *line, enum doctor_result result, const char *format, ...)
{
    const bool is_fine = result <= DOCTOR_OK && line->result <= DOCTOR_OK;
    char text[sizeof(line->detail)];
    va_list arguments;

    if (line->only_warns && result > DOCTOR_WARN)
        result = DOCTOR_WARN;

    line->is_last_shown = is_fine || result >= line->result;
    if (!line->is_last_shown)
        return;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    marks_strip(text);
    utf8_clean(text);
    if (!is_fine && result > line->result) {
        line->detail[0] = '\0';
        line->remedy[0] = '\0';
        line->finding_count = 0;
    }
    if (result > line->result)
        line->result = result;
    note_finding(line, append(line->detail, sizeof(line->detail), text));
}

void doctor_remedy(struct doctor_line *line, const char *format, ...)
{
    char text[sizeof(line->remedy)];
    va_list arguments;

    if (!line->is_last_shown || line->finding_count == 0)
        return;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    marks_strip(text);
    utf8_clean(text);

    struct doctor_span *span = &line->findings[line->finding_count - 1].remedy;
    const char *same = strcasestr(line->remedy, text); /* do not repeat a remedy */

    if (same != nullptr) {
        span->start = (size_t)(same - line->remedy);
        span->end = span->start + strlen(text);
        return;
    }
    if (line->remedy[0] != '\0')
        text[0] = (char)tolower((unsigned char)text[0]);
    *span = append(line->remedy, sizeof(line->remedy), text);
}

void doctor_guess_deployment(struct doctor *doctor)
{
    struct snapshot *ret = doctor->status;

    ret->lacks_units = installed_lacks_units(doctor->root);
    ret->socket = doctor->socket;
    ret->config_file = doctor->file;
    ret->environment = doctor->file == nullptr;
    /* An image without our entrypoint may not set `container`. */
    ret->container = !doctor_has_systemd(doctor) &&
                     (ret->environment || getenv("container") != nullptr || getpid() == 1 ||
                      doctor_find_process(doctor, "vipgossipd") == 1);
}

struct advice_text doctor_quote(const struct doctor *doctor, struct advice_command command)
{
    return advice_quote(doctor->status, command, ADVICE_HERE);
}

void doctor_remedy_sudo(const struct doctor *doctor, struct doctor_line *line)
{
    struct advice_command command = RUN_DOCTOR;

    command.needs_sudo = true;
    doctor_remedy(line, "Run %s", doctor_quote(doctor, command).text);
}

struct advice_text doctor_advise_start(const struct doctor *doctor)
{
    if (doctor->status->container || !doctor->status->lacks_units)
        return advice_start(doctor->status, ADVICE_HERE);
    return advice_format("run %s", doctor_quote(doctor, RUN_DAEMON(nullptr)).text);
}

struct advice_text doctor_advise_restart(const struct doctor *doctor)
{
    return advice_restart(doctor->status, ADVICE_HERE);
}

bool doctor_can_migrate(const struct doctor *doctor, const char *program)
{
    return strcmp(program, "keepalived") == 0 && doctor_has_systemd(doctor);
}

void doctor_remedy_migrate(const struct doctor *doctor, struct doctor_line *line)
{
    const struct advice_text steps = advice_migrate(doctor->status);

    if (snapshot_is_migrating(doctor->status, nullptr))
        doctor_remedy(line, "Continue the migration: %s", steps.text);
    else
        doctor_remedy(line, "To replace keepalived, %s", steps.text);
}

/* The unit that contains the process is no substitute: ucarp's may be networking.service. */
struct advice_text doctor_advise_disable(const struct doctor *doctor, const char *program)
{
    const char *unit =
        strcmp(program, "keepalived") == 0 ? doctor_keepalived_unit(doctor) : program;

    if (doctor->status->container || !doctor_has_unit(doctor, unit))
        return advice_format("stop and disable %s", program);
    return advice_format("run 'systemctl disable --now %s'", unit);
}

struct advice_text doctor_advise_setting(const struct doctor *doctor, const char *key,
                                         const char *variable, const char *value)
{
    if (doctor->status->environment)
        return advice_format("%s=%s", variable, value);
    return advice_format("%s = \"%s\" in the %s section", key, value,
                         doctor->conf.pool_count > 0 ? "vip or pool" : "vip");
}
