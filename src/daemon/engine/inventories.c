// SPDX-License-Identifier: MIT
#include "engine/inventories.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "ipc/connections.h"
#include "wire/parcel.h"

/* A request is repeated at first quickly, and then ever more slowly: in a partial partition a peer
 * is heard through relays, but parcels do not reach it. */
#define WAIT_FIRST_NS (50 * NS_PER_MS)
#define WAIT_MAX_NS   (5 * NS_PER_S)

/* The layout is that of all messages in parcels [SPEC C2]. The VIP at offset 1 is 0. */
#define OFFSET_VERSION 5
#define OFFSET_NUMBER  9
#define OFFSET_TOTAL   13
#define HEADER_BYTES   17U
#define BODY_MAX       (IPC_PARCEL_MAX - HEADER_BYTES)

struct message {
    uint8_t type;
    uint32_t version;
    uint32_t offset;
    uint32_t total;
    const uint8_t *body;
    uint32_t length; /* of the body */
};

static void put32(uint8_t *at, uint32_t number)
{
    number = htonl(number);
    memcpy(at, &number, sizeof number);
}

static uint32_t get32(const uint8_t *at)
{
    uint32_t number;

    memcpy(&number, at, sizeof number);
    return ntohl(number);
}

static void send_message(const struct inventories *all, uint8_t peer, const struct message *message)
{
    uint8_t bytes[IPC_PARCEL_MAX] = {message->type};

    put32(bytes + OFFSET_VERSION, message->version);
    put32(bytes + OFFSET_NUMBER, message->offset);
    put32(bytes + OFFSET_TOTAL, message->total);
    if (message->length > 0) {
        memcpy(bytes + HEADER_BYTES, message->body, message->length);
    }
    all->send(all->arg, peer, bytes, HEADER_BYTES + message->length);
}

static void end_transfer(struct inventories_peer *from)
{
    free(from->bytes);
    *from = (struct inventories_peer){.inventory = from->inventory, .version = from->version};
}

static void clear(struct inventories_peer *from)
{
    free(from->bytes);
    free(from->inventory);
    *from = (struct inventories_peer){.inventory = NULL};
}

void inventories_free(struct inventories *all)
{
    for (unsigned peer = 0; peer < CONF_NODES_MAX; peer++) {
        clear(&all->peers[peer]);
    }
}

void inventories_publish(struct inventories *all)
{
    inventory_encode(&all->own, &all->encoded);
    all->changes++;
}

struct mono inventories_follow(struct inventories *all, uint8_t peer, uint32_t version,
                               struct mono now)
{
    struct inventories_peer *from = &all->peers[peer];

    if (version != from->version && version == 0) {
        clear(from);
        all->changes++;
    } else if (version != from->version) {
        end_transfer(from); /* the former inventory is shown until the new one is complete */
        from->version = version;
        from->is_fetching = true;
    }
    if (!from->is_fetching) {
        return MONO_NEVER;
    }
    if (mono_reached(now, from->next)) {
        send_message(all, peer,
                     &(struct message){
                         .type = WIRE_PARCEL_FETCH, .version = version, .offset = from->length});
        from->wait_ns = from->wait_ns == 0 ? WAIT_FIRST_NS : 2 * from->wait_ns;
        from->wait_ns = from->wait_ns < WAIT_MAX_NS ? from->wait_ns : WAIT_MAX_NS;
        from->next = mono_add(now, from->wait_ns);
    }
    return from->next;
}

/* A request for an outdated version is ignored, because the next heartbeat names the new one. */
static void take_fetch(const struct inventories *all, uint8_t peer, const struct message *fetch)
{
    const struct inventory_bytes *own = &all->encoded;

    if (fetch->version != own->version || fetch->offset >= own->length) {
        return;
    }
    const uint32_t rest = own->length - fetch->offset;
    send_message(all, peer,
                 &(struct message){.type = WIRE_PARCEL_INVENTORY,
                                   .version = own->version,
                                   .offset = fetch->offset,
                                   .total = own->length,
                                   .body = own->bytes + fetch->offset,
                                   .length = rest < BODY_MAX ? rest : BODY_MAX});
}

