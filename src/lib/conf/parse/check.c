// SPDX-License-Identifier: MIT
/* Parsers for the values of check keys. */
#include "parse/check.h"

#include "model/fail.h"
#include "model/typo.h"
#include "parse/value.h"

#include "common/name.h"
#include "conf/url.h"
#include "text/buffer.h"
#include "text/secret.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define DOCKER_PORT 2375 /* without TLS */

static bool has_control_characters(const char *text)
{
    for (; *text != '\0'; text++)
        if ((unsigned char)*text < ' ' || *text == 0x7f)
            return true;
    return false;
}

/* Refuses USER:PASSWORD@HOST before another error can quote it. */
static int check_no_user(const struct conf_input *in)
{
    if (strchr(in->text, '@') == nullptr)
        return 0;
    return conf_fail(in->place, "takes no user or password; remove the part up to the @");
}

/* Accepts a path, or "unix://PATH". */
static int parse_unix_socket(struct conf_input *in)
{
    static const char scheme[] = "unix://";
    const char *path =
        in->text + (strncmp(in->text, scheme, strlen(scheme)) == 0 ? strlen(scheme) : 0);
    if (path[0] != '/' && path[0] != '@' && check_no_user(in) < 0)
        return -1;
    if (path[0] != '/' || strlen(path) > CONF_SOCKET_PATH_MAX || secret_has_key(path))
        return conf_fail(in->place,
                         "\"%.64s\" is not a socket path; expected an absolute path of at most %d "
                         "bytes, such as /var/run/docker.sock",
                         in->text, CONF_SOCKET_PATH_MAX);
    in->text = path;
    return 0;
}

/* Refuses 10.0.0.010, which resolvers read as 10.0.0.8. A port or a path may follow `host`. */
static int check_host(const struct conf_place *place, const char *host)
{
    const size_t length = strcspn(host, ":/?#");
    if (!conf_typo_is_octal(host, length))
        return 0;
    return conf_fail(place, "%.*s would be read as octal numbers; remove the leading zeros",
                     (int)length, host);
}

/* Splits "HOST" or "HOST:PORT", with an optional trailing slash. */
static bool split_engine(const char *text, char host[static CONF_HOST_MAX + 1], uint16_t *port)
{
    char whole[CONF_HOST_MAX + 16];
    const int length = (int)strspn(text, NAME_CHARACTERS "[]");
    if (length > CONF_HOST_MAX || (text[length] != '\0' && strcmp(text + length, "/") != 0))
        return false;
    (void)snprintf(whole, sizeof(whole), "%.*s", length, text);
    if (conf_split_host_port(whole, host, port))
        return true;
    (void)snprintf(whole, sizeof(whole), "%.*s:%d", length, text, DOCKER_PORT);
    return conf_split_host_port(whole, host, port);
}

static int parse_docker_socket(struct conf_input *in)
{
    char host[CONF_HOST_MAX + 1];
    uint16_t port;
    if (strstr(in->text, "://") == nullptr || strncmp(in->text, "unix://", 7) == 0)
        return parse_unix_socket(in);
    if (strncmp(in->text, CONF_DOCKER_TCP, strlen(CONF_DOCKER_TCP)) != 0 ||
        !split_engine(in->text + strlen(CONF_DOCKER_TCP), host, &port))
        return conf_fail(in->place,
                         "expected the path of a socket, or the address of a socket proxy "
                         "without TLS, such as tcp://127.0.0.1:2375");
    const bool is_v6 = strchr(host, ':') != nullptr;
    if (!is_v6 && check_host(in->place, host) < 0)
        return -1;
    (void)snprintf(in->buffer, sizeof(in->buffer), CONF_DOCKER_TCP "%s%s%s:%u", is_v6 ? "[" : "",
                   host, is_v6 ? "]" : "", port);
    in->text = in->buffer;
    return 0;
}

static int parse_container(struct conf_input *in)
{
    if (in->text[0] == '\0' || in->text[strspn(in->text, CONF_ALPHANUMERIC "_.-")] != '\0')
        return conf_fail(in->place,
                         "\"%.64s\" is not a service or container name; expected letters, digits "
                         "and _.-, such as proxy_traefik",
                         in->text);
    if (conf_typo_is_off(in->text) || conf_typo_is_on(in->text))
        return conf_fail(in->place,
                         "\"%s\" would be read as the name of a service; give the name that "
                         "'docker service ls' or 'docker ps' shows, or %s",
                         in->text,
                         in->place->file != nullptr ? "remove the check" : "unset the variable");
    return 0;
}

