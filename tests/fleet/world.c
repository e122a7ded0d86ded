// SPDX-License-Identifier: MIT
/*
 * Faults as functions of time. Time is cut into cells as long as a fault, with an own offset for
 * each subject, and a hash of the cell's number decides whether it is faulty. So the state at any
 * instant can be computed in any order and without memory, and all methods are compared on the same
 * world.
 */
#include "tests/fleet/fleet.h"

#include "quorate/duration.h"

#include <stdlib.h>

const int64_t fault_ms[FAULT_LENGTHS] = {1000, 10000, 60000, 600000, 6000000};

enum {
	KIND_PATH = 1,
	KIND_REGION_BLIND,
	KIND_REGION_CUT,
	KIND_OUTAGE,
	KIND_HANG,
	KIND_MONITOR,
	KIND_SHARED,
	KIND_HALF,
	KIND_RESTART,
	KIND_TOGETHER
};

#define LIAR          4
#define SHARED_ONE_IN 3
#define RESTART_MS    10000
#define DEATH_AT_MS   (10 * MINUTE_MS)
#define SHARE(x)      ((uint32_t)((x)*4294967296.0))

/* Outages of a target. The longest begin once in three days; in one of 526 minutes there is one of
 * 1 s, of 10 s, or for the whole minute, in these parts of 19. */
#define OUTAGE_LONG   SHARE(2.3e-3)
#define OUTAGE_MINUTE SHARE(1.9e-3)
enum { OUTAGE_1S = 6, OUTAGE_10S = 6, OUTAGE_PARTS = 19 };

static uint64_t mix(uint64_t x)
{
	x ^= x >> 30;
	x *= 0xbf58476d1ce4e5b9U;
	x ^= x >> 27;
	x *= 0x94d049bb133111ebU;
	return x ^ x >> 31;
}

static uint64_t stream_of(const struct fleet_setup *s, int kind, uint64_t subject)
{
	return (subject << 8 | (uint64_t)kind) * 0x9e3779b97f4a7c15U + (s->seed << 40);
}

static uint64_t hash_of(const struct fleet_setup *s, int kind, uint64_t subject, uint64_t number)
{
	return mix(stream_of(s, kind, subject) + number);
}

/* ---- cells */

/* Where the cells of one length begin, modulo that length. The streams of neighbouring subjects are equally far apart, so without
 * mix() their faults would always overlap by the same time. */
static int64_t offset_ms(uint64_t stream, enum fault_length l)
{
	return (int64_t)((mix(stream) >> (8 + l) & 0xffffffU) * (uint64_t)fault_ms[l] >> 24);
}

static uint64_t cell_at(uint64_t stream, enum fault_length l, int64_t at_ms)
{
	return stream + ((uint64_t)l << 36) +
	       (uint64_t)((at_ms + offset_ms(stream, l)) / fault_ms[l]);
}

static bool is_faulty(uint64_t cell, uint32_t share)
{
	return mix(cell) >> 32 < share;
}

/* Bits of the lengths whose cell at AT_MS is faulty; SHARE has one entry per length. */
static unsigned faults_of(uint64_t stream, const uint32_t share[FAULT_LENGTHS], int64_t at_ms)
{
	unsigned on = 0;

#pragma GCC unroll 5
	for (enum fault_length l = 0; l < FAULT_LENGTHS; l++)
		if (is_faulty(cell_at(stream, l, at_ms), share[l]))
			on |= 1U << l;
	return on;
}

/* The long cells that checks of one schedule fall into, one after the other. */
struct walk {
	uint64_t cell;
	int64_t into_ms;
	uint32_t share;
	bool faulty;
};

static void walk_begin(struct walk *w, uint64_t stream, uint32_t share, int64_t at_ms)
{
	w->cell = cell_at(stream, FAULT_600S, at_ms);
	w->into_ms = (at_ms + offset_ms(stream, FAULT_600S)) % fault_ms[FAULT_600S];
	w->share = share;
	w->faulty = is_faulty(w->cell, share);
}

static void walk_on(struct walk *w, int64_t interval_ms)
{
	w->into_ms += interval_ms;
	if (w->into_ms < fault_ms[FAULT_600S])
		return;
	w->into_ms -= fault_ms[FAULT_600S];
	w->faulty = is_faulty(++w->cell, w->share);
}

