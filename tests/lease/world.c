// SPDX-License-Identifier: MIT
#include "tests/lease/world.h"

#include "tests/prop/rng.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#define NOBODY     (-1)
#define RESTART_MS 2000   /* until the service manager starts a program again */
#define LOST_MS    2000   /* until a beat that has no answer is given up */
#define QUIET_MS   15000  /* after this time nothing is left of a disturbance */
#define PEACE_MS   600000 /* a long time without faults */
#define CALM_MS    20000  /* about the time between two random faults */

const char *const mutant_names[MUTANT_COUNT + 1] = {"none", "no-fence", "wall-clock", "disk-beat",
	"by-name", "nobody", "blind-take", "hang-time", NULL};
const char *const fault_names[FAULT_COUNT + 1] = {
	"kill", "stop", "hang", "cut", "clock", "slow", "disk", "down", NULL};

/* A beat goes to the database and comes back; then the run acts upon the answer. */
enum phase { PHASE_SEND, PHASE_AT_DATABASE, PHASE_ANSWERED, PHASE_LOST, PHASE_MOVE, PHASE_START };

struct place {
	struct lease lease;
	enum phase phase;
	int64_t next_ms;  /* when the phase ends */
	int64_t sent_ms;  /* by its own clock */
	int64_t ahead_ms; /* its wall clock before ours */
	int64_t drift_ppm;
	int64_t cut_until_ms;
	int64_t silent_until_ms;        /* it is stopped or cut off */
	int64_t hangs_until_ms;         /* its main loop */
	int64_t turned_at_ms;           /* the last turn of this loop, by its own clock … */
	int64_t turns_from_ms;          /* … and the next one after the program has stood still */
	int64_t disturbed_until_ms;     /* until then, it may rightly lose its slots */
	int64_t since_ms, ill_until_ms; /* its last faults, without a pause between them */
	uint64_t owns;                  /* the slots on which it works, a bit each */
	uint64_t may;                   /* the slots that are its own in the database */
	struct lease_table answer;
	int64_t answer_shows, owns_shows; /* up to which change of the slots */
	struct lease_moves moves;
};

struct world {
	const struct world_setup *setup;
	struct world_result *out;
	struct lease_rules rules;
	struct rng rng;
	int64_t now_ms;
	struct place place[PLACES_MAX];
	struct event random;
	int n_planned;
	/* the database */
	struct lease_table table;
	int64_t changes;          /* of its slots */
	int home[LEASE_RUNS_MAX]; /* the place of each run */
	int64_t slow_until_ms, disk_until_ms, down_until_ms;
	int64_t database_ill_until_ms; /* so that leases may end; the disks do not count */
	int64_t disturbed_until_ms;    /* anything at all */
};

static void broken(struct world *w, const char *format, ...) PRINTF_LIKE(2, 3);
static void broken(struct world *w, const char *format, ...)
{
	int n;
	va_list ap;

	if (w->out->broken[0])
		return;
	n = snprintf(w->out->broken, WHY_SIZE, "at %" PRId64 ".%03d s: ", w->now_ms / 1000,
		(int)(w->now_ms % 1000));
	va_start(ap, format);
	vsnprintf(w->out->broken + n, WHY_SIZE - (size_t)n, format, ap);
	va_end(ap);
}

static char name_of(const struct world *w, const struct place *p)
{
	return (char)('a' + (p - w->place));
}

/* ---- clocks */

static int64_t clock_of(const struct world *w, const struct place *p)
{
	int64_t now_ms = w->now_ms + w->now_ms * p->drift_ppm / 1000000;

	return w->setup->mutant == MUTANT_WALL_CLOCK ? now_ms + p->ahead_ms : now_ms;
}

/* ---- the database */

static int find_run(const struct world *w, const struct id *boot)
{
	for (int i = 0; i < w->table.n_runs; i++)
		if (id_equal(&w->table.run[i].boot, boot))
			return i;
	return NOBODY;
}

/* Notes whose slots are whose, after the rows have changed. */
static void note_owners(struct world *w)
{
	w->changes++;
	for (int i = 0; i < w->setup->places; i++) {
		struct place *p = &w->place[i];
		p->may = 0;
		for (int k = 0; k < LEASE_SLOTS && find_run(w, &p->lease.boot) != NOBODY; k++)
			if (id_equal(&w->table.slot[k].owner, &p->lease.boot))
				p->may |= UINT64_C(1) << k;
	}
}

/* The fence: a transaction checks the row of its run. */
static bool accepts(const struct world *w, const struct place *p)
{
	return w->setup->mutant == MUTANT_NO_FENCE || find_run(w, &p->lease.boot) != NOBODY;
}

