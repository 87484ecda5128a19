// SPDX-License-Identifier: MIT
#include "shared/table.h"

#include "common/array.h"
#include "common/number.h"
#include "shared/marks.h"
#include "text/utf8.h"

#include <assert.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

static const char *const colour_codes[] = {
    [COLOUR_NONE] = "",        [COLOUR_GREEN] = "\033[32m", [COLOUR_YELLOW] = "\033[33m",
    [COLOUR_RED] = "\033[31m", [COLOUR_BOLD] = "\033[1m",
};
static_assert(ARRAY_SIZE(colour_codes) == COLOUR_COUNT, "a code per colour");

void table_init(struct table *table, const char *const headings[], size_t columns)
{
    assert(columns > 0);
    assert(columns <= TABLE_COLUMNS_MAX);
    *table = (struct table){.columns = columns};
    for (size_t i = 0; i < columns; i++)
        table_add(table, COLOUR_BOLD, "%s", headings[i]);
}

void table_add(struct table *table, enum colour colour, const char *format, ...)
{
    va_list arguments;

    if (table->count == table->capacity) {
        const size_t capacity = table->capacity + 16 * table->columns;
        struct table_cell *cells = realloc(table->cells, capacity * sizeof(*cells));
        if (cells == nullptr)
            abort();
        table->cells = cells;
        table->capacity = capacity;
    }
    struct table_cell *cell = &table->cells[table->count++];
    cell->colour = colour;
    va_start(arguments, format);
    (void)vsnprintf(cell->text, sizeof(cell->text), format, arguments);
    va_end(arguments);
    utf8_clean(cell->text);
}

static bool starts_character(char byte)
{
    return ((unsigned char)byte & 0xc0U) != 0x80U;
}

/* Counts UTF-8 characters. */
static size_t width(const char *text)
{
    size_t ret = 0;

    for (; *text != '\0'; text++)
        ret += starts_character(*text);
    return ret;
}

#define COLUMN_GAP 2

static size_t count_complete_cells(const struct table *table)
{
    return table->count - table->count % table->columns;
}

static size_t column_width(const struct table *table, size_t column)
{
    size_t ret = 0;

    for (size_t i = column; i < count_complete_cells(table); i += table->columns)
        if (width(table->cells[i].text) > ret)
            ret = width(table->cells[i].text);
    return ret;
}

static size_t table_width(const struct table *table)
{
    size_t ret = 0;

    for (size_t column = 0; column < table->columns; column++)
        if (!table->is_hidden[column])
            ret += (ret > 0 ? COLUMN_GAP : 0) + column_width(table, column);
    return ret;
}

static void set_hidden(struct table *table, const char *heading, bool is_hidden)
{
    for (size_t column = 0; column < table->columns; column++)
        if (strcmp(table->cells[column].text, heading) == 0)
            table->is_hidden[column] = is_hidden;
}

void table_fit(struct table *table, size_t room, const char *const optional[])
{
    for (size_t i = 0; optional[i] != nullptr; i++)
        set_hidden(table, optional[i], true);
    for (size_t i = 0; optional[i] != nullptr; i++) {
        set_hidden(table, optional[i], false);
        if (table_width(table) > room)
            set_hidden(table, optional[i], true);
    }
}

void table_print(const struct table *table, bool coloured, FILE *out)
{
    size_t widths[TABLE_COLUMNS_MAX] = {};

    for (size_t column = 0; column < table->columns; column++)
        widths[column] = column_width(table, column);
    for (size_t first = 0; first < count_complete_cells(table); first += table->columns) {
        size_t padding = 0;

        for (size_t column = 0; column < table->columns; column++) {
            const struct table_cell *cell = &table->cells[first + column];

            if (table->is_hidden[column])
                continue;
            (void)fprintf(out, "%*s", (int)padding, "");
            colour_print(out, coloured, cell->colour, cell->text);
            padding = widths[column] - width(cell->text) + COLUMN_GAP;
        }
        (void)fputc('\n', out);
    }
}

void table_deinit(struct table *table)
{
    free(table->cells);
    *table = (struct table){.columns = 0};
}

#define WRAP_INDENT 5 /* of a continuation, which then lines up after "Fix: " */
#define WRAP_MIN    40

size_t wrap_columns(FILE *out)
{
    const char *set = getenv("COLUMNS");
    struct winsize size = {};
    size_t columns = set != nullptr ? (size_t)number_leading(set, 10) : 0;

    if (columns == 0 && ioctl(fileno(out), TIOCGWINSZ, &size) == 0)
        columns = size.ws_col > 0 ? size.ws_col : 80;
    return columns >= WRAP_MIN ? columns : SIZE_MAX;
}

