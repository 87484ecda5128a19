// SPDX-License-Identifier: MIT
#include "checks/units.h"

#include "facts/access.h"
#include "facts/files.h"
#include "facts/systemd.h"
#include "findings/remedy.h"
#include "shared/unit.h"
#include "text/buffer.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define POLKIT_RULES_DIR "/etc/polkit-1/rules.d"

/* A word of a VIP's `service`. */
struct service {
    const struct conf_vip *vip;
    const char *name;
    struct unit unit;
};

struct services {
    unsigned count;
    struct service *all;
};

/* Resolves an alias, such as mysql.service, because polkit sees the target's name. */
static const char *resolve_name(const struct service *service)
{
    const char *id = unit_get(&service->unit, "Id");

    return id[0] != '\0' ? id : service->name;
}

static bool has_polkit(const struct doctor *doctor)
{
    return doctor_exists(doctor, "/usr/lib/polkit-1/polkitd") ||
           doctor_exists(doctor, "/usr/libexec/polkitd") ||
           doctor_exists(doctor, "/usr/libexec/polkit-1/polkitd");
}

/* Detects polkit 0.105 (Debian 11, Ubuntu 22.04 and older), which reads only .pkla files. Those
 * cannot name a unit, and the right to manage every unit is equivalent to root. */
static bool has_polkit_without_rules(const struct doctor *doctor)
{
    return !doctor_exists(doctor, "/usr/lib/polkit-1/polkitd") &&
           doctor_exists(doctor, "/etc/polkit-1/localauthority.conf.d") &&
           (doctor_exists(doctor, "/usr/libexec/polkitd") ||
            doctor_exists(doctor, "/usr/lib/policykit-1/polkitd"));
}

/* Returns whether the daemon has started the VIP's units, which proves that it has permission. */
static bool has_started(const struct doctor *doctor, const char *vip)
{
    const struct snapshot_service *service = &snapshot_vip(doctor->status, vip)->service;

    return snapshot_equals(service->state, "started") || service->unit != nullptr;
}

#define MISSING_BYTES 512 /* the units that no polkit rule names, as a JavaScript list */

static void note_missing_rule(const struct doctor *doctor, const char *unit,
                              char missing[static MISSING_BYTES])
{
    char found[DOCTOR_PATH_MAX];
    const struct advice_text quoted = advice_format("\"%s\"", unit);

    if ((!has_polkit_without_rules(doctor) &&
         doctor_mentions(doctor, POLKIT_RULES_DIR, unit, found)) ||
        strstr(missing, quoted.text) != nullptr)
        return;
    (void)buffer_append_whole(missing, MISSING_BYTES, "%s%s", buffer_separator(missing, ", "),
                              quoted.text);
}

static void say_missing_rules(const struct doctor *doctor, const char *missing,
                              struct doctor_line *line)
{
    const struct doctor_path rules = doctor_locate(doctor, POLKIT_RULES_DIR);

    if (has_polkit_without_rules(doctor)) {
        doctor_say(line, DOCTOR_FAIL,
                   "'service' cannot work with polkit 0.105, which has no rules for single units "
                   "such as %s",
                   missing);
        doctor_remedy(line, "Start and stop them from notify sections with user = \"root\" "
                            "instead; see vipgossip.conf(5)");
    } else if (!has_polkit(doctor)) {
        doctor_say(line, DOCTOR_FAIL, "polkit is not installed, so vipgossipd cannot start %s",
                   missing);
        doctor_remedy(line, "Run 'apt install polkitd', then %s again",
                      doctor_quote(doctor, RUN_DOCTOR).text);
    } else if (access(rules.text, F_OK) == 0 && access(rules.text, R_OK) < 0) {
        doctor_say(line, DOCTOR_SKIP, "only root can check whether polkit lets vipgossipd start %s",
                   missing);
    } else {
        doctor_say(line, DOCTOR_FAIL, "no polkit rule lets vipgossipd start and stop %s", missing);
        doctor_remedy(
            line,
            "Add this to " POLKIT_RULES_DIR
            "/50-vipgossip.rules: polkit.addRule(function(action, subject) { if (action.id == "
            "\"org.freedesktop.systemd1.manage-units\" && subject.user == \"" DOCTOR_UNIT_USER
            "\" && [%s].indexOf(action.lookup(\"unit\")) >= 0 && [\"start\", "
            "\"stop\"].indexOf(action.lookup(\"verb\")) >= 0) return polkit.Result.YES; });",
            missing);
    }
}

static void check_unit(const struct doctor *doctor, const struct service *service,
                       char missing[static MISSING_BYTES], struct doctor_line *line)
{
    const char *name = service->name;

    switch (doctor_install_of(&service->unit)) {
    case INSTALL_UNKNOWN:
        doctor_say_no_systemd_reply(doctor, name, line);
        if (has_polkit(doctor) && !has_polkit_without_rules(doctor))
            return; /* a rule may name the unit behind an alias */
        break;
    case INSTALL_MASKED:
        doctor_say(line, DOCTOR_FAIL, "%s is masked", name);
        doctor_remedy(line, "Run 'systemctl unmask %s'", advice_quote_unit(name).text);
        break;
    case INSTALL_MISSING:
        doctor_say(line, DOCTOR_FAIL, "%s is not installed", name);
        doctor_remedy(line, "Install it, or correct 'service' (see 'systemctl list-unit-files')");
        break;
    case INSTALL_ENABLED:
        doctor_say(line, DOCTOR_WARN,
                   "%s is enabled, so it also starts on nodes that do not hold the VIP", name);
        doctor_remedy(line, "Run 'systemctl disable %s'", advice_quote_unit(name).text);
        break;
    case INSTALL_DISABLED:
        break;
    }
    if (!has_started(doctor, service->vip->name))
        note_missing_rule(doctor, resolve_name(service), missing);
}

