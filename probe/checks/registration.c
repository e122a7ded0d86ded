// SPDX-License-Identifier: MIT
/*
 * registration: when the registration of a domain expires. The server of its registry is found in
 * the directory that IANA keeps, and queried by RDAP (RFC 9082). A registry that is not listed
 * there is queried by WHOIS. A registry that does not respond says nothing about the domain, so
 * such a check has no vote.
 *
 * A monitor that names a directory or a WHOIS server uses only what it names, so that private names
 * do not reach IANA.
 */
#include "probe/http/http_hop.h"
#include "probe/checks/rdap.h"
#include "probe/checks/whois.h"
#include "probe/engine/check_cache.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/plural.h"
#include "quorate/duration.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DIRECTORY          "https://data.iana.org/rdap/dns.json"
#define DIRECTORY_CACHE_MS DAY_MS /* RFC 9224, section 8 */
#define DIRECTORY_POLL_US  50000  /* while another check fetches the directory */
#define REDIRECTS_MAX      5

enum stage { STAGE_DIRECTORY, STAGE_REGISTRY, STAGE_REGISTRAR, STAGE_WHOIS };

struct registration_check {
	struct check *check;
	enum stage stage;
	char name[DOMAIN_SIZE];  /* the target, normalized */
	const char *registrable; /* the part of `name` that can be registered; may be NULL */
	const char *domain;      /* what is queried now: `name` or `registrable` */
	/* The key of the directory in the engine's cache. An empty value there means that a check
	 * is fetching it. */
	char *cache_key;
	bool fetching; /* this check has put that empty value */
	/* The query for `registrable` if the registry rejects `name`; may be NULL. */
	char *fallback_url;
	struct registration facts;
	struct http_hop hop;
	char *url; /* that is requested now */
	int redirects;
	struct whois whois;
};

static void on_response(void *arg, enum reason reason, const char *detail);

/* RFC 7480, section 4.2. The directory is plain JSON. */
static char accept_name[] = "Accept", accept_value[] = "application/rdap+json, application/json";
static struct pair accept_header = {.name = accept_name, .value = accept_value};
static const struct pairs headers = {.item = &accept_header, .n = 1};

/* Takes ownership of URL. */
static void fetch(struct registration_check *d, enum stage stage, char *url)
{
	struct http_request request = {.url = url,
		.method = METHOD_GET,
		.headers = &headers,
		.first = true,
		.expect = http_body_whole()};
	if (d->hop.check != NULL)
		http_hop_clear(&d->hop);
	memset(&d->hop, 0, sizeof(d->hop));
	free(d->url);
	d->url = url;
	d->stage = stage;
	check_trace(d->check, "requesting %s", url);
	http_hop_start(&d->hop, d->check, &request, on_response, d);
}

static const char *server_of(const struct registration_check *d)
{
	return d->stage == STAGE_WHOIS ? d->whois.host : d->hop.host;
}

/* ---- the verdict */

static bool watches_expiry(const struct check *check)
{
	const struct threshold_days *t = &check->monitor->expect->registration_days;
	return t->warning_days != UNSET || t->critical_days != UNSET;
}

static void evaluate_expiry(struct registration_check *d, int64_t ends_wall_ms)
{
	struct check *check = d->check;
	const struct threshold_days *t = &check->monitor->expect->registration_days;
	int64_t left_ms = ends_wall_ms - clock_wall_ms();
	long long days = llabs(left_ms) / DAY_MS;
	int64_t left_days = left_ms >= 0 ? days : -1 - (-left_ms - 1) / DAY_MS;
	bool critical = t->critical_days != UNSET && left_days < t->critical_days;
	char date[TIME_TEXT_SIZE], span[32], text[RESULT_DETAIL_MAX_BYTES];
	time_format(ends_wall_ms, date);
	check->result.value = (double)left_days;
	snprintf(span, sizeof(span), "%lld day%s", days, PLURAL_S(days));
	snprintf(text, sizeof(text), left_ms < 0 ? SAY_DOMAIN_EXPIRED : SAY_DOMAIN_EXPIRES,
		d->domain, date, span);
	if (critical || (t->warning_days != UNSET && left_days < t->warning_days))
		check_cross(check, THRESHOLD_VALUE, critical ? SEVERITY_CRITICAL : SEVERITY_WARNING,
			REASON_DOMAIN_EXPIRES, "%s", text);
	if (left_ms < 0)
		check_end(check, REASON_OK, "%s", text);
	else
		check_end(check, REASON_OK, "%.100s is registered until %.10s, for %lld more day%s",
			d->domain, date, days, PLURAL_S(days));
}

