// SPDX-License-Identifier: MIT
#include "coordinator/alerts/episodes.h"

#include "coordinator/alerts/causes.h"
#include "coordinator/alerts/former_alerts.h"
#include "coordinator/alerts/shared_incidents.h"
#include "coordinator/notify/deferred.h"
#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/*
 * Episodes are keyed by monitor and alert kind. All kinds that can report an outage use this value
 * instead of their own, so that an episode can pass between them.
 */
#define OUTAGE_SERIES ALERT_KIND_COUNT

struct episode_key {
	enum alert_kind series;
	struct id monitor;
};
static_assert(sizeof(struct episode_key) == sizeof(enum alert_kind) + sizeof(struct id),
	"a key has no padding");

/* An episode whose alert has closed, and that no other alert has continued yet. */
struct detached_episode {
	struct episode_key key;
	/*
	 * A reduced copy of the last alert: the paged recipients, their pager incidents, and a few
	 * fields of the document.
	 */
	struct open_alert stub;
	/*
	 * The alert's acknowledgement time when it was detached. If the stub has another one, the
	 * recipients have yet to be notified of that acknowledgement.
	 */
	int64_t notified_ack_wall_ms;
	char *document; /* the last alert as JSON, without user actions */
	struct deferred *closings;
	UT_hash_handle hh;
};

static struct episode_key episode_key_of(enum alert_kind kind, const struct id *monitor)
{
	return (struct episode_key){
		outage_may_be_carried_by(kind) ? OUTAGE_SERIES : kind, *monitor};
}

static struct detached_episode *find_detached(
	const struct alerts *a, enum alert_kind kind, const struct id *monitor)
{
	const struct episode_key key = episode_key_of(kind, monitor);
	struct detached_episode *detached;

	HASH_FIND(hh, a->detached_episodes, &key, sizeof(key), detached);
	return detached;
}

bool episodes_is_open(const struct open_alert *alert)
{
	return alert->history && alert->history->episode.is_open;
}

static bool holds_episode(const struct open_alert *alert, int64_t woken_wall_ms)
{
	return alert && episodes_is_open(alert) &&
	       alert->history->episode.woken_wall_ms == woken_wall_ms;
}

struct open_alert *episodes_find_current_alert(const struct alerts *a, enum alert_kind first,
	const struct id *monitor, int64_t woken_wall_ms)
{
	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		if (episode_key_of(kind, monitor).series != episode_key_of(first, monitor).series)
			continue;
		struct open_alert *alert = alert_find(a->open, kind, monitor);
		struct detached_episode *detached = find_detached(a, kind, monitor);
		if (holds_episode(alert, woken_wall_ms))
			return alert;
		if (detached && holds_episode(&detached->stub, woken_wall_ms))
			return &detached->stub;
	}
	return NULL;
}

/* ---- while an alert has the episode */

/*
 * PAGING and ONE are the same channel in the histories of two alerts; PAGING may be NULL. Returns
 * whether PAGING has a page due or pending that can include ONE, through a shared pager incident or
 * a digest.
 */
static bool can_share_page(const struct alerts *a, const struct planner_recipient *paging,
	const struct planner_recipient *one)
{
	if (!paging || !(paging->wakes || paging->unwoken))
		return false;
	if (one->incident != 0)
		return one->incident == paging->incident;
	return notify_has_digests(a->notify, one->channel);
}

/*
 * Counts the page for ALERT as a page for the outage O of OTHER too. This applies to each recipient
 * that has both alerts in one pager incident or one digest.
 */
static void share_page(struct alerts *a, const struct open_alert *alert, struct open_alert *other,
	const struct outage *o)
{
	struct episode *e = &other->history->episode;
	int64_t since_wall_ms = o->clock.total_at_ms != 0 ? clock_to_wall_ms(o->clock.total_at_ms)
							  : e->resumed_wall_ms;
	bool reaches_all = true;

	for (size_t i = 0; i < other->history->n_recipients; i++) {
		struct planner_recipient *one = &other->history->recipients[i];
		const struct planner_recipient *of_alert =
			history_find(alert->history, one->channel);
		if (!planner_is_woken(one))
			continue;
		bool is_shared = can_share_page(a, of_alert, one);
		/*
		 * A digest lists only alerts with a pending page, so make that of OTHER pending
		 * again.
		 */
		one->unwoken =
			is_shared && one->incident == 0 && one->wakes_wall_ms < since_wall_ms;
		if (one->unwoken)
			other->got_worse = true;
		if (is_shared)
			one->wakes_wall_ms = alert->history->run_wall_ms;
		else
			reaches_all = false;
	}
	if (reaches_all) {
		e->resumed_wall_ms = 0;
		e->known_wall_ms = alert->history->run_wall_ms;
		if (o->total_due_at_ms < clock_now_ms() + MINUTE_MS)
			e->was_total = true;
	}
	if ((reaches_all || other->got_worse) && other->doc.state == ALERT_ACKNOWLEDGED)
		alert_lapse_acknowledgement(other);
	other->next_wall_ms = 0;
	shared_incidents_recount(a, other);
	alert_save(a, other);
}

