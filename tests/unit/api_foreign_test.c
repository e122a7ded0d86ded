// SPDX-License-Identifier: MIT
/*
 * What a customer's key learns about another customer: nothing. Every route of the API is asked with each role that such a key can have, with all the
 * ways to name objects of the organization globex. The answers must not have a word of globex that was not in the question,
 * and globex's objects stay as they are.
 */
#include "tests/unit/api_kit.h"
#include "tests/unit/size.h"

#include "coordinator/registry/names/choices.h"
#include "coordinator/registry/access/enrolment.h"
#include "coordinator/registry/transaction.h"
#include "proto/base/json_edit.h"
#include "proto/base/member.h"

#define MONITOR                                                                                    \
	"{\"name\": \"glx-name\", \"external_id\": \"glx-external\", \"organization\": "           \
	"\"globex\", \"http\": \"https://glx-host.example/\", \"memo\": \"glx-memo\", "            \
	"\"service\": \"glx-service\", \"labels\": {\"glx-label\": \"glx-value\"}, \"interval\": " \
	"\"7s\"}"

/* acme will have monitors with the same name and external_id. */
#define TWIN                                                                                       \
	"{\"name\": \"twin\", \"external_id\": \"twin-1\", \"organization\": \"globex\", "         \
	"\"http\": \"https://glx-host.example/twin\", \"memo\": \"glx-memo\"}"

/* Texts that only globex's objects have. */
static const char *secrets_of_globex[32];
static char ids[3][ID_TEXT_SIZE]; /* of its monitor, maintenance and alert */
static char org_header[ROLE_ADMIN + 1][KEY_TEXT_SIZE + 32];

static void add_key(const char *name, int role, const char *organization, char header[])
{
	struct problems problems = {0};
	char text[KEY_TEXT_SIZE];
	json_t *in = json_pack("{s:s, s:s, s:s}", "name", name, "role", role_names[role],
		"organization", organization);

	pending++;
	assert_int_equal(registry_add_key(co.registry, in, text, &problems, added_cb, NULL), 0);
	json_decref(in);
	assert_true(client_wait(&c, pending == 0));
	if (header)
		snprintf(header, KEY_TEXT_SIZE + 32, "Authorization: Bearer %.*s\r\n",
			KEY_TEXT_SIZE - 1, text);
}

static void keep_id(char id[ID_TEXT_SIZE])
{
	json_t *made = answer();

	snprintf(id, ID_TEXT_SIZE, "%s", text_of(made, "id"));
	json_decref(made);
}

static void raise_alert(const char *organization, const char *name, const char *reason)
{
	const struct monitor *m = &registry_monitor_by_name(co.registry, organization, name)->m;
	char id[ID_TEXT_SIZE];
	struct alert_facts facts = {.kind = ALERT_DOWN,
		.severity = SEVERITY_CRITICAL,
		.subject = m->id,
		.organization = m->organization,
		.reason_code = "tcp.refused",
		.reason_text = reason,
		.started_wall_ms = clock_wall_ms()};

	facts.monitor = json_pack("{s:s, s:s}", "id", id_format(&m->id, id), "name", m->name);
	assert_non_null(alerts_raise(co.alerts, &facts));
	json_decref(facts.monitor);
}

/* The probe that all share says whom it serves, and which networks it may reach for them. */
static void announce(void)
{
	struct probe *probe = registry_probe(co.registry, "tokyo-1");
	struct capabilities can = {0};
	struct problems problems = {0};
	json_t *in = json_pack("{s:[s], s:[s]}", "organizations", "globex", "allow", "10.9.8.0/24");

	assert_int_equal(schema_decode(&capabilities_schema, SCHEMA_WIRE, in, &can, &problems), 0);
	(void)registry_announce(co.registry, probe, &can, clock_wall_ms());
	schema_clear(&capabilities_schema, &can);
	json_decref(in);
}

