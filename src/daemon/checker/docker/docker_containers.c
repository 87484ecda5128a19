// SPDX-License-Identifier: MIT
#include "docker/docker_containers.h"

#include "docker/docker.h"
#include "docker/docker_state.h"

#include "common/number.h"
#include "text/buffer.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* An exit this soon after Ctrl-C is no crash. */
constexpr uint64_t INTERRUPT_NS = 10 * NS_PER_S;
/* Even a slow Docker lists an exit within this time. */
constexpr uint64_t EXIT_LISTED_NS = 20 * NS_PER_S;

#define BACKOFF_MIN_NS (20 * NS_PER_MS)
#define BACKOFF_MAX_NS (10 * NS_PER_S)
/* Docker's list usually follows an event within 50 ms. If the state does not show whether it has,
 * the lookup waits. Otherwise it is repeated, until a lost event is the likelier cause. */
#define LAG_USUAL_NS     (100 * NS_PER_MS)
#define LAG_RETRY_MAX_NS (250 * NS_PER_MS)
#define LAG_MAX_NS       (5 * NS_PER_S)

#define BIT(fact)     (1U << (fact))
#define NETWORK_FACTS (BIT(CONTAINER_GATEWAY) | BIT(CONTAINER_NETWORKS))

static bool has_label(const json_t *labels, const char *name)
{
    return docker_string_is(labels, LABEL_SWARM_SERVICE, name) ||
           (docker_string_is(labels, LABEL_COMPOSE_SERVICE, name) && !labels_are_one_off(labels));
}

static bool has_name(const json_t *item, const char *name)
{
    const json_t *names = json_object_get(item, "Names");
    const json_t *each;
    size_t i;

    json_array_foreach (names, i, each) {
        const char *text = json_string_value(each);

        if (text != nullptr && text[0] == '/' && strcmp(text + 1, name) == 0)
            return true;
    }
    return false;
}

/* Checks the names again, because Docker's filters are inexact: a dot is a wildcard, and a proxy
 * may drop the filters. */
static bool belongs_to_table(const struct containers *containers, const json_t *item)
{
    json_t *labels = json_object_get(item, "Labels");

    if (containers->name[0] == '\0')
        return labels_are_ours(labels) && !labels_are_one_off(labels);
    return has_label(labels, containers->name) || has_name(item, containers->name);
}

/* Returns the ID of the container's image, or "". */
static const char *image_of(const struct container *container)
{
    const char *id = docker_string(container->facts[CONTAINER_ENTRY], "ImageID");
    const char *digest = strncmp(id, "sha256:", 7) == 0 ? id + 7 : id;

    return docker_is_word(digest, CONTAINER_ID_SIZE) ? id : "";
}

static json_t *networks_in(const json_t *item)
{
    return json_object_get(json_object_get(item, "NetworkSettings"), "Networks");
}

json_t *container_networks(const struct container *container)
{
    return networks_in(container->facts[CONTAINER_ENTRY]);
}

static struct container *find_container(const struct containers *containers, const char *id)
{
    struct container *container = containers->first;

    while (container != nullptr && strcmp(container->id, id) != 0)
        container = container->next;
    return container;
}

/* Returns nullptr if the ID is invalid or there is no room. */
static struct container *add_container(struct containers *containers, const char *id,
                                       uint64_t now_ns)
{
    struct container *container =
        docker_is_word(id, CONTAINER_ID_SIZE) && containers->count < CONTAINERS_MAX
            ? malloc(sizeof(*container))
            : nullptr;

    if (container == nullptr)
        return nullptr;
    *container = (struct container){.next = containers->first,
                                    .outdated_facts = BIT(CONTAINER_FACTS) - 1,
                                    .state = CONTAINER_STOPPING,
                                    .health = CONTAINER_RUNNING,
                                    .started_ns = now_ns,
                                    .seen_ns = now_ns};
    if (containers->name[0] != '\0')
        container->wanted_facts = BIT(CONTAINER_DETAILS);
    (void)snprintf(container->id, sizeof(container->id), "%s", id);
    containers->first = container;
    containers->count++;
    return container;
}

