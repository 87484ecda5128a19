// SPDX-License-Identifier: MIT
/*
 * docker: the engine answers, and its swarm is active. From API 1.42 on /_ping says both (header
 * Swarm) at no cost. Only /info says everything, but the engine starts two programs for each
 * request. So it is asked now and then, and when something has changed. The answer to /nodes shows
 * a change on every engine: on a manager it is a list, elsewhere a sentence that depends on the
 * state of the node, and only a difference to the one before matters.
 *
 * A manager whose swarm has lost its quorum is healthy: its tasks go on. /info may then take long,
 * because it asks the other managers, and that says nothing about this node.
 *
 * A manager's list of nodes says which are drained or paused. It is polled and not followed by
 * /events: the list would be needed again after each broken connection, a stream that hangs says
 * nothing, and once per interval is soon enough for what an operator does by hand. Without quorum
 * the list is out of date for a while, which does no harm because it has an index, and then the
 * request hangs; /info says why.
 */
#include "docker.h"
#include "task.h"

#include "common/span.h"
#include "log/log.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Starts between two requests of /info while nothing seems to change: so a move to another swarm is
 * noticed. The same while the engine reports an error. */
#define LOOK_EVERY      30
#define COMPLAINT_EVERY 5

#define UNSURE "; node availability unknown: "

/* Explains a state of the swarm other than active. */
static const struct {
    const char *state;
    const char *sentence;
    const char *remedy; /* unless the engine says why */
    bool passes;        /* by itself, and soon: it is asked for each time */
} states[] = {
    {"inactive", "this node is not in a swarm", "run 'docker swarm join'", false},
    {"pending", "this node is waiting to join its swarm", "", true},
    {"error", "this node's swarm state is \"error\"", "see 'docker info'", false},
    {"locked", "the swarm is locked after a restart: run 'docker swarm unlock'", "", false},
};

static void ask(struct task *task, const char *path, fetch_done *done);
static void ask_info(struct task *task, bool is_active);
static void ask_nodes(struct task *task);
static void on_info(void *arg, const struct fetch_answer *answer);

static uint64_t timeout_ms(const struct task *task)
{
    return task->check->timeout_ns / NS_PER_MS;
}

/* What is known of the swarm, if anything is: the engine has said what this node is in it. */
static void tell(const struct task *task, struct ipc_swarm *swarm)
{
    ipc_text_set(swarm->check, sizeof(swarm->check), task->check->name);
    swarm->own = task->docker.own;
    swarm->manager_count = task->docker.own != 0 ? task->docker.manager_count : 0;
    memcpy(swarm->managers, task->docker.managers, sizeof(swarm->managers));
    if (task->tell != NULL && task->docker.is_known)
        task->tell(task->arg, swarm);
}

static void tell_unknown(const struct task *task)
{
    struct ipc_swarm nothing = {.knows = 0};

    tell(task, &nothing);
}

/* The next start asks /info: the node may be in another swarm by then. */
static void fail(struct task *task, const char *sentence, const char *more)
{
    task->docker.looks = 0;
    task->docker.is_manager = false;
    tell_unknown(task);
    task_done(task, IPC_OUTCOME_FAILED, "%s%s%s", sentence, more[0] != '\0' ? ": " : "", more);
}

