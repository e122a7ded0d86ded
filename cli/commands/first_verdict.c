// SPDX-License-Identifier: MIT
#include "cli/commands/first_verdict.h"

#include "cli/client/client.h"
#include "proto/base/clock.h"
#include "proto/base/member.h"
#include "proto/base/plural.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "quorate/reason.h"

#include <stdlib.h>
#include <time.h>

#define WAIT_MS 15000 /* longer than the default timeout of a check */
#define POLL_MS 250
/* A script waits no longer than this for notices, however many monitors it has created. */
#define BRIEF_WAIT_MS      1000
#define BRIEF_POLL_MS      20
#define APPLY_WAIT_MS      5000
#define APPLY_POLL_MS      100
#define APPLY_MONITORS_MAX 20

/* Whether a probe that takes part has not yet reported on the present settings. The probes in the
 * list LOST (may be NULL) keep their seats, but are not going to. */
static bool expects_votes(const json_t *explanation, const json_t *lost)
{
	const json_t *vote;
	size_t i;

	json_array_foreach (value_at(explanation, "votes"), i, vote)
		if ((text_same(value_text(vote, "fate", NULL), "outdated") ||
			    (text_same(value_text(vote, "fate", NULL), "absent") &&
				    !value_text(vote, "reason", NULL))) &&
			!item_with(value_at(lost, "items"), "name", value_text(vote, "probe", "")))
			return true;
	return false;
}

/* The detail of a vote that supports the decision, else that of any vote, else the decision in
 * words. */
static const char *detail_of(const json_t *explanation, const char *decision)
{
	const char *other = NULL;
	const json_t *vote;
	size_t i;

	json_array_foreach (value_at(explanation, "votes"), i, vote) {
		const char *detail = value_text(vote, "detail", value_text(vote, "reason", NULL));
		if (detail && text_same(value_text(vote, "verdict", NULL), decision))
			return detail;
		other = detail ? detail : other;
	}
	return other ? other : value_text(explanation, "sentence", "");
}

static void print_verdict(struct cli *cli, const json_t *explanation, const char *decision)
{
	char word[16];

	snprintf(word, sizeof(word), "%-8s", decision);
	style_print(cli->out, cli->color, style_of(decision), word);
	text_printf(cli->out, "  %s  %s\n", value_text(explanation, "monitor.name", "?"),
		detail_of(explanation, decision));
	(void)fflush(cli->out);
}

/* The most important notice about the redirects that were followed, or NULL. */
static const char *followed_notice(const json_t *explanation)
{
	return value_text(explanation, "left_address.words",
		value_text(explanation, "foreign_redirect.words",
			value_text(explanation, "insecure_redirect.words", NULL)));
}

static void note_redirect(struct cli *cli, const json_t *explanation)
{
	const char *words = followed_notice(explanation);

	if (words)
		cli_note(cli, "%s: %s", value_text(explanation, "monitor.name", "?"), words);
}

/* Whether the local configuration of every probe forbids the check. */
static bool is_forbidden(const json_t *explanation)
{
	const json_t *votes = value_at(explanation, "votes"), *vote;
	size_t i;

	json_array_foreach (votes, i, vote)
		if (!text_same(
			    value_text(vote, "reason", NULL), reason_code(REASON_INTERNAL_POLICY)))
			return false;
	return json_array_size(votes) > 0;
}

/* Adds the remedy to the keys of REMEDIES if no probe may check the monitor of EXPLANATION. */
static void note_forbidden(const json_t *explanation, json_t *remedies)
{
	if (is_forbidden(explanation))
		json_object_set_new(remedies,
			value_text(explanation, "address_remedy",
				"add the address to 'allow' in probe.yml and reload the probe"),
			json_true());
}

/* Takes REMEDIES. */
static void warn_of_forbidden(struct cli *cli, json_t *remedies)
{
	const char *remedy;
	json_t *unused;

	json_object_foreach (remedies, remedy, unused)
		cli_note(cli,
			"quorate: warning: no probe may contact this target, so its monitor has no verdict; %s, or remove the monitor",
			remedy);
	json_decref(remedies);
}

