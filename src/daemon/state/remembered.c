// SPDX-License-Identifier: MIT
#include "state/remembered.h"

#include "file.h"

#include "log/log.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FILE_NAME      "members"
#define LINE_MAX_BYTES (CONF_NAME_MAX + 32 + CONF_PATHS_MAX * CONF_ADDRESS_TEXT)
#define FORGOTTEN_MAX  (IPC_FORGOTTEN_MAX * sizeof("!ffffffff 4294967295"))
#define TEXT_MAX       ((size_t)CONF_NODES_MAX * LINE_MAX_BYTES + FORGOTTEN_MAX)

static bool parse_number(const char *word, int base, uint64_t max, uint64_t *ret)
{
    char *end = NULL;

    if (word == NULL)
        return false;
    *ret = strtoull(word, &end, base);
    return end != word && *end == '\0' && *ret <= max;
}

static bool parse_member(char *line, struct conf_member *ret)
{
    const char *name = strsep(&line, " ");
    uint64_t priority = 0;

    if (strlen(name) > CONF_NAME_MAX ||
        !parse_number(strsep(&line, " "), 10, UINT8_MAX, &priority) ||
        !parse_number(strsep(&line, " "), 16, UINT64_MAX, &ret->swarm_key))
        return false;
    memcpy(ret->name, name, strlen(name) + 1);
    ret->priority = (uint8_t)priority;
    while (line != NULL)
        if (ret->address_count == CONF_PATHS_MAX ||
            !conf_address_parse(strsep(&line, " "), &ret->addresses[ret->address_count++]))
            return false;
    return true;
}

static bool parse_forgotten(char *line, struct ipc_forgotten *forgotten)
{
    uint64_t id = 0;
    uint64_t since_s = 0;

    if (forgotten->count == IPC_FORGOTTEN_MAX ||
        !parse_number(strsep(&line, " "), 16, UINT32_MAX, &id) || id == 0 ||
        !parse_number(line, 10, UINT32_MAX, &since_s))
        return false;
    forgotten->ids[forgotten->count] = (uint32_t)id;
    forgotten->since_s[forgotten->count++] = (uint32_t)since_s;
    return true;
}

static bool parse_line(char *line, struct ipc_remembered *remembered)
{
    struct conf_members *members = &remembered->members;

    if (line[0] == '!')
        return parse_forgotten(line + 1, &remembered->forgotten);
    return members->count < CONF_NODES_MAX - 1 &&
           parse_member(line, &members->items[members->count++]);
}

static bool parse(char *text, struct ipc_remembered *ret)
{
    while (text != NULL && text[0] != '\0')
        if (!parse_line(strsep(&text, "\n"), ret))
            return false;
    return conf_members_are_valid(&ret->members);
}

void remembered_read(const struct conf *conf, struct ipc_remembered *ret)
{
    char text[TEXT_MAX + 2];
    char *rest = text;
    const long length =
        file_read(conf->state_dir, FILE_NAME, (struct file_text){text, TEXT_MAX}, NULL);

    memset(ret, 0, sizeof(*ret));
    if (length == 0 || (length > 0 && strcmp(strsep(&rest, "\n"), conf->cluster) != 0))
        return;
    if (length < 0 || !parse(rest, ret)) {
        log_warning("%s/" FILE_NAME " is ignored (%s); the nodes will be discovered again",
                    conf->state_dir, length < 0 ? strerror((int)-length) : "malformed");
        memset(ret, 0, sizeof(*ret));
    }
}

int remembered_write(int directory, const char *cluster, const struct ipc_remembered *remembered)
{
    const struct conf_members *members = &remembered->members;
    const struct ipc_forgotten *forgotten = &remembered->forgotten;
    char text[TEXT_MAX];
    char address[CONF_ADDRESS_TEXT];
    size_t length = (size_t)snprintf(text, sizeof(text), "%s\n", cluster);

    if (!conf_members_are_valid(members) || forgotten->count > IPC_FORGOTTEN_MAX)
        return -EINVAL;
    for (unsigned i = 0; i < members->count; i++) {
        const struct conf_member *member = &members->items[i];

        length += (size_t)snprintf(text + length, sizeof(text) - length, "%s %u %" PRIx64,
                                   member->name, member->priority, member->swarm_key);
        for (unsigned path = 0; path < member->address_count; path++)
            length += (size_t)snprintf(text + length, sizeof(text) - length, " %s",
                                       conf_address_text(&member->addresses[path], false, address));
        text[length++] = '\n';
    }
    for (unsigned i = 0; i < forgotten->count; i++)
        length +=
            (size_t)snprintf(text + length, sizeof(text) - length, "!%08" PRIx32 " %" PRIu32 "\n",
                             forgotten->ids[i], forgotten->since_s[i]);
    return file_replace(directory, FILE_NAME, text, length);
}
