// SPDX-License-Identifier: MIT
/* Invariant: the helper shares no memory with the probe, no descriptor but the socket, and of its
 * environment only TMPDIR. */
#include "probe/programs/helper.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

bool helper_is_called(int argc, char *const *argv)
{
	return argc > 1 && strcmp(argv[1], HELPER_WORD) == 0;
}

/* Reaps supervisors that have exited, so that getrusage() attributes their resources, and those of
 * their programs, to the probe. */
static void reap(int number)
{
	int error = errno;
	(void)number;
	while (waitpid(-1, NULL, WNOHANG) > 0)
		;
	errno = error;
}

/* Receives an order and the connection for its response. Returns the length; 0: the probe has
 * exited. */
static ssize_t receive(char *order, int *fd)
{
	union {
		struct cmsghdr head;
		char room[CMSG_SPACE(sizeof(int))];
	} control;
	struct iovec part = {.iov_base = order, .iov_len = ORDER_MAX_BYTES};
	struct msghdr message = {.msg_iov = &part,
		.msg_iovlen = 1,
		.msg_control = &control,
		.msg_controllen = sizeof(control)};
	ssize_t n;
	do {
		n = recvmsg(HELPER_SOCKET, &message, MSG_CMSG_CLOEXEC);
	} while (n == -1 && errno == EINTR);
	const struct cmsghdr *head = n > 0 ? CMSG_FIRSTHDR(&message) : NULL;
	*fd = -1;
	if (head != NULL && head->cmsg_type == SCM_RIGHTS)
		memcpy(fd, CMSG_DATA(head), sizeof(*fd));
	return n;
}

/* Splits an order of N bytes into its words. Returns their number; 0: the order is invalid. */
static size_t split(char *order, size_t n, char *word[ORDER_WORDS_MAX + 1])
{
	size_t words = 0;
	if (n <= sizeof(struct order_head) || order[n - 1] != '\0')
		return 0;
	for (char *at = order + sizeof(struct order_head); at < order + n; at += strlen(at) + 1) {
		if (words == ORDER_WORDS_MAX)
			return 0;
		word[words++] = at;
	}
	word[words] = NULL;
	return words;
}

static void serve(char *order, size_t n, int fd, const struct sandbox *sandbox)
{
	char *word[ORDER_WORDS_MAX + 1];
	struct order_head head;
	if (split(order, n, word) == 0)
		return;
	memcpy(&head, order, sizeof(head));
	if (fork() == 0) {
		close(HELPER_SOCKET);
		supervisor_run(fd, head.limit_ms, word, sandbox);
		_exit(0);
	}
}

int helper_main(int argc, char *const *argv)
{
	static char order[ORDER_MAX_BYTES];
	static struct sandbox sandbox; /* lives as long as the process */
	ssize_t n;
	int fd;
	sigaction(SIGCHLD, &(struct sigaction){.sa_handler = reap, .sa_flags = SA_RESTART}, NULL);
	/* It reloads the probe's configuration, which the helper does not use. */
	signal(SIGHUP, SIG_IGN);
	/* The probe exits first, which ends the helper and its supervisors. */
	signal(SIGINT, SIG_IGN);
	signal(SIGTERM, SIG_IGN);
	signal(SIGUSR1, SIG_IGN); /* these two change the probe's log level */
	signal(SIGUSR2, SIG_IGN);
	signal(SIGPIPE, SIG_IGN);
	prctl(PR_SET_NAME, "quorate-helper");
	close_range(HELPER_SOCKET + 1, ~0U, 0);
	sandbox_init(&sandbox, argc - 2, argv + 2);
	while ((n = receive(order, &fd)) > 0) {
		serve(order, (size_t)n, fd, &sandbox);
		if (fd != -1)
			close(fd);
	}
	return 0;
}
