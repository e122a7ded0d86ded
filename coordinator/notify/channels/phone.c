// SPDX-License-Identifier: MIT
/*
 * A delivery is one call, to the next number that Twilio accepts. The outbox counts the calls, and
 * begins the next one. Twilio asks the coordinator what to say, and reports the pressed keys, at an
 * address with a secret that each call has for itself. A channel has one call at a time, so that
 * one alert does not find the line busy with another. Deliveries go on when the configuration
 * changes, so they share what they need of it.
 *
 * Twilio places a call even if it cannot reach the coordinator. So the call's status is polled
 * until its first request arrives.
 *
 * After a restart the outbox repeats its attempt, while the call may go on. That call is resumed,
 * and its outcome is that of the repeated attempt.
 *
 * A coordinator that cannot start gets no callbacks. Its delivery calls each number once, and gives
 * Twilio the text with the request.
 */
#include "coordinator/notify/channels/phone.h"

#include "coordinator/notify/channels/phone_keys.h"
#include "coordinator/notify/channels/twilio.h"
#include "coordinator/notify/channels/twilio_account.h"
#include "coordinator/notify/channels/twilio_response.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "quorate/limits.h"
#include "quorate/sentence.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define CALLS_PATH      "/api/v1/calls/"
#define SECRET_BYTES    24
#define RING_S          "20" /* Twilio may add 5 s, and a voicemail answers after about 30 s */
#define TALK_MAX_MS     INT64_C(300000) /* the timeout of a call without further callbacks */
#define POLL_MS         10000
#define REFUSED_WAIT_MS 1000
#define ROUNDS          3 /* how often the whole list is called */

/* ---- its keys in coordinator.yml */

#define OPTION(member) offsetof(struct phone_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "phone", .type = FIELD_STRINGS, .offset = OPTION(phone), .flags = FIELD_REQUIRED, .min = 1,
		.max = PHONE_NUMBERS_MAX, .check = twilio_check_numbers,
		.doc = "The phone numbers to call, in order, for example +819012345678."},
	{.name = "from", .type = FIELD_STRING, .offset = OPTION(from), .flags = FIELD_REQUIRED, .check = twilio_check_number,
		.doc = "The number of the Twilio account that calls."},
	{.name = "account", .type = FIELD_STRING, .offset = OPTION(account), .flags = FIELD_REQUIRED, .check = twilio_check_account,
		.doc = "The SID of the Twilio account."},
	CHANNEL_SECRET_FIELDS("token", OPTION(token), CHANNEL_SECRET_REQUIRED,
		TWILIO_TOKEN_MAX_BYTES, "The auth token of the account"),
	{.name = "callback_url", .type = FIELD_STRING, .offset = OPTION(callback_url), .flags = FIELD_REQUIRED,
		.max = URL_MAX_BYTES, .check = post_check_url,
		.doc = "The address at which Twilio reaches the door of this coordinator."},
	POST_API_URL_FIELD(OPTION(api_url), TWILIO_API_URL),
	NOTIFICATION_STYLE_FIELDS(OPTION(style)),
	NOTIFICATION_TEXT_FIELD(OPTION(style)),
};
// clang-format on

NOTIFICATION_CHECK(struct phone_options)

static const struct schema options_schema = {.name = "phone",
	.fields = option_fields,
	.n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct phone_options),
	.check = check_style};

/* ---- a channel */

/* What the deliveries of a channel share. The last one frees it. */
struct phone {
	int refs;
	char *number[PHONE_NUMBERS_MAX];
	size_t n;
	char *from, *callback_url;
	char *url;                              /* of the account's calls, without ".json" */
	char token[TWILIO_TOKEN_MAX_BYTES + 1]; /* SECRET */
	char *authorization;                    /* SECRET: the header for Twilio */
	struct notification_style style;
	struct channel_tools tools;
	struct delivery *deliveries; /* the first one calls, and the others wait for their turn */
	char *resumed_key; /* of the attempt whose resumed call has ended; NULL: there is none */
	size_t resumed_calls;
	bool resumed_settled;
};