/* When a server stays down, its monitors worsen one after the other, but should page only once. */
void episodes_share_repeated_page(struct alerts *a, const struct open_alert *alert)
{
	struct open_alert *members[CAUSE_VISITS_MAX];
	size_t n = causes_list_related_alerts(alert, members, CAUSE_VISITS_MAX);

	for (size_t i = 0; i < n; i++) {
		struct open_alert *other = members[i];
		if (!episodes_is_open(other) || !alert_carries_outage(a, other))
			continue;
		const struct episode *e = &other->history->episode;
		const struct subject_state s =
			alerts_subject_state(a, &other->subject, clock_wall_ms());
		const struct outage *o = &s.condition.outage;
		/*
		 * A monitor without extra checks (verdicts/partial/samples.h) is slow to show that
		 * its partial outage has become total, so failing votes are enough here.
		 */
		bool may_be_total = o->is_partial && o->clock.total_at_ms == 0 &&
				    o->clock_of_votes.failing_at_ms != 0;
		if (!outage_suspends(o, other->kind) &&
			(e->resumed_wall_ms != 0 || may_be_total ||
				episode_worse_wall_ms(e, o, clock_to_wall_ms(0)) != INT64_MAX))
			share_page(a, alert, other, o);
	}
}

/* ---- detached episodes */

/* Returns DOC as JSON text, with the current time as its closing time. The caller frees it. */
static char *text_without_user_actions(struct alert doc)
{
	doc.acknowledged = doc.reopened = doc.action_requested =
		(struct alert_action){.wall_ms = UNSET};
	doc.comments = doc.past_actions = (struct list){0};
	doc.receivers = (struct json_block){0};
	doc.closed.wall_ms = clock_wall_ms();
	return alert_text(&doc);
}

void episodes_stub_document(
	const struct alerts *a, const struct open_alert *stub, struct alert *out)
{
	const struct detached_episode *loose = find_detached(a, stub->kind, &stub->subject);

	ensure(loose);
	json_t *document = json_loads(loose->document, 0, NULL);
	(void)alert_decode(document, out);
	json_decref(document);
	out->state = stub->doc.state;
	out->seen_by_customer = stub->doc.seen_by_customer;
	out->acknowledged.wall_ms = stub->doc.acknowledged.wall_ms;
	mem_set(&out->acknowledged.by, stub->doc.acknowledged.by);
}

/*
 * Whether the recipient ONE remains in the episode after ALERT closes. It does not if its page was
 * not delivered, or if its pager incident is keyed by the alert's id, which no later alert can use.
 */
static bool stays_in_episode(
	const struct alerts *a, const struct open_alert *alert, const struct planner_recipient *one)
{
	char id[ID_TEXT_SIZE];

	if (!planner_is_woken(one) || one->unreachable)
		return false;
	if (one->incident == 0 && notify_is_pager(a->notify, one->channel))
		return false;
	return !deferred_has_pending_page(a->notify, one->channel, id_format(&alert->doc.id, id));
}

/* Returns a copy of the history of ALERT with only the recipients that remain in the episode. */
static struct planner_history *copy_paged_history(
	const struct alerts *a, const struct open_alert *alert)
{
	struct planner_history *h = history_copy(alert->history);
	size_t kept = 0;

	for (size_t i = 0; i < h->n_recipients; i++)
		if (stays_in_episode(a, alert, &h->recipients[i]))
			h->recipients[kept++] = h->recipients[i];
	h->n_recipients = kept;
	return h;
}

static void free_detached(struct alerts *a, struct detached_episode *detached)
{
	HASH_DEL(a->detached_episodes, detached);
	free(detached->stub.history);
	detached->stub.history = NULL;
	shared_incidents_recount(a, &detached->stub);
	alert_clear(&detached->stub.doc);
	free(detached->document);
	free(detached);
}

static void end_detached(struct alerts *a, struct detached_episode *detached)
{
	struct deferred *closings = detached->closings;

	free_detached(a, detached);
	deferred_resume(closings, a->notify);
}

