// SPDX-License-Identifier: MIT
#include "table.h"

#include "conf/conf.h"
#include "events/since.h"
#include "ipc/control.h"

#include <string.h>

static const struct option_row rows[] = {
    {FLAG_JSON, "json", 0, NULL, NULL, "print JSON"},
    {FLAG_WATCH, "watch", 0, NULL, NULL, "refresh every second, until Ctrl-C"},
    {FLAG_PERFDATA, "perfdata", 0, NULL, NULL, "append performance data for Icinga and Nagios"},
    {FLAG_FOLLOW, "follow", 0, NULL, NULL, "keep printing new events, until Ctrl-C"},
    {FLAG_SINCE, "since", 0, "TIME", "10m 1h 1d 03:00", "start at TIME: " SINCE_FORMS},
    {FLAG_VIP, "vip", 0, "NAME", NULL, "apply to this VIP only"},
    {FLAG_WAIT, "wait", 0, "DURATION", "10s 30s 1m 5m", "maximum time to wait"},
    {FLAG_CONFIG, "config", 'c', "FILE", NULL, "configuration file [" CONF_FILE_DEFAULT "]"},
    {FLAG_FORMAT, "format", 0, "FORMAT", "openmetrics prometheus", "output format [openmetrics]"},
    {FLAG_LISTEN, "listen", 0, "ADDRESS:PORT", "127.0.0.1:9712 0.0.0.0:9712",
     "address to listen on [127.0.0.1:9712]"},
    {FLAG_ALLOW_HOST, "allow-host", 0, "NAMES", NULL,
     "additional host names to accept, separated by commas"},
    {FLAG_VERBOSE, "verbose", 0, NULL, NULL, "also list the checks that passed or were skipped"},
    {FLAG_FORCE, "force", 0, NULL, NULL, "skip the check that all other nodes are ready"},
    {FLAG_SOCKET, "socket", 0, "PATH", NULL,
     "the daemon's control socket [" CONTROL_SOCKET_DEFAULT "]"},
    {FLAG_HELP, "help", 'h', NULL, NULL, "show this help, or the help for a command"},
    {FLAG_VERSION, "version", 'V', NULL, NULL, "print the version"},
};
#define ROW_COUNT (sizeof(rows) / sizeof(rows[0]))

const struct option_row *options_at(size_t index)
{
    return index < ROW_COUNT ? &rows[index] : NULL;
}

const struct option_row *options_find(const char *word)
{
    for (size_t i = 0; i < ROW_COUNT; i++) {
        const char letter[] = {'-', rows[i].letter, '\0'};

        if ((strncmp(word, "--", 2) == 0 && strcmp(word + 2, rows[i].name) == 0) ||
            (letter[1] != '\0' && strcmp(word, letter) == 0))
            return &rows[i];
    }
    return NULL;
}

int options_summary(const char *help)
{
    const size_t length = strcspn(help, ";\n");

    return (int)length - (length > 0 && help[length - 1] == ',' ? 1 : 0);
}

void options_print(unsigned flags, FILE *out)
{
    for (const struct option_row *row = rows; row < rows + ROW_COUNT; row++) {
        const char letter[] = {'-', row->letter, ',', ' ', '\0'};
        char words[40];

        if ((flags & row->flag) == 0)
            continue;
        (void)snprintf(words, sizeof(words), "%s--%s%s%s", row->letter != 0 ? letter : "",
                       row->name, row->value != NULL ? " " : "",
                       row->value != NULL ? row->value : "");
        (void)fprintf(out, "  %-27s %s\n", words, row->help);
    }
}