static void join_database(struct world *w, struct place *p)
{
	int i = w->table.n_runs;

	if (i == LEASE_RUNS_MAX) { /* refused; the service manager tries again */
		p->phase = PHASE_START;
		p->next_ms = w->now_ms + RESTART_MS;
		return;
	}
	w->table.run[i] = (struct lease_run){.boot = p->lease.boot};
	w->home[i] = (int)(p - w->place);
	w->table.n_runs++;
	p->phase = PHASE_SEND;
	p->next_ms = w->now_ms;
	note_owners(w);
}

static void remove_run(struct world *w, int i)
{
	w->table.n_runs--;
	memmove(&w->table.run[i], &w->table.run[i + 1],
		(size_t)(w->table.n_runs - i) * sizeof(w->table.run[0]));
	memmove(&w->home[i], &w->home[i + 1], (size_t)(w->table.n_runs - i) * sizeof(w->home[0]));
}

/* Whether anything was wrong with the coordinator P, or with the database, in the last seconds. */
static bool is_disturbed(const struct world *w, const struct place *p)
{
	return w->now_ms < p->disturbed_until_ms;
}

/* A session of the program that runs at the place now was ended: it has to find its way back. */
static void end_sessions(struct world *w, int place, const struct id *boot)
{
	struct place *p = &w->place[place];
	bool same = id_equal(&p->lease.boot, boot);

	if (!same && w->setup->mutant != MUTANT_BY_NAME)
		return;
	if (!same && p->phase != PHASE_START)
		broken(w, "the sessions of %c were ended, and another run was replaced",
			name_of(w, p));
	if (p->phase == PHASE_AT_DATABASE)
		p->phase = PHASE_LOST;
}

/* Whether the rows are still as the moves say. Otherwise the transaction changes nothing. */
static bool fits(const struct world *w, const struct lease_moves *m)
{
	for (int i = 0; i < m->n_gone; i++) {
		int run = find_run(w, &m->gone[i].boot);
		if (run == NOBODY)
			return false;
		if (w->table.run[run].beat != m->gone[i].beat &&
			w->setup->mutant != MUTANT_BLIND_TAKE)
			return false;
	}
	for (int i = 0; i < m->n_slots; i++)
		if (w->table.slot[m->slot[i].number].epoch != m->slot[i].epoch)
			return false;
	return find_run(w, &m->to) != NOBODY;
}

static void note_gone(struct world *w, int run)
{
	struct place *victim = &w->place[w->home[run]];
	bool runs = id_equal(&victim->lease.boot, &w->table.run[run].boot);

	w->out->replaced++;
	if (runs && !is_disturbed(w, victim))
		broken(w, "%c was replaced, and nothing was wrong with it", name_of(w, victim));
	end_sessions(w, w->home[run], &w->table.run[run].boot);
}

/* ---- what a coordinator does */

static void start(struct world *w, struct place *p)
{
	struct id boot = {{0}};

	for (size_t i = 0; i < sizeof(boot.byte) && w->setup->mutant != MUTANT_NOBODY; i++)
		boot.byte[i] = (uint8_t)rng_below(&w->rng, 256);
	lease_init(&p->lease, &w->rules, &boot);
	p->owns = 0;
	p->owns_shows = 0;
	p->hangs_until_ms = 0;
	p->ill_until_ms = p->cut_until_ms > w->now_ms
				  ? p->cut_until_ms
				  : w->now_ms; /* nothing else outlasts a program */
	p->turned_at_ms = clock_of(w, p);
	p->turns_from_ms = w->now_ms;
	w->out->starts[p - w->place]++;
	join_database(w, p);
}

/* It commits what it has decided, and sends messages, for each slot on which it works. */
static void work(struct world *w, struct place *p)
{
	bool sends = lease_is_valid(&p->lease, clock_of(w, p));

	if (p->owns && !sends && !is_disturbed(w, p) &&
		w->now_ms > w->database_ill_until_ms + QUIET_MS)
		broken(w, "%c has no valid lease, and nothing was wrong with it", name_of(w, p));
	if ((p->owns & ~p->may) && accepts(w, p))
		broken(w, "%c was replaced, and has committed", name_of(w, p));
	if ((p->owns & ~p->may) && sends)
		broken(w, "%c was replaced, and has sent messages", name_of(w, p));
}

static int count_disturbed(const struct world *w)
{
	int n = 0;

	for (int i = 0; i < w->setup->places; i++)
		n += is_disturbed(w, &w->place[i]);
	return n;
}

