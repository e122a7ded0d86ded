// SPDX-License-Identifier: MIT
/* The response objects for the history of monitors, and for reports of availability. */
#include "coordinator/api/openapi/objects.h"

// clang-format off

OBJECT(ledger_entry) = {
	{"from", "time", NULL},
	{"to", "time|null", "null: it continues."},
	{"seconds", "integer", "Until now, if it continues."},
	{"state", "ledger_state", "down_unseen: a down alert was open, and too few probes could determine whether the outage was over. It counts as down."},
	{"case", "text|null", "Of the down alert."},
	END};
OBJECT(outage) = {
	{"from", "time", NULL},
	{"to", "time|null", "null: it continues."},
	{"seconds", "integer", "Its downtime, without the time that was not monitored; until now, if it continues."},
	{"reason", "text|null", "null: it had no alert, and its results have expired."},
	{"case", "text|null", "Of its alert."},
	{"excluded?", "boolean", "All of it is excluded from reports. Only in the list of one monitor."},
	{"organization?", "text", "Only in the list of all monitors, like the next two."},
	{"monitor?", "text", "The name."},
	{"monitor_id?", "id", NULL},
	END};
OBJECT(history_step) = {
	{"region", "text|null", "null: of a probe that was removed."},
	{"from", "time", NULL},
	{"verdict", "verdict", "The worst one; none: no check could be performed."},
	{"count", "integer", "How many results there are."},
	{"succeeded?", "integer", "How many of them have the verdict up or warning."},
	{"failed?", "integer", "How many have the verdict down."},
	{"p50_us", "integer|null", "The median in microseconds, accurate to 1/16; null: none has reached this phase. Failed checks do not count."},
	{"p95_us", "integer|null", "The 95th percentile."},
	{"reasons", "{integer}", "The number of results for each reason other than ok."},
	{"min?", "number|null", "The smallest value of `measure`, if one was requested; null: no result has it."},
	{"average?", "number|null", "Their average."},
	{"max?", "number|null", "The largest value."},
	END};
OBJECT(history) = {
	{"from", "time", "When the first step begins."},
	{"to", "time", NULL},
	{"step", "text", "Such as 1h."},
	{"phase", "history_phase", NULL},
	{"steps", "[history_step]", "By region and time. Steps without a result are omitted."},
	{"reason_texts?", "{text}", "The reasons of the steps in words, by code."},
	{"states", "[&ledger_entry]", "In which state the monitor was, by the quorum of all regions."},
	END};
OBJECT(usual_region) = {
	{"region", "text", NULL},
	{"usual_us", "[integer|null]", "For each of the 24 hours of the UTC day, the 95th percentile in microseconds; null: too few results."},
	END};
OBJECT(usual_times) = {
	{"from", "time", "The times were learned from the results between from and to."},
	{"to", "time", NULL},
	{"valid_until", "time", "When they are learned again."},
	{"regions", "[usual_region]", NULL},
	END};
#define GRAPH_COLUMNS \
	{"p50_us", "[integer|null]", "The median of each step, in microseconds, accurate to 1/16; null: no check has succeeded."}, \
	{"p95_us", "[integer|null]", "The 95th percentile."}
OBJECT(graph_region) = {{"region", "text|null", "null: of a probe that was removed."}, {"title", "text|null", NULL}, GRAPH_COLUMNS,
	{"failed?", "[integer]", "The number of failed checks in each step, if there are any. A shared graph does not have it."}, END};
