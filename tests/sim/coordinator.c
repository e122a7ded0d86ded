// SPDX-License-Identifier: MIT
/*
 * The coordinator of the simulation. It uses coordinator/core as the real one does in
 * coordinator/verdicts. After a restart it has what the real one stores: open alerts, and
 * quarantines.
 */
#include "tests/sim/world_parts.h"

#include "coordinator/core/tolerance.h"

#include "coordinator/core/parents.h"

#include <stdlib.h>
#include <string.h>

/* ---- the coordinator: watches */

static void order(struct world *wo, int monitor, int probe, const struct watch_action *a)
{
	world_push(wo, (struct event){.at_ms = wo->now_ms + wo->probe[probe].link_ms,
			       .type = EV_ORDER,
			       .probe = probe,
			       .monitor = monitor,
			       .round = a->first_round,
			       .rounds = a->rounds,
			       .gap_ms = a->gap_ms});
}

/* The real coordinator stores the votes with the alert. */
static void store_votes(struct sim_monitor *mo)
{
	for (int i = 0; i < mo->w->n_voters; i++) {
		const struct watch_voter *v = &mo->w->voter[i];
		mo->stored[v->key - 1] = (struct scn_vote){v->last_counted, v->last_failing};
	}
}

static enum proof *stored_proof(const struct world *wo, struct sim_monitor *mo, uint32_t key)
{
	return &mo->proof[(key - 1) % (uint32_t)wo->s->regions];
}

static void store_proofs(const struct world *wo, struct sim_monitor *mo)
{
	for (int i = 0; i < mo->w->n_voters; i++) {
		enum proof *stored = stored_proof(wo, mo, mo->w->voter[i].key);
		if (mo->w->voter[i].proof > *stored)
			*stored = mo->w->voter[i].proof;
	}
}

static void carry_out(struct world *wo, int monitor, const struct watch_action *a)
{
	struct sim_monitor *mo = &wo->monitor[monitor];

	switch (a->type) {
	case WATCH_ORDER_BURST:
		world_tell(wo, "%s: burst %lld+%d for %s", mo->m->name, (long long)a->first_round,
			a->rounds, mo->w->burst.goal == BURST_UP ? "up" : "down");
		wo->out->bursts[monitor]++;
		for (int i = 0; !a->staggered && i < mo->n_seated; i++)
			order(wo, monitor, (int)mo->w->voter[i].key - 1, a);
		return;
	case WATCH_ORDER_VOTER:
		if (a->voter < mo->n_seated)
			order(wo, monitor, (int)mo->w->voter[a->voter].key - 1, a);
		return;
	case WATCH_ASK_OPINIONS:
		opinions_ask(wo, monitor, a->first_opinion);
		return;
	case WATCH_STATE:
		world_tell(wo, "%s: %s -> %s", mo->m->name, monitor_state_names[a->from],
			monitor_state_names[a->to]);
		record_state(wo, monitor, a->to);
		return;
	default:
		break;
	}
	world_tell(wo, "%s: %s %s %s%s%s", mo->m->name,
		a->type == WATCH_OPEN     ? "open"
		: a->type == WATCH_CHANGE ? "change"
					  : "close",
		alert_kind_names[a->kind], severity_names[a->severity],
		a->explained ? " explained" : "", a->promoted ? " promoted" : "");
	if (mo->w->held)
		world_broken(wo, "an alert action under hold");
	if (a->type == WATCH_OPEN && !a->explained && wo->now_ms < mo->maintenance_until_ms)
		world_broken(wo, "an alert opens in maintenance");
	if (a->type != WATCH_CLOSE)
		store_votes(mo);
	if (a->explained) {
		wo->out->explained[monitor][a->kind] += a->type == WATCH_OPEN;
	} else if (a->type == WATCH_OPEN) {
		record_open(wo, a->kind, monitor, SCN_ALL, a->severity);
	} else if (a->type == WATCH_CHANGE) {
		record_change(wo, a->kind, monitor, SCN_ALL, a->severity);
	} else {
		record_close(wo, a->kind, monitor, SCN_ALL, a->promoted);
	}
}

_Static_assert(SCN_MONITORS_MAX <= 64, "a bit per monitor in ancestors_of()");

/* Finds the parents of MONITOR, their parents, and so on, each once. */
static int ancestors_of(const struct world *wo, int monitor, int out[SCN_MONITORS_MAX])
{
	uint64_t seen = UINT64_C(1) << monitor;
	int n = 0;

	for (int done = -1; done < n; done++) {
		const struct scn_monitor *m = wo->monitor[done < 0 ? monitor : out[done]].m;
		for (int p = 0; p < m->n_parents; p++) {
			if (!(seen & (UINT64_C(1) << m->parent[p])))
				out[n++] = m->parent[p];
			seen |= UINT64_C(1) << m->parent[p];
		}
	}
	return n;
}

