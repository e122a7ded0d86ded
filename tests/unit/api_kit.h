// SPDX-License-Identifier: MIT
/*
 * The API through real sockets, with the real registry, alerts and memory store. What depends on
 * probes (verdicts, objectives, fleet) and on channels (notify) is faked here.
 */
#ifndef QUORATE_TESTS_API_KIT_H
#define QUORATE_TESTS_API_KIT_H

#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/api_client.h"

#include "coordinator/door/move.h"
#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/api/handlers.h"
#include "coordinator/api/openapi/openapi.h"
#include "coordinator/api/http/router.h"
#include "coordinator/api/overview/versions.h"
#include "coordinator/fleet/trial.h"
#include "coordinator/jobs/jobs.h"
#include "coordinator/notify/direct.h"
#include "coordinator/notify/receiver_lookup.h"
#include "coordinator/notify/unknown_organizations.h"
#include "coordinator/reports/objectives.h"
#include "coordinator/statuspages/statuspages.h"
#include "coordinator/verdicts/heartbeats/job_alert.h"
#include "coordinator/verdicts/probes/offline.h"
#include "coordinator/verdicts/probes/drain.h"
#include "coordinator/verdicts/views/label.h"
#include "coordinator/verdicts/probes/places.h"
#include "coordinator/verdicts/compact_result.h"
#include "coordinator/verdicts/views/prospect.h"
#include "proto/base/log.h"
#include "proto/pin.h"

#include <inttypes.h>
#include <stdio.h>

/* ---- fakes */

static bool held;
static enum store_error faked_commit; /* the outcome of what the fakes would commit */
static json_t *results;               /* what verdicts_results gives */

void verdicts_update_diagnosis(struct verdicts *v UNUSED, json_t *alert UNUSED)
{
}

enum monitor_state verdicts_state(
	struct verdicts *v UNUSED, const struct id *monitor UNUSED, int64_t *since_wall_ms)
{
	*since_wall_ms = 0;
	return STATE_UP;
}

enum monitor_state verdicts_public_state(
	struct verdicts *v, const struct id *monitor, int64_t *since_wall_ms)
{
	return verdicts_state(v, monitor, since_wall_ms);
}

bool verdicts_is_partial(const struct verdicts *v UNUSED, const struct id *monitor UNUSED)
{
	return false;
}

enum monitor_label verdicts_label(
	const struct verdicts *v UNUSED, const struct monitor *m, enum monitor_state state)
{
	return label_decide(&(struct label_facts){.type = m->type, .state = state});
}

json_t *verdicts_maintenance(struct verdicts *v UNUSED, const struct id *monitor UNUSED)
{
	return NULL;
}

json_t *verdicts_explain(struct verdicts *v UNUSED, const struct id *monitor)
{
	char id[ID_TEXT_SIZE];

	return json_pack("{s:s, s:s}", "sentence", "because", "id", id_format(monitor, id));
}

enum waking_status verdicts_predict_pages(
	struct verdicts *v UNUSED, const struct monitor *m UNUSED, json_t *out UNUSED)
{
	return WAKING_NO_OUTAGE;
}

void drain_list_affected_monitors(
	struct verdicts *v UNUSED, const uint32_t *keys UNUSED, size_t n UNUSED, json_t *out UNUSED)
{
}

json_t *verdicts_results(struct verdicts *v UNUSED, const struct id *monitor UNUSED)
{
	return results ? json_incref(results) : json_array();
}

void verdicts_each_result(
	struct verdicts *v UNUSED, const struct id *monitor, voter_result_fn fn, void *arg)
{
	const json_t *one;
	size_t i;

	json_array_foreach (results, i, one) {
		char *text = json_dumps(one, JSON_COMPACT), *compact = NULL;
		struct expanded_result read;
		compact_result_set(&compact, monitor, text);
		compact_result_read(compact, monitor, &read);
		fn(arg, json_string_value(json_object_get(one, "probe")),
			json_string_value(json_object_get(one, "region")), &read.result);
		expanded_result_clear(&read);
		free(compact);
		free(text);
	}
}

