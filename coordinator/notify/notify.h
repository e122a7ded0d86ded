// SPDX-License-Identifier: MIT
/*
 * The outbox sends messages about alerts to channels. Each message is stored together with its event, and
 * is delivered at least once, always with the same idempotency key. Messages of one alert arrive in order,
 * one at a time. People receive only what the planner finds due when their channel is ready (due.c). An
 * undeliverable message becomes a dead letter, which an operator can resend. Channel types (channel.h)
 * implement the delivery to each kind of receiver.
 */
#ifndef QUORATE_NOTIFY_H
#define QUORATE_NOTIFY_H

#include "coordinator/core/planner/due.h"
#include "coordinator/store/store.h"
#include "proto/alert.h"
#include "proto/base/loop.h"
#include "proto/schema/schema.h"
#include "proto/curl_loop.h"
#include "proto/policy.h"

/* Whether a channel gets the alerts that a mass flip held back one by one, or as one message. */
enum mass_flip_style : int { MASS_FLIPS_EACH, MASS_FLIPS_GROUPED };

/* A channel as configured in coordinator.yml (channels: [...]). */
struct channel_conf {
	char *name;
	char *title; /* NULL: none */
	/* the options of the channel's type, for example the URL and secret of a webhook */
	struct schema_form to;
	struct strings kinds;         /* the kinds of alerts that the channel wants; empty: all */
	struct strings organizations; /* whose alerts the channel wants; empty: those of all */
	struct strings formerly;      /* earlier names of the channel, whose messages it sends */
	enum mass_flip_style mass_flips;
	int64_t digest_ms; /* minimum time between two messages; 0: each is sent separately; UNSET: the type's default */
	int64_t timeout_ms; /* of one attempt */
	bool page_title;    /* its messages have the title of an error page */
	bool customer;      /* only of an organization's channel */
};
extern const struct schema channel_conf_schema;

/* The kind of messages about the coordinator itself; the others have the kinds of alerts. */
#define NOTIFY_KIND_COORDINATOR "coordinator"
/* The member of DATA that names the failing part in such a message: "channel", "store", "backup" and so on. With its value it
 * identifies the problem. NULL: DATA has none of them. */
const char *notify_part_of(const json_t *data);
/* The value of "store" in the page about an unreachable database. */
#define NOTIFY_STORE_CONNECTION "connection"

struct notify;
struct registry;
struct secret;
struct secret_urls;
/* The dependencies of the outbox. All are borrowed until notify_close(). */
struct notify_setup {
	struct loop *loop;
	struct store *store;
	struct curl_loop *curl;
	/* The source of the organizations' channels, in addition to those of coordinator.yml; NULL: none. */
	struct registry *registry;
	const struct policy *policy; /* the addresses and ports that those may contact */
	const struct proxy *proxy;   /* for those channels; NULL, or without an address: none */
	/* creates the links that acknowledge alerts in messages for people; NULL: no links */
	struct secret_urls *links;
	const char *url; /* of this coordinator, for these links */
	/* Whether messages may be sent now; NULL: always. Messages wait while it returns false, and also
	 * while the store cannot record that they are being sent, because another coordinator might send
	 * them too. */
	bool (*may_send)(void *arg);
	void *may_send_arg;
};
/* CHANNELS (array of N) is borrowed until notify_close or the next notify_configure. Loads pending
 * messages from the store. */
MUST_CHECK int notify_open_with(struct notify **out, const struct notify_setup *setup,
	const struct channel_conf *channels, size_t n);
/* Like notify_open_with(), without channels of organizations. */
MUST_CHECK int notify_open(struct notify **out, struct loop *loop, struct store *store,
	struct curl_loop *curl, const struct channel_conf *channels, size_t n);
void notify_configure(struct notify *notify, const struct channel_conf *channels, size_t n);
/* Limits the disk space of one channel's pending messages; the default is 256 MiB. A message that would
 * exceed the limit becomes a dead letter at once. */
void notify_set_room(struct notify *notify, int64_t size_bytes);
void notify_close(struct notify *notify);

/* Validates the keys of CHANNELS, a list as an organization writes it, and adds errors to P.
 * registry_set_receivers() checks the remaining rules. */
void notify_check_channels(struct registry *registry, const json_t *channels, struct problems *p);
/* notify_check_receivers() validates the senders, the channels and the people's addresses in RECEIVERS in
 * the same way. */
struct receivers;
void notify_check_receivers(
	struct registry *registry, const struct receivers *receivers, struct problems *p);
