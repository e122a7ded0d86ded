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

/* All outages of a monitor are one series of episodes, and each of its thresholds is another one. */
#define OF_OUTAGES ALERT_KIND_COUNT

struct episode_key {
	enum alert_kind series;
	struct id monitor;
};
_Static_assert(sizeof(struct episode_key) == sizeof(enum alert_kind) + sizeof(struct id),
	"a key has no padding");

/* An episode between two alerts. */
struct loose_episode {
	struct episode_key key;
	/* What is left of the last alert: the woken recipients, their incidents, and a few members of the document. */
	struct open_alert rest;
	int64_t known_wall_ms; /* of the acknowledgement that its recipients have got */
	char *document;        /* of that alert, without what people did */
	struct deferred *closings;
	UT_hash_handle hh;
};

static struct episode_key episode_key_of(enum alert_kind kind, const struct id *monitor)
{
	return (struct episode_key){outage_may_be_carried_by(kind) ? OF_OUTAGES : kind, *monitor};
}

static struct loose_episode *find_loose(
	const struct alerts *a, enum alert_kind kind, const struct id *monitor)
{
	const struct episode_key key = episode_key_of(kind, monitor);
	struct loose_episode *loose;

	HASH_FIND(hh, a->loose_episodes, &key, sizeof(key), loose);
	return loose;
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

struct open_alert *episodes_holder(const struct alerts *a, enum alert_kind first,
	const struct id *monitor, int64_t woken_wall_ms)
{
	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		if (episode_key_of(kind, monitor).series != episode_key_of(first, monitor).series)
			continue;
		struct open_alert *alert = alert_find(a->open, kind, monitor);
		struct loose_episode *loose = find_loose(a, kind, monitor);
		if (holds_episode(alert, woken_wall_ms))
			return alert;
		if (loose && holds_episode(&loose->rest, woken_wall_ms))
			return &loose->rest;
	}
	return NULL;
}

/* ---- while an alert has the episode */

/* Lets the wake-up for ALERT stand for the outage O of OTHER too, for each recipient where it can. */
static void wake_for_both(struct alerts *a, const struct open_alert *alert,
	struct open_alert *other, const struct outage *o)
{
	struct episode *e = &other->history->episode;
	int64_t since_wall_ms = o->clock.total_at_ms != 0 ? clock_to_wall_ms(o->clock.total_at_ms)
							  : e->resumed_wall_ms;
	bool reaches_all = true;

	for (size_t i = 0; i < other->history->n_recipients; i++) {
		struct planner_recipient *one = &other->history->recipients[i];
		const struct planner_recipient *own = history_find(alert->history, one->channel);
		if (!planner_is_woken(one))
			continue;
		bool is_shared = own && (own->wakes || own->unwoken) &&
				 (one->incident != 0 ? one->incident == own->incident
						     : notify_has_digests(a->notify, one->channel));
		/* A digest names only the monitors that join it. */
		one->unwoken =
			is_shared && one->incident == 0 && one->wakes_wall_ms < since_wall_ms;
		other->got_worse |= one->unwoken;
		if (is_shared)
			one->wakes_wall_ms = alert->history->run_wall_ms;
		reaches_all &= is_shared;
	}
	if (reaches_all) {
		e->resumed_wall_ms = 0;
		e->known_wall_ms = alert->history->run_wall_ms;
		e->was_total |= o->total_due_at_ms < clock_now_ms() + MINUTE_MS;
	}
	if ((reaches_all || other->got_worse) && other->doc.state == ALERT_ACKNOWLEDGED)
		alert_lapse_acknowledgement(other);
	other->next_wall_ms = 0;
	shared_incidents_count(a, other);
	alert_save(a, other);
}

