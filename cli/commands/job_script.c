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
	"# The addresses in this file are secret: let only the user of the job read it.\n"
	"\n"
	"send() { # ADDRESS PINS [OPTION OF CURL...]; fails if this address has not taken the report\n"
	"    address=$1 pins=$2\n"
	"    shift 2\n"
	"    code=$(curl --config /dev/fd/3 ${pins:+--insecure --pinnedpubkey \"$pins\"} \"$@\" 2>>\"$folder/errors\" 3<<END\n"
	"url = \"$address${event:+/$event}\"\n"
	"fail\n"
	"silent\n"
	"show-error\n"
	"output = /dev/null\n"
	"write-out = %{http_code}\n"
	"connect-timeout = 5\n"
	"max-time = 10\n"
	"END\n"
	"    ) && return\n"
	"    result=$?\n"
	"    case $result:$code in\n"
	"    22:408 | 22:429 | 22:5*) again=yes ;;\n"
	"    22:* | 60:* | 90:*) ;; # refused, or the wrong certificate\n"
	"    *) again=yes ;;\n"
	"    esac\n"
	"    return \"$result\"\n"
	"}\n"
	"\n"
	"tell() { # EVENT [OPTION OF CURL...]; tries each coordinator, and again for half a minute\n"
	"    event=$1\n"
	"    shift\n"
	"    for pause in 1 2 4 8 16 ''; do\n"
	"        again=\n"
	"        : >\"$folder/errors\"\n";
static const char after[] =
	"        [ -n \"$again\" ] && [ -n \"$pause\" ] || break\n"
	"        sleep \"$pause\"\n"
	"    done\n"
	"    cat \"$folder/errors\" >&2\n"
	"    return \"$result\"\n"
	"}\n"
	"\n"
	"[ -n \"$1\" ] || { echo \"usage: $0 COMMAND... | --report [EVENT]\" >&2; exit 2; }\n"
	"folder=$(mktemp -d) || exit\n"
	"trap 'rm -rf \"$folder\"' EXIT\n"
	"[ \"$1\" != --report ] || { tell \"$2\"; exit; }\n"
	"tell start\n"
	"\"$@\" >\"$folder/output\" 2>&1\n"
	"status=$?\n"
	"cat \"$folder/output\"\n"
	"tail -c 8000 \"$folder/output\" >\"$folder/end\"\n"
	"tell \"$status\" --data-binary \"@$folder/end\"\n"
	"exit \"$status\"\n";

/* Whether TEXT means itself between double quotes, in a shell and in a configuration of curl. */
static bool is_plain(const char *text)
{
	for (; *text; text++)
		if (*text <= ' ' || *text == 0x7f || strchr("\"\\$`", *text))
			return false;
	return true;
}

static void print_attempt(FILE *out, const json_t *place)
{
	const char *address = value_text(place, "address", ""),
		   *pins = value_text(place, "pins", "");

	if (is_plain(address) && is_plain(pins))
		fprintf(out, "        send \"%s\" \"%s\" \"$@\" && return\n", address, pins);
}

void job_script_print(FILE *out, const json_t *job)
{
	const json_t *place;
	size_t i;

	if (!is_plain(value_text(job, "address", "")) || !is_plain(value_text(job, "pins", "")))
		return;
	fputs(before, out);
	print_attempt(out, job);
	json_array_foreach (json_object_get(job, "alternatives"), i, place)
		print_attempt(out, place);
	fputs(after, out);
}
