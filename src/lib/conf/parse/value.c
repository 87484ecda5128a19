// SPDX-License-Identifier: MIT
/* Parsers for the basic kinds of value. Each error says what is wrong and what is allowed. */
#include "parse/value.h"

#include "model/fail.h"
#include "model/typo.h"

#include "common/array.h"
#include "common/name.h"
#include "common/number.h"
#include "conf/value.h"
#include "text/buffer.h"
#include "text/secret.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

int conf_value_name(const struct conf_place *place, const char *text,
                    char ret[static CONF_NAME_MAX + 1])
{
    size_t length = strlen(text);
    if (!name_is_valid(text))
        return conf_fail(
            place, "\"%.64s\" is not a valid name; expected 1 to %d letters, digits and . _ : -",
            text, CONF_NAME_MAX);
    memcpy(ret, text, length + 1);
    return 0;
}

bool conf_boolean_parse(const char *text, bool *ret)
{
    *ret = conf_is_one_of(text, (const char *const[]){"true", "yes", "on", "y", "1", nullptr});
    return *ret ||
           conf_is_one_of(text, (const char *const[]){"false", "no", "off", "n", "0", nullptr});
}

/* Detects a key given in place of a path. A base64 key may start with a slash; a path with a
 * random-looking name is accepted if the file exists. */
static bool is_misplaced_secret(const char *text)
{
    return (text[0] == '/' ? secret_has_key(text) : secret_has_any(text)) && access(text, F_OK) < 0;
}

int conf_value_path(const struct conf_place *place, const char *text, size_t length_max)
{
    size_t length = strlen(text);
    if (is_misplaced_secret(text))
        return conf_fail(place,
                         "the value looks like a key or token, not like a path; save it in a "
                         "file, and give the path of that file");
    if (conf_typo_is_off(text) && access(text, F_OK) < 0)
        return conf_fail(place,
                         "\"%s\" would be read as a file name, not as \"off\"; give a path, "
                         "or remove the setting",
                         text);
    if (length == 0 || length > length_max)
        return conf_fail(place, "\"%.64s\" is not a valid path; expected 1 to %zu bytes", text,
                         length_max);
    return 0;
}

/* Validates an interface name by the rules of the kernel's dev_valid_name(). */
int conf_value_interface(const struct conf_place *place, const char *text, char ret[static 16])
{
    size_t length = strlen(text);
    if (length == 0 || length > 15 || strcspn(text, "/: \t\n\v\f\r") != length ||
        strcmp(text, ".") == 0 || strcmp(text, "..") == 0)
        return conf_fail(
            place,
            "\"%.64s\" is not an interface name; expected 1 to 15 bytes without spaces, / or :%s",
            text,
            length > 15 ? " (instead of a longer altname, use the name that 'ip link' shows first)"
                        : "");
    memcpy(ret, text, length + 1);
    return 0;
}

/* Parses the number at the start of `text`, and returns its digit count. Returns 0 if there is no
 * number, or if it has a leading zero, which could be meant as octal. */
static size_t digits_parse(const char *text, uint64_t *ret)
{
    const size_t length = number_scan(text, 10, ret);
    return length > 1 && text[0] == '0' ? 0 : length;
}

int conf_value_number(const struct conf_place *place, const char *text, struct conf_range range,
                      uint64_t *ret)
{
    uint64_t number = 0;
    size_t length = digits_parse(text, &number);
    if (length == 0 || text[length] != '\0')
        return conf_fail(place,
                         "\"%.64s\" is not a whole number without leading zeros; expected %" PRIu64
                         " to %" PRIu64,
                         text, range.min, range.max);
    if (number < range.min || number > range.max)
        return conf_fail(place, "%.64s is out of range; expected %" PRIu64 " to %" PRIu64, text,
                         range.min, range.max);
    *ret = number;
    return 0;
}

static void duration_text(uint64_t ns, char *text, size_t size)
{
    if (ns != 0 && ns % NS_PER_M == 0)
        (void)snprintf(text, size, "%" PRIu64 "m", ns / NS_PER_M);
    else if (ns != 0 && ns % NS_PER_S == 0)
        (void)snprintf(text, size, "%" PRIu64 "s", ns / NS_PER_S);
    else
        (void)snprintf(text, size, "%" PRIu64 "ms", ns / NS_PER_MS);
}

static bool is_in_range(int64_t ms, struct conf_range range)
{
    return ms >= 0 && (uint64_t)ms <= range.max / NS_PER_MS &&
           (uint64_t)ms * NS_PER_MS >= range.min;
}

/* Reports a duration without a unit, and offers the first two units with which it is in range. */
static int fail_unit(const struct conf_place *place, const char *text, struct conf_range range)
{
    static const char *const units[] = {"ms", "s", "m", "h"};
    char min[32], max[32], offers[96] = "";
    unsigned count = 0;

    duration_text(range.min, min, sizeof(min));
    duration_text(range.max, max, sizeof(max));
    for (size_t i = 0; i < ARRAY_SIZE(units) && count < 2; i++) {
        char offer[40];

        (void)snprintf(offer, sizeof(offer), "%.32s%s", text, units[i]);
        const int64_t ms = span_parse_ms(offer);
        /* If the minimum is a second or more, the key may accept only whole seconds. */
        if (is_in_range(ms, range) && (range.min != NS_PER_S || ms % 1000 == 0))
            (void)buffer_append_or_mark(offers, sizeof(offers), "%s%s", count++ > 0 ? " or " : "",
                                        offer);
    }
    if (count == 0)
        return conf_fail(place,
                         "\"%.32s\" has no unit, and is out of range; write %s to %s, or "
                         "remove the setting for the default",
                         text, min, max);
    return conf_fail(place, "\"%.32s\" has no unit; write %s (the range is %s to %s)", text, offers,
                     min, max);
}

