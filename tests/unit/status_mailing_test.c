// SPDX-License-Identifier: MIT
/* Subscriptions to status pages: what is news, the limit on mails, the bound on subscribers, and expiry. */
#include "tests/unit/api_kit.h"

#include "coordinator/store/store_clock.h"
#include "coordinator/registry/transaction.h"
#include "coordinator/statuspages/mailing.h"
#include "coordinator/statuspages/news.h"
#include "coordinator/statuspages/schedule_words.h"
#include "quorate/duration.h"

static void only_a_measured_change_is_news(void **state UNUSED)
{
	static const struct {
		enum condition now;
		const char *subject; /* NULL: there is no news */
	} steps[] = {{SLOW, NULL}, {UNKNOWN, NULL}, {BROKEN, "[ACME] Outage: Shop"}, {BROKEN, NULL},
		{UNKNOWN, NULL}, {NOT_WATCHED, NULL}, {MAINTAINED, NULL}, {BROKEN, NULL},
		{SLOW, "[ACME] Resolved: outage affecting Shop"}, {WORKS, NULL}};
	char url[] = "https://status.example.com/";
	const struct status_page page = {0};
	struct view v = {.page = &page,
		.title = "ACME",
		.zone = "UTC",
		.url = url,
		.n = 1,
		.component = {{.name = "Shop"}}};
	json_t *announced = news_baseline(&page);
	struct news news;

	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		v.component[0].condition = steps[i].now;
		news_collect(&v, 1, announced, &news);
		assert_int_equal(news.n, steps[i].subject != NULL);
		if (steps[i].subject)
			assert_string_equal(buf_text(&news.subject), steps[i].subject);
		json_decref(announced);
		announced = json_incref(news.announced);
		news_clear(&news);
	}
	json_decref(announced);
}

static void a_short_outage_is_no_news(void **state UNUSED)
{
	static const struct {
		int64_t after_ms, own_ms, coordinator_ms, lasts_ms;
		size_t mails;
	} rows[] = {{0, UNSET, 0, 0, 2}, {300, UNSET, 0, 299, 0}, {300, UNSET, 100, 300, 2},
		{0, 300, 0, 299, 0}, {0, UNSET, 300, 299, 0}, {100, UNSET, 300, 300, 2},
		{0, 0, 300, 0, 2}};
	char url[] = "https://status.example.com/";
	const struct status_page page = {0};
	struct view v = {.page = &page,
		.title = "ACME",
		.zone = "UTC",
		.url = url,
		.n = 1,
		.component = {{.name = "Shop"}}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const struct monitor m = {
			.alert = {.after_ms = rows[i].after_ms, .wake_after_ms = rows[i].own_ms}};
		json_t *announced = news_baseline(&page);
		size_t mails = 0;
		struct news news;

		/* The outage, a restart that forgets its age, and the recovery. */
		for (int step = 0; step < 3; step++) {
			v.component[0].condition = step < 2 ? BROKEN : WORKS;
			news_collect(&v,
				step == 0 && rows[i].lasts_ms >=
						     news_wait_ms(&m, rows[i].coordinator_ms),
				announced, &news);
			assert_true(step != 1 || news.n == 0);
			mails += news.n;
			json_decref(announced);
			announced = json_incref(news.announced);
			news_clear(&news);
		}
		json_decref(announced);
		assert_int_equal(mails, rows[i].mails);
	}
}

static void an_announced_maintenance_is_news_once(void **state UNUSED)
{
	static const struct {
		int now_h, from_h, to_h; /* from_h 0: the page shows no window */
		const char *subject;     /* its beginning; NULL: there is no news */
		size_t n;
	} steps[] = {{0, 10, 12, "[ACME] Maintenance: 1 January 10:00", 1}, {1, 10, 12, NULL, 0},
		{2, 14, 16, "[ACME] Maintenance: 1 January 14:00", 2},
		{3, 0, 0, "[ACME] Maintenance cancelled: 1 January 14:00", 1}, {4, 0, 0, NULL, 0},
		{5, 6, 7, "[ACME] Maintenance: 1 January 06:00", 1}, {6, 6, 7, NULL, 0},
		{7, 0, 0, NULL, 0}};
	char url[] = "https://status.example.com/";
	const struct status_page page = {0};
	struct view v = {.page = &page, .title = "ACME", .zone = "UTC", .url = url};
	json_t *announced =
		json_pack("{s:{}, s:{}}", "down", "notices"); /* as released versions store it */
	struct news news;

	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		v.now_wall_ms = steps[i].now_h * HOUR_MS;
		v.n_planned = steps[i].from_h > 0;
		v.planned[0] = (struct planned){.from_wall_ms = steps[i].from_h * HOUR_MS,
			.to_wall_ms = steps[i].to_h * HOUR_MS,
			.text = "The shop moves."};
		news_collect(&v, 1, announced, &news);
		assert_int_equal(news.n, steps[i].n);
		if (steps[i].subject && strncmp(buf_text(&news.subject), steps[i].subject,
						strlen(steps[i].subject)) != 0)
			fail_msg("step %zu: %s", i, buf_text(&news.subject));
		assert_int_equal(strstr(buf_text(&news.text), "The shop moves.") != NULL,
			news.n > 0 && v.n_planned > 0);
		json_decref(announced);
		announced = json_incref(news.announced);
		news_clear(&news);
	}
	json_decref(announced);
}

