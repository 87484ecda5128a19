// SPDX-License-Identifier: MIT
#include "vector_json.h"

#include "common/span.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

void vector_json_require(bool condition)
{
    if (!condition)
        abort();
}

static int digit(char c)
{
    const char *digits = "0123456789abcdef";
    const char *at = strchr(digits, c);
    vector_json_require(c != '\0' && at != nullptr);
    return (int)(at - digits);
}

void vector_json_bytes(const json_t *text, uint8_t *ret, size_t length)
{
    const char *digits = json_string_value(text);
    vector_json_require(digits != nullptr && strlen(digits) == 2 * length);
    for (size_t i = 0; i < length; i++)
        ret[i] = (uint8_t)(digit(digits[2 * i]) << 4 | digit(digits[2 * i + 1]));
}

json_t *vector_json_hex(const uint8_t *bytes, size_t length)
{
    char *digits = malloc(2 * length + 1);
    vector_json_require(digits != nullptr);
    digits[0] = '\0';
    for (size_t i = 0; i < length; i++)
        (void)snprintf(digits + 2 * i, 3, "%02x", bytes[i]);
    json_t *ret = json_string(digits);
    free(digits);
    return ret;
}

static uint64_t number_of(const json_t *text)
{
    const char *digits = json_string_value(text);
    char *end = nullptr;
    vector_json_require(digits != nullptr);
    uint64_t number = strtoull(digits, &end, 16);
    vector_json_require(*end == '\0');
    return number;
}

uint64_t vector_json_number(const json_t *object, const char *key)
{
    const json_t *text = json_object_get(object, key);
    return text == nullptr ? 0 : number_of(text);
}

uint32_t vector_json_small(const json_t *object, const char *key)
{
    return (uint32_t)json_integer_value(json_object_get(object, key));
}

static uint32_t id_of(const json_t *object, const char *key)
{
    return (uint32_t)vector_json_number(object, key);
}

static uint8_t byte_of(const json_t *object, const char *key)
{
    return (uint8_t)vector_json_small(object, key);
}

static uint8_t count_of(const json_t *array, size_t most)
{
    vector_json_require(json_array_size(array) <= most);
    return (uint8_t)json_array_size(array);
}

/* The vectors have a contact as the number of [SPEC F9]. */
static struct record_contact read_contact(const json_t *json)
{
    const json_int_t contact = json_integer_value(json);
    return (struct record_contact){.reach = (uint16_t)(contact % 4),
                                   .flags = (uint16_t)(contact % 256 / 4),
                                   .neighbour = (uint32_t)(contact / 256)};
}

/* The vectors have a delay as the number of [SPEC F10]. */
static struct record_delay read_delay(const json_t *json)
{
    const json_int_t delay = json_integer_value(json);
    return (struct record_delay){.kind = (uint8_t)(delay % 8),
                                 .is_unaffected = (uint8_t)(delay / 8 % 2),
                                 .seconds = (uint16_t)(delay / 16)};
}

static json_int_t delay_number(struct record_delay delay)
{
    return 16 * (json_int_t)delay.seconds + 8 * (json_int_t)delay.is_unaffected + delay.kind;
}

static json_int_t contact_number(struct record_contact contact)
{
    return 256 * (json_int_t)contact.neighbour + 4 * (json_int_t)contact.flags + contact.reach;
}