/* Whether CHANNEL, as an organization writes it, refers to the secret NAME of that organization. */
bool notify_channel_uses_secret(const json_t *channel, const char *name);
/* Adds an error for a channel that would become unusable with the value of SECRET. */
void notify_check_secret(
	struct registry *registry, const struct secret *secret, struct problems *p);

/* The messages of one event that is being committed. */
struct notify_posting;
/* The channels that get an event; those of organizations are "ORGANIZATION/NAME". The message for one that was removed becomes a
 * dead letter. */
struct notify_choice {
	struct strings channels;
	/* If not 0, the choice is that of NULL, among the channels whose 1 << reach is in this set. */
	unsigned reaches;
};
/*
 * Adds a message for each interested channel to B, the batch that stores the event itself. KEY uniquely
 * names the event (letters, digits and '-'), so that receivers can detect duplicates. DATA is the
 * serialized JSON data of MESSAGE. If CHOICE is NULL, the operator's channels get the messages that they
 * accept; an organization's channel gets only messages that list it in "recipients": about another channel
 * of that organization, and for `default` about the coordinator.
 *
 * The messages are sent after notify_release(). Call that when the batch is committed or the store reports
 * STORE_DEGRADED: an alert does not wait for a broken disk.
 */
MUST_CHECK struct notify_posting *notify_add(struct notify *notify, struct store_batch *b,
	const char *key, const struct alert_event *message, const char *data,
	const struct notify_choice *choice);
void notify_release(struct notify *notify, struct notify_posting *taken);

/* Whether CHANNEL would get BODY, a message about the coordinator itself, if it were among its recipients. */
bool notify_accepts_notice(const struct notify *notify, const char *channel, const json_t *body);

/* Calls FN with each channel of coordinator.yml. IGNORED_KINDS has 1 << kind for the alerts of ORGANIZATION that it does not take. */
typedef void (*notify_channel_fn)(
	void *arg, const struct channel_conf *conf, unsigned ignored_kinds);
void notify_each_operator_channel(
	const struct notify *notify, const char *organization, notify_channel_fn fn, void *arg);
/* A hash of the destination of CHANNEL's messages to people; 0: it is unknown, or the receiver is a
 * program. */
uint32_t notify_address(const struct notify *notify, const char *channel);
/* A number that changes with each notify_configure(), and when the address changes of a channel
 * that can get the alerts of ORGANIZATION (NULL: of any channel). */
uint64_t notify_revision(const struct notify *notify, const char *organization);

/* Called when CHANNEL has delivered nothing for some minutes, or has stopped, because of WHY. WHY is NULL
 * when it has recovered. */
typedef void (*notify_trouble_fn)(void *arg, const char *channel, const char *why);
/* FN is called at once for the channels that have stopped already. */
void notify_on_trouble(struct notify *notify, notify_trouble_fn fn, void *arg);

/* An earlier run has reported that CHANNEL fails because of WHY. It counts as failing until it delivers a message. */
void notify_resume_trouble(struct notify *notify, const char *channel, const char *why);
bool notify_has_trouble(const struct notify *notify, const char *channel);

/* Returns the cases of the open alerts of which CHANNEL has got an opening in a new array. These alerts are sent again to receivers
 * that would forget them. */
typedef json_t *(*notify_open_alerts_fn)(void *arg, const char *channel);
/* Returns the alert with this id or case, borrowed; NULL: it has ended. */
typedef const struct alert *(*notify_whole_alert_fn)(void *arg, const char *id_or_case);
void notify_set_open_alerts(
	struct notify *notify, notify_open_alerts_fn fn, notify_whole_alert_fn whole, void *arg);

/* The planner, as the outbox uses it for channels of people. ALERT is an id. Until it is set, every message is due. */
struct notify_planner {
	/* Whether the alert may still wake the recipient. */
	bool (*needs)(void *arg, const char *alert, const char *channel);
	/* A planned message is not sent, or does not wake; B notes this. */
	void (*retract)(void *arg, struct store_batch *b, const char *alert, const char *channel,
		enum due_retraction what);
	/* The first attempt to wake the recipient for the present state begins. */
	void (*waking)(void *arg, struct store_batch *b, const char *alert, const char *channel);
	/* The provider has accepted a message, or rejects it. */
	void (*reached)(void *arg, const char *alert, const char *channel, bool is_reached);
	void *arg;
	/* For the keys of a call: whether a later step reaches somebody else, and whether CHANNEL has got the opening. */
	bool (*has_next_step)(void *arg, const char *alert, const char *channel);
	bool (*has_notified)(void *arg, const char *alert, const char *channel);
	/* Whether the alert is open, and its wake-up for the channel has not been withdrawn. */
	bool (*has_woken)(void *arg, const char *alert, const char *channel);
	/* Whether some alert still needs the shared incident KEY. */
	bool (*has_incident)(void *arg, int64_t key);
	/* The number of alerts that have an incident at the pager CHANNEL. */
	size_t (*count_incidents)(void *arg, const char *channel);
	/* Whether a current pager has an incident whose key is the id of ALERT. */
	bool (*is_key_held)(void *arg, const char *alert);
};
void notify_set_planner(struct notify *notify, struct notify_planner planner);

