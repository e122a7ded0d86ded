// SPDX-License-Identifier: MIT
#include "cli/commands/evidence.h"

#include "coordinator/explain/redirect_notice.h"
#include "proto/base/table.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/terminal.h"

#include <stdlib.h>
#include <string.h>

#define LABEL_COLUMNS 11
#define TEXT_COLUMNS  85

void evidence_line(struct cli *cli, const char *label, const char *text)
{
	if (!text || !*text)
		return;
	fprintf(cli->out, "%-*s ", LABEL_COLUMNS - 1, label); /* a blank behind the longest, too */
	text_print_wrapped(cli->out, text, TEXT_COLUMNS, LABEL_COLUMNS);
	fputc('\n', cli->out);
}

void evidence_printf(struct cli *cli, const char *label, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	char *text = mem_vprintf(format, args);
	va_end(args);
	evidence_line(cli, label, text);
	free(text);
}

const char *evidence_target(struct cli *cli, const json_t *monitor)
{
	const char *target = value_text(monitor, "target", NULL);

	if (target && terminal_columns(cli->out) > 0 &&
		text_repeats_url(value_text(monitor, "name", "?"), target))
		return NULL;
	return target;
}

void evidence_members(struct cli *cli, const char *label, const json_t *object)
{
	const char *name;
	json_t *value;
	size_t printed = 0;

	json_object_foreach ((json_t *)(uintptr_t)object, name, value) {
		if (json_is_null(value) || (json_is_object(value) && json_object_size(value) == 0))
			continue;
		char *words = value_words(value);
		evidence_printf(cli, printed++ ? "" : label, "%s: %s", name, words);
		free(words);
	}
}

void evidence_list(struct cli *cli, const char *label, const json_t *list)
{
	const json_t *item;
	size_t i;

	json_array_foreach (list, i, item) {
		char *words = value_words(json_is_object(item) ? value_at(item, "name") : item);
		evidence_line(cli, i == 0 ? label : "", words);
		free(words);
	}
}

void evidence_print_quorum(struct cli *cli, const json_t *quorum)
{
	int64_t rounds = value_int(quorum, "rounds", 0);
	char how[64] = "by scheduled votes";

	if (!json_is_object(quorum))
		return;
	if (rounds > 0)
		snprintf(how, sizeof(how), "confirmed in %d round%s", (int)rounds,
			rounds == 1 ? "" : "s");
	evidence_printf(cli, "quorum", "%s of %s seats say down, %s are needed; %s",
		value_text(quorum, "counted.down", "?"), value_text(quorum, "seats", "?"),
		value_text(quorum, "down", "?"), how);
}

static void print_hops(struct cli *cli, const json_t *hops)
{
	const json_t *hop;
	size_t i;

	json_array_foreach (hops, i, hop) {
		const char *to = value_text(hop, "location", NULL);
		evidence_printf(cli, i == 0 ? "redirects" : "", "%s %s%s%s",
			value_text(hop, "status", "-"), value_text(hop, "url", "?"),
			to ? " -> " : "", to ? to : "");
	}
}

static void print_steps(struct cli *cli, const json_t *steps)
{
	const json_t *step;
	size_t i;

	json_array_foreach (steps, i, step) {
		char took[TEXT_SIZE];
		evidence_printf(cli, i == 0 ? "steps" : "", "%zu. %s: %s in %s, %s", i + 1,
			value_text(step, "name", "?"), value_text(step, "status", "no status"),
			text_duration(took, value_int(step, "total_us", 0) / 1000),
			value_text(step, "url", "?"));
	}
}

static void print_failed_requests(struct cli *cli, const json_t *requests)
{
	const json_t *one;
	size_t i;

	json_array_foreach (requests, i, one)
		evidence_printf(cli, i == 0 ? "failed" : "", "%s: %s", value_text(one, "url", "?"),
			value_text(one, "error", "?"));
}

static void print_addresses(struct cli *cli, const json_t *addresses)
{
	const json_t *one;
	size_t i;

	json_array_foreach (addresses, i, one)
		evidence_printf(cli,
			i > 0                   ? ""
			: value_at(one, "host") ? "hosts"
						: "addresses",
			"%s %s: %s", value_text(one, "host", value_text(one, "address", "?")),
			value_text(one, "verdict", "?"), value_text(one, "detail", "-"));
}

static void print_response_headers(struct cli *cli, const json_t *headers)
{
	const json_t *one;
	size_t i;

	json_array_foreach (headers, i, one)
		evidence_printf(cli, i == 0 ? "headers" : "", "%s: %s",
			value_text(one, "name", "?"), value_text(one, "value", ""));
}

