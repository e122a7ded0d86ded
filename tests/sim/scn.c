// SPDX-License-Identifier: MIT
/* Reads scenarios: one statement a line, '#' begins a comment. An unknown word is an error with its
 * place. */
#include "tests/sim/scn_reader.h"

#include "proto/base/mem.h"
#include "quorate/limits.h"
#include "quorate/verdict.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* up | down REASON (the part after the dot: refused, timeout …) | slow warning|critical */
static struct scn_view now_and_then(struct reader *r, struct scn_view view)
{
	view.is_inverted = reader_accept(r, "except");
	if (view.is_inverted)
		reader_need(r, "one");
	if (view.is_inverted || reader_accept(r, "one")) {
		reader_need(r, "in");
		view.every = reader_number(r);
		view.in_turn = reader_accept(r, "round-robin");
	} else if (reader_accept(r, "above")) {
		reader_need(r, "one");
		reader_need(r, "per");
		view.limit_ms = reader_duration(r);
	} else if (reader_accept(r, "beyond")) {
		view.per_minute = reader_number(r);
		reader_need(r, "a");
		reader_need(r, "minute");
	}
	return view;
}

static struct scn_view view(struct reader *r)
{
	static const struct {
		const char *word;
		int reason;
		bool hangs;
		int status;
	} reasons[] = {
		{"refused", REASON_TCP_REFUSED, false, 0},
		{"status", REASON_HTTP_STATUS, false, 503},
		{"404", REASON_HTTP_STATUS, false, 404},
		{"403", REASON_HTTP_STATUS, false, 403},
		{"429", REASON_HTTP_STATUS, false, 429},
		{"nxdomain", REASON_DNS_NXDOMAIN, false, 0},
		{"timeout", REASON_HTTP_TIMEOUT, true, 0},
	};
	const char *word = reader_next(r);

	if (strcmp(word, "up") == 0)
		return (struct scn_view){.verdict = VERDICT_UP, .reason = REASON_OK};
	if (strcmp(word, "redirects") == 0)
		return (struct scn_view){
			.verdict = VERDICT_UP, .reason = REASON_OK, .redirects = true};
	if (strcmp(word, "unchecked") == 0)
		return (struct scn_view){
			.verdict = VERDICT_NONE, .reason = REASON_INTERNAL_RESOURCES};
	if (strcmp(word, "slow") == 0 || strcmp(word, "paints_late") == 0)
		return (struct scn_view){.verdict = VERDICT_WARNING,
			.reason = strcmp(word, "slow") == 0 ? REASON_SLOW_RESPONSE
							    : REASON_SLOW_PAINT,
			.slow = reader_one_of(r, severity_names, reader_next(r))};
	if (strcmp(word, "down") != 0)
		reader_fail(r, "unknown word '%s'", word);
	word = r->i < r->n ? reader_next(r) : "refused";
	for (size_t i = 0; i < ARRAY_LEN(reasons); i++)
		if (strcmp(word, reasons[i].word) == 0)
			return now_and_then(r, (struct scn_view){.verdict = VERDICT_DOWN,
						       .reason = reasons[i].reason,
						       .status = reasons[i].status,
						       .hangs = reasons[i].hangs});
	reader_fail(r, "unknown reason '%s'", word);
	return (struct scn_view){0};
}

/* ---- the world */

static void read_probes(struct reader *r)
{
	r->s->probes = r->s->regions = reader_number(r);
	if (reader_accept(r, "in"))
		r->s->regions = reader_number(r);
	reader_need(r, "regions");
	if (r->s->probes > SCN_PROBES_MAX || r->s->regions < 1)
		reader_fail(r, "1 to %d probes", SCN_PROBES_MAX);
}

static void read_place(struct reader *r, bool is_there[SCN_PROBES_MAX])
{
	while (!r->failed && r->i < r->n) {
		int probe = reader_number(r);
		if (probe < 1 || probe > r->s->probes)
			reader_fail(r, "probes are 1 to %d", r->s->probes);
		else
			is_there[probe - 1] = true;
	}
}

