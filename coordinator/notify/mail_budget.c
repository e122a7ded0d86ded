// SPDX-License-Identifier: MIT
/*
 * Limits the direct mails of a channel in any 24 hours, so that subscribers cannot use up the
 * provider's quota, which alerts need. Providers count in a moving window, and so does this file,
 * by the hour. The counts survive a restart and a failover.
 */
#include "coordinator/notify/notify_internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/minmax.h"
#include "quorate/monitor.h"

/* Moves B to HOUR, and returns its sum. If the clock was set back, the counts keep their age. */
static int64_t spent_at(struct mail_budget *b, int64_t hour)
{
	int64_t passed = hour > b->hour ? hour - b->hour : 0, sum = 0;

	for (int64_t i = BUDGET_HOURS - 1; i >= 0; i--) {
		b->sent[i] = i >= passed ? b->sent[i - passed] : 0;
		sum += b->sent[i];
	}
	b->hour = hour;
	return sum;
}

static int64_t spent(struct mail_budget *b)
{
	return spent_at(b, clock_wall_ms() / HOUR_MS);
}

static int64_t limit_of(const struct channel *c)
{
	return c->state && c->type->direct_a_day ? c->type->direct_a_day(c->conf->to.object)
						 : INT64_MAX;
}

bool mail_budget_admits(struct channel *c)
{
	int64_t left = limit_of(c) - spent(&c->budget);

	if (left <= 0 && !c->budget.exhausted)
		log_warning("notify.subscribers_wait channel=%s error=%s", log_quote(c->name),
			log_quote(BUDGET_EXHAUSTED));
	c->budget.exhausted = left <= 0;
	return left > c->direct_sending;
}

int64_t mail_budget_left(struct channel *c)
{
	return max_i64(limit_of(c) - spent(&c->budget), 0);
}

/* The first hour in which MAILS have been sent, or given up (*LOST), and at most MOST are spent. */
static int64_t play_hours(const struct channel *c, int64_t mails, int64_t most, bool *lost)
{
	const int64_t first = clock_wall_ms() / HOUR_MS;
	struct mail_budget b = c->budget;

	for (int64_t hour = first;; hour++) {
		if (mails > 0 && (hour - first) * HOUR_MS > c->notify->times->give_up_ms) {
			*lost = true;
			mails = 0;
		}
		int64_t sum = spent_at(&b, hour),
			sent = min_i64(mails, max_i64(limit_of(c) - sum, 0));

		b.sent[0] += sent;
		mails -= sent;
		if (mails == 0 && sum + sent <= most)
			return hour;
	}
}

int64_t mail_budget_sent_wall_ms(const struct channel *c, int64_t mails)
{
	bool lost = false;
	int64_t hour = play_hours(c, mails, INT64_MAX, &lost);

	return lost ? UNSET : hour * HOUR_MS;
}

int64_t mail_budget_half_free_wall_ms(const struct channel *c, int64_t mails)
{
	return play_hours(c, mails, limit_of(c) / 2, &(bool){}) * HOUR_MS;
}

bool mail_budget_is_low(struct channel *c)
{
	return spent(&c->budget) > limit_of(c) / 2;
}

void mail_budget_spend(struct channel *c)
{
	const struct id id = channel_id(c);
	struct store_batch *b = store_batch_new(c->notify->store);
	json_t *sent = json_array(), *document;

	(void)spent(&c->budget);
	c->budget.sent[0]++;
	for (size_t i = 0; i < BUDGET_HOURS; i++)
		json_array_append_new(sent, json_integer(c->budget.sent[i]));
	document = json_pack("{s:I, s:o}", "hour", (json_int_t)c->budget.hour, "sent", sent);
	store_put(b, STORE_MAIL_BUDGET, &id, "", document);
	store_submit(c->notify->store, b, STORE_EVENTUALLY, NULL, NULL);
	json_decref(document);
}

struct loading {
	struct notify *notify;
	struct store_batch *expired; /* removes the budgets of which nothing is spent any more */
};

static void load_budget(void *arg, const struct id *id, const json_t *document)
{
	const struct loading *l = arg;
	struct mail_budget b = {.hour = value_int(document, "hour", 0)};

	for (size_t i = 0; i < BUDGET_HOURS; i++)
		b.sent[i] =
			json_integer_value(json_array_get(json_object_get(document, "sent"), i));
	if (spent(&b) == 0)
		store_remove(l->expired, STORE_MAIL_BUDGET, id);
	for (struct channel *c = l->notify->channels; c; c = c->next) {
		const struct id own = channel_id(c);
		if (id_equal(&own, id))
			c->budget = b;
	}
}

int mail_budgets_load(struct notify *n)
{
	struct loading l = {n, store_batch_new(n->store)};
	int rc = store_each(n->store, STORE_MAIL_BUDGET, load_budget, &l);

	if (store_batch_is_empty(l.expired))
		store_batch_free(l.expired);
	else
		store_submit(n->store, l.expired, STORE_EVENTUALLY, NULL, NULL);
	return rc;
}
