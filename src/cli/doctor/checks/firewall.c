// SPDX-License-Identifier: MIT
#include "checks/firewall.h"

#include "facts/files.h"
#include "facts/ruleset.h"
#include "findings/remedy.h"
#include "shared/json_field.h"
#include "shared/output.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* The names that nft and iptables use for one address family. */
static const struct family {
    const char *nft;
    const char *iptables;
    const char *legacy;
    const char *legacy_tables;
} ipv4 = {"ip", "iptables", "iptables-legacy", "/proc/net/ip_tables_names"},
  ipv6 = {"ip6", "ip6tables", "ip6tables-legacy", "/proc/net/ip6_tables_names"};

struct firewall {
    const struct doctor *doctor;
    const struct family *family;
    struct conf_address own;
    json_t *rules;
    const char *unread;   /* a firewall tool whose rules could not be read */
    bool has_opaque_rule; /* nft shows some rules of iptables only as opaque statements */
    bool is_unsure;
};

typedef bool output_reader(json_t *rules, const char *program, FILE *output);

/* Runs a program, and has `reader` append the rules in its output. Returns false on failure. */
static bool read_from(json_t *rules, const char *const arguments[], const char *program,
                      output_reader *reader)
{
    const struct output output = output_open(arguments);
    const bool is_read = output.stream != nullptr && reader(rules, program, output.stream);

    return output_close(output) && is_read;
}

static bool read_json(json_t *rules, const char *, FILE *output)
{
    json_t *json = json_loadf(output, 0, nullptr);
    const bool is_read = json_array_extend(rules, json_object_get(json, "nftables")) == 0;

    json_decref(json);
    return is_read;
}

static bool is_own_table(const char *name)
{
    return strncmp(name, "vipgossip", strlen("vipgossip")) == 0;
}

/* Reads each table that 'nft list tables' names, except the daemon's. nft parses its arguments as a
 * script, so only plain names are passed back to it. */
static bool read_tables(json_t *rules, const char *program, FILE *output)
{
    char line[320], family[16], name[256], end;
    bool is_read = true;

    while (fgets(line, sizeof(line), output) != nullptr)
        if (sscanf(line, "table %15[a-z6] %255[A-Za-z0-9_./-]%c", family, name, &end) != 3 ||
            end != '\n')
            is_read = false;
        else if (!is_own_table(name))
            is_read &= read_from(
                rules, (const char *[]){program, "--json", "list", "table", family, name, nullptr},
                program, read_json);
    return is_read;
}

/* Debian 12's nft (1.0.6) breaks off its JSON at a table that a process owns, as the daemon's. */
static bool read_nft(json_t *rules)
{
    return read_from(rules, (const char *[]){"nft", "--json", "list", "ruleset", nullptr}, "nft",
                     read_json) ||
           read_from(rules, (const char *[]){"nft", "list", "tables", nullptr}, "nft", read_tables);
}

static bool read_saved(json_t *rules, const char *program, FILE *output)
{
    ruleset_add_iptables(rules, program, output);
    return true;
}

static bool read_iptables(json_t *rules, const char *program)
{
    char name[32];

    (void)snprintf(name, sizeof(name), "%s-save", program);
    return read_from(rules, (const char *[]){name, nullptr}, program, read_saved);
}

/* Returns whether a rule in `table` (nullptr: any table) has an opaque iptables statement. */
static bool has_opaque_rule(const struct firewall *firewall, const char *table)
{
    const json_t *item;
    size_t i;

    json_array_foreach (firewall->rules, i, item) {
        const json_t *rule = json_object_get(item, "rule");
        const json_t *statement;
        size_t j;

        if (!json_field_is(rule, "family", firewall->family->nft) ||
            (table != nullptr && !json_field_is(rule, "table", table)))
            continue;
        json_array_foreach (json_object_get(rule, "expr"), j, statement)
            if (json_object_get(statement, "xt") != nullptr)
                return true;
    }
    return false;
}

