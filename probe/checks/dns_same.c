// SPDX-License-Identifier: MIT
#include "probe/checks/dns_same.h"

#include "probe/engine/same.h"
#include "proto/base/mem.h"
#include "proto/monitor/dns_record.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* more than the text of a 64 KiB message needs, unless the message is crafted */
#define ALL_MAX_BYTES (1 << 20)

/* Resolvers may change the case of names (RFC 4343). The case of other texts matters. */
static char *normalize_record_case(enum dns_record record, const char *text)
{
	const char *fields = dns_record_forms[record].fields;
	bool only_names = fields[strspn(fields, "24dn")] == '\0';
	char *copy = mem_strdup(text);

	for (char *c = copy; only_names && *c != '\0'; c++)
		*c = (char)tolower((unsigned char)*c);
	return copy;
}

static int by_text(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

void dns_same_record(struct check *check, enum dns_record record, const struct dns_answer *a)
{
	char *sorted[DNS_RECORDS_MAX], rcode[DNS_RCODE_SIZE];
	size_t n = a->records.n;
	bool fits = n == a->n_records;
	struct buf all;

	if (a->n_records == 0) {
		dns_rcode_name(a->rcode == 0 ? DNS_NODATA : a->rcode, rcode);
		same_record(check, rcode, strlen(rcode));
		return;
	}
	for (size_t i = 0; i < n; i++)
		sorted[i] = normalize_record_case(record, a->records.item[i]);
	qsort(sorted, n, sizeof(*sorted), by_text);
	buf_init(&all, ALL_MAX_BYTES);
	for (size_t i = 0; i < n; i++) {
		fits = fits && buf_printf(&all, "%s%s", i > 0 ? ", " : "", sorted[i]) == 0;
		free(sorted[i]);
	}
	if (fits)
		same_record(check, buf_text(&all), all.size_bytes);
	else
		same_record_unavailable(check, "the response has too many records");
	buf_clear(&all);
}
