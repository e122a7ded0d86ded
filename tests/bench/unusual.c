// SPDX-License-Identifier: MIT
/*
 * How often alert.unusual warns needlessly on real network paths, and how many slowdowns it finds: `make bench T=unusual DATA=DIR`.
 * DIR has one file NAME.csv for each path, with lines "TIME;MILLISECONDS;…"; docs/benchmarks.md names the data set.
 *
 * The code is that of the coordinator: roll-ups and their percentiles, the limits, the voters, the quorum and the alert. Each seat
 * of a monitor is one path. Every alert on the unchanged paths counts as needless, even if the paths really were slower.
 */
#include "coordinator/core/availability/rehearsal.h"
#include "coordinator/core/rule.h"
#include "coordinator/explain/usual_times.h"
#include "coordinator/store/history_steps.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"
#include "tests/prop/rng.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define PATHS_MAX  256
#define MONITORS   2000
#define SLOWDOWNS  5000
#define FASTEST_US 20000
#define LEARNED_MS (3 * DAY_MS) /* a path has limits from its fourth day on */
#define YEAR_MS    (365.25 * (double)DAY_MS)

struct path {
	struct rehearsal_vote *votes; /* with their limits */
	size_t n;
};

/* How the seats of a monitor are chosen. */
enum choice {
	INDEPENDENT, /* different paths, moved by whole days so that they begin together */
	SAME_DATES,  /* different paths at their real times, so that common events coincide */
	TWO_ALIKE    /* as INDEPENDENT, but the first two seats have the same path */
};

struct seating {
	int n;
	const struct path *path[SEATS_MAX];
	int64_t shift_ms[SEATS_MAX];
	int64_t from_ms, to_ms; /* all seats have results and limits */
};

static struct path paths[PATHS_MAX];
static size_t n_paths;
static struct monitor monitor;
static struct rng rng;

/* ---- the paths */

static bool parse_line(const char *line, int64_t *at_ms, double *rtt_ms)
{
	const char *value = strchr(line, ';');
	struct tm t = {0};

	if (!value || (!strptime(line, "%Y-%m-%d %H:%M:%S", &t) &&
			      (t = (struct tm){0}, !strptime(line, "%d/%m/%Y %H:%M", &t))))
		return false;
	*at_ms = (int64_t)timegm(&t) * 1000;
	*rtt_ms = strtod(value + 1, NULL);
	return true;
}

/* A negative time is a lost packet, which is a failed check. */
static void read_path(const char *name, struct path *p)
{
	FILE *f = fopen(name, "r");
	char line[256];
	int64_t at_ms;
	double rtt_ms;

	while (f && fgets(line, sizeof(line), f)) {
		if (!parse_line(line, &at_ms, &rtt_ms) ||
			(p->n > 0 && at_ms <= p->votes[p->n - 1].ended_at_ms))
			continue;
		if (p->n % 1024 == 0)
			p->votes = mem_resize(p->votes, p->n + 1024, sizeof(*p->votes));
		p->votes[p->n++] = (struct rehearsal_vote){.started_at_ms = at_ms,
			.ended_at_ms = at_ms,
			.verdict = rtt_ms > 0 ? VERDICT_UP : VERDICT_DOWN,
			.reason = rtt_ms > 0 ? REASON_OK : REASON_L3_LOSS,
			.sample.response_us = rtt_ms > 0 ? (int64_t)(rtt_ms * 1000) : UNSET};
	}
	if (f)
		fclose(f);
}

/* Without most of the distance, the noise of the path weighs more. */
static void shorten(struct path *p)
{
	int64_t least_us = INT64_MAX;

	for (size_t i = 0; i < p->n; i++)
		if (p->votes[i].verdict == VERDICT_UP && p->votes[i].sample.response_us < least_us)
			least_us = p->votes[i].sample.response_us;
	for (size_t i = 0; i < p->n; i++)
		if (p->votes[i].verdict == VERDICT_UP)
			p->votes[i].sample.response_us += FASTEST_US - least_us;
}

