// SPDX-License-Identifier: MIT
#include "plan/program.h"

#include "common/array.h"
#include "conf/conf.h"
#include "script/ping.h"
#include "script/script.h"

#include <limits.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *program_name(const struct words *words)
{
    return basename(words_at(words, 0));
}

static bool is_shell_syntax(const char *word)
{
    return value_is_in("| || && ; & ", word) || word[strspn(word, "12&")] == '>' ||
           strncmp(word, "$(", 2) == 0 || word[0] == '`';
}

/* Returns true if an argument is a path. The file or socket may be readable by root only. */
static bool names_a_file(const struct words *words)
{
    for (unsigned i = 1; i < words->count; i++) {
        const char *equals = strchr(words->all[i], '=');
        const char *path =
            equals != nullptr && words->all[i][0] == '-' ? equals + 1 : words->all[i];

        if (path[0] == '/' && strcmp(path, "/dev/null") != 0)
            return true;
    }
    return false;
}

/* Returns true for programs that are known to behave the same for every user. */
static bool needs_no_privileges(const struct words *words)
{
    const char *name = program_name(words);
    const char *verb = words_at(words, words_at(words, 1)[0] == '-' ? 2 : 1);

    if (strcmp(name, "systemctl") == 0)
        return strncmp(verb, "is-", 3) == 0 || strcmp(verb, "status") == 0;
    return value_is_in("curl dig echo false host logger nc ncat nslookup pgrep pidof true ",
                       name) &&
           !names_a_file(words);
}

static const char *user_of(struct plan *plan, const struct program_site *site, const char *own)
{
    const struct statement *global = plan_globals(plan, site->node).script_user;

    if (own[0] != '\0')
        return own;
    /* script_user applies only to scripts that come after it in the file. */
    if (global != nullptr && global->word_count > 1 && !tree_comes_after(global, site->statement))
        return global->words[1];
    return plan_is_local(plan, site->node) && getpwnam("keepalived_script") != nullptr
               ? "keepalived_script"
               : "root";
}

/* Explains why keepalived 2 does not run the command, or returns nullptr. */
static const char *why_not_run(const struct words *words, const char *user)
{
    if (value_is_in("[[ ! if for while exit cd . source ", words->all[0]))
        return "keepalived 2 disables it, because it runs scripts without a shell";
    if (value_is_in("master backup fault stop up down MASTER BACKUP FAULT STOP ", user))
        return "keepalived ignores it, because it reads a second word outside quotes as a user";
    return nullptr;
}

static const char **exec_of(struct plan *plan, const struct program_site *site,
                            const struct words *words)
{
    const char *path = words->all[0];

    /* "</PATH" passes if the file can be opened. */
    if (path[0] == '<')
        return plan_concat(
            plan, (const char *const[]){"/usr/bin/test", "-r", nullptr},
            (const char *const[]){path[1] != '\0' ? path + 1 : words_at(words, 1), nullptr});
    /* env searches PATH, and runs a script without #! in a shell; keepalived does both. */
    if (path[0] != '/' || (plan_is_local(plan, site->node) && local_lacks_interpreter(path)))
        return plan_concat(plan, (const char *const[]){"/usr/bin/env", nullptr}, words->all);
    return plan_concat(plan, words->all, nullptr);
}

static void note_shell_syntax(struct plan *plan, const struct program_site *site,
                              const struct words *words)
{
    const struct note what = {.severity = NOTE_REVIEW, .place = site->statement->place};
    const char *path = words->all[0];
    const char *name = tree_quote(plan->arena, path);

    for (unsigned i = 1; i < words->count; i++) {
        if (!is_shell_syntax(words->all[i]))
            continue;
        note_add(
            plan->notes, &what,
            "%.80s: keepalived 2 passes '%.20s' as an argument, and so does the result. To use "
            "a shell, write exec = {\"/bin/sh\", \"-c\", \"COMMAND\"} instead.",
            name, words->all[i]);
        break;
    }
    if (plan_is_local(plan, site->node) && path[0] != '<' &&
        local_find_program(plan->arena, path) == nullptr)
        note_add(
            plan->notes, &what,
            "%.80s is not an executable on this host. keepalived ignores such a script, but in "
            "the result it fails. Install it, or remove its section.",
            name);
}

const char *program_quote(struct plan *plan, const struct statement *statement)
{
    return arena_format(plan->arena, "%s %s in %s", statement->words[0],
                        tree_quote(plan->arena, tree_word(statement, 1)),
                        tree_word(statement->parent, 1));
}

const char *program_script(const struct program *program)
{
    const struct words *words = &program->words;
    const bool is_argument =
        value_is_in("sh bash ", program_name(words)) && words_at(words, 1)[0] == '/';

    return words_at(words, is_argument ? 1 : 0);
}