static void read_vip(const json_t *json, struct record_vip *ret)
{
    *ret = (struct record_vip){
        .vip = id_of(json, "vip"),
        .addresses = id_of(json, "addresses"),
        .lease_ms = vector_json_small(json, "lease_ms"),
        .elects = id_of(json, "elects"),
        .released_to = id_of(json, "released_to"),
        .mode = byte_of(json, "mode"),
        .ready = byte_of(json, "ready"),
        .state = byte_of(json, "state"),
        .priority = byte_of(json, "priority"),
        .unhealthy = byte_of(json, "unhealthy"),
        .drained = byte_of(json, "drained"),
        .preserved = (uint16_t)vector_json_small(json, "kept"),
        .assigned = (uint8_t)vector_json_small(json, "assigned"),
        .service = (uint32_t)json_integer_value(json_object_get(json, "service")),
        .waiting_since = (uint32_t)json_integer_value(json_object_get(json, "waiting_since")),
        .shortfall = (uint16_t)json_integer_value(json_object_get(json, "shortfall")),
        .is_global = (uint8_t)json_integer_value(json_object_get(json, "global")),
        .take = (uint32_t)json_integer_value(json_object_get(json, "take")),
        .contact = read_contact(json_object_get(json, "contact")),
        .delay = read_delay(json_object_get(json, "delay")),
    };
}

static void read_swarm(const json_t *json, struct record_swarm *ret)
{
    const json_t *exceptions = json_object_get(json, "exceptions");
    ret->availability = byte_of(json, "availability");
    ret->coverage = byte_of(json, "word");
    ret->index = (uint32_t)json_integer_value(json_object_get(json, "index"));
    ret->exception_count = count_of(exceptions, EXCEPTIONS_MAX);
    for (size_t i = 0; i < ret->exception_count; i++)
        ret->exceptions[i] = number_of(json_array_get(exceptions, i));
}

void vector_json_read_record(const json_t *json, struct record *ret)
{
    const json_t *unheard = json_object_get(json, "unheard");
    const json_t *vips = json_object_get(json, "vips");
    memset(ret, 0, sizeof(*ret));
    ret->node = id_of(json, "node");
    ret->incarnation = vector_json_number(json, "incarnation");
    ret->seq = vector_json_number(json, "seq");
    ret->interval_ms = vector_json_small(json, "interval_ms");
    ret->next_ms = vector_json_small(json, "next_ms");
    ret->config = id_of(json, "config");
    ret->flags = byte_of(json, "flags");
    ret->unheard_count = count_of(unheard, UNHEARD_MAX);
    for (size_t i = 0; i < ret->unheard_count; i++) {
        const json_t *entry = json_array_get(unheard, i);
        const json_t *relays = json_object_get(entry, "relays");
        ret->unheard[i].node = id_of(entry, "node");
        for (size_t relay = 0; relay < RELAYS_MAX; relay++)
            ret->unheard[i].relays[relay] = (uint32_t)number_of(json_array_get(relays, relay));
    }
    ret->vip_count = count_of(vips, VIPS_MAX);
    for (size_t i = 0; i < ret->vip_count; i++)
        read_vip(json_array_get(vips, i), &ret->vips[i]);
    if (json_object_get(json, "swarm") != nullptr)
        read_swarm(json_object_get(json, "swarm"), &ret->swarm);
    ret->states = byte_of(json, "states");
    ret->epoch = (uint32_t)json_integer_value(json_object_get(json, "epoch"));
    ret->failed_check = (uint32_t)json_integer_value(json_object_get(json, "failed_check"));
    ret->inventory = (uint32_t)json_integer_value(json_object_get(json, "inventory"));
    ret->has_takes = json_object_get(json, "has_takes") != nullptr;
    ret->has_webhook = json_object_get(json, "has_webhook") != nullptr;
    ret->may_promote = json_object_get(json, "may_promote") != nullptr;
    ret->has_pause = json_object_get(json, "pause_ms") != nullptr;
    ret->pause_ms = (uint32_t)json_integer_value(json_object_get(json, "pause_ms"));
    if (json_object_get(json, "anchor") != nullptr)
        vector_json_bytes(json_object_get(json, "anchor"), ret->anchor, TOKEN_BYTES);
    const json_t *link = json_object_get(json, "link");
    if (link != nullptr)
        ret->link = (struct record_link){.vip = id_of(link, "vip"),
                                         .own_mac = vector_json_number(link, "own"),
                                         .foreign_mac = vector_json_number(link, "seen"),
                                         .reached_holder = id_of(link, "verifies"),
                                         .unreached_holder = id_of(link, "misses"),
                                         .other_mac = vector_json_number(link, "other"),
                                         .checks = json_object_get(link, "checks") != nullptr
                                                       ? vector_json_number(link, "checks")
                                                       : 0};
}

