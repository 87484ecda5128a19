// SPDX-License-Identifier: MIT
/*
 * A Compose file or script of any bytes: its YAML tree stays within the limits, and no value breaks
 * out of its statement in the keepalived.conf that is written for it.
 */
#include "base/input.h"
#include "container/container_file.h"
#include "container/container_hosts.h"
#include "container/container_text.h"
#include "container/document.h"
#include "keepalived/expand.h"

#include <string.h>

#include "input.h"

static size_t count_nodes(const struct document_node *first, unsigned depth)
{
    size_t ret = 0;

    for (const struct document_node *one = first; one != nullptr; one = one->next) {
        MUST(depth <= DOCUMENT_DEPTH_MAX && one->key != nullptr && one->text != nullptr);
        MUST(strcmp(one->key, "<<") != 0);
        ret += 1 + count_nodes(one->child, depth + 1);
    }
    return ret;
}

static void check_conf(struct notes *notes, const char *text)
{
    static struct expand expand;

    expand_init(&expand, notes, "");
    expand_read(&expand, "-", text);
    MUST(expand.id_count == 0 && expand.included == nullptr);
    MUST(notes->arena->is_full || expand.tree.depth == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    struct arena arena = {};
    struct notes notes = {.arena = &arena};
    struct containers all = {.notes = &notes, .place = {"-", 0}};
    /* Outside the arena, so that AddressSanitizer sees a read beyond the end. */
    char *text = strndup((const char *)bytes, length);

    MUST(text != nullptr);
    const struct document document = document_read(&arena, text);
    MUST(document.error == nullptr || document.roots == nullptr);
    MUST(count_nodes(document.roots, 0) <= DOCUMENT_NODES_MAX);
    MUST(strlen(container_strip_comments(&arena, text)) == strlen(text));
    container_read_file(&all, source_clean(&arena, text));
    if (note_find_refusal(&notes) == nullptr) {
        struct container_hosts hosts;

        container_hosts_find(&all, false, &hosts);
        for (unsigned i = 0; i < hosts.count; i++)
            check_conf(&notes, hosts.confs[i]);
    }
    free(text);
    arena_clear(&arena);
    return 0;
}
