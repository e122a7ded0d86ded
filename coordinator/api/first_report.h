// SPDX-License-Identifier: MIT
/* Describes the first results of monitors, in words that every client can show as they are. The
 * report names 20 monitors of each kind and counts the others, so its size is limited. */
#ifndef QUORATE_API_FIRST_REPORT_H
#define QUORATE_API_FIRST_REPORT_H

#include "quorate/monitor.h"

#include <jansson.h>

enum first_result {
	FIRST_UP,
	FIRST_DEGRADED,
	FIRST_DOWN,
	FIRST_UNDETERMINED, /* the probes have reported, and their results give no verdict */
	FIRST_PENDING,
	FIRST_RESULT_COUNT
};
extern const char *const first_result_names[];

struct first_report;

/* SCOPE is that of the reader's key (registry_sees()), and is borrowed. */
struct first_report *first_report_new(const char *scope, bool japanese);
void first_report_free(struct first_report *f);
/* Whether VOTE, of verdicts_explain(), is a result with the present settings of its monitor. */
bool first_report_has_result(const json_t *vote);
/* Adds M with its EXPLANATION. IS_AWAITED: the wait has ended before all probes have reported. */
void first_report_add(struct first_report *f, const struct monitor *m, const json_t *explanation,
	bool is_awaited);
/* The object "first_results" of the API, a new reference. Call it once, after the last monitor. */
json_t *first_report_json(struct first_report *f);

#endif
