// SPDX-License-Identifier: MIT
/*
 * See the header. Where a member is missing (in an old alert, or one for a customer) its sentence
 * is left out; that is no error.
 */
#include "coordinator/explain/alert_story.h"

#include "coordinator/explain/facts_ja.h"
#include "coordinator/explain/json.h"
#include "coordinator/explain/rule_words.h"
#include "coordinator/explain/seat_words.h"
#include "proto/alert.h"
#include "proto/base/buf.h"
#include "proto/base/json_edit.h"
#include "proto/base/member.h"
#include "proto/base/plural.h"
#include "proto/base/text.h"

#include <stdlib.h>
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

/* Appends to WORDS, and ignores an overflow; names and reasons have their own size limits. */
#define append_words(words, ...) ((void)buf_printf((words), __VA_ARGS__))

/* The facts with which an alert has opened, or its latest ones. */
struct evidence {
	enum alert_kind kind;
	enum severity severity;
	const struct alert_reason *reason;
	json_t *quorum, *votes;
	const char *noun; /* for a seat */
};

static struct evidence latest_evidence(const struct alert *a)
{
	return (struct evidence){a->kind, a->severity, &a->reason, json_block_load(&a->quorum),
		json_block_load(&a->votes), "seat"};
}

/* An alert that has never changed has these facts in its own members. */
static struct evidence first_evidence(const struct alert *a)
{
	const struct alert_opening *o = &a->opening;

	if ((int)o->kind < 0 || (int)o->severity < 0)
		return latest_evidence(a);
	return (struct evidence){o->kind, o->severity, &o->reason, json_block_load(&o->quorum),
		json_block_load(&o->votes), "seat"};
}

static void evidence_clear(struct evidence *e)
{
	json_decref(e->quorum);
	json_decref(e->votes);
}

/* "critical down" */
static void append_severity_and_kind(struct buf *words, const struct evidence *e)
{
	append_words(words, "%s %s", severity_names[e->severity],
		e->kind < ALERT_KIND_COUNT ? alert_kind_names[e->kind] : "alert");
}

/* ---- the votes */

static bool is_down_for_same_reason(const json_t *vote, const json_t *other)
{
	const char *a = member_text(vote, "reason"), *b = member_text(other, "reason");

	return a && b && strcmp(a, b) == 0 && is(other, "verdict", "down") &&
	       is(other, "fate", "counted");
}

static bool was_named_before(const json_t *votes, size_t i)
{
	for (size_t k = 0; k < i; k++)
		if (is_down_for_same_reason(json_array_get(votes, i), json_array_get(votes, k)))
			return true;
	return false;
}

/* "tokyo-1, osaka-1 (tcp.refused); paris-1 (tcp.timeout)": the counted votes that say down. */
static void append_down_voters(struct buf *words, const json_t *votes)
{
	const char *between = ": ";
	json_t *vote, *other;
	size_t i, k;

	json_array_foreach (votes, i, vote) {
		if (!is_down_for_same_reason(vote, vote) || was_named_before(votes, i))
			continue;
		json_array_foreach (votes, k, other) {
			if (k < i || !is_down_for_same_reason(vote, other))
				continue;
			append_words(words, "%s%s", between,
				member_text(other, "probe") ? member_text(other, "probe") : "?");
			between = ", ";
		}
		append_words(words, " (%s)", member_text(vote, "reason"));
		between = "; ";
	}
}

/* ---- why it opened */

static void append_reason_text(struct buf *words, const struct evidence *e)
{
	char *worded = facts_with_noun(e->reason->code, e->reason->text, e->noun);

	append_words(words, "%s", worded ? worded : e->reason->text);
	free(worded);
}

static void append_reason(struct buf *words, const struct evidence *e)
{
	const struct alert_reason *reason = e->reason;

	if (reason->text) {
		append_words(words, ". Seen: ");
		append_reason_text(words, e);
	}
	if (reason->code)
		append_words(words, " (%s)", reason->code);
	if (reason->blocked)
		append_words(
			words, ". All %ss were refused, so the probes may be blocked", e->noun);
}

static void append_rounds(struct buf *words, int rounds)
{
	if (rounds == 1)
		append_words(words, ", confirmed by a round of checks");
	else if (rounds > 1)
		append_words(words, ", in each of %d rounds", rounds);
	else
		append_words(words, ", by scheduled checks");
}

static void why_down(struct buf *words, const struct evidence *e)
{
	const json_t *quorum = e->quorum;

	append_words(words, "it is DOWN: %d of %d %ss voted down, %d %s needed",
		int_of(json_object_get(quorum, "counted"), "down"), int_of(quorum, "seats"),
		e->noun, int_of(quorum, "down"), PLURAL(int_of(quorum, "down"), "is", "are"));
	append_rounds(words, int_of(quorum, "rounds"));
	append_down_voters(words, e->votes);
	append_reason(words, e);
}

