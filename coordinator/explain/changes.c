// SPDX-License-Identifier: MIT
#include "coordinator/explain/changes.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"
#include "proto/monitor/host_list.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <string.h>

/* These limits keep a message short, and an alert small. */
#define NAME_SHOWN_BYTES 80
#define URL_SHOWN_BYTES  160

const char *const change_kind_names[] = {
	"edit", "address", "certificate", "redirect", "phase", NULL};
const char *const change_phase_names[] = {
	"resolve", "connect", "tls", "first_byte", "transfer", NULL};

/* Takes ownership of FROM and TO, which may be NULL. */
static void add_change(json_t *out, enum change_kind kind, const char *host, char *from, char *to)
{
	json_array_append_new(
		out, json_pack("{s:s, s:s*, s:s*, s:s*}", "what", change_kind_names[kind], "host",
			     host, "from", from, "to", to));
	free(from);
	free(to);
}

/* ---- the hosts of a result */

/* The first request of a check to one host. The pointers are borrowed, and may be NULL. */
struct visit {
	char host[URL_HOST_SIZE];
	char address[URL_HOST_SIZE]; /* without the port; "": none */
	const char *subject;         /* of the certificate */
	size_t hop;
};

static size_t count_hops(const struct result *r)
{
	return r->hops.n > 0 ? r->hops.n : 1;
}

/* A request that fails to connect has the address that it tried only in the result itself. */
static struct visit visit_at(const struct monitor *m, const struct result *r, size_t i)
{
	const struct hop *hop = r->hops.n > 0 ? (const struct hop *)r->hops.item + i : NULL;
	const char *address = hop ? hop->address : r->address;
	struct visit v = {
		.subject = hop ? hop->certificate_subject : r->certificate.subject, .hop = i};

	url_host(hop && hop->url ? hop->url : m->target, v.host);
	if (address)
		url_host(address, v.address);
	return v;
}

/* Finds the first request of R to HOST; with NEEDS_TLS, the first one that got a certificate. */
static bool find_visit(const struct monitor *m, const struct result *r, const char *host,
	bool needs_tls, struct visit *out)
{
	for (size_t i = 0; i < count_hops(r); i++) {
		*out = visit_at(m, r, i);
		if (strcmp(out->host, host) == 0 && (!needs_tls || out->subject))
			return true;
	}
	return false;
}

static bool is_target_host(const struct monitor *m, const char *host)
{
	char own[URL_HOST_SIZE];

	url_host(m->target, own);
	return strcmp(own, host) == 0;
}

/* The addresses that the failing check has got for HOST; NULL: its result does not list them. */
static const struct strings *resolved_addresses(const struct result_comparison *c, const char *host)
{
	const struct resolved_host *resolved = c->failing->resolved.item;
	char destination[MONITOR_HOST_SIZE];
	int port;

	if (is_target_host(c->monitor, host)) {
		monitor_destination(c->monitor, destination, &port);
		host = destination;
	}
	for (size_t i = 0; i < c->failing->resolved.n; i++)
		if (resolved[i].host && host_same(resolved[i].host, host))
			return &resolved[i].addresses;
	return NULL;
}

static bool is_address_steady(const struct result_comparison *c, const struct visit *before)
{
	return steadiness_holds(c->steadiness,
		before->hop == 0 ? STEADY_FIRST_ADDRESS : STEADY_LATER_ADDRESSES, c->now_ms);
}

/* ---- the address */

/*
 * Returns the address that has replaced OLD among ADDRESSES, or NULL if OLD is still there. Only
 * its own family counts, because the records of the other one may have arrived late.
 */
static char *replacement_of(const char *old, const struct strings *addresses, const char *used)
{
	char *found = NULL, address[URL_HOST_SIZE];

	for (size_t i = 0; i < addresses->n; i++) {
		url_host(addresses->item[i], address);
		if (strcmp(address, old) == 0) {
			free(found);
			return NULL;
		}
		if (address_family_of(address) == address_family_of(old) &&
			(!found || strcmp(address, used) == 0))
			mem_set(&found, address);
	}
	return found;
}

/* Whether the name of the first hop has ADDRESSES in the place of all those of a steady pool. */
static bool has_left_pool(const struct result_comparison *c, const struct strings *addresses)
{
	const struct hop *first = c->working->hops.item;
	const char *port =
		strrchr(c->working->hops.n > 0 ? first->address : c->working->address, ':');
	char host[URL_HOST_SIZE];
	bool has_left = port != NULL;

	for (size_t i = 0; has_left && i < addresses->n; i++) {
		url_host(addresses->item[i], host);
		char *endpoint = mem_printf(strchr(host, ':') ? "[%s]%s" : "%s%s", host, port);
		has_left = steadiness_is_outside_pool(c->steadiness, endpoint, c->now_ms);
		free(endpoint);
	}
	return has_left;
}

