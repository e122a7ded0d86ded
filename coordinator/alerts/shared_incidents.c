// SPDX-License-Identifier: MIT
#include "coordinator/alerts/shared_incidents.h"

#include "coordinator/alerts/causes.h"
#include "proto/base/clock.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <sys/param.h>

/* An outage that a mute has held back for longer needs its own page. */
#define JOIN_LATE_MS (5 * MINUTE_MS)

static int64_t new_key(void)
{
	return 1 + (int64_t)rand_below(UINT64_C(1) << 52);
}

void shared_incidents_open(struct alerts *a, struct open_alert *alert, const struct companions *c)
{
	for (size_t i = 0; i < c->channels.n; i++) {
		const char *channel = c->channels.item[i];
		if (!notify_shares_incidents(a->notify, channel))
			continue;
		struct planner_recipient *own = history_find(alert->history, channel);
		int64_t key = new_key();
		for (size_t k = 0; k < c->n; k++) {
			struct planner_recipient *one = history_find(c->alert[k]->history, channel);
			if (one && one->due == MESSAGE_OPENING)
				one->incident = own->incident = key;
		}
	}
}

static bool has_failed_without_quorum(const struct open_alert *alert)
{
	return alert->doc.severity == SEVERITY_CRITICAL &&
	       (alert->kind == ALERT_UNDETERMINED ||
		       (alert->kind == ALERT_DOWN &&
			       alert->doc.opening.kind == ALERT_UNDETERMINED));
}

/* The key of the last incident that an unacknowledged outage of the host of ALERT has triggered for OWN; 0: there is none. */
static int64_t find_newest(
	const struct alerts *a, struct open_alert *alert, const struct planner_recipient *own)
{
	const struct planner_recipient *newest = NULL;

	for (struct open_alert *other = a->open; other && *causes_host(a, alert);
		other = other->hh.next) {
		const struct planner_recipient *one = history_find(other->history, own->channel);
		if (one && one->incident != 0 && one->notified && one->address == own->address &&
			other->doc.state == ALERT_OPEN &&
			text_same(causes_host(a, other), alert->host) &&
			(!newest || one->at_wall_ms > newest->at_wall_ms))
			newest = one;
	}
	return newest ? newest->incident : 0;
}

static bool has_opened_before(
	const struct alerts *a, const char *channel, int64_t key, int64_t wall_ms)
{
	for (const struct open_alert *other = a->open; other; other = other->hh.next) {
		const struct planner_recipient *one = history_find(other->history, channel);
		if (one && one->incident == key && one->at_wall_ms < wall_ms)
			return true;
	}
	return false;
}

void shared_incidents_join(struct alerts *a, struct open_alert *alert)
{
	struct planner_history *h = alert->history;

	if (!has_failed_without_quorum(alert) || alert->clock.failing_at_ms == 0 ||
		HASH_COUNT(a->open) > FRESH_RUNS_MAX)
		return;
	int64_t since_wall_ms =
		MAX(clock_to_wall_ms(alert->clock.failing_at_ms), h->run_wall_ms - JOIN_LATE_MS);
	for (size_t i = 0; i < h->n_recipients; i++) {
		struct planner_recipient *own = &h->recipients[i];
		if (own->due != MESSAGE_OPENING || !own->invites ||
			!notify_shares_incidents(a->notify, own->channel))
			continue;
		int64_t key = find_newest(a, alert, own);
		own->incident = key == 0 || has_opened_before(a, own->channel, key, since_wall_ms)
					? new_key()
					: key;
	}
}

json_t *shared_incidents_encode(
	const struct alerts *a, const struct open_alert *alert, const char *channel)
{
	const struct planner_recipient *own = alert ? history_find(alert->history, channel) : NULL;
	int n[ALERT_CLOSED + 1] = {0};
	const char *host = NULL; /* of the open ones; "": they have several */

	if (!own || own->incident == 0)
		return NULL;
	for (struct open_alert *other = a->open; other; other = other->hh.next)
		for (size_t i = 0; other->history && i < other->history->n_recipients; i++) {
			const struct planner_recipient *one = &other->history->recipients[i];
			if (one->incident != own->incident || !one->notified)
				continue;
			n[other->doc.state]++;
			if (other->doc.state != ALERT_OPEN)
				continue;
			const char *its = causes_host(a, other);
			host = !host || text_same(host, its) ? its : "";
		}
	return json_pack("{s:I, s:i, s:i, s:s*}", "key", (json_int_t)own->incident, "open",
		n[ALERT_OPEN], "acknowledged", n[ALERT_ACKNOWLEDGED], "host", host);
}
