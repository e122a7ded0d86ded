// SPDX-License-Identifier: MIT
#include "coordinator/door/acme.h"

#include "coordinator/acme/client.h"
#include "coordinator/acme/conf.h"
#include "coordinator/acme/crypto.h"
#include "coordinator/acme/schedule.h"
#include "coordinator/acme/state.h"
#include "coordinator/alerts/alerts.h"
#include "coordinator/door/internal.h"
#include "coordinator/registry/object.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "proto/base/tick.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <utlist.h>

#define REVIEW_MS        2000  /* expiry follows the wall clock, so it is polled */
#define REPLICATION_MS   10000 /* for a challenge to reach the standby's door */
#define CERTIFICATES_MAX 64

/* A host name that needs a certificate. */
struct host {
	struct host *prev, *next;
	char *name;
	SSL_CTX *context; /* NULL: it has no certificate */
	struct acme_validity validity;
	char *certificate_id; /* NULL: the certificate can have no renewal information */
	int64_t query_at_ms;  /* when that information is read next */
	int query_failures;   /* temporary ones in a row */
	bool other_ca; /* the certificate is from another directory than the configured one */
	int failures;  /* failed orders in a row */
	int64_t retry_at_ms;
	char *failure; /* of the last order; NULL: none has failed */
	char *problem; /* the failure and its consequence, for people */
	bool notified;
};

struct door_acme {
	struct door *door;
	struct acme_state state;
	char state_problem[ACME_WHY_SIZE]; /* why the file cannot be read or written; "": it can */
	bool unsaved;
	char pin[PIN_SIZE];
	struct host *hosts;
	struct timer review;
	struct acme_client *client; /* NULL: no order or query is under way */
	struct host *ordering;      /* the host of that order or query */
	SSL_CTX *challenge;         /* for the challenge in the state; NULL: there is none */
};

static const struct coordinator_conf *conf_of(const struct door_acme *a)
{
	return &a->door->c->conf;
}

static struct host *find(const struct door_acme *a, const char *name)
{
	struct host *h = a ? a->hosts : NULL;

	while (h && strcasecmp(h->name, name) != 0)
		h = h->next;
	return h;
}

/* ---- the file */

static void save(struct door_acme *a)
{
	char why[ACME_WHY_SIZE] = "";

	a->unsaved = acme_state_save(&a->state, conf_of(a)->state_dir, why) == -1;
	if (a->unsaved && strcmp(why, a->state_problem) != 0)
		log_error("acme.state error=%s", log_quote(why));
	memcpy(a->state_problem, why, sizeof(why));
}

/* Installs the certificate in PEM for H. Returns NULL, or a static string that says why H is
 * unchanged. */
static const char *install(struct door_acme *a, struct host *h, const char *pem, bool is_new)
{
	struct acme_chain chain;
	const char *why = acme_chain_parse(&chain, pem, h->name, a->state.certificate_key);
	struct acme_validity validity = {
		.from_wall_ms = chain.not_before_wall_ms, .until_wall_ms = chain.not_after_wall_ms};
	SSL_CTX *context = NULL;

	if (!why && is_new && acme_is_due(validity, clock_wall_ms()))
		why = "it is already due for renewal; check this machine's clock";
	if (!why && !(context = door_tls_context(
			      &a->door->tls, chain.leaf, chain.issuers, a->state.certificate_key)))
		why = "OpenSSL rejects its chain";
	if (context) {
		SSL_CTX_free(h->context);
		h->context = context;
		if (!chain.id || !text_same(chain.id, h->certificate_id))
			h->validity = validity; /* otherwise its window stays */
		mem_set(&h->certificate_id, chain.id);
		h->query_at_ms = 0;
		h->query_failures = 0;
	}
	acme_chain_clear(&chain);
	return why;
}

static void load_certificate(struct door_acme *a, struct host *h, const char *directory)
{
	const json_t *stored = json_object_get(a->state.certificates, h->name);
	const char *why = stored ? install(a, h, value_text(stored, "chain", ""), false) : NULL;

	if (why)
		log_warning("acme.stored_certificate name=%s error=%s", log_quote(h->name),
			log_quote(why));
	h->other_ca = stored && !text_same(value_text(stored, "directory", NULL), directory);
}

static void load_challenge(struct door_acme *a)
{
	const char *name = value_text(a->state.document, "challenge.name", NULL),
		   *proof = value_text(a->state.document, "challenge.key_authorization", NULL);

	SSL_CTX_free(a->challenge);
	a->challenge = NULL;
	if (!name || !proof)
		return;
	X509 *certificate = acme_challenge_certificate(a->state.certificate_key, name, proof);
	a->challenge = door_tls_context(&a->door->tls, certificate, NULL, a->state.certificate_key);
	X509_free(certificate);
}

