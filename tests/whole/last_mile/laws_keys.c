// SPDX-License-Identifier: MIT
/* The law `obeyed`: a call offers the keys that do something, and each key does what the call says, and no more. */
#include "tests/whole/last_mile/laws.h"

#include "proto/base/text.h"

#include <string.h>

/* ---- key 1 */

static bool has_one_bit(unsigned set)
{
	return (set & (set - 1)) == 0;
}

/* The people whom the alert of MONITOR has woken, or whom its current step wakes, surely or perhaps. */
static unsigned woken_by(const struct court *c, int monitor, bool surely)
{
	const struct trouble *t = &c->trouble[monitor];
	bool near_handover =
		t->opened_s <= HANDOVER_S + SLACK_S && c->now_s + REGIONAL_DELAY_S >= HANDOVER_S;
	unsigned people = 0;

	for (int person = 0; person < 2; person++) {
		enum way way = way_of(person, BY_PHONE);
		if (needs_step(c, monitor, way, surely) ||
			(!surely && (near_handover || person == needs_on_call(c) ||
					    t->tie[way].needed_s >= t->opened_s)))
			people |= BIT(person);
	}
	return people;
}

/* A cause is an address and a reason within one organization. An alert whose reason has changed may have either cause. */
static bool covers(const struct court *c, const struct cover *cover, int monitor, bool surely)
{
	const struct trouble *t = &c->trouble[monitor];
	int after_s = t->opened_s - cover->at_s;

	if (world_server(&c->world, monitor) != world_server(&c->world, cover->monitor) ||
		last_mile_is_customers(&c->world, monitor) !=
			last_mile_is_customers(&c->world, cover->monitor))
		return false;
	/* An alert that wakes somebody else is not hers. */
	if (woken_by(c, monitor, !surely) & ~(surely ? cover->surely_woken : cover->perhaps_woken))
		return false;
	/* The recovery of an alert on the same server may have ended the cover, and that of the named one has. */
	for (int m = 0; m < MONITORS && after_s > 0; m++) {
		const struct trouble *other = &c->trouble[m];
		if (other->closed_s <= cover->at_s || other->closed_s > t->opened_s + SLACK_S ||
			world_server(&c->world, m) != world_server(&c->world, monitor))
			continue;
		if (surely || (m == monitor && m == cover->monitor &&
				      t->reasons == cover->reasons && has_one_bit(t->reasons)))
			return false;
	}
	if (surely)
		return cover->sure && t->reasons == cover->reasons && has_one_bit(t->reasons) &&
		       t->down == cover->down && after_s < COVER_S - SLACK_S;
	return t->reasons & cover->reasons && after_s <= COVER_S + SLACK_S &&
	       (after_s <= 0 || cover->down || !t->down);
}

static void expect_acknowledgement(struct court *c, struct trouble *t)
{
	if (t->open && !t->acknowledged && t->ack_due_s == NEVER)
		t->ack_due_s = c->now_s;
}

static void press_1(struct court *c, const struct line *line)
{
	unsigned woken = 0;

	for (int m = 0; m < MONITORS; m++)
		woken |= line->named & BIT(m) ? woken_by(c, m, false) : 0;
	for (int m = 0; m < MONITORS; m++) {
		struct trouble *t = &c->trouble[m];
		if (!(line->named & BIT(m)))
			continue;
		ensure(c->n_covers < COVERS_MAX);
		struct cover *cover = &c->cover[c->n_covers++];
		*cover = (struct cover){c->now_s, m, t->reasons, t->down,
			t->open && !t->acknowledged && t->worse_s <= line->placed_s,
			woken_by(c, m, true), woken};
		if (cover->sure)
			expect_acknowledgement(c, t);
		for (int other = 0; other < MONITORS; other++)
			if (covers(c, cover, other, true))
				expect_acknowledgement(c, &c->trouble[other]);
	}
}

