// SPDX-License-Identifier: MIT
/* The steps of reading a configuration, in their order. One of the first two fills the draft. */
#pragma once

#include "parse/draft.h"

/* Parses a file's text. text[length] must be NUL. */
int conf_file_parse(struct conf_draft *draft, const char *text, size_t length);
/* Reads the VIPGOSSIP_* variables. */
int conf_environment_read(struct conf_draft *draft);
/* Applies the rules that involve several keys or sections. */
int conf_validate(struct conf_draft *draft);
/* Sets conf.webhook from webhook_file, or in place of a hook that is the shipped script. */
int conf_webhook_resolve(struct conf_draft *draft);