json_t *objectives_describe(const struct objectives *os UNUSED, const struct objective *o UNUSED)
{
	return json_null(); /* as before the first count */
}

void verdicts_handle_local_result(
	struct verdicts *v UNUSED, const struct result *result UNUSED, const char *text UNUSED)
{
}

void job_alert_update(struct verdicts *v UNUSED, const struct id *monitor UNUSED,
	bool is_excused UNUSED, bool has_news UNUSED)
{
}

int64_t offline_until_wall_ms(
	const struct verdicts *v UNUSED, int64_t from_wall_ms UNUSED, int64_t to_wall_ms UNUSED)
{
	return UNSET;
}

bool verdicts_most_probes_are_silent(const struct verdicts *v UNUSED)
{
	return false;
}

int64_t verdicts_last_progress_at_ms(const struct verdicts *v UNUSED)
{
	return clock_now_ms();
}

void verdicts_counts(struct verdicts *v UNUSED, struct verdict_counts *out)
{
	*out = (struct verdict_counts){
		.by_state[STATE_UP] = 3, .votes = 42, .held = held, .lag_us = 1500};
}

void places_count(struct verdicts *v UNUSED, const struct id *monitor UNUSED, json_t *counts UNUSED)
{
}

json_t *places_list_all(struct verdicts *v UNUSED)
{
	return json_array();
}

bool verdicts_is_blind(const struct verdicts *v UNUSED)
{
	return false;
}

void fleet_facts(
	const struct fleet *f UNUSED, const struct probe *p UNUSED, struct fleet_facts *out)
{
	*out = (struct fleet_facts){.standing = STANDING_VOTING,
		.heard_wall_ms = 1000,
		.software = "quorate-probe/0",
		.monitors = 2};
}

/* The only coordinator has nobody to give its work to. */
const char *notify_sending(const struct notify *notify UNUSED)
{
	return NULL;
}

void verdicts_flush_ledger(struct verdicts *v UNUSED, store_done_fn done, void *arg)
{
	done(arg, faked_commit);
}

/* Nobody tries anything. */
struct trial *trial_start(
	struct fleet *f UNUSED, struct monitor *m, trial_fn result UNUSED, void *arg UNUSED)
{
	return (struct trial *)m;
}

int trial_count_probes(struct fleet *f UNUSED, struct monitor *m UNUSED)
{
	return 3;
}

int trial_pending(const struct trial *t UNUSED)
{
	return 0;
}

const struct probe *trial_pending_probe(const struct trial *t UNUSED, int i UNUSED)
{
	return NULL;
}

void trial_stop(struct trial *t UNUSED)
{
}

void fleet_tell_pins(struct fleet *f UNUSED)
{
}

void fleet_counts(const struct fleet *f UNUSED, struct fleet_counts *out)
{
	*out = (struct fleet_counts){.sessions = 3, .results = 77};
}

bool door_client(const struct door *d UNUSED, const struct sockaddr_un *peer UNUSED,
	struct in6_addr *client UNUSED)
{
	return false;
}

void door_move_status(const struct door *d UNUSED, json_t *status UNUSED)
{
}

void door_counts(const struct door *d UNUSED, struct door_counts *out)
{
	*out = (struct door_counts){.links = 6, .accepted = 9, .ended[DOOR_END_LATE] = 2};
}

const char *door_pin(const struct door *d UNUSED)
{
	return "sha256//pin=";
}

static int rotations; /* of the door */

size_t door_pins(const struct door *d, char *pins[DOOR_PINS])
{
	static char now[PIN_SIZE], next[PIN_SIZE];

	if (!d)
		return 0;
	snprintf(now, sizeof(now), "sha256//key-%d=", rotations);
	snprintf(next, sizeof(next), "sha256//key-%d=", rotations + 1);
	pins[0] = now;
	pins[1] = next;
	return DOOR_PINS;
}

