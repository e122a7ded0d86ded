// SPDX-License-Identifier: MIT
#include "coordinator/messages/one_seat.h"

#include "coordinator/explain/facts_ja.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/reason.h"
#include "quorate/sentence.h"

#include <stdlib.h>
#include <string.h>

static bool is_one_seat(const json_t *quorum)
{
	return value_int(quorum, "seats", 2) <= 1;
}

bool one_seat_decides(const struct alert *alert)
{
	json_t *quorum = json_block_load(&alert->quorum);
	bool is_one = is_one_seat(quorum);

	json_decref(quorum);
	return is_one;
}

bool one_seat_is_silent(const struct alert *alert)
{
	json_t *quorum = alert->kind == ALERT_UNDETERMINED ? json_block_load(&alert->quorum) : NULL;
	bool is_silent = is_one_seat(quorum) && value_int(quorum, "counted.absent", 1) == 1;

	json_decref(quorum);
	return is_silent;
}

/* The first of VOTES whose probe has reported why it cannot run the check; NULL: there is none. */
static const json_t *find_obstacle(const json_t *votes)
{
	const json_t *vote;
	size_t i;

	json_array_foreach (votes, i, vote) {
		enum reason reason = reason_find(member_text_or_empty(vote, "reason"));
		if (reason != REASON_COUNT && reason_class(reason) == REASON_CLASS_INTERNAL &&
			text_same(member_text(vote, "fate"), "excluded"))
			return vote;
	}
	return NULL;
}

/* A probe that is only silent keeps its seat, and so has an entry in VOTES. */
static bool has_no_probe(const json_t *votes)
{
	return json_is_array(votes) && json_array_size(votes) == 0;
}

char *one_seat_cause(const struct alert *alert, enum notification_language language)
{
	if (!one_seat_is_silent(alert))
		return NULL;
	bool ja = language == NOTIFICATION_JAPANESE;
	json_t *votes = json_block_load(&alert->votes);
	const char *code = member_text(find_obstacle(votes), "reason"),
		   *text = ja ? "プローブから結果が届きません" : "the probe sends no results";

	if (code)
		text = (ja ? reason_text_ja : reason_text_en)(reason_find(code));
	else if (has_no_probe(votes))
		text = ja ? "リージョンにチェックできるプローブがありません"
			  : "its region has no probe that may check it";
	json_decref(votes);
	return mem_strdup(text);
}

/* A pager gets one such alert for all affected monitors, so their number follows the cause. */
static char *format_silence(const struct alert *alert, enum notification_language language)
{
	static const char *const forms[NOTIFICATION_LANGUAGES] = {
		"; $2 monitors are affected", "。対象はモニター$2件"};
	char *text = one_seat_cause(alert, language),
	     *count = facts_reword(alert->reason.text, "%s" SAY_UNJUDGED, forms, language);

	mem_append(&text, "%s", count ? count : "");
	free(count);
	return text;
}

char *one_seat_reason(const struct alert *alert, enum notification_language language)
{
	if (one_seat_is_silent(alert))
		return format_silence(alert, language);
	/* The alert of a probe does not say whether there are others. */
	if (alert->kind != ALERT_PROBE && !one_seat_decides(alert))
		return NULL;
	return facts_of_one_seat(alert->reason.code, alert->reason.text, language);
}

void one_seat_copy(json_t *entry, const json_t *document)
{
	static const char *const finding[] = {"reason", "fate", NULL};
	const json_t *quorum = json_object_get(document, "quorum");

	if (alert_view_of(document).kind != ALERT_UNDETERMINED || !is_one_seat(quorum))
		return;
	const json_t *vote = find_obstacle(json_object_get(document, "votes"));
	json_object_set(member_or_add(entry, "quorum", json_object), "seats",
		json_object_get(quorum, "seats"));
	if (vote)
		json_object_set_new(entry, "votes", json_pack("[o]", json_pick(vote, finding)));
	else if (has_no_probe(json_object_get(document, "votes")))
		json_object_set_new(entry, "votes", json_array());
}
