// SPDX-License-Identifier: MIT
/* Mass silence in the coordinator: which probes are missed, the one alert, and whose silence it
 * explains. core/probes/mass_silence.c decides when it begins and ends. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/verdicts/internal.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/verdicts_walks.h"
#include "tests/unit/virtual_time.h"

#include <string.h>

#define PROBES 4

struct world {
	struct coordinator_kit k;
	char dir[32], location[64];
	int64_t now_ms; /* virtual time of the sessions, which only run_session() moves */
};

static struct verdicts *verdicts(const struct world *w)
{
	return w->k.c.verdicts;
}

static struct probe *probe(const struct world *w, int n)
{
	char name[32];

	snprintf(name, sizeof(name), "probe-%d", n);
	return registry_probe(w->k.c.registry, name);
}

static struct probe_record *record(const struct world *w, int n)
{
	return verdicts_probe_record(verdicts(w), probe(w, n)->key);
}

/* Virtual time begins now, and every probe is taken to have been heard at that very instant: when
 * the coordinator really heard of a probe depends on how fast this machine is. */
static void begin_time(struct world *w)
{
	w->now_ms = clock_now_ms();
	for (int i = 0; i < PROBES; i++)
		probe_health_init(&record(w, i)->health, w->now_ms);
}

static int setup(void **state)
{
	struct world *w = mem_alloc(sizeof(*w));

	snprintf(w->dir, sizeof(w->dir), "/tmp/qsXXXXXX");
	ensure(mkdtemp(w->dir));
	snprintf(w->location, sizeof(w->location), "sqlite:%s/store", w->dir);
	kit_open(&w->k, w->location, NULL);
	for (int i = 0; i < PROBES; i++)
		kit_add_probe(&w->k, i);
	begin_time(w);
	*state = w;
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;
	char *command = mem_printf("rm -r %s", w->dir);

	kit_close(&w->k);
	ensure(system(command) == 0);
	free(command);
	free(w);
	return 0;
}

/* Runs a session. HEARD has a letter for each probe, and '-' for one that is silent. */
static void run_session(struct world *w, int64_t later_ms, const char *heard, bool held)
{
	w->now_ms += later_ms;
	for (int i = 0; heard[i]; i++)
		if (heard[i] != '-')
			probe_health_heard(&record(w, i)->health, w->now_ms);
	mass_silence_evaluate(verdicts(w), held, w->now_ms);
	finish_walks(verdicts(w));
}

struct found {
	int n; /* number of alerts about mass silence */
	char text[256];
	enum severity severity;
	size_t monitors;
};

static void find_cb(void *arg, const struct alert *alert)
{
	struct found *f = arg;

	assert_int_equal(alert->kind, ALERT_PROBE);
	if (!mass_silence_is_subject(&alert->probe.id))
		return;
	json_t *monitors = json_block_load(&alert->monitors);
	f->n++;
	f->severity = alert->severity;
	f->monitors = json_array_size(monitors);
	json_decref(monitors);
	assert_string_equal(alert->probe.name, "several probes");
	assert_string_equal(alert->reason.code, "probe.sight");
	assert_in_range(alert->probe.silent, 2, alert->probe.total);
	snprintf(f->text, sizeof(f->text), "%s", alert->reason.text);
}

static struct found alert(const struct world *w)
{
	struct found f = {0};

	alerts_each_lasting(w->k.c.alerts, SUBJECT_PROBE, find_cb, &f);
	return f;
}

/* Whether the vote of probe N is suspect in the only monitor. */
static bool is_suspect(const struct world *w, int n)
{
	const struct watched_monitor *wd = verdicts(w)->watched;

	return wd->w->voter[watch_find(wd->w, probe(w, n)->key)].suspect;
}

static void test_lost_and_found(void **state)
{
	struct world *w = *state;

	kit_add_monitors(&w->k, 1, json_pack("{s:{s:i}}", "quorum", "seats", PROBES));
	run_session(w, MASS_SILENCE_SILENT_MS - 1, "x---", false);
	assert_int_equal(alert(w).n, 0);
	run_session(w, 1, "x---", false);
	assert_int_equal(alert(w).n, 1);
	assert_int_equal(alert(w).severity, SEVERITY_WARNING);
	assert_non_null(strstr(alert(w).text, "3 of 4 probes fell silent at once"));

	/* The silent probes are explained, and the others are not. */
	assert_false(record(w, 0)->in_mass_silence || is_suspect(w, 0));
	assert_int_equal(verdicts_probe_fault(verdicts(w), probe(w, 0)->key), FAULT_NONE);
	for (int i = 1; i < PROBES; i++) {
		assert_true(record(w, i)->in_mass_silence);
		assert_true(probe_health_suspect_status(verdicts(w), probe(w, i)->key));
		assert_true(is_suspect(w, i));
		assert_int_equal(verdicts_probe_fault(verdicts(w), probe(w, i)->key), FAULT_LOST);
		assert_int_equal(record(w, i)->health.excused_at_ms, w->now_ms);
	}
	run_session(w, 1000, "xx--", false); /* half of them: no mass silence */
	assert_int_equal(alert(w).n, 0);
	for (int i = 0; i < PROBES; i++)
		assert_false(record(w, i)->in_mass_silence);
	assert_false(
		probe_health_suspect_status(verdicts(w), probe(w, 3)->key) || is_suspect(w, 3));
}

static bool hung_up(void *arg, uint32_t key)
{
	const struct world *w = arg;

	return key != probe(w, 0)->key;
}

