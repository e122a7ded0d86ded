// SPDX-License-Identifier: MIT
/* The pagers of a history, and the requests that change them. */
#include "tests/whole/incidents/incidents.h"

#include "tests/whole/client.h"
#include "tests/whole/recipients.h"
#include "tests/whole/waking/guarantees.h"

bool pagers_allow(const struct world *w, const struct action *a)
{
	return w->with[WITH_INCIDENTS] &&
	       w->pager[a->object].is_configured == (a->value != CHANGE_ADD);
}

void pagers_apply(struct world *w, const struct action *a)
{
	struct pager *p = &w->pager[a->object];

	switch ((enum pager_change)a->value) {
	case CHANGE_ADD:
	case CHANGE_REMOVE:
		*p = (struct pager){.is_configured = a->value == CHANGE_ADD, .renames = p->renames};
		break;
	case CHANGE_TOKEN:
		w->tokens[pagers_service(w, a->object)]++;
		break;
	case CHANGE_RENAME:
	case CHANGE_REPLACE:
		p->renames++;
		p->has_formerly = a->value == CHANGE_RENAME;
		break;
	case CHANGE_ROUTE:
		p->is_unrouted ^= true;
		break;
	case CHANGE_GROUPING:
		p->is_regrouped ^= true;
		break;
	}
}

int pagers_service(const struct world *w, int pager)
{
	return w->with[WITH_ONE_SERVICE] ? 0 : pager;
}

char *pagers_routing_key(const struct world *w, int service, char out[ROUTING_KEY_SIZE])
{
	snprintf(out, ROUTING_KEY_SIZE, "%c%031d", 'a' + service, w->tokens[service]);
	return out;
}

static json_t *channel_of(const struct world *w, int pager)
{
	const struct pager *p = &w->pager[pager];
	char name[NAME_SIZE], former[NAME_SIZE];

	world_name(former, pager_names[pager], p->renames - 1);
	return json_pack("{s:s, s:o*, s:{s:o}, s:s, s:s}", "name",
		world_name(name, pager_names[pager], p->renames), "formerly",
		p->has_formerly ? json_pack("[s]", former) : NULL, "pagerduty", "secret",
		json_sprintf("service-%d", pagers_service(w, pager)), "events_url",
		RECIPIENTS_URL "pager", "incidents",
		w->with[WITH_PER_CAUSE] != p->is_regrouped ? "per_cause" : "per_alert");
}

void pagers_configure(const struct world *w)
{
	json_t *file = guarantees_file(w), *to = json_pack("[s]", "chat"),
	       *channels = json_pack("[O]", json_array_get(json_object_get(file, "channels"), 0));
	char key[ROUTING_KEY_SIZE];

	for (int i = 0; i < PAGERS; i++) {
		json_decref(client_call(json_pack("{s:s}", "value", pagers_routing_key(w, i, key)),
			"PUT /api/v1/secrets/service-%d", i));
		if (!w->pager[i].is_configured)
			continue;
		json_t *channel = channel_of(w, i);
		if (!w->pager[i].is_unrouted)
			json_array_append(to, json_object_get(channel, "name"));
		json_array_append_new(channels, channel);
	}
	json_decref(client_call(json_pack("{s:o, s:[{s:s, s:o}]}", "channels", channels, "routes",
					"name", "all", "to", to),
		"PUT /api/v1/receivers/default"));
	json_decref(file);
}
