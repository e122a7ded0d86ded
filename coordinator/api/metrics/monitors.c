// SPDX-License-Identifier: MIT
/* The metrics about each monitor, and about each of its probes. */
#include "coordinator/api/metrics/labels.h"
#include "coordinator/api/metrics/scrape.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

static void add_text(struct scrape *s, const char *text)
{
	if (buf_add(&s->labels, text, strlen(text)) == -1)
		s->overflow = true;
}

/* Begins a new set of labels with TEXT. Returns its place, for the samples that have these labels. */
static uint32_t begin_labels(struct scrape *s, const char *text)
{
	if (buf_add(&s->labels, "", 1) == -1) /* ends the previous set */
		s->overflow = true;
	uint32_t place = (uint32_t)s->labels.size_bytes;

	add_text(s, text);
	return place;
}

/* Extends the newest set. START is the text before VALUE, with the opening quote. */
static void add_label(struct scrape *s, const char *start, const char *value)
{
	char *escaped = metrics_label(value);

	add_text(s, start);
	add_text(s, escaped);
	add_text(s, "\"");
	free(escaped);
}

static uint32_t find_extra(struct scrape *s, const char *extra)
{
	int i = 0;

	for (int k = 0; k < s->n_extras; k++)
		if (s->extras[k] == extra)
			return (uint32_t)k;
	while (i < s->n_extras && strcmp(s->extras[i], extra) != 0)
		i++;
	ensure(i < EXTRAS_MAX);
	s->extras[i] = extra;
	s->n_extras += i == s->n_extras;
	return (uint32_t)i;
}

static void add(struct scrape *s, enum family f, const struct sample *one)
{
	s->series += f == FAMILY_STATE ? STATE_MAINTENANCE + 1 : 1;
	if (buf_add(&s->samples[f], one, sizeof(*one)) == -1)
		s->overflow = true;
}

/* EXTRA holds further labels, begins with a comma, and is a constant; "": there are none. */
static void add_value(
	struct scrape *s, enum family f, uint32_t labels, const char *extra, double value)
{
	const struct sample one = {.labels = labels, .extra = find_extra(s, extra), .value = value};

	add(s, f, &one);
}

/* ---- one result */

/* Adds a sample with VALUE divided by DIVISOR, or nothing when VALUE is UNSET. */
static void sample(struct scrape *s, enum family f, uint32_t labels, const char *extra,
	int64_t value, double divisor)
{
	if (value != UNSET)
		add_value(s, f, labels, extra, (double)value / divisor);
}

/* Of the certificate that ends first, which may be another one of its chain. */
static void certificate_sample(struct scrape *s, uint32_t labels, const struct result *r)
{
	int64_t wall_ms = certificate_ends_wall_ms(&r->certificate);

	if (wall_ms != UNSET)
		sample(s, FAMILY_CERTIFICATE, labels, "", wall_ms - wall_ms % 1000, 1000);
}

static void connection_samples(struct scrape *s, uint32_t labels, const struct result *r)
{
	static const char *const versions[][2] = {{"TLSv1", ",version=\"TLS 1.0\""},
		{"TLSv1.1", ",version=\"TLS 1.1\""}, {"TLSv1.2", ",version=\"TLS 1.2\""},
		{"TLSv1.3", ",version=\"TLS 1.3\""}};
	const char *version = r->certificate.tls_version;

	if (r->address) /* it may have a port, so only two colons mean IPv6 */
		add_value(s, FAMILY_IP_PROTOCOL, labels, "",
			strchr(r->address, ':') != strrchr(r->address, ':') ? 6 : 4);
	for (size_t i = 0; version && i < ARRAY_LEN(versions); i++)
		if (strcmp(version, versions[i][0]) == 0)
			add_value(s, FAMILY_TLS_VERSION, labels, versions[i][1], 1);
}

static void seen_sample(struct scrape *s, uint32_t labels, const struct result *r)
{
	double first = 0;

	for (int i = 0; i < 4; i++)
		first = 256 * first + r->seen.hash.byte[i];
	if (seen_hash_is_set(&r->seen.hash))
		add_value(s, FAMILY_SEEN_HASH, labels, "", first);
}

static void response_samples(struct scrape *s, uint32_t labels, const struct result *r)
{
	const struct hop *hops = r->hops.item;
	size_t redirects = r->hops.n > 0 ? r->hops.n - 1 : 0;
	const char *url = r->hops.n > 0 ? hops[redirects].url : NULL;

	sample(s, FAMILY_HTTP_STATUS, labels, "", r->status, 1);
	add_value(s, FAMILY_HTTP_VERSION, labels, "",
		r->http_version ? strtod(r->http_version, NULL) : 1.1);
	add_value(s, FAMILY_HTTP_REDIRECTS, labels, "", (double)redirects);
	add_value(s, FAMILY_HTTP_SSL, labels, "",
		url ? url_is_https(url) : r->phases.tls_us != UNSET);
}