static void add_globex(void)
{
	static const char *const texts[] = {"glx-name", "glx-external", "glx-host", "glx-memo",
		"glx-service", "glx-label", "glx-value", "glx-region", "glx-probe", "glx-secret",
		"glx-key", "glx-why", "glx-reason", "globex", "10.9.8.0", "glx-"};

	add_region_and_probe();
	expect_status(201, ask("POST", "/api/v1/regions",
				   "{\"name\":\"glx-region\",\"organization\":\"globex\"}"));
	expect_status(201, ask("POST", "/api/v1/probes",
				   "{\"name\":\"glx-probe\",\"region\":\"glx-region\","
				   "\"organization\":\"globex\"}"));
	expect_status(201,
		ask("PUT", "/api/v1/secrets/globex%2Fglx-secret", "{\"value\":\"of globex\"}"));
	expect_status(201, ask("POST", "/api/v1/monitors", TWIN));
	expect_status(201, ask("POST", "/api/v1/monitors", MONITOR));
	keep_id(ids[0]);
	expect_status(201,
		ask("POST", "/api/v1/maintenances",
			"{\"monitors\":[\"glx-name\"],\"for\":\"1h\",\"reason\":\"glx-why\"}"));
	keep_id(ids[1]);
	raise_alert("globex", "glx-name", "glx-reason");
	expect_status(200, ask("GET", "/api/v1/alerts?state=open", NULL));
	json_t *list = answer();
	snprintf(ids[2], ID_TEXT_SIZE, "%s",
		text_of(json_array_get(json_object_get(list, "items"), 0), "id"));
	json_decref(list);
	add_key("glx-key", ROLE_EDITOR, "globex", NULL);
	announce();
	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		secrets_of_globex[i] = texts[i];
	for (size_t i = 0; i < 3; i++)
		secrets_of_globex[ARRAY_LEN(texts) + i] = ids[i];
}

/* ---- the parameters of paths */

static json_t *parameters; /* for each one, a list of the ways to name objects of globex */

// clang-format off
static const char *const names[][2] = {
	{"monitor", ids[0]}, {"monitor", "glx-name"}, {"monitor", "glx-external"}, {"monitor", "globex%2Fglx-name"}, {"monitor", "glx-nam"},
	{"probe", "glx-probe"}, {"probe", "glx-prob"}, {"probe", "tokyo-1"},
	{"region", "glx-region"}, {"region", "glx-regio"}, {"region", "tokyo"},
	{"secret", "globex%2Fglx-secret"}, {"secret", "glx-secret"},
	{"maintenance", ids[1]}, {"maintenance", "glx-name"}, {"alert", ids[2]}, {"key", "glx-key"},
	{"organization", "globex"}, {"objective", "glx-slo"}, {"objective", "globex%2Fglx-slo"}, {"page", "glx-page"},
	{"seal", "globex%2F2019-01"}, {"rota", "glx-rota"}, {"rota", "globex%2Fglx-rota"},
	{"channel", "glx-hook"}, {"channel", "globex%2Fglx-hook"}, {"person", "glx-person"},
	/* No subscriber or preview has this id. */
	{"subscriber", ids[0]}, {"preview", ids[0]},
};

/* In a body, ' stands for ". The id in the response, or in the first item of its LIST, is a value of PARAMETER. */
static const struct setup_request {
	const char *method, *path, *body, *parameter, *list;
} objects[] = {
	{"PUT", "organizations/globex", "{'title':'glx-why','contacts':['glx-person']}", NULL, NULL},
	{"POST", "mutes", "{'organization':'globex','monitors':['twin'],'for':'1h','reason':'glx-why'}", "mute", NULL},
	{"POST", "exclusions", "{'organization':'globex','monitors':['twin'],'from':'2020-01-01T00:00:00Z','for':'2h','reason':'glx-why'}", "exclusion", NULL},
	{"POST", "seals", "{'organization':'globex','month':'2019-01','note':'glx-why'}", "seal", NULL},
	{"POST", "objectives", "{'organization':'globex','name':'glx-slo','services':['glx-service'],'target':99}", "objective", NULL},
	{"POST", "shared-graphs", "{'organization':'globex','monitor':'glx-name'}", "shared_graph", NULL},
	{"GET", "enrolment-keys", NULL, "enrolment_key", "items"},
	{"POST", "status-pages", "{'organization':'globex','name':'glx-page','private':true,'components':[{'name':'glx-why','services':['glx-service']}]}", "page", NULL},
	{"POST", "status-pages/glx-page/notices", "{'title':'glx-why','text':'glx-memo'}", "notice", "notices"},
	{"POST", "invitations", "{'organizations':['globex'],'name':'glx-guest'}", "invitation", NULL},
	{"PUT", "secrets/globex%2Fglx-url", "{'value':'https://glx-host.example/hook'}", NULL, NULL},
	{"PUT", "receivers/globex", "{'channels':[{'name':'glx-hook','webhook':{'secret':'globex/glx-url'}}],"
		"'rotas':[{'name':'glx-rota','members':['glx-hook'],'from':'2020-01-06'}]}", NULL, NULL},
	{"POST", "rotas/globex%2Fglx-rota/exceptions", "{'who':'glx-hook','for':'2h'}", "exception", "exceptions"},
};