/* Accepts more than conf_url_parse(). A URL that libcurl refuses makes its
 * check fail, but does not stop the daemon. No message quotes the URL, which may have a token. */
static int parse_url(struct conf_input *in)
{
    const bool is_http =
        strncmp(in->text, "http://", 7) == 0 || strncmp(in->text, "https://", 8) == 0;
    const struct conf_url url = conf_url_split(in->text);
    if (!is_http || url.authority[0] == '\0' || strchr(in->text, ' ') != nullptr ||
        has_control_characters(in->text))
        return conf_fail(in->place, "not a valid URL; expected http:// or https:// and no spaces, "
                                    "such as http://127.0.0.1:8080/health");
    if (conf_typo_is_other_port(in->text, url.path) &&
        memchr(url.authority, ':', (size_t)(url.path - url.authority)) == nullptr)
        return conf_fail(in->place, "a URL has its port after a colon, not after #");
    return check_host(in->place, url.authority);
}

/* Accepts "200" or "200-399". */
static int parse_status(struct conf_input *in)
{
    struct conf_check *check = in->record;
    const char *dash = strchr(in->text, '-');
    char first[8] = "";
    uint64_t min, max;
    size_t length = dash != nullptr ? (size_t)(dash - in->text) : strlen(in->text);
    if (length < sizeof(first))
        memcpy(first, in->text, length);
    if (conf_value_number(in->place, first, in->key->range, &min) < 0 ||
        conf_value_number(in->place, dash != nullptr ? dash + 1 : first, in->key->range, &max) < 0)
        return -1;
    if (min > max)
        return conf_fail(in->place,
                         "\"%.64s\" is not a valid range; expected a status such as 200, or a "
                         "range such as \"200-399\"",
                         in->text);
    check->status_min = (uint16_t)min;
    check->status_max = (uint16_t)max;
    return 0;
}

static int parse_contains(struct conf_input *in)
{
    if (in->text[0] == '\0')
        return conf_fail(
            in->place,
            "empty, so every response would match; give the expected text, or remove the key");
    return 0;
}

static int parse_header(struct conf_input *in)
{
    const char *colon = strchr(in->text, ':');
    if (colon == nullptr || colon == in->text || has_control_characters(in->text))
        return conf_fail(in->place, "not a valid header; expected \"Name: value\"");
    return 0;
}

bool conf_is_dns_name(const char *text)
{
    const char *label = text;
    do {
        const size_t length = strspn(label, CONF_ALPHANUMERIC "_-");
        if (length == 0 || length > CONF_LABEL_MAX)
            return false;
        label += length;
    } while (*label == '.' && *++label != '\0');
    return *label == '\0' && strlen(text) <= CONF_HOST_MAX;
}

static int parse_dns_name(struct conf_input *in)
{
    if (!conf_is_dns_name(in->text))
        return conf_fail(in->place, "\"%.64s\" is not a DNS name; expected a name such as pi.hole",
                         in->text);
    return 0;
}

/* Splits "ADDRESS#PORT", the notation of Pi-hole and dnsmasq. */
static bool split_at_hash(const char *text, char host[static CONF_HOST_MAX + 1], uint16_t *port)
{
    char whole[CONF_HOST_MAX + 16];
    const size_t length = strcspn(text, "#");
    if (text[length] != '#' || strlen(text) > CONF_HOST_MAX)
        return false;
    (void)snprintf(whole, sizeof(whole), "[%.*s]:%s", (int)length, text, text + length + 1);
    return conf_split_host_port(whole, host, port);
}

static int parse_dns_server(struct conf_input *in)
{
    char host[CONF_HOST_MAX + 1];
    struct conf_address address;
    uint16_t port = 53;
    if (!split_at_hash(in->text, host, &port) && !conf_split_host_port(in->text, host, &port))
        (void)snprintf(host, sizeof(host), "%s", in->text);
    if (!conf_address_parse(host, &address))
        return conf_fail(in->place,
                         "\"%.64s\" is not a DNS server address; expected an address such as "
                         "127.0.0.1, 127.0.0.1:5335 or [::1]:53",
                         in->text);
    (void)snprintf(in->buffer, sizeof(in->buffer), address.family == AF_INET ? "%s:%u" : "[%s]:%u",
                   host, port);
    in->text = in->buffer;
    return 0;
}

