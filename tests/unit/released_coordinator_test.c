// SPDX-License-Identifier: MIT
/* What released versions of `quorate-coordinator` offered is still there: options, keys of its file, what a file of monitors
 * may say, routes and documents of the API, messages of the link, reasons. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/api/handlers.h"
#include "coordinator/api/openapi/openapi.h"
#include "coordinator/conf.h"
#include "coordinator/registry/maintenance.h"
#include "proto/monitor/files.h"
#include "proto/messages.h"
#include "proto/monitor/monitor.h"
#include "quorate/reason.h"
#include "tests/unit/released_files_kit.h"

/* ---- the API */

/* Releases count the roles viewer, editor and admin: 0 to 2. A new role is what it may do of theirs. */
static int released_role(int role)
{
	static const int released[] = {[ROLE_VIEWER] = 0,
		[ROLE_RESPONDER] = 1,
		[ROLE_EDITOR] = 1,
		[ROLE_ADMIN] = 2,
		[ROLE_OPERATOR] = 2};

	return role < 0 ? role : released[role];
}

static void offer_routes(json_t *offers)
{
	for (const struct route *r = api_routes(); r->method; r++) {
		char *name = mem_printf("%s %s", r->method, r->pattern);
		json_t *query = json_array();
		for (const char *p = r->query; p && *p; p += strcspn(p, " "), p += strspn(p, " "))
			json_array_append_new(query, json_stringn(p, strcspn(p, " ")));
		json_t *accepted = json_pack("{si ss* ss* si so ss*}", "status", r->status, "takes",
			r->takes, "gives", r->gives, "role", released_role(r->role), "query", query,
			"operation", r->id);
		if (r->by_organization)
			offer(accepted, "by_organization", json_true());
		offer(offers, name, accepted);
		free(name);
	}
}

/* Of an answer it is promised which members it may have, and of which type. */
static void offer_answer(json_t *offers, const char *name, json_t *schema)
{
	const char *member;
	json_t *part, *type = json_object_get(schema, "type");
	if (!type)
		type = json_object_get(schema, "$ref");
	offer(offers, name, json_pack("{sO*}", "type", type));
	json_object_foreach (json_object_get(schema, "properties"), member, part) {
		char *inner = mem_printf("%s%c%s", name, strchr(name + 7, ' ') ? '.' : ' ', member);
		offer_answer(offers, inner, part);
		free(inner);
	}
	part = json_object_get(schema, "items");
	if (part) {
		char *inner = mem_printf("%s[]", name);
		offer_answer(offers, inner, part);
		free(inner);
	}
}

static void offer_answers(json_t *offers)
{
	const char *name;
	json_t *schema, *document = openapi_document();
	json_object_foreach (
		json_object_get(json_object_get(document, "components"), "schemas"), name, schema) {
		char *answer = mem_printf("answer %s", name);
		offer_answer(offers, answer, schema);
		free(answer);
	}
	json_decref(document);
}

static void offer_bodies(json_t *offers)
{
	static const struct schema *const bodies[] = {&region_schema, &probe_schema,
		&api_key_schema, &join_request_schema, &secret_value_schema, &alert_note_schema,
		&pause_request_schema, &maintenance_schema};
	for (size_t i = 0; i < ARRAY_LEN(bodies); i++) {
		char *name = mem_printf("body %s", bodies[i]->name);
		offer_schema(offers, name, bodies[i], FIELD_READONLY | FIELD_WIRE);
		free(name);
	}
}

/* ---- the link */

static void offer_messages(json_t *offers)
{
	for (int type = 0; type < MESSAGE_TYPE_COUNT; type++) {
		char *name = mem_printf(LINK "%s", message_type_names[type]);
		offer_schema(offers, name, message_schema((enum message_type)type), 0);
		free(name);
	}
}