int door_rotate(struct door *d UNUSED, const struct coordinator_conf *conf UNUSED)
{
	rotations++;
	return 0;
}

char *door_certificate(const struct door *d UNUSED)
{
	return mem_strdup("-----BEGIN CERTIFICATE-----\n");
}

bool door_shows_own(const struct door *d, const char *url UNUSED)
{
	return d != NULL;
}

const char *door_public_pin(const struct door *d UNUSED)
{
	return NULL;
}

const char *door_certificate_problem(const struct door *d UNUSED)
{
	return NULL;
}

bool door_probe_uses_ca(const struct door *d UNUSED, uint32_t probe_key UNUSED)
{
	return false;
}

int door_port(const struct door *d UNUSED)
{
	return 443;
}

struct notify_posting *notify_add(struct notify *n UNUSED, struct store_batch *b UNUSED,
	const char *key UNUSED, const struct alert_event *message UNUSED, const char *data UNUSED,
	const struct notify_choice *choice UNUSED)
{
	return NULL;
}

void notify_release(struct notify *n UNUSED, struct notify_posting *posting UNUSED)
{
}

char *receiver_origin_written(
	struct registry *r UNUSED, const char *organization UNUSED, const json_t *channel UNUSED)
{
	return NULL;
}
void notify_check_channels(
	struct registry *r UNUSED, const json_t *channels UNUSED, struct problems *p UNUSED)
{
}

void notify_check_receivers(
	struct registry *r UNUSED, const struct receivers *rc UNUSED, struct problems *p UNUSED)
{
}

void notify_check_secret(
	struct registry *r UNUSED, const struct secret *secret UNUSED, struct problems *p UNUSED)
{
}

void notify_each_operator_channel(const struct notify *n UNUSED, const char *organization UNUSED,
	notify_channel_fn fn, void *arg)
{
	static char name[] = "ops";

	fn(arg, &(struct channel_conf){.name = name}, 0);
}

uint32_t notify_address(const struct notify *n UNUSED, const char *channel UNUSED)
{
	return 0;
}

json_t *unknown_organizations_list(const struct notify *notify UNUSED)
{
	return json_array();
}

uint64_t notify_revision(const struct notify *n UNUSED, const char *organization UNUSED)
{
	return 0;
}

void notify_counts(const struct notify *n UNUSED, struct notify_counts *out)
{
	*out = (struct notify_counts){.sent = 5, .dead = 1};
}

void notify_each_channel(const struct notify *n UNUSED,
	void (*fn)(void *arg, const struct channel_facts *facts), void *arg)
{
	static const struct channel_facts facts[] = {{.name = "ops", .type = "webhook"},
		{.name = "chat",
			.type = "webhook",
			.pending = 3,
			.trouble = "HTTP status 410: the receiver is gone",
			.trouble_ms = 60000,
			.stopped = true}};
	fn(arg, &facts[0]);
	fn(arg, &facts[1]);
}

void notify_add_provider_channels(
	const struct notify *n UNUSED, const char *scope UNUSED, json_t *names UNUSED)
{
}

json_t *notify_texts_of(const struct notify *n UNUSED, const char *name UNUSED)
{
	return NULL;
}

bool notify_has_channel(const struct notify *n UNUSED, const char *name)
{
	return strcmp(name, "ops") == 0;
}

/* The test of a channel. If it `waits`, the caller ends it. */
static struct {
	bool waits;
	notify_tried_fn done;
	void *arg;
} channel_trial;

static inline void pass_channel_trial(notify_tried_fn done, void *arg)
{
	channel_trial.done = done;
	channel_trial.arg = arg;
	if (!channel_trial.waits)
		done(arg, &(struct trial_result){0});
}

bool notify_try(
	struct notify *n, const char *channel, bool quiet UNUSED, notify_tried_fn done, void *arg)
{
	if (strcmp(channel, "chat") == 0)
		done(arg,
			&(struct trial_result){.problem = "HTTP status 410: the receiver is gone"});
	else if (notify_has_channel(n, channel))
		pass_channel_trial(done, arg);
	else
		return false;
	return true;
}

