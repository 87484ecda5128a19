// SPDX-License-Identifier: MIT
#include "decode_text.h"

#include "common/array.h"
#include "common/name.h"
#include "common/span.h"
#include "ipc/parcel_message.h"
#include "shared/json_field.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <stdarg.h>
#include <string.h>
#include <time.h>

struct name {
    char text[CONF_NAME_MAX + 1];
};

void decode_text_captured(const struct decode_text *text, uint64_t number,
                          const struct captured *captured)
{
    (void)fprintf(text->out, "datagram %" PRIu64 ": %zu bytes", number, captured->length);
    if (captured->from.address[0] != '\0')
        (void)fprintf(text->out, ", %s port %u to %s port %u", captured->from.address,
                      (unsigned)captured->from.port, captured->to.address,
                      (unsigned)captured->to.port);
    if (captured->has_time) {
        const time_t seconds = (time_t)captured->time_s;
        struct tm local;
        char clock[32] = "";
        if (localtime_r(&seconds, &local) != nullptr)
            (void)strftime(clock, sizeof(clock), "%Y-%m-%d %H:%M:%S", &local);
        (void)fprintf(text->out, ", %s.%06" PRIu32, clock, captured->time_us);
    }
    (void)fputc('\n', text->out);
}

static struct name number_name(uint32_t id)
{
    struct name name;

    if (id == ID_NONE)
        (void)strcpy(name.text, "nobody");
    else
        (void)snprintf(name.text, sizeof(name.text), "%08" PRIx32, id);
    return name;
}

static struct name node_name(const struct decode_text *text, uint32_t id)
{
    const int node = decode_text_node(text->conf, id);
    struct name name = number_name(id);

    if (text->conf != nullptr && node >= 0)
        (void)strcpy(name.text, text->conf->nodes[node].name);
    return name;
}

void decode_text_header(const struct decode_text *text, const struct header *header)
{
    struct name cluster = number_name(header->cluster);

    if (text->conf != nullptr && name_id(text->conf->cluster) == header->cluster)
        (void)strcpy(cluster.text, text->conf->cluster);
    decode_text_line(
        text, "header",
        "cluster %s, from %s to %s, incarnation %016" PRIx64 ", counter %" PRIu64 "%s, key id %02x",
        cluster.text, node_name(text, header->sender).text, node_name(text, header->receiver).text,
        header->incarnation, header->counter,
        header->counter == WIRE_COUNTER_WILL ? " (last will)" : "", (unsigned)header->mac.key_id);
}

static bool read_message(struct keyring_span contents, struct ipc_preserve_parcel *copy,
                         struct message *ret)
{
    if (contents.length > sizeof(copy->bytes))
        return false;
    copy->length = (uint16_t)contents.length;
    memcpy(copy->bytes, contents.bytes, contents.length);
    return message_decode(copy, ret);
}

static struct name vip_name(const struct decode_text *text, uint32_t id)
{
    struct name name = number_name(id);

    for (int v = 0; text->conf != nullptr && v < text->conf->vip_count; v++)
        if (name_id(text->conf->vips[v].name) == id)
            (void)strcpy(name.text, text->conf->vips[v].name);
    return name;
}

void decode_text_parcel(const struct decode_text *text, const struct inspect_parcel *parcel)
{
    static const char *const types[] = {
        [MESSAGE_OFFER] = "offer", [MESSAGE_READY] = "ready",           [MESSAGE_CHUNK] = "chunk",
        [MESSAGE_ACK] = "ack",     [MESSAGE_FORWARDING] = "forwarding", [MESSAGE_DONE] = "done",
        [MESSAGE_FETCH] = "fetch", [MESSAGE_INVENTORY] = "inventory",
    };
    struct ipc_preserve_parcel copy;
    struct message message;

    decode_text_line(text, "parcel", "for incarnation %016" PRIx64 ", %zu bytes",
                     parcel->receiver_incarnation, parcel->contents.length);
    if (!read_message(parcel->contents, &copy, &message)) {
        decode_text_line(text, "ignored", "unknown message type (SPEC C2)");
        return;
    }
    decode_text_line(text, types[message.type],
                     "vip %s, serial %" PRIu32 ", number %" PRIu32 ", total %" PRIu32
                     ", body of %zu bytes",
                     message.vip != ID_NONE ? vip_name(text, message.vip).text : "none",
                     message.serial, message.number, message.total, message.length);
}

