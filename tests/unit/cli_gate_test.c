// SPDX-License-Identifier: MIT
/* quorate test: outcomes of votes, and what the end-to-end tests cannot get from a real coordinator. */
#include "tests/unit/cli_kit.h"

#include "cli/gate/gate.h"
#include "proto/base/mem.h"

#define PASSED       OUTCOME_PASSED
#define FAILED       OUTCOME_FAILED
#define UNDETERMINED OUTCOME_UNDETERMINED

/* Up, warning, down, no vote, not counted. With expect.same: the values a and b, none (?), absent (0), and mixed addresses. */
static json_t *vote_of(char letter)
{
	const char *verdict = letter == 'w'          ? "warning"
			      : letter == 'd'        ? "down"
			      : strchr("-x", letter) ? "none"
						     : "up";
	json_t *vote = json_pack("{s:s, s:b, s:s, s:s}", "region", "r", "counts", letter != 'x',
		"verdict", verdict, "detail", "");

	if (strchr("ab?0m", letter))
		json_object_set_new(vote, "value",
			json_pack("{s:s?, s:s?, s:b}", "hash",
				letter == '?'   ? NULL
				: letter == 'b' ? "b"
						: "a",
				"text", letter == '0' ? NULL : "the same beginning", "mixed",
				letter == 'm'));
	return vote;
}

static void votes_decide(void **state UNUSED)
{
	static const struct {
		const char *votes;
		int down, up;
		enum outcome by_quorum, strictly;
	} cases[] = {
		{"", 1, 1, UNDETERMINED, UNDETERMINED},
		{"xx", 1, 1, UNDETERMINED, UNDETERMINED},
		{"uuux", 2, 2, PASSED, PASSED},
		{"uud", 2, 2, PASSED, FAILED},
		{"www", 2, 2, PASSED, FAILED},
		{"uu-", 2, 2, PASSED, UNDETERMINED},
		{"uu-", 1, 2, UNDETERMINED, UNDETERMINED},
		{"ud-", 2, 2, UNDETERMINED, FAILED},
		{"dd-", 2, 2, FAILED, FAILED},
		{"udd", 3, 2, FAILED, FAILED},
		{"uu---", 3, 2, UNDETERMINED, UNDETERMINED},
		{"uudd-", 3, 2, UNDETERMINED, FAILED},
		{"uuu--", 3, 2, PASSED, UNDETERMINED},
		{"aaa", 2, 2, PASSED, PASSED},
		{"aab", 2, 2, PASSED, FAILED},
		{"?aa", 2, 2, PASSED, UNDETERMINED},
		{"???", 2, 2, PASSED, UNDETERMINED},
		{"000", 2, 2, PASSED, UNDETERMINED},
		{"mmm", 2, 2, PASSED, FAILED},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *votes = json_array();
		struct gate_test test = {
			.trial = json_pack("{s:o, s:{s:i, s:i}}", "votes", votes, "quorum", "down",
				cases[i].down, "up", cases[i].up)};

		for (const char *v = cases[i].votes; *v; v++)
			json_array_append_new(votes, vote_of(*v));
		for (int strict = 0; strict <= 1; strict++) {
			gate_evaluate(&test, strict);
			if (test.outcome != (strict ? cases[i].strictly : cases[i].by_quorum))
				fail_msg(
					"case %zu, strict %d: outcome %d", i, strict, test.outcome);
		}
		json_decref(test.trial);
		free(test.summary);
	}
}

static void a_failure_needs_passes_in_a_row(void **state UNUSED)
{
	/* Attempts: passed, failed, undetermined. The second string has the test's outcome after each. */
	static const char *const cases[][3] = {
		{"p", "p", ""},
		{"uup", "uup", "attempts 1-2: u;"},
		{"fppppp", "fffffp", "attempt 1: f;"},
		{"ffppppfppppp", "fffffffffffp", "attempts 1-2: f;attempt 7: f;"},
		{"fpuppppp", "ffuffffp", "attempt 1: f;attempt 3: u;"},
		{"fpfpfpfpfpfp", "ffffffffffff",
			"attempt 1: f;attempt 3: f;attempt 5: f;attempt 7: f;attempt 9: f;attempt 11: f;"},
	};
	static const char letters[] = {[UNDETERMINED] = 'u', [PASSED] = 'p', [FAILED] = 'f', '\0'};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct gate_test test = {0};
		char listed[128] = "";

		for (size_t k = 0; cases[i][0][k]; k++) {
			test.outcome = (enum outcome)(strchr(letters, cases[i][0][k]) - letters);
			test.summary = mem_printf("%c", cases[i][0][k]);
			assert_int_equal(gate_add_attempt(&test), cases[i][0][k] != cases[i][1][k]);
			assert_int_equal(letters[test.outcome], cases[i][1][k]);
			free(test.summary);
		}
		for (size_t k = 0; k < test.n_failures; k++) {
			char *text = gate_failure_text(&test.failure[k]);

			snprintf(
				strchr(listed, '\0'), sizeof(listed) - strlen(listed), "%s;", text);
			free(text);
			free(test.failure[k].summary);
		}
		assert_string_equal(listed, cases[i][2]);
		free(test.failure);
	}
}

static void a_response_without_votes_passes_nothing(void **state UNUSED)
{
	static const char *const responses[] = {ANSWER("200", "{\"id\":\"1\",\"name\":\"shop\"}"),
		ANSWER("200",
			"{\"results\":[{\"region\":\"r\",\"verdict\":\"up\"}],\"silent\":[]}"),
		NULL};
	static struct recorded server;

	recorded_start(&server, responses);
	struct ran r = run("test", "shop", "--wait", "1h");
	recorded_stop(&server);
	assert_int_equal(r.status, CLI_FAILED);
	ran_free(&r);
}

static void a_trial_that_may_have_run_is_not_repeated(void **state UNUSED)
{
	static const char *const responses[] = {ANSWER("200", "{\"id\":\"1\",\"name\":\"order\"}"),
		ANSWER("502", "<h1>Bad Gateway</h1>"), NULL};
	static struct recorded server;

	recorded_start(&server, responses);
	struct ran r = run("test", "order", "--wait", "1m");
	recorded_stop(&server);
	assert_int_equal(r.status, CLI_FAILED);
	assert_contains(r.out, "not repeated");
	ran_free(&r);
}

static void the_report_has_only_characters_of_xml(void **state UNUSED)
{
	char name[] = "<&\"\x01\xff\xef\xbf\xbf検", path[] = "/tmp/report.XXXXXX", text[1024] = "";
	struct gate_test test = {.name = name, .organization = name, .summary = name};
	FILE *file;

	close(mkstemp(path));
	assert_int_equal(junit_write(&(struct gate){.test = &test, .n = 1}, path), 0);
	assert_non_null(file = fopen(path, "re"));
	assert_true(fread(text, 1, sizeof(text) - 1, file) > 0);
	fclose(file);
	unlink(path);
	assert_contains(text, " name=\"&lt;&amp;&quot;\ufffd\ufffd\ufffd検\"");
	assert_contains(
		text, "<testsuites name=\"quorate\" tests=\"1\" failures=\"0\" errors=\"1\" time=");
	assert_contains(text, "errors=\"1\" skipped=\"0\"");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(votes_decide),
		cmocka_unit_test(a_failure_needs_passes_in_a_row),
		cmocka_unit_test(a_response_without_votes_passes_nothing),
		cmocka_unit_test(a_trial_that_may_have_run_is_not_repeated),
		cmocka_unit_test(the_report_has_only_characters_of_xml),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
