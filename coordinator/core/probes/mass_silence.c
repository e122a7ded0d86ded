// SPDX-License-Identifier: MIT
#include "coordinator/core/probes/mass_silence.h"

/* Fewer silent probes can be a coincidence, unless they are all that there are. */
#define SILENT_PROBES_MIN 3

static bool is_mass_silence(const struct mass_silence *s, const struct mass_silence_facts *f)
{
	if (2 * f->silent <= f->probes)
		return false;
	return s->lost || f->silent >= SILENT_PROBES_MIN ||
	       (f->silent == f->probes && f->silent > 1);
}

void mass_silence_restore(struct mass_silence *s, enum severity severity, int64_t opened_at_ms)
{
	s->lost = true;
	s->slot = (struct alert_slot){
		.open = true, .severity = severity, .opened_at_ms = opened_at_ms};
}

enum alert_step mass_silence_tick(
	struct mass_silence *s, const struct mass_silence_facts *facts, int64_t now_ms)
{
	struct alert_signal signal = {.clear = true};

	if (facts->held)
		return ALERT_STEP_NONE;
	s->lost = is_mass_silence(s, facts);
	if (s->lost)
		signal.severity = facts->undetermined > 0 ? SEVERITY_UNKNOWN : SEVERITY_WARNING;
	return alert_step(&s->slot, &signal, 0, now_ms);
}
