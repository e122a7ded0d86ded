// SPDX-License-Identifier: MIT
#include "cli/commands/job_curl.h"

#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/job_script.h"

#include <unistd.h>

void job_curl_note(struct cli *cli, const json_t *job)
{
	const char *address = value_text(job, "address", ""), *pins = value_text(job, "pins", NULL);
	/* A script may keep the secret address out of its log by capturing standard output. */
	bool shown = isatty(fileno(terminal_raw(cli->err))) && job_script_is_plain(address);

	if (!pins || !job_script_is_plain(pins))
		return;
	(void)fflush(cli->out);
	cli_note(cli,
		"The certificate is self-signed, so curl needs its key. To report a success%s:",
		shown ? "" : ", set URL to the address and run");
	text_printf(cli->err, "  curl -fsS -m 10 --insecure --pinnedpubkey \"%s\" \"%s\"\n", pins,
		shown ? address : "$URL");
}
