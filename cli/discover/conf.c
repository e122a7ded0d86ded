// SPDX-License-Identifier: MIT
/* The schema of discover.yml. */
#include "cli/discover/conf.h"

#include "cli/discover/template.h"
#include "proto/base/url.h"
#include "proto/schema/yaml.h"
#include "proto/monitor/monitor.h"
#include "quorate/limits.h"

#include <string.h>

#define SOURCES_MAX           100
#define SOURCE_NAME_MAX_BYTES 40 /* the monitors' source and external_id begin with it */

static int check_name(const void *value, const char **why)
{
	static const char letters[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
	const char *name = *(char *const *)value;

	*why = "letters, digits, '.', '_' and '-'";
	return !name || name[strspn(name, letters)] == '\0' ? 0 : -1;
}

static int check_url(const void *value, const char **why)
{
	const char *url = *(char *const *)value;

	*why = "an http:// or https:// URL without a password; token_file names a file with a "
	       "token";
	if (!url)
		return 0;
	return url_is_http(url) && url_has_host_without_user(url) && !strpbrk(url, " \t\r\n") ? 0
											      : -1;
}

/* ---- the template stays JSON, since it becomes a monitor only with a target */

static int template_decode(const json_t *in, void *out, const char **why)
{
	*why = "a monitor as in monitors.yml, in which {address}, {host}, {port} and {label NAME} "
	       "are replaced";
	if (!json_is_object(in))
		return -1;
	*(json_t **)out = json_deep_copy(in);
	return 0;
}

static json_t *template_encode(const void *in)
{
	return json_incref(*(json_t *const *)in);
}

static void template_unset(void *out)
{
	*(json_t **)out = NULL;
}

static void template_clear(void *out)
{
	json_decref(*(json_t **)out);
	*(json_t **)out = NULL;
}

static const struct field_custom template_custom = {.decode = template_decode,
	.encode = template_encode,
	.unset = template_unset,
	.clear = template_clear,
	.json_schema = "{\"type\": \"object\"}"};

/* ---- a source */

// clang-format off
#define OF(member) offsetof(struct discover_source, member)
static const struct field source_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = SOURCE_NAME_MAX_BYTES,
		.check = check_name, .doc = "Its name. The monitors have the source discover/NAME."},
	{.name = "file_sd", .type = FIELD_STRINGS, .offset = OF(file_sd), .max = 100,
		.doc = "Files of targets, JSON or YAML; * and ? are wildcards."},
	{.name = "http_sd", .type = FIELD_STRING, .offset = OF(http_sd), .max = URL_MAX_BYTES, .check = check_url,
		.doc = "Or a URL that returns the targets."},
	{.name = "program", .type = FIELD_STRINGS, .offset = OF(program), .max = 100,
		.doc = "Or a program that prints them, and its arguments; they are not passed to a shell."},
	{.name = "token_file", .type = FIELD_STRING, .offset = OF(token_file), .min = 1,
		.doc = "A file with a token that is sent to http_sd (Authorization: Bearer)."},
	{.name = "interval", .type = FIELD_DURATION, .offset = OF(interval_ms), .min = 1000, .max = 86400000, .fallback = "\"60s\"",
		.doc = "How often the source is read."},
	{.name = "timeout", .type = FIELD_DURATION, .offset = OF(timeout_ms), .min = 100, .max = 600000, .fallback = "\"30s\"",
		.doc = "The timeout of http_sd or the program."},
	{.name = "organization", .type = FIELD_STRING, .offset = OF(organization), .min = 1, .max = ORGANIZATION_MAX_BYTES,
		.doc = "The organization of the monitors; by default that of the key, or default."},
	{.name = "template", .type = FIELD_CUSTOM, .offset = OF(template), .flags = FIELD_REQUIRED, .custom = &template_custom,
		.doc = "The monitor that each target becomes."},
	{.name = "remove_after", .type = FIELD_DURATION, .offset = OF(remove_after_ms), .min = 0, .max = INT64_C(31622400000),
		.fallback = "\"7d\"", .doc = "How long a monitor stays paused after its target has disappeared, before it is removed."},
	{.name = "max_loss", .type = FIELD_PERCENT, .offset = OF(max_loss), .fallback = "\"20%\"",
		.doc = "If more of the monitors than this lose their targets at once, only those that a check finds up are paused, and none if most have left. The loss of a single target is always accepted."},
	{.name = "max_targets", .type = FIELD_INT, .offset = OF(max_targets), .min = 1, .max = DISCOVER_TARGETS_MAX, .fallback = "10000",
		.doc = "A source with more targets than this, or with more than 4 MiB, is rejected."},
};
#undef OF
// clang-format on