/* Returns whether it has found a change. */
static bool find_address(const struct result_comparison *c, const struct visit *now, json_t *out)
{
	const struct strings *addresses = resolved_addresses(c, now->host);
	struct visit before;
	char tried[URL_HOST_SIZE];

	if (!addresses || !find_visit(c->monitor, c->working, now->host, false, &before) ||
		address_family_of(before.address) == FAMILY_AUTO)
		return false;
	if (!is_address_steady(c, &before) && !(before.hop == 0 && has_left_pool(c, addresses)))
		return false;
	url_host(c->failing->address ? c->failing->address : "", tried);
	char *to = replacement_of(before.address, addresses, *now->address ? now->address : tried);
	bool has_moved = to != NULL;

	if (has_moved)
		add_change(out, CHANGE_ADDRESS,
			is_target_host(c->monitor, now->host) ? NULL : now->host,
			mem_strdup(before.address), to);
	return has_moved;
}

/* ---- the certificate */

/* The value of ATTRIBUTE, such as "CN=", in the distinguished NAME; NULL: it has none. */
static char *attribute_of(const char *name, const char *attribute)
{
	for (const char *at = name; at && (at = strstr(at, attribute)); at++) {
		if (at != name && (at - name < 2 || strncmp(at - 2, ", ", 2) != 0))
			continue;
		at += strlen(attribute);
		bool is_quoted = *at == '"';
		at += is_quoted;
		return utf8_clean(at, strcspn(at, is_quoted ? "\"" : ","), NAME_SHOWN_BYTES);
	}
	return NULL;
}

/*
 * The whole certificate of V, or NULL. A result has only the most urgent one of its chain, and the
 * subjects of the others.
 */
static const struct certificate *certificate_of(
	const struct monitor *m, const struct result *r, const struct visit *v)
{
	if (!text_same(r->certificate.subject, v->subject))
		return NULL;
	for (size_t i = 0; i < count_hops(r); i++) {
		struct visit other = visit_at(m, r, i);
		if (text_same(other.subject, v->subject) && strcmp(other.host, v->host) != 0)
			return NULL;
	}
	return &r->certificate;
}

/* "shop.example (Lab CA)", and with HAS_EXPIRY "shop.example (Lab CA, notAfter 2027-03-01)". */
static char *certificate_label(
	const char *subject, const struct certificate *whole, bool has_expiry)
{
	const char *fallback = whole && whole->names && *whole->names ? whole->names : subject;
	char *label = attribute_of(subject, "CN="), day[TIME_TEXT_SIZE];

	if (!label)
		label = utf8_clean(fallback, strcspn(fallback, ","), NAME_SHOWN_BYTES);
	if (!whole)
		return label;
	char *issuer = attribute_of(whole->issuer, "O=");

	if (!issuer)
		issuer = attribute_of(whole->issuer, "CN=");
	if (has_expiry)
		mem_append(&label, " (%s%snotAfter %.10s)", issuer ? issuer : "",
			issuer ? ", " : "", time_format(whole->not_after_wall_ms, day));
	else if (issuer)
		mem_append(&label, " (%s)", issuer);
	free(issuer);
	return label;
}

/* A renewal keeps the subject, and matters only if the handshake fails with it. */
static bool is_failed_renewal(const struct result_comparison *c, const struct certificate *old,
	const struct certificate *new)
{
	return old && new &&strncmp(reason_code((enum reason)c->failing->reason), "tls.", 4) == 0 &&
	       old->not_after_wall_ms != UNSET &&new->not_after_wall_ms != UNSET &&
	       old->not_after_wall_ms != new->not_after_wall_ms;
}

static void find_certificate(const struct result_comparison *c, const char *host, json_t *out)
{
	const struct monitor *m = c->monitor;
	struct visit before, now;

	if (!steadiness_holds(c->steadiness, STEADY_CERTIFICATES, c->now_ms) ||
		!find_visit(m, c->working, host, true, &before) ||
		!find_visit(m, c->failing, host, true, &now))
		return;
	if (!*now.address && c->failing->address && now.hop + 1 == count_hops(c->failing))
		url_host(c->failing->address, now.address);
	/* A server at a new address has no earlier certificate to compare with. */
	if (strcmp(before.address, now.address) != 0 && is_address_steady(c, &before))
		return;
	const struct certificate *old = certificate_of(m, c->working, &before),
				 *new = certificate_of(m, c->failing, &now);
	bool is_renewal = strcmp(before.subject, now.subject) == 0;

	if (is_renewal && !is_failed_renewal(c, old, new))
		return;
	char *from = certificate_label(before.subject, old, is_renewal),
	     *to = certificate_label(now.subject, new, is_renewal);

	if (strcmp(from, to) != 0 && *from && *to) {
		add_change(
			out, CHANGE_CERTIFICATE, is_target_host(m, host) ? NULL : host, from, to);
		return;
	}
	free(from);
	free(to);
}