/* Measures how long SLOT was without an owner, if only this owner was disturbed. */
static void note_taken(struct world *w, int slot)
{
	for (int i = 0; i < w->setup->places; i++) {
		const struct place *p = &w->place[i];
		int64_t ms = w->now_ms - p->since_ms;
		if ((p->owns >> slot & 1) && is_disturbed(w, p) && count_disturbed(w) == 1 &&
			w->database_ill_until_ms + QUIET_MS < p->since_ms &&
			ms > w->out->longest_ms)
			w->out->longest_ms = ms;
	}
}

static void move(struct world *w, struct place *p)
{
	const struct lease_moves *m = &p->moves;

	if (w->now_ms < p->cut_until_ms || w->now_ms < w->down_until_ms || !accepts(w, p) ||
		!fits(w, m))
		return;
	for (int i = 0; i < m->n_gone; i++) {
		int run = find_run(w, &m->gone[i].boot);
		if (run == NOBODY)
			continue;
		note_gone(w, run);
		remove_run(w, run);
	}
	for (int i = 0; i < m->n_slots; i++) {
		struct lease_slot *slot = &w->table.slot[m->slot[i].number];
		note_taken(w, m->slot[i].number);
		*slot = (struct lease_slot){m->to, slot->epoch + 1};
	}
	w->out->taken += m->n_slots;
	note_owners(w);
}

/* A run works on what the last answer says. */
static void learn_slots(struct place *p)
{
	if (p->owns_shows == p->answer_shows)
		return;
	p->owns_shows = p->answer_shows;
	p->owns = 0;
	for (int i = 0; i < LEASE_SLOTS; i++)
		if (id_equal(&p->answer.slot[i].owner, &p->lease.boot))
			p->owns |= UINT64_C(1) << i;
}

static int64_t way_ms(struct world *w)
{
	return w->now_ms < w->slow_until_ms ? 1000 + rng_ms(&w->rng, 1000)
					    : 1 + rng_ms(&w->rng, 10);
}

static void reach_database(struct world *w, struct place *p)
{
	int run = find_run(w, &p->lease.boot);
	bool waits = w->setup->mutant == MUTANT_DISK_BEAT && w->now_ms < w->disk_until_ms;

	if (w->now_ms < p->cut_until_ms || w->now_ms < w->down_until_ms) {
		p->phase = PHASE_LOST;
		p->next_ms = w->now_ms + LOST_MS;
		return;
	}
	if (waits) { /* nobody sees the beat before it is written */
		p->next_ms = w->disk_until_ms + rng_ms(&w->rng, 1000);
		return;
	}
	if (run != NOBODY)
		w->table.run[run].beat += lease_may_increment(&p->lease);
	if (p->answer_shows == w->changes) /* mostly, only the beats have changed */
		memcpy(&p->answer, &w->table, offsetof(struct lease_table, slot));
	else
		p->answer = w->table;
	p->answer_shows = w->changes;
	p->phase = PHASE_ANSWERED;
	p->next_ms = w->now_ms + way_ms(w);
}

/* ---- faults */

static void disturb(struct place *p, int64_t from_ms, int64_t until_ms)
{
	if (from_ms >= p->ill_until_ms)
		p->since_ms = from_ms;
	if (until_ms > p->ill_until_ms)
		p->ill_until_ms = until_ms;
	if (until_ms + QUIET_MS > p->disturbed_until_ms)
		p->disturbed_until_ms = until_ms + QUIET_MS;
}

/* The main loop turns all the time, unless it hangs or the program stands still. */
static void turn(const struct world *w, struct place *p)
{
	if (w->now_ms >= p->hangs_until_ms && w->now_ms >= p->turns_from_ms)
		p->turned_at_ms = clock_of(w, p);
}

/* When the program goes on, a beat may come before the next turn of the loop. */
static void stand_still(struct world *w, struct place *p, int64_t until_ms)
{
	turn(w, p);
	if (until_ms > p->turns_from_ms)
		p->turns_from_ms = until_ms + rng_ms(&w->rng, 250);
}

