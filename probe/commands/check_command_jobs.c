// SPDX-License-Identifier: MIT
/* Makes the jobs, from targets on the command line or from a file of monitors, and reads the
 * probe's configuration, which limits them. */
#include "probe/commands/check_command_internal.h"

#include "proto/base/nearest.h"
#include "probe/conf/join_state.h"
#include "probe/net/net.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"
#include "proto/monitor/files.h"
#include "proto/monitor/monitor.h"
#include "proto/monitor/monitor_warnings.h"

#include <stdlib.h>
#include <string.h>

#define CONF_PATH "/etc/quorate/probe.yml"

/* For errors in FILE that have been printed already. Only a plugin adds its single line. */
static int fail_after_file_errors(struct check_command *o, const char *file)
{
	return o->form == &check_command_nagios ? check_command_error(o, "%s cannot be used", file)
						: CHECK_COMMAND_UNKNOWN;
}

/* ---- the probe's configuration */

static int read_conf(struct check_command *o)
{
	const char *path = args_value(&o->args, "config"), *cidr, *why;
	char ignored[TOKEN_WHY_SIZE];
	if (probe_conf_load_to(path ? path : CONF_PATH, !path, &o->conf, o->err) == -1)
		return fail_after_file_errors(o, path ? path : CONF_PATH);
	/* Adds the coordinator's addresses if the probe has joined and this user may read them. A
	 * failure does not matter. */
	(void)join_state_complete(&o->conf, ignored);
	bounds_policy(&o->conf, &o->policy);
	for (int i = 0; (cidr = args_nth(&o->args, "allow", i)); i++)
		if (policy_allow(&o->policy, cidr, &why) == -1)
			return check_command_error(
				o, "--allow: '%s' cannot be used; accepted: %s", cidr, why);
	if (o->concurrency > o->conf.in_flight_max)
		o->concurrency = o->conf.in_flight_max;
	return -1;
}

/* ---- jobs */

/* Adds a job for M, and takes ownership of its content. M gets what the probe needs: an id, and an
 * organization that the probe serves. */
static void add_job(struct check_command *o, struct monitor *m)
{
	struct problems warnings = {0};
	monitor_warn_of_dialogue(m, "", &warnings);
	for (size_t i = 0; i < warnings.n; i++)
		fprintf(o->err, "quorate-probe: check: warning: %s: %s: %s\n", m->name,
			warnings.item[i].path, warnings.item[i].message);
	if (id_is_zero(&m->id))
		m->id = id_new();
	m->interval_ms = INTERVAL_MAX_MS; /* there is no schedule that a check could miss */
	if (o->conf.organizations.n)
		mem_set(&m->organization, o->conf.organizations.item[0]);
	o->job = mem_resize(o->job, o->n_jobs + 1, sizeof(struct job *));
	o->job[o->n_jobs++] = job_new(m, 0);
}

void check_command_drop_jobs(struct check_command *o)
{
	for (size_t i = 0; i < o->n_jobs; i++)
		job_unref(o->job[i]);
	free(o->job);
	schema_clear(&probe_conf_schema, &o->conf);
}

/* ---- from the command line */

static int report_bad_type(struct check_command *o, const char *word)
{
	char host[NET_HOST_SIZE];
	const char *near = o->args.n_operands > 1
				   ? nearest_name(word, check_kind_names, CHECK_KIND_COUNT)
				   : NULL;
	int port;
	if (near)
		return check_command_error(
			o, "'%s' is not a type of check; did you mean '%s'?", word, near);
	if (net_split_target(word, host, &port) == 0)
		return check_command_error(o,
			"'%s': the type of check is missing; accepted: tcp %s, or a URL such as http://%s/",
			word, word, word);
	return check_command_error(o,
		"'%s': the type of check is missing; accepted: ping %s, dns %s, tcp HOST:PORT, or a URL such as https://%s/",
		word, word, word, word);
}

/* Prints PROBLEMS, each with the option that has set the value. */
static int report_option_problems(
	struct check_command *o, const char *target, const struct problems *problems)
{
	for (size_t i = 0; i < problems->n; i++) {
		const char *path = problems->item[i].path;
		const char *option = monitor_options_name(o->options, path);
		if (option)
			check_command_error(o, "--%s: %s", option, problems->item[i].message);
		else if (strcmp(path, "target") == 0)
			check_command_error(o, "%s", problems->item[i].message);
		else
			check_command_error(o, "%s: %s%s%s", target, path, *path ? ": " : "",
				problems->item[i].message);
		if (o->form == &check_command_nagios)
			break; /* a plugin prints a single line */
	}
	return CHECK_COMMAND_UNKNOWN;
}

static void set_family(const struct check_command *o, json_t *m)
{
	const char *family = args_has(&o->args, "ipv4")   ? "ipv4"
			     : args_has(&o->args, "ipv6") ? "ipv6"
							  : NULL;
	if (family)
		json_object_set_new(
			member_or_add(m, "request", json_object), "family", json_string(family));
}

static json_t *describe(struct check_command *o, const char *kind, const char *target)
{
	json_t *m = json_object();
	char *name = utf8_clean(target, strlen(target), NAME_MAX_BYTES);
	utf8_replace_controls(name, '?');
	json_object_set_new(m, "name", json_string(name));
	json_object_set_new(m, "type", json_string(kind));
	json_object_set_new(m, "target", json_string(target));
	json_object_set_new(m, "interval", json_string("24h"));
	set_family(o, m);
	free(name);
	return m;
}

