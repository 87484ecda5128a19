// SPDX-License-Identifier: MIT
/* The URL to which messages are posted. */
#pragma once

#include "parse/draft.h"

/* Sets conf.webhook from webhook_file, or in place of a hook that is the shipped script. */
int conf_webhook_resolve(struct conf_draft *draft);
