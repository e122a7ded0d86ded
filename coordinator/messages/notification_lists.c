// SPDX-License-Identifier: MIT
/*
 * Names the alerts of a digest or a bundle where there is little room: in an SMS, a call or a
 * subject. An alert of each organization is named first, then one of each reason and of each cause,
 * and then further ones. So a large outage hides no small one.
 */
#include "coordinator/messages/notification_certificate.h"
#include "coordinator/messages/notification_digest.h"
#include "coordinator/messages/short_reason.h"

#include "coordinator/messages/outage_facts.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

#define NAME_SHOWN_MAX_BYTES 48  /* so that one name leaves room for others */
#define SUBJECT_MAX_COLUMNS  120 /* lists of mail and notifications on a phone show about so much */
#define SPOKEN_MAX_COLUMNS   240 /* the menu follows the names, and must not come late */
/* A key press acknowledges their alerts, so the call must name them. */
#define SPOKEN_ORGANIZATIONS 3
#define ROW_NAMES_MAX        10
#define ALIKE_NAMED_MAX      3 /* except in an SMS; more would delay the next reason */

/* A digest has a limit far below that of the buffer. */
#define put(out, ...) ensure(buf_printf((out), __VA_ARGS__) == 0)

enum rank { RANK_ORGANIZATION, RANK_REASON, RANK_CAUSE, RANK_FURTHER };

struct entry {
	const struct notification_item *item;
	const char *group; /* NULL in a bundle */
	enum rank rank;
	size_t turn;   /* its position in the naming order; SIZE_MAX: it is never named */
	char *reason;  /* "slow", "status 503" or "" */
	size_t leader; /* the first entry with the same group, organization and reason */
	/* Of a leader: the number of such alerts, with those that are not listed. */
	long long alike;
	size_t turns; /* of a leader: how many of those entries have been ordered */
};

struct naming {
	const struct notification *n;
	bool ja, several; /* the alerts are of several organizations */
	struct entry *entry;
	size_t up_to[RANK_FURTHER + 1]; /* the number of entries with at most this rank */
};

/* ---- the order */

static void put_truncated(struct buf *out, const char *name)
{
	bool cut = strlen(name) > NAME_SHOWN_MAX_BYTES;
	put(out, "%.*s%s", (int)(cut ? utf8_whole(name, NAME_SHOWN_MAX_BYTES) : strlen(name)), name,
		cut ? "..." : "");
}

void notification_put_expiry(
	const struct notification *n, struct buf *out, const struct alert_certificate *c)
{
	char *expiry = notification_expiry(n, c);
	put_truncated(out, notification_or_unknown(c->name));
	put(out, "%s", expiry);
	free(expiry);
}

/* The short reason of ALERT; NULL if it adds nothing to the kind. FIGURES: include this alert's
 * measurements. */
static char *format_cause(const struct naming *g, const struct alert *alert, bool figures)
{
	char *reason =
		figures ? short_reason(alert, notification_seat_noun(g->n, alert), g->n->language)
			: short_reason_shared(alert, g->n->language);

	if (!reason && alert->kind == ALERT_UNDETERMINED)
		return mem_strdup(g->ja ? "投票するプローブが足りません" : "too few probes vote");
	return reason;
}

