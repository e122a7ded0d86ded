# Who may include whom, and which file is the one door to which library (docs/architecture.md explains the folders).
# Reads C sources; prints FILE:LINE and the broken rule; exits 1 if there was one. `tests/lint/layers_test.sh` shows that
# each rule can fail.

function fault(text) {
	printf "%s:%d: %s\n", FILENAME, FNR, text
	faults = 1
}

# The directories below core/, verdicts/ and registry/ only group files by subject, except for the planner.
function without_subject(folder) {
	if (folder ~ /^coordinator\/(core|verdicts|registry)\/[^\/]*$/ && folder != "coordinator/core/planner") sub(/\/[^\/]*$/, "", folder)
	return folder
}

# The folder whose rules FILE follows; files of the tests have none.
function layer_of(file) {
	if (file !~ /^(include|proto|probe|coordinator|cli)\//) return ""
	if (file ~ /^include\//) return "include"
	sub(/\/[^\/]*$/, "", file)
	return without_subject(file)
}

# FOLDER may include itself, include/quorate and OTHERS. These are below the same top-level folder, unless they begin with "/".
# The folders of the programs may also include the common part of proto/, except for the core, which is pure.
function allow(folder, others, i, n, name, top) {
	known[folder] = may[folder, folder] = may[folder, "include/quorate"] = 1
	top = folder; sub(/\/.*/, "", top)
	if (top != "include" && top != "proto" && folder !~ /^coordinator\/core/) others = others " /proto /proto/base /proto/schema /proto/monitor"
	n = split(others, name, " ")
	for (i = 1; i <= n; i++) may[folder, name[i] ~ /^\// ? substr(name[i], 2) : top "/" name[i]] = 1
}

# Whether NAME is a header by which a folder hands its context to the parts below it.
function is_context(name) {
	if (name ~ /^coordinator\/(coordinator|conf)\.h$/) return layer ~ /^coordinator\// && layer !~ /^coordinator\/core/
	return name == "coordinator/api/api.h" && layer ~ /^coordinator\/api\//
}

BEGIN {
	# One row for each folder. A row names only folders that are above it in this table.
	allow("include", "")

	allow("proto/base", "")
	allow("proto/schema", "base")
	allow("proto/monitor", "base schema")
	allow("proto/proxy", "base")
	allow("proto", "base schema monitor proxy")
	allow("proto/link", "base schema /proto")
	allow("proto/browser", "base schema")
	allow("proto/options", "base schema monitor")

	allow("probe/net", "")
	allow("probe/tls", "net")
	allow("probe/dialogue", "")
	allow("probe/engine", "net tls dialogue")
	allow("probe/programs", "")
	allow("probe/selftest", "net engine")
	allow("probe/conf", "/proto/proxy /proto/link net engine programs selftest")
	allow("probe/link", "/proto/proxy /proto/link net engine conf")
	allow("probe/commands", "/proto/browser /proto/link /proto/options net engine programs selftest conf link")
	allow("probe", "/proto/options tls engine programs selftest conf link commands")
	allow("probe/http", "net tls engine")
	allow("probe/checks", "/proto/browser net tls engine programs dialogue http")
	allow("probe/browser", "/proto/browser")

	allow("coordinator/core", "")
	allow("coordinator/core/planner", "core")
	allow("coordinator/calendar", "")
	allow("coordinator/i18n", "")
	allow("coordinator/store/pack", "")
	allow("coordinator/store", "store/pack")
	allow("coordinator/registry", "calendar store")
	allow("coordinator/explain", "core calendar registry")
	allow("coordinator/messages", "core calendar registry explain")
	allow("coordinator/notify/digest", "explain messages")
	allow("coordinator/notify", "core store registry explain notify/digest messages core/planner")
	allow("coordinator/alerts", "core calendar store registry explain notify messages core/planner")
	allow("coordinator/signon", "registry")
	allow("coordinator/lists", "registry")
	allow("coordinator/api/http", "i18n registry")
	allow("coordinator/api/pages", "registry signon explain alerts api/http messages")
	allow("coordinator/verdicts", "core calendar store registry explain alerts messages")
	allow("coordinator/fleet", "/proto/link core store registry verdicts")
	allow("coordinator/acme", "")
	allow("coordinator/door", "/proto/link registry alerts acme fleet")
	allow("coordinator/store/sqlite", "store/pack store")
	allow("coordinator/store/postgres", "core store/pack store store/sqlite")
	allow("coordinator/cluster", "core store notify alerts verdicts fleet door store/postgres")
	allow("coordinator/installation", "store registry alerts door store/sqlite store/postgres")
	allow("coordinator/jobs", "calendar registry explain alerts verdicts")
	allow("coordinator/reports", "core calendar store registry explain alerts verdicts")
	allow("coordinator/statuspages", "core calendar store registry explain notify alerts verdicts reports")
	allow("coordinator/api/warnings", "core calendar registry notify alerts verdicts fleet api/http")
	allow("coordinator/api", "core calendar store registry signon lists explain notify alerts api/http api/pages api/warnings verdicts fleet door cluster installation jobs reports statuspages messages")
	allow("coordinator/api/overview", "store registry explain alerts api/http verdicts api")
	allow("coordinator/backup", "store store/sqlite store/postgres installation")
	allow("coordinator/health", "store registry notify alerts verdicts fleet door cluster installation")
	allow("coordinator", "/proto/proxy /proto/link core store registry signon explain notify alerts verdicts fleet acme door cluster installation jobs reports statuspages api api/overview backup health")
	allow("coordinator/api/metrics", "api/http api")
	allow("coordinator/api/openapi", "core registry explain notify cluster jobs api/pages api")
	allow("coordinator/notify/channels", "explain notify messages")

	allow("cli/client", "")
	allow("cli/import", "")
	allow("cli/commands", "/proto/options /coordinator/core /coordinator/explain /coordinator/lists client import /coordinator/messages")
	allow("cli", "/proto/options commands")
	allow("cli/discover", "commands")
	allow("cli/gate", "client commands")

	# each outside library has one door: included name -> files
	n = 0
	door[++n] = "^nanomsg/"; at[n] = "^proto/link/"
	door[++n] = "^ares";     at[n] = "^probe/net/resolver"
	door[++n] = "^sqlite3";  at[n] = "^(coordinator/store/sqlite|cli/import/sqlite)"
	door[++n] = "^libpq";    at[n] = "^coordinator/store/postgres"
	door[++n] = "^yaml\\.h"; at[n] = "^proto/schema/yaml"
	door[++n] = "^pcre2";    at[n] = "^proto/base/pattern"
	door[++n] = "^zlib";     at[n] = "^(proto/base/gzip|probe/http/http_decoder)"
	door[++n] = "^brotli/"; at[n] = "^probe/http/http_decoder"
	door[++n] = "^zstd"; at[n] = "^(probe/http/http_decoder|coordinator/store/sqlite/chunk)"
	door[++n] = "^idn2";     at[n] = "^proto/monitor/host_name"
	door[++n] = "^libpsl";   at[n] = "^proto/monitor/domain"
	door[++n] = "^event2/";  at[n] = "^(proto/base/loop|coordinator/door/|coordinator/api/http/(server|exchange))[_.a-z]*$"
	door[++n] = "^curl/";    at[n] = "^(proto/(curl_loop|http_request|http1_first|percent|proxy/)|probe/(browser/driver|link/dial|commands/join|engine/(engine|curl_handles|curl_memory)|net/url|http/)|coordinator/(notify/|signon/request|acme/client)|cli/)"
	door[++n] = "^systemd/"; at[n] = "^proto/base/(service|journal)"
	door[++n] = "^openssl/"; at[n] = "^(proto/(monitor/)?[^/]*|proto/base/encoding.c|(probe|cli)/.*|coordinator/([^c]|c[^o]|co[^r]).*)$"
	door[++n] = "^jansson";  at[n] = "^(proto|probe|cli|coordinator/([^c]|c[^o]|co[^r]))"
	door[++n] = "^glib";     at[n] = "^coordinator/(calendar/(recurrence|zone)|registry/names/names)"
	doors = n
	# the only headers of the system that pure code needs
	pure = "^(assert|errno|inttypes|limits|math|stdarg|stdckdint|stddef|stdint|string)\\.h$"
}

FNR == 1 { layer = layer_of(FILENAME) }
layer == "" { next }

/^[ \t]*#[ \t]*include[ \t]*"/ {
	split($0, part, "\"")
	name = part[2]
	folder = name; sub(/\/[^\/]*$/, "", folder); sub(/^quorate$/, "include/quorate", folder)
	folder = without_subject(folder)
	if (!(layer in known))
		fault(layer "/ has no row in the table of tests/lint/layers.awk")
	else if (!((layer, folder) in may) && !is_context(name))
		fault("\"" name "\" must not be included by " layer "/")
	if (name ~ /(_|\/)internal\.h$/ && folder != layer)
		fault("\"" name "\" is private to " folder "/")
}

/^[ \t]*#[ \t]*include[ \t]*</ {
	split($0, part, /[<>]/)
	name = part[2]
	for (i = 1; i <= doors; i++)
		if (name ~ door[i] && FILENAME !~ at[i])
			fault("<" name "> must not be included here; its door is " at[i])
	if ((layer == "include" || layer ~ /^coordinator\/core/) && name !~ pure)
		fault("<" name "> must not be included by " layer "/: no input or output, clock, memory or library there")
}

# calls that only one file, or no pure one, may make; comments do not count
{
	code = $0
	gsub(/\/\*.*(\*\/|$)|\/\/.*$|^[ \t]*\*.*$/, "", code)
	if (FILENAME != "proto/base/clock.c" && FILENAME != "tests/unit/virtual_time.h" && FILENAME != "tests/whole/machine.c" &&
		FILENAME !~ /^tests\/e2e\/clock\// &&
		code ~ /(^|[^A-Za-z0-9_])((clock_gettime|gettimeofday)[ ]*\(|time[ ]*\((NULL|0|&))/)
		fault("only proto/base/clock.c asks for the time")
	if (layer ~ /^coordinator\/core/ &&
		code ~ /(^|[^A-Za-z0-9_])(malloc|calloc|realloc|free|printf|fprintf|mem_[a-z]+|log_[a-z]+|clock_[a-z_]+)[ ]*\(/)
		fault("no memory, log or clock in coordinator/core/")
}

# A string that is only a scheme, or only its delimiter, serves to take a URL apart. Formats and messages have more in them.
FILENAME != "proto/base/url.c" {
	code = $0
	gsub(/\/\*.*(\*\/|$)|^[ \t]*\*[ \/].*$/, "", code)
	if (code ~ /"([A-Za-z]*:\/\/|https?:|wss?:)"/)
		fault("only proto/base/url.c takes URLs apart")
}

# The coordinator decides by the enums of proto/alert_view.h, not by the strings of events and alerts.
layer ~ /^coordinator/ {
	code = $0
	gsub(/\/\*.*(\*\/|$)|^[ \t]*\*[ \/].*$/, "", code)
	if (code ~ /"(alerts?\.(opened|changed|acknowledged|action|escalated|reminder|closed|digest|open)|coordinator\.(degraded|recovered)|organization\.jumped|channel\.test|mail\.direct)"/ ||
		code ~ /, "(alerts?|coordinator)\."[,)]/)
		fault("the type of an event is an enum event_type, or one of event_type_names[]")
	if (code ~ /(^|[^a-z_])(strcmp|text_same|is)\(/ &&
		(code ~ /(alert_kind|alert_state|severity)_names\[|\((kind|state|severity), "[a-z]/ ||
		code ~ /(alert|opening|data|document|doc), "(kind|state|severity)"|"data\.(kind|state|severity)"/))
		fault("the kind, state and severity of an alert are compared as enums: see alert_view_of()")
}

# Routes, grouping, acknowledgements and rechecks treat an outage alike, whichever alert carries it.
FILENAME ~ /coordinator\/(core\/planner\/|notify\/(bundles|digests|due)|verdicts\/outage\/hosts|alerts\/(acknowledge|cause|companions|episodes|outages|outbox|people|review|shared_))/ &&
/ALERT_(DOWN|FLAPPING|UNDETERMINED|FAILURES)/ {
	fault("ask outage_is_carried_by() instead of comparing the kind of an alert")
}

# Adds a job that is done in one place. A line that matches CALLS breaks RULE, unless except() names its file.
function job(calls, rule) {
	job_calls[++jobs] = "(^|[^A-Za-z0-9_.>])(" calls ")"
	job_rule[jobs] = rule
}

# FILES, which are separated by spaces, may make the calls of the job that was added last.
function except(files, i, n, name) {
	n = split(files, name, " ")
	for (i = 1; i <= n; i++) excepted[jobs, name[i]] = 1
}

# The file that does a job comes first. Each other exception says why its job is a different one.
BEGIN {
	job("SSL_CTX_new(_ex)? *[(]", "TLS is set up by probe/tls/tls_setup.c")
	except("probe/tls/tls_setup.c")
	except("coordinator/door/tls.c")      # the server side
	except("coordinator/door/handover.c") # between coordinators, which trust only their own key
	except("probe/tls/openssl_trim.c proto/monitor/client_certificate.c") # test a configuration or a key, and never connect

	job("(connect|bufferevent_socket_connect(_hostname)?|BIO_(new_|do_)?connect) *[(]", "connections are opened by probe/engine/connector.c")
	except("probe/engine/connector.c")
	except("probe/net/syn.c") # the SYN of a trace, which opens no connection
	except("probe/checks/exchange.c probe/commands/doctor_dns.c") # UDP
	except("probe/checks/dns.c")           # an attempt of a race that can change between UDP and TCP
	except("probe/net/resolver_channel.c") # for c-ares
	except("probe/net/net.c probe/daemon_requests.c") # route lookups, which send nothing
	except("proto/base/unix_socket.c probe/checks/browser.c probe/commands/doctor_browser.c coordinator/door/visitor.c") # Unix sockets
	except("coordinator/door/handover.c coordinator/door/peer_request.c") # between coordinators
	except("probe/commands/doctor_link.c probe/commands/doctor_visit.c cli/commands/setup_system.c") # test a path to the coordinator

	job("curl_easy_(init|duphandle) *[(]", "an HTTP request is made with http_request_new()")
	except("proto/http_request.c")
	except("probe/engine/curl_handles.c")              # for checks, whose monitor decides every option
	except("coordinator/notify/channels/submission.c") # SMTP
	except("probe/link/dial.c probe/link/enroller.c probe/commands/join.c") # to the door: dial_set() sets their options

	job("curl_easy_(un)?escape *[(]", "percent-encoding is done by proto/percent.c")
	except("proto/percent.c")

	job("f(re)?open *[(]|creat *[(]|O_(CREAT|TRUNC|TMPFILE)|BIO_new_file *[(]", "files are written with file_replace() or file_create()")
	except("proto/base/file.c")
	except("cli/commands/alert_picture.c cli/commands/import.c probe/commands/check_command.c") # the user may name a pipe or a device
	except("cli/commands/cli.c")  # prints a secret if, and only if, its file cannot be created
	except("cli/commands/edit.c") # streams YAML into a temporary file
	except("probe/link/spool.c")  # appends to segments
	except("coordinator/store/postgres/postgres.c") # opens the key file, which seal_key_load() fills only if it is empty
	# These create files without content: locks, markers, reserved space, and databases for SQLite to fill.
	except("coordinator/backup/files.c coordinator/backup/restore.c coordinator/door/default_certificate.c coordinator/store/sqlite/disk.c")
	except("coordinator/store/sqlite/folder.c coordinator/store/sqlite/archive.c coordinator/store/sqlite/archive_history.c")

	job("(rename|mko?stemp)[(]", "files are replaced with file_replace()")
	except("proto/base/file.c")
	# These move files or folders that are complete.
	except("coordinator/store/sqlite/recent.c")
	except("coordinator/admin.c coordinator/door/own_certificate.c coordinator/store/sqlite/sqlite.c")
	except("coordinator/backup/backup.c coordinator/backup/import.c coordinator/backup/machine_files.c coordinator/backup/restore.c")
	except("coordinator/backup/rollback_replace.c")

	job("(fread|getdelim)[(]", "files are read with file_read()")
	except("proto/base/file.c")
	except("cli/import/sqlite.c") # reads only a file's header

	job("json_dump(s|f|fd|_file)[(]", "JSON is written with dump_json(), which keeps decimals short")
	except("proto/base/dump.c")
	except("probe/http/http_same.c") # probes of all versions must compute the same digest
}

{
	code = $0
	gsub(/\/\*.*(\*\/|$)|^[ \t]*\*[ \/].*$/, "", code)
	# Opening a file to read it, or to discard output, writes nothing.
	gsub(/fopen\(([^;]*, "r[be]*"|"\/dev\/null", "we")\)/, "", code)
	for (i = 1; i <= jobs; i++)
		if (code ~ job_calls[i] && !((i, FILENAME) in excepted))
			fault(job_rule[i])
}

# clang-format would give each member of a row its own line, and the table could no longer be read as one.
FNR == 1 || /clang-format on/ { unformatted = 0 }
/clang-format off/ { unformatted = 1 }
/struct field [a-z0-9_#]+\[[A-Z_]*\] = [{][ \\]*$/ && !unformatted || /^[ \t]*\.type = FIELD_[A-Z_]+,[ \\]*$/ {
	fault("a table of fields is written under `// clang-format off`, with several members on a line")
}

END { exit faults }
