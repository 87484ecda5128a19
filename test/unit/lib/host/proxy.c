// SPDX-License-Identifier: MIT
/* The hosts that are suspected of proxy ARP [SPEC R81]. */
#include "host/proxy.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/socket.h>

#include <cmocka.h>

static struct frame_binding reply(uint8_t host, uint8_t address)
{
    return (struct frame_binding){.address = {.family = AF_INET, .bytes = {10, 0, 0, address}},
                                  .mac = {2, [5] = host}};
}

static void test_a_suspect_must_itself_reply_for_both_samples(void **)
{
    const struct frame_binding first = reply(1, 228);
    const struct frame_binding second = reply(1, 36);
    const struct frame_binding others[] = {first, first, reply(2, 36), reply(1, 100)};
    struct proxy_suspects suspects = {};
    struct proxy_suspect *suspect = proxy_add_suspect(&suspects, first.mac, 1);

    suspect->samples = (struct proxy_samples){2, {first.address, second.address}};
    for (unsigned i = 0; i < 4; i++)
        proxy_note_reply(&suspects, &others[i]);
    assert_false(proxy_is_proven(suspect));
    proxy_note_reply(&suspects, &second);
    assert_true(proxy_is_proven(suspect));
    assert_false(proxy_is_proven(proxy_find_suspect(&suspects, others[2].mac)));
}

static void test_a_new_suspect_replaces_its_former_entry_or_the_oldest(void **)
{
    struct proxy_suspects suspects = {};

    assert_null(proxy_find_suspect(&suspects, (const uint8_t[FRAME_MAC_BYTES]){}));
    for (uint8_t host = 1; host <= PROXY_SUSPECTS_MAX; host++)
        (void)proxy_add_suspect(&suspects, reply(host, 0).mac, host);
    assert_null(proxy_add_suspect(&suspects, reply(1, 0).mac, PROXY_RETEST_NS));
    assert_null(proxy_add_suspect(&suspects, reply(9, 0).mac, PROXY_RETEST_NS));
    assert_non_null(proxy_add_suspect(&suspects, reply(1, 0).mac, NS_PER_S));
    assert_non_null(proxy_add_suspect(&suspects, reply(9, 0).mac, NS_PER_S));
    assert_null(proxy_find_suspect(&suspects, reply(2, 0).mac));
    assert_non_null(proxy_find_suspect(&suspects, reply(1, 0).mac));
    assert_non_null(proxy_find_suspect(&suspects, reply(3, 0).mac));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_suspect_must_itself_reply_for_both_samples),
        cmocka_unit_test(test_a_new_suspect_replaces_its_former_entry_or_the_oldest),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
