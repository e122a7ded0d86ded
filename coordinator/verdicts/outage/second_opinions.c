// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/outage/second_opinions.h"

#include "coordinator/explain/json.h"
#include "coordinator/registry/shown.h"
#include "coordinator/verdicts/probes/browser_load.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/monitor/monitor_warnings.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#define REGIONS_TEXT_MAX_BYTES 2048 /* bounds the list of regions in an explanation */

/* The second opinions requested in one burst. The request exists while a result is outstanding. */
struct opinion_request {
	struct monitor m; /* a copy of the monitor, with a new id */
	struct watched_monitor *wd;
	int64_t first_round;
	uint32_t pending[SEATS_MAX]; /* keys of the probes that have the copy */
	int n_pending;
	struct timer deadline;
	UT_hash_handle hh; /* verdicts.opinion_requests, by the id of the copy */
};

/* The opinion state of one monitor. watch.opinions points to its first field. */
struct opinions {
	struct second_opinions core;
	char *detail[SEATS_MAX]; /* of the results, in the order of core.item */
	struct opinion_request *request;
};
static_assert(offsetof(struct opinions, core) == 0, "opinions_of() casts the pointer");

static struct opinions *opinions_of(const struct watched_monitor *wd)
{
	return wd->w ? (struct opinions *)wd->w->opinions : NULL;
}

/* ---- requests */

static void request_free(struct opinion_request *r)
{
	opinions_of(r->wd)->request = NULL;
	HASH_DEL(r->wd->v->opinion_requests, r);
	timer_clear(&r->deadline);
	monitor_clear(&r->m);
	free(r);
}

static void request_drop_probe(struct opinion_request *r, int i)
{
	const struct verdicts_hooks *probes = &r->wd->v->hooks;

	probes->drop(probes->arg, r->pending[i], &r->m.id);
	r->pending[i] = r->pending[--r->n_pending];
}

static void request_end(void *arg)
{
	struct opinion_request *r = arg;

	while (r->n_pending > 0)
		request_drop_probe(r, 0);
	request_free(r);
}

static struct opinion_request *request_new(struct watched_monitor *wd)
{
	struct opinion_request *r = mem_alloc(sizeof(*r));
	json_t *wire = monitor_encode(&wd->entry->m, SCHEMA_WIRE);
	struct problems problems = {0};
	int error = monitor_decode(wire, SCHEMA_WIRE, "", &r->m, &problems);

	json_decref(wire);
	if (error) { /* a stored monitor that this version would reject */
		monitor_clear(&r->m);
		free(r);
		return NULL;
	}
	r->m.id = id_new();
	r->wd = wd;
	r->first_round = wd->w->opinions->first_round;
	timer_init(&r->deadline, wd->v->c->loop, request_end, r);
	HASH_ADD(hh, wd->v->opinion_requests, m.id, sizeof(r->m.id), r);
	return r;
}

/* ---- allocating and freeing the state */

void second_opinions_withdraw(struct watched_monitor *wd)
{
	struct opinions *opinions = opinions_of(wd);

	if (opinions && opinions->request)
		request_end(opinions->request);
}

void second_opinions_free(struct watched_monitor *wd)
{
	struct opinions *opinions = opinions_of(wd);

	if (!opinions)
		return;
	if (opinions->request)
		request_free(opinions->request);
	for (int i = 0; i < SEATS_MAX; i++)
		free(opinions->detail[i]);
	free(opinions);
	wd->w->opinions = NULL;
}

static bool opinions_are_allowed(const struct watched_monitor *wd, const struct registered *entry)
{
	return wd->w->rule.opinions != OPINIONS_NONE && registry_is_checked(entry) &&
	       !monitor_second_opinion_obstacle(&entry->m);
}

void second_opinions_free_if_disabled(struct watched_monitor *wd, const struct registered *entry)
{
	if (!wd->w->opinions || opinions_are_allowed(wd, entry))
		return;
	second_opinions_withdraw(wd);
	second_opinions_free(wd);
}

