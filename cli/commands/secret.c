// SPDX-License-Identifier: MIT
/* quorate secret: named values for the credentials of monitors and channels. A value is read from
 * standard input, never from the command line, and is not shown again. */
#include "cli/commands/cli.h"
#include "cli/commands/checks_now.h"
#include "cli/commands/first_results.h"
#include "proto/base/input.h"
#include "proto/base/mem.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/limits.h"
#include "quorate/minmax.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define ROOM INPUT_ROOM(SECRET_VALUE_MAX_BYTES)

/* Reads the value without the line break at its end. Returns {"value": …}, or NULL after printing
 * an error. */
static json_t *read_value(struct cli *cli, const char *name)
{
	char text[ROOM], *prompt = mem_printf("Value of %s", name);
	ssize_t n = cli_read_secret(cli, prompt, text, sizeof(text));
	const char *why;
	json_t *value = NULL;

	free(prompt);
	if (n == -1) {
		cli_fail(cli, "cannot read the value from standard input: %s", strerror(errno));
		return NULL;
	}
	n = input_decode_secret(text, (size_t)n, sizeof(text), &why);
	if (n == -1)
		cli_usage(cli, "secret set: the value on standard input is %s", why);
	else if (n < SECRET_VALUE_MIN_BYTES || n > SECRET_VALUE_MAX_BYTES)
		cli_usage(cli,
			"secret set: the value on standard input is %s; accepted: %d to %d bytes",
			n == 0                       ? "empty"
			: n < SECRET_VALUE_MIN_BYTES ? "too short"
						     : "too long",
			SECRET_VALUE_MIN_BYTES, SECRET_VALUE_MAX_BYTES);
	else if (memchr(text, '\0', (size_t)n) || !(value = json_stringn(text, (size_t)n)))
		cli_usage(cli,
			"secret set: the value on standard input is not text; accepted: UTF-8");
	explicit_bzero(text, sizeof(text));
	return value ? json_pack("{s:o}", "value", value) : NULL;
}

/* ---- the monitors of a new value */

constexpr size_t CHECKED_MAX = 20;

struct secret_users {
	struct cli *cli;
	const json_t *names;
};

static void warn_if_down(void *arg, size_t index, const json_t *trial)
{
	const struct secret_users *users = arg;
	const json_t *vote, *failed = nullptr;
	int64_t votes = 0, down = 0;
	size_t i;

	json_array_foreach (value_at(trial, "votes"), i, vote) {
		const char *verdict = value_text(vote, "verdict", "none");

		votes += !text_same(verdict, "none");
		down += text_same(verdict, "down");
		failed = text_same(verdict, "down") ? vote : failed;
	}
	if (failed && down >= min_i64(value_int(trial, "quorum.down", 1), votes))
		cli_note(users->cli, "quorate: warning: %s: is down with the new value: %s",
			json_string_value(json_array_get(users->names, index)),
			value_text(failed, "detail", ""));
}

/* The id of the monitor NAME that uses SECRET; null if it is paused, or gone. */
static json_t *id_to_check(struct cli *cli, const char *secret, const char *name)
{
	int n = (int)strcspn(secret, "/");
	char *whole = secret[n] ? mem_printf("%.*s/%s", n, secret, name)
				: mem_printf(ORGANIZATION_DEFAULT "/%s", name);
	char *path = client_path("/api/v1/monitors/%s", whole);
	json_t *monitor = nullptr;
	bool is_checked = client_request(cli->client, "GET", path, nullptr, &monitor) == 200 &&
			  !text_same(value_text(monitor, "state", nullptr), "paused");
	json_t *id = is_checked ? json_string(value_text(monitor, "id", "")) : json_null();

	json_decref(monitor);
	free(path);
	free(whole);
	return id;
}

/* A new value keeps the votes of its monitors, so the coordinator has no first results to wait
 * for. */
static void check_users(struct cli *cli, const json_t *secret)
{
	struct secret_users users = {cli, value_at(secret, "used_by")};
	json_t *ids = json_array();

	(void)fflush(cli->out);
	for (size_t i = 0; i < json_array_size(users.names) && i < CHECKED_MAX; i++)
		json_array_append_new(
			ids, id_to_check(cli, value_text(secret, "name", ""),
				     json_string_value(json_array_get(users.names, i))));
	checks_now(cli->client, ids, warn_if_down, &users);
	json_decref(ids);
}

static int command_secret_set(struct cli *cli, const struct args *args)
{
	const char *name = args->operand[0];

	if (args->n_operands > 1)
		return cli_usage(cli,
			"secret set: other users can read command lines, so pass the value on standard input: quorate secret set %s <FILE",
			name);
	json_t *body = read_value(cli, name);
	if (!body)
		return CLI_USAGE;
	json_t *response = cli_call(cli, body, "PUT /secrets/%s", name);
	cli_print_warnings(cli, name, response);
	if (json_array_size(value_at(response, "used_by")) > 0 && !args_has(args, "no-wait"))
		check_users(cli, response);
	if (value_int(response, "monitors", 0) > 0)
		return cli_confirm(cli, response,
			"Secret %s has a new value; the probes that vote on its monitors (%s) get it now.",
			name, value_text(response, "monitors", "?"));
	return cli_confirm(cli, response,
		"Secret %s is stored. Monitors and channels refer to it as {secret: %s}.", name,
		value_text(response, "name", name));
}

static const char *const columns[] = {"NAME", ">MONITORS", "CHANGED", NULL};

static void add_row(struct table *t, const json_t *secret)
{
	table_add(t, value_text(secret, "name", NULL));
	table_add(t, value_text(secret, "monitors", NULL));
	table_add_ago(t, value_text(secret, "changed_at", NULL));
}

/* ---- the command line */

static const struct cli_option secret_set_options[] = {FIRST_RESULTS_NO_WAIT, {0}};

const struct command secret_commands[] = {
	{"secret", "set", "NAME", 1, 2, .options = secret_set_options, .run = command_secret_set,
		.summary = "Create or change a secret; the value is read from standard input",
		.details =
			"  quorate secret set shop-token <FILE\n\n"
			"Monitors and channels refer to it in place of a credential:\n"
			"  request: {headers: {Authorization: {secret: shop-token}}}\n"
			"The value is sent as it is, so include \"Bearer \"; a trailing newline is "
			"removed. A probe receives it only for the monitors that it checks, and it is never "
			"shown again."},
	{"secret", "list", .call = "GET /secrets", .columns = columns, .add_row = add_row,
		.empty = "There is no secret yet: quorate secret set NAME <FILE",
		.summary = "List secrets, without their values, and how many monitors use them"},
	{"secret", "remove", "NAME", 1, 1, .call = "DELETE /secrets/%s",
		.done = "Secret %s is removed.",
		.summary = "Remove a secret that no monitor or channel uses"},
	{0},
};
