// SPDX-License-Identifier: MIT
/*
 * blackbox_exporter: its modules say how something is checked, and the configuration of Prometheus
 * says what. Targets may also be in files of Prometheus's file_sd_configs. As in Prometheus, each
 * target starts as a set of labels, and after relabeling these say what the exporter is asked to
 * check.
 */
#include "cli/import/blackbox_internal.h"

#include "proto/base/mem.h"
#include "proto/base/plural.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

/* The settings of a Prometheus job that affect monitors. */
struct scrape_job {
	const json_t *config; /* NULL: targets without a configuration of Prometheus */
	const char *name, *interval, *timeout;
	const char *module;
	/* `module` is not the first of params.module, which alone the exporter uses */
	bool further;
};

/* Also notes that the module is used. */
static const json_t *find_module(struct import *im, const char *name)
{
	const json_t *root, *module = NULL;
	size_t at = 0;

	json_object_set_new(im->notes, name, json_true());

	while (!module && (root = import_document(im, &at, "modules")))
		module = json_object_get(json_object_get(root, "modules"), name);
	return module;
}

/* ---- a target */

/* Labels beginning with "__" are Prometheus's own. The job becomes the service. */
static void add_labels(struct import *im, const json_t *labels, const char *target)
{
	const char *name;
	json_t *value;
	json_t *kept = json_object();

	json_object_foreach ((json_t *)(uintptr_t)labels, name, value)
		if (json_is_string(value) && strncmp(name, "__", 2) != 0 &&
			strcmp(name, "job") != 0 && strcmp(json_string_value(value), target) != 0)
			json_object_set(kept, name, value);
	if (json_object_size(kept) > 0)
		import_map(im, "labels", "labels", kept);
	else
		json_decref(kept);
	if (json_is_string(value = json_object_get(labels, "job")))
		import_map(im, "job_name", "service", json_incref(value));
}

/* The timeout of the scrape, 10s by default, limits that of the module. */
static void add_times(struct import *im, const json_t *labels, const json_t *module)
{
	const char *interval = value_text(labels, "__scrape_interval__", NULL),
		   *scrape = value_text(labels, "__scrape_timeout__", NULL),
		   *own = value_text(module, "timeout", NULL), *limit = scrape ? scrape : "10s";
	int64_t own_ms, limit_ms;

	if (interval)
		import_map(im, "scrape_interval", "interval", json_string(interval));
	if (own && (duration_parse(own, &own_ms) == -1 || duration_parse(limit, &limit_ms) == -1 ||
			   own_ms <= limit_ms || !json_object_get(labels, "job")))
		import_map(im, "timeout", "timeout", json_string(own));
	else if (own || scrape)
		import_map(im, "scrape_timeout", "timeout", json_string(limit));
}

/* LABELS are those after relabeling. */
static void convert_target(
	struct import *im, const struct scrape_job *job, const char *address, const json_t *labels)
{
	const char *target = value_text(labels, "__param_target", address),
		   *module_name = value_text(labels, "__param_module", "http_2xx");
	const json_t *module = find_module(im, module_name);
	char *safe = import_without_keys(target);
	char *name = json_object_get(im->names, safe) ? mem_printf("%s (%s)", safe, module_name)
						      : mem_strdup(safe);

	import_begin(im, module, name);
	import_set(im, "name", json_string(name));
	free(name);
	free(safe);
	if (!module) {
		import_skip(im, "module",
			"the monitor is skipped: its module is in none of the files; also pass blackbox.yml");
	} else {
		blackbox_module(im, module, target, value_text(labels, "__param_hostname", ""));
		add_times(im, labels, module);
		add_labels(im, labels, target);
	}
	if (job->config && !json_object_get(labels, "__param_target"))
		import_report_field(im, IMPORT_APPROXIMATED, "target", NULL,
			"the job sets no __param_target, so the exporter got no target; the address is checked");
	if (job->further)
		import_report_field(im, IMPORT_APPROXIMATED, "params.module", NULL,
			"the exporter used only the first module of the list; this monitor is an addition");
	import_end(im);
}

static void set_default(json_t *labels, const char *name, const char *value)
{
	if (value && *value && !json_object_get(labels, name))
		json_object_set_new(labels, name, json_string(value));
}

/* The labels of a target before relabeling, a new reference. OWN are those of its group. */
static json_t *first_labels(const struct scrape_job *job, const char *address, const json_t *own)
{
	json_t *labels = json_pack("{s:s}", "__address__", address), *value;
	const char *name;

	json_object_foreach ((json_t *)(uintptr_t)own, name, value)
		set_default(labels, name,
			json_is_boolean(value) ? (json_is_true(value) ? "true" : "false")
					       : value_text(value, "", ""));
	if (!json_object_get(job->config, "relabel_configs")) /* the usual rule is assumed */
		set_default(labels, "__param_module", value_text(own, "module", NULL));
	set_default(labels, "__param_module", job->module);
	json_object_foreach (json_object_get(job->config, "params"), name, value) {
		char *label = mem_printf("__param_%s", name);
		set_default(labels, label, value_text(json_array_get(value, 0), "", ""));
		free(label);
	}
	set_default(labels, "job", job->name);
	set_default(labels, "__scrape_interval__", job->interval);
	set_default(labels, "__scrape_timeout__", job->timeout);
	set_default(labels, "__metrics_path__", value_text(job->config, "metrics_path", NULL));
	set_default(labels, "__scheme__", value_text(job->config, "scheme", "http"));
	return labels;
}

