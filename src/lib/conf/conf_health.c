// SPDX-License-Identifier: MIT
/*
 * Sections check. Their text has any length, so it goes into the common pool conf.words.
 */
#include "conf_internal.h"

#include "text/secret.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#define WEIGHT_MAX    254
#define DOCKER_SOCKET "/var/run/docker.sock"
#define ALPHANUMERIC  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

static const struct conf_range interval_range = {100 * NS_PER_MS, 60 * NS_PER_M};
static const struct conf_range timeout_range = {10 * NS_PER_MS, 1 * NS_PER_M};
static const struct conf_range grace_range = {0, 10 * NS_PER_M};
static const struct conf_range count_range = {1, 100};
static const struct conf_range status_range = {100, 599};

static conf_setter set_docker, set_container, set_docker_socket, set_dns, set_server, set_ca_file,
    set_cert_file, set_cert_key_file, set_insecure, set_http, set_unix_socket, set_status,
    set_contains, set_header, set_tcp, set_exec, set_process, set_interface, set_gateway,
    set_interval, set_timeout, set_rise, set_fall, set_weight, set_role, set_user,
    set_rise_at_start, set_vip, set_grace;

const struct conf_keyword conf_keywords_check[] = {
    {"docker", false, set_docker},       /* Docker's socket: the engine is up, its swarm active */
    {"container", false, set_container}, /* of that service or name runs here */
    {"docker_socket", false, set_docker_socket}, /* ... says this engine */
    {"http", false, set_http},                   /* URL that is asked for */
    {"unix_socket", false, set_unix_socket},     /* ... through this socket */
    {"status", false, set_status},               /* ... and answered with one of these */
    {"contains", false, set_contains},           /* ... and with this text in it */
    {"header", true, set_header},                /* ... when asked with these */
    {"grace", false, set_grace},                 /* ... or not at all, for this long */
    {"ca_file", false, set_ca_file},             /* ... by a server that this CA has signed */
    {"cert_file", false, set_cert_file},         /* ... to a client with this certificate */
    {"cert_key_file", false, set_cert_key_file}, /* ... and key */
    {"insecure", false, set_insecure},           /* ... by any server */
    {"dns", false, set_dns},                     /* a name resolves */
    {"server", false, set_server},               /* ... at this server */
    {"tcp", false, set_tcp},                     /* host:port that takes a connection */
    {"exec", true, set_exec},                    /* program and arguments that exit with 0 */
    {"user", false, set_user},                   /* ... as this user */
    {"process", false, set_process},     /* a process of that name, or of that pidfile, runs */
    {"interface", false, set_interface}, /* an interface has a carrier */
    {"gateway", false, set_gateway},     /* a neighbour answers ARP or neighbour solicitations */
    {"interval", false, set_interval},   /* between two starts */
    {"timeout", false, set_timeout},     /* after which it has failed */
    {"rise", false, set_rise},           /* good results in a row that count */
    {"rise_at_start", false, set_rise_at_start}, /* ... after the start too */
    {"fall", false, set_fall},                   /* bad ones */
    {"weight", false, set_weight},               /* added to the priority while it fails */
    {"role", false, set_role},                   /* its VIPs belong where it passes */
    {"vip", true, set_vip},                      /* only for these */
    {NULL, false, NULL},
};

int conf_check_add(struct conf_draft *draft, const struct conf_place *place, const char *name)
{
    struct conf *conf = &draft->conf;
    struct conf_check *check = &conf->checks[conf->check_count];
    if (conf->check_count == CONF_CHECKS_MAX)
        return conf_fail(place, "too many checks; the limit is %d", CONF_CHECKS_MAX);
    if (conf_value_name(place, name, check->name) < 0)
        return -1;
    for (int i = 0; i < conf->check_count; i++) {
        if (strcmp(conf->checks[i].name, check->name) == 0)
            return conf_fail(place, "\"%s\" is defined twice; names must be unique", check->name);
    }
    check->rise_at_start = true;
    check->fall = 3;
    check->interval_ns = NS_PER_S;
    check->timeout_ns = 500 * NS_PER_MS;
    check->status_min = 200;
    check->status_max = 399;
    return conf->check_count++;
}