int notify_decode_draft(struct registry *r UNUSED, const char *organization UNUSED,
	const json_t *channel UNUSED, struct channel_conf *out UNUSED, struct problems *p UNUSED)
{
	return 0;
}

void notify_try_draft(struct notify *n UNUSED, const struct channel_conf *conf UNUSED,
	notify_tried_fn done, void *arg)
{
	pass_channel_trial(done, arg);
}

json_t *notify_redact_draft(const json_t *channel)
{
	return json_deep_copy(channel);
}

/* The secret of a call is the alert that it acknowledges: "alert-ID". */
enum callback_verdict notify_answer(
	struct notify *n UNUSED, const struct callback *callback, struct callback_reaction *out)
{
	*out = (struct callback_reaction){0};
	if (strncmp(callback->secret, "alert-", 6) != 0)
		return CALLBACK_UNKNOWN;
	out->alerts = json_pack("[s]", callback->secret + 6);
	out->act = CALLBACK_ACKNOWLEDGE;
	snprintf(out->by, sizeof(out->by), "the phone");
	return CALLBACK_GENUINE;
}

/* What the last call was about, as text; there are three dead letters of the channel ops, and one with the key "k". */
static char treated[64];

bool notify_treat_dead(struct notify *n UNUSED, enum dead_verb verb,
	const struct dead_choice *choice, dead_done_fn done, void *arg)
{
	snprintf(treated, sizeof(treated), "%s %s %s", verb == DEAD_SEND ? "send" : "remove",
		choice->channel ? choice->channel : "-", choice->key ? choice->key : "-");
	if (choice->key && strcmp(choice->key, "busy") == 0)
		return false;
	done(arg, faked_commit, choice->channel ? 3 : strcmp(choice->key, "k") == 0);
	return true;
}

/* ---- fixture */

static struct coordinator co;
static struct client c;
static char key_text[ROLE_ADMIN + 1]
		    [KEY_TEXT_SIZE]; /* by role; the admin of all organizations is an operator */
static char key_header[ROLE_ADMIN + 1][KEY_TEXT_SIZE + 32];
static int pending;

int64_t direct_budget_low_until(struct notify *n UNUSED, const char *channel UNUSED)
{
	return 0;
}

struct direct_delay direct_delay(
	struct notify *n UNUSED, const char *channel UNUSED, int64_t more UNUSED)
{
	return (struct direct_delay){};
}

void direct_submit(struct notify *n UNUSED, struct store_batch *b, const char *channel UNUSED,
	const struct direct_mail *mail UNUSED, const struct id *to UNUSED, size_t count UNUSED)
{
	store_submit(co.store, b, STORE_EVENTUALLY, NULL, NULL);
}

static inline void added_cb(void *arg UNUSED, enum store_error error, const struct id *id UNUSED)
{
	assert_int_equal(error, STORE_OK);
	pending--;
}

static inline void health_cb(
	void *arg UNUSED, enum store_part part UNUSED, const char *detail UNUSED)
{
}

static inline int set_up(void **state UNUSED)
{
	struct problems problems = {0};

	held = false;
	co = (struct coordinator){.loop = loop_new(), .started_wall_ms = clock_wall_ms()};
	co.conf.api_listen = mem_strdup("127.0.0.1:0");
	assert_int_equal(store_open(&co.store, co.loop, "memory:", health_cb, NULL), 0);
	co.registry = registry_open(co.store, 100000);
	co.links = secret_urls_open(co.loop, co.store);
	registry_set_links(co.registry, co.links);
	assert_non_null(co.links);
	co.alerts = alerts_new(co.store, NULL, "http://q");
	co.statuspages = statuspages_open(&co);
	co.jobs = jobs_new(&co);
	assert_int_equal(api_open(&co.api, &co), 0);
	client_open(&c, co.loop, api_port(co.api));
	for (int role = ROLE_VIEWER; role <= ROLE_ADMIN; role++, pending++) {
		json_t *in =
			json_pack("{s:s, s:s}", "name", role_names[role], "role", role_names[role]);

		assert_int_equal(registry_add_key(co.registry, in, key_text[role], &problems,
					 added_cb, NULL),
			0);
		json_decref(in);
		snprintf(key_header[role], sizeof(key_header[role]),
			"Authorization: Bearer %.*s\r\n", KEY_TEXT_SIZE - 1, key_text[role]);
	}
	assert_true(client_wait(&c, pending == 0));
	return 0;
}

