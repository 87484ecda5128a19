// SPDX-License-Identifier: MIT
#include "docker/labels.h"

#include "docker/docker.h"

#include "common/name.h"
#include "common/number.h"
#include "conf/value.h"
#include "ipc/checker.h"

#include <ctype.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define PREFIX "vipgossip."
#define BLANKS " \t"
/* As in the lists of variables. Compose keeps the quotes of `- vipgossip.ports="80,443"`. */
#define SEPARATORS   BLANKS "\r\n,\"'[]"
#define ITEM_JOINERS ":-/"
#define TYPOS_MAX    2
#define LETTERS_MAX  20 /* a key with more is too long to be a typo */

static unsigned count_mistakes(const struct ipc_mistakes *mistakes, const char *service)
{
    unsigned count = 0;

    for (unsigned i = 0; i < mistakes->count; i++)
        count += strcmp(mistakes->mistakes[i].service, service) == 0 ? 1 : 0;
    return count;
}

/* Replaces the last mistake of the service with the most, if that shares the list more evenly. */
static void replace_mistake(struct ipc_mistakes *mistakes, const struct ipc_mistake *mistake)
{
    unsigned most = count_mistakes(mistakes, mistake->service) + 1;
    struct ipc_mistake *slot = nullptr;

    for (unsigned i = mistakes->count; i-- > 0;) {
        const unsigned count = count_mistakes(mistakes, mistakes->mistakes[i].service);

        if (count > most) {
            most = count;
            slot = &mistakes->mistakes[i];
        }
    }
    if (slot != nullptr)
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
        replace_mistake(mistakes, &mistake);
}

/* Returns true if at most `typos` insertions, deletions or changes turn `a` into `b`. */
static bool is_within_typos(const char *a, const char *b, unsigned typos)
{
    for (; *a == *b; a++, b++)
        if (*a == '\0')
            return true;
    return typos > 0 && ((*a != '\0' && is_within_typos(a + 1, b, typos - 1)) ||
                         (*b != '\0' && is_within_typos(a, b + 1, typos - 1)) ||
                         (*a != '\0' && *b != '\0' && is_within_typos(a + 1, b + 1, typos - 1)));
}

/* Compares a key with `letters`, ignoring case, punctuation and a few typos. */
static bool resembles(const char *key, const char *letters)
{
    char own[LETTERS_MAX + 1] = "";
    size_t length = 0;

    for (; *key != '\0' && length < LETTERS_MAX; key++)
        if (isalnum((unsigned char)*key))
            own[length++] = (char)tolower((unsigned char)*key);
    return is_within_typos(own, letters, TYPOS_MAX);
}

static bool is_ours(const char *key)
{
    return strncasecmp(key, PREFIX, strlen(PREFIX)) == 0 || resembles(key, "vipgossipaddress") ||
           resembles(key, "vipgossipports") || resembles(key, "vipgossipegress");
}

/* Returns the label that one of our keys is, or was probably meant to be. */
static const char *meant_label(const char *key)
{
    if (strcasestr(key, "port") != nullptr || resembles(key, "vipgossipports"))
        return LABEL_PORTS;
    return strcasestr(key, "eg") != nullptr ? LABEL_EGRESS : LABEL_ADDRESS;
}

bool labels_are_ours(json_t *labels)
{
    const char *key;
    const json_t *value;

    json_object_foreach (labels, key, value)
        if (is_ours(key))
            return true;
    return false;
}

bool labels_are_one_off(const json_t *labels)
{
    return docker_string_is(labels, "com.docker.compose.oneoff", "True");
}

/* Returns a label, unless it comes from the image. An image that Compose has built names its
 * service, so that label still counts if Compose has also created the container. */
static const char *uninherited_label(const json_t *labels, const json_t *inherited, const char *key)
{
    static const char *const proofs[] = {"com.docker.compose.config-hash",
                                         "com.docker.compose.container-number"};
    bool is_own = !json_equal(json_object_get(labels, key), json_object_get(inherited, key));

    for (size_t i = 0; i < 2 && strcmp(key, LABEL_COMPOSE_SERVICE) == 0; i++)
        is_own =
            is_own || !docker_string_is(inherited, proofs[i], docker_string(labels, proofs[i]));
    return is_own ? docker_string(labels, key) : "";
}

static void find_service_name(const json_t *entry, const json_t *inherited, struct labels *ret)
{
    const json_t *labels = json_object_get(entry, "Labels");
    const json_t *names = json_object_get(entry, "Names");
    const char *name = uninherited_label(labels, inherited, LABEL_SWARM_SERVICE);
    const char *project = "";
    char whole[512];
    const json_t *each;
    size_t i;

    ret->is_of_swarm = name[0] != '\0';
    if (name[0] == '\0') {
        name = uninherited_label(labels, inherited, LABEL_COMPOSE_SERVICE);
        project = name[0] != '\0' ? docker_string(labels, "com.docker.compose.project") : "";
    }
    /* The other names, such as "/web/db", come from links. */
    json_array_foreach (names, i, each) {
        const char *text = json_string_value(each);

        if (name[0] != '\0')
            break;
        if (text != nullptr && text[0] != '\0' && strchr(text + 1, '/') == nullptr)
            name = text[0] == '/' ? text + 1 : text;
    }
    if (name[0] == '\0')
        name = docker_string(entry, "Id");
    ipc_text_set(ret->service, sizeof(ret->service), name[0] != '\0' ? name : "?");
    (void)snprintf(whole, sizeof(whole), "%.255s/%.255s", project, name);
    ret->id = name_id(whole);
}