/* The validation that involves several fields of a source. */
static void check_source(const void *object, const char *path, struct problems *problems)
{
	const struct discover_source *s = object;
	int kinds = (s->file_sd.n > 0) + (s->http_sd != NULL) + (s->program.n > 0);

	if (kinds != 1)
		problems_add(problems, path, "%s; accepted: one of file_sd, http_sd and program",
			kinds ? "the source has several kinds"
			      : "the source of the targets is missing");
	if (s->token_file && !s->http_sd)
		problems_add_at(problems, path, "token_file", "accepted: with http_sd only");
	if (s->template) {
		char inner[160];

		snprintf(inner, sizeof(inner), "%s.template", path);
		template_check(s->template, inner, problems);
	}
}

static const struct schema source_schema = {.name = "source",
	.fields = source_fields,
	.n_fields = ARRAY_LEN(source_fields),
	.size_bytes = sizeof(struct discover_source),
	.check = check_source};

/* ---- the file */

// clang-format off
#define OF(member) offsetof(struct discover_conf, member)
static const struct field conf_fields[] = {
	{.name = "url", .type = FIELD_STRING, .offset = OF(url),
		.doc = "The URL of the coordinator, as with --url. A command-line option overrides the file."},
	{.name = "key_file", .type = FIELD_STRING, .offset = OF(key_file), .doc = "The file with the API key, as with --key-file. The role editor is enough."},
	{.name = "pin", .type = FIELD_STRING, .offset = OF(pin), .doc = "The pin of the coordinator's key, as with --pin."},
	{.name = "ca", .type = FIELD_STRING, .offset = OF(ca), .doc = "The trusted CA certificates, as with --ca."},
	{.name = "sources", .type = FIELD_LIST, .offset = OF(sources), .flags = FIELD_REQUIRED, .min = 1, .max = SOURCES_MAX,
		.sub = &source_schema, .doc = "The sources of targets."},
};
#undef OF
// clang-format on

static void check_conf(const void *object, const char *path UNUSED, struct problems *problems)
{
	const struct discover_conf *conf = object;
	const struct discover_source *all = conf->sources.item;
	char at[48];

	if (conf->sources.n == 0)
		problems_add(problems, "sources", "accepted: a list with at least one source");
	for (size_t i = 0; i < conf->sources.n; i++)
		for (size_t j = 0; j < i; j++)
			if (all[i].name && all[j].name && strcmp(all[i].name, all[j].name) == 0) {
				snprintf(at, sizeof(at), "sources[%zu].name", i);
				problems_add(problems, at, "'%s' is the name of an earlier source",
					all[i].name);
			}
}

const struct schema discover_conf_schema = {.name = "discovery",
	.fields = conf_fields,
	.n_fields = ARRAY_LEN(conf_fields),
	.size_bytes = sizeof(struct discover_conf),
	.check = check_conf};

int discover_conf_load(const char *path, struct discover_conf *out, FILE *err)
{
	return conf_load_to(path, false, &discover_conf_schema, out, err);
}

void discover_conf_clear(struct discover_conf *conf)
{
	schema_clear(&discover_conf_schema, conf);
}