static void print_certificate(struct cli *cli, const json_t *certificate)
{
	json_t *rest =
		json_is_object(certificate) ? json_copy((json_t *)(uintptr_t)certificate) : NULL;
	const json_t *sent = value_at(certificate, "chain"), *one;
	size_t i;

	json_object_del(rest, "chain");
	evidence_members(cli, "certif.", rest);
	json_array_foreach (sent, i, one)
		evidence_printf(cli, "", "chain %zu: %s, until %.10s", i + 1,
			value_text(one, "subject", "?"), value_text(one, "not_after", "?"));
	json_decref(rest);
}

/* Members with a line of their own, in this order. All others follow under "observed". */
static const struct {
	const char *member, *label;
} known[] = {
	{"address", "address"},
	{"status", "status"},
	{"detail", "saw"},
	{"body_excerpt", "body"},
};

static bool is_known(const char *member)
{
	for (size_t i = 0; i < ARRAY_LEN(known); i++)
		if (strcmp(known[i].member, member) == 0)
			return true;
	return strcmp(member, "hops") == 0 || strcmp(member, "journey") == 0 ||
	       strcmp(member, "headers") == 0 || strcmp(member, "certificate") == 0 ||
	       strcmp(member, "addresses") == 0 || strcmp(member, "failed_requests") == 0 ||
	       strcmp(member, "response_headers") == 0 || strcmp(member, "excerpt_public") == 0;
}

void evidence_print_observed(struct cli *cli, const json_t *observed)
{
	json_t *rest, *value;
	const char *name;

	if (!json_is_object(observed))
		return;
	for (size_t i = 0; i < ARRAY_LEN(known); i++)
		evidence_line(cli, known[i].label, value_text(observed, known[i].member, NULL));
	print_response_headers(cli, value_at(observed, "response_headers"));
	print_addresses(cli, value_at(observed, "addresses"));
	print_steps(cli, value_at(observed, "journey"));
	print_failed_requests(cli, value_at(observed, "failed_requests"));
	print_hops(cli, value_at(observed, "hops"));
	evidence_members(cli, "headers", value_at(observed, "headers"));
	print_certificate(cli, value_at(observed, "certificate"));
	rest = json_object();
	json_object_foreach ((json_t *)(uintptr_t)observed, name, value) {
		if (!is_known(name))
			json_object_set(rest, name, value);
	}
	evidence_members(cli, "observed", rest);
	json_decref(rest);
}

static void print_regions(struct cli *cli, const char *label, const json_t *names)
{
	char *list = mem_strdup("");
	const json_t *name;
	size_t i;

	json_array_foreach (names, i, name)
		if (json_is_string(name))
			mem_append(&list, "%s%s", *list ? ", " : "", json_string_value(name));
	evidence_line(cli, label, list);
	free(list);
}

void evidence_print_diagnosis(struct cli *cli, const json_t *alert)
{
	const json_t *change;
	size_t i;

	json_array_foreach (value_at(alert, "changes"), i, change)
		evidence_line(cli, i == 0 ? "changed" : "", value_text(change, "words", NULL));
	if (value_text(alert, "closed_at", NULL))
		return;
	print_regions(cli, "seen from", value_at(alert, "regions.failing"));
	print_regions(cli, "works from", value_at(alert, "regions.working"));
	print_regions(cli, "no result", value_at(alert, "regions.pending"));
}

/* "192.0.2.1  1.5 ms", or "*" where nobody answered; nothing behind the end. */
static void add_hop(struct table *t, const json_t *path, size_t i)
{
	const json_t *hop = json_array_get(value_at(path, "hops"), i);
	const char *address = value_text(hop, "address", NULL);

	if (!hop)
		table_add(t, " ");
	else if (!address)
		table_add(t, "*");
	else
		table_printf(t, "%s  %.1f ms", address, (double)value_int(hop, "rtt_us", 0) / 1000);
}

static char *path_heading(const json_t *path, const char *verdict)
{
	int64_t port = value_int(path, "port", 0);
	const char *probe = value_text(path, "probe", "-");

	return port > 0 ? mem_printf("%s: %s (TCP %d)", probe, verdict, (int)port)
			: mem_printf("%s: %s (ICMP)", probe, verdict);
}

