// SPDX-License-Identifier: MIT
#include "webhook/payload.h"

#include "common/clock.h"
#include "common/number.h"
#include "conf/url.h"
#include "text/buffer.h"

#include <ctype.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#define TIME_MAX       48
#define LINE_MAX_BYTES (BULLETIN_TEXT_MAX + 2 * CONF_NAME_MAX + TIME_MAX + 32)
#define ESCAPE_MAX     5 /* bytes of the longest replacement */
#define ASCII_COUNT    128

#define ZERO_WIDTH_SPACE         "\u200b"
#define DISCORD_SUPPRESS_EMBEDS  4
#define MATTERMOST_KEY_LENGTH    26
#define ROCKET_CHAT_TOKEN_LENGTH 48
/* Gotify's app is silent below 4, and pops up from 8. */
#define GOTIFY_OUTAGE_PRIORITY 8

enum receiver {
    RECEIVER_OTHER,
    RECEIVER_CHAT,     /* Mattermost and others that show the key "text" */
    RECEIVER_TEMPLATE, /* ntfy, with the user's own template for the JSON */
    RECEIVER_NTFY,
    RECEIVER_GOTIFY,
    RECEIVER_SLACK,
    RECEIVER_DISCORD,
    RECEIVER_GOOGLE_CHAT,
    RECEIVER_TELEGRAM,
};

/* A check's output must not mention anyone, disguise a link or format the message. These tables
 * give the replacement for each character that could. */
typedef const char *const escapes[ASCII_COUNT];

static escapes slack_escapes = {['&'] = "&amp;", ['<'] = "&lt;", ['>'] = "&gt;"};
static escapes discord_escapes = {
    ['\\'] = "\\\\", ['*'] = "\\*", ['_'] = "\\_", ['~'] = "\\~", ['`'] = "\\`",
    ['|'] = "\\|",   ['<'] = "\\<", ['>'] = "\\>", ['['] = "\\[", [']'] = "\\]",
};
/* Telegram finds mentions even in plain text. */
static escapes telegram_escapes = {['@'] = "@" ZERO_WIDTH_SPACE};
/* For a chat that has no escapes, or that is unknown: characters that only look the same. */
static escapes lookalikes = {
    ['<'] = "\u2039",
    ['>'] = "\u203a",
    ['*'] = "\u2217",
    ['`'] = "'",
    ['~'] = "\u223c",
    ['@'] = "@" ZERO_WIDTH_SPACE,
    [']'] = "]" ZERO_WIDTH_SPACE,
};

static const char *const plain_headers[] = {"Content-Type: text/plain; charset=utf-8", nullptr};
static const char *const json_headers[] = {"Content-Type: application/json", nullptr};
/* With these, an ntfy server under any name shows the text instead of the JSON. */
static const char *const template_headers[] = {"Content-Type: application/json", "X-Template: yes",
                                               "X-Message: {{.text}}", nullptr};

static bool host_has(const struct conf_url *url, const char *part)
{
    const char *found = strcasestr(url->host, part);

    return found != nullptr && found < url->host + url->host_length;
}

static bool path_ends_with(const struct conf_url *url, const char *end)
{
    const size_t length = strlen(end);

    return url->path_length >= length &&
           strncasecmp(url->path + url->path_length - length, end, length) == 0;
}

/* Returns the start of the parameter's value, or nullptr. */
static const char *find_parameter(const struct conf_url *url, const char *name)
{
    for (const char *at = url->query; at != nullptr && *at != '\0'; at = strchr(at + 1, '&'))
        if (strncmp(at + 1, name, strlen(name)) == 0 && at[1 + strlen(name)] == '=')
            return at + 2 + strlen(name);
    return nullptr;
}

static bool has_parameter(const struct conf_url *url, const char *name)
{
    return find_parameter(url, name) != nullptr;
}

/* A self-hosted chat can have any host name, and programs use /hooks/NAME too. But a path of
 * Mattermost ends in a key of fixed length, and one of Rocket.Chat in an id and a token of fixed
 * length. */