static const struct setup_request former_monitors[] = {
	{"POST", "organizations", "{'name':'acme'}", NULL, NULL},
	{"POST", "organizations", "{'name':'globex'}", NULL, NULL},
	{"POST", "monitors", "{'organization':'acme','name':'moved','tcp':'a.example:1'}", NULL, NULL},
	{"POST", "monitors", "{'organization':'globex','name':'glx-gone','tcp':'glx-host.example:1'}", "monitor", NULL},
	{"DELETE", "monitors/glx-gone", NULL, NULL, NULL},
	{"PUT", "monitors/moved", "{'organization':'globex','name':'moved','tcp':'glx-host.example:1'}", "monitor", NULL},
};
// clang-format on

static void add_value(const char *parameter, const char *value)
{
	assert_true(value && *value);
	json_array_append_new(member_or_add(parameters, parameter, json_array), json_string(value));
}

static void add_object(struct setup_request o)
{
	char *path = mem_printf("/api/v1/%s", o.path), *body = mem_strdup(o.body);

	for (char *quote = body; quote && (quote = strchr(quote, '\''));)
		*quote = '"';
	if (ask(o.method, path, body) / 100 != 2)
		fail_msg("%s %s: %s", o.method, path, client_body(&c));
	if (o.parameter) {
		json_t *made = answer();
		add_value(o.parameter,
			text_of(o.list ? json_array_get(json_object_get(made, o.list), 0) : made,
				"id"));
		json_decref(made);
	}
	free(body);
	free(path);
}

/* The API would need a door for the join string. */
static void add_enrolment_key(void)
{
	json_t *in = json_pack("{s:s, s:s, s:s}", "organization", "globex", "name", "glx-group",
		"region", "glx-region");
	const struct put put = {.type = &enrolment_key_type, .in = in, .name = "qe_glx"};

	pending++;
	assert_int_equal(
		registry_put(co.registry, NULL, &put, &(struct problems){0}, added_cb, NULL), 0);
	assert_true(client_wait(&c, pending == 0));
	json_decref(in);
}

static void add_session(void)
{
	add_object((struct setup_request){"POST", "keys",
		"{'organization':'globex','name':'glx-login','role':'viewer'}", "key", NULL});
	json_t *key = answer();
	char *login = mem_printf("{'key':'%s'}", text_of(key, "secret"));

	add_object((struct setup_request){"POST", "session", login, NULL, NULL});
	add_object((struct setup_request){"GET", "sessions", NULL, "session", "items"});
	free(login);
	json_decref(key);
}

/* A closed alert is read from the store, and one that a person has closed from a table of its own. */
static void add_closed_alerts(void)
{
	const struct id twin = registry_monitor_by_name(co.registry, "globex", "twin")->m.id;
	char path[64];

	raise_alert("globex", "twin", "glx-reason");
	add_value("alert", alerts_case(co.alerts, ALERT_DOWN, &twin));
	alerts_withdraw(co.alerts, ALERT_DOWN, &twin, "glx-why");
	raise_alert("globex", "twin", "glx-reason");
	snprintf(path, sizeof(path), "alerts/%s/close", alerts_case(co.alerts, ALERT_DOWN, &twin));
	add_object((struct setup_request){"POST", path, "{}", "alert", NULL});
}

static void add_all_of_globex(void)
{
	parameters = json_object();
	for (size_t i = 0; i < ARRAY_LEN(former_monitors); i++)
		add_object(former_monitors[i]);
	add_globex();
	add_enrolment_key();
	for (const struct choice_kind *kind = choice_kinds; kind->name; kind++)
		add_value("reference", kind->name);
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		add_value(names[i][0], names[i][1]);
	for (size_t i = 0; i < ARRAY_LEN(objects); i++)
		add_object(objects[i]);
	add_session();
	add_closed_alerts();
}

/* ---- the questions */

static char *state_of_globex(void)
{
	char *out = mem_strdup(""), maintenance[128];
	const char *const paths[] = {"/api/v1/monitors/globex%2Fglx-name",
		"/api/v1/monitors/globex%2Ftwin", "/api/v1/alerts", "/api/v1/probes/glx-probe",
		"/api/v1/regions/glx-region", "/api/v1/secrets/globex%2Fglx-secret", maintenance,
		"/api/v1/alerts?state=any", "/api/v1/receivers/globex",
		"/api/v1/organizations/globex", "/api/v1/status-pages/glx-page", "/api/v1/mutes",
		"/api/v1/exclusions", "/api/v1/seals", "/api/v1/shared-graphs",
		"/api/v1/enrolment-keys", "/api/v1/objectives"};

	snprintf(maintenance, sizeof(maintenance), "/api/v1/maintenances/%s", ids[1]);
	for (size_t i = 0; i < ARRAY_LEN(paths); i++) {
		expect_status(200, ask("GET", paths[i], NULL));
		char *more = mem_printf("%s%s", out, client_body(&c));
		free(out);
		out = more;
	}
	return out;
}

