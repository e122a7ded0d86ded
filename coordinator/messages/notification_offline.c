// SPDX-License-Identifier: MIT
/* The digest that stands for all messages about a lost Internet connection
 * (notify/offline_message.c). */
#include "coordinator/messages/notification_digest.h"
#include "coordinator/messages/notification_times.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>

bool notification_is_offline(const struct notification *n)
{
	return json_object_get(n->event.data, "offline") != NULL;
}

static int64_t offline_time(const struct notification *n, const char *path)
{
	int64_t wall_ms;

	return time_parse(value_text(n->event.data, path, ""), &wall_ms) == 0 ? wall_ms
									      : n->wall_ms;
}

/* A connection that fails twice gives a monitor two alerts. */
static bool is_first_of_monitor(const struct notification *n, size_t index)
{
	for (size_t i = 0; i < index; i++)
		if (id_equal(&n->items[i].alert.monitor.id, &n->items[index].alert.monitor.id))
			return false;
	return n->items[index].alert.monitor.name != NULL;
}

/* "shop, acme/wiki and 3 more", with at most NAMES names; "" without any. */
static char *list_unchecked(const struct notification *n, size_t names)
{
	bool ja = n->language == NOTIFICATION_JAPANESE,
	     several = json_is_null(json_object_get(n->event.data, "organization"));
	long long more = value_int(n->event.data, "more", 0);
	char *list = mem_strdup("");

	for (size_t i = 0, named = 0; i < n->n_items; i++) {
		const struct alert *alert = &n->items[i].alert;
		if (!is_first_of_monitor(n, i))
			continue;
		if (named++ >= names) {
			more++;
			continue;
		}
		if (*list)
			mem_append(&list, "%s", ja ? "、" : ", ");
		if (several && alert->organization &&
			!text_same(alert->organization, ORGANIZATION_DEFAULT))
			mem_append(&list, "%s/", alert->organization);
		mem_append(&list, "%s", alert->monitor.name);
	}
	if (*list && more > 0)
		mem_append(&list, ja ? "、他%lld件" : " and %lld more", more);
	return list;
}

char *notification_format_offline(const struct notification *n, size_t names)
{
	char *text = mem_strdup(n->headline), *list = list_unchecked(n, names);

	if (*list)
		mem_append(&text, "%s%s: %s", n->language == NOTIFICATION_JAPANESE ? "。" : ". ",
			notification_labels[LABEL_UNCHECKED][n->language], list);
	free(list);
	return notification_clean(text, false);
}

void notification_describe_offline(struct notification *n)
{
	int64_t from_wall_ms = offline_time(n, "offline.from"),
		to_wall_ms = offline_time(n, "offline.to");
	char from[TIME_WORDS_SIZE], to[TIME_WORDS_SIZE], span[TIME_WORDS_SIZE];
	char *list = list_unchecked(n, SIZE_MAX);

	time_words_span(span, n->language, to_wall_ms - from_wall_ms, true);
	n->mood = NOTIFICATION_GOOD;
	n->headline = mem_printf(n->language == NOTIFICATION_JAPANESE
					 ? "監視サーバーが%sから%sまでオフラインでした（%s）"
					 : "The monitoring server was offline from %s to %s (%s)",
		notification_times_clock(from, n, from_wall_ms, false),
		notification_times_clock(to, n, to_wall_ms, true), span);
	n->subject = mem_strdup(n->headline);
	notification_add_row(n, LABEL_UNCHECKED, list);
	free(list);
}
