// SPDX-License-Identifier: MIT
#include "coordinator/explain/bulletin_digest.h"

#include "coordinator/explain/bulletin_certificate.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"
#include "quorate/reason.h"

#include <stdlib.h>
#include <string.h>

#define TEXT_MAX_BYTES 65536 /* a digest has less than 20 kB */

#define NAME_SHOWN_MAX_BYTES 48 /* in a brief, so that one name leaves room for others */

#define SHARING_SHOWN_MAX 5 /* monitors of one certificate; the other rows name all */

/* A digest has a limit far below that of the buffer. */
#define put(out, ...) ensure(buf_printf((out), __VA_ARGS__) == 0)

static bool is_japanese(const struct bulletin *n)
{
	return n->language == BULLETIN_JAPANESE;
}

/* ---- the headline */

struct group {
	long long alerts, down, critical;
};

static struct group group_in(const json_t *data, const char *name)
{
	const json_t *group = json_object_get(json_object_get(data, "groups"), name);
	/* Those that have become critical count as changed, too, but are named apart. */
	const struct group worse =
		strcmp(name, "changed") == 0 ? group_in(data, "worse") : (struct group){0};
	return (struct group){value_int(group, "alerts", 0) - worse.alerts,
		value_int(group, "down", 0) - worse.down,
		value_int(group, "critical", 0) - worse.critical};
}

/* Begins the next part of a list. */
static void next_part(struct buf *out, const char *separator)
{
	if (out->size_bytes > 0)
		put(out, "%s", separator);
}

/* OF names the organization whose alerts they are: " of acme", in Japanese "acmeの", or "". */
static void say_opened(const struct bulletin *n, struct buf *out, struct group g, const char *of)
{
	if (is_japanese(n) && g.down == g.alerts)
		put(out, "%sモニター%lld件が停止しています", of, g.alerts);
	else if (is_japanese(n))
		put(out, "%s新しいアラート%lld件（重大%lld件）", of, g.alerts, g.critical);
	else if (g.down == g.alerts)
		put(out, "%lld monitor%s%s %s down", g.alerts, g.alerts == 1 ? "" : "s", of,
			g.alerts == 1 ? "is" : "are");
	else
		put(out, "%lld new alert%s%s, %lld critical", g.alerts, g.alerts == 1 ? "" : "s",
			of, g.critical);
}

static void say_closed(const struct bulletin *n, struct buf *out, struct group g, const char *of)
{
	const char *many = g.alerts == 1 ? "" : "s";
	if (is_japanese(n))
		put(out,
			g.down == g.alerts ? "%sモニター%lld件が復旧しました"
					   : "%sアラート%lld件が終了しました",
			of, g.alerts);
	else if (g.down == g.alerts)
		put(out, "%lld monitor%s%s work%s again", g.alerts, many, of,
			g.alerts == 1 ? "s" : "");
	else
		put(out, "%lld alert%s%s %s over", g.alerts, many, of,
			g.alerts == 1 ? "is" : "are");
}

/* Says COUNT in one of two sentences, depending on whether it is one; nothing if it is 0. */
static void say_count(
	const struct bulletin *n, struct buf *out, long long count, const char *const words[3])
{
	if (count == 0)
		return;
	next_part(out, is_japanese(n) ? "、" : "; ");
	put(out, "%lld%s", count, is_japanese(n) ? words[2] : count == 1 ? words[0] : words[1]);
}

/* Whether ITEM belongs to GROUP. The items of a bundle belong to none. */
static bool is_in_group(const struct bulletin_item *item, const char *group)
{
	return text_same(bulletin_is_withdrawn(&item->alert) ? "withdrawn" : item->event, group);
}

/* Adds "acme/" if the message is about several organizations. */
static void put_owner(const struct bulletin *n, struct buf *out, const struct alert *alert)
{
	if (json_is_null(json_object_get(n->event.data, "organization")) && alert->organization &&
		strcmp(alert->organization, ORGANIZATION_DEFAULT) != 0)
		put(out, "%s/", alert->organization);
}

