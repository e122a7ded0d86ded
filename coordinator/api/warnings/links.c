// SPDX-License-Identifier: MIT
/* The warnings about URLs that are in use outside of quorate, and that a change ends. */
#include "coordinator/api/warnings/internal.h"

#include "coordinator/registry/access/shared_graphs.h"
#include "proto/base/clock.h"
#include "proto/base/i18n.h"

#include <string.h>

static bool has_shared_graph(struct registry *r, const struct monitor *m)
{
	char id[ID_TEXT_SIZE];

	id_format(&m->id, id);
	OBJECTS_FOREACH_OF (r, &shared_graph_type, m->organization, const struct shared_graph, g)
		if (strcmp(g->monitor, id) == 0 &&
			(g->expires_wall_ms == UNSET || g->expires_wall_ms > clock_wall_ms()))
			return true;
	return false;
}

void links_examine(struct review *v, const struct monitor *old, const struct monitor *now)
{
	const struct warning_subject subject = {"monitor", old->organization, old->name, &old->id};
	int64_t since_wall_ms;

	/* A job that is pending has never reported. */
	if (check_traits(old->type)->witnessed && (!now || now->type != old->type) &&
		verdicts_state(v->c->verdicts, &old->id, &since_wall_ms) != STATE_PENDING)
		findings_add(v, &subject, "heartbeat",
			tr("the URL to which its job reports stops working, so remove the report from the job. To rename a job and keep its URL, use 'quorate monitor set --name', or give it an external_id first"));
	if (!now && has_shared_graph(v->c->registry, old))
		findings_add(v, &subject, "name",
			tr("the shared links to its graph stop working, also in the pages that embed them"));
}