/* Sets the member at PATH, such as "alert.flapping.window". VALUE is taken. */
static void set_option(json_t *object, const char *path, json_t *value)
{
	for (const char *dot; (dot = strchr(path, '.')); path = dot + 1) {
		size_t length = (size_t)(dot - path);
		if (!json_object_getn(object, path, length))
			json_object_setn_new(object, path, length, json_object());
		object = json_object_getn(object, path, length);
	}
	json_object_set_new(object, path, value);
}

/* The coordinator validates it. */
static json_t *value(struct reader *r)
{
	const char *word = reader_next(r);

	return word[strspn(word, "0123456789")] ? json_string(word) : json_integer(atoi(word));
}

static bool read_plain_option(struct reader *r, json_t *options)
{
	static const struct {
		const char *word, *path[3]; /* one for each value that follows */
	} plain[] = {
		{"interval", {"interval"}},
		{"timeout", {"timeout"}},
		{"after", {"alert.after"}},
		{"recovered_after", {"alert.recovered_after"}},
		{"wake_after", {"alert.wake_after"}},
		{"flapping", {"alert.flapping.changes", "alert.flapping.window"}},
		{"gap", {"quorum.gap"}},
		{"rounds", {"quorum.rounds"}},
		{"seats", {"quorum.seats"}},
		{"per_seat", {"quorum.per_seat"}},
		{"down", {"quorum.down"}},
		{"up", {"quorum.up"}},
		{"dispute", {"quorum.dispute"}},
		{"undetermined_after", {"quorum.undetermined_after"}},
		{"failures", {"expect.failures.window", "expect.failures.warning",
				     "expect.failures.critical"}},
	};

	for (size_t i = 0; i < ARRAY_LEN(plain); i++) {
		if (!reader_accept(r, plain[i].word))
			continue;
		for (size_t k = 0; k < ARRAY_LEN(plain[i].path) && plain[i].path[k]; k++)
			set_option(options, plain[i].path[k], value(r));
		return true;
	}
	return false;
}

static void read_hosts(struct reader *r, struct scn_monitor *m)
{
	json_t *others = json_array();

	m->hosts = reader_number(r);
	for (int i = 2; i <= m->hosts; i++)
		json_array_append_new(others, json_sprintf("host%d.example", i));
	set_option(m->options, "request.other_hosts", others);
}

static void read_option(struct reader *r, struct scn_monitor *m)
{
	if (reader_accept(r, "slow_is_down"))
		set_option(m->options, "expect.response_time.counts_as", json_string("down"));
	else if (reader_accept(r, "second_opinion"))
		set_option(m->options, "quorum.second_opinion", json_true());
	else if (reader_accept(r, "no_second_opinion"))
		set_option(m->options, "quorum.second_opinion", json_false());
	else if (reader_accept(r, "parent"))
		json_array_append_new(json_object_get(m->options, "parents"), value(r));
	else if (reader_accept(r, "organization")) {
		int n = reader_number(r);
		if (n != 1)
			set_option(m->options, "organization", json_sprintf("customer%d", n));
	} else if (reader_accept(r, "canary"))
		set_option(m->options, "labels", json_pack("{s:s}", "quorate.canary", "true"));
	else if (reader_accept(r, "port"))
		m->port = reader_number(r);
	else if (reader_accept(r, "hosts"))
		read_hosts(r, m);
	else if (reader_accept(r, "domain"))
		snprintf(m->domain, sizeof(m->domain), "%s", reader_next(r));
	else if (reader_accept(r, "network"))
		m->network = reader_number(r);
	else if (reader_accept(r, "same_seats"))
		m->same_seats = true;
	else if (!read_plain_option(r, m->options))
		reader_fail(r, "unknown word '%s'", reader_next(r));
}

