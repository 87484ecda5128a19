// SPDX-License-Identifier: MIT
#include "script/executed.h"

#include "common/array.h"
#include "script/script.h"
#include "text/textfile.h"

#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define DEPTH_MAX      16  /* nesting of wrappers and interpreters */
#define FIRST_LINE_MAX 256 /* the kernel's limit */
#define BLANKS         " \t"
#define SEPARATORS     ";&|()\n" /* between shell commands */

/* Patterns for matches(). */
#define ASSIGNMENT   "+([A-Za-z0-9_])=*"
#define KEYWORD      "@(exec|!|{|if|then|elif|else|while|until|do)" /* precedes a command */
#define NUMBER       "+([0-9.])?([smhd])"
#define PLAIN_OPTION "-+([euwx])" /* of an interpreter; takes no value */
#define TEXT_OPTION  "@(-*([0iv])S|--split-string|-c|--command)" /* of a wrapper */
#define EXEC_ZERO    "exec \"$0\" \"$@\""                        /* how KEEPALIVED_NOTIFY is run */

enum role {
    ROLE_WRAPPER,     /* runs the command in its arguments */
    ROLE_LOCKER,      /* a wrapper whose first argument is a lock file */
    ROLE_SHELL,       /* runs a script, or the commands after -c */
    ROLE_INTERPRETER, /* runs a script, unless it is given code or a module */
};

static const struct runner {
    const char *name;
    enum role role;
    const char *code_option;  /* matches the option that supplies inline code */
    const char *value_option; /* matches options whose value may look like a program or script */
} runners[] = {
    {"env", ROLE_WRAPPER, nullptr, "@(-*([0iv])[aCu]|--[acu]*([a-z0]))"},
    {"timeout", ROLE_WRAPPER, nullptr, "@(-*([fpv])s|--s*([a-z]))"},
    {"@(nice|nohup|setsid)", ROLE_WRAPPER, nullptr, nullptr},
    {"flock", ROLE_LOCKER, nullptr, nullptr},
    {"?(a|ba|da|k|z)sh", ROLE_SHELL, "-*([a-zA-Z])c*([a-zA-Z])", "--@(rcfile|init-file)"},
    {"python*([0-9.])", ROLE_INTERPRETER, "-*([bBdEiIOPqsSuvx])[cm]*", nullptr},
    {"perl*([0-9.])", ROLE_INTERPRETER, "-*([0-9aclnpsStTwWX])[eE]*", nullptr},
    {"ruby*([0-9.])", ROLE_INTERPRETER, "-*([0-9acdlnpsvwW])e*", "-r"},
    {"php*([0-9.])", ROLE_INTERPRETER, "-*([nq])r*", "@(-c|--php-ini)"},
    {"node*([0-9.])", ROLE_INTERPRETER, "@(-+([ep])|--eval*|--print*)", "@(-r|--require|--import)"},
};

struct search {
    executed_visitor *visit;
    void *arg;
    const char *script; /* the script whose #! line is being followed, or nullptr */
    unsigned depth;
    bool is_certain_only;
    bool has_other_path; /* PATH may differ from SCRIPT_PATH */
};

static bool check_command(struct search search, const char *program, const char *const *arguments);

static bool matches(const char *pattern, const char *word)
{
    return fnmatch(pattern, word, FNM_EXTMATCH) == 0;
}

static const struct runner *find_runner(const char *program)
{
    const char *slash = strrchr(program, '/');

    for (size_t i = 0; i < ARRAY_SIZE(runners); i++)
        if (matches(runners[i].name, slash != nullptr ? slash + 1 : program))
            return &runners[i];
    return nullptr;
}

static bool takes_value(const struct runner *runner, const char *option)
{
    return runner->value_option != nullptr && matches(runner->value_option, option);
}

static bool visit_program(struct search search, const char *path)
{
    const struct executed_file file = {
        .path = path, .script = search.script, .is_runner = find_runner(path) != nullptr};

    return search.visit(search.arg, &file);
}

static bool visit_script(struct search search, const char *path)
{
    const struct executed_file file = {.path = path, .script = search.script, .is_only_read = true};

    return search.visit(search.arg, &file);
}

