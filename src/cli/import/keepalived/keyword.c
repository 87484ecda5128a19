// SPDX-License-Identifier: MIT
/* How each keepalived keyword is converted. A test compares the tables with KEYWORDS.md. */
#include "keepalived/keyword.h"

#include "base/input.h"
#include "base/note.h"
#include "base/value.h"

#include "common/array.h"

#include <limits.h>
#include <string.h>

enum handling {
    CONVERTED, /* another module converts or reports it, or it has no effect on behaviour */
    INFO,      /* gets a NOTE_INFO */
    REVIEW,    /* gets a NOTE_REVIEW */
};

#define UNKNOWN_SHOWN_MAX 3 /* avoids a flood of notes if the wrong file is passed */
/* Converted keywords of which no further word reaches the result. */
#define VALUE_UNUSED "authentication auth_type auth_pass auth_hmac nopreempt preempt accept "

struct keyword {
    const char *name;
    enum handling handling;
    const char *reason;
};

#define WHY_GARP \
    "not needed. A new holder announces its VIPs at once and after 50 ms, 200 ms, 1 s and 5 s."
#define WHY_GARP_REFRESH "not needed. announce_refresh covers every interface of a VIP."
#define WHY_VRRP         "not needed. vipgossip sends no VRRP packets."
#define WHY_LINK_POLLING "not needed. vipgossip watches every interface of a VIP by netlink."
#define WHY_DOWN_TIMER   "not needed. pause_tolerance sets how long a silent holder keeps its VIPs."
#define WHY_MAIL         "not converted. Monitor 'vipgossip status', or send alerts from the hook."
#define WHY_SNMP         "not converted. Use 'vipgossip metrics' or the hook instead of SNMP."
#define WHY_FIFO         "not converted. Read 'vipgossip events --follow --json' instead."
#define WHY_BFD          "not converted. To monitor a router, set gateway = ADDRESS in a check."
#define WHY_IPVS_SYNC    "not converted. Run 'ipvsadm --start-daemon' on every node."
#define WHY_PROCESS_OPTION \
    "not converted. The check passes if any process has the name; use exec for more."
#define WHY_SERVER_OPTION "not needed without virtual_server."
#define WHY_HOST_SETTING                                                                      \
    "not converted. Move it to the network configuration of the host. keepalived removes it " \
    "when it stops, so apply that configuration as soon as 'prepare' or 'finish' has stopped it."

/* The top-level keywords other than the converted sections, which `tables` lists. */
static const struct keyword sections[] = {
    {"virtual_server", CONVERTED, NULL},
    {"virtual_server_group", CONVERTED, NULL},
    {"local_address_group", CONVERTED, NULL},
    {"SSL", INFO, WHY_SERVER_OPTION},
    {"net_namespace_ipvs", INFO, WHY_SERVER_OPTION},
    {"static_ipaddress", REVIEW, WHY_HOST_SETTING},
    {"static_routes", REVIEW, WHY_HOST_SETTING},
    {"static_rules", REVIEW, WHY_HOST_SETTING},
    {"track_group", INFO, "not needed without static addresses, routes and rules."},
    {"garp_group", INFO, WHY_GARP},
    {"linkbeat_interfaces", INFO, WHY_LINK_POLLING},
    {"linkbeat_use_polling", INFO, WHY_LINK_POLLING},
    {"interface_up_down_delays", REVIEW,
     "not converted. Add a check with interface, rise and fall."},
    {"bfd_instance", REVIEW, WHY_BFD},
    {"net_namespace", REVIEW,
     "not converted. Set NetworkNamespacePath= with 'systemctl edit vipgossipd'."},
    {"namespace_with_ipsets", INFO, "not needed. vipgossip uses no ipset."},
    {"instance", REVIEW,
     "not converted. Give each daemon its own port, control_socket and state_dir."},
    {"use_pid_dir", INFO, "not needed. vipgossipd has no PID file."},
    {"child_wait_time", INFO, "not needed."},
    {NULL, CONVERTED, NULL},
};

