// SPDX-License-Identifier: MIT
/* Recognizes values that would be misread. */
#pragma once

#include "conf/conf.h"

#define CONF_LABEL_MAX    63 /* bytes in a label of a DNS name */
#define CONF_ALPHANUMERIC "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

struct conf_token;

/* Looks for `text` in a nullptr-terminated list, ignoring case. */
bool conf_is_one_of(const char *text, const char *const *words);
/* Returns true for "no", "false", "none" and similar attempts to turn a setting off. */
bool conf_typo_is_off(const char *text);
/* Returns true for "yes", "true" and "on". */
bool conf_typo_is_on(const char *text);
/* Returns true for a host name that is really a mistyped IPv4 address, such as "10.5.0.1O". */
bool conf_typo_is_mistyped_address(const char *host);
/* Returns true for an IPv4 address that a resolver would misread as octal, such as 10.0.0.010. */
bool conf_typo_is_octal(const char *host, size_t length);
/* Returns true if `text` is "#PORT", and PORT is not the default for the scheme of `url`. */
bool conf_typo_is_other_port(const char *url, const char *text);
/* Pi-hole and dnsmasq write a port as "#5335". Returns the length of such a port after `value`, or
 * 0 if there is none or it counts as a comment for this key. */
size_t conf_typo_port_length(const char *key, const struct conf_token *value);