/* Takes ownership of H, a result of copy_paged_history(). */
static struct detached_episode *add_detached(
	struct alerts *a, const struct open_alert *alert, struct planner_history *h)
{
	struct detached_episode *detached = find_detached(a, alert->kind, &alert->subject);

	if (detached)
		end_detached(a, detached);
	detached = mem_alloc(sizeof(*detached));
	detached->key = episode_key_of(alert->kind, &alert->subject);
	detached->stub =
		(struct open_alert){.kind = alert->kind, .subject = alert->subject, .history = h};
	struct alert *doc = &detached->stub.doc;
	alert_init(doc);
	doc->id = alert->doc.id;
	doc->state = alert->doc.state;
	doc->organization = mem_strdup(alert->doc.organization);
	doc->reason.blocked = alert->doc.reason.blocked;
	doc->acknowledged.by = mem_strdup(alert->doc.acknowledged.by);
	doc->acknowledged.wall_ms = detached->notified_ack_wall_ms =
		alert->doc.acknowledged.wall_ms;
	doc->seen_by_customer = alert->doc.seen_by_customer;
	detached->document = text_without_user_actions(alert->doc);
	former_alerts_add(a, alert);
	shared_incidents_recount(a, &detached->stub);
	HASH_ADD(hh, a->detached_episodes, key, sizeof(detached->key), detached);
	return detached;
}

/*
 * Updates E, the episode of the closing alert or stub ALERT, from the state of its monitor. Returns
 * whether the episode has ended.
 */
static bool update_detached_episode(
	const struct alerts *a, const struct open_alert *alert, struct episode *e, int64_t wall_ms)
{
	const struct outage o = outage_may_be_carried_by(alert->kind)
					? alerts_outage(a, &alert->subject)
					: (struct outage){0};

	return episode_update(e, o.is_failing, o.is_partial, wall_ms);
}

/* Whether ALERT, which another alert replaces, was acknowledged during the present outage. */
static bool ack_passes_to_successor(const struct alerts *a, const struct open_alert *alert)
{
	if (!text_same(alert->doc.closed_because, CLOSED_WHILE_DOWN) ||
		alert->doc.state != ALERT_ACKNOWLEDGED ||
		alert->doc.severity != SEVERITY_CRITICAL ||
		!alert_traits(alert->kind)->replaced_by_down)
		return false;
	const struct outage o = alerts_outage(a, &alert->subject);
	return o.since_at_ms != 0 &&
	       alert->doc.acknowledged.wall_ms >= clock_to_wall_ms(o.since_at_ms);
}

/*
 * Whether an episode can continue after its alert closes for the reason BECAUSE. NULL means a
 * recovery.
 */
static bool episode_survives_closing(const char *because)
{
	return !because || text_same(because, CLOSED_WHILE_DOWN) ||
	       text_same(because, CLOSED_IN_OUTAGE) || text_same(because, CLOSED_MONITOR_CHANGED);
}

void episodes_detach(struct alerts *a, const struct open_alert *alert)
{
	if (!alert->history || !episode_survives_closing(alert->doc.closed_because))
		return;
	bool passes_ack = ack_passes_to_successor(a, alert);
	if (!episodes_is_open(alert) && !passes_ack)
		return;
	struct planner_history *h = copy_paged_history(a, alert);
	if (!episodes_is_open(alert))
		h->n_recipients = 0;
	if (h->episode.works_wall_ms == 0 && alert->doc.ended_wall_ms > 0)
		h->episode.works_wall_ms = alert->doc.ended_wall_ms;
	if ((h->n_recipients > 0 || passes_ack) &&
		!update_detached_episode(a, alert, &h->episode, clock_wall_ms()))
		(void)add_detached(a, alert, h);
	else
		free(h);
}

bool episodes_defer_closing(struct alerts *a, struct store_batch *b, const char *key,
	const struct alert_event *message, const char *channel)
{
	const struct alert *doc = &message->alert;
	struct detached_episode *detached = message->type == EVENT_CLOSED
						    ? find_detached(a, doc->kind, &doc->monitor.id)
						    : NULL;
	const struct planner_recipient *one =
		detached && id_equal(&detached->stub.doc.id, &doc->id)
			? history_find(detached->stub.history, channel)
			: NULL;

	if (!one)
		return false;
	/*
	 * Store only the incident's key. Its alert counts would be outdated by the delivery, at
	 * which the outbox checks whether the incident is still open.
	 */
	json_t *incident =
		one->incident ? json_pack("{s:I}", "key", (json_int_t)one->incident) : NULL;
	struct alert_event closing = *message;
	closing.incident = incident;
	bool is_deferred = deferred_add(&detached->closings, a->notify, b, key, &closing, channel);
	json_decref(incident);
	return is_deferred;
}

