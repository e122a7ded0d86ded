// SPDX-License-Identifier: MIT
/*
 * Law: decode(encode(x)) == x for monitors and results, on the wire and (monitors) in people's
 * form. The structs are filled at random by the very tables of their fields, so that a new field is
 * tested from its first day; equality is judged on the structs, not on their encodings. Usage:
 * monitor_prop [SEED]
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/pattern.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/schema/schema_internal.h"
#include "proto/capabilities.h"
#include "proto/monitor/credential_hosts.h"
#include "proto/monitor/address_rules.h"
#include "proto/monitor/domain.h"
#include "proto/monitor/host_list.h"
#include "proto/monitor/monitor_internal.h"
#include "proto/seen.h"
#include "tests/unit/size.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define RUNS test_runs(test_size(300, 1000))

static uint64_t state_of_luck;

static uint64_t luck(uint64_t below)
{
	state_of_luck = state_of_luck * 6364136223846793005u + 1442695040888963407u;
	return (state_of_luck >> 33) % below;
}

static int64_t luck_between(int64_t low, int64_t high)
{
	switch (luck(6)) { /* the ends most of all */
	case 0:
		return low;
	case 1:
		return high;
	default:
		return low + (int64_t)(((uint64_t)luck(1u << 31) << 31 | luck(1u << 31)) %
				       (uint64_t)(high - low + 1));
	}
}

static char *luck_text(const char *alphabet, size_t min, size_t max)
{
	size_t n = min + (size_t)luck((max > min + 40 && luck(50) != 0 ? 40 : max - min) + 1);
	char *text = mem_array(n + 1, 1);

	for (size_t i = 0; i < n; i++)
		text[i] = alphabet[luck(strlen(alphabet))];
	return text;
}

#define NAME_LETTERS "abcxyzABCXYZ0189-_."
#define ALL_LETTERS  "abc XYZ 0189 \"\\/{}[]:,'%&=?"

/* ---- a random struct, by its table */

static void fill_object(const struct schema *schema, struct scope scope, void *out);

static void fill_custom(const struct field *f, void *out)
{
	struct share *share = out;
	struct status_set *set = out;

	if (f->custom == &status_custom) {
		for (int i = (int)luck(4); i > 0; i--) {
			int first = (int)luck_between(STATUS_MIN, STATUS_MAX),
			    last = first + (int)luck(150);
			char range[32];

			snprintf(range, sizeof(range), "%d-%d", first,
				last < STATUS_MAX ? last : STATUS_MAX);
			ensure(status_set_add(set, range) == 0);
		}
	} else if (f->custom == &down_custom || f->custom == &up_custom) {
		share->kind = (enum share_kind)luck_between(
			f->custom == &down_custom ? SHARE_MAJORITY : SHARE_AUTO, SHARE_PERCENT);
		share->value = share->kind == SHARE_PERCENT ? (int)luck_between(1, 100) : 0;
		share->value = share->kind == SHARE_NUMBER ? 1 : share->value;
	} else if (f->custom == &follow_custom) {
		*(int64_t *)out = luck_between(0, HOPS_MAX);
	} else if (f->custom == &working_addresses_custom) {
		*(int64_t *)out = luck(3) ? luck_between(1, ADDRESSES_MAX) : WORKING_ALL;
	} else if (f->custom == &working_hosts_custom) {
		*(int64_t *)out = luck(3) ? luck_between(1, 2) : WORKING_ALL;
	} else if (f->custom == &severity_custom) {
		for (int t = 0; t < THRESHOLD_COUNT; t++)
			((int *)out)[t] = (int)luck_between(SEVERITY_NONE, SEVERITY_CRITICAL);
	} else if (f->custom == &number_custom) {
		*(double *)out = (double)luck_between(-1000000, 1000000) / (double)(1 + luck(7));
	} else if (f->custom == &scalar_custom) {
		static const char *const scalars[] = {
			"\"\"", "\"a b\\n\\u0001\"", "0", "-12.5", "true", "false"};
		*(char **)out = mem_strdup(scalars[luck(ARRAY_LEN(scalars))]);
	} else if (strcmp(f->name, "json") == 0) { /* what a step of a journey sends */
		static const char *const bodies[] = {"{\"a\":[1,{\"secret\":\"acme/s1\"}]}",
			"[{\"secret\":\"s2\"},{\"secret\":\"s2\"}]", "\"text\"", "5"};
		*(char **)out = mem_strdup(bodies[luck(ARRAY_LEN(bodies))]);
	} else if (f->custom == &seen_custom) {
		*(struct seen_value *)out =
			(struct seen_value){.hash = {{0, (uint8_t)luck(256), 1}},
				.text = luck(2) ? mem_strdup("a \"b\"\n") : NULL,
				.mixed = luck(2)};
	} else if (f->custom == &click_custom) {
		struct click *click = out;
		*(luck(2) ? &click->text : &click->selector) = luck_text(NAME_LETTERS, 1, 50);
	} else if (f->custom == &optional_bool_custom) {
		*(int *)out = (int)luck_between(OPTION_UNSET, OPTION_TRUE);
	} else if (f->custom == &reason_custom) {
		*(int *)out = (int)luck(REASON_COUNT);
	} else {
		fail_msg("no filler for %s", f->name);
	}
}

