// SPDX-License-Identifier: MIT
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "links/control.h"

#define TURNS_MAX 10000

struct server {
    uv_loop_t loop;
    struct control control;
    char directory[64];
    struct sockaddr_un address;
    size_t status_bytes; /* of the answer to `status` */
    unsigned counts;     /* that were started */
    bool drained;
    char drained_name[32];
};

static void pack_filler(struct pack *pack, size_t bytes)
{
    char *text = malloc(bytes + 1);

    assert_non_null(text);
    memset(text, 's', bytes);
    text[bytes] = '\0';
    pack_text(pack, text);
    free(text);
}

static bool on_count(void *arg)
{
    ((struct server *)arg)->counts++;
    return true;
}

static const char *drain(struct server *server, const struct control_request *request)
{
    assert_int_equal(request->uid, getuid());

    if (strcmp(request->name, "unknown") == 0) {
        return "there is none";
    }
    server->drained = request->type == REQUEST_DRAIN;
    (void)snprintf(server->drained_name, sizeof server->drained_name, "%s", request->name);
    return nullptr;
}

static void on_request(void *arg, const struct control_request *request, struct pack *pack)
{
    struct server *server = arg;

    if (request->type == REQUEST_STATUS || request->type == REQUEST_STATUS_COUNT) {
        pack_filler(pack, server->status_bytes);
    } else if (request->type == REQUEST_EVENTS || request->type == REQUEST_EVENTS_FOLLOW) {
        pack_text(pack, "old");
    } else {
        assert_true(request->type == REQUEST_DRAIN || request->type == REQUEST_UNDRAIN);
        pack_error(pack, drain(server, request));
    }
}

static void open_server(struct server *server)
{
    const struct control_source source = {on_request, on_count, server};
    int fd;

    memset(server, 0, sizeof *server);
    server->status_bytes = 3;
    (void)snprintf(server->directory, sizeof server->directory, "/tmp/vg-control-XXXXXX");
    assert_non_null(mkdtemp(server->directory));
    server->address.sun_family = AF_UNIX;
    (void)snprintf(server->address.sun_path, sizeof server->address.sun_path, "%s/s",
                   server->directory);
    fd = socket(AF_UNIX, SOCK_STREAM, 0);
    assert_true(fd >= 0);
    assert_int_equal(bind(fd, (const struct sockaddr *)&server->address, sizeof server->address),
                     0);
    assert_int_equal(listen(fd, 32), 0);
    assert_int_equal(uv_loop_init(&server->loop), 0);
    assert_int_equal(control_open(&server->control, &server->loop, fd, &source), 0);
}

static void close_server(struct server *server)
{
    control_close(&server->control);
    (void)uv_run(&server->loop, UV_RUN_NOWAIT);
    assert_int_equal(uv_loop_close(&server->loop), 0);
    (void)unlink(server->address.sun_path);
    (void)rmdir(server->directory);
}

static int connect_client(const struct server *server)
{
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);

    assert_true(fd >= 0);
    assert_int_equal(connect(fd, (const struct sockaddr *)&server->address, sizeof server->address),
                     0);
    return fd;
}

static void ask(int fd, const char *request)
{
    assert_int_equal(send(fd, request, strlen(request), MSG_NOSIGNAL), strlen(request));
}

/* Lets the server work until the client has read `size` bytes or the end. Returns how many bytes;
 * *ret_ended: did the server close? */
static size_t read_answer(struct server *server, int fd, char *bytes, size_t size, bool *ret_ended)
{
    size_t length = 0;

    *ret_ended = false;
    for (int turn = 0; turn < TURNS_MAX && length < size; turn++) {
        ssize_t count;

        (void)uv_run(&server->loop, UV_RUN_NOWAIT);
        count = recv(fd, bytes + length, size - length, 0);
        if (count == 0 || (count < 0 && errno == ECONNRESET)) {
            *ret_ended = true;
            return length;
        }
        length += count > 0 ? (size_t)count : 0;
    }
    return length;
}

static void turn(struct server *server, int turns)
{
    while (turns-- > 0) {
        (void)uv_run(&server->loop, UV_RUN_NOWAIT);
    }
}

/* "\xa3old": a msgpack string of three bytes. */
static void assert_is_text(const char *bytes, size_t length, const char *text)
{
    assert_int_equal(length, strlen(text) + 1);
    assert_int_equal((unsigned char)bytes[0], 0xa0 | strlen(text));
    assert_memory_equal(bytes + 1, text, strlen(text));
}

