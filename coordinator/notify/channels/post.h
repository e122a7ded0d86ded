// SPDX-License-Identifier: MIT
/* Makes an attempt with one HTTP POST, for all channel types whose receivers accept messages over
 * HTTP. */
#ifndef QUORATE_NOTIFY_POST_H
#define QUORATE_NOTIFY_POST_H

#include "coordinator/notify/channel.h"

/* The receiver's HTTP response. */
#define POST_TEXT_SIZE 16384 /* an access token may have several kB */
struct post_response {
	CURLcode code; /* CURLE_OK: the receiver has responded, and `status` is set */
	long status;
	long verify_result; /* see transfer_error.h */
	bool sent;          /* the body of the request, or a part of it, was sent */
	/* The proxy's status for the tunnel request; 0: there was no such request, or no
	 * response. */
	long proxy_status;
	/* From Retry-After, or with 429 from X-RateLimit-Reset; 0: the receiver gave no delay. */
	int64_t retry_after_s;
	/* The beginning of the body; "": there is none. It may have secrets, and is never shown. */
	const char *text;
	void *arg; /* of the request */
};
/* Maps the response RESPONSE to a delivery result for one channel type. OUT is zeroed before the
 * call. */
typedef void (*post_classify_fn)(const struct post_response *response, struct delivery_result *out);

struct post {
	const char *method;         /* static; NULL: POST */
	const char *url;            /* copied */
	struct curl_slist *headers; /* post_start() takes ownership */
	char *body;                 /* likewise; NULL: the request is a GET */
	int64_t timeout_ms;
	post_classify_fn classify;
	void *classify_arg; /* for a classifier that extracts more from the response; may be NULL */
	/*
	 * For AWS, "aws:amz:REGION:SERVICE", and an access key with its secret; all are copied.
	 * NULL: there is no signature. The body must be below 1 MB: from there on libcurl sends a
	 * header "Expect", which otherwise is removed, and which it would sign also without sending
	 * it.
	 */
	const char *signer, *user, *password;
};

/* Validates a field that holds a receiver's URL. */
int post_check_url(const void *value, const char **why);
/* The row of a URL at the offset AT, whose default is the string literal USUAL. */
// clang-format off
#define POST_URL_FIELD(key, at, its_flags, usual, words) \
	{.name = (key), .type = FIELD_STRING, .offset = (at), .flags = (its_flags), .fallback = "\"" usual "\"", .max = URL_MAX_BYTES, \
		.check = post_check_url, .doc = (words)}
#define POST_API_URL_FIELD(at, usual) POST_URL_FIELD("api_url", at, CHANNEL_RECEIVER_URL, usual, "Base URL of the service's API.")
/* The row of a service that users host themselves. */
#define POST_SERVER_URL_FIELD(at, words) \
	{.name = "server_url", .type = FIELD_STRING, .offset = (at), .flags = FIELD_REQUIRED | CHANNEL_RECEIVER_URL, .min = 1, .max = URL_MAX_BYTES, \
		.check = post_check_server_url, .doc = (words)}
// clang-format on
int post_check_server_url(const void *value, const char **why);
/* PATH, which begins with a slash, below SERVER_URL. The caller frees the URL. */
char *post_join_url(const char *server_url, const char *path);
/* Validates a field that is sent in a header. */
int post_check_token(const void *value, const char **why);

/* The state of a type that keeps nothing of its own, and its open(). free() closes it. */
struct post_channel {
	const void *options;
	struct curl_loop *curl;
};
void *post_channel_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE]);

/* Begins an attempt, as start() of a channel type does. Redirects are not followed, because they
 * would carry the message to another place. */
struct delivery *post_start(
	struct curl_loop *curl, const struct post *post, delivery_fn done, void *arg);
/* Ends an attempt without a callback, as cancel() of a channel type does. */
void post_cancel(struct delivery *d);
/* A field of a form. */
struct post_pair {
	const char *name, *value;
};
/* The N fields of FORM as application/x-www-form-urlencoded, which is the type of a body without a
 * header for it. The caller frees the text. */
char *post_form(const struct post_pair *form, size_t n);
/* Appends the header TEXT, "name: value", and frees TEXT. Returns the list. */
struct curl_slist *post_header(struct curl_slist *headers, char *text);
/* Sets the error to "HTTP status 500" or to libcurl's error message. It never contains the URL,
 * which may have a token. */
void post_error(const struct post_response *response, struct delivery_result *out);
/* Adds MEANING to the error: "HTTP status 410: the receiver is gone". */
void post_explain(struct delivery_result *out, const char *meaning);
/* Marks OUT as a rejection of the account, with the status of RESPONSE and MEANING in its error. */
void post_deny(
	const struct post_response *response, const char *meaning, struct delivery_result *out);
/*
 * The default mapping from HTTP status to delivery result. No failure is permanent: an archived
 * room, for example, can be restored.
 */
void post_classify(const struct post_response *response, struct delivery_result *out);
/*
 * Like post_classify(), for receivers that return 400 and 422 both for an invalid message and for
 * an invalid account. Only 413, and a response that contains one of the strings in FINAL
 * (NULL-terminated), concern the message.
 */
void post_classify_rejection(const struct post_response *response, const char *const *final,
	struct delivery_result *out);

#endif
