// SPDX-License-Identifier: MIT
/* A request to `vipgossip scripts` of any bytes: only the listed command is allowed. */
#include "script/script.h"

#include <string.h>

#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    static const struct conf conf = {
        .words = "root\0/up",
        .notify_count = 1,
        .notifies = {{.user = {0, 1}, .exec = {5, 1}, .when = CONF_NOTIFY_ANY}},
    };
    char again[SCRIPT_REQUEST_BYTES];
    struct script_request request;

    if (!script_decode((const char *)bytes, length, &request))
        return 0;
    MUST(script_encode(&request, again) == length && memcmp(again, bytes, length) == 0);
    if (script_is_listed(&conf, &request))
        MUST(strcmp(request.user, "root") == 0 && strcmp(request.arguments[0], "/up") == 0 &&
             request.arguments[2] != nullptr && request.arguments[3] == nullptr);
    return 0;
}
