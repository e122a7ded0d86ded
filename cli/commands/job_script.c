// SPDX-License-Identifier: MIT
/*
 * The address is a secret, so curl reads it from a file descriptor: a command line can be read by everybody on the machine.
 * Address and pins come from the coordinator, and are texts without quotes, blanks or line ends.
 */
#include "cli/commands/job_script.h"

#include "proto/base/text.h"

#include <string.h>

static const char before[] =
	"#!/bin/sh\n"
	"# Runs a command, and reports its start, exit status and last output to a heartbeat of "
	"quorate:\n"
	"#     report-backup /usr/local/bin/backup --all\n"
	"# Reports one event (start, fail, an exit status, or nothing for a success):\n"
	"#     report-backup --report fail\n"
	"# The address in this file is a secret: let only the user of the job read it.\n"
	"\n"
	"tell() { # EVENT [OPTION OF CURL...]\n"
	"    event=$1\n"
	"    shift\n"
	"    curl --config /dev/fd/3 \"$@\" 3<<END\n"
	"url = \"";
static const char after[] = "fail\n"
			    "silent\n"
			    "show-error\n"
			    "output = /dev/null\n"
			    "max-time = 10\n"
			    "retry = 5\n"
			    "retry-connrefused\n"
			    "END\n"
			    "}\n"
			    "\n"
			    "[ \"$1\" != --report ] || { tell \"$2\"; exit; }\n"
			    "folder=$(mktemp -d) || exit\n"
			    "trap 'rm -rf \"$folder\"' EXIT\n"
			    "tell start\n"
			    "\"$@\" >\"$folder/output\" 2>&1\n"
			    "status=$?\n"
			    "cat \"$folder/output\"\n"
			    "tail -c 8000 \"$folder/output\" >\"$folder/end\"\n"
			    "tell \"$status\" --data-binary \"@$folder/end\"\n"
			    "exit \"$status\"\n";

/* Whether TEXT means itself between double quotes, in a here-document of a shell and in a configuration of curl. */
static bool is_plain(const char *text)
{
	for (; *text; text++)
		if (*text <= ' ' || *text == 0x7f || strchr("\"\\$`", *text))
			return false;
	return true;
}

void job_script_print(FILE *out, const json_t *job)
{
	const char *address = value_text(job, "address", ""), *pins = value_text(job, "pins", NULL);

	if (!is_plain(address) || (pins && !is_plain(pins)))
		return;
	fprintf(out, "%s%s${event:+/$event}\"\n", before, address);
	if (pins)
		fprintf(out, "insecure\npinnedpubkey = \"%s\"\n", pins);
	fputs(after, out);
}
