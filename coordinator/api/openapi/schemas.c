// SPDX-License-Identifier: MIT
/*
 * All schemas of openapi.json. What requests may have comes from the tables of fields that decode
 * them; here is what the server adds to these objects when it answers.
 */
#include "coordinator/api/first_results.h"
#include "coordinator/api/handlers.h"
#include "coordinator/api/next_run.h"
#include "coordinator/api/routed_monitor.h"
#include "coordinator/api/openapi/openapi.h"
#include "coordinator/api/pages/pages.h"
#include "coordinator/api/people.h"

#include "coordinator/notify/channel.h"
#include "coordinator/registry/access/enrolment.h"
#include "coordinator/registry/reporting/exclusions.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/reporting/objectives.h"
#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/registry/reporting/seals.h"
#include "coordinator/registry/access/shared_graphs.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

// clang-format off

#define AFTER_A_CHANGE {"warnings?", "[mistake]", "After a change: what was accepted, but cannot work."}

static const struct openapi_member monitor_more[] = {
	{"state", "monitor_state", NULL},
	{"since", "time|null", "Since when it is in this state."},
	{"maintenance?", "maintained", "The maintenance that it is in now; absent in none."},
	{"rule?", "&rule", NULL},
	{"first_results?", "&first_results", "After a change with the parameter wait."},
	{"warnings?", "[mistake]", "After a change: what was accepted, but should be corrected. Always: an unknown time zone, or a schedule that has ended."},
	{NULL, NULL, NULL}};
static const struct openapi_member result_more[] = {
	{"probe", "text", "Name of the probe; of a removed one, its id."},
	{"region", "text|null", "Its region; null: the probe is removed."},
	{"boot?", "id", "The run of the probe in which this was found."},
	{"late", "boolean", "It came too late to be a vote."},
	{NULL, NULL, NULL}};
static const struct openapi_member probe_more[] = {
	{"standing", "standing", "Its status."},
	{"warnings?", "[mistake]", "With a new join string: it expires early, with the key that created it."},
	{"excluded_because", "text|null", "With the standing excluded: the reason why its results are not votes, such as internal.self_test."},
	{"heard_at", "time|null", "When its last message arrived."},
	{"session_age_ms?", "integer", "For how long it had been connected at its last report."},
	{"software", "text|null", "Its version."},
	{"address?", "text|null", "The source address of its last connection to the door; its checks can leave by another one. null: it has not connected, or only over loopback. Only for keys that may manage probes."},
	{"monitors?", "integer", "The number of monitors that it checks."},
	{"lose_seat?", "drain_loss", "With ?losses, and after a drain, a revocation or a new token: the monitors that lose its vote when it stops, since no probe can replace it."},
	{"lose_checks?", "drain_loss", "With lose_seat: the monitors that no probe checks when it stops."},
	{"results?", "integer", "How many results it has sent."},
	{"spooled?", "integer", "The number of results that it has buffered."},
	{"dropped?", "integer", "How many results it dropped for lack of space."},
	{"spool_error?", "text|null", "Why it cannot keep results on its disk."},
	{"reload?", "reload", "What it has not taken over from its probe.yml, if anything. Not for keys of organizations."},
	{"self_test", "self_test", "Whether its own network works, by the anchors of its probe.yml or else by control queries; while it failed, the results that this explains are no votes."},
	{"held_back?", "boolean", "It exceeds its rate limits, so its messages are read and replied to with a delay."},
	{"held_back_ms?", "integer", "The total time."},
	{"refused_messages?", "integer", "How many messages were rejected."},
	{"loop_lag_ms?", "integer", "Its scheduling delay."},
	{"token?", "text", "Returned only once."},
	{"join?", "text", "Returned only once, and only if there is a door: the join string for quorate-probe join."},
	{NULL, NULL, NULL}};
static const struct openapi_member key_more[] = {
	{"holder", "text", "person, screen or program. A person's key comes from an invitation or single sign-on, has the name of a person of the receivers, or has a browser session."},
	{"person?", "text", "The person of the receivers who holds it, as ORGANIZATION/NAME."},
	{"secret?", "text", "Returned only once."},
	{"warnings?", "[mistake]", "Of a new key: it got the expiry of the key that created it."},
	{NULL, NULL, NULL}};