bool program_search(struct plan *plan, const struct statement *statement, struct program *ret)
{
    struct words line;

    *ret = (struct program){};
    if (!words_split(plan->arena, statement->text, &line) ||
        !words_split(plan->arena, words_at(&line, 1), &ret->words) || ret->words.count == 0)
        return false;
    const char *path = program_script(ret);

    ret->reliance = reliance_find(plan->arena, &ret->words, statement->place.file);
    ret->is_suspect = !ret->reliance.is_read && path[0] == '/' && access(path, R_OK) < 0;
    return true;
}

bool program_may_stop(const struct program *program)
{
    return program->reliance.is_found || program->is_suspect;
}

struct stops program_find_stops(const struct program *program, enum stops_scope scope)
{
    const char *mention = program->reliance.place.file;
    /* A path need not be executable yet, and a name is looked up. */
    const char *words[WORDS_MAX + 2] = {program->words.all[0][0] == '/' ? "sh" : "env"};
    char copy[PATH_MAX];

    /* Another host's script may have been copied along with its configuration. */
    if (mention != nullptr && access(program_script(program), F_OK) < 0 &&
        realpath(mention, copy) != nullptr)
        return stops_find((const char *const[]){"sh", copy, nullptr}, scope);
    memcpy(words + 1, program->words.all, program->words.count * sizeof(words[0]));
    return stops_find(words, scope);
}

bool program_read(struct plan *plan, const struct program_site *site, struct program *ret)
{
    const struct note what = {.severity = NOTE_REVIEW, .place = site->statement->place};
    const char *name = program_quote(plan, site->statement);
    struct words line;

    if (!program_search(plan, site->statement, ret) ||
        !words_split(plan->arena, site->statement->text, &line)) {
        note_add(plan->notes, &what,
                 "%.80s: not converted. The command is empty or too long, or has an unclosed quote "
                 "or a control character. Put it into a script.",
                 name);
        return false;
    }
    const char *own = !site->is_check         ? words_at(&line, 2)
                      : site->user != nullptr ? tree_word(site->user, 1)
                                              : "";
    const char *user = user_of(plan, site, own);
    if (why_not_run(&ret->words, user) != nullptr) {
        note_add(plan->notes, &what, "%.80s: not converted; %s.", name,
                 why_not_run(&ret->words, user));
        return false;
    }
    if (site->is_check && line.count > 2)
        note_add(plan->notes, &what,
                 "%.80s: keepalived ignores arguments outside quotes, and so does the result.",
                 name);
    note_shell_syntax(plan, site, &ret->words);
    ret->exec = exec_of(plan, site, &ret->words);
    /* Even nobody gains privileges through sudo, or through ping's file capability. */
    ret->runs_ping = ret->exec != nullptr && ping_is_run_by(ret->exec);
    if (ret->runs_ping || strcmp(program_name(&ret->words), "sudo") == 0 ||
        (strcmp(user, "nobody") != 0 && !needs_no_privileges(&ret->words)))
        ret->user = plan_name(plan->arena, user)[0] != '\0' ? plan_name(plan->arena, user) : "root";
    ret->is_suspect &= site->is_check && ret->user != nullptr;
    return ret->exec != nullptr;
}

void program_note_user(struct plan *plan, const struct program *program, const struct place *place)
{
    if (program->user == nullptr)
        return;
    note_add(
        plan->notes, REVIEW_AT(*place),
        "%.80s ran as %s, and now runs without privileges%s. To keep its user, run: " SCRIPT_ENABLE,
        tree_quote(plan->arena, program->words.all[0]), program->user,
        program->runs_ping ? ", which ping needs" : "");
}

/* Programs that test whether a process runs. */
static const struct finder {
    const char *program;
    const char *options;  /* options that do not change the test */
    const char *required; /* options needed to match exact names and send no signal */
} finders[] = {
    {"killall", "0qe", "0"},
    {"pidof", "sxq", ""},
    {"pgrep", "xon", "x"},
    {"pkill", "0x", "0x"},
};

static bool is_name(const char *text)
{
    return text[0] != '\0' && text[0] != '-' &&
           strspn(text, VALUE_ALPHANUMERICS "._-") == strlen(text);
}

static const char *find_process_name(const struct finder *finder, const struct words *words)
{
    char seen[WORDS_MAX + 1] = "";
    const char *ret = nullptr;

    for (unsigned i = 1; i < words->count; i++) {
        const char *word = words->all[i];

        if (word[0] == '-' && strlen(word) == 2 && strchr(finder->options, word[1]) != nullptr)
            seen[strlen(seen)] = word[1];
        else if (ret == nullptr && is_name(word))
            ret = word;
        else
            return nullptr;
    }
    return strspn(finder->required, seen) == strlen(finder->required) ? ret : nullptr;
}

