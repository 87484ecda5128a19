// SPDX-License-Identifier: MIT
/*
 * `vipgossip decode`: prints captured datagrams. If the MAC cannot be verified, it prints only the
 * header and the reason.
 */
#include "common/name.h"

#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/array.h"
#include "conf/conf.h"
#include "conf/environment.h"
#include "conf/key.h"
#include "conf/members.h"
#include "decode_text.h"
#include "shared/output.h"
#include "shared/subcommands.h"
#include "wire/beacon.h"

static void show_contact(const struct decode_text *text, const char *label, struct conf *conf,
                         const struct contact *contact)
{
    struct conf_node node = {.priority = contact->priority, .joined = true};
    char addresses[CONTACT_ADDRESSES_MAX * (INET6_ADDRSTRLEN + 1)] = "";

    for (unsigned i = 0; i < contact->address_count; i++) {
        const struct ip_address *address = &contact->addresses[i];
        char *end = addresses + strlen(addresses);

        *end = ' ';
        (void)inet_ntop(address->length == 4 ? AF_INET : AF_INET6, address->bytes, end + 1,
                        INET6_ADDRSTRLEN);
    }
    decode_text_line(text, label, "%s, priority %u, at%s", contact->name, contact->priority,
                     addresses);
    memcpy(node.name, contact->name, sizeof(node.name));
    if (conf->is_open && decode_text_node(conf, contact->id) < 0)
        (void)conf_members_add(conf, &node);
}

static enum drop open_beacon(const struct conf *conf, const struct conf_keys *keys,
                             struct keyring_span datagram, struct beacon *ret)
{
    /* The discovery key does not depend on the node name. */
    const struct keyring_config config = {.cluster = conf->cluster,
                                          .node_count = 1,
                                          .key_count = keys->cluster_count,
                                          .keys = keys->cluster,
                                          .nodes = {{.name = "decode"}}};
    struct keyring keyring;
    const enum drop drop =
        keyring_init(&keyring, &config) == 0 ? wire_open_beacon(&keyring, datagram, ret) : DROP_MAC;

    keyring_wipe(&keyring);
    return drop;
}

/*
 * Verifies a beacon (discovery packet) with `keys`, which may be nullptr, and prints it. In an open
 * cluster, adds the nodes that the beacon lists to `conf`, so that their datagrams can be verified.
 * Returns false if the beacon is invalid.
 */
static bool decode_beacon(const struct decode_text *text, struct conf *conf,
                          const struct conf_keys *keys, struct keyring_span datagram)
{
    struct beacon beacon;

    if (keys == nullptr) {
        decode_text_line(text, "beacon", "cannot verify the sender without the key");
        return true;
    }
    const enum drop drop = open_beacon(conf, keys, datagram, &beacon);
    if (drop != DROP_NONE) {
        decode_text_line(text, "beacon", "a node of this cluster drops it: %s", drop_name(drop));
        return drop == DROP_CLUSTER;
    }
    decode_text_line(text, "beacon",
                     "%s%s, incarnation %016" PRIx64 ", counter %" PRIu64 ", digest %08" PRIx32,
                     beacon.reply_nonce != 0 ? "reply" : "call",
                     (beacon.flags & BEACON_WANTS_REPLY) != 0 ? " (reply requested)" : "",
                     beacon.incarnation, beacon.counter, beacon.digest);
    decode_text_line(text, "MAC", "good");
    show_contact(text, "from", conf, &beacon.sender);
    if (beacon.refusal != REFUSAL_NONE)
        decode_text_line(text, "refuses", "%s", refusal_name(beacon.refusal));
    for (unsigned i = 0; i < beacon.contact_count; i++)
        show_contact(text, "alive", conf, &beacon.contacts[i]);
    for (unsigned i = 0; i < beacon.tombstone_count; i++)
        decode_text_line(text, "forgotten", "node %08" PRIx32 ", %" PRIu32 " s ago",
                         beacon.tombstones[i].id, beacon.tombstones[i].age_s);
    return true;
}

#define PORT_DEFAULT 7112
#define NO_SELF      (-1)

struct decoder {
    const struct cli_streams *streams;
    struct decode_text text;
    struct conf conf;
    struct conf_keys keys;
    bool has_keys;
    char without_keys[640]; /* why there are no keys */
    int self;               /* the node that `keyring` is for, or NO_SELF */
    struct keyring keyring;
    struct capture capture;
    struct inspect_items items;
    uint64_t count; /* datagrams so far */
    bool any_bad;   /* a datagram was found that its receiver would drop */
};

/* Reads the configuration and keys. Returns false only if a file named with --config is unusable,
 * because headers can be decoded without a configuration. */
