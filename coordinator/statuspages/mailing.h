// SPDX-License-Identifier: MIT
/* The subscribers of one page, and what was last announced to them. Internal to the status
 * pages. */
#ifndef QUORATE_STATUSPAGES_MAILING_H
#define QUORATE_STATUSPAGES_MAILING_H

#include "coordinator/statuspages/subscribers.h"
#include "coordinator/statuspages/words.h"
#include "proto/base/leaky_bucket.h"

#define TOKEN_BYTES     16
#define MAILING_TICK_MS 3000

struct subscriber {
	struct id id; /* a hash of the token */
	struct mailing *mailing;
	char *address;
	uint64_t mailbox;                /* the same for all spellings that may reach one mailbox */
	char token[2 * TOKEN_BYTES + 1]; /* SECRET */
	/* SECRET: the private address of the page at which the person subscribed; NULL: it was
	 * public. */
	char *access;
	bool confirmed;
	int64_t created_wall_ms;
	struct subscriber *prev, *next;
	UT_hash_handle hh;
};

struct mailing {
	struct id page;
	struct subscriber *subscribers;
	size_t n_confirmed;
	json_t *announced;         /* see news_collect(); NULL while n_confirmed is 0 */
	bool gathering;            /* the last tick has found news */
	int64_t mail_debt_wall_ms; /* see leaky_bucket_admit() */
	int64_t form_debt_at_ms;
	UT_hash_handle hh;
};

#define FORM_CLIENTS_MAX 1024
struct mailings {
	struct mailing *by_page;
	struct subscriber *by_id;
	struct debtor client[FORM_CLIENTS_MAX];
	struct timer tick;
	struct task task;
	struct mailing *next; /* of the task */
};

/* ---- mailing.c */
/* Loads the subscribers; blocks. Returns -1 if the store cannot be read. */
MUST_CHECK int mailings_open(struct statuspages *s);
void mailings_close(struct statuspages *s);
struct mailing *mailing_find(struct statuspages *s, const struct id *page);
struct mailing *mailing_get(struct statuspages *s, const struct id *page);
/* NULL: the page was removed. */
const struct status_page *mailing_page(struct statuspages *s, const struct mailing *m);
/* The name in the outbox of the channel of PAGE, which has one; the caller frees it. */
char *mailing_channel(const struct status_page *page);
void mailing_store(const struct mailing *m, struct store_batch *b);
/* Whether ONE must not learn the address of PAGE, which may be NULL. */
bool subscriber_lacks_access(const struct subscriber *one, const struct status_page *page);
/* Removes the subscribers who have expired or have lost access. Frees M if its page was removed. */
void mailing_sweep(struct statuspages *s, struct mailing *m);
/* The id for TOKEN. */
struct id subscriber_id(const char *token);
uint64_t subscriber_mailbox(const char *address);
/* Whether ONE was not confirmed in time. It has no effect then, and waits for its deletion by the
 * retention clock. */
bool subscriber_has_expired(const struct subscriber *one);
/* NULL: there is none, or it has expired. */
struct subscriber *subscriber_find(struct statuspages *s, const struct id *id);
/* Adds an unconfirmed one. Copies the texts. */
struct subscriber *subscriber_add(struct statuspages *s, struct mailing *m, const char *address,
	const char *token, const char *access);
void subscriber_store(const struct subscriber *one, struct store_batch *b);
void subscriber_remove(struct statuspages *s, struct subscriber *one, struct store_batch *b);

/* ---- announce.c */
void announce_start(struct statuspages *s);
/* The wall time before which M sends no news, because it has just sent many; 0: it may. */
int64_t announce_held_until(const struct mailing *m);
/* Commits B, which it takes, with the mail that asks ONE to confirm. */
void announce_confirmation(
	struct statuspages *s, const struct subscriber *one, struct store_batch *b);
/* Commits B, which it takes. ONE has just confirmed, and gets the recurring maintenances that were
 * announced before. */
void announce_series(struct statuspages *s, const struct subscriber *one, struct store_batch *b);

#endif