void second_opinions_prepare(struct watched_monitor *wd)
{
	if (wd->w->opinions || wd->w->burst.goal != BURST_DOWN ||
		!opinions_are_allowed(wd, wd->entry))
		return;
	struct opinions *opinions = mem_alloc(sizeof(*opinions));
	wd->w->opinions = &opinions->core;
}

/* Whether the opinions belong to the current outage or dispute. */
static bool opinions_are_current(const struct watch *w)
{
	if (w->opinions->n == 0)
		return false;
	if (w->down)
		return w->confirmed_first == w->opinions->first_round;
	return w->is_disputed ||
	       (w->burst.goal == BURST_DOWN && w->burst.first_round == w->opinions->first_round);
}

void second_opinions_free_if_obsolete(struct watched_monitor *wd)
{
	const struct opinions *opinions = opinions_of(wd);

	if (opinions && !opinions->request && wd->w->burst.goal != BURST_DOWN &&
		!opinions_are_current(wd->w))
		second_opinions_free(wd);
}

/* ---- asking */

/* Whether the results of the probe would count if it had a seat. */
static bool is_trusted_probe(const struct watched_monitor *wd, uint32_t key)
{
	return quarantine_since(verdicts_probe_record(wd->v, key), &wd->entry->m) == 0 &&
	       probe_health_exclusion(wd->v, key) == EXCLUDED_NOT;
}

static bool can_give_opinion(const struct watched_monitor *wd, uint32_t key)
{
	const struct verdicts *v = wd->v;

	return !unreachable_has(wd, key) && verdicts_exclusion_reason(v, key) == REASON_OK &&
	       v->hooks.connected(v->hooks.arg, key) &&
	       browser_load_fits(v, verdicts_voter(v, key), &wd->entry->m);
}

/*
 * Lists the probes that may check WD, with regions as failure domains. `available` is set only for
 * those that can respond now. The caller frees *OUT.
 */
static size_t list_opinion_candidates(const struct watched_monitor *wd, struct candidate **out)
{
	const struct verdicts *v = wd->v;
	size_t n = seating_candidates(v, &wd->entry->m, DOMAIN_REGION, out);

	for (struct candidate *c = *out; n > 0 && c < *out + n; c++)
		c->available = c->available && can_give_opinion(wd, c->key);
	return n;
}

static void request_opinion(struct watched_monitor *wd, int index, uint32_t key)
{
	struct opinions *opinions = opinions_of(wd);
	struct verdicts *v = wd->v;

	if (!opinions->request)
		opinions->request = request_new(wd);
	if (!opinions->request)
		return;
	opinions->core.item[index].key = key;
	opinions->request->pending[opinions->request->n_pending++] = key;
	timer_set(&opinions->request->deadline,
		second_opinion_deadline(wd->w, index) - clock_now_ms());
	v->hooks.check_once(v->hooks.arg, key, &opinions->request->m);
	v->counts.opinions++;
}

void second_opinions_ask(struct watched_monitor *wd, int first)
{
	struct opinions *opinions = opinions_of(wd);
	struct candidate *c;
	size_t n = list_opinion_candidates(wd, &c);

	if (first == 0) /* cancel the request of an earlier burst */
		second_opinions_withdraw(wd);
	for (int i = first; i < opinions->core.n; i++) {
		uint32_t key = second_opinion_choose(wd->w, i, id_hash(&wd->id), c, n);
		mem_set(&opinions->detail[i], NULL);
		if (key != 0 && bursts_try_charge_opinion(wd, key))
			request_opinion(wd, i, key);
	}
	free(c);
}

