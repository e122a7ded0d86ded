// SPDX-License-Identifier: MIT
/*
 * The table of a monitor's fields (see quorate/monitor.h for the struct): bounds, defaults,
 * documentation. Decoder, encoder, JSON Schema and the man pages are derived from it.
 */
#ifndef QUORATE_PROTO_MONITOR_H
#define QUORATE_PROTO_MONITOR_H

#include "proto/schema/schema.h"
#include "quorate/monitor.h"
#include "quorate/result.h"

/* OF_PING, OF_TCP …: a bit for each check type, to list the types that have an option
 * (`variants` in struct field) or a rule. */
#define OF_BIT(e, name, ...) OF_##e = 1 << CHECK_##e,
enum { CHECK_KIND_TABLE(OF_BIT) };
#undef OF_BIT
/* All types that probes run. */
#define OF_PROBED ((1u << CHECK_PROBED_COUNT) - 1)

extern const struct schema monitor_schema, monitor_request_schema, monitor_expect_schema;
extern const struct schema result_schema; /* struct result, quorate/result.h */

/*
 * Decodes a monitor from the API's form {"type": "http", "target": "https://…"} or the short
 * form {"http": "https://…"}; YAML files use either. FLAGS are as for schema_decode():
 * SCHEMA_STRICT for user input, SCHEMA_WIRE between our programs. PATH is as in
 * schema_decode_at(). Returns 0, or -1 with errors in PROBLEMS.
 *
 * Besides the fields, it validates that timeout <= interval, that the target fits the type (an
 * http or https URL with a host and without user:password@; host:port), that headers have no CR
 * or LF, that the burst rounds fit, and that the encoded monitor has at most MONITOR_MAX_BYTES.
 */
MUST_CHECK int monitor_decode(const json_t *in, unsigned flags, const char *path,
	struct monitor *out, struct problems *problems);
/* Sets the derived members of M. A monitor that no probe checks has no quorum options, so it
 * gets what other code expects: one voter, whose vote decides. Call this after schema_decode();
 * monitor_decode() does so. */
void monitor_settle(struct monitor *m);
json_t *monitor_encode(const struct monitor *m, unsigned flags);
void monitor_clear(struct monitor *m);
/* Removes from OBJECT, a monitor in an API response, the members that are not part of its
 * definition: state, pause, warnings and the like. This allows a client to send a response back
 * as a request. */
void monitor_drop_report(json_t *object);
/* Whether NAME is a valid name for a program that probes run. */
bool program_name_is(const char *name);
/* Field types that results share with monitors. */
extern const struct field_custom number_custom, reason_custom, severity_custom;
/* A field validator for the name of an organization. */
int organization_check(const void *value, const char **why);
#define ORGANIZATION_DEFAULT   "default"
#define ORGANIZATION_MAX_BYTES 64
/* The name of the organization that M belongs to. */
const char *monitor_organization(const struct monitor *m);
/* Whether A and B are equal in everything that could affect a check or a verdict. Otherwise the
 * revision must increase. */
bool monitor_same_check(const struct monitor *a, const struct monitor *b);
#define MONITOR_PATH_SIZE 160
/* Returns the oldest release whose probes know the options of M, and writes the PATH of one that
 * this release has added. */
enum min_version monitor_newest_option(const struct monitor *m, char path[MONITOR_PATH_SIZE]);
/*
 * The options that differ between A and B and can make a check fail, as a new array of paths such as
 * "expect.status". It has no values, and no names of headers.
 */
json_t *monitor_edited_options(const struct monitor *a, const struct monitor *b);
/* Whether a check of M changes something at the target, as a POST does, so that it must not be repeated freely. */
bool monitor_changes_target(const struct monitor *m);
/* Whether a confirmation would send the same request again, so that a check may do so too. */
bool monitor_may_repeat_request(const struct monitor *m);

/* Calls FN for each credential that is set in M; see schema_each_credential(). */
void monitor_each_credential(
	const struct monitor *m, const char *path, credential_fn fn, void *arg);
/* Whether a check of M may log in, so that its response may be private. In doubt it does. */
bool monitor_may_send_credentials(const struct monitor *m);
bool monitor_uses_secret(const struct monitor *m, const char *name);
/* Adds a warning for each inline credential in M that should be a secret. */
void monitor_warn(const struct monitor *m, const char *path, struct problems *warnings);

/* Whether an expected DNS record is written as a pattern: "/^10 /". */
bool monitor_is_pattern(const char *text);
/* Writes the host that a check of M contacts (an IPv6 address without brackets) and its port (0:
 * none). The host is "" for a dns check without its own server, which uses the probe's resolver. */
#define MONITOR_HOST_SIZE 256
void monitor_destination(const struct monitor *m, char host[MONITOR_HOST_SIZE], int *port);
/* Like monitor_destination(), but ignores request.connect_to: the host is that of the target or
 * the name server. */
void monitor_named_host(const struct monitor *m, char host[MONITOR_HOST_SIZE], int *port);
/* Whether a check of M uses TLS from the start, and so always sees a certificate. A redirect
 * from an http:// target may still lead to one later. */
bool monitor_uses_tls(const struct monitor *m);
/* Whether M uses TLS, or a redirect or a step may lead to it. */
bool monitor_may_see_certificate(const struct monitor *m);
/*
 * Gives a stored M that begins with http:// the default thresholds for its certificates, unless it
 * has stated others. Releases up to 0.10.0 stored no thresholds there.
 */
void monitor_migrate(struct monitor *m);
/* Like monitor_uses_tls() for a connection check, based on the undecoded REQUEST of a monitor. */
bool monitor_asks_for_tls(const json_t *request);
/* Returns the family of a literal address, which may be [IPv6]; FAMILY_AUTO if TEXT is not an
 * address. */
enum address_family address_family_of(const char *text);
/* Returns the family that M requests, explicitly or through request.source. The family of a
 * literal target is not considered. */
enum address_family monitor_family(const struct monitor *m);

void result_unset(struct result *r);        /* initializes R as empty; the old content is ignored */
void result_unset_zeroed(struct result *r); /* the same, for memory that is already zeroed */
void result_clear(struct result *r);
void result_release(struct result *r); /* like result_clear(), but does not zero R */

#endif
