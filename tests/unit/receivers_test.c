// SPDX-License-Identifier: MIT
/* The channels, groups and routes of an organization: what is refused and why, and who is told of which alert. */
#include "tests/unit/registry_kit.h"

#include "coordinator/alerts/routing.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "tests/unit/registry_shortcuts.h"

static int try_set(struct world *w, const char *organization, const char *text, struct problems *p)
{
	json_t *in = json(text);
	memset(p, 0, sizeof(*p));
	int result = registry_set_receivers(w->registry, organization, in, false, p, on_done, w);
	json_decref(in);
	return result;
}

static const struct receivers *set(struct world *w, const char *organization, const char *text)
{
	struct problems p;
	if (try_set(w, organization, text, &p) == -1)
		fail_msg("%s: %s: %s", text, p.item[0].path, p.item[0].message);
	settle(w);
	return registry_receivers(w->registry, organization);
}

static void set_secret(struct world *w, const char *name, const char *value)
{
	struct problems p = {0};
	json_t *in = json_pack("{s:s}", "value", value);
	assert_int_equal(registry_set_secret(w->registry, name, in, &p, on_done, w), 0);
	json_decref(in);
	settle(w);
}

/* ---- what is refused */

#define CHANNELS "\"channels\": [{\"name\": \"chat\"}, {\"name\": \"phone\"}, {\"name\": \"boss\"}]"

