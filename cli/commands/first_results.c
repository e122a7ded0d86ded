// SPDX-License-Identifier: MIT
#include "cli/commands/first_results.h"

#include "cli/client/client.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

json_t *first_results_await_ids(struct cli *cli, json_t *ids)
{
	if (args_has(cli->args, "no-wait") || json_array_size(ids) == 0)
		return NULL;
	json_t *body = json_pack("{s:O}", "monitors", ids), *response = NULL;

	(void)fflush(cli->out);
	if (client_request(cli->client, "POST", "/api/v1/first-results", body, &response) != 200)
		cli_note(cli,
			"quorate: warning: the change is stored, but its first results are unknown; "
			"'quorate monitor list' shows them");
	json_decref(body);
	return response;
}

json_t *first_results_await(struct cli *cli, const json_t *monitors)
{
	json_t *ids = json_array(), *monitor, *response;
	size_t i;

	json_array_foreach (monitors, i, monitor)
		json_array_append(ids, json_object_get(monitor, "id"));
	response = first_results_await_ids(cli, ids);
	json_decref(ids);
	return response;
}

static void warn_of_each(struct cli *cli, const json_t *lines)
{
	const json_t *line;
	size_t i;

	(void)fflush(cli->out);
	json_array_foreach (lines, i, line)
		cli_note(cli, "quorate: warning: %s", json_string_value(line));
}

void first_results_warn(struct cli *cli, const json_t *response)
{
	warn_of_each(cli, value_at(response, "first_results.warnings"));
	warn_of_each(cli, value_at(response, "first_results.notices"));
}

/* Prints the monitors with RESULT, of which there are N. */
static void print_kind(struct cli *cli, const json_t *items, const char *result, json_int_t n)
{
	/* A monitor whose checks give no verdict stays in the state pending. */
	const char *shown = text_same(result, "undetermined") ? "pending" : result;
	const json_t *item;
	char word[16];
	size_t i;

	snprintf(word, sizeof(word), "%-8s", shown);
	json_array_foreach (items, i, item) {
		if (!text_same(value_text(item, "result", NULL), result))
			continue;
		style_print(cli->out, cli->color, style_of(shown), word);
		text_printf(cli->out, "  %s  %s\n", value_text(item, "name", "?"),
			value_text(item, "detail", ""));
		n--;
	}
	if (n > 0) {
		style_print(cli->out, cli->color, style_of(shown), word);
		text_printf(cli->out, "  and %lld more\n", (long long)n);
	}
}

void first_results_print(struct cli *cli, const json_t *response)
{
	json_t *counts = value_at(response, "first_results.counts"), *n;
	const char *result;

	json_object_foreach (counts, result, n)
		print_kind(cli, value_at(response, "first_results.items"), result,
			json_integer_value(n));
	warn_of_each(cli, value_at(response, "first_results.notices"));
}