static void find_at_hosts(const struct result_comparison *c, json_t *out)
{
	for (size_t i = 0; i < count_hops(c->failing); i++) {
		struct visit now = visit_at(c->monitor, c->failing, i), first;
		if (!find_visit(c->monitor, c->failing, now.host, false, &first) || first.hop != i)
			continue;
		if (!find_address(c, &now, out))
			find_certificate(c, now.host, out);
	}
}

/* ---- redirects */

/* LOCATION without its query and its fragment, which often have tokens; NULL: there is none. */
static char *bare_location(const char *location)
{
	return location ? utf8_clean(location, strcspn(location, "?#"), URL_SHOWN_BYTES) : NULL;
}

/* Reports the first hop that leads elsewhere. An error cuts the chain short, but changes no
 * redirect. */
static void find_redirect(const struct result_comparison *c, json_t *out)
{
	const struct hop *before = c->working->hops.item, *now = c->failing->hops.item;

	if (!steadiness_holds(c->steadiness, STEADY_REDIRECTS, c->now_ms))
		return;
	for (size_t i = 0; i < c->working->hops.n && i < c->failing->hops.n; i++) {
		char *from = bare_location(before[i].location),
		     *to = bare_location(now[i].location);
		bool is_same = from == to || text_same(from, to);
		if (!is_same && (to || now[i].status / 100 == 2)) {
			add_change(out, CHANGE_REDIRECT, NULL, from, to);
			return;
		}
		free(from);
		free(to);
		if (!is_same)
			return;
	}
}

/* ---- the phase that became slow */

/* The phase in which a check with a timeout has stopped. TIMED_PHASE_COUNT: it had no timeout. */
static enum timed_phase stalled_phase(const struct result *r)
{
	switch (r->reason) {
	case REASON_DNS_TIMEOUT:
		return TIMED_RESOLVE;
	case REASON_TCP_TIMEOUT:
		return TIMED_CONNECT;
	case REASON_TLS_TIMEOUT:
		return TIMED_TLS;
	case REASON_HTTP_TIMEOUT:
		return r->phases.transfer_us == UNSET ? TIMED_FIRST_BYTE : TIMED_TRANSFER;
	default:
		return TIMED_PHASE_COUNT;
	}
}

static void find_phase(const struct result_comparison *c, json_t *out)
{
	const struct phases *before = &c->working->phases, *now = &c->failing->phases;
	enum timed_phase stalled = stalled_phase(c->failing);
	int64_t increase_us[TIMED_PHASE_COUNT], total_us = 0;

	/* The phases are sums over all hops, so a longer chain would increase them by itself. */
	if ((!c->is_slow && stalled == TIMED_PHASE_COUNT) ||
		c->failing->hops.n > c->working->hops.n)
		return;
	for (enum timed_phase p = 0; p < TIMED_PHASE_COUNT; p++) {
		increase_us[p] = steadiness_phase_us(now, p) - steadiness_phase_us(before, p);
		total_us += max_i64(increase_us[p], 0);
	}
	total_us = max_i64(total_us, now->total_us - before->total_us);
	for (enum timed_phase p = 0; p < TIMED_PHASE_COUNT; p++) {
		int64_t longest_ms = steadiness_longest_ms(c->steadiness, p),
			now_us = steadiness_phase_us(now, p);
		/* The reason of a timeout before the request already names its phase. */
		if (longest_ms == UNSET || now_us < 2000 * longest_ms ||
			2 * increase_us[p] <= total_us || (p == stalled && p < TIMED_FIRST_BYTE))
			continue;
		json_array_append_new(out,
			json_pack("{s:s, s:s, s:I, s:I, s:o*}", "what",
				change_kind_names[CHANGE_PHASE], "phase", change_phase_names[p],
				"from_us", (json_int_t)steadiness_phase_us(before, p), "to_us",
				(json_int_t)now_us, "timed_out",
				p == stalled ? json_true() : NULL));
	}
}

/* ---- one voter */

