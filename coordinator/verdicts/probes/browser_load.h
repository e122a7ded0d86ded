// SPDX-License-Identifier: MIT
/*
 * Keeps the browser checks that a probe is assigned within the rate that it has announced. Monitors
 * that have a seat keep it, so a new monitor never displaces another one. Loads are in thousandths
 * of a check per minute.
 */
#ifndef QUORATE_VERDICTS_BROWSER_LOAD_H
#define QUORATE_VERDICTS_BROWSER_LOAD_H

#include <jansson.h>
#include <stddef.h>

struct candidate;
struct id;
struct monitor;
struct probe;
struct verdicts;
struct watched_monitor;

/*
 * The first function adds the load of WD, whose monitor is M, to its voters. The second subtracts
 * it, and must be called before the voters change.
 */
void browser_load_add(struct watched_monitor *wd, const struct monitor *m);
void browser_load_remove(struct watched_monitor *wd);
/* Whether PROBE has capacity for M on top of its load. Always true if M needs no browser. */
bool browser_load_fits(
	const struct verdicts *v, const struct probe *probe, const struct monitor *m);
/*
 * Explains why PROBE has no capacity for M: {"probe", "region", "why", "remedy"}, a new reference.
 * Returns NULL if it has capacity, is not eligible, or already checks M.
 */
json_t *browser_load_explain(
	const struct verdicts *v, const struct probe *probe, const struct monitor *m);
/*
 * Removes the candidates without capacity for M from the N in C, and returns how many remain.
 * PLANNED (see below) may be NULL.
 */
size_t browser_load_filter_candidates(const struct verdicts *v, const struct monitor *m,
	const json_t *planned, struct candidate *c, size_t n);

/*
 * ---- previews of uncommitted changes. PLANNED, initially an empty object, maps each probe's name
 * to the change in its load.
 */

void browser_load_plan_removal(const struct verdicts *v, const struct id *monitor, json_t *planned);
/*
 * Adds the load of M to PLANNED. If M gets fewer seats for lack of capacity, appends a warning to
 * the list "warnings" in OUT.
 */
void browser_load_plan(
	const struct verdicts *v, const struct monitor *m, json_t *planned, json_t *out);

#endif