static const struct {
	const char *text, *path, *says;
} refusals[] = {
	{"{\"channels\": {}}", "channels", "a list of at most 100 channels"},
	{"{\"channels\": [{\"slack\": \"x\"}]}", "channels", "a list of at most 100 channels"},
	{"{\"channels\": [{\"name\": \"chat\"}, {\"name\": \"chat\"}]}", "channels[1].name",
		"'chat' is already in use"},
	{"{" CHANNELS ", \"groups\": [{\"name\": \"chat\", \"members\": [\"boss\"]}]}",
		"groups[0].name", "'chat' is already in use"},
	{"{" CHANNELS ", \"groups\": [{\"name\": \"team\", \"members\": [\"chatt\"]}]}",
		"groups[0].members", "no group 'chatt', did you mean 'chat'?"},
	{"{" CHANNELS ", \"groups\": [{\"name\": \"team\", \"members\": []}]}", "groups[0].members",
		"empty"},
	{"{" CHANNELS ", \"groups\": [{\"name\": \"team\", \"members\": [\"team\"]}]}",
		"groups[0].members", "group 'team' would contain itself"},
	{"{" CHANNELS ", \"groups\": [{\"name\": \"a\", \"members\": [\"chat\", \"b\"]}, "
	 "{\"name\": \"b\", \"members\": [\"c\"]}, {\"name\": \"c\", \"members\": [\"a\"]}]}",
		"groups[0].members", "group 'a' would contain itself"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"all\"}]}", "routes[0].to", "is required"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"a\", \"services\": \"x\", \"to\": []}]}",
		"routes[0].to", "must not be empty"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"a\", \"silent\": true, \"services\": []}]}",
		"routes[0].services", "missing"},
	{"{" CHANNELS
	 ", \"routes\": [{\"name\": \"a\", \"silent\": true, \"services\": \"x\", \"to\": \"chat\"}]}",
		"routes[0].to", "not for a silent route"},
	{"{" CHANNELS
	 ", \"routes\": [{\"name\": \"a\", \"silent\": true, \"services\": \"x\", \"kinds\": \"slow\"}]}",
		"routes[0].kinds", "not for a silent route"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"all\", \"to\": \"nobody\"}]}", "routes[0].to",
		"no group 'nobody'"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"all\", \"to\": \"chat\", \"then\": [{\"after\": "
	 "\"5m\", \"to\": \"bos\"}]}]}",
		"routes[0].then[0].to", "did you mean 'boss'?"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"all\", \"to\": \"chat\", \"kinds\": \"up\"}]}",
		"routes[0].kinds", "kinds of alerts: down"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"all\", \"to\": \"chat\", \"severities\": "
	 "\"none\"}]}",
		"routes[0].severities", "unknown, warning and critical"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"all\", \"to\": \"chat\", \"at\": \"18:00\"}]}",
		"routes[0].every", "missing"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"all\", \"to\": \"chat\", \"every\": \"day\"}]}",
		"routes[0].at", "missing"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"all\", \"to\": \"chat\", \"every\": \"day\", "
	 "\"at\": \"18:00\", \"for\": \"14h\", \"zone\": \"Tokyo\"}]}",
		"routes[0].zone", "'Tokyo' is not a time zone"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"all\", \"to\": \"chat\", \"default\": true, "
	 "\"services\": \"shop\"}]}",
		"routes[0].default", "has conditions"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"a\", \"to\": \"chat\", \"default\": true}, "
	 "{\"name\": \"b\", \"to\": \"chat\", \"default\": true}]}",
		"routes[1].default", "route 'a' is a default route too"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"a\", \"to\": \"chat\"}, {\"name\": \"a\", "
	 "\"to\": \"chat\"}]}",
		"routes[1].name", "'a' is already in use"},
	{"{\"channels\": [{\"name\": \"chat\", \"slack\": {\"secret\": \"globex/hook\"}}]}",
		"channels[0].slack",
		"does not belong to organization 'acme', which owns this channel"},
	{"{\"channels\": [{\"name\": \"chat\", \"slack\": {\"secret\": \"acme/hok\"}}]}",
		"channels[0].slack", "did you mean 'acme/hook'?"},
	{"{\"channels\": [{\"name\": \"mail\", \"email\": [{\"secret\": \"acme/x\"}]}]}",
		"channels[0].email", "there is no secret 'acme/x'"},
	{"{" CHANNELS ", \"rotas\": [{\"name\": \"chat\", \"members\": \"boss\", \"from\": "
	 "\"2026-01-05\"}]}",
		"rotas[0].name", "'chat' is already in use"},
	{"{" CHANNELS ", \"rotas\": [{\"name\": \"r\", \"members\": \"bos\", \"from\": "
	 "\"2026-01-05\"}]}",
		"rotas[0].members", "no group 'bos', did you mean 'boss'?"},
	{"{" CHANNELS ", \"rotas\": [{\"name\": \"r\", \"members\": \"boss\", \"from\": "
	 "\"2026-02-30\"}]}",
		"rotas[0].from", "a day such as 2026-01-05"},
	{"{" CHANNELS ", \"rotas\": [{\"name\": \"r\", \"members\": \"boss\", \"from\": "
	 "\"2026-01-05\", \"turn\": \"36h\"}]}",
		"rotas[0].turn", "whole days or weeks"},
	{"{" CHANNELS ", \"rotas\": [{\"name\": \"r\", \"members\": \"boss\", \"from\": "
	 "\"2026-01-05\", \"zone\": \"Tokyo\"}]}",
		"rotas[0].zone", "'Tokyo' is not a time zone"},
	{"{" CHANNELS ", \"rotas\": [{\"name\": \"r\", \"members\": \"boss\", \"from\": "
	 "\"2026-01-05\", \"exceptions\": [{\"who\": \"r\", \"from\": \"2026-01-05T00:00:00Z\", "
	 "\"to\": \"2026-01-06T00:00:00Z\"}]}]}",
		"rotas[0].exceptions[0].who", "no group 'r'"},
	{"{" CHANNELS ", \"rotas\": [{\"name\": \"r\", \"members\": \"boss\", \"from\": "
	 "\"2026-01-05\", \"exceptions\": [{\"who\": \"chat\", \"from\": "
	 "\"2026-01-05T00:00:00Z\", \"to\": \"2026-01-05T00:00:00Z\"}]}]}",
		"rotas[0].exceptions[0].to", "later than 'from'"},
	{"{" CHANNELS
	 ", \"routes\": [{\"name\": \"all\", \"to\": \"rot\"}], \"rotas\": [{\"name\": "
	 "\"rota\", \"members\": \"boss\", \"from\": \"2026-01-05\"}]}",
		"routes[0].to", "did you mean 'rota'?"},
	{"{" CHANNELS
	 ", \"routes\": [{\"name\": \"a\", \"to\": \"chat\", \"reasons\": [\"tls.*\", \"dns.timout\"]}]}",
		"routes[0].reasons", "'dns.timout', did you mean 'dns.timeout'?"},
	{"{" CHANNELS
	 ", \"routes\": [{\"name\": \"a\", \"to\": \"chat\", \"reasons\": \"dsn.*\"}]}",
		"routes[0].reasons", "did you mean 'dns.*'?"},
	{"{" CHANNELS
	 ", \"routes\": [{\"name\": \"a\", \"to\": \"chat\", \"reasons\": \"internal.*\"}]}",
		"routes[0].reasons", "no alert has the reason"},
	{"{" CHANNELS
	 ", \"routes\": [{\"name\": \"a\", \"to\": \"chat\", \"default\": true, \"reasons\": \"dns.*\"}]}",
		"routes[0].default", "has conditions"},
	{"{" CHANNELS ", \"people\": [{\"name\": \"yuki\"}]}", "people[0].email", "a person needs"},
	{"{" CHANNELS ", \"people\": [{\"name\": \"yuki\", \"email\": \"y@example.com\"}]}",
		"people[0].email", "needs the sender 'email'"},
	{"{" CHANNELS ", \"people\": [{\"name\": \"yuki\", \"sms\": \"+8190123\"}]}",
		"people[0].sms", "needs the sender 'twilio'"},
	{"{" CHANNELS
	 ", \"senders\": [{\"name\": \"email\"}, {\"name\": \"twilio\"}], \"people\": [{\"name\": \"yuki\", \"phone\": \"+8190123\"}]}",
		"people[0].phone", "'twilio' with callback_url"},
	{"{" CHANNELS ", \"people\": [{\"name\": \"yuki\", \"channels\": \"yuki\"}]}",
		"people[0].channels", "no channel 'yuki'"},
	{"{" CHANNELS ", \"people\": [{\"name\": \"boss\", \"channels\": \"chat\"}]}",
		"people[0].name", "'boss' is already in use"},
	{"{" CHANNELS
	 ", \"people\": [{\"name\": \"a\", \"channels\": \"chat\"}, {\"name\": \"a\", \"channels\": \"chat\"}]}",
		"people[1].name", "'a' is already in use"},
	{"{" CHANNELS
	 ", \"senders\": [{\"name\": \"email\"}, {\"name\": \"twilio\"}], \"people\": [{\"name\": \"a\", \"sms\": \"+8190123\"}], \"groups\": [{\"name\": \"a.sms\", \"members\": \"a\"}]}",
		"people[0].name", "'a.sms' is already in use"},
	{"{" CHANNELS
	 ", \"senders\": [{\"name\": \"email\"}, {\"name\": \"twilio\"}], \"people\": [{\"name\": \"yuki\", \"sms\": \"+8190123\"}], \"routes\": [{\"name\": \"r\", \"to\": \"yuki.email\"}]}",
		"routes[0].to", "no group 'yuki.email'"},
	{"{" CHANNELS
	 ", \"people\": [{\"name\": \"yuki\", \"channels\": \"chat\"}], \"routes\": [{\"name\": \"r\", \"to\": \"yukki\"}]}",
		"routes[0].to", "did you mean 'yuki'?"},
	{"{" CHANNELS ", \"senders\": [{\"name\": \"smtp\"}]}", "senders[0].name",
		"accepted: email, twilio"},
	{"{" CHANNELS ", \"senders\": [{\"name\": \"email\"}, {\"name\": \"email\"}]}",
		"senders[1].name", "already in use"},
	{"{" CHANNELS
	 ", \"senders\": [{\"name\": \"email\", \"password\": {\"secret\": \"globex/hook\"}}]}",
		"senders[0].password", "does not belong to organization 'acme'"},
	{"{" CHANNELS
	 ", \"routes\": [{\"name\": \"r\", \"to\": \"chat\", \"organizations\": \"globex\"}]}",
		"routes[0].organizations", "is for routes of the organization 'default'"},
	{"{" CHANNELS ", \"routes\": [{\"name\": \"r\", \"to\": \"chat.phone\"}]}", "routes[0].to",
		"no group 'chat.phone'"},
	{"{\"revision\": 7}", "revision", "the current one is 0"},
};

