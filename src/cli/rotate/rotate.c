// SPDX-License-Identifier: MIT
/*
 * `vipgossip rotate`: runs one phase of a key rotation on this node [SPEC K5]. Each phase prepares
 * the new contents of the key file, checks that the peers are ready, replaces the file and reloads
 * the daemon.
 */
#include "shared/subcommands.h"

#include "keyfile.h"

#include "common/array.h"
#include "doctor/command.h"
#include "ipc/control.h"
#include "launch/reader.h"
#include "shared/invocation.h"
#include "shared/json_field.h"
#include "shared/query.h"
#include "status/peer.h"
#include "status/snapshot.h"
#include "wire/keyring.h"

#include <errno.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>

enum peers_need {
    PEERS_ACCEPT_SECOND, /* required before this node sends with the second key */
    PEERS_USE_FIRST,     /* required before this node removes the second key */
};

struct rotation {
    struct invocation invocation; /* a copy that uses the configured socket */
    struct conf conf;
    struct snapshot *facts;
    struct keyfile file;
    struct keytext input;
    struct keytext before;
    struct keytext after;
};

/* Probes are repeated with a doubling timeout, as packets may be lost and a path may be slow. */
#define FIRST_ROUND_MS 125
#define LAST_ROUND_MS  1000

/* Returns true if the daemon has loaded the file's keys. Otherwise its probes prove nothing. */
static bool has_same_keys(const struct keytext *keys, const json_t *answer)
{
    const json_t *ids = json_object_get(answer, "ids");

    return json_field_number(ids, CONTROL_KEY_FIRST) == keyring_key_id(keys->keys[0]) &&
           json_field_number(ids, CONTROL_KEY_SECOND) == keyring_key_id(keys->keys[1]);
}

static bool is_complete(const struct snapshot *facts, const json_t *replies)
{
    EACH_NODE (node, facts)
        if (!node->self && peer_is_live(node) && json_field_text(replies, node->name) == nullptr)
            return false;
    return true;
}

/* Sends a request, and adds the probe replies that the daemon has received so far. */
static int collect_replies(const struct rotation *self, const char *request, json_t *replies)
{
    json_t *answer = nullptr;
    int code = query_daemon(&self->invocation, request, &answer);

    if (code == CLI_DONE && !has_same_keys(&self->before, answer)) {
        cli_error(self->invocation.streams.err, "the daemon has not loaded the current key file\n"
                                                "  Fix: run 'vipgossip reload', then try again");
        code = CLI_REFUSED;
    }
    (void)json_object_update(replies, json_object_get(answer, "replies"));
    json_decref(answer);
    return code;
}

static int probe_peers(const struct rotation *self, enum peers_need need, json_t *replies)
{
    const char *request = need == PEERS_ACCEPT_SECOND ? CONTROL_KEYS " " CONTROL_KEY_SECOND
                                                      : CONTROL_KEYS " " CONTROL_KEY_FIRST;

    for (int64_t round_ms = FIRST_ROUND_MS; round_ms <= LAST_ROUND_MS; round_ms *= 2) {
        const int64_t end_ms = clock_now_ms() + round_ms;
        int code = collect_replies(self, request, replies);

        while (code == CLI_DONE && !is_complete(self->facts, replies) && clock_now_ms() < end_ms) {
            query_pause_ms(QUERY_POLL_MS);
            code = collect_replies(self, CONTROL_KEYS, replies);
        }
        if (code != CLI_DONE || is_complete(self->facts, replies))
            return code;
    }
    return CLI_DONE;
}

