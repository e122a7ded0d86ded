// SPDX-License-Identifier: MIT
/* The metrics about each monitor, and about each of its probes. */
#include "coordinator/api/metrics/scrape.h"

#include "coordinator/api/hidden_keys.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/monitor.h"
#include "proto/schema/text_writer.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

/* ---- labels */

static void add_bytes(struct scrape *s, const char *text, size_t size_bytes)
{
	struct text_writer writer = {.out = &s->labels};

	text_writer_put(&writer, text, size_bytes);
	s->overflow |= writer.full;
}

static size_t labels_bytes(const struct scrape *s)
{
	return s->labels.size_bytes - s->newest;
}

/* Begins a new set of labels with the first KEPT_BYTES of the previous one. */
static void begin_labels(struct scrape *s, size_t kept_bytes)
{
	size_t previous = s->newest;

	s->newest = s->labels.size_bytes;
	buf_expect(&s->labels, kept_bytes); /* so the source does not move */
	if (kept_bytes > 0 && !s->overflow)
		add_bytes(s, s->labels.data + previous, kept_bytes);
}

/* Extends the newest set. START is the text before VALUE, with the opening quote. */
static void add_label(struct scrape *s, const char *start, const char *value)
{
	add_bytes(s, start, strlen(start));
	for (size_t n; value[n = strcspn(value, "\\\"\n")]; value += n + 1) {
		add_bytes(s, value, n);
		add_bytes(s, "\\", 1);
		add_bytes(s, value[n] == '\n' ? "n" : value + n, 1);
	}
	add_bytes(s, value, strlen(value));
	add_bytes(s, "\"", 1);
}

/* Adds ,label_NAME="VALUE", unless another label has that name already: Prometheus accepts fewer
 * characters. */
static void add_own_label(struct scrape *s, const struct pair *pair)
{
	char *start = mem_printf(",label_%s=\"", pair->name);

	for (char *c = start + 1; c[2]; c++)
		*c = isalnum((unsigned char)*c) ? *c : '_';
	if (!s->overflow &&
		!memmem(s->labels.data + s->newest, labels_bytes(s), start, strlen(start) - 1))
		add_label(s, start, pair->value);
	free(start);
}

/* Begins a set with what all samples of M have: its name, its organization if that is a customer's,
 * and its CHOSEN labels. */
static void begin_identity(struct scrape *s, const struct monitor *m, const struct strings *chosen)
{
	begin_labels(s, 0);
	add_label(s, "monitor=\"", m->name);
	if (strcmp(m->organization, ORGANIZATION_DEFAULT) != 0)
		add_label(s, ",organization=\"", m->organization);
	for (size_t i = 0; i < chosen->n; i++)
		for (size_t k = 0; k < m->labels.n; k++)
			if (strcmp(m->labels.item[k].name, chosen->item[i]) == 0)
				add_own_label(s, &m->labels.item[k]);
}

/* ---- samples */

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

/* Adds a sample with the newest set of labels. */
static void add(struct scrape *s, enum family f, uint32_t extra, double value)
{
	const struct sample one = {
		(uint32_t)s->newest, labels_bytes(s) & 0x3fffff, extra & 0x3ff, value};
	struct text_writer writer = {.out = &s->samples[f]};

	s->series += f == FAMILY_STATE ? STATE_MAINTENANCE + 1 : 1;
	text_writer_put(&writer, (const char *)&one, sizeof(one));
	s->overflow |= writer.full || one.labels_bytes != labels_bytes(s);
}

/* EXTRA holds further labels, begins with a comma, and is a constant; "": there are none. */
static void add_value(struct scrape *s, enum family f, const char *extra, double value)
{
	add(s, f, find_extra(s, extra), value);
}

/* ---- one result */

/* Adds a sample with VALUE divided by DIVISOR, or nothing when VALUE is UNSET. */
static void sample(
	struct scrape *s, enum family f, const char *extra, int64_t value, double divisor)
{
	if (value != UNSET)
		add_value(s, f, extra, (double)value / divisor);
}

