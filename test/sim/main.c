// SPDX-License-Identifier: MIT
/*
 * vipgossip-sim: simulates clusters, one per seed, or rehearses a failure scenario.
 */
#include <errno.h>
#include <getopt.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cheap.h"
#include "excuses.h"
#include "rehearse.h"
#include "swarm.h"

struct options {
    uint64_t seed;
    uint64_t runs;
    double hours;
    uint8_t nodes;
    enum vip_mode mode;
    bool has_mode;
    bool trace;
    bool cheap;
    bool open;
    bool drawn; /* an option for random clusters was given */
    const char *config;
    const char *scenario;
};

/* The progress of the simulating process; it survives an assertion failure. */
struct progress {
    uint64_t seed;
    uint64_t runs;
    uint64_t span_ns;
    uint64_t hash;
    struct swarm_result last;
    struct feature_counts features;
    struct journal journal;
};

static const char usage_text[] =
    "usage: vipgossip-sim [--seed N] [--runs N] [--nodes N] [--mode MODE] [--hours H]\n"
    "                     [--open] [--cheap-signatures] [--trace]\n"
    "       vipgossip-sim --config FILE --scenario TEXT [--nodes N] [--seed N]\n"
    "                     [--trace]\n"
    "Simulates clusters with the daemon's own logic, until the first violation.\n"
    "  --seed N             seed of the first run, incremented for each run [1]\n"
    "  --runs N             number of runs [10]\n"
    "  --nodes N            number of nodes, 2 to 64 [random for each run]\n"
    "                       with --config, of an open cluster [those in FILE, or 3]\n"
    "  --mode MODE          available or quorum [available]\n"
    "  --hours H            simulated hours per run [0.1]\n"
    "  --open               simulate only open clusters [in some runs]\n"
    "  --cheap-signatures   use a hash instead of Ed25519, to speed up long runs\n"
    "  --trace              print every event\n"
    "  --help               show this help\n"
    "  --config FILE        simulate the cluster in FILE instead of a random one\n"
    "  --scenario TEXT      its steps: \"at 5s kill NODE; at 9s cut NODE NODE; ...\"\n";

static int refuse(const char *what, const char *argument)
{
    fprintf(stderr, "vipgossip-sim: %s%s\n%s", what, argument, usage_text);
    return 2;
}

static bool parse_number(const char *text, uint64_t most, uint64_t *ret)
{
    char *end = nullptr;
    errno = 0;
    unsigned long long number = strtoull(text, &end, 10);
    bool digits = text[0] >= '0' && text[0] <= '9';
    if (!digits || *end != '\0' || errno != 0 || number > most) {
        return false;
    }
    *ret = number;
    return true;
}

static bool parse_hours(const char *text, double *ret)
{
    char *end = nullptr;
    double hours = strtod(text, &end);
    *ret = hours;
    return end != text && *end == '\0' && hours > 0 && hours <= 100000;
}

/* Handles one option. Returns 0, or the exit code. */
static int take_option(struct options *options, int option)
{
    uint64_t nodes = 0;
    switch (option) {
    case 's':
        return parse_number(optarg, UINT64_MAX, &options->seed)
                   ? 0
                   : refuse("--seed must be a number from 0 to 2^64 - 1, not ", optarg);
    case 'r':
        return parse_number(optarg, UINT64_MAX, &options->runs) && options->runs > 0
                   ? 0
                   : refuse("--runs must be a positive whole number, not ", optarg);
    case 'n':
        if (!parse_number(optarg, NODES_MAX, &nodes) || nodes < 2) {
            return refuse("--nodes must be a number from 2 to 64, not ", optarg);
        }
        options->nodes = (uint8_t)nodes;
        return 0;
    case 'm':
        options->has_mode = true;
        options->mode = strcmp(optarg, "quorum") == 0 ? VIP_QUORUM : VIP_AVAILABLE;
        return options->mode == VIP_QUORUM || strcmp(optarg, "available") == 0
                   ? 0
                   : refuse("--mode must be available or quorum, not ", optarg);
    case 'h':
        return parse_hours(optarg, &options->hours)
                   ? 0
                   : refuse("--hours must be a number above 0 and at most 100000, not ", optarg);
    case 'c':
        options->config = optarg;
        return 0;
    case 'x':
        options->scenario = optarg;
        return 0;
    case 't':
        options->trace = true;
        return 0;
    case 'o':
        options->open = true;
        return 0;
    case 'q':
        options->cheap = true;
        return 0;
    default:
        fputs(usage_text, stderr);
        return 2;
    }
}