OBJECT(graph_phase) = {{"phase", "history_phase", NULL}, GRAPH_COLUMNS, END};
OBJECT(graph_state) = {{"state", "ledger_state", NULL}, {"from", "time", NULL}, {"to", "time", NULL}, END};
OBJECT(graph) = {
	{"title?", "text", "Of a shared graph."},
	{"from", "time", NULL},
	{"to", "time", NULL},
	{"first_step", "time", "When the first step begins: at from, or less than a step before."},
	{"step_s", "integer", "The length of a step in seconds. There are about 400 steps at most."},
	{"warning_us", "integer|null", "The monitor's present threshold for a warning."},
	{"critical_us", "integer|null", "Its critical threshold."},
	{"regions", "[graph_region]", "The response time in each region."},
	{"phases", "[graph_phase]", "The phases that checks have reached, of all regions together or of the requested one."},
	{"states", "[graph_state]", "When the monitor was not up. If there are more than 500 such times, close ones are joined."},
	END};
OBJECT(recent_availability) = {
	{"days", "integer", "The length of the period, which ends now."},
	{"available", "number|null", "In percent, as in reports; null: nothing was observed."},
	{"observed", "number", "The share of the time that was up, degraded or down, in percent. A monitor counts from its creation to its removal."},
	{"down_s", "integer", "The downtime in seconds."},
	END};
OBJECT(state_seconds) = {
	{"up", "integer", NULL}, {"degraded", "integer", NULL}, {"down", "integer", "With down_unseen."},
	{"down_unseen", "integer", "Of the time in down: too few probes could determine whether the outage was over."},
	{"undetermined", "integer", NULL}, {"maintenance", "integer", NULL}, {"paused", "integer", NULL},
	{"excluded", "integer", "Time that was excluded from reports."},
	{"not_watched", "integer", "The coordinator was not running, or the monitor did not exist."},
	END};
OBJECT(correction) = {
	{"exclusion", "id", NULL}, {"at", "time", "When it was created."}, {"from", "time", "The excluded time."}, {"to", "time", NULL},
	{"reason", "text|null", "null: the exclusion belongs to the operator."},
	{"available", "number|null", "The availability with this correction and the older ones."},
	{"internal?", "boolean", "The caller may read the reason, but the monitor's organization may not."},
	END};
OBJECT(corrected) = {{"available", "number|null", NULL}, {"observed", "number", NULL}, {"seconds", "state_seconds", NULL}, END};
OBJECT(sealed) = {
	{"at", "time", "When the month was sealed."},
	{"corrected", "corrected|null", "The figures with all corrections; null: there is none."},
	{"corrections", "[correction]", "The exclusions that were made after the seal, oldest first."},
	END};
#define AVAILABILITY \
	{"monitor_id?", "id", "With by=monitor. It finds the ledger, history and results, also of a removed monitor."}, \
	{"title?", "text", "With by=objective: its title, if it has one."}, \
	{"target?", "number", "With by=objective: its current target, in percent."}, \
	{"met?", "boolean|null", "With by=objective: whether available reaches the target; null: nothing was observed."}, \
	{"seal?", "sealed", "The month is sealed, and the other figures do not include later exclusions."}, \
	{"organization", "text", NULL}, \
	{"name", "text|null", "Of the monitor, service or objective, or a label as NAME=VALUE; null: monitors that have none."}, \
	{"removed_at", "time|null", "When the monitor was removed, if that was within the period."}, \
	{"monitors", "integer", NULL}, \
	{"time_zone", "text", "Of the days and hours of the period."}, \
	{"hours?", "text", "The business hours that were counted."}, \
	{"from", "time", NULL}, \
	{"to", "time", "The end of the period, or now."}, \
	{"available", "number|null", "(up + degraded) / (up + degraded + down) in percent, rounded down; null: nothing was observed."}, \
	{"observed", "number", "How much of the time was up, degraded or down, in percent, rounded down."}, \
	{"seconds", "state_seconds", "Of all monitors together."}
OBJECT(availability) = {AVAILABILITY, END};
OBJECT(report_line) = {
	AVAILABILITY,
	{"days", "[ledger_state|null]", "The worst state of each day of the month: down, degraded, up or maintenance; null: none of these."},
	{"excluded_days", "[integer]", "The days of the month, from 1, whose whole downtime is excluded."},
	{"p95_us", "integer|null", "The 95th percentile of the response times of this month, in the slowest region; null: there is none."},
	END};