/* Stores a fact, and takes over the reference to it. nullptr forgets the fact. */
static void set_fact(struct container *container, enum container_fact fact, json_t *value)
{
    json_decref(container->facts[fact]);
    container->facts[fact] = value;
    if (value != nullptr && !json_is_integer(value))
        container->outdated_facts &= ~BIT(fact);
    else
        container->outdated_facts |= BIT(fact);
}

/* An image never changes, so one lookup serves all its containers. */
static void copy_image_labels(const struct containers *containers, struct container *container)
{
    const char *image = image_of(container);

    if (image[0] == '\0')
        set_fact(container, CONTAINER_IMAGE, json_object());
    for (const struct container *each = containers->first;
         each != nullptr && !json_is_object(container->facts[CONTAINER_IMAGE]); each = each->next)
        if (json_is_object(each->facts[CONTAINER_IMAGE]) && strcmp(image_of(each), image) == 0)
            set_fact(container, CONTAINER_IMAGE, json_incref(each->facts[CONTAINER_IMAGE]));
}

/* A restarted container may have another address, and is not yet as healthy as it was. */
static void note_restart(struct container *container, uint64_t now_ns)
{
    container->stopped_ns = container->interrupted_until_ns = 0;
    container->run = 0;
    container->is_condemned = false;
    container->started_ns = container->seen_ns = now_ns;
    container->has_served = container->has_exited = container->is_refused = false;
    container->egress_vips = 0;
    container->probed = (struct probe_result){.outcome = PROBE_PENDING};
    container->state = CONTAINER_STOPPING;
    json_object_clear(container->left_networks);
    set_fact(container, CONTAINER_GATEWAY, nullptr);
    set_fact(container, CONTAINER_DETAILS, nullptr);
}

static bool is_signalled(const struct container *container)
{
    return container->stopped_ns != 0 && !container->has_exited;
}

static void note_exit(struct container *container)
{
    container->has_exited = true;
    container->has_served = false;
}

/* Reveals a restart whose events were missed. */
static bool has_new_endpoint(json_t *before, const json_t *after)
{
    const char *name;
    const json_t *former;

    json_object_foreach (before, name, former) {
        const json_t *endpoint = json_object_get(after, name);

        if (endpoint != nullptr &&
            !docker_string_is(endpoint, "EndpointID", docker_string(former, "EndpointID")))
            return true;
    }
    return false;
}

/* Returns true if the container is stopping, whatever the list says. A container that is listed as
 * running long after its exit has restarted, and that event was lost. */
static bool overrules_list(const struct container *container, uint64_t now_ns)
{
    return is_signalled(container) ||
           (container->stopped_ns != 0 && now_ns < container->stopped_ns + EXIT_LISTED_NS);
}

static void apply_entry(const struct containers *containers, struct container *container,
                        json_t *item, const struct containers_reply *reply)
{
    json_t *before = container_networks(container);
    const json_t *after = networks_in(item);
    const bool is_moved = has_new_endpoint(before, after);
    const enum container_state state =
        overrules_list(container, reply->now_ns) ? CONTAINER_STOPPING : state_from_list(item);

    if ((container->has_served && is_moved) ||
        (container->has_exited && state != CONTAINER_STOPPING))
        note_restart(container, reply->now_ns);
    if (is_moved)
        set_fact(container, CONTAINER_GATEWAY, nullptr);
    if (!json_equal(before, after))
        container->outdated_facts |= NETWORK_FACTS;
    set_fact(container, CONTAINER_ENTRY, json_incref(item));
    container->listed_ns = reply->sent_ns;
    container->retry_ns = container->lags_until_ns = 0;
    if (container_due_facts(container) == 0)
        container->unanswered_ns = 0;
    container->state = state;
    if (state_from_list(item) == CONTAINER_STOPPING)
        note_exit(container);
    if (docker_string_is(item, "State", "restarting"))
        container->has_crashed = true;
    else if (state != CONTAINER_STOPPING)
        container->has_crashed = false;
    if (container->state == CONTAINER_RUNNING && container->has_health_check)
        container->outdated_facts |= BIT(CONTAINER_DETAILS); /* the list has omitted its health */
    if (containers->name[0] == '\0')
        copy_image_labels(containers, container);
}

