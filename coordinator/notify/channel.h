// SPDX-License-Identifier: MIT
/*
 * The contract of a channel type, the part of the outbox that knows one kind of receiver. A type is one file in
 * coordinator/notify/channels/ and a row in its types.c. It makes one attempt with one message, and reports the result.
 * The outbox cares for order, retries and crashes.
 */
#ifndef QUORATE_NOTIFY_CHANNEL_H
#define QUORATE_NOTIFY_CHANNEL_H

#include "coordinator/core/due.h"
#include "coordinator/notify/direct.h"
#include "coordinator/notify/pace.h"
#include "proto/policy.h"

#define CHANNEL_WHY_SIZE 256
/* A call names the organizations of its alerts, and so has those of only so many. */
#define CALL_ORGANIZATIONS_MAX 3

/* The error of a channel whose receiver has no address that the policy permits. */
#define CHANNEL_NOT_PERMITTED                                                                      \
	"the receiver's address or port may not be contacted by channels of organizations; "       \
	"the operator can permit it with receivers.allow and receivers.ports in coordinator.yml"

/* The error when the proxy on the way to the receiver makes no tunnel. The number is the status of its answer. */
#define CHANNEL_PROXY_REFUSES                                                                      \
	"the proxy does not connect to the receiver: it responded with HTTP status %ld"

/*
 * What the response of a receiver means. Each type judges by the documents of its receivers. A refusal concerns either the message
 * (DEAD) or the account (DENIED). Only the first kind loses a message, so a type that cannot tell them apart chooses DENIED.
 * tests/unit/refusals_test.c has rows for every type.
 */
enum delivery_outcome {
	DELIVERY_DONE, /* the receiver has accepted the message */
	/* the receiver works, and some of its recipients have the message; it is tried again for the others */
	DELIVERY_PARTIAL,
	DELIVERY_FAILED, /* the receiver does not work now; the message is tried again */
	DELIVERY_BUSY,   /* the receiver asks for a pause; this does not count as an attempt */
	/* The receiver refuses the account: its credentials, rights or quota. Like FAILED, but this is reported at once. */
	DELIVERY_DENIED,
	DELIVERY_DEAD, /* the receiver will never accept this message */
	/* A call has ended and has settled nothing. The next attempt begins at once, with all that is due then. */
	DELIVERY_UNANSWERED,
	DELIVERY_GONE /* the receiver will never accept any message; the channel stops until it is configured anew */
};

struct delivery_result {
	enum delivery_outcome outcome;
	/* BUSY: the length of the pause; 0: the receiver did not say. DENIED: the least time until a retry, if attempts cost money. */
	int64_t pause_ms;
	bool confirmed;     /* DONE: the provider has confirmed the delivery to the people */
	bool partly_denied; /* DONE: the account is refused for some recipients, as `error` says */
	/* DEAD: the channel worked, but people did not react. Any other dead letter makes the channel count as failing. */
	bool unanswered;
	/* UNANSWERED: the calls of this attempt, refused ones included. A message that has had calls_max becomes a dead letter. */
	int calls, calls_max;
	char error[CHANNEL_WHY_SIZE]; /* a sentence without secrets; "" when done */
	/* Which recipients have the message, in one line for people and without secrets; borrowed. NULL: all, or none. */
	const char *receipts;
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

/* A message on its way out. */
struct outgoing {
	const char *key; /* the same at each attempt; borrowed until start returned */
	/* JSON text as Standard Webhooks have it; borrowed until the delivery ends */
	const char *body;
	int64_t timeout_ms; /* of the attempt */
	int calls;          /* that were made for its oldest message, and have settled nothing */
	const char
		*receipts; /* of the attempts before; NULL: none; borrowed until start returned */
};

struct delivery; /* one attempt with one message; each type has a struct of its own */

/* What channels of all types work with. Borrowed; the tools outlive all channels. */
struct channel_tools {
	struct loop *loop;
	struct curl_loop *curl; /* contacts only what `policy` permits, and through `proxy` */
	/* What channels of organizations may contact; a type that connects without `curl` has to ask it for each address. NULL:
	 * the channel is the operator's, and may contact everything. */
	const struct policy *policy;
	/* on the way to the receivers of organizations; NULL, or without an address: none */
	const struct proxy *proxy;
	/* Stores that D has placed a call with SECRET, so that its keys work after a restart. MEMO is borrowed, and is for resume(). */
	void (*store_call)(void *arg, const struct delivery *d, const char *secret, json_t *memo);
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
	struct pace_rate rate;
	/* Whether the receivers group alerts themselves, and can only take each by itself. NULL: they can take grouped messages. */
	bool (*is_single)(const void *options);
	/* Like is_single, but `digest` and `mass_flips: grouped` cause only a warning, because released versions accepted them. */
	bool ignores_grouping;
	/* People read what the receiver gets, so it gets digests unless the configuration says otherwise, and
	 * links that acknowledge alerts. */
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
	 * Makes what a channel keeps while its configuration lasts, from the struct that the table
	 * describes (borrowed until close). NULL and WHY, a sentence without secrets: it cannot be used
	 * as it is configured; nothing is sent until the configuration is read again.
	 */
	void *(*open)(
		const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE]);
	/* Deliveries that have begun go on without the state. */
	void (*close)(void *state);
	/* Begins an attempt. DONE is called exactly once, from the loop, after this function has returned. The delivery is
	 * freed by then. NULL: the message has nothing for this receiver. It counts as delivered, and DONE is not called. */
	struct delivery *(*start)(
		void *state, const struct outgoing *m, delivery_fn done, void *arg);
	/* The same for a direct mail; M has no body, and all arguments are borrowed during the call. NULL: the type sends no mail. */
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
	/* For receivers that ask back. OUT is zeroed before the call; D may not end before it returns. NULL: they do not. */
	enum callback_verdict (*answer)(
		struct delivery *d, const struct callback *callback, struct callback_reaction *out);
	/* Continues a stored call, like start(). It ends if the receiver asks nothing within WAIT_MS. The outbox checks its secret
	 * before answer(). A type has this function if it uses store_call(). */
	struct delivery *(*resume)(
		void *state, const json_t *memo, int64_t wait_ms, delivery_fn done, void *arg);
};

/* All types; NULL behind the last. In channels/types.c. */
extern const struct channel_type *const channel_types[];

#endif
