// SPDX-License-Identifier: MIT
/* quorate status-page: what customers see of their services. */
#include "cli/commands/change.h"
#include "cli/client/client.h"
#include "cli/commands/site.h"
#include "proto/base/clock.h"
#include "proto/base/encoding.h"
#include "proto/base/file.h"
#include "proto/base/image.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "proto/schema/yaml.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define STALE_AFTER_MS 300000
#define FILES_IN_PART  100 /* of incidents, in a response that is not the last */
#define LOGO_MAX_BYTES 32768
#define A_SYNTAX       "accepted: NAME=service:SERVICE, NAME=monitor:MONITOR or NAME=label:NAME=VALUE"

/* ---- components */

/* The component NAME of LIST, which is created if it is missing. Borrowed. */
static json_t *component_of(json_t *list, const char *name)
{
	if (!item_with(list, "name", name))
		json_array_append_new(list, json_pack("{s:s}", "name", name));
	return item_with(list, "name", name);
}

/* Adds VALUE to the list MEMBER of COMPONENT, or NAME=VALUE to its labels. */
static bool add_part(json_t *component, const char *kind, const char *value)
{
	bool is_label = strcmp(kind, "label") == 0;
	const char *member = is_label                       ? "labels"
			     : strcmp(kind, "service") == 0 ? "services"
			     : strcmp(kind, "monitor") == 0 ? "monitors"
							    : NULL,
		   *equal = strchr(value, '=');

	if (!member || !*value || (is_label && !equal))
		return false;
	json_t *part = member_or_add(component, member, is_label ? json_object : json_array);
	if (!is_label)
		return json_array_append_new(part, json_string(value)) == 0;
	json_object_setn_new(part, value, (size_t)(equal - value), json_string(equal + 1));
	return true;
}

/* TEXT: "Booking form=monitor:form". Returns -1 after printing an error. */
static int add_component(struct cli *cli, json_t *list, const char *text)
{
	const char *equal = strchr(text, '='), *colon = equal ? strchr(equal, ':') : NULL;
	char *name, *kind;
	bool valid;

	if (!colon || equal == text) {
		(void)cli_usage(cli, "--component: '%s' is not accepted; " A_SYNTAX, text);
		return -1;
	}
	name = mem_strndup(text, (size_t)(equal - text));
	kind = mem_strndup(equal + 1, (size_t)(colon - equal - 1));
	valid = add_part(component_of(list, name), kind, colon + 1);
	free(name);
	free(kind);
	if (!valid)
		(void)cli_usage(cli, "--component: '%s' is not accepted; " A_SYNTAX, text);
	return valid ? 0 : -1;
}

/* ---- settings */

/* Sets MEMBER of BODY to the image in the file that OPTION names. Returns -1 after printing why it
 * is not accepted. */
static int set_image(struct cli *cli, json_t *body, const char *member, const char *option)
{
	char text[BASE64_SIZE(LOGO_MAX_BYTES)];
	const char *type = NULL, *path = args_value(cli->args, option);
	struct buf image;

	if (path && !*path)
		json_object_del(body, member);
	if (!path || !*path)
		return 0;
	buf_init(&image, LOGO_MAX_BYTES);
	int rc = file_read(path, 0, &image);
	if (rc == -1 && errno != EFBIG) {
		(void)cli_usage(cli, "--%s: cannot read %s: %s", option, path, strerror(errno));
	} else if (rc == -1 || !(type = image_type(buf_text(&image), image.size_bytes))) {
		(void)cli_usage(cli,
			"--%s: %s %s; accepted: a PNG, JPEG, GIF or WebP image of at most 32 KiB",
			option, path, rc == -1 ? "is too large" : "has another format");
	} else {
		base64_encode(text, image.data, image.size_bytes);
		json_object_set_new(body, member, json_sprintf("data:%s;base64,%s", type, text));
	}
	buf_clear(&image);
	return type ? 0 : -1;
}