/* Copies the next item of a list, and advances `list`. Blanks beside one of ITEM_JOINERS are
 * dropped. An overlong item ends in "...", so that it cannot be valid. Returns false at the end. */
static bool next_item(const char **list, char ret[static IPC_SUBJECT_MAX])
{
    const char *at = *list + strspn(*list, SEPARATORS);
    size_t length = 0;

    while (*at != '\0' && strchr(SEPARATORS, *at) == nullptr) {
        const char *next = at + 1 + strspn(at + 1, BLANKS);

        if (length < IPC_SUBJECT_MAX - 1)
            ret[length++] = *at;
        at = strchr(ITEM_JOINERS, *at) != nullptr || strspn(next, ITEM_JOINERS) > 0 ? next : at + 1;
    }
    ret[length] = '\0';
    if (length == IPC_SUBJECT_MAX - 1)
        memset(ret + length - 3, '.', 3);
    *list = at;
    return length > 0;
}

/* Reads a number up to `max`. Returns 0 if there is none. */
static unsigned parse_number(const char **text, unsigned max)
{
    uint64_t number;

    *text += number_scan(*text, 10, &number);
    return number <= max ? (unsigned)number : 0;
}

/* A prefix length is ignored, because the pool sets it. */
static bool parse_address(char *item, struct conf_address *ret)
{
    char *slash = strchr(item, '/');

    if (slash != nullptr) {
        const char *prefix = slash + 1;

        if (parse_number(&prefix, 128) == 0 || *prefix != '\0')
            return false;
        *slash = '\0';
    }
    return conf_address_parse(item, ret);
}

