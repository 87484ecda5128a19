// SPDX-License-Identifier: MIT
#include "native.h"

#include "program.h"
#include "value.h"

#include "conf/conf.h"

#include <string.h>

#define NAME_BYTES "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

/* Programs that test whether a process runs. */
static const struct finder {
    const char *program;
    const char *options;  /* with which it still does only that */
    const char *required; /* without these it sends a signal, or matches parts of names */
} finders[] = {
    {"killall", "0qe", "0"},
    {"pidof", "sxq", ""},
    {"pgrep", "xon", "x"},
    {"pkill", "0x", "0x"},
};

static bool is_name(const char *text)
{
    return text[0] != '\0' && text[0] != '-' && strspn(text, NAME_BYTES) == strlen(text);
}

static const char *name_wanted(const struct finder *finder, const struct words *words)
{
    char seen[WORDS_MAX + 1] = "";
    const char *ret = NULL;

    for (unsigned i = 1; i < words->count; i++) {
        const char *word = words->all[i];

        if (word[0] == '-' && strlen(word) == 2 && strchr(finder->options, word[1]) != NULL)
            seen[strlen(seen)] = word[1];
        else if (ret == NULL && is_name(word))
            ret = word;
        else
            return NULL;
    }
    return strspn(finder->required, seen) == strlen(finder->required) ? ret : NULL;
}

static bool find_process(const struct words *words, struct native *ret)
{
    for (size_t i = 0; i < sizeof(finders) / sizeof(finders[0]); i++) {
        if (strcmp(program_name(words), finders[i].program) == 0)
            *ret = (struct native){.key = "process", .value = name_wanted(&finders[i], words)};
    }
    return ret->value != NULL;
}

static bool take_endpoint(struct pool *pool, const char *host, const char *port, struct native *ret)
{
    char unused_host[CONF_HOST_MAX + 1];
    uint16_t unused_port;

    ret->key = "tcp";
    ret->value = pool_format(pool, "%s:%s", host, port);
    return is_name(host) && conf_split_host_port(ret->value, unused_host, &unused_port);
}

/* "</dev/tcp/HOST/PORT" */
static bool find_device(struct pool *pool, const struct words *words, struct native *ret)
{
    static const char device[] = "</dev/tcp/";
    const char *line = pool_format(pool, "%s%s", words_at(words, 0), words_at(words, 1));

    if (words->count > 2 || strncmp(line, device, strlen(device)) != 0)
        return false;
    const char *host = line + strlen(device);
    const size_t length = strcspn(host, "/");
    return host[length] == '/' &&
           take_endpoint(pool, pool_text(pool, host, length), host + length + 1, ret);
}

/* "nc -z [-w SECONDS] HOST PORT" */
static bool find_netcat(struct pool *pool, const struct words *words, struct native *ret)
{
    bool only_connects = false;
    unsigned i = 1;

    for (; words_at(words, i)[0] == '-'; i++) {
        if (value_is_in("-z -zv -vz ", words->all[i]))
            only_connects = true;
        else if (strcmp(words->all[i], "-w") == 0)
            ret->timeout_ms = value_ms(pool, words_at(words, ++i), 0);
        else
            return false;
    }
    return only_connects && i + 2 == words->count &&
           take_endpoint(pool, words->all[i], words->all[i + 1], ret);
}

/* curl expands [] and {}, and guesses a missing scheme. */
static bool take_url(struct pool *pool, const char *url, struct native *ret)
{
    const bool has_scheme = strncmp(url, "http://", 7) == 0 || strncmp(url, "https://", 8) == 0;

    if (ret->value != NULL || url[0] == '\0' || strchr("-|&;<>", url[0]) != NULL ||
        strpbrk(url, " []{}") != NULL || (!has_scheme && strstr(url, "://") != NULL))
        return false;
    ret->value = has_scheme ? url : pool_format(pool, "http://%s", url);
    return true;
}

static bool find_curl(struct pool *pool, const struct words *words, struct native *ret)
{
    *ret = (struct native){.key = "http", .takes_any_status = true};
    for (unsigned i = 1; i < words->count; i++) {
        const char *word = words->all[i];
        const char *next = words_at(words, i + 1);

        if ((word[0] == '-' && word[1] != '\0' && word[1 + strspn(word + 1, "fksS")] == '\0') ||
            value_is_in("--fail --insecure --silent --show-error ", word)) {
            ret->takes_any_status &= strchr(word, 'f') == NULL;
            ret->is_insecure |= strchr(word, 'k') != NULL || strcmp(word, "--insecure") == 0;
        } else if (value_is_in("-o --output ", word) && strcmp(next, "/dev/null") == 0) {
            i++;
        } else if (value_is_in("-m --max-time ", word) && value_ms(pool, next, 0) > 0) {
            ret->timeout_ms = value_ms(pool, next, 0);
            i++;
        } else if (!take_url(pool, word, ret)) {
            return false;
        }
    }
    ret->is_insecure &= ret->value != NULL && strncmp(ret->value, "https:", 6) == 0;
    return ret->value != NULL;
}

bool native_find(struct pool *pool, const struct words *words, struct native *ret)
{
    *ret = (struct native){0};
    if (words_at(words, 0)[0] == '<')
        return find_device(pool, words, ret);
    if (strcmp(program_name(words), "curl") == 0)
        return find_curl(pool, words, ret);
    if (value_is_in("nc ncat ", program_name(words)))
        return find_netcat(pool, words, ret);
    return find_process(words, ret);
}