static void fill_strings(struct strings *out, size_t max)
{
	out->n = 1 + (size_t)luck(max < 4 ? max : 4);
	out->item = mem_array(out->n, sizeof(*out->item));
	for (size_t i = 0; i < out->n; i++) {
		char *tail = luck_text(NAME_LETTERS, 0, 20);

		out->item[i] =
			mem_printf("%s%zu%s", luck(2) ? "@" : "", i, tail); /* all different */
		free(tail);
	}
}

/* Chooses among the first KINDS words; the first two are exact names too. */
static void fill_hosts(struct strings *out, int kinds)
{
	static const char *const words[] = {"allow", "forbid", "a.example.com", "*.example.net"};
	size_t first = (size_t)luck(kinds);

	out->n = first == 2 ? 2 : 1;
	out->item = mem_array(out->n, sizeof(*out->item));
	for (size_t i = 0; i < out->n; i++)
		out->item[i] = mem_strdup(words[first + i]);
}

static void fill_pairs(struct pairs *out)
{
	out->n = (size_t)luck(5);
	out->item = out->n == 0 ? NULL : mem_array(out->n, sizeof(*out->item));
	for (size_t i = 0; i < out->n; i++) {
		out->item[i].name = mem_printf("n%zu-%d", i, (int)luck(100));
		out->item[i].value = luck_text(ALL_LETTERS, 0, 200);
	}
}

/* Some of the values are names of secrets instead. */
static void fill_secrets(struct pairs *out)
{
	for (size_t i = 0; i < out->n; i++) {
		if (luck(2) == 0)
			continue;
		mem_set(&out->item[i].value, NULL);
		out->item[i].secret = mem_printf("acme/s%d", (int)luck(100));
	}
}

static void fill_list(const struct field *f, const struct scope *scope, struct list *out)
{
	out->n = (size_t)luck(field_max(f) < 6 ? field_max(f) : 6);
	out->item = out->n == 0 ? NULL : mem_array(out->n, f->sub->size_bytes);
	for (size_t i = 0; i < out->n; i++)
		fill_object(f->sub, *scope, (char *)out->item + i * f->sub->size_bytes);
}

static void fill_enum(const struct field *f, int *out)
{
	int n = 0;

	while (f->names[n] != NULL)
		n++;
	*out = (int)luck((uint64_t)n);
}

static void fill_string(const struct field *f, char **out)
{
	if (f->check == url_check)
		*out = mem_printf("https://x%d.example.com/?a=%d", (int)luck(100), (int)luck(100));
	else if (f->check == host_check || f->check == domain_whois_check)
		*out = mem_printf("x%d.example.com", (int)luck(100));
	else if (f->check == fingerprint_check)
		*out = mem_printf("%064x", (unsigned)luck(1000));
	else if (f->check == pattern_check)
		*out = luck_text(NAME_LETTERS, 1, 100);
	else if (f->check == organization_check)
		*out = mem_printf("acme-%d", (int)luck(100));
	else if (f->check == connect_to_check)
		*out = mem_printf("[2001:db8::%d]:8443", (int)luck(100));
	else if (f->check == pointer_check)
		*out = mem_printf("/a%d/~0~1", (int)luck(100));
	else if (f->check != NULL) /* a line, a pattern, a token … */
		*out = luck_text("abcxyz09", f->min > 0 ? (size_t)f->min : 1, field_max(f));
	else
		*out = luck_text(ALL_LETTERS, (size_t)f->min, field_max(f));
}

static void fill_credential(const struct field *f, struct credential *out)
{
	if (luck(2) == 0)
		out->secret = mem_printf("S_%d.x-y", (int)luck(100));
	else
		fill_string(f, &out->value);
}

static void fill_field(const struct field *f, const struct scope *scope, void *out)
{
	struct id *id = out;

	field_unset(f, out);
	if (!field_exists(f, scope))
		return;
	if (f->fallback == NULL && (f->flags & FIELD_REQUIRED) == 0 && luck(3) == 0 &&
		f->type != FIELD_OBJECT)
		return;
	switch (f->type) {
	case FIELD_BOOL:
		*(bool *)out = luck(2) != 0;
		return;
	case FIELD_INT:
	case FIELD_DURATION:
		*(int64_t *)out = luck_between(f->min, f->max);
		return;
	case FIELD_TIME:
		*(int64_t *)out = luck_between(0, INT64_C(253402300799999));
		return;
	case FIELD_NUMBER:
		*(double *)out = (double)luck_between(f->min, f->max) / 7;
		return;
	case FIELD_PERCENT:
		*(double *)out = (double)luck_between(0, 700) / 7;
		return;
	case FIELD_STRING:
		fill_string(f, out);
		return;
	case FIELD_ENUM:
		fill_enum(f, out);
		return;
	case FIELD_ID:
		for (int i = 0; i < 16; i++)
			id->byte[i] = (uint8_t)(luck(255) + 1);
		return;
	case FIELD_STRINGS:
		if (f->check == foreign_hosts_check || f->check == browser_hosts_check)
			fill_hosts(out, 4);
		else if (f->check == credential_hosts_check)
			fill_hosts(out, 2);
		else
			fill_strings(out, field_max(f));
		return;
	case FIELD_PAIRS:
		fill_pairs(out);
		return;
	case FIELD_CREDENTIAL:
		fill_credential(f, out);
		return;
	case FIELD_CREDENTIALS:
		fill_pairs(out);
		fill_secrets(out);
		return;
	case FIELD_LIST:
		fill_list(f, scope, out);
		return;
	case FIELD_OBJECT:
		fill_object(f->sub, *scope, out);
		return;
	case FIELD_CUSTOM:
		fill_custom(f, out);
		return;
	}
}

