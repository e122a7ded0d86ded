// SPDX-License-Identifier: MIT
/*
 * SMS by Twilio (twilio.com/docs, "Messages resource"). An attempt makes one request for each
 * number, one after the other. Twilio cannot recognize a repeated request, so the channel remembers
 * which numbers have a message that is not finished, and a later attempt skips them. This record
 * and the count of the day are in memory, and last as long as the configuration.
 *
 * Twilio accepts a message before a carrier sees it, so the attempt then polls the status of each
 * message for some time. A status callback would need a door that Twilio can reach. Some carriers
 * block texts with a link, so a filtered one is repeated without it.
 */
#include "coordinator/notify/channel.h"

#include "coordinator/notify/channels/channel_secret.h"
#include "coordinator/notify/channels/post.h"
#include "coordinator/notify/channels/sms_text.h"
#include "coordinator/notify/channels/twilio_account.h"
#include "coordinator/notify/channels/twilio_response.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/limits.h"
#include "quorate/sentence.h"

#include <openssl/crypto.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NUMBERS_MAX    10
#define UNFINISHED_MAX 1000 /* records; a message without one is repeated to all numbers */
/* The outbox reports a pause as trouble, and learns no rate from it, if it is longer than a
 * minute. */
#define LIMIT_PAUSE_MIN_MS (2 * MINUTE_MS)

/* Twilio may bill a message that it accepts and cannot deliver, and most_a_day counts it. So it is
 * retried less often than others. */
static const int64_t undelivered_ms[] = {MINUTE_MS, 5 * MINUTE_MS, 30 * MINUTE_MS};
static const struct throttle_waits undelivered_waits = {undelivered_ms, ARRAY_LEN(undelivered_ms)};

/* The waits before the rounds of status requests. */
static const int64_t poll_waits_ms[] = {1000, 2000, 4000, 8000, 15000};
#define POLLING_MAX_MS  (35 * SECOND_MS)
#define POLL_TIMEOUT_MS (5 * SECOND_MS)

struct sms_options {
	struct strings numbers;
	char *from;    /* a number of the Twilio account */
	char *account; /* its SID */
	struct channel_secret token;
	int64_t most_a_day;
	char *api_url;
	struct notification_style style;
};

/* ---- its keys in coordinator.yml */

#define OPTION(member) offsetof(struct sms_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "sms", .type = FIELD_STRINGS, .offset = OPTION(numbers), .flags = FIELD_REQUIRED, .min = 1, .max = NUMBERS_MAX,
		.check = twilio_check_numbers, .doc = "The phone numbers that receive an SMS, for example +819012345678."},
	{.name = "from", .type = FIELD_STRING, .offset = OPTION(from), .flags = FIELD_REQUIRED, .check = twilio_check_number,
		.doc = "The number of the Twilio account that sends."},
	{.name = "account", .type = FIELD_STRING, .offset = OPTION(account), .flags = FIELD_REQUIRED, .check = twilio_check_account,
		.doc = "The SID of the Twilio account."},
	CHANNEL_SECRET_FIELDS("token", OPTION(token), CHANNEL_SECRET_REQUIRED,
		TWILIO_TOKEN_MAX_BYTES, "The auth token of the account"),
	{.name = "most_a_day", .type = FIELD_INT, .offset = OPTION(most_a_day), .min = 1, .max = 10000, .fallback = "100",
		.doc = "Maximum messages to each number in 24 hours."},
	POST_API_URL_FIELD(OPTION(api_url), TWILIO_API_URL),
	NOTIFICATION_STYLE_FIELDS(OPTION(style)),
	NOTIFICATION_TEXT_FIELD(OPTION(style)),
};
// clang-format on

NOTIFICATION_CHECK(struct sms_options)

static const struct schema options_schema = {.name = "sms",
	.fields = option_fields,
	.n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct sms_options),
	.check = check_style};

/* ---- a channel */

/* Deliveries go on when the configuration changes, so they share this struct. The last user frees
 * it. */
struct sms {
	int refs;
	const struct notification_style *style; /* borrowed until close; deliveries do not use it */
	struct channel_tools tools;
	char *number[NUMBERS_MAX];
	size_t n;
	char *from;
	char *url;           /* of the account's messages, without ".json" */
	char *authorization; /* SECRET */
	int64_t most_a_day;
	int64_t day_ends_at_ms; /* a day begins with its first message */
	int64_t today;      /* messages of this day that Twilio accepted, or that are being sent */
	int undelivered;    /* attempts in a row that Twilio accepted and did not deliver */
	json_t *unfinished; /* by the key of a message: the `reached` of its last attempt */
};

