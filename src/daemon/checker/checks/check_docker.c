// SPDX-License-Identifier: MIT
/*
 * The docker check passes if the Docker engine replies and its swarm is active. Since API 1.42,
 * /_ping reports both cheaply (in the Swarm header). Only /info has all the details, but Docker
 * starts two programs for each such request, so /info is requested only periodically and after a
 * change. With any API version, /nodes reveals that a node is no longer a manager. Other nodes do
 * not request it, because Docker logs each refusal as an error.
 *
 * A manager whose swarm has lost quorum is healthy, because its tasks keep running. /info may then
 * be slow, as it contacts the other managers, but that says nothing about this node.
 *
 * A manager's node list shows which nodes are drained or paused. It is polled rather than followed
 * through /events: the list would still be needed after each reconnect, a hung stream goes
 * unnoticed, and once per interval is fast enough for manual changes. After quorum is lost, the
 * list is stale for a while, which is harmless because it carries a version index. Later /nodes
 * hangs, and /info gives the reason.
 */
#include "checks/task.h"
#include "docker/docker_swarm.h"

#include "common/array.h"
#include "log/log.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* The number of runs between two /info requests when nothing seems to change, so that a move to
 * another swarm is noticed. The second value applies while the swarm reports an error, or the
 * check fails. */
#define INFO_EVERY_RUNS     30
#define INFO_EVERY_ON_ERROR 5

#define NODES_UNKNOWN_TEXT "; node availability unknown: "

/* What is known about the Docker engine from one run to the next. */
struct docker_state {
    struct docker api;
    char state[32];           /* the Swarm header of /_ping; empty if there is none */
    unsigned runs_since_info; /* runs since the last /info; 0: the next run requests it */
    bool requested_info;      /* the current run has requested /info */

    /* From the last /info. */
    bool knows_membership; /* we know whether this node is in a swarm */
    bool has_joined;       /* it has been in one since the check began */
    bool is_manager;
    bool has_error;    /* the swarm reports an error, such as a lost quorum */
    uint64_t node_key; /* nodes_key() of this node's NodeID; 0 if not in a swarm */
    char address[64];  /* the address that this node advertises to the swarm */
    enum ipc_outcome outcome;
    char detail[IPC_DETAIL_MAX];
    uint32_t manager_count;
    struct conf_address managers[IPC_MANAGERS_MAX];

    /* From /nodes. A fingerprint summarizes the reply, to detect changes; it is 0 if the run has
     * not requested /nodes. */
    uint64_t last_fingerprint; /* in the previous run */
    uint64_t fingerprint;      /* in the current run */
    char nodes_error[64];      /* why there is no node list; empty if there is one */
    struct ipc_swarm swarm;
    struct stack stack;
};

/* Messages for the swarm states other than "active". */
static const struct {
    const char *state;
    const char *sentence;
    const char *remedy; /* shown unless Docker gives a reason */
    bool is_transient;  /* ends soon by itself, so the result is never cached */
} states[] = {
    {"inactive", "this node is not in a swarm", "run 'docker swarm join'", false},
    {"pending", "this node is waiting to join its swarm", "", true},
    {"error", "this node's swarm state is \"error\"", "see 'docker info'", false},
    {"locked", "the swarm is locked after a restart: run 'docker swarm unlock'", "", false},
};

static void request_info(struct task *task, bool is_active);
static void on_nodes(void *arg, const struct fetch_reply *reply);

static void send_request(struct task *task, const char *path, fetch_done *done)
{
    const struct docker_state *engine = task->state;

    task->run =
        docker_get(&engine->api, path,
                   (struct fetch_plan){.body_max = FETCH_BODY_MAX, .done = done, .arg = task});
    if (task->run == nullptr)
        task_done(task, IPC_OUTCOME_FAILED, "out of memory");
}

/* Reports the swarm to vipgossip-engine, once it is known whether this node is in one. */
static void report_swarm(const struct task *task, bool with_nodes)
{
    const struct docker_state *engine = task->state;
    struct ipc_swarm swarm = with_nodes ? engine->swarm : (struct ipc_swarm){.is_current = 0};

    swarm.type = IPC_CHECKER_SWARM;
    swarm.generation = task->setup->generation;
    ipc_text_set(swarm.check, sizeof(swarm.check), task->check->name);
    swarm.own_key = engine->node_key;
    swarm.manager_count = engine->node_key != 0 ? engine->manager_count : 0;
    memcpy(swarm.managers, engine->managers, sizeof(swarm.managers));
    if (task->reports_swarm && engine->knows_membership)
        (void)ipc_send(task->all->engine, &swarm);
}