static void test_refusals(void **state)
{
	struct world *w = *state;
	struct problems p;
	set_secret(w, "acme/hook", "https://chat.example.com/1");
	set_secret(w, "globex/hook", "https://chat.example.com/2");
	for (size_t i = 0; i < ARRAY_LEN(refusals); i++) {
		if (try_set(w, "acme", refusals[i].text, &p) == 0)
			fail_msg("accepted: %s", refusals[i].text);
		if (strcmp(p.item[0].path, refusals[i].path) != 0 ||
			!strstr(p.item[0].message, refusals[i].says))
			fail_msg("%s\n%s: %s", refusals[i].text, p.item[0].path, p.item[0].message);
	}
	assert_null(registry_receivers(w->registry, "acme"));
}

/* ---- who is told */

static int number_of(const char *const *names, const char *name)
{
	int i = 0;
	while (strcmp(names[i], name) != 0)
		i++;
	return i;
}

/* "chat +0s silent, boss +600s once". ALERT has two labels at most. */
static char *told(const struct receivers *rc, const char *alert, int64_t wall_ms)
{
	struct planner_routing *routing = routing_new(
		NULL, "acme", rc, (struct routing_delays){REGIONAL_DELAY_DEFAULT_MS, 0}, wall_ms);
	json_t *document = json(alert), *value;
	struct planner_alert about = {
		.kind = (enum alert_kind)number_of(alert_kind_names, member_text(document, "kind")),
		.severity = (enum severity)number_of(
			severity_names, member_text(document, "severity"))};
	struct pair labels[2];
	struct monitor m = {.labels.item = labels,
		.service = (char *)(uintptr_t)member_text(
			json_object_get(document, "monitor"), "service")};
	struct planner_history h = {0};
	const char *name;
	char *out = mem_strdup("");
	json_object_foreach (json_object_get(document, "labels"), name, value)
		labels[m.labels.n++] = (struct pair){.name = (char *)(uintptr_t)name,
			.value = (char *)(uintptr_t)json_string_value(value)};
	routing_set_monitor_attributes(&about, &m);
	(void)routing_run(routing, &about, &h, wall_ms);
	for (size_t i = 0; i < h.n_recipients; i++) {
		const struct planner_recipient *one = &h.recipients[i];
		char *longer = mem_printf("%s%s%s +%llds%s%s", out, i ? ", " : "",
			one->channel + strlen("acme/"),
			(long long)(one->at_wall_ms - wall_ms) / 1000,
			one->recoveries ? "" : " silent", one->reminders ? "" : " once");
		free(out);
		out = longer;
	}
	routing_clear_history(&h);
	routing_clear_alert(&about);
	routing_free(routing);
	json_decref(document);
	return out;
}

