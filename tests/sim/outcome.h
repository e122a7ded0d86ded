// SPDX-License-Identifier: MIT
/* What the coordinator did in a scenario, to be compared with the expectations. */
#ifndef QUORATE_TESTS_SIM_OUTCOME_H
#define QUORATE_TESTS_SIM_OUTCOME_H

#include "quorate/alert_kind.h"
#include "quorate/id.h"
#include "quorate/verdict.h"
#include "tests/sim/scn.h"

#define OUTCOME_RECORDS_MAX 400

/* An alert as its events show it. If its kind changes, another record begins. */
struct record {
	struct id id;
	enum alert_kind kind;
	int monitor, probe;                 /* at least one of them is SCN_ALL */
	int64_t opened_at_ms, closed_at_ms; /* closed INT64_MAX: open */
	enum severity severity;
	unsigned severities; /* bit per severity that it ever had */
	bool promoted;       /* it went on as a down alert */
};

struct outcome {
	struct record record[OUTCOME_RECORDS_MAX];
	int n_records;
	/* For each expectation of a state, a seat, a quarantine, output or items: whether it was met at its time. */
	bool was_shown[SCN_EXPECTS_MAX];
	int bursts[SCN_MONITORS_MAX], opinions[SCN_MONITORS_MAX], samples[SCN_MONITORS_MAX];
	int explained[SCN_MONITORS_MAX][ALERT_KIND_COUNT];
	char broken[160]; /* a rule that must hold in every scenario, and did not; "": none */
};

/* Makes all later runs of the coordinator write to OUT. S and OUT are borrowed. */
void outcome_begin(const struct scn *s, struct outcome *out);
/* To be called before a run of the coordinator ends. */
void outcome_pause(void);
/* Asks the API about the present. E is an expectation of a state, a seat or a quarantine. */
void outcome_look(const struct scn_expect *e);

#endif