static int check_tls(const struct conf_target *target, const struct conf_place *place)
{
    const struct conf *conf = &target->draft->conf;
    const struct conf_check *check = &conf->checks[target->check];
    if (target->tls_key != NULL && strncmp(conf_word(conf, &check->target, 0), "https:", 6) != 0)
        return conf_fail(place, "\"%s\" has %s, which applies only to an https URL", check->name,
                         target->tls_key);
    if (check->cert_key_file.count > 0 && check->cert_file.count == 0)
        return conf_fail(place, "\"%s\" has cert_key_file, but no cert_file", check->name);
    if (check->insecure && check->ca_file.count > 0)
        return conf_fail(place,
                         "\"%s\" has ca_file, which insecure would ignore; remove one of them",
                         check->name);
    return 0;
}

/* The defaults that depend on the kind. */
static int complete(struct conf_target *target, const struct conf_place *place)
{
    struct conf_check *check = &target->draft->conf.checks[target->check];
    /* A container is started, or found healthy, once: asking again adds nothing. */
    if (check->rise == 0)
        check->rise = check->kind == CONF_CHECK_CONTAINER ? 1 : 2;
    if (check->kind == CONF_CHECK_CONTAINER && check->socket.count == 0)
        return set_docker_socket(target, place, DOCKER_SOCKET);
    if (check->kind == CONF_CHECK_DNS && check->server.count == 0)
        return set_server(target, place, "127.0.0.1");
    return 0;
}

int conf_check_end(struct conf_target *target, const struct conf_place *place)
{
    const struct conf_check *check = &target->draft->conf.checks[target->check];
    if (check->kind == CONF_CHECK_NONE)
        return conf_fail(place,
                         "\"%s\" has nothing to check; set one of docker, container, http, dns, "
                         "tcp, exec, process, interface or gateway",
                         check->name);
    for (unsigned kind = 0; kind < CONF_CHECK_KIND_COUNT; kind++) {
        if (kind != check->kind && target->key_of_kind[kind] != NULL)
            return conf_fail(place, "\"%s\" has %s, which applies only to %s checks", check->name,
                             target->key_of_kind[kind],
                             conf_check_kind_name((enum conf_check_kind)kind));
    }
    if (check->role && check->weight != 0)
        return conf_fail(place,
                         "\"%s\" has both role and weight, but a node without the role never holds "
                         "the VIP; remove one of them",
                         check->name);
    return check_tls(target, place) < 0 ? -1 : complete(target, place);
}

static struct conf_check *check_of(const struct conf_target *target)
{
    return &target->draft->conf.checks[target->check];
}

/* A check looks at one thing. */
static int set_kind(const struct conf_target *target, const struct conf_place *place,
                    enum conf_check_kind kind)
{
    struct conf_check *check = check_of(target);
    if (check->kind != CONF_CHECK_NONE && check->kind != kind)
        return conf_fail(place, "\"%s\" already has %s; add a second check instead", check->name,
                         conf_check_kind_name((enum conf_check_kind)check->kind));
    check->kind = (uint8_t)kind;
    return 0;
}

static int set_target(const struct conf_target *target, const struct conf_place *place,
                      enum conf_check_kind kind, const char *text)
{
    if (set_kind(target, place, kind) < 0)
        return -1;
    return conf_words_add(&target->draft->conf, place, &check_of(target)->target, text);
}

static bool has_control_characters(const char *text)
{
    for (; *text != '\0'; text++) {
        if ((unsigned char)*text < ' ' || *text == 0x7f)
            return true;
    }
    return false;
}

static int set_docker(struct conf_target *target, const struct conf_place *place, const char *text)
{
    if (set_kind(target, place, CONF_CHECK_DOCKER) < 0)
        return -1;
    return conf_socket_add_engine(&target->draft->conf, place, &check_of(target)->target, text);
}

/* The user and the query of a URL may be secrets. */
static int fail_url(const struct conf_place *place, const char *text)
{
    const char *at = strrchr(text, '@');
    const char *shown = at != NULL ? at : text;
    const size_t length = strcspn(shown, "?");
    return conf_fail(place,
                     "\"%s%.*s\" is not a valid URL; expected http:// or https://, such as "
                     "http://127.0.0.1:8080/health",
                     at != NULL ? "..." : "", length < 64 ? (int)length : 64, shown);
}

