// SPDX-License-Identifier: MIT
/* The text of an SMS or a call about one alert. It has no subject and no rows, so its sentence has
 * the reason. */
#include "coordinator/messages/notification_certificate.h"
#include "coordinator/messages/notification_digest.h"
#include "coordinator/messages/short_reason.h"
#include "coordinator/messages/notification_times.h"

#include "coordinator/messages/outage_facts.h"
#include "proto/alert_closing.h"
#include "proto/base/mem.h"
#include "quorate/monitor.h"

#include <stdlib.h>
#include <string.h>

/* The texts of one message. None is NULL, and all are owned. */
struct pieces {
	char *event, *subject, *reason;
	bool spoken, ja;
};

/* Takes ownership of TEXT, and returns it with BEFORE and MORE appended, unless MORE is NULL or
 * empty. */
static char *append(char *text, const char *before, const char *more)
{
	if (!more || !*more)
		return text;
	char *out = mem_printf("%s%s%s", text, before, more);
	free(text);
	return out;
}

/* "shop is DOWN since 10:02 UTC (2 min)". A call gets "shop has been down for 2 minutes". */
static char *format_short_ongoing(const struct notification *n, const struct pieces *p)
{
	const struct alert *alert = &n->event.alert;
	const struct kind_words *words = notification_words_of(alert);
	const char *lasts = words->lasts[n->language];
	int64_t began_wall_ms = notification_since_wall_ms(alert);
	char since[TIME_WORDS_SIZE], span[TIME_WORDS_SIZE];

	if (words->timeless || !notification_names_start(alert) || began_wall_ms == UNSET)
		return mem_printf(p->ja ? "%s%s" : "%s %s", p->subject,
			!p->ja && words->timeless ? words->timeless : lasts);
	time_words_span(span, n->language, n->worded_wall_ms - began_wall_ms, !p->spoken);
	if (p->spoken)
		return p->ja ? mem_printf("%s前から、%s%s", span, p->subject, lasts)
			     : mem_printf("%s %s for %s", p->subject, lasts, span);
	return mem_printf(p->ja ? "%s%s（%sから%s）" : "%s %s since %s (%s)", p->subject,
		!p->ja && words->written ? words->written : lasts,
		notification_times_clock(since, n, began_wall_ms, true), span);
}

static char *format_short_open(const struct notification *n, const struct pieces *p)
{
	if (notification_knows_expiry(&n->event.alert))
		return notification_format_expires(n, p->subject);
	if (outage_facts_is_partial(&n->event.alert) || outage_facts_is_loss(&n->event.alert))
		return notification_format_partial(n, p->subject);
	bool status = strncmp(p->reason, "status ", strlen("status ")) == 0;
	char *text = append(format_short_ongoing(n, p),
		p->ja                 ? "。"
		: p->spoken && status ? ", with "
				      : ": ",
		p->reason);
	if (outage_facts_is_unchecked(&n->event.alert))
		return append(text, "", notification_unchecked[n->language]);
	char *regions = p->spoken ? NULL : notification_format_regions(n);

	text = append(text, p->ja ? "。" : ", ", regions);
	free(regions);
	return text;
}

/* "from 10:02 to 10:05 UTC (3 min)", or in a call "for 3 minutes". */
static char *format_period(const struct notification *n, const struct pieces *p, const char *span)
{
	char from[TIME_WORDS_SIZE], to[TIME_WORDS_SIZE];

	if (p->spoken)
		return mem_printf(p->ja ? "%s" : "for %s", span);
	return mem_printf(p->ja ? "%sから%sまで、%s" : "from %s to %s (%s)",
		notification_times_clock(
			from, n, notification_began_wall_ms(&n->event.alert), false),
		notification_times_clock(to, n, notification_ended_wall_ms(&n->event.alert), true),
		span);
}

static char *format_short_closed(const struct notification *n, const struct pieces *p)
{
	const struct alert *alert = &n->event.alert;
	int64_t from_ms = notification_began_wall_ms(alert),
		to_ms = notification_ended_wall_ms(alert);
	bool timed = from_ms != UNSET && to_ms != UNSET;
	char span[TIME_WORDS_SIZE], *text;

	if (timed)
		time_words_span(span, n->language, to_ms - from_ms, !p->spoken);
	if (notification_is_brief(n)) {
		char *period = format_period(n, p, span);
		text = notification_format_brief(n, p->subject, period);
		free(period);
	} else if (alert->closed_because && !text_same(alert->closed_because, CLOSED_WHILE_DOWN)) {
		return notification_format_withdrawn(n, true);
	} else {
		text = notification_format_ended(n, p->subject, timed ? span : NULL);
	}
	char *exceptions = notification_format_exceptions(n);
	text = append(text, "", exceptions);
	free(exceptions);
	char *renewal = notification_renewal(n);
	text = append(text, p->ja ? "。" : "; ", renewal);
	free(renewal);
	/* These reasons are in the present tense, and would contradict the good news. */
	if (alert->kind == ALERT_PROBE || alert->kind == ALERT_FORECAST ||
		(alert->closed_because && !notification_is_brief(n)))
		return text;
	return append(text, p->ja ? "。障害の内容: " : ". The problem was: ", p->reason);
}

/* "anna commented on shop (down): I am restarting it" */
static char *format_comment(const struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	const struct alert_comment *last =
		(const struct alert_comment *)alert->comments.item + alert->comments.n - 1;
	const char *noun = notification_words_of(alert)->noun[n->language],
		   *comment = last->text ? last->text : "";
	char *subject = notification_format_subject(n, false),
	     *by = notification_format_person(n, last->action.by);
	char *text =
		n->language == NOTIFICATION_JAPANESE
			? mem_printf("%s（%s）に%sがコメント: %s", subject, noun, by, comment)
			: mem_printf("Comment by %s on %s (%s): %s", by, subject, noun, comment);

	free(by);
	free(subject);
	return text;
}

static char *format_short_alert(const struct notification *n, bool spoken)
{
	char *reason = notification_format_reason(n);
	struct pieces p = {.event = notification_format_event(n),
		.subject = notification_format_subject(n, true),
		.reason = reason ? reason : mem_strdup(""),
		.spoken = spoken,
		.ja = n->language == NOTIFICATION_JAPANESE};
	char *words = notification_is_closed(n) ? format_short_closed(n, &p)
						: format_short_open(n, &p),
	     *text = append(p.event, "", words);

	if (!notification_is_closed(n))
		text = append(text, p.ja ? "。影響先: " : ". Also affected: ",
			notification_row_text(n, LABEL_CHILDREN));
	free(words);
	free(p.subject);
	free(p.reason);
	return text;
}

char *notification_format_single(const struct notification *n, bool spoken)
{
	if (n->event.topic != TOPIC_ALERT)
		return append(
			mem_strdup(n->headline), ": ", notification_row_text(n, LABEL_REASON));
	return notification_clean(n->comment_only && n->event.alert.comments.n > 0
					  ? format_comment(n)
					  : format_short_alert(n, spoken),
		false);
}
