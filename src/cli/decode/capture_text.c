// SPDX-License-Identifier: MIT
/*
 * Reads plain hex digits, or a dump whose rows begin with an offset, as printed by tcpdump -x and
 * -X, tshark -x, xxd and hexdump -C. A dump may hold a bare datagram, or a packet with its headers.
 */
#include "capture.h"

#include "common/number.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

/* Returns true if the two bytes are the magic number of a vipgossip packet: a regular datagram, a
 * parcel (connection handover) or a beacon (discovery) [SPEC D1, C1, J1]. */
static bool is_magic(const uint8_t *bytes)
{
    return bytes[0] == 'v' && (bytes[1] == 'g' || bytes[1] == 'c' || bytes[1] == 'd');
}

#define LINES_MAX       1000 /* unrecognized lines tolerated before the data */
#define ROW_BYTES_MAX   64
#define OFFSET_MIN      4 /* hex digits in a row's offset */
#define OFFSET_MAX      8
#define HEXDUMP_HALFWAY 8 /* hexdump -C prints two spaces after this many bytes */

static const char hexadecimal[] = "0123456789abcdefABCDEF";

struct row {
    size_t offset;
    size_t count;
    uint8_t bytes[ROW_BYTES_MAX];
};

static int next_file_byte(struct capture *capture)
{
    if (capture->head_used < capture->head_length)
        return capture->head[capture->head_used++];
    return getc(capture->file);
}

/* Reads a line with its newline, or as much as fits. Returns false at the end of the file. */
static bool read_line(struct capture *capture)
{
    int character = 0;

    capture->text_length = 0;
    capture->text_used = 0;
    while (character != '\n' && capture->text_length < sizeof(capture->text) - 1 &&
           (character = next_file_byte(capture)) != EOF)
        capture->text[capture->text_length++] = (char)character;
    capture->text[capture->text_length] = '\0';
    return capture->text_length > 0;
}

/* Returns the next byte of a row, or nullptr if a wider gap marks the end of the hex column. */
static const char *next_byte(const char *text, bool is_halfway)
{
    const size_t blanks = strspn(text, " ");

    return blanks <= 1 || (blanks == 2 && is_halfway) ? text + blanks : nullptr;
}

/* Parses a row such as "0x0010: 4500 018c E...": an offset, the bytes, and their ASCII form. */
static bool read_row(const char *text, struct row *ret)
{
    text += strspn(text, " \t");
    text += strncmp(text, "0x", 2) == 0 ? 2 : 0;
    const size_t digits = strspn(text, hexadecimal);
    const char *at = text + digits;
    const bool has_colon = *at == ':';

    if (digits < OFFSET_MIN || digits > OFFSET_MAX ||
        (!has_colon && strncmp(at, "  ", 2) != 0 && *at != '\n' && *at != '\r' && *at != '\0'))
        return false;
    *ret = (struct row){.offset = (size_t)number_leading(text, 16)};
    at += has_colon ? 1 : 0;
    at += strspn(at, " ");
    while (at != nullptr && ret->count < ROW_BYTES_MAX && strspn(at, hexadecimal) >= 2) {
        const char byte[] = {at[0], at[1], '\0'};
        ret->bytes[ret->count++] = (uint8_t)number_leading(byte, 16);
        at = next_byte(at + 2, !has_colon && ret->count == HEXDUMP_HALFWAY);
    }
    return true;
}

static bool is_plain_hex(const char *text)
{
    text += strspn(text, "0123456789abcdefABCDEF \t\r\n:-");
    return *text == '\0' || *text == '#';
}

static void end_line(struct capture *capture)
{
    capture->line += capture->text[capture->text_length - 1] == '\n' ? 1 : 0;
    capture->text_length = 0;
}

static int refuse(struct capture *capture, uint64_t line, const char *what)
{
    (void)snprintf(capture->error, sizeof(capture->error), "line %llu: %s",
                   (unsigned long long)line, what);
    return -1;
}

int capture_text_open(struct capture *capture)
{
    uint64_t unknown = 0; /* the first unrecognized line */
    struct row row;

    for (unsigned i = 0; i < LINES_MAX && read_line(capture); i++) {
        if (read_row(capture->text, &row) && row.offset == 0 && row.count > 0) {
            capture->next = capture_dump_next;
            return 0;
        }
        if (capture->text[strspn(capture->text, " \t\r\n")] != '\0' || capture->text[0] == '\0') {
            if (unknown == 0 && is_plain_hex(capture->text))
                return 0;
            unknown = unknown == 0 ? capture->line : unknown;
        }
        end_line(capture);
    }
    if (unknown == 0)
        return 0;
    return refuse(
        capture, unknown,
        "unknown format; expected hex digits, a hex dump (tcpdump -X, xxd) or a pcap file");
}

