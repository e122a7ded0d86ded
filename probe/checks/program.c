// SPDX-License-Identifier: MIT
/*
 * program: runs a program that this probe's configuration names, such as a Nagios plugin. Its exit
 * status is the finding: 0 ok, 1 warning, 2 critical, 3 unknown, as in the Monitoring Plugins
 * guidelines. Only 2, and a program that does not end in time, are votes for down: anything else
 * that goes wrong says more about the program than about its target.
 *
 * The address policy applies to the host that the monitor names. {address} in the command is one
 * that it permits.
 */
#include "probe/engine/check.h"
#include "probe/net/net.h"
#include "probe/net/resolver.h"
#include "probe/programs/performance_data.h"
#include "probe/programs/programs.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

struct program_check {
	struct check *check;
	const char *name; /* of the program: the monitor's target */
	struct resolver_query *query;
	struct program_run run;
};

/* ---- how it ended */

static void evaluate_exit_status(struct check *check, int status, const char *text)
{
	static const enum reason reasons[] = {
		REASON_OK, REASON_OK, REASON_PROGRAM_CRITICAL, REASON_INTERNAL_PROGRAM_UNKNOWN};
	if (status < 0 || status > 3) {
		check_end(check, REASON_INTERNAL_PROGRAM_STATUS,
			"exit status %d; only 0 to 3 are defined%s%s", status,
			text[0] != '\0' ? ": " : "", text);
		return;
	}
	if (status == 1)
		check_cross(check, THRESHOLD_VALUE, SEVERITY_WARNING, REASON_PROGRAM_WARNING, "%s",
			text[0] != '\0' ? text : reason_text_en(REASON_PROGRAM_WARNING));
	check_end(check, reasons[status], "%s",
		text[0] != '\0' ? text : reason_text_en(reasons[status]));
}

/* The file may exist, but not be executable for this probe. */
static void report_not_started(struct program_check *p, int error)
{
	check_end(p->check, REASON_INTERNAL_PROGRAM_MISSING, "%.64s could not be started: %s",
		p->name, strerror(error));
}

static void report_no_sandbox(struct check *check, int error)
{
	check_end(check, REASON_INTERNAL_PERMISSION,
		"programs are disabled, because they cannot be isolated from this probe's secrets (Landlock): %s",
		strerror(error));
}

static void report_program_timeout(struct program_check *p, const char *text)
{
	struct check *check = p->check;
	int64_t ran_us = clock_now_us() - p->run.began_at_us,
		waited_us = p->run.began_at_us - check->started_at_us;
	if (ran_us < waited_us)
		check_end(check, REASON_INTERNAL_OVERLOAD,
			"other programs were running for %lld ms, and too little time was left for "
			"%.64s",
			(long long)waited_us / 1000, p->name);
	else
		check_end(check, REASON_PROGRAM_TIMEOUT, "%.64s was killed after %lld ms%s%s",
			p->name, (long long)ran_us / 1000,
			text[0] != '\0' ? "; its output so far: " : "", text);
}

static void evaluate_program_end(
	struct program_check *p, const struct program_outcome *a, const char *text)
{
	struct check *check = p->check;
	switch (a->end) {
	case PROGRAM_EXITED:
		evaluate_exit_status(check, a->number, text);
		return;
	case PROGRAM_KILLED:
		check_end(check, REASON_INTERNAL_PROGRAM_KILLED,
			"%.64s was killed by signal %d (%s)", p->name, a->number,
			strsignal(a->number));
		return;
	case PROGRAM_TIMED_OUT:
		report_program_timeout(p, text);
		return;
	case PROGRAM_OUTPUT_EXCEEDED:
		check_end(check, REASON_INTERNAL_PROGRAM_OUTPUT, "%.64s wrote more than %d KiB",
			p->name, PROGRAM_OUTPUT_BYTES / 1024);
		return;
	case PROGRAM_NOT_STARTED:
		report_not_started(p, a->number);
		return;
	case PROGRAM_NO_SANDBOX:
		report_no_sandbox(check, a->number);
	}
}

static void on_end(void *arg, const struct program_outcome *answer)
{
	struct program_check *p = arg;
	if (p->check->ended)
		return;
	if (answer == NULL) {
		check_end(p->check, REASON_INTERNAL_ERROR,
			"the process that runs programs has failed");
		return;
	}
	char *text = performance_data_text(answer->output, answer->output_bytes);
	if (answer->end == PROGRAM_EXITED)
		performance_data_read(
			answer->output, answer->output_bytes, &p->check->result.measures);
	check_trace(p->check, "%s has ended", p->name);
	evaluate_program_end(p, answer, text);
	free(text);
}

