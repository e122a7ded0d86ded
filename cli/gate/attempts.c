// SPDX-License-Identifier: MIT
/* The history of a test that --wait repeats: the attempts that did not pass, and the passes since
 * then. */
#include "cli/gate/gate.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>

static void add_failure(struct gate_test *test)
{
	struct gate_failure *last =
		test->n_failures > 0 ? &test->failure[test->n_failures - 1] : NULL;

	if (last && last->last == test->attempts - 1 && last->outcome == test->outcome &&
		text_same(last->summary, test->summary)) {
		last->last++;
		return;
	}
	test->failure = mem_resize(test->failure, test->n_failures + 1, sizeof(*test->failure));
	test->failure[test->n_failures++] = (struct gate_failure){.first = test->attempts,
		.last = test->attempts,
		.outcome = test->outcome,
		.summary = mem_strdup(test->summary)};
}

/* An undetermined attempt says nothing about the target. */
static bool has_failed(const struct gate_test *test)
{
	for (size_t i = 0; i < test->n_failures; i++)
		if (test->failure[i].outcome == OUTCOME_FAILED)
			return true;
	return false;
}

bool gate_add_attempt(struct gate_test *test)
{
	test->attempts++;
	if (test->outcome != OUTCOME_PASSED) {
		add_failure(test);
		return false;
	}
	if (!has_failed(test))
		return false;
	int passes = test->attempts - test->failure[test->n_failures - 1].last;
	if (passes >= GATE_PASSES)
		return false;
	test->outcome = OUTCOME_FAILED;
	free(test->summary);
	test->summary = mem_printf("%d of the %d passes in a row that are required after a failure",
		passes, GATE_PASSES);
	return true;
}

char *gate_failure_text(const struct gate_failure *f)
{
	return f->first == f->last
		       ? mem_printf("attempt %d: %s", f->first, f->summary)
		       : mem_printf("attempts %d-%d: %s", f->first, f->last, f->summary);
}
