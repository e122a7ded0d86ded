// SPDX-License-Identifier: MIT
#include "probe/engine/address_merge.h"

#include "probe/engine/parts.h"
#include "probe/net/net.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"
#include "proto/monitor/host_list.h"
#include "proto/monitor/redirects.h"

#include <stdlib.h>
#include <string.h>

#define NAMED_MAX      3   /* failed parts that the sentence names */
#define CAUSE_MAX_SIZE 120 /* of the quoted detail, so that the counts fit into the sentence */

static_assert(HOST_LIST_MAX <= ADDRESSES_MAX, "a group holds all hosts");

/* The parts that have one outcome. A part is an address or a host. */
struct group {
	int n;
	int index[ADDRESSES_MAX];
};

struct merge {
	const struct monitor *monitor;
	int n, left_out;
	struct family_finding *finding;
	struct group working, failed, unchecked;
	struct group redirected; /* working hosts that a redirect has left */
	int needed;
	bool needs_both_families;
	/* If so, a family whose addresses all fail; FAMILY_AUTO: none. */
	int dead_family;
};

static const char *label(const struct merge *g, int i)
{
	return g->finding[i].host != NULL ? g->finding[i].host : g->finding[i].address;
}

static void classify(struct merge *g, struct result *const *part)
{
	for (int i = 0; i < g->n; i++) {
		struct group *group = part[i]->verdict == VERDICT_DOWN   ? &g->failed
				      : part[i]->verdict == VERDICT_NONE ? &g->unchecked
									 : &g->working;
		group->index[group->n++] = i;
	}
}

static bool has_family(const struct merge *g, const struct group *group, int family)
{
	for (int i = 0; i < group->n; i++)
		if (g->finding[group->index[i]].family == family)
			return true;
	return false;
}

static int find_dead_family(const struct merge *g)
{
	for (int family = FAMILY_IPV4; family <= FAMILY_IPV6; family++)
		if (has_family(g, &g->failed, family) && !has_family(g, &g->working, family) &&
			!has_family(g, &g->unchecked, family))
			return family;
	return FAMILY_AUTO;
}

static bool works_in_both_families(const struct merge *g)
{
	return has_family(g, &g->working, FAMILY_IPV4) && has_family(g, &g->working, FAMILY_IPV6);
}

/* The parts that cause a warning. A spare host that cannot be checked is one, since it must not
 * cost the vote: all probes would lose theirs if its name got a private address. */
static int count_doubtful(const struct merge *g)
{
	return g->failed.n + g->redirected.n + (g->finding->host != NULL ? g->unchecked.n : 0);
}

static enum verdict decide(const struct merge *g)
{
	if (g->working.n + g->unchecked.n < g->needed || g->dead_family != FAMILY_AUTO)
		return VERDICT_DOWN;
	bool enough =
		g->working.n >= g->needed && (!g->needs_both_families || works_in_both_families(g));
	if (g->unchecked.n > 0 && (!enough || count_doubtful(g) == 0))
		return VERDICT_NONE;
	return count_doubtful(g) > 0 ? VERDICT_WARNING : VERDICT_UP;
}

static int worst_working(const struct merge *g, struct result *const *part)
{
	int worst = g->working.index[0];
	for (int i = 1; i < g->working.n; i++)
		if (part_is_worse(part[g->working.index[i]], part[worst]))
			worst = g->working.index[i];
	/* The hops of a redirected host explain its warning. */
	return part[worst]->verdict == VERDICT_UP && g->redirected.n > 0 ? g->redirected.index[0]
									 : worst;
}

/* ---- the sentence */

/* The URL at which a redirect has made R leave its address; NULL: none has. */
static const char *left_for(const struct merge *g, const struct result *r)
{
	const struct hop *first = r->hops.item,
			 *last = r->hops.n > 1 ? first + r->hops.n - 1 : NULL;
	if (last == NULL)
		return NULL;
	const struct redirect_end from = {first->url, first->address}, to = {last->url, r->address};
	return redirects_left_address(g->monitor, from, to) ? last->url : NULL;
}

