// SPDX-License-Identifier: MIT
#include "labels.h"

#include "docker.h"

#include "common/name.h"
#include "ipc/checker.h"

#include <ctype.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define PREFIX      "vipgossip."
#define SPACES      " \t\r\n"
#define TYPOS_MAX   2
#define LETTERS_MAX 20 /* a key with more is too long to be a typo */

static unsigned count_mistakes(const struct ipc_mistakes *mistakes, const char *service)
{
    unsigned count = 0;

    for (unsigned i = 0; i < mistakes->count; i++)
        count += strcmp(mistakes->mistakes[i].service, service) == 0 ? 1 : 0;
    return count;
}

/* Replaces the last mistake of the service with the most, if that shares the list more evenly. */
static void displace(struct ipc_mistakes *mistakes, const struct ipc_mistake *mistake)
{
    unsigned most = count_mistakes(mistakes, mistake->service) + 1;
    struct ipc_mistake *slot = NULL;

    for (unsigned i = mistakes->count; i-- > 0;) {
        const unsigned count = count_mistakes(mistakes, mistakes->mistakes[i].service);

        if (count > most) {
            most = count;
            slot = &mistakes->mistakes[i];
        }
    }
    if (slot != NULL)
        *slot = *mistake;
}

void labels_add_mistake(struct ipc_mistakes *mistakes, enum ipc_mistake_kind kind,
                        const char *service, const char *subject)
{
    struct ipc_mistake mistake = {.kind = kind};

    ipc_text_set(mistake.service, sizeof(mistake.service), service);
    ipc_text_set(mistake.subject, sizeof(mistake.subject), subject);
    for (unsigned i = 0; i < mistakes->count; i++)
        if (memcmp(&mistakes->mistakes[i], &mistake, sizeof(mistake)) == 0)
            return;
    if (mistakes->count < IPC_MISTAKES_MAX)
        mistakes->mistakes[mistakes->count++] = mistake;
    else
        displace(mistakes, &mistake);
}

/* Returns true if at most `typos` insertions, deletions or changes turn `a` into `b`. */
static bool is_near(const char *a, const char *b, unsigned typos)
{
    for (; *a == *b; a++, b++)
        if (*a == '\0')
            return true;
    return typos > 0 && ((*a != '\0' && is_near(a + 1, b, typos - 1)) ||
                         (*b != '\0' && is_near(a, b + 1, typos - 1)) ||
                         (*a != '\0' && *b != '\0' && is_near(a + 1, b + 1, typos - 1)));
}

/* Compares a key with `letters`, ignoring case, punctuation and a few typos. */
static bool resembles(const char *key, const char *letters)
{
    char own[LETTERS_MAX + 1] = "";
    size_t length = 0;

    for (; *key != '\0' && length < LETTERS_MAX; key++)
        if (isalnum((unsigned char)*key))
            own[length++] = (char)tolower((unsigned char)*key);
    return is_near(own, letters, TYPOS_MAX);
}

static bool is_ours(const char *key)
{
    return strncasecmp(key, PREFIX, strlen(PREFIX)) == 0 || resembles(key, "vipgossipaddress") ||
           resembles(key, "vipgossipports");
}

static bool is_about_ports(const char *key)
{
    return strcasestr(key, "port") != NULL || resembles(key, "vipgossipports");
}

bool labels_are_ours(json_t *labels)
{
    for (void *at = json_object_iter(labels); at != NULL; at = json_object_iter_next(labels, at))
        if (is_ours(json_object_iter_key(at)))
            return true;
    return false;
}

bool labels_are_one_off(const json_t *labels)
{
    return docker_string_is(labels, "com.docker.compose.oneoff", "True");
}

static void name_service(const json_t *entry, struct labels *ret)
{
    const json_t *labels = json_object_get(entry, "Labels");
    const json_t *names = json_object_get(entry, "Names");
    const char *name = docker_string(labels, LABEL_SWARM_SERVICE);
    const char *project = "";
    char whole[512];

    if (name[0] == '\0') {
        name = docker_string(labels, LABEL_COMPOSE_SERVICE);
        project = name[0] != '\0' ? docker_string(labels, "com.docker.compose.project") : "";
    }
    /* The other names, such as "/web/db", come from links. */
    for (size_t i = 0; name[0] == '\0' && i < json_array_size(names); i++) {
        const char *text = json_string_value(json_array_get(names, i));

        if (text != NULL && text[0] != '\0' && strchr(text + 1, '/') == NULL)
            name = text[0] == '/' ? text + 1 : text;
    }
    if (name[0] == '\0')
        name = docker_string(entry, "Id");
    ipc_text_set(ret->service, sizeof(ret->service), name[0] != '\0' ? name : "?");
    (void)snprintf(whole, sizeof(whole), "%.255s/%.255s", project, name);
    ret->id = name_id(whole);
}

/* Copies the next item of a comma-separated list, without the spaces around it, and advances
 * `list`. An overlong item ends in "...", so that it cannot be valid. Returns false at the end. */
static bool next_item(const char **list, char ret[static IPC_SUBJECT_MAX])
{
    const char *start = *list + strspn(*list, SPACES ",");
    size_t length = strcspn(start, ",");

    *list = start + length;
    while (length > 0 && strchr(SPACES, start[length - 1]) != NULL)
        length--;
    if (length < IPC_SUBJECT_MAX)
        (void)snprintf(ret, IPC_SUBJECT_MAX, "%.*s", (int)length, start);
    else
        (void)snprintf(ret, IPC_SUBJECT_MAX, "%.*s...", IPC_SUBJECT_MAX - 4, start);
    return length > 0;
}

