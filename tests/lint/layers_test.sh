#!/bin/sh
# Shows that each rule of layers.awk can fail, and that a clean file passes. Prints nothing when all is well.
set -eu
rules=$(cd "$(dirname "$0")" && pwd)/layers.awk
dir=$(mktemp -d /tmp/layers.XXXXXX)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
mkdir -p include/quorate proto/base proto/link coordinator/notify/channels
for folder in net tls engine checks selftest conf link commands; do mkdir -p probe/$folder; done
for folder in core store registry explain alerts verdicts fleet door api; do mkdir -p coordinator/$folder; done
mkdir -p coordinator/new cli/commands cli/client

# expect FILE SENTENCE LINE: a file with LINE in it is told as SENTENCE; no SENTENCE: it passes
expect() {
	printf '#include <stdint.h>\n%s\n' "$3" >"$1"
	if out=$(awk -f "$rules" "$1"); then
		[ -z "$2" ] || { echo "layers_test: '$3' in $1 was not noticed"; exit 1; }
	else
		case $out in
		"$1:2: "*"$2"*) [ -n "$2" ] || { echo "layers_test: $out"; exit 1; } ;;
		*) echo "layers_test: '$3' in $1: $out"; exit 1 ;;
		esac
	fi
	rm "$1"
}

expect include/quorate/x.h 'must not be included by include/' '#include "proto/base/mem.h"'
expect include/quorate/x.h 'must not be included by include/' '#include <jansson.h>'
expect include/quorate/x.h '' '#include "quorate/id.h"'
expect proto/base/x.c 'must not be included by proto/base/' '#include "proto/link/link.h"'
expect proto/base/x.c 'its door is' '#include <curl/curl.h>'
expect proto/base/x.c 'its door is' '#include <openssl/ssl.h>'
expect proto/base/x.c '' '#include <jansson.h>'
expect proto/x.c 'must not be included by proto/' '#include "probe/engine/check.h"'
expect proto/x.c 'its door is' '#include <nanomsg/nn.h>'
expect proto/link/x.c '' '#include <nanomsg/nn.h>'
expect probe/x.c 'must not be included by probe/' '#include "coordinator/core/quorum.h"'
expect probe/x.c 'its door is' '#include <ares.h>'
expect proto/x.c 'its door is' '#include <pcre2.h>'
expect probe/x.c 'its door is' '#include <event2/event.h>'
expect probe/x.c 'its door is' '#include <systemd/sd-daemon.h>'
expect probe/x.c 'is private to proto/link/' '#include "proto/link/link_internal.h"'
expect probe/x.c 'only proto/base/clock.c asks' '	clock_gettime(CLOCK_MONOTONIC, &ts);'
expect probe/x.c 'only proto/base/clock.c asks' '	now = time(NULL);'
expect probe/x.c '' '	start_time(now); /* not time(NULL) */'
expect cli/x.c 'takes URLs apart' '	host = strstr(url, "://") + 3;'
expect cli/x.c 'takes URLs apart' '	*tls = strncmp(url, "https://", 8) == 0;'
expect cli/x.c 'takes URLs apart' '	tls = strncasecmp(url, "https:", 6) == 0;'
expect cli/x.c '' '	url = mem_printf("https://%s/", host); /* not "://" */'
expect probe/conf/conf.c 'takes URLs apart' '	if (strncmp(address, "http://", 7) != 0)'
expect proto/base/url.c '' '	host = strstr(url, "://") + 3;'
expect coordinator/x.c 'must not be included by coordinator/' '#include "probe/engine/check.h"'

# Each folder of a program against the folder above it: no call goes up.
up() { # PROGRAM FOLDER ABOVE
	expect "$1/$2/x.c" "must not be included by $1/$2/" "#include \"$1/$3/y.h\""
	expect "$1/$3/x.c" '' "#include \"$1/$2/y.h\""
}
up probe net tls
up probe tls engine
up probe engine checks
up probe selftest conf
up probe conf link
up probe link commands
up coordinator store registry
up coordinator registry explain
up coordinator notify notify/channels
up coordinator explain alerts
up coordinator alerts verdicts
up coordinator verdicts fleet
up coordinator fleet door
up coordinator door api
up cli client commands
expect cli/commands/x.c 'must not be included by cli/commands/' '#include "coordinator/coordinator.h"'

