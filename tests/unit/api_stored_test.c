// SPDX-License-Identifier: MIT
/*
 * Success means stored. Each operation of api_routes() that can change something is sent twice while the store fails, and once
 * more when it works again. An operation without a row in samples[] fails the test.
 *
 * The outbox and the ledger are fakes of the kit, so the rows of dead letters, calls and the handover cover their handlers only.
 */
#define CLIENT_ON_VIRTUAL_TIME
#include "tests/unit/api_kit.h"
#include "tests/unit/size.h"

#include "coordinator/registry/access/enrolment.h"
#include "coordinator/registry/transaction.h"
#include "coordinator/statuspages/mailing.h"
#include "coordinator/api/coordinators.h"
#include "coordinator/cluster/cluster.h"
#include "coordinator/store/backend.h"
#include "coordinator/api/pages/pages.h"
#include "proto/base/text.h"

enum effect {
	REFUSED,   /* 503, and nothing has changed */
	IN_MEMORY, /* 503, and the change is in effect */
	HONOURED,  /* success, since the request cannot be repeated; the change is stored later */
	STORES_NOTHING
};

struct sample {
	const char *operation;
	enum effect effect;
	/* $NAME stands for a value that populate() has noted. A path without a slash at its beginning is below /api/v1/. */
	const char *path, *body;
	/* With IN_MEMORY: the response to a GET of SHOWN_AT contains SHOWN while the store fails, and after a restart.
	 * A text after "!" must be absent. */
	const char *shown_at, *shown;
	int status; /* of success; 0: that of the route */
};

#define SHOP         "{\"name\":\"shop\",\"tcp\":\"a.example:2\"}"
#define NEW_MONITOR  "{\"name\":\"new\",\"tcp\":\"a.example:1\"}"
#define WINDOW(span) "{\"monitors\":[\"spare\"],\"for\":\"" span "\"}"
#define EXCLUSION                                                                                  \
	"{\"monitors\":[\"shop\"],\"from\":\"2020-01-01T00:00:00Z\",\"for\":\"2h\",\"reason\":\"power cut\"}"
#define OBJECTIVE(name, target)                                                                    \
	"{\"name\":\"" name "\",\"monitors\":[\"shop\"],\"target\":" target "}"
#define PAGE(name, part)                                                                           \
	"{\"name\":\"" name "\",\"private\":true,\"components\":[{\"name\":\"" part                \
	"\",\"services\":[\"web\"]}]}"
#define TOKEN    "0123456789abcdef0123456789abcdef"
#define ENROLLED "{\"probe\":\"group-1\",\"secret\":\"qe_" TOKEN "\",\"token\":\"qpt_" TOKEN "\"}"
#define NOTICE   "{\"title\":\"Orders fail\",\"text\":\"We are investigating.\"}"
#define RECEIVERS                                                                                  \
	"{\"channels\":[{\"name\":\"hook\",\"webhook\":{\"secret\":\"hook\"}}],\"rotas\":[{\"name\":\"oncall\",\"members\":[\"hook\"],\"from\":\"2020-01-06\"}]}"
#define TAKE_OVER    "{\"who\":\"hook\",\"for\":\"2h\"}"
#define ACKNOWLEDGED "alerts/$alert", "\"state\":\"acknowledged\""
#define JOB(state)   "monitors/job/heartbeat", "\"state\":\"" state "\""

