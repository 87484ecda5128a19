// SPDX-License-Identifier: MIT
#include "pools/ports_link.h"

#include <string.h>

/* A refusal may be transient too: a container was just going away. */
#define RETRY_FIRST_MS 20
#define RETRY_LAST_MS  10000

/* Without a conns process nothing is mapped, so only a mapping with ports fails. */
static void resolve_without_conns(struct ports_entry *entry)
{
    entry->state = entry->wanted.kind == IPC_MAPPING_PORTS ? PORTS_REFUSED : PORTS_MAPPED;
    entry->result = (struct ipc_mapping_result){.refusal = "nftables is not available"};
}

static void send_unsent(void *arg)
{
    struct ports_link *link = arg;

    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        struct ports_entry *entry = &link->entries[vip];

        if (entry->wanted.type == 0 || entry->is_sent)
            continue;
        if (channel_send(&link->channel, &entry->wanted) < 0)
            return; /* on_writable or on_end follows */
        entry->is_sent = true;
    }
}

static void on_retry(uv_timer_t *timer)
{
    struct ports_link *link = timer->data;

    for (unsigned vip = 0; vip < VIPS_MAX; vip++)
        if (link->entries[vip].state != PORTS_MAPPED && link->entries[vip].result.is_too_large == 0)
            link->entries[vip].is_sent = false;
    link->retry_ms = 2 * link->retry_ms < RETRY_LAST_MS ? 2 * link->retry_ms : RETRY_LAST_MS;
    send_unsent(link);
}

static unsigned count_rules(const struct ipc_mapping *mapping)
{
    return (unsigned)mapping->port_count * mapping->replica_count;
}

/* Gives the smallest mapping that was too large another try, once the room is free. */
static void retry_too_large(struct ports_link *link)
{
    struct ports_entry *best = nullptr;

    for (struct ports_entry *each = link->entries; each < link->entries + VIPS_MAX; each++)
        if (each->result.is_too_large != 0 &&
            (best == nullptr || count_rules(&each->wanted) < count_rules(&best->wanted)))
            best = each;
    if (best == nullptr)
        return;
    best->result.is_too_large = 0;
    (void)uv_timer_start(&link->retry, on_retry, RETRY_FIRST_MS, 0);
}

static bool on_result(void *arg)
{
    struct ports_link *link = arg;
    struct ipc_mapping_result *result = &link->inbox;
    const uint64_t serial = result->serial;
    const enum ports_state outcome = result->refusal[0] == '\0' ? PORTS_MAPPED : PORTS_REFUSED;
    const enum ports_state state = result->is_deferred != 0 ? PORTS_PENDING : outcome;

    result->serial = 0;
    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        struct ports_entry *entry = &link->entries[vip];

        if (entry->wanted.type == 0 || entry->wanted.serial != serial)
            continue;
        if (state != PORTS_MAPPED)
            (void)uv_timer_start(&link->retry, on_retry, link->retry_ms, 0);
        if (entry->state == state && memcmp(&entry->result, result, sizeof(*result)) == 0)
            break;
        if (entry->state == PORTS_REFUSED && state == PORTS_MAPPED)
            retry_too_large(link); /* there may be more */
        entry->state = state;
        entry->result = *result;
        link->changed(link->arg);
    }
    return true;
}

static void on_end(void *arg, int)
{
    struct ports_link *link = arg;

    for (unsigned vip = 0; vip < VIPS_MAX; vip++)
        if (link->entries[vip].wanted.type != 0)
            resolve_without_conns(&link->entries[vip]);
    link->changed(link->arg);
}

int ports_link_open(struct ports_link *link, uv_loop_t *loop, int fd)
{
    link->channel = (struct channel){.fd = fd,
                                     .direction = IPC_CONNS_TO_CHECKER,
                                     .batch = VIPS_MAX,
                                     .inbox = {&link->inbox, sizeof(link->inbox)},
                                     .on_message = on_result,
                                     .on_writable = send_unsent,
                                     .on_end = on_end,
                                     .arg = link};
    link->serial = uv_hrtime(); /* results for an earlier checker may still be in the socket */
    (void)uv_timer_init(loop, &link->retry);
    link->retry.data = link;
    return channel_open(&link->channel, loop);
}

void ports_link_close(struct ports_link *link)
{
    channel_close(&link->channel);
    uv_close((uv_handle_t *)&link->retry, nullptr);
}

static bool has_same_ports(const struct ipc_mapping *a, const struct ipc_mapping *b)
{
    return a->kind == b->kind && a->service == b->service &&
           conf_address_equal(&a->address, &b->address) && a->port_count == b->port_count &&
           memcmp(a->ports, b->ports, a->port_count * sizeof(*a->ports)) == 0;
}

static bool has_same_replicas(const struct ipc_mapping *a, const struct ipc_mapping *b)
{
    if (a->replica_count != b->replica_count)
        return false;
    for (unsigned i = 0; i < a->replica_count; i++) {
        const struct ipc_replica *one = &a->replicas[i];
        const struct ipc_replica *other = &b->replicas[i];

        if (one->id != other->id || one->is_stopping != other->is_stopping ||
            !conf_address_equal(&one->address, &other->address) ||
            memcmp(one->host_ports, other->host_ports, sizeof(one->host_ports)) != 0)
            return false;
    }
    return true;
}

static bool has_same_senders(const struct ipc_mapping *a, const struct ipc_mapping *b)
{
    if (a->sender_count != b->sender_count)
        return false;
    for (unsigned i = 0; i < a->sender_count; i++)
        if (a->senders[i].id != b->senders[i].id || a->senders[i].state != b->senders[i].state ||
            !conf_address_equal(&a->senders[i].address, &b->senders[i].address))
            return false;
    return true;
}

static bool accepts_connections(const struct ipc_mapping *mapping)
{
    for (unsigned i = 0; i < mapping->replica_count; i++)
        if (mapping->replicas[i].is_stopping == 0)
            return true;
    return false;
}

void ports_link_set(struct ports_link *link, unsigned vip, const struct ipc_mapping *mapping)
{
    struct ports_entry *entry = &link->entries[vip];
    const bool is_similar = entry->wanted.type != 0 && has_same_ports(&entry->wanted, mapping);

    if (is_similar && has_same_replicas(&entry->wanted, mapping) &&
        has_same_senders(&entry->wanted, mapping))
        return;
    if (!is_similar || !accepts_connections(&entry->wanted))
        entry->state = PORTS_PENDING;
    if (entry->state != PORTS_REFUSED && count_rules(mapping) < count_rules(&entry->wanted))
        retry_too_large(link);
    entry->wanted = *mapping;
    entry->wanted.type = IPC_PORTS_MAPPING;
    entry->wanted.serial = ++link->serial;
    entry->is_sent = false;
    link->retry_ms = RETRY_FIRST_MS;
    if (link->channel.gone)
        resolve_without_conns(entry);
    else
        send_unsent(link);
}

void ports_link_reconfigure(struct ports_link *link, const struct conf *conf)
{
    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        const struct conf_vip *section = &conf->vips[vip];
        struct ports_entry *entry = &link->entries[vip];

        if (vip >= conf->vip_count || section->pool == 0 || section->address_count == 0 ||
            !conf_address_equal(&conf->addresses[section->address_first], &entry->wanted.address))
            memset(entry, 0, sizeof(*entry));
    }
}
