// SPDX-License-Identifier: MIT
/*
 * GET /api/v1/alerts/stream: alert events as server-sent events (HTML standard, section 9.2), from
 * now on, or after Last-Event-ID without a gap and without a repeat: first listen and keep what
 * comes, then replay the store page by page until it has no more, then send what was kept, then go
 * live. An event's id is its sequence. While the store cannot commit, events are sent without an
 * id; a reader that comes back meanwhile gets a second replay when the store has them. Each stream begins
 * with the id of its position, so that a reader can resume before it has had an event.
 *
 * GET /api/v1/stream has the same events, and every BEAT_MS one more, "beat": {"at", "judged_at": when monitors were last judged,
 * "mark": a text that changes with the state of any monitor or probe, with its failing regions, or with any setting; for customers there is
 * none}. A page in a browser does not see the comments that keep a connection alive. The beat tells it that what it shows is the present.
 *
 * A replay waits for its reader (a timer looks at the backlog); a live event does not: who cannot
 * follow is cut off and comes back with Last-Event-ID.
 */
#include "coordinator/api/handlers.h"
#include "coordinator/alerts/position.h"
#include "coordinator/api/hidden_keys.h"
#include "coordinator/api/http/server.h"
#include "coordinator/explain/audience.h"
#include "coordinator/explain/seat_words.h"

#include "coordinator/registry/receivers/customer_guard.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define REPLAY_PAGE          100
#define REPLAY_BACKLOG_BYTES 65536
#define REPLAY_WAIT_MS       20
#define KEPT_MAX             1000
#define BEAT_MS              5000

struct follower {
	struct coordinator *coordinator;
	char *scope;               /* of the reader's key, see registry_sees() */
	struct api_stream *stream; /* NULL: gone; freed when the query has come back */
	struct alert_listener *listener;
	struct timer wait;
	struct timer beat; /* never set for a reader that gets none */
	int64_t after;     /* what the replay asks the store for: later than this */
	int64_t sent; /* sequence of the last event sent; not the client's word, which may be of
			  another store */
	bool replaying, querying;
	bool hides_keys;
	bool has_gap;  /* the reader came back after events that the store did not have yet */
	bool outdated; /* the store may have got these events after the present query */
	json_t *kept;  /* [[sequence, event]] that came during the replay */
	struct follower *prev, *next; /* in the coordinator's list */
};

static void follower_free(struct follower *f)
{
	DL_DELETE(f->coordinator->followers, f);
	timer_clear(&f->wait);
	timer_clear(&f->beat);
	json_decref(f->kept);
	free(f->scope);
	free(f);
}

static void closed_cb(void *arg)
{
	struct follower *f = arg;

	alerts_unlisten(f->coordinator->alerts, f->listener);
	timer_stop(&f->wait);
	timer_stop(&f->beat);
	f->stream = NULL;
	if (!f->querying)
		follower_free(f);
}

/* The report DATA of a failing channel, without a trace of alerts that the follower may not read; a new reference. */
static json_t *reduce_report(const struct follower *f, const json_t *data)
{
	json_t *out = json_deep_copy(data);

	guard_reduce_report(f->coordinator->registry, f->scope, out);
	if (json_object_size(json_object_get(out, "critical_alert")) == 0)
		json_object_del(out, "critical_alert");
	return out;
}

/* EVENT for a customer: its own alerts, without the operator's side. A new reference; NULL: not at all. */
static json_t *for_customer(const struct follower *f, const json_t *event)
{
	json_t *out;

	if (!audience_may_read(event, f->scope))
		return NULL;
	out = audience_event(event);
	if (json_object_get(json_object_get(out, "data"), "channel"))
		json_object_set_new(out, "data", reduce_report(f, json_object_get(out, "data")));
	return out;
}

/* The text of EVENT for the reader F. To be freed; NULL: it may not read it. */
static char *format_event(const struct follower *f, const json_t *event)
{
	json_t *out = f->scope ? for_customer(f, event) : json_copy((json_t *)(uintptr_t)event);

	if (f->hides_keys)
		out = shown_alerts(f->coordinator->registry, out, false);
	json_t *data = json_incref(json_object_get(out, "data"));

	if (data)
		json_object_set_new(out, "data", seat_words_display(data, NOTIFICATION_ENGLISH));
	char *text = out ? dump_json(out, JSON_COMPACT) : NULL;
	json_decref(out);
	return text;
}

/* Repeats are left out. When the reader is too slow the server cuts it off, and closed_cb follows. */
static void send_text(struct follower *f, int64_t sequence, const char *type, const char *text)
{
	if ((sequence == 0 || sequence > f->sent) &&
		api_stream_event(f->stream, sequence, type ? type : "message", text) == 0 &&
		sequence != 0)
		f->sent = sequence;
}

