// SPDX-License-Identifier: MIT
/*
 * These commands are pasted by root, so they change only the file at fault or our own directory.
 * Any other directory may be somebody's home, so a program is copied out of it instead. While
 * keepalived runs, it may use the same script, so only a copy of that is edited.
 */
#include "findings/runnable_remedy.h"

#include "facts/access.h"
#include "facts/files.h"
#include "facts/processes.h"
#include "facts/shebang.h"
#include "findings/remedy.h"
#include "text/buffer.h"

#include <grp.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#define OWN_DIRECTORY "/etc/vipgossip"

/* Bytes that need no quoting in a shell. */
#define PLAIN_BYTES "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789/._-+@:="
/* Bytes that have a meaning in sed's command s with commas. */
#define SED_BYTES ",\\&*[^$"
#define ASCII_MAX 127

struct word {
    char text[2 * PATH_MAX];
};

/* Uses backslashes, because the whole command is shown in single quotes. */
static struct word quote(const char *text)
{
    struct word ret = {""};

    for (; *text != '\0'; text++) {
        const bool is_plain =
            (unsigned char)*text > ASCII_MAX || strchr(PLAIN_BYTES, *text) != nullptr;

        (void)buffer_append_whole(ret.text, sizeof(ret.text), "%s%c", is_plain ? "" : "\\", *text);
    }
    return ret;
}

/* Returns the file to repair. If the obstacle is in an interpreter, that is its script. */
static const char *faulty_file(const struct runnable *verdict)
{
    return verdict->script[0] != '\0' ? verdict->script : verdict->file;
}

/* --- who else needs the file --- */

static bool is_keepalived_running(const struct doctor *doctor)
{
    return !doctor->status->container && doctor_find_process(doctor, "keepalived") != 0;
}

/* The groups of the users other than root that the configuration runs a file as. */
struct runners {
    gid_t gid; /* of one of them, or else root's */
    bool are_several;
};

static void add_runner(const struct doctor *doctor, const char *user, struct runners *runners)
{
    struct passwd checker;
    const struct passwd *entry = nullptr;

    if (user[0] != '\0')
        entry = getpwnam(user);
    else if (doctor_checker_user(doctor, &checker))
        entry = &checker;
    if (entry == nullptr || entry->pw_uid == 0)
        return;
    if (runners->gid == 0)
        runners->gid = entry->pw_gid;
    runners->are_several |= runners->gid != entry->pw_gid;
}

static bool has_word(const struct conf *conf, const struct conf_words *command, const char *word)
{
    for (unsigned i = 0; i < command->count; i++)
        if (strcmp(conf_word(conf, command, i), word) == 0)
            return true;
    return false;
}

/* One script may be both a check and a notify script. A fix for one must not break the other. */
static struct runners find_runners(const struct doctor *doctor, const struct runnable *verdict)
{
    const struct conf *conf = &doctor->conf;
    const char *path = faulty_file(verdict);
    struct runners ret = {.gid = verdict->gid};

    for (unsigned i = 0; i < conf->check_count; i++)
        if (has_word(conf, &conf->checks[i].target, path))
            add_runner(doctor, conf_word(conf, &conf->checks[i].user, 0), &ret);
    for (unsigned i = 0; i < conf->notify_count; i++)
        if (has_word(conf, &conf->notifies[i].exec, path))
            add_runner(doctor, conf_word(conf, &conf->notifies[i].user, 0), &ret);
    if (has_word(conf, &conf->hook, path))
        add_runner(doctor, "", &ret);
    return ret;
}

/* --- copying a program --- */

/* Returns the directory for copies. It is not in PATH, where a copy could hide or overwrite another
 * program, and not in a directory that the operator has closed to the script's user. */
static const char *choose_copies(void)
{
    struct stat status;
    const bool is_closed = stat(OWN_DIRECTORY, &status) == 0 && (status.st_mode & S_IXOTH) == 0;

    return is_closed ? OWN_DIRECTORY "-scripts" : OWN_DIRECTORY "/scripts";
}

/* Turns /home/pi/role.sh into home-pi/role.sh in that directory, so that the copy keeps its name
 * and does not replace that of a script from elsewhere. */
static struct word name_copy(const char *path)
{
    struct word ret = {""};
    const char *last = strrchr(path, '/');

    (void)buffer_append(ret.text, sizeof(ret.text), "%s/", choose_copies());
    for (const char *at = path + 1; *at != '\0'; at++)
        (void)buffer_append(ret.text, sizeof(ret.text), "%c", *at == '/' && at != last ? '-' : *at);
    return ret;
}

static bool is_public(const char *path)
{
    char name[] = "";
    struct doctor_barrier barrier;
    const struct passwd anyone = {.pw_name = name, .pw_uid = (uid_t)-1, .pw_gid = (gid_t)-1};
    struct stat status;

    return stat(path, &status) == 0 && (status.st_mode & S_IROTH) != 0 &&
           !doctor_is_closed(path, &anyone, &barrier);
}

