// SPDX-License-Identifier: MIT
#include "cli/discover/plan.h"

#include "proto/base/mem.h"
#include "quorate/monitor.h"

#include <stdlib.h>
#include <uthash.h>

/* An entry of the index of known monitors, by name or by external_id. */
struct entry {
	const char *text;
	struct known_monitor *known;
	UT_hash_handle hh;
};

static void add_entry(
	struct entry **index, struct entry *entry, const char *text, struct known_monitor *known)
{
	*entry = (struct entry){.text = text, .known = known};
	HASH_ADD_KEYPTR(hh, *index, text, strlen(text), entry);
}

static struct known_monitor *find_entry(struct entry *index, const char *text)
{
	struct entry *found = NULL;

	if (text)
		HASH_FIND_STR(index, text, found);
	return found ? found->known : NULL;
}

static void match_by_external_id(struct known_monitor *known, size_t n_known, struct entry *room,
	struct wanted_monitor *wanted, size_t n_wanted)
{
	struct entry *index = NULL;

	for (size_t i = 0; i < n_known; i++)
		if (known[i].external_id && !known[i].moved)
			add_entry(&index, &room[i], known[i].external_id, &known[i]);
	for (size_t i = 0; i < n_wanted; i++) {
		struct known_monitor *found = find_entry(index, wanted[i].external_id);

		wanted[i].known = found;
		if (found)
			found->wanted = true;
	}
	HASH_CLEAR(hh, index);
}

static void match_by_name(struct known_monitor *known, size_t n_known, struct entry *room,
	struct wanted_monitor *wanted, size_t n_wanted)
{
	struct entry *index = NULL;

	for (size_t i = 0; i < n_known; i++)
		if (!known[i].wanted && !known[i].moved)
			add_entry(&index, &room[i], known[i].name, &known[i]);
	for (size_t i = 0; i < n_wanted; i++) {
		struct known_monitor *found =
			wanted[i].known ? NULL : find_entry(index, wanted[i].name);

		if (!found || found->wanted)
			continue;
		wanted[i].known = found;
		found->wanted = true;
	}
	HASH_CLEAR(hh, index);
}

void plan_match(
	struct known_monitor *known, size_t n_known, struct wanted_monitor *wanted, size_t n_wanted)
{
	struct entry *room = mem_array(n_known + 1, sizeof(*room));

	for (size_t i = 0; i < n_known; i++)
		known[i].wanted = false;
	match_by_external_id(known, n_known, room, wanted, n_wanted);
	match_by_name(known, n_known, room, wanted, n_wanted);
	free(room);
}

static enum discover_step step_of(
	const struct known_monitor *known, const struct plan_limits *limits, int64_t now_wall_ms)
{
	bool gone = known->gone_wall_ms != UNSET;

	if (known->wanted)
		return gone ? STEP_RESUME : STEP_KEEP;
	if (!gone)
		return known->missing && !known->held && !limits->any_loss ? STEP_VERIFY
									   : STEP_PAUSE;
	if (known->held || known->held_for_now)
		return STEP_KEEP;
	return now_wall_ms - known->gone_wall_ms >= limits->remove_after_ms ? STEP_REMOVE
									    : STEP_KEEP;
}

static bool is_too_many(size_t lost, size_t of, const struct plan_limits *limits)
{
	return !limits->any_loss && lost > 1 &&
	       100.0 * (double)lost > limits->max_loss * (double)of;
}

void plan_steps(struct known_monitor *known, size_t n, const struct plan_limits *limits,
	int64_t now_wall_ms)
{
	size_t lost = 0, held = 0, of = 0;

	for (size_t i = 0; i < n; i++) {
		known[i].step = step_of(&known[i], limits, now_wall_ms);
		lost += known[i].step == STEP_PAUSE;
		held += known[i].step == STEP_PAUSE && known[i].held;
		of += known[i].gone_wall_ms == UNSET && known[i].step != STEP_VERIFY;
	}
	if (!is_too_many(lost, of, limits))
		return;
	bool refused = is_too_many(lost - held, of, limits);
	for (size_t i = 0; i < n; i++)
		if (known[i].step == STEP_PAUSE && (known[i].held || refused))
			known[i].step = known[i].held ? STEP_KEEP : STEP_VERIFY;
}
