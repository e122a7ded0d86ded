// SPDX-License-Identifier: MIT
/* The response objects for the results by region, and for the status of regions. */
#include "coordinator/api/openapi/objects.h"

// clang-format off

#define REGION_RESULT \
	{"region", "text", NULL}, \
	{"verdict", "verdict", "Of its newest results. down: most of its probes fail; warning: some fail or warn; none: no result is current."}, \
	{"counts", "boolean", "The verdict is a vote. false, for example, while its probe is in quarantine."}, \
	{"response_us", "integer|null", "Of its newest check, or the fastest with several probes; null: none succeeded."}
OBJECT(region_result) = {REGION_RESULT, END};
OBJECT(monitor_region) = {
	REGION_RESULT,
	{"assigned", "boolean", "false: it has results in the period, but does not check the monitor now."},
	{"succeeded", "integer", "Checks in the period with the verdict up or warning, including confirmations."},
	{"failed", "integer", "Those with the verdict down."},
	{"share", "number|null", "The successful ones among these, in percent, rounded down; null: there are none."},
	END};
OBJECT(monitor_regions) = {
	{"from", "time", NULL},
	{"to", "time", NULL},
	{"items", "[monitor_region]", "The assigned regions come first."},
	END};
OBJECT(regional_outage) = {
	{"region", "text", NULL},
	{"from", "time", "Accurate to a minute while single results are kept, and then to an hour."},
	{"to", "time|null", "null: it continues."},
	{"seconds", "integer", "Until now, if it continues."},
	{"reason", "text|null", "The most frequent one at its beginning; null: it is unknown to this version."},
	END};
OBJECT(regional_outages) = {
	{"items", "[regional_outage]", "At most `limit`. Each has lasted for two intervals and a timeout, and at least a minute."},
	{"total", "integer", "Their number in the period."},
	END};
OBJECT(region_probes) = {{"total", "integer", NULL}, {"voting", "integer", NULL}, END};
OBJECT(region_monitor) = {{"id", "id", NULL}, {"name", "text", NULL}, {"organization", "text", NULL}, END};
OBJECT(region_failures) = {{"count", "integer", NULL}, {"monitors", "[region_monitor]", "The first 20."}, END};
OBJECT(region_sample) = {
	{"monitors", "integer", "The number of monitors that were compared, at most 15."},
	{"slower", "integer", "How many of them are slower from this region, but not from most others."},
	{"now_us", "integer", "The median of their newest response times."},
	{"usual_us", "integer", "The median of their usual ones."},
	{"day_before", "boolean", "Most usual times are from this hour of the day before. false: from the earliest results since then."},
	END};
OBJECT(region_status) = {
	{"name", "text", NULL},
	{"title", "text|null", NULL},
	{"trouble", "region_trouble", "silent: its probes send no usable results. failing: at least two monitors, and 1 % of all, fail only here. partly_silent: one of its probes sends none, and some monitors lack its result. slow: its speed is slower."},
	{"probes", "region_probes", NULL},
	{"monitors", "integer", "The number of the caller's monitors that it checks."},
	{"without_result", "integer", "How many of them have no current result from here."},
	{"failing", "integer", "How many of them fail here."},
	{"failing_only_here", "region_failures", "Those that fail in no other region, and work in at least one."},
	{"speed", "region_speed", "slower: most monitors of the sample took half again as long as usual, and 100 ms more, in their last two checks. slower_everywhere: so they do from other regions."},
	{"sample", "region_sample|null", "null: fewer than two monitors can be compared."},
	END};
OBJECT(latest_checks) = {
	{"id", "id", "Of the monitor."},
	{"checks", "text", "A letter for each of the last 24 intervals that has results, oldest first: d all checks failed, or some in a confirmed outage; g some failed or warned; u all succeeded."},
	{"starts", "[time]", "When the interval of each letter began."},
	{"step_s", "integer", "The length of an interval."},
	END};

const struct object openapi_objects_regions[] = {
	PART(region_result), PART(monitor_region), PART(regional_outage), PART(region_probes), PART(region_monitor),
	PART(region_failures), PART(region_sample),
	{"monitor_regions", monitor_regions, "The regions of a monitor."},
	{"regional_outages", regional_outages, "Times in which a region failed, but not the quorum."},
	{"region_status", region_status, "The status of a region."},
	{"latest_checks", latest_checks, "The latest checks of a monitor."},
	END};
// clang-format on