static json_t *usual_times(const struct path *p, const struct unusual_span *span)
{
	const struct history_filter filter = {.from_wall_s = span->from_wall_s,
		.to_wall_s = span->to_wall_s,
		.step_s = HOUR_S,
		.usual = true};
	struct history h;

	history_init(&h, &filter);
	for (size_t i = 0; i < p->n; i++) {
		const struct rehearsal_vote *v = &p->votes[i];
		struct rollup one = {0};

		rollup_add(&one, &(struct rollup_facts){.verdict = v->verdict,
					 .phase_us = {v->sample.response_us, -1, -1, -1, -1, -1}});
		history_add(&h, "path", v->started_at_ms / 1000, &one);
		rollup_clear(&one);
	}
	json_t *list = history_list(&h);
	history_steps_clear(&h);
	return list;
}

static void set_limits(struct path *p)
{
	for (size_t i = 0; i < p->n;) {
		struct unusual_span span = unusual_span_at(&monitor, p->votes[i].ended_at_ms);
		json_t *times = usual_times(p, &span);

		for (; i < p->n && p->votes[i].ended_at_ms < span.valid_until_wall_ms; i++)
			usual_times_set_limit(&p->votes[i], &monitor.alert.unusual, times, "path");
		json_decref(times);
	}
}

/* ---- monitors */

static bool try_seating(struct seating *s, enum choice choice)
{
	s->from_ms = 0;
	s->to_ms = INT64_MAX;
	for (int i = 0; i < s->n; i++) {
		const struct path *p = &paths[rng_below(&rng, (int)n_paths)];

		for (int k = 0; k < i; k++)
			if (s->path[k] == p)
				return false;
		s->path[i] = p = choice == TWO_ALIKE && i == 1 ? s->path[0] : p;
		int64_t first_day_ms = p->votes[0].ended_at_ms / DAY_MS * DAY_MS;
		s->shift_ms[i] = choice == SAME_DATES ? 0 : DAY_MS - first_day_ms;
		int64_t from_ms = first_day_ms + LEARNED_MS + HOUR_MS + s->shift_ms[i],
			to_ms = p->votes[p->n - 1].ended_at_ms + s->shift_ms[i];
		s->from_ms = from_ms > s->from_ms ? from_ms : s->from_ms;
		s->to_ms = to_ms < s->to_ms ? to_ms : s->to_ms;
	}
	return s->to_ms - s->from_ms >= DAY_MS;
}

static struct seating choose(int seats, enum choice choice)
{
	struct seating s = {.n = seats};

	for (int tries = 0; !try_seating(&s, choice); tries++) {
		if (tries == 1000000) {
			fprintf(stderr, "no %d paths have five days in common\n", seats);
			exit(1);
		}
	}
	return s;
}

static int by_end(const void *a, const void *b)
{
	const struct rehearsal_vote *x = a, *y = b;

	return x->ended_at_ms != y->ended_at_ms ? (x->ended_at_ms > y->ended_at_ms ? 1 : -1)
						: x->seat - y->seat;
}

struct found {
	int alerts;
	int64_t first_at_ms;
};

static void take_alert(void *arg, const struct rehearsal_alert *alert)
{
	struct found *found = arg;

	if (alert->kind == ALERT_SLOW && found->alerts++ == 0)
		found->first_at_ms = alert->opened_at_ms;
}

