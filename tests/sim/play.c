// SPDX-License-Identifier: MIT
/* All runs of the coordinator are in one process, so that the probes can outlive them. */
#include "tests/sim/play.h"

#include "proto/base/mem.h"
#include "tests/sim/inbox.h"
#include "tests/sim/probes.h"
#include "tests/sim/user.h"
#include "tests/whole/client.h"
#include "tests/whole/machine.h"
#include "tests/whole/program.h"

#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#define ORIGIN_WALL_MS INT64_C(1767606400000) /* 2026-01-05 09:46:40 UTC */
#define JOIN_MS        100                    /* the probes connect before the monitors are added */
#define STALL_S        3                      /* long enough for a hold */

static struct {
	const struct scn *s;
	uint64_t seed;
	struct outcome *out;
	struct loop *loop;   /* the coordinator's; NULL: it is away */
	int64_t start_at_ms; /* of its next run */
	bool is_installed, is_over;
	int next; /* the index of the next step */
	bool has_looked[SCN_EXPECTS_MAX];
} game;

static void run_until(int64_t until_ms)
{
	while (machine_now_ms() < until_ms) {
		machine_step(game.loop, until_ms);
		probes_take_instant_replies();
	}
}

static int probe_of(const struct scn_step *step)
{
	if (step->role == ROLE_PROBE)
		return step->probe;
	ensure(game.loop);
	json_t *explanation = setup_explain(0);
	int probe = step->probe;
	while (probe < game.s->probes &&
		!setup_entry(explanation, "votes", probe) == (step->role == ROLE_VOTER))
		probe += game.s->regions;
	json_decref(explanation);
	ensure(probe < game.s->probes);
	return probe;
}

static void take_step(struct scn_step step)
{
	switch (step.what) {
	case AT_RESTART:
		ensure(game.loop);
		game.start_at_ms = step.at_ms + step.duration_ms;
		break;
	case AT_HOLD:
		machine_stall(STALL_S);
		break;
	case AT_REVISE:
	case AT_MAINTENANCE:
		ensure(game.loop);
		for (int m = 0; m < game.s->n_monitors; m++) {
			if (step.monitor != SCN_ALL && step.monitor != m)
				continue;
			if (step.what == AT_REVISE)
				setup_revise(m);
			else
				setup_maintain(m, step.duration_ms);
		}
		break;
	default:
		step.probe = probe_of(&step);
		probes_take_step(&step);
	}
}

/* The stall precedes the hold. */
static int64_t next_step_at_ms(void)
{
	const struct scn_step *step = &game.s->step[game.next];

	if (game.next == game.s->n_steps)
		return INT64_MAX;
	return step->at_ms - (step->what == AT_HOLD ? STALL_S * 1000 : 0);
}

/* The earliest expectation that still needs a look at the API; NULL: there is none. */
static const struct scn_expect *next_look(void)
{
	const struct scn_expect *first = NULL;

	for (int i = 0; i < game.s->n_expects; i++) {
		const struct scn_expect *e = &game.s->expect[i];
		if (!game.has_looked[i] && (!first || e->at_ms < first->at_ms) &&
			(e->what == EXPECT_STATE || e->what == EXPECT_SEAT ||
				e->what == EXPECT_QUARANTINE))
			first = e;
	}
	return first;
}

/* Goes on until UNTIL_MS, or until the coordinator is to stop. While it is away, it shows nothing that is expected. */
static void proceed(int64_t until_ms)
{
	for (;;) {
		const struct scn_expect *e = next_look();
		int64_t step_ms = next_step_at_ms(), look_ms = e ? e->at_ms : INT64_MAX;
		if (step_ms > until_ms && look_ms > until_ms)
			break;
		run_until(step_ms <= look_ms ? step_ms : look_ms);
		if (e && look_ms < step_ms) {
			game.has_looked[e - game.s->expect] = true;
			if (game.loop)
				outcome_look(e);
			continue;
		}
		const struct scn_step *step = &game.s->step[game.next++];
		if (step->words)
			user_take_step(game.loop, game.s, step, game.out);
		else if (step->what >= AT_CHANNELS_FAIL && step->what <= AT_CHANNELS_WORK)
			inbox_set_status(step->what == AT_CHANNELS_WORK  ? 200
					 : step->what == AT_CHANNELS_ERR ? 503
									 : 0);
		else
			take_step(*step);
		if (step->what == AT_RESTART)
			return;
	}
	run_until(until_ms);
	game.is_over = until_ms == game.s->end_ms;
}

static void install(void)
{
	probes_start(game.s, game.seed, setup_add_probes(game.s, game.seed), game.out);
	probes_set_coordinator(true);
	proceed(JOIN_MS);
	setup_add_monitors();
	game.is_installed = true;
}

void driver_run_loop(struct loop *loop)
{
	game.loop = loop;
	client_start(loop);
	inbox_start(loop);
	if (game.is_installed)
		probes_set_coordinator(true);
	else
		install();
	proceed(game.s->end_ms);
	probes_set_coordinator(false);
	outcome_pause();
	game.loop = NULL;
}

void play(const struct scn *s, uint64_t seed, bool verbose, struct outcome *out)
{
	char *argv[] = {(char[]){"quorate-coordinator"}, (char[]){"-ccoordinator.yml"}, NULL};
	FILE *conf = fopen("coordinator.yml", "w");
	char here[PATH_MAX];

	ensure(conf && getcwd(here, sizeof(here)));
	fprintf(conf, "state_dir: %s/" STATE_DIR "\nlog_level: %s\n", here,
		verbose ? "info" : "error");
	if (s->has_webhook)
		fputs("channels: [{name: ops, webhook: '" INBOX_URL "ops'}]\n", conf);
	ensure(fclose(conf) == 0);
	game.s = s;
	game.seed = seed;
	game.out = out;
	machine_boot(ORIGIN_WALL_MS, 0);
	outcome_begin(s, out);
	while (!game.is_over) {
		optind = 0;
		ensure(coordinator_main(2, argv) == 0);
		if (!game.is_over)
			proceed(game.start_at_ms < s->end_ms ? game.start_at_ms : s->end_ms);
	}
	probes_stop();
	inbox_clear();
}