static void break_place(struct world *w, const struct event *e)
{
	struct place *p = &w->place[e->place];
	int64_t until_ms = w->now_ms + e->lasts_ms;

	if (e->fault == FAULT_CLOCK) { /* no disturbance: nobody may notice */
		p->ahead_ms += e->lasts_ms;
		return;
	}
	disturb(p, w->now_ms, until_ms);
	if ((e->fault == FAULT_STOP || e->fault == FAULT_CUT) && until_ms > p->silent_until_ms)
		p->silent_until_ms = until_ms;
	if (e->fault == FAULT_HANG || w->now_ms < p->hangs_until_ms)
		p->since_ms = w->now_ms; /* each of two faults has its own time */
	if (e->fault == FAULT_HANG) {
		turn(w, p);
		p->hangs_until_ms = until_ms; /* instead of an earlier one */
		p->ill_until_ms = until_ms > p->silent_until_ms ? until_ms : p->silent_until_ms;
		return;
	}
	if (e->fault == FAULT_CUT) {
		p->cut_until_ms = until_ms;
		return;
	}
	if (e->fault == FAULT_KILL)
		p->phase = PHASE_START;
	else
		stand_still(w, p, until_ms);
	if (e->fault == FAULT_KILL || p->next_ms < until_ms)
		p->next_ms = until_ms;
}

/* The disks alone, and latencies, are no reason to replace anybody. Without a database, everybody is disturbed. */
static void break_database(struct world *w, const struct event *e)
{
	int64_t until_ms = w->now_ms + e->lasts_ms;

	if (e->fault == FAULT_SLOW)
		w->slow_until_ms = until_ms;
	else if (e->fault == FAULT_DISK)
		w->disk_until_ms = until_ms;
	else
		w->down_until_ms = until_ms;
	if (e->fault != FAULT_DISK && until_ms > w->database_ill_until_ms)
		w->database_ill_until_ms = until_ms;
}

static void strike(struct world *w, const struct event *e)
{
	int64_t until_ms = w->now_ms + e->lasts_ms + QUIET_MS;

	w->out->faults++;
	if (until_ms > w->disturbed_until_ms && e->fault != FAULT_CLOCK)
		w->disturbed_until_ms = until_ms;
	if (e->fault <= FAULT_CLOCK)
		break_place(w, e);
	else
		break_database(w, e);
}

/* ---- a beat and its answer */

/* A program may stand still at any time, and between a decision and its deed, too. */
static void take_answer(struct world *w, struct place *p)
{
	int64_t now_ms = clock_of(w, p);

	if (!lease_record_beat(&p->lease, &p->answer, p->sent_ms, now_ms)) {
		p->owns = 0;
		p->phase = PHASE_START;
		p->next_ms = w->now_ms + RESTART_MS;
		return;
	}
	learn_slots(p);
	p->phase = PHASE_SEND;
	p->next_ms = w->now_ms + w->rules.beat_ms;
	if (!lease_decide(&p->lease, &p->answer, now_ms, &p->moves))
		return;
	p->phase = PHASE_MOVE;
	p->next_ms = w->now_ms + 1 + rng_ms(&w->rng, 10);
	/* Only this shows the mutant blind-take. */
	int seldom = w->setup->mutant == MUTANT_BLIND_TAKE ? 3 : 20;
	if (!w->setup->plan && rng_below(&w->rng, seldom) == 0)
		strike(w, &(struct event){.fault = FAULT_STOP,
				  .place = (int)(p - w->place),
				  .lasts_ms = rng_ms(&w->rng, 12000)});
}

static bool seems_to_hang(struct world *w, struct place *p)
{
	int64_t now_ms = clock_of(w, p);

	if (w->setup->mutant == MUTANT_HANG_TIME)
		return now_ms - p->turned_at_ms >= w->rules.hang_beats * w->rules.beat_ms;
	return lease_is_loop_hung(&p->lease);
}

/* The program ends, and its run leaves the others, if the database is there. */
static void end_itself(struct world *w, struct place *p)
{
	int run = find_run(w, &p->lease.boot);

	if (w->now_ms >= p->hangs_until_ms)
		broken(w, "%c has ended itself, and its loop does not hang", name_of(w, p));
	if (run != NOBODY && w->now_ms >= p->cut_until_ms && w->now_ms >= w->down_until_ms)
		remove_run(w, run);
	note_owners(w);
	p->ill_until_ms = w->now_ms; /* the program that starts now does not hang */
	p->phase = PHASE_START;
	p->next_ms = w->now_ms + RESTART_MS;
}