#define ALERT(kind, severity, service, labels)                                                     \
	"{\"kind\": \"" kind "\", \"severity\": \"" severity "\", \"labels\": {" labels            \
	"}, \"monitor\": {\"service\": " service "}}"
#define NIGHT INT64_C(1767225600000) /* 2026-01-01 00:00 UTC, 9:00 in Tokyo */
#define HOUR  INT64_C(3600000)

static const char many_routes[] =
	"{" CHANNELS ","
	"\"groups\": [{\"name\": \"team\", \"members\": [\"chat\", \"leads\"]}, {\"name\": "
	"\"leads\", \"members\": [\"boss\", \"chat\"]}],"
	"\"routes\": ["
	"{\"name\": \"shop\", \"services\": [\"Shop\"], \"severities\": \"critical\", \"to\": "
	"\"team\", \"recoveries\": false},"
	"{\"name\": \"gold\", \"labels\": {\"tier\": \"gold\"}, \"to\": \"chat\", \"after\": "
	"\"5m\", \"then\": [{\"after\": \"10m\", \"to\": [\"phone\"]}, {\"after\": \"20m\", "
	"\"to\": \"boss\"}]},"
	"{\"name\": \"night\", \"kinds\": [\"loss\"], \"every\": \"day\", \"at\": \"18:00\", "
	"\"for\": \"15h\", \"zone\": \"Asia/Tokyo\", \"to\": \"phone\", \"reminders\": false},"
	"{\"name\": \"rest\", \"default\": true, \"to\": \"chat\"}]}";

static const struct {
	const char *alert, *told;
	int64_t wall_ms;
} decisions[] = {
	{ALERT("down", "critical", "\"Shop\"", ""), "boss +0s silent, chat +0s silent", NIGHT},
	{ALERT("down", "warning", "\"Shop\"", ""), "chat +0s", NIGHT},
	{ALERT("down", "critical", "null", ""), "chat +0s", NIGHT},
	{ALERT("slow", "warning", "\"blog\"", "\"tier\": \"gold\""),
		"chat +300s, phone +900s, boss +2100s", NIGHT},
	{ALERT("slow", "warning", "\"blog\"", "\"tier\": \"silver\""), "chat +0s", NIGHT},
	/* two routes: as early as one says, and what any of them gives */
	{ALERT("down", "critical", "\"Shop\"", "\"tier\": \"gold\", \"team\": \"web\""),
		"boss +0s, chat +0s, phone +900s", NIGHT},
	/* the time ends at 9:00 in Tokyo, and begins again at 18:00 */
	{ALERT("loss", "warning", "null", ""), "phone +0s once", NIGHT - 1},
	{ALERT("loss", "warning", "null", ""), "chat +0s", NIGHT},
	{ALERT("loss", "warning", "null", ""), "chat +0s", NIGHT + 9 * HOUR - 1},
	{ALERT("loss", "warning", "null", ""), "phone +0s once", NIGHT + 9 * HOUR},
	/* of a probe */
	{"{\"kind\": \"probe\", \"severity\": \"warning\", \"monitor\": null, \"labels\": null}",
		"chat +0s", NIGHT},
};

