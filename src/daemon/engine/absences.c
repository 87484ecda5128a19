// SPDX-License-Identifier: MIT
#include "engine/absences.h"

#include <stdio.h>

#include "common/name.h"

static struct absence *find(struct absences *absences, uint32_t id)
{
    for (unsigned i = 0; i < CONF_NODES_MAX; i++) {
        if (absences->items[i].id == id) {
            return &absences->items[i];
        }
    }
    return NULL;
}

/* Returns a free entry, whose time is 0, or else the oldest one. */
static struct absence *make_room(struct absences *absences)
{
    struct absence *oldest = &absences->items[0];

    for (unsigned i = 1; i < CONF_NODES_MAX; i++) {
        if (mono_before(absences->items[i].since, oldest->since)) {
            oldest = &absences->items[i];
        }
    }
    return oldest;
}

bool absences_note(struct absences *absences, const char *name, enum member_state state,
                   struct mono now)
{
    const uint32_t id = name_id(name);
    struct absence *absence = find(absences, id);

    if (state == MEMBER_ALIVE || state == MEMBER_SUSPECT) {
        const bool is_back = absence != NULL && absence->is_lost;

        if (absence != NULL) {
            *absence = (struct absence){.id = ID_NONE};
        }
        return is_back;
    }
    if (absence == NULL) {
        absence = make_room(absences);
        *absence = (struct absence){.id = id, .state = state, .since = now};
        (void)snprintf(absence->name, sizeof absence->name, "%s", name);
    }
    return false;
}

void absences_note_renamed(struct absences *absences, const char *name)
{
    struct absence *absence = find(absences, name_id(name));

    if (absence != NULL) {
        absence->state = MEMBER_LEFT;
    }
}

const struct absence *absences_take_lost(struct absences *absences, const struct conf *conf,
                                         struct mono now)
{
    for (unsigned i = 0; i < CONF_NODES_MAX; i++) {
        struct absence *absence = &absences->items[i];

        if (absence->id == ID_NONE || absence->is_lost ||
            mono_elapsed(now, absence->since) < ABSENCE_DELAY_NS) {
            continue;
        }
        if (absence->state != MEMBER_DEAD && conf_node_index(conf, absence->name) < 0) {
            *absence = (struct absence){.id = ID_NONE};
            continue;
        }
        absence->is_lost = true;
        return absence;
    }
    return NULL;
}