static int set_http(struct conf_target *target, const struct conf_place *place, const char *text)
{
    static const char *const schemes[] = {"http://", "https://"};
    bool known = false;
    for (size_t i = 0; i < sizeof(schemes) / sizeof(schemes[0]); i++)
        known |=
            strncmp(text, schemes[i], strlen(schemes[i])) == 0 && text[strlen(schemes[i])] != '\0';
    if (!known || strchr(text, ' ') != NULL || has_control_characters(text))
        return fail_url(place, text);
    const char *host = strchr(text, '/') + 2;
    const char *end = host + strcspn(host, "/?#");
    if (conf_slip_is_other_port(text, end) && memchr(host, ':', (size_t)(end - host)) == NULL)
        return conf_fail(place, "a URL has its port after a colon, not after #");
    if (conf_socket_check_host(place, host) < 0)
        return -1;
    return set_target(target, place, CONF_CHECK_HTTP, text);
}

static int set_unix_socket(struct conf_target *target, const struct conf_place *place,
                           const char *text)
{
    target->key_of_kind[CONF_CHECK_HTTP] = place->key;
    const char *path = conf_socket_path(place, text);
    return path != NULL
               ? conf_words_add(&target->draft->conf, place, &check_of(target)->socket, path)
               : -1;
}

static int set_docker_socket(struct conf_target *target, const struct conf_place *place,
                             const char *text)
{
    target->key_of_kind[CONF_CHECK_CONTAINER] = place->key;
    return conf_socket_add_engine(&target->draft->conf, place, &check_of(target)->socket, text);
}

static int set_container(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    if (text[0] == '\0' || text[strspn(text, ALPHANUMERIC "_.-")] != '\0')
        return conf_fail(place,
                         "\"%.64s\" is not a service or container name; expected letters, digits "
                         "and _.-, such as proxy_traefik",
                         text);
    if (conf_slip_is_off(text) || conf_slip_is_on(text))
        return conf_fail(place,
                         "\"%s\" would be read as the name of a service; give the name that "
                         "'docker service ls' or 'docker ps' shows, or %s",
                         text, place->file != NULL ? "remove the check" : "unset the variable");
    return set_target(target, place, CONF_CHECK_CONTAINER, text);
}

static bool is_dns_name(const char *text)
{
    const char *label = text;
    do {
        const size_t length = strspn(label, ALPHANUMERIC "_-");
        if (length == 0 || length > CONF_LABEL_MAX)
            return false;
        label += length;
    } while (*label == '.' && *++label != '\0');
    return *label == '\0' && strlen(text) <= CONF_HOST_MAX;
}

static int set_dns(struct conf_target *target, const struct conf_place *place, const char *text)
{
    if (!is_dns_name(text))
        return conf_fail(place, "\"%.64s\" is not a DNS name; expected a name such as pi.hole",
                         text);
    return set_target(target, place, CONF_CHECK_DNS, text);
}

/* Takes "ADDRESS#PORT" apart, as Pi-hole and dnsmasq write it. */
static bool split_at_hash(const char *text, char host[static CONF_HOST_MAX + 1], uint16_t *port)
{
    char whole[CONF_HOST_MAX + 16];
    const size_t length = strcspn(text, "#");
    if (text[length] != '#' || strlen(text) > CONF_HOST_MAX)
        return false;
    (void)snprintf(whole, sizeof(whole), "[%.*s]:%s", (int)length, text, text + length + 1);
    return conf_split_host_port(whole, host, port);
}

