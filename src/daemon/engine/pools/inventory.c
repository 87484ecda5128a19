// SPDX-License-Identifier: MIT
#include "pools/inventory.h"

#include <msgpack.h>
#include <netinet/in.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/cursor.h"
#include "ipc/checker.h"
#include "ipc/status.h"

/* Array lengths. Later versions may append elements. */
#define INVENTORY_ELEMENTS 2U
#define TENANT_ELEMENTS    8U
#define PORT_ELEMENTS      3U
#define MISTAKE_ELEMENTS   3U
#define ELEMENTS_MAX       64U

enum tenant_state {
    STATE_UNHEALTHY,
    STATE_STARTING,
    STATE_READY,
};

/* A tenant takes at most 128 bytes, and 8 more for each port. */
static_assert(INVENTORY_TENANTS_MAX * (128 + 8 * IPC_PORTS_MAX) +
                      2 * sizeof(struct ipc_mistake[IPC_MISTAKES_MAX]) <
                  INVENTORY_BYTES_MAX,
              "the largest inventory fits");

static int append(void *arg, const char *bytes, size_t length)
{
    struct inventory_bytes *ret = arg;

    if (length > sizeof ret->bytes - ret->length)
        return -1;
    memcpy(ret->bytes + ret->length, bytes, length);
    ret->length += (uint32_t)length;
    return 0;
}

static void encode_text(msgpack_packer *packer, const char *text)
{
    (void)msgpack_pack_bin_with_body(packer, text, strlen(text));
}

static void encode_tenant(msgpack_packer *packer, const struct inventory_tenant *item)
{
    const struct ipc_tenant *tenant = &item->tenant;

    (void)msgpack_pack_array(packer, TENANT_ELEMENTS);
    (void)msgpack_pack_uint32(packer, item->vip);
    (void)msgpack_pack_uint32(packer, tenant->id);
    encode_text(packer, tenant->service);
    (void)msgpack_pack_uint8(packer, tenant->is_ready != 0      ? STATE_READY
                                     : tenant->is_starting != 0 ? STATE_STARTING
                                                                : STATE_UNHEALTHY);
    (void)msgpack_pack_array(packer, tenant->port_count);
    for (unsigned i = 0; i < tenant->port_count; i++) {
        (void)msgpack_pack_array(packer, PORT_ELEMENTS);
        (void)msgpack_pack_uint16(packer, tenant->ports[i].port);
        (void)msgpack_pack_uint16(packer, tenant->ports[i].target);
        (void)msgpack_pack_uint16(packer, tenant->ports[i].protocol);
    }
    (void)msgpack_pack_uint8(packer, tenant->is_starting != 0);
    (void)msgpack_pack_uint8(packer, tenant->is_of_swarm != 0);
    (void)msgpack_pack_uint8(packer, tenant->egress);
}

static uint32_t version_of(const uint8_t *bytes, size_t length)
{
    uint8_t hash[crypto_generichash_BYTES];
    uint32_t ret;

    (void)crypto_generichash(hash, sizeof hash, bytes, length, nullptr, 0);
    memcpy(&ret, hash, sizeof ret);
    return ret != 0 ? ret : 1;
}

void inventory_encode(const struct inventory *inventory, struct inventory_bytes *ret)
{
    msgpack_packer packer;

    ret->length = 0;
    msgpack_packer_init(&packer, ret, append);
    (void)msgpack_pack_array(&packer, INVENTORY_ELEMENTS);
    (void)msgpack_pack_array(&packer, inventory->tenant_count);
    for (unsigned i = 0; i < inventory->tenant_count; i++)
        encode_tenant(&packer, &inventory->tenants[i]);
    (void)msgpack_pack_array(&packer, inventory->mistake_count);
    for (unsigned i = 0; i < inventory->mistake_count; i++) {
        (void)msgpack_pack_array(&packer, MISTAKE_ELEMENTS);
        (void)msgpack_pack_uint32(&packer, inventory->mistakes[i].kind);
        encode_text(&packer, inventory->mistakes[i].service);
        encode_text(&packer, inventory->mistakes[i].subject);
    }
    const bool is_empty = inventory->tenant_count == 0 && inventory->mistake_count == 0;
    ret->version = is_empty ? 0 : version_of(ret->bytes, ret->length);
}

static uint32_t decode_number(struct cursor *cursor, uint32_t min, uint32_t max)
{
    return (uint32_t)cursor_uint(cursor, (struct cursor_range){min, max});
}

/* Opens an array of at least `known` elements. Returns how many more must be skipped. */
static uint32_t decode_array(struct cursor *cursor, uint32_t known)
{
    const uint32_t count = cursor_array(cursor, (struct cursor_range){known, ELEMENTS_MAX});

    return cursor->failed ? 0 : count - known;
}