static void send_event(struct follower *f, int64_t sequence, const json_t *event)
{
	char *text = format_event(f, event);

	if (text)
		send_text(f, sequence, json_string_value(json_object_get(event, "type")), text);
	free(text);
}

static uint64_t mix(uint64_t hash, int64_t more)
{
	return (hash ^ (uint64_t)more) * UINT64_C(0x9e3779b97f4a7c15) + (hash >> 29);
}

/* Another number than at the last beat when a monitor or a probe has another state, or a setting has changed. */
static uint64_t state_of_everything(struct coordinator *c)
{
	struct verdict_counts counts;
	struct fleet_facts facts;
	uint64_t hash = mix(0, (int64_t)registry_count_changes(c->registry));

	verdicts_counts(c->verdicts, &counts);
	for (size_t i = 0; i < ARRAY_LEN(counts.by_state); i++)
		hash = mix(hash, counts.by_state[i]);
	hash = mix(mix(mix(hash, counts.transitions), counts.held), counts.sight_lost);
	hash = mix(hash, counts.turning_votes); /* a failure shows before it is confirmed */
	for (struct probe *p = NULL; (p = registry_next_probe(c->registry, p));) {
		fleet_facts(c->fleet, p, &facts);
		hash = mix(hash, facts.standing);
	}
	return hash;
}

static void send_beat(void *arg)
{
	struct follower *f = arg;
	struct coordinator *c = f->coordinator;
	int64_t now_ms = clock_wall_ms();
	int64_t idle_ms = clock_now_ms() - verdicts_last_progress_at_ms(c->verdicts);
	char at[TIME_TEXT_SIZE], judged[TIME_TEXT_SIZE], mark[32] = "", text[160];

	if (!f->scope) /* others would learn when something of somebody else changes */
		snprintf(
			mark, sizeof(mark), ",\"mark\":\"%016" PRIx64 "\"", state_of_everything(c));
	snprintf(text, sizeof(text), "{\"at\":\"%s\",\"judged_at\":\"%s\"%s}",
		time_format(now_ms, at), time_format(now_ms - idle_ms, judged), mark);
	timer_set(&f->beat, BEAT_MS);
	(void)api_stream_event(
		f->stream, 0, "beat", text); /* closed_cb follows if it is not read */
}

static void send_kept(struct follower *f)
{
	json_t *pair;
	size_t i;

	json_array_foreach (f->kept, i, pair)
		send_event(f, json_integer_value(json_array_get(pair, 0)), json_array_get(pair, 1));
	json_array_clear(f->kept);
	f->replaying = false;
}

/* The store commits in order, so an event with a number shows that it has all earlier ones. */
static void fill_gap(struct follower *f)
{
	f->has_gap = false;
	f->replaying = true;
	f->outdated = f->querying;
	json_array_clear(f->kept);
	if (!f->querying)
		timer_set(&f->wait, 0);
}

/* Editors of all organizations get the text as it is, and in a large outage nobody parses the events of other organizations. */
static void event_cb(void *arg, int64_t sequence, const struct published_event *published)
{
	struct follower *f = arg;

	if (f->has_gap && sequence != 0) {
		fill_gap(f);
		return;
	}
	if (!f->replaying && !f->scope && !f->hides_keys) {
		send_text(f, sequence, event_type_names[published->type], published->text);
		return;
	}
	if (published->organization && !registry_owns(f->scope, published->organization))
		return;
	if (json_array_size(f->kept) ==
		KEPT_MAX) /* the store has it, and the replay will find it */
		return;
	json_t *event = json_loads(published->text, JSON_ALLOW_NUL, NULL);
	if (f->replaying)
		json_array_append_new(f->kept, json_pack("[I, O]", (json_int_t)sequence, event));
	else
		send_event(f, sequence, event);
	json_decref(event);
}

static void replay_cb(void *arg, enum store_error error, const json_t *list);

static void replay(void *arg)
{
	struct follower *f = arg;

	if (api_stream_backlog(f->stream) > REPLAY_BACKLOG_BYTES) {
		timer_set(&f->wait, REPLAY_WAIT_MS);
		return;
	}
	f->querying = true;
	f->outdated = false;
	store_query_events(f->coordinator->store, f->scope, f->after, REPLAY_PAGE, replay_cb, f);
}

