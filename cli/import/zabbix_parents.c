// SPDX-License-Identifier: MIT
/*
 * Dependencies between the outage triggers of different monitors become parents. A dependency that
 * `quorate apply` would reject is left out, so that the file always applies.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

#include <stdlib.h>

#define FIELD "triggers.dependencies"

struct family {
	struct import *im;
	json_t *by_trigger; /* the records of z->made, by the ids of their triggers */
	json_t *ancestors;  /* by monitor: a set of names, or null while it is being visited */
	json_t *ordered;    /* the monitors, each after its parents */
};

static const char *name_of(const json_t *record)
{
	return value_text(record, "monitor.name", "");
}

static void report_left(
	struct family *f, const json_t *record, const char *trigger, const char *why)
{
	import_begin(f->im, record, name_of(record));
	import_report_field(f->im, IMPORT_IMPOSSIBLE, FIELD, NULL,
		"the dependency on %s is left out, because %s", trigger, why);
	import_end_other(f->im);
	import_lose(f->im, "dependency setting", name_of(record));
}

/* Whether each outage trigger of RECORD depends on PARENT, or on another one of its own, which
 * then does. Otherwise Zabbix would still have reported the outage. */
static bool all_depend_on(const struct family *f, const json_t *record, const json_t *parent)
{
	json_t *dependencies, *unused;
	const char *id, *other;

	json_object_foreach (json_object_get(record, "triggers"), id, dependencies) {
		bool depends = false;

		json_object_foreach (dependencies, other, unused)
			depends |= json_object_get(f->by_trigger, other) == parent ||
				   json_object_get(json_object_get(record, "triggers"), other);
		if (!depends)
			return false;
	}
	return true;
}

static bool is_silent_record(const json_t *record)
{
	return value_at(record, "monitor.labels.notify") != NULL;
}

static void report_silent_parent(struct family *f, const json_t *record, const json_t *parent)
{
	if (!is_silent_record(parent) || is_silent_record(record))
		return;
	import_begin(f->im, record, name_of(record));
	import_report_field(f->im, IMPORT_APPROXIMATED, FIELD, "parents",
		"its parent '%s' is silent, so the parent's outage does not hold back its alerts",
		name_of(parent));
	import_end_other(f->im);
	import_remark(f->im,
		"Monitors behind a silent parent notify of its outage; see '" FIELD "' below.");
}

static void visit_monitor(struct family *f, const json_t *record, int depth);

/* Returns why PARENT is not added to the PARENTS and ANCESTORS of a monitor, or NULL. */
static const char *add_parent(
	struct family *f, const json_t *parent, json_t *parents, json_t *ancestors, int depth)
{
	static const char too_many[] = "a monitor has at most 16 parents and 32 ancestors";

	static_assert(PARENTS_MAX == 16 && ANCESTORS_MAX == 32, "the message has the limits");
	if (depth == ANCESTORS_MAX || json_array_size(parents) == PARENTS_MAX)
		return too_many;
	visit_monitor(f, parent, depth + 1);
	json_t *its = json_object_get(f->ancestors, name_of(parent));

	if (json_is_null(its))
		return "the monitors would form a circle";
	json_t *all = json_copy(ancestors);

	json_object_update(all, its);
	json_object_set_new(all, name_of(parent), json_null());
	bool fits = json_object_size(all) <= ANCESTORS_MAX;

	if (fits) {
		json_object_update(ancestors, all);
		json_array_append_new(parents, json_string(name_of(parent)));
	}
	json_decref(all);
	return fits ? NULL : too_many;
}

static void convert_dependencies(
	struct family *f, const json_t *record, json_t *parents, json_t *ancestors, int depth)
{
	json_t *all = json_object(), *judged = json_object(), *one;
	const char *id;

	json_object_foreach (json_object_get(record, "triggers"), id, one)
		json_object_update(all, one);
	json_object_foreach (all, id, one) {
		const json_t *parent = json_object_get(f->by_trigger, id);

		if (json_object_get(json_object_get(record, "triggers"), id) ||
			(parent && json_object_get(judged, name_of(parent))))
			continue;
		const char *why = !parent ? "that is no outage trigger of an imported monitor"
				  : !all_depend_on(f, record, parent)
					  ? "another outage trigger of the monitor does not have it"
					  : add_parent(f, parent, parents, ancestors, depth);

		if (parent)
			json_object_set_new(judged, name_of(parent), json_null());
		if (why)
			report_left(f, record, json_string_value(one), why);
		else
			report_silent_parent(f, record, parent);
	}
	json_decref(all);
	json_decref(judged);
}

static void visit_monitor(struct family *f, const json_t *record, int depth)
{
	if (json_object_get(f->ancestors, name_of(record)))
		return;
	json_t *parents = json_array(), *ancestors = json_object(),
	       *monitor = json_object_get(record, "monitor");

	json_object_set_new(f->ancestors, name_of(record), json_null());
	convert_dependencies(f, record, parents, ancestors, depth);
	json_object_set_new(f->ancestors, name_of(record), ancestors);
	if (json_array_size(parents) > 0) {
		json_object_set(monitor, "parents", parents);
		import_begin(f->im, record, name_of(record));
		import_report_field(f->im, IMPORT_MAPPED, FIELD, "parents", "%s", "");
		import_end_other(f->im);
	}
	json_decref(parents);
	json_array_append(f->ordered, monitor);
}

void zabbix_set_parents(struct import *im)
{
	struct family f = {im, json_object(), json_object(), json_array()};
	json_t *record, *unused;
	const char *id;
	size_t i;

	json_array_foreach (zabbix_of(im)->made, i, record)
		json_object_foreach (json_object_get(record, "triggers"), id, unused)
			json_object_set(f.by_trigger, id, record);
	json_array_foreach (zabbix_of(im)->made, i, record)
		visit_monitor(&f, record, 0);
	/* The monitors may be split into files, which are applied one after the other. */
	json_decref(im->monitors);
	im->monitors = f.ordered;
	json_decref(f.by_trigger);
	json_decref(f.ancestors);
}