int conf_value_duration(const struct conf_place *place, const char *text, struct conf_range range,
                        uint64_t *ret)
{
    char min[32], max[32];
    duration_text(range.min, min, sizeof(min));
    duration_text(range.max, max, sizeof(max));
    uint64_t number = 0;
    size_t length = digits_parse(text, &number);
    int64_t ms = span_parse_ms(text);
    if (length > 0 && text[length] == '\0')
        return fail_unit(place, text, range);
    if (ms < 0)
        return conf_fail(place,
                         "\"%.64s\" is not a duration (a whole number directly followed by ms, s, "
                         "m or h); expected %s to %s",
                         text, min, max);
    if (!is_in_range(ms, range))
        return conf_fail(place, "%.64s is out of range; expected %s to %s", text, min, max);
    *ret = (uint64_t)ms * NS_PER_MS;
    return 0;
}

/* Detects keepalived's syntax ("192.168.4.3/24 dev eth0"), or several addresses in one string. */
static bool is_more_than_address(const char *text)
{
    const size_t length = strcspn(text, " ,");
    return length > 0 && text[length] != '\0' && text[length + 1] != '\0';
}

/* Parses a unicast address with an optional prefix length. */
static int address_parse(const struct conf_place *place, const char *text, struct conf_address *ret)
{
    char host[INET6_ADDRSTRLEN] = "";
    size_t length = strcspn(text, "/");
    if (is_more_than_address(text))
        return conf_fail(place,
                         "\"%.64s\" is not a single address; write a list as {\"A\", \"B\"}, and "
                         "set the interface of a VIP with the interface key",
                         text);
    if (length < sizeof(host))
        memcpy(host, text, length);
    if (!conf_address_parse(host, ret))
        return conf_fail(place,
                         "\"%.64s\" is not an IP address; expected IPv4 such as 192.168.4.3 or "
                         "IPv6 such as 2001:db8::3",
                         text);
    uint64_t prefix = ret->prefix;
    if (text[length] == '/' &&
        conf_value_number(nullptr, text + length + 1, (struct conf_range){1, prefix}, &prefix) < 0)
        return conf_fail(place, "\"%.64s\" has an invalid prefix length; expected /1 to /%u", text,
                         ret->prefix);
    ret->prefix = (uint8_t)prefix;
    const char *what = conf_address_special_kind(ret);
    return what != nullptr ? conf_fail(place, "%.64s is %s; expected a unicast address", text, what)
                           : 0;
}

int conf_value_node_address(const struct conf_place *place, const char *text,
                            struct conf_address *ret)
{
    if (strchr(text, '/') != nullptr)
        return conf_fail(place,
                         "\"%.64s\" has a prefix length; expected only the host's address, such as "
                         "\"192.168.4.1\"",
                         text);
    if (address_parse(place, text, ret) < 0)
        return -1;
    if (conf_address_is_link_local_v6(ret))
        return conf_fail(
            place,
            "%.64s is link-local and ambiguous without an interface; use another unicast address",
            text);
    return 0;
}

int conf_value_vip_address(const struct conf_place *place, const char *text,
                           struct conf_address *ret)
{
    if (address_parse(place, text, ret) < 0)
        return -1;
    if (conf_address_is_loopback(ret))
        return conf_fail(place, "%.64s is a loopback address; use another unicast address", text);
    if (conf_address_is_non_host(ret, ret->prefix))
        return conf_fail(
            place, "%.64s is the network or broadcast address of its subnet; use a host address",
            text);
    return 0;
}

int conf_value_add_vip_address(const struct conf_input *in, const char *text)
{
    if (in->conf->address_count == CONF_ADDRESSES_MAX)
        return conf_fail(in->place,
                         "too many addresses at %.64s; the limit is %d for all VIPs together", text,
                         CONF_ADDRESSES_MAX);
    struct conf_address *address = &in->conf->addresses[in->conf->address_count];
    if (conf_value_vip_address(in->place, text, address) < 0)
        return -1;
    in->target->draft->vip_address_line[in->conf->address_count++] = in->place->line;
    in->conf->vips[in->target->vip].address_count++;
    return 0;
}

static bool is_valid_address(const struct conf_address *address)
{
    struct conf_address read;

    return (address->family == AF_INET || address->family == AF_INET6) &&
           conf_value_node_address(nullptr, CONF_ADDRESS_STRING(address), &read) == 0 &&
           memcmp(&read, address, sizeof(read)) == 0;
}

bool conf_members_are_valid(const struct conf_members *members)
{
    bool is_valid = members->count < NODES_MAX;
    for (unsigned i = 0; is_valid && i < members->count; i++) {
        const struct conf_member *member = &members->items[i];
        is_valid = memchr(member->name, '\0', sizeof(member->name)) != nullptr &&
                   name_is_valid(member->name) && member->priority != 0 &&
                   member->address_count >= 1 && member->address_count <= CONF_PATHS_MAX;
        for (unsigned path = 0; is_valid && path < member->address_count; path++)
            is_valid = is_valid_address(&member->addresses[path]);
    }
    return is_valid;
}
