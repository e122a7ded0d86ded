// SPDX-License-Identifier: MIT
#include "tests/sim/user.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "tests/sim/command.h"
#include "tests/sim/inbox.h"
#include "tests/whole/client.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *word_at(const json_t *words, size_t i)
{
	return json_string_value(json_array_get(words, i));
}

/* The caller frees it. */
static char *request_line(const char *method, const char *path)
{
	const char *mark = strstr(path, "CASE");

	if (!mark)
		return mem_printf("%s /api/v1%s", method, path);
	json_t *list = client_call(NULL, "GET /api/v1/alerts"),
	       *items = json_object_get(list, "items");
	char *line = mem_printf("%s /api/v1%.*s%s%s", method, (int)(mark - path), path,
		value_text(json_array_get(items, 0), "case", ""), mark + strlen("CASE"));
	json_decref(list);
	return line;
}

/* Returns the page before and after the press, as a new array. */
static json_t *press_button(const char *inbox, const char *button)
{
	char *all = json_dumps(inbox_get(inbox), 0), get[128], post[128], form[32];
	const char *link = all ? strstr(all, "/ack/") : NULL;

	ensure(link);
	int length = (int)strcspn(link, "\\\" |>");
	snprintf(get, sizeof(get), "GET %.*s", length, link);
	snprintf(post, sizeof(post), "POST %.*s", length, link);
	snprintf(form, sizeof(form), "confirm=%s", button);
	char *before = client_send(get, "", "");
	free(client_send(post, "Content-Type: application/x-www-form-urlencoded\r\n", form));
	char *after = client_send(get, "", "");
	json_t *pages = json_pack("[{s:s, s:s}]", "before", before, "after", after);
	free(after);
	free(before);
	free(all);
	return pages;
}

/* Returns an item for each line, as a new reference. */
static json_t *read_metrics(void)
{
	char *text = client_read("GET /metrics"), *rest = text;
	json_t *lines = json_array();

	for (char *line; (line = strsep(&rest, "\n"));)
		json_array_append_new(lines, json_string(line));
	free(text);
	return lines;
}

/* Returns the items of the response, as a new reference. */
static json_t *call_api(const json_t *words, bool as_customer)
{
	json_t *body = word_at(words, 2) ? json_loads(word_at(words, 2), 0, NULL) : NULL;

	ensure(body || !word_at(words, 2));
	if (strcmp(word_at(words, 1), "/metrics") == 0)
		return read_metrics();
	char *line = request_line(word_at(words, 0), word_at(words, 1));
	json_t *response = as_customer ? client_call_as("customer2", body, line)
				       : client_call(body, "%s", line),
	       *items = json_incref(json_object_get(response, "items"));
	free(line);
	if (!items)
		return json_pack("[o*]", response);
	json_array_extend(items, json_object_get(response, "objects")); /* of an apply */
	json_decref(response);
	return items;
}

static void report_job(const char *name, const char *event)
{
	json_t *job = client_call(NULL, "GET /api/v1/monitors/%s/heartbeat", name);

	json_decref(client_call(
		NULL, "GET %s/%s", strstr(value_text(job, "address", "/beat/"), "/beat/"), event));
	json_decref(job);
}

static bool meets(const json_t *item, const char *condition)
{
	size_t length = strcspn(condition, "=~");
	const char *wanted = condition + length + 1;
	char *field = mem_strndup(condition, length), *value = value_words(value_at(item, field));
	bool is_met = condition[length] == '=' ? strcmp(value, wanted) == 0
					       : strstr(value, wanted) != NULL;

	free(value);
	free(field);
	return is_met;
}

static bool meets_all(const json_t *item, const json_t *conditions)
{
	for (size_t i = 0; i < json_array_size(conditions); i++)
		if (!meets(item, word_at(conditions, i)))
			return false;
	return true;
}

static int count_items(const json_t *items, const struct scn_expect *e)
{
	json_t *seen = json_object(), *item;
	size_t i;
	int n = 0;

	json_array_foreach (items, i, item) {
		const char *key = e->by ? value_text(item, e->by, "") : NULL;
		if (!meets_all(item, e->words) || (key && json_object_get(seen, key)))
			continue;
		if (key)
			json_object_set_new(seen, key, json_true());
		n++;
	}
	json_decref(seen);
	return n;
}

static void fold_blanks(char *text)
{
	char *to = text;

	for (const char *s = text; *s; s++)
		if (!isspace((unsigned char)*s))
			*to++ = *s;
		else if (!isspace((unsigned char)s[1]))
			*to++ = ' ';
	*to = '\0';
}

void user_take_step(
	struct loop *loop, const struct scn *s, const struct scn_step *step, struct outcome *out)
{
	json_t *items = NULL;

	ensure(loop);
	if (step->what == AT_JOB) {
		report_job(word_at(step->words, 0), word_at(step->words, 1));
		return;
	}
	if (step->what == AT_REQUEST || step->what == AT_CUSTOMER)
		items = call_api(step->words, step->what == AT_CUSTOMER);
	if (step->what == AT_PRESS)
		items = press_button(word_at(step->words, 0), word_at(step->words, 1));
	if (step->what == AT_INBOX)
		items = json_incref(inbox_get(word_at(step->words, 0)));
	char *output = items ? json_dumps(items, 0) : command_run(loop, step->words);
	fold_blanks(output);
	for (int i = 0; i < s->n_expects; i++) {
		const struct scn_expect *e = &s->expect[i];
		if (e->step != step)
			continue;
		int found = e->what == EXPECT_ITEMS ? count_items(items, e)
						    : strstr(output, word_at(e->words, 0)) != NULL;
		out->was_shown[i] = scn_allows(e, found);
		if (!out->was_shown[i])
			printf("  %s:%d: found %d in: %s\n", s->file, e->line, found, output);
	}
	free(output);
	json_decref(items);
}
