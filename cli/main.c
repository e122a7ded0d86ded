// SPDX-License-Identifier: MIT
/* quorate: the command line of the coordinator. The program is in cli.c, so that tests can call
 * it. */
#include "cli/commands/cli.h"
#include "proto/base/output.h"
#include "proto/base/terminal.h"
#include "proto/options/private_args.h"

#include <curl/curl.h>
#include <locale.h>

int main(int argc, char **argv)
{
	int status;

	setlocale(LC_CTYPE,
		"C.UTF-8"); /* for the width of characters; nothing else of the locale is used */
	curl_global_init(CURL_GLOBAL_DEFAULT);
	FILE *out = terminal_open(stdout, stdout), *err = terminal_open(stderr, stderr);
	status = cli_main(argc, private_args(argc, argv), out, err);
	terminal_close(out);
	terminal_close(err);
	if (output_flush("quorate") == -1 && status == CLI_OK)
		status = CLI_FAILED;
	curl_global_cleanup();
	return status;
}
