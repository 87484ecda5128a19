// SPDX-License-Identifier: MIT
#include "post.h"

#include "tls/refusal.h"
#include "tls/trust.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

bool post_open(struct post *post)
{
    post->multi = curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK ? curl_multi_init() : nullptr;
    return post->multi != nullptr;
}

void post_close(struct post *post)
{
    post_cancel(post);
    (void)curl_multi_cleanup(post->multi);
}

bool post_has_connected(const struct post *post)
{
    long sent = 0;

    return post->easy != nullptr &&
           curl_easy_getinfo(post->easy, CURLINFO_REQUEST_SIZE, &sent) == CURLE_OK && sent > 0;
}

void post_cancel(struct post *post)
{
    if (post->easy == nullptr)
        return;
    (void)curl_multi_remove_handle(post->multi, post->easy);
    curl_easy_cleanup(post->easy);
    curl_slist_free_all(post->headers);
    post->easy = nullptr;
    post->headers = nullptr;
}

/* A full buffer ends the transfer, whose status is known by then. */
static size_t on_body(const char *bytes, size_t unit, size_t count, void *arg)
{
    struct post *post = arg;
    const size_t room = sizeof post->reply.body - 1 - post->body_length;
    const size_t size = unit * count < room ? unit * count : room;

    memcpy(post->reply.body + post->body_length, bytes, size);
    post->body_length += size;
    return size;
}

static void set_options(struct post *post)
{
    CURL *easy = post->easy;

    trust_system_certificates(easy);
    trust_limit_caches(easy, 0);
    (void)curl_easy_setopt(easy, CURLOPT_DNS_CACHE_TIMEOUT, 0L);
    (void)curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, (long)IPC_WEBHOOK_TIMEOUT_MS);
    (void)curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L); /* do not wait for a hung name lookup */
    /* The receiver may be behind the VIP that has just moved. */
    (void)curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_USERAGENT, "vipgossip");
    (void)curl_easy_setopt(easy, CURLOPT_HTTPHEADER, post->headers);
    (void)curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, post->error);
    (void)curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_body);
    (void)curl_easy_setopt(easy, CURLOPT_WRITEDATA, post);
}

/* Both texts are always set, so that libcurl ignores http_proxy, no_proxy and the like. */
static bool set_proxy(CURL *easy, const char *proxy)
{
    /* For a URL without a port, libcurl would use 1080. */
    if (strncasecmp(proxy, "http:", strlen("http:")) == 0)
        (void)curl_easy_setopt(easy, CURLOPT_PROXYPORT, 80L);
    return curl_easy_setopt(easy, CURLOPT_PROXY, proxy) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_NOPROXY, "") == CURLE_OK;
}

static bool prepare(struct post *post, const char *url, const struct payload *payload)
{
    for (const char *const *header = payload->headers; *header != nullptr; header++) {
        struct curl_slist *longer = curl_slist_append(post->headers, *header);

        if (longer == nullptr)
            return false;
        post->headers = longer;
    }
    set_options(post);
    return curl_easy_setopt(post->easy, CURLOPT_URL, url) == CURLE_OK &&
           curl_easy_setopt(post->easy, CURLOPT_COPYPOSTFIELDS, payload->body) == CURLE_OK &&
           curl_multi_add_handle(post->multi, post->easy) == CURLM_OK;
}

bool post_start(struct post *post, const char *url, const char *proxy,
                const struct payload *payload)
{
    *post = (struct post){
        .multi = post->multi, .easy = curl_easy_init(), .has_proxy = proxy[0] != '\0'};
    if (post->easy != nullptr && payload->body != nullptr && set_proxy(post->easy, proxy) &&
        prepare(post, url, payload))
        return true;
    post_cancel(post);
    return false;
}

void post_wait(struct post *post, const int fds[static 2], int timeout_ms)
{
    struct curl_waitfd inputs[2];
    unsigned count = 0;

    for (unsigned i = 0; i < 2; i++)
        if (fds[i] >= 0)
            inputs[count++] = (struct curl_waitfd){.fd = fds[i], .events = CURL_WAIT_POLLIN};
    (void)curl_multi_poll(post->multi, inputs, count, timeout_ms, nullptr);
}

/* Says why there is no HTTP reply. libcurl's detailed text is not shown, as it may quote a URL. */
static void describe_failure(struct post *post, CURLcode code, int os_error)
{
    struct reply *reply = &post->reply;
    const char *cause = curl_easy_strerror(code);
    long tunnel_status = 0;

    (void)curl_easy_getinfo(post->easy, CURLINFO_HTTP_CONNECTCODE, &tunnel_status);
    if (tunnel_status >= 300) {
        (void)snprintf(reply->outcome, sizeof reply->outcome, "proxy: HTTP %ld", tunnel_status);
        return;
    }
    if (code == CURLE_COULDNT_CONNECT && os_error != 0) {
        cause = strerror(os_error);
    } else if (code == CURLE_PEER_FAILED_VERIFICATION) {
        const struct refusal refusal = refusal_explain(post->error);

        cause = refusal.cause;
        reply->remedy = refusal.remedy;
    }
    (void)snprintf(reply->outcome, sizeof reply->outcome, "%s%s",
                   post->has_proxy && tunnel_status == 0 ? "proxy: " : "", cause);
}

static void complete_reply(struct post *post, CURLcode code)
{
    struct reply *reply = &post->reply;
    curl_off_t retry_after_s = 0;
    long os_error = 0;

    (void)curl_easy_getinfo(post->easy, CURLINFO_RESPONSE_CODE, &reply->status);
    (void)curl_easy_getinfo(post->easy, CURLINFO_RETRY_AFTER, &retry_after_s);
    (void)curl_easy_getinfo(post->easy, CURLINFO_OS_ERRNO, &os_error);
    reply->retry_after_s = retry_after_s > 0 ? (uint64_t)retry_after_s : 0;
    reply->was_reached = reply->status != 0 || os_error == ECONNREFUSED;
    if (reply->status != 0)
        (void)snprintf(reply->outcome, sizeof reply->outcome, "HTTP %ld%s", reply->status,
                       reply->status / 100 == 3 ? " (a redirect)" : "");
    else
        describe_failure(post, code, (int)os_error);
}

const struct reply *post_step(struct post *post)
{
    int count;

    if (post->easy == nullptr)
        return nullptr;
    (void)curl_multi_perform(post->multi, &count);
    const CURLMsg *message = curl_multi_info_read(post->multi, &count);

    if (message == nullptr)
        return nullptr;
    complete_reply(post, message->data.result);
    post_cancel(post);
    return &post->reply;
}
