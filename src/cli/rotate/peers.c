// SPDX-License-Identifier: MIT
#include "peers.h"

#include "ipc/control.h"
#include "shared/facts.h"
#include "shared/query.h"
#include "status/peer.h"
#include "wire/keyring.h"

/* A probe or its reply may be lost, and a path may be slow: each round waits twice as long. */
#define FIRST_ROUND_MS 125
#define LAST_ROUND_MS  1000

/* Does the daemon run with the keys of the file? Otherwise its probes prove nothing. */
static bool has_same_keys(const struct keytext *keys, const json_t *answer)
{
    const json_t *ids = json_object_get(answer, "ids");

    return facts_number(ids, CONTROL_KEY_FIRST) == keyring_key_id(keys->keys[0]) &&
           facts_number(ids, CONTROL_KEY_SECOND) == keyring_key_id(keys->keys[1]);
}

static bool is_complete(const struct snapshot *facts, const json_t *replies)
{
    EACH_NODE (node, facts) {
        if (!node->self && peer_is_live(node) && facts_text(replies, node->name) == NULL)
            return false;
    }
    return true;
}

/* Sends a request, and adds the replies that the daemon has had so far. */
static int collect(const struct peers_check *check, const char *request, json_t *replies)
{
    json_t *answer = NULL;
    int code = query_daemon(check->invocation, request, &answer);

    if (code == CLI_DONE && !has_same_keys(check->keys, answer)) {
        (void)fprintf(check->invocation->streams.err,
                      "vipgossip: the daemon has not loaded the current key file\n"
                      "  Fix: run 'vipgossip reload', then try again\n");
        code = CLI_REFUSED;
    }
    (void)json_object_update(replies, json_object_get(answer, "replies"));
    json_decref(answer);
    return code;
}

static int probe(const struct peers_check *check, json_t *replies)
{
    const char *request = check->need == PEERS_ACCEPT_SECOND ? CONTROL_KEYS " " CONTROL_KEY_SECOND
                                                             : CONTROL_KEYS " " CONTROL_KEY_FIRST;

    for (int64_t round_ms = FIRST_ROUND_MS; round_ms <= LAST_ROUND_MS; round_ms *= 2) {
        const int64_t end_ms = query_now_ms() + round_ms;
        int code = collect(check, request, replies);

        while (code == CLI_DONE && !is_complete(check->facts, replies) && query_now_ms() < end_ms) {
            query_pause_ms(QUERY_POLL_MS);
            code = collect(check, CONTROL_KEYS, replies);
        }
        if (code != CLI_DONE || is_complete(check->facts, replies))
            return code;
    }
    return CLI_DONE;
}

/* Says what is wrong with the node, if anything. */
static bool is_ready(const struct peers_check *check, const struct snapshot_node *node,
                     const json_t *replies)
{
    FILE *err = check->invocation->streams.err;
    const char *name = node->name;
    const char *uses = facts_text(replies, name);

    if (uses == NULL && !peer_is_live(node))
        (void)fprintf(err,
                      "vipgossip: %s is down or unreachable, and could not rejoin afterwards\n"
                      "  Fix: bring it back or remove it from the cluster; or use --force, and "
                      "copy the key file to it before it starts\n",
                      name);
    else if (uses == NULL && peer_path(node) != PEER_PATH_BOTH)
        (void)fprintf(err,
                      "vipgossip: cannot probe the key of %s without a direct path to it\n"
                      "  Fix: repair the path, or use --force if %s has completed the previous "
                      "phase\n",
                      name, name);
    else if (uses == NULL && check->need == PEERS_ACCEPT_SECOND)
        (void)fprintf(err,
                      "vipgossip: %s did not reply to probes with the new key\n"
                      "  Fix: run 'vipgossip rotate add' on %s, with the same key as here\n",
                      name, name);
    else if (uses == NULL)
        (void)fprintf(err,
                      "vipgossip: %s did not reply to probes, so its key is unknown\n"
                      "  Fix: see 'vipgossip status', or use --force if it has switched\n",
                      name);
    else if (check->need == PEERS_USE_FIRST && facts_is(replies, name, CONTROL_KEY_SECOND))
        (void)fprintf(err,
                      "vipgossip: %s still uses the key that would be removed\n"
                      "  Fix: run 'vipgossip rotate switch' on every node first\n",
                      name);
    else
        return true;
    return false;
}

int peers_check(const struct peers_check *check)
{
    json_t *replies;
    int code;

    if (snapshot_is(check->facts->version, "0.1.0")) {
        (void)fprintf(check->invocation->streams.err,
                      "vipgossip: the running vipgossipd 0.1.0 cannot probe the keys of the other "
                      "nodes\n  Fix: restart vipgossipd to finish its upgrade, or use --force\n");
        return CLI_REFUSED;
    }
    replies = json_object();
    code = probe(check, replies);
    const bool is_probed = code == CLI_DONE;

    EACH_NODE (node, check->facts) {
        if (is_probed && !node->self && !is_ready(check, node, replies))
            code = CLI_REFUSED;
    }
    json_decref(replies);
    return code;
}
