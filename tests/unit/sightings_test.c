// SPDX-License-Identifier: MIT
/* The boundaries of the certificate alert. The letters are those of certificate_kit.h. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/outage/outage.h"
#include "tests/unit/certificate_kit.h"

/*
 * A script has a word for each interval, with a letter for each seat, and "*N" repeats a word. The log has the number of the
 * check, from 1, for each event: "4 open warning". "?" marks an unconfirmed alert.
 */
static const char *play(struct kit *k, const char *script)
{
	static const char *const verbs[] = {
		[WATCH_OPEN] = "open", [WATCH_CHANGE] = "change", [WATCH_CLOSE] = "close"};
	int n = k->w->n_voters, number = 0;

	for (const char *word = script; *word; word += strcspn(word, " "), word += *word == ' ') {
		long checks = n * (word[n] == '*' ? strtol(word + n + 1, NULL, 10) : 1);
		for (int i = 0; i < checks; i++) {
			char text[64];
			k->now_ms += k->w->rule.interval_ms / n;
			const struct watch_action *a = kit_check(k, i % n, word[i % n]);
			number++;
			if (!a)
				continue;
			bool open = a->type != WATCH_CLOSE;
			snprintf(text, sizeof(text), "%d %s%s%s%s", number, verbs[a->type],
				open ? " " : "", open ? kit_severities[a->severity] : "",
				open && watch_certificate(k->w)->is_unconfirmed ? "?" : "");
			kit_say(k, text);
		}
	}
	return kit_log(k);
}

static void test_histories(void **state)
{
	static const struct {
		const char *what;
		int seats, q;
		const char *script, *log;
	} table[] = {
		{"it ages, and is renewed", 3, 2, "ooo www ccc nnn",
			"4 open warning; 7 change critical; 12 close"},
		{"a new monitor", 3, 2, "ccc nnn", "2 open critical; 6 close"},
		{"an old one is installed", 3, 2, "nnn www nnn", "5 open warning; 9 close"},
		{"one region keeps it", 3, 2, "www wnn*50 cnn nnn",
			"2 open warning; 154 change critical; 157 close"},
		{"one seat only", 3, 2, "nnn xnn*5 nnn", "6 open warning?; 19 close"},
		{"one seat, a check too few to be steady", 3, 2, "nnn xnn*4 nnn*10",
			"6 open warning?; 43 close"},
		{"a second seat, much later", 3, 2, "nnn xnn*20 xxn",
			"6 open warning?; 65 change critical"},
		{"a second seat, at the same severity", 3, 2, "nnn wnn*2 wwn",
			"6 open warning?; 11 change warning"},
		{"two seats of five confirm", 5, 3, "nnnnn cnncn", "9 open critical"},
		{"each seat has its own", 3, 2, "nnn wxn", "5 open warning"},
		{"q is 1", 3, 1, "nnn xnn", "4 open critical"},
		{"one seat in all", 1, 1, "n c n", "2 open critical; 3 close"},
		{"a silent seat delays the opening no longer", 3, 2, "nnn nn-*2 xn-",
			"11 open warning?"},
		{"a seat has never voted", 3, 2, "nn- xn-*3", "8 open warning?"},
		{"one miss less than the patience", 3, 2, "nnn nnw wnn nnn*9 wnn",
			"7 open warning"},
		{"as many as the patience", 3, 2, "nnn nnw wnn nnn*10", "7 open warning; 37 close"},
		{"the patience grows with the gaps", 3, 2, "nnn nnw wnn nnn*9 wnn nnn*40",
			"7 open warning; 153 close"},
		{"it returns after a renewal", 3, 2, "www nnn*2 wnn nnn*9",
			"2 open warning; 6 close; 10 open warning"},
		{"steady again", 3, 2, "www nww www*11 nnn", "2 open warning; 42 close"},
		{"no longer seen, so never critical", 3, 2, "nnn nnw wnn nnn*5", "7 open warning"},
		{"an outage uses up no patience", 3, 2, "nnn nnw wnn DDD*50 nnn*5",
			"7 open warning"},
		{"only some checks get it during an outage", 3, 2, "nnn nnw wnn wwN*5 nnn*10",
			"7 open warning; 54 close"},
		{"it is renewed during an outage", 3, 2, "www NNN*5 nnn",
			"2 open warning; 20 close"},
		{"a seat is silent at a renewal", 3, 2, "www ww-*2 nn-",
			"2 open warning; 11 close"},
		{"the seat that keeps it falls silent", 3, 2, "www wnn*2 -nn*61",
			"2 open warning; 187 close"},
		{"the seat that keeps it fails", 3, 2, "www wnn*2 Dnn*50", "2 open warning"},
		{"it expires in one region", 3, 2, "ccc cnn enn*100 nnn",
			"2 open critical; 307 close"},
		{"an expired one is only an outage", 3, 2, "nnn eee*3", ""},
		{"the threshold is lowered", 3, 2, "www ooo", "2 open warning; 6 close"},
		{"an intercepted seat outlasts a renewal", 3, 2, "ccc xcc*2 xnn",
			"2 open critical; 12 change warning?"},
	};
	int failed = 0;

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct kit k;
		kit_start(&k, table[i].seats, table[i].q, table[i].seats > 1 ? 2 : 1);
		const char *log = play(&k, table[i].script);
		if (strcmp(log, table[i].log) != 0) {
			print_error("%s: \"%s\", not \"%s\"\n", table[i].what, log, table[i].log);
			failed++;
		}
		kit_clear(&k);
	}
	assert_int_equal(failed, 0);
}

