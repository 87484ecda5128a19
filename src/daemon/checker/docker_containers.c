// SPDX-License-Identifier: MIT
#include "docker_containers.h"

#include "docker.h"

#include "common/span.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SWARM_SERVICE   "com.docker.swarm.service.name"
#define COMPOSE_SERVICE "com.docker.compose.service"
#define COMPOSE_ONE_OFF "com.docker.compose.oneoff"

#define SETTLE_NS          NS_PER_S
#define STOP_TIMEOUT_NS    (10 * NS_PER_S) /* Docker's default */
#define STOP_TIMEOUT_MAX_S 86400
/* A container that still runs this long after its stop timeout was only sent a signal, and is not
 * stopping. */
#define STOP_MARGIN_NS  (10 * NS_PER_S)
#define DOCKER_SIGRTMIN 34

static bool text_is(const json_t *object, const char *key, const char *text)
{
    return strcmp(docker_string(object, key), text) == 0;
}

/* Containers from `docker compose run` carry the service's label but are not part of it. */
static bool has_label(const json_t *labels, const char *name)
{
    return text_is(labels, SWARM_SERVICE, name) ||
           (text_is(labels, COMPOSE_SERVICE, name) && !text_is(labels, COMPOSE_ONE_OFF, "True"));
}

static bool has_name(const json_t *item, const char *name)
{
    const json_t *each;
    size_t i;

    json_array_foreach(json_object_get(item, "Names"), i, each)
    {
        const char *text = json_string_value(each);

        if (text != NULL && text[0] == '/' && strcmp(text + 1, name) == 0)
            return true;
    }
    return false;
}

/* IDs are validated because they become part of a URL. */
static bool is_id(const char *text)
{
    const size_t length =
        strspn(text, "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-");

    return length > 0 && length < CONTAINER_ID_SIZE && text[length] == '\0';
}

static struct container *find(struct containers *containers, const char *id)
{
    for (unsigned i = 0; i < containers->count; i++)
        if (strcmp(containers->all[i].id, id) == 0)
            return &containers->all[i];
    return NULL;
}

/* Returns CONTAINER_RUNNING if there is no health status. Podman reports "reset" after a pause. */
static enum container_state named_health(const char *status)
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
static enum container_state listed_state(const json_t *item)
{
    const char *status = docker_string(item, "Status");

    if (text_is(item, "State", "paused"))
        return CONTAINER_PAUSED;
    if (!text_is(item, "State", "running"))
        return CONTAINER_STOPPING;
    if (strstr(status, "(unhealthy)") != NULL)
        return CONTAINER_UNHEALTHY;
    if (strstr(status, "(health: starting)") != NULL)
        return CONTAINER_STARTING;
    if (strstr(status, "(healthy)") != NULL)
        return CONTAINER_HEALTHY;
    return named_health(docker_string(json_object_get(item, "Health"), "Status"));
}

static struct container listed(struct containers *before, const json_t *item, uint64_t now_ns)
{
    const struct container *known = find(before, docker_string(item, "Id"));
    struct container ret = {.health = CONTAINER_RUNNING, .stop_timeout_ns = STOP_TIMEOUT_NS};

    if (known != NULL) {
        ret = *known;
    } else {
        (void)snprintf(ret.id, sizeof(ret.id), "%s", docker_string(item, "Id"));
        if (before->is_listed ||
            strstr(docker_string(item, "Status"), "Less than a second") != NULL)
            ret.serves_at_ns = now_ns + SETTLE_NS;
    }
    ret.state = now_ns < ret.stops_until_ns ? CONTAINER_STOPPING : listed_state(item);
    if (ret.state == CONTAINER_RUNNING)
        ret.is_inspected = false; /* the list may have omitted its health */
    return ret;
}

/* The filter is {"label":["KEY=NAME"]} or {"name":["REGEX"]}. Valid names need no URL escaping. The
 * container names of a Swarm service contain the service's name. */