/*
 * Detaches the episode from an open alert that no longer reports the outage of MONITOR. Returns
 * NULL if there is no such episode.
 */
static struct detached_episode *detach_from_open(struct alerts *a, const struct id *monitor)
{
	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT; kind++) {
		struct open_alert *alert =
			outage_may_be_carried_by(kind) ? alert_find(a->open, kind, monitor) : NULL;
		if (!alert || !episodes_is_open(alert) || alert_carries_outage(a, alert))
			continue;
		struct detached_episode *detached =
			add_detached(a, alert, copy_paged_history(a, alert));
		for (size_t i = 0; i < alert->history->n_recipients; i++) {
			struct planner_recipient *one = &alert->history->recipients[i];
			if (!history_find(detached->stub.history, one->channel))
				continue;
			one->unwoken = true;
			one->notified = !notify_only_wakes(a->notify, one->channel);
		}
		alert->history->episode.is_open = false;
		alert->next_wall_ms = 0;
		shared_incidents_recount(a, alert);
		alert_save(a, alert);
		return detached;
	}
	return NULL;
}

bool episodes_continue(struct alerts *a, struct open_alert *alert, struct inherited_ack *ack)
{
	bool is_outage_series = outage_may_be_carried_by(alert->kind);

	if (episodes_is_open(alert) || (is_outage_series && !alert_carries_outage(a, alert)))
		return false;
	struct detached_episode *detached = find_detached(a, alert->kind, &alert->subject);
	if (!detached && is_outage_series)
		detached = detach_from_open(a, &alert->subject);
	if (!detached)
		return false;
	const struct open_alert *stub = &detached->stub;
	const struct outage o = alerts_outage(a, &alert->subject);
	/*
	 * Start a new episode, and page again, if the organization has changed, or if a real outage
	 * follows a page about the target banning the probes.
	 */
	if (!text_same(alert->doc.organization, stub->doc.organization) ||
		(stub->doc.reason.blocked && !o.blocked)) {
		end_detached(a, detached);
		return false;
	}
	struct planner_history *h = history_merge(alert->history, stub->history, clock_wall_ms());
	free(alert->history);
	alert->history = h;
	alert->is_first_page_pending = false;
	if (stub->doc.state == ALERT_ACKNOWLEDGED &&
		alert_state_for(&alert->doc, stub->doc.seen_by_customer) == ALERT_OPEN &&
		episode_worse_wall_ms(&h->episode, &o, clock_to_wall_ms(0)) > clock_wall_ms())
		*ack = (struct inherited_ack){.by = mem_strdup(stub->doc.acknowledged.by),
			.by_customer = stub->doc.seen_by_customer,
			.of_episode = true,
			.is_known =
				stub->doc.acknowledged.wall_ms == detached->notified_ack_wall_ms};
	if (!alert->doc.comments.item) {
		alert->doc.comments = stub->doc.comments;
		detached->stub.doc.comments = (struct list){0};
	}
	shared_incidents_recount(a, alert);
	deferred_discard(detached->closings, a->notify);
	free_detached(a, detached);
	return true;
}

void episodes_review(struct alerts *a, int64_t wall_ms)
{
	struct detached_episode *detached, *next;

	HASH_ITER (hh, a->detached_episodes, detached, next)
		if (update_detached_episode(
			    a, &detached->stub, &detached->stub.history->episode, wall_ms))
			end_detached(a, detached);
	former_alerts_prune(a);
}

size_t episodes_count_detached(const struct alerts *a, const char *channel)
{
	size_t n = 0;

	for (const struct detached_episode *detached = a->detached_episodes; detached;
		detached = detached->hh.next)
		n += history_has_notified(detached->stub.history, channel);
	return n;
}

void episodes_rename_person(struct alerts *a, const char *person, const char *somebody)
{
	for (struct detached_episode *detached = a->detached_episodes; detached;
		detached = detached->hh.next)
		alert_rename_person(&detached->stub.doc, person, somebody);
}

void episodes_clear(struct alerts *a)
{
	struct detached_episode *detached, *next;

	HASH_ITER (hh, a->detached_episodes, detached, next) {
		deferred_free(detached->closings);
		free_detached(a, detached);
	}
	former_alerts_clear(a);
}
