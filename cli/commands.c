// SPDX-License-Identifier: MIT
/* The table of commands. The program finds its commands here, the help is made from it, and a test
 * compares the man page with it. */
#include "cli/commands/cli.h"

#include <stddef.h>

/* `quorate monitor delete` is in existing scripts. */
const struct verb_alias verb_aliases[] = {{"delete", "remove"}, {"rm", "remove"}, {0}};

const struct cli_option global_options[] = {
	{"output", 'o', "FORM", "table (for people) or json (the API's document)"},
	{"url", 0, "URL",
		"the coordinator: http://, https:// or unix:/path; default: QUORATE_URL, else this "
		"machine's"},
	{"key-file", 0, "FILE",
		"the API key is in FILE; default: QUORATE_API_KEY, else QUORATE_API_KEY_FILE, else "
		"the coordinator's admin.key on this machine"},
	{"pin", 0, "PIN",
		"believe the coordinator that has this key, whatever its certificate says: "
		"sha256//..., as 'quorate door show' prints it; default: QUORATE_PIN"},
	{"ca", 0, "FILE",
		"believe certificates of the authorities in FILE only; default: QUORATE_CA, else "
		"the system's"},
	{"help", 'h', NULL, "show help and end"},
	{"version", 0, NULL, "show the version and end"},
	{0},
};

static const struct cli_option apply_options[] = {
	{"file", 'f', "FILE",
		"a file of monitors, or a folder of them; may be repeated; - is standard input"},
	{"dry-run", 'n', NULL, "show what would change, and change nothing"},
	{"source", 0, "NAME", "where these files are kept, for example the name of a repository"},
	{"prune", 0, NULL,
		"remove monitors that were applied with this --source and are not in the files any "
		"more"},
	{"prune-max", 0, "N",
		"remove so many at most; default: a tenth of the source's monitors, or 10"},
	{0},
};

static const struct cli_option export_options[] = {
	{"org", 0, "ORG", "the monitors of this organization only"},
	{0},
};

static const struct cli_option import_options[] = {
	{"save", 'o', "FILE", "write the monitors to FILE; default: standard output"},
	{"report", 0, "FILE",
		"write the report to FILE, with the names of all monitors; default: standard "
		"error"},
	{"secrets", 0, "FILE",
		"write the credentials to the new FILE (0600), a script that 'sh' runs; default: "
		"nowhere"},
	{"org", 0, "ORG", "the organization that the monitors belong to"},
	{"zone", 0, "ZONE",
		"the time zone of the other system, for its maintenance windows: Asia/Tokyo; "
		"default UTC"},
	{0},
};

static const struct cli_option discover_options[] = {
	{"config", 'c', "FILE",
		"the sources and their templates; default /etc/quorate/discover.yml"},
	{"once", 0, NULL, "look once, say what was changed, and end"},
	{"only", 0, "NAME", "look at this source only"},
	{"dry-run", 'n', NULL, "with --once: show what would change, and change nothing"},
	{"any-loss", 0, NULL, "with --once: however many targets have disappeared, it is true"},
	{0},
};

static const struct cli_option rehearse_options[] = {
	{"policy", 'p', "FILE", "the policy; default: the monitor's own, as it is now"},
	{"from", 0, "TIME", "a time, or how long ago, such as 7d, which is the default"},
	{"to", 0, "TIME", "the same; default: now"},
	{0},
};

static const struct cli_option history_options[] = {
	{"from", 0, "TIME", "a time, or how long ago, such as 90d; default: 1d"},
	{"to", 0, "TIME", "the same; default: now"},
	{"step", 0, "DURATION",
		"how long a row is: 5m, 1h, 1d; default: so that there are 60 at most"},
	{"phase", 0, "PHASE",
		"what the times are about: response, which is the default, resolve, connect, tls, "
		"first_byte or transfer"},
	{"measure", 0, "NAME", "what a program measures, such as time: its average and range"},
	{0},
};

static const struct cli_option monitor_show_options[] = {
	{"effective", 0, NULL, "with every default that applies"},
	{0},
};

#define MONITOR_FILTER                                                                             \
	{"name", 0, "TEXT", "the monitors whose name has this text"},                              \
		{"service", 0, "SERVICE", "the monitors of this service"},                         \
		{"label", 0, "NAME=VALUE",                                                         \
			"the monitors with this label; NAME alone: whatever its value"},           \
		{"state", 0, "STATE", "the monitors in this state, for example down"},             \
		{"source", 0, "NAME", "the monitors that came from this source"},                  \
	{                                                                                          \
		"org", 0, "ORG", "the monitors of this organization"                               \
	}