static void sms_unref(void *state)
{
	struct sms *sms = state;
	if (--sms->refs > 0)
		return;
	for (size_t i = 0; i < sms->n; i++)
		free(sms->number[i]);
	free(sms->from);
	free(sms->url);
	OPENSSL_cleanse(sms->authorization, strlen(sms->authorization));
	free(sms->authorization);
	json_decref(sms->unfinished);
	free(sms);
}

static void *sms_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE])
{
	const struct sms_options *o = options;
	char token[TWILIO_TOKEN_MAX_BYTES + 1];
	if (channel_secret_read(&o->token, token, sizeof(token), why) == -1)
		return NULL;
	struct sms *sms = mem_alloc(sizeof(*sms));
	*sms = (struct sms){.refs = 1,
		.style = &o->style,
		.tools = *tools,
		.from = mem_strdup(o->from),
		.url = mem_printf("%s/Accounts/%s/Messages", o->api_url, o->account),
		.authorization = twilio_authorization(o->account, token),
		.most_a_day = o->most_a_day,
		.unfinished = json_object()};
	OPENSSL_cleanse(token, sizeof(token));
	for (; sms->n < o->numbers.n; sms->n++)
		sms->number[sms->n] = mem_strdup(o->numbers.item[sms->n]);
	return sms;
}

/* Counts one more message for today. Returns false if the limit does not allow it. */
static bool count_message(struct sms *sms, int64_t now_ms)
{
	if (now_ms >= sms->day_ends_at_ms) {
		sms->day_ends_at_ms = now_ms + DAY_MS;
		sms->today = 0;
	}
	if (sms->today == sms->most_a_day)
		return false;
	sms->today++;
	return true;
}

/* ---- an attempt */

struct delivery {
	struct sms *sms;
	char *key, *text;
	char *unlinked_text;
	unsigned unlinked; /* a bit for each number that gets unlinked_text */
	bool test;         /* every rejected number is reported to the person who tests */
	bool counted;      /* this attempt has added the message to sms.today */
	bool billed;       /* Twilio has accepted a message of this attempt */
	/* A bit for each number whose message Twilio has accepted, unless it is undelivered. */
	unsigned reached;
	struct twilio_message message[NUMBERS_MAX]; /* those of this attempt */
	size_t next;                                /* the index of the number that has its turn */
	size_t polls; /* rounds of status requests that were scheduled */
	int64_t polling_ends_at_ms;
	struct delivery *request;
	/* begins the attempt from the loop, or the next round of status requests */
	struct timer timer;
	int64_t timeout_ms;            /* of a request */
	struct delivery_result result; /* the most serious failure of a number */
	delivery_fn done;
	void *arg;
};

/* A message that Twilio did not accept cost nothing, so an outage of Twilio does not use up the
 * limit. */
static void delivery_free(struct delivery *d)
{
	if (d->request)
		post_cancel(d->request);
	if (d->counted && !d->billed && d->sms->today > 0)
		d->sms->today--;
	timer_clear(&d->timer);
	sms_unref(d->sms);
	free(d->key);
	free(d->text);
	free(d->unlinked_text);
	free(d);
}

/* The digits of the I-th number that may be shown. */
static const char *last_digits(const struct delivery *d, size_t i)
{
	return d->sms->number[i] + strlen(d->sms->number[i]) - 4;
}

/* "…0001: delivered, …0002: rejected (30034)"; the caller frees it. */
static char *make_receipts(const struct delivery *d)
{
	struct buf out;
	buf_init(&out, INT32_MAX);
	for (size_t i = 0; i < d->sms->n; i++) {
		const struct twilio_message *m = &d->message[i];
		const char *state = m->status == TWILIO_DELIVERED ? "delivered"
				    : d->reached & 1u << i        ? "accepted"
								  : "rejected";
		ensure(buf_printf(&out, "%s…%s: %s", i ? ", " : "", last_digits(d, i), state) == 0);
		if (m->error != 0)
			ensure(buf_printf(&out, " (%d)", m->error) == 0);
	}
	return buf_take(&out);
}

static bool is_confirmed(const struct delivery *d)
{
	for (size_t i = 0; i < d->sms->n; i++)
		if (d->message[i].status != TWILIO_DELIVERED)
			return false;
	return true;
}

static bool is_rejection(enum delivery_outcome outcome)
{
	return outcome == DELIVERY_DEAD || outcome == DELIVERY_DENIED;
}

