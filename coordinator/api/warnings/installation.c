// SPDX-License-Identifier: MIT
/* The warnings about an object that does not fit the configuration of the installation. */
#include "coordinator/api/warnings/internal.h"

#include "coordinator/registry/remedies.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/text.h"
#include "proto/policy.h"

/* A reverse proxy is invisible from here, except that a coordinator without a door and with a
 * public `url` must have one. */
static const char *obstacle_of_host(const struct coordinator_conf *conf,
	const struct status_page *old, const struct status_page *now)
{
	if (!now->host || (old && text_same(old->host, now->host)))
		return NULL;
	if (!conf->door_listen && conf->url && policy_host_is_loopback(conf->url))
		return tr(
			"this host is not yet served, because the coordinator has no door; set door.listen in coordinator.yml, or use a reverse proxy");
	if (conf->door_listen && !conf->door_certificate && !conf->door_acme.status_pages)
		return tr(
			"the door does not yet have a certificate for this host; unless a reverse proxy serves it, set door.acme.status_pages or door.certificate in coordinator.yml");
	return NULL;
}

/* `quorate setup --allow` is for an installation without customers, and may be long forgotten. */
static const char *risk_of_customer(const struct coordinator *c, const struct organization *now)
{
	const struct probe *local = remedies_local_probe(c->registry);

	if (text_same(now->name, ORGANIZATION_DEFAULT) || !local ||
		local->announced.allow.n + c->conf.receivers.allow.n == 0)
		return NULL;
	return tr(
		"its monitors and channels may contact your own network, which is open to every organization; to close it, remove 'allow' from probe.yml and receivers.allow from coordinator.yml, and reload both");
}

void review_warn_of_installation(
	const struct coordinator *c, const struct staged *staged, json_t *out)
{
	const char *text;

	if (staged->type == &status_page_type &&
		(text = obstacle_of_host(&c->conf, staged->old, staged->now)))
		json_add_warning(out, "host", json_string(text));
	if (staged->type == &organization_type && !staged->old &&
		(text = risk_of_customer(c, staged->now)))
		json_add_warning(out, "name", json_string(text));
}
