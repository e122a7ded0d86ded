// SPDX-License-Identifier: MIT
/*
 * Finds what differs between a voter's last working result and its first failing one. Pure. It
 * reports facts and no causes, and only about values that were steady (steadiness.h). In doubt it
 * reports nothing, because a false hint is worse than none. No decision reads its results.
 *
 * A change is an object of the alert's member "changes", which `openapi.json` describes:
 *
 *   what          members
 *   ------------  -------------------------------------------------------------------------
 *   edit          options, before_ms
 *   address       from, to; host, if that is not the target's
 *   certificate   the same
 *   redirect      from, to; one of them is absent for a redirect that is new, or gone
 *   phase         phase, from_us, to_us; timed_out
 */
#ifndef QUORATE_EXPLAIN_CHANGES_H
#define QUORATE_EXPLAIN_CHANGES_H

#include "coordinator/explain/steadiness.h"
#include "quorate/monitor.h"

#include <jansson.h>

/* Messages name the changes in this order. */
enum change_kind {
	CHANGE_EDIT,
	CHANGE_ADDRESS,
	CHANGE_CERTIFICATE,
	CHANGE_REDIRECT,
	CHANGE_PHASE,
	CHANGE_KIND_COUNT
};
extern const char *const change_kind_names[], *const change_phase_names[]; /* NULL-terminated */

/* All is borrowed. Both results are of one voter, and of the same target. */
struct result_comparison {
	const struct monitor *monitor;
	const struct result *working, *failing;
	const struct steadiness *steadiness; /* includes `working` */
	bool is_slow;                        /* `failing` has crossed the threshold of its time */
	int64_t now_ms;
};
/* Appends the changes of C to the array OUT. */
void changes_find(const struct result_comparison *c, json_t *out);
/* Appends an edit of OPTIONS, an array that is borrowed, BEFORE_MS before the first failure. */
void changes_add_edit(json_t *options, int64_t before_ms, json_t *out);
/* Whether an edit of OPTIONS, the JSON text of that array, can lead a check to another server. */
bool changes_edit_retargets(const char *options);
/* Whether R, a later failing result of M, still shows CHANGE. No result shows an edit. */
bool changes_is_shown_by(const json_t *change, const struct monitor *m, const struct result *r);

#endif
