// SPDX-License-Identifier: MIT
/* The valid values of fields that refer to something; see registry/names/choices.h. */
#include "coordinator/api/handlers.h"

#include "coordinator/api/hidden_keys.h"
#include "coordinator/registry/names/choices.h"
#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/registry/names/referrers.h"
#include "coordinator/statuspages/statuspages.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

#define SEARCH_MAX_BYTES 1024

/* ---- the one kind that also depends on coordinator.yml */

static void propose_email_channels(struct choices *c, const struct choice_query *q)
{
	const struct coordinator *coordinator = q->arg;
	const struct channel_conf *conf = coordinator->conf.channels.item;
	const struct receivers *rc = registry_receivers(q->registry, q->organization);
	const json_t *channel;
	size_t i;

	choices_offer(c, &(struct choice){CHOICE_CHANNEL, EMAIL_SENDER, .text = tr("Mail server")});
	for (i = 0; i < coordinator->conf.channels.n; i++)
		choices_offer(c,
			&(struct choice){CHOICE_CHANNEL, conf[i].name, .note = "coordinator.yml"});
	json_array_foreach (rc ? rc->channels : NULL, i, channel) {
		const char *name = member_text(channel, "name"),
			   *title = member_text(channel, "title");
		char *value = mem_printf("%s/%s", q->organization, name);

		choices_offer(
			c, &(struct choice){CHOICE_CHANNEL, value, .text = title ? title : name});
		free(value);
	}
}

static bool accepts_email_channel(const struct choice_query *q, const char *value)
{
	return statuspages_may_use_channel(q->arg, q->scope, q->organization, value);
}

static const struct choice_kind email_channels = {"email_channel", ROLE_EDITOR, .owned = true,
	.propose = propose_email_channels, .accepts = accepts_email_channel};

/* ---- the request */

static const struct choice_kind *find_kind(const char *name)
{
	for (const struct choice_kind *kind = choice_kinds; kind->name; kind++)
		if (strcmp(kind->name, name) == 0)
			return kind;
	return strcmp(name, email_channels.name) == 0 ? &email_channels : NULL;
}

struct choosing {
	struct api_request *r;
	struct task task;
	struct choices *choices;
	char *scope; /* the key may be removed between two steps */
};

static void choosing_free(void *context)
{
	struct choosing *g = context;

	task_stop(&g->task);
	choices_free(g->choices);
	free(g->scope);
	free(g);
}

static bool step(void *arg)
{
	struct choosing *g = arg;

	if (choices_step(g->choices))
		return true;
	api_reply_json(g->r, 200, choices_json(g->choices));
	return false;
}

static void handle_choices(struct api_request *r)
{
	struct choice_query q = {.kind = find_kind(r->params[0]),
		.registry = r->coordinator->registry,
		.organization = api_query(r, "organization"),
		.object = api_query(r, "for"),
		.search = api_query(r, "search"),
		.hides_keys = api_hides_keys(r),
		.arg = r->coordinator};
	int64_t limit;

	if (!q.kind) {
		reply_not_found(r, "kind of reference");
	} else if (r->key->rights < q.kind->role) {
		api_refuse(r, 403, "forbidden", "these choices need the role %s",
			role_names[q.kind->role]);
	} else if (q.search && strlen(q.search) > SEARCH_MAX_BYTES) {
		api_refuse(r, 400, "bad-query", "search is too long; accepted: at most %d bytes",
			SEARCH_MAX_BYTES);
	} else if (query_int(r, "limit", 1, PAGE_MAX, PAGE_DEFAULT, &limit)) {
		struct choosing *g = api_keep(r, mem_alloc(sizeof(*g)), choosing_free);

		g->r = r;
		q.scope = g->scope = caller_scope(r) ? mem_strdup(caller_scope(r)) : NULL;
		q.limit = (size_t)limit;
		g->choices = choices_new(&q);
		api_start_task(r, &g->task, step, g);
	}
}

static const struct route routes[] = {
	{"GET", API_V1 "/choices/{reference}", "listChoices", ROLE_VIEWER, handle_choices,
		.by_organization = true, .query = "organization for search limit",
		.gives = "choices",
		.summary =
			"The values that the caller can save in a field that refers to something."},
	{0},
};
const struct api_resource choices_resource = {"coordinator", routes};
