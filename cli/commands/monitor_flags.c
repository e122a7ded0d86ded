// SPDX-License-Identifier: MIT
#include "cli/commands/monitor_flags.h"

#include "cli/commands/change.h"
#include "cli/commands/first_results.h"
#include "coordinator/lists/list.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/monitor/monitor.h"
#include "proto/options/monitor_options.h"

#include <stdlib.h>
#include <string.h>

#define OPTIONS_MAX 192

#define FIRST_OPTION(e, name, ...) "--" name
#define NEXT_OPTION(e, name, ...)  ", --" name
#define OPTIONS_OF_TYPES                                                                           \
	CHECK_KIND_ROWS(FIRST_OPTION, NEXT_OPTION) CHECK_WITNESSED_ROWS(NEXT_OPTION)

static const struct cli_option own_options[] = {
	{"file", 'f', "FILE",
		"read the monitor from FILE (YAML or JSON), or - for standard input; other options override it"},
	{"list", 0, "FILE", "one monitor per row of a CSV or TSV file; - is standard input"},
	{"charset", 0, "NAME",
		"the character set of a list that is not Unicode: windows-1252, Shift_JIS, ..."},
	{"name", 0, "NAME", "the name of the monitor"},
	{"interval", 0, "TIME", "time between the checks of each probe: 30s, 5m"},
	{"region", 0, "REGION", "check from this region, @set or *; may be repeated"},
	{"seats", 0, "N", "the number of regions that vote"},
	{"down", 0, "SHARE", "votes needed for down: majority, a number or a percentage"},
	{"up", 0, "SHARE", "votes needed for up: auto, majority, a number or a percentage"},
	{"second-opinion", 0, NULL, "let other probes prevent a disputed alert"},
	{"after", 0, "TIME", "how long it must be down before an alert opens"},
	{"differs-after", 0, "TIME", "with --same-…: how long regions may differ; default: 15m"},
	{"changed", 0, NULL, "with --same-…: also alert when most regions see a new value"},
	{"unusual", 0, "FACTOR", "warn at FACTOR times the usual response time, such as 1.5"},
	{"unusual-for", 0, "TIME", "with --unusual: how long it must last; default: 15m"},
	{"org", 0, "ORG", "the organization; default: that of the API key, or 'default'"},
	{"service", 0, "TEXT", "the service that it belongs to"},
	{"label", 0, "NAME=VALUE", "a label; may be repeated"},
	{"memo", 0, "TEXT", "a note to include in alerts"},
	{"external-id", 0, "ID", "your own stable ID, which allows renaming"},
	{"paused", 0, NULL, "disable its checks"},
	{"header-secret", 0, "'NAME: SECRET'",
		"http: a header with the value of a secret; may be repeated"},
	{"body-secret", 0, "SECRET", "http: the body is the value of a secret"},
	{"use-tls", 0, NULL, "tcp, grpc: connect with TLS (request.tls)"},
	{"insecure", 0, NULL, "the same as --no-verify"},
	{"contains", 0, "TEXT", "the same as --body-contains; may be repeated"},
	{"slow-warning", 0, "TIME", "the same as --response-time-warning"},
	{"slow-critical", 0, "TIME", "the same as --response-time-critical"},
	{"certificate-warning", 0, "DAYS", "the same as --certificate-days-warning"},
	{"certificate-critical", 0, "DAYS", "the same as --certificate-days-critical"},
	{"closed", 0, NULL, "the same as --expect closed"},
	FIRST_RESULTS_NO_WAIT,
};

/* All options: one for each type of check (--http URL), those above, and the options of a check
 * whose names are still free. monitor_add_prepare() fills the array. */
struct cli_option monitor_add_options[OPTIONS_MAX];
struct cli_option monitor_set_options[OPTIONS_MAX];
static struct monitor_options *check_options;

static bool is_own(const char *name)
{
	if (check_kind_find(name) != -1)
		return true;
	for (size_t i = 0; i < ARRAY_LEN(own_options); i++)
		if (strcmp(own_options[i].name, name) == 0)
			return true;
	return false;
}

