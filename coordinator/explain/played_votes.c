// SPDX-License-Identifier: MIT
#include "coordinator/explain/played_votes.h"

#include "coordinator/core/assign.h"
#include "coordinator/core/rule.h"
#include "coordinator/explain/certificate_facts.h"
#include "coordinator/explain/usual_times.h"
#include "proto/base/grow.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/duration.h"
#include "quorate/reason.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* 0: there is no room for another probe. */
static uint32_t key_of(struct played_votes *p, const char *name, const json_t *result)
{
	for (size_t i = 0; i < p->n_probes; i++)
		if (strcmp(p->probes[i].name, name) == 0)
			return (uint32_t)i + 1;
	if (p->probes_max != 0 && p->n_probes == p->probes_max)
		return 0;
	p->probes = mem_resize(p->probes, p->n_probes + 1, sizeof(*p->probes));
	struct played_probe *probe = &p->probes[p->n_probes++];
	*probe = (struct played_probe){0};
	snprintf(probe->name, sizeof(probe->name), "%s", name);
	snprintf(
		probe->region, sizeof(probe->region), "%s", member_text_or_empty(result, "region"));
	return (uint32_t)p->n_probes;
}

static void add_sample(struct played_votes *p, const json_t *result, int64_t at_ms)
{
	const struct played_sample *last = p->n_samples ? &p->samples[p->n_samples - 1] : NULL;
	json_t *certificate = json_object_get(result, "certificate"),
	       *value = json_object_get(result, "value");

	if ((!certificate && !value) || (last && last->at_ms / HOUR_MS == at_ms / HOUR_MS))
		return;
	p->samples = mem_resize(p->samples, p->n_samples + 1, sizeof(*p->samples));
	p->samples[p->n_samples++] = (struct played_sample){
		at_ms, json_pack("{s:O*, s:O*}", "certificate", certificate, "value", value)};
}

struct rehearsal_vote *played_votes_add(
	struct played_votes *p, const char *probe, int64_t started_ms, const json_t *result)
{
	enum reason reason = reason_find(member_text_or_empty(result, "reason"));
	const json_t *severity = json_object_get(result, "severity");
	uint32_t key = key_of(p, probe, result);

	if (key == 0)
		return NULL;
	add_sample(p, result, started_ms);
	p->votes = mem_grow(p->votes, p->n, &p->room, 1024, sizeof(*p->votes));
	struct rehearsal_vote *v = &p->votes[p->n++];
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
	for (int t = 0; t < THRESHOLD_COUNT; t++)
		v->severity[t] = (uint8_t)name_index(severity_names,
			member_text_or_empty(severity, alert_kind_names[ALERT_SLOW + t]),
			SEVERITY_NONE);
	return v;
}

static int by_end(const void *a, const void *b)
{
	const struct rehearsal_vote *x = a, *y = b;

	return (x->ended_at_ms > y->ended_at_ms) - (x->ended_at_ms < y->ended_at_ms);
}

static int seat_of(const struct played_votes *p, const struct assigned *seats, int n, uint32_t key)
{
	for (int i = 0; i < n; i++)
		if (p->probes[seats[i].key - 1].domain == p->probes[key - 1].domain)
			return seats[i].seat;
	return -1;
}

void played_votes_seat(struct played_votes *p, const struct id *id, const struct monitor *m)
{
	struct candidate *c = mem_array(p->n_probes + 1, sizeof(*c));
	struct assigned seats[VOTERS_MAX];
	size_t kept = 0;

	for (size_t i = 0; i < p->n_probes; i++)
		c[i] = (struct candidate){.key = (uint32_t)i + 1,
			.hash = p->probes[i].hash,
			.domain = p->probes[i].domain,
			.available = true};
	p->domains = assign_domains(c, p->n_probes);
	int n = assign_seats(
		id_hash(id), c, p->n_probes, (int)m->quorum.seats, 1, NULL, 0, seats, &p->seats);
	free(c);
	for (size_t i = 0; i < p->n; i++) {
		p->votes[i].seat = seat_of(p, seats, n, p->votes[i].key);
		if (p->votes[i].seat >= 0)
			p->votes[kept++] = p->votes[i];
	}
	p->n = kept;
	if (p->n > 0)
		qsort(p->votes, p->n, sizeof(*p->votes), by_end);
}

size_t played_votes_set_limits(struct played_votes *p, const struct monitor *m, size_t first,
	const json_t *regions, int64_t until_ms)
{
	size_t i = first;

	do {
		usual_times_set_limit(&p->votes[i], &m->alert.unusual, regions,
			p->probes[p->votes[i].key - 1].region);
	} while (++i < p->n && p->votes[i].ended_at_ms < until_ms);
	return i;
}

void played_votes_play(
	const struct played_votes *p, const struct monitor *m, rehearsal_fn fn, void *arg)
{
	struct watch_rule rule;

	if (p->n == 0)
		return;
	rule_of(m, p->seats, &rule);
	rehearsal_play(&rule, (int)m->quorum.per_seat, p->votes, p->n,
		p->votes[p->n - 1].ended_at_ms, fn, arg);
}

void played_votes_clear(struct played_votes *p)
{
	for (size_t i = 0; i < p->n_samples; i++)
		json_decref(p->samples[i].result);
	free(p->samples);
	free(p->votes);
	free(p->probes);
	*p = (struct played_votes){0};
}