void containers_path(enum containers_query query, const char *name,
                     char ret[static CONTAINERS_PATH_SIZE])
{
    static const struct {
        const char *filter;
        const char *before;
        const char *after;
    } queries[] = {
        [CONTAINERS_OF_SWARM] = {"label", SWARM_SERVICE "%3D", ""},
        [CONTAINERS_OF_COMPOSE] = {"label", COMPOSE_SERVICE "%3D", ""},
        [CONTAINERS_BY_NAME] = {"name", "%5E%2F%3F", "%24"}, /* ^/?NAME$ */
        [CONTAINERS_SIMILAR] = {"name", "", ""},
    };

    (void)snprintf(ret, CONTAINERS_PATH_SIZE,
                   "/containers/json?filters=%%7B%%22%s%%22:%%5B%%22%s%.400s%s%%22%%5D%%7D",
                   queries[query].filter, queries[query].before, name, queries[query].after);
}

/* Checks the names again, because Docker's filters are inexact: a dot is a wildcard, and a proxy
 * may drop the filters. */
bool containers_add_list(struct containers *next, struct containers *before,
                         const struct containers_input *input)
{
    json_t *list = json_loadb(input->json, input->length, 0, NULL);
    const bool is_list = json_is_array(list);
    const json_t *item;
    size_t i;

    json_array_foreach(list, i, item)
    {
        const char *id = docker_string(item, "Id");

        if ((has_label(json_object_get(item, "Labels"), input->name) ||
             has_name(item, input->name)) &&
            next->count < CONTAINERS_MAX && is_id(id) && find(next, id) == NULL)
            next->all[next->count++] = listed(before, item, input->now_ns);
    }
    json_decref(list);
    next->is_listed = true;
    return is_list;
}

void containers_take_similar(struct containers *containers, const struct containers_input *input)
{
    json_t *list = json_loadb(input->json, input->length, 0, NULL);
    const json_t *item;
    size_t i;

    containers->similar[0] = '\0';
    json_array_foreach(list, i, item)
    {
        const char *service = docker_string(json_object_get(item, "Labels"), SWARM_SERVICE);

        if (strstr(service, input->name) != NULL && strcmp(service, input->name) != 0)
            (void)snprintf(containers->similar, sizeof(containers->similar), "%s", service);
    }
    json_decref(list);
}

/* Returns true for a signal that stops the container, as opposed to one that requests a reload or
 * log rotation. */
static bool stops(const struct container *container, const char *signal)
{
    const long number = strtol(signal, NULL, 10);

    return number == SIGTERM || number == SIGKILL || number == container->stop_signal;
}

/* Applies an event only if it makes the state worse. Improvements wait for the next listing. */
static void apply(struct container *container, const json_t *event, uint64_t now_ns)
{
    const json_t *attributes = json_object_get(json_object_get(event, "Actor"), "Attributes");
    const char *action = docker_string(event, "Action");
    enum container_state state = container->state;

    if (strcmp(action, "die") == 0 ||
        (strcmp(action, "kill") == 0 && stops(container, docker_string(attributes, "signal")))) {
        state = CONTAINER_STOPPING;
        container->stops_until_ns = now_ns + container->stop_timeout_ns + STOP_MARGIN_NS;
    } else if (strcmp(action, "start") == 0) {
        container->stops_until_ns = 0;
        container->serves_at_ns = now_ns + SETTLE_NS;
    } else if (strcmp(action, "pause") == 0) {
        state = CONTAINER_PAUSED;
    } else if (strcmp(action, "health_status: unhealthy") == 0) {
        state = CONTAINER_UNHEALTHY;
    } else if (text_is(event, "HealthStatus", "unhealthy")) { /* Podman's form of the event */
        container->health = CONTAINER_UNHEALTHY;
    }
    container->state = state > container->state ? state : container->state;
}

bool containers_take_event(struct containers *containers, const struct containers_input *input)
{
    json_t *event = json_loadb(input->json, input->length, 0, NULL);
    const json_t *actor = json_object_get(event, "Actor");
    const json_t *attributes = json_object_get(actor, "Attributes");
    struct container *container = find(containers, docker_string(actor, "ID"));
    const bool concerns = text_is(event, "Type", "container") &&
                          (container != NULL || has_label(attributes, input->name) ||
                           text_is(attributes, "name", input->name));

    if (concerns && container != NULL)
        apply(container, event, input->now_ns);
    json_decref(event);
    return concerns;
}