static int asked;

static void ask_about_globex(
	const struct route *route, int role, const char *path, const char *body)
{
	char *headers = mem_printf(
		"%s%s", org_header[role], body ? "Content-Type: application/json\r\n" : "");
	int status = client_ask(&c, route->method, path, headers, body);

	free(headers);
	asked++;
	for (size_t i = 0; secrets_of_globex[i]; i++) {
		const char *text = secrets_of_globex[i];
		if (strstr(client_body(&c), text) && !strstr(path, text) &&
			!(body && strstr(body, text)))
			fail_msg("%s %s as %s of acme, with %s: status %d tells '%s': %s",
				route->method, path, role_names[role], body ? body : "no body",
				status, text, client_body(&c));
	}
}

static const char *const *bodies_for(const struct route *route)
{
	static const char *const none
		[] = {NULL, NULL},
	    *const monitors[] = {"{\"name\":\"twin\",\"tcp\":\"a.example:1\"}",
		    "{\"name\":\"a\",\"external_id\":\"twin-1\",\"tcp\":\"a.example:1\"}",
		    "{\"name\":\"b\",\"http\":\"https://glx-host.example/\",\"interval\":\"1s\"}",
		    "{\"name\":\"c\",\"tcp\":\"a.example:1\",\"parents\":[\"glx-name\"]}",
		    "{\"name\":\"d\",\"tcp\":\"a.example:1\",\"parents\":[\"glx-nam\"]}",
		    "{\"name\":\"e\",\"tcp\":\"a.example:1\",\"regions\":[\"glx-regio\"]}",
		    "{\"name\":\"f\",\"tcp\":\"a.example:1\",\"regions\":[\"nowhere\"]}",
		    "{\"name\":\"g\",\"http\":\"https://a.example/\",\"request\":{\"headers\":{"
		    "\"A\":{\"secret\":\"globex/glx-secre\"}}}}",
		    "{\"name\":\"h\",\"organization\":\"globex\",\"tcp\":\"a.example:1\"}", NULL},
	    *const applies[] = {"{\"monitors\":[{\"name\":\"twin\",\"tcp\":\"a.example:2\"}]}",
		    "{\"monitors\":[{\"name\":\"glx-name\",\"organization\":\"globex\",\"tcp\":"
		    "\"a.example:2\"}]}",
		    "{\"dry_run\":true,\"monitors\":[{\"name\":\"i\",\"external_id\":\"glx-"
		    "external\","
		    "\"tcp\":\"a.example:2\",\"parents\":[\"glx-external\"]}]}",
		    NULL},
	    *const maintenances[] = {"{\"monitors\":[\"glx-name\"],\"for\":\"1h\"}",
		    "{\"monitors\":[\"glx-nam\"],\"for\":\"1h\"}",
		    "{\"organization\":\"globex\",\"for\":\"1h\"}",
		    "{\"services\":[\"glx-service\"],\"for\":\"1h\"}", NULL},
	    *const selections[] = {"{\"monitors\":[\"glx-name\"],\"cause\":true}",
		    "{\"organization\":\"globex\"}",
		    "{\"services\":[\"glx-service\"],\"cause\":true}", NULL},
	    *const notes[] = {"{\"comment\":\"mine\"}", NULL}, *const any[] = {"{}", NULL};
	return !route->takes                                  ? none
	       : strcmp(route->takes, "monitor") == 0         ? monitors
	       : strcmp(route->takes, "apply") == 0           ? applies
	       : strcmp(route->takes, "maintenance") == 0     ? maintenances
	       : strcmp(route->takes, "alert_selection") == 0 ? selections
	       : strcmp(route->takes, "alert_note") == 0      ? notes
							      : any;
}

/* Asks with each question that ROUTE knows, and without. */
static void ask_queries(const struct route *route, int role, const char *path, const char *body)
{
	static const char *const values[] = {"glx-name", "glx-service", "glx-region"};
	char name[32], *whole;

	ask_about_globex(route, role, path, body);
	for (const char *q = route->query; q && *q; q += strcspn(q, " "), q += strspn(q, " ")) {
		snprintf(name, sizeof(name), "%.*s", (int)strcspn(q, " "), q);
		for (size_t i = 0; i < ARRAY_LEN(values); i++) {
			whole = mem_printf("%s?%s=%s", path, name, values[i]);
			ask_about_globex(route, role, whole, body);
			free(whole);
		}
	}
}

