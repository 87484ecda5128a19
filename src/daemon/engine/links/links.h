// SPDX-License-Identifier: MIT
/* links: the channels to the other processes. */
#pragma once

#include "links/checker_link.h"
#include "links/connections_link.h"
#include "links/control.h"
#include "links/keeper_link.h"
#include "links/parent_link.h"
#include "links/state_link.h"

struct links {
    struct control control;
    struct state_link state;
    struct parent_link parent;
    struct keeper_link keeper;
    struct connections_link connections;
    struct checker_link checker;
};

/* Closes these links. Runs the loop until the control socket's clients have their replies, so close
 * the loop's other handles first. `links` must stay allocated until the loop has run once more. */
void links_close(struct links *links);