expect coordinator/store/memory.c 'its door is' '#include <sqlite3.h>'
expect coordinator/api/alerts.c 'its door is' '#include <event2/http.h>'
expect coordinator/core/x.c 'must not be included by coordinator/core/' '#include "proto/base/mem.h"'
expect coordinator/core/x.c 'must not be included by coordinator/core/' '#  include "coordinator/fleet/fleet.h"'
expect coordinator/core/x.c 'must not be included by coordinator/core/' '#include "coordinator/coordinator.h"'
expect coordinator/fleet/x.c '' '#include "coordinator/coordinator.h"'
expect coordinator/new/x.c 'has no row in the table' '#include "quorate/id.h"'
expect coordinator/core/x.c 'must not be included' '#include <stdlib.h>'
expect coordinator/core/x.c 'must not be included' '#include <jansson.h>'
expect coordinator/core/x.c 'no memory, log or clock' '	struct vote *v = malloc(8);'
expect coordinator/core/x.c 'no memory, log or clock' '	log_info("x");'
expect coordinator/core/x.c '' '	freely(now_ms);'
# A subject's directory follows the rules of its parent.
mkdir coordinator/core/outage coordinator/core/planner coordinator/registry/files
expect coordinator/core/x.c '' '#include "coordinator/core/outage/y.h"'
expect coordinator/core/outage/x.c '' '#include "coordinator/core/watch_internal.h"'
expect coordinator/core/outage/x.c 'no memory, log or clock' '	log_info("x");'
expect coordinator/core/outage/x.c 'must not be included by coordinator/core/' '#include "coordinator/core/planner/y.h"'
expect coordinator/core/planner/x.c 'is private to coordinator/core/' '#include "coordinator/core/watch_internal.h"'
expect coordinator/registry/files/x.c 'must not be included by coordinator/registry/' '#include "coordinator/verdicts/views/y.h"'
expect coordinator/api/x.c '' '#include "coordinator/registry/files/y.h"'
expect coordinator/api/x.c 'is private to coordinator/registry/' '#include "coordinator/registry/files/apply_internal.h"'

expect coordinator/api/x.c 'is an enum event_type' '	announce("alert.closed");'
expect coordinator/api/x.c 'is an enum event_type' '	if (strncmp(type, "alerts.", 7) == 0)'
expect coordinator/api/x.c '' '	log_error("alert.unreadable"); /* not "alert.closed" */'
expect coordinator/api/x.c 'compared as enums' '	if (strcmp(state, "closed") == 0)'
expect coordinator/api/x.c 'compared as enums' '	if (strcmp(value_text(alert, "kind", ""), "down") == 0)'
expect coordinator/api/x.c 'compared as enums' '	if (text_same(name, severity_names[SEVERITY_CRITICAL]))'
expect coordinator/api/x.c '' '	set(out, "severity", severity_names[view.severity]);'

expect cli/commands/x.c 'replaced with file_replace' '	return rename(part, path);'
expect cli/commands/x.c 'read with file_read' '	n = fread(text, 1, sizeof(text), file);'
expect cli/commands/x.c 'written with dump_json' '	char *text = json_dumps(value, 0);'
expect probe/checks/x.c 'written with dump_json' '	status = json_dump_file(value, path, 0);'
expect cli/commands/x.c '' '	monitor_rename(m); /* not json_dumps() */'

for file in probe/checks/x.c coordinator/notify/x.c cli/client/x.c proto/x.c; do
	expect $file 'TLS is set up by' '	SSL_CTX *ctx = SSL_CTX_new(TLS_client_method());'
	expect $file 'connections are opened by' '	if (connect(fd, to, n) == -1)'
	expect $file 'made with http_request_new' '	CURL *easy = curl_easy_init();'
	expect $file 'files are written with' '	FILE *out = fopen(path, "we");'
done
expect probe/checks/x.c 'TLS is set up by' '	ctx = SSL_CTX_new_ex(NULL, NULL, method);'
expect probe/checks/x.c 'connections are opened by' '	BIO *bio = BIO_new_connect(target);'
expect coordinator/door/x.c 'connections are opened by' '	bufferevent_socket_connect(bev, to, n);'
expect probe/checks/x.c '' '	curl_loop_connect(cl, easy); type->connect(c); /* not connect() */'
expect cli/client/x.c 'made with http_request_new' '	copy = curl_easy_duphandle(easy);'
expect cli/commands/x.c 'files are written with' '	FILE *out = fopen(path, "r+e");'
expect cli/commands/x.c 'files are written with' '	FILE *out = fopen('
expect cli/commands/x.c 'files are written with' '	fd = open(path, O_WRONLY | O_TRUNC);'
expect cli/commands/x.c 'files are written with' '	fd = open(path, O_WRONLY|O_CREAT|O_EXCL, 0600);'
expect cli/commands/x.c '' '	FILE *in = fopen(path, "re");'
expect cli/commands/x.c '' '	FILE *quiet = fopen("/dev/null", "we");'
# An exception holds for one job only.
expect probe/checks/dns.c '' '	if (connect(fd, to, n) == -1)'
expect probe/checks/dns.c 'TLS is set up by' '	SSL_CTX *ctx = SSL_CTX_new(TLS_client_method());'

expect coordinator/registry/x.c 'several members on a line' 'static const struct field fields[] = {'
expect coordinator/registry/x.c 'several members on a line' '		.type = FIELD_STRING,'
expect coordinator/registry/x.c '' '// clang-format off
static const struct field fields[] = {
	{.name = "id", .type = FIELD_ID,'