static inline int tear_down(void **state UNUSED)
{
	client_close(&c);
	api_close(co.api);
	versions_free_all(co.overviews);
	jobs_free(co.jobs);
	store_close(co.store);
	statuspages_close(co.statuspages);
	alerts_free(co.alerts);
	secret_urls_close(co.links);
	registry_close(co.registry);
	loop_free(co.loop);
	free(co.conf.api_listen);
	json_decref(results);
	results = NULL;
	return 0;
}

/* ---- asking */

/* What openapi.json says of the answer STATUS of ROUTE; NULL: nothing. */
static inline const json_t *described_answer(const struct route *route, int status)
{
	static json_t *document; /* made once, since thousands of answers are compared with it */
	char method[16] = "", code[8];

	if (!document)
		document = openapi_document();
	for (size_t i = 0; route->method[i]; i++)
		method[i] = (char)(route->method[i] | 0x20);
	snprintf(code, sizeof(code), "%d", status);
	const json_t *path = json_object_get(json_object_get(document, "paths"), route->pattern);
	return json_object_get(json_object_get(json_object_get(path, method), "responses"), code);
}

/* Also answers that only a broken store or a race brings about have to be in openapi.json. */
static inline void expect_described(const char *method, const char *path, int status)
{
	char *copy = mem_strdup(path), *query = strchr(copy, '?'), allow[ALLOW_TEXT_SIZE];
	const char *params[CAPTURES_MAX];
	const struct route *route = NULL;
	struct target target;

	if (query)
		*query++ = '\0';
	if (target_parse(copy, query, &target) == TARGET_OK)
		route = route_find(api_routes(), method, &target, params, allow);
	if (route && !described_answer(route, status))
		fail_msg("%s %s answers %d, which is missing in .statuses of its route",
			route->method, route->pattern, status);
	target_clear(&target);
	free(copy);
}

static inline int ask_as(
	enum role role, const char *method, const char *path, const char *more, const char *body)
{
	char *headers = mem_printf(
		"%s%s%s", key_header[role], body ? "Content-Type: application/json\r\n" : "", more);
	int status = client_ask(&c, method, path, headers, body);

	free(headers);
	expect_described(method, path, status);
	return status;
}

static inline int ask(const char *method, const char *path, const char *body)
{
	return ask_as(ROLE_ADMIN, method, path, "", body);
}

static inline void expect_status(int want, int got)
{
	if (want != got)
		fail_msg("wanted %d, got %d: %s", want, got, c.in + c.taken);
}

static inline json_t *answer(void)
{
	json_t *out = json_loads(client_body(&c), 0, NULL);

	assert_non_null(out);
	return out;
}

UNUSED static const char *text_of(const json_t *object, const char *name)
{
	const char *text = json_string_value(json_object_get(object, name));

	return text ? text : "(none)";
}

static inline size_t count_items(const char *path)
{
	json_t *list;
	size_t n;

	expect_status(200, ask("GET", path, NULL));
	list = answer();
	n = json_array_size(json_object_get(list, "items"));
	json_decref(list);
	return n;
}

static inline void add_region_and_probe(void)
{
	expect_status(
		201, ask("POST", "/api/v1/regions",
			     "{\"name\":\"tokyo\",\"title\":\"Tokyo\",\"sets\":[\"japan\"]}"));
	expect_status(
		201, ask("POST", "/api/v1/probes", "{\"name\":\"tokyo-1\",\"region\":\"tokyo\"}"));
}

#endif