static void fill_object(const struct schema *schema, struct scope scope, void *out)
{
	const struct field *selector =
		schema->selector == NULL ? NULL : field_find(schema, schema->selector);

	if (selector != NULL) {
		fill_enum(selector, field_at(selector, out));
		scope.mask = 1u << *(int *)field_at(selector, out);
	}
	for (size_t i = 0; i < schema->n_fields; i++)
		if (&schema->fields[i] != selector)
			fill_field(&schema->fields[i], &scope, field_at(&schema->fields[i], out));
}

static void random_object(const struct schema *schema, void *out)
{
	const struct scope all = {.mask = UINT32_MAX};

	memset(out, 0, schema->size_bytes);
	field_unset(&(struct field){.type = FIELD_OBJECT, .sub = schema}, out);
	fill_object(schema, all, out);
}

/* ---- equality, by the table */

static bool same_object(const struct schema *schema, const void *a, const void *b);

static bool same_texts(const char *a, const char *b)
{
	return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static bool same_pairs(const struct pairs *a, const struct pairs *b)
{
	bool same = a->n == b->n;

	for (size_t i = 0; same && i < a->n; i++)
		same = same_texts(a->item[i].name, b->item[i].name) &&
		       same_texts(a->item[i].value, b->item[i].value) &&
		       same_texts(a->item[i].secret, b->item[i].secret);
	return same;
}

static bool same_strings(const struct strings *a, const struct strings *b)
{
	bool same = a->n == b->n;

	for (size_t i = 0; same && i < a->n; i++)
		same = same_texts(a->item[i], b->item[i]);
	return same;
}

static bool same_list(const struct schema *sub, const struct list *a, const struct list *b)
{
	bool same = a->n == b->n;

	for (size_t i = 0; same && i < a->n; i++)
		same = same_object(sub, (char *)a->item + i * sub->size_bytes,
			(char *)b->item + i * sub->size_bytes);
	return same;
}

static size_t custom_size(const struct field_custom *custom)
{
	if (custom == &severity_custom)
		return THRESHOLD_COUNT * sizeof(int);
	if (custom == &reason_custom)
		return sizeof(int);
	return custom == &follow_custom ? sizeof(int64_t) : sizeof(struct share);
}

static bool same_custom(const struct field_custom *custom, const void *a, const void *b)
{
	if (custom == &scalar_custom || strcmp(custom->json_schema, "{}") == 0)
		return same_texts(*(char *const *)a, *(char *const *)b);
	if (custom == &click_custom)
		return same_texts(
			       ((const struct click *)a)->text, ((const struct click *)b)->text) &&
		       same_texts(((const struct click *)a)->selector,
			       ((const struct click *)b)->selector);
	if (custom == &number_custom)
		return *(const double *)a == *(const double *)b ||
		       (isnan(*(const double *)a) && isnan(*(const double *)b));
	if (custom == &status_custom) {
		for (int s = STATUS_MIN; s <= STATUS_MAX; s++)
			if (status_set_has(a, s) != status_set_has(b, s))
				return false;
		return true;
	}
	return memcmp(a, b, custom_size(custom)) == 0;
}

static bool same_field(const struct field *f, const void *a, const void *b)
{
	switch (f->type) {
	case FIELD_BOOL:
		return *(const bool *)a == *(const bool *)b;
	case FIELD_INT:
	case FIELD_DURATION:
	case FIELD_TIME:
		return *(const int64_t *)a == *(const int64_t *)b;
	case FIELD_NUMBER:
	case FIELD_PERCENT:
		return *(const double *)a == *(const double *)b;
	case FIELD_STRING:
		return same_texts(*(char *const *)a, *(char *const *)b);
	case FIELD_ENUM:
		return *(const int *)a == *(const int *)b;
	case FIELD_ID:
		return id_equal(a, b);
	case FIELD_STRINGS:
		return same_strings(a, b);
	case FIELD_PAIRS:
	case FIELD_CREDENTIALS:
		return same_pairs(a, b);
	case FIELD_CREDENTIAL:
		return same_texts(((const struct credential *)a)->value,
			       ((const struct credential *)b)->value) &&
		       same_texts(((const struct credential *)a)->secret,
			       ((const struct credential *)b)->secret);
	case FIELD_LIST:
		return same_list(f->sub, a, b);
	case FIELD_OBJECT:
		return same_object(f->sub, a, b);
	case FIELD_CUSTOM:
		return same_custom(f->custom, a, b);
	}
	return false;
}

static bool same_object(const struct schema *schema, const void *a, const void *b)
{
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];

		if (!same_field(f, field_in(f, a), field_in(f, b))) {
			print_error("%s.%s differs\n", schema->name, f->name);
			return false;
		}
	}
	return true;
}

/* ---- the laws */

static void print_problems(const struct problems *p)
{
	for (size_t i = 0; i < p->n; i++)
		print_error("%s: %s\n", p->item[i].path, p->item[i].message);
}

