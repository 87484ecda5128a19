// SPDX-License-Identifier: MIT
/* How soon other nodes learn that another program on this host has a VIP [SPEC R83]. */
#include "core_support.h"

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
static void test_a_node_that_joins_learns_at_once_which_vips_are_taken(void **unused)
{
    (void)unused;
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

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_node_that_joins_learns_at_once_which_vips_are_taken),
    };
    return cmocka_run_group_tests_name("core_taken", tests, NULL, NULL);
}
