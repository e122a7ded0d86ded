// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/mail_delays.h"

#include "coordinator/coordinator.h"
#include "coordinator/explain/json.h"
#include "coordinator/notify/direct.h"
#include "coordinator/statuspages/mailing.h"
#include "quorate/minmax.h"
#include "quorate/monitor.h"

#include <stdlib.h>

static int64_t count_recipients(const struct mailing *m, const struct status_page *page)
{
	int64_t n = 0;

	for (const struct subscriber *one = m->subscribers; one; one = one->next)
		n += one->confirmed && !subscriber_lacks_access(one, page);
	return n;
}

/* The delay of one more mail to each subscriber. */
static struct direct_delay next_delay(
	struct statuspages *s, const struct mailing *m, const struct status_page *page)
{
	char *channel = mailing_channel(page);
	int64_t n = count_recipients(m, page), held_until_wall_ms = announce_held_until(m);
	struct direct_delay delay = direct_delay(s->coordinator->notify, channel, n);

	free(channel);
	delay.mails = held_until_wall_ms ? n : min_i64(delay.mails, n);
	if (delay.until_wall_ms != UNSET)
		delay.until_wall_ms = max_i64(delay.until_wall_ms, held_until_wall_ms);
	return delay;
}

/* The channel may serve other pages, whose mails do not count. */
static struct direct_delay present_delay(
	struct statuspages *s, const struct mailing *m, const struct status_page *page)
{
	char *channel = mailing_channel(page);
	struct direct_delay delay = direct_delay(s->coordinator->notify, channel, 0);
	int64_t own = 0;

	for (const struct subscriber *one = m->subscribers; one && delay.mails > 0; one = one->next)
		own += direct_count_queued(s->coordinator->notify, channel, &one->id);
	free(channel);
	delay.mails = min_i64(delay.mails, own);
	if (m->gathering && announce_held_until(m)) {
		const struct direct_delay held = next_delay(s, m, page);

		delay = (struct direct_delay){delay.mails + held.mails, held.until_wall_ms};
	}
	return delay;
}

/* NULL: no mail waits. */
static json_t *delay_json(struct direct_delay delay)
{
	if (delay.mails == 0)
		return nullptr;
	return json_pack("{s:I, s:o}", "mails", (json_int_t)delay.mails, "until",
		delay.until_wall_ms == UNSET ? json_null() : json_time(delay.until_wall_ms));
}

void mail_delays_describe(struct statuspages *s, const struct status_page *page, json_t *out)
{
	const struct mailing *m = page->email_channel ? mailing_find(s, &page->id) : nullptr;

	if (!m)
		return;
	int64_t omitted = (int64_t)m->n_confirmed - count_recipients(m, page);
	json_t *delays = json_pack("{s:o*, s:o*, s:o*}", "waiting",
		delay_json(present_delay(s, m, page)), "next", delay_json(next_delay(s, m, page)),
		"without_access", omitted > 0 ? json_integer(omitted) : nullptr);

	if (json_object_size(delays) > 0)
		json_object_set(out, "mail_delays", delays);
	json_decref(delays);
}

json_t *mail_delays_list(struct statuspages *s, const char *scope)
{
	json_t *list = nullptr;

	for (const struct mailing *m = s ? s->mailings->by_page : nullptr; m; m = m->hh.next) {
		const struct status_page *page = mailing_page(s, m);
		json_t *item =
			page && page->email_channel && registry_sees(scope, page->organization)
				? delay_json(present_delay(s, m, page))
				: nullptr;

		if (!item)
			continue;
		json_object_set_new(item, "page", json_string(page->name));
		list = list ? list : json_array();
		json_array_append_new(list, item);
	}
	return list;
}