static void put_name(const struct bulletin *n, struct buf *out, const struct alert *alert)
{
	const char *name = bulletin_or_unknown(alert_subject_name(alert));
	bool cut = strlen(name) > NAME_SHOWN_MAX_BYTES;
	put_owner(n, out, alert);
	put(out, "%.*s%s", (int)(cut ? utf8_whole(name, NAME_SHOWN_MAX_BYTES) : strlen(name)), name,
		cut ? "..." : "");
	if (alert->kind != ALERT_KIND_COUNT && alert->kind != ALERT_DOWN)
		put(out, is_japanese(n) ? "（%s）" : " (%s)",
			bulletin_words_of(alert)->noun[n->language]);
}

/* Names the alerts of GROUP, which has COUNT of them: ": shop, wiki and 3 more". Each name takes one of *NAMES. NULL: all groups. */
static void put_names(const struct bulletin *n, struct buf *out, const char *group, long long count,
	size_t *names)
{
	long long named = 0;
	for (size_t i = 0; i < n->n_items; i++) {
		if (*names == 0 || (group && !is_in_group(&n->items[i], group)))
			continue;
		put(out, "%s", named++ == 0 ? ": " : is_japanese(n) ? "、" : ", ");
		put_name(n, out, &n->items[i].alert);
		--*names;
	}
	if (named > 0 && named < count)
		put(out, is_japanese(n) ? "、他%lld件" : " and %lld more", count - named);
}

/* Adds at most MAX of the messages that are about no alert, in their own words. FIRST goes before the first one. */
static void put_notices(const struct bulletin *n, struct buf *out, const char *first, size_t max)
{
	const struct bulletin_style style = {.language = (int)n->language};
	json_t *notice;
	size_t i;
	json_array_foreach (json_object_get(n->event.data, "notices"), i, notice) {
		if (i == max)
			return;
		struct bulletin *one = bulletin_of(notice, &style);
		if (one)
			put(out, "%s%s",
				i == 0           ? first
				: is_japanese(n) ? "、"
						 : "; ",
				one->headline);
		bulletin_free(one);
	}
}

/* "*.example.com expires in 6 days, on 4 January" */
static void put_expiry(const struct bulletin *n, struct buf *out, const struct alert_certificate *c)
{
	char *expiry = bulletin_expiry(n, c);
	const char *name = bulletin_or_unknown(c->name);
	bool cut = strlen(name) > NAME_SHOWN_MAX_BYTES;
	put(out, "%.*s%s%s", (int)(cut ? utf8_whole(name, NAME_SHOWN_MAX_BYTES) : strlen(name)),
		name, cut ? "..." : "", expiry);
	free(expiry);
}

/* Names the certificate that is most urgent, and counts the others. */
static void say_certificates(const struct bulletin *n, struct buf *out, const json_t *data)
{
	static const char *const others[] = {
		" more certificate", " more certificates", "件の証明書も対象です"};
	const json_t *list = json_object_get(data, "certificates");
	struct alert first;
	(void)alert_decode(json_array_get(list, 0), &first);
	if (bulletin_knows_expiry(&first)) {
		put(out, "%s", is_japanese(n) ? "、証明書" : "; certificate ");
		put_expiry(n, out, &first.certificate);
		say_count(n, out,
			(long long)json_array_size(list) - 1 +
				value_int(data, "more_certificates", 0),
			others);
	}
	alert_clear(&first);
}

