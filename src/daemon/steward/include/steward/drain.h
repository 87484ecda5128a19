// SPDX-License-Identifier: MIT
/*
 * drain: keeps over a restart that an operator has drained this node, as a whole or for some VIPs.
 * The file "drained" in state_dir has one line each: the name of a VIP, or "*" for the whole node.
 * Without a line or a file nothing is drained. The file is replaced as a whole: after a loss of
 * power a node finds the former text or the new one.
 *
 * A disk may hang, so the keeper only reads it, at start; it is written by a process of its own
 * (writer.h).
 */
#ifndef STEWARD_DRAIN_H
#define STEWARD_DRAIN_H

#include "conf/conf.h"

/* Every VIP's name and its newline; a file that is longer is none of ours. */
#define DRAIN_TEXT_MAX (CONF_VIPS_MAX * (CONF_NAME_MAX + 1) + 2)

struct drain {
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
int drain_open(struct drain *drain, const struct conf *conf);
void drain_close(struct drain *drain);

/* The text of the file: `text` has room for DRAIN_TEXT_MAX + 1 bytes. Its length. */
size_t drain_text(const struct conf *conf, bool node, uint32_t vips, char *text);

/*
 * Replaces the file as a whole, which takes as long as the disk takes; one that says the same
 * stays, so that its time is that of the order. 0 once it is on the disk, or -errno. `directory`
 * may be the -errno of drain_open().
 */
int drain_write(int directory, const char *text, size_t length);

#endif
