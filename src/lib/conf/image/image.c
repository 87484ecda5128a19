// SPDX-License-Identifier: MIT
#include "conf/image.h"

#include "parse/value.h"

#include "conf/keywords.h"

#include <stdio.h>
#include <string.h>

#define BLANKS     " \t\r\n"
#define SEPARATORS BLANKS ",\"'[]" /* also quotes (docker --env-file) and JSON brackets */

/*
 * The images' default priorities. Only arcts derives them from the state. Elsewhere a MASTER keeps
 * the address by starting first, which has no counterpart here, so the state breaks the tie.
 *
 * A node without a state has 150, between MASTER and BACKUP, although shawly's image has 100; only
 * arcts' image takes it for a MASTER.
 */
static const uint8_t osixia[IMAGE_STATES] = {150, [IMAGE_MASTER] = 151, [IMAGE_BACKUP] = 149};
static const uint8_t shawly[IMAGE_STATES] = {150, [IMAGE_MASTER] = 151, [IMAGE_BACKUP] = 100};
static const uint8_t arcts[IMAGE_STATES] = {200, [IMAGE_MASTER] = 200, [IMAGE_BACKUP] = 100};

static const char no_program[] = "this image does not run keepalived";
static const char no_file[] = "this image does not use keepalived.conf";

/* visibilityspots' image has the variables and the default priority of osixia's, and adds
 * CHECK_COMMAND. */
const struct image_row image_rows[] = {
    {"UNICAST_PEERS", .role = IMAGE_PEERS},
    {"UNICAST_PEER_#", .role = IMAGE_PEERS},
    {"UNICAST_SRC_IP", .role = IMAGE_SOURCE},
    {"VIRTUAL_IPS", IMAGE_ADDRESSES, .priorities = osixia},
    {"VIRTUAL_IP", IMAGE_ADDRESSES, .priorities = shawly, .differing_default = 100},
    {"VIRTUAL_IPADDRESS_#", IMAGE_ADDRESSES, .priorities = arcts},
    {"VIRTUAL_IPADDRESS_EXCLUDED_#", .role = IMAGE_ADDRESSES},
    /* The mask is ignored: a prefix must match on all nodes, also during an upgrade. */
    {"VIRTUAL_MASK", IMAGE_MASK, .why = "the address of a VIP needs no prefix"},
    {"INTERFACE", .role = IMAGE_INTERFACE},
    {"TRACK_INTERFACE_#", .role = IMAGE_TRACK},
    {"STATE", .role = IMAGE_STATE},
    {"PRIORITY", .role = IMAGE_PRIORITY},
    /* In order of precedence. In some images, ROUTER_ID is the name of the host instead. */
    {"VIRTUAL_ROUTER_ID", .role = IMAGE_ROUTER_ID},
    {"VRID", .role = IMAGE_ROUTER_ID},
    {"ROUTER_ID", .role = IMAGE_ROUTER_ID},
    {"ADVERT_INT", IMAGE_ADVERT,
     .why = "VIPGOSSIP_INTERVAL sets the heartbeat interval, and VIPGOSSIP_PAUSE_TOLERANCE=2800ms "
            "tolerates the pauses that keepalived does by default"},
    {"PASSWORD", .role = IMAGE_PASSWORD},
    {"AUTH_PASS", .role = IMAGE_PASSWORD},
    {"NOTIFY", .role = IMAGE_NOTIFY},
    {"NOTIFY_SCRIPT", .role = IMAGE_NOTIFY},
    {"CHECK_SCRIPT", .role = IMAGE_CHECK_SCRIPT},
    {"CHECK_COMMAND", .role = IMAGE_CHECK_COMMAND},
    {"CHECK_PORT", .role = IMAGE_CHECK_PORT},
    {"CHECK_IP", .role = IMAGE_CHECK_IP},
    {"CHECK_INTERVAL", .role = IMAGE_CHECK_INTERVAL},
    {"CHECK_TIMEOUT", .role = IMAGE_CHECK_TIMEOUT},
    {"CHECK_RISE", .role = IMAGE_CHECK_RISE},
    {"CHECK_FALL", .role = IMAGE_CHECK_FALL},
    {"CHECK_WEIGHT", .role = IMAGE_CHECK_WEIGHT},
    {"NOPREEMPT", .replacement = "VIPGOSSIP_PREEMPT=no"},
    {"PREEMPT", .replacement = "VIPGOSSIP_PREEMPT"},
    {"PREEMPT_DELAY", .replacement = "VIPGOSSIP_PREEMPT_DELAY"},
    {"AUTH_TYPE", .why = "the cluster key authenticates every packet"},
    {"DEBUG", .why = "VIPGOSSIP_LOG_LEVEL=debug logs everything"},
    {"COMMAND_LINE_ARGUMENTS", .why = no_program},
    {"CMD", .why = no_program},
    {"AUTOCONF", .why = no_file},
    {"CUSTOM_CONFIG", .why = no_file},
    {"CONF", .why = no_file},
    {"CONF_TEMPLATE", .why = no_file},
    {"CONF_RELOAD_SCRIPT", .why = no_file},
    {.name = nullptr},
};