static void read_question(const json_t *json, struct message_probe *ret)
{
    const json_t *about = json_object_get(json, "about");
    ret->id = vector_json_number(json, "id");
    ret->about_count = count_of(about, sizeof(ret->about) / sizeof(ret->about[0]));
    for (size_t i = 0; i < ret->about_count; i++)
        ret->about[i] = (uint32_t)number_of(json_array_get(about, i));
}

static void read_echo(const json_t *json, struct response *ret)
{
    ret->node = id_of(json, "node");
    ret->incarnation = vector_json_number(json, "incarnation");
    ret->seq = vector_json_number(json, "seq");
    ret->challenger = id_of(json, "asker");
    ret->challenge = vector_json_number(json, "challenge");
    ret->key_id = byte_of(json, "key_id");
    vector_json_bytes(json_object_get(json, "signature"), ret->signature, SIGNATURE_BYTES);
}

static void read_grant(const json_t *json, struct grant *ret)
{
    const json_t *votes = json_object_get(json, "votes");
    ret->incarnation = vector_json_number(json, "incarnation");
    ret->seq = vector_json_number(json, "seq");
    ret->voters = id_of(json, "voters");
    ret->vote_count = count_of(votes, VIPS_MAX);
    for (size_t i = 0; i < ret->vote_count; i++) {
        const json_t *vote = json_array_get(votes, i);
        ret->votes[i] = (struct vote){
            .vip = id_of(vote, "vip"),
            .holder = id_of(vote, "holder"),
            .rest_ms = (uint32_t)json_integer_value(json_object_get(vote, "rest_ms")),
            .answer = byte_of(vote, "verdict"),
        };
    }
}

void vector_json_read_message(const json_t *json, struct message_out *ret)
{
    const json_t *probe = json_object_get(json, "question");
    const json_t *challenges = json_object_get(json, "asks");
    const json_t *responses = json_object_get(json, "echoes");
    const json_t *grant = json_object_get(json, "grant");
    memset(ret, 0, sizeof(*ret));
    ret->reply = vector_json_number(json, "answer");
    ret->sends_full_record = json_is_true(json_object_get(json, "whole"));
    ret->next_ms = vector_json_small(json, "next_ms");
    if (probe != nullptr)
        read_question(probe, &ret->probe);
    if (grant != nullptr)
        read_grant(grant, &ret->grant);
    ret->challenge_count = count_of(challenges, MESSAGE_CHALLENGES_MAX);
    for (size_t i = 0; i < ret->challenge_count; i++) {
        const json_t *ask = json_array_get(challenges, i);
        ret->challenges[i] = (struct challenge){id_of(ask, "target"), id_of(ask, "asker"),
                                                vector_json_number(ask, "challenge")};
    }
    ret->response_count = count_of(responses, MESSAGE_RESPONSES_MAX);
    for (size_t i = 0; i < ret->response_count; i++)
        read_echo(json_array_get(responses, i), &ret->responses[i]);
}

static json_t *number(uint64_t value)
{
    char digits[17];
    (void)snprintf(digits, sizeof(digits), "%016" PRIx64, value);
    return json_string(digits);
}

static json_t *id(uint32_t value)
{
    char digits[9];
    (void)snprintf(digits, sizeof(digits), "%08" PRIx32, value);
    return json_string(digits);
}

