// SPDX-License-Identifier: MIT
/*
 * The result of one check. A probe's check engine creates it, the link carries it, and the store
 * keeps it. result_clear() (proto/monitor/monitor.h) frees the owned strings; that header also
 * declares the field table.
 */
#ifndef QUORATE_RESULT_H
#define QUORATE_RESULT_H

#include "quorate/id.h"
#include "quorate/list.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"
#include "quorate/seen.h"
#include "quorate/verdict.h"

#include <stdint.h>

/* The duration of each phase, in microseconds. UNSET (-1): the check did not reach the phase. */
struct phases {
	int64_t resolve_us;
	int64_t connect_us;
	int64_t tls_us;
	int64_t first_byte_us; /* from the end of the request's set-up to the first response byte */
	int64_t transfer_us;
	int64_t total_us;
};

/* One step of a redirect chain, the last one included. */
struct hop {
	char *url;
	int64_t status; /* UNSET: no response */
	char *location; /* absolute; NULL: none */
	char *address;  /* "192.0.2.1:443" */
	int64_t total_us;
	struct phases phases;     /* total_us is UNSET */
	int64_t certificate_days; /* UNSET: no TLS */
	char *certificate_subject;
};

/* One executed step of a journey, including a failed one. */
struct step_facts {
	char *name;
	char *url;         /* as the monitor has it, with {{NAME}} for saved values */
	int64_t status;    /* of its last response; UNSET: there was none */
	int64_t redirects; /* followed; UNSET: none */
	int64_t bytes;     /* of the last body as received */
	int64_t total_us;
	struct phases phases; /* of all its requests; total_us is UNSET */
};

/* A request of a page that the browser could not complete. */
struct failed_request {
	char *url;   /* without the query; host:port of a connection that the probe refused */
	char *error; /* "status 404", "not in request.hosts" */
};

/* A header that identifies the server of a failed response, or its request. */
struct response_header {
	char *name, *value;
};

/* A name that a failed or slow check has resolved, with all of its addresses. */
struct resolved_host {
	char *host;
	struct strings addresses;
};

/* One certificate of the chain that a server sent. */
struct chained {
	char *subject, *issuer;
	int64_t not_after_wall_ms;
};

/* The revocation status in a stapled OCSP response (RFC 6066). */
enum ocsp_status : int { OCSP_GOOD, OCSP_REVOKED, OCSP_UNKNOWN, OCSP_INVALID };
extern const char *const ocsp_status_names[]; /* NULL-terminated */
struct ocsp_facts {
	enum ocsp_status status; /* UNSET: none was sent */
	int64_t this_update_wall_ms, next_update_wall_ms;
};

struct certificate {
	char *subject, *issuer,
		*names; /* names: subject alternative names, comma-separated, cut at 512 */
	int64_t not_before_wall_ms, not_after_wall_ms; /* UNSET: no certificate seen */
	/* The expiry of the verified chain, and the subject of the certificate that expires
	 * then. UNSET and NULL: the server's own certificate expires first. */
	int64_t chain_ends_wall_ms;
	char *chain_ends_with;
	int64_t days; /* whole days left of the verified chain at the check, the fewest over all hops; may be
			 negative: see not_after */
	char *key_type, *signature;
	int64_t key_bits;
	int64_t sent;      /* certificates that the server sent; UNSET: none seen */
	struct list chain; /* of struct chained: the first CERT_CHAIN_MAX of them, the server's own
			      one first */
	struct ocsp_facts ocsp;
	char *tls_version, *cipher, *group, *alpn; /* of the connection */
};

/* Returns the earliest expiry of the certificate and its chain. UNSET: no certificate was seen. */
int64_t certificate_ends_wall_ms(const struct certificate *certificate);

/* No certificate was seen. */
#define CERTIFICATE_NONE                                                                           \
	((struct certificate){.not_before_wall_ms = -1,                                            \
		.not_after_wall_ms = -1,                                                           \
		.chain_ends_wall_ms = -1,                                                          \
		.days = -1,                                                                        \
		.key_bits = -1,                                                                    \
		.sent = -1,                                                                        \
		.ocsp = {-1, -1, -1}})

struct ping_facts {
	int64_t sent, received; /* UNSET: no ping check */
	int64_t min_us, avg_us, max_us, stddev_us;
	int64_t jitter_us;  /* mean difference between consecutive round-trip times */
	int64_t duplicates; /* further replies to a packet */
	int64_t strays;     /* replies with an unexpected payload or source */
};
#define PING_NONE ((struct ping_facts){-1, -1, -1, -1, -1, -1, -1, -1, -1})