const struct image_check image_script_check = {IMAGE_CHECK_SCRIPT, "script", "1", nullptr, "3"};
const struct image_check image_command_check = {IMAGE_CHECK_COMMAND, "command", "2", "2", "2"};
const struct image_check image_port_check = {IMAGE_CHECK_PORT, "port", "1", nullptr, "3"};

static bool matches_row(const char *name, size_t length, const struct image_row *row)
{
    const size_t prefix = strlen(IMAGE_PREFIX);
    const size_t stem = strcspn(row->name, "#");

    if (length < prefix + stem || memcmp(name, IMAGE_PREFIX, prefix) != 0 ||
        memcmp(name + prefix, row->name, stem) != 0)
        return false;
    const size_t rest = length - prefix - stem;
    return row->name[stem] == '#' ? rest > 0 && strspn(name + prefix + stem, "0123456789") >= rest
                                  : rest == 0;
}

const struct image_row *image_find(const char *name, size_t length)
{
    const struct image_row *ret = image_rows;

    while (ret->name != nullptr && !matches_row(name, length, ret))
        ret++;
    return ret;
}

size_t image_trim(const char **text)
{
    const char *begin = *text + strspn(*text, BLANKS);
    size_t length = strlen(begin);

    while (length > 0 && strchr(BLANKS, begin[length - 1]) != nullptr)
        length--;
    const bool is_quoted =
        length >= 2 && (begin[0] == '"' || begin[0] == '\'') && begin[length - 1] == begin[0];
    *text = is_quoted ? begin + 1 : begin;
    return is_quoted ? length - 2 : length;
}

const struct image_variable *image_next(const struct image_variable *from, enum image_role role)
{
    while (from != nullptr && from->row->role != role)
        from = from->next;
    return from;
}

const struct image_variable *image_get(const struct image_variable *all, enum image_role role)
{
    const struct image_variable *ret = nullptr;

    EACH_VARIABLE (one, all, role)
        if (one->text[0] != '\0')
            ret = one;
    return ret;
}

const char *image_text(const struct image_variable *all, enum image_role role,
                       const char *otherwise)
{
    const struct image_variable *found = image_get(all, role);

    return found != nullptr ? found->text : otherwise;
}

bool image_checks_service(const struct image_variable *all)
{
    return image_get(all, IMAGE_CHECK_SCRIPT) != nullptr ||
           image_get(all, IMAGE_CHECK_COMMAND) != nullptr ||
           image_get(all, IMAGE_CHECK_PORT) != nullptr;
}

bool image_is_command(enum image_role role)
{
    return role == IMAGE_NOTIFY || role == IMAGE_CHECK_SCRIPT || role == IMAGE_CHECK_COMMAND;
}

bool image_is_idle(const struct image_variable *all, const struct image_variable *one)
{
    const enum image_role role = one->row->role;

    if (role == IMAGE_CHECK_IP)
        return image_get(all, IMAGE_CHECK_PORT) == nullptr;
    return role >= IMAGE_CHECK_INTERVAL && role <= IMAGE_CHECK_WEIGHT && !image_checks_service(all);
}

enum image_state image_state(const struct image_variable *all)
{
    const char *text = image_text(all, IMAGE_STATE, "");

    if (strcasecmp(text, "MASTER") == 0)
        return IMAGE_MASTER;
    return strcasecmp(text, "BACKUP") == 0 ? IMAGE_BACKUP : IMAGE_NO_STATE;
}

/* Returns the row that identifies the image, or nullptr. */
static const struct image_row *find_image(const struct image_variable *all)
{
    const struct image_row *first = nullptr;

    /* The order of the table decides, because that of the variables may differ between nodes. */
    EACH_VARIABLE (one, all, IMAGE_ADDRESSES)
        if (one->row->priorities != nullptr && (first == nullptr || one->row < first))
            first = one->row;
    return first;
}

uint8_t image_default_priority(const struct image_variable *all)
{
    const struct image_row *image = find_image(all);

    return (image != nullptr ? image->priorities : osixia)[image_state(all)];
}

static bool has_weight(const struct image_variable *all)
{
    struct image_tracked tracked;

    EACH_VARIABLE (one, all, IMAGE_TRACK)
        for (const char *text = one->text; image_next_tracked(&text, &tracked);)
            if (strcmp(tracked.weight, "0") != 0)
                return true;
    return image_checks_service(all) && strcmp(image_text(all, IMAGE_CHECK_WEIGHT, "0"), "0") != 0;
}

