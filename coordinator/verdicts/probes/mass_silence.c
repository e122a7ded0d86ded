// SPDX-License-Identifier: MIT
/*
 * Runs core/probes/mass_silence.c, which detects that most probes have stopped reporting at once.
 * Counts the silent probes, raises a single alert, and marks the probes that it covers. The alert
 * has the kind `probe`, with a synthetic subject.
 */
#include "coordinator/verdicts/internal.h"

#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "quorate/sentence.h"

#include <stdio.h>

/* The subject of the alert: a UUID that no probe has. */
static const struct id mass_silence_id = {
	{0, 0, 0, 0, 0, 0, 0x70, 0, 0x80, 0, 's', 'i', 'g', 'h', 't', 0}};

static bool is_silent(const struct probe_record *s, int64_t now_ms)
{
	return now_ms - s->health.heard_at_ms >= MASS_SILENCE_SILENT_MS;
}

/*
 * Probes that joined with an enrolment key are not expected to report: they start and stop in
 * groups, so their silence does not indicate a network failure.
 */
static bool is_expected_to_report(const struct probe_record *s, const struct probe *probe)
{
	bool is_in_service =
		probe && probe->joined_wall_ms != UNSET && probe->token_hash && !probe->drained;

	return is_in_service && !probe->enrolment_key && s->health.fault != FAULT_LOST;
}

/*
 * A network failure closes no connections, but an exiting process does. If most were closed, the
 * probes were stopped, or reject their new configuration.
 */
static const char *likely_cause(const struct mass_silence_facts *f)
{
	return 2 * f->hung_up > f->silent ? SAY_PROBES_ENDED : SAY_OWN_NETWORK;
}

static void update_mass_silence_alert(
	struct verdicts *v, enum alert_step step, const struct mass_silence_facts *f)
{
	char id[ID_TEXT_SIZE], text[256];
	json_t *synthetic_probe = json_pack("{s:s, s:s, s:s, s:s, s:i, s:i}", "id",
		id_format(&mass_silence_id, id), "name", "several probes", "region", "*", "fault",
		"sight", "silent", f->silent, "total", f->probes);
	struct alert_facts facts = {
		.kind = ALERT_PROBE,
		.severity = v->silence.slot.severity,
		.subject = mass_silence_id,
		.probe = synthetic_probe,
		.reason_code = "probe.sight",
		.reason_text = text,
		.started_wall_ms = clock_wall_ms() - MASS_SILENCE_SILENT_MS,
		.monitors = v->unseen,
	};

	snprintf(text, sizeof(text), SAY_MASS_SILENCE, f->silent, f->probes, likely_cause(f));
	if (step == ALERT_STEP_OPEN)
		(void)alerts_raise(v->c->alerts, &facts);
	else if (step == ALERT_STEP_CHANGE)
		alerts_change(v->c->alerts, &facts);
	else if (f->probes < v->silence_probes)
		alerts_withdraw(v->c->alerts, ALERT_PROBE, &mass_silence_id, CLOSED_OUT_OF_SERVICE);
	else
		alerts_resolve(v->c->alerts, &facts);
	json_decref(synthetic_probe);
}

/* Updates which probes are part of the mass silence. */
static void mark_silent_probes(struct verdicts *v, int64_t now_ms)
{
	struct probe_record *s, *next;

	HASH_ITER (hh, v->probes, s, next) {
		const struct probe *probe = registry_probe_by_key(v->c->registry, s->key);
		bool in_mass_silence =
			v->silence.lost && is_expected_to_report(s, probe) && is_silent(s, now_ms);
		if (v->silence.lost && s->health.fault != FAULT_LOST)
			probe_health_excuse(&s->health, now_ms);
		if (in_mass_silence == s->in_mass_silence)
			continue;
		s->in_mass_silence = in_mass_silence;
		probe_health_queue_watch_update(v, s->key);
	}
}

void mass_silence_evaluate(struct verdicts *v, bool held, int64_t now_ms)
{
	struct mass_silence_facts facts = {.held = held, .undetermined = v->n_unseen};
	struct probe_record *s, *next;

	HASH_ITER (hh, v->probes, s, next) {
		if (!is_expected_to_report(s, registry_probe_by_key(v->c->registry, s->key)))
			continue;
		facts.probes++;
		if (!is_silent(s, now_ms))
			continue;
		facts.silent++;
		facts.hung_up += v->hooks.hung_up(v->hooks.arg, s->key);
	}
	enum alert_step step = mass_silence_tick(&v->silence, &facts, now_ms);
	if (step != ALERT_STEP_NONE)
		update_mass_silence_alert(v, step, &facts);
	if (!held)
		v->silence_probes = facts.probes;
	mark_silent_probes(v, now_ms);
}

bool mass_silence_is_subject(const struct id *subject)
{
	return id_equal(subject, &mass_silence_id);
}
