// SPDX-License-Identifier: MIT
#include "webhook/bulletin.h"

#include "ipc/checker.h"
#include "text/buffer.h"
#include "text/utf8.h"

#include <stdlib.h>
#include <string.h>

#define NAMES_SHOWN_MAX 3 /* further names in a sentence are only counted */
#define PREDICATE_MAX   (2 * IPC_REASON_MAX + 3 * CONF_NAME_MAX + 64)
#define TEST_EVENT      "test"

/* A sentence is the names, a verb and the rest. In the rest, %h is the holder, %n this node, and %f
 * the number of failures. %r is the reason, if any, after a colon, and %b after "because". */
struct wording {
    const char *event;
    const char *singular;
    const char *plural;
    const char *rest;
};

static const struct wording wordings[ITEM_KIND_COUNT] = {
    [ITEM_DOWN] = {"down", "is", "are", "down%r"},
    [ITEM_STILL_DOWN] = {"down", "is", "are", "still down%r"},
    [ITEM_SERVED] = {"served", "is", "are", "served again, by %h"},
    [ITEM_MAYBE_SERVED] = {"served", "is", "are", "probably served again, by %h%r"},
    [ITEM_MOVED] = {"holding", "is", "are", "now held by %h%r"},
    [ITEM_FLAPPING] = {"flapping", "is", "are",
                       "flapping, so further changes will be summarized%r"},
    [ITEM_STABLE] = {"stable", "has", "have", "stopped flapping, after %f failures"},
    [ITEM_NODE_LOST] = {"node_lost", "is", "are", "lost%r"},
    [ITEM_NODE_BACK] = {"node_back", "is", "are", "back"},
    [ITEM_NODE_REMOVED] = {"removed", "is", "are", "no longer in the cluster"},
    [ITEM_ISOLATED] = {"isolated", "hears", "hear",
                       "no other node, and cannot tell whether the VIPs are served"},
    [ITEM_CONNECTED] = {"connected", "hears", "hear", "the other nodes again"},
    [ITEM_SINGLE] = {"removed", "is", "are", "now the only node of its cluster"},
    [ITEM_SEVERAL_PRIMARIES] = {"several_primaries", "has", "have", "several primaries%r"},
    [ITEM_ONE_PRIMARY] = {"one_primary", "no longer has", "no longer have", "several primaries"},
    [ITEM_FAULT] = {"fault", "cannot be", "cannot be", "held by %n%r"},
    [ITEM_FAULT_OVER] = {"standby", "can be", "can be", "held by %n again"},
    [ITEM_CHECK_FAILED] = {"health", "fails", "fail", "on %n%r"},
    [ITEM_CHECK_PASSES] = {"health", "works", "work", "again on %n"},
    [ITEM_CHECK_REMOVED] = {"removed", "no longer applies", "no longer apply", "to %n"},
    [ITEM_UNPROTECTED] = {"unprotected", "is", "are", "unprotected, but served by %h%r"},
    [ITEM_STILL_UNPROTECTED] = {"unprotected", "is", "are",
                                "still unprotected, but served by %h%r"},
    [ITEM_PROTECTED] = {"protected", "is", "are", "protected again, and served by %h"},
    [ITEM_AS_INTENDED] = {"served", "is", "are", "served by %h, as intended%r"},
    [ITEM_UNUSED] = {"unused", "is", "are", "no longer in use"},
    [ITEM_HELD] = {"served", "is", "are", "served by %h"},
    [ITEM_GAINED] = {"holding", "is", "are", "now held by %n%r"},
    [ITEM_RELEASED] = {"standby", "is", "are", "no longer held by %n%r"},
    [ITEM_CONFLICT] = {"conflict", "has", "have", "an address conflict%r"},
    [ITEM_REASSERTED] = {"reassert", "is", "are", "still held by %n%r"},
};

static const struct wording brief_move = {"holding", "is", "are",
                                          "now held by %h; %n was briefly the holder%b"};

static const char *const nouns[SUBJECT_KIND_COUNT] = {
    [SUBJECT_VIP] = "VIP",     [SUBJECT_NODE] = "node", [SUBJECT_CONTACT] = "node",
    [SUBJECT_CHECK] = "check", [SUBJECT_FAULT] = "VIP", [SUBJECT_ROLE] = "VIP",
};

struct draft {
    const struct ipc_situation *now;
    const struct item *items;
    size_t count;
    char *text; /* BULLETIN_TEXT_MAX bytes */
};

static const struct wording *wording_of(const struct draft *draft, const struct item *item)
{
    if (item->kind == ITEM_MOVED && strcmp(item->subject->holder, draft->now->self) != 0)
        return &brief_move;
    return &wordings[item->kind];
}

static void write_placeholder(const struct draft *draft, const struct item *item, char letter,
                              char ret[static PREDICATE_MAX])
{
    if (letter == 'h')
        (void)buffer_append_or_mark(ret, PREDICATE_MAX, "%s", item->subject->holder);
    else if (letter == 'n')
        (void)buffer_append_or_mark(ret, PREDICATE_MAX, "%s", draft->now->self);
    else if (letter == 'f')
        (void)buffer_append_or_mark(ret, PREDICATE_MAX, "%u", item->failures);
    else if (item->reason[0] != '\0')
        (void)buffer_append_or_mark(ret, PREDICATE_MAX, "%s%s", letter == 'b' ? ", because " : ": ",
                                    item->reason);
}

