// SPDX-License-Identifier: MIT
#include "tls/trust.h"

#include "common/array.h"
#include "common/span.h"

#include <unistd.h>

#define CACHE_MAX_S (24 * 60 * 60) /* libcurl's default */

/* Returns nullptr if libcurl uses no file. */
static const char *system_bundle(void)
{
    static const char *const bundles[] = {
        "/etc/pki/tls/certs/ca-bundle.crt",                  /* RHEL */
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora */
        "/etc/ssl/ca-bundle.pem",                            /* SUSE */
        "/etc/ssl/cert.pem",                                 /* Alpine */
    };
    const char *built_in = curl_version_info(CURLVERSION_NOW)->cainfo;

    if (built_in == nullptr || access(built_in, F_OK) == 0)
        return built_in;
    for (size_t i = 0; i < ARRAY_SIZE(bundles); i++)
        if (access(bundles[i], R_OK) == 0)
            return bundles[i];
    return built_in;
}

void trust_system_certificates(CURL *easy)
{
    const char *bundle = system_bundle();

    if (bundle == curl_version_info(CURLVERSION_NOW)->cainfo)
        return;
    (void)curl_easy_setopt(easy, CURLOPT_CAINFO, bundle);
    (void)curl_easy_setopt(easy, CURLOPT_PROXY_CAINFO, bundle);
}

static bool is_same_version(const struct stat *a, const struct stat *b)
{
    return a->st_dev == b->st_dev && a->st_ino == b->st_ino &&
           a->st_ctim.tv_sec == b->st_ctim.tv_sec && a->st_ctim.tv_nsec == b->st_ctim.tv_nsec;
}

unsigned trust_unchanged_s(struct trust_watch *watch, const char *ca_file, uint64_t now_ns)
{
    const char *path = ca_file != nullptr ? ca_file : system_bundle();
    struct stat status = {};

    if (path == nullptr || stat(path, &status) < 0 || !is_same_version(&status, &watch->status))
        *watch = (struct trust_watch){status, now_ns};
    return (unsigned)span_min((now_ns - watch->since_ns) / NS_PER_S, CACHE_MAX_S);
}

void trust_limit_caches(CURL *easy, unsigned ca_age_max_s)
{
    (void)curl_easy_setopt(easy, CURLOPT_CA_CACHE_TIMEOUT, (long)ca_age_max_s);
    /* A resumed TLS session would skip the verification of both sides' certificates. */
    (void)curl_easy_setopt(easy, CURLOPT_SSL_SESSIONID_CACHE, 0L);
}
