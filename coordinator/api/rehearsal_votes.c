// SPDX-License-Identifier: MIT
#include "coordinator/api/rehearsal_votes.h"

#include "coordinator/core/assign.h"
#include "coordinator/explain/certificate_facts.h"
#include "coordinator/explain/usual_times.h"
#include "coordinator/registry/enrolment.h"
#include "proto/base/grow.h"
#include "proto/base/member.h"
#include "quorate/reason.h"
#include "proto/base/clock.h"
#include "quorate/certificate_days.h"

#include <stdlib.h>

/* 0: there is no room for another one. */
static uint32_t key_of(struct played_votes *p, const json_t *row)
{
	struct id id;

	if (id_parse(member_text_or_empty(row, "probe"), &id) == -1)
		return 0;
	for (size_t i = 0; i < p->n_probes; i++)
		if (id_equal(&p->probes[i], &id))
			return (uint32_t)i + 1;
	if (p->n_probes == PLAYED_PROBES_MAX)
		return 0;
	p->probes[p->n_probes++] = id;
	return (uint32_t)p->n_probes;
}

/* ---- judging anew */

static uint8_t judge_time(const struct threshold_ms *limits, int64_t took_ms)
{
	if (limits->critical_ms != UNSET && took_ms >= limits->critical_ms)
		return SEVERITY_CRITICAL;
	return limits->warning_ms != UNSET && took_ms >= limits->warning_ms ? SEVERITY_WARNING
									    : SEVERITY_NONE;
}

static bool read_time(const json_t *object, const char *name, int64_t *wall_ms)
{
	return time_parse(member_text_or_empty(object, name), wall_ms) == 0;
}

static uint8_t judge_days(const struct expect *expect, const json_t *certificate, int64_t at_ms)
{
	const json_t *days = json_object_get(certificate, "days");
	double left_days = (double)json_integer_value(days);
	int64_t from_ms, to_ms, lifetime_s = 0;

	if (!days)
		return SEVERITY_NONE;
	if (read_time(certificate, "not_before", &from_ms) &&
		read_time(certificate, "not_after", &to_ms)) {
		lifetime_s = (to_ms - from_ms) / 1000;
		(void)read_time(certificate, "chain_ends", &to_ms);
		left_days = (double)(to_ms - at_ms) / 86400000;
	}
	return (uint8_t)certificate_severity(certificate_limits_of(expect, lifetime_s), left_days);
}

static void judge(struct rehearsal_vote *v, const struct monitor *m, const json_t *result)
{
	const json_t *said = json_object_get(result, "severity");
	bool crossed = false;

	for (int t = 0; t < THRESHOLD_COUNT; t++)
		v->severity[t] = (uint8_t)name_index(severity_names,
			member_text_or_empty(said, alert_kind_names[ALERT_SLOW + t]), 0);
	if (m->expect->average_over_ms <= 0)
		v->severity[THRESHOLD_SLOW] =
			judge_time(&m->expect->response_time, v->ended_at_ms - v->started_at_ms);
	v->severity[THRESHOLD_CERTIFICATE] =
		judge_days(m->expect, json_object_get(result, "certificate"), v->started_at_ms);
	for (int t = 0; t < THRESHOLD_COUNT; t++)
		crossed |= v->severity[t] != SEVERITY_NONE;
	if (v->reason == REASON_SLOW_RESPONSE || v->reason == REASON_TLS_EXPIRES_SOON)
		v->reason = REASON_OK;
	if (v->reason == REASON_OK)
		v->verdict = crossed ? VERDICT_WARNING : VERDICT_UP;
}

/* ---- votes */

static struct rehearsal_vote *room_for_one(struct played_votes *p)
{
	p->votes = mem_grow(p->votes, p->n, &p->room, 1024, sizeof(*p->votes));
	return &p->votes[p->n++];
}

static void add(
	struct played_votes *p, const struct monitor *m, const json_t *row, const json_t *result)
{
	int64_t started_ms = member_int(row, "started_wall_ms");
	enum reason reason = reason_find(member_text_or_empty(result, "reason"));
	uint32_t key = key_of(p, row);
	struct rehearsal_vote *v;

