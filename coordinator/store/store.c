// SPDX-License-Identifier: MIT
/*
 * The functions of store.h. They pass batches and queries to the threads of the store, and call callbacks for their
 * completions. All of this runs in the loop's thread, except wake_loop(), which the other threads call.
 */
#include "coordinator/store/backend.h"
#include "coordinator/store/backlog.h"
#include "coordinator/store/deliveries.h"
#include "coordinator/store/dismissed.h"
#include "coordinator/store/sql.h"
#include "coordinator/store/store_clock.h"
#include "coordinator/store/verifier.h"
#include "coordinator/store/worker.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/log_long.h"
#include "proto/base/mem.h"
#include "proto/base/tick.h"

#include <stdlib.h>
#include <string.h>

/* A writer that catches up completes thousands of batches between two turns of the loop. */
#define COMPLETIONS_SLICE_US 10000
/* How long a loss of commits that was repaired is reported. */
#define REPAIRED_LOSS_MS 3600000
#define WATCH_MS         1000

struct store {
	const struct backend_ops *ops;
	void *backend;
	struct sql_reader reader; /* for the calls that block */
	struct store_clock *clock;
	struct worker *worker;
	struct timer watch;
	struct write_backlog backlog;
	struct verifier *verifier;
	const char *put_aside; /* see damage() in backend.h */
	char *damage;          /* the sentence that was reported last; NULL: there is none */
	char *loss; /* the sentence about commits that the database has lost; NULL: there is none */
	int64_t loss_ends_at_ms; /* INT64_MAX: memory and database differ until a restart */
	struct loop_waker *waker;
	struct completion *completions; /* taken from the worker, and not yet delivered */
	store_health_fn health;
	void *arg;
	enum disk_level level;
	struct disk_space space;
	struct results_room results;
	bool unreachable[QUEUE_COUNT];
	bool flooded; /* more results came than can be written, and too many of them still wait */
};

static const struct {
	const char *prefix;
	const struct backend_ops *ops;
} backends[] = {
	{"sqlite:", &sqlite_backend},
	{"postgresql:", &postgres_backend},
	{"memory:", &memory_backend},
};

const char *const store_part_names[STORE_PART_COUNT] = {
	"state", "results", "disk", "speed", "history", "backlog"};

/* ---- completions */

static void tell_health(struct store *store, enum store_part part, const char *detail)
{
	if (detail)
		log_error("store.degraded part=%s detail=%s", store_part_names[part],
			log_quote_long(detail));
	else
		log_info("store.recovered part=%s", store_part_names[part]);
	if (store->health)
		store->health(store->arg, part, detail);
}

static void follow_damage(struct store *store)
{
	const char *damage = verifier_poll(store->verifier);

	if (clock_now_ms() >= store->loss_ends_at_ms)
		mem_set(&store->loss, NULL);
	if (!damage)
		damage = store->loss;
	if (!damage)
		damage = store->put_aside;
	if (strcmp(damage ? damage : "", store->damage ? store->damage : "") == 0)
		return;
	mem_set(&store->damage, damage);
	tell_health(store, STORE_PART_HISTORY, damage);
}

bool store_needs_restore(const char *detail)
{
	return detail && strstr(detail, STORE_STATE_DAMAGED);
}

bool store_is_unreachable(const struct store *store, enum store_part part)
{
	return (part == STORE_PART_STATE && store->unreachable[QUEUE_STATE]) ||
	       (part == STORE_PART_RESULTS && store->unreachable[QUEUE_RESULTS]);
}

bool store_is_full(const struct store *store)
{
	return store->level == DISK_CLOSED;
}

bool store_is_verified(const struct store *store)
{
	return verifier_has_result(store->verifier);
}

static void deliver_loss(struct store *store, const struct lost_commits *lost)
{
	bool lasts = lost->incomplete || store->loss_ends_at_ms == INT64_MAX;

	log_error("store.went_backwards repeated=%lld complete=%s", (long long)lost->repeated,
		lost->incomplete ? "false" : "true");
	free(store->loss);
	store->loss = mem_printf(
		"the database went backwards, as after a failover to an asynchronous standby: %s "
		"(transactions written again: %lld)",
		lasts ? "some changes could not be written again; save `quorate export --all`, "
			"restart the coordinator, apply the file, and check the API keys and probes"
		      : "all changes and alerts were restored, but results of that time may be missing",
		(long long)lost->repeated);
	store->loss_ends_at_ms = lasts ? INT64_MAX : clock_now_ms() + REPAIRED_LOSS_MS;
	follow_damage(store);
}

