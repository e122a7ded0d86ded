// SPDX-License-Identifier: MIT
/* The table of a result's fields. Results come from probes: every number and text has its bounds
 * here. */
#include "proto/result_text.h"

#include "proto/monitor/monitor.h"

#include "proto/base/mem.h"
#include "proto/schema/wire.h"
#include "proto/seen.h"

#include <math.h>
#include <string.h>

#define SECONDS_MAX_US   (INT64_C(3600) * 1000000)
#define COUNT_MAX        ((INT64_C(1) << 53) - 1) /* what JSON readers keep exactly */
#define DAYS_MAX         3660000
#define AGE_MAX_MS       (INT64_C(400) * 86400000)
#define ADDRESS_MAX      64 /* "[v6%scope]:port" */
#define NAMES_MAX        512
#define CHAINED_NAME_MAX 160
#define STEP_URL_MAX     200
#define RESULT_MAX_BYTES                                                                           \
	(6 * MESSAGE_MAX_BYTES) /* as JSON: an escape is six times as long as its character */

const char *const ocsp_status_names[] = {"good", "revoked", "unknown", "invalid", NULL};

// clang-format off
#define FIELDS(table) .fields = (table), .n_fields = ARRAY_LEN(table)
#define US(member_name, what) {.name = #member_name, .type = FIELD_INT, .offset = OF(member_name), .min = 0, .max = SECONDS_MAX_US, .doc = what}
#define TEXT(member_name, bytes, what) {.name = #member_name, .type = FIELD_STRING, .offset = OF(member_name), .max = (bytes), .doc = what}
#define INT(member_name, low, high, what) {.name = #member_name, .type = FIELD_INT, .offset = OF(member_name), .min = (low), .max = (high), .doc = what}
#define NEED(member_name, low, high, what) {.name = #member_name, .type = FIELD_INT, .offset = OF(member_name), .flags = FIELD_REQUIRED, .min = (low), .max = (high), .doc = what}

#define OF(member) offsetof(struct phases, member)
static const struct field phase_fields[] = {
	US(resolve_us, "Name lookup."),
	US(connect_us, "Connection."),
	US(tls_us, "TLS handshake."),
	US(first_byte_us, "From the end of the set-up to the first byte of the response."),
	US(transfer_us, "From the first to the last byte."),
	US(total_us, "The whole check."),
};
static const struct schema phases_schema = {.name = "phases", FIELDS(phase_fields), .size_bytes = sizeof(struct phases)};
#undef OF

#define OF(member) offsetof(struct hop, member)
static const struct field hop_fields[] = {
	TEXT(url, URL_MAX_BYTES, "The request."),
	INT(status, 0, 999, "The response."),
	TEXT(location, URL_MAX_BYTES, "The absolute URL that it redirects to."),
	TEXT(address, ADDRESS_MAX, "The address and port that were connected to."),
	US(total_us, "Time that it took."),
	{.name = "phases", .type = FIELD_OBJECT, .offset = OF(phases), .sub = &phases_schema, .doc = "How long each phase took."},
	INT(certificate_days, -DAYS_MAX, DAYS_MAX, "Days left of its certificate."),
	TEXT(certificate_subject, CHAINED_NAME_MAX, "Subject of its certificate."),
};
static const struct schema hop_schema = {.name = "hop", FIELDS(hop_fields), .size_bytes = sizeof(struct hop)};
#undef OF

#define OF(member) offsetof(struct step_facts, member)
static const struct field step_fields[] = {
	TEXT(name, JOURNEY_NAME_MAX_BYTES, "Name of the step."),
	TEXT(url, STEP_URL_MAX, "The request, as the monitor defines it."),
	INT(status, 0, 999, "The final response."),
	INT(redirects, 0, HOPS_MAX, "Redirects that were followed."),
	INT(bytes, 0, COUNT_MAX, "Bytes of the body."),
	US(total_us, "Time that it took."),
	{.name = "phases", .type = FIELD_OBJECT, .offset = OF(phases), .sub = &phases_schema, .doc = "How long each phase took."},
};
static const struct schema step_schema = {.name = "step", FIELDS(step_fields), .size_bytes = sizeof(struct step_facts)};
#undef OF