static const struct openapi_member secret_more[] = {
	{"monitors", "integer", "The number of monitors that use it."},
	{"used_by?", "[text]", "Their names, the first 100; of one secret only."},
	{"kind?", "text",
		"Of a dry run only: create, update, or unchanged if the secret has this value already."},
	AFTER_A_CHANGE,
	{NULL, NULL, NULL}};
#define COVERED \
	{"covers", "integer", "The number of monitors that it covers."}, \
	{"covered", "[text]", "The first ten of them, as ORGANIZATION/NAME."}, \
	{"warnings?", "[mistake]", "It has several criteria, of which a monitor needs only one. After a change of a maintenance: no monitor has a service or label, or it recurs and has no zone."}
static const struct openapi_member maintenance_more[] = {
	{"on", "boolean", "A window is in progress."},
	{"window", "window|null", "The current window, else the next; null: all have ended."},
	COVERED,
	{"organizations?", "[text]", "Without organization: those whose monitors it covers."},
	{NULL, NULL, NULL}};

static const struct openapi_member coverage_more[] = {
	COVERED,
	{"organizations?", "[text]", "Without organization: those whose monitors it covers."},
	{NULL, NULL, NULL}};

static const struct openapi_member enrolment_key_more[] = {
	{"probes", "integer", "How many probes are enrolled with it."},
	{"lose_seat?", "drain_loss", "With ?losses: the monitors that lose a vote without its probes."},
	{"lose_checks?", "drain_loss", "With ?losses: the monitors that no other probe checks."},
	{"join?", "text", "The value for QUORATE_JOIN; only when it is created."},
	{"warnings?", "[mistake]", "When it is created: it expires with the API key that created it."},
	{NULL, NULL, NULL}};

static const struct openapi_member shared_graph_more[] = {
	{"url?", "text", "The link; only when it is created."},
	{NULL, NULL, NULL}};

static const struct openapi_member objective_more[] = {
	COVERED,
	{"other_organizations?", "[text]", "In the response to a change that names no organization: those whose monitors match, too, and are not covered."},
	{"standing", "standing_of_objective|null", "Its current status; null: still being calculated."},
	{NULL, NULL, NULL}};

static const struct openapi_member organization_more[] = {
	{"registered?", "boolean", "false: it is known from its monitors only."},
	{"monitors?", "integer", "How many it has, as all below in the list of organizations only."},
	{"original_name?", "text", "Of a removed organization whose name was used again; its history is stored under `name`."},
	{"until?", "time", "Until when it had that name."},
	{"removed_at?", "time", "Of a removed organization that was registered; it keeps its title, language and time zone."},
	{"purging?", "boolean", "Its history is being deleted."},
	{"probes?", "integer", NULL},
	{"keys?", "integer", NULL},
	{"unused_keys?", "integer", "Those that were not used for 90 days."},
	{"months?", "[month]", "The highest numbers of each month, oldest first."},
	{"worst?", "worst|null", "The worst state of its monitors."},
	{NULL, NULL, NULL}};

static const struct openapi_member status_page_more[] = {
	{"mail_delays?", "mail_delays", "Absent in a list, and if all subscribers get emails at once."},
	AFTER_A_CHANGE,
	{NULL, NULL, NULL}};

static const struct openapi_member receivers_more[] = {
	{"sources?", "{text}", "With ?sources=true: the source with which each item was last applied, by LIST/NAME."},
	AFTER_A_CHANGE,
	{NULL, NULL, NULL}};

static const struct openapi_member rota_more[] = {
	{"organization", "text", NULL},
	{"on_call", "shift", "Who is on call now."},
	{"next", "shift", "Who is on call next."},
	{"shifts?", "[shift]", "The shifts; only for a single rota."},
	{NULL, NULL, NULL}};

