// SPDX-License-Identifier: MIT
/*
 * ledger: the open incidents as text, so that the next run can end them. One line each:
 *
 *   vip web down told node-1
 *
 * The fourth word is "owed" if a message may not have arrived. The author may be missing.
 */
#pragma once

#include "webhook/news.h"

#define LEDGER_LINE_MAX (2 * CONF_NAME_MAX + 32)
#define LEDGER_MAX      (NEWS_TOPICS_MAX * LEDGER_LINE_MAX)

void ledger_format(const struct news *news, char ret[static LEDGER_MAX]);

/* Adds the incidents to `news`, and skips the lines that it does not understand. */
void ledger_parse(const char *text, struct news *news);