static int set_server(struct conf_target *target, const struct conf_place *place, const char *text)
{
    char host[CONF_HOST_MAX + 1];
    char server[CONF_HOST_MAX + 16];
    struct in6_addr unused;
    uint16_t port = 53;
    target->key_of_kind[CONF_CHECK_DNS] = place->key;
    if (!split_at_hash(text, host, &port) && !conf_split_host_port(text, host, &port))
        (void)snprintf(host, sizeof(host), "%s", text);
    if (inet_pton(AF_INET, host, &unused) == 1)
        (void)snprintf(server, sizeof(server), "%s:%u", host, port);
    else if (inet_pton(AF_INET6, host, &unused) == 1)
        (void)snprintf(server, sizeof(server), "[%s]:%u", host, port);
    else
        return conf_fail(place,
                         "\"%.64s\" is not a DNS server address; expected an address such as "
                         "127.0.0.1, 127.0.0.1:5335 or [::1]:53",
                         text);
    return conf_words_add(&target->draft->conf, place, &check_of(target)->server, server);
}

static int set_tls_file(struct conf_target *target, const struct conf_place *place,
                        struct conf_words *words, const char *text)
{
    char path[CONF_PATH_MAX + 1];
    target->key_of_kind[CONF_CHECK_HTTP] = target->tls_key = place->key;
    if (conf_value_path(place, text, CONF_PATH_MAX, path) < 0)
        return -1;
    return conf_words_add(&target->draft->conf, place, words, path);
}

static int set_ca_file(struct conf_target *target, const struct conf_place *place, const char *text)
{
    return set_tls_file(target, place, &check_of(target)->ca_file, text);
}

static int set_cert_file(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    return set_tls_file(target, place, &check_of(target)->cert_file, text);
}

static int set_cert_key_file(struct conf_target *target, const struct conf_place *place,
                             const char *text)
{
    return set_tls_file(target, place, &check_of(target)->cert_key_file, text);
}

static int set_insecure(struct conf_target *target, const struct conf_place *place,
                        const char *text)
{
    target->key_of_kind[CONF_CHECK_HTTP] = target->tls_key = place->key;
    return conf_value_boolean(place, text, &check_of(target)->insecure);
}

/* "200" or "200-399". */
static int set_status(struct conf_target *target, const struct conf_place *place, const char *text)
{
    struct conf_check *check = check_of(target);
    const char *dash = strchr(text, '-');
    char first[8] = "";
    uint64_t min, max;
    target->key_of_kind[CONF_CHECK_HTTP] = place->key;
    size_t length = dash != NULL ? (size_t)(dash - text) : strlen(text);
    if (length < sizeof(first))
        memcpy(first, text, length);
    if (conf_value_number(place, first, status_range, &min) < 0 ||
        conf_value_number(place, dash != NULL ? dash + 1 : first, status_range, &max) < 0)
        return -1;
    if (min > max)
        return conf_fail(place,
                         "\"%.64s\" is not a valid range; expected a status such as 200, or a "
                         "range such as \"200-399\"",
                         text);
    check->status_min = (uint16_t)min;
    check->status_max = (uint16_t)max;
    return 0;
}

static int set_contains(struct conf_target *target, const struct conf_place *place,
                        const char *text)
{
    target->key_of_kind[CONF_CHECK_HTTP] = place->key;
    if (text[0] == '\0')
        return conf_fail(
            place,
            "empty, so every response would match; give the expected text, or remove the key");
    return conf_words_add(&target->draft->conf, place, &check_of(target)->contains, text);
}

static int set_header(struct conf_target *target, const struct conf_place *place, const char *text)
{
    const char *colon = strchr(text, ':');
    target->key_of_kind[CONF_CHECK_HTTP] = place->key;
    if (colon == NULL || colon == text || has_control_characters(text))
        return conf_fail(place, "not a valid header; expected \"Name: value\"");
    return conf_words_add(&target->draft->conf, place, &check_of(target)->headers, text);
}

static int set_tcp(struct conf_target *target, const struct conf_place *place, const char *text)
{
    char host[CONF_HOST_MAX + 1];
    uint16_t port;
    if (!conf_split_host_port(text, host, &port))
        return conf_fail(
            place,
            "\"%.64s\" is not HOST:PORT, such as 127.0.0.1:80, web.example:443 or [2001:db8::1]:80",
            text);
    return conf_socket_check_host(place, text) < 0
               ? -1
               : set_target(target, place, CONF_CHECK_TCP, text);
}

static int set_exec(struct conf_target *target, const struct conf_place *place, const char *text)
{
    if (set_kind(target, place, CONF_CHECK_EXEC) < 0)
        return -1;
    return conf_add_argument(target, place, &check_of(target)->target, text);
}