static const struct {
	const char *name;
	const struct schema *fields;
	const struct openapi_member *more; /* NULL: answers have nothing more */
	const char *always;        /* of the fields, those that each answer has; NULL: there is no such answer */
} resources[] = {
	{"result", &result_schema, result_more, ""},
	{"monitor", &monitor_schema, monitor_more, "id revision"},
	{"region", &region_schema, NULL, "id"},
	{"probe", &probe_schema, probe_more, "id drained created_at"},
	{"key", &api_key_schema, key_more, "id role created_at"},
	{"enrolment_key", &enrolment_key_schema, enrolment_key_more, "id name region max_probes remove_after created_at"},
	{"join", &join_request_schema, NULL, NULL},
	{"secret", &secret_schema, secret_more, "id name revision created_at changed_at"},
	{"secret_value", &secret_value_schema, NULL, NULL},
	{"alert_selection", &alert_selection_schema, NULL, NULL},
	{"first_results_request", &first_results_request_schema, NULL, NULL},
	{"maintenance_selection", &maintenance_selection_schema, NULL, NULL},
	{"alert_note", &alert_note_schema, NULL, NULL},
	{"template_preview", &template_preview_schema, NULL, NULL},
	{"pause_request", &pause_request_schema, NULL, NULL},
	{"resume_request", &resume_request_schema, NULL, NULL},
	{"login", &login_schema, NULL, NULL},
	{"link_request", &link_request_schema, NULL, NULL},
	{"invitation_request", &invitation_request_schema, NULL, NULL},
	{"invitation_use", &invitation_use_schema, NULL, NULL},
	{"organization", &organization_schema, organization_more, "name"},
	{"maintenance", &maintenance_schema, maintenance_more, "id created_at"},
	{"mute", &mute_schema, coverage_more, "id to by created_at"},
	{"shared_graph", &shared_graph_schema, shared_graph_more, "id organization monitor title created_at"},
	{"exclusion", &exclusion_schema, coverage_more, "id from to reason by created_at"},
	{"seal", &sealed_month_schema, NULL, "id organization month time_zone from to created_at"},
	{"objective", &objective_schema, objective_more, "id name organization target period"},
	{"status_page", &status_page_schema, status_page_more, "id name organization components url created_at"},
	{"status_note", &status_note_schema, NULL, NULL},
	{"status_edit", &status_edit_schema, NULL, NULL},
	{"receivers", &receivers_schema, receivers_more, "organization revision channels groups routes rotas people senders"},
	{"rota", &rota_schema, rota_more, "name members from turn at zone"},
	{"take_over", &take_over_schema, NULL, NULL},
	{"role_change", &role_change_schema, NULL, NULL},
	{"routed_monitor", &routed_monitor_schema, NULL, NULL},
	{"schedule_draft", &schedule_draft_schema, NULL, NULL},
};
// clang-format on

static json_t *announced_schema(void)
{
	json_t *out = schema_describe(&capabilities_schema);

	json_object_set_new(out, "type", json_pack("[s, s]", "object", "null"));
	json_object_set_new(out, "readOnly", json_true());
	json_object_set_new(out, "description",
		json_string(
			"What the probe last reported about its machine and its local configuration."));
	return out;
}

static json_t *pause_described(void)
{
	json_t *out = schema_describe(&pause_schema);

	json_object_set_new(out, "readOnly", json_true());
	json_object_set_new(out, "description",
		json_string(
			"The newest pause, with the older ones in 'others'; absent while the monitor has none."));
	return out;
}

/*
 * The keys of TABLE that channels of organizations may have (see notify_check_channels()). The key
 * with the name of the type and the credentials have to be secrets, which "x-secret-only" says.
 */
static json_t *channel_keys(const struct schema *table)
{
	json_t *out = schema_describe(table), *properties = json_object_get(out, "properties");

	for (size_t i = 0; i < table->n_fields; i++) {
		const struct field *f = &table->fields[i];
		const char *suffix = strrchr(f->name, '_');

		if (strcmp(f->name, "organizations") == 0 ||
			(suffix && strcmp(suffix, "_file") == 0))
			json_object_del(properties, f->name);
		else if ((f->flags & FIELD_SECRET) || strcmp(f->name, table->name) == 0)
			json_object_set_new(
				json_object_get(properties, f->name), "x-secret-only", json_true());
	}
	json_object_del(out, "additionalProperties");
	return out;
}

/* The keys of all channels, and under "x-forms" those of each type. A channel has the type whose
 * name is one of its keys. */
static json_t *channel_settings(void)
{
	struct schema common = channel_conf_schema;
	json_t *out, *forms = json_object();

	common.form = NULL;
	out = channel_keys(&common);
	for (const struct channel_type *const *type = channel_types; *type; type++)
		json_object_set_new(forms, (*type)->options->name, channel_keys((*type)->options));
	json_object_set_new(out, "x-forms", forms);
	return out;
}

static void set_property(json_t *schemas, const char *name, const char *property, json_t *schema)
{
	json_object_set_new(
		json_object_get(json_object_get(schemas, name), "properties"), property, schema);
}

