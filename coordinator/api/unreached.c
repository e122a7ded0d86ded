// SPDX-License-Identifier: MIT
#include "coordinator/api/unreached.h"

#include "coordinator/api/handlers.h"
#include "coordinator/api/warnings/reach_change.h"
#include "coordinator/registry/receivers/consequences.h"
#include "coordinator/registry/shown.h"
#include "proto/base/mem.h"

#include <stdlib.h>

struct tally {
	size_t n;
	char *example; /* the name of the first monitor */
};

struct unreached {
	struct api_request *r;
	struct task task;
	struct reach_change *change;
	json_t *consequences;
	struct tally always, sometimes;
};

static void count(void *unreached, const struct reach_loss *loss)
{
	struct unreached *u = unreached;
	struct tally *tally = loss->gap == GAP_HOURS ? &u->sometimes : &u->always;

	if (loss->gap != GAP_NONE && tally->n++ == 0)
		tally->example = mem_strdup(shown_monitor(loss->monitor)->name);
}

static void finish(struct unreached *u)
{
	json_t *out = json_incref(u->consequences);

	if (u->always.n == 1)
		consequences_add(
			out, "unreached", "1 monitor will notify nobody: %s.", u->always.example);
	else if (u->always.n > 1)
		consequences_add(out, "unreached", "%zu monitors will notify nobody, such as %s.",
			u->always.n, u->always.example);
	if (u->sometimes.n == 1)
		consequences_add(out, "unreached",
			"At certain times, 1 monitor will notify nobody: %s.",
			u->sometimes.example);
	else if (u->sometimes.n > 1)
		consequences_add(out, "unreached",
			"At certain times, %zu monitors will notify nobody, such as %s.",
			u->sometimes.n, u->sometimes.example);
	reply_list(u->r, out, NULL);
}

static bool step(void *arg)
{
	struct unreached *u = arg;

	if (reach_change_step(u->change))
		return true;
	finish(u);
	return false;
}

static void unreached_free(void *arg)
{
	struct unreached *u = arg;

	task_stop(&u->task);
	reach_change_free(u->change);
	json_decref(u->consequences);
	free(u->always.example);
	free(u->sometimes.example);
	free(u);
}

void unreached_reply(struct api_request *r, const struct receivers *changed, json_t *consequences)
{
	struct unreached *u = mem_alloc(sizeof(*u));

	u->r = r;
	u->consequences = consequences;
	u->change = reach_change_new(r->coordinator, caller_scope(r), count, u);
	reach_change_add_receivers(u->change,
		registry_receivers(r->coordinator->registry, changed->organization), changed);
	api_keep(r, u, unreached_free);
	api_start_task(r, &u->task, step, u);
}
