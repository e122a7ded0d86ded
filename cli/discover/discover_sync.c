// SPDX-License-Identifier: MIT
/*
 * Synchronizes one source: reads its targets, compares their monitors with those of the coordinator,
 * and carries out the difference. The monitors of a source have the source "discover/NAME"; the
 * coordinator refuses to change any others.
 *
 * A pause with the reason of gone_reason() says since when a target is missing. A pause with another
 * reason is somebody's own, and stays.
 */
#include "cli/discover/discover.h"

#include "cli/commands/pauses.h"
#include "cli/discover/monitors.h"
#include "cli/discover/plan.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "proto/monitor/discovery_pause.h"
#include "quorate/monitor.h"

#include <stdlib.h>
#include <string.h>

#define ALL_AGAIN_MS     INT64_C(3600000) /* somebody may have changed monitors by hand */
#define REFUSED_AGAIN_MS INT64_C(300000)  /* or what a refusal came from */

void watched_source_clear(struct watched_source *source)
{
	look_forget_sent(source);
	reader_forget(&source->memory);
}

/* ---- monitors whose targets come and go */

static const char *gone_reason(const struct look *look, char text[128])
{
	snprintf(text, 128, DISCOVERY_PAUSE_FORMAT, look->source->conf->name);
	return text;
}

static void read_pauses(const struct look *look, const json_t *item, struct known_monitor *known)
{
	const json_t *pause;
	char reason[128];

	gone_reason(look, reason);
	for (size_t i = 0; (pause = pauses_get(item, i)); i++) {
		if (strcmp(value_text(pause, "reason", ""), reason) != 0) {
			known->held |= !value_at(pause, "until");
			known->held_for_now |= value_at(pause, "until") != NULL;
		} else if (time_parse(value_text(pause, "at", ""), &known->gone_wall_ms) == -1) {
			known->gone_wall_ms = look->now_wall_ms;
		}
	}
}

static void read_known(struct look *look)
{
	const json_t *items = value_at(look->list, "items"), *item;
	const char *owner = look->source->conf->organization;
	size_t i;

	look->known = mem_array(json_array_size(items) + 1, sizeof(*look->known));
	json_array_foreach (items, i, item) {
		struct known_monitor *known = &look->known[look->n_known++];

		*known = (struct known_monitor){
			.id = json_string_value(json_object_get(item, "id")),
			.name = json_string_value(json_object_get(item, "name")),
			.external_id = json_string_value(json_object_get(item, "external_id")),
			.gone_wall_ms = UNSET};
		read_pauses(look, item, known);
		known->moved = owner && strcmp(value_text(item, "organization", owner), owner) != 0;
	}
}

/* Sends the step of KNOWN. Returns the status, or -1. */
static int send_step(struct look *look, const struct known_monitor *known, json_t **answer,
	char why[DISCOVER_WHY_SIZE])
{
	static const struct {
		const char *method, *suffix;
	} requests[] = {[STEP_RESUME] = {"POST", "/resume"},
		[STEP_PAUSE] = {"POST", "/pause"},
		[STEP_REMOVE] = {"DELETE", ""}};
	char *path = mem_printf("/api/v1/monitors/%s%s", known->id, requests[known->step].suffix);
	char reason[128];
	json_t *body = known->step != STEP_REMOVE
			       ? json_pack("{s:s}", "reason", gone_reason(look, reason))
			       : NULL;

	/* A coordinator up to 0.3.0 would replace the other pause, which has no end. It rejects this field. */
	if (known->step == STEP_PAUSE && known->held)
		json_object_set_new(body, "keep_longer", json_true());
	int status = discover_client_request(
		look->options->api, requests[known->step].method, path, body, answer, why);

	/* A coordinator up to 0.3.0 rejects the body. Its monitors have one pause, which is ours. */
	if (status == 400 && known->step == STEP_RESUME) {
		json_decref(*answer);
		status = discover_client_request(
			look->options->api, "POST", path, NULL, answer, why);
	}
	json_decref(body);
	free(path);
	return status;
}

