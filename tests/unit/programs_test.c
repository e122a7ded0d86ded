// SPDX-License-Identifier: MIT
/*
 * The sandbox of programs, with programs that behave badly. The whole test runs as a user without privileges, to whom the
 * files that the programs must not read belong. Every process that a program starts has a mark, by which it is looked for.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/programs/helper.h"
#include "probe/programs/programs.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/attr.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define USER     54321
#define LIMIT_MS 30000 /* for what ends by itself, on a busy machine */

static char folder[] = "/tmp/quorate-programs-test.XXXXXX";
static char *secret;
static struct loop *loop;
static struct programs *programs;

/* ---- one run */

struct outcome {
	bool done, failed;
	enum program_end end;
	int number;
	char *output;
};

static void done_cb(void *arg, const struct program_outcome *answer)
{
	struct outcome *o = arg;
	assert_false(o->done);
	o->done = true;
	o->failed = answer == NULL;
	if (answer != NULL) {
		o->end = answer->end;
		o->number = answer->number;
		o->output = mem_strndup(answer->output, answer->output_bytes);
	}
	loop_stop(loop);
}

static struct strings command_of(const char *const *words)
{
	struct strings command = {0};
	while (words[command.n] != NULL)
		command.n++;
	command.item = mem_array(command.n, sizeof(*command.item));
	for (size_t i = 0; i < command.n; i++)
		command.item[i] = mem_strdup(words[i]);
	return command;
}

static struct outcome run_words(const char *const *words, int64_t limit_ms)
{
	struct outcome o = {0};
	struct program_run run;
	struct strings command = command_of(words);
	program_run_start(&run, programs, &command, clock_now_us() + limit_ms * 1000, done_cb, &o);
	loop_run(loop);
	program_run_stop(&run);
	assert_true(o.done && !o.failed);
	return o;
}

static struct outcome run_script(const char *script, int64_t limit_ms)
{
	return run_words((const char *const[]){"/bin/sh", "-c", script, NULL}, limit_ms);
}

/* ---- processes with the mark */

static const char mark[] = "77.125"; /* sleep MARK */

static int marked(void)
{
	DIR *proc = opendir("/proc");
	const struct dirent *entry;
	int n = 0;
	while ((entry = readdir(proc)) != NULL) {
		char path[300], line[200] = "";
		snprintf(path, sizeof(path), "/proc/%s/cmdline", entry->d_name);
		int fd = entry->d_name[0] >= '1' && entry->d_name[0] <= '9' ? open(path, O_RDONLY)
									    : -1;
		if (fd == -1)
			continue;
		ssize_t bytes = read(fd, line, sizeof(line) - 1);
		close(fd);
		n += bytes > 6 && strcmp(line, "sleep") == 0 && strcmp(line + 6, mark) == 0;
	}
	closedir(proc);
	return n;
}

static void wait_until_gone(void)
{
	for (int64_t until_ms = clock_now_ms() + LIMIT_MS; marked() > 0;) {
		if (clock_now_ms() > until_ms)
			fail_msg("%d processes are left", marked());
		usleep(10000);
	}
}

/* ---- tests */