/* ---- regions: the same for all monitors, so minutes without any fault are known beforehand */

static uint64_t region_stream(const struct fleet_setup *s, int kind, int region)
{
	return stream_of(s, kind, (uint64_t)region);
}

int region_of(const struct fleet_setup *s, int probe)
{
	int region = probe / s->world->probes_in_region;

	return region < s->world->regions ? region : 0;
}

static int64_t minutes_of(const struct fleet_setup *s)
{
	return s->end_ms / MINUTE_MS + 2;
}

/* Bits by region, for what they see and for what gets through. */
static uint8_t *ill_minute(const struct fleet_setup *s, int kind, int64_t at_ms)
{
	return &s->ill_minutes[2 * (at_ms / MINUTE_MS) + (kind == KIND_REGION_CUT)];
}

static void mark(struct fleet_setup *s, int kind, int region, int64_t from_ms, int64_t last_ms)
{
	for (int64_t minute = from_ms < 0 ? 0 : from_ms / MINUTE_MS;
		minute <= last_ms / MINUTE_MS && minute < minutes_of(s); minute++)
		*ill_minute(s, kind, minute * MINUTE_MS) |= (uint8_t)(1U << region);
}

static void mark_region(struct fleet_setup *s, int kind, int region, enum fault_length l)
{
	uint64_t stream = region_stream(s, kind, region), cell = cell_at(stream, l, 0);
	int64_t end_ms = minutes_of(s) * MINUTE_MS;

	for (int64_t at_ms = -offset_ms(stream, l); at_ms < end_ms; at_ms += fault_ms[l])
		if (is_faulty(cell++, s->region_share[l]))
			mark(s, kind, region, at_ms, at_ms + fault_ms[l] - 1);
}

void world_prepare(struct fleet_setup *s)
{
	const struct world *w = s->world;
	double shared = w->hardship == SHARED_FAULTS ? 0.25 : 0;

	s->liar = w->liar ? LIAR : NOBODY;
	s->probes = w->regions * w->probes_in_region + w->spares;
	s->outage_length =
		w->hardship == QUARTER_FAILS || w->hardship == PARTIAL ? FAULT_6000S : FAULT_600S;
	s->outage_ms = w->hardship != PARTIAL ? fault_ms[s->outage_length]
		       : w->part.minutes != 0 ? w->part.minutes * MINUTE_MS
					      : HOUR_MS;
	policy_resolve(s);
	s->quarantine = !w->no_quarantine;
	s->ill_minutes = calloc((size_t)minutes_of(s), 2);
	s->seated = calloc((size_t)s->monitors, sizeof(*s->seated));
	if (!s->ill_minutes || !s->seated)
		abort();
	for (int m = 0; m < s->monitors; m++)
		s->seated[m] = seats_probes(s, m, w->hardship == TWO_REGIONS ? 2 : s->seats);
	for (enum fault_length l = 0; !s->recording && !w->quiet && l < FAULT_LENGTHS; l++) {
		double part = w->hardship != LONG_TAIL ? s->part[l]
			      : l == FAULT_6000S       ? 0.2
						       : 0.8 * s->part[l];

		s->path_share[l] = SHARE(s->path * (1 - shared) * part);
		s->shared_share[l] = SHARE(s->path * shared * SHARED_ONE_IN * part);
		s->region_share[l] = SHARE(s->region / 2 * part);
		for (int region = 0; region < w->regions; region++) {
			mark_region(s, KIND_REGION_BLIND, region, l);
			mark_region(s, KIND_REGION_CUT, region, l);
		}
	}
}

void world_clear(struct fleet_setup *s)
{
	free(s->ill_minutes);
	free(s->seated);
	s->ill_minutes = NULL;
	s->seated = NULL;
}

static bool may_be_ill(const struct fleet_setup *s, int kind, int probe, int64_t at_ms)
{
	return at_ms / MINUTE_MS >= minutes_of(s) ||
	       (*ill_minute(s, kind, at_ms) >> region_of(s, probe) & 1);
}

static unsigned region_faults(const struct fleet_setup *s, int kind, int probe, int64_t at_ms)
{
	return may_be_ill(s, kind, probe, at_ms)
		       ? faults_of(region_stream(s, kind, region_of(s, probe)), s->region_share,
				 at_ms)
		       : 0;
}

/* ---- what is */

