// SPDX-License-Identifier: MIT
/*
 * Access tokens by OAuth 2 client credentials (RFC 6749, section 4.4): a check sends the token of
 * its monitor, and a probe requests a new one when it has none, or a minute before the old one
 * expires.
 *
 * A token that the target rejects is replaced for the next check. If its successor is rejected too,
 * a new token is unlikely to help, so each further one is kept for longer. Some providers limit or
 * bill the tokens of a client.
 */
#ifndef QUORATE_PROBE_HTTP_TOKEN_H
#define QUORATE_PROBE_HTTP_TOKEN_H

#include "probe/http/http_hop.h"

/* What the responses of one check say about its token. A later value overrides an earlier one. */
enum token_use {
	TOKEN_UNDECIDED,
	TOKEN_ACCEPTED,
	TOKEN_ENDED, /* by a 401 that the monitor expects, as after a journey's logout */
	TOKEN_REJECTED,
};

/* Whether the monitor of CHECK needs a token that its job does not have. */
bool http_token_is_missing(const struct check *check);
/* Requests a token. HOP and the callback are as in http_hop_start(). */
void http_token_ask(struct http_hop *hop, struct check *check, http_hop_fn done, void *arg);
/* Stores the token from the response in HOP. Returns OK, or why there is none, with a DETAIL. */
enum reason http_token_take(const struct http_hop *hop, char detail[RESULT_DETAIL_MAX_BYTES]);
/* Adds the response in HOP, which is no redirect to follow, to *USE. */
void http_token_note(enum token_use *use, const struct http_hop *hop);
/* To be called at the end of a check that has used TOKEN. Decides when JOB gets another one. */
void http_token_settle(struct job *job, const char *token, enum token_use use);

#endif
