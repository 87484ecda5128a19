// SPDX-License-Identifier: MIT
/*
 * confine: before the engine starts, the keeper drops the capabilities, file access and system
 * calls that it no longer needs.
 */
#pragma once

struct confine {
    bool is_witness; /* a witness needs no capability */
    bool may_kill;   /* see privilege_drop_keeper() */
};

/* Applies the restrictions and logs any that the kernel does not support. Returns 0, or -1 if a
 * required one failed. */
int confine_keeper(const struct confine *confine);
