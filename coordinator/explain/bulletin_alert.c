// SPDX-License-Identifier: MIT
/* The bulletin of a message about one alert: its headline, its subject and its rows. */
#include "coordinator/explain/bulletin_certificate.h"
#include "coordinator/explain/bulletin_digest.h"

#include "coordinator/explain/audience.h"
#include "proto/alert_closing.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

#define FAILED_REQUESTS_SHOWN 3

const char *const bulletin_recovered_tags[BULLETIN_LANGUAGES] = {"[Recovered] ", "[復旧] "};

static bool is_japanese(const struct bulletin *n)
{
	return n->language == BULLETIN_JAPANESE;
}

/* An alert that was closed by hand can still get comments. */
static bool is_closed(const struct bulletin *n)
{
	return n->event.type == EVENT_CLOSED || n->event.alert.state == ALERT_CLOSED;
}

/* "shop front of acme". The organization is named only where there are several. ARTICLE precedes "probe" in English.
 * The caller frees the text. */
static char *subject_of(const struct bulletin *n, const struct alert *alert, const char *article)
{
	const char *name = alert->monitor.name ? alert->monitor.name : alert->objective.name,
		   *organization = alert->organization ? alert->organization : ORGANIZATION_DEFAULT;
	const char *probe = bulletin_or_unknown(alert->probe.name);
	if (!name)
		return is_japanese(n) ? mem_printf("プローブ%s", probe)
				      : mem_printf("%s probe %s", article, probe);
	if (strcmp(organization, ORGANIZATION_DEFAULT) == 0)
		return mem_strdup(name);
	return is_japanese(n) ? mem_printf("%sの%s", organization, name)
			      : mem_printf("%s of %s", name, organization);
}

/* "The certificate of shop expires in 5 days, on 3 January" */
static char *say_expires(const struct bulletin *n, const struct alert *alert, const char *subject)
{
	char *expiry = bulletin_expiry(n, &alert->certificate);
	char *words = mem_printf(
		is_japanese(n) ? "%sの証明書%s" : "The certificate of %s%s", subject, expiry);
	free(expiry);
	return words;
}

/* "shop front of acme has been down since 2026-11-21 18:30:49 UTC" */
static char *say_lasts(const struct bulletin *n, const struct alert *alert, const char *subject)
{
	const char *words = bulletin_words_of(alert)->lasts[n->language];
	char since[TEXT_SIZE];
	if (bulletin_knows_expiry(alert))
		return say_expires(n, alert, subject);
	/* A forecast is about the future, so the time when it was made would mislead. */
	if (alert->kind == ALERT_FORECAST)
		return mem_printf(is_japanese(n) ? "%s%s" : "%s %s", subject, words);
	bulletin_time(since, n->time_zone, bulletin_began_wall_ms(alert));
	return is_japanese(n) ? mem_printf("%s%s（%sから）", subject, words, since)
			      : mem_printf("%s %s since %s", subject, words, since);
}

/* "The alert about shop is closed". BRIEF adds the kind and the reason, which other messages have in their subject and rows. */
static char *say_withdrawn(const struct bulletin *n, const struct alert *alert, bool brief)
{
	char *subject = subject_of(n, alert, "the");
	char *text =
		brief ? mem_printf(is_japanese(n) ? "%sのアラート「%s」は終了しました。理由: %s"
						  : "The alert about %s (%s) is closed. Reason: %s",
				subject, bulletin_words_of(alert)->noun[n->language],
				bulletin_closed_because(alert, n->language))
		      : mem_printf(is_japanese(n) ? "%sのアラートは終了しました"
						  : "The alert about %s is closed",
				subject);
	free(subject);
	return text;
}

/* "shop front of acme works again, after 3m 18s" */
static char *say_over(const struct bulletin *n, const struct alert *alert, const char *subject)
{
	const char *words = bulletin_words_of(alert)->over[n->language];
	char lasted[TEXT_SIZE];
	if (text_same(alert->closed_because, CLOSED_WHILE_DOWN))
		return mem_printf(is_japanese(n)
					  ? "%sが停止しています。アラート「%s」は終了しました"
					  : "%s is down; its alert \"%s\" is closed",
			subject, bulletin_words_of(alert)->noun[n->language]);
	if (alert->closed_because)
		return say_withdrawn(n, alert, false);
	if (!bulletin_lasted(lasted, alert))
		return mem_printf(is_japanese(n) ? "%s%s" : "%s %s", subject, words);
	return mem_printf(
		is_japanese(n) ? "%s%s（%s後）" : "%s %s, after %s", subject, words, lasted);
}