/* Replaces the parameters in PATH with each of their values. */
static void ask_route(const struct route *route, int role, const char *path)
{
	const char *capture = strchr(path, '{'), *const *body = bodies_for(route);
	json_t *value;
	size_t i;

	if (!capture) {
		do
			ask_queries(route, role, path, *body);
		while (*body && *++body);
		return;
	}
	const char *end = strchr(capture, '}');
	json_t *values = json_object_getn(parameters, capture + 1, (size_t)(end - capture - 1));
	if (!values)
		fail_msg("%s: add an object of globex for %s", route->pattern, capture);
	json_array_foreach (values, i, value) {
		char *filled = mem_printf(
			"%.*s%s%s", (int)(capture - path), path, json_string_value(value), end + 1);
		ask_route(route, role, filled);
		free(filled);
	}
}

/* Asks the routes with NAME in their pattern, or without, but for the stream. */
static void ask_routes(const char *name, bool with)
{
	for (const struct route *route = api_routes(); route->method; route++)
		for (int role = test_small(ROLE_ADMIN, ROLE_VIEWER); role <= ROLE_ADMIN; role++)
			if (route->role >= 0 && (strstr(route->pattern, name) != NULL) == with &&
				strcmp(route->gives ? route->gives : "", "event-stream") != 0)
				ask_route(route, role, route->pattern);
}

static void no_answer_tells_of_another_organization(void **state UNUSED)
{
	char *before, *after;

	add_all_of_globex();
	for (int role = ROLE_VIEWER; role <= ROLE_ADMIN; role++)
		add_key(role_names[role], role, "acme", org_header[role]);
	before = state_of_globex();
	/* The audit log comes first: later it has what acme's own keys have asked for, with globex's words in it. */
	ask_routes("/audit", true);
	ask_routes("/audit", false);
	after = state_of_globex();
	assert_string_equal(after, before);
	assert_true(asked > 500);
	free(before);
	free(after);
	json_decref(parameters);
}

static int ask_with(const char *header, const char *method, const char *path, const char *body)
{
	char *headers =
		mem_printf("%s%s", header, body ? "Content-Type: application/json\r\n" : "");
	int status = client_ask(&c, method, path, headers, body);

	free(headers);
	return status;
}

/* A customer's staff sees and treats its own alerts, and only those. */
static void a_customer_treats_its_own_alerts(void **state UNUSED)
{
	char own[KEY_TEXT_SIZE + 32], other[KEY_TEXT_SIZE + 32], path[128];
	json_t *list, *alert;

	add_globex();
	add_key("own", ROLE_EDITOR, "globex", own);
	add_key("other", ROLE_EDITOR, "acme", other);
	expect_status(200, ask_with(own, "GET", "/api/v1/alerts?state=open", NULL));
	list = answer();
	assert_int_equal(json_array_size(json_object_get(list, "items")), 1);
	json_decref(list);
	expect_status(200, ask_with(other, "GET", "/api/v1/alerts?state=open", NULL));
	list = answer();
	assert_int_equal(json_array_size(json_object_get(list, "items")), 0);
	json_decref(list);
	snprintf(path, sizeof(path), "/api/v1/alerts/%s/ack", ids[2]);
	expect_status(404, ask_with(other, "POST", path, "{\"comment\":\"mine\"}"));
	expect_status(200, ask_with(own, "POST", path, "{\"comment\":\"mine\"}"));
	alert = answer();
	assert_string_equal(text_of(alert, "state"), "acknowledged");
	json_decref(alert);
	snprintf(path, sizeof(path), "/api/v1/alerts/%s/explain", ids[2]);
	expect_status(200, ask_with(own, "GET", path, NULL));
	expect_status(404, ask_with(other, "GET", path, NULL));
}

static json_t *ask_json(
	int status, const char *header, const char *method, const char *path, const char *body)
{
	expect_status(status, ask_with(header, method, path, body));
	return answer();
}

static void an_admin_of_an_organization_manages_its_secrets(void **state UNUSED)
{
	char admin[KEY_TEXT_SIZE + 32], editor[KEY_TEXT_SIZE + 32];
	json_t *list, *secret;

	add_globex();
	add_key("admin", ROLE_ADMIN, "globex", admin);
	add_key("editor", ROLE_EDITOR, "globex", editor);
	expect_status(201, ask("PUT", "/api/v1/secrets/of-us", "{\"value\":\"of the operator\"}"));
	list = ask_json(200, admin, "GET", "/api/v1/secrets", NULL);
	assert_int_equal(json_array_size(json_object_get(list, "items")), 1);
	json_decref(list);
	secret = ask_json(201, admin, "PUT", "/api/v1/secrets/fresh", "{\"value\":\"of globex\"}");
	assert_string_equal(text_of(secret, "name"), "globex/fresh");
	json_decref(secret);
	expect_status(200, ask_with(editor, "GET", "/api/v1/secrets/globex%2Ffresh", NULL));
	expect_status(
		403, ask_with(editor, "PUT", "/api/v1/secrets/fresh", "{\"value\":\"of globex\"}"));
	expect_status(204, ask_with(admin, "DELETE", "/api/v1/secrets/fresh", NULL));
	expect_status(404, ask_with(admin, "GET", "/api/v1/secrets/default%2Fof-us", NULL));
}