/* Collects the news of V, which is one item with SUBJECT, or none for NULL. */
static void expect_news(const struct view *v, json_t **announced, const char *subject)
{
	struct news news;

	news_collect(v, UINT32_MAX, *announced, &news);
	assert_string_equal(buf_text(&news.subject) + strlen("[ACME] "), subject ? subject : "");
	json_decref(*announced);
	*announced = json_incref(news.announced);
	news_clear(&news);
}

static void a_renamed_component_keeps_its_outage(void **state UNUSED)
{
	static const struct {
		const char *name;
		uint32_t monitors_hash;
		enum condition now;
		const char *subject;
	} steps[] = {{"Shop", 1, BROKEN, "Outage: Shop"}, {"Store", 1, BROKEN, NULL},
		{"Store", 2, BROKEN, NULL}, {"Mail", 3, BROKEN, "Outage: Mail"},
		{"Email", 3, WORKS, "Resolved: outage affecting Email"}};
	char url[] = "https://status.example.com/";
	const struct status_page page = {0};
	struct view v = {.page = &page, .title = "ACME", .zone = "UTC", .url = url, .n = 1};
	json_t *announced = news_baseline(&page);

	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		v.component[0] = (struct view_component){.name = steps[i].name,
			.monitors_hash = steps[i].monitors_hash,
			.condition = steps[i].now};
		expect_news(&v, &announced, steps[i].subject);
	}
	json_decref(announced);
}

static void a_repetition_is_no_news(void **state UNUSED)
{
#define SERIES(what) "Recurring maintenance" what ": day 1 of each month at 00:00 (UTC)"
	static const struct {
		int today, next, hours,
			until; /* days; next 0: the maintenance is gone; until 0: no end */
		const char *subject;
	} steps[] = {{1, 31, 1, 0, NULL}, {20, 31, 1, 0, SERIES("")}, {32, 59, 1, 0, NULL},
		{50, 59, 1, 0, NULL}, {51, 59, 2, 0, SERIES(" changed")}, {60, 90, 2, 0, NULL},
		{61, 90, 1, 0, SERIES(" changed")}, {62, 0, 0, 0, SERIES(" cancelled")},
		{80, 90, 1, 100, SERIES("")}, {81, 0, 0, 0, SERIES(" cancelled")},
		{82, 90, 1, 100, SERIES("")}, {91, 0, 0, 0, NULL}};
	char url[] = "https://status.example.com/", day[] = "1", *every = day, at[] = "00:00",
	     text[] = "Updates.";
	const struct status_page page = {0};
	struct maintenance mt = {.every = {&every, 1}, .at = at, .announce = text};
	const struct maintenance *series = &mt;
	struct view v = {
		.page = &page, .title = "ACME", .zone = "UTC", .url = url, .series = &series};
	json_t *announced = news_baseline(&page);

	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		mt.for_ms = steps[i].hours * HOUR_MS;
		mt.to_wall_ms = steps[i].until ? steps[i].until * DAY_MS : UNSET;
		mt.window =
			(struct window){steps[i].next * DAY_MS, steps[i].next * DAY_MS + mt.for_ms};
		v.now_wall_ms = steps[i].today * DAY_MS;
		v.n_series = steps[i].next > 0;
		v.n_planned = steps[i].next > 0 && steps[i].next < steps[i].today + 14;
		v.planned[0] = (struct planned){.from_wall_ms = mt.window.from_wall_ms,
			.to_wall_ms = mt.window.to_wall_ms,
			.text = text};
		/* A new subscriber gets the series either now or with the others. */
		struct news recalled;
		news_recall_series(&v, announced, &recalled);
		assert_string_equal(buf_text(&recalled.subject) + strlen("[ACME] "),
			i > 0 && steps[i].next > 0 && !steps[i].subject ? SERIES("") : "");
		news_clear(&recalled);
		expect_news(&v, &announced, steps[i].subject);
	}
	json_decref(announced);
}