enum severity bulletin_severity_before(const struct alert *alert)
{
	json_t *superseded = json_block_load(&alert->superseded);
	const json_t *last = json_array_get(superseded, json_array_size(superseded) - 1);
	enum severity before = member_enum(last, "severity", severity_names, (int)alert->severity);
	json_decref(superseded);
	return before;
}

/* The severity of a down alert follows from its state, which the rest of the headline says. */
static const char *say_change(const struct bulletin *n, const struct alert *alert)
{
	bool graded = alert->kind != ALERT_DOWN && !is_closed(n) &&
		      bulletin_severity_before(alert) != alert->severity;
	if (graded && alert->severity == SEVERITY_CRITICAL)
		return is_japanese(n) ? "重大に変更: " : "Now critical: ";
	if (graded && alert->severity == SEVERITY_WARNING)
		return is_japanese(n) ? "警告に変更: " : "Now a warning: ";
	return is_japanese(n) ? "変更: " : "Changed: ";
}

/* What has happened to the alert: goes before the sentence about its subject. */
static char *say_event(const struct bulletin *n, const struct alert *alert)
{
	const char *by = alert->acknowledged.by;
	if (n->event.type == EVENT_REMINDER)
		return mem_strdup(is_japanese(n) ? "再通知: " : "Reminder: ");
	if (n->comment_only)
		return mem_strdup(is_japanese(n) ? "コメント: " : "Comment: ");
	if (n->event.type == EVENT_CHANGED)
		return mem_strdup(say_change(n, alert));
	if (n->event.type == EVENT_ACTION)
		return mem_strdup(is_japanese(n) ? "操作の依頼: " : "Action requested: ");
	if (n->event.type != EVENT_ACKNOWLEDGED)
		return mem_strdup("");
	if (!by)
		return mem_strdup(is_japanese(n) ? "対応中: " : "Acknowledged: ");
	return mem_printf(is_japanese(n) ? "対応中（%s）: " : "Acknowledged by %s: ", by);
}

char *bulletin_say_alone(const struct bulletin *n)
{
	const struct alert *alert = &n->event.alert;
	if (n->event.topic != TOPIC_ALERT || !is_closed(n) || !alert->closed_because ||
		text_same(alert->closed_because, CLOSED_WHILE_DOWN))
		return mem_strdup(n->headline);
	char *event = say_event(n, alert), *words = say_withdrawn(n, alert, true);
	char *text = bulletin_clean(mem_printf("%s%s", event, words), false);
	free(words);
	free(event);
	return text;
}

/* A Japanese sentence has no details, so operators get the English one, too. */
static void add_reason(struct bulletin *n, const struct alert *alert, bool customer)
{
	const char *text = alert->reason.text, *ja = alert->reason.ja;
	const char *code = alert->reason.code ? alert->reason.code : "";
	/* The coordinator writes the texts of these reasons itself, so their details can be translated. */
	bool compared = strncmp(code, "same.", 5) == 0 ||
			strcmp(code, reason_code(REASON_SLOW_UNUSUAL)) == 0;
	/* The newest result that has shown the certificate may be from before its expiry. */
	if (bulletin_knows_expiry(alert) && alert->certificate.expires_wall_ms <= n->wall_ms) {
		bulletin_add_row(n, LABEL_REASON,
			(is_japanese(n) ? reason_text_ja : reason_text_en)(REASON_TLS_EXPIRED));
		return;
	}
	if (!is_japanese(n) || (!ja && !compared)) {
		bulletin_add_row(n, LABEL_REASON, text);
		return;
	}
	char *both = compared            ? audience_reason_in_japanese(code, ja, text)
		     : customer || !text ? mem_strdup(ja)
					 : mem_printf("%s（%s）", ja, text);
	bulletin_add_row(n, LABEL_REASON, both);
	free(both);
}

