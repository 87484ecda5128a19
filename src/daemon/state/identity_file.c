// SPDX-License-Identifier: MIT
#include "state/identity_file.h"

#include "file.h"

#include "common/name.h"
#include "log/log.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TEXT_MAX (2 * CONF_NAME_MAX + 32)

static const char *const standings[CONF_NAME_STANDING_COUNT] = {
    [CONF_NAME_OWN] = "own\n", [CONF_NAME_ALIAS] = "alias\n", [CONF_NAME_REFUSED] = "refused\n"};

static bool is_name(const char *text)
{
    const size_t length = strnlen(text, CONF_NAME_MAX + 1);

    return length > 0 && length <= CONF_NAME_MAX && strspn(text, NAME_CHARACTERS) == length;
}

static bool parse(char *text, struct conf_identity *ret)
{
    const char *name = strsep(&text, " ");
    char *end = NULL;

    if (text == NULL || !is_name(name))
        return false;
    memcpy(ret->name, name, strlen(name));
    ret->machine = strtoull(text, &end, 16);
    for (unsigned i = 0; end != text && *end == ' ' && i < CONF_NAME_STANDING_COUNT; i++) {
        if (strcmp(end + 1, standings[i]) == 0) {
            ret->standing = (uint8_t)i;
            return true;
        }
    }
    return false;
}

void identity_file_read(const struct conf *conf, struct conf_identity *ret)
{
    char text[TEXT_MAX + 2];
    char *rest = text;
    const long length =
        file_read(conf->state_dir, CONF_IDENTITY_FILE, (struct file_text){text, TEXT_MAX}, NULL);

    memset(ret, 0, sizeof(*ret));
    if (length == 0 || (length > 0 && strcmp(strsep(&rest, " "), conf->cluster) != 0))
        return;
    if (length < 0 || !parse(rest, ret)) {
        log_warning("%s/" CONF_IDENTITY_FILE " is ignored (%s)", conf->state_dir,
                    length < 0 ? strerror((int)-length) : "malformed");
        memset(ret, 0, sizeof(*ret));
    }
}

int identity_file_write(int directory, const char *cluster, const struct conf_identity *identity)
{
    char text[TEXT_MAX + 1];

    if (!is_name(identity->name) || identity->standing >= CONF_NAME_STANDING_COUNT)
        return -EINVAL;
    const int length = snprintf(text, sizeof(text), "%s %s %012" PRIx64 " %s", cluster,
                                identity->name, identity->machine, standings[identity->standing]);
    return file_replace(directory, CONF_IDENTITY_FILE, text, (size_t)length);
}
