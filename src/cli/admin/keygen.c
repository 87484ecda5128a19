// SPDX-License-Identifier: MIT
/*
 * `vipgossip keygen` and `vipgossip pubkey`, modelled on `wg genkey` and `wg pubkey`. A key is 32
 * random bytes in base64, and serves as a cluster key or as the Ed25519 seed of a node's own key
 * [RFC 8032 5.1.5].
 */
#include "conf/key.h"
#include "shared/file_mode.h"
#include "shared/subcommands.h"
#include "text/buffer.h"
#include "wire/keyring.h"

#include <errno.h>
#include <sodium.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define KEY_INPUT_MAX 4096 /* the same limit as for a key file */

static_assert(crypto_sign_SEEDBYTES == KEY_BYTES, "a key is a seed");
static_assert(crypto_sign_PUBLICKEYBYTES == KEY_BYTES, "a public key is as long as a key");

static int refuse_file(const char *path, int reason, FILE *err)
{
    struct stat status;
    const bool is_there = lstat(path, &status) == 0;

    if (path[0] == '\0')
        cli_error(err, "the file name is empty; is a shell variable unset?");
    else if (is_there && S_ISDIR(status.st_mode))
        cli_error(err, "%s is a directory; give a file name, such as %s/cluster.key", path, path);
    else if (is_there && !S_ISREG(status.st_mode))
        cli_error(
            err,
            "%s exists and is not a regular file; give a new file name, or none to print the key",
            path);
    else if (reason == EEXIST)
        cli_error(err,
                  "%s already exists; give a new file name, or use 'vipgossip rotate' to replace "
                  "the key of a running cluster",
                  path);
    else if (reason == ENOENT || reason == ENOTDIR)
        cli_error(err, "cannot create %s: the directory does not exist", path);
    else if (reason == EACCES && geteuid() != 0)
        cli_error(err, "cannot write %s: %s; run this command with sudo", path, strerror(reason));
    else
        cli_error(err, "cannot write %s: %s", path, strerror(reason));
    return CLI_REFUSED;
}

/* Warns early about a world-readable output file, which the daemon would refuse. */
static void warn_if_readable(FILE *out, FILE *err)
{
    struct stat status;

    if (fileno(out) < 0 || fstat(fileno(out), &status) != 0)
        return;
    if (S_ISREG(status.st_mode) && (status.st_mode & S_IROTH) != 0)
        cli_error(err, "warning: the output file is world-readable, and vipgossipd will refuse it; "
                       "run 'chmod 600' on it, or use 'vipgossip keygen FILE'");
}

int keygen_command(const struct invocation *invocation)
{
    const struct cli_streams *streams = &invocation->streams;
    uint8_t key[KEY_BYTES];
    char line[CONF_KEY_TEXT + 1];
    int error = 0;

    if (sodium_init() < 0)
        return CLI_FAIL(CLI_REFUSED, streams->err, "cannot get random numbers from the kernel");
    randombytes_buf(key, sizeof(key));
    conf_key_text(key, line);
    (void)buffer_append(line, sizeof(line), "\n");
    if (invocation->operand != nullptr) {
        error = file_mode_write_private(invocation->operand, line);
    } else {
        warn_if_readable(streams->out, streams->err);
        (void)fputs(line, streams->out);
    }
    sodium_memzero(key, sizeof(key));
    sodium_memzero(line, sizeof(line));
    return error == 0 ? CLI_DONE : refuse_file(invocation->operand, -error, streams->err);
}

/* Parses exactly one key: with two it would be unclear which public key is wanted. */
static int parse_only_key(const char *text, uint8_t ret[static KEY_BYTES])
{
    size_t length;
    size_t rest;
    int line = 1;

    text = conf_key_next(text, &length, &line);
    (void)conf_key_next(text + length, &rest, &line);
    return rest == 0 ? conf_key_parse(text, length, ret) : -1;
}

int pubkey_command(const struct invocation *invocation)
{
    const struct cli_streams *streams = &invocation->streams;
    char input[KEY_INPUT_MAX];
    uint8_t seed[KEY_BYTES];
    uint8_t public_key[KEY_BYTES];
    char line[CONF_KEY_TEXT];
    int result = -1;

    const size_t length = fread(input, 1, sizeof(input) - 1, streams->in);
    input[length] = '\0';
    if (sodium_init() >= 0 && length < sizeof(input) - 1 && strlen(input) == length)
        result = parse_only_key(input, seed);
    const bool is_utf16 = conf_is_utf16(input, length);
    sodium_memzero(input, sizeof(input));
    if (is_utf16)
        return CLI_FAIL(CLI_REFUSED, streams->err,
                        "standard input is UTF-16 text; convert it to UTF-8");
    if (result != 0)
        return CLI_FAIL(CLI_REFUSED, streams->err,
                        "standard input is not a key: expected one line of 44 base64 characters, "
                        "as printed by 'vipgossip keygen'");
    keyring_public_of_seed(seed, public_key);
    sodium_memzero(seed, sizeof(seed));
    conf_key_text(public_key, line);
    (void)fprintf(streams->out, "%s\n", line);
    return CLI_DONE;
}
