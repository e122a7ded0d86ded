// SPDX-License-Identifier: MIT
/* The probe's side. Invariant: no more than at_once supervisors are connected. */
#include "probe/programs/programs.h"

#include "probe/programs/helper.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utlist.h>

#define RESPONSE_MAX_BYTES (sizeof(struct response_head) + PROGRAM_OUTPUT_BYTES)
/* The program is killed this fraction of its time before the check's deadline, so that the
 * supervisor can still report its output. */
#define MARGIN_PART 8

struct programs {
	struct loop *loop;
	const struct list *list; /* of struct program, borrowed */
	int64_t at_once;
	struct strings hidden; /* owned */
	pid_t helper;          /* 0: none */
	int socket;            /* to the helper; -1: none */
	struct program_run *running, *waiting;
	int64_t n_running;
	struct timer pump; /* starts queued runs */
};

/* ---- the helper process */

static void helper_stop(struct programs *p)
{
	if (p->helper == 0)
		return;
	close(p->socket);
	p->socket = -1;
	kill(p->helper, SIGKILL); /* supervisors keep running, as separate processes */
	waitpid(p->helper, NULL, 0);
	p->helper = 0;
}

static int spawn(struct programs *p, int theirs)
{
	static char self[] = "/proc/self/exe", word[] = HELPER_WORD, name[] = "quorate-probe";
	char **argv = mem_array(p->hidden.n + 3, sizeof(*argv));
	char *folder = getenv("TMPDIR") != NULL ? mem_printf("TMPDIR=%s", getenv("TMPDIR")) : NULL;
	posix_spawn_file_actions_t files;
	argv[0] = name;
	argv[1] = word;
	memcpy(argv + 2, p->hidden.item, p->hidden.n * sizeof(*argv));
	posix_spawn_file_actions_init(&files);
	posix_spawn_file_actions_adddup2(&files, theirs, HELPER_SOCKET);
	int error = posix_spawn(&p->helper, self, &files, NULL, argv, (char *[]){folder, NULL});
	posix_spawn_file_actions_destroy(&files);
	free(folder);
	free(argv);
	return error;
}

static int helper_start(struct programs *p)
{
	int pair[2];
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) == -1) {
		log_errno("programs.helper");
		return -1;
	}
	/* dup2() to the same number would leave the file to be closed by execve(). */
	int theirs = pair[1] == HELPER_SOCKET ? fcntl(pair[1], F_DUPFD_CLOEXEC, HELPER_SOCKET + 1)
					      : pair[1];
	int error = spawn(p, theirs);
	close(pair[1]);
	if (theirs != pair[1])
		close(theirs);
	p->socket = pair[0];
	if (error == 0)
		return 0;
	log_error("programs.helper error=%s", log_quote(strerror(error)));
	close(pair[0]);
	p->socket = -1;
	p->helper = 0;
	return -1;
}

/* Sends the N bytes of ORDER with the file FD, which the helper gets a copy of. */
static int send_order(const struct programs *p, const char *order, size_t n, int fd)
{
	union {
		struct cmsghdr head;
		char room[CMSG_SPACE(sizeof(int))];
	} control = {.head = {.cmsg_len = CMSG_LEN(sizeof(int)),
			     .cmsg_level = SOL_SOCKET,
			     .cmsg_type = SCM_RIGHTS}};
	struct iovec part = {.iov_base = (char *)(uintptr_t)order, .iov_len = n};
	struct msghdr message = {.msg_iov = &part,
		.msg_iovlen = 1,
		.msg_control = &control,
		.msg_controllen = sizeof(control)};
	memcpy(CMSG_DATA(&control.head), &fd, sizeof(fd));
	return sendmsg(p->socket, &message, MSG_NOSIGNAL | MSG_DONTWAIT) == (ssize_t)n ? 0 : -1;
}

/* Sends the order for RUN. If the helper has exited, another one is started. */
static int order(struct programs *p, const struct program_run *run, int fd)
{
	struct buf text;
	int64_t left_us = run->until_us - clock_now_us();
	struct order_head head = {
		.limit_ms = left_us > 2000 ? (left_us - left_us / MARGIN_PART) / 1000 : 1};
	buf_init(&text, ORDER_MAX_BYTES);
	int failed = buf_add(&text, &head, sizeof(head));
	for (size_t i = 0; i < run->command.n && failed == 0; i++)
		failed = buf_add(&text, run->command.item[i], strlen(run->command.item[i]) + 1);
	for (int attempt = 0; attempt < 2 && failed == 0; attempt++) {
		if (p->helper == 0 && helper_start(p) == -1)
			break;
		if (send_order(p, buf_text(&text), text.size_bytes, fd) == 0) {
			buf_clear(&text);
			return 0;
		}
		// NOLINTNEXTLINE(clang-analyzer-unix.Errno): a packet is sent whole, or not at all
		if (errno == EAGAIN)
			break;
		helper_stop(p);
	}
	buf_clear(&text);
	return -1;
}

