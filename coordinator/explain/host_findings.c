// SPDX-License-Identifier: MIT
#include "coordinator/explain/host_findings.h"

#include "proto/base/json_edit.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"

#include <string.h>

json_t *host_findings(const json_t *seen)
{
	json_t *all = json_object_get(seen, "addresses");

	return member_text(json_array_get(all, 0), "host") ? all : NULL;
}

const char *host_name_of(const json_t *finding)
{
	const char *host = member_text(finding, "host");

	return host ? host : member_text_or_empty(finding, "address");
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

/* A seat that is still down has yet to see the recovery of the other hosts. */
static json_t *counted_findings(const json_t *vote)
{
	return text_same(member_text(vote, "fate"), "counted") && host_verdict(vote) != VERDICT_DOWN
		       ? json_object_get(vote, "addresses")
		       : nullptr;
}

json_t *host_findings_of_failed(const json_t *votes)
{
	static const char *const members[] = {
		"host", "address", "family", "verdict", "reason", nullptr};
	json_t *counts = json_object(), *failed = nullptr, *vote, *one;
	size_t i, k, n_votes = 0;

	json_array_foreach (votes, i, vote)
		n_votes += counted_findings(vote) != nullptr;
	json_array_foreach (votes, i, vote)
		json_array_foreach (counted_findings(vote), k, one) {
			if (host_verdict(one) != VERDICT_DOWN)
				continue;
			json_int_t n =
				json_integer_value(json_object_get(counts, host_name_of(one))) + 1;
			json_object_set_new(counts, host_name_of(one), json_integer(n));
			if ((size_t)n != n_votes / 2 + 1)
				continue;
			failed = failed ? failed : json_array();
			json_array_append_new(failed, json_pick(one, members));
		}
	json_decref(counts);
	return failed;
}