static bool has_fate(const json_t *vote, const char *fate)
{
	return strcmp(value_text(vote, "fate", ""), fate) == 0;
}

/* Whether VOTE counted and speaks for an alert of this KIND. */
static bool speaks_for(const json_t *vote, const char *kind)
{
	return has_fate(vote, "counted") &&
	       (strcmp(value_text(vote, "verdict", ""), verdict_names[VERDICT_DOWN]) == 0 ||
		       json_object_get(json_object_get(vote, "crossed"), kind));
}

static bool has_opinion(const json_t *vote, const char *state)
{
	return strcmp(value_text(vote, "second_opinion.state", ""), state) == 0;
}

/*
 * The regions of the votes for which IS_LISTED(vote, WORD) holds, as text that the caller frees. Regions that are keys of SEEN are left
 * out, and the listed ones are added to it.
 */
static char *list_regions(const json_t *votes, json_t *seen,
	bool (*is_listed)(const json_t *vote, const char *word), const char *word)
{
	json_t *vote;
	struct buf list;
	size_t i;
	buf_init(&list, BULLETIN_TEXT_MAX_BYTES);
	json_array_foreach (votes, i, vote) {
		const char *region = value_text(vote, "region", NULL);
		if (!region || !is_listed(vote, word) || json_object_get(seen, region))
			continue;
		json_object_set_new(seen, region, json_true());
		if (buf_printf(&list, "%s%s", list.size_bytes ? ", " : "", region) == -1)
			break;
	}
	char *text = mem_strdup(buf_text(&list));
	buf_clear(&list);
	return text;
}

static void add_regions(struct bulletin *n, enum bulletin_label label, const json_t *votes,
	bool (*is_listed)(const json_t *vote, const char *word), const char *word)
{
	json_t *seen = json_object();
	char *regions = list_regions(votes, seen, is_listed, word);
	bulletin_add_row(n, label, regions);
	free(regions);
	json_decref(seen);
}

/*
 * What follows "works again" if the quorum has confirmed the recovery without some regions. It belongs to the headline, since an SMS
 * or a call has nothing else. A check that runs into its timeout has no result yet at the confirmation. The caller frees the text.
 */
static char *say_exceptions(const struct bulletin *n, const struct alert *alert)
{
	if (!is_closed(n) || alert->closed_because ||
		alert_traits(alert->kind)->relation != RELATION_OUTAGE)
		return mem_strdup("");
	json_t *recovery = json_block_load(&alert->recovery), *seen = json_object();
	const json_t *votes = json_object_get(recovery, "votes");
	char *down = list_regions(votes, seen, speaks_for, alert_kind_names[alert->kind]);
	free(list_regions(votes, seen, has_fate, "counted")); /* these have reported */
	char *absent = list_regions(votes, seen, has_fate, "absent");
	char *text = is_japanese(n) ? mem_printf("%s%s%s%s%s%s", *down ? "。" : "", down,
					      *down ? "からは引き続き停止しています" : "",
					      *absent ? "。" : "", absent,
					      *absent ? "からは復旧を確認できていません" : "")
				    : mem_printf("%s%s%s%s", *down ? "; still down from " : "",
					      down, *absent ? "; not confirmed from " : "", absent);
	free(absent);
	free(down);
	json_decref(seen);
	json_decref(recovery);
	return text;
}

/* The first requests that failed in a browser. */
static void add_failed_requests(struct bulletin *n, const struct alert *alert)
{
	json_t *observed = json_block_load(&alert->observed);
	const json_t *all = json_object_get(observed, "failed_requests");
	struct buf list;
	buf_init(&list, BULLETIN_TEXT_MAX_BYTES);
	for (size_t i = 0; i < json_array_size(all) && i < FAILED_REQUESTS_SHOWN; i++)
		ensure(buf_printf(&list, "%s%.200s (%.120s)", i ? ", " : "",
			       value_text(json_array_get(all, i), "url", "?"),
			       value_text(json_array_get(all, i), "error", "?")) == 0);
	bulletin_add_row(n, LABEL_REQUESTS, buf_text(&list));
	buf_clear(&list);
	json_decref(observed);
}