static void offer_reasons(json_t *offers)
{
	for (int i = 0; i < REASON_COUNT; i++) {
		char *name = mem_printf("reason %s", reason_code((enum reason)i));
		offer(offers, name,
			json_pack(
				"{ss}", "class", reason_class_names[reason_class((enum reason)i)]));
		free(name);
	}
}

static void everything_released_is_there(void **state UNUSED)
{
	json_t *offers = json_object();
	offer_help(offers, "quorate-coordinator");
	offer_help(offers, "quorate-coordinator backup"); /* of restore and check, too */
	offer_schema(offers, "coordinator.yml", &coordinator_conf_schema, 0);
	offer_schema(offers, "monitors.yml", &monitor_schema, FIELD_READONLY | FIELD_WIRE);
	offer_routes(offers);
	offer_bodies(offers);
	offer_answers(offers);
	offer_messages(offers);
	offer_reasons(offers);
	offers_check("quorate-coordinator", offers);
	json_decref(offers);
}

/* ---- files */

/* The samples name files with secrets, which only their owner may read. They are where systemd would have put them. */
static const struct {
	const char *name, *text;
} credentials[] = {
	{"people.secret", "whsec_not+a+secret+invented+for+a+test\n"},
	{"eab.key", "aW52ZW50ZWQgZm9yIHRlc3RzLCBub3QgYSBrZXkgISE\n"},
};

static void write_credential(const char *folder, const char *name, const char *text)
{
	char *path = mem_printf("%s/%s", folder, name);
	FILE *file = fopen(path, "w");
	assert_non_null(file);
	assert_int_equal(fchmod(fileno(file), 0600), 0);
	fputs(text, file);
	assert_int_equal(fclose(file), 0);
	free(path);
}

static json_t *decode_coordinator_conf(const json_t *object)
{
	return decode_conf(&coordinator_conf_schema, object);
}

static void its_file_means_what_it_did(void **state UNUSED)
{
	struct sample sample = {
		"coordinator.yml", "quorate-coordinator", load_conf, decode_coordinator_conf};
	char folder[] = "/tmp/quorate-released.XXXXXX", path[sizeof(folder) + 32];
	assert_non_null(mkdtemp(folder));
	for (size_t i = 0; i < ARRAY_LEN(credentials); i++)
		write_credential(folder, credentials[i].name, credentials[i].text);
	setenv("CREDENTIALS_DIRECTORY", folder, 1);
	with_release(check_sample, &sample);
	unsetenv("CREDENTIALS_DIRECTORY");
	for (size_t i = 0; i < ARRAY_LEN(credentials); i++) {
		snprintf(path, sizeof(path), "%s/%s", folder, credentials[i].name);
		assert_int_equal(unlink(path), 0);
	}
	assert_int_equal(rmdir(folder), 0);
}

static json_t *load_monitors(const char *path)
{
	struct files *files = files_new();
	json_t *monitors = json_array(), *monitor;
	size_t i;
	files_add(files, path);
	files_check(files);
	files_print_complaints(files, stderr);
	assert_int_equal(files_complaints(files), 0);
	json_array_foreach (files_monitors(files), i, monitor)
		json_array_append(monitors, monitor);
	files_free(files);
	return monitors;
}

static json_t *decode_monitor(const json_t *object)
{
	struct monitor monitor;
	struct problems problems = {.n = 0};
	if (monitor_decode(object, SCHEMA_STRICT, "", &monitor, &problems) == -1)
		fail_msg("%s: %s", problems.item[0].path, problems.item[0].message);
	json_t *out = monitor_encode(&monitor, SCHEMA_FULL);
	monitor_clear(&monitor);
	return out;
}

static void monitors_mean_what_they_did(void **state UNUSED)
{
	struct sample sample = {
		"monitors.yml", "quorate-coordinator", load_monitors, decode_monitor};
	with_release(check_sample, &sample);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(everything_released_is_there),
		cmocka_unit_test(its_file_means_what_it_did),
		cmocka_unit_test(monitors_mean_what_they_did),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
