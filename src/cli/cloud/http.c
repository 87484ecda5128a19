// SPDX-License-Identifier: MIT
#include "http.h"

#include "common/array.h"
#include "common/number.h"
#include "ipc/checker.h"
#include "text/secret.h"
#include "tls/trust.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr size_t BODY_MAX = 4 * 1024 * 1024;

#define CONNECT_MS 3000L
#define REQUEST_MS 10000

bool http_is_word(const char *text)
{
    for (const char *c = text; *c != '\0'; c++)
        if (!isgraph((unsigned char)*c))
            return false;
    return text[0] != '\0';
}

static bool quotes_secret(const struct call *call, const char *text)
{
    const char *const secrets[] = {call->token, call->aws.session, call->aws.secret_key};

    for (size_t i = 0; i < ARRAY_SIZE(secrets); i++)
        if (secrets[i][0] != '\0' && strstr(text, secrets[i]) != nullptr)
            return true;
    return false;
}

enum outcome http_fail(struct call *call, enum outcome outcome, const char *format, ...)
{
    va_list arguments;
    char *text = nullptr;

    va_start(arguments, format);
    if (vasprintf(&text, format, arguments) < 0)
        text = nullptr;
    va_end(arguments);
    const bool is_hidden = text != nullptr && quotes_secret(call, text);
    if (text != nullptr &&
        call->token_file != nullptr) /* the path may be a token given by mistake */
        secret_hide_quoted(text, call->token_file);
    ipc_text_set(call->error, sizeof(call->error),
                 text == nullptr ? "out of memory"
                 : is_hidden
                     ? "the API's error message is hidden because it contains the credentials"
                     : text);
    free(text);
    return outcome;
}

enum outcome http_reject(struct call *call, long status, const char *code, const char *message)
{
    const bool may_pass =
        status >= 500 || status == 408 || status == 409 || status == 423 || status == 429;

    return http_fail(call, may_pass ? OUTCOME_RETRY : OUTCOME_REFUSED, "HTTP %ld%s%s%s%s", status,
                     code[0] != '\0' ? " " : "", code, message[0] != '\0' ? ": " : "", message);
}

void http_throttle(struct call *call, int64_t seconds)
{
    if (seconds < 1)
        seconds = 1;
    if (seconds > IPC_HOOK_WAIT_MAX_S)
        seconds = IPC_HOOK_WAIT_MAX_S;
    call->throttled_ms = clock_now_ms() + seconds * 1000;
}

static size_t on_body(const char *bytes, size_t size, size_t count, void *arg)
{
    struct http_reply *reply = arg;
    const size_t length = size * count;
    char *body = length <= BODY_MAX - reply->length
                     ? realloc(reply->body, reply->length + length + 1)
                     : nullptr;

    if (body == nullptr)
        return 0;
    memcpy(body + reply->length, bytes, length);
    reply->body = body;
    reply->length += length;
    body[reply->length] = '\0';
    return length;
}

static int64_t not_negative(long long number)
{
    return number > 0 ? number : 0;
}

static size_t on_header(const char *bytes, size_t size, size_t count, void *arg)
{
    struct http_reply *reply = arg;
    char line[128] = "";

    if (size * count < sizeof(line))
        memcpy(line, bytes, size * count);
    char *value = strchr(line, ':');
    if (value == nullptr)
        return size * count;
    *value++ = '\0';
    if (strcasecmp(line, "Retry-After") == 0)
        reply->retry_after_s = not_negative(number_leading(value, 10));
    else if (strcasecmp(line, "RateLimit-Reset") == 0)
        reply->reset_s = not_negative(number_leading(value, 10));
    else if (strcasecmp(line, "Date") == 0)
        reply->date_s = not_negative(curl_getdate(value, nullptr));
    return size * count;
}

/* Builds the header list. If a header is lost for lack of memory, the API refuses the request. */
static struct curl_slist *list_headers(const struct http_request *request)
{
    struct curl_slist *list = nullptr;