static void add_words(json_t *list, const char *words)
{
	for (const char *p = words; *p; p += strcspn(p, " "), p += strspn(p, " "))
		json_array_append_new(list, json_stringn(p, strcspn(p, " ")));
}

/*
 * What requests may leave out and answers always have is told apart, so that a generated client
 * need not ask whether a monitor that it got has an id.
 */
static json_t *answer_schema(size_t i)
{
	json_t *required = json_array();

	add_words(required, resources[i].always);
	for (const struct openapi_member *m = resources[i].more; m && m->name; m++)
		if (!strchr(m->name, '?'))
			json_array_append_new(required, json_string(m->name));
	return json_pack("{s:[o], s:o}", "allOf",
		json_pack("{s:o}", "$ref",
			json_sprintf("#/components/schemas/%s", resources[i].name)),
		"required", required);
}

static void permit_null(json_t *schema)
{
	json_t *type = json_object_get(schema, "type");

	if (json_is_string(type))
		json_object_set_new(schema, "type", json_pack("[O, s]", type, "null"));
	else if (type)
		json_array_append_new(type, json_string("null"));
	if (json_object_get(schema, "enum"))
		json_array_append_new(json_object_get(schema, "enum"), json_null());
	if (json_object_get(schema, "oneOf"))
		json_array_append_new(
			json_object_get(schema, "oneOf"), json_pack("{s:s}", "type", "null"));
}

/* Lets the options of the object SCHEMA, and those of the objects in it, be null. Lists are not
 * merged with defaults. */
static void permit_null_options(json_t *schema)
{
	static const char *const never[] = {"name", "organization", "type", "target"};
	json_t *option, *entry = json_object_get(schema, "additionalProperties");
	const char *name;

	if (json_is_object(entry))
		permit_null(entry);
	json_object_foreach (json_object_get(schema, "properties"), name, option) {
		bool fixed = json_object_get(option, "readOnly") != NULL;

		for (size_t i = 0; i < ARRAY_LEN(never); i++)
			fixed |= json_object_get(schema, "x-selector") &&
				 strcmp(name, never[i]) == 0;
		if (fixed)
			continue;
		json_object_del(option, "description"); /* the schema `monitor` has it */
		permit_null(option);
		permit_null_options(option);
	}
}

/* A response has null for a default of the organization that the monitor turns off
 * (monitor_restate()). */
static void describe_monitor_answer(json_t *schemas)
{
	json_t *out = json_deep_copy(json_object_get(schemas, "monitor"));

	json_array_extend(json_object_get(out, "required"),
		json_object_get(json_object_get(schemas, "monitor_answer"), "required"));
	permit_null_options(out);
	json_object_set_new(out, "description",
		json_string(
			"A monitor in a response. An option is null if the monitor turns off a default of its organization."));
	json_object_set_new(schemas, "monitor_answer", out);
}

static void add_resources(json_t *schemas)
{
	for (size_t i = 0; i < ARRAY_LEN(resources); i++) {
		json_object_set_new(
			schemas, resources[i].name, schema_describe(resources[i].fields));
		if (resources[i].more)
			openapi_extend(schemas, resources[i].name, resources[i].more);
		if (resources[i].always) {
			char *name = mem_printf("%s_answer", resources[i].name);
			json_object_set_new(schemas, name, answer_schema(i));
			free(name);
		}
	}
	set_property(schemas, "monitor", "pause", pause_described());
	describe_monitor_answer(schemas);
	set_property(schemas, "probe", "capabilities", announced_schema());
	json_object_set_new(schemas, "channel_settings", channel_settings());
	json_object_set_new(schemas, "channel_draft",
		json_pack("{s:s, s:s, s:[s], s:{s:{s:s}}, s:b}", "type", "object", "description",
			"A channel with the keys of channel_settings. A key that may set secrets can "
			"give a value in the place of {\"secret\": NAME}.",
			"required", "name", "properties", "name", "type", "string",
			"additionalProperties", 1));
}

json_t *openapi_schemas(void)
{
	json_t *out = json_object();

	add_resources(out);
	openapi_add_objects(out);
	json_object_set_new(json_object_get(out, "apply"), "additionalProperties", json_false());
	json_object_set_new(json_object_get(out, "status_files"), "additionalProperties",
		json_pack("{s:s}", "type", "string"));
	return out;
}
