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

/* The keywords of a section that are treated alike. */
struct keyword {
    const char *names; /* a list for value_is_in() */
    enum handling handling;
    const char *reason;
};

#define WHY_GARP \
    "not needed. A new holder announces its VIPs at once and after 50 ms, 200 ms, 1 s and 5 s."
#define WHY_GARP_REFRESH "not needed. announce_refresh covers every interface of a VIP."
#define WHY_VRRP         "not needed. vipgossip sends no VRRP packets."
#define WHY_LINK_POLLING "not needed. vipgossip watches every interface of a VIP by netlink."
#define WHY_MAIL         "not converted. Monitor 'vipgossip status', or send alerts from the hook."
#define WHY_BFD          "not converted. To monitor a router, set gateway = ADDRESS in a check."
#define WHY_IPVS_SYNC    "not converted. Run 'ipvsadm --start-daemon' on every node."

/* The top-level keywords other than the converted sections, which `tables` lists. */
static const struct keyword sections[] = {
    {"virtual_server virtual_server_group local_address_group ", CONVERTED, nullptr},
    {"SSL net_namespace_ipvs ", INFO, "not needed without virtual_server."},
    {"static_ipaddress static_routes static_rules ", REVIEW,
     "not converted. Move it to the network configuration of the host. keepalived removes it "
     "when it stops, so apply that configuration as soon as 'prepare' or 'finish' has stopped it."},
    {"track_group ", INFO, "not needed without static addresses, routes and rules."},
    {"garp_group ", INFO, WHY_GARP},
    {"linkbeat_interfaces linkbeat_use_polling ", INFO, WHY_LINK_POLLING},
    {"interface_up_down_delays ", REVIEW,
     "not converted. Add a check with interface, rise and fall."},
    {"bfd_instance ", REVIEW, WHY_BFD},
    {"net_namespace ", REVIEW,
     "not converted. Set NetworkNamespacePath= with 'systemctl edit vipgossipd'."},
    {"namespace_with_ipsets ", INFO, "not needed. vipgossip uses no ipset."},
    {"instance ", REVIEW,
     "not converted. Give each daemon its own port, control_socket and state_dir."},
    {"use_pid_dir ", INFO, "not needed. vipgossipd has no PID file."},
    {"child_wait_time ", INFO, "not needed."},
    {nullptr, CONVERTED, nullptr},
};

/* Unlisted global_defs keywords are ignored: they concern mail, logs, IPVS or the process. */
static const struct keyword globals[] = {
    {"script_user default_interface vrrp_garp_master_refresh vrrp_startup_delay "
     "vrrp_delay_after_boot vrrp_down_timer_adverts vrrp_version ",
     CONVERTED, nullptr},
    {"startup_script ", REVIEW,
     "not converted. Set ExecStartPre=+SCRIPT with 'systemctl edit vipgossipd'. The + runs it as "
     "root."},
    {"shutdown_script ", REVIEW,
     "not converted. Set ExecStopPost=+SCRIPT with 'systemctl edit vipgossipd'. The + runs it as "
     "root."},
    {"lvs_sync_daemon ", REVIEW, WHY_IPVS_SYNC},
    {"notify_fifo vrrp_notify_fifo ", REVIEW,
     "not converted. Read 'vipgossip events --follow --json' instead."},
    {"enable_snmp_vrrp enable_snmp_keepalived enable_snmp_rfc enable_traps ", REVIEW,
     "not converted. Use 'vipgossip metrics' or the hook instead of SNMP."},
    {"smtp_alert smtp_alert_vrrp ", REVIEW, WHY_MAIL},
    {"enable_dbus ", REVIEW, "not converted. Use 'vipgossip status --json' instead of D-Bus."},
    {"vrrp_strict ", REVIEW,
     "not converted. keepalived dropped packets addressed to the VIP; the result accepts them."},
    {"vrrp_garp_master_delay vrrp_garp_master_repeat vrrp_garp_master_refresh_repeat "
     "vrrp_garp_lower_prio_delay vrrp_garp_lower_prio_repeat vrrp_garp_interval "
     "vrrp_gna_interval vrrp_min_garp ",
     INFO, WHY_GARP},
    {"vrrp_garp_extra_if ", INFO, WHY_GARP_REFRESH},
    {"vrrp_mcast_group4 vrrp_mcast_group6 ", INFO, WHY_VRRP},
    {"vrrp_rt_priority ", INFO, "set realtime = true if the host is always busy."},
    {nullptr, CONVERTED, nullptr},
};

