// SPDX-License-Identifier: MIT
#include "keyword.h"

#include "value.h"

#include <string.h>

enum fate {
    TAKEN,    /* another file of this folder takes it over, or it says nothing that is needed */
    LEFT_OUT, /* as NOTE_LEFT_OUT */
    LOOK,     /* as NOTE_LOOK */
};

#define UNKNOWN_SHOWN_MAX 3 /* lines of a file that is something else */

struct keyword {
    const char *name;
    enum fate fate;
    const char *reason;
};

#define ANNOUNCED                                                                              \
    "a new holder announces its VIPs at once and after 50 ms, 200 ms, 1 s and 5 s, and after " \
    "every conflict"
#define MAC                                                                            \
    "a VIP has the MAC address of its node, and a new holder tells the neighbours by " \
    "gratuitous ARP"
#define VRRP    "is about the datagrams of VRRP, which vipgossip does not send"
#define WATCHED "every interface with a VIP is watched by netlink"
#define NO_MAIL                                                                              \
    "vipgossip sends no mail: ask 'vipgossip status' from your monitoring, or let the hook " \
    "scripts/hooks/webhook tell of each change"
#define SERVERS                                                                                  \
    "vipgossip balances no load: HAProxy, ipvsadm or the routing mesh of a Docker Swarm do, or " \
    "keepalived itself with a file that has only such sections"
#define HOST "belongs into the network configuration of the host, which does not change with a VIP"

static const struct keyword sections[] = {
    {"global_defs", TAKEN, NULL},
    {"vrrp_instance", TAKEN, NULL},
    {"vrrp_sync_group", TAKEN, NULL},
    {"vrrp_script", TAKEN, NULL},
    {"vrrp_track_process", TAKEN, NULL},
    {"vrrp_track_file", TAKEN, NULL},
    {"track_file", TAKEN, NULL},
    {"virtual_server", LOOK, SERVERS},
    {"virtual_server_group", LOOK, SERVERS},
    {"SSL", LEFT_OUT, "is for virtual_server"},
    {"local_address_group", LOOK, SERVERS},
    {"static_ipaddress", LOOK, HOST},
    {"static_routes", LOOK, HOST},
    {"static_rules", LOOK, HOST},
    {"track_group", LEFT_OUT, "is for static_ipaddress, static_routes and static_rules"},
    {"garp_group", LEFT_OUT, ANNOUNCED},
    {"linkbeat_interfaces", LEFT_OUT, WATCHED},
    {"linkbeat_use_polling", LEFT_OUT, WATCHED},
    {"interface_up_down_delays", LOOK,
     "write a check with interface = NAME, and rise and fall for the delays"},
    {"bfd_instance", LOOK,
     "the nodes notice each other's death by themselves; for a router write a check with gateway = "
     "ADDRESS"},
    {"net_namespace", LOOK,
     "write NetworkNamespacePath=/run/netns/NAME into a drop-in of vipgossipd.service"},
    {"net_namespace_ipvs", LEFT_OUT, "is for virtual_server"},
    {"namespace_with_ipsets", LEFT_OUT, "vipgossip needs no ipset"},
    {"instance", LOOK, "several daemons on one host differ in port, control_socket and state_dir"},
    {"use_pid_dir", LEFT_OUT, "vipgossipd has no pid file"},
    {"child_wait_time", LEFT_OUT, "vipgossipd ends at once"},
    {NULL, TAKEN, NULL},
};