#define OF(member) offsetof(struct failed_request, member)
static const struct field failed_fields[] = {
	TEXT(url, FAILED_URL_MAX_BYTES, "The request without its query, or the host and port of a refused connection."),
	TEXT(error, FAILED_ERROR_MAX_BYTES, "Why it failed."),
};
static const struct schema failed_schema = {.name = "failed request", FIELDS(failed_fields),
	.size_bytes = sizeof(struct failed_request)};
#undef OF

#define OF(member) offsetof(struct response_header, member)
static const struct field header_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = 64, .doc = "Such as Server or X-Request-Id."},
	{.name = "value", .type = FIELD_STRING, .offset = OF(value), .flags = FIELD_REQUIRED, .max = RESPONSE_HEADER_MAX_BYTES, .doc = "Its beginning."},
};
static const struct schema header_schema = {.name = "response header", FIELDS(header_fields),
	.size_bytes = sizeof(struct response_header)};
#undef OF

#define OF(member) offsetof(struct resolved_host, member)
static const struct field resolved_fields[] = {
	TEXT(host, 255, "The name."),
	{.name = "addresses", .type = FIELD_STRINGS, .offset = OF(addresses), .max = ADDRESSES_MAX, .doc = "All of its addresses."},
};
static const struct schema resolved_schema = {.name = "resolved host", FIELDS(resolved_fields),
	.size_bytes = sizeof(struct resolved_host)};
#undef OF

#define OF(member) offsetof(struct chained, member)
static const struct field chained_fields[] = {
	TEXT(subject, CHAINED_NAME_MAX, "Subject."),
	TEXT(issuer, CHAINED_NAME_MAX, "Issuer."),
	{.name = "not_after", .type = FIELD_TIME, .offset = OF(not_after_wall_ms), .doc = "Valid until."},
};
static const struct schema chained_schema = {.name = "chained", FIELDS(chained_fields), .size_bytes = sizeof(struct chained)};
#undef OF

#define OF(member) offsetof(struct ocsp_facts, member)
static const struct field ocsp_fields[] = {
	{.name = "status", .type = FIELD_ENUM, .offset = OF(status), .names = ocsp_status_names,
		.doc = "The certificate's status according to its issuer; invalid: the status "
		       "cannot be trusted."},
	{.name = "this_update", .type = FIELD_TIME, .offset = OF(this_update_wall_ms), .doc = "Said at."},
	{.name = "next_update", .type = FIELD_TIME, .offset = OF(next_update_wall_ms), .doc = "When to query again."},
};
static const struct schema ocsp_schema = {.name = "ocsp", FIELDS(ocsp_fields), .size_bytes = sizeof(struct ocsp_facts)};
#undef OF

#define OF(member) offsetof(struct certificate, member)
static const struct field certificate_fields[] = {
	TEXT(subject, NAMES_MAX, "Subject."),
	TEXT(issuer, NAMES_MAX, "Issuer."),
	TEXT(names, NAMES_MAX, "Subject alternative names."),
	{.name = "not_before", .type = FIELD_TIME, .offset = OF(not_before_wall_ms), .doc = "Valid from."},
	{.name = "not_after", .type = FIELD_TIME, .offset = OF(not_after_wall_ms), .doc = "Valid until."},
	{.name = "chain_ends", .type = FIELD_TIME, .offset = OF(chain_ends_wall_ms),
		.doc = "The verified chain expires before that, with another certificate."},
	TEXT(chain_ends_with, CHAINED_NAME_MAX, "Subject of that one."),
	INT(days, -DAYS_MAX, DAYS_MAX, "Whole days until the verified chain expires, the fewest over all hops."),
	TEXT(key_type, 32, "Kind of the public key: RSA, EC, ED25519, …"),
	INT(key_bits, 0, 1000000, "Its size."),
	TEXT(signature, 64, "Signature algorithm."),
	INT(sent, 0, 1000000, "Certificates that the server sent, its own included."),
	{.name = "chain", .type = FIELD_LIST, .offset = OF(chain), .sub = &chained_schema, .max = CERT_CHAIN_MAX,
		.doc = "The certificates that it sent, its own first. Omitted for a successful check."},
	{.name = "ocsp", .type = FIELD_OBJECT, .offset = OF(ocsp), .sub = &ocsp_schema, .doc = "What the server sent on revocation."},
	TEXT(tls_version, 32, "TLS version."),
	TEXT(cipher, 64, "Cipher suite."),
	TEXT(group, 64, "Key exchange group."),
	TEXT(alpn, 255, "Protocol agreed on within TLS."),
};
static const struct schema certificate_schema = {.name = "certificate", FIELDS(certificate_fields),
	.size_bytes = sizeof(struct certificate)};
