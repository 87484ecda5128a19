// SPDX-License-Identifier: MIT
/*
 * Reads a configuration from a file or the environment. This library sends nothing, and changes no
 * interface. The header also includes `struct conf`, and the functions that most of its users need.
 */
#pragma once

#include "conf/address.h"
#include "conf/environment.h"
#include "conf/fail.h"
#include "conf/hash.h"
#include "conf/members.h"
#include "conf/model.h"
#include "conf/notes.h"
#include "conf/query.h"

/*
 * Reads the file at `path`. `self_name` is the value of -n; if nullptr, VIPGOSSIP_NODE applies.
 * Returns 0, or -1 with `error` filled and `ret` untouched. May block indefinitely on a disk or a
 * pipe; launch/reader.h avoids that.
 */
int conf_read_file(const char *path, const char *self_name, struct conf *ret,
                   struct conf_error *error);

/* Like conf_read_file(), but reads environment variables. */
int conf_read_environment(const char *self_name, struct conf *ret, struct conf_error *error);
