// SPDX-License-Identifier: MIT
/* What the acknowledgement of a cause covers, now and in the next minutes, and what it never covers. */
#include "tests/unit/registry_kit.h"
#include "tests/unit/virtual_time.h"

#include "coordinator/alerts/acknowledge.h"
#include "coordinator/messages/effect.h"
#include "coordinator/registry/access/secret_urls.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <stdio.h>

#define TEST(fn) cmocka_unit_test_setup_teardown(fn, open_stage, close_stage)

/* ---- an outbox with one webhook */

static int messages[2];       /* by whether they wake */
static bool has_network_team; /* a second channel, which gets no `down` alerts */

struct notify_posting *notify_add(struct notify *n UNUSED, struct store_batch *b UNUSED,
	const char *key UNUSED, const struct alert_event *message, const char *data UNUSED,
	const struct notify_choice *choice UNUSED)
{
	messages[effect_of(message) == EFFECT_WAKES]++;
	return NULL;
}

void notify_release(struct notify *n UNUSED, struct notify_posting *posting UNUSED)
{
}

void notify_each_operator_channel(const struct notify *n UNUSED, const char *organization UNUSED,
	notify_channel_fn fn, void *arg)
{
	static char name[] = "ops", other[] = "network";

	fn(arg, &(struct channel_conf){.name = name}, 0);
	if (has_network_team)
		fn(arg, &(struct channel_conf){.name = other}, 1U << ALERT_DOWN);
}

bool notify_is_removed_pager(const struct notify *n UNUSED, const char *channel UNUSED)
{
	return false;
}

uint32_t notify_address(const struct notify *n UNUSED, const char *channel UNUSED)
{
	return 0;
}

int64_t notify_cut_off_wall_ms(const struct notify *n UNUSED, const char *channel UNUSED)
{
	return 0;
}

int64_t notify_failed_wall_ms(const struct notify *n UNUSED, const char *channel UNUSED)
{
	return 0;
}

uint64_t notify_revision(const struct notify *n UNUSED, const char *organization UNUSED)
{
	return 0;
}

/* ---- the stage */

static struct world *world;
static struct secret_urls *links;
static struct alerts *alerts;
static struct id parent_id, children[2]; /* the parent is down */

static struct alert_condition condition_of(void *arg UNUSED, const struct id *subject)
{
	bool is_child = id_equal(subject, &children[0]) || id_equal(subject, &children[1]);

	return (struct alert_condition){.parent = is_child ? &parent_id : NULL};
}

static void start(void)
{
	links = secret_urls_open(world->loop, world->store);
	registry_set_links(world->registry, links);
	alerts = alerts_new(
		world->store, (struct notify *)messages /* only the fakes get it */, "http://q");
	alerts_set_registry(alerts, world->registry);
	alerts_set_conditions(alerts, condition_of, NULL, NULL, NULL);
}

static void restart(void)
{
	test_settle(world->loop);
	test_advance(world->loop, 1000);
	alerts_free(alerts);
	secret_urls_close(links);
	start();
}

static int open_stage(void **state)
{
	(void)setup(state);
	world = *state;
	parent_id = id_new();
	has_network_team = false;
	children[0] = id_new();
	children[1] = id_new();
	start();
	return 0;
}

static int close_stage(void **state)
{
	store_close(world->store);
	alerts_free(alerts);
	secret_urls_close(links);
	registry_close(world->registry);
	loop_free(world->loop);
	free(*state);
	return 0;
}

/* An alert. The defaults: a critical outage of a new HTTP monitor of acme, whose connection to 192.0.2.1 is refused. */
struct sample {
	enum alert_kind kind;
	enum severity severity;
	const char *organization, *type, *target, *reason;
	const char *address; /* "": none */
	const struct id *monitor;
	bool promoted; /* it was regional */
};

static const char *or_else(const char *text, const char *fallback)
{
	return text ? text : fallback;
}