static json_t *write_vip(const struct record_vip *vip)
{
    json_t *ret = json_pack(
        "{s:o, s:o, s:i, s:i, s:i, s:i, s:i, s:i, s:i, s:o, s:o}", "vip", id(vip->vip), "addresses",
        id(vip->addresses), "state", vip->state, "ready", vip->ready, "mode", vip->mode,
        "unhealthy", vip->unhealthy, "drained", vip->drained, "priority", vip->priority, "lease_ms",
        (int)vip->lease_ms, "elects", id(vip->elects), "released_to", id(vip->released_to));
    if (vip->preserved != 0)
        (void)json_object_set_new(ret, "kept", json_integer(vip->preserved));
    if (vip->assigned != ASSIGNED_UNKNOWN)
        (void)json_object_set_new(ret, "assigned", json_integer(vip->assigned));
    if (vip->service != ID_NONE)
        (void)json_object_set_new(ret, "service", json_integer(vip->service));
    if (vip->shortfall != 0)
        (void)json_object_set_new(ret, "shortfall", json_integer(vip->shortfall));
    if (vip->is_global != 0)
        (void)json_object_set_new(ret, "global", json_integer(vip->is_global));
    if (vip->waiting_since != 0)
        (void)json_object_set_new(ret, "waiting_since", json_integer(vip->waiting_since));
    if (vip->take != 0)
        (void)json_object_set_new(ret, "take", json_integer(vip->take));
    if (contact_number(vip->contact) != 0)
        (void)json_object_set_new(ret, "contact", json_integer(contact_number(vip->contact)));
    if (delay_number(vip->delay) != 0)
        (void)json_object_set_new(ret, "delay", json_integer(delay_number(vip->delay)));
    return ret;
}

static json_t *write_swarm(const struct record_swarm *swarm)
{
    json_t *exceptions = json_array();
    for (uint8_t i = 0; i < swarm->exception_count; i++)
        (void)json_array_append_new(exceptions, number(swarm->exceptions[i]));
    return json_pack("{s:i, s:i, s:I, s:o}", "availability", swarm->availability, "word",
                     swarm->coverage, "index", (json_int_t)swarm->index, "exceptions", exceptions);
}

static json_t *write_link(const struct record_link *link)
{
    return json_pack("{s:o, s:o, s:o, s:o, s:o, s:o, s:o*}", "vip", id(link->vip), "own",
                     number(link->own_mac), "seen", number(link->foreign_mac), "verifies",
                     id(link->reached_holder), "misses", id(link->unreached_holder), "other",
                     number(link->other_mac), "checks",
                     link->checks != 0 ? number(link->checks) : nullptr);
}

static json_t *write_record(const struct record *record)
{
    json_t *unheard = json_array();
    json_t *vips = json_array();
    for (uint8_t i = 0; i < record->unheard_count; i++) {
        const struct record_unheard *entry = &record->unheard[i];
        (void)json_array_append_new(unheard,
                                    json_pack("{s:o, s:[o, o]}", "node", id(entry->node), "relays",
                                              id(entry->relays[0]), id(entry->relays[1])));
    }
    for (uint8_t i = 0; i < record->vip_count; i++)
        (void)json_array_append_new(vips, write_vip(&record->vips[i]));
    const struct record_swarm *swarm = &record->swarm;
    bool has_swarm =
        swarm->availability != AVAILABILITY_UNKNOWN || swarm->coverage != SWARM_REPORT_NONE;
    const struct record_link *link = &record->link;
    json_t *states = record->states == 0 ? nullptr : json_integer(record->states);
    static const uint8_t none[TOKEN_BYTES];
    bool has_anchor = memcmp(record->anchor, none, sizeof(none)) != 0;
    return json_pack(
        "{s:o, s:o, s:o, s:i, s:i, s:o, s:i, s:o, s:o, s:o*, s:o*, s:o*, s:o*, s:o*, s:o*, s:o*, "
        "s:o*, s:o*, s:o*, s:o*}",
        "node", id(record->node), "incarnation", number(record->incarnation), "seq",
        number(record->seq), "interval_ms", (int)record->interval_ms, "next_ms",
        (int)record->next_ms, "config", id(record->config), "flags", record->flags, "unheard",
        unheard, "vips", vips, "swarm", has_swarm ? write_swarm(swarm) : nullptr, "link",
        link->vip == ID_NONE ? nullptr : write_link(link), "states", states, "anchor",
        has_anchor ? vector_json_hex(record->anchor, TOKEN_BYTES) : nullptr, "epoch",
        record->epoch == 0 ? nullptr : json_integer(record->epoch), "failed_check",
        record->failed_check == ID_NONE ? nullptr : json_integer(record->failed_check), "inventory",
        record->inventory == 0 ? nullptr : json_integer(record->inventory), "has_takes",
        record->has_takes ? json_integer(1) : nullptr, "pause_ms",
        record->has_pause ? json_integer(record->pause_ms) : nullptr, "has_webhook",
        record->has_webhook ? json_integer(1) : nullptr, "may_promote",
        record->may_promote ? json_integer(1) : nullptr);
}

