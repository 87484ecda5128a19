// SPDX-License-Identifier: MIT
/*
 * secret: recognizes keys and tokens by their shape, so that messages do not repeat one that was
 * pasted into the wrong place. A secret is a key as `vipgossip keygen` prints it, or a
 * random-looking word of at least 32 characters. Paths, host names, UUIDs, ARNs and short passwords
 * do not match.
 */
#pragma once

#define SECRET_HIDDEN "(hidden)"

/* Returns true if `text` starts with a key: 43 base64 digits and "=". */
bool secret_starts_with_key(const char *text);

/* Returns true if there is a key anywhere in `text`. */
bool secret_has_key(const char *text);

/* Returns true if there is a key or a token anywhere in `text`. */
bool secret_has_any(const char *text);

/* Replaces each secret in `text` with SECRET_HIDDEN, which is shorter. */
void secret_hide(char *text);

/* Finds the secrets in `source` and hides them in `text`, even where `text` quotes only the
 * beginning of one. */
void secret_hide_quoted(char *text, const char *source);