/* Those of global_defs that are not here are about mail, logs, servers, or the process itself. */
static const struct keyword globals[] = {
    {"startup_script", LOOK, "write ExecStartPre= into a drop-in of vipgossipd.service"},
    {"shutdown_script", LOOK, "write ExecStopPost= into a drop-in of vipgossipd.service"},
    {"lvs_sync_daemon", LOOK, "start it on every node: ipvsadm --start-daemon"},
    {"notify_fifo", LOOK, "read 'vipgossip events --follow --json'"},
    {"vrrp_notify_fifo", LOOK, "read 'vipgossip events --follow --json'"},
    {"enable_snmp_vrrp", LOOK, "there is no SNMP; see 'vipgossip metrics'"},
    {"enable_snmp_keepalived", LOOK, "there is no SNMP; see 'vipgossip metrics'"},
    {"enable_snmp_rfc", LOOK, "there is no SNMP; see 'vipgossip metrics'"},
    {"enable_traps", LOOK, "there is no SNMP; the hook tells of each change"},
    {"enable_dbus", LOOK, "there is no D-Bus; see 'vipgossip status --json'"},
    {"vrrp_garp_master_delay", LEFT_OUT, ANNOUNCED},
    {"vrrp_garp_master_repeat", LEFT_OUT, ANNOUNCED},
    {"vrrp_garp_master_refresh_repeat", LEFT_OUT, ANNOUNCED},
    {"vrrp_garp_lower_prio_delay", LEFT_OUT, ANNOUNCED},
    {"vrrp_garp_lower_prio_repeat", LEFT_OUT, ANNOUNCED},
    {"vrrp_garp_interval", LEFT_OUT, ANNOUNCED},
    {"vrrp_gna_interval", LEFT_OUT, ANNOUNCED},
    {"vrrp_min_garp", LEFT_OUT, ANNOUNCED},
    {"vrrp_garp_extra_if", LEFT_OUT, "announce_refresh is for every interface of a VIP"},
    {"vrrp_startup_delay", LEFT_OUT, "a node that starts asks the others before it takes a VIP"},
    {"vrrp_delay_after_boot", LEFT_OUT,
     "a node that starts asks the others before it takes a VIP, and waits for its interfaces"},
    {"vrrp_mcast_group4", LEFT_OUT, VRRP},
    {"vrrp_mcast_group6", LEFT_OUT, VRRP},
    {"vrrp_down_timer_adverts", LEFT_OUT,
     "a node is dead within two intervals, and when its neighbours do not hear it either"},
    {"vrrp_rt_priority", LEFT_OUT, "realtime = true is there for a host that is always busy"},
    {NULL, TAKEN, NULL},
};

