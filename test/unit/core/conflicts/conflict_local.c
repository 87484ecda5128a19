// SPDX-License-Identifier: MIT
/* Another program on a node's host has a VIP [SPEC R83]. */
#include "core_support.h"
#include "membership/members.h"

/* Returns a bit per VIP that this node reports as taken, in the last step or within 50 ms. */
static unsigned taken_told(struct core *core)
{
    struct mono end = mono_add(core->now, 50 * NS_PER_MS);
    unsigned ret = 0;
    for (;;) {
        const struct record_link *link = &core_record(core)->link;
        if (sends_to(1) && link->foreign_mac != MAC_NONE) {
            ret |= 1U << (link->vip - VIP_ID);
        }
        if (mono_before(end, core_deadline(core))) {
            return ret;
        }
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
}

/* `vipgossip migrate` on that node has to see when keepalived releases them. */
static void test_a_node_that_joins_learns_at_once_which_vips_are_taken(void **)
{
    struct core_config config = default_config();
    config.vip_count = 4;
    for (uint8_t vip = 0; vip < config.vip_count; vip++) {
        config.vips[vip] = config.vips[0];
        config.vips[vip].id = VIP_ID + vip;
        config.vips[vip].candidates &= ~BIT(0);
    }
    struct core *core = serve_core(&config);
    for (uint8_t vip = 1; vip < config.vip_count; vip++) {
        step(core, 1000, (struct event){.type = EVENT_MAC, .frame = {.vip = vip, .mac = {2}}});
        step(core, 1000,
             (struct event){.type = EVENT_FRAME, .frame = {.vip = vip, .here = FRAME_HERE}});
    }
    run(core, 10 * NS_PER_S);
    struct record record = record_of(1, 1, VIP_STANDBY);
    record.unheard_count = 1;
    record.unheard[0].node = config.nodes[0].id;
    hear(core, 1, &record); /* it would not accept a record of this node yet */
    run(core, 20 * NS_PER_MS);
    record = record_of(1, 2, VIP_STANDBY);
    hear(core, 1, &record);
    assert_int_equal(taken_told(core), 0xE);
    free(core);
}

/* Returns a holder whose announcements are over, beside node 1 with a stray copy of the VIP. */
static struct core *holder_beside_copy(struct record *record)
{
    struct core *core = new_core();
    hold(core);
    *record = record_of(1, 1, VIP_STANDBY);
    record->link = (struct record_link){.vip = VIP_ID, .own_mac = 101, .foreign_mac = 101};
    for (unsigned i = 0; i < 100; i++, record->seq++) {
        hear(core, 1, record);
        run(core, T_NS);
    }
    assert_int_equal(core_view_occupied(core, 0), BIT(1));
    return core;
}

/* Clients that have learnt that host's MAC would otherwise wait for the periodic announcement. */
static void test_the_holder_announces_when_a_stray_copy_or_its_host_goes(void **)
{
    struct record record;
    struct core *core = holder_beside_copy(&record);
    record.link.foreign_mac = MAC_NONE;
    hear(core, 1, &record);
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    free(core);

    core = holder_beside_copy(&record);
    record.flags |= RECORD_LEAVING;
    hear(core, 1, &record);
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    free(core);

    core = holder_beside_copy(&record);
    while (members_is_live(core, 1)) {
        assert_int_equal(count(ACTION_ANNOUNCE), 0);
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_node_that_joins_learns_at_once_which_vips_are_taken),
        cmocka_unit_test(test_the_holder_announces_when_a_stray_copy_or_its_host_goes),
    };
    return cmocka_run_group_tests_name("core_taken", tests, nullptr, nullptr);
}