static int parse_host_port(struct conf_input *in)
{
    char host[CONF_HOST_MAX + 1];
    uint16_t port;
    const bool is_valid = conf_split_host_port(in->text, host, &port);
    if (!is_valid && check_no_user(in) < 0)
        return -1;
    if (!is_valid)
        return conf_fail(
            in->place,
            "\"%.64s\" is not HOST:PORT, such as 127.0.0.1:80, web.example:443 or [2001:db8::1]:80",
            in->text);
    return check_host(in->place, in->text);
}

static int parse_process(struct conf_input *in)
{
    bool is_name = strchr(in->text, '/') == nullptr;
    const size_t length = strcspn(in->text, " \t"); /* an argument may be a password */
    if (in->text[0] == '\0' || strlen(in->text) > CONF_PATH_MAX ||
        (!is_name && in->text[0] != '/') || has_control_characters(in->text) ||
        secret_has_key(in->text))
        return conf_fail(in->place,
                         "\"%.*s\" is not a process name or the absolute path of a PID file",
                         length < 64 ? (int)length : 64, in->text);
    return 0;
}

static int parse_gateway(struct conf_input *in)
{
    struct conf_address address;
    if (conf_value_node_address(in->place, in->text, &address) < 0)
        return -1;
    in->text = conf_address_text(&address, false, in->buffer);
    return 0;
}

static int parse_weight(struct conf_input *in)
{
    bool negative = in->text[0] == '-';
    uint64_t number;
    if (conf_value_number(nullptr, in->text + (negative ? 1 : 0), in->key->range, &number) < 0)
        return conf_fail(in->place,
                         "\"%.64s\" is not a valid weight; expected -%d to -1 or 1 to %d", in->text,
                         (int)in->key->range.max, (int)in->key->range.max);
    *(int16_t *)in->field = (int16_t)(negative ? -(int)number : (int)number);
    return 0;
}

static int parse_vip_name(struct conf_input *in)
{
    struct conf_check *check = in->record;
    const int vip = conf_vip_index(in->conf, in->text);
    if (vip >= 0) {
        check->vips |= UINT32_C(1) << vip;
        return 0;
    }
    char names[256] = "";
    bool is_pool = false;
    for (int i = 0; i < in->conf->vip_count; i++) {
        const char *name = conf_vip_section_name(in->conf, &in->conf->vips[i]);
        if (strcmp(name, in->text) == 0) {
            check->vips |= UINT32_C(1) << i;
            is_pool = true;
        }
        if (!conf_vip_repeats_pool(in->conf, i))
            (void)buffer_append_or_mark(names, sizeof(names), "%s%s", i == 0 ? "" : ", ", name);
    }
    if (is_pool)
        return 0;
    return conf_fail(in->place, "\"%.64s\" is not a configured VIP; the VIPs are: %s", in->text,
                     names);
}

conf_parser *conf_check_parser(enum conf_type type)
{
    static conf_parser *const parsers[CONF_TYPE_COUNT] = {
        [CONF_TYPE_DOCKER_SOCKET] = parse_docker_socket,
        [CONF_TYPE_CONTAINER] = parse_container,
        [CONF_TYPE_URL] = parse_url,
        [CONF_TYPE_UNIX_SOCKET] = parse_unix_socket,
        [CONF_TYPE_STATUS] = parse_status,
        [CONF_TYPE_CONTAINS] = parse_contains,
        [CONF_TYPE_HEADER] = parse_header,
        [CONF_TYPE_DNS_NAME] = parse_dns_name,
        [CONF_TYPE_DNS_SERVER] = parse_dns_server,
        [CONF_TYPE_HOST_PORT] = parse_host_port,
        [CONF_TYPE_PROCESS] = parse_process,
        [CONF_TYPE_GATEWAY] = parse_gateway,
        [CONF_TYPE_WEIGHT] = parse_weight,
        [CONF_TYPE_VIP_NAME] = parse_vip_name,
    };
    return parsers[type];
}
