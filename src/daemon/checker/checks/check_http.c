// SPDX-License-Identifier: MIT
/* The http check passes if the status is in the expected range and the body contains the expected
 * text. For `grace` after a good response, it also passes if the server does not respond, to allow
 * for a restart. */
#include "base/fetch.h"
#include "checks/task.h"

#include "common/span.h"
#include "text/secret.h"
#include "tls/trust.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#define PATH_SHOWN_MAX 50 /* characters of a path to show, leaving room for the error */
#define GRACE_DETAIL   "no response for %" PRIu64 " ms, within the grace period"

struct http_check {
    uint64_t passed_ns; /* time of the last response, if it was good; else 0 */
    struct trust_watch ca;
};

/* In the start period, the last good response came from the service's old run. */
static bool is_within_grace(const struct task *task, uint64_t at_ns)
{
    const struct http_check *http = task->state;

    return http->passed_ns != 0 && at_ns - http->passed_ns < task->check->grace_ns &&
           !task_is_in_start_period(task);
}

/* If the response fails the check, ends the run and returns true. */
static bool report_failure(struct task *task, const struct fetch_reply *reply)
{
    const struct conf_check *check = task->check;
    const char *text = conf_word(task->conf, &check->contains, 0);

    if (reply->os_error == EACCES && check->socket.count > 0)
        task_done(task, IPC_OUTCOME_ERROR, FETCH_DENIED, conf_word(task->conf, &check->socket, 0));
    else if (reply->error != nullptr)
        task_done(task, reply->is_tls_error ? IPC_OUTCOME_ERROR : IPC_OUTCOME_FAILED, "%s",
                  reply->error);
    else if (reply->status < check->status_min || reply->status > check->status_max)
        task_done(task, IPC_OUTCOME_FAILED, "status %ld, expected %u to %u", reply->status,
                  check->status_min, check->status_max);
    else if (text[0] != '\0' && memmem(reply->body, reply->length, text, strlen(text)) == nullptr)
        task_done(task, IPC_OUTCOME_FAILED, "status %ld, but \"%s\" is not in the %s",
                  reply->status, secret_has_any(text) ? SECRET_HIDDEN : text,
                  reply->is_truncated ? "first MiB of the response" : "response");
    else
        return false;
    return true;
}

static void on_done(void *arg, const struct fetch_reply *reply)
{
    struct task *task = arg;
    struct http_check *http = task->state;
    const uint64_t now_ns = uv_hrtime();
    const bool is_silent = reply->error != nullptr && reply->status == 0;

    if (is_silent && is_within_grace(task, now_ns)) {
        task_done(task, IPC_OUTCOME_OK, GRACE_DETAIL, (now_ns - http->passed_ns) / NS_PER_MS);
    } else if (report_failure(task, reply)) {
        http->passed_ns = 0;
    } else {
        http->passed_ns = now_ns;
        task_done(task, IPC_OUTCOME_OK, "status %ld", reply->status);
    }
}

static const char *word_or_null(const struct task *task, const struct conf_words *words)
{
    return words->count > 0 ? conf_word(task->conf, words, 0) : nullptr;
}

/* If the file is unreadable, ends the run and returns true. libcurl would not report the cause. */
static bool fail_if_unreadable(struct task *task, const char *key, const char *path)
{
    if (path == nullptr || access(path, R_OK) == 0)
        return false;
    /* The end of a long path is more informative than its start. */
    const size_t length = strlen(path);
    const size_t cut = length > PATH_SHOWN_MAX ? length - PATH_SHOWN_MAX : 0;

    task_done(task, IPC_OUTCOME_ERROR, "%s %s%s: %s", key, cut > 0 ? "..." : "", path + cut,
              strerror(errno));
    return true;
}

static void start(struct task *task)
{
    const struct conf_check *check = task->check;
    struct http_check *http = task->state;
    const char *ca_file = word_or_null(task, &check->ca_file);
    const struct fetch_plan plan = {
        .url = task_target(task),
        .socket = word_or_null(task, &check->socket),
        .conf = task->conf,
        .headers = &check->headers,
        .tls = {.ca_file = ca_file,
                .cert_file = word_or_null(task, &check->cert_file),
                .key_file = word_or_null(task, &check->cert_key_file),
                .ca_unchanged_s = trust_unchanged_s(&http->ca, ca_file, task->started_ns),
                .insecure = check->insecure},
        .body_max = check->contains.count > 0 ? FETCH_BODY_MAX : 0,
        .done = on_done,
        .arg = task,
    };
    const uint64_t late_ns = task->started_ns + check->timeout_ns;

    if (fail_if_unreadable(task, "ca_file", plan.tls.ca_file) ||
        fail_if_unreadable(task, "cert_file", plan.tls.cert_file) ||
        fail_if_unreadable(task, "cert_key_file", plan.tls.key_file))
        return;
    if (is_within_grace(task, late_ns))
        task_set_timeout_result(task, IPC_OUTCOME_OK, GRACE_DETAIL,
                                (late_ns - http->passed_ns) / NS_PER_MS);
    task->run = fetch_start(task->all->fetcher, &plan);
    if (task->run == nullptr)
        task_done(task, IPC_OUTCOME_FAILED, "out of memory");
}

static void stop(struct task *task)
{
    fetch_stop(task->run);
}

const struct task_kind check_http = {
    .state_size = sizeof(struct http_check), .start = start, .stop = stop};