struct delivery {
	struct delivery *prev, *next; /* in phone.deliveries */
	struct phone *phone;
	char *key;  /* of the attempt */
	char *text; /* the spoken text */
	/* The calls of earlier attempts; and the total, including this attempt. */
	size_t earlier, calls;
	char secret[2 * SECRET_BYTES + 1]; /* of the present call; "": there is none */
	struct phone_keys keys;            /* a test is settled when somebody has heard it */
	/* An earlier run has placed the call; its secret comes with Twilio's next request. */
	bool resumed;
	bool waited;             /* another call had the line at its start */
	bool test;               /* the first number is called once, and only hears the message */
	bool one_way;            /* see struct outgoing */
	bool placed;             /* Twilio has accepted a call */
	bool called_back;        /* a request of Twilio about this call has arrived */
	struct twilio_call call; /* as Twilio's API has last described it */
	/* The running request for a call or its status; NULL: none. */
	struct delivery *pending_request;
	struct timer poll;  /* runs until the next request for the status */
	struct timer timer; /* begins the next call, or ends the delivery */
	int64_t timeout_ms; /* of a request */
	size_t refused;     /* requests in a row that led to no call */
	/* The last of them that rejected the account; zero: none did. */
	struct delivery_result denial;
	struct delivery_result result;
	delivery_fn done;
	void *arg;
};

static void phone_unref(struct phone *phone)
{
	if (--phone->refs > 0)
		return;
	for (size_t i = 0; i < phone->n; i++)
		free(phone->number[i]);
	free(phone->resumed_key);
	free(phone->from);
	free(phone->url);
	free(phone->callback_url);
	OPENSSL_cleanse(phone->token, sizeof(phone->token));
	free(phone->authorization);
	free(phone->style.text);
	free(phone);
}

static void *phone_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE])
{
	const struct phone_options *o = options;
	struct phone *phone = mem_alloc(sizeof(*phone));
	phone->refs = 1;
	if (channel_secret_read(&o->token, phone->token, sizeof(phone->token), why) == -1) {
		phone_unref(phone);
		return NULL;
	}
	for (; phone->n < o->phone.n; phone->n++)
		phone->number[phone->n] = mem_strdup(o->phone.item[phone->n]);
	phone->from = mem_strdup(o->from);
	phone->url = mem_printf("%s/Accounts/%s/Calls", o->api_url, o->account);
	size_t n = strlen(o->callback_url);
	while (n > 0 && o->callback_url[n - 1] == '/')
		n--;
	phone->callback_url = mem_printf("%.*s" CALLS_PATH, (int)n, o->callback_url);
	phone->authorization = twilio_authorization(o->account, phone->token);
	phone->style = o->style;
	phone->style.text = mem_strdup(o->style.text);
	phone->tools = *tools;
	return phone;
}

static void phone_close(void *state)
{
	phone_unref(state);
}

/* ---- the end of a delivery */

static void delivery_free(struct delivery *d)
{
	struct phone *phone = d->phone;
	if (d->pending_request)
		post_cancel(d->pending_request);
	timer_clear(&d->timer);
	timer_clear(&d->poll);
	DL_DELETE(phone->deliveries, d);
	if (phone->deliveries && !phone->deliveries->resumed &&
		phone->deliveries->calls == phone->deliveries->earlier)
		timer_set(&phone->deliveries->timer, 0);
	free(d->key);
	free(d->text);
	free(d);
	phone_unref(phone);
}

static void finish(struct delivery *d, enum delivery_outcome outcome, const char *error)
{
	struct delivery_result result = d->result;
	delivery_fn done = d->done;
	void *arg = d->arg;
	if (error)
		snprintf(result.error, sizeof(result.error), "%s", error);
	result.outcome = outcome;
	result.unanswered = d->placed;
	result.confirmed = d->keys.settled;
	result.calls = (int)(d->calls - d->earlier);
	result.calls_max = (int)(ROUNDS * d->phone->n);
	delivery_free(d);
	done(arg, &result);
}

/* ---- calls */

static void classify_call(const struct post_response *response, struct delivery_result *out)
{
	struct delivery *d = response->arg;
	twilio_classify(response, "Twilio does not call this number", out);
	if (out->outcome == DELIVERY_DONE)
		twilio_call_read(&d->call, response->text);
}

/* Requests a call with FORM, or with NULL the status of the current call. Takes ownership of
 * FORM. */