static void an_admin_of_an_organization_manages_its_keys(void **state UNUSED)
{
	char admin[KEY_TEXT_SIZE + 32], path[128];
	json_t *list, *key;

	add_globex();
	add_key("admin", ROLE_ADMIN, "globex", admin);
	key = ask_json(
		201, admin, "POST", "/api/v1/keys", "{\"name\":\"new\",\"role\":\"editor\"}");
	assert_string_equal(text_of(key, "organization"), "globex");
	snprintf(path, sizeof(path), "/api/v1/keys/%s", text_of(key, "id"));
	json_decref(key);
	expect_status(422, ask_with(admin, "POST", "/api/v1/keys",
				   "{\"name\":\"a\",\"organization\":\"acme\"}"));
	expect_status(422, ask_with(admin, "POST", "/api/v1/keys",
				   "{\"name\":\"a\",\"organizations\":[\"globex\",\"acme\"]}"));
	expect_status(422,
		ask_with(admin, "POST", "/api/v1/keys", "{\"name\":\"a\",\"role\":\"operator\"}"));
	list = ask_json(200, admin, "GET", "/api/v1/keys", NULL);
	assert_int_equal(
		json_array_size(json_object_get(list, "items")), 3); /* glx-key, admin, new */
	json_decref(list);
	expect_status(204, ask_with(admin, "DELETE", path, NULL));
}

static void status_and_metrics_are_about_the_own_monitors(void **state UNUSED)
{
	char own[KEY_TEXT_SIZE + 32];
	json_t *status;

	expect_status(201,
		ask("POST", "/api/v1/monitors", "{\"name\":\"of-us\",\"tcp\":\"a.example:1\"}"));
	add_globex(); /* from now on the probe serves nobody else */
	add_key("own", ROLE_VIEWER, "globex", own);
	status = ask_json(200, own, "GET", "/api/v1/status", NULL);
	assert_int_equal(
		json_integer_value(json_object_get(json_object_get(status, "monitors"), "total")),
		2);
	assert_null(json_object_get(status, "probes"));
	json_decref(status);
	expect_status(200, ask_with(own, "GET", "/metrics", NULL));
	assert_non_null(strstr(client_body(&c), "monitor=\"glx-name\""));
	assert_null(strstr(client_body(&c), "of-us"));
	assert_null(strstr(client_body(&c), "quorate_info"));
}

static void a_key_of_several_organizations_sees_them_all(void **state UNUSED)
{
	char header[KEY_TEXT_SIZE + 32];
	json_t *key, *list;

	expect_status(201,
		ask("POST", "/api/v1/monitors",
			"{\"name\":\"twin\",\"organization\":\"acme\",\"tcp\":\"a.example:1\"}"));
	expect_status(201,
		ask("POST", "/api/v1/monitors", "{\"name\":\"of-us\",\"tcp\":\"a.example:1\"}"));
	add_globex(); /* from now on the probe serves nobody else */
	expect_status(201, ask("POST", "/api/v1/keys",
				   "{\"name\":\"both\",\"role\":\"editor\",\"organizations\":["
				   "\"acme\",\"globex\"]}"));
	key = answer();
	snprintf(header, sizeof(header), "Authorization: Bearer %s\r\n", text_of(key, "secret"));
	json_decref(key);
	list = ask_json(200, header, "GET", "/api/v1/monitors", NULL);
	assert_int_equal(json_array_size(json_object_get(list, "items")), 3);
	json_decref(list);
	list = ask_json(200, header, "GET", "/api/v1/alerts?state=any", NULL);
	assert_int_equal(json_array_size(json_object_get(list, "items")), 1);
	json_decref(list);
	expect_status(409, ask_with(header, "GET", "/api/v1/monitors/twin", NULL));
	assert_non_null(strstr(client_body(&c), "acme/twin, globex/twin"));
	expect_status(200, ask_with(header, "GET", "/api/v1/monitors/acme%2Ftwin", NULL));
	expect_status(404, ask_with(header, "GET", "/api/v1/monitors/of-us", NULL));
	expect_status(422, ask_with(header, "POST", "/api/v1/monitors",
				   "{\"name\":\"n\",\"tcp\":\"a.example:1\"}"));
	assert_non_null(strstr(client_body(&c), "acme, globex"));
	expect_status(422, ask_with(header, "POST", "/api/v1/maintenances",
				   "{\"services\":[\"glx-service\"],\"for\":\"1h\"}"));
	expect_status(201, ask_with(header, "POST", "/api/v1/maintenances",
				   "{\"organization\":\"globex\",\"for\":\"1h\"}"));
}

