// SPDX-License-Identifier: MIT
/*
 * Collects the evidence against probes that contradict the quorum, by organization and target
 * network. core/probes/quarantine.c decides on quarantine, and this file excludes the votes in the
 * watches. A quarantined probe keeps checking, so that it can show that it agrees again. After five
 * minutes another probe gets its seat, if one is available. The old probe is then a *shadow*: it
 * checks, but its votes do not count.
 *
 * A monitor's network is taken from the voters that agree with the quorum. Otherwise the suspected
 * probe could choose how much its contradictions count.
 */
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/outage/second_opinions.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/monitor.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#define CANARY_LABEL "quorate.canary"

/* The hash of a network or name. It is never 0, which stands for "none". */
static uint64_t nonzero_hash(const void *bytes, size_t n)
{
	uint64_t hash = hash_bytes(bytes, n);

	return hash ? hash : 1;
}

uint64_t quarantine_network_hash(const char *address)
{
	unsigned char raw[16];
	char host[URL_HOST_SIZE];

	if (!address)
		return 0;
	url_host(address, host);
	host[strcspn(host, "%")] = '\0'; /* the zone of a link-local address */
	if (inet_pton(AF_INET, host, raw) == 1)
		return nonzero_hash(raw, 3);
	return inet_pton(AF_INET6, host, raw) == 1 ? nonzero_hash(raw, 6) : 0;
}

/* ---- collecting the evidence */

uint64_t quarantine_organization_hash(const char *name)
{
	return *name ? nonzero_hash(name, strlen(name)) : QUARANTINE_CANARIES;
}

const char *quarantine_organization_name(const struct verdicts *v, uint64_t organization)
{
	const struct registered *entry = NULL;

	if (organization == QUARANTINE_CANARIES)
		return "";
	while ((entry = registry_next_monitor(v->c->registry, entry ? &entry->m.id : NULL)))
		if (quarantine_organization_hash(monitor_organization(&entry->m)) == organization)
			return monitor_organization(&entry->m);
	return NULL;
}

/*
 * Whether M is a canary: an operator's monitor of a target whose state is known, used to test the
 * probes.
 */
static bool is_canary(const struct monitor *m)
{
	if (strcmp(monitor_organization(m), ORGANIZATION_DEFAULT) != 0)
		return false;
	for (size_t i = 0; i < m->labels.n; i++)
		if (strcmp(m->labels.item[i].name, CANARY_LABEL) == 0)
			return strcmp(m->labels.item[i].value, "true") == 0;
	return false;
}

static uint64_t network_seen_by(const struct watched_monitor *wd, uint32_t key)
{
	int i = watch_find(wd->w, key);

	return i < 0 ? 0 : wd->evidence[i].network;
}

/*
 * The network of the target, as seen by a voter other than DISSENTER that agrees with the quorum.
 * If there is none, it is the hash of the target's name.
 */
static uint64_t network_of(const struct watched_monitor *wd, const struct monitor *m,
	const enum stance *stance, int dissenter)
{
	char host[MONITOR_HOST_SIZE];
	uint64_t network = 0;
	int port;

	for (int i = 0; i < wd->w->n_voters && !network; i++)
		if (i != dissenter && stance[i] == STANCE_AGREES)
			network = network_seen_by(wd, wd->w->voter[i].key);
	if (network)
		return network;
	monitor_destination(m, host, &port);
	return nonzero_hash(host, strlen(host));
}

static void append_evidence(struct quarantine_case *q, struct contradiction t)
{
	if (q->n_contradictions == q->room) {
		q->room = q->room ? 2 * q->room : 16;
		q->contradictions =
			mem_resize(q->contradictions, q->room, sizeof(*q->contradictions));
	}
	q->contradictions[q->n_contradictions++] = t;
}

/*
 * Records OWN, which says whether the probe KEY agrees with the quorum on WD. VOTERS has the same
 * for each voter.
 */
static void record_stance(
	const struct watched_monitor *wd, const enum stance *voters, uint32_t key, enum stance own)
{
	const struct monitor *m = &wd->entry->m;
	struct probe_record *s = verdicts_probe_record(wd->v, key);

	if (!s || !s->quarantine || own == STANCE_NONE)
		return;
	uint64_t organization = is_canary(m)
					? QUARANTINE_CANARIES
					: quarantine_organization_hash(monitor_organization(m));
	append_evidence(
		s->quarantine, (struct contradiction){
				       .organization = organization,
				       .network = network_of(wd, m, voters, watch_find(wd->w, key)),
				       .dissents = own == STANCE_DISSENTS,
				       .interval_ms = m->interval_ms,
			       });
}

void quarantine_reset_evidence(struct verdicts *v)
{
	for (struct probe_record *s = v->probes; s; s = s->hh.next)
		if (s->quarantine)
			s->quarantine->n_contradictions = 0;
}

