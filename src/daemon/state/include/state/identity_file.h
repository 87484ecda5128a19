// SPDX-License-Identifier: MIT
/*
 * identity_file: the file "identity" in state_dir, by which a node of an open cluster knows that it
 * has yielded its name, or that its disk was another machine's [SPEC J21]. One line: the cluster,
 * the name, the machine in hexadecimal, and "own", "alias" or "refused".
 */
#ifndef STATE_IDENTITY_FILE_H
#define STATE_IDENTITY_FILE_H

#include "conf/conf.h"

/* Fills in name, machine and standing. All is zero if there is no valid file of this cluster. */
void identity_file_read(const struct conf *conf, struct conf_identity *ret);

/* `directory` is open, or -errno. Returns 0 once the file is on the disk, or -errno. */
int identity_file_write(int directory, const char *cluster, const struct conf_identity *identity);

#endif
