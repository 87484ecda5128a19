// SPDX-License-Identifier: MIT
#include "keys.h"

#include "conf/environment.h"
#include "launch/reader.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <sodium.h>
#include <string.h>
#include <unistd.h>

/* More stack than a key derivation uses. */
#define STACK_BYTES 16384

struct report {
    struct conf_keys keys;
    int result;
    struct conf_error error;
};

/* A failure to lock the memory is not logged here, because the engine will fail too and log it. */
static void *map_locked(size_t size)
{
    void *bytes = sandbox_map_private(size);

    if (bytes != nullptr)
        (void)sandbox_lock_secret(bytes, size);
    return bytes;
}

struct keys *keys_new(void)
{
    return map_locked(sizeof(struct keys));
}

void keys_free(struct keys *keys)
{
    sandbox_unmap_private(keys, sizeof(*keys));
}

static void read_in_child(void *conf, void *ret)
{
    struct report *report = ret;

    report->result = conf_keys_read(conf, &report->keys, &report->error);
}

/* Overwrites each variable that contains the key, whatever its name, because a container's notify
 * scripts get the variables. An env file that Compose also uses for ${NAME} leaves such a copy. */
static void wipe_variables_with(const uint8_t key[static KEY_BYTES])
{
    char text[CONF_KEY_TEXT];

    conf_key_text(key, text);
    for (char *const *entry = environ; *entry != nullptr; entry++)
        if (strstr(*entry, text) != nullptr)
            explicit_bzero(*entry, strlen(*entry));
    sodium_memzero(text, sizeof(text));
}

static void wipe_copies(const struct conf_keys *keys)
{
    for (unsigned i = 0; i < keys->cluster_count; i++)
        wipe_variables_with(keys->cluster[i]);
    if (keys->has_node_key)
        wipe_variables_with(keys->node_key);
}

int keys_read(struct keys *keys, struct conf *conf)
{
    struct report *report = map_locked(sizeof(*report));
    const struct reader_job job = {.work = read_in_child,
                                   .arg = conf,
                                   .report = report,
                                   .size = sizeof(*report),
                                   .input_name = conf->key_file,
                                   .timeout_ms = READER_TIMEOUT_MS};
    struct conf_error error = {.text = "out of memory"};
    int result = report == nullptr ? -1 : reader_run(&job, &error);

    if (result == 0) {
        result = report->result;
        error = report->error;
        keys->current = report->keys;
    }
    sandbox_unmap_private(report, sizeof(*report));
    explicit_bzero(conf->key_text, sizeof(conf->key_text));
    conf_environment_wipe_key();
    wipe_copies(&keys->current);
    if (result < 0)
        log_error("%s", error.text);
    return result;
}

void keys_describe(const struct conf *conf, const struct conf_keys *source, uint8_t self,
                   struct keyring_config *ret)
{
    memset(ret, 0, sizeof(*ret));
    ret->cluster = conf->cluster;
    ret->self = self;
    ret->node_count = conf->node_count;
    ret->key_count = source->cluster_count;
    ret->keys = source->cluster;
    ret->has_node_key = source->has_node_key;
    memcpy(ret->node_key, source->node_key, sizeof(ret->node_key));
    for (uint8_t n = 0; n < conf->node_count; n++) {
        ret->nodes[n].name = conf->nodes[n].name;
        ret->nodes[n].has_public_key = conf->nodes[n].has_public_key;
        memcpy(ret->nodes[n].public_key, conf->nodes[n].public_key, KEY_BYTES);
    }
}

int keys_derive(struct keys *keys, const struct conf_keys *source, const struct conf *conf,
                uint8_t self)
{
    keys_describe(conf, source, self, &keys->config);
    keys->config.inherits = keys->inherits;
    keys->inherits = 0;
    const int result = keyring_init(&keys->keyring, &keys->config);
    sodium_memzero(&keys->config, sizeof(keys->config));
    sodium_stackzero(STACK_BYTES); /* later forks inherit the stack */
    return result;
}

struct ipc_attachment keys_attachment(struct keys *keys)
{
    return (struct ipc_attachment){.keys = {&keys->keyring, sizeof(keys->keyring)}};
}