/* The first NAMES alerts and notices are named. */
static char *say_headline(const struct bulletin *n, const json_t *data, size_t names)
{
	static const char *const brief[] = {" alert has opened and closed",
		" alerts have opened and closed", "件のアラートが発生し、すでに終了しました"},
				 *const worse[] = {" alert is now critical",
					 " alerts are now critical",
					 "件のアラートが重大になりました"},
				 *const changed[] = {" alert was updated", " alerts were updated",
					 "件のアラートに更新があります"},
				 *const withdrawn[] = {" alert is closed without recovery",
					 " alerts are closed without recovery",
					 "件のアラートが復旧未確認のまま終了しました"},
				 *const others[] = {" message about quorate",
					 " messages about quorate", "件のquorateに関する通知"};
	const char *owner = value_text(data, "organization", ORGANIZATION_DEFAULT);
	struct group opened = group_in(data, "opened"), closed = group_in(data, "closed");
	long long n_brief = group_in(data, "brief").alerts,
		  n_worse = group_in(data, "worse").alerts,
		  n_changed = group_in(data, "changed").alerts,
		  n_withdrawn = group_in(data, "withdrawn").alerts,
		  n_others = value_int(data, "other_messages", 0);
	struct buf out;
	char *of = strcmp(owner, ORGANIZATION_DEFAULT) == 0
			   ? mem_strdup("")
			   : mem_printf(is_japanese(n) ? "%sの" : " of %s", owner);
	buf_init(&out, TEXT_MAX_BYTES);
	if (opened.alerts > 0)
		say_opened(n, &out, opened, of);
	put_names(n, &out, "opened", opened.alerts, &names);
	say_count(n, &out, n_worse, worse);
	put_names(n, &out, "worse", n_worse, &names);
	if (closed.alerts > 0) {
		next_part(&out, is_japanese(n) ? "、" : "; ");
		say_closed(n, &out, closed, of);
	}
	put_names(n, &out, "closed", closed.alerts, &names);
	say_count(n, &out, n_withdrawn, withdrawn);
	put_names(n, &out, "withdrawn", n_withdrawn, &names);
	say_count(n, &out, n_brief, brief);
	put_names(n, &out, "brief", n_brief, &names);
	say_count(n, &out, n_changed, changed);
	put_names(n, &out, "changed", n_changed, &names);
	say_certificates(n, &out, data);
	say_count(n, &out, n_others, others);
	put_notices(n, &out, ": ", names);
	free(of);
	return buf_take(&out);
}

/* ---- the headline for receivers that show nothing else */

static char *say_brief(const struct bulletin *n, size_t names)
{
	struct buf out;
	if (n->event.type == EVENT_DIGEST)
		return utf8_replace_controls(say_headline(n, n->event.data, names), ' ');
	buf_init(&out, TEXT_MAX_BYTES);
	put(&out, "%s", n->headline);
	put_names(n, &out, NULL, value_int(n->event.data, "count", 0), &names);
	return utf8_replace_controls(buf_take(&out), ' ');
}

/* The last name can make the text shorter, since it replaces "and 1 more". The search therefore begins with all of them. */
char *bulletin_brief(const struct bulletin *n, bulletin_fits_fn fits, const void *arg)
{
	size_t names = n->n_items + json_array_size(json_object_get(n->event.data, "notices"));
	if (n->event.topic != TOPIC_MANY_ALERTS)
		return bulletin_say_alone(n);
	for (;; names--) {
		char *text = say_brief(n, names);
		if (names <= 1 || fits(arg, text))
			return text;
		free(text);
	}
}

static bool fits_bytes(const void *max_bytes, const char *text)
{
	return strlen(text) <= *(const size_t *)max_bytes;
}

char *bulletin_brief_within(const struct bulletin *n, size_t max_bytes)
{
	return bulletin_brief(n, fits_bytes, &max_bytes);
}

#define SPOKEN_MAX_BYTES 200 /* the menu follows the names, and must not come late */

char *phone_say_alert(const struct bulletin *n)
{
	return bulletin_brief_within(n, SPOKEN_MAX_BYTES);
}

/* ---- what they have in common */

struct trait_words {
	const char *what, *before[BULLETIN_LANGUAGES], *after[BULLETIN_LANGUAGES];
	bool internal; /* customers are not told, because the address may be an internal one */
};

