// SPDX-License-Identifier: MIT
/* Keeps subscribers in memory and in the store, where their documents are encrypted. */
#include "coordinator/statuspages/mailing.h"

#include "coordinator/coordinator.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/names/referrers.h"
#include "coordinator/store/store_clock.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <ctype.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define UNCONFIRMED_MS DAY_MS

/* ---- subscribers */

struct id subscriber_id(const char *token)
{
	unsigned char digest[SHA256_DIGEST_LENGTH];
	struct id id;

	SHA256((const unsigned char *)token, strlen(token), digest);
	memcpy(&id, digest, sizeof(id));
	return id;
}

/* Many providers ignore case, dots, and a suffix after '+'. */
uint64_t subscriber_mailbox(const char *address)
{
	char *plain = mem_alloc(strlen(address) + 1), *end = plain;
	bool suffix = false;
	uint64_t hash;

	for (; *address; address++) {
		suffix = *address == '+' || (suffix && *address != '@');
		if (!suffix && *address != '.')
			*end++ = (char)tolower((unsigned char)*address);
	}
	hash = hash_text(plain);
	free(plain);
	return hash;
}

bool subscriber_has_expired(const struct subscriber *one)
{
	return !one->confirmed && clock_wall_ms() - one->created_wall_ms >= UNCONFIRMED_MS;
}

struct subscriber *subscriber_find(struct statuspages *s, const struct id *id)
{
	struct subscriber *one;

	HASH_FIND(hh, s->mailings->by_id, id, sizeof(*id), one);
	return one && !subscriber_has_expired(one) ? one : NULL;
}

struct subscriber *subscriber_add(struct statuspages *s, struct mailing *m, const char *address,
	const char *token, const char *access)
{
	struct subscriber *one = mem_alloc(sizeof(*one));

	*one = (struct subscriber){.id = subscriber_id(token),
		.mailing = m,
		.address = mem_strdup(address),
		.mailbox = subscriber_mailbox(address),
		.access = mem_strdup(access),
		.created_wall_ms = clock_wall_ms()};
	snprintf(one->token, sizeof(one->token), "%s", token);
	DL_APPEND(m->subscribers, one);
	HASH_ADD(hh, s->mailings->by_id, id, sizeof(one->id), one);
	return one;
}

void subscriber_store(const struct subscriber *one, struct store_batch *b)
{
	json_t *document = json_pack("{s:o, s:s, s:s, s:s*, s:b, s:I}", "page",
		json_id(&one->mailing->page), "address", one->address, "token", one->token,
		"access", one->access, "confirmed", one->confirmed, "created_wall_ms",
		(json_int_t)one->created_wall_ms);

	store_put_new(b, STORE_SUBSCRIBER, &one->id, "", document);
}

static void subscriber_free(struct statuspages *s, struct subscriber *one)
{
	DL_DELETE(one->mailing->subscribers, one);
	HASH_DEL(s->mailings->by_id, one);
	free(one->address);
	free(one->access);
	free(one);
}

void subscriber_remove(struct statuspages *s, struct subscriber *one, struct store_batch *b)
{
	struct mailing *m = one->mailing;

	if (one->confirmed && --m->n_confirmed == 0) {
		json_decref(m->announced);
		m->announced = NULL;
		store_remove(b, STORE_MAILING, &m->page);
	}
	store_remove(b, STORE_SUBSCRIBER, &one->id);
	subscriber_free(s, one);
}

/* ---- those of one page */

struct mailing *mailing_find(struct statuspages *s, const struct id *page)
{
	struct mailing *m;

	HASH_FIND(hh, s->mailings->by_page, page, sizeof(*page), m);
	return m;
}

struct mailing *mailing_get(struct statuspages *s, const struct id *page)
{
	struct mailing *m = mailing_find(s, page);

	if (!m) {
		m = mem_alloc(sizeof(*m));
		m->page = *page;
		HASH_ADD(hh, s->mailings->by_page, page, sizeof(m->page), m);
	}
	return m;
}

const struct status_page *mailing_page(struct statuspages *s, const struct mailing *m)
{
	return objects_get(s->coordinator->registry, &status_page_type, &m->page);
}

