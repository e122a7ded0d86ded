// SPDX-License-Identifier: MIT
/*
 * Every field that the previous release does not store needs a row in coordinator/store/stored_fields.c, which says whether older versions
 * may ignore it. tests/stored-documents lists the fields of that release; RECORD=VERSION rewrites it when the next one is begun.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/api/openapi/openapi.h"
#include "coordinator/jobs/stored_job.h"
#include "coordinator/notify/notify.h"
#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/object.h"
#include "coordinator/store/min_version.h"
#include "coordinator/store/releases.h"
#include "coordinator/store/sqlite/sqlite.h"
#include "coordinator/store/store_clock.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "quorate/alert_kind.h"

#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RECORD    "tests/stored-documents"
#define TEXT_SIZE (1 << 20)
#define IN_SOURCE                                                                                  \
	"name" /* the type of a field that was found in a source file, where its depth is unknown */

/* Documents without a public table of fields: the C definition that contains START names their fields. NULL: the whole file. */
// clang-format off
static const struct {
	enum store_kind kind;
	const char *file, *start;
} writers[] = {
	{STORE_DISMISSED, "alerts/open_alerts.c", "void alert_put_dismissal("},
	{STORE_NOTIFIED, "alerts/open_alerts.c", "void alert_put_history("},
	{STORE_NOTIFIED, "alerts/history.c", "json_t *cover_json("},
	{STORE_NOTIFIED, "alerts/history.c", "json_t *recipient_json("},
	{STORE_NOTIFIED, "alerts/history.c", "json_t *stored_recipient("},
	{STORE_NOTIFIED, "alerts/history.c", "json_t *clock_json("},
	{STORE_NOTIFIED, "alerts/history.c", "json_t *history_encode("},
	{STORE_PICTURE, "alerts/pictures.c", "void store_picture("},
	{STORE_INCIDENT, "health/own_problems.c", NULL},
	{STORE_DIGEST_WINDOW, "notify/digests.c", "void digests_note_sent("},
	{STORE_MAIL_BUDGET, "notify/mail_budget.c", "void mail_budget_spend("},
	{STORE_REMOVED_PAGER, "notify/pagers.c", "json_t *encode_copy("},
	{STORE_CENSUS, "registry/organizations/census.c", NULL},
	{STORE_LINK, "registry/access/secret_urls.c", "void secret_urls_put("},
	{STORE_FORMER_ORGANIZATION, "registry/organizations/past.c", "struct field former_fields[]"},
	{STORE_SUBSCRIBER, "statuspages/mailing.c", "void subscriber_store("},
	{STORE_MAILING, "statuspages/mailing.c", "void mailing_store("},
	{STORE_CLOCK_KIND, "store/retention_clock.c", "json_t *retention_clock_encode("},
	{STORE_ACCEPTED, "verdicts/thresholds/agreements.c", "void accept_value("},
	{STORE_OUTAGE_CLOCK, "verdicts/outage/timing_store.c", "} members[] = {"},
	{STORE_PROOFS, "verdicts/probes/proofs_store.c", "json_t *proofs_json("},
	{STORE_QUARANTINE, "verdicts/probes/quarantine_state.c", "json_t *case_json("},
	{STORE_QUARANTINE, "verdicts/probes/quarantine_state.c", "json_t *quarantine_json("},
};
// clang-format on

static char *read_text(const char *path)
{
	char *text = mem_alloc(TEXT_SIZE);
	FILE *f = fopen(path, "r");

	assert_non_null(f);
	text[fread(text, 1, TEXT_SIZE - 1, f)] = '\0';
	fclose(f);
	return text;
}

/* ---- the fields of this version: {"KIND:PATH": TYPE}, with paths as in struct stored_field */

static char *key_of(enum store_kind kind, const char *path)
{
	/* The number of STORE_ALERT_KIND changes with each new kind. */
	return kind == STORE_ALERT_KIND ? mem_printf("alert:%s", path)
					: mem_printf("%d:%s", (int)kind, path);
}

/* Returns the key of the new field, which the caller frees. */
static char *add(json_t *fields, const char *parent, const char *separator, const char *name,
	const char *type)
{
	char *key = mem_printf(
		"%s%s%s", parent, parent[strlen(parent) - 1] == ':' ? "" : separator, name);

	json_object_set_new(fields, key, json_string(type));
	return key;
}

static void add_values(json_t *fields, const char *key, const char *const *names)
{
	for (; names && *names; names++)
		free(add(fields, key, "=", *names, "value"));
}

static void add_schema(json_t *fields, const char *parent, const struct schema *schema)
{
	for (const struct field *f = schema->fields; f < schema->fields + schema->n_fields; f++) {
		char type[16];

		snprintf(type, sizeof(type), "%d", (int)f->type);
		char *key = add(fields, parent, ".", f->name, type);
		add_values(fields, key, f->names);
		if (f->sub)
			add_schema(fields, key, f->sub);
		free(key);
	}
	for (size_t i = 0; schema->form && schema->form(i); i++)
		add_schema(fields, parent, schema->form(i));
}

