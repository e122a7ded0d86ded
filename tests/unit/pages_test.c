// SPDX-License-Identifier: MIT
/*
 * What the pages say of options, fields and reasons is what the tables in the code say: these parts of
 * them are made from the tables, by `make pages` (PAGES=write), and any other run compares. Run from
 * the top of the repository.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "cli/commands/cli.h"
#include "cli/discover/conf.h"
#include "coordinator/conf.h"
#include "proto/base/buf.h"
#include "proto/schema/schema_internal.h"
#include "proto/base/dump.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor_internal.h"
#include "proto/options/monitor_options.h"
#include "quorate/reason.h"
#include "tests/unit/reason_remedies.h"
#include "tests/unit/file_schema.h"
#include "tests/unit/generate_kit.h"

#include <ctype.h>

#define SEEN_MAX 64

static const char *const class_names[] = {"ok", "down", "warning", "internal"};

/* ---- Markdown: the fields of the wire */

static char *names_of(const char *const *names)
{
	struct buf out;
	buf_init(&out, 4096);
	for (size_t i = 0; names[i]; i++)
		say(&out, "%s`%s`", i ? ", " : "", names[i]);
	return buf_take(&out);
}

static char *wire_form(const struct field *f)
{
	switch (f->type) {
	case FIELD_OBJECT:
		return mem_printf("object: %s", f->sub->name);
	case FIELD_LIST:
		return mem_printf("list of at most %zu: %s", field_max(f), f->sub->name);
	case FIELD_ENUM:
		return names_of(f->names);
	case FIELD_ID:
		return mem_strdup("UUID");
	case FIELD_TIME:
		return mem_strdup("RFC 3339 time");
	case FIELD_INT:
		if (f->max >= (INT64_C(1) << 53) - 1)
			return mem_printf("integer from %lld", (long long)f->min);
		return accepted(f);
	default:
		return accepted(f);
	}
}

static char *cell(const struct field *f)
{
	char *text = wire_form(f);
	const char *from = strncmp(text, "an ", 3) == 0  ? text + 3
			   : strncmp(text, "a ", 2) == 0 ? text + 2
							 : text;
	struct buf out;
	buf_init(&out, 4096);
	for (; *from; from++)
		say(&out, *from == '|' ? "\\%c" : "%c", *from);
	free(text);
	return buf_take(&out);
}

static void markdown_row(struct buf *page, const struct field *f)
{
	char *value = cell(f), *kinds = kinds_of(f->variants);
	say(page, "| `%s` | %s | %s | %s%s%s%s |\n", f->name, value,
		f->flags & FIELD_REQUIRED ? "yes"
		: f->fallback             ? f->fallback
					  : "",
		f->doc, *kinds ? " Only of: " : "", kinds, *kinds ? "." : "");
	free(value);
	free(kinds);
}

static void markdown_head(struct buf *page)
{
	say(page, "| field | value | default | meaning |\n|---|---|---|---|\n");
}

static void markdown_sections(
	struct buf *page, const struct schema *schema, const char **seen, size_t *n)
{
	for (size_t i = 0; i < *n; i++)
		if (strcmp(seen[i], schema->name) == 0)
			return;
	assert_true(*n < SEEN_MAX);
	seen[(*n)++] = schema->name;
	say(page, "### %s\n\n", schema->name);
	markdown_head(page);
	for (size_t i = 0; i < schema->n_fields; i++)
		markdown_row(page, &schema->fields[i]);
	say(page, "\n");
	for (size_t i = 0; i < schema->n_fields; i++)
		if (schema->fields[i].sub)
			markdown_sections(page, schema->fields[i].sub, seen, n);
}

static void markdown_result(struct buf *page)
{
	const char *seen[SEEN_MAX];
	size_t n = 0;
	markdown_sections(page, &result_schema, seen, &n);
}

/* What a probe needs of a monitor: these members, and all that is inside of them. */
static void markdown_monitor(struct buf *page)
{
	static const char *const needed[] = {"id", "revision", "type", "target", "interval",
		"timeout", "request", "expect", "steps"};
	const char *seen[SEEN_MAX];
	size_t n = 0;
	markdown_head(page);
	for (size_t i = 0; i < ARRAY_LEN(needed); i++)
		markdown_row(page, field_find(&monitor_schema, needed[i]));
	say(page, "\n");
	markdown_sections(page, field_find(&monitor_schema, "request")->sub, seen, &n);
	markdown_sections(page, field_find(&monitor_schema, "expect")->sub, seen, &n);
	markdown_sections(page, field_find(&monitor_schema, "steps")->sub, seen, &n);
}

