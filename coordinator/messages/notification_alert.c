// SPDX-License-Identifier: MIT
/* The notification of a message about one alert: its headline, its subject and its rows. */
#include "coordinator/messages/notification_certificate.h"
#include "coordinator/messages/notification_diagnosis.h"
#include "coordinator/messages/notification_digest.h"

#include "coordinator/explain/audience.h"
#include "coordinator/explain/facts_ja.h"
#include "coordinator/explain/seat_words.h"
#include "coordinator/messages/notification_hosts.h"
#include "coordinator/messages/short_reason.h"
#include "coordinator/messages/one_seat.h"
#include "coordinator/messages/cause.h"
#include "coordinator/messages/outage_facts.h"
#include "proto/alert_closing.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

#define FAILED_REQUESTS_SHOWN 3
#define CHILDREN_SHOWN        5

const char *const notification_recovered_tags[NOTIFICATION_LANGUAGES] = {"[Recovered] ", "[復旧] "};

static bool is_japanese(const struct notification *n)
{
	return n->language == NOTIFICATION_JAPANESE;
}

/* An alert that was closed by hand can still get comments. */
bool notification_is_closed(const struct notification *n)
{
	return n->event.type == EVENT_CLOSED || n->event.alert.state == ALERT_CLOSED;
}

bool notification_is_brief(const struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	return n->event.type == EVENT_CLOSED && n->event.brief &&
	       notification_began_wall_ms(alert) != UNSET &&
	       notification_ended_wall_ms(alert) != UNSET;
}

/* A forecast is about the future, so the time when it was made would mislead. */
bool notification_names_start(const struct alert *alert)
{
	return alert->kind != ALERT_FORECAST;
}

static char *format_probes(const struct notification *n, bool leading)
{
	const struct alert *alert = &n->event.alert;
	const char *article = leading ? "The" : "the",
		   *name = notification_or_unknown(alert->probe.name);
	long silent = (long)alert->probe.silent, all = (long)alert->probe.total;
	if (!notification_is_about_fleet(alert))
		return is_japanese(n) ? mem_printf("プローブ%s", name)
				      : mem_printf("%s probe %s", article, name);
	if (!leading || notification_is_closed(n) || silent < 2 || all < silent)
		return is_japanese(n) ? mem_strdup("プローブ") : mem_printf("%s probes", article);
	if (silent == all)
		return mem_printf(is_japanese(n) ? "%ld台すべてのプローブ" : "All %ld probes", all);
	return is_japanese(n) ? mem_printf("%ld台中%ld台のプローブ", all, silent)
			      : mem_printf("%ld of %ld probes", silent, all);
}

/* The organization `default` is not named. */
char *notification_format_subject(const struct notification *n, bool leading)
{
	const struct alert *alert = &n->event.alert;
	const char *name = alert->monitor.name      ? alert->monitor.name
			   : alert->objective.title ? alert->objective.title
						    : alert->objective.name;
	if (!name)
		return format_probes(n, leading);
	if (!alert->organization || strcmp(alert->organization, ORGANIZATION_DEFAULT) == 0)
		return mem_strdup(name);
	const char *owner = notification_owner(n, alert->organization);
	return is_japanese(n) ? mem_printf("%sの%s", owner, name)
			      : mem_printf("%s of %s", name, owner);
}

const char *notification_seat_noun(const struct notification *n, const struct alert *alert)
{
	return n->for_program ? NULL : seat_noun_of_alert(alert, n->language);
}

char *notification_format_reason(const struct notification *n)
{
	const struct alert_probe *probes = &n->event.alert.probe;
	if (probes->silent > 1 && probes->silent == probes->total)
		return mem_strdup(
			is_japanese(n) ? "何も監視できていません" : "nothing is being monitored");
	return short_reason(
		&n->event.alert, notification_seat_noun(n, &n->event.alert), n->language);
}

/* A person who acted by link or phone is recorded as an English phrase, which needs translating.
 * User names contain no space. */
char *notification_format_person(const struct notification *n, const char *by)
{
	char *ja = by && is_japanese(n) && strchr(by, ' ') ? facts_japanese_term(by) : NULL;
	return ja ? ja : mem_strdup(notification_or_unknown(by));
}