/* Returns true if a list has yet to catch up with the container's last event. `item` is its entry,
 * or nullptr if the list omits it. */
static bool is_lagging(const struct container *container, const json_t *item, uint64_t sent_ns)
{
    const unsigned state = item != nullptr ? BIT(state_from_list(item)) : STATE_UNLISTED;

    return sent_ns < container->lags_until_ns && (container->lagging_states & state) != 0;
}

static bool has_changed_since(const struct container *container, uint64_t sent_ns)
{
    return container->event_ns >= sent_ns || container->listed_ns >= sent_ns;
}

#define FILTERED_PATH "/containers/json?filters=%%7B%%22%s%%22:%%5B%%22%s%.400s%s%%22%%5D%%7D"

/* The filter is {"label":["KEY=NAME"]} or {"name":["REGEX"]}. Valid names need no URL escaping. The
 * container names of a Swarm service contain the service's name. */
void containers_query_path(enum containers_query query, const char *name,
                           char ret[static CONTAINERS_PATH_SIZE])
{
    static const struct {
        const char *filter;
        const char *before;
        const char *after;
    } queries[] = {
        [CONTAINERS_OF_SWARM] = {"label", LABEL_SWARM_SERVICE "%3D", ""},
        [CONTAINERS_OF_COMPOSE] = {"label", LABEL_COMPOSE_SERVICE "%3D", ""},
        [CONTAINERS_BY_NAME] = {"name", "%5E%2F%3F", "%24"}, /* ^/?NAME$ */
        [CONTAINERS_SIMILAR] = {"name", "", ""},
    };

    if (name[0] == '\0')
        (void)snprintf(ret, CONTAINERS_PATH_SIZE, "/containers/json");
    else
        (void)snprintf(ret, CONTAINERS_PATH_SIZE, FILTERED_PATH, queries[query].filter,
                       queries[query].before, name, queries[query].after);
    if (query == CONTAINERS_SIMILAR)
        (void)buffer_append(ret, CONTAINERS_PATH_SIZE, "&all=1");
}

static json_t *parse_reply(const struct containers_reply *reply)
{
    return reply->status == 200 ? docker_parse(reply->json, reply->length) : nullptr;
}

bool containers_apply_list(struct containers *containers, const struct containers_reply *reply)
{
    json_t *list = parse_reply(reply);
    const bool is_list = json_is_array(list);
    json_t *item;
    size_t i;

    json_array_foreach (list, i, item) {
        if (!belongs_to_table(containers, item))
            continue;
        struct container *container = find_container(containers, docker_string(item, "Id"));

        if (container == nullptr) {
            container = add_container(containers, docker_string(item, "Id"), reply->now_ns);
            if (container != nullptr && !containers->is_listed &&
                strstr(docker_string(item, "Status"), "Less than a second") == nullptr)
                container->started_ns = 0;
        }
        if (container != nullptr && !has_changed_since(container, reply->sent_ns) &&
            !is_lagging(container, item, reply->sent_ns))
            apply_entry(containers, container, item, reply);
        /* Only the details reveal a restart whose events were lost. */
        if (container != nullptr && is_signalled(container) && container->run != 0)
            container->outdated_facts |= BIT(CONTAINER_DETAILS);
    }
    json_decref(list);
    return is_list;
}

