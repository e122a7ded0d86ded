// SPDX-License-Identifier: MIT
/*
 * The interface of a channel type: the part of the outbox that knows one kind of receiver. A type is one
 * file in coordinator/notify/channels/ and a row in its types.c. It makes one attempt to deliver one
 * message, and reports the result. The outbox handles ordering, retries and crash recovery.
 */
#ifndef QUORATE_NOTIFY_CHANNEL_H
#define QUORATE_NOTIFY_CHANNEL_H

#include "coordinator/core/planner/due.h"
#include "coordinator/notify/direct.h"
#include "coordinator/notify/throttle.h"
#include "proto/policy.h"

#define CHANNEL_WHY_SIZE 256
/* A flag of the field with the receiver's URL, unless that field has the name of its type. */
#define CHANNEL_RECEIVER_URL 0x20000u
/* A call names the organizations of its alerts, so it covers the alerts of at most this many, unless they have one cause. */
#define CALL_ORGANIZATIONS_MAX 3

/* The error of a channel whose receiver has no address that the policy permits. */
#define CHANNEL_NOT_PERMITTED                                                                      \
	"the receiver's address or port may not be contacted by channels of organizations; "       \
	"the operator can permit it with receivers.allow and receivers.ports in coordinator.yml"

/* The error when the proxy refuses to open a tunnel to the receiver. The number is the status of its
 * response. */
#define CHANNEL_PROXY_REFUSES                                                                      \
	"the proxy does not connect to the receiver: it responded with HTTP status %ld"

/*
 * The meaning of a receiver's response. Each type classifies responses according to its receivers'
 * documentation. A rejection concerns either the message (DEAD) or the account (DENIED). Only DEAD loses a
 * message, so a type that cannot distinguish them chooses DENIED. tests/unit/refusals_test.c has rows for
 * every type.
 */
enum delivery_outcome {
	DELIVERY_DONE, /* the receiver has accepted the message */
	/* the receiver works, and some of its recipients have the message; it is tried again for the others */
	DELIVERY_PARTIAL,
	DELIVERY_FAILED, /* the receiver does not work now; the message is tried again */
	DELIVERY_BUSY,   /* the receiver asks for a pause; this does not count as an attempt */
	/* The receiver refuses the account: its credentials, rights or quota. Like FAILED, but this is reported at once. */
	DELIVERY_DENIED,
	/* Some recipients may have the message, and each retry would repeat it to them. Only the newest one of an open alert is kept. */
	DELIVERY_DOUBTFUL,
	DELIVERY_DEAD, /* the receiver will never accept this message */
	/* A call has ended and has settled nothing. The next attempt begins at once, with all that is due then. */
	DELIVERY_UNANSWERED,
	DELIVERY_GONE /* the receiver will never accept any message; the channel stops until it is configured anew */
};

struct delivery_result {
	enum delivery_outcome outcome;
	/* BUSY: the length of the pause; 0: the receiver did not say. DENIED: the least time until a retry, if attempts cost money. */
	int64_t pause_ms;
	bool confirmed; /* DONE: the provider has confirmed the delivery to the people */
	/* DONE, DEAD or UNANSWERED: the channel goes on, but is reported at once, because of `error`. */
	bool is_failing;
	/* DEAD: the channel worked, but people did not react. Any other dead letter makes the channel count as failing. */
	bool unanswered;
	/* The error is the response of a receiver on the Internet, so the coordinator is online. */
	bool is_public_error;
	/* UNANSWERED: the calls of this attempt, refused ones included. A message that has had calls_max becomes a dead letter. */
	int calls, calls_max;
	char error[CHANNEL_WHY_SIZE]; /* a sentence without secrets; "" when done */
	/* Which recipients have the message, in one line for people and without secrets; borrowed. NULL: all, or none. */
	const char *receipts;
	const char *warning; /* DONE: for a person who tests the channel; borrowed. NULL: none. */
};
typedef void (*delivery_fn)(void *arg, const struct delivery_result *result);

/* Whether POLICY lets a channel contact ADDRESS, at its port. */
static inline bool channel_may_contact(const struct policy *policy, const struct sockaddr *address)
{
	int port = -1;
	if (address->sa_family == AF_INET)
		port = ntohs(((const struct sockaddr_in *)(const void *)address)->sin_port);
	else if (address->sa_family == AF_INET6)
		port = ntohs(((const struct sockaddr_in6 *)(const void *)address)->sin6_port);
	return policy_permits(policy, address) && policy_permits_port(policy, port);
}

/* A message that is being delivered. */
struct outgoing {
	const char *key; /* the same at each attempt; borrowed until start returned */
	/* In the Standard Webhooks format, and made for this attempt; borrowed until start returned */
	json_t *message;
	int64_t timeout_ms; /* of the attempt */
	int calls;          /* that were made for its oldest message, and have settled nothing */
	const char
		*receipts; /* of the attempts before; NULL: none; borrowed until start returned */
	const char *error; /* of the previous attempt; NULL: none; borrowed until start returned */
	bool one_way;      /* the coordinator has no API, so the receiver cannot call back */
	/* Its receipts may name secret addresses, because they are not stored, and only those who may list these read them. */
	bool is_test;
};

struct delivery; /* one attempt with one message; each type has a struct of its own */

