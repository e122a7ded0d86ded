// SPDX-License-Identifier: MIT
/* The laws `reached`, `spared` and `current`: what must arrive, what must not, and what it says. */
#include "tests/whole/last_mile/laws.h"

#include "proto/base/text.h"

#include <string.h>

#define RETRY_S 65 /* an attempt that hangs, and the wait for the next one */
#define VOTES_S (UNDETERMINED_S + SLACK_S) /* after a start, steps wait for votes */

/* ---- mail, SMS and chat */

/* Before an alert wakes the next person, the digest in which it waits for the previous one is sent. */
static bool is_handing_on(const struct court *c, enum way way)
{
	enum way next = way_of(!way_person(way), BY_SMS);

	for (int m = 0; m < MONITORS; m++)
		if (needs_lately(c, m, way) && needs_lately(c, m, next) &&
			(c->now_s <= c->trouble[m].tie[next].counts_s + 2 * SLACK_S ||
				c->now_s <= c->passed_on_s + 1))
			return true;
	return false;
}

static void judge_text(struct court *c, enum way way, const char *text)
{
	unsigned named = reading_monitors(text);
	const struct line *line = &c->line[way];
	bool report = reading_is_about_channel(text), over = true;

	if (way == WAY_CLINIC)
		court_require(c, LAW_SPARED,
			!(named & ~BIT(WIKI)) && !strstr(text, "yuki") && !strstr(text, "ken."),
			"the customer learns of the operator's monitors or people");
	if (way_medium(way) == BY_SMS)
		court_require(c, LAW_SPARED,
			!strstr(text,
				way_person(way) ? "Acknowledged by ken:" : "Acknowledged by yuki:"),
			"%s reports the person's own key press", way_names[way]);
	bool overtakes = needs_wakes(way) &&
			 ((line->informed && reading_alarms(text)) || is_handing_on(c, way));
	/*
	 * As soon as a provider accepts one of the messages that have failed, all of them are sent.
	 * A retry that succeeds begins no digest period.
	 */
	if (!overtakes && !line->repeats && c->now_s > line->failed_s + SLACK_S &&
		line->accepted_s != line->failed_s)
		court_require(c, LAW_SPARED,
			report || c->now_s + SLACK_S >= line->accepted_s + DIGEST_S,
			"%s gets two messages within %d s", way_names[way],
			c->now_s - line->accepted_s);
	if (report || line->repeats)
		return;
	for (int m = 0; m < MONITORS; m++) {
		const struct trouble *t = &c->trouble[m];
		if (!(named & BIT(m)))
			continue;
		court_require(c, LAW_SPARED,
			needs_lately(c, m, way) || t->tie[way].may_know || t->tie[way].may_close,
			"%s gets a message about %s, which does not need it", way_names[way],
			monitor_names[m]);
		over &= !t->open && c->now_s > t->closed_s + SLACK_S;
	}
	if (named && over)
		court_require(c, LAW_CURRENT, reading_says_over(text),
			"%s hears of an outage, but not that it is over", way_names[way]);
}

/* A text that names a monitor may be the closing of its last alert, or a report that mentions the present one. */
static void take_text(struct court *c, enum way way, enum service service, const char *text)
{
	unsigned named = reading_monitors(text);
	bool report = reading_is_about_channel(text);

	if (service == SERVICE_WORKS)
		judge_text(c, way, text);
	for (int m = 0; m < MONITORS; m++) {
		struct trouble *t = &c->trouble[m];
		struct tie *tie = &t->tie[way];
		if (!(named & BIT(m)))
			continue;
		tie->refused = service >= SERVICE_DENIES;
		tie->missed |= service != SERVICE_WORKS;
		if (service == SERVICE_WORKS || service == SERVICE_HANGS)
			*(t->open ? &tie->may_know : &tie->may_close) = true;
		if (service == SERVICE_REJECTS) { /* a dead letter is not retried */
			tie->has = true;
			tie->owed = false;
		}
		if (service != SERVICE_WORKS)
			continue;
		tie->knows |= t->open && !report && !tie->may_close &&
			      !(c->line[way].repeats && reading_says_over(text));
		tie->has = true;
		tie->owed = false;
		/* After a failure, the closings of several alerts of a monitor may come one by one. */
		tie->may_close &= report || c->line[way].failing ||
				  c->now_s <= c->line[way].failed_s + SLACK_S ||
				  c->now_s <= t->closed_s + SLACK_S;
		tie->waiting_s = 0;
	}
}

/* ---- calls; the request for one does not show what it is about */

static void take_ring(struct court *c, enum way way, enum service service)
{
	struct line *line = &c->line[way];
	bool needed = false, wanted = false;

	if (line->calling && line->pressed)
		keys_end_call(c, way);
	line->about = line->named = 0;
	for (int m = 0; m < MONITORS; m++) {
		struct tie *tie = &c->trouble[m].tie[way];
		if (!needs_lately(c, m, way))
			continue;
		needed = true;
		wanted |= !tie->declined && tie->calls < CALLS_EACH;
		line->about |= BIT(m);

		tie->refused = service >= SERVICE_DENIES;
		tie->has |= service == SERVICE_REJECTS;
	}
	if (service != SERVICE_WORKS)
		return;
	court_require(
		c, LAW_SPARED, !line->calling, "%s is called during another call", way_names[way]);
	if (!needs_has_report(c)) {
		court_require(c, LAW_SPARED, needed, "%s is called, but no alert needs that",
			way_names[way]);
		court_require(c, LAW_SPARED, wanted,
			"%s is called again after key 2, or after the last call", way_names[way]);
	}
	if (c->world.given[GIVEN_INTERVAL_S] != INTERVAL_S)
		court_require(c, LAW_CURRENT,
			c->trouble[WIKI].open == (c->world.site[WIKI] != SITE_UP),
			"%s is called with an outdated state of the wiki", way_names[way]);
	keys_begin_call(c, way);
}