/* Unlisted global_defs keywords are ignored: they concern mail, logs, IPVS or the process. */
static const struct keyword globals[] = {
    {"script_user", CONVERTED, NULL},
    {"default_interface", CONVERTED, NULL},
    {"vrrp_garp_master_refresh", CONVERTED, NULL},
    {"startup_script", REVIEW,
     "not converted. Set ExecStartPre=+SCRIPT with 'systemctl edit vipgossipd'. The + runs it as "
     "root."},
    {"shutdown_script", REVIEW,
     "not converted. Set ExecStopPost=+SCRIPT with 'systemctl edit vipgossipd'. The + runs it as "
     "root."},
    {"lvs_sync_daemon", REVIEW, WHY_IPVS_SYNC},
    {"notify_fifo", REVIEW, WHY_FIFO},
    {"vrrp_notify_fifo", REVIEW, WHY_FIFO},
    {"enable_snmp_vrrp", REVIEW, WHY_SNMP},
    {"enable_snmp_keepalived", REVIEW, WHY_SNMP},
    {"enable_snmp_rfc", REVIEW, WHY_SNMP},
    {"enable_traps", REVIEW, WHY_SNMP},
    {"smtp_alert", REVIEW, WHY_MAIL},
    {"smtp_alert_vrrp", REVIEW, WHY_MAIL},
    {"enable_dbus", REVIEW, "not converted. Use 'vipgossip status --json' instead of D-Bus."},
    {"vrrp_strict", REVIEW,
     "not converted. keepalived dropped packets addressed to the VIP; the result accepts them."},
    {"vrrp_garp_master_delay", INFO, WHY_GARP},
    {"vrrp_garp_master_repeat", INFO, WHY_GARP},
    {"vrrp_garp_master_refresh_repeat", INFO, WHY_GARP},
    {"vrrp_garp_lower_prio_delay", INFO, WHY_GARP},
    {"vrrp_garp_lower_prio_repeat", INFO, WHY_GARP},
    {"vrrp_garp_interval", INFO, WHY_GARP},
    {"vrrp_gna_interval", INFO, WHY_GARP},
    {"vrrp_min_garp", INFO, WHY_GARP},
    {"vrrp_garp_extra_if", INFO, WHY_GARP_REFRESH},
    {"vrrp_startup_delay", CONVERTED, NULL},
    {"vrrp_delay_after_boot", CONVERTED, NULL},
    {"vrrp_mcast_group4", INFO, WHY_VRRP},
    {"vrrp_mcast_group6", INFO, WHY_VRRP},
    {"vrrp_down_timer_adverts", CONVERTED, NULL},
    {"vrrp_version", CONVERTED, NULL},
    {"vrrp_rt_priority", INFO, "set realtime = true if the host is always busy."},
    {NULL, CONVERTED, NULL},
};