/* "The certificate of shop expires in 5 days, on 3 January" */
char *notification_format_expires(const struct notification *n, const char *subject)
{
	char *expiry = notification_expiry(n, &n->event.alert.certificate);
	char *words = mem_printf(
		is_japanese(n) ? "%sの証明書%s" : "The certificate of %s%s", subject, expiry);
	free(expiry);
	return words;
}

/* "shop is failing 48 % of requests from all 3 regions: status 502" */
char *notification_format_partial(const struct notification *n, const char *subject)
{
	static const char *const plain[NOTIFICATION_LANGUAGES] = {
		"failing some requests", "一部が失敗"};
	char *figures = short_reason(&n->event.alert, NULL, n->language);
	char *words = mem_printf(!is_japanese(n)                         ? "%s is %s"
				 : outage_facts_is_loss(&n->event.alert) ? "%sへのパケットは、%s"
									 : "%sへのリクエストは、%s",
		subject, figures ? figures : plain[n->language]);
	free(figures);
	return words;
}

/* "shop front of acme has been down since 2026-11-21 18:30:49 UTC" */
static char *format_ongoing(
	const struct notification *n, const struct alert *alert, const char *subject)
{
	const char *words = notification_words_of(alert)->lasts[n->language];
	char since[TEXT_SIZE];
	if (notification_knows_expiry(alert))
		return notification_format_expires(n, subject);
	if (outage_facts_is_partial(alert) || outage_facts_is_loss(alert))
		return notification_format_partial(n, subject);
	if (!notification_names_start(alert))
		return mem_printf(is_japanese(n) ? "%s%s" : "%s %s", subject, words);
	notification_time(since, n->time_zone, notification_since_wall_ms(alert));
	return is_japanese(n) ? mem_printf("%s%s（%sから）", subject, words, since)
			      : mem_printf("%s %s since %s", subject, words, since);
}

/* Closing is the usual way to handle the alert of a job, which stays down until its next run. */
static bool is_closed_in_outage(const struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	return n->event.type == EVENT_CLOSED && text_same(alert->closed_because, CLOSED_BY_HAND) &&
	       cause_is_outage(alert) && !notification_is_about_job(alert);
}

char *notification_format_withdrawn(const struct notification *n, bool alone)
{
	static const char *const still[][NOTIFICATION_LANGUAGES] = {
		{", although it was still reported as down", "（終了時点では停止中の判定でした）"},
		{", although it was still reported as failing",
			"（終了時点ではエラー発生中の判定でした）"}};
	const struct alert *alert = &n->event.alert;
	char *subject = notification_format_subject(n, false);
	char *text =
		alone ? mem_printf(is_japanese(n) ? "%sのアラート「%s」は終了しました。理由: %s"
						  : "The alert about %s (%s) is closed. Reason: %s",
				subject, notification_words_of(alert)->noun[n->language],
				notification_closed_because(alert, n->language))
		      : mem_printf(is_japanese(n) ? "%sのアラートは終了しました"
						  : "The alert about %s is closed",
				subject);
	if (!alone && is_closed_in_outage(n))
		mem_append(&text, "%s", still[outage_facts_is_partial(alert)][n->language]);
	free(subject);
	return text;
}

char *notification_format_ended(
	const struct notification *n, const char *subject, const char *lasted)
{
	const struct alert *alert = &n->event.alert;
	const char *words = notification_words_over(alert, n->language);
	if (text_same(alert->closed_because, CLOSED_WHILE_DOWN))
		return mem_printf(is_japanese(n)
					  ? "%sが停止しています。アラート「%s」は終了しました"
					  : "%s is down; its alert \"%s\" is closed",
			subject, notification_words_of(alert)->noun[n->language]);
	if (text_same(alert->closed_because, CLOSED_IN_OUTAGE)) /* the outage has an alert too */
		return mem_printf(is_japanese(n) ? "%sのアラート「%s」は終了しました"
						 : "The alert about %s (%s) is closed",
			subject, notification_words_of(alert)->noun[n->language]);
	if (alert->closed_because)
		return notification_format_withdrawn(n, false);
	if (!lasted || alert->still_failing)
		return mem_printf(is_japanese(n) ? "%s%s" : "%s %s", subject, words);
	return mem_printf(
		is_japanese(n) ? "%s%s（%s後）" : "%s %s, after %s", subject, words, lasted);
}

