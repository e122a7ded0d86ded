// SPDX-License-Identifier: MIT
/* Builds the response of store_query_history() from roll-ups and results, in memory. Private to
 * coordinator/store and its tests. */
#ifndef QUORATE_STORE_HISTORY_STEPS_H
#define QUORATE_STORE_HISTORY_STEPS_H

#include "coordinator/store/history.h"

/* A part of the filter's period, and what it is read from. Roll-ups serve whole hours and UTC days
 * only. */
struct history_part {
	enum history_source { HISTORY_RAW, HISTORY_HOURS, HISTORY_DAYS } source;
	int64_t unit_s; /* the length of a roll-up */
	int64_t from_wall_s, to_wall_s;
};

struct history {
	const struct history_filter *filter; /* borrowed */
	struct history_part part;            /* what is added outside of it is ignored */
	int64_t next_wall_s;                 /* where the next part begins */
	struct history_step *steps;          /* uthash */
	char **reason;                       /* the code that has each number; NULL: none */
	int n_reasons;
};
void history_init(struct history *h, const struct history_filter *filter);
void history_steps_clear(struct history *h);
/* Advances `part`. After the last part it returns false, and `part` is the whole period, for the
 * results that are not summed up yet. */
bool history_next_part(struct history *h);
/* Registers NUMBER as the reason CODE in the roll-ups to be added. Call it before adding any
 * result. */
void history_name_reason(struct history *h, int number, const char *code);
/* Adds the roll-up R of REGION at AT_WALL_S. It is ignored if that time is outside of the current
 * part. */
void history_add(struct history *h, const char *region, int64_t at_wall_s, const struct rollup *r);
/* The same for a stored roll-up. A damaged one is left out. */
void history_add_stored(struct history *h, const char *region, int64_t at_wall_s,
	const uint8_t *bytes, size_t size_bytes);
void history_add_result(struct history *h, const char *region, int64_t started_wall_ms, int verdict,
	const char *document);
/* The response, a new reference. */
json_t *history_list(struct history *h);

#endif
