// SPDX-License-Identifier: MIT
/* The mails that subscribers of a status page get about a series of outages. On virtual time, from the results of a probe. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/partial/sampling.h"
#include "coordinator/notify/direct.h"
#include "coordinator/registry/transaction.h"
#include "coordinator/statuspages/mailing.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/virtual_time.h"

#define STEP_MS (30 * SECOND_MS)

/* `script` has a D for each step in which the target is down, and a p if only samples fail. `mails` has an O for an outage, and an R for a recovery. */
static struct row {
	const char *name, *alert, *script, *mails;
} rows[] = {
	// clang-format off
	{"a brief outage", "{}",
		".DDD....",
		"........"},
	{"brief outages far apart", "{}",
		".D.....D.....D.....D.....D..",
		"............................"},
	{"a long outage", "{}",
		".DDDDD..",
		"....O.R."},
	{"a brief outage and a long one", "{}",
		".D.....DDDDD..",
		"..........O.R."},
	{"a crash loop", "{}",
		".DDD.DDD.DDD.DDDDD.D......................",
		".....O..................................R."},
	{"a crash loop without flapping", "{\"flapping\": {\"changes\": 0}}",
		".DDD.DDD.D.....DDD.DDD...............",
		".....O.............................R."},
	{"outages that alert.after hides from the team", "{\"after\": \"100s\"}",
		".DDD.DDD....",
		"............"},
	{"a crash loop below alert.after", "{\"after\": \"100s\", \"wake_after\": \"0s\"}",
		".DDD.DDD.DDD.DDD.DDD.DDD......................",
		".....................O......................R."},
	{"an outage that becomes a partial one", "{}",
		"ppDDDDDpppppppppp............",
		".....O....................R.."},
	{"no wait", "{\"wake_after\": \"0s\"}",
		".D.D.D..",
		".OROROR."},
	// clang-format on
};

static struct coordinator_kit k;
static char mails[64];
static size_t step;

void direct_submit(struct notify *notify UNUSED, struct store_batch *b, const char *channel UNUSED,
	const struct direct_mail *mail, const struct id *to UNUSED, size_t n UNUSED)
{
	assert_int_equal(mails[step], '.');
	mails[step] = mail->subject[strlen("[acme] ")];
	store_submit(k.c.store, b, STORE_EVENTUALLY, NULL, NULL);
}

static void add_page_with_subscriber(void)
{
	json_t *in = json_pack("{s:s, s:s, s:s, s:[{s:s, s:[s]}]}", "name", "acme", "title", "acme",
		"email_channel", "mail", "components", "name", "Shop", "monitors", "monitor 0");
	struct statuspages *s = k.c.statuspages = statuspages_open(&k.c);
	struct problems p = {0};

	assert_int_equal(
		registry_put(k.c.registry, NULL, &(struct put){.type = &status_page_type, .in = in},
			&p, kit_done, &k),
		0);
	json_decref(in);
	loop_run(k.c.loop);
	subscriber_add(
		s, mailing_get(s, &statuspages_at(s, "acme")->id), "a@example.com", "a", NULL);
	assert_int_equal(subscription_confirm(s, "a"), SUBSCRIPTION_CONFIRMED);
}

static void fail_sample(const struct monitor *m)
{
	struct result r = {.monitor = m->id,
		.monitor_revision = m->revision,
		.round = SAMPLE_ROUND_MIN,
		.verdict = VERDICT_DOWN,
		.reason = REASON_HTTP_STATUS,
		.duration_ms = 1};

	(void)verdicts_handle_result(
		k.c.verdicts, registry_probe(k.c.registry, "probe-0"), &r, "{}");
}

static void play(void **state)
{
	const struct row *row = *state;

	kit_open(&k, "memory:", NULL);
	k.c.conf.url = mem_strdup("https://here");
	k.c.conf.wake_after_ms = 100 * SECOND_MS;
	alerts_set_delays(k.c.alerts, 0, k.c.conf.wake_after_ms);
	kit_add_probe(&k, 0);
	kit_add_monitors(&k, 1,
		json_pack("{s:s, s:s, s:{s:i}, s:o}", "interval", "10s", "timeout", "2s", "quorum",
			"rounds", 0, "alert", json_loads(row->alert, 0, NULL)));
	add_page_with_subscriber();
	const struct monitor *m = &registry_monitor_by_name(k.c.registry, NULL, "monitor 0")->m;
	for (step = 0; row->script[step]; step++) {
		mails[step] = '.';
		for (int64_t ms = 0; ms < STEP_MS; ms += m->interval_ms) {
			verdicts_record_contact(
				k.c.verdicts, registry_probe(k.c.registry, "probe-0"));
			kit_report(
				&k, 0, m, 0, row->script[step] == 'D' ? VERDICT_DOWN : VERDICT_UP);
			test_advance(k.c.loop, m->interval_ms / 2);
			if (row->script[step] == 'p')
				fail_sample(m);
			test_advance(k.c.loop, m->interval_ms / 2);
		}
	}
	mails[step] = '\0';
	statuspages_close(k.c.statuspages);
	kit_close(&k);
	assert_string_equal(mails, row->mails);
}

int main(void)
{
	struct CMUnitTest tests[ARRAY_LEN(rows)];

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		tests[i] = (struct CMUnitTest){
			.name = rows[i].name, .test_func = play, .initial_state = &rows[i]};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
