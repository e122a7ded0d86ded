// SPDX-License-Identifier: MIT
/*
 * A property: whatever happens to monitors later, the report of a month that is over and the earlier days of a status page stay
 * as they were. Monitors are created, renamed, given other services and labels, moved and removed at random, through the API. A
 * model counts the downtime of each service, so that a report cannot pass by being constantly wrong.
 */
#include "tests/unit/api_kit.h"

#include "coordinator/calendar/month.h"
#include "coordinator/core/availability/ledger.h"
#include "coordinator/store/ledger.h"
#include "quorate/duration.h"
#include "tests/prop/rng.h"
#include "tests/unit/size.h"

#include <sys/syscall.h>
#include <time.h>

#define SEEDS    4
#define MONTHS   3
#define MONITORS 5
#define SERVICES 3

static const char *const organizations[] = {"acme", "globex"};
#define ORGANIZATIONS ((int)ARRAY_LEN(organizations))

/* The wall clock of the main thread stands still at this second, unless it is 0. */
static thread_local int64_t now_s;

int clock_gettime(clockid_t id, struct timespec *out)
{
	if (id != CLOCK_REALTIME || now_s == 0)
		return (int)syscall(SYS_clock_gettime, id, out);
	*out = (struct timespec){.tv_sec = now_s};
	return 0;
}

static struct model {
	struct rng rng;
	int year, names;
	struct slot {
		char id[ID_TEXT_SIZE]; /* "": there is no monitor */
		int name, organization, service, team;
		bool down;
	} slot[MONITORS];
	int64_t down_s[MONTHS][ORGANIZATIONS][SERVICES];
	json_t *seen; /* each figure as it was first read */
	int compared;
} model;

static json_t *get(const char *path)
{
	expect_status(200, ask("GET", path, NULL));
	return answer();
}

/* ---- changes */

static void stored_cb(void *arg UNUSED, enum store_error error)
{
	assert_int_equal(error, STORE_OK);
	pending--;
}

/* The verdicts are faked, so the test writes the ledger. */
static void write_state(const struct slot *s)
{
	struct store_span span = {.from_wall_s = now_s, .state = s->down ? LEDGER_DOWN : LEDGER_UP};
	struct store_batch *b = store_batch_new(co.store);

	assert_int_equal(id_parse(s->id, &span.monitor), 0);
	store_begin_span(b, &span);
	pending++;
	store_submit(co.store, b, STORE_OR_FAIL, stored_cb, NULL);
	assert_true(client_wait(&c, pending == 0));
}

static void store_monitor(struct slot *s)
{
	char *path = mem_printf("/api/v1/monitors%s%s", s->id[0] ? "/" : "", s->id);
	char *body = mem_printf(
		"{\"name\":\"m%d\",\"tcp\":\"a.example.com:443\",\"organization\":\"%s\","
		"\"service\":\"s%d\",\"labels\":{\"team\":\"t%d\"}}",
		s->name, organizations[s->organization], s->service, s->team);

	expect_status(s->id[0] ? 200 : 201, ask(s->id[0] ? "PUT" : "POST", path, body));
	json_t *stored = answer();
	snprintf(s->id, sizeof(s->id), "%s", text_of(stored, "id"));
	json_decref(stored);
	free(body);
	free(path);
}

static void remove_monitor(struct slot *s)
{
	char *path = mem_printf("/api/v1/monitors/%s", s->id);

	expect_status(204, ask("DELETE", path, NULL));
	s->id[0] = '\0';
	free(path);
}

static void change_something(void)
{
	struct rng *r = &model.rng;
	struct slot *s = &model.slot[rng_below(r, MONITORS)];
	bool is_new = !s->id[0];

	switch (is_new ? 0 : rng_below(r, 7)) {
	case 0:
		s->name = ++model.names;
		break;
	case 1:
	case 2:
		s->service = rng_below(r, SERVICES);
		break;
	case 3:
		s->team = rng_below(r, 3);
		break;
	case 4:
		s->organization = !s->organization;
		break;
	case 5:
		remove_monitor(s);
		return;
	default:
		break;
	}
	store_monitor(s);
	if (is_new && rng_below(r, 3) == 0) { /* it is not watched yet */
		s->down = false;
		return;
	}
	s->down = rng_below(r, 2);
	write_state(s);
}

/* ---- time */

