// SPDX-License-Identifier: MIT
/*
 * What the engine of another node may send about its tenants. Each input is read as an inventory,
 * and as a series of messages: what is accepted is within its bounds, and its texts are printable.
 */
#include "input.h"
#include "pools/inventories.h"
#include "text/utf8.h"

#include <string.h>

#define PEER 1

static bool is_printable(const char *text, size_t size)
{
    return strnlen(text, size) < size && text[utf8_printable_length(text)] == '\0';
}

static void check(const struct inventory *inventory)
{
    MUST(inventory->tenant_count <= INVENTORY_TENANTS_MAX);
    MUST(inventory->mistake_count <= IPC_MISTAKES_MAX);
    for (unsigned i = 0; i < inventory->tenant_count; i++) {
        const struct ipc_tenant *tenant = &inventory->tenants[i].tenant;
        MUST(tenant->id != 0 && tenant->port_count <= IPC_PORTS_MAX);
        MUST(tenant->service[0] != '\0' && is_printable(tenant->service, sizeof tenant->service));
    }
    for (unsigned i = 0; i < inventory->mistake_count; i++) {
        const struct ipc_mistake *mistake = &inventory->mistakes[i];
        MUST(is_printable(mistake->service, sizeof mistake->service));
        MUST(is_printable(mistake->subject, sizeof mistake->subject));
    }
}

static void on_send(void *, const struct ipc_preserve_parcel *parcel)
{
    struct message message;
    MUST(parcel->node == PEER && message_decode(parcel, &message));
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    static struct inventories all;
    static struct inventory again;
    struct input input = {bytes, length};

    all.send = on_send;
    (void)inventory_decode(bytes, length, &all.own);
    check(&all.own);
    inventories_publish(&all);
    MUST(inventory_decode(all.encoded.bytes, all.encoded.length, &again));
    MUST(again.tenant_count == all.own.tenant_count &&
         memcmp(again.tenants, all.own.tenants, again.tenant_count * sizeof *again.tenants) == 0);
    all.encoded.version = 1; /* a version that the fuzzer can guess */
    for (struct mono now = {1}; input.left > 0; now.ns += UINT32_MAX) {
        (void)inventories_sync(&all, PEER, input_u8(&input) % 3U, now);
        const struct input message = input_take(&input, input_u8(&input));
        struct ipc_preserve_parcel parcel = {.node = PEER, .length = (uint16_t)message.left};
        if (message.left > 0)
            memcpy(parcel.bytes, message.bytes, message.left);
        (void)inventories_receive(&all, &parcel);
        check(inventories_of(&all, PEER));
    }
    inventories_free(&all);
    return 0;
}