/* ---- its start */

/* ADDRESS has no brackets; NULL: the monitor names no host. */
static void start_program(
	struct program_check *p, const struct program *program, const char *address)
{
	struct check *check = p->check;
	const struct request *request = check->monitor->request;
	struct program_values values = {
		.host = request->host, .address = address, .arguments = &request->arguments};
	char why[PROGRAM_WHY_SIZE];
	struct strings command;
	if (program_make_command(program, &values, &command, why) == -1) {
		check_end(check, REASON_INTERNAL_POLICY, "%s", why);
		return;
	}
	int64_t until_us = clock_now_us() + program->timeout_ms * 1000;
	for (size_t i = 0; i < command.n; i++)
		check_trace(check, "argument %zu: %s", i, command.item[i]);
	program_run_start(&p->run, engine_programs(check->engine), &command,
		until_us < check->deadline_at_us ? until_us : check->deadline_at_us, on_end, p);
}

/* The configuration may have been reloaded since the check began. */
static const struct program *find_program(const struct program_check *p)
{
	struct programs *programs = engine_programs(p->check->engine);
	const struct program *found = programs != NULL ? programs_named(programs, p->name) : NULL;
	if (found == NULL)
		check_end(p->check, REASON_INTERNAL_POLICY, "this probe has no program '%.64s'",
			p->name);
	return found;
}

/* The first address with a route; if none has one, the program will say so. */
static const struct sockaddr *choose_routable_address(const struct addresses *permitted)
{
	for (int i = 0; i < permitted->n; i++)
		if (net_has_route((const struct sockaddr *)&permitted->item[i]))
			return (const struct sockaddr *)&permitted->item[i];
	return (const struct sockaddr *)&permitted->item[0];
}

static void on_resolved(void *arg, enum reason reason, const struct addresses *found)
{
	struct program_check *p = arg;
	struct check *check = p->check;
	struct addresses permitted;
	char detail[RESULT_DETAIL_MAX_BYTES], text[NET_ADDRESS_SIZE];
	struct check_way way = {.host = check->monitor->request->host};
	p->query = NULL;
	check->result.phases.resolve_us = clock_now_us() - check->started_at_us;
	if (reason != REASON_OK) {
		check_end(check, reason, "%.100s: %s", way.host, reason_text_en(reason));
		return;
	}
	reason = check_police(check, &way, found, &permitted, detail);
	if (reason != REASON_OK) {
		check_end(check, reason, "%s", detail);
		return;
	}
	net_format(choose_routable_address(&permitted), text);
	mem_set(&check->result.address, text);
	const struct program *program = find_program(p);
	if (program != NULL)
		start_program(p, program, text);
}

static void program_start(struct check *check)
{
	struct program_check *p = check->state;
	const char *host = check->monitor->request->host;
	p->check = check;
	p->name = check->monitor->target;
	const struct program *program = find_program(p);
	if (program == NULL)
		return;
	if (host == NULL) {
		start_program(p, program, NULL);
		return;
	}
	check_trace_lookup(check, host);
	p->query = resolver_find_within(engine_resolver(check->engine), host, check->family,
		check->monitor->timeout_ms, on_resolved, p);
}

static void program_stop(struct check *check)
{
	struct program_check *p = check->state;
	if (p->query != NULL)
		resolver_cancel(p->query);
	program_run_stop(&p->run);
}

/* The supervisor normally kills the program a little earlier, and reports more details. */
static enum reason program_expired(struct check *check)
{
	struct program_check *p = check->state;
	if (p->query != NULL)
		return resolver_expired(p->query);
	if (p->run.began_at_us == 0) {
		check_end(check, REASON_INTERNAL_OVERLOAD, "too many other programs were running");
		return REASON_INTERNAL_OVERLOAD;
	}
	return REASON_PROGRAM_TIMEOUT;
}

const struct check_type check_program = {
	.kind = CHECK_PROGRAM,
	.state_bytes = sizeof(struct program_check),
	/* A plugin in C, and its supervisor; the kernel ends programs first when memory is
	 * short. */
	.memory_kib = 6 * 1024,
	.start = program_start,
	.stop = program_stop,
	.expired = program_expired,
};