static void report_dropped(struct import *im, const char *address)
{
	import_begin(im, NULL, address);
	import_report_field(im, IMPORT_MAPPED, "scrape_configs.relabel_configs", NULL,
		"a rule drops this target, so there is no monitor");
	import_end_other(im);
}

/* GROUPS: [{targets, labels}]. FILE has them; NULL: they are static_configs. */
static void convert_groups(
	struct import *im, const struct scrape_job *job, const json_t *groups, const char *file)
{
	const json_t *group, *target;
	size_t i, j;

	json_array_foreach (groups, i, group) {
		json_array_foreach (json_object_get(group, "targets"), j, target) {
			char *address = mem_strdup(value_text(target, "", ""));
			json_t *labels =
				first_labels(job, address, json_object_get(group, "labels"));
			set_default(labels, "__meta_filepath", file);
			bool kept = blackbox_relabel(
				json_object_get(job->config, "relabel_configs"), labels);
			if (kept &&
				(!job->further || strcmp(value_text(labels, "__param_module", ""),
							  job->module) == 0))
				convert_target(im, job, address, labels);
			else if (!job->further)
				report_dropped(im, address);
			json_decref(labels);
			free(address);
		}
	}
}

/* ---- a job */

static const char *base_name(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash ? slash + 1 : path;
}

/* Whether one of the patterns in file_sd_configs means the document NAME. */
static bool names_file(const json_t *config, const char *name)
{
	const json_t *sd, *pattern;
	size_t i, j;

	json_array_foreach (json_object_get(config, "file_sd_configs"), i, sd) {
		json_array_foreach (json_object_get(sd, "files"), j, pattern)
			if (json_is_string(pattern) &&
				fnmatch(base_name(json_string_value(pattern)), base_name(name),
					0) == 0)
				return true;
	}
	return false;
}

/* The targets in files of file_sd_configs; returns how many files there were. */
static int convert_files(struct import *im, const struct scrape_job *job)
{
	int n = 0;

	for (size_t i = 0; i < im->n_documents; i++)
		if (strcmp(im->document[i].kind, "targets") == 0 &&
			(!job->config || names_file(job->config, im->document[i].name))) {
			convert_groups(im, job, im->document[i].root, im->document[i].name);
			n++;
		}
	return n;
}

static void convert_relabeling(struct import *im, const char *field, const json_t *value)
{
	const json_t *rule;
	size_t i;

	import_report_field(
		im, IMPORT_MAPPED, field, NULL, "applied to the targets and their labels");
	json_array_foreach (value, i, rule) {
		const char *problem = blackbox_rule_problem(rule);
		if (problem)
			import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
				"rule %zu is not applied: %s", i + 1, problem);
	}
}

static void convert_discovery(struct import *im, const char *field, const json_t *value)
{
	bool found = false;

	for (size_t i = 0; i < im->n_documents; i++)
		found |= strcmp(im->document[i].kind, "targets") == 0 &&
			 names_file(im->source, im->document[i].name);
	if (found)
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "the files of targets that were given");
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"%zu source%s whose files were not given; pass them on the command line, too",
			json_array_size(value), PLURAL_S(json_array_size(value)));
}

static const struct import_field job_fields[] = {
	IMPORT_ELSEWHERE("job_name"),
	{.name = "metrics_path", .convert = import_ignored},
	{.name = "scheme", .convert = import_ignored},
	IMPORT_ELSEWHERE("params"),
	IMPORT_ELSEWHERE("static_configs"),
	IMPORT_ELSEWHERE("scrape_interval"),
	IMPORT_ELSEWHERE("scrape_timeout"),
	{.name = "honor_labels", .convert = import_ignored},
	{.name = "file_sd_configs", .convert = convert_discovery},
	{.name = "relabel_configs", .convert = convert_relabeling},
	{.name = "metric_relabel_configs", .convert = import_ignored},
	{0},
};

/* Other exporters, such as that for SNMP, have modules, too, but another path. */
static bool is_of_exporter(const json_t *config)
{
	const char *path = value_text(config, "metrics_path", NULL);

	return path ? strcmp(base_name(path), "probe") == 0
		    : json_array_size(value_at(config, "params.module")) > 0;
}