/* "; a redirect leaves 2 of them for www.example.com" */
static void describe_redirects(const struct merge *g, struct result *const *part, char **text)
{
	char host[URL_HOST_SIZE];
	int n = 0;
	for (int i = 0; i < g->n; i++)
		if (left_for(g, part[i]) != NULL && n++ == 0)
			url_host(left_for(g, part[i]), host);
	if (n == 1 && g->redirected.n == 1)
		mem_append(text, "; a redirect leaves %s for %.60s",
			label(g, g->redirected.index[0]), host);
	else if (n > 0)
		mem_append(text, "; a redirect leaves %d of them for %.60s", n, host);
}

/* "192.0.2.12 fails (status 503)" about the part I, whose result is R. */
static void describe_failure(
	const struct merge *g, int i, const struct result *r, size_t cause_bytes, char **text)
{
	/* The server that has only redirected must not be blamed. */
	char *whole = left_for(g, r) != NULL
			      ? mem_printf("after a redirect to %s: %s", r->address, part_text(r))
			      : mem_strdup(part_text(r));
	char *cause = utf8_clean(whole, strlen(whole), cause_bytes);
	mem_append(text, "%s fails (%s%s)", label(g, i), cause,
		strlen(whole) > cause_bytes ? "…" : "");
	free(cause);
	free(whole);
}

/* "192.0.2.12 fails (status 503), as does 192.0.2.13; ", or each with its cause if they differ. */
static char *describe_failures(const struct merge *g, struct result *const *part)
{
	const struct group *failed = &g->failed;
	const struct result *first = part[failed->index[0]];
	const int named = failed->n < NAMED_MAX ? failed->n : NAMED_MAX;
	char *text = mem_strdup("");
	bool alike = true;

	for (int i = 1; i < named; i++)
		alike &= part[failed->index[i]]->reason == first->reason &&
			 part[failed->index[i]]->status == first->status;
	const size_t cause_bytes = CAUSE_MAX_SIZE / (size_t)(alike ? 1 : named);

	describe_failure(g, failed->index[0], first, cause_bytes, &text);
	for (int i = 1; i < named; i++) {
		const int k = failed->index[i];
		const char *before = i > 1 || !alike ? "" : failed->n > 2 ? "as do " : "as does ";

		mem_append(&text, ", %s", before);
		if (alike)
			mem_append(&text, "%s", label(g, k));
		else
			describe_failure(g, k, part[k], cause_bytes, &text);
	}
	if (failed->n > NAMED_MAX)
		mem_append(&text, " and %d more", failed->n - NAMED_MAX);
	mem_append(&text, "; ");
	return text;
}

/* SHOWN is the part whose evidence the result has. */
static char *describe(const struct merge *g, struct result *const *part, int shown)
{
	const struct result *r = part[shown];
	const char *work = g->finding->host != NULL ? "hosts work"
			   : g->n == 1              ? "address works"
						    : "addresses work";
	char *text = g->failed.n > 0 ? describe_failures(g, part) : mem_strdup("");
	mem_append(&text, "%d of %d %s", g->working.n, g->n, work);
	if (r->verdict == VERDICT_DOWN && g->dead_family != FAMILY_AUTO)
		mem_append(&text, ", none over IPv%d", g->dead_family == FAMILY_IPV6 ? 6 : 4);
	else if (r->verdict == VERDICT_DOWN && g->working.n > 0)
		mem_append(&text, ", %d must", g->needed);
	if (g->left_out > 0)
		mem_append(&text, " (%d more not checked)", g->left_out);
	describe_redirects(g, part, &text);
	if (r->verdict == VERDICT_WARNING || r->verdict == VERDICT_NONE)
		mem_append(&text, "; %s: %s", label(g, shown), part_text(r));
	if (g->finding->host != NULL && g->unchecked.n > 0 && r->verdict != VERDICT_NONE)
		mem_append(&text, "; %s is not checked: %s", label(g, g->unchecked.index[0]),
			part_text(part[g->unchecked.index[0]]));
	char *cut = utf8_clean(text, strlen(text), RESULT_DETAIL_MAX_BYTES);
	free(text);
	return cut;
}