static void order(int64_t *low, int64_t *high)
{
	int64_t swap = *low;

	if (*low != UNSET && *high != UNSET && *low > *high) {
		*low = *high;
		*high = swap;
	}
	if (*low != UNSET && *low == *high)
		*high = UNSET;
}

static const char *host_of(const struct monitor *m)
{
	static char host[MONITOR_HOST_SIZE];
	int port;

	monitor_destination(m, host, &port);
	return host;
}

/* A step does one thing; TLS begins once, and what is said of it needs it. */
static void obey_dialogue(struct list *dialogue, bool *tls)
{
	struct dialogue_step *steps = dialogue->item;

	for (size_t i = 0; i < dialogue->n; i++) {
		int what = (int)luck(3);

		steps[i].starttls = steps[i].starttls && !*tls;
		*tls = *tls || steps[i].starttls;
		if (steps[i].starttls || what != 0)
			mem_set(&steps[i].expect, NULL);
		if (steps[i].starttls || what != 1)
			mem_set(&steps[i].expect_regex, NULL);
		if (steps[i].starttls || what != 2) {
			mem_set(&steps[i].send.value, NULL);
			mem_set(&steps[i].send.secret, NULL);
		}
		if (!steps[i].starttls && what == 0)
			mem_set(&steps[i].expect, "x");
		if (!steps[i].starttls && what == 1)
			mem_set(&steps[i].expect_regex, "^220 ");
		if (!steps[i].starttls && what == 2 && steps[i].send.secret == NULL)
			mem_set(&steps[i].send.value, "QUIT\r\n");
	}
}

static void forget_tls(struct monitor *m)
{
	m->request->post_quantum = OPTION_UNSET;
	mem_set(&m->request->server_name, NULL);
	for (size_t i = 0; i < m->request->alpn.n; i++)
		free(m->request->alpn.item[i]);
	free(m->request->alpn.item);
	m->request->alpn = (struct strings){NULL, 0};
	m->expect->certificate_days =
		(struct threshold_days){.warning_days = UNSET, .critical_days = UNSET};
	m->expect->tls_version = (struct tls_versions){UNSET, UNSET};
	mem_set(&m->expect->issuer, NULL);
	mem_set(&m->expect->fingerprint, NULL);
}

static void obey_connection(struct monitor *m)
{
	bool tls;

	if (m->expect->tls_version.min > m->expect->tls_version.max)
		m->expect->tls_version.max = UNSET;
	if (m->type == CHECK_GRPC) {
		mem_set(&m->request->proxy, NULL);
		if (!m->request->tls)
			forget_tls(m);
	}
	if (m->type != CHECK_TCP)
		return;
	if (m->request->tls)
		m->request->starttls = UNSET;
	tls = m->request->tls || m->request->starttls >= 0;
	obey_dialogue(&m->request->dialogue, &tls);
	if (!tls)
		forget_tls(m);
	if (tls || m->request->dialogue.n > 0)
		m->expect->port = PORT_OPEN;
}

static void obey_datagram(struct credential *send)
{
	for (char *c = send->value; c != NULL && *c != '\0'; c++)
		*c = *c == '\\' ? '/' : *c;
}

static void obey_dns(struct monitor *m)
{
	struct expect *e = m->expect;

	mem_set(&m->target, "_dmarc.example.com.");
	mem_set(&m->request->server, luck(2) ? "[2001:db8::53]:5353" : NULL);
	for (size_t i = 0; i < e->rcode.n; i++)
		mem_set(&e->rcode.item[i], i == 0 ? "NOERROR" : luck(2) ? "NXDOMAIN" : "NODATA");
	if (m->request->server == NULL)
		m->request->transport %= TRANSPORT_TLS;
	if (m->request->transport != TRANSPORT_TLS)
		mem_set(&m->request->server_name, NULL);
	if (!monitor_uses_tls(m)) {
		e->certificate_days.warning_days = e->certificate_days.critical_days = UNSET;
		m->request->post_quantum = OPTION_UNSET;
	}
	m->request->record = RECORD_TXT; /* takes any answer */
	order(&e->ttl.min_ms, &e->ttl.max_ms);
}

static void calm_down(int *counts_as, bool has_critical)
{
	if (*counts_as == COUNTS_AS_DOWN && !has_critical)
		*counts_as = COUNTS_AS_DEGRADED;
}

static void same_counts(struct threshold_ms *a, struct threshold_ms *b)
{
	calm_down(&a->counts_as, a->critical_ms != UNSET);
	calm_down(&b->counts_as, b->critical_ms != UNSET);
	if (a->critical_ms != UNSET && b->critical_ms != UNSET)
		a->counts_as = b->counts_as;
}