static const struct keyword instance[] = {
    {"state interface virtual_router_id priority advert_int authentication auth_type auth_pass "
     "auth_hmac unicast_src_ip mcast_src_ip unicast_peer virtual_ipaddress "
     "virtual_ipaddress_excluded nopreempt preempt preempt_delay track_interface "
     "dont_track_primary track_script track_process track_file notify notify_master "
     "notify_backup notify_fault notify_stop garp_master_refresh use_vmac use_vmac_addr "
     "virtual_routes accept version down_timer_adverts ",
     CONVERTED, nullptr},
    {"track_bfd ", REVIEW, WHY_BFD},
    {"notify_master_rx_lower_pri ", REVIEW,
     "not converted. The hook is called with the event reassert instead."},
    {"notify_deleted ", REVIEW, "not converted. The holder of a removed VIP calls notify_backup."},
    {"notify_priority_changes ", REVIEW, "not converted. 'vipgossip events' lists failed checks."},
    {"garp_master_delay garp_master_repeat garp_master_refresh_repeat garp_lower_prio_delay "
     "garp_lower_prio_repeat ",
     INFO, WHY_GARP},
    {"garp_extra_if vmac_garp_intvl ", INFO, WHY_GARP_REFRESH},
    {"use_ipvlan ", INFO,
     "not needed. The VIP has the MAC address of its node, as it had with ipvlan."},
    {"smtp_alert ", REVIEW, WHY_MAIL},
    {"virtual_rules ", REVIEW, "not converted. Configure the rules permanently on every node."},
    {"linkbeat_use_polling ", INFO, WHY_LINK_POLLING},
    {"track_src_ip ", INFO, "not needed. A node that has lost its own address holds no VIP."},
    {"vrf ", REVIEW,
     "not converted. Heartbeats do not work in a VRF, so set heartbeat_interface to an interface "
     "outside it."},
    {"no_accept strict_mode ", REVIEW,
     "not converted. The holder accepts packets addressed to the VIP."},
    {"no_virtual_ipaddress ", REVIEW, "not converted. A VIP needs an address."},
    {"promote_secondaries ", INFO, "not needed. Removing a VIP removes no other address."},
    {"lvs_sync_daemon_interface ", REVIEW, WHY_IPVS_SYNC},
    {"vmac_xmit_base native_ipv6 unicast_ttl unicast_fault_no_peer check_unicast_src "
     "old_unicast_checksum v3_checksum_as_v2 mcast_dst_ip skip_check_adv_addr "
     "lower_prio_no_advert higher_prio_send_advert owner_ignore_adverts kernel_rx_buf_size ",
     INFO, WHY_VRRP},
    {"timer_expired_backup thread_timer_expired ", INFO,
     "not needed. pause_tolerance sets how long a silent holder keeps its VIPs."},
    {"debug ", INFO, "set log_level = debug for a detailed log."},
    {nullptr, CONVERTED, nullptr},
};

static const struct keyword group[] = {
    {"group sync_group_tracking_weight ", CONVERTED, nullptr},
    {"global_tracking ", INFO, "not needed. A failed check moves the whole group."},
    {nullptr, CONVERTED, nullptr},
};

static const struct keyword script[] = {
    {"script interval timeout weight rise fall user init_fail ", CONVERTED, nullptr},
    {nullptr, CONVERTED, nullptr},
};

static const struct keyword process[] = {
    {"process weight delay terminate_delay fork_delay ", CONVERTED, nullptr},
    {"quorum quorum_max param_match full_command ", REVIEW,
     "not converted. The check passes if any process has the name; use exec for more."},
    {nullptr, CONVERTED, nullptr},
};