void keys_take_opening(struct court *c, int monitor)
{
	struct trouble *t = &c->trouble[monitor];

	for (int i = 0; i < c->n_covers; i++)
		if (c->cover[i].at_s < t->opened_s && covers(c, &c->cover[i], monitor, true))
			expect_acknowledgement(c, t);
	/* The event of the acknowledgement may arrive a second after the messages of the opening. */
	t->covered = t->ack_due_s != NEVER;
}

void keys_take_acknowledgement(struct court *c, int monitor)
{
	struct trouble *t = &c->trouble[monitor];
	bool wanted = t->ack_may_s != NEVER || t->was_acknowledged;

	for (int i = 0; i < c->n_covers; i++)
		wanted |= covers(c, &c->cover[i], monitor, false);
	court_require(c, LAW_OBEYED, wanted,
		"the alert of %s is acknowledged, but no key covers it", monitor_names[monitor]);
	t->covered = t->ack_may_s == NEVER && c->now_s <= t->worse_s + SLACK_S;
	t->ack_may_s = t->ack_due_s = NEVER;
}

/* ---- key 2 */

/* Whether the alert of MONITOR, surely or perhaps, has a step left that reaches somebody else than the person of WAY. */
static bool has_next(const struct court *c, int monitor, enum way way, bool surely)
{
	int backup = needs_backup(c);

	return way_person(way) != backup && !needs_is_handled(c, monitor) &&
	       needs_step(c, monitor, way, surely) &&
	       needs_step(c, monitor, way_of(backup, BY_PHONE), !surely) != 2;
}

/* Key 2 has to work only if each alert of the call has a next person. */
static bool can_pass_on(const struct court *c, enum way way)
{
	const struct line *line = &c->line[way];

	for (int m = 0; m < MONITORS; m++)
		if (line->named & BIT(m) &&
			(!has_next(c, m, way, true) || c->trouble[m].worse_s > line->placed_s))
			return false;
	return line->named != 0;
}

static void press_2(struct court *c, enum way way)
{
	bool passes = c->line[way].offers_2 && can_pass_on(c, way);

	if (c->line[way].offers_2)
		c->passed_on_s = c->now_s;
	for (int m = 0; m < MONITORS; m++) {
		struct trouble *t = &c->trouble[m];
		t->may_be_passed |= c->line[way].about & BIT(m) &&
				    (c->line[way].offers_2 || needs_has_report(c) ||
					    has_next(c, m, way, false));
		if (!(c->line[way].named & BIT(m)))
			continue;
		/* The coordinator can be killed before the call ends. */
		t->tie[way].has |= t->worse_s <= c->line[way].placed_s;
		t->passed |= passes;
		t->tie[way].declined |= passes;
	}
}

/* The menu may be that of the time when the phone began to ring. */
static void judge_menu(struct court *c, enum way way, const char *text)
{
	struct line *line = &c->line[way];
	bool surely = can_pass_on(c, way) && !(line->named & ~line->next_surely),
	     perhaps = line->named & line->next_perhaps;

	line->offers_2 = reading_offers(text, '2');
	line->offers_9 = reading_offers(text, '9');
	for (int m = 0; m < MONITORS; m++)
		perhaps |= line->named & BIT(m) &&
			   (has_next(c, m, way, false) || c->trouble[m].worse_s > line->placed_s);
	court_require(c, LAW_OBEYED, line->offers_2 || !surely, "%s is not offered key 2",
		way_names[way]);
	court_require(c, LAW_OBEYED, !line->offers_2 || perhaps,
		"%s is offered key 2, but there is no next person", way_names[way]);
}

/* ---- a call */

