// SPDX-License-Identifier: MIT
/* Stories of the alerts differs and changed. A step lasts some minutes, with one check of each voter in each. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/agreement_kit.h"

/* Besides the letters of agreement_kit.h, a step can be one of the words in act(). */
struct step {
	const char *letters;
	int minutes;
	const char *log;
};

// clang-format off
static const struct story {
	const char *name;
	int seats, per_seat;
	struct step step[9];
} stories[] = {
	{"a stale seat", 3, 1, {{"abb", 16, "changed b"}, {"abb", 1, "differs"}, {"bbb", 1, "agrees"}}},
	{"a seat that is ahead", 3, 1, {{"baa", 16, ""}, {"baa", 1, "differs"}, {"aaa", 1, "agrees"}}},
	{"one stale seat through several releases", 3, 1, {{"abb", 6, "changed b"}, {"acc", 6, "changed c"}, {"add", 6, "changed d differs"}}},
	{"a seat that lags, but follows", 3, 1, {{"abb", 10, "changed b"}, {"bcc", 10, "changed c"}, {"cdd", 10, "changed d"}}},
	{"no majority", 3, 1, {{"abc", 20, "differs"}, {"abb", 1, "changed b"}, {"bbb", 1, "agrees"}}},
	{"half of the seats are no majority", 4, 1, {{"bbaa", 20, "differs"}, {"bb--", 90, ""}}},
	{"silent seats count", 5, 1, {{"bb---", 20, ""}, {"bbb--", 1, "changed b"}}},
	{"addresses differ everywhere", 3, 1, {{"MMM", 16, ""}, {"MMM", 1, "differs"}, {"aaa", 1, "agrees"}}},
	{"failed checks have no value", 3, 1, {{"Daa", 20, ""}, {"?aa", 20, ""}, {"DDb", 20, ""}}},
	{"a failed check does not restart the time", 3, 1, {{"baa", 8, ""}, {"Daa", 8, ""}, {"baa", 1, "differs"}}},
	{"agreement does", 3, 1, {{"baa", 12, ""}, {"aaa", 1, ""}, {"baa", 12, ""}}},
	{"silence keeps differs open for an hour", 3, 1, {{"baa", 20, "differs"}, {"-aa", 60, ""}, {"-aa", 1, "agrees"}}},
	{"but not that of a seat which agreed", 3, 1, {{"baa", 20, "differs"}, {"ba-", 2, ""}, {"aa-", 1, "agrees"}}},
	{"nor that of one in quarantine", 3, 1, {{"baa", 20, "differs"}, {"quarantine", 0, "agrees"}, {"baa", 20, ""}}},
	{"a quarantined seat changes nothing", 3, 1, {{"quarantine", 0, ""}, {"bba", 5, ""}}},
	{"after a restart all seats are awaited", 3, 1, {{"baa", 20, "differs"}, {"restart", 0, ""}, {"-aa", 30, ""}, {"aaa", 1, "agrees"}}},
	{"a dismissed differs stays closed", 3, 1, {{"baa", 20, "differs"}, {"dismiss differs", 0, ""}, {"baa", 40, ""}, {"aaa", 1, "agrees"}}},
	{"a voter is outvoted in its seat", 3, 3, {{"baaaaaaaa", 20, ""}, {"baabaaaaa", 20, "differs"}}},
	{"a change is taken back", 3, 1, {{"bbb", 5, "changed b"}, {"---", 90, ""}, {"aaa", 2, ""}, {"aaa", 1, "back"}}},
	{"values alternate, and the old one stays", 3, 1, {{"bbb", 1, "changed b"}, {"aaa", 2, ""}, {"bbb", 1, "alternates b"}, {"aaa", 30, ""}, {"aaa", 1, "back"}}},
	{"a new value among alternating ones", 3, 1, {{"bbb", 1, "changed b"}, {"aaa", 1, ""}, {"bbb", 1, "alternates b"}, {"ccc", 1, "changed c"}}},
	{"two new values alternate", 3, 1, {{"bbb", 1, "changed b"}, {"ccc", 1, "changed c"}, {"bbb", 1, ""}, {"ccc", 1, ""}, {"bbb", 9, ""}}},
	{"closing accepts values that alternate", 3, 1, {{"bbb", 1, "changed b"}, {"aaa", 1, ""}, {"bbb", 1, "alternates b"}, {"dismiss", 0, ""}, {"aaa", 9, ""}, {"bbb", 9, ""}, {"aaa", 30, ""}, {"aaa", 1, "accept b changed a"}}},
	{"a change is accepted", 3, 1, {{"bbb", 1, "changed b"}, {"dismiss", 0, ""}, {"bbb", 5, ""}, {"aaa", 3, "accept b changed a"}, {"aaa", 30, ""}, {"bbb", 3, "back"}}},
	{"only the announced value is accepted", 3, 1, {{"bbb", 1, "changed b"}, {"ccc", 1, "changed c"}, {"dismiss", 0, ""}, {"bbb", 3, "accept c changed b"}}},
	{"reopening takes the acceptance back", 3, 1, {{"bbb", 1, "changed b"}, {"dismiss", 0, ""}, {"bbb", 5, ""}, {"reopen", 0, ""}, {"aaa", 3, "back"}}},
	{"a change during maintenance", 3, 1, {{"maintenance", 0, ""}, {"abb", 30, "accept b"}, {"free", 0, ""}, {"abb", 15, ""}, {"abb", 1, "differs"}}},
	{"a change before maintenance", 3, 1, {{"bbb", 1, "changed b"}, {"maintenance", 0, ""}, {"bbb", 5, ""}, {"ccc", 1, "accept c back"}}},
	{"a parent is down", 3, 1, {{"parent", 0, ""}, {"abb", 30, ""}, {"free", 0, "differs changed b"}}},
	{"the hold after a start", 3, 1, {{"hold", 0, ""}, {"bbb", 1, ""}, {"free", 0, "changed b"}}},
	{"alert.after", 3, 1, {{"after", 0, ""}, {"bbb", 4, ""}, {"aaa", 1, ""}, {"bbb", 5, ""}, {"bbb", 1, "alternates b"}, {"aaa", 31, "back"}}},
};
// clang-format on