void evidence_print_paths(struct cli *cli, const json_t *paths)
{
	static const char *const sides[][2] = {
		{"failing", "DOWN"}, {"also_failing", "DOWN"}, {"passing", "UP"}};
	const json_t *path[ARRAY_LEN(sides)];
	char *heads[ARRAY_LEN(sides)] = {0};
	size_t n = 0, n_hops = 0;

	if (!json_is_object(paths))
		return;
	fputc('\n', cli->out);
	if (value_at(paths, "stop"))
		evidence_line(cli, "traced", "once, at the start of the outage");
	evidence_line(cli, "path", value_text(paths, "words", NULL));
	for (size_t i = 0; i < ARRAY_LEN(sides); i++) {
		if (!json_is_object(path[n] = value_at(paths, sides[i][0])))
			continue;
		size_t length = json_array_size(value_at(path[n], "hops"));
		n_hops = length > n_hops ? length : n_hops;
		heads[n] = path_heading(path[n], sides[i][1]);
		n++;
	}
	if (n_hops > 0) {
		struct table *t = table_new(
			(const char *const[]){">HOP", heads[0], heads[1], heads[2], NULL});
		for (size_t i = 0; i < n_hops; i++) {
			table_printf(t, "%zu", i + 1);
			for (size_t k = 0; k < n; k++)
				add_hop(t, path[k], i);
		}
		table_print(t, cli->out, cli->color, 0);
	}
	for (size_t k = 0; k < n; k++)
		free(heads[k]);
}

static void add_vote(struct table *t, const json_t *vote)
{
	const char *verdict = value_text(vote, "verdict", NULL),
		   *fate = value_text(vote, "fate", NULL);
	const char *why = value_text(vote, "why", NULL), *detail = value_text(vote, "detail", NULL);
	int64_t age_ms = value_int(vote, "age_ms", -1);
	const char *private_to = value_text(vote, "private_to", NULL);
	char text[TEXT_SIZE],
		*name = mem_printf("%s%s%s%s", value_text(vote, "probe", "-"),
			private_to ? " (" : "", private_to ? private_to : "",
			private_to ? ")" : ""),
		*judged = mem_printf("%s%s%s", fate ? fate : "-", why ? ": " : "", why ? why : "");

	table_add(t, name);
	table_add(t, value_text(vote, "region", NULL));
	table_add(t, value_text(vote, "seat", NULL));
	table_add_styled(t, style_of(verdict), verdict);
	table_add(t, age_ms < 0 ? NULL : text_duration(text, age_ms));
	table_add_styled(t, style_of(fate), judged);
	table_add(t, value_text(vote, "reason", NULL));
	table_add(t, detail);
	free(judged);
	free(name);
}

/* Adds a row for the second opinion about VOTE, if it has one. */
static void add_opinion(struct table *t, const json_t *vote)
{
	const char *state = value_text(vote, "second_opinion.state", NULL);
	const char *verdict = text_same(state, "confirms")    ? "down"
			      : text_same(state, "overrules") ? "up"
							      : NULL;

	if (!state)
		return;
	table_add(t, value_text(vote, "second_opinion.probe", NULL));
	table_add(t, value_text(vote, "region", NULL));
	table_add(t, NULL);
	table_add_styled(t, style_of(verdict), verdict);
	table_add(t, NULL);
	table_printf(t, "second opinion: %s", state);
	table_add(t, value_text(vote, "second_opinion.reason", NULL));
	table_add(t, value_text(vote, "second_opinion.detail", NULL));
}

void evidence_print_votes(struct cli *cli, const json_t *votes)
{
	static const char *const headers[] = {
		"PROBE", "REGION", ">SEAT", "VERDICT", ">AGE", "FATE", "REASON", "SAW", NULL};
	struct table *t;
	const json_t *vote;
	size_t i;

	if (json_array_size(votes) == 0)
		return;
	t = table_new(headers);
	json_array_foreach (votes, i, vote) {
		add_vote(t, vote);
		add_opinion(t, vote);
	}
	fputc('\n', cli->out);
	table_print(t, cli->out, cli->color, 0);
}

const char *alert_reason_text(const json_t *alert, const char *fallback)
{
	return value_text(alert, "reason.display", value_text(alert, "reason.text", fallback));
}

char *alert_lasted(const json_t *alert, char text[TEXT_SIZE])
{
	const char *started = value_text(alert, "started_at", value_text(alert, "opened_at", "")),
		   *ended = value_text(alert, "ended_at", value_text(alert, "closed_at", NULL));
	int64_t from, to = clock_wall_ms();

	if (time_parse(started, &from) == -1 || (ended && time_parse(ended, &to) == -1))
		snprintf(text, TEXT_SIZE, "-");
	else
		text_duration(text, to > from ? to - from : 0);
	return text;
}

void evidence_warn_of_redirect(struct cli *cli, const json_t *explanation)
{
	const char *words = redirect_notice_words(explanation);

	(void)fflush(cli->out);
	if (words)
		cli_note(cli, "quorate: warning: %s", words);
}
