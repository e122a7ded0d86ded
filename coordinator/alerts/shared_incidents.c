// SPDX-License-Identifier: MIT
#include "coordinator/alerts/shared_incidents.h"

#include "coordinator/alerts/causes.h"
#include "coordinator/alerts/provider.h"
#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "quorate/minmax.h"

#include <stdlib.h>

/*
 * How long a page also counts for other outages of its host. An outage that was delayed for longer,
 * as by a mute, gets its own page. The value trades duplicate pages against missed ones.
 */
#define PAGE_COVERS_MS (5 * MINUTE_MS)

/* How a monitor fails. It is all zero if the check has got no response. */
struct failure {
	enum reason reason;
	int status;
};

/* Whether an alert keeps its incident open. */
enum standing : uint8_t {
	STANDING_DUE,   /* it would have paged by itself */
	STANDING_EARLY, /* its own wait is not over */
	STANDING_LEFT,  /* it is no longer routed to the pager */
	STANDING_GONE,  /* it was closed by hand */
	STANDING_COUNT,
};

struct shared_incident {
	int64_t key, opened_wall_ms;
	/*
	 * When the incident last paged again. Reset to 0 when one of its alerts has a new page
	 * pending.
	 */
	int64_t repaged_wall_ms;
	int64_t total_paged_wall_ms;  /* the newest page for a total outage on its host */
	int n[ALERT_CLOSED + 1];      /* the number of its alerts in each state */
	int standing[STANDING_COUNT]; /* the same for each standing */
	bool has_lost_alert;
	bool is_partial;          /* one of them has reported a partial outage */
	char *host;               /* "": its alerts have different hosts */
	struct failure *failures; /* with which its alerts have joined, each once */
	size_t n_failures;
	struct cause_member member; /* in alerts.incidents_by_host */
	UT_hash_handle hh;
};

/* The membership of one alert in one incident. */
struct incident_share {
	struct shared_incident *incident;
	enum alert_state state;
	enum standing standing;
	bool is_page_pending; /* the alert's page was retracted, or has to wait */
	struct incident_share *next;
};

static struct shared_incident *find_incident(const struct alerts *a, int64_t key)
{
	struct shared_incident *incident;

	HASH_FIND(hh, a->incidents, &key, sizeof(key), incident);
	return incident;
}

/*
 * The key in alerts.incidents_by_host for the host of ALERT and the recipient ONE. The caller frees
 * it.
 */
static char *host_incidents_key(const struct open_alert *alert, const struct planner_recipient *one)
{
	return mem_printf("%s\n%s\n%u", causes_host(alert), one->channel, one->address);
}

static const struct incident_share *find_share(const struct incident_share *list, int64_t key)
{
	while (list && list->incident->key != key)
		list = list->next;
	return list;
}

static struct failure failure_of(const struct alerts *a, const struct open_alert *alert)
{
	/* The reason of a flapping or undetermined alert is not that of its checks. */
	const char *code = alert_traits(alert->kind)->outage
				   ? nullptr
				   : alerts_outage(a, &alert->subject).reason;
	if (!code)
		code = alert->doc.reason.code;
	enum reason reason = reason_find(code ? code : "");

	if (reason_cause(reason) == REASON_CAUSE_NO_RESPONSE)
		return (struct failure){};
	json_t *observed = json_block_load(&alert->doc.observed);
	struct failure failure = {reason, (int)value_int(observed, "status", 0)};
	json_decref(observed);
	return failure;
}

static bool has_failure(const struct shared_incident *incident, struct failure failure)
{
	for (size_t i = 0; i < incident->n_failures; i++)
		if (incident->failures[i].reason == failure.reason &&
			incident->failures[i].status == failure.status)
			return true;
	return false;
}

static void add_failure(struct shared_incident *incident, struct failure failure)
{
	if (has_failure(incident, failure))
		return;
	incident->failures =
		mem_resize(incident->failures, incident->n_failures + 1, sizeof(failure));
	incident->failures[incident->n_failures++] = failure;
}