// clang-format off
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"
static const struct sample samples[] = {
	{"createMonitor", REFUSED, "monitors", NEW_MONITOR},
	{"replaceMonitor", REFUSED, "monitors/shop", SHOP},
	{"deleteMonitor", REFUSED, "monitors/job"},
	{"pauseMonitor", REFUSED, "monitors/shop/pause", "{}"},
	{"resumeMonitor", REFUSED, "monitors/paused/resume"},
	{"applyMonitors", REFUSED, "apply", "{\"monitors\":[" NEW_MONITOR "]}"},
	{"setReceivers", REFUSED, "receivers/default", "{\"rotas\":[]}"},
	{"createRegion", REFUSED, "regions", "{\"name\":\"new\"}"},
	{"deleteRegion", REFUSED, "regions/empty"},
	{"createProbe", REFUSED, "probes", "{\"name\":\"new\",\"region\":\"tokyo\"}"},
	{"renewProbeToken", REFUSED, "probes/tokyo-1/token"},
	{"revokeProbe", REFUSED, "probes/tokyo-1/revoke"},
	{"drainProbe", REFUSED, "probes/tokyo-1/drain"},
	{"undrainProbe", REFUSED, "probes/drained/undrain"},
	{"deleteProbe", REFUSED, "probes/tokyo-1"},
	{"joinProbe", REFUSED, "join", "{\"probe\":\"joining\",\"secret\":\"$join\",\"token\":\"qpt_0123456789abcdef0123456789abcdef0123456789ab\"}"},
	{"leaveProbe", REFUSED, "leave", ENROLLED},
	{"createEnrolmentKey", REFUSED, "enrolment-keys", "{\"name\":\"new\",\"region\":\"tokyo\"}"},
	{"deleteEnrolmentKey", REFUSED, "enrolment-keys/group"},
	{"drainCoordinator", REFUSED, "coordinators/drain"},
	{"rotateDoor", REFUSED, "door/rotate"},
	{"setSecret", REFUSED, "secrets/new", "{\"value\":\"sesame, open\"}", .status = 201},
	{"deleteSecret", REFUSED, "secrets/unused"},
	{"createMaintenance", REFUSED, "maintenances", WINDOW("2h")},
	{"setMaintenance", REFUSED, "maintenances/$maintenance", WINDOW("3h")},
	{"endMaintenance", REFUSED, "maintenances/$maintenance/end"},
	{"endSelectedMaintenance", REFUSED, "maintenances/end", "{\"monitors\":[\"spare\"]}"},
	{"deleteMaintenance", REFUSED, "maintenances/$maintenance"},
	{"createMute", REFUSED, "mutes", WINDOW("2h")},
	{"deleteMute", REFUSED, "mutes/$mute"},
	{"createSharedGraph", REFUSED, "shared-graphs", "{\"monitor\":\"shop\"}"},
	{"deleteSharedGraph", REFUSED, "shared-graphs/$graph"},
	{"createExclusion", REFUSED, "exclusions", EXCLUSION},
	{"deleteExclusion", REFUSED, "exclusions/$exclusion"},
	{"createSeal", REFUSED, "seals", "{\"month\":\"2019-02\"}"},
	{"deleteSeal", REFUSED, "seals/2019-01"},
	{"createObjective", REFUSED, "objectives", OBJECTIVE("new", "99")},
	{"setObjective", REFUSED, "objectives/slo", OBJECTIVE("slo", "98")},
	{"deleteObjective", REFUSED, "objectives/slo"},
	{"createOrganization", REFUSED, "organizations", "{\"name\":\"new\"}"},
	{"setOrganization", REFUSED, "organizations/acme", "{\"title\":\"ACME\"}"},
	{"deleteOrganization", REFUSED, "organizations/acme"},
	{"createStatusPage", REFUSED, "status-pages", PAGE("new", "Shop")},
	{"setStatusPage", REFUSED, "status-pages/page", PAGE("page", "Orders")},
	{"deleteStatusPage", REFUSED, "status-pages/page?force=true"},
	{"moveStatusPage", REFUSED, "status-pages/page/address"},
	{"writeNotice", REFUSED, "status-pages/page/notices", NOTICE},
	{"editNotice", REFUSED, "status-pages/page/notices/$notice/edit", "{\"title\":\"Orders are slow\"}"},
	{"deleteNotice", REFUSED, "status-pages/page/notices/$notice"},
	{"createKey", REFUSED, "keys", "{\"name\":\"new\",\"role\":\"viewer\"}"},
	{"setKeyRole", REFUSED, "keys/$key/role", "{\"role\":\"responder\"}"},
	{"deleteKey", REFUSED, "keys/$key"},
	{"createInvitation", REFUSED, "invitations", "{\"name\":\"new\"}"},
	{"acceptInvitation", REFUSED, "invitation/accept", "{\"secret\":\"$invited\"}"},
	{"sendDeadLetters", REFUSED, "deadletters/send?channel=ops"},
	{"deleteDeadLetters", REFUSED, "deadletters?channel=ops"},
	{"takeOverRota", REFUSED, "rotas/oncall/exceptions", TAKE_OVER},
	{"cancelTakeOver", REFUSED, "rotas/oncall/exceptions/$exception"},

	{"acknowledgeAlert", IN_MEMORY, "alerts/$alert/ack", NULL, ACKNOWLEDGED},
	{"acknowledgeAlerts", IN_MEMORY, "alerts/ack", "{\"alerts\":[\"$case\"],\"cause\":true}", ACKNOWLEDGED},
	{"commentAlert", IN_MEMORY, "alerts/$alert/comment", "{\"comment\":\"on it\"}", "alerts/$alert", "\"text\":\"on it\""},
	{"closeAlert", IN_MEMORY, "alerts/$alert/close"},
	{"reopenAlert", IN_MEMORY, "alerts/$handled/reopen", NULL, "alerts/$handled", "\"state\":\"open\""},
	{"acknowledgeByLink", IN_MEMORY, "/ack/$link", "confirm=yes", ACKNOWLEDGED},
	{"acknowledgeOneByLink", IN_MEMORY, "/ack/$link/$case", "confirm=yes", ACKNOWLEDGED},
	{"answerCall", HONOURED, "calls/alert-$alert", "Digits=1", ACKNOWLEDGED},
	{"answerCall", HONOURED, "calls/ended", "Digits=1"},
	{"reportSuccess", IN_MEMORY, "/beat/$beat", NULL, JOB("up")},
	{"reportSuccessWithOutput", IN_MEMORY, "/beat/$beat", "done", JOB("up")},
	{"reportEvent", IN_MEMORY, "/beat/$beat/fail", NULL, JOB("failed")},
	{"reportEventWithOutput", IN_MEMORY, "/beat/$beat/3", "no room", JOB("failed")},
	{"reportSuccessWithUpload", IN_MEMORY, "/beat/$beat", "done", JOB("up")},
	{"reportEventWithUpload", IN_MEMORY, "/beat/$beat/3", "no room", JOB("failed")},
	{"renewHeartbeatAddress", IN_MEMORY, "monitors/job/heartbeat/address", NULL, "/beat/$beat", "not-found"},
	{"createRotaFeed", IN_MEMORY, "rotas/oncall/feed", NULL, "/calendar/$feed", "not-found"},
	{"subscribe", IN_MEMORY, "/s/public/subscribe", "email=anna@example.com", "people/anna@example.com", "unconfirmed subscriber"},
	{"confirmSubscription", IN_MEMORY, "/subscription/" TOKEN "/confirm", NULL, "status-pages/public/subscribers", "bert@"},
	{"unsubscribe", IN_MEMORY, "/subscription/" TOKEN, NULL, "people/bert@example.com", "!subscriber"},
	{"deleteSubscriber", IN_MEMORY, "status-pages/public/subscribers/$subscriber", NULL, "people/bert@example.com", "!subscriber"},
	{"forgetPerson", IN_MEMORY, "people/anna", NULL, "organizations/acme", "!anna"},
	{"endSession", IN_MEMORY, "sessions/$session", NULL, "sessions", "!spare", 404},
	{"deleteInvitation", IN_MEMORY, "invitations/$invitation", NULL, "invitations", "!bert", 404},
	{"logOut", IN_MEMORY, "session"},

	{"createStatusPreview", STORES_NOTHING, "status-previews", PAGE("new", "Shop")},
	{"checkMonitor", STORES_NOTHING, "monitors/shop/check"},
	{"awaitFirstResults", STORES_NOTHING, "first-results", "{\"monitors\":[\"shop\"]}"},
	{"tryMonitor", STORES_NOTHING, "trial", NEW_MONITOR},
	{"tryMonitorChange", STORES_NOTHING, "monitors/shop/trial", SHOP},
	{"rehearseMonitor", STORES_NOTHING, "monitors/shop/rehearsal", SHOP},
	{"dryRunMonitor", STORES_NOTHING, "monitors/shop/dry-run", SHOP},
	{"parseYaml", STORES_NOTHING, "yaml/parse", "{\"text\":\"a: 1\"}"},
	{"parseList", STORES_NOTHING, "lists/parse", "{\"text\":\"a.example\"}"},
	{"formatYaml", STORES_NOTHING, "yaml/format", "{\"value\":{\"a\":1}}"},
	{"tryReceivers", STORES_NOTHING, "monitors/shop/receivers", RECEIVERS},
	{"previewTemplates", STORES_NOTHING, "alerts/$alert/preview", "{}"},
	{"testChannel", STORES_NOTHING, "channels/ops/test"},
	{"listConsequences", STORES_NOTHING, "receivers/default/consequences", RECEIVERS},
	{"previewReceivers", STORES_NOTHING, "receivers/default/preview", "{\"service\":\"shop\"}"},
	{"getNextRun", STORES_NOTHING, "next-run", "{\"schedule\":\"0 3 * * *\"}"},
	{"testChannelDraft", STORES_NOTHING, "receivers/default/test", "{\"name\":\"new\",\"slack\":{\"secret\":\"hook\"}}"},
	{"previewInvitation", STORES_NOTHING, "invitation/preview", "{\"secret\":\"$invited\"}"},
	{"logIn", STORES_NOTHING, "session", "{\"key\":\"$secret\"}"}, /* without a store, the cookie is signed */
	{"createLink", STORES_NOTHING, "session/link"}, /* valid for two minutes, at this coordinator */
};
// clang-format on