/* ---- the result */

static void warn(struct result *out)
{
	bool critical = false;
	for (int t = 0; t < THRESHOLD_COUNT; t++)
		critical |= out->severity[t] == SEVERITY_CRITICAL;
	out->verdict = VERDICT_WARNING;
	if (!critical)
		out->reason = REASON_ADDRESSES_FAILING;
}

/* G has the findings of all parts. */
static void merge(struct merge *g, int64_t needed, struct result *const *part)
{
	g->needed = needed > g->n ? g->n : needed < 1 ? 1 : (int)needed;
	classify(g, part);
	g->dead_family = g->needs_both_families ? find_dead_family(g) : FAMILY_AUTO;
	enum verdict verdict = decide(g);
	int shown = verdict == VERDICT_DOWN   ? g->failed.index[0]
		    : verdict == VERDICT_NONE ? g->unchecked.index[0]
					      : worst_working(g, part);
	struct result *out = part[shown];
	char *detail = describe(g, part, shown);
	free(out->detail);
	out->detail = detail;
	for (int i = 0; i < g->n; i++) {
		bool failed = part[i]->verdict == VERDICT_DOWN;
		if (verdict == VERDICT_DOWN || (verdict != VERDICT_NONE && !failed))
			part_add_severities(out, part[i]);
		part_add_evidence(out, part[i]);
	}
	if (verdict == VERDICT_WARNING)
		warn(out);
	/* A down vote has this severity, too, since the other seats may find enough working
	 * parts. */
	if (verdict != VERDICT_NONE && count_doubtful(g) > 0 && g->working.n > 0)
		out->severity[THRESHOLD_ADDRESSES] = SEVERITY_WARNING;
	out->addresses = (struct list){.item = g->finding, .n = (size_t)g->n};
	out->addresses_left_out = g->left_out;
	part_swap(part[0], out);
}

void address_merge(
	const struct monitor *m, const struct addresses *checked, struct result *const *part)
{
	char text[NET_ADDRESS_SIZE];
	struct merge g = {.monitor = m,
		.n = checked->n,
		.left_out = checked->left_out,
		.finding = mem_array((size_t)checked->n, sizeof(*g.finding)),
		.needs_both_families = m->request->family == FAMILY_BOTH};
	for (int i = 0; i < g.n; i++) {
		const struct sockaddr *a = (const struct sockaddr *)&checked->item[i];
		part_summarize(&g.finding[i], a->sa_family == AF_INET6 ? FAMILY_IPV6 : FAMILY_IPV4,
			part[i]);
		/* The result has no address without a connection, and another one after a
		 * redirect. */
		mem_set(&g.finding[i].address, net_format(a, text));
	}
	merge(&g, m->expect->working_addresses, part);
}

static void summarize_host(struct merge *g, int i, const struct result *r)
{
	struct family_finding *f = &g->finding[i];
	const struct hop *first = r->hops.item;
	char host[MONITOR_HOST_SIZE], used[URL_HOST_SIZE];
	monitor_host(g->monitor, i, host);
	part_summarize(f, (int)monitor_family(g->monitor), r);
	f->host = mem_strdup(host);
	if (r->hops.n > 1)
		mem_set(&f->address, first->address);
	url_host(f->address != NULL ? f->address : host, used);
	if (f->family == FAMILY_AUTO)
		f->family = (int)address_family_of(used);
	if (r->verdict == VERDICT_DOWN || r->verdict == VERDICT_NONE || left_for(g, r) == NULL)
		return;
	g->redirected.index[g->redirected.n++] = i;
	if (f->verdict == VERDICT_UP) {
		f->verdict = VERDICT_WARNING;
		f->reason = REASON_HTTP_LEFT_HOST;
	}
}

void host_merge(const struct monitor *m, struct result *const *part)
{
	struct merge g = {.monitor = m, .n = monitor_count_hosts(m)};
	g.finding = mem_array((size_t)g.n, sizeof(*g.finding));
	for (int i = 0; i < g.n; i++)
		summarize_host(&g, i, part[i]);
	merge(&g, m->expect->working_hosts, part);
}
