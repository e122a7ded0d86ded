// SPDX-License-Identifier: MIT
/* quorate channel test: checks that a channel can deliver. quorate template preview: shows the
 * message that it would send. */
#include "cli/commands/receivers.h"
#include "proto/base/file.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"

#include <errno.h>
#include <string.h>

#define TEMPLATE_MAX_BYTES 65536 /* as the coordinator accepts */
/* A test call may wait for another call, and the coordinator gives each up to five minutes. */
#define TEST_TIMEOUT_MS (12 * 60000L)

json_t *channel_run_test(struct cli *cli, const char *name, bool quiet)
{
	struct client *client = cli_client(cli);

	if (!client)
		return NULL;
	client_set_timeout(client, TEST_TIMEOUT_MS);
	return cli_call(cli, NULL, "POST /channels/%s/test?quiet=%s", name, quiet ? "true" : NULL);
}

void channel_print_test(struct cli *cli, const json_t *response)
{
	const char *problem = value_text(response, "problem", NULL),
		   *warning = value_text(response, "warning", NULL);

	if (problem)
		text_printf(cli->err, "%s: not delivered: %s\n",
			value_text(response, "channel", "?"), problem);
	else if (json_is_true(value_at(response, "confirmed")))
		cli_note(cli, "%s: the test message was delivered.",
			value_text(response, "channel", "?"));
	else
		cli_note(cli,
			"%s: the receiver accepted the test message. Its delivery is not confirmed; check that it arrived.",
			value_text(response, "channel", "?"));
	if (warning)
		text_printf(cli->err, "warning: %s\n", warning);
}

static int command_channel_test(struct cli *cli, const struct args *args)
{
	json_t *response = channel_run_test(cli, args->operand[0], args_has(args, "quiet"));
	int status = json_is_true(value_at(response, "delivered")) ? CLI_OK : CLI_FAILED;

	cli_show(cli, response, channel_print_test);
	return status;
}

/* ---- templates */

/* Sets MEMBER of OUT to the content of the file PATH. Does nothing if PATH is NULL. */
static bool add_file(struct cli *cli, json_t *out, const char *member, const char *path)
{
	struct buf text;
	bool added = false;

	if (!path)
		return true;
	buf_init(&text, TEMPLATE_MAX_BYTES);
	if (file_read(path, 0, &text) == -1)
		text_printf(cli->err, "%s: %s\n", path,
			errno == EFBIG ? "too long for a template; accepted: 64 KiB"
				       : strerror(errno));
	else if (json_object_set_new(out, member, json_stringn(buf_text(&text), text.size_bytes)) ==
		 -1)
		text_printf(cli->err, "%s is not text; accepted: UTF-8\n", path);
	else
		added = true;
	buf_clear(&text);
	return added;
}

static json_t *make_request(struct cli *cli, const struct args *args)
{
	static const char *const plain[][2] = {{"channel", "channel"}, {"subject", "subject"},
		{"lang", "language"}, {"audience", "audience"}};
	json_t *out = json_object();
	for (size_t i = 0; i < ARRAY_LEN(plain); i++)
		if (args_value(args, plain[i][0]))
			json_object_set_new(
				out, plain[i][1], json_string(args_value(args, plain[i][0])));
	if (add_file(cli, out, "text", args_value(args, "text")) &&
		add_file(cli, out, "html", args_value(args, "html")))
		return out;
	json_decref(out);
	return NULL;
}

static void print_texts(struct cli *cli, const json_t *response)
{
	const char *html = value_text(response, "html", NULL);
	text_printf(cli->out, "Subject: %s\n\n", value_text(response, "subject", ""));
	text_printf(cli->out, "%s\n", value_text(response, "text", ""));
	if (html)
		text_printf(terminal_raw(cli->out), "\n%s\n", html);
}

static int command_template_preview(struct cli *cli, const struct args *args)
{
	const char *case_id = args_value(args, "case");
	if (!case_id) {
		text_printf(cli->err,
			"--case is missing: the alert to show, for example K7F-2QX; 'quorate alert list' lists them\n");
		return CLI_USAGE;
	}
	json_t *request = cli_client(cli) ? make_request(cli, args) : NULL;
	if (!request)
		return CLI_FAILED;
	return cli_show(
		cli, cli_call(cli, request, "POST /alerts/%s/preview", case_id), print_texts);
}

/* ---- the command line */

static const struct cli_option test_options[] = {
	{"quiet", 0, NULL, "send a push without sound; fails for calls, SMS and pages"},
	{0},
};

static const struct cli_option template_options[] = {
	{"case", 0, "CASE", "the alert to render (required)"},
	{"channel", 0, "NAME", "use the templates of this channel: NAME or ORG/NAME"},
	{"text", 0, "FILE", "a template for the text"},
	{"subject", 0, "TEMPLATE", "a template for the email subject"},
	{"html", 0, "FILE", "a template for HTML email"},
	{"lang", 0, "LANGUAGE", "en or ja"},
	{"audience", 0, "WHO", "operator or customer"},
	{0},
};

const struct command channel_commands[] = {
	{"channel", "test", "NAME", 1, 1, .options = test_options, .run = command_channel_test,
		.summary = "Send a test message through a channel and show the response",
		.details =
			"The channel is from coordinator.yml or belongs to an organization. The message "
			"is as loud as one that wakes, and is not retried."},
	{"template", "preview", .options = template_options, .run = command_template_preview,
		.summary = "Render the message for an alert with a channel's templates or new ones",
		.details = "  quorate template preview --case K7F-2QX --text message.txt"},
	{0},
};