/* In the grace period the registry's date is a year ahead, whether or not the customer has paid. */
static bool is_renewal_unconfirmed(const struct registration *r)
{
	return r->auto_renewed && r->registrar_ends_wall_ms == UNSET;
}

static void evaluate_registration(struct registration_check *d)
{
	struct check *check = d->check;
	const struct registration *r = &d->facts;
	int64_t ends_wall_ms = r->ends_wall_ms;
	if (r->hold != NULL) {
		check_end(check, REASON_DOMAIN_ON_HOLD, "%.100s has the status \"%s\"", d->domain,
			r->hold);
		return;
	}
	if (r->registrar_ends_wall_ms != UNSET &&
		(ends_wall_ms == UNSET || r->registrar_ends_wall_ms < ends_wall_ms))
		ends_wall_ms = r->registrar_ends_wall_ms;
	if (r->ending != NULL)
		check_cross(check, THRESHOLD_VALUE, SEVERITY_CRITICAL, REASON_DOMAIN_EXPIRES,
			"%.100s has the status \"%s\"", d->domain, r->ending);
	else if (is_renewal_unconfirmed(r) && watches_expiry(check))
		check_cross(check, THRESHOLD_VALUE, SEVERITY_WARNING, REASON_DOMAIN_EXPIRES,
			"%.100s is in the grace period after its expiry date (\"auto renew period\"); "
			"make sure that the renewal is paid",
			d->domain);
	if (ends_wall_ms != UNSET)
		evaluate_expiry(d, ends_wall_ms);
	else if (watches_expiry(check) && check->crossed_detail == NULL)
		check_end(check, REASON_INTERNAL_REGISTRY,
			"%.80s publishes no expiry date for %.100s", server_of(d), d->domain);
	else
		check_end(check, REASON_OK, "%.100s is registered", d->domain);
}

static void end_unregistrable(struct registration_check *d)
{
	check_end(d->check, REASON_INTERNAL_REGISTRY,
		"%.100s is not a domain that can be registered", d->name);
}

static void end_unregistered(struct registration_check *d)
{
	if (d->registrable == NULL)
		end_unregistrable(d);
	else
		check_end(d->check, REASON_DOMAIN_UNREGISTERED,
			"%.100s says that %.100s is not registered", server_of(d), d->domain);
}

/* The query has failed. The registrar only adds to what the registry has said. */
static void end_failed(struct registration_check *d, const char *error)
{
	if (d->stage == STAGE_REGISTRAR)
		evaluate_registration(d);
	else
		check_end(d->check, REASON_INTERNAL_REGISTRY, "querying %.100s: %.140s",
			server_of(d), error);
}

/* ---- WHOIS */

static void on_whois(void *arg, const struct whois_response *r, const char *error)
{
	struct registration_check *d = arg;
	if (r == NULL) {
		end_failed(d, error);
	} else if (r->unregistered) {
		end_unregistered(d);
	} else if (!r->found) {
		end_failed(d, "the response has no record of the domain, and so no expiry date");
	} else if (r->unreadable_date && r->facts.ends_wall_ms == UNSET && r->facts.hold == NULL &&
		   watches_expiry(d->check)) {
		end_failed(d, "the expiry date has an unknown or ambiguous format");
	} else {
		d->facts = r->facts;
		evaluate_registration(d);
	}
}