/* What /info has said, for this start and those that need not ask. */
static void remember(struct task *task, enum ipc_outcome outcome, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
static void remember(struct task *task, enum ipc_outcome outcome, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(task->docker.detail, sizeof(task->docker.detail), format, arguments);
    va_end(arguments);
    task->docker.outcome = (uint16_t)outcome;
}

/* The start is over: what /info has said holds, and the list of nodes, if there is one. */
static void conclude(struct task *task)
{
    struct task_docker *docker = &task->docker;
    const bool is_manager = docker->is_manager && !docker->complains;
    const bool is_unsure = is_manager && docker->unsure[0] != '\0';

    if (docker->seen != docker->sign)
        docker->looks = 0; /* it may have changed after /info was asked */
    docker->sign = docker->seen;
    if (is_manager && !is_unsure)
        tell(task, &docker->swarm);
    else
        tell_unknown(task);
    task_done(task, (enum ipc_outcome)docker->outcome, "%s%s%s", docker->detail,
              is_unsure ? UNSURE : "", is_unsure ? docker->unsure : "");
}

/* Is nothing left to ask in this start? Where /_ping tells the state, only a manager is asked for
 * /nodes; one without quorum would not answer. */
static bool is_complete(const struct task_docker *docker)
{
    return docker->seen != 0 || docker->complains ||
           (docker->state[0] != '\0' && !docker->is_manager);
}

static void settle(struct task *task)
{
    if (is_complete(&task->docker))
        conclude(task);
    else
        ask_nodes(task);
}

/* A swarm that is not active; `why` is what the engine says, or empty. */
static void fail_state(struct task *task, const char *state, const char *why)
{
    char sentence[64];

    if (strcmp(state, "inactive") == 0) {
        task->docker.is_known = true;
        task->docker.own = 0;
    }
    for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++) {
        const char *more = why[0] != '\0' ? why : states[i].remedy;

        if (strcmp(state, states[i].state) != 0)
            continue;
        if (states[i].passes || !task->docker.was_info) {
            fail(task, states[i].sentence, more);
            return;
        }
        task->docker.is_manager = false;
        remember(task, IPC_OUTCOME_FAILED, "%s%s%s", states[i].sentence,
                 more[0] != '\0' ? ": " : "", more);
        settle(task);
        return;
    }
    (void)snprintf(sentence, sizeof(sentence), "unknown swarm state \"%.32s\"", state);
    fail(task, sentence, why);
}

/* The swarm must reach this node where it stays, not where the VIP goes. */
static void look_at_address(struct task *task, const char *address)
{
    const struct conf *conf = task->conf;

    if (strcmp(task->docker.address, address) == 0)
        return;
    (void)snprintf(task->docker.address, sizeof(task->docker.address), "%s", address);
    for (unsigned i = 0; i < conf->address_count; i++) {
        char text[CONF_ADDRESS_TEXT];

        if (strcmp(conf_address_text(&conf->addresses[i], false, text), address) == 0)
            log_warning("check %s: this node advertises the VIP %s to the swarm, and will drop out "
                        "of the swarm when the VIP moves; leave the swarm and rejoin with "
                        "--advertise-addr set to the node's own address",
                        task->check->name, address);
    }
}

static void take_nodes(struct task_docker *docker, const struct fetch_answer *answer)
{
    const char *error = answer->error;

    docker->swarm = (struct ipc_swarm){.knows = 0};
    docker->unsure[0] = '\0';
    if (error == NULL && answer->cut)
        error = "reply to /nodes exceeds 1 MiB";
    if (error == NULL && answer->status == 200)
        error = nodes_parse(answer->body, answer->length, &docker->stack, &docker->swarm);
    if (error != NULL)
        (void)snprintf(docker->unsure, sizeof(docker->unsure), "%s", error);
    else if (answer->status != 200)
        (void)snprintf(docker->unsure, sizeof(docker->unsure), "/nodes: HTTP status %ld%s",
                       answer->status, docker_explain_status(answer->status));
}

static void on_nodes(void *arg, const struct fetch_answer *answer)
{
    struct task *task = arg;
    struct task_docker *docker = &task->docker;

    take_nodes(docker, answer);
    if (docker->swarm.knows != 0 && task->tell != NULL && task->conf->is_open)
        stack_look(task);
    /* Keys have two bits that are 0: neither of these is one. */
    docker->seen = answer->error != NULL ? 2 : answer->status == 200 ? 1 : nodes_key(answer->body);
    if (docker->was_info || docker->seen == docker->sign)
        conclude(task);
    else
        ask_info(task, false);
}

