// SPDX-License-Identifier: MIT
/*
 * reloader: applies a new configuration. A short-lived child reads it, because a disk may hang. The
 * parent validates it, assigns a slot to every node, VIP and check, derives the keyring, and offers
 * the result to the keeper and the engine. Once the keeper reports that both have switched, the
 * other children get it too. Only one reload runs at a time.
 */
#include "parent.h"

#include "common/clock.h"
#include "conf/pause.h"
#include "conf/slots.h"
#include "conf/summary.h"
#include "host/identity.h"
#include "host/locate.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define ENVIRONMENT_TEXT \
    "environment variables cannot be reloaded: recreate the container or restart vipgossipd"

/* The result sent back by the child that reads the configuration. */
struct reload_report {
    struct conf_keys keys;
    int result; /* 0, or -1 with the reason in `error` */
    struct conf_error error;
    struct ipc_setup setup;
};

bool reload_is_under_way(const struct parent *parent)
{
    return parent->reload.report != nullptr || parent->reload.offer != nullptr;
}

void reload_close(struct parent *parent)
{
    struct reload *reload = &parent->reload;

    sandbox_unmap_private(reload->report, sizeof(*reload->report));
    sandbox_unmap_private(reload->offer, sizeof(*reload->offer));
    reload->report = nullptr;
    reload->offer = nullptr;
    explicit_bzero(&parent->keys->next, sizeof(parent->keys->next));
}

static void finish(struct parent *parent)
{
    reload_close(parent);
    if (parent->reload.was_announced)
        notify_send("READY=1");
    parent->reload.was_announced = false;
}

/* Abandons the reload. The engine passes the reason on to `vipgossip reload`. */
static void fail(struct parent *parent, const char *text)
{
    struct ipc_failure failure = {.type = IPC_PARENT_FAILURE, .sequence = parent->reload.covers};

    log_error("reload: %s; keeping the running configuration", text);
    (void)snprintf(failure.text, sizeof(failure.text), "%s", text);
    (void)ipc_send(parent->children[CHILD_ENGINE].fd, &failure);
    finish(parent);
}

/* If nodes may join by discovery, a reload keeps all members, even those that the configuration no
 * longer lists. */
static void retain_members(const struct ipc_setup *running, struct conf *conf, unsigned self)
{
    struct conf_members members;

    conf_members_get(&running->conf, conf_nodes(&running->conf) & ~(UINT64_C(1) << running->self),
                     &members);
    conf_members_set(conf, self, &members);
}

/* Fills in this node's index and the VIPs' interfaces in `setup`, of which only `conf` is set.
 * Returns 0, or -1 with the reason in `error`. */
static int complete_setup(const struct parent *parent, struct ipc_setup *setup,
                          struct conf_error *error)
{
    struct vip_interfaces interfaces;

    if (identity_find(&setup->conf, &parent->setup->conf.nodes[parent->setup->self], error) < 0)
        return -1;
    log_capture_errors(error->text, sizeof(error->text));
    const int self = locate_self(&setup->conf);
    const int result = self < 0 ? -1 : locate_interfaces(&setup->conf, self, &interfaces);
    log_capture_errors(nullptr, 0);
    if (result < 0)
        return -1;
    setup->conf.identity = parent->setup->conf.identity;
    conf_set_self(&setup->conf, self);
    if (setup->conf.is_open)
        retain_members(parent->setup, &setup->conf, (unsigned)self);
    setup->type = IPC_PARENT_SETUP;
    setup->magic = IPC_SETUP_MAGIC;
    setup->build = ipc_build_id();
    setup->verbose = parent->setup->verbose;
    setup->deployment = parent->setup->deployment;
    setup->self = (uint8_t)self;
    memcpy(setup->interfaces, interfaces.names, sizeof(setup->interfaces));
    return 0;
}

/* Refuses a new check or pool whose socket is inaccessible, because it would fail and cost the node
 * its VIPs. A daemon that was not started as root can join the socket's group only by a restart.
 * Returns 0, or -1 with the reason in `error`. */
static int check_sockets(const struct parent *parent, const struct conf *conf,
                         struct conf_error *error)
{
    for (unsigned i = 0; !parent->user.change && i < conf_client_count(conf); i++) {
        const char *path = conf_client_socket(conf, i);
        char client[CONF_CLIENT_TEXT];

        if (path[0] == '\0' || children_use_socket(&parent->setup->conf, path) ||
            access(path, W_OK) == 0 || errno != EACCES)
            continue;
        return conf_error_set(
            error,
            "%s needs a restart: the running daemon has no access to %.120s; restart "
            "vipgossipd in the socket's group, which its systemd unit joins at each start",
            conf_client_text(conf, i, client), path);
    }
    return 0;
}

static void read_in_child(void *arg, void *ret)
{
    const struct parent *parent = arg;
    struct reload_report *report = ret;
    struct conf *conf = &report->setup.conf;

    report->result = -1;
    if (conf_read_file(parent->file, parent->setup->conf.self_name, conf, &report->error) == 0 &&
        complete_setup(parent, &report->setup, &report->error) == 0 &&
        check_sockets(parent, conf, &report->error) == 0)
        report->result = conf_keys_read(conf, &report->keys, &report->error);
}

