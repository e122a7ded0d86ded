// SPDX-License-Identifier: MIT
/*
 * The API client: blocking calls over libcurl. It finds the coordinator's URL and the API key,
 * and prints readable errors. The key is read from the environment or a file, never from the
 * command line, and is sent unencrypted only over a unix socket or loopback.
 *
 * Each setting comes from the first of: the option, the environment, `quorate login`, and the
 * default on the coordinator's machine.
 */
#ifndef QUORATE_CLI_CLIENT_H
#define QUORATE_CLI_CLIENT_H

#include "cli/client/sse.h"
#include "proto/base/version.h"
#include "quorate/attr.h"

#include <jansson.h>
#include <stdarg.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>

#define ANSWER_MAX_BYTES (64u << 20)

struct args;
struct client;

/* The connection options from the command line. A NULL member falls back to the environment or
 * the default. */
struct client_options {
	const char *url, *key_file;
	const char *pin; /* of the coordinator's key; several are separated by ";" */
	const char *ca;  /* a file of certificates */
	/* For `quorate login`: the key itself, "" for none. The settings of an earlier login are not used
	 * then. */
	const char *key;
	/* The command line, whose options errors can then name; borrowed, may be NULL. */
	const struct args *args;
};
/* Returns NULL after printing an error to ERR. */
struct client *client_open(const struct client_options *options, FILE *err);
void client_close(struct client *client);
/* Sets the timeout of later requests, which is a minute by default. */
void client_set_timeout(struct client *client, long timeout_ms);
/* Returns the coordinator's URL, for messages. */
const char *client_url(const struct client *client);
/* Sends later messages to ERR. */
void client_set_err(struct client *client, FILE *err);
/* Converts MESSAGES, as printed to an ERR stream, into one line of UTF-8 without the program's
 * name. The caller frees it. */
char *client_one_line(const char *messages);

/* An allocated path with each "%s" of FORMAT percent-encoded; FORMAT has no other conversion. A query
 * parameter whose value is NULL is left out. */
char *client_path(const char *format, ...);
char *client_vpath(const char *format, va_list args);
struct buf;

/*
 * Sends one request. BODY (borrowed) may be NULL. Returns the HTTP status, with the response
 * body in *ANSWER (a new reference; NULL if there is none). Returns -1 after printing an error
 * to ERR if there is no response, or if it is not JSON.
 */
MUST_CHECK int client_request(struct client *client, const char *method, const char *path,
	const json_t *body, json_t **answer);
/* Like client_request(), but any unsuccessful status is printed as by client_print_problem(),
 * and returns -1. */
MUST_CHECK int client_call(struct client *client, const char *method, const char *path,
	const json_t *body, json_t **answer);
/* Like client_request() with PUT, directly after a GET of PATH. If that had an ETag, the
 * coordinator responds with 412 when the object has changed since. */
MUST_CHECK int client_replace(
	struct client *client, const char *path, const json_t *body, json_t **answer);
/* Downloads PATH, whose media type is TYPE, into OUT, which the caller clears in any case.
 * Returns 0, or -1 after printing an error. */
MUST_CHECK int client_download(
	struct client *client, const char *path, const char *type, struct buf *out);
/* Returns the coordinator's wall clock at the last response, to the second; -1: the response had
 * no time. */
int64_t client_wall_ms(const struct client *client);
/* The HTTP status of the last request; 0: it got no response. */
int client_last_status(const struct client *client);
/* Saves the URL, the key and the certificate trust settings for later runs. Returns 0, or -1
 * after printing an error. */
MUST_CHECK int client_save(struct client *client);
/* Fetches all pages of the list at PATH, at most MAX items (0: all), as {"items": […],
 * "next_cursor": …}. Returns 0, or -1 after printing an error. */
MUST_CHECK int client_list(struct client *client, const char *path, size_t max, json_t **list);
/* Prints the problem document ANSWER (RFC 9457) in readable form. ANSWER may be NULL. */
void client_print_problem(struct client *client, int status, const json_t *answer);

enum stream_end {
	STREAM_LOST,    /* the connection is gone: try again; the reason is in client_problem() */
	STREAM_REFUSED, /* the error was printed to ERR; a retry is useless */
	STREAM_STOPPED  /* by *STOP */
};
/*
 * Feeds the events of PATH to SSE, beginning after SSE's last id, until the connection ends or
 * *STOP is set by the event function or a signal. CONNECTED is called when the server has accepted it.
 */
enum stream_end client_stream(struct client *client, const char *path, struct sse *sse,
	const volatile sig_atomic_t *stop, void (*connected)(void *arg), void *arg);
/* Why the last stream was lost. */
const char *client_problem(const struct client *client);

#endif
