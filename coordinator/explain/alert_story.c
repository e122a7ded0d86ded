// SPDX-License-Identifier: MIT
/*
 * See the header. Where a member is missing (in an old alert, or one for a customer) its sentence
 * is left out; that is no error.
 */
#include "coordinator/explain/alert_story.h"

#include "coordinator/explain/rule_words.h"
#include "proto/alert_view.h"
#include "proto/base/buf.h"
#include "proto/base/json_edit.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <string.h>

#define WORDS_MAX_BYTES ((size_t)16 * 1024)

static int int_of(const json_t *object, const char *name)
{
	return (int)json_integer_value(json_object_get(object, name));
}

static bool is(const json_t *object, const char *name, const char *text)
{
	return text_same(member_text(object, name), text);
}

/* A text that does not fit is cut; names and reasons have ceilings of their own. */
#define say(words, ...) ((void)!buf_printf((words), __VA_ARGS__))

/* ---- who said what */

static bool is_one_of(const json_t *vote, const json_t *other)
{
	const char *a = member_text(vote, "reason"), *b = member_text(other, "reason");

	return a && b && strcmp(a, b) == 0 && is(other, "verdict", "down") &&
	       is(other, "fate", "counted");
}

static bool was_named_before(const json_t *votes, size_t i)
{
	for (size_t k = 0; k < i; k++)
		if (is_one_of(json_array_get(votes, i), json_array_get(votes, k)))
			return true;
	return false;
}

/* "tokyo-1, osaka-1 (tcp.refused); paris-1 (tcp.timeout)": the counted votes that say down. */
static void say_who(struct buf *words, const json_t *votes)
{
	const char *between = ": ";
	json_t *vote, *other;
	size_t i, k;

	json_array_foreach (votes, i, vote) {
		if (!is_one_of(vote, vote) || was_named_before(votes, i))
			continue;
		json_array_foreach (votes, k, other) {
			if (k < i || !is_one_of(vote, other))
				continue;
			say(words, "%s%s", between,
				member_text(other, "probe") ? member_text(other, "probe") : "?");
			between = ", ";
		}
		say(words, " (%s)", member_text(vote, "reason"));
		between = "; ";
	}
}

/* ---- why it opened */

static void say_reason(struct buf *words, const json_t *reason)
{
	const char *text = member_text(reason, "text"), *code = member_text(reason, "code");

	if (text)
		say(words, ". Seen: %s", text);
	if (code)
		say(words, " (%s)", code);
	if (json_is_true(json_object_get(reason, "blocked")))
		say(words, ". All seats were refused, so the probes may be blocked");
}

static void say_rounds(struct buf *words, int rounds)
{
	if (rounds == 1)
		say(words, ", confirmed by a round of checks");
	else if (rounds > 1)
		say(words, ", in each of %d rounds", rounds);
	else
		say(words, ", by scheduled checks");
}

static void why_down(struct buf *words, const json_t *e)
{
	const json_t *quorum = json_object_get(e, "quorum");

	say(words, "it is DOWN: %d of %d seats voted down, %d are needed",
		int_of(json_object_get(quorum, "counted"), "down"), int_of(quorum, "seats"),
		int_of(quorum, "down"));
	say_rounds(words, int_of(quorum, "rounds"));
	say_who(words, json_object_get(e, "votes"));
	say_reason(words, json_object_get(e, "reason"));
}

static void why_regional(struct buf *words, const json_t *e)
{
	const json_t *quorum = json_object_get(e, "quorum");

	int down = int_of(json_object_get(quorum, "counted"), "down");

	say(words, "%d of %d seats kept voting down, ", down, int_of(quorum, "seats"));
	if (down < int_of(quorum, "down"))
		say(words, "fewer than the %d that make it DOWN", int_of(quorum, "down"));
	else
		say(words, "but other checks did not confirm an outage");
	say_who(words, json_object_get(e, "votes"));
	say_reason(words, json_object_get(e, "reason"));
}

static void why_undetermined(struct buf *words, const json_t *e)
{
	const json_t *quorum = json_object_get(e, "quorum"),
		     *counted = json_object_get(quorum, "counted");

	say(words,
		"the state was undetermined: of %d seats %d voted up (%d are needed), %d voted down (%d are needed), %d were silent",
		int_of(quorum, "seats"), int_of(counted, "up") + int_of(counted, "warning"),
		int_of(quorum, "up"), int_of(counted, "down"), int_of(quorum, "down"),
		int_of(counted, "absent") + int_of(counted, "split"));
}