/* Visits a path in inline code that is no program now, but might be when the command runs. */
static bool visit_absent(struct search search, const char *path)
{
    const struct executed_file file = {
        .path = path, .script = search.script, .may_be_missing = true};

    return search.is_certain_only ? visit_program(search, path) : search.visit(search.arg, &file);
}

static bool is_file(const char *path)
{
    struct stat status;

    return stat(path, &status) == 0 && S_ISREG(status.st_mode);
}

/* Finds a program as execvp() does. */
static bool find_program(const char *name, char ret[static PATH_MAX])
{
    if (name[0] == '/')
        return snprintf(ret, PATH_MAX, "%s", name) < PATH_MAX && is_file(ret);
    for (const char *at = SCRIPT_PATH; *at != '\0'; at += strspn(at, ":")) {
        const int length = (int)strcspn(at, ":");

        if (snprintf(ret, PATH_MAX, "%.*s/%s", length, at, name) < PATH_MAX && is_file(ret) &&
            access(ret, X_OK) == 0)
            return true;
        at += length;
    }
    return false;
}

/* Returns true for an absolute path, whether or not it exists. A word with a blank is treated as
 * text. */
static bool is_path(const char *word)
{
    return word[0] == '/' && strpbrk(word, BLANKS) == nullptr;
}

static bool check_first_line(struct search search, const char *program)
{
    char line[FIRST_LINE_MAX + 1] = "";
    const char *words[FIRST_LINE_MAX / 2] = {};
    char *rest = line + 2;

    if (textfile_read(program, 0, line, sizeof(line)) < 0)
        return true; /* an unreadable program can only be a binary */
    if (strncmp(line, "#!", 2) != 0)
        return true;
    line[strcspn(line, "\n")] = '\0';
    for (size_t i = 0; i < ARRAY_SIZE(words) - 1; i++)
        words[i] = strtok_r(i == 0 ? line + 2 : nullptr, BLANKS, &rest);
    search.script = program;
    return words[0] == nullptr || words[0][0] != '/' || check_command(search, words[0], words + 1);
}

/* Copies a shell word to `ret` without its quotes. Returns the text after the word. */
static const char *parse_word(const char *text, char *ret)
{
    char quote = '\0';
    int depth = 0; /* nesting of $(...) within the word */

    for (; *text != '\0'; text++) {
        if (quote == '\0' && depth == 0 && *text != '(' &&
            strchr(BLANKS SEPARATORS, *text) != nullptr)
            break;
        if (quote == '\0')
            depth += (*text == '(') - (*text == ')');
        if (*text == quote)
            quote = '\0';
        else if (quote == '\0' && (*text == '"' || *text == '\''))
            quote = *text;
        else if (*text == '\\' && quote != '\'' && text[1] != '\0')
            *ret++ = *++text;
        else if (quote == '\0' && *text == '>' && (text[1] == '&' || text[1] == '|'))
            *ret++ = *text++; /* a redirection, which does not end the command */
        else
            *ret++ = *text;
    }
    *ret = '\0';
    return text;
}

/* Splits the next shell command into `ret`, stopping at the first word that only the shell can
 * expand. "$@" is replaced by `parameters`. `buffer` must be as large as `text`, and `ret`
 * needs room for all words and parameters. Returns the text after the command. */
static const char *parse_command(const char *text, const char *const *parameters, char *buffer,
                                 const char **ret)
{
    size_t count = 0;
    bool is_known = true;

    for (text += strspn(text, BLANKS); strcspn(text, SEPARATORS) > 0;
         text += strspn(text, BLANKS)) {
        text = parse_word(text, buffer);
        if (count == 0 && matches("@(" KEYWORD "|" ASSIGNMENT ")", buffer))
            continue;
        if (is_known && strcmp(buffer, "$@") == 0)
            while (*parameters != nullptr)
                ret[count++] = *parameters++;
        is_known = is_known && strpbrk(buffer, "$`*?[<>") == nullptr;
        if (is_known) {
            ret[count++] = buffer;
            buffer += strlen(buffer) + 1;
        }
    }
    ret[count] = nullptr;
    return text + strspn(text, SEPARATORS);
}