void decode_text_line(const struct decode_text *text, const char *label, const char *format, ...)
{
    va_list arguments;

    (void)fprintf(text->out, "  %-9s ", label);
    va_start(arguments, format);
    (void)vfprintf(text->out, format, arguments);
    va_end(arguments);
    (void)fputc('\n', text->out);
}

static void print_flags(const struct decode_text *text, const struct record *record)
{
    const unsigned flags = record->flags;

    decode_text_line(text, "",
                     "interval %" PRIu32 " ms, next within %" PRIu32 " ms, configuration %08" PRIx32
                     ", %s%s%s%s%s",
                     record->interval_ms, record->next_ms, record->config,
                     (flags & RECORD_HEALTHY) != 0 ? "healthy" : "unhealthy",
                     (flags & RECORD_DRAINED) != 0 ? ", drained" : "",
                     (flags & RECORD_WITNESS) != 0 ? ", witness" : "",
                     (flags & RECORD_LEAVING) != 0 ? ", leaving" : "",
                     (flags & RECORD_SEES_MAJORITY) != 0 ? ", sees a majority" : "");
}

static void print_vip(const struct decode_text *text, const struct record_vip *vip)
{
    static const char *const ready[VIP_READY_COUNT] = {
        [VIP_READY_NO] = "not ready",
        [VIP_READY_VACANT] = "ready if vacant",
        [VIP_READY_YES] = "ready",
    };
    static const char *const modes[VIP_MODE_COUNT] = {
        [VIP_AVAILABLE] = "available",
        [VIP_QUORUM] = "quorum",
    };

    const bool is_assigned = vip->assigned != ASSIGNED_UNKNOWN;
    char kept[48] = "";

    if (vip->preserved == PRESERVED_UNKNOWN)
        (void)snprintf(kept, sizeof(kept), ", keeps connections");
    else if (vip->preserved != 0)
        (void)snprintf(kept, sizeof(kept), ", keeps %s%u connections",
                       count_limit_prefix(vip->preserved), (unsigned)vip->preserved);
    decode_text_line(text, "",
                     "vip %s %s, %s%s, mode %s, priority %u, lease %" PRIu32
                     " ms, addresses %08" PRIx32 ", elects %s, released to %s%s%s%s",
                     vip_name(text, vip->vip).text, vip_state_name(vip->state), ready[vip->ready],
                     vip->unhealthy != 0 ? ", unhealthy" : "", modes[vip->mode],
                     (unsigned)vip->priority, vip->lease_ms, vip->addresses,
                     node_name(text, vip->elects).text, node_name(text, vip->released_to).text,
                     kept, is_assigned ? ", assignment " : "",
                     is_assigned ? assigned_name(vip->assigned) : "");
    if (vip->service != ID_NONE && vip->waiting_since == 0)
        decode_text_line(text, "", "  service %08" PRIx32 " has the address", vip->service);
    else if (vip->service != ID_NONE)
        decode_text_line(text, "", "  service %08" PRIx32 " waits since %" PRIu32, vip->service,
                         vip->waiting_since);
    if (vip->shortfall != 0)
        decode_text_line(text, "", "  shortfall %u", (unsigned)vip->shortfall);
    if (vip->is_global != 0)
        decode_text_line(text, "", "  has a task of a global service");
}

static void print_unheard(const struct decode_text *text, const struct record_unheard *unheard)
{
    decode_text_line(text, "", "does not hear %s; relays %s, %s",
                     node_name(text, unheard->node).text, node_name(text, unheard->relays[0]).text,
                     node_name(text, unheard->relays[1]).text);
}

static void print_swarm(const struct decode_text *text, const struct record_swarm *swarm)
{
    static const char *const words[SWARM_REPORT_COUNT] = {
        [SWARM_REPORT_NONE] = "no report on other nodes",
        [SWARM_REPORT_PART] = "lists some inactive nodes",
        [SWARM_REPORT_WHOLE] = "lists all inactive nodes",
    };

    if (swarm->availability == AVAILABILITY_UNKNOWN && swarm->coverage == SWARM_REPORT_NONE)
        return;
    decode_text_line(text, "", "in its swarm: %s; %s, index %" PRIu32,
                     availability_name(swarm->availability), words[swarm->coverage], swarm->index);
    for (unsigned i = 0; i < swarm->exception_count; i++)
        decode_text_line(
            text, "", "key %016" PRIx64 ": %s", swarm->exceptions[i] & ~EXCEPTION_AVAILABILITY,
            availability_name((enum availability)(swarm->exceptions[i] & EXCEPTION_AVAILABILITY)));
}

