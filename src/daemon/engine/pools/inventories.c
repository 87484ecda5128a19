// SPDX-License-Identifier: MIT
#include "pools/inventories.h"

#include <stdlib.h>
#include <string.h>

/* A request is repeated at first quickly, and then ever more slowly: in a partial partition a peer
 * is heard through relays, but parcels do not reach it. */
#define WAIT_FIRST_NS (50 * NS_PER_MS)
#define WAIT_MAX_NS   (5 * NS_PER_S)

static void send_message(const struct inventories *all, uint8_t peer, const struct message *message)
{
    struct ipc_preserve_parcel parcel = {.node = peer};

    message_encode(message, &parcel);
    all->send(all->arg, &parcel);
}

static void end_transfer(struct inventories_peer *from)
{
    free(from->bytes);
    *from = (struct inventories_peer){.inventory = from->inventory, .version = from->version};
}

static void clear_peer(struct inventories_peer *from)
{
    free(from->bytes);
    free(from->inventory);
    *from = (struct inventories_peer){.inventory = nullptr};
}

void inventories_free(struct inventories *all)
{
    for (unsigned peer = 0; peer < NODES_MAX; peer++)
        clear_peer(&all->peers[peer]);
}

void inventories_publish(struct inventories *all)
{
    inventory_encode(&all->own, &all->encoded);
    all->changes++;
}

struct mono inventories_sync(struct inventories *all, uint8_t peer, uint32_t version,
                             struct mono now)
{
    struct inventories_peer *from = &all->peers[peer];

    if (version != from->version && version == 0) {
        clear_peer(from);
        all->changes++;
    } else if (version != from->version) {
        end_transfer(from); /* the former inventory is shown until the new one is complete */
        from->version = version;
        from->is_fetching = true;
    }
    if (!from->is_fetching)
        return MONO_NEVER;
    if (mono_reached(now, from->next)) {
        send_message(
            all, peer,
            &(struct message){.type = MESSAGE_FETCH, .serial = version, .number = from->length});
        from->wait_ns = from->wait_ns == 0 ? WAIT_FIRST_NS : 2 * from->wait_ns;
        from->wait_ns = span_min(from->wait_ns, WAIT_MAX_NS);
        from->next = mono_add(now, from->wait_ns);
    }
    return from->next;
}

/* A request for an outdated version is ignored, because the next heartbeat names the new one. */
static void handle_fetch(const struct inventories *all, uint8_t peer, const struct message *fetch)
{
    const struct inventory_bytes *own = &all->encoded;

    if (fetch->serial != own->version || fetch->number >= own->length)
        return;
    const uint32_t rest = own->length - fetch->number;
    send_message(all, peer,
                 &(struct message){.type = MESSAGE_INVENTORY,
                                   .serial = own->version,
                                   .number = fetch->number,
                                   .total = own->length,
                                   .body = own->bytes + fetch->number,
                                   .length = rest < MESSAGE_BODY_MAX ? rest : MESSAGE_BODY_MAX});
}

static bool is_next_chunk(const struct inventories_peer *from, const struct message *chunk)
{
    return from->is_fetching && chunk->serial == from->version && chunk->number == from->length &&
           (from->bytes == nullptr || chunk->total == from->total);
}

/* A chunk for which there is no memory counts as lost. */
static void handle_chunk(struct inventories *all, uint8_t peer, const struct message *chunk)
{
    struct inventories_peer *from = &all->peers[peer];

    if (!is_next_chunk(from, chunk))
        return;
    from->total = chunk->total;
    from->bytes = from->bytes != nullptr ? from->bytes : malloc(from->total);
    from->inventory = from->inventory != nullptr ? from->inventory : calloc(1, sizeof all->own);
    if (from->bytes == nullptr || from->inventory == nullptr)
        return;
    memcpy(from->bytes + from->length, chunk->body, chunk->length);
    from->length += (uint32_t)chunk->length;
    from->wait_ns = 0;
    from->next = (struct mono){};
    if (from->length == from->total) {
        (void)inventory_decode(from->bytes, from->total, from->inventory);
        end_transfer(from);
        all->changes++;
    }
}

bool inventories_receive(struct inventories *all, const struct ipc_preserve_parcel *parcel)
{
    struct message message;

    if (!message_decode(parcel, &message) || message.type < MESSAGE_FETCH)
        return false;
    if (message.type == MESSAGE_FETCH)
        handle_fetch(all, parcel->node, &message);
    else
        handle_chunk(all, parcel->node, &message);
    return true;
}

const struct inventory *inventories_of(const struct inventories *all, uint8_t node)
{
    static const struct inventory empty;
    const struct inventory *ret = node == all->self ? &all->own : all->peers[node].inventory;

    return ret != nullptr ? ret : &empty;
}

const struct ipc_mistake *inventories_find_mistake(const struct inventories *all, uint32_t kind,
                                                   const char *subject)
{
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        const struct inventory *inventory = inventories_of(all, node);

        for (unsigned i = 0; i < inventory->mistake_count; i++) {
            const struct ipc_mistake *mistake = &inventory->mistakes[i];

            if (mistake->kind == kind && strcmp(mistake->subject, subject) == 0)
                return mistake;
        }
    }
    return nullptr;
}

static bool is_of_container(const struct ipc_mistake *mistake)
{
    return mistake->kind != IPC_MISTAKE_NO_TASK && mistake->kind != IPC_MISTAKE_DEPLOY_LABELS &&
           mistake->kind != IPC_MISTAKE_UNREACHABLE && mistake->kind != IPC_MISTAKE_LINGERS;
}

/* A manager misses the tasks of a service also if they run, but their labels have a mistake. */
bool inventories_should_show(const struct inventories *all, const struct ipc_mistake *mistake)
{
    for (uint8_t node = 0; mistake->kind == IPC_MISTAKE_NO_TASK && node < NODES_MAX; node++) {
        const struct inventory *inventory = inventories_of(all, node);

        for (unsigned i = 0; i < inventory->mistake_count; i++)
            if (is_of_container(&inventory->mistakes[i]) &&
                strcmp(inventory->mistakes[i].service, mistake->service) == 0)
                return false;
    }
    return !inventory_is_reservation(mistake);
}

/* Replicas may have different ports during an update; the holder's are those that clients get. */
static unsigned tenant_rank(const struct ipc_tenant *tenant, bool is_on_holder)
{
    if (tenant->is_ready == 0)
        return tenant->is_starting != 0 ? 2 : 1;
    return is_on_holder ? 4 : 3;
}

struct pool_service inventories_service(const struct inventories *all, const struct core *core,
                                        uint8_t vip, uint32_t id)
{
    const uint32_t owner = core_view_owner(core, vip);
    const uint8_t holder = core_view_holder(core, vip);
    struct pool_service ret = {.id = owner};
    unsigned best = 0;

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        const struct inventory *inventory = inventories_of(all, node);

        for (unsigned i = 0; i < inventory->tenant_count; i++) {
            const struct ipc_tenant *tenant = &inventory->tenants[i].tenant;
            const unsigned rank = tenant_rank(tenant, node == holder);

            if (inventory->tenants[i].vip == id && (owner == ID_NONE || tenant->id == owner) &&
                (rank > best || (rank == best && tenant->id < ret.id))) {
                best = rank;
                ret = (struct pool_service){tenant->id, tenant->is_ready != 0, tenant, node};
            }
        }
    }
    return ret;
}
