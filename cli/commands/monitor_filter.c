// SPDX-License-Identifier: MIT
/* Options that choose monitors: for lists, and for commands about many monitors at once. */
#include "cli/commands/cli.h"
#include "cli/client/client.h"
#include "proto/base/mem.h"
#include "proto/base/plural.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define NAMED_MAX 20 /* monitors listed when asking for confirmation */

/* Options and parameters of the API. A monitor has to match one value of each, or ALL values. */
static const struct filter {
	const char *option, *parameter;
	bool all;
} filters[] = {{"name", "name", true}, {"service", "service", false}, {"label", "label", true},
	{"state", "state", false}, {"org", "organization", false}, {"source", "source", false}};

/* Counts in MATCHES, by ID, the monitors that match VALUE of FILTER. */
static int count_matches(
	struct cli *cli, const struct filter *filter, const char *value, json_t *matches)
{
	json_t *list = cli_list(cli, 0, "GET /monitors?%s=%s", filter->parameter, value), *m;
	size_t i;

	json_array_foreach (value_at(list, "items"), i, m) {
		const char *id = value_text(m, "id", "");
		json_object_set_new(matches, id,
			json_integer(json_integer_value(json_object_get(matches, id)) + 1));
	}
	return cli_finish(list);
}

/* The API takes one value for each parameter, so a repeated option needs a request per value. */
static int narrow(struct cli *cli, const struct filter *filter, json_t *items)
{
	json_t *matches = json_object();
	const char *value;
	int n = 0, rc = CLI_OK;

	while (rc == CLI_OK && (value = args_nth(cli->args, filter->option, n++)))
		rc = count_matches(cli, filter, value, matches);
	for (size_t i = json_array_size(items); i-- > 0;) {
		const char *id = value_text(json_array_get(items, i), "id", "");
		if (json_integer_value(json_object_get(matches, id)) < (filter->all ? n - 1 : 1))
			json_array_remove(items, i);
	}
	json_decref(matches);
	return rc;
}

json_t *monitor_filter_list(struct cli *cli, const struct args *args, bool effective)
{
	char *request = mem_printf("GET /monitors?effective=%s", effective ? "true" : "false");

	for (const struct filter *f = filters; f < filters + ARRAY_LEN(filters); f++) {
		if (!args_nth(args, f->option, 0) || args_nth(args, f->option, 1))
			continue;
		char *value = client_path("%s", args_value(args, f->option));
		mem_append(&request, "&%s=%s", f->parameter, value);
		free(value);
	}
	json_t *list = cli_list(cli, 0, request);
	free(request);
	for (const struct filter *f = filters; list && f < filters + ARRAY_LEN(filters); f++)
		if (args_nth(args, f->option, 1) &&
			narrow(cli, f, value_at(list, "items")) != CLI_OK) {
			json_decref(list);
			return NULL;
		}
	return list;
}

bool monitor_filter_given(const struct args *args)
{
	for (size_t i = 0; i < ARRAY_LEN(filters); i++)
		if (args_has(args, filters[i].option))
			return true;
	return false;
}