static void print_link(const struct decode_text *text, const struct record_link *link)
{
    if (link->vip != ID_NONE)
        decode_text_line(text, "",
                         "on the link of VIP %08" PRIx32 ": own MAC %012" PRIx64
                         ", foreign host %012" PRIx64,
                         link->vip, link->own_mac, link->foreign_mac);
    if (link->other_mac != MAC_NONE)
        decode_text_line(text, "", "another own MAC %012" PRIx64, link->other_mac);
    if (link->checks != 0)
        decode_text_line(text, "", "hash of its checks %08" PRIx64, link->checks);
}

static void print_states(const struct decode_text *text, unsigned states)
{
    if ((states & RECORD_DEAF) != 0)
        decode_text_line(text, "", "receives nothing");
    if ((states & RECORD_SOLE) != 0)
        decode_text_line(text, "", "holds a VIP that no other node could take");
}

static void print_delay(const struct decode_text *text, const struct record_vip *vip)
{
    if (vip->delay.kind != DELAY_NONE)
        decode_text_line(text, "", "delay of VIP %08" PRIx32 ": %s, %u s left", vip->vip,
                         delay_kind_code(vip->delay.kind), vip->delay.seconds);
    if (vip->delay.is_unaffected != 0)
        decode_text_line(text, "", "no check of VIP %08" PRIx32 " fails", vip->vip);
}

static void print_contact(const struct decode_text *text, const struct record_vip *vip)
{
    static const char *const reaches[] = {[REACH_NOTHING] = "no reply on its link",
                                          [REACH_PEER] = "reaches a peer",
                                          [REACH_HOST] = "reaches a host",
                                          [REACH_GATEWAY] = "reaches the gateway"};
    const struct record_contact *contact = &vip->contact;
    const struct in_addr address = {htonl(contact->neighbour)};
    char neighbour[INET_ADDRSTRLEN] = "";

    if (contact->reach == REACH_NOTHING && contact->flags == 0 && contact->neighbour == 0)
        return;
    if (contact->neighbour != 0)
        (void)inet_ntop(AF_INET, &address, neighbour, sizeof(neighbour));
    decode_text_line(text, "", "contact of VIP %08" PRIx32 ": %s%s%s%s%s%s", vip->vip,
                     reaches[contact->reach], contact->neighbour != 0 ? " at " : "", neighbour,
                     (contact->flags & CONTACT_IN_DOUBT) != 0 ? ", in doubt" : "",
                     (contact->flags & CONTACT_CUT_OFF) != 0 ? ", cut off" : "",
                     (contact->flags & CONTACT_ISOLATED) != 0 ? ", held in isolation" : "");
}

static void print_record(const struct decode_text *text, const struct message_record *message,
                         const char *signature, bool direct)
{
    const struct record *record = &message->record;

    decode_text_line(text, "record", "of %s, incarnation %016" PRIx64 ", seq %" PRIu64 "%s, %s, %s",
                     node_name(text, record->node).text, record->incarnation, record->seq,
                     record->seq == RECORD_SEQ_WILL ? " (last will)" : "",
                     direct ? "direct" : "relayed", signature);
    if (message->renewal.steps != 0)
        decode_text_line(text, "", "renewed, step %u", message->renewal.steps);
    if (message->age_ns != 0)
        decode_text_line(text, "", "age at relays %" PRIu64 " us", message->age_ns / NS_PER_US);
    print_flags(text, record);
    for (unsigned v = 0; v < record->vip_count; v++)
        print_vip(text, &record->vips[v]);
    for (unsigned u = 0; u < record->unheard_count; u++)
        print_unheard(text, &record->unheard[u]);
    print_swarm(text, &record->swarm);
    print_link(text, &record->link);
    print_states(text, record->states);
    if (record->epoch != 0)
        decode_text_line(text, "", "epoch %" PRIu32, record->epoch);
    if (record->failed_check != ID_NONE)
        decode_text_line(text, "", "failed check %08" PRIx32, record->failed_check);
    if (record->inventory != 0)
        decode_text_line(text, "", "inventory %08" PRIx32, record->inventory);
    for (uint8_t i = 0; i < record->vip_count; i++) {
        const uint32_t take = record->vips[i].take;

        if (take != 0)
            decode_text_line(text, "", "take %" PRIu32 " of VIP %08" PRIx32 "%s", take >> 1,
                             record->vips[i].vip, (take & TAKE_OWN) != 0 ? ", its own" : "");
        print_contact(text, &record->vips[i]);
        print_delay(text, &record->vips[i]);
    }
    if (record->pause_ms != 0)
        decode_text_line(
            text, "", "next heartbeat planned in %" PRIu32 " ms, plus %" PRIu32 " ms for a pause",
            record_beat_ms(record), record->pause_ms);
}

