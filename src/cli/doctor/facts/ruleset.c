// SPDX-License-Identifier: MIT
#include "facts/ruleset.h"

#include "common/array.h"
#include "common/number.h"
#include "host/local.h"
#include "shared/json_field.h"

#include <ctype.h>
#include <fnmatch.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#define DEPTH_MAX 16 /* nested jumps, as in the kernel */

enum decision {
    DECISION_NONE, /* the next rule decides */
    DECISION_RETURN,
    DECISION_ACCEPT,
    DECISION_DROP,
};

/* Whether a condition matches. The order makes the AND of several conditions their minimum. */
enum match {
    MATCH_NO,
    MATCH_MAYBE,
    MATCH_YES,
};

/* The packet's value in the field that a rule tests. */
struct value {
    bool is_absent; /* the packet has no such header */
    const char *word;
    json_int_t number;
    const struct conf_address *address;
};

struct walk {
    const json_t *rules;
    const json_t *base; /* the chain in which the walk began */
    const struct ruleset_packet *packet;
    bool is_optimistic; /* resolve uncertain matches in the packet's favour */
    const json_t *dropping_rule;
};

static enum decision run_chain(struct walk *walk, const char *name, unsigned depth);

/* Returns the next rule of the chain `name`, or the set or map of that name, in the same table. */
static const json_t *find_next(const struct walk *walk, const char *kind, const char *name,
                               size_t *at)
{
    while (*at < json_array_size(walk->rules)) {
        const json_t *item = json_object_get(json_array_get(walk->rules, (*at)++), kind);

        if (json_field_is(item, strcmp(kind, "rule") == 0 ? "chain" : "name", name) &&
            json_field_is(item, "table", json_field_text_or(walk->base, "table", "")) &&
            json_field_is(item, "family", json_field_text_or(walk->base, "family", "")))
            return item;
    }
    return nullptr;
}

/* Returns the elements of a literal or named set or map; nullptr for anything else. */
static const json_t *elements_of(const struct walk *walk, const json_t *set, const char *kind)
{
    const char *name = json_string_value(set);
    size_t at = 0;

    if (name != nullptr && name[0] == '@')
        return json_object_get(find_next(walk, kind, name + 1, &at), "elem");
    return json_is_array(set) ? set : json_object_get(set, "set");
}

static struct value header_value(const struct ruleset_packet *packet, const json_t *payload)
{
    /* A match on raw payload bytes has no "protocol". */
    const char *protocol = json_field_text_or(payload, "protocol", "ether");
    const bool is_udp = strcmp(protocol, "udp") == 0 || strcmp(protocol, "th") == 0;
    const bool is_ip = strcmp(protocol, packet->source.family == AF_INET ? "ip" : "ip6") == 0;

    if (is_udp &&
        (json_field_is(payload, "field", "dport") || json_field_is(payload, "field", "sport")))
        return (struct value){.word = "", .number = packet->port};
    if (is_ip && json_field_is(payload, "field", "saddr"))
        return (struct value){.address = &packet->source};
    if (is_ip && json_field_is(payload, "field", "daddr"))
        return (struct value){.address = &packet->destination};
    if (is_ip &&
        (json_field_is(payload, "field", "protocol") || json_field_is(payload, "field", "nexthdr")))
        return (struct value){.word = "udp", .number = IPPROTO_UDP};
    return (struct value){.is_absent = !is_udp && !is_ip && strcmp(protocol, "ether") != 0};
}

/* Returns the packet's value for the left side of a match. The value is unknown if it has neither a
 * word nor an address. */
static struct value value_of(const struct ruleset_packet *packet, const json_t *left)
{
    const char *meta = json_field_text_or(json_object_get(left, "meta"), "key", "");

    if (json_object_get(left, "payload") != nullptr)
        return header_value(packet, json_object_get(left, "payload"));
    if (json_field_is(json_object_get(left, "ct"), "key", "state"))
        return (struct value){.word = packet->state};
    if (json_field_is(json_object_get(left, "ct"), "key", "status"))
        return (struct value){.word = strcmp(packet->state, "new") == 0 ? "" : nullptr};
    if (strcmp(meta, "l4proto") == 0)
        return (struct value){.word = "udp", .number = IPPROTO_UDP};
    if (strcmp(meta, "nfproto") == 0)
        return (struct value){.word = packet->source.family == AF_INET ? "ipv4" : "ipv6"};
    if (fnmatch("[io]if", meta, 0) == 0 || fnmatch("[io]ifname", meta, 0) == 0)
        return (struct value){.word = packet->interface};
    return (struct value){};
}