static void request(struct delivery *d, char *form, delivery_fn done)
{
	const struct phone *phone = d->phone;
	char *url = form ? mem_printf("%s.json", phone->url)
			 : mem_printf("%s/%s.json", phone->url, d->call.sid);
	struct post post = {.url = url,
		.headers = post_header(NULL, mem_strdup(phone->authorization)),
		.body = form,
		.timeout_ms = d->timeout_ms,
		.classify = classify_call,
		.classify_arg = d};
	d->pending_request = post_start(phone->tools.curl, &post, done, d);
	free(url);
}

static bool awaits_callback(const struct delivery *d)
{
	return d->call.sid[0] && !d->called_back;
}

/* A call that is over waits once more, because its status callback may be on its way. */
static void on_polled(void *arg, const struct delivery_result *result UNUSED)
{
	struct delivery *d = arg;
	d->pending_request = NULL;
	if (awaits_callback(d))
		timer_set(d->call.is_over ? &d->timer : &d->poll, POLL_MS);
}

static void poll_status(void *arg)
{
	if (awaits_callback(arg))
		request(arg, NULL, on_polled);
}

static void store_call(struct delivery *d)
{
	const struct channel_tools *tools = &d->phone->tools;
	json_t *resume_data = json_pack(
		"{s:s, s:s, s:I}", "key", d->key, "text", d->text, "calls", (json_int_t)d->calls);
	if (resume_data && tools->store_call && !d->test)
		tools->store_call(tools->arg, d, d->secret, resume_data);
	json_decref(resume_data);
}

/*
 * A number that cannot be called must not keep the others from being called. The account may be
 * rejected for some numbers only, such as those of one country, so the message waits only when no
 * number can be called.
 */
static void on_call_requested(void *arg, const struct delivery_result *result)
{
	struct delivery *d = arg;
	d->pending_request = NULL;
	if (result->outcome == DELIVERY_DONE || d->placed) {
		d->placed = true;
		if (!d->test)
			d->result.error[0] = '\0';
		store_call(d);
		timer_set(&d->poll, POLL_MS);
		if (!timer_is_set(&d->timer)) /* a short call may be over already */
			timer_set(&d->timer, TALK_MAX_MS);
		return;
	}
	log_warning("phone.refused number=%zu error=%s", (d->calls - 1) % d->phone->n + 1,
		log_quote(result->error));
	d->result = *result;
	if (result->outcome == DELIVERY_DENIED)
		d->denial = *result;
	if (++d->refused >= d->phone->n && d->denial.outcome == DELIVERY_DENIED)
		finish(d, DELIVERY_DENIED, d->denial.error);
	else if (d->refused < d->phone->n && !d->test &&
		 (result->outcome == DELIVERY_DEAD || result->outcome == DELIVERY_DENIED))
		timer_set(&d->timer, REFUSED_WAIT_MS);
	else
		finish(d, result->outcome, NULL);
}

static void request_call(struct delivery *d)
{
	struct phone *phone = d->phone;
	rand_hex(d->secret, SECRET_BYTES);
	char *url = mem_printf("%s%s", phone->callback_url, d->secret);
	struct post_pair form[] = {{"To", phone->number[d->calls++ % phone->n]},
		{"From", phone->from}, {"Url", url}, {"StatusCallback", url}, {"Timeout", RING_S},
		{"MachineDetection", "Enable"}};
	/* Only a test uses the last field. Detection delays the message, and can mistake a person
	 * for a machine; an alert needs a key anyway. */
	size_t n_fields = ARRAY_LEN(form) - !d->test;
	request(d, post_form(form, n_fields), on_call_requested);
	free(url);
}

static void on_announced(void *arg, const struct delivery_result *result)
{
	struct delivery *d = arg;
	d->pending_request = NULL;
	d->placed |= result->outcome == DELIVERY_DONE;
	if (d->calls < d->phone->n)
		timer_set(&d->timer, REFUSED_WAIT_MS);
	else if (d->placed)
		finish(d, DELIVERY_DONE, NULL);
	else
		finish(d, result->outcome, result->error);
}

