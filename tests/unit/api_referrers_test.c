// SPDX-License-Identifier: MIT
/* Each kind of reference against each change of the monitor or channel that it names. */
#include "tests/unit/api_kit.h"

#include "coordinator/registry/mutes.h"
#include "coordinator/registry/names/referrers.h"
#include "coordinator/registry/access/shared_graphs.h"

enum change { REMOVE, PRUNE, PRUNE_WITH_LISTS, MOVE, RENAME, NEW_EXTERNAL_ID, CHANGES };

struct call {
	const char *method, *path, *body; /* the body has single quotes */
};

#define ROUTER(name, id, more)                                                                     \
	"{'name': '" name "', 'external_id': '" id "', 'tcp': 'a.example:1'" more "}"
#define CHANNEL(name, more)                                                                        \
	"{'name': '" name                                                                          \
	"', 'email': 'smtps://mail.example', 'from': 'q@a.example', 'to': ['a@a.example']" more    \
	"}"
// clang-format off
#define APPLY(lists) {"POST", "apply", "{'source': 'git', 'prune': true, " lists "}"}
#define CHILD(parent) {"POST", "monitors", "{'name': 'shop', 'tcp': 'b.example:1', 'parents': ['" parent "']}"}
// clang-format on
#define PAGE(members) "{'name': 'page', " members "}"
#define BY_NAME                                                                                    \
	"'components': [{'name': 'A', 'services': ['a']}, {'name': 'B', 'monitors': ['router']}]"
#define BY_MAIL(name)                                                                              \
	"'email_channel': 'default/" name "', 'components': [{'name': 'A', 'services': ['a']}]"
#define WINDOW(year)                                                                               \
	"{'monitors': ['router'], 'reason': 'r', 'from': '" year "-01-01T00:00:00Z', 'for': '1h'}"

// clang-format off
static const struct call of_monitor[CHANGES] = {
	[REMOVE]           = {"DELETE", "monitors/router", NULL},
	[PRUNE]            = APPLY("'monitors': []"),
	[PRUNE_WITH_LISTS] = APPLY("'monitors': [], 'regions': []"),
	[MOVE]             = {"PUT", "monitors/router", ROUTER("router", "r1", ", 'organization': 'acme'")},
	[RENAME]           = {"PUT", "monitors/router", ROUTER("gateway", "r1", "")},
	[NEW_EXTERNAL_ID]  = {"PUT", "monitors/router", ROUTER("router", "r2", "")},
}, of_channel[CHANGES] = {
	[REMOVE]           = {"PUT", "receivers/default", "{'channels': []}"},
	[PRUNE]            = APPLY("'channels': []"),
	[PRUNE_WITH_LISTS] = APPLY("'channels': [" CHANNEL("post", "") "]"),
	[RENAME]           = APPLY("'channels': [" CHANNEL("post", ", 'formerly': ['mail']") "]"),
};

static const struct row {
	const struct object_type *from, *to;
	struct call refer;
	const char *results; /* for each change: x is rejected, . is accepted, and a space does not apply */
} rows[] = {
	{&monitor_type,      &monitor_type,   CHILD("router"), "xxxxx."},
	{&monitor_type,      &monitor_type,   CHILD("router "), "xxxxx."},
	{&monitor_type,      &monitor_type,   CHILD("default/router"), "xxxxx."},
	{&monitor_type,      &monitor_type,   CHILD("r1"), "xxxx.x"},
	{&monitor_type,      &monitor_type,   CHILD("default/r1"), "xxxx.x"},
	{&objective_type,    &monitor_type,   {"POST", "objectives", "{'name': 'o', 'monitors': ['router'], 'target': '99%'}"}, "......"},
	{&status_page_type,  &monitor_type,   {"POST", "status-pages", PAGE(BY_NAME)}, "......"},
	{&maintenance_type,  &monitor_type,   {"POST", "maintenances", WINDOW("2199")}, "...x.."},
	{&exclusion_type,    &monitor_type,   {"POST", "exclusions", WINDOW("2020")}, "......"},
	{&mute_type,         &monitor_type,   {"POST", "mutes", "{'monitors': ['router'], 'for': '1h'}"}, "......"},
	{&shared_graph_type, &monitor_type,   {"POST", "shared-graphs", "{'monitor': 'router'}"}, "......"},
	{&status_page_type,  &receivers_type, {"POST", "status-pages", PAGE(BY_MAIL("mail"))}, "xxx . "},
};
// clang-format on

