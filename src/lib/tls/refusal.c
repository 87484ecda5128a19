// SPDX-License-Identifier: MIT
#include "tls/refusal.h"

#include <string.h>

/* Both remedies add an authority. Replacing the bundle would break checks that need the other
 * authorities. */
#define ADD_AUTHORITY                                                                   \
    "add the authority's certificate to the system's: on Debian, copy it to "           \
    "/usr/local/share/ca-certificates/NAME.crt and run 'update-ca-certificates'; in a " \
    "container, mount it as /etc/ssl/certs/HASH.0, with the HASH from "                 \
    "'openssl x509 -noout -hash -in FILE'"

/* Matches the error text, because CURLINFO_SSL_VERIFYRESULT has no code for a wrong host name, and
 * its codes differ between TLS libraries. */
struct refusal refusal_explain(const char *error)
{
    if (strstr(error, "subject name") != nullptr)
        return (struct refusal){"the certificate is for another host name",
                                "use one of its names in the URL"};
    if (strstr(error, "has expired") != nullptr)
        return (struct refusal){"the certificate has expired",
                                "renew it, or correct this host's clock"};
    if (strstr(error, "not yet valid") != nullptr)
        return (struct refusal){"the certificate is not valid yet", "check this host's clock"};
    if (strstr(error, "issuer certificate") != nullptr ||
        strstr(error, "signed certificate") != nullptr)
        return (struct refusal){"the certificate is from an unknown certificate authority",
                                ADD_AUTHORITY};
    return (struct refusal){"the certificate cannot be verified",
                            "run 'curl https://HOST:PORT' to see why"};
}