static void start_reader(struct parent *parent)
{
    struct reload *reload = &parent->reload;
    struct reload_report *report = sandbox_map_private(sizeof(*report));
    const struct reader_job job = {.work = read_in_child,
                                   .arg = parent,
                                   .report = report,
                                   .size = sizeof(*report),
                                   .input_name = parent->file,
                                   .timeout_ms = READER_TIMEOUT_MS,
                                   .closes_others = true};
    struct conf_error error = {.text = "out of memory"};

    log_info("reloading the configuration");
    reload->report = report;
    if (report != nullptr)
        (void)sandbox_lock_secret(&report->keys, sizeof(report->keys));
    if (report == nullptr || reader_begin(&reload->reader, &job, &error) < 0)
        fail(parent, error.text);
}

void reload_begin(struct parent *parent)
{
    struct reload *reload = &parent->reload;
    char text[80];

    reload->is_wanted = reload_is_under_way(parent);
    if (reload->is_wanted)
        return;
    (void)snprintf(text, sizeof(text), "RELOADING=1\nMONOTONIC_USEC=%" PRIu64,
                   clock_read_ns(CLOCK_MONOTONIC) / NS_PER_US);
    notify_send(text);
    reload->was_announced = true;
    reload->covers = reload->requested;
    if (parent->file == nullptr)
        fail(parent, ENVIRONMENT_TEXT);
    else
        start_reader(parent);
}

/* Keeps the interface that the keeper chose for each VIP whose interface setting and first address
 * are unchanged. The new configuration may have been read while an interface or network was briefly
 * missing or had just appeared. */
static void retain_interfaces(const struct parent *parent, struct ipc_setup *setup)
{
    const struct conf *conf = &parent->setup->conf;

    for (unsigned vip = 0; vip < setup->conf.vip_count; vip++) {
        const struct conf_vip *after = &setup->conf.vips[vip];
        const int was = conf_vip_index(conf, after->name);

        if (was >= 0 && strcmp(conf->vips[was].interface, after->interface) == 0 &&
            conf_address_equal(conf_first_address(conf, (unsigned)was),
                               conf_first_address(&setup->conf, vip)))
            memcpy(setup->interfaces[vip], parent->keeper_state.interfaces[was],
                   sizeof(setup->interfaces[vip]));
    }
}

/* Describes how a reload changes the keys, or returns nullptr. */
static const char *key_change(const struct conf_keys *before, const struct conf_keys *after)
{
    const bool first_stays = memcmp(before->cluster[0], after->cluster[0], KEY_BYTES) == 0;

    if (!first_stays)
        return "cluster key changed";
    if (after->cluster_count != before->cluster_count)
        return after->cluster_count > before->cluster_count ? "second cluster key added"
                                                            : "second cluster key removed";
    if (after->cluster_count > 1 && memcmp(before->cluster[1], after->cluster[1], KEY_BYTES) != 0)
        return "second cluster key changed";
    if (before->has_node_key != after->has_node_key ||
        (after->has_node_key && memcmp(before->node_key, after->node_key, KEY_BYTES) != 0))
        return "node key changed";
    return nullptr;
}

static void describe_reload(const struct parent *parent, const struct conf_reload *change,
                            struct ipc_reload *offer)
{
    const char *keys = key_change(&parent->keys->current, &parent->keys->next);
    size_t used = 0;

    if (keys != nullptr)
        used = (size_t)snprintf(offer->text, sizeof(offer->text), "%s; ", keys);
    conf_change_text(change, &offer->change, offer->text + used, sizeof(offer->text) - used);
}

/* Sends the new configuration to the keeper first, so that the keeper has it when the engine asks
 * to switch. Neither process gets the arguments of checks and hooks. Returns 0, or -errno if the
 * keeper is unreachable. The engine must then keep running, so that no other node takes over before
 * the addresses expire. */
[[nodiscard]] static int send_offer(struct parent *parent, const struct conf_reload *change)
{
    struct child *keeper = &parent->children[CHILD_KEEPER];
    struct child *engine = &parent->children[CHILD_ENGINE];
    struct ipc_reload *offer = parent->reload.offer;
    char words[sizeof(offer->setup.conf.words)];

    offer->type = IPC_PARENT_RELOAD;
    offer->generation = offer->setup.generation = parent->setup->generation + 1;
    offer->sequence = parent->reload.covers;
    conf_change_find(change, &offer->change);
    describe_reload(parent, change, offer);
    memcpy(words, offer->setup.conf.words, sizeof(words));
    memset(offer->setup.conf.words, 0, sizeof(words));
    const int result = ipc_send(keeper->fd, offer);
    parent->reload.offered += result == 0 ? 1 : 0;
    if (result == 0 && ipc_send_with(engine->fd, offer, keys_attachment(parent->keys)) < 0) {
        log_error("cannot send the new configuration to the engine; killing it");
        child_kill(engine);
    }
    memcpy(offer->setup.conf.words, words, sizeof(words));
    keyring_wipe(&parent->keys->keyring);
    return result;
}

