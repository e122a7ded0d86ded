// SPDX-License-Identifier: MIT
/*
 * registration: when the registration of a domain ends. The server of its registry is found in the list that IANA keeps, and asked by RDAP
 * (RFC 9082). A registry that does not answer says nothing about the domain, so such a check has no vote.
 */
#include "probe/http/http_hop.h"
#include "probe/checks/rdap.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DIRECTORY     "https://data.iana.org/rdap/dns.json"
#define REDIRECTS_MAX 5

struct registration_check {
	struct check *check;
	struct http_hop hop;
	char *url;   /* that is asked now */
	bool listed; /* the list was read, and the registry is asked */
	int redirects;
};

static void ask(struct registration_check *d);

/* TARGET is taken. */
static void go_on(struct registration_check *d, char *target)
{
	free(d->url);
	d->url = target;
	http_hop_clear(&d->hop);
	memset(&d->hop, 0, sizeof(d->hop));
	ask(d);
}

/* ---- what the registry says */

static void judge_days(struct check *check, int64_t ends_wall_ms)
{
	const struct threshold_days *t = &check->monitor->expect.registration_days;
	int64_t left_ms = ends_wall_ms - clock_wall_ms();
	int64_t days = left_ms >= 0 ? left_ms / DAY_MS : -1 - (-left_ms - 1) / DAY_MS;
	bool critical = t->critical_days != UNSET && days < t->critical_days;
	char date[TIME_TEXT_SIZE];
	time_format(ends_wall_ms, date);
	check->result.value = (double)days;
	if (critical || (t->warning_days != UNSET && days < t->warning_days))
		check_cross(check, THRESHOLD_VALUE, critical ? SEVERITY_CRITICAL : SEVERITY_WARNING,
			REASON_DOMAIN_EXPIRES,
			"the registration of %.100s %s on %.10s, %s %lld days",
			check->monitor->target, days < 0 ? "has ended" : "ends", date,
			days < 0 ? "before" : "in", (long long)(days < 0 ? -days : days));
	check_end(check, REASON_OK, "registered until %.10s, for %lld more days", date,
		(long long)days);
}

static void judge(struct registration_check *d, const json_t *answer)
{
	struct check *check = d->check;
	const char *domain = check->monitor->target;
	struct registration r;
	if (d->hop.status == 404)
		check_end(check, REASON_DOMAIN_UNREGISTERED,
			"%.100s says that %.100s is not registered", d->hop.host, domain);
	else if (d->hop.status != 200 || !rdap_read(answer, &r))
		check_end(check, REASON_INTERNAL_REGISTRY,
			"%.100s answers with status %lld, and not with a domain", d->hop.host,
			(long long)d->hop.status);
	else if (r.hold != NULL)
		check_end(check, REASON_DOMAIN_ON_HOLD, "%.100s has the status \"%s\"", domain,
			r.hold);
	else if (r.ends_wall_ms == UNSET)
		check_end(check, REASON_INTERNAL_REGISTRY,
			"%.100s does not say when registrations end", d->hop.host);
	else
		judge_days(check, r.ends_wall_ms);
}

static void take_list(struct registration_check *d, const json_t *directory)
{
	char url[URL_MAX_BYTES + 1];
	d->listed = true;
	if (d->hop.status != 200 || !json_is_object(directory))
		check_end(d->check, REASON_INTERNAL_REGISTRY,
			"%.100s gave no list of registries: status %lld", d->hop.host,
			(long long)d->hop.status);
	else if (!rdap_find(directory, d->check->monitor->target, url))
		check_end(d->check, REASON_INTERNAL_REGISTRY,
			"no registry of %.100s can be asked by RDAP", d->check->monitor->target);
	else
		go_on(d, mem_strdup(url));
}

/* ---- requests */

static bool follow(struct registration_check *d)
{
	const char *why;
	char *target = d->hop.status / 100 == 3 && d->hop.location != NULL
			       ? http_url_normalize(d->url, d->hop.location, &why)
			       : NULL;
	if (target == NULL || d->redirects++ == REDIRECTS_MAX) {
		free(target);
		return false;
	}
	go_on(d, target);
	return true;
}

static void on_answer(void *arg, enum reason reason, const char *detail)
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
		check_end(check, REASON_INTERNAL_REGISTRY, "asking %.100s: %.140s", d->hop.host,
			detail != NULL ? detail : reason_text_en(reason));
		return;
	}
	if (follow(d))
		return;
	const char *text = http_body_text(&d->hop.body, &n);
	json_t *answer = json_loadb(text, n, 0, NULL);
	if (d->listed)
		judge(d, answer);
	else
		take_list(d, answer);
	json_decref(answer);
}

static void ask(struct registration_check *d)
{
	struct http_request request = {
		.url = d->url, .method = METHOD_GET, .first = true, .expect = http_body_whole()};
	check_trace(d->check, "asking %s", d->url);
	http_hop_start(&d->hop, d->check, &request, on_answer, d);
}

static void registration_start(struct check *check)
{
	struct registration_check *d = check->state;
	const char *directory = check->monitor->request.directory, *why;
	d->check = check;
	d->url = http_url_normalize(NULL, directory != NULL ? directory : DIRECTORY, &why);
	if (d->url == NULL)
		check_end(check, REASON_INTERNAL_ERROR, "the directory cannot be asked: %s", why);
	else
		ask(d);
}

static void registration_stop(struct check *check)
{
	struct registration_check *d = check->state;
	if (d->hop.check != NULL)
		http_hop_clear(&d->hop);
	free(d->url);
}

static enum reason registration_expired(struct check *check)
{
	struct registration_check *d = check->state;
	(void)http_hop_expired(&d->hop);
	check_end(check, REASON_INTERNAL_REGISTRY, "%.100s did not answer in time", d->hop.host);
	return REASON_INTERNAL_REGISTRY;
}

const struct check_type check_registration = {
	.kind = CHECK_REGISTRATION,
	.state_bytes = sizeof(struct registration_check),
	.memory_kib = 1024,
	.start = registration_start,
	.stop = registration_stop,
	.expired = registration_expired,
};