static void markdown_reasons(struct buf *page)
{
	say(page, "| code | class | sentence |\n|---|---|---|\n");
	for (int i = 0; i < REASON_COUNT; i++)
		say(page, "| `%s` | %s | %s |\n", reason_code((enum reason)i),
			class_names[reason_class((enum reason)i)], reason_text_en((enum reason)i));
}

/* ---- man pages */

/* TEXT with what groff would take for its own; as the name of an option with real minus signs. */
static void man_text(struct buf *page, const char *text, bool minus)
{
	for (; *text; text++)
		if (*text == '\\')
			say(page, "\\e");
		else if (*text == '-' && minus)
			say(page, "\\-");
		else if (*text == '|' && minus) /* a long list of names may be broken here */
			say(page, "|\\:");
		else
			say(page, "%c", *text);
}

static void man_sentence(struct buf *page, const char *head, const char *text)
{
	size_t n = strlen(text);
	say(page, "%s", !*head && strspn(text, ".'") ? "\\&" : head);
	man_text(page, text, false);
	say(page, "%s\n", n && strchr(".:", text[n - 1]) ? "" : ".");
}

/* The help of an option, as a sentence. A leading value, as in "http: …" or "en or ja", keeps its case. */
static void man_help(struct buf *page, const char *help)
{
	char *text = mem_strdup(help);
	size_t n = strcspn(text, " ");
	if (n && !strchr(":,", text[n - 1]) && strncmp(text + n, " (", 2) != 0 &&
		strncmp(text + n, " or ", 4) != 0)
		text[0] = (char)toupper((unsigned char)text[0]);
	man_sentence(page, "", text);
	free(text);
}

static void man_field(struct buf *page, const struct field *f, const char *path, uint32_t variants)
{
	char *kinds = kinds_of(variants), *accepts = accepted(f),
	     *fallback = f->fallback ? without_quotes(
					       f->input_fallback ? f->input_fallback : f->fallback)
				     : NULL;
	say(page, ".TP\n.B %s\n", path);
	man_sentence(page, "", f->doc);
	if (*kinds)
		man_sentence(page, "Of ", kinds);
	man_sentence(page, "Accepted: ", accepts);
	if (fallback)
		man_sentence(page, "Default: ", fallback);
	else if (f->flags & FIELD_REQUIRED)
		say(page, "Required.\n");
	free(kinds);
	free(accepts);
	free(fallback);
}

static void man_fields(
	struct buf *page, const struct schema *schema, const char *path, uint32_t variants)
{
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		char *inner = mem_printf("%s%s%s", path, *path ? "." : "", f->name);
		uint32_t own = f->variants ? f->variants : variants;
		bool is_part = !*path && f->type == FIELD_OBJECT; /* has a section of its own */
		if (!(f->flags & (FIELD_READONLY | FIELD_WIRE)) && !is_part) {
			man_field(page, f, inner, own);
			if (f->sub) {
				char *member = mem_printf(
					"%s%s", inner, f->type == FIELD_LIST ? "[]" : "");
				man_fields(page, f->sub, member, own);
				free(member);
			}
		}
		free(inner);
	}
}

static void man_monitor(struct buf *page)
{
	man_fields(page, &monitor_schema, "", 0);
	for (size_t i = 0; i < monitor_schema.n_fields; i++) {
		const struct field *f = &monitor_schema.fields[i];
		if (f->type != FIELD_OBJECT)
			continue;
		say(page, ".SS %s\n", f->name);
		man_sentence(page, "", f->doc);
		man_fields(page, f->sub, f->name, 0);
	}
}

static void names_of_kind(struct buf *page, const struct schema *schema, const char *path,
	uint32_t variants, int kind)
{
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		uint32_t own = f->variants ? f->variants : variants;
		char *inner = mem_printf("%s.%s", path, f->name);
		if ((own == 0 || own & 1u << kind) && f->type == FIELD_OBJECT)
			names_of_kind(page, f->sub, inner, own, kind);
		else if ((own == 0 || own & 1u << kind) && !(f->flags & FIELD_WIRE))
			say(page, ".br\n.B %s\n", inner);
		free(inner);
	}
}