/* ---- a standby, which has the door's keys at once */

bool cluster_successor(struct cluster *m UNUSED, char address[RUNS_ADDRESS_SIZE],
	char why[CLUSTER_WHY_SIZE] UNUSED)
{
	snprintf(address, RUNS_ADDRESS_SIZE, "192.0.2.2:7443");
	return true;
}

static int polls; /* of the door's keys */

/* The keys reach the database between the second and the third poll. */
int64_t cluster_keys_stored_at_ms(const struct cluster *m UNUSED)
{
	return ++polls < 3 ? 0 : INT64_MAX;
}

void coordinator_set_join(struct coordinator *coordinator UNUSED)
{
}

/* ---- requests */

static json_t *values;

static void note(const char *name, const char *value)
{
	assert_non_null(value);
	json_object_set_new(values, name, json_string(value));
}

/* Notes the end of the response's member at PATH, after its last slash. */
static void note_member(const char *name, const char *path)
{
	json_t *response = answer();
	const char *text = value_text(response, path, NULL),
		   *slash = text ? strrchr(text, '/') : NULL;

	note(name, slash ? slash + 1 : text);
	json_decref(response);
}

static void note_first(const char *name, const char *list)
{
	json_t *response = answer();

	note(name, value_text(json_array_get(json_object_get(response, list), 0), "id", NULL));
	json_decref(response);
}

