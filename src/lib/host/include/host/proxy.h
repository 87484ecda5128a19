// SPDX-License-Identifier: MIT
/* proxy: recognizes proxy ARP by its replies for addresses that the host is unlikely to own. */
#pragma once

#include "common/span.h"
#include "host/frame.h"
#include "host/local.h"

#define PROXY_SAMPLES_MAX  4
#define PROXY_SUSPECTS_MAX 4

/* A host may own one sample by chance, so a suspect has to reply for this many. */
#define PROXY_SUSPECT_SAMPLES 2U

/* A suspect keeps its entry for at least this long, which is less than the pause between claims. */
#define PROXY_RETEST_NS (900 * NS_PER_MS)

/* The addresses to probe. */
struct proxy_samples {
    unsigned count;
    struct conf_address addresses[PROXY_SAMPLES_MAX];
};

/* A connected network, and a test for the addresses in it that must not be probed. */
struct proxy_network {
    const struct local_route *route;
    bool (*is_excluded)(const void *arg, const struct conf_address *address);
    const void *arg;
};

/* Adds a host address of the network, if there is room. */
void proxy_add(struct proxy_samples *samples, struct proxy_network network,
               const struct conf_address *address);

/* Adds addresses as far from `vip` as possible, since a host's own addresses tend to be adjacent.
 * Each is outside the aligned block of `block_size` addresses around it. */
void proxy_add_distant(struct proxy_samples *samples, struct proxy_network network,
                       const struct conf_address *vip, uint8_t block_size);

/* Returns the index of a sample, or -1. */
int proxy_find(const struct proxy_samples *samples, const struct conf_address *address);

/* A host that has answered an ordinary probe, and may be a proxy [SPEC R81]. */
struct proxy_suspect {
    uint8_t mac[FRAME_MAC_BYTES];
    uint64_t probed_ns; /* when the samples were last probed; 0: the entry is unused */
    struct proxy_samples samples;
    unsigned answered;           /* a bit for each sample */
    struct conf_address awaited; /* was probed after the samples; family 0: it has been answered */
};

struct proxy_suspects {
    struct proxy_suspect hosts[PROXY_SUSPECTS_MAX];
};

/* Returns the entry for that MAC address, or nullptr. */
struct proxy_suspect *proxy_find_suspect(struct proxy_suspects *suspects, const uint8_t *mac);

/* Returns a cleared entry for that MAC address, which replaces its former one or the oldest.
 * Returns nullptr if that entry is too young, so that no flood of replies can cause one of probes.
 */
struct proxy_suspect *proxy_add_suspect(struct proxy_suspects *suspects, const uint8_t *mac,
                                        uint64_t now_ns);

/* Records the frame if it is a suspect's reply for one of its samples. */
void proxy_note_reply(struct proxy_suspects *suspects, const struct frame_binding *binding);

/* True if the suspect, which may be nullptr, has replied for enough samples. */
bool proxy_is_proven(const struct proxy_suspect *suspect);
