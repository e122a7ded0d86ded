// SPDX-License-Identifier: MIT
/* The options of expect.same, and the rules about them and their alerts. */
#include "proto/monitor/same_rules.h"

#include "proto/base/pattern.h"
#include "proto/monitor/monitor_internal.h"

#include <inttypes.h>

static void check_sources(const void *object, const char *path, struct problems *problems)
{
	const struct same_rule *r = object;
	const char *const given[] = {r->json ? "json" : NULL, r->header ? "header" : NULL,
		r->regex ? "regex" : NULL, r->body ? "body" : NULL,
		r->certificate > SAME_CERTIFICATE_NONE ? "certificate" : NULL,
		r->answers ? "answers" : NULL};
	const char *first = NULL;

	for (size_t i = 0; i < ARRAY_LEN(given); i++) {
		if (given[i] && first)
			problems_add_at(problems, path, given[i],
				"'%s' is given too; accepted: one value to compare in a monitor",
				first);
		first = first ? first : given[i];
	}
}

// clang-format off
#define OF(member) offsetof(struct same_rule, member)
static const struct field same_fields[] = {
	{.name = "json", .type = FIELD_STRING, .offset = OF(json), .max = POINTER_MAX_BYTES, .variants = OF_HTTP,
		.check = pointer_check, .doc = "A member of a JSON body, as a JSON Pointer."},
	{.name = "header", .type = FIELD_STRING, .offset = OF(header), .min = 1, .max = NAME_MAX_BYTES, .variants = OF_HTTP,
		.check = token_check, .doc = "A response header, by its name."},
	{.name = "regex", .type = FIELD_STRING, .offset = OF(regex), .min = 1, .max = PATTERN_MAX_BYTES, .variants = OF_HTTP,
		.check = pattern_check, .doc = "The first group, or the whole match, of a regular expression (PCRE2) in the body."},
	{.name = "body", .type = FIELD_BOOL, .offset = OF(body), .flags = FIELD_SPARSE, .variants = OF_HTTP,
		.fallback = "false", .doc = "The whole body, after decompression."},
	{.name = "certificate", .type = FIELD_ENUM, .offset = OF(certificate), .flags = FIELD_SPARSE,
		.names = same_certificate_names, .variants = OF_HTTP | OF_TCP | OF_TLS, .fallback = "\"none\"",
		.doc = "The public key of the server's certificate, or the organization that issued it."},
	{.name = "answers", .type = FIELD_BOOL, .offset = OF(answers), .flags = FIELD_SPARSE, .variants = OF_DNS,
		.fallback = "false", .doc = "The DNS records, in any order and without their TTL."},
};
#undef OF
// clang-format on

const struct schema same_schema = {.name = "value to compare",
	.fields = same_fields,
	.n_fields = ARRAY_LEN(same_fields),
	.size_bytes = sizeof(struct same_rule),
	.check = check_sources};

static void check_unused(const struct monitor *m, const char *path, struct problems *problems)
{
	if (m->alert.differs_after_ms != UNSET || m->alert.changed)
		problems_add_at(problems, path,
			m->alert.changed ? "alert.changed" : "alert.differs_after",
			"no value is compared; accepted with: expect.same");
}

void same_check(const struct monitor *m, const char *path, struct problems *problems)
{
	const struct same_rule *r = &m->expect->same;

	if (!same_rule_is_set(r)) {
		check_unused(m, path, problems);
		return;
	}
	if (m->quorum.seats < SAME_SEATS_MIN)
		problems_add_at(problems, path, "quorum.seats",
			"%" PRId64 " is too few for a majority to outvote a seat; accepted with "
			"expect.same: 3 or more",
			m->quorum.seats);
	if (r->certificate > SAME_CERTIFICATE_NONE && !monitor_uses_tls(m) &&
		(m->type != CHECK_HTTP || m->expect->follow <= 0))
		problems_add_at(problems, path, "expect.same.certificate",
			"the check sees no certificate; accepted with: an https:// URL, or TLS");
	if ((r->json || r->regex || r->body) && m->request->method == METHOD_HEAD)
		problems_add_at(problems, path, "expect.same",
			"the response to a HEAD request has no body; use method GET");
}