/* A response with `warnings` and `children`. Errors are left to the removal; a coordinator up to 0.3.0 lacks the route. */
static json_t *read_removal_warnings(struct look *look, const struct known_monitor *known)
{
	char *path = mem_printf("/api/v1/monitors/%s/removal-warnings", known->id),
	     why[DISCOVER_WHY_SIZE];
	json_t *answer = NULL;

	(void)!discover_client_request(look->options->api, "GET", path, NULL, &answer, why);
	free(path);
	return answer;
}

/* The status that send_step() would return, with an ANSWER of the same form. A parent is removed only after its children. */
static int simulate_step(
	struct look *look, const struct known_monitor *known, json_t *warnings, json_t **answer)
{
	const char *id;
	json_t *name;

	json_object_foreach (json_object_get(warnings, "children"), id, name) {
		if (json_object_get(look->removed, id))
			continue;
		*answer = json_pack("{s:[{s:o}]}", "errors", "message",
			json_sprintf("monitor '%s' names it in 'parents'; change that first",
				json_is_string(name) ? json_string_value(name) : id));
		return 422;
	}
	if (known->step == STEP_REMOVE)
		json_object_set_new(look->removed, known->id, json_true());
	return 200;
}

enum outcome { DONE, SKIPPED, REJECTED, FAILED };

/* One monitor. Somebody may have removed it meanwhile, which is no problem. WHY is set unless it is DONE. */
static enum outcome carry_out(struct look *look, const struct known_monitor *known,
	const char *mark, char why[DISCOVER_WHY_SIZE])
{
	json_t *warnings = known->step == STEP_REMOVE ? read_removal_warnings(look, known) : NULL,
	       *answer = NULL;
	int status = look->options->dry_run ? simulate_step(look, known, warnings, &answer)
					    : send_step(look, known, &answer, why);
	const json_t *error = json_array_get(value_at(answer, "errors"), 0);
	enum outcome outcome = FAILED;

	if ((status >= 200 && status <= 299) || status == 404) {
		outcome = DONE;
		look_show(look, known->step == STEP_RESUME ? STYLE_GOOD : STYLE_BAD, mark,
			known->name);
		look_warn(look, known->name, warnings);
	} else if (status == 422 && text_same(value_text(error, "path", NULL), "keep_longer")) {
		outcome = SKIPPED;
	} else if (status == 422) {
		outcome = REJECTED;
		snprintf(why, DISCOVER_WHY_SIZE, "%s", value_text(error, "message", "?"));
	}
	json_decref(warnings);
	json_decref(answer);
	return outcome;
}

/*
 * A rejected monitor does not keep the others from their steps. A parent can be removed once its children are, so the rejected ones are
 * tried again for as long as others succeed.
 */
static int take_steps(struct look *look, enum discover_step step, int *count, const char *mark,
	char why[DISCOVER_WHY_SIZE])
{
	char **rejected = mem_array(look->n_known + 1, sizeof(*rejected)); /* the reasons */
	enum outcome outcome = DONE;

	for (int round = 0, before = -1; *count > before && outcome != FAILED; round++) {
		before = *count;
		for (size_t i = 0; i < look->n_known && outcome != FAILED; i++) {
			if (look->known[i].step != step || (round > 0 && !rejected[i]))
				continue;
			outcome = carry_out(look, &look->known[i], mark, why);
			mem_set(&rejected[i], outcome == REJECTED ? why : NULL);
			*count += outcome == DONE;
		}
	}
	for (size_t i = 0; i < look->n_known; i++) {
		if (rejected[i])
			look_refuse_step(look, &look->known[i], rejected[i]);
		free(rejected[i]);
	}
	free(rejected);
	return outcome == FAILED ? -1 : 0;
}

/* What is removed makes room in the quota for what is new. A monitor whose target is back is watched
 * even if its new options are refused. */
static int change_all(struct look *look, char why[DISCOVER_WHY_SIZE])
{
	struct look_counts *c = look->counts;

	if (!look->backoff &&
		take_steps(look, STEP_REMOVE, &c->removed, "- remove     ", why) == -1)
		return -1;
	if (take_steps(look, STEP_RESUME, &c->resumed, "> resume     ", why) == -1)
		return -1;
	if (!look->backoff && look_apply(look, why) == -1)
		return -1;
	return take_steps(look, STEP_PAUSE, &c->paused, "! pause      ", why);
}

