// SPDX-License-Identifier: MIT
/*
 * image: what the KEEPALIVED_* variables of the common keepalived images mean. The daemon reads
 * them from its environment and `vipgossip import` from a file; both interpret them here.
 */
#pragma once

#include "conf/conf.h"

#define IMAGE_PREFIX   "KEEPALIVED_"
#define IMAGE_INSTANCE "VI_1" /* the name that a notify script gets as its second argument */

/* The images keep their default notify script below this. */
#define IMAGE_OWN_FILES "/container/service"

/* Most of the images use nopreempt. Without a check, vipgossip cannot tell when the other
 * containers are ready after Docker restarts, so it delays preemption. A swarm needs 5 to 10 s. */
#define IMAGE_PREEMPT_DELAY_S 15

enum image_role {
    IMAGE_UNUSED,
    IMAGE_PEERS,
    IMAGE_SOURCE, /* this host's address among the peers */
    IMAGE_ADDRESSES,
    IMAGE_MASK,
    IMAGE_INTERFACE,
    IMAGE_TRACK,
    IMAGE_STATE,
    IMAGE_PRIORITY,
    IMAGE_ROUTER_ID,
    IMAGE_ADVERT,
    IMAGE_PASSWORD,
    IMAGE_NOTIFY,
    IMAGE_CHECK_SCRIPT,
    IMAGE_CHECK_COMMAND,
    IMAGE_CHECK_PORT,
    IMAGE_CHECK_IP,
    IMAGE_CHECK_INTERVAL,
    IMAGE_CHECK_TIMEOUT,
    IMAGE_CHECK_RISE,
    IMAGE_CHECK_FALL,
    IMAGE_CHECK_WEIGHT,
    IMAGE_ROLES,
};

enum image_state {
    IMAGE_NO_STATE,
    IMAGE_MASTER,
    IMAGE_BACKUP,
    IMAGE_STATES,
};

struct image_row {
    const char *name; /* without the prefix; a trailing # matches any number */
    enum image_role role;
    const char *why;           /* why the daemon does not need the variable, or nullptr */
    const char *replacement;   /* what to set in place of an ignored variable, or nullptr */
    const uint8_t *priorities; /* if the name identifies an image: its default for each state */
    uint8_t differing_default; /* the image's own default without a state, if that differs */
};

/* Ends with a row that has no name. */
extern const struct image_row image_rows[];

/* The variables of one container form a list. */
struct image_variable {
    struct image_variable *next;
    const struct image_row *row;
    const char *name;
    const char *text; /* without surrounding quotes */
};

/* Returns the row for the first `length` bytes of `name`. The row of an unknown variable has no
 * name. */
const struct image_row *image_find(const char *name, size_t length);

/* Narrows a value to what is inside its white space and quotes, which docker --env-file leaves in
 * place. Returns the remaining length. */
size_t image_trim(const char **text);

/* Returns the first variable from `from` on that has the role, or nullptr. */
const struct image_variable *image_next(const struct image_variable *from, enum image_role role);

#define EACH_VARIABLE(one, all, role)                                                  \
    for (const struct image_variable *(one) = image_next(all, role); (one) != nullptr; \
         (one) = image_next((one)->next, role))

/* Returns the last variable with the role that is not empty, or nullptr. */
const struct image_variable *image_get(const struct image_variable *all, enum image_role role);
/* Returns the text of that variable, or `otherwise`. */
const char *image_text(const struct image_variable *all, enum image_role role,
                       const char *otherwise);

/* Returns true if other variables leave this one without effect, as for a check's interval without
 * a check. */
bool image_is_idle(const struct image_variable *all, const struct image_variable *one);

enum image_state image_state(const struct image_variable *all);
/* Returns the priority of a node without KEEPALIVED_PRIORITY. */
uint8_t image_default_priority(const struct image_variable *all);
/* Returns the priority that the image would give this node if that differs, and otherwise 0. */
uint8_t image_differing_priority(const struct image_variable *all);
/* Returns the virtual router id, or 0. */
unsigned image_router_id(const struct image_variable *all);
/* Returns the variable that names the interface, or nullptr if the route to the VIP decides. */
const struct image_variable *image_interface(const struct image_variable *all);
/* Returns true if a script, a command or a port is checked. */
bool image_checks_service(const struct image_variable *all);
/* Returns true if the old container preempted, which counts as `preempt = true`. */
bool image_preempts(const struct image_variable *all);
/* Returns true if the old container did not preempt, and no weight needs preemption. */
bool image_has_nopreempt(const struct image_variable *all);
/* Returns true if a variable with this role has a command as its value. */
bool image_is_command(enum image_role role);

/* A check of the service, with the defaults of the image that has its variable. */
struct image_check {
    enum image_role role;
    const char *name;
    const char *interval; /* in seconds, like the timeout */
    const char *timeout;  /* nullptr: the interval */
    const char *fall;
};

extern const struct image_check image_script_check, image_command_check, image_port_check;

#define IMAGE_ITEM_MAX 127 /* bytes in one item of a list */

/* Copies the next item of a list separated by commas or spaces, truncated to IMAGE_ITEM_MAX, and
 * advances `*text`. Returns the item's full length, or 0 at the end. */
size_t image_next_word(const char **text, char ret[static IMAGE_ITEM_MAX + 1]);
/* Copies the next item of a list in any of the images' notations, and advances `*text`. Returns
 * false at the end. */
bool image_next_item(const char **text, char ret[static IMAGE_ITEM_MAX + 1]);

/* Converts a weight of keepalived into one of vipgossip. keepalived adds a positive weight while a
 * check passes; subtracting it while the check fails ranks the nodes the same way. */
void image_weight(const char *text, char ret[static IMAGE_ITEM_MAX + 1]);

/* An entry of keepalived's track_interface. */
struct image_tracked {
    char interface[IMAGE_ITEM_MAX + 1];
    char weight[IMAGE_ITEM_MAX + 1]; /* from image_weight(); "0": none */
    bool is_reverse;
};

/* Parses the next entry in a variable with IMAGE_TRACK. Returns false at the end. */
bool image_next_tracked(const char **text, struct image_tracked *ret);

struct image_notify {
    const char *keyword; /* "notify", "notify_master", "notify_backup"... */
    const char *command; /* the script and its arguments; points into the value */
    size_t length;
    bool has_more; /* further notify lines follow, which are not read */
};

/* Parses a variable with IMAGE_NOTIFY: a command, or a line of keepalived.conf. */
struct image_notify image_notify(const char *text);
