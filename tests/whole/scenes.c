// SPDX-License-Identifier: MIT
#include "tests/whole/scenes.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define SILENCE "probe tokyo silent; probe frankfurt silent; "
#define VOICES  "probe tokyo works; probe frankfurt works; "
#define FLAPS   "site shop 503; wait 50; site shop up; wait 50; "

// clang-format off
const struct scene scenes[] = {
	{"down", KIND_DOWN, KIND_DOWN, ALL_AFTER_CHANGE, "",
		"site shop 503; wait 60", SILENCE "wait 260", VOICES "site shop up"},
	{"delayed", KIND_DOWN, KIND_DOWN, FEW_ACTIONS, "set after on; set recovered-after on",
		"site shop cut-twice; wait 260", NULL, "site shop up; wait 100"},
	{"job", KIND_DOWN, KIND_DOWN, ALL_ACTIONS, "with job",
		"site shop 503; wait 45", NULL, "site shop up"},
	{"missing-job", KIND_DOWN, KIND_DOWN, FEW_ACTIONS, "with job",
		"site shop refuses; wait 100", NULL, "site shop up"},
	{"slow", KIND_SLOW, KIND_SLOW, ALL_AFTER_CHANGE, "",
		"site shop slow; wait 70", "site shop crawls; wait 70", "site shop up"},
	{"crawling", KIND_SLOW, KIND_SLOW, FEW_ACTIONS, "",
		"site shop crawls; wait 70", "site shop slow; wait 70; site shop crawls; wait 70", "site shop up"},
	{"slow-then-down", KIND_SLOW, KIND_DOWN, FEW_ACTIONS, "",
		"site shop slow; wait 70", "site shop 503; wait 60", "site shop up"},
	{"certificate", KIND_CERTIFICATE, KIND_CERTIFICATE, ALL_AFTER_CHANGE, "",
		"certificate shop warning; wait 70", "certificate shop critical; wait 70", "certificate shop fine"},
	{"partly-renewed", KIND_CERTIFICATE, KIND_CERTIFICATE, FEW_ACTIONS, "",
		"certificate shop partly-renewed; wait 700", "certificate shop critical; wait 70", "certificate shop fine"},
	{"intercepted", KIND_CERTIFICATE, KIND_CERTIFICATE, FEW_ACTIONS, "",
		"certificate shop intercepted; wait 70", "certificate shop warning; wait 70", "certificate shop fine"},
	{"loss", KIND_LOSS, KIND_LOSS, ALL_AFTER_CHANGE, "with ping",
		"loss shop warning; wait 70", "loss shop critical; wait 70", "loss shop fine"},
	{"value", KIND_VALUE, KIND_VALUE, ALL_AFTER_CHANGE, "",
		"value shop warning; wait 70", "value shop critical; wait 70", "value shop fine"},
	{"addresses", KIND_ADDRESSES, KIND_ADDRESSES, ALL_ACTIONS, "",
		"addresses shop warning; wait 70", NULL, "addresses shop fine"},
	{"failures", KIND_FAILURES, KIND_FAILURES, ALL_AFTER_CHANGE, "set failures on",
		"site shop flaky; wait 680", "site shop shaky; wait 480", "site shop up"},
	{"share", KIND_FAILURES, KIND_FAILURES, FEW_ACTIONS, "",
		"site shop shaky; wait 480", NULL, "site shop up"},
	{"regional", KIND_REGIONAL, KIND_DOWN, ALL_AFTER_CHANGE, "",
		"site shop cut-once; wait 210", "site shop 503; wait 60", "site shop up"},
	{"undetermined", KIND_UNDETERMINED, KIND_UNDETERMINED, ALL_ACTIONS, "",
		"site shop unchecked; wait 260", NULL, "site shop up"},
	{"flapping", KIND_FLAPPING, KIND_FLAPPING, ALL_ACTIONS, "set flapping on",
		FLAPS FLAPS, "site shop 503; wait 60", "site shop up"},
	{"probe", KIND_PROBE, KIND_PROBE, ALL_ACTIONS, "",
		SILENCE "wait 120", NULL, VOICES},
	{"objective", KIND_OBJECTIVE, KIND_OBJECTIVE, ALL_ACTIONS, "set slo on",
		"site shop 503; wait 120", "site shop up; wait 60", "site shop up"},
	{"forecast", KIND_FORECAST, KIND_VALUE, ALL_ACTIONS, "value shop foreseen",
		"wait 30", "value shop warning; wait 70", "value shop fine"},
	{"differs", KIND_DIFFERS, KIND_DIFFERS, ALL_ACTIONS, "",
		"content shop differs; wait 250", NULL, "content shop first"},
	{"changed", KIND_CHANGED, KIND_CHANGED, ALL_ACTIONS, "",
		"wait 110; content shop second; wait 70", "content shop third; wait 70", "content shop first"},
};
// clang-format on
const size_t n_scenes = ARRAY_LEN(scenes);

void scenes_append(struct history *h, const char *script, enum kind kind)
{
	const char *subject = subject_names[kind == KIND_PROBE       ? FLEET
					    : kind == KIND_OBJECTIVE ? SLO
								     : SHOP];
	char *text = mem_strdup(script);

	for (char *mark; (mark = strstr(text, "ALERT"));) {
		char *next = mem_printf(
			"%.*s%s%s", (int)(mark - text), text, subject, mark + strlen("ALERT"));
		free(text);
		text = next;
	}
	history_append(h, text);
	free(text);
}