/* The index of the first vote of SEAT at AT_MS or later. */
static size_t index_at(const struct seating *s, int seat, int64_t at_ms)
{
	size_t low = 0, high = s->path[seat]->n;

	while (low < high) {
		size_t middle = (low + high) / 2;

		if (s->path[seat]->votes[middle].ended_at_ms + s->shift_ms[seat] < at_ms)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Plays the time between from_ms and to_ms of S, with all response times multiplied by TIMES. */
static struct found play(const struct seating *s, int times)
{
	struct rehearsal_vote *votes;
	struct found found = {0};
	struct watch_rule rule;
	size_t n = 0, room = 0;

	for (int seat = 0; seat < s->n; seat++)
		room += index_at(s, seat, s->to_ms) - index_at(s, seat, s->from_ms);
	votes = mem_array(room + 1, sizeof(*votes));
	for (int seat = 0; seat < s->n; seat++) {
		size_t end = index_at(s, seat, s->to_ms);

		for (size_t i = index_at(s, seat, s->from_ms); i < end; i++) {
			votes[n] = s->path[seat]->votes[i];
			votes[n].started_at_ms = votes[n].ended_at_ms += s->shift_ms[seat];
			votes[n].sample.response_us *= times;
			votes[n].key = (uint32_t)seat + 1;
			votes[n++].seat = seat;
		}
	}
	qsort(votes, n, sizeof(*votes), by_end);
	rule_of(&monitor, s->n, &rule);
	rehearsal_play(&rule, 1, votes, n, s->to_ms, take_alert, &found);
	free(votes);
	return found;
}

/* ---- the figures */

static void print_needless(int seats, enum choice choice)
{
	double years = 0;
	int alerts = 0;

	for (int i = 0; i < MONITORS; i++) {
		struct seating s = choose(seats, choice);

		alerts += play(&s, 1).alerts;
		years += (double)(s.to_ms - s.from_ms) / YEAR_MS;
	}
	printf(" %.2f (%d in %.0f years) |", alerts / years, alerts, years);
}

/* All seats are slower for an hour. The column has the share of such hours with an alert, and the median delay of these alerts. */
static void print_found(int seats, enum choice choice, int times)
{
	int by_minute[61] = {0}, found = 0, minute = 0;

	for (int i = 0; i < SLOWDOWNS; i++) {
		struct seating s = choose(seats, choice);

		s.from_ms += rng_ms(&rng, s.to_ms - s.from_ms - HOUR_MS);
		s.to_ms = s.from_ms + HOUR_MS;
		struct found f = play(&s, times);
		if (f.alerts > 0) {
			found++;
			by_minute[(f.first_at_ms - s.from_ms + MINUTE_MS / 2) / MINUTE_MS]++;
		}
	}
	for (int seen = by_minute[0]; 2 * seen < found;)
		seen += by_minute[++minute];
	printf(" %.1f %%, %d min |", 100.0 * found / SLOWDOWNS, minute);
}

static void print_table(const char *title)
{
	static const struct {
		const char *name;
		int seats;
		enum choice choice;
	} rows[] = {
		{"one probe", 1, INDEPENDENT},
		{"2 of 3", 3, INDEPENDENT},
		{"2 of 3, same dates", 3, SAME_DATES},
		{"2 of 3, two on one path", 3, TWO_ALIKE},
		{"3 of 5", 5, INDEPENDENT},
	};

	for (size_t i = 0; i < n_paths; i++)
		set_limits(&paths[i]);
	printf("\n| %s | needless warnings a year | threefold found | twofold found |\n|---|---|---|---|\n",
		title);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		rng = (struct rng){1};
		printf("| %s |", rows[i].name);
		print_needless(rows[i].seats, rows[i].choice);
		print_found(rows[i].seats, rows[i].choice, 3);
		print_found(rows[i].seats, rows[i].choice, 2);
		printf("\n");
		fflush(stdout);
	}
}

static void read_paths(const char *folder)
{
	char *pattern = mem_printf("%s/*.csv", folder);
	glob_t names = {0};
	double days = 0;

	(void)glob(pattern, 0, NULL, &names);
	for (size_t i = 0; i < names.gl_pathc && n_paths < PATHS_MAX; i++) {
		struct path *p = &paths[n_paths];

		read_path(names.gl_pathv[i], p);
		if (p->n == 0)
			continue;
		days += (double)(p->votes[p->n - 1].ended_at_ms - p->votes[0].ended_at_ms) / DAY_MS;
		n_paths++;
	}
	printf("%zu paths in %s, %.0f days in all\n", n_paths, pattern, days);
	globfree(&names);
	free(pattern);
}

int main(int argc, char **argv)
{
	json_t *in = json_pack("{s:s, s:s, s:s, s:{s:{}}}", "name", "paths", "ping", "example.net",
		"interval", "4m", "alert", "unusual");

	ensure(monitor_decode(in, SCHEMA_STRICT, "", &monitor, &(struct problems){0}) == 0);
	json_decref(in);
	if (argc == 2)
		read_paths(argv[1]);
	if (n_paths == 0) {
		fprintf(stderr, "usage: %s DIRECTORY, with files NAME.csv of round-trip times\n",
			argv[0]);
		return 2;
	}
	print_table("as recorded");
	for (size_t i = 0; i < n_paths; i++)
		shorten(&paths[i]);
	print_table("shortened to 20 ms");
	return 0;
}
