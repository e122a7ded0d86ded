// SPDX-License-Identifier: MIT
#include "coordinator/messages/notification_certificate.h"

#include "coordinator/messages/notification_times.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"
#include "quorate/monitor.h"

#include <stdlib.h>

static bool is_japanese(const struct notification *n)
{
	return n->language == NOTIFICATION_JAPANESE;
}

bool notification_knows_expiry(const struct alert *alert)
{
	return alert->certificate.fingerprint && alert->certificate.expires_wall_ms != UNSET;
}

static char *format_expiry_time(const struct notification *n, int64_t expires_wall_ms)
{
	char date[TIME_WORDS_SIZE], left[TIME_WORDS_SIZE];

	notification_times_date(date, n, expires_wall_ms);
	if (expires_wall_ms <= n->wall_ms)
		return mem_printf(
			is_japanese(n) ? "は%sに有効期限が切れました" : " expired on %s", date);
	time_words_span(left, n->language, expires_wall_ms - n->wall_ms, false);
	return mem_printf(
		is_japanese(n) ? "はあと%sで、%sに有効期限が切れます" : " expires in %s, on %s",
		left, date);
}

char *notification_expiry(const struct notification *n, const struct alert_certificate *c)
{
	char *when = format_expiry_time(n, c->expires_wall_ms);

	if (!c->region)
		return when;
	char *out = mem_printf(is_japanese(n) ? "%s（%sからのみ検知）" : "%s (seen only from %s)",
		when, c->region);
	free(when);
	return out;
}

char *notification_expiry_noun(const struct notification *n, const struct alert_certificate *c)
{
	const struct wall_time t = notification_times_local(n, c->expires_wall_ms);

	return mem_printf("%s %04d-%02d-%02d",
		is_japanese(n) ? "証明書の有効期限" : "certificate expiry", t.year, t.month, t.day);
}

char *notification_renewal(const struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	int64_t until_wall_ms = INT64_MAX, wall_ms;
	char date[TIME_WORDS_SIZE];
	size_t i;

	if (!notification_knows_expiry(alert))
		return NULL;
	json_t *recovery = json_block_load(&alert->recovery), *vote;
	json_array_foreach (json_object_get(recovery, "votes"), i, vote) {
		const char *end = value_text(vote, "certificate.chain_ends",
			value_text(vote, "certificate.not_after", ""));
		if (text_same(value_text(vote, "fate", ""), "counted") &&
			time_parse(end, &wall_ms) == 0 &&
			wall_ms > alert->certificate.expires_wall_ms && wall_ms < until_wall_ms)
			until_wall_ms = wall_ms;
	}
	json_decref(recovery);
	if (until_wall_ms == INT64_MAX)
		return NULL;
	return mem_printf(is_japanese(n) ? "新しい証明書の有効期限は%sです"
					 : "the new certificate is valid until %s",
		notification_times_date(date, n, until_wall_ms));
}