static void test_a_request_is_answered_and_the_connection_closed(void **)
{
    static const struct {
        const char *request;
        const char *answer;
    } cases[] = {{"status\n", "sss"}, {"events\n", "old"}};

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct server server;
        char bytes[64];
        bool ended;
        int fd;

        open_server(&server);
        fd = connect_client(&server);
        ask(fd, cases[i].request);
        assert_is_text(bytes, read_answer(&server, fd, bytes, sizeof bytes, &ended),
                       cases[i].answer);
        assert_true(ended);
        (void)close(fd);
        close_server(&server);
    }
}

static void test_an_order_to_drain_reaches_the_source_or_is_answered_with_its_refusal(void **)
{
    static const struct {
        const char *request;
        const char *name;
        bool drained;
        const char *refusal;
    } cases[] = {{"drain\n", "", true, nullptr},
                 {"drain web\n", "web", true, nullptr},
                 {"undrain\n", "", false, nullptr},
                 {"undrain web\n", "web", false, nullptr},
                 {"drain unknown\n", nullptr, false, "there is none"}};

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct server server;
        char bytes[256] = "";
        bool ended;
        int fd;

        open_server(&server);
        server.drained = !cases[i].drained;
        fd = connect_client(&server);
        ask(fd, cases[i].request);
        (void)read_answer(&server, fd, bytes, sizeof bytes, &ended);
        assert_true(ended);
        if (cases[i].refusal == nullptr) {
            assert_int_equal((uint8_t)bytes[0], 0x80); /* an empty map */
            assert_int_equal(server.drained, cases[i].drained);
            assert_string_equal(server.drained_name, cases[i].name);
        } else {
            assert_non_null(
                memmem(bytes, sizeof bytes, cases[i].refusal, strlen(cases[i].refusal)));
        }
        (void)close(fd);
        close_server(&server);
    }
}

static void test_a_request_may_come_in_pieces(void **)
{
    struct server server;
    char bytes[64];
    bool ended;
    int fd;

    open_server(&server);
    fd = connect_client(&server);
    ask(fd, "sta");
    turn(&server, 3);
    ask(fd, "tus");
    turn(&server, 3);
    ask(fd, "\n");
    assert_is_text(bytes, read_answer(&server, fd, bytes, sizeof bytes, &ended), "sss");
    assert_true(ended);
    (void)close(fd);
    close_server(&server);
}

static void test_a_client_that_closed_its_side_still_gets_its_answer(void **)
{
    struct server server;
    char bytes[64];
    bool ended;
    int fd;

    open_server(&server);
    fd = connect_client(&server);
    ask(fd, "status\n");
    assert_int_equal(shutdown(fd, SHUT_WR), 0);
    assert_is_text(bytes, read_answer(&server, fd, bytes, sizeof bytes, &ended), "sss");
    assert_true(ended);
    (void)close(fd);
    close_server(&server);
}

static void test_a_line_that_is_no_request_is_answered_with_an_error(void **)
{
    static const char *const requests[] = {
        "metrics\n",
        "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
        "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"};

    for (size_t i = 0; i < sizeof requests / sizeof requests[0]; i++) {
        struct server server;
        char bytes[256];
        bool ended;
        int fd;

        open_server(&server);
        fd = connect_client(&server);
        ask(fd, requests[i]);
        assert_true(read_answer(&server, fd, bytes, sizeof bytes, &ended) > 8);
        assert_memory_equal(bytes,
                            "\x81\xa5"
                            "error",
                            7);
        assert_true(ended);
        (void)close(fd);
        close_server(&server);
    }
}

static void test_a_follower_gets_what_is_published_until_it_closes(void **)
{
    struct server server;
    struct pack pack;
    char bytes[64];
    bool ended;
    int fd;

    open_server(&server);
    assert_false(control_is_followed(&server.control));
    fd = connect_client(&server);
    ask(fd, "events follow\n");
    assert_is_text(bytes, read_answer(&server, fd, bytes, 4, &ended), "old");
    assert_false(ended);
    assert_true(control_is_followed(&server.control));
    pack_init(&pack);
    pack_text(&pack, "new");
    control_publish(&server.control, &pack);
    pack_free(&pack);
    assert_is_text(bytes, read_answer(&server, fd, bytes, 4, &ended), "new");
    (void)close(fd);
    turn(&server, 5);
    assert_false(control_is_followed(&server.control));
    close_server(&server);
}

