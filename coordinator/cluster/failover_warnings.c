// SPDX-License-Identifier: MIT
#include "coordinator/cluster/failover_warnings.h"

#include "coordinator/cluster/settings.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <strings.h>

#define CLOCKS_APART_MAX_MS MINUTE_MS

const char *const failover_risk_names[] = {"settings", "clock", "url", NULL};

static json_t *add_warning(json_t *list, enum failover_risk kind, const char *address, json_t *text)
{
	json_t *warning = json_pack("{s:s, s:s, s:o}", "kind", failover_risk_names[kind], "address",
		address, "text", text);

	json_array_append_new(list, warning);
	return warning;
}

/* ---- a standby beside the active coordinator */

static void compare_settings(
	json_t *list, const char *address, const json_t *ours, const json_t *theirs)
{
	json_t *keys = settings_differences(
		json_object_get(ours, "settings"), json_object_get(theirs, "settings"));
	char *names = value_join(keys, ", ");

	if (json_array_size(keys) > 0)
		json_object_set(
			add_warning(list, RISK_SETTINGS, address,
				json_sprintf(
					"coordinator.yml of the standby %s differs in %s, so a failover would change that; make the files agree, and reload",
					address, names)),
			"keys", keys);
	free(names);
	json_decref(keys);
}

static void compare_clocks(
	json_t *list, const char *address, const json_t *ours, const json_t *theirs)
{
	int64_t ahead_ms = member_int(theirs, "clock_ms") - member_int(ours, "clock_ms");

	if (llabs(ahead_ms) <= CLOCKS_APART_MAX_MS)
		return;
	json_object_set_new(
		add_warning(list, RISK_CLOCK, address,
			json_sprintf(
				"the clock of the standby %s is %lld s %s, so a failover would shift escalations and schedules; synchronize both clocks",
				address, llabs(ahead_ms) / 1000,
				ahead_ms > 0 ? "ahead" : "behind")),
		"ahead_s", json_integer(ahead_ms / 1000));
}

/* ---- url */

static bool is_same_host(const struct url *a, const struct url *b)
{
	return a->host.n == b->host.n && strncasecmp(a->host.at, b->host.at, a->host.n) == 0;
}

/* The only one of the N ADDRESSES that URL depends on, or NULL. On one host, the port decides. */
static const char *find_sole_address(const struct url *url, const char *const *addresses, size_t n)
{
	const char *on_host = NULL, *at_port = NULL;
	size_t n_on_host = 0;

	for (size_t i = 0; i < n; i++) {
		const struct url address = url_split(addresses[i]);

		if (!is_same_host(url, &address))
			continue;
		n_on_host++;
		on_host = addresses[i];
		if (url_port(url, 0) == url_port(&address, 0))
			at_port = addresses[i];
	}
	return n_on_host == 1 ? on_host : at_port;
}

/* door.addresses are not compared, because they may be several names of one load balancer. */
static void check_url(
	json_t *list, const struct coordinator_conf *conf, const struct members *members)
{
	const struct url url = url_split(conf->url);
	const char *addresses[LEASE_RUNS_MAX], *found;

	for (int i = 0; i < members->n; i++)
		addresses[i] = members->one[i].run.address;
	found = find_sole_address(&url, addresses, (size_t)members->n);
	if (found)
		add_warning(list, RISK_URL, found,
			json_sprintf(
				"url names only the coordinator %s, so the links in notifications and the URLs of jobs fail with its host; use a name that follows a failover",
				found));
}

json_t *failover_warnings_find(
	const struct coordinator_conf *conf, const struct members *members, const json_t *profiles)
{
	const json_t *ours = json_object_get(profiles, conf->cluster_address);
	json_t *list = json_array();

	for (int i = 0; i < members->n; i++) {
		const char *address = members->one[i].run.address;
		const json_t *theirs = json_object_get(profiles, address);

		if (!ours || !theirs || members->one[i].works)
			continue;
		compare_settings(list, address, ours, theirs);
		compare_clocks(list, address, ours, theirs);
	}
	if (members->n > 1 && conf->url)
		check_url(list, conf, members);
	return list;
}