/* Whether the opening of ALERT waits for CHANNEL. */
bool notify_has_opening(const struct notify *notify, const char *channel, const char *alert);
/* The same for a message that wakes. */
bool notify_has_waking(const struct notify *notify, const char *channel, const char *alert);
/* When an attempt of CHANNEL last failed without a refusal; 0: none has. */
int64_t notify_failed_wall_ms(const struct notify *notify, const char *channel);
/* The same for a failure that a lost connection of the coordinator may have caused. */
int64_t notify_cut_off_wall_ms(const struct notify *notify, const char *channel);
/* Whether CHANNEL can only wake. */
bool notify_only_wakes(const struct notify *notify, const char *channel);
bool notify_is_pager(const struct notify *notify, const char *channel);
/* Whether CHANNEL is a pager that was removed, and can still resolve its incidents. */
bool notify_is_removed_pager(const struct notify *notify, const char *channel);
bool notify_has_digests(const struct notify *notify, const char *channel);
/* Whether CHANNEL is a pager with one incident for each cause. */
bool notify_shares_incidents(const struct notify *notify, const char *channel);
/* Lets CHANNEL, if it has digests, wait a moment for further messages. */
void notify_hold(struct notify *notify, const char *channel);
/* Ends the period of the digest in which a message waits to wake CHANNEL for ALERT, an id. Returns whether there is one. */
bool notify_hurry(struct notify *notify, const char *channel, const char *alert);

/* The status of a channel. Strings are borrowed. */
struct channel_facts {
	const char *name;
	const char *title; /* NULL: none */
	/* NULL: the channel is not configured any more, and messages wait for it */
	const char *type;
	int64_t pending;
	const char *trouble; /* why nothing can be delivered; NULL: nothing is known to be wrong */
	int64_t trouble_ms;  /* how long the trouble has lasted */
	bool stopped;        /* the channel sends nothing until the configuration is read again */
	const struct strings
		*recipients; /* addresses or numbers; NULL: the type has no such list */
	const char *warning; /* why its next message is expected to fail; NULL: it is not */
};
/* How CHANNEL writes: {"organization", "language", "audience", "subject", "text", "html"}, of which it may have only some. A new
 * reference; NULL: no channel has this name. */
json_t *notify_texts_of(const struct notify *notify, const char *channel);

/* Adds to the keys of NAMES the channels of the organization `default` for which messages about alerts from outside of SCOPE wait. */
void notify_add_provider_channels(const struct notify *notify, const char *scope, json_t *names);

/* Calls FN with each channel. */
void notify_each_channel(const struct notify *notify,
	void (*fn)(void *arg, const struct channel_facts *facts), void *arg);

/* The actions that the phone's keys offer during a call. */
struct call_offer {
	size_t alerts;  /* that the call is about; a large number is capped */
	bool outdated;  /* none of them needs the person any more */
	bool next_step; /* of their escalation reaches somebody else */
	bool action;    /* a program gets the request for an action */
};
/*
 * A request from a receiver about a delivery in progress. A telephone service uses it to fetch the text to
 * speak, and to report the key that was pressed.
 */
