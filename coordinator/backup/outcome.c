// SPDX-License-Identifier: MIT
#include "coordinator/backup/outcome.h"

#include "coordinator/backup/backup.h"
#include "proto/base/thread_task.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/tick.h"
#include "quorate/duration.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define RECORD       "last-backup"
#define MISSING_MS   (3 * DAY_MS) /* a machine may be off over a weekend */
#define LOOK_EACH_MS 10000

static json_t *read_record(const char *state_dir)
{
	char *path = mem_printf("%s/" RECORD, state_dir);
	json_t *record = json_load_file(path, 0, NULL);

	free(path);
	return record;
}

void backup_outcome_write(const char *state_dir, int64_t now_wall_ms, const char *problem)
{
	char *path = mem_printf("%s/" RECORD, state_dir);
	json_t *record = read_record(state_dir);
	char now[TIME_TEXT_SIZE];

	if (!json_is_object(record)) {
		json_decref(record);
		record = json_object();
	}
	time_format(now_wall_ms, now);
	json_object_set_new(record, problem ? "failed_at" : "succeeded_at", json_string(now));
	json_object_set_new(record, "problem", problem ? json_string(problem) : json_null());
	char *text = dump_json(record, JSON_INDENT(1));
	/* The coordinator has to be able to read what root writes. */
	if (file_replace_text(path, text, 0600, FILE_FOLDER_OWNER) == -1)
		(void)backup_fail_file(path);
	json_decref(record);
	free(text);
	free(path);
}

static int64_t time_of(const json_t *record, const char *key)
{
	int64_t wall_ms;

	return time_parse(value_text(record, key, ""), &wall_ms) == 0 ? wall_ms : 0;
}

char *backup_outcome_problem(const char *state_dir, int64_t now_wall_ms)
{
	json_t *record = read_record(state_dir);
	const char *problem = value_text(record, "problem", NULL);
	int64_t succeeded_wall_ms = time_of(record, "succeeded_at");
	char *path = mem_printf("%s/" RECORD, state_dir), *words = NULL;

	if (!record && backup_is_there(path))
		words = mem_printf(
			"%s is damaged or unreadable, so the age of the newest backup is unknown; "
			"the next backup with --keep writes it again",
			path);
	else if (problem)
		words = mem_printf("the backup of %.10s failed: %s",
			value_text(record, "failed_at", "?"), problem);
	else if (succeeded_wall_ms && now_wall_ms - succeeded_wall_ms > MISSING_MS)
		words = mem_printf("no backup was made since %.10s: systemctl status "
				   "quorate-coordinator-backup.timer, or docker compose ps backup",
			value_text(record, "succeeded_at", "?"));
	json_decref(record);
	free(path);
	return words;
}

/* ---- in the coordinator */

static void read_problem(void *arg)
{
	struct backup_watch *w = arg;

	w->found = backup_outcome_problem(w->state_dir, clock_wall_ms());
}

static void take_problem(void *arg)
{
	struct backup_watch *w = arg;
	char *problem = w->found;

	w->found = NULL;
	w->reading = NULL;
	tick_set(&w->timer, LOOK_EACH_MS);
	if (text_same(problem, w->problem)) {
		free(problem);
		return;
	}
	if (problem)
		log_warning("backup.trouble why=%s", log_quote(problem));
	else
		log_info("backup.works");
	free(w->problem);
	w->problem = problem;
	w->fn(w->arg, problem);
}

/* A thread reads the file, because a disk that hangs must not stop the loop. */
static void look(void *arg)
{
	struct backup_watch *w = arg;

	w->reading = thread_task_start(w->loop, read_problem, take_problem, w);
}

void backup_watch_start(struct backup_watch *w, struct loop *loop, const char *state_dir,
	backup_trouble_fn fn, void *arg)
{
	*w = (struct backup_watch){
		.loop = loop, .state_dir = mem_strdup(state_dir), .fn = fn, .arg = arg};
	timer_init(&w->timer, loop, look, w);
	timer_set(&w->timer, 0);
}

void backup_watch_stop(struct backup_watch *w)
{
	timer_clear(&w->timer);
	if (w->reading)
		thread_task_join(w->reading);
	free(w->found);
	free(w->problem);
	free(w->state_dir);
}
