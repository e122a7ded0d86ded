// SPDX-License-Identifier: MIT
/* quorate: the command line of the coordinator. The program is in cli.c, so that tests can call
 * it. */
#include "cli/commands/cli.h"
#include "proto/base/output.h"
#include "proto/options/private_args.h"

#include <curl/curl.h>
#include <locale.h>

int main(int argc, char **argv)
{
	int status;

	setlocale(LC_CTYPE,
		"C.UTF-8"); /* for the width of characters; nothing else of the locale is used */
	curl_global_init(CURL_GLOBAL_DEFAULT);
	status = cli_main(argc, private_args(argc, argv), stdout, stderr);
	if (output_flush("quorate") == -1 && status == CLI_OK)
		status = CLI_FAILED;
	curl_global_cleanup();
	return status;
}