static bool is_supported(const struct kit *k)
{
	const struct outage o = outage_of(k->w, 0, k->now_ms);

	return outage_supports(&o, ALERT_CERTIFICATE);
}

static void test_escalates_only_while_seen(void **state)
{
	struct kit k;

	(void)state;
	kit_start(&k, 3, 2, 2);
	assert_string_equal(play(&k, "nnn nnw wnn"), "7 open warning");
	assert_true(is_supported(&k));
	assert_string_equal(play(&k, "nnn"), "");
	assert_false(is_supported(&k));
	assert_string_equal(play(&k, "nwn"), "");
	assert_true(is_supported(&k));
	kit_clear(&k);
}

/* So a renewal closes the alert with the vote of the u-th seat and one further check, however long the interval is. */
static void test_asks_the_other_seats(void **state)
{
	struct kit k;

	(void)state;
	kit_start(&k, 3, 2, 2);
	struct certificate_notes *notes = &watch_rare_notes(k.w)->certificate;
	play(&k, "nnn");
	k.now_ms += 1000;
	assert_null(kit_check(&k, 0, 'w'));
	assert_int_equal(notes->to_check, 6);
	play(&k, "www");
	k.now_ms += 1000;
	assert_null(kit_check(&k, 0, 'n'));
	assert_int_equal(notes->to_check, 0);
	assert_null(kit_check(&k, 1, 'n'));
	assert_int_equal(notes->to_check, 4);
	notes->to_check = 0;
	assert_string_equal(play(&k, "nnw*3"), "");
	assert_int_equal(notes->to_check, 0);
	kit_clear(&k);
}

static void test_restart(void **state)
{
	static const struct {
		struct sighting stored;
		const char *script, *log;
	} table[] = {
		{{.confirmed = true}, "nnn", "2 close"},
		{{.confirmed = true, .partial = true}, "nnw*3 nnc nnn",
			"12 change critical; 15 close"},
		{{.confirmed = true, .intermittent = true, .longest_gap = 20}, "nnn*30",
			"80 close"},
		{{.witness = 3, .witness_seat = 2, .partial = true}, "nnc*3 cnc",
			"10 change critical"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct sighting stored = table[i].stored;
		struct kit k;
		stored.severity = SEVERITY_WARNING;
		stored.fingerprint = KIT_OLD;
		kit_start(&k, 3, 2, 2);
		watch_restore(k.w, ALERT_CERTIFICATE, SEVERITY_WARNING, 5);
		watch_restore_certificate(k.w, &stored, k.now_ms);
		assert_string_equal(play(&k, table[i].script), table[i].log);
		kit_clear(&k);
	}
}

static void test_hides_no_regional_outage(void **state)
{
	static const char *const scripts[] = {"nnn cnn*2 enn*5", "ccc cnn enn*5"};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(scripts); i++) {
		struct kit k;
		kit_start(&k, 3, 2, 2);
		k.w->rule.rounds = 0;
		play(&k, scripts[i]);
		assert_true(k.w->slot[ALERT_CERTIFICATE].open && k.w->slot[ALERT_REGIONAL].open);
		kit_clear(&k);
	}
}

