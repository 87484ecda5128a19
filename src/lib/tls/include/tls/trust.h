// SPDX-License-Identifier: MIT
/*
 * trust: finds the system's CA certificates for libcurl.
 */
#ifndef TLS_TRUST_H
#define TLS_TRUST_H

#include <curl/curl.h>

/* Points `easy` to them if they are not where libcurl expects them. The portable packages bring
 * Debian's libcurl to systems that keep them in another place. */
void trust_system_certificates(CURL *easy);

#endif