static void test_endings(void **state UNUSED)
{
	static const struct {
		const char *script;
		enum program_end end;
		int number;
		const char *output; /* NULL: any */
		int64_t limit_ms;
	} rows[] = {
		{"echo fine", PROGRAM_EXITED, 0, "fine\n", LIMIT_MS},
		{"echo bad; echo detail >&2; exit 2", PROGRAM_EXITED, 2, "bad\n", LIMIT_MS},
		{"echo only here >&2; exit 3", PROGRAM_EXITED, 3, "only here\n", LIMIT_MS},
		{"exit 200", PROGRAM_EXITED, 200, "", LIMIT_MS},
		{"kill -SEGV $$", PROGRAM_KILLED, SIGSEGV, "", LIMIT_MS},
		/* endless output */
		{"exec yes", PROGRAM_OUTPUT_EXCEEDED, 0, NULL, LIMIT_MS},
		{"exec yes >&2", PROGRAM_OUTPUT_EXCEEDED, 0, NULL, LIMIT_MS},
		{"head -c 70000 /dev/zero", PROGRAM_OUTPUT_EXCEEDED, 0, NULL, LIMIT_MS},
		{"head -c 60000 /dev/zero", PROGRAM_EXITED, 0, NULL, LIMIT_MS},
		/* ignores SIGTERM, and what is polite besides */
		{"trap '' TERM INT HUP; echo begun; while :; do sleep 77.125; done",
			PROGRAM_TIMED_OUT, 0, "begun\n", 1500},
		/* closes its output, and goes on */
		{"exec >&- 2>&-; sleep 0.2; exit 2", PROGRAM_EXITED, 2, "", LIMIT_MS},
		{"exec >&- 2>&-; exec sleep 77.125", PROGRAM_TIMED_OUT, 0, "", 500},
		/* others hold its output open: in its group, and outside of it */
		{"sleep 77.125 & echo fine; exit 1", PROGRAM_EXITED, 1, "fine\n", LIMIT_MS},
		{"setsid sleep 77.125 & (setsid setsid sleep 77.125 &) ; echo fine", PROGRAM_EXITED,
			0, "fine\n", LIMIT_MS},
		/* as many processes as it gets */
		{"for i in $(seq 200); do sleep 77.125 & done; echo too many", PROGRAM_EXITED, 2,
			NULL, LIMIT_MS},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct outcome o = run_script(rows[i].script, rows[i].limit_ms);
		if (o.end != rows[i].end || o.number != rows[i].number)
			fail_msg("%s: end %d, number %d: %.200s", rows[i].script, o.end, o.number,
				o.output);
		if (rows[i].output != NULL)
			assert_string_equal(o.output, rows[i].output);
		free(o.output);
		wait_until_gone();
	}
}

static void test_missing(void **state UNUSED)
{
	struct outcome o =
		run_words((const char *const[]){"/nonexistent/check_it", NULL}, LIMIT_MS);
	assert_int_equal(o.end, PROGRAM_NOT_STARTED);
	assert_int_equal(o.number, ENOENT);
	free(o.output);
	o = run_words((const char *const[]){"/etc/passwd", NULL}, LIMIT_MS);
	assert_int_equal(o.end, PROGRAM_NOT_STARTED);
	assert_int_equal(o.number, EACCES);
	free(o.output);
}

/* What a program sees of the probe. */
static void test_surroundings(void **state UNUSED)
{
	static const struct {
		const char *script, *output;
	} rows[] = {
		{"/usr/bin/env -u PWD | sed 's/=.*//' | sort | tr '\n' ' '", "LANG PATH TMPDIR "},
		{"cd /proc/self/fd && echo *", "0 1 2 3"},
		{"grep -E 'NoNewPrivs|CapEff|CapPrm|CapInh|CapAmb' /proc/self/status | tr -d "
		 "'\n\t'",
			"CapInh:0000000000000000CapPrm:0000000000000000CapEff:0000000000000000"
			"CapAmb:0000000000000000NoNewPrivs:1"},
		{"ulimit -c; ulimit -n", "0\n256\n"},
		{"[ \"$PWD\" = \"$TMPDIR\" ] && echo x >$TMPDIR/file && mkdir -p a/b && chmod 0 a "
		 "&& cat file",
			"x\n"},
		{"touch $(dirname $TMPDIR)/quorate-other 2>/dev/null || echo refused", "refused\n"},
		{"echo x 2>/dev/null >/dev/null && echo fine", "fine\n"},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct outcome o = run_script(rows[i].script, LIMIT_MS);
		if (strncmp(o.output, rows[i].output, strlen(rows[i].output)) != 0)
			fail_msg("%s: %s", rows[i].script, o.output);
		free(o.output);
	}
}