/* The options of `add` without --file and --list. Since the monitor exists, --org selects it. */
static void prepare_set_options(void)
{
	size_t n = 0;

	monitor_set_options[n++] = (struct cli_option)CHANGE_UNSET;
	monitor_set_options[n++] =
		(struct cli_option){"org", 0, "ORG", "the organization that has the monitor"};
	for (const struct cli_option *o = monitor_add_options; o->name; o++)
		if (strcmp(o->name, "file") != 0 && strcmp(o->name, "list") != 0 &&
			strcmp(o->name, "charset") != 0 && strcmp(o->name, "org") != 0)
			monitor_set_options[n++] = *o;
}

void monitor_add_prepare(void)
{
	size_t n = 0;

	if (check_options)
		return;
	check_options = monitor_options_new();
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++)
		monitor_add_options[n++] = (struct cli_option){.name = check_kind_names[kind],
			.value = check_traits(kind)->word,
			.help = check_traits(kind)->purpose};
	memcpy(monitor_add_options + n, own_options, sizeof(own_options));
	n += ARRAY_LEN(own_options);
	for (const struct cli_option *o = monitor_options_table(check_options); o->name; o++) {
		if (is_own(o->name))
			continue;
		ensure(n + 1 < OPTIONS_MAX);
		monitor_add_options[n++] = *o;
	}
	prepare_set_options();
}

enum form {
	TEXT,
	NUMBER,
	SHARE,
	LIST,
	PAIR_EQUAL,
	PAIR_SECRET,
	SECRET,
	IS_TRUE,
	IS_FALSE,
	IS_CLOSED
};

static const struct {
	const char *option, *path;
	enum form form;
} members[] = {
	{"name", "name", TEXT},
	{"interval", "interval", TEXT},
	{"region", "regions", LIST},
	{"seats", "quorum.seats", NUMBER},
	{"down", "quorum.down", SHARE},
	{"up", "quorum.up", SHARE},
	{"second-opinion", "quorum.second_opinion", IS_TRUE},
	{"after", "alert.after", TEXT},
	{"differs-after", "alert.differs_after", TEXT},
	{"changed", "alert.changed", IS_TRUE},
	{"unusual", "alert.unusual.factor", NUMBER},
	{"unusual-for", "alert.unusual.for", TEXT},
	{"org", "organization", TEXT},
	{"service", "service", TEXT},
	{"label", "labels", PAIR_EQUAL},
	{"memo", "memo", TEXT},
	{"external-id", "external_id", TEXT},
	{"paused", "enabled", IS_FALSE},
	{"header-secret", "request.headers", PAIR_SECRET},
	{"body-secret", "request.body", SECRET},
	{"use-tls", "request.tls", IS_TRUE},
	{"insecure", "request.verify", IS_FALSE},
	{"contains", "expect.body_contains", LIST},
	{"slow-warning", "expect.response_time.warning", TEXT},
	{"slow-critical", "expect.response_time.critical", TEXT},
	{"certificate-warning", "expect.certificate_days.warning", NUMBER},
	{"certificate-critical", "expect.certificate_days.critical", NUMBER},
	{"closed", "expect.port", IS_CLOSED},
};

/* Adds the VALUE of an option to BEFORE, the earlier value of its member. Returns NULL when VALUE
 * does not have the form of the option. */
static json_t *make_value(enum form form, const char *value, json_t *before)
{
	const char *separator = form == PAIR_EQUAL ? "=" : ":";
	size_t length = strcspn(value, separator);
	json_t *made = json_incref(before);
	char *name;

	switch (form) {
	case LIST:
		made = made ? made : json_array();
		json_array_append_new(made, json_string(value));
		return made;
	case PAIR_EQUAL:
	case PAIR_SECRET:
		made = made ? made : json_object();
		name = mem_strndup(value, length);
		value += length + (value[length] != '\0');
		if (form != PAIR_EQUAL)
			value += strspn(value, " ");
		json_object_set_new(made, name,
			form == PAIR_SECRET ? json_pack("{s:s}", "secret", value)
					    : json_string(value));
		free(name);
		return made;
	case SECRET:
		json_decref(made);
		return json_pack("{s:s}", "secret", value);
	case NUMBER:
	case SHARE:
		json_decref(made);
		return schema_number_or_text(value);
	case IS_TRUE:
	case IS_FALSE:
		json_decref(made);
		return json_boolean(form == IS_TRUE);
	case IS_CLOSED:
		json_decref(made);
		return json_string("closed");
	default:
		json_decref(made);
		return json_string(value);
	}
}