static char *add_kind(json_t *fields, enum store_kind kind)
{
	char *key = key_of(kind, "");

	json_object_set_new(fields, key, json_string("kind"));
	return key;
}

static void add_document(
	json_t *fields, enum store_kind kind, const char *path, const struct schema *schema)
{
	char *key = key_of(kind, path);

	free(add_kind(fields, kind));
	add_schema(fields, key, schema);
	free(key);
}

/* An alert is stored as the API shows it, and the end-to-end tests compare each response with this description. */
static void add_described(json_t *fields, const char *parent, const struct object *object)
{
	for (const struct openapi_member *m = object->members; m->name; m++) {
		const char *type = m->type + strspn(m->type, "[");
		char *name = mem_printf("%.*s", (int)strcspn(m->name, "?"), m->name);
		char *inner = mem_printf("%.*s", (int)strcspn(type, "]|"), type);
		char *key = add(fields, parent, ".", name, "member");

		if (openapi_find_object(inner))
			add_described(fields, key, openapi_find_object(inner));
		free(name);
		free(inner);
		free(key);
	}
}

static void add_literals(json_t *fields, const char *parent, const char *file, const char *start)
{
	char *path = mem_printf("coordinator/%s", file), *text = read_text(path);
	char *at = start ? strstr(text, start) : text;
	regex_t literal;
	regmatch_t match[2];

	if (!at)
		fail_msg("%s has no '%s': update writers[]", path, start);
	if (start)
		*strstr(at, "\n}") = '\0';
	assert_int_equal(regcomp(&literal, "\"([a-z][a-z0-9_]*)\"", REG_EXTENDED), 0);
	for (; regexec(&literal, at, 2, match, 0) == 0; at += match[0].rm_eo) {
		at[match[1].rm_eo] = '\0';
		free(add(fields, parent, ".", at + match[1].rm_so, IN_SOURCE));
	}
	regfree(&literal);
	free(text);
	free(path);
}

static json_t *present_fields(void)
{
	json_t *fields = json_object();

	for (const struct object_type *const *type = object_types; *type; type++)
		add_document(fields, (*type)->kind, "", (*type)->schema);
	add_document(fields, STORE_RECEIVERS, "channels", &channel_conf_schema);
	add_document(fields, STORE_PAUSE, "", &pause_schema);
	add_document(fields, STORE_FORMER, "", &former_monitor_schema);
	add_document(fields, STORE_TENURE, "", &tenure_schema);
	add_document(fields, STORE_JOB, "", &stored_job_schema);
	for (size_t i = 0; i < ARRAY_LEN(writers); i++) {
		char *key = add_kind(fields, writers[i].kind);
		add_literals(fields, key, writers[i].file, writers[i].start);
		free(key);
	}
	add_described(fields, "alert:", openapi_find_object("alert"));
	add_values(fields, "alert:kind", alert_kind_names);
	add_values(fields, "alert:state", alert_state_names);
	add_values(fields, "alert:severity", severity_names);
	return fields;
}

/* ---- comparison with the record */

static json_int_t number_in(const json_t *record, const char *name)
{
	return json_integer_value(json_object_get(record, name));
}

static bool is_released(const json_t *record, const char *key, const json_t *type)
{
	return json_equal(json_object_get(json_object_get(record, "fields"), key), type);
}

/* Whether ROW is about the field KEY, or about a new field that contains it. */
static bool declares(
	const struct stored_field *row, const json_t *record, const char *key, const json_t *type)
{
	char *own = key_of(row->kind, row->path);
	size_t length = strlen(own), kind_length = strcspn(key, ":") + 1;
	const char *last = strrchr(own, '.');
	bool found = strcmp(own, key) == 0;

	if (!found && strncmp(own, key, length) == 0 &&
		(!row->path[0] || strchr(".=", key[length])))
		found = !json_object_get(json_object_get(record, "fields"), own);
	if (!found && last && strcmp(json_string_value(type), IN_SOURCE) == 0)
		found = strncmp(own, key, kind_length) == 0 &&
			strcmp(last + 1, key + kind_length) == 0;
	free(own);
	return found && (row->since == SINCE_ANY || row->since > number_in(record, "version"));
}

/* The keys of the FIELDS that are neither in RECORD nor declared by ROWS, each after a space. */
static char *undeclared(json_t *fields, const json_t *record, const struct stored_field *rows)
{
	struct buf out;
	const char *key;
	json_t *type;

	buf_init(&out, TEXT_SIZE);
	json_object_foreach (fields, key, type) {
		bool known = is_released(record, key, type);
		for (size_t i = 0; !known && rows[i].path; i++)
			known = declares(&rows[i], record, key, type);
		if (!known)
			ensure(buf_printf(&out, " %s", key) == 0);
	}
	char *text = mem_strdup(buf_text(&out));
	buf_clear(&out);
	return text;
}

static json_t *read_record(void)
{
	json_t *record = json_load_file(RECORD, 0, NULL);

	assert_non_null(record);
	return record;
}

