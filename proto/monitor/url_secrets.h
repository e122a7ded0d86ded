// SPDX-License-Identifier: MIT
/*
 * {{secret:NAME}} in the path or the query of a target or of a step's URL. The URL keeps that text.
 * The field request.url_secrets, which people neither write nor read, refers to each such secret,
 * so that it is treated like any other credential.
 */
#ifndef QUORATE_PROTO_MONITOR_URL_SECRETS_H
#define QUORATE_PROTO_MONITOR_URL_SECRETS_H

#include "proto/schema/schema.h"
#include "quorate/monitor.h"

#define URL_SECRETS_MAX 8

/* Fills request.url_secrets of M, which was decoded from people's form. */
void url_secrets_derive(struct monitor *m, const char *path, struct problems *problems);
/* Whether the placeholder NAME in the member FIELD of a step is such a secret. */
bool url_secrets_is_slot(const char *field, const char *name);
/* URL, one of M, with what ENCODE makes of the values of its secrets. The caller frees it. */
char *url_secrets_fill(
	const struct monitor *m, const char *url, char *(*encode)(const char *value));

#endif