static void act(struct jury *j, const char *word)
{
	struct watch *w = j->k.w;

	j->log[0] = '\0';
	w->held = strcmp(word, "hold") == 0;
	watch_block(w,
		strcmp(word, "maintenance") == 0 ? BLOCK_MAINTENANCE
		: strcmp(word, "parent") == 0    ? BLOCK_PARENT
						 : BLOCK_NONE,
		j->k.now_ms);
	if (strcmp(word, "quarantine") == 0)
		watch_exclude(w, 1, EXCLUDED_QUARANTINE);
	if (strcmp(word, "dismiss differs") == 0)
		j->differs = AGREEMENT_DISMISSED;
	if (strcmp(word, "dismiss") == 0 || strcmp(word, "reopen") == 0)
		j->changed = word[0] == 'd' ? AGREEMENT_DISMISSED : AGREEMENT_OPEN;
	if (strcmp(word, "after") == 0)
		w->rule.after_ms = 300000;
	if (strcmp(word, "restart") == 0) {
		j->a = (struct agreement){.accepted = j->a.accepted};
		agreement_set_voters(&j->a, w, j->voter, j->k.now_ms);
	}
	jury_tick(j);
}

static void stories_end_as_told(void **state)
{
	int wrong = 0;

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(stories); i++) {
		const struct story *s = &stories[i];
		struct jury j;
		jury_init(&j, s->seats, s->per_seat, 60000);
		assert_string_equal(
			jury_live(&j, &"aaaaaaaaa"[9 - s->seats * s->per_seat], 1), "accept a");
		for (const struct step *step = s->step; step->letters; step++) {
			if (step->minutes == 0)
				act(&j, step->letters);
			else
				jury_live(&j, step->letters, step->minutes);
			if (strcmp(j.log, step->log) == 0)
				continue;
			print_error("%s, step %d: '%s' in place of '%s'\n", s->name,
				(int)(step - s->step) + 1, j.log, step->log);
			wrong++;
		}
		kit_clear(&j.k);
	}
	assert_int_equal(wrong, 0);
}

static void a_delayed_change_has_a_timer(void **state)
{
	struct jury j;

	(void)state;
	jury_init(&j, 3, 1, 3600000);
	j.k.w->rule.after_ms = 300000;
	jury_live(&j, "aaa", 1);
	assert_string_equal(jury_live(&j, "bbb", 1), "");
	assert_int_equal(j.due_ms, j.k.now_ms + 300000);
	j.k.now_ms = j.due_ms;
	jury_tick(&j);
	assert_string_equal(j.log, "changed b");
	kit_clear(&j.k);
}

/* The majority has the new value after ten minutes, but its next checks come after that of the first seat. */
static void an_old_vote_of_the_majority_proves_nothing(void **state)
{
	struct jury j;

	(void)state;
	jury_init(&j, 3, 1, 3600000);
	jury_live(&j, "aaa", 1);
	jury_live(&j, "b--", 1);
	j.k.now_ms += 300000;
	jury_sees(&j, 1, 'a', 0);
	jury_sees(&j, 2, 'a', 0);
	j.k.now_ms -= 300000;
	assert_string_equal(jury_live(&j, "b--", 1), "");
	kit_clear(&j.k);
}

static void voters_keep_their_values_when_seats_change(void **state)
{
	struct agreement_voter other[VOTERS_MAX];
	struct jury j;

	(void)state;
	jury_init(&j, 3, 1, 60000);
	assert_string_equal(jury_live(&j, "baa", 10), "accept a");
	watch_seat(j.k.w, 2, 2, 1); /* the first and the last voter change places */
	watch_seat(j.k.w, 0, 0, 3);
	assert_false(agreement_has_same_voters(&j.a, j.k.w));
	agreement_set_voters(&j.a, j.k.w, other, j.k.now_ms);
	assert_true(agreement_has_same_voters(&j.a, j.k.w));
	assert_string_equal(jury_live(&j, "aab", 8), "differs");
	kit_clear(&j.k);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(stories_end_as_told),
		cmocka_unit_test(a_delayed_change_has_a_timer),
		cmocka_unit_test(an_old_vote_of_the_majority_proves_nothing),
		cmocka_unit_test(voters_keep_their_values_when_seats_change),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
