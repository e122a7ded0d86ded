// SPDX-License-Identifier: MIT
/* Monitors that their source does not have any more. A plan removes them together with its other
 * changes. */
#include "coordinator/registry/internal.h"

#include "proto/base/grow.h"

#include <stdlib.h>
#include <string.h>

#define FEW     10 /* so many may always be removed */
#define PERCENT 10 /* of a source's monitors, or of its other objects */

bool prune_concerns(const struct plan_source *source, const struct monitor *m)
{
	return m->source && strcmp(m->source, source->name) == 0 &&
	       registry_sees(source->scope, m->organization);
}

void prune_add(struct pruning *pruning, const struct monitor *m)
{
	pruning->item =
		mem_grow(pruning->item, pruning->n, &pruning->room, 16, sizeof(*pruning->item));
	pruning->item[pruning->n++] = (struct plan_item){.kind = PLAN_REMOVE,
		.m = {.id = m->id,
			.name = mem_strdup(m->name),
			.organization = mem_strdup(m->organization)}};
}

int64_t prune_limit(const struct plan_source *source, size_t of_source)
{
	int64_t share = (int64_t)of_source * PERCENT / 100;

	if (source->prune_max != UNSET)
		return source->prune_max;
	return share > FEW ? share : FEW;
}

void prune_check(
	const struct pruning *pruning, const struct plan_source *source, struct problems *p)
{
	int64_t n = (int64_t)pruning->n, most = prune_limit(source, pruning->seen);

	if (n > most)
		problems_add(p, "prune",
			"%lld of %zu monitors of source '%s' would be removed; accepted: at most "
			"%lld (--prune-max), since a file may be missing",
			(long long)n, pruning->seen, source->name, (long long)most);
}

void prune_append(struct pruning *pruning, struct plan *plan)
{
	plan->item = mem_resize(plan->item, plan->n + pruning->n + 1, sizeof(*plan->item));
	for (size_t i = 0; i < pruning->n; i++)
		plan->item[plan->n++] = pruning->item[i];
	pruning->n = 0;
}

void prune_clear(struct pruning *pruning)
{
	for (size_t i = 0; i < pruning->n; i++)
		registry_plan_empty(&pruning->item[i]);
	free(pruning->item);
	*pruning = (struct pruning){0};
}
