// SPDX-License-Identifier: MIT
#include "programs/hook.h"

#include "base/delegate.h"
#include "base/spawn.h"

#include "common/name.h"
#include "common/number.h"
#include "common/span.h"
#include "launch/carried.h"
#include "log/log.h"
#include "script/executed.h"
#include "text/buffer.h"

#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LINGERING_POLL_MS 1000
#define VARIABLES_MAX     15
#define VARIABLE_TEXT     1152

constexpr size_t ADDRESS_TEXT = CONF_ADDRESSES_MAX * CONF_ADDRESS_TEXT + 32;

struct environment {
    char texts[VARIABLES_MAX][VARIABLE_TEXT];
    char addresses[ADDRESS_TEXT];
    const char *list[VARIABLES_MAX + 2];
};

/* Writes the VIP's addresses, separated by spaces and without prefix lengths. */
static void write_addresses(const struct ipc_hook_call *call, char *text, size_t size)
{
    (void)snprintf(text, size, "VIPGOSSIP_ADDRESSES=");
    for (unsigned i = 0; i < call->address_count; i++)
        buffer_append(text, size, "%s%s", i > 0 ? " " : "",
                      CONF_ADDRESS_STRING(&call->addresses[i]));
}

struct sentence {
    char text[VARIABLE_TEXT - 32];
};

/* Returns the call's event. A notify script gets the one that is closest to its state. */
static enum ipc_hook_event event_of(const struct ipc_hook_call *call)
{
    if (call->event != IPC_EVENT_NOTIFY)
        return call->event;
    if (call->notify.state == CONF_NOTIFY_MASTER)
        return IPC_EVENT_HOLDING;
    return call->notify.state == CONF_NOTIFY_FAULT ? IPC_EVENT_FAULT : IPC_EVENT_STANDBY;
}

/* Describes the event in one sentence, for example for a chat notification. */
static struct sentence describe_event(const struct hook *hook, const struct ipc_hook_call *call)
{
    char name[IPC_HOOK_NAME_MAX];
    const char *vip = ipc_hook_call_name(call->vip, call->service, name);
    const struct {
        const char *kind;
        const char *name;
        const char *predicate;
    } parts[] = {
        [IPC_EVENT_HOLDING] = {"VIP", vip, "is now held by this node"},
        [IPC_EVENT_STANDBY] = {"VIP", vip, "is not held by this node"},
        [IPC_EVENT_FAULT] = {"VIP", vip, "is in fault"},
        [IPC_EVENT_CONFLICT] = {"VIP", vip, "has an address conflict"},
        [IPC_EVENT_REASSERT] = {"VIP", vip, "is still held by this node"},
        [IPC_EVENT_NODE_LOST] = {"node", call->peer, "is lost"},
        [IPC_EVENT_NODE_BACK] = {"node", call->peer, "is back"},
        [IPC_EVENT_TEST] = {"this", "is", "a test message"},
        [IPC_EVENT_HEALTH] = {"check", call->check,
                              strcmp(call->state, "ok") == 0 ? "passes again" : "failed"},
    };
    const enum ipc_hook_event event = event_of(call);
    struct sentence ret;

    (void)snprintf(ret.text, sizeof(ret.text), "%s (cluster %s): %s %s %s: %s", hook->node,
                   hook->conf->cluster, parts[event].kind, parts[event].name,
                   parts[event].predicate, call->reason);
    return ret;
}