void containers_end_listing(struct containers *containers, uint64_t sent_ns)
{
    struct container **at = &containers->first;

    containers->is_listed = true;
    while (*at != nullptr) {
        struct container *container = *at;

        if (has_changed_since(container, sent_ns) || sent_ns < container->lags_until_ns) {
            at = &container->next;
            continue;
        }
        *at = container->next;
        containers->count--;
        for (unsigned fact = 0; fact < CONTAINER_FACTS; fact++)
            json_decref(container->facts[fact]);
        json_decref(container->left_networks);
        free(container);
    }
}

void containers_free(struct containers *containers)
{
    containers_end_listing(containers, UINT64_MAX);
}

void containers_find_similar(struct containers *containers, const char *json, size_t length)
{
    json_t *list = docker_parse(json, length);
    const json_t *item;
    size_t i;

    containers->similar[0] = '\0';
    json_array_foreach (list, i, item) {
        const char *service = docker_string(json_object_get(item, "Labels"), LABEL_SWARM_SERVICE);

        if (strcmp(service, containers->name) == 0) {
            containers->similar[0] = '\0';
            break;
        }
        if (strstr(service, containers->name) != nullptr)
            (void)snprintf(containers->similar, sizeof(containers->similar), "%s", service);
    }
    json_decref(list);
}

/* Returns true for a signal that stops the container, as opposed to one that requests a reload or
 * log rotation. */
static bool is_stop_signal(const struct container *container, int64_t number)
{
    return number == SIGTERM || number == SIGKILL || number == container->stop_signal;
}

/* Applies an event only if it makes the state worse. Improvements wait for the entry. */
static void apply_event(struct container *container, const json_t *event, uint64_t now_ns)
{
    const json_t *attributes = json_object_get(json_object_get(event, "Actor"), "Attributes");
    const char *action = docker_string(event, "Action");
    const char *network = docker_string(attributes, "name");
    const int64_t signal = number_leading(docker_string(attributes, "signal"), 10);
    enum container_state state = container->state;

    if (strcmp(action, "die") == 0 || strcmp(action, "died") == 0 ||
        (strcmp(action, "kill") == 0 && is_stop_signal(container, signal))) {
        const bool is_ordered = strcmp(action, "kill") == 0 || container->stopped_ns != 0;

        container->is_condemned |=
            state == CONTAINER_UNHEALTHY && container->labels.is_of_swarm && is_ordered;
        state = CONTAINER_STOPPING;
        container->has_crashed = !is_ordered;
        container->stopped_ns = now_ns;
        if (strcmp(action, "kill") != 0 || signal == SIGKILL)
            note_exit(container);
    } else if (strcmp(action, "kill") == 0 && (signal == SIGINT || signal == SIGQUIT)) {
        container->interrupted_until_ns = now_ns + INTERRUPT_NS;
    } else if (strcmp(action, "start") == 0) {
        note_restart(container, now_ns);
    } else if (strcmp(action, "pause") == 0) {
        state = CONTAINER_PAUSED;
    } else if (strcmp(action, "health_status: unhealthy") == 0) {
        state = CONTAINER_UNHEALTHY;
    } else if (docker_string_is(event, "HealthStatus",
                                "unhealthy")) { /* Podman's form of the event */
        container->health = CONTAINER_UNHEALTHY;
    } else if (strcmp(action, "disconnect") == 0) {
        /* Docker 28 frees the address of a crashed container well before it reports "die", and
         * lists the address until then. */
        if (container->left_networks == nullptr)
            container->left_networks = json_object();
        (void)json_object_set_new(container->left_networks, network, json_true());
    } else if (strcmp(action, "connect") == 0 &&
               json_object_del(container->left_networks, network) == 0) {
        (void)json_object_del(container_networks(container), network);
        set_fact(container, CONTAINER_GATEWAY, nullptr);
    }
    container->state = state > container->state ? state : container->state;
}

/* Returns the container that an event is about, or nullptr if the event is of no interest. A pool
 * looks at every container, as the entry has the last word on its labels. */
