// SPDX-License-Identifier: MIT
/* What the overview shows of one monitor. */
#ifndef QUORATE_API_OVERVIEW_ROW_H
#define QUORATE_API_OVERVIEW_ROW_H

#include "coordinator/verdicts/views/label.h"

#include "coordinator/verdicts/views/region_results.h"
#include "proto/base/buf.h"

struct overview_row {
	const struct monitor *m;
	enum monitor_state state;
	int64_t since_wall_ms; /* UNSET: it is not known */
	enum monitor_label label;
	struct region_results regions; /* none unless it has several, and one may fail */
	bool is_confirming;
	bool is_silent;
};

/* A hash of everything that overview_row_write() shows. */
uint64_t overview_row_hash(const struct overview_row *row);
/* Replaces the content of OUT, which has no limit of its size, with ROW as a JSON object. */
void overview_row_write(const struct overview_row *row, struct buf *out);

#endif
