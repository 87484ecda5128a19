// SPDX-License-Identifier: MIT
#include "base/note.h"

#include "text/utf8.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define TEXT_BYTES 1024
#define NOTES_MAX  500 /* bounds the quadratic search for duplicates */

static bool is_duplicate(const struct notes *notes, const struct note *what, const char *text)
{
    for (const struct note *one = notes->first; one != NULL; one = one->next)
        if (one->subject == what->subject && strcmp(one->text, text) == 0)
            return true;
    return false;
}

/* Reduces a note to one line of valid UTF-8: quoted input may be truncated or span lines. */
static void clean(char *text)
{
    char *end = text;
    uint32_t code;

    while (*text != '\0') {
        const size_t length = utf8_decode(text, &code);
        if (length == 1)
            *end++ = code < ' ' || code == 0x7f ? ' ' : *text;
        else
            for (size_t i = 0; i < length; i++)
                *end++ = text[i];
        text += length > 0 ? length : 1;
    }
    *end = '\0';
}

void note_add(struct notes *notes, const struct note *what, const char *format, ...)
{
    char text[TEXT_BYTES];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    clean(text);
    if ((notes->count >= NOTES_MAX &&
         (what->severity == NOTE_INFO || note_exists(notes, NOTE_REVIEW))) ||
        is_duplicate(notes, what, text))
        return;
    struct note *one = arena_alloc(notes->arena, sizeof(*one));
    if (one == NULL)
        return;
    notes->count++;
    *one = *what;
    one->next = NULL;
    one->text = arena_text(notes->arena, text, strlen(text));
    if (notes->first == NULL)
        notes->first = one;
    else
        notes->last->next = one;
    notes->last = one;
}

bool note_exists(const struct notes *notes, enum note_severity weight)
{
    for (const struct note *one = notes->first; one != NULL; one = one->next)
        if (one->severity == weight)
            return true;
    return false;
}
