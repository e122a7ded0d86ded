// SPDX-License-Identifier: MIT
/*
 * The address is a secret, so curl reads it from a file descriptor: a command line can be read by
 * everybody on the machine. Address and pins come from the coordinator, and are texts without
 * quotes, blanks or line ends.
 */
#include "proto/job_script.h"

#include "proto/base/text.h"

#include <string.h>

static const char before[] =
	"#!/bin/sh\n"
	"# Runs a command, and reports its start, its exit status and the end of its standard error to a heartbeat of quorate:\n"
	"#     report-backup /usr/local/bin/backup --all\n"
	"# Also reports the end of standard output; do not use this if the output is the backup itself:\n"
	"#     report-backup --with-stdout /usr/local/bin/backup --all\n"
	"# Reports one event (start, fail, an exit status, or nothing for a success):\n"
	"#     report-backup --report fail\n"
	"# The addresses in this file are secret: let only the user of the job read it.\n"
	"\n"
	"request() { # URL PINS [OPTION OF CURL...]\n"
	"    url=$1 keys=$2\n"
	"    shift 2\n"
	"    response=$(printf %s \"$body\" | curl --config /dev/fd/3 ${keys:+--insecure --pinnedpubkey \"$keys\"} \"$@\" 2>&1 3<<END\n"
	"url = \"$url${event:+/$event}\"\n"
	"fail\n"
	"silent\n"
	"show-error\n"
	"output = /dev/null\n"
	"write-out = <%{http_code}>\n"
	"connect-timeout = 5\n"
	"max-time = 10\n"
	"END\n"
	"    )\n"
	"    result=$?\n"
	"    errors=$errors${response%<?\?\?>}\n"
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
	"    case $result:$response in\n"
	"    0:*) ;;\n"
	"    22:*'<408>'* | 22:*'<429>'* | 22:*'<5'?\?'>'*) again=yes ;;\n"
	"    22:* | 60:* | 90:* | 126:* | 127:*) ;; # rejected, the wrong certificate, or no curl\n"
	"    *) again=yes ;;\n"
	"    esac\n"
	"    return \"$result\"\n"
	"}\n"
	"\n"
	"# A subshell, so that its variables do not replace those in the job's environment.\n"
	"report() ( # EVENT [OUTPUT]; tries each coordinator, and again for half a minute\n"
	"    event=$1 body=$2\n"
	"    shift $#\n"
	"    [ -z \"$body\" ] || set -- --data-binary @-\n"
	"    for pause in 1 2 4 8 16 ''; do\n"
	"        again='' errors=''\n";
static const char after[] = "        [ -n \"$again\" ] && [ -n \"$pause\" ] || break\n"
			    "        sleep \"$pause\"\n"
			    "    done\n"
			    "    printf '%s\\n' \"${errors%\"\n"
			    "\"}\" >&2\n"
			    "    return \"$result\"\n"
			    ")\n"
			    "\n";
static const char relays[] =
	"# Passes on what the job writes to the FIFOs 'stderr' and 'stdout', and offers the end of a copy in the FIFO 'end'.\n"
	"# No output is stored in a file, so a full disk loses none. These processes serve the job's children until the last one exits.\n"
	"# cat goes on where tee ends early, even with status 0, or SIGPIPE would kill the job.\n"
	"# Only processes without children open a FIFO: in BusyBox, SIGCHLD makes the opening fail.\n"
	"start_relays() {\n"
	"    (\n"
	"        exec >&2 2>/dev/null 3>\"$quorate_dir/copy\" <\"$quorate_dir/stderr\"\n"
	"        tee /dev/fd/3; cat || cat >/dev/null\n"
	"    ) &\n"
	"    [ -z \"$quorate_stdout\" ] || (\n"
	"        exec 2>/dev/null 3>\"$quorate_dir/copy\" <\"$quorate_dir/stdout\"\n"
	"        { tee /dev/fd/3; cat; } | cat 2>&3 || true >\"$quorate_dir/failed\"\n"
	"    ) &\n"
	"    quorate_last=$(\n"
	"        exec 2>/dev/null\n"
	"        {\n"
	"            exec 3<\"$quorate_dir/copy\"\n"
	"            cat <&3 &\n"
	"            (echo $! >\"$quorate_dir/pid\")\n"
	"            wait\n"
	"            exec cat <&3 >/dev/null\n"
	"        } | tail -c 8000 | { exec >/dev/null; exec tr -d '\\000' >\"$quorate_dir/end\"; } &\n"
	"        echo $!\n"
	"    )\n"
	"    quorate_copier=$(cat \"$quorate_dir/pid\")\n"
	"}\n"
	"\n"
	"# Prints the end of the output, once all of it was passed on. Opening a FIFO blocks unless it has a writer,\n"
	"# which now can only be a child of the job. Then no end of file will come, so the copy is cut off.\n"
	"collect() {\n"
	"    timers=''\n"
	"    for stream in stderr $quorate_stdout; do\n"
	"        { true <\"$quorate_dir/$stream\" && sleep 1 && kill -KILL \"$quorate_copier\"; } >/dev/null &\n"
	"        timers=\"$timers $!\"\n"
	"    done\n"
	"    cat \"$quorate_dir/end\" || { kill -KILL \"$quorate_last\"; sleep 1; } # the job has removed the directory\n"
	"    for timer in $timers; do kill -KILL \"$timer\"; done\n"
	"}\n"
	"\n";
