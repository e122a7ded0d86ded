// SPDX-License-Identifier: MIT
/*
 * DNS over HTTPS (RFC 8484): the query is one POST of http_chain.c, with its limits, its
 * certificates and its address policy. Redirects are not followed, since the monitor is about the
 * server that it names.
 */
#ifndef QUORATE_PROBE_DNS_HTTPS_H
#define QUORATE_PROBE_DNS_HTTPS_H

#include "probe/checks/dns_message.h"
#include "probe/http/http_chain.h"

/* Zeroed before its use. */
struct dns_https {
	struct http_chain chain; /* first, so that its callback finds the rest */
	struct dns_question question;
	unsigned char query[DNS_QUERY_MAX];
};

/* Sends QUESTION, which is copied, to the monitor's server, and ends CHECK with the verdict. */
void dns_https_start(struct dns_https *h, struct check *check, const struct dns_question *question);
void dns_https_stop(struct dns_https *h);
/* To be called at the deadline. Returns the reason for the present phase. */
enum reason dns_https_expired(struct dns_https *h);

#endif