static bool has_chat_hook(const struct conf_url *url)
{
    static const char hooks[] = "/hooks/";
    static const char letters[] = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    const char *key = memmem(url->path, url->path_length, hooks, strlen(hooks));

    if (key == nullptr)
        return false;
    key += strlen(hooks);
    const size_t length = strspn(key, letters);

    if (key + length == url->path + url->path_length)
        return length == MATTERMOST_KEY_LENGTH;
    return key[length] == '/' && strspn(key + length + 1, letters) == ROCKET_CHAT_TOKEN_LENGTH;
}

static enum receiver find_receiver(const char *text)
{
    struct conf_url url;

    if (conf_url_parse(text, &url) != nullptr)
        return RECEIVER_OTHER;
    if (has_parameter(&url, "template") || has_parameter(&url, "tpl"))
        return RECEIVER_TEMPLATE;
    if (path_ends_with(&url, "/message") && has_parameter(&url, "token"))
        return RECEIVER_GOTIFY;
    if (path_ends_with(&url, "/sendMessage") && has_parameter(&url, "chat_id"))
        return RECEIVER_TELEGRAM;
    if (host_has(&url, "ntfy"))
        return RECEIVER_NTFY;
    if (host_has(&url, "discord.com") || host_has(&url, "discordapp.com"))
        return path_ends_with(&url, "/slack") ? RECEIVER_CHAT : RECEIVER_DISCORD;
    if (host_has(&url, "chat.googleapis.com"))
        return RECEIVER_GOOGLE_CHAT;
    if (host_has(&url, "mattermost") || host_has(&url, "webhook.office.com") || has_chat_hook(&url))
        return RECEIVER_CHAT;
    return host_has(&url, "hooks.slack") ? RECEIVER_SLACK : RECEIVER_OTHER;
}

bool payload_is_for_program(const char *url)
{
    return find_receiver(url) == RECEIVER_OTHER;
}

static json_t *escape(const char *line, escapes table)
{
    char escaped[ESCAPE_MAX * LINE_MAX_BYTES] = "";
    char *end = escaped;

    for (; *line != '\0'; line++) {
        const unsigned char byte = (unsigned char)*line;

        if (byte < ASCII_COUNT && table[byte] != nullptr)
            end = stpcpy(end, table[byte]);
        else
            *end++ = *line;
    }
    return json_stringn(escaped, (size_t)(end - escaped));
}

/* The time is in the text because a message may be delivered minutes late. */
static void write_line(const struct conf *conf, const struct bulletin *bulletin,
                       char ret[static LINE_MAX_BYTES])
{
    const time_t seconds = (time_t)(bulletin->wall_ms / 1000);
    char when[TIME_MAX] = "";
    struct tm local;

    tzset(); /* localtime_r() alone would not notice a new time zone */
    if (localtime_r(&seconds, &local) != nullptr)
        (void)strftime(when, sizeof when, "%Y-%m-%d %H:%M:%S %Z", &local);
    (void)snprintf(ret, LINE_MAX_BYTES, "%s (from %s, cluster %s, %s)", bulletin->text,
                   bulletin->node, conf->cluster, when);
}

static json_t *list_addresses(const struct conf_address *addresses, unsigned count)
{
    json_t *list = json_array();

    for (unsigned i = 0; i < count; i++)
        (void)json_array_append_new(list, json_string(CONF_NETWORK_STRING(&addresses[i])));
    return list;
}

static json_t *make_addresses(const struct conf *conf, const struct fact *fact)
{
    const int vip = fact->vip[0] != '\0' ? conf_vip_index(conf, fact->vip) : -1;

    if (fact->addresses != nullptr)
        return list_addresses(fact->addresses, fact->address_count);
    if (vip < 0)
        return json_array();
    return list_addresses(&conf->addresses[conf->vips[vip].address_first],
                          conf->vips[vip].address_count);
}

static json_t *with_key(json_t *object, const char *key, json_t *value)
{
    (void)json_object_set_new(object, key, value);
    return object;
}

