// SPDX-License-Identifier: MIT
/*
 * `quorate person export` and `forget` know only the fields that are marked personal. So each field of an object that holds a
 * string is either marked, or listed here as one that is not meant for the name, an address or a number of a person.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/notify/channel.h"
#include "coordinator/registry/object.h"
#include "coordinator/registry/receivers/people_traces.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

/* For each kind, paths with a space before and after each. */
// clang-format off
static const struct {
	const char *noun, *paths;
} impersonal[] = {
	{"organization", " name title time_zone defaults source "},
	{"region", " name title provider organization sets source "},
	{"enrolment key", " name region organization "},
	{"probe", " name region provider organization enrolment_key known_pin host source_address announced.types announced.methods "
		"announced.allow announced.ports announced.organizations announced.proxies announced.programs "},
	{"key", " purpose group organization organizations networks "},
	{"secret", " name "},
	{"maintenance", " organization monitors services labels every at zone reason announce announced_to source "},
	{"exclusion", " organization monitors services labels reason source "},
	{"seal", " organization month note time_zone exclusions objectives.name objectives.title objectives.monitors objectives.services objectives.labels "},
	{"receivers", " organization channels groups.name groups.title routes.name routes.title rotas.title "
		"routes.organizations routes.services routes.labels routes.kinds "
		"routes.severities routes.reasons routes.every routes.at routes.zone rotas.name rotas.from rotas.at rotas.zone "
		"people.channels senders sources follow_language channels.secret_file channels.server channels.password_file "
		"channels.tenant channels.client_id channels.client_secret_file channels.refresh_token_file channels.service_account "
		"channels.private_key_file channels.auth_url channels.ca_file channels.subject channels.text channels.html "
		"channels.api_url channels.token_file channels.lineworks channels.events_url channels.account channels.callback_url "
		"channels.eventbridge channels.region channels.access_key channels.secret_key_file channels.endpoint channels.server_url channels.room_id "
		"channels.actions.trigger channels.actions.acknowledge channels.actions.resolve "},
	{"objective", " name title organization monitors services labels source "},
	{"status page", " name organization title host logo dark_logo icon color home links.text links.url time_zone embed_origins "
		"email_channel components.name components.group components.monitors components.services "
		"components.labels components.other_organizations notices.title notices.texts.text url source "
		"notices.components notices.url notices.texts.html incidents.title incidents.components incidents.updates.text "
		"incidents.updates.html "},
	{"mute", " organization monitors services labels reason "},
	{"shared graph", " organization monitor title "},
};
// clang-format on

static bool is_listed(const struct object_type *type, const char *path)
{
	char *word = mem_printf(" %s ", path);
	bool listed = false;

	for (size_t i = 0; i < ARRAY_LEN(impersonal); i++)
		listed |= strcmp(impersonal[i].noun, type->noun) == 0 &&
			  strstr(impersonal[i].paths, word);
	free(word);
	return listed;
}

static bool is_marked(const struct object_type *type, const struct field *f, const char *path)
{
	for (size_t i = 0; !strchr(path, '.') && i < ARRAY_LEN(type->personal); i++)
		if (type->personal[i].offset && type->personal[i].offset == f->offset)
			return true;
	for (const struct personal_path *p = receivers_personal; type == &receivers_type && p->path;
		p++)
		if (strcmp(p->path, path) == 0)
			return true;
	return false;
}

/* Returns the number of fields without a decision. */
static int check_schema(const struct object_type *type, const struct schema *s, const char *parent)
{
	int missing = 0;

	for (const struct field *f = s->fields; f < s->fields + s->n_fields; f++) {
		char *path = mem_printf("%s%s%s", parent, parent[0] ? "." : "", f->name);
		bool is_text = f->type == FIELD_STRING || f->type == FIELD_STRINGS ||
			       f->type == FIELD_PAIRS || f->type == FIELD_CUSTOM;

		if (f->sub) {
			missing += check_schema(type, f->sub, path);
		} else if (is_text && !(f->flags & FIELD_SECRET) &&
			   is_marked(type, f, path) == is_listed(type, path)) {
			print_error("%s: %s must be either personal or listed\n", type->noun, path);
			missing++;
		}
		free(path);
	}
	return missing;
}

/* A monitor describes a service, and a change of its target would break it. */
static void each_text_is_personal_or_not(void **state UNUSED)
{
	int missing = 0;

	for (const struct object_type *const *type = object_types; *type; type++)
		if (*type != &monitor_type)
			missing += check_schema(*type, (*type)->schema, "");
	for (size_t i = 0; channel_types[i]; i++)
		missing += check_schema(&receivers_type, channel_types[i]->options, "channels");
	assert_int_equal(missing, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(each_text_is_personal_or_not)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
