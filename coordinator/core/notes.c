// SPDX-License-Identifier: MIT
/*
 * Manages the *notes* of a watch: the part of its state that is all zero for a healthy monitor. To
 * save memory, the caller of the core allocates them only while they are needed.
 */
#include "coordinator/core/watch_internal.h"

#include "quorate/duration.h"

#include <string.h>

/*
 * The empty notes of all watches that have none allocated. They are constant, so that a write
 * faults instead of changing other monitors.
 */
static const int64_t empty[NOTES_SIZE((size_t)VOTERS_MAX * ROUNDS_MAX) / sizeof(int64_t)] = {0};
static_assert(sizeof(empty) >= sizeof(struct rare_notes), "it stands for both kinds of notes");

static struct watch_notes *notes_of(const struct watch *w)
{
	return (void *)w->slot;
}

static struct rare_notes *rare_notes_of(const struct watch *w)
{
	return (void *)w->damper;
}

static void attach_notes(struct watch *w, struct watch_notes *notes, struct rare_notes *rare)
{
	w->slot = notes->slot;
	w->flaps = &notes->flaps;
	w->damper = rare->damper;
}

void notes_copy(struct watch *w, struct watch_notes *notes, struct rare_notes *rare,
	const struct watch *from)
{
	*notes = *notes_of(from);
	*rare = *rare_notes_of(from);
	attach_notes(w, notes, rare);
}

size_t watch_notes_size(const struct watch *w)
{
	return NOTES_SIZE((size_t)w->n_voters * (size_t)w->round_room);
}

void watch_set_notes(struct watch *w, struct watch_notes *notes, struct rare_notes *rare)
{
	if (!notes)
		notes = (void *)(uintptr_t)empty;
	attach_notes(w, notes, rare ? rare : (void *)(uintptr_t)empty);
	for (int i = 0; i < w->n_voters; i++)
		w->voter[i].round = &notes->round[(ptrdiff_t)i * w->round_room];
}

struct watch_notes *watch_notes(const struct watch *w)
{
	return (const void *)w->slot == (const void *)empty ? NULL : notes_of(w);
}

struct rare_notes *watch_rare_notes(const struct watch *w)
{
	return (const void *)w->damper == (const void *)empty ? NULL : rare_notes_of(w);
}

/* Nonzero padding can cause a false positive, which only keeps the notes allocated. */
bool watch_has_rare_notes(const struct watch *w)
{
	// NOLINTNEXTLINE(bugprone-suspicious-memory-comparison): padding cannot hide a note
	return memcmp(w->damper, empty, sizeof(struct rare_notes)) != 0;
}

const struct certificate_notes *watch_certificate(const struct watch *w)
{
	return &rare_notes_of(w)->certificate;
}

/*
 * Whether AT_MS can still matter for flapping or damping. The minimum of an hour covers a rule
 * without these windows, and an edit that extends them.
 */
static bool is_recent(const struct watch *w, int64_t at_ms, int64_t now_ms)
{
	return at_ms != 0 &&
	       (now_ms - at_ms <= HOUR_MS || now_ms - at_ms <= w->rule.flap_window_ms ||
		       now_ms - at_ms <= watch_damping(&w->rule).window_ms);
}

bool watch_needs_notes(const struct watch *w, int64_t now_ms)
{
	if (w->down || w->flapping || watch_certificate(w)->has_lead)
		return true;
	if (w->burst.goal != BURST_NONE || is_recent(w, w->burst.started_at_ms, now_ms))
		return true;
	if (is_recent(w, w->flaps->changed_at_ms[0], now_ms) ||
		is_recent(w, rare_notes_of(w)->brief.changed_at_ms[0], now_ms))
		return true;
	if (failure_share_needs_notes(w, now_ms) || !outage_clock_is_empty(w, now_ms))
		return true;
	if (partial_of(w)->phase != PARTIAL_NONE ||
		now_ms < watch_timing(w)->sampling.paused_until_ms)
		return true;
	for (int kind = 0; kind < ALERT_VOTED_COUNT; kind++)
		if (w->slot[kind].open || w->slot[kind].since_ms != 0 || w->damper[kind].holds ||
			is_recent(w, w->damper[kind].fell_at_ms, now_ms))
			return true;
	return false;
}
