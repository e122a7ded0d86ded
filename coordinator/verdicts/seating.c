// SPDX-License-Identifier: MIT
/*
 * Determines which probes vote on a monitor: core/assign.c chooses among the probes that have joined and
 * may check it. A probe keeps its seat for the first five minutes of being lost or in quarantine.
 * The number of seats depends on the probes that have ever connected, never on which ones are connected now. The only voter on a monitor that no
 * probe checks is the coordinator itself.
 */
#include "coordinator/core/watch.h"
#include "coordinator/core/rule.h"
#include "coordinator/registry/failure_domains.h"
#include "coordinator/verdicts/probes/browser_load.h"
#include "coordinator/verdicts/early_checks.h"
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/probes/places.h"
#include "coordinator/verdicts/outage/second_opinions.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/monitor/host_list.h"
#include "proto/monitor/monitor.h"
#include "proto/monitor/login_services.h"

#include <stdlib.h>
#include <string.h>

size_t seating_candidates(const struct verdicts *v, const struct monitor *m,
	enum failure_domain level, struct candidate **out)
{
	struct registry *r = v->c->registry;
	struct candidate *list = NULL;
	struct probe *probe = NULL;
	size_t n = 0;

	while ((probe = registry_next_probe(r, probe))) {
		const struct probe_record *s = verdicts_probe_record(v, probe->key);
		if (probe->joined_wall_ms == UNSET || !registry_eligible(r, probe, m))
			continue;
		const char *provider = registry_provider_of(r, probe);
		list = mem_resize(list, n + 1, sizeof(*list));
		list[n++] = (struct candidate){
			.key = probe->key,
			.hash = id_hash(&probe->id),
			.domain = registry_domain(r, probe, level),
			.available = s && s->available && !probe->drained && probe->token_hash &&
				     s->health.fault != FAULT_TWINS,
			.provider = provider ? hash_text(provider) : 0,
			.barred = quarantine_since(s, m) != 0,
		};
	}
	*out = list;
	return n;
}

/* Removes the candidates that cannot reach the target, and returns how many remain. If none can
 * reach it, all remain: their results say why, and show when that changes. */
static size_t keep_reaching(const struct watched_monitor *wd, struct candidate *c, size_t n)
{
	size_t kept = 0;

	ensure(c != NULL || n == 0);
	for (size_t i = 0; i < n; i++) {
		if (!unreachable_has(wd, c[i].key))
			c[kept++] = c[i];
	}
	return kept > 0 ? kept : n;
}

static bool is_by_name(const struct monitor *m)
{
	char host[MONITOR_HOST_SIZE];

	for (int i = 0; i < monitor_count_hosts(m); i++) {
		monitor_host(m, i, host);
		if (host[0] && address_family_of(host) == FAMILY_AUTO)
			return true;
	}
	return false;
}

static const struct assigned *seat_of(const struct assigned *seats, int n, uint32_t key)
{
	for (int i = 0; i < n; i++) {
		if (seats[i].key == key)
			return &seats[i];
	}
	return NULL;
}

/* Tells the fleet the difference between the old and the new voters. */
static void tell_fleet(struct watched_monitor *wd, const struct assigned *old, int n_old,
	int old_seats, int n, bool all)
{
	const struct verdicts_hooks *probes = &wd->v->hooks;

	for (int i = 0; i < n_old; i++) {
		if (!seat_of(wd->seats, n, old[i].key))
			probes->drop(probes->arg, old[i].key, &wd->id);
	}
	for (int i = 0; i < n; i++) {
		const struct assigned *before = seat_of(old, n_old, wd->seats[i].key);
		if (wd->seats[i].key == verdicts_local_probe.key)
			continue;
		if (all || !before || before->seat != wd->seats[i].seat || old_seats != wd->n_seats)
			probes->assign(probes->arg, wd->seats[i].key, &wd->id, wd->seats[i].seat,
				wd->n_seats, early_checks_delay_ms(wd, i));
	}
}

/* Voters that stay keep their newest result. */
static void carry_evidence(struct watched_monitor *wd, const struct assigned *old, int n_old)
{
	struct evidence *before = wd->evidence;

	wd->evidence = mem_array((size_t)wd->w->n_voters, sizeof(*before));
	for (int i = 0; i < n_old; i++) {
		int now = watch_find(wd->w, old[i].key);
		if (now >= 0)
			wd->evidence[now] = before[i];
		else
			evidence_clear(wd, &before[i]);
	}
	free(before);
}

