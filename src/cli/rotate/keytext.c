// SPDX-License-Identifier: MIT
#include "keytext.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define KEY_LENGTH      (CONF_KEY_TEXT - 1)
#define PUNCTUATION     " \t\r,\"'"
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

static size_t length_of_prefix(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0 ? strlen(prefix) : 0;
}

bool keytext_parse(struct keytext *keytext)
{
    const char *word = keytext->text;
    size_t length = 0;
    int line = 1;

    keytext->count = 0;
    keytext->marked = KEYTEXT_NONE;
    while (*(word = conf_key_next(word + length, &length, &line)) != '\0') {
        const int index = keytext->count;

        if (index == 2 || conf_key_parse(word, length, keytext->keys[index]) < 0 ||
            keytext_find(keytext, keytext->keys[index]) != KEYTEXT_NONE)
            return false;
        keytext->offsets[index] = (size_t)(word - keytext->text);
        if (length_of_prefix(word + length, KEYTEXT_MARK) > 0)
            keytext->marked = index;
        keytext->count++;
    }
    return keytext->count > 0;
}

int keytext_find(const struct keytext *keytext, const uint8_t key[static CONF_KEY_BYTES])
{
    for (int i = 0; i < keytext->count; i++)
        if (sodium_memcmp(keytext->keys[i], key, CONF_KEY_BYTES) == 0)
            return i;
    return KEYTEXT_NONE;
}

static void cut(char *begin, const char *end)
{
    memmove(begin, end, strlen(end) + 1);
}

/* Removes a key, and its line unless something else stands there. */
static void cut_key(struct keytext *keytext, int index)
{
    char *key = keytext->text + keytext->offsets[index];
    char *first = keytext->text + length_of_prefix(keytext->text, BYTE_ORDER_MARK);
    char *line = key;

    cut(key, key + KEY_LENGTH + length_of_prefix(key + KEY_LENGTH, KEYTEXT_MARK));
    while (line > first && line[-1] != '\n')
        line--;
    const char *end = line + strspn(line, PUNCTUATION);
    if (*end == '\n' || *end == '\0')
        cut(line, *end == '\n' ? end + 1 : end);
}

/* Leaves only the old key, without a mark. */
static void keep_old_key(struct keytext *keytext, const uint8_t new_key[static CONF_KEY_BYTES])
{
    if (keytext->count == 2) {
        cut_key(keytext, keytext_find(keytext, new_key) == 0 ? 0 : 1);
        (void)keytext_parse(keytext);
    }
    char *after = keytext->text + keytext->offsets[0] + KEY_LENGTH;
    cut(after, after + length_of_prefix(after, KEYTEXT_MARK));
}

bool keytext_place(const struct keytext *before, const uint8_t key[static CONF_KEY_BYTES],
                   enum keytext_place place, struct keytext *ret)
{
    struct keytext old = *before;
    char word[CONF_KEY_TEXT];
    int length;

    keep_old_key(&old, key);
    conf_key_text(key, word);
    if (place == KEYTEXT_SECOND) {
        length = snprintf(ret->text, sizeof(ret->text), "%s%s%s" KEYTEXT_MARK "\n", old.text,
                          old.text[strlen(old.text) - 1] == '\n' ? "" : "\n", word);
    } else if (place == KEYTEXT_FIRST) {
        const int mark = (int)length_of_prefix(old.text, BYTE_ORDER_MARK);

        length = snprintf(ret->text, sizeof(ret->text), "%.*s%s" KEYTEXT_MARK "\n%s", mark,
                          old.text, word, old.text + mark);
    } else {
        memcpy(old.text + old.offsets[0], word, KEY_LENGTH);
        length = snprintf(ret->text, sizeof(ret->text), "%s", old.text);
    }
    sodium_memzero(&old, sizeof(old));
    sodium_memzero(word, sizeof(word));
    return length < KEYTEXT_MAX && keytext_parse(ret);
}