char *mailing_channel(const struct status_page *page)
{
	return strcmp(page->email_channel, EMAIL_SENDER) == 0
		       ? mem_printf("%s/" EMAIL_SENDER, page->organization)
		       : mem_strdup(page->email_channel);
}

void mailing_store(const struct mailing *m, struct store_batch *b)
{
	json_t *document = json_pack("{s:O, s:I}", "announced", m->announced, "debt_wall_ms",
		(json_int_t)m->mail_debt_wall_ms);

	store_put_new(b, STORE_MAILING, &m->page, "", document);
}

static void mailing_free(struct statuspages *s, struct mailing *m)
{
	struct subscriber *one, *next;

	if (s->mailings->next == m)
		s->mailings->next = m->hh.next;
	DL_FOREACH_SAFE (m->subscribers, one, next)
		subscriber_free(s, one);
	HASH_DEL(s->mailings->by_page, m);
	json_decref(m->announced);
	free(m);
}

/* Mails link to the page, so they would reveal a new private address to people from whom it is to
 * be kept. */
bool subscriber_lacks_access(const struct subscriber *one, const struct status_page *page)
{
	return page && page->hidden && !text_same(one->access, page->address);
}

/* Subscribers of a public page are kept while it is private, since it can become public again. */
static bool is_over(
	const struct subscriber *one, const struct status_page *page, int64_t cutoff_wall_ms)
{
	return !page || (subscriber_lacks_access(one, page) && (one->access || !one->confirmed)) ||
	       (!one->confirmed && one->created_wall_ms < cutoff_wall_ms);
}

void mailing_sweep(struct statuspages *s, struct mailing *m)
{
	const struct status_page *page = mailing_page(s, m);
	int64_t cutoff_wall_ms =
		store_clock_cutoff(store_clock_of(s->coordinator->store), UNCONFIRMED_MS);
	struct store_batch *b = NULL;
	struct subscriber *one, *next;

	DL_FOREACH_SAFE (m->subscribers, one, next) {
		if (!is_over(one, page, cutoff_wall_ms))
			continue;
		if (!b)
			b = store_batch_new(s->coordinator->store);
		subscriber_remove(s, one, b);
	}
	if (b)
		store_submit(s->coordinator->store, b, STORE_EVENTUALLY, NULL, NULL);
	if (!page)
		mailing_free(s, m);
}

/* ---- all pages */

static void load_subscriber(void *arg, const struct id *id UNUSED, const json_t *document)
{
	struct subscriber *one;
	struct id page;

	if (id_parse(member_text_or_empty(document, "page"), &page) == -1)
		return;
	one = subscriber_add(arg, mailing_get(arg, &page),
		member_text_or_empty(document, "address"), member_text_or_empty(document, "token"),
		member_text(document, "access"));
	one->created_wall_ms = value_int(document, "created_wall_ms", 0);
	one->confirmed = json_is_true(json_object_get(document, "confirmed"));
	one->mailing->n_confirmed += one->confirmed;
}

static void load_mailing(void *arg, const struct id *page, const json_t *document)
{
	struct mailing *m = mailing_get(arg, page);

	m->announced = json_deep_copy(json_object_get(document, "announced"));
	m->mail_debt_wall_ms = value_int(document, "debt_wall_ms", 0);
}

int mailings_open(struct statuspages *s)
{
	struct store *store = s->coordinator->store;
	struct mailing *m, *next;

	s->mailings = mem_alloc(sizeof(*s->mailings));
	announce_start(s);
	if (store_each(store, STORE_SUBSCRIBER, load_subscriber, s) == -1 ||
		store_each(store, STORE_MAILING, load_mailing, s) == -1)
		return -1;
	/* The last run may have ended between the commit of a page's change and that of its
	 * consequences. */
	HASH_ITER (hh, s->mailings->by_page, m, next)
		mailing_sweep(s, m);
	return 0;
}

void mailings_close(struct statuspages *s)
{
	struct mailing *m, *next;

	timer_clear(&s->mailings->tick);
	task_stop(&s->mailings->task);
	HASH_ITER (hh, s->mailings->by_page, m, next)
		mailing_free(s, m);
	free(s->mailings);
}
