// SPDX-License-Identifier: MIT
/* Compares a DNS answer with what is expected, and stores its facts in the result. */
#ifndef QUORATE_PROBE_DNS_JUDGE_H
#define QUORATE_PROBE_DNS_JUDGE_H

#include "probe/engine/check.h"
#include "probe/checks/dns_message.h"
#include "proto/base/buf.h"
#include "proto/base/pattern.h"

/* Fills the result and ends the check. AT names the server in messages. */
void dns_judge(struct check *check, const struct dns_question *q, const struct dns_answer *a,
	const char *at);

/* A record, or a pattern between slashes, that is prepared for comparisons. */
struct dns_spelling {
	const char *text; /* borrowed */
	struct buf data;  /* the canonical form from dns_record_read() */
	bool has_data;
};
/* RECEIVED: TEXT is from a dns_answer, and not from a monitor. The caller clears S->data. */
void dns_spelling_init(
	struct dns_spelling *s, enum dns_record record, const char *text, bool received);
/* Whether RECEIVED matches EXPECTED: they are the same record in any spelling, or EXPECTED is a
 * regular expression that is found in RECEIVED. *LEFT_US is the remaining time for that. */
enum pattern_found dns_record_matches(enum dns_record record, const struct dns_spelling *received,
	const struct dns_spelling *expected, int64_t *left_us);
/* The reason for an RCODE that the monitor does not expect. */
enum reason dns_judge_rcode_reason(int rcode);

#endif
