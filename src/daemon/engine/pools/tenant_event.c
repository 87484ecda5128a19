// SPDX-License-Identifier: MIT
/* tenant_event: the event for a pool address that goes to another service, or is free again. */
#include "state.h"

#include <stdio.h>

#include "log/log.h"
#include "text/buffer.h"

/* Lists a tenant's ports, such as "443, 53/udp", cut to fit. */
static void describe_ports(const struct ipc_tenant *tenant, char text[static TEXT_MAX / 2])
{
    char port[INVENTORY_PORT_TEXT];

    text[0] = '\0';
    for (unsigned i = 0; i < tenant->port_count; i++)
        (void)buffer_append(text, TEXT_MAX / 2, "%s%s", buffer_separator(text, ", "),
                            inventory_port_text(&tenant->ports[i], port));
}

void tenant_event_report(struct engine *engine, uint8_t vip, const struct ipc_tenant *from,
                         const struct ipc_tenant *to)
{
    char reason[TEXT_MAX];
    char ports[TEXT_MAX / 2];
    const struct events_fields fields = {.kind = "service",
                                         .vip = engine->conf.vips[vip].name,
                                         .from = from->id != ID_NONE ? from->service : nullptr,
                                         .to = to->id != ID_NONE ? to->service : nullptr,
                                         .reason = reason,
                                         .reason_code = to->id != ID_NONE ? "address_assigned"
                                                                          : "address_free",
                                         .detail = to->port_count > 0 ? ports : nullptr};

    describe_ports(to, ports);
    if (to->id == ID_NONE) {
        (void)snprintf(reason, sizeof reason, "%s is free again", fields.vip);
        /* An address that comes and goes with its only container is not flapping. */
        symptoms_forget(&engine->diagnosis.symptoms,
                        &(struct conf_change){.vips = UINT32_C(1) << vip});
    } else {
        (void)snprintf(reason, sizeof reason, "%s goes to service %s%s%s", fields.vip, to->service,
                       to->port_count > 1   ? ", ports "
                       : to->port_count > 0 ? ", port "
                                            : "",
                       ports);
    }
    log_notice("%s", reason);
    event_log_fields(engine, &fields);
}
