// SPDX-License-Identifier: MIT
/*
 * The arguments come from the `hook` key, and the environment from vipgossipd. Errors in either
 * exit with IPC_HOOK_NOT_MOVED like any other failure, so that `vipgossip status` shows them.
 */
#include "http.h"

#include "common/array.h"
#include "common/number.h"
#include "ipc/checker.h"

#include <getopt.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#define USAGE                                                                          \
    "usage: vipgossip-cloud hetzner|digitalocean --token-file FILE [OPTION...]\n"      \
    "       vipgossip-cloud aws [--region REGION] [OPTION...]\n"                       \
    "A hook for vipgossipd that moves the addresses of a VIP to this node. Options:\n" \
    "  --instance [NODE=]ID  this node's server, droplet or (AWS) network interface\n" \
    "  --vip NAME            move this VIP only; may be repeated\n"                    \
    "  --api URL             the API, instead of the provider's\n"                     \
    "  --metadata URL        the metadata service, instead of the provider's\n"

#define BASE_URL_MAX (CLOUD_URL_MAX / 2) /* leaves room for the longest path */

static const struct provider *const providers[] = {
    &aws_provider,
    &digitalocean_provider,
    &hetzner_provider,
};

struct arguments {
    bool help;
    bool names_vips;
    bool names_this_vip;
};

static const char *getenv_or_empty(const char *name)
{
    const char *value = getenv(name);

    return value != nullptr ? value : "";
}

/* Parses --instance. "ID" applies to any node and "NODE=ID" to one, so that all nodes can share one
 * configuration. */
static void parse_instance(struct call *call, const char *text)
{
    const char *node = getenv_or_empty("VIPGOSSIP_NODE");
    const char *equals = strrchr(text, '=');

    if (equals == nullptr)
        call->instance = text;
    else if (strlen(node) == (size_t)(equals - text) && strncmp(text, node, strlen(node)) == 0)
        call->instance = equals + 1;
}

static bool parse_options(int argc, char **argv, struct call *call, struct arguments *ret)
{
    static const struct option options[] = {
        {"api", required_argument, nullptr, 'a'},
        {"help", no_argument, nullptr, 'h'},
        {"instance", required_argument, nullptr, 'i'},
        {"metadata", required_argument, nullptr, 'm'},
        {"region", required_argument, nullptr, 'r'},
        {"token-file", required_argument, nullptr, 't'},
        {"vip", required_argument, nullptr, 'v'},
        {nullptr, 0, nullptr, 0},
    };

    opterr = 0; /* getopt's error message could reveal a token given as "--token=..." */
    for (;;) {
        switch (getopt_long(argc, argv, "", options, nullptr)) {
        case -1:
            return true;
        case 'a':
            call->api = optarg;
            break;
        case 'h':
            ret->help = true;
            break;
        case 'i':
            parse_instance(call, optarg);
            break;
        case 'm':
            call->metadata = optarg;
            break;
        case 'r':
            call->region = optarg;
            break;
        case 't':
            call->token_file = optarg;
            break;
        case 'v':
            ret->names_vips = true;
            ret->names_this_vip = ret->names_this_vip || strcmp(optarg, call->vip) == 0;
            break;
        default:
            return false;
        }
    }
}

static bool is_base_url(const char *url)
{
    return (strncmp(url, "https://", 8) == 0 || strncmp(url, "http://", 7) == 0) &&
           http_is_word(url) && strlen(url) < BASE_URL_MAX && url[strlen(url) - 1] != '/';
}

/* Parses the command line. Returns an error message, or nullptr. */
static const char *parse_arguments(int argc, char **argv, struct call *call, struct arguments *ret)
{
    if (!parse_options(argc, argv, call, ret))
        return "unknown option or missing value; see vipgossip-cloud --help";
    for (size_t i = 0; i < ARRAY_SIZE(providers); i++)
        if (optind == argc - 1 && strcmp(argv[optind], providers[i]->name) == 0)
            call->provider = providers[i];
    if (call->provider == nullptr)
        return "specify one provider: aws, digitalocean or hetzner";
    if (call->provider == &aws_provider && call->token_file != nullptr)
        return "aws uses the instance's IAM role, not --token-file";
    if (call->provider != &aws_provider && call->region != nullptr)
        return "--region is for aws only";
    if (call->provider != &aws_provider &&
        (call->token_file == nullptr || call->token_file[0] != '/'))
        return "--token-file must be the absolute path of a file with the API token";
    if (call->api == nullptr)
        call->api = call->provider->api;
    if (call->metadata == nullptr)
        call->metadata = call->provider->metadata;
    if ((call->api != nullptr && !is_base_url(call->api)) || !is_base_url(call->metadata))
        return "--api and --metadata take an http or https URL without a trailing slash";
    return nullptr;
}