/* Sends `reload.offer` with a keyring derived from the new keys. On failure, returns -1 and sets
 * `error`. */
static int derive_and_send(struct parent *parent, const struct conf_reload *change,
                           struct conf_error *error)
{
    if (keys_derive(parent->keys, &parent->keys->next, change->after, parent->setup->self) < 0)
        return conf_error_set(error, KEYS_MISMATCH);
    const int result = send_offer(parent, change);
    if (result < 0)
        (void)conf_error_set(error, "cannot send the new configuration to the keeper: %s",
                             strerror(-result));
    return result < 0 ? -1 : 0;
}

/* Validates the setup in `reload.offer` and sends it. Returns 0, or -1 and sets `error`. */
static int make_offer(struct parent *parent, struct conf_error *error)
{
    struct ipc_reload *offer = parent->reload.offer;
    struct ipc_setup *setup = &offer->setup;
    const struct conf_reload change = {.before = &parent->setup->conf,
                                       .after = &setup->conf,
                                       .self = parent->setup->self,
                                       .interfaces_before =
                                           (const char (*)[16])parent->keeper_state.interfaces,
                                       .interfaces_after = (const char (*)[16])setup->interfaces};

    (void)conf_error_set(error, "internal error: the configuration is inconsistent");
    if (!ipc_setup_is_valid(setup))
        return -1;
    retain_interfaces(parent, setup);
    if (conf_change_is_allowed(&change, error) < 0)
        return -1;
    conf_slots_preserve(&change, &setup->conf, setup->interfaces);
    setup->self = parent->setup->self;
    return derive_and_send(parent, &change, error);
}

void reload_members(struct parent *parent, const struct conf *conf)
{
    struct ipc_reload *offer = sandbox_map_private(sizeof(*offer));
    const char (*const interfaces)[16] = (const char (*)[16])parent->keeper_state.interfaces;
    const struct conf_reload change = {&parent->setup->conf, conf, parent->setup->self, interfaces,
                                       interfaces};
    struct conf_error error = {.text = "out of memory"};

    parent->reload.offer = offer;
    if (offer != nullptr) {
        offer->is_automatic = 1;
        offer->setup = *parent->setup;
        offer->setup.conf = *conf;
        memcpy(offer->setup.interfaces, parent->keeper_state.interfaces,
               sizeof(offer->setup.interfaces));
        parent->keys->next = parent->keys->current;
        /* A derivation costs three elliptic-curve operations, so derive keys only for new
         * members. */
        conf_change_find(&change, &offer->change);
        parent->keys->inherits =
            conf_nodes(conf) & ~offer->change.nodes & ~(UINT64_C(1) << parent->setup->self);
    }
    if (offer == nullptr || derive_and_send(parent, &change, &error) < 0) {
        log_error("cannot update the list of nodes: %s", error.text);
        finish(parent);
    }
}

static void handle_report(struct parent *parent)
{
    struct reload *reload = &parent->reload;
    struct reload_report *report = reload->report;
    struct conf_error error = {.text = "out of memory"};

    if (report->result != 0) {
        fail(parent, report->error.text);
        return;
    }
    reload->offer = sandbox_map_private(sizeof(*reload->offer));
    if (reload->offer != nullptr) {
        reload->offer->setup = report->setup;
        parent->keys->next = report->keys;
    }
    sandbox_unmap_private(report, sizeof(*report));
    reload->report = nullptr;
    if (reload->offer == nullptr || make_offer(parent, &error) < 0)
        fail(parent, error.text);
}

void reload_log_note(void *, const char *text)
{
    log_warning("%s", text);
}

void reload_log_notes(const struct conf *conf)
{
    conf_pause_notes(conf, reload_log_note, nullptr);
    conf_notes_logged(conf, reload_log_note, nullptr);
}

/* Completes a reload after the keeper and the engine have switched. */
static void commit(struct parent *parent)
{
    const struct ipc_reload *offer = parent->reload.offer;
    const struct conf *conf = &offer->setup.conf;
    const bool checker_fits =
        children_checker_has_groups(&parent->user, &parent->setup->conf, conf);

    *parent->setup = offer->setup;
    parent->keys->current = parent->keys->next;
    children_reconfigure(parent, checker_fits);
    log_set_level(offer->setup.verbose ? LOG_LEVEL_DEBUG : conf->log_level);
    if (offer->is_automatic != 0)
        return; /* the engine has logged the membership changes */
    seeds_begin(parent);
    reload_log_notes(conf);
    log_notice("reload: applied: %s", offer->text);
}

void reload_step(struct parent *parent)
{
    struct reload *reload = &parent->reload;
    struct conf_error error;
    const enum reader_state state = reader_step(&reload->reader, &error);

    if (state == READER_FAILED)
        fail(parent, error.text);
    else if (state == READER_DONE)
        handle_report(parent);
    if (reload->offer != nullptr && parent->keeper_state.answered == reload->offered) {
        if (parent->keeper_state.generation == reload->offer->generation)
            commit(parent); /* otherwise the engine has logged why it refused */
        finish(parent);
    }
    if (reload->is_wanted)
        reload_begin(parent);
}
