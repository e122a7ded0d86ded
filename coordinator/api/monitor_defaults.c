// SPDX-License-Identifier: MIT
/*
 * The defaults of an organization for its monitors. They are filled in when a monitor is sent, so a
 * stored monitor is complete. What the defaults set is always shown: a monitor that is read and
 * sent again stays the same, whatever the defaults are then.
 */
#include "coordinator/api/handlers.h"

#include "proto/base/member.h"
#include "proto/monitor/files.h"
#include "quorate/certificate_days.h"

static const json_t *defaults_of(struct registry *registry, const char *organization)
{
	const struct organization *o =
		registry_organization(registry, organization ? organization : ORGANIZATION_DEFAULT);

	return o ? o->defaults : NULL;
}

json_t *monitor_fill_in(struct registry *registry, json_t *take)
{
	const json_t *defaults =
		defaults_of(registry, json_string_value(json_object_get(take, "organization")));
	json_t *out;

	if (!defaults || !json_is_object(take))
		return take;
	out = files_complete(defaults, take);
	json_decref(take);
	return out;
}

/* Adds to SHOWN what DEFAULTS has, as it is in WHOLE; null: a default that was taken away. */
static void restate(json_t *shown, const json_t *whole, const json_t *defaults)
{
	const char *name;
	json_t *value;

	json_object_foreach ((json_t *)(uintptr_t)defaults, name, value) {
		json_t *is = json_object_get(whole, name);
		if (json_is_object(value) && json_is_object(is))
			restate(member_or_add(shown, name, json_object), is, value);
		else if (!json_object_get(shown, name))
			json_object_set_new(shown, name, is ? json_deep_copy(is) : json_null());
	}
}

void monitor_restate(struct registry *registry, const struct monitor *m, json_t *shown)
{
	const json_t *defaults = defaults_of(registry, m->organization);
	json_t *whole, *complete;

	if (!defaults)
		return;
	whole = monitor_encode(m, SCHEMA_REDACT | SCHEMA_FULL);
	/* Written out, the built-in thresholds would no longer follow the certificate's
	 * lifetime. */
	if (certificate_days_are_default(m->expect))
		json_object_del(json_object_get(whole, "expect"), "certificate_days");
	complete = files_complete(defaults, shown); /* without the defaults that do not fit M */
	restate(shown, whole, complete);
	json_decref(complete);
	json_decref(whole);
}