/* ---- PagerDuty, as the documents of its Events API v2 describe it */

static struct incident *find_incident(struct court *c, const char *key)
{
	for (struct incident *i = c->incident; i < c->incident + c->n_incidents; i++)
		if (i->state != INCIDENT_RESOLVED && strcmp(i->key, key) == 0)
			return i;
	return NULL;
}

/* Only a new incident notifies somebody: a trigger for an open one is added to its log, and does not undo an acknowledgement. */
static void take_pager_event(struct court *c, const json_t *event)
{
	const char *key = value_text(event, "dedup_key", ""),
		   *action = value_text(event, "event_action", "");
	struct incident *incident = find_incident(c, key);
	int monitor = world_find(monitor_names, value_text(event, "payload.source", ""));

	if (incident && strcmp(action, "trigger") != 0)
		incident->state =
			strcmp(action, "resolve") == 0 ? INCIDENT_RESOLVED : INCIDENT_ACKNOWLEDGED;
	if (incident || strcmp(action, "trigger") != 0)
		return;
	ensure(c->n_incidents < INCIDENTS_MAX);
	c->incident[c->n_incidents++] = (struct incident){key, monitor, INCIDENT_TRIGGERED};
	court_require(c, LAW_SPARED,
		monitor == -1 ? needs_has_report(c) : needs_lately(c, monitor, WAY_PAGER),
		"PagerDuty pages for %s, which does not need it",
		monitor == -1 ? key : monitor_names[monitor]);
}

static bool has_incident(const struct court *c, int monitor, bool triggered)
{
	for (const struct incident *i = c->incident; i < c->incident + c->n_incidents; i++)
		if (i->monitor == monitor && (triggered ? i->state == INCIDENT_TRIGGERED
							: i->state != INCIDENT_RESOLVED))
			return true;
	return false;
}

void delivery_take(struct court *c, const json_t *entry)
{
	enum way way = (enum way)value_int(entry, "way", 0);
	enum service service = (enum service)value_int(entry, "service", 0);
	struct line *line = &c->line[way];

	/* After a restart, the repetition of a successful retry is followed by the other retries. */
	if (line->repeats && line->accepted_s == line->failed_s)
		line->failed_s = c->now_s;
	if (way_medium(way) == BY_PHONE)
		take_ring(c, way, service);
	else if (way != WAY_PAGER)
		take_text(c, way, service, value_text(entry, "text", ""));
	else if (service == SERVICE_WORKS)
		take_pager_event(c, json_object_get(entry, "event"));
	if (service != SERVICE_WORKS || line->failing)
		line->failed_s = c->now_s;
	line->failing = service != SERVICE_WORKS;
	if (service == SERVICE_WORKS) {
		line->accepted_s = c->now_s;
		line->repeats = false;
		const char *text = value_text(entry, "text", "");
		line->informed = !reading_alarms(text) || reading_is_about_channel(text) ||
				 strstr(text, "Changed: ");
	}
}

/* ---- what is overdue */

/* What WAY has to get about MONITOR; NULL: nothing. Steps wait while a recovery is observed, so the site must still fail. */
static const char *find_due(const struct court *c, int monitor, enum way way)
{
	const struct trouble *t = &c->trouble[monitor];
	const struct tie *tie = &t->tie[way];
	bool due = tie->needed_s == c->now_s && needs_step(c, monitor, way, true) &&
		   c->world.site[monitor] != SITE_UP;

	if (t->open ? tie->stays_woken : needs_wakes(way) && c->now_s < t->over_s)
		return NULL;
	if (way != WAY_PAGER)
		return tie->owed ? "the end of the alert" : due && !tie->has ? "the alert" : NULL;
	if (!t->open)
		return has_incident(c, monitor, false) ? "the end of the alert" : NULL;
	if (t->acknowledged)
		return has_incident(c, monitor, true) ? "the acknowledgement" : NULL;
	return due && !has_incident(c, monitor, true) ? "an incident that pages for the alert"
						      : NULL;
}

static bool is_ready(const struct court *c, enum way way)
{
	const struct line *line = &c->line[way];

	return c->world.service[way] == SERVICE_WORKS && !line->calling &&
	       c->now_s >= c->world.started_s + VOTES_S &&
	       (!line->failing || c->now_s >= line->working_s + RETRY_S);
}

void delivery_each_second(struct court *c)
{
	for (enum way way = 0; way < WAYS; way++) {
		int limit_s = (way == WAY_PAGER ? 0 : DIGEST_S) + 3 * SLACK_S;
		for (int m = 0; m < MONITORS; m++) {
			struct tie *tie = &c->trouble[m].tie[way];
			const char *due = find_due(c, m, way);
			tie->waiting_s = due && is_ready(c, way) ? tie->waiting_s + 1 : 0;
			if (due)
				court_require(c, LAW_REACHED, tie->waiting_s <= limit_s,
					"%s does not get %s of %s", way_names[way], due,
					monitor_names[m]);
		}
	}
}