/* One part of a check: a family with `family: both`, an address with `addresses: all`, or a host
 * with `other_hosts`. */
struct family_finding {
	enum address_family family;
	enum verdict verdict;
	enum reason reason;
	char *detail; /* as the result's */
	char *host;   /* with `other_hosts`; otherwise NULL */
	char *address;
	int64_t total_us;
	int64_t status;
	int64_t certificate_days;
	int64_t sent, received, rtt_us; /* of a ping; UNSET: none */
};

/* The name server's response in a dns check. */
struct dns_facts {
	char *rcode;            /* "NOERROR"; NULL: no dns check, or no response */
	struct strings flags;   /* those that are set: aa tc rd ra ad cd */
	struct strings answers; /* records of the queried type, at most DNS_ANSWERS_MAX */
	int64_t answer_count;   /* the total number of such records */
	int64_t ttl_s;          /* their lowest TTL; UNSET: none */
	char *transport;        /* udp, tcp */
};

/* A value of a program's performance data, as defined by the Monitoring Plugins guidelines. */
struct measure {
	char *name;
	char *unit;               /* s, %, B, c, …; NULL: none */
	double value;             /* NAN: the program could not determine it */
	char *warning, *critical; /* the acceptable ranges; may be NULL */
	double min, max;          /* NAN: not reported */
};

/*
 * The result of one check. The engine sets the identity and the times, the check type the evidence,
 * and check_end() the finding. On its way to the coordinator a result can only lose its vote
 * (verdict NONE, see probe/daemon.c). The coordinator stores it as it is.
 */
struct result {
	/* identity: (probe, boot, sequence) never repeats */
	struct id monitor;
	int64_t monitor_revision;
	int64_t assignment; /* revision of the assignment under which it ran */
	int64_t round;      /* 0: scheduled; else the number of the confirmation round */
	int64_t sequence;   /* from 1 within a boot of the probe */
	struct id boot;     /* zero: the boot of the session that carries it */

	/* Times. The wall time is for display; the time of the vote is received - age -
	 * duration. */
	int64_t started_wall_ms;
	int64_t duration_ms;
	int64_t age_ms; /* from the check's end to the message's sending, on the probe's monotonic
			   clock */

	/* finding */
	enum verdict verdict;
	enum reason reason; /* of the verdict, or of the worst crossed threshold */
	char *detail;       /* one sentence of what was seen; at most RESULT_DETAIL_MAX_BYTES */
	enum severity severity[THRESHOLD_COUNT]; /* of each threshold; NONE: not crossed or not
					  judged */

	/* evidence */
	struct phases phases;
	char *address;     /* the address actually connected to: "192.0.2.1:443"; NULL: none */
	char *reported_by; /* the sender of the ICMP error with which the check failed; may be NULL */
	char *forbidden;   /* the address of a name that the probe may not contact; may be NULL */
	int64_t status;
	int64_t bytes; /* of the body as received */
	/* Of the body after decompression. UNSET: compression was neither requested nor undone, or the body is invalid. */
	int64_t decoded_bytes;
	double value;       /* the number extracted from the body; NAN: none */
	char *http_version; /* the version used, unless it is "1.1"; may be NULL */
	char *body_excerpt; /* of a failed content check; at most BODY_EXCERPT_MAX_BYTES of UTF-8 */
	struct seen_value seen; /* with expect.same */
	struct certificate certificate;
	struct ping_facts ping;
	struct dns_facts dns;
	struct list measures;         /* of struct measure: of a program */
	struct list hops;             /* of struct hop; of a journey: those of the failed step */
	struct list steps;            /* of struct step_facts */
	struct list failed_requests;  /* of struct failed_request: the first ones of a browser */
	struct list response_headers; /* of struct response_header */
	struct list resolved;         /* of struct resolved_host */
	struct list families;  /* of struct family_finding: with family "both", IPv4 and IPv6 */
	struct list addresses; /* of struct family_finding: each address, or each host */
	int64_t addresses_left_out; /* beyond ADDRESSES_MAX */
	int64_t loop_lag_us;        /* the probe's own lag when the check ended */
};

/* The response time: the average round trip of a ping, else the time of the whole check. UNSET: a
 * ping got no reply, or the check did not begin. */
int64_t result_response_us(const struct result *r);

#endif