/* A script may contain a password, so its copy is public only if the script is. */
static struct advice_text choose_permissions(const char *path, gid_t gid)
{
    if (is_public(path))
        return advice_format("-m 755");
    const struct group *group = getgrgid(gid);
    return group != nullptr ? advice_format("-m 750 -g %s", quote(group->gr_name).text)
                            : advice_format("-m 750 -g %u", (unsigned)gid);
}

/* A reload would end the warning about a notify script, but not repeat its call. */
static struct advice_text advise_applying(const struct snapshot *status)
{
    return status->notify_faults_count > 0 ? advice_restart(status, ADVICE_HERE)
                                           : advice_apply(status, ADVICE_HERE);
}

/* Returns whether the configuration has the path as a whole string, which sed can replace. */
static bool is_replaceable(const struct doctor *doctor, const char *path)
{
    char string[PATH_MAX + 2];

    (void)snprintf(string, sizeof(string), "\"%s\"", path);
    return doctor->file != nullptr && strpbrk(path, SED_BYTES) == nullptr &&
           doctor_file_mentions(doctor, doctor->file, string);
}

/* `edit` is a command to run on the copy, or nullptr. */
static struct word advise_copy(const struct doctor *doctor, const struct runnable *verdict,
                               const char *edit)
{
    const char *path = faulty_file(verdict);
    const struct word from = quote(path);
    const struct word to = quote(name_copy(path).text);
    const struct runners runners = find_runners(doctor, verdict);
    struct word ret = {""};

    if (runners.are_several && !is_public(path)) {
        (void)buffer_append(ret.text, sizeof(ret.text), "give each user that runs %s a copy in %s",
                            path, choose_copies());
        if (edit != nullptr)
            (void)buffer_append(ret.text, sizeof(ret.text), ", run '%s FILE' on each", edit);
        (void)buffer_append(ret.text, sizeof(ret.text), ", and configure those copies");
        return ret;
    }
    (void)buffer_append(ret.text, sizeof(ret.text), "run 'install %s -D %s %s",
                        choose_permissions(path, runners.gid).text, from.text, to.text);
    if (edit != nullptr)
        (void)buffer_append(ret.text, sizeof(ret.text), " && %s %s", edit, to.text);
    if (is_replaceable(doctor, path))
        (void)buffer_append(
            ret.text, sizeof(ret.text),
            " && sed -i --follow-symlinks s,\\\"%s\\\",\\\"%s\\\",g %s' to use a copy", from.text,
            to.text, quote(doctor->file).text);
    else
        (void)buffer_append(ret.text, sizeof(ret.text), "', and configure that copy");
    if (doctor->status->is_known)
        (void)buffer_append(ret.text, sizeof(ret.text), ", then %s",
                            advise_applying(doctor->status).text);
    (void)buffer_append(ret.text, sizeof(ret.text),
                        ". If the program needs files beside it, copy them too");
    return ret;
}

static struct advice_text advise_first_line(const struct doctor *doctor, const char *script)
{
    if (is_keepalived_running(doctor))
        return advice_format("configure a copy of %s with a corrected first line, because "
                             "keepalived may still run the original",
                             script);
    return advice_format("correct the first line of %s", script);
}

static void advise_other_place(const struct doctor *doctor, const struct runnable *verdict,
                               struct doctor_line *line)
{
    if (verdict->script[0] != '\0') /* a copied interpreter would not find its libraries */
        doctor_remedy(line,
                      "As root, install that interpreter with the script's packages below /opt or "
                      "/usr, and test the script with it. Only then %s",
                      advise_first_line(doctor, verdict->script).text);
    else if (verdict->is_runner)
        doctor_remedy(
            line,
            "Replace %s in the configuration with one that root has installed, such as in /usr/bin",
            verdict->file);
    else if (doctor->status->container)
        doctor_remedy(line, "Mount %s from a file that every user may read and execute",
                      verdict->file);
    else
        doctor_advise(line, "%s", advise_copy(doctor, verdict, nullptr).text);
}

/* --- repairing it in place --- */

/* Returns false, and advises nothing, if `path` is a directory of someone else or a link. */
static bool advise_protection(const char *path, uid_t trusted, struct doctor_line *line)
{
    const struct word word = quote(path);
    const struct passwd *own = getpwnam(CONF_USER);
    struct stat status;

    if (lstat(path, &status) < 0 || !(S_ISREG(status.st_mode) || strcmp(path, OWN_DIRECTORY) == 0))
        return false;
    if (status.st_uid == 0 || status.st_uid == trusted)
        doctor_remedy(line, "Run 'chmod go-w %s'", word.text);
    else if (own != nullptr && status.st_uid == own->pw_uid) /* the daemon must keep its access */
        doctor_remedy(line, "Run 'chown root:" CONF_USER " %s && chmod g+rX,go-w %s'", word.text,
                      word.text);
    else
        doctor_remedy(line, "Run 'chown root %s && chmod go-w %s'", word.text, word.text);
    return true;
}

