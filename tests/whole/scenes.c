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
	{"down", KIND_DOWN, KIND_DOWN, "", "site shop 503; wait 60", SILENCE "wait 260", VOICES "site shop up"},
	{"job", KIND_DOWN, KIND_DOWN, "with job", "site shop 503; wait 70", NULL, "site shop up"},
	{"missing-job", KIND_DOWN, KIND_DOWN, "with job", "site shop refuses; wait 100", NULL, "site shop up"},
	{"slow", KIND_SLOW, KIND_SLOW, "", "site shop slow; wait 70", "site shop crawls; wait 70", "site shop up"},
	{"crawling", KIND_SLOW, KIND_SLOW, "", "site shop crawls; wait 70", "site shop slow; wait 70", "site shop up"},
	{"slow-then-down", KIND_SLOW, KIND_DOWN, "", "site shop slow; wait 70", "site shop 503; wait 60", "site shop up"},
	{"certificate", KIND_CERTIFICATE, KIND_CERTIFICATE, "", "certificate shop warning; wait 70", "certificate shop critical; wait 70", "certificate shop fine"},
	{"loss", KIND_LOSS, KIND_LOSS, "with ping", "loss shop warning; wait 70", "loss shop critical; wait 70", "loss shop fine"},
	{"value", KIND_VALUE, KIND_VALUE, "", "value shop warning; wait 70", "value shop critical; wait 70", "value shop fine"},
	{"addresses", KIND_ADDRESSES, KIND_ADDRESSES, "", "addresses shop warning; wait 70", NULL, "addresses shop fine"},
	{"failures", KIND_FAILURES, KIND_FAILURES, "set failures on", "site shop flaky; wait 680", "site shop shaky; wait 480", "site shop up"},
	{"regional", KIND_REGIONAL, KIND_DOWN, "", "site shop cut-once; wait 210", "site shop 503; wait 60", "site shop up"},
	{"undetermined", KIND_UNDETERMINED, KIND_UNDETERMINED, "", "site shop unchecked; wait 260", NULL, "site shop up"},
	{"flapping", KIND_FLAPPING, KIND_FLAPPING, "set flapping on", FLAPS FLAPS, "site shop 503; wait 60", "site shop up"},
	{"probe", KIND_PROBE, KIND_PROBE, "", SILENCE "wait 120", NULL, VOICES},
	{"objective", KIND_OBJECTIVE, KIND_OBJECTIVE, "set slo on", "site shop 503; wait 120", "site shop up; wait 60", "site shop up"},
	{"forecast", KIND_FORECAST, KIND_VALUE, "value shop foreseen", "wait 30", "value shop warning; wait 70", "value shop fine"},
	{"differs", KIND_DIFFERS, KIND_DIFFERS, "", "content shop differs; wait 250", NULL, "content shop first"},
	{"changed", KIND_CHANGED, KIND_CHANGED, "", "wait 110; content shop second; wait 70", "content shop third; wait 70", "content shop first"},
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