char *notification_format_brief(
	const struct notification *n, const char *subject, const char *period)
{
	const struct kind_words *words = notification_words_of(&n->event.alert);
	const char *because = notification_closed_because(&n->event.alert, n->language);
	char *was = notification_past(words, n->language), *text;
	if (because)
		text = mem_printf(is_japanese(n) ? "%s%s（%s）。アラートは終了しました（%s）"
						 : "%s %s %s; the alert is closed (%s)",
			subject, was, period, because);
	else if (is_japanese(n) && n->event.alert.objective.exhausted) /* that is not over */
		text = mem_printf("%s%s（%s）。停止は収まりました", subject, was, period);
	else if (is_japanese(n) && n->event.alert.still_failing)
		text = mem_printf("%s%s（%s）。一部のリクエストは引き続き失敗しています", subject,
			was, period);
	else if (is_japanese(n))
		text = mem_printf("%s%s（%s）。現在は解消しています", subject, was, period);
	else
		text = mem_printf("%s %s %s, and %s", subject, was, period,
			notification_words_over(&n->event.alert, n->language));
	free(was);
	return text;
}

static char *format_closed_headline(
	const struct notification *n, const struct alert *alert, const char *subject)
{
	char from[TEXT_SIZE], to[TEXT_SIZE], text[TEXT_SIZE];
	const char *lasted = notification_lasted(text, alert, n->language);
	if (!notification_is_brief(n))
		return notification_format_ended(n, subject, lasted);
	char *period = mem_printf(is_japanese(n) ? "%sから%sまで、%s" : "from %s to %s (%s)",
		notification_time(from, n->time_zone, notification_began_wall_ms(alert)),
		notification_time(to, n->time_zone, notification_ended_wall_ms(alert)), lasted);
	char *words = notification_format_brief(n, subject, period);
	free(period);
	return words;
}

enum severity notification_severity_before(const struct alert *alert)
{
	json_t *superseded = json_block_load(&alert->superseded);
	const json_t *last = json_array_get(superseded, json_array_size(superseded) - 1);
	enum severity before = member_enum(last, "severity", severity_names, (int)alert->severity);
	json_decref(superseded);
	return before;
}

/* A down alert's severity is not named: it follows from the state, which the rest of the headline
 * gives. */
static const char *change_prefix(const struct notification *n, const struct alert *alert)
{
	bool graded = alert->kind != ALERT_DOWN && !notification_is_closed(n) &&
		      notification_severity_before(alert) != alert->severity;
	if (notification_is_about_job(alert) && alert->state == ALERT_ACKNOWLEDGED &&
		!alert->reason.unconfirmed)
		return is_japanese(n) ? "再び失敗: " : "Failed again: ";
	if (graded && alert->severity == SEVERITY_CRITICAL)
		return is_japanese(n) ? "重大に変更: " : "Now critical: ";
	if (graded && alert->severity == SEVERITY_WARNING)
		return is_japanese(n) ? "警告に変更: " : "Now a warning: ";
	return is_japanese(n) ? "変更: " : "Changed: ";
}

/* The headline's prefix for the type of event, such as "Reminder: ". */
static char *format_event_prefix(const struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	/* Nothing has changed: the message only wakes a recipient who was notified quietly
	 * before. */
	bool repeats = n->event.type == EVENT_CHANGED && n->event.wakes && !n->event.lapsed &&
		       alert->changed_wall_ms == UNSET;
	if (repeats)
		return mem_strdup("");
	if (n->event.type == EVENT_REMINDER)
		return mem_strdup(is_japanese(n) ? "再通知: " : "Reminder: ");
	if (n->comment_only)
		return mem_strdup(is_japanese(n) ? "コメント: " : "Comment: ");
	if (n->event.type == EVENT_CHANGED)
		return mem_strdup(change_prefix(n, alert));
	if (n->event.type == EVENT_ACTION)
		return mem_strdup(is_japanese(n) ? "操作の依頼: " : "Action requested: ");
	if (n->event.type != EVENT_ACKNOWLEDGED)
		return mem_strdup("");
	if (!alert->acknowledged.by)
		return mem_strdup(is_japanese(n) ? "対応中: " : "Acknowledged: ");
	char *by = notification_format_person(n, alert->acknowledged.by),
	     *text = mem_printf(is_japanese(n) ? "対応中（%s）: " : "Acknowledged by %s: ", by);
	free(by);
	return text;
}