static const struct keyword file[] = {
    {"file weight ", CONVERTED, nullptr},
    {"init_file ", REVIEW,
     "not converted. The file is not created, and a missing file counts as 0."},
    {nullptr, CONVERTED, nullptr},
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
    while (table->names != nullptr && !value_is_in(table->names, name))
        table++;
    return table->names != nullptr ? table : nullptr;
}

/* A sync group shares track_* and notify* with an instance, and users add others. */
static const struct keyword *find_in_section(const struct keyword *table, const char *name)
{
    const struct keyword *ret = find(table, name);

    return ret == nullptr && table == group ? find(instance, name) : ret;
}

static const struct keyword *table_of(const char *section)
{
    for (size_t i = 0; i < ARRAY_SIZE(tables); i++)
        if (strcmp(tables[i].section, section) == 0)
            return tables[i].keywords;
    return nullptr;
}

static void note_keyword(struct notes *notes, const struct statement *statement,
                         const struct keyword *keyword, const void *subject)
{
    const struct note what = {
        .severity = keyword != nullptr && keyword->handling == INFO ? NOTE_INFO : NOTE_REVIEW,
        .place = statement->place,
        .subject = subject,
    };
    const char *name = tree_quote(notes->arena, statement->words[0]);
    const char *misprint = source_find_misprint(notes->arena, name, 1);

    if (keyword == nullptr)
        note_add(notes, &what, "%.80s: skipped, because %s.", name,
                 misprint != nullptr ? misprint : "it is not a known keyword in this section");
    else if (keyword->handling != CONVERTED)
        note_add(notes, &what, "%.80s: %s", name, keyword->reason);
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
    const struct statement *last = nullptr;
    unsigned unknown = 0;

    for (const struct statement *one = root->child; one != nullptr; one = one->next) {
        const struct keyword *table = table_of(one->words[0]);
        const struct keyword *known = find(sections, one->words[0]);
        /* Other sections have their keywords reported when they are converted. */
        if (table == group || table == globals)
            keyword_note(notes, one, nullptr);
        if (table != nullptr)
            continue;
        if (known != nullptr || ++unknown <= UNKNOWN_SHOWN_MAX)
            note_keyword(notes, one, known, nullptr);
        else
            last = one;
    }
    if (last != nullptr)
        note_add(notes, REVIEW_AT(last->place),
                 "%u more unknown lines up to this one were skipped.", unknown - UNKNOWN_SHOWN_MAX);
}

void keyword_note(struct notes *notes, const struct statement *section, const void *subject)
{
    const struct keyword *table = table_of(section->words[0]);

    for (const struct statement *one = section->child; table != nullptr && one != nullptr;
         one = one->next) {
        const struct keyword *known = find_in_section(table, one->words[0]);

        if (!is_off(one) && (known != nullptr || table != globals))
            note_keyword(notes, one, known, subject);
    }
}

static void refuse_misprint(struct notes *notes, const struct statement *statement, unsigned words)
{
    const char *misprint = source_find_misprint(notes->arena, statement->text, words);

    if (misprint != nullptr)
        note_refuse(notes, &statement->place, "%s", misprint);
}

/* Examines the value of a converted keyword, and the entries of its block. */
static void refuse_in_setting(struct notes *notes, const struct statement *setting,
                              const struct keyword *keyword)
{
    if (keyword == nullptr || keyword->handling != CONVERTED ||
        value_is_in(VALUE_UNUSED, setting->words[0]))
        return;
    refuse_misprint(notes, setting, 2);
    for (const struct statement *entry = setting->child; entry != nullptr; entry = entry->next)
        if (strncmp(entry->text, "//", 2) != 0)
            refuse_misprint(notes, entry, UINT_MAX);
}

void keyword_refuse_misprints(struct notes *notes, const struct statement *root)
{
    for (const struct statement *section = root->child; section != nullptr;
         section = section->next) {
        const struct keyword *table = table_of(section->words[0]);

        if (table == nullptr)
            continue;
        refuse_misprint(notes, section, table == globals ? 1 : 2);
        for (const struct statement *one = section->child; one != nullptr; one = one->next)
            refuse_in_setting(notes, one, find_in_section(table, one->words[0]));
    }
}
