// SPDX-License-Identifier: MIT
#include "facts/shebang.h"

#include "common/array.h"
#include "text/textfile.h"
#include "text/utf8.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define BLANKS " \t\r"

static const char *next_line(const char *text)
{
    text += strcspn(text, "\n");
    return *text == '\n' ? text + 1 : text;
}

/* A #! line after the first command is data, such as a here document. */
static bool find_misplaced(const char *text, struct shebang *ret)
{
    unsigned line = 1;

    for (text += utf8_bom_length(text); *text != '\0'; text = next_line(text), line++) {
        text += strspn(text, BLANKS);
        if (*text != '#' && *text != '\n')
            return false;
        if (strncmp(text, "#!", 2) != 0)
            continue;
        const char *path = text + 2 + strspn(text + 2, BLANKS);

        if (*path != '/')
            continue;
        ret->line = line;
        (void)snprintf(ret->interpreter, sizeof(ret->interpreter), "%.*s",
                       (int)strcspn(path, BLANKS "\n"), path);
        return true;
    }
    return false;
}

/* `sh -n` cannot tell: to dash, [[ is merely a command that it will not find. */
static bool may_need_bash(const char *text)
{
    static const char *const signs[] = {"bash",      "[[ ",      " == ",    "=(",        "<(",
                                        "<<<",       "&>",       "(( ",     "/dev/tcp/", "source ",
                                        "function ", "declare ", "pipefail"};

    for (size_t i = 0; i < ARRAY_SIZE(signs); i++)
        if (strstr(text, signs[i]) != nullptr)
            return true;
    return false;
}

struct shebang shebang_choose(const char *script)
{
    struct shebang ret = {.interpreter = "/bin/bash"};
    char text[DOCTOR_FILE_MAX];

    (void)textfile_read(script, 0, text, sizeof(text));
    /* bash also runs a script for sh, so sh is chosen only on a host without bash. */
    if (!find_misplaced(text, &ret) && access(ret.interpreter, X_OK) < 0 && !may_need_bash(text))
        (void)snprintf(ret.interpreter, sizeof(ret.interpreter), "/bin/sh");
    ret.is_installed = access(ret.interpreter, X_OK) == 0;
    return ret;
}
