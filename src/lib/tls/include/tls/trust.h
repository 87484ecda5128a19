// SPDX-License-Identifier: MIT
/* trust: finds the system's CA certificates for libcurl, and keeps it from using stale ones. */
#pragma once

#include <curl/curl.h>
#include <stdint.h>
#include <sys/stat.h>

/* Points `easy` to the system's certificates if libcurl's default path is missing. The portable
 * packages bundle Debian's libcurl, and other distributions use other paths. */
void trust_system_certificates(CURL *easy);

/* The version of a CA file that was last seen. Starts as zeros. */
struct trust_watch {
    struct stat status;
    uint64_t since_ns;
};

/* Returns for how long `watch` has seen the same version of `ca_file`, or of the system's file if
 * that is NULL. Parsing a large file takes too long to repeat for every run of a check. */
unsigned trust_unchanged_s(struct trust_watch *watch, const char *ca_file, uint64_t now_ns);

/* Makes `easy` verify its peer anew, with CA certificates that were read at most that long ago. */
void trust_limit_caches(CURL *easy, unsigned ca_age_max_s);
