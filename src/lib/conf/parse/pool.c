// SPDX-License-Identifier: MIT
/*
 * Pools. While its section is read, a pool is one VIP that collects the addresses and the settings.
 * At the end of the section, that VIP is split into one VIP per address.
 */
#include "parse/pool.h"

#include "model/fail.h"
#include "parse/value.h"

#include "common/array.h"

#include <stdio.h>
#include <string.h>

#define BLANKS     " \t\r\n"
#define SEPARATORS BLANKS ",\"'[]" /* as in the lists of other variables */
#define WORD_MAX   64
#define EXAMPLE    "192.168.4.100-192.168.4.115"

const char *conf_pool_refusal(const char *key)
{
    static const char *const reasons[][2] = {
        {"group", "each address follows its own service"},
        {"mac", "its addresses move separately, and a MAC address can be on only one node"},
        {"notify", "one program would run for all its addresses; use hook"},
        {"route", "its addresses move separately, and each would install the route"},
        {"service", "containers request its addresses by the label vipgossip.address"},
        {"service_stop_timeout", "a pool starts and stops no systemd units"},
        {"source", "the host's own connections must not leave from a service's address"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(reasons); i++)
        if (strcmp(key, reasons[i][0]) == 0)
            return reasons[i][1];
    return nullptr;
}

/* Detects 192.168.4.96/28, which other tools read as a block of addresses. */
static bool is_network(const char *word)
{
    char host[WORD_MAX + 1];
    struct conf_address address;
    uint64_t prefix;
    const int length = (int)strcspn(word, "/");

    (void)snprintf(host, sizeof(host), "%.*s", length, word);
    if (word[length] == '\0' || !conf_address_parse(host, &address) ||
        conf_value_number(nullptr, word + length + 1,
                          (struct conf_range){1, conf_address_bits(&address) - 2U}, &prefix) < 0)
        return false;
    const struct conf_address network = conf_network_bound(address, (unsigned)prefix, false);

    return conf_address_equal(&address, &network);
}

/* Parses the address at `*text`, and advances past it and the blanks after it. */
static int read_address(const struct conf_place *place, const char **text, struct conf_address *ret)
{
    char word[WORD_MAX + 1];
    const size_t length = strcspn(*text, SEPARATORS "-");

    (void)snprintf(word, sizeof(word), "%.*s", (int)(length < WORD_MAX ? length : WORD_MAX), *text);
    *text += length + strspn(*text + length, BLANKS);
    if (strstr(word, "\xe2\x80") != nullptr) /* the dashes that word processors make of a hyphen */
        return conf_fail(place, "\"%s\" has a typographic dash; use a hyphen, as in " EXAMPLE,
                         word);
    if (strpbrk(word, ".:") == nullptr)
        return conf_fail(place,
                         "\"%s\" is not an IP address; write both ends of a range in full, such "
                         "as " EXAMPLE,
                         word);
    if (is_network(word))
        return conf_fail(
            place, "%s is a network; write a range of host addresses, such as " EXAMPLE, word);
    return conf_value_vip_address(place, word, ret);
}

/* Validates a range. A prefix length at either end is copied to the other. */
static int check_range(const struct conf_place *place, struct conf_address *first,
                       struct conf_address *last)
{
    char from[CONF_ADDRESS_TEXT], to[CONF_ADDRESS_TEXT];

    (void)conf_address_text(first, false, from);
    (void)conf_address_text(last, false, to);
    if (first->family != last->family)
        return conf_fail(place, "%s-%s mixes IPv4 and IPv6; write one range for each", from, to);
    if (memcmp(first->bytes, last->bytes, sizeof(first->bytes)) > 0)
        return conf_fail(place, "%s-%s is reversed; write %s-%s", from, to, to, from);
    if (first->prefix == conf_address_bits(first))
        first->prefix = last->prefix;
    if (last->prefix != conf_address_bits(last) && last->prefix != first->prefix)
        return conf_fail(place, "%s-%s has two prefix lengths; write one, at the end", from, to);
    return 0;
}

static int fail_overlap(const struct conf_input *in, const struct conf_vip *owner, const char *text)
{
    if (owner == &in->conf->vips[in->target->vip])
        return conf_fail(in->place, "%s is listed twice in the pool", text);
    if (owner->pool != 0)
        return conf_fail(in->place, "%s is also in pool \"%s\"; pools must not overlap", text,
                         conf_vip_pool(in->conf, owner)->name);
    if (in->place->file == nullptr)
        return conf_fail(in->place, "%s is also a virtual IP; leave it out of the pool", text);
    return conf_fail(in->place, "%s is also an address of vip \"%s\"; leave it out of the pool",
                     text, owner->name);
}

static int add_address(const struct conf_input *in, const struct conf_address *address)
{
    const struct conf_vip *owner = conf_find_vip(in->conf, address, "");
    char text[CONF_ADDRESS_TEXT];

    (void)conf_address_text(address, false, text);
    if (owner != nullptr)
        return fail_overlap(in, owner, text);
    if (conf_address_is_link_local_v6(address))
        return conf_fail(in->place, "%s is link-local, which a label cannot request", text);
    if (in->target->vip + in->conf->vips[in->target->vip].address_count == VIPS_MAX)
        return conf_fail(in->place,
                         "too many addresses at %s; each address of a pool is a VIP, and the limit "
                         "is %d VIPs, which leaves %d for this pool",
                         text, VIPS_MAX, VIPS_MAX - in->target->vip);
    return conf_value_add_vip_address(in, conf_address_text(address, true, text));
}

/* Adds the address or the range at `*text`. The limit on VIPs ends a range of any size. */
static int add_range(const struct conf_input *in, const char **text)
{
    struct conf_address address = {};

    if (read_address(in->place, text, &address) < 0)
        return -1;
    struct conf_address last = address;
    if (**text == '-') {
        *text += 1 + strspn(*text + 1, BLANKS);
        if (read_address(in->place, text, &last) < 0 || check_range(in->place, &address, &last) < 0)
            return -1;
    }
    for (; add_address(in, &address) == 0; conf_address_increment(&address))
        if (conf_address_equal(&address, &last))
            return 0;
    return -1;
}

int conf_pool_parse_addresses(struct conf_input *in)
{
    const char *text = in->text + strspn(in->text, SEPARATORS);

    if (*text == '\0')
        return conf_fail(in->place, "contains no address; example: " EXAMPLE);
    for (; *text != '\0'; text += strspn(text, SEPARATORS))
        if (add_range(in, &text) < 0)
            return -1;
    return 0;
}

void conf_pool_split(struct conf_draft *draft, int first)
{
    struct conf *conf = &draft->conf;
    const struct conf_vip whole = conf->vips[first];

    for (int i = 0; i < whole.address_count; i++) {
        struct conf_vip *vip = &conf->vips[first + i];

        *vip = whole;
        vip->address_first = (uint16_t)(whole.address_first + i);
        vip->address_count = 1;
        memset(vip->name, 0, sizeof(vip->name));
        (void)conf_address_text(&conf->addresses[vip->address_first], false, vip->name);
        draft->vip_line[first + i] = draft->vip_line[first];
        memmove(draft->vip_key_line[first + i], draft->vip_key_line[first],
                sizeof(draft->vip_key_line[0]));
    }
    conf->vip_count = (uint8_t)(first + whole.address_count);
}

int conf_pool_validate_checks(const struct conf_draft *draft)
{
    const struct conf *conf = &draft->conf;

    for (unsigned i = 0; conf_pool_vips(conf) == conf_vips(conf) && i < conf->check_count; i++) {
        const struct conf_place place = {draft->file, draft->check_line[i], nullptr, draft->error};

        if (conf->checks[i].vips == 0 && !conf_check_tests_host(&conf->checks[i]))
            return conf_fail(&place,
                             "check \"%s\" applies to nothing, because each address of a pool "
                             "follows its own service; remove the check, or add vip = \"%s\" to "
                             "make the whole pool depend on it",
                             conf->checks[i].name, conf->pools[0].name);
    }
    return 0;
}

void conf_pool_scope_checks(struct conf *conf)
{
    const uint32_t others = conf_vips(conf) & ~conf_pool_vips(conf);

    for (unsigned i = 0; conf->pool_count > 0 && i < conf->check_count; i++)
        if (conf->checks[i].vips == 0 && !conf_check_tests_host(&conf->checks[i]))
            conf->checks[i].vips = others;
}