static bool parse_addresses(const char *list, struct labels *ret)
{
    char item[IPC_SUBJECT_MAX];

    while (next_item(&list, item)) {
        struct conf_address address;
        unsigned i = 0;

        if (!parse_address(item, &address))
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

/* Parses PORT or FIRST-LAST. Returns the number of ports, or 0. */
static unsigned parse_range(const char **text, uint16_t *ret_first)
{
    const unsigned first = parse_number(text, UINT16_MAX);
    unsigned last = first;

    if (**text == '-') {
        ++*text;
        last = parse_number(text, UINT16_MAX);
    }
    *ret_first = (uint16_t)first;
    return first != 0 && last >= first ? last - first + 1 : 0;
}

/* Parses RANGE[:TARGETS][/PROTOCOL] into its first port. Returns the number of ports, or 0. */
static unsigned parse_port(const char *text, struct ipc_port *ret)
{
    const unsigned count = parse_range(&text, &ret->port);

    ret->target = ret->port;
    if (*text == ':') {
        text++;
        if (parse_range(&text, &ret->target) != count)
            return 0;
    }
    ret->protocol = strcasecmp(text, "/udp") == 0 ? IPPROTO_UDP : IPPROTO_TCP;
    return *text == '\0' || ret->protocol == IPPROTO_UDP || strcasecmp(text, "/tcp") == 0 ? count
                                                                                          : 0;
}

/* Returns 0, or the kind of mistake. `subject` is then the entry that is wrong, or the limit. */
static unsigned parse_ports(const char *list, struct labels *ret,
                            char subject[static IPC_SUBJECT_MAX])
{
    while (next_item(&list, subject)) {
        struct ipc_port port;
        unsigned left = parse_port(subject, &port);

        if (left == 0)
            return IPC_MISTAKE_BAD_PORTS;
        for (; left > 0; left--, port.port++, port.target++) {
            unsigned i = 0;

            while (i < ret->port_count &&
                   (ret->ports[i].port != port.port || ret->ports[i].protocol != port.protocol))
                i++;
            if (i == IPC_PORTS_MAX) {
                (void)snprintf(subject, IPC_SUBJECT_MAX, "%d", IPC_PORTS_MAX);
                return IPC_MISTAKE_MANY_PORTS;
            }
            if (i == ret->port_count)
                ret->ports[ret->port_count++] = port;
            else if (ret->ports[i].target != port.target)
                return IPC_MISTAKE_BAD_PORTS;
        }
    }
    return ret->port_count > 0 ? 0 : IPC_MISTAKE_BAD_PORTS;
}

/* Accepts the same words as the configuration. YAML may have turned an unquoted yes into True. */
static bool parse_boolean(const char *text, bool *ret)
{
    char word[IPC_SUBJECT_MAX];
    char surplus[IPC_SUBJECT_MAX];

    return next_item(&text, word) && !next_item(&text, surplus) && conf_boolean_parse(word, ret);
}

/* Reads vipgossip.egress, after the other labels. No mistake in it costs the service its address.
 */
static void read_egress(const json_t *labels, const char *value, struct labels *ret,
                        struct ipc_mistakes *mistakes)
{
    if (!parse_boolean(value, &ret->wants_egress))
        labels_add_mistake(mistakes, IPC_MISTAKE_BAD_EGRESS, ret->service, value);
    if (!ret->wants_egress || json_object_get(labels, LABEL_PORTS) != nullptr)
        return;
    if (ret->address_count > 0)
        labels_add_mistake(mistakes, IPC_MISTAKE_EGRESS_ALONE, ret->service, LABEL_PORTS);
    else if (json_object_get(labels, LABEL_ADDRESS) == nullptr)
        labels_add_mistake(mistakes, IPC_MISTAKE_EGRESS_ALONE, ret->service, LABEL_ADDRESS);
}

void labels_read(const json_t *entry, const json_t *inherited, struct labels *ret,
                 struct ipc_mistakes *mistakes)
{
    json_t *labels = json_object_get(entry, "Labels");
    const char *addresses = nullptr;
    const char *ports = nullptr;
    const char *egress = "no";
    char item[IPC_SUBJECT_MAX];
    bool has_typo = false;
    bool wants_ports = false;
    const char *key;
    const json_t *label;

    memset(ret, 0, sizeof(*ret));
    find_service_name(entry, inherited, ret);
    json_object_foreach (labels, key, label) {
        const char **value = strcmp(key, LABEL_ADDRESS) == 0  ? &addresses
                             : strcmp(key, LABEL_PORTS) == 0  ? &ports
                             : strcmp(key, LABEL_EGRESS) == 0 ? &egress
                                                              : nullptr;

        if (json_equal(label, json_object_get(inherited, key))) {
            if (value != nullptr)
                labels_add_mistake(mistakes, IPC_MISTAKE_INHERITED, ret->service, key);
            wants_ports = wants_ports || value == &ports;
        } else if (value != nullptr) {
            *value = docker_string(labels, key);
        } else if (is_ours(key)) {
            labels_add_mistake(mistakes, IPC_MISTAKE_MISSPELT, ret->service, key);
            has_typo = true;
            wants_ports = wants_ports || strcmp(meant_label(key), LABEL_PORTS) == 0;
        }
    }
    if (addresses == nullptr && ports != nullptr && !has_typo)
        labels_add_mistake(mistakes, IPC_MISTAKE_NO_ADDRESS, ret->service, "");
    if (addresses != nullptr && !parse_addresses(addresses, ret)) {
        labels_add_mistake(mistakes, IPC_MISTAKE_BAD_ADDRESS, ret->service, addresses);
        ret->address_count = 0;
    }
    const unsigned kind = ports != nullptr ? parse_ports(ports, ret, item) : 0;

    if (kind != 0) {
        labels_add_mistake(mistakes, (enum ipc_mistake_kind)kind, ret->service, item);
        ret->address_count = 0;
    }
    if (ports == nullptr && wants_ports)
        ret->address_count = 0; /* it would expose all ports of the host */
    read_egress(labels, egress, ret, mistakes);
}

void labels_read_service(const json_t *service, struct labels *ret)
{
    const json_t *spec = json_object_get(service, "Spec");
    const json_t *mode = json_object_get(spec, "Mode");
    const json_t *replicas = json_object_get(json_object_get(mode, "Replicated"), "Replicas");
    const json_t *task = json_object_get(json_object_get(spec, "TaskTemplate"), "ContainerSpec");

    memset(ret, 0, sizeof(*ret));
    ipc_text_set(ret->service, sizeof(ret->service), docker_string(spec, "Name"));
    if ((json_integer_value(replicas) <= 0 && json_object_get(mode, "Global") == nullptr) ||
        ret->service[0] == '\0' ||
        !parse_addresses(docker_string(json_object_get(task, "Labels"), LABEL_ADDRESS), ret))
        ret->address_count = 0;
}

void labels_check_services(const json_t *services, struct ipc_mistakes *mistakes)
{
    const json_t *service;
    size_t i;

    json_array_foreach (services, i, service) {
        const json_t *spec = json_object_get(service, "Spec");
        const json_t *task = json_object_get(spec, "TaskTemplate");
        const json_t *visible = json_object_get(json_object_get(task, "ContainerSpec"), "Labels");
        json_t *labels = json_object_get(spec, "Labels");
        const char *key;
        const json_t *value;

        json_object_foreach (labels, key, value) {
            const char *meant = meant_label(key);

            if (is_ours(key) && json_object_get(visible, meant) == nullptr)
                labels_add_mistake(mistakes, IPC_MISTAKE_DEPLOY_LABELS, docker_string(spec, "Name"),
                                   key);
        }
    }
}
