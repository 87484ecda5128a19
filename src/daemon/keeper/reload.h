// SPDX-License-Identifier: MIT
/*
 * reload: a new configuration while addresses are held. The parent offers it to keeper and engine.
 * The engine releases what goes, and says when it uses the new one. Then this process takes it too,
 * and only those addresses are touched that came or went.
 */
#ifndef KEEPER_RELOAD_H
#define KEEPER_RELOAD_H

#include "ipc/parent.h"

struct keeper;

struct reload {
    struct ipc_reload *offer; /* the engine has it too, and has not answered; NULL: there is none */
    bool renamed;             /* in this turn: the interfaces have other indexes now */
    uint32_t generation;      /* of the configuration: how many reloads were applied */
    uint32_t answered;        /* how many the engine has taken or refused */
};

/* Takes the engine's answer: 0, all its messages from here on mean the new configuration; or
 * -errno. */
void reload_answer(struct keeper *keeper, int error);

#endif
