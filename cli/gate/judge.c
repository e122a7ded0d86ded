// SPDX-License-Identifier: MIT
/* From the votes of a trial to the outcome of a test, and its summary. */
#include "cli/gate/gate.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/verdict.h"

#include <stdlib.h>
#include <string.h>

struct votes {
	int regions, up, warning, down, silent;
	/* With expect.same, of the regions where the target works: */
	bool differ, lack_value;
};

static bool has_verdict(const json_t *vote, enum verdict verdict)
{
	return text_same(value_text(vote, "verdict", NULL), verdict_names[verdict]);
}

static bool counts(const json_t *vote)
{
	return !json_is_false(value_at(vote, "counts"));
}

/* The value of expect.same; NULL if the monitor has none, or the check has failed. */
static const json_t *value_of(const json_t *vote)
{
	return has_verdict(vote, VERDICT_UP) || has_verdict(vote, VERDICT_WARNING)
		       ? value_at(vote, "value")
		       : NULL;
}

static void compare_values(const json_t *trial, struct votes *n)
{
	const char *first = NULL;
	const json_t *vote;
	size_t i;

	json_array_foreach (value_at(trial, "votes"), i, vote) {
		const json_t *value = value_of(vote);
		const char *hash = value_text(value, "hash", NULL);

		first = first ? first : hash;
		n->lack_value |= value && (!hash || !value_text(value, "text", NULL));
		n->differ |=
			(hash && !text_same(hash, first)) || json_is_true(value_at(value, "mixed"));
	}
}

static struct votes count_votes(const json_t *trial)
{
	struct votes n = {0};
	const json_t *vote;
	size_t i;

	json_array_foreach (value_at(trial, "votes"), i, vote) {
		n.regions += counts(vote);
		n.up += has_verdict(vote, VERDICT_UP);
		n.warning += has_verdict(vote, VERDICT_WARNING);
		n.down += has_verdict(vote, VERDICT_DOWN);
	}
	n.silent = n.regions - n.up - n.warning - n.down;
	compare_values(trial, &n);
	return n;
}

/* Unlike the state of a monitor, a test is not up if its silent regions could complete a quorum for
 * down. */
static enum outcome quorum_outcome(const struct votes *n, const json_t *trial)
{
	int64_t down = value_int(trial, "quorum.down", 1), up = value_int(trial, "quorum.up", 1);

	if (n->down >= down)
		return OUTCOME_FAILED;
	if (n->up + n->warning >= up && n->down + n->silent < down)
		return OUTCOME_PASSED;
	return n->silent > 0 || n->regions == 0 ? OUTCOME_UNDETERMINED : OUTCOME_FAILED;
}

static enum outcome strict_outcome(const struct votes *n)
{
	if (n->down + n->warning > 0 || n->differ)
		return OUTCOME_FAILED;
	return n->up > 0 && n->silent == 0 && !n->lack_value ? OUTCOME_PASSED
							     : OUTCOME_UNDETERMINED;
}

/* Adds REGION to the regions that have TEXT in common. */
static void group_add(json_t *groups, const char *text, const char *region)
{
	const char *others = json_string_value(json_object_get(groups, text));

	json_object_set_new(groups, text,
		others ? json_sprintf("%s, %s", others, region) : json_string(region));
}

/* Prints "; tokyo, virginia: status 503" for each reason why regions are not up. */
static void print_reasons(FILE *out, const json_t *trial)
{
	json_t *groups = json_object(), *vote, *regions;
	const char *reason;
	size_t i;

	json_array_foreach (value_at(trial, "votes"), i, vote) {
		char *text = mem_printf("%s%s",
			!counts(vote)                        ? "not counted, because "
			: has_verdict(vote, VERDICT_WARNING) ? "warning: "
							     : "",
			value_text(vote, "detail", "?"));
		if (!has_verdict(vote, VERDICT_UP))
			group_add(groups, text, value_text(vote, "region", "?"));
		free(text);
	}
	json_object_foreach (groups, reason, regions)
		fprintf(out, "; %s: %s", json_string_value(regions), reason);
	json_decref(groups);
}

char *gate_describe_value(const json_t *vote)
{
	const json_t *value = value_of(vote);
	const char *text = value_text(value, "text", NULL);

	if (!value)
		return NULL;
	if (!value_text(value, "hash", NULL))
		return mem_printf("no value to compare%s%s", text ? ": " : "", text ? text : "");
	if (json_is_true(value_at(value, "mixed")))
		return mem_strdup("the addresses return different values");
	return text ? mem_printf("value \"%s\"", text) : mem_strdup("the value is absent");
}

/* Groups the regions by hash, since different values can have the same description. */
static void print_values(FILE *out, const json_t *trial)
{
	json_t *groups = json_object(), *vote, *regions;
	const char *key;
	size_t i;

	json_array_foreach (value_at(trial, "votes"), i, vote) {
		char *words = gate_describe_value(vote);
		char *text = words ? mem_printf("%s %s", value_text(vote, "value.hash", ""), words)
				   : NULL;

		if (text)
			group_add(groups, text, value_text(vote, "region", "?"));
		free(text);
		free(words);
	}
	json_object_foreach (groups, key, regions)
		fprintf(out, "; %s:%s", json_string_value(regions), strchr(key, ' '));
	json_decref(groups);
}

static char *summarize(const struct gate_test *test, const struct votes *n, bool strict)
{
	bool down = test->outcome == OUTCOME_FAILED && n->down > 0;
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	ensure(out != NULL);
	if (n->regions == 0)
		fputs("no region has a probe for this monitor", out);
	else
		fprintf(out, "%s in %d of %d region%s", down ? "down" : "up",
			down ? n->down : n->up + (strict ? 0 : n->warning), n->regions,
			n->regions == 1 ? "" : "s");
	if (n->differ)
		fputs(", with different values", out);
	print_reasons(out, test->trial);
	print_values(out, test->trial);
	ensure(fclose(out) == 0);
	return text;
}

void gate_evaluate(struct gate_test *test, bool strict)
{
	struct votes n = count_votes(test->trial);

	test->outcome = strict ? strict_outcome(&n) : quorum_outcome(&n, test->trial);
	free(test->summary);
	test->summary = summarize(test, &n, strict);
}

void gate_count(const struct gate *gate, size_t count[OUTCOME_COUNT])
{
	for (int o = 0; o < OUTCOME_COUNT; o++)
		count[o] = 0;
	for (size_t i = 0; i < gate->n; i++)
		count[gate->test[i].outcome]++;
}
