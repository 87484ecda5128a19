// SPDX-License-Identifier: MIT
/* base: what all parts use. */
#pragma once

#include "base/clock.h"
#include "base/pack.h"
#include "base/text.h"