static bool read_configuration(struct decoder *decoder, const char *path)
{
    struct conf_error error;
    int result;

    if (path == nullptr && conf_environment_is_source()) {
        result = conf_read_environment(nullptr, &decoder->conf, &error);
    } else {
        if (path == nullptr && access(CONF_FILE_DEFAULT, F_OK) != 0 && errno == ENOENT) {
            (void)strcpy(decoder->without_keys,
                         CONF_FILE_DEFAULT " does not exist; use --config FILE");
            return true;
        }
        result = conf_read_file(path != nullptr ? path : CONF_FILE_DEFAULT, nullptr, &decoder->conf,
                                &error);
    }
    if (result == 0) {
        decoder->text.conf = &decoder->conf;
        decoder->has_keys = conf_keys_read(&decoder->conf, &decoder->keys, &error) == 0;
    } else if (path != nullptr) {
        return CLI_FAIL(false, decoder->streams->err, "%s", error.text);
    }
    if (!decoder->has_keys)
        (void)strcpy(decoder->without_keys, error.text);
    return true;
}

static void print_fault(struct decoder *decoder, const char *label, const char *what)
{
    decoder->any_bad = true;
    decode_text_line(&decoder->text, label, "%s", what);
}

static const char *drop_text(enum drop drop)
{
    if (drop == DROP_TOO_SHORT)
        return "too short for a header (48 bytes, SPEC D1; 56 in a parcel, C1)";
    if (drop == DROP_TOO_LONG)
        return "longer than the maximum datagram size (1400 bytes)";
    if (drop == DROP_VERSION)
        return "unsupported protocol version";
    return "not a vipgossip datagram: it does not begin with 76 67, 76 63 or 76 64";
}

static bool show_header(struct decoder *decoder, const struct captured *captured,
                        struct header *ret)
{
    const enum drop drop = inspect_header(captured->bytes, captured->length, ret);

    if (drop == DROP_NONE) {
        decode_text_header(&decoder->text, ret);
        if (!captured->is_truncated)
            return true;
        decode_text_line(&decoder->text, "undecoded",
                         "the packet was truncated by the capture; use tcpdump -s 0");
        return false;
    }
    print_fault(decoder, "dropped", drop_text(drop));
    return false;
}

/* Returns the sender or receiver whose secret key is available here, derived from the cluster key
 * or read from node_key_file. Returns NO_SELF if there is none. */
static int choose_self(const struct decoder *decoder, int sender, int receiver)
{
    const int pair[] = {receiver, sender};
    uint8_t public_key[KEY_BYTES];

    for (size_t i = 0; i < ARRAY_SIZE(pair); i++)
        if (!decoder->conf.nodes[pair[i]].has_public_key)
            return pair[i];
    if (!decoder->keys.has_node_key)
        return NO_SELF;
    keyring_public_of_seed(decoder->keys.node_key, public_key);
    for (size_t i = 0; i < ARRAY_SIZE(pair); i++)
        if (memcmp(decoder->conf.nodes[pair[i]].public_key, public_key, sizeof(public_key)) == 0)
            return pair[i];
    return NO_SELF;
}

static bool make_keyring(struct decoder *decoder, int self)
{
    const struct conf *conf = &decoder->conf;
    struct keyring_config config = {
        .cluster = conf->cluster,
        .self = (uint8_t)self,
        .node_count = conf->node_count,
        .key_count = decoder->keys.cluster_count,
        .keys = (const uint8_t (*)[KEY_BYTES])decoder->keys.cluster,
        .has_node_key = conf->nodes[self].has_public_key,
    };

    if (decoder->self == self)
        return true;
    decoder->self = NO_SELF;
    if (config.has_node_key)
        memcpy(config.node_key, decoder->keys.node_key, sizeof(config.node_key));
    for (int n = 0; n < conf->node_count; n++) {
        config.nodes[n].name = conf->nodes[n].name;
        config.nodes[n].has_public_key = conf->nodes[n].has_public_key;
        memcpy(config.nodes[n].public_key, conf->nodes[n].public_key, KEY_BYTES);
    }
    if (keyring_init(&decoder->keyring, &config) == 0)
        decoder->self = self;
    sodium_memzero(&config, sizeof(config));
    return decoder->self == self;
}

/* Verifies the MAC. Prints the reason if it is wrong or cannot be checked. */
static bool verify_mac(struct decoder *decoder, const struct captured *captured,
                       const struct header *header)
{
    const struct decode_text *text = &decoder->text;
    const struct conf *conf = &decoder->conf;

    if (!decoder->has_keys) {
        decode_text_line(text, "undecoded", "cannot verify the sender without the key: %s",
                         decoder->without_keys);
        return false;
    }
    const int sender = decode_text_node(conf, header->sender);
    const int receiver = decode_text_node(conf, header->receiver);
    if (header->cluster != name_id(conf->cluster) || sender < 0 || receiver < 0 ||
        sender == receiver) {
        decode_text_line(text, "undecoded", "not between two nodes of cluster %s%s", conf->cluster,
                         conf->is_open ? " that are known from earlier beacons" : "");
        return false;
    }
    const int self = choose_self(decoder, sender, receiver);
    if (self == NO_SELF || !make_keyring(decoder, self)) {
        decode_text_line(
            text, "undecoded",
            "both nodes have their own keys; decoding needs the node_key_file of %s or %s",
            conf->nodes[sender].name, conf->nodes[receiver].name);
        return false;
    }
    const uint8_t peer = (uint8_t)(self == sender ? receiver : sender);
    if (inspect_mac_is_good(&decoder->keyring, peer, captured->bytes, captured->length))
        return true;
    print_fault(decoder, "MAC WRONG", "sent with a different key, or modified in transit");
    return false;
}

