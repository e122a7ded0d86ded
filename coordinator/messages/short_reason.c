// SPDX-License-Identifier: MIT
#include "coordinator/messages/short_reason.h"

#include "coordinator/explain/audience.h"
#include "coordinator/messages/notification_hosts.h"
#include "coordinator/messages/notification_words.h"
#include "coordinator/explain/facts_ja.h"
#include "coordinator/messages/one_seat.h"
#include "coordinator/messages/outage_facts.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"

#include <stdlib.h>
#include <string.h>

#define REASON_MAX_BYTES 120

/* The details of REASON, truncated because they may quote a target's response of any length. */
static char *format_figures(
	const struct alert_reason *reason, const char *noun, enum notification_language language)
{
	char *text = audience_has_details(reason) ? facts_short(reason, noun, language) : NULL;

	if (!text || strlen(text) <= REASON_MAX_BYTES)
		return text;
	char *out = mem_printf("%.*s...", (int)utf8_whole(text, REASON_MAX_BYTES), text);
	free(text);
	return out;
}

/* The sentence of a check's reason, or the HTTP status if that is the reason. */
static char *format_check_reason(const struct alert *alert, const struct alert_reason *of,
	enum notification_language language)
{
	enum reason reason = of->code ? reason_find(of->code) : REASON_COUNT;
	bool ja = language == NOTIFICATION_JAPANESE;

	if (reason == REASON_HTTP_STATUS && of->status != 0)
		return mem_printf(ja ? "ステータス%d" : "status %d", (int)of->status);
	/* The sentence for a crossed threshold only repeats the kind. */
	if (reason == REASON_COUNT || reason_class(reason) != REASON_CLASS_DOWN ||
		notification_has_own_words(alert->kind, of->code))
		return NULL;
	return mem_strdup(ja ? reason_text_ja(reason) : reason_text_en(reason));
}

/* The reason of a flapping alert only counts the changes, so that of its present outage comes from
 * a vote. NULL: there is none. */
static char *format_current_outage(const struct alert *alert, enum notification_language language)
{
	if (!outage_facts_is_down_again(alert))
		return NULL;
	json_t *votes = json_block_load(&alert->votes);
	const json_t *vote = outage_facts_vote(votes);
	char *code = mem_strdup(value_text(vote, "reason", NULL));
	char *words = format_check_reason(alert,
		&(struct alert_reason){.code = code, .status = value_int(vote, "status", 0)},
		language);

	free(code);
	json_decref(votes);
	return words;
}

char *short_reason_shared(const struct alert *alert, enum notification_language language)
{
	if (one_seat_is_silent(alert))
		return one_seat_cause(alert, language);
	char *outage = format_current_outage(alert, language);

	if (outage || (outage = notification_hosts_failing(alert, language)))
		return outage;
	return format_check_reason(alert, &alert->reason, language);
}

char *short_reason(const struct alert *alert, const char *noun, enum notification_language language)
{
	if (one_seat_is_silent(alert))
		return one_seat_reason(alert, language);
	char *outage = format_current_outage(alert, language);
	if (outage || (outage = notification_hosts_failing(alert, language)))
		return outage;
	char *figures = format_figures(&alert->reason, noun, language);

	return figures ? figures : format_check_reason(alert, &alert->reason, language);
}

char *short_reason_constant(
	const struct alert *alert, const char *noun, enum notification_language language)
{
	/* These alerts are now about another failure or run, or count further changes, so their
	 * first reason would mislead. */
	if (alert->kind == ALERT_FLAPPING || notification_is_about_job(alert) ||
		outage_facts_is_down_again(alert) || outage_facts_follows_ban(alert) ||
		alert->kind == ALERT_UNDETERMINED)
		return short_reason(alert, noun, language);
	const struct alert_reason *first =
		alert->opening.wall_ms != UNSET && alert->opening.kind == alert->kind
			? &alert->opening.reason
			: &alert->reason;
	/* The texts about probes and objectives change without a record of the first one. */
	char *figures = alert_traits(alert->kind)->subject == SUBJECT_MONITOR
				? format_figures(first, noun, language)
				: NULL;

	return figures ? figures : format_check_reason(alert, first, language);
}