/* Returns whether an inline shell script may work without its first command. */
static bool has_alternative(const char *text)
{
    return matches("*([ \t])if *", text) || matches("*[;\n]*[! \t\n;]*", text) ||
           (matches("*||*", text) && !matches("*|| exit [1-9]", text));
}

static size_t count_words(const char *const *words)
{
    size_t count = 0;

    while (words[count] != nullptr)
        count++;
    return count;
}

/* Checks each command of an inline shell script. Only the first is certain to run. */
static bool check_inline(struct search search, const char *text, const char *const *parameters)
{
    if (search.is_certain_only && has_alternative(text))
        return true;
    char *buffer = malloc(strlen(text) + 1);
    const char **words = calloc(strlen(text) + count_words(parameters) + 1, sizeof(*words));
    bool is_accepted = buffer != nullptr && words != nullptr;
    /* parse_command() takes a case pattern, or an argument within backticks, for a command. */
    const bool may_begin_with_data = !search.is_certain_only && matches("*@(`|case * in)*", text);

    search.has_other_path |= matches("*PATH=*", text);
    while (is_accepted && *text != '\0') {
        char program[PATH_MAX];

        text = parse_command(text, parameters, buffer, words);
        if (words[0] != nullptr && find_program(words[0], program))
            is_accepted = check_command(search, program, words + 1);
        else if (words[0] != nullptr && words[0][0] == '/' && !may_begin_with_data)
            is_accepted = visit_absent(search, words[0]);
        if (search.is_certain_only)
            break;
    }
    free(words);
    free(buffer);
    return is_accepted;
}

/* Returns true for a wrapper's options, numbers and NAME=VALUE. */
static bool is_wrapper_setting(const char *word)
{
    return matches("@([-+0-9]*|.[0-9]*|inf?(inity)|+([!/ \t])=*)", word);
}

/* Returns true for a whole command in one word, as after env -S or flock -c. */
static bool is_command_text(const char *word, const char *before)
{
    return strpbrk(word, BLANKS) != nullptr &&
           (!is_wrapper_setting(word) || matches(TEXT_OPTION, before));
}

/* Returns true if a wrapper cannot find the program either, after find_program() has failed. */
static bool is_certainly_absent(struct search search, const char *word)
{
    return word[0] == '/' || (!search.has_other_path && strchr(word, '/') == nullptr);
}

/* Checks the command that a wrapper runs, skipping its settings and the values of its options. */
static bool check_wrapped(struct search search, const struct runner *runner,
                          const char *const *arguments)
{
    bool has_lock_file = runner->role == ROLE_LOCKER;
    char program[PATH_MAX];

    for (const char *before = ""; *arguments != nullptr; before = *arguments++) {
        const char *word = *arguments;

        if (search.is_certain_only && matches("[0-9]*", word) && !matches(NUMBER, word))
            break; /* this may be the program, such as 7z */
        search.has_other_path |= matches("PATH=*", word);
        if (is_wrapper_setting(word) && !is_command_text(word, before))
            continue;
        if (search.is_certain_only && takes_value(runner, before))
            break;
        if (has_lock_file || takes_value(runner, before)) {
            has_lock_file = false;
            continue;
        }
        if (find_program(word, program))
            return check_command(search, program, arguments + 1);
        if (search.is_certain_only && before[0] != '-')
            return !is_certainly_absent(search, word) || visit_program(search, word);
        if (!search.is_certain_only && is_path(word))
            return visit_program(search, word);
        return !is_command_text(word, before) ||
               check_inline(search, word, (const char *const[]){nullptr});
    }
    return true;
}

/* Checks the script of `sh -c`. `arguments` are the words after -c: more options, the script, $0,
 * and the parameters. */
static bool check_shell_text(struct search search, const char *const *arguments)
{
    while (*arguments != nullptr && (*arguments)[0] == '-')
        arguments++;
    if (*arguments == nullptr)
        return true;
    if (search.is_certain_only && matches(EXEC_ZERO, arguments[0]))
        return check_inline(search, "$@", arguments + 1);
    return check_inline(search, arguments[0], arguments + (arguments[1] != nullptr ? 2 : 1));
}

/* Node.js also looks for the script with ".js" appended. */
static bool may_lack_suffix(const struct runner *runner, const char *script)
{
    return matches(runner->name, "node") && !matches("*js", script);
}