static uint64_t path_of(int monitor, int probe)
{
	return (uint64_t)monitor * PROBES + (uint64_t)probe;
}

/* Faults near the target, such as those of one of its providers. */
static unsigned shared_faults(const struct fleet_setup *s, int monitor, int probe, int64_t at_ms)
{
	uint64_t stream = stream_of(s, KIND_SHARED, (uint64_t)monitor);
	unsigned on =
		s->world->hardship == SHARED_FAULTS ? faults_of(stream, s->shared_share, at_ms) : 0;

	for (enum fault_length l = 0; on != 0 && l < FAULT_LENGTHS; l++)
		if (mix(mix(cell_at(stream, l, at_ms)) + (uint64_t)region_of(s, probe)) %
				SHARED_ONE_IN !=
			0)
			on &= ~(1U << l);
	return on;
}

bool is_inside(const struct fleet_setup *s, int probe)
{
	enum hardship hardship = s->world->hardship;

	if (hardship == ONE_REGION)
		return region_of(s, probe) == 0;
	return (hardship == ONE_PROVIDER || hardship == ONE_HOST) && probe < 2;
}

/* Each day's fault begins after its first hour, so that two of them never join. */
static bool fails_with_others(const struct fleet_setup *s, int probe, int64_t at_ms)
{
	if (!is_inside(s, probe))
		return false;
	uint64_t day = hash_of(s, KIND_TOGETHER, 0, (uint64_t)(at_ms / DAY_MS));
	uint64_t longest_ms = s->world->hardship == ONE_REGION ? 100 * MINUTE_MS : 15 * MINUTE_MS;
	int64_t into_ms = at_ms % DAY_MS - HOUR_MS - (int64_t)(day % (20 * HOUR_MS));

	return into_ms >= 0 && into_ms < (int64_t)(mix(day) % longest_ms);
}

static bool is_odd(const struct fleet_setup *s, enum hardship hardship, int probe)
{
	return s->world->hardship == hardship && probe == ODD_PROBE;
}

bool is_blind(const struct fleet_setup *s, int probe, int64_t at_ms)
{
	return region_faults(s, KIND_REGION_BLIND, probe, at_ms) != 0;
}

unsigned faults_at(const struct fleet_setup *s, int monitor, int probe, int64_t at_ms)
{
	uint64_t path = stream_of(s, KIND_PATH, path_of(monitor, probe));

	if (s->recording)
		return recording_next_loss(s->recording, monitor, probe, at_ms) == at_ms
			       ? 1U << FAULT_600S
			       : 0;
	if (fails_with_others(s, probe, at_ms) || is_odd(s, NEVER_REACHES, probe) ||
		(s->world->part.has_broken_path && probe == ODD_PROBE &&
			is_in_long_outage(s, monitor, at_ms)))
		return 1U << FAULT_600S;
	return faults_of(path, s->path_share, at_ms) | shared_faults(s, monitor, probe, at_ms) |
	       region_faults(s, KIND_REGION_BLIND, probe, at_ms);
}

bool is_silent(const struct fleet_setup *s, int probe, int64_t at_ms)
{
	return region_faults(s, KIND_REGION_CUT, probe, at_ms) != 0 ||
	       (is_odd(s, DEAD_PROBE, probe) && at_ms >= DEATH_AT_MS);
}

static uint64_t outages_of(const struct fleet_setup *s, int monitor)
{
	return stream_of(s, KIND_OUTAGE, (uint64_t)monitor);
}

bool is_in_long_outage(const struct fleet_setup *s, int monitor, int64_t at_ms)
{
	const enum fault_length l = s->outage_length;
	uint32_t share = l == FAULT_600S ? OUTAGE_LONG : 10 * OUTAGE_LONG;
	uint64_t stream = outages_of(s, monitor);

	return !s->recording && at_ms >= 0 && is_faulty(cell_at(stream, l, at_ms), share) &&
	       (at_ms + offset_ms(stream, l)) % fault_ms[l] < s->outage_ms;
}

static bool restarts(const struct fleet_setup *s, int monitor, int64_t at_ms)
{
	uint64_t day = hash_of(s, KIND_RESTART, (uint64_t)monitor, (uint64_t)(at_ms / DAY_MS));
	int64_t into_ms = at_ms % DAY_MS - (int64_t)(day % (DAY_MS - RESTART_MS));

	return into_ms >= 0 && into_ms < RESTART_MS;
}