/* Replaces the links of BODY, if --link is given. Returns -1 after printing what is accepted. */
static int set_links(struct cli *cli, json_t *body)
{
	const char *text;

	for (int i = 0; (text = args_nth(cli->args, "link", i)); i++) {
		const char *equal = strchr(text, '=');
		if (i == 0)
			json_object_del(body, "links");
		if (!*text)
			continue;
		if (!equal) {
			(void)cli_usage(
				cli, "--link: '%s' is not accepted; accepted: TEXT=URL", text);
			return -1;
		}
		json_array_append_new(member_or_add(body, "links", json_array),
			json_pack("{s:s%, s:s}", "text", text, (size_t)(equal - text), "url",
				equal + 1));
	}
	return 0;
}

static void set_origins(struct cli *cli, json_t *body)
{
	const char *text;

	for (int i = 0; (text = args_nth(cli->args, "embed", i)); i++) {
		if (i == 0)
			json_object_del(body, "embed_origins");
		if (*text)
			json_array_append_new(member_or_add(body, "embed_origins", json_array),
				json_string(text));
	}
}

/* Replaces the groups of COMPONENTS, if --group is given. Returns -1 after printing what is
 * accepted. */
static int set_groups(struct cli *cli, json_t *components)
{
	const char *text;

	for (size_t i = 0; args_has(cli->args, "group") && i < json_array_size(components); i++)
		json_object_del(json_array_get(components, i), "group");
	for (int i = 0; (text = args_nth(cli->args, "group", i)); i++) {
		const char *equal = strchr(text, '=');
		json_t *component = equal ? item_with(components, "name", equal + 1) : NULL;
		if (!*text)
			continue;
		if (!component || json_object_get(component, "group")) {
			(void)cli_usage(cli,
				"--group: '%s' is not accepted; accepted: GROUP=COMPONENT, with a component of the page that is in no other group",
				text);
			return -1;
		}
		json_object_set_new(component, "group", json_stringn(text, (size_t)(equal - text)));
	}
	return 0;
}

/* Adds the values of the options to BODY. Returns -1 after printing an error. */
static int read_options(struct cli *cli, const struct args *args, json_t *body)
{
	const char *text;
	int rc = 0;

	if (set_image(cli, body, "logo", "logo") == -1 ||
		set_image(cli, body, "dark_logo", "dark-logo") == -1 ||
		set_image(cli, body, "icon", "icon") == -1 || set_links(cli, body) == -1)
		return -1;
	json_t *components = json_array();
	set_origins(cli, body);
	cli_set_text(body, "title", args, "title");
	cli_set_text(body, "language", args, "language");
	cli_set_text(body, "time_zone", args, "zone");
	cli_set_text(body, "color", args, "color");
	cli_set_text(body, "home", args, "home");
	cli_set_text(body, "contact", args, "contact");
	cli_set_text(body, "email_channel", args, "email-channel");
	cli_set_text(body, "host", args, "host");
	cli_set_text(body, "organization", args, "org");
	if (args_has(args, "private") && args_has(args, "public"))
		cli_no_effect(cli, "--public has no effect with --private");
	if (args_has(args, "private") || args_has(args, "public"))
		json_object_set_new(body, "private", json_boolean(args_has(args, "private")));
	for (int i = 0; rc == 0 && (text = args_nth(args, "component", i)); i++)
		rc = add_component(cli, components, text);
	if (json_array_size(components) > 0)
		json_object_set(body, "components", components);
	json_decref(components);
	return rc == 0 ? set_groups(cli, json_object_get(body, "components")) : -1;
}

/* A component without a monitor usually means a typing error. IS_EXPLAINED: the coordinator's
 * warnings have named its cause. */
