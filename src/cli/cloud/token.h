// SPDX-License-Identifier: MIT
/* token: the file with the API token, read by the rules for a key file. */
#ifndef CLOUD_TOKEN_H
#define CLOUD_TOKEN_H

#include "cloud.h"

/* Sets call->token, and call->warning if other users have access to the file. */
enum outcome token_read(struct call *call);

#endif