static int parse_options(int argc, char **argv, struct options *ret)
{
    static const struct option known[] = {
        {"seed", required_argument, nullptr, 's'},
        {"runs", required_argument, nullptr, 'r'},
        {"nodes", required_argument, nullptr, 'n'},
        {"mode", required_argument, nullptr, 'm'},
        {"hours", required_argument, nullptr, 'h'},
        {"config", required_argument, nullptr, 'c'},
        {"scenario", required_argument, nullptr, 'x'},
        {"trace", no_argument, nullptr, 't'},
        {"cheap-signatures", no_argument, nullptr, 'q'},
        {"open", no_argument, nullptr, 'o'},
        {"help", no_argument, nullptr, 'H'},
        {nullptr, 0, nullptr, 0},
    };
    *ret = (struct options){.seed = 1, .runs = 10, .hours = 0.1};
    int option;
    while ((option = getopt_long(argc, argv, "", known, nullptr)) != -1) {
        if (option == 'H') {
            exit(fputs(usage_text, stdout) < 0 || fflush(stdout) != 0 ? 1 : 0);
        }
        ret->drawn |= strchr("rhqo", option) != nullptr;
        int code = take_option(ret, option);
        if (code != 0) {
            return code;
        }
    }
    if (optind < argc) {
        return refuse("unexpected argument ", argv[optind]);
    }
    if ((ret->config == nullptr) != (ret->scenario == nullptr)) {
        return refuse("--config and --scenario must be used together", "");
    }
    if (ret->open && ret->mode == VIP_QUORUM) {
        return refuse("--open cannot be used with --mode quorum, which requires a closed cluster",
                      "");
    }
    if (ret->config != nullptr && ret->drawn) {
        return refuse("--runs, --hours, --open and --cheap-signatures cannot be used with --config",
                      "");
    }
    return 0;
}

static void run_all(const struct options *options, struct progress *progress)
{
    if (options->cheap) {
        cheap_enable();
    }
    for (uint64_t run = 0; run < options->runs; run++) {
        struct swarm_config config = {.seed = options->seed + run,
                                      .nodes = options->nodes,
                                      .mode = options->mode,
                                      .is_open = options->open,
                                      .span_ns = (uint64_t)(options->hours * 3600.0 * 1e9),
                                      .real_signatures = !options->cheap};
        progress->seed = config.seed;
        journal_begin(&progress->journal, options->trace ? stdout : nullptr);
        swarm_run(&config, &progress->journal, &progress->last);
        features_count(&progress->features, progress->last.features);
        progress->runs++;
        progress->span_ns += progress->last.span_ns;
        progress->hash = (progress->hash ^ progress->last.hash) * UINT64_C(0x9E3779B97F4A7C15);
        progress->hash ^= progress->hash >> 32;
        if (progress->last.broken != RULE_NONE) {
            return;
        }
    }
}

static void print_violation(const struct options *options, const struct progress *progress)
{
    const struct swarm_result *last = &progress->last;
    printf("VIOLATION of %s (seed %llu): %s\n", rule_number(last->broken),
           (unsigned long long)progress->seed, rule_text(last->broken));
    printf("Last events:\n");
    journal_print(&progress->journal, stdout);
    printf("To reproduce: vipgossip-sim --seed %llu --runs 1 --hours %g%s --trace",
           (unsigned long long)progress->seed, options->hours,
           options->cheap ? " --cheap-signatures" : "");
    if (options->mode == VIP_QUORUM) {
        printf(" --mode quorum");
    }
    if (options->open) {
        printf(" --open");
    }
    if (options->nodes != 0) {
        printf(" --nodes %u", options->nodes);
    }
    printf("\n");
}

/* Other signals come from outside, such as from a CPU time limit, and are not violations. */
static bool is_crash(int signal)
{
    return signal == SIGILL || signal == SIGTRAP || signal == SIGABRT || signal == SIGSEGV ||
           signal == SIGBUS || signal == SIGFPE;
}

static int campaign(const struct options *options)
{
    struct progress *progress =
        mmap(nullptr, sizeof *progress, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (progress == MAP_FAILED) {
        perror("vipgossip-sim: mmap");
        return 1;
    }
    fflush(stdout);
    pid_t child = fork();
    if (child == 0) {
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL); /* exit with the parent */
        run_all(options, progress);
        fflush(stdout);
#ifdef VG_COVERAGE
        exit(0); /* writes the coverage counters */
#else
        _exit(0);
#endif
    }
    int status = 0;
    if (child < 0 || waitpid(child, &status, 0) < 0) {
        perror("vipgossip-sim: fork");
        return 1;
    }
    if (WIFSIGNALED(status) && !is_crash(WTERMSIG(status))) {
        fprintf(stderr, "vipgossip-sim: killed by signal %d at seed %llu\n", WTERMSIG(status),
                (unsigned long long)progress->seed);
        return 1;
    }
    if (status != 0) {
        progress->last.broken = RULE_ASSERTED;
        progress->runs++;
    }
    bool broken = progress->last.broken != RULE_NONE;
    if (broken) {
        print_violation(options, progress);
    } else {
        features_print(&progress->features, progress->runs, stdout);
        excuses_print(&progress->journal, stdout);
        demand_print(progress->journal.demand_s, stdout);
    }
    printf(
        "{\"runs\":%llu,\"simulated_hours\":%.3f,\"violations\":%u,\"history_hash\":\"%016llx\"}\n",
        (unsigned long long)progress->runs, (double)progress->span_ns / 3600e9, broken ? 1U : 0U,
        (unsigned long long)progress->hash);
    return broken ? 1 : 0;
}

static int rehearsal(const struct options *options)
{
    if (options->has_mode) {
        fputs("vipgossip-sim: warning: --mode has no effect with --config; set mode in the "
              "configuration\n",
              stderr);
    }
    return rehearse(&(struct rehearse_options){.path = options->config,
                                               .scenario = options->scenario,
                                               .seed = options->seed,
                                               .nodes = options->nodes,
                                               .trace = options->trace});
}

int main(int argc, char **argv)
{
    struct options options;
    int code = parse_options(argc, argv, &options);
    if (code != 0) {
        return code;
    }
    if (options.config != nullptr) {
        return rehearsal(&options);
    }
    return campaign(&options);
}
