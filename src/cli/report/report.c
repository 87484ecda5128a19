// SPDX-License-Identifier: MIT
/*
 * `vipgossip report`: status, doctor, events, versions and configuration of this node, and what the
 * others have told it, in one text. Everything is written into memory first, and what is secret is
 * taken out of the whole.
 */
#include "conf/conf.h"
#include "configuration.h"
#include "doctor/command.h"
#include "events/command.h"
#include "heard.h"
#include "report/command.h"
#include "secrets.h"
#include "status/command.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <time.h>
#include <unistd.h>

#define CONFIGURATION_MAX 262144

static void print_title(FILE *out, const char *title)
{
    (void)fprintf(out, "\n=== %s\n\n", title);
}

/* "PRETTY_NAME=..." of /etc/os-release. */
static void print_system(FILE *out)
{
    FILE *file = fopen("/etc/os-release", "re");
    struct utsname names;
    char line[256];

    if (uname(&names) == 0)
        (void)fprintf(out, "host       %s, Linux %s, %s\n", names.nodename, names.release,
                      names.machine);
    while (file != NULL && fgets(line, sizeof(line), file) != NULL)
        if (strncmp(line, "PRETTY_NAME=", 12) == 0)
            (void)fprintf(out, "system     %s", line + 12);
    if (file != NULL)
        (void)fclose(file);
}

static void print_head(FILE *out)
{
    const time_t now = time(NULL);
    struct tm utc;
    char text[32] = "";

    if (gmtime_r(&now, &utc) != NULL)
        (void)strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%SZ", &utc);
    (void)fprintf(
        out,
        "vipgossip report, created %s. Keys, passwords and program arguments are " SECRET_SHOWN
        ".\n\nvipgossip  %s\n",
        text, VG_VERSION);
    print_system(out);
}

static void print_configuration(const struct invocation *invocation, json_t *secrets, FILE *out)
{
    char path[DOCTOR_FILE_BYTES];
    char *text = calloc(1, CONFIGURATION_MAX);
    FILE *file = NULL;

    if (!doctor_find_configuration(invocation, path)) {
        (void)fputs("The daemon is configured by environment variables, which are not shown.\n",
                    out);
        free(text);
        return;
    }
    (void)fprintf(out, "%s, without comments:\n\n", path);
    /* O_NONBLOCK: a named pipe without a writer must not hang the report. */
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    if (fd >= 0)
        file = fdopen(fd, "r");
    if (file == NULL || text == NULL) {
        (void)fprintf(out, "Cannot read the file: %s\n", strerror(errno));
    } else {
        (void)!fread(text, 1, CONFIGURATION_MAX - 1, file);
        configuration_print(text, secrets, out);
    }
    if (file != NULL)
        (void)fclose(file);
    free(text);
}

/* The output of another command, and what it says on standard error. */
static void run(const struct invocation *invocation, int (*command)(const struct invocation *),
                unsigned flags, FILE *out)
{
    struct invocation inner = *invocation;

    inner.flags = flags | (invocation->flags & FLAG_CONFIG);
    inner.streams.out = out;
    inner.streams.err = out;
    (void)command(&inner);
}

static void print_all(const struct invocation *invocation, json_t *secrets, FILE *out)
{
    struct invocation recent = *invocation;

    recent.since = "2d"; /* a node may remember two thousand events */
    print_head(out);
    print_title(out, "status: the cluster as this node sees it");
    run(invocation, status_command, 0, out);
    print_title(out, "nodes: what each node last reported about itself");
    heard_print(invocation->socket, out);
    print_title(out, "doctor");
    run(invocation, doctor_command, FLAG_VERBOSE, out);
    print_title(out, "events");
    run(&recent, events_command, 0, out);
    print_title(out, "configuration");
    print_configuration(invocation, secrets, out);
    print_title(out, "status --json");
    run(invocation, status_command, FLAG_JSON, out);
}

/* A new string, or NULL without memory. */
static char *make(const struct invocation *invocation)
{
    json_t *secrets = json_array();
    char path[DOCTOR_FILE_BYTES] = CONF_FILE_DEFAULT;
    char *whole = NULL;
    char *cut = NULL;
    char *ret = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&whole, &size);

    (void)doctor_find_configuration(invocation, path);
    secrets_add_environment(secrets);
    if (out != NULL) {
        print_all(invocation, secrets, out);
        if (fclose(out) == 0)
            cut = configuration_hide_errors(whole, path);
    }
    if (cut != NULL)
        ret = secrets_hide(secrets, cut);
    free(cut);
    free(whole);
    json_decref(secrets);
    return ret;
}

/* A new file: one that is there may be anybody's. */
static int write_file(const char *path, const char *text, FILE *err)
{
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
    FILE *file = fd >= 0 ? fdopen(fd, "w") : NULL;

    if (file == NULL || fputs(text, file) == EOF || fclose(file) != 0) {
        (void)fprintf(err,
                      "vipgossip: cannot write %s: %s; choose a new file in a writable "
                      "directory\n",
                      path, strerror(errno));
        return CLI_REFUSED;
    }
    return CLI_DONE;
}

int report_command(const struct invocation *invocation)
{
    char *text = make(invocation);
    int code = CLI_DONE;

    if (text == NULL) {
        (void)fprintf(invocation->streams.err, "vipgossip: out of memory\n");
        return CLI_REFUSED;
    }
    if (invocation->operand != NULL)
        code = write_file(invocation->operand, text, invocation->streams.err);
    else
        (void)fputs(text, invocation->streams.out);
    free(text);
    return code;
}