static void replay_cb(void *arg, enum store_error error, const json_t *list)
{
	struct follower *f = arg;
	json_t *row;
	size_t i;

	f->querying = false;
	if (!f->stream) {
		follower_free(f);
		return;
	}
	if (error == STORE_FAILED ||
		!list) { /* the client comes back and asks again: better than a silent gap */
		if (log_ratelimit("api.stream.replay", 60000) >= 0)
			log_warning("api.stream.replay_failed detail=\"the store cannot be read\"");
		if (store_needs_restore(f->coordinator->store_problem[STORE_PART_HISTORY]) &&
			f->after < INT64_MAX)
			f->coordinator->damaged_event = f->after + 1;
		alerts_unlisten(f->coordinator->alerts, f->listener);
		api_stream_end(f->stream);
		follower_free(f);
		return;
	}
	json_array_foreach (list, i, row) {
		f->after = json_integer_value(json_object_get(row, "sequence"));
		send_event(f, f->after, json_object_get(row, "document"));
	}
	if (json_array_size(list) > 0 || f->outdated || json_array_size(f->kept) == KEPT_MAX) {
		if (json_array_size(f->kept) == KEPT_MAX) /* later ones were left to the store */
			json_array_clear(f->kept);
		timer_set(&f->wait, 0);
		return;
	}
	send_kept(f);
}

static bool header_contains(struct api_request *r, const char *name, const char *text)
{
	const char *value = api_header(r, name);

	return value && strstr(value, text);
}

/*
 * The standard lets an id stand without an event, but Firefox and npm's eventsource discard it. Any EventSource may get an event
 * instead, since it ignores those that have no listener. Its cache mode makes fetch() send Pragma. Other readers may expect only the
 * documented events.
 */
static bool needs_position_event(struct api_request *r)
{
	return header_contains(r, "User-Agent", "Gecko/") ||
	       (header_contains(r, "Accept", "text/event-stream") &&
		       header_contains(r, "Pragma", "no-cache"));
}

/* Returns -1 for nonsense; UNSET: from now on. The header comes first, because an EventSource reconnects with its original URL. */
static int read_last_id(struct api_request *r, int64_t *out)
{
	const char *text = api_header(r, "Last-Event-ID");
	char *end;

	if (!text || !*text)
		text = api_query(r, "last_event_id");
	*out = UNSET;
	if (!text || !*text)
		return 0;
	errno = 0;
	*out = strtoll(text, &end, 10);
	return errno == 0 && *end == '\0' && *out >= 0 ? 0 : -1;
}

static void handle_follow(struct api_request *r)
{
	bool beats = r->variant, as_event = needs_position_event(r);
	struct coordinator *c = r->coordinator;
	struct follower *f;
	int64_t last;

	if (read_last_id(r, &last) == -1) {
		api_refuse(r, 400, "bad-query",
			"Last-Event-ID (or ?last_event_id=): accepted: the id of an event of this "
			"stream, a whole number");
		return;
	}
	if (last != UNSET && last < c->damaged_event) {
		api_refuse(r, 409, "damaged",
			"these events cannot be read, because the database is damaged; follow without an event id, or restore a backup");
		return;
	}
	f = mem_alloc(sizeof(*f));
	f->scope = mem_strdup(caller_scope(r));
	f->hides_keys = api_hides_keys(r);
	f->stream = api_stream_begin(r, closed_cb, f);
	if (!f->stream) {
		free(f->scope);
		free(f);
		return;
	}
	/* An id beyond the present one can be of another store, and would hide events at the next reconnect. */
	int64_t present = position_of(c->alerts, f->scope);
	api_stream_send_position(
		f->stream, last != UNSET && last < present ? last : present, as_event);
	f->coordinator = c;
	f->kept = json_array();
	DL_APPEND(c->followers, f);
	f->listener = alerts_listen(c->alerts, event_cb, f);
	timer_init(&f->wait, c->loop, replay, f);
	timer_init(&f->beat, c->loop, send_beat, f);
	if (beats)
		timer_set(&f->beat, 0);
	if (last == UNSET)
		return;
	f->after = last;
	f->has_gap = alerts_ahead_of_store(c->alerts);
	f->replaying = true;
	replay(f);
}

static const struct route routes[] = {
	{"GET", API_V1 "/alerts/stream", "streamAlerts", ROLE_VIEWER, handle_follow,
		.by_organization = true, .query = "last_event_id", .gives = "event-stream",
		.statuses = "409 503",
		.summary = "Alert events as they happen (server-sent events)."},
	{"GET", API_V1 "/stream", "streamEvents", ROLE_VIEWER, handle_follow,
		.by_organization = true, .query = "last_event_id", .variant = true,
		.gives = "event-stream", .statuses = "409 503",
		.summary =
			"Alert events, and every 5 s a beat event with the time at which monitors were last evaluated."},
	{0},
};
const struct api_resource stream_resource = {"alerts", routes};