static void test_a_follower_that_does_not_read_is_dropped(void **)
{
    struct server server;
    struct pack pack;
    int published = 0;
    int fd;

    open_server(&server);
    fd = connect_client(&server);
    ask(fd, "events follow\n");
    turn(&server, 5);
    pack_init(&pack);
    pack_filler(&pack, 4000);
    while (control_is_followed(&server.control)) {
        control_publish(&server.control, &pack);
        assert_true(++published < 1000);
    }
    pack_free(&pack);
    assert_true(published * 4000 > PACK_BYTES_MAX);
    (void)close(fd);
    close_server(&server);
}

static void test_a_large_answer_arrives_whole(void **)
{
    struct server server;
    char *bytes = malloc(PACK_BYTES_MAX);
    bool ended;
    int fd;

    assert_non_null(bytes);
    open_server(&server);
    server.status_bytes = 900000;
    fd = connect_client(&server);
    ask(fd, "status\n");
    assert_int_equal(read_answer(&server, fd, bytes, PACK_BYTES_MAX, &ended), 900000 + 5);
    assert_true(ended);
    (void)close(fd);
    close_server(&server);
    free(bytes);
}

static void test_an_answer_that_does_not_fit_closes_the_connection(void **)
{
    struct server server;
    char bytes[64];
    bool ended;
    int fd;

    open_server(&server);
    server.status_bytes = PACK_BYTES_MAX;
    fd = connect_client(&server);
    ask(fd, "status\n");
    assert_int_equal(read_answer(&server, fd, bytes, sizeof bytes, &ended), 0);
    assert_true(ended);
    (void)close(fd);
    close_server(&server);
}

static void assert_refused(struct server *server, int fd, const char *advice)
{
    char bytes[256];
    bool ended;
    const size_t length = read_answer(server, fd, bytes, sizeof bytes, &ended);

    assert_true(ended);
    assert_true(length > 8);
    assert_memory_equal(bytes,
                        "\x81\xa5"
                        "error",
                        7);
    assert_non_null(memmem(bytes, length, advice, strlen(advice)));
    (void)close(fd);
}

static void assert_answered(struct server *server)
{
    const int fd = connect_client(server);
    char bytes[64];
    bool ended;

    ask(fd, "status\n");
    assert_is_text(bytes, read_answer(server, fd, bytes, sizeof bytes, &ended), "sss");
    assert_true(ended);
    (void)close(fd);
}

static void connect_all(struct server *server, int *fds, int count, const char *request)
{
    for (int i = 0; i < count; i++) {
        fds[i] = connect_client(server);
        ask(fds[i], request);
        turn(server, 5);
    }
}

static void close_all(const int *fds, int count)
{
    for (int i = 0; i < count; i++) {
        (void)close(fds[i]);
    }
}

static void test_clients_share_a_count_and_do_not_wait_for_ever(void **)
{
    struct server server;
    char bytes[64];
    bool ended;
    int fds[2];

    open_server(&server);
    server.counts = 0;
    assert_answered(&server);
    for (unsigned round = 1; round <= 2; round++) {
        connect_all(&server, fds, 2, "status-count\n");
        turn(&server, 10);
        assert_int_equal(server.counts, round);
        assert_int_equal(recv(fds[0], bytes, sizeof bytes, 0), -1);
        if (round == 1) {
            control_end_count(&server.control);
        } else {
            uv_sleep(CONTROL_COUNT_MS + 10);
        }
        for (unsigned i = 0; i < 2; i++) {
            assert_is_text(bytes, read_answer(&server, fds[i], bytes, sizeof bytes, &ended), "sss");
        }
        close_all(fds, 2);
    }
    close_server(&server);
}

static void test_one_client_too_many_is_told_so(void **)
{
    struct server server;
    int fds[CONTROL_SLOTS_MAX];

    open_server(&server);
    connect_all(&server, fds, CONTROL_SLOTS_MAX, "sta");
    assert_refused(&server, connect_client(&server), "try again in a second");
    (void)close(fds[0]);
    turn(&server, 5);
    assert_answered(&server);
    close_all(fds + 1, CONTROL_SLOTS_MAX - 1);
    close_server(&server);
}

static void test_followers_take_no_place_of_those_who_ask(void **)
{
    struct server server;
    int fds[CONTROL_SLOTS_MAX];
    int late;

    open_server(&server);
    connect_all(&server, fds, CONTROL_SLOTS_MAX, "events follow\n");
    assert_answered(&server);
    late = connect_client(&server);
    ask(late, "events follow\n");
    assert_refused(&server, late, "stop one");
    (void)close(fds[0]);
    turn(&server, 5);
    connect_all(&server, fds, 1, "events follow\n");
    assert_answered(&server);
    close_all(fds, CONTROL_SLOTS_MAX);
    close_server(&server);
}

