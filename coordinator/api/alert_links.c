// SPDX-License-Identifier: MIT
/*
 * The pages that the links in alerts lead to. A browser gets the dashboard. Everything else gets a
 * text, which holds nothing of the alert since no API key was asked for, and says how to see it.
 */
#include "coordinator/api/handlers.h"
#include "coordinator/api/pages/pages.h"

#include "proto/base/mem.h"

#include <ctype.h>
#include <stdlib.h>

#define CASE_SIZE 7 /* K7F-2QX */

/* Only what looks like a case is repeated. */
static bool is_case(const char *text)
{
	for (int i = 0; i < CASE_SIZE; i++)
		if (i == 3 ? text[i] != '-' : !isalnum((unsigned char)text[i]))
			return false;
	return text[CASE_SIZE] == '\0';
}

static void handle_alert_link(struct api_request *r)
{
	const char *id = r->params[0];
	char *text;

	if (!is_case(id)) {
		reply_not_found(r, "alert");
		return;
	}
	if (page_answers(r))
		return;
	text = mem_printf(
		"Alert %s of quorate\n"
		"\n"
		"What happened, and why:  quorate explain %s\n"
		"To acknowledge it:        quorate alert ack %s\n"
		"\n"
		"Both work on the coordinator's machine, as root, and wherever the command line has an API key.\n",
		id, id, id);
	api_reply_text(r, 200, "text/plain; charset=utf-8", text);
	free(text);
}

static void handle_alerts_link(struct api_request *r)
{
	if (page_answers(r))
		return;
	api_reply_text(r, 200, "text/plain; charset=utf-8",
		"Alerts of quorate\n\n"
		"All that are open:  quorate alert list\n\n"
		"This works on the coordinator's machine, as root, and wherever the command line "
		"has an API key.\n");
}

static const struct route routes[] = {
	{"GET", "/alerts", "showAlerts", NO_KEY, handle_alerts_link, .query = ANY_QUERY,
		.gives = "page",
		.summary =
			"The dashboard's page about alerts; for clients that are not browsers, how to show them."},
	{"GET", "/alerts/{alert}", "showAlert", NO_KEY, handle_alert_link, .query = ANY_QUERY,
		.gives = "page",
		.summary =
			"The dashboard's page about an alert, to which messages link; for clients that are not browsers, how to show it."},
	{0},
};
const struct api_resource alert_links_resource = {"pages", routes};