static int set_process(struct conf_target *target, const struct conf_place *place, const char *text)
{
    bool is_name = strchr(text, '/') == NULL;
    if (text[0] == '\0' || strlen(text) > CONF_PATH_MAX || (!is_name && text[0] != '/') ||
        has_control_characters(text) || secret_has_key(text))
        return conf_fail(
            place, "\"%.64s\" is not a process name or the absolute path of a PID file", text);
    return set_target(target, place, CONF_CHECK_PROCESS, text);
}

static int set_interface(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    char name[16];
    if (conf_value_interface(place, text, name) < 0)
        return -1;
    return set_target(target, place, CONF_CHECK_INTERFACE, text);
}

static int set_gateway(struct conf_target *target, const struct conf_place *place, const char *text)
{
    struct conf_address address;
    char canonical[CONF_ADDRESS_TEXT];
    if (conf_value_node_address(place, text, &address) < 0)
        return -1;
    return set_target(target, place, CONF_CHECK_GATEWAY,
                      conf_address_text(&address, false, canonical));
}

static int set_interval(struct conf_target *target, const struct conf_place *place,
                        const char *text)
{
    return conf_value_duration(place, text, interval_range, &check_of(target)->interval_ns);
}

static int set_timeout(struct conf_target *target, const struct conf_place *place, const char *text)
{
    return conf_value_duration(place, text, timeout_range, &check_of(target)->timeout_ns);
}

static int set_grace(struct conf_target *target, const struct conf_place *place, const char *text)
{
    target->key_of_kind[CONF_CHECK_HTTP] = place->key;
    return conf_value_duration(place, text, grace_range, &check_of(target)->grace_ns);
}

static int set_rise(struct conf_target *target, const struct conf_place *place, const char *text)
{
    uint64_t count;
    if (conf_value_number(place, text, count_range, &count) < 0)
        return -1;
    check_of(target)->rise = (uint8_t)count;
    return 0;
}

static int set_fall(struct conf_target *target, const struct conf_place *place, const char *text)
{
    uint64_t count;
    if (conf_value_number(place, text, count_range, &count) < 0)
        return -1;
    check_of(target)->fall = (uint8_t)count;
    return 0;
}

static int set_weight(struct conf_target *target, const struct conf_place *place, const char *text)
{
    bool negative = text[0] == '-';
    struct conf_error unused;
    struct conf_place quiet = {NULL, 0, NULL, &unused};
    uint64_t number;
    if (conf_value_number(&quiet, text + (negative ? 1 : 0), (struct conf_range){1, WEIGHT_MAX},
                          &number) < 0)
        return conf_fail(place, "\"%.64s\" is not a valid weight; expected -%d to -1 or 1 to %d",
                         text, WEIGHT_MAX, WEIGHT_MAX);
    check_of(target)->weight = (int16_t)(negative ? -(int)number : (int)number);
    return 0;
}

static int set_user(struct conf_target *target, const struct conf_place *place, const char *text)
{
    target->key_of_kind[CONF_CHECK_EXEC] = "user";
    return conf_set_user(target, place, &check_of(target)->user, text);
}

static int set_rise_at_start(struct conf_target *target, const struct conf_place *place,
                             const char *text)
{
    return conf_value_boolean(place, text, &check_of(target)->rise_at_start);
}

static int set_role(struct conf_target *target, const struct conf_place *place, const char *text)
{
    return conf_value_boolean(place, text, &check_of(target)->role);
}

static int set_vip(struct conf_target *target, const struct conf_place *place, const char *text)
{
    const struct conf *conf = &target->draft->conf;
    for (int i = 0; i < conf->vip_count; i++) {
        if (strcmp(conf->vips[i].name, text) == 0) {
            check_of(target)->vips |= UINT32_C(1) << i;
            return 0;
        }
    }
    char names[256] = "";
    for (int i = 0; i < conf->vip_count; i++)
        conf_append(names, sizeof(names), "%s%s", i == 0 ? "" : ", ", conf->vips[i].name);
    return conf_fail(place, "\"%.64s\" is not a configured VIP; the VIPs are: %s", text, names);
}
