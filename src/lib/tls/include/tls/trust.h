// SPDX-License-Identifier: MIT
/* trust: finds the system's CA certificates for libcurl, and keeps libcurl from caching outdated
 * ones. */
#pragma once

#include <curl/curl.h>
#include <stdint.h>
#include <sys/stat.h>

/* Points `easy` to the system's certificates if libcurl's default path is missing. The portable
 * packages bundle Debian's libcurl, and other distributions use other paths. */
void trust_system_certificates(CURL *easy);

/* Identifies the version of a CA file that was last seen. Initialize it with zeros. */
struct trust_watch {
    struct stat status;
    uint64_t since_ns;
};

/* Returns for how many seconds `ca_file` has been unchanged, or the system's file if `ca_file` is
 * nullptr. Certificates that were cached during that time are still valid, and parsing a large file
 * for every run of a check would be too slow. */
unsigned trust_unchanged_s(struct trust_watch *watch, const char *ca_file, uint64_t now_ns);

/* Makes `easy` verify its peer again on each connection, with CA certificates that were read at
 * most `ca_age_max_s` ago. */
void trust_limit_caches(CURL *easy, unsigned ca_age_max_s);
