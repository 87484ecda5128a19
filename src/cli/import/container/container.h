// SPDX-License-Identifier: MIT
/*
 * container: sorts the KEEPALIVED_* variables of a file into containers.
 */
#pragma once

#include "base/note.h"

#include "conf/image.h"

#define CONTAINER_ADDRESS_PREFIX IMAGE_PREFIX "VIRTUAL_IP"
#define CONTAINER_VARIABLES_MAX  4096 /* per file; bounds the quadratic search for names */

struct container_variable {
    struct container_variable *next;
    const char *name;
    const char *value; /* nullptr: inherited from whoever starts the container */
};

struct container {
    struct container *next;
    struct container_variable *variables;
    const char *service; /* its name in a Compose file, or nullptr */
    bool is_complete;    /* no further group of variables may join it */
};

/* The containers of one file. A reader adds variables in groups, such as a map or a command. */
struct containers {
    struct notes *notes;
    struct place place;
    struct container *first;
    struct container *last;
    struct container group;
    unsigned variable_count; /* includes those beyond the limit */
    bool is_compose;
    bool has_unresolved; /* a note reports something that is defined outside the file */
};

bool container_has(const struct container *container, const char *name);
bool container_has_address(const struct container *container);

/* Sets a variable in the current group. Both strings must last as long as the arena. */
void container_set(struct containers *all, const char *name, const char *value);

/* Ends the current group, and adds it to the previous container. The group starts a new container
 * instead if both have an address and a variable in common. */
void container_end_group(struct containers *all);

/* Ends the current group and its container. */
void container_end(struct containers *all);

/* Lets further groups join the last container if that container belongs to `service`. */
void container_resume(struct containers *all, const char *service);

/* Reports a source of variables that import does not follow, such as an env_file. */
void container_note_unread(struct containers *all, const char *kind, const char *name);
