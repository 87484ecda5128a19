// SPDX-License-Identifier: MIT
#include "options.h"

#include "conf/conf.h"

#include <getopt.h>
#include <stdio.h>
#include <string.h>

#define SHORT_OPTIONS "c:n:tgCvVh"

static const struct option long_options[] = {
    {"config", required_argument, nullptr, 'c'},
    {"test", no_argument, nullptr, 't'},
    {"groups", no_argument, nullptr, 'g'},
    {"node", required_argument, nullptr, 'n'},
    {"verbose", no_argument, nullptr, 'v'},
    {"version", no_argument, nullptr, 'V'},
    {"help", no_argument, nullptr, 'h'},
    {"cleanup", no_argument, nullptr, 'C'},
    {nullptr, 0, nullptr, 0},
};

/* optopt is the option's letter, whether known or not, or 0 for an unknown long option. */
static int refuse(int option, char *argv[], char *error, size_t size)
{
    if (option == ':')
        (void)snprintf(error, size, "-%c needs a value; see vipgossipd --help", optopt);
    else if (optopt == 0)
        (void)snprintf(error, size, "unknown option %s; see vipgossipd --help", argv[optind - 1]);
    else if (strchr(SHORT_OPTIONS, optopt) != nullptr)
        (void)snprintf(error, size, "-%c takes no value; see vipgossipd --help", optopt);
    else
        (void)snprintf(error, size, "unknown option -%c; see vipgossipd --help", optopt);
    return -1;
}

int options_parse(int argc, char *argv[], struct options *ret, char *error, size_t error_size)
{
    struct options options = {.action = OPTIONS_RUN};
    int option;

    optind = 0; /* resets getopt's state from any earlier call */
    opterr = 0;
    while ((option = getopt_long(argc, argv, "+:" SHORT_OPTIONS, long_options, nullptr)) != -1) {
        if (option == '?' || option == ':')
            return refuse(option, argv, error, error_size);
        if (option == 'c')
            options.file = optarg;
        else if (option == 'n')
            options.node = optarg;
        else if (option == 'v')
            options.verbose = true;
        else
            options.action = (enum options_action)option;
    }
    if (optind < argc) {
        (void)snprintf(error, error_size, "unexpected argument %s; see vipgossipd --help",
                       argv[optind]);
        return -1;
    }
    if ((options.file != nullptr && options.file[0] == '\0') ||
        (options.node != nullptr && options.node[0] == '\0')) {
        (void)snprintf(error, error_size,
                       "-c and -n need a non-empty value; see vipgossipd --help");
        return -1;
    }
    *ret = options;
    return 0;
}

const char *options_help(void)
{
    return "usage: vipgossipd [-c FILE] [-n NODE] [-v]\n"
           "       vipgossipd -t [-c FILE] [-n NODE] [-v]\n"
           "       vipgossipd -g [-c FILE]\n"
           "       vipgossipd -C\n"
           "\n"
           "Keeps virtual IP addresses on the best live node of a cluster.\n"
           "Runs in the foreground and logs to standard error.\n"
           "\n"
           "  -c, --config FILE  read FILE instead of " CONF_FILE_DEFAULT ";\n"
           "                     without -c, VIPGOSSIP_* variables can replace the file\n"
           "  -t, --test         check the configuration and exit: 0 if valid, 2 if not\n"
           "  -g, --groups       add user vipgossip to the groups that own the checks'\n"
           "                     sockets, make FILE private to group vipgossip, and exit;\n"
           "                     the systemd unit does this before each start\n"
           "  -C, --cleanup      remove the devices and routing rules that a stopped daemon\n"
           "                     left for kept connections, and what a killed one left of a\n"
           "                     VIP with mac, and exit\n"
           "  -n, --node NODE    run as NODE (default: the node with this host's address,\n"
           "                     or the host name in an open cluster)\n"
           "  -v, --verbose      log debug messages; with -t, print the settings that must\n"
           "                     match on every node\n"
           "  -V, --version      print the version and exit\n"
           "  -h, --help         print this help and exit\n"
           "\n"
           "Exit codes: 0 clean shutdown, 1 runtime error, 2 usage or configuration error.\n"
           "See vipgossipd(8) and vipgossip.conf(5).\n";
}