/* Could another user of the file lose access if root became its owner? */
static bool needs_its_owner(const struct doctor *doctor, const struct runnable *verdict)
{
    const mode_t open_to_all = S_IROTH | S_IXOTH;
    struct stat status;

    return stat(verdict->file, &status) == 0 && status.st_uid != 0 &&
           status.st_uid != verdict->uid && (status.st_mode & open_to_all) != open_to_all &&
           find_runners(doctor, verdict).gid != 0;
}

/* Formats a command that changes a script. A container's script is a bind mount, so it is changed
 * on the host. sed replaces the file, and the container sees the new one only after a restart. */
static struct advice_text advise_change(const struct doctor *doctor, const char *command,
                                        const char *path)
{
    if (!doctor->status->container)
        return advice_format("'%s %s'", command, quote(path).text);
    return advice_format("'%s FILE' on the host for the file that is mounted at %s, then %s",
                         command, path, doctor_advise_restart(doctor).text);
}

/* `purpose` begins the sentence. `program` is for sed, and is quoted for a shell. */
static void advise_edit(const struct doctor *doctor, const struct runnable *verdict,
                        const char *purpose, const char *program, struct doctor_line *line)
{
    const struct advice_text command = advice_format("sed -i --follow-symlinks %s", program);

    if (is_keepalived_running(doctor))
        doctor_remedy(line, "keepalived may still run this script, so change only a copy. %s, %s",
                      purpose, advise_copy(doctor, verdict, command.text).text);
    else
        doctor_remedy(line, "%s, run %s", purpose,
                      advise_change(doctor, command.text, faulty_file(verdict)).text);
}

static void advise_for_missing(const struct doctor *doctor, const struct runnable *verdict,
                               struct doctor_line *line)
{
    if (verdict->script[0] == '\0')
        doctor_remedy(line, "Install %s, or correct or remove it in the configuration",
                      verdict->file);
    else if (strchr(verdict->file, '\r') != nullptr)
        advise_edit(doctor, verdict, "To remove its Windows line endings", "\"s/\\r$//\"", line);
    else
        doctor_remedy(line, "Install %s, or %s", verdict->file,
                      advise_first_line(doctor, verdict->script).text);
}

/* Returns a program for sed that makes line `number` the first, without what precedes its #. */
static struct advice_text move_up(unsigned number)
{
    if (number == 1)
        return advice_format("\"1s/^[^#]*//\"");
    return advice_format("\"1,%u{H;1h;d};%u{s/^[^#]*//;G}\"", number - 1, number);
}

static void advise_interpreter(const struct doctor *doctor, const struct runnable *verdict,
                               struct doctor_line *line)
{
    const struct shebang found = shebang_choose(verdict->file);
    const struct advice_text program =
        found.line != 0 ? move_up(found.line) : advice_format("1i#\\!%s", found.interpreter);
    const char *purpose =
        found.line != 0 ? "To move its #! line to the very beginning" : "If it is a shell script";

    if (found.is_installed)
        advise_edit(doctor, verdict, purpose, program.text, line);
    else
        doctor_remedy(line,
                      "The script seems to need %s, which is not installed. Install that and run "
                      "%s again, or configure another script",
                      found.interpreter, doctor_quote(doctor, RUN_DOCTOR).text);
}

void runnable_remedy_add(const struct doctor *doctor, const struct runnable *verdict,
                         struct doctor_line *line)
{
    switch (verdict->obstacle) {
    case RUNNABLE_YES:
    case RUNNABLE_UNKNOWN:
        break;
    case RUNNABLE_NO_USER:
        doctor_remedy(line, "Create that user, or correct `user` in the configuration");
        break;
    case RUNNABLE_MISSING:
        advise_for_missing(doctor, verdict, line);
        break;
    case RUNNABLE_NOT_EXECUTABLE:
        doctor_remedy(line, "Run %s", advise_change(doctor, "chmod a+x", verdict->file).text);
        break;
    case RUNNABLE_NO_INTERPRETER:
        advise_interpreter(doctor, verdict, line);
        break;
    case RUNNABLE_OUT_OF_REACH:
        advise_other_place(doctor, verdict, line);
        break;
    case RUNNABLE_EXPOSED:
        if (needs_its_owner(doctor, verdict) ||
            !advise_protection(verdict->exposed, verdict->uid, line))
            advise_other_place(doctor, verdict, line);
        break;
    case RUNNABLE_CONF_EXPOSED:
        if (!advise_protection(verdict->exposed, 0, line))
            doctor_remedy(line, "Keep the configuration itself in " OWN_DIRECTORY ", not below %s",
                          verdict->exposed);
        break;
    }
}
