// SPDX-License-Identifier: MIT
/*
 * These commands are pasted by root, so they change only the file at fault or our own directory.
 * Any other directory may be somebody's home, so a program is copied out of it instead.
 */
#include "runnable_remedy.h"

#include "text/buffer.h"

#include <grp.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define OWN_DIRECTORY "/etc/vipgossip"
/* Not in PATH, where a copy could hide or overwrite another program. */
#define COPIES OWN_DIRECTORY "/scripts"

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
            (unsigned char)*text > ASCII_MAX || strchr(PLAIN_BYTES, *text) != NULL;

        (void)buffer_append_whole(ret.text, sizeof(ret.text), "%s%c", is_plain ? "" : "\\", *text);
    }
    return ret;
}

/* --- copying a program --- */

/* Turns /home/pi/role.sh into COPIES/home-pi/role.sh, so that the copy keeps its name and does not
 * replace that of a script from elsewhere. */
static struct word name_copy(const char *path)
{
    struct word ret = {COPIES "/"};
    const char *last = strrchr(path, '/');

    for (const char *at = path + 1; *at != '\0'; at++)
        (void)buffer_append(ret.text, sizeof(ret.text), "%c", *at == '/' && at != last ? '-' : *at);
    return ret;
}

/* A script may contain a password, so its copy is public only if the script is. */
static struct advice_text choose_permissions(const struct runnable *verdict)
{
    char name[] = "";
    char why[DOCTOR_WHY_MAX];
    const struct passwd anyone = {.pw_name = name, .pw_uid = (uid_t)-1, .pw_gid = (gid_t)-1};
    struct stat status;

    if (stat(verdict->file, &status) == 0 && (status.st_mode & S_IROTH) != 0 &&
        !doctor_is_closed(verdict->file, &anyone, why))
        return advice_format("-m 755");
    const struct group *group = getgrgid(verdict->gid);
    return group != NULL ? advice_format("-m 750 -g %s", quote(group->gr_name).text)
                         : advice_format("-m 750 -g %u", (unsigned)verdict->gid);
}

/* Returns whether the configuration has the path as a whole string, which sed can replace. */
static bool is_replaceable(const struct doctor *doctor, const char *path)
{
    char string[PATH_MAX + 2];

    (void)snprintf(string, sizeof(string), "\"%s\"", path);
    return doctor->file != NULL && strpbrk(path, SED_BYTES) == NULL &&
           doctor_file_mentions(doctor, doctor->file, string);
}

static void advise_copy(const struct doctor *doctor, const struct runnable *verdict,
                        struct doctor_line *line)
{
    const struct word from = quote(verdict->file);
    const struct word to = quote(name_copy(verdict->file).text);
    char text[sizeof(line->remedy)] = "";

    (void)buffer_append(text, sizeof(text), "Run 'install %s -D %s %s",
                        choose_permissions(verdict).text, from.text, to.text);
    if (is_replaceable(doctor, verdict->file))
        (void)buffer_append(
            text, sizeof(text),
            " && sed -i --follow-symlinks s,\\\"%s\\\",\\\"%s\\\",g %s' to use a copy", from.text,
            to.text, quote(doctor->file).text);
    else
        (void)buffer_append(text, sizeof(text), "', and configure that copy");
    if (doctor->status->is_known)
        (void)buffer_append(text, sizeof(text), ", then %s",
                            advice_apply(doctor->status, ADVICE_HERE).text);
    doctor_remedy(line, "%s. If the program needs files beside it, copy them too", text);
}

static void advise_other_place(const struct doctor *doctor, const struct runnable *verdict,
                               struct doctor_line *line)
{
    if (verdict->script[0] != '\0') /* a copied interpreter would not find its libraries */
        doctor_remedy(line, "Change the first line of %s to an interpreter in /usr/bin",
                      verdict->script);
    else if (verdict->is_runner)
        doctor_remedy(
            line,
            "Replace %s in the configuration with one that root has installed, such as in /usr/bin",
            verdict->file);
    else if (doctor->status->container)
        doctor_remedy(line, "Mount %s from a file that every user may read and execute",
                      verdict->file);
    else
        advise_copy(doctor, verdict, line);
}

/* --- repairing it in place --- */

/* Returns false, and advises nothing, if `path` is a directory of someone else or a link. */
static bool advise_protection(const char *path, uid_t trusted, struct doctor_line *line)
{
    const struct word word = quote(path);
    struct stat status;

    if (lstat(path, &status) < 0 || !(S_ISREG(status.st_mode) || strcmp(path, OWN_DIRECTORY) == 0))
        return false;
    if (status.st_uid == 0 || status.st_uid == trusted)
        doctor_remedy(line, "Run 'chmod go-w %s'", word.text);
    else
        doctor_remedy(line, "Run 'chown root %s && chmod go-w %s'", word.text, word.text);
    return true;
}

static void advise_for_missing(const struct runnable *verdict, struct doctor_line *line)
{
    if (verdict->script[0] == '\0')
        doctor_remedy(line, "Install %s, or correct or remove it in the configuration",
                      verdict->file);
    else if (strchr(verdict->file, '\r') != NULL)
        doctor_remedy(
            line,
            "Run 'sed -i --follow-symlinks \"s/\\r$//\" %s' to remove its Windows line endings",
            quote(verdict->script).text);
    else
        doctor_remedy(line, "Install %s, or correct the first line of %s", verdict->file,
                      verdict->script);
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
        advise_for_missing(verdict, line);
        break;
    case RUNNABLE_NOT_EXECUTABLE:
        if (doctor->status->container)
            doctor_remedy(line,
                          "On the host, run 'chmod a+x FILE' for the file that is mounted at %s",
                          verdict->file);
        else
            doctor_remedy(line, "Run 'chmod a+x %s'", quote(verdict->file).text);
        break;
    case RUNNABLE_NO_INTERPRETER:
        doctor_remedy(line,
                      "If it is a shell script, run 'sed -i --follow-symlinks 1i#\\!/bin/sh %s'",
                      quote(verdict->file).text);
        break;
    case RUNNABLE_OUT_OF_REACH:
        advise_other_place(doctor, verdict, line);
        break;
    case RUNNABLE_EXPOSED:
        if (!advise_protection(verdict->exposed, verdict->uid, line))
            advise_other_place(doctor, verdict, line);
        break;
    case RUNNABLE_CONF_EXPOSED:
        if (!advise_protection(verdict->exposed, 0, line))
            doctor_remedy(line, "Keep the configuration itself in " OWN_DIRECTORY ", not below %s",
                          verdict->exposed);
        break;
    }
}