static void read_firewall(struct firewall *firewall)
{
    const struct family *family = firewall->family;
    char tables[256];

    if (!read_nft(firewall->rules))
        firewall->unread = "nft";
    firewall->has_opaque_rule = has_opaque_rule(firewall, nullptr);
    if ((firewall->unread != nullptr || firewall->has_opaque_rule) &&
        !read_iptables(firewall->rules, family->iptables) && firewall->unread == nullptr)
        firewall->unread = family->iptables;
    (void)doctor_read(firewall->doctor, tables, sizeof(tables), "%s", family->legacy_tables);
    if (tables[0] != '\0' && !read_iptables(firewall->rules, family->legacy))
        firewall->unread = family->legacy;
}

static bool is_inbound(const json_t *chain)
{
    return json_field_is(chain, "hook", "input") || json_field_is(chain, "hook", "prerouting");
}

static bool is_iptables(const json_t *chain)
{
    return strstr(json_field_text_or(chain, "family", ""), "tables") != nullptr;
}

/* Returns whether the chain filters heartbeats. The daemon's own tables never drop them. A table
 * that both nft and iptables list is evaluated only once. */
static bool sees_heartbeats(const struct firewall *firewall, const json_t *chain)
{
    const char *table = json_field_text_or(chain, "table", "");

    if (!json_field_is(chain, "type", "filter") || is_own_table(table) ||
        !(is_inbound(chain) || json_field_is(chain, "hook", "output") ||
          json_field_is(chain, "hook", "postrouting")))
        return false;
    if (json_field_is(chain, "family", firewall->family->nft))
        return !has_opaque_rule(firewall, table);
    if (json_field_is(chain, "family", firewall->family->iptables))
        return !firewall->has_opaque_rule || has_opaque_rule(firewall, table);
    return json_field_is(chain, "family", "inet") || is_iptables(chain);
}

static const char *interface_of(const struct host *host, const struct conf_address *own)
{
    const struct kernel_link *link = host_find_link(host, host_link_of(host, own));

    return link != nullptr ? link->name : nullptr;
}

/* Returns the worst outcome for heartbeats between this node and the others. If no peer is known
 * yet, this node's own address is used as a sample of its network. */
static enum ruleset_fate trace_heartbeats(const struct firewall *firewall, const json_t *chain,
                                          const char *state, const json_t **ret_rule)
{
    const struct doctor *doctor = firewall->doctor;
    const struct conf *conf = &doctor->conf;
    struct ruleset_packet packet = {firewall->own, firewall->own,
                                    interface_of(&doctor->host, &firewall->own), state, conf->port};
    struct conf_address *peer = is_inbound(chain) ? &packet.source : &packet.destination;
    enum ruleset_fate worst = RULESET_PASSES;

    if (conf->node_count <= 1)
        return ruleset_evaluate(firewall->rules, chain, &packet, ret_rule);
    for (int i = 0; i < conf->node_count && worst != RULESET_DROPPED; i++) {
        if (i == doctor->self || conf->nodes[i].addresses[0].family != firewall->own.family)
            continue;
        *peer = conf->nodes[i].addresses[0];
        const enum ruleset_fate fate = ruleset_evaluate(firewall->rules, chain, &packet, ret_rule);

        worst = fate > worst ? fate : worst;
    }
    return worst;
}

static void advise_opening(const json_t *chain, unsigned port, struct doctor_line *line)
{
    const char *family = json_field_text_or(chain, "family", "?");
    const char *table = json_field_text_or(chain, "table", "?");
    const char *name = json_field_text_or(chain, "name", "?");

    if (strstr(table, "firewalld") != nullptr)
        doctor_remedy(
            line,
            "Run 'firewall-cmd --add-port=%u/udp && firewall-cmd --permanent --add-port=%u/udp'",
            port, port);
    else if (is_iptables(chain))
        doctor_remedy(line,
                      "Run '%s -t %s -I %s -p udp --dport %u -j ACCEPT', and make it permanent "
                      "(in /etc/iptables, or with 'ufw allow %u/udp')",
                      family, table, name, port, port);
    else
        doctor_remedy(line,
                      "Run 'nft insert rule %s %s %s udp dport %u accept', and make it permanent "
                      "(in /etc/nftables.conf, or with 'ufw allow %u/udp')",
                      family, table, name, port, port);
}

