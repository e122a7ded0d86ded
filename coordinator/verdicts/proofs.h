// SPDX-License-Identifier: MIT
/*
 * Remembers which failure domains have reached the target of a monitor, and which have only failed (core/proof.h). proofs.c keeps
 * this in step with the watch, proofs_store.c stores it, proofs_history.c derives it for monitors that have no stored record, and
 * unproven.c reports the seats that do not count. The record also keeps the last certificate that two seats have seen.
 */
#ifndef QUORATE_VERDICTS_PROOFS_H
#define QUORATE_VERDICTS_PROOFS_H

#include "coordinator/core/assign.h"
#include "coordinator/core/proof.h"
#include "quorate/id.h"

#include <jansson.h>

struct alert;
struct probe;
struct verdicts;
struct watched_monitor;

/* Probes that come and go can be ever new domains. Beyond this number, the oldest are forgotten. */
#define PROOF_DOMAINS_MAX 64
#define PROOF_IS_BLOCKED  1U

/* The record of one monitor. */
struct proofs {
	/* The hash of each domain, whose lowest bit is PROOF_IS_BLOCKED. A domain is blocked only when it is worth reporting. */
	uint32_t *domain;
	uint32_t target;           /* the hash of type, host and port; 0: the record is new */
	uint32_t certificate;      /* the watch's confirmed_certificate */
	uint16_t reached, blocked; /* a bit for each present seat that `domain` has */
	uint8_t n;
	uint8_t level;           /* enum failure_domain */
	bool is_changed : 1;     /* since it was stored */
	bool is_incomplete : 1;  /* stored results may show further proofs */
	bool is_looked_up : 1;   /* these results are being read */
	bool has_new_target : 1; /* the voters still have the proofs of the old one */
};

/* What the verdicts keep for all monitors. */
struct all_proofs {
	struct parked_proofs *parked; /* of monitors that are not watched, by id */
	struct proof_lookup *lookups; /* the queue of proofs_history.c */
	struct store_batch *batch;    /* NULL: nothing waits to be submitted */
	int n_batched;
	struct unproven_report *reports; /* of unproven.c, by organization */
};

/* ---- proofs.c */
/* Before the voters of WD are determined: follows a change of its target or of the LEVEL of its domains. */
void proofs_prepare(struct watched_monitor *wd, enum failure_domain level);
/* If none of the N voters in SEATS is of a proven domain, but an available candidate is, removes candidates so that such a domain
 * gets a seat in the next attempt. Returns whether it did. */
bool proofs_make_room(const struct watched_monitor *wd, struct candidate *c, size_t *n_candidates,
	const struct assigned *seats, int n);
/* Gives the voters of WD the proofs of their domains. */
void proofs_restore(struct watched_monitor *wd);
/* After WD was evaluated: records what its watch has learned. */
void proofs_follow(struct watched_monitor *wd);
/* Records PROOF for the domain of the probe KEY, unless more is known. */
void proofs_add(struct watched_monitor *wd, uint32_t key, enum proof proof);
/* Records what PROOF_OF says about each registered probe. */
typedef enum proof (*proof_fn)(const void *arg, const struct probe *probe);
void proofs_add_all(struct watched_monitor *wd, proof_fn proof_of, const void *arg);
/* Whether the domain of PROBE has a seat. */
bool proofs_has_seat(const struct watched_monitor *wd, const struct probe *probe);

/* ---- proofs_store.c */
/* At the start, before any monitor is watched. */
void proofs_load(struct verdicts *v);
/* WD is new, or about to be freed. In between, its record is with the verdicts. */
void proofs_adopt(struct watched_monitor *wd);
void proofs_park(struct watched_monitor *wd);
/* MONITOR was removed, and is not watched any more. */
void proofs_remove(struct verdicts *v, const struct id *monitor);
/* Once a second for each monitor, and then proofs_submit(). */
void proofs_save(struct watched_monitor *wd, int64_t now_ms);
void proofs_submit(struct verdicts *v);
void proofs_stop(struct verdicts *v);

/* ---- proofs_history.c */
/* Completes the record of WD from its stored results, later. */
void proofs_look_up(struct watched_monitor *wd);
/* Frees the queries that the store, which is closed next, will not complete. */
void proofs_stop_lookups(struct verdicts *v);

/* ---- unproven.c */
/* Once a second for each monitor, and then unproven_session(). */
void unproven_gather(const struct watched_monitor *wd);
void unproven_session(struct verdicts *v, bool held, int64_t now_ms);
/* The number of monitors that the last session has listed. */
int unproven_count(const struct verdicts *v);
/* If ALERT, which was open before the start, is one of these alerts, continues it and returns true. */
bool unproven_restore(struct verdicts *v, const struct alert *alert);
void unproven_clear(struct verdicts *v);
/* {"probes": [names], "words"}, a new reference. NULL: all seats of WD count. */
json_t *unproven_explain(const struct watched_monitor *wd);

#endif
