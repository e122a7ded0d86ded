// SPDX-License-Identifier: MIT
/*
 * See the header. Where a member is missing (in an old alert, or one for a customer) its sentence
 * is left out; that is no error.
 */
#include "coordinator/explain/alert_story.h"

#include "coordinator/explain/json.h"
#include "coordinator/explain/rule_words.h"
#include "proto/alert.h"
#include "proto/base/buf.h"
#include "proto/base/json_edit.h"
#include "proto/base/member.h"
#include "proto/base/plural.h"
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

/* The facts with which an alert has opened, or its latest ones. */
struct evidence {
	enum alert_kind kind;
	enum severity severity;
	const struct alert_reason *reason;
	json_t *quorum, *votes;
};

static struct evidence latest_evidence(const struct alert *a)
{
	return (struct evidence){a->kind, a->severity, &a->reason, json_block_load(&a->quorum),
		json_block_load(&a->votes)};
}

/* An alert that has never changed has these facts in its own members. */
static struct evidence first_evidence(const struct alert *a)
{
	const struct alert_opening *o = &a->opening;

	if ((int)o->kind < 0 || (int)o->severity < 0)
		return latest_evidence(a);
	return (struct evidence){o->kind, o->severity, &o->reason, json_block_load(&o->quorum),
		json_block_load(&o->votes)};
}

static void evidence_clear(struct evidence *e)
{
	json_decref(e->quorum);
	json_decref(e->votes);
}

/* "critical down" */
static void say_what(struct buf *words, const struct evidence *e)
{
	say(words, "%s %s", severity_names[e->severity],
		e->kind < ALERT_KIND_COUNT ? alert_kind_names[e->kind] : "alert");
}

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

