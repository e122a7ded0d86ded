// SPDX-License-Identifier: MIT
/*
 * Detects that most probes have fallen silent at the same time. The most likely cause is the
 * coordinator's own network. This raises a single alert, and no probe counts as lost in the
 * meantime. Pure.
 *
 * Silence is a mass silence when more than half of the probes are silent, without those that were
 * lost earlier, one by one. Of two or three probes all have to be silent: when two of three vanish,
 * each has its own alert. The mass silence ends when at most half of the probes are silent. From
 * then on each probe is judged alone again, and has the usual time before it counts as lost.
 */
#ifndef QUORATE_CORE_MASS_SILENCE_H
#define QUORATE_CORE_MASS_SILENCE_H

#include "coordinator/core/alert.h"

#include <stdint.h>

/* How long a probe must be silent to be counted here. This is less than PROBE_LOST_MS by more than
 * one heartbeat, so the last probe of a mass silence counts as silent before the first one counts
 * as lost. */
#define MASS_SILENCE_SILENT_MS 18000

/* A zeroed struct means that there is no mass silence. */
struct mass_silence {
	bool lost;
	struct alert_slot slot;
};

struct mass_silence_facts {
	/* The number of probes that should be reporting, without those that are already lost. */
	int probes;
	/* How many of them have been silent for MASS_SILENCE_SILENT_MS or longer. */
	int silent;
	int hung_up;      /* how many of these have closed their connection; only for display */
	int undetermined; /* monitors whose undetermined state is explained by the mass silence */
	bool held;        /* the coordinator has just started: the alert neither opens nor closes */
};

/* Restores an alert that was open before a restart. */
void mass_silence_restore(struct mass_silence *s, enum severity severity, int64_t opened_at_ms);
/* Says what to do with the alert: OPEN it, CLOSE it, or CHANGE it to the severity in the slot. The
 * severity is UNKNOWN while monitors are undetermined because of the mass silence. */
enum alert_step mass_silence_tick(
	struct mass_silence *s, const struct mass_silence_facts *facts, int64_t now_ms);

#endif