/* Programs that end close their connections: the coordinator's network is not to blame then. */
static void test_programs_that_ended(void **state)
{
	struct world *w = *state;

	run_session(w, MASS_SILENCE_SILENT_MS, "----", false);
	assert_non_null(strstr(alert(w).text, "the network of the coordinator itself"));
	run_session(w, 1000, "xxxx", false);
	verdicts(w)->hooks.hung_up = hung_up;
	verdicts(w)->hooks.arg = w;
	run_session(w, MASS_SILENCE_SILENT_MS, "----", false);
	assert_null(strstr(alert(w).text, "the network of the coordinator"));
	assert_non_null(strstr(alert(w).text, "their programs have ended"));
}

static void test_held(void **state)
{
	struct world *w = *state;

	run_session(w, 60000, "----", true);
	assert_int_equal(alert(w).n, 0);
	assert_false(record(w, 0)->in_mass_silence);
	run_session(w, 1000, "----", false);
	assert_int_equal(alert(w).n, 1);
}

/* Probes that are expected to be silent, or were before, do not count. */
static void test_who_is_missed(void **state)
{
	static const char *const cases[] = {"drained", "revoked", "never joined", "lost"};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct world *w = *state;
		run_session(w, MASS_SILENCE_SILENT_MS, "xx--", false);
		assert_int_equal(alert(w).n, 0);
		/* Two of the three that are left are silent: each has its own alert. */
		char *hash = probe(w, 1)->token_hash;
		int64_t joined_wall_ms = probe(w, 1)->joined_wall_ms;
		probe(w, 1)->drained = i == 0;
		probe(w, 1)->token_hash = i == 1 ? NULL : hash;
		probe(w, 1)->joined_wall_ms = i == 2 ? UNSET : joined_wall_ms;
		record(w, 1)->health.fault = i == 3 ? FAULT_LOST : FAULT_NONE;
		run_session(w, MASS_SILENCE_SILENT_MS, "x---", false);
		assert_int_equal(alert(w).n, 0);
		run_session(w, 1000, "----", false);
		assert_int_equal(alert(w).n, 0); /* the last probe was heard a second ago */
		run_session(w, MASS_SILENCE_SILENT_MS, "----", false);
		struct found found = alert(w);
		assert_int_equal(found.n, 1);
		assert_non_null(strstr(found.text, "3 of 3 probes"));
		assert_false(record(w, 1)->in_mass_silence);
		probe(w, 1)->drained = false;
		probe(w, 1)->token_hash = hash;
		probe(w, 1)->joined_wall_ms = joined_wall_ms;
		record(w, 1)->health.fault = FAULT_NONE;
		run_session(w, 1000, "xxxx", false);
		assert_int_equal(alert(w).n, 0);
	}
}

/* The alert names monitors that are undetermined because of it, and has the severity UNKNOWN. */
static void test_severity(void **state)
{
	struct world *w = *state;

	run_session(w, MASS_SILENCE_SILENT_MS, "----", false);
	assert_int_equal(alert(w).severity, SEVERITY_WARNING);
	verdicts(w)->n_unseen = 1;
	verdicts(w)->unseen = json_pack("[s]", "shop");
	run_session(w, 1000, "----", false);
	assert_int_equal(alert(w).n, 1);
	assert_int_equal(alert(w).severity, SEVERITY_UNKNOWN);
	assert_int_equal(alert(w).monitors, 1);
	verdicts(w)->n_unseen = 0;
	run_session(w, 1000, "----", false);
	assert_int_equal(alert(w).severity, SEVERITY_WARNING);
}

static void test_over_a_restart(void **state)
{
	struct world *w = *state;

	run_session(w, MASS_SILENCE_SILENT_MS, "----", false);
	assert_int_equal(alert(w).n, 1);
	kit_close(&w->k);
	kit_open(&w->k, w->location, NULL);
	begin_time(w);
	assert_int_equal(alert(w).n, 1);
	assert_true(verdicts(w)->silence.lost);
	run_session(w, MASS_SILENCE_SILENT_MS, "----", true);
	run_session(w, 1000, "----", false);
	assert_int_equal(alert(w).n, 1);
	run_session(w, 1000, "xxxx", false);
	assert_int_equal(alert(w).n, 0);
	assert_false(verdicts(w)->silence.lost);
}

/* Version 0.3 had one alert for all monitors without a quorum, which nothing else would close. */
static void test_released_quorum_alert_ends(void **state)
{
	struct world *w = *state;
	const struct id subject = {
		{0, 0, 0, 0, 0, 0, 0x70, 0, 0x80, 0, 'q', 'u', 'o', 'r', 'u', 'm'}};
	char id[ID_TEXT_SIZE];
	json_t *several = json_pack("{s:s, s:s, s:s, s:s}", "id", id_format(&subject, id), "name",
		"several probes", "region", "*", "fault", "quorum");

	(void)alerts_raise(w->k.c.alerts, &(struct alert_facts){.kind = ALERT_PROBE,
						  .severity = SEVERITY_UNKNOWN,
						  .subject = subject,
						  .probe = several,
						  .reason_code = "probe.quorum",
						  .reason_text = "",
						  .started_wall_ms = UNSET});
	json_decref(several);
	assert_non_null(alerts_case(w->k.c.alerts, ALERT_PROBE, &subject));
	kit_close(&w->k);
	kit_open(&w->k, w->location, NULL);
	assert_null(alerts_case(w->k.c.alerts, ALERT_PROBE, &subject));
}

static void test_subject(void **state)
{
	struct world *w = *state;
	struct id nobody = {{0}};

	assert_false(mass_silence_is_subject(&nobody));
	assert_false(mass_silence_is_subject(&probe(w, 0)->id));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(test_lost_and_found),
		TEST(test_programs_that_ended),
		TEST(test_held),
		TEST(test_who_is_missed),
		TEST(test_severity),
		TEST(test_over_a_restart),
		TEST(test_released_quorum_alert_ends),
		TEST(test_subject),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