/* Has all monitors evaluated that a change of MONITOR concerns. */
static void tell_children(struct world *wo, int monitor)
{
	int ancestor[SCN_MONITORS_MAX];

	for (int i = 0; i < wo->s->n_monitors; i++)
		for (int n = ancestors_of(wo, i, ancestor); n > 0; n--)
			if (ancestor[n - 1] == monitor)
				wo->monitor[i].next_ms = wo->now_ms;
}

static void look_at_blocks(struct world *wo, int monitor)
{
	const struct watch *parent[SCN_MONITORS_MAX] = {NULL};
	int ancestor[SCN_MONITORS_MAX], n = ancestors_of(wo, monitor, ancestor);
	struct sim_monitor *mo = &wo->monitor[monitor];
	bool was_in = mo->w->block == BLOCK_MAINTENANCE;

	for (int i = 0; i < n; i++)
		parent[i] = wo->monitor[ancestor[i]].w;
	watch_block(mo->w,
		wo->now_ms < mo->maintenance_until_ms ? BLOCK_MAINTENANCE
						      : parents_judge(mo->w, parent, n, NULL),
		wo->now_ms);
	if (was_in && mo->w->block != BLOCK_MAINTENANCE)
		mo->looked_again = false;
}

static void ask_parents(struct world *wo, int monitor)
{
	struct watch *parent[SCN_MONITORS_MAX] = {NULL};
	int ancestor[SCN_MONITORS_MAX], n = ancestors_of(wo, monitor, ancestor);
	bool asked[SCN_MONITORS_MAX];

	for (int i = 0; i < n; i++)
		parent[i] = wo->monitor[ancestor[i]].w;
	parents_ask(wo->monitor[monitor].w, parent, n, asked);
	for (int i = 0; i < n; i++)
		if (asked[i])
			wo->monitor[ancestor[i]].next_ms = wo->now_ms;
}

/* ---- mass flips in one organization */

static void doubt(struct world *wo, int monitor)
{
	struct sim_monitor *mo = &wo->monitor[monitor];

	watch_doubt(mo->w, wo->now_ms);
	mo->looked_again = false;
	mo->next_ms = wo->now_ms + 1;
}

static void follow_doubt(struct world *wo, int monitor)
{
	struct sim_monitor *mo = &wo->monitor[monitor];

	if (mo->looked_again || mo->m->rounds == 0 || mo->w->pace != PACE_TOGETHER ||
		!watch_wants_look(mo->w, wo->now_ms))
		return;
	mo->looked_again = true;
	for (int i = 0; i < mo->n_seated; i++)
		order(wo, monitor, (int)mo->seats[i].key - 1,
			&(struct watch_action){.first_round = mo->w->next_round, .rounds = 1});
	mo->w->next_round++;
}

static void follow_flip(struct world *wo, int monitor)
{
	struct sim_monitor *mo = &wo->monitor[monitor];
	bool turned = mo->w->turning && !mo->turning && !mo->w->held &&
		      mo->w->block != BLOCK_MAINTENANCE &&
		      wo->now_ms - mo->turned_at_ms >= MASS_FLIP_WINDOW_S * 1000;

	mo->turning = mo->w->turning;
	wo->mass = mass_flip_is_mass(mass_flip_count(&wo->flip, wo->now_ms), wo->s->n_monitors);
	if (!turned)
		return;
	mo->turned_at_ms = wo->now_ms;
	mass_flip_note(&wo->flip, wo->now_ms);
	if (wo->mass) {
		doubt(wo, monitor);
		return;
	}
	wo->mass = mass_flip_is_mass(mass_flip_count(&wo->flip, wo->now_ms), wo->s->n_monitors);
	for (int i = 0; wo->mass && i < wo->s->n_monitors; i++)
		if (wo->monitor[i].w->turning)
			doubt(wo, i);
}

