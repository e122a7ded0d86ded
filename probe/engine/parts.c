// SPDX-License-Identifier: MIT
#include "probe/engine/parts.h"

#include "proto/base/mem.h"
#include "quorate/minmax.h"
#include "quorate/monitor.h"

#include <string.h>

static int worst_severity(const struct result *r)
{
	int worst = SEVERITY_NONE;
	for (int i = 0; i < THRESHOLD_COUNT; i++)
		worst = r->severity[i] > worst ? r->severity[i] : worst;
	return worst;
}

bool part_is_worse(const struct result *a, const struct result *b)
{
	static const int rank[] = {
		[VERDICT_UP] = 0, [VERDICT_WARNING] = 1, [VERDICT_NONE] = 2, [VERDICT_DOWN] = 3};
	if (a->verdict != b->verdict)
		return rank[a->verdict] > rank[b->verdict];
	if (worst_severity(a) != worst_severity(b))
		return worst_severity(a) > worst_severity(b);
	return result_response_us(a) > result_response_us(b);
}

const char *part_text(const struct result *r)
{
	return r->detail != NULL ? r->detail : reason_text_en((enum reason)r->reason);
}

void part_summarize(struct family_finding *f, int family, const struct result *r)
{
	*f = (struct family_finding){.family = family,
		.verdict = r->verdict,
		.reason = r->reason,
		.detail = mem_strdup(r->detail),
		.address = mem_strdup(r->address),
		.total_us = r->phases.total_us,
		.status = r->status,
		.certificate_days = r->certificate.days,
		.sent = r->ping.sent,
		.received = r->ping.received,
		.rtt_us = r->ping.avg_us};
}

void part_add_severities(struct result *out, const struct result *other)
{
	for (int i = 0; i < THRESHOLD_COUNT; i++)
		if (other->severity[i] > out->severity[i])
			out->severity[i] = other->severity[i];
}

/* Of certificates that end together, each check has to report the same one. */
static bool ends_first(const struct certificate *a, const struct certificate *b)
{
	int64_t of_a = certificate_ends_wall_ms(a), of_b = certificate_ends_wall_ms(b);
	if (of_a == of_b && a->names != NULL && b->names != NULL)
		return strcmp(a->names, b->names) < 0;
	return of_a != UNSET && (of_b == UNSET || of_a < of_b);
}

void part_add_evidence(struct result *out, struct result *other)
{
	if (ends_first(&other->certificate, &out->certificate)) {
		struct certificate kept = out->certificate;
		out->certificate = other->certificate;
		other->certificate = kept;
	}
	out->duration_ms = max_i64(out->duration_ms, other->duration_ms);
	out->loop_lag_us = max_i64(out->loop_lag_us, other->loop_lag_us);
}

void part_swap(struct result *a, struct result *b)
{
	struct result kept = *a;
	*a = *b;
	*b = kept;
}