static void http_samples(struct scrape *s, uint32_t labels, const struct result *r)
{
	const struct phases *p = &r->phases;

	sample(s, FAMILY_HTTP_DURATION, labels, ",phase=\"resolve\"", p->resolve_us, 1e6);
	sample(s, FAMILY_HTTP_DURATION, labels, ",phase=\"connect\"", p->connect_us, 1e6);
	sample(s, FAMILY_HTTP_DURATION, labels, ",phase=\"tls\"", p->tls_us, 1e6);
	sample(s, FAMILY_HTTP_DURATION, labels, ",phase=\"processing\"", p->first_byte_us, 1e6);
	sample(s, FAMILY_HTTP_DURATION, labels, ",phase=\"transfer\"", p->transfer_us, 1e6);
	if (r->status != UNSET)
		response_samples(s, labels, r);
	if (!isnan(r->value))
		add_value(s, FAMILY_VALUE, labels, "", r->value);
}

static void ping_samples(struct scrape *s, uint32_t labels, const struct result *r)
{
	int64_t sent = r->ping.sent, received = r->ping.received > 0 ? r->ping.received : 0;

	sample(s, FAMILY_ICMP_DURATION, labels, ",phase=\"rtt\"", r->ping.avg_us, 1e6);
	if (sent > 0)
		add_value(s, FAMILY_LOSS, labels, "",
			round((double)(sent - received) / (double)sent * 1e6) / 1e6);
}

static void dns_samples(struct scrape *s, uint32_t labels, const struct result *r)
{
	const struct phases *p = &r->phases;

	sample(s, FAMILY_DNS_DURATION, labels, ",phase=\"resolve\"", p->resolve_us, 1e6);
	sample(s, FAMILY_DNS_DURATION, labels, ",phase=\"connect\"", p->connect_us, 1e6);
	sample(s, FAMILY_DNS_DURATION, labels, ",phase=\"request\"", p->first_byte_us, 1e6);
	add_value(s, FAMILY_DNS_ANSWERED, labels, "", r->dns.rcode != NULL);
	sample(s, FAMILY_DNS_ANSWERS, labels, "", r->dns.answer_count, 1);
}

/* Names of measures come from programs, so each has labels of its own. */
static void program_samples(struct scrape *s, uint32_t labels, const struct result *r)
{
	const struct measure *measures = r->measures.item;

	for (size_t i = 0; i < r->measures.n; i++) {
		const struct measure *one = &measures[i];
		if (isnan(one->value))
			continue;
		char *before =
			mem_strdup(s->labels.data + labels); /* the labels move when they grow */
		uint32_t own = begin_labels(s, before);
		add_label(s, ",name=\"", one->name);
		add_label(s, ",unit=\"", one->unit ? one->unit : "");
		add_value(s, FAMILY_MEASURE, own, "", one->value);
		free(before);
	}
}

/* The monitor whose results are added. */
struct subject {
	struct scrape *s;
	const struct monitor *m;
	const char *identity;
};

static void result_samples(void *arg, const char *probe, const char *region, const struct result *r)
{
	static void (*const samples_of[METRICS_GROUP_COUNT])(
		struct scrape *, uint32_t labels, const struct result *r) = {
		[METRICS_HTTP] = http_samples,
		[METRICS_PING] = ping_samples,
		[METRICS_DNS] = dns_samples,
		[METRICS_PROGRAM] = program_samples,
	};
	const struct subject *of = arg;
	enum check_kind type = of->m->type;
	struct scrape *s = of->s;
	uint32_t labels = begin_labels(s, of->identity);

	add_label(s, ",probe=\"", probe);
	add_label(s, ",region=\"", region);
	if (s->overflow)
		return;
	if (r->verdict != UNSET && r->verdict != VERDICT_NONE)
		add_value(s, FAMILY_SUCCESS, labels, "", r->verdict != VERDICT_DOWN);
	if (r->reason >= 0 && r->reason < REASON_COUNT)
		add(s, FAMILY_REASON,
			&(struct sample){.labels = labels, .extra = (uint32_t)r->reason});
	/* Most of a ping check's duration is the pauses between its packets, so the round trip is used. */
	sample(s, FAMILY_DURATION, labels, "",
		r->ping.avg_us != UNSET ? r->ping.avg_us : r->phases.total_us, 1e6);
	sample(s, FAMILY_DNS, labels, "", r->phases.resolve_us, 1e6);
	certificate_sample(s, labels, r);
	connection_samples(s, labels, r);
	seen_sample(s, labels, r);
	if (check_traits(type)->one_response &&
		!of->m->request.compression) /* a result has the size as received */
		sample(s, FAMILY_HTTP_BODY, labels, "", r->bytes, 1);
	if (samples_of[check_traits(type)->metrics])
		samples_of[check_traits(type)->metrics](s, labels, r);
}

void metrics_add_monitor(struct scrape *s, const struct monitor *m)
{
	struct coordinator *c = s->r->coordinator;
	int64_t since_wall_ms;
	enum monitor_state now = verdicts_state(c->verdicts, &m->id, &since_wall_ms);
	char *identity = metrics_identity(m, &c->conf.metrics.labels);
	char *info = metrics_info(m, identity);

	add_value(s, FAMILY_INFO, begin_labels(s, info), "", 1);
	add_value(s, FAMILY_STATE, begin_labels(s, identity), "", now);
	add_label(s, ",type=\"", check_kind_names[m->type]);
	if (s->series < c->conf.metrics.series)
		verdicts_each_result(
			c->verdicts, &m->id, result_samples, &(struct subject){s, m, identity});
	else
		s->reduced++;
	free(identity);
	free(info);
}