void quarantine_add_evidence(const struct watched_monitor *wd, const enum stance *stance)
{
	const struct watch *w = wd->w;
	int64_t now_ms = wd->v->session_at_ms;

	for (int i = 0; i < w->n_voters; i++)
		record_stance(wd, stance, w->voter[i].key, stance[i]);
	for (int i = 0; w->opinions && i < w->opinions->n; i++)
		record_stance(
			wd, stance, w->opinions->item[i].key, second_opinion_stance(w, i, now_ms));
}

void quarantine_gather(struct watched_monitor *wd)
{
	enum stance stance[VOTERS_MAX];
	struct tally tally;

	watch_stances(wd->w, wd->v->session_at_ms, stance, &tally);
	quarantine_add_evidence(wd, stance);
}

/* ---- the decision */

static struct organization_case *find_or_add_case(struct quarantine_case *q, uint64_t organization)
{
	for (size_t i = 0; i < q->n; i++)
		if (q->cases[i].organization == organization)
			return &q->cases[i];
	q->cases = mem_resize(q->cases, q->n + 1, sizeof(*q->cases));
	q->cases[q->n] = (struct organization_case){.organization = organization};
	return &q->cases[q->n++];
}

static void drop_idle_cases(struct quarantine_case *q, int64_t now_ms)
{
	size_t kept = 0;

	for (size_t i = 0; i < q->n; i++)
		if (!quarantine_is_idle(&q->cases[i]) &&
			!quarantine_is_lapsed(&q->cases[i], now_ms))
			q->cases[kept++] = q->cases[i];
	q->n = kept;
}

static void update_cases(struct quarantine_case *q, int64_t now_ms)
{
	struct organization_tally found;
	int organizations = 0;

	quarantine_sort(q->contradictions, q->n_contradictions);
	for (size_t i = 0; i < q->n_contradictions;) {
		i += quarantine_count(&q->contradictions[i], q->n_contradictions - i, &found);
		organizations += found.organization != QUARANTINE_CANARIES;
		quarantine_update_case(find_or_add_case(q, found.organization), &found, now_ms);
	}
	drop_idle_cases(q, now_ms);
	bool everywhere = quarantine_applies_everywhere(q->cases, q->n, organizations);
	if (everywhere != (q->everywhere_since_ms != 0))
		q->everywhere_since_ms = everywhere ? now_ms : 0;
}

void quarantine_clear(struct probe_record *s)
{
	if (!s->quarantine)
		return;
	free(s->quarantine->cases);
	free(s->quarantine->contradictions);
	free(s->quarantine);
	s->quarantine = NULL;
}

static bool is_due_for_replacement(int64_t since_ms, int64_t now_ms)
{
	return since_ms != 0 && now_ms - since_ms >= QUARANTINE_REPLACED_MS;
}

/* The number of quarantines that are old enough for other probes to get the seats. */
static int count_due_for_replacement(const struct quarantine_case *q, int64_t now_ms)
{
	int n = is_due_for_replacement(q->everywhere_since_ms, now_ms);

	for (size_t i = 0; i < q->n; i++)
		n += is_due_for_replacement(q->cases[i].own_since_ms, now_ms);
	return n;
}

/*
 * A hash that changes with the scope of the quarantine, and if WITH_EVIDENCE is set, with its
 * evidence too. The scope of a global quarantine does not depend on individual organizations.
 */
static uint64_t quarantine_fingerprint(const struct quarantine_case *q, bool with_evidence)
{
	uint64_t sum = q->everywhere_since_ms != 0;

	for (size_t i = 0; i < q->n && (with_evidence || !q->everywhere_since_ms); i++) {
		const struct organization_case *c = &q->cases[i];
		uint64_t bits = c->own_since_ms != 0;
		if (with_evidence)
			bits |= (uint64_t)c->disputes.on << 1 | (uint64_t)c->wide.on << 2;
		sum += bits * (c->organization | 8);
	}
	return sum;
}

static void log_quarantine(const struct verdicts *v, const struct probe_record *s)
{
	const struct probe *probe = registry_probe_by_key(v->c->registry, s->key);
	char where[QUARANTINE_WORDS_SIZE];

	quarantine_scope_text(v, s, where, sizeof(where));
	log_warning("probe.quarantine name=%s dissents=%d monitors=%d set_aside=%s",
		log_quote(probe ? probe->name : "?"), s->facts.dissents, s->facts.monitors,
		log_quote(where[0] ? where : "nowhere any more"));
}

