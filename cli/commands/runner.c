// SPDX-License-Identifier: MIT
#include "cli/commands/runner.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/pidfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utlist.h>

#define RUNNING_MAX 16   /* programs at a time */
#define WAITING_MAX 1000 /* events; further ones are dropped */

const struct runner_limits runner_limits_standard = {3, INT64_C(3600000)};

/* An event for which the program runs, or will run, or has run within the period. */
struct runner_job {
	struct runner_job *prev, *next; /* in runner.jobs, in the order of the events */
	char *subject, *kind, *type;
	char *text; /* NULL: the program was started */
	pid_t pid;
	int ended; /* becomes readable when the program has ended; -1: it does not run */
	int64_t started_at_ms;
};

struct runner {
	const char *program;
	const struct runner_limits *limits;
	runner_note_fn note;
	void *arg;
	pthread_t thread;
	pthread_mutex_t lock;   /* for the members below */
	pthread_cond_t started; /* `waiting` may have decreased */
	int wake;               /* an eventfd that wakes the thread */
	struct runner_job *jobs;
	size_t waiting;
	bool ending;
};

/* ---- programs */

/* Our own variables without the API key. The caller frees the array, but not its items. */
static char **environment(void)
{
	static const char key[] = "QUORATE_API_KEY=";
	size_t n = 0, kept = 0;
	char **out;

	while (environ[n])
		n++;
	out = mem_array(n + 1, sizeof(*out));
	for (size_t i = 0; i < n; i++)
		if (strncmp(environ[i], key, strlen(key)) != 0)
			out[kept++] = environ[i];
	return out;
}

/* A file in memory with TEXT, to be read from its beginning; -1: there is none. */
static int make_input(const char *text)
{
	int fd = memfd_create("event", MFD_CLOEXEC);
	size_t n = strlen(text);

	if (fd == -1 || (write(fd, text, n) == (ssize_t)n && lseek(fd, 0, SEEK_SET) == 0))
		return fd;
	close(fd);
	return -1;
}

static bool is_program(const char *file)
{
	struct stat st;

	return stat(file, &st) == 0 && S_ISREG(st.st_mode) && access(file, X_OK) == 0;
}

bool runner_finds(const char *program)
{
	const char *path = getenv("PATH");
	bool found = false;

	if (strchr(program, '/'))
		return is_program(program);
	for (path = path ? path : "/bin:/usr/bin"; *path && !found; path += *path == ':') {
		size_t n = strcspn(path, ":");
		char *file = mem_printf("%.*s%s%s", (int)n, path, n > 0 ? "/" : "", program);
		found = is_program(file);
		free(file);
		path += n;
	}
	return found;
}

int runner_spawn(char *const *argv, int input, int output, pid_t *pid)
{
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attributes;
	char **env = environment();
	sigset_t usual;

	sigemptyset(&usual);
	sigaddset(&usual, SIGPIPE);
	posix_spawn_file_actions_init(&files);
	if (input == -1)
		posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	else
		posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
	if (output != -1)
		posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF);
	posix_spawnattr_setsigdefault(&attributes, &usual);
	int error = posix_spawnp(pid, argv[0], &files, &attributes, argv, env);
	posix_spawnattr_destroy(&attributes);
	posix_spawn_file_actions_destroy(&files);
	free(env);
	return error;
}

/* ---- events. The callers hold the lock. */

static void report_job(const struct runner *r, const struct runner_job *job, const char *what)
{
	r->note(r->arg, job->subject, job->type, what);
}

static void job_free(struct runner *r, struct runner_job *job)
{
	DL_DELETE(r->jobs, job);
	r->waiting -= job->text != NULL;
	free(job->subject);
	free(job->kind);
	free(job->type);
	free(job->text);
	free(job);
}

static void start(struct runner *r, struct runner_job *job)
{
	char why[160], *argv[] = {(char *)(uintptr_t)r->program, NULL};
	int input = make_input(job->text),
	    error = input == -1 ? errno : runner_spawn(argv, input, -1, &job->pid);

	if (input != -1)
		close(input);
	if (error) {
		snprintf(why, sizeof(why), "cannot run the program: %s", strerror(error));
		report_job(r, job, why);
		job_free(r, job);
		return;
	}
	job->ended = pidfd_open(job->pid, 0);
	job->started_at_ms = clock_now_ms();
	free(job->text);
	job->text = NULL;
	r->waiting--;
}

/* What keeps JOB from being started. */
enum blocker { BLOCKER_NONE, BLOCKER_BUSY, BLOCKER_LIMIT };

static int count_running(const struct runner *r)
{
	int n = 0;

	for (const struct runner_job *job = r->jobs; job; job = job->next)
		n += job->ended != -1;
	return n;
}

static enum blocker find_blocker(const struct runner *r, const struct runner_job *job)
{
	int runs = 0;

	for (const struct runner_job *other = r->jobs; other != job; other = other->next) {
		bool same = strcmp(other->subject, job->subject) == 0;
		if (same && (other->text || other->ended != -1))
			return BLOCKER_BUSY;
		runs += same && strcmp(other->kind, job->kind) == 0 &&
			strcmp(other->type, job->type) == 0;
	}
	if (runs >= r->limits->runs)
		return BLOCKER_LIMIT;
	return count_running(r) < RUNNING_MAX ? BLOCKER_NONE : BLOCKER_BUSY;
}