static void deliver_disk(struct store *store, const struct completion *n)
{
	bool moved = n->level != store->level;

	store->level = n->level;
	store->space = n->space;
	store->results.used_bytes = n->results.used_bytes;
	store->results.rollups_bytes = n->results.rollups_bytes;
	store->results.oldest_wall_ms = n->results.oldest_wall_ms;
	store->put_aside = n->put_aside;
	follow_damage(store);
	if (!moved)
		return;
	char *sentence = disk_sentence(n->level, &n->space);
	tell_health(store, STORE_PART_DISK, sentence);
	free(sentence);
}

static void deliver(struct store *store, const struct completion *n)
{
	switch (n->kind) {
	case COMPLETION_DONE:
		if (n->detail)
			log_error("store.refused detail=%s", log_quote(n->detail));
		if (n->done)
			n->done(n->arg, n->error);
		if (n->event_done)
			n->event_done(n->arg, n->error, n->sequence);
		break;
	case COMPLETION_HEALTH:
		store->unreachable[n->queue] = n->unreachable;
		tell_health(store, n->queue == QUEUE_STATE ? STORE_PART_STATE : STORE_PART_RESULTS,
			n->detail);
		break;
	case COMPLETION_DISK:
		deliver_disk(store, n);
		break;
	case COMPLETION_LOSS:
		deliver_loss(store, &n->lost);
		break;
	case COMPLETION_LIST:
		if (n->error == STORE_FAILED)
			verifier_suspect(store->verifier);
		n->list_done(n->arg, n->error, n->list);
		break;
	}
}

/* The flood is over when half of the results are written. */
static void follow_flood(struct store *store)
{
	int64_t queued = worker_results_queued(store->worker);
	bool flooded = queued >= (store->flooded ? RESULTS_QUEUED_MAX / 2 : RESULTS_QUEUED_MAX);

	if (flooded == store->flooded)
		return;
	store->flooded = flooded;
	tell_health(store, STORE_PART_SPEED,
		flooded ? "results arrive faster than they can be written: all of them vote, and probes buffer those that cannot be stored yet"
			: NULL);
}

static void run_completions(void *arg)
{
	struct store *store = arg;
	int64_t until_us = clock_now_us() + COMPLETIONS_SLICE_US;
	bool continues = store->completions != NULL;

	if (!continues)
		store->completions = worker_take_completions(store->worker);
	while (store->completions && clock_now_us() < until_us) {
		struct completion *n = store->completions;
		store->completions = n->next;
		deliver(store, n);
		completion_free(n);
	}
	if (continues || store->completions) /* newer ones may wait in the worker */
		loop_waker_wake(store->waker);
	follow_flood(store);
}

void store_watch(void *arg)
{
	struct store *store = arg;
	char *sentence;

	tick_set(&store->watch, WATCH_MS);
	worker_watch(store->worker, &store->backlog);
	if (!backlog_update_phase(&store->backlog, clock_now_ms(), &sentence))
		return;
	tell_health(store, STORE_PART_BACKLOG, sentence);
	free(sentence);
}

static void wake_loop(void *arg)
{
	loop_waker_wake(arg);
}

/* ---- open, close */

static const struct backend_ops *find_backend(const char *location, const char **rest)
{
	for (size_t i = 0; i < ARRAY_LEN(backends); i++) {
		size_t n = strlen(backends[i].prefix);
		if (strncmp(location, backends[i].prefix, n) == 0) {
			*rest = location + n;
			return backends[i].ops;
		}
	}
	return NULL;
}

int store_open(struct store **out, struct loop *loop, const char *location, store_health_fn health,
	void *arg)
{
	return store_open_at(out, loop, &(struct store_place){.location = location}, health, arg);
}

int store_open_at(struct store **out, struct loop *loop, const struct store_place *place,
	store_health_fn health, void *arg)
{
	char why[WHY_SIZE] = "";
	struct store_place inside = *place;
	const char *location = place->location;
	const struct backend_ops *ops = find_backend(location, &inside.location);
	if (!ops) {
		log_error("store.open location=%s error=\"not a known store; accepted: "
			  "sqlite:FOLDER, postgresql://ADDRESS, memory:\"",
			log_quote(location));
		return -1;
	}
	json_object_seed(0); /* before there are threads */
	void *backend;
	if (ops->open(&backend, &inside, why) == -1) {
		log_error("store.open location=%s error=%s", log_quote(location),
			log_quote_long(why));
		return -1;
	}
	struct sql_reader reader = ops->start_reader(backend);
	if (sql_last_sequence(&reader) == -1) { /* better no start than one that repeats numbers */
		log_error("store.open location=%s error=\"cannot be read\"", log_quote(location));
		ops->close(backend);
		return -1;
	}
	if (why[0])
		log_warning("store.open location=%s warning=%s", log_quote(location),
			log_quote_long(why));
	struct store *store = mem_alloc(sizeof(*store));
	store->ops = ops;
	store->backend = backend;
	store->reader = reader;
	store->health = health;
	store->arg = arg;
	store->waker = loop_waker_new(loop, run_completions, store);
	store->verifier = verifier_new(ops, backend);
	store->clock = store_clock_new(store, loop);
	store->worker = worker_start(ops, backend, store->clock, wake_loop, store->waker);
	store->backlog.limit_bytes = BACKLOG_BYTES;
	timer_init(&store->watch, loop, store_watch, store);
	tick_set(&store->watch, WATCH_MS);
	*out = store;
	return 0;
}