/* The newest comment, if the event may be about it. */
static void add_comment(struct bulletin *n, const struct alert *alert)
{
	const struct alert_comment *comments = alert->comments.item;
	if (alert->comments.n == 0 || n->event.type == EVENT_REMINDER)
		return;
	const struct alert_comment *last = &comments[alert->comments.n - 1];
	char *text = mem_printf(
		"%s (%s)", last->text ? last->text : "", bulletin_or_unknown(last->action.by));
	bulletin_add_row(n, LABEL_COMMENT, text);
	free(text);
}

static void add_rows(struct bulletin *n, const struct alert *alert, bool customer)
{
	bool closed = is_closed(n);
	const char *because = bulletin_closed_because(alert, n->language);
	enum severity severity = alert->severity;
	bulletin_add_row(n, LABEL_TARGET, alert->monitor.target);
	if (!closed)
		bulletin_add_row(n, LABEL_CERTIFICATE, alert->certificate.name);
	if (closed && because)
		bulletin_add_row(n, LABEL_REASON, because);
	else
		add_reason(n, alert, customer);
	if (!closed) {
		json_t *votes = json_block_load(&alert->votes);
		add_failed_requests(n, alert);
		add_regions(n, LABEL_REGIONS, votes, speaks_for,
			alert->kind < ALERT_KIND_COUNT ? alert_kind_names[alert->kind] : "");
		add_regions(n, LABEL_CONFIRMED, votes, has_opinion, "confirms");
		add_regions(n, LABEL_OVERRULED, votes, has_opinion, "overrules");
		json_decref(votes);
	}
	if (!closed && severity != SEVERITY_NONE)
		bulletin_add_row(n, LABEL_SEVERITY, bulletin_severities[severity][n->language]);
	bulletin_add_row(n, LABEL_CASE, alert->case_id);
	bulletin_add_row(n, LABEL_BY, alert->closed.by);
	add_comment(n, alert);
	bulletin_add_row(n, LABEL_SERVICE, alert->monitor.service);
	bulletin_add_row(n, LABEL_MEMO, alert->monitor.memo);
}

void bulletin_add_response(struct bulletin *n)
{
	json_t *observed = is_closed(n) ? NULL : json_block_load(&n->event.alert.observed);
	bulletin_add_row(n, LABEL_RESPONSE, member_text(observed, "body_excerpt"));
	json_decref(observed);
}

static const char *subject_tag(const struct bulletin *n, const struct alert *alert)
{
	if (!is_closed(n))
		return "";
	if (!alert->closed_because)
		return bulletin_recovered_tags[n->language];
	return is_japanese(n) ? "[終了] " : "[Closed] ";
}

void bulletin_describe_alert(struct bulletin *n, const struct alert *alert, bool customer)
{
	char *subject = subject_of(n, alert, "The"), *event = say_event(n, alert);
	char *words = is_closed(n) ? say_over(n, alert, subject) : say_lasts(n, alert, subject);
	char *noun = bulletin_knows_expiry(alert)
			     ? bulletin_expiry_noun(n, &alert->certificate)
			     : mem_strdup(bulletin_words_of(alert)->noun[n->language]);
	const char *case_id = bulletin_or_unknown(alert->case_id);
	n->mood = is_closed(n)                          ? BULLETIN_GOOD
		  : n->event.type == EVENT_ACKNOWLEDGED ? BULLETIN_NEUTRAL
							: BULLETIN_BAD;
	char *exceptions = say_exceptions(n, alert);
	n->headline = mem_printf("%s%s%s", event, words, exceptions);
	free(exceptions);
	n->subject = mem_printf(is_japanese(n) ? "%s%s: %s（%s）" : "%s%s: %s (%s)",
		subject_tag(n, alert), subject, noun, case_id);
	n->case_id = mem_strdup(alert->case_id);
	n->alert = mem_strdup(value_text(n->message, "data.id", NULL));
	add_rows(n, alert, customer);
	free(noun);
	free(words);
	free(event);
	free(subject);
}