/* Returns false if MONITOR has to be polled again, which is never the case with LAST. */
static bool poll_monitor(struct cli *cli, const json_t *monitor, bool last, json_t *remedies)
{
	json_t *explanation =
		cli_call(cli, NULL, "GET /monitors/%s/explain", value_text(monitor, "id", ""));
	bool done = true;

	if (explanation) {
		const char *decision = value_text(explanation, "decision", "undetermined");
		bool decided = !text_same(decision, "undetermined");

		done = decided || last || !expects_votes(explanation, NULL);
		if (done) {
			print_verdict(cli, explanation, decided ? decision : "pending");
			note_redirect(cli, explanation);
			note_forbidden(explanation, remedies);
		}
	}
	json_decref(explanation);
	return done;
}

static bool is_checked(const json_t *monitor)
{
	return !json_is_false(value_at(monitor, "enabled")) &&
	       !text_same(value_text(monitor, "type", NULL), "heartbeat");
}

void first_verdicts_print(struct cli *cli, const json_t *monitors)
{
	int64_t until_ms = clock_now_ms() + WAIT_MS;
	json_t *waiting = json_array(), *remedies = json_object(), *monitor;
	size_t i;

	json_array_foreach (monitors, i, monitor)
		if (is_checked(monitor))
			json_array_append(waiting, monitor);
	for (int polls = 1; json_array_size(waiting) > 0; polls++) {
		nanosleep(&(struct timespec){.tv_nsec = POLL_MS * 1000000L}, NULL);
		bool last = polls >= WAIT_MS / POLL_MS || clock_now_ms() >= until_ms;
		for (i = 0; i < json_array_size(waiting);)
			if (poll_monitor(cli, json_array_get(waiting, i), last, remedies))
				json_array_remove(waiting, i);
			else
				i++;
	}
	json_decref(waiting);
	warn_of_forbidden(cli, remedies);
}

/* ---- for scripts */

struct first_results {
	struct cli *cli;
	json_t *waiting; /* objects with the "id" of a monitor */
	json_t *lost;    /* the list of those probes */
	json_t *remedies;
	bool is_last_poll;
	/* Prints what EXPLANATION shows, and returns true, unless the monitor needs more time. */
	bool (*report)(struct first_results *f, const json_t *explanation);
};

/* Removes the monitors that are reported. Returns false after an error. */
static bool poll_results(struct first_results *f)
{
	bool succeeded = true;

	for (size_t i = 0; succeeded && i < json_array_size(f->waiting);) {
		char *path = client_path("/api/v1/monitors/%s/explain",
			value_text(json_array_get(f->waiting, i), "id", ""));
		json_t *explanation = NULL;

		succeeded = client_request(f->cli->client, "GET", path, NULL, &explanation) == 200;
		if (succeeded && f->report(f, explanation))
			json_array_remove(f->waiting, i);
		else
			i++;
		json_decref(explanation);
		free(path);
	}
	return succeeded;
}

static void await_results(struct first_results *f, int wait_ms, int poll_ms)
{
	int64_t until_ms = clock_now_ms() + wait_ms;

	if (json_array_size(f->waiting) > 0)
		(void)!client_request(
			f->cli->client, "GET", "/api/v1/probes?standing=lost", NULL, &f->lost);
	while (poll_results(f) && json_array_size(f->waiting) > 0 && !f->is_last_poll) {
		nanosleep(&(struct timespec){.tv_nsec = poll_ms * 1000000L}, NULL);
		f->is_last_poll = clock_now_ms() + poll_ms >= until_ms;
	}
	json_decref(f->lost);
}

/* Whether a vote on the present settings has VERDICT. */
static bool has_vote(const json_t *explanation, const char *verdict)
{
	const json_t *vote;
	size_t i;

	json_array_foreach (value_at(explanation, "votes"), i, vote)
		if (text_same(value_text(vote, "verdict", NULL), verdict) &&
			!text_same(value_text(vote, "fate", NULL), "outdated"))
			return true;
	return false;
}

