// SPDX-License-Identifier: MIT
#include "unit.h"

#include "value.h"

#include <string.h>

#define LENGTH_MAX 200

struct order {
    bool is_start;
    struct units units;
};

static const char *next_word(struct pool *pool, const char **at)
{
    const char *begin = *at + strspn(*at, " \t");
    const size_t length = strcspn(begin, " \t");

    *at = begin + length;
    return pool_text(pool, begin, length);
}

static const char *base_of(const char *path)
{
    const char *slash = strrchr(path, '/');

    return slash != NULL ? slash + 1 : path;
}

static bool take_verb(const char *word, struct order *ret)
{
    ret->is_start = strcmp(word, "start") == 0 || strcmp(word, "restart") == 0;
    return ret->is_start || strcmp(word, "stop") == 0;
}

/* The names that vipgossip.conf takes; systemctl adds the type that is missing. */
static bool take_unit(struct pool *pool, const char *name, struct order *ret)
{
    static const char allowed[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
                                  "0123456789:_.@-";
    const size_t length = strlen(name);
    const char *type = strrchr(name, '.');

    if (length == 0 || length > LENGTH_MAX || strspn(name, allowed) != length || name[0] == '-' ||
        type == name || (type != NULL && type[1] == '\0') || ret->units.count == UNITS_MAX)
        return false;
    ret->units.names[ret->units.count++] =
        type != NULL ? name : pool_format(pool, "%s.service", name);
    return true;
}

/* "systemctl start NAME...", "service NAME start", "/etc/init.d/NAME start" */
static bool read_order(struct pool *pool, const char *line, struct order *ret)
{
    static const char init[] = "/etc/init.d/";
    const char *program = next_word(pool, &line);

    *ret = (struct order){0};
    if (strpbrk(line, "|&;<>()$`'\"\\\r") != NULL)
        return false;
    if (strcmp(base_of(program), "sudo") == 0)
        program = next_word(pool, &line);
    if (strncmp(program, init, strlen(init)) == 0)
        return take_unit(pool, base_of(program), ret) && take_verb(next_word(pool, &line), ret);
    if (strcmp(base_of(program), "service") == 0)
        return take_unit(pool, next_word(pool, &line), ret) &&
               take_verb(next_word(pool, &line), ret);
    if (strcmp(base_of(program), "systemctl") != 0 || !take_verb(next_word(pool, &line), ret))
        return false;
    while (line[strspn(line, " \t")] != '\0') {
        if (!take_unit(pool, next_word(pool, &line), ret))
            return false;
    }
    return ret->units.count > 0;
}

static bool are_same(const struct units *a, const struct units *b)
{
    for (unsigned i = 0; i < a->count && i < b->count; i++) {
        if (strcmp(a->names[i], b->names[i]) != 0)
            return false;
    }
    return a->count == b->count;
}

static bool find_order(struct pool *pool, const struct statement *section, const char *keyword,
                       struct order *ret)
{
    const char *line = value_text(section, keyword);

    return line != NULL && read_order(pool, line, ret);
}

/* `service` stops a unit wherever the VIP is not: one that runs on a backup or in a fault is none.
 */
void unit_find(struct pool *pool, const struct statement *section, struct units *ret)
{
    struct order master, backup, fault;

    *ret = (struct units){0};
    if (!find_order(pool, section, "notify_master", &master) || !master.is_start ||
        !find_order(pool, section, "notify_backup", &backup) || backup.is_start ||
        !are_same(&master.units, &backup.units))
        return;
    if (!find_order(pool, section, "notify_fault", &fault) || !fault.is_start ||
        !are_same(&master.units, &fault.units))
        *ret = master.units;
}

bool unit_is_order(struct pool *pool, const char *line, const struct units *units)
{
    struct order order;

    return units->count > 0 && read_order(pool, line, &order) && are_same(&order.units, units);
}
