// SPDX-License-Identifier: MIT
#include "proto/monitor/host_list.h"

#include "proto/base/url.h"
#include "proto/monitor/address_rules.h"
#include "proto/monitor/monitor_internal.h"

#include <stdio.h>
#include <string.h>

void monitor_host(const struct monitor *m, int i, char out[MONITOR_HOST_SIZE])
{
	int port;

	if (i == 0)
		monitor_destination(m, out, &port);
	else
		snprintf(out, MONITOR_HOST_SIZE, "%s", m->request->other_hosts.item[i - 1]);
}

void monitor_limited_hosts(const struct monitor *m, struct limited_hosts *out)
{
	out->n = monitor_count_hosts(m);
	if (out->n == 1) {
		url_host(m->target, out->name[0]);
		return;
	}
	for (int i = 0; i < out->n; i++) {
		monitor_host(m, i, out->name[i]);
		host_canonical(out->name[i], strlen(out->name[i]), out->name[i]);
	}
}

/* ---- the monitor of one host */

const struct monitor *monitor_at_host(const struct monitor *m, int i, struct one_host *room)
{
	char host[MONITOR_HOST_SIZE];

	if (!monitor_has_other_hosts(m))
		return m;
	room->m = *m;
	room->request = *m->request;
	room->request.other_hosts = (struct strings){};
	room->m.request = &room->request;
	if (i == 0)
		return &room->m;
	char **text = m->request->connect_to ? &room->request.connect_to
		      : m->request->server   ? &room->request.server
					     : &room->m.target;
	const struct url_part old = url_split(*text).written_host;

	monitor_host(m, i, host);
	bool has_brackets = strchr(host, ':') && check_traits(m->type)->target != TARGET_HOST;
	snprintf(room->text, sizeof(room->text), has_brackets ? "%.*s[%s]%s" : "%.*s%s%s",
		(int)(old.at - *text), *text, host, old.at + old.n);
	*text = room->text;
	return &room->m;
}

int monitor_copy_at_host(
	const struct monitor *m, int i, struct monitor *out, struct problems *problems)
{
	struct one_host room;
	json_t *copy = monitor_encode(monitor_at_host(m, i, &room), SCHEMA_WIRE);

	json_object_del(json_object_get(copy, "expect"), "working_hosts");
	int error = monitor_decode(copy, SCHEMA_WIRE, "", out, problems);
	json_decref(copy);
	return error;
}

/* ---- rules */

int other_hosts_check(const void *value, const char **why)
{
	const struct strings *hosts = value;

	*why = "host names or addresses without scheme, port and brackets, for example ns2.example.net; each is "
	       "checked at the port of the first host";
	for (size_t i = 0; i < hosts->n; i++)
		if (target_problem(TARGET_HOST, 0, hosts->item[i]) != NULL)
			return -1;
	return 0;
}

/* The option of M that cannot be used with several hosts; NULL: there is none. */
static const char *conflicting_option(const struct monitor *m)
{
	if (m->request->addresses == ADDRESSES_ALL)
		return "request.addresses: all";
	return same_rule_is_set(&m->expect->same) ? "expect.same" : addresses_conflict(m);
}

void host_list_check(const struct monitor *m, const char *path, struct problems *problems)
{
	int64_t needed = m->expect->working_hosts;
	const char *conflict = conflicting_option(m);

	if (!monitor_has_other_hosts(m)) {
		if (needed > 0)
			problems_add_at(problems, path, "expect.working_hosts",
				"has no effect when one host is checked; accepted with request.other_hosts");
		return;
	}
	if (needed != WORKING_ALL && needed > monitor_count_hosts(m))
		problems_add_at(problems, path, "expect.working_hosts",
			"%lld can never be reached with %d hosts; accepted: at most their number, or all",
			(long long)needed, monitor_count_hosts(m));
	if (m->type == CHECK_DNS && m->request->server == NULL)
		problems_add_at(problems, path, "request.other_hosts",
			"lists further name servers, but there is no first one; accepted with request.server");
	if (conflict != NULL)
		problems_add_at(problems, path, "request.other_hosts",
			"cannot be combined with %s; accepted: only one of the two", conflict);
	if (monitor_changes_target(m))
		problems_add_at(problems, path, "request.other_hosts",
			"would repeat the %s request at each host; accepted with: GET, HEAD or OPTIONS",
			http_method_names[m->request->method]);
}

static bool is_repeated(const struct monitor *m, int i, const char *host)
{
	char earlier[MONITOR_HOST_SIZE];

	while (i-- > 0) {
		monitor_host(m, i, earlier);
		if (host_same(earlier, host))
			return true;
	}
	return false;
}

void host_list_check_input(const struct monitor *m, const char *path, struct problems *problems)
{
	char host[MONITOR_HOST_SIZE];

	for (int i = 1; i < monitor_count_hosts(m); i++) {
		struct problems found = {};
		struct monitor one = {};

		monitor_host(m, i, host);
		if (is_repeated(m, i, host))
			problems_add_at(problems, path, "request.other_hosts",
				"%.60s would count twice; accepted: each host once, without the first one",
				host);
		else if (monitor_copy_at_host(m, i, &one, &found) != 0)
			problems_add_at(problems, path, "request.other_hosts", "%.60s: %s: %s",
				host, found.item[0].path, found.item[0].message);
		monitor_clear(&one);
	}
}
