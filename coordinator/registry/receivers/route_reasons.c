// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers/route_reasons.h"

#include "proto/base/i18n.h"
#include "proto/base/nearest.h"
#include "quorate/reason.h"

#include <stdio.h>
#include <string.h>

#define CLASS_SIZE 32

/* The reasons of alerts that no single check causes. */
static const char *const derived[] = {"quorum.undetermined", "quorum.failures", "quorum.flapping",
	"probe.lost", "probe.dissent", "probe.twins", "probe.flood", "probe.quarantine",
	"probe.excluded", "probe.sight", "probe.unproven", "probe.quorum", "forecast.certificate",
	"forecast.response", "forecast.value", "same.differs", "same.changed", "objective.burn",
	"objective.exhausted"};
#define CODES_MAX (REASON_COUNT + ARRAY_LEN(derived))

/* A result with an internal reason is no vote, so no alert has such a reason. Nor does a warning
 * without a threshold open one. */
static size_t list_codes(const char *out[CODES_MAX])
{
	size_t n = 0;
	for (enum reason reason = 0; reason < REASON_COUNT; reason++)
		if (reason_class(reason) == REASON_CLASS_DOWN ||
			(reason_class(reason) == REASON_CLASS_WARNING &&
				reason != REASON_HTTP_FORBIDDEN_HEADER))
			out[n++] = reason_code(reason);
	for (size_t i = 0; i < ARRAY_LEN(derived); i++)
		out[n++] = derived[i];
	return n;
}

void route_reason_check(const char *text, bool classes, const char *path, struct problems *p)
{
	const char *accepted[2 * CODES_MAX + 1];
	char class[CODES_MAX][CLASS_SIZE], hint[HINT_SIZE];
	size_t codes = list_codes(accepted), n = codes;
	for (size_t i = 0; i < codes && classes; i++) {
		snprintf(class[i], CLASS_SIZE, "%.*s.*", (int)strcspn(accepted[i], "."),
			accepted[i]);
		accepted[n++] = class[i];
	}
	accepted[n++] = ROUTE_REASON_BLOCKED;
	for (size_t i = 0; i < n; i++)
		if (strcmp(accepted[i], text) == 0)
			return;
	problems_add(p, path, "no alert has the reason '%.64s'%s; accepted: %s", text,
		nearest_hint(nearest_name(text, accepted, n), hint),
		tr(classes ? "codes such as dns.timeout, and classes such as dns.*"
			   : "a code such as dns.timeout"));
}