static void obey_verdict(struct monitor *m)
{
	struct expect *e = m->expect;
	struct failures_policy *f = &e->failures;
	const int64_t least_ms = FAILURE_INTERVALS_MIN * m->interval_ms;

	pairs_clear(&m->request->url_secrets); /* they follow from the target */
	e->certificate_days_stated = false;    /* only the numbers of the default need it */
	same_counts(&e->response_time, &e->connect_time);
	same_counts(&e->rtt, &e->jitter);
	calm_down(&e->certificate_days.counts_as, e->certificate_days.critical_days != UNSET);
	calm_down(&e->loss.counts_as, e->loss.critical >= 0);
	calm_down(&e->value.counts_as,
		!isnan(e->value.above.critical) || !isnan(e->value.below.critical));
	if (m->alert.flapping.changes == 1)
		m->alert.flapping.changes = 2;
	if (f->warning >= f->critical)
		f->critical = UNSET;
	if (f->window_ms == UNSET || least_ms > INTERVAL_MAX_MS ||
		(f->warning < 0 && f->critical < 0))
		*f = (struct failures_policy){UNSET, UNSET, UNSET};
	else if (f->window_ms < least_ms)
		f->window_ms = least_ms;
}

static void clear_texts(struct strings *texts)
{
	for (size_t i = 0; i < texts->n; i++)
		free(texts->item[i]);
	free(texts->item);
	*texts = (struct strings){0};
}

static void forget(struct credential *c)
{
	mem_set(&c->value, NULL);
	mem_set(&c->secret, NULL);
}

/* Of a log-in either half, or nothing. */
static void obey_auth(struct auth *a)
{
	if (a->user == NULL)
		mem_set(&a->token_url, NULL);
	if (a->token_url != NULL) {
		forget(&a->token);
		a->scheme = UNSET;
	} else {
		mem_set(&a->scope, NULL);
		mem_set(&a->audience, NULL);
		mem_set(&a->resource, NULL);
		a->credentials_in = UNSET;
	}
	bool token = a->token.value != NULL || a->token.secret != NULL;

	if (token || a->user == NULL) {
		mem_set(&a->user, NULL);
		forget(&a->password);
		a->scheme = token && luck(2) ? AUTH_BEARER : UNSET;
		return;
	}
	if (a->password.value == NULL && a->password.secret == NULL)
		a->password.secret = mem_strdup("login");
	if (a->scheme == AUTH_BEARER)
		a->scheme = AUTH_DIGEST;
}

/* Only the name of a secret: a random text is no certificate. */
static void obey_client_certificate(struct monitor *m)
{
	struct credential *c = &m->request->client_certificate;

	mem_set(&c->value, NULL);
	if (!monitor_uses_tls(m))
		forget(c);
}

static void order_numbers(double *low, double *high)
{
	if (*low >= *high) {
		double swap = *low;
		*low = *high;
		*high = swap;
	}
	if (*low == *high)
		*high = NAN;
}

static void obey_value(struct value_rule *v)
{
	if (v->json == NULL && v->regex == NULL)
		v->json = mem_strdup("");
	if (v->json != NULL)
		mem_set(&v->regex, NULL);
	order_numbers(&v->above.warning, &v->above.critical);
	order_numbers(&v->below.critical, &v->below.warning);
}

static void obey_json(struct json_rule *r)
{
	if (r->exists) {
		order_numbers(&r->greater, &r->less);
		return;
	}
	mem_set(&r->equals, NULL);
	mem_set(&r->not_equals, NULL);
	mem_set(&r->matches, NULL);
	r->less = r->greater = NAN;
}

static void obey_http(struct monitor *m)
{
	struct expect *e = m->expect;

	obey_auth(&m->request->auth);
	for (size_t i = 0; i < e->json.n; i++)
		obey_json((struct json_rule *)e->json.item + i);
	for (size_t i = 0; i < e->headers.n; i++) {
		struct header_rule *r = (struct header_rule *)e->headers.item + i;
		r->absent = r->absent && r->equals == NULL && r->matches == NULL;
	}
	if (m->request->proxy != NULL)
		mem_set(&m->request->connect_to, NULL);
	if (m->request->http_version == HTTP_1_1 || m->request->http_version == HTTP_3 ||
		(m->request->http_version != HTTP_2 && e->http_version == HTTP_2))
		e->http_version = HTTP_ANY;
	if (e->follow <= 0) {
		m->request->cookies = false;
		e->tls_version = (struct tls_versions){UNSET, UNSET};
	}
	if (m->request->method != METHOD_HEAD) {
		obey_value(&e->value);
		return;
	}
	clear_texts(&e->body_contains);
	clear_texts(&e->body_not_contains);
	clear_texts(&e->body_regex);
	clear_texts(&e->body_not_regex);
	schema_clear(&value_schema, &e->value);
	schema_defaults(&value_schema, &e->value);
	for (size_t i = 0; i < e->json.n; i++)
		schema_clear(&json_rule_schema, (struct json_rule *)e->json.item + i);
	free(e->json.item);
	e->json = (struct list){0};
}

static void clear_pairs(struct pairs *pairs)
{
	for (size_t i = 0; i < pairs->n; i++) {
		free(pairs->item[i].name);
		free(pairs->item[i].value);
		free(pairs->item[i].secret);
	}
	free(pairs->item);
	*pairs = (struct pairs){0};
}

/* A random text may look like a place for a saved value. */
static void obey_slots(struct pairs *pairs)
{
	for (size_t i = 0; i < pairs->n; i++)
		for (char *c = pairs->item[i].value; c != NULL && *c != '\0'; c++)
			*c = *c == '{' ? '(' : *c;
}

