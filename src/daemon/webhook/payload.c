// SPDX-License-Identifier: MIT
#include "webhook/payload.h"

#include "conf/url.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define TIME_MAX       48
#define LINE_MAX_BYTES (BULLETIN_TEXT_MAX + 2 * CONF_NAME_MAX + TIME_MAX + 32)
#define ESCAPE_MAX     5 /* bytes of the longest replacement */
#define ASCII_COUNT    128

#define ZERO_WIDTH_SPACE        "\u200b"
#define DISCORD_SUPPRESS_EMBEDS 4

enum receiver {
    RECEIVER_OTHER,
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

static const char *const plain_headers[] = {"Content-Type: text/plain; charset=utf-8", NULL};
static const char *const json_headers[] = {"Content-Type: application/json", NULL};
/* With these, an ntfy server under any name shows the text instead of the JSON. */
static const char *const template_headers[] = {"Content-Type: application/json", "X-Template: yes",
                                               "X-Message: {{.text}}", NULL};

static bool host_has(const struct conf_url *url, const char *part)
{
    const char *found = strcasestr(url->host, part);

    return found != NULL && found < url->host + url->host_length;
}

static bool path_ends_with(const struct conf_url *url, const char *end)
{
    const size_t length = strlen(end);

    return url->path_length >= length &&
           strncasecmp(url->path + url->path_length - length, end, length) == 0;
}

static bool has_parameter(const struct conf_url *url, const char *name)
{
    for (const char *at = url->query; at != NULL && *at != '\0'; at = strchr(at + 1, '&'))
        if (strncmp(at + 1, name, strlen(name)) == 0 && at[1 + strlen(name)] == '=')
            return true;
    return false;
}

static enum receiver find_receiver(const char *text)
{
    struct conf_url url;

    if (conf_url_parse(text, &url) != NULL)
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
        return path_ends_with(&url, "/slack") ? RECEIVER_OTHER : RECEIVER_DISCORD;
    if (host_has(&url, "chat.googleapis.com"))
        return RECEIVER_GOOGLE_CHAT;
    return host_has(&url, "hooks.slack") ? RECEIVER_SLACK : RECEIVER_OTHER;
}

static json_t *escape(const char *line, escapes table)
{
    char escaped[ESCAPE_MAX * LINE_MAX_BYTES] = "";
    char *end = escaped;

    for (; *line != '\0'; line++) {
        const unsigned char byte = (unsigned char)*line;

        if (byte < ASCII_COUNT && table[byte] != NULL)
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
    if (localtime_r(&seconds, &local) != NULL)
        (void)strftime(when, sizeof when, "%Y-%m-%d %H:%M:%S %Z", &local);
    (void)snprintf(ret, LINE_MAX_BYTES, "%s (cluster %s): %s (%s)", bulletin->node, conf->cluster,
                   bulletin->text, when);
}

/* Returns the time as `vipgossip events --json` has it. */
static json_t *make_time(int64_t wall_ms)
{
    const time_t seconds = (time_t)(wall_ms / 1000);
    char when[TIME_MAX] = "";
    struct tm utc;

    if (gmtime_r(&seconds, &utc) != NULL)
        (void)strftime(when, sizeof when, "%Y-%m-%dT%H:%M:%S", &utc);
    return json_sprintf("%s.%03dZ", when, (int)(wall_ms % 1000));
}

static json_t *make_addresses(const struct conf *conf, const char *name)
{
    const int vip = name[0] != '\0' ? conf_vip_index(conf, name) : -1;
    json_t *list = json_array();

    for (unsigned i = 0; vip >= 0 && i < conf->vips[vip].address_count; i++) {
        const struct conf_address *address = &conf->addresses[conf->vips[vip].address_first + i];

        (void)json_array_append_new(list, json_string(CONF_NETWORK_STRING(address)));
    }
    return list;
}

static const char *or_null(const char *text)
{
    return text[0] != '\0' ? text : NULL;
}

/* Returns an object with the keys of the hook's input, and the time. Takes over `text`. */
static json_t *make_event(const struct conf *conf, const struct bulletin *bulletin, json_t *text)
{
    // clang-format off
    return json_pack("{s:s, s:o, s:s?, s:o, s:s, s:s?, s:s, s:s, s:s, s:s?, s:s?, s:o, s:s*}",
                     "event", bulletin->event,
                     "time", make_time(bulletin->wall_ms),
                     "vip", or_null(bulletin->vip),
                     "addresses", make_addresses(conf, bulletin->vip),
                     "state", bulletin->state,
                     "holder", or_null(bulletin->holder),
                     "reason", bulletin->reason,
                     "node", bulletin->node,
                     "cluster", conf->cluster,
                     "check", or_null(bulletin->check),
                     "peer", or_null(bulletin->peer),
                     "text", text,
                     "service", or_null(bulletin->service));
    // clang-format on
}

static json_t *with_key(json_t *object, const char *key, json_t *value)
{
    (void)json_object_set_new(object, key, value);
    return object;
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
    char *body = json_dumps(object, JSON_COMPACT);

    json_decref(object);
    return (struct payload){receiver == RECEIVER_OTHER ? template_headers : json_headers, body};
}