/* Fails the run. The next run requests /info, as the node may be in another swarm by then. */
static void fail_run(struct task *task, const char *sentence, const char *more)
{
    struct docker_state *engine = task->state;

    engine->runs_since_info = 0;
    engine->is_manager = false;
    report_swarm(task, false);
    task_done(task, IPC_OUTCOME_FAILED, "%s%s%s", sentence, more[0] != '\0' ? ": " : "", more);
}

/* Ends the run with the cached result of /info, and reports the node list if there is one. */
static void end_run(struct task *task)
{
    struct docker_state *engine = task->state;
    const bool is_manager = engine->is_manager && !engine->has_error;
    const bool lacks_nodes = is_manager && engine->nodes_error[0] != '\0';

    if (engine->fingerprint != engine->last_fingerprint)
        engine->runs_since_info = 0; /* the state may have changed since /info */
    engine->last_fingerprint = engine->fingerprint;
    report_swarm(task, is_manager && !lacks_nodes);
    task_done(task, engine->outcome, "%s%s%s", engine->detail,
              lacks_nodes ? NODES_UNKNOWN_TEXT : "", lacks_nodes ? engine->nodes_error : "");
}

/* Requests /nodes on a manager if this run still needs it, and otherwise ends the run. A manager
 * without quorum is skipped, as it would not reply. */
static void request_nodes_if_due(struct task *task)
{
    const struct docker_state *engine = task->state;

    if (engine->fingerprint != 0 || engine->has_error || !engine->is_manager) {
        end_run(task);
        return;
    }
    /* A timeout here does not change the outcome, but makes the next run request /info. */
    task_set_timeout_result(task, engine->outcome,
                            "%s" NODES_UNKNOWN_TEXT "/nodes timed out after %" PRIu64 " ms",
                            engine->detail, task_timeout_ms(task));
    send_request(task, "/nodes", on_nodes);
}

/* Handles a swarm state other than "active". `why` is Docker's explanation, or empty. */
static void fail_inactive_swarm(struct task *task, const char *state, const char *why)
{
    struct docker_state *engine = task->state;
    char sentence[64];

    if (strcmp(state, "inactive") == 0) {
        engine->knows_membership = true;
        engine->node_key = 0;
        if (task->check->is_swarm_optional && !engine->has_joined) {
            engine->outcome = IPC_OUTCOME_OK;
            (void)snprintf(engine->detail, sizeof(engine->detail), "Docker runs, without a swarm");
            end_run(task);
            return;
        }
    }
    for (size_t i = 0; i < ARRAY_SIZE(states); i++) {
        const char *more = why[0] != '\0' ? why : states[i].remedy;

        if (strcmp(state, states[i].state) != 0)
            continue;
        if (states[i].is_transient || !engine->requested_info) {
            fail_run(task, states[i].sentence, more);
            return;
        }
        engine->is_manager = false;
        engine->outcome = IPC_OUTCOME_FAILED;
        (void)snprintf(engine->detail, sizeof(engine->detail), "%s%s%s", states[i].sentence,
                       more[0] != '\0' ? ": " : "", more);
        end_run(task);
        return;
    }
    (void)snprintf(sentence, sizeof(sentence), "unknown swarm state \"%.32s\"", state);
    fail_run(task, sentence, why);
}

/* Warns if this node advertises a VIP to the swarm, rather than an address of its own. */
static void warn_if_advertising_vip(struct task *task, const char *address)
{
    struct docker_state *engine = task->state;
    const struct conf *conf = task->conf;

    if (strcmp(engine->address, address) == 0)
        return;
    (void)snprintf(engine->address, sizeof(engine->address), "%s", address);
    for (unsigned i = 0; i < conf->address_count; i++)
        if (strcmp(CONF_ADDRESS_STRING(&conf->addresses[i]), address) == 0)
            log_warning("check %s: this node advertises the VIP %s to the swarm, and will drop out "
                        "of the swarm when the VIP moves; leave the swarm and rejoin with "
                        "--advertise-addr set to the node's own address",
                        task->check->name, address);
}