/* The kind, unless the sentence of its group has it, and the reason. */
static char *format_item_reason(
	const struct naming *g, const struct notification_item *item, bool figures)
{
	const struct notification *n = g->n;
	const struct alert *alert = &item->alert;
	if (notification_is_withdrawn(alert))
		return mem_strdup(notification_closed_because(alert, n->language));
	bool plain = alert->kind == ALERT_KIND_COUNT ||
		     (notification_group_is_down(n, item->event) && !alert->reason.blocked &&
			     !notification_has_own_words(alert->kind, alert->reason.code));
	struct buf out;

	buf_init(&out, NOTIFICATION_TEXT_MAX_BYTES);
	if (notification_knows_expiry(alert) && alert->state != ALERT_CLOSED) {
		put(&out, "%s", g->ja ? "証明書" : "certificate ");
		notification_put_expiry(n, &out, &alert->certificate);
		return buf_take(&out);
	}
	char *reason = format_cause(g, alert, figures);
	put(&out, "%s%s%s", plain ? "" : notification_words_of(alert)->noun[n->language],
		plain || !reason ? "" : ": ", reason ? reason : "");
	if (outage_facts_is_unchecked(alert))
		put(&out, "%s%s",
			out.size_bytes == 0 ? ""
			: g->ja             ? "、"
					    : ", ",
			g->ja ? "再確認できず" : "not rechecked");
	if (alert->holds_back.n > 0 && alert->state != ALERT_CLOSED) {
		put(&out, g->ja ? "%s影響先: " : "%sparent of ",
			out.size_bytes == 0 ? ""
			: g->ja             ? "、"
					    : ", ");
		put_truncated(&out, alert->holds_back.item[0]);
		put(&out, "%s", alert->holds_back.n == 1 ? "" : g->ja ? "など" : " and others");
	}
	free(reason);
	return buf_take(&out);
}

static bool is_alike(const struct entry *a, const struct entry *b)
{
	return text_same(a->group, b->group) &&
	       text_same(a->item->alert.organization, b->item->alert.organization) &&
	       text_same(a->reason, b->reason);
}

static void add_entry(struct naming *g, size_t i)
{
	const struct notification_item *item = &g->n->items[i];
	struct entry *e = &g->entry[i];

	*e = (struct entry){.item = item,
		.group = notification_group_of(item),
		.rank = item->of_organization || i == 0 ? RANK_ORGANIZATION
			: item->of_reason               ? RANK_REASON
			: item->of_cause                ? RANK_CAUSE
							: RANK_FURTHER,
		.reason = format_item_reason(g, item, item->of_reason == 1)};
	while (!is_alike(&g->entry[e->leader], e))
		e->leader++;
	if (e->leader == i && e->rank > RANK_REASON)
		e->rank = RANK_REASON;
	g->entry[e->leader].alike += item->of_reason;
}

/* At most ALIKE_MAX alerts with the same reason are named. */
static void naming_init(struct naming *g, const struct notification *n, size_t alike_max)
{
	size_t turn = 0;

	*g = (struct naming){.n = n,
		.ja = n->language == NOTIFICATION_JAPANESE,
		.several = json_is_null(json_object_get(n->event.data, "organization")),
		.entry = mem_array(n->n_items + 1, sizeof(struct entry))};
	for (size_t i = 0; i < n->n_items; i++)
		add_entry(g, i);
	for (enum rank rank = RANK_ORGANIZATION; rank <= RANK_FURTHER; rank++) {
		for (struct entry *e = g->entry; e < g->entry + n->n_items; e++)
			if (e->rank == rank)
				e->turn =
					g->entry[e->leader].turns++ < alike_max ? turn++ : SIZE_MAX;
		g->up_to[rank] = turn;
	}
}

static void naming_clear(struct naming *g)
{
	for (size_t i = 0; i < g->n->n_items; i++)
		free(g->entry[i].reason);
	free(g->entry);
}

/* ---- lists */

/* A title may be much longer than a name, so only a title is cut. */
static void put_title(const struct naming *g, struct buf *out, const char *organization)
{
	const char *title = notification_owner(g->n, organization);

	if (title == organization)
		put(out, "%s", organization);
	else
		put_truncated(out, title);
}

static void put_more(const struct naming *g, struct buf *out, long long more)
{
	if (more > 0)
		put(out, g->ja ? "、他%lld件" : " and %lld more", more);
}

/* "shop, wiki and 57 more of acme (status 503)". Returns the number of alerts that this accounts
 * for. */