static void why_threshold(struct buf *words, const json_t *e)
{
	const json_t *quorum = json_object_get(e, "quorum");

	say(words, "%d or more of %d seats saw it cross its threshold", int_of(quorum, "down"),
		int_of(quorum, "seats"));
	say_reason(words, json_object_get(e, "reason"));
}

/* The reason alone says everything. */
static void why_told(struct buf *words, const json_t *e)
{
	const char *text = member_text(json_object_get(e, "reason"), "text");

	say(words, "%s", text ? text : "no reason was recorded");
}

/* The budget, which follows the semicolon, would be out of date in a story. */
static void why_objective(struct buf *words, const json_t *e)
{
	const char *text = member_text(json_object_get(e, "reason"), "text");

	if (text)
		say(words, "%.*s", (int)strcspn(text, ";"), text);
	else
		why_told(words, e);
}

static void say_why(struct buf *words, const json_t *e)
{
	static void (*const own[ALERT_KIND_COUNT + 1])(struct buf * words, const json_t *e) = {
		[ALERT_DOWN] = why_down,
		[ALERT_REGIONAL] = why_regional,
		[ALERT_UNDETERMINED] = why_undetermined,
		[ALERT_OBJECTIVE] = why_objective,
	};
	enum alert_kind kind = alert_view_of(e).kind;

	if (own[kind])
		own[kind](words, e);
	else if (alert_traits(kind)->crosses_limit)
		why_threshold(words, e);
	else if (kind != ALERT_KIND_COUNT)
		why_told(words, e);
}

/* ---- the story */

struct story {
	json_t *entries;
	struct buf words; /* of the next entry */
};

/* Makes the words an entry if the event has happened, that is if AT is set. */
static void add(struct story *s, const char *at)
{
	if (at)
		json_array_append_new(s->entries,
			json_pack("{s:s, s:s}", "at", at, "words", buf_text(&s->words)));
	buf_reset(&s->words);
}

static void tell_opening(struct story *s, const json_t *alert, const json_t *opening)
{
	int64_t held_ms = json_integer_value(json_object_get(alert, "held_ms"));

	say(&s->words, "the first check that showed it began");
	add(s, member_text(alert, "started_at"));
	say(&s->words, "opened: %s %s", member_text(opening, "severity"),
		member_text(opening, "kind"));
	if (held_ms >= 1000)
		say(&s->words, ", after it had been held back for %lld s",
			(long long)(held_ms / 1000));
	add(s, member_text(alert, "opened_at"));
}

static void tell_change(struct story *s, const json_t *alert)
{
	say(&s->words, "changed, now %s %s, because ", member_text(alert, "severity"),
		member_text(alert, "kind"));
	say_why(&s->words, alert);
	add(s, member_text(alert, "changed_at"));
}

static void tell_act(
	struct story *s, const json_t *alert, const char *at, const char *by, const char *what)
{
	const char *who = by ? member_text(alert, by) : NULL;

	say(&s->words, "%s%s%s", what, who ? " by " : "", who ? who : "");
	add(s, member_text(alert, at));
}

/* A close by hand while the cause of the alert goes on. */
static void say_closed_by(struct buf *words, const json_t *alert, const char *by)
{
	bool accepts = alert_traits(alert_view_of(alert).kind)->close_accepts;

	say(words, "closed manually by %s, %s", by,
		accepts ? "which accepted the new value" : "while its cause persisted");
}

/* What people did before the alert was reopened. */
static void tell_past_acts(struct story *s, const json_t *alert)
{
	json_t *act;
	size_t i;

	json_array_foreach (json_object_get(alert, "past_acts"), i, act) {
		if (is(act, "what", "closed"))
			say_closed_by(&s->words, alert, member_text(act, "by"));
		else
			say(&s->words, "%s by %s", member_text(act, "what"),
				member_text(act, "by"));
		add(s, member_text(act, "at"));
	}
}

static void tell_comments(struct story *s, const json_t *alert)
{
	json_t *comment;
	size_t i;

	json_array_foreach (json_object_get(alert, "comments"), i, comment) {
		say(&s->words, "%s: %s", member_text(comment, "by"), member_text(comment, "text"));
		add(s, member_text(comment, "at"));
	}
}

static void tell_reminders(struct story *s, const json_t *alert)
{
	int n = int_of(alert, "reminders");

	if (n == 1)
		say(&s->words, "the reminder was sent");
	else
		say(&s->words, "the last of %d reminders was sent", n);
	add(s, member_text(alert, "reminded_at"));
}

