// SPDX-License-Identifier: MIT
/* Mass silence in the simulation, as in coordinator/verdicts/mass_silence.c. */
#include "tests/sim/world_parts.h"

static struct mass_silence_facts silence_of(const struct world *wo)
{
	struct mass_silence_facts f = {.held = wo->now_ms < wo->hold_from_ms + HOLD_MS};

	for (int i = 0; i < wo->s->probes; i++) {
		const struct sim_probe *p = &wo->probe[i];
		if (p->health.fault == FAULT_LOST)
			continue;
		f.probes++;
		f.silent += wo->now_ms - p->health.heard_at_ms >= MASS_SILENCE_SILENT_MS;
	}
	for (int i = 0; i < wo->s->n_monitors; i++) {
		const struct sim_monitor *mo = &wo->monitor[i];
		bool unseen = false;
		for (int k = 0; k < mo->n_voters; k++)
			unseen |= wo->probe[mo->seats[k].key - 1].in_mass_silence;
		f.undetermined += mo->w->slot[ALERT_UNDETERMINED].open && unseen;
	}
	return f;
}

void mass_silence_look(struct world *wo)
{
	struct mass_silence_facts facts = silence_of(wo);
	enum alert_step step = mass_silence_tick(&wo->silence, &facts, wo->now_ms);

	if (step == ALERT_STEP_OPEN)
		record_open(wo, ALERT_PROBE, SCN_ALL, SCN_ALL, wo->silence.slot.severity);
	else if (step == ALERT_STEP_CHANGE)
		record_change(wo, ALERT_PROBE, SCN_ALL, SCN_ALL, wo->silence.slot.severity);
	else if (step == ALERT_STEP_CLOSE)
		record_close(wo, ALERT_PROBE, SCN_ALL, SCN_ALL, false);
	if (step != ALERT_STEP_NONE)
		world_tell(wo, "mass silence: %s, %d of %d silent",
			wo->silence.lost ? "begins" : "ends", facts.silent, facts.probes);
	for (int i = 0; i < wo->s->probes; i++) {
		struct sim_probe *p = &wo->probe[i];
		bool in_mass_silence = wo->silence.lost && p->health.fault != FAULT_LOST &&
				       wo->now_ms - p->health.heard_at_ms >= MASS_SILENCE_SILENT_MS;
		if (wo->silence.lost && p->health.fault != FAULT_LOST)
			probe_health_excuse(&p->health, wo->now_ms);
		if (in_mass_silence == p->in_mass_silence)
			continue;
		p->in_mass_silence = in_mass_silence;
		coordinator_mark(wo, i);
	}
}
