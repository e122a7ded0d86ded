// SPDX-License-Identifier: MIT
#include "probe/selftest/connectivity_guard.h"

#include "probe/selftest/held.h"
#include "proto/base/clock.h"
#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

/* The queries end when no check has used the line for longer than the longest interval. */
#define UNUSED_MS (25 * INT64_C(3600000))
/* The file lists the zones of the query. Those of 0.4.0 can be local ones, which prove nothing. */
#define PROOF     "com\norg\n"
#define FILE_SIZE 256
#define FAULT     "the probe's own line is down: its control query, which worked before, fails too"

struct connectivity_guard {
	struct resolver *resolver;
	struct connectivity_guard_hooks hooks;
	struct connectivity line;
	enum self_test reported;
	bool is_used, is_saved;
	int64_t used_at_ms;
	char *path;
	struct held held;
	struct control_query query;
	struct timer next;
	bool enabled, running;
	bool urgent; /* the next query is not to wait for its time */
};

/* ---- the file */

static void load(struct connectivity_guard *g)
{
	char *text = file_read_text(g->path, O_NONBLOCK, FILE_SIZE), *rest;
	if (text == NULL)
		return;
	for (char *zone = strtok_r(text, "\n", &rest); zone; zone = strtok_r(NULL, "\n", &rest))
		g->line.proven |= strcmp(zone, "com") == 0 || strcmp(zone, "org") == 0;
	g->is_used = g->is_saved = g->line.proven;
	g->used_at_ms = clock_now_ms();
	free(text);
}

static void save(struct connectivity_guard *g)
{
	if (g->is_saved == g->line.proven)
		return;
	g->is_saved = g->line.proven;
	/* Waiting for the disk would delay the running checks. */
	if (file_replace_text(g->path, g->line.proven ? PROOF : "", 0600, FILE_NO_SYNC) == -1)
		log_warning("probe.line file=%s error=%s", log_quote(g->path),
			log_quote(strerror(errno)));
}

/* ---- queries */

enum self_test connectivity_guard_state(const struct connectivity_guard *g)
{
	return g->reported;
}

static void report(struct connectivity_guard *g)
{
	enum self_test now = g->enabled ? connectivity_state(&g->line) : SELF_NOT_JUDGED;
	if (now == g->reported)
		return;
	g->reported = now;
	if (now == SELF_FAILED)
		log_warning("probe.self_test of=line state=failed note=\"the silence of public "
			    "targets is no vote\"");
	else
		log_info("probe.self_test of=line state=%s", self_test_names[now]);
	g->hooks.changed(g->hooks.arg);
}

static void plan(struct connectivity_guard *g)
{
	if (g->running || !g->enabled || !g->is_used)
		return;
	int64_t wait_ms =
		g->urgent || g->held.n > 0
			? 0
			: g->line.tested_at_ms + connectivity_pause_ms(&g->line) - clock_now_ms();
	timer_set(&g->next, wait_ms > 0 ? wait_ms : 0);
}

static void start_cb(void *arg)
{
	struct connectivity_guard *g = arg;
	g->running = true;
	g->urgent = false;
	control_query_start(&g->query, g->resolver);
}

static void outcome_cb(void *arg, const struct control_outcome *outcome)
{
	struct connectivity_guard *g = arg;
	g->running = false;
	connectivity_tested(&g->line, outcome->reason == REASON_OK, g->query.began_at_ms);
	held_release_begun(&g->held, g->query.began_at_ms + CONNECTIVITY_FRESH_MS);
	if (outcome->reason == REASON_OK && g->held.n == 0) {
		g->is_used = clock_now_ms() - g->used_at_ms <= UNUSED_MS;
		if (!g->is_used)
			g->line = CONNECTIVITY_NEW;
		save(g);
	}
	report(g);
	plan(g);
}

/* ---- results */

static void release_cb(void *arg, struct job *job, struct result *take, int64_t ended_at_ms)
{
	struct connectivity_guard *g = arg;
	bool discards = g->enabled && connectivity_discards(&g->line, job->monitor, take,
					      ended_at_ms - take->duration_ms);
	g->hooks.judged(g->hooks.arg, job, take, ended_at_ms, discards ? FAULT : NULL);
}

void connectivity_guard_submit(
	struct connectivity_guard *g, struct job *job, struct result *take, int64_t ended_at_ms)
{
	int64_t began_at_ms = ended_at_ms - take->duration_ms;
	if (g->enabled && connectivity_is_used(job->monitor, take)) {
		g->urgent |= !g->is_used;
		g->is_used = true;
		g->used_at_ms = ended_at_ms;
	}
	g->urgent |= connectivity_note(&g->line, job->monitor, take, began_at_ms);
	if (g->enabled && connectivity_awaits(&g->line, job->monitor, take, began_at_ms))
		held_add(&g->held, job, take, ended_at_ms);
	else
		release_cb(g, job, take, ended_at_ms);
	report(g);
	if (g->urgent || g->held.n > 0)
		plan(g);
}

void connectivity_guard_flush(struct connectivity_guard *g)
{
	held_release(&g->held, INT64_MAX);
}

/* ---- the whole */

void connectivity_guard_enable(struct connectivity_guard *g, bool enabled)
{
	g->enabled = enabled;
	g->urgent = true; /* the name servers may have changed, too */
	timer_stop(&g->next);
	if (!enabled)
		connectivity_guard_flush(g);
	report(g);
	plan(g);
}

struct connectivity_guard *connectivity_guard_new(struct loop *loop, struct resolver *resolver,
	const char *state_dir, const struct connectivity_guard_hooks *hooks)
{
	struct connectivity_guard *g = mem_alloc(sizeof *g);
	*g = (struct connectivity_guard){.resolver = resolver,
		.hooks = *hooks,
		.line = CONNECTIVITY_NEW,
		.path = mem_printf("%s/line", state_dir),
		.held = {.release = release_cb, .arg = g}};
	control_query_init(&g->query, loop, outcome_cb, g);
	timer_init(&g->next, loop, start_cb, g);
	load(g);
	return g;
}

void connectivity_guard_free(struct connectivity_guard *g)
{
	if (g == NULL)
		return;
	control_query_clear(&g->query);
	timer_clear(&g->next);
	held_clear(&g->held);
	free(g->path);
	free(g);
}
