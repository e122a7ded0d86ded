// SPDX-License-Identifier: MIT
/* The warnings about outages that would notify or wake nobody, or fewer channels after a first
 * route. */
#include "coordinator/api/warnings/internal.h"

#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/shown.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* An organization without routes sends all alerts to all of its channels. Its first route ends
 * that. */
struct first_route {
	UT_hash_handle hh;
	struct name_list monitors;
	json_t *channels; /* as the keys */
	char organization[];
};

static const char *gap_text(enum reach_gap gap)
{
	switch (gap) {
	case GAP_NO_CHANNEL_YET:
		return tr(
			"no channel would be notified of an outage, because one has not yet been added");
	case GAP_NO_CHANNEL:
		return tr("an outage would notify nobody, because no channel is left");
	case GAP_NO_ROUTE:
		return tr(
			"no route would select an outage, because none matches the service and labels; correct those, or add a default route ('default: true')");
	case GAP_HOURS:
		return tr(
			"outside the hours of its routes, none would select an outage; add a default route ('default: true') for the other times");
	case GAP_SILENT:
		return tr(
			"a silent route now selects it, so an outage would notify nobody; check its service and labels");
	case GAP_NO_WAKING:
		return tr(
			"an outage would no longer wake anybody, because no route leads it to a pager, a phone or a push channel; check its service and labels, and the routes");
	default:
		return tr(
			"its routes or channels would filter out an outage; their kinds must include down, and their severities critical");
	}
}

static void note_first_route(struct review *v, const struct reach_loss *loss)
{
	const char *organization = loss->monitor->organization;
	struct first_route *f;

	HASH_FIND_STR(v->first_routes, organization, f);
	if (!f) {
		f = mem_alloc(sizeof(*f) + strlen(organization) + 1);
		memcpy(f->organization, organization, strlen(organization) + 1);
		f->channels = json_object();
		HASH_ADD_STR(v->first_routes, organization, f);
	}
	name_list_add(&f->monitors, shown_monitor(loss->monitor)->name);
	json_object_update(f->channels, (json_t *)(uintptr_t)loss->lost_channels);
}

void unnotified_note_loss(void *review, const struct reach_loss *loss)
{
	const struct monitor *m = loss->monitor;
	const struct warning_subject subject = {
		"monitor", m->organization, m->name, loss->is_changed ? &m->id : NULL};

	if (json_object_size(loss->lost_channels) > 0)
		note_first_route(review, loss);
	if (loss->gap == GAP_NO_CHANNEL_YET && !text_same(m->organization, ORGANIZATION_DEFAULT) &&
		!scope_is_customers(((const struct review *)review)->r->scope))
		findings_add(review, &subject, "notifications",
			tr("no channel would be notified of an outage, because its organization does not yet have one; add one there, or add the organization to 'organizations' of a route of 'default'"));
	else if (loss->gap != GAP_NONE)
		findings_add(review, &subject, "notifications", gap_text(loss->gap));
}

void unnotified_finish(struct review *v)
{
	for (const struct first_route *f = v->first_routes; f; f = f->hh.next) {
		struct name_list channels = {0};
		const char *channel;
		json_t *unused;

		json_object_foreach (f->channels, channel, unused)
			name_list_add(&channels, strchr(channel, '/') + 1);
		findings_addf(v,
			&(struct warning_subject){.type = "route", .organization = f->organization},
			"to",
			"with the organization's first route, its channels no longer get all alerts. "
			"Monitors that lose recipients (%zu): %s. Channels that need a route: %s",
			f->monitors.n, f->monitors.first, channels.first);
		free(channels.first);
	}
}

void unnotified_clear(struct review *v)
{
	struct first_route *f, *next;

	HASH_ITER (hh, v->first_routes, f, next) {
		HASH_DEL(v->first_routes, f);
		json_decref(f->channels);
		free(f->monitors.first);
		free(f);
	}
}
