// SPDX-License-Identifier: MIT
#include "container/container_file.h"

#include "container/container_text.h"
#include "container/container_yaml.h"
#include "container/document.h"

#include "common/array.h"

#include <string.h>

/* Returns true if the path at `at` is keepalived.conf, or a directory where an image reads it. */
static bool is_conf_path(const char *at)
{
    static const char file[] = "keepalived.conf";
    static const char *const directories[] = {"/etc/keepalived", "/keepalived/assets",
                                              "/keepalived-conf/assets/confs"};

    for (size_t i = 0; i < ARRAY_SIZE(directories); i++) {
        if (strncmp(at, directories[i], strlen(directories[i])) != 0)
            continue;
        const char *rest = at + strlen(directories[i]);

        /* A longer path names another file there, such as a notify script. */
        return strchr(":,\"' \t\r\n]}", rest[strspn(rest, "/")]) != nullptr;
    }
    return strncmp(at, file, strlen(file)) == 0;
}

static bool has_conf_path(const char *code)
{
    for (const char *at = code; *at != '\0'; at++)
        if (is_conf_path(at))
            return true;
    return false;
}

static bool may_start_container(const char *text)
{
    return strstr(text, CONTAINER_ADDRESS_PREFIX) != nullptr ||
           strstr(text, "services:") != nullptr || strstr(text, "docker run") != nullptr ||
           strstr(text, "podman run") != nullptr;
}

bool container_is_described(struct arena *arena, const char *text)
{
    if (!may_start_container(text))
        return false;
    const char *code = container_strip_comments(arena, text);

    if (strstr(text, CONTAINER_ADDRESS_PREFIX) != nullptr)
        return strstr(code, "vrrp_instance") == nullptr;
    if (strstr(code, "vrrp_") != nullptr || has_conf_path(code))
        return false;
    /* The addresses may be in another file, which a note then reports. */
    return strncmp(code, "services:", strlen("services:")) == 0 ||
           strstr(code, "\nservices:") != nullptr ||
           (strstr(code, "--env-file") != nullptr && strstr(code, "keepalived") != nullptr);
}

bool container_mounts_conf(struct arena *arena, const char *text)
{
    const char *code = may_start_container(text) ? container_strip_comments(arena, text) : "";

    return strstr(code, "vrrp_instance") == nullptr && has_conf_path(code);
}

/* Guesses from the first word whether the text is YAML. Parsing cannot decide that, because a
 * script is often a valid YAML scalar. A Markdown fence counts as YAML, so that a pasted file is
 * not silently searched as text. */
static bool looks_like_yaml(const char *code)
{
    const char *word = code + strspn(code, " \n[");
    const size_t length = strcspn(word, " \n=");
    const char *next = word + length + strspn(word + length, " ");

    if (length == 0)
        return false;
    return strchr("{%&`", word[0]) != nullptr || strspn(word, "-") == length ||
           (length > 1 && word[length - 1] == ':' && word[length] != '=') ||
           (next[0] == ':' && next[1] != '=');
}

static void read_yaml(struct containers *all, const char *text)
{
    const struct document document = document_read(all->notes->arena, text);

    if (document.is_too_large) {
        note_refuse(all->notes, &all->place, "%s", document.error);
        return;
    }
    for (const struct document_node *root = document.roots; root != nullptr; root = root->next)
        container_read_yaml(all, root);
    if (document.error != nullptr) {
        note_add(
            all->notes, REVIEW_AT({all->place.file, document.error_line}),
            "Cannot be read as YAML: %s. It was searched as text, which ignores anchors, "
            "merge keys and the boundaries between services. Compare the result with the file.",
            document.error);
        container_read_text(all, text);
    }
}

void container_read_file(struct containers *all, const char *text)
{
    static const char directory[] = "/container/environment"; /* where osixia reads an env.yaml */
    const char *code = container_strip_comments(all->notes->arena, text);

    if (looks_like_yaml(code))
        read_yaml(all, text);
    else
        container_read_text(all, text);
    if (strstr(code, directory) != nullptr)
        note_add(all->notes, REVIEW_AT(all->place),
                 "A separate file that is mounted in %s is not read. Import that file instead.",
                 directory);
    if (all->variable_count > CONTAINER_VARIABLES_MAX)
        note_refuse(all->notes, &all->place, "the file sets more than 4,096 variables");
}
