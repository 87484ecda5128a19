// SPDX-License-Identifier: MIT
/*
 * `vipgossip follow PROGRAM`: runs a program whenever a VIP comes to this node or leaves it, with
 * the rights of whoever started it, as the hook has none. It goes by the state and not by the news:
 * at its start and after any interruption the program is told what is now.
 */
#include "events/command.h"
#include "ipc/control.h"
#include "launch/launch.h"
#include "shared/client.h"
#include "shared/facts.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <time.h>
#include <unistd.h>

#define VIPS_MAX   32
#define PATIENCE_S 60 /* for one run */
#define AGAIN_S    1  /* until the daemon is asked again */
#define SPARE_S    10 /* for a claim, when another program has given the address up */

/* What the program was told last of a VIP. */
struct told {
    char vip[64];
    char state[16];
    time_t spared_s; /* until then it is told nothing but "holding" */
};

struct follower {
    const struct invocation *invocation;
    struct told told[VIPS_MAX];
    json_t *facts;    /* as the daemon gave them last; NULL: not yet */
    bool holds_back;  /* something is not told yet, and no event may come to say that it is time */
    sigset_t signals; /* that end this command; blocked, so that it can finish what it owes */
    int signal_fd;
};

static void set(const char *name, const char *value)
{
    char variable[40];

    (void)snprintf(variable, sizeof(variable), "VIPGOSSIP_%s", name);
    (void)setenv(variable, value, 1);
}

/* Without prefixes, separated by blanks, as for the hook. */
static void set_addresses(const json_t *vip)
{
    const json_t *list = json_object_get(vip, "addresses");
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    const json_t *item;
    size_t i;

    if (out == NULL)
        return;
    json_array_foreach(list, i, item)
    {
        const char *address = json_string_value(item);

        if (address != NULL)
            (void)fprintf(out, "%s%.*s", i > 0 ? " " : "", (int)strcspn(address, "/"), address);
    }
    if (fclose(out) == 0)
        set("ADDRESSES", text);
    free(text);
}

/* In the child. `is_lost`: no daemon answers, and the rest is what the last one said. */
static _Noreturn void become(const struct follower *follower, const struct told *told,
                             const json_t *vip, bool is_lost)
{
    const json_t *facts = follower->facts;
    const struct invocation *invocation = follower->invocation;
    char *arguments[OPERANDS_MAX + 1] = {NULL};

    for (size_t i = 0; i < invocation->operand_count && i < OPERANDS_MAX; i++)
        arguments[i] = strdup(invocation->operands[i]);
    set("EVENT", told->state);
    set("VIP", told->vip);
    set("STATE", is_lost ? told->state : facts_text_or(vip, "state", ""));
    set("HOLDER", is_lost ? "" : facts_text_or(vip, "holder", ""));
    set("REASON", is_lost ? "no daemon answers" : facts_text_or(vip, "reason", ""));
    set("NODE", facts_text_or(facts, "node", ""));
    set("CLUSTER", facts_text_or(facts, "cluster", ""));
    set_addresses(vip);
    (void)sigprocmask(SIG_UNBLOCK, &follower->signals, NULL);
    (void)setpgid(0, 0);
    (void)execv(invocation->operand, arguments);
    (void)fprintf(invocation->streams.err, "vipgossip: cannot run %s: %s\n", arguments[0],
                  strerror(errno));
    _exit(127);
}

/* Waits for its end; a program that hangs must not keep the next one from running. */
static void await(const struct follower *follower, const struct told *told,
                  struct launch_process *program)
{
    FILE *err = follower->invocation->streams.err;
    struct launch_end end = {0};

    if (!launch_collect(program, PATIENCE_S * 1000, &end)) {
        (void)fprintf(err, "vipgossip: %s %s: killed after a timeout of %d s\n", told->state,
                      told->vip, PATIENCE_S);
        (void)kill(-program->pid, SIGKILL);
        (void)launch_collect(program, -1, &end);
    }
    if (end.code != 0)
        (void)fprintf(err, "vipgossip: %s %s: the program %s %d\n", told->state, told->vip,
                      end.code < 0 ? "was killed by signal" : "exited with code",
                      end.code < 0 ? end.signal : end.code);
}

static void tell(const struct follower *follower, const struct told *told, const json_t *vip,
                 bool is_lost)
{
    struct launch_process program;
    int result;

    (void)fflush(NULL);
    result = launch_fork(&program);
    if (result == 0)
        become(follower, told, vip, is_lost);
    if (result > 0)
        await(follower, told, &program);
}

/* Its entry, a new one, or NULL: there are too many. */
static struct told *entry_of(struct follower *follower, const char *vip)
{
    for (unsigned i = 0; i < VIPS_MAX; i++) {
        struct told *told = &follower->told[i];

        if (told->vip[0] == '\0')
            (void)snprintf(told->vip, sizeof(told->vip), "%s", vip);
        if (strcmp(told->vip, vip) == 0)
            return told;
    }
    return NULL;
}

/* "holding", "standby", "fault"; NULL: it is on its way from one to the other. */
static const char *event_of(const json_t *vip)
{
    static const char *const states[] = {"holding", "standby", "fault"};

    for (unsigned i = 0; i < sizeof(states) / sizeof(states[0]); i++)
        if (facts_is(vip, "state", states[i]))
            return states[i];
    return NULL;
}

static bool is_taken_here(const struct follower *follower, const json_t *vip)
{
    const json_t *node;
    size_t i;

    json_array_foreach(json_object_get(vip, "taken_on"), i, node)
    {
        if (json_equal(node, json_object_get(follower->facts, "node")))
            return true;
    }
    return false;
}