static void request_announcement(struct delivery *d)
{
	const struct phone *phone = d->phone;
	char *twiml = twilio_say(&(struct twilio_speech){
		.language = phone_languages[phone->style.language], .text = d->text});
	struct post_pair form[] = {
		{"To", phone->number[d->calls++]}, {"From", phone->from}, {"Twiml", twiml}};
	request(d, post_form(form, ARRAY_LEN(form)), on_announced);
	free(twiml);
}

static void end_call(struct delivery *d)
{
	struct phone *phone = d->phone;
	if (d->secret[0] && phone->tools.forget_call)
		phone->tools.forget_call(phone->tools.arg, d->secret);
	if (d->secret[0] && d->resumed) {
		mem_set(&phone->resumed_key, d->key);
		phone->resumed_calls = d->calls;
		phone->resumed_settled = d->keys.settled;
	}
	d->result.is_failing = awaits_callback(d);
	if (d->keys.settled)
		finish(d, DELIVERY_DONE, NULL);
	else if (d->result.is_failing)
		finish(d, d->test ? DELIVERY_DEAD : DELIVERY_UNANSWERED, SAY_NO_CALLBACK);
	else if (d->test)
		finish(d, DELIVERY_DEAD, d->result.error[0] ? NULL : "nobody has answered");
	else
		finish(d, DELIVERY_UNANSWERED, "nobody has pressed a key");
}

/* Adopts the outcome of a resumed call that has ended, if D repeats its attempt. */
static void adopt_resumed_outcome(struct delivery *d)
{
	struct phone *phone = d->phone;
	if (d->test)
		return;
	if (text_same(phone->resumed_key, d->key) && phone->resumed_calls > d->calls) {
		d->calls = phone->resumed_calls;
		d->keys.settled = phone->resumed_settled;
		d->placed = true;
	}
	mem_set(&phone->resumed_key, NULL);
}

/* The turn of D has come, or its call has ended. After a wait the message may no longer be due, so
 * the outbox decides again. */
static void advance_call(void *arg)
{
	struct delivery *d = arg;
	if (d->one_way) {
		request_announcement(d);
		return;
	}
	if (!d->placed)
		adopt_resumed_outcome(d);
	if (d->placed) {
		end_call(d);
	} else if (d->waited && !d->test) {
		d->result.pause_ms = 1;
		finish(d, DELIVERY_BUSY, "the channel was making another call");
	} else {
		request_call(d);
	}
}

static struct delivery *delivery_new(struct phone *phone, delivery_fn done, void *arg)
{
	struct delivery *d = mem_alloc(sizeof(*d));
	d->phone = phone;
	phone->refs++;
	d->done = done;
	d->arg = arg;
	d->waited = phone->deliveries != NULL;
	timer_init(&d->timer, phone->tools.loop, advance_call, d);
	timer_init(&d->poll, phone->tools.loop, poll_status, d);
	DL_APPEND(phone->deliveries, d);
	return d;
}

static struct delivery *phone_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	struct phone *phone = state;
	struct notification *notification = notification_short_of(m->message, &phone->style);
	enum phone_cause cause =
		notification ? phone_cause_of(notification->event.type, notification->effect)
			     : PHONE_NO_CAUSE;
	if (cause == PHONE_NO_CAUSE) {
		notification_free(notification);
		return NULL;
	}
	struct delivery *d = delivery_new(phone, done, arg);
	d->key = mem_strdup(m->key);
	d->text = phone_text(notification, phone->style.audience == NOTIFICATION_FOR_OPERATORS);
	d->earlier = d->calls = (size_t)m->calls;
	d->test = cause == PHONE_TEST;
	d->one_way = m->one_way;
	d->timeout_ms = m->timeout_ms;
	if (!d->waited)
		timer_set(&d->timer, 0);
	notification_free(notification);
	return d;
}

static struct delivery *phone_resume(
	void *state, const json_t *resume_data, int64_t wait_ms, delivery_fn done, void *arg)
{
	struct delivery *d = delivery_new(state, done, arg);
	int64_t calls = value_int(resume_data, "calls", 1);
	d->key = mem_strdup(value_text(resume_data, "key", ""));
	d->text = mem_strdup(value_text(resume_data, "text", ""));
	d->calls = calls > 0 ? (size_t)calls : 1;
	d->placed = d->resumed = true;
	timer_set(&d->timer, wait_ms);
	return d;
}

