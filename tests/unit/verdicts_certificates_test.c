// SPDX-License-Identifier: MIT
/* A certificate that one region keeps: its expiry there, and pauses. On virtual time. The only channel is a mock that can wake. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/notify/channels/webhook.h"
#include "coordinator/verdicts/internal.h"
#include "quorate/duration.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/virtual_time.h"

#define PROBES 3

struct world {
	struct coordinator_kit k;
	char dir[KIT_DIR_SIZE], *location;
	struct alert_listener *listener;
	int events[ALERT_KIND_COUNT];
};

/* ---- the channel */

struct delivery {
	struct timer timer;
	delivery_fn done;
	void *arg;
};

static void *pager_open(const void *options UNUSED, const struct channel_tools *tools,
	char why[CHANNEL_WHY_SIZE] UNUSED)
{
	return tools->loop;
}

static void pager_close(void *state UNUSED)
{
}

static void pager_cancel(struct delivery *d)
{
	timer_clear(&d->timer);
	free(d);
}

static void pager_done(void *arg)
{
	const struct delivery d = *(struct delivery *)arg;

	pager_cancel(arg);
	d.done(d.arg, &(struct delivery_result){.outcome = DELIVERY_DONE});
}

static struct delivery *pager_start(
	void *state, const struct outgoing *m UNUSED, delivery_fn done, void *arg)
{
	struct delivery *d = mem_alloc(sizeof(*d));

	*d = (struct delivery){.done = done, .arg = arg};
	timer_init(&d->timer, state, pager_done, d);
	timer_set(&d->timer, 0);
	return d;
}

struct pager_options {
	char *pager;
};
// clang-format off
static const struct field pager_fields[] = {{.name = "pager", .type = FIELD_STRING}};
static const struct schema pager_schema = {.name = "pager", .fields = pager_fields, .n_fields = 1, .size_bytes = sizeof(struct pager_options)};
// clang-format on
static const struct channel_type pager_type = {.options = &pager_schema,
	.rate = {.interval_ms = 50, .burst = 2},
	.reach = REACH_BOTH,
	.open = pager_open,
	.close = pager_close,
	.start = pager_start,
	.cancel = pager_cancel};

/* The table below replaces that of the shared library on purpose. */
const char *__asan_default_options(void);
const char *__asan_default_options(void)
{
	return "detect_odr_violation=0";
}

/* Clang's AddressSanitizer assumes the size of the replaced list, so this one must be larger. */
const struct channel_type *const channel_types[64] = {&webhook_channel, &pager_type, NULL};

/* ---- the world */

static void on_event(void *arg, int64_t sequence UNUSED, const struct published_event *event)
{
	struct world *w = arg;
	json_t *message = json_loads(event->text, 0, NULL);
	struct alert_event e;

	alert_event_decode(message, &e);
	if (e.alert.kind < ALERT_KIND_COUNT)
		w->events[e.alert.kind]++;
	alert_event_clear(&e);
	json_decref(message);
}

static void start(struct world *w)
{
	static char name[] = "pager";
	static struct pager_options options = {name};
	static const struct channel_conf channel = {
		.name = name, .to = {&pager_schema, &options}, .timeout_ms = 1000};

	kit_open(&w->k, w->location, &channel);
	w->listener = alerts_listen(w->k.c.alerts, on_event, w);
}

static void stop(struct world *w)
{
	alerts_unlisten(w->k.c.alerts, w->listener);
	kit_close(&w->k);
}

static const struct registered *entry_of(struct world *w)
{
	return registry_monitor_by_name(w->k.c.registry, NULL, "monitor 0");
}

static const struct alert *alert_of(struct world *w, enum alert_kind kind)
{
	const char *case_id = alerts_case(w->k.c.alerts, kind, &entry_of(w)->m.id);

	return case_id ? alerts_get(w->k.c.alerts, case_id) : NULL;
}

/* LETTER is 'n' for the new certificate, 'c' for the old one, and 'e' if that has expired. */
static void report(struct world *w, int probe, char letter)
{
	struct result r = {.monitor = entry_of(w)->m.id,
		.monitor_revision = entry_of(w)->m.revision,
		.verdict = VERDICT_UP,
		.certificate = {.not_after_wall_ms = letter == 'n' ? 2000 : 1000,
			.chain_ends_wall_ms = UNSET}};
	char name[32];

	if (letter != 'n') {
		r.verdict = letter == 'e' ? VERDICT_DOWN : VERDICT_WARNING;
		r.reason = letter == 'e' ? REASON_TLS_EXPIRED : REASON_TLS_EXPIRES_SOON;
		r.severity[THRESHOLD_CERTIFICATE] = SEVERITY_CRITICAL;
	}
	snprintf(name, sizeof(name), "probe-%d", probe);
	const struct probe *p = registry_probe(w->k.c.registry, name);
	verdicts_record_contact(w->k.c.verdicts, p);
	(void)verdicts_handle_result(w->k.c.verdicts, p, &r, "{}");
}