static struct container *find_event_container(struct containers *containers, const json_t *event,
                                              uint64_t now_ns)
{
    const json_t *actor = json_object_get(event, "Actor");
    const json_t *attributes = json_object_get(actor, "Attributes");
    const char *name = containers->name;

    if (docker_string_is(event, "Type", "network") && name[0] == '\0')
        return find_container(containers, docker_string(attributes, "container"));
    if (!docker_string_is(event, "Type", "container") ||
        docker_string_is(event, "Action", "create") ||
        docker_string_is(event, "Action", "update") || docker_string_is(event, "Action", "remove"))
        return nullptr;
    struct container *container = find_container(containers, docker_string(actor, "ID"));

    /* Only these events reveal the end of a container that waits for its restart. */
    if (docker_string_is(event, "Action", "stop") || docker_string_is(event, "Action", "destroy"))
        return container != nullptr && container->facts[CONTAINER_ENTRY] != nullptr ? container
                                                                                    : nullptr;
    if (container == nullptr && (name[0] == '\0' || has_label(attributes, name) ||
                                 docker_string_is(attributes, "name", name)))
        return add_container(containers, docker_string(actor, "ID"), now_ns);
    return container;
}

/* Tells the service's history what an event has done to one of its containers. */
static void note_ending(struct endings *endings, const struct container *container,
                        const json_t *event, uint64_t now_ns)
{
    const json_t *attributes = json_object_get(json_object_get(event, "Actor"), "Attributes");
    const char *action = docker_string(event, "Action");
    const bool has_died = strcmp(action, "die") == 0 || strcmp(action, "died") == 0;
    const bool has_stop_signal = container->stopped_ns != 0 && !container->has_crashed;
    const bool is_ordered =
        has_stop_signal || now_ns < container->interrupted_until_ns || strcmp(action, "stop") == 0;
    const struct container_exit exit = {
        .labels = &container->labels,
        .container = container->id,
        .has_failed = container->is_condemned ||
                      number_leading(docker_string(attributes, "exitCode"), 10) != 0,
        .never_passed = container->is_condemned && !container->was_healthy,
        .started_ns = container->started_ns,
        .now_ns = now_ns};

    if (is_ordered && !container->is_condemned)
        endings_forget(endings, container->labels.id);
    else if (has_died && container->labels.address_count > 0)
        endings_note_exit(endings, &exit);
}

static void allow_for_lag(struct container *container, const json_t *event, uint64_t now_ns)
{
    const unsigned ruled_out = state_ruled_out_by(docker_string(event, "Action"));
    const bool is_unverifiable =
        docker_string_is(event, "Type", "network") || docker_string_is(event, "Action", "rename");

    if (ruled_out != 0) {
        container->lagging_states = ruled_out;
        container->lags_until_ns = now_ns + LAG_MAX_NS;
    }
    container->backoff_ns = 0;
    container->retry_ns = is_unverifiable ? now_ns + LAG_USUAL_NS : 0;
}

/* Returns true if the event shows that nobody wants an exited container back. A swarm also stops
 * the tasks that it replaces. Podman says "remove" for "destroy". */
static bool is_dismissal(const json_t *event)
{
    const json_t *attributes = json_object_get(json_object_get(event, "Actor"), "Attributes");

    if (docker_string_is(event, "Action", "stop"))
        return json_object_get(attributes, LABEL_SWARM_SERVICE) == nullptr;
    return docker_string_is(event, "Action", "destroy") ||
           docker_string_is(event, "Action", "remove");
}

bool containers_apply_event(struct containers *containers, const json_t *event, uint64_t now_ns)
{
    struct container *container = find_event_container(containers, event, now_ns);
    const bool may_be_missed = containers->endings.count > 0 && is_dismissal(event);

    if (may_be_missed)
        endings_note_removal(&containers->endings,
                             docker_string(json_object_get(event, "Actor"), "ID"));
    if (container == nullptr)
        return may_be_missed;
    apply_event(container, event, now_ns);
    note_ending(&containers->endings, container, event, now_ns);
    allow_for_lag(container, event, now_ns);
    container->event_ns = now_ns;
    container->outdated_facts |= BIT(CONTAINER_ENTRY);
    if (docker_string_is(event, "Action", "health_status"))
        container->outdated_facts |= BIT(CONTAINER_DETAILS);
    return true;
}