/* A failure of this request does not change the node's state: the next start asks /info first. */
static void ask_nodes(struct task *task)
{
    const struct task_docker *docker = &task->docker;

    if (docker->is_manager)
        task_expect(task, (enum ipc_outcome)docker->outcome,
                    "%s" UNSURE "/nodes timed out after %" PRIu64 " ms", docker->detail,
                    timeout_ms(task));
    else
        task_expect(task, (enum ipc_outcome)docker->outcome, "%s", docker->detail);
    ask(task, "/nodes", on_nodes);
}

/* What /info says of the swarm; the texts belong to `document`. */
struct swarm_info {
    json_t *document;
    const char *state;
    const char *error;
    const char *address;
    const char *node_id;
    int is_manager;
};

static bool parse_info(const struct fetch_answer *answer, struct swarm_info *ret)
{
    *ret = (struct swarm_info){.error = "", .address = "", .node_id = ""};
    ret->document = json_loadb(answer->body, answer->length, 0, NULL);
    return ret->document != NULL &&
           json_unpack(ret->document, "{s:{s:s, s?s, s?s, s?s, s?b}}", "Swarm", "LocalNodeState",
                       &ret->state, "Error", &ret->error, "NodeAddr", &ret->address, "NodeID",
                       &ret->node_id, "ControlAvailable", &ret->is_manager) == 0;
}

/* An open cluster looks for its nodes there. Workers know the managers too. */
static void take_managers(struct task_docker *docker, const json_t *document)
{
    const json_t *list = json_object_get(json_object_get(document, "Swarm"), "RemoteManagers");

    docker->manager_count = 0;
    for (size_t i = 0; i < json_array_size(list) && docker->manager_count < IPC_MANAGERS_MAX; i++) {
        const char *text = json_string_value(json_object_get(json_array_get(list, i), "Addr"));
        char host[CONF_HOST_MAX + 1];
        uint16_t port;

        if (text != NULL && conf_split_host_port(text, host, &port) &&
            conf_address_parse(host, &docker->managers[docker->manager_count]))
            docker->manager_count++;
    }
}

static void judge_info(struct task *task, const struct swarm_info *info)
{
    struct task_docker *docker = &task->docker;
    const char *role = info->is_manager != 0 ? "manager" : "worker";

    docker->complains = false;
    if (strcmp(info->state, "active") != 0) {
        fail_state(task, info->state, info->error);
        return;
    }
    look_at_address(task, info->address);
    take_managers(docker, info->document);
    docker->is_manager = info->is_manager != 0;
    docker->is_known = info->node_id[0] != '\0';
    docker->own = docker->is_known ? nodes_key(info->node_id) : 0;
    (void)snprintf(docker->stack.node, sizeof(docker->stack.node), "%s", info->node_id);
    docker->complains = info->error[0] != '\0';
    remember(task, IPC_OUTCOME_OK, "swarm active, %s", docker->complains ? info->error : role);
    settle(task);
}

/* Is nothing wrong with the node when only /info is? On a manager that asks the others, and an
 * engine that says "active" with /_ping has said enough. */
static bool may_lack_info(const struct task *task)
{
    return task->late_result.outcome != IPC_OUTCOME_FAILED;
}

static void lack_info(struct task *task, const char *why)
{
    if (!may_lack_info(task)) {
        fail(task, why, "");
        return;
    }
    task->docker.looks = 0;
    tell_unknown(task);
    task_done(task, (enum ipc_outcome)task->late_result.outcome, "%s; %s",
              task->docker.is_manager ? "swarm manager is up" : "swarm active", why);
}

static void on_info(void *arg, const struct fetch_answer *answer)
{
    struct task *task = arg;
    struct swarm_info info;
    char text[IPC_DETAIL_MAX];

    if (answer->error != NULL || answer->status != 200) {
        (void)snprintf(text, sizeof(text), "/info: HTTP status %ld%s%s", answer->status,
                       answer->error != NULL ? ", " : "",
                       answer->error != NULL ? answer->error
                                             : docker_explain_status(answer->status));
        lack_info(task, text);
        return;
    }
    if (answer->cut) {
        lack_info(task, "reply to /info exceeds 1 MiB");
        return;
    }
    if (parse_info(answer, &info))
        judge_info(task, &info);
    else
        fail(task, "malformed reply to /info", "");
    json_decref(info.document);
}