/* Once a number has the message, the rejections of others are final: retries would hold back its
 * newer messages. */
static void finish(struct delivery *d)
{
	struct delivery_result result = d->result;
	delivery_fn done = d->done;
	void *arg = d->arg;
	json_t *unfinished = d->sms->unfinished;
	char *receipts = NULL;
	if (is_rejection(result.outcome) && d->reached && !d->test) {
		result.is_failing = result.outcome == DELIVERY_DENIED;
		result.outcome = DELIVERY_DONE;
		result.receipts = receipts = make_receipts(d);
	}
	if (result.outcome == DELIVERY_DENIED && d->billed)
		result.pause_ms = throttle_wait_ms(&undelivered_waits, ++d->sms->undelivered);
	if (result.outcome == DELIVERY_DONE)
		d->sms->undelivered = 0;
	result.confirmed = is_confirmed(d);
	json_object_del(unfinished, d->key);
	if (json_object_size(unfinished) == UNFINISHED_MAX)
		json_object_del(unfinished, json_object_iter_key(json_object_iter(unfinished)));
	if (result.outcome != DELIVERY_DONE && d->reached && !d->test)
		json_object_set_new(unfinished, d->key, json_integer(d->reached));
	delivery_free(d);
	done(arg, &result);
	free(receipts);
}

/* The failure of one number does not hold back the others. The one that most needs a retry is the
 * result of the attempt. */
static void note_failure(struct delivery *d, const struct delivery_result *result)
{
	enum delivery_outcome worst = d->result.outcome;
	if (is_rejection(result->outcome))
		log_warning(
			"sms.refused number=%zu error=%s", d->next + 1, log_quote(result->error));
	if (worst == DELIVERY_DONE || worst == DELIVERY_DEAD || !is_rejection(result->outcome))
		d->result = *result;
}

/* Requests the account's messages, or the one with SID, for the number that has its turn. Takes
 * ownership of FORM. */
static void request(struct delivery *d, const char *sid, char *form, post_classify_fn classify,
	delivery_fn done)
{
	const struct sms *sms = d->sms;
	char *url = mem_printf("%s%s%s.json", sms->url, sid ? "/" : "", sid ? sid : "");
	struct post post = {.url = url,
		.headers = post_header(NULL, mem_strdup(sms->authorization)),
		.body = form,
		.timeout_ms = sid ? POLL_TIMEOUT_MS : d->timeout_ms,
		.classify = classify,
		.classify_arg = d};
	d->request = post_start(sms->tools.curl, &post, done, d);
	free(url);
}

/* ---- the status of accepted messages */

/* Reads the message's status from a successful response. OUT is DONE unless the message is
 * undelivered. */
static void read_message_status(
	struct delivery *d, const struct post_response *response, struct delivery_result *out)
{
	struct twilio_message *m = &d->message[d->next];
	twilio_message_read(m, response->text);
	if (m->status != TWILIO_UNDELIVERED)
		return;
	d->reached &= ~(1u << d->next);
	out->outcome = twilio_outcome_of(m->error);
	snprintf(out->error, sizeof(out->error),
		"Twilio accepted the SMS to …%s, but reports it as undelivered with its error %d",
		last_digits(d, d->next), m->error);
}

/* A status request that fails says nothing about the message, which stays accepted. */
static void classify_status(const struct post_response *response, struct delivery_result *out)
{
	if (response->code == CURLE_OK && response->status == 200)
		read_message_status(response->arg, response, out);
}

static bool skip_to_pending(struct delivery *d)
{
	while (d->next < d->sms->n && d->message[d->next].status != TWILIO_PENDING)
		d->next++;
	return d->next < d->sms->n;
}

/* Schedules the next round of status requests, or ends the attempt. */
static void end_round(struct delivery *d)
{
	int64_t now_ms = clock_now_ms();
	if (d->polls == 0)
		d->polling_ends_at_ms = now_ms + POLLING_MAX_MS;
	d->next = 0;
	if (skip_to_pending(d) && d->polls < ARRAY_LEN(poll_waits_ms) &&
		now_ms + poll_waits_ms[d->polls] < d->polling_ends_at_ms)
		timer_set(&d->timer, poll_waits_ms[d->polls++]);
	else
		finish(d);
}

static void advance_sms(void *arg);
static void send_text(struct delivery *d, const char *text);

static bool may_arrive_unlinked(const struct delivery *d)
{
	return twilio_may_be_filter(d->message[d->next].error) && !(d->unlinked & 1u << d->next) &&
	       strcmp(d->text, d->unlinked_text) != 0;
}