static void man_kinds(struct buf *page)
{
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++) {
		say(page, ".TP\n.B %s\n", check_kind_names[kind]);
		man_sentence(page, "Target: ", check_traits(kind)->accepts);
		names_of_kind(
			page, field_find(&monitor_schema, "request")->sub, "request", 0, kind);
		names_of_kind(page, field_find(&monitor_schema, "expect")->sub, "expect", 0, kind);
	}
}

/* Japanese has no blanks: a line may end behind any of its characters, but not before a stop. */
static void man_japanese(struct buf *page, const char *text)
{
	while (*text) {
		size_t n = utf8_length(text, strlen(text));
		assert_int_not_equal(n, 0);
		bool stop = strncmp(text + n, "、", 3) == 0;
		say(page, "%.*s%s", (int)n, text, n > 1 && text[n] && !stop ? "\\:" : "");
		text += n;
	}
	say(page, "\n");
}

static void man_reasons(struct buf *page)
{
	for (int i = 0; i < REASON_COUNT; i++) {
		enum reason r = (enum reason)i;
		say(page, ".TP\n.BR %s \" (%s)\"\n", reason_code(r), class_names[reason_class(r)]);
		man_sentence(page, "", reason_text_en(r));
		if (reason_remedies[i])
			man_sentence(page, "", reason_remedies[i]);
		say(page, ".br\n");
		man_japanese(page, reason_text_ja(r));
	}
}

static void man_option(struct buf *page, const struct cli_option *o)
{
	const char *value = o->value ? o->value : "";
	say(page, ".TP\n.B \\-\\-");
	man_text(page, o->name, true);
	say(page, "%s", *value && *value != '[' ? " " : "");
	if (*value == '[')
		man_text(page, "[=N]", true);
	else
		man_text(page, value, true);
	say(page, "\n");
	man_help(page, o->help);
}

static void man_check_options(struct buf *page)
{
	struct monitor_options *options = monitor_options_new();
	const struct cli_option *o = monitor_options_table(options);
	for (; o->name; o++)
		man_option(page, o);
	monitor_options_free(options);
}

/* ---- quorate(1) and quorate-coordinator(8), which are written with the mdoc macros */

#define CLI_PAGE         "docs/man/quorate.1"
#define COORDINATOR_PAGE "docs/man/quorate-coordinator.8"

/*
 * Copies the handwritten notes on the entry PREFIX NAME from the page's present text OLD, after
 * the line LEAD. generate_parts() fails if any notes are left over.
 */
static void mdoc_notes(
	struct buf *page, const char *old, const char *lead, const char *prefix, const char *name)
{
	char *head = mem_printf(NOTES_BEGIN "%s%s\n", prefix, name);
	const char *begin = strstr(old, head), *end = begin ? strstr(begin, NOTES_END) : NULL;
	if (end)
		say(page, "%s%.*s" NOTES_END, lead, (int)(end - begin), begin);
	free(head);
}

static void mdoc_option(struct buf *page, const struct cli_option *o)
{
	say(page, ".It ");
	if (o->letter)
		say(page, "Fl %c , ", o->letter);
	say(page, "Fl -%s", o->name);
	if (o->value && *o->value == '[')
		say(page, " Ns Op = Ns Ar N");
	else if (o->value) {
		say(page, " Ar ");
		man_text(page, o->value, true);
	}
	say(page, "\n");
	man_help(page, o->help);
}

static void mdoc_monitor_add(struct buf *page)
{
	monitor_add_prepare();
	for (const struct cli_option *o = monitor_add_options; o->name; o++)
		mdoc_option(page, o);
}

static void mdoc_global_options(struct buf *page)
{
	char *old = read_page(CLI_PAGE);
	for (const struct cli_option *o = global_options; o->name; o++) {
		mdoc_option(page, o);
		mdoc_notes(page, old, "", "--", o->name);
	}
	free(old);
}

/* Each line is a paragraph, except that indented lines are examples. */
static void mdoc_details(struct buf *page, const char *text)
{
	bool in_example = false;
	for (size_t n; text && *text; text += n + (text[n] == '\n')) {
		n = strcspn(text, "\n");
		char *line = mem_strndup(text, n);
		if (*line == ' ') {
			say(page, "%s", in_example ? "" : ".Bd -literal\n");
			man_text(page, line, true);
			in_example = text[n] && text[n + 1] == ' ';
			say(page, "\n%s", in_example ? "" : ".Ed\n");
		} else if (*line) {
			say(page, ".Pp\n");
			man_sentence(page, "", line);
		}
		free(line);
	}
}