static void test_private_folder(void **state UNUSED)
{
	struct outcome o = run_script("pwd; mkdir -p a/b; touch a/b/c; chmod 0 a/b", LIMIT_MS);
	o.output[strcspn(o.output, "\n")] = '\0';
	assert_non_null(strstr(o.output, "/quorate-program."));
	for (int64_t until_ms = clock_now_ms() + LIMIT_MS; access(o.output, F_OK) == 0;
		usleep(10000))
		assert_true(clock_now_ms() < until_ms);
	free(o.output);
}

/* The file belongs to the user that the program runs as, and has no other protection. */
static void test_secrets(void **state UNUSED)
{
	static const char *const ways[] = {"cat $s", "cat ${s%/*}/../state/token",
		"ln $s copy && cat copy", "cat /proc/$p/root$s", "cat /proc/$p/environ"};
	char script[400];
	FILE *readable = fopen(secret, "re");
	assert_non_null(readable);
	fclose(readable);
	for (size_t i = 0; i < ARRAY_LEN(ways); i++) {
		snprintf(script, sizeof(script), "s=%s p=%d; { %s; } 2>/dev/null || echo refused",
			secret, (int)getpid(), ways[i]);
		struct outcome o = run_script(script, LIMIT_MS);
		if (strcmp(o.output, "refused\n") != 0)
			fail_msg("%s: %s", script, o.output);
		free(o.output);
	}
	snprintf(script, sizeof(script), "cat '%s/open'", folder);
	struct outcome o = run_script(script, LIMIT_MS);
	assert_string_equal(o.output, "everybody knows\n");
	free(o.output);
}

/* A check that ends early ends its program. */
static void test_stop(void **state UNUSED)
{
	struct outcome o = {0};
	struct program_run run;
	struct strings command = command_of(
		(const char *const[]){"/bin/sh", "-c", "sleep 77.125 & exec sleep 77.125", NULL});
	program_run_start(&run, programs, &command, clock_now_us() + 60000000, done_cb, &o);
	struct timer look;
	timer_init(&look, loop, (void (*)(void *))loop_stop, loop);
	for (int64_t until_ms = clock_now_ms() + LIMIT_MS; marked() < 2;) {
		assert_true(clock_now_ms() < until_ms);
		timer_set(&look, 10);
		loop_run(loop);
	}
	timer_clear(&look);
	program_run_stop(&run);
	wait_until_gone();
	assert_false(o.done);
}

/* ---- several at once */

#define RUNS 12

/* When each program began and ended, by its own account. */
struct periods {
	long long began_ns[RUNS], ended_ns[RUNS];
	int n;
};

static void period_cb(void *arg, const struct program_outcome *answer)
{
	struct periods *p = arg;
	assert_non_null(answer);
	assert_int_equal(answer->end, PROGRAM_EXITED);
	char *output = mem_strndup(answer->output, answer->output_bytes);
	assert_int_equal(sscanf(output, "%lld %lld", &p->began_ns[p->n], &p->ended_ns[p->n]), 2);
	free(output);
	if (++p->n == RUNS)
		loop_stop(loop);
}

static void test_bounded(void **state UNUSED)
{
	struct program_run run[RUNS];
	struct periods p = {.n = 0};
	for (int i = 0; i < RUNS; i++) {
		struct strings command = command_of((const char *const[]){
			"/bin/sh", "-c", "date +%s%N; sleep 0.25; date +%s%N", NULL});
		program_run_start(&run[i], programs, &command, clock_now_us() + LIMIT_MS * 1000,
			period_cb, &p);
	}
	loop_run(loop);
	for (int i = 0; i < RUNS; i++) {
		int running = 0;
		program_run_stop(&run[i]);
		for (int k = 0; k < RUNS; k++)
			running += p.began_ns[k] <= p.began_ns[i] && p.began_ns[i] < p.ended_ns[k];
		assert_in_range(running, 1, 3);
	}
}

