// SPDX-License-Identifier: MIT
#include "page.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define HASH_TEXT \
    sodium_base64_ENCODED_LEN(crypto_hash_sha256_BYTES, sodium_base64_VARIANT_ORIGINAL)

/* The hash of what stands between the tags, as the policy wants it. */
static void hash_between(const char *open, const char *close, char text[static HASH_TEXT])
{
    const unsigned char *end = page_bytes + page_length;
    const unsigned char *from = memmem(page_bytes, page_length, open, strlen(open));
    const unsigned char *to;
    unsigned char hash[crypto_hash_sha256_BYTES];

    text[0] = '\0';
    if (from == NULL)
        return;
    from += strlen(open);
    to = memmem(from, (size_t)(end - from), close, strlen(close));
    if (to == NULL)
        return;
    (void)crypto_hash_sha256(hash, from, (unsigned long long)(to - from));
    (void)sodium_bin2base64(text, HASH_TEXT, hash, sizeof(hash), sodium_base64_VARIANT_ORIGINAL);
}

void page_policy(char *policy, size_t size)
{
    char script[HASH_TEXT];
    char style[HASH_TEXT];

    hash_between("<script>", "</script>", script);
    hash_between("<style>", "</style>", style);
    (void)snprintf(policy, size,
                   "default-src 'none'; script-src 'sha256-%s'; style-src 'sha256-%s'; "
                   "connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; "
                   "frame-ancestors 'none'; require-trusted-types-for 'script'",
                   script, style);
}
