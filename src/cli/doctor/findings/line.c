// SPDX-License-Identifier: MIT
#include "findings/line.h"

#include "facts/host.h"
#include "text/buffer.h"
#include "text/utf8.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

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

void doctor_capitalize(char *sentence)
{
    /* The names of our programs and units are lower case wherever they stand. */
    if (strncmp(sentence, "vipgossip", strlen("vipgossip")) != 0)
        sentence[0] = (char)toupper((unsigned char)sentence[0]);
}

static void add_remedy(struct doctor_line *line, char *text)
{
    if (!line->is_last_shown || line->finding_count == 0)
        return;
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

void doctor_remedy(struct doctor_line *line, const char *format, ...)
{
    char text[sizeof(line->remedy)];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    add_remedy(line, text);
}

void doctor_advise(struct doctor_line *line, const char *format, ...)
{
    char text[sizeof(line->remedy)];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    doctor_capitalize(text);
    add_remedy(line, text);
}

void doctor_each_interface(const struct doctor *doctor, int family, struct doctor_line *line,
                           doctor_visit_interface *visit)
{
    const struct snapshot_list names = doctor_list_interfaces(doctor, family);

    for (size_t i = 0; i < names.count; i++)
        visit(doctor, names.items[i], line);
}

const char *doctor_plural(unsigned count)
{
    return count == 1 ? "" : "s";
}
