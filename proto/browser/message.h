// SPDX-License-Identifier: MIT
/*
 * The messages between a probe and quorate-browser. One connection (SOCK_SEQPACKET) is one check:
 *
 *   probe                    quorate-browser
 *   ORDER       ->
 *               <-           READY     the browser has started; the timeout begins
 *               <-           CONNECT   any number of them, until the end
 *   CONNECTION  ->                     for each CONNECT; with a connected socket, or refused
 *               <-           OUTCOME
 *               <-           PICTURE   optional
 *                            closes, after the browser has exited
 *
 * A packet is one letter for the type, followed by JSON or, in a PICTURE, by a JPEG. The probe ends
 * a check early by closing. quorate-browser runs beside pages that may be hostile, so the probe
 * trusts nothing that it sends. It declines an order with unknown members, because it would check
 * less than was asked for.
 *
 * The two programs may be of different versions. So a new member of an order is omitted while the
 * monitor does not use it, and a new kind of failure is a `cause` beside an `end` that every probe
 * knows.
 */
#ifndef QUORATE_BROWSER_MESSAGE_H
#define QUORATE_BROWSER_MESSAGE_H

#include "proto/schema/schema.h"
#include "quorate/limits.h"

#define BROWSER_PACKET_MAX_BYTES 200000 /* within the default send buffer of Linux */
#define BROWSER_START_MS         60000  /* from ORDER to READY */
#define BROWSER_AFTERMATH_MS     10000  /* from the end of the steps to the end of the connection */
#define BROWSER_TEXT_MAX_BYTES   512    /* of each string in an outcome */

enum browser_message_type {
	BROWSER_ORDER = 'o',
	BROWSER_READY = 'r',
	BROWSER_CONNECT = 'c',
	BROWSER_CONNECTION = 's',
	BROWSER_OUTCOME = 'e',
	BROWSER_PICTURE = 'p'
};

struct browser_field {
	char *selector, *value;
	bool is_secret;
};

struct browser_header {
	char *name, *value;
	bool is_secret;
};

/* The members are used in this order. All are optional. */
struct browser_action {
	char *url;
	bool optional;    /* the rest is skipped if its first element does not appear */
	struct list fill; /* of struct browser_field */
	char *click, *click_text;
	struct strings contains, visible, not_contains;
};

enum browser_picture_wish : int { PICTURE_NEVER, PICTURE_OF_FAILURE, PICTURE_ALWAYS };

struct browser_order {
	struct list actions; /* of struct browser_action; the first has a URL */
	int64_t timeout_ms;
	bool verify;                   /* verify certificates */
	struct strings secret_origins; /* of the target, as a browser writes them */
	/* They also get secrets and headers; IPv6 addresses have no brackets. */
	struct strings credential_hosts;
	struct list headers;  /* of struct browser_header */
	bool allow_downgrade; /* the visit continues on http, without the headers */
	enum browser_picture_wish picture;
};

struct browser_ready {
	char *version;
};

/* CONNECT has all members, and CONNECTION only the id. */
struct browser_connect {
	int64_t id;
	char *host; /* an IPv6 address has no brackets */
	int64_t port;
};

enum browser_end : int {
	BROWSER_END_DONE,
	/* The detail is the browser's error, such as net::ERR_CERT_DATE_INVALID. */
	BROWSER_END_NOT_LOADED,
	BROWSER_END_STATUS,
	BROWSER_END_TIMEOUT,
	BROWSER_END_TEXT_MISSING,
	BROWSER_END_TEXT_UNWANTED,
	BROWSER_END_ELEMENT,
	BROWSER_END_FOREIGN, /* a secret would have been filled in on another origin */
	BROWSER_END_SELECTOR,
	BROWSER_END_BROKEN /* the browser did not start, or has failed */
};

enum browser_cause : int {
	BROWSER_CAUSE_NONE,
	BROWSER_CAUSE_CHALLENGE, /* with BROWSER_END_STATUS */
	BROWSER_CAUSE_DOWNGRADE  /* with BROWSER_END_NOT_LOADED */
};

/* The page after an action, or a request that failed. */
struct browser_request {
	char *url;      /* without credentials, query and fragment, which may be confidential */
	int64_t status; /* UNSET: there was no response */
	char *error;
	int64_t total_us; /* of an action */
	bool skipped;     /* an optional action */
};

struct browser_outcome {
	enum browser_end end;
	enum browser_cause cause;
	char *detail;
	char *exception;      /* that a script of the page did not catch */
	struct list actions;  /* of struct browser_request: those that were begun */
	struct list failures; /* of struct browser_request: the likeliest causes first */
	char *excerpt;        /* of the visible text, after a failure */
	/* Of the first page; negative: not measured. */
	int64_t first_byte_us, largest_paint_us;
	double layout_shift;
	bool busy; /* the processors were busy with other work, so the times are unreliable */
};

struct browser_message {
	enum browser_message_type type;
	union {
		struct browser_order order;
		struct browser_ready ready;
		struct browser_connect connect;
		struct browser_outcome outcome;
		struct {
			void *jpeg;
			size_t size_bytes;
		} picture;
	};
};

/* Returns 0, or -1 with the cause in PROBLEMS; then OUT holds no memory. */
MUST_CHECK int browser_message_decode(const char *packet, size_t size_bytes,
	struct browser_message *out, struct problems *problems);
void browser_message_clear(struct browser_message *m);

/* Sends M, and with it a duplicate of PASSED_FD unless that is -1. Returns 0, or -1 with errno. */
MUST_CHECK int browser_message_send(int fd, const struct browser_message *m, int passed_fd);

enum browser_receipt { RECEIPT_MESSAGE, RECEIPT_NOTHING_YET, RECEIPT_CLOSED, RECEIPT_INVALID };
/* Receives one message without waiting. *PASSED_FD becomes the descriptor that came with it, or -1.
 * If PASSED_FD is NULL, descriptors are discarded. */
enum browser_receipt browser_message_receive(
	int fd, struct browser_message *out, int *passed_fd, struct problems *problems);

#endif