static long long put_alike(const struct naming *g, struct buf *out, size_t leader, size_t names)
{
	const struct entry *first = &g->entry[leader];
	const char *owner = first->item->alert.organization;
	bool owned = g->several && owner && *owner && strcmp(owner, ORGANIZATION_DEFAULT) != 0;
	long long named = 0;

	if (owned && g->ja) {
		put_title(g, out, owner);
		put(out, "の");
	}
	for (size_t i = leader; i < g->n->n_items; i++) {
		if (g->entry[i].leader != leader || g->entry[i].turn >= names)
			continue;
		put(out, "%s", named++ == 0 ? "" : g->ja ? "、" : ", ");
		put_truncated(out, notification_name_of(&g->entry[i].item->alert, g->n->language));
		put(out, "%s", notification_relapse_note(g->n, &g->entry[i].item->alert));
	}
	put_more(g, out, first->alike - named);
	if (owned && !g->ja) {
		put(out, " of ");
		put_title(g, out, owner);
	}
	if (*first->reason)
		put(out, g->ja ? "（%s）" : " (%s)", first->reason);
	return first->alike > named ? first->alike : named;
}

/* Names those of the COUNT alerts of GROUP that are among the first NAMES, after FIRST, and counts
 * the rest. */
static void put_group(const struct naming *g, struct buf *out, const char *first, const char *group,
	long long count, size_t names)
{
	long long covered = 0;
	bool has_reason = false;

	for (size_t i = 0; i < g->n->n_items; i++) {
		const struct entry *e = &g->entry[i];
		if (e->leader != i || e->turn >= names || (group && !text_same(e->group, group)))
			continue;
		put(out, "%s", covered == 0 ? first : g->ja ? "、" : "; ");
		covered += put_alike(g, out, i, names);
		has_reason = *e->reason;
	}
	if (has_reason && covered < count)
		put(out, g->ja ? "、その他%lld件" : "; and %lld more", count - covered);
	else if (covered > 0)
		put_more(g, out, count - covered);
}

/* "acme (312), clinic (1) and 4 more" */
static void put_organizations(const struct naming *g, struct buf *out, size_t names)
{
	long long named = 0;

	for (size_t i = 0; i < g->n->n_items; i++) {
		const struct notification_item *item = g->entry[i].item;
		if (!item->of_organization || g->entry[i].turn >= names)
			continue;
		const char *owner = item->alert.organization;
		put(out, "%s", named++ == 0 ? "" : g->ja ? "、" : ", ");
		put_title(g, out, owner ? owner : ORGANIZATION_DEFAULT);
		put(out, g->ja ? "（%lld件）" : " (%lld)", item->of_organization);
	}
	long long more = value_int(g->n->event.data, "organizations", 0) - named;
	if (more > 0)
		put(out, g->ja ? "、他%lld組織" : " and %lld more", more);
}

/* " (status 503)", if the listed alerts of GROUP are not closed, and all have that reason. GROUP
 * has COUNT alerts. */
static void put_shared_reason(
	const struct naming *g, struct buf *out, const char *group, long long count)
{
	char *shared = NULL;
	bool is_shared = true;

	for (const struct entry *e = g->entry; is_shared && e < g->entry + g->n->n_items; e++) {
		if (!text_same(e->group, group))
			continue;
		char *reason = format_cause(g, &e->item->alert, false);
		is_shared = reason && e->item->alert.state != ALERT_CLOSED &&
			    (!shared || text_same(shared, reason));
		count -= e->item->of_reason;
		free(shared);
		shared = reason;
	}
	if (shared && is_shared)
		put(out, g->ja ? "（%s%s）" : " (%s%s)", shared,
			count <= 0 ? ""
			: g->ja    ? "など"
				   : ", and maybe other reasons");
	free(shared);
}

/* ---- whole texts */

enum detail {
	DETAIL_ALL,          /* a sentence for each group */
	DETAIL_FIRST,        /* one for the first group; the others are counted */
	DETAIL_ORGANIZATIONS /* the same, with organizations in the place of alerts */
};

