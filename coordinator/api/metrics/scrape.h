// SPDX-License-Identifier: MIT
/*
 * One answer to GET /metrics while it is written. All samples of a metric have to stand together, but the monitors are
 * looked at one by one. So the samples are collected first, as numbers, and become text family by family, as fast as
 * the client reads it.
 */
#ifndef QUORATE_API_METRICS_SCRAPE_H
#define QUORATE_API_METRICS_SCRAPE_H

#include "coordinator/api/handlers.h"

#include "proto/base/buf.h"
#include "proto/base/chore.h"

#define FAMILY_MAX_BYTES ((size_t)512 * 1024 * 1024)
#define EXTRAS_MAX       16 /* different further labels, such as phase="connect" */

/* The families that have a sample per monitor, or per monitor and probe. */
#define FAMILIES(X)                                                                                \
	X(INFO, "quorate_monitor_info", "gauge",                                                   \
		"1 for the organization, service and labels of the monitor, to join others with")  \
	X(STATE, "quorate_monitor_state", "gauge", "1 for the state that the monitor is in")       \
	X(SUCCESS, "probe_success", "gauge", "Whether the newest check of this probe succeeded")   \
	X(DURATION, "probe_duration_seconds", "gauge",                                             \
		"How long the newest check took; of an answered ping, the round trip")             \
	X(DNS, "probe_dns_lookup_time_seconds", "gauge", "Time taken for the name lookup")         \
	X(HTTP_DURATION, "probe_http_duration_seconds", "gauge",                                   \
		"Duration of the HTTP request by phase")                                           \
	X(HTTP_STATUS, "probe_http_status_code", "gauge", "Response HTTP status code")             \
	X(HTTP_VERSION, "probe_http_version", "gauge", "Version of HTTP of the response")          \
	X(HTTP_SSL, "probe_http_ssl", "gauge", "Whether TLS was used for the final request")       \
	X(HTTP_REDIRECTS, "probe_http_redirects", "gauge",                                         \
		"Number of redirects that were followed")                                          \
	X(HTTP_BODY, "probe_http_uncompressed_body_length", "gauge",                               \
		"Bytes of the response body after decompression")                                  \
	X(IP_PROTOCOL, "probe_ip_protocol", "gauge", "Version of IP that was used: 4 or 6")        \
	X(TLS_VERSION, "probe_tls_version_info", "gauge",                                          \
		"1 for the version of TLS that was used")                                          \
	X(VALUE, "quorate_value", "gauge", "The number that the body of the newest check told")    \
	X(MEASURE, "quorate_program_value", "gauge",                                               \
		"What the program, or the ntp check, measured last, by name and unit")             \
	X(CERTIFICATE, "probe_ssl_earliest_cert_expiry", "gauge",                                  \
		"Earliest certificate expiry in Unix time")                                        \
	X(ICMP_DURATION, "probe_icmp_duration_seconds", "gauge", "Duration of the ping by phase")  \
	X(REASON, "quorate_check_reason", "gauge",                                                 \
		"1 for the reason of this probe's newest check, and its class")                    \
	X(DNS_DURATION, "probe_dns_duration_seconds", "gauge",                                     \
		"Duration of the DNS request by phase")                                            \
	X(DNS_ANSWERED, "probe_dns_query_succeeded", "gauge",                                      \
		"Whether the name server answered the question")                                   \
	X(DNS_ANSWERS, "probe_dns_answer_rrs", "gauge",                                            \
		"Number of records of the wanted kind in the answer")                              \
	X(LOSS, "quorate_ping_loss_ratio", "gauge",                                                \
		"Pings of the newest check that were not answered")

enum family {
#define FAMILY_ENUM(e, name, type, help) FAMILY_##e,
	FAMILIES(FAMILY_ENUM)
#undef FAMILY_ENUM
		FAMILY_COUNT
};

struct sample {
	uint32_t labels; /* place in scrape.labels */
	uint32_t extra;  /* of REASON: the reason; of others: place in scrape.extras */
	double value;
};

struct scrape {
	struct api_request *r;
	struct chore chore;
	struct timer wait; /* for a slow reader */
	struct id last;    /* the monitor that was done last */
	bool overflow;
	int64_t series; /* so far, about monitors */
	int64_t reduced; /* monitors that have no metrics of their checks, since there were too many series */
	struct buf labels;                /* texts, each with a NUL */
	struct buf samples[FAMILY_COUNT]; /* of struct sample */
	const char *extras[EXTRAS_MAX];
	int n_extras;
	struct buf out; /* text that was not sent yet */
	bool in_parts;  /* some of it was sent */
	int family;     /* the one that is being written … */
	size_t written; /* … and how many of its samples are */
};

/* Adds a line to the text. */
void metrics_put(struct scrape *s, const char *format, ...) PRINTF_LIKE(2, 3);
/* Collects what there is to say of M. */
void metrics_add_monitor(struct scrape *s, const struct monitor *m);
/* Adds the lines of the next samples to the text, until it has ENOUGH_BYTES. Returns false when there are no more. */
bool metrics_write_samples(struct scrape *s, size_t enough_bytes);

#endif
