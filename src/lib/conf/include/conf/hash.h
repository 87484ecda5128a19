// SPDX-License-Identifier: MIT
/* The settings that must match on all nodes, as a hash and as text. */
#pragma once

#include "conf/model.h"

#include <stdio.h>

/*
 * Hashes the settings that must match on all nodes: the names of nodes and VIPs, and the keys with
 * a `hash` in conf_keywords. The order in the file does not matter. In an open cluster, a node's
 * name is hashed only if a VIP lists it in `nodes`.
 */
uint32_t conf_hash(const struct conf *conf);
/* Prints the hashed settings as sorted lines, for comparing nodes with diff, followed by `join`. */
void conf_print_hashed(const struct conf *conf, FILE *out);

/* Hashes the addresses and prefix lengths of conf->vips[vip], regardless of their order. */
uint32_t conf_vip_addresses_hash(const struct conf *conf, int vip);