static void mdoc_command(struct buf *page, const char *old, const struct command *c)
{
	char *name = mem_printf("%s%s%s", c->noun, c->verb ? " " : "", c->verb ? c->verb : "");
	say(page, ".It Cm %s%s%s%s\n", name, c->operands ? " Ar " : "",
		c->operands ? c->operands : "", c->options ? " Op Ar options" : "");
	man_sentence(page, "", c->summary);
	mdoc_details(page, c->details);
	mdoc_notes(page, old, c->details ? ".Pp\n" : "", "", name);
	if (c->options &&
		!(c->print_options &&
			text_same(c->noun,
				"monitor"))) { /* the options of monitors have their own section */
		say(page, ".Bl -tag -width Ds\n");
		for (const struct cli_option *o = c->options; o->name; o++)
			mdoc_option(page, o);
		say(page, ".El\n");
	}
	free(name);
}

static void mdoc_commands(struct buf *page)
{
	char *old = read_page(CLI_PAGE);
	for (const struct noun *noun = cli_nouns; noun->name; noun++) {
		if (noun->topic)
			say(page, ".Ss %s\n.Bl -tag -width Ds\n", noun->topic);
		for (const struct command *c = cli_commands(); c->noun; c++)
			if (strcmp(c->noun, noun->name) == 0)
				mdoc_command(page, old, c);
		if (!noun[1].name || noun[1].topic)
			say(page, ".El\n");
	}
	free(old);
}

static void mdoc_key(struct buf *page, const struct field *f, const char *prefix)
{
	char *accepts = accepted(f), *fallback = f->fallback ? without_quotes(f->fallback) : NULL;
	say(page, ".It Cm %s%s\n", prefix, f->name);
	man_sentence(page, "", f->doc);
	if (f->type != FIELD_STRING && f->type != FIELD_CUSTOM && f->type != FIELD_OBJECT)
		man_sentence(page, "Accepted: ", accepts);
	if (fallback)
		man_sentence(page, "Default: ", fallback);
	else if (f->flags & FIELD_REQUIRED)
		say(page, "Required.\n");
	free(accepts);
	free(fallback);
}

static void mdoc_keys(struct buf *page, const struct schema *schema)
{
	for (size_t i = 0; i < schema->n_fields; i++)
		mdoc_key(page, &schema->fields[i], "");
}

/* A form is a type of channel. Its notes are named like "email: tls". */
static void mdoc_form(struct buf *page, const char *old, const struct schema *form)
{
	char *prefix = mem_printf("%s: ", form->name);
	say(page, ".Ss Channel type %s\n.Bl -tag -width Ds\n", form->name);
	for (size_t i = 0; i < form->n_fields; i++) {
		mdoc_key(page, &form->fields[i], "");
		mdoc_notes(page, old, "", prefix, form->fields[i].name);
	}
	say(page, ".El\n");
	free(prefix);
}

static void mdoc_nested_keys(
	struct buf *page, const char *old, const struct schema *schema, const char *prefix)
{
	for (const struct field *f = schema->fields; f < schema->fields + schema->n_fields; f++) {
		char *inner =
			mem_printf("%s%s%s.", prefix, f->name, f->type == FIELD_LIST ? "[]" : "");
		mdoc_key(page, f, prefix);
		mdoc_notes(page, old, "", prefix, f->name);
		if (f->sub)
			mdoc_nested_keys(page, old, f->sub, inner);
		free(inner);
	}
}

static void mdoc_coordinator_keys(struct buf *page)
{
	const struct schema *channel = field_find(&coordinator_conf_schema, "channels")->sub;
	char *old = read_page(COORDINATOR_PAGE);
	say(page, ".Bl -tag -width Ds\n");
	mdoc_nested_keys(page, old, &coordinator_conf_schema, "");
	say(page, ".El\n");
	for (size_t i = 0; channel->form(i); i++)
		mdoc_form(page, old, channel->form(i));
	free(old);
}

static void mdoc_discovery(struct buf *page)
{
	mdoc_keys(page, &discover_conf_schema);
}

static void mdoc_sources(struct buf *page)
{
	mdoc_keys(page, field_find(&discover_conf_schema, "sources")->sub);
}

/* ---- Ansible's module `monitor` */

#define MODULE "ansible/plugins/modules/monitor.py"

