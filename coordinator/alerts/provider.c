// SPDX-License-Identifier: MIT
#include "coordinator/alerts/provider.h"

#include "coordinator/alerts/routing_cache.h"
#include "proto/base/clock.h"
#include "proto/base/lists.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>

/*
 * For a customer's alert, this is true unless at least one route of the provider matches, and all
 * that match have shared_ack. The result also applies to the channels of coordinator.yml, which
 * have no route.
 */
bool provider_needs_own_ack(struct alerts *a, const struct open_alert *alert)
{
	const char *organization = alert->doc.organization;
	bool is_shared = false;

	if (!organization || text_same(organization, ORGANIZATION_DEFAULT))
		return false;
	const struct planner_routing *routing =
		routing_cache_get(a, organization, clock_wall_ms())->routing;
	for (size_t i = 0; alert->history && i < alert->history->n_clocks; i++) {
		const struct planner_route *route =
			planner_find_route(routing, alert->history->clocks[i].route);
		if (!route || !route->foreign)
			continue;
		if (!route->shared_ack)
			return true;
		is_shared = true;
	}
	return !is_shared;
}

enum alert_state provider_state_for_recipient(
	const struct open_alert *alert, const struct planner_recipient *one)
{
	return alert_state_for(&alert->doc, !one || !one->is_provider_staff);
}

bool provider_or_customer_must_acknowledge(const struct open_alert *alert)
{
	for (size_t i = 0; alert->history && i < alert->history->n_recipients; i++)
		if (provider_state_for_recipient(alert, &alert->history->recipients[i]) ==
			ALERT_OPEN)
			return true;
	return alert->doc.state == ALERT_OPEN;
}

struct alert provider_view(const struct alert *doc)
{
	struct alert view = *doc;

	view.seen_by_customer = alert_awaits_provider(doc);
	if (view.seen_by_customer) {
		view.state = ALERT_OPEN;
		view.acknowledged = (struct alert_action){.wall_ms = UNSET};
	}
	return view;
}

static bool informs_provider(
	const struct alerts *a, const struct open_alert *alert, const struct planner_recipient *one)
{
	return one->is_provider_staff && !notify_only_wakes(a->notify, one->channel) &&
	       !text_same(alert->doc.organization, ORGANIZATION_DEFAULT);
}

void provider_force_closings(const struct alerts *a, struct open_alert *alert)
{
	for (size_t i = 0; alert->history && i < alert->history->n_recipients; i++) {
		struct planner_recipient *one = &alert->history->recipients[i];
		if (informs_provider(a, alert, one))
			one->notified = one->recoveries = true;
	}
}

/*
 * The message is an EVENT_ACKNOWLEDGED, because EVENT_CHANGED would suggest that the monitor's
 * state has changed.
 */
void provider_report_mute(struct alerts *a, const struct open_alert *alert, bool by_mute)
{
	struct alert_event message = {.type = EVENT_ACKNOWLEDGED,
		.topic = TOPIC_ALERT,
		.wall_ms = clock_wall_ms(),
		.alert = provider_view(&alert->doc)};
	struct strings channels = {0};

	message.alert.muted_by_customer = true;
	if (!by_mute)
		message.alert.muted_until_wall_ms = UNSET;
	message.alert.acknowledged = (struct alert_action){.wall_ms = UNSET};
	for (size_t i = 0; i < alert->history->n_recipients; i++) {
		const struct planner_recipient *one = &alert->history->recipients[i];
		if (informs_provider(a, alert, one))
			strings_add(&channels, (char *)(uintptr_t)one->channel);
	}
	if (channels.n > 0)
		alerts_post(a, &message, &channels);
	free(channels.item);
}
