// SPDX-License-Identifier: MIT
/*
 * Runs the steps. Findings that need no waiting are printed at once. Everything that takes time
 * (name servers, the coordinator's addresses) runs at the same time, and is reported when the last
 * task has ended.
 */
#include "probe/commands/doctor_internal.h"

#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/terminal.h"
#include "proto/base/utf8.h"

#include <pwd.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define TEXT_MAX_BYTES 1024

static const struct {
	const char *group; /* NULL: the step has its own groups */
	void (*report)(struct doctor *d);
	bool waits; /* has to wait for the loop */
} steps[] = {
	{"configuration", doctor_conf_report, false},
	{"this machine", doctor_machine_report, false},
	{"this machine", doctor_browser_report, false},
	{"network", doctor_network_report, true},
	{"network", doctor_dns_report, true},
	{"network", doctor_anchors_report, true},
	{"coordinator", doctor_link_report, true},
	{NULL, doctor_door_report, true},
};

/* ---- findings */

PRINTF_LIKE(1, 0) static char *clean_text(const char *format, va_list arguments)
{
	char text[TEXT_MAX_BYTES];
	vsnprintf(text, sizeof text, format, arguments);
	return utf8_replace_controls(utf8_clean(text, strlen(text), sizeof text), '?');
}

void doctor_add_finding(
	struct doctor *d, enum doctor_mark mark, const char *step, const char *format, ...)
{
	va_list arguments;
	d->finding = mem_resize(d->finding, d->n_findings + 1, sizeof *d->finding);
	struct finding *f = &d->finding[d->n_findings++];
	va_start(arguments, format);
	*f = (struct finding){.mark = mark,
		.step = step,
		.group = mem_strdup(d->group),
		.text = clean_text(format, arguments)};
	va_end(arguments);
}

void doctor_advise(struct doctor *d, const char *format, ...)
{
	va_list arguments;
	ensure(d->n_findings > 0 && !d->finding[d->n_findings - 1].remedy);
	va_start(arguments, format);
	d->finding[d->n_findings - 1].remedy = clean_text(format, arguments);
	va_end(arguments);
}

void doctor_done(struct doctor *d)
{
	if (--d->pending == 0)
		loop_stop(d->loop);
}

bool doctor_is_other_user(const struct doctor *d)
{
	return geteuid() != 0 && geteuid() != d->owner;
}

/* ---- running the steps */

static void on_guard(void *arg)
{
	struct doctor *d = arg;
	loop_stop(d->loop);
}

static void wait_for_all(struct doctor *d)
{
	struct timer guard;
	timer_init(&guard, d->loop, on_guard, d);
	timer_set(&guard, DOCTOR_MS);
	if (d->pending)
		loop_run(d->loop);
	timer_clear(&guard);
}

static void run_steps(struct doctor *d, bool waits, FILE *out)
{
	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		if (steps[i].waits != waits)
			continue;
		d->group = steps[i].group;
		steps[i].report(d);
		if (!d->options->json)
			doctor_print_text(d, out);
	}
}

static void clear(struct doctor *d)
{
	for (size_t i = 0; i < d->n_findings; i++) {
		free(d->finding[i].group);
		free(d->finding[i].text);
		free(d->finding[i].remedy);
	}
	free(d->finding);
	doctor_visits_free(d);
	doctor_dns_free(d);
	doctor_anchors_free(d);
	resolver_free(d->resolver);
	resolver_free(d->checks_resolver);
	curl_loop_free(d->cl);
	loop_free(d->loop);
	mem_free_secret(d->token);
	mem_free_secret(d->password);
	schema_clear(&probe_conf_schema, &d->conf);
}

int doctor_run(const struct doctor_options *options, FILE *out)
{
	struct doctor d = {.options = options, .owner = geteuid(), .owner_group = getegid()};
	const struct passwd *us = getpwuid(geteuid());
	snprintf(d.our_name, sizeof d.our_name, "%s", us ? us->pw_name : "?");
	snprintf(d.owner_name, sizeof d.owner_name, "%s", d.our_name);
	log_set_level(LOG_LEVEL_ERROR); /* the doctor prints findings instead of log messages */
	d.loop = loop_new();
	d.cl = curl_loop_new(d.loop);
	const char *resolv_conf = options->resolv_conf ? options->resolv_conf : "/etc/resolv.conf";
	d.resolver = resolver_new_with(d.loop, resolv_conf, options->dns_port);
	d.checks_resolver = resolver_new_with(d.loop, resolv_conf, options->dns_port);
	out = terminal_open(out, out);
	run_steps(&d, false, out);
	fflush(out);
	/* The loop must not end before all tasks have begun, since some end at once. */
	d.pending = 1;
	doctor_dns_begin(&d);
	doctor_anchors_begin(&d);
	doctor_visits_begin(&d);
	doctor_done(&d);
	wait_for_all(&d);
	run_steps(&d, true, out);
	if (options->json)
		doctor_print_json(&d, out);
	else
		doctor_print_end(&d, out);
	fflush(out);
	terminal_close(out);
	int status = doctor_exit(&d);
	clear(&d);
	return status;
}
