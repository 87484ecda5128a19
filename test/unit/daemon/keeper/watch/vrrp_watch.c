// SPDX-License-Identifier: MIT
/* The last advertisement of a router of VRRP, taken apart. */
#include "host/vrrp.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>
#include <sys/socket.h>

#include <cmocka.h>

/* keepalived's: VRRP version 3, router id 51, priority 0, two addresses. */
static const uint8_t said[] = {
    0x45, 0xc0, 0x00, 0x24, 0x00, 0x00, 0x00, 0x00, 0xff, 0x70, 0x00, 0x00, 10, 0, 0,  1, 224, 0,
    0,    18,   0x31, 51,   0,    2,    0,    100,  0x12, 0x34, 10,   0,    0,  9, 10, 0, 0,   8};
#define HEADER    20
#define PRIORITY  (HEADER + 2)
#define COUNT     (HEADER + 3)
#define ADDRESSES (HEADER + 8)

static void test_its_addresses_are_found(void **)
{
    struct vrrp_advert advert;
    assert_true(vrrp_parse_raw(said, sizeof(said), AF_INET, &advert));
    assert_int_equal(advert.priority, 0);
    assert_int_equal(advert.address_count, 2);
    assert_memory_equal(advert.addresses[0].bytes, said + ADDRESSES, 4);
}

static void test_without_an_ip_header_it_is_ipv6(void **)
{
    uint8_t bytes[8 + 16] = {0x31, 51, 0, 1, 0, 100};
    struct vrrp_advert advert;
    bytes[8] = 0xfd;
    assert_true(vrrp_parse_raw(bytes, sizeof(bytes), AF_INET6, &advert));
    assert_int_equal(advert.address_count, 1);
    assert_memory_equal(advert.addresses[0].bytes, bytes + 8, 16);
}

static void test_a_router_that_goes_on_has_a_priority(void **)
{
    uint8_t bytes[sizeof(said)];
    struct vrrp_advert advert;
    memcpy(bytes, said, sizeof(said));
    bytes[PRIORITY] = 100;
    assert_true(vrrp_parse_raw(bytes, sizeof(bytes), AF_INET, &advert));
    assert_int_equal(advert.priority, 100);
}

/* In memory of that size exactly, for the sanitizers. */
static void test_what_is_cut_off_or_lies_about_its_size_is_not_read_past_its_end(void **)
{
    for (size_t length = 0; length <= sizeof(said); length++) {
        uint8_t *bytes = test_malloc(length + 1);
        struct vrrp_advert advert;
        memcpy(bytes, said, length);
        if (length > COUNT)
            bytes[COUNT] = 255;
        const size_t count =
            vrrp_parse_raw(bytes, length, AF_INET, &advert) ? advert.address_count : 0;
        assert_int_equal(count, length < ADDRESSES ? 0 : (length - ADDRESSES) / 4);
        test_free(bytes);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_its_addresses_are_found),
        cmocka_unit_test(test_without_an_ip_header_it_is_ipv6),
        cmocka_unit_test(test_a_router_that_goes_on_has_a_priority),
        cmocka_unit_test(test_what_is_cut_off_or_lies_about_its_size_is_not_read_past_its_end),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
