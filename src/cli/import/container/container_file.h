// SPDX-License-Identifier: MIT
/* container_file: recognizes a file that describes containers, and chooses its reader. */
#pragma once

#include "container/container.h"

/* Returns true if `text` is a Compose file, script or env file that sets a container's variables.
 */
bool container_is_described(struct arena *arena, const char *text);

/* Returns true if `text` starts a container that mounts a separate keepalived.conf. */
bool container_mounts_conf(struct arena *arena, const char *text);

/* Fills `all` from what source_clean() has returned. Past a limit, calls note_refuse(). */
void container_read_file(struct containers *all, const char *text);