static bool is_in_short_outage(const struct fleet_setup *s, int monitor, int64_t at_ms)
{
	uint64_t stream = outages_of(s, monitor), minute = cell_at(stream, FAULT_60S, at_ms);
	int64_t second = (at_ms + offset_ms(stream, FAULT_60S)) / 1000 % 60;

	if (s->world->hardship == RESTARTS)
		return restarts(s, monitor, at_ms);
	if (s->recording || s->world->part.is_harmless || !is_faulty(minute, OUTAGE_MINUTE))
		return false;
	uint64_t which = mix(~minute), part = which % OUTAGE_PARTS, place = which >> 32;
	if (part < OUTAGE_1S)
		return second == (int64_t)(place % 60);
	return part >= OUTAGE_1S + OUTAGE_10S || second / 10 == (int64_t)(place % 6);
}

bool is_out(const struct fleet_setup *s, int monitor, int64_t at_ms)
{
	if (s->recording)
		return recording_most_fail(s->recording, monitor, s->seated[monitor], at_ms);
	return is_in_long_outage(s, monitor, at_ms) || is_in_short_outage(s, monitor, at_ms);
}

bool was_out(const struct fleet_setup *s, int monitor, int64_t from_ms, int64_t to_ms)
{
	for (int64_t at_ms = from_ms < 0 ? 0 : from_ms; at_ms < to_ms; at_ms += fault_ms[FAULT_1S])
		if (is_out(s, monitor, at_ms))
			return true;
	return is_out(s, monitor, to_ms);
}

int64_t next_long_outage(const struct fleet_setup *s, int monitor, int64_t from_ms)
{
	const enum fault_length l = s->outage_length;
	uint64_t stream = outages_of(s, monitor);
	int64_t at_ms = from_ms + fault_ms[l] - (from_ms + offset_ms(stream, l)) % fault_ms[l];

	for (; at_ms < s->end_ms; at_ms += fault_ms[l])
		if (is_in_long_outage(s, monitor, at_ms))
			return at_ms;
	return -1;
}

uint64_t monitor_hash(const struct fleet_setup *s, int monitor)
{
	return hash_of(s, KIND_MONITOR, (uint64_t)monitor, 0);
}

/* ---- what is seen of it */

static bool sees_long_outages(const struct fleet_setup *s, int monitor, int probe)
{
	int size = s->world->probes_in_region;

	return s->world->hardship != TWO_REGIONS ||
	       (s->seated[monitor] >> (probe / size * size) & ((1U << size) - 1)) != 0;
}

/* Of how many requests one gets status 503 in a long outage; 0: none gets a response. For a balancer the order of the requests
 * matters, so play.c decides what becomes of them. */
static unsigned fails_one_in(const struct world *w)
{
	return w->hardship == QUARTER_FAILS ? 4
	       : w->hardship == HALF_FAILS  ? 2
					    : back_ends_of(w) != 0;
}

unsigned back_ends_of(const struct world *w)
{
	return w->hardship == BACK_END ? 2
	       : w->part.in_turn       ? 1000U / (unsigned)w->part.per_mille
				       : 0;
}

static bool fails_at_random(const struct fleet_setup *s, uint64_t path, int64_t at_ms)
{
	const struct part *part = &s->world->part;

	return (part->every_minutes == 0 || at_ms / MINUTE_MS % part->every_minutes == 0) &&
	       hash_of(s, KIND_HALF, path, (uint64_t)at_ms) % 1000 < (uint64_t)part->per_mille;
}