/* TEXT with the values in the places of their names; the caller frees it. */
static char *expand(const char *prefix, const char *text)
{
	char *out = mem_printf("%s%s", prefix, text);

	for (char *at; (at = strchr(out, '$'));) {
		size_t n = strspn(at + 1, "abcdefghijklmnopqrstuvwxyz");
		const char *value = json_string_value(json_object_getn(values, at + 1, n));
		assert_non_null(value);
		char *next = mem_printf("%.*s%s%s", (int)(at - out), out, value, at + 1 + n);
		free(out);
		out = next;
	}
	return out;
}

static int request(const char *method, const char *path, const char *headers, const char *body)
{
	char *whole = expand(path[0] == '/' ? "" : API_V1 "/", path),
	     *text = body ? expand("", body) : NULL,
	     *all = mem_printf("%s%s%s", key_header[ROLE_ADMIN], headers,
		     !body            ? ""
		     : body[0] == '{' ? "Content-Type: application/json\r\n"
				      : "Content-Type: application/x-www-form-urlencoded\r\n");
	int status = client_ask(&c, method, whole, all, text);

	expect_described(method, whole, status);
	free(all);
	free(text);
	free(whole);
	return status;
}

static void must(const char *method, const char *path, const char *body)
{
	if (request(method, path, "", body) / 100 != 2)
		fail_msg("%s %s: %s", method, path, client_body(&c));
}

/* ---- one object of each kind */