static void warn_of_components(struct cli *cli, const json_t *page, bool is_explained)
{
	const json_t *component;
	size_t i;

	json_array_foreach (value_at(page, "components"), i, component) {
		cli_note_others(cli, component);
		if (value_int(component, "covers", 1) == 0 && !is_explained)
			cli_note(cli,
				"quorate: warning: '%s' has no monitor; the page shows it as not monitored",
				value_text(component, "name", "?"));
	}
}

static bool explains_components(const json_t *response)
{
	const json_t *warning;
	size_t i;

	json_array_foreach (value_at(response, "warnings"), i, warning)
		if (strncmp(value_text(warning, "path", ""), "components", strlen("components")) ==
			0)
			return true;
	return false;
}

void status_page_warn_empty(struct cli *cli, const json_t *result)
{
	json_t *page = cli_call(cli, NULL, "GET /status-pages/%s", value_text(result, "name", ""));

	warn_of_components(cli, page, explains_components(result));
	json_decref(page);
}

static void print_page(struct cli *cli, const json_t *page)
{
	text_printf(cli->out, "%s\n", value_text(page, "url", "?"));
	cli_print_warnings(cli, NULL, page);
	warn_of_components(cli, page, explains_components(page));
}

static int command_status_page_add(struct cli *cli, const struct args *args)
{
	json_t *body = json_pack("{s:s}", "name", args->operand[0]);

	if (read_options(cli, args, body) == 0)
		return cli_show(cli, cli_call(cli, body, "POST /status-pages"), print_page);
	json_decref(body);
	return CLI_USAGE;
}

static int set_cb(struct cli *cli, json_t *page, void *arg UNUSED)
{
	return read_options(cli, cli->args, page) == -1 ? CLI_USAGE : CLI_OK;
}

static int show_changed(struct cli *cli, const json_t *page)
{
	json_t *latest = args_has(cli->args, "new-address")
				 ? cli_call(cli, NULL, "POST /status-pages/%s/address",
					   cli->args->operand[0])
				 : json_deep_copy(page);

	return cli_show(cli, latest, print_page);
}

static int command_status_page_set(struct cli *cli, const struct args *args UNUSED)
{
	return change_run(cli, &(struct cli_change){.apply = set_cb, .print = show_changed});
}

/* ---- lists */

static int count_open(const json_t *page)
{
	const json_t *notice;
	int open = 0;
	size_t i;

	json_array_foreach (value_at(page, "notices"), i, notice)
		open += !json_object_get(notice, "ended_at");
	return open;
}

static const char *const columns[] = {"NAME", "ORG", ">COMPONENTS", ">NOTICES", "URL", NULL};

static void add_row(struct table *t, const json_t *page)
{
	table_add(t, value_text(page, "name", NULL));
	table_add(t, value_text(page, "organization", NULL));
	table_printf(t, "%zu", json_array_size(value_at(page, "components")));
	table_printf(t, "%d", count_open(page));
	table_add(t, value_text(page, "url", NULL));
}

static const char *const subscriber_columns[] = {"ADDRESS", "SINCE", "ID", NULL};

static void add_subscriber_row(struct table *t, const json_t *subscriber)
{
	table_add(t, value_text(subscriber, "address", NULL));
	table_add_local(t, value_text(subscriber, "created_at", ""));
	table_add(t, value_text(subscriber, "id", NULL));
}

static const char *const badge_columns[] = {"COMPONENT", "SHOWS", "URL", NULL};

static void add_badge_row(struct table *t, const json_t *badge)
{
	table_add(t, value_text(badge, "component", NULL));
	if (value_at(badge, "days"))
		table_printf(t, "uptime of %d days", (int)value_int(badge, "days", 0));
	else
		table_add(t, "state");
	table_add(t, value_text(badge, "url", NULL));
}

/* ---- exporting to another web server */