/* Returns true if the node is ready. Otherwise prints the reason and the remedy. */
static bool is_ready(const struct rotation *self, enum peers_need need,
                     const struct snapshot_node *node, const json_t *replies)
{
    FILE *err = self->invocation.streams.err;
    const char *name = node->name;
    const char *uses = json_field_text(replies, name);

    if (uses == nullptr && !peer_is_live(node))
        cli_error(err,
                  "%s is down or unreachable, and could not rejoin afterwards\n"
                  "  Fix: bring it back or remove it from the cluster; or use --force, and copy "
                  "the key file to it before it starts",
                  name);
    else if (uses == nullptr && peer_path(node) != PEER_PATH_BOTH)
        cli_error(err,
                  "cannot probe the key of %s without a direct path to it\n"
                  "  Fix: repair the path, or use --force if %s has completed the previous phase",
                  name, name);
    else if (uses == nullptr && need == PEERS_ACCEPT_SECOND)
        cli_error(err,
                  "%s did not reply to probes with the new key\n"
                  "  Fix: run 'vipgossip rotate add' on %s, with the same key as here",
                  name, name);
    else if (uses == nullptr)
        cli_error(err,
                  "%s did not reply to probes, so its key is unknown\n"
                  "  Fix: see 'vipgossip status', or use --force if it has switched",
                  name);
    else if (need == PEERS_USE_FIRST && json_field_is(replies, name, CONTROL_KEY_SECOND))
        cli_error(err,
                  "%s still uses the key that would be removed\n"
                  "  Fix: run 'vipgossip rotate switch' on every node first",
                  name);
    else
        return true;
    return false;
}

#define MANUAL_SECTION "'Rotate the key' in docs/OPERATIONS.md"

struct phase {
    const char *name;
    /* Fills `after`, which begins as a copy of `before`. Returns an exit code. */
    int (*plan)(struct rotation *self);
};

#define REFUSE(self, ...) CLI_FAIL(CLI_REFUSED, (self)->invocation.streams.err, __VA_ARGS__)

static int refuse_file(const struct rotation *self, int error)
{
    const char *path = self->conf.key_file;

    if (error == -EWOULDBLOCK)
        return REFUSE(self, "%s is locked: another 'vipgossip rotate' is running", path);
    if (error == -EROFS || error == -EBUSY)
        return REFUSE(self,
                      "cannot replace %s: it is %s\n"
                      "  Fix: mount its directory writable, or edit the file at its source and "
                      "reload; see " MANUAL_SECTION,
                      path, error == -EROFS ? "on a read-only file system" : "a bind mount");
    return REFUSE(self, "cannot replace %s: %s%s", path, strerror(-error),
                  geteuid() != 0 ? "\n  Fix: run this command as root" : "");
}

static int insert_key(struct rotation *self, const uint8_t *key, enum keytext_place where)
{
    if (keytext_insert(&self->before, key, where, &self->after))
        return CLI_DONE;
    return REFUSE(self, "%s is too long for another key\n  Fix: shorten its comments",
                  self->conf.key_file);
}

/* Refuses a file without KEYTEXT_MARK, such as one that was edited by hand or by Ansible. */
static int refuse_unmarked(const struct rotation *self)
{
    return REFUSE(self,
                  "%s has two keys, and neither is marked as the new one\n"
                  "  Fix: run 'vipgossip rotate add < FILE' with the new key",
                  self->conf.key_file);
}

static int plan_add(struct rotation *self)
{
    const struct keytext *before = &self->before;
    const uint8_t *key = self->input.keys[0];
    const int index = keytext_find(before, key);

    if (before->count == 1)
        return index == 0 ? CLI_DONE : insert_key(self, key, KEYTEXT_SECOND);
    if (before->marked == 0 && index != 0)
        return REFUSE(self, "the previous rotation is not finished on this node\n"
                            "  Fix: run 'vipgossip rotate remove' first");
    if (before->marked == 1 && index == 0)
        return REFUSE(self, "the key on standard input is the old key, not the new one");
    return insert_key(self, key, index == 0 ? KEYTEXT_FIRST : KEYTEXT_SECOND);
}

static int plan_switch(struct rotation *self)
{
    const struct keytext *before = &self->before;

    if (before->count == 1)
        return REFUSE(self,
                      "%s has only one key: no rotation is in progress on this node\n"
                      "  Fix: to start one, run 'vipgossip rotate add < FILE' on every node",
                      self->conf.key_file);
    if (before->marked == KEYTEXT_NONE)
        return refuse_unmarked(self);
    return insert_key(self, before->keys[before->marked], KEYTEXT_FIRST);
}

