// SPDX-License-Identifier: MIT
/*
 * Of the doctor: does this host's own firewall drop heartbeats? The rules of nftables, which are
 * those of iptables too, are followed as a heartbeat would follow them. What a rule looks at beyond
 * protocol, port and address cannot be told from here, so such a rule is stepped over.
 */
#include "doctor.h"

#include "launch/launch.h"
#include "shared/facts.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define DEPTH_MAX 16 /* of chains that call each other */

extern char **environ;

enum verdict {
    VERDICT_NONE, /* the next rule decides */
    VERDICT_PASS,
    VERDICT_DROP,
};

enum match {
    MATCH_NO,
    MATCH_YES,
    MATCH_MAYBE,
};

/* A heartbeat on its way, and where it ended. */
struct walk {
    const json_t *ruleset;
    const struct doctor *doctor;
    const char *hook; /* "input" or "output" */
    const json_t *rule;
};

/* What `nft` prints, or NULL. */
static json_t *read_rules(void)
{
    static const char *const arguments[] = {"nft", "--json", "list", "ruleset", NULL};
    json_t *rules = NULL;
    FILE *output;
    int ends[2];
    pid_t pid;
    int null;

    if (pipe2(ends, O_CLOEXEC) < 0)
        return NULL;
    null = open("/dev/null", O_WRONLY | O_CLOEXEC);
    pid = launch_spawn(arguments, (int[]){-1, ends[1], null});
    if (null >= 0)
        (void)close(null);
    (void)close(ends[1]);
    output = pid > 0 ? fdopen(ends[0], "r") : NULL;
    if (output == NULL) {
        (void)close(ends[0]);
        return NULL;
    }
    rules = json_loadf(output, JSON_DISABLE_EOF_CHECK, NULL);
    (void)fclose(output);
    (void)waitpid(pid, NULL, 0);
    return rules;
}

/* Is the number in `right`: a number, a range, or a set of both? */
static bool has_number(const json_t *right, json_int_t number)
{
    const json_t *range = json_object_get(right, "range");
    const json_t *set = json_object_get(right, "set");
    const json_t *item;
    size_t i;

    if (json_is_integer(right))
        return json_integer_value(right) == number;
    if (range != NULL)
        return json_integer_value(json_array_get(range, 0)) <= number &&
               number <= json_integer_value(json_array_get(range, 1));
    json_array_foreach(set, i, item)
    {
        if (has_number(item, number))
            return true;
    }
    return false;
}

static enum match with(const json_t *match, bool equal)
{
    const bool is_not = facts_is(match, "op", "!=");

    return equal != is_not ? MATCH_YES : MATCH_NO;
}

/* Is it a field that a heartbeat has beside those of UDP: of IP, or of the link? */
static bool is_of_network(const json_t *payload)
{
    return facts_is(payload, "protocol", "ip") || facts_is(payload, "protocol", "ip6") ||
           facts_is(payload, "protocol", "ether") || facts_is(payload, "protocol", "udp") ||
           facts_is(payload, "protocol", "th");
}

static enum match match_of(const struct walk *walk, const json_t *match)
{
    const json_t *left = json_object_get(match, "left");
    const json_t *right = json_object_get(match, "right");
    const json_t *payload = json_object_get(left, "payload");
    const json_t *meta = json_object_get(left, "meta");
    const bool is_port = facts_is(payload, "field", "dport") || facts_is(payload, "field", "sport");

    if (is_port && (facts_is(payload, "protocol", "udp") || facts_is(payload, "protocol", "th")))
        return with(match, has_number(right, walk->doctor->conf.port));
    if (payload != NULL && !is_of_network(payload))
        return MATCH_NO;
    if (facts_is(meta, "key", "l4proto") && json_is_string(right))
        return with(match, strcmp(json_string_value(right), "udp") == 0);
    if ((facts_is(meta, "key", "iifname") || facts_is(meta, "key", "iif")) &&
        json_is_string(right) && strcmp(json_string_value(right), "lo") == 0)
        return with(match, false);
    return MATCH_MAYBE;
}

static enum verdict run_chain(struct walk *walk, const json_t *chain, unsigned depth);

static const json_t *find_chain(const struct walk *walk, const json_t *of, const char *name)
{
    const json_t *item;
    size_t i;

    json_array_foreach(walk->ruleset, i, item)
    {
        const json_t *chain = json_object_get(item, "chain");

        if (facts_is(chain, "name", name) &&
            facts_is(chain, "family", facts_text_or(of, "family", "")) &&
            facts_is(chain, "table", facts_text_or(of, "table", "")))
            return chain;
    }
    return NULL;
}

/* What one statement of a rule does to a heartbeat that it applies to. */
static enum verdict run_statement(struct walk *walk, const json_t *rule, const json_t *statement,
                                  unsigned depth)
{
    const json_t *jump = json_object_get(statement, "jump");
    const json_t *target = jump != NULL ? jump : json_object_get(statement, "goto");

    if (json_object_get(statement, "accept") != NULL)
        return VERDICT_PASS;
    if (json_object_get(statement, "drop") != NULL ||
        json_object_get(statement, "reject") != NULL) {
        walk->rule = rule;
        return VERDICT_DROP;
    }
    return target != NULL && depth < DEPTH_MAX
               ? run_chain(walk, find_chain(walk, rule, facts_text_or(target, "target", "")),
                           depth + 1)
               : VERDICT_NONE;
}