#define YES                                                                                        \
	{                                                                                          \
		"yes", 'y', NULL, "do it, for all that the filter chooses"                         \
	}

static const struct cli_option monitor_list_options[] = {MONITOR_FILTER, {0}};
static const struct cli_option monitor_choice_options[] = {MONITOR_FILTER, YES, {0}};

static const struct cli_option monitor_pause_options[] = {
	MONITOR_FILTER,
	YES,
	{"for", 0, "DURATION", "how long, for example 2h; default: until it is resumed"},
	{"reason", 0, "TEXT", "what for"},
	{0},
};

static const struct cli_option probe_add_options[] = {
	{"region", 0, "REGION", "the registered region that it stands in"},
	{"provider", 0, "TEXT", "whose network it is in; default: its region's"},
	{"org", 0, "ORG", "private: it serves this organization only, for good; default: shared"},
	{"valid", 0, "DURATION", "how long the join string is good; default 1h"},
	{"save", 0, "FILE",
		"write the join string, or the token, to the new FILE (0600) instead of showing "
		"it"},
	{0},
};

static const struct cli_option probe_token_options[] = {
	{"valid", 0, "DURATION", "how long the join string is good; default 1h"},
	{"save", 0, "FILE",
		"write the join string, or the token, to the new FILE (0600) instead of showing "
		"it"},
	{0},
};

static const struct cli_option region_add_options[] = {
	{"title", 0, "TEXT", "its name for people: Tokyo"},
	{"provider", 0, "TEXT", "whose network it is in: the default for its probes"},
	{"org", 0, "ORG",
		"private: for this organization only, and never meant by *; default: shared"},
	{"set", 0, "NAME", "a set that it belongs to: monitors write @NAME; may be repeated"},
	{0},
};

static const struct cli_option door_rotate_options[] = {
	{"force", 0, NULL, "even if probes that do not know the next key have to join anew"},
	{0},
};

static const struct cli_option alert_list_options[] = {
	{"state", 0, "STATE", "open or closed; default: both"},
	{"kind", 0, "KIND",
		"only alerts of this kind: down, slow, certificate, loss, value, failures, "
		"regional, undetermined, flapping, probe"},
	{"monitor", 0, "MONITOR", "only alerts of this monitor: its id, external_id or name"},
	{"digest", 0, "ID", "only alerts that one digest is about: the id in its link"},
	{"limit", 0, "N", "at most this many, the newest; default 50"},
	{0},
};

static const struct cli_option alert_follow_options[] = {
	{"after", 0, "ID", "begin after the event with this id instead of now; 0: with the oldest"},
	{"count", 0, "N", "end after N events"},
	{"exec", 0, "PROGRAM",
		"run this program for each event, with the event as JSON on its standard input"},
	{0},
};

static const struct cli_option alert_note_options[] = {
	{"comment", 0, "TEXT", "what whoever looks at it next should know"},
	{0},
};

static const struct cli_option deadletter_options[] = {
	{"channel", 0, "NAME", "the messages of this channel"},
	{0},
};

static const struct cli_option receivers_options[] = {
	{"org", 0, "ORG", "of this organization; default: that of the key, or 'default'"},
	{0},
};

#define ROTA_ORG                                                                                   \
	{                                                                                          \
		"org", 0, "ORG", "of this organization; default: that of the key, or 'default'"    \
	}
static const struct cli_option rota_options[] = {ROTA_ORG, {0}};
static const struct cli_option rota_show_options[] = {
	ROTA_ORG,
	{"from", 0, "TIME", "the first turn is the one at this time; default: now"},
	{"to", 0, "TIME", "the last turn begins before this time; default: four weeks later"},
	{0},
};
static const struct cli_option rota_take_options[] = {
	ROTA_ORG,
	{"from", 0, "TIME", "when this begins: 2026-12-24T18:00:00+09:00; default: now"},
	{"to", 0, "TIME", "when it ends"},
	{"for", 0, "DURATION", "or how long it lasts, for example 12h"},
	{0},
};

static const struct cli_option route_explain_options[] = {
	{"kind", 0, "KIND", "of the alert; default down"},
	{"severity", 0, "SEVERITY", "of the alert; default critical"},
	{"reason", 0, "CODE", "of the alert, for example dns.timeout; default none"},
	{"at", 0, "TIME", "when it opens, for example 2027-03-31T22:00:00Z; default now"},
	{0},
};

static const struct cli_option template_options[] = {
	{"case", 0, "CASE", "the alert that the message is about"},
	{"channel", 0, "NAME", "whose templates are used; of an organization: ORG/NAME"},
	{"text", 0, "FILE", "a template for the text"},
	{"subject", 0, "TEMPLATE", "a template for the subject of mails"},
	{"html", 0, "FILE", "a template for mails in HTML"},
	{"lang", 0, "LANGUAGE", "en or ja"},
	{"audience", 0, "WHO", "operator or customer"},
	{0},
};