static const struct keyword instance[] = {
    {"state", CONVERTED, NULL},
    {"interface", CONVERTED, NULL},
    {"virtual_router_id", CONVERTED, NULL},
    {"priority", CONVERTED, NULL},
    {"advert_int", CONVERTED, NULL},
    {"authentication", CONVERTED, NULL},
    {"auth_type", CONVERTED, NULL},
    {"auth_pass", CONVERTED, NULL},
    {"auth_hmac", CONVERTED, NULL},
    {"unicast_src_ip", CONVERTED, NULL},
    {"mcast_src_ip", CONVERTED, NULL},
    {"unicast_peer", CONVERTED, NULL},
    {"virtual_ipaddress", CONVERTED, NULL},
    {"virtual_ipaddress_excluded", CONVERTED, NULL},
    {"nopreempt", CONVERTED, NULL},
    {"preempt", CONVERTED, NULL},
    {"preempt_delay", CONVERTED, NULL},
    {"track_interface", CONVERTED, NULL},
    {"dont_track_primary", CONVERTED, NULL},
    {"track_script", CONVERTED, NULL},
    {"track_process", CONVERTED, NULL},
    {"track_file", CONVERTED, NULL},
    {"notify", CONVERTED, NULL},
    {"notify_master", CONVERTED, NULL},
    {"notify_backup", CONVERTED, NULL},
    {"notify_fault", CONVERTED, NULL},
    {"notify_stop", CONVERTED, NULL},
    {"garp_master_refresh", CONVERTED, NULL},
    {"use_vmac", CONVERTED, NULL},
    {"use_vmac_addr", CONVERTED, NULL},
    {"virtual_routes", CONVERTED, NULL},
    {"accept", CONVERTED, NULL},
    {"version", CONVERTED, NULL},
    {"track_bfd", REVIEW, WHY_BFD},
    {"notify_master_rx_lower_pri", REVIEW,
     "not converted. The hook is called with the event reassert instead."},
    {"notify_deleted", REVIEW, "not converted. The holder of a removed VIP calls notify_backup."},
    {"notify_priority_changes", REVIEW, "not converted. 'vipgossip events' lists failed checks."},
    {"garp_master_delay", INFO, WHY_GARP},
    {"garp_master_repeat", INFO, WHY_GARP},
    {"garp_master_refresh_repeat", INFO, WHY_GARP},
    {"garp_lower_prio_delay", INFO, WHY_GARP},
    {"garp_lower_prio_repeat", INFO, WHY_GARP},
    {"garp_extra_if", INFO, WHY_GARP_REFRESH},
    {"vmac_garp_intvl", INFO, WHY_GARP_REFRESH},
    {"use_ipvlan", INFO,
     "not needed. The VIP has the MAC address of its node, as it had with ipvlan."},
    {"smtp_alert", REVIEW, WHY_MAIL},
    {"virtual_rules", REVIEW, "not converted. Configure the rules permanently on every node."},
    {"linkbeat_use_polling", INFO, WHY_LINK_POLLING},
    {"track_src_ip", INFO, "not needed. A node that has lost its own address holds no VIP."},
    {"vrf", REVIEW,
     "not converted. Heartbeats do not work in a VRF, so set heartbeat_interface to an interface "
     "outside it."},
    {"no_accept", REVIEW, "not converted. The holder accepts packets addressed to the VIP."},
    {"strict_mode", REVIEW, "not converted. The holder accepts packets addressed to the VIP."},
    {"no_virtual_ipaddress", REVIEW, "not converted. A VIP needs an address."},
    {"promote_secondaries", INFO, "not needed. Removing a VIP removes no other address."},
    {"lvs_sync_daemon_interface", REVIEW, WHY_IPVS_SYNC},
    {"vmac_xmit_base", INFO, WHY_VRRP},
    {"native_ipv6", INFO, WHY_VRRP},
    {"unicast_ttl", INFO, WHY_VRRP},
    {"unicast_fault_no_peer", INFO, WHY_VRRP},
    {"check_unicast_src", INFO, WHY_VRRP},
    {"old_unicast_checksum", INFO, WHY_VRRP},
    {"v3_checksum_as_v2", INFO, WHY_VRRP},
    {"mcast_dst_ip", INFO, WHY_VRRP},
    {"skip_check_adv_addr", INFO, WHY_VRRP},
    {"lower_prio_no_advert", INFO, WHY_VRRP},
    {"higher_prio_send_advert", INFO, WHY_VRRP},
    {"owner_ignore_adverts", INFO, WHY_VRRP},
    {"kernel_rx_buf_size", INFO, WHY_VRRP},
    {"down_timer_adverts", CONVERTED, NULL},
    {"timer_expired_backup", INFO, WHY_DOWN_TIMER},
    {"thread_timer_expired", INFO, WHY_DOWN_TIMER},
    {"debug", INFO, "set log_level = debug for a detailed log."},
    {NULL, CONVERTED, NULL},
};

static const struct keyword group[] = {
    {"group", CONVERTED, NULL},
    {"sync_group_tracking_weight", CONVERTED, NULL},
    {"global_tracking", INFO, "not needed. A failed check moves the whole group."},
    {NULL, CONVERTED, NULL},
};

static const struct keyword script[] = {
    {"script", CONVERTED, NULL}, {"interval", CONVERTED, NULL},  {"timeout", CONVERTED, NULL},
    {"weight", CONVERTED, NULL}, {"rise", CONVERTED, NULL},      {"fall", CONVERTED, NULL},
    {"user", CONVERTED, NULL},   {"init_fail", CONVERTED, NULL}, {NULL, CONVERTED, NULL},
};

static const struct keyword process[] = {
    {"process", CONVERTED, NULL},
    {"weight", CONVERTED, NULL},
    {"delay", CONVERTED, NULL},
    {"terminate_delay", CONVERTED, NULL},
    {"fork_delay", CONVERTED, NULL},
    {"quorum", REVIEW, WHY_PROCESS_OPTION},
    {"quorum_max", REVIEW, WHY_PROCESS_OPTION},
    {"param_match", REVIEW, WHY_PROCESS_OPTION},
    {"full_command", REVIEW, WHY_PROCESS_OPTION},
    {NULL, CONVERTED, NULL},
};

