// SPDX-License-Identifier: MIT
/*
 * Plays all monitors, distributed over threads by networks. All they have in common is which probes
 * are in quarantine. Therefore time is cut into stretches: each thread plays one with the
 * quarantines as they are, and then the evidence of all threads is evaluated. If a quarantine
 * changed within the stretch, all monitors go back to its beginning and play it up to that session
 * only. When the passing of time alone may change a quarantine, the stretch ends there.
 */
#include "tests/fleet/play.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WORKERS_MAX 64
#define STRETCH_S   10800

/* The monitors of one thread, now and as they were at the beginning of the stretch. */
struct shard {
	struct crew *crew;
	int index, n;
	pthread_t thread;
	struct notes notes;
	struct play *play, *play_before;
	bool *moved; /* whether play_before has an earlier state from this stretch */
	struct totals totals, totals_before;
	uint8_t *counts, *counts_before; /* memory of notes.heard and notes.against */
	size_t counts_size;
};

struct crew {
	const struct fleet_setup *s;
	pthread_barrier_t barrier;
	struct quarantines *quarantines, quarantines_before;
	int32_t end, until; /* last session of the run, and of the stretch */
	bool taken_back, changed, done;
	struct shard shard[];
};

static void *must(void *memory)
{
	if (!memory)
		abort();
	return memory;
}

/* ---- one thread */

static void play_stretch(struct shard *sh)
{
	int64_t until_ms = sh->crew->until * INT64_C(1000);

	sh->notes.n_evidence = 0;
	sh->totals_before = sh->totals;
	memcpy(sh->counts_before, sh->counts, sh->counts_size);
	for (int i = 0; i < sh->n; i++) {
		sh->moved[i] = !play_is_idle(&sh->play[i], until_ms);
		if (!sh->moved[i])
			continue;
		if (sh->crew->s->quarantine)
			sh->play_before[i] = sh->play[i];
		play_until(&sh->play[i], until_ms);
	}
}

static void take_back(struct shard *sh)
{
	sh->totals = sh->totals_before;
	memcpy(sh->counts, sh->counts_before, sh->counts_size);
	for (int i = 0; i < sh->n; i++)
		if (sh->moved[i])
			sh->play[i] = sh->play_before[i];
}

/* ---- compares the evidence with a count by core/probes/quarantine.c */

static void count_again(const struct crew *c, int probe, struct contradiction *t, size_t n)
{
	int networks[ORGANIZATIONS] = {0}, against[ORGANIZATIONS] = {0};
	struct organization_tally found;

	quarantine_sort(t, n);
	for (size_t i = 0; i < n;) {
		i += quarantine_count(&t[i], n - i, &found);
		networks[found.organization - 1] = found.networks;
		against[found.organization - 1] = found.against;
	}
	for (int o = 0; o < ORGANIZATIONS; o++)
		if (networks[o] != c->quarantines->networks[probe][o] ||
			against[o] != c->quarantines->against[probe][o]) {
			fprintf(stderr, "fleet: the evidence was counted wrong\n");
			abort();
		}
}

static void check_evidence(const struct crew *c)
{
	struct contradiction *t = must(calloc((size_t)c->s->monitors, sizeof(*t)));

	for (int probe = 0; probe < PROBES; probe++) {
		size_t n = 0;
		for (int i = 0; i < c->s->workers; i++)
			for (int k = 0; k < c->shard[i].n; k++)
				n += play_contradiction(&c->shard[i].play[k], probe, &t[n]);
		count_again(c, probe, t, n);
	}
	free(t);
}

/* Evaluates the evidence of the stretch, and determines the next one. */
static void end_stretch(struct crew *c)
{
	struct evidence *evidence[WORKERS_MAX];
	int n_evidence[WORKERS_MAX];

	for (int i = 0; i < c->s->workers; i++) {
		evidence[i] = c->shard[i].notes.evidence;
		n_evidence[i] = c->shard[i].notes.n_evidence;
	}
	c->changed = c->s->quarantine &&
		     quarantines_run(c->quarantines, c->until, evidence, n_evidence, c->s->workers);
	c->taken_back = c->changed && c->quarantines->session < c->until;
	if (c->taken_back) {
		c->until = c->quarantines->session;
		*c->quarantines = c->quarantines_before;
		return;
	}
	if (c->s->quarantine && c->s->every)
		check_evidence(c);
	c->quarantines_before = *c->quarantines;
	c->done = c->until == c->end;
	int32_t due = quarantines_due(c->quarantines);
	c->until += STRETCH_S;
	c->until = due < c->until ? due : c->until;
	c->until = c->end < c->until ? c->end : c->until;
}

