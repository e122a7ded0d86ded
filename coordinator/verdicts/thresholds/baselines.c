// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/thresholds/baselines.h"

#include "coordinator/verdicts/internal.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* The delay after a failed query. It spares a failing store, and baselines change slowly. */
#define RETRY_MS 60000

struct usual_region {
	char *name;
	int32_t usual_us[HOURS_OF_DAY]; /* UNUSUAL_NONE: there is none */
};

struct compared_voter {
	uint32_t key;
	struct unusual_voter state;
	int64_t response_us, usual_us; /* of its newest check that had a response */
};

struct baseline {
	struct watched_monitor *wd;
	/* A copy of the monitor's field, to detect a change of its target. */
	int64_t retargeted_wall_ms;

	bool is_loaded; /* false: the history has not been read yet */
	struct usual_region *regions;
	size_t n_regions;
	int64_t due_wall_ms; /* when the history is read again */

	struct compared_voter *voters;
	size_t n_voters;
	/* When a voter last stopped being slow, if that was because its limit rose; otherwise 0. */
	int64_t limit_rose_at_ms;

	struct baseline *prev, *next; /* in learner.queue; `prev` is NULL if not queued */
};

/* Reads the queued baselines from the store, one at a time. */
struct learner {
	struct verdicts *v;
	struct baseline *queue;
	bool is_reading; /* a query is under way */
	/* The subject of that query; NULL: its monitor was removed or has a new target. */
	struct baseline *reading;
	int64_t valid_until_wall_ms;
};

/* ---- loading the baselines */

void baselines_query(struct store *store, const struct monitor *m, int64_t wall_ms,
	store_list_fn done, void *arg)
{
	struct unusual_span span = unusual_span_at(m, wall_ms);
	const struct history_filter filter = {.monitor = m->id,
		.from_wall_s = span.from_wall_s,
		.to_wall_s = span.to_wall_s,
		.step_s = HOUR_S,
		.usual = true};

	store_query_history(store, &filter, done, arg);
}

static void clear_regions(struct baseline *b)
{
	for (size_t i = 0; i < b->n_regions; i++)
		free(b->regions[i].name);
	free(b->regions);
	b->regions = NULL;
	b->n_regions = 0;
}

static void load_regions(struct baseline *b, const json_t *list)
{
	clear_regions(b);
	b->is_loaded = true;
	b->n_regions = json_array_size(list);
	b->regions = mem_array(b->n_regions + 1, sizeof(*b->regions));
	for (size_t i = 0; i < b->n_regions; i++) {
		const json_t *row = json_array_get(list, i);

		b->regions[i].name = mem_strdup(member_text_or_empty(row, "region"));
		for (size_t hour = 0; hour < HOURS_OF_DAY; hour++) {
			const json_t *us = json_array_get(json_object_get(row, "usual_us"), hour);
			bool fits = json_is_integer(us) && json_integer_value(us) <= INT32_MAX;

			b->regions[i].usual_us[hour] =
				fits ? (int32_t)json_integer_value(us) : UNUSUAL_NONE;
		}
	}
}

static void read_next_baseline(struct learner *l);

static void read_cb(void *arg, enum store_error error, const json_t *list)
{
	struct learner *l = arg;
	struct baseline *b = l->reading;

	if (b && error != STORE_FAILED && list) {
		load_regions(b, list);
		b->due_wall_ms = l->valid_until_wall_ms;
	} else if (b) {
		b->due_wall_ms = clock_wall_ms() + RETRY_MS;
	}
	l->is_reading = false;
	l->reading = NULL;
	read_next_baseline(l);
}

static void unqueue(struct learner *l, struct baseline *b)
{
	if (b->prev)
		DL_DELETE(l->queue, b);
	b->prev = NULL;
}

static void read_next_baseline(struct learner *l)
{
	int64_t now_wall_ms = clock_wall_ms();

	if (l->is_reading || !l->queue)
		return;
	l->is_reading = true;
	l->reading = l->queue;
	unqueue(l, l->reading);
	const struct monitor *m = &l->reading->wd->entry->m;
	l->valid_until_wall_ms = unusual_span_at(m, now_wall_ms).valid_until_wall_ms;
	baselines_query(l->v->c->store, m, now_wall_ms, read_cb, l);
}

/*
 * Queues B for reading if it is due. A due time more than a day ahead means that the clock was set
 * back, and also counts as due.
 */
static void reload_if_due(struct baseline *b)
{
	struct learner *l = b->wd->v->learner;
	int64_t left_ms = b->due_wall_ms - clock_wall_ms();

	if ((left_ms > 0 && left_ms <= DAY_MS) || b->prev || l->reading == b)
		return;
	DL_APPEND(l->queue, b);
	read_next_baseline(l);
}

