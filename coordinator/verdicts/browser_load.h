// SPDX-License-Identifier: MIT
/*
 * Keeps the browser checks that a probe is assigned within the rate that it has announced. Monitors that have a seat keep it, so
 * a new monitor never displaces another one. Loads are in thousandths of a check per minute.
 */
#ifndef QUORATE_VERDICTS_BROWSER_LOAD_H
#define QUORATE_VERDICTS_BROWSER_LOAD_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

struct candidate;
struct id;
struct monitor;
struct probe;
struct verdicts;
struct watched_monitor;

/* Adds the load of WD, whose monitor is M, to its voters; and takes it away again, before they change. */
void browser_load_add(struct watched_monitor *wd, const struct monitor *m);
void browser_load_remove(struct watched_monitor *wd);
/* Whether PROBE has room for M besides its present load. Always true for other types. */
bool browser_load_fits(
	const struct verdicts *v, const struct probe *probe, const struct monitor *m);
/* Why PROBE has no room for M: {"probe", "region", "why", "remedy"}, a new reference. NULL: it has room, or checks M. */
json_t *browser_load_explain(
	const struct verdicts *v, const struct probe *probe, const struct monitor *m);
/* Removes those of the N candidates that have no room for M, and returns the number of the others. PLANNED may be NULL. */
size_t browser_load_keep_fitting(const struct verdicts *v, const struct monitor *m,
	const json_t *planned, struct candidate *c, size_t n);

/* ---- changes that are not stored yet. PLANNED is an object, at first empty, that keeps their load by the name of the probe. */

void browser_load_plan_removal(const struct verdicts *v, const struct id *monitor, json_t *planned);
/* Plans the seats of M. If it gets fewer for lack of room, adds a warning to the list "warnings" of OUT. */
void browser_load_plan(
	const struct verdicts *v, const struct monitor *m, json_t *planned, json_t *out);

#endif