static const struct keyword file[] = {
    {"file", CONVERTED, NULL},
    {"weight", CONVERTED, NULL},
    {"init_file", REVIEW,
     "not converted. The file is not created, and a missing file counts as 0."},
    {NULL, CONVERTED, NULL},
};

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

/* A sync group shares track_* and notify* with an instance, and users add others. */
static const struct keyword *find_in_section(const struct keyword *table, const char *name)
{
    const struct keyword *ret = find(table, name);

    return ret == NULL && table == group ? find(instance, name) : ret;
}

static const struct keyword *table_of(const char *section)
{
    for (size_t i = 0; i < ARRAY_SIZE(tables); i++)
        if (strcmp(tables[i].section, section) == 0)
            return tables[i].keywords;
    return NULL;
}

static void note_keyword(struct notes *notes, const struct statement *statement,
                         const struct keyword *keyword, const void *subject)
{
    const struct note what = {
        .severity = keyword != NULL && keyword->handling == INFO ? NOTE_INFO : NOTE_REVIEW,
        .place = statement->place,
        .subject = subject,
    };
    const char *name = tree_quote(notes->arena, statement->words[0]);
    const char *misprint = source_find_misprint(notes->arena, name, 1);

    if (keyword == NULL)
        note_add(notes, &what, "%.80s: skipped, because %s.", name,
                 misprint != NULL ? misprint : "it is not a known keyword in this section");
    else if (keyword->handling != CONVERTED)
        note_add(notes, &what, "%.80s: %s", keyword->name, keyword->reason);
}

/* Returns true if the statement turns a feature off, as in "smtp_alert false". */
static bool is_off(const struct statement *statement)
{
    return value_is_in("false off no ", tree_word(statement, 1)) ||
           (strcmp(statement->words[0], "quorum") == 0 &&
            strcmp(tree_word(statement, 1), "1") == 0);
}

void keyword_note_sections(struct notes *notes, const struct statement *root)
{
    const struct statement *last = NULL;
    unsigned unknown = 0;

    for (const struct statement *one = root->child; one != NULL; one = one->next) {
        const struct keyword *table = table_of(one->words[0]);
        const struct keyword *known = find(sections, one->words[0]);
        /* Other sections have their keywords reported when they are converted. */
        if (table == group || table == globals)
            keyword_note(notes, one, NULL);
        if (table != NULL)
            continue;
        if (known != NULL || ++unknown <= UNKNOWN_SHOWN_MAX)
            note_keyword(notes, one, known, NULL);
        else
            last = one;
    }
    if (last != NULL)
        note_add(notes, REVIEW_AT(last->place),
                 "%u more unknown lines up to this one were skipped.", unknown - UNKNOWN_SHOWN_MAX);
}

void keyword_note(struct notes *notes, const struct statement *section, const void *subject)
{
    const struct keyword *table = table_of(section->words[0]);

    for (const struct statement *one = section->child; table != NULL && one != NULL;
         one = one->next) {
        const struct keyword *known = find_in_section(table, one->words[0]);

        if (!is_off(one) && (known != NULL || table != globals))
            note_keyword(notes, one, known, subject);
    }
}

static void refuse_misprint(struct notes *notes, const struct statement *statement, unsigned words)
{
    const char *misprint = source_find_misprint(notes->arena, statement->text, words);

    if (misprint != NULL)
        note_refuse(notes, &statement->place, "%s", misprint);
}

/* Examines the value of a converted keyword, and the entries of its block. */
static void refuse_in_setting(struct notes *notes, const struct statement *setting,
                              const struct keyword *keyword)
{
    if (keyword == NULL || keyword->handling != CONVERTED ||
        value_is_in(VALUE_UNUSED, keyword->name))
        return;
    refuse_misprint(notes, setting, 2);
    for (const struct statement *entry = setting->child; entry != NULL; entry = entry->next)
        if (strncmp(entry->text, "//", 2) != 0)
            refuse_misprint(notes, entry, UINT_MAX);
}

void keyword_refuse_misprints(struct notes *notes, const struct statement *root)
{
    for (const struct statement *section = root->child; section != NULL; section = section->next) {
        const struct keyword *table = table_of(section->words[0]);

        if (table == NULL)
            continue;
        refuse_misprint(notes, section, table == globals ? 1 : 2);
        for (const struct statement *one = section->child; one != NULL; one = one->next)
            refuse_in_setting(notes, one, find_in_section(table, one->words[0]));
    }
}
