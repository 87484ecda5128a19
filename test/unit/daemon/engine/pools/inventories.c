// SPDX-License-Identifier: MIT
/* Two nodes' inventories, joined by a path that the test controls [SPEC R136, R137]. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "pools/inventories.h"

#define AUTHOR 0
#define READER 1

struct pair {
    struct inventories nodes[2];
    struct mono now;
    unsigned sent;
    unsigned lose_every; /* 0: nothing is lost */
};

static void carry(void *arg, const struct ipc_preserve_parcel *parcel)
{
    struct pair *pair = arg;
    struct ipc_preserve_parcel received = *parcel;
    received.node = parcel->node == READER ? AUTHOR : READER;
    pair->sent++;
    if (pair->lose_every != 0 && pair->sent % pair->lose_every == 0) {
        return;
    }
    for (unsigned copies = parcel->node == READER ? 2 : 1; copies > 0; copies--) {
        assert_true(inventories_receive(&pair->nodes[parcel->node], &received));
    }
}

static int set_up(void **state)
{
    struct pair *pair = calloc(1, sizeof *pair);
    assert_non_null(pair);
    for (uint8_t node = 0; node < 2; node++) {
        pair->nodes[node].send = carry;
        pair->nodes[node].arg = pair;
        pair->nodes[node].self = node;
    }
    pair->now.ns = NS_PER_S;
    *state = pair;
    return 0;
}

static int tear_down(void **state)
{
    struct pair *pair = *state;
    inventories_free(&pair->nodes[READER]);
    free(pair);
    return 0;
}

/* Publishes tenants and mistakes that are as long as they may be. */
static void publish(struct pair *pair, unsigned tenants, unsigned mistakes)
{
    struct inventory *own = &pair->nodes[AUTHOR].own;
    memset(own, 0, sizeof *own);
    for (; own->tenant_count < tenants; own->tenant_count++) {
        struct inventory_tenant *item = &own->tenants[own->tenant_count];
        item->vip = item->tenant.id = UINT32_MAX - own->tenant_count;
        memset(item->tenant.service, 's', CONF_NAME_MAX);
        item->tenant.is_ready = own->tenant_count % 3 == 0;
        item->tenant.is_starting = own->tenant_count % 3 == 1;
        while (item->tenant.port_count < IPC_PORTS_MAX) {
            item->tenant.ports[item->tenant.port_count++] =
                (struct ipc_port){65535, 65534, IPPROTO_UDP};
        }
    }
    for (; own->mistake_count < mistakes; own->mistake_count++) {
        struct ipc_mistake *mistake = &own->mistakes[own->mistake_count];
        mistake->kind = IPC_MISTAKE_OUTSIDE;
        memset(mistake->service, 's', CONF_NAME_MAX);
        memset(mistake->subject, 'x', IPC_SUBJECT_MAX - 1);
    }
    inventories_publish(&pair->nodes[AUTHOR]);
}

/* Lets the reader work for that long, or for at most `steps` requests. */
static void follow(struct pair *pair, uint64_t span_ns, unsigned steps)
{
    const struct mono end = mono_add(pair->now, span_ns);
    for (; steps > 0 && mono_before(pair->now, end); steps--) {
        const uint32_t version = pair->nodes[AUTHOR].encoded.version;
        const unsigned sent = pair->sent;
        const struct mono next = inventories_sync(&pair->nodes[READER], AUTHOR, version, pair->now);
        /* A reply has come at once, so the deadline is outdated. */
        pair->now = pair->sent != sent ? pair->now : mono_min(next, end);
    }
}

static void assert_copied(const struct pair *pair)
{
    const struct inventory *own = &pair->nodes[AUTHOR].own;
    const struct inventory *copy = inventories_of(&pair->nodes[READER], AUTHOR);
    assert_int_equal(copy->tenant_count, own->tenant_count);
    assert_int_equal(copy->mistake_count, own->mistake_count);
    assert_memory_equal(copy->tenants, own->tenants, own->tenant_count * sizeof *own->tenants);
    assert_memory_equal(copy->mistakes, own->mistakes, own->mistake_count * sizeof *own->mistakes);
}