static void set_member(json_t *object, const char *path, enum form form, const char *value)
{
	size_t length = strcspn(path, ".");
	char name[64];

	snprintf(name, sizeof(name), "%.*s", (int)length, path);
	if (path[length] == '\0')
		json_object_set_new(
			object, name, make_value(form, value, json_object_get(object, name)));
	else
		set_member(
			member_or_add(object, name, json_object), path + length + 1, form, value);
}

/* Whether AFTER lacks something of BEFORE. Lists only grow. */
static bool has_lost(json_t *before, const json_t *after)
{
	const char *name;
	json_t *value;

	if (!json_is_object(before))
		return before && !json_is_array(before) && !json_equal(before, after);
	json_object_foreach (before, name, value)
		if (has_lost(value, json_object_get(after, name)))
			return true;
	return false;
}

/* Several options set the same member, for example --closed and --expect. */
static int set_option(struct cli *cli, json_t *monitor, size_t m, const char *value)
{
	json_t *before = json_deep_copy(value_at(monitor, members[m].path));
	const char *other = monitor_options_name(check_options, members[m].path);
	int status = CLI_OK;

	set_member(monitor, members[m].path, members[m].form, value);
	if (other && has_lost(before, value_at(monitor, members[m].path)))
		status = cli_no_effect(
			cli, "--%s has no effect: --%s overrides it", other, members[m].option);
	json_decref(before);
	return status;
}

void monitor_flags_note_scheme(struct cli *cli, const char *typed, const char *target)
{
	if (url_scheme_is(target, "http"))
		cli_note(
			cli, "'%s' is checked without TLS; for TLS, begin it with https://", typed);
}

/*
 * TYPED in the form of KIND, as a list with that type would read it; or else TYPED itself, which
 * the decoder then validates. A scheme can add an option to MONITOR.
 */
static json_t *target_of_kind(struct cli *cli, int kind, const char *typed, json_t *monitor)
{
	enum target_form form = check_traits(kind)->target;
	char why[MESSAGE_SIZE];

	if (form == TARGET_SCHEDULE || form == TARGET_PROGRAM ||
		(form != TARGET_URL && !url_has_scheme(typed)))
		return json_string(typed);
	json_t *found = list_read_target(typed, check_kind_names[kind], why);
	const char *text = value_text(found, "target", typed);
	json_t *target = json_string(text);

	if (!url_has_scheme(typed))
		monitor_flags_note_scheme(cli, typed, text);
	else if (!text_same(text, typed))
		cli_note(cli, "'%s' is checked as %s", typed, text);
	if (value_at(found, "request.tls"))
		json_object_set_new(
			member_or_add(monitor, "request", json_object), "tls", json_true());
	json_decref(found);
	return target;
}

/* Sets the target under the name of its type (the short form). If an option of the check has the
 * same name, as request.tls does, the type was meant and not that option. */
static void set_target(struct cli *cli, const struct args *args, json_t *monitor)
{
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++) {
		const char *name = check_kind_names[kind], *target = args_value(args, name);

		if (!target)
			continue;
		json_object_del(json_object_get(monitor, "request"), name);
		json_object_set_new(monitor, name, target_of_kind(cli, kind, target, monitor));
	}
}

int monitor_flags_read(struct cli *cli, const struct args *args, json_t *monitor)
{
	const char *value, *wrong;
	int status = CLI_OK;

	if (monitor_options_apply(check_options, args, monitor, &wrong) == -1)
		return cli_usage(cli, "--%s: accepted: 'NAME: VALUE'", wrong);
	set_target(cli, args, monitor);
	for (size_t m = 0; m < ARRAY_LEN(members); m++)
		for (int i = 0; status == CLI_OK && (value = args_nth(args, members[m].option, i));
			i++)
			status = set_option(cli, monitor, m, value);
	return status;
}

const char *monitor_flags_target(const json_t *monitor)
{
	const char *target = NULL;

	for (int kind = 0; kind < CHECK_KIND_COUNT && !target; kind++)
		target = value_text(monitor, check_kind_names[kind], NULL);
	return target;
}

void monitor_flags_overlay(json_t *monitor, json_t *options)
{
	if (monitor_flags_target(options)) {
		json_object_del(monitor, "type");
		json_object_del(monitor, "target");
		for (int kind = 0; kind < CHECK_KIND_COUNT; kind++)
			json_object_del(monitor, check_kind_names[kind]);
	}
	change_merge(monitor, options);
}

