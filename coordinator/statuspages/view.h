// SPDX-License-Identifier: MIT
/*
 * What a status page says at one moment, as values. The files for visitors are written from a view,
 * and so they say nothing that customers may not know: no probe, no target, no name of a monitor or
 * a person.
 */
#ifndef QUORATE_STATUSPAGES_VIEW_H
#define QUORATE_STATUSPAGES_VIEW_H

#include "coordinator/statuspages/internal.h"

/* From the best to the worst, except that every problem outranks NOT_WATCHED. */
enum condition { WORKS, SLOW, NOT_WATCHED, MAINTAINED, UNKNOWN, BROKEN, CONDITION_COUNT };
extern const char *const condition_names[]; /* for programs */

#define PLANNED_MAX 10

struct maintenance;

struct view {
	const struct status_page *page;
	const char *title, *zone;
	char *url; /* owned */
	bool japanese;
	/* The HTML has no files beside it: a preview, or a page about a subscription. */
	bool standalone;
	int64_t now_wall_ms;
	const struct page_past *past;
	struct view_component {
		const char *name, *group; /* the latter may be NULL */
		enum condition condition;
		bool partly;         /* another of its monitors is better */
		bool fails_requests; /* one of its monitors is degraded by a partial outage */
		bool has_graph;
		uint32_t monitors_hash; /* identifies it after a rename */
		int64_t since_wall_ms;  /* UNSET: not known */
		struct status_day today;
	} component[STATUS_COMPONENTS_MAX];
	size_t n;
	enum condition worst; /* of the components that are watched; NOT_WATCHED: none is */
	/* Announced maintenances, under way or to come, the first one first. */
	struct planned {
		int64_t from_wall_ms, to_wall_ms;
		const char *text;
		struct id id;              /* of the maintenance */
		int64_t announced_wall_ms; /* since when this window may be shown */
		uint32_t components;       /* a bit for each one that it affects */
		/* ended: the latest first, until the registry forgets them */
	} planned[PLANNED_MAX], ended[PLANNED_MAX];
	size_t n_planned, n_ended;
	/* The announced recurring maintenances, however distant their next window is. The array is
	 * owned. */
	const struct maintenance **series;
	size_t n_series;
};

/* Sets only the members that need no past: title, language, zone, URL and time. */
void view_begin(struct statuspages *s, const struct status_page *page, struct view *out);
/* PAGE has a past. OUT borrows from the page and the registry, until the loop turns. */
void view_take(const struct shown *page, struct view *out);
/* The value of `worst` for the components of V. */
enum condition view_worst(const struct view *v);
/* Whether the component I is in GROUP. */
bool view_is_in(const struct view *v, size_t i, const char *group);
/* The worst condition in GROUP, and in *PARTLY whether a part of the group is better. */
enum condition view_group(const struct view *v, const char *group, bool *partly);
/* Whether an open incident that began by UNTIL_WALL_MS names the component I. */
bool view_has_incident(const struct view *v, size_t i, int64_t until_wall_ms);
/* Whether an open incident names the component I, and no check finds anything wrong with it. */
bool view_is_reported(const struct view *v, size_t i);
/* Whether that is so for a component of GROUP, or with NULL of the page, and no check finds
 * anything wrong with the others. */
bool view_has_reported(const struct view *v, const char *group);
/* The time zone of PAGE. */
const char *view_zone(struct statuspages *s, const struct status_page *page);
void view_clear(struct view *v);
/* The outage K of a component's past. One that went on when the ledgers were read has ended if the
 * component is available by now. */
struct interval view_outage(const struct view *v, size_t component, size_t k);
/* The day with the number DAY, as it is known now. */
struct status_day view_day(const struct view *v, size_t component, size_t day);
/* The length of that day; of today, until now. */
int64_t view_day_length_s(const struct view *v, size_t day);
/* For the last DAYS, the share of the observed time outside of maintenance without an outage, in
 * 1/100 %, rounded down. -1: there is no such time. */
int view_availability(const struct view *v, size_t component, size_t days);

#endif