/* A step sends one thing, if its method allows that. */
static void obey_sent(struct journey_step *s)
{
	uint64_t what = s->method == METHOD_GET || s->method == METHOD_HEAD ? 3 : luck(4);

	clear_pairs(&s->json_secrets); /* journey_settle() finds them */
	if (what != 0) {
		free(s->json);
		s->json = NULL;
	}
	if (what != 1)
		clear_pairs(&s->form);
	if (what != 2)
		forget(&s->body);
	for (char *c = s->body.value; c != NULL && *c != '\0'; c++)
		*c = *c == '{' ? '(' : *c;
	obey_slots(&s->headers);
	obey_slots(&s->form);
}

static void obey_saved(struct saved_value *v, size_t step, size_t i)
{
	char *name = mem_printf("v%zu-%zu", step, i);

	free(v->name);
	v->name = name;
	if (v->json != NULL)
		mem_set(&v->header, NULL);
	if (v->json != NULL || v->header != NULL)
		mem_set(&v->cookie, NULL);
	if (v->json == NULL && v->header == NULL && v->cookie == NULL)
		mem_set(&v->regex, "x");
}

static void obey_steps(struct monitor *m)
{
	if (m->steps.n == 0) {
		m->steps = (struct list){mem_array(1, sizeof(struct journey_step)), 1};
		schema_defaults(&journey_step_schema, m->steps.item);
	}
	for (size_t i = 0; i < m->steps.n; i++) {
		struct journey_step *s = (struct journey_step *)m->steps.item + i;
		struct expect *e = &s->expect;
		free(s->name);
		s->name = mem_printf("step %zu", i);
		mem_set(&s->url, luck(2) ? "/cart?a={{today}}" : NULL);
		s->method = s->method == METHOD_HEAD ? METHOD_OPTIONS : s->method;
		obey_sent(s);
		order(&e->response_time.warning_ms, &e->response_time.critical_ms);
		for (size_t k = 0; k < e->json.n; k++)
			obey_json((struct json_rule *)e->json.item + k);
		for (size_t k = 0; k < e->headers.n; k++) {
			struct header_rule *r = (struct header_rule *)e->headers.item + k;
			r->absent = r->absent && r->equals == NULL && r->matches == NULL;
		}
		for (size_t k = 0; k < s->save.n; k++)
			obey_saved((struct saved_value *)s->save.item + k, i, k);
	}
	journey_settle(m);
}

static void obey_browser(struct monitor *m)
{
	m->request->family = m->request->family == FAMILY_BOTH ? FAMILY_AUTO : m->request->family;
	m->expect->largest_paint = m->expect->response_time;
	for (size_t i = 0; i < m->steps.n; i++) {
		struct journey_step *s = (struct journey_step *)m->steps.item + i;
		free(s->name);
		s->name = mem_printf("step %zu", i);
		mem_set(&s->url, luck(2) ? "#/cart" : NULL);
		s->optional = s->optional && s->fill.n > 0;
		for (size_t k = 0; k < s->fill.n; k++)
			if (s->fill.item[k].secret == NULL)
				mem_set(&s->fill.item[k].value, "typed");
		order(&s->expect.response_time.warning_ms, &s->expect.response_time.critical_ms);
	}
}

static void obey_forecast(struct monitor *m)
{
	struct forecast_policy *f = &m->alert.forecast;
	const struct threshold_number *above = &m->expect->value.above;

	if (f->within_ms == UNSET)
		f->within_ms = 86400000;
	if (isnan(above->warning) && isnan(above->critical))
		f->value = -1;
}

static void obey_unusual(struct unusual_policy *u)
{
	if (u->factor < 0 || u->for_ms == UNSET)
		*u = (struct unusual_policy){UNSET, UNSET};
	else
		u->factor += 1.2;
}

static void obey_same(struct monitor *m)
{
	struct same_rule *r = &m->expect->same;
	bool wanted = same_rule_is_set(r) && m->quorum.seats >= SAME_SEATS_MIN;

	mem_set(&r->json, NULL);
	mem_set(&r->regex, NULL);
	mem_set(&r->header, wanted && m->type == CHECK_HTTP ? "ETag" : NULL);
	r->body = false;
	r->answers = wanted && m->type == CHECK_DNS;
	if (r->certificate > SAME_CERTIFICATE_NONE && !(wanted && m->type == CHECK_TLS))
		r->certificate = SAME_CERTIFICATE_NONE;
	if (same_rule_is_set(r))
		return;
	m->alert.differs_after_ms = UNSET;
	m->alert.changed = false;
}

static void obey_program(struct request *r)
{
	char name[32];

	if (r->host == NULL)
		r->family = FAMILY_AUTO;
	else
		mem_set(&r->host, "db.example.com");
	for (size_t i = 0; i < r->arguments.n; i++) {
		snprintf(name, sizeof(name), "port-%zu", i);
		mem_set(&r->arguments.item[i].name, name);
		mem_set(&r->arguments.item[i].value, luck(2) ? "22" : "-w 5: '");
	}
}

static void obey_addresses(struct monitor *m)
{
	struct problems problems = {0};

	addresses_check(m, "", &problems);
	if (problems.total == 0)
		return;
	m->request->addresses = ADDRESSES_ANY;
	m->expect->working_addresses = UNSET;
}

