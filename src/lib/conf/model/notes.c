// SPDX-License-Identifier: MIT
/* The warnings that `vipgossipd -t` prints for settings that are valid but rarely intended. */
#include "model/fail.h"
#include "model/typo.h"

#include "common/bits.h"
#include "common/span.h"
#include "conf/circular.h"
#include "conf/members.h"
#include "conf/notes.h"
#include "conf/pause.h"
#include "conf/routed.h"
#include "conf/url.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* A shorter lease leaves a safety margin of less than 20 ms [SPEC R95]. */
#define LEASE_SHORT_MS 160
#define LEASE_MAX_S    10
#define REMEDY_SIZE    96
#define SECTION_SIZE   (CONF_NAME_MAX + 8) /* such as: vip "web" */

static void note_keys(const struct conf *conf, const struct notes *notes)
{
    int with_key = 0;
    for (int i = 0; i < conf->node_count; i++)
        with_key += conf->nodes[i].has_public_key ? 1 : 0;
    if (with_key > 0 && with_key < conf->node_count)
        conf_note(
            notes,
            "only %d of %d nodes have a public_key; anyone with the cluster key can impersonate "
            "the others",
            with_key, conf->node_count);
    if (with_key == 0 && conf->node_key_file[0] != '\0')
        conf_note(
            notes,
            "node_key_file is set, but no node has a public_key; the daemon will refuse to start");
}

static void note_join(const struct conf *conf, const struct notes *notes)
{
    if (conf->has_join_off)
        conf_note(notes,
                  "join: a word such as \"no\" is ignored; the cluster is open to any host with "
                  "the key");
    for (unsigned i = 0; i < conf->join.count; i++) {
        const char *name = conf_word(conf, &conf->join, i);
        if (conf->node_count > 0 && strpbrk(name, ".:") == nullptr &&
            conf_settings_index(conf, name) < 0)
            conf_note(
                notes,
                "join: \"%s\" is looked up as a host name, and opens the cluster to any host with "
                "the key; for a closed cluster, remove join",
                name);
        else if (conf_typo_is_on(name))
            conf_note(notes, "join: \"%s\" is looked up as a host name; give the address of a node",
                      name);
    }
}

static void note_shell_operator(const struct conf *conf, const struct conf_words *command,
                                const struct notes *notes)
{
    for (unsigned i = 1; i < command->count; i++) {
        const char *word = conf_word(conf, command, i);
        if (strcmp(word, "|") == 0 || strcmp(word, "||") == 0 || strcmp(word, "&&") == 0) {
            conf_note(notes,
                      "%s gets %s as an argument, because no shell runs it; for a shell, write "
                      "{\"/bin/sh\", \"-c\", \"COMMAND\"}",
                      conf_word(conf, command, 0), word);
            return;
        }
    }
}

/* Warns of values that are probably mistakes, but may be intended. */
static void note_likely_typos(const struct conf *conf, const struct notes *notes)
{
    if (conf->attached_comment_line != 0)
        conf_note(notes,
                  "line %" PRIu32
                  ": the # directly after the value starts a comment; put a space before "
                  "it, or quote the value with it",
                  conf->attached_comment_line);
    note_join(conf, notes);
    for (int i = 0; i < conf->check_count; i++)
        note_shell_operator(conf, &conf->checks[i].target, notes);
    for (int i = 0; i < conf->notify_count; i++)
        note_shell_operator(conf, &conf->notifies[i].exec, notes);
    note_shell_operator(conf, &conf->hook, notes);
}

/* Guesses by the name alone whether a process name or command tests that `unit` is running. */
static bool mentions_unit(const char *text, const char *unit)
{
    const size_t length = strcspn(unit, "@.");
    if (length == 0 || strstr(text, "is-failed") != nullptr)
        return false;
    for (const char *at = text; *at != '\0'; at++) {
        if (strncmp(at, unit, length) != 0 || (at > text && isalpha((unsigned char)at[-1])))
            continue;
        const char *end = at + length + (at[length] == 'd'); /* mysqld belongs to mysql.service */
        if (!isalpha((unsigned char)*end))
            return true;
    }
    return false;
}

static bool tests_unit(const struct conf *conf, const struct conf_check *check, const char *unit)
{
    for (unsigned i = 0; i < check->target.count; i++)
        if (mentions_unit(conf_word(conf, &check->target, i), unit))
            return true;
    return false;
}

