// SPDX-License-Identifier: MIT
/* vipgossipd: reads the command line and the configuration, and runs the daemon. */
#include "groups.h"
#include "options.h"
#include "parent.h"
#include "permissions.h"

#include "conf/environment.h"
#include "conf/stay.h"
#include "conns/connections.h"
#include "host/locate.h"
#include "keeper/process.h"
#include "launch/reader.h"
#include "log/log.h"
#include "sandbox/sandbox.h"
#include "text/secret.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define DIRECTORY "/etc/vipgossip" /* has the key, even if variables are the configuration */

static void print_note(void *, const char *text)
{
    printf("note: %s\n", text);
}

/* Sets `ret` to the file to read, or to nullptr for the environment. Returns -1 if both are given.
 */
static int choose_source(const struct options *options, const char **ret)
{
    if (options->file != nullptr && conf_environment_is_used()) {
        (void)fprintf(stderr,
                      "vipgossipd: -c and %s cannot be used together: the configuration comes from "
                      "either a file or the environment\n",
                      conf_environment_selector());
        return -1;
    }
    *ret = options->file;
    if (*ret == nullptr && !conf_environment_is_source())
        *ret = CONF_FILE_DEFAULT;
    return 0;
}

static int test_configuration(const struct conf *conf, const char *file, bool verbose)
{
    conf_environment_notes(file, print_note, nullptr);
    conf_notes(conf, print_note, nullptr);
    if (verbose) {
        printf("Settings that must match on every node (hash %08x):\n", (unsigned)conf_hash(conf));
        conf_print_hashed(conf, stdout);
        printf("Failback on this node, which is no part of the hash:\n");
        conf_print_failback(conf, stdout);
    }
    printf("%s: the configuration is valid\n", file != nullptr ? file : "environment");
    return fflush(stdout) == 0 ? START_EXIT_OK : START_EXIT_FAILED;
}

static void report_error(const struct options *options, const char *text)
{
    if (options->action == OPTIONS_TEST)
        (void)fprintf(stderr, "%s\n", text);
    else
        log_error("%s", text);
}

/* Under another init system, root starts the daemon without the unit's --groups step. A file that
 * is mounted into a container belongs to the host, where the daemon's group means nothing. */
static bool needs_own_permissions(const struct options *options, const char *file)
{
    return options->action == OPTIONS_RUN && geteuid() == 0 && file != nullptr &&
           strcmp(file, CONF_FILE_DEFAULT) == 0 && !start_is_in_container(file);
}

static void set_permissions(const struct options *options, const char *file)
{
    if (options->action != OPTIONS_GROUPS && !needs_own_permissions(options, file))
        return;
    permissions_set_directory(DIRECTORY);
    if (file != nullptr)
        permissions_set_file(file);
}

[[nodiscard]] static int run(const struct options *options, struct ipc_setup *setup,
                             struct launch_title title)
{
    struct conf *conf = &setup->conf;
    const char *obstacle = launch_obstacle();
    struct conf_error error;
    const char *file;

    if (obstacle != nullptr) {
        report_error(options, obstacle);
        return START_EXIT_FAILED;
    }
    if (choose_source(options, &file) < 0)
        return START_EXIT_CONF;
    set_permissions(options, file);
    if (reader_read(file, options->node, conf, &error) < 0) {
        report_error(options, error.text);
        return START_EXIT_CONF;
    }
    if (options->action == OPTIONS_TEST)
        return test_configuration(conf, file, options->verbose);
    if (options->action == OPTIONS_GROUPS)
        return groups_join(conf) == 0 ? START_EXIT_OK : START_EXIT_FAILED;
    conf_environment_notes(file, reload_log_note, nullptr);
    if (file == nullptr)
        locate_adapt_conf(conf);
    log_set_level(options->verbose ? LOG_LEVEL_DEBUG : conf->log_level);
    setup->verbose = options->verbose;
    return start_daemon(setup, file, title);
}

static int clean_up(void)
{
    const int result = connections_clean_up();
    const int guards = keeper_remove_guards();

    if (result < 0)
        log_error("cannot remove the leftovers of kept connections and mapped ports: %s",
                  strerror(-result));
    if (guards < 0)
        log_error("cannot remove the nftables tables of virtual MAC addresses: %s",
                  strerror(-guards));
    if (geteuid() != 0)
        log_warning("only root can find and remove all leftovers; run this command with sudo");
    return result < 0 || guards < 0 ? START_EXIT_FAILED : START_EXIT_OK;
}

int main(int argc, char *argv[])
{
    const struct launch_title title = launch_find_title(argc, argv);
    struct options options;
    struct ipc_setup *setup;
    char error[256];

    if (options_parse(argc, argv, &options, error, sizeof(error)) < 0) {
        secret_hide(error);
        (void)fprintf(stderr, "vipgossipd: %s\n", error);
        return START_EXIT_CONF;
    }
    if (options.action == OPTIONS_HELP || options.action == OPTIONS_VERSION) {
        (void)printf("%s", options.action == OPTIONS_HELP ? options_help()
                                                          : "vipgossipd " VG_VERSION "\n");
        return START_EXIT_OK;
    }
    sandbox_forbid_dumps();
    log_open("vipgossipd", options.verbose ? LOG_LEVEL_DEBUG : LOG_LEVEL_INFO);
    if (options.action == OPTIONS_CLEANUP)
        return clean_up();
    setup = calloc(1, sizeof(*setup));
    if (setup == nullptr)
        return START_EXIT_FAILED;
    const int result = run(&options, setup, title);
    explicit_bzero(setup, sizeof(*setup));
    free(setup);
    return result;
}
