// SPDX-License-Identifier: MIT
/*
 * answer: what each address gives (MHD_AccessHandlerCallback).
 */
#ifndef SERVE_ANSWER_H
#define SERVE_ANSWER_H

#include <microhttpd.h>

enum MHD_Result answer_request(void *server, struct MHD_Connection *connection, const char *url,
                               const char *method, const char *version, const char *upload,
                               size_t *upload_size, void **context);

#endif