static void keep(struct world *w, const char *letters, int seconds)
{
	for (; seconds > 0; seconds -= 10) {
		for (int i = 0; i < PROBES; i++)
			report(w, i, letters[i]);
		test_advance(w->k.c.loop, 10000);
	}
}

/* All seats have seen the old certificate, and only the first one still gets it. */
static int setup(void **state)
{
	struct world *w = mem_alloc(sizeof(*w));

	strcpy(w->dir, "/tmp/qcXXXXXX");
	assert_non_null(mkdtemp(w->dir));
	w->location = mem_printf("sqlite:%s", w->dir);
	start(w);
	for (int i = 0; i < PROBES; i++)
		kit_add_probe(&w->k, i);
	kit_add_monitors(&w->k, 1,
		json_pack("{s:s, s:s, s:{s:i}, s:{s:s}}", "interval", "10s", "timeout", "2s",
			"quorum", "rounds", 0, "alert", "remind", "1m"));
	keep(w, "ccc", 20);
	keep(w, "cnn", 20);
	*state = w;
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;
	DIR *folder = opendir(w->dir);
	struct dirent *entry;

	stop(w);
	while (folder && (entry = readdir(folder)))
		(void)unlinkat(dirfd(folder), entry->d_name, 0);
	if (folder)
		closedir(folder);
	(void)rmdir(w->dir);
	free(w->location);
	free(w);
	return 0;
}

/* ---- tests */

/* Returns how many events the certificate alert has in two minutes, once the regional alert is open. */
static int expire(struct world *w)
{
	keep(w, "enn", 40);
	assert_non_null(alert_of(w, ALERT_REGIONAL));
	assert_string_equal(alert_of(w, ALERT_CERTIFICATE)->reason.code, "tls.expired");
	w->events[ALERT_CERTIFICATE] = 0;
	keep(w, "enn", 120);
	return w->events[ALERT_CERTIFICATE];
}

static void acknowledge(struct world *w, enum alert_kind kind)
{
	const struct alert_act act = {.verb = VERB_ACKNOWLEDGE, .by = "anna"};
	char why[ALERT_WHY_SIZE];

	assert_int_equal(alerts_apply_action(w->k.c.alerts, alert_of(w, kind)->case_id, &act, NULL,
				 why, NULL, NULL),
		ALERT_ACTED);
}

static void an_acknowledgement_does_not_cover_the_expiry(void **state)
{
	acknowledge(*state, ALERT_CERTIFICATE);
	assert_int_equal(expire(*state), 0);
	assert_int_equal(alert_of(*state, ALERT_REGIONAL)->state, ALERT_OPEN);
}

static void a_regional_alert_takes_over_when_acknowledged(void **state)
{
	struct world *w = *state;

	alerts_set_delays(w->k.c.alerts, 0, 2 * MINUTE_MS);
	assert_true(expire(w) >= 2);
	acknowledge(w, ALERT_REGIONAL);
	assert_int_equal(expire(w), 0);
}

static void pauses_and_restarts_keep_the_confirmation(void **state)
{
	struct world *w = *state;

	for (int restarts = 0; restarts <= 1; restarts++) {
		const struct pause pause = {
			.by = (char[]){"anna"}, .until_wall_ms = clock_wall_ms() + 15000};
		assert_int_equal(registry_pause(w->k.c.registry, entry_of(w), &pause, false,
					 kit_done, &w->k),
			0);
		loop_run(w->k.c.loop);
		assert_null(alert_of(w, ALERT_CERTIFICATE));
		if (restarts) {
			stop(w);
			start(w);
		}
		test_advance(w->k.c.loop, 17000);
		keep(w, "cnn", 20);
		assert_int_equal(alert_of(w, ALERT_CERTIFICATE)->severity, SEVERITY_CRITICAL);
		assert_false(alert_of(w, ALERT_CERTIFICATE)->reason.unconfirmed);
	}
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(an_acknowledgement_does_not_cover_the_expiry),
		TEST(a_regional_alert_takes_over_when_acknowledged),
		TEST(pauses_and_restarts_keep_the_confirmation),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