/* All files of the page NAME, a new reference; NULL after printing an error. */
static json_t *fetch_files(struct cli *cli, const char *name)
{
	json_t *files = cli_call(cli, NULL, "GET /status-pages/%s/files", name);
	size_t n = json_object_size(files);

	for (int part = 2; n > FILES_IN_PART; part++) {
		char number[16];
		snprintf(number, sizeof(number), "%d", part);
		json_t *more =
			cli_call(cli, NULL, "GET /status-pages/%s/files?part=%s", name, number);
		if (!more) {
			json_decref(files);
			return NULL;
		}
		n = json_object_size(more);
		json_object_update_new(files, more);
	}
	return files;
}

/* Calls ACTION with the files of the page NAME. */
static int with_files(struct cli *cli, const char *name, const char *folder,
	int (*action)(const char *folder, const json_t *files, FILE *err))
{
	json_t *files = fetch_files(cli, name);
	int rc = files ? action(folder, files, cli->err) : -1;

	json_decref(files);
	return rc;
}

/* A private page must not be found by chance, so it is exported only when it is named. A copy from
 * the time when it was public is removed. */
static int export_all(struct cli *cli, const char *folder)
{
	json_t *list = cli_list(cli, 0, "GET /status-pages"), *page;
	int rc = list ? site_write(folder, NULL, cli->err) : -1;
	size_t i;

	json_array_foreach (value_at(list, "items"), i, page) {
		const char *name = value_text(page, "name", "?");
		char *own = mem_printf("%s/%s", folder, name);
		bool private = json_is_true(value_at(page, "private"));
		if ((!private || site_exists(own)) &&
			with_files(cli, name, own, private ? site_remove : site_write) == -1)
			rc = -1;
		free(own);
	}
	json_decref(list);
	return rc;
}

/* Marks earlier exports as stale, so that they do not stay green: one page in FOLDER, or several
 * below it. */
static void mark_exports_stale(struct cli *cli, const char *folder)
{
	int64_t now_wall_ms = clock_wall_ms();
	int n = site_mark_stale(folder, STALE_AFTER_MS, now_wall_ms);
	struct dirent **entry = NULL;
	int found = scandir(folder, &entry, NULL, NULL);

	for (int i = 0; i < found; i++) {
		char *own = mem_printf("%s/%s", folder, entry[i]->d_name);
		if (entry[i]->d_name[0] != '.')
			n += site_mark_stale(own, STALE_AFTER_MS, now_wall_ms);
		free(own);
		free(entry[i]);
	}
	free(entry);
	if (n > 0)
		cli_note(cli,
			"Files that were exported more than five minutes ago are now marked as stale.");
}

static int command_status_page_export(struct cli *cli, const struct args *args)
{
	const char *folder = args->operand[0],
		   *name = args->n_operands > 1 ? args->operand[1] : NULL;
	int rc = name ? with_files(cli, name, folder, site_write) : export_all(cli, folder);

	if (rc == -1)
		mark_exports_stale(cli, folder);
	return rc == -1 ? CLI_FAILED : CLI_OK;
}

/* ---- the command line */

// clang-format off
#define STATUS_PAGE \
	{"title", 0, "TEXT", "the page title; default: the title of the organization"}, \
	{"component", 0, "NAME=WHAT", \
		"a component and its public name; WHAT is service:SERVICE, monitor:MONITOR or label:NAME=VALUE; may be repeated"}, \
	{"group", 0, "GROUP=COMPONENT", "show a component in a group; may be repeated"}, \
	{"logo", 0, "FILE", "a PNG, JPEG, GIF or WebP image of at most 32 KiB"}, \
	{"dark-logo", 0, "FILE", "the logo for visitors who use dark mode"}, \
	{"icon", 0, "FILE", "a square image for the browser's tab"}, \
	{"color", 0, "COLOR", "the color of the title bar, for example '#0b5fff'"}, \
	{"home", 0, "URL", "the page that the logo and the title link to"}, \
	{"contact", 0, "TEXT", "a URL, an email address or a phone number for visitors"}, \
	{"link", 0, "TEXT=URL", "a link in the footer; may be repeated"}, \
	{"language", 0, "LANGUAGE", "en or ja; default: that of the organization"}, \
	{"zone", 0, "ZONE", "the time zone of its days, feed and emails; default: that of the organization"}, \
	{"embed", 0, "ORIGIN", "let this site show the page in a frame, for example https://app.example.com; may be repeated"}, \
	{"email-channel", 0, "CHANNEL", "let visitors subscribe by email through this channel, or sender:email for the mail server"}, \
	{"host", 0, "HOST", "a custom host name, for example status.example.com"}, \
	{"private", 0, NULL, "serve it at an unguessable URL"}