static void decode_text(struct cursor *cursor, char *ret, size_t size)
{
    size_t length = 0;
    const uint8_t *bytes = cursor_bytes(cursor, (struct cursor_range){0, size - 1}, &length);

    memset(ret, 0, size);
    if (bytes != nullptr) {
        memcpy(ret, bytes, length);
        ipc_text_set(ret, size, ret);
    }
}

static void decode_port(struct cursor *cursor, struct ipc_port *ret)
{
    const uint32_t more = decode_array(cursor, PORT_ELEMENTS);

    ret->port = (uint16_t)decode_number(cursor, 1, UINT16_MAX);
    ret->target = (uint16_t)decode_number(cursor, 1, UINT16_MAX);
    ret->protocol = (uint16_t)decode_number(cursor, 0, UINT8_MAX);
    cursor->failed |= ret->protocol != IPPROTO_TCP && ret->protocol != IPPROTO_UDP;
    cursor_skip(cursor, more);
}

static void decode_tenant(struct cursor *cursor, struct inventory_tenant *ret)
{
    const uint32_t more = decode_array(cursor, TENANT_ELEMENTS);
    struct ipc_tenant *tenant = &ret->tenant;

    *ret = (struct inventory_tenant){.vip = decode_number(cursor, 1, UINT32_MAX)};
    tenant->id = decode_number(cursor, 1, UINT32_MAX);
    decode_text(cursor, tenant->service, sizeof tenant->service);
    cursor->failed |= tenant->service[0] == '\0';
    tenant->is_ready = decode_number(cursor, 0, STATE_READY) == STATE_READY;
    tenant->port_count = (uint16_t)cursor_array(cursor, (struct cursor_range){0, IPC_PORTS_MAX});
    for (unsigned i = 0; i < tenant->port_count; i++)
        decode_port(cursor, &tenant->ports[i]);
    tenant->is_starting = (uint8_t)decode_number(cursor, 0, 1);
    tenant->is_of_swarm = (uint8_t)decode_number(cursor, 0, 1);
    tenant->egress = (enum ipc_egress)decode_number(cursor, 0, IPC_EGRESS_READY);
    cursor_skip(cursor, more);
}

static void decode_mistake(struct cursor *cursor, struct ipc_mistake *ret)
{
    const uint32_t more = decode_array(cursor, MISTAKE_ELEMENTS);

    ret->kind = decode_number(cursor, 1, UINT8_MAX);
    decode_text(cursor, ret->service, sizeof ret->service);
    decode_text(cursor, ret->subject, sizeof ret->subject);
    cursor_skip(cursor, more);
}

bool inventory_decode(const uint8_t *bytes, size_t length, struct inventory *ret)
{
    struct cursor cursor = cursor_of(bytes, length);
    const uint32_t more = decode_array(&cursor, INVENTORY_ELEMENTS);

    ret->tenant_count =
        cursor_array(&cursor, (struct cursor_range){0, (uint64_t)INVENTORY_TENANTS_MAX});
    for (unsigned i = 0; i < ret->tenant_count; i++)
        decode_tenant(&cursor, &ret->tenants[i]);
    ret->mistake_count = cursor_array(&cursor, (struct cursor_range){0, IPC_MISTAKES_MAX});
    for (unsigned i = 0; i < ret->mistake_count; i++)
        decode_mistake(&cursor, &ret->mistakes[i]);
    cursor_skip(&cursor, more);
    if (!cursor_is_done(&cursor)) {
        ret->tenant_count = ret->mistake_count = 0;
        return false;
    }
    return true;
}

bool inventory_has_mistake(const struct inventory *inventory, const struct ipc_mistake *mistake)
{
    for (unsigned i = 0; i < inventory->mistake_count; i++)
        if (memcmp(&inventory->mistakes[i], mistake, sizeof *mistake) == 0)
            return true;
    return false;
}

bool inventory_is_reservation(const struct ipc_mistake *mistake)
{
    return mistake->kind == IPC_MISTAKE_RESERVED && mistake->service[0] == '\0';
}

const char *inventory_mistake_name(uint32_t kind)
{
    return kind != IPC_MISTAKE_UNKNOWN && kind < IPC_MISTAKE_KIND_COUNT ? ipc_mistake_kinds[kind]
                                                                        : "unknown";
}

const char *inventory_port_text(const struct ipc_port *port, char text[static INVENTORY_PORT_TEXT])
{
    const char *protocol = port->protocol == IPPROTO_UDP ? "/udp" : "";

    if (port->target == port->port)
        (void)snprintf(text, INVENTORY_PORT_TEXT, "%hu%s", port->port, protocol);
    else
        (void)snprintf(text, INVENTORY_PORT_TEXT, "%hu:%hu%s", port->port, port->target, protocol);
    return text;
}