static void note_tested_unit(const struct conf_check *check, const char *vip, const char *unit,
                             const struct notes *notes)
{
    char remedy[REMEDY_SIZE + CONF_NAME_MAX] = "remove service, and run the unit on every node";
    if (!check->role && check->weight <= 0)
        (void)snprintf(remedy, sizeof(remedy), "add holder_only = yes  vip = \"%s\" to the check",
                       vip);
    conf_note(
        notes,
        "check \"%s\" appears to test %s, which the service key stops on every standby, so the "
        "check fails there too and the VIP cannot move; %s",
        check->name, unit, remedy);
}

static void note_services(const struct conf *conf, const struct conf_check *check,
                          const struct notes *notes)
{
    EACH_BIT (vip, conf_check_vips(conf, check)) {
        const struct conf_words *units = &conf->vips[vip].services;
        for (unsigned i = 0; i < units->count; i++) {
            const char *unit = conf_word(conf, units, i);
            if (tests_unit(conf, check, unit)) {
                note_tested_unit(check, conf->vips[vip].name, unit, notes);
                return;
            }
        }
    }
}

static bool group_has_unit(const struct conf *conf, unsigned vip, const char *unit)
{
    EACH_BIT (other, conf_vip_group(conf, vip))
        for (unsigned i = 0; i < conf->vips[other].services.count; i++)
            if (strcmp(conf_word(conf, &conf->vips[other].services, i), unit) == 0)
                return true;
    return false;
}

/* Returns true if a unit of `vip` is stopped on a node that holds only `other` and its group. */
static bool has_unit_of_its_own(const struct conf *conf, unsigned vip, unsigned other)
{
    for (unsigned i = 0; i < conf->vips[vip].services.count; i++)
        if (!group_has_unit(conf, other, conf_word(conf, &conf->vips[vip].services, i)))
            return true;
    return false;
}

/* Warns of a holder_only check that also runs where its service has not been started. */
static void note_holder_only(const struct conf *conf, const struct conf_check *check,
                             const struct notes *notes)
{
    EACH_BIT (vip, conf_check_vips(conf, check)) {
        EACH_BIT (other, conf_check_vips(conf, check)) {
            if (!has_unit_of_its_own(conf, vip, other))
                continue;
            conf_note(notes,
                      "check \"%s\" runs on the holders of both %s and %s, which have different "
                      "services; name the VIP that it is for, such as vip = \"%s\"",
                      check->name, conf->vips[vip].name, conf->vips[other].name,
                      conf->vips[vip].name);
            return;
        }
    }
}

static bool has_witness(const struct conf *conf)
{
    for (int i = 0; i < (conf->is_open ? conf->settings_count : conf->node_count); i++)
        if (conf->is_open ? conf->settings[i].witness : conf->nodes[i].witness)
            return true;
    return false;
}

static void note_checks(const struct conf *conf, const struct notes *notes)
{
    for (int i = 0; i < conf->check_count; i++) {
        const struct conf_check *check = &conf->checks[i];
        struct conf_circular circular;
        if (conf_circular_find(conf, check, &circular))
            conf_note(notes, "%s; %s", circular.problem, circular.remedy);
        if (check->holder_only)
            note_holder_only(conf, check, notes);
        else
            note_services(conf, check, notes);
        if (check->kind == CONF_CHECK_DOCKER && has_witness(conf))
            conf_note(
                notes,
                "check \"%s\": the swarm report of a witness does not count; a drain or pause in "
                "Docker moves VIPs only if another node is a manager",
                check->name);
        if (check->weight > 0)
            conf_note(
                notes,
                "check \"%s\": the positive weight %d raises the node's priority while the check "
                "fails",
                check->name, check->weight);
    }
}

static void note_vip(const struct conf *conf, const struct conf_vip *vip, const char *section,
                     const struct notes *notes)
{
    const uint64_t candidates = conf->is_open ? vip->named_candidates : vip->candidates;
    if ((candidates & (candidates - 1)) == 0 && (!conf->is_open || vip->is_restricted))
        conf_note(notes, "%s has only one candidate, so it cannot fail over", section);
    if (conf_needs_join(conf, vip))
        conf_note(
            notes,
            "%s is routed, but the nodes can find each other only by broadcast, which "
            "clouds and routers drop; each node would then hold the VIP; set join to the nodes' "
            "addresses, or list the nodes",
            section);
    if (!vip->preempt && vip->preempt_delay_ns != 0)
        conf_note(notes, "%s: preempt_delay has no effect with preempt = false", section);
    if (vip->allow_two_servers && vip->mode != CONF_QUORUM)
        conf_note(notes, "%s: allow_two_servers has no effect in mode available", section);
    if (vip->kernel_lease_s == 0)
        conf_note(notes,
                  "%s: with kernel_lease = \"off\", its addresses stay on the interface if all "
                  "processes of the daemon are killed",
                  section);
}