static int64_t usual_response_us(const struct baseline *b, const char *region, int64_t wall_ms)
{
	for (size_t i = 0; i < b->n_regions; i++)
		if (strcmp(b->regions[i].name, region) == 0)
			return b->regions[i].usual_us[unusual_hour_of(wall_ms)];
	return b->is_loaded ? UNUSUAL_NONE : UNUSUAL_PENDING;
}

/* ---- adding, changing and removing monitors */

static const struct unusual_policy *policy_of(const struct watched_monitor *wd)
{
	return &wd->entry->m.alert.unusual;
}

void baselines_remove_monitor(struct watched_monitor *wd)
{
	struct baseline *b = wd->baseline;

	if (!b)
		return;
	unqueue(wd->v->learner, b);
	if (wd->v->learner->reading == b)
		wd->v->learner->reading = NULL;
	clear_regions(b);
	free(b->voters);
	free(b);
	wd->baseline = NULL;
}

void baselines_update_monitor(struct watched_monitor *wd)
{
	const struct monitor *m = &wd->entry->m;
	bool retargeted = wd->baseline && wd->baseline->retargeted_wall_ms != m->retargeted_wall_ms;
	struct verdicts *v = wd->v;

	if (retargeted || !unusual_is_on(policy_of(wd)))
		baselines_remove_monitor(wd);
	if (wd->baseline || !unusual_is_on(policy_of(wd)))
		return;
	if (!v->learner) {
		v->learner = mem_alloc(sizeof(*v->learner));
		v->learner->v = v;
	}
	wd->baseline = mem_alloc(sizeof(*wd->baseline));
	*wd->baseline = (struct baseline){
		.wd = wd, .retargeted_wall_ms = m->retargeted_wall_ms, .is_loaded = retargeted};
	reload_if_due(wd->baseline);
}

void baselines_stop(struct verdicts *v)
{
	free(v->learner);
	v->learner = NULL;
}

/* ---- votes */

static struct compared_voter *find_voter(const struct baseline *b, uint32_t key)
{
	for (size_t i = 0; b && i < b->n_voters; i++)
		if (b->voters[i].key == key)
			return &b->voters[i];
	return NULL;
}

/* A new voter reuses the entry of one that has lost its seat. */
static struct compared_voter *find_or_add_voter(struct baseline *b, uint32_t key)
{
	struct compared_voter *voter = find_voter(b, key);
	size_t i = 0;

	if (voter)
		return voter;
	while (i < b->n_voters && watch_find(b->wd->w, b->voters[i].key) >= 0)
		i++;
	if (i == b->n_voters)
		b->voters = mem_resize(b->voters, ++b->n_voters, sizeof(*b->voters));
	b->voters[i] = (struct compared_voter){.key = key, .usual_us = UNUSUAL_PENDING};
	return &b->voters[i];
}

void baselines_check_result(struct watched_monitor *wd, const struct probe *probe,
	const struct result *r, struct vote *vote)
{
	struct baseline *b = wd->baseline;
	struct compared_voter *voter = find_or_add_voter(b, probe->key);
	int64_t usual_us =
		usual_response_us(b, probe->region, clock_to_wall_ms(vote->started_at_ms));
	const struct unusual_sample sample = {.response_us = result_response_us(r),
		.limit_us = unusual_limit_us(policy_of(wd), usual_us),
		.for_ms = policy_of(wd)->for_ms};
	enum unusual_change change =
		unusual_evaluate(&voter->state, wd->w, &sample, r->round == 0, vote);

	if (vote->verdict != VERDICT_DOWN && sample.response_us >= 0) {
		voter->response_us = sample.response_us;
		voter->usual_us = usual_us;
	}
	if (change != UNUSUAL_SAME)
		b->limit_rose_at_ms = change == UNUSUAL_LIMIT_RAISED ? clock_now_ms() : 0;
	reload_if_due(b);
}

bool baselines_limit_has_risen(const struct watched_monitor *wd)
{
	const struct baseline *b = wd->baseline;

	return b && b->limit_rose_at_ms != 0 &&
	       clock_now_ms() - b->limit_rose_at_ms <= watch_fresh_ms(&wd->w->rule);
}

/* ---- descriptions for alerts and `quorate explain` */

/* Formats US as milliseconds, with one decimal below 10 ms. */
static const char *ms_text(char text[DURATION_TEXT_SIZE], int64_t us)
{
	snprintf(text, DURATION_TEXT_SIZE, "%.*f", us < 9950 ? 1 : 0, (double)us / 1000);
	return text;
}

