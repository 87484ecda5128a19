// SPDX-License-Identifier: MIT
/*
 * convert: converts the configuration for the core and for discovery. Nodes and VIPs have the same
 * index in the configuration and in the core.
 */
#pragma once

#include "conf/change.h"
#include "conf/members.h"
#include "core/core.h"
#include "core/discovery.h"
#include "ipc/ipc.h"
#include "ipc/setup.h"

/* Fills `ret` for node `self`, except for the random fields `incarnation` and `seed`. */
void convert_to_core(const struct conf *conf, uint8_t self, struct core_config *ret);

/* Initializes the IPC_LINK message stored for each VIP. Only the interface name is set. */
void convert_links(const struct ipc_setup *setup, struct ipc_message ret[static VIPS_MAX]);

struct ip_address convert_to_ip(const struct conf_address *address);
struct conf_address convert_from_ip(const struct ip_address *address);
const char *convert_ip_to_text(const struct ip_address *ip, char text[static CONF_ADDRESS_TEXT]);
/* Like CONF_ADDRESS_STRING(). */
#define CONVERT_IP_STRING(ip) convert_ip_to_text(ip, (char[CONF_ADDRESS_TEXT]){})

void convert_to_discovery(const struct conf *conf, uint8_t self, struct discovery_config *ret);

/* Lists the members that discovery has accepted, for adding to the configuration. */
void convert_members(const struct discovery *discovery, struct conf_members *ret);

/* Returns the record's entry for the VIP with that id; nullptr if there is none or `record` is
 * nullptr. */
const struct record_vip *find_record_vip(const struct record *record, uint32_t id);