/* Of the certificate that ends first, which may be another one of its chain. */
static void certificate_sample(struct scrape *s, const struct result *r)
{
	int64_t wall_ms = certificate_ends_wall_ms(&r->certificate);
	int severity = r->severity[THRESHOLD_CERTIFICATE];

	if (wall_ms != UNSET)
		sample(s, FAMILY_CERTIFICATE, "", wall_ms - wall_ms % 1000, 1000);
	if (severity == SEVERITY_WARNING || severity == SEVERITY_CRITICAL)
		add_value(s, FAMILY_CERTIFICATE_SEVERITY, "", severity == SEVERITY_WARNING ? 1 : 2);
}

static void connection_samples(struct scrape *s, const struct result *r)
{
	static const char *const versions[][2] = {{"TLSv1", ",version=\"TLS 1.0\""},
		{"TLSv1.1", ",version=\"TLS 1.1\""}, {"TLSv1.2", ",version=\"TLS 1.2\""},
		{"TLSv1.3", ",version=\"TLS 1.3\""}};
	const char *version = r->certificate.tls_version;

	if (r->address) /* it may have a port, so only two colons mean IPv6 */
		add_value(s, FAMILY_IP_PROTOCOL, "",
			strchr(r->address, ':') != strrchr(r->address, ':') ? 6 : 4);
	for (size_t i = 0; version && i < ARRAY_LEN(versions); i++)
		if (strcmp(version, versions[i][0]) == 0)
			add_value(s, FAMILY_TLS_VERSION, versions[i][1], 1);
}

static void seen_sample(struct scrape *s, const struct result *r)
{
	double first = 0;

	for (int i = 0; i < 4; i++)
		first = 256 * first + r->seen.hash.byte[i];
	if (seen_hash_is_set(&r->seen.hash))
		add_value(s, FAMILY_SEEN_HASH, "", first);
}

static void response_samples(struct scrape *s, const struct result *r)
{
	const struct hop *hops = r->hops.item;
	size_t redirects = r->hops.n > 0 ? r->hops.n - 1 : 0;
	const char *url = r->hops.n > 0 ? hops[redirects].url : NULL;

	sample(s, FAMILY_HTTP_STATUS, "", r->status, 1);
	add_value(
		s, FAMILY_HTTP_VERSION, "", r->http_version ? strtod(r->http_version, NULL) : 1.1);
	add_value(s, FAMILY_HTTP_REDIRECTS, "", (double)redirects);
	add_value(s, FAMILY_HTTP_SSL, "", url ? url_is_https(url) : r->phases.tls_us != UNSET);
}

static void http_samples(struct scrape *s, const struct result *r)
{
	const struct phases *p = &r->phases;

	sample(s, FAMILY_HTTP_DURATION, ",phase=\"resolve\"", p->resolve_us, 1e6);
	sample(s, FAMILY_HTTP_DURATION, ",phase=\"connect\"", p->connect_us, 1e6);
	sample(s, FAMILY_HTTP_DURATION, ",phase=\"tls\"", p->tls_us, 1e6);
	sample(s, FAMILY_HTTP_DURATION, ",phase=\"processing\"", p->first_byte_us, 1e6);
	sample(s, FAMILY_HTTP_DURATION, ",phase=\"transfer\"", p->transfer_us, 1e6);
	if (r->status != UNSET)
		response_samples(s, r);
	if (!isnan(r->value))
		add_value(s, FAMILY_VALUE, "", r->value);
}

static void ping_samples(struct scrape *s, const struct result *r)
{
	int64_t sent = r->ping.sent, received = r->ping.received > 0 ? r->ping.received : 0;

	sample(s, FAMILY_ICMP_DURATION, ",phase=\"rtt\"", r->ping.avg_us, 1e6);
	if (sent > 0)
		add_value(s, FAMILY_LOSS, "",
			round((double)(sent - received) / (double)sent * 1e6) / 1e6);
}

