// SPDX-License-Identifier: MIT
/* Reads from the requests to PagerDuty and ntfy who is woken for what, and who is told that it is over. */
#include "tests/whole/waking/bench.h"

#include "proto/base/text.h"
#include "tests/whole/message.h"

#include <string.h>
#include <sys/param.h>

static enum problem problem_of(const struct message *m)
{
	if (m->kind == KIND_SLOW)
		return PROBLEM_THRESHOLD;
	return m->kind == KIND_UNDETERMINED && m->severity != LEVEL_CRITICAL ? PROBLEM_NO_VOTES
									     : PROBLEM_OUTAGE;
}

static bool is_about_monitor(const struct message *m)
{
	return m->subject >= 0 && m->subject < MONITORS;
}

/* ---- PagerDuty: only a trigger whose key has no open incident pages */

static bool is_event(const json_t *event, const char *action, const char *key)
{
	return text_same(value_text(event, "event_action", ""), action) &&
	       text_same(value_text(event, "dedup_key", ""), key);
}

/* An incident that is resolved only to make way for the next one tells nobody that it is over. */
static bool is_replaced(const json_t *record, size_t index, const char *key, int monitor)
{
	int64_t until_ms = value_int(json_array_get(record, index), "at_ms", 0) + 1000;
	const json_t *entry;

	while ((entry = json_array_get(record, ++index)) &&
		value_int(entry, "at_ms", 0) <= until_ms)
		if (is_event(json_object_get(entry, "event"), "trigger", key) ||
			text_same(value_text(entry, "event.payload.source", ""),
				monitor_names[monitor]))
			return true;
	return false;
}

/* Whether the incident KEY has just paged for another monitor, during the failure of C. */
static bool has_just_paged(const struct bench *b, const struct concern *c, const char *key)
{
	int from_s = MAX(b->now_s - CHECKS_S, b->target[c->monitor].may_fail_from_s);

	for (int m = 0; m < MONITORS; m++) {
		const struct concern *other = &b->concern[PAGER][m][c->problem];
		if (other->is_woken && !other->is_resolved_by_hand && text_same(other->key, key) &&
			other->woken_at_s >= from_s)
			return true;
	}
	return false;
}

static void read_trigger(json_t *event, struct message m[MESSAGES_MAX])
{
	json_t *entry = json_pack("{s:i, s:O}", "to", TO_PAGER, "body", event);

	(void)message_read(entry, m);
	json_decref(entry);
	m->subject = world_find(monitor_names, value_text(event, "payload.source", ""));
}

static void take_trigger(struct bench *b, json_t *event, const char *key)
{
	struct message m[MESSAGES_MAX];
	bool pages = !json_object_get(b->incidents, key);

	read_trigger(event, m);
	if (pages)
		json_object_set_new(b->incidents, key, json_integer(b->now_s));
	if (!is_about_monitor(m))
		return;
	if (problem_of(m) == PROBLEM_NO_VOTES) {
		struct concern *outage = &b->concern[PAGER][m->subject][PROBLEM_OUTAGE];
		if (pages) {
			pages_judge_length(b, outage);
			outage->no_votes_paged_s = b->now_s;
		}
		return;
	}
	struct concern *c = &b->concern[PAGER][m->subject][problem_of(m)];
	bool is_reminder = c->is_woken && text_same(c->key, key) &&
			   strstr(value_text(event, "payload.summary", ""), "Reminder");
	int opened_s = (int)json_integer_value(json_object_get(b->incidents, key));
	/* A page stands only for the failures that had begun by then. */
	bool joins =
		opened_s >= b->target[c->monitor].may_be_down_from_s && opened_s > c->woken_at_s;

	if (pages && !c->is_woken)
		bench_require(b, c, LAW_ALIKE, !has_just_paged(b, c, key),
			"a shared incident pages again for another of its monitors");
	if (pages)
		pages_judge(b, c, is_reminder);
	if (!is_reminder && (pages || joins)) {
		pages_note(b, c);
		c->key = key;
	}
	if (text_same(c->key, key))
		c->reminded_s = 0;
}

static void take_resolve(struct bench *b, const char *key, const json_t *record, size_t index)
{
	json_object_del(b->incidents, key);
	for (int m = 0; m < MONITORS; m++)
		for (enum problem p = 0; p < PROBLEMS; p++)
			if (text_same(b->concern[PAGER][m][p].key, key) &&
				!(p == PROBLEM_OUTAGE && is_replaced(record, index, key, m)))
				endings_take(b, &b->concern[PAGER][m][p]);
}

static void take_failed_request(struct bench *b, json_t *event)
{
	if (text_same(value_text(event, "event_action", ""), "trigger")) {
		struct message m[MESSAGES_MAX];
		b->has_page_failed = true;
		read_trigger(event, m);
		/* The request may have opened an incident. */
		if (is_about_monitor(m) && problem_of(m) == PROBLEM_NO_VOTES)
			b->concern[PAGER][m->subject][PROBLEM_OUTAGE].no_votes_paged_s = b->now_s;
	}
	for (int m = 0; m < MONITORS; m++) {
		struct concern *c = &b->concern[PAGER][m][PROBLEM_OUTAGE];
		c->is_half_replaced |= c->is_woken && is_event(event, "resolve", c->key);
	}
}

/* ---- ntfy: a loud message wakes */

/* A digest is loud for any of its items, so the one with the best claim is judged. */
static int claim_of(const struct bench *b, const struct concern *c, bool is_reminder)
{
	const struct target *t = &b->target[c->monitor];
	int lasted_s = c->problem == PROBLEM_OUTAGE ? t->unmuted.until_s - t->unmuted.from_s
						    : t->may_crawl_s;

	return (lasted_s >= bench_wait_s(b)) + (!c->is_woken || c->is_vague || is_reminder) +
	       !c->was_left_out + !t->is_covered + !bench_is_muted(b, c->monitor);
}

