// SPDX-License-Identifier: MIT
/*
 * The first screen of the report: what was imported and what was not, and the commands in their
 * order. Its lists are cut, so that its length does not depend on the number of monitors.
 */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/plural.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define COLUMNS         90
#define INDENT          9
#define LIST_COLUMNS    52
#define SECRETS_SHOWN   3
#define COMMANDS_SHOWN  6
#define PAGES_SHOWN     4
#define TESTS_SEPARATED 2

void import_lose(struct import *im, const char *kind, const char *name)
{
	json_array_append_new(member_or_add(im->lost, kind, json_array), json_string(name));
}

void import_lose_page(struct import *im, char *sentence)
{
	json_array_append_new(im->lost_pages, json_string(sentence));
	free(sentence);
}

PRINTF_LIKE(3, 0)
static void add_remark(struct import *im, const char *command, const char *format, va_list args)
{
	char *sentence = mem_vprintf(format, args);

	json_object_set_new(im->remarks, sentence, command ? json_string(command) : json_null());
	free(sentence);
}

void import_remark(struct import *im, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	add_remark(im, NULL, format, args);
	va_end(args);
}

void import_offer(struct import *im, const char *command, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	add_remark(im, command, format, args);
	va_end(args);
}

/* ---- lists of names */

char *import_brief_list(json_t *names)
{
	size_t n = json_array_size(names) + json_object_size(names), shown = 0;
	void *at = json_object_iter(names);
	char *out = mem_strdup("");

	for (; shown < n; shown++, at = json_object_iter_next(names, at)) {
		const char *name = at ? json_object_iter_key(at)
				      : json_string_value(json_array_get(names, shown));

		if (shown > 0 && text_width(out) + text_width(name) > LIST_COLUMNS)
			break;
		mem_append(&out, "%s%s", shown > 0 ? ", " : "", name);
	}
	if (shown < n)
		mem_append(&out, " and %zu more", n - shown);
	return out;
}

static bool is_paused_monitor(const json_t *monitor)
{
	return json_is_false(json_object_get(monitor, "enabled"));
}

static bool is_silent_monitor(const json_t *monitor)
{
	return text_same(value_text(monitor, "labels.notify", ""), "nobody");
}

/* Returns a new reference. The label alone silences nothing. */
static json_t *monitor_names(const struct import *im, bool (*is_wanted)(const json_t *))
{
	json_t *names = json_array(), *one;
	bool counts = is_wanted != is_silent_monitor;
	size_t i;

	json_array_foreach (json_object_get(im->objects, "routes"), i, one)
		counts |= member_is_true(one, "silent");
	json_array_foreach (im->monitors, i, one)
		if (counts && is_wanted(one))
			json_array_append(names, json_object_get(one, "name"));
	return names;
}

/* ---- the paragraphs */

/* Prints *TITLE in the margin, and clears it for the paragraphs that follow. */
PRINTF_LIKE(3, 4)
static void print_paragraph(FILE *out, const char **title, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	char *text = mem_vprintf(format, args);
	va_end(args);
	fprintf(out, "%-*s", INDENT, *title);
	text_print_wrapped(out, text, COLUMNS, INDENT);
	fputc('\n', out);
	*title = "";
	free(text);
}

static void print_names(FILE *out, const char **title, const char *kind, json_t *names)
{
	size_t n = json_array_size(names) + json_object_size(names);
	char *list = import_brief_list(names);

	if (n > 0)
		print_paragraph(out, title, "%zu %s%s: %s", n, kind, PLURAL_S(n), list);
	free(list);
}

static void add_count(char **text, size_t n, const char *noun)
{
	if (n > 0)
		mem_append(text, "%s%zu %s%s", *text ? ", " : "", n, noun, PLURAL_S(n));
}

static void print_counts(const struct import *im, FILE *out)
{
	size_t written = json_array_size(im->monitors) - im->n_companions;
	const char *title = "Written:";
	char *text = NULL;

	fprintf(out, "%s: %zu found, %zu written", im->format->title, im->n_found, written);
	fprintf(out, written < im->n_found ? ", %zu not possible\n" : "\n", im->n_found - written);
	add_count(&text, written, "monitor");
	add_count(&text, im->n_companions, "added monitor");
	add_count(&text, json_array_size(json_object_get(im->objects, "channels")), "channel");
	add_count(&text, json_array_size(json_object_get(im->objects, "routes")), "route");
	add_count(&text, json_array_size(json_object_get(im->objects, "status_pages")),
		"private status page");
	add_count(&text, im->n_secrets, "secret");
	print_paragraph(out, &title, "%s", text ? text : "nothing");
	free(text);
}