static json_t *make_fact(const struct conf *conf, const struct fact *fact)
{
    // clang-format off
    return json_pack("{s:s, s:s?, s:o, s:s, s:s?, s:s, s:s?, s:s?, s:s*}",
                     "event", fact->event,
                     "vip", buffer_or_null(fact->vip),
                     "addresses", make_addresses(conf, fact),
                     "state", fact->state,
                     "holder", buffer_or_null(fact->holder),
                     "reason", fact->reason,
                     "check", buffer_or_null(fact->check),
                     "peer", buffer_or_null(fact->peer),
                     "service", buffer_or_null(fact->service));
    // clang-format on
}

/* Returns an object with the keys of the hook's input, the time and all facts. Takes ownership of
 * `text`. */
static json_t *make_event(const struct conf *conf, const struct bulletin *bulletin, json_t *text)
{
    json_t *event = make_fact(conf, &bulletin->first);
    json_t *facts = json_pack("[o]", json_copy(event));

    for (size_t i = 0; i < bulletin->other_count; i++)
        (void)json_array_append_new(facts, make_fact(conf, &bulletin->others[i]));
    (void)json_object_set_new(event, "time", json_string(clock_utc_text(bulletin->wall_ms).text));
    (void)json_object_set_new(event, "node", json_string(bulletin->node));
    (void)json_object_set_new(event, "cluster", json_string(conf->cluster));
    return with_key(with_key(event, "text", text), "facts", facts);
}

/* Gotify ignores the URL's parameters beside JSON. Without a priority, that of the application
 * applies, which is 0 unless someone has changed it. */
static void set_priority(json_t *object, const char *text, const struct bulletin *bulletin)
{
    struct conf_url url;
    const char *chosen =
        conf_url_parse(text, &url) == nullptr ? find_parameter(&url, "priority") : nullptr;

    if (chosen != nullptr && isdigit((unsigned char)chosen[0]))
        (void)json_object_set_new(object, "priority", json_integer(number_leading(chosen, 10)));
    else if (strcmp(bulletin->first.event, "down") == 0)
        (void)json_object_set_new(object, "priority", json_integer(GOTIFY_OUTAGE_PRIORITY));
}

static json_t *make_object(enum receiver receiver, const struct conf *conf,
                           const struct bulletin *bulletin, const char *line)
{
    switch (receiver) {
    case RECEIVER_GOTIFY:
        return with_key(make_event(conf, bulletin, json_string(line)), "message",
                        json_string(line));
    case RECEIVER_SLACK:
        return with_key(make_event(conf, bulletin, escape(line, slack_escapes)), "mrkdwn",
                        json_false());
    case RECEIVER_DISCORD:
        return json_pack("{s:o, s:{s:[]}, s:i}", "content", escape(line, discord_escapes),
                         "allowed_mentions", "parse", "flags", DISCORD_SUPPRESS_EMBEDS);
    case RECEIVER_GOOGLE_CHAT:
        return json_pack("{s:o}", "text", escape(line, lookalikes));
    case RECEIVER_TELEGRAM:
        return json_pack("{s:o, s:{s:b}}", "text", escape(line, telegram_escapes),
                         "link_preview_options", "is_disabled", true);
    case RECEIVER_NTFY:
    case RECEIVER_TEMPLATE:
    case RECEIVER_CHAT:
    case RECEIVER_OTHER:
        break;
    }
    return make_event(conf, bulletin, escape(line, lookalikes));
}

struct payload payload_make(const char *url, const struct conf *conf,
                            const struct bulletin *bulletin)
{
    const enum receiver receiver = find_receiver(url);
    char line[LINE_MAX_BYTES];

    write_line(conf, bulletin, line);
    if (receiver == RECEIVER_NTFY)
        return (struct payload){plain_headers, strdup(line)};
    json_t *object = make_object(receiver, conf, bulletin, line);

    if (receiver == RECEIVER_GOTIFY)
        set_priority(object, url, bulletin);
    char *body = json_dumps(object, JSON_COMPACT);

    json_decref(object);
    return (struct payload){receiver == RECEIVER_OTHER ? template_headers : json_headers, body};
}
