// SPDX-License-Identifier: MIT
/*
 * capture: reads datagrams from a pcap or pcapng file (Ethernet with or without VLANs, Linux "any",
 * loopback or raw IP), from plain hex digits, or from a hex dump. The file is untrusted: every
 * length is checked, and only one packet is in memory at a time.
 */
#pragma once

#include <netinet/in.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#define CAPTURE_PACKET_MAX 262144 /* the largest packet that tcpdump writes */
#define CAPTURE_TEXT_MAX   160
#define CAPTURE_LINE_MAX   1024
#define CAPTURE_LINKS_MAX  32         /* interfaces per pcapng section */
#define CAPTURE_LINK_GUESS UINT32_MAX /* a link type: try the common ones in turn */

struct capture_link {
    uint32_t type;             /* LINKTYPE_ of the packets */
    uint64_t units_per_second; /* timestamp units per second */
};

struct capture_endpoint {
    char address[INET6_ADDRSTRLEN]; /* empty if unknown */
    uint16_t port;
};

struct captured {
    const uint8_t *bytes; /* valid until the next read */
    size_t length;        /* bytes captured */
    bool is_truncated;    /* the capture truncated the datagram */
    struct capture_endpoint from;
    struct capture_endpoint to;
    bool has_time;
    int64_t time_s; /* since the Unix epoch */
    uint32_t time_us;
};

struct capture {
    FILE *file;
    /* The format's reader. Returns 1 and the next datagram, 0 at the end, or -1 and sets `error`.
     */
    int (*next)(struct capture *capture, struct captured *ret);
    uint16_t port;    /* port filter; ignored for plain hex */
    bool big_endian;  /* the file's byte order */
    uint64_t skipped; /* packets ignored, including fragments */
    unsigned link_count;
    struct capture_link links[CAPTURE_LINKS_MAX];
    uint8_t head[4]; /* the first bytes, read to detect the format */
    size_t head_length;
    size_t head_used;
    uint64_t line; /* current line of a text file */
    size_t text_length;
    size_t text_used;
    char text[CAPTURE_LINE_MAX + 1]; /* a line of lookahead */
    size_t filled;                   /* bytes used in `packet` */
    size_t returned;
    uint8_t packet[CAPTURE_PACKET_MAX];
    char error[CAPTURE_TEXT_MAX]; /* set when a function returns -1 */
    const char *decompressor;     /* the decompressor that the file needs, or nullptr */
};

/* Detects the format of `file`, which the caller still owns. Returns 0, or -1 and sets `error`. */
int capture_open(struct capture *capture, FILE *file, uint16_t port);

/* Detects whether a text file is a dump or plain hex. Returns 0, or -1 and sets `error`. */
int capture_text_open(struct capture *capture);
int capture_dump_next(struct capture *capture, struct captured *ret);
int capture_hex_next(struct capture *capture, struct captured *ret);
int capture_pcap_open(struct capture *capture);
int capture_pcap_next(struct capture *capture, struct captured *ret);
int capture_pcapng_next(struct capture *capture, struct captured *ret);

/* Extracts the UDP datagram from the frame at capture->packet + at, and fills all fields but the
 * time. Returns false, and counts the frame as skipped, if it is not from or to the port. */
bool capture_datagram(struct capture *capture, uint32_t link_type, size_t at, size_t length,
                      struct captured *ret);
