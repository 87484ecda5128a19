// SPDX-License-Identifier: MIT
/* Whom a node of an open cluster calls, and what a burst of joins costs it [SPEC J5, J14..J16]. */
#include "core/discovery.h"
#include "core_support.h"

#define HOST_VIP  100
#define HOST_NEW  50
#define HOST_SEED 60

static struct core *core;
static struct discovery discovery;
static struct discovery_config config;
static struct discovery_actions calls;
static struct mono now;
static uint64_t last_counter;

static struct ip_address address_of(uint8_t host)
{
    return (struct ip_address){4, {10, 0, 0, host}};
}

/* Node N of the core is host N. */
static struct contact contact_of(uint8_t host)
{
    return (struct contact){0, 1000U + host, {'n', (char)('0' + host)}, 100, 1, {address_of(host)}};
}

static void feed(struct discovery_event event)
{
    event.now = now;
    discovery_step(&discovery, &event, &calls);
}

static void pass(uint64_t span_ns)
{
    now = mono_add(now, span_ns);
    feed((struct discovery_event){.type = DISCOVERY_TIMER});
}

/* Until the rounds are 2 s apart. */
static void calm_down(void)
{
    for (unsigned i = 0; i < 10; i++) {
        pass(2 * NS_PER_S);
    }
}

static void begin(uint8_t peer_count)
{
    config = (struct discovery_config){.is_open = true,
                                       .forget_after_ns = 60 * NS_PER_M,
                                       .self = contact_of(0),
                                       .peer_count = peer_count,
                                       .vips = {address_of(HOST_VIP)}};
    for (uint8_t i = 0; i < peer_count; i++) {
        config.peers[i] = contact_of(i + 1);
    }
    now = core->now;
    discovery_init(&discovery, core, &config, now);
    pass(0);
}

static int set_up(void **)
{
    core = new_core();
    begin(0);
    return 0;
}

static int tear_down(void **)
{
    free(core);
    return 0;
}

static struct beacon beacon_of(uint8_t host)
{
    return (struct beacon){.sender = contact_of(host),
                           .incarnation = 500U + host,
                           .counter = ++last_counter,
                           .nonce = 7};
}

static struct beacon make(const struct discovery_send *send)
{
    struct beacon ret = {.counter = 0};
    assert_true(discovery_beacon(&discovery, send, &(unsigned){}, &ret));
    return ret;
}

static struct beacon reply_of(uint8_t host, const struct discovery_send *to)
{
    struct beacon ret = beacon_of(host);
    ret.reply_nonce = make(to).nonce;
    return ret;
}

static void receive(struct beacon beacon)
{
    feed((struct discovery_event){.type = DISCOVERY_BEACON, .beacon = &beacon});
}

static void admit(uint8_t host)
{
    receive(reply_of(host, &(struct discovery_send){}));
}

static unsigned overhear(struct beacon beacon)
{
    feed((struct discovery_event){.type = DISCOVERY_OVERHEARD, .beacon = &beacon});
    return calls.send_count;
}

static const struct discovery_send *call_to(uint8_t host)
{
    for (unsigned i = 0; i < calls.send_count; i++) {
        if (calls.sends[i].address_count > 0 && calls.sends[i].addresses[0].bytes[3] == host) {
            return &calls.sends[i];
        }
    }
    return nullptr;
}

static const struct discovery_send *expected_call_to(uint8_t host)
{
    const struct discovery_send *call = call_to(host);

    if (call == nullptr) {
        fail_msg("no call to host %u", host);
        abort(); /* not reached, but gcc does not know that */
    }
    return call;
}

static void bring_to_life(uint8_t node)
{
    const struct record record = record_of(node, 1, VIP_STANDBY);
    hear(core, node, &record);
}

static void give_seeds(const uint8_t *hosts, uint8_t count, uint8_t unresolved)
{
    struct ip_address seeds[4];
    for (unsigned i = 0; i < count; i++) {
        seeds[i] = address_of(hosts[i]);
    }
    feed((struct discovery_event){.type = DISCOVERY_SEEDS,
                                  .seeds = {seeds, count, count, unresolved}});
    pass(0);
}

static void an_overheard_beacon_gets_a_call_and_admits_nobody(void **)
{
    const struct beacon proof = reply_of(HOST_NEW, &(struct discovery_send){});
    assert_int_equal(overhear(proof), 1);
    assert_true(expected_call_to(HOST_NEW)->wants_reply);
    assert_int_equal(expected_call_to(HOST_NEW)->reply_nonce, 0);
    assert_false(expected_call_to(HOST_NEW)->lists_members);
    assert_int_equal(discovery.peer_count, 0);
    receive(proof); /* the firewall let it through after all */
    assert_int_equal(discovery.peer_count, 1);
}

