// SPDX-License-Identifier: MIT
/* `line` holds the token only while the preface is being sent. Afterwards it receives the
 * response. */
#include "probe/link/preface_exchange.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

struct preface_exchange {
	struct dial *dial;
	struct loop_fd watch;
	introduced_fn done;
	void *arg;
	char line[PREFACE_MAX_BYTES + 1]; /* the preface, then the response */
	size_t line_bytes, sent_bytes;
};

static void complete_exchange(
	struct preface_exchange *i, const struct preface_answer *answer, const char *error)
{
	loop_fd_set(&i->watch, 0);
	i->done(i->arg, answer, error);
}

/* Reads the response: one line with nothing after it, because the coordinator sends nothing
 * unrequested. */
static void read_preface_response(struct preface_exchange *i)
{
	struct preface_answer answer = {0};
	struct problems problems = {0};
	const char *newline = memchr(i->line, '\n', i->line_bytes);
	if (!newline && i->line_bytes < PREFACE_MAX_BYTES)
		return;
	if (!newline || newline + 1 != i->line + i->line_bytes ||
		preface_answer_decode(i->line, i->line_bytes, &answer, &problems))
		complete_exchange(i, NULL, "the server's response is not that of a coordinator");
	else
		complete_exchange(i, &answer, NULL);
	preface_answer_clear(&answer);
}

/* Sends the preface. Returns 1 when all of it is sent, 0 to continue later, or -1 when the
 * connection is closed. */
static int send_line(struct preface_exchange *i)
{
	while (i->sent_bytes < i->line_bytes) {
		ssize_t n =
			dial_send(i->dial, i->line + i->sent_bytes, i->line_bytes - i->sent_bytes);
		if (n <= 0)
			return (int)n;
		i->sent_bytes += (size_t)n;
	}
	explicit_bzero(i->line, sizeof i->line);
	i->line_bytes = i->sent_bytes = 0;
	return 1;
}

static void on_ready(void *arg, int fd UNUSED, int what UNUSED)
{
	struct preface_exchange *i = arg;
	if (i->sent_bytes < i->line_bytes && (i->watch.what & WATCH_WRITE)) {
		int sent = send_line(i);
		if (sent == -1)
			complete_exchange(i, NULL, "the connection broke during the preface");
		if (sent != 1)
			return;
		loop_fd_set(&i->watch, WATCH_READ);
	}
	ssize_t n = 1;
	while (n > 0 && i->line_bytes < PREFACE_MAX_BYTES) {
		n = dial_recv(i->dial, i->line + i->line_bytes, PREFACE_MAX_BYTES - i->line_bytes);
		if (n > 0)
			i->line_bytes += (size_t)n;
	}
	if (n == -1 && !memchr(i->line, '\n', i->line_bytes))
		complete_exchange(i, NULL, "the server closed the connection at the preface");
	else
		read_preface_response(i);
}

struct preface_exchange *preface_exchange_start(struct loop *loop, struct dial *dial,
	enum preface_stream stream, const char *probe, const char *token, introduced_fn done,
	void *arg)
{
	struct preface_exchange *i = mem_alloc(sizeof *i);
	*i = (struct preface_exchange){.dial = dial, .done = done, .arg = arg};
	struct preface preface = {.version = PREFACE_VERSION, .stream = (int)stream};
	preface.probe = mem_strdup(probe);
	preface.token = mem_strdup(token);
	int n = preface_encode(&preface, i->line, sizeof i->line);
	preface_clear(&preface);
	ensure(n > 0); /* name and token have limits far below this size */
	i->line_bytes = (size_t)n;
	loop_fd_init(&i->watch, loop, dial_fd(dial), on_ready, i);
	loop_fd_set(&i->watch, WATCH_WRITE);
	return i;
}

void preface_exchange_free(struct preface_exchange *i)
{
	if (!i)
		return;
	loop_fd_clear(&i->watch);
	explicit_bzero(i, sizeof *i);
	free(i);
}