OBJECT(excluded_part) = {
	{"seconds", "integer", NULL}, {"reasons", "[text]", "Of up to five exclusions that the monitor's organization may read."},
	END};
OBJECT(report_outage) = {
	{"monitor_id", "id", NULL}, {"organization", "text", NULL}, {"name", "text", "Of the monitor."}, {"time_zone", "text", NULL},
	{"from", "time", "When it began, or the month if that is later."},
	{"seconds", "integer", "Its downtime within the month."},
	{"ongoing", "boolean", NULL},
	{"case", "text|null", "Of its alert."},
	{"cause", "text|null", "The reason of its alert; null: there was none, or it has been deleted."},
	{"excluded?", "excluded_part", "The part that the figures do not count."},
	END};
OBJECT(monthly_report) = {
	{"monitors", "[&availability]", "All monitors."},
	{"objectives", "[&availability]", NULL},
	{"lines", "[report_line]", "The 40 monitors with the lowest availability, the lowest first."},
	{"outages", "[report_outage]", "The 40 longest of all monitors, in the order of time."},
	{"outage_count", "integer", NULL},
	{"excluded_outage_count", "integer", "How many of them are wholly excluded."},
	{"open", "boolean", "The month has not ended for one of the monitors."},
	{"logo?", "text", "If all monitors are of one organization: the logo of one of its status pages, as a data URL."},
	END};
OBJECT(budget) = {
	{"seconds", "integer", "The error budget: the permitted downtime of all monitors together in the whole period."},
	{"spent_seconds", "integer", NULL}, {"left_seconds", "integer", "Negative: the budget is exceeded."},
	{"left", "number", "In percent."},
	END};
OBJECT(pace) = {
	{"window", "text", "Such as 1h: the time before now."},
	{"limit", "integer", "The share of the budget, in percent, that opens an alert if it is spent within this window and the outage continues."},
	{"spent", "number", "How much was spent, in percent."}, {"severity", "severity", "Of the alert."},
	END};
OBJECT(standing_of_objective) = {
	{"at", "time", "When it was computed."}, {"from", "time", "The period."}, {"to", "time", NULL},
	{"monitors", "integer", NULL},
	{"available", "number|null", "As in the report about availability; null: nothing was observed."}, {"observed", "number", NULL},
	{"budget", "budget", NULL}, {"paces", "[pace]", NULL},
	{"alert", "text|null", "The case of its open alert."}, {"sentence", "text", "A summary as text."},
	END};
OBJECT(month) = {{"month", "text", "Such as 2026-12."}, {"monitors", "integer", NULL}, {"probes", "integer", NULL}, END};
OBJECT(worst) = {{"state", "monitor_state", NULL}, {"since", "time|null", NULL}, {"monitors", "integer", "How many are in it."}, END};

const struct object openapi_objects_reports[] = {
	PART(history_step), PART(usual_region), PART(graph_region), PART(graph_phase), PART(graph_state), PART(state_seconds),
	PART(correction), PART(corrected), PART(sealed), PART(report_line), PART(excluded_part), PART(report_outage), PART(budget),
	PART(pace), PART(standing_of_objective), PART(month), PART(worst),
	{"outage", outage, "A period in which a monitor was down."},
	{"ledger_entry", ledger_entry, "A period in which a monitor had one state."},
	{"history", history, "The results of each region, and the quorum's decision."},
	{"usual_times", usual_times, "The response times from which alert.unusual derives its limits."},
	{"graph", graph, "The history of a monitor in columns, for a chart."},
	{"recent_availability", recent_availability, "The availability of a monitor in recent days."},
	{"availability", availability, "The availability of monitors, and the share of the time that was observed."},
	{"monthly_report", monthly_report, "The report of a month, in the time zone of each organization."},
	END};
// clang-format on