static int capture_character(struct capture *capture)
{
    if (capture->text_used < capture->text_length)
        return (unsigned char)capture->text[capture->text_used++];
    return next_file_byte(capture);
}

/* Extracts the datagram from the collected bytes, which may include packet headers. */
static bool extract_datagram(struct capture *capture, struct captured *ret)
{
    const size_t length = capture->filled;

    capture->filled = 0;
    if (length >= 2 && is_magic(capture->packet)) {
        *ret = (struct captured){.bytes = capture->packet, .length = length};
        return true;
    }
    return capture_datagram(capture, CAPTURE_LINK_GUESS, 0, length, ret);
}

int capture_dump_next(struct capture *capture, struct captured *ret)
{
    while (capture->text_length > 0 || read_line(capture)) {
        struct row row;
        const bool is_row = read_row(capture->text, &row);
        /* The current line is left for the next call. */
        if ((!is_row || row.offset == 0) && capture->filled > 0 && extract_datagram(capture, ret))
            return 1;
        if (is_row && row.offset != capture->filled)
            return refuse(capture, capture->line, "the dump has missing rows before this line");
        if (is_row && row.count > sizeof(capture->packet) - capture->filled)
            return refuse(capture, capture->line, "the packet is too long");
        if (is_row) {
            memcpy(capture->packet + capture->filled, row.bytes, row.count);
            capture->filled += row.count;
        }
        end_line(capture);
    }
    if (ferror(capture->file) != 0)
        return refuse(capture, capture->line, strerror(errno));
    return capture->filled > 0 && extract_datagram(capture, ret) ? 1 : 0;
}

/* Plain hex digits. Blanks, colons and dashes may separate bytes, and '#' starts a comment. A
 * datagram ends at an empty line, or before a line that starts with a datagram's magic. */

#define DATAGRAM_BYTES_MAX 65535

static const char separators[] = {' ', '\t', '\r', ':', '-'};

/* The reader's position in a line. */
struct hex_line {
    size_t first;  /* offset in `packet` of the line's first byte */
    bool has_half; /* `half` holds the first digit of a byte */
    uint8_t half;
    bool in_comment;
};

/* Returns 1 if the line ends a datagram, 0 if not, or -1. */
static int end_hex_line(struct capture *capture, struct hex_line *place)
{
    const bool was_empty = capture->filled == place->first && !place->in_comment;

    if (place->has_half)
        return refuse(capture, capture->line, "odd number of hex digits");
    *place = (struct hex_line){.first = capture->filled};
    capture->line++;
    return was_empty && capture->filled > 0 ? 1 : 0;
}

static int add_digit(struct capture *capture, struct hex_line *place, int character)
{
    if (character == '#') {
        place->in_comment = true;
        return 0;
    }
    if (!place->has_half && memchr(separators, character, sizeof(separators)) != nullptr)
        return 0;
    if (isxdigit(character) == 0)
        return refuse(capture, capture->line, "invalid hex digit");
    const int digit = character <= '9' ? character - '0' : tolower(character) - 'a' + 10;
    if (!place->has_half) {
        place->has_half = true;
        place->half = (uint8_t)(digit << 4);
        return 0;
    }
    if (capture->filled == DATAGRAM_BYTES_MAX)
        return refuse(capture, capture->line, "the datagram is too long");
    capture->packet[capture->filled++] = (uint8_t)(place->half | digit);
    place->has_half = false;
    return 0;
}

static int return_hex(struct capture *capture, size_t length, struct captured *ret)
{
    *ret = (struct captured){.bytes = capture->packet, .length = length};
    capture->returned = length;
    return 1;
}

static bool starts_datagram(const struct capture *capture, const struct hex_line *place)
{
    const uint8_t *line = capture->packet + place->first;

    /* The magic is followed by the version, 1. */
    return place->first > 0 && capture->filled == place->first + 3 && is_magic(line) &&
           line[2] == 1;
}

int capture_hex_next(struct capture *capture, struct captured *ret)
{
    struct hex_line place = {};
    int character;

    memmove(capture->packet, capture->packet + capture->returned,
            capture->filled - capture->returned);
    capture->filled -= capture->returned;
    capture->returned = 0;
    while ((character = capture_character(capture)) != EOF) {
        int result = 0;
        if (character == '\n')
            result = end_hex_line(capture, &place);
        else if (!place.in_comment)
            result = add_digit(capture, &place, character);
        if (result < 0)
            return -1;
        if (result > 0)
            return return_hex(capture, capture->filled, ret);
        if (starts_datagram(capture, &place))
            return return_hex(capture, place.first, ret);
    }
    if (ferror(capture->file) != 0)
        return refuse(capture, capture->line, strerror(errno));
    if (place.has_half)
        return refuse(capture, capture->line, "odd number of hex digits");
    return capture->filled > 0 ? return_hex(capture, capture->filled, ret) : 0;
}