struct callback {
	const char *secret;    /* from the request's URL; identifies the delivery */
	const char *signature; /* NULL: there is none */
	const json_t *form;    /* the form fields, as strings */
	/* The outbox sets these for the channel type, except for a test. */
	struct call_offer (*offer)(const void *arg);
	const void *offer_arg;
};
enum callback_verdict {
	CALLBACK_UNKNOWN, /* no delivery has this secret, or it has ended */
	CALLBACK_FORGED,  /* the signature is wrong */
	CALLBACK_GENUINE
};
enum callback_act {
	CALLBACK_NOTHING,
	CALLBACK_ACKNOWLEDGE,
	CALLBACK_PASS_ON,
	CALLBACK_REQUEST_ACTION
};
/* The caller owns all pointers. */
struct callback_reaction {
	char *text;            /* the response, as XML */
	enum callback_act act; /* what the person wants to be done with the alerts */
	char by[40];           /* the person */
	/* With an act, the outbox adds the cases of the call's alerts, and the name of its channel. */
	json_t *alerts;
	char *channel;
};
/* OUT is set for genuine requests only. */
enum callback_verdict notify_answer(
	struct notify *notify, const struct callback *callback, struct callback_reaction *out);

/*
 * Allows the opening and the pages of ALERT to be sent while may_send() returns false because the database does not
 * respond. With "", allows the messages about the coordinator itself. Such messages have the field
 * "from_memory"; all others keep waiting. When the database responds again, it is updated with what was
 * sent.
 */
void notify_tell_from_memory(struct notify *notify, const char *alert);
/* Whether receivers that would forget their open alerts get them again while the database does not respond. */
void notify_repeat_from_memory(struct notify *notify, bool is_permitted);
/* A new object whose keys are the alerts with such a message that still waits for that call. */
json_t *notify_alerts_with_news(const struct notify *notify);
/* Calls FN with each channel for which messages about ALERT wait. OPENING: the first of them is its opening. */
void notify_each_waiting(const struct notify *notify, const char *alert,
	void (*fn)(void *arg, const char *channel, bool opening), void *arg);

/* A channel that is sending a message now, borrowed; NULL: none is. */
const char *notify_sending(const struct notify *notify);

struct notify_counts {
	int64_t pending, dead;         /* now */
	int64_t sent, failed_attempts; /* since the start */
};
void notify_counts(const struct notify *notify, struct notify_counts *out);

/* Selects dead letters: those of CHANNEL, the one with KEY, or all if both are NULL. */
struct dead_choice {
	const char *channel, *key;
};
enum dead_verb { DEAD_SEND, DEAD_REMOVE };
/* N: how many messages are pending again, or removed. */
typedef void (*dead_done_fn)(void *arg, enum store_error error, int64_t n);
/*
 * Sends dead letters again, the oldest first, each with its old key; or removes them. Those of a channel that is not
 * configured, or has no room for more, stay dead letters. False: the last call has not ended yet, and DONE is not
 * called. CHOICE is borrowed during the call.
 */
MUST_CHECK bool notify_treat_dead(struct notify *notify, enum dead_verb verb,
	const struct dead_choice *choice, dead_done_fn done, void *arg);
bool notify_has_channel(const struct notify *notify, const char *name);

/* Whether LAST_ERROR (may be NULL), as stored with a sent message, is no error but the provider's confirmation of its delivery. */
bool notify_is_confirmed(const char *last_error);
/* Whether LAST_ERROR means that the message was not sent, or not resent, because it was no longer due. */
bool notify_is_withdrawn(const char *last_error);

/* The strings are borrowed during the callback. */
struct trial_result {
	const char *
		problem; /* the receiver's response, or why it was not reached; NULL: it accepted the message */
	const char *warning; /* about a test that has passed; may be NULL */
	bool confirmed;      /* the provider has confirmed the delivery, too */
};
typedef void (*notify_tried_fn)(void *arg, const struct trial_result *result);
/* Sends a test message through CHANNEL at once, and never again. False: no channel has this name, and DONE is not called.
 * DONE may be called before this returns, and not after notify_close(). The message is as loud as a wake-up, or else QUIET. */
MUST_CHECK bool notify_try(
	struct notify *notify, const char *channel, bool quiet, notify_tried_fn done, void *arg);

/*
 * Decodes a draft: a CHANNEL of ORGANIZATION that is not stored. The rules of notify_check_channels() apply, except that a value may
 * take the place of a secret. The caller has checked that the named secrets are the organization's. -1: P has problems, and OUT
 * needs no clearing.
 */
MUST_CHECK int notify_decode_draft(struct registry *registry, const char *organization,
	const json_t *channel, struct channel_conf *out, struct problems *p);
/* Like notify_try() for a decoded draft. Takes the contents of CONF. */
void notify_try_draft(
	struct notify *notify, const struct channel_conf *conf, notify_tried_fn done, void *arg);
/* CHANNEL with "[redacted]" for each member that a stored channel would have to keep in secrets; a new reference. */
json_t *notify_redact_draft(const json_t *channel);

#endif
