// SPDX-License-Identifier: MIT
#include "coordinator/explain/agreement_words.h"

#include "proto/base/buf.h"
#include "proto/base/member.h"
#include "proto/seen.h"
#include "quorate/sentence.h"

#include <stdlib.h>

#define NAMED_MAX       5 /* values in a sentence, so that a message stays small */
#define WORDS_MAX_BYTES 4096

char *agreement_quote(const json_t *seen)
{
	return seen_quote(member_text(seen, "text"), json_is_true(json_object_get(seen, "mixed")));
}

/* Groups LIST by the member KEY of "seen": {KEY: {"seen", "seats", "regions"}}. VALUES selects the
 * checks with a value, or those without. */
static json_t *group(const json_t *list, const char *key, bool values)
{
	json_t *groups = json_object(), *one;
	size_t i;

	json_array_foreach (list, i, one) {
		json_t *seen = json_object_get(one, "seen");
		const char *name = member_text(seen, key);
		if (!name || values != (member_text(seen, "hash") != NULL))
			continue;
		const json_t *before = json_object_get(groups, name);
		json_object_set_new(groups, name,
			json_pack("{s:O, s:I, s:s++}", "seen", seen, "seats",
				json_integer_value(json_object_get(before, "seats")) + 1, "regions",
				member_text_or_empty(before, "regions"), before ? ", " : "",
				member_text_or_empty(one, "region")));
	}
	return groups;
}

static int seats_of(const json_t *one)
{
	return (int)json_integer_value(json_object_get(one, "seats"));
}

static const json_t *find_majority(json_t *groups, int seats)
{
	const char *hash;
	json_t *one;

	json_object_foreach (groups, hash, one)
		if (2 * seats_of(one) > seats &&
			!json_is_true(json_object_get(json_object_get(one, "seen"), "mixed")))
			return one;
	return NULL;
}

/* `"41" (tokyo, osaka), "40" (paris)`: all GROUPS but EXCEPT. The caller frees it. */
static char *list_values(json_t *groups, const json_t *except)
{
	struct buf out;
	const char *hash;
	json_t *one;
	int n = 0;

	buf_init(&out, WORDS_MAX_BYTES);
	json_object_foreach (groups, hash, one) {
		if (one == except || ++n > NAMED_MAX)
			continue;
		char *value = agreement_quote(json_object_get(one, "seen"));
		(void)buf_printf(
			&out, "%s%s (%s)", n > 1 ? ", " : "", value, member_text(one, "regions"));
		free(value);
	}
	(void)buf_printf(&out, "%s", n > NAMED_MAX ? ", …" : "");
	return buf_take(&out);
}

json_t *agreement_sentence(const json_t *list, int seats)
{
	json_t *groups = group(list, "hash", true), *out;
	const json_t *most = find_majority(groups, seats);
	char *others = list_values(groups, most);
	char *agreed = agreement_quote(json_object_get(most, "seen"));

	if (most && *others)
		out = json_sprintf(SAY_SEATS_DIFFER, seats_of(most), seats, agreed, others);
	else if (most)
		out = json_sprintf(SAY_SEATS_AGREE, seats_of(most), seats, agreed);
	else if (*others)
		out = json_sprintf(SAY_NO_MAJORITY, seats, others);
	else
		out = json_string(SAY_NO_VALUES);
	free(agreed);
	free(others);
	json_decref(groups);
	return out;
}

void agreement_add_finding(json_t *findings, const char *what, json_t *words)
{
	json_array_append_new(findings, json_pack("{s:s, s:o}", "what", what, "words", words));
}

/* Seats that all lack the value agree for ever, which is what a typing error in expect.same leads
 * to. */
void agreement_add_values(json_t *findings, const json_t *list, int seats)
{
	json_t *groups = group(list, "hash", true);
	const json_t *seen =
		json_object_get(json_object_iter_value(json_object_iter(groups)), "seen");

	agreement_add_finding(findings, "values", agreement_sentence(list, seats));
	if (json_object_size(groups) == 1 && !member_text(seen, "text") &&
		!json_is_true(json_object_get(seen, "mixed")))
		agreement_add_finding(findings, "absent", json_string(SAY_VALUE_ABSENT));
	json_decref(groups);
}

void agreement_add_refusals(json_t *findings, const json_t *list)
{
	json_t *groups = group(list, "text", false), *one;
	const char *why;

	json_object_foreach (groups, why, one)
		agreement_add_finding(findings, "no_value",
			json_sprintf(SAY_NO_VALUE_IN, member_text(one, "regions"), why));
	json_decref(groups);
}

json_t *agreement_of_trial(const json_t *results, int seats)
{
	json_t *findings = json_array(), *groups = group(results, "hash", true);

	agreement_add_values(findings, results, seats);
	if (seats >= SAME_SEATS_MIN && json_object_size(groups) == (size_t)seats)
		agreement_add_finding(findings, "restless", json_string(SAY_ALL_DIFFER));
	agreement_add_refusals(findings, results);
	json_decref(groups);
	return json_pack("{s:o}", "findings", findings);
}
