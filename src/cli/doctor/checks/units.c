// SPDX-License-Identifier: MIT
#include "checks/units.h"

#include "common/array.h"
#include "facts/access.h"
#include "facts/files.h"
#include "facts/systemd.h"
#include "findings/remedy.h"
#include "shared/unit.h"
#include "text/buffer.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define POLKIT_RULES_DIR "/etc/polkit-1/rules.d"

/* The unit search path, in the order of systemd.unit(5). Generators create units from fstab, init
 * scripts and Quadlet files. */
static const char *const places[] = {
    "/run/systemd/transient",       "/run/systemd/generator.early",  "/etc/systemd/system",
    "/etc/systemd/system.attached", "/run/systemd/system",           "/run/systemd/system.attached",
    "/run/systemd/generator",       "/usr/local/lib/systemd/system", "/usr/lib/systemd/system",
    "/lib/systemd/system",          "/run/systemd/generator.late"};

/* Resolves an alias, such as mysql.service, because polkit sees the target's name. A masked unit
 * resolves to "null". */
static const char *resolved_name(const struct doctor *doctor, const char *unit,
                                 char target[static DOCTOR_PATH_MAX])
{
    for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
        char path[DOCTOR_PATH_MAX];

        (void)snprintf(path, sizeof(path), "%s/%s", places[i], unit);
        const ssize_t length =
            readlink(doctor_locate(doctor, path).text, target, DOCTOR_PATH_MAX - 1);
        if (length > 0) {
            target[length] = '\0';
            return basename(target);
        }
    }
    return unit;
}

/* Looks for the unit, or for its template if it is an instance. */
static bool is_installed(const struct doctor *doctor, const char *unit)
{
    const char *at = strchr(unit, '@');
    const char *type = strrchr(unit, '.');

    for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
        char path[DOCTOR_PATH_MAX];

        (void)snprintf(path, sizeof(path), "%s/%s", places[i], unit);
        if (doctor_exists(doctor, path))
            return true;
        (void)snprintf(path, sizeof(path), "%s/%.*s@%s", places[i],
                       at != nullptr ? (int)(at - unit) : 0, unit, type != nullptr ? type : "");
        if (at != nullptr && doctor_exists(doctor, path))
            return true;
    }
    return false;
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

static void check_unit(const struct doctor *doctor, const char *unit, struct doctor_line *line)
{
    char target[DOCTOR_PATH_MAX];

    if (strcmp(resolved_name(doctor, unit, target), "null") == 0) {
        doctor_say(line, DOCTOR_FAIL, "%s is masked", unit);
        doctor_remedy(line, "Run 'systemctl unmask %s'", advice_quote_unit(unit).text);
    } else if (!is_installed(doctor, unit)) {
        doctor_say(line, DOCTOR_FAIL, "%s is not installed", unit);
        doctor_remedy(line, "Install it, or correct 'service' (see 'systemctl list-unit-files')");
    } else if (doctor_starts_at_boot(doctor, unit)) {
        doctor_say(line, DOCTOR_WARN,
                   "%s is enabled, so it also starts on nodes that do not hold the VIP", unit);
        doctor_remedy(line, "Run 'systemctl disable %s'", advice_quote_unit(unit).text);
    }
}

static void check_units(const struct doctor *doctor, const struct conf_vip *vip,
                        char missing[static MISSING_BYTES], struct doctor_line *line)
{
    const bool is_allowed = has_started(doctor, vip->name);

    for (unsigned i = 0; i < vip->services.count; i++) {
        const char *unit = conf_word(&doctor->conf, &vip->services, i);
        char target[DOCTOR_PATH_MAX];

        check_unit(doctor, unit, line);
        if (!is_allowed)
            note_missing_rule(doctor, resolved_name(doctor, unit, target), missing);
    }
}