/* Returns true for a path that an interpreter may run. If an option or a relative script may have
 * come before it, a directory is taken for an argument of that. */
static bool is_script(const char *word, bool is_in_doubt)
{
    if (word[0] == '/' && is_file(word))
        return true;
    return is_path(word) && (!is_in_doubt || access(word, F_OK) < 0);
}

/* Checks an interpreter's script: the first word that is neither an option nor an option's
 * value. */
static bool check_script(struct search search, const struct runner *runner,
                         const char *const *arguments)
{
    bool is_in_doubt = false;

    for (const char *before = ""; *arguments != nullptr; before = *arguments++) {
        const char *word = *arguments;

        search.has_other_path |= matches("-*[il]*", word); /* such a shell reads a profile */
        if (matches(runner->code_option, word))
            return runner->role != ROLE_SHELL || check_shell_text(search, arguments + 1);
        if (search.is_certain_only && !matches(PLAIN_OPTION, word))
            return word[0] != '/' || may_lack_suffix(runner, word) || visit_script(search, word);
        if (is_script(word, is_in_doubt)) {
            if (!visit_script(search, word))
                return false;
            if (!takes_value(runner, before))
                break;
        }
        if (!matches("[-+]*", word) && !matches("[-+]*", before))
            break;
        is_in_doubt |= !matches(PLAIN_OPTION, word);
    }
    return true;
}

static bool check_command(struct search search, const char *program, const char *const *arguments)
{
    const struct runner *runner = find_runner(program);

    if (!visit_program(search, program) || ++search.depth > DEPTH_MAX ||
        !check_first_line(search, program))
        return false;
    if (runner == nullptr)
        return true;
    return runner->code_option != nullptr ? check_script(search, runner, arguments)
                                          : check_wrapped(search, runner, arguments);
}

bool executed_visit_possible(const char *const *arguments, executed_visitor *visit, void *arg)
{
    return check_command((struct search){.visit = visit, .arg = arg}, arguments[0], arguments + 1);
}

bool executed_visit_certain(const char *const *arguments, executed_visitor *visit, void *arg)
{
    const struct search search = {.visit = visit, .arg = arg, .is_certain_only = true};

    return check_command(search, arguments[0], arguments + 1);
}

static bool is_usable(void *, const struct executed_file *file)
{
    if (file->is_only_read)
        return access(file->path, R_OK) == 0;
    return file->path[0] == '/' && is_file(file->path) && access(file->path, X_OK) == 0;
}

bool executed_can_start(const char *const *arguments)
{
    return executed_visit_certain(arguments, is_usable, nullptr);
}

static struct executed_script name_script(const char *word, const char *name, size_t length)
{
    struct executed_script ret = {.word = word};

    (void)snprintf(ret.name, sizeof(ret.name), "%.*s", (int)length, name);
    return ret;
}

/* `words` are the inline code, $0 and the parameters. */
static struct executed_script guess_in_code(const char *interpreter, const char *const *words)
{
    const char *code = words[0];

    if (matches(EXEC_ZERO, code) && words[1] != nullptr)
        return executed_guess_script(words + 1);
    if (matches("*@(exec|!) \"$@\"*", code) && words[1] != nullptr && words[2] != nullptr)
        return executed_guess_script(words + 2);
    return code[0] == '/' ? name_script(code, code, strcspn(code, BLANKS SEPARATORS))
                          : name_script(code, interpreter, strlen(interpreter));
}

struct executed_script executed_guess_script(const char *const *arguments)
{
    const struct runner *runner = find_runner(arguments[0]);
    bool has_lock_file = runner != nullptr && runner->role == ROLE_LOCKER;

    for (size_t i = 1; runner != nullptr && arguments[i] != nullptr; i++) {
        const char *word = arguments[i];

        if (runner->code_option != nullptr && matches(runner->code_option, arguments[i - 1]))
            return guess_in_code(arguments[0], arguments + i);
        if (is_wrapper_setting(word))
            continue;
        if (has_lock_file)
            has_lock_file = false;
        else if (arguments[i - 1][0] != '-' || is_path(word))
            return executed_guess_script(arguments + i);
    }
    return name_script(arguments[0], arguments[0], strlen(arguments[0]));
}