static void write_record(const char *release)
{
	json_t *record = json_pack("{s:s, s:i, s:i, s:o}", "release", release, "version",
		min_version_accepted(), "sqlite_steps", sqlite_state_schema.n_steps, "fields",
		present_fields());

	ensure(json_dump_file(record, RECORD, JSON_INDENT(1)) == 0);
	json_decref(record);
}

/* ---- tests */

static void new_fields_have_a_version(void **state UNUSED)
{
	json_t *fields = present_fields(), *record = read_record();
	char *missing = undeclared(fields, record, min_version_fields());

	if (missing[0])
		fail_msg(
			"these stored fields (enum store_kind:path) are new, and need a row in coordinator/store/stored_fields.c with "
			"the next release, or with SINCE_ANY if older versions may ignore them:%s",
			missing);
	free(missing);
	json_decref(fields);
	json_decref(record);
}

static void only_a_fitting_row_declares_a_field(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *key, *type;
		struct stored_field row;
		bool declared;
	} cases[] = {
		{"2:old.new", "1", {STORE_MONITOR, "old.new", SINCE_FLOOR + 1}, true},
		{"2:old.new", "1", {STORE_MONITOR, "old.new", SINCE_ANY}, true},
		{"2:old.new", "1", {STORE_MONITOR, "old.new", SINCE_FLOOR}, false},
		{"2:old.new", "1", {STORE_PROBE, "old.new", SINCE_ANY}, false},
		{"2:old.new", "1", {STORE_MONITOR, "old", SINCE_ANY}, false},
		{"2:old.new", "1", {STORE_MONITOR, "", SINCE_ANY}, false},
		{"2:old=new", "value", {STORE_MONITOR, "old", SINCE_ANY}, false},
		{"2:old", "2", {STORE_MONITOR, "other", SINCE_ANY}, false},
		{"2:new.inner", "1", {STORE_MONITOR, "new", SINCE_FLOOR + 1}, true},
		{"2:newer", "1", {STORE_MONITOR, "new", SINCE_FLOOR + 1}, false},
		{"2:new", IN_SOURCE, {STORE_MONITOR, "old.new", SINCE_FLOOR + 1}, true},
		{"1:new", "1", {STORE_PROBE, "", SINCE_FLOOR + 1}, true},
	};
	// clang-format on
	json_t *record = json_pack("{s:i, s:{s:s, s:s}}", "version", SINCE_FLOOR, "fields",
		"2:", "kind", "2:old", "1");

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *fields = json_pack("{s:s}", cases[i].key, cases[i].type);
		char *missing =
			undeclared(fields, record, (struct stored_field[]){cases[i].row, {0}});
		if ((missing[0] == '\0') != cases[i].declared)
			fail_msg("case %zu: %s", i, cases[i].key);
		free(missing);
		json_decref(fields);
	}
	json_decref(record);
}

static void every_kind_is_examined(void **state UNUSED)
{
	json_t *fields = present_fields();

	for (enum store_kind kind = 0; kind < STORE_KIND_COUNT; kind++) {
		char *key = key_of(kind, "");
		if (!json_object_get(fields, key))
			fail_msg("the kind %d is missing in present_fields() and writers[]",
				(int)kind);
		free(key);
	}
	json_decref(fields);
}

/* A row with a mistyped path would never raise the version. */
static void rows_name_existing_fields(void **state UNUSED)
{
	json_t *fields = present_fields();

	for (const struct stored_field *row = min_version_fields(); row->path; row++) {
		/* A sender has the keys of a channel. */
		char *path = strncmp(row->path, "senders.", strlen("senders.")) == 0
				     ? mem_printf("channels%s", strchr(row->path, '.'))
				     : mem_strdup(row->path);
		char *key = key_of(row->kind, path);
		free(path);
		const char *last = strrchr(row->path, '.');
		char *flat = key_of(row->kind, last ? last + 1 : row->path);

		key[strcspn(key, "=~>")] = '\0';
		const char *type = json_string_value(json_object_get(fields, flat));
		if (!json_object_get(fields, key) && !(type && strcmp(type, IN_SOURCE) == 0))
			fail_msg("no document has the field %s", key);
		free(key);
		free(flat);
	}
	json_decref(fields);
}

static void the_record_is_of_the_previous_release(void **state UNUSED)
{
	json_t *record = read_record();

	assert_string_equal(
		json_string_value(json_object_get(record, "release")), previous_release.name);
	for (json_int_t i = number_in(record, "sqlite_steps"); i < number_in(record, "version");
		i++)
		if (sqlite_state_schema.steps[i][0])
			fail_msg(
				"a released state.db can have the version %d, and would skip that step: insert empty steps before it",
				(int)i + 1);
	assert_int_equal(SINCE_FLOOR, number_in(record, "version"));
	json_decref(record);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(new_fields_have_a_version),
		cmocka_unit_test(only_a_fitting_row_declares_a_field),
		cmocka_unit_test(every_kind_is_examined),
		cmocka_unit_test(rows_name_existing_fields),
		cmocka_unit_test(the_record_is_of_the_previous_release),
	};

	if (getenv("RECORD"))
		write_record(getenv("RECORD"));
	return cmocka_run_group_tests(tests, NULL, NULL);
}