/* Returns the number of alerts and notices that no sentence is about. */
static long long put_sentences(
	const struct naming *g, struct buf *out, enum detail detail, size_t names)
{
	long long left = 0;

	for (const char *const *group = notification_groups(g->n); *group; group++) {
		long long count = notification_group_size(g->n, *group);
		if (count == 0 || (detail != DETAIL_ALL && out->size_bytes > 0)) {
			left += count;
			continue;
		}
		put(out, "%s", out->size_bytes == 0 ? "" : g->ja ? "。" : ". ");
		notification_put_group(g->n, out, *group);
		if (detail != DETAIL_ORGANIZATIONS)
			put_group(g, out, ": ", *group, count, names);
		else
			put_shared_reason(g, out, *group, count);
		if (!group[1])
			notification_put_notices(g->n, out, ": ",
				names > g->up_to[RANK_FURTHER] ? names - g->up_to[RANK_FURTHER]
							       : 0);
	}
	return left;
}

static char *format_list(const struct naming *g, enum detail detail, size_t names)
{
	const struct notification *n = g->n;
	long long left = 0;
	struct buf out;

	if (notification_is_offline(n))
		return notification_format_offline(n, names);
	buf_init(&out, NOTIFICATION_TEXT_MAX_BYTES);
	if (n->event.type == EVENT_DIGEST) {
		left = put_sentences(g, &out, detail, names);
	} else {
		put(&out, "%s", n->headline);
		put_group(g, &out, ": ", NULL, value_int(n->event.data, "count", 0), names);
	}
	if (left > 0)
		put(&out,
			g->ja       ? "（ほかに更新%lld件）"
			: left == 1 ? " (+%lld update)"
				    : " (+%lld updates)",
			left);
	if (detail == DETAIL_ORGANIZATIONS) {
		put(&out, "%s", g->ja ? "。組織: " : ". Organizations: ");
		put_organizations(g, &out, names);
	}
	return utf8_replace_controls(buf_take(&out), ' ');
}

struct room {
	notification_fits_fn fits;
	const void *arg;
	size_t alike_max;
};

/* The text with as many names as fit, from MOST down to LEAST; NULL: none does. A further name can
 * shorten the text, since it replaces "and 1 more". */
static char *format_most_names(const struct naming *g, const struct room *room, enum detail detail,
	size_t most, size_t least)
{
	for (size_t names = most + 1; names-- > least;) {
		char *text = format_list(g, detail, names);
		if (room->fits(room->arg, text))
			return text;
		free(text);
	}
	return NULL;
}

static size_t count_names(const struct naming *g)
{
	return g->up_to[RANK_FURTHER] +
	       json_array_size(json_object_get(g->n->event.data, "notices"));
}

/* The number of names, at least LEAST, with which the most urgent group has all of its reasons. */
static size_t count_urgent(const struct naming *g, size_t least)
{
	for (const struct entry *e = g->entry; e < g->entry + g->n->n_items; e++)
		if (text_same(e->group, g->entry->group) && e->rank == RANK_REASON &&
			e->turn != SIZE_MAX && e->turn >= least)
			least = e->turn + 1;
	return least;
}

/* The most detailed text that fits ROOM. If one alert per organization does not fit, only the
 * organizations are named, at least KEPT of them. */
static char *format_to_fit(
	const struct notification *n, const struct room *room, enum detail detail, size_t kept)
{
	struct naming g;

	naming_init(&g, n, room->alike_max);
	size_t owners = g.up_to[RANK_ORGANIZATION], least = owners > 0 ? owners : 1;
	char *text = format_most_names(&g, room, detail, count_names(&g), count_urgent(&g, least));
	if (!text) /* omit the other groups, unless they may have another organization */
		text = format_most_names(
			&g, room, owners > 1 ? detail : DETAIL_FIRST, count_names(&g), least);
	if (!text && owners > kept)
		text = format_most_names(&g, room, DETAIL_ORGANIZATIONS, owners, kept);
	if (!text && owners > kept)
		text = format_list(&g, DETAIL_ORGANIZATIONS, kept);
	if (!text)
		text = format_list(&g, owners > 1 ? DETAIL_ALL : DETAIL_FIRST, least);
	naming_clear(&g);
	return text;
}