// clang-format off
static const struct trait_words traits[] = {
	{"address", {"the address ", "アドレス"}, {"", ""}, true},
	{"network", {"the network ", "ネットワーク"}, {"", ""}, true},
	{"issuer", {"the certificate issuer ", "証明書の発行者"}, {"", ""}, false},
	{"host", {"the domain ", "ドメイン"}, {"", ""}, false},
	{"service", {"the service ", "サービス"}, {"", ""}, false},
	{"region", {"seen only from ", ""}, {"", "からのみ検知"}, false},
};
// clang-format on

static const struct trait_words *find_words(const char *what)
{
	for (size_t i = 0; i < ARRAY_LEN(traits); i++)
		if (strcmp(traits[i].what, what) == 0)
			return &traits[i];
	return NULL;
}

/* Ends the words about ONE, an item of `in_common`. */
static void put_share(const struct bulletin *n, struct buf *out, const json_t *one)
{
	put(out, is_japanese(n) ? "（%lld件／%lld件）" : " (%lld of %lld)",
		(long long)value_int(one, "alerts", 0), (long long)value_int(one, "of", 0));
}

static void put_reason(const struct bulletin *n, struct buf *out, const json_t *common)
{
	const json_t *one;
	size_t i;
	json_array_foreach (common, i, one) {
		enum reason reason = reason_find(value_text(one, "value", ""));
		if (strcmp(value_text(one, "what", ""), "reason") != 0 || reason == REASON_COUNT)
			continue;
		put(out, "%s", is_japanese(n) ? reason_text_ja(reason) : reason_text_en(reason));
		put_share(n, out, one);
		return;
	}
}

/* Names the most telling trait only, from which the others usually follow. */
static void put_trait(
	const struct bulletin *n, struct buf *out, const json_t *common, bool customer)
{
	const json_t *one;
	size_t i;
	json_array_foreach (common, i, one) {
		const struct trait_words *words = find_words(value_text(one, "what", ""));
		if (!words || (words->internal && customer))
			continue;
		next_part(out, is_japanese(n) ? "、" : "; ");
		put(out, "%s%s%s", words->before[n->language], value_text(one, "value", "?"),
			words->after[n->language]);
		put_share(n, out, one);
		return;
	}
}

static void add_common(struct bulletin *n, const json_t *data, bool customer)
{
	const json_t *common = json_object_get(data, "in_common");
	struct buf row;
	buf_init(&row, TEXT_MAX_BYTES);
	put_reason(n, &row, common);
	put_trait(n, &row, common, customer);
	if (row.size_bytes > 0)
		bulletin_add_row(n, LABEL_COMMON, buf_text(&row));
	buf_clear(&row);
}

/* ---- lists */

/* Adds "shop front (K7F-2QX)" to OUT. Kinds other than "down" are named, and organizations where there are several. */
static void put_alert(const struct bulletin *n, struct buf *out, const struct alert *alert)
{
	const char *name = bulletin_or_unknown(alert_subject_name(alert)),
		   *case_id = bulletin_or_unknown(alert->case_id);
	next_part(out, is_japanese(n) ? "、" : ", ");
	put_owner(n, out, alert);
	if (alert->kind == ALERT_DOWN)
		put(out, is_japanese(n) ? "%s（%s）" : "%s (%s)", name, case_id);
	else
		put(out, is_japanese(n) ? "%s: %s（%s）" : "%s: %s (%s)", name,
			bulletin_words_of(alert)->noun[n->language], case_id);
}

/* Which alerts of a digest are in a row. */
struct part {
	enum bulletin_label label;
	const char *event; /* the group */
	int critical;      /* 1: only those; 0: only the others; -1: all */
};

static bool is_in(const struct bulletin_item *item, const struct part *part)
{
	bool critical = item->alert.severity == SEVERITY_CRITICAL;
	return is_in_group(item, part->event) &&
	       (part->critical == -1 || part->critical == critical);
}