void containers_forget_events(struct containers *containers)
{
    for (struct container *each = containers->first; each != nullptr; each = each->next) {
        if (each->run == 0 || each->has_exited)
            each->stopped_ns = 0;
        each->lags_until_ns = 0;
        json_object_clear(each->left_networks);
    }
    endings_note_removal(&containers->endings, nullptr);
}

void containers_expire_health(struct containers *containers)
{
    for (const struct container *each = containers->first; each != nullptr; each = each->next)
        if ((container_due_facts(each) & BIT(CONTAINER_DETAILS)) != 0)
            return; /* inspect all first, or with a slow Docker the last ones never get a turn */
    for (struct container *each = containers->first; each != nullptr; each = each->next)
        if (each->state == CONTAINER_RUNNING && each->health != CONTAINER_RUNNING)
            each->outdated_facts |= BIT(CONTAINER_DETAILS);
}

unsigned container_due_facts(const struct container *container)
{
    if ((container->outdated_facts & BIT(CONTAINER_ENTRY)) != 0)
        return BIT(CONTAINER_ENTRY);
    if (container->state != CONTAINER_STOPPING)
        return container->outdated_facts & container->wanted_facts;
    if (is_signalled(container)) {
        /* A container check needs the networks only now, for its probe. */
        unsigned due = container->run != 0 ? BIT(CONTAINER_DETAILS) : 0;

        for (unsigned fact = CONTAINER_GATEWAY; fact <= CONTAINER_NETWORKS; fact++)
            due |= container->facts[fact] == nullptr ? container->wanted_facts & BIT(fact) : 0;
        if (due != 0)
            return container->outdated_facts & due;
    }
    if (!container->has_crashed || container->facts[CONTAINER_ENTRY] == nullptr)
        return 0;
    return container->outdated_facts & container->wanted_facts & BIT(CONTAINER_IMAGE);
}

void container_fact_path(const struct container *container, enum container_fact fact,
                         char ret[static CONTAINERS_PATH_SIZE])
{
    if (fact == CONTAINER_ENTRY)
        (void)snprintf(ret, CONTAINERS_PATH_SIZE, FILTERED_PATH, "id", "", container->id, "");
    else if (fact == CONTAINER_IMAGE)
        (void)snprintf(ret, CONTAINERS_PATH_SIZE, "/images/%s/json", image_of(container));
    else if (fact == CONTAINER_DETAILS)
        (void)snprintf(ret, CONTAINERS_PATH_SIZE, "/containers/%s/json", container->id);
    else
        (void)snprintf(ret, CONTAINERS_PATH_SIZE, "/networks%s",
                       fact == CONTAINER_GATEWAY ? "/docker_gwbridge" : "");
}

const char *container_fact_name(enum container_fact fact)
{
    static const char *const names[] = {"/containers/json", "/images/ID/json", "/networks/NAME",
                                        "/networks", "/containers/ID/json"};

    return names[fact];
}

/* Applies a list that was filtered by the container's ID. */
static void apply_filtered_list(const struct containers *containers, struct container *container,
                                const json_t *list, const struct containers_reply *reply)
{
    json_t *item = nullptr;
    json_t *each;
    size_t i;

    json_array_foreach (list, i, each)
        if (item == nullptr && docker_string_is(each, "Id", container->id))
            item = each;
    if (is_lagging(container, item, reply->sent_ns))
        return;
    if (item != nullptr && belongs_to_table(containers, item)) {
        apply_entry(containers, container, item, reply);
        return;
    }
    container->lags_until_ns = 0;
    set_fact(container, CONTAINER_ENTRY, nullptr);
    container->outdated_facts &= ~BIT(CONTAINER_ENTRY);
    container->listed_ns = reply->sent_ns;
    container->state = CONTAINER_STOPPING;
    note_exit(container);
}