static const struct cli_option audit_options[] = {
	{"monitor", 0, "MONITOR", "only changes of this monitor: its name, external_id or id"},
	{"org", 0, "ORG", "only changes of things of this organization"},
	{"limit", 0, "N", "at most this many, the newest; default 50"},
	{0},
};

static const struct cli_option monitor_heartbeat_options[] = {
	{"script", 0, NULL,
		"print a shell script that runs a command and reports its start, its end and its "
		"output"},
	{"new-address", 0, NULL, "replace the address, and make the old one void"},
	{0},
};

static const struct cli_option report_options[] = {
	{"month", 0, "MONTH", "the month, for example 2026-12; default: the present one"},
	{"org", 0, "ORG", "only monitors of this organization"},
	{"by", 0, "WHAT", "a figure for each service, label or monitor (the default)"},
	{"csv", 0, NULL, "for a spreadsheet"},
	{0},
};

static const struct cli_option org_options[] = {
	{"title", 0, "TEXT", "its name for people, for example 'ACME Ltd.'"},
	{"language", 0, "LANG", "en (the default) or ja: of what is explained to its people"},
	{"zone", 0, "ZONE", "the time zone of its people: Asia/Tokyo; default UTC"},
	{"contact", 0, "TEXT", "whom to ask: a name, an address, a number; may be repeated"},
	{"people-days", 0, "N",
		"after how many days comments and names of people go from closed alerts, and "
		"changes from the audit log"},
	{"quota", 0, "NAME=N", "its own quota, for example monitors=500; may be repeated"},
	{"defaults", 0, "FILE",
		"a YAML file with what holds for its monitors where they say nothing"},
	{0},
};

static const struct cli_option key_add_options[] = {
	{"role", 0, "ROLE",
		"viewer (reads; the default), responder (also acts on alerts, plans maintenance), "
		"editor (also changes monitors), admin (also manages keys and secrets) or operator "
		"(everything)"},
	{"org", 0, "ORG", "for this organization only; may be repeated; default: for all"},
	{"owner", 0, "NAME", "who is responsible for it"},
	{"user", 0, "NAME", "who has it by single sign-on, as the proxy says it"},
	{"purpose", 0, "TEXT", "what it is for"},
	{"expires", 0, "TIME",
		"how long it is valid, for example 90d, or until when: 2027-03-31T00:00:00Z"},
	{"network", 0, "CIDR",
		"may be used from there only, for example 192.0.2.0/24; may be repeated"},
	{"save", 0, "FILE", "write the key to the new FILE (0600) instead of showing it"},
	{0},
};

static const struct cli_option explain_options[] = {
	{"audience", 0, "AUDIENCE",
		"operator (the default) or customer: without names of probes, people and other "
		"tenants"},
	{"lang", 0, "LANG", "en (the default) or ja: the sentences of the reasons"},
	{0},
};

static const struct cli_option status_options[] = {
	{"exit-code", 0, NULL, "end with status 3 when a monitor is down"},
	{0},
};

#define MAINTENANCE_SCOPE                                                                          \
	{"service", 0, "SERVICE", "the monitors of this service; may be repeated"},                \
		{"label", 0, "NAME=VALUE",                                                         \
			"the monitors with this label; of several: with all of them"},             \
		{"org", 0, "ORG", "all monitors of this organization"},                            \
	{                                                                                          \
		"reason", 0, "TEXT", "what for"                                                    \
	}

#define ANNOUNCE                                                                                   \
	{                                                                                          \
		"announce", 0, "TEXT", "what customers read about it on status pages"              \
	}

static const struct cli_option maintenance_add_options[] = {
	MAINTENANCE_SCOPE,
	ANNOUNCE,
	{"from", 0, "TIME", "when it begins: 2026-12-24T02:00:00Z; with --every: not earlier"},
	{"to", 0, "TIME", "when it ends; with --every: no window begins then or later"},
	{"for", 0, "DURATION", "or how long it is, for example 2h"},
	{"every", 0, "DAYS",
		"again and again: day, monday, ... sunday, days of the month 1 to 31 or last, "
		"first-sunday, ... last-friday; several with commas"},
	{"at", 0, "HH:MM", "with --every: the time of the day"},
	{"zone", 0, "ZONE", "with --every: the time zone of that time: Asia/Tokyo; default UTC"},
	{0},
};

static const struct cli_option maintenance_start_options[] = {
	MAINTENANCE_SCOPE,
	ANNOUNCE,
	{"for", 0, "DURATION", "how long it is, for example 2h"},
	{"to", 0, "TIME", "or when it ends: 2026-12-24T02:00:00Z"},
	{0},
};

