// SPDX-License-Identifier: MIT
#include "proto/monitor/address_rules.h"

#include <stdlib.h>
#include <string.h>

const char *const address_choice_names[] = {"any", "all", NULL};

/* ---- expect.working_addresses and expect.working_hosts: a number, or "all" */

/* Forms and templates give a string where a word is accepted too. */
static int working_decode(const json_t *in, int64_t *working, int max)
{
	const char *text = json_string_value(in);
	int64_t n = text && text[strspn(text, "0123456789")] == '\0' ? strtoll(text, nullptr, 10)
								     : json_integer_value(in);

	if (text && strcmp(text, "all") == 0)
		*working = WORKING_ALL;
	else if (n >= 1 && n <= max)
		*working = n;
	else
		return -1;
	return 0;
}

static int working_addresses_decode(const json_t *in, void *out, const char **why)
{
	*why = "a number of addresses from 1 to 16, or all";
	return working_decode(in, out, ADDRESSES_MAX);
}

static int working_hosts_decode(const json_t *in, void *out, const char **why)
{
	*why = "a number of hosts from 1 to 8, or all";
	return working_decode(in, out, HOST_LIST_MAX);
}

static json_t *working_encode(const void *in)
{
	int64_t working = *(const int64_t *)in;

	if (working == WORKING_ALL)
		return json_string("all");
	return working < 1 ? NULL : json_integer(working);
}

static void working_unset(void *out)
{
	*(int64_t *)out = UNSET;
}

const struct field_custom working_addresses_custom = {
	.decode = working_addresses_decode,
	.encode = working_encode,
	.unset = working_unset,
	.json_schema = "{\"oneOf\": [{\"type\": \"integer\", \"minimum\": 1, \"maximum\": 16}, "
		       "{\"enum\": [\"all\"]}]}",
};

const struct field_custom working_hosts_custom = {
	.decode = working_hosts_decode,
	.encode = working_encode,
	.unset = working_unset,
	.json_schema = "{\"oneOf\": [{\"type\": \"integer\", \"minimum\": 1, \"maximum\": 8}, "
		       "{\"enum\": [\"all\"]}]}",
};

/* ---- rules */

const char *addresses_conflict(const struct monitor *m)
{
	if (m->request->proxy != NULL)
		return "request.proxy";
	return m->type == CHECK_TCP && m->expect->port == PORT_CLOSED ? "expect.port: closed"
								      : NULL;
}

void addresses_check(const struct monitor *m, const char *path, struct problems *problems)
{
	const char *conflict =
		m->request->connect_to ? "request.connect_to" : addresses_conflict(m);
	char host[MONITOR_HOST_SIZE];
	int port;

	if (m->request->addresses != ADDRESSES_ALL) {
		if (m->expect->working_addresses > 0)
			problems_add_at(problems, path, "expect.working_addresses",
				"has no effect when one address is checked; accepted with "
				"request.addresses: all");
		return;
	}
	if (conflict != NULL)
		problems_add_at(problems, path, "request.addresses",
			"'all' cannot be combined with %s; accepted: only one of the two",
			conflict);
	monitor_named_host(m, host, &port);
	if (address_family_of(host) != FAMILY_AUTO)
		problems_add_at(problems, path, "request.addresses",
			"'all' needs a name as target: %.60s is an address", host);
	if (monitor_changes_target(m))
		problems_add_at(problems, path, "request.addresses",
			"'all' would repeat the %s request at each address; accepted with: GET, "
			"HEAD or OPTIONS",
			http_method_names[m->request->method]);
}