static void open_shard(struct shard *sh)
{
	const struct fleet_setup *s = sh->crew->s;
	size_t room = (size_t)s->monitors / (size_t)s->workers + NETWORK_MONITORS + 1;
	size_t networks = (size_t)play_network(s->monitors - 1) + 1;

	sh->play = must(calloc(room, sizeof(*sh->play)));
	sh->play_before = must(calloc(s->quarantine ? room : 1, sizeof(*sh->play)));
	sh->moved = must(calloc(room, sizeof(*sh->moved)));
	sh->counts_size = 2 * networks * PROBES;
	sh->counts = must(calloc(2, sh->counts_size));
	sh->counts_before = sh->counts + sh->counts_size;
	sh->notes.totals = &sh->totals;
	sh->notes.quarantines = sh->crew->quarantines;
	sh->notes.heard = (void *)sh->counts;
	sh->notes.against = (void *)(sh->counts + networks * PROBES);
	for (int m = 0; m < s->monitors; m++)
		if (play_network(m) % s->workers == sh->index)
			play_begin(&sh->play[sh->n++], s, m, &sh->notes);
}

static void close_shard(struct shard *sh)
{
	for (int i = 0; i < sh->n; i++)
		play_end(&sh->play[i]);
	free(sh->play);
	free(sh->play_before);
	free(sh->moved);
	free(sh->counts);
	free(sh->notes.evidence);
}

static void *work(void *arg)
{
	struct shard *sh = arg;
	struct crew *c = sh->crew;

	open_shard(sh);
	for (;;) {
		int32_t played = c->until;
		play_stretch(sh);
		pthread_barrier_wait(&c->barrier);
		if (sh->index == 0)
			end_stretch(c);
		pthread_barrier_wait(&c->barrier);
		if (c->taken_back)
			take_back(sh);
		for (int i = 0; c->changed && !c->taken_back && i < sh->n; i++)
			play_quarantine(&sh->play[i], c->quarantines, played * INT64_C(1000));
		if (c->done)
			break;
		/* No thread may go on while another still reads the quarantines. */
		pthread_barrier_wait(&c->barrier);
	}
	close_shard(sh);
	return NULL;
}

/* ---- all */

static void add_pages(struct page_tally *sum, const struct page_tally *t)
{
	sum->outages += t->outages;
	sum->not_paged += t->not_paged;
	sum->sent += t->sent;
	if (t->longest_s > sum->longest_s)
		sum->longest_s = t->longest_s;
	for (int i = 0; i <= FIRST_PAGE_MAX; i++)
		sum->first[i] += t->first[i];
}

static void add_tally(struct tally_of *sum, const struct tally_of *t)
{
	sum->alerts += t->alerts;
	sum->true_alerts += t->true_alerts;
	sum->brief_alerts += t->brief_alerts;
	sum->needless += t->needless;
	sum->wake_ups += t->wake_ups;
	sum->false_inside += t->false_inside;
	sum->false_short += t->false_short;
	sum->false_outside += t->false_outside;
	sum->outages += t->outages;
	sum->missed_inside += t->missed_inside;
	sum->missed_outside += t->missed_outside;
	for (int i = 0; i <= DETECTION_MAX; i++)
		sum->detection[i] += t->detection[i];
	add_pages(&sum->pages, &t->pages);
}

void crew_add_totals(struct totals *sum, const struct totals *t)
{
	for (enum method m = QUORATE; m < METHODS; m++)
		add_tally(&sum->of[m], &t->of[m]);
	sum->bursts += t->bursts;
	sum->opinions += t->opinions;
	sum->samples += t->samples;
	sum->outage_samples += t->outage_samples;
	sum->downward += t->downward;
	for (int r = 0; r < ROUNDS; r++)
		sum->reached[r] += t->reached[r];
	sum->lied_ms += t->lied_ms;
	sum->lies_ms += t->lies_ms;
	sum->checks += t->checks;
	sum->evaluations += t->evaluations;
}

struct totals crew_play(const struct fleet_setup *s, struct quarantines *quarantines)
{
	struct crew *c = must(calloc(1, sizeof(*c) + (size_t)s->workers * sizeof(*c->shard)));
	struct totals sum = {0};

	quarantines_init(quarantines, s->interval_ms);
	c->s = s;
	c->quarantines = quarantines;
	c->quarantines_before = *quarantines;
	c->end = (int32_t)(s->end_ms / 1000);
	c->until = s->quarantine && c->end > STRETCH_S ? STRETCH_S : c->end;
	if (s->workers < 1 || s->workers > WORKERS_MAX ||
		pthread_barrier_init(&c->barrier, NULL, (unsigned)s->workers) != 0)
		abort();
	for (int i = 0; i < s->workers; i++) {
		c->shard[i].crew = c;
		c->shard[i].index = i;
		if (pthread_create(&c->shard[i].thread, NULL, work, &c->shard[i]) != 0)
			abort();
	}
	for (int i = 0; i < s->workers; i++) {
		pthread_join(c->shard[i].thread, NULL);
		crew_add_totals(&sum, &c->shard[i].totals);
	}
	pthread_barrier_destroy(&c->barrier);
	free(c);
	return sum;
}