static void raise_alert(const char *monitor, const char *name)
{
	const struct monitor *m = &registry_monitor_by_name(co.registry, "default", monitor)->m;
	char id[ID_TEXT_SIZE];
	struct alert_facts facts = {.kind = ALERT_DOWN,
		.severity = SEVERITY_CRITICAL,
		.subject = m->id,
		.organization = m->organization,
		.monitor = json_pack("{s:s, s:s}", "id", id_format(&m->id, id), "name", m->name),
		.reason_code = "tcp.refused",
		.reason_text = "refused",
		.started_wall_ms = clock_wall_ms()};

	note("case", alerts_raise(co.alerts, &facts));
	json_decref(facts.monitor);
	must("GET", "alerts/$case", NULL);
	note_member(name, "id");
}

static void add_link(void)
{
	json_t *details =
		json_pack("{s:O, s:s}", "alert", json_object_get(values, "alert"), "by", "chat");
	struct store_batch *b = store_batch_new(co.store);
	char secret[LINK_SECRET_SIZE];

	assert_true(secret_urls_add(
		co.links, b, &(struct secret_url_use){"ack", details, UNSET, NULL}, secret));
	store_submit(co.store, b, STORE_EVENTUALLY, NULL, NULL);
	note("link", secret);
	json_decref(details);
}

static void add_probes(void)
{
	struct probe_secrets secrets = {.valid_ms = 3600000};
	struct problems problems = {0};
	json_t *in = json_pack("{s:s, s:s}", "name", "joining", "region", "tokyo");

	add_region_and_probe();
	pending++;
	assert_int_equal(
		registry_admit_probe(co.registry, in, &secrets, &problems, added_cb, NULL), 0);
	assert_true(client_wait(&c, pending == 0));
	note("join", secrets.join);
	json_decref(in);
	must("POST", "probes", "{\"name\":\"drained\",\"region\":\"tokyo\"}");
	must("POST", "probes/drained/drain", NULL);
	must("POST", "regions", "{\"name\":\"empty\"}");
}

static void add_enrolled_probe(void)
{
	json_t *in = json_pack("{s:s, s:s}", "name", "group", "region", "tokyo");
	struct problems problems = {0};

	pending++;
	assert_int_equal(
		registry_put(co.registry, NULL,
			&(struct put){.type = &enrolment_key_type, .in = in, .name = "qe_" TOKEN},
			&problems, added_cb, NULL),
		0);
	assert_true(client_wait(&c, pending == 0));
	json_decref(in);
	must("POST", "join", ENROLLED);
}

static void add_monitors(void)
{
	must("POST", "monitors", "{\"name\":\"shop\",\"tcp\":\"a.example:1\",\"service\":\"web\"}");
	must("POST", "monitors", "{\"name\":\"blog\",\"tcp\":\"a.example:1\"}");
	must("POST", "monitors", "{\"name\":\"spare\",\"tcp\":\"a.example:1\"}");
	must("POST", "monitors", "{\"name\":\"paused\",\"tcp\":\"a.example:1\"}");
	must("POST", "monitors/paused/pause", "{}");
	must("POST", "monitors", "{\"name\":\"job\",\"heartbeat\":\"1d\"}");
	must("GET", "monitors/job/heartbeat", NULL);
	note_member("beat", "address");
	raise_alert("blog", "handled");
	must("POST", "alerts/$handled/ack", NULL);
	raise_alert("shop", "alert");
	add_link();
}

/* This coordinator has no outbox, so it cannot validate a channel. */
static void add_subscriber(void)
{
	struct store_batch *b = store_batch_new(co.store);
	struct problems p = {0};
	char id[ID_TEXT_SIZE];

	must("POST", "status-pages",
		"{\"name\":\"public\",\"components\":[{\"name\":\"Shop\",\"services\":[\"web\"]}]}");
	struct status_page *page = object_copy(
		&status_page_type, objects_named(co.registry, &status_page_type, "public"));
	const struct subscriber *one = subscriber_add(co.statuspages,
		mailing_get(co.statuspages, &page->id), "bert@example.com", TOKEN, NULL);
	json_object_set_new(values, "subscriber", json_string(id_format(&one->id, id)));
	subscriber_store(one, b);
	store_submit(co.store, b, STORE_EVENTUALLY, NULL, NULL);
	page->email_channel = mem_strdup("mail");
	assert_int_equal(registry_replace(co.registry, &status_page_type, page, &p, NULL, NULL), 0);
}