/* The coordinator has warned of a monitor that has no probe at all. */
static void warn_of_failure(struct first_results *f, const json_t *explanation)
{
	const char *decision = value_text(explanation, "decision", "undetermined"),
		   *name = value_text(explanation, "monitor.name", "?"),
		   *remedy = value_text(explanation, "address_remedy", NULL);
	bool may_work = has_vote(explanation, "up") || has_vote(explanation, "warning");

	if (text_same(decision, "down") || (!may_work && has_vote(explanation, "down")))
		cli_note(f->cli, "quorate: warning: %s: is down: %s", name,
			detail_of(explanation, "down"));
	else if (!may_work && json_array_size(value_at(explanation, "votes")) > 0 &&
		 text_same(decision, "undetermined"))
		cli_note(f->cli, "quorate: warning: %s: cannot be checked: %s", name,
			detail_of(explanation, decision));
	if (remedy && !is_forbidden(explanation))
		cli_note(f->cli,
			"quorate: warning: %s: only some probes may contact its address, so it may have no quorum; for the others, %s",
			name, remedy);
	note_redirect(f->cli, explanation);
	note_forbidden(explanation, f->remedies);
}

/* One success is enough to see a redirect, but one failure may be regional. */
static bool report_first_vote(struct first_results *f, const json_t *explanation)
{
	if (!has_vote(explanation, "up") && expects_votes(explanation, f->lost))
		return false;
	warn_of_failure(f, explanation);
	return true;
}

void first_verdicts_note(struct cli *cli, const json_t *monitors)
{
	struct first_results f = {.cli = cli,
		.waiting = json_array(),
		.remedies = json_object(),
		.report = report_first_vote};
	json_t *monitor;
	size_t i;

	json_array_foreach (monitors, i, monitor)
		if (is_checked(monitor))
			json_array_append(f.waiting, monitor);
	await_results(&f, BRIEF_WAIT_MS, BRIEF_POLL_MS);
	warn_of_forbidden(cli, f.remedies);
	json_decref(f.waiting);
}

/* A probe that cannot reach the target loses its seat together with its vote, and the remaining
 * ones may report only at their next scheduled check. */
static void warn_of_refusal(struct cli *cli, const json_t *explanation)
{
	const json_t *refusal = json_array_get(value_at(explanation, "refusals"), 0);

	if (*value_text(refusal, "remedy", ""))
		cli_note(cli, "quorate: warning: %s: probe %s %s; %s",
			value_text(explanation, "monitor.name", "?"),
			value_text(refusal, "probe", "?"), value_text(refusal, "why", "?"),
			value_text(refusal, "remedy", ""));
}

static bool report_decision(struct first_results *f, const json_t *explanation)
{
	if (text_same(value_text(explanation, "decision", "undetermined"), "undetermined") &&
		expects_votes(explanation, f->lost)) {
		if (f->is_last_poll && !has_vote(explanation, "up"))
			warn_of_refusal(f->cli, explanation);
		return false;
	}
	warn_of_failure(f, explanation);
	return true;
}

bool first_verdict_depends_on(const char *path)
{
	static const char *const members[] = {
		"type", "target", "request", "expect", "steps", "regions", NULL};
	char member[16];

	snprintf(member, sizeof(member), "%.*s", (int)strcspn(path, ".["), path);
	return name_index(members, member, -1) != -1;
}

static bool has_voting_probe(struct cli *cli)
{
	json_t *list = NULL;
	bool found = client_request(cli->client, "GET", "/api/v1/probes?standing=voting", NULL,
			     &list) != 200 ||
		     json_array_size(value_at(list, "items")) > 0;

	json_decref(list);
	return found;
}

void first_verdicts_warn(struct cli *cli, const json_t *monitors)
{
	size_t n = json_array_size(monitors);

	if (n == 0 || !has_voting_probe(cli))
		return;
	struct first_results f = {.cli = cli,
		.waiting = json_array(),
		.remedies = json_object(),
		.report = report_decision};

	(void)fflush(cli->out);
	for (size_t i = 0; i < n && i < APPLY_MONITORS_MAX; i++)
		json_array_append(f.waiting, json_array_get(monitors, i));
	n -= json_array_size(f.waiting);
	await_results(&f, APPLY_WAIT_MS, APPLY_POLL_MS);
	n += json_array_size(f.waiting);
	warn_of_forbidden(cli, f.remedies);
	if (n > 0)
		cli_note(cli, "quorate: note: %zu %s no result yet; see 'quorate status'", n,
			PLURAL(n, "monitor has", "monitors have"));
	json_decref(f.waiting);
}

void first_verdict_warn_redirect(struct cli *cli, const json_t *explanation)
{
	const char *words = followed_notice(explanation);

	(void)fflush(cli->out);
	if (words)
		cli_note(cli, "quorate: warning: %s", words);
}