char *notification_brief(const struct notification *n, notification_fits_fn fits, const void *arg)
{
	if (n->event.topic != TOPIC_MANY_ALERTS)
		return notification_format_single(n, false);
	return format_to_fit(n, &(struct room){fits, arg, SIZE_MAX}, DETAIL_ALL, 1);
}

char *notification_brief_whole(
	const struct notification *n, notification_fits_fn fits, const void *arg)
{
	struct naming g;
	char *text;

	if (n->event.topic != TOPIC_MANY_ALERTS) {
		text = notification_format_single(n, false);
		if (fits(arg, text))
			return text;
		free(text);
		return NULL;
	}
	naming_init(&g, n, SIZE_MAX);
	text = format_most_names(&g, &(struct room){fits, arg, SIZE_MAX}, DETAIL_ALL,
		count_names(&g), g.up_to[RANK_REASON]);
	naming_clear(&g);
	return text;
}

/* A character beyond ASCII counts twice. text_width() would depend on the locale. */
static bool fits_columns(const void *max_columns, const char *text)
{
	int columns = 0;
	uint32_t c;

	while (*text) {
		text += utf8_decode(text, &c);
		columns += c < 0x80 ? 1 : 2;
	}
	return columns <= *(const int *)max_columns;
}

char *phone_say_alert(const struct notification *n)
{
	struct notification call = *n;

	call.spoken = true;
	if (n->event.topic != TOPIC_MANY_ALERTS)
		return notification_format_single(&call, true);
	return format_to_fit(&call,
		&(struct room){fits_columns, &(int){SPOKEN_MAX_COLUMNS}, ALIKE_NAMED_MAX},
		DETAIL_ALL, SPOKEN_ORGANIZATIONS);
}

char *notification_format_list_subject(const struct notification *n)
{
	return format_to_fit(n,
		&(struct room){fits_columns, &(int){SUBJECT_MAX_COLUMNS}, ALIKE_NAMED_MAX},
		DETAIL_FIRST, 1);
}

/* ---- rows */

void notification_add_causes(struct notification *n)
{
	static const char *const urgent[] = {"opened", "worse"};
	struct naming g;
	struct buf row;
	bool has_reason = false;

	naming_init(&g, n, ALIKE_NAMED_MAX);
	buf_init(&row, NOTIFICATION_TEXT_MAX_BYTES);
	if (g.up_to[RANK_ORGANIZATION] > 1)
		put_organizations(&g, &row, n->n_items);
	notification_add_row(n, LABEL_ORGANIZATIONS, buf_text(&row));
	buf_reset(&row);
	for (size_t i = 0; i < n->n_items; i++)
		has_reason |= n->items[i].alert.reason.code != NULL;
	size_t names = g.up_to[RANK_CAUSE] < ROW_NAMES_MAX ? g.up_to[RANK_CAUSE] : ROW_NAMES_MAX;
	if (names < g.up_to[RANK_ORGANIZATION])
		names = g.up_to[RANK_ORGANIZATION];
	if (has_reason && n->event.type != EVENT_DIGEST)
		put_group(&g, &row, "", NULL, value_int(n->event.data, "count", 0), names);
	for (size_t i = 0; has_reason && i < ARRAY_LEN(urgent); i++)
		put_group(&g, &row,
			row.size_bytes == 0 ? ""
			: g.ja              ? "、"
					    : "; ",
			urgent[i], notification_group_size(n, urgent[i]), names);
	notification_add_row(n, LABEL_CAUSES, buf_text(&row));
	buf_clear(&row);
	naming_clear(&g);
}
