// SPDX-License-Identifier: MIT
/* The planner with the registry and the store: which channel gets which message, and when. */
#include "coordinator/registry/transaction.h"
#include "tests/unit/registry_kit.h"
#include "tests/unit/virtual_time.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/notify/channels/phone.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/reporting/objectives.h"
#include "coordinator/registry/receivers/receivers.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdio.h>

#define MINUTE INT64_C(60000)

static struct world *world;
static struct alerts *alerts;
static struct id monitor_id, parent_id;

/* ---- the outbox: what it was given since the last look, as "opened acme/chat; closed …" */

static char told[512];

struct notify_posting *notify_add(struct notify *n UNUSED, struct store_batch *b UNUSED,
	const char *key UNUSED, const struct alert_event *message, const char *data UNUSED,
	const struct notify_choice *choice)
{
	const char *type = event_type_names[message->type];
	size_t size = strlen(told);
	assert_non_null(choice);
	size += (size_t)snprintf(told + size, sizeof(told) - size, "%s%s", size ? "; " : "",
		type + strlen("alert."));
	for (size_t i = 0; i < choice->channels.n; i++)
		size += (size_t)snprintf(
			told + size, sizeof(told) - size, " %s", choice->channels.item[i]);
	return NULL;
}

void notify_release(struct notify *n UNUSED, struct notify_posting *posting UNUSED)
{
}

static struct channel_conf operator_channel; /* without a name: there is none */
static uint64_t revision;

void notify_each_operator_channel(const struct notify *n UNUSED, const char *organization UNUSED,
	notify_channel_fn fn, void *arg)
{
	if (operator_channel.name)
		fn(arg, &operator_channel, 0);
}

bool notify_is_removed_pager(const struct notify *n UNUSED, const char *channel UNUSED)
{
	return false;
}

static const char *unopened; /* a channel of people, for which the opening still waits */

uint32_t notify_address(const struct notify *n UNUSED, const char *channel)
{
	return unopened && strcmp(channel, unopened) == 0;
}

bool notify_has_opening(
	const struct notify *n UNUSED, const char *channel UNUSED, const char *alert UNUSED)
{
	return true;
}

bool notify_only_wakes(const struct notify *n UNUSED, const char *channel UNUSED)
{
	return true;
}

static char hurried[64]; /* the last channel */

bool notify_has_digests(const struct notify *n UNUSED, const char *channel UNUSED)
{
	return true;
}

bool notify_shares_incidents(const struct notify *n UNUSED, const char *channel UNUSED)
{
	return false;
}

void notify_hold(struct notify *n UNUSED, const char *channel UNUSED)
{
}

bool notify_hurry(struct notify *n UNUSED, const char *channel, const char *alert UNUSED)
{
	snprintf(hurried, sizeof(hurried), "%s", channel);
	return true;
}

uint64_t notify_revision(const struct notify *n UNUSED, const char *organization UNUSED)
{
	return revision;
}

#define assert_told(text)                                                                          \
	do {                                                                                       \
		assert_string_equal(told, text);                                                   \
		told[0] = '\0';                                                                    \
	} while (0)

/* ---- the stage */

static struct alert_condition condition, parent_condition; /* of the monitor, and of its parent */

static struct alert_condition condition_of(void *arg UNUSED, const struct id *subject)
{
	if (id_equal(subject, &parent_id))
		return parent_condition;
	return id_equal(subject, &monitor_id) ? condition : (struct alert_condition){0};
}

static void start(void)
{
	alerts = alerts_new(
		world->store, (struct notify *)told /* only the fakes get it */, "http://q");
	assert_non_null(alerts);
	alerts_set_registry(alerts, world->registry);
	alerts_set_conditions(alerts, condition_of, NULL, NULL, NULL);
}

static void restart(void)
{
	test_settle(world->loop);
	test_advance(world->loop, 1000);
	alerts_free(alerts);
	start();
}

static int open_stage(void **state)
{
	(void)setup(state);
	world = *state;
	monitor_id = id_new();
	parent_id = id_new();
	told[0] = '\0';
	condition = (struct alert_condition){0};
	operator_channel.name = NULL;
	unopened = NULL;
	start();
	return 0;
}

static int close_stage(void **state)
{
	store_close(world->store);
	alerts_free(alerts);
	registry_close(world->registry);
	loop_free(world->loop);
	free(*state);
	return 0;
}

