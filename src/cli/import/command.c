// SPDX-License-Identifier: MIT
#include "import/command.h"

#include "import/import.h"

#include <string.h>

int import_command(const struct invocation *invocation)
{
    struct import_file files[OPERANDS_MAX];

    if (invocation->operand_count == 0) {
        files[0] = (struct import_file){.name = "/etc/keepalived/keepalived.conf"};
        return (int)import_files(files, 1, invocation->streams.out, invocation->streams.err);
    }
    for (size_t i = 0; i < invocation->operand_count; i++) {
        const char *name = invocation->operands[i];
        files[i].name = name;
        files[i].stream = strcmp(name, "-") == 0 ? invocation->streams.in : NULL;
    }
    return (int)import_files(files, invocation->operand_count, invocation->streams.out,
                             invocation->streams.err);
}