/* Returns whether the daemon confirms that this host serves no client of the VIP. */
static bool is_standby(const struct doctor *doctor, const struct snapshot_vip *vip)
{
    return (vip->state == VIP_IS_STANDBY || vip->state == VIP_IS_FAULT) && !vip->in_kernel &&
           vip->kept_connections.here <= 0 && !vip->kept_connections.counting &&
           !snapshot_has(&vip->taken_on, doctor->status->node) &&
           !snapshot_is_migrating(doctor->status, vip);
}

static bool has_unit(const struct doctor *doctor, const struct conf_vip *vip, const char *unit)
{
    char wanted[DOCTOR_PATH_MAX];
    char target[DOCTOR_PATH_MAX];
    const char *name = resolved_name(doctor, unit, wanted);

    for (unsigned i = 0; i < vip->services.count; i++)
        if (strcmp(resolved_name(doctor, conf_word(&doctor->conf, &vip->services, i), target),
                   name) == 0)
            return true;
    return false;
}

/* Returns a VIP of the unit that another node holds. Returns nullptr if there is none, or if any
 * VIP may need the unit on this host. */
static const struct snapshot_vip *find_vip_elsewhere(const struct doctor *doctor, const char *unit)
{
    const struct snapshot_vip *ret = nullptr;

    EACH_CONF_VIP (section, doctor) {
        const struct snapshot_vip *vip = snapshot_vip(doctor->status, section->name);

        if (!has_unit(doctor, section, unit))
            continue;
        if (!vip->service.is_known || !is_standby(doctor, vip))
            return nullptr;
        if (vip->holder != nullptr)
            ret = vip;
    }
    return ret;
}

/* A unit with a job does not count: it stays active while its stop waits for other units. */
static bool is_running(const struct doctor *doctor, const char *name)
{
    const struct unit unit = doctor_show_unit(doctor, name);
    const bool ret = unit_has(&unit, "ActiveState", "active") && !unit_has_job(&unit);

    unit_free(unit);
    return ret;
}

/* Reports the units that someone has started on this standby. The daemon does not watch those. */
static void check_standby(const struct doctor *doctor, const struct conf_vip *section,
                          struct doctor_line *line)
{
    const struct snapshot_vip *own = snapshot_vip(doctor->status, section->name);

    for (unsigned i = 0; i < section->services.count; i++) {
        const char *unit = conf_word(&doctor->conf, &section->services, i);
        const struct snapshot_vip *vip = find_vip_elsewhere(doctor, unit);
        const bool is_lesser = line->result > DOCTOR_WARN;

        if (vip == nullptr || vip != own || !is_running(doctor, unit))
            continue;
        doctor_say(line, is_lesser ? line->result : DOCTOR_WARN,
                   "%s%s is running on this standby, although %s holds VIP %s",
                   is_lesser ? "warning: " : "", unit, vip->holder, vip->name);
        doctor_remedy(
            line,
            "Unless this host needs the unit for something else, run 'systemctl stop %s'; "
            "vipgossipd starts it when this node takes the VIP",
            advice_quote_unit(unit).text);
    }
}

void doctor_units(const struct doctor *doctor, struct doctor_line *line)
{
    char missing[MISSING_BYTES] = "";
    struct passwd user;
    unsigned count = 0;

    EACH_CONF_VIP (vip, doctor)
        count += vip->services.count;
    doctor_say(line, DOCTOR_OK, "%u unit%s follow%s a VIP", count, doctor_plural(count),
               count == 1 ? "s" : "");
    if (count > 0 && !doctor_has_systemd(doctor)) {
        doctor_say(line, DOCTOR_FAIL, "'service' needs systemd, which is not running here");
        doctor_remedy(line, "Run vipgossipd on a host with systemd, or remove 'service'");
    } else {
        EACH_CONF_VIP (vip, doctor)
            check_units(doctor, vip, missing, line);
    }
    EACH_CONF_VIP (vip, doctor)
        check_standby(doctor, vip, line);
    if (missing[0] != '\0' && doctor_unit_user(doctor, &user)) /* root needs no rule */
        say_missing_rules(doctor, missing, line);
}
