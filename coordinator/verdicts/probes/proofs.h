// SPDX-License-Identifier: MIT
/*
 * Records which failure domains have reached the target of a monitor, and which have only failed. A
 * successful check is a *proof*; a seat without one is *unproven*, and may not count
 * (core/probes/proof.h). The record also keeps the last certificate that two seats have seen.
 *
 * proofs.c synchronizes the record with the watch, proofs_store.c stores it, proofs_history.c
 * derives it for monitors without a stored record, and unproven.c reports the seats that do not
 * count.
 */
#ifndef QUORATE_VERDICTS_PROOFS_H
#define QUORATE_VERDICTS_PROOFS_H

#include "coordinator/core/assign.h"
#include "coordinator/core/probes/proof.h"
#include "quorate/id.h"

#include <jansson.h>

struct alert;
struct probe;
struct verdicts;
struct watched_monitor;

/*
 * Bounds the record, because short-lived probes can keep adding domains. Beyond this number, the
 * oldest are dropped.
 */
#define PROOF_DOMAINS_MAX 64
#define PROOF_IS_BLOCKED  1U /* flag in an entry of proofs.domain */

/* The record of one monitor. */
struct proofs {
	/*
	 * The hash of each domain, with PROOF_IS_BLOCKED as its lowest bit. A domain is recorded as
	 * blocked only after it has failed persistently.
	 */
	uint32_t *domain;
	uint32_t target;            /* the hash of type, host and port; 0: the record is new */
	uint32_t certificate;       /* the watch's confirmed_certificate */
	uint16_t reached, blocked;  /* bit masks of the current seats recorded in `domain` */
	uint8_t n;                  /* entries in `domain` */
	uint8_t level;              /* enum failure_domain */
	bool is_changed : 1;        /* the record needs to be stored */
	bool is_incomplete : 1;     /* stored results may show further proofs */
	bool is_lookup_pending : 1; /* a query for those results is pending */
	bool has_new_target : 1;    /* the voters' proofs are still for the old target */
};

/* The state that all monitors share. */
struct all_proofs {
	struct parked_proofs *parked; /* records of unwatched monitors, by id */
	struct proof_lookup *lookups; /* the queue of proofs_history.c */
	struct store_batch *batch;    /* NULL: nothing waits to be submitted */
	int n_batched;
	struct unproven_report *reports; /* of unproven.c, by organization */
};

/* ---- proofs.c */
/*
 * Adapts the record to a changed target or failure domain LEVEL. Call before assigning the voters
 * of WD.
 */
void proofs_prepare(struct watched_monitor *wd, enum failure_domain level);
/*
 * Ensures that a domain which has reached the target gets a seat. If none of the N voters in SEATS
 * is in such a domain, but an available candidate is, removes competing candidates from C and
 * returns true. The caller then assigns the seats again.
 */
bool proofs_prefer_proven_domain(const struct watched_monitor *wd, struct candidate *c,
	size_t *n_candidates, const struct assigned *seats, int n);
/* Copies the recorded proofs to the voters in the watch of WD. */
void proofs_apply_to_watch(struct watched_monitor *wd);
/* Copies new proofs from the watch of WD to its record. Call after each evaluation. */
void proofs_update(struct watched_monitor *wd);
/* Records PROOF for the domain of the probe KEY, unless a stronger one is recorded. */
void proofs_add(struct watched_monitor *wd, uint32_t key, enum proof proof);
/* proofs_add_all() records the result of PROOF_OF for each registered probe. */
typedef enum proof (*proof_fn)(const void *arg, const struct probe *probe);
void proofs_add_all(struct watched_monitor *wd, proof_fn proof_of, const void *arg);
/* Whether the domain of PROBE has a seat. */
bool proofs_has_seat(const struct watched_monitor *wd, const struct probe *probe);

/* ---- proofs_store.c */
/* Loads the stored records. Call at startup, before any monitor is watched. */
void proofs_load(struct verdicts *v);
/*
 * The first function moves the record from all_proofs.parked to a new WD. The second moves it back,
 * before WD is freed.
 */
void proofs_unpark(struct watched_monitor *wd);
void proofs_park(struct watched_monitor *wd);
/* Deletes the record of a removed MONITOR, whose watch must be freed already. */
void proofs_remove(struct verdicts *v, const struct id *monitor);
/* Adds a changed record to the batch. Call once a second for each monitor, then proofs_submit(). */
void proofs_save(struct watched_monitor *wd, int64_t now_ms);
void proofs_submit(struct verdicts *v);
void proofs_stop(struct verdicts *v);

/* ---- proofs_history.c */
/* Starts an asynchronous query that completes the record of WD from its stored results. */
void proofs_look_up(struct watched_monitor *wd);
/* Frees the pending queries. Call just before the store closes. */
void proofs_stop_lookups(struct verdicts *v);

/* ---- unproven.c */
/*
 * Adds WD to its organization's list if it has unproven seats. Call once a second for each monitor;
 * unproven_update_alerts() then updates the alerts.
 */
void unproven_gather(const struct watched_monitor *wd);
void unproven_update_alerts(struct verdicts *v, bool held, int64_t now_ms);
/* The number of monitors that the last unproven_update_alerts() listed. */
int unproven_count(const struct verdicts *v);
/* At startup, adopts the open ALERT if it is about unproven seats. Returns whether it is. */
bool unproven_restore(struct verdicts *v, const struct alert *alert);
void unproven_clear(struct verdicts *v);
/*
 * Describes the unproven seats as {"probes": [names], "words"}, a new reference. NULL: all seats of
 * WD count.
 */
json_t *unproven_explain(const struct watched_monitor *wd);

#endif
