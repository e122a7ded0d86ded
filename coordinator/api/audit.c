// SPDX-License-Identifier: MIT
/*
 * The audit log: who changed what. Customers see what was done to their own things; the operator's
 * people have no names there.
 */
#include "coordinator/api/handlers.h"

#include <stdio.h>
#include <string.h>

static json_t *entry_for(const struct api_request *r, const json_t *row)
{
	json_t *entry = json_copy(json_object_get(row, "document"));
	bool by_operator = json_is_true(json_object_get(entry, "operator"));

	json_object_del(entry, "operator");
	if (caller_scope(r) && by_operator) {
		json_object_set_new(entry, "by", json_string("the operator"));
		json_object_del(entry, "client");
	}
	return entry;
}

/* The list holds one more than the page if there is a next page. */
static void list_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	size_t limit = (size_t)(intptr_t)r->context, i;
	char cursor[24] = "";
	json_t *items, *row;

	if (!require_rows(r, list))
		return;
	items = json_array();
	json_array_foreach (list, i, row) {
		if (i == limit)
			snprintf(cursor, sizeof(cursor), "%" JSON_INTEGER_FORMAT,
				json_integer_value(json_object_get(
					json_array_get(list, limit - 1), "number")));
		else
			json_array_append_new(items, entry_for(r, row));
	}
	reply_list(r, items, cursor[0] ? cursor : NULL);
}

/* ?monitor= as an id, also of a monitor that is not there any more. */
static bool query_monitor(struct api_request *r, struct id *out)
{
	const char *text = api_query(r, "monitor");
	const struct registered *found;

	memset(out, 0, sizeof(*out));
	if (!text)
		return true;
	found = registry_monitor_find(r->coordinator->registry, caller_scope(r), text);
	if (found)
		*out = found->m.id;
	else if (id_parse(text, out) == -1) {
		api_refuse(r, 400, "bad-query",
			"query parameter monitor: there is no monitor with this name or "
			"external_id; for a removed monitor, give its id");
		return false;
	}
	return true;
}

static void handle_audit_list(struct api_request *r)
{
	struct audit_filter filter = {.limit = 0};
	const char *organization;
	int64_t limit;

	if (!query_int(r, "limit", 1, PAGE_MAX, PAGE_DEFAULT, &limit) ||
		!query_int(r, "cursor", 1, INT64_MAX, 0, &filter.before) ||
		!query_monitor(r, &filter.object))
		return;
	/* Nothing may be left of an organization but its entries. */
	organization = api_query(r, "organization");
	if (organization && !registry_owns(caller_scope(r), organization) &&
		!query_organization(r, &organization))
		return;
	filter.scope = organization ? organization : caller_scope(r);
	filter.limit = (int)limit + 1;
	r->context = (void *)(intptr_t)limit;
	store_query_audit(r->coordinator->store, &filter, list_cb, r);
}

static const struct route routes[] = {
	{"GET", API_V1 "/audit", "listChanges", ROLE_ADMIN, handle_audit_list,
		.by_organization = true, .query = "monitor organization limit cursor",
		.gives = "[audit_entry]", .statuses = "503",
		.summary =
			"The audit log, newest first: each change with the previous values, without secrets."},
	{0},
};
const struct api_resource audit_resource = {"coordinator", routes};