static void dns_samples(struct scrape *s, const struct result *r)
{
	const struct phases *p = &r->phases;

	sample(s, FAMILY_DNS_DURATION, ",phase=\"resolve\"", p->resolve_us, 1e6);
	sample(s, FAMILY_DNS_DURATION, ",phase=\"connect\"", p->connect_us, 1e6);
	sample(s, FAMILY_DNS_DURATION, ",phase=\"request\"", p->first_byte_us, 1e6);
	add_value(s, FAMILY_DNS_ANSWERED, "", r->dns.rcode != NULL);
	sample(s, FAMILY_DNS_ANSWERS, "", r->dns.answer_count, 1);
}

/* Names of measures come from programs, so each has labels of its own. */
static void program_samples(struct scrape *s, const struct result *r)
{
	const struct measure *measures = r->measures.item;
	size_t common_bytes = labels_bytes(s);

	for (size_t i = 0; i < r->measures.n; i++) {
		const struct measure *one = &measures[i];
		if (isnan(one->value))
			continue;
		begin_labels(s, common_bytes);
		add_label(s, ",name=\"", one->name);
		add_label(s, ",unit=\"", one->unit ? one->unit : "");
		add_value(s, FAMILY_MEASURE, "", one->value);
	}
}

/* The monitor whose results are added. */
struct subject {
	struct scrape *s;
	const struct monitor *m;
	size_t identity_bytes; /* each of its sets of labels begins with these */
};

static void result_samples(void *arg, const char *probe, const char *region, const struct result *r)
{
	static void (*const samples_of[METRICS_GROUP_COUNT])(
		struct scrape *, const struct result *r) = {
		[METRICS_HTTP] = http_samples,
		[METRICS_PING] = ping_samples,
		[METRICS_DNS] = dns_samples,
		[METRICS_PROGRAM] = program_samples,
	};
	const struct subject *of = arg;
	enum check_kind type = of->m->type;
	struct scrape *s = of->s;

	begin_labels(s, of->identity_bytes);
	add_label(s, ",probe=\"", probe);
	add_label(s, ",region=\"", region);
	if (r->verdict != UNSET && r->verdict != VERDICT_NONE)
		add_value(s, FAMILY_SUCCESS, "", r->verdict != VERDICT_DOWN);
	if (r->reason >= 0 && r->reason < REASON_COUNT)
		add(s, FAMILY_REASON, (uint32_t)r->reason, 0);
	/* Most of a ping check's duration is the pauses between its packets, so the round trip is
	 * used. */
	sample(s, FAMILY_DURATION, "",
		r->ping.avg_us != UNSET ? r->ping.avg_us : r->phases.total_us, 1e6);
	sample(s, FAMILY_DNS, "", r->phases.resolve_us, 1e6);
	certificate_sample(s, r);
	connection_samples(s, r);
	seen_sample(s, r);
	/* With compression, `bytes` is the wrong size, also if an older probe reports no other. */
	bool is_plain = r->decoded_bytes == UNSET && !of->m->request->compression;
	if (check_traits(type)->one_response)
		sample(s, FAMILY_HTTP_BODY, "", is_plain ? r->bytes : r->decoded_bytes, 1);
	if (samples_of[check_traits(type)->metrics])
		samples_of[check_traits(type)->metrics](s, r);
}

void metrics_add_monitor(struct scrape *s, const struct monitor *m)
{
	struct coordinator *c = s->r->coordinator;
	int64_t since_wall_ms;
	enum monitor_state now = verdicts_state(c->verdicts, &m->id, &since_wall_ms);

	begin_identity(s, shown_monitor(m), &c->conf.metrics.labels);
	struct subject subject = {s, m, labels_bytes(s)};

	add_label(s, ",service=\"", m->service ? m->service : "");
	for (size_t i = 0; i < m->labels.n; i++)
		add_own_label(s, &shown_monitor(m)->labels.item[i]);
	add_value(s, FAMILY_INFO, "", 1);
	begin_labels(s, subject.identity_bytes);
	add_label(s, ",type=\"", check_kind_names[m->type]);
	add_value(s, FAMILY_STATE, "", now);
	if (s->series < c->conf.metrics.series)
		verdicts_each_result(c->verdicts, &m->id, result_samples, &subject);
	else
		s->reduced++;
}