/* The monitors of a server that stays down reach this point one after the other, and it is one change for the worse. */
void episodes_share_worsening(struct alerts *a, const struct open_alert *alert)
{
	struct open_alert *members[CAUSE_VISITS_MAX];
	size_t n = causes_members(alert, members, CAUSE_VISITS_MAX);

	for (size_t i = 0; i < n; i++) {
		struct open_alert *other = members[i];
		if (!episodes_is_open(other) || !alert_carries_outage(a, other))
			continue;
		const struct episode *e = &other->history->episode;
		const struct subject_state s =
			alerts_subject_state(a, &other->subject, clock_wall_ms());
		const struct outage *o = &s.condition.outage;
		/* Without samples, a monitor needs longer to show that its outage is total. */
		bool may_be_total = o->is_partial && o->clock.total_at_ms == 0 &&
				    o->clock_of_votes.failing_at_ms != 0;
		if (!outage_suspends(o, other->kind) &&
			(e->resumed_wall_ms != 0 || may_be_total ||
				episode_worse_wall_ms(e, o, clock_to_wall_ms(0)) != INT64_MAX))
			wake_for_both(a, alert, other, o);
	}
}

/* ---- between two alerts */

/* The caller frees it. */
static char *text_without_people(struct alert doc)
{
	doc.acknowledged = doc.reopened = doc.action_requested =
		(struct alert_action){.wall_ms = UNSET};
	doc.comments = doc.past_actions = (struct list){0};
	doc.receivers = (struct json_block){0};
	doc.closed.wall_ms = clock_wall_ms();
	return alert_text(&doc);
}

void episodes_describe_rest(
	const struct alerts *a, const struct open_alert *rest, struct alert *out)
{
	const struct loose_episode *loose = find_loose(a, rest->kind, &rest->subject);

	ensure(loose);
	json_t *document = json_loads(loose->document, 0, NULL);
	(void)alert_decode(document, out);
	json_decref(document);
	out->state = rest->doc.state;
	out->seen_by_customer = rest->doc.seen_by_customer;
	out->acknowledged.wall_ms = rest->doc.acknowledged.wall_ms;
	mem_set(&out->acknowledged.by, rest->doc.acknowledged.by);
}

/* A wake-up that is not delivered yet ends with its alert, and so does an incident whose key is the id of that alert. */
static bool stays_woken(
	const struct alerts *a, const struct open_alert *alert, const struct planner_recipient *one)
{
	char id[ID_TEXT_SIZE];

	return planner_is_woken(one) && !one->unreachable &&
	       (one->incident != 0 || !notify_is_pager(a->notify, one->channel)) &&
	       !deferred_is_too_early(a->notify, one->channel, id_format(&alert->doc.id, id));
}

/* The history of ALERT with only those recipients that stay woken. */
static struct planner_history *woken_part(const struct alerts *a, const struct open_alert *alert)
{
	struct planner_history *h = history_copy(alert->history);
	size_t kept = 0;

	for (size_t i = 0; i < h->n_recipients; i++)
		if (stays_woken(a, alert, &h->recipients[i]))
			h->recipients[kept++] = h->recipients[i];
	h->n_recipients = kept;
	return h;
}

static void free_loose(struct alerts *a, struct loose_episode *loose)
{
	HASH_DEL(a->loose_episodes, loose);
	free(loose->rest.history);
	loose->rest.history = NULL;
	shared_incidents_count(a, &loose->rest);
	alert_clear(&loose->rest.doc);
	free(loose->document);
	free(loose);
}

static void end_loose(struct alerts *a, struct loose_episode *loose)
{
	struct deferred *closings = loose->closings;

	free_loose(a, loose);
	deferred_resume(closings, a->notify);
}

/* Takes H, the woken part of the history of ALERT. */
static struct loose_episode *add_loose(
	struct alerts *a, const struct open_alert *alert, struct planner_history *h)
{
	struct loose_episode *loose = find_loose(a, alert->kind, &alert->subject);