static void take_loud_items(struct bench *b, struct concern **items, int n, bool is_reminder)
{
	const struct concern *best = items[0];
	bool is_mixed = false;

	for (int i = 1; i < n; i++) {
		is_mixed |= items[i]->problem != best->problem ||
			    world_server(&b->world, items[i]->monitor) !=
				    world_server(&b->world, best->monitor);
		if (claim_of(b, items[i], is_reminder) > claim_of(b, best, is_reminder))
			best = items[i];
	}
	pages_judge(b, best, is_reminder);
	for (int i = 0; i < n; i++) {
		items[i]->reminded_s = 0;
		items[i]->alarmed_at_s = b->now_s;
		/* A digest may be loud for a worse failure instead. */
		if (is_reminder && n > 1)
			items[i]->had |= b->target[items[i]->monitor].had;
		if (is_reminder && items[i]->is_woken)
			continue;
		/* An undetermined alert that becomes critical again wakes by itself too. */
		bool returns = n > 1 && items[i]->is_woken && b->no_quorum_at_s > b->quorum_at_s;
		bool is_early = n > 1 && !items[i]->is_woken &&
				b->target[items[i]->monitor].failing_s < bench_wait_s(b);
		pages_note(b, items[i]);
		items[i]->was_included |= is_early;
		items[i]->is_vague = is_mixed || returns || bench_is_muted(b, items[i]->monitor);
	}
}

/* The recovery of a monitor whose flapping alert stays open. */
static bool works_again(const struct message *m, const char *text)
{
	char alone[2 * NAME_SIZE], listed[2 * NAME_SIZE];

	snprintf(alone, sizeof(alone), "%s works again but", m->name);
	snprintf(listed, sizeof(listed), "%s: flapping, works again", m->name);
	return m->kind == KIND_FLAPPING && m->event == EVENT_UPDATE &&
	       (strstr(text, alone) || strstr(text, listed));
}

static bool is_listed_as_acknowledged(const struct message *m, const char *text)
{
	char words[NAME_SIZE];

	snprintf(words, sizeof(words), "%s, acknowledged", m->case_id);
	return strstr(text, words);
}

static bool says_over(const struct message *m)
{
	if (m->kind == KIND_SLOW)
		return m->good_news ||
		       (m->severity == LEVEL_WARNING && m->event != EVENT_ACKNOWLEDGED);
	return m->good_news && (m->kind == KIND_DOWN || m->kind == KIND_FLAPPING);
}

/* The row "Changed" of a digest has no severity, and that of a down alert can be unknown. */
static bool may_wake(const struct message *m)
{
	return m->severity == LEVEL_CRITICAL || m->event == EVENT_UPDATE ||
	       (m->kind == KIND_DOWN && m->event == EVENT_OPENING);
}

static void take_push(struct bench *b, const json_t *entry)
{
	struct message all[MESSAGES_MAX];
	struct concern *items[MESSAGES_MAX], *unclear[MESSAGES_MAX];
	int n = message_read(entry, all), n_items = 0, n_unclear = 0;
	bool is_reminder = n > 1 && b->world.with[WITH_REMINDERS]; /* a digest does not say so */

	for (int i = 0; i < n; i++) {
		const char *text = value_text(entry, "body.message", "");
		all[i].acknowledged = is_listed_as_acknowledged(&all[i], text);
		/* An acknowledgement also shows the present state. */
		all[i].good_news |= works_again(&all[i], text) && !all[i].acknowledged;
	}
	if (all->loud)
		b->pushed_at_s = b->now_s;
	for (const struct message *m = all; m < all + n; m++) {
		if (!is_about_monitor(m))
			continue;
		for (enum problem p = 0; p < PROBLEMS && !says_over(m); p++)
			endings_take_hint(b, &b->concern[PUSH][m->subject][p]);
		if (problem_of(m) == PROBLEM_NO_VOTES)
			continue;
		struct concern *c = &b->concern[PUSH][m->subject][problem_of(m)];
		is_reminder |= m->event == EVENT_REMINDER;
		/* The row "Changed" also lists a threshold that has become a warning, which is its end. */
		if (m->kind == KIND_SLOW && m->event == EVENT_UPDATE && m->severity == LEVEL_NONE &&
			c->is_woken && c->is_vague)
			unclear[n_unclear++] = c;
		if (m->event == EVENT_CLOSING && !m->good_news)
			endings_take_withdrawal(b, c);
		if (says_over(m))
			endings_take(b, c);
		else if (all->loud && !m->acknowledged && may_wake(m) &&
			 !(m->repeated && c->is_woken))
			items[n_items++] = c;
	}
	if (n_items > 0)
		take_loud_items(b, items, n_items, is_reminder);
	for (int i = 0; n_items > 1 && i < n_unclear; i++)
		unclear[i]->is_vague = true;
}

void receivers_take(struct bench *b, const json_t *record, size_t index)
{
	const json_t *entry = json_array_get(record, index);
	json_t *event = value_int(entry, "service", 0) == SERVICE_WORKS
				? json_object_get(entry, "event")
				: NULL;
	const char *key = value_text(event, "dedup_key", "");

	if (value_int(entry, "to", 0) == TO_BOSS)
		take_push(b, entry);
	else if (!event)
		take_failed_request(b, json_object_get(entry, "event"));
	else if (is_event(event, "trigger", key))
		take_trigger(b, event, key);
	else if (is_event(event, "resolve", key))
		take_resolve(b, key, record, index);
}