static void obey_hosts(struct monitor *m)
{
	struct strings *others = &m->request->other_hosts;
	struct problems problems = {0};

	for (size_t i = 0; i < others->n; i++) {
		free(others->item[i]);
		others->item[i] =
			mem_printf(luck(2) ? "other%zu.example" : "2001:db8:7::%zu", i + 1);
	}
	host_list_check(m, "", &problems);
	if (problems.total == 0)
		host_list_check_input(m, "", &problems);
	if (problems.total == 0)
		return;
	strings_clear(others);
	m->expect->working_hosts = UNSET;
}

/* Bends a random monitor to the rules that no table says. */
static void obey(struct monitor *m)
{
	static const char *const targets[] = {"edge.example.net", "[2001:db8::1]:443",
		"https://example.com/", "http://x/?y", "mail.example.com", ".", "example.com",
		"check.ssh_1", "https://example.com/", "[2001:db8::1]:5060", "time.example.net",
		"[2001:db8::1]:50051", "https://example.com/", "https://example.com/#/a",
		"*/5 0-6/2 * jan mon"};
	struct expect *e = m->expect;

	mem_set(&m->target,
		targets[m->type == CHECK_REDIRECT || (m->type == CHECK_HTTP && luck(2)) ? 3
											: m->type]);
	if (m->type == CHECK_REDIRECT && luck(2))
		mem_set(&m->target, "HTTPS://192.0.2.1:8443");
	if (m->type == CHECK_DNS)
		obey_dns(m);
	if (m->type == CHECK_PROGRAM)
		obey_program(m->request);
	obey_datagram(&m->request->send);
	monitor_settle(m);
	if (m->type == CHECK_HEARTBEAT) {
		obey_verdict(m);
		return;
	}
	obey_client_certificate(m);
	m->interval_ms = luck_between(
		m->type == CHECK_REGISTRATION || m->type == CHECK_BROWSER ? 3600000 : 20000,
		INTERVAL_MAX_MS);
	m->timeout_ms = luck_between(1000, 20000);
	m->quorum.gap_ms = luck_between(100, 15000);
	m->quorum.dispute_ms = luck_between(0, 1) ? UNSET : luck_between(0, DISPUTE_MAX_MS);
	order(&e->response_time.warning_ms, &e->response_time.critical_ms);
	order(&e->rtt.warning_ms, &e->rtt.critical_ms);
	order(&e->certificate_days.critical_days, &e->certificate_days.warning_days);
	order(&e->registration_days.critical_days, &e->registration_days.warning_days);
	if (e->loss.warning >= e->loss.critical)
		e->loss.critical = UNSET;
	if (e->response_time.warning_ms >= m->timeout_ms ||
		e->response_time.critical_ms >= m->timeout_ms)
		e->response_time = (struct threshold_ms){
			.warning_ms = UNSET, .critical_ms = m->timeout_ms - 1};
	if (e->average_over_ms < 2 * m->interval_ms)
		e->average_over_ms = UNSET;
	if (e->rtt.warning_ms >= m->timeout_ms || e->rtt.critical_ms >= m->timeout_ms)
		e->rtt = (struct threshold_ms){.warning_ms = UNSET, .critical_ms = 1};
	order(&e->connect_time.warning_ms, &e->connect_time.critical_ms);
	if (e->connect_time.warning_ms >= m->timeout_ms ||
		e->connect_time.critical_ms >= m->timeout_ms)
		e->connect_time = (struct threshold_ms){.warning_ms = 1, .critical_ms = UNSET};
	obey_connection(m);
	if (m->type == CHECK_PING &&
		(m->request->packets - 1) * m->request->packet_interval_ms >= m->timeout_ms)
		m->request->packet_interval_ms = 10;
	order(&e->jitter.warning_ms, &e->jitter.critical_ms);
	if (m->request->packets == 1)
		e->jitter = (struct threshold_ms){.warning_ms = UNSET, .critical_ms = UNSET};
	if (e->jitter.warning_ms >= m->timeout_ms || e->jitter.critical_ms >= m->timeout_ms)
		e->jitter = (struct threshold_ms){
			.warning_ms = m->request->packets > 1 ? 2 : UNSET, .critical_ms = UNSET};
	if (address_family_of(host_of(m)) != FAMILY_AUTO && m->request->family == FAMILY_BOTH)
		m->request->family = FAMILY_AUTO;
	mem_set(&m->request->source, m->request->family == FAMILY_IPV4   ? "192.0.2.7"
				     : m->request->family == FAMILY_IPV6 ? "2001:db8::7"
									 : NULL);
	if (address_family_of(host_of(m)) != FAMILY_AUTO || m->type == CHECK_PROGRAM)
		mem_set(&m->request->source, NULL);
	if (m->type == CHECK_REDIRECT)
		m->request->method = (int)luck_between(METHOD_GET, METHOD_HEAD);
	if (m->type == CHECK_REDIRECT && (int64_t)e->hops.n > e->max_hops)
		e->max_hops = HOPS_MAX;
	if (m->type == CHECK_HTTP && m->request->method <= METHOD_HEAD) {
		mem_set(&m->request->body.value, NULL);
		mem_set(&m->request->body.secret, NULL);
	}
	if (m->type == CHECK_REDIRECT) {
		obey_auth(&m->request->auth);
		mem_set(&m->request->proxy, NULL);
	}
	if (m->request->http_version == HTTP_3 &&
		(m->request->proxy != NULL || !url_is_https(m->target)))
		m->request->http_version = HTTP_ANY;
	if (m->type == CHECK_HTTP)
		obey_http(m);
	if (m->type == CHECK_WEBSOCKET) {
		obey_auth(&m->request->auth);
		mem_set(&m->request->proxy, NULL);
	}
	if (m->type == CHECK_JOURNEY) {
		obey_auth(&m->request->auth);
		mem_set(&m->request->proxy, NULL);
		obey_value(&e->value);
		obey_steps(m);
	}
	obey_addresses(m);
	obey_verdict(m);
	if (m->type == CHECK_BROWSER)
		obey_browser(m);
	obey_forecast(m);
	obey_same(m);
	obey_unusual(&m->alert.unusual);
	obey_hosts(m);
}

