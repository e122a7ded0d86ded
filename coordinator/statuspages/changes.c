// SPDX-License-Identifier: MIT
/* The rules for the settings of a page that need the configuration, and the change of its
 * address. */
#include "coordinator/statuspages/internal.h"

#include "coordinator/coordinator.h"
#include "coordinator/notify/notify.h"
#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/registry/names/referrers.h"
#include "coordinator/registry/transaction.h"
#include "coordinator/statuspages/subscribers.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "proto/base/url.h"

#include <string.h>

/* The host in the URL of the coordinator, or in one of its addresses, is for everything else that
 * it has. */
static bool is_own_host(const struct coordinator *c, const char *host)
{
	char own[URL_HOST_SIZE];

	url_host(c->conf.url, own);
	bool found = host_same(own, host);
	for (size_t i = 0; i < c->conf.door_addresses.n; i++) {
		url_host(c->conf.door_addresses.item[i], own);
		found |= host_same(own, host);
	}
	return found;
}

void statuspages_check_host(const struct coordinator *c, const struct status_page *page,
	const struct status_page *old, struct problems *p)
{
	if (page->host && !(old && old->host && strcmp(old->host, page->host) == 0) &&
		is_own_host(c, page->host))
		problems_add(
			p, "host", "'%.200s' is the address of the coordinator itself", page->host);
}

void statuspages_refuse_loss(
	const struct coordinator *c, const struct status_page *page, struct problems *p)
{
	json_t *subscribers = subscribers_list(c->statuspages, page);

	if (page->notices.n + json_array_size(subscribers) > 0)
		problems_add(p, "force",
			"its incidents (%zu) and subscribers (%zu) would be deleted; 'quorate status-page remove %s --force' confirms that",
			page->notices.n, json_array_size(subscribers), page->name);
	json_decref(subscribers);
}

static bool is_operators_email(const struct coordinator *c, const char *name)
{
	const struct channel_conf *conf = c->conf.channels.item;

	for (size_t i = 0; i < c->conf.channels.n; i++)
		if (strcmp(conf[i].name, name) == 0)
			return strcmp(conf[i].to.schema->name, "email") == 0;
	return false;
}

bool statuspages_may_use_channel(
	const struct coordinator *c, const char *scope, const char *organization, const char *name)
{
	return referrers_find_email(registry_receivers(c->registry, organization), name) ||
	       (!scope && is_operators_email(c, name));
}

void statuspages_check_channel(
	const struct coordinator *c, const struct draft *d, struct problems *p)
{
	const struct status_page *page = d->object, *old = d->old;
	const char *name = page->email_channel;

	if (!name ||
		(old && text_same(old->email_channel, name) &&
			(strcmp(name, EMAIL_SENDER) != 0 ||
				text_same(old->organization, page->organization))) ||
		statuspages_may_use_channel(c, d->scope, page->organization, name))
		return;
	if (strcmp(name, EMAIL_SENDER) == 0) {
		problems_add(p, "email_channel",
			"the organization '%s' has no mail server; add the sender 'email' first",
			page->organization);
		return;
	}
	problems_add(p, "email_channel",
		"there is no email channel '%.100s'; accepted: %s/NAME, or with a key for all organizations a channel in coordinator.yml",
		name, page->organization);
}

int statuspages_move(struct statuspages *s, const struct status_page *page, struct problems *p,
	registry_done_fn done, void *arg)
{
	struct status_page *moved;

	if (!page->hidden) {
		problems_add(
			p, "private", "only a private page has an address that can be replaced");
		return -1;
	}
	moved = object_copy(&status_page_type, page);
	rand_hex(moved->address, STATUS_ADDRESS_BYTES);
	return registry_replace(s->coordinator->registry, &status_page_type, moved, p, done, arg);
}
