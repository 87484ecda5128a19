// SPDX-License-Identifier: MIT
/* settle: acts on changes of the host's links and addresses. */
#pragma once

#include "conf/conf.h"
#include "ipc/ipc.h"

struct interface;
struct keeper;

struct settle {
    struct ipc_message links[VIPS_MAX]; /* the last IPC_LINK of each VIP */
    bool foreign_logged[VIPS_MAX];      /* another program's address was logged */
    bool foreign_reported[VIPS_MAX];    /* that address was reported to the engine */
};

bool settle_is_pending(const struct keeper *keeper);
void settle_all(struct keeper *keeper);

/* Logs when an address of a VIP that another program added appears or disappears. */
void settle_log_foreign(struct keeper *keeper);

/* Starts watching an interface after a start or reload, and warns if it is down. */
void settle_begin_link(struct interface *interface);

/* Warns of VIPs that have no interface because no connected network contains them. */
void settle_log_waiting(const struct keeper *keeper);

/* Releases the VIP, as if its interface had briefly gone down. */
void settle_release_vip(struct keeper *keeper, unsigned vip);

void settle_report_links(struct keeper *keeper);