#undef OF

#define OF(member) offsetof(struct ping_facts, member)
static const struct field ping_fields[] = {
	INT(sent, 0, 100, "Packets sent."),
	INT(received, 0, 100, "Replies."),
	US(min_us, "Shortest round trip."),
	US(avg_us, "Average round trip."),
	US(max_us, "Longest round trip."),
	US(stddev_us, "Standard deviation."),
	US(jitter_us, "Mean absolute difference between the round-trip times of consecutive packets that both got a reply."),
	INT(duplicates, 0, COUNT_MAX, "Duplicate replies to a packet."),
	INT(strays, 0, COUNT_MAX, "Replies ignored because their content or sender does not match the packet that they refer to."),
};
static const struct schema ping_schema = {.name = "ping", FIELDS(ping_fields), .size_bytes = sizeof(struct ping_facts)};
#undef OF

#define OF(member) offsetof(struct family_finding, member)
static const struct field family_fields[] = {
	{.name = "family", .type = FIELD_ENUM, .offset = OF(family), .flags = FIELD_REQUIRED, .names = address_family_names,
		.doc = "`ipv4` or `ipv6`. For a host also `both`, or `auto` if it has no address."},
	{.name = "verdict", .type = FIELD_ENUM, .offset = OF(verdict), .flags = FIELD_REQUIRED, .names = verdict_names,
		.doc = "What was found."},
	{.name = "reason", .type = FIELD_CUSTOM, .offset = OF(reason), .custom = &reason_custom, .fallback = "\"ok\"",
		.doc = "Code of the reason."},
	TEXT(detail, RESULT_DETAIL_MAX_BYTES, "A description of the result."),
	TEXT(host, HOST_NAME_MAX_BYTES + 1, "With `request.other_hosts`, the host."),
	TEXT(address, ADDRESS_MAX, "The address and port that were connected to."),
	US(total_us, "Time that it took."),
	INT(status, 0, 999, "Status code."),
	INT(certificate_days, -DAYS_MAX, DAYS_MAX, "Days left of the certificate."),
	INT(sent, 0, 100, "Packets sent."),
	INT(received, 0, 100, "Replies."),
	US(rtt_us, "Average round trip."),
};
static const struct schema family_schema = {.name = "family", FIELDS(family_fields), .size_bytes = sizeof(struct family_finding)};
#undef OF

#define OF(member) offsetof(struct dns_facts, member)
static const struct field dns_fields[] = {
	TEXT(rcode, 16, "Response code."),
	{.name = "flags", .type = FIELD_STRINGS, .offset = OF(flags), .max = 8, .doc = "Flags that are set: aa, tc, rd, ra, ad, cd."},
	{.name = "answers", .type = FIELD_STRINGS, .offset = OF(answers), .max = DNS_ANSWERS_MAX,
		.doc = "The first records of the queried type."},
	INT(answer_count, 0, 65535, "How many there are."),
	{.name = "ttl", .type = FIELD_INT, .offset = OF(ttl_s), .min = 0, .max = 2147483647, .doc = "The shortest time to live, in seconds."},
	TEXT(transport, 8, "The transport: udp, tcp, tls, https."),
};
static const struct schema dns_schema = {.name = "dns", FIELDS(dns_fields), .size_bytes = sizeof(struct dns_facts)};
#undef OF

#define OF(member) offsetof(struct measure, member)
#define NUMBER(member_name, what) {.name = #member_name, .type = FIELD_CUSTOM, .offset = OF(member_name), .custom = &number_custom, .doc = what}
static const struct field measure_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = MEASURE_NAME_MAX,
		.doc = "What was measured."},
	NUMBER(value, "The number; omitted when the program could not determine it."),
	TEXT(unit, MEASURE_UNIT_MAX, "Its unit: s, ms, us, %, B, KB, MB, c (a counter), …"),
	TEXT(warning, MEASURE_RANGE_MAX, "The range outside of which the program warns, as it wrote it."),
	TEXT(critical, MEASURE_RANGE_MAX, "The range outside of which it is critical."),
	NUMBER(min, "The smallest possible value."),
	NUMBER(max, "The largest possible value."),
};
static const struct schema measure_schema = {.name = "measure", FIELDS(measure_fields), .size_bytes = sizeof(struct measure)};
#undef OF

