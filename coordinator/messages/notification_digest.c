// SPDX-License-Identifier: MIT
#include "coordinator/messages/notification_digest.h"

#include "coordinator/messages/cause.h"
#include "coordinator/messages/notification_certificate.h"
#include "coordinator/messages/notification_diagnosis.h"
#include "coordinator/messages/notification_hosts.h"
#include "proto/base/buf.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/reason.h"

#include <stdlib.h>
#include <string.h>

#define TEXT_MAX_BYTES 65536 /* a digest has less than 20 kB */

#define SHARING_SHOWN_MAX 5 /* monitors of one certificate; the other rows name all */

/* A digest has a limit far below that of the buffer. */
#define put(out, ...) ensure(buf_printf((out), __VA_ARGS__) == 0)

static bool is_japanese(const struct notification *n)
{
	return n->language == NOTIFICATION_JAPANESE;
}

/* ---- the headline */

struct group {
	long long alerts, down, critical;
};

static struct group group_in(const json_t *data, const char *name)
{
	const json_t *group = json_object_get(json_object_get(data, "groups"), name);
	/* Alerts that became critical are also counted in "changed", but are listed separately. */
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

/* The address that all new alerts of a waking message share. NULL: there is none, or the reader is
 * a customer. */
static const char *server_of(const struct notification *n)
{
	const json_t *one;
	size_t i;
	if (n->for_customer || !json_is_true(json_object_get(n->message, EVENT_WAKES_MEMBER)))
		return NULL;
	json_array_foreach (json_object_get(n->event.data, "in_common"), i, one)
		if (text_same(value_text(one, "what", NULL), "address") &&
			value_int(one, "alerts", 0) == value_int(one, "of", 0))
			return value_text(one, "value", NULL);
	return NULL;
}

/* OF names the organization whose alerts they are: " of acme", in Japanese "acmeの", or "". */
static void put_opened(
	const struct notification *n, struct buf *out, struct group g, const char *of)
{
	const char *many = g.alerts == 1 ? "" : "s";
	bool critical = g.critical == g.alerts;
	const char *server = g.down == g.alerts ? server_of(n) : NULL;
	if (server && is_japanese(n))
		put(out, "%s上の%sモニター%lld件が停止しています", server, of, g.alerts);
	else if (server)
		put(out, "%lld monitors%s on %s are down", g.alerts, of, server);
	else if (is_japanese(n) && g.down == g.alerts)
		put(out, "%sモニター%lld件が停止しています", of, g.alerts);
	else if (is_japanese(n))
		put(out, "%s新しい%sアラート%lld件", of, critical ? "重大" : "", g.alerts);
	else if (g.down == g.alerts)
		put(out, "%lld monitor%s%s %s down", g.alerts, many, of,
			g.alerts == 1 ? "is" : "are");
	else
		put(out, "%lld new %salert%s%s", g.alerts, critical ? "critical " : "", many, of);
	if (g.down != g.alerts && g.critical > 0 && !critical)
		put(out, is_japanese(n) ? "（重大%lld件）" : ", %lld critical", g.critical);
}

static bool has_relapsed(const struct notification *n, const struct alert *alert)
{
	if (alert->state != ALERT_CLOSED || alert->closed_because || id_is_zero(&alert->monitor.id))
		return false;
	for (size_t i = 0; i < n->n_items; i++) {
		const struct alert *other = &n->items[i].alert;
		if (other->state != ALERT_CLOSED && cause_is_outage(other) &&
			id_equal(&other->monitor.id, &alert->monitor.id))
			return true;
	}
	return false;
}

const char *notification_relapse_note(const struct notification *n, const struct alert *alert)
{
	if (!has_relapsed(n, alert))
		return "";
	return is_japanese(n) ? "の以前のアラート" : "'s earlier alert";
}

static void put_closed(
	const struct notification *n, struct buf *out, struct group g, const char *of)
{
	const char *many = g.alerts == 1 ? "" : "s";
	for (size_t i = 0; i < n->n_items; i++) /* such a monitor does not work again */
		g.down -= text_same(n->items[i].event, "closed") &&
			  (has_relapsed(n, &n->items[i].alert) || n->items[i].alert.still_failing);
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

const char *const *notification_groups(const struct notification *n)
{
	static const char *const usual[] = {
		"opened", "worse", "closed", "withdrawn", "brief", "changed", "notices", NULL};
	/* Nobody is woken for good news, so it must not be the title. */
	static const char *const waking[] = {
		"opened", "worse", "changed", "closed", "withdrawn", "brief", "notices", NULL};

	return json_is_true(json_object_get(n->message, EVENT_WAKES_MEMBER)) ? waking : usual;
}

long long notification_group_size(const struct notification *n, const char *group)
{
	return strcmp(group, "notices") == 0 ? value_int(n->event.data, "other_messages", 0)
					     : group_in(n->event.data, group).alerts;
}

bool notification_group_is_down(const struct notification *n, const char *group)
{
	if (!text_same(group, "opened") && !text_same(group, "closed"))
		return !group;
	struct group g = group_in(n->event.data, group);
	return g.down == g.alerts;
}

const char *notification_group_of(const struct notification_item *item)
{
	return item->event && notification_is_withdrawn(&item->alert) ? "withdrawn" : item->event;
}

/* Whether the digest lists changes, and all of them are acknowledgements. Customers' messages have
 * no names to add to PEOPLE. */
static bool lists_acknowledgements(const struct notification *n, struct strings *people)
{
	bool has_any = false;

	for (size_t i = 0; i < n->n_items; i++) {
		const struct alert *alert = &n->items[i].alert;
		if (!text_same(notification_group_of(&n->items[i]), "changed"))
			continue;
		if (alert->acknowledged.wall_ms == UNSET)
			return false;
		has_any = true;
		if (alert->acknowledged.by && !strings_have(people, alert->acknowledged.by))
			strings_add(people, alert->acknowledged.by);
	}
	return has_any;
}

static void put_people(const struct notification *n, struct buf *out, const struct strings *people)
{
	char *first = notification_format_person(n, people->item[0]);

	if (is_japanese(n))
		put(out, "（%s%s）", first, people->n > 1 ? "など" : "");
	else
		put(out, " by %s%s", first, people->n > 1 ? " and others" : "");
	free(first);
}

/* "Updated" does not justify a wake-up, so a message that wakes only for known alerts calls them
 * critical or still open. */
static const char *wording_of(const struct notification *n, const char *group)
{
	if (strcmp(group, "changed") != 0 ||
		!json_is_true(json_object_get(n->message, EVENT_WAKES_MEMBER)) ||
		notification_group_size(n, "opened") + notification_group_size(n, "worse") > 0)
		return group;
	struct group g = group_in(n->event.data, group);
	return g.critical == g.alerts ? "critical" : "open";
}

void notification_put_group(const struct notification *n, struct buf *out, const char *group)
{
	// clang-format off
	static const struct {
		const char *group, *one, *many, *ja;
	} words[] = {
		{"worse", " alert is now critical", " alerts are now critical", "件のアラートが重大になりました"},
		{"withdrawn", " alert is closed without recovery", " alerts are closed without recovery", "件のアラートが復旧未確認のまま終了しました"},
		{"brief", " alert has opened and closed", " alerts have opened and closed", "件のアラートが発生し、すでに終了しました"},
		{"changed", " alert was updated", " alerts were updated", "件のアラートに更新があります"},
		{"critical", " alert is critical", " alerts are critical", "件の重大なアラートが続いています"},
		{"open", " alert is still open", " alerts are still open", "件のアラートが続いています"},
		{"acknowledged", " alert was acknowledged", " alerts were acknowledged", "件のアラートが対応中になりました"},
		{"notices", " message about quorate", " messages about quorate", "件のquorateに関する通知"},
	};
	// clang-format on
	const char *owner = value_text(n->event.data, "organization", ORGANIZATION_DEFAULT);
	long long count = notification_group_size(n, group);
	char *of = strcmp(owner, ORGANIZATION_DEFAULT) == 0 || strcmp(group, "notices") == 0
			   ? mem_strdup("")
			   : mem_printf(is_japanese(n) ? "%sの" : " of %s",
				     notification_owner(n, owner));
	struct strings people = {0};
	bool acknowledged = strcmp(group, "changed") == 0 && lists_acknowledgements(n, &people);
	size_t i = 0;

	while (i < ARRAY_LEN(words) &&
		strcmp(words[i].group, acknowledged ? "acknowledged" : wording_of(n, group)) != 0)
		i++;
	if (i == ARRAY_LEN(words)) {
		(strcmp(group, "opened") == 0 ? put_opened : put_closed)(
			n, out, group_in(n->event.data, group), of);
	} else if (is_japanese(n)) {
		put(out, "%s%lld%s", of, count, words[i].ja);
	} else {
		const char *text = count == 1 ? words[i].one : words[i].many;
		int noun_bytes = 1 + (int)strcspn(text + 1, " ");
		put(out, "%lld%.*s%s%s", count, noun_bytes, text, of, text + noun_bytes);
	}
	if (acknowledged && people.n > 0)
		put_people(n, out, &people);
	free(people.item);
	free(of);
}

/* Adds "acme/" if the message is about several organizations. */
static void put_owner(const struct notification *n, struct buf *out, const struct alert *alert)
{
	if (json_is_null(json_object_get(n->event.data, "organization")) && alert->organization &&
		strcmp(alert->organization, ORGANIZATION_DEFAULT) != 0)
		put(out, "%s/", notification_owner(n, alert->organization));
}

void notification_put_notices(
	const struct notification *n, struct buf *out, const char *first, size_t max)
{
	const struct notification_style style = {.language = (int)n->language};
	json_t *notice;
	size_t i;
	json_array_foreach (json_object_get(n->event.data, "notices"), i, notice) {
		if (i == max)
			return;
		struct notification *one = notification_of(notice, &style);
		if (one)
			put(out, "%s%s",
				i == 0           ? first
				: is_japanese(n) ? "、"
						 : "; ",
				one->headline);
		notification_free(one);
	}
}

/* Names the certificate that is most urgent, and counts the others. */
static void put_urgent_certificate(
	const struct notification *n, struct buf *out, const json_t *data)
{
	const json_t *list = json_object_get(data, "certificates");
	struct alert first;
	(void)alert_decode(json_array_get(list, 0), &first);
	if (notification_knows_expiry(&first)) {
		put(out, "%s", is_japanese(n) ? "、証明書" : "; certificate ");
		notification_put_expiry(n, out, &first.certificate);
		long long more = (long long)json_array_size(list) - 1 +
				 value_int(data, "more_certificates", 0);
		if (more > 0 && is_japanese(n))
			put(out, "、%lld件の証明書も対象です", more);
		else if (more > 0)
			put(out, "; %lld more certificate%s", more, more == 1 ? "" : "s");
	}
	alert_clear(&first);
}

static char *format_digest_headline(const struct notification *n)
{
	struct buf out;
	buf_init(&out, TEXT_MAX_BYTES);
	for (const char *const *group = notification_groups(n); *group; group++) {
		if (!group[1])
			put_urgent_certificate(n, &out, n->event.data);
		if (notification_group_size(n, *group) == 0)
			continue;
		next_part(&out, is_japanese(n) ? "、" : "; ");
		notification_put_group(n, &out, *group);
	}
	return buf_take(&out);
}

/* ---- what they have in common */

struct trait_words {
	const char *what, *before[NOTIFICATION_LANGUAGES], *after[NOTIFICATION_LANGUAGES];
	bool internal; /* hidden from customers, because the address may be internal */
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

/* Appends how many alerts share ONE, an item of `in_common`: " (3 of 5)". */
static void put_share(const struct notification *n, struct buf *out, const json_t *one)
{
	put(out, is_japanese(n) ? "（%lld件／%lld件）" : " (%lld of %lld)",
		(long long)value_int(one, "alerts", 0), (long long)value_int(one, "of", 0));
}

static void put_reason(const struct notification *n, struct buf *out, const json_t *common)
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

/* Names the most significant trait only, from which the others usually follow. */
static void put_trait(
	const struct notification *n, struct buf *out, const json_t *common, bool customer)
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

static void add_common(struct notification *n, const json_t *data, bool customer)
{
	const json_t *common = json_object_get(data, "in_common");
	struct buf row;
	buf_init(&row, TEXT_MAX_BYTES);
	put_reason(n, &row, common);
	put_trait(n, &row, common, customer);
	if (row.size_bytes > 0)
		notification_add_row(n, LABEL_COMMON, buf_text(&row));
	buf_clear(&row);
}

/* ---- lists */

static const char *handling_suffix(const struct notification *n, const struct alert *alert)
{
	if (alert->still_failing && alert->state == ALERT_CLOSED)
		return is_japanese(n) ? "、一部のリクエストは引き続き失敗"
				      : ", some requests still fail";
	if (alert->muted_by_customer)
		return is_japanese(n) ? "、顧客がミュート" : ", muted by the customer";
	if (alert->seen_by_customer)
		return is_japanese(n) ? "、顧客は把握済み" : ", seen by the customer";
	if (alert->state == ALERT_ACKNOWLEDGED)
		return is_japanese(n) ? "、対応中" : ", acknowledged";
	if (alert->lacks_route && alert->state != ALERT_CLOSED)
		return is_japanese(n) ? "、ルートなし" : ", no route selects it";
	return "";
}

/* Adds "shop front (K7F-2QX)" to OUT. Failed hosts are named, or else kinds other than "down", and
 * organizations where there are several. */
static void put_alert(const struct notification *n, struct buf *out, const struct alert *alert)
{
	const char *name = notification_name_of(alert, n->language),
		   *case_id = notification_or_unknown(alert->case_id);
	const char *handling = handling_suffix(n, alert);
	next_part(out, is_japanese(n) ? "、" : ", ");
	put_owner(n, out, alert);
	put(out, "%s%s", name, notification_relapse_note(n, alert));
	char *hosts = notification_hosts_still_failing(alert, n->language);
	if (!hosts)
		hosts = notification_hosts_failing(alert, n->language);
	if (hosts || alert->kind != ALERT_DOWN)
		put(out, ": %s", hosts ? hosts : notification_words_of(alert)->noun[n->language]);
	free(hosts);
	put(out, is_japanese(n) ? "（%s%s）" : " (%s%s)", case_id, handling);
}

/* Which alerts of a digest are in a row. */
struct part {
	enum notification_label label;
	const char *event; /* the group */
	int critical;      /* 1: only those; 0: only the others; -1: all */
};

static bool is_in(const struct notification_item *item, const struct part *part)
{
	bool critical = item->alert.severity == SEVERITY_CRITICAL;
	return text_same(notification_group_of(item), part->event) &&
	       (part->critical == -1 || part->critical == critical);
}

static void add_part(struct notification *n, const json_t *data, const struct part *part)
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
	notification_add_row(n, part->label, buf_text(&list));
	buf_clear(&list);
}

/* "*.example.com expires in 6 days, on 4 January: shop, wiki and 8 more". SHARED is an item of the
 * list "certificates". */
static void put_certificate(const struct notification *n, struct buf *out, const json_t *shared)
{
	long long named = 0, count = (long long)value_int(shared, "alerts", 0);
	struct alert one;
	(void)alert_decode(shared, &one);
	if (notification_knows_expiry(&one)) {
		next_part(out, is_japanese(n) ? "。" : "; ");
		notification_put_expiry(n, out, &one.certificate);
	}
	for (size_t i = 0;
		i < n->n_items && named < SHARING_SHOWN_MAX && notification_knows_expiry(&one);
		i++) {
		const struct alert *alert = &n->items[i].alert;
		if (alert->state == ALERT_CLOSED ||
			!text_same(alert->certificate.fingerprint, one.certificate.fingerprint))
			continue;
		put(out, "%s", named++ == 0 ? ": " : is_japanese(n) ? "、" : ", ");
		put_owner(n, out, alert);
		put(out, "%s", notification_name_of(alert, n->language));
	}
	if (named > 0 && named < count)
		put(out, is_japanese(n) ? "、他%lld件" : " and %lld more", count - named);
	alert_clear(&one);
}

static void add_certificates(struct notification *n, const json_t *data)
{
	const json_t *shared;
	struct buf list;
	size_t i;
	buf_init(&list, TEXT_MAX_BYTES);
	json_array_foreach (json_object_get(data, "certificates"), i, shared)
		put_certificate(n, &list, shared);
	notification_add_row(n, LABEL_CERTIFICATE, buf_text(&list));
	buf_clear(&list);
}

static void add_notices(struct notification *n)
{
	struct buf list;
	buf_init(&list, TEXT_MAX_BYTES);
	notification_put_notices(n, &list, "", SIZE_MAX);
	notification_add_row(n, LABEL_NOTICES, buf_text(&list));
	buf_clear(&list);
}

void notification_describe_digest(struct notification *n)
{
	static const struct part parts[] = {{LABEL_CRITICAL, "opened", 1}, {LABEL_NEW, "opened", 0},
		{LABEL_WORSE, "worse", -1}, {LABEL_CHANGED, "changed", -1},
		{LABEL_BRIEF, "brief", -1}, {LABEL_CLOSED, "closed", -1},
		{LABEL_WITHDRAWN, "withdrawn", -1}};
	const json_t *data = n->event.data;
	bool bad = group_in(data, "opened").alerts + group_in(data, "worse").alerts > 0,
	     closed = group_in(data, "closed").alerts + group_in(data, "brief").alerts > 0;
	bool withdrawn = group_in(data, "withdrawn").alerts > 0;
	n->mood = bad                   ? NOTIFICATION_BAD
		  : closed || withdrawn ? NOTIFICATION_GOOD
					: NOTIFICATION_NEUTRAL;
	n->headline = format_digest_headline(n);
	n->subject = notification_format_list_subject(n);
	n->url_label = notification_labels[LABEL_LIST][n->language];
	notification_add_causes(n);
	add_common(n, data, n->for_customer);
	notification_add_shared_findings(n);
	add_certificates(n, data);
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		add_part(n, data, &parts[i]);
	if (!n->for_customer)
		add_notices(n);
}