static void say_recovery(struct buf *words, const json_t *alert)
{
	const json_t *quorum = json_object_get(json_object_get(alert, "recovery"), "quorum"),
		     *counted = json_object_get(quorum, "counted");

	say(words, "closed, because its cause ended");
	if (!quorum || alert_view_of(alert).kind != ALERT_DOWN)
		return;
	say(words, ": %d of %d seats voted up, %d are needed, and %d voted down",
		int_of(counted, "up") + int_of(counted, "warning"), int_of(quorum, "seats"),
		int_of(quorum, "up"), int_of(counted, "down"));
	say_rounds(words, int_of(quorum, "rounds"));
}

static void tell_close(struct story *s, const json_t *alert)
{
	const char *by = member_text(alert, "closed_by"),
		   *because = member_text(alert, "closed_because");

	if (by)
		say_closed_by(&s->words, alert, by);
	else if (because)
		say(&s->words, "closed, because %s", because);
	else
		say_recovery(&s->words, alert);
	add(s, member_text(alert, "closed_at"));
}

/* All times have the same format, so they can be compared as texts. */
static void sort(json_t *story)
{
	for (size_t i = 1; i < json_array_size(story); i++)
		for (size_t k = i; k > 0; k--) {
			json_t *a = json_array_get(story, k - 1), *b = json_array_get(story, k);
			if (strcmp(member_text(a, "at"), member_text(b, "at")) <= 0)
				break;
			json_incref(a);
			json_array_set(story, k - 1, b);
			json_array_set_new(story, k, a);
		}
}

/* ---- the whole */

/*
 * The state in which the alert opened. An alert that has never changed has it in its own members.
 */
static json_t *evidence_of(const json_t *alert, const char *at)
{
	static const char *const members[] = {
		"kind", "severity", "reason", "quorum", "votes", NULL};
	json_t *out = json_pack("{s:O*}", "at", json_object_get(alert, at));

	json_object_update_new(out, json_pick(alert, members));
	return out;
}

/*
 * Only decisions about a monitor come from votes of seats; the other kinds of alerts have other
 * counts.
 */
static json_t *outlook_of(const json_t *opening)
{
	const json_t *quorum = json_object_get(opening, "quorum"),
		     *counted = json_object_get(quorum, "counted");
	struct quorum_rule rule = {
		int_of(quorum, "seats"), int_of(quorum, "down"), int_of(quorum, "up")};
	struct tally tally = {.down = int_of(counted, "down"),
		.up = int_of(counted, "up"),
		.warning = int_of(counted, "warning"),
		.split = int_of(counted, "split"),
		.absent = int_of(counted, "absent")};
	int sum = tally.down + tally.up + tally.warning + tally.split + tally.absent;

	if (!alert_traits(alert_view_of(opening).kind)->counts_down || rule.seats < 1 ||
		sum != rule.seats || rule.down < 1 || rule.down > rule.seats || rule.up < 1 ||
		rule.up > rule.seats)
		return json_array();
	return outlook_json(&rule, &tally);
}

static json_t *head_of(const json_t *alert)
{
	static const char *const members[] = {"id", "case", "organization", "kind", "state",
		"severity", "monitor", "probe", "objective", "reason", "started_at", "opened_at",
		"closed_at", "url", "paths", "picture", "reaches_nobody", "follows_outages",
		"muted_until", "delayed_until", NULL};

	return json_pick(alert, members);
}

json_t *alert_story(const json_t *alert)
{
	json_t *kept = json_object_get(alert, "opening"), *opening;
	bool changed = member_text(alert, "changed_at") != NULL;
	struct story s = {.entries = json_array()};

	opening = kept ? json_incref(kept) : evidence_of(alert, "opened_at");
	buf_init(&s.words, WORDS_MAX_BYTES);
	tell_opening(&s, alert, opening);
	tell_change(&s, alert);
	tell_act(&s, alert, "acknowledged_at", "acknowledged_by", "acknowledged");
	tell_act(&s, alert, "action_requested_at", "action_requested_by", "action requested");
	tell_past_acts(&s, alert);
	tell_comments(&s, alert);
	tell_reminders(&s, alert);
	tell_act(&s, alert, "reopened_at", "reopened_by", "reopened");
	tell_close(&s, alert);
	sort(s.entries);
	say(&s.words, "It opened because ");
	say_why(&s.words, opening);
	say(&s.words, ".");
	json_t *out = json_pack("{s:o, s:s, s:o, s:o, s:o, s:o, s:O?}", "alert", head_of(alert),
		"sentence", buf_text(&s.words), "story", s.entries, "outlook", outlook_of(opening),
		"opening", opening, "latest",
		changed ? evidence_of(alert, "changed_at") : json_null(), "closing",
		json_object_get(alert, "recovery"));
	buf_clear(&s.words);
	return out;
}
