// SPDX-License-Identifier: MIT
/* Describes a selector and its monitors, in the same way for the response to a single change and
 * for the diff of an apply. */
#include "coordinator/registry/coverage.h"

#include "coordinator/registry/internal.h"
#include "coordinator/registry/shown.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define TITLE_PARTS_MAX 3
/* The report of a selector with at least so many monitors is cached. */
#define CACHED_MIN_MONITORS 50
#define REPORTS_MAX         2000

/* The first monitors by organization and name. The last slot takes the one that drops out. */
struct first {
	const struct monitor *item[COVERAGE_SHOWN_MAX + 1];
	size_t n;
};

static bool precedes(const struct monitor *a, const struct monitor *b)
{
	int order = strcmp(a->organization, b->organization);

	return (order ? order : strcmp(a->name, b->name)) < 0;
}

static void keep_first(void *arg, const struct monitor *m)
{
	struct first *first = arg;
	size_t at = first->n;

	for (; at > 0 && precedes(m, first->item[at - 1]); at--)
		first->item[at] = first->item[at - 1];
	first->item[at] = m;
	if (first->n < COVERAGE_SHOWN_MAX)
		first->n++;
}

static void report(struct registry *r, const struct coverage *c, json_t *out)
{
	struct first first = {0};
	size_t n = coverage_each_staged(r, c, keep_first, &first);
	json_t *names = json_array();

	for (size_t i = 0; i < first.n; i++)
		json_array_append_new(names, json_sprintf("%s/%s", first.item[i]->organization,
						     shown_monitor(first.item[i])->name));
	json_object_set_new(out, "covers", json_integer((json_int_t)n));
	json_object_set_new(out, "covered", names);
	if (!c->organization)
		json_object_set_new(out, "organizations", coverage_organizations(r, c));
}

/* Equal selectors have equal texts. The caller frees the result. */
static char *selector_text(const struct coverage *c)
{
	json_t *parts = json_pack("[s?, i, o, o]", c->organization, c->match,
		json_strings(&c->monitors), json_strings(&c->services));

	for (size_t i = 0; i < c->labels.n; i++)
		json_array_append_new(parts,
			json_pack("[s, s]", c->labels.item[i].name, c->labels.item[i].value));
	return json_text(parts, 0);
}

/* Many windows select the same monitors, so a list of them would otherwise take windows times
 * monitors. Each change of a monitor clears the reports. */
void coverage_report(struct registry *r, const struct coverage *c, json_t *out)
{
	if (r->entered) {
		report(r, c, out);
		return;
	}
	if (!r->reports || json_object_size(r->reports) >= REPORTS_MAX) {
		json_decref(r->reports);
		r->reports = json_object();
	}
	char *key = selector_text(c);
	json_t *found = json_deep_copy(json_object_get(r->reports, key));

	if (!found) {
		report(r, c, found = json_object());
		if (json_integer_value(json_object_get(found, "covers")) >= CACHED_MIN_MONITORS)
			json_object_set_new(r->reports, key, json_deep_copy(found));
	}
	json_object_update_new(out, found);
	free(key);
}

/* The name of the monitor with the id TEXT; TEXT itself if it was removed, or belongs to another
 * organization now. */
static const char *name_of(struct registry *r, const struct coverage *c, char *text)
{
	const struct coverage one = {.organization = c->organization, .monitors = {&text, 1}};
	struct first first = {0};

	(void)coverage_each_staged(r, &one, keep_first, &first);
	return first.n > 0 ? shown_monitor(first.item[0])->name : text;
}

char *coverage_title(struct registry *r, const struct coverage *c)
{
	size_t n = c->monitors.n + c->services.n + c->labels.n;
	char *out = NULL;

	if (n == 0)
		return mem_strdup("all monitors");
	for (size_t i = 0; i < n && i < TITLE_PARTS_MAX; i++) {
		mem_append(&out, "%s", i > 0 ? ", " : "");
		if (i < c->monitors.n) {
			mem_append(&out, "%s", name_of(r, c, c->monitors.item[i]));
		} else if (i < c->monitors.n + c->services.n) {
			mem_append(&out, "service %s", c->services.item[i - c->monitors.n]);
		} else {
			const struct pair *label =
				&c->labels.item[i - c->monitors.n - c->services.n];
			mem_append(&out, "label %s=%s", label->name, label->value);
		}
	}
	mem_append(&out, "%s", n > TITLE_PARTS_MAX ? ", …" : "");
	return out;
}