static void each_form_of_a_day_has_words(void **state UNUSED)
{
	char days[][16] = {"day", "sunday", "15", "last", "last-friday"}, at[] = "02:00",
	     *every[] = {days[0], days[1], days[2], days[3], days[4]};
	const struct maintenance mt = {.every = {every, ARRAY_LEN(every)}, .at = at};
	char *en = schedule_words(&mt, false), *ja = schedule_words(&mt, true);

	assert_string_equal(en,
		"every day, every Sunday, day 15 of each month, the last day of each month, the last Friday of each month at 02:00 (UTC)");
	assert_string_equal(
		ja, "毎日、毎週日曜日、毎月15日、毎月末日、毎月最終金曜日 02:00（UTC）");
	free(en);
	free(ja);
}

static void a_burst_is_followed_by_one_for_each_interval(void **state UNUSED)
{
	int64_t debt_ms = 0;
	int admitted = 0;

	for (int64_t now_ms = 0; now_ms <= HOUR_MS; now_ms += MAILING_TICK_MS)
		admitted += leaky_bucket_admit(&debt_ms, now_ms, 6, 10 * MINUTE_MS);
	assert_int_equal(admitted, 12);
}

static void subscribers_are_bounded_and_requests_expire(void **state UNUSED)
{
	json_t *in = json_pack("{s:s, s:[{s:s, s:s}]}", "name", "acme", "components", "name",
		"Shop", "services", "web");
	struct statuspages *s = co.statuspages;
	const struct status_page *page;
	struct problems p = {0};
	char token[16], address[32];

	assert_int_equal(
		registry_put(co.registry, NULL, &(struct put){.type = &status_page_type, .in = in},
			&p, NULL, NULL),
		0);
	json_decref(in);
	assert_true(client_wait(&c, (page = statuspages_at(s, "acme")) != NULL));
	struct mailing *m = mailing_get(s, &page->id);
	for (int i = 0; i <= SUBSCRIBERS_MAX; i++) {
		snprintf(token, sizeof(token), "%d", i);
		snprintf(address, sizeof(address), "%d@example.com", i);
		struct subscriber *one = subscriber_add(s, m, address, token, NULL);
		assert_int_equal(subscription_confirm(s, token),
			i < SUBSCRIBERS_MAX ? SUBSCRIPTION_CONFIRMED : SUBSCRIPTION_FULL);
		one->created_wall_ms -= DAY_MS;
	}
	assert_int_equal(subscription_request(s, page, "anna@example.com", &in6addr_loopback),
		SUBSCRIPTION_FULL);
	subscriber_add(s, m, "anna@example.com", "recent", NULL)->created_wall_ms -= 23 * HOUR_MS;
	mailing_sweep(s, m);
	assert_int_equal(subscription_find(s, token, &page), SUBSCRIPTION_NONE);
	assert_int_equal(subscription_find(s, "recent", &page), SUBSCRIPTION_PENDING);
	assert_int_equal(subscription_find(s, "0", &page), SUBSCRIPTION_ACTIVE);

	/* The expired request cannot be confirmed, but only the retention clock deletes it. */
	assert_int_equal(subscription_confirm(s, token), SUBSCRIPTION_NONE);
	assert_int_equal(HASH_COUNT(s->mailings->by_id), SUBSCRIBERS_MAX + 2);
	store_clock_skip(store_clock_of(co.store), 2 * HOUR_MS);
	mailing_sweep(s, m);
	assert_int_equal(HASH_COUNT(s->mailings->by_id), SUBSCRIBERS_MAX);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_measured_change_is_news),
		cmocka_unit_test(a_short_outage_is_no_news),
		cmocka_unit_test(an_announced_maintenance_is_news_once),
		cmocka_unit_test(a_renamed_component_keeps_its_outage),
		cmocka_unit_test(a_repetition_is_no_news),
		cmocka_unit_test(each_form_of_a_day_has_words),
		cmocka_unit_test(a_burst_is_followed_by_one_for_each_interval),
		cmocka_unit_test_setup_teardown(
			subscribers_are_bounded_and_requests_expire, set_up, tear_down),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
