// SPDX-License-Identifier: MIT
/*
 * image_port: the address at which KEEPALIVED_CHECK_PORT is checked. shawly's image only looks for
 * KEEPALIVED_CHECK_IP in the local firewall rules, and never connects to it. So the variable may
 * name the other node, and connecting to that would move the VIP to the server that has failed.
 */
#pragma once

#include "conf/image.h"

#define IMAGE_ENDPOINT_TEXT (CONF_HOST_MAX + 16)
#define IMAGE_PORT_TEXT     (2 * IMAGE_ENDPOINT_TEXT + 128)

/* What KEEPALIVED_CHECK_IP names. */
enum image_host {
    IMAGE_HOST_ANY,     /* no particular host: nothing, a loopback address or a VIP */
    IMAGE_HOST_OWN,     /* this host, or a container on it */
    IMAGE_HOST_UNKNOWN, /* a name, or an address behind a router: checked as given */
    IMAGE_HOST_OTHER,   /* another host on the network: the loopback address is checked instead */
};

struct image_port {
    enum image_host kind;
    const char *host; /* the host to connect to */
    const char *port;
    char target[IMAGE_ENDPOINT_TEXT]; /* both, as the value of the key `tcp` */
    char given[IMAGE_ENDPOINT_TEXT];  /* the same with KEEPALIVED_CHECK_IP as it is */
    char note[IMAGE_PORT_TEXT];       /* what is checked, and why; empty for IMAGE_HOST_ANY */
};

/* Returns false if no port is checked. `is_local` says that the variables may be those of this
 * host, whose addresses are then read. */
bool image_port_find(const struct image_variable *all, bool is_local, struct image_port *ret);
