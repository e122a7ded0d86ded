// SPDX-License-Identifier: MIT
#include "coordinator/explain/redirect_notice.h"

#include "coordinator/core/quorum.h"
#include "proto/base/i18n.h"
#include "proto/base/member.h"
#include "proto/monitor/domain.h"
#include "proto/monitor/host_list.h"
#include "proto/monitor/redirects.h"

#include <string.h>
#include <strings.h>

/* An address, or a name such as "localhost", is a site of its own. */
static const char *site_of(const char *host)
{
	const char *domain = domain_registrable(host);

	return domain ? domain : host;
}

static bool is_listed(const struct strings *patterns, const char *host)
{
	for (size_t i = 0; i < patterns->n; i++)
		if (host_matches(patterns->item[i], host))
			return true;
	return false;
}

static json_t *foreign(const struct monitor *m, const json_t *finding)
{
	const json_t *hops = json_object_get(finding, "hops");
	char first[URL_HOST_SIZE], last[URL_HOST_SIZE];

	if (json_array_size(hops) < 2)
		return NULL;
	url_host(member_text_or_empty(json_array_get(hops, 0), "url"), first);
	url_host(
		member_text_or_empty(json_array_get(hops, json_array_size(hops) - 1), "url"), last);
	if (strcmp(site_of(first), site_of(last)) == 0 ||
		is_listed(&m->expect->foreign_hosts, last) ||
		is_listed(&m->request->credential_hosts, last))
		return NULL;
	return json_pack("{s:s, s:o}", "host", last, "words",
		json_sprintf(
			tr("the target redirects to another site, so a page of %s is checked instead; "
			   "if that is intended, list the hosts that redirects may lead to in expect.foreign_hosts"),
			last));
}

/* The hops have the URLs that were requested, so one that HSTS has changed to https does not
 * count. */
static json_t *insecure(const struct monitor *m UNUSED, const json_t *finding)
{
	const json_t *hops = json_object_get(finding, "hops");
	char host[URL_HOST_SIZE];

	for (size_t i = 1; i < json_array_size(hops); i++) {
		const char *url = member_text(json_array_get(hops, i), "url");

		if (!url_is_https(member_text(json_array_get(hops, i - 1), "url")) ||
			!url_scheme_is(url, "http"))
			continue;
		url_host(url, host);
		return json_pack("{s:s, s:o}", "host", host, "words",
			json_sprintf(
				tr("the target redirects from https to plain http at %s, where others can read and change the traffic; "
				   "to count that as an outage, turn off expect.allow_downgrade"),
				host));
	}
	return NULL;
}

static struct redirect_end end_of(const json_t *hop)
{
	return (struct redirect_end){member_text(hop, "url"), member_text(hop, "address")};
}

static json_t *left_address(const struct monitor *m, const json_t *finding)
{
	const json_t *hops = json_object_get(finding, "hops");
	const struct redirect_end last = end_of(json_array_get(hops, json_array_size(hops) - 1));
	const char *option = m->request->connect_to ? "connect_to" : "addresses";
	char host[URL_HOST_SIZE];

	if (!redirects_left_address(m, end_of(json_array_get(hops, 0)), last))
		return NULL;
	url_host(last.url, host);
	if (monitor_has_other_hosts(m))
		return json_pack("{s:s, s:s, s:o}", "host", host, "option", "other_hosts", "words",
			json_sprintf(
				tr("a listed host only redirects to %s, so its own page is not checked; "
				   "make the final URL the target and name the first server in request.connect_to, or turn off expect.follow"),
				host));
	return json_pack("{s:s, s:s, s:o}", "host", host, "option", option, "words",
		json_sprintf(
			tr("request.%s applies only to the redirect, and the page of %s comes from another address; "
			   "to check that page with the option, make the final URL the target"),
			option, host));
}

static json_t *left_quic(const struct monitor *m, const json_t *finding)
{
	const json_t *hops = json_object_get(finding, "hops");
	const char *first = end_of(json_array_get(hops, 0)).url,
		   *last = end_of(json_array_get(hops, json_array_size(hops) - 1)).url;
	char host[URL_HOST_SIZE];

	if (!first || !last || redirects_use_quic(m, first, last))
		return NULL;
	url_host(last, host);
	return json_pack("{s:s, s:s, s:o}", "host", host, "option", "http_version", "words",
		json_sprintf(tr("only the redirect uses HTTP/3, and the page of %s comes over TCP; "
				"to check that page over HTTP/3, make the final URL the target"),
			host));
}

/* Sets the member NAME of OUT to the first notice that FIND returns for a finding that counts. */
static void add_first(json_t *out, const char *name, const struct monitor *m,
	const json_t *findings, json_t *(*find)(const struct monitor *m, const json_t *finding))
{
	json_t *notice = NULL;

	for (size_t i = 0; !notice && i < json_array_size(findings); i++) {
		const json_t *finding = json_array_get(findings, i);
		/* The result of a trial has no fate. */
		int fate = member_enum(finding, "fate", fate_names, FATE_COUNTED);

		if (fate == FATE_COUNTED || fate == FATE_SAME_SEAT)
			notice = find(m, finding);
	}
	if (notice)
		json_object_set_new(out, name, notice);
}

void redirect_notice_add(json_t *out, const struct monitor *m, const json_t *findings)
{
	add_first(out, "left_address", m, findings, left_address);
	if (m->type != CHECK_HTTP || m->expect->follow <= 0)
		return;
	if (m->request->http_version == HTTP_3)
		add_first(out, "left_address", m, findings, left_quic);
	add_first(out, "foreign_redirect", m, findings, foreign);
	add_first(out, "insecure_redirect", m, findings, insecure);
}