/* Returns whether the daemon confirms that this host serves no client of the VIP. */
static bool is_standby(const struct doctor *doctor, const struct snapshot_vip *vip)
{
    return (vip->state == VIP_IS_STANDBY || vip->state == VIP_IS_FAULT) && !vip->in_kernel &&
           vip->kept_connections.here <= 0 && !vip->kept_connections.counting &&
           !snapshot_has(&vip->taken_on, doctor->status->node) &&
           !snapshot_is_migrating(doctor->status, vip);
}

/* Returns a VIP of the unit that another node holds. Returns nullptr if there is none, or if any
 * VIP may need the unit on this host. */
static const struct snapshot_vip *find_vip_elsewhere(const struct doctor *doctor,
                                                     struct services services, const char *unit)
{
    const struct snapshot_vip *ret = nullptr;

    for (unsigned i = 0; i < services.count; i++) {
        const struct snapshot_vip *vip = snapshot_vip(doctor->status, services.all[i].vip->name);

        if (strcmp(resolve_name(&services.all[i]), unit) != 0)
            continue;
        if (!vip->service.is_known || !is_standby(doctor, vip))
            return nullptr;
        if (vip->holder != nullptr)
            ret = vip;
    }
    return ret;
}

/* Reports a unit that someone has started on this standby. The daemon does not watch those. A unit
 * with a job does not count: it stays active while its stop waits for other units. */
static void check_standby(const struct doctor *doctor, struct services services,
                          const struct service *service, struct doctor_line *line)
{
    const struct snapshot_vip *vip = find_vip_elsewhere(doctor, services, resolve_name(service));
    const bool is_lesser = line->result > DOCTOR_WARN;

    if (vip == nullptr || vip != snapshot_vip(doctor->status, service->vip->name) ||
        !unit_has(&service->unit, "ActiveState", "active") || unit_has_job(&service->unit))
        return;
    doctor_say(line, is_lesser ? line->result : DOCTOR_WARN,
               "%s%s is running on this standby, although %s holds VIP %s",
               is_lesser ? "warning: " : "", service->name, vip->holder, vip->name);
    doctor_remedy(line,
                  "Unless this host needs the unit for something else, run 'systemctl stop %s'; "
                  "vipgossipd starts it when this node takes the VIP",
                  advice_quote_unit(service->name).text);
}

static void say_count(unsigned count, struct doctor_line *line)
{
    doctor_say(line, DOCTOR_OK, "%u unit%s follow%s a VIP", count, doctor_plural(count),
               count == 1 ? "s" : "");
}

/* Asks systemd about each unit once. `count` is the number of units of all VIPs. */
static void check_services(const struct doctor *doctor, unsigned count, struct doctor_line *line)
{
    struct services services = {.all = calloc(count, sizeof(*services.all))};
    char missing[MISSING_BYTES] = "";
    bool has_all_replies = true;
    struct passwd user;

    if (services.all == nullptr) {
        doctor_say(line, DOCTOR_WARN, "cannot examine the units: out of memory");
        return;
    }
    EACH_CONF_VIP (vip, doctor)
        for (unsigned i = 0; i < vip->services.count; i++) {
            const char *name = conf_word(&doctor->conf, &vip->services, i);

            services.all[services.count++] =
                (struct service){vip, name, doctor_show_unit(doctor, name)};
        }
    for (unsigned i = 0; i < services.count; i++)
        has_all_replies &= doctor_install_of(&services.all[i].unit) != INSTALL_UNKNOWN;
    if (has_all_replies) /* OK would outrank the skip */
        say_count(count, line);
    for (unsigned i = 0; i < services.count; i++)
        check_unit(doctor, &services.all[i], missing, line);
    for (unsigned i = 0; i < services.count; i++)
        check_standby(doctor, services, &services.all[i], line);
    if (missing[0] != '\0' && doctor_unit_user(doctor, &user)) /* root needs no rule */
        say_missing_rules(doctor, missing, line);
    for (unsigned i = 0; i < services.count; i++)
        unit_free(services.all[i].unit);
    free(services.all);
}

void doctor_units(const struct doctor *doctor, struct doctor_line *line)
{
    unsigned count = 0;

    EACH_CONF_VIP (vip, doctor)
        count += vip->services.count;
    if (count == 0) {
        say_count(count, line);
    } else if (doctor_has_systemd(doctor)) {
        check_services(doctor, count, line);
    } else {
        doctor_say(line, DOCTOR_FAIL, "'service' needs systemd, which is not running here");
        doctor_remedy(line, "Run vipgossipd on a host with systemd, or remove 'service'");
    }
}
