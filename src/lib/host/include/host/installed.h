// SPDX-License-Identifier: MIT
/* installed: whether systemd manages vipgossipd here. `root` is "", or a test's directory. */
#pragma once

bool installed_has_systemd(const char *root);

/* Returns the path of vipgossipd.service, without `root`, or nullptr. */
const char *installed_find_unit(const char *root);

/* Returns true if systemctl cannot control vipgossipd, so that no remedy may advise it. */
bool installed_lacks_units(const char *root);
