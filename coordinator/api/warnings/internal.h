// SPDX-License-Identifier: MIT
/* What the files of a review (review.h) share. */
#ifndef QUORATE_API_WARNINGS_INTERNAL_H
#define QUORATE_API_WARNINGS_INTERNAL_H

#include "coordinator/api/warnings/reach_change.h"
#include "coordinator/api/warnings/review.h"

#define WARNING_TEXT_SIZE 768
#define WARNING_NAMES_MAX 5

/* Distinct names, of which a warning has the first ones. */
struct name_list {
	size_t n;
	char *first;
};
void name_list_add(struct name_list *list, const char *name);

/* The object that a warning is about. */
struct warning_subject {
	const char *type; /* as in the results of an apply: "monitor", "route", "channel" … */
	const char *organization, *name;
	const struct id *monitor; /* if that is part of the change; otherwise NULL */
};

struct review {
	struct api_request *r;
	struct coordinator *c;
	struct reach_change *reach;
	bool is_apply;
	const json_t *results;            /* of an apply; may be NULL */
	struct finding *findings;         /* by their text */
	struct first_route *first_routes; /* by organization */
	json_t *by_monitor;               /* of an apply: {ID: {"warnings"}} */
	struct receiver_checks *checks;   /* NULL: no channel was written */
};

/* ---- findings.c */
/* Notes that TEXT, a sentence in the current language, applies to the member PATH of SUBJECT. */
void findings_add(struct review *v, const struct warning_subject *subject, const char *path,
	const char *text);
/* Like findings_add(), with FORMAT or its translation. */
void findings_addf(struct review *v, const struct warning_subject *subject, const char *path,
	const char *format, ...) PRINTF_LIKE(4, 5);
/* Writes the findings as warnings, as review_finish() says. */
void findings_write(struct review *v, json_t *out);
void findings_clear(struct review *v);

/* ---- unnotified.c */
void unnotified_note_loss(void *review, const struct reach_loss *loss);
void unnotified_finish(struct review *v);
void unnotified_clear(struct review *v);

/* ---- unused.c */
void unused_examine(struct review *v, const struct receivers *old, const struct receivers *now);

/* ---- incidents.c */
void incidents_examine_receivers(
	struct review *v, const struct receivers *old, const struct receivers *now);
/* SECRET of the organization of RC has another value. */
void incidents_examine_secret(struct review *v, const struct receivers *rc, const char *secret);

/* ---- links.c */
/* NOW is NULL if the monitor is removed. */
void links_examine(struct review *v, const struct monitor *old, const struct monitor *now);

/* ---- unchecked.c */
void unchecked_examine(struct review *v, const struct monitor *old, const struct monitor *now);

/* ---- unreachable.c */
/* Looks up the receivers of the channels and senders of NOW that differ from those of OLD, or with
 * SECRET those that use it. */
void unreachable_examine(struct review *v, const struct receivers *old, const struct receivers *now,
	const char *secret);
/* Forgets the channels, but not their hosts. */
void unreachable_restart(struct review *v);
void unreachable_finish(struct review *v);
void unreachable_clear(struct review *v);

#endif