static const char *signature_text(const struct decode_text *text, const struct keyring *keyring,
                                  uint32_t node, const struct item_record *record)
{
    const int index = decode_text_node(text->conf, node);

    if (index < 0)
        return "node not in the configuration";
    return inspect_record_is_signed(keyring, (uint8_t)index, record) ? "signature good"
                                                                     : "signature WRONG";
}

static void print_probe(const struct decode_text *text, const struct message_probe *probe)
{
    (void)fprintf(text->out, "  %-9s %" PRIu64 "%s", "probe", probe->id,
                  probe->about_count > 0 ? ", about" : "");
    for (unsigned i = 0; i < probe->about_count; i++)
        (void)fprintf(text->out, "%s%s", i == 0 ? " " : ", ",
                      node_name(text, probe->about[i]).text);
    (void)fputc('\n', text->out);
}

static void print_response(const struct decode_text *text, const struct response *response,
                           const struct keyring *keyring)
{
    const int node = decode_text_node(text->conf, response->node);
    const char *signature = "node not in the configuration";

    if (node >= 0)
        signature = wire_response_is_signed(keyring, (uint8_t)node, response) ? "signature good"
                                                                              : "signature WRONG";
    decode_text_line(text, "response",
                     "of %s, incarnation %016" PRIx64 ", seq %" PRIu64
                     ", challenged by %s, nonce %016" PRIx64 ", %s",
                     node_name(text, response->node).text, response->incarnation, response->seq,
                     node_name(text, response->challenger).text, response->challenge, signature);
}

static void print_grant(const struct decode_text *text, const struct grant *grant)
{
    static const char *const answers[VOTE_ANSWER_COUNT] = {
        [VOTE_GRANTED] = "granted",   [VOTE_PROMISED] = "promised to another node",
        [VOTE_DEFERRED] = "deferred", [VOTE_ABSTAINED] = "abstained",
        [VOTE_REFUSED] = "refused",
    };

    decode_text_line(text, "grant",
                     "to incarnation %016" PRIx64 ", seq %" PRIu64 ", voters %08" PRIx32,
                     grant->incarnation, grant->seq, grant->voters);
    for (unsigned i = 0; i < grant->vote_count; i++) {
        const struct vote *vote = &grant->votes[i];
        decode_text_line(text, "", "vip %s %s: %s, %" PRIu32 " ms", vip_name(text, vote->vip).text,
                         answers[vote->answer], node_name(text, vote->holder).text, vote->rest_ms);
    }
}

void decode_text_items(const struct decode_text *text, uint32_t sender,
                       const struct inspect_items *items, const struct keyring *keyring)
{
    const struct message_in *message = &items->message;

    for (unsigned i = 0; i < message->record_count; i++) {
        const uint32_t node = message->records[i].record.node;
        print_record(text, &message->records[i],
                     signature_text(text, keyring, node, &items->records[i]), node == sender);
    }
    if (message->reply != 0)
        decode_text_line(text, "reply", "to probe %" PRIu64, message->reply);
    if (message->probe.id != 0)
        print_probe(text, &message->probe);
    for (unsigned i = 0; i < message->challenge_count; i++)
        decode_text_line(text, "challenge", "from %s to %s, nonce %016" PRIx64,
                         node_name(text, message->challenges[i].challenger).text,
                         node_name(text, message->challenges[i].target).text,
                         message->challenges[i].challenge);
    for (unsigned i = 0; i < message->response_count; i++)
        print_response(text, &message->responses[i], keyring);
    if (message->grant.vote_count != 0)
        print_grant(text, &message->grant);
    if (message->next_ms != 0)
        decode_text_line(text, "pace", "next heartbeat within %" PRIu32 " ms", message->next_ms);
    if (message->renewal.steps != 0)
        decode_text_line(text, "renewal", "record still valid, step %u", message->renewal.steps);
}

int decode_text_node(const struct conf *conf, uint32_t id)
{
    for (int n = 0; conf != nullptr && n < conf->node_count; n++)
        if (name_id(conf->nodes[n].name) == id)
            return n;
    return -1;
}
