// SPDX-License-Identifier: MIT
#include "coordinator/messages/outage_facts.h"

#include "coordinator/explain/audience.h"
#include "coordinator/explain/facts_ja.h"
#include "coordinator/messages/effect.h"
#include "coordinator/messages/one_seat.h"
#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/seat_noun.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"
#include "quorate/sentence.h"

#include <string.h>

bool outage_facts_is_down_again(const struct alert *alert)
{
	return alert->state != ALERT_CLOSED && alert->down_since_wall_ms != UNSET;
}

bool outage_facts_works_again(const struct alert *alert)
{
	return alert->state != ALERT_CLOSED && alert->kind == ALERT_FLAPPING &&
	       alert->down_since_wall_ms == UNSET && alert->changed_wall_ms != UNSET;
}

/* A reopening restates the alert at the same instant, and is no recovery. */
bool outage_facts_is_recovery(const struct alert_event *event)
{
	return event->type == EVENT_CHANGED && outage_facts_works_again(&event->alert) &&
	       effect_of(event) == EFFECT_INFORMS && !audience_is_comment(event) &&
	       event->alert.changed_wall_ms > event->alert.reopened.wall_ms + 1000;
}

bool outage_facts_is_partial(const struct alert *alert)
{
	if (alert->reason.pattern)
		return text_same(alert->reason.pattern, PATTERN_PARTIAL_OUTAGE);
	/* Alerts and queued messages of 0.6.0 have only its sentence. */
	return alert->kind == ALERT_FAILURES && alert->reason.text &&
	       strstr(alert->reason.text, SAY_REQUESTS);
}

bool outage_facts_is_loss(const struct alert *alert)
{
	return alert->reason.packet_loss;
}

bool outage_facts_follows_ban(const struct alert *alert)
{
	return alert->opening.reason.blocked && !alert->reason.blocked;
}

bool outage_facts_is_unchecked(const struct alert *alert)
{
	json_t *quorum = alert->state != ALERT_CLOSED ? json_block_load(&alert->quorum) : NULL;
	bool is_unchecked = member_is_true(quorum, RECHECK_TIMED_OUT);

	json_decref(quorum);
	return is_unchecked;
}

int64_t outage_facts_failing_wall_ms(const struct alert *alert)
{
	json_t *quorum = alert->state != ALERT_CLOSED ? json_block_load(&alert->quorum) : NULL;
	int64_t wall_ms;
	bool is_known = time_parse(member_text_or_empty(quorum, FAILING_SINCE), &wall_ms) == 0;

	json_decref(quorum);
	return is_known ? wall_ms : UNSET;
}

const json_t *outage_facts_vote(const json_t *votes)
{
	const json_t *vote, *found = NULL;
	size_t i;

	json_array_foreach (votes, i, vote) {
		enum reason reason = reason_find(member_text_or_empty(vote, "reason"));
		if (reason == REASON_COUNT || reason_class(reason) != REASON_CLASS_DOWN)
			continue;
		if (text_same(member_text(vote, "fate"), "counted"))
			return vote;
		found = found ? found : vote;
	}
	return found;
}

/* Without votes, a reason calls its seats regions (proto/seat_noun.h). */
static void copy_seats(json_t *entry, const json_t *document)
{
	static const char *const place[] = {"seat", "region", NULL};
	const json_t *votes = json_object_get(document, "votes"), *vote;
	size_t i;

	if (!facts_may_mention_seats(value_text(document, "reason.code", NULL)) ||
		seats_are_regions(votes))
		return;
	json_array_foreach (votes, i, vote)
		json_array_append_new(
			member_or_add(entry, "votes", json_array), json_pick(vote, place));
}

void outage_facts_copy(json_t *entry, const json_t *document)
{
	static const char *const times[] = {"down_since", "changed_at", NULL};
	static const char *const finding[] = {"reason", "status", NULL};

	if (value_at(document, "quorum." RECHECK_TIMED_OUT))
		json_object_set_new(entry, "quorum", json_pack("{s:b}", RECHECK_TIMED_OUT, true));
	copy_seats(entry, document);
	one_seat_copy(entry, document);
	if (alert_view_of(document).kind != ALERT_FLAPPING)
		return;
	const json_t *vote = outage_facts_vote(json_object_get(document, "votes"));
	json_object_update_new(entry, json_pick(document, times));
	if (vote)
		json_object_set_new(entry, "votes", json_pack("[o]", json_pick(vote, finding)));
}
