// SPDX-License-Identifier: MIT
/*
 * The health of one probe. Being lost ends with the next message. A dissenting probe, however, has
 * to agree for as long as it had to dissent, so that a probe which is wrong now and then does not
 * open one alert after the other.
 */
#include "coordinator/core/probe_health.h"

#include <stddef.h>

const char *const probe_fault_names[] = {
	"none", "lost", "dissent", "twins", "flood", "quarantine", "excluded", NULL};

void probe_health_init(struct probe_health *c, int64_t now_ms)
{
	*c = (struct probe_health){
		.heard_at_ms = now_ms, .heard_since_ms = now_ms, .excused_at_ms = INT64_MIN};
}

void probe_health_heard(struct probe_health *c, int64_t now_ms)
{
	if (now_ms - c->heard_at_ms >= PROBE_LOST_MS)
		c->heard_since_ms = now_ms;
	if (now_ms > c->heard_at_ms)
		c->heard_at_ms = now_ms;
}

void probe_health_excuse(struct probe_health *c, int64_t now_ms)
{
	c->excused_at_ms = now_ms;
}

static bool is_lost(const struct probe_health *c, int64_t now_ms)
{
	int64_t from_ms = c->heard_at_ms > c->excused_at_ms ? c->heard_at_ms : c->excused_at_ms;

	return now_ms - from_ms >= PROBE_LOST_MS;
}

void probe_health_takeover(struct probe_health *c, int64_t now_ms)
{
	if (c->n_takeovers > TAKEOVERS_MAX) {
		for (int i = 0; i < TAKEOVERS_MAX; i++)
			c->takeover_at_ms[i] = c->takeover_at_ms[i + 1];
		c->n_takeovers = TAKEOVERS_MAX;
	}
	c->takeover_at_ms[c->n_takeovers++] = now_ms;
}

void probe_health_forgive(struct probe_health *c)
{
	c->n_takeovers = 0;
}

bool probe_health_token_is_shared(const struct probe_health *c, int64_t now_ms)
{
	if (c->n_takeovers == 0)
		return false;
	if (c->fault == FAULT_TWINS)
		return now_ms - c->takeover_at_ms[c->n_takeovers - 1] < TAKEOVERS_MS;
	return c->n_takeovers > TAKEOVERS_MAX && now_ms - c->takeover_at_ms[0] < TAKEOVERS_MS;
}

void probe_health_restore(struct probe_health *c, enum probe_fault fault, enum severity severity,
	int64_t opened_at_ms)
{
	c->fault = fault;
	c->slot = (struct alert_slot){
		.open = true, .severity = severity, .opened_at_ms = opened_at_ms};
	if (fault == FAULT_LOST)
		c->heard_at_ms -= PROBE_LOST_MS;
	if (fault == FAULT_TWINS)
		probe_health_takeover(c, c->heard_at_ms);
}

/* Whether the probe dissents. Beginning and end both have to last for dissent_after_ms. */
static bool dissents(struct probe_health *c, const struct probe_health_facts *f, int64_t now_ms)
{
	if (f->dissents >= 2 && 2 * f->dissents > f->monitors) {
		c->agree_since_ms = 0;
		if (c->dissent_since_ms == 0)
			c->dissent_since_ms = now_ms;
		return c->fault == FAULT_DISSENT ||
		       now_ms - c->dissent_since_ms >= f->dissent_after_ms;
	}
	c->dissent_since_ms = 0;
	if (c->agree_since_ms == 0)
		c->agree_since_ms = now_ms;
	return c->fault == FAULT_DISSENT && now_ms - c->agree_since_ms < f->dissent_after_ms;
}

static bool exclusion_is_due(
	const struct probe_health *c, const struct probe_health_facts *f, int64_t now_ms)
{
	return f->excluded && (c->fault == FAULT_EXCLUDED || f->undetermined > 0 ||
				      now_ms - c->excluded_since_ms >= PROBE_EXCLUDED_MS);
}

/* An exclusion explains missing votes before its alert opens, which an undetermined monitor then brings forward. */
enum suspect probe_health_suspect(const struct probe_health *c)
{
	if (c->slot.open && c->fault != FAULT_LOST && c->fault != FAULT_EXCLUDED)
		return SUSPECT_WRONG;
	return c->slot.open || c->excluded_since_ms != 0 ? SUSPECT_SILENT : SUSPECT_NOT;
}

struct probe_health_action probe_health_tick(
	struct probe_health *c, const struct probe_health_facts *facts, int64_t now_ms)
{
	struct probe_health_action action = {ALERT_STEP_NONE, c->slot.severity, c->fault};

	if (!facts->excluded || facts->drained)
		c->excluded_since_ms = 0;
	else if (c->excluded_since_ms == 0)
		c->excluded_since_ms = now_ms;
	if (facts->held) {
		c->dissent_since_ms = c->agree_since_ms = 0;
		return action;
	}
	bool dissent = dissents(c, facts, now_ms);
	enum probe_fault before = c->fault;
	if (probe_health_token_is_shared(c, now_ms))
		c->fault = FAULT_TWINS;
	else if (facts->drained)
		c->fault = FAULT_NONE;
	else if (is_lost(c, now_ms))
		c->fault = FAULT_LOST;
	else if (facts->quarantined)
		c->fault = FAULT_QUARANTINE;
	else if (dissent)
		c->fault = FAULT_DISSENT;
	else if (facts->floods)
		c->fault = FAULT_FLOOD;
	else
		c->fault = exclusion_is_due(c, facts, now_ms) ? FAULT_EXCLUDED : FAULT_NONE;

	struct alert_signal signal = {.clear = true};
	if (c->fault != FAULT_NONE)
		signal.severity = facts->undetermined > 0 ? SEVERITY_UNKNOWN : SEVERITY_WARNING;
	action.step = alert_step(&c->slot, &signal, 0, now_ms);
	if (action.step == ALERT_STEP_NONE && c->fault != FAULT_NONE &&
		((c->fault == FAULT_QUARANTINE) != (before == FAULT_QUARANTINE) ||
			(c->fault == FAULT_EXCLUDED) != (before == FAULT_EXCLUDED) ||
			(c->fault == FAULT_QUARANTINE && facts->quarantine_changed)))
		action.step = ALERT_STEP_CHANGE;
	action.severity = c->slot.severity;
	action.fault = action.step == ALERT_STEP_CLOSE ? before : c->fault;
	return action;
}
