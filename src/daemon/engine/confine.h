// SPDX-License-Identifier: MIT
#pragma once

/* Restricts file access and system calls. Call after opening everything, before reading from the
 * network. Tolerates missing kernel support: the engine has no capabilities. Returns 0 or -errno.
 */
[[nodiscard]] int confine_engine(void);
