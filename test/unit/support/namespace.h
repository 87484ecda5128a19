// SPDX-License-Identifier: MIT
#pragma once

/* Moves the process into a new network namespace with the kernel's default settings. Without
 * privileges it first becomes root of a new user namespace. Returns false if the machine allows
 * neither. */
bool namespace_enter(void);
