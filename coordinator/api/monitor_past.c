// SPDX-License-Identifier: MIT
/* Finds the monitor of a path for the routes that read its past. That stays readable by the id
 * after a removal or a move. */
#include "coordinator/api/ledger.h"

#include "coordinator/api/hidden_keys.h"
#include "proto/base/mem.h"

#include <stdlib.h>

struct lookup {
	struct id id;
	monitor_past_fn then;
};

static bool is_visible(struct api_request *r, const json_t *row, const struct id *wanted)
{
	const char *text = json_string_value(json_object_get(row, "id"));
	struct former_monitor former = {0};
	struct id id;

	if (!text || id_parse(text, &id) == -1 || !id_equal(&id, wanted))
		return false;
	bool visible = former_decode(r->coordinator->registry, json_object_get(row, "document"),
			       &former) == 0 &&
		       registry_sees(caller_scope(r), former.organization);
	schema_clear(&former_monitor_schema, &former);
	return visible;
}

static void former_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	const struct lookup lookup = *(struct lookup *)r->context;

	api_keep(r, NULL, NULL);
	if (require_rows(r, list))
		lookup.then(
			r, is_visible(r, json_array_get(list, 0), &lookup.id) ? &lookup.id : NULL);
}

bool require_monitor(struct api_request *r, const struct id *monitor)
{
	if (!monitor)
		reply_not_found(r, "monitor");
	return monitor != NULL;
}

void find_monitor_past(struct api_request *r, monitor_past_fn then)
{
	const struct registered *found = api_find_monitor(r, r->params[0]);
	struct id id;

	if (found) {
		then(r, &found->m.id);
	} else if (id_parse(r->params[0], &id) == -1) {
		then(r, NULL);
	} else {
		*(struct lookup *)api_keep(r, mem_alloc(sizeof(struct lookup)), free) =
			(struct lookup){id, then};
		store_query_object(r->coordinator->store, STORE_FORMER, &id, former_cb, r);
	}
}