static enum verdict run_rule(struct walk *walk, const json_t *rule, unsigned depth)
{
    enum verdict verdict = VERDICT_NONE;
    bool is_sure = true;
    const json_t *statement;
    size_t i;

    json_array_foreach(json_object_get(rule, "expr"), i, statement)
    {
        const json_t *match = json_object_get(statement, "match");
        const enum match result = match != NULL ? match_of(walk, match) : MATCH_YES;

        if (result == MATCH_NO || json_object_get(statement, "xt") != NULL)
            return VERDICT_NONE;
        is_sure = is_sure && result == MATCH_YES;
        if (match == NULL && verdict == VERDICT_NONE)
            verdict = run_statement(walk, rule, statement, depth);
    }
    /* A rule that may let it pass counts as one that does: a false alarm would be worse. */
    return is_sure || verdict == VERDICT_PASS ? verdict : VERDICT_NONE;
}

static enum verdict run_chain(struct walk *walk, const json_t *chain, unsigned depth)
{
    enum verdict verdict = VERDICT_NONE;
    const json_t *item;
    size_t i;

    json_array_foreach(walk->ruleset, i, item)
    {
        const json_t *rule = json_object_get(item, "rule");

        if (rule == NULL || chain == NULL ||
            !facts_is(rule, "chain", facts_text_or(chain, "name", "")) ||
            !facts_is(rule, "table", facts_text_or(chain, "table", "")) ||
            !facts_is(rule, "family", facts_text_or(chain, "family", "")))
            continue;
        verdict = run_rule(walk, rule, depth);
        if (verdict != VERDICT_NONE)
            return verdict;
    }
    return verdict;
}

static void say_dropped(const struct walk *walk, const json_t *chain, struct doctor_line *line)
{
    const char *family = facts_text_or(chain, "family", "inet");
    const char *table = facts_text_or(chain, "table", "filter");
    const char *name = facts_text_or(chain, "name", walk->hook);
    const unsigned port = walk->doctor->conf.port;
    const char *manager = strstr(table, "firewalld") != NULL ? "firewalld" : NULL;

    if (walk->rule != NULL)
        doctor_say(line, DOCTOR_FAIL,
                   "this host's firewall drops heartbeats: rule %d in chain %s of table %s %s",
                   (int)facts_number(walk->rule, "handle"),
                   facts_text_or(walk->rule, "chain", name), family, table);
    else
        doctor_say(line, DOCTOR_FAIL,
                   "this host's firewall drops heartbeats: chain %s of table %s %s has policy drop",
                   name, family, table);
    if (manager != NULL)
        doctor_remedy(
            line,
            "Run 'firewall-cmd --add-port=%u/udp && firewall-cmd --permanent --add-port=%u/udp'",
            port, port);
    else
        doctor_remedy(line,
                      "Run 'nft insert rule %s %s %s udp dport %u accept', and make it permanent "
                      "(in /etc/nftables.conf, or with 'ufw allow %u/udp')",
                      family, table, name, port, port);
}

static void look_at_chain(struct walk *walk, const json_t *chain, struct doctor_line *line)
{
    enum verdict verdict;

    if (!facts_is(chain, "type", "filter") || !facts_is(chain, "hook", walk->hook) ||
        facts_is(chain, "family", "arp") || facts_is(chain, "family", "bridge"))
        return;
    walk->rule = NULL;
    verdict = run_chain(walk, chain, 0);
    if (verdict == VERDICT_DROP || (verdict == VERDICT_NONE && facts_is(chain, "policy", "drop")))
        say_dropped(walk, chain, line);
}

void doctor_firewall(const struct doctor *doctor, struct doctor_line *line)
{
    static const char *const hooks[] = {"input", "output"};
    json_t *rules = read_rules();
    struct walk walk = {.ruleset = json_object_get(rules, "nftables"), .doctor = doctor};
    const json_t *item;
    size_t i;

    for (size_t hook = 0; hook < 2; hook++) {
        walk.hook = hooks[hook];
        json_array_foreach(walk.ruleset, i, item)
        {
            if (json_object_get(item, "chain") != NULL)
                look_at_chain(&walk, json_object_get(item, "chain"), line);
        }
    }
    if (rules == NULL && geteuid() != 0) {
        doctor_say(line, DOCTOR_SKIP, "only root can read the firewall rules");
        doctor_remedy(line, "Run 'sudo vipgossip doctor'");
    } else if (rules == NULL) {
        doctor_say(line, DOCTOR_OK, "no nftables rules found ('nft' is missing or lists none)");
    } else {
        doctor_say(line, DOCTOR_OK, "no firewall rule on this host drops UDP port %u",
                   (unsigned)doctor->conf.port);
    }
    json_decref(rules);
}
