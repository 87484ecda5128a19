// SPDX-License-Identifier: MIT
/* route_error: why a VIP's route is missing, in the same words for the log and for status. */
#pragma once

#include <stdint.h>

/* Explains the -errno of IPC_ROUTE, with a remedy if there is one. */
const char *ipc_route_error(int32_t error);