/* ---- Twilio's requests */

static size_t present_number(const struct delivery *d)
{
	return (d->calls - 1) % d->phone->n;
}

static bool has_next_number(const struct delivery *d)
{
	return present_number(d) + 1 < d->phone->n;
}

/* The digits of the present number that other people may see. */
static void name_person(const struct delivery *d, struct callback_reaction *out)
{
	const char *number = d->phone->number[present_number(d)];
	snprintf(out->by, sizeof(out->by), "the phone …%s", number + strlen(number) - 4);
}

/* The other values are "human" and "unknown". */
static bool is_machine(const char *answered_by)
{
	return strncmp(answered_by, "machine", 7) == 0 || strcmp(answered_by, "fax") == 0;
}

static char *make_twiml(const struct delivery *d, enum phone_phrase phrase,
	const struct call_offer *offer, const char *url)
{
	enum notification_language language = (enum notification_language)d->phone->style.language;
	char *menu = phone_has_menu(phrase) && !d->test
			     ? phone_menu(offer, has_next_number(d), language)
			     : NULL;
	char *alert = mem_printf(
		"%s%s", offer->outdated ? phone_phrases[PHONE_OUTDATED][language] : "", d->text);
	const struct twilio_speech speech = {.language = phone_languages[language],
		.text = phrase == PHONE_ALERT ? alert : phone_phrases[phrase][language],
		.menu = menu,
		.url = url};
	char *out = twilio_say(&speech);
	free(alert);
	free(menu);
	return out;
}

/* Acts upon a genuine request, which has come to URL. */
static void handle_callback(struct delivery *d, const struct callback *callback, const char *url,
	struct callback_reaction *out)
{
	const char *keys = value_text(callback->form, "Digits", "");
	bool over = twilio_call_is_over(value_text(callback->form, "CallStatus", ""));
	const struct call_offer offer = callback->offer && !over
						? callback->offer(callback->offer_arg)
						: (struct call_offer){0};
	struct phone_step step = {CALLBACK_NOTHING, PHONE_ALERT};
	if (d->test && is_machine(value_text(callback->form, "AnsweredBy", "")))
		snprintf(d->result.error, sizeof(d->result.error),
			"a voicemail or a fax has answered");
	else if (d->test)
		d->keys.settled |= !over;
	else if (!over && keys[0])
		step = phone_keys_press(&d->keys, keys[0], &offer, has_next_number(d));
	d->called_back = true;
	d->placed = true; /* this request may overtake the response that says so */
	timer_set(&d->timer, over || !phone_has_menu(step.phrase) ? 0 : TALK_MAX_MS);
	name_person(d, out);
	out->act = step.act;
	out->text = make_twiml(d, step.phrase, &offer, url);
}

static bool is_secret_of(const struct delivery *d, const char *secret)
{
	size_t n = strlen(secret);
	return n > 0 && n == strlen(d->secret) && CRYPTO_memcmp(d->secret, secret, n) == 0;
}

static enum callback_verdict phone_callback(
	struct delivery *d, const struct callback *callback, struct callback_reaction *out)
{
	if (!d->resumed && !is_secret_of(d, callback->secret))
		return CALLBACK_UNKNOWN;
	char *url = mem_printf("%s%s", d->phone->callback_url, callback->secret);
	bool genuine = callback->signature &&
		       twilio_verify(d->phone->token, url, callback->form, callback->signature);
	if (genuine) {
		snprintf(d->secret, sizeof(d->secret), "%s", callback->secret);
		handle_callback(d, callback, url, out);
	}
	free(url);
	return genuine ? CALLBACK_GENUINE : CALLBACK_FORGED;
}

static bool hears(const void *options, const struct alert_event *message)
{
	return phone_cause_of(message->type, effect_of(message)) != PHONE_NO_CAUSE &&
	       notification_is_for(message, &((const struct phone_options *)options)->style);
}

/* Twilio begins one call a second for an account. */
const struct channel_type phone_channel = {
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_WAKES,
	.hears = hears,
	.rate = {.interval_ms = 1000, .burst = 1},
	.open = phone_open,
	.close = phone_close,
	.start = phone_start,
	.cancel = delivery_free,
	.answer = phone_callback,
	.resume = phone_resume,
};