static int send_request(const struct call *request)
{
	char *path = mem_printf("/api/v1/%s", request->path), *body = mem_strdup(request->body);
	int status;

	for (char *at = body; at && *at; at++)
		*at = *at == '\'' ? '"' : *at;
	status = ask(request->method, path, body);
	free(path);
	free(body);
	return status;
}

static void must(const struct call *request)
{
	if (send_request(request) / 100 != 2)
		fail_msg("%s %s: %s", request->method, request->path, client_body(&c));
}

static void begin(void)
{
	static const struct call first = APPLY("'monitors': [" ROUTER(
		"router", "r1", "") "], 'channels': [" CHANNEL("mail", "") "]");

	assert_int_equal(set_up(NULL), 0);
	must(&first);
}

static void try_change(const struct row *row, enum change change)
{
	const struct call *request = &(row->to == &monitor_type ? of_monitor : of_channel)[change];
	int status;

	begin();
	must(&row->refer);
	status = send_request(request);
	if (row->results[change] == '.' ? status / 100 != 2
					: status != 422 || !strstr(client_body(&c), " names "))
		fail_msg("row %d, change %d: %d %s", (int)(row - rows), change, status,
			client_body(&c));
	assert_int_equal(tear_down(NULL), 0);
}

static void test_each_reference_and_change(void **state UNUSED)
{
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++)
		for (enum change change = 0; change < CHANGES; change++)
			if (row->results[change] != ' ')
				try_change(row, change);
}

static void test_each_reference_has_a_row(void **state UNUSED)
{
	for (const struct referrer *one = referrers; one->from; one++) {
		size_t i = 0;

		while (i < ARRAY_LEN(rows) && (rows[i].from != one->from || rows[i].to != one->to))
			i++;
		if (i == ARRAY_LEN(rows))
			fail_msg("no row for '%s' of a %s", one->member, one->from->noun);
	}
}

/* The field of SCHEMA that holds the names of ROW. It may be in the items of a list. */
static const struct field *field_of(const struct schema *schema, const struct referrer *row)
{
	for (size_t i = 0; row->list && i < schema->n_fields; i++)
		if (schema->fields[i].type == FIELD_LIST && schema->fields[i].offset == row->list) {
			schema = schema->fields[i].sub;
			break;
		}
	for (size_t i = 0; i < schema->n_fields; i++)
		if (schema->fields[i].offset == row->names)
			return &schema->fields[i];
	return NULL;
}

/* Without the mark, the dashboard would ask for a typed name. */
static void test_each_reference_is_marked(void **state UNUSED)
{
	for (const struct referrer *one = referrers; one->from; one++) {
		const struct field *f = field_of(one->from->schema, one);

		if (!f || !f->refers ||
			!strstr(f->refers, one->to == &monitor_type ? "monitor" : "channel"))
			fail_msg("'%s' of a %s lacks .refers", one->member, one->from->noun);
	}
}

/* A reference prevents nothing if the same request removes it, or keeps it valid. */
static void test_changes_together(void **state UNUSED)
{
	// clang-format off
	static const struct call table[][2] = {
		{APPLY("'monitors': [" ROUTER("router", "r1", "") ", " ROUTER("shop", "s", ", 'parents': ['router']") "]"), APPLY("'monitors': []")},
		{CHILD("router"), APPLY("'monitors': [" ROUTER("router", "r2", "") "]")},
		{CHILD("router"), APPLY("'monitors': [" ROUTER("gateway", "r1", "") ", " ROUTER("shop", "s", ", 'parents': ['gateway']") "]")},
		{APPLY("'status_pages': [" PAGE(BY_NAME) "]"), APPLY("'monitors': [], 'status_pages': []")},
		{APPLY("'status_pages': [" PAGE(BY_NAME) "]"), APPLY("'monitors': [], 'status_pages': [" PAGE(BY_MAIL("mail")) "]")},
		{APPLY("'status_pages': [" PAGE(BY_MAIL("mail")) "]"),
		 APPLY("'channels': [" CHANNEL("post", "") "], 'status_pages': [" PAGE(BY_MAIL("post")) "]")},
		{APPLY("'channels': [" CHANNEL("post", ", 'formerly': ['mail']") "]"), APPLY("'status_pages': [" PAGE(BY_MAIL("mail")) "]")},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		begin();
		must(&table[i][0]);
		must(&table[i][1]);
		assert_int_equal(tear_down(NULL), 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_each_reference_and_change),
		cmocka_unit_test(test_each_reference_has_a_row),
		cmocka_unit_test(test_each_reference_is_marked),
		cmocka_unit_test(test_changes_together),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