static bool parse_addresses(const char *list, struct labels *ret)
{
    char item[IPC_SUBJECT_MAX];

    while (next_item(&list, item)) {
        struct conf_address address;
        unsigned i = 0;

        if (!conf_address_parse(item, &address))
            return false;
        while (i < ret->address_count && ret->addresses[i].family != address.family)
            i++;
        if (i == ret->address_count)
            ret->addresses[ret->address_count++] = address;
        else if (!conf_address_equal(&ret->addresses[i], &address))
            return false;
    }
    return ret->address_count > 0;
}

/* Reads a port number and the spaces around it. Returns 0 if there is none. */
static uint16_t parse_number(const char **text)
{
    const char *start = *text + strspn(*text, SPACES);
    const size_t digits = strspn(start, "0123456789");
    const unsigned long number = digits > 0 ? strtoul(start, NULL, 10) : 0;

    *text = start + digits + strspn(start + digits, SPACES);
    return number <= UINT16_MAX ? (uint16_t)number : 0;
}

/* Parses PORT[:TARGET][/PROTOCOL]. */
static bool parse_port(const char *text, struct ipc_port *ret)
{
    const char *protocol = "tcp";

    ret->port = ret->target = parse_number(&text);
    if (*text == ':') {
        text++;
        ret->target = parse_number(&text);
    }
    if (*text == '/')
        protocol = text + 1 + strspn(text + 1, SPACES);
    else if (*text != '\0')
        return false;
    ret->protocol = strcasecmp(protocol, "udp") == 0 ? IPPROTO_UDP : IPPROTO_TCP;
    return ret->port != 0 && ret->target != 0 &&
           (ret->protocol == IPPROTO_UDP || strcasecmp(protocol, "tcp") == 0);
}

/* On failure, `item` is the entry that is wrong, or empty if the list is. */
static bool parse_ports(const char *list, struct labels *ret, char item[static IPC_SUBJECT_MAX])
{
    while (next_item(&list, item)) {
        struct ipc_port port;
        unsigned i = 0;

        if (!parse_port(item, &port))
            return false;
        while (i < ret->port_count &&
               (ret->ports[i].port != port.port || ret->ports[i].protocol != port.protocol))
            i++;
        if (i == IPC_PORTS_MAX || (i < ret->port_count && ret->ports[i].target != port.target))
            return false;
        if (i == ret->port_count)
            ret->ports[ret->port_count++] = port;
    }
    return ret->port_count > 0;
}

void labels_read(const json_t *entry, const json_t *inherited, struct labels *ret,
                 struct ipc_mistakes *mistakes)
{
    json_t *labels = json_object_get(entry, "Labels");
    const char *addresses = NULL;
    const char *ports = NULL;
    char item[IPC_SUBJECT_MAX];
    bool has_typo = false;
    bool wants_ports = false;

    memset(ret, 0, sizeof(*ret));
    name_service(entry, ret);
    for (void *at = json_object_iter(labels); at != NULL; at = json_object_iter_next(labels, at)) {
        const char *key = json_object_iter_key(at);
        const bool is_known = strcmp(key, LABEL_ADDRESS) == 0 || strcmp(key, LABEL_PORTS) == 0;

        if (json_equal(json_object_iter_value(at), json_object_get(inherited, key))) {
            if (is_known)
                labels_add_mistake(mistakes, IPC_MISTAKE_INHERITED, ret->service, key);
            wants_ports = wants_ports || strcmp(key, LABEL_PORTS) == 0;
        } else if (is_known) {
            *(strcmp(key, LABEL_PORTS) == 0 ? &ports : &addresses) = docker_string(labels, key);
        } else if (is_ours(key)) {
            labels_add_mistake(mistakes, IPC_MISTAKE_MISSPELT, ret->service, key);
            has_typo = true;
            wants_ports = wants_ports || is_about_ports(key);
        }
    }
    if (addresses == NULL && ports != NULL && !has_typo)
        labels_add_mistake(mistakes, IPC_MISTAKE_NO_ADDRESS, ret->service, "");
    if (addresses != NULL && !parse_addresses(addresses, ret)) {
        labels_add_mistake(mistakes, IPC_MISTAKE_BAD_ADDRESS, ret->service, addresses);
        ret->address_count = 0;
    }
    if (ports != NULL && !parse_ports(ports, ret, item)) {
        labels_add_mistake(mistakes, IPC_MISTAKE_BAD_PORTS, ret->service, item);
        ret->address_count = 0;
    }
    if (ports == NULL && wants_ports)
        ret->address_count = 0; /* it would expose all ports of the host */
}

void labels_check_services(const json_t *services, struct ipc_mistakes *mistakes)
{
    for (size_t i = 0; i < json_array_size(services); i++) {
        const json_t *spec = json_object_get(json_array_get(services, i), "Spec");
        const json_t *task = json_object_get(spec, "TaskTemplate");
        const json_t *visible = json_object_get(json_object_get(task, "ContainerSpec"), "Labels");
        json_t *labels = json_object_get(spec, "Labels");

        for (void *at = json_object_iter(labels); at != NULL;
             at = json_object_iter_next(labels, at)) {
            const char *key = json_object_iter_key(at);
            const char *meant = is_about_ports(key) ? LABEL_PORTS : LABEL_ADDRESS;

            if (is_ours(key) && json_object_get(visible, meant) == NULL)
                labels_add_mistake(mistakes, IPC_MISTAKE_DEPLOY_LABELS, docker_string(spec, "Name"),
                                   key);
        }
    }
}
