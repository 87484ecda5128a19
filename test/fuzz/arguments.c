// SPDX-License-Identifier: MIT
/* Any output, a NUL, and any argument: the result fits, and changes only to hide something. */
#include "text/arguments.h"
#include "text/secret.h"

#include <stdlib.h>
#include <string.h>

#include "input.h"

static void check(const char *output, const char *option, const char *argument)
{
    char *secrets =
        arguments_list_secrets((const char *[]){"/p", option, argument, nullptr}, ARGUMENTS_ALL);
    char shown[64];

    MUST(secrets != nullptr);
    arguments_hide_secrets(secrets, output, shown, sizeof(shown));
    MUST(strlen(shown) < sizeof(shown));
    MUST(strncmp(shown, output, strlen(shown)) == 0 || strstr(shown, SECRET_HIDDEN) != nullptr);
    free(secrets);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = calloc(1, size + 2);

    MUST(text != nullptr);
    if (size > 0)
        memcpy(text, data, size);
    check(text, "-c", text + strlen(text) + 1);
    check(text, "-a", text + strlen(text) + 1);
    free(text);
    return 0;
}
