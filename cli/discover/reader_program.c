// SPDX-License-Identifier: MIT
/*
 * A program that prints targets. It runs without a shell, in a process group of its own, which ends
 * with it. Its standard error is ours.
 */
#include "cli/discover/reader.h"

#include "cli/commands/runner.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/wait.h>
#include <unistd.h>

struct program {
	const char *name;
	pid_t pid;
	int output, ended; /* the pipe from its standard output; its pidfd */
	int64_t deadline_at_ms;
};

static int start(
	struct program *p, const struct discover_source *source, char why[DISCOVER_WHY_SIZE])
{
	char **argv = mem_array(source->program.n + 1, sizeof(*argv));
	int ends[2], error;

	for (size_t i = 0; i < source->program.n; i++)
		argv[i] = source->program.item[i];
	error = pipe2(ends, O_CLOEXEC) == -1 ? errno : 0;
	if (error == 0) {
		error = runner_spawn(argv, -1, ends[1], &p->pid);
		close(ends[1]);
		p->output = ends[0];
	}
	free(argv);
	if (error == 0)
		p->ended = pidfd_open(p->pid, 0);
	else if (p->output != -1)
		close(p->output);
	return error ? reader_fail(why, "cannot run %s: %s", p->name, strerror(error)) : 0;
}

/* Reads until the program has ended and what it printed is read. A process that it has left behind
 * may hold the pipe open, and is not waited for. */
static int read_output(struct program *p, struct text *text, char why[DISCOVER_WHY_SIZE])
{
	struct pollfd fds[] = {
		{.fd = p->output, .events = POLLIN}, {.fd = p->ended, .events = POLLIN}};
	char part[65536];

	for (;;) {
		int64_t left_ms = p->deadline_at_ms - clock_now_ms();
		int n = left_ms > 0 ? poll(fds, 2, (int)left_ms) : 0;

		if (n == -1 && errno != EINTR)
			return reader_fail(why, "cannot wait for %s: %s", p->name, strerror(errno));
		if (n == 0)
			return reader_fail(why, "%s exceeded its timeout, and was killed", p->name);
		if (n > 0 && fds[0].revents) {
			ssize_t got = read(p->output, part, sizeof(part));
			if (got <= 0)
				fds[0].fd = -1;
			else if (buf_add(&text->content, part, (size_t)got) == -1)
				return reader_too_large(why, p->name);
		} else if (n > 0 && fds[1].revents) {
			return 0;
		}
	}
}

int reader_program(
	const struct discover_source *source, struct texts *out, char why[DISCOVER_WHY_SIZE])
{
	struct program p = {.name = source->program.item[0],
		.output = -1,
		.ended = -1,
		.deadline_at_ms = clock_now_ms() + source->timeout_ms};
	int result, status = 0;

	if (start(&p, source, why) == -1)
		return -1;
	result = read_output(&p, texts_add(out, p.name), why);
	texts_end(out);
	kill(-p.pid, SIGKILL);
	while (waitpid(p.pid, &status, 0) == -1 && errno == EINTR)
		;
	close(p.output);
	close(p.ended);
	if (result == 0 && WIFSIGNALED(status))
		return reader_fail(why, "%s was killed by signal %d", p.name, WTERMSIG(status));
	if (result == 0 && WEXITSTATUS(status) != 0)
		return reader_fail(why, "%s exited with status %d", p.name, WEXITSTATUS(status));
	return result;
}