/* Compares like memcmp(); an address that cannot be parsed, or of another family, is greater. */
static int compare_address(const json_t *text, const struct conf_address *address)
{
    struct conf_address parsed;

    if (!json_is_string(text) || !conf_address_parse(json_string_value(text), &parsed) ||
        parsed.family != address->family)
        return 1;
    return memcmp(parsed.bytes, address->bytes, conf_family_bytes(address->family));
}

static bool has_address(const json_t *right, const struct conf_address *address)
{
    const json_t *prefix = json_object_get(right, "prefix");
    const json_t *range = json_object_get(right, "range");
    struct local_route network = {};

    if (range != nullptr)
        return compare_address(json_array_get(range, 0), address) <= 0 &&
               compare_address(json_array_get(range, 1), address) >= 0;
    if (!conf_address_parse(json_field_text_or(prefix, "addr", ""), &network.network))
        return compare_address(right, address) == 0;
    network.network.prefix = (uint8_t)json_field_number(prefix, "len");
    return network.network.prefix == 0 || local_find_route(address, &network, 1) != nullptr;
}

static bool has_value(const struct walk *walk, const json_t *right, const struct value *value)
{
    const json_t *elements = elements_of(walk, right, "set");
    const json_t *range = json_object_get(right, "range");
    const json_t *element;
    size_t i;

    json_array_foreach (elements, i, element)
        if (has_value(walk, element, value))
            return true;
    if (json_object_get(right, "elem") != nullptr) /* an element with a timeout or a comment */
        return has_value(walk, json_object_get(json_object_get(right, "elem"), "val"), value);
    if (value->address != nullptr)
        return has_address(right, value->address);
    if (range != nullptr)
        return json_integer_value(json_array_get(range, 0)) <= value->number &&
               value->number <= json_integer_value(json_array_get(range, 1));
    if (json_is_integer(right))
        return json_integer_value(right) == value->number;
    return json_is_string(right) && fnmatch(json_string_value(right), value->word, 0) == 0;
}

static enum match match_of(const struct walk *walk, const json_t *match)
{
    const struct value value = value_of(walk->packet, json_object_get(match, "left"));
    const json_t *right = json_object_get(match, "right");
    const char *op = json_field_text_or(match, "op", "");
    const json_int_t bound = json_integer_value(right);
    bool holds;

    if (value.is_absent)
        return MATCH_NO;
    if (value.word == nullptr && value.address == nullptr)
        return MATCH_MAYBE;
    if (strcmp(op, "==") == 0 || strcmp(op, "in") == 0 || strcmp(op, "!=") == 0)
        holds = has_value(walk, right, &value) != (op[0] == '!');
    else if (json_is_integer(right) && (op[0] == '<' || op[0] == '>'))
        holds = value.number == bound ? op[1] == '=' : (value.number < bound) == (op[0] == '<');
    else
        return MATCH_MAYBE;
    return holds ? MATCH_YES : MATCH_NO;
}

/* Returns the decision that a verdict map has for the packet, or nullptr. */
static const json_t *look_up(const struct walk *walk, const json_t *vmap, enum match *match)
{
    const struct value value = value_of(walk->packet, json_object_get(vmap, "key"));
    const json_t *pairs = elements_of(walk, json_object_get(vmap, "data"), "map");
    const json_t *pair;
    size_t i;

    if (value.is_absent)
        return nullptr;
    if (value.word == nullptr && value.address == nullptr) {
        *match = MATCH_MAYBE;
        return vmap;
    }
    json_array_foreach (pairs, i, pair)
        if (has_value(walk, json_array_get(pair, 0), &value))
            return json_array_get(pair, 1);
    return nullptr;
}

