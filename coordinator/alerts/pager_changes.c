// SPDX-License-Identifier: MIT
#include "coordinator/alerts/pager_changes.h"

#include "coordinator/alerts/episodes.h"
#include "proto/base/log.h"

void pager_changes_mark_removed(const struct alerts *a, struct planner_history *h)
{
	for (size_t i = 0; i < h->n_recipients; i++)
		h->recipients[i].is_removed_pager =
			notify_is_removed_pager(a->notify, h->recipients[i].channel);
}

void pager_changes_log(const struct open_alert *alert, const struct planner_history *h)
{
	for (size_t i = 0; i < h->n_recipients; i++)
		if (h->recipients[i].has_new_address)
			log_warning(
				"alert.pager_changed case=%s channel=%s detail=\"if the new address belongs to another service, resolve the incident in the previous one\"",
				alert->doc.case_id, log_quote(h->recipients[i].channel));
}

bool pager_changes_is_key_held(const struct alerts *a, const struct open_alert *alert)
{
	for (size_t i = 0; alert->history && i < alert->history->n_recipients; i++) {
		const struct planner_recipient *one = &alert->history->recipients[i];
		if (one->notified && one->incident == 0 &&
			notify_is_pager(a->notify, one->channel) &&
			!notify_is_removed_pager(a->notify, one->channel))
			return true;
	}
	return false;
}

size_t alerts_count_incidents(const struct alerts *a, const char *channel)
{
	size_t n = episodes_count_detached(a, channel);

	for (const struct open_alert *alert = a->open; alert; alert = alert->hh.next)
		n += !alert->dismissed && history_has_notified(alert->history, channel);
	return n;
}