	if (loose)
		end_loose(a, loose);
	loose = mem_alloc(sizeof(*loose));
	loose->key = episode_key_of(alert->kind, &alert->subject);
	loose->rest =
		(struct open_alert){.kind = alert->kind, .subject = alert->subject, .history = h};
	struct alert *doc = &loose->rest.doc;
	alert_init(doc);
	doc->id = alert->doc.id;
	doc->state = alert->doc.state;
	doc->organization = mem_strdup(alert->doc.organization);
	doc->reason.blocked = alert->doc.reason.blocked;
	doc->acknowledged.by = mem_strdup(alert->doc.acknowledged.by);
	doc->acknowledged.wall_ms = loose->known_wall_ms = alert->doc.acknowledged.wall_ms;
	doc->seen_by_customer = alert->doc.seen_by_customer;
	loose->document = text_without_people(alert->doc);
	former_alerts_add(a, alert);
	shared_incidents_count(a, &loose->rest);
	HASH_ADD(hh, a->loose_episodes, key, sizeof(loose->key), loose);
	return loose;
}

/* Returns whether E, the episode of an alert like ALERT that is not open, has ended. */
static bool follow_without_alert(
	const struct alerts *a, const struct open_alert *alert, struct episode *e, int64_t wall_ms)
{
	const struct outage o = outage_may_be_carried_by(alert->kind)
					? alerts_outage(a, &alert->subject)
					: (struct outage){0};

	return episode_follow(e, o.is_failing, o.is_partial, wall_ms);
}

/* Whether ALERT, which another alert replaces, was acknowledged during the present outage. */
static bool covers_successor(const struct alerts *a, const struct open_alert *alert)
{
	if (!text_same(alert->doc.closed_because, CLOSED_WHILE_DOWN) ||
		alert->doc.state != ALERT_ACKNOWLEDGED ||
		alert->doc.severity != SEVERITY_CRITICAL ||
		!alert_traits(alert->kind)->replaced_by_down)
		return false;
	const struct outage o = alerts_outage(a, &alert->subject);
	return o.has_wake_after && o.since_at_ms != 0 &&
	       alert->doc.acknowledged.wall_ms >= clock_to_wall_ms(o.since_at_ms);
}

/* Whether the failure of an alert that closes BECAUSE of this can go on. NULL is a recovery. */
static bool may_resume(const char *because)
{
	return !because || text_same(because, CLOSED_WHILE_DOWN) ||
	       text_same(because, CLOSED_IN_OUTAGE) || text_same(because, CLOSED_MONITOR_CHANGED);
}

void episodes_detach(struct alerts *a, const struct open_alert *alert)
{
	if (!alert->history || !may_resume(alert->doc.closed_because))
		return;
	bool covers = covers_successor(a, alert);
	if (!episodes_is_open(alert) && !covers)
		return;
	struct planner_history *h = woken_part(a, alert);
	if (!episodes_is_open(alert))
		h->n_recipients = 0;
	if (h->episode.works_wall_ms == 0 && alert->doc.ended_wall_ms > 0)
		h->episode.works_wall_ms = alert->doc.ended_wall_ms;
	if ((h->n_recipients > 0 || covers) &&
		!follow_without_alert(a, alert, &h->episode, clock_wall_ms()))
		(void)add_loose(a, alert, h);
	else
		free(h);
}

bool episodes_defer(struct alerts *a, struct store_batch *b, const char *key,
	const struct alert_event *message, const char *channel)
{
	const struct alert *doc = &message->alert;
	struct loose_episode *loose =
		message->type == EVENT_CLOSED ? find_loose(a, doc->kind, &doc->monitor.id) : NULL;
	const struct planner_recipient *one = loose && id_equal(&loose->rest.doc.id, &doc->id)
						      ? history_find(loose->rest.history, channel)
						      : NULL;

	if (!one)
		return false;
	/* The numbers of a shared incident would be outdated, so the outbox asks whether it is still open. */
	json_t *incident =
		one->incident ? json_pack("{s:I}", "key", (json_int_t)one->incident) : NULL;
	struct alert_event closing = *message;
	closing.incident = incident;
	bool is_deferred = deferred_add(&loose->closings, a->notify, b, key, &closing, channel);
	json_decref(incident);
	return is_deferred;
}