static void populate(void)
{
	add_probes();
	add_enrolled_probe();
	add_monitors();
	must("POST", "maintenances", WINDOW("1h"));
	note_member("maintenance", "id");
	must("POST", "mutes", WINDOW("1h"));
	note_member("mute", "id");
	must("POST", "shared-graphs", "{\"monitor\":\"shop\"}");
	note_member("graph", "id");
	must("POST", "exclusions", EXCLUSION);
	note_member("exclusion", "id");
	must("POST", "seals", "{\"month\":\"2019-01\"}");
	must("POST", "objectives", OBJECTIVE("slo", "99"));
	must("POST", "organizations", "{\"name\":\"acme\",\"contacts\":[\"anna\"]}");
	must("POST", "status-pages", PAGE("page", "Shop"));
	must("POST", "status-pages/page/notices", NOTICE);
	note_first("notice", "notices");
	add_subscriber();
	must("POST", "keys", "{\"name\":\"spare\",\"role\":\"viewer\"}");
	note_member("key", "id");
	note_member("secret", "secret");
	must("POST", "session", "{\"key\":\"$secret\"}");
	must("GET", "sessions", NULL);
	note_first("session", "items");
	must("POST", "invitations", "{\"name\":\"bert\"}");
	note_member("invitation", "id");
	note_member("invited", "url");
	note("invited", strchr(value_text(values, "invited", "="), '=') + 1);
	must("PUT", "secrets/unused", "{\"value\":\"sesame, open\"}");
	must("PUT", "secrets/hook", "{\"value\":\"https://192.0.2.1/hook\"}");
	must("PUT", "receivers/default", RECEIVERS);
	must("POST", "rotas/oncall/exceptions", TAKE_OVER);
	note_first("exception", "exceptions");
	must("POST", "rotas/oncall/feed", NULL);
	note_member("feed", "url");
}

static int set_up_objects(void **state)
{
	static char url[] = "http://q";

	set_up(state);
	co.conf.url = url;
	values = json_object();
	polls = 0;
	populate();
	return 0;
}

static int tear_down_objects(void **state)
{
	hand_over_free(co.handing_over);
	join_place_free(co.join);
	co.join = NULL;
	json_decref(values);
	return tear_down(state);
}

/* ---- the store */

static void break_store(bool broken)
{
	store_inject_fault(co.store, QUEUE_STATE, broken ? FAULT_LASTING : 0);
	faked_commit = broken ? STORE_DEGRADED : STORE_OK;
}

static void committed_cb(void *arg, enum store_error error)
{
	*(int *)arg = error == STORE_OK ? 1 : -1;
}

static bool commits(void)
{
	int outcome = 0;

	store_submit(co.store, store_batch_new(co.store), STORE_OR_FAIL, committed_cb, &outcome);
	assert_true(client_wait(&c, outcome != 0));
	return outcome == 1;
}

#define RETRY_MS 1000 /* of the writer, after a failure */

static void repair_store(void)
{
	break_store(false);
	test_advance(co.loop, RETRY_MS);
	assert_true(commits());
}

/* Reads everything from the store again, as the next coordinator would. */
static void restart(void)
{
	assert_true(commits());
	jobs_free(co.jobs);
	statuspages_close(co.statuspages);
	alerts_free(co.alerts);
	secret_urls_close(co.links);
	registry_close(co.registry);
	co.registry = registry_open(co.store, 100000);
	co.links = secret_urls_open(co.loop, co.store);
	registry_set_links(co.registry, co.links);
	co.alerts = alerts_new(co.store, NULL, "http://q");
	co.statuspages = statuspages_open(&co);
	co.jobs = jobs_new(&co);
}

/* ---- the walk */

static const struct route *route_of(const char *operation)
{
	for (const struct route *route = api_routes(); route->method; route++)
		if (strcmp(route->id, operation) == 0)
			return route;
	fail_msg("there is no operation %s", operation);
	return NULL;
}