/* BEFORE is the share that the new one replaces, or NULL. */
static void add_share(struct alerts *a, struct open_alert *alert,
	const struct planner_recipient *one, const struct incident_share *before)
{
	struct shared_incident *incident = find_incident(a, one->incident);
	struct incident_share *share = mem_alloc(sizeof(*share));

	if (!incident) {
		char *name = host_incidents_key(alert, one);
		incident = mem_alloc(sizeof(*incident));
		incident->key = one->incident;
		incident->opened_wall_ms = one->at_wall_ms;
		incident->host = mem_strdup(causes_host(alert));
		HASH_ADD(hh, a->incidents, key, sizeof(incident->key), incident);
		cause_index_set(&a->incidents_by_host, &incident->member, incident,
			outage_may_be_carried_by(alert->kind) ? name : NULL);
		free(name);
	}
	if (!text_same(incident->host, causes_host(alert)))
		incident->host[0] = '\0';
	incident->opened_wall_ms = min_i64(incident->opened_wall_ms, one->at_wall_ms);
	if (outage_is_partial_kind(alert->kind))
		incident->is_partial = true;
	/* A detached episode has no reason. */
	if (!before && alert->doc.reason.code)
		add_failure(incident, failure_of(a, alert));
	*share = (struct incident_share){.incident = incident,
		.state = provider_state_for_recipient(alert, one),
		.next = alert->shares};
	share->is_page_pending = one->unwoken && share->state == ALERT_OPEN;
	if (share->is_page_pending && !(before && before->is_page_pending))
		incident->repaged_wall_ms = 0;
	share->standing = share->state == ALERT_CLOSED ? STANDING_GONE
			  : one->is_left               ? STANDING_LEFT
			  : one->is_early              ? STANDING_EARLY
						       : STANDING_DUE;
	incident->standing[share->standing]++;
	incident->n[share->state]++;
	alert->shares = share;
}

static void free_share(struct alerts *a, struct incident_share *share)
{
	struct shared_incident *incident = share->incident;

	incident->standing[share->standing]--;
	incident->n[share->state]--;
	free(share);
	if (incident->n[ALERT_OPEN] + incident->n[ALERT_ACKNOWLEDGED] + incident->n[ALERT_CLOSED] >
		0)
		return;
	cause_index_set(&a->incidents_by_host, &incident->member, incident, NULL);
	HASH_DEL(a->incidents, incident);
	free(incident->failures);
	free(incident->host);
	free(incident);
}

void shared_incidents_recount(struct alerts *a, struct open_alert *alert)
{
	struct incident_share *old = alert->shares, *next;

	alert->shares = NULL;
	for (size_t i = 0; alert->history && i < alert->history->n_recipients; i++) {
		const struct planner_recipient *one = &alert->history->recipients[i];
		if (one->incident != 0 && one->notified)
			add_share(a, alert, one, find_share(old, one->incident));
	}
	for (; old; old = next) {
		next = old->next;
		if (!find_share(alert->shares, old->incident->key))
			old->incident->has_lost_alert = true;
		free_share(a, old);
	}
}

/* A change of the routing alone ends no incident: its alerts follow law 2 of planner.h. */
static bool is_abandoned(const struct shared_incident *incident)
{
	return incident->standing[STANDING_DUE] == 0 &&
	       (incident->standing[STANDING_LEFT] == 0 || incident->standing[STANDING_GONE] > 0 ||
		       incident->has_lost_alert);
}

size_t shared_incidents_count_abandoned(const struct open_alert *alert)
{
	size_t n = 0;

	for (const struct incident_share *share = alert->shares; share; share = share->next)
		n += is_abandoned(share->incident);
	return n;
}

void shared_incidents_mark_abandoned(const struct open_alert *alert, struct planner_history *h)
{
	for (size_t i = 0; i < h->n_recipients; i++) {
		const struct incident_share *share =
			find_share(alert->shares, h->recipients[i].incident);
		h->recipients[i].is_abandoned = share && is_abandoned(share->incident);
	}
}

