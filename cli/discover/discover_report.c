// SPDX-License-Identifier: MIT
/* What people get to know of a look: sentences with --once, lines in the log of the service. */
#include "cli/discover/discover.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/text.h"

#include <inttypes.h>
#include <string.h>

#define COMPLAINTS_MAX    10 /* targets of one look that are named */
#define REPEAT_PROBLEM_MS INT64_C(3600000)

/* A problem that lasts is logged once an hour. */
void look_report(const struct look *look, const char *why)
{
	struct watched_source *s = look->source;
	bool same = strcmp(s->problem, why) == 0;

	if (look->options->once) {
		cli_fail(look->options->cli, "%s: %s", s->conf->name, why);
		return;
	}
	if (same && clock_now_ms() - s->reported_at_ms < REPEAT_PROBLEM_MS)
		return;
	log_error("discover.failed source=%s why=%s", log_quote(s->conf->name), log_quote(why));
	snprintf(s->problem, sizeof(s->problem), "%s", why);
	s->reported_at_ms = clock_now_ms();
}

void look_report_success(const struct look *look)
{
	struct watched_source *s = look->source;
	const struct look_counts *c = look->counts;

	if (look->options->once)
		return;
	if (s->problem[0] && !look->backoff) {
		log_info("discover.works source=%s", log_quote(s->conf->name));
		s->problem[0] = '\0';
	}
	if (c->created + c->updated + c->resumed + c->paused + c->removed > 0 ||
		(c->refused && !look->again))
		log_info("discover.changed source=%s targets=%" PRId64
			 " created=%d updated=%d resumed=%d paused=%d removed=%d refused=%d",
			log_quote(s->conf->name), c->targets, c->created, c->updated, c->resumed,
			c->paused, c->removed, c->refused);
}

void look_refuse_target(void *arg, const char *name, const char *why)
{
	struct look *look = arg;

	if (look->counts->refused++ >= COMPLAINTS_MAX || look->again)
		return;
	if (look->options->once)
		cli_fail(look->options->cli, "%s: no monitor '%s': %s", look->source->conf->name,
			name, why);
	else
		log_warning("discover.refused source=%s monitor=%s why=%s",
			log_quote(look->source->conf->name), log_quote(name), log_quote(why));
}

void look_refuse_step(struct look *look, const struct known_monitor *known, const char *why)
{
	static const char *const verbs[] = {
		[STEP_RESUME] = "resume", [STEP_PAUSE] = "pause", [STEP_REMOVE] = "remove"};
	const char *source = look->source->conf->name;

	if (look->counts->refused++ >= COMPLAINTS_MAX || look->backoff)
		return;
	if (look->options->once)
		cli_fail(look->options->cli, "%s: cannot %s monitor '%s': %s", source,
			verbs[known->step], known->name, why);
	else
		log_warning("discover.refused source=%s monitor=%s action=%s why=%s",
			log_quote(source), log_quote(known->name), verbs[known->step],
			log_quote(why));
}

void look_warn(const struct look *look, const char *name, const json_t *response)
{
	const json_t *warning;
	size_t i;

	if (look->options->once) {
		cli_print_warnings(look->options->cli, name, response);
		return;
	}
	json_array_foreach (value_at(response, "warnings"), i, warning)
		log_warning("discover.warning source=%s monitor=%s why=%s",
			log_quote(look->source->conf->name), log_quote(name),
			log_quote(value_text(warning, "message", "?")));
}

void look_show(const struct look *look, enum style style, const char *mark, const char *name)
{
	const struct cli *cli = look->options->cli;

	if (!look->options->once || cli->json)
		return;
	style_print(cli->out, cli->color, style, mark);
	text_print(cli->out, name);
	fputc('\n', cli->out);
}