/* Parses a list of addresses. Returns their number, or 0 if one is invalid. */
static size_t parse_addresses(const char *text, struct move ret[CONF_ADDRESSES_MAX])
{
    size_t count = 0;

    for (; text[0] != '\0' && count < CONF_ADDRESSES_MAX; text += strspn(text, " ")) {
        struct move *move = &ret[count++];
        const size_t length = strcspn(text, " ");

        (void)snprintf(move->address, sizeof(move->address), "%.*s", (int)length, text);
        move->outcome = OUTCOME_RETRY;
        if (!conf_address_parse(move->address, &move->ip))
            return 0;
        text += length;
    }
    return count;
}

#define TIMED_OUT "timed out (hook_timeout)\n"

static volatile sig_atomic_t is_reassert; /* for on_alarm() */

static void on_alarm(int)
{
    const char *text = is_reassert != 0 ? IPC_HOOK_UNKNOWN TIMED_OUT : TIMED_OUT;

    (void)!write(STDOUT_FILENO, text, strlen(text));
    _exit(IPC_HOOK_NOT_MOVED);
}

/* Sets a deadline shortly before hook_timeout, because a killed hook cannot report its error. The
 * alarm interrupts operations that ignore the deadline, such as a hung DNS lookup or file read. */
static void set_deadline(struct call *call, long timeout_ms)
{
    const long alarm_ms = timeout_ms - timeout_ms / 10;
    const struct itimerval timer = {.it_value = {alarm_ms / 1000, alarm_ms % 1000 * 1000}};

    call->deadline_ms = clock_now_ms() + timeout_ms - timeout_ms / 5;
    call->timeout_ms = timeout_ms;
    is_reassert = call->is_reassert;
    (void)signal(SIGALRM, on_alarm);
    (void)setitimer(ITIMER_REAL, &timer, nullptr);
}

static int refuse(const char *why)
{
    (void)puts(why);
    return IPC_HOOK_NOT_MOVED;
}

static int run(struct call *call)
{
    const int64_t timeout_ms = number_leading(getenv_or_empty("HOOK_TIMEOUT_MS"), 10);
    struct move moves[CONF_ADDRESSES_MAX] = {};
    const size_t count = parse_addresses(getenv_or_empty("VIPGOSSIP_ADDRESSES"), moves);

    if (count == 0 || timeout_ms <= 0 || timeout_ms > INT32_MAX)
        return refuse("VIPGOSSIP_ADDRESSES or HOOK_TIMEOUT_MS is missing or invalid; run this "
                      "program as a hook");
    set_deadline(call, timeout_ms);
    (void)signal(SIGPIPE, SIG_IGN);
    call->curl = curl_easy_init();
    if (call->curl == nullptr)
        return refuse("cannot initialise libcurl");
    const int exit_code = move_all(call, moves, count);
    (void)fflush(stdout);
    curl_easy_cleanup(call->curl);
    return exit_code;
}

int main(int argc, char **argv)
{
    const char *event = getenv_or_empty("VIPGOSSIP_EVENT");
    struct call call = {.vip = getenv_or_empty("VIPGOSSIP_VIP"),
                        .socket = getenv_or_empty("HOOK_SOCKET")};
    struct arguments arguments = {};
    const char *mistake = parse_arguments(argc, argv, &call, &arguments);

    if (arguments.help || event[0] == '\0') {
        (void)fputs(USAGE, arguments.help ? stdout : stderr);
        return arguments.help ? 0 : 2;
    }
    call.is_reassert = strcmp(event, "reassert") == 0;
    if (strcmp(event, "holding") != 0 && !call.is_reassert)
        return 0;
    if (mistake != nullptr)
        return refuse(mistake);
    if (arguments.names_vips && !arguments.names_this_vip)
        return 0;
    return run(&call);
}