/* monitor NAME options | monitors N options (m1 … mN) */
static void read_monitors(struct reader *r, bool many)
{
	struct scn_monitor m = {.options = json_pack("{s:[], s:{s:s}, s:{s:{s:s, s:s}}}", "parents",
					"quorum", "domain", "region", "expect", "response_time",
					"warning", "200ms", "critical", "500ms")};
	int n = many ? reader_number(r) : 1;
	const char *name = many ? "" : reader_next(r);

	while (r->i < r->n && !r->failed)
		read_option(r, &m);
	for (int i = 0; i < n && !r->failed; i++) {
		if (r->s->n_monitors == SCN_MONITORS_MAX) {
			reader_fail(r, "at most %d monitors", SCN_MONITORS_MAX);
			break;
		}
		if (many)
			snprintf(m.name, sizeof(m.name), "m%d", i + 1);
		else
			snprintf(m.name, sizeof(m.name), "%s", name);
		r->s->monitor[r->s->n_monitors++] = m;
		json_incref(m.options);
	}
	json_decref(m.options);
}

/* ---- what happens */

/* ahead|back D */
static int64_t jump(struct reader *r)
{
	bool back = reader_accept(r, "back");

	if (!back)
		reader_need(r, "ahead");
	return back ? -reader_duration(r) : reader_duration(r);
}

static void read_at_probe(struct reader *r, struct scn_step *step)
{
	static const char *const words[] = {"sees", "lies", "flaps", "honest", "cut", "back",
		"stop", "cont", "blind", "sighted", "excluded", "included", "deaf", "hears", "link",
		"clock", "busy", "idle", "fails", "passes", NULL};
	static const enum scn_what whats[] = {AT_SIGHT, AT_LIES, AT_FLAPS, AT_HONEST, AT_CUT,
		AT_BACK, AT_STOP, AT_CONT, AT_BLIND, AT_SIGHTED, AT_EXCLUDED, AT_INCLUDED, AT_DEAF,
		AT_HEARS, AT_LINK, AT_CLOCK, AT_BUSY, AT_IDLE, AT_FAILS, AT_PASSES};

	step->probe = reader_probe(r);
	step->what = whats[reader_one_of(r, words, reader_next(r))];
	if (step->what == AT_LIES)
		step->view = view(r);
	if (step->what == AT_LINK)
		step->duration_ms = reader_duration(r);
	if (step->what == AT_CLOCK)
		step->duration_ms = jump(r);
	if (step->what != AT_SIGHT)
		return;
	step->monitor = reader_monitor(r);
	if (reader_accept(r, "again"))
		step->what = AT_INSIGHT;
	else
		step->view = view(r);
}

static void read_at(struct reader *r)
{
	static const char *const words[] = {"target", "probe", "coordinator", "monitor",
		"maintenance", "voter", "spare", "quorate", "api", "inbox", "job", "channels",
		"customer", "press", NULL};
	struct scn_step *step = &r->s->step[r->s->n_steps++];

	if (r->s->n_steps == SCN_STEPS_MAX)
		reader_fail(r, "too many steps");
	*step = (struct scn_step){
		.at_ms = reader_duration(r), .probe = SCN_ALL, .monitor = SCN_ALL};
	if (step->at_ms < r->last_at_ms)
		reader_fail(r, "steps must be in the order of time");
	r->last_at_ms = step->at_ms;
	switch (reader_one_of(r, words, reader_next(r))) {
	case 0:
		step->what = AT_TARGET;
		step->monitor = reader_monitor(r);
		step->host = reader_accept(r, "host") ? reader_number(r) : 0;
		if (step->host > HOST_LIST_MAX)
			reader_fail(r, "hosts are 1 to %d", HOST_LIST_MAX);
		step->view = view(r);
		break;
	case 1:
		read_at_probe(r, step);
		break;
	case 2:
		step->what = reader_accept(r, "hold") ? AT_HOLD : AT_RESTART;
		if (step->what == AT_RESTART)
			reader_need(r, "restart");
		if (step->what == AT_HOLD || reader_accept(r, "for"))
			step->duration_ms = reader_duration(r);
		if (step->what == AT_HOLD && step->duration_ms != SCN_HOLD_MS)
			reader_fail(r, "the coordinator holds for %d s", SCN_HOLD_MS / 1000);
		break;
	case 3:
		step->what = AT_REVISE;
		step->monitor = reader_monitor(r);
		reader_need(r, "revise");
		break;
	case 4:
		step->what = AT_MAINTENANCE;
		step->monitor = reader_monitor(r);
		reader_need(r, "for");
		step->duration_ms = reader_duration(r);
		break;
	case 5:
		step->role = ROLE_VOTER;
		read_at_probe(r, step);
		break;
	case 6:
		step->role = ROLE_SPARE;
		read_at_probe(r, step);
		break;
	case 7:
		step->what = AT_COMMAND;
		step->words = reader_words(r, 1, WORDS_MAX);
		break;
	case 8:
		step->what = AT_REQUEST;
		step->words = reader_words(r, 2, 3);
		break;
	case 9:
		step->what = AT_INBOX;
		step->words = reader_words(r, 1, 1);
		break;
	case 10:
		step->what = AT_JOB;
		step->words = reader_words(r, 2, 2);
		break;
	case 11:
		step->what = reader_accept(r, "fail")  ? AT_CHANNELS_FAIL
			     : reader_accept(r, "err") ? AT_CHANNELS_ERR
						       : AT_CHANNELS_WORK;
		if (step->what == AT_CHANNELS_WORK)
			reader_need(r, "work");
		break;
	case 12:
		step->what = AT_CUSTOMER;
		step->words = reader_words(r, 2, 3);
		break;
	case 13:
		step->what = AT_PRESS;
		step->words = reader_words(r, 2, 2);
		break;
	}
}