/* Returns the length of a quotation's text, up to its closing quote or the end of the line. A
 * command escapes a quote in a path with a backslash. */
static size_t quoted_length(const char *text)
{
    size_t length = 0;

    while (text[length] != '\0' && text[length] != '\n' && text[length] != '\'') {
        const char *at = text + length;

        length += at[0] == '\\' && (at[1] == '\'' || at[1] == '\\') ? 2 : 1;
    }
    return length;
}

/* Returns the length of the next word, with the spaces before it. */
static size_t word_length(const char *text)
{
    size_t length = strspn(text, " ");

    length += strspn(text + length, "(");
    if (text[length] == '\'')
        length += 1 + quoted_length(text + length + 1);
    else if (text[length] == '{') /* in a polkit rule, a line break would end `return` */
        length += strcspn(text + length, "}\n");
    return length + strcspn(text + length, " \n");
}

/* Returns the indent of a line that starts with a word of this length. A long command or path gets
 * a smaller indent if it then fits on the line. */
static size_t indent_for(struct wrap_layout layout, size_t length)
{
    return length < layout.columns && layout.indent + length > layout.columns
               ? layout.columns - length
               : layout.indent;
}

/* Ends a line of `used` columns with `text`. */
static void wrap_line(FILE *out, struct wrap_layout layout, size_t used, const char *text)
{
    for (size_t length; (length = word_length(text)) > 0; text += length) {
        const size_t spaces = strspn(text, " ");
        const size_t indent = indent_for(layout, length - spaces);
        const size_t skip = used > indent && used + length >= layout.columns ? spaces : 0;

        if (skip > 0)
            (void)fprintf(out, "\n%*s", (int)indent, "");
        (void)fwrite(text + skip, 1, length - skip, out);
        used = (skip > 0 ? indent : used) + length - skip;
    }
    (void)fputc('\n', out);
}

void wrap_continue(FILE *out, size_t used, const char *text)
{
    const struct wrap_layout layout = {.indent = strspn(text, " ") + WRAP_INDENT,
                                       .columns = wrap_columns(out)};

    wrap_line(out, layout, used, text);
}

void wrap_print(FILE *out, const char *format, ...)
{
    va_list arguments;
    char *text = nullptr;

    va_start(arguments, format);
    const int length = vasprintf(&text, format, arguments);
    va_end(arguments);
    if (length < 0)
        return;
    marks_strip(text);
    utf8_clean(text);
    wrap_continue(out, 0, text);
    free(text);
}

void wrap_hanging(FILE *out, size_t used, const char *text)
{
    const struct wrap_layout layout = {.indent = used + strspn(text, " "),
                                       .columns = wrap_columns(out)};

    wrap_line(out, layout, used, text);
}

/* Returns how many bytes of `text` go on a line with room for `room`. A quotation or a word is
 * broken only if it is longer than a whole line. */
static size_t line_length(const char *text, size_t room)
{
    size_t length = strcspn(text, "\n");

    if (length <= room)
        return length;
    length = 0;
    while (length + word_length(text + length) <= room)
        length += word_length(text + length);
    if (length > 0)
        return length;
    const char *space = memrchr(text, ' ', room + 1);

    if (space != nullptr)
        return (size_t)(space - text);
    while (room > 1 && !starts_character(text[room]))
        room--;
    return room;
}

void wrap_item(FILE *out, struct wrap_layout layout, const char *label, const char *text)
{
    assert(layout.indent + layout.label_width < layout.columns);
    const size_t room = layout.columns - layout.indent - layout.label_width;

    if (strlen(label) >= layout.label_width) {
        (void)fprintf(out, "%*s%s\n", (int)layout.indent, "", label);
        label = "";
    }
    do {
        const size_t length = line_length(text, room);

        (void)fprintf(out, "%*s%-*s%.*s\n", (int)layout.indent, "", (int)layout.label_width, label,
                      (int)length, text);
        text += length + strspn(text + length, " \n");
        label = "";
    } while (*text != '\0');
}

bool colour_is_wanted(FILE *out)
{
    const char *no_color = getenv("NO_COLOR");
    const char *terminal = getenv("TERM");

    if (no_color != nullptr && no_color[0] != '\0')
        return false;
    if (terminal == nullptr || strcmp(terminal, "dumb") == 0)
        return false;
    return isatty(fileno(out)) == 1;
}

void colour_print(FILE *out, bool coloured, enum colour colour, const char *text)
{
    if (!coloured || colour == COLOUR_NONE)
        (void)fputs(text, out);
    else
        (void)fprintf(out, "%s%s\033[0m", colour_codes[colour], text);
}