/* An alert that becomes due during the calls for another one waits for the digest period that is running, or that one begins. */
void keys_begin_call(struct court *c, enum way way)
{
	struct line *line = &c->line[way];

	line->calling = true;
	line->answered = line->pressed = line->nine = false;
	line->placed_s = c->now_s;
	line->surely = line->next_surely = line->next_perhaps = 0;
	for (int m = 0; m < MONITORS; m++) {
		if (needs_step(c, m, way, true) &&
			(has_one_bit(line->about) ||
				c->now_s > c->trouble[m].tie[way].counts_s + 2 * DIGEST_S))
			line->surely |= line->about & BIT(m);
		line->next_surely |= has_next(c, m, way, true) ? BIT(m) : 0;
		line->next_perhaps |= has_next(c, m, way, false) ? BIT(m) : 0;
	}
}

static void take_answer(struct court *c, enum way way, const char *text)
{
	struct line *line = &c->line[way];

	line->answered = true;
	line->named = reading_monitors(text);
	if (reading_is_about_channel(text)) {
		court_require(c, LAW_OBEYED, line->named || !strstr(text, "to acknowledge"),
			"%s is offered an acknowledgement without an alert", way_names[way]);
		for (int m = 0; m < MONITORS; m++)
			if (line->named & BIT(m) && strstr(text, "to acknowledge"))
				c->trouble[m].ack_may_s = c->now_s;
		line->about &= line->named;
		line->named = 0;
		line->offers_2 = line->offers_9 = false;
		return;
	}
	for (int m = 0; m < MONITORS; m++) {
		if (!(line->named & BIT(m)))
			continue;
		court_require(c, LAW_SPARED, line->about & BIT(m) || needs_lately(c, m, way),
			"a call to %s names %s, which does not need it", way_names[way],
			monitor_names[m]);
		if (last_mile_is_customers(&c->world, m))
			court_require(c, LAW_CURRENT, strstr(text, CUSTOMER),
				"a call to %s does not name the customer", way_names[way]);
	}
	line->about = line->named;
	judge_menu(c, way, text);
}

static void take_key(struct court *c, enum way way, char key)
{
	struct line *line = &c->line[way];

	line->pressed = true;
	if (key == '1')
		press_1(c, line);
	if (key == '2')
		press_2(c, way);
	if (key == '9' && line->nine && line->offers_9 && line->named) {
		c->actions_due += c->trouble[__builtin_ctz(line->named)].open;
		c->action_s = c->now_s;
	}
	line->nine = key == '9' && !line->nine;
}

void keys_end_call(struct court *c, enum way way)
{
	struct line *line = &c->line[way];

	line->calling = false;
	for (int m = 0; m < MONITORS; m++) {
		struct trouble *t = &c->trouble[m];
		struct tie *tie = &t->tie[way];
		if (!(line->about & BIT(m)) || t->worse_s > line->placed_s)
			continue;
		tie->has = tie->may_know = true;
		/* A call that was ringing when the next step began belongs to the earlier series. */
		tie->calls += line->surely & BIT(m) && line->placed_s >= tie->counts_s;
	}
}

void keys_take_call(struct court *c, const json_t *entry)
{
	enum way way = (enum way)value_int(entry, "call", 0);
	const char *key = value_text(entry, "key", NULL), *text = value_text(entry, "text", NULL);

	/* After a key, the next call may be placed before the last words of this one. */
	if (value_int(entry, "placed_at_ms", 0) / 1000 != c->line[way].placed_s)
		return;
	if (key)
		take_key(c, way, *key);
	else if (!text)
		keys_end_call(c, way);
	else if (!c->line[way].answered)
		take_answer(c, way, text);
}

void keys_each_second(struct court *c)
{
	if (c->now_s < c->world.started_s + 2 * SLACK_S)
		return;
	for (int m = 0; m < MONITORS; m++)
		if (c->trouble[m].open && c->trouble[m].ack_due_s != NEVER)
			court_require(c, LAW_OBEYED, c->now_s <= c->trouble[m].ack_due_s + SLACK_S,
				"key 1 has not acknowledged the alert of %s", monitor_names[m]);
	if (c->actions_due > 0)
		court_require(c, LAW_OBEYED, c->now_s <= c->action_s + SLACK_S,
			"9 9 has requested no action");
}