static const char *raise_alert(struct sample s)
{
	const struct id subject = s.monitor ? *s.monitor : id_new();
	const char *address = or_else(s.address, "192.0.2.1:443");
	char id[ID_TEXT_SIZE];
	const struct alert_facts facts = {.kind = s.kind,
		.severity = s.severity ? s.severity : SEVERITY_CRITICAL,
		.organization = or_else(s.organization, "acme"),
		.subject = subject,
		.monitor = json_pack("{s:s, s:s, s:s, s:s}", "id", id_format(&subject, id), "name",
			"m", "type", or_else(s.type, "http"), "target",
			or_else(s.target, "https://a.example/")),
		.observed = json_pack("{s:s?}", "address", *address ? address : NULL),
		.reason_code = or_else(s.reason, "tcp.refused"),
		.reason_text = "it fails",
		.started_wall_ms = UNSET};

	if (s.promoted)
		alerts_promote(alerts, ALERT_REGIONAL, &facts);
	else if (alerts_case(alerts, s.kind, &subject))
		alerts_change(alerts, &facts);
	else
		(void)alerts_raise(alerts, &facts);
	json_decref(facts.monitor);
	json_decref(facts.observed);
	return alerts_case(alerts, s.kind, &subject);
}

#define RAISE(...) raise_alert((struct sample){__VA_ARGS__})
#define OUTAGE     .kind = ALERT_DOWN
#define REGIONAL   .kind = ALERT_REGIONAL, .severity = SEVERITY_WARNING

static struct acknowledge_result result;
static bool is_done;

static void done_cb(void *arg UNUSED, const struct acknowledge_result *r)
{
	result = *r;
	is_done = true;
}

static struct acknowledgement *begin(const char *case_id, bool causes)
{
	const struct acknowledge_request request = {.alerts = json_pack("[s]", case_id),
		.causes = causes,
		.by = "anna",
		.done = done_cb};
	struct acknowledgement *job = acknowledge_start(alerts, world->loop, &request);

	is_done = false;
	json_decref(request.alerts);
	return job;
}

static void acknowledge(const char *case_id, bool causes)
{
	(void)begin(case_id, causes);
	for (int i = 0; i < 1000 && !is_done; i++)
		test_advance(world->loop, 10);
	assert_true(is_done);
}

static bool is_taken(const char *case_id)
{
	const struct alert *alert = alerts_get(alerts, case_id);

	if (alert->state == ALERT_ACKNOWLEDGED)
		assert_string_equal(alert->acknowledged.by, "anna");
	return alert->state == ALERT_ACKNOWLEDGED;
}

/* ---- tests */

// clang-format off
static const struct {
	const char *name;
	struct sample named, other;
	bool if_open, if_later;
} pairs[] = {
	{"another site of the server", {OUTAGE}, {.target = "http://b.example/", .address = "192.0.2.1:80"}, true, true},
	{"IPv6", {.address = "[2001:db8::1]:443"}, {.address = "[2001:db8::1]:80"}, true, true},
	{"another server", {OUTAGE}, {.address = "192.0.2.2:443"}, false, false},
	{"another reason", {OUTAGE}, {.reason = "http.status"}, false, false},
	{"another organization", {OUTAGE}, {.organization = "globex"}, false, false},
	{"a lower severity", {OUTAGE}, {REGIONAL}, true, true},
	{"a higher severity", {REGIONAL}, {OUTAGE}, true, false},
	{"an outage without votes", {REGIONAL}, {.severity = SEVERITY_UNKNOWN}, true, false},
	{"one name without an address", {.address = ""}, {.address = "", .target = "https://a.example/cart"}, true, true},
	{"two names without an address", {.address = ""}, {.address = "", .target = "https://b.example/"}, false, false},
	{"two names at one resolver", {.type = "dns", .target = "a.example"}, {.type = "dns", .target = "b.example"}, false, false},
	{"two jobs", {.type = "heartbeat", .target = "1d", .address = ""}, {.type = "heartbeat", .target = "1d", .address = ""}, false, false},
	{"two children", {.monitor = &children[0]}, {.monitor = &children[1], .address = "192.0.2.2:443"}, true, true},
	{"the parent of a child", {.monitor = &children[0]}, {.monitor = &parent_id, .address = "192.0.2.2:443"}, true, true},
	{"the child of a parent", {.monitor = &parent_id}, {.monitor = &children[0], .address = "192.0.2.2:443"}, true, false},
	{"a child in another organization", {.monitor = &children[0]}, {.monitor = &children[1], .organization = "globex"}, false, false},
};
// clang-format on

