// SPDX-License-Identifier: MIT
#include "base/note.h"

#include "text/buffer.h"
#include "text/utf8.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define NOTES_MAX 500 /* bounds the quadratic search for duplicates */

void note_step(struct note_steps *steps, const char *text)
{
    assert(steps->count < NOTE_STEPS_MAX);
    if (text != nullptr)
        steps->all[steps->count++] = text;
}

static bool is_same(const struct note *a, const struct note *b)
{
    if (strcmp(a->text, b->text) != 0 || a->steps.count != b->steps.count)
        return false;
    for (unsigned i = 0; i < a->steps.count; i++)
        if (strcmp(a->steps.all[i], b->steps.all[i]) != 0)
            return false;
    return true;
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
    char text[NOTE_BYTES];
    struct note draft = *what;
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    clean(text);
    draft.text = text;
    if (notes->count >= NOTES_MAX &&
        (what->severity == NOTE_INFO || note_exists(notes, NOTE_REVIEW)))
        return;
    for (const struct note *earlier = notes->first; earlier != nullptr; earlier = earlier->next) {
        if (!is_same(earlier, &draft))
            continue;
        if (earlier->subject == draft.subject)
            return;
        draft.is_repeated = true;
    }
    struct note *one = arena_alloc(notes->arena, sizeof(*one));
    if (one == nullptr)
        return;
    notes->count++;
    *one = draft;
    one->text = arena_text(notes->arena, text, strlen(text));
    if (notes->first == nullptr)
        notes->first = one;
    else
        notes->last->next = one;
    notes->last = one;
}

void note_refuse(struct notes *notes, const struct place *place, const char *format, ...)
{
    char text[NOTE_BYTES];
    va_list arguments;

    if (note_find_refusal(notes) != nullptr)
        return;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    if (place != nullptr && place->line > 0)
        (void)buffer_append(notes->refusal, NOTE_BYTES, "%s:%d: ", place->file, place->line);
    else if (place != nullptr)
        (void)buffer_append(notes->refusal, NOTE_BYTES, "%s: ", place->file);
    (void)buffer_append(notes->refusal, sizeof(notes->refusal), "%s", text);
    clean(notes->refusal);
}

const char *note_find_refusal(const struct notes *notes)
{
    if (notes->refusal[0] != '\0')
        return notes->refusal;
    return notes->arena->is_full ? "the input is too large for the limit of 32 MiB of memory"
                                 : nullptr;
}

bool note_exists(const struct notes *notes, enum note_severity weight)
{
    for (const struct note *one = notes->first; one != nullptr; one = one->next)
        if (one->severity == weight)
            return true;
    return false;
}
