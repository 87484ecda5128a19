// SPDX-License-Identifier: MIT
#include "status/network.h"

#include "text/utf8.h"

#include <string.h>

/* Returns `glue` and the advice to apply the configuration, or "" if no daemon runs. */
static struct advice_text advise_applying(const struct snapshot *facts, const char *glue,
                                          const char *node)
{
    if (!facts->is_known)
        return (struct advice_text){""};
    return advice_format("%s%s", glue, advice_apply(facts, node).text);
}

struct advice_text advice_for_no_network(const struct snapshot *facts, const char *node,
                                         const char *setting)
{
    return advice_format(
        "if the address is wrong, correct it in %s on every node%s. If it is right, give %s an "
        "address in that network%s; set %s only if a router sends the address there",
        advice_configuration(facts), advise_applying(facts, ", and ", ADVICE_EACH).text, node,
        facts->environment ? ""
                           : ", or leave this node out of the VIP's " SETTING("nodes")
                             " on every node",
        setting);
}

struct advice_text advice_for_missing_link(const struct snapshot *facts, const char *node)
{
    return advice_format("create the interface, or correct its name in %s%s",
                         advice_configuration(facts), advise_applying(facts, " and ", node).text);
}

struct advice_text advice_for_down_link(const char *interface, const char *node)
{
    return advice_format("run " COMMAND("ip link set %s up")
                         " on %s, and restore its static routes, which the kernel has dropped",
                         interface, node);
}

struct advice_text advice_for_no_ipv6(const char *interface, const char *node)
{
    return advice_format("run " COMMAND("sysctl -w net.ipv6.conf.%s.disable_ipv6=0")
                         " on %s",
                         advice_sysctl_name(interface).text, node);
}

struct advice_text advice_sysctl_name(const char *interface)
{
    struct advice_text ret = advice_format("%s", interface);

    for (char *dot = strchr(ret.text, '.'); dot != nullptr; dot = strchr(dot, '.'))
        *dot = '/';
    return ret;
}

struct advice_text advice_for_no_host(const char *host)
{
    return advice_format("power on %s, or check its cable and IP address", host);
}

struct advice_text advice_for_clone(const struct snapshot *facts, const char *host)
{
    return advice_format("%s, then give it an address and a name of its own",
                         advice_disable(facts, host).text);
}

struct advice_text advice_for_own_address(const struct snapshot *facts)
{
    return advice_format("give the VIP an unused address in %s on every node, and %s",
                         advice_configuration(facts), advice_restart(facts, ADVICE_HERE).text);
}

struct advice_text advice_delete_address(const struct conf_address *address, const char *interface)
{
    struct advice_text ret =
        advice_format("ip addr del %s dev %s", CONF_NETWORK_STRING(address), interface);

    utf8_clean(ret.text);
    return ret;
}