static void test_decisions(void **state)
{
	const struct receivers *rc = set(*state, "acme", many_routes);
	for (size_t i = 0; i < ARRAY_LEN(decisions); i++) {
		char *who = told(rc, decisions[i].alert, decisions[i].wall_ms);
		assert_string_equal(who, decisions[i].told);
		free(who);
	}
}

/* A route leads to whoever is on call when a step comes: the hand-over is at 9:00 in Tokyo, five minutes after the alert. Older
 * clients do not know rotas, and leave them as they are. */
static void test_rota(void **state)
{
	struct world *w = *state;
	const struct receivers *rc = set(w, "acme",
		"{" CHANNELS ", \"groups\": [{\"name\": \"ken\", \"members\": [\"boss\", "
		"\"phone\"]}], \"rotas\": "
		"[{\"name\": \"oncall\", \"members\": [\"ken\", \"chat\"], \"from\": "
		"\"2026-01-01\", "
		"\"turn\": \"1d\", \"zone\": \"Asia/Tokyo\"}], \"routes\": [{\"name\": \"all\", "
		"\"to\": "
		"\"oncall\", \"then\": [{\"after\": \"5m\", \"to\": \"oncall\"}]}]}");
	char *who = told(rc, ALERT("down", "critical", "null", ""), NIGHT - 300000);
	assert_string_equal(who, "chat +0s, boss +300s, phone +300s");
	free(who);
	rc = set(w, "acme",
		"{" CHANNELS ", \"groups\": [{\"name\": \"ken\", \"members\": \"boss\"}]}");
	assert_int_equal(rc->rotas.n, 1);
	assert_int_equal(set(w, "acme", "{" CHANNELS ", \"rotas\": []}")->rotas.n, 0);
}

static void test_ways_of_a_rota(void **state)
{
	// clang-format off
	static const struct {
		const char *member, *to, *told;
	} table[] = {
		{"aiko", "oncall.email", "aiko.email +0s"},
		{"aiko", "oncall.phone", "aiko.phone +0s"},
		{"aiko", "oncall", "aiko.email +0s, aiko.phone +0s"},
		{"ben", "oncall.phone", "ben.email +0s, chat +0s"}, /* he lacks the way */
		{"cho", "oncall.phone", "desk +0s"},
		{"chat", "oncall.phone", "chat +0s"},
		{"aiko.email", "oncall.phone", "aiko.email +0s"},
		{"pair", "oncall.phone", "aiko.phone +0s, ben.email +0s, chat +0s"},
		{"office", "oncall.phone", "desk +0s"},
		{"office", "oncall.email", "chat +0s, desk +0s"},
		{"aiko", "oncall.sms", "oncall.sms +0s"}, /* a channel has this name */
	};
	// clang-format on
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *text = mem_printf(
			"{'channels': [{'name': 'chat'}, {'name': 'desk', 'phone': '+3'}, {'name': 'oncall.sms'}], "
			"'senders': [{'name': 'email'}, {'name': 'twilio', 'callback_url': 'u'}], "
			"'people': [{'name': 'aiko', 'email': 'a', 'phone': '+1'}, {'name': 'ben', 'email': 'b', 'channels': 'chat'}, "
			"{'name': 'cho', 'email': 'c', 'channels': 'desk'}], "
			"'groups': [{'name': 'pair', 'members': ['aiko', 'ben']}, {'name': 'office', 'members': ['chat', 'desk']}], "
			"'rotas': [{'name': 'oncall', 'members': '%s', 'from': '2026-01-01'}], 'routes': [{'name': 'r', 'to': '%s'}]}",
			table[i].member, table[i].to);
		for (char *at = text; *at; at++)
			*at = *at == '\'' ? '"' : *at;
		char *who = told(
			set(*state, "acme", text), ALERT("down", "critical", "null", ""), NIGHT);
		assert_string_equal(who, table[i].told);
		free(who);
		free(text);
	}
}