static void parse_nodes(struct docker_state *engine, const struct fetch_reply *reply)
{
    const char *error = reply->error;

    engine->swarm = (struct ipc_swarm){.is_current = 0};
    engine->nodes_error[0] = '\0';
    if (error == nullptr && reply->is_truncated)
        error = "reply to /nodes exceeds 1 MiB";
    if (error == nullptr && reply->status == 200)
        error = nodes_parse(reply->body, reply->length, &engine->stack, &engine->swarm);
    if (error != nullptr)
        (void)snprintf(engine->nodes_error, sizeof(engine->nodes_error), "%s", error);
    else if (reply->status != 200)
        (void)snprintf(engine->nodes_error, sizeof(engine->nodes_error),
                       "/nodes: HTTP status %ld%s", reply->status,
                       docker_explain_status(reply->status));
}

static void on_nodes(void *arg, const struct fetch_reply *reply)
{
    struct task *task = arg;
    struct docker_state *engine = task->state;

    parse_nodes(engine, reply);
    if (engine->swarm.is_current != 0 && task->reports_swarm && task->conf->is_open)
        stack_refresh(&engine->stack, engine->swarm.index, engine->requested_info);
    /* nodes_key() clears the low two bits, so its result is never 1 or 2. */
    engine->fingerprint = reply->error != nullptr ? 2
                          : reply->status == 200  ? 1
                                                  : nodes_key(reply->body);
    if (engine->requested_info || engine->fingerprint == engine->last_fingerprint)
        end_run(task);
    else
        request_info(task, false);
}

/* Records the addresses of the swarm's managers, where an open cluster (one that any host with the
 * key may join) looks for peers. Docker reports them on workers too. */
static void store_managers(struct docker_state *engine, const json_t *document)
{
    const json_t *list = json_object_get(json_object_get(document, "Swarm"), "RemoteManagers");
    const json_t *manager;
    size_t i;

    engine->manager_count = 0;
    json_array_foreach (list, i, manager) {
        const char *text = json_string_value(json_object_get(manager, "Addr"));
        char host[CONF_HOST_MAX + 1];
        uint16_t port;

        if (engine->manager_count == IPC_MANAGERS_MAX)
            break;
        if (text != nullptr && conf_split_host_port(text, host, &port) &&
            conf_address_parse(host, &engine->managers[engine->manager_count]))
            engine->manager_count++;
    }
}

static void handle_info(struct task *task, json_t *info)
{
    struct docker_state *engine = task->state;
    const char *state = "";
    const char *error = "";
    const char *address = "";
    const char *node_id = "";
    int is_manager = 0;

    if (json_unpack(info, "{s:{s:s, s?s, s?s, s?s, s?b}}", "Swarm", "LocalNodeState", &state,
                    "Error", &error, "NodeAddr", &address, "NodeID", &node_id, "ControlAvailable",
                    &is_manager) != 0) {
        fail_run(task, "malformed reply to /info", "");
        return;
    }
    engine->has_error = false;
    if (strcmp(state, "active") != 0) {
        fail_inactive_swarm(task, state, error);
        return;
    }
    warn_if_advertising_vip(task, address);
    store_managers(engine, info);
    engine->has_joined = true;
    engine->is_manager = is_manager != 0;
    engine->knows_membership = node_id[0] != '\0';
    engine->node_key = engine->knows_membership ? nodes_key(node_id) : 0;
    (void)snprintf(engine->stack.node, sizeof(engine->stack.node), "%s", node_id);
    engine->has_error = error[0] != '\0';
    engine->outcome = IPC_OUTCOME_OK;
    const char *role = engine->is_manager ? "manager" : "worker";

    (void)snprintf(engine->detail, sizeof(engine->detail), "swarm active, %s",
                   engine->has_error ? error : role);
    request_nodes_if_due(task);
}

/* Ends a run whose /info request has failed, with the same outcome as if it had timed out. */
static void end_without_info(struct task *task, const char *why)
{
    struct docker_state *engine = task->state;

    if (task->timeout_outcome == IPC_OUTCOME_FAILED) {
        fail_run(task, why, "");
        return;
    }
    engine->runs_since_info = 0;
    report_swarm(task, false);
    task_done(task, task->timeout_outcome, "%s; %s",
              engine->is_manager ? "swarm manager is up" : "swarm active", why);
}