/* ---- runs */

static void detach_run(struct program_run *run)
{
	struct programs *p = run->programs;
	if (run->began_at_us != 0) {
		DL_DELETE(p->running, run);
		p->n_running--;
		loop_fd_clear(&run->watch);
		close(run->fd);
		timer_set(&p->pump, 0);
	} else {
		DL_DELETE(p->waiting, run);
	}
	run->programs = NULL;
	strings_clear(&run->command);
}

/* Parses the response of the supervisor. Returns false if it is incomplete. */
static bool parse_response(const struct program_run *run, struct program_outcome *out)
{
	struct response_head head;
	if (run->answer.size_bytes < sizeof(head))
		return false;
	memcpy(&head, run->answer.data, sizeof(head));
	if (run->answer.size_bytes - sizeof(head) != (uint64_t)head.output_bytes + head.error_bytes)
		return false;
	*out = (struct program_outcome){.end = (enum program_end)head.end,
		.number = head.number,
		.output = run->answer.data + sizeof(head),
		.output_bytes = head.output_bytes > 0 ? head.output_bytes : head.error_bytes};
	return true;
}

static void finish(struct program_run *run)
{
	struct program_outcome answer;
	bool whole = parse_response(run, &answer);
	detach_run(run);
	run->done(run->arg, whole ? &answer : NULL);
}

static void on_supervisor_readable(void *arg, int fd, int what UNUSED)
{
	struct program_run *run = arg;
	char part[16384];
	ssize_t n = read(fd, part, sizeof(part));
	if (n == -1 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n <= 0 || buf_add(&run->answer, part, (size_t)n) == -1)
		finish(run);
}

static void begin(struct programs *p, struct program_run *run)
{
	int pair[2] = {-1, -1};
	DL_DELETE(p->waiting, run);
	DL_APPEND(p->running, run);
	p->n_running++;
	run->began_at_us = clock_now_us();
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) == -1)
		log_errno("programs.socket");
	run->fd = pair[0];
	loop_fd_init(&run->watch, p->loop, run->fd, on_supervisor_readable, run);
	if (pair[0] == -1 || order(p, run, pair[1]) == -1) {
		close(pair[1]);
		finish(run);
		return;
	}
	close(pair[1]);
	fcntl(run->fd, F_SETFL, O_NONBLOCK);
	loop_fd_set(&run->watch, WATCH_READ);
}

static void pump(void *arg)
{
	struct programs *p = arg;
	while (p->waiting != NULL && p->n_running < p->at_once)
		begin(p, p->waiting);
}

void program_run_start(struct program_run *run, struct programs *p, struct strings *take,
	int64_t until_us, program_done_fn done, void *arg)
{
	*run = (struct program_run){.programs = p,
		.command = *take,
		.until_us = until_us,
		.done = done,
		.arg = arg,
		.fd = -1};
	*take = (struct strings){0};
	buf_init(&run->answer, RESPONSE_MAX_BYTES);
	DL_APPEND(p->waiting, run);
	timer_set(&p->pump, 0);
}

void program_run_stop(struct program_run *run)
{
	if (run->programs != NULL)
		detach_run(run);
	buf_clear(&run->answer);
}

/* ---- the runner */

struct programs *programs_new(
	struct loop *loop, const struct list *list, int64_t at_once, const struct strings *hidden)
{
	struct programs *p = mem_alloc(sizeof(*p));
	*p = (struct programs){.loop = loop, .socket = -1};
	programs_set(p, list, at_once);
	p->hidden.item = mem_array(hidden->n + 1, sizeof(*p->hidden.item));
	for (size_t i = 0; i < hidden->n; i++)
		p->hidden.item[p->hidden.n++] = mem_strdup(hidden->item[i]);
	timer_init(&p->pump, loop, pump, p);
	return p;
}

void programs_free(struct programs *p)
{
	if (p == NULL)
		return;
	ensure(p->running == NULL && p->waiting == NULL);
	helper_stop(p);
	timer_clear(&p->pump);
	strings_clear(&p->hidden);
	free(p);
}

void programs_set(struct programs *p, const struct list *list, int64_t at_once)
{
	p->list = list;
	p->at_once = at_once;
}

const struct program *programs_named(const struct programs *p, const char *name)
{
	return program_find(p->list, name);
}
