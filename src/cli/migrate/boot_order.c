// SPDX-License-Identifier: MIT
/*
 * The order is a oneshot unit between keepalived's predecessors and vipgossipd. After= in
 * vipgossipd's own unit would order the stop too, and a notify script that stops the service would
 * then wait for vipgossipd. The oneshot unit is inactive after the boot, so it orders no stop. Only
 * multi-user.target starts it, so it delays no restart of vipgossipd either.
 *
 * An operator may stop the unit to end the wait, so SIGTERM counts as success.
 *
 * docs/KEEPALIVED.md has the same unit for a stock host, to paste.
 */
#include "boot_order.h"

#include "keepalived.h"
#include "unit_file.h"

#include "common/span.h"
#include "conf/stay.h"
#include "shared/invocation.h"
#include "shared/unit.h"
#include "text/buffer.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define BOOT_TARGET "multi-user.target"

#define UNIT_HEAD                                                                             \
    "# Written by 'vipgossip migrate'. At boot, vipgossipd waits for the units that\n"        \
    "# keepalived waited for. You may edit this file; 'vipgossip migrate back' deletes it.\n" \
    "[Unit]\n"                                                                                \
    "Description=vipgossip boot order, as with keepalived\n"                                  \
    "Documentation=man:vipgossip(8)\n"                                                        \
    "Before=" UNIT_DAEMON "\n"
#define UNIT_TAIL                 \
    "\n"                          \
    "[Service]\n"                 \
    "Type=oneshot\n"              \
    "SuccessExitStatus=SIGTERM\n" \
    "ExecStart=/bin/true\n"

static const struct unit_file file = {UNIT_BOOT_ORDER, BOOT_TARGET};

/* Properties of systemd.unit(5). Each list ends with nullptr. */
static const char *const precedes[] = {"Before", nullptr};
static const char *const starts[] = {"Wants", "Requires", "BindsTo", "Upholds", nullptr};
static const char *const is_started_by[] = {"WantedBy", "RequiredBy", "BoundBy", "UpheldBy",
                                            nullptr};

/* Each set of units is an object whose keys are their names. */
struct order {
    struct unit keepalived;
    struct unit daemon;
    json_t *later;    /* the units that start after vipgossipd */
    json_t *starters; /* the units that would start keepalived */
    json_t *seen;
    FILE *text;       /* receives the After= and Wants= lines */
    char names[1024]; /* the units in those lines, for the message */
};

static bool is_in(const json_t *set, const char *name)
{
    return json_object_get(set, name) != nullptr;
}

/* Returns true if the name is new. */
static bool add_name(json_t *set, const char *name)
{
    return !is_in(set, name) && json_object_set_new(set, name, json_true()) == 0;
}

/* Adds the unit, and every unit to which these properties lead from there. */
static void add_reachable(json_t *set, const char *name, const char *const *keys)
{
    struct unit_word next;

    if (!add_name(set, name))
        return;
    const struct unit unit = unit_show(name);

    for (const char *const *key = keys; *key != nullptr; key++)
        EACH_UNIT_WORD (next, unit_get(&unit, *key))
            add_reachable(set, next.text, keys);
    unit_free(unit);
}

/* Waiting for a unit has no effect unless something starts it, and keepalived may have been the
 * only one that did, as with network-online.target. keepalived itself must not return that way. */
static bool must_start(const struct order *order, const char *name)
{
    for (const char *const *key = starts; *key != nullptr; key++)
        if (unit_has(&order->keepalived, *key, name))
            return !is_in(order->starters, name);
    return false;
}

static void wait_for(struct order *order, const char *name)
{
    (void)fprintf(order->text, "After=%s\n", name);
    if (must_start(order, name))
        (void)fprintf(order->text, "Wants=%s\n", name);
    (void)buffer_append_or_mark(order->names, sizeof(order->names), "%s%s",
                                buffer_separator(order->names, ", "), name);
}

/* Waiting for a unit that starts after vipgossipd, such as multi-user.target, would be a cycle.
 * That unit's own predecessors take its place. */