static void why_regional(struct buf *words, const struct evidence *e)
{
	const json_t *quorum = e->quorum;

	int down = int_of(json_object_get(quorum, "counted"), "down");

	append_words(
		words, "%d of %d %ss kept voting down, ", down, int_of(quorum, "seats"), e->noun);
	if (down < int_of(quorum, "down"))
		append_words(words, "fewer than the %d that make it DOWN", int_of(quorum, "down"));
	else
		append_words(words, "but other checks did not confirm an outage");
	append_down_voters(words, e->votes);
	append_reason(words, e);
}

static void why_undetermined(struct buf *words, const struct evidence *e)
{
	const json_t *quorum = e->quorum, *counted = json_object_get(quorum, "counted");

	append_words(words,
		"the state was undetermined: of %d %ss %d voted up (%d are needed), %d voted down (%d are needed), %d were silent",
		int_of(quorum, "seats"), e->noun,
		int_of(counted, "up") + int_of(counted, "warning"), int_of(quorum, "up"),
		int_of(counted, "down"), int_of(quorum, "down"),
		int_of(counted, "absent") + int_of(counted, "split"));
}

static void why_threshold(struct buf *words, const struct evidence *e)
{
	const json_t *quorum = e->quorum;

	append_words(words, "%d or more of %d %ss saw it cross its threshold",
		int_of(quorum, "down"), int_of(quorum, "seats"), e->noun);
	append_reason(words, e);
}

/* For kinds that the reason text explains by itself. */
static void why_from_reason(struct buf *words, const struct evidence *e)
{
	if (e->reason->text)
		append_reason_text(words, e);
	else
		append_words(words, "no reason was recorded");
}

/* The budget, which follows the semicolon, would be out of date in a story. */
static void why_objective(struct buf *words, const struct evidence *e)
{
	const char *text = e->reason->text;

	if (text)
		append_words(words, "%.*s", (int)strcspn(text, ";"), text);
	else
		why_from_reason(words, e);
}

static void append_why(struct buf *words, const struct evidence *e)
{
	static void (*const own[ALERT_KIND_COUNT + 1])(
		struct buf * words, const struct evidence *e) = {
		[ALERT_DOWN] = why_down,
		[ALERT_REGIONAL] = why_regional,
		[ALERT_UNDETERMINED] = why_undetermined,
		[ALERT_OBJECTIVE] = why_objective,
	};
	enum alert_kind kind = e->kind;
	auto append_own = own[kind];

	if (append_own)
		append_own(words, e);
	/* That needs no quorum. */
	else if (alert_traits(kind)->crosses_limit && kind != ALERT_CERTIFICATE)
		why_threshold(words, e);
	else if (kind != ALERT_KIND_COUNT)
		why_from_reason(words, e);
}

/* ---- the story */

struct story {
	json_t *entries;
	struct buf words; /* of the next entry */
};

/* Adds the buffered text as an entry if WALL_MS is set, which means that the event has happened.
 * Resets the buffer. */
static void add(struct story *s, int64_t wall_ms)
{
	if (wall_ms != UNSET)
		json_array_append_new(s->entries, json_pack("{s:o, s:s}", "at", json_time(wall_ms),
							  "words", buf_text(&s->words)));
	buf_reset(&s->words);
}

static void add_opening_entries(
	struct story *s, const struct alert *alert, const struct evidence *first)
{
	append_words(&s->words, "the first check that showed it began");
	add(s, alert->started_wall_ms);
	append_words(&s->words, "opened: ");
	append_severity_and_kind(&s->words, first);
	if (alert->held_ms >= 1000)
		append_words(&s->words, ", after it had been held back for %lld s",
			(long long)(alert->held_ms / 1000));
	add(s, alert->opened_wall_ms);
}

static void add_change_entry(struct story *s, const struct alert *alert)
{
	struct evidence latest = latest_evidence(alert);

	append_words(&s->words, "changed, now ");
	append_severity_and_kind(&s->words, &latest);
	append_words(&s->words, ", because ");
	append_why(&s->words, &latest);
	add(s, alert->changed_wall_ms);
	evidence_clear(&latest);
}

static void add_action_entry(struct story *s, const struct alert_action *action, const char *what)
{
	append_words(
		&s->words, "%s%s%s", what, action->by ? " by " : "", action->by ? action->by : "");
	add(s, action->wall_ms);
}

