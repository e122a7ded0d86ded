// SPDX-License-Identifier: MIT
#include "cli/commands/recipients.h"

#include "cli/commands/evidence.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdlib.h>

/* NULL after any error, which only omits details from the output. Frees PATH. */
static json_t *fetch(struct cli *cli, char *path)
{
	json_t *response = NULL;

	if (client_request(cli->client, "GET", path, NULL, &response) != 200) {
		json_decref(response);
		response = NULL;
	}
	free(path);
	return response;
}

/* ---- of an alert that would open */

int64_t recipients_delay_ms(const json_t *preview, const json_t *recipient, const char *member)
{
	int64_t from_wall_ms, to_wall_ms;

	if (time_parse(value_text(preview, "at", ""), &from_wall_ms) == -1 ||
		time_parse(value_text(recipient, member, ""), &to_wall_ms) == -1)
		return -1;
	return to_wall_ms > from_wall_ms ? to_wall_ms - from_wall_ms : 0;
}

/* For example "default/phone, on call in duty, after 5m, wakes after 7m". The caller frees it. */
static char *describe_planned(const json_t *preview, const json_t *one)
{
	int64_t sent_ms = recipients_delay_ms(preview, one, "at");
	int64_t wakes_ms = recipients_delay_ms(preview, one, "wakes_at");
	char *line = mem_strdup(value_text(one, "channel", "?")), delay[DURATION_TEXT_SIZE];

	if (value_text(one, "rota", NULL))
		mem_append(&line, ", on call in %s", value_text(one, "rota", ""));
	if (sent_ms != wakes_ms && sent_ms > 0)
		mem_append(&line, ", after %s", duration_format(sent_ms, delay));
	else if (sent_ms == 0 && wakes_ms > 0)
		mem_append(&line, ", at once");
	if (wakes_ms > 0)
		mem_append(&line, ", wakes after %s", duration_format(wakes_ms, delay));
	else if (wakes_ms == 0)
		mem_append(&line, ", wakes at once");
	return line;
}

void recipients_print_preview(struct cli *cli, const json_t *preview)
{
	const json_t *all = value_at(preview, "receivers"), *one;
	size_t i;

	if (json_is_array(all) && json_array_size(all) == 0)
		evidence_line(cli, "notifies", "nobody");
	json_array_foreach (all, i, one) {
		char *line = describe_planned(preview, one);
		evidence_line(cli, i == 0 ? "notifies" : "", line);
		free(line);
	}
	if (value_text(preview, "silent_route", NULL)) {
		char *line = mem_printf("the silent route %s excludes the organization's channels",
			value_text(preview, "silent_route", ""));
		evidence_line(cli, "", line);
		free(line);
	}
}

void recipients_print_of_monitor(struct cli *cli, const char *monitor)
{
	json_t *preview = fetch(cli, client_path("/api/v1/monitors/%s/receivers", monitor));

	recipients_print_preview(cli, preview);
	json_decref(preview);
}

/* ---- of a real alert */

/* For example "default/phone: informed at TIME; will be woken at TIME". The caller frees it. */
static char *describe_actual(const json_t *one)
{
	const char *at = value_text(one, "at", NULL), *wakes_at = value_text(one, "wakes_at", NULL);
	char *line = mem_printf("%s:", value_text(one, "channel", "?")), local[TEXT_SIZE];
	bool is_notified = json_is_true(value_at(one, "told")), informs = !text_same(at, wakes_at);

	if (informs)
		mem_append(&line, " %sinformed at %s", is_notified ? "" : "will be ",
			text_local(local, at));
	if (wakes_at)
		mem_append(&line, "%s %swoken at %s", informs ? ";" : "",
			json_is_true(value_at(one, "woken")) ? "" : "will be ",
			text_local(local, wakes_at));
	return line;
}

void recipients_print_of_alert(struct cli *cli, const char *alert)
{
	json_t *list = fetch(cli, client_path("/api/v1/alerts/%s/receivers", alert));
	const json_t *one;
	size_t i;

	json_array_foreach (value_at(list, "items"), i, one) {
		char *line = describe_actual(one);
		evidence_line(cli, i == 0 ? "recipients" : "", line);
		free(line);
	}
	json_decref(list);
}