static void end_challenge(struct door_acme *a)
{
	if (json_object_del(a->state.document, "challenge") == 0)
		a->unsaved = true;
	load_challenge(a);
}

/* ---- problems */

static void notify(struct door_acme *a, struct host *h, const char *problem)
{
	h->notified = problem != NULL;
	alerts_publish_coordinator_event(a->door->c->alerts,
		problem ? EVENT_DEGRADED : EVENT_RECOVERED,
		json_pack("{s:s, s:s?}", "certificate", h->name, "detail", problem));
}

static char *describe(const struct host *h, const char *cause, int64_t wall_ms)
{
	char until[TIME_TEXT_SIZE];

	if (!h->context)
		return mem_printf("%s has no certificate: %s", h->name, cause);
	return mem_printf("the certificate for %s %s at %s: %s", h->name,
		wall_ms < h->validity.until_wall_ms ? "expires" : "expired",
		time_format(h->validity.until_wall_ms, until), cause);
}

static void review_problem(struct door_acme *a, struct host *h)
{
	const char *cause = a->state_problem[0] ? a->state_problem : h->failure;
	int64_t wall_ms = clock_wall_ms();

	free(h->problem);
	h->problem = cause ? describe(h, cause, wall_ms) : NULL;
	if (h->problem && !h->notified && acme_is_urgent(h->validity, wall_ms))
		notify(a, h, h->problem);
	else if (!h->problem && h->notified && !acme_is_urgent(h->validity, wall_ms))
		notify(a, h, NULL);
}

/* ---- orders */

static void note_failure(struct host *h, const char *why, int64_t at_least_ms)
{
	int64_t delay_ms = acme_backoff_ms(h->validity, ++h->failures);

	if (delay_ms < at_least_ms)
		delay_ms = at_least_ms;
	h->retry_at_ms = clock_now_ms() + delay_ms;
	mem_set(&h->failure, why);
	log_warning("acme.failed name=%s error=%s retry_s=%lld", log_quote(h->name), log_quote(why),
		(long long)(delay_ms / SECOND_MS));
}

static void handle_certificate(struct door_acme *a, struct host *h, const char *pem)
{
	json_t *text = json_string(pem);
	const char *why = text ? install(a, h, pem, true) : "it is not in PEM format";
	char until[TIME_TEXT_SIZE], failure[ACME_WHY_SIZE];

	if (why) {
		snprintf(failure, sizeof(failure), "the CA's certificate is unusable: %s", why);
		note_failure(h, failure, 0);
		json_decref(text);
		return;
	}
	json_object_set_new(a->state.certificates, h->name,
		json_pack(
			"{s:s, s:o}", "directory", conf_of(a)->door_acme.directory, "chain", text));
	a->unsaved = true;
	h->other_ca = false;
	h->failures = 0;
	/* A CA that wants every certificate renewed at once must not cause a flood of orders. */
	h->retry_at_ms = clock_now_ms() + acme_backoff_ms(h->validity, ACME_BACKOFF_MAX_FAILURES);
	mem_set(&h->failure, NULL);
	log_info("acme.issued name=%s expires=%s", log_quote(h->name),
		time_format(h->validity.until_wall_ms, until));
}

/* A window that has not changed keeps its time, since repeated draws would favor early ones. */
static void update_renewal_window(struct host *h, struct acme_window w, const char *explanation_url)
{
	struct acme_validity *v = &h->validity;
	char at[TIME_TEXT_SIZE];

	if (w.start_wall_ms == v->window.start_wall_ms && w.end_wall_ms == v->window.end_wall_ms)
		return;
	v->window = w;
	if (acme_has_window(w))
		v->chosen_wall_ms =
			w.start_wall_ms +
			(int64_t)rand_below((uint64_t)(w.end_wall_ms - w.start_wall_ms));
	log_info("acme.renewal_scheduled name=%s at=%s explanation=%s", log_quote(h->name),
		time_format(acme_renewal_wall_ms(*v), at),
		log_quote(explanation_url ? explanation_url : ""));
}

/* A failed query leaves the schedule as it is, and is not reported as a problem: the certificate is
 * renewed anyway. */
static void handle_renewal_info(struct host *h, const struct acme_order *query)
{
	h->query_failures = query->temporary ? h->query_failures + 1 : 0;
	int64_t delay_ms = acme_query_delay_ms(query->wait_ms, h->query_failures);

	h->query_at_ms = clock_now_ms() + delay_ms;
	if (query->step == ACME_INFORMED)
		update_renewal_window(h, query->window, query->explanation_url);
	else
		log_warning("acme.renewal_info_failed name=%s error=%s retry_s=%lld",
			log_quote(h->name), log_quote(query->why),
			(long long)(delay_ms / SECOND_MS));
}

