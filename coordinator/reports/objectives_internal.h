// SPDX-License-Identifier: MIT
/* What the files of the objectives share: what is known of each monitor, and what was counted for
 * each objective. */
#ifndef QUORATE_OBJECTIVES_INTERNAL_H
#define QUORATE_OBJECTIVES_INTERNAL_H

#include "coordinator/core/alert.h"
#include "coordinator/core/availability/objective.h"
#include "coordinator/reports/ledger_reading.h"
#include "coordinator/reports/objectives.h"
#include "coordinator/registry/reporting/former.h"
#include "proto/base/task.h"

/* No period reaches back further: a month has 31 days, and an hour more where clocks change. */
#define HORIZON_S (INT64_C(32) * 86400)

/* ---- timeline.c */

/* From FROM_S on the monitor was in STATE, until the next moment of its timeline. */
struct moment {
	uint32_t from_s;
	uint8_t state; /* enum ledger_state */
};

/* What the ledger says of one monitor since HORIZON_S ago. */
struct timeline {
	struct id monitor;
	struct moment *at;
	size_t n, room;
	/* The ledger was read; before that the timeline has only what was added meanwhile. */
	bool known;
	struct former_monitor *former; /* the monitor was removed; NULL: it was not */
	uint32_t count;                /* the number of the count that looked at it last */
	uint32_t gathered;             /* the number of the count that gathered it last */
	UT_hash_handle hh;
};
/* The monitor is in STATE from FROM_S on, whatever was said about that time. */
void timeline_add(struct timeline *t, int64_t from_s, enum ledger_state state);
/* Puts the resolved spans of G before what was added since the reading began. A span that ends at
 * now_s of G lasts. */
void timeline_know(struct timeline *t, const struct ledger_reading *g);
/* Forgets what ended before FROM_S. */
void timeline_trim(struct timeline *t, int64_t from_s);
/* Makes G the spans of T until NOW_S. */
void timeline_spans(const struct timeline *t, int64_t now_s, struct ledger_reading *g);
void timeline_clear(struct timeline *t);

/* ---- objectives.c */

/* How one objective stands. */
struct standing {
	struct id objective;
	bool counted;      /* `sums` has the figures of a whole count */
	int64_t at_wall_s; /* of that count; before the first one, when the restored alert opened */
	int64_t monitors;
	struct objective_period period;
	struct objective_sums sums;
	struct alert_slot slot;
	bool exhausted; /* the open alert has notified that the budget is used up */
	bool revised;   /* the objective was changed after the last count */

	/* What the running count has so far. */
	struct {
		int64_t monitors, unknown; /* the latter: monitors whose ledger is not read yet */
		struct objective_period period;
		struct objective_sums sums;
	} next;
	UT_hash_handle hh;
};

/* All objectives of one coordinator. A count looks at the monitors that they cover; then the
 * ledgers that it has missed are read. */
struct objectives {
	struct coordinator *c;
	struct standing *standings;  /* by objective */
	struct timeline *timelines;  /* by monitor: those that an objective covers */
	struct timeline *formers;    /* by monitor: those that were removed since HORIZON_S ago */
	struct timer timer;          /* until the next count */
	struct task task;            /* the running one */
	struct stopwatch work;       /* of the counts */
	struct ledger_reading spans; /* of the monitor that is looked at */
	struct ledger_reading covered_spans; /* the part of them that one objective covers */
	int64_t now_s;                       /* of the running count */
	uint32_t count;                      /* its number */
	bool counts;                         /* it is under way */
	struct standing *gathering; /* the next one whose monitors it gathers; NULL: it has all */
	struct id *covered;         /* the gathered monitors that it has not looked at yet */
	size_t n_covered, room_covered;
	struct timeline *former; /* the next former monitor; NULL: all were looked at */
	bool again;              /* something has changed since it began */

	/* Reading the store: read.c. */
	struct ledger_reading reading;
	struct id *missing; /* monitors whose ledgers are to be read */
	size_t n_missing, room_missing, next_missing;
	bool reads; /* it is under way */
	enum { FORMERS_UNKNOWN, FORMERS_READ, FORMERS_KNOWN } formers_state;
	struct id last_former;
};
/* Counts soon. */
void objectives_count(struct objectives *os);

/* ---- read.c */
/* The timeline of MONITOR in TABLE, which is made if there is none. */
struct timeline *objectives_timeline(struct timeline **table, const struct id *monitor);
void objectives_drop_timeline(struct timeline **table, struct timeline *t);
/* Notes that the ledger of MONITOR has to be read. */
void objectives_miss(struct objectives *os, const struct id *monitor);
/* Reads what is missing, and then counts again. */
void objectives_read(struct objectives *os);
/* The monitor is removed now. */
void objectives_lose(struct objectives *os, const struct registered *entry);

/* ---- tell.c */
/* Opens, changes or closes the alert of O after a count. BEFORE is S as it was before that
 * count. */
void objective_judge(struct objectives *os, const struct objective *o, struct standing *s,
	const struct standing *before);

#endif