static void add_part(struct bulletin *n, const json_t *data, const struct part *part)
{
	struct group group = group_in(data, part->event);
	long long left = part->critical == -1 ? group.alerts
			 : part->critical     ? group.critical
					      : group.alerts - group.critical;
	struct buf list;
	buf_init(&list, TEXT_MAX_BYTES);
	for (size_t i = 0; i < n->n_items; i++) {
		if (!is_in(&n->items[i], part))
			continue;
		put_alert(n, &list, &n->items[i].alert);
		left--;
	}
	if (left > 0 && list.size_bytes > 0)
		put(&list, is_japanese(n) ? "、他%lld件" : " and %lld more", left);
	else if (left > 0)
		put(&list, is_japanese(n) ? "%lld件" : "%lld", left);
	bulletin_add_row(n, part->label, buf_text(&list));
	buf_clear(&list);
}

/* "*.example.com expires in 6 days, on 4 January: shop, wiki and 8 more". SHARED is an item of the list "certificates". */
static void put_certificate(const struct bulletin *n, struct buf *out, const json_t *shared)
{
	long long named = 0, count = (long long)value_int(shared, "alerts", 0);
	struct alert one;
	(void)alert_decode(shared, &one);
	if (bulletin_knows_expiry(&one)) {
		next_part(out, is_japanese(n) ? "。" : "; ");
		put_expiry(n, out, &one.certificate);
	}
	for (size_t i = 0;
		i < n->n_items && named < SHARING_SHOWN_MAX && bulletin_knows_expiry(&one); i++) {
		const struct alert *alert = &n->items[i].alert;
		if (alert->state == ALERT_CLOSED ||
			!text_same(alert->certificate.fingerprint, one.certificate.fingerprint))
			continue;
		put(out, "%s", named++ == 0 ? ": " : is_japanese(n) ? "、" : ", ");
		put_owner(n, out, alert);
		put(out, "%s", bulletin_or_unknown(alert_subject_name(alert)));
	}
	if (named > 0 && named < count)
		put(out, is_japanese(n) ? "、他%lld件" : " and %lld more", count - named);
	alert_clear(&one);
}

static void add_certificates(struct bulletin *n, const json_t *data)
{
	const json_t *shared;
	struct buf list;
	size_t i;
	buf_init(&list, TEXT_MAX_BYTES);
	json_array_foreach (json_object_get(data, "certificates"), i, shared)
		put_certificate(n, &list, shared);
	bulletin_add_row(n, LABEL_CERTIFICATE, buf_text(&list));
	buf_clear(&list);
}

static void add_notices(struct bulletin *n)
{
	struct buf list;
	buf_init(&list, TEXT_MAX_BYTES);
	put_notices(n, &list, "", SIZE_MAX);
	bulletin_add_row(n, LABEL_NOTICES, buf_text(&list));
	buf_clear(&list);
}

void bulletin_describe_digest(struct bulletin *n, bool customer)
{
	static const struct part parts[] = {{LABEL_CRITICAL, "opened", 1}, {LABEL_NEW, "opened", 0},
		{LABEL_WORSE, "worse", -1}, {LABEL_CHANGED, "changed", -1},
		{LABEL_BRIEF, "brief", -1}, {LABEL_CLOSED, "closed", -1},
		{LABEL_WITHDRAWN, "withdrawn", -1}};
	const json_t *data = n->event.data;
	bool bad = group_in(data, "opened").alerts + group_in(data, "worse").alerts > 0,
	     closed = group_in(data, "closed").alerts + group_in(data, "brief").alerts > 0;
	bool withdrawn = group_in(data, "withdrawn").alerts > 0;
	n->mood = bad ? BULLETIN_BAD : closed || withdrawn ? BULLETIN_GOOD : BULLETIN_NEUTRAL;
	n->headline = say_headline(n, data, 0);
	n->subject = bulletin_brief_within(n, BULLETIN_SUBJECT_MAX_BYTES);
	n->url_label = bulletin_labels[LABEL_LIST][n->language];
	add_common(n, data, customer);
	add_certificates(n, data);
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		add_part(n, data, &parts[i]);
	if (!customer)
		add_notices(n);
}