char *notification_format_event(const struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	char until[TEXT_SIZE];
	if (alert->muted_by_customer && alert->muted_until_wall_ms == UNSET)
		return mem_strdup(is_japanese(n) ? "顧客のメンテナンスによりミュート: "
						 : "Muted by the customer's maintenance: ");
	if (alert->muted_by_customer)
		return mem_printf(is_japanese(n) ? "顧客がミュート（%sまで）: "
						 : "Muted by the customer until %s: ",
			notification_time(until, n->time_zone, alert->muted_until_wall_ms));
	if (!alert->seen_by_customer || alert->state != ALERT_OPEN || notification_is_closed(n))
		return format_event_prefix(n);
	char *text = n->event.type == EVENT_ACKNOWLEDGED ? mem_strdup("") : format_event_prefix(n);
	mem_append(&text, "%s", is_japanese(n) ? "顧客は把握済み: " : "Seen by the customer: ");
	return text;
}

/* TEXT with its RFC 3339 timestamps written like the other times of N. The caller frees it. */
static char *with_local_times(const struct notification *n, const char *text)
{
	char *out = mem_strdup(""), local[TEXT_SIZE];

	for (size_t length; text && *text; text += length) {
		length = strcspn(text, "0123456789");
		if (length == 0)
			length = strspn(text, "0123456789-T:.Z");
		char *part = mem_strndup(text, length);
		int64_t wall_ms;
		mem_append(&out, "%s",
			time_parse(part, &wall_ms) == 0
				? notification_time(local, n->time_zone, wall_ms)
				: part);
		free(part);
	}
	return out;
}

static void add_reason(struct notification *n, const struct alert *alert)
{
	char *renewal = notification_renewal(n);
	if (renewal) {
		notification_add_row(n, LABEL_REASON, renewal);
		free(renewal);
		return;
	}
	/* The newest result that has shown the certificate may be from before its expiry. */
	if (notification_knows_expiry(alert) && alert->certificate.expires_wall_ms <= n->wall_ms) {
		notification_add_row(n, LABEL_REASON,
			(is_japanese(n) ? reason_text_ja : reason_text_en)(REASON_TLS_EXPIRED));
		return;
	}
	char *outage =
		outage_facts_is_down_again(alert) ? short_reason_shared(alert, n->language) : NULL;
	char *reworded = outage ? outage : one_seat_reason(alert, n->language);
	if (reworded) {
		notification_add_row(n, LABEL_REASON, reworded);
		free(reworded);
		return;
	}
	const char *noun = notification_seat_noun(n, alert);
	char *worded = is_japanese(n)
			       ? audience_reason_only_japanese(&alert->reason, noun)
			       : facts_with_noun(alert->reason.code, alert->reason.text, noun);
	const char *text = worded ? worded : alert->reason.text;
	char *shown = notification_is_about_job(alert) ? with_local_times(n, text) : NULL;
	notification_add_row(n, LABEL_REASON, shown ? shown : text);
	free(shown);
	free(worded);
}

/* The target of a job is its schedule: a cron expression, or a period such as 1m. */
static void add_target(struct notification *n, const struct alert *alert)
{
	const char *target = alert->monitor.target;
	int64_t period_ms;

	if (n->for_program || !target || !notification_is_about_job(alert)) {
		char *hosts = n->for_program ? NULL : notification_hosts_target(alert, n->language);
		notification_add_row(n, LABEL_TARGET, hosts ? hosts : target);
		free(hosts);
		return;
	}
	if (duration_parse(target, &period_ms) != 0) {
		notification_add_row(n, LABEL_SCHEDULE, target);
		return;
	}
	char *ja = is_japanese(n) ? facts_japanese_term(target) : NULL;
	char *text = mem_printf(is_japanese(n) ? "%sごと" : "every %s", ja ? ja : target);
	notification_add_row(n, LABEL_SCHEDULE, text);
	free(text);
	free(ja);
}

