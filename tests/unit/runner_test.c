// SPDX-License-Identifier: MIT
/* The programs that `quorate alert follow --exec` runs. They are shell scripts here, which write down what they get. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "cli/commands/runner.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static char folder[] = "/tmp/runner-XXXXXX";
static char notes[4000]; /* one line each */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void note(void *arg UNUSED, const char *subject, const char *type, const char *what)
{
	pthread_mutex_lock(&lock);
	size_t n = strlen(notes);
	snprintf(notes + n, sizeof(notes) - n, "%s %s: %s\n", subject, type, what);
	pthread_mutex_unlock(&lock);
}

/* A program with the shell script TEXT; the caller frees its path. */
static char *make_program(const char *text)
{
	char *path = mem_printf("%s/program", folder);
	FILE *file = fopen(path, "we");
	assert_non_null(file);
	fprintf(file, "#!/bin/sh\ncd %s\n%s\n", folder, text);
	assert_int_equal(fclose(file), 0);
	assert_int_equal(chmod(path, 0700), 0);
	return path;
}

static const char *read_log(void)
{
	static char text[4000];
	char *path = mem_printf("%s/log", folder);
	FILE *file = fopen(path, "re");
	text[file ? fread(text, 1, sizeof(text) - 1, file) : 0] = '\0';
	if (file)
		fclose(file);
	free(path);
	return text;
}

static int setup(void **state UNUSED)
{
	char *path = mem_printf("%s/log", folder);
	(void)unlink(path);
	free(path);
	notes[0] = '\0';
	return 0;
}

/* A second program at the same time would find the folder "busy". */
#define ALONE "mkdir busy || echo 'not alone' >>log\n"

static void one_runs_at_a_time_and_three_in_all(void **state UNUSED)
{
	char *program = make_program(
		ALONE "cat >>log; echo \" ${QUORATE_API_KEY-none}\" >>log\nrmdir busy");
	struct runner *r = runner_new(program, &runner_limits_standard, note, NULL);
	assert_int_equal(setenv("QUORATE_API_KEY", "secret", 1), 0);
	for (char id[] = "1"; id[0] <= '4'; id[0]++)
		runner_add(r, "shop", "down", "opened", id);
	runner_add(r, "shop", "down", "closed", "5");
	runner_add(r, "shop", "slow", "opened", "6");
	runner_end(r);
	assert_string_equal(read_log(), "1 none\n2 none\n3 none\n5 none\n6 none\n");
	assert_string_equal(notes, "shop opened: the program has reached its rate limit, and is "
				   "paused\n");
	free(program);
}

/* Each program waits for the other one, so both run at the same time. */
static void different_subjects_do_not_wait(void **state UNUSED)
{
	char *program = make_program("read -r me other; mkfifo $me $other 2>/dev/null\n"
				     "if [ $me = a ]; then echo x >b; else read -r x <b; fi\n"
				     "echo done >>log");
	struct runner *r = runner_new(program, &runner_limits_standard, note, NULL);
	runner_add(r, "shop", "down", "opened", "a b\n");
	runner_add(r, "pay", "down", "opened", "b a\n");
	runner_end(r);
	assert_string_equal(read_log(), "done\ndone\n");
	free(program);
}

static void after_the_period_it_runs_again(void **state UNUSED)
{
	static const struct runner_limits limits = {1, 300};
	char *program = make_program("echo run >>log");
	struct runner *r = runner_new(program, &limits, note, NULL);
	int64_t began_at_ms = clock_now_ms(), until_ms = began_at_ms + 20000;
	while (strcmp(read_log(), "run\nrun\n") != 0 && clock_now_ms() < until_ms) {
		runner_add(r, "shop", "down", "opened", "");
		struct timespec turn = {.tv_nsec = 10000000};
		nanosleep(&turn, NULL);
	}
	assert_true(clock_now_ms() - began_at_ms >= 300);
	runner_end(r);
	assert_true(strncmp(read_log(), "run\nrun\n", 8) == 0);
	assert_non_null(strstr(notes, "rate limit"));
	free(program);
}

static void failures_are_told(void **state UNUSED)
{
	char *program = make_program("exit 3");
	struct runner *r = runner_new(program, &runner_limits_standard, note, NULL);
	runner_add(r, "shop", "down", "opened", "");
	runner_end(r);
	r = runner_new("/nowhere/program", &runner_limits_standard, note, NULL);
	runner_add(r, "shop", "down", "opened", "");
	runner_end(r);
	assert_string_equal(notes,
		"shop opened: the program exited with status 3\n"
		"shop opened: cannot run the program: No such file or directory\n");
	free(program);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(one_runs_at_a_time_and_three_in_all, setup),
		cmocka_unit_test_setup(different_subjects_do_not_wait, setup),
		cmocka_unit_test_setup(after_the_period_it_runs_again, setup),
		cmocka_unit_test_setup(failures_are_told, setup),
	};
	if (!mkdtemp(folder))
		return 1;
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	char *remove = mem_printf("rm -r %s", folder);
	failed += system(remove) != 0;
	free(remove);
	return failed;
}
