// SPDX-License-Identifier: MIT
/*
 * quorate test: checks monitors once from every region, as a gate in a pipeline. select.c selects
 * the monitors, run.c schedules their trials, judge.c decides each outcome, and junit.c writes the
 * report. A test is undetermined until votes decide it.
 */
#ifndef QUORATE_CLI_GATE_H
#define QUORATE_CLI_GATE_H

#include "cli/commands/cli.h"

enum outcome {
	OUTCOME_UNDETERMINED,
	OUTCOME_PASSED,
	OUTCOME_FAILED,
	OUTCOME_SKIPPED,
	OUTCOME_COUNT
};

/* Consecutive attempts that did not pass, for the same reason. They are numbered from 1. */
struct gate_failure {
	int first, last;
	enum outcome outcome;
	char *summary;
};

/* The test of one monitor. It owns what it points to. */
struct gate_test {
	char *name, *organization;
	char *title;  /* the name as it is printed */
	char *path;   /* of the request that starts a trial */
	json_t *body; /* of that request; may be NULL */
	bool needs_browser;

	enum outcome outcome;
	char *summary; /* the reason for the outcome, in one line */
	json_t *trial; /* the response that the outcome is based on; may be NULL */
	int attempts;
	struct gate_failure *failure;
	size_t n_failures;
	int64_t duration_ms;
};

struct gate {
	struct gate_test *test;
	size_t n;
	int title_columns;
	bool strict;
	int64_t wait_ms;
	char *error; /* why the run fails, whatever the outcomes are; may be NULL */
	int64_t duration_ms;
};

/* ---- select.c */
/* Adds at least one test, or none after an error. Returns an enum cli_exit. */
int gate_select(struct cli *cli, struct gate *gate);

/* ---- judge.c */
/* Sets the outcome and the summary of TEST from its trial. */
void gate_evaluate(struct gate_test *test, bool strict);
/* Describes the value that the region of VOTE saw for expect.same. Returns an allocated string,
 * or NULL if that does not apply. */
char *gate_describe_value(const json_t *vote);
void gate_count(const struct gate *gate, size_t count[OUTCOME_COUNT]);

/* ---- attempts.c */
/* After a failure, a test needs this many passes in a row. Otherwise repeating it would pass a
 * target that fails at random. */
#define GATE_PASSES 5
/* Records an attempt, whose outcome and summary are in TEST. Returns true for a pass that
 * further passes must confirm; the test then stays failed. */
bool gate_add_attempt(struct gate_test *test);
/* "attempts 1-3: SUMMARY"; allocated. */
char *gate_failure_text(const struct gate_failure *failure);

/* ---- run.c */
typedef void (*gate_done_fn)(
	struct cli *cli, const struct gate *gate, const struct gate_test *test);
/* Runs all tests, and passes each to DONE, in their order. */
void gate_run(struct cli *cli, struct gate *gate, gate_done_fn done);

/* ---- junit.c */
/* Returns why a report must not replace the file at PATH, or NULL if it may. */
const char *junit_check_path(const char *path);
/* Replaces the file at PATH. Returns 0, or -1 and errno. */
MUST_CHECK int junit_write(const struct gate *gate, const char *path);

#endif
