// SPDX-License-Identifier: MIT
/* Lists and counts of the open alerts. */
#include "coordinator/alerts/internal.h"

#include "coordinator/registry/registry.h"
#include "proto/base/member.h"

#include <string.h>

static int newer_first(const struct open_alert *a, const struct open_alert *b)
{
	return id_compare(&b->id, &a->id);
}

/* KIND is that of F; ALERT_KIND_COUNT: any. */
static bool fits(const struct open_alert *alert, const struct alert_filter *f, enum alert_kind kind)
{
	char subject[ID_TEXT_SIZE];

	return (kind == ALERT_KIND_COUNT || alert->kind == kind) &&
	       registry_owns(f->scope, alert->organization) &&
	       (id_is_zero(&f->before) || id_compare(&alert->id, &f->before) < 0) &&
	       (!f->monitor_id ||
		       (alert_traits(alert->kind)->subject == SUBJECT_MONITOR &&
			       strcmp(id_format(&alert->subject, subject), f->monitor_id) == 0));
}

json_t *alerts_open_list(struct alerts *a, const struct alert_filter *f)
{
	json_t *list = json_array(), *wanted = json_pack("{s:s?}", "kind", f->kind);
	enum alert_kind kind = alert_view_of(wanted).kind;

	json_decref(wanted);
	HASH_SORT(a->open, newer_first);
	for (const struct open_alert *alert = a->open; alert; alert = alert->hh.next) {
		if (fits(alert, f, kind))
			json_array_append_new(list, alerts_find(a, alert->case_id));
		if (f->limit > 0 && json_array_size(list) == (size_t)f->limit)
			break;
	}
	return list;
}

static json_t *outline_of(const struct open_alert *alert)
{
	char id[ID_TEXT_SIZE];

	return json_pack("{s:s, s:s}", "id", id_format(&alert->id, id), "state",
		alert_state_names[alert_state_of(alert)]);
}

json_t *alerts_open_of_channel(void *a, const char *channel)
{
	json_t *list = json_array();

	for (struct open_alert *alert = ((struct alerts *)a)->open; alert; alert = alert->hh.next)
		if (!channel || alert_has_notified(alert, channel))
			json_array_append_new(list,
				alert->packed ? outline_of(alert) : json_incref(alert->document));
	return list;
}

json_t *alerts_open_documents(void *a)
{
	return alerts_open_of_channel(a, NULL);
}

static bool is_outline(const json_t *item)
{
	return !json_object_get(item, "case");
}

json_t *alerts_read_item(const struct alerts *a, json_t *item)
{
	if (!is_outline(item))
		return json_incref(item);
	const struct open_alert *alert = alert_find_named(a, member_text_or_empty(item, "id"));

	return alert ? alert_peek(alert) : NULL;
}

json_t *alerts_hold_item(void *a, json_t *item)
{
	if (!is_outline(item))
		return json_incref(item);
	const struct open_alert *alert =
		alert_unpack(a, alert_find_named(a, member_text_or_empty(item, "id")));

	return alert ? json_incref(alert->document) : NULL;
}

json_t *alerts_find_urgent(const struct alerts *a, const char *channel, const char *preferred)
{
	const struct open_alert *found = NULL;

	for (const struct open_alert *alert = a->open; alert; alert = alert->hh.next)
		if ((!found || strcmp(alert->case_id, preferred) == 0) && alert_is_urgent(alert) &&
			alert_has_notified(alert, channel))
			found = alert;
	return found ? alert_peek(found) : NULL;
}

size_t alerts_count_owned(const struct alerts *a, const char *scope, size_t *unreached)
{
	size_t n = 0;

	*unreached = 0;
	for (const struct open_alert *alert = a->open; alert; alert = alert->hh.next) {
		if (!registry_owns(scope, alert->organization))
			continue;
		n++;
		*unreached += alert->unreached;
	}
	return n;
}

size_t alerts_count_open(const struct alerts *a)
{
	return HASH_COUNT(a->open);
}

size_t alerts_count_unreached(const struct alerts *a)
{
	return a->n_unreached;
}
