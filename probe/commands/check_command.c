// SPDX-License-Identifier: MIT
/*
 * Runs the checks. In each turn (--count) each job runs once, several at a time (--concurrency).
 * The engine is the same as that of the probe.
 */
#include "probe/commands/check_command_internal.h"

#include "probe/engine/browsers.h"
#include "probe/engine/closing.h"
#include "probe/engine/screenshots.h"
#include "probe/net/resolver.h"
#include "probe/programs/programs.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/terminal.h"
#include "proto/monitor/monitor.h"

#include <errno.h>
#include <langinfo.h>
#include <locale.h>
#include <signal.h>
#include <string.h>

/* ---- exit statuses */

enum check_command_exit check_command_exit_of(const struct result *result)
{
	switch ((enum verdict)result->verdict) {
	case VERDICT_UP:
		return CHECK_COMMAND_UP;
	case VERDICT_WARNING:
		return CHECK_COMMAND_WARNING;
	case VERDICT_DOWN:
		return CHECK_COMMAND_DOWN;
	case VERDICT_NONE:
		break;
	}
	return CHECK_COMMAND_UNKNOWN;
}

enum check_command_exit check_command_worse(enum check_command_exit a, enum check_command_exit b)
{
	static const int rank[] = {[CHECK_COMMAND_UP] = 0,
		[CHECK_COMMAND_WARNING] = 1,
		[CHECK_COMMAND_UNKNOWN] = 2,
		[CHECK_COMMAND_DOWN] = 3};
	return rank[a] > rank[b] ? a : b;
}

static enum check_command_exit check_command_status(const struct check_command *o)
{
	enum check_command_exit worst = CHECK_COMMAND_UP;
	bool any = false;
	for (int e = CHECK_COMMAND_UP; e <= CHECK_COMMAND_UNKNOWN; e++) {
		if (o->found[e] == 0)
			continue;
		any = true;
		worst = check_command_worse(worst, (enum check_command_exit)e);
	}
	return any ? worst : CHECK_COMMAND_UNKNOWN;
}

bool check_command_is_single(const struct check_command *o)
{
	return o->n_jobs == 1 && o->count == 1;
}

static void count_time(struct check_command *o, int64_t us)
{
	o->min_us = o->timed == 0 || us < o->min_us ? us : o->min_us;
	o->max_us = o->timed == 0 || us > o->max_us ? us : o->max_us;
	o->sum_us += us;
	o->timed++;
}

static void deliver(struct check_command *o, struct job *job, struct result *result)
{
	enum check_command_exit found = check_command_exit_of(result);
	result->sequence = ++o->sequence;
	o->found[found]++;
	if (found <= CHECK_COMMAND_WARNING)
		count_time(o, result_response_us(result));
	o->form->one(o, job, result);
	if (fflush(o->out) == EOF) {
		o->unread = errno == EPIPE;
		o->stopped = true;
	}
}

/* ---- turns */

static void start_more(struct check_command *o);

static void done_cb(void *arg, struct job *job, struct result *result)
{
	struct check_command *o = arg;
	o->in_flight--;
	deliver(o, job, result);
	start_more(o);
}

/* Starts a check if the configuration allows it. Addresses and ports are left to the engine, whose
 * messages are more detailed. */
static void start(struct check_command *o, struct job *job)
{
	enum restriction restriction = bounds_check(&o->conf, &o->policy, job->monitor);
	struct result result;
	if (restriction == RESTRICTION_NONE || restriction == RESTRICTION_ADDRESS ||
		restriction == RESTRICTION_PORT) {
		o->in_flight++;
		engine_run(o->engine, job, 0, done_cb, o);
		return;
	}
	bounds_forbidden_result(&o->conf, &o->policy, &result, job, 0);
	deliver(o, job, &result);
	schema_clear(&result_schema, &result);
}

static void end_turn(struct check_command *o)
{
	int64_t next_at_ms = o->turn_began_at_ms + o->interval_ms, now_ms = clock_now_ms();
	if (++o->turn >= o->count || o->stopped)
		loop_stop(o->loop);
	else
		timer_set(&o->next_turn, next_at_ms > now_ms ? next_at_ms - now_ms : 0);
}

static void start_more(struct check_command *o)
{
	while (!o->stopped && o->next < o->n_jobs && o->in_flight < o->concurrency)
		start(o, o->job[o->next++]);
	if (o->in_flight == 0)
		end_turn(o);
}

