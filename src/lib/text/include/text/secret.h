// SPDX-License-Identifier: MIT
/*
 * secret: recognizes keys and tokens by their shape, so that no message repeats one that was pasted
 * into the wrong place. A secret is a key as `vipgossip keygen` prints it, or a word of at least 32
 * characters that looks random. Paths, host names, UUIDs and ARNs are not; short passwords cannot
 * be told from other words.
 */
#ifndef TEXT_SECRET_H
#define TEXT_SECRET_H

#include <stdbool.h>

#define SECRET_SHOWN "(hidden)"

/* Returns true if `text` starts with a key: 43 base64 digits and "=". */
bool secret_starts_with_key(const char *text);

/* Returns true if there is a key anywhere in `text`. */
bool secret_has_key(const char *text);

/* Returns true if there is a key or a token anywhere in `text`. */
bool secret_is_in(const char *text);

/* Replaces each secret in `text` with SECRET_SHOWN, which is shorter. */
void secret_hide(char *text);

/* Also hides prefixes of the secrets in `source`, which `text` may quote truncated. */
void secret_hide_quoted(char *text, const char *source);

#endif
