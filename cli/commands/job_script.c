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
	"request() { # URL PINS [OPTION OF CURL...]\n"
	"    url=$1 keys=$2\n"
	"    shift 2\n"
	"    code=$(curl --config /dev/fd/3 ${keys:+--insecure --pinnedpubkey \"$keys\"} \"$@\" 2>>\"$folder/errors\" 3<<END\n"
	"url = \"$url${event:+/$event}\"\n"
	"fail\n"
	"silent\n"
	"show-error\n"
	"output = /dev/null\n"
	"write-out = %{http_code}\n"
	"connect-timeout = 5\n"
	"max-time = 10\n"
	"END\n"
	"    )\n"
	"    result=$?\n"
	"}\n"
	"\n"
	"send() { # ADDRESS PINS [OPTION OF CURL...]; fails if this address has not taken the report\n"
	"    address=$1 pins=$2 rest=${1#*://}\n"
	"    shift 2\n"
	"    request \"$address\" \"$pins\" \"$@\"\n"
	"    if [ \"$result\" = 90 ]; then # another key: a proxy or a public certificate, which a CA must verify\n"
	"        request \"$address\" '' \"$@\"\n"
	"        case $result in # otherwise the name 'quorate' asks the coordinator for its pinned key\n"
	"        51 | 60 | 77) request \"https://quorate/${rest#*/}\" \"$pins\" --connect-to \"::${rest%%/*}\" \"$@\" ;;\n"
	"        esac\n"
	"    fi\n"
	"    case $result:$code in\n"
	"    0:*) ;;\n"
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

/* Coordinators up to version 0.2 send no door_pins. */
static const char *pins_of(const json_t *job, const json_t *place)
{
	return value_text(job, "door_pins", value_text(place, "pins", ""));
}

static void print_attempt(FILE *out, const json_t *job, const json_t *place)
{
	const char *address = value_text(place, "address", ""), *pins = pins_of(job, place);

	if (is_plain(address) && is_plain(pins))
		fprintf(out, "        send \"%s\" \"%s\" \"$@\" && return\n", address, pins);
}

void job_script_print(FILE *out, const json_t *job)
{
	const json_t *place;
	size_t i;

	if (!is_plain(value_text(job, "address", "")) || !is_plain(pins_of(job, job)))
		return;
	fputs(before, out);
	print_attempt(out, job, job);
	json_array_foreach (json_object_get(job, "alternatives"), i, place)
		print_attempt(out, job, place);
	fputs(after, out);
}
