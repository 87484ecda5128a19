// SPDX-License-Identifier: MIT
#include "findings/commands.h"

#include "common/bits.h"
#include "conf/environment.h"
#include "facts/access.h"
#include "facts/cluster.h"
#include "facts/runnable.h"
#include "findings/denial.h"
#include "findings/runnable_remedy.h"
#include "script/executed.h"
#include "script/script.h"

#include <string.h>

/* Failures come first, because each removes the warnings before it. */
enum pass {
    PASS_FAILURES,
    PASS_WARNINGS, /* the other reasons for which a program would not start as configured */
    PASS_SUDO,
};

struct report {
    const struct doctor *doctor;
    struct doctor_line *line;
    enum pass pass;
    bool is_check; /* the program is that of a check */
};

static enum doctor_result rate_obstacle(const struct doctor *doctor, const struct runnable *verdict)
{
    const enum runnable_obstacle obstacle = verdict->obstacle;
    const bool is_refusal = obstacle == RUNNABLE_NO_USER || obstacle == RUNNABLE_EXPOSED ||
                            obstacle == RUNNABLE_CONF_EXPOSED;

    if (obstacle == RUNNABLE_UNKNOWN)
        return DOCTOR_SKIP;
    /* Until the socket is enabled, the program may work without its user. */
    if (is_refusal && verdict->lacks_socket)
        return DOCTOR_WARN;
    /* A running daemon may have been started without the unit. */
    return obstacle == RUNNABLE_OUT_OF_REACH && doctor->status->is_known ? DOCTOR_WARN
                                                                         : DOCTOR_FAIL;
}

static struct advice_text describe_obstacle(const struct runnable *verdict, const char *user)
{
    const struct advice_text file =
        verdict->script[0] != '\0'
            ? advice_format("the interpreter %s of %s", verdict->file, verdict->script)
            : advice_format("%s", verdict->file);

    switch (verdict->obstacle) {
    case RUNNABLE_YES:
        break;
    case RUNNABLE_UNKNOWN:
        return advice_format("only root can examine %s", file.text);
    case RUNNABLE_NO_USER:
        return advice_format("%s cannot run as %s: there is no such user", file.text, user);
    case RUNNABLE_MISSING:
        return advice_format("%s is missing or not a program", file.text);
    case RUNNABLE_NOT_EXECUTABLE:
        return advice_format("%s is not executable", file.text);
    case RUNNABLE_NO_INTERPRETER:
        return advice_format("%s does not begin with a #! line", file.text);
    case RUNNABLE_OUT_OF_REACH:
        return advice_format("vipgossipd cannot run %s: %s", file.text,
                             doctor_describe_barrier(&verdict->barrier).text);
    case RUNNABLE_EXPOSED:
        return advice_format("%s may not run as %s, because another user can change %s", file.text,
                             user, verdict->exposed);
    case RUNNABLE_CONF_EXPOSED:
        return advice_format("%s may not run as %s, because users other than root can change the "
                             "configuration through %s",
                             file.text, user, verdict->exposed);
    }
    return file;
}

/* Adds a finding if it belongs to this pass. A warning is shown beside a failure too, so that all
 * can be fixed at once. */
static bool say(const struct report *report, enum doctor_result result, const char *subject,
                const char *text)
{
    const bool is_lesser = result == DOCTOR_WARN && report->line->result == DOCTOR_FAIL;
    const struct advice_text finding = advice_format("%s: %s", subject, text);

    /* One script often has a section for each state. */
    if ((report->pass == PASS_FAILURES) != (result == DOCTOR_FAIL) ||
        strstr(report->line->detail, finding.text) != nullptr)
        return false;
    doctor_say(report->line, is_lesser ? DOCTOR_FAIL : result, "%s", finding.text);
    return true;
}

/* Import gives most programs a `user`. A check shows at once whether it works without one, but a
 * notify script may not be called before the next failover. */
static void say_user_in_container(const struct report *report, const char *subject,
                                  const char *script, const char *user)
{
    if (!report->is_check &&
        say(report, DOCTOR_WARN, subject,
            advice_format("%s would run without privileges, not as %s", script, user).text))
        doctor_remedy(report->line, "Make sure that the script needs no privileges, and remove "
                                    "`user`, which has no effect in a container");
}

/* Returns what the operator must run, so that `user` takes effect. */
static const char *choose_way_to_users(const struct doctor *doctor)
{
    return doctor->status->lacks_units ? "vipgossip from its systemd units" : "'" SCRIPT_ENABLE "'";
}

/* This is only a warning, because the program may well work without its user. */
static void say_no_socket(const struct report *report, const char *subject, const char *script,
                          const char *user)
{
    if (!say(report, DOCTOR_WARN, subject,
             advice_format("%s would run without privileges, not as %s, because "
                           "vipgossip-scripts.socket is off",
                           script, user)
                 .text))
        return;
    doctor_remedy(report->line,
                  "Run %s after any other fix, or remove `user` if the program needs no privileges",
                  choose_way_to_users(report->doctor));
}

