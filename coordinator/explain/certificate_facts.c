// SPDX-License-Identifier: MIT
#include "coordinator/explain/certificate_facts.h"

#include "coordinator/core/thresholds/sightings.h"
#include "proto/base/clock.h"
#include "proto/base/member.h"

uint32_t certificate_facts_fingerprint(const json_t *result)
{
	const json_t *c = json_object_get(result, "certificate");
	int64_t ends_wall_ms;

	if (time_parse(member_text_or_empty(c, "chain_ends"), &ends_wall_ms) == -1 &&
		time_parse(member_text_or_empty(c, "not_after"), &ends_wall_ms) == -1)
		return 0;
	return sightings_fingerprint(member_text(c, "subject"), member_text(c, "issuer"),
		member_text(c, "names"), ends_wall_ms);
}
