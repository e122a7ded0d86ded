// SPDX-License-Identifier: MIT
#include "coordinator/alerts/shown_cause.h"

#include "coordinator/alerts/causes.h"
#include "coordinator/messages/cause.h"
#include "proto/base/text.h"

#include <stdio.h>

static struct shown_cause own_cause(const struct alerts *a, const struct id *monitor)
{
	struct shown_cause cause = {0};
	char id[ID_TEXT_SIZE];

	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT; kind++) {
		const struct open_alert *alert =
			outage_may_be_carried_by(kind) ? alert_find(a->open, kind, monitor) : NULL;
		if (alert && cause_is_lack_of_votes(&alert->doc))
			cause.type = "probes";
		if (!alert || !cause_is_outage(&alert->doc))
			continue;
		const char *host = causes_host(alert);
		cause.type = *host ? "host" : "monitor";
		snprintf(cause.name, sizeof(cause.name), "%s",
			*host ? host : id_format(monitor, id));
		break;
	}
	return cause;
}

struct shown_cause shown_cause_of_monitor(const struct alerts *a, const struct id *monitor)
{
	const struct shown_cause own = own_cause(a, monitor);

	if (!a->condition)
		return own;
	const struct alert_condition c = a->condition(a->condition_arg, monitor);
	if (!c.parent || !(own.type || outage_is_down(&c.outage)))
		return own;
	const struct shown_cause inherited = own_cause(a, c.parent);
	return inherited.type ? inherited : own;
}

bool shown_cause_is_same(const struct shown_cause *x, const struct shown_cause *y)
{
	return x->type && text_same(x->type, y->type) && text_same(x->name, y->name);
}
