// SPDX-License-Identifier: MIT
/*
 * Determines from the anchors whether this probe's own network works. Pure functions, without any
 * I/O.
 *
 * Each address family is judged by its own anchors. With three of them or more it fails when fewer
 * than two thirds respond. With fewer it is not judged, so that a single anchor cannot stop the
 * probe. An anchor whose name could not be looked up counts against the network only if the anchors
 * that are addresses do not respond either. The resolver is judged by the anchors that are names:
 * with two or more it fails when none could be looked up.
 */
#ifndef QUORATE_PROBE_SELF_TEST_H
#define QUORATE_PROBE_SELF_TEST_H

#include "proto/messages.h"
#include "quorate/monitor.h"
#include "quorate/result.h"

#define ANCHORS_MAX        24
#define ANCHORS_MIN        3 /* anchors needed to judge an address family */
#define NAMES_MIN          2 /* different names needed to judge the resolver */
#define SELF_TEST_IPV4     0
#define SELF_TEST_IPV6     1
#define SELF_TEST_RESOLVER 2
#define SELF_TEST_PARTS    3

enum seen {
	SEEN_NOT,     /* not yet checked, or the probe could not check it */
	SEEN_ANSWER,  /* it responded */
	SEEN_SILENCE, /* it did not respond */
	SEEN_NO_NAME  /* its name could not be looked up */
};

/* What one round has shown of one anchor. */
struct seen_anchor {
	int family;       /* SELF_TEST_IPV4, SELF_TEST_IPV6 */
	const char *name; /* the host name, borrowed; NULL: the anchor is an address */
	enum seen seen;
};

/* One part of the self-test: an address family, or the resolver. */
struct self_part {
	enum self_test state;
	/* Results of checks that began earlier do not count; INT64_MIN: all count. */
	int64_t trusted_from_ms;
	/* For messages: how many anchors responded, and how many were checked, in the last
	 * judged round. */
	int answer, asked;
};

struct self_test_state {
	struct self_part part[SELF_TEST_PARTS];
};
#define SELF_TEST_NEW                                                                              \
	((struct self_test_state){                                                                 \
		.part = {{.trusted_from_ms = INT64_MIN}, {.trusted_from_ms = INT64_MIN},           \
			{.trusted_from_ms = INT64_MIN}}})
extern const char *const self_part_names[]; /* IPv4 IPv6 resolver */

/* Classifies R, the result of an anchor's check. IS_NAME: the anchor's host is a name. */
enum seen self_test_classify(const struct result *r, bool is_name);
/* Whether N anchors are enough to judge PART. */
bool self_test_has_enough_anchors(int part, const struct seen_anchor *anchor, int n);
/* Whether every judged part is healthy, whatever the missing anchors of this round will show. */
bool self_test_decided(const struct seen_anchor *anchor, int n);
/* Judges the round that began at BEGAN_AT_MS. Returns whether the state of any part has changed. */
bool self_test_round(
	struct self_test_state *s, const struct seen_anchor *anchor, int n, int64_t began_at_ms);
/* The worst state of all parts. */
enum self_test self_test_worst(const struct self_test_state *s);
/* Whether R, the result of a check of M, is a vote that a fault of this probe's resolver could
 * explain. */
bool self_test_suspects_resolver(const struct monitor *m, const struct result *r);
/* The reason of that lookup, which may be of one host among several; REASON_OK: there is none. */
enum reason self_test_failed_lookup(const struct monitor *m, const struct result *r);
/* Returns the failed part that invalidates R as a vote, or -1 if R counts. R is the result of a
 * check of M that began at BEGAN_AT_MS. */
int self_test_invalidating_part(const struct self_test_state *s, const struct monitor *m,
	const struct result *r, int64_t began_at_ms);

#endif
