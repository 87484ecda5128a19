// SPDX-License-Identifier: MIT
/*
 * problems_cause: the one cause behind many signs. Where this node hears nobody, or its files are
 * the odd ones, everything else that it could complain of follows from that.
 */
#ifndef STATUS_PROBLEMS_CAUSE_H
#define STATUS_PROBLEMS_CAUSE_H

#include "problems_view.h"

/* Sets view->cut_off, and prepares the sentence about it. */
void problems_find_cause(struct view *view);
/* Says it, once it is known whether a VIP suffers from it. */
void problems_say_cause(const struct view *view);

#endif
