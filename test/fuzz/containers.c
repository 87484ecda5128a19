// SPDX-License-Identifier: MIT
/*
 * What a Docker engine may say about containers. Each line of the input is taken as a list, as an
 * event and as the details of a container. An ID is fit for a URL, and no event makes a service
 * pass: only a list does.
 */
#include "docker_containers.h"
#include "input.h"

#include "common/span.h"

#include <string.h>

static void take(struct containers *containers, const struct containers_input *input)
{
    const bool served = containers_judge(containers, input->name, input->now_ns).serves;
    struct containers next = {.count = 0};
    struct container *container;

    (void)containers_take_event(containers, input);
    MUST(served || !containers_judge(containers, input->name, input->now_ns).serves);
    container = containers_uninspected(containers);
    if (container != NULL)
        containers_take_details(container, input->json, input->length);
    if (containers_add_list(&next, containers, input))
        *containers = next;
    containers_take_similar(containers, input);
    MUST(containers->count <= CONTAINERS_MAX);
    for (unsigned i = 0; i < containers->count; i++)
        MUST(containers->all[i].id[0] != '\0' && strpbrk(containers->all[i].id, "/?#%. ") == NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    struct containers containers = {.count = 0};
    struct containers_input input = {.name = "proxy", .json = (const char *)bytes};

    while (length > 0) {
        const char *end = memchr(input.json, '\n', length);

        input.length = end != NULL ? (size_t)(end + 1 - input.json) : length;
        input.now_ns += NS_PER_S / 2;
        take(&containers, &input);
        input.json += input.length;
        length -= input.length;
    }
    return 0;
}