/* Jobs report with GET, too: such a route shares its handler with one of another method. */
static bool may_change(const struct route *route)
{
	for (const struct route *other = api_routes(); other->method; other++)
		if (other->handle == route->handle && strcmp(other->method, "GET") != 0)
			return true;
	return false;
}

static void each_changing_operation_has_a_sample(void **state UNUSED)
{
	for (const struct route *route = api_routes(); route->method; route++) {
		bool found = false;
		for (size_t i = 0; i < ARRAY_LEN(samples); i++)
			found = found || strcmp(samples[i].operation, route->id) == 0;
		if (may_change(route) && !found)
			fail_msg("%s %s: samples[] needs a row for %s", route->method,
				route->pattern, route->id);
	}
}

static int send_sample(const struct sample *s)
{
	static char present; /* the fakes do not look into a door or a cluster */
	bool shared = strcmp(s->operation, "drainCoordinator") == 0 ||
		      strcmp(s->operation, "rotateDoor") == 0;

	if (strcmp(s->operation, "createEnrolmentKey") == 0 && !co.join)
		co.join = join_place_new(
			&(struct strings){0}, "https://q", 443, &(struct strings){0});
	co.door = shared ? (struct door *)&present : NULL;
	co.cluster = shared ? (struct cluster *)&present : NULL;
	return request(route_of(s->operation)->method, s->path, "", s->body);
}

static void expect_refusal(const struct sample *s)
{
	expect_status(503, send_sample(s));
	assert_true(client_header_is(&c, "Retry-After: 5\r\n"));
	json_t *problem = answer();
	assert_string_equal(text_of(problem, "type"), s->effect == REFUSED
							      ? "urn:quorate:problem:store"
							      : "urn:quorate:problem:not-stored");
	json_decref(problem);
}

static void expect_shown(const struct sample *s)
{
	if (!s->shown_at)
		return;
	request("GET", s->shown_at, "", NULL);
	bool absent = s->shown[0] == '!';
	if ((strstr(client_body(&c), s->shown + absent) == NULL) != absent)
		fail_msg("%s does not match %s: %s", s->shown_at, s->shown, client_body(&c));
}

static void success_follows_the_commit(void **state)
{
	const struct sample *s = *state;
	int success = s->status ? s->status : route_of(s->operation)->status;

	assert_true(commits());
	int64_t events = store_last_sequence(co.store);

	break_store(true);
	if (s->effect == STORES_NOTHING) {
		if (strcmp(s->operation, "createLink") != 0 || web_files_n > 0)
			expect_status(success, send_sample(s));
		return;
	}
	for (int i = 0; i < 2; i++) {
		if (s->effect == HONOURED)
			expect_status(success, send_sample(s));
		else
			expect_refusal(s);
	}
	expect_shown(s);
	repair_store();
	expect_status(success, send_sample(s));
	if (strcmp(s->operation, "rotateDoor") == 0)
		assert_int_equal(polls, 3);
	if (s->effect == REFUSED)
		return;
	restart();
	expect_shown(s);
	assert_in_range(
		store_last_sequence(co.store) - events, 0, 1); /* repetitions notify nobody */
}

static void the_page_of_a_link_offers_to_repeat(void **state UNUSED)
{
	break_store(true);
	for (int i = 0; i < 2; i++) {
		expect_status(
			503, request("POST", "/ack/$link", "Accept: text/html\r\n", "confirm=yes"));
		assert_non_null(strstr(client_body(&c), "is in effect, but it is not saved yet"));
		assert_non_null(strstr(client_body(&c), ">Try again</button>"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(each_changing_operation_has_a_sample),
		cmocka_unit_test_setup_teardown(
			the_page_of_a_link_offers_to_repeat, set_up_objects, tear_down_objects)};
	int failed = cmocka_run_group_tests(tests, NULL, NULL);

	for (size_t i = 0; i < ARRAY_LEN(samples); i++) {
		const struct CMUnitTest row[] = {{samples[i].operation, success_follows_the_commit,
			set_up_objects, tear_down_objects, (void *)(uintptr_t)&samples[i]}};
		if (!test_skips(i, 4))
			failed += cmocka_run_group_tests(row, NULL, NULL);
	}
	return failed != 0;
}
