// SPDX-License-Identifier: MIT
/*
 * Configuration by VIPGOSSIP_* variables, for containers. KEEPALIVED_*, the variables of the common
 * keepalived images, stand in for those that are not set.
 */
#pragma once

#include "conf/model.h"
#include "conf/notes.h"

/* Returns true if VIPGOSSIP_PEERS or VIPGOSSIP_CONFIG is set, which rules out a file. */
bool conf_environment_is_used(void);
/* Returns "VIPGOSSIP_CONFIG" if that variable is set, and otherwise "VIPGOSSIP_PEERS". */
const char *conf_environment_selector(void);

/* Writes a note that lists the ignored variables, or returns false if there are none. If `file` is
 * given, all but VIPGOSSIP_NODE are ignored; otherwise, only Kubernetes service variables. */
bool conf_environment_ignored(const char *file, char *text, size_t size);

/* Returns true if the configuration comes from the environment when no file is named: either
 * conf_environment_is_used(), or variables define VIPs or peers and CONF_FILE_DEFAULT is
 * missing. */
bool conf_environment_is_source(void);

/* Returns true if the node list may lack this host, as KEEPALIVED_* may name only its peers. */
bool conf_environment_may_lack_self(void);
/* Returns true if KEEPALIVED_* variables name the VIPs, given that the environment is the
 * configuration. */
bool conf_environment_has_keepalived_vips(void);
/* Returns true if the interface comes from KEEPALIVED_INTERFACE, which may be an image's
 * default. */
bool conf_environment_guesses_interface(void);

/* Updates the check of KEEPALIVED_CHECK_IP, which depends on this host's addresses, and logs a
 * change. Call it while the daemon waits for the network. */
void conf_environment_adapt(struct conf *conf);

/* Reports the variables that are ignored or not needed, and why. `file` is the configuration file,
 * or nullptr if the environment is the configuration. */
void conf_environment_notes(const char *file, conf_noter *note, void *arg);

struct conf_dropped_script {
    char variable[CONF_NAME_MAX + 1]; /* KEEPALIVED_NOTIFY or KEEPALIVED_NOTIFY_SCRIPT */
    char path[CONF_PATH_MAX + 1];     /* empty if the variable contains none */
};

/* Returns true if a variable's script has no notify section because it cannot run. The keepalived
 * images' own default script is expected to be missing. */
bool conf_environment_dropped_script(struct conf_dropped_script *ret);

/* Overwrites the variables that hold a key or password; /proc would show them even after
 * unsetenv. */
void conf_environment_wipe_key(void);