static enum decision run_statement(struct walk *walk, const json_t *rule, const json_t *statement,
                                   unsigned depth)
{
    const char *jump = json_field_text(json_object_get(statement, "jump"), "target");
    const char *go_to = json_field_text(json_object_get(statement, "goto"), "target");

    if (json_object_get(statement, "accept") != nullptr)
        return DECISION_ACCEPT;
    if (json_object_get(statement, "return") != nullptr)
        return DECISION_RETURN;
    if (json_object_get(statement, "drop") != nullptr ||
        json_object_get(statement, "reject") != nullptr) {
        walk->dropping_rule = rule;
        return DECISION_DROP;
    }
    /* The decision of a queue, or of a verdict map on a field that is unknown here, cannot be
     * predicted. */
    if (json_object_get(statement, "queue") != nullptr ||
        json_object_get(statement, "key") != nullptr)
        return walk->is_optimistic ? DECISION_ACCEPT : DECISION_DROP;
    if ((jump == nullptr && go_to == nullptr) || depth == DEPTH_MAX)
        return DECISION_NONE;
    const enum decision decision = run_chain(walk, jump != nullptr ? jump : go_to, depth + 1);
    return decision == DECISION_NONE && go_to != nullptr ? DECISION_RETURN : decision;
}

static bool is_opaque(const json_t *statement)
{
    static const char *const keys[] = {"xt", "limit", "quota", "meter", "ct count", "set"};

    for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
        if (json_object_get(statement, keys[i]) != nullptr)
            return true;
    return false;
}

static enum decision run_rule(struct walk *walk, const json_t *rule, unsigned depth)
{
    const json_t *statements = json_object_get(rule, "expr");
    enum decision decision = DECISION_NONE;
    enum match match = MATCH_YES;
    const json_t *statement;
    size_t i;

    json_array_foreach (statements, i, statement) {
        const json_t *condition = json_object_get(statement, "match");
        const enum match one = condition != nullptr   ? match_of(walk, condition)
                               : is_opaque(statement) ? MATCH_MAYBE
                                                      : MATCH_YES;

        match = one < match ? one : match;
        if (match == MATCH_NO)
            return DECISION_NONE;
        if (json_object_get(statement, "vmap") != nullptr)
            statement = look_up(walk, json_object_get(statement, "vmap"), &match);
        decision = run_statement(walk, rule, statement, depth);
        if (decision != DECISION_NONE)
            break;
    }
    return match == MATCH_YES || (decision != DECISION_DROP) == walk->is_optimistic ? decision
                                                                                    : DECISION_NONE;
}

static enum decision run_chain(struct walk *walk, const char *name, unsigned depth)
{
    enum decision decision = DECISION_NONE;
    const json_t *rule;
    size_t at = 0;

    while (decision == DECISION_NONE && (rule = find_next(walk, "rule", name, &at)) != nullptr)
        decision = run_rule(walk, rule, depth);
    return decision == DECISION_RETURN ? DECISION_NONE : decision;
}

static bool is_dropped(struct walk *walk)
{
    const enum decision decision = run_chain(walk, json_field_text_or(walk->base, "name", ""), 0);

    if (decision != DECISION_DROP)
        walk->dropping_rule = nullptr;
    return decision == DECISION_NONE ? json_field_is(walk->base, "policy", "drop")
                                     : decision == DECISION_DROP;
}

enum ruleset_fate ruleset_evaluate(const json_t *rules, const json_t *chain,
                                   const struct ruleset_packet *packet, const json_t **ret_rule)
{
    struct walk at_best = {rules, chain, packet, .is_optimistic = true};
    struct walk at_worst = {rules, chain, packet, .is_optimistic = false};
    const int drops = is_dropped(&at_best) + is_dropped(&at_worst);

    *ret_rule = at_best.dropping_rule;
    return drops == 0 ? RULESET_PASSES : drops == 1 ? RULESET_UNSURE : RULESET_DROPPED;
}

/* --- converting the output of iptables-save; an unknown option becomes an opaque match --- */

/* The nft expression that corresponds to each iptables option. */
static const struct option {
    const char *names; /* each surrounded by spaces */
    const char *kind;
    const char *protocol;
    const char *key;
} options[] = {
    {" -p ", "meta", nullptr, "l4proto"},
    {" -i -o ", "meta", nullptr, "iifname"},
    {" --ctstate --state ", "ct", nullptr, "state"},
    {" --dport --dports --sport --sports --ports ", "payload", "th", "dport"},
    {" -s ", "payload", nullptr, "saddr"},
    {" -d ", "payload", nullptr, "daddr"},
};

/* Returns the next word, or text in double quotes; "" at the end. */
static char *next_word(char **line)
{
    char *word = *line + strspn(*line, " \n");
    char *end = word;

    for (bool is_quoted = false; *end != '\0' && (is_quoted || !isspace((unsigned char)*end));
         end++)
        if (*end == '\\' && end[1] != '\0')
            end++;
        else if (*end == '"')
            is_quoted = !is_quoted;
    *line = *end != '\0' ? end + 1 : end;
    *end = '\0';
    return word;
}

