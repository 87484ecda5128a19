// SPDX-License-Identifier: MIT
/* The addresses of a pool, and its expansion to VIPs. */
#pragma once

#include "parse/draft.h"

/* Returns why a key or section of a vip is not allowed in a pool, or nullptr if it is. */
const char *conf_pool_refusal(const char *key);
/* Adds a list of addresses and ranges to the pool being read. */
int conf_pool_parse_addresses(struct conf_input *in);
/* Replaces conf.vips[first], which has all addresses of a pool, with one VIP per address. */
void conf_pool_split(struct conf_draft *draft, int first);
/* Exempts pools from the checks that test a service and name no VIP. */
void conf_pool_scope_checks(struct conf *conf);
/* Refuses a check that would then apply to nothing. */
int conf_pool_validate_checks(const struct conf_draft *draft);