static void go_on(struct world *w, struct place *p)
{
	if (p->phase != PHASE_START && w->now_ms >= p->hangs_until_ms)
		work(w, p);
	switch (p->phase) {
	case PHASE_SEND:
		turn(w, p);
		if (!lease_check_main_loop(&p->lease, p->turned_at_ms, clock_of(w, p)) &&
			w->setup->mutant != MUTANT_HANG_TIME) {
			p->next_ms = w->now_ms + 300;
			break;
		}
		if (seems_to_hang(w, p) && p->answer.n_runs > 1 &&
			lease_is_valid(&p->lease, clock_of(w, p))) {
			end_itself(w, p);
			break;
		}
		p->sent_ms = clock_of(w, p);
		p->phase = PHASE_AT_DATABASE;
		p->next_ms = w->now_ms + way_ms(w);
		break;
	case PHASE_AT_DATABASE:
		reach_database(w, p);
		break;
	case PHASE_ANSWERED:
		take_answer(w, p);
		break;
	case PHASE_LOST:
		lease_forget_observations(&p->lease);
		p->phase = PHASE_SEND;
		p->next_ms = w->now_ms + 100;
		break;
	case PHASE_MOVE:
		move(w, p);
		p->phase = PHASE_SEND;
		p->next_ms = w->now_ms + 1;
		break;
	case PHASE_START:
		start(w, p);
		break;
	}
}

/* ---- random faults */

/* Most faults are shorter than a lease, or not much longer: these are the interesting ones. */
static void draw(struct world *w)
{
	struct event *e = &w->random;

	e->at_ms = w->now_ms + 1 + rng_ms(&w->rng, 2 * CALM_MS);
	if (rng_below(&w->rng, 300) == 0) /* and sometimes there is peace for a while */
		e->at_ms += PEACE_MS;
	e->fault = (enum fault)rng_below(&w->rng, FAULT_COUNT);
	e->place = rng_below(&w->rng, w->setup->places);
	e->lasts_ms = 1 + rng_ms(&w->rng, rng_below(&w->rng, 4) ? 12000 : 60000);
	if (e->fault == FAULT_CLOCK)
		e->lasts_ms = rng_ms(&w->rng, 4 * 3600000) - 2 * 3600000;
}

static const struct event *next_event(const struct world *w)
{
	if (!w->setup->plan)
		return &w->random;
	return w->n_planned < w->setup->n_plan ? &w->setup->plan[w->n_planned] : NULL;
}

/* ---- laws about all */

static void count_slots(const struct world *w, int owns[PLACES_MAX])
{
	memset(owns, 0, PLACES_MAX * sizeof(owns[0]));
	for (int p = 0; p < w->setup->places; p++)
		owns[p] = __builtin_popcountll(w->place[p].may);
}

static void judge_peace(struct world *w)
{
	int owns[PLACES_MAX], sum = 0, most = 0;

	count_slots(w, owns);
	for (int p = 0; p < w->setup->places; p++) {
		sum += owns[p];
		most = owns[p] > most ? owns[p] : most;
	}
	if (sum != LEASE_SLOTS)
		broken(w, "%d of %d slots have an owner, and all is well", sum, LEASE_SLOTS);
	if (most != LEASE_SLOTS)
		broken(w, "the slots are with several coordinators");
}

/* ---- time */

static struct place *next_place(struct world *w)
{
	struct place *next = &w->place[0];

	for (int i = 1; i < w->setup->places; i++)
		if (w->place[i].next_ms < next->next_ms)
			next = &w->place[i];
	return next;
}

static void prepare(struct world *w)
{
	w->rng.state = w->setup->seed;
	w->rules = lease_rules_standard;
	for (int i = 0; i < w->setup->places; i++) {
		struct place *p = &w->place[i];
		p->phase = PHASE_START;
		p->next_ms = rng_ms(&w->rng, 1000);
		p->drift_ppm = rng_ms(&w->rng, 1000) - 500;
	}
	w->disturbed_until_ms = QUIET_MS;
	draw(w);
}

void world_run(const struct world_setup *setup, struct world_result *out)
{
	struct world w = {.setup = setup, .out = out};
	int64_t judge_at_ms = QUIET_MS;

	memset(out, 0, sizeof(*out));
	prepare(&w);
	while (!out->broken[0]) {
		const struct event *e = next_event(&w);
		struct place *p = next_place(&w);
		w.now_ms = e && e->at_ms < p->next_ms ? e->at_ms : p->next_ms;
		if (w.now_ms >= setup->end_ms)
			break;
		if (w.now_ms >= judge_at_ms && w.now_ms > w.disturbed_until_ms) {
			judge_peace(&w);
			judge_at_ms = w.now_ms + 1000;
		}
		if (!e || w.now_ms < e->at_ms) {
			go_on(&w, p);
			continue;
		}
		strike(&w, e);
		w.n_planned++;
		if (!setup->plan)
			draw(&w);
	}
	count_slots(&w, out->owns);
	if (out->longest_ms > TAKEN_MS)
		broken(&w, "slots had no owner for %" PRId64 " ms after a fault", out->longest_ms);
}
