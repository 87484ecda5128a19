// SPDX-License-Identifier: MIT
#pragma once

/* The number of elements of an array. The compiler's -Wsizeof-pointer-div rejects a pointer. */
#define ARRAY_SIZE(array) (sizeof(array) / sizeof((array)[0]))
