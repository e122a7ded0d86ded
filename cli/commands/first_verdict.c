// SPDX-License-Identifier: MIT
#include "cli/commands/first_verdict.h"

#include "cli/client/client.h"
#include "proto/base/clock.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "quorate/reason.h"

#include <stdlib.h>
#include <time.h>

#define WAIT_MS 15000 /* longer than the default timeout of a check */
#define POLL_MS 250
/* A script waits no longer than this for notices, however many monitors it has created. */
#define BRIEF_WAIT_MS 1000
#define BRIEF_POLL_MS 20

/* Whether a probe that takes part has not reported yet. */
static bool expects_votes(const json_t *explanation)
{
	const json_t *vote;
	size_t i;

	json_array_foreach (value_at(explanation, "votes"), i, vote)
		if (text_same(value_text(vote, "fate", NULL), "absent") &&
			!value_text(vote, "reason", NULL))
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
	return value_text(explanation, "foreign_redirect.words",
		value_text(explanation, "insecure_redirect.words", NULL));
}

static void note_redirect(struct cli *cli, const json_t *explanation)
{
	const char *words =
		value_text(explanation, "unfollowed_redirect.words", followed_notice(explanation));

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

/* Returns false if MONITOR has to be polled again, which is never the case with LAST. Sets
 * *FORBIDDEN if no probe may check it. */
static bool poll_monitor(struct cli *cli, const json_t *monitor, bool last, bool *forbidden)
{
	json_t *explanation =
		cli_call(cli, NULL, "GET /monitors/%s/explain", value_text(monitor, "id", ""));
	bool done = true;

	if (explanation) {
		const char *decision = value_text(explanation, "decision", "undetermined");
		bool decided = !text_same(decision, "undetermined");

		done = decided || last || !expects_votes(explanation);
		if (done) {
			print_verdict(cli, explanation, decided ? decision : "pending");
			note_redirect(cli, explanation);
			*forbidden |= is_forbidden(explanation);
		}
	}
	json_decref(explanation);
	return done;
}

void first_verdicts_print(struct cli *cli, const json_t *monitors)
{
	int64_t until_ms = clock_now_ms() + WAIT_MS;
	json_t *waiting = json_array(), *monitor;
	bool forbidden = false;
	size_t i;

	json_array_foreach (monitors, i, monitor)
		if (!json_is_false(value_at(monitor, "enabled")) &&
			!text_same(value_text(monitor, "type", NULL), "heartbeat"))
			json_array_append(waiting, monitor);
	for (int polls = 1; json_array_size(waiting) > 0; polls++) {
		nanosleep(&(struct timespec){.tv_nsec = POLL_MS * 1000000L}, NULL);
		bool last = polls >= WAIT_MS / POLL_MS || clock_now_ms() >= until_ms;
		for (i = 0; i < json_array_size(waiting);)
			if (poll_monitor(cli, json_array_get(waiting, i), last, &forbidden))
				json_array_remove(waiting, i);
			else
				i++;
	}
	json_decref(waiting);
	if (forbidden)
		cli_note(cli,
			"quorate: warning: no probe may contact this target, so its monitor has no verdict; add the address to "
			"'allow' in probe.yml and reload the probe, or remove the monitor");
}

/* Whether a probe has reported, which is enough to see a redirect, or none is going to. The LOST
 * probes keep their seats. */
static bool has_first_result(const json_t *explanation, const json_t *lost)
{
	const json_t *votes = value_at(explanation, "votes"), *vote, *probe;
	size_t i, k, n_lost = 0;

	json_array_foreach (votes, i, vote) {
		if (text_same(value_text(vote, "fate", NULL), "counted"))
			return true;
		json_array_foreach (value_at(lost, "items"), k, probe)
			n_lost += json_equal(value_at(probe, "name"), value_at(vote, "probe"));
	}
	return n_lost == json_array_size(votes) || !expects_votes(explanation);
}

/* Prints the notices of those in WAITING that have a result, and removes them. Returns false after
 * an error. */
static bool poll_notices(struct cli *cli, json_t *waiting, const json_t *lost)
{
	bool succeeded = true;

	for (size_t i = 0; succeeded && i < json_array_size(waiting);) {
		char *path = client_path("/api/v1/monitors/%s/explain",
			value_text(json_array_get(waiting, i), "id", ""));
		json_t *explanation = NULL;

		succeeded = client_request(cli->client, "GET", path, NULL, &explanation) == 200;
		if (succeeded && has_first_result(explanation, lost)) {
			note_redirect(cli, explanation);
			json_array_remove(waiting, i);
		} else {
			i++;
		}
		json_decref(explanation);
		free(path);
	}
	return succeeded;
}

void first_verdicts_note(struct cli *cli, const json_t *monitors)
{
	int64_t until_ms = clock_now_ms() + BRIEF_WAIT_MS;
	json_t *waiting = json_array(), *monitor, *lost = NULL;
	size_t i;

	json_array_foreach (monitors, i, monitor)
		if (!json_is_false(value_at(monitor, "enabled")) &&
			text_same(value_text(monitor, "type", NULL), "http"))
			json_array_append(waiting, monitor);
	if (json_array_size(waiting) > 0)
		(void)!client_request(
			cli->client, "GET", "/api/v1/probes?standing=lost", NULL, &lost);
	while (poll_notices(cli, waiting, lost) && json_array_size(waiting) > 0 &&
		clock_now_ms() < until_ms)
		nanosleep(&(struct timespec){.tv_nsec = BRIEF_POLL_MS * 1000000L}, NULL);
	json_decref(lost);
	json_decref(waiting);
}

void first_verdict_warn_redirect(struct cli *cli, const json_t *explanation)
{
	const char *words = followed_notice(explanation);

	(void)fflush(cli->out);
	if (words)
		cli_note(cli, "quorate: warning: %s", words);
}
