// SPDX-License-Identifier: MIT
/* hosts: the files that were named, each as every host reads it that it is for. */
#ifndef IMPORT_HOSTS_H
#define IMPORT_HOSTS_H

#include "plan.h"

#include "import/import.h"

/* Fills plan->hosts. False: one of the files cannot be read, and `err` says why. */
bool hosts_read(struct plan *plan, const struct import_file *files, size_t count, FILE *err);

/* Notes each included file that stood in for the files of two hosts. Call it after plan_nodes(). */
void hosts_note_shared_files(struct plan *plan);

#endif