/* Returns the setting that prevents two holders when the daemon is frozen. */
static const char *remedy_for_freeze(const struct conf_vip *vip, char remedy[static REMEDY_SIZE])
{
    const uint32_t least_s = vip->kernel_lease_s + 1;
    if (vip->kernel_lease_s == 1)
        return "lease = \"2500ms\"";
    if (least_s > LEASE_MAX_S)
        return "lease to kernel_lease + 1s (kernel_lease = \"2s\" and lease = \"3s\")";
    (void)snprintf(remedy, REMEDY_SIZE, "lease to kernel_lease + 1s (lease = \"%" PRIu32 "s\")",
                   least_s);
    return remedy;
}

static void note_service_overlap(const struct conf_vip *vip, const char *section,
                                 const struct notes *notes)
{
    if (vip->services.count == 0)
        return;
    if (vip->service_stop_timeout_ns == 0)
        conf_note(notes,
                  "%s: with service_stop_timeout = \"0s\", mode quorum does not keep its service "
                  "from running on two nodes, even in a planned move",
                  section);
    else
        conf_note(
            notes,
            "%s: mode quorum waits up to %" PRIu64 "ms (service_stop_timeout) for its service "
            "to stop in a planned move; the service may still run on two nodes if the holder's "
            "daemon is killed or frozen, or the holder is cut off",
            section, vip->service_stop_timeout_ns / NS_PER_MS);
}

/* Warns of settings that weaken the guarantee of mode quorum. */
static void note_quorum(const struct conf *conf, const struct conf_vip *vip, const char *section,
                        const struct notes *notes)
{
    uint64_t lease_ms = vip->lease_ns / NS_PER_MS;
    char remedy[REMEDY_SIZE];
    if (conf->node_count == 2)
        conf_note(notes,
                  "%s: in mode quorum with two voters, the VIP is down if either node fails; add "
                  "a third node with witness = true",
                  section);
    else if (conf->node_count % 2 == 0)
        conf_note(notes, "%s: in mode quorum, %d voters tolerate no more failures than %d", section,
                  conf->node_count, conf->node_count - 1);
    if (vip->kernel_lease_s == 0)
        conf_note(notes,
                  "%s: with kernel_lease = \"off\", two nodes may hold the VIP if the holder's "
                  "keeper and engine are both killed or frozen",
                  section);
    else if (conf_vip_lateness_ns(vip) == 0)
        conf_note(notes,
                  "%s: two nodes may hold the VIP for up to %" PRIu32
                  "s if the holder's keeper and engine are both killed or frozen, and its link "
                  "cannot be probed; to prevent this, set %s",
                  section, vip->kernel_lease_s + 1, remedy_for_freeze(vip, remedy));
    else if (vip->lease_ns < CONF_LEASE_SAFE_NS)
        conf_note(
            notes,
            "%s: a lease of %" PRIu64
            "ms gives the kernel a margin of 250ms to expire the addresses if keeper and engine "
            "are both frozen; 2500ms or more gives it 1s, which it may need if another program "
            "changes an address on the host in the same second",
            section, lease_ms);
    note_service_overlap(vip, section, notes);
    if (lease_ms < LEASE_SHORT_MS)
        conf_note(
            notes,
            "%s: a lease of %" PRIu64 "ms gives the keeper only %" PRIu64
            "ms to remove the addresses; %dms or more gives it 20ms, which a busy host may need",
            section, lease_ms, lease_ms / 8, LEASE_SHORT_MS);
}

static void note_unit(const struct conf *conf, const struct notes *notes)
{
    uint32_t lease_s = 0;
    for (int i = 0; i < conf->vip_count; i++)
        if (conf->vips[i].kernel_lease_s > lease_s)
            lease_s = conf->vips[i].kernel_lease_s;
    if (lease_s > CONF_KERNEL_LEASE_UNIT_MAX_S)
        conf_note(
            notes,
            "kernel_lease = \"%" PRIu32
            "s\" exceeds the timeouts of vipgossipd.service: if the keeper is killed or hangs, "
            "systemd stops the engine before the address expires, and two nodes hold it; set "
            "TimeoutStopSec=%" PRIu32 "s and WatchdogSec=%" PRIu32 "s in a drop-in",
            lease_s, lease_s + 1, 2 * (lease_s + 1));
}