static int plan_remove(struct rotation *self)
{
    const struct keytext *before = &self->before;

    if (before->count == 1)
        return CLI_DONE;
    if (before->marked == KEYTEXT_NONE)
        return refuse_unmarked(self);
    if (before->marked == 1)
        return REFUSE(self, "this node still uses the old key\n"
                            "  Fix: run 'vipgossip rotate switch' on every node first");
    return insert_key(self, before->keys[0], KEYTEXT_ALONE);
}

static const struct phase *find_phase(const char *name)
{
    static const struct phase phases[] = {
        {"add", plan_add}, {"switch", plan_switch}, {"remove", plan_remove}};

    for (size_t i = 0; name != nullptr && i < ARRAY_SIZE(phases); i++)
        if (strcmp(phases[i].name, name) == 0)
            return &phases[i];
    return nullptr;
}

static int read_new_key(struct rotation *self)
{
    FILE *in = self->invocation.streams.in;
    char *text = self->input.text;
    const size_t length = isatty(fileno(in)) != 0 ? 0 : fread(text, 1, KEYTEXT_MAX - 1, in);

    if (strlen(text) == length && length < KEYTEXT_MAX - 1 && keytext_parse(&self->input) &&
        self->input.count == 1)
        return CLI_DONE;
    return REFUSE(self, "'rotate add' needs exactly one key on standard input\n"
                        "  Fix: run 'vipgossip keygen new.key' once, then 'vipgossip rotate add "
                        "< new.key' on every node");
}

/* Reads the configuration and the daemon's status. The key's path comes from the configuration,
 * never from the engine, which is not trusted with the key and must not choose where root writes
 * it. */
static int find_daemon(struct rotation *self)
{
    char path[DOCTOR_FILE_BYTES];
    struct conf_error error;
    const bool is_file = doctor_find_configuration(&self->invocation, path);
    const bool is_read = is_file && reader_read(path, nullptr, &self->conf, &error) == 0;

    if (is_read && !self->invocation.socket_is_given)
        self->invocation.socket = self->conf.control_socket;
    const int code = snapshot_query(&self->invocation, &self->facts);
    if (code != CLI_DONE)
        return code;
    if (!is_file || self->facts->environment)
        return REFUSE(self, "vipgossipd is configured by environment variables, and cannot reload "
                            "its key\n"
                            "  Fix: recreate the containers three times, one at a time, with the "
                            "keys OLD,NEW, then NEW,OLD, then NEW; see " MANUAL_SECTION);
    if (!is_read)
        return REFUSE(self, "%s", error.text);
    if (!snapshot_equals(self->facts->key_file, self->conf.key_file))
        return REFUSE(self,
                      "the daemon does not use %s, the key_file of %s\n"
                      "  Fix: run 'vipgossip reload', or pass its configuration with -c",
                      self->conf.key_file, path);
    if (conf_key_path_is_secret(self->conf.key_file) && access(self->conf.key_file, W_OK) < 0)
        return REFUSE(self,
                      "%s is a read-only secret\n"
                      "  Fix: replace the secret three times, with the keys OLD,NEW, then NEW,OLD, "
                      "then NEW; see " MANUAL_SECTION,
                      self->conf.key_file);
    return CLI_DONE;
}

static int read_keys(struct rotation *self)
{
    struct conf_keys keys;
    struct conf_error error;
    /* Read the keys as the daemon would, only to get the same error messages. */
    const int result = conf_keys_read(&self->conf, &keys, &error);

    sodium_memzero(&keys, sizeof(keys));
    if (result < 0)
        return REFUSE(self, "%s", error.text);
    if (keyfile_read(self->file.original, self->before.text, KEYTEXT_MAX) < 0 ||
        !keytext_parse(&self->before))
        return REFUSE(self, "%s changed while it was being read; try again", self->conf.key_file);
    self->after = self->before;
    return CLI_DONE;
}