static void write_rest(const struct draft *draft, const struct item *item,
                       char ret[static PREDICATE_MAX])
{
    ret[0] = '\0';
    for (const char *at = wording_of(draft, item)->rest; *at != '\0'; at++)
        if (*at == '%')
            write_placeholder(draft, item, *++at, ret);
        else
            (void)buffer_append_or_mark(ret, PREDICATE_MAX, "%c", *at);
    if (item->past_outage != nullptr)
        (void)buffer_append_or_mark(ret, PREDICATE_MAX, "; %s", item->past_outage);
}

static bool share_sentence(const struct draft *draft, const struct item *a, const struct item *b)
{
    char rest_a[PREDICATE_MAX];
    char rest_b[PREDICATE_MAX];

    if (a->kind != b->kind || a->subject->kind != b->subject->kind)
        return false;
    write_rest(draft, a, rest_a);
    write_rest(draft, b, rest_b);
    return strcmp(rest_a, rest_b) == 0;
}

static bool starts_sentence(const struct draft *draft, const struct item *item)
{
    for (const struct item *earlier = draft->items; earlier < item; earlier++)
        if (share_sentence(draft, earlier, item))
            return false;
    return true;
}

/* Lists the subjects of the sentence that `first` starts, and returns their number. */
static unsigned write_names(const struct draft *draft, const struct item *first,
                            char ret[static BULLETIN_TEXT_MAX])
{
    char name[IPC_HOOK_NAME_MAX];
    unsigned count = 0;

    ret[0] = '\0';
    for (const struct item *item = first; item < draft->items + draft->count; item++)
        if (share_sentence(draft, first, item) && ++count <= NAMES_SHOWN_MAX)
            (void)buffer_append_or_mark(
                ret, BULLETIN_TEXT_MAX, "%s%s", count > 1 ? ", " : "",
                ipc_hook_call_name(item->subject->name, item->subject->service, name));
    if (count > NAMES_SHOWN_MAX)
        (void)buffer_append_or_mark(ret, BULLETIN_TEXT_MAX, " and %u more",
                                    count - NAMES_SHOWN_MAX);
    return count;
}

static void write_sentence(const struct draft *draft, const struct item *first)
{
    const struct wording *wording = wording_of(draft, first);
    char names[BULLETIN_TEXT_MAX];
    char rest[PREDICATE_MAX];
    const bool is_plural = write_names(draft, first, names) > 1;

    write_rest(draft, first, rest);
    (void)buffer_append_or_mark(draft->text, BULLETIN_TEXT_MAX, "%s%s%s %s %s %s",
                                buffer_separator(draft->text, "; "), nouns[first->subject->kind],
                                is_plural ? "s" : "", names,
                                is_plural ? wording->plural : wording->singular, rest);
}

/* A phone shows only the beginning, so what clients notice comes before its cause. */
static void write_sentences(const struct draft *draft, bool of_vips)
{
    for (unsigned kind = 0; kind < ITEM_KIND_COUNT; kind++) {
        for (const struct item *item = draft->items; item < draft->items + draft->count; item++)
            if (item->kind == kind && (item->subject->kind == SUBJECT_VIP) == of_vips &&
                starts_sentence(draft, item))
                write_sentence(draft, item);
    }
}

/* A crash gets a sentence of its own, so that nobody reads it as part of a check's output. */
static void write_crash(const struct draft *draft)
{
    for (const struct item *item = draft->items; item < draft->items + draft->count; item++) {
        if (item->follows_crash) {
            (void)buffer_append_or_mark(
                draft->text, BULLETIN_TEXT_MAX,
                "; node %s has restarted after an unclean shutdown, such as a crash or power cut",
                draft->now->self);
            return;
        }
    }
}

static void set_state(struct fact *fact, const char *state)
{
    ipc_text_set(fact->state, sizeof fact->state, state);
}

static void describe_call(const struct ipc_hook_call *call, struct fact *ret)
{
    const size_t size = call->address_count * sizeof call->addresses[0];

    set_state(ret, call->state);
    memcpy(ret->vip, call->vip, sizeof ret->vip);
    memcpy(ret->service, call->service, sizeof ret->service);
    memcpy(ret->holder, call->holder, sizeof ret->holder);
    memcpy(ret->check, call->check, sizeof ret->check);
    memcpy(ret->peer, call->peer, sizeof ret->peer);
    ret->addresses = size > 0 ? malloc(size) : nullptr;
    if (ret->addresses != nullptr) {
        memcpy(ret->addresses, call->addresses, size);
        ret->address_count = call->address_count;
    }
}