static void test_who_asks_nothing_or_does_not_read_gives_way(void **)
{
    static const char *const requests[] = {"sta", "status\n"};

    for (size_t i = 0; i < sizeof requests / sizeof requests[0]; i++) {
        struct server server;
        int fds[CONTROL_SLOTS_MAX];

        open_server(&server);
        server.status_bytes = 900000; /* more than a socket holds */
        connect_all(&server, fds, CONTROL_SLOTS_MAX, requests[i]);
        server.status_bytes = 3;
        assert_refused(&server, connect_client(&server), "try again in a second");
        (void)usleep(CONTROL_EVICT_MS * 1000);
        assert_answered(&server);
        close_all(fds, CONTROL_SLOTS_MAX);
        close_server(&server);
    }
}

static void test_a_follower_that_does_not_read_gives_way_to_another(void **)
{
    struct server server;
    struct pack pack;
    int fds[CONTROL_SLOTS_MAX];
    char bytes[64];
    bool ended;
    int late;

    open_server(&server);
    connect_all(&server, fds, CONTROL_SLOTS_MAX, "events follow\n");
    pack_init(&pack);
    pack_filler(&pack, 900000);
    control_publish(&server.control, &pack);
    pack_free(&pack);
    late = connect_client(&server);
    ask(late, "events follow\n");
    assert_is_text(bytes, read_answer(&server, late, bytes, 4, &ended), "old");
    assert_false(ended);
    (void)close(late);
    close_all(fds, CONTROL_SLOTS_MAX);
    close_server(&server);
}

/* Both clients are accepted, and the engine ends before it has read their requests. */
static void test_an_ending_server_answers_reads_and_refuses_orders(void **)
{
    struct server server;
    char bytes[128] = "";
    bool ended;

    open_server(&server);
    const int reader = connect_client(&server);
    const int admin = connect_client(&server);
    turn(&server, 10);
    ask(reader, "status\n");
    ask(admin, "drain\n");
    control_finish(&server.control);
    control_close(&server.control);
    assert_is_text(bytes, read_answer(&server, reader, bytes, sizeof bytes, &ended), "sss");
    const size_t length = read_answer(&server, admin, bytes, sizeof bytes, &ended);
    assert_non_null(memmem(bytes, length, "stopping", strlen("stopping")));
    assert_false(server.drained);
    (void)close(reader);
    (void)close(admin);
    close_server(&server);
}

static void test_an_ending_server_gives_up_on_a_silent_client(void **)
{
    struct server server;

    open_server(&server);
    const int silent = connect_client(&server);
    turn(&server, 10);
    const uint64_t began_ms = uv_now(&server.loop);
    control_finish(&server.control);
    assert_in_range(uv_now(&server.loop) - began_ms, CONTROL_FINISH_MS, CONTROL_TIMEOUT_MS - 1000);
    assert_int_equal(recv(silent, &(char){}, 1, 0), 0);
    (void)close(silent);
    close_server(&server);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_request_is_answered_and_the_connection_closed),
        cmocka_unit_test(test_an_order_to_drain_reaches_the_source_or_is_answered_with_its_refusal),
        cmocka_unit_test(test_a_request_may_come_in_pieces),
        cmocka_unit_test(test_a_client_that_closed_its_side_still_gets_its_answer),
        cmocka_unit_test(test_a_line_that_is_no_request_is_answered_with_an_error),
        cmocka_unit_test(test_a_follower_gets_what_is_published_until_it_closes),
        cmocka_unit_test(test_a_follower_that_does_not_read_is_dropped),
        cmocka_unit_test(test_a_large_answer_arrives_whole),
        cmocka_unit_test(test_an_answer_that_does_not_fit_closes_the_connection),
        cmocka_unit_test(test_clients_share_a_count_and_do_not_wait_for_ever),
        cmocka_unit_test(test_one_client_too_many_is_told_so),
        cmocka_unit_test(test_followers_take_no_place_of_those_who_ask),
        cmocka_unit_test(test_who_asks_nothing_or_does_not_read_gives_way),
        cmocka_unit_test(test_a_follower_that_does_not_read_gives_way_to_another),
        cmocka_unit_test(test_an_ending_server_answers_reads_and_refuses_orders),
        cmocka_unit_test(test_an_ending_server_gives_up_on_a_silent_client),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
