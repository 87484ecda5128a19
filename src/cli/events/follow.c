// SPDX-License-Identifier: MIT
/*
 * `vipgossip follow PROGRAM`: runs a program whenever this node acquires or releases a VIP. Unlike
 * the hook, the program has the rights of the calling user. The command follows the state, not the
 * events, so the program learns the current state at startup and after any interruption.
 */
#include "common/clock.h"
#include "ipc/control.h"
#include "launch/launch.h"
#include "shared/client.h"
#include "shared/json_field.h"
#include "shared/subcommands.h"
#include "status/snapshot.h"
#include "text/buffer.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <unistd.h>

#define TIMEOUT_S 60    /* limit for one run of the program */
#define RETRY_S   1     /* delay before reconnecting or polling */
#define DEFER_MS  10000 /* how long to wait for a new holder after keepalived releases a VIP */

/* The state of a VIP that the program was last run with. */
struct notified {
    char vip[64];
    char state[16];
    int64_t deferred_until_ms; /* no run before this time, unless a holder appears */
};

struct follower {
    const struct invocation *invocation;
    struct notified notified[VIPS_MAX];
    struct snapshot *facts; /* the latest status, or nullptr */
    bool has_deferred;      /* a run is deferred; poll, as no event may arrive */
    sigset_t signals;       /* blocked, so that pending runs finish before exiting */
    int signal_fd;
};

/* Sets VIPGOSSIP_ADDRESSES as for the hook: space-separated, without prefix lengths. The addresses
 * are read from the JSON, because a VIP may have more than a snapshot_list holds. */
static void set_addresses(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    const json_t *vips = json_object_get(facts->json, "vips");
    const json_t *list =
        json_object_get(json_array_get(vips, (size_t)(vip - facts->vips)), "addresses");
    char text[CONF_ADDRESSES_MAX * CONF_ADDRESS_TEXT] = "";
    const json_t *each;
    size_t i;

    json_array_foreach (list, i, each) {
        const char *address = json_string_value(each);

        if (address != nullptr)
            (void)buffer_append(text, sizeof(text), "%s%.*s", i > 0 ? " " : "",
                                (int)strcspn(address, "/"), address);
    }
    (void)setenv("VIPGOSSIP_ADDRESSES", text, 1);
}

/* Sets the environment and executes the program, in the child process. `is_lost` means that the
 * daemon no longer replies, so the status is the last one received. */
[[noreturn]] static void exec_program(const struct follower *follower,
                                      const struct notified *notified,
                                      const struct snapshot_vip *vip, bool is_lost)
{
    const struct snapshot *facts = follower->facts;
    const struct invocation *invocation = follower->invocation;
    char *arguments[OPERANDS_MAX + 1] = {nullptr};

    for (size_t i = 0; i < invocation->operand_count && i < OPERANDS_MAX; i++)
        arguments[i] = strdup(invocation->operands[i]);
    (void)setenv("VIPGOSSIP_EVENT", notified->state, 1);
    (void)setenv("VIPGOSSIP_VIP", notified->vip, 1);
    (void)setenv("VIPGOSSIP_STATE",
                 is_lost ? notified->state : snapshot_text_or(snapshot_vip_states[vip->state], ""),
                 1);
    (void)setenv("VIPGOSSIP_HOLDER", is_lost ? "" : snapshot_text_or(vip->holder, ""), 1);
    (void)setenv("VIPGOSSIP_REASON",
                 is_lost ? "no daemon answers" : snapshot_text_or(vip->reason, ""), 1);
    (void)setenv("VIPGOSSIP_NODE", snapshot_text_or(facts->node, ""), 1);
    (void)setenv("VIPGOSSIP_CLUSTER", snapshot_text_or(facts->cluster, ""), 1);
    (void)setenv("VIPGOSSIP_SERVICE", snapshot_text_or(vip->pool_service, ""), 1);
    set_addresses(facts, vip);
    (void)sigprocmask(SIG_UNBLOCK, &follower->signals, nullptr);
    (void)setpgid(0, 0);
    (void)execv(invocation->operand, arguments);
    cli_error(invocation->streams.err, "cannot run %s: %s", arguments[0], strerror(errno));
    _exit(127);
}