/* Checks the peers before a key is switched or removed. Adding a key cannot cut a node off.
 * Returns CLI_DONE, or an exit code after naming each node that is not ready, and the remedy. */
static int check_peers(const struct rotation *self)
{
    const struct keytext *before = &self->before;
    const int second = before->count == 2 ? keytext_find(&self->after, before->keys[1]) : 1;
    const enum peers_need need = second == 0 ? PEERS_ACCEPT_SECOND : PEERS_USE_FIRST;

    if (second == 1 || (self->invocation.flags & FLAG_FORCE) != 0)
        return CLI_DONE;

    json_t *replies = json_object();
    int code = probe_peers(self, need, replies);
    const bool is_probed = code == CLI_DONE;

    EACH_NODE (node, self->facts)
        if (is_probed && !node->self && !is_ready(self, need, node, replies))
            code = CLI_REFUSED;
    json_decref(replies);
    return code;
}

/* Replaces the file and reloads. Reloads even if the file is unchanged, because an earlier run may
 * have been killed before its reload. */
static int replace_and_reload(const struct rotation *self)
{
    const bool changes = strcmp(self->before.text, self->after.text) != 0;
    int error = changes ? keyfile_replace(&self->file, self->after.text) : 0;

    if (error < 0)
        return refuse_file(self, error);
    const int code = reload_command(&self->invocation);
    if (code == CLI_DONE || !changes)
        return code;
    error = keyfile_replace(&self->file, self->before.text);
    if (error < 0)
        return REFUSE(self,
                      "the reload failed, and %s could not be restored: %s\n"
                      "  Fix: correct both errors, and repeat this phase",
                      self->conf.key_file, strerror(-error));
    return CLI_FAIL(code, self->invocation.streams.err, "the reload failed; %s was restored",
                    self->conf.key_file);
}

static void print_next(const struct rotation *self, const struct phase *phase)
{
    const char *text;

    if (self->after.count == 2 && self->after.marked == 1)
        text = "This node uses the old key and accepts the new one.\n"
               "Next: once 'add' has run on every node, run 'vipgossip rotate switch' on each.";
    else if (self->after.count == 2)
        text = "This node uses the new key and still accepts the old one.\n"
               "Next: once 'switch' has run on every node, run 'vipgossip rotate remove' on each.";
    else if (self->before.count == 2)
        text = "This node accepts only the new key.\n"
               "The rotation is complete once 'remove' has run on every node.";
    else if (phase->plan == plan_add)
        text = "This key is already the only key of this node: nothing to add.";
    else
        text = "This node has only one key: nothing to remove.";
    (void)fprintf(self->invocation.streams.out, "%s\n", text);
}

static int run_phase(struct rotation *self, const struct phase *phase)
{
    const int error = keyfile_open(self->conf.key_file, &self->file);

    if (error < 0)
        return refuse_file(self, error);
    int code = read_keys(self);
    if (code == CLI_DONE)
        code = phase->plan(self);
    if (code == CLI_DONE)
        code = check_peers(self);
    if (code == CLI_DONE)
        code = replace_and_reload(self);
    if (code == CLI_DONE)
        print_next(self, phase);
    keyfile_close(&self->file);
    return code;
}

int rotate_command(const struct invocation *invocation)
{
    const struct phase *phase = find_phase(invocation->operand);
    struct rotation self = {.invocation = *invocation};

    /* The message does not quote the operand, which could be a key. */
    if (phase == nullptr || invocation->operand_count > 1)
        return CLI_FAIL(CLI_USAGE, invocation->streams.err,
                        "rotate takes one argument: add, switch or remove; 'add' reads the new "
                        "key from standard input");
    int code = phase->plan == plan_add ? read_new_key(&self) : CLI_DONE;
    if (code == CLI_DONE)
        code = find_daemon(&self);
    if (code == CLI_DONE)
        code = run_phase(&self, phase);
    snapshot_free(self.facts);
    sodium_memzero(&self, sizeof(self));
    return code;
}
