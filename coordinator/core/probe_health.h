// SPDX-License-Identifier: MIT
/*
 * The health of one probe. Pure. These are the faults of a probe, the most important first:
 *
 *   twins        two programs use its token: other programs took over its session more than
 *                TAKEOVERS_MAX times in TAKEOVERS_MS
 *   lost         no message has arrived from it for PROBE_LOST_MS
 *   quarantine   its votes do not count (see quarantine.h)
 *   dissent      it has contradicted the quorum on at least two monitors, and on more than half of
 *                its monitors, for dissent_after_ms
 *   flood        it keeps exceeding its rate limits (see allowance.h)
 *   excluded     it is connected, but has not voted (see participation.h) for PROBE_EXCLUDED_MS, or
 *                for less if a monitor is undetermined because of that
 *
 * A probe has at most one alert, which is about its most important fault. The alert changes when a
 * quarantine or an exclusion begins or ends, or a quarantine changes its extent. It closes when all
 * faults are over: a dissent when the probe has agreed for dissent_after_ms, and twins TAKEOVERS_MS
 * after the last take-over. Its severity is UNKNOWN while monitors are undetermined because of this
 * probe. A drained probe is expected to leave, so twins are the only fault that it can have.
 */
#ifndef QUORATE_CORE_PROBE_HEALTH_H
#define QUORATE_CORE_PROBE_HEALTH_H

#include "coordinator/core/alert.h"

#include <stdint.h>

/* Three times HEARTBEAT_MS, so that one late report raises no alert. */
#define PROBE_LOST_MS 30000
/* Two default intervals. A shorter time would report transient faults of a probe. */
#define PROBE_EXCLUDED_MS 120000
/*
 * Two programs with one token displace each other repeatedly. A lower limit would detect that
 * sooner, but could lock out a probe whose old and new processes overlap briefly.
 */
#define TAKEOVERS_MAX 3
#define TAKEOVERS_MS  300000

enum probe_fault {
	FAULT_NONE,
	FAULT_LOST,
	FAULT_DISSENT,
	FAULT_TWINS,
	FAULT_FLOOD,
	FAULT_QUARANTINE,
	FAULT_EXCLUDED
};
/* none lost dissent twins flood quarantine excluded */
extern const char *const probe_fault_names[];

/* What a probe's fault explains about its votes. */
enum suspect {
	SUSPECT_NOT,    /* the probe has no fault */
	SUSPECT_SILENT, /* its fault explains missing votes; its earlier votes are credible */
	SUSPECT_WRONG   /* its fault explains both missing and wrong votes */
};

struct probe_health {
	/* When its last message arrived; at first: when the coordinator started. */
	int64_t heard_at_ms;
	int64_t heard_since_ms;    /* since when messages have arrived without a long gap */
	int64_t excluded_since_ms; /* 0: it votes */
	int64_t excused_at_ms;    /* silence before this instant does not count against the probe */
	int64_t dissent_since_ms; /* 0: it does not dissent */
	int64_t agree_since_ms;   /* 0: it dissents */
	int64_t takeover_at_ms[TAKEOVERS_MAX + 1]; /* the last take-overs, the oldest first */
	int n_takeovers;
	enum probe_fault fault;
	struct alert_slot slot;
};

struct probe_health_facts {
	int monitors;     /* monitors that the probe checks */
	int dissents;     /* how many of them it contradicts the quorum on */
	int undetermined; /* monitors that are undetermined because of this probe */
	int64_t dissent_after_ms;
	bool held; /* the coordinator has just started: the alert neither opens nor closes */
	bool drained;
	bool quarantined; /* its votes do not count, at least for some organizations */
	/* The organizations for which its votes do not count have changed since the last tick. */
	bool quarantine_changed;
	bool excluded; /* it is connected, but does not vote */
	bool floods;   /* it has sent more than its limits allow for a long time */
};

struct probe_health_action {
	enum alert_step step;
	enum severity severity; /* warning, or unknown while facts.undetermined > 0 */
	enum probe_fault fault; /* for CLOSE: the fault that is over */
};

void probe_health_init(struct probe_health *c, int64_t now_ms);
void probe_health_heard(struct probe_health *c, int64_t now_ms);
/* Excuses the probe's silence until NOW_MS, because the coordinator cannot receive reports. */
void probe_health_excuse(struct probe_health *c, int64_t now_ms);
/*
 * Records that a process has taken back the session that it had lost to another one, which shows
 * that both use the same token.
 */
void probe_health_takeover(struct probe_health *c, int64_t now_ms);
/* Forgets the take-overs: the probe has a new token. */
void probe_health_forgive(struct probe_health *c);
/* Whether the token is used by two programs, so that no connection may authenticate with it now. */
bool probe_health_token_is_shared(const struct probe_health *c, int64_t now_ms);
/* Restores an alert that was open before a restart. To be called after probe_health_init(). A lost
 * probe stays lost until its next message. Only the caller knows whether the probe is still in
 * quarantine. If it is not, it counts as dissenting until it has agreed for long enough. */
void probe_health_restore(struct probe_health *c, enum probe_fault fault, enum severity severity,
	int64_t opened_at_ms);
/* Whether the probe's fault explains its missing votes, or its wrong ones too. */
enum suspect probe_health_suspect(const struct probe_health *c);
struct probe_health_action probe_health_tick(
	struct probe_health *c, const struct probe_health_facts *facts, int64_t now_ms);

#endif