void store_close(struct store *store)
{
	if (!store)
		return;
	timer_clear(&store->watch);
	store_clock_stop(store->clock);
	if (!worker_stop(store->worker)) {
		/* The database hangs. Nothing that the stuck thread may touch can be freed: the process
		 * is about to end. */
		log_error(
			"store.close error=\"the database does not respond; the last writes are not "
			"committed\"");
		return;
	}
	for (struct completion *n; (n = store->completions);) {
		store->completions = n->next;
		completion_free(n);
	}
	loop_waker_free(store->waker);
	if (verifier_free(store->verifier))
		store->ops->close(store->backend);
	store_clock_free(store->clock);
	free(store->damage);
	free(store->loss);
	free(store);
}

struct store_clock *store_clock_of(const struct store *store)
{
	return store->clock;
}

void store_set_retention(struct store *store, int64_t age_ms, int64_t size_bytes)
{
	store->results.limit = (struct retention){age_ms, size_bytes};
	worker_set_retention(store->worker, &store->results.limit);
}

struct results_room store_results_room(const struct store *store)
{
	return store->results;
}

struct disk_space store_disk(const struct store *store)
{
	return store->space;
}

int64_t store_backlog_bytes(const struct store *store)
{
	return (int64_t)store->backlog.size_bytes;
}

void store_limit_backlog(struct store *store, size_t limit_bytes)
{
	store->backlog.limit_bytes = limit_bytes;
}

void store_inject_fault(struct store *store, enum queue_kind queue, int times)
{
	worker_inject_fault(store->worker, queue, times);
}

/* ---- start-up */

/* Returns RESULT. A failure is logged here, so that no caller can end the start without a message. */
static int report_read(int result, const char *what)
{
	if (result == -1)
		log_error(
			"store.read_failed what=%s detail=\"the database is damaged or unavailable\"",
			what);
	return result;
}

int store_each(struct store *store, enum store_kind kind,
	void (*fn)(void *arg, const struct id *id, const json_t *document), void *arg)
{
	return report_read(sql_each_object(&store->reader, kind, NULL, fn, arg), "objects");
}

int store_each_open_alert(struct store *store,
	void (*fn)(void *arg, const struct id *id, const json_t *document), void *arg)
{
	return report_read(sql_each_open_alert(&store->reader, fn, arg), "alerts");
}

int store_each_dismissed_alert(struct store *store,
	void (*fn)(void *arg, const struct id *id, const json_t *document), void *arg)
{
	return report_read(sql_each_dismissed_alert(&store->reader, fn, arg), "alerts");
}

int store_each_pending_message(
	struct store *store, void (*fn)(void *arg, const struct store_message *m), void *arg)
{
	return report_read(sql_each_pending(&store->reader, fn, arg), "messages");
}

int64_t store_last_sequence(struct store *store)
{
	int64_t sequence = sql_last_sequence(&store->reader);

	return sequence == -1 ? report_read(-1, "events") : sequence;
}

int64_t store_count_dead(struct store *store)
{
	return sql_count_dead(&store->reader);
}

/* ---- writing */

void store_submit(struct store *store, struct store_batch *b, enum store_mode mode,
	store_done_fn done, void *arg)
{
	b->mode = mode;
	b->done = done;
	b->arg = arg;
	store_clock_observe(store->clock);
	worker_submit(store->worker, b);
}

void store_submit_later(struct store *store, struct store_batch *b)
{
	if (store_batch_is_empty(b))
		store_batch_free(b);
	else
		store_submit(store, b, STORE_EVENTUALLY, NULL, NULL);
}

void store_submit_event(struct store *store, struct store_batch *b, enum store_mode mode,
	store_event_fn done, void *arg)
{
	b->event_done = done;
	store_submit(store, b, mode, NULL, arg);
}

int64_t store_results_queued(const struct store *store)
{
	return worker_results_queued(store->worker);
}

bool store_takes_results(struct store *store)
{
	follow_flood(store);
	return worker_results_queued(store->worker) < RESULTS_QUEUED_MAX;
}

/* ---- queries */

static struct query *query_new(enum query_kind kind, int limit, store_list_fn done, void *arg)
{
	struct query *q = mem_alloc(sizeof(*q));
	q->kind = kind;
	q->limit = limit < 1 ? 1 : limit > QUERY_LIMIT_MAX ? QUERY_LIMIT_MAX : limit;
	q->done = done;
	q->arg = arg;
	return q;
}