#define STATUS_PAGE                                                                                \
	{"title", 0, "TEXT", "its heading; default: the title of the organization"},               \
		{"component", 0, "NAME=WHAT",                                                      \
			"something on the page, by the name that customers know; WHAT is "         \
			"service:SERVICE, monitor:MONITOR or label:NAME=VALUE; may be repeated"},  \
		{"host", 0, "HOST", "a host name of its own: status.example.com"},                 \
	{                                                                                          \
		"private", 0, NULL, "at an address that nobody can guess"                          \
	}

static const struct cli_option status_page_add_options[] = {
	STATUS_PAGE,
	{"org", 0, "ORG", "whose monitors it shows; default: that of the key, or 'default'"},
	{0},
};

static const struct cli_option status_page_set_options[] = {
	STATUS_PAGE,
	{"public", 0, NULL, "at an address that has only its name"},
	{"new-address", 0, NULL, "another address for a private page; the old one ends at once"},
	{0},
};

static const struct cli_option notice_options[] = {
	{"end", 0, NULL, "it is over; the text is the last one"},
	{"remove", 0, NULL, "take the notice away, with all its texts"},
	{0},
};

static const struct cli_option exclude_options[] = {
	MAINTENANCE_SCOPE,
	{"from", 0, "TIME", "when it begins: 2026-12-24T02:00:00Z"},
	{"to", 0, "TIME", "when it ends"},
	{"for", 0, "DURATION", "or how long it is, for example 2h"},
	{0},
};

static const struct cli_option objective_options[] = {
	{"target", 0, "PERCENT", "how much of the observed time they have to be available: 99.9%"},
	{"period", 0, "PERIOD", "month (the default), 28d or 30d"},
	{"service", 0, "SERVICE", "the monitors of this service; may be repeated"},
	{"label", 0, "NAME=VALUE", "the monitors with this label; may be repeated"},
	{"org", 0, "ORG",
		"the organization that it belongs to; all of its monitors, if none are named"},
	{0},
};