void coordinator_evaluate(struct world *wo, int monitor, struct watch_actions *actions)
{
	struct sim_monitor *mo = &wo->monitor[monitor];
	bool was_down = mo->w->down, was_looking = watch_is_looking(mo->w);

	look_at_blocks(wo, monitor);
	mo->w->held = wo->now_ms < mo->hold_until_ms;
	mo->next_ms = watch_tick(mo->w, wo->now_ms, actions);
	store_proofs(wo, mo);
	if (mo->w->held)
		mo->next_ms = mo->hold_until_ms;
	if (wo->now_ms < mo->maintenance_until_ms && mo->next_ms > mo->maintenance_until_ms)
		mo->next_ms = mo->maintenance_until_ms;
	for (int i = 0; i < actions->n; i++)
		carry_out(wo, monitor, &actions->item[i]);
	follow_doubt(wo, monitor);
	follow_flip(wo, monitor);
	ask_parents(wo, monitor);
	if (was_down != mo->w->down || was_looking != watch_is_looking(mo->w))
		tell_children(wo, monitor);
}

void coordinator_hold(struct world *wo, int64_t at_most_ms)
{
	wo->hold_from_ms = wo->now_ms;
	for (int i = 0; i < wo->s->n_monitors; i++) {
		struct sim_monitor *mo = &wo->monitor[i];
		int64_t fresh_ms = watch_fresh_ms(&mo->w->rule);
		struct watch_actions actions = {0};
		mo->hold_until_ms = wo->now_ms + (fresh_ms < at_most_ms ? fresh_ms : at_most_ms);
		coordinator_evaluate(wo, i, &actions);
	}
}

/* ---- voters */

static bool is_seated(const struct assigned *seats, int n, const struct assigned *seat)
{
	for (int i = 0; i < n; i++)
		if (seats[i].key == seat->key && seats[i].seat == seat->seat)
			return true;
	return false;
}

void coordinator_tell(struct world *wo, int monitor, int probe)
{
	world_push(wo, (struct event){.at_ms = wo->now_ms + wo->probe[probe].link_ms,
			       .type = EV_ASSIGN,
			       .probe = probe,
			       .monitor = monitor});
}

static enum suspect suspect_of(const struct sim_probe *p)
{
	enum suspect suspect = probe_health_suspect(&p->health);

	return suspect == SUSPECT_NOT && p->in_mass_silence ? SUSPECT_SILENT : suspect;
}

static struct watch *seat_watch(struct world *wo, struct sim_monitor *mo)
{
	struct watch_rule rule = {
		.revision = mo->revision,
		.interval_ms = mo->m->interval_ms,
		.timeout_ms = mo->m->timeout_ms,
		.rounds = mo->m->rounds,
		.gap_ms = mo->m->gap_ms,
		.after_ms = mo->m->after_ms,
		.recovered_after_ms = mo->m->recovered_after_ms,
		.flap_changes = mo->m->flap_changes,
		.flap_window_ms = mo->m->flap_window_ms,
		.counts_as_down = mo->m->counts_as_down,
		.failures = mo->m->failures,
		.undetermined_after_ms = watch_undetermined_after_ms(
			mo->m->interval_ms, mo->m->undetermined_after_ms),
	};
	struct watch *w = malloc(watch_size(mo->n_voters));

	if (!w)
		abort();
	if (quorum_resolve(&mo->m->policy, mo->n_seats, &rule.quorum) == -1)
		world_broken(wo, "the quorum does not fit %d seats", mo->n_seats);
	dispute_resolve(&mo->m->policy, &rule);
	rule.proof = proof_rule_of(&mo->m->policy, rule.quorum.seats);
	watch_init(w, &rule, mo->n_voters);
	for (int i = 0; i < mo->n_voters; i++)
		watch_seat(w, i, mo->seats[i].seat, mo->seats[i].key);
	if (mo->w)
		watch_carry(w, mo->w);
	else
		mo->opinions = (struct second_opinions){0};
	for (int i = 0; i < mo->n_voters; i++)
		proof_set(w, i, *stored_proof(wo, mo, mo->seats[i].key));
	proof_apply(w);
	w->opinions = rule.opinions != OPINIONS_NONE ? &mo->opinions : NULL;
	for (int i = 0; i < mo->n_voters; i++)
		watch_suspect(w, mo->seats[i].key, suspect_of(&wo->probe[mo->seats[i].key - 1]));
	for (int i = 0; i < mo->n_voters; i++) {
		uint32_t key = mo->seats[i].key;
		watch_place(w, key, wo->s->at_provider[key - 1], wo->s->on_host[key - 1]);
	}
	free(mo->w);
	return w;
}

void coordinator_candidates(const struct world *wo, int monitor, struct candidate c[SCN_PROBES_MAX])
{
	for (int i = 0; i < wo->s->probes; i++)
		c[i] = (struct candidate){
			.key = (uint32_t)i + 1,
			.hash = 0x9e3779b97f4a7c15U * (uint64_t)(i + 1),
			.domain = (uint64_t)(i % wo->s->regions) + 1000,
			.available = wo->probe[i].available,
			.barred = quarantine_since(wo, i, monitor) != 0,
		};
}

