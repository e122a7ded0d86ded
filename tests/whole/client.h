// SPDX-License-Identifier: MIT
/* Requests to the coordinator's API, over its unix socket. The loop runs meanwhile. */
#ifndef QUORATE_TESTS_WHOLE_CLIENT_H
#define QUORATE_TESTS_WHOLE_CLIENT_H

#include "proto/base/loop.h"

#include <jansson.h>

#define STATE_DIR "state" /* in the current directory */

void client_start(struct loop *loop);
/*
 * Sends the request "METHOD PATH" that FORMAT makes, with BODY, which is taken and may be NULL. Returns
 * the response as a new reference; NULL: it is empty, or has the status 409. Any other error ends the process.
 */
json_t *client_call(json_t *body, const char *format, ...) PRINTF_LIKE(2, 3);
/* The same with a key of ORGANIZATION, which has its name. A process has one such key. */
json_t *client_call_as(const char *organization, json_t *body, const char *line);
/* A request whose response is no JSON. The caller frees that. */
char *client_read(const char *line);
/* A request without a key, and with any body. Each of HEADERS ends with CRLF. The caller frees the response. */
char *client_send(const char *line, const char *headers, const char *body);

#endif