static void follow(struct client *f, const char *header, const char *query)
{
	char *text = mem_printf(
		"GET /api/v1/alerts/stream%s HTTP/1.1\r\nHost: t\r\n%s\r\n", query, header);

	client_open(f, co.loop, api_port(co.api));
	client_say(f, text);
	assert_true(client_wait(f, strstr(f->in, "retry: ")));
	free(text);
}

/* Live and from the store. An event comes after those before it, so whoever has acme's has missed globex's. */
static void a_stream_has_the_own_alerts_only(void **state UNUSED)
{
	char acme[KEY_TEXT_SIZE + 32], globex[KEY_TEXT_SIZE + 32];
	struct client live, late, other;
	struct quotas quotas = quotas_none;

	expect_status(201,
		ask("POST", "/api/v1/monitors",
			"{\"name\":\"ours\",\"organization\":\"acme\",\"tcp\":\"a.example:1\"}"));
	add_key("acme", ROLE_VIEWER, "acme", acme);
	add_key("globex", ROLE_VIEWER, "globex", globex);
	follow(&live, acme, "");
	add_globex();
	raise_alert("acme", "ours", "refused");
	follow(&late, acme, "?last_event_id=0");
	follow(&other, globex, "?last_event_id=0");
	assert_true(client_wait(&live, strstr(live.in, "\"name\":\"ours\"")));
	assert_true(client_wait(&late, strstr(late.in, "\"name\":\"ours\"")));
	assert_true(client_wait(&other, strstr(other.in, "\"name\":\"glx-name\"")));
	assert_null(strstr(live.in, "glx-"));
	assert_null(strstr(late.in, "glx-"));
	quotas.streams = 2;
	registry_set_quotas(co.registry, &quotas);
	expect_status(503, ask_with(acme, "GET", "/api/v1/alerts/stream", NULL));
	assert_non_null(strstr(client_body(&c), "quotas.streams"));
	client_close(&live);
	client_close(&late);
	client_close(&other);
	assert_true(client_wait(&c, !co.followers));
}

/* Its requests are refused when they have kept the loop for too long, and nobody else's. */
static void a_busy_organization_waits(void **state UNUSED)
{
	char acme[KEY_TEXT_SIZE + 32], globex[KEY_TEXT_SIZE + 32];
	struct quotas quotas = quotas_none;
	int answers = 0;

	add_globex();
	add_key("acme", ROLE_VIEWER, "acme", acme);
	add_key("globex", ROLE_VIEWER, "globex", globex);
	quotas.busy_ms = 2;
	registry_set_quotas(co.registry, &quotas);
	while (ask_with(acme, "GET", "/metrics", NULL) == 200 && answers < 100000)
		answers++;
	assert_true(answers > 0);
	assert_non_null(strstr(client_body(&c), "quotas.busy_ms"));
	assert_true(client_header_is(&c, "Retry-After: 60"));
	expect_status(429, ask_with(acme, "GET", "/api/v1/monitors", NULL));
	expect_status(200, ask_with(globex, "GET", "/api/v1/monitors", NULL));
	expect_status(200, ask("GET", "/api/v1/monitors", ""));
}

#define OTHER_HOST "{\"name\": \"new\", \"http\": \"https://other.example/\", \"interval\": \"1h\"}"

/* The kit's trials have three probes. */
static void the_routes_of_trials_share_a_quota(void **state UNUSED)
{
	static const struct {
		const char *path, *body;
	} routes[] = {{"/api/v1/monitors/twin/check", NULL}, {"/api/v1/monitors/twin/trial", TWIN},
		{"/api/v1/trial", TWIN}};
	char own[KEY_TEXT_SIZE + 32];
	struct quotas quotas = quotas_none;

	add_region_and_probe();
	expect_status(201, ask("POST", "/api/v1/monitors", TWIN));
	add_key("own", ROLE_EDITOR, "globex", own);
	quotas.checks_of_host = 2;
	registry_set_quotas(co.registry, &quotas);
	expect_status(200, ask("POST", routes[0].path, NULL)); /* the operator is not charged */
	expect_status(200, ask_with(own, "POST", routes[0].path, NULL));
	for (size_t i = 0; i < ARRAY_LEN(routes); i++) {
		expect_status(429, ask_with(own, "POST", routes[i].path, routes[i].body));
		assert_non_null(strstr(client_body(&c), "quotas.checks_of_host"));
		assert_in_range(
			atoi(strstr(c.in, "Retry-After: ") + strlen("Retry-After: ")), 1, 60);
	}
	expect_status(200, ask("POST", routes[0].path, NULL));
	expect_status(200, ask_with(own, "POST", "/api/v1/trial", OTHER_HOST));
}