void coordinator_seat(struct world *wo, int monitor, bool revised)
{
	struct sim_monitor *mo = &wo->monitor[monitor];
	struct candidate c[SCN_PROBES_MAX];
	struct assigned old[VOTERS_MAX];
	int n_old = mo->w ? mo->n_voters : 0, old_seats = mo->n_seats;

	memcpy(old, mo->seats, sizeof(old));
	coordinator_candidates(wo, monitor, c);
	mo->n_voters = assign_seats(mo->hash, c, (size_t)wo->s->probes, (int)mo->m->policy.seats,
		(int)mo->m->policy.per_seat, old, n_old, mo->seats, &mo->n_seats);
	mo->n_voters = quarantine_reseat(wo, monitor, c, mo->n_voters);
	for (mo->n_seated = 0; mo->n_seated < mo->n_voters && !mo->seats[mo->n_seated].shadow;)
		mo->n_seated++;
	mo->w = seat_watch(wo, mo);
	mo->seated_at_ms = wo->now_ms;
	record_seats(wo, monitor);
	quarantine_apply(wo, monitor);
	for (int i = 0; i < mo->n_voters; i++)
		if (revised || old_seats != mo->n_seats || !is_seated(old, n_old, &mo->seats[i])) {
			world_tell(wo, "%s: probe %u on seat %d of %d", mo->m->name,
				mo->seats[i].key, mo->seats[i].seat, mo->n_seats);
			coordinator_tell(wo, monitor, (int)mo->seats[i].key - 1);
		}
	for (int i = 0; i < n_old; i++)
		if (watch_find(mo->w, old[i].key) < 0)
			/* Tells the probe that it has lost its assignment. */
			coordinator_tell(wo, monitor, (int)old[i].key - 1);
}

/* ---- health of probes */

enum stance coordinator_stance(const struct world *wo, int monitor, int probe)
{
	const struct watch *w = wo->monitor[monitor].w;
	int voter = watch_find(w, (uint32_t)probe + 1);
	enum stance stance[VOTERS_MAX];
	struct tally tally;

	if (voter < 0)
		return opinions_stance(wo, monitor, probe);
	watch_stances(w, wo->now_ms, stance, &tally);
	return stance[voter];
}

static struct probe_health_facts facts_of(struct world *wo, int probe)
{
	struct probe_health_facts f = {.held = wo->now_ms < wo->hold_from_ms + HOLD_MS};
	const struct probe_health *h = &wo->probe[probe].health;
	struct participation part = {0};

	for (int i = 0; i < wo->s->n_monitors; i++) {
		struct sim_monitor *mo = &wo->monitor[i];
		int voter = watch_find(mo->w, (uint32_t)probe + 1);
		enum stance stance = coordinator_stance(wo, i, probe);
		if (voter < 0 && stance == STANCE_NONE)
			continue;
		f.monitors++;
		f.dissents += stance == STANCE_DISSENTS;
		if (mo->m->interval_ms > f.dissent_after_ms)
			f.dissent_after_ms = mo->m->interval_ms;
		if (voter < 0)
			continue;
		participation_add(&part, mo->w, voter, true,
			h->heard_since_ms > mo->seated_at_ms ? h->heard_since_ms : mo->seated_at_ms,
			h->heard_at_ms);
		f.undetermined += mo->w->slot[ALERT_UNDETERMINED].open &&
				  mo->w->voter[voter].suspect && !wo->probe[probe].in_mass_silence;
	}
	f.excluded = participation_obstacle(&part, false, h->heard_at_ms) != REASON_OK;
	return f;
}

void coordinator_mark(struct world *wo, int probe)
{
	enum suspect suspect = suspect_of(&wo->probe[probe]);

	for (int i = 0; i < wo->s->n_monitors; i++) {
		struct watch_actions actions = {0};
		watch_suspect(wo->monitor[i].w, (uint32_t)probe + 1, suspect);
		quarantine_apply(wo, i);
		coordinator_evaluate(wo, i, &actions);
	}
}