/* Whether a page at PAGED_WALL_MS also counts for the outage O, which is due to page at WALL_MS. */
static bool page_covers_outage(const struct outage *o, int64_t paged_wall_ms, int64_t wall_ms)
{
	/* Prefer since_at_ms, because the outage clock also includes earlier outages. */
	int64_t since_at_ms = o->since_at_ms != 0 ? o->since_at_ms : o->clock.failing_at_ms;

	return since_at_ms != 0 &&
	       paged_wall_ms >= max_i64(clock_to_wall_ms(since_at_ms), wall_ms - PAGE_COVERS_MS);
}

/*
 * Records a page for a total outage in INCIDENT, and with FOR_HOST in all incidents of its host. A
 * partial outage can open several incidents for one host, but becomes total only once.
 */
static void record_total_page(struct shared_incident *incident, bool for_host, int64_t wall_ms)
{
	const struct cause_member *one = &incident->member;

	incident->total_paged_wall_ms = wall_ms;
	for (const struct cause_member *m = one->next; for_host && m && m != one; m = m->next)
		((struct shared_incident *)m->owner)->total_paged_wall_ms = wall_ms;
}

void shared_incidents_merge_repeated_pages(const struct alerts *a, const struct open_alert *alert,
	struct planner_history *next, const struct outage *o)
{
	/* Allow a minute, because the page for a total outage may have waited for a recheck. */
	const struct episode *e = &next->episode;
	bool has_become_total = e->was_total && e->known_wall_ms > e->woken_wall_ms &&
				next->run_wall_ms - e->known_wall_ms < MINUTE_MS;
	int64_t total_wall_ms = has_become_total && o->clock.total_at_ms != 0
					? clock_to_wall_ms(o->clock.total_at_ms)
					: INT64_MAX;

	for (size_t i = 0; i < next->n_recipients; i++) {
		struct planner_recipient *one = &next->recipients[i];
		const struct incident_share *share = find_share(alert->shares, one->incident);
		if (!share || !one->wakes ||
			(one->due != MESSAGE_WAKING && one->due != MESSAGE_UPDATE))
			continue;
		int64_t paged_wall_ms = share->incident->repaged_wall_ms;
		if (paged_wall_ms >= total_wall_ms ||
			share->incident->total_paged_wall_ms >=
				max_i64(total_wall_ms, next->run_wall_ms - PAGE_COVERS_MS) ||
			(share->is_page_pending &&
				page_covers_outage(o, paged_wall_ms, next->run_wall_ms))) {
			one->due = MESSAGE_OPENING;
			one->invites = false;
		} else {
			share->incident->repaged_wall_ms = next->run_wall_ms;
			if (has_become_total)
				record_total_page(share->incident,
					*causes_host(alert) &&
						notify_shares_incidents(a->notify, one->channel),
					next->run_wall_ms);
		}
	}
}

static bool may_be_same_partial_outage(
	const struct shared_incident *incident, const struct outage *o)
{
	if (incident->n[ALERT_OPEN] > 0)
		return incident->is_partial || o->is_partial;
	return incident->is_partial && outage_is_partial_kind(o->view) &&
	       incident->n[ALERT_ACKNOWLEDGED] > 0;
}

/*
 * Returns the key of NEWEST or of another incident of its host, if the page of that incident has
 * described the outage O of ALERT; otherwise 0. The failures of a partial outage vary by chance.
 */
static int64_t find_page_for_same_failure(const struct alerts *a, const struct open_alert *alert,
	const struct outage *o, const struct shared_incident *newest, int64_t wall_ms)
{
	const struct failure failure = failure_of(a, alert);
	const struct shared_incident *incident = newest;

	for (int i = 0; i < CAUSE_VISITS_MAX && (i == 0 || incident != newest); i++) {
		bool is_partial = incident == newest && (incident->is_partial || o->is_partial);
		if (incident->n[ALERT_OPEN] > 0 &&
			page_covers_outage(o, incident->opened_wall_ms, wall_ms) &&
			(is_partial || has_failure(incident, failure)))
			return incident->key;
		incident = incident->member.prev->owner;
	}
	return 0;
}

