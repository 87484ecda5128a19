// SPDX-License-Identifier: MIT
#include "tls/trust.h"

#include <unistd.h>

void trust_system_certificates(CURL *easy)
{
    static const char *const bundles[] = {
        "/etc/pki/tls/certs/ca-bundle.crt",                  /* RHEL */
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora */
        "/etc/ssl/ca-bundle.pem",                            /* SUSE */
        "/etc/ssl/cert.pem",                                 /* Alpine */
    };
    const char *built_in = curl_version_info(CURLVERSION_NOW)->cainfo;

    if (built_in == NULL || access(built_in, F_OK) == 0)
        return;
    for (size_t i = 0; i < sizeof(bundles) / sizeof(bundles[0]); i++) {
        if (access(bundles[i], R_OK) == 0) {
            (void)curl_easy_setopt(easy, CURLOPT_CAINFO, bundles[i]);
            return;
        }
    }
}