void store_query_alerts(
	struct store *store, const struct alert_filter *filter, store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_ALERTS, filter->limit, done, arg);
	q->state = filter->state;
	q->text = mem_strdup(filter->kind);
	q->monitor_text = mem_strdup(filter->monitor_id);
	q->scope = mem_strdup(filter->scope);
	q->before = filter->before;
	q->bundle = filter->bundle;
	worker_ask(store->worker, q);
}

void store_query_alert(struct store *store, const char *id_or_case, store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_ALERT, 1, done, arg);
	if (id_parse(id_or_case, &q->before) == -1)
		q->text = mem_strdup(id_or_case);
	worker_ask(store->worker, q);
}

void store_query_events(struct store *store, const char *scope, int64_t after_sequence, int limit,
	store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_EVENTS, limit, done, arg);
	q->scope = mem_strdup(scope);
	q->after_sequence = after_sequence;
	worker_ask(store->worker, q);
}

void store_query_results(
	struct store *store, const struct result_filter *filter, store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_RESULTS, filter->limit, done, arg);
	q->results = *filter;
	if (q->results.to_wall_ms == 0)
		q->results.to_wall_ms = INT64_MAX;
	if (q->results.after_row == 0)
		q->results.after_started_wall_ms = INT64_MAX;
	worker_ask(store->worker, q);
}

void store_query_dead(
	struct store *store, const struct dead_filter *filter, store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_DEAD, filter->limit, done, arg);
	q->text = mem_strdup(filter->channel);
	q->key = mem_strdup(filter->key);
	q->after_key = mem_strdup(filter->after);
	q->after_sequence = filter->after_sequence;
	q->oldest_first = filter->oldest_first;
	worker_ask(store->worker, q);
}

void store_query_audit(
	struct store *store, const struct audit_filter *filter, store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_AUDIT, filter->limit, done, arg);
	q->scope = mem_strdup(filter->scope);
	q->before = filter->object;
	q->after_sequence = filter->before;
	worker_ask(store->worker, q);
}

void store_query_person(
	struct store *store, const char *person, int limit, store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_PERSON, limit, done, arg);
	q->text = mem_strdup(person);
	worker_ask(store->worker, q);
}

void store_query_dead_count(struct store *store, store_list_fn done, void *arg)
{
	worker_ask(store->worker, query_new(QUERY_DEAD_COUNT, 1, done, arg));
}

void store_query_organizations(struct store *store, store_list_fn done, void *arg)
{
	worker_ask(store->worker, query_new(QUERY_ORGANIZATIONS, 1, done, arg));
}

void store_query_objects(struct store *store, enum store_kind kind, const struct id *after,
	int limit, store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_OBJECTS, limit, done, arg);
	q->state = (int)kind;
	q->before = *after;
	worker_ask(store->worker, q);
}

void store_query_object(struct store *store, enum store_kind kind, const struct id *id,
	store_list_fn done, void *arg)
{
	struct id before = *id;
	for (size_t i = sizeof(before.byte); i-- > 0 && before.byte[i]-- == 0;)
		;
	store_query_objects(store, kind, &before, 1, done, arg);
}

void store_query_spans(
	struct store *store, const struct span_filter *filter, store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_SPANS, filter->limit, done, arg);
	q->spans = *filter;
	worker_ask(store->worker, q);
}

void store_query_ledgers(struct store *store, const struct span_filter *filter,
	const struct id *last, store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_LEDGERS, filter->limit, done, arg);
	q->spans = *filter;
	q->last = *last;
	worker_ask(store->worker, q);
}

void store_query_history(
	struct store *store, const struct history_filter *filter, store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_HISTORY, QUERY_LIMIT_MAX, done, arg);
	q->history = *filter;
	worker_ask(store->worker, q);
}

void store_query_deliveries(
	struct store *store, const struct id *alert, int limit, store_list_fn done, void *arg)
{
	struct query *q = query_new(QUERY_DELIVERIES, limit, done, arg);
	q->before = *alert;
	worker_ask(store->worker, q);
}

/* ---- rows */

json_t *row_document(const char *text, size_t size_bytes)
{
	json_t *document = text ? json_loadb(text, size_bytes, JSON_DECODE_ANY, NULL) : NULL;
	return document ? document : json_null();
}

json_t *row_result(const struct id *probe, int64_t started_wall_ms, int64_t row, bool late,
	const char *document)
{
	char text[ID_TEXT_SIZE];
	return json_pack("{s:s, s:I, s:I, s:b, s:o}", "probe", id_format(probe, text),
		"started_wall_ms", (json_int_t)started_wall_ms, "row", (json_int_t)row, "late",
		late, "document", row_document(document, document ? strlen(document) : 0));
}
