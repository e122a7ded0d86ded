// SPDX-License-Identifier: MIT
/*
 * The table of a monitor's fields (see quorate/monitor.h for the struct): bounds, defaults,
 * documentation. Decoder, encoder, JSON Schema and the man pages are made from it.
 */
#ifndef QUORATE_PROTO_MONITOR_H
#define QUORATE_PROTO_MONITOR_H

#include "proto/schema/schema.h"
#include "quorate/monitor.h"
#include "quorate/result.h"

/* OF_PING, OF_TCP …: the types that have an option (struct field's variants), or a rule. */
#define OF_BIT(e, name, ...) OF_##e = 1 << CHECK_##e,
enum { CHECK_KIND_TABLE(OF_BIT) };
#undef OF_BIT
/* All types that probes run. */
#define OF_PROBED ((1u << CHECK_PROBED_COUNT) - 1)

extern const struct schema monitor_schema, monitor_request_schema, monitor_expect_schema;
extern const struct schema result_schema; /* struct result, quorate/result.h */

/*
 * From the API's form {"type": "http", "target": "https://…"} or the short one {"http":
 * "https://…"}; YAML files use either. FLAGS as for schema_decode: SCHEMA_STRICT for people,
 * SCHEMA_WIRE between our programs. Besides the fields: timeout <= interval, target fits type (URL
 * with http/https, a host, no user:password@; host:port), headers without CR/LF, burst rounds that
 * fit, no more than MONITOR_MAX_BYTES encoded. PATH as in schema_decode_at. 0 or -1 and PROBLEMS.
 */
MUST_CHECK int monitor_decode(const json_t *in, unsigned flags, const char *path,
	struct monitor *out, struct problems *problems);
/* Sets what a monitor that no probe checks has no options for, as other code expects it: one voter, whose word is enough.
 * To be called after schema_decode(); monitor_decode() does it. */
void monitor_settle(struct monitor *m);
json_t *monitor_encode(const struct monitor *m, unsigned flags);
void monitor_clear(struct monitor *m);
/* Takes out of OBJECT, a monitor as the API shows it, what is no part of its definition: its state, its
 * pause, warnings and the like. What the API shows can so be given back to it. */
void monitor_drop_report(json_t *object);
/* Whether NAME can be that of a program that probes run. */
bool program_name_is(const char *name);
/* Field types that results share with monitors. */
extern const struct field_custom number_custom, reason_custom, severity_custom;
/* A rule of one text: the name of an organization. */
int organization_check(const void *value, const char **why);
#define ORGANIZATION_DEFAULT   "default"
#define ORGANIZATION_MAX_BYTES 64
/* The name of the organization that M belongs to. */
const char *monitor_organization(const struct monitor *m);
/* Whether A and B differ in anything that a check or a verdict could notice (so that the revision
 * must rise). */
bool monitor_same_check(const struct monitor *a, const struct monitor *b);
/* Whether a check of M changes something at the target, as a POST does, so that it must not be repeated freely. */
bool monitor_changes_target(const struct monitor *m);

/* The credentials of M that are set, see schema_each_credential(). */
void monitor_each_credential(
	const struct monitor *m, const char *path, credential_fn fn, void *arg);
bool monitor_uses_secret(const struct monitor *m, const char *name);
/* Reports credentials that stand in M in the clear and should be secrets. */
void monitor_warn(const struct monitor *m, const char *path, struct problems *warnings);

/* Whether an expected answer is written as a pattern: "/^10 /". */
bool monitor_is_pattern(const char *text);
/* The host that a check of M contacts (IPv6 addresses without brackets), and the port; 0: it has
 * none. A dns check without a server of its own asks the probe's resolver: "". */
#define MONITOR_HOST_SIZE 256
void monitor_destination(const struct monitor *m, char host[MONITOR_HOST_SIZE], int *port);
/* The same without request.connect_to: the host that the target, or the name server, names. */
void monitor_named_host(const struct monitor *m, char host[MONITOR_HOST_SIZE], int *port);
/* Whether a check of M speaks TLS from its beginning, so that a certificate is always seen. A redirect
 * of an http:// target may lead to one later. */
bool monitor_uses_tls(const struct monitor *m);
/* The same of a connection check, by the REQUEST of a monitor as a person wrote it. */
bool monitor_asks_for_tls(const json_t *request);
/* The family of a literal address, [IPv6] included; FAMILY_AUTO: TEXT is none. */
enum address_family address_family_of(const char *text);
/* The family that M asks for, be it by its source; of a literal target's nothing is said. */
enum address_family monitor_family(const struct monitor *m);

void result_unset(struct result *r);        /* nothing was found; the old content is ignored */
void result_unset_zeroed(struct result *r); /* the same, of memory that is zero already */
void result_clear(struct result *r);
void result_release(struct result *r); /* the same, of memory that goes at once: it is not zeroed */

#endif
