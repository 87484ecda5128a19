// SPDX-License-Identifier: MIT
/* Converts the output of iptables-save. An option that is not known becomes an opaque match. */
#include "ruleset.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* What an option compares. */
static const struct option {
    const char *names; /* each between spaces */
    const char *kind;
    const char *protocol;
    const char *key;
} options[] = {
    {" -p ", "meta", NULL, "l4proto"},
    {" -i -o ", "meta", NULL, "iifname"},
    {" --ctstate --state ", "ct", NULL, "state"},
    {" --dport --dports --sport --sports --ports ", "payload", "th", "dport"},
    {" -s ", "payload", NULL, "saddr"},
    {" -d ", "payload", NULL, "daddr"},
};

/* Returns the next word, or text in double quotes; "" at the end. */
static char *next_word(char **line)
{
    char *word = *line + strspn(*line, " \n");
    char *end = word;

    for (bool is_quoted = false; *end != '\0' && (is_quoted || !isspace((unsigned char)*end));
         end++) {
        if (*end == '\\' && end[1] != '\0')
            end++;
        else if (*end == '"')
            is_quoted = !is_quoted;
    }
    *line = *end != '\0' ? end + 1 : end;
    *end = '\0';
    return word;
}

static char *lower(char *text)
{
    for (char *at = text; *at != '\0'; at++)
        *at = (char)tolower((unsigned char)*at);
    return text;
}

/* "10.0.0.0/8", "7000:7200", "7112", "eth+" or a word. */
static json_t *convert_value(char *text)
{
    char *slash = strchr(text, '/');
    char *end;
    const json_int_t first = strtol(text, &end, 10);

    if (slash != NULL) {
        *slash = '\0';
        return json_pack("{s:{s:s, s:I}}", "prefix", "addr", text, "len",
                         (json_int_t)strtol(slash + 1, NULL, 10));
    }
    if (end != text && (*end == '\0' || *end == ':'))
        return json_pack("{s:[I, I]}", "range", first,
                         *end == ':' ? (json_int_t)strtol(end + 1, NULL, 10) : first);
    if (strchr(text, '+') != NULL)
        *strchr(text, '+') = '*';
    return json_string(text);
}

static json_t *convert_match(const struct option *option, char *values, bool is_negated)
{
    const char *ip = strchr(values, ':') != NULL ? "ip6" : "ip";
    json_t *right = json_array();

    if (strcmp(option->kind, "ct") == 0)
        (void)lower(values);
    while (values != NULL)
        (void)json_array_append_new(right, convert_value(strsep(&values, ",")));
    return json_pack("{s:{s:s, s:{s:{s:s, s:s, s:s}}, s:o}}", "match", "op",
                     is_negated ? "!=" : "==", "left", option->kind, "key", option->key, "field",
                     option->key, "protocol", option->protocol != NULL ? option->protocol : ip,
                     "right", right);
}

/* A target such as LOG is taken for a chain without rules. */
static json_t *convert_target(char *target, bool is_goto)
{
    if (strcmp(target, "NFQUEUE") == 0)
        return json_pack("{s:n}", "queue");
    if (strcmp(target, "ACCEPT") == 0 || strcmp(target, "DROP") == 0 ||
        strcmp(target, "REJECT") == 0 || strcmp(target, "RETURN") == 0)
        return json_pack("{s:n}", lower(target));
    return json_pack("{s:{s:s}}", is_goto ? "goto" : "jump", "target", target);
}

static json_t *convert_option(const char *name, char **line, bool is_negated)
{
    char spaced[32];

    if (strcmp(name, "-j") == 0 || strcmp(name, "-g") == 0) {
        json_t *ret = convert_target(next_word(line), name[1] == 'g');

        *line += strlen(*line); /* the target's own options */
        return ret;
    }
    if (strcmp(name, "-m") == 0 || strcmp(name, "--comment") == 0)
        return json_string(next_word(line));
    (void)snprintf(spaced, sizeof(spaced), " %s ", name);
    for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++)
        if (strstr(options[i].names, spaced) != NULL)
            return convert_match(&options[i], next_word(line), is_negated);
    return json_pack("{s:n}", "xt");
}

static json_t *convert_rule(char *line)
{
    json_t *ret = json_array();

    for (char *word = next_word(&line); word[0] != '\0'; word = next_word(&line)) {
        const bool is_negated = strcmp(word, "!") == 0;
        const char *name = is_negated ? next_word(&line) : word;

        (void)json_array_append_new(ret, convert_option(name, &line, is_negated));
    }
    return ret;
}

void ruleset_add_iptables(json_t *rules, const char *program, FILE *saved)
{
    char table[32] = "";
    char hook[32];
    char *text = NULL;
    size_t size = 0;

    while (getline(&text, &size, saved) > 0) {
        char *line = text;
        const char *first = next_word(&line);
        char *second = next_word(&line);
        json_t *item = NULL;

        (void)snprintf(hook, sizeof(hook), "%s", first[0] == ':' ? first + 1 : "");
        if (first[0] == '*')
            (void)snprintf(table, sizeof(table), "%s", first + 1);
        else if (first[0] == ':' && strcmp(second, "-") != 0 && strcmp(table, "nat") != 0)
            item = json_pack("{s:{s:s, s:s, s:s, s:s, s:s, s:s}}", "chain", "family", program,
                             "table", table, "name", first + 1, "type", "filter", "hook",
                             lower(hook), "policy", lower(second));
        else if (strcmp(first, "-A") == 0)
            item = json_pack("{s:{s:s, s:s, s:s, s:o}}", "rule", "family", program, "table", table,
                             "chain", second, "expr", convert_rule(line));
        if (item != NULL)
            (void)json_array_append_new(rules, item);
    }
    free(text);
}