/* The result of a check of several families or addresses has the details of only one of them. */
static bool is_of_same_part(const struct result *a, const struct result *b)
{
	char x[URL_HOST_SIZE], y[URL_HOST_SIZE];

	if (a->families.n + a->addresses.n + b->families.n + b->addresses.n == 0)
		return true;
	if (!a->address || !b->address)
		return false;
	url_host(a->address, x);
	url_host(b->address, y);
	return a->addresses.n + b->addresses.n > 0 ? strcmp(x, y) == 0
						   : address_family_of(x) == address_family_of(y);
}

/* Whether both results describe the same requests to the target. */
static bool is_comparable(const struct result_comparison *c)
{
	const struct check_traits *traits = check_traits(c->monitor->type);
	char host[URL_HOST_SIZE];

	/* A journey may fail in any of its steps, and a query of a name contacts another host. */
	if (traits->has_steps || traits->needs_browser || traits->target == TARGET_NAME ||
		traits->target == TARGET_PROGRAM || traits->witnessed)
		return false;
	if (monitor_has_other_hosts(c->monitor)) /* each result may describe another host */
		return false;
	/* If the request for an access token fails, the result describes that request. */
	url_host(c->monitor->target, host);
	if (c->monitor->request->auth.token_url && !resolved_addresses(c, host))
		return false;
	return is_of_same_part(c->working, c->failing);
}

void changes_find(const struct result_comparison *c, json_t *out)
{
	if (!is_comparable(c))
		return;
	find_at_hosts(c, out);
	find_redirect(c, out);
	find_phase(c, out);
}

void changes_add_edit(json_t *options, int64_t before_ms, json_t *out)
{
	json_array_append_new(
		out, json_pack("{s:s, s:O, s:I}", "what", change_kind_names[CHANGE_EDIT], "options",
			     options, "before_ms", (json_int_t)before_ms));
}

bool changes_edit_retargets(const char *options)
{
	static const char *const names[] = {"\"type\"", "\"target\"", "\"request.connect_to\"",
		"\"request.family\"", "\"request.addresses\"", "\"request.proxy\"",
		"\"request.source\"", "\"request.server_name\"", "\"request.other_hosts\""};

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strstr(options, names[i]))
			return true;
	return false;
}

/* ---- later results */

static bool shows_address(const struct result_comparison *c, const char *host, const json_t *change)
{
	const struct strings *addresses = resolved_addresses(c, host);
	char address[URL_HOST_SIZE];
	bool has_new = false;

	for (size_t i = 0; addresses && i < addresses->n; i++) {
		url_host(addresses->item[i], address);
		if (text_same(address, member_text(change, "from")))
			return false;
		has_new |= text_same(address, member_text(change, "to"));
	}
	return has_new;
}

static bool shows_certificate(const struct result_comparison *c, const char *host, const char *to)
{
	struct visit now;
	bool shows = false;

	if (!find_visit(c->monitor, c->failing, host, true, &now))
		return false;
	for (int has_expiry = 0; has_expiry <= 1 && !shows; has_expiry++) {
		char *label = certificate_label(
			now.subject, certificate_of(c->monitor, c->failing, &now), has_expiry);
		shows = text_same(label, to);
		free(label);
	}
	return shows;
}

static bool leads_to(const struct result *r, const char *location)
{
	const struct hop *hop = r->hops.item;
	bool found = false;

	for (size_t i = 0; location && i < r->hops.n && !found; i++) {
		char *bare = bare_location(hop[i].location);
		found = text_same(bare, location);
		free(bare);
	}
	return found;
}

/* The times of an overloaded server vary widely, so a quarter of the increase is enough. */
static bool shows_phase(const struct result *r, const json_t *change)
{
	int phase = member_enum(change, "phase", change_phase_names, -1);
	int64_t from_us = value_int(change, "from_us", 0), to_us = value_int(change, "to_us", 0);

	return phase >= 0 && steadiness_phase_us(&r->phases, (enum timed_phase)phase) >=
				     from_us + (to_us - from_us) / 4;
}

bool changes_is_shown_by(const json_t *change, const struct monitor *m, const struct result *r)
{
	const struct result_comparison c = {.monitor = m, .failing = r};
	const char *host = member_text(change, "host"), *to = member_text(change, "to");
	char own[URL_HOST_SIZE];

	url_host(m->target, own);
	switch (member_enum(change, "what", change_kind_names, -1)) {
	case CHANGE_ADDRESS:
		return shows_address(&c, host ? host : own, change);
	case CHANGE_CERTIFICATE:
		return shows_certificate(&c, host ? host : own, to);
	case CHANGE_REDIRECT:
		return to ? leads_to(r, to)
			  : r->status / 100 == 2 && !leads_to(r, member_text(change, "from"));
	case CHANGE_PHASE:
		return shows_phase(r, change);
	default:
		return false;
	}
}
