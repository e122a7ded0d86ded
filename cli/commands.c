// SPDX-License-Identifier: MIT
/* The nouns of the command line by topic, and the files that have their commands. The help and the
 * shell completion are generated from these tables, and so is quorate(1). */
#include "cli/commands/cli.h"
#include "cli/commands/enrolment.h"

#include "cli/commands/seal.h"
#include "cli/commands/setup.h"
#include "proto/base/mem.h"

#include <string.h>

#define COMMANDS_MAX 256

/* `quorate monitor delete` is in existing scripts. */
const struct verb_alias verb_aliases[] = {{"delete", "remove"}, {"rm", "remove"}, {0}};

const struct noun cli_nouns[] = {
	{"status", "State of all monitors and probes", "Monitoring"},
	{"monitor", "Add, change, pause and remove monitors", NULL},
	{"explain", "Why a monitor is in its state, or why an alert opened", NULL},
	{"history", "Past results and response times of a monitor", NULL},
	{"graph", "Share the graph of a monitor by a link", NULL},
	{"dashboard", "Print a login link for the dashboard", NULL},
	{"apply", "Create or update objects from files", "Configuration as code"},
	{"test", "Check monitors now, as a gate in a pipeline", NULL},
	{"export", "Print the configuration as a file for 'apply'", NULL},
	{"import", "Convert the configuration of another monitoring system", NULL},
	{"discover", "Create monitors by service discovery", NULL},
	{"alert", "List, acknowledge, close and stream alerts", "Alerting"},
	{"mute", "Stop notifications for a time", NULL},
	{"maintenance", "Maintenance windows", NULL},
	{"channel", "Notification channels", NULL},
	{"group", "Groups of channels", NULL},
	{"route", "Routing and escalation of alerts", NULL},
	{"rota", "On-call schedules", NULL},
	{"receivers", "Edit channels, groups, routes and rotas together", NULL},
	{"template", "Preview message templates", NULL},
	{"deadletter", "Notifications that could not be delivered", NULL},
	{"rehearse", "Test an alert policy against stored results", NULL},
	{"report", "Availability reports and excluded periods", "Reporting"},
	{"objective", "Service level objectives (SLOs)", NULL},
	{"status-page", "Status pages for customers", NULL},
	{"setup", "Configure the coordinator and a probe on this machine", "Infrastructure"},
	{"probe", "Register, drain and remove probes", NULL},
	{"enrolment", "Keys with which probes register themselves", NULL},
	{"region", "Locations of probes", NULL},
	{"coordinator", "Active and standby coordinators", NULL},
	{"door", "The TLS port for probes and clients, and its keys", NULL},
	{"login", "Save the URL of a coordinator and an API key", "Access"},
	{"logout", "Delete the saved login", NULL},
	{"org", "Organizations (tenants)", NULL},
	{"key", "API keys", NULL},
	{"invitation", "Invite people and wall screens to the dashboard", NULL},
	{"session", "Browsers that are logged in", NULL},
	{"secret", "Credentials for monitors and channels", NULL},
	{"audit", "The audit log", NULL},
	{"person", "List and test people; export or erase personal data", NULL},
	{"completion", "Shell completion for bash, zsh and fish", "Other"},
	{"version", "Versions of this program and of the coordinator", NULL},
	{"help", "Help for a command", NULL},
	{0},
};

/* The commands of one noun are listed in the order of these tables. */
static const struct command *const tables[] = {
	status_commands,
	login_commands,
	explain_commands,
	history_commands,
	graph_commands,
	rehearse_commands,
	apply_commands,
	gate_commands,
	export_commands,
	import_commands,
	discover_commands,
	monitor_add_commands,
	monitor_set_commands,
	monitor_commands,
	monitor_check_commands,
	maintenance_commands,
	mute_commands,
	alert_commands,
	alert_people_commands,
	follow_commands,
	receivers_commands,
	receivers_change_commands,
	channel_commands,
	route_commands,
	deadletter_commands,
	setup_commands,
	probe_commands,
	probe_show_commands,
	coordinator_commands,
	door_commands,
	enrolment_commands,
	region_commands,
	region_status_commands,
	person_commands,
	audit_commands,
	report_commands,
	outage_commands,
	seal_commands,
	objective_commands,
	org_commands,
	status_page_commands,
	status_notice_commands,
	secret_commands,
	key_commands,
	invitation_commands,
	help_commands,
	completion_commands,
};

const struct command *cli_commands(void)
{
	static struct command all[COMMANDS_MAX];
	size_t n = 0;

	if (all[0].noun)
		return all;
	monitor_add_prepare();
	for (const struct noun *noun = cli_nouns; noun->name; noun++)
		for (size_t t = 0; t < ARRAY_LEN(tables); t++)
			for (const struct command *c = tables[t]; c->noun; c++) {
				ensure(n + 1 < COMMANDS_MAX);
				if (strcmp(c->noun, noun->name) == 0)
					all[n++] = *c;
			}
	return all;
}