/*
 * While another program has the address on this host, keepalived say, the host serves, and "fault"
 * or "standby" would end that. The same goes for the moment until a node has taken over, and for a
 * daemon that starts and may not know of that program yet.
 */
static bool spare(const struct follower *follower, struct told *told, const json_t *vip)
{
    struct timespec now;

    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    if (is_taken_here(follower, vip) && !facts_is(vip, "state", "holding")) {
        told->spared_s = now.tv_sec + SPARE_S;
        told->state[0] = '\0'; /* that program may undo what was done */
    } else if (facts_text(vip, "holder") != NULL) {
        told->spared_s = 0;
    }
    return now.tv_sec < told->spared_s ||
           (told->state[0] == '\0' && facts_is_true(follower->facts, "starting"));
}

static void look_at(struct follower *follower, const json_t *vip)
{
    const char *wanted = follower->invocation->vip;
    const char *name = facts_text_or(vip, "name", "?");
    const char *event = event_of(vip);
    struct told *told =
        wanted == NULL || strcmp(wanted, name) == 0 ? entry_of(follower, name) : NULL;

    if (told != NULL && spare(follower, told, vip)) {
        follower->holds_back = true;
        return;
    }
    if (told == NULL || event == NULL || strcmp(told->state, event) == 0)
        return;
    (void)snprintf(told->state, sizeof(told->state), "%s", event);
    tell(follower, told, vip, false);
}

/* Until nothing changes while the programs run. False: no daemon answers. */
static bool look(struct follower *follower, struct client_error *error)
{
    struct client client;
    json_t *facts = NULL;
    const json_t *vip;
    size_t i;

    if (client_open(follower->invocation->socket, CONTROL_STATUS, false, &client, error) < 0)
        return false;
    if (client_next(&client, &facts, error) != 1)
        facts = NULL;
    client_close(&client);
    if (facts == NULL)
        return false;
    json_decref(follower->facts);
    follower->holds_back = false;
    follower->facts = facts;
    json_array_foreach(json_object_get(facts, "vips"), i, vip)
    {
        look_at(follower, vip);
    }
    return true;
}

/* Without the daemon the address goes within its lifetime in the kernel. */
static void lose(struct follower *follower)
{
    const json_t *vip;
    size_t i;

    json_array_foreach(json_object_get(follower->facts, "vips"), i, vip)
    {
        struct told *told = entry_of(follower, facts_text_or(vip, "name", "?"));

        if (told == NULL || strcmp(told->state, "holding") != 0)
            continue;
        (void)snprintf(told->state, sizeof(told->state), "standby");
        tell(follower, told, vip, true);
    }
}

/* The signal is never read, so the answer stays the same once it has come. */
static bool is_stopped(const struct follower *follower, int wait_ms)
{
    return poll(&(struct pollfd){.fd = follower->signal_fd, .events = POLLIN}, 1, wait_ms) > 0;
}

/* Waits for a reason to look. False: the daemon has gone. */
static bool await_reason(const struct follower *follower, struct client *client,
                         struct client_error *error)
{
    bool is_reason = false;

    while (!is_reason) {
        struct pollfd sources[] = {{.fd = client->fd, .events = POLLIN},
                                   {.fd = follower->signal_fd, .events = POLLIN}};
        json_t *event;

        if (client->begin == client->end) {
            (void)poll(sources, 2, follower->holds_back ? AGAIN_S * 1000 : -1);
            if (sources[0].revents == 0)
                return true;
        }
        if (client_next(client, &event, error) != 1)
            return false;
        is_reason = facts_is(event, "kind", "state") || facts_is(event, "kind", "holder");
        json_decref(event);
    }
    return true;
}

/* True: this command is to end, and the program knows what is so. False: the daemon has gone. */
static bool listen_to(struct follower *follower, struct client_error *error)
{
    struct client client;
    bool is_last, answers;

    if (client_open(follower->invocation->socket, CONTROL_EVENTS_FOLLOW, true, &client, error) < 0)
        return false;
    do {
        is_last = is_stopped(follower, 0);
        answers = look(follower, error);
    } while (answers && !is_last && await_reason(follower, &client, error));
    client_close(&client);
    return answers && is_last;
}

/* At a shutdown SIGTERM comes right after the end of the daemon, when "standby" is still owed. */
static void follow(struct follower *follower)
{
    struct client_error error = {.text = ""};

    (void)sigemptyset(&follower->signals);
    (void)sigaddset(&follower->signals, SIGTERM);
    follower->signal_fd = signalfd(-1, &follower->signals, SFD_CLOEXEC);
    if (follower->signal_fd >= 0)
        (void)sigprocmask(SIG_BLOCK, &follower->signals, NULL);
    while (!listen_to(follower, &error)) {
        lose(follower);
        if (is_stopped(follower, AGAIN_S * 1000))
            break;
    }
    if (follower->signal_fd >= 0)
        (void)close(follower->signal_fd);
}

int follow_command(const struct invocation *invocation)
{
    struct follower *follower = calloc(1, sizeof(*follower));

    if (follower == NULL)
        return CLI_REFUSED;
    follower->invocation = invocation;
    if (invocation->operand == NULL || access(invocation->operand, X_OK) < 0) {
        (void)fprintf(invocation->streams.err, "vipgossip: follow needs an executable program: "
                                               "vipgossip follow /PATH [ARGUMENT...]\n");
        free(follower);
        return CLI_USAGE;
    }
    follow(follower);
    json_decref(follower->facts);
    free(follower);
    return CLI_DONE;
}