static void a_cause_covers_only_its_alerts(void **state)
{
	for (size_t i = 0; i < 2 * ARRAY_LEN(pairs); i++) {
		const bool later = i % 2;
		const char *other = later ? NULL : raise_alert(pairs[i / 2].other);
		const char *named = raise_alert(pairs[i / 2].named);

		acknowledge(named, true);
		assert_true(is_taken(named));
		if (later)
			other = raise_alert(pairs[i / 2].other);
		if (is_taken(other) != (later ? pairs[i / 2].if_later : pairs[i / 2].if_open))
			fail_msg("%s, %s", pairs[i / 2].name, later ? "later" : "open");
		(void)close_stage(state);
		(void)open_stage(state);
	}
}

static void a_later_alert_of_another_team_is_not_covered(void **state UNUSED)
{
	has_network_team = true;
	acknowledge(RAISE(OUTAGE), true);
	assert_true(is_taken(RAISE(OUTAGE)));
	const char *theirs = RAISE(REGIONAL);
	assert_false(is_taken(theirs));

	/* Once one of their alerts is among the acknowledged ones, the next ones are covered too. */
	acknowledge(RAISE(OUTAGE), true);
	assert_true(is_taken(theirs));
	assert_true(is_taken(RAISE(REGIONAL)));
}

static void the_address_of_a_proxy_is_no_cause(void **state UNUSED)
{
	three_regions(world);
	commit(world,
		"[{\"name\": \"a\", \"http\": \"http://a.example/\", \"request\": {\"proxy\": \"way\"}},"
		" {\"name\": \"b\", \"http\": \"http://b.example/\", \"request\": {\"proxy\": \"way\"}}]");
	const char *other =
		RAISE(.monitor = &monitor(world, "b")->id, .target = "http://b.example/");
	acknowledge(RAISE(.monitor = &monitor(world, "a")->id), true);
	assert_false(is_taken(other));
}

static void without_its_cause_one_alert_is_acknowledged(void **state UNUSED)
{
	const char *other = RAISE(OUTAGE);

	acknowledge(RAISE(OUTAGE), false);
	assert_true(result.n == 1 && !result.covered);
	assert_false(is_taken(other));
	assert_false(is_taken(RAISE(OUTAGE)));
}

static void a_cover_survives_a_restart_and_ends(void **state UNUSED)
{
	acknowledge(RAISE(OUTAGE), true);
	assert_true(result.covered);
	acknowledge(RAISE(REGIONAL), true);
	restart();
	test_advance(world->loop, CAUSE_COVER_MS - 10000);
	assert_true(is_taken(RAISE(OUTAGE)));
	test_advance(world->loop, 10000);
	assert_false(is_taken(RAISE(OUTAGE)));
}

static void a_covered_alert_informs_and_wakes_nobody(void **state UNUSED)
{
	const struct id monitor_id = id_new();

	acknowledge(RAISE(OUTAGE), true);
	messages[false] = messages[true] = 0;
	(void)RAISE(OUTAGE);
	assert_int_equal(messages[false], 2); /* the opening and the acknowledgement */
	(void)RAISE(REGIONAL, .monitor = &monitor_id);
	(void)RAISE(.monitor = &monitor_id, .promoted = true);
	assert_int_equal(messages[true], 0);
	(void)RAISE(.address = "192.0.2.2:443");
	assert_int_equal(messages[true], 1);
}