/* The checker cannot gain privileges, so sudo fails there whatever sudoers allows. */
static void say_sudo(const struct report *report, const char *subject, const char *const *arguments)
{
    const struct executed_script script = executed_guess_script(arguments);
    struct passwd user;

    if (strcmp(basename(script.name), "sudo") != 0 || !doctor_unit_user(report->doctor, &user) ||
        !say(report, DOCTOR_WARN, subject,
             "sudo cannot work, because a program without `user` cannot gain privileges"))
        return;
    doctor_remedy(
        report->line, "%s, such as user = \"root\", and run %s",
        strcmp(subject, "hook") == 0
            ? "Move the command without sudo to a notify section that has the user it needs"
            : "Remove sudo from the command, give the section the user that it needs",
        choose_way_to_users(report->doctor));
}

static void say_program(const struct report *report, const char *subject,
                        const char *const *arguments, const char *user)
{
    const struct doctor *doctor = report->doctor;
    struct runnable verdict;

    if (report->pass == PASS_SUDO) {
        if (user[0] == '\0')
            say_sudo(report, subject, arguments);
        return;
    }
    runnable_judge(doctor, arguments, user, &verdict);
    if (verdict.obstacle != RUNNABLE_YES && say(report, rate_obstacle(doctor, &verdict), subject,
                                                describe_obstacle(&verdict, user).text))
        runnable_remedy_add(doctor, &verdict, report->line);
    if (verdict.lacks_socket && doctor->status->container)
        say_user_in_container(report, subject, executed_guess_script(arguments).name, user);
    else if (verdict.lacks_socket)
        say_no_socket(report, subject, executed_guess_script(arguments).name, user);
}

static void say_command(const struct report *report, const char *subject,
                        const struct conf_words *command, const char *user)
{
    const char *arguments[CONF_ARGUMENTS_MAX + 1] = {nullptr};

    if (conf_arguments(&report->doctor->conf, command, arguments) > 0 && arguments[0][0] == '/')
        say_program(report, subject, arguments, user);
}

/* A word without a path is only a warning, because it may be a placeholder such as `true`. */
static void say_dropped_script(const struct report *report)
{
    struct conf_dropped_script script;

    if (report->doctor->file != nullptr || !conf_environment_dropped_script(&script))
        return;
    if (script.path[0] != '\0')
        say_program(report, script.variable, (const char *const[]){script.path, nullptr}, "");
    else if (say(report, DOCTOR_WARN, script.variable,
                 "it is ignored, because it contains no path"))
        doctor_remedy(report->line, "Set %s to the full path of the script, or remove it",
                      script.variable);
}

/* Returns whether the check applies to a VIP that this node may hold. */
static bool is_check_needed(const struct doctor *doctor, const struct conf_check *check)
{
    EACH_BIT (vip, conf_check_vips(&doctor->conf, check))
        if (doctor_is_candidate(doctor, &doctor->conf.vips[vip]))
            return true;
    return false;
}

/* Returns a VIP for which this node calls that notify section, or nullptr. The addresses of a pool
 * may share a section. */
static const struct conf_vip *find_notified_vip(const struct doctor *doctor, unsigned notify)
{
    EACH_CONF_VIP (vip, doctor)
        if (notify >= vip->notify_first && notify - vip->notify_first < vip->notify_count &&
            doctor_is_candidate(doctor, vip))
            return vip;
    return nullptr;
}

static void say_each_command(const struct report *report)
{
    const struct conf *conf = &report->doctor->conf;
    const struct report of_check = {report->doctor, report->line, report->pass, true};

    for (unsigned i = 0; i < conf->check_count; i++) {
        const struct conf_check *check = &conf->checks[i];

        if (check->kind == CONF_CHECK_EXEC && is_check_needed(report->doctor, check))
            say_command(&of_check, advice_format("check %s", check->name).text, &check->target,
                        conf_word(conf, &check->user, 0));
    }
    for (unsigned i = 0; i < conf->notify_count; i++) {
        const struct conf_notify *notify = &conf->notifies[i];
        const struct conf_vip *vip = find_notified_vip(report->doctor, i);

        if (vip != nullptr)
            say_command(report, advice_format("notify of VIP %s", vip->name).text, &notify->exec,
                        conf_word(conf, &notify->user, 0));
    }
    say_dropped_script(report);
    say_command(report, "hook", &conf->hook, "");
}

bool doctor_say_commands(const struct doctor *doctor, struct doctor_line *line)
{
    say_each_command(&(struct report){.doctor = doctor, .line = line, .pass = PASS_FAILURES});
    say_each_command(&(struct report){.doctor = doctor, .line = line, .pass = PASS_WARNINGS});
    const bool can_start = line->result <= DOCTOR_OK;

    say_each_command(&(struct report){.doctor = doctor, .line = line, .pass = PASS_SUDO});
    return can_start;
}