static void test_the_largest_inventory_arrives_despite_loss_and_then_nothing_is_sent(void **state)
{
    struct pair *pair = *state;
    pair->lose_every = 3;
    publish(pair, INVENTORY_TENANTS_MAX, IPC_MISTAKES_MAX);
    follow(pair, 10 * NS_PER_S, UINT32_MAX);
    assert_copied(pair);
    pair->sent = 0;
    inventories_publish(&pair->nodes[AUTHOR]);
    follow(pair, 100 * NS_PER_S, UINT32_MAX);
    assert_int_equal(pair->sent, 0);
}

static void test_a_change_during_a_transfer_never_mixes_two_inventories(void **state)
{
    struct pair *pair = *state;
    publish(pair, 1, 1);
    follow(pair, NS_PER_S, UINT32_MAX);
    assert_int_equal(pair->sent, 2);
    publish(pair, 50, 0);
    follow(pair, NS_PER_S, 3);
    assert_int_equal(inventories_of(&pair->nodes[READER], AUTHOR)->tenant_count, 1);
    publish(pair, 20, 2);
    follow(pair, NS_PER_S, UINT32_MAX);
    assert_copied(pair);
    pair->sent = 0;
    publish(pair, 0, 0);
    follow(pair, NS_PER_S, UINT32_MAX);
    assert_copied(pair);
    assert_int_equal(pair->sent, 0);
}

static void test_an_unreachable_peer_is_asked_rarely_but_for_ever(void **state)
{
    struct pair *pair = *state;
    pair->lose_every = 1;
    publish(pair, 1, 0);
    follow(pair, 100 * NS_PER_S, UINT32_MAX);
    assert_in_range(pair->sent, 20, 30);
    pair->lose_every = 0;
    follow(pair, 6 * NS_PER_S, UINT32_MAX);
    assert_copied(pair);
}

static void test_text_is_cleaned_and_later_elements_are_skipped(void **state)
{
    static const uint8_t bytes[] = {0x93, 0x91, 0x99, 1,  2,    0xC4, 3,    'a', 0x1B, 0xFF, 2,
                                    0x91, 0x94, 53,   54, 17,   0xC0, 1,    1,   3,    0xC0, 0x91,
                                    0x94, 99,   0xC4, 0,  0xC4, 1,    '\n', 7,   0x90};
    struct inventory *read = &((struct pair *)*state)->nodes[READER].own;
    char text[INVENTORY_PORT_TEXT];
    assert_true(inventory_decode(bytes, sizeof bytes, read));
    assert_int_equal(strcspn(read->tenants[0].tenant.service, "\x1b\xff"),
                     strlen(read->tenants[0].tenant.service));
    assert_string_equal(inventory_port_text(&read->tenants[0].tenant.ports[0], text), "53:54/udp");
    assert_true(read->tenants[0].tenant.is_ready && read->tenants[0].tenant.is_starting);
    assert_true(read->tenants[0].tenant.is_of_swarm);
    assert_int_equal(read->tenants[0].tenant.egress, IPC_EGRESS_READY);
    assert_int_equal(read->mistakes[0].kind, 99);
    assert_string_equal(read->mistakes[0].subject, "?");
    for (size_t part = 0; part < sizeof bytes; part++) {
        assert_false(inventory_decode(bytes, part, read));
        assert_int_equal(read->tenant_count + read->mistake_count, 0);
    }
}

static void test_only_a_mistake_of_a_container_explains_missing_tasks(void **)
{
    static struct inventories all = {
        .own = {.mistake_count = 2,
                .mistakes = {{IPC_MISTAKE_NO_TASK, "web", "10.0.0.1"},
                             {IPC_MISTAKE_DEPLOY_LABELS, "web", "vipgossip.ports"}}}};
    assert_true(inventories_should_show(&all, &all.own.mistakes[0]));
    all.own.mistakes[1].kind = IPC_MISTAKE_BAD_PORTS;
    assert_false(inventories_should_show(&all, &all.own.mistakes[0]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_the_largest_inventory_arrives_despite_loss_and_then_nothing_is_sent, set_up,
            tear_down),
        cmocka_unit_test_setup_teardown(test_a_change_during_a_transfer_never_mixes_two_inventories,
                                        set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_an_unreachable_peer_is_asked_rarely_but_for_ever,
                                        set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_text_is_cleaned_and_later_elements_are_skipped, set_up,
                                        tear_down),
        cmocka_unit_test(test_only_a_mistake_of_a_container_explains_missing_tasks),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
