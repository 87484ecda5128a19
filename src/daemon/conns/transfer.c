// SPDX-License-Identifier: MIT
#include "transfer.h"

#include "common/span.h"

#include <stdlib.h>
#include <string.h>

#define IN_FLIGHT_BYTES ((size_t)4 * MESSAGE_BODY_MAX)
#define RESEND_NS       (50 * NS_PER_MS)
/* Without progress. The last acknowledgement comes only when the list is in the kernel. */
#define GIVE_UP_NS (3 * NS_PER_S)

void transfer_out_touch(struct transfer_out *out, uint64_t now_ns)
{
    out->resend_ns = now_ns + RESEND_NS;
    out->give_up_ns = now_ns + GIVE_UP_NS;
}

bool transfer_out_next(struct transfer_out *out, uint64_t now_ns, struct message *ret)
{
    size_t left;

    if (now_ns >= out->resend_ns) {
        out->sent = out->acked;
        out->resend_ns = now_ns + RESEND_NS;
    }
    left = out->length - out->sent;
    if (left == 0 || out->sent - out->acked >= IN_FLIGHT_BYTES)
        return false;
    *ret = (struct message){.type = MESSAGE_CHUNK,
                            .serial = out->serial,
                            .number = (uint32_t)out->sent,
                            .total = (uint32_t)out->length,
                            .body = out->bytes + out->sent,
                            .length = left < MESSAGE_BODY_MAX ? left : MESSAGE_BODY_MAX};
    out->sent += ret->length;
    return true;
}

bool transfer_out_ack(struct transfer_out *out, const struct message *ack, uint64_t now_ns)
{
    if (out->bytes == NULL || ack->serial != out->serial || ack->number <= out->acked ||
        ack->number > out->length)
        return false;
    out->acked = ack->number;
    out->sent = out->sent < out->acked ? out->acked : out->sent;
    transfer_out_touch(out, now_ns);
    return out->acked == out->length;
}

void transfer_out_end(struct transfer_out *out)
{
    free(out->bytes);
    *out = (struct transfer_out){0};
}

bool transfer_in_take(struct transfer_in *in, uint8_t node, const struct message *chunk,
                      uint64_t now_ns)
{
    if (node != in->node || chunk->serial != in->serial) {
        free(in->bytes);
        *in = (struct transfer_in){.bytes = malloc(chunk->total),
                                   .length = chunk->total,
                                   .node = node,
                                   .serial = chunk->serial};
    }
    in->give_up_ns = now_ns + GIVE_UP_NS;
    if (in->bytes == NULL || chunk->total != in->length || chunk->number != in->received)
        return false;
    memcpy(in->bytes + in->received, chunk->body, chunk->length);
    in->received += chunk->length;
    return in->received == in->length;
}

void transfer_in_end(struct transfer_in *in)
{
    free(in->bytes);
    in->bytes = NULL;
}
