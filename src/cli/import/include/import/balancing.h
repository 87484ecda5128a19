// SPDX-License-Identifier: MIT
/* balancing: the steps that make keepalived balance load again after a migration, in their order.
 * Both import and migrate print them. */
#pragma once

#define BALANCING_WHEN "do this on each host once all have run 'finish':"

#define BALANCING_BACK_UP         "Back up /etc/keepalived and its scripts. A rollback needs them."
#define BALANCING_REMOVE_SECTIONS "Remove the vrrp_instance and vrrp_sync_group sections."
#define BALANCING_REMOVE_STOPS    "Remove the commands that stop keepalived from your scripts."
#define BALANCING_START(unit)     "Run 'systemctl enable --now " unit "'."