/* An unusable reply is not requested again. */
static void apply_details(struct container *container, const json_t *details, uint64_t now_ns)
{
    const uint32_t run = container->run;

    state_apply_details(container, details);
    set_fact(container, CONTAINER_DETAILS, json_true());
    if (run != 0 && container->run != run) {
        note_restart(container, now_ns);
        container->outdated_facts |= BIT(CONTAINER_ENTRY);
    }
}

/* Applies any other reply. An image or a network that does not exist has no labels or endpoints.
 * A failure does not replace what is known. */
static void apply_fact(struct container *container, enum container_fact fact, json_t *document,
                       long status)
{
    json_t *value = document;

    if (fact == CONTAINER_IMAGE)
        value = json_object_get(json_object_get(document, "Config"), "Labels");
    else if (fact == CONTAINER_GATEWAY)
        value = json_object_get(json_object_get(document, "Containers"), container->id);
    if (document != nullptr || status == 404)
        set_fact(container, fact,
                 json_is_object(value) || json_is_array(value) ? json_incref(value)
                                                               : json_object());
    else if (container->facts[fact] == nullptr)
        set_fact(container, fact, json_integer(status));
}

static void back_off(struct container *container, uint64_t now_ns)
{
    const uint64_t wait_ns = 2 * container->backoff_ns + BACKOFF_MIN_NS;

    container->backoff_ns =
        span_min(wait_ns, now_ns < container->lags_until_ns ? LAG_RETRY_MAX_NS : BACKOFF_MAX_NS);
    container->retry_ns = now_ns + container->backoff_ns;
}

bool containers_apply_fact(struct containers *containers, const char *id, enum container_fact fact,
                           const struct containers_reply *reply)
{
    struct container *container = find_container(containers, id);

    if (container != nullptr && reply->status != 0 && fact != CONTAINER_DETAILS)
        container->unanswered_ns = 0;
    if (container == nullptr || container->event_ns >= reply->sent_ns ||
        (fact == CONTAINER_ENTRY && container->listed_ns >= reply->sent_ns))
        return true;
    json_t *document = parse_reply(reply);
    const bool is_usable = fact != CONTAINER_ENTRY || reply->status == 0 || json_is_array(document);

    if (fact == CONTAINER_ENTRY && json_is_array(document))
        apply_filtered_list(containers, container, document, reply);
    else if (fact == CONTAINER_DETAILS && reply->status != 0)
        apply_details(container, document, reply->now_ns);
    else if (fact != CONTAINER_ENTRY && reply->status != 0)
        apply_fact(container, fact, document, reply->status);
    json_decref(document);
    if ((container->outdated_facts & BIT(fact)) != 0)
        back_off(container, reply->now_ns);
    else if (fact == CONTAINER_IMAGE)
        for (struct container *each = containers->first; each != nullptr; each = each->next)
            if (each != container && strcmp(image_of(each), image_of(container)) == 0 &&
                each->facts[CONTAINER_ENTRY] != nullptr)
                set_fact(each, fact, json_incref(container->facts[fact]));
    return is_usable;
}

const char *container_name(const struct container *container)
{
    const json_t *names = json_object_get(container->facts[CONTAINER_ENTRY], "Names");
    const char *name = json_string_value(json_array_get(names, 0));

    return name != nullptr && name[0] == '/' ? name + 1 : container->id;
}

uint64_t container_lingers_at(const struct container *container)
{
    return is_signalled(container) ? container->stopped_ns + IPC_LINGER_S * NS_PER_S : UINT64_MAX;
}

enum container_state container_state(const struct container *container)
{
    return container->state == CONTAINER_RUNNING ? container->health : container->state;
}