/* The type of F for Ansible, and that of its elements or NULL. */
static const char *ansible_type(const struct field *f, const char **elements)
{
	*elements = f->type == FIELD_STRINGS ? "str" : f->type == FIELD_LIST ? "dict" : NULL;
	switch (f->type) {
	case FIELD_BOOL:
		return "bool";
	case FIELD_INT:
		return "int";
	case FIELD_STRING:
	case FIELD_ENUM:
	case FIELD_DURATION:
		return "str";
	case FIELD_STRINGS:
	case FIELD_LIST:
		return "list";
	case FIELD_PAIRS:
	case FIELD_CREDENTIALS:
	case FIELD_OBJECT:
		return "dict";
	case FIELD_CREDENTIAL:
		return "raw";
	default:
		assert_ptr_equal(f->custom, &optional_bool_custom);
		return "bool";
	}
}

static bool has_secret(const struct field *f)
{
	bool found = field_is_secret(f);

	for (size_t i = 0; f->sub && i < f->sub->n_fields; i++)
		found |= has_secret(&f->sub->fields[i]);
	return found;
}

static void ansible_documentation(struct buf *page)
{
	for (size_t i = 0; i < monitor_request_schema.n_fields; i++) {
		const struct field *f = &monitor_request_schema.fields[i];
		const char *elements, *type = ansible_type(f, &elements);

		if (f->flags & FIELD_WIRE)
			continue;
		json_t *sentence = json_string(f->doc);
		char *quoted = dump_json(sentence, JSON_ENCODE_ANY);

		say(page, "      %s: {type: %s%s%s, description: %s}\n", f->name, type,
			elements ? ", elements: " : "", elements ? elements : "", quoted);
		free(quoted);
		json_decref(sentence);
	}
}

static void ansible_arguments(struct buf *page)
{
	for (size_t i = 0; i < monitor_request_schema.n_fields; i++) {
		const struct field *f = &monitor_request_schema.fields[i];
		const char *elements, *type = ansible_type(f, &elements);

		if (!(f->flags & FIELD_WIRE))
			say(page, "    %s=dict(type=\"%s\"%s%s%s%s),\n", f->name, type,
				elements ? ", elements=\"" : "", elements ? elements : "",
				elements ? "\"" : "", has_secret(f) ? ", no_log=True" : "");
	}
}

/* ---- the parts */

// clang-format off
#define MARKDOWN(page, name, make) {page, "<!-- made from the code: " name " -->\n", "<!-- end -->\n", make}
#define MAN(page, name, make) {page, ".\\\" made from the code: " name "\n", ".\\\" end\n", make}
// clang-format on

static const struct part parts[] = {
	MARKDOWN("docs/reference/protocol-fields.md", "result", markdown_result),
	MARKDOWN("docs/reference/protocol-fields.md", "monitor", markdown_monitor),
	MARKDOWN("docs/reference/protocol-fields.md", "reasons", markdown_reasons),
	MAN("docs/man/quorate-monitors.5", "kinds", man_kinds),
	MAN("docs/man/quorate-monitors.5", "options", man_monitor),
	MAN("docs/man/quorate-monitors.5", "reasons", man_reasons),
	MAN("docs/man/quorate-probe.8", "options of the check", man_check_options),
	MAN(CLI_PAGE, "global options", mdoc_global_options),
	MAN(CLI_PAGE, "commands", mdoc_commands),
	MAN(CLI_PAGE, "options of monitor add", mdoc_monitor_add),
	MAN(CLI_PAGE, "discover.yml", mdoc_discovery),
	MAN(CLI_PAGE, "sources", mdoc_sources),
	MAN(COORDINATOR_PAGE, "keys", mdoc_coordinator_keys),
	{MODULE, "# made from the code: documentation\n", "      # end\n", ansible_documentation},
	{MODULE, "# made from the code: arguments\n", "    # end\n", ansible_arguments},
};

static void the_pages_say_what_the_code_says(void **state UNUSED)
{
	generate_parts(parts, ARRAY_LEN(parts));
}

static void the_json_schema_is_current(void **state UNUSED)
{
	static const char path[] = "docs/quorate.schema.json";
	json_t *made = file_schema(), *committed;
	char *text = dump_json(made, JSON_INDENT(1)), *page = mem_printf("%s\n", text);

	if (text_same(getenv("PAGES"), "write"))
		write_page(path, page);
	committed = json_load_file(path, 0, NULL);
	if (!json_equal(made, committed))
		fail_msg("%s is behind the code, run `make pages`", path);
	json_decref(committed);
	json_decref(made);
	free(page);
	free(text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_pages_say_what_the_code_says),
		cmocka_unit_test(the_json_schema_is_current),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
