// SPDX-License-Identifier: MIT
#include "tests/whole/driver.h"

#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "tests/whole/client.h"
#include "tests/whole/last_mile/calls.h"
#include "tests/whole/machine.h"
#include "tests/whole/people.h"
#include "tests/whole/program.h"
#include "tests/whole/recipients.h"
#include "tests/whole/record.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define HANG_S 300 /* of real time */

/* The memory that all processes of a play share. */
static struct play {
	const struct history *h;
	unsigned options;
	struct world world;
	int next;            /* the index of the next action */
	int crash;           /* that of a crash which waits for a message; -1: there is none */
	struct action ended; /* the action that has ended the last run */
	int backups;
	bool over;
	char tokens[PROBES_MAX][PROBES_TOKEN_SIZE];
} * play;

static void note(int index, json_t *saw)
{
	struct action a = play->h->action[index];

	a.at_s = (int)(machine_now_ms() / 1000);
	world_apply(&play->world, &a);
	record_action(index, saw);
	if (a.verb >= DO_STOP)
		play->ended = a;
}

/* ---- in the coordinator's process */

static void run_until(struct loop *loop, int until_s)
{
	static int64_t job_at_ms;

	while (machine_now_ms() < until_s * INT64_C(1000)) {
		if (play->world.with[WITH_JOB] && machine_now_ms() >= job_at_ms) {
			job_at_ms = machine_now_ms() + INTERVAL_S * 1000;
			people_run_job(&play->world);
		}
		machine_step(loop, play->world.with[WITH_JOB] && job_at_ms < until_s * INT64_C(1000)
					   ? job_at_ms
					   : until_s * INT64_C(1000));
		calls_go_on();
		if (play->crash != -1 && recipients_are_busy()) {
			note(play->crash, NULL);
			_exit(0);
		}
	}
}

/* Returns whether the coordinator goes on. */
static bool act(int index)
{
	const struct action *a = &play->h->action[index];

	if (!world_allows(&play->world, a))
		return true;
	if (a->verb == DO_CRASH) {
		play->crash = index;
	} else if (a->verb == DO_STALL) {
		note(index, NULL);
		machine_stall(a->value);
	} else if (a->verb <= DO_PROBE) {
		note(index, NULL);
		probes_follow();
	} else if (a->verb == DO_PAGER) { /* the pager can get requests before the response */
		const struct world before = play->world;
		note(index, NULL);
		json_decref(people_act(&before, a));
	} else if (a->verb < DO_STOP) {
		json_t *saw = people_act(&play->world, a);
		if (saw)
			note(index, saw);
	} else if (a->verb != DO_RESTORE || play->world.has_backup) {
		note(index, NULL);
		if (a->verb == DO_KILL)
			_exit(0);
		return false;
	}
	return true;
}

/* Dead letters are errors, but in the last mile and for removed pagers they are expected. */
static bool drop_dead_letter(int priority UNUSED, const char *line)
{
	return strstr(line, "notify.dead");
}

void driver_run_loop(struct loop *loop)
{
	const struct history *h = play->h;
	bool runs = true;

	if ((play->world.with[WITH_PEOPLE] || play->world.with[WITH_INCIDENTS]) &&
		!(play->options & PLAY_LOGS))
		log_set_sink(drop_dead_letter);
	recipients_start(loop, &play->world);
	calls_start(loop, &play->world);
	client_start(loop);
	if (!play->tokens[0][0])
		people_install(&play->world, play->tokens);
	probes_start(loop, &play->world, play->tokens);
	while (runs && play->next < h->n) {
		run_until(loop, h->action[play->next].at_s);
		runs = act(play->next++);
	}
	if (runs)
		run_until(loop, h->end_s);
	play->over = runs;
	calls_stop();
	probes_stop();
}

/* ---- between its runs */

/* Runs `quorate-coordinator WORDS`. Only the last run ends with exit(), because the search for leaks is slow. */
static bool run_program(char *words)
{
	char *argv[8] = {(char[]){"quorate-coordinator"}};
	int argc = 1, status;
	pid_t pid = fork();

	ensure(pid != -1);
	if (pid > 0)
		return waitpid(pid, &status, 0) == pid && status == 0;
	alarm(HANG_S);
	ensure(freopen("/dev/null", "w", stdout));
	for (char *word = strtok(words, " "); word; word = strtok(NULL, " "))
		argv[argc++] = word;
	status = coordinator_main(argc, argv);
	if (play->over && play->options & PLAY_FINDS_LEAKS)
		exit(status);
	_exit(status);
}

static void write_configuration(bool logs)
{
	FILE *out = fopen("coordinator.yml", "w");
	char here[PATH_MAX];

	ensure(out && getcwd(here, sizeof(here)));
	fprintf(out,
		"state_dir: %s/" STATE_DIR "\nlog_level: %s\n"
		"channels: [{name: log, webhook: '" RECIPIENTS_URL "log'}]\n",
		here, logs ? "info" : "error");
	fprintf(out, "wake_after: %ds\n",
		play->world.with[WITH_WAKE_AFTER] || play->world.with[WITH_GUARANTEES]
			? play->world.given[GIVEN_WAKE_AFTER_S]
			: 0);
	ensure(fclose(out) == 0);
}

static bool back_up_or_restore(void)
{
	char words[128];

	if (play->ended.verb == DO_BACKUP) {
		snprintf(words, sizeof(words), "backup -c coordinator.yml backup-%d",
			++play->backups);
		return run_program(words);
	}
	if (play->ended.verb != DO_RESTORE)
		return true;
	snprintf(words, sizeof(words), "restore -c coordinator.yml --replace backup-%d",
		play->backups);
	if (!run_program(words))
		return false;
	snprintf(words, sizeof(words), "replaced-%d", play->next);
	return rename(STATE_DIR "/before-restore", words) == 0;
}

static void wait_for_start(void)
{
	const struct history *h = play->h;

	for (; play->next < h->n && h->action[play->next].at_s < play->world.started_s;
		play->next++) {
		machine_boot(world_origin_wall_ms(), h->action[play->next].at_s);
		if (h->action[play->next].verb <= DO_PROBE &&
			world_allows(&play->world, &h->action[play->next]))
			note(play->next, NULL);
	}
}

bool driver_play(const struct history *h, unsigned options)
{
	play = mmap(NULL, sizeof(*play), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	ensure(play != MAP_FAILED);
	play->h = h;
	play->options = options;
	world_begin(&play->world, h);
	machine_seed_by_time(play->world.given[GIVEN_SEED]);
	write_configuration(options & PLAY_LOGS);
	while (play->world.started_s <= h->end_s) {
		play->crash = -1;
		machine_boot(world_origin_wall_ms(), play->world.started_s);
		if (!run_program((char[]){"-c coordinator.yml"}))
			return false;
		if (play->over)
			break;
		machine_boot(world_origin_wall_ms(), play->ended.at_s + 1);
		if (!back_up_or_restore())
			return false;
		wait_for_start();
	}
	return true;
}