static void what_the_socket_got_or_a_live_peer_sent_gets_no_call(void **)
{
    struct beacon beacon = beacon_of(HOST_NEW);
    bring_to_life(1);
    begin(1);
    receive(beacon);
    assert_int_equal(overhear(beacon), 0);
    assert_int_equal(overhear(beacon_of(1)), 0);
    assert_int_equal(overhear(make(&(struct discovery_send){})), 0);
    beacon = beacon_of(1);
    beacon.sender.addresses[0] = address_of(HOST_SEED); /* the firewall has no state for that one */
    assert_int_equal(overhear(beacon), 1);
    config.is_open = false;
    feed((struct discovery_event){.type = DISCOVERY_CONFIGURE, .config = &config});
    assert_int_equal(overhear(beacon_of(HOST_NEW)), 0);
}

/* A routed VIP has no link on which the member could reply [SPEC J22]. */
static void an_overheard_member_is_not_forgotten(void **)
{
    begin(1);
    for (unsigned i = 0; i < 100; i++) {
        pass(NS_PER_M);
        assert_int_equal(overhear(beacon_of(1)), 1);
    }
    pass(59 * NS_PER_M);
    calm_down();
    assert_int_equal(discovery.peer_count, 1);
    pass(NS_PER_M);
    calm_down();
    assert_int_equal(discovery.peer_count, 0);
}

static void overheard_floods_and_replays_get_few_calls(void **)
{
    const struct beacon recorded = beacon_of(HOST_SEED);
    unsigned of_one = 0;
    unsigned of_replays = 0;
    unsigned of_many = 0;
    for (unsigned i = 0; i < 1000; i++, now.ns += NS_PER_MS) {
        of_one += overhear(beacon_of(HOST_NEW));
        of_replays += overhear(recorded);
    }
    assert_int_equal(of_one, 4);
    assert_int_equal(of_replays, 1);
    for (unsigned i = 0; i < 1000; i++, now.ns += NS_PER_MS) {
        struct beacon beacon = beacon_of(HOST_NEW);
        beacon.sender.id += i;
        of_many += overhear(beacon);
    }
    assert_in_range(of_many, NODES_MAX, 4 * NODES_MAX);
}

static void a_vip_that_another_host_answers_for_is_called_on_its_link(void **)
{
    pass(NS_PER_S);
    assert_null(call_to(HOST_VIP));
    core->arbiters[0].state = VIP_FAULT;
    core->arbiters[0].reason = REASON_ADDRESS_USED;
    pass(NS_PER_S);
    assert_non_null(call_to(HOST_VIP));
    assert_true(expected_call_to(HOST_VIP)->stays_on_link);
}

static void a_holder_calls_the_members_that_left_in_turn(void **)
{
    uint64_t called = 0;
    hold(core);
    bring_to_life(1);
    for (uint8_t node = 2; node <= 9; node++) {
        core->members[node].state = MEMBER_LEFT;
    }
    begin(9);
    struct beacon agreeing = beacon_of(1);
    agreeing.digest = discovery.digest;
    receive(agreeing);
    calm_down();
    for (unsigned round = 0; round < 2; round++) {
        pass(2 * NS_PER_S);
        assert_int_equal(calls.send_count, 1 + 4);
        for (uint8_t host = 1; host <= 9; host++) {
            called |= call_to(host) != nullptr ? BIT(host) : 0;
        }
    }
    assert_int_equal(called, BIT(10) - BIT(2));
}

static void a_seed_at_any_address_of_a_node_counts_as_answered(void **)
{
    give_seeds((const uint8_t[]){HOST_SEED}, 1, 0);
    const struct discovery_send call = *expected_call_to(HOST_SEED);
    assert_true(call.wants_reply);
    admit(HOST_NEW); /* by a broadcast */
    assert_true(discovery.join.is_silent);
    struct beacon reply = reply_of(HOST_NEW + 1, &call);
    reply.flags = BEACON_WANTS_REPLY;
    receive(reply);
    assert_int_equal(expected_call_to(HOST_NEW + 1)->reply_nonce, reply.nonce);
    assert_int_equal(expected_call_to(HOST_SEED)->reply_nonce, reply.nonce);
    assert_false(discovery.join.is_silent);
    assert_int_equal(discovery.peer_count, 2);
    give_seeds((const uint8_t[]){HOST_SEED + 1, HOST_SEED}, 2, 0);
    assert_false(discovery.join.is_silent);
    pass(NS_PER_M);
    give_seeds((const uint8_t[]){HOST_SEED + 1}, 1, 0);
    assert_true(discovery.join.is_silent);
    assert_int_equal(discovery.join.silent_since.ns, now.ns);
}

static void a_seed_that_is_this_host_is_neither_silent_nor_an_answer(void **)
{
    give_seeds((const uint8_t[]){0}, 1, 0);
    assert_false(discovery.join.is_silent);
    give_seeds((const uint8_t[]){0, HOST_SEED}, 2, 0);
    assert_true(discovery.join.is_silent);
    receive(make(expected_call_to(HOST_SEED))); /* another address of this host */
    assert_false(discovery.join.is_silent);
    give_seeds((const uint8_t[]){0, HOST_SEED}, 2, 1);
    assert_true(discovery.join.is_silent); /* a name that does not resolve */
}

