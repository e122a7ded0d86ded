// SPDX-License-Identifier: MIT
/* A viewer may export. So only monitors, status pages and objectives are named, and all other
 * objects are counted. */
#include "coordinator/api/omissions.h"

#include "coordinator/registry/coverage.h"
#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/reporting/listings.h"
#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/registry/shown.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "coordinator/statuspages/subscribers.h"
#include "proto/base/mem.h"

#include <stdlib.h>

#define NAMES_MAX 10

/* Adds N to the entry WHAT of the object FOUND. NAME may be NULL. */
static void add(json_t *found, const char *what, size_t n, const char *owner, const char *name)
{
	json_t *entry = json_object_get(found, what), *count, *names;

	if (n == 0)
		return;
	if (!entry) {
		entry = json_pack("{s:s, s:i, s:[]}", "what", what, "count", 0, "names");
		json_object_set_new(found, what, entry);
	}
	count = json_object_get(entry, "count");
	names = json_object_get(entry, "names");
	json_integer_set(count, json_integer_value(count) + (json_int_t)n);
	if (name && json_array_size(names) < NAMES_MAX)
		json_array_append_new(names, json_sprintf("%s/%s", owner, name));
}

/* ---- kinds of objects */

static bool covers_any(struct registry *r, const struct coverage *about, const char *scope)
{
	json_t *names = coverage_organizations(r, about), *name;
	bool covers = false;
	size_t i;

	json_array_foreach (names, i, name)
		covers |= registry_owns(scope, json_string_value(name));
	json_decref(names);
	return covers;
}

static void add_type(
	json_t *found, struct registry *r, const struct object_type *type, const char *scope)
{
	bool in_files = type->list || type == &receivers_type;
	char *others = mem_printf("%s without an organization", type->plural);
	char *former = mem_printf("removed monitors of %s", type->plural);

	OBJECTS_FOREACH (r, type, const char, object) {
		if (type->is_over && type->is_over(object, NULL))
			continue;
		if (object_is_owned(type, object, scope)) {
			add(found, type->plural, !in_files, NULL, NULL);
			add(found, former, in_files && listings_count_former(r, type, object) > 0,
				object_owner(type, object), object_name(type, object));
		} else if (type->coverage && !object_owner(type, object)) {
			add(found, others,
				covers_any(r, (const void *)(object + type->coverage), scope), NULL,
				NULL);
		}
	}
	free(others);
	free(former);
}

/* ---- parts of exported objects */

static bool has_inline_credentials(const struct monitor *m)
{
	json_t *whole = monitor_encode(m, 0), *redacted = monitor_encode(m, SCHEMA_REDACT);
	bool differ = !json_equal(whole, redacted);

	json_decref(whole);
	json_decref(redacted);
	return differ;
}

static void add_monitor(json_t *found, struct registry *r, const struct registered *entry)
{
	const struct monitor *m = &entry->m;
	const char *owner = m->organization;

	add(found, "heartbeat URLs", m->type == CHECK_HEARTBEAT, owner, shown_monitor(m)->name);
	add(found, "inline credentials", has_inline_credentials(m), owner, shown_monitor(m)->name);
	add(found, "pauses", registry_longest_pause(entry) != NULL, owner, shown_monitor(m)->name);
	add(found, "sources of monitors", m->source != NULL, owner, shown_monitor(m)->name);
	/* A coordinator that has no probes yet chooses regions, which may give the monitor fewer
	 * seats. */
	add(found, "automatic failure domains",
		m->quorum.domain == DOMAIN_AUTO && registry_seat_domain(r, m) > DOMAIN_REGION,
		owner, shown_monitor(m)->name);
}

static void add_page(json_t *found, struct coordinator *c, const struct status_page *page)
{
	json_t *subscribers = subscribers_list(c->statuspages, page);
	const char *owner = page->organization;

	add(found, "URLs of private status pages", page->hidden, owner, page->name);
	add(found, "notices", page->notices.n, owner, page->name);
	add(found, "subscribers", json_array_size(subscribers), owner, page->name);
	json_decref(subscribers);
}

bool omissions_step(struct omissions *o, struct coordinator *c, const char *scope)
{
	const struct registered *entry = registry_next_monitor_in(c->registry, scope, &o->last);

	if (!o->found)
		o->found = json_object();
	if (!entry)
		return false;
	o->last = entry->m.id;
	if (registry_owns(scope, entry->m.organization))
		add_monitor(o->found, c->registry, entry);
	return true;
}

void omissions_clear(struct omissions *o)
{
	json_decref(o->found);
}

json_t *omissions_list(struct omissions *o, struct coordinator *c, const char *scope)
{
	struct registry *r = c->registry;
	json_t *found = o->found, *list = json_array(), *entry;
	const char *what;

	OBJECTS_FOREACH (r, &status_page_type, const struct status_page, page)
		if (registry_owns(scope, page->organization))
			add_page(found, c, page);
	OBJECTS_FOREACH (r, &receivers_type, const struct receivers, rc)
		if (registry_owns(scope, rc->organization))
			add(found, "calendar URLs of rotas",
				secret_urls_owned_ids(c->links, "calendar", rc->organization, NULL),
				NULL, NULL);
	for (const struct object_type *const *type = object_types; *type; type++)
		if (*type != &monitor_type)
			add_type(found, r, *type, scope);
	json_object_foreach (found, what, entry)
		json_array_append(list, entry);
	return list;
}
