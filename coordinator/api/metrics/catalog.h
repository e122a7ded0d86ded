// SPDX-License-Identifier: MIT
/* All metrics. The HELP and TYPE lines of a scrape and docs/reference/metrics.md are generated from
 * these tables. */
#ifndef QUORATE_API_METRICS_CATALOG_H
#define QUORATE_API_METRICS_CATALOG_H

struct metric {
	const char *name, *type;
	const char *labels; /* those that every sample has, separated by spaces */
	const char *help;
};

/* The metrics that have a sample per monitor, or per monitor and probe. */
enum family {
	FAMILY_INFO,
	FAMILY_STATE,
	FAMILY_SUCCESS,
	FAMILY_DURATION,
	FAMILY_DNS,
	FAMILY_HTTP_DURATION,
	FAMILY_HTTP_STATUS,
	FAMILY_HTTP_VERSION,
	FAMILY_HTTP_SSL,
	FAMILY_HTTP_REDIRECTS,
	FAMILY_HTTP_BODY,
	FAMILY_IP_PROTOCOL,
	FAMILY_TLS_VERSION,
	FAMILY_VALUE,
	FAMILY_SEEN_HASH,
	FAMILY_MEASURE,
	FAMILY_CERTIFICATE,
	FAMILY_CERTIFICATE_SEVERITY,
	FAMILY_ICMP_DURATION,
	FAMILY_REASON,
	FAMILY_DNS_DURATION,
	FAMILY_DNS_ANSWERED,
	FAMILY_DNS_ANSWERS,
	FAMILY_LOSS,
	FAMILY_COUNT
};
extern const struct metric metric_families[FAMILY_COUNT];

/* The metrics about the coordinator itself. The last row is {0}. */
extern const struct metric coordinator_metrics[];
/* The row of NAME, which must exist. */
const struct metric *coordinator_metric(const char *name);

#endif
