// SPDX-License-Identifier: MIT
/*
 * Supervises one program. The run ends when the program itself has exited, even if other
 * processes still hold its output open. All of its descendants are killed too: its process group
 * at once, and those that have left the group when they become children of the supervisor, which
 * is their subreaper.
 */
#include "probe/programs/helper.h"

#include "proto/base/clock.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/* A program that forks faster than it is killed is left to its process limit. */
#define SWEEPS_MAX 1000

enum { OUTPUT, ERRORS, STREAMS };

struct supervisor {
	int fd; /* to the probe; it is closed there when the check ends early */
	pid_t leader;
	int pipe[STREAMS]; /* -1: ended */
	char *text[STREAMS];
	uint32_t n[STREAMS];
	struct response_head answer;
};

/* ---- the program's processes */

static void on_child(int number UNUSED)
{
	/* The handler only has to interrupt ppoll(). */
}

/* Sends SIGKILL to all children of this process. Returns how many there are. */
static int kill_children(void)
{
	char path[64];
	int n = 0, pid;
	snprintf(path, sizeof(path), "/proc/self/task/%d/children", (int)getpid());
	FILE *children = fopen(path, "re");
	while (children != NULL && fscanf(children, "%d", &pid) == 1) {
		kill(pid, SIGKILL);
		n++;
	}
	if (children != NULL)
		fclose(children);
	return n;
}

/* The program's process group is killed at once, so that no member can keep forking. */
static void kill_group(const struct supervisor *k)
{
	if (k->leader > 0)
		kill(-k->leader, SIGKILL);
}

/* Kills and reaps the processes that have left the group. */
static void kill_orphans(void)
{
	for (int sweep = 0; sweep < SWEEPS_MAX && kill_children() > 0; sweep++)
		waitpid(-1, NULL, 0);
}

/* Runs in the child: enters the sandbox and executes COMMAND. A failure is written to the
 * descriptor FAULT. */
static NORETURN void exec_in_sandbox(char *const *command, const struct sandbox *sandbox,
	const struct sandbox_folder *folder, const int pipe_to[STREAMS], int fault,
	int64_t limit_ms)
{
	struct response_head why = {.end = PROGRAM_NO_SANDBOX};
	if (sandbox_enter(sandbox, folder, pipe_to[OUTPUT], pipe_to[ERRORS], limit_ms) == 0) {
		why.end = PROGRAM_NOT_STARTED;
		execve(command[0], command, sandbox_environment(folder));
	}
	why.number = errno;
	(void)!write(fault, &why, sizeof(why));
	_exit(127);
}

/* Returns whether the program runs; otherwise k->answer has the error. */
static bool begin(struct supervisor *k, char *const *command, const struct sandbox *sandbox,
	const struct sandbox_folder *folder, int64_t limit_ms)
{
	int output[2], errors[2], fault[2];
	k->answer = (struct response_head){.end = PROGRAM_NO_SANDBOX};
	if (pipe2(output, O_CLOEXEC) == -1 || pipe2(errors, O_CLOEXEC) == -1 ||
		pipe2(fault, O_CLOEXEC) == -1 || (k->leader = fork()) == -1) {
		k->answer.number = errno;
		return false;
	}
	if (k->leader == 0)
		exec_in_sandbox(command, sandbox, folder, (int[]){output[1], errors[1]}, fault[1],
			limit_ms);
	close(output[1]);
	close(errors[1]);
	close(fault[1]);
	for (int i = 0; i < STREAMS; i++) {
		k->pipe[i] = i == OUTPUT ? output[0] : errors[0];
		fcntl(k->pipe[i], F_SETFL, O_NONBLOCK);
	}
	bool runs = read(fault[0], &k->answer, sizeof(k->answer)) != sizeof(k->answer);
	close(fault[0]);
	return runs;
}

/* ---- its output */

/* Reads what is there. Returns false if it is more than a program may write. */
static bool read_some(struct supervisor *k, int stream)
{
	char ignored;
	for (;;) {
		uint32_t room = PROGRAM_OUTPUT_BYTES - k->n[OUTPUT] - k->n[ERRORS];
		ssize_t n = read(k->pipe[stream],
			room > 0 ? k->text[stream] + k->n[stream] : &ignored, room > 0 ? room : 1);
		if (n > 0 && room == 0)
			return false;
		if (n > 0)
			k->n[stream] += (uint32_t)n;
		if (n > 0 || (n == -1 && errno == EINTR))
			continue;
		if (n == 0) {
			close(k->pipe[stream]);
			k->pipe[stream] = -1;
		}
		return true;
	}
}

