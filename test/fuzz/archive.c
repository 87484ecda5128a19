// SPDX-License-Identifier: MIT
/*
 * Events of a file that anything may have written. What counts as an event is one whole value for
 * msgpack too, and the command makes JSON of it; a slot comes back as it was filled, and one
 * changed byte of it is seen.
 */
#include "ipc/archive.h"
#include "input.h"
#include "shared/convert.h"

#include <msgpack.h>
#include <string.h>

static void check_event(const char *event, size_t length)
{
    msgpack_unpacked unpacked;
    size_t offset = 0;

    msgpack_unpacked_init(&unpacked);
    MUST(msgpack_unpack_next(&unpacked, event, length, &offset) == MSGPACK_UNPACK_SUCCESS);
    MUST(offset == length && unpacked.data.type == MSGPACK_OBJECT_MAP);
    json_t *json = nullptr;
    const int result = convert_value(event, length, &offset, &json);
    MUST(result < 0 || (json_is_object(json) && offset == length)); /* refused: a key twice, say */
    json_decref(json);
    msgpack_unpacked_destroy(&unpacked);
}

static void check_slot(const char *event, size_t length, uint8_t place)
{
    struct archive_slot slot;

    archive_fill(&slot, 1, event, length);
    MUST(archive_is_intact(&slot, 1));
    MUST(!archive_is_intact(&slot, 2));
    MUST(memcmp(slot.event, event, length) == 0);
    ((char *)&slot)[place * 4U]++;
    MUST(!archive_is_intact(&slot, 1));
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    const char *event = (const char *)bytes;
    json_t *json = nullptr;
    size_t taken = 0;

    /* The control socket has the same reader, and any bytes may come there. */
    MUST(convert_value(event, length, &taken, &json) != 1 || (json != nullptr && taken <= length));
    json_decref(json);
    if (length == 0 || !archive_is_event(event, length))
        return 0;
    check_event(event, length);
    check_slot(event, length, bytes[length / 2]);
    return 0;
}
