// SPDX-License-Identifier: MIT
#include "coordinator/explain/seat_words.h"

#include "coordinator/explain/audience.h"
#include "coordinator/explain/facts_ja.h"
#include "proto/alert_view.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/seat_noun.h"

#include <stdlib.h>

#define FINDING_CODE "same." /* the findings of expect.same are the sentences of its alerts */

static const char *const regions[NOTIFICATION_LANGUAGES] = {"region", "リージョン"};
static const char *const locations[NOTIFICATION_LANGUAGES] = {"location", "ロケーション"};

const char *seat_noun(const json_t *votes, enum notification_language language)
{
	return (seats_are_regions(votes) ? regions : locations)[language];
}

/* The alert of a probe is about several monitors, whose seats can be of either kind. */
static const char *noun_of(
	enum alert_kind kind, const json_t *votes, enum notification_language language)
{
	return kind == ALERT_PROBE ? locations[language] : seat_noun(votes, language);
}

const char *seat_noun_of_alert(const struct alert *alert, enum notification_language language)
{
	if (!facts_may_mention_seats(alert->reason.code) &&
		!facts_may_mention_seats(alert->opening.reason.code))
		return NULL;
	json_t *votes = json_block_load(&alert->votes);
	const char *noun = noun_of(alert->kind, votes, language);

	json_decref(votes);
	return noun;
}

char *seat_words_reason(const json_t *alert, enum notification_language language)
{
	const json_t *reason = json_object_get(alert, "reason");
	const char *code = member_text(reason, "code"), *text = member_text(reason, "text");

	if (!text || !facts_may_mention_seats(code))
		return NULL;
	enum alert_kind kind = alert_view_of(alert).kind;
	/* The alert of a probe does not say whether there are others. */
	bool is_one = kind == ALERT_PROBE || value_int(alert, "quorum.seats", 2) <= 1;
	char *plain = is_one ? facts_of_one_seat(code, text, language) : NULL;
	const char *noun = noun_of(kind, json_object_get(alert, "votes"), language);

	if (plain)
		return plain;
	if (language == NOTIFICATION_JAPANESE)
		return audience_reason_in_japanese(code, member_text(reason, "ja"), text, noun);
	return facts_with_noun(code, text, noun);
}

json_t *seat_words_display(json_t *alert, enum notification_language language)
{
	char *display = seat_words_reason(alert, language);

	if (!display)
		return alert;
	json_t *out = json_copy(alert), *reason = json_copy(json_object_get(alert, "reason"));

	json_object_set_new(reason, "display", json_string(display));
	json_object_set_new(out, "reason", reason);
	json_decref(alert);
	free(display);
	return out;
}

void seat_words_display_findings(
	json_t *agreement, const json_t *votes, int64_t seats, enum notification_language language)
{
	const char *noun = seat_noun(votes, language);
	json_t *finding;
	size_t i;

	json_array_foreach (json_object_get(agreement, "findings"), i, finding) {
		const char *words = member_text_or_empty(finding, "words");
		char *display =
			seats <= 1 ? facts_of_one_seat(FINDING_CODE, words, language) : NULL;

		if (!display)
			display = language == NOTIFICATION_JAPANESE
					  ? facts_japanese(words, noun)
					  : facts_with_noun(FINDING_CODE, words, noun);
		if (display)
			json_object_set_new(finding, "display", json_string(display));
		free(display);
	}
}