/* Returns how many trials of M by N_PROBES fit at NOW_MS, and sets the wait for one more. */
static int run_trials(const struct monitor *m, int n_probes, int64_t now_ms, int64_t *wait_ms)
{
	const char *quota;
	int n = 0;

	for (; !(*wait_ms = quota_trial_wait_ms(co.registry, m, n_probes, now_ms, &quota)) &&
		n < 99;
		n++)
		quota_charge_trial(co.registry, m, n_probes, now_ms);
	return n;
}

static void trials_have_a_minute_of_each_quota(void **state UNUSED)
{
	static const struct {
		const char *organization;
		int type, addresses, n_probes;
		int64_t checks, checks_of_host, browser_checks;
		int at_once; /* 99: no limit */
		int64_t wait_ms;
		size_t other_hosts;
	} cases[] = {
		{"a", CHECK_HTTP, 0, 3, 60, UNSET, UNSET, 20, 3000, 0},
		{"b", CHECK_HTTP, 0, 3, 60, 12, 0, 4, 15000, 0},
		{"c", CHECK_HTTP, ADDRESSES_ALL, 3, 60, UNSET, UNSET, 5, 12000, 0},
		{"d", CHECK_BROWSER, 0, 1, 60, 60, 3, 3, 20000, 0},
		{"e", CHECK_HTTP, 0, 50, 1, 1, UNSET, 1, 60000, 0},
		{"f", CHECK_HTTP, 0, 3, UNSET, UNSET, 3, 99, 0, 0},
		{ORGANIZATION_DEFAULT, CHECK_HTTP, 0, 3, 1, 1, 1, 99, 0, 0},
		{"g", CHECK_HTTP, 0, 3, 60, UNSET, UNSET, 10, 6000, 1},
		{"h", CHECK_HTTP, 0, 3, UNSET, 12, UNSET, 4, 15000, 1},
	};
	char target[] = "https://shop.example/", organization[16], *other = (char[]){"b.example"};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct request request = {.addresses = cases[i].addresses,
			.other_hosts = {&other, cases[i].other_hosts}};
		const struct monitor m = {
			.organization = strcpy(organization, cases[i].organization),
			.type = cases[i].type,
			.target = target,
			.request = &request};
		struct quotas quotas = quotas_none;
		int64_t wait_ms, ignored_ms;
		int n = cases[i].n_probes;

		quotas.checks = cases[i].checks;
		quotas.checks_of_host = cases[i].checks_of_host;
		quotas.browser_checks = cases[i].browser_checks;
		registry_set_quotas(co.registry, &quotas);
		assert_int_equal(run_trials(&m, n, 0, &wait_ms), cases[i].at_once);
		assert_int_equal(wait_ms, cases[i].wait_ms);
		if (wait_ms == 0)
			continue;
		assert_int_equal(run_trials(&m, n, wait_ms - 1, &ignored_ms), 0);
		assert_int_equal(run_trials(&m, n, wait_ms, &ignored_ms), 1);
		assert_int_equal(run_trials(&m, n, 600000, &ignored_ms), cases[i].at_once);
	}
}

static void a_responder_treats_alerts_and_plans_maintenance(void **state UNUSED)
{
	char own[KEY_TEXT_SIZE + 32], path[128];

	add_globex();
	add_key("own", ROLE_RESPONDER, "globex", own);
	snprintf(path, sizeof(path), "/api/v1/alerts/%s/ack", ids[2]);
	expect_status(200, ask_with(own, "POST", path, "{\"comment\":\"mine\"}"));
	expect_status(201, ask_with(own, "POST", "/api/v1/maintenances",
				   "{\"monitors\":[\"glx-name\"],\"for\":\"1h\"}"));
	expect_status(403, ask_with(own, "POST", "/api/v1/monitors",
				   "{\"name\":\"n\",\"tcp\":\"a.example:1\"}"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			no_answer_tells_of_another_organization, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			a_customer_treats_its_own_alerts, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			an_admin_of_an_organization_manages_its_secrets, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			an_admin_of_an_organization_manages_its_keys, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			status_and_metrics_are_about_the_own_monitors, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			a_key_of_several_organizations_sees_them_all, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			a_stream_has_the_own_alerts_only, set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_busy_organization_waits, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			the_routes_of_trials_share_a_quota, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			trials_have_a_minute_of_each_quota, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			a_responder_treats_alerts_and_plans_maintenance, set_up, tear_down),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
