// SPDX-License-Identifier: MIT
#include "coordinator/explain/host_findings.h"

#include "proto/base/member.h"
#include "proto/base/url.h"

#include <string.h>

json_t *host_findings(const json_t *seen)
{
	json_t *all = json_object_get(seen, "addresses");

	return member_text(json_array_get(all, 0), "host") ? all : NULL;
}

enum verdict host_verdict(const json_t *finding)
{
	return (enum verdict)member_enum(finding, "verdict", verdict_names, VERDICT_NONE);
}

const json_t *host_first_failed(const json_t *seen)
{
	const json_t *one;
	size_t i;

	json_array_foreach (host_findings(seen), i, one)
		if (host_verdict(one) == VERDICT_DOWN)
			return one;
	return NULL;
}

const json_t *host_at_address(const json_t *seen, const char *address)
{
	char wanted[URL_HOST_SIZE], used[URL_HOST_SIZE];
	const json_t *one;
	size_t i;

	url_host(address, wanted);
	json_array_foreach (host_findings(seen), i, one) {
		url_host(member_text_or_empty(one, "address"), used);
		if (used[0] && strcmp(used, wanted) == 0)
			return one;
	}
	return NULL;
}