enum view seen_at(
	const struct fleet_setup *s, int monitor, int probe, int64_t at_ms, enum failure *how)
{
	uint64_t path = path_of(monitor, probe);
	bool down =
		faults_at(s, monitor, probe, at_ms) != 0 || is_in_short_outage(s, monitor, at_ms);
	bool in_outage = !down && sees_long_outages(s, monitor, probe) &&
			 is_in_long_outage(s, monitor, at_ms);
	unsigned one_in = fails_one_in(s->world);
	bool partial = in_outage && one_in != 0;
	bool at_random = in_outage && !partial && s->world->hardship == PARTIAL;

	if (at_random)
		down = fails_at_random(s, path, at_ms);
	else
		down |= partial ? hash_of(s, KIND_HALF, path, (uint64_t)at_ms) % one_in ==
					  one_in - 1
				: in_outage;
	down = down != (probe == s->liar);
	*how = FAILS_AT_ONCE;
	if (down && (partial || (at_random && !s->world->part.times_out)))
		*how = FAILS_503;
	else if (down &&
		 (s->recording || at_random || hash_of(s, KIND_HANG, path, (uint64_t)at_ms) & 1))
		*how = FAILS_HANGING;
	if (is_silent(s, probe, at_ms) ||
		is_silent(s, probe, at_ms + (*how == FAILS_HANGING ? TIMEOUT_MS : LATENCY_MS)))
		return SEES_NOTHING;
	return down ? SEES_DOWN : SEES_UP;
}

static bool has_more_trouble(const struct fleet_setup *s, int monitor, int probe, int64_t at_ms)
{
	if (s->world->hardship == LONG_TAIL || is_inside(s, probe) ||
		is_odd(s, NEVER_REACHES, probe))
		return faults_at(s, monitor, probe, at_ms) != 0;
	if (s->world->hardship == DEAD_PROBE)
		return is_silent(s, probe, at_ms + LATENCY_MS);
	if (s->outage_length != FAULT_600S)
		return is_in_long_outage(s, monitor, at_ms);
	if (s->world->hardship == RESTARTS)
		return restarts(s, monitor, at_ms);
	return shared_faults(s, monitor, probe, at_ms) != 0;
}

/* The first check that an honest probe may not report up. */
static int64_t next_trouble(const struct fleet_setup *s, int monitor, int probe, int64_t at_ms)
{
	uint64_t path = stream_of(s, KIND_PATH, path_of(monitor, probe));
	uint64_t target = outages_of(s, monitor), minute = cell_at(target, FAULT_60S, at_ms);
	uint64_t cell_1s = cell_at(path, FAULT_1S, at_ms),
		 cell_10s = cell_at(path, FAULT_10S, at_ms),
		 cell_60s = cell_at(path, FAULT_60S, at_ms);
	const uint32_t *share = s->path_share;
	uint64_t minutes = (uint64_t)(s->interval_ms / MINUTE_MS);
	struct walk way, outage;

	walk_begin(&way, path, share[FAULT_600S], at_ms);
	walk_begin(&outage, target, OUTAGE_LONG, at_ms);
	for (; at_ms < s->end_ms; at_ms += s->interval_ms) {
		if ((int)way.faulty | outage.faulty | is_faulty(cell_1s, share[FAULT_1S]) |
			is_faulty(cell_10s, share[FAULT_10S]) |
			is_faulty(cell_60s, share[FAULT_60S]) | is_faulty(minute, OUTAGE_MINUTE) |
			may_be_ill(s, KIND_REGION_BLIND, probe, at_ms) |
			may_be_ill(s, KIND_REGION_CUT, probe, at_ms) |
			may_be_ill(s, KIND_REGION_CUT, probe, at_ms + LATENCY_MS))
			break;
		if (s->world->hardship != PLAIN && has_more_trouble(s, monitor, probe, at_ms))
			break;
		cell_1s += 60 * minutes;
		cell_10s += 6 * minutes;
		cell_60s += minutes;
		minute += minutes;
		walk_on(&way, s->interval_ms);
		walk_on(&outage, s->interval_ms);
	}
	return at_ms;
}

static int64_t next_recorded(const struct fleet_setup *s, int monitor, int probe, int64_t at_ms)
{
	int64_t loss_ms = recording_next_loss(s->recording, monitor, probe, at_ms);
	int64_t in_ms = (loss_ms < s->end_ms ? loss_ms : s->end_ms) - at_ms;

	return at_ms + (in_ms + s->interval_ms - 1) / s->interval_ms * s->interval_ms;
}

int64_t next_other(
	const struct fleet_setup *s, int monitor, int probe, int64_t at_ms, enum view view)
{
	enum failure how;

	for (; at_ms < s->end_ms; at_ms += s->interval_ms) {
		if (view == SEES_UP && probe != s->liar)
			at_ms = (s->recording ? next_recorded : next_trouble)(
				s, monitor, probe, at_ms);
		if (at_ms < s->end_ms && seen_at(s, monitor, probe, at_ms, &how) != view)
			break;
	}
	return at_ms;
}