// clang-format on

static const struct cli_option remove_options[] = {
	{"force", 0, NULL, "also delete its incidents and subscribers"},
	{0},
};

static int command_remove(struct cli *cli, const struct args *args)
{
	const struct command remove = {.call = args_has(args, "force")
						       ? "DELETE /status-pages/%s?force=true"
						       : "DELETE /status-pages/%s",
		.done = "Status page %s is removed."};

	return plain_run(cli, &remove, args);
}

static const struct cli_option status_page_add_options[] = {
	STATUS_PAGE,
	{"org", 0, "ORG", "the organization; default: that of the API key, or 'default'"},
	{0},
};

static const struct cli_option status_page_set_options[] = {
	STATUS_PAGE,
	{"public", 0, NULL, "serve it at a URL that has only its name"},
	{"new-address", 0, NULL,
		"generate a new URL for a private page and invalidate the old one"},
	{0},
};

// clang-format off
const struct command status_page_commands[] = {
	{"status-page", "add", "NAME", 1, 1, .options = status_page_add_options, .run = command_status_page_add,
		.summary = "Create a status page, which needs no login",
		.details = "  quorate status-page add acme --org acme --component 'Shop=service:shop' "
			"--component 'Booking form=monitor:form'\n\n"
			"The page shows the states that the quorum measured; they cannot be edited."},
	{"status-page", "list", .call = "GET /status-pages", .columns = columns, .add_row = add_row,
		.summary = "List status pages"},
	{"status-page", "show", "NAME", 1, 1, .call = "GET /status-pages/%s",
		.print = cli_print_yaml, .summary = "Show a status page with its notices"},
	{"status-page", "set", "NAME", 1, 1, .options = status_page_set_options, .call = "PUT /status-pages/%s",
		.run = command_status_page_set, .summary = "Change a status page",
		.details = "An empty value removes a setting: --host ''. --component, --group, --link and --embed replace all earlier values."},
	{"status-page", "edit", "NAME", 1, 1, .call = "PUT /status-pages/%s", .run = edit_run,
		.summary = "Edit a status page in your editor"},
	{"status-page", "remove", "NAME", 1, 1, .options = remove_options, .run = command_remove,
		.summary = "Remove a status page"},
	{"status-page", "badges", "PAGE", 1, 1, .call = "GET /status-pages/%s/badges", .columns = badge_columns,
		.add_row = add_badge_row, .summary = "List the URLs of the badges of a page's components"},
	{"status-page", "subscribers", "PAGE", 1, 1, .call = "GET /status-pages/%s/subscribers", .columns = subscriber_columns,
		.add_row = add_subscriber_row, .summary = "List the email subscribers of a status page"},
	{"status-page", "unsubscribe", "PAGE ID", 2, 2, .call = "DELETE /status-pages/%s/subscribers/%s",
		.done = "The page has no subscriber with this ID any more.",
		.summary = "End the subscription with this ID"},
	{"status-page", "export", "DIR [NAME]", 1, 2, .run = command_status_page_export,
		.summary = "Write status pages as static files for another web server",
		.details = "With NAME, the page is DIR/index.html; otherwise each public page gets a "
			"directory under DIR. Run it every minute: if the coordinator is unreachable for "
			"five minutes, the files are marked as stale."},
	{0},
};
// clang-format on