/* Updates the quarantine of S. Returns whether seats may change. */
static bool update_quarantine(struct verdicts *v, struct probe_record *s, int64_t now_ms)
{
	struct quarantine_case *q = s->quarantine;
	uint64_t old_scope = quarantine_fingerprint(q, false),
		 with_evidence = quarantine_fingerprint(q, true);
	bool was_quarantined = quarantine_is_active(s);
	int n_due_before = q->ripe;

	update_cases(q, now_ms);
	q->ripe = count_due_for_replacement(q, now_ms);
	q->changed = quarantine_fingerprint(q, false) != old_scope;
	if (quarantine_fingerprint(q, true) != with_evidence)
		quarantine_save(v, s, was_quarantined);
	if (q->changed) {
		log_quarantine(v, s);
		probe_health_queue_watch_update(v, s->key);
	}
	bool reseat = n_due_before != q->ripe || (q->changed && n_due_before > 0);
	if (q->n == 0 && s->facts.dissents == 0)
		quarantine_clear(s);
	return reseat;
}

bool quarantine_open_cases(struct verdicts *v, bool held)
{
	struct probe_record *s, *next;
	bool has_opened = false;

	HASH_ITER (hh, v->probes, s, next) {
		if (s->facts.dissents > 0 && !s->quarantine) {
			s->quarantine = mem_alloc(sizeof(*s->quarantine));
			has_opened = true;
		}
		if (!s->quarantine)
			continue;
		s->quarantine->changed = false;
		for (size_t i = 0; held && i < s->quarantine->n; i++)
			quarantine_restart_timers(&s->quarantine->cases[i]);
	}
	if (has_opened)
		quarantine_reset_evidence(v);
	v->cases_open = !held;
	return has_opened && !held;
}

bool quarantine_evaluate(struct verdicts *v, int64_t now_ms)
{
	struct probe_record *s, *next;
	bool reseat = false;

	HASH_ITER (hh, v->probes, s, next)
		if (v->cases_open && s->quarantine && update_quarantine(v, s, now_ms))
			reseat = true;
	v->cases_open = false;
	return reseat;
}

/* ---- excluding and replacing voters */

int64_t quarantine_since(const struct probe_record *s, const struct monitor *m)
{
	const struct quarantine_case *q = s ? s->quarantine : NULL;
	int64_t since_ms = q ? q->everywhere_since_ms : 0;
	uint64_t organization = quarantine_organization_hash(monitor_organization(m));

	for (size_t i = 0; q && i < q->n; i++) {
		const struct organization_case *c = &q->cases[i];
		if (c->organization == organization && c->own_since_ms != 0 &&
			(since_ms == 0 || c->own_since_ms < since_ms))
			since_ms = c->own_since_ms;
	}
	return since_ms;
}

/*
 * Sets IS_EXCLUDED for those of the N voters of M that quarantine excludes. Also fills STATES, with
 * `gone` set for the voters that are excluded in any case, such as shadows.
 */
static void find_excluded(const struct verdicts *v, const struct monitor *m,
	const struct assigned *seats, int n, int n_seats, struct excluded_voter states[VOTERS_MAX],
	bool is_excluded[VOTERS_MAX])
{
	for (int i = 0; i < n; i++) {
		uint32_t key = seats[i].key;
		int64_t since_ms = quarantine_since(verdicts_probe_record(v, key), m);
		states[i] = (struct excluded_voter){
			.seat = seats[i].seat,
			.wanted = since_ms != 0,
			.gone = seats[i].shadow || probe_health_exclusion(v, key) != EXCLUDED_NOT,
			.since_ms = since_ms,
			.key = key,
		};
	}
	quarantine_choose_excluded(states, n, n_seats, is_excluded);
}

void quarantine_apply(struct watched_monitor *wd)
{
	const struct monitor *m = &registry_monitor(wd->v->c->registry, &wd->id)->m;
	struct excluded_voter states[VOTERS_MAX];
	bool is_excluded[VOTERS_MAX];

	find_excluded(wd->v, m, wd->seats, wd->w->n_voters, wd->n_seats, states, is_excluded);
	for (int i = 0; i < wd->w->n_voters; i++)
		watch_exclude(wd->w, states[i].key,
			wd->seats[i].shadow                ? EXCLUDED_REPLACED
			: states[i].gone || is_excluded[i] ? EXCLUDED_QUARANTINE
							   : EXCLUDED_NOT);
}

int quarantine_reseat(const struct verdicts *v, const struct monitor *m, struct candidate *c,
	size_t n_candidates, struct assigned seats[VOTERS_MAX], int n, int n_seats)
{
	int64_t now_ms = clock_now_ms();
	struct excluded_voter states[VOTERS_MAX];
	bool is_excluded[VOTERS_MAX];

	find_excluded(v, m, seats, n, n_seats, states, is_excluded);
	for (int i = 0; i < n; i++)
		is_excluded[i] =
			is_excluded[i] && is_due_for_replacement(states[i].since_ms, now_ms);
	return assign_replace(id_hash(&m->id), c, n_candidates, (int)m->quorum.per_seat,
		is_excluded, seats, n, n_seats);
}
