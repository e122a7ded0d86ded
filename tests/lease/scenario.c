// SPDX-License-Identifier: MIT
#include "tests/lease/scenario.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define EVENTS_MAX  32
#define EXPECTS_MAX 16
#define WORDS_MAX   8
#define LINE_SIZE   200

struct scenario {
	const char *path;
	int line;
	struct world_setup setup;
	struct event event[EVENTS_MAX];
	int n_expects;
	struct expect {
		int line, n;
		char text[LINE_SIZE], *word[WORDS_MAX];
	} expect[EXPECTS_MAX];
};

static void fail(const struct scenario *s, int line, const char *why, const char *word)
{
	fprintf(stderr, "%s:%d: %s%s%s\n", s->path, line, why, word ? ": " : "", word ? word : "");
	exit(2);
}

static int split(char *line, char *word[WORDS_MAX])
{
	int n = 0;

	line[strcspn(line, "#\n")] = '\0';
	for (char *w = strtok(line, " \t"); w && n < WORDS_MAX; w = strtok(NULL, " \t"))
		word[n++] = w;
	return n;
}

/* "20s", "500ms", "-2h" */
static int64_t duration(const struct scenario *s, const char *word)
{
	static const struct {
		const char *unit;
		int64_t ms;
	} units[] = {{"ms", 1}, {"s", 1000}, {"m", 60000}, {"h", 3600000}};
	char *end;
	double n = strtod(word, &end);

	for (size_t i = 0; i < ARRAY_LEN(units); i++)
		if (end != word && strcmp(end, units[i].unit) == 0)
			return (int64_t)(n * (double)units[i].ms);
	fail(s, s->line, "expected a duration, for example 20s", word);
	return 0;
}

/* "at TIME a|database FAULT for DURATION" */
static void read_event(struct scenario *s, char **word, int n)
{
	struct event *e = &s->event[s->setup.n_plan++];
	int fault = 0;

	if (n != 6 || strcmp(word[4], "for") != 0 || s->setup.n_plan > EVENTS_MAX)
		fail(s, s->line, "expected: at TIME WHO FAULT for DURATION", NULL);
	while (fault < FAULT_COUNT && strcmp(fault_names[fault], word[3]) != 0)
		fault++;
	if (fault == FAULT_COUNT || (fault > FAULT_CLOCK) != (strcmp(word[2], "database") == 0))
		fail(s, s->line, "no fault of this kind there", word[3]);
	*e = (struct event){duration(s, word[1]), duration(s, word[5]), (enum fault)fault,
		fault > FAULT_CLOCK ? 0 : word[2][0] - 'a'};
}

static void read_line(struct scenario *s, char *line)
{
	struct expect *x = &s->expect[s->n_expects];
	char *word[WORDS_MAX];
	int n;

	snprintf(x->text, sizeof(x->text), "%s", line);
	n = split(line, word);
	if (n == 0)
		return;
	if (strcmp(word[0], "coordinators") == 0 && n == 2) {
		s->setup.places = atoi(word[1]);
	} else if (strcmp(word[0], "at") == 0) {
		read_event(s, word, n);
	} else if (strcmp(word[0], "end") == 0 && n == 2) {
		s->setup.end_ms = duration(s, word[1]);
	} else if (strcmp(word[0], "expect") == 0 && s->n_expects < EXPECTS_MAX - 1) {
		x->line = s->line;
		x->n = split(x->text, x->word);
		s->n_expects++;
	} else {
		fail(s, s->line, "unknown statement", word[0]);
	}
}

/* Whether the expectation X holds. FOUND gets what was found instead. */
static bool holds(const struct scenario *s, const struct expect *x, const struct world_result *r,
	int64_t *found)
{
	char *const *word = x->word;
	int place = x->n == 4 ? word[1][0] - 'a' : 0;

	if (x->n == 4 && strcmp(word[1], "taken") == 0)
		return (*found = r->longest_ms) > 0 && *found <= duration(s, word[3]);
	if (x->n == 3 && strcmp(word[1], "replaced") == 0)
		return (*found = r->replaced) == atoi(word[2]);
	if (x->n != 4 || word[1][1] || place < 0 || place >= s->setup.places)
		fail(s, x->line, "unknown expectation", word[1]);
	if (strcmp(word[2], "starts") == 0)
		return (*found = r->starts[place]) == atoi(word[3]);
	if (strcmp(word[2], "owns") != 0)
		fail(s, x->line, "unknown expectation", word[2]);
	*found = r->owns[place];
	return *found == atoi(word[3]);
}

static bool judge(const struct scenario *s, const struct world_result *r)
{
	bool well = !r->broken[0];

	if (!well)
		printf("%s: %s\n", s->path, r->broken);
	for (int i = 0; i < s->n_expects; i++) {
		int64_t found = 0;
		if (holds(s, &s->expect[i], r, &found))
			continue;
		printf("%s:%d: found %lld\n", s->path, s->expect[i].line, (long long)found);
		well = false;
	}
	return well;
}

bool scenario_play(const char *path)
{
	struct scenario s = {.path = path, .setup = {.places = 2, .seed = 1}};
	struct world_result r;
	char line[LINE_SIZE];
	FILE *f = fopen(path, "re");

	if (!f)
		fail(&s, 0, "cannot be read", NULL);
	while (fgets(line, sizeof(line), f)) {
		s.line++;
		read_line(&s, line);
	}
	fclose(f);
	s.setup.plan = s.event;
	for (s.setup.seed = 1; s.setup.seed <= 20; s.setup.seed++) {
		world_run(&s.setup, &r);
		if (!judge(&s, &r))
			return false;
	}
	return true;
}