static bool is_our_helper(const char *pid)
{
	char path[300];
	int parent = 0;
	snprintf(path, sizeof(path), "/proc/%s/stat", pid);
	FILE *f = fopen(path, "re");
	if (f == NULL)
		return false;
	bool named = fscanf(f, "%*d (quorate-helper) %*c %d", &parent) == 1;
	fclose(f);
	return named && parent == getpid();
}

/* Fails unless this process has exactly one helper. */
static pid_t helper_pid(void)
{
	DIR *proc = opendir("/proc");
	const struct dirent *entry;
	int pid = 0, found = 0;
	while ((entry = readdir(proc)) != NULL)
		if (atoi(entry->d_name) > 0 && is_our_helper(entry->d_name)) {
			pid = atoi(entry->d_name);
			found++;
		}
	closedir(proc);
	assert_int_equal(found, 1);
	return pid;
}

/* systemctl kill sends the signals that are meant for the probe to all processes of its unit. */
static void test_helper_ignores_signals(void **state UNUSED)
{
	static const int signals[] = {SIGHUP, SIGINT, SIGTERM, SIGUSR1, SIGUSR2};
	free(run_script("true", LIMIT_MS).output);
	pid_t helper = helper_pid();
	for (size_t i = 0; i < ARRAY_LEN(signals); i++) {
		assert_int_equal(kill(helper, signals[i]), 0);
		free(run_script("true", LIMIT_MS).output);
		assert_int_equal(helper_pid(), helper);
	}
}

/* If the helper is gone, the next program gets another one. */
static void test_helper_ends(void **state UNUSED)
{
	siginfo_t how;
	pid_t helper = helper_pid();
	assert_int_equal(kill(helper, SIGKILL), 0);
	assert_int_equal(waitid(P_PID, (id_t)helper, &how, WEXITED | WNOWAIT), 0);
	struct outcome o = run_script("echo again", LIMIT_MS);
	assert_string_equal(o.output, "again\n");
	free(o.output);
}

/* ---- setting up */

static void write_file(const char *path, const char *text)
{
	FILE *f = fopen(path, "we");
	assert_non_null(f);
	fputs(text, f);
	fclose(f);
}

static int set_up(void **state UNUSED)
{
	if (geteuid() == 0 && (setgroups(0, NULL) == -1 || setresgid(USER, USER, USER) == -1 ||
				      setresuid(USER, USER, USER) == -1))
		return -1;
	char *state_dir, *readable;
	if (mkdtemp(folder) == NULL)
		return -1;
	state_dir = mem_printf("%s/state", folder);
	readable = mem_printf("%s/open", folder);
	secret = mem_printf("%s/token", state_dir);
	if (mkdir(state_dir, 0700) == -1)
		return -1;
	write_file(secret, "do not tell\n");
	write_file(readable, "everybody knows\n");
	loop = loop_new();
	static const struct list none;
	struct strings hidden = {.item = &state_dir, .n = 1};
	programs = programs_new(loop, &none, 3, &hidden);
	free(state_dir);
	free(readable);
	return 0;
}

static int tear_down(void **state UNUSED)
{
	char *command = mem_printf("rm -rf '%s'", folder);
	programs_free(programs);
	loop_free(loop);
	int failed = system(command);
	free(command);
	free(secret);
	return failed;
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_endings),
		cmocka_unit_test(test_missing),
		cmocka_unit_test(test_surroundings),
		cmocka_unit_test(test_private_folder),
		cmocka_unit_test(test_secrets),
		cmocka_unit_test(test_stop),
		cmocka_unit_test(test_bounded),
		cmocka_unit_test(test_helper_ignores_signals),
		cmocka_unit_test(test_helper_ends),
	};

	if (helper_is_called(argc, argv))
		return helper_main(argc, argv);
	return cmocka_run_group_tests(tests, set_up, tear_down);
}