static bool hear_probe(struct world *wo, int probe)
{
	struct sim_probe *p = &wo->probe[probe];
	struct probe_health_facts facts = facts_of(wo, probe);

	enum quarantine_change change = quarantine_judge(wo, probe, facts.held);
	if (change != QUARANTINE_SAME)
		coordinator_mark(wo, probe);
	facts.quarantined = p->quarantined;
	enum probe_fault before = p->health.fault;
	enum suspect suspected = suspect_of(p);
	struct probe_health_action a = probe_health_tick(&p->health, &facts, wo->now_ms);
	bool available = wo->now_ms - p->health.heard_at_ms <= GONE_MS;
	bool changed = available != p->available || change == QUARANTINE_RESEATS;

	p->available = available;
	if (p->health.fault != before || suspect_of(p) != suspected)
		coordinator_mark(wo, probe);
	if (a.step == ALERT_STEP_NONE)
		return changed;
	world_tell(wo, "probe %d: %s (%s) %s", probe + 1,
		a.step == ALERT_STEP_OPEN     ? "open"
		: a.step == ALERT_STEP_CHANGE ? "change"
					      : "close",
		probe_fault_names[a.fault], severity_names[a.severity]);
	p->stored = a.fault;
	if (a.step == ALERT_STEP_CHANGE) {
		record_change(wo, ALERT_PROBE, SCN_ALL, probe, a.severity);
		return changed;
	}
	if (a.step == ALERT_STEP_OPEN)
		record_open(wo, ALERT_PROBE, SCN_ALL, probe, a.severity);
	else
		record_close(wo, ALERT_PROBE, SCN_ALL, probe, false);
	return changed;
}

static void reseat_all(struct world *wo)
{
	for (int i = 0; i < wo->s->n_monitors; i++) {
		struct watch_actions actions = {0};
		coordinator_seat(wo, i, false);
		coordinator_evaluate(wo, i, &actions);
	}
}

void coordinator_judge_probes(struct world *wo)
{
	bool changed = false;

	mass_silence_look(wo);
	for (int i = 0; i < wo->s->probes; i++)
		changed |= hear_probe(wo, i);
	if (changed)
		reseat_all(wo);
}

void coordinator_heard(struct world *wo, int probe)
{
	struct sim_probe *p = &wo->probe[probe];

	probe_health_heard(&p->health, wo->now_ms);
	if (p->available)
		return;
	p->available = true;
	reseat_all(wo);
}

/* ---- start and stop */

static enum probe_fault fault_of(const struct sim_probe *p)
{
	return p->stored == FAULT_QUARANTINE && !p->quarantined ? FAULT_DISSENT : p->stored;
}

static void restore_votes(struct sim_monitor *mo)
{
	for (int i = 0; i < mo->w->n_voters; i++) {
		uint32_t key = mo->w->voter[i].key;
		watch_recall(mo->w, key, &mo->stored[key - 1].vote, mo->stored[key - 1].failing);
	}
}

static void restore(struct world *wo)
{
	for (int i = 0; i < wo->out->n_records; i++) {
		const struct record *r = &wo->out->record[i];
		if (r->closed_at_ms != INT64_MAX)
			continue;
		if (r->kind == ALERT_PROBE && r->probe == SCN_ALL)
			mass_silence_restore(&wo->silence, r->severity, wo->now_ms);
		else if (r->kind == ALERT_PROBE)
			probe_health_restore(&wo->probe[r->probe].health,
				fault_of(&wo->probe[r->probe]), r->severity, wo->now_ms);
		else {
			watch_restore(wo->monitor[r->monitor].w, r->kind, r->severity, wo->now_ms);
			restore_votes(&wo->monitor[r->monitor]);
		}
	}
}

void coordinator_start(struct world *wo)
{
	wo->coordinator_up = true;
	wo->probe_health_at_ms = wo->now_ms + PROBE_HEALTH_MS;
	wo->silence = (struct mass_silence){0};
	for (int i = 0; i < wo->s->probes; i++) {
		probe_health_init(&wo->probe[i].health, wo->now_ms);
		quarantine_restart(wo, i);
		wo->probe[i].in_mass_silence = false;
		wo->probe[i].available = true;
	}
	for (int i = 0; i < wo->s->n_monitors; i++) {
		wo->monitor[i].hold_until_ms = wo->now_ms + HOLD_MS; /* seating evaluates */
		coordinator_seat(wo, i, true);
		record_state(wo, i, STATE_PENDING);
	}
	restore(wo);
	for (int i = 0; i < wo->s->probes; i++)
		coordinator_mark(wo, i);
	coordinator_hold(wo, HOLD_MS);
}

void coordinator_stop(struct world *wo)
{
	wo->coordinator_up = false;
	for (int i = 0; i < wo->s->n_monitors; i++) {
		struct sim_monitor *mo = &wo->monitor[i];
		free(mo->w);
		mo->w = NULL;
		mo->n_voters = mo->n_seats = 0;
	}
}