#define OF(member) offsetof(struct result, member)
static const struct field result_fields[] = {
	{.name = "monitor", .type = FIELD_ID, .offset = OF(monitor), .flags = FIELD_REQUIRED, .doc = "What was checked."},
	NEED(monitor_revision, 0, COUNT_MAX, "Its revision."),
	INT(assignment, 0, COUNT_MAX, "Revision of the assignment under which it ran."),
	{.name = "round", .type = FIELD_INT, .offset = OF(round), .min = 0, .max = COUNT_MAX, .fallback = "0",
		.doc = "0: scheduled; else the confirmation round."},
	NEED(sequence, 1, COUNT_MAX, "Number within the boot of the probe."),
	{.name = "boot", .type = FIELD_ID, .offset = OF(boot), .flags = FIELD_WIRE,
		.doc = "Of an earlier run of the probe, if not the session's: history, never a vote."},
	{.name = "started_at", .type = FIELD_TIME, .offset = OF(started_wall_ms), .flags = FIELD_REQUIRED, .doc = "By the probe's clock."},
	NEED(duration_ms, 0, 3600000, "How long it took."),
	NEED(age_ms, 0, AGE_MAX_MS, "From its end to its sending, on the probe's monotonic clock."),
	{.name = "verdict", .type = FIELD_ENUM, .offset = OF(verdict), .flags = FIELD_REQUIRED, .names = verdict_names,
		.doc = "What was found."},
	{.name = "reason", .type = FIELD_CUSTOM, .offset = OF(reason), .custom = &reason_custom, .fallback = "\"ok\"",
		.doc = "Code of the reason."},
	TEXT(detail, RESULT_DETAIL_MAX_BYTES, "A description of the result."),
	{.name = "severity", .type = FIELD_CUSTOM, .offset = OF(severity), .custom = &severity_custom,
		.doc = "Of each threshold that was crossed."},
	{.name = "phases", .type = FIELD_OBJECT, .offset = OF(phases), .sub = &phases_schema, .doc = "How long each phase took."},
	TEXT(address, ADDRESS_MAX, "The address and port that were connected to."),
	TEXT(reported_by, ADDRESS_MAX, "The router or host whose ICMP error made the check fail."),
	TEXT(forbidden, ADDRESS_MAX, "The address of the target's name, if the probe may not contact it."),
	INT(status, 0, 999, "Status code."),
	INT(bytes, 0, COUNT_MAX, "Bytes of the body."),
	INT(decoded_bytes, 0, COUNT_MAX, "Bytes of the body after decompression, with `request.compression` or if it was decompressed."),
	{.name = "value", .type = FIELD_CUSTOM, .offset = OF(value), .custom = &number_custom,
		.doc = "The number extracted from the body (expect.value)."},
	{.name = "seen", .type = FIELD_CUSTOM, .offset = OF(seen), .custom = &seen_custom,
		.doc = "The value that the seats compare (expect.same)."},
	TEXT(http_version, 8, "Version of HTTP that was used, where it is not 1.1."),
	TEXT(body_excerpt, BODY_EXCERPT_MAX_BYTES, "Beginning of a body that lacked the expected text."),
	{.name = "certificate", .type = FIELD_OBJECT, .offset = OF(certificate), .sub = &certificate_schema,
		.doc = "The server's certificate."},
	{.name = "ping", .type = FIELD_OBJECT, .offset = OF(ping), .sub = &ping_schema, .doc = "Packets and round trips."},
	{.name = "dns", .type = FIELD_OBJECT, .offset = OF(dns), .sub = &dns_schema, .doc = "The name server's response."},
	{.name = "measures", .type = FIELD_LIST, .offset = OF(measures), .sub = &measure_schema, .max = MEASURES_MAX,
		.doc = "What a program measured (its performance data), an ntp check of the clock, and a browser of the page."},
	{.name = "hops", .type = FIELD_LIST, .offset = OF(hops), .sub = &hop_schema, .max = HOPS_MAX + 1,
		.doc = "The redirect chain, including the final response."},
	{.name = "journey", .type = FIELD_LIST, .offset = OF(steps), .sub = &step_schema, .max = JOURNEY_STEPS_MAX,
		.doc = "The steps of a journey or of a browser, up to the one that failed."},
	{.name = "failed_requests", .type = FIELD_LIST, .offset = OF(failed_requests), .flags = FIELD_SPARSE, .sub = &failed_schema,
		.max = FAILED_REQUESTS_MAX, .doc = "The first requests of a page that failed in the browser."},
	{.name = "response_headers", .type = FIELD_LIST, .offset = OF(response_headers), .flags = FIELD_SPARSE, .sub = &header_schema,
		.max = RESPONSE_HEADERS_MAX, .doc = "Of a failed HTTP check: the headers that identify the responding server and the request."},
	{.name = "resolved", .type = FIELD_LIST, .offset = OF(resolved), .flags = FIELD_SPARSE, .sub = &resolved_schema,
		.max = RESOLVED_HOSTS_MAX, .doc = "Of a failed or slow check without a proxy: the names that it has resolved, unless they have more than 16 addresses; see `addresses_left_out`."},
	{.name = "families", .type = FIELD_LIST, .offset = OF(families), .sub = &family_schema, .max = 2,
		.doc = "With `request.family: both`, what each family found."},
	{.name = "addresses", .type = FIELD_LIST, .offset = OF(addresses), .sub = &family_schema, .max = ADDRESSES_MAX,
		.doc = "With `request.addresses: all`, the result of each address; with `request.other_hosts`, of each host."},
	{.name = "addresses_left_out", .type = FIELD_INT, .offset = OF(addresses_left_out), .min = 0, .max = COUNT_MAX,
		.flags = FIELD_SPARSE, .fallback = "0", .doc = "Further addresses of the name, which were not checked."},
	INT(loop_lag_us, 0, COUNT_MAX, "The probe's own delay when the check ended."),
};
#undef OF
// clang-format on