static void make_environment(const struct hook *hook, const struct ipc_hook_call *call,
                             struct environment *environment)
{
    const struct sentence sentence = describe_event(hook, call);
    const unsigned count = call->service[0] != '\0' ? VARIABLES_MAX : VARIABLES_MAX - 1;
    char timeout_ms[24];
    const struct {
        const char *name;
        const char *value;
    } variables[VARIABLES_MAX] = {
        {"PATH", SCRIPT_PATH},
        {"VIPGOSSIP_EVENT", ipc_hook_event_name(event_of(call))},
        {"VIPGOSSIP_VIP", call->vip},
        {"VIPGOSSIP_STATE", call->state},
        {"VIPGOSSIP_HOLDER", call->holder},
        {"VIPGOSSIP_REASON", call->reason},
        {"VIPGOSSIP_NODE", hook->node},
        {"VIPGOSSIP_CLUSTER", hook->conf->cluster},
        {"VIPGOSSIP_CHECK", call->check},
        {"VIPGOSSIP_PEER", call->peer},
        {"VIPGOSSIP_TEXT", sentence.text},
        {"HOOK_SOCKET", hook->conf->control_socket},
        {"HOOK_TIMEOUT_MS", timeout_ms},
        {"HOOK_ROUTINE", call->is_routine != 0 ? "1" : ""},
        {"VIPGOSSIP_SERVICE", call->service}, /* last, as it is left out if empty */
    };

    (void)snprintf(timeout_ms, sizeof(timeout_ms), "%" PRIu64, hook->timeout_ms);
    for (unsigned i = 0; i < count; i++) {
        (void)snprintf(environment->texts[i], VARIABLE_TEXT, "%s=%s", variables[i].name,
                       variables[i].value);
        environment->list[i] = environment->texts[i];
    }
    write_addresses(call, environment->addresses, sizeof(environment->addresses));
    environment->list[count] = environment->addresses;
    environment->list[count + 1] = nullptr;
}

static json_t *list_addresses(const struct ipc_hook_call *call)
{
    json_t *list = json_array();

    for (unsigned i = 0; i < call->address_count; i++)
        (void)json_array_append_new(list, json_string(CONF_NETWORK_STRING(&call->addresses[i])));
    return list;
}

/* Returns the event as one line of JSON, which the caller frees, or nullptr if out of memory. */
static char *make_input(const struct hook *hook, const struct ipc_hook_call *call)
{
    json_t *object =
        json_pack("{s:s, s:s?, s:o, s:s, s:s?, s:s, s:s, s:s, s:s?, s:s?, s:s, s:s*}", "event",
                  hook->event, "vip", buffer_or_null(call->vip), "addresses", list_addresses(call),
                  "state", call->state, "holder", buffer_or_null(call->holder), "reason",
                  call->reason, "node", hook->node, "cluster", hook->conf->cluster, "check",
                  buffer_or_null(call->check), "peer", buffer_or_null(call->peer), "text",
                  describe_event(hook, call).text, "service", buffer_or_null(call->service));
    char *text = object != nullptr ? json_dumps(object, JSON_COMPACT) : nullptr;
    char *line = nullptr;

    if (text != nullptr && asprintf(&line, "%s\n", text) < 0)
        line = nullptr;
    free(text);
    json_decref(object);
    return line;
}

/* Waits until enough killed calls have exited for the hook to be called again. */
static void poll_lingering(uv_timer_t *timer)
{
    struct hook *hook = timer->data;

    if (hook_state(hook) == HOOK_HANGS)
        (void)uv_timer_start(timer, poll_lingering, LINGERING_POLL_MS, 0);
    else
        hook->changed(hook->arg);
}

/* Parses and skips the prefix of a hook's output line that says where the hook found the
 * addresses. */
static enum ipc_hook_found parse_found_prefix(const char **line)
{
    static const char *const marks[] = {[IPC_HOOK_FOUND_UNKNOWN] = IPC_HOOK_UNKNOWN,
                                        [IPC_HOOK_FOUND_HERE] = IPC_HOOK_HERE,
                                        [IPC_HOOK_FOUND_ELSEWHERE] = IPC_HOOK_ELSEWHERE};

    for (unsigned i = IPC_HOOK_FOUND_UNKNOWN; i <= IPC_HOOK_FOUND_ELSEWHERE; i++) {
        if (strncmp(*line, marks[i], strlen(marks[i])) == 0) {
            *line += strlen(marks[i]);
            return (enum ipc_hook_found)i;
        }
    }
    return IPC_HOOK_FOUND_UNSPECIFIED;
}