/* Names the section of a VIP. Returns false if its pool has had its notes. */
static bool name_section(const struct conf *conf, int index, char section[static SECTION_SIZE])
{
    const struct conf_vip *vip = &conf->vips[index];
    (void)snprintf(section, SECTION_SIZE, "%s \"%s\"", vip->pool != 0 ? "pool" : "vip",
                   conf_vip_section_name(conf, vip));
    return !conf_vip_repeats_pool(conf, index);
}

static void note_url(const struct notes *notes, const char *owner, const char *url)
{
    const char *warning = conf_url_warning(url);
    if (warning != nullptr)
        conf_note(notes, "%s: the URL %s", owner, warning);
}

void conf_notes_no_retry(const struct conf *conf, conf_noter *note, void *arg)
{
    const struct notes notes = {.note = note, .arg = arg};
    for (int i = 0; i < conf->check_count; i++) {
        const struct conf_check *check = &conf->checks[i];
        const struct conf_vip *vip = conf_find_vip_without_fail_open(conf, check);
        if (check->holder_only && check->weight == 0 && vip != nullptr)
            conf_note(&notes,
                      "check \"%s\" has holder_only, but fail_open is off: once it has failed on "
                      "every node, VIP %s has no holder until 'vipgossip undrain', even if the "
                      "service recovers",
                      check->name, vip->name);
    }
}

static void add_no_retry_remedy(void *notes, const char *problem)
{
    conf_note(notes, "%s; " CONF_NO_RETRY_REMEDY, problem);
}

void conf_notes_logged(const struct conf *conf, conf_noter *note, void *arg)
{
    struct notes notes = {.note = note, .arg = arg};
    conf_notes_no_retry(conf, add_no_retry_remedy, &notes);
    note_url(&notes, "webhook", conf_word(conf, &conf->webhook, 0));
    note_url(&notes, "webhook_proxy", conf_word(conf, &conf->webhook_proxy, 0));
    for (int i = 0; i < conf->check_count; i++) {
        const struct conf_check *check = &conf->checks[i];
        char owner[CONF_NAME_MAX + sizeof("check \"\"")];
        if (check->kind != CONF_CHECK_HTTP)
            continue;
        (void)snprintf(owner, sizeof(owner), "check \"%s\"", check->name);
        note_url(&notes, owner, conf_word(conf, &check->target, 0));
    }
}

void conf_notes(const struct conf *conf, conf_noter *note, void *arg)
{
    const struct notes notes = {.note = note, .arg = arg};
    char section[SECTION_SIZE];

    /* A single note, because one per item would read like a list of faults. */
    conf_note(&notes, "this host's key, addresses, interfaces and checks were not verified; run "
                      "'vipgossip doctor' to verify them");
    note_keys(conf, &notes);
    if (conf->webhook_file_errno != 0)
        conf_note(&notes, "webhook_file %s cannot be read: %s; the daemon needs it to start",
                  conf->webhook_file, strerror(conf->webhook_file_errno));
    else if (conf->webhook_proxy.count > 0 && conf->webhook.count == 0)
        conf_note(&notes, "webhook_proxy has no effect without webhook or webhook_file");
    note_likely_typos(conf, &notes);
    conf_notes_logged(conf, note, arg);
    note_checks(conf, &notes);
    for (int i = 0; i < conf->vip_count; i++) {
        if (name_section(conf, i, section))
            note_vip(conf, &conf->vips[i], section, &notes);
        if (conf_pool_is_lone_prefix(conf, (unsigned)i))
            conf_note(&notes, CONF_LONE_PREFIX_TEXT, conf_vip_section_name(conf, &conf->vips[i]),
                      conf->vips[i].name);
    }
    for (int i = 0; i < conf->vip_count; i++)
        if (conf->vips[i].mode == CONF_QUORUM && name_section(conf, i, section))
            note_quorum(conf, &conf->vips[i], section, &notes);
    note_unit(conf, &notes);
    conf_pause_notes(conf, note, arg);
}