/* Returns true if a receiver would accept the datagram's contents [SPEC D4, D7]. */
static bool is_well_formed(struct decoder *decoder, const struct captured *captured,
                           const struct header *header)
{
    const struct message_in *message = &decoder->items.message;

    if (header->incarnation == 0 ||
        !inspect_items(captured->bytes, captured->length, &decoder->items))
        return false;
    for (unsigned i = 0; i < message->record_count; i++) {
        const struct record *record = &message->records[i].record;
        if (record->node == header->sender && record->incarnation != header->incarnation)
            return false;
    }
    return true;
}

static void decode_one(struct decoder *decoder, const struct captured *captured)
{
    struct header header;

    if (wire_is_beacon(captured->bytes, captured->length) && !captured->is_truncated) {
        decoder->any_bad |= !decode_beacon(
            &decoder->text, &decoder->conf, decoder->has_keys ? &decoder->keys : nullptr,
            (struct keyring_span){captured->bytes, captured->length});
        decoder->self = NO_SELF; /* rebuild the keyring: the beacon may have added nodes */
        return;
    }
    if (!show_header(decoder, captured, &header) || !verify_mac(decoder, captured, &header))
        return;
    decode_text_line(&decoder->text, "MAC", "good");
    if (header.is_parcel) {
        const struct inspect_parcel parcel = inspect_parcel(captured->bytes, captured->length);
        decode_text_parcel(&decoder->text, &parcel);
        return;
    }
    if (!is_well_formed(decoder, captured, &header)) {
        print_fault(decoder, "malformed", "a receiver drops the whole datagram (SPEC D7)");
        return;
    }
    decode_text_items(&decoder->text, header.sender, &decoder->items, &decoder->keyring);
}

/* Returns 0 at the end of the capture, or -1. */
static int decode_each(struct decoder *decoder)
{
    struct captured captured;
    int result;

    while ((result = decoder->capture.next(&decoder->capture, &captured)) == 1) {
        if (decoder->count > 0)
            (void)fputc('\n', decoder->text.out);
        decode_text_captured(&decoder->text, ++decoder->count, &captured);
        decode_one(decoder, &captured);
    }
    if (decoder->count > 0 && decoder->capture.skipped > 0)
        (void)fprintf(decoder->text.out, "\n%" PRIu64 " other packets\n", decoder->capture.skipped);
    return result;
}

/* Decompresses the file if possible; otherwise the error message gives the command to run. */
static int decode_file(struct decoder *decoder, FILE *file, uint16_t port)
{
    struct capture *capture = &decoder->capture;
    struct output unpacked = {};
    int result = capture_open(capture, file, port);

    if (capture->decompressor != nullptr && lseek(fileno(file), 0, SEEK_SET) == 0)
        unpacked =
            output_filter((const char *[]){capture->decompressor, nullptr}, fileno(file), -1);
    if (unpacked.stream != nullptr)
        result = capture_open(capture, unpacked.stream, port);
    if (result == 0)
        result = decode_each(decoder);
    (void)output_close(unpacked); /* ends a decompressor that is still writing */
    return result;
}

static int decode_all(struct decoder *decoder, const char *path)
{
    FILE *file =
        path == nullptr || strcmp(path, "-") == 0 ? decoder->streams->in : fopen(path, "re");
    const char *name = file == decoder->streams->in ? "standard input" : path;

    if (file == nullptr)
        return CLI_FAIL(CLI_REFUSED, decoder->streams->err, "%s: %s", path, strerror(errno));
    const uint16_t port = decoder->text.conf != nullptr ? decoder->conf.port : PORT_DEFAULT;
    const int result = decode_file(decoder, file, port);
    if (file != decoder->streams->in)
        (void)fclose(file);
    if (result < 0)
        return CLI_FAIL(CLI_REFUSED, decoder->streams->err, "%s: %s", name, decoder->capture.error);
    if (decoder->count == 0)
        return CLI_FAIL(CLI_REFUSED, decoder->streams->err,
                        "%s: no datagram from or to port %u; pass a capture (tcpdump -w FILE udp "
                        "port %u) or hex digits",
                        name, (unsigned)port, (unsigned)port);
    return decoder->any_bad ? CLI_REFUSED : CLI_DONE;
}

int decode_command(const struct invocation *invocation)
{
    struct decoder *decoder = calloc(1, sizeof(*decoder));
    int code = CLI_REFUSED;

    if (decoder == nullptr || sodium_init() < 0) {
        cli_error(invocation->streams.err, "out of memory");
        free(decoder);
        return CLI_REFUSED;
    }
    decoder->streams = &invocation->streams;
    decoder->text.out = invocation->streams.out;
    decoder->self = NO_SELF;
    if (read_configuration(decoder, invocation->config))
        code = decode_all(decoder, invocation->operand);
    sodium_memzero(decoder, sizeof(*decoder));
    free(decoder);
    return code;
}
