// SPDX-License-Identifier: MIT
/* Reports the outcome of a scan: as messages with --once, and otherwise in the log of the
 * service. */
#include "cli/discover/discover.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/text.h"

#include <inttypes.h>
#include <string.h>

#define REPORTED_MAX      10 /* rejections that are reported individually in one scan */
#define REPEAT_PROBLEM_MS INT64_C(3600000)

/* A problem that lasts is logged once an hour. */
void scan_report_failure(const struct scan *scan, const char *why)
{
	struct watched_source *s = scan->source;
	bool same = strcmp(s->problem, why) == 0;

	if (scan->options->once) {
		cli_fail(scan->options->cli, "%s: %s", s->conf->name, why);
		return;
	}
	if (same && clock_now_ms() - s->reported_at_ms < REPEAT_PROBLEM_MS)
		return;
	log_error("discover.failed source=%s why=%s", log_quote(s->conf->name), log_quote(why));
	snprintf(s->problem, sizeof(s->problem), "%s", why);
	s->reported_at_ms = clock_now_ms();
}

void scan_report_success(const struct scan *scan)
{
	struct watched_source *s = scan->source;
	const struct scan_counts *c = scan->counts;

	if (scan->options->once)
		return;
	if (s->problem[0] && !scan->backoff) {
		log_info("discover.works source=%s", log_quote(s->conf->name));
		s->problem[0] = '\0';
	}
	if (c->created + c->updated + c->resumed + c->paused + c->removed > 0 ||
		(c->refused && !scan->again))
		log_info("discover.changed source=%s targets=%" PRId64
			 " created=%d updated=%d resumed=%d paused=%d removed=%d refused=%d",
			log_quote(s->conf->name), c->targets, c->created, c->updated, c->resumed,
			c->paused, c->removed, c->refused);
}

void scan_reject_target(void *arg, const char *name, const char *why)
{
	struct scan *scan = arg;

	if (scan->counts->refused++ >= REPORTED_MAX || scan->again)
		return;
	if (scan->options->once)
		cli_fail(scan->options->cli, "%s: no monitor '%s': %s", scan->source->conf->name,
			name, why);
	else
		log_warning("discover.refused source=%s monitor=%s why=%s",
			log_quote(scan->source->conf->name), log_quote(name), log_quote(why));
}

void scan_reject_step(struct scan *scan, const struct known_monitor *known, const char *why)
{
	static const char *const verbs[] = {[STEP_RESUME] = "resume",
		[STEP_PAUSE] = "pause",
		[STEP_VERIFY] = "label",
		[STEP_REMOVE] = "remove"};
	const char *source = scan->source->conf->name;

	if (scan->counts->refused++ >= REPORTED_MAX || scan->backoff)
		return;
	if (scan->options->once)
		cli_fail(scan->options->cli, "%s: cannot %s monitor '%s': %s", source,
			verbs[known->step], known->name, why);
	else
		log_warning("discover.refused source=%s monitor=%s action=%s why=%s",
			log_quote(source), log_quote(known->name), verbs[known->step],
			log_quote(why));
}

void scan_warn(const struct scan *scan, const char *name, const json_t *response)
{
	const json_t *warning;
	size_t i;

	if (scan->options->once) {
		cli_print_warnings(scan->options->cli, name, response);
		return;
	}
	json_array_foreach (value_at(response, "warnings"), i, warning)
		log_warning("discover.warning source=%s monitor=%s why=%s",
			log_quote(scan->source->conf->name), log_quote(name),
			log_quote(value_text(warning, "message", "?")));
}

void scan_print_change(
	const struct scan *scan, enum style style, const char *mark, const char *name)
{
	const struct cli *cli = scan->options->cli;

	if (!scan->options->once || cli->json)
		return;
	style_print(cli->out, cli->color, style, mark);
	text_print(cli->out, name);
	fputc('\n', cli->out);
}