static void print_quiet_monitors(const struct import *im, FILE *out)
{
	json_t *paused = monitor_names(im, is_paused_monitor),
	       *silent = monitor_names(im, is_silent_monitor);
	const char *title = "Paused:";

	print_names(out, &title, "monitor", paused);
	title = "Silent:";
	print_names(out, &title, "monitor", silent);
	if (json_array_size(silent) > 0)
		print_paragraph(out, &title, "The channels of coordinator.yml are still notified.");
	json_decref(paused);
	json_decref(silent);
}

static void print_losses(const struct import *im, FILE *out)
{
	bool has_channels = json_object_get(im->objects, "channels") != NULL;
	const char *title = "Lost:", *kind;
	json_t *names;

	print_paragraph(out, &title, "The history%s.",
		has_channels ? " of results and alerts"
		: import_has_all(im) && !im->options.all
			? ", and the notifications and status pages, which --all imports"
			: ", and who is notified: see 'quorate channel add' and 'quorate route add'");
	json_object_foreach (im->lost, kind, names)
		print_names(out, &title, kind, names);
	if (import_report_has(im->report, IMPORT_IMPOSSIBLE))
		print_paragraph(
			out, &title, "\"Not possible\" below has the reasons, and lost settings.");
}

/* Prints at most N_MAX of them (0: all). MORE says where the others are. */
static void print_lost_pages(const struct import *im, FILE *out, size_t n_max, const char *more)
{
	size_t n = json_array_size(im->lost_pages), shown = n_max > 0 && n > n_max ? n_max : n;
	char *count =
		shown < n ? mem_printf(" (%zu of %zu; see %s)", shown, n, more) : mem_strdup("");
	const char *title = "Stop:";

	if (n > 0)
		print_paragraph(out, &title,
			"Lost triggers that can notify in %s, by severity%s:", im->format->title,
			count);
	for (size_t i = 0; i < shown; i++)
		print_paragraph(
			out, &title, "%s", json_string_value(json_array_get(im->lost_pages, i)));
	free(count);
}

static void print_private(const struct import_private *p, FILE *out)
{
	const char *title = "Change:";
	char *local = import_brief_list(p->local);

	if (*local)
		print_paragraph(out, &title,
			"%s: this meant the other system's host, and is not permitted here. Replace it "
			"in the files before you apply them.",
			local);
	free(local);
	title = "Allow:";
	print_names(out, &title, "private target", p->targets);
	print_names(out, &title, "private receiver", p->receivers);
	if (*title)
		return;
	print_paragraph(out, &title,
		"%s with 'sudo quorate setup --allow NETWORK', or in 'allow' of probe.yml and "
		"'receivers' of coordinator.yml. Other regions cannot reach them.",
		json_object_size(p->networks) > 0
			? "The first command allows their addresses. Add the networks of names"
			: "Allow their networks first,");
}

static void print_remarks(const struct import *im, FILE *out)
{
	const char *title = "Note:", *sentence;
	json_t *command;

	json_object_foreach (im->remarks, sentence, command) {
		print_paragraph(out, &title, "%s", sentence);
		if (json_is_string(command))
			import_print_command(out, INDENT + 2, json_string_value(command));
	}
}

/* ---- the commands */

/* Prints *LINE, frees it, and sets it to NULL for the next command. */
static void flush_command(FILE *out, char **line)
{
	import_print_command(out, 2, *line);
	free(*line);
	*line = NULL;
}

static void print_allow_command(const struct import_private *p, FILE *out)
{
	const char *word;
	json_t *unused;

	if (json_object_size(p->networks) + json_object_size(p->ports) == 0)
		return;
	char *line = mem_strdup("sudo quorate setup");

	json_object_foreach (p->networks, word, unused)
		import_add_word(&line, " --allow ", word);
	json_object_foreach (p->ports, word, unused)
		import_add_word(&line, " --receiver-port ", word);
	flush_command(out, &line);
}

/* A command that prompts would read the lines that are pasted after it, so these stand apart. */
static void print_secrets_to_enter(const struct import *im, FILE *out, bool has_script)
{
	size_t n = 0;

	for (size_t i = 0; i < im->n_secrets; i++) {
		if (has_script && import_secret_is_known(&im->secret[i]))
			continue;
		if (n == 0)
			fprintf(out, "\nFirst enter these credentials, one by one%s:\n",
				has_script ? ". The input lacks their values"
					   : ", or repeat the import with --secrets FILE");
		if (n++ < SECRETS_SHOWN)
			import_print_secret_command(&im->secret[i], out);
	}
	if (n > SECRETS_SHOWN)
		fprintf(out, "  # and %zu more, which the end of this report lists\n",
			n - SECRETS_SHOWN);
}