void monitor_flags_print_problem(
	struct cli *cli, const struct args *args, const char *path, const char *message)
{
	size_t length = strcspn(path, "[");
	const char *generated = monitor_options_name(check_options, path);

	for (size_t m = 0; m < ARRAY_LEN(members); m++) {
		if (strlen(members[m].path) != length ||
			memcmp(members[m].path, path, length) != 0 || strcmp(path, "name") == 0 ||
			(generated && !args_has(args, members[m].option)))
			continue;
		cli_usage(cli, "--%s: %s", members[m].option, message);
		return;
	}
	if (generated || check_kind_find(path) != -1)
		cli_usage(cli, "--%s: %s", generated ? generated : path, message);
	else if (strcmp(path, "type") == 0 || strcmp(path, "target") == 0)
		cli_usage(cli, "the target is missing; accepted: one of " OPTIONS_OF_TYPES);
	else
		cli_usage(cli, "%s%s%s", path, *path ? ": " : "", message);
}

int monitor_flags_check(struct cli *cli, const struct args *args, const json_t *in)
{
	struct problems problems = {0};
	struct monitor m;
	int failed = monitor_decode(in, SCHEMA_STRICT, "", &m, &problems);
	const char *previous_path = "";

	for (size_t i = 0; failed && i < problems.n; i++) {
		const char *path = problems.item[i].path;
		if (strcmp(path, "target") == 0 && member_text(in, "type") &&
			member_text(in, "target"))
			cli_usage(cli, "%s", problems.item[i].message);
		else if (strcmp(path, "name") == 0 && member_text(in, "name") &&
			 text_same(member_text(in, "name"), monitor_flags_target(in)))
			cli_usage(cli,
				"the target cannot also be the name of its monitor; add --name NAME (name: %s)",
				problems.item[i].message);
		/* reports one mistake only once */
		else if (strcmp(path, "target") != 0 || strcmp(previous_path, "type") != 0)
			monitor_flags_print_problem(cli, args, path, problems.item[i].message);
		previous_path = path;
	}
	monitor_clear(&m);
	return failed;
}

/* ---- help */

void monitor_flags_print_set_help(FILE *out, const struct args *args UNUSED)
{
	fputs("\nOptions, besides those of 'quorate monitor add'\n", out);
	args_help(out, (struct cli_option[]){monitor_set_options[0], monitor_set_options[1], {0}});
}

/* The type of check that an option or a word of ARGS names, or -1. */
static int named_kind(const struct args *args)
{
	int kind = -1;

	for (int i = 0; i < args->n_given && kind == -1; i++)
		kind = check_kind_find(args->given[i].option->name);
	for (int i = 0; i < args->n_operands && kind == -1; i++)
		kind = check_kind_find(args->operand[i]);
	return kind;
}

static void print_options_of(FILE *out, int kind)
{
	struct cli_option *options = monitor_options_of(check_options, kind);
	size_t n = 0;

	for (const struct cli_option *o = options; o->name; o++)
		if (!is_own(o->name))
			options[n++] = *o;
	options[n] = (struct cli_option){0};
	fprintf(out, "\nOptions of --%s\n", check_kind_names[kind]);
	args_help(out, options);
	for (size_t m = 0; m < ARRAY_LEN(members); m++) {
		const char *name = members[m].option,
			   *same = monitor_options_name(check_options, members[m].path);
		const struct cli_option *o =
			args_find(monitor_add_options, NULL, name, strlen(name));
		if (same && args_find(options, NULL, same, strlen(same)))
			args_help(out, (struct cli_option[]){*o, {0}});
	}
	free(options);
}

/* There are too many options for one page, so those of checks are described by type. */
void monitor_flags_print_help(FILE *out, const struct args *args)
{
	const struct cli_option *o = monitor_add_options;
	int kind = named_kind(args), column = 0;

	if (kind != -1) {
		print_options_of(out, kind);
		return;
	}
	fputs("\nOptions\n", out);
	for (; !text_same(o->name, "header-secret"); o++) /* the first option of a check */
		args_help(out, (struct cli_option[]){*o, {0}});
	fputs("\nOptions of checks; 'quorate monitor add TYPE --help' describes those of one type\n ",
		out);
	for (; o->name; o++) {
		if (column + (int)strlen(o->name) > 90) {
			fputs("\n ", out);
			column = 0;
		}
		column += fprintf(out, " --%s", o->name);
	}
	fputc('\n', out);
}