static void record_opinion(struct watched_monitor *wd, int64_t first_round,
	const struct probe *probe, const struct result *result)
{
	int64_t now_ms = clock_now_ms();
	struct vote vote = verdicts_vote_of(result, now_ms);
	int i = second_opinion_record_result(wd->w, probe->key, first_round, &vote, now_ms);

	if (i < 0)
		return;
	enum opinion_state state = second_opinion_state(wd->w, i, now_ms);
	mem_set(&opinions_of(wd)->detail[i], result->detail);
	wd->v->counts.overruling_opinions += state == OPINION_OVERRULES;
	log_info("monitor.second_opinion name=%s probe=%s state=%s",
		log_quote(shown_monitor(&wd->entry->m)->name), log_quote(probe->name),
		opinion_state_names[state]);
	verdicts_evaluate(wd);
}

void verdicts_handle_second_opinion(
	struct verdicts *v, const struct probe *probe, const struct result *result)
{
	struct opinion_request *r;
	int i = 0;

	HASH_FIND(hh, v->opinion_requests, &result->monitor, sizeof(result->monitor), r);
	while (r && i < r->n_pending && r->pending[i] != probe->key)
		i++;
	if (!r || i == r->n_pending)
		return;
	request_drop_probe(r, i);
	if (is_trusted_probe(r->wd, probe->key))
		record_opinion(r->wd, r->first_round, probe, result);
	if (r->n_pending == 0)
		request_free(r);
}

/* ---- descriptions for alerts and `quorate explain` */

json_t *second_opinions_of_vote(const struct watched_monitor *wd, uint32_t key, int64_t now_ms)
{
	const struct opinions *opinions = opinions_of(wd);

	for (int i = 0; opinions && opinions_are_current(wd->w) && i < opinions->core.n; i++) {
		const struct second_opinion *o = &opinions->core.item[i];
		if (o->voter != key)
			continue;
		const struct probe *probe = registry_probe_by_key(wd->v->c->registry, o->key);
		enum opinion_state state =
			o->key != 0 ? second_opinion_state(wd->w, i, now_ms) : OPINION_UNASKED;
		return json_pack("{s:s, s:o, s:s*, s:s*, s:s*}", "state",
			opinion_state_names[state], "at",
			json_time(clock_to_wall_ms(o->asked_at_ms)), "probe",
			probe ? probe->name : NULL, "reason",
			o->vote.present ? reason_code((enum reason)o->vote.reason) : NULL, "detail",
			opinions->detail[i]);
	}
	return NULL;
}

/* The regions of the voters in which no other probe could be asked now. */
static json_t *regions_without_spare_probe(const struct watched_monitor *wd, struct buf *text)
{
	json_t *out = json_array(), *seen = json_object();
	struct candidate *c;
	size_t n = list_opinion_candidates(wd, &c);

	for (int i = 0; i < wd->n_seated; i++) {
		uint32_t key = wd->w->voter[i].key;
		const struct probe *probe = verdicts_voter(wd->v, key);
		if (!probe || json_object_get(seen, probe->region) ||
			second_opinion_is_possible(wd->w, key, c, n))
			continue;
		json_object_set_new(seen, probe->region, json_true());
		json_array_append_new(out, json_string(probe->region));
		(void)buf_printf(text, "%s%s", text->size_bytes ? ", " : "", probe->region);
	}
	json_decref(seen);
	free(c);
	return out;
}

json_t *second_opinions_explain(const struct watched_monitor *wd)
{
	const struct monitor *m = &wd->entry->m;
	struct buf text;

	if (monitor_second_opinion_obstacle(m))
		return json_pack("{s:b, s:[], s:o}", "applies", false, "without", "words",
			json_sprintf("no second opinion is requested: %s",
				monitor_second_opinion_obstacle(m)));
	buf_init(&text, REGIONS_TEXT_MAX_BYTES);
	json_t *without = regions_without_spare_probe(wd, &text);
	json_t *words = json_sprintf(
		"if a seat says up against the quorum, another probe in each failing region checks "
		"before the alert opens%s%s",
		text.size_bytes ? "; no other probe is available in " : "", buf_text(&text));
	buf_clear(&text);
	return json_pack("{s:b, s:o, s:o}", "applies", true, "without", without, "words", words);
}