static const char run_job[] =
	"quorate_stdout='' quorate_output='' quorate_signals='HUP INT QUIT TERM USR1 USR2 ALRM'\n"
	"case $1 in\n"
	"--report) report \"$2\"; exit ;;\n"
	"--with-stdout) quorate_stdout=stdout; shift ;;\n"
	"esac\n"
	"case $1 in\n"
	"'' | -*) echo \"usage: $0 [--with-stdout] COMMAND... | --report [EVENT]\" >&2; exit 2 ;;\n"
	"esac\n"
	"true 3>&2 || exec 2>/dev/null # it was closed\n"
	"trap : PIPE\n"
	"report start\n"
	"\n"
	"# The job runs in the foreground, because a background command ignores SIGINT and loses its standard input.\n"
	"# The script and the relays outlive a signal to the process group, in order to report how the job ended.\n"
	"# shellcheck disable=SC2086\n"
	"if quorate_dir=$(mktemp -d 2>/dev/null || mktemp -d /dev/shm/tmp.XXXXXX 2>/dev/null) &&\n"
	"    (cd \"$quorate_dir\" && command -v cat && mkfifo stderr stdout copy end pid) >/dev/null 2>&1; then\n"
	"    trap '' $quorate_signals\n"
	"    start_relays\n"
	"    trap : $quorate_signals\n"
	"    if [ -n \"$quorate_stdout\" ]; then\n"
	"        (exec \"$@\" 2>\"$quorate_dir/stderr\" >\"$quorate_dir/stdout\")\n"
	"    else\n"
	"        (exec \"$@\" 2>\"$quorate_dir/stderr\")\n"
	"    fi\n"
	"    quorate_status=$?\n"
	"    quorate_output=$(exec 2>/dev/null; collect)\n"
	"    if [ -e \"$quorate_dir/failed\" ]; then\n"
	"        (echo \"$0: cannot write the job's standard output\" >&2)\n"
	"        [ \"$quorate_status\" != 0 ] || quorate_status=1\n"
	"    fi\n"
	"else\n"
	"    trap : $quorate_signals\n"
	"    (exec \"$@\")\n"
	"    quorate_status=$?\n"
	"    quorate_output='The output was not captured: the script needs cat, mkfifo and a temporary directory.'\n"
	"fi\n"
	"[ -z \"$quorate_dir\" ] || rm -rf \"$quorate_dir\"\n"
	"trap 'exit \"$quorate_status\"' HUP INT QUIT TERM\n"
	"report \"$quorate_status\" \"$quorate_output\"\n"
	"exit \"$quorate_status\"\n";

bool job_script_is_plain(const char *text)
{
	for (; *text; text++)
		if (*text <= ' ' || *text == 0x7f || strchr("\"\\$`", *text))
			return false;
	return true;
}

static const char *pins_of(const json_t *job, const json_t *place)
{
	return value_text(job, "door_pins", value_text(place, "pins", ""));
}

static void print_attempt(FILE *out, const json_t *job, const json_t *place)
{
	const char *address = value_text(place, "address", ""), *pins = pins_of(job, place);

	if (job_script_is_plain(address) && job_script_is_plain(pins))
		fprintf(out, "        send \"%s\" \"%s\" \"$@\" && return\n", address, pins);
}

int job_script_print(FILE *out, const json_t *job)
{
	const json_t *place;
	size_t i;

	if (!job_script_is_plain(value_text(job, "address", "")) ||
		!job_script_is_plain(pins_of(job, job)))
		return -1;
	fputs(before, out);
	print_attempt(out, job, job);
	json_array_foreach (json_object_get(job, "alternatives"), i, place)
		print_attempt(out, job, place);
	fputs(after, out);
	fputs(relays, out);
	fputs(run_job, out);
	return 0;
}