struct container *containers_uninspected(struct containers *containers)
{
    for (unsigned i = 0; i < containers->count; i++)
        if (!containers->all[i].is_inspected && containers->all[i].state != CONTAINER_STOPPING)
            return &containers->all[i];
    return NULL;
}

void containers_expire_health(struct containers *containers)
{
    if (containers_uninspected(containers) != NULL)
        return; /* inspect all first, or with a slow Docker the last ones never get a turn */
    for (unsigned i = 0; i < containers->count; i++) {
        struct container *container = &containers->all[i];

        if (container->state == CONTAINER_RUNNING && container->health != CONTAINER_RUNNING)
            container->is_inspected = false;
    }
}

/* Podman 4 reports a container with a disabled health check as "starting" forever. */
static enum container_state detailed_health(const json_t *details)
{
    const json_t *check = json_object_get(json_object_get(details, "Config"), "Healthcheck");
    const char *kind = json_string_value(json_array_get(json_object_get(check, "Test"), 0));
    const json_t *health = json_object_get(json_object_get(details, "State"), "Health");

    if (kind != NULL && strcmp(kind, "NONE") == 0)
        return CONTAINER_RUNNING;
    return named_health(docker_string(health, "Status"));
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
    const long number = strtol(is_realtime ? name + 5 : name, NULL, 10);

    for (size_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++)
        if (strcasecmp(name, signals[i].name) == 0)
            return signals[i].number;
    if (number < 0 || number >= NSIG)
        return 0;
    return (int)number + (is_realtime ? DOCKER_SIGRTMIN : 0);
}

void containers_take_details(struct container *container, const char *json, size_t length)
{
    json_t *details = json_loadb(json, length, 0, NULL);
    const json_t *config = json_object_get(details, "Config");
    const json_t *timeout = json_object_get(config, "StopTimeout");
    const json_int_t seconds = json_integer_value(timeout);

    container->is_inspected = true;
    if (config != NULL || json_object_get(details, "State") != NULL) {
        container->stop_signal = signal_number(docker_string(config, "StopSignal"));
        container->health = detailed_health(details);
    }
    if (json_is_integer(timeout)) /* negative means no timeout */
        container->stop_timeout_ns =
            (uint64_t)(seconds < 0 || seconds > STOP_TIMEOUT_MAX_S ? STOP_TIMEOUT_MAX_S : seconds) *
            NS_PER_S;
    json_decref(details);
}

struct containers_verdict containers_judge(const struct containers *containers, const char *name,
                                           uint64_t now_ns)
{
    static const char *const words[] = {
        [CONTAINER_HEALTHY] = "is healthy",   [CONTAINER_RUNNING] = "is running",
        [CONTAINER_STARTING] = "is starting", [CONTAINER_UNHEALTHY] = "is unhealthy",
        [CONTAINER_PAUSED] = "is paused",     [CONTAINER_STOPPING] = "is stopping or has exited",
    };
    struct containers_verdict ret = {.serves = false};
    enum container_state best = CONTAINER_STOPPING;

    for (unsigned i = 0; i < containers->count; i++) {
        const struct container *container = &containers->all[i];
        enum container_state state =
            container->state == CONTAINER_RUNNING ? container->health : container->state;

        if (state == CONTAINER_RUNNING && now_ns < container->serves_at_ns) {
            state = CONTAINER_STARTING;
            ret.wait_ns = container->serves_at_ns - now_ns;
        }
        best = state < best ? state : best;
    }
    ret.serves = best <= CONTAINER_RUNNING;
    if (containers->count > 0)
        (void)snprintf(ret.detail, sizeof(ret.detail), "a container of %s %s", name, words[best]);
    else if (containers->similar[0] != '\0')
        (void)snprintf(ret.detail, sizeof(ret.detail),
                       "no service or container named %s runs here; did you mean %s?", name,
                       containers->similar);
    else
        (void)snprintf(ret.detail, sizeof(ret.detail), "no service or container named %s runs here",
                       name);
    return ret;
}