static bool is_next(const struct inventories_peer *from, const struct message *chunk)
{
    return from->is_fetching && chunk->version == from->version && chunk->offset == from->length &&
           chunk->length > 0 && chunk->total <= INVENTORY_BYTES_MAX &&
           chunk->offset + chunk->length <= chunk->total &&
           (from->bytes == NULL || chunk->total == from->total);
}

/* A chunk for which there is no memory counts as lost. */
static void take_chunk(struct inventories *all, uint8_t peer, const struct message *chunk)
{
    struct inventories_peer *from = &all->peers[peer];

    if (!is_next(from, chunk)) {
        return;
    }
    from->total = chunk->total;
    from->bytes = from->bytes != NULL ? from->bytes : malloc(from->total);
    from->inventory = from->inventory != NULL ? from->inventory : calloc(1, sizeof all->own);
    if (from->bytes == NULL || from->inventory == NULL) {
        return;
    }
    memcpy(from->bytes + from->length, chunk->body, chunk->length);
    from->length += chunk->length;
    from->wait_ns = 0;
    from->next = (struct mono){0};
    if (from->length == from->total) {
        (void)inventory_decode(from->bytes, from->total, from->inventory);
        end_transfer(from);
        all->changes++;
    }
}

bool inventories_receive(struct inventories *all, uint8_t peer, const uint8_t *message,
                         size_t length)
{
    if (length < HEADER_BYTES || length > IPC_PARCEL_MAX ||
        (message[0] != WIRE_PARCEL_FETCH && message[0] != WIRE_PARCEL_INVENTORY)) {
        return false;
    }
    const struct message decoded = {.type = message[0],
                                    .version = get32(message + OFFSET_VERSION),
                                    .offset = get32(message + OFFSET_NUMBER),
                                    .total = get32(message + OFFSET_TOTAL),
                                    .body = message + HEADER_BYTES,
                                    .length = (uint32_t)length - HEADER_BYTES};
    if (decoded.type == WIRE_PARCEL_FETCH) {
        take_fetch(all, peer, &decoded);
    } else {
        take_chunk(all, peer, &decoded);
    }
    return true;
}

const struct inventory *inventories_of(const struct inventories *all, uint8_t node)
{
    static const struct inventory empty;
    const struct inventory *ret = node == all->self ? &all->own : all->peers[node].inventory;

    return ret != NULL ? ret : &empty;
}

/* Replicas may have different ports during an update; the holder's are those that clients get. */
static unsigned rank_of(const struct ipc_tenant *tenant, bool is_on_holder)
{
    return tenant->is_ready == 0 ? 1 : is_on_holder ? 3 : 2;
}

struct pool_service inventories_service(const struct inventories *all, const struct core *core,
                                        uint8_t vip, uint32_t id)
{
    const uint32_t owner = core_view_owner(core, vip);
    const uint8_t holder = core_view_holder(core, vip);
    struct pool_service ret = {.id = owner};
    unsigned best = 0;

    for (uint8_t node = 0; node < CONF_NODES_MAX; node++) {
        const struct inventory *inventory = inventories_of(all, node);

        for (unsigned i = 0; i < inventory->tenant_count; i++) {
            const struct ipc_tenant *tenant = &inventory->tenants[i].tenant;
            const unsigned rank = rank_of(tenant, node == holder);

            if (inventory->tenants[i].vip == id && (owner == ID_NONE || tenant->id == owner) &&
                (rank > best || (rank == best && tenant->id < ret.id))) {
                best = rank;
                ret = (struct pool_service){tenant->id, tenant->is_ready != 0, tenant};
            }
        }
    }
    return ret;
}
