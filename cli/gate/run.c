// SPDX-License-Identifier: MIT
/* Runs the trials, a few at a time, and repeats those that have not passed until --wait has
 * elapsed. */
#include "cli/gate/gate.h"

#include "cli/client/pool.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/limits.h"

#include <stdlib.h>

#define PARALLEL_MAX 4 /* an organization may run five trials, and one is left for its dashboard */
#define RETRY_MS     (5 * SECOND_MS)
#define CONFIRM_MS   (2 * SECOND_MS) /* between the passes that follow a failure */
/* The longest trial is that of a browser that has to wait for its turn. */
#define REQUEST_MS (TIMEOUT_MAX_MS + BROWSER_DELAY_MAX_MS + 20 * SECOND_MS)
/* A busy coordinator is retried for this long, even without --wait: the trials of other users have
 * ended by then. */
#define BUSY_MS (2 * REQUEST_MS)

struct job {
	struct gate_test *test;
	enum { JOB_WAITING, JOB_RUNNING, JOB_DONE } state;
	int64_t due_at_ms;     /* of a waiting job */
	int64_t started_at_ms; /* of its first request; 0: there was none */
	bool repeatable;       /* the coordinator has reported that the check changes nothing */
};

struct run {
	struct cli *cli;
	struct gate *gate;
	struct pool *pool;
	struct job *job;
	size_t first; /* the jobs before this one are done and printed */
	int running;
	/* A probe runs one browser at a time, so a second trial would only wait there. */
	bool browser_running;
	bool has_noted_limit;
	int64_t deadline_at_ms;
	int64_t accepted_at_ms; /* when the coordinator last was not busy */
	int64_t resume_at_ms;   /* no request starts earlier */
};

/* The waiting job that is due first; NULL if there is none, or no room for it. */
static struct job *next_job(const struct run *run)
{
	struct job *next = NULL;

	for (struct job *j = run->job + run->first; j < run->job + run->gate->n; j++)
		if (j->state == JOB_WAITING && !(j->test->needs_browser && run->browser_running) &&
			(!next || j->due_at_ms < next->due_at_ms))
			next = j;
	return run->running < PARALLEL_MAX ? next : NULL;
}

/* Starts the jobs that are due. Returns the time until the next one is, in milliseconds. */
static int start_jobs(struct run *run)
{
	int64_t now_ms = clock_now_ms();
	struct job *j;

	while ((j = next_job(run))) {
		int64_t at_ms = j->due_at_ms > run->resume_at_ms ? j->due_at_ms : run->resume_at_ms;

		if (at_ms > now_ms)
			return (int)(at_ms - now_ms);
		j->state = JOB_RUNNING;
		j->started_at_ms = j->started_at_ms ? j->started_at_ms : now_ms;
		run->running++;
		run->browser_running |= j->test->needs_browser;
		pool_post(run->pool, j->test->path, j->test->body, j);
	}
	return RETRY_MS;
}

static void set_error(struct gate_test *test, const char *error)
{
	test->outcome = OUTCOME_UNDETERMINED;
	mem_set(&test->summary, error);
	json_decref(test->trial);
	test->trial = NULL;
}

/* Without a coordinator, each remaining test would wait for its own timeout. Earlier outcomes
 * stay. */
static void give_up(struct run *run, const char *error)
{
	for (struct job *j = run->job + run->first; j < run->job + run->gate->n; j++) {
		if (j->state != JOB_WAITING)
			continue;
		j->state = JOB_DONE;
		if (j->test->attempts == 0)
			set_error(j->test, error);
	}
}

static bool is_busy(const struct pool_response *r)
{
	return r->status == 429 || (r->status == 503 && r->retry_after_ms > 0);
}

static bool is_unavailable(const struct pool_response *r)
{
	return r->status == -1 || r->status >= 500 || is_busy(r);
}

/* Sets the outcome from R. Returns whether another attempt could have another outcome. */
static bool evaluate_response(struct run *run, struct job *j, const struct pool_response *r)
{
	if (r->error) {
		set_error(j->test, r->error);
		return is_unavailable(r);
	}
	json_decref(j->test->trial);
	j->test->trial = json_incref(r->body);
	j->repeatable = json_is_false(value_at(r->body, "changes_target"));
	gate_evaluate(j->test, run->gate->strict);
	return j->test->outcome != OUTCOME_PASSED;
}

static void note_single_attempt(struct gate_test *test)
{
	char *summary = mem_printf("%s; not repeated, because the check %s the target",
		test->summary, test->trial ? "changes" : "may have changed");

	free(test->summary);
	test->summary = summary;
}

static void end_attempt(struct run *run, struct job *j, const struct pool_response *r)
{
	struct gate_test *test = j->test;
	int64_t now_ms = clock_now_ms(), left_ms = run->deadline_at_ms - now_ms;
	char *before = mem_strdup(test->summary);
	bool again = evaluate_response(run, j, r) && left_ms > 0;
	/* A series of passes may end after the deadline, so a target that recovers just in time
	 * passes. */
	bool confirms = gate_add_attempt(test);

	again |= confirms;
	test->duration_ms = now_ms - j->started_at_ms;
	if (again && r->sent && !is_busy(r) && !j->repeatable) {
		note_single_attempt(test);
		again = false;
	}
	j->state = again ? JOB_WAITING : JOB_DONE;
	j->due_at_ms = now_ms + (confirms ? CONFIRM_MS : left_ms < RETRY_MS ? left_ms : RETRY_MS);
	if (again && !text_same(before, test->summary))
		cli_note(run->cli, "Waiting for %s: %s", test->title, test->summary);
	if (left_ms <= 0 && is_unavailable(r))
		give_up(run, r->error);
	free(before);
}

static void handle_response(struct run *run, const struct pool_response *r)
{
	int64_t now_ms = clock_now_ms();
	struct job *j = r->arg;

	run->running--;
	run->browser_running &= !j->test->needs_browser;
	if (r->status == 429 && r->error && !run->has_noted_limit) {
		cli_note(run->cli, "Waiting: %s", r->error);
		run->has_noted_limit = true;
	}
	if (is_busy(r))
		run->resume_at_ms = now_ms + (r->retry_after_ms > 0 ? r->retry_after_ms : RETRY_MS);
	else
		run->accepted_at_ms = now_ms;
	if (is_busy(r) && now_ms < run->accepted_at_ms + BUSY_MS)
		j->state = JOB_WAITING;
	else
		end_attempt(run, j, r);
}

void gate_run(struct cli *cli, struct gate *gate, gate_done_fn done)
{
	int64_t started_at_ms = clock_now_ms();
	struct run run = {.cli = cli,
		.gate = gate,
		.pool = pool_new(cli_client(cli), REQUEST_MS),
		.job = mem_array(gate->n, sizeof(*run.job)),
		.deadline_at_ms = started_at_ms + gate->wait_ms,
		.accepted_at_ms = started_at_ms};
	struct pool_response response;

	for (size_t i = 0; i < gate->n; i++)
		run.job[i] = (struct job){.test = &gate->test[i],
			.state = gate->test[i].outcome == OUTCOME_SKIPPED ? JOB_DONE : JOB_WAITING};
	while (run.first < gate->n) {
		if (run.job[run.first].state == JOB_DONE) {
			done(cli, gate, run.job[run.first++].test);
		} else if (pool_wait(run.pool, start_jobs(&run), &response)) {
			handle_response(&run, &response);
			json_decref(response.body);
			free(response.error);
		}
	}
	gate->duration_ms = clock_now_ms() - started_at_ms;
	pool_free(run.pool);
	free(run.job);
}