/* Takes the episode from an open alert that no longer carries the outage of MONITOR; NULL: none has one. */
static struct loose_episode *detach_from_open(struct alerts *a, const struct id *monitor)
{
	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT; kind++) {
		struct open_alert *alert =
			outage_may_be_carried_by(kind) ? alert_find(a->open, kind, monitor) : NULL;
		if (!alert || !episodes_is_open(alert) || alert_carries_outage(a, alert))
			continue;
		struct loose_episode *loose = add_loose(a, alert, woken_part(a, alert));
		for (size_t i = 0; i < alert->history->n_recipients; i++) {
			struct planner_recipient *one = &alert->history->recipients[i];
			if (!history_find(loose->rest.history, one->channel))
				continue;
			one->unwoken = true;
			one->notified = !notify_only_wakes(a->notify, one->channel);
		}
		alert->history->episode.is_open = false;
		alert->next_wall_ms = 0;
		shared_incidents_count(a, alert);
		alert_save(a, alert);
		return loose;
	}
	return NULL;
}

bool episodes_continue(struct alerts *a, struct open_alert *alert, struct inherited_ack *ack)
{
	bool is_of_outages = outage_may_be_carried_by(alert->kind);

	if (episodes_is_open(alert) || (is_of_outages && !alert_carries_outage(a, alert)))
		return false;
	struct loose_episode *loose = find_loose(a, alert->kind, &alert->subject);
	if (!loose && is_of_outages)
		loose = detach_from_open(a, &alert->subject);
	if (!loose)
		return false;
	const struct open_alert *rest = &loose->rest;
	const struct outage o = alerts_outage(a, &alert->subject);
	/* Whoever was woken for a ban does not know of an outage. */
	if (!text_same(alert->doc.organization, rest->doc.organization) ||
		(rest->doc.reason.blocked && !o.blocked)) {
		end_loose(a, loose);
		return false;
	}
	struct planner_history *h = history_merge(alert->history, rest->history, clock_wall_ms());
	free(alert->history);
	alert->history = h;
	alert->owes_waking = false;
	if (rest->doc.state == ALERT_ACKNOWLEDGED &&
		alert_state_for(&alert->doc, rest->doc.seen_by_customer) == ALERT_OPEN &&
		episode_worse_wall_ms(&h->episode, &o, clock_to_wall_ms(0)) > clock_wall_ms())
		*ack = (struct inherited_ack){.by = mem_strdup(rest->doc.acknowledged.by),
			.by_customer = rest->doc.seen_by_customer,
			.of_episode = true,
			.is_known = rest->doc.acknowledged.wall_ms == loose->known_wall_ms};
	if (!alert->doc.comments.item) {
		alert->doc.comments = rest->doc.comments;
		loose->rest.doc.comments = (struct list){0};
	}
	shared_incidents_count(a, alert);
	deferred_discard(loose->closings, a->notify);
	free_loose(a, loose);
	return true;
}

void episodes_review(struct alerts *a, int64_t wall_ms)
{
	struct loose_episode *loose, *next;

	HASH_ITER (hh, a->loose_episodes, loose, next)
		if (follow_without_alert(a, &loose->rest, &loose->rest.history->episode, wall_ms))
			end_loose(a, loose);
	former_alerts_review(a);
}

void episodes_rename_person(struct alerts *a, const char *person, const char *somebody)
{
	for (struct loose_episode *loose = a->loose_episodes; loose; loose = loose->hh.next)
		alert_rename_person(&loose->rest.doc, person, somebody);
}

void episodes_clear(struct alerts *a)
{
	struct loose_episode *loose, *next;

	HASH_ITER (hh, a->loose_episodes, loose, next) {
		deferred_free(loose->closings);
		free_loose(a, loose);
	}
	former_alerts_clear(a);
}
