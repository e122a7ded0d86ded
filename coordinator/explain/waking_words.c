// SPDX-License-Identifier: MIT
#include "coordinator/explain/waking_words.h"

#include "coordinator/explain/time_words.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <stdlib.h>

#define NAMED_MAX 5

// clang-format off
static const char *const why_nobody[][NOTIFICATION_LANGUAGES] = {
	[WAKING_PLANNED] = {"no call, SMS, pager or loud push is set up for this alert", "このアラートで呼び出す通知先がない"},
	[WAKING_MINORITY] = {"not enough probes see the failure", "失敗を検知したプローブが少ない"},
	[WAKING_REACHED] = {"probes still reach the target", "対象に到達できるプローブがある"},
	[WAKING_MAINTENANCE] = {"the monitor is in maintenance", "メンテナンス中の"},
	[WAKING_MUTED] = {"the monitor is muted", "ミュート中の"},
	[WAKING_PARENT] = {"the outage of a parent covers this one", "親モニターが停止している"},
	[WAKING_ACKNOWLEDGED] = {"the alert is acknowledged", "アラートが対応中の"},
	[WAKING_CLOSED] = {"the alert was closed manually", "アラートが手動で終了された"},
};
// clang-format on

/* When the recipient ONE will be woken; 0: already woken. */
static int64_t due_wall_ms(const json_t *one)
{
	int64_t wall_ms;

	if (member_is_true(one, "woken") ||
		time_parse(member_text_or_empty(one, "wakes_at"), &wall_ms) == -1)
		return 0;
	return wall_ms;
}

/* The recipients that are due at WALL_MS, each person once. NULL: there are none. */
static char *list_names(const json_t *recipients, int64_t wall_ms, bool ja)
{
	json_t *seen = json_object(), *one;
	char *text = NULL;
	size_t i;

	json_array_foreach (recipients, i, one) {
		const char *name = value_text(one, "person.title",
			value_text(one, "title", value_text(one, "channel", "?")));
		if (due_wall_ms(one) != wall_ms || json_object_get(seen, name))
			continue;
		json_object_set_new(seen, name, json_true());
		if (!text)
			text = mem_strdup(name);
		else if (json_object_size(seen) <= NAMED_MAX)
			mem_append(&text, ja ? "、%s" : ", %s", name);
	}
	if (json_object_size(seen) > NAMED_MAX)
		mem_append(&text, ja ? "、他%zu件" : " and %zu more",
			json_object_size(seen) - NAMED_MAX);
	json_decref(seen);
	return text;
}

/* The clause about the recipients who are woken next; NULL: there are none. */
static char *format_next_wake_up(
	const json_t *recipients, int64_t wall_ms, enum notification_language language)
{
	bool ja = language == NOTIFICATION_JAPANESE;
	int64_t next_wall_ms = INT64_MAX;
	char span[TIME_WORDS_SIZE];
	const json_t *one;
	size_t i;

	json_array_foreach (recipients, i, one)
		if (due_wall_ms(one) != 0 && due_wall_ms(one) < next_wall_ms)
			next_wall_ms = due_wall_ms(one);
	if (next_wall_ms == INT64_MAX)
		return NULL;
	int64_t left_ms = next_wall_ms - wall_ms;
	/* The span is rounded down, so half a minute is added. */
	time_words_span(span, language,
		left_ms >= MINUTE_MS  ? left_ms + MINUTE_MS / 2
		: left_ms > SECOND_MS ? left_ms
				      : SECOND_MS,
		false);
	char *names = list_names(recipients, next_wall_ms, ja);
	char *text = ja ? mem_printf("このまま続くと、約%s後に%sを呼び出します", span, names)
			: mem_printf("will wake %s in about %s if nothing changes", names, span);
	free(names);
	return text;
}

char *waking_words(enum waking_status status, const json_t *recipients, int64_t wall_ms,
	enum notification_language language)
{
	bool ja = language == NOTIFICATION_JAPANESE;
	char *woken = list_names(recipients, 0, ja),
	     *next = format_next_wake_up(recipients, wall_ms, language);
	char *text;

	if (woken && next)
		text = mem_printf(ja ? "%sを呼び出し済みで、%s。"
				     : "A wake-up alert was sent to %s. This %s.",
			woken, next);
	else if (woken)
		text = mem_printf(
			ja ? "%sを呼び出し済みです。" : "A wake-up alert was sent to %s.", woken);
	else if (next)
		text = mem_printf(ja ? "%s。" : "This %s.", next);
	else if (status == WAKING_AT_OTHER_HOURS)
		text = mem_strdup(ja ? "ルートの時間帯が始まるまで、呼び出しは行われません。"
				     : "This will wake nobody until the hours of its route begin.");
	else if (status == WAKING_NONE_OF_YOURS)
		text = mem_strdup(ja ? "組織のチャネルでは、呼び出しの予定はありません。"
				     : "This will wake nobody through your own channels.");
	else
		text = mem_printf(ja ? "%sため、呼び出しの予定はありません。"
				     : "This will wake nobody, because %s.",
			why_nobody[status][language]);
	free(woken);
	free(next);
	return text;
}

char *waking_words_silent(const char *route, enum notification_language language)
{
	return mem_printf(
		language == NOTIFICATION_JAPANESE
			? "ルート「%s」により、この組織の担当者とチャネルには通知されません。"
			: "The silent route “%s” keeps this from your people and channels.",
		route);
}

char *waking_words_with_queued(enum waking_status status, const json_t *recipients, int64_t wall_ms,
	enum notification_language language)
{
	bool ja = language == NOTIFICATION_JAPANESE;
	json_t *queued = json_array(), *others = json_array(), *one;
	size_t i;

	json_array_foreach (recipients, i, one)
		json_array_append(
			member_is_true(one, "queued") && due_wall_ms(one) == 0 ? queued : others,
			one);
	char *names = list_names(queued, 0, ja),
	     *text = waking_words(status, others, wall_ms, language);

	if (names) {
		char *rest = text;

		text = mem_printf(ja ? "%sへの呼び出しは送信待ちです。"
				     : "The page for %s is waiting to be sent.",
			names);
		if (json_array_size(others) > 0)
			mem_append(&text, ja ? "%s" : " %s", rest);
		free(rest);
	}
	free(names);
	json_decref(queued);
	json_decref(others);
	return text;
}