static bool same_seats(
	const struct watched_monitor *wd, const struct assigned *seats, int n, int n_seats)
{
	bool same = wd->w && wd->w->n_voters == n && wd->n_seats == n_seats;

	for (int i = 0; same && i < n; i++)
		same = seats[i].key == wd->seats[i].key && seats[i].seat == wd->seats[i].seat &&
		       seats[i].shadow == wd->seats[i].shadow;
	return same;
}

void seating_acquire_notes(struct watched_monitor *wd)
{
	struct watch_notes *notes = watch_notes(wd->w);
	struct rare_notes *rare = watch_rare_notes(wd->w);

	watch_set_notes(wd->w, notes ? notes : mem_alloc(watch_notes_size(wd->w)),
		rare ? rare : mem_alloc(sizeof(*rare)));
}

void seating_release_notes(struct watched_monitor *wd, int64_t now_ms)
{
	struct watch_notes *notes = watch_notes(wd->w);
	struct rare_notes *rare = watch_rare_notes(wd->w);
	bool are_needed = watch_needs_notes(wd->w, now_ms);

	if (are_needed && watch_has_rare_notes(wd->w))
		return;
	watch_set_notes(wd->w, are_needed ? notes : NULL, NULL);
	free(rare);
	if (are_needed)
		return;
	free(notes);
	mem_set(&wd->last_failure, NULL);
}

void seating_free_watch(struct watched_monitor *wd)
{
	if (!wd->w)
		return;
	free(watch_notes(wd->w));
	free(watch_rare_notes(wd->w));
	free(wd->w);
}

/* Gives WD a watch for its N new voters, with all that the old one knew. */
static void replace_watch(struct watched_monitor *wd, const struct monitor *m, int n, int awaited)
{
	alignas(struct watch) unsigned char memory[WATCH_SIZE(VOTERS_MAX)];
	struct watch *w = (struct watch *)memory;
	struct watch_rule rule;

	rule_of(m, wd->n_seats, &rule);
	/* Firewalls allow an address only a few connections a minute to such services, and a lockout looks like an outage. */
	if (m->type == CHECK_TCP || m->type == CHECK_TLS)
		rule.takes_samples = login_service_of_monitor(m) == LOGIN_SERVICE_NONE;
	quorum_reserve(&m->quorum, awaited, &rule.quorum);
	rule.proof.awaited = (uint8_t)awaited;
	rule.proof.suspended = wd->proofs.is_incomplete;
	watch_init(w, &rule, n);
	for (int i = 0; i < n; i++)
		watch_seat(w, i, wd->seats[i].seat, wd->seats[i].key);
	/* Numbers of rounds are not used again after a restart. */
	w->next_round = clock_wall_ms();
	if (wd->w)
		watch_carry(w, wd->w);
	seating_free_watch(wd);
	wd->w = mem_alloc(watch_bare_size(w));
	watch_copy_apart(
		wd->w, mem_alloc(watch_notes_size(w)), mem_alloc(sizeof(struct rare_notes)), w);
	seating_release_notes(wd, clock_now_ms());
}

/* Available probes are always preferred. So a probe that is not available matters only where they do not fill all places. */
static bool has_vacancy(const struct watched_monitor *wd, const struct candidate *c,
	size_t n_candidates, const struct assigned *seats, int n)
{
	const struct quorum_policy *wanted = &wd->entry->m.quorum;
	int available = 0;

	for (size_t i = 0; c && i < n_candidates; i++)
		available += c[i].available && seat_of(seats, n, c[i].key);
	return available < n || n < wanted->seats * wanted->per_seat || wd->n_unreachable > 0;
}

static void note_voter(struct watched_monitor *wd, uint32_t key)
{
	struct probe_record *s = verdicts_probe_record(wd->v, key);

	if (s)
		s->was_seated = true;
	watch_suspect(wd->w, key, probe_health_suspect_status(wd->v, key));
}