/* Reports the fields of the job itself that are more than its targets. */
static void report_job(struct import *im, const json_t *config)
{
	char *item = mem_printf("job %s", value_text(config, "job_name", "?"));

	import_begin(im, config, item);
	free(item);
	if (!is_of_exporter(config))
		import_report_field(im, IMPORT_IMPOSSIBLE, "scrape_configs", NULL,
			"not a job of blackbox_exporter: its metrics_path is not /probe");
	else
		import_fields(im, config, "scrape_configs.", job_fields);
	import_end_other(im);
}

static void convert_job(struct import *im, const json_t *root, const json_t *config)
{
	struct scrape_job job = {.config = config,
		.name = value_text(config, "job_name", ""),
		.interval = value_text(config, "scrape_interval",
			value_text(root, "global.scrape_interval", NULL)),
		.timeout = value_text(
			config, "scrape_timeout", value_text(root, "global.scrape_timeout", NULL))};
	const json_t *modules = value_at(config, "params.module");

	report_job(im, config);
	for (size_t i = 0; is_of_exporter(config) && (i == 0 || i < json_array_size(modules));
		i++) {
		job.module = value_text(json_array_get(modules, i), "", "");
		job.further = i > 0;
		convert_groups(im, &job, json_object_get(config, "static_configs"), NULL);
		(void)convert_files(im, &job);
	}
}

/* ---- what no job uses */

static void report_unused(struct import *im, const char *what, const char *name, const char *why)
{
	char *item = mem_printf("%s %s", what, name);

	import_begin(im, NULL, item);
	import_report_field(im, IMPORT_IMPOSSIBLE, what, NULL, "%s", why);
	import_end_other(im);
	free(item);
}

static void report_modules(struct import *im)
{
	const json_t *root;
	const char *name;
	json_t *module;
	size_t at = 0;

	while ((root = import_document(im, &at, "modules")))
		json_object_foreach (json_object_get(root, "modules"), name, module)
			if (!json_object_get(im->notes, name))
				report_unused(im, "module", name, "no target is checked with it");
}

/* PROMETHEUS: there are jobs, which name their files of targets. */
static void report_files(struct import *im, bool prometheus)
{
	for (size_t i = 0; prometheus && i < im->n_documents; i++) {
		const json_t *root, *config;
		bool named = strcmp(im->document[i].kind, "targets") != 0;
		size_t at = 0, j;
		while ((root = import_document(im, &at, "scrape_configs")))
			json_array_foreach (json_object_get(root, "scrape_configs"), j, config)
				named = named || names_file(config, im->document[i].name);
		if (!named)
			report_unused(im, "file", im->document[i].name,
				"no job of prometheus.yml names this file in its file_sd_configs");
	}
}

/* ---- the format */

#define OWN_RULES                                                                                         \
	"an alert opens when the quorum votes down; thresholds are in expect, and 'for' is alert.after. " \
	"Certificates have thresholds by default (expect.certificate_days)"

static const struct import_field prometheus_fields[] = {
	IMPORT_ELSEWHERE("global"),
	IMPORT_ELSEWHERE("scrape_configs"),
	IMPORT_IGNORED("storage"),
	IMPORT_IGNORED("remote_write"),
	IMPORT_IGNORED("remote_read"),
	{.name = "rule_files", .why = OWN_RULES},
	{.name = "scrape_config_files", .why = "pass these files on the command line, too"},
	{.name = "alerting", .why = IMPORT_CHANNELS},
	{0},
};

static const char *recognize(const json_t *root)
{
	if (json_is_object(json_object_get(root, "modules")))
		return "modules";
	if (json_is_array(json_object_get(root, "scrape_configs")))
		return "scrape_configs";
	for (size_t i = 0; i < json_array_size(root); i++)
		if (json_object_get(json_array_get(root, i), "targets"))
			return "targets";
	return NULL;
}

static const char *convert(struct import *im)
{
	const json_t *root, *config;
	struct scrape_job alone = {
		.name = "", .module = "http_2xx"}; /* the exporter's own default */
	bool prometheus = false;
	size_t at = 0, i;

	while ((root = import_document(im, &at, "scrape_configs"))) {
		prometheus = true;
		import_begin(im, root, "prometheus.yml");
		import_fields(im, root, "", prometheus_fields);
		import_end_other(im);
		json_array_foreach (json_object_get(root, "scrape_configs"), i, config)
			convert_job(im, root, config);
	}
	if (!prometheus)
		(void)convert_files(im, &alone);
	report_files(im, prometheus);
	if (im->n_found > 0)
		report_modules(im);
	return im->n_found > 0
		       ? NULL
		       : "no target was found; accepted: blackbox.yml together with prometheus.yml, or with a file of targets (file_sd_configs)";
}

const struct import_format import_blackbox = {
	.name = "blackbox",
	.title = "blackbox_exporter",
	.reads = "blackbox.yml, with prometheus.yml or files of targets (file_sd_configs)",
	.recognize = recognize,
	.convert = convert,
	/* The exporter puts an address into the URL, so no redirect leads to a subdomain. */
	.redirects = REDIRECTS_LOGIN_TO_HOST,
	.client = {.agent = "Blackbox Exporter", .redirects_to_get = true},
};
