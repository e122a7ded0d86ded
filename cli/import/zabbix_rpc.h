// SPDX-License-Identifier: MIT
/*
 * A session with Zabbix's JSON-RPC API. Objects are requested in batches, because Zabbix's frontend
 * builds each response within PHP's memory limit. All results are new references.
 */
#ifndef QUORATE_CLI_IMPORT_ZABBIX_RPC_H
#define QUORATE_CLI_IMPORT_ZABBIX_RPC_H

#include "cli/import/import.h"
#include "proto/http_request.h"

struct zabbix_rpc {
	const struct import_server *server;
	char *url;
	CURL *curl;
	int version; /* 600 is 6.0; 0: not known yet */
	size_t total_bytes;
	char *error; /* the first one; no request is made after it */
	json_t *out; /* the responses that are kept */
};

struct zabbix_query {
	const char *method, *parameters;
	const char *selector; /* the parameter for the ids; or, with IS_FILTER, the field */
	bool is_filter;
};

/* Reads the version, and requires the token of a Super admin. SERVER is borrowed. */
void zabbix_rpc_open(struct zabbix_rpc *s, const struct import_server *server);
/* Returns the responses that were kept, or NULL after printing the error to ERR. */
json_t *zabbix_rpc_close(struct zabbix_rpc *s, FILE *err);
void zabbix_rpc_fail(struct zabbix_rpc *s, const char *format, ...) PRINTF_LIKE(2, 3);
/* PARAMETERS is JSON, with ' in place of ". */
json_t *zabbix_rpc_parameters(const char *parameters);
/* Takes ownership of PARAMETERS. Returns the result, or NULL. */
json_t *zabbix_rpc_call(struct zabbix_rpc *s, const char *method, json_t *parameters);
/* The objects that Q gives for IDS. */
json_t *zabbix_rpc_get(struct zabbix_rpc *s, const struct zabbix_query *q, const json_t *ids);
/* Appends RESULT to the list NAME of the responses. Takes ownership of RESULT. */
void zabbix_rpc_keep(struct zabbix_rpc *s, const char *name, json_t *result);

#endif