/*
 * Returns the key of an incident of the host at the recipient ONE, if its page also counts for the
 * outage O of ALERT; otherwise 0.
 */
static int64_t join_earlier_incident(const struct alerts *a, struct open_alert *alert,
	const struct outage *o, struct planner_recipient *one)
{
	char *name = host_incidents_key(alert, one);
	const struct shared_incident *newest = cause_index_newest(a->incidents_by_host, name);

	free(name);
	if (!newest || !*causes_host(alert))
		return 0;
	int64_t key = find_page_for_same_failure(a, alert, o, newest, one->at_wall_ms);
	if (key != 0)
		return key;
	/*
	 * Join also if this partial outage was suspected before the incident opened. Only a few
	 * monitors of a host get extra checks, so the others confirm the same outage much later.
	 */
	if (!may_be_same_partial_outage(newest, o) || o->suspected_at_ms == 0 ||
		clock_to_wall_ms(o->suspected_at_ms) > newest->opened_wall_ms)
		return 0;
	/*
	 * Backdate this page to the incident's, so that an outage that has since become total pages
	 * again.
	 */
	one->wakes_wall_ms = alert->history->episode.known_wall_ms =
		max_i64(newest->opened_wall_ms, newest->repaged_wall_ms);
	alert->history->episode.was_total = false;
	alert->next_wall_ms = 0;
	return newest->key;
}

/*
 * Returns the key of the incident that ALERT joins at the recipient ONE: the leader's
 * (companions.h), or an earlier one. 0: there is none.
 */
static int64_t join_incident_of_cause(const struct alerts *a, struct open_alert *alert,
	const struct outage *o, struct planner_recipient *one)
{
	const struct planner_recipient *leader =
		a->leader ? history_find(a->leader->history, one->channel) : NULL;

	return leader && leader->invites && leader->due == MESSAGE_OPENING
		       ? leader->incident
		       : join_earlier_incident(a, alert, o, one);
}

void shared_incidents_join(struct alerts *a, struct open_alert *alert, const struct outage *o)
{
	const struct episode *e = &alert->history->episode;
	/* An episode that may outlast ALERT needs an incident key, which its later alerts reuse. */
	bool may_outlast = episode_may_outlast_alert(e, o);

	for (size_t i = 0; i < alert->history->n_recipients; i++) {
		struct planner_recipient *one = &alert->history->recipients[i];
		if (one->due != MESSAGE_OPENING || !one->invites ||
			!notify_is_pager(a->notify, one->channel))
			continue;
		bool is_shared = notify_shares_incidents(a->notify, one->channel) &&
				 alert_carries_outage(a, alert);
		one->incident = is_shared ? join_incident_of_cause(a, alert, o, one) : 0;
		one->invites = is_shared && one->incident == 0; /* only a new incident wakes */
		if (one->incident == 0 && (is_shared || may_outlast))
			one->incident = 1 + (int64_t)rand_below(UINT64_C(1) << 52);
	}
}

bool shared_incidents_is_open(const struct alerts *a, int64_t key)
{
	const struct shared_incident *incident = find_incident(a, key);

	return incident && incident->n[ALERT_OPEN] + incident->n[ALERT_ACKNOWLEDGED] > 0;
}

json_t *shared_incidents_encode(
	const struct alerts *a, const struct open_alert *alert, const char *channel)
{
	static const struct shared_incident ended;
	const struct planner_recipient *one = alert ? history_find(alert->history, channel) : NULL;

	if (!one || one->incident == 0)
		return NULL;
	const struct shared_incident *incident = find_incident(a, one->incident);
	if (!incident)
		incident = &ended;
	return json_pack("{s:I, s:i, s:i, s:s*}", "key", (json_int_t)one->incident, "open",
		incident->n[ALERT_OPEN], "acknowledged", incident->n[ALERT_ACKNOWLEDGED], "host",
		incident->host);
}