    for (size_t i = 0; i < HTTP_HEADERS_MAX; i++) {
        const struct http_header *header = &request->headers[i];
        char line[CLOUD_SECRET_MAX + 64];
        struct curl_slist *longer;

        if (header->value == nullptr)
            continue;
        (void)snprintf(line, sizeof(line), "%s %s", header->name, header->value);
        longer = curl_slist_append(list, line);
        if (longer != nullptr)
            list = longer;
    }
    return list;
}

static CURLcode sign_for_ec2(const struct call *call)
{
    char scope[CLOUD_ID_MAX + 16];

    (void)snprintf(scope, sizeof(scope), "aws:amz:%s:ec2", call->aws.region);
    (void)curl_easy_setopt(call->curl, CURLOPT_USERNAME, call->aws.key_id);
    (void)curl_easy_setopt(call->curl, CURLOPT_PASSWORD, call->aws.secret_key);
    return curl_easy_setopt(call->curl, CURLOPT_AWS_SIGV4, scope);
}

enum outcome http_send(struct call *call, const struct http_request *request,
                       struct http_reply *ret)
{
    const int64_t left_ms = call->deadline_ms - clock_now_ms();
    const long limit_ms = left_ms < 1 ? 1 : left_ms < REQUEST_MS ? (long)left_ms : REQUEST_MS;
    char error[CURL_ERROR_SIZE] = "";
    CURL *curl = call->curl;
    CURLcode code;

    *ret = (struct http_reply){.body = calloc(1, 1)};
    if (ret->body == nullptr)
        return http_fail(call, OUTCOME_RETRY, "out of memory");
    if (request->sign_for_ec2 && sign_for_ec2(call) != CURLE_OK)
        return http_fail(call, OUTCOME_REFUSED,
                         "this libcurl was built without AWS request signing");
    struct curl_slist *headers = list_headers(request);
    trust_system_certificates(curl);
    (void)curl_easy_setopt(curl, CURLOPT_URL, request->url);
    (void)curl_easy_setopt(curl, CURLOPT_PROXY, "");
    (void)curl_easy_setopt(curl, CURLOPT_USERAGENT, "vipgossip");
    (void)curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    (void)curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, CONNECT_MS);
    (void)curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, limit_ms);
    (void)curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error);
    (void)curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    (void)curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request->method);
    if (request->body != nullptr)
        (void)curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request->body);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_body);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEDATA, ret);
    (void)curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, on_header);
    (void)curl_easy_setopt(curl, CURLOPT_HEADERDATA, ret);
    code = curl_easy_perform(curl);
    (void)curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &ret->status);
    curl_easy_reset(curl); /* keeps the connection open for reuse */
    curl_slist_free_all(headers);
    if (code != CURLE_OK)
        return http_fail(call, OUTCOME_RETRY, "%s",
                         error[0] != '\0' ? error : curl_easy_strerror(code));
    return OUTCOME_DONE;
}

enum outcome http_read_text(struct call *call, const struct http_request *request, char *ret,
                            size_t size)
{
    const char *path = request->url + strlen(call->metadata);
    struct http_reply reply;
    enum outcome outcome = http_send(call, request, &reply);

    if (outcome != OUTCOME_DONE) {
        (void)http_fail(call, outcome, "metadata service: %s", call->error);
    } else if (reply.status != 200) {
        outcome = http_reject(call, reply.status, "from the metadata service", path);
    } else if (reply.length >= size) {
        outcome = http_fail(call, OUTCOME_REFUSED, "metadata service: %s is too long", path);
    } else {
        while (reply.length > 0 && isspace((unsigned char)reply.body[reply.length - 1]))
            reply.length--;
        memcpy(ret, reply.body, reply.length);
        ret[reply.length] = '\0';
    }
    free(reply.body);
    return outcome;
}
