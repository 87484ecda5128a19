// SPDX-License-Identifier: MIT
/* The URL parser against libcurl's, with seeded random URLs. */
#include "conf/url.h"

#include <curl/curl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define ROUNDS   100000
#define TEXT_MAX 256

#define PICK(seed, list) ((list)[(size_t)nrand48(seed) % (sizeof(list) / sizeof((list)[0]))])

/* Joins typical parts, and inserts one stray sign, or none, after the scheme. */
static void draw_url(unsigned short seed[static 3], char ret[static TEXT_MAX])
{
    static const char *const parts[][7] = {
        {"", "", "", "me@", "me:pw@", "me:p%40w@", "me@a.example:p:w@"},
        {"a", "chat.example", "a_b-c.example", "192.0.2.1", "[fd12::1]", "[192.0.2.1]",
         "bücher.example"},
        {"", "", "", ":1", ":8443", ":65535", ":65536"},
        {"", "/", "/a/b", "/bot1:x/send", "/a@b/c", "/to/https://b/", "//a%2Fb"},
        {"", "", "?a=b&c=d", "?a=/b?c", "?to=me@b", "?a=view,b,https://b/", "?a=#b&c"},
    };
    static const char *const schemes[] = {"http://", "https://", "HTTPS://"};
    static const char *const signs[] = {"", "", "", "@", ":", "/", "?", "#", "[", "]", ",", " "};
    const char *scheme = PICK(seed, schemes);
    const char *sign = PICK(seed, signs);
    char rest[TEXT_MAX / 2] = "";
    char *end = rest;

    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++)
        end = stpcpy(end, PICK(seed, parts[i]));
    const int cut = (int)(nrand48(seed) % (end - rest + 1));

    assert_true(snprintf(ret, TEXT_MAX, "%s%.*s%s%s", scheme, cut, rest, sign, rest + cut) <
                TEXT_MAX);
}

static bool part_is(CURLU *theirs, CURLUPart which, const char *start, const char *end)
{
    char *part = nullptr;
    const char *text = curl_url_get(theirs, which, &part, 0) == CURLUE_OK ? part : "";
    const size_t length = (size_t)(end - start);
    const bool is_equal = strlen(text) == length && memcmp(text, start, length) == 0;

    curl_free(part);
    return is_equal;
}

static bool parts_agree(CURLU *theirs, const struct conf_url *url)
{
    /* libcurl expands a short address, such as "192.0", and makes "/" of an empty path. */
    const bool is_short =
        strchr("0123456789", url->host[0]) != nullptr && url->host_length < strlen("192.0.2.1");
    const char *path = url->path_length > 0 ? url->path : "/";
    const char *port = url->port < url->path ? url->port + 1 : url->path;
    const char *query = url->query[0] != '\0' ? url->query + 1 : url->fragment;

    return (is_short || part_is(theirs, CURLUPART_HOST, url->host, url->host + url->host_length)) &&
           part_is(theirs, CURLUPART_PORT, port, url->path) &&
           part_is(theirs, CURLUPART_PATH, path,
                   path + (url->path_length > 0 ? url->path_length : 1)) &&
           part_is(theirs, CURLUPART_QUERY, query, url->fragment) &&
           part_is(theirs, CURLUPART_FRAGMENT, path, path);
}

static void test_libcurl_finds_the_same_parts_in_a_url_that_loads_silently(void **)
{
    unsigned short seed[3] = {1, 2, 3};
    unsigned compared = 0;

    for (unsigned i = 0; i < ROUNDS; i++) {
        char text[TEXT_MAX];
        struct conf_url ours;

        draw_url(seed, text);
        if (conf_url_warning(text) != nullptr || conf_url_parse(text, &ours) != nullptr)
            continue;
        CURLU *theirs = curl_url();

        if (curl_url_set(theirs, CURLUPART_URL, text, CURLU_PATH_AS_IS) != CURLUE_OK)
            fail_msg("libcurl refuses %s", text);
        if (!parts_agree(theirs, &ours))
            fail_msg("libcurl finds other parts in %s", text);
        curl_url_cleanup(theirs);
        compared++;
    }
    assert_true(compared > ROUNDS / 4);
}

static void test_a_doubtful_url_loads_with_a_warning_whose_remedy_ends_it(void **)
{
    static const struct {
        const char *url, *remedy, *corrected;
    } cases[] = {
        {"http://a/?to=#ops&b=view,https://c/", "%23", "http://a/?to=%23ops&b=view,https://c/"},
        {"http://me:p@w@a/b@c", "%40", "http://me:p%40w@a/b@c"},
        {"http://bücher.example/ü", "xn--", "http://xn--bcher-kva.example/ü"},
        {"http://[192.0.2.1]:80", "remove them", "http://192.0.2.1:80"},
    };
    struct conf_url url;

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_null(conf_url_parse(cases[i].url, &url));
        assert_non_null(strstr(conf_url_warning(cases[i].url), cases[i].remedy));
        assert_null(conf_url_parse(cases[i].corrected, &url));
        assert_null(conf_url_warning(cases[i].corrected));
    }
    assert_non_null(strstr(conf_url_parse("http://me:p#w@a/", &url), "%23"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_libcurl_finds_the_same_parts_in_a_url_that_loads_silently),
        cmocka_unit_test(test_a_doubtful_url_loads_with_a_warning_whose_remedy_ends_it),
    };

    return cmocka_run_group_tests_name("conf_url", tests, nullptr, nullptr);
}
