// SPDX-License-Identifier: MIT
/* Reads secrets from standard input, which is a terminal or a file. */
#include "cli/commands/cli.h"
#include "proto/base/file.h"
#include "proto/base/terminal.h"

#include <termios.h>
#include <unistd.h>

/* Reads a line from the terminal, with echo turned off. */
static ssize_t read_typed(struct cli *cli, const char *prompt, char *out, size_t room)
{
	struct termios before, silent;
	ssize_t n;

	fprintf(cli->err, "%s (not shown): ", prompt);
	fflush(terminal_raw(cli->err));
	if (tcgetattr(STDIN_FILENO, &before) == -1)
		return -1;
	silent = before;
	silent.c_lflag &= ~(tcflag_t)ECHO;
	if (tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent) == -1)
		return -1;
	n = read(STDIN_FILENO, out, room);
	(void)tcsetattr(STDIN_FILENO, TCSAFLUSH, &before);
	fputc('\n', cli->err);
	return n;
}

ssize_t cli_read_secret(struct cli *cli, const char *prompt, char *out, size_t room)
{
	return isatty(STDIN_FILENO) ? read_typed(cli, prompt, out, room)
				    : file_read_secret(STDIN_FILENO, out, room);
}