/* Waits for the program, with a timeout so that it cannot block later runs. */
static void wait_for_program(const struct follower *follower, const struct notified *notified,
                             struct launch_process *program)
{
    FILE *err = follower->invocation->streams.err;
    struct launch_end end = {};

    if (!launch_reap(program, TIMEOUT_S * 1000, &end)) {
        cli_error(err, "%s %s: killed after a timeout of %d s", notified->state, notified->vip,
                  TIMEOUT_S);
        (void)kill(-program->pid, SIGKILL);
        (void)launch_reap(program, -1, &end);
    }
    if (end.code != 0)
        cli_error(err, "%s %s: the program %s %d", notified->state, notified->vip,
                  end.code < 0 ? "was killed by signal" : "exited with code",
                  end.code < 0 ? end.signal : end.code);
}

static void run_program(const struct follower *follower, const struct notified *notified,
                        const struct snapshot_vip *vip, bool is_lost)
{
    struct launch_process program;

    (void)fflush(nullptr);
    const int result = launch_fork(&program);
    if (result == 0)
        exec_program(follower, notified, vip, is_lost);
    if (result > 0)
        wait_for_program(follower, notified, &program);
}

/* Returns the VIP's entry, creating it if needed; nullptr if the table is full. */
static struct notified *entry_of(struct follower *follower, const char *vip)
{
    for (unsigned i = 0; i < VIPS_MAX; i++) {
        struct notified *notified = &follower->notified[i];

        if (notified->vip[0] == '\0')
            (void)snprintf(notified->vip, sizeof(notified->vip), "%s", vip);
        if (strcmp(notified->vip, vip) == 0)
            return notified;
    }
    return nullptr;
}

/* Returns "holding", "standby" or "fault"; nullptr during a transition. */
static const char *event_of(const struct snapshot_vip *vip)
{
    if (vip->state == VIP_IS_CLAIMING || vip->state == VIP_IS_RELEASING)
        return nullptr;
    return snapshot_vip_states[vip->state];
}

/*
 * Returns whether to postpone running the program. While keepalived or similar software has the
 * address on this host, the host is serving clients, and a run with "fault" or "standby" would stop
 * the service. The run also waits until a node has taken over, and while the daemon is starting and
 * may not have noticed keepalived yet.
 */
static bool is_deferred(const struct follower *follower, struct notified *notified,
                        const struct snapshot_vip *vip)
{
    const int64_t now_ms = clock_now_ms();

    if (snapshot_has(&vip->taken_on, follower->facts->node) && vip->state != VIP_IS_HOLDING) {
        notified->deferred_until_ms = now_ms + DEFER_MS;
        notified->state[0] = '\0'; /* rerun later, as keepalived may stop the service */
    } else if (vip->holder != nullptr) {
        notified->deferred_until_ms = 0;
    }
    return now_ms < notified->deferred_until_ms ||
           (notified->state[0] == '\0' && follower->facts->starting);
}

static void update_vip(struct follower *follower, const struct snapshot_vip *vip)
{
    const char *wanted = follower->invocation->vip;
    const char *event = event_of(vip);
    struct notified *notified =
        wanted == nullptr || snapshot_vip_is(vip, wanted) ? entry_of(follower, vip->name) : nullptr;

    if (notified != nullptr && is_deferred(follower, notified, vip)) {
        follower->has_deferred = true;
        return;
    }
    if (notified == nullptr || event == nullptr || strcmp(notified->state, event) == 0)
        return;
    (void)snprintf(notified->state, sizeof(notified->state), "%s", event);
    run_program(follower, notified, vip, false);
}

/* Fetches the status and runs the program for each change. Returns false if no daemon replies. */
static bool refresh_vips(struct follower *follower, struct client_error *error)
{
    struct snapshot *facts = snapshot_fetch(follower->invocation->socket, error);

    if (facts == nullptr)
        return false;
    snapshot_free(follower->facts);
    follower->has_deferred = false;
    follower->facts = facts;
    EACH_CONFIGURED_VIP (vip, facts)
        update_vip(follower, vip);
    return true;
}