static bool find_process(const struct words *words, struct builtin_check *ret)
{
    for (size_t i = 0; i < ARRAY_SIZE(finders); i++)
        if (strcmp(program_name(words), finders[i].program) == 0)
            *ret = (struct builtin_check){.key = "process",
                                          .value = find_process_name(&finders[i], words)};
    return ret->value != nullptr;
}

static bool set_endpoint(struct arena *arena, const char *host, const char *port,
                         struct builtin_check *ret)
{
    char unused_host[CONF_HOST_MAX + 1];
    uint16_t unused_port;
    struct conf_address address;
    const bool is_v6 = conf_address_parse(host, &address) && address.family == AF_INET6;

    ret->key = "tcp";
    ret->value = is_v6 ? arena_format(arena, "[%s]:%s", host, port)
                       : arena_format(arena, "%s:%s", host, port);
    return (is_v6 || is_name(host)) && conf_split_host_port(ret->value, unused_host, &unused_port);
}

/* Recognises "</dev/tcp/HOST/PORT". */
static bool find_dev_tcp(struct arena *arena, const struct words *words, struct builtin_check *ret)
{
    static const char device[] = "</dev/tcp/";
    const char *line = arena_format(arena, "%s%s", words_at(words, 0), words_at(words, 1));

    if (words->count > 2 || strncmp(line, device, strlen(device)) != 0)
        return false;
    const char *host = line + strlen(device);
    const size_t length = strcspn(host, "/");
    return host[length] == '/' &&
           set_endpoint(arena, arena_text(arena, host, length), host + length + 1, ret);
}

/* Recognises "nc -z [-w SECONDS] HOST PORT". */
static bool find_netcat(struct arena *arena, const struct words *words, struct builtin_check *ret)
{
    bool only_connects = false;
    unsigned i = 1;

    for (; words_at(words, i)[0] == '-'; i++)
        if (value_is_in("-z -zv -vz ", words->all[i]))
            only_connects = true;
        else if (strcmp(words->all[i], "-w") == 0)
            ret->timeout_ms = value_ms(arena, words_at(words, ++i), 0);
        else
            return false;
    return only_connects && i + 2 == words->count &&
           set_endpoint(arena, words->all[i], words->all[i + 1], ret);
}

/* Accepts one plain URL. curl would expand [] and {}, and assumes http without a scheme. */
static bool set_url(struct arena *arena, const char *url, struct builtin_check *ret)
{
    const bool has_scheme = strncmp(url, "http://", 7) == 0 || strncmp(url, "https://", 8) == 0;

    if (ret->value != nullptr || url[0] == '\0' || strchr("-|&;<>", url[0]) != nullptr ||
        strpbrk(url, " []{}") != nullptr || (!has_scheme && strstr(url, "://") != nullptr))
        return false;
    ret->value = has_scheme ? url : arena_format(arena, "http://%s", url);
    return true;
}

static bool find_curl(struct arena *arena, const struct words *words, struct builtin_check *ret)
{
    *ret = (struct builtin_check){.key = "http", .accepts_any_status = true};
    for (unsigned i = 1; i < words->count; i++) {
        const char *word = words->all[i];
        const char *next = words_at(words, i + 1);

        if ((word[0] == '-' && word[1] != '\0' && word[1 + strspn(word + 1, "fksS")] == '\0') ||
            value_is_in("--fail --insecure --silent --show-error ", word)) {
            ret->accepts_any_status &= strchr(word, 'f') == nullptr;
            ret->is_insecure |= strchr(word, 'k') != nullptr || strcmp(word, "--insecure") == 0;
        } else if (value_is_in("-o --output ", word) && strcmp(next, "/dev/null") == 0) {
            i++;
        } else if (value_is_in("-m --max-time ", word) && value_ms(arena, next, 0) > 0) {
            ret->timeout_ms = value_ms(arena, next, 0);
            i++;
        } else if (!set_url(arena, word, ret)) {
            return false;
        }
    }
    ret->is_insecure &= ret->value != nullptr && strncmp(ret->value, "https:", 6) == 0;
    return ret->value != nullptr;
}

bool builtin_find(struct arena *arena, const struct words *words, struct builtin_check *ret)
{
    *ret = (struct builtin_check){};
    if (words_at(words, 0)[0] == '<')
        return find_dev_tcp(arena, words, ret);
    if (strcmp(program_name(words), "curl") == 0)
        return find_curl(arena, words, ret);
    if (value_is_in("nc ncat ", program_name(words)))
        return find_netcat(arena, words, ret);
    return find_process(words, ret);
}
