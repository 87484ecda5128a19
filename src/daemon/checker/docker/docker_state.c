// SPDX-License-Identifier: MIT
#include "docker/docker_state.h"

#include "docker/docker.h"

#include "common/array.h"
#include "common/name.h"
#include "common/number.h"

#include <signal.h>
#include <string.h>
#include <strings.h>

#define DOCKER_SIGRTMIN 34

/* Returns CONTAINER_RUNNING if there is no health status. Podman reports "reset" after a pause. */
static enum container_state parse_health(const char *status)
{
    if (strcmp(status, "healthy") == 0)
        return CONTAINER_HEALTHY;
    if (strcmp(status, "unhealthy") == 0)
        return CONTAINER_UNHEALTHY;
    if (strcmp(status, "starting") == 0 || strcmp(status, "reset") == 0)
        return CONTAINER_STARTING;
    return CONTAINER_RUNNING;
}

/* Older engines report health only in the human-readable status: "Up 2 hours (healthy)". */
enum container_state state_from_list(const json_t *item)
{
    const char *status = docker_string(item, "Status");

    if (docker_string_is(item, "State", "paused"))
        return CONTAINER_PAUSED;
    if (!docker_string_is(item, "State", "running"))
        return CONTAINER_STOPPING;
    if (strstr(status, "(unhealthy)") != nullptr)
        return CONTAINER_UNHEALTHY;
    if (strstr(status, "(health: starting)") != nullptr)
        return CONTAINER_STARTING;
    if (strstr(status, "(healthy)") != nullptr)
        return CONTAINER_HEALTHY;
    return parse_health(docker_string(json_object_get(item, "Health"), "Status"));
}

unsigned state_ruled_out_by(const char *action)
{
    enum {
        HEALTHY = 1U << CONTAINER_HEALTHY,
        STARTING = 1U << CONTAINER_STARTING,
        UNHEALTHY = 1U << CONTAINER_UNHEALTHY,
        PAUSED = 1U << CONTAINER_PAUSED,
        DOWN = 1U << CONTAINER_STOPPING,
        UP = HEALTHY | 1U << CONTAINER_RUNNING | STARTING | UNHEALTHY,
    };
    static const struct {
        const char *action;
        unsigned states;
    } events[] = {
        {"start", DOWN | STATE_UNLISTED},
        {"pause", UP},
        {"unpause", PAUSED},
        {"health_status: healthy", STARTING | UNHEALTHY | PAUSED | DOWN | STATE_UNLISTED},
        {"health_status: unhealthy", STARTING | HEALTHY},
        {"die", UP | PAUSED},
        {"died", UP | PAUSED},
        {"stop", UP | PAUSED | DOWN},
        {"destroy", UP | PAUSED | DOWN},
    };

    for (size_t i = 0; i < ARRAY_SIZE(events); i++)
        if (strcmp(action, events[i].action) == 0)
            return events[i].states;
    return 0;
}

/* Podman 4 reports a container with a disabled health check as "starting" forever. */
static enum container_state health_from_details(const json_t *details)
{
    const json_t *check = json_object_get(json_object_get(details, "Config"), "Healthcheck");
    const char *kind = json_string_value(json_array_get(json_object_get(check, "Test"), 0));
    const json_t *health = json_object_get(json_object_get(details, "State"), "Health");

    if (kind != nullptr && strcmp(kind, "NONE") == 0)
        return CONTAINER_RUNNING;
    return parse_health(docker_string(health, "Status"));
}

/* Parses "SIGQUIT", "quit", "3" or "SIGRTMIN+3". Returns 0 for anything else. */
static int signal_number(const char *text)
{
    static const struct {
        const char *name;
        int number;
    } signals[] = {{"HUP", SIGHUP},   {"INT", SIGINT},   {"QUIT", SIGQUIT},   {"ABRT", SIGABRT},
                   {"USR1", SIGUSR1}, {"USR2", SIGUSR2}, {"WINCH", SIGWINCH}, {"PWR", SIGPWR}};
    const char *name = strncasecmp(text, "SIG", 3) == 0 ? text + 3 : text;
    const bool is_realtime = strncasecmp(name, "RTMIN", 5) == 0;
    const int64_t number = number_leading(is_realtime ? name + 5 : name, 10);

    for (size_t i = 0; i < ARRAY_SIZE(signals); i++)
        if (strcasecmp(name, signals[i].name) == 0)
            return signals[i].number;
    if (number < 0 || number >= NSIG)
        return 0;
    return (int)number + (is_realtime ? DOCKER_SIGRTMIN : 0);
}

static bool has_fixed_port(json_t *bindings)
{
    const char *port;
    const json_t *hosts;

    json_object_foreach (bindings, port, hosts)
        if (number_leading(docker_string(json_array_get(hosts, 0), "HostPort"), 10) > 0)
            return true;
    return false;
}

void state_apply_details(struct container *container, const json_t *details)
{
    const json_t *config = json_object_get(details, "Config");
    const char *started_at = docker_string(json_object_get(details, "State"), "StartedAt");

    if (config != nullptr || json_object_get(details, "State") != nullptr) {
        container->stop_signal = signal_number(docker_string(config, "StopSignal"));
        container->health = health_from_details(details);
        container->has_fixed_port =
            has_fixed_port(json_object_get(json_object_get(details, "HostConfig"), "PortBindings"));
        container->has_health_check = container->health != CONTAINER_RUNNING ||
                                      json_is_object(json_object_get(config, "Healthcheck"));
    }
    if (started_at[0] != '\0')
        container->run = name_id(started_at);
}
