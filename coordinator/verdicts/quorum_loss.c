// SPDX-License-Identifier: MIT
/*
 * Raises the operator's alert about monitors without a quorum, as core/quorum_loss.c decides. Like
 * that of a mass silence, it has the kind of an alert about a probe, and a subject that is no probe.
 */
#include "coordinator/verdicts/internal.h"

#include "proto/alert_closing.h"
#include "proto/base/clock.h"

#include <stdio.h>

/* The subject of the alert: a UUID that no probe has. */
static const struct id quorum_loss_id = {
	{0, 0, 0, 0, 0, 0, 0x70, 0, 0x80, 0, 'q', 'u', 'o', 'r', 'u', 'm'}};

void quorum_loss_session(struct verdicts *v, bool held, int64_t now_ms)
{
	v->without_quorum.mass_silence = v->silence.lost;
	enum alert_step step = quorum_loss_tick(&v->quorum_loss, &v->without_quorum, held, now_ms);
	int n = v->without_quorum.monitors;
	char id[ID_TEXT_SIZE], text[256];

	if (step == ALERT_STEP_CLOSE && v->quorum_edited_at_ms != 0)
		alerts_withdraw(
			v->c->alerts, ALERT_PROBE, &quorum_loss_id, CLOSED_MONITORS_CHANGED);
	if (v->quorum_edited_at_ms < now_ms) /* the facts were gathered after the edit */
		v->quorum_edited_at_ms = 0;
	if (step == ALERT_STEP_NONE)
		return;
	json_t *several = json_pack("{s:s, s:s, s:s, s:s}", "id", id_format(&quorum_loss_id, id),
		"name", "several probes", "region", "*", "fault", "quorum");
	struct alert_facts facts = {
		.kind = ALERT_PROBE,
		.severity = SEVERITY_UNKNOWN,
		.subject = quorum_loss_id,
		.probe = several,
		.reason_code = "probe.quorum",
		.reason_text = text,
		.started_wall_ms = clock_wall_ms() - QUORUM_LOSS_MS,
		.monitors = v->without_quorum_names,
	};

	if (step == ALERT_STEP_OPEN) {
		snprintf(text, sizeof(text),
			"%d monitor%s cannot be judged: too few probes vote to confirm an outage; "
			"see 'quorate probe list'",
			n, n == 1 ? "" : "s");
		(void)alerts_raise(v->c->alerts, &facts);
	} else {
		snprintf(text, sizeof(text), "too few probes voted to confirm an outage");
		alerts_resolve(v->c->alerts, &facts);
	}
	json_decref(several);
}

void quorum_loss_note_edit(const struct watched_monitor *wd)
{
	if (wd->lacks_quorum)
		wd->v->quorum_edited_at_ms = clock_now_ms();
}

bool quorum_loss_is_subject(const struct id *subject)
{
	return id_equal(subject, &quorum_loss_id);
}