/*
 * All seats have the old certificate. Then each check gets it with a chance of one in ONE_IN (0: never), except the first.
 * Returns how long after that check the alert closes; -1: it is open when two verifications are over.
 */
static int64_t renew(int seats, uint32_t one_in, uint32_t *random)
{
	struct kit k;

	kit_start(&k, seats, seats / 2 + 1, seats / 2 + 1);
	struct certificate_notes *notes = &watch_rare_notes(k.w)->certificate;
	for (int i = 0; i < seats; i++, k.now_ms += 1000)
		kit_find(&k, i, 'c');
	int64_t from_ms = k.now_ms, closed_ms = -1;
	kit_find(&k, 0, 'n');
	while (notes->to_verify) {
		notes->to_verify = false;
		k.now_ms += 10;
		for (int i = 0; i < seats * RENEWAL_ROUNDS; i++) {
			*random = *random * 1664525 + 1013904223;
			if (i > 0 && i % seats == 0)
				k.now_ms += watch_renewal_gap_ms(&k.w->rule);
			kit_find(
				&k, i % seats, one_in && (*random >> 16) % one_in == 0 ? 'c' : 'n');
		}
		if (k.w->slot[ALERT_CERTIFICATE].open) {
			k.now_ms = notes->verify_until_ms;
			kit_find(&k, 0, '-');
		}
	}
	if (!k.w->slot[ALERT_CERTIFICATE].open)
		closed_ms = k.now_ms - from_ms;
	kit_clear(&k);
	return closed_ms;
}

/* The manual quotes these shares. */
static void test_verifies_a_renewal(void **state)
{
	uint32_t random = 1;
	int quarter = 0, eighth = 0;

	(void)state;
	for (int seats = 1; seats <= 5; seats += 2)
		assert_int_equal(renew(seats, 0, &random), 4010);
	for (int i = 0; i < 2000; i++) {
		quarter += renew(3, 4, &random) >= 0;
		eighth += renew(3, 8, &random) >= 0;
	}
	assert_in_range(quarter, 30, 50);
	assert_in_range(eighth, 320, 400);
}

static void test_lost_verification_delays_briefly(void **state)
{
	struct kit k;

	(void)state;
	kit_start(&k, 1, 1, 1);
	play(&k, "c");
	k.now_ms += 1000;
	kit_find(&k, 0, 'n');
	assert_true(k.w->slot[ALERT_CERTIFICATE].open);
	assert_false(is_supported(&k));
	assert_int_equal(k.next_ms - k.now_ms, 4000 + k.w->rule.timeout_ms + 2000);
	k.now_ms = k.next_ms;
	kit_find(&k, 0, '-');
	assert_false(k.w->slot[ALERT_CERTIFICATE].open);
	kit_clear(&k);
}

static void test_fingerprints(void **state)
{
	const uint32_t all[] = {sightings_fingerprint("CN=a", "CN=ca", "a", 1000),
		sightings_fingerprint("CN=b", "CN=ca", "a", 1000),
		sightings_fingerprint("CN=a", "CN=proxy", "a", 1000),
		sightings_fingerprint("CN=a", "CN=ca", "a,b", 1000),
		sightings_fingerprint("CN=a", "CN=ca", "a", 2000),
		sightings_fingerprint("CN=aCN=ca", NULL, "a", 1000), 0};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(all); i++)
		for (size_t k = 0; k < i; k++)
			assert_int_not_equal(all[i], all[k]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_histories),
		cmocka_unit_test(test_escalates_only_while_seen),
		cmocka_unit_test(test_asks_the_other_seats),
		cmocka_unit_test(test_restart),
		cmocka_unit_test(test_hides_no_regional_outage),
		cmocka_unit_test(test_verifies_a_renewal),
		cmocka_unit_test(test_lost_verification_delays_briefly),
		cmocka_unit_test(test_fingerprints),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
