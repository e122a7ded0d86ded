// SPDX-License-Identifier: MIT
/* --watch: repeats a command that lists something, and prints its output whenever it has
 * changed. */
#include "cli/commands/cli.h"
#include "proto/base/mem.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define INTERVAL_S     2
#define INTERVAL_MAX_S 86400
#define CLEAR_SCREEN   "\033[H\033[2J"

/* The result of one run. */
struct frame {
	int status;
	char *out, *err;
};

bool watch_accepts(const struct command *c)
{
	return c->columns || text_same(c->verb, "list") || text_same(c->noun, "status") ||
	       text_same(c->noun, "audit");
}

static struct frame capture(const struct cli *cli, int (*run)(struct cli *))
{
	struct frame frame = {0};
	struct cli inner = *cli;
	size_t out_size, err_size;

	FILE *out = open_memstream(&frame.out, &out_size);
	inner.err = open_memstream(&frame.err, &err_size);
	ensure(out && inner.err);
	inner.out = terminal_open(out, cli->out);
	frame.status = run(&inner);
	terminal_close(inner.out);
	ensure(fclose(out) == 0 && fclose(inner.err) == 0);
	return frame;
}

static void frame_clear(struct frame *frame)
{
	free(frame->out);
	free(frame->err);
}

/* Returns -1 if the output is closed. */
static int show(struct cli *cli, const struct frame *frame, bool first)
{
	FILE *out = terminal_raw(cli->out);

	if (!cli->json && isatty(fileno(out)) && !text_same(getenv("TERM"), "dumb"))
		fputs(CLEAR_SCREEN, out);
	else if (cli->yaml && *frame->out)
		fputs("---\n", out);
	else if (!cli->json && !first)
		fputc('\n', out);
	fputs(frame->out, out);
	int rc = fflush(out);
	fputs(frame->err, cli->err);
	return rc == EOF ? -1 : 0;
}

/* A failure of the first run ends the command, since its arguments may be wrong. A later one is
 * only shown: the coordinator may be restarting. */
int watch_run(struct cli *cli, int (*run)(struct cli *))
{
	long interval_s = INTERVAL_S;
	struct frame last;
	int rc, status;

	if (!watch_accepts(cli->command))
		return cli_usage(cli, "--watch is accepted only by lists, 'status' and 'audit'");
	if (*args_value(cli->args, "watch") &&
		!cli_read_number(cli, "watch", INTERVAL_MAX_S, &interval_s))
		return CLI_USAGE;
	last = capture(cli, run);
	status = last.status;
	rc = show(cli, &last, true);
	while (rc == 0 && status == CLI_OK) {
		sleep((unsigned)interval_s);
		struct frame next = capture(cli, run);
		if (strcmp(next.out, last.out) != 0 || strcmp(next.err, last.err) != 0)
			rc = show(cli, &next, false);
		status = next.status == CLI_FAILED ? CLI_OK : next.status;
		frame_clear(&last);
		last = next;
	}
	frame_clear(&last);
	return rc == 0 ? status : CLI_FAILED;
}