/* The services that all channel types share. Borrowed; they outlive all channels. */
struct channel_tools {
	struct loop *loop;
	struct curl_loop *curl; /* contacts only what `policy` permits, and through `proxy` */
	/* The addresses that channels of organizations may contact. A type that connects without `curl`
	 * must check each address against it. NULL: the channel is the operator's, and may contact any
	 * address. */
	const struct policy *policy;
	/* The proxy for the receivers of organizations; NULL, or without an address: none. */
	const struct proxy *proxy;
	/* Stores that D has placed a call with SECRET, so that its keys work after a restart. RESUME_DATA is borrowed, and is for resume(). */
	void (*store_call)(
		void *arg, const struct delivery *d, const char *secret, json_t *resume_data);
	void (*forget_call)(void *arg, const char *secret);
	void *arg;
};

struct channel_type {
	/*
	 * The keys that only channels of this type have in coordinator.yml. The table has the type's
	 * name, and a field of that name, which is required: its presence makes a channel one of this
	 * type.
	 */
	const struct schema *options;
	/* The rate that such receivers are known to accept. If one asks for a pause, this is respected, too. */
	struct throttle_rate rate;
	/* How many messages the receiver accepts in a UTC day. NULL, or 0: no limit is known. */
	int (*daily_quota)(const void *options);
	/* Whether the receivers group alerts themselves, and can only take each by itself. NULL: they can take grouped messages. */
	bool (*is_single)(const void *options);
	/* It opens and resolves incidents. This is like is_single, but `digest` and `mass_flips: grouped` cause only a warning, because stored
	 * channels have them. */
	bool is_pager;
	/* Whether the alerts of one wake-up share an incident. NULL: they do not. */
	bool (*shares_incidents)(const void *options);
	/* People read the messages, so they include links that acknowledge alerts, and are sent as digests
	 * unless configured otherwise. */
	bool for_people;
	/* Whether its messages can inform, wake, or both. */
	enum planner_reach reach;
	/* The provider recognizes the key of a message that it has accepted, so a failed attempt is repeated unchanged. */
	bool deduplicates;
	/* Each message costs money, so `digest: 0s` is refused. */
	bool needs_digests;
	/* Whether the receiver gets MESSAGE. NULL: it gets everything. */
	bool (*hears)(const void *options, const struct alert_event *message);
	/* For receivers that forget an alert which is not repeated: how often all open alerts are sent to them, as a message
	 * {"type": "alerts.open", "data": {"alerts": [the alerts]}}. An alert in it may have closed. NULL: they remember. */
	int64_t (*repeat_ms)(const void *options);
	/*
	 * Creates the state that a channel keeps while its configuration lasts. OPTIONS is the struct that
	 * the table describes, borrowed until close(). If the configuration is unusable, returns NULL and
	 * an error without secrets in WHY; nothing is sent until the configuration is reloaded.
	 */
	void *(*open)(
		const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE]);
	/* Frees the state. Deliveries in progress continue without it. */
	void (*close)(void *state);
	/* Begins an attempt. DONE is called exactly once, from the loop, after this function has returned. The delivery is
	 * freed by then. NULL: the message has nothing for this receiver. It counts as delivered, and DONE is not called. */
	struct delivery *(*start)(
		void *state, const struct outgoing *m, delivery_fn done, void *arg);
	/* Like start(), for a direct mail. M has no message, and all arguments are borrowed during the call.
	 * NULL: the type sends no mail. */
	struct delivery *(*start_direct)(void *state, const struct outgoing *m,
		const struct direct_mail *mail, const struct direct_recipient *to, delivery_fn done,
		void *arg);
	/* How many direct mails the channel may send in 24 hours. A type has this function if it has start_direct(). */
	int64_t (*direct_a_day)(const void *options);
	/* Runs before a test message, and detects mistakes that the receiver does not report for messages. It behaves like
	 * start(), and never returns NULL. NULL: the test message is enough. */
	struct delivery *(*verify)(void *state, int64_t timeout_ms, delivery_fn done, void *arg);
	/* Uses credentials that expire when idle, without posting a message. It behaves like start(); NULL, as the function or as its
	 * result: the channel has no such credentials. */
	struct delivery *(*renew)(void *state, int64_t timeout_ms, delivery_fn done, void *arg);
	/* Ends an attempt without a callback. */
	void (*cancel)(struct delivery *d);
	/* Handles a callback request from the receiver. OUT is zeroed before the call; D must not end
	 * before it returns. NULL: the receivers make no such requests. */
	enum callback_verdict (*answer)(
		struct delivery *d, const struct callback *callback, struct callback_reaction *out);
	/* Continues a stored call, like start(). It ends if the receiver asks nothing within WAIT_MS. The outbox checks its secret
	 * before answer(). A type has this function if it uses store_call(). */
	struct delivery *(*resume)(void *state, const json_t *resume_data, int64_t wait_ms,
		delivery_fn done, void *arg);
};

/* All channel types, terminated by NULL. Defined in channels/types.c. */
extern const struct channel_type *const channel_types[];
const struct channel_type *channel_type_of(const struct channel_conf *conf);
/* The same for a CHANNEL as an organization has written it. NULL: it is for a program. */
const struct channel_type *channel_type_written(const json_t *channel);

#endif