/* arcts' image has no nopreempt, and keepalived ignores it with "state MASTER". */
bool image_preempts(const struct image_variable *all)
{
    const struct image_row *image = find_image(all);

    return (image != nullptr && image->priorities == arcts) || image_state(all) == IMAGE_MASTER;
}

bool image_has_nopreempt(const struct image_variable *all)
{
    return !image_preempts(all) && !has_weight(all);
}

uint8_t image_differing_priority(const struct image_variable *all)
{
    const struct image_row *image = find_image(all);
    const bool is_set =
        image_get(all, IMAGE_PRIORITY) != nullptr || image_state(all) != IMAGE_NO_STATE;

    return image == nullptr || is_set ? 0 : image->differing_default;
}

unsigned image_router_id(const struct image_variable *all)
{
    const struct image_row *first = nullptr;
    uint64_t ret = 0;

    EACH_VARIABLE (one, all, IMAGE_ROUTER_ID)
        if ((first == nullptr || one->row < first) &&
            conf_value_number(nullptr, one->text, (struct conf_range){1, 255}, &ret) == 0)
            first = one->row;
    return (unsigned)ret;
}

const struct image_variable *image_interface(const struct image_variable *all)
{
    const struct image_variable *found = image_get(all, IMAGE_INTERFACE);

    return found != nullptr && strcmp(found->text, "auto") != 0 ? found : nullptr;
}

size_t image_next_word(const char **text, char ret[static IMAGE_ITEM_MAX + 1])
{
    const char *begin = *text + strspn(*text, SEPARATORS);
    const size_t length = strcspn(begin, SEPARATORS);

    (void)snprintf(ret, IMAGE_ITEM_MAX + 1, "%.*s", (int)length, begin);
    *text = begin + length;
    return length;
}

/* Several images take lists in Python or JSON syntax, after "#PYTHON2BASH:" or "#JSON2BASH:". The u
 * of a Python 2 string and the dashes of YAML are skipped. */
bool image_next_item(const char **text, char ret[static IMAGE_ITEM_MAX + 1])
{
    static const char mark[] = "2BASH:";
    const char *marked = **text == '#' ? strstr(*text, mark) : nullptr;

    *text = marked != nullptr ? marked + strlen(mark) : *text;
    while (image_next_word(text, ret) > 0)
        if (strcmp(ret, "u") != 0 && strcmp(ret, "-") != 0)
            return true;
    return false;
}

void image_weight(const char *text, char ret[static IMAGE_ITEM_MAX + 1])
{
    const bool is_positive = text[0] != '-' && strcmp(text, "0") != 0;

    (void)snprintf(ret, IMAGE_ITEM_MAX + 1, "%s%.64s", is_positive ? "-" : "", text);
}

/* Like image_next_item(), but skips comments, which end with their line as in keepalived.conf. */
static bool next_outside_comment(const char **text, char ret[static IMAGE_ITEM_MAX + 1])
{
    while (image_next_item(text, ret)) {
        char *comment = strpbrk(ret, "#!");

        if (comment != nullptr) {
            *comment = '\0';
            *text += strcspn(*text, "\n");
        }
        if (ret[0] != '\0')
            return true;
    }
    return false;
}

bool image_next_tracked(const char **text, struct image_tracked *ret)
{
    char word[IMAGE_ITEM_MAX + 1];

    *ret = (struct image_tracked){.weight = "0"};
    if (!next_outside_comment(text, ret->interface))
        return false;
    for (const char *rest = *text; next_outside_comment(&rest, word); *text = rest)
        if (strcmp(word, "weight") == 0 && next_outside_comment(&rest, word))
            image_weight(word, ret->weight);
        else if (strcmp(word, "reverse") == 0)
            ret->is_reverse = true;
        else if (strcmp(word, "noreverse") != 0)
            break;
    return true;
}

struct image_notify image_notify(const char *text)
{
    static const char *const keywords[] = {"notify",       "notify_master", "notify_backup",
                                           "notify_fault", "notify_stop",   nullptr};
    struct image_notify ret = {.keyword = keywords[0], .command = text};
    const size_t first = strcspn(text, BLANKS "\"'\\");
    const char *ends = "\r\n";

    for (const char *const *keyword = keywords; *keyword != nullptr; keyword++) {
        if (strlen(*keyword) != first || strncmp(text, *keyword, first) != 0)
            continue;
        ret.keyword = *keyword;
        ret.command += first + strspn(text + first, BLANKS);
        ends = BLANKS; /* keepalived reads a second word outside quotes as a user */
    }
    if (ret.command[0] == '"' || ret.command[0] == '\'')
        ends = *ret.command++ == '"' ? "\"" : "'";
    ret.length = strcspn(ret.command, ends);
    ret.has_more = strstr(ret.command + ret.length, keywords[0]) != nullptr;
    return ret;
}
