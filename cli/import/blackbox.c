// SPDX-License-Identifier: MIT
/*
 * blackbox_exporter: its modules say how something is checked, and the configuration of Prometheus
 * says what. Targets may also be in files of Prometheus's file_sd_configs. Each target becomes a
 * monitor for each module that its job names.
 */
#include "cli/import/blackbox_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

/* A job of Prometheus, as far as it says something about monitors. */
struct scrape_job {
	const json_t *config; /* NULL: targets without a configuration of Prometheus */
	const char *name, *interval, *timeout;
	const char *module;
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

/* Labels beginning with "__" are Prometheus's own. */
static void add_labels(struct import *im, const json_t *labels)
{
	const char *name;
	json_t *value;
	json_t *kept = json_object();

	json_object_foreach ((json_t *)(uintptr_t)labels, name, value)
		if (json_is_string(value) && strncmp(name, "__", 2) != 0)
			json_object_set(kept, name, value);
	if (json_object_size(kept) > 0)
		import_map(im, "labels", "labels", kept);
	else
		json_decref(kept);
}

static void add_times(struct import *im, const struct scrape_job *job, const json_t *module)
{
	const char *timeout = value_text(module, "timeout", job->timeout);

	if (job->interval)
		import_map(im, "scrape_interval", "interval", json_string(job->interval));
	if (timeout)
		import_map(im, json_object_get(module, "timeout") ? "timeout" : "scrape_timeout",
			"timeout", json_string(timeout));
}

static void convert_target(
	struct import *im, const struct scrape_job *job, const char *target, const json_t *labels)
{
	const json_t *module = find_module(im, job->module);
	char *safe = import_without_keys(target);
	char *name = json_object_get(im->names, safe) ? mem_printf("%s (%s)", safe, job->module)
						      : mem_strdup(safe);

	import_begin(im, module, name);
	import_set(im, "name", json_string(name));
	free(name);
	free(safe);
	if (!module) {
		import_refuse(im, "module",
			"the monitor is left out: its module is in none of the files; name "
			"blackbox.yml, too");
	} else {
		blackbox_module(im, module, target);
		add_times(im, job, module);
		add_labels(im, labels);
		if (*job->name)
			import_map(im, "job_name", "service", json_string(job->name));
	}
	import_end(im);
}

/* GROUPS: [{targets, labels}] */
static void convert_groups(struct import *im, const struct scrape_job *job, const json_t *groups)
{
	const json_t *group, *target;
	size_t i, j;

	json_array_foreach (groups, i, group) {
		const json_t *targets = json_object_get(group, "targets"),
			     *labels = json_object_get(group, "labels");
		struct scrape_job own = *job;
		own.module = value_text(
			labels, "__param_module", value_text(labels, "module", job->module));
		json_array_foreach (targets, j, target)
			if (json_is_string(target))
				convert_target(im, &own, json_string_value(target), labels);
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
			convert_groups(im, job, im->document[i].root);
			n++;
		}
	return n;
}

static void take_relabeling(struct import *im, const char *field, const json_t *value UNUSED)
{
	import_say(im, IMPORT_APPROXIMATED, field, NULL,
		"not carried out: targets and labels are taken as they are written");
}

static void take_discovery(struct import *im, const char *field, const json_t *value)
{
	bool found = false;

	for (size_t i = 0; i < im->n_documents; i++)
		found |= strcmp(im->document[i].kind, "targets") == 0 &&
			 names_file(im->source, im->document[i].name);
	if (found)
		import_say(im, IMPORT_MAPPED, field, NULL, "the files of targets that were given");
	else
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
			"%zu sources whose files were not given; name them on the command line, "
			"too",
			json_array_size(value));
}

static const struct import_field job_fields[] = {
	IMPORT_BESIDE("job_name"),
	{.name = "metrics_path", .take = import_needless},
	{.name = "scheme", .take = import_needless},
	IMPORT_BESIDE("params"),
	IMPORT_BESIDE("static_configs"),
	IMPORT_BESIDE("scrape_interval"),
	IMPORT_BESIDE("scrape_timeout"),
	{.name = "honor_labels", .take = import_needless},
	{.name = "file_sd_configs", .take = take_discovery},
	{.name = "relabel_configs", .take = take_relabeling},
	{.name = "metric_relabel_configs", .take = import_needless},
	{0},
};

/* Reports the fields of the job itself that are more than its targets. */
static void report_job(struct import *im, const json_t *config)
{
	char *item = mem_printf("job %s", value_text(config, "job_name", "?"));

	import_begin(im, config, item);
	free(item);
	if (json_array_size(value_at(config, "params.module")) == 0)
		import_say(im, IMPORT_IMPOSSIBLE, "scrape_configs", NULL,
			"no job of blackbox_exporter: it has no module in 'params'");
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
	const json_t *modules = value_at(config, "params.module"), *module;
	size_t i;

	report_job(im, config);
	json_array_foreach (modules, i, module) {
		job.module = json_string_value(module) ? json_string_value(module) : "?";
		convert_groups(im, &job, json_object_get(config, "static_configs"));
		(void)convert_files(im, &job);
	}
}

/* ---- what no job uses */

static void report_unused(struct import *im, const char *what, const char *name, const char *why)
{
	char *item = mem_printf("%s %s", what, name);

	import_begin(im, NULL, item);
	import_say(im, IMPORT_IMPOSSIBLE, what, NULL, "%s", why);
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

#define OWN_RULES                                                                                  \
	"an alert opens when the quorum says down; thresholds are in expect, and 'for' is "        \
	"alert.after"

static const struct import_field prometheus_fields[] = {
	IMPORT_BESIDE("global"),
	IMPORT_BESIDE("scrape_configs"),
	IMPORT_NEEDLESS("storage"),
	IMPORT_NEEDLESS("remote_write"),
	IMPORT_NEEDLESS("remote_read"),
	{.name = "rule_files", .why = OWN_RULES},
	{.name = "scrape_config_files", .why = "name these files on the command line, too"},
	{.name = "alerting", .why = "channels are webhooks in coordinator.yml"},
	{0},
};

static const char *recognize(const json_t *root)
{
	if (json_is_object(json_object_get(root, "modules")))
		return "modules";
	if (json_is_array(json_object_get(root, "scrape_configs")))
		return "scrape_configs";
	return json_array_size(root) > 0 && json_object_get(json_array_get(root, 0), "targets")
		       ? "targets"
		       : NULL;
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
	return im->n_found > 0 ? NULL
			       : "no target is here; accepted: blackbox.yml together with "
				 "prometheus.yml, or with a file of targets (file_sd_configs)";
}

const struct import_format import_blackbox = {
	.name = "blackbox",
	.title = "blackbox_exporter",
	.reads = "blackbox.yml, with prometheus.yml or files of targets (file_sd_configs)",
	.recognize = recognize,
	.convert = convert,
};