static void assign(struct watched_monitor *wd, const struct registered *entry, bool revised)
{
	const struct monitor *m = &entry->m;
	struct assigned seats[VOTERS_MAX] = {{0}}, *old = wd->seats;
	int n_old = wd->w ? wd->w->n_voters : 0, old_seats = wd->n_seats, n_seats = 0, n = 0;
	struct candidate *candidates = NULL;

	if (revised) {
		wd->by_name = is_by_name(m);
		wd->n_unreachable = 0;
	}
	if (registry_is_checked(entry) && check_traits(m->type)->witnessed) {
		seats[0].key = verdicts_local_probe.key;
		n = n_seats = 1;
	} else if (registry_is_checked(entry)) {
		enum failure_domain level = registry_seat_domain(wd->v->c->registry, m);
		size_t n_candidates = seating_candidates(wd->v, m, level, &candidates);
		proofs_prepare(wd, level);
		n_candidates =
			browser_load_filter_candidates(wd->v, m, NULL, candidates, n_candidates);
		n_candidates = keep_reaching(wd, candidates, n_candidates);
		for (int attempt = 0; attempt < 2; attempt++) {
			n = assign_seats(id_hash(&m->id), candidates, n_candidates,
				(int)m->quorum.seats, (int)m->quorum.per_seat, old, n_old, seats,
				&n_seats);
			if (attempt == 0 && !proofs_prefer_proven_domain(
						    wd, candidates, &n_candidates, seats, n))
				break;
		}
		n = quarantine_reseat(wd->v, m, candidates, n_candidates, seats, n, n_seats);
		wd->v->n_vacant -= wd->has_vacancy;
		wd->has_vacancy = has_vacancy(wd, candidates, n_candidates, seats, n);
		wd->v->n_vacant += wd->has_vacancy;
		free(candidates);
	}
	int awaited = registry_count_awaited_seats(wd->v->c->registry, m, n_seats);
	if (!revised && same_seats(wd, seats, n, n_seats) && awaited == wd->w->rule.proof.awaited)
		return;
	wd->seats = mem_array((size_t)n, sizeof(*seats));
	memcpy(wd->seats, seats, (size_t)n * sizeof(*seats));
	wd->n_seats = n_seats;
	wd->seated_at_ms = clock_now_ms();
	for (wd->n_seated = 0; wd->n_seated < n && !seats[wd->n_seated].shadow;)
		wd->n_seated++;
	replace_watch(wd, m, n, awaited);
	for (int i = 0; i < n; i++)
		note_voter(wd, seats[i].key);
	quarantine_apply(wd);
	proofs_apply_to_watch(wd);
	second_opinions_free_if_disabled(wd, entry);
	carry_evidence(wd, old, n_old);
	tell_fleet(wd, old, n_old, old_seats, n, revised);
	free(old);
}

void seating_assign(struct watched_monitor *wd, const struct registered *entry, bool revised)
{
	browser_load_remove(wd);
	assign(wd, entry, revised);
	places_update(wd);
	counts_update(wd);
	browser_load_add(wd, &entry->m);
}

bool seating_would_keep(
	struct watched_monitor *wd, const uint32_t *leaving, size_t n_leaving, bool *has_others)
{
	const struct monitor *m = &wd->entry->m;
	struct assigned seats[VOTERS_MAX];
	struct candidate *c;
	size_t n_candidates =
		seating_candidates(wd->v, m, registry_seat_domain(wd->v->c->registry, m), &c);
	int n_seats;

	browser_load_remove(wd);
	n_candidates = browser_load_filter_candidates(wd->v, m, NULL, c, n_candidates);
	browser_load_add(wd, m);
	n_candidates = keep_reaching(wd, c, n_candidates);
	ensure(c != NULL || n_candidates == 0);
	for (size_t i = 0; i < n_candidates; i++)
		for (size_t k = 0; k < n_leaving; k++)
			c[i].available &= c[i].key != leaving[k];
	int n = assign_seats(id_hash(&m->id), c, n_candidates, (int)m->quorum.seats,
		(int)m->quorum.per_seat, wd->seats, wd->w->n_voters, seats, &n_seats);

	*has_others = false;
	for (size_t i = 0; i < n_candidates; i++)
		*has_others |= c[i].available && seat_of(seats, n, c[i].key) &&
			       verdicts_probe_record(wd->v, c[i].key)->health.fault != FAULT_LOST;
	free(c);
	for (size_t k = 0; k < n_leaving; k++)
		if (seat_of(seats, n, leaving[k]))
			return true;
	return false;
}
