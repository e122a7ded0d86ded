// SPDX-License-Identifier: MIT
/*
 * The review of a change warns of what is valid but cannot work: an outage that would notify
 * nobody, a channel that is never used or cannot be reached, a monitor that cannot be checked. It
 * is only about the objects that the change writes, and about what the change makes worse. A
 * warning is given once, at the first object that it concerns, and names the others. It never
 * rejects anything.
 *
 * Add the receivers, then the monitors, call review_step() until it is done, wait with
 * review_wait(), and call review_finish(). For an apply, its transaction is entered in each call.
 */
#ifndef QUORATE_API_WARNINGS_REVIEW_H
#define QUORATE_API_WARNINGS_REVIEW_H

#include "coordinator/api/api.h"
#include "coordinator/registry/transaction.h"

struct review;

/* The review is for the sender of R. */
struct review *review_new(struct api_request *r);
void review_free(struct review *v); /* V may be NULL */
/*
 * Begins the review of an apply, or begins it again. Each warning goes to its object in RESULTS
 * (may be NULL), which is borrowed, or to review_warn_of_monitor(). Lookups of hosts are kept.
 */
void review_begin_apply(struct review *v, const json_t *results);

/* OLD is NULL for a new object. */
void review_add_receivers(
	struct review *v, const struct receivers *old, const struct receivers *now);
/* NOW is NULL for a monitor that is removed. */
void review_add_monitor(struct review *v, const struct monitor *old, const struct monitor *now);
/* SECRET was set, and may be the URL of a channel. IS_REPLACED: it had another value. */
void review_add_secret(struct review *v, const struct secret *secret, bool is_replaced);

/* Does a small part of the work, and returns false when none is left. */
bool review_step(struct review *v);
/* Returns true if hosts are being resolved. DONE is then called from the loop, at most a second
 * after the first lookup of the review has begun. */
bool review_wait(struct review *v, void (*done)(void *arg), void *arg);
/* Writes the warnings. Those that are for no object of an apply are added to OUT (may be NULL). */
void review_finish(struct review *v, json_t *out);
/* After review_finish() of an apply: adds the warnings at the monitor ID to OUT. */
void review_warn_of_monitor(const struct review *v, const struct id *id, json_t *out);

/* Does the remaining work, and responds with BODY and the warnings. Takes V and BODY, and replaces
 * the context of R. */
void review_reply(struct api_request *r, struct review *v, int status, json_t *body);

/* ---- installation.c */

/* Adds a warning to OUT if STAGED, which is created or updated, is a status page that gets a host
 * which nothing serves, or a customer to whom the operator's network is open. */
void review_warn_of_installation(
	const struct coordinator *c, const struct staged *staged, json_t *out);

#endif