/* The new message is polled for as long as the first one. */
static void repeat_unlinked(struct delivery *d)
{
	log_warning("sms.link_removed number=%zu error=%d", d->next + 1, d->message[d->next].error);
	d->unlinked |= 1u << d->next;
	d->message[d->next] = (struct twilio_message){0};
	if (d->polls > 0) {
		d->polls = 1;
		d->polling_ends_at_ms = clock_now_ms() + POLLING_MAX_MS;
	}
	send_text(d, d->unlinked_text);
}

static void on_response(void *arg, const struct delivery_result *result)
{
	struct delivery *d = arg;
	d->request = NULL;
	if (result->outcome != DELIVERY_DONE && may_arrive_unlinked(d)) {
		repeat_unlinked(d);
		return;
	}
	if (result->outcome != DELIVERY_DONE)
		note_failure(d, result);
	d->next++;
	advance_sms(d);
}

static void poll_next(struct delivery *d)
{
	if (skip_to_pending(d) && clock_now_ms() < d->polling_ends_at_ms)
		request(d, d->message[d->next].sid, NULL, classify_status, on_response);
	else
		end_round(d);
}

/* ---- sending */

static void classify_sending(const struct post_response *response, struct delivery_result *out)
{
	struct delivery *d = response->arg;
	char *refusal = mem_printf("Twilio rejected the SMS to …%s", last_digits(d, d->next));
	d->message[d->next].error = twilio_classify(response, refusal, out);
	free(refusal);
	if (out->outcome != DELIVERY_DONE)
		return;
	d->billed = true;
	d->reached |= 1u << d->next;
	read_message_status(d, response, out);
}

static void send_text(struct delivery *d, const char *text)
{
	struct post_pair form[] = {
		{"To", d->sms->number[d->next]}, {"From", d->sms->from}, {"Body", text}};
	request(d, NULL, post_form(form, ARRAY_LEN(form)), classify_sending, on_response);
}

/* A pause concerns all numbers. */
static void send_next(struct delivery *d)
{
	const struct sms *sms = d->sms;
	while (d->next < sms->n && (d->reached & 1u << d->next))
		d->next++;
	if (d->next == sms->n || d->result.outcome == DELIVERY_BUSY)
		end_round(d);
	else
		send_text(d, d->text);
}

static void advance_sms(void *arg)
{
	struct delivery *d = arg;
	if (d->polls == 0)
		send_next(d);
	else
		poll_next(d);
}

/* The message waits in the outbox until the day is over. */
static void hold_back(struct delivery *d, int64_t now_ms)
{
	int64_t left_ms = d->sms->day_ends_at_ms - now_ms;
	d->result.outcome = DELIVERY_BUSY;
	d->result.pause_ms = left_ms > LIMIT_PAUSE_MIN_MS ? left_ms : LIMIT_PAUSE_MIN_MS;
	snprintf(d->result.error, sizeof(d->result.error), SAY_DAILY_LIMIT,
		(long long)d->sms->most_a_day);
}

static struct delivery *sms_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	struct sms *sms = state;
	struct notification *notification = notification_short_of(m->message, sms->style);
	int64_t now_ms = clock_now_ms();
	if (!notification)
		return NULL;
	struct delivery *d = mem_alloc(sizeof(*d));
	*d = (struct delivery){.sms = sms,
		.key = mem_strdup(m->key),
		.test = notification->event.type == EVENT_TEST,
		.reached = (unsigned)json_integer_value(json_object_get(sms->unfinished, m->key)),
		.timeout_ms = m->timeout_ms,
		.done = done,
		.arg = arg};
	sms->refs++;
	d->counted = !d->reached && count_message(sms, now_ms);
	if (!d->reached && !d->counted)
		hold_back(d, now_ms);
	d->text = sms_text(notification, sms->today == sms->most_a_day);
	d->unlinked_text = sms_text_unlinked(notification, sms->today == sms->most_a_day);
	timer_init(&d->timer, sms->tools.loop, advance_sms, d);
	timer_set(&d->timer, 0);
	notification_free(notification);
	return d;
}

NOTIFICATION_HEARS(struct sms_options)

/* Twilio sends about one segment a second from an ordinary number, and queues the rest. */
const struct channel_type sms_channel = {
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_WAKES,
	.needs_digests = true,
	.hears = hears,
	.rate = {.interval_ms = 1000, .burst = 3},
	.open = sms_open,
	.close = sms_unref,
	.start = sms_start,
	.cancel = delivery_free,
};