static void query_whois(struct registration_check *d)
{
	const struct request *request = d->check->monitor->request;
	d->stage = STAGE_WHOIS;
	d->domain = d->registrable;
	if (d->domain == NULL)
		end_unregistrable(d);
	else if (request->whois == NULL && request->directory != NULL)
		check_end(d->check, REASON_INTERNAL_REGISTRY,
			"the directory has no registry of %.100s, and request.whois is not set",
			d->domain);
	else
		whois_start(&d->whois, d->check,
			request->whois != NULL ? request->whois : WHOIS_ROOT, d->domain, on_whois,
			d);
}

/* ---- RDAP */

static void handle_registrar_response(struct registration_check *d, const json_t *response)
{
	struct registration r;
	if (d->hop.status == 200 && rdap_read(response, &r))
		d->facts.registrar_ends_wall_ms = r.registrar_ends_wall_ms;
	evaluate_registration(d);
}

static void handle_domain_record(struct registration_check *d, const json_t *response)
{
	const char *link = rdap_registrar_url(response), *why;
	char *url = link != NULL && d->facts.hold == NULL && is_renewal_unconfirmed(&d->facts)
			    ? http_url_normalize(NULL, link, &why)
			    : NULL;
	if (url != NULL)
		fetch(d, STAGE_REGISTRAR, url);
	else
		evaluate_registration(d);
}

static void handle_registry_response(struct registration_check *d, const json_t *response)
{
	int64_t status = d->hop.status;
	char *url = d->fallback_url;
	if (status == 200 && rdap_read(response, &d->facts)) {
		handle_domain_record(d, response);
		/* registries reject subdomains in various ways */
	} else if (url != NULL && status != 429) {
		d->fallback_url = NULL;
		d->domain = d->registrable;
		fetch(d, STAGE_REGISTRY, url);
	} else if (status == 404) {
		end_unregistered(d);
	} else {
		check_end(d->check, REASON_INTERNAL_REGISTRY,
			"%.100s responds with status %lld, and not with a domain", d->hop.host,
			(long long)status);
	}
}

/* The name is queried as it is written first: the Public Suffix List does not have every level at
 * which a registry registers, such as that of john.smith.name. */
static void query_registry(struct registration_check *d, const json_t *directory)
{
	char url[URL_MAX_BYTES + 1];
	if (d->registrable != NULL && d->registrable != d->domain &&
		rdap_query_url(directory, d->registrable, url))
		d->fallback_url = mem_strdup(url);
	if (rdap_query_url(directory, d->domain, url))
		fetch(d, STAGE_REGISTRY, mem_strdup(url));
	else
		query_whois(d);
}

static void handle_directory_response(
	struct registration_check *d, const json_t *directory, const char *text, size_t n)
{
	if (d->hop.status != 200 || !json_is_array(json_object_get(directory, "services"))) {
		check_end(d->check, REASON_INTERNAL_REGISTRY,
			"%.100s returned no list of registries: status %lld", d->hop.host,
			(long long)d->hop.status);
		return;
	}
	d->fetching = false;
	check_cache_put(engine_cache(d->check->engine), d->cache_key, text, n, DIRECTORY_CACHE_MS);
	query_registry(d, directory);
}

static bool follow(struct registration_check *d)
{
	const char *why;
	char *target = d->hop.status / 100 == 3 && d->hop.location != NULL
			       ? http_url_normalize(d->url, d->hop.location, &why)
			       : NULL;
	if (target == NULL || d->redirects++ >= REDIRECTS_MAX) {
		free(target);
		return false;
	}
	fetch(d, d->stage, target);
	return true;
}