static json_t *write_question(const struct message_probe *probe)
{
    if (probe->id == 0)
        return json_null();
    json_t *about = json_array();
    for (uint8_t i = 0; i < probe->about_count; i++)
        (void)json_array_append_new(about, id(probe->about[i]));
    return json_pack("{s:o, s:o}", "id", number(probe->id), "about", about);
}

static json_t *write_echo(const struct response *echo)
{
    return json_pack("{s:o, s:o, s:o, s:o, s:o, s:i, s:o}", "node", id(echo->node), "incarnation",
                     number(echo->incarnation), "seq", number(echo->seq), "asker",
                     id(echo->challenger), "challenge", number(echo->challenge), "key_id",
                     echo->key_id, "signature", vector_json_hex(echo->signature, SIGNATURE_BYTES));
}

static json_t *write_grant(const struct grant *grant)
{
    json_t *votes = json_array();
    for (uint8_t i = 0; i < grant->vote_count; i++) {
        const struct vote *vote = &grant->votes[i];
        (void)json_array_append_new(
            votes, json_pack("{s:o, s:i, s:o, s:i}", "vip", id(vote->vip), "verdict", vote->answer,
                             "holder", id(vote->holder), "rest_ms", (int)vote->rest_ms));
    }
    return json_pack("{s:o, s:o, s:o, s:o}", "incarnation", number(grant->incarnation), "seq",
                     number(grant->seq), "voters", id(grant->voters), "votes", votes);
}

json_t *vector_json_write_message(const struct message_in *message)
{
    json_t *records = json_array();
    json_t *challenges = json_array();
    json_t *responses = json_array();
    for (uint8_t i = 0; i < message->record_count; i++) {
        const struct message_record *record = &message->records[i];
        vector_json_require(record->age_ns % NS_PER_US == 0);
        (void)json_array_append_new(records, json_pack("{s:I, s:o}", "age_us",
                                                       (json_int_t)(record->age_ns / NS_PER_US),
                                                       "record", write_record(&record->record)));
    }
    for (uint8_t i = 0; i < message->challenge_count; i++) {
        const struct challenge *ask = &message->challenges[i];
        (void)json_array_append_new(
            challenges, json_pack("{s:o, s:o, s:o}", "target", id(ask->target), "asker",
                                  id(ask->challenger), "challenge", number(ask->challenge)));
    }
    for (uint8_t i = 0; i < message->response_count; i++)
        (void)json_array_append_new(responses, write_echo(&message->responses[i]));
    json_t *said =
        json_pack("{s:o, s:o, s:o, s:o, s:o, s:o}", "incarnation", number(message->incarnation),
                  "records", records, "question", write_question(&message->probe), "answer",
                  number(message->reply), "asks", challenges, "echoes", responses);
    if (message->ended)
        (void)json_object_set_new(said, "ended", json_true());
    if (message->grant.vote_count > 0)
        (void)json_object_set_new(said, "grant", write_grant(&message->grant));
    if (message->next_ms != 0)
        (void)json_object_set_new(said, "next_ms", json_integer(message->next_ms));
    if (message->renewed != 0)
        (void)json_object_set_new(said, "renewed", number(message->renewed));
    return said;
}
