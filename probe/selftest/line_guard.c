// SPDX-License-Identifier: MIT
#include "probe/selftest/line_guard.h"

#include "probe/selftest/held.h"
#include "proto/base/clock.h"
#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A zone is dropped when no target has had it for longer than the longest interval. */
#define ZONE_KEPT_MS (25 * INT64_C(3600000))
#define FILE_SIZE    (CONTROL_ZONES * LINE_ZONE_SIZE + 1)
#define FAULT        "the probe's own line is down: its control query, which worked before, fails too"

struct line_guard {
	struct resolver *resolver;
	struct line_guard_hooks hooks;
	struct line line;
	enum self_test reported;
	struct zone {
		char name[LINE_ZONE_SIZE];
		int64_t seen_at_ms;
	} zone[CONTROL_ZONES];
	int n_zones;
	char *path;
	char saved[FILE_SIZE]; /* the content of the file */
	struct held held;
	struct control_query query;
	struct timer next;
	bool enabled, running;
	bool urgent; /* the next query is not to wait for its time */
};

/* ---- zones */

static void note_zone(struct line_guard *g, const char *name, int64_t now_ms)
{
	int i = 0;
	while (i < g->n_zones && strcmp(g->zone[i].name, name) != 0)
		i++;
	if (i == CONTROL_ZONES)
		return;
	if (i == g->n_zones) {
		snprintf(g->zone[g->n_zones++].name, LINE_ZONE_SIZE, "%s", name);
		g->urgent = true;
	}
	g->zone[i].seen_at_ms = now_ms;
}

static void drop_old_zones(struct line_guard *g, int64_t now_ms)
{
	for (int i = g->n_zones - 1; i >= 0; i--)
		if (now_ms - g->zone[i].seen_at_ms > ZONE_KEPT_MS)
			g->zone[i] = g->zone[--g->n_zones];
	if (g->n_zones == 0)
		g->line = LINE_NEW;
}

static void load(struct line_guard *g)
{
	char *text = file_read_text(g->path, O_NONBLOCK, FILE_SIZE), *rest;
	if (text == NULL)
		return;
	snprintf(g->saved, sizeof g->saved, "%s", text);
	for (char *name = strtok_r(text, "\n", &rest); name; name = strtok_r(NULL, "\n", &rest))
		if (name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-")] == '\0' &&
			strlen(name) < LINE_ZONE_SIZE)
			note_zone(g, name, clock_now_ms());
	g->line.proven = g->n_zones > 0;
	free(text);
}

static void save(struct line_guard *g)
{
	char text[FILE_SIZE] = "";
	size_t n = 0;
	for (int i = 0; i < g->n_zones; i++)
		n += (size_t)snprintf(text + n, sizeof text - n, "%s\n", g->zone[i].name);
	if (strcmp(text, g->saved) == 0)
		return;
	memcpy(g->saved, text, sizeof text);
	/* Waiting for the disk would delay the running checks. */
	if (file_replace_text(g->path, text, 0600, FILE_NO_SYNC) == -1)
		log_warning("probe.line file=%s error=%s", log_quote(g->path),
			log_quote(strerror(errno)));
}

/* ---- queries */

enum self_test line_guard_state(const struct line_guard *g)
{
	return g->reported;
}

static void report(struct line_guard *g)
{
	enum self_test now = g->enabled ? line_state(&g->line) : SELF_NOT_JUDGED;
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

static void plan(struct line_guard *g)
{
	if (g->running || !g->enabled || g->n_zones == 0)
		return;
	int64_t wait_ms = g->urgent || g->held.n > 0
				  ? 0
				  : g->line.tested_at_ms + line_pause_ms(&g->line) - clock_now_ms();
	timer_set(&g->next, wait_ms > 0 ? wait_ms : 0);
}

static void start_cb(void *arg)
{
	struct line_guard *g = arg;
	const char *zones[CONTROL_ZONES];
	for (int i = 0; i < g->n_zones; i++)
		zones[i] = g->zone[i].name;
	g->running = true;
	g->urgent = false;
	control_query_start_below(&g->query, g->resolver, zones, g->n_zones);
}

static void outcome_cb(void *arg, const struct control_outcome *outcome)
{
	struct line_guard *g = arg;
	g->running = false;
	line_tested(&g->line, outcome->reason == REASON_OK, g->query.began_at_ms);
	held_release_begun(&g->held, g->query.began_at_ms + LINE_FRESH_MS);
	if (outcome->reason == REASON_OK && g->held.n == 0) {
		drop_old_zones(g, clock_now_ms());
		save(g);
	}
	report(g);
	plan(g);
}

/* ---- results */

static void release_cb(void *arg, struct job *job, struct result *take, int64_t ended_at_ms)
{
	struct line_guard *g = arg;
	bool discards = g->enabled && line_discards(&g->line, job->monitor, take,
					      ended_at_ms - take->duration_ms);
	g->hooks.judged(g->hooks.arg, job, take, ended_at_ms, discards ? FAULT : NULL);
}

void line_guard_take(
	struct line_guard *g, struct job *job, struct result *take, int64_t ended_at_ms)
{
	int64_t began_at_ms = ended_at_ms - take->duration_ms;
	char zone[LINE_ZONE_SIZE];
	if (g->enabled && line_zone(job->monitor, take, zone))
		note_zone(g, zone, ended_at_ms);
	g->urgent |= line_note(&g->line, job->monitor, take, began_at_ms);
	if (g->enabled && line_awaits(&g->line, job->monitor, take, began_at_ms))
		held_add(&g->held, job, take, ended_at_ms);
	else
		release_cb(g, job, take, ended_at_ms);
	report(g);
	if (g->urgent || g->held.n > 0)
		plan(g);
}

void line_guard_flush(struct line_guard *g)
{
	held_release(&g->held, INT64_MAX);
}

/* ---- the whole */

void line_guard_enable(struct line_guard *g, bool enabled)
{
	g->enabled = enabled;
	g->urgent = true; /* the name servers may have changed, too */
	timer_stop(&g->next);
	if (!enabled)
		line_guard_flush(g);
	report(g);
	plan(g);
}

struct line_guard *line_guard_new(struct loop *loop, struct resolver *resolver,
	const char *state_dir, const struct line_guard_hooks *hooks)
{
	struct line_guard *g = mem_alloc(sizeof *g);
	*g = (struct line_guard){.resolver = resolver,
		.hooks = *hooks,
		.line = LINE_NEW,
		.path = mem_printf("%s/line", state_dir),
		.held = {.release = release_cb, .arg = g}};
	control_query_init(&g->query, loop, outcome_cb, g);
	timer_init(&g->next, loop, start_cb, g);
	load(g);
	return g;
}

void line_guard_free(struct line_guard *g)
{
	if (g == NULL)
		return;
	control_query_clear(&g->query);
	timer_clear(&g->next);
	held_clear(&g->held);
	free(g->path);
	free(g);
}
