// SPDX-License-Identifier: MIT
#include "checks/health.h"

#include "conf/circular.h"
#include "conf/endpoint.h"
#include "facts/processes.h"
#include "findings/denial.h"
#include "findings/remedy.h"
#include "ipc/checker.h"

#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define NOT_PERMITTED     "Operation not permitted"
#define PROCESS_NAME_TEXT 16 /* as in /proc/PID/comm */

static const struct conf_check *find_check(const struct doctor *doctor, const char *name)
{
    const int check = doctor->has_conf ? conf_check_index(&doctor->conf, name) : -1;

    return check >= 0 ? &doctor->conf.checks[check] : nullptr;
}

/* Returns whether the checked process runs, although the daemon cannot see it. */
static bool is_hidden_process(const struct doctor *doctor, const struct conf_check *check)
{
    const char *name = check != nullptr && check->kind == CONF_CHECK_PROCESS
                           ? conf_word(&doctor->conf, &check->target, 0)
                           : "/";

    return name[0] != '/' && doctor_find_process(doctor, name) != 0;
}

/* Returns NAME from "killall -0 NAME" or "pkill -0 NAME", and nullptr for any other command. */
static const char *find_target_in_command(const struct conf *conf, const struct conf_words *words)
{
    const char *program = basename(conf_word(conf, words, 0));

    if (words->count < 3 || (strcmp(program, "killall") != 0 && strcmp(program, "pkill") != 0))
        return nullptr;
    return conf_word(conf, words, words->count - 1U);
}

/* Copies NAME from killall's message "NAME(PID): Operation not permitted". That process must exist,
 * because other programs report a failed system call in the same form, such as "socket(2)". */
static bool find_target_in_message(const struct doctor *doctor, const char *detail,
                                   char ret[static PROCESS_NAME_TEXT])
{
    const char *end = strstr(detail, "): " NOT_PERMITTED);
    const char *pid = end != nullptr ? memrchr(detail, '(', (size_t)(end - detail)) : nullptr;
    const char *blank = pid != nullptr ? memrchr(detail, ' ', (size_t)(pid - detail)) : nullptr;

    if (blank == nullptr)
        return false;
    (void)snprintf(ret, PROCESS_NAME_TEXT, "%.*s", (int)(pid - blank - 1), blank + 1);
    return ret[0] != '\0' && doctor_find_process(doctor, ret) != 0;
}

/* Returns the name of the process that the check was not allowed to signal, or "NAME" if that name
 * is unknown. Returns nullptr if the check has failed for another reason. The result may be `text`.
 */
static const char *find_signalled_process(const struct doctor *doctor,
                                          const struct conf_check *check, const char *detail,
                                          char text[static PROCESS_NAME_TEXT])
{
    if (check == nullptr || check->kind != CONF_CHECK_EXEC ||
        strstr(detail, NOT_PERMITTED) == nullptr)
        return nullptr;
    const char *target = find_target_in_command(&doctor->conf, &check->target);

    if (target != nullptr)
        return target;
    if (find_target_in_message(doctor, detail, text))
        return text;
    /* The messages of kill, pkill and BusyBox's killall have a PID, but no name. */
    return strstr(detail, "kill: ") != nullptr || strstr(detail, "killall: ") != nullptr ? "NAME"
                                                                                         : nullptr;
}

/* Adds causes of a failed check that are visible only on this host. The status reports the failure
 * itself. */
static void say_failed(const struct doctor *doctor, const struct snapshot_check *item,
                       struct doctor_line *line)
{
    const char *detail = snapshot_text_or(item->detail, "it has not run yet");
    const struct conf_check *check = find_check(doctor, item->name);
    char text[PROCESS_NAME_TEXT];
    const char *signalled = find_signalled_process(doctor, check, detail, text);
    char subject[CONF_NAME_MAX + 8];

    (void)snprintf(subject, sizeof(subject), "check %s", item->name);
    if (check != nullptr && strncmp(detail, IPC_DETAIL_DENIED, strlen(IPC_DETAIL_DENIED)) == 0) {
        const struct conf_words *socket =
            check->kind == CONF_CHECK_DOCKER ? &check->target : &check->socket;

        doctor_say_denied(doctor, subject, conf_word(&doctor->conf, socket, 0), line);
    } else if (signalled != nullptr) {
        doctor_say(
            line, DOCTOR_FAIL,
            "%s failed: %s: checks run unprivileged, and cannot signal other users' processes",
            subject, detail);
        doctor_remedy(line, "Replace 'exec' with 'process = \"%s\"'", signalled);
    } else if (is_hidden_process(doctor, check)) {
        doctor_say(line, DOCTOR_FAIL, "%s: %s for vipgossipd, although the process is running",
                   subject, detail);
        if (doctor->status->container)
            doctor_remedy(line, "Recreate the container with '--pid host'");
        else if (doctor->status->lacks_units)
            doctor_remedy(line, "Let vipgossipd see other users' processes, which the option "
                                "hidepid of /proc prevents");
        else
            doctor_remedy(line,
                          "Remove ProtectProc= from the drop-ins that 'systemctl cat vipgossipd' "
                          "shows, then %s",
                          doctor_advise_restart(doctor).text);
    }
}

void doctor_checks(const struct doctor *doctor, struct doctor_line *line)
{
    unsigned ok = 0;
    unsigned waiting = 0;

    EACH_CHECK (item, doctor->status)
        if (item->ok == TRUTH_YES && (item->running == TRUTH_NO || item->starting))
            waiting++;
        else if (item->ok == TRUTH_YES || problems_is_normal_failure(item))
            ok++;
        else if (item->ok == TRUTH_NO)
            say_failed(doctor, item, line);
    if (waiting > 0)
        doctor_say(line, DOCTOR_OK, "%u of %u passing, %u not running or starting (holder_only)",
                   ok, (unsigned)doctor->status->checks_count, waiting);
    else
        doctor_say(line, DOCTOR_OK, "%u of %u passing", ok, (unsigned)doctor->status->checks_count);
    EACH_CHECK (item, doctor->status)
        if (item->weight > 0)
            doctor_say(line, DOCTOR_OK,
                       "check %s has weight = %d, which draws the VIP to a node where it fails; "
                       "keepalived's positive weight corresponds to weight = -%d",
                       item->name, (int)item->weight, (int)item->weight);
}

/* Unlike `vipgossipd -t`, the doctor resolves host names. */
static bool resolves_to_own_vip(const struct conf *conf, const struct conf_check *check,
                                struct conf_circular *ret)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    char host[CONF_HOST_MAX + 1];
    struct addrinfo *all;
    bool is_found = false;

    if (!conf_circular_host(conf, check, host) || getaddrinfo(host, nullptr, &hints, &all) != 0)
        return false;
    for (const struct addrinfo *one = all; one != nullptr && !is_found; one = one->ai_next) {
        struct conf_address address;

        is_found = endpoint_read(one->ai_addr, &address) &&
                   conf_circular_match(conf, check, &address, ret);
    }
    freeaddrinfo(all);
    return is_found;
}

void doctor_targets(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf *conf = &doctor->conf;

    for (unsigned i = 0; i < conf->check_count; i++) {
        struct conf_circular circular;

        if (!conf_circular_find(conf, &conf->checks[i], &circular) &&
            !resolves_to_own_vip(conf, &conf->checks[i], &circular))
            continue;
        doctor_say(line, DOCTOR_WARN, "%s", circular.problem);
        doctor_advise(line, "%s", circular.remedy);
    }
    doctor_say(line, DOCTOR_OK, "no check connects to its own VIP");
}