/* Reports the result to the engine for a test, and if the hook may have moved addresses. */
static void report_result(const struct hook *hook, enum ipc_hook_end end, const char *line)
{
    struct ipc_hook_result result = {.type = IPC_CHECKER_HOOK_RESULT, .end = end};

    if (hook->vip[0] == '\0' && strcmp(hook->event, ipc_hook_event_name(IPC_EVENT_TEST)) != 0)
        return;
    if (end == IPC_HOOK_END_NOT_MOVED && strncmp(line, IPC_HOOK_WAIT, strlen(IPC_HOOK_WAIT)) == 0) {
        const char *rest = line + strlen(IPC_HOOK_WAIT);
        uint64_t wait_s;

        (void)number_next(&rest, 10, &wait_s);
        result.wait_s = wait_s < IPC_HOOK_WAIT_MAX_S ? (uint32_t)wait_s : IPC_HOOK_WAIT_MAX_S;
        line = rest + strspn(rest, " ");
    }
    result.found = parse_found_prefix(&line);
    ipc_text_set(result.vip, sizeof(result.vip), hook->vip);
    ipc_text_set(result.detail, sizeof(result.detail), line);
    (void)ipc_send(hook->engine, &result);
}

static enum ipc_notify_end classify_notify(const struct hook_notify *notify, enum ipc_hook_end end)
{
    if (end == IPC_HOOK_END_DONE)
        return IPC_NOTIFY_RAN;
    if (notify->has_started == nullptr || !*notify->has_started)
        return IPC_NOTIFY_NOT_STARTED;
    return notify->lacks_user ? IPC_NOTIFY_WITHOUT_USER : IPC_NOTIFY_RAN;
}

static void report_notify(struct hook *hook, enum ipc_hook_end end, const char *line)
{
    struct ipc_notify_result *result = &hook->notify.result;

    result->end = classify_notify(&hook->notify, end);
    ipc_text_set(result->detail, sizeof(result->detail), line);
    (void)ipc_send(hook->engine, result);
}

static enum ipc_hook_end classify_exit(const struct hook *hook, int code)
{
    if (code == 0)
        return IPC_HOOK_END_DONE;
    if (hook->vip[0] != '\0' && code == IPC_HOOK_MOVED)
        return IPC_HOOK_END_MOVED;
    return code == IPC_HOOK_NOT_MOVED ? IPC_HOOK_END_NOT_MOVED : IPC_HOOK_END_FAILED;
}

static void end_call(struct hook *hook, enum ipc_hook_end end, const char *line)
{
    hook->spawn = nullptr;
    hook->is_overdue = false;
    (void)uv_timer_stop(&hook->timer);
    if (hook->notify.result.type != 0)
        report_notify(hook, end, line);
    else
        report_result(hook, end, line);
    if (hook_state(hook) == HOOK_HANGS) {
        log_warning(
            "hook %s: further calls are delayed: %u killed runs have not exited; they may be "
            "stuck on an unresponsive file system",
            hook->program, hook->lingering);
        (void)uv_timer_start(&hook->timer, poll_lingering, LINGERING_POLL_MS, 0);
    }
    hook->changed(hook->arg);
}

static void kill_call(struct hook *hook)
{
    log_warning("hook %s, %s: timed out after %" PRIu64 " ms (hook_timeout) and was killed",
                hook->program, hook->event, hook->timeout_ms);
    spawn_kill(hook->spawn);
    end_call(hook, IPC_HOOK_END_FAILED, "timed out (hook_timeout)");
}

/* keepalived gives a script no time limit, and a container's variables cannot raise ours. So the
 * default limit ends a notify script there only when another call needs its turn. */
static bool may_run_overdue(const struct hook *hook)
{
    return hook->is_in_container && hook->notify.result.type != 0 &&
           !hook->conf->has_hook_timeout && hook->lingering < SPAWN_LINGERING_MAX;
}

static void on_timeout(uv_timer_t *timer)
{
    struct hook *hook = timer->data;

    hook->is_overdue = may_run_overdue(hook);
    if (hook->is_overdue)
        hook->changed(hook->arg);
    else
        kill_call(hook);
}