static void describe_vip(const struct ipc_situation *now, const struct ipc_subject *subject,
                         struct fact *ret)
{
    memcpy(ret->vip, subject->name, sizeof ret->vip);
    memcpy(ret->service, subject->service, sizeof ret->service);
    memcpy(ret->holder, subject->holder, sizeof ret->holder);
    set_state(ret, strcmp(subject->holder, now->self) == 0 ? "holding" : "standby");
}

/* As for the hook, a message about no VIP in particular describes one that is held. */
static void describe_any_vip(const struct ipc_situation *now, struct fact *ret)
{
    set_state(ret, "standby");
    for (unsigned i = 0; i < now->count && ret->holder[0] == '\0'; i++)
        if (now->subjects[i].kind == SUBJECT_VIP)
            describe_vip(now, &now->subjects[i], ret);
}

static void describe_item(const struct draft *draft, const struct item *item, struct fact *ret)
{
    const struct ipc_subject *subject = item->subject;

    ret->event = wording_of(draft, item)->event;
    ret->is_first_hold = item->kind == ITEM_MOVED && subject->moves.is_first != 0;
    ipc_text_set(ret->reason, sizeof ret->reason, item->reason);
    if (item->call != nullptr) {
        describe_call(item->call, ret);
    } else if (subject->kind == SUBJECT_CHECK) {
        memcpy(ret->check, subject->name, sizeof ret->check);
        set_state(ret, subject->condition == CONDITION_IMPAIRED ? "failed" : "ok");
    } else if (subject->kind == SUBJECT_NODE || subject->kind == SUBJECT_CONTACT) {
        memcpy(ret->peer, subject->name, sizeof ret->peer);
        describe_any_vip(draft->now, ret);
    } else {
        describe_vip(draft->now, subject, ret);
        memcpy(ret->check, subject->check, sizeof ret->check);
    }
    if (item->kind == ITEM_FAULT)
        set_state(ret, "fault");
    if (item->kind == ITEM_SINGLE)
        ret->peer[0] = '\0'; /* the others were removed, not this node */
    if (item->kind == ITEM_FLAPPING)
        ret->holder[0] = '\0'; /* the next moves get no message */
}

static void add_fact(const struct draft *draft, const struct item *item, struct bulletin *ret)
{
    if (ret->first.event == nullptr)
        describe_item(draft, item, &ret->first);
    else if (ret->others != nullptr)
        describe_item(draft, item, &ret->others[ret->other_count++]);
}

static bool is_one_sided(const struct ipc_situation *now, const struct item *items, size_t count)
{
    /* A move is never withdrawn: it has happened, whichever node was cut off. The same is true of
     * the hook's events about this node. */
    for (const struct item *item = items; item < items + count; item++)
        if (item->kind == ITEM_MOVED || item->kind == ITEM_FLAPPING ||
            (item->call != nullptr && item->kind != ITEM_NODE_LOST))
            return false;
    return now->is_alone != 0;
}

void bulletin_write(const struct ipc_situation *now, const struct item *items, size_t count,
                    struct bulletin *ret)
{
    const struct draft draft = {now, items, count, ret->text};

    *ret =
        (struct bulletin){.is_one_sided = is_one_sided(now, items, count),
                          .others = count > 1 ? calloc(count - 1, sizeof *ret->others) : nullptr};
    memcpy(ret->node, now->self, sizeof ret->node);
    for (unsigned kind = 0; kind < ITEM_KIND_COUNT; kind++)
        for (const struct item *item = items; item < items + count; item++)
            if (item->kind == kind)
                add_fact(&draft, item, ret);
    write_sentences(&draft, true);
    write_sentences(&draft, false);
    write_crash(&draft);
    utf8_clean(ret->text); /* truncation may have split a character */
}

void bulletin_write_test(const struct ipc_situation *now, struct bulletin *ret)
{
    *ret = (struct bulletin){.first = {.event = TEST_EVENT, .reason = "requested by an operator"},
                             .text = "this is a test message: requested by an operator"};
    memcpy(ret->node, now->self, sizeof ret->node);
    describe_any_vip(now, &ret->first);
}

bool bulletin_is_test(const struct bulletin *bulletin)
{
    return strcmp(bulletin->first.event, TEST_EVENT) == 0;
}

void bulletin_update(struct bulletin *bulletin, const struct ipc_situation *now)
{
    for (size_t i = 0; i <= bulletin->other_count; i++) {
        struct fact *fact = i == 0 ? &bulletin->first : &bulletin->others[i - 1];
        const struct ipc_subject *vip = ipc_find_subject(now, SUBJECT_VIP, fact->vip);

        if ((bulletin->is_overdue || fact->is_first_hold) && strcmp(fact->event, "holding") == 0 &&
            vip != nullptr && strcmp(vip->holder, now->self) != 0)
            fact->event = "held";
    }
}

void bulletin_free(struct bulletin *bulletin)
{
    free(bulletin->first.addresses);
    bulletin->first.addresses = nullptr;
    for (size_t i = 0; i < bulletin->other_count; i++)
        free(bulletin->others[i].addresses);
    free(bulletin->others);
    bulletin->others = nullptr;
    bulletin->other_count = 0;
}
