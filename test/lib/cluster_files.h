// SPDX-License-Identifier: MIT
/*
 * cluster_files: what the configuration file of each simulated host says. Files may name other
 * nodes and VIPs, in another order, with another interval. Whoever uses a cluster counts nodes and
 * VIPs as the cluster does, whatever file they stand in, and where; the core of a host has them in
 * slots of its own.
 */
#ifndef TEST_CLUSTER_FILES_H
#define TEST_CLUSTER_FILES_H

#include "cluster.h"

struct cluster_file {
    uint8_t node_count;
    uint8_t vip_count;
    uint8_t nodes[NODES_MAX]; /* in the order of the file; the host itself is one of them */
    uint8_t vips[VIPS_MAX];
    uint64_t interval_ns;
    uint64_t lease_ns; /* of the VIPs in mode quorum; 0: the default */
};

/* What every file says at first: everybody and everything, as cluster_config has it. */
void cluster_first_file(const struct cluster *cluster, struct cluster_file *ret);
/* Writes the file of that host: its next start takes it, or cluster_reload(). */
void cluster_write_file(struct cluster *cluster, uint8_t node, const struct cluster_file *file);
/* What its file says; and what the daemon runs with, or ran with last. */
const struct cluster_file *cluster_file(const struct cluster *cluster, uint8_t node);
const struct cluster_file *cluster_file_in_use(const struct cluster *cluster, uint8_t node);

/*
 * The running node reads its file. False: it refuses, as the daemon would, and goes on with what it
 * had; the file stays as it is. True: it has taken it, or does so as soon as it has given up the
 * VIPs that go; NEWS_RELOADED tells when.
 */
bool cluster_reload(struct cluster *cluster, uint8_t node);
/* It is still giving up VIPs. */
bool cluster_is_reloading(const struct cluster *cluster, uint8_t node);

/* The file of that node names the first so many nodes. */
void cluster_know(struct cluster *cluster, uint8_t node, uint8_t count);
uint8_t cluster_known(const struct cluster *cluster, uint8_t node);
/* The running node is given such a file. False: it refuses, and its file is put back. */
bool cluster_change_voters(struct cluster *cluster, uint8_t node, uint8_t count);

/* Does the node run with a file that names the other one, or the VIP? */
bool cluster_names_node(const struct cluster *cluster, uint8_t node, uint8_t other);
bool cluster_names_vip(const struct cluster *cluster, uint8_t node, uint8_t vip);

#endif