static void add_predecessors(struct order *order, const struct unit *unit)
{
    struct unit_word name;

    EACH_UNIT_WORD (name, unit_get(unit, "After")) {
        if (unit_has(&order->daemon, "After", name.text) || !add_name(order->seen, name.text))
            continue;
        if (!is_in(order->later, name.text)) {
            wait_for(order, name.text);
            continue;
        }
        const struct unit later = unit_show(name.text);

        add_predecessors(order, &later);
        unit_free(later);
    }
}

/* Returns the text of the unit, which the caller frees, or nullptr if memory is short. */
static char *format_unit(struct order *order)
{
    char *ret = nullptr;
    size_t size = 0;

    order->later = json_object();
    order->starters = json_object();
    order->seen = json_object();
    if (order->later != nullptr && order->starters != nullptr && order->seen != nullptr)
        order->text = open_memstream(&ret, &size);
    if (order->text != nullptr) {
        (void)fputs(UNIT_HEAD, order->text);
        add_reachable(order->later, UNIT_DAEMON, precedes);
        add_reachable(order->later, BOOT_TARGET, precedes);
        add_reachable(order->starters, unit_get(&order->keepalived, "Id"), is_started_by);
        if (unit_has(&order->keepalived, "LoadState", "loaded"))
            add_predecessors(order, &order->keepalived);
        (void)fputs(UNIT_TAIL, order->text);
        (void)fclose(order->text);
    }
    json_decref(order->later);
    json_decref(order->starters);
    json_decref(order->seen);
    return ret;
}

static bool write_unit(struct order *order, FILE *out, FILE *err)
{
    char *text = format_unit(order);

    if (text == nullptr)
        return CLI_FAIL(false, err, "out of memory");
    const bool is_needed = order->names[0] != '\0';
    const bool ret = !is_needed || unit_file_add(&file, text, err);

    free(text);
    if (is_needed && ret)
        (void)fprintf(out,
                      "Wrote " UNIT_FILE_DIRECTORY "/" UNIT_BOOT_ORDER
                      ": like keepalived, vipgossipd waits at boot for %s.\n",
                      order->names);
    return ret;
}

/* The configuration may be written by hand, or by an import that had no startup_delay. A
 * preempt_delay that includes the time still covers it. */
static void warn_of_short_delay(const struct conf *conf, FILE *err)
{
    const int64_t needed_ms = keepalived_read_timers(conf).boot_delay_ms;
    bool is_short = false;

    for (unsigned i = 0; i < conf->vip_count; i++) {
        const uint64_t wait_ns = conf->startup_delay_ns + conf_vip_preempt_delay_ns(conf, i);

        is_short |= conf->vips[i].pool == 0 && conf->vips[i].preempt &&
                    (int64_t)(wait_ns / NS_PER_MS) < needed_ms;
    }
    if (is_short)
        cli_error(err,
                  "warning: the configuration does not cover keepalived's startup delay, so a "
                  "booting host may take a VIP too soon.\n"
                  "Set 'startup_delay = %" PRId64 "ms' at its top, and run 'systemctl reload "
                  "vipgossipd'.",
                  needed_ms);
}

bool boot_order_exists(void)
{
    return unit_file_exists(&file);
}

bool boot_order_keep(const struct migration *self)
{
    if (boot_order_exists())
        return true;
    struct order order = {.keepalived = unit_show(self->keepalived),
                          .daemon = unit_show(UNIT_DAEMON)};
    const bool ret = write_unit(&order, self->out, self->err);

    warn_of_short_delay(&self->conf, self->err);
    if (!unit_has(&order.keepalived, "LoadState", "loaded"))
        (void)fputs("keepalived's unit is missing or masked, so vipgossipd cannot wait at boot for "
                    "the same units.\nTo write that order yourself, see 'When a host boots' in "
                    "docs/KEEPALIVED.md.\n",
                    self->out);
    unit_free(order.keepalived);
    unit_free(order.daemon);
    return ret;
}

bool boot_order_remove(FILE *err)
{
    return unit_file_remove(&file, err);
}
