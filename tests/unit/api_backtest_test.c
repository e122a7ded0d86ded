// SPDX-License-Identifier: MIT
/* The backtest of the API, on stored results. */
#include "tests/unit/api_kit.h"

#include "quorate/duration.h"

#define SHOP "{\"name\":\"shop\",\"tcp\":\"shop.example:443\",\"interval\":\"1m\"%s}"

/* PROBE reports DOCUMENT every EVERY_MS, during the last five minutes. */
static void store_results(
	const char *probe, int64_t every_ms, enum verdict verdict, const char *document)
{
	struct store_batch *b = store_batch_new(co.store);
	struct store_result row = {.probe = registry_probe(co.registry, probe)->id,
		.monitor = registry_monitor_by_name(co.registry, NULL, "shop")->m.id,
		.verdict = verdict,
		.document = document};

	for (int64_t ago_ms = 5 * MINUTE_MS; ago_ms > 0; ago_ms -= every_ms) {
		row.sequence++;
		row.started_wall_ms = co.started_wall_ms - ago_ms;
		store_add_result(b, &row);
	}
	store_submit(co.store, b, STORE_EVENTUALLY, NULL, NULL);
	assert_true(client_wait(&c, store_results_queued(co.store) == 0));
}

static int post_shop(const char *path, const char *options)
{
	char *body = mem_printf(SHOP, options);
	int status = ask("POST", path, body);

	free(body);
	return status;
}

static bool would_open(const char *kind, const char *options)
{
	expect_status(200, post_shop("/api/v1/monitors/shop/rehearsal", options));
	json_t *played = answer(), *alert;
	bool found = false;
	size_t i;

	json_array_foreach (json_object_get(played, "alerts"), i, alert)
		found |= strcmp(text_of(alert, "kind"), kind) == 0;
	json_decref(played);
	return found;
}

static void the_voters_of_a_seat_have_to_agree(void **state UNUSED)
{
	add_region_and_probe();
	expect_status(
		201, ask("POST", "/api/v1/probes", "{\"name\":\"tokyo-2\",\"region\":\"tokyo\"}"));
	expect_status(201, post_shop("/api/v1/monitors", ""));
	store_results("tokyo-1", 10000, VERDICT_DOWN,
		"{\"verdict\":\"down\",\"reason\":\"tcp.refused\",\"duration_ms\":1}");
	store_results("tokyo-2", MINUTE_MS, VERDICT_UP, "{\"verdict\":\"up\",\"duration_ms\":2}");
	assert_true(would_open("down", ",\"quorum\":{\"seats\":1,\"domain\":\"region\"}"));
	assert_false(would_open(
		"down", ",\"quorum\":{\"seats\":1,\"domain\":\"region\",\"per_seat\":2}"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			the_voters_of_a_seat_have_to_agree, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