	if (key == 0)
		return;
	v = room_for_one(p);
	*v = (struct rehearsal_vote){.started_at_ms = started_ms,
		.ended_at_ms = started_ms + member_int(result, "duration_ms"),
		.round = member_int(result, "round"),
		.key = key,
		.verdict = name_index(
			verdict_names, member_text_or_empty(result, "verdict"), VERDICT_NONE),
		.reason = reason == REASON_COUNT ? REASON_OK : (int)reason,
		.refusal = refusal_of_status(member_int(result, "status")),
		.certificate = certificate_facts_fingerprint(result),
		.sample.response_us = usual_times_response_us(result)};
	if (v->verdict == VERDICT_UP || v->verdict == VERDICT_WARNING)
		judge(v, m, result);
}

void played_votes_add(struct played_votes *p, const struct monitor *m, const json_t *row)
{
	const json_t *document = json_object_get(row, "document");
	json_t *result = json_is_string(document) ? json_loads(json_string_value(document), 0, NULL)
						  : json_incref((json_t *)(uintptr_t)document);

	if (result && !member_is_true(row, "late") && p->n < PLAYED_VOTES_MAX)
		add(p, m, row, result);
	json_decref(result);
}

/* ---- seats */

static int by_end(const void *a, const void *b)
{
	const struct rehearsal_vote *x = a, *y = b;

	return (x->ended_at_ms > y->ended_at_ms) - (x->ended_at_ms < y->ended_at_ms);
}

/* A probe that was removed has a failure domain of its own, unless it was enrolled with a key that still exists. */
static uint64_t domain_of(struct registry *registry, const struct id *id, enum failure_domain level)
{
	const struct probe *p = registry_probe_by_id(registry, id);

	if (p)
		return registry_domain(registry, p, level);
	OBJECTS_FOREACH (registry, &enrolment_key_type, const struct enrolment_key, key) {
		const struct probe former = {
			.id = *id, .region = key->region, .enrolment_key = key->name};

		if (enrolment_key_of(registry, &former))
			return registry_domain(registry, &former, level);
	}
	return id_hash(id);
}

static int seat_of(const struct candidate *c, const struct assigned *seats, int n, uint64_t domain)
{
	for (int i = 0; i < n; i++)
		if (c[seats[i].key - 1].domain == domain)
			return seats[i].seat;
	return -1;
}

int played_votes_seat(struct played_votes *p, struct registry *registry, const struct monitor *m)
{
	struct candidate c[PLAYED_PROBES_MAX];
	struct assigned seats[VOTERS_MAX];
	enum failure_domain level = registry_seat_domain(registry, m);
	size_t kept = 0;
	int n, n_seats;

	for (size_t i = 0; i < p->n_probes; i++)
		c[i] = (struct candidate){.key = (uint32_t)i + 1,
			.hash = id_hash(&p->probes[i]),
			.domain = domain_of(registry, &p->probes[i], level),
			.available = true};
	n = assign_seats(
		id_hash(&m->id), c, p->n_probes, (int)m->quorum.seats, 1, NULL, 0, seats, &n_seats);
	for (size_t i = 0; i < p->n; i++) {
		p->votes[i].seat = seat_of(c, seats, n, c[p->votes[i].key - 1].domain);
		if (p->votes[i].seat >= 0)
			p->votes[kept++] = p->votes[i];
	}
	p->n = kept;
	if (p->n > 0)
		qsort(p->votes, p->n, sizeof(*p->votes), by_end);
	return n_seats;
}

/* ---- limits */

size_t played_votes_set_limits(struct played_votes *p, struct registry *registry,
	const struct monitor *m, size_t first, const json_t *regions)
{
	int64_t until_ms = unusual_span_at(m, p->votes[first].ended_at_ms).valid_until_wall_ms;
	const char *region[PLAYED_PROBES_MAX];
	size_t i;

	for (i = 0; i < p->n_probes; i++) {
		const struct probe *probe = registry_probe_by_id(registry, &p->probes[i]);

		region[i] = probe ? probe->region : ""; /* it was removed */
	}
	for (i = first; i < p->n && p->votes[i].ended_at_ms < until_ms; i++)
		usual_times_set_limit(
			&p->votes[i], &m->alert.unusual, regions, region[p->votes[i].key - 1]);
	return i;
}

void played_votes_clear(struct played_votes *p)
{
	free(p->votes);
	*p = (struct played_votes){0};
}
