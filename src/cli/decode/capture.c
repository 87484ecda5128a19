// SPDX-License-Identifier: MIT
#include "capture.h"

#include <errno.h>
#include <string.h>

#include "common/array.h"
#include "common/bytes.h"

#define PCAPNG_MAGIC "\x0a\x0d\x0d\x0a"

/* Accepts microsecond and nanosecond captures, in either byte order. */
static bool is_pcap(const uint8_t head[static 4])
{
    const uint32_t magic = bytes_get32(head);

    return magic == 0xA1B2C3D4U || magic == 0xD4C3B2A1U || magic == 0xA1B23C4DU ||
           magic == 0x4D3CB2A1U;
}

static int refuse_compressed(struct capture *capture)
{
    static const struct {
        const char *magic;
        const char *program;
    } known[] = {{"\x1f\x8b", "zcat"},
                 {"\xfd\x37zX", "xzcat"},
                 {"\x28\xb5\x2f\xfd", "zstdcat"},
                 {"BZh", "bzcat"}};

    for (size_t i = 0; i < ARRAY_SIZE(known); i++) {
        if (memcmp(capture->head, known[i].magic, strlen(known[i].magic)) != 0)
            continue;
        capture->decompressor = known[i].program;
        (void)snprintf(capture->error, sizeof(capture->error),
                       "the file is compressed; run: %s FILE | vipgossip decode -",
                       known[i].program);
        return -1;
    }
    return 0;
}

int capture_open(struct capture *capture, FILE *file, uint16_t port)
{
    memset(capture, 0, sizeof(*capture));
    capture->file = file;
    capture->port = port;
    capture->line = 1;
    capture->next = capture_hex_next; /* unless another format is detected */
    capture->head_length = fread(capture->head, 1, sizeof(capture->head), file);
    if (ferror(file) != 0) {
        (void)snprintf(capture->error, sizeof(capture->error), "cannot read the file: %s",
                       strerror(errno));
        return -1;
    }
    if (capture->head_length < sizeof(capture->head))
        return capture_text_open(capture);
    if (memcmp(capture->head, PCAPNG_MAGIC, sizeof(capture->head)) == 0) {
        capture->next = capture_pcapng_next;
        return 0;
    }
    if (is_pcap(capture->head)) {
        capture->next = capture_pcap_next;
        return capture_pcap_open(capture);
    }
    return refuse_compressed(capture) < 0 ? -1 : capture_text_open(capture);
}