static const struct keyword instance[] = {
    {"state", TAKEN, NULL},
    {"interface", TAKEN, NULL},
    {"virtual_router_id", TAKEN, NULL},
    {"priority", TAKEN, NULL},
    {"advert_int", TAKEN, NULL},
    {"authentication", TAKEN, NULL},
    {"auth_type", TAKEN, NULL},
    {"auth_pass", TAKEN, NULL},
    {"auth_hmac", TAKEN, NULL},
    {"unicast_src_ip", TAKEN, NULL},
    {"mcast_src_ip", TAKEN, NULL},
    {"unicast_peer", TAKEN, NULL},
    {"virtual_ipaddress", TAKEN, NULL},
    {"virtual_ipaddress_excluded", TAKEN, NULL},
    {"nopreempt", TAKEN, NULL},
    {"preempt", TAKEN, NULL},
    {"preempt_delay", TAKEN, NULL},
    {"track_interface", TAKEN, NULL},
    {"track_script", TAKEN, NULL},
    {"track_process", TAKEN, NULL},
    {"track_file", TAKEN, NULL},
    {"track_bfd", LOOK,
     "the nodes notice each other's death by themselves; for a router write a check with gateway = "
     "ADDRESS"},
    {"notify", TAKEN, NULL},
    {"notify_master", TAKEN, NULL},
    {"notify_backup", TAKEN, NULL},
    {"notify_fault", TAKEN, NULL},
    {"notify_master_rx_lower_pri", TAKEN, NULL},
    {"notify_stop", LOOK,
     "is not called: a holder that stops does what notify_backup did; for more write ExecStopPost= "
     "into a drop-in of vipgossipd.service"},
    {"notify_deleted", LOOK,
     "is not called: the holder of a VIP that is removed does what notify_backup did"},
    {"notify_priority_changes", LEFT_OUT, "'vipgossip events' has them"},
    {"garp_master_refresh", TAKEN, NULL},
    {"garp_master_delay", LEFT_OUT, ANNOUNCED},
    {"garp_master_repeat", LEFT_OUT, ANNOUNCED},
    {"garp_master_refresh_repeat", LEFT_OUT, ANNOUNCED},
    {"garp_lower_prio_delay", LEFT_OUT, ANNOUNCED},
    {"garp_lower_prio_repeat", LEFT_OUT, ANNOUNCED},
    {"garp_extra_if", LEFT_OUT, "announce_refresh is for every interface of a VIP"},
    {"vmac_garp_intvl", LEFT_OUT, "announce_refresh is for every interface of a VIP"},
    {"use_vmac", LEFT_OUT, MAC},
    {"use_vmac_addr", LEFT_OUT, MAC},
    {"vmac_xmit_base", LEFT_OUT, MAC},
    {"use_ipvlan", LEFT_OUT, MAC},
    {"smtp_alert", LOOK, NO_MAIL},
    {"virtual_routes", TAKEN, NULL},
    {"virtual_rules", LOOK,
     "set the rules on every node for good: they do no harm where the VIP is not"},
    {"dont_track_primary", LOOK, "a node whose interface has no carrier does not hold the VIP"},
    {"linkbeat_use_polling", LEFT_OUT, WATCHED},
    {"track_src_ip", LEFT_OUT, "a node without its own address is not heard, and holds nothing"},
    {"vrf", LOOK, "a VIP belongs to an interface; write that one"},
    {"accept", TAKEN, NULL},
    {"no_accept", LOOK, "a holder answers for its VIP; refuse that in the firewall"},
    {"no_virtual_ipaddress", LOOK,
     "a VIP has an address; where a cloud moves it, the hook scripts/hooks/move-address does"},
    {"promote_secondaries", LEFT_OUT, "a VIP that goes takes no other address away"},
    {"lvs_sync_daemon_interface", LOOK, "start it on every node: ipvsadm --start-daemon"},
    {"version", TAKEN, NULL},
    {"native_ipv6", LEFT_OUT, VRRP},
    {"unicast_ttl", LEFT_OUT, VRRP},
    {"unicast_fault_no_peer", LEFT_OUT, VRRP},
    {"check_unicast_src", LEFT_OUT, VRRP},
    {"old_unicast_checksum", LEFT_OUT, VRRP},
    {"v3_checksum_as_v2", LEFT_OUT, VRRP},
    {"mcast_dst_ip", LEFT_OUT, VRRP},
    {"skip_check_adv_addr", LEFT_OUT, VRRP},
    {"strict_mode", LEFT_OUT, VRRP},
    {"lower_prio_no_advert", LEFT_OUT, VRRP},
    {"higher_prio_send_advert", LEFT_OUT, VRRP},
    {"owner_ignore_adverts", LEFT_OUT, VRRP},
    {"kernel_rx_buf_size", LEFT_OUT, VRRP},
    {"down_timer_adverts", LEFT_OUT,
     "a node is dead within two intervals, and when its neighbours do not hear it either"},
    {"timer_expired_backup", LEFT_OUT, "a holder that was late asks the others before it goes on"},
    {"thread_timer_expired", LEFT_OUT, "a holder that was late asks the others before it goes on"},
    {"debug", LEFT_OUT, "log_level = \"debug\" is for the whole daemon"},
    {NULL, TAKEN, NULL},
};

static const struct keyword group[] = {
    {"group", TAKEN, NULL},
    {"track_interface", TAKEN, NULL},
    {"track_script", TAKEN, NULL},
    {"track_process", TAKEN, NULL},
    {"track_file", TAKEN, NULL},
    {"notify", TAKEN, NULL},
    {"notify_master", TAKEN, NULL},
    {"notify_backup", TAKEN, NULL},
    {"notify_fault", TAKEN, NULL},
    {"global_tracking", LEFT_OUT, "a check is for every VIP of a group"},
    {"sync_group_tracking_weight", LEFT_OUT, "weights count in groups, too"},
    {NULL, TAKEN, NULL},
};

static const struct keyword script[] = {
    {"script", TAKEN, NULL},
    {"interval", TAKEN, NULL},
    {"timeout", TAKEN, NULL},
    {"weight", TAKEN, NULL},
    {"rise", TAKEN, NULL},
    {"fall", TAKEN, NULL},
    {"user", TAKEN, NULL},
    {"init_fail", LEFT_OUT, "a node takes no VIP before its checks have a result"},
    {NULL, TAKEN, NULL},
};