static void a_stored_member_has_answered_before(void **)
{
    begin(1);
    give_seeds((const uint8_t[]){1}, 1, 0);
    assert_false(discovery.join.is_silent);
}

static void a_standby_tells_only_a_few_peers_of_a_join(void **)
{
    struct record holder = record_of(1, 1, VIP_HOLDING);
    holder.vips[0].priority = 250;
    hear(core, 1, &holder);
    for (uint8_t node = 2; node < NODES; node++) {
        bring_to_life(node);
    }
    begin(NODES - 1);
    for (uint8_t node = 1; node < NODES; node++) {
        receive(beacon_of(node)); /* with another digest */
    }
    calm_down();
    admit(HOST_NEW);
    pass(NODES * (16 * NS_PER_MS));
    assert_non_null(call_to(HOST_NEW));
    assert_int_equal(calls.send_count, 1 + 4);
}

static void joins_after_a_reload_are_collected_for_the_next(void **)
{
    begin(40);
    admit(HOST_NEW);
    assert_true(calls.wants_members);
    config.peers[config.peer_count++] = contact_of(HOST_NEW);
    feed((struct discovery_event){.type = DISCOVERY_CONFIGURE, .config = &config});
    const struct mono applied = now;
    for (uint8_t host = HOST_NEW + 1; host < HOST_NEW + 10; host++) {
        admit(host);
        assert_false(calls.wants_members);
    }
    while (!calls.wants_members) {
        pass(mono_elapsed(discovery_deadline(&discovery), now));
    }
    assert_int_equal(mono_elapsed(now, applied), 41 * (24 * NS_PER_MS));
}

static void a_new_node_waits_until_the_peer_that_it_met_is_alive(void **)
{
    admit(1);
    config.peers[config.peer_count++] = contact_of(1);
    feed((struct discovery_event){.type = DISCOVERY_CONFIGURE, .config = &config});
    pass(NS_PER_S);
    assert_true(discovery.waits);
    bring_to_life(1);
    assert_true(mono_elapsed(discovery_deadline(&discovery), now) <= 25 * NS_PER_MS);
    pass(25 * NS_PER_MS);
    assert_false(discovery.waits);
}

static void add_member(void)
{
    struct core_config more = default_config();
    more.nodes[more.node_count++].id = 1000U + NODES;
    core_reconfigure(core, &more, &(struct core_reload){.nodes = BIT(NODES), .is_automatic = true});
}

static void a_hello_asks_a_crowd_of_new_members_in_turn(void **)
{
    uint64_t asked_again = 0;
    add_member();
    tick(core, 0);
    assert_int_equal(__builtin_popcountll(actions.send), NODES);
    while (core->phase == PHASE_HELLO) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
        uint64_t asked = 0;
        for (uint8_t node = 1; node <= NODES; node++) {
            asked |= sends_to(node) && actions.out[node].challenge_count > 0 ? BIT(node) : 0;
        }
        assert_in_range(__builtin_popcountll(asked), 0, 4);
        asked_again |= asked;
    }
    assert_int_equal(__builtin_popcountll(asked_again), NODES);
}

static void a_join_does_not_put_off_a_failover(void **)
{
    struct record holder = record_of(1, 1, VIP_HOLDING);
    holder.vips[0].priority = 250;
    hear(core, 1, &holder);
    add_member();
    tick(core, 0);
    assert_true(sends_to(NODES));
    assert_int_not_equal(actions.out[NODES].probe.id, 0);
    holder = record_of(1, 2, VIP_STANDBY);
    holder.flags |= RECORD_LEAVING;
    hear(core, 1, &holder);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 1);
}

static void a_join_while_a_vip_is_vacant_is_heard_before_a_claim(void **)
{
    add_member();
    tick(core, 1000);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    assert_int_equal(core->phase, PHASE_HELLO);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(an_overheard_beacon_gets_a_call_and_admits_nobody),
        TEST(what_the_socket_got_or_a_live_peer_sent_gets_no_call),
        TEST(an_overheard_member_is_not_forgotten),
        TEST(overheard_floods_and_replays_get_few_calls),
        TEST(a_vip_that_another_host_answers_for_is_called_on_its_link),
        TEST(a_holder_calls_the_members_that_left_in_turn),
        TEST(a_seed_at_any_address_of_a_node_counts_as_answered),
        TEST(a_seed_that_is_this_host_is_neither_silent_nor_an_answer),
        TEST(a_stored_member_has_answered_before),
        TEST(a_standby_tells_only_a_few_peers_of_a_join),
        TEST(joins_after_a_reload_are_collected_for_the_next),
        TEST(a_new_node_waits_until_the_peer_that_it_met_is_alive),
        TEST(a_hello_asks_a_crowd_of_new_members_in_turn),
        TEST(a_join_does_not_put_off_a_failover),
        TEST(a_join_while_a_vip_is_vacant_is_heard_before_a_claim),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