static void receivers(const char *text)
{
	struct problems p = {0};
	json_t *in = json(text);
	if (registry_set_receivers(world->registry, "acme", in, false, &p, on_done, world) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	json_decref(in);
	settle(world);
}

static struct alert_facts facts_of(enum severity severity)
{
	char id[ID_TEXT_SIZE];
	return (struct alert_facts){.kind = ALERT_DOWN,
		.severity = severity,
		.organization = "acme",
		.subject = monitor_id,
		.monitor = json_pack("{s:s, s:s, s:s}", "id", id_format(&monitor_id, id), "name",
			"m", "service", "shop"),
		.reason_code = "tcp.refused",
		.reason_text = "refused",
		.started_wall_ms = UNSET};
}

static const char *raise_alert(enum severity severity)
{
	struct alert_facts facts = facts_of(severity);
	const char *case_id = alerts_raise(alerts, &facts);
	json_decref(facts.monitor);
	return case_id;
}

static void resolve(void)
{
	struct alert_facts facts = facts_of(SEVERITY_CRITICAL);
	alerts_resolve(alerts, &facts);
	json_decref(facts.monitor);
}

static void act(const char *case_id, enum alert_verb verb)
{
	const struct alert_act what = {
		.verb = verb, .by = "anna", .comment = verb == VERB_COMMENT ? "why" : NULL};
	char why[ALERT_WHY_SIZE];
	json_t *document;
	assert_int_equal(alerts_apply_action(alerts, case_id, &what, &document, why, NULL, NULL),
		ALERT_ACTED);
	json_decref(document);
}

static void change(enum severity severity)
{
	struct alert_facts facts = facts_of(severity);
	alerts_change(alerts, &facts);
	json_decref(facts.monitor);
}

static void pass(int64_t ms)
{
	test_spend_us(ms * 1000);
	while (alerts_review(alerts, clock_wall_ms()))
		;
}

#define CHANNELS              "\"channels\": [{\"name\": \"chat\"}, {\"name\": \"phone\"}]"
#define ROUTES(list)          "{" CHANNELS ", \"routes\": [" list "]}"
#define ROUTE(name, to, more) "{\"name\": \"" name "\", \"to\": \"" to "\"" more "}"
#define THEN(to)              ", \"then\": [{\"after\": \"10m\", \"to\": \"" to "\"}]"
#define STEPS                                                                                      \
	"{\"channels\": [{\"name\": \"chat\"}, {\"name\": \"phone\"}, {\"name\": \"boss\"}],"      \
	"\"routes\": [{\"name\": \"all\", \"to\": \"chat\", \"recoveries\": false, \"then\": ["    \
	"{\"after\": \"10m\", \"to\": \"phone\"}, {\"after\": \"10m\", \"to\": \"boss\"}]}]}"

/* ---- tests */

/* The parent and, a minute later, its child. Both wake Anna after another minute. Returns the case of the child. */
static const char *wake_for_two(void)
{
	const struct id child = monitor_id;

	receivers(
		"{\"channels\": [{\"name\": \"anna\", \"sms\": []}, {\"name\": \"ben\", \"sms\": []}],"
		"\"routes\": [" ROUTE("all", "anna", ", \"wake_after\": \"2m\"" THEN("ben")) "]}");
	parent_condition = (struct alert_condition){0};
	monitor_id = parent_id;
	(void)raise_alert(SEVERITY_CRITICAL);
	pass(MINUTE);
	monitor_id = child;
	condition.parent = &parent_id;
	const char *case_id = raise_alert(SEVERITY_CRITICAL);
	pass(MINUTE);
	assert_told("opened acme/anna; opened acme/anna");
	return case_id;
}

static void test_one_cause_escalates_together(void **state UNUSED)
{
	(void)wake_for_two();
	hurried[0] = '\0';
	pass(10 * MINUTE - 1);
	assert_told("");
	pass(1);
	assert_told("opened acme/ben; opened acme/ben");
	assert_string_equal(hurried, "acme/anna");
}

static void test_an_alert_that_has_joined_is_passed_on(void **state UNUSED)
{
	const char *case_id = wake_for_two();

	pass(5000);
	alerts_escalate_now(alerts, case_id, "acme/anna");
	assert_told("opened acme/ben");
}

static void test_the_backup_of_an_unreachable_person_gets_the_cause(void **state UNUSED)
{
	const struct notify_planner planner = alerts_outbox_callbacks(alerts);
	const char *case_id = wake_for_two();

	pass(0);
	planner.reached(alerts, alerts_case(alerts, ALERT_DOWN, &parent_id), "acme/anna", false);
	planner.reached(alerts, case_id, "acme/anna", false);
	pass(1000);
	assert_told("opened acme/ben; opened acme/ben");
}

static void raise_on_shared_host(const char *organization)
{
	monitor_id = id_new();
	struct alert_facts facts = facts_of(SEVERITY_CRITICAL);

	facts.organization = organization;
	json_object_update_new(facts.monitor, json("{\"type\": \"ping\", \"target\": \"web1\"}"));
	(void)alerts_raise(alerts, &facts);
	json_decref(facts.monitor);
}

static void test_organizations_join_only_on_a_shared_channel(void **state UNUSED)
{
	static char name[] = "night";

	operator_channel = (struct channel_conf){.name = name, .to.schema = phone_channel.options};
	alerts_set_delays(alerts, 0, 2 * MINUTE);
	receivers("{\"channels\": [{\"name\": \"anna\", \"sms\": []}]}");
	raise_on_shared_host("globex");
	pass(MINUTE);
	raise_on_shared_host("acme");
	pass(MINUTE);
	assert_told("opened night; opened night");
	pass(MINUTE - 1);
	assert_told("");
	pass(1);
	assert_told("opened acme/anna");
	operator_channel = (struct channel_conf){0};
}

static void test_a_closed_alert_is_not_unreached(void **state UNUSED)
{
	receivers(ROUTES(ROUTE("a", "chat", ", \"services\": \"blog\"")));
	(void)raise_alert(SEVERITY_CRITICAL);
	assert_int_equal(alerts_count_unreached(alerts), 1);
	resolve();
	assert_int_equal(alerts_count_unreached(alerts), 0);
}

static void test_reaches_nobody_until_a_route_matches(void **state UNUSED)
{
	receivers(ROUTES(ROUTE("a", "chat", ", \"services\": \"blog\"")));
	(void)raise_alert(SEVERITY_CRITICAL);
	assert_int_equal(alerts_count_unreached(alerts), 1);
	receivers(ROUTES(ROUTE("a", "chat", ", \"after\": \"5m\"")));
	pass(0);
	assert_int_equal(alerts_count_unreached(alerts), 0);
	pass(4 * MINUTE);
	resolve();
	pass(6 * MINUTE);
	assert_told("");
}

static void test_clock_stands_still(void **state UNUSED)
{
	receivers(STEPS);
	const char *case_id = raise_alert(SEVERITY_CRITICAL);
	pass(9 * MINUTE);
	assert_told("opened acme/chat");
	condition.outage.unconfirmed = true;
	pass(MINUTE);
	assert_told("");
	condition.outage.unconfirmed = false;
	pass(0);
	assert_told("opened acme/phone");
	act(case_id, VERB_ACKNOWLEDGE);
	pass(60 * MINUTE);
	act(case_id, VERB_REOPEN);
	assert_told("acknowledged acme/chat acme/phone; changed acme/chat acme/phone");
	condition.outage.in_maintenance = true;
	pass(0);
	restart();
	pass(60 * MINUTE);
	condition.outage.in_maintenance = false;
	pass(0);
	pass(9 * MINUTE);
	assert_told("");
	pass(MINUTE);
	assert_told("opened acme/boss");
	resolve();
	assert_told(""); /* the route wants no recoveries */
}

static void regional(void (*report)(struct alerts *a, const struct alert_facts *f))
{
	struct alert_facts facts = facts_of(SEVERITY_WARNING);
	facts.kind = ALERT_REGIONAL;
	report(alerts, &facts);
	json_decref(facts.monitor);
}

static void open_alert(struct alerts *a, const struct alert_facts *f)
{
	(void)alerts_raise(a, f);
}

static bool shows_delay(void)
{
	json_t *list = alerts_open_ids(alerts, &(struct alert_filter){.limit = 1});
	const struct alert *newest =
		json_array_size(list)
			? alerts_get(alerts, json_string_value(json_array_get(list, 0)))
			: NULL;
	bool shown = newest && newest->delayed_until_wall_ms != UNSET;
	json_decref(list);
	return shown;
}

static void test_regional_is_information_first(void **state UNUSED)
{
	receivers("{\"channels\": [{\"name\": \"chat\", \"slack\": {}}, {\"name\": \"pager\", "
		  "\"pagerduty\": {}}, {\"name\": \"hook\", \"webhook\": {}}, {\"name\": \"am\", "
		  "\"alertmanager\": {}}, {\"name\": \"bus\", \"eventbridge\": {}}, {\"name\": "
		  "\"named\", \"slack\": {}, \"kinds\": \"regional\"}]}");
	regional(open_alert);
	assert_told("opened acme/am acme/bus acme/hook acme/named");
	pass(14 * MINUTE);
	regional(alerts_resolve);
	assert_told("closed acme/am acme/bus acme/hook acme/named");

	regional(open_alert);
	told[0] = '\0';
	pass(10 * MINUTE);
	restart();
	pass(4 * MINUTE);
	assert_told("");
	assert_true(shows_delay());
	pass(MINUTE);
	assert_told("opened acme/chat");
	assert_false(shows_delay());
	regional(alerts_resolve);

	regional(open_alert);
	told[0] = '\0';
	alerts_set_delays(alerts, 0, 0);
	pass(0);
	assert_told("opened acme/chat");
}

static void test_worse_than_acknowledged(void **state UNUSED)
{
	receivers(ROUTES(ROUTE("a", "chat", "") "," ROUTE(
		"b", "phone", ", \"severities\": \"critical\", \"reminders\": false")));
	act(raise_alert(SEVERITY_WARNING), VERB_ACKNOWLEDGE);
	assert_told("opened acme/chat; acknowledged acme/chat");
	restart();
	change(SEVERITY_CRITICAL);
	assert_told("opened acme/phone; changed acme/chat");
	condition.remind_ms = MINUTE;
	pass(2 * MINUTE);
	assert_told("reminder acme/chat");
	resolve();
	assert_told("closed acme/chat acme/phone");
}

static void test_reason_at_the_opening(void **state UNUSED)
{
	struct alert_facts later = facts_of(SEVERITY_CRITICAL);
	receivers(ROUTES(ROUTE("a", "chat", ", \"reasons\": \"tcp.*\"") "," ROUTE(
		"b", "phone", ", \"reasons\": \"dns.timeout\"")));
	(void)raise_alert(SEVERITY_WARNING);
	assert_told("opened acme/chat");
	later.reason_code = "dns.timeout";
	alerts_change(alerts, &later);
	json_decref(later.monitor);
	restart();
	pass(MINUTE);
	resolve();
	assert_told("changed acme/chat; closed acme/chat");
}

static void test_hours_begin(void **state UNUSED)
{
	test_spend_us((24 * 60 * MINUTE - clock_wall_ms() % (24 * 60 * MINUTE)) * 1000);
	receivers(ROUTES(ROUTE("a", "chat",
		", \"every\": \"day\", \"at\": \"09:00\", \"for\": \"8h\", \"zone\": \"UTC\"")));
	(void)raise_alert(SEVERITY_CRITICAL);
	pass(539 * MINUTE);
	assert_told("");
	pass(MINUTE);
	assert_told("opened acme/chat");
}

#define ROTA(member)                                                                                  \
	"{" CHANNELS                                                                                  \
	", \"rotas\": [{\"name\": \"oncall\", \"from\": \"2026-01-05\", \"members\": \"chat\"" member \
	"}], \"routes\": [" ROUTE("a", "oncall", THEN("oncall")) "]}"

static void test_take_over(void **state UNUSED)
{
	condition.remind_ms = 15 * MINUTE;
	receivers(ROTA(""));
	(void)raise_alert(SEVERITY_CRITICAL);
	assert_told("opened acme/chat");
	receivers(ROTA(
		", \"exceptions\": [{\"who\": \"phone\", \"from\": \"2001-01-01T00:00:00Z\", \"to\": \"2199-01-01T00:00:00Z\"}]"));
	pass(0);
	assert_told("opened acme/phone");
	pass(10 * MINUTE); /* the second step names the same person */
	assert_told("reminder acme/phone");
	pass(5 * MINUTE);
	assert_told("reminder acme/phone");
}

static void test_reminders_over_restarts(void **state UNUSED)
{
	static char name[] = "ops";
	char case_id[8];
	operator_channel.name = name;
	condition.remind_ms = 10 * MINUTE;
	snprintf(case_id, sizeof(case_id), "%s", raise_alert(SEVERITY_CRITICAL));
	pass(10 * MINUTE - 1);
	assert_told("opened ops");
	pass(1);
	pass(0);
	assert_told("reminder ops");
	act(case_id, VERB_COMMENT);
	restart();
	pass(9 * MINUTE);
	assert_told("changed ops");
	pass(30 * MINUTE); /* one for all that were missed */
	assert_told("reminder ops");
	act(case_id, VERB_ACKNOWLEDGE);
	pass(30 * MINUTE);
	act(case_id, VERB_REOPEN);
	pass(10 * MINUTE - 1);
	assert_told("acknowledged ops; changed ops");
	pass(1);
	act(case_id, VERB_CLOSE);
	pass(90 * MINUTE);
	assert_told("reminder ops; closed ops");
}

static void test_one_closing_whatever_was_renamed(void **state UNUSED)
{
	static char name[] = "ops";
	receivers("{" CHANNELS "}");
	const char *case_id = raise_alert(SEVERITY_CRITICAL);
	assert_told("opened acme/chat acme/phone");
	receivers("{\"channels\": [{\"name\": \"talk\", \"formerly\": \"chat\"}]}");
	operator_channel.name = name;
	revision++;
	pass(MINUTE);
	assert_told("opened ops");
	act(case_id, VERB_CLOSE);
	assert_told("closed acme/phone acme/talk ops");
	act(case_id, VERB_COMMENT);
	resolve();
	assert_told("");
}

static void test_mute_withholds_changes(void **state UNUSED)
{
	json_t *in = json("{\"organization\": \"acme\", \"for\": \"1h\"}");
	three_regions(world);
	commit(world, "[{\"name\": \"m\", \"organization\": \"acme\", \"tcp\": \"192.0.2.1:9\"}]");
	monitor_id = registry_next_monitor(world->registry, NULL)->m.id;
	receivers(ROUTES(ROUTE("a", "chat", THEN("phone"))));
	const char *case_id = raise_alert(SEVERITY_WARNING);
	assert_told("opened acme/chat");
	assert_int_equal(
		registry_put(world->registry, NULL, &(struct put){.type = &mute_type, .in = in},
			&(struct problems){0}, on_done, world),
		0);
	json_decref(in);
	settle(world);
	change(SEVERITY_CRITICAL);
	assert_told("");
	act(case_id, VERB_COMMENT);
	assert_told("changed acme/chat");
	restart();
	pass(59 * MINUTE);
	assert_told("");
	pass(MINUTE);
	assert_told("changed acme/chat");
	pass(9 * MINUTE);
	assert_told("");
	pass(MINUTE);
	assert_told("opened acme/phone");
}

/* As the verdicts report it. */
static void set_down(bool down)
{
	condition.outage.phase = down ? OUTAGE_DOWN : OUTAGE_NONE;
	condition.outage.severity = down ? SEVERITY_CRITICAL : SEVERITY_NONE;
	alerts_record_outage(alerts, &monitor_id, down);
}

static void raise_objective(void)
{
	const struct id *id = objects_next(world->registry, &objective_type, NULL);
	char text[ID_TEXT_SIZE];
	const struct alert_facts facts = {.kind = ALERT_OBJECTIVE,
		.severity = SEVERITY_CRITICAL,
		.organization = "acme",
		.subject = *id,
		.objective = json_pack("{s:s}", "id", id_format(id, text))};
	(void)alerts_raise(alerts, &facts);
	json_decref(facts.objective);
}

static void add_objective(void)
{
	struct problems p = {0};
	json_t *in = json(
		"{\"name\": \"slo\", \"organization\": \"acme\", \"services\": [\"shop\"], \"target\": 99.9}");
	three_regions(world);
	commit(world,
		"[{\"name\": \"m\", \"organization\": \"acme\", \"service\": \"shop\", \"tcp\": \"192.0.2.1:9\"}]");
	monitor_id = registry_next_monitor(world->registry, NULL)->m.id;
	assert_int_equal(
		registry_put(world->registry, NULL,
			&(struct put){.type = &objective_type, .in = in}, &p, on_done, world),
		0);
	json_decref(in);
	settle(world);
	receivers(ROUTES(ROUTE("a", "chat", THEN("phone"))));
}

static void test_customer_gets_an_objective_only_by_name(void **state UNUSED)
{
	add_objective();
	// clang-format off
	receivers("{\"channels\": [{\"name\": \"plain\", \"customer\": true}, {\"name\": \"audience\", \"audience\": \"customer\"},"
		"{\"name\": \"kinds\", \"customer\": true, \"kinds\": [\"objective\"]}, {\"name\": \"routed\", \"customer\": true}],"
		"\"routes\": [{\"name\": \"all\", \"to\": [\"plain\", \"audience\", \"kinds\"]}, "
		ROUTE("slo", "routed", ", \"kinds\": [\"objective\"]") "]}");
	// clang-format on
	set_down(true);
	(void)raise_alert(SEVERITY_CRITICAL);
	raise_objective();
	pass(0);
	assert_told("opened acme/audience acme/plain; opened acme/audience acme/kinds acme/routed");
}

static void test_objective_follows_its_outage(void **state UNUSED)
{
	add_objective();
	set_down(true);
	const char *case_id = raise_alert(SEVERITY_CRITICAL);
	raise_objective();
	act(case_id, VERB_ACKNOWLEDGE);
	pass(0);
	pass(60 * MINUTE);
	set_down(false);
	resolve();
	pass(0);
	pass(60 * MINUTE);
	assert_told("opened acme/chat; opened acme/chat; acknowledged acme/chat; closed acme/chat");
	set_down(true);
	(void)raise_alert(SEVERITY_CRITICAL);
	pass(0);
	pass(10 * MINUTE);
	assert_told("opened acme/chat; opened acme/phone; opened acme/phone");
}

static void go_down_behind_a_parent_in_maintenance(void)
{
	parent_condition.outage = (struct outage){.phase = OUTAGE_HELD, .in_maintenance = true};
	condition.parent = &parent_id;
	set_down(true);
}

static void test_objective_follows_the_window_of_a_parent(void **state UNUSED)
{
	add_objective();
	go_down_behind_a_parent_in_maintenance();
	raise_objective();
	pass(60 * MINUTE);
	condition.parent = NULL; /* the parent recovers first */
	pass(MINUTE);
	assert_told("");
	(void)raise_alert(SEVERITY_CRITICAL);
	pass(0);
	assert_told("opened acme/chat; opened acme/chat");
}

static void test_objective_opens_after_its_handled_outage(void **state UNUSED)
{
	add_objective();
	go_down_behind_a_parent_in_maintenance();
	condition.parent = NULL;
	set_down(false);
	pass(MINUTE);
	raise_objective();
	pass(60 * MINUTE);
	assert_told("");
}

static void test_objective_awaits_the_votes_of_its_outage(void **state UNUSED)
{
	add_objective();
	set_down(true);
	(void)raise_alert(SEVERITY_CRITICAL);
	raise_objective();
	assert_told("opened acme/chat; opened acme/chat");
	condition.outage.unconfirmed = true;
	pass(60 * MINUTE);
	assert_told("");
	condition.outage.unconfirmed = false;
	pass(0);
	assert_told("opened acme/phone; opened acme/phone");
}

static void test_objective_is_counted_before_overdue_steps(void **state UNUSED)
{
	add_objective();
	set_down(true);
	(void)raise_alert(SEVERITY_CRITICAL);
	raise_objective();
	assert_told("opened acme/chat; opened acme/chat");
	test_spend_us(60 * MINUTE * 1000);
	restart();
	set_down(true);
	pass(29999);
	assert_told("opened acme/phone");
	pass(1);
	assert_told("opened acme/phone");
}

static void test_objective_does_not_escalate_after_its_outage(void **state UNUSED)
{
	add_objective();
	set_down(true);
	(void)raise_alert(SEVERITY_CRITICAL);
	set_down(false);
	resolve();
	raise_objective();
	pass(0);
	pass(60 * MINUTE);
	assert_told("opened acme/chat; closed acme/chat; opened acme/chat");
}

static void test_handled_parent_stops_the_escalation(void **state UNUSED)
{
	receivers(STEPS);
	(void)raise_alert(SEVERITY_CRITICAL);
	go_down_behind_a_parent_in_maintenance();
	pass(0);
	pass(60 * MINUTE);
	assert_told("opened acme/chat");
	parent_condition.outage.in_maintenance = false;
	pass(0);
	pass(10 * MINUTE);
	assert_told("opened acme/phone");
}

static void test_overdue_steps_wait_for_votes(void **state UNUSED)
{
	receivers(STEPS);
	const char *case_id = raise_alert(SEVERITY_CRITICAL);
	condition.remind_ms = MINUTE;
	condition.outage.unconfirmed = true;
	pass(60 * MINUTE);
	act(case_id, VERB_COMMENT);
	assert_told("opened acme/chat; changed acme/chat");
	condition.outage = (struct outage){.phase = OUTAGE_ENDING};
	pass(MINUTE);
	assert_told("");
	condition.remind_ms = 0;
	set_down(true);
	pass(0);
	assert_told("opened acme/boss acme/phone");
}

static void test_missing_votes_do_not_lower_the_outage(void **state UNUSED)
{
	receivers(ROUTES(ROUTE("a", "chat", ", \"severities\": \"critical\"" THEN("phone"))));
	set_down(true);
	const char *case_id = raise_alert(SEVERITY_CRITICAL);
	change(SEVERITY_UNKNOWN);
	pass(10 * MINUTE);
	assert_told("opened acme/chat; changed acme/chat; opened acme/phone");
	act(case_id, VERB_ACKNOWLEDGE);
	change(SEVERITY_CRITICAL);
	json_t *document = alerts_find(alerts, case_id);
	assert_string_equal(json_string_value(json_object_get(document, "state")), "acknowledged");
	json_decref(document);
}

static void test_flapping_stands_for_the_outage(void **state UNUSED)
{
	struct alert_facts flapping = facts_of(SEVERITY_CRITICAL);
	flapping.kind = ALERT_FLAPPING;
	receivers(
		"{\"channels\": [{\"name\": \"chat\"}, {\"name\": \"phone\", \"kinds\": \"down\"}],"
		"\"routes\": [" ROUTE("a", "chat", ", \"kinds\": \"down\"" THEN("phone")) "]}");
	(void)alerts_raise(alerts, &flapping);
	json_decref(flapping.monitor);
	pass(MINUTE);
	assert_told("");
	set_down(true);
	pass(0);
	assert_told("opened acme/chat");
	pass(9 * MINUTE);
	(void)raise_alert(SEVERITY_CRITICAL);
	assert_told("closed acme/chat; opened acme/chat");
	pass(MINUTE); /* the escalation goes on */
	assert_told("opened acme/phone");
}

/* An earlier release has stored "receivers" in the document, and no history. */
static void test_alert_without_history(void **state UNUSED)
{
	static char name[] = "ops";
	struct id id;
	operator_channel.name = name;
	receivers(STEPS);
	json_t *document = alerts_find(alerts, raise_alert(SEVERITY_CRITICAL));
	assert_int_equal(id_parse(json_string_value(json_object_get(document, "id")), &id), 0);
	json_decref(document);
	pass(11 * MINUTE);
	assert_told("opened ops acme/chat; opened acme/phone");
	struct store_batch *b = store_batch_new(world->store);
	store_remove(b, STORE_NOTIFIED, &id);
	store_submit(world->store, b, STORE_EVENTUALLY, NULL, NULL);
	restart();
	pass(8 * MINUTE);
	assert_told("");
	pass(MINUTE);
	resolve();
	assert_told("opened acme/boss; closed ops");
}

static size_t count_open_of(const char *channel)
{
	json_t *list = alerts_open_cases(alerts, channel);
	size_t n = json_array_size(list);
	json_decref(list);
	return n;
}

/* Alertmanager gets its open alerts again and again, which must not open one behind the planner. */
static void test_only_opened_alerts_are_repeated(void **state UNUSED)
{
	static char name[] = "ops";
	operator_channel.name = name;
	condition.outage.in_maintenance = true;
	(void)raise_alert(SEVERITY_CRITICAL);
	assert_int_equal(count_open_of(NULL), 1);
	assert_int_equal(count_open_of("ops"), 0);
	condition.outage.in_maintenance = false;
	pass(0);
	assert_told("opened ops");
	restart();
	assert_int_equal(count_open_of("ops"), 1);
	assert_int_equal(count_open_of("other"), 0);
}

static void test_an_unsent_opening_gets_its_closing(void **state UNUSED)
{
	unopened = "acme/chat";
	receivers(ROUTES(ROUTE("a", "chat", ", \"recoveries\": false") ", " ROUTE(
		"b", "phone", ", \"recoveries\": false")));
	(void)raise_alert(SEVERITY_CRITICAL);
	told[0] = '\0';
	alerts_resolve(alerts, &(struct alert_facts){.kind = ALERT_DOWN, .subject = monitor_id});
	assert_told("closed acme/chat");
}

/* A call has waited for a minute, and its alert is muted while it rings. */
static void test_the_record_has_the_time_of_the_call(void **state UNUSED)
{
	char name[] = "night", at[TIME_TEXT_SIZE];
	const struct notify_planner planner = alerts_outbox_callbacks(alerts);
	struct store_batch *b = store_batch_new(world->store);

	operator_channel = (struct channel_conf){.name = name, .to.schema = phone_channel.options};
	const char *case_id = raise_alert(SEVERITY_CRITICAL);
	test_advance(world->loop, MINUTE);
	planner.waking(alerts, b, case_id, "night");
	time_format(clock_wall_ms(), at);
	planner.retract(alerts, b, case_id, "night", RETRACT_WAKING);
	store_batch_free(b);
	condition.outage.in_maintenance = true;
	pass(MINUTE);
	json_t *list = alerts_recipients(alerts, case_id);
	assert_string_equal(value_text(json_array_get(list, 0), "wakes_at", ""), at);
	json_decref(list);
	operator_channel = (struct channel_conf){0};
}

static notify_whole_alert_fn repeated;

void notify_set_open_alerts(struct notify *n UNUSED, notify_open_alerts_fn fn UNUSED,
	notify_whole_alert_fn whole, void *arg UNUSED)
{
	repeated = whole;
}

/* To Alertmanager, another severity is another alert. */
static void test_a_withheld_change_is_not_repeated(void **state UNUSED)
{
	static char name[] = "ops";
	char case_id[16];
	operator_channel.name = name;
	alerts_register_with_outbox(alerts);
	snprintf(case_id, sizeof(case_id), "%s", raise_alert(SEVERITY_WARNING));
	condition.outage.in_maintenance = true;
	change(SEVERITY_CRITICAL);
	assert_int_equal(repeated(alerts, case_id)->severity, SEVERITY_WARNING);
	restart();
	assert_int_equal(repeated(alerts, case_id)->severity, SEVERITY_WARNING);
	condition.outage.in_maintenance = false;
	pass(0);
	assert_told("opened ops; changed ops");
	assert_int_equal(repeated(alerts, case_id)->severity, SEVERITY_CRITICAL);
}

#define TEST(fn) cmocka_unit_test_setup_teardown(fn, open_stage, close_stage)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_reaches_nobody_until_a_route_matches),
		TEST(test_a_closed_alert_is_not_unreached),
		TEST(test_one_cause_escalates_together),
		TEST(test_an_alert_that_has_joined_is_passed_on),
		TEST(test_the_backup_of_an_unreachable_person_gets_the_cause),
		TEST(test_organizations_join_only_on_a_shared_channel),
		TEST(test_a_withheld_change_is_not_repeated),
		TEST(test_an_unsent_opening_gets_its_closing),
		TEST(test_the_record_has_the_time_of_the_call),
		TEST(test_clock_stands_still),
		TEST(test_mute_withholds_changes),
		TEST(test_worse_than_acknowledged),
		TEST(test_regional_is_information_first),
		TEST(test_reason_at_the_opening),
		TEST(test_hours_begin),
		TEST(test_take_over),
		TEST(test_reminders_over_restarts),
		TEST(test_one_closing_whatever_was_renamed),
		TEST(test_customer_gets_an_objective_only_by_name),
		TEST(test_objective_follows_its_outage),
		TEST(test_objective_follows_the_window_of_a_parent),
		TEST(test_objective_opens_after_its_handled_outage),
		TEST(test_objective_awaits_the_votes_of_its_outage),
		TEST(test_objective_is_counted_before_overdue_steps),
		TEST(test_objective_does_not_escalate_after_its_outage),
		TEST(test_handled_parent_stops_the_escalation),
		TEST(test_overdue_steps_wait_for_votes),
		TEST(test_missing_votes_do_not_lower_the_outage),
		TEST(test_flapping_stands_for_the_outage),
		TEST(test_alert_without_history),
		TEST(test_only_opened_alerts_are_repeated),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