static int decide(struct look *look, char why[DISCOVER_WHY_SIZE])
{
	const struct discover_source *conf = look->source->conf;
	const struct plan_limits limits = {.max_loss = conf->max_loss,
		.remove_after_ms = conf->remove_after_ms,
		.any_loss = look->options->any_loss};
	struct plan_loss loss;

	look->wanted = mem_array(look->made.n + 1, sizeof(*look->wanted));
	for (size_t i = 0; i < look->made.n; i++)
		look->wanted[i] = (struct wanted_monitor){made_text(&look->made.item[i], "name"),
			made_text(&look->made.item[i], "external_id"), NULL};
	plan_match(look->known, look->n_known, look->wanted, look->made.n);
	loss = plan_steps(look->known, look->n_known, &limits, look->now_wall_ms);
	if (!loss.refused)
		return 0;
	snprintf(why, DISCOVER_WHY_SIZE,
		"%zu of %zu monitors have lost their targets at once, so nothing was changed; accepted: max_loss, %g "
		"%%; to confirm it: quorate discover --once --any-loss",
		loss.lost, loss.of, conf->max_loss);
	return -1;
}

/* ---- the look */

static int compare(struct look *look, const struct texts *texts, char why[DISCOVER_WHY_SIZE])
{
	struct targets targets;
	int result = targets_parse(texts, (size_t)look->source->conf->max_targets, &targets, why);

	look->counts->targets = (int64_t)targets.n;
	if (result == 0 && targets.n == 0)
		result = reader_fail(
			why, "there is no target, so nothing was changed; accepted: at least one");
	if (result == 0)
		monitors_make(look->source->conf, &targets, &look->made, look_refuse_target, look);
	targets_clear(&targets);
	if (result == -1)
		return -1;
	look->list = discover_client_monitors(look->options->api, look->name, why);
	if (!look->list)
		return -1;
	/* The coordinator wrote down when targets disappeared, so its clock says how long ago that was. */
	look->now_wall_ms = client_wall_ms(look->options->api->client);
	if (look->now_wall_ms == -1)
		look->now_wall_ms = clock_wall_ms();
	read_known(look);
	return decide(look, why) == -1 ? -1 : change_all(look, why);
}

/* Compares also if the source is unchanged: anybody can resume or remove a monitor, and removals become due. */
static int compare_and_note(
	struct look *look, const struct texts *texts, char why[DISCOVER_WHY_SIZE])
{
	struct watched_source *s = look->source;
	uint64_t digest = texts_digest(texts);
	int64_t now_ms = clock_now_ms();
	int result;

	if (now_ms >= s->all_again_at_ms) {
		look_forget_sent(s);
		s->all_again_at_ms = now_ms + ALL_AGAIN_MS;
	}
	look->again = digest == s->digest;
	look->backoff = look->again && now_ms < s->refused_again_at_ms;
	result = compare(look, texts, why);
	/* What was refused will be refused at the next look, too; any other failure may have passed by then. */
	s->digest = result == 0 || look->hopeless ? digest : 0;
	if (!look->backoff)
		s->refused_again_at_ms =
			look->counts->refused ? clock_now_ms() + REFUSED_AGAIN_MS : 0;
	return result;
}

int discover_sync(struct watched_source *source, const struct look_options *options,
	struct look_counts *counts)
{
	struct look look = {
		.source = source, .options = options, .counts = counts, .removed = json_object()};
	char why[DISCOVER_WHY_SIZE] = "";
	struct texts texts = {0};
	int result = reader_read(source->conf, &source->memory, &texts, why);

	source->was_read |= result == 0;
	*counts = (struct look_counts){0};
	snprintf(look.name, sizeof(look.name), "discover/%s", source->conf->name);
	if (result == 0)
		result = compare_and_note(&look, &texts, why);
	if (result == -1)
		look_report(&look, why);
	else
		look_report_success(&look);
	monitors_clear(&look.made);
	json_decref(look.list);
	json_decref(look.removed);
	free(look.wanted);
	free(look.known);
	texts_clear(&texts);
	return result == 0 && (counts->refused == 0 || look.backoff) ? 0 : -1;
}
