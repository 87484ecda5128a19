// SPDX-License-Identifier: MIT
#include "status/advice.h"

#include "shared/facts.h"

#include <stdio.h>

/* A daemon of an earlier release does not say; its variables name nodes by their addresses. */
bool advice_is_environment(const json_t *facts)
{
    const json_t *node = json_array_get(json_object_get(facts, "nodes"), 0);

    if (json_object_get(facts, "environment") != NULL)
        return facts_is_true(facts, "environment");
    return json_equal(json_object_get(node, "name"),
                      json_array_get(json_object_get(node, "addresses"), 0));
}

bool advice_is_container(const json_t *facts)
{
    if (json_object_get(facts, "container") != NULL)
        return facts_is_true(facts, "container");
    return advice_is_environment(facts);
}

struct wording {
    const char *host;
    const char *container;
};

static struct advice_text phrase(const json_t *facts, struct wording wording, const char *node)
{
    struct advice_text ret;

    (void)snprintf(ret.text, sizeof(ret.text), "%s on %s",
                   advice_is_container(facts) ? wording.container : wording.host, node);
    return ret;
}

struct advice_text advice_restart(const json_t *facts, const char *node)
{
    const struct wording wording = {"run 'systemctl restart vipgossipd'",
                                    "restart the vipgossip container"};

    return phrase(facts, wording, node);
}

struct advice_text advice_start(const json_t *facts, const char *node)
{
    const struct wording wording = {"run 'systemctl start vipgossipd'",
                                    "start the vipgossip container"};

    return phrase(facts, wording, node);
}

struct advice_text advice_disable(const json_t *facts, const char *node)
{
    const struct wording wording = {"run 'systemctl disable --now vipgossipd'",
                                    "remove the vipgossip container"};

    return phrase(facts, wording, node);
}

struct advice_text advice_log(const json_t *facts, const char *node)
{
    const struct wording wording = {"read 'journalctl -u vipgossipd'",
                                    "read the container's log ('docker logs')"};

    return phrase(facts, wording, node);
}

struct advice_text advice_apply(const json_t *facts, const char *node)
{
    const struct wording reload = {"run 'vipgossip reload'", "run 'vipgossip reload'"};
    const struct wording restart = {"run 'systemctl restart vipgossipd'",
                                    "recreate the vipgossip container"};

    return phrase(facts, advice_is_environment(facts) ? restart : reload, node);
}

const char *advice_configuration(const json_t *facts)
{
    return advice_is_environment(facts) ? "the VIPGOSSIP_ variables" : "vipgossip.conf";
}

const char *advice_for_stalls(const json_t *facts)
{
    return advice_is_environment(facts) ? "consider a longer VIPGOSSIP_INTERVAL"
                                        : "consider `realtime = true` or a longer `interval`";
}