static bool read_all(struct supervisor *k)
{
	for (int i = 0; i < STREAMS; i++)
		if (k->pipe[i] != -1 && !read_some(k, i))
			return false;
	return true;
}

/* ---- waiting */

/* Whether the program itself has exited. It stays a zombie, so that its process group ID cannot be
 * reused. */
static bool has_ended(struct supervisor *k)
{
	siginfo_t how = {.si_pid = 0};
	if (waitid(P_PID, (id_t)k->leader, &how, WEXITED | WNOHANG | WNOWAIT) == -1 ||
		how.si_pid == 0)
		return false;
	k->answer.end = how.si_code == CLD_EXITED ? PROGRAM_EXITED : PROGRAM_KILLED;
	k->answer.number = how.si_status;
	return true;
}

/* Waits for output, the end of a child, or the end of the check. Returns false if the probe has
 * closed the connection. */
static bool wait_for_event(const struct supervisor *k, int64_t left_ms, const sigset_t *open)
{
	struct pollfd what[] = {{.fd = k->fd, .events = POLLIN},
		{.fd = k->pipe[OUTPUT], .events = POLLIN},
		{.fd = k->pipe[ERRORS], .events = POLLIN}};
	struct timespec left = {.tv_sec = left_ms / 1000, .tv_nsec = left_ms % 1000 * 1000000};
	ppoll(what, 3, &left, open);
	return what[0].revents == 0;
}

/* Returns whether the probe still waits for the outcome. */
static bool watch(struct supervisor *k, int64_t limit_ms, const sigset_t *open)
{
	int64_t until_ms = clock_now_ms() + limit_ms, left_ms;
	while (!has_ended(k)) {
		if (!read_all(k)) {
			k->answer = (struct response_head){.end = PROGRAM_OUTPUT_EXCEEDED};
			return true;
		}
		if ((left_ms = until_ms - clock_now_ms()) <= 0) {
			k->answer = (struct response_head){.end = PROGRAM_TIMED_OUT};
			return true;
		}
		if (!wait_for_event(k, left_ms, open))
			return false;
	}
	if (!read_all(k))
		k->answer = (struct response_head){.end = PROGRAM_OUTPUT_EXCEEDED};
	return true;
}

/* ---- the response */

static void send_all(int fd, const void *data, size_t n)
{
	for (const char *at = data; n > 0;) {
		ssize_t sent = send(fd, at, n, MSG_NOSIGNAL);
		if (sent == -1 && errno == EINTR)
			continue;
		if (sent <= 0)
			return;
		at += sent;
		n -= (size_t)sent;
	}
}

static void send_response(struct supervisor *k)
{
	k->answer.output_bytes = k->n[OUTPUT];
	k->answer.error_bytes = k->n[ERRORS];
	send_all(k->fd, &k->answer, sizeof(k->answer));
	send_all(k->fd, k->text[OUTPUT], k->n[OUTPUT]);
	send_all(k->fd, k->text[ERRORS], k->n[ERRORS]);
}

void supervisor_run(int fd, int64_t limit_ms, char *const *command, const struct sandbox *sandbox)
{
	static char text[STREAMS][PROGRAM_OUTPUT_BYTES];
	struct supervisor k = {.fd = fd, .pipe = {-1, -1}, .text = {text[OUTPUT], text[ERRORS]}};
	struct sandbox_folder folder;
	sigset_t child, open;
	sigemptyset(&child);
	sigaddset(&child, SIGCHLD);
	sigprocmask(SIG_BLOCK, &child, &open);
	sigaction(SIGCHLD, &(struct sigaction){.sa_handler = on_child}, NULL);
	prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
	bool wanted = true;
	if (sandbox_folder_make(&folder) == -1) {
		k.answer = (struct response_head){.end = PROGRAM_NO_SANDBOX, .number = errno};
		send_response(&k);
		return;
	}
	if (begin(&k, command, sandbox, &folder, limit_ms))
		wanted = watch(&k, limit_ms, &open);
	kill_group(&k);
	if (wanted)
		send_response(&k);
	kill_orphans();
	sandbox_folder_remove(&folder);
}
