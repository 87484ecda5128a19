// SPDX-License-Identifier: MIT
/* keepalived: whether this host's keepalived can be stopped and started, and how long it waits.
 * `name` is the name of its unit. */
#pragma once

#include "conf/conf.h"
#include "status/advice.h"

#include <stdint.h>
#include <stdio.h>

struct keepalived_timers {
    int64_t advert_ms;
    int64_t master_down_ms; /* a backup that hears no adverts becomes master within this time */
    int64_t start_delay_ms; /* a keepalived that starts now does nothing for this long */
    int64_t boot_delay_ms;  /* the longest that this delay can be, which is at boot */
};

/* Returns true unless systemd reports that keepalived has neither a unit nor an init script. */
bool keepalived_has_unit(const char *name);

/* Returns true if keepalived's unit is running, starting or stopping. */
bool keepalived_is_up(const char *name);

/* Returns true while systemd is stopping keepalived's unit. */
bool keepalived_is_stopping(const char *name);

/* Returns true if a running keepalived has a virtual_server. */
bool keepalived_balances(const struct conf *conf);

/* Returns true if a running keepalived has a virtual_server, and none manages a VIP. */
bool keepalived_only_balances(const struct conf *conf);

/* Returns the timers of the keepalived that manages the VIPs, or those in the default file if none
 * runs. The advert interval and the master-down time are at least a second. */
struct keepalived_timers keepalived_read_timers(const struct conf *conf);

/* Returns false, after printing each cause and its fix, if stopping keepalived's unit would
 * certainly do harm, or would leave keepalived running. */
bool keepalived_can_stop(const char *name, const struct conf *conf, FILE *err);

/* Returns false, after printing the cause and its fix, if a keepalived that has one of the VIPs in
 * its configuration goes on running while keepalived's unit is stopped. */
bool keepalived_confirm_stop(const char *name, const struct conf *conf, FILE *err);

/* Warns of what ends with keepalived although import cannot convert it. */
void keepalived_warn(const char *name, const struct conf *conf, FILE *err);

/* Returns false, after printing the cause and its fix, if starting keepalived certainly would not
 * serve the VIPs. */
bool keepalived_can_start(const char *name, const struct conf *conf, FILE *err);

/* Returns true if a keepalived that was just started has ended, or manages none of the VIPs. */
bool keepalived_has_failed(const char *name, const struct conf *conf);

/* Returns the shell command that makes keepalived serve, now and after a boot. */
struct advice_text keepalived_start_command(const char *name, const struct conf *conf);
