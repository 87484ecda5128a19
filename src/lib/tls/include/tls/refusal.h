// SPDX-License-Identifier: MIT
/* refusal: says in plain words why libcurl has refused a server's certificate. */
#pragma once

/* Both texts are constants, so they never reveal the server's name. */
struct refusal {
    const char *cause;
    const char *remedy;
};

/* Explains CURLE_PEER_FAILED_VERIFICATION, given the text in CURLOPT_ERRORBUFFER. */
struct refusal refusal_explain(const char *error);