static void done_cb(void *arg, const struct acme_order *order)
{
	struct door_acme *a = arg;
	struct host *h = a->ordering;

	a->client = NULL;
	a->ordering = NULL;
	end_challenge(a);
	if (order->query)
		handle_renewal_info(h, order);
	else if (order->step == ACME_ISSUED)
		handle_certificate(a, h, order->chain);
	else
		note_failure(h, order->why, order->wait_ms);
	if (a->unsaved)
		save(a);
	review_problem(a, h);
}

/* The name may resolve to the standby, so the challenge is replicated to it like the
 * certificates. */
static int64_t challenge_cb(void *arg, const char *key_authorization)
{
	struct door_acme *a = arg;

	json_object_set_new(a->state.document, "challenge",
		json_pack("{s:s, s:s}", "name", a->ordering->name, "key_authorization",
			key_authorization));
	load_challenge(a);
	if (!conf_of(a)->cluster_address)
		return 0;
	save(a);
	return REPLICATION_MS;
}

static void start_client(struct door_acme *a, struct host *h, bool query, EVP_PKEY *eab_key)
{
	struct coordinator *c = a->door->c;
	const struct acme_conf *conf = &c->conf.door_acme;
	const struct acme_setup setup = {.directory = conf->directory,
		.name = h->name,
		.email = conf->email,
		.account_key = a->state.account_key,
		.certificate_key = a->state.certificate_key,
		.eab_key_id = conf->eab_key_id,
		.eab_key = eab_key,
		.certificate_id = h->other_ca ? NULL : h->certificate_id,
		.query = query};

	a->ordering = h;
	a->client = acme_client_start(c->loop, c->curl, &setup, conf->ca_file,
		&(struct acme_hooks){.challenge = challenge_cb, .done = done_cb, .arg = a});
}

static void start_order(struct door_acme *a, struct host *h)
{
	const struct acme_conf *conf = &conf_of(a)->door_acme;
	EVP_PKEY *eab_key = NULL;
	char why[ACME_WHY_SIZE];

	if (json_object_size(a->state.certificates) >= CERTIFICATES_MAX &&
		!json_object_get(a->state.certificates, h->name)) {
		note_failure(h, "the limit of 64 certificates is reached", 0);
		return;
	}
	if (conf->eab_key_file && !(eab_key = acme_conf_eab_key(conf, why))) {
		note_failure(h, why, 0);
		return;
	}
	log_info("acme.ordering name=%s directory=%s", log_quote(h->name),
		log_quote(conf->directory));
	start_client(a, h, false, eab_key);
	EVP_PKEY_free(eab_key);
}

static bool needs_query(const struct host *h)
{
	return h->certificate_id && !h->other_ca && clock_now_ms() >= h->query_at_ms &&
	       clock_wall_ms() < h->validity.until_wall_ms;
}

static void cancel_order(struct door_acme *a)
{
	acme_client_stop(a->client);
	a->client = NULL;
	a->ordering = NULL;
	end_challenge(a);
}

/* ---- the names */

static void remove_host(struct door_acme *a, struct host *h)
{
	if (a->ordering == h)
		cancel_order(a);
	DL_DELETE(a->hosts, h);
	SSL_CTX_free(h->context);
	free(h->name);
	free(h->certificate_id);
	free(h->failure);
	free(h->problem);
	free(h);
}

/* A new object whose keys are the names. */
static json_t *wanted_names(const struct door_acme *a, const struct coordinator_conf *conf)
{
	struct registry *registry = a->door->c->registry;
	const struct status_page *page = NULL;

	if (!conf->door_acme.directory)
		return json_object();
	if (a->door->handover)
		return a->state.certificates ? json_copy(a->state.certificates) : json_object();
	json_t *names = acme_conf_names(conf);
	while (conf->door_acme.status_pages &&
		(page = objects_next(registry, &status_page_type, page)))
		if (page->host)
			json_object_set_new(names, page->host, json_true());
	return names;
}

