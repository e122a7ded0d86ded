// SPDX-License-Identifier: MIT
/* What the files of the monitor's table share; private to them. */
#ifndef QUORATE_PROTO_MONITOR_INTERNAL_H
#define QUORATE_PROTO_MONITOR_INTERNAL_H

#include "proto/monitor/monitor.h"

#define TIMEOUT_DEFAULT_MS  10000
#define WITNESS_INTERVAL_MS 60000 /* how often the coordinator says again what it knows */
#define CONFIRM_MAX_MS      60000 /* from the first to the last round of a burst */

extern const struct field_custom status_custom, down_custom, up_custom, optional_bool_custom,
	follow_custom;

/* Of HTTP; monitor_http.c */
extern const struct field_custom scalar_custom;
extern const struct schema auth_schema, json_rule_schema, header_rule_schema, value_schema;
json_t *json_rule_word(const char *text);
json_t *header_rule_word(const char *text);

/* Rules over several fields (struct schema's check). */
void monitor_check(const void *object, const char *path, struct problems *problems);
void thresholds_ms_check(const void *object, const char *path, struct problems *problems);
void thresholds_days_check(const void *object, const char *path, struct problems *problems);
void thresholds_percent_check(const void *object, const char *path, struct problems *problems);
void ttl_check(const void *object, const char *path, struct problems *problems);
void failures_check(const void *object, const char *path, struct problems *problems);
/* ---- verdict_rules.c: over the whole monitor */
void verdict_check(const struct monitor *m, const char *path, struct problems *problems);

void tls_versions_check(const void *object, const char *path, struct problems *problems);
void dialogue_step_check(const void *object, const char *path, struct problems *problems);
/* Of a look-up and its answers: a part of monitor_check(). */
void dns_check(const struct monitor *m, const char *path, struct problems *problems);
/* Of a connection, its TLS and its dialogue: a part of monitor_check(). */
void connection_check(const struct monitor *m, const char *path, struct problems *problems);

/* Of a datagram: a part of monitor_check(). */
void datagram_check(const struct monitor *m, const char *path, struct problems *problems);

/* monitor_rules_http.c */
void thresholds_above_check(const void *object, const char *path, struct problems *problems);
void thresholds_below_check(const void *object, const char *path, struct problems *problems);
void value_check(const void *object, const char *path, struct problems *problems);
void json_rule_check(const void *object, const char *path, struct problems *problems);
void header_rule_check(const void *object, const char *path, struct problems *problems);
void auth_check(const void *object, const char *path, struct problems *problems);
void http_check(const struct monitor *m, const char *path, struct problems *problems);

/* Names of headers that should better be secrets; ended by NULL. */
extern const char *const credential_headers[];

/* ---- journey_schema.c, journey_rules.c */
extern const struct schema journey_step_schema;
/* Finds the secrets that the steps of M name in their JSON. */
void journey_settle(struct monitor *m);
/* The options of M that need TLS although it has none, by their paths. A new reference, or NULL. */
json_t *monitor_unused_tls_options(const struct monitor *m);
void saved_value_check(const void *object, const char *path, struct problems *problems);
void journey_step_check(const void *object, const char *path, struct problems *problems);
void journey_check(const struct monitor *m, const char *path, struct problems *problems);
/* Refuses the name of step I, whose path is AT, if an earlier step has it. */
void journey_check_name(
	const struct monitor *m, size_t i, const char *at, struct problems *problems);
/* Adds the name of its step to each of PROBLEMS from FROM on that is about one. IN is the monitor as it was written. */
void journey_name_problems(struct problems *problems, size_t from, const json_t *in);

/* ---- browser_rules.c */
extern const struct field_custom click_custom;
void browser_check(const struct monitor *m, const char *path, struct problems *problems);
/* Lets the #fragment of URL, which applications in a browser use as a path, be checked like a query. Returns URL. */
char *browser_hide_fragment(char *url);
int browser_hosts_check(const void *value, const char **why); /* struct strings */
int selectors_check(const void *value, const char **why);     /* struct strings */
int browser_fill_check(const void *value, const char **why);  /* struct pairs */

/* Rules of one field (struct field's check). */
int saved_name_check(const void *value, const char **why); /* char * */
int step_url_check(const void *value, const char **why);   /* char * */
int changes_check(const void *value, const char **why);    /* int64_t: of flapping */
int unusual_factor_check(const void *value, const char **why);
int parents_check(const void *value, const char **why);       /* struct strings */
int line_check(const void *value, const char **why);          /* char *: one line */
int regions_check(const void *value, const char **why);       /* struct strings */
int headers_check(const void *value, const char **why);       /* struct pairs */
int url_check(const void *value, const char **why);           /* char * */
int source_check(const void *value, const char **why);        /* char *: a literal address */
int host_check(const void *value, const char **why);          /* char *: a host name */
int alpn_check(const void *value, const char **why);          /* struct strings */
int fingerprint_check(const void *value, const char **why);   /* char * */
int target_host_check(const void *value, const char **why);   /* char *: a host name or address */
int arguments_check(const void *value, const char **why);     /* struct pairs */
int server_check(const void *value, const char **why);        /* char *: host, host:port */
int rcode_check(const void *value, const char **why);         /* struct strings */
int pointer_check(const void *value, const char **why);       /* char *: a JSON Pointer */
int patterns_check(const void *value, const char **why);      /* struct strings */
int regexes_check(const void *value, const char **why);       /* struct strings */
int token_check(const void *value, const char **why);         /* char *: a header's name */
int connect_to_check(const void *value, const char **why);    /* char *: host:port */
int foreign_hosts_check(const void *value, const char **why); /* struct strings */

/* What is wrong with TARGET as one of FORM, as a part of a sentence ("has no host"); NULL: nothing.
 * DEFAULT_PORT: of TARGET_HOST_PORT; 0: the port has to be there. */
const char *target_problem(enum target_form form, int default_port, const char *target);
/* Rules of the type dns for what people write. A monitor that was stored before them still loads. */
void dns_check_input(const struct monitor *m, const char *path, struct problems *problems);
/* Takes the transport from the scheme of the server in REQUEST, unless that names another one. */
void dns_settle_server(json_t *request);
bool dns_asks_for_tls(const json_t *request);
/* Writes the host names in M as the DNS has them (host_name.h). */
void monitor_hosts_to_ascii(struct monitor *m);

/* Whether a monitor of KIND with METHOD changes something at the target: no bursts unless asked
 * for. */
bool method_changes(int kind, int method);

/* ---- follow.c */
/* Adds to MONITOR, as a person wrote it, the cookies of "follow: true", and the default of each step. */
void follow_fill_in(json_t *monitor, int kind);
/* The inverse, for MONITOR as it was encoded from M without its defaults. */
void follow_abridge(json_t *monitor, const struct monitor *m);

/* ---- dependent_defaults.c */
/* Adds the defaults that depend on other fields. The decoder reports what is wrong in those. */
void monitor_add_defaults(json_t *monitor);
bool monitor_is_given(const json_t *object, const char *name);
/* Whether MONITOR, as people write it, has the request header WANTED. */
bool monitor_states_header(const json_t *monitor, const char *wanted);
/* Its first item of expect.headers about the header WANTED, or NULL. */
const json_t *monitor_header_rule(const json_t *monitor, const char *wanted);
/* The object NAME inside of MONITOR, as a copy that may be changed; NULL: there is something else.
 */
json_t *monitor_own_object(json_t *monitor, const char *name);

#endif