static void check_monitor(const struct monitor *m, unsigned encode_flags, unsigned decode_flags)
{
	struct problems problems = {.n = 0};
	json_t *json = monitor_encode(m, encode_flags);
	struct monitor back, bare = *m;

	if (monitor_decode(json, decode_flags, "", &back, &problems) == -1)
		print_problems(&problems);
	assert_int_equal(problems.total, 0);
	if ((decode_flags & SCHEMA_WIRE) == 0) { /* read-only for people */
		memset(&bare.id, 0, sizeof(bare.id));
		bare.revision = 0;
		bare.retargeted_wall_ms = UNSET;
		bare.domain = UNSET;
		bare.source = NULL;
		/* People's form states that an http:// target has no thresholds. */
		if (!monitor_uses_tls(m))
			back.expect->certificate_days_stated = bare.expect->certificate_days_stated;
	}
	if (!same_object(&monitor_schema, &bare, &back)) {
		char *text = json_dumps(json, JSON_INDENT(1));

		fail_msg("monitor is not the same after:\n%s", text);
	}
	assert_true(monitor_same_check(m, m));
	monitor_clear(&back);
	json_decref(json);
}

/* Compares M with DOCUMENT, if that is a monitor. The encoder is the judge. */
static bool is_identical(const struct monitor *m, const json_t *whole, const json_t *document)
{
	struct monitor other;
	struct problems problems = {};
	bool identical = monitor_decode(document, SCHEMA_WIRE, "", &other, &problems) == 0 &&
			 schema_identical(&monitor_schema, m, &other);
	json_t *again = identical ? monitor_encode(&other, SCHEMA_WIRE | SCHEMA_FULL) : NULL;

	assert_true(!identical || json_equal(whole, again));
	json_decref(again);
	monitor_clear(&other);
	return identical;
}

/* `apply` would drop a change that schema_identical() overlooks. Each member is left out in turn. */
static void check_members(
	const struct monitor *m, const json_t *whole, json_t *document, json_t *in)
{
	json_t *members = json_copy(in), *value;
	const char *name;

	json_object_foreach (members, name, value) {
		if (json_is_object(value))
			check_members(m, whole, document, value);
		json_object_del(in, name);
		(void)is_identical(m, whole, document);
		json_object_set(in, name, value);
	}
	json_decref(members);
}

static void check_comparison(const struct monitor *m)
{
	json_t *whole = monitor_encode(m, SCHEMA_WIRE | SCHEMA_FULL);
	json_t *document = monitor_encode(m, SCHEMA_WIRE);

	assert_true(is_identical(m, whole, document));
	check_members(m, whole, document, document);
	json_decref(whole);
	json_decref(document);
}

static void monitors_come_back(void **state)
{
	(void)state;
	for (int i = 0; i < RUNS; i++) {
		struct monitor m;

		random_object(&monitor_schema, &m);
		obey(&m);
		check_monitor(&m, SCHEMA_WIRE, SCHEMA_WIRE | SCHEMA_WHOLE);
		check_monitor(&m, SCHEMA_WIRE | SCHEMA_FULL, SCHEMA_WIRE | SCHEMA_WHOLE);
		check_monitor(&m, SCHEMA_STRICT, SCHEMA_STRICT);
		check_monitor(&m, SCHEMA_FULL, SCHEMA_STRICT);
		if (i % 10 == 0)
			check_comparison(&m);
		monitor_clear(&m);
	}
}

static void results_come_back(void **state)
{
	(void)state;
	for (int i = 0; i < RUNS; i++) {
		static const int verdicts[] = {
			VERDICT_UP, VERDICT_DOWN, VERDICT_WARNING, VERDICT_NONE};
		struct problems problems = {.n = 0};
		struct result r, back;
		json_t *json;

		random_object(&result_schema, &r);
		r.verdict = verdicts[reason_class((enum reason)r.reason)];
		json = schema_encode(&result_schema, SCHEMA_WIRE, &r);
		if (schema_decode(&result_schema, SCHEMA_WIRE, json, &back, &problems) == -1)
			print_problems(&problems);
		assert_int_equal(problems.total, 0);
		assert_true(same_object(&result_schema, &r, &back));
		result_clear(&r);
		result_clear(&back);
		json_decref(json);
	}
}

int main(int argc, char **argv)
{
	const char *seed = argc > 1 ? argv[1] : getenv("SEED");
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(monitors_come_back), cmocka_unit_test(results_come_back)};

	state_of_luck = seed != NULL && *seed ? strtoull(seed, NULL, 0) : 1;
	print_message("seed %llu\n", (unsigned long long)state_of_luck);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