static void sync_hosts(struct door_acme *a, const struct coordinator_conf *conf)
{
	json_t *names = wanted_names(a, conf), *value;
	struct host *h, *next;
	const char *name;
	void *later;

	DL_FOREACH_SAFE (a->hosts, h, next) {
		if (json_object_get(names, h->name))
			continue;
		if (h->notified)
			notify(a, h, NULL);
		remove_host(a, h);
	}
	json_object_foreach (names, name, value) {
		if (find(a, name))
			continue;
		h = mem_alloc(sizeof(*h));
		h->name = mem_strdup(name);
		DL_APPEND(a->hosts, h);
		load_certificate(a, h, conf->door_acme.directory);
	}
	json_object_foreach_safe (a->state.certificates, later, name, value)
		if (!json_object_get(names, name) &&
			json_object_del(a->state.certificates, name) == 0)
			a->unsaved = true;
	json_decref(names);
}

/* Nothing is ordered while the file cannot be written, since the certificate would be lost at the
 * next start. */
static void review_cb(void *arg)
{
	struct door_acme *a = arg;
	struct host *h;

	sync_hosts(a, conf_of(a));
	if (a->unsaved)
		save(a);
	DL_FOREACH (a->hosts, h) {
		if (!h->other_ca && !acme_is_due(h->validity, clock_wall_ms()))
			mem_set(&h->failure, NULL);
		else if (!a->client && !a->state_problem[0] && clock_now_ms() >= h->retry_at_ms)
			start_order(a, h);
		review_problem(a, h);
	}
	DL_FOREACH (a->hosts, h) /* orders come first */
		if (!a->client && needs_query(h))
			start_client(a, h, true, NULL);
	tick_set(&a->review, REVIEW_MS);
}

/* ---- starting and stopping */

/* The active coordinator is the only writer of the file, so it reads the file once. A standby reads
 * each new copy. */
static void load_state(struct door_acme *a, const struct coordinator_conf *conf)
{
	bool standby = a->door->handover != NULL;
	struct acme_state fresh;

	if (a->state.document && !standby)
		return;
	if (acme_state_load(&fresh, conf->state_dir, !standby, a->state_problem) == -1) {
		if (!standby)
			log_error("acme.state error=%s", log_quote(a->state_problem));
		return;
	}
	a->state_problem[0] = '\0';
	acme_state_clear(&a->state);
	a->state = fresh;
	ensure(pin_of_key(fresh.certificate_key, a->pin) == 0);
}

void door_acme_configure(struct door *d, const struct coordinator_conf *conf)
{
	struct door_acme *a = d->acme;
	struct host *h;

	if (!conf->door_acme.directory) {
		if (a)
			sync_hosts(a, conf); /* resolves what was notified */
		door_acme_stop(d);
		return;
	}
	if (!a) {
		a = d->acme = mem_alloc(sizeof(*a));
		a->door = d;
		timer_init(&a->review, d->c->loop, review_cb, a);
	}
	load_state(a, conf);
	DL_FOREACH (a->hosts, h) {
		load_certificate(a, h, conf->door_acme.directory);
		h->retry_at_ms = 0;
	}
	sync_hosts(a, conf);
	if (d->handover) {
		load_challenge(a);
		return;
	}
	cancel_order(a);
	timer_set(&a->review, 0);
}

void door_acme_stop(struct door *d)
{
	struct door_acme *a = d->acme;

	if (!a)
		return;
	cancel_order(a);
	while (a->hosts)
		remove_host(a, a->hosts);
	timer_clear(&a->review);
	acme_state_clear(&a->state);
	free(a);
	d->acme = NULL;
}

/* ---- queries */

SSL_CTX *door_acme_context(const struct door *d, const char *name, bool challenge)
{
	const struct door_acme *a = d->acme;
	const struct host *h = find(a, name);

	if (!challenge)
		return h ? h->context : NULL;
	return a && strcasecmp(name, value_text(a->state.document, "challenge.name", "")) == 0
		       ? a->challenge
		       : NULL;
}

const char *door_acme_pin(const struct door *d)
{
	return d->acme && d->acme->pin[0] ? d->acme->pin : NULL;
}

const char *door_acme_problem(const struct door *d)
{
	for (const struct host *h = d->acme ? d->acme->hosts : NULL; h; h = h->next)
		if (h->problem)
			return h->problem;
	return NULL;
}

json_t *door_acme_status(const struct door *d)
{
	json_t *list = json_array();
	char until[TIME_TEXT_SIZE];

	for (const struct host *h = d->acme ? d->acme->hosts : NULL; h; h = h->next)
		json_array_append_new(list,
			json_pack("{s:s, s:s?, s:s?}", "name", h->name, "expires_at",
				h->context ? time_format(h->validity.until_wall_ms, until) : NULL,
				"problem", h->problem));
	return list;
}

bool door_acme_is_urgent(const struct door *d, const char *name)
{
	const struct host *h = d ? find(d->acme, name) : NULL;

	return h && acme_is_urgent(h->validity, clock_wall_ms());
}