static const struct keyword process[] = {
    {"process", TAKEN, NULL},
    {"weight", TAKEN, NULL},
    {"delay", TAKEN, NULL},
    {"terminate_delay", TAKEN, NULL},
    {"fork_delay", TAKEN, NULL},
    {"quorum", LOOK, "process = NAME asks for one process; for more write a check with exec"},
    {"quorum_max", LOOK, "process = NAME asks for one process; for fewer write a check with exec"},
    {"param_match", LOOK, "process = NAME does not look at arguments; a check with exec can"},
    {"full_command", LOOK, "process = NAME does not look at arguments; a check with exec can"},
    {NULL, TAKEN, NULL},
};

static const struct keyword file[] = {
    {"file", TAKEN, NULL},
    {"weight", TAKEN, NULL},
    {"init_file", LEFT_OUT, "a file that is missing counts as 0"},
    {NULL, TAKEN, NULL},
};

/* The keywords of each section; the last one stands for those of global_defs. */
static const struct {
    const char *section;
    const struct keyword *keywords;
} tables[] = {
    {"vrrp_instance", instance},     {"vrrp_sync_group", group}, {"vrrp_script", script},
    {"vrrp_track_process", process}, {"vrrp_track_file", file},  {"track_file", file},
    {"global_defs", globals},
};

static const struct keyword *find(const struct keyword *table, const char *name)
{
    while (table->name != NULL && strcmp(table->name, name) != 0)
        table++;
    return table->name != NULL ? table : NULL;
}

static const struct keyword *table_of(const char *section)
{
    for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++) {
        if (strcmp(tables[i].section, section) == 0)
            return tables[i].keywords;
    }
    return NULL;
}

static void say(struct notes *notes, const struct statement *statement,
                const struct keyword *keyword, const void *subject)
{
    const struct note what = {
        .weight = keyword != NULL && keyword->fate == LEFT_OUT ? NOTE_LEFT_OUT : NOTE_LOOK,
        .place = statement->place,
        .subject = subject,
    };

    if (keyword == NULL)
        note_add(notes, &what, "%.80s: keepalived has no such keyword here; it was passed over",
                 statement->text);
    else if (keyword->fate != TAKEN)
        note_add(notes, &what, "%.80s: %s", keyword->name, keyword->reason);
}

/* "smtp_alert false" and the like say that something is not wanted. */
static bool is_off(const struct statement *statement)
{
    static const char *const words[] = {"false", "off", "no"};

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strcmp(tree_word(statement, 1), words[i]) == 0)
            return true;
    }
    return false;
}

/* A holder that ends becomes a standby first, so this program is called then. */
static bool repeats_backup(const struct statement *section, const struct statement *statement)
{
    const struct statement *backup = value_find(section, "notify_backup");

    return backup != NULL && strncmp(statement->words[0], "notify_", strlen("notify_")) == 0 &&
           strcmp(tree_word(statement, 1), tree_word(backup, 1)) == 0 &&
           strcmp(tree_word(statement, 2), tree_word(backup, 2)) == 0;
}

void keyword_note_sections(struct notes *notes, const struct statement *root)
{
    const struct statement *last = NULL;
    unsigned unknown = 0;

    for (const struct statement *one = root->child; one != NULL; one = one->next) {
        const struct keyword *known = find(sections, one->words[0]);
        if (known != NULL || ++unknown <= UNKNOWN_SHOWN_MAX)
            say(notes, one, known, NULL);
        else
            last = one;
        /* The other sections are looked into where they become a part of the result. */
        if (table_of(one->words[0]) == group || table_of(one->words[0]) == globals)
            keyword_note(notes, one, NULL);
    }
    if (last != NULL)
        note_add(notes, &(struct note){.weight = NOTE_LOOK, .place = last->place},
                 "%u more lines up to this one belong to no keepalived.conf; they were passed over",
                 unknown - UNKNOWN_SHOWN_MAX);
}

void keyword_note(struct notes *notes, const struct statement *section, const void *subject)
{
    const struct keyword *table = table_of(section->words[0]);

    for (const struct statement *one = section->child; table != NULL && one != NULL;
         one = one->next) {
        const struct keyword *known = find(table, one->words[0]);
        /* A sync group has the settings of an instance, too, in files that people write. */
        if (known == NULL && table == group)
            known = find(instance, one->words[0]);
        if (!is_off(one) && !repeats_backup(section, one) && (known != NULL || table != globals))
            say(notes, one, known, subject);
    }
}