/* Returns voter I of the watch if it is slow and its baseline is known, otherwise NULL. */
static const struct compared_voter *slow_voter(const struct watched_monitor *wd, int i)
{
	const struct compared_voter *voter = find_voter(wd->baseline, wd->w->voter[i].key);

	return voter && voter->state.slow && voter->usual_us >= 0 ? voter : NULL;
}

int64_t baselines_slow_since_ms(const struct watched_monitor *wd, int64_t otherwise_ms)
{
	int64_t since_ms = 0;

	for (int i = 0; i < wd->w->n_voters; i++)
		if (slow_voter(wd, i) && slow_voter(wd, i)->state.since_ms > since_ms)
			since_ms = slow_voter(wd, i)->state.since_ms;
	return since_ms != 0 ? since_ms : otherwise_ms;
}

/*
 * The text quotes the first slow vote that counts, so that a quarantined probe cannot put its
 * figures into an alert.
 */
void baselines_format_reason(const struct watched_monitor *wd, char *text, size_t text_size)
{
	char took[DURATION_TEXT_SIZE], usual[DURATION_TEXT_SIZE], lasted[DURATION_TEXT_SIZE];
	const struct compared_voter *example = NULL;
	bool seat_is_slow[SEATS_MAX] = {false};
	enum fate fates[VOTERS_MAX];
	const struct probe *probe;
	struct tally tally;
	int seats = 0;

	watch_explain(wd->w, clock_now_ms(), fates, &tally);
	for (int i = 0; i < wd->w->n_voters; i++) {
		if (!slow_voter(wd, i) || (fates[i] != FATE_COUNTED && fates[i] != FATE_SAME_SEAT))
			continue;
		example = example ? example : slow_voter(wd, i);
		seats += !seat_is_slow[wd->w->voter[i].seat];
		seat_is_slow[wd->w->voter[i].seat] = true;
	}
	if (!example || !(probe = verdicts_voter(wd->v, example->key)))
		return;
	snprintf(text, text_size, SAY_UNUSUAL, ms_text(took, example->response_us), probe->region,
		ms_text(usual, example->usual_us), seats, wd->w->rule.quorum.seats,
		duration_format(policy_of(wd)->for_ms, lasted));
}

json_t *baselines_vote_detail_json(const struct watched_monitor *wd, uint32_t key)
{
	const struct compared_voter *voter = find_voter(wd->baseline, key);
	char took[DURATION_TEXT_SIZE], usual[DURATION_TEXT_SIZE];

	if (!voter || voter->usual_us < 0)
		return NULL;
	return json_sprintf(SAY_UNUSUAL_VOTE, ms_text(took, voter->response_us),
		ms_text(usual, voter->usual_us));
}

static json_t *region_limit_text(const char *region, int64_t usual_us, int64_t limit_us, bool slow)
{
	char usual[DURATION_TEXT_SIZE], limit[DURATION_TEXT_SIZE];

	if (usual_us == UNUSUAL_PENDING)
		return json_sprintf(SAY_LIMIT_PENDING, region);
	if (usual_us == UNUSUAL_NONE)
		return json_sprintf(SAY_NO_LIMIT, region);
	return json_sprintf(slow ? SAY_LIMIT_CROSSED : SAY_LIMIT, region, ms_text(usual, usual_us),
		ms_text(limit, limit_us));
}

static json_t *time_or_null(int64_t us)
{
	return us < 0 ? json_null() : json_integer(us);
}

static json_t *region_json(const struct watched_monitor *wd, const char *region)
{
	int64_t usual_us = usual_response_us(wd->baseline, region, clock_wall_ms());
	int64_t limit_us = unusual_limit_us(policy_of(wd), usual_us);
	bool slow = false;

	for (int i = 0; i < wd->n_seated; i++) {
		const struct probe *probe = verdicts_voter(wd->v, wd->w->voter[i].key);

		if (probe && strcmp(probe->region, region) == 0 && slow_voter(wd, i))
			slow = true;
	}
	return json_pack("{s:s, s:o, s:o, s:b, s:o}", "region", region, "usual_us",
		time_or_null(usual_us), "limit_us", time_or_null(limit_us), "slow", slow, "words",
		region_limit_text(region, usual_us, limit_us, slow));
}

json_t *baselines_explain(const struct watched_monitor *wd)
{
	json_t *out = json_array(), *seen = json_object();

	for (int i = 0; wd->baseline && i < wd->n_seated; i++) {
		const struct probe *probe = verdicts_voter(wd->v, wd->w->voter[i].key);

		if (!probe || json_object_get(seen, probe->region))
			continue;
		json_object_set_new(seen, probe->region, json_true());
		json_array_append_new(out, region_json(wd, probe->region));
	}
	json_decref(seen);
	return out;
}