static void on_info(void *arg, const struct fetch_reply *reply)
{
    struct task *task = arg;
    char text[IPC_DETAIL_MAX];

    if (reply->error != nullptr || reply->status != 200) {
        (void)snprintf(text, sizeof(text), "/info: HTTP status %ld%s%s", reply->status,
                       reply->error != nullptr ? ", " : "",
                       reply->error != nullptr ? reply->error
                                               : docker_explain_status(reply->status));
        end_without_info(task, text);
    } else if (reply->is_truncated) {
        end_without_info(task, "reply to /info exceeds 1 MiB");
    } else {
        json_t *info = docker_parse(reply->body, reply->length);

        handle_info(task, info);
        json_decref(info);
    }
}

/* Requests /info. A failed request does not fail the check if /_ping has reported an active swarm
 * (`is_active`), or if this node is a manager, which may just be waiting for the other managers. */
static void request_info(struct task *task, bool is_active)
{
    struct docker_state *engine = task->state;
    enum ipc_outcome outcome = IPC_OUTCOME_FAILED;
    const char *known = "Docker replies to /_ping, but";

    engine->runs_since_info = 1;
    engine->requested_info = true;
    if (is_active) {
        outcome = IPC_OUTCOME_OK;
        known = "swarm active;";
    } else if (engine->is_manager) {
        outcome = IPC_OUTCOME_UNKNOWN;
        known = "swarm manager is up, but";
    }
    task_set_timeout_result(task, outcome, "%s /info timed out after %" PRIu64 " ms", known,
                            task_timeout_ms(task));
    send_request(task, "/info", on_info);
}

/* `is_active` is true if /_ping has reported an active swarm. */
static void request_info_if_due(struct task *task, bool is_active)
{
    const struct docker_state *engine = task->state;
    const bool is_faulty = engine->has_error || engine->outcome == IPC_OUTCOME_FAILED;

    if (engine->runs_since_info == 0 ||
        engine->runs_since_info > (is_faulty ? INFO_EVERY_ON_ERROR : INFO_EVERY_RUNS))
        request_info(task, is_active);
    else
        request_nodes_if_due(task);
}

/* Handles the Swarm header of /_ping, such as "active/manager". Only /info explains an error. */
static void handle_swarm_header(struct task *task, const char *header)
{
    struct docker_state *engine = task->state;
    char state[sizeof(engine->state)];

    (void)snprintf(state, sizeof(state), "%s", header);
    if (strcmp(state, engine->state) != 0) {
        memcpy(engine->state, state, sizeof(state));
        engine->runs_since_info = 0;
    }
    state[strcspn(state, "/")] = '\0';
    const bool is_active = strcmp(state, "active") == 0;
    if (is_active || strcmp(state, "error") == 0)
        request_info_if_due(task, is_active);
    else
        fail_inactive_swarm(task, state, "");
}

static void on_ping(void *arg, const struct fetch_reply *reply)
{
    struct task *task = arg;
    struct docker_state *engine = task->state;
    const char *swarm = fetch_header(reply->fetch, "Swarm");
    const struct docker_text failure = docker_read_ping(&engine->api, reply);

    if (failure.text[0] != '\0') {
        fail_run(task, failure.text, "");
    } else if (swarm != nullptr) {
        handle_swarm_header(task, swarm);
    } else {
        engine->state[0] = '\0';
        request_info_if_due(task, false);
    }
}

static void configure(struct task *task)
{
    struct docker_state *engine = task->state;

    engine->api.fetcher = task->all->fetcher;
    engine->api.endpoint = task_target(task);
    engine->stack.docker = &engine->api;
    /* A reload may have added VIPs, so the advertised address has to be checked again. */
    engine->runs_since_info = 0;
    engine->address[0] = '\0';
}

static void start(struct task *task)
{
    struct docker_state *engine = task->state;

    engine->fingerprint = 0;
    engine->requested_info = false;
    engine->runs_since_info += engine->runs_since_info > 0 ? 1 : 0;
    task_set_timeout_result(task, IPC_OUTCOME_FAILED, DOCKER_HANGS_TEXT, task_timeout_ms(task));
    send_request(task, "/_ping", on_ping);
}

static void stop(struct task *task)
{
    struct docker_state *engine = task->state;

    engine->runs_since_info = 0;
    report_swarm(task, false);
    fetch_stop(task->run);
}

static void end(struct task *task)
{
    const struct docker_state *engine = task->state;

    fetch_stop(engine->stack.request);
}

const struct task_kind check_docker = {.state_size = sizeof(struct docker_state),
                                       .configure = configure,
                                       .start = start,
                                       .stop = stop,
                                       .end = end};