static void print_channel_tests(const struct import *im, FILE *out)
{
	const char *organization =
		im->options.organization ? im->options.organization : ORGANIZATION_DEFAULT;
	const json_t *channels = json_object_get(im->objects, "channels"), *channel;
	bool is_loop = json_array_size(channels) > TESTS_SEPARATED;
	char *line = is_loop ? mem_strdup("for name in") : NULL;
	size_t i;

	json_array_foreach (channels, i, channel) {
		if (!is_loop)
			import_add_word(&line, "quorate channel test ", organization);
		import_add_word(&line, is_loop ? " " : "/", member_text(channel, "name"));
		if (!is_loop)
			flush_command(out, &line);
	}
	if (is_loop) {
		import_add_word(&line, "; do quorate channel test ", organization);
		mem_append(&line, "/$name; done");
		flush_command(out, &line);
	}
}

static void print_later_commands(const struct import *im, FILE *out)
{
	if (im->n_commands > 0 || json_object_get(im->objects, "channels"))
		fputs("\nAfter 'quorate apply', run:\n", out);
	for (size_t i = 0; i < im->n_commands; i++)
		import_print_command(out, 2, im->command[i]);
	print_channel_tests(im, out);
}

static bool later_commands_fit(const struct import *im)
{
	size_t lines = 0;

	for (size_t i = 0; i < im->n_commands; i++)
		lines += 1 + strlen(im->command[i]) / (2 * COLUMNS);
	return lines <= COMMANDS_SHOWN;
}

static void print_commands(const struct import *im, const struct import_private *p, FILE *out,
	const struct import_files *files)
{
	char *line = NULL;

	print_secrets_to_enter(im, out, files->secrets != NULL);
	fputs("\nRun in this order, as root on the coordinator's host or after 'quorate login':\n",
		out);
	print_allow_command(p, out);
	if (files->secrets && im->n_secrets > 0) {
		import_add_path(&line, "sh ", files->secrets);
		import_add_path(&line, " && rm ", files->secrets);
		flush_command(out, &line);
	}
	for (size_t i = 0; i < im->n_parts; i++) {
		import_add_path(&line, "quorate apply --mute-new -f ",
			files->monitors ? files->monitors[i] : "FILE");
		flush_command(out, &line);
	}
	if (later_commands_fit(im))
		print_later_commands(im, out);
	else
		fprintf(out,
			"Then run the %zu commands for maintenance%s at the end of this report.\n",
			im->n_commands,
			json_object_get(im->objects, "channels") ? ", and the tests of channels,"
								 : "");
	fputs("\nThe new monitors are muted for one hour. Correct those that 'quorate monitor list' does not\n"
	      "show as up. Then end the mute with the command that 'quorate apply' has printed.\n",
		out);
}

void import_print_summary(const struct import *im, FILE *out, const struct import_files *files)
{
	struct import_private p;

	import_private_init(&p, im);
	print_counts(im, out);
	print_quiet_monitors(im, out);
	print_losses(im, out);
	print_lost_pages(im, out, PAGES_SHOWN, "the details");
	print_private(&p, out);
	print_remarks(im, out);
	print_commands(im, &p, out, files);
	import_private_clear(&p);
}

/* Takes ownership of NAMES. */
static void print_whole_list(FILE *out, const char *title, json_t *names, int names_max)
{
	if (json_array_size(names) > 0) {
		fprintf(out, "\n%s:\n  ", title);
		import_print_names(names, out, names_max);
	}
	json_decref(names);
}

static json_t *keys_of(json_t *object)
{
	json_t *keys = json_array(), *unused;
	const char *key;

	json_object_foreach (object, key, unused)
		json_array_append_new(keys, json_string(key));
	return keys;
}

void import_print_whole_lists(const struct import *im, FILE *out, int names_max)
{
	struct import_private p;

	import_private_init(&p, im);
	if (json_array_size(im->lost_pages) > PAGES_SHOWN) {
		fputc('\n', out);
		print_lost_pages(im, out, (size_t)names_max, "--report FILE");
	}
	print_whole_list(out, "Paused monitors", monitor_names(im, is_paused_monitor), names_max);
	print_whole_list(out, "Silent monitors", monitor_names(im, is_silent_monitor), names_max);
	print_whole_list(out, "Private targets", keys_of(p.targets), names_max);
	print_whole_list(out, "Private receivers", keys_of(p.receivers), names_max);
	import_private_clear(&p);
}

void import_print_remaining_commands(const struct import *im, FILE *out)
{
	if (!later_commands_fit(im))
		print_later_commands(im, out);
}
