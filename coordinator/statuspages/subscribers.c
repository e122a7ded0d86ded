// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/mailing.h"

#include "coordinator/coordinator.h"
#include "coordinator/notify/direct.h"
#include "coordinator/explain/json.h"
#include "coordinator/statuspages/news.h"
#include "proto/base/clock.h"
#include "proto/base/rand.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <utlist.h>

#define CLIENT_BURST       10
#define CLIENT_INTERVAL_MS (2 * MINUTE_MS)
#define PAGE_BURST         60
#define PAGE_INTERVAL_MS   MINUTE_MS
/* Unconfirmed requests for one mailbox, on all pages together. They last for a day. */
#define MAILBOX_PENDING_MAX 3
#define REPEAT_AFTER_MS     (15 * MINUTE_MS)

#define ALPHANUMERIC "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

/* ---- requests of visitors */

/* Stricter than RFC 5322: '%' and '!' would let a mail server route the mail elsewhere, and a name
 * without a dot is a local one. */
static bool is_address(const char *text)
{
	size_t local = strspn(text, ALPHANUMERIC "._+-'=&"), n = strlen(text);
	const char *domain = text + local + 1;

	return local > 0 && local <= 64 && n <= 254 && text[local] == '@' &&
	       !strchr(".-", text[0]) && domain[strspn(domain, ALPHANUMERIC ".-")] == '\0' &&
	       strchr(domain, '.') && domain[0] != '.' && text[n - 1] != '.' && !strstr(text, "..");
}

/* The subscriber because of whom ADDRESS gets no mail from M now; NULL: there is none. */
static const struct subscriber *find_obstacle(const struct mailings *all, const struct mailing *m,
	const struct status_page *page, const char *address)
{
	uint64_t mailbox = subscriber_mailbox(address);
	int64_t now_wall_ms = clock_wall_ms();
	int pending = 0;

	for (const struct subscriber *one = all->by_id; one; one = one->hh.next) {
		if (one->mailbox != mailbox || subscriber_has_expired(one))
			continue;
		if (one->confirmed && one->mailing == m && strcasecmp(one->address, address) == 0 &&
			!subscriber_lacks_access(one, page))
			return one;
		if (!one->confirmed &&
			(++pending == MAILBOX_PENDING_MAX ||
				(one->mailing == m &&
					now_wall_ms - one->created_wall_ms < REPEAT_AFTER_MS)))
			return one;
	}
	return NULL;
}

/* Anybody can use the form, so it must leave a part of the budget to the news. */
int64_t subscription_paused_until(struct statuspages *s, const struct status_page *page)
{
	char *channel = mailing_channel(page);
	int64_t until_wall_ms = direct_budget_low_until(s->coordinator->notify, channel);

	free(channel);
	return until_wall_ms;
}

enum subscription_state subscription_request(struct statuspages *s, const struct status_page *page,
	const char *address, const struct in6_addr *network)
{
	struct mailing *m = mailing_get(s, &page->id);
	int64_t now_ms = clock_now_ms();
	char token[2 * TOKEN_BYTES + 1];

	if (!is_address(address))
		return SUBSCRIPTION_BAD_ADDRESS;
	if (m->n_confirmed >= SUBSCRIBERS_MAX)
		return SUBSCRIPTION_FULL;
	if (subscription_paused_until(s, page))
		return SUBSCRIPTION_PAUSED;
	if (!leaky_bucket_admit(debt_of(s->mailings->client, FORM_CLIENTS_MAX, network), now_ms,
		    CLIENT_BURST, CLIENT_INTERVAL_MS) ||
		!leaky_bucket_admit(&m->form_debt_at_ms, now_ms, PAGE_BURST, PAGE_INTERVAL_MS))
		return SUBSCRIPTION_LIMITED;

	struct store_batch *b = store_batch_new(s->coordinator->store);
	const struct subscriber *one = find_obstacle(s->mailings, m, page, address);
	if (one) {
		subscriber_store(one, b); /* so that this response waits for the disk, too */
		store_submit_later(s->coordinator->store, b);
		return SUBSCRIPTION_REQUESTED;
	}
	rand_hex(token, TOKEN_BYTES);
	one = subscriber_add(s, m, address, token, page->hidden ? page->address : NULL);
	subscriber_store(one, b);
	announce_confirmation(s, one, b);
	return SUBSCRIPTION_REQUESTED;
}