static int by_text(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Names the organizations of the monitors in ITEMS, if there are several. */
static void note_organizations(struct cli *cli, const json_t *items)
{
	size_t n = json_array_size(items), distinct = 0;
	const char **names = mem_array(n + 1, sizeof(*names));
	char *words = NULL;

	for (size_t i = 0; i < n; i++)
		names[i] = value_text(json_array_get(items, i), "organization", "default");
	qsort(names, n, sizeof(*names), by_text);
	for (size_t i = 0; i < n; i++)
		if (i == 0 || strcmp(names[i], names[i - 1]) != 0)
			mem_append(&words, "%s%s", distinct++ ? ", " : "", names[i]);
	if (distinct > 1)
		cli_note(cli, "quorate: monitors of %zu organizations match: %s; --org selects one",
			distinct, words);
	free(words);
	free(names);
}

/* Lists the monitors that would be changed, and asks for --yes. */
static int ask_for_yes(struct cli *cli, const json_t *items, const char *done)
{
	const json_t *m;
	size_t i;

	json_array_foreach (items, i, m) {
		if (i == NAMED_MAX)
			break;
		text_print(cli->out, value_text(m, "name", "?"));
		fputc('\n', cli->out);
	}
	if (json_array_size(items) > NAMED_MAX)
		fprintf(cli->out, "… and %zu more\n", json_array_size(items) - NAMED_MAX);
	cli_note(cli, "quorate: %zu %s %s. Nothing was changed", json_array_size(items),
		PLURAL(json_array_size(items), "monitor matches; with --yes it is",
			"monitors match; with --yes they are"),
		done);
	return CLI_USAGE;
}

/* Adds STEP to the counter of the parent TEXT of M's organization in COUNTS, and returns the
 * sum. */
static json_int_t count_parent(json_t *counts, const json_t *m, const char *text, int step)
{
	const char *organization = value_text(m, "organization", "default");
	size_t n = strlen(organization);
	char *key = strncmp(text, organization, n) == 0 && text[n] == '/'
			    ? mem_strdup(text)
			    : mem_printf("%s/%s", organization, text);
	json_int_t sum = json_integer_value(json_object_get(counts, key)) + step;

	if (step)
		json_object_set_new(counts, key, json_integer(sum));
	free(key);
	return sum;
}

static void count_parents(json_t *counts, const json_t *m, int step)
{
	const json_t *parent;
	size_t i;

	json_array_foreach (json_object_get(m, "parents"), i, parent)
		if (json_is_string(parent))
			(void)count_parent(counts, m, json_string_value(parent), step);
}

static bool has_children(json_t *counts, const json_t *m)
{
	return count_parent(counts, m, value_text(m, "name", ""), 0) ||
	       count_parent(counts, m, value_text(m, "external_id", ""), 0) ||
	       count_parent(counts, m, value_text(m, "id", ""), 0);
}

/* Moves each parent in ITEMS after its children, because it cannot be removed before them. */
static void put_children_first(json_t *items)
{
	json_t *counts = json_object(), *m;
	size_t i, n = json_array_size(items), deferred = 0;

	json_array_foreach (items, i, m)
		count_parents(counts, m, 1);
	for (i = 0; deferred < n - i;) {
		m = json_array_get(items, i);
		if (has_children(counts, m)) {
			json_array_append(items, m);
			json_array_remove(items, i);
			deferred++;
		} else {
			count_parents(counts, m, -1);
			deferred = 0;
			i++;
		}
	}
	json_decref(counts);
}

/* Whether the last request failed because of its monitor, so that the next one may succeed. */
static bool is_about_monitor(struct cli *cli)
{
	int status = client_last_status(cli->client);

	return status == 403 || status == 404 || status == 409 || status == 422;
}

static int change_all(struct cli *cli, const struct args *args, const json_t *items,
	const char *done, monitor_fn fn)
{
	size_t n = json_array_size(items), tried = 0, failed = 0;
	bool goes_on = true;

	for (; tried < n && goes_on; tried++) {
		const json_t *m = json_array_get(items, tried);
		const char *name = value_text(m, "name", "?");
		int status = fn(cli, args, value_text(m, "id", "?"), name);
		if (status == CLI_OK)
			continue;
		if (status != CLI_FAILED)
			return status;
		failed++;
		goes_on = is_about_monitor(cli);
		(void)cli_fail(cli, "monitor %s could not be %s", name, done);
	}
	if (tried < n)
		return cli_fail(cli, "%zu of %zu monitors are %s; stopped before the last %zu",
			tried - failed, n, done, n - tried);
	return failed ? cli_fail(cli, "%zu of %zu monitors are %s", n - failed, n, done) : CLI_OK;
}

static int change_chosen(struct cli *cli, const struct args *args, const char *done, monitor_fn fn)
{
	json_t *list = monitor_filter_list(cli, args, false);
	int status = CLI_OK;

	if (!list)
		return CLI_FAILED;
	put_children_first(json_object_get(list, "items"));
	note_organizations(cli, value_at(list, "items"));
	if (json_array_size(value_at(list, "items")) == 0)
		cli_note(cli, "No monitor matches; nothing was changed.");
	else if (!args_has(args, "yes"))
		status = ask_for_yes(cli, value_at(list, "items"), done);
	else
		status = change_all(cli, args, value_at(list, "items"), done, fn);
	json_decref(list);
	return status;
}

int monitor_each(struct cli *cli, const struct args *args, const char *done, monitor_fn fn)
{
	bool given = monitor_filter_given(args);

	(void)args_has(args, "yes"); /* it confirms a single monitor, too */
	if (args->n_operands > 0 && given)
		return cli_usage(cli, "a name and a filter are both given; accepted: one of them");
	if (args->n_operands == 0 && !given)
		return cli_usage(cli,
			"a monitor is required: its name, or a filter such as --service SHOP or --label NAME=VALUE");
	/* Every name contains the empty text, which an unset variable of a script yields. */
	const char *name;
	for (int i = 0; (name = args_nth(args, "name", i)); i++)
		if (!*name)
			return cli_usage(cli,
				"--name is empty, and would match every monitor; accepted: a part of their names");
	return given ? change_chosen(cli, args, done, fn)
		     : fn(cli, args, args->operand[0], args->operand[0]);
}
