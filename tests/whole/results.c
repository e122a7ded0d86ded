// SPDX-License-Identifier: MIT
#include "tests/whole/results.h"

#include "proto/base/mem.h"
#include "quorate/monitor.h"

#define DAY_MS INT64_C(86400000)

/* As in a real check, the worst threshold gives the reason, unless the check has failed. */
static void cross(struct result *r, enum kind kind, enum level level)
{
	static const enum reason reasons[] = {[KIND_SLOW] = REASON_SLOW_RESPONSE,
		[KIND_CERTIFICATE] = REASON_TLS_EXPIRES_SOON,
		[KIND_LOSS] = REASON_L3_LOSS,
		[KIND_VALUE] = REASON_CONTENT_VALUE};
	int severity = level == LEVEL_CRITICAL ? SEVERITY_CRITICAL : SEVERITY_WARNING;
	bool worst = r->verdict != VERDICT_DOWN;

	if (level == LEVEL_NONE || level == LEVEL_UNSEEN)
		return;
	for (int t = 0; t < THRESHOLD_COUNT; t++)
		worst &= r->severity[t] < severity;
	r->severity[THRESHOLD_SLOW + (kind - KIND_SLOW)] = severity;
	if (!worst)
		return;
	r->verdict = VERDICT_WARNING;
	r->reason = reasons[kind];
	mem_set(&r->detail, level_details[kind][level]);
}

/* The result has the text about all addresses, and the one that works has its own finding. */
static void fail_an_address(struct result *r)
{
	struct family_finding *works = mem_alloc(sizeof(*works));
	bool critical = false;

	*works = (struct family_finding){FAMILY_IPV4, r->verdict, r->reason, r->detail, NULL,
		mem_strdup(WORKING_ADDRESS), r->phases.total_us, r->status, UNSET, UNSET, UNSET,
		UNSET};
	r->addresses = (struct list){works, 1};
	for (int t = 0; t < THRESHOLD_COUNT; t++)
		critical |= r->severity[t] == SEVERITY_CRITICAL;
	r->severity[THRESHOLD_ADDRESSES] = SEVERITY_WARNING;
	r->verdict = VERDICT_WARNING;
	r->reason = critical ? r->reason : REASON_ADDRESSES_FAILING;
	r->detail = mem_strdup(level_details[KIND_ADDRESSES][LEVEL_WARNING]);
}

/* Each grade is a certificate of its own, which is valid for 90 days. */
static void show_certificate(struct result *r, enum grade grade)
{
	static const int days[] = {[GRADE_FINE] = 80,
		[GRADE_WARNING] = 15,
		[GRADE_CRITICAL] = 5,
		[GRADE_FORESEEN] = 25};
	struct certificate *c = &r->certificate;

	c->subject = mem_strdup("CN=*.example.com");
	c->issuer = mem_strdup("O=Example");
	c->days = days[grade];
	c->not_after_wall_ms = world_origin_wall_ms() + c->days * DAY_MS + DAY_MS / 2;
	c->not_before_wall_ms = c->not_after_wall_ms - 90 * DAY_MS;
	if (grade <= GRADE_CRITICAL)
		cross(r, KIND_CERTIFICATE, (enum level)grade);
}

static enum grade certificate_of(const struct world *w, int probe, int monitor, int64_t minute)
{
	enum grade grade = w->grade[monitor][KIND_CERTIFICATE];

	if (grade == GRADE_INTERCEPTED)
		return probe == 0 ? GRADE_WARNING : GRADE_FINE;
	if (grade == GRADE_PARTLY)
		return (minute + 2 * probe) % PARTLY_CHECKS == 0 ? GRADE_WARNING : GRADE_FINE;
	return grade;
}

static void show_body(struct result *r, enum grade value, enum content content)
{
	/* The last one reaches 80 before the end of the month, until a few minutes before it. */
	static const double values[] = {[GRADE_FINE] = 1,
		[GRADE_WARNING] = 85,
		[GRADE_CRITICAL] = 95,
		[GRADE_FORESEEN] = 79.99};

	r->value = values[value];
	r->seen.text = mem_printf("%d", 40 + content);
	r->seen.hash.byte[0] = (uint8_t)(1 + content);
}

void results_fill(
	struct result *r, const struct world *w, int probe, int monitor, enum finding finding)
{
	static const struct {
		enum reason reason;
		int64_t status, duration_ms;
	} forms[FINDINGS] = {
		[FINDS_UP] = {REASON_OK, 200, 80},
		[FINDS_SLOW] = {REASON_OK, 200, 1500},
		[FINDS_CRAWLING] = {REASON_OK, 200, 6000},
		[FINDS_503] = {REASON_HTTP_STATUS, 503, 80},
		[FINDS_REFUSAL] = {REASON_TCP_REFUSED, UNSET, 40},
		[FINDS_TIMEOUT] = {REASON_TCP_TIMEOUT, UNSET, 9000},
		[FINDS_403] = {REASON_HTTP_STATUS, 403, 80},
		[FINDS_429] = {REASON_HTTP_STATUS, 429, 80},
		[FINDS_NO_REPLY] = {REASON_L3_NO_REPLY, UNSET, 4000},
	};
	bool http = !world_is(w, monitor, WITH_PING), works = finding < FINDS_503;

	r->verdict = works ? VERDICT_UP : VERDICT_DOWN;
	r->reason = forms[finding].reason;
	r->status = http ? forms[finding].status : UNSET;
	r->duration_ms = forms[finding].duration_ms;
	r->phases.total_us = r->duration_ms * 1000;
	r->detail = mem_strdup(finding_details[finding]);
	if (w->with[WITH_PEOPLE] || w->with[WITH_GUARANTEES])
		r->address = mem_printf("192.0.2.%d:443", 10 + world_server(w, monitor));
	for (enum kind kind = KIND_SLOW; works && kind < KIND_ADDRESSES; kind++)
		if (kind != KIND_CERTIFICATE)
			cross(r, kind, world_level(w, probe, monitor, kind));
	if (r->status != UNSET)
		show_certificate(r, certificate_of(w, probe, monitor, r->started_wall_ms / 60000));
	if (http && works && !w->with[WITH_GUARANTEES])
		show_body(r, w->grade[monitor][KIND_VALUE], world_content(w, probe, monitor));
	if (world_level(w, probe, monitor, KIND_ADDRESSES) == LEVEL_WARNING && works)
		fail_an_address(r);
}