static bool has_fate(const json_t *vote, const char *fate)
{
	return strcmp(value_text(vote, "fate", ""), fate) == 0;
}

/* Whether VOTE was counted and supports an alert of this KIND. */
static bool supports_alert(const json_t *vote, const char *kind)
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
 * The regions of the votes for which IS_LISTED(vote, WORD) holds, as text that the caller frees.
 * Regions that are keys of SEEN are left out, and the listed ones are added to it.
 */
static char *list_regions(const json_t *votes, json_t *seen,
	bool (*is_listed)(const json_t *vote, const char *word), const char *word)
{
	json_t *vote;
	struct buf list;
	size_t i;
	buf_init(&list, NOTIFICATION_TEXT_MAX_BYTES);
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

static void add_regions(struct notification *n, enum notification_label label, const json_t *votes,
	bool (*is_listed)(const json_t *vote, const char *word), const char *word)
{
	json_t *seen = json_object();
	char *regions = list_regions(votes, seen, is_listed, word);
	notification_add_row(n, label, regions);
	free(regions);
	json_decref(seen);
}

static void sort_by_region(json_t *votes)
{
	for (size_t i = 1; i < json_array_size(votes); i++) {
		json_t *vote = json_array_get(votes, i);
		size_t k = i;
		while (k > 0 && strcmp(value_text(json_array_get(votes, k - 1), "region", ""),
					value_text(vote, "region", "")) > 0)
			k--;
		json_array_insert(votes, k, vote);
		json_array_remove(votes, i + 1);
	}
}

/* Prefers the alert's field `regions`, which is more recent than its votes. Only outages have
 * it. */
char *notification_list_regions(const struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	char *regions =
		notification_is_closed(n) ? mem_strdup("") : notification_failing_regions(alert);
	if (regions)
		return regions;
	json_t *votes = json_block_load(&alert->votes), *seen = json_object();
	sort_by_region(votes);
	regions = list_regions(votes, seen, supports_alert,
		alert->kind < ALERT_KIND_COUNT ? alert_kind_names[alert->kind] : "");
	json_decref(seen);
	json_decref(votes);
	return regions;
}

char *notification_format_regions(const struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	if (!alert_traits(alert->kind)->outage)
		return NULL;
	json_t *votes = json_block_load(&alert->votes), *seen = json_object();
	char *failing = list_regions(votes, seen, supports_alert, alert_kind_names[alert->kind]),
	     *text = NULL;
	size_t down = json_object_size(seen);
	free(list_regions(votes, seen, has_fate, "counted"));
	free(list_regions(votes, seen, has_fate, "absent"));
	size_t all = json_object_size(seen), down_now = notification_count_failing_regions(alert);
	/* The votes date from the last change of the reason. Other regions may fail by now. */
	if (down_now > 0 && down_now <= all) {
		down = down_now;
		free(failing);
		failing = notification_failing_regions(alert);
	}
	if (down == 1 && all > 1)
		text = mem_printf(is_japanese(n) ? "%sからのみ検知" : "only from %s", failing);
	else if (down > 1)
		text = is_japanese(n) ? mem_printf("%zuリージョン中%zuで検知", all, down)
				      : mem_printf("from %zu of %zu regions", down, all);
	free(failing);
	json_decref(seen);
	json_decref(votes);
	return text;
}

/*
 * What follows "works again" if the quorum has confirmed the recovery without some regions or
 * hosts. It belongs to the headline, since an SMS or a call has nothing else. A check that runs
 * into its timeout has no result yet at the confirmation. The caller frees the text.
 */
char *notification_format_exceptions(const struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	if (!notification_is_closed(n) || alert->closed_because ||
		alert_traits(alert->kind)->relation != RELATION_OUTAGE)
		return mem_strdup("");
	json_t *recovery = json_block_load(&alert->recovery), *seen = json_object();
	const json_t *votes = json_object_get(recovery, "votes");
	char *down = list_regions(votes, seen, supports_alert, alert_kind_names[alert->kind]);
	free(list_regions(votes, seen, has_fate, "counted")); /* these have reported */
	char *absent = list_regions(votes, seen, has_fate, "absent");
	char *text = is_japanese(n) ? mem_printf("%s%s%s%s%s%s", *down ? "。" : "", down,
					      *down ? "からは引き続き停止しています" : "",
					      *absent ? "。" : "", absent,
					      *absent ? "からは復旧を確認できていません" : "")
				    : mem_printf("%s%s%s%s", *down ? "; still down from " : "",
					      down, *absent ? "; not confirmed from " : "", absent);
	char *hosts = notification_hosts_still_failing(alert, n->language);
	if (hosts)
		mem_append(&text, is_japanese(n) ? "。%sしています" : "; %s", hosts);
	free(hosts);
	free(absent);
	free(down);
	json_decref(seen);
	json_decref(recovery);
	return text;
}

/* The first requests that failed in a browser. */
static void add_failed_requests(struct notification *n, const struct alert *alert)
{
	json_t *observed = json_block_load(&alert->observed);
	const json_t *all = json_object_get(observed, "failed_requests");
	struct buf list;
	buf_init(&list, NOTIFICATION_TEXT_MAX_BYTES);
	for (size_t i = 0; i < json_array_size(all) && i < FAILED_REQUESTS_SHOWN; i++)
		ensure(buf_printf(&list, "%s%.200s (%.120s)", i ? ", " : "",
			       value_text(json_array_get(all, i), "url", "?"),
			       value_text(json_array_get(all, i), "error", "?")) == 0);
	notification_add_row(n, LABEL_REQUESTS, buf_text(&list));
	buf_clear(&list);
	json_decref(observed);
}

/* The newest comment, if the event may be about it. */
static void add_comment(struct notification *n, const struct alert *alert)
{
	const struct alert_comment *comments = alert->comments.item;
	if (alert->comments.n == 0 || n->event.type == EVENT_REMINDER)
		return;
	const struct alert_comment *last = &comments[alert->comments.n - 1];
	char *text = mem_printf(
		"%s (%s)", last->text ? last->text : "", notification_or_unknown(last->action.by));
	notification_add_row(n, LABEL_COMMENT, text);
	free(text);
}

/* A job chooses the output that it reports, but a response behind a login may be private. */
static void add_excerpt(struct notification *n, enum notification_label label)
{
	json_t *observed =
		notification_is_closed(n) ? NULL : json_block_load(&n->event.alert.observed);
	if (label == LABEL_OUTPUT || member_is_true(observed, "excerpt_public"))
		notification_add_row(n, label, member_text(observed, "body_excerpt"));
	json_decref(observed);
}

/* The dependent monitors get no alerts of their own. */
static void add_children(struct notification *n, const struct strings *names)
{
	char *list = mem_strdup("");
	for (size_t i = 0; i < names->n && i <= CHILDREN_SHOWN; i++)
		mem_append(&list, "%s%s", i > 0 ? ", " : "",
			i < CHILDREN_SHOWN ? names->item[i] : "...");
	notification_add_row(n, LABEL_CHILDREN, list);
	free(list);
}

static void add_rows(struct notification *n, const struct alert *alert)
{
	bool closed = notification_is_closed(n);
	const char *because = notification_closed_because(alert, n->language);
	enum severity severity = alert->severity;
	add_target(n, alert);
	if (!closed)
		notification_add_row(n, LABEL_CERTIFICATE, alert->certificate.name);
	if (closed && because && !notification_is_brief(n))
		notification_add_row(n, LABEL_REASON, because);
	else
		add_reason(n, alert);
	if (!closed)
		notification_add_findings(n);
	if (notification_is_about_job(alert) && !n->for_customer)
		add_excerpt(n, LABEL_OUTPUT);
	add_children(n, &alert->holds_back);
	if (!closed) {
		json_t *votes = json_block_load(&alert->votes);
		add_failed_requests(n, alert);
		char *regions = one_seat_decides(alert) || outage_facts_is_partial(alert)
					? NULL
					: notification_list_regions(n);
		notification_add_row(n, LABEL_REGIONS, regions);
		if (regions)
			notification_add_other_regions(n);
		free(regions);
		add_regions(n, LABEL_CONFIRMED, votes, has_opinion, "confirms");
		add_regions(n, LABEL_OVERRULED, votes, has_opinion, "overrules");
		json_decref(votes);
	}
	if (!closed && severity != SEVERITY_NONE)
		notification_add_row(
			n, LABEL_SEVERITY, notification_severities[severity][n->language]);
	notification_add_row(n, LABEL_CASE, alert->case_id);
	notification_add_row(n, LABEL_BY, alert->closed.by);
	add_comment(n, alert);
	notification_add_row(n, LABEL_SERVICE, alert->monitor.service);
	if (alert->lacks_route && alert->lacks_details && !closed)
		notification_add_row(n, LABEL_ROUTING,
			is_japanese(n)
				? "このモニターを選択するルートがありません。詳細を受け取るには、ルートを追加してください"
				: "no route selects this monitor; add one to get the details");
	else if (alert->lacks_route && !closed)
		notification_add_row(n, LABEL_ROUTING,
			is_japanese(n) ? "このモニターを選択するルートがありません"
				       : "no route selects this monitor");
	notification_add_row(n, LABEL_MEMO, alert->monitor.memo);
}

void notification_add_response(struct notification *n)
{
	char *headers = notification_response_headers(n);

	notification_add_row(n, LABEL_HEADERS, headers);
	free(headers);
	if (!notification_is_about_job(&n->event.alert))
		add_excerpt(n, LABEL_RESPONSE);
}

static const char *subject_tag(const struct notification *n, const struct alert *alert)
{
	if (!notification_is_closed(n))
		return "";
	if (!alert->closed_because && !alert->still_failing)
		return notification_recovered_tags[n->language];
	return is_japanese(n) ? "[終了] " : "[Closed] ";
}

/* "[Recovered] shop: down, status 503 (K7F-2QX)" */
static char *format_mail_subject(const struct notification *n, const struct alert *alert)
{
	bool ja = is_japanese(n), fleet = notification_is_about_fleet(alert);
	char *subject =
		fleet ? mem_strdup(ja ? notification_name_of(alert, n->language) : "Several probes")
		      : notification_format_subject(n, true);
	char *noun = notification_knows_expiry(alert)
			     ? notification_expiry_noun(n, &alert->certificate)
			     : mem_strdup(notification_words_of(alert)->noun[n->language]);
	char *reason = short_reason_constant(alert, notification_seat_noun(n, alert), n->language);
	char *text = mem_printf(ja ? "%s%s: %s%s%s（%s）" : "%s%s: %s%s%s (%s)",
		subject_tag(n, alert), subject, noun,
		!reason ? ""
		: ja    ? "、"
			: ", ",
		reason ? reason : "", notification_or_unknown(alert->case_id));
	free(reason);
	free(noun);
	free(subject);
	return text;
}

void notification_describe_alert(struct notification *n, const struct alert *alert)
{
	bool closed = notification_is_closed(n);
	char *subject = notification_format_subject(n, true), *event = notification_format_event(n);
	char *words = closed ? format_closed_headline(n, alert, subject)
			     : format_ongoing(n, alert, subject);
	char *exceptions = notification_format_exceptions(n);
	bool is_acknowledged = n->event.type == EVENT_ACKNOWLEDGED && !alert->seen_by_customer;
	n->mood = closed            ? NOTIFICATION_GOOD
		  : is_acknowledged ? NOTIFICATION_NEUTRAL
				    : NOTIFICATION_BAD;
	n->headline = mem_printf("%s%s%s", event, words, exceptions);
	if (outage_facts_is_down_again(alert))
		mem_append(&n->headline, "%s",
			is_japanese(n) ? "。それ以前は停止と復旧を繰り返していました"
				       : "; before that, it was flapping between up and down");
	if (outage_facts_is_unchecked(alert))
		mem_append(&n->headline, "%s", notification_unchecked[n->language]);
	n->subject = format_mail_subject(n, alert);
	n->case_id = mem_strdup(alert->case_id);
	n->alert = mem_strdup(value_text(n->message, "data.id", NULL));
	add_rows(n, alert);
	free(exceptions);
	free(words);
	free(event);
	free(subject);
}