/* Returns true for a `reassert` call that had nothing to fix. Such calls occur twice a minute. */
static bool is_idle_reassert(const struct hook *hook, enum ipc_hook_end end, const char *line)
{
    return end == IPC_HOOK_END_MOVED && parse_found_prefix(&line) != IPC_HOOK_FOUND_ELSEWHERE &&
           strcmp(hook->event, ipc_hook_event_name(IPC_EVENT_REASSERT)) == 0;
}

static void on_ended(void *arg, enum spawn_end end, int number, const char *line)
{
    struct hook *hook = arg;
    const char *colon = line[0] != '\0' ? ": " : "";
    const enum ipc_hook_end how =
        end == SPAWN_EXITED ? classify_exit(hook, number) : IPC_HOOK_END_FAILED;

    if (end == SPAWN_SIGNALED)
        log_warning("hook %s, %s: killed by signal %d (%s)%s%s", hook->program, hook->event, number,
                    strsignal(number), colon, line);
    else if (how != IPC_HOOK_END_DONE && how != IPC_HOOK_END_MOVED)
        log_warning("hook %s, %s: exit code %d%s%s", hook->program, hook->event, number, colon,
                    line);
    else if (is_idle_reassert(hook, how, line))
        log_debug("hook %s, %s: done%s%s", hook->program, hook->event, colon, line);
    else
        log_info("hook %s, %s: done%s%s", hook->program, hook->event, colon, line);
    end_call(hook, how, line);
}

static void prepare_call(struct hook *hook, const char *event, const struct conf_words *command)
{
    if (hook->is_overdue)
        kill_call(hook);
    hook->event = event;
    hook->vip[0] = '\0';
    hook->notify.result.type = 0;
    hook->timeout_ms = hook->conf->hook_timeout_ns / NS_PER_MS;
    (void)snprintf(hook->program, sizeof(hook->program), "%s", conf_word(hook->conf, command, 0));
}

/* Completes the plan, then starts the program and its timeout. Returns 0 or -errno. */
[[nodiscard]] static int start_program(struct hook *hook, struct spawn_plan *plan)
{
    plan->spares_descendants = true;
    plan->lingering = &hook->lingering;
    plan->ended = on_ended;
    plan->arg = hook;
    const int error = spawn_start(hook->loop, plan, &hook->spawn);

    if (error == 0)
        (void)uv_timer_start(&hook->timer, on_timeout, hook->timeout_ms, 0);
    return error;
}

[[nodiscard]] static int start_hook(struct hook *hook, const struct ipc_hook_call *call)
{
    const char *arguments[CONF_ARGUMENTS_MAX + 1] = {nullptr};
    struct environment environment;
    char *input = make_input(hook, call);
    struct spawn_plan plan = {
        .arguments = arguments, .environment = environment.list, .input = input};

    (void)conf_arguments(hook->conf, &hook->conf->hook, arguments);
    make_environment(hook, call, &environment);
    const int error = input != nullptr ? start_program(hook, &plan) : -ENOMEM;

    free(input);
    return error;
}

static const struct conf_notify *find_notify(const struct conf *conf,
                                             const struct ipc_hook_call *call)
{
    for (unsigned i = 0; i < conf->vip_count; i++) {
        const struct conf_vip *vip = &conf->vips[i];

        if (strcmp(vip->name, call->vip) == 0 && call->notify.section < vip->notify_count)
            return &conf->notifies[vip->notify_first + call->notify.section];
    }
    return nullptr;
}

/* Fills in what is known of the result before the script runs. Returns 0 or -errno. */
[[nodiscard]] static int prepare_notify(struct hook *hook, const struct script_request *request,
                                        const struct ipc_hook_call *call)
{
    struct hook_notify *notify = &hook->notify;
    const struct executed_script script = executed_guess_script(request->arguments);

    notify->result =
        (struct ipc_notify_result){.type = IPC_CHECKER_NOTIFY_RESULT,
                                   .generation = hook->generation,
                                   .script_id = name_id(script.word) ^ name_id(request->user),
                                   .call = call->notify};
    ipc_text_set(notify->result.vip, sizeof(notify->result.vip), call->vip);
    ipc_text_set(notify->result.script, sizeof(notify->result.script), script.name);
    if (notify->has_started == nullptr)
        notify->has_started = spawn_flag_new();
    if (notify->has_started == nullptr)
        return -errno;
    *notify->has_started = false;
    return 0;
}