const struct command commands[] = {
	{"status", NULL, NULL, 0, 0, status_options, command_status,
		"How the monitors and the probes are", NULL},
	{"dashboard", NULL, NULL, 0, 0, NULL, command_dashboard,
		"Print a link that opens the dashboard and logs you in",
		"It is valid once, for two minutes, and has the rights of the API key that this "
		"command uses."},
	{"explain", NULL, "MONITOR|CASE", 1, 1, explain_options, command_explain,
		"Why a monitor is in its state, or why an alert opened and closed",
		"Of a monitor: every vote with its age and its fate, the rule, the decision, what "
		"would change it, and what is held back until when.\n"
		"Of an alert, also one that is long closed: the votes with which it opened, "
		"changed and closed, and what happened in between."},
	{"history", NULL, "MONITOR", 1, 1, history_options, command_history,
		"What was found in each region, how long it took, and the states of the monitor",
		"  quorate history shop --from 90d --step 1d\n\n"
		"VERDICT is the worst of a row. Half of the checks took no longer than P50, and 95 "
		"% no longer than P95. Steps of days are kept for ever, steps of hours for 400 "
		"days, and finer ones as long as single results."},
	{"rehearse", NULL, "MONITOR...", 1, ARGS_MAX, rehearse_options, command_rehearse,
		"Which alerts another policy would have raised, on the results that are stored",
		"FILE has quorum, alert or expect.failures as a monitor has them; what it does not "
		"say is the monitor's own. Nothing is changed.\n"
		"REALLY is the case of the alert that was open then; confirmation rounds are those "
		"that were run: where a policy would have asked for others, scheduled checks "
		"decide."},
	{"apply", NULL, "-f FILE...", 0, ARGS_MAX, apply_options, command_apply,
		"Register the monitors of files; show what changes",
		"All files together are one change: everything is applied, or nothing. Monitors "
		"that are not in the files stay, but for --prune.\n"
		"Lines begin with + (created), ~ (updated), - (removed) or = (unchanged)."},
	{"export", NULL, NULL, 0, 0, export_options, command_export,
		"Write all monitors as a file that 'quorate apply' reads",
		"Applied again, the file changes nothing. Credentials that stand in monitors are "
		"[redacted]: this coordinator keeps them, another one needs them as secrets."},
	{"import", NULL, "FORMAT FILE...", 2, ARGS_MAX, import_options, command_import,
		"Write the monitors of another system as a file that 'quorate apply' reads",
		"  quorate import mackerel monitors.json -o monitors.yml --secrets secrets.sh\n\n"
		"FORMAT is mackerel, zabbix, gatus, uptime-kuma or blackbox.\n"
		"The report says of each field what became of it. No coordinator is needed, and "
		"nothing is changed."},
	{"discover", NULL, NULL, 0, 0, discover_options, command_discover,
		"Keep a monitor for each target of files, URLs and programs",
		"  quorate discover -c discover.yml --once --dry-run\n\n"
		"Without --once it runs for ever, as the service quorate-discover does. A monitor "
		"whose target disappears is paused, and removed some days later."},
	{"monitor", "add", "NAME", 0, 1, monitor_add_options, command_monitor_add,
		"Register a monitor",
		"  quorate monitor add 'shop front' --http https://shop.example.com/ --interval "
		"30s --contains 'Add to cart'\n"
		"  quorate monitor add database --tcp db.example.com:5432 --closed\n"
		"  quorate monitor add 'mail certificate' --tls mail.example.com:587 --starttls "
		"smtp\n"
		"  quorate monitor add 'nightly backup' --heartbeat '30 3 * * *' --grace 2h\n"
		"  quorate monitor add -f monitor.yml\n\n"
		"A command line can be read by others on this machine: a credential is kept by "
		"'quorate secret set', and named here:\n"
		"  quorate monitor add shop --http https://shop.example.com/ --header-secret "
		"'Authorization: shop-token'"},
	{"monitor", "list", NULL, 0, 0, monitor_list_options, command_monitor_list,
		"All monitors and their states", NULL},
	{"monitor", "show", "MONITOR", 1, 1, monitor_show_options, command_monitor_show,
		"One monitor", NULL},
	{"monitor", "heartbeat", "MONITOR", 1, 1, monitor_heartbeat_options,
		command_monitor_heartbeat, "The job of a heartbeat, and the address it reports to",
		"The job reports with requests to the address, or a script does it:\n"
		"  curl -fsS -m 10 --retry 5 ADDRESS/start\n"
		"  curl -fsS -m 10 --retry 5 ADDRESS/$?\n"
		"  quorate monitor heartbeat 'nightly backup' --script >report-backup"},
	{"monitor", "pause", "[MONITOR]", 0, 1, monitor_pause_options, command_monitor_pause,
		"Stop checking a monitor, for a while or until it is resumed",
		"Its open alerts are closed. Applying its file again does not end the pause; a "
		"restart does not, either."},
	{"monitor", "resume", "[MONITOR]", 0, 1, monitor_choice_options, command_monitor_resume,
		"Check a paused monitor again", NULL},
	{"monitor", "remove", "[MONITOR]", 0, 1, monitor_choice_options, command_monitor_remove,
		"Remove a monitor", NULL},
	{"maintenance", "start", "[MONITOR...]", 0, ARGS_MAX, maintenance_start_options,
		command_maintenance_start, "Begin maintenance now: no alert opens before it ends",
		"  quorate maintenance start shop --for 2h --reason 'new database'\n"
		"  quorate maintenance start --label team=web --for 30m\n\n"
		"It is checked as ever, and what was open before closes. When it ends each monitor "
		"is looked at again first;\n"
		"what is wrong then is told."},
	{"maintenance", "add", "[MONITOR...]", 0, ARGS_MAX, maintenance_add_options,
		command_maintenance_add, "Plan maintenance, once or again and again",
		"  quorate maintenance add shop --from 2026-12-24T02:00:00+09:00 --for 2h\n"
		"  quorate maintenance add --service checkout --every monday,thursday --at 02:00 "
		"--zone Asia/Tokyo --for 2h\n"
		"  quorate maintenance add --org acme --every second-tuesday --at 18:00 "
		"--for 6h\n\n"
		"A window is as long as it says when clocks change within it; a time that they "
		"skip is the first after it, and of\n"
		"one that comes twice the first is meant."},
	{"maintenance", "end", "ID", 1, 1, NULL, command_maintenance_end,
		"End the window that is under way",
		"ID, or the monitor that it is about alone. The monitors are looked at, and what "
		"is wrong is told."},
	{"maintenance", "list", NULL, 0, 0, NULL, command_maintenance_list,
		"All maintenances, with the window under way or the next one", NULL},
	{"maintenance", "remove", "ID", 1, 1, NULL, command_maintenance_remove,
		"Remove a maintenance with all its windows", NULL},
	{"alert", "list", NULL, 0, 0, alert_list_options, command_alert_list,
		"Alerts, the newest first", NULL},
	{"alert", "show", "CASE", 1, 1, NULL, command_alert_show, "One alert with its evidence",
		NULL},
	{"alert", "ack", "CASE", 1, 1, alert_note_options, command_alert_ack,
		"Say that you are at it; the channels are told, once",
		"Who did it is the name of the API key. Nothing else changes: the quorum closes it "
		"when it is over."},
	{"alert", "comment", "CASE TEXT", 2, 2, NULL, command_alert_comment,
		"Leave a comment at an alert; the channels get it", NULL},
	{"alert", "close", "CASE", 1, 1, alert_note_options, command_alert_close,
		"Close an alert by hand, while its cause lasts",
		"The next one opens when the cause ended and came back, or got worse: a monitor "
		"that is down has to be up once. Until then\n"
		"'quorate alert reopen' takes it back."},
	{"alert", "reopen", "CASE", 1, 1, alert_note_options, command_alert_reopen,
		"Take back a close by hand, or an acknowledgement",
		"Refused once the cause has ended: a new alert opens when it comes back."},
	{"alert", "follow", NULL, 0, 0, alert_follow_options, command_alert_follow,
		"Alerts as they happen, a line each",
		"Reconnects by itself and misses nothing. With -o json each line is one event as "
		"JSON."},
	{"channel", "add", "NAME KEY=VALUE...", 2, ARGS_MAX, receivers_options, command_channel_add,
		"Register a channel of an organization, or change it",
		"  quorate channel add chat 'slack={secret: chat-hook}' digest=5m\n\n"
		"The keys are those of channels in coordinator.yml. URLs, addresses and tokens are "
		"secrets: 'quorate secret set chat-hook'."},
	{"channel", "list", NULL, 0, 0, NULL, command_channel_list,
		"The channels and groups of organizations", NULL},
	{"channel", "test", "NAME", 1, 1, NULL, command_channel_test,
		"Send a test message through a channel, and say what its receiver answers",
		"The channel is one of coordinator.yml, or of an organization. The message is sent "
		"once."},
	{"channel", "remove", "NAME", 1, 1, receivers_options, command_channel_remove,
		"Remove a channel of an organization", NULL},
	{"group", "add", "NAME MEMBER...", 2, ARGS_MAX, receivers_options, command_group_add,
		"Give several channels or groups one name", NULL},
	{"group", "remove", "NAME", 1, 1, receivers_options, command_group_remove,
		"Remove a group; its channels stay", NULL},
	{"route", "add", "NAME KEY=VALUE...", 2, ARGS_MAX, receivers_options, command_route_add,
		"Say which alerts go to which channels, or change it",
		"  quorate route add night every=day at=18:00 for=15h zone=Asia/Tokyo to=phone"},
	{"route", "list", NULL, 0, 0, NULL, command_route_list, "The routes of organizations",
		NULL},
	{"route", "explain", "MONITOR", 1, 1, route_explain_options, command_route_explain,
		"Who would be told of an alert about a monitor, and when", NULL},
	{"route", "remove", "NAME", 1, 1, receivers_options, command_route_remove, "Remove a route",
		NULL},
	{"template", "preview", NULL, 0, 0, template_options, command_template_preview,
		"Show what a channel would send about an alert, with its templates or with new "
		"ones",
		"  quorate template preview --case K7F-2QX --text message.txt"},
	{"rota", "add", "NAME KEY=VALUE...", 2, ARGS_MAX, receivers_options, command_rota_add,
		"Let people be on call in turn, or change it",
		"  quorate rota add oncall 'members=[yuki, ken]' from=2026-01-05 turn=1w "
		"at=09:00\n\n"
		"Members are channels or groups, and 'from' is a day on which the first of them "
		"takes over. Routes lead to a rota as they\nlead to a group."},
	{"rota", "list", NULL, 0, 0, NULL, command_rota_list, "Who is on call now, and who is next",
		NULL},
	{"rota", "show", "NAME", 1, 1, rota_show_options, command_rota_show, "The turns of a rota",
		NULL},
	{"rota", "take", "NAME WHO", 2, 2, rota_take_options, command_rota_take,
		"Let somebody take over for a while", "  quorate rota take oncall ken --for 12h"},
	{"rota", "cancel", "NAME WHO", 2, 2, rota_options, command_rota_cancel,
		"Cancel a take-over",
		"  quorate rota cancel oncall ken\n\n"
		"If the person has several take-overs, WHO is the id of one."},
	{"rota", "feed", "NAME", 1, 1, rota_options, command_rota_feed,
		"Make a new address at which calendar programs read the rota", NULL},
	{"rota", "remove", "NAME", 1, 1, receivers_options, command_rota_remove,
		"Remove a rota that no route names", NULL},
	{"deadletter", "list", NULL, 0, 0, deadletter_options, command_deadletter_list,
		"Messages that no channel could deliver, the newest first", NULL},
	{"deadletter", "send", "[KEY]", 0, 1, deadletter_options, command_deadletter_send,
		"Send such a message again, or all of a channel",
		"  quorate deadletter send --channel chat\n\n"
		"A message has the webhook-id that it had before: a receiver that knows it already "
		"can ignore it."},
	{"deadletter", "remove", "[KEY]", 0, 1, deadletter_options, command_deadletter_remove,
		"Remove such a message, or all of a channel", NULL},
	{"probe", "add", "NAME", 1, 1, probe_add_options, command_probe_add,
		"Register a probe and get the line with which it joins",
		"A coordinator without a door gives a token instead, to be put into the probe's "
		"token_file."},
	{"probe", "list", NULL, 0, 0, NULL, command_probe_list, "All probes and how they are",
		NULL},
	{"probe", "show", "PROBE", 1, 1, NULL, command_probe_show,
		"One probe: how it is doing, and what its machine and its file allow", NULL},
	{"probe", "token", "PROBE", 1, 1, probe_token_options, command_probe_token,
		"Let a probe join anew; the old token and its session end", NULL},
	{"probe", "revoke", "PROBE", 1, 1, NULL, command_probe_revoke,
		"Shut a probe out at once; its votes count no more, and it stays registered",
		"'quorate probe token PROBE' prints a line with which it may join anew."},
	{"probe", "drain", "PROBE", 1, 1, NULL, command_probe_drain,
		"Take a probe out of service; others get its seats at once", NULL},
	{"probe", "undrain", "PROBE", 1, 1, NULL, command_probe_undrain,
		"Put a drained probe back into service", NULL},
	{"probe", "remove", "PROBE", 1, 1, NULL, command_probe_remove,
		"Remove a probe; its token ends", NULL},
	{"coordinator", "list", NULL, 0, 0, NULL, command_coordinator_list,
		"The coordinators that share a database: which one works, and which ones could "
		"take over",
		NULL},
	{"coordinator", "drain", NULL, 0, 0, NULL, command_coordinator_drain,
		"Let the coordinator that works hand over to one that stands by",
		"Its messages arrive first, so that none is sent twice. Refused when nobody can "
		"take over."},
	{"door", "show", NULL, 0, 0, NULL, command_door_show,
		"The keys that probes pin, now and next, and who does not know the next one", NULL},
	{"door", "certificate", NULL, 0, 0, NULL, command_door_certificate,
		"The certificate with the present key, for programs that ask for a file",
		"Its name is 'quorate', whatever the coordinator's address is."},
	{"door", "rotate", NULL, 0, 0, door_rotate_options, command_door_rotate,
		"Change the door to its next key; probes that know it stay in",
		"Refused while probes that joined do not know the next key yet."},
	{"region", "add", "NAME", 1, 1, region_add_options, command_region_add, "Register a region",
		NULL},
	{"region", "list", NULL, 0, 0, NULL, command_region_list, "All regions", NULL},
	{"region", "remove", "REGION", 1, 1, NULL, command_region_remove,
		"Remove a region that nothing uses", NULL},
	{"person", "export", "NAME", 1, 1, NULL, command_person_export,
		"Everything that is stored about a person, as JSON", NULL},
	{"person", "forget", "NAME", 1, 1, NULL, command_person_forget,
		"Replace the name of a person by 'somebody' in everything that is stored", NULL},
	{"audit", NULL, NULL, 0, 0, audit_options, command_audit,
		"Who changed what, and what it was before", NULL},
	{"report", "availability", NULL, 0, 0, report_options, command_report_availability,
		"How available monitors were in a month, and how much of it was observed",
		"  quorate report availability --month 2026-12 --org acme --by service\n\n"
		"The figure is (up + degraded) / (up + degraded + down). The month is that of the "
		"organization's time zone."},
	{"report", "exclude", "[MONITOR...]", 0, ARGS_MAX, exclude_options, command_report_exclude,
		"Let reports leave out a time, for a reason",
		"  quorate report exclude shop --from 2026-12-03T02:00:00+09:00 --for 2h --reason "
		"'power cut at the customer'\n\n"
		"The measured states stay in the ledger. The reason and your key are in the audit "
		"log."},
	{"report", "excluded", NULL, 0, 0, NULL, command_report_excluded,
		"The times that reports leave out", NULL},
	{"report", "include", "ID", 1, 1, NULL, command_report_include,
		"Let a time count in reports again", NULL},
	{"objective", "add", "NAME [MONITOR...]", 1, ARGS_MAX, objective_options,
		command_objective_add,
		"Define how available monitors have to be, and be told when they fail too much",
		"  quorate objective add checkout --service checkout --target 99.9% --period 30d"},
	{"objective", "list", NULL, 0, 0, NULL, command_objective_list,
		"All objectives, and what is left of their error budgets", NULL},
	{"objective", "show", "NAME", 1, 1, NULL, command_objective_show, "One objective, in words",
		NULL},
	{"objective", "remove", "NAME", 1, 1, NULL, command_objective_remove,
		"Remove an objective. Its alert closes", NULL},
	{"org", "add", "NAME", 1, 1, org_options, command_org_add, "Register an organization",
		"From the first one on, a name of an organization that is not known is refused."},
	{"org", "list", NULL, 0, 0, NULL, command_org_list,
		"All organizations: the worst state of a monitor, and how many monitors, probes "
		"and keys there are",
		NULL},
	{"org", "show", "NAME", 1, 1, NULL, command_org_show, "The settings of an organization",
		NULL},
	{"org", "set", "NAME", 1, 1, org_options, command_org_set,
		"Change settings of an organization, and register it when it is not",
		"An empty value takes a setting away: --title ''."},
	{"org", "remove", "NAME", 1, 1, NULL, command_org_remove,
		"Remove an organization that has neither monitors nor probes nor keys", NULL},
	{"status-page", "add", "NAME", 1, 1, status_page_add_options, command_status_page_add,
		"Show customers how their services are, on a page without a log-in",
		"  quorate status-page add acme --org acme --component 'Shop=service:shop' "
		"--component 'Booking form=monitor:form'\n\n"
		"The page says what the quorum found, and nobody can change that."},
	{"status-page", "list", NULL, 0, 0, NULL, command_status_page_list, "All status pages",
		NULL},
	{"status-page", "show", "NAME", 1, 1, NULL, command_status_page_show,
		"One status page with its notices", NULL},
	{"status-page", "set", "NAME", 1, 1, status_page_set_options, command_status_page_set,
		"Change settings of a status page",
		"An empty value takes a setting away: --host ''. With --component, all components "
		"are replaced."},
	{"status-page", "remove", "NAME", 1, 1, NULL, command_status_page_remove,
		"Remove a status page with its notices", NULL},
	{"status-page", "notice", "PAGE TITLE [TEXT]", 2, 3, notice_options,
		command_status_page_notice,
		"Tell customers more than the checks can, or add to what was told",
		"  quorate status-page notice acme 'Bookings fail' 'We are looking for the "
		"cause.'\n"
		"  quorate status-page notice acme 'Bookings fail' 'They work again.' --end\n\n"
		"The text goes to the notice that has this title and is not over. A notice does "
		"not change what was measured."},
	{"status-page", "export", "DIR [NAME]", 1, 2, NULL, command_status_page_export,
		"Write the files of status pages for the web server of another host",
		"With NAME, the page is DIR/index.html; otherwise each public page has a folder "
		"below DIR. Run it every minute: if the coordinator does not answer for five "
		"minutes, it lets the files say that they are old."},
	{"secret", "set", "NAME", 1, 2, NULL, command_secret_set,
		"Keep a value that monitors name, or change it; read from standard input",
		"  quorate secret set shop-token <FILE\n\n"
		"A monitor names it where a credential stands: request: {headers: {Authorization: "
		"{secret: shop-token}}}.\n"
		"The value is the whole of what is sent there, \"Bearer \" included; a newline at "
		"its end is left out. It goes to\n"
		"the probes that vote on such monitors, and is never shown again."},
	{"secret", "list", NULL, 0, 0, NULL, command_secret_list,
		"All secrets, without their values, and how many monitors use them", NULL},
	{"secret", "remove", "NAME", 1, 1, NULL, command_secret_remove,
		"Remove a secret that no monitor uses", NULL},
	{"key", "add", "NAME", 1, 1, key_add_options, command_key_add, "Make an API key", NULL},
	{"key", "list", NULL, 0, 0, NULL, command_key_list, "All API keys, without their secrets",
		NULL},
	{"key", "remove", "KEY", 1, 1, NULL, command_key_remove,
		"Remove an API key by its id or name", NULL},
	{"login", NULL, "URL", 1, 2, NULL, command_login,
		"Keep the address of a coordinator and a key, for all later commands",
		"  quorate login https://coordinator.example.net:7443 <laptop.key\n\n"
		"The key is read from standard input, or typed; 'quorate key add' makes one. If "
		"the certificate is not known\n"
		"here, the message says how to accept it. Options and environment variables go "
		"before what is kept."},
	{"logout", NULL, NULL, 0, 0, NULL, command_logout, "Forget what 'quorate login' has kept",
		NULL},
	{"help", NULL, "[COMMAND]", 0, 2, NULL, command_help, "This list, or more about a command",
		NULL},
	{0},
};