/* Reports a chain that drops heartbeats. If it admits replies, that is only a warning: heartbeats
 * pass once both nodes send to each other. */
static void check_chain(struct firewall *firewall, const json_t *chain, struct doctor_line *line)
{
    const json_t *rule = nullptr;
    const enum ruleset_fate fate = trace_heartbeats(firewall, chain, "new", &rule);
    const bool admits_replies = trace_heartbeats(firewall, chain, "established",
                                                 &(const json_t *){nullptr}) != RULESET_DROPPED;
    const unsigned port = firewall->doctor->conf.port;
    char culprit[32] = "the policy";

    firewall->is_unsure = firewall->is_unsure || fate == RULESET_UNSURE;
    if (fate != RULESET_DROPPED)
        return;
    if (json_field_number(rule, "handle") >= 0)
        (void)snprintf(culprit, sizeof(culprit), "rule %d", (int)json_field_number(rule, "handle"));
    else if (rule != nullptr)
        (void)snprintf(culprit, sizeof(culprit), "a rule");
    doctor_say(
        line, admits_replies ? DOCTOR_WARN : DOCTOR_FAIL,
        "this host's firewall drops heartbeats on UDP port %u%s: %s of chain %s in table %s %s",
        port, admits_replies ? ", except replies" : "", culprit,
        json_field_text_or(rule, "chain", json_field_text_or(chain, "name", "?")),
        json_field_text_or(chain, "family", "?"), json_field_text_or(chain, "table", "?"));
    advise_opening(chain, port, line);
}

static void say_result(const struct firewall *firewall, struct doctor_line *line)
{
    const unsigned port = firewall->doctor->conf.port;

    if (firewall->unread != nullptr && geteuid() != 0) {
        doctor_say(line, DOCTOR_SKIP, "only root can read the firewall rules");
        doctor_remedy_sudo(firewall->doctor, line);
    } else if (firewall->unread != nullptr) {
        doctor_say(line, DOCTOR_SKIP,
                   "cannot read the firewall rules: %s is missing here, or failed",
                   firewall->unread);
    } else if (firewall->is_unsure) {
        doctor_say(line, DOCTOR_SKIP, "cannot tell whether the firewall rules allow UDP port %u",
                   port);
    } else {
        doctor_say(line, DOCTOR_OK, "no firewall rule on this host drops UDP port %u", port);
    }
    if (line->result == DOCTOR_SKIP && line->remedy[0] == '\0')
        doctor_remedy(line,
                      "If nodes do not hear each other, check with 'nft list ruleset' and "
                      "'iptables-save' on the host that UDP port %u is allowed",
                      port);
}

void doctor_firewall(const struct doctor *doctor, struct doctor_line *line)
{
    struct firewall firewall = {
        .doctor = doctor,
        .own = doctor->conf.nodes[doctor->self >= 0 ? doctor->self : 0].addresses[0],
        .rules = json_array()};
    const json_t *item;
    size_t i;

    if (firewall.own.family == 0) /* this node has no address yet */
        firewall.own = doctor->conf.addresses[0];
    firewall.family = firewall.own.family == AF_INET6 ? &ipv6 : &ipv4;
    read_firewall(&firewall);
    json_array_foreach (firewall.rules, i, item) {
        const json_t *chain = json_object_get(item, "chain");

        if (sees_heartbeats(&firewall, chain))
            check_chain(&firewall, chain, line);
    }
    say_result(&firewall, line);
    json_decref(firewall.rules);
}
