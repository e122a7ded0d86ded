// SPDX-License-Identifier: MIT
/*
 * The fleet tracks the connected probes: their sessions, their standing and their orders. It decodes the
 * messages from the link, accepts each only for the probe whose session it carries, passes results to the
 * verdicts and the store, and sends orders as soon as there are any.
 */
#ifndef QUORATE_FLEET_H
#define QUORATE_FLEET_H

#include "coordinator/registry/registry.h"
#include "proto/link/link.h"
#include "proto/messages.h"

enum probe_standing {
	STANDING_NEVER_SEEN,
	STANDING_VOTING,
	STANDING_LOST,
	STANDING_DRAINED,
	STANDING_TWINS,       /* its token is in use twice, so the token is rejected */
	STANDING_REVOKED,     /* it has no token any more */
	STANDING_QUARANTINED, /* its votes are ignored for all monitors */
	STANDING_EXCLUDED,    /* it is connected, but its results are not votes */
	STANDING_COUNT
};
/* never-seen voting lost drained twins revoked quarantined excluded */
extern const char *const standing_names[];

struct fleet_facts { /* of one probe, for display */
	enum probe_standing standing;
	enum reason obstacle;   /* why it is excluded; REASON_OK in any other standing */
	int64_t session_age_ms; /* age of its last session at its last report */
	int64_t heard_wall_ms;  /* UNSET: never */
	const char *software;   /* borrowed; NULL: never seen */
	int64_t loop_lag_us, spooled, dropped;
	const char *spool_error; /* borrowed; NULL: the probe can keep results on its disk */
	const struct reload_state *reload; /* borrowed; NULL: the probe is not known to run */
	enum self_test self_test;          /* by its anchors */
	int monitors;                      /* assigned */
	int64_t results;                   /* received since the coordinator's start */
	int64_t held_ms;                   /* held back in all, since then */
	int64_t refused;                   /* messages, since it did not wait */
	bool held;                         /* just now */
};

struct fleet;
struct coordinator;

/* Opens the link. COORDINATOR is borrowed and must have its store, registry and verdicts. On failure, logs
 * the error and returns NULL. */
MUST_CHECK struct fleet *fleet_open(struct coordinator *coordinator);
void fleet_close(struct fleet *f);

/* The callbacks through which the fleet uses the door, which owns the connections; all NULL without a
 * door. */
#define FLEET_PINS 2
struct fleet_wire {
	void (*hold)(void *arg, uint32_t probe_key, int64_t wait_ms);
	void (*cut_silent)(void *arg, uint32_t probe_key);
	size_t (*pins)(void *arg, uint32_t probe_key, char *pins[FLEET_PINS]);
	void *arg;
};
void fleet_set_wire(struct fleet *f, const struct fleet_wire *wire);

/* Listens for STREAM at ADDRESS too (the door's end of it). Returns 0, or -1 after logging why. */
MUST_CHECK int fleet_listen(struct fleet *f, enum link_stream stream, const char *address);
/* Makes each probe check whether another coordinator is active. Its next report gets no receipt, so it
 * tries the others, and connects to one that accepts it. The report still counts. */
void fleet_look_around(struct fleet *f);
/* Ends the session of a probe whose report connection has closed. The probe's standing changes only
 * when it stays silent for long. */
void fleet_disconnected(struct fleet *f, uint32_t probe_key);

/* ---- limits: PROBE_KEY's connections by the door, whose bytes are counted there */

void fleet_link_opened(struct fleet *f, uint32_t probe_key);
void fleet_link_closed(struct fleet *f, uint32_t probe_key);
/* The probe has connected from ADDRESS; NULL: it is unknown. */
void fleet_record_source_address(struct fleet *f, uint32_t probe_key, const char *address);
/* Counts received MESSAGES and BYTES. The fleet throttles the connection if they exceed its limits. */
void fleet_charge(struct fleet *f, uint32_t probe_key, int64_t messages, int64_t bytes);
/* The remaining time for which the probe is throttled. */
int64_t fleet_wait_ms(const struct fleet *f, uint32_t probe_key);
/* Whether the probe has exceeded its limits for a long time. To be called once a second. */
bool fleet_is_flooding(void *fleet, uint32_t probe_key);

/* ---- orders (called by the verdicts); they reach the probe with the next reply, at once if one is
 * held */
void fleet_assign(void *fleet, uint32_t probe_key, const struct id *monitor, int seat, int n_seats,
	int64_t early_in_ms);
void fleet_drop(void *fleet, uint32_t probe_key, const struct id *monitor);

/* To be called after the door's keys have changed: every probe gets the new pins at once. */
void fleet_tell_pins(struct fleet *f);

/* The address of the door that the probe has last reported, borrowed; NULL: none. */
const char *fleet_probe_address(const struct fleet *f, uint32_t probe_key);

void fleet_facts(const struct fleet *f, const struct probe *p, struct fleet_facts *out);

struct fleet_counts {
	int64_t sessions, messages, invalid_messages, results, duplicate_results, late_results,
		unstored_results, takeovers, foreign_results, refused_messages, silent_sessions;
};
void fleet_counts(const struct fleet *f, struct fleet_counts *out);

#endif