/* Describes a manual close while the cause of the alert persists. */
static void append_closed_by(struct buf *words, const struct alert *alert, const char *by)
{
	bool accepts = alert_traits(alert->kind)->close_accepts;

	append_words(words, "closed manually by %s, %s", by,
		accepts ? "which accepted the new value" : "while its cause persisted");
}

/* What people did before the alert was reopened. */
static void add_past_actions(struct story *s, const struct alert *alert)
{
	const struct alert_past_action *past = alert->past_actions.item;

	for (size_t i = 0; i < alert->past_actions.n; i++) {
		if (text_same(past[i].what, "closed"))
			append_closed_by(&s->words, alert, past[i].action.by);
		else
			append_words(&s->words, "%s by %s", past[i].what, past[i].action.by);
		add(s, past[i].action.wall_ms);
	}
}

static void add_comment_entries(struct story *s, const struct alert *alert)
{
	const struct alert_comment *comments = alert->comments.item;

	for (size_t i = 0; i < alert->comments.n; i++) {
		append_words(&s->words, "%s: %s", comments[i].action.by, comments[i].text);
		add(s, comments[i].action.wall_ms);
	}
}

static void add_reminder_entry(struct story *s, const struct alert *alert)
{
	if (alert->reminders > 1)
		append_words(&s->words, "the last of %lld reminders was sent",
			(long long)alert->reminders);
	else
		append_words(&s->words, "the reminder was sent");
	add(s, alert->reminded_wall_ms);
}

static void append_recovery(struct buf *words, const struct alert *alert)
{
	json_t *recovery = json_block_load(&alert->recovery);
	const json_t *quorum = json_object_get(recovery, "quorum"),
		     *counted = json_object_get(quorum, "counted");

	append_words(words, "closed, because its cause ended");
	if (quorum && alert->kind == ALERT_DOWN) {
		append_words(words, ": %d of %d seats voted up, %d %s needed, and %d voted down",
			int_of(counted, "up") + int_of(counted, "warning"), int_of(quorum, "seats"),
			int_of(quorum, "up"), PLURAL(int_of(quorum, "up"), "is", "are"),
			int_of(counted, "down"));
		append_rounds(words, int_of(quorum, "rounds"));
	}
	json_decref(recovery);
}

static void add_closing_entries(struct story *s, const struct alert *alert)
{
	append_words(&s->words, "its cause ended");
	add(s, alert->ended_wall_ms);
	if (alert->closed.by)
		append_closed_by(&s->words, alert, alert->closed.by);
	else if (alert->closed_because)
		append_words(&s->words, "closed, because %s", alert->closed_because);
	else
		append_recovery(&s->words, alert);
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

/* ---- the document */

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

static void add_all_entries(
	struct story *s, const struct alert *alert, const struct evidence *first)
{
	add_opening_entries(s, alert, first);
	add_change_entry(s, alert);
	add_action_entry(s, &alert->acknowledged, "acknowledged");
	add_action_entry(s, &alert->action_requested, "action requested");
	add_past_actions(s, alert);
	add_comment_entries(s, alert);
	add_reminder_entry(s, alert);
	add_action_entry(s, &alert->reopened, "reopened");
	add_closing_entries(s, alert);
	sort(s->entries);
}

/* Why the alert opened, with NOUN for its seats. */
static json_t *sentence_of(struct evidence first, const char *noun)
{
	struct buf words;

	first.noun = noun;
	buf_init(&words, WORDS_MAX_BYTES);
	append_words(&words, "It opened because ");
	append_why(&words, &first);
	append_words(&words, ".");
	json_t *out = json_string(buf_text(&words));
	buf_clear(&words);
	return out;
}

json_t *alert_story(const json_t *document)
{
	json_t *kept = json_object_get(document, "opening");
	struct story s = {.entries = json_array()};
	struct alert alert;

	(void)alert_decode(document, &alert);
	struct evidence first = first_evidence(&alert);
	buf_init(&s.words, WORDS_MAX_BYTES);
	add_all_entries(&s, &alert, &first);
	json_t *out = json_pack("{s:o, s:o, s:o, s:o, s:o, s:o, s:o?, s:o?}", "alert",
		head_of(document), "sentence", sentence_of(first, first.noun), "display",
		sentence_of(first, seat_noun(first.votes, NOTIFICATION_ENGLISH)), "story",
		s.entries, "outlook", outlook_of(&first), "opening",
		kept ? json_incref(kept) : evidence_json(document, alert.opened_wall_ms), "latest",
		alert.changed_wall_ms != UNSET ? evidence_json(document, alert.changed_wall_ms)
					       : NULL,
		"closing", json_block_load(&alert.recovery));
	buf_clear(&s.words);
	evidence_clear(&first);
	alert_clear(&alert);
	return out;
}