static int64_t end_of(int month)
{
	struct window w;

	assert_true(month_window("UTC", model.year, month + 1, &w));
	return w.to_wall_ms / 1000;
}

static void pass_until(int64_t until_s, int month)
{
	for (const struct slot *s = model.slot; month < MONTHS && s < model.slot + MONITORS; s++)
		if (s->id[0] && s->down)
			model.down_s[month][s->organization][s->service] += until_s - now_s;
	now_s = until_s;
}

/* ---- figures */

static void expect_as_before(const char *what, json_t *figure)
{
	const json_t *before = json_object_get(model.seen, what);

	model.compared += before != NULL;
	if (!before)
		json_object_set(model.seen, what, figure);
	else if (!json_equal(before, figure))
		fail_msg("%s has changed:\n%s\n%s", what, json_dumps(before, JSON_COMPACT),
			json_dumps(figure, JSON_COMPACT));
}

static void expect_downtime(int month, const json_t *report)
{
	int64_t down_s[ORGANIZATIONS][SERVICES] = {{0}};
	const json_t *item;
	size_t i;

	json_array_foreach (json_object_get(report, "items"), i, item)
		down_s[strcmp(text_of(item, "organization"), organizations[0]) != 0]
		      [text_of(item, "name")[1] - '0'] = json_integer_value(
			      json_object_get(json_object_get(item, "seconds"), "down"));
	assert_memory_equal(down_s, model.down_s[month], sizeof(down_s));
}

static void check_reports(int month)
{
	static const char *const groupings[] = {"service", "label", "monitor"};

	for (size_t i = 0; i < ARRAY_LEN(groupings); i++) {
		char *path = mem_printf("/api/v1/reports/availability?month=%d-%02d&by=%s",
			model.year, month + 1, groupings[i]);
		json_t *report = get(path);

		expect_as_before(path, report);
		if (i == 0)
			expect_downtime(month, report);
		json_decref(report);
		free(path);
	}
}

/* A new page reads the ledgers at once. */
static void check_status_page(void)
{
	json_t *page, *component;
	size_t i;

	expect_status(201,
		ask("POST", "/api/v1/status-pages",
			"{\"name\":\"p\",\"organization\":\"acme\",\"components\":["
			"{\"name\":\"a\",\"services\":[\"s0\"]},{\"name\":\"b\",\"labels\":{\"team\":\"t1\"}}]}"));
	page = get("/s/p/status.json");
	assert_int_equal(json_array_size(json_object_get(page, "components")), 2);
	json_array_foreach (json_object_get(page, "components"), i, component) {
		const json_t *days = json_object_get(component, "days");

		assert_true(json_array_size(days) > 1);
		for (size_t k = 0; k + 1 < json_array_size(days); k++) {
			json_t *day = json_array_get(days, k);
			char *what = mem_printf("component %zu on %s", i, text_of(day, "date"));

			expect_as_before(what, day);
			free(what);
		}
	}
	json_decref(page);
	expect_status(204, ask("DELETE", "/api/v1/status-pages/p", NULL));
}

static void later_changes_leave_the_past_alone(void **state UNUSED)
{
	static int seed;

	seed++;
	print_message("seed %d\n", seed);
	model = (struct model){.rng = {(uint64_t)seed}, .year = 2100 + seed, .seen = json_object()};
	now_s = end_of(0) - 31 * DAY_S;
	expect_status(201, ask("POST", "/api/v1/organizations", "{\"name\":\"acme\"}"));
	expect_status(201, ask("POST", "/api/v1/organizations", "{\"name\":\"globex\"}"));
	for (int month = 0; month <= MONTHS; month++) {
		/* The first changes of a month fall into its very first second. */
		while (now_s < end_of(month)) {
			int64_t until_s = now_s + 1 + rng_ms(&model.rng, 6 * DAY_S);

			for (int n = 1 + rng_below(&model.rng, 3); n > 0; n--)
				change_something();
			pass_until(until_s < end_of(month) ? until_s : end_of(month), month);
			for (int earlier = 0; earlier < month; earlier++)
				check_reports(earlier);
			check_status_page();
		}
	}
	assert_true(model.compared > 1000);
	json_decref(model.seen);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test_setup_teardown(
		later_changes_leave_the_past_alone, set_up, tear_down)};
	int failed = 0;

	for (int i = 0; i < test_size(1, SEEDS); i++)
		failed += cmocka_run_group_tests(tests, NULL, NULL);
	return failed;
}