static int add_target(struct check_command *o, const char *kind, const char *target)
{
	struct problems problems = {0};
	struct monitor m = {0};
	const char *wrong;
	char path[160], why[320];
	int status = -1;
	json_t *in = describe(o, kind, target);
	if (monitor_options_apply(o->options, &o->args, in, &wrong) == -1)
		status = check_command_error(o, "--%s: accepted: 'NAME: VALUE'", wrong);
	else if (!json_object_get(in, "target")) /* json_string() accepts only UTF-8 */
		status = check_command_error(o, "a target is not text; accepted: UTF-8");
	else if (monitor_decode(in, SCHEMA_STRICT, "", &m, &problems) == -1)
		status = report_option_problems(o, target, &problems);
	else if (check_command_fill_secrets(o, &m, path, why))
		status = check_command_error(
			o, "--%s: %s", monitor_options_name(o->options, path), why);
	json_decref(in);
	if (status == -1)
		add_job(o, &m);
	else
		monitor_clear(&m);
	return status;
}

static int add_targets(struct check_command *o)
{
	const char *first = o->args.operand[0];
	bool typed = check_kind_find(first) != -1;
	if (check_traits(check_kind_find(first))->witnessed)
		return check_command_error(
			o, "%s: no probe checks this; its job reports to the coordinator", first);
	if (check_kind_find(first) == CHECK_JOURNEY)
		return check_command_error(o,
			"journey: its steps are defined in a file; accepted: journey FILE, with a monitor as for 'quorate apply'");
	if (typed && o->args.n_operands == 1)
		return check_command_error(
			o, "%s: the target is missing; accepted: %s TARGET", first, first);
	for (int i = typed; i < o->args.n_operands; i++) {
		const char *word = o->args.operand[i];
		if (!typed && !url_is_http(word))
			return report_bad_type(o, word);
		int status = add_target(o, typed ? first : "http", word);
		if (status != -1)
			return status;
	}
	return -1;
}

/* ---- from a file */

static bool is_wanted(struct check_command *o, const struct monitor *m)
{
	if (o->only != -1 && m->type != o->only)
		return false;
	if (o->args.n_operands == o->names) /* no probe can check a heartbeat monitor */
		return m->enabled && !check_traits(m->type)->witnessed;
	for (int i = o->names; i < o->args.n_operands; i++)
		if (strcmp(o->args.operand[i], m->name) == 0)
			return true;
	return false;
}

static void add_monitor(
	struct check_command *o, struct files *files, size_t index, const json_t *in)
{
	struct problems problems = {0};
	struct monitor m;
	char path[160], why[320];
	/* Cannot fail, since files_check() has accepted the file. */
	ensure(monitor_decode(in, SCHEMA_STRICT, "", &m, &problems) == 0);
	if (!is_wanted(o, &m)) {
		monitor_clear(&m);
	} else if (check_command_fill_secrets(o, &m, path, why)) {
		char *at = mem_printf("monitors[%zu].%s", index, path);
		files_complain(files, at, why);
		free(at);
		monitor_clear(&m);
	} else {
		add_job(o, &m);
	}
}

/* Checks that the file has all monitors that were named. */
static int check_names(struct check_command *o, const json_t *monitors)
{
	size_t n = json_array_size(monitors), i;
	const char **names = mem_array(n + 1, sizeof(*names));
	int status = -1;
	for (i = 0; i < n; i++)
		names[i] = json_string_value(json_object_get(json_array_get(monitors, i), "name"));
	for (int k = o->names; k < o->args.n_operands && status == -1; k++) {
		const char *word = o->args.operand[k];
		for (i = 0; i < n && strcmp(names[i], word) != 0; i++)
			;
		if (i < n)
			continue;
		const char *near = nearest_name(word, names, n);
		status = near ? check_command_error(o, "%s has no monitor '%s'; did you mean '%s'?",
					o->file, word, near)
			      : check_command_error(o, "%s has no monitor '%s'", o->file, word);
	}
	free(names);
	return status;
}

static int add_file(struct check_command *o)
{
	const char *path = o->file;
	struct files *files = files_new();
	json_t *monitors = files_monitors(files), *m;
	int status = -1;
	size_t i;
	files_add(files, path);
	files_check(files);
	if (files_complaints(files) == 0)
		status = check_names(o, monitors);
	if (files_complaints(files) == 0 && status == -1)
		json_array_foreach (monitors, i, m)
			add_monitor(o, files, i, m);
	if (files_complaints(files) > 0) {
		files_print_complaints(files, o->err);
		status = fail_after_file_errors(o, path);
	} else if (status == -1 && o->n_jobs == 0) {
		status = check_command_error(o, "%s has no %s that is enabled", path,
			o->only == -1 ? "monitor" : check_kind_names[o->only]);
	}
	files_free(files);
	return status;
}

int check_command_make_jobs(struct check_command *o)
{
	int status = read_conf(o);
	if (status == -1)
		status = check_command_read_secrets(o);
	if (status != -1)
		return status;
	status = o->file != NULL ? add_file(o) : add_targets(o);
	if (status == -1)
		for (size_t i = 0; i < o->n_secrets; i++)
			if (!o->secret[i].used)
				return check_command_error(o,
					"--secret %s: none of these checks uses it",
					o->secret[i].name);
	return status;
}
