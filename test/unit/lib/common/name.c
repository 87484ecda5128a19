// SPDX-License-Identifier: MIT
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "common/name.h"

/* Computed with Python: hashlib.blake2b(NAME, digest_size=32).hexdigest()[:8] */
static void test_an_id_is_the_beginning_of_the_hash_of_the_name(void **)
{
    assert_int_equal(name_id("swarm"), 0xd13f0a21);
    assert_int_equal(name_id("swarm-1"), 0xd1462cc0);
    assert_int_equal(name_id("ingress"), 0xae032b8b);
    assert_int_equal(name_id("192.168.4.1"), 0xe7b36fcd);
    assert_int_equal(name_id(""), 0x0e5751c0);
}

static void test_two_names_may_have_one_id(void **)
{
    assert_int_equal(name_id("n109809"), 0xb1d1fa72);
    assert_int_equal(name_id("n139505"), 0xb1d1fa72);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_id_is_the_beginning_of_the_hash_of_the_name),
        cmocka_unit_test(test_two_names_may_have_one_id),
    };
    return cmocka_run_group_tests_name("name", tests, nullptr, nullptr);
}