/* ---- links in mails */

static struct subscriber *find_token(struct statuspages *s, const char *token)
{
	struct id id = subscriber_id(token);

	return subscriber_find(s, &id);
}

enum subscription_state subscription_find(
	struct statuspages *s, const char *token, const struct status_page **page)
{
	const struct subscriber *one = find_token(s, token);

	*page = one ? mailing_page(s, one->mailing) : NULL;
	if (!one)
		return SUBSCRIPTION_NONE;
	if (subscriber_lacks_access(one, *page))
		*page = NULL;
	return one->confirmed ? SUBSCRIPTION_ACTIVE : SUBSCRIPTION_PENDING;
}

enum subscription_state subscription_confirm(struct statuspages *s, const char *token)
{
	struct subscriber *one = find_token(s, token), *other, *next;

	if (!one || one->confirmed)
		return one ? SUBSCRIPTION_CONFIRMED : SUBSCRIPTION_NONE;
	struct mailing *m = one->mailing;
	if (m->n_confirmed >= SUBSCRIBERS_MAX)
		return SUBSCRIPTION_FULL;

	struct store_batch *b = store_batch_new(s->coordinator->store);
	DL_FOREACH_SAFE (m->subscribers, other, next)
		if (other != one && strcasecmp(other->address, one->address) == 0)
			subscriber_remove(s, other, b);
	one->confirmed = true;
	m->n_confirmed++;
	subscriber_store(one, b);
	if (!m->announced) {
		m->announced = news_baseline(mailing_page(s, m));
		mailing_store(m, b);
	}
	announce_series(s, one, b);
	return SUBSCRIPTION_CONFIRMED;
}

static void remove_one(struct statuspages *s, struct subscriber *one)
{
	struct store_batch *b = store_batch_new(s->coordinator->store);

	subscriber_remove(s, one, b);
	store_submit_later(s->coordinator->store, b);
}

void subscription_cancel(struct statuspages *s, const char *token)
{
	struct subscriber *one = find_token(s, token);

	if (one)
		remove_one(s, one);
}

/* ---- administration */

json_t *subscribers_list(struct statuspages *s, const struct status_page *page)
{
	const struct mailing *m = mailing_find(s, &page->id);
	json_t *out = json_array();

	for (const struct subscriber *one = m ? m->subscribers : NULL; one; one = one->next)
		if (one->confirmed)
			json_array_append_new(
				out, json_pack("{s:o, s:s, s:o}", "id", json_id(&one->id),
					     "address", one->address, "created_at",
					     json_time(one->created_wall_ms)));
	return out;
}

void subscribers_remove(struct statuspages *s, const struct status_page *page, const struct id *id)
{
	struct subscriber *one = subscriber_find(s, id);

	if (one && one->mailing == mailing_find(s, &page->id))
		remove_one(s, one);
}

void subscribers_describe(struct statuspages *s, const char *address, json_t *list)
{
	for (const struct subscriber *one = s->mailings->by_id; one; one = one->hh.next)
		if (strcasecmp(one->address, address) == 0)
			json_array_append_new(
				list, json_pack("{s:s, s:s}", "what",
					      one->confirmed
						      ? "subscriber of the status page"
						      : "unconfirmed subscriber of the status page",
					      "name", mailing_page(s, one->mailing)->name));
}

void subscribers_forget(struct statuspages *s, const char *address, struct store_batch *b)
{
	struct subscriber *one, *next;

	HASH_ITER (hh, s->mailings->by_id, one, next)
		if (strcasecmp(one->address, address) == 0)
			subscriber_remove(s, one, b);
}