/* Runs the program with "standby" for each VIP that this node held, because the addresses expire
 * once the daemon is gone. */
static void notify_lost(struct follower *follower)
{
    if (follower->facts == nullptr)
        return;
    EACH_CONFIGURED_VIP (vip, follower->facts) {
        struct notified *notified = entry_of(follower, vip->name);

        if (notified == nullptr || strcmp(notified->state, "holding") != 0)
            continue;
        (void)snprintf(notified->state, sizeof(notified->state), "standby");
        run_program(follower, notified, vip, true);
    }
}

/* Returns whether SIGTERM has arrived. The signal is never read, so the result stays true. */
static bool is_stopped(const struct follower *follower, int wait_ms)
{
    return poll(&(struct pollfd){.fd = follower->signal_fd, .events = POLLIN}, 1, wait_ms) > 0;
}

/* Waits until the status may have changed. Returns false if the daemon is gone. */
static bool await_change(const struct follower *follower, struct client *client,
                         struct client_error *error)
{
    bool is_change = false;

    while (!is_change) {
        struct pollfd sources[] = {{.fd = client->fd, .events = POLLIN},
                                   {.fd = follower->signal_fd, .events = POLLIN}};
        json_t *event;

        if (client->begin == client->end) {
            (void)poll(sources, 2, follower->has_deferred ? RETRY_S * 1000 : -1);
            if (sources[0].revents == 0)
                return true;
        }
        if (client_next(client, &event, error) != 1)
            return false;
        is_change = json_field_is(event, "kind", "state") || json_field_is(event, "kind", "holder");
        json_decref(event);
    }
    return true;
}

/* Tracks the daemon's state. Returns true after SIGTERM, once the program has been run for the
 * latest state; false if the daemon is gone. */
static bool follow_daemon(struct follower *follower, struct client_error *error)
{
    struct client client;
    bool is_last, answers;

    if (client_open(follower->invocation->socket, CONTROL_EVENTS_FOLLOW, true, &client, error) < 0)
        return false;
    do {
        is_last = is_stopped(follower, 0);
        answers = refresh_vips(follower, error);
    } while (answers && !is_last && await_change(follower, &client, error));
    client_close(&client);
    return answers && is_last;
}

/* Follows the daemon until SIGTERM. The signal is blocked, because at shutdown it arrives right
 * after the daemon exits, before the program has been run with "standby". */
static void follow(struct follower *follower)
{
    const struct invocation *invocation = follower->invocation;
    struct client_error error = {.text = ""};
    bool has_warned = false;

    (void)sigemptyset(&follower->signals);
    (void)sigaddset(&follower->signals, SIGTERM);
    follower->signal_fd = signalfd(-1, &follower->signals, SFD_CLOEXEC);
    if (follower->signal_fd >= 0)
        (void)sigprocmask(SIG_BLOCK, &follower->signals, nullptr);
    while (!follow_daemon(follower, &error)) {
        notify_lost(follower);
        /* A daemon that is not running will return, but a missing permission needs a person. */
        if (!has_warned && access(invocation->socket, W_OK) < 0 && errno == EACCES) {
            cli_error(invocation->streams.err, "%s", error.text);
            has_warned = true;
        }
        if (is_stopped(follower, RETRY_S * 1000))
            break;
    }
    if (follower->signal_fd >= 0)
        (void)close(follower->signal_fd);
}

int follow_command(const struct invocation *invocation)
{
    struct follower follower = {.invocation = invocation};

    if (invocation->operand == nullptr || access(invocation->operand, X_OK) < 0)
        return CLI_FAIL(CLI_USAGE, invocation->streams.err,
                        "follow needs an executable program: vipgossip follow /PATH [ARGUMENT...]");
    follow(&follower);
    snapshot_free(follower.facts);
    return CLI_DONE;
}