static void a_promotion_counts_as_an_opening(void **state UNUSED)
{
	const struct id early = id_new(), late = id_new();

	(void)RAISE(REGIONAL, .monitor = &early);
	(void)RAISE(REGIONAL, .monitor = &late);
	acknowledge(RAISE(OUTAGE), true);
	assert_true(is_taken(RAISE(.monitor = &early, .promoted = true)));
	test_advance(world->loop, CAUSE_COVER_MS);
	assert_false(is_taken(RAISE(.monitor = &late, .promoted = true)));
}

#define UNJUDGED                                                                                   \
	.kind = ALERT_UNDETERMINED, .severity = SEVERITY_UNKNOWN, .reason = "quorum.undetermined"

static void an_outage_without_a_quorum_is_covered_until_a_recovery(void **state UNUSED)
{
	const struct id first = id_new(), second = id_new(), third = id_new();

	(void)RAISE(UNJUDGED, .monitor = &second);
	(void)RAISE(UNJUDGED, .monitor = &third);
	acknowledge(RAISE(.kind = ALERT_UNDETERMINED, .monitor = &first), true);
	messages[true] = 0;
	assert_true(is_taken(RAISE(.kind = ALERT_UNDETERMINED, .monitor = &second)));
	assert_int_equal(messages[true], 0);
	(void)RAISE(UNJUDGED, .monitor = &first);
	assert_false(is_taken(RAISE(.kind = ALERT_UNDETERMINED, .monitor = &third)));
}

static void reopening_or_forgetting_ends_a_cover(void **state UNUSED)
{
	const struct alert_act reopen = {.verb = VERB_REOPEN, .by = "bert"};
	const char *named = RAISE(OUTAGE);
	char why[ALERT_WHY_SIZE];

	acknowledge(named, true);
	assert_int_equal(
		alerts_apply_action(alerts, named, &reopen, NULL, why, NULL, NULL), ALERT_ACTED);
	restart();
	assert_false(is_taken(RAISE(OUTAGE)));
	acknowledge(RAISE(OUTAGE), true);
	alerts_rename_person(alerts, "anna", "somebody");
	assert_false(is_taken(RAISE(OUTAGE)));
}

static void an_outage_that_returns_is_not_covered(void **state UNUSED)
{
	const struct id shop = id_new();

	acknowledge(RAISE(OUTAGE, .monitor = &shop), true);
	alerts_resolve(alerts, &(struct alert_facts){.kind = ALERT_DOWN, .subject = shop});
	assert_false(is_taken(RAISE(OUTAGE, .monitor = &shop)));
}

/* More alerts than may wait for the store at a time. */
static void a_large_outage_is_acknowledged_although_the_caller_leaves(void **state UNUSED)
{
	const char *first = RAISE(OUTAGE), *last = NULL;

	for (int i = 0; i < ALERTS_BACKLOG_EVENTS + 10; i++)
		last = RAISE(OUTAGE);
	acknowledge_detach(begin(first, true));
	assert_false(is_taken(first));
	for (int i = 0; i < 1000 && !is_taken(last); i++)
		test_advance(world->loop, 10);
	assert_true(is_taken(last));
	assert_false(is_done);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_cause_covers_only_its_alerts),
		TEST(a_later_alert_of_another_team_is_not_covered),
		TEST(the_address_of_a_proxy_is_no_cause),
		TEST(without_its_cause_one_alert_is_acknowledged),
		TEST(a_cover_survives_a_restart_and_ends),
		TEST(a_covered_alert_informs_and_wakes_nobody),
		TEST(a_promotion_counts_as_an_opening),
		TEST(an_outage_without_a_quorum_is_covered_until_a_recovery),
		TEST(reopening_or_forgetting_ends_a_cover),
		TEST(an_outage_that_returns_is_not_covered),
		TEST(a_large_outage_is_acknowledged_although_the_caller_leaves),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
