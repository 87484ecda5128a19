// SPDX-License-Identifier: MIT
/* result_notes: the notes that follow from the finished configuration, not from a keyword. */
#pragma once

#include "base/note.h"

#include "conf/conf.h"

/* Notes the checks that connect to their own VIP, and the servers on this host that would stop
 * working. `is_local` says that this host's own keepalived.conf was converted. */
void result_notes_add(struct notes *notes, const struct conf *conf, bool is_local);