/* The result if /info does not answer: see may_lack_info(). `is_active`: /_ping has said that the
 * swarm is. */
static void ask_info(struct task *task, bool is_active)
{
    task->docker.looks = 1;
    task->docker.was_info = true;
    if (is_active)
        task_expect(task, IPC_OUTCOME_OK, "swarm active; /info timed out after %" PRIu64 " ms",
                    timeout_ms(task));
    else if (task->docker.is_manager)
        task_expect(task, IPC_OUTCOME_UNKNOWN,
                    "swarm manager is up, but /info timed out after %" PRIu64 " ms",
                    timeout_ms(task));
    else
        task_expect(task, IPC_OUTCOME_FAILED,
                    "Docker replies to /_ping, but /info timed out after %" PRIu64 " ms",
                    timeout_ms(task));
    ask(task, "/info", on_info);
}

/* After /_ping; `is_active`: it has said so. */
static void look(struct task *task, bool is_active)
{
    const struct task_docker *docker = &task->docker;

    if (docker->looks == 0 || docker->looks > (docker->complains ? COMPLAINT_EVERY : LOOK_EVERY))
        ask_info(task, is_active);
    else
        settle(task);
}

/* "active/manager": the state, and what the node is in it. Only /info knows more of an error. */
static void judge_header(struct task *task, const char *header)
{
    struct task_docker *docker = &task->docker;
    char state[sizeof(docker->state)];
    bool is_active;

    (void)snprintf(state, sizeof(state), "%s", header);
    if (strcmp(state, docker->state) != 0) {
        memcpy(docker->state, state, sizeof(state));
        docker->looks = 0;
    }
    state[strcspn(state, "/")] = '\0';
    is_active = strcmp(state, "active") == 0;
    if (is_active || strcmp(state, "error") == 0)
        look(task, is_active);
    else
        fail_state(task, state, "");
}

static void on_ping(void *arg, const struct fetch_answer *answer)
{
    struct task *task = arg;
    const char *swarm = fetch_header(answer->fetch, "Swarm");
    char text[IPC_DETAIL_MAX];

    docker_note_version(answer, task->docker.version);
    if (answer->error != NULL) {
        fail(task, docker_explain(answer, conf_word(task->conf, &task->check->target, 0)).text, "");
    } else if (answer->status != 200) {
        (void)snprintf(text, sizeof(text), "/_ping: HTTP status %ld%s", answer->status,
                       docker_explain_status(answer->status));
        fail(task, text, "");
    } else if (swarm != NULL) {
        judge_header(task, swarm);
    } else {
        task->docker.state[0] = '\0';
        look(task, false);
    }
}

static void ask(struct task *task, const char *path, fetch_done *done)
{
    const char *engine = conf_word(task->conf, &task->check->target, 0);
    const struct docker_text url =
        docker_url(engine, done != on_ping ? task->docker.version : "", path);
    const struct fetch_plan plan = {.url = url.text,
                                    .socket = docker_socket(engine),
                                    .body_max = FETCH_BODY_MAX,
                                    .done = done,
                                    .arg = task};

    task->run = fetch_start(task->fetcher, &plan);
    if (task->run == NULL)
        task_done(task, IPC_OUTCOME_FAILED, "out of memory");
}

static void start(struct task *task)
{
    struct task_docker *docker = &task->docker;

    docker->seen = 0;
    docker->was_info = false;
    docker->looks += docker->looks > 0 ? 1 : 0;
    task_expect(task, IPC_OUTCOME_FAILED, DOCKER_HANGS, timeout_ms(task));
    ask(task, "/_ping", on_ping);
}

static void stop(struct task *task)
{
    task->docker.looks = 0;
    tell_unknown(task);
    fetch_stop(task->run);
}

static void end(struct task *task)
{
    stack_stop(&task->docker.stack);
}

const struct task_kind check_docker = {.start = start, .stop = stop, .end = end};