static char *to_lower(char *text)
{
    for (char *at = text; *at != '\0'; at++)
        *at = (char)tolower((unsigned char)*at);
    return text;
}

/* Converts an iptables value to nft's JSON: "10.0.0.0/8", "7000:7200", "7112", "eth+" or a word. */
static json_t *convert_value(char *text)
{
    char *slash = strchr(text, '/');
    const char *end = text;
    uint64_t number;
    const bool is_number = number_next(&end, 10, &number);
    const json_int_t first = (json_int_t)number;

    if (slash != nullptr) {
        *slash = '\0';
        return json_pack("{s:{s:s, s:I}}", "prefix", "addr", text, "len",
                         (json_int_t)number_leading(slash + 1, 10));
    }
    if (is_number && (*end == '\0' || *end == ':'))
        return json_pack("{s:[I, I]}", "range", first,
                         *end == ':' ? (json_int_t)number_leading(end + 1, 10) : first);
    if (strchr(text, '+') != nullptr)
        *strchr(text, '+') = '*';
    return json_string(text);
}

static json_t *convert_match(const struct option *option, char *values, bool is_negated)
{
    const char *ip = strchr(values, ':') != nullptr ? "ip6" : "ip";
    json_t *right = json_array();

    if (strcmp(option->kind, "ct") == 0)
        (void)to_lower(values);
    while (values != nullptr)
        (void)json_array_append_new(right, convert_value(strsep(&values, ",")));
    return json_pack("{s:{s:s, s:{s:{s:s, s:s, s:s}}, s:o}}", "match", "op",
                     is_negated ? "!=" : "==", "left", option->kind, "key", option->key, "field",
                     option->key, "protocol", option->protocol != nullptr ? option->protocol : ip,
                     "right", right);
}

/* Converts the target of -j or -g. One such as LOG is treated as a jump to an empty chain. */
static json_t *convert_target(char *target, bool is_goto)
{
    if (strcmp(target, "NFQUEUE") == 0)
        return json_pack("{s:n}", "queue");
    if (strcmp(target, "ACCEPT") == 0 || strcmp(target, "DROP") == 0 ||
        strcmp(target, "REJECT") == 0 || strcmp(target, "RETURN") == 0)
        return json_pack("{s:n}", to_lower(target));
    return json_pack("{s:{s:s}}", is_goto ? "goto" : "jump", "target", target);
}

static json_t *convert_option(const char *name, char **line, bool is_negated)
{
    char spaced[32];

    if (strcmp(name, "-j") == 0 || strcmp(name, "-g") == 0) {
        json_t *ret = convert_target(next_word(line), name[1] == 'g');

        *line += strlen(*line); /* skip the target's own options */
        return ret;
    }
    if (strcmp(name, "-m") == 0 || strcmp(name, "--comment") == 0)
        return json_string(next_word(line));
    (void)snprintf(spaced, sizeof(spaced), " %s ", name);
    for (size_t i = 0; i < ARRAY_SIZE(options); i++)
        if (strstr(options[i].names, spaced) != nullptr)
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
    char *text = nullptr;
    size_t size = 0;

    while (getline(&text, &size, saved) > 0) {
        char *line = text;
        const char *first = next_word(&line);
        char *second = next_word(&line);
        json_t *item = nullptr;

        (void)snprintf(hook, sizeof(hook), "%s", first[0] == ':' ? first + 1 : "");
        if (first[0] == '*')
            (void)snprintf(table, sizeof(table), "%s", first + 1);
        else if (first[0] == ':' && strcmp(second, "-") != 0 && strcmp(table, "nat") != 0)
            item = json_pack("{s:{s:s, s:s, s:s, s:s, s:s, s:s}}", "chain", "family", program,
                             "table", table, "name", first + 1, "type", "filter", "hook",
                             to_lower(hook), "policy", to_lower(second));
        else if (strcmp(first, "-A") == 0)
            item = json_pack("{s:{s:s, s:s, s:s, s:o}}", "rule", "family", program, "table", table,
                             "chain", second, "expr", convert_rule(line));
        if (item != nullptr)
            (void)json_array_append_new(rules, item);
    }
    free(text);
}
