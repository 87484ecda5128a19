// SPDX-License-Identifier: MIT
/*
 * drained: stores across restarts that an operator has drained this node, or some VIPs on it.
 * The file "drained" in state_dir has one line each: the name of a VIP, or "*" for the whole node.
 * Without a line or a file nothing is drained. The file is replaced as a whole: after a loss of
 * power a node finds the former text or the new one.
 *
 * The parent reads it at start. A disk may hang, so only the state process writes it.
 */
#ifndef STATE_DRAINED_H
#define STATE_DRAINED_H

#include "conf/conf.h"

struct drained {
    int directory;    /* state_dir, or -errno */
    bool node;        /* what it said when it was opened */
    uint32_t vips;    /* bit per VIP of the configuration */
    int64_t since_ms; /* when the file was written, in ms since 1970; 0: there is none */
};

/*
 * Opens state_dir, creating its last part if it is missing, and reads the file. A directory that
 * cannot be created is no error before somebody drains. A file that cannot be read is one, because
 * the node would start as if nothing were drained: -1, with the reason in the log.
 */
int drained_open(struct drained *drain, const struct conf *conf);

/*
 * Replaces the file as a whole, which takes as long as the disk takes; one that says the same
 * stays, so that its time is that of the order. 0 once it is on the disk, or -errno. `directory`
 * may be the -errno of drained_open().
 */
int drained_write(int directory, const char *text, size_t length);

#endif
