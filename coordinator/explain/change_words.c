// SPDX-License-Identifier: MIT
#include "coordinator/explain/change_words.h"

#include "coordinator/explain/changes.h"
#include "coordinator/explain/time_words.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <stdlib.h>

#define OPTIONS_SHOWN 3

/* A customer's copy of a change, and one that several regions share, may lack its values. */
static char *replaced_words(const json_t *change, const char *noun, bool ja)
{
	const char *host = member_text(change, "host"), *from = member_text(change, "from"),
		   *to = member_text(change, "to");
	char *words = !host ? mem_strdup(noun)
		      : ja  ? mem_printf("%sの%s", host, noun)
			    : mem_printf("%s of %s", noun, host);

	if (from && to)
		mem_append(&words, ja ? "（%s → %s）" : ", from %s to %s", from, to);
	else if (to)
		mem_append(&words, ja ? "（→ %s）" : ", to %s", to);
	return words;
}

static char *redirect_words(const json_t *change, bool ja)
{
	const char *from = member_text(change, "from"), *to = member_text(change, "to");

	if (from && to)
		return replaced_words(change, ja ? "リダイレクト先" : "the redirect", ja);
	if (to)
		return mem_printf(ja ? "%s への新しいリダイレクト" : "a new redirect to %s", to);
	return mem_printf(ja ? "%s へのリダイレクトがなくなりました" : "the redirect to %s is gone",
		from ? from : "?");
}

/* "40 ms" or "1.5 s". The time until a timeout is rounded down, because it is a lower bound. */
static char *time_text(char out[TIME_WORDS_SIZE], int64_t us, bool is_bound, bool ja)
{
	long long ms = (us + (is_bound ? 0 : 500)) / 1000,
		  tenths = (ms + (is_bound ? 0 : 50)) / 100;

	if (ms == 0)
		snprintf(out, TIME_WORDS_SIZE, ja ? "1ミリ秒未満" : "less than 1 ms");
	else if (ms < 1000)
		snprintf(out, TIME_WORDS_SIZE, ja ? "%lldミリ秒" : "%lld ms", ms);
	else
		snprintf(out, TIME_WORDS_SIZE, ja ? "%lld.%lld秒" : "%lld.%lld s", tenths / 10,
			tenths % 10);
	return out;
}

static char *phase_words(const json_t *change, bool ja)
{
	static const char *const nouns[TIMED_PHASE_COUNT][2] = {
		[TIMED_RESOLVE] = {"the time of the DNS lookup", "名前解決の時間"},
		[TIMED_CONNECT] = {"the time to connect", "接続の時間"},
		[TIMED_TLS] = {"the time of the TLS handshake", "TLSハンドシェイクの時間"},
		[TIMED_FIRST_BYTE] = {"the time to the first byte", "最初のバイトまでの時間"},
		[TIMED_TRANSFER] = {"the time of the transfer", "転送の時間"}};
	int phase = member_enum(change, "phase", change_phase_names, -1);
	bool timed_out = member_is_true(change, "timed_out");
	char from[TIME_WORDS_SIZE], to[TIME_WORDS_SIZE];

	if (phase < 0)
		return NULL;
	if (!json_object_get(change, "to_us"))
		return mem_strdup(nouns[phase][ja]);
	time_text(from, value_int(change, "from_us", 0), false, ja);
	time_text(to, value_int(change, "to_us", 0), timed_out, ja);
	return ja ? mem_printf("%s（%s → %s%s）", nouns[phase][ja], from, to, timed_out ? "超" : "")
		  : mem_printf("%s, from %s to %s%s", nouns[phase][ja], from,
			    timed_out ? "more than " : "", to);
}

static char *edit_words(const json_t *change, enum notification_language language)
{
	const json_t *options = json_object_get(change, "options");
	bool ja = language == NOTIFICATION_JAPANESE;
	size_t n = json_array_size(options);
	char span[TIME_WORDS_SIZE], *words;

	if (json_object_get(change, "before_ms"))
		words = mem_printf(
			ja ? "%s前のモニターの編集" : "the monitor was edited %s earlier",
			time_words_span(span, language, value_int(change, "before_ms", 0), true));
	else
		words = mem_strdup(
			ja ? "直前のモニターの編集" : "the monitors were edited just before");
	for (size_t i = 0; i < n && i < OPTIONS_SHOWN; i++) {
		const char *option = json_string_value(json_array_get(options, i));
		mem_append(&words, "%s%s", i == 0 ? ": " : ", ", option ? option : "?");
	}
	if (n > OPTIONS_SHOWN)
		mem_append(&words, ja ? "、他%zu件" : " and %zu more", n - OPTIONS_SHOWN);
	return words;
}

static char *uncounted_words(const json_t *change, enum notification_language language)
{
	bool ja = language == NOTIFICATION_JAPANESE;

	switch (member_enum(change, "what", change_kind_names, -1)) {
	case CHANGE_EDIT:
		return edit_words(change, language);
	case CHANGE_ADDRESS:
		return replaced_words(change, ja ? "アドレス" : "the address", ja);
	case CHANGE_CERTIFICATE:
		return replaced_words(change, ja ? "証明書" : "the certificate", ja);
	case CHANGE_REDIRECT:
		return redirect_words(change, ja);
	case CHANGE_PHASE:
		return phase_words(change, ja);
	default:
		return NULL;
	}
}

/* An edit applies to all regions alike, so it has no count. */
char *change_words(const json_t *change, enum notification_language language)
{
	char *words = uncounted_words(change, language);
	long long n = (long long)json_array_size(json_object_get(change, "regions")),
		  all = value_int(change, "all_regions", 0);

	if (!words || all < 2 || json_object_get(change, "options"))
		return words;
	/* The other regions may be unable to compare, as with an older or a new probe. */
	if (language == NOTIFICATION_JAPANESE)
		mem_append(&words, "（%lldリージョン中%lld%s）", all, n, n < all ? "以上" : "");
	else
		mem_append(&words, " (%s%lld of %lld regions)", n < all ? "at least " : "", n, all);
	return words;
}

void change_words_set(json_t *change, enum notification_language language)
{
	char *words = change_words(change, language);

	if (words)
		json_object_set_new(change, "words", json_string(words));
	free(words);
}
