// SPDX-License-Identifier: MIT
/*
 * Shell completion. The scripts in scripts/completion call `vipgossip --complete WORD...`, so they
 * always know the same commands and options as the program.
 */
#include "commands.h"

#include "ipc/control.h"
#include "shared/table.h"
#include "status/snapshot.h"
#include "text/utf8.h"

#include <string.h>

#define COMPLETE_FILES ":files"

/* The command line up to the word being completed. */
struct line {
    const struct command *command;
    bool has_command; /* true for an unknown command too */
    const char *socket;
    const struct option_row *row; /* the option that `word` is the value of, or nullptr */
    const char *word;             /* typed so far */
    const char *before;           /* a prefix such as "--vip=" */
    int before_length;
};

static void offer(const struct line *line, const char *word, const char *help, FILE *out)
{
    if (strncmp(word, line->word, strlen(line->word)) == 0)
        (void)fprintf(out, "%.*s%s\t%.*s\n", line->before_length, line->before, word,
                      options_summary(help), help);
}

static void offer_commands(const struct line *line, FILE *out)
{
    for (const struct command *row = command_rows; row->name != nullptr; row++)
        offer(line, row->name, row->help, out);
}

static void offer_options(const struct line *line, FILE *out)
{
    const unsigned flags = FLAGS_COMMON | (line->command != nullptr ? line->command->flags : 0);

    for (const struct option_row *row = option_rows; row->name != nullptr; row++) {
        const char letter[] = {'-', row->letter, '\0'};
        char name[40];

        if ((flags & row->flag) == 0)
            continue;
        (void)snprintf(name, sizeof(name), "--%s", row->name);
        offer(line, name, row->help, out);
        if (row->letter != 0)
            offer(line, letter, row->help, out);
    }
}

/* Offers a name from the daemon, without letting control characters reach the shell. */
static void offer_name(const struct line *line, const char *name, const char *detail, FILE *out)
{
    char clean[TABLE_CELL_BYTES];

    (void)snprintf(clean, sizeof(clean), "%s", name);
    utf8_clean(clean);
    offer(line, clean, snapshot_text_or(detail, ""), out);
}

/* Offers the daemon's VIPs with their holders, or its nodes with their states. */
static void offer_names(const struct line *line, bool of_vips, FILE *out)
{
    struct client_error error;
    struct snapshot *facts = snapshot_fetch(line->socket, &error);

    if (facts != nullptr && of_vips)
        EACH_VIP (vip, facts)
            offer_name(line, vip->name, vip->holder, out);
    else if (facts != nullptr)
        EACH_NODE (node, facts)
            offer_name(line, node->name, snapshot_node_states[node->state], out);
    snapshot_free(facts);
}

/* Offers the words of `choices`, which are separated by spaces or bars. */
static void offer_choices(const struct line *line, const char *choices, FILE *out)
{
    for (const char *next = choices; *next != '\0'; next += strspn(next, " |")) {
        const size_t length = strcspn(next, " |");
        char word[40];

        (void)snprintf(word, sizeof(word), "%.*s", (int)length, next);
        offer(line, word, "", out);
        next += length;
    }
}

static void offer_values(const struct line *line, FILE *out)
{
    const char *value = line->row->value;

    if (line->row->choices != nullptr)
        offer_choices(line, line->row->choices, out);
    else if (strcmp(value, "NAME") == 0)
        offer_names(line, true, out);
    else if (strcmp(value, "FILE") == 0 || strcmp(value, "PATH") == 0)
        (void)fprintf(out, COMPLETE_FILES "\n");
}

static void offer_operands(const struct line *line, FILE *out)
{
    const struct command *command = line->command;
    char steps[80];

    if (strcmp(command->operand, "COMMAND") == 0)
        offer_commands(line, out);
    else if (strcmp(command->operand, "NODE") == 0)
        offer_names(line, false, out);
    else if (sscanf(command->usage, "%*s %79[a-z|-]", steps) == 1) /* "migrate prepare|finish" */
        offer_choices(line, steps, out);
    else
        (void)fprintf(out, COMPLETE_FILES "\n");
}

static void scan_word(struct line *line, const char *word)
{
    if (line->row != nullptr) {
        if (line->row->flag == FLAG_SOCKET)
            line->socket = word;
        line->row = nullptr;
    } else if (word[0] == '-') {
        const struct option_row *row = options_find(word);

        line->row = row != nullptr && row->value != nullptr ? row : nullptr;
    } else if (!line->has_command) {
        line->has_command = true;
        line->command = commands_find(word);
    }
}

/* Records the word being completed, which may be an option with a value: "--vip=in". */
static void scan_last_word(struct line *line, const char *word)
{
    const char *equals = strchr(word, '=');
    char name[40];

    line->word = word;
    line->before = "";
    if (line->row != nullptr || equals == nullptr || strncmp(word, "--", 2) != 0)
        return;
    (void)snprintf(name, sizeof(name), "%.*s", (int)(equals - word), word);
    line->row = options_find(name);
    if (line->row != nullptr && line->row->value == nullptr)
        line->row = nullptr;
    if (line->row != nullptr) {
        line->before = word;
        line->before_length = (int)(equals - word) + 1;
        line->word = equals + 1;
    }
}

int complete_print(char *const words[], FILE *out)
{
    struct line line = {.socket = CONTROL_SOCKET_DEFAULT};

    if (words[0] == nullptr)
        return CLI_USAGE;
    for (; words[1] != nullptr; words++)
        scan_word(&line, words[0]);
    scan_last_word(&line, words[0]);
    if (line.row != nullptr)
        offer_values(&line, out);
    else if (line.word[0] == '-')
        offer_options(&line, out);
    else if (!line.has_command)
        offer_commands(&line, out);
    else if (line.command != nullptr && line.command->operand != nullptr)
        offer_operands(&line, out);
    return CLI_DONE;
}
