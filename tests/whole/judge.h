// SPDX-License-Identifier: MIT
/* Judges the record of a history by the laws. The judge knows the world, but nothing of the coordinator's state. */
#ifndef QUORATE_TESTS_WHOLE_JUDGE_H
#define QUORATE_TESTS_WHOLE_JUDGE_H

#include "proto/base/mem.h"
#include "tests/whole/world.h"

#include <jansson.h>
#include <stdarg.h>

/* tests/whole/README.md states the laws. */
enum law {
	LAW_NONE,
	LAW_NOTIFIED,
	LAW_UNDISTURBED,
	LAW_TRUE,
	LAW_AGREED,
	LAW_ORDERED,
	LAW_RUNS,
	/* The laws of the last mile; LAW_RUNS applies there too. */
	LAW_REACHED,
	LAW_SPARED,
	LAW_OBEYED,
	LAW_CURRENT,
	LAW_UNALARMED,
	/* The four guarantees of waking/. */
	LAW_TOTAL,
	LAW_MAJORITY,
	LAW_BRIEF,
	LAW_UNHINDERED,
	/* Its five laws, and the table of when a failure is over. */
	LAW_ALIKE,
	LAW_ONCE,
	LAW_AGAIN,
	LAW_UNASSUMING,
	LAW_MUTED,
	LAW_OVER,
	/* The laws of incidents/. */
	LAW_RESOLVED,
	LAW_KEPT,
	LAWS
};
extern const char *const law_names[];

struct ruling {
	enum law broken;
	int at_s;
	const char *rule; /* static; the part of the law that is broken */
	char why[200];
	unsigned
		all_broken; /* a bit for each law; only the judge of waking/ goes on after the first */
	long judged[LAWS];     /* how often each law has applied */
	int met[KINDS][VERBS]; /* how often each action has met an alert of each kind */
};

/* Counts that LAW has applied, and notes the first rule that does not hold. */
void ruling_require(struct ruling *r, int now_s, enum law law, bool holds, const char *rule,
	va_list args) PRINTF_LIKE(5, 0);
/* Stops at the first law that is broken. TRACES: actions and messages are printed. */
void judge_record(const struct history *h, const json_t *record, bool traces, struct ruling *out);

#endif
