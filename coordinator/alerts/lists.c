// SPDX-License-Identifier: MIT
/* Lists and counts of the open alerts. */
#include "coordinator/alerts/internal.h"

static int newer_first(const struct open_alert *a, const struct open_alert *b)
{
	return id_compare(&b->id, &a->id);
}

json_t *alerts_open_list(struct alerts *a)
{
	json_t *list = json_array();

	HASH_SORT(a->open, newer_first);
	for (struct open_alert *alert = a->open; alert; alert = alert->hh.next)
		json_array_append_new(list, json_deep_copy(alert->document));
	return list;
}

json_t *alerts_open_of_channel(void *a, const char *channel)
{
	json_t *list = json_array();

	for (struct open_alert *alert = ((struct alerts *)a)->open; alert; alert = alert->hh.next)
		if (!channel || history_has_notified(alert->history, channel))
			json_array_append(list, alert->document);
	return list;
}

json_t *alerts_open_documents(void *a)
{
	return alerts_open_of_channel(a, NULL);
}

size_t alerts_count_open(const struct alerts *a)
{
	return HASH_COUNT(a->open);
}

size_t alerts_count_unreached(const struct alerts *a)
{
	return a->n_unreached;
}