/* Could not look <=> an internal reason; down has a reason to be down, up has none. (A warning may:
 * an unknown reason of a newer probe is read as the general one of its layer.) */
static void check(const void *object, const char *path, struct problems *problems)
{
	const struct result *r = object;
	enum reason_class class = reason_class((enum reason)r->reason);
	bool none = r->verdict == VERDICT_NONE, down = r->verdict == VERDICT_DOWN;

	if (none != (class == REASON_CLASS_INTERNAL) || (down && class != REASON_CLASS_DOWN) ||
		(r->verdict == VERDICT_UP && class == REASON_CLASS_DOWN))
		problems_add(problems, path,
			"the verdict '%s' and the reason '%s' contradict each other",
			verdict_names[r->verdict], reason_code((enum reason)r->reason));
}

static struct schema_owned result_owned;

const struct schema result_schema = {
	.name = "result",
	FIELDS(result_fields),
	.size_bytes = sizeof(struct result),
	.check = check,
	.owned = &result_owned,
};

int64_t certificate_ends_wall_ms(const struct certificate *c)
{
	return c->chain_ends_wall_ms != UNSET ? c->chain_ends_wall_ms : c->not_after_wall_ms;
}

int64_t result_response_us(const struct result *r)
{
	return r->ping.sent > 0 ? r->ping.avg_us : r->phases.total_us;
}

void result_unset(struct result *r)
{
	memset(r, 0, sizeof(*r));
	result_unset_zeroed(r);
}

/* Field by field: the macros would make each struct anew, in order to copy it. */
void result_unset_zeroed(struct result *r)
{
	struct phases *p = &r->phases;
	struct certificate *c = &r->certificate;
	p->resolve_us = p->connect_us = p->tls_us = UNSET;
	p->first_byte_us = p->transfer_us = p->total_us = UNSET;
	r->status = r->bytes = r->decoded_bytes = UNSET;
	r->value = NAN;
	c->chain_ends_wall_ms = UNSET;
	c->not_before_wall_ms = c->not_after_wall_ms = c->days = c->key_bits = c->sent = UNSET;
	c->ocsp.status = UNSET;
	c->ocsp.this_update_wall_ms = c->ocsp.next_update_wall_ms = UNSET;
	r->ping = PING_NONE;
	r->dns.answer_count = r->dns.ttl_s = UNSET;
}

void result_clear(struct result *r)
{
	schema_clear(&result_schema, r);
}

void result_release(struct result *r)
{
	schema_release(&result_schema, r);
}

void result_write(struct buf *text, const struct result *r)
{
	if (text->data == NULL)
		buf_init(text, RESULT_MAX_BYTES);
	buf_reset(text);
	ensure(wire_write(text, &result_schema, r) == 0);
}

char *result_text(const struct result *r)
{
	struct buf text = {0};

	result_write(&text, r);
	return buf_take(&text);
}
