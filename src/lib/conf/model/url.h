// SPDX-License-Identifier: MIT
/* Text that the messages about URLs share. conf/url.h has the functions. */
#pragma once

#include "conf/url.h"

#define CONF_PASSWORD_HINT "(in a password, write # as %23, / as %2F and ? as %3F)"
