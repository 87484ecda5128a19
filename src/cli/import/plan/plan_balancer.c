// SPDX-License-Identifier: MIT
/*
 * Many database pairs have a virtual_server only for its health check: its one real_server is the
 * host itself, and notify_down stops keepalived. Those need a check instead of a load balancer.
 */
#include "plan/plan_balancer.h"

#include "import/balancing.h"
#include "plan/advice.h"
#include "plan/steps.h"

#include <string.h>

#define PORT_MAX 65535

/* The ports that already have a note. */
struct noted_ports {
    int all[CHECKS_MAX];
    unsigned count;
};

/* Returns the first statement of the block whose keyword is in `keywords`, or nullptr. */
static const struct statement *find_child(const struct statement *block, const char *keywords)
{
    const struct statement *one = block != nullptr ? block->child : nullptr;

    while (one != nullptr && !value_is_in(keywords, one->words[0]))
        one = one->next;
    return one;
}

/* Returns the TCP port that keepalived tests on the real server, or 0 if there is none. */
static int find_port(struct arena *arena, const struct statement *server)
{
    const struct statement *checker = find_child(server, "TCP_CHECK HTTP_GET SSL_GET SMTP_CHECK ");
    const struct statement *own = find_child(checker, "connect_port ");
    const struct statement *protocol = find_child(server->parent, "protocol ");
    int port = own != nullptr ? value_number(arena, tree_word(own, 1), 0) : 0;

    if (checker == nullptr && protocol != nullptr && strcmp(tree_word(protocol, 1), "TCP") != 0)
        return 0;
    if (port == 0)
        port = value_number(arena, tree_word(server, 2), 0);
    if (port == 0 && !value_is_in("fwmark group ", tree_word(server->parent, 1)))
        port = value_number(arena, tree_word(server->parent, 2), 0);
    return port > 0 && port <= PORT_MAX ? port : 0;
}

/* Returns true if the port is new. */
static bool add_port(struct noted_ports *ports, int port)
{
    for (unsigned i = 0; i < ports->count; i++)
        if (ports->all[i] == port)
            return false;
    if (ports->count == CHECKS_MAX)
        return false;
    ports->all[ports->count++] = port;
    return true;
}

void balancer_find_scripts(const struct statement *server,
                           const struct statement *ret[static BALANCER_SCRIPTS])
{
    ret[0] = find_child(server, "notify_down ");
    ret[1] = find_child(server->parent, "quorum_down ");
    ret[2] = find_child(find_child(server, "MISC_CHECK "), "misc_path ");
}

static const char *loopback_of(const struct statement *server)
{
    return strchr(tree_word(server, 1), ':') != nullptr ? "[::1]" : "127.0.0.1";
}

/* The check uses the loopback address, so that one line suits every host. */
const char *balancer_suggest_check(struct arena *arena, const struct statement *server)
{
    const int port = find_port(arena, server);

    if (port == 0)
        return nullptr;
    return arena_format(arena, "check \"port-%d\" { tcp = \"%s:%d\" }", port, loopback_of(server),
                        port);
}

static void add_check_steps(struct arena *arena, const struct statement *server,
                            struct note_steps *steps)
{
    const struct statement *deeper = find_child(server, "HTTP_GET SSL_GET SMTP_CHECK MISC_CHECK ");
    const char *check = balancer_suggest_check(arena, server);

    if (check == nullptr) {
        note_step(steps, "Add a check of that service to the result, with dns, process or exec.");
        return;
    }
    note_step(steps, arena_format(arena, "Add this line to the result: %s", check));
    note_step(steps, arena_format(arena,
                                  "If the service does not listen on %s, use each host's own "
                                  "address instead.",
                                  loopback_of(server)));
    if (deeper != nullptr)
        note_step(steps, arena_format(arena,
                                      "%s tested more than the port. To do so too, use http or "
                                      "exec instead of tcp.",
                                      deeper->words[0]));
}

static void note_script(struct plan *plan, const struct statement *server,
                        const struct statement *script)
{
    struct note what = {.severity = NOTE_REVIEW, .place = script->place};

    add_check_steps(plan->arena, server, &what.steps);
    note_step(&what.steps, advice_stay_away(plan));
    note_add(plan->notes, &what,
             "%s: not converted. If it stops keepalived to move the VIP, a dead service now keeps "
             "the VIP. In that case, and only if this host runs the service itself:",
             script->words[0]);
}

/* Returns true if there is a script, and it may stop keepalived. */
static bool may_stop(struct plan *plan, const struct statement *script, struct program *ret)
{
    return script != nullptr && program_search(plan, script, ret) && program_may_stop(ret);
}

static void record_scripts(struct plan *plan, const struct statement *server)
{
    const struct statement *scripts[BALANCER_SCRIPTS];
    struct program program;

    balancer_find_scripts(server, scripts);
    for (unsigned i = 0; i < BALANCER_SCRIPTS; i++)
        if (may_stop(plan, scripts[i], &program))
            advice_record(plan, &program,
                          &(struct script_use){.role = SCRIPT_OF_SERVER, .statement = scripts[i]});
}

static void note_scripts(struct plan *plan, const struct statement *server,
                         struct noted_ports *ports)
{
    const struct statement *scripts[BALANCER_SCRIPTS];
    struct program program;

    balancer_find_scripts(server, scripts);
    for (unsigned i = 0; i < BALANCER_SCRIPTS; i++)
        if (may_stop(plan, scripts[i], &program) && add_port(ports, find_port(plan->arena, server)))
            note_script(plan, server, scripts[i]);
}

static void note_balancing(struct plan *plan, const struct statement *section)
{
    struct note what = {.severity = NOTE_REVIEW, .place = section->place};

    if (plan->vip_count == 0) {
        note_add(plan->notes, &what, "%s: not converted, because vipgossip does no load balancing.",
                 section->words[0]);
        return;
    }
    note_step(&what.steps, BALANCING_BACK_UP);
    note_step(&what.steps, BALANCING_REMOVE_SECTIONS);
    if (advice_has_mention(plan))
        note_step(&what.steps, BALANCING_REMOVE_STOPS);
    note_step(&what.steps, BALANCING_START("keepalived"));
    note_add(plan->notes, &what,
             "%s: not converted, because vipgossip does no load balancing. Balancing ends with the "
             "migration. If you need it, set up HAProxy first, or " BALANCING_WHEN,
             section->words[0]);
}

void plan_server_scripts(struct plan *plan)
{
    for (unsigned i = 0; i < plan->host_count; i++)
        EACH_STATEMENT (section, plan->hosts[i].root, "virtual_server")
            EACH_STATEMENT (server, section, "real_server")
                record_scripts(plan, server);
}

void plan_balancer(struct plan *plan)
{
    const struct statement *first = nullptr;
    struct noted_ports ports = {.count = 0};

    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct statement *root = plan->hosts[i].root;

        if (first == nullptr)
            first = find_child(root, "virtual_server virtual_server_group local_address_group ");
        EACH_STATEMENT (section, root, "virtual_server")
            EACH_STATEMENT (server, section, "real_server")
                note_scripts(plan, server, &ports);
    }
    if (first != nullptr)
        note_balancing(plan, first);
}
