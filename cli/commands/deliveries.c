// SPDX-License-Identifier: MIT
/* Prints the delivery status of an alert's messages, below the alert. */
#include "cli/commands/cli.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* "alert.opened" -> "opened" */
static const char *short_type(const char *type)
{
	const char *dot = strchr(type, '.');
	return dot ? dot + 1 : type;
}

/* The API's state "delivered" says only that the receiver accepted the message. */
static const char *state_of(const json_t *delivery)
{
	const char *state = value_text(delivery, "state", "?");
	return strcmp(state, "delivered") == 0 && !json_is_true(value_at(delivery, "confirmed"))
		       ? "accepted"
		       : state;
}

void cli_print_deliveries(struct cli *cli, const char *alert)
{
	static const char *const headers[] = {
		"CHANNEL", "MESSAGE", "STATE", ">FAILED", "WHEN", "PROBLEM", NULL};
	char *path = client_path("/api/v1/alerts/%s/deliveries", alert);
	json_t *response = NULL, *one;
	struct table *t;
	size_t i;

	if (client_request(cli->client, "GET", path, NULL, &response) == 200 &&
		json_array_size(value_at(response, "items")) > 0) {
		t = table_new(headers);
		json_array_foreach (value_at(response, "items"), i, one) {
			table_add(t, value_text(one, "channel", NULL));
			table_add(t, short_type(value_text(one, "event", "?")));
			table_add(t, state_of(one));
			table_add(t, value_text(one, "attempts", NULL));
			table_add_ago(t, value_text(one, "at", NULL));
			table_add(t, value_text(one, "error", NULL));
		}
		fputs("\nMessages\n", cli->out);
		table_print(t, cli->out, cli->color, 2);
	}
	json_decref(response);
	free(path);
}
