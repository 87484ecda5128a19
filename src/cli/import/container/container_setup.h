// SPDX-License-Identifier: MIT
/* container_setup: a container's variables, with their values resolved and their meaning known. */
#pragma once

#include "container/container.h"

#include "conf/image.h"

#define SETUP_VIPS_MAX 64 /* bounds the search for a VIP that two containers share */

struct container_setup {
    struct image_variable *variables; /* only those that can be converted */
    /* The first addresses, in canonical form. A link-local one is followed by its interface. */
    const char *vips[SETUP_VIPS_MAX];
    unsigned vip_count;
};

/* Reads a container, and adds a note for each variable that is not converted. Returns nullptr if
 * the container has no variable for an address. */
const struct container_setup *container_setup_read(struct containers *all,
                                                   const struct container *container);
