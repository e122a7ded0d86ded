// SPDX-License-Identifier: MIT
/*
 * A maintenance window has no name, so one that is moved in its file looks like a new one. The
 * former one would go on hiding outages. It is removed if it clearly is the same window, and named
 * otherwise, because it may come from a file that this request lacks.
 */
#include "coordinator/registry/files/apply_internal.h"

#include "coordinator/registry/maintenance.h"
#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/lists.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

enum plan_kind apply_mark_window(struct maintenance *mt, enum plan_kind kind)
{
	/* An export has manual windows too, and applying it changes nothing. */
	if (kind == PLAN_UNCHANGED && (mt->source || mt->origin != WINDOW_UNKNOWN))
		return kind;
	mt->origin = WINDOW_FROM_FILE;
	return kind == PLAN_UNCHANGED ? PLAN_UPDATE : kind;
}

/* Separate files often give their windows the same reason, such as "release" or "backup". */
static bool keeps_days_or_time(const struct maintenance *now, const struct maintenance *old)
{
	return now->every.n > 0 && old->every.n > 0 &&
	       (strings_same(&now->every, &old->every) || text_same(now->at, old->at));
}

static bool replaces(const struct maintenance *now, const struct maintenance *old)
{
	if (now->source && old->source)
		return text_same(now->source, old->source);
	return (old->source || old->origin == WINDOW_FROM_FILE) && now->reason &&
	       text_same(now->reason, old->reason) && keeps_days_or_time(now, old);
}

static void warn_that_it_stays(const struct maintenance *old, json_t *result)
{
	char id[ID_TEXT_SIZE], begins[TIME_TEXT_SIZE], text[400];

	tr_format(text, sizeof(text),
		"the window %s, which begins at %s, has the same monitors and stays; if this one "
		"replaces it, run 'quorate maintenance remove %s'",
		id_format(&old->id, id), old->at ? old->at : time_format(old->from_wall_ms, begins),
		id);
	json_add_warning(result, old->at ? "at" : "from", json_string(text));
}

/* NOW is new, and has RESULT. */
static void settle(struct applying *a, const struct maintenance *now, json_t *result)
{
	const struct plan_source *source = a->request.source;
	char id[ID_TEXT_SIZE];

	OBJECTS_FOREACH_OF (a->registry, &maintenance_type, now->about.organization,
		const struct maintenance, old) {
		if (!old->more || json_object_get(a->kept, id_format(&old->id, id)) ||
			!object_is_owned(&maintenance_type, old, source->scope) ||
			!coverage_equal(&old->about, &now->about))
			continue;
		if (!replaces(now, old) || (source->own_only && !old->source)) {
			warn_that_it_stays(old, result);
		} else if (transaction_remove(a->request.transaction, &maintenance_type, &old->id,
				   &a->problems)) {
			json_object_set_new(a->kept, id, json_true()); /* so it is not pruned too */
			apply_add_object_result(a, &maintenance_type, PLAN_REMOVE, old, nullptr);
		}
	}
}

bool apply_settle_next_window(struct applying *a)
{
	if (a->settled_windows == a->new_windows.n)
		return false;
	const struct new_window *w =
		(struct new_window *)a->new_windows.item + a->settled_windows++;

	settle(a, w->window, w->result);
	return true;
}