static void on_response(void *arg, enum reason reason, const char *detail)
{
	struct registration_check *d = arg;
	struct check *check = d->check;
	size_t n;
	if (check->ended)
		return;
	phases_add(&check->result.phases, &d->hop.phases);
	check->result.status = d->hop.status;
	if (d->hop.address[0] != '\0')
		mem_set(&check->result.address, d->hop.address);
	if (reason != REASON_OK) {
		end_failed(d, detail != NULL ? detail : reason_text_en(reason));
		return;
	}
	if (follow(d))
		return;
	const char *text = http_body_text(&d->hop.body, &n);
	json_t *response = json_loadb(text, n, 0, NULL);
	if (d->stage == STAGE_DIRECTORY)
		handle_directory_response(d, response, text, n);
	else if (d->stage == STAGE_REGISTRY)
		handle_registry_response(d, response);
	else
		handle_registrar_response(d, response);
	json_decref(response);
}

/* Reads the directory from the cache, or fetches it. If another check is fetching it, waits for
 * half the timeout at most. */
static void find_directory(struct check *check)
{
	struct registration_check *d = check->state;
	struct check_cache *cache = engine_cache(check->engine);
	size_t n;
	const char *text = check_cache_find(cache, d->cache_key, &n);
	if (text != NULL && n > 0) {
		json_t *directory = json_loadb(text, n, 0, NULL);
		check_trace(check, "the directory %s is cached", d->url);
		query_registry(d, directory);
		json_decref(directory);
	} else if (text != NULL &&
		   check_left_us(check) - DIRECTORY_POLL_US > check->monitor->timeout_ms * 500) {
		check_wake_at(check, clock_now_us() + DIRECTORY_POLL_US);
	} else {
		d->fetching = text == NULL;
		if (d->fetching)
			check_cache_put(cache, d->cache_key, "", 0, check->monitor->timeout_ms);
		fetch(d, STAGE_DIRECTORY, mem_strdup(d->url));
	}
}

/* ---- start, stop */

static void registration_start(struct check *check)
{
	struct registration_check *d = check->state;
	const struct request *request = check->monitor->request;
	const char *why;
	bool plain = domain_normalize(check->monitor->target, d->name);
	d->check = check;
	d->registrable = domain_registrable(d->name);
	d->domain = plain ? d->name : d->registrable;
	if (d->domain == NULL || (request->whois != NULL && request->directory == NULL)) {
		query_whois(d);
		return;
	}
	d->url = http_url_normalize(
		NULL, request->directory != NULL ? request->directory : DIRECTORY, &why);
	if (d->url == NULL) {
		check_end(check, REASON_INTERNAL_ERROR, "the directory cannot be fetched: %s", why);
		return;
	}
	/* A directory that was fetched without verification must not serve the monitors that
	 * verify. */
	d->cache_key = mem_printf("rdap %d %s %s", request->verify,
		request->source != NULL ? request->source : "", d->url);
	find_directory(check);
}

static void registration_stop(struct check *check)
{
	struct registration_check *d = check->state;
	size_t n;
	if (d->fetching &&
		check_cache_find(engine_cache(check->engine), d->cache_key, &n) != NULL && n == 0)
		check_cache_remove(engine_cache(check->engine), d->cache_key);
	if (d->hop.check != NULL)
		http_hop_clear(&d->hop);
	whois_stop(&d->whois);
	free(d->url);
	free(d->fallback_url);
	free(d->cache_key);
}

static enum reason registration_expired(struct check *check)
{
	struct registration_check *d = check->state;
	if (d->stage != STAGE_WHOIS && d->hop.check != NULL)
		(void)http_hop_expired(&d->hop);
	end_failed(d, "no response in time");
	return (enum reason)check->result.reason;
}

const struct check_type check_registration = {
	.kind = CHECK_REGISTRATION,
	.state_bytes = sizeof(struct registration_check),
	.memory_kib = 1024,
	.start = registration_start,
	.stop = registration_stop,
	.expired = registration_expired,
	.wake = find_directory,
};
