// SPDX-License-Identifier: MIT
#include "status/advice.h"

#include <stdio.h>

struct wording {
    const char *host;
    const char *container;
};

static struct advice_text phrase(const struct snapshot *facts, struct wording wording,
                                 const char *node)
{
    struct advice_text ret;

    (void)snprintf(ret.text, sizeof(ret.text), "%s on %s",
                   facts->container ? wording.container : wording.host, node);
    return ret;
}

struct advice_text advice_restart(const struct snapshot *facts, const char *node)
{
    const struct wording wording = {"run 'systemctl restart vipgossipd'",
                                    "restart the vipgossip container"};

    return phrase(facts, wording, node);
}

struct advice_text advice_start(const struct snapshot *facts, const char *node)
{
    const struct wording wording = {"run 'systemctl start vipgossipd'",
                                    "start the vipgossip container"};

    return phrase(facts, wording, node);
}

struct advice_text advice_disable(const struct snapshot *facts, const char *node)
{
    const struct wording wording = {"run 'systemctl disable --now vipgossipd'",
                                    "remove the vipgossip container"};

    return phrase(facts, wording, node);
}

struct advice_text advice_log(const struct snapshot *facts, const char *node)
{
    const struct wording wording = {"read 'journalctl -u vipgossipd'",
                                    "read the container's log ('docker logs')"};

    return phrase(facts, wording, node);
}

struct advice_text advice_apply(const struct snapshot *facts, const char *node)
{
    const struct wording reload = {"run 'vipgossip reload'", "run 'vipgossip reload'"};
    const struct wording restart = {"run 'systemctl restart vipgossipd'",
                                    "recreate the vipgossip container"};

    return phrase(facts, facts->environment ? restart : reload, node);
}

const char *advice_configuration(const struct snapshot *facts)
{
    return facts->environment ? "the VIPGOSSIP_ variables" : "vipgossip.conf";
}

const char *advice_for_stalls(const struct snapshot *facts)
{
    return facts->environment ? "consider a longer VIPGOSSIP_INTERVAL"
                              : "consider `realtime = true` or a longer `interval`";
}