static void start_runnable_jobs(struct runner *r)
{
	struct runner_job *job, *next;

	DL_FOREACH_SAFE (r->jobs, job, next) {
		enum blocker blocker = job->text ? find_blocker(r, job) : BLOCKER_BUSY;
		if (blocker == BLOCKER_NONE)
			start(r, job);
		if (blocker != BLOCKER_LIMIT)
			continue;
		report_job(r, job, "the program has reached its rate limit, and is paused");
		job_free(r, job);
	}
}

/* Collects the exit status of JOB's program, and reports a failure. */
static void reap(struct runner *r, struct runner_job *job)
{
	char what[80];
	int status = 0;

	while (waitpid(job->pid, &status, 0) == -1 && errno == EINTR)
		;
	close(job->ended);
	job->ended = -1;
	if (WIFSIGNALED(status))
		snprintf(what, sizeof(what), "the program was killed by signal %d",
			WTERMSIG(status));
	else
		snprintf(what, sizeof(what), "the program exited with status %d",
			WEXITSTATUS(status));
	if (status != 0)
		report_job(r, job, what);
}

/* Programs that ran are remembered for the period. */
static void forget_old(struct runner *r)
{
	int64_t before_ms = clock_now_ms() - r->limits->period_ms;
	struct runner_job *job, *next;

	DL_FOREACH_SAFE (r->jobs, job, next)
		if (!job->text && job->ended == -1 && job->started_at_ms < before_ms)
			job_free(r, job);
}

/* ---- the thread */

/* Waits until a program exits or the caller wakes the thread, for at most a second. */
static void wait_for_activity(struct runner *r)
{
	struct pollfd fds[RUNNING_MAX + 1] = {{.fd = r->wake, .events = POLLIN}};
	struct runner_job *of[RUNNING_MAX + 1] = {NULL};
	nfds_t n = 1;
	eventfd_t count;

	for (struct runner_job *job = r->jobs; job; job = job->next) {
		if (job->ended == -1)
			continue;
		of[n] = job;
		fds[n++] = (struct pollfd){.fd = job->ended, .events = POLLIN};
	}
	pthread_mutex_unlock(&r->lock);
	int ready = poll(fds, n, (int)SECOND_MS);
	pthread_mutex_lock(&r->lock);
	if (ready <= 0)
		return;
	(void)eventfd_read(r->wake, &count);
	for (nfds_t i = 1; i < n; i++)
		if (fds[i].revents)
			reap(r, of[i]);
}

static bool is_idle(const struct runner *r)
{
	for (const struct runner_job *job = r->jobs; job; job = job->next)
		if (job->text || job->ended != -1)
			return false;
	return true;
}

static void *run(void *arg)
{
	struct runner *r = arg;

	pthread_mutex_lock(&r->lock);
	while (!r->ending || !is_idle(r)) {
		forget_old(r);
		start_runnable_jobs(r);
		pthread_cond_signal(&r->started);
		if (!r->ending || !is_idle(r))
			wait_for_activity(r);
	}
	pthread_mutex_unlock(&r->lock);
	return NULL;
}

/* ---- for the caller */

struct runner *runner_new(
	const char *program, const struct runner_limits *limits, runner_note_fn note, void *arg)
{
	struct runner *r = mem_alloc(sizeof(*r));

	*r = (struct runner){.program = program, .limits = limits, .note = note, .arg = arg};
	r->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	ensure(r->wake != -1);
	pthread_mutex_init(&r->lock, NULL);
	pthread_cond_init(&r->started, NULL);
	ensure(pthread_create(&r->thread, NULL, run, r) == 0);
	return r;
}

static void wake(struct runner *r)
{
	ensure(eventfd_write(r->wake, 1) == 0);
}

void runner_add(
	struct runner *r, const char *subject, const char *kind, const char *type, const char *text)
{
	struct runner_job *job = mem_alloc(sizeof(*job));

	*job = (struct runner_job){.subject = mem_strdup(subject),
		.kind = mem_strdup(kind),
		.type = mem_strdup(type),
		.text = mem_strdup(text),
		.ended = -1};
	pthread_mutex_lock(&r->lock);
	DL_APPEND(r->jobs, job);
	if (++r->waiting > WAITING_MAX) {
		report_job(
			r, job, "too many events are queued; the program is not run for this one");
		job_free(r, job);
	}
	pthread_mutex_unlock(&r->lock);
	wake(r);
}

void runner_start_queued(struct runner *r)
{
	pthread_mutex_lock(&r->lock);
	for (const struct runner_job *job = r->jobs; job; job = job->next)
		if (job->text)
			report_job(r, job,
				"waiting to start the program; a second signal drops this event");
	while (r->waiting > 0)
		pthread_cond_wait(&r->started, &r->lock);
	pthread_mutex_unlock(&r->lock);
}

void runner_end(struct runner *r)
{
	pthread_mutex_lock(&r->lock);
	r->ending = true;
	pthread_mutex_unlock(&r->lock);
	wake(r);
	pthread_join(r->thread, NULL);
	while (r->jobs)
		job_free(r, r->jobs);
	close(r->wake);
	pthread_cond_destroy(&r->started);
	pthread_mutex_destroy(&r->lock);
	free(r);
}
