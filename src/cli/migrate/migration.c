// SPDX-License-Identifier: MIT
#include "migration.h"

#include "progress.h"

#include "ipc/control.h"
#include "launch/launch.h"
#include "shared/client.h"
#include "shared/invocation.h"

#include <string.h>

bool migration_run(const struct migration *self, const char *const *words)
{
    (void)fflush(nullptr);
    const int result = launch_run(words);
    if (result < 0)
        cli_error(self->err, "cannot run %s: %s", words[0], strerror(-result));
    return result == 0;
}

void migration_notify(const struct migration *self, const char *request)
{
    struct client_error error;
    json_t *reply = nullptr;

    (void)client_query(self->socket, request, &reply, &error);
    json_decref(reply);
}

/* Sends CONTROL_DRAIN or CONTROL_UNDRAIN for one VIP. */
static void send_request(const struct migration *self, const char *order, const char *vip)
{
    char request[CONTROL_REQUEST_MAX];

    (void)snprintf(request, sizeof(request), "%s %s", order, vip);
    migration_notify(self, request);
}

bool migration_refresh_status(struct migration *self)
{
    struct client_error error;

    if (self->reports_migration)
        migration_notify(self, CONTROL_MIGRATING);
    struct snapshot *facts = snapshot_fetch(self->socket, &error);

    if (facts == nullptr)
        facts = snapshot_parse(nullptr);
    if (facts == nullptr)
        return false;
    snapshot_free(self->facts);
    self->facts = facts;
    return facts->is_known;
}

void migration_request_for_other_vips(const struct migration *self, const char *order)
{
    EACH_VIP (vip, self->facts)
        if (vip->pool == nullptr && !progress_keepalived_holds_here(self->facts, vip) &&
            (strcmp(order, CONTROL_UNDRAIN) == 0 || vip->holder == nullptr))
            send_request(self, order, vip->name);
}

bool migration_disable_keepalived(const struct migration *self)
{
    return !self->has_unit || RUN(self, "systemctl", "--quiet", "disable", self->keepalived);
}

bool migration_stop_keepalived(const struct migration *self)
{
    if (self->has_unit && !RUN(self, "systemctl", "stop", self->keepalived))
        return false;
    for (unsigned i = 0; i < self->conf.vip_count; i++)
        if ((self->copies >> i & 1) != 0)
            send_request(self, CONTROL_UNDRAIN, self->conf.vips[i].name);
    return true;
}