static void say_reason(struct buf *words, const struct alert_reason *reason)
{
	if (reason->text)
		say(words, ". Seen: %s", reason->text);
	if (reason->code)
		say(words, " (%s)", reason->code);
	if (reason->blocked)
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

static void why_down(struct buf *words, const struct evidence *e)
{
	const json_t *quorum = e->quorum;

	say(words, "it is DOWN: %d of %d seats voted down, %d %s needed",
		int_of(json_object_get(quorum, "counted"), "down"), int_of(quorum, "seats"),
		int_of(quorum, "down"), PLURAL(int_of(quorum, "down"), "is", "are"));
	say_rounds(words, int_of(quorum, "rounds"));
	say_who(words, e->votes);
	say_reason(words, e->reason);
}

static void why_regional(struct buf *words, const struct evidence *e)
{
	const json_t *quorum = e->quorum;

	int down = int_of(json_object_get(quorum, "counted"), "down");

	say(words, "%d of %d seats kept voting down, ", down, int_of(quorum, "seats"));
	if (down < int_of(quorum, "down"))
		say(words, "fewer than the %d that make it DOWN", int_of(quorum, "down"));
	else
		say(words, "but other checks did not confirm an outage");
	say_who(words, e->votes);
	say_reason(words, e->reason);
}

static void why_undetermined(struct buf *words, const struct evidence *e)
{
	const json_t *quorum = e->quorum, *counted = json_object_get(quorum, "counted");

	say(words,
		"the state was undetermined: of %d seats %d voted up (%d are needed), %d voted down (%d are needed), %d were silent",
		int_of(quorum, "seats"), int_of(counted, "up") + int_of(counted, "warning"),
		int_of(quorum, "up"), int_of(counted, "down"), int_of(quorum, "down"),
		int_of(counted, "absent") + int_of(counted, "split"));
}

static void why_threshold(struct buf *words, const struct evidence *e)
{
	const json_t *quorum = e->quorum;

	say(words, "%d or more of %d seats saw it cross its threshold", int_of(quorum, "down"),
		int_of(quorum, "seats"));
	say_reason(words, e->reason);
}

/* The reason alone says everything. */
static void why_told(struct buf *words, const struct evidence *e)
{
	const char *text = e->reason->text;

	say(words, "%s", text ? text : "no reason was recorded");
}

/* The budget, which follows the semicolon, would be out of date in a story. */
static void why_objective(struct buf *words, const struct evidence *e)
{
	const char *text = e->reason->text;

	if (text)
		say(words, "%.*s", (int)strcspn(text, ";"), text);
	else
		why_told(words, e);
}

static void say_why(struct buf *words, const struct evidence *e)
{
	static void (*const own[ALERT_KIND_COUNT + 1])(
		struct buf * words, const struct evidence *e) = {
		[ALERT_DOWN] = why_down,
		[ALERT_REGIONAL] = why_regional,
		[ALERT_UNDETERMINED] = why_undetermined,
		[ALERT_OBJECTIVE] = why_objective,
	};
	enum alert_kind kind = e->kind;

	if (own[kind])
		own[kind](words, e);
	else if (alert_traits(kind)->crosses_limit &&
		 kind != ALERT_CERTIFICATE) /* that needs no quorum */
		why_threshold(words, e);
	else if (kind != ALERT_KIND_COUNT)
		why_told(words, e);
}

/* ---- the story */

struct story {
	json_t *entries;
	struct buf words; /* of the next entry */
};

/* Makes the words an entry if the event has happened, that is if WALL_MS is set. */
static void add(struct story *s, int64_t wall_ms)
{
	if (wall_ms != UNSET)
		json_array_append_new(s->entries, json_pack("{s:o, s:s}", "at", json_time(wall_ms),
							  "words", buf_text(&s->words)));
	buf_reset(&s->words);
}

static void tell_opening(struct story *s, const struct alert *alert, const struct evidence *first)
{
	say(&s->words, "the first check that showed it began");
	add(s, alert->started_wall_ms);
	say(&s->words, "opened: ");
	say_what(&s->words, first);
	if (alert->held_ms >= 1000)
		say(&s->words, ", after it had been held back for %lld s",
			(long long)(alert->held_ms / 1000));
	add(s, alert->opened_wall_ms);
}

static void tell_change(struct story *s, const struct alert *alert)
{
	struct evidence latest = latest_evidence(alert);

	say(&s->words, "changed, now ");
	say_what(&s->words, &latest);
	say(&s->words, ", because ");
	say_why(&s->words, &latest);
	add(s, alert->changed_wall_ms);
	evidence_clear(&latest);
}

static void tell_act(struct story *s, const struct alert_action *action, const char *what)
{
	say(&s->words, "%s%s%s", what, action->by ? " by " : "", action->by ? action->by : "");
	add(s, action->wall_ms);
}

/* A close by hand while the cause of the alert goes on. */
static void say_closed_by(struct buf *words, const struct alert *alert, const char *by)
{
	bool accepts = alert_traits(alert->kind)->close_accepts;

	say(words, "closed manually by %s, %s", by,
		accepts ? "which accepted the new value" : "while its cause persisted");
}

/* What people did before the alert was reopened. */
static void tell_past_acts(struct story *s, const struct alert *alert)
{
	const struct alert_past_action *past = alert->past_actions.item;

	for (size_t i = 0; i < alert->past_actions.n; i++) {
		if (text_same(past[i].what, "closed"))
			say_closed_by(&s->words, alert, past[i].action.by);
		else
			say(&s->words, "%s by %s", past[i].what, past[i].action.by);
		add(s, past[i].action.wall_ms);
	}
}

static void tell_comments(struct story *s, const struct alert *alert)
{
	const struct alert_comment *comments = alert->comments.item;

	for (size_t i = 0; i < alert->comments.n; i++) {
		say(&s->words, "%s: %s", comments[i].action.by, comments[i].text);
		add(s, comments[i].action.wall_ms);
	}
}

static void tell_reminders(struct story *s, const struct alert *alert)
{
	if (alert->reminders > 1)
		say(&s->words, "the last of %lld reminders was sent", (long long)alert->reminders);
	else
		say(&s->words, "the reminder was sent");
	add(s, alert->reminded_wall_ms);
}

static void say_recovery(struct buf *words, const struct alert *alert)
{
	json_t *recovery = json_block_load(&alert->recovery);
	const json_t *quorum = json_object_get(recovery, "quorum"),
		     *counted = json_object_get(quorum, "counted");

	say(words, "closed, because its cause ended");
	if (quorum && alert->kind == ALERT_DOWN) {
		say(words, ": %d of %d seats voted up, %d %s needed, and %d voted down",
			int_of(counted, "up") + int_of(counted, "warning"), int_of(quorum, "seats"),
			int_of(quorum, "up"), PLURAL(int_of(quorum, "up"), "is", "are"),
			int_of(counted, "down"));
		say_rounds(words, int_of(quorum, "rounds"));
	}
	json_decref(recovery);
}

static void tell_close(struct story *s, const struct alert *alert)
{
	say(&s->words, "its cause ended");
	add(s, alert->ended_wall_ms);
	if (alert->closed.by)
		say_closed_by(&s->words, alert, alert->closed.by);
	else if (alert->closed_because)
		say(&s->words, "closed, because %s", alert->closed_because);
	else
		say_recovery(&s->words, alert);
	add(s, alert->closed.wall_ms);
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

/* The latest facts in DOCUMENT, in the form of its "opening". */
static json_t *evidence_json(const json_t *document, int64_t wall_ms)
{
	static const char *const members[] = {
		"kind", "severity", "reason", "quorum", "votes", NULL};
	json_t *out = json_pack("{s:o*}", "at", wall_ms == UNSET ? NULL : json_time(wall_ms));

	json_object_update_new(out, json_pick(document, members));
	return out;
}

/*
 * Only decisions about a monitor come from votes of seats; the other kinds of alerts have other
 * counts.
 */
static json_t *outlook_of(const struct evidence *first)
{
	const json_t *quorum = first->quorum, *counted = json_object_get(quorum, "counted");
	struct quorum_rule rule = {
		int_of(quorum, "seats"), int_of(quorum, "down"), int_of(quorum, "up")};
	struct tally tally = {.down = int_of(counted, "down"),
		.up = int_of(counted, "up"),
		.warning = int_of(counted, "warning"),
		.split = int_of(counted, "split"),
		.absent = int_of(counted, "absent")};
	int sum = tally.down + tally.up + tally.warning + tally.split + tally.absent;

	if (!alert_traits(first->kind)->counts_down || rule.seats < 1 || sum != rule.seats ||
		rule.down < 1 || rule.down > rule.seats || rule.up < 1 || rule.up > rule.seats)
		return json_array();
	return outlook_json(&rule, &tally);
}

static json_t *head_of(const json_t *alert)
{
	static const char *const members[] = {"id", "case", "organization", "kind", "state",
		"severity", "monitor", "probe", "objective", "reason", "started_at", "opened_at",
		"ended_at", "closed_at", "url", "regions", "changes", "paths", "picture",
		"reaches_nobody", "follows_outages", "muted_until", "delayed_until", NULL};

	return json_pick(alert, members);
}

static void tell_all(struct story *s, const struct alert *alert, const struct evidence *first)
{
	tell_opening(s, alert, first);
	tell_change(s, alert);
	tell_act(s, &alert->acknowledged, "acknowledged");
	tell_act(s, &alert->action_requested, "action requested");
	tell_past_acts(s, alert);
	tell_comments(s, alert);
	tell_reminders(s, alert);
	tell_act(s, &alert->reopened, "reopened");
	tell_close(s, alert);
	sort(s->entries);
}

json_t *alert_story(const json_t *document)
{
	json_t *kept = json_object_get(document, "opening");
	struct story s = {.entries = json_array()};
	struct alert alert;

	(void)alert_decode(document, &alert);
	struct evidence first = first_evidence(&alert);
	buf_init(&s.words, WORDS_MAX_BYTES);
	tell_all(&s, &alert, &first);
	say(&s.words, "It opened because ");
	say_why(&s.words, &first);
	say(&s.words, ".");
	json_t *out = json_pack("{s:o, s:s, s:o, s:o, s:o, s:o?, s:o?}", "alert", head_of(document),
		"sentence", buf_text(&s.words), "story", s.entries, "outlook", outlook_of(&first),
		"opening", kept ? json_incref(kept) : evidence_json(document, alert.opened_wall_ms),
		"latest",
		alert.changed_wall_ms != UNSET ? evidence_json(document, alert.changed_wall_ms)
					       : NULL,
		"closing", json_block_load(&alert.recovery));
	buf_clear(&s.words);
	evidence_clear(&first);
	alert_clear(&alert);
	return out;
}
