// SPDX-License-Identifier: MIT
/* One variable of the environment: its value, the items of a list, and the key that it sets. */
#include "conf_keepalived.h"

#include <stdlib.h>
#include <string.h>

#define SEPARATORS ", \t\r\n\"'[]" /* quotes too, which docker --env-file keeps, and JSON */

const char *conf_environment_cause(void)
{
    return getenv("VIPGOSSIP_CONFIG") != NULL ? "VIPGOSSIP_CONFIG" : "VIPGOSSIP_PEERS";
}

bool conf_environment_is_used(void)
{
    return getenv(conf_environment_cause()) != NULL;
}

char *conf_environment_value(const char *name)
{
    static const char blanks[] = " \t\r\n";
    const char *text = getenv(name);
    text += strspn(text, blanks);
    size_t length = strlen(text);
    while (length > 0 && strchr(blanks, text[length - 1]) != NULL)
        length--;
    if (length >= 2 && (text[0] == '"' || text[0] == '\'') && text[length - 1] == text[0]) {
        text++;
        length -= 2;
    }
    return strndup(text, length);
}

size_t conf_list_next(const char **text, char ret[static CONF_ITEM_MAX + 1])
{
    const char *begin = *text + strspn(*text, SEPARATORS);
    const size_t length = strcspn(begin, SEPARATORS);
    const size_t kept = length < CONF_ITEM_MAX ? length : CONF_ITEM_MAX;
    memcpy(ret, begin, kept);
    ret[kept] = '\0';
    *text = begin + length;
    return length;
}

bool conf_keepalived_next(const char **text, char ret[static CONF_ITEM_MAX + 1])
{
    static const char mark[] = "2BASH:";
    const char *marked = **text == '#' ? strstr(*text, mark) : NULL;
    *text = marked != NULL ? marked + strlen(mark) : *text;
    while (conf_list_next(text, ret) > 0) {
        if (strcmp(ret, "u") != 0 && strcmp(ret, "-") != 0)
            return true;
    }
    return false;
}

int conf_key_set(const struct conf_keyword *keys, const char *name, struct conf_target *target,
                 const struct conf_place *place, const char *text)
{
    while (strcmp(keys->name, name) != 0)
        keys++;
    return keys->set(target, place, text);
}

int conf_key_set_vips(const char *name, struct conf_target *target, const struct conf_place *place,
                      const char *text)
{
    for (int i = 0; i < target->draft->conf.vip_count; i++) {
        target->vip = i;
        if (conf_key_set(conf_keywords_vip, name, target, place, text) < 0)
            return -1;
    }
    return 0;
}

/* Kept until conf_set_self(): which node this is may still be unknown. */
int conf_environment_priority(struct conf_target *target, const struct conf_place *place,
                              const char *text)
{
    return conf_value_priority(place, text, &target->draft->conf.self_priority);
}