[[nodiscard]] static int start_notify(struct hook *hook, const struct conf_notify *notify,
                                      const struct ipc_hook_call *call)
{
    struct script_request request = {.user = conf_word(hook->conf, &notify->user, 0),
                                     .node = hook->node};
    struct environment environment;
    char priority[sizeof("255")];
    struct spawn_plan plan = {};
    const unsigned count = conf_arguments(hook->conf, &notify->exec, request.arguments);
    int error = prepare_notify(hook, &request, call);

    if (error != 0)
        return error;
    make_environment(hook, call, &environment);
    (void)snprintf(priority, sizeof(priority), "%d",
                   notify->when == CONF_NOTIFY_GROUP ? 0 : call->notify.priority);
    if (notify->when > CONF_NOTIFY_STOP) {
        request.arguments[count] = hook->event;
        request.arguments[count + 1] = priority;
    }
    plan.has_started = hook->notify.has_started;
    delegate_prepare(&request, &plan);
    hook->notify.lacks_user = notify->user.count > 0 && plan.request == nullptr;
    if (hook->notify.lacks_user)
        log_warning("notify %s runs without privileges, not as %s; %s", hook->program, request.user,
                    hook->is_in_container ? "`user` has no effect in a container"
                                          : "on a systemd host, run '" SCRIPT_ENABLE "'");
    const char **variables = carried_unwrap(environment.list);
    plan.environment = variables;
    error = variables != nullptr ? start_program(hook, &plan) : -ENOMEM;
    free(variables);
    return error;
}

/* Checks the notify section again, because a reload may have changed it since the event was
 * sent. */
static void call_notify(struct hook *hook, const struct ipc_hook_call *call)
{
    const struct conf_notify *notify = find_notify(hook->conf, call);
    const enum conf_notify_when state = call->notify.state;

    if (notify == nullptr || !conf_notify_is_for(notify, state))
        return;
    prepare_call(hook, conf_notify_state_name(state), &notify->exec);
    const int error = start_notify(hook, notify, call);
    if (error == 0)
        return;
    log_warning("notify %s, %s: cannot run the command: %s", hook->program, hook->event,
                strerror(-error));
    report_notify(hook, IPC_HOOK_END_FAILED, strerror(-error));
}

void hook_open(struct hook *hook)
{
    (void)uv_timer_init(hook->loop, &hook->timer);
    hook->timer.data = hook;
}

void hook_close(struct hook *hook)
{
    spawn_kill(hook->spawn);
    hook->spawn = nullptr;
    spawn_flag_free(hook->notify.has_started);
    uv_close((uv_handle_t *)&hook->timer, nullptr);
}

enum hook_state hook_state(const struct hook *hook)
{
    if (hook->spawn != nullptr && !hook->is_overdue)
        return HOOK_RUNS;
    return hook->lingering < SPAWN_LINGERING_MAX ? HOOK_IDLE : HOOK_HANGS;
}

void hook_call(struct hook *hook, const struct ipc_hook_call *call)
{
    const bool may_move = call->event == IPC_EVENT_HOLDING || call->event == IPC_EVENT_REASSERT;

    if (call->event == IPC_EVENT_NOTIFY) {
        call_notify(hook, call);
        return;
    }
    if (hook->conf->hook.count == 0)
        return; /* a reload has removed the hook since the event was sent */
    prepare_call(hook, ipc_hook_event_name(call->event), &hook->conf->hook);
    if (may_move)
        ipc_text_set(hook->vip, sizeof(hook->vip), call->vip);
    const int error = start_hook(hook, call);
    if (error == 0)
        return;
    log_warning("hook %s, %s: cannot run the command: %s", hook->program, hook->event,
                strerror(-error));
    report_result(hook, IPC_HOOK_END_FAILED, strerror(-error));
}