/* Without routes each channel gets what its own keys choose. */
static void test_without_routes(void **state)
{
	const struct receivers *rc = set(*state, "acme",
		"{\"channels\": [{\"name\": \"all\"}, {\"name\": \"one\", \"kinds\": \"down\"}, "
		"{\"name\": \"two\", \"kinds\": [\"loss\", \"slow\"]}]}");
	static const char *const expected[][2] = {
		{ALERT("down", "critical", "null", ""), "all +0s, one +0s"},
		{ALERT("loss", "critical", "null", ""), "all +0s, two +0s"},
		{ALERT("value", "critical", "null", ""), "all +0s"}};
	for (size_t i = 0; i < ARRAY_LEN(expected); i++) {
		char *who = told(rc, expected[i][0], NIGHT);
		assert_string_equal(who, expected[i][1]);
		free(who);
	}
}

/* ---- the rest of their life */

static void test_revisions(void **state)
{
	struct world *w = *state;
	struct problems p;
	assert_int_equal(set(w, "acme", "{" CHANNELS "}")->revision, 1);
	assert_int_equal(w->last_change, CHANGED_RECEIVERS);
	assert_int_equal(set(w, "acme", "{" CHANNELS ", \"revision\": 1}")->revision, 2);
	assert_int_equal(try_set(w, "acme", "{\"revision\": 1}", &p), -1);
	assert_string_equal(p.item[0].path, "revision");
	assert_int_equal(json_array_size(registry_receivers(w->registry, "acme")->channels), 3);
	json_t *in = json("{}");
	assert_int_equal(registry_set_receivers(w->registry, "acme", in, true, &p, NULL, NULL), -1);
	memset(&p, 0, sizeof(p));
	assert_int_equal(registry_set_receivers(w->registry, "acme", in, true, &p, NULL, NULL), 0);
	json_decref(in);
	assert_int_equal(registry_receivers(w->registry, "acme")->revision, 2);
}

static void test_secrets(void **state)
{
	struct world *w = *state;
	struct problems p = {0};
	set_secret(w, "acme/hook", "https://chat.example.com/TOKEN");
	set_secret(w, "acme/ops", "ops@example.com");
	const struct receivers *rc = set(w, "acme",
		"{\"channels\": [{\"name\": \"chat\", \"slack\": {\"secret\": \"acme/hook\"}}, "
		"{\"name\": \"mail\", \"email\": [{\"secret\": \"acme/ops\"}], \"from\": "
		"\"q@example.com\"}]}");
	json_t *chat = registry_fill_channel(w->registry, json_array_get(rc->channels, 0)),
	       *mail = registry_fill_channel(w->registry, json_array_get(rc->channels, 1)),
	       *expected = json("{\"name\": \"mail\", \"email\": [\"ops@example.com\"], \"from\": "
				"\"q@example.com\"}");
	assert_string_equal(json_string_value(json_object_get(chat, "slack")),
		"https://chat.example.com/TOKEN");
	assert_true(json_equal(mail, expected));
	json_decref(chat);
	json_decref(mail);
	json_decref(expected);
	assert_int_equal(try_remove(w, &secret_type, "acme/ops", &p), -1);
	assert_string_equal(p.item[0].message, "channel 'mail' of organization 'acme' uses the "
					       "secret 'acme/ops'; change it first");
}

/* They are there after a restart. */
static void test_restart(void **state)
{
	struct world *w = *state;
	json_t *before = schema_encode(&receivers_schema, SCHEMA_WIRE, set(w, "acme", many_routes));
	registry_close(w->registry);
	w->registry = registry_open(w->store, 1000);
	assert_non_null(w->registry);
	json_t *after = schema_encode(
		&receivers_schema, SCHEMA_WIRE, registry_receivers(w->registry, "acme"));
	assert_true(json_equal(before, after));
	json_decref(before);
	json_decref(after);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_refusals, setup, teardown),
		cmocka_unit_test_setup_teardown(test_decisions, setup, teardown),
		cmocka_unit_test_setup_teardown(test_rota, setup, teardown),
		cmocka_unit_test_setup_teardown(test_ways_of_a_rota, setup, teardown),
		cmocka_unit_test_setup_teardown(test_without_routes, setup, teardown),
		cmocka_unit_test_setup_teardown(test_revisions, setup, teardown),
		cmocka_unit_test_setup_teardown(test_secrets, setup, teardown),
		cmocka_unit_test_setup_teardown(test_restart, setup, teardown),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