/* ---- lines */

static void read_line(struct reader *r, const char *text)
{
	static const char *const words[] = {"probes", "monitor", "monitors", "latency", "at",
		"expect", "end", "provider", "host", "webhook", NULL};

	switch (reader_one_of(r, words, reader_next(r))) {
	case 0:
		read_probes(r);
		break;
	case 1:
		read_monitors(r, false);
		break;
	case 2:
		read_monitors(r, true);
		break;
	case 3:
		r->s->latency_ms = reader_duration(r);
		break;
	case 4:
		read_at(r);
		break;
	case 5:
		scn_read_expect(r, text);
		break;
	case 6:
		r->s->end_ms = reader_duration(r);
		break;
	case 7:
		read_place(r, r->s->at_provider);
		break;
	case 8:
		read_place(r, r->s->on_host);
		break;
	case 9:
		r->s->has_webhook = true;
		break;
	}
	if (!r->failed && r->i < r->n)
		reader_fail(r, "unknown word '%s'", r->word[r->i]);
}

static void split(struct reader *r, char *line)
{
	char *rest = line;

	line[strcspn(line, "#\n")] = 0;
	r->n = r->i = 0;
	while (rest) {
		bool is_quoted = *rest == '"';
		rest += is_quoted;
		char *word = strsep(&rest, is_quoted ? "\"" : " \t");
		if (is_quoted && !rest)
			reader_fail(r, "the closing quote is missing");
		if (*word && r->n == WORDS_MAX)
			reader_fail(r, "at most %d words", WORDS_MAX);
		else if (*word)
			r->word[r->n++] = word;
	}
	r->word[r->n] = NULL;
}

int scn_read(const char *file, struct scn *out)
{
	struct reader r = {.s = out};
	FILE *in = fopen(file, "r");
	char line[SCN_LINE_SIZE], text[SCN_LINE_SIZE];

	*out = (struct scn){.file = file, .latency_ms = 80};
	if (!in) {
		perror(file);
		return -1;
	}
	while (!r.failed && fgets(line, sizeof(line), in)) {
		r.line++;
		snprintf(text, sizeof(text), "%.*s", (int)strcspn(line, "#\n"), line);
		split(&r, line);
		if (r.n > 0)
			read_line(&r, text);
	}
	fclose(in);
	if (!r.failed && (out->probes == 0 || out->n_monitors == 0 || out->n_expects == 0))
		reader_fail(&r, "a scenario has probes, monitors and expectations");
	if (out->end_ms == 0)
		out->end_ms = r.last_at_ms + 600000;
	return r.failed ? -1 : 0;
}

void scn_clear(struct scn *s)
{
	for (int i = 0; i < s->n_monitors; i++)
		json_decref(s->monitor[i].options);
	for (int i = 0; i < s->n_steps; i++)
		json_decref(s->step[i].words);
	for (int i = 0; i < s->n_expects; i++) {
		json_decref(s->expect[i].words);
		free(s->expect[i].by);
	}
}
