// SPDX-License-Identifier: MIT
/* Shared by the files that read configurations of blackbox_exporter and Prometheus. */
#ifndef QUORATE_CLI_IMPORT_BLACKBOX_INTERNAL_H
#define QUORATE_CLI_IMPORT_BLACKBOX_INTERNAL_H

#include "cli/import/import_internal.h"

/* ---- blackbox_module.c */
/* Makes the options of the current monitor from MODULE and the target of the scrape. */
void blackbox_module(struct import *im, const json_t *module, const char *target,
	const char *hostname); /* the scrape's parameter of that name, or "" */
/* Functions of struct import_field for the fields that several probers have. */
void blackbox_tls_config(struct import *im, const char *field, const json_t *value);
void blackbox_family(struct import *im, const char *field, const json_t *value);
#define BLACKBOX_FAMILY                                                                            \
	{.name = "preferred_ip_protocol", .convert = blackbox_family},                             \
	{                                                                                          \
		.name = "ip_protocol_fallback", .convert = blackbox_family                         \
	}
#define BLACKBOX_OWN_FILE "it names a file on the exporter's machine"
/* Sends the texts of the list VALUES as one header. */
void blackbox_header(struct import *im, const char *field, const char *name, const json_t *values);
/* Translates REGEX from Go's syntax to PCRE2; a new reference. WHOLE: it searches a text of many
 * lines. */
json_t *blackbox_regex(struct import *im, const char *field, const char *regex, bool whole);

/* ---- blackbox_http.c and blackbox_dns.c: OPTIONS are those of the prober in the module */
void blackbox_http(struct import *im, const json_t *options, const char *target);
void blackbox_websocket(struct import *im, const json_t *options, const char *target);
/* Moves the name that TLS verifies into the URL, after all fields were read. */
void blackbox_http_host(struct import *im, const json_t *options, const char *hostname);
void blackbox_dns(struct import *im, const json_t *options, const char *target);

/* ---- blackbox_relabel.c */
/* Applies the relabel_configs RULES to LABELS, an object of texts. Returns false if the target is
 * dropped. */
bool blackbox_relabel(const json_t *rules, json_t *labels);
/* Why RULE is not applied, or NULL. */
const char *blackbox_rule_problem(const json_t *rule);

#endif
