# Who may include whom, and which file is the one door to which library (docs/architecture.md explains the folders).
# Reads C sources; prints FILE:LINE and the broken rule; exits 1 if there was one. `tests/layers_test.sh` shows that
# each rule can fail.

function fault(text) {
	printf "%s:%d: %s\n", FILENAME, FNR, text
	faults = 1
}

# The folder whose rules FILE follows; files of the tests have none.
function layer_of(file) {
	if (file !~ /^(include|proto|probe|coordinator)\//) return ""
	if (file ~ /^include\//) return "include"
	sub(/\/[^\/]*$/, "", file)
	return file
}

# What FOLDER may include of the project besides itself; names are separated by blanks.
function allow(folder, others, i, n, name) {
	known[folder] = 1
	may[folder, folder] = may[folder, "include/quorate"] = 1
	n = split(others, name, " ")
	for (i = 1; i <= n; i++) may[folder, name[i]] = 1
}
function allow_probe(folder, others) { allow("probe/" folder, "proto proto/base " prefixed("probe/", others)) }
function allow_coordinator(folder, others) { allow("coordinator/" folder, "proto proto/base " prefixed("coordinator/", others)) }
function prefixed(before, names, i, n, name, all) {
	n = split(names, name, " ")
	for (i = 1; i <= n; i++) all = all " " before name[i]
	return all
}

BEGIN {
	allow("include", "")
	allow("proto/base", "")
	allow("proto/wire", "proto/base")
	allow("proto/tls", "proto/base")
	allow("proto/link", "proto/base")
	allow("proto/proxy", "proto/base")
	allow("proto", "proto/base proto/wire proto/tls proto/proxy")
	allow("proto/options", "proto proto/base") # of command lines

	allow_probe("net", "")
	allow_probe("tls", "net")
	allow_probe("engine", "net tls")
	allow_probe("dialogue", "")
	allow_probe("http", "net tls engine")
	may["probe/http", "proto/tls"] = 1
	may["probe/conf", "proto/proxy"] = may["probe/link", "proto/proxy"] = 1
	may["coordinator", "proto/proxy"] = may["coordinator/notify", "proto/proxy"] = may["coordinator/notify/channels", "proto/proxy"] = 1
	allow_probe("programs", "")
	allow_probe("checks", "net tls engine dialogue http programs")
	may["probe/checks", "proto/tls"] = 1
	allow_probe("selftest", "net engine")
	allow_probe("conf", "net engine programs selftest")
	allow_probe("link", "net engine conf")
	allow_probe("commands", "net tls engine programs selftest conf link")
	may["probe/commands", "proto/options"] = 1
	allow("probe", "proto proto/base proto/options" prefixed("probe/", "net tls engine checks programs selftest conf link commands"))

	allow("coordinator/core", "") # pure: not even proto/
	allow_coordinator("store/pack", "")
	allow_coordinator("store", "store/pack")
	allow_coordinator("store/sqlite", "core store store/pack")
	allow_coordinator("store/postgres", "core store store/pack store/sqlite")
	allow_coordinator("cluster", "core store store/postgres")
	allow_coordinator("calendar", "")
	allow_coordinator("registry", "store calendar")
	allow_coordinator("ledger", "core store registry")
	allow_coordinator("template", "") # pure
	allow_coordinator("explain", "core registry template")
	allow_coordinator("notify/digest", "") # pure
	allow_coordinator("notify", "store registry notify/digest")
	allow_coordinator("notify/channels", "notify explain")
	allow_coordinator("alerts", "core store registry explain notify")
	allow_coordinator("forecasts", "core")
	allow_coordinator("verdicts", "core forecasts store calendar registry explain alerts")
	allow_coordinator("objectives", "core store calendar registry ledger explain alerts verdicts")
	allow_coordinator("statuspages", "core store calendar registry ledger explain alerts verdicts")
	allow_coordinator("fleet", "core store registry verdicts")
	allow_coordinator("jobs", "calendar core store registry explain verdicts")
	may["coordinator/store", "proto/wire"] = may["coordinator/notify", "proto/wire"] = 1
	may["coordinator/api", "coordinator/jobs"] = may["coordinator", "coordinator/jobs"] = 1
	allow_coordinator("door", "registry fleet")
	allow_coordinator("api/http", "registry api")
	allow_coordinator("pages", "registry api api/http")
	allow_coordinator("api/metrics", "core store registry notify alerts verdicts fleet api api/http")
	allow_coordinator("api", "core store calendar registry ledger explain notify alerts verdicts objectives fleet door api/http api/metrics pages statuspages")
	allow_coordinator("api/beats", "registry jobs api")
	allow_coordinator("api/coordinators", "cluster store store/postgres core registry explain notify verdicts api")
	may["coordinator", "coordinator/api/coordinators"] = 1
	allow_coordinator("api/overview", "core store registry explain alerts verdicts api api/http")
	may["coordinator/api", "coordinator/api/overview"] = may["coordinator", "coordinator/api/overview"] = 1
	allow_coordinator("api/rehearsal", "core store registry explain api")
	may["coordinator/api", "coordinator/api/rehearsal"] = 1
	allow_coordinator("links", "store")
	# what people reach by an address with a secret
	n = split("/notify /api /api/http /pages", part, " ")
	may["coordinator", "coordinator/links"] = 1
	for (i = 1; i <= n; i++) may["coordinator" part[i], "coordinator/links"] = 1
	n = split("store calendar explain alerts", part, " ")
	for (i = 1; i <= n; i++) may["coordinator/pages", "coordinator/" part[i]] = 1
	may["coordinator/api/http", "coordinator/store"] = 1
	allow_coordinator("cli/import", "")
	allow_coordinator("cli/runner", "")
	allow_coordinator("cli/discover", "cli/runner")
	allow_coordinator("cli/client", "")
	allow_coordinator("cli/rehearsal", "core forecasts cli/client")
	allow_coordinator("cli/print", "cli cli/client")
	allow_coordinator("cli", "core cli/client cli/print cli/import cli/runner cli/discover cli/rehearsal")
	may["coordinator/cli", "proto/options"] = 1
	allow_coordinator("backup", "store store/sqlite store/postgres")
	allow("coordinator", "proto proto/base" prefixed("coordinator/", "core store registry explain notify alerts verdicts objectives statuspages fleet door api backup cluster"))
	n = split("probe probe/link probe/conf probe/commands coordinator coordinator/door coordinator/fleet", part, " ")
	for (i = 1; i <= n; i++) may[part[i], "proto/link"] = 1
	# the names of the coordinator's parts, and its configuration: for every part but the pure ones
	shared = "^coordinator/(coordinator|conf)\\.h$"

	# each outside library has one door: included name -> files
	n = 0
	door[++n] = "^nanomsg/"; at[n] = "^proto/link/"
	door[++n] = "^ares";     at[n] = "^probe/net/resolver"
	door[++n] = "^sqlite3";  at[n] = "^coordinator/store/sqlite"
	door[++n] = "^libpq";    at[n] = "^coordinator/store/postgres"
	door[++n] = "^yaml\\.h"; at[n] = "^proto/base/yaml"
	door[++n] = "^pcre2";    at[n] = "^proto/base/pattern"
	door[++n] = "^zlib";     at[n] = "^(proto/base/gzip|probe/http/http_decoder)"
	door[++n] = "^(brotli/|zstd)"; at[n] = "^probe/http/http_decoder"
	door[++n] = "^idn2";     at[n] = "^proto/host_name"
	door[++n] = "^event2/";  at[n] = "^(proto/base/loop|coordinator/door/|coordinator/api/http/(server|exchange))[_.a-z]*$"
	door[++n] = "^curl/";    at[n] = "^(proto/(curl_loop|proxy/)|probe/(link/dial|commands/join|engine/(engine|curl_handles)|net/url|http/)|coordinator/(notify|cli)/)"
	door[++n] = "^systemd/"; at[n] = "^proto/base/(service|journal)"
	door[++n] = "^openssl/"; at[n] = "^(proto/(tls/)?[^/]*|probe/.*|coordinator/([^c]|c[^o]|co[^r]).*)$"
	door[++n] = "^jansson";  at[n] = "^(proto|probe|coordinator/([^c]|c[^o]|co[^r]))"
	door[++n] = "^glib";     at[n] = "^coordinator/(calendar/(recurrence|zone)|registry/names)"
	doors = n
	# the only headers of the system that pure code needs
	pure = "^(assert|errno|inttypes|limits|math|stdarg|stdbool|stddef|stdint|string)\\.h$"
}

FNR == 1 { layer = layer_of(FILENAME) }
layer == "" { next }

/^[ \t]*#[ \t]*include[ \t]*"/ {
	split($0, part, "\"")
	name = part[2]
	folder = name; sub(/\/[^\/]*$/, "", folder); sub(/^quorate$/, "include/quorate", folder)
	if (!(layer in known))
		fault(layer "/ has no row in the table of tests/layers.awk")
	else if (!((layer, folder) in may) && !(name ~ shared && layer ~ /^coordinator\// && layer !~ /\/(core|cli|cli\/client|cli\/print|cli\/import|cli\/discover|cli\/rehearsal)$/))
		fault("\"" name "\" must not be included by " layer "/")
	if (name ~ /(_|\/)internal\.h$/) {
		own = FILENAME; sub(/[^\/]*$/, "", own)
		theirs = name; sub(/[^\/]*$/, "", theirs)
		if (own != theirs) fault("\"" name "\" is private to " theirs)
	}
}

/^[ \t]*#[ \t]*include[ \t]*</ {
	split($0, part, /[<>]/)
	name = part[2]
	for (i = 1; i <= doors; i++)
		if (name ~ door[i] && FILENAME !~ at[i])
			fault("<" name "> must not be included here; its door is " at[i])
	if ((layer == "include" || layer == "coordinator/core") && name !~ pure)
		fault("<" name "> must not be included by " layer "/: no input or output, clock, memory or library there")
}

# calls that only one file, or no pure one, may make; comments do not count
{
	code = $0
	gsub(/\/\*.*(\*\/|$)|\/\/.*$|^[ \t]*\*.*$/, "", code)
	if (FILENAME != "proto/base/clock.c" && FILENAME != "tests/unit/own_time.h" &&
		code ~ /(^|[^A-Za-z0-9_])((clock_gettime|gettimeofday)[ ]*\(|time[ ]*\((NULL|0|&))/)
		fault("only proto/base/clock.c asks for the time")
	if (layer == "coordinator/core" &&
		code ~ /(^|[^A-Za-z0-9_])(malloc|calloc|realloc|free|printf|fprintf|mem_[a-z]+|log_[a-z]+|clock_[a-z_]+)[ ]*\(/)
		fault("no memory, log or clock in coordinator/core/")
}

END { exit faults }