static void begin_turn(void *arg)
{
	struct check_command *o = arg;
	o->next = 0;
	o->turn_began_at_ms = clock_now_ms();
	start_more(o);
}

/* Ends running checks. The results so far count. */
static void on_signal(void *arg, int number UNUSED)
{
	struct check_command *o = arg;
	o->stopped = true;
	loop_stop(o->loop);
}

static void on_step(void *arg, const struct check *check, const char *text)
{
	struct check_command *o = arg;
	o->form->step(o, clock_now_us() - check->started_at_us, text);
}

static void run(struct check_command *o)
{
	struct loop_signal on_int, on_term;
	loop_signal_start(&on_int, o->loop, SIGINT, on_signal, o);
	loop_signal_start(&on_term, o->loop, SIGTERM, on_signal, o);
	timer_init(&o->next_turn, o->loop, begin_turn, o);
	timer_set(&o->next_turn, 0);
	loop_run(o->loop);
	timer_clear(&o->next_turn);
	loop_signal_stop(&on_int);
	loop_signal_stop(&on_term);
}

/* Returns 0, or -1 with errno. The check's own exit status applies if the browser has taken no
 * picture. */
static int save_picture(struct check_command *o, const char *path)
{
	const struct screenshot *shot = screenshots_find(o->engine, &o->job[0]->monitor->id);
	if (shot == NULL) {
		fputs("quorate-probe: check: warning: there is no picture: the browser or the page did not respond, or shows a secret\n",
			o->err);
		return 0;
	}
	FILE *f = fopen(path, "we");
	if (f == NULL)
		return -1;
	bool is_whole = fwrite(shot->jpeg, shot->size_bytes, 1, f) == 1;
	return fclose(f) == 0 && is_whole ? 0 : -1;
}

static int check_all(struct check_command *o)
{
	struct engine_limits limits = bounds_limits(&o->conf);
	const char *picture = args_value(&o->args, "picture");
	if (picture != NULL &&
		(!check_command_is_single(o) || o->job[0]->monitor->type != CHECK_BROWSER))
		return check_command_error(
			o, "--picture: accepted with a single check of type browser");
	o->loop = loop_new();
	o->engine = engine_new(o->loop, &o->policy, &limits);
	if (o->engine == NULL)
		return check_command_error(o, "the checks could not be set up, see above");
	resolver_set_servers(engine_resolver(o->engine), &o->conf.name_servers);
	engine_set_proxies(o->engine, &o->conf.proxies);
	o->programs = bounds_open_programs(&o->conf, o->loop);
	engine_set_programs(o->engine, o->programs);
	browsers_set(engine_browsers(o->engine), o->conf.browser_socket, o->conf.browsers_at_once);
	engine_browsers(o->engine)->pictures_of_all = picture != NULL;
	if (args_has(&o->args, "explain"))
		engine_trace(o->engine, on_step, o);
	if (o->form->begin)
		o->form->begin(o);
	run(o);
	o->form->end(o);
	if (!o->unread && (fflush(o->out) == EOF || ferror(o->out)))
		return check_command_error(o, "the results could not be written");
	if (picture != NULL && save_picture(o, picture) == -1)
		return check_command_error(o, "--picture: %s: %s", picture, strerror(errno));
	return o->form == &check_command_nagios ? (int)o->plugin.worst
						: (int)check_command_status(o);
}

static void clear(struct check_command *o)
{
	if (o->engine != NULL && !o->stopped)
		closings_wait(o->engine);
	engine_free(o->engine);
	programs_free(o->programs);
	check_command_drop_jobs(o);
	check_command_drop_secrets(o);
	policy_clear(&o->policy);
	if (o->loop != NULL)
		loop_free(o->loop);
	monitor_options_free(o->options);
	aliases_free(o->aliases);
	json_decref(o->steps);
}

int check_command_main(int n, char *const *words, FILE *out, FILE *err)
{
	struct check_command o = {.out = terminal_open(out, out),
		.err = terminal_open(err, err),
		.options = monitor_options_new()};
	setlocale(LC_CTYPE, "");
	o.utf8 = strcmp(nl_langinfo(CODESET), "UTF-8") == 0;
	setlocale(LC_CTYPE, "C.UTF-8"); /* for the width of characters */
	log_set_level(LOG_LEVEL_ERROR);
	int status = check_command_parse_args(&o, n, words);
	if (status == -1)
		status = check_command_make_jobs(&o);
	if (status == -1)
		status = check_all(&o);
	clear(&o);
	terminal_close(o.out);
	terminal_close(o.err);
	return status;
}
