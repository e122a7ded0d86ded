// SPDX-License-Identifier: MIT
/* Reads the records, and makes the two worlds of them. */
#include "tests/outages/outages.h"

#include <errno.h>
#include <math.h>
#include <string.h>

#define LATENCY_MS 80
/* Restored outages can precede the first record, and the core needs positive times. */
#define EPOCH_MS (10 * DAY_MS)
/* Upptime misses most outages that are shorter than this. */
#define SHORT_MS    (20 * MINUTE_MS)
#define SHORTEST_MS 10000
#define SCATTER_MS  (12 * HOUR_MS)
#define RUN_MS      (5 * MINUTE_MS) /* records within this time are from one run of Upptime */

/* ---- lists */

static void *with_room(void *items, size_t n, size_t item_bytes)
{
	if (n & (n - 1)) /* a list doubles at each power of two */
		return items;
	items = realloc(items, (n ? 2 * n : 1) * item_bytes);
	if (!items)
		abort();
	return items;
}

void spans_add(struct spans *list, struct span one)
{
	list->item = with_room(list->item, list->n, sizeof(one));
	list->item[list->n++] = one;
}

static int by_start(const void *a, const void *b)
{
	const struct span *x = a, *y = b;

	return (x->from_ms > y->from_ms) - (x->from_ms < y->from_ms);
}

void spans_sort(struct spans *list)
{
	if (list->n > 0)
		qsort(list->item, list->n, sizeof(*list->item), by_start);
}

void spans_clear(struct spans *list)
{
	free(list->item);
	*list = (struct spans){0};
}

/* Sorts the faults, and joins those that overlap. */
static void join(struct spans *list)
{
	size_t n = 0;

	spans_sort(list);
	for (size_t i = 0; i < list->n; i++)
		if (n == 0 || list->item[i].from_ms > list->item[n - 1].to_ms)
			list->item[n++] = list->item[i];
		else if (list->item[i].to_ms > list->item[n - 1].to_ms)
			list->item[n - 1].to_ms = list->item[i].to_ms;
	list->n = n;
}

/* ---- the records */

/* Reads the N numbers that follow WORD. Further columns are ignored. */
static bool read_row(const char *line, const char *word, int64_t *numbers, int n)
{
	if (strncmp(line, word, strlen(word)) != 0)
		return false;
	line += strlen(word);
	for (int i = 0; i < n; i++) {
		char *end;
		if (*line != ',')
			return false;
		numbers[i] = strtoll(line + 1, &end, 10);
		if (end == line + 1 || numbers[i] < 0 || numbers[i] > INT32_MAX)
			return false;
		line = end;
	}
	return true;
}

static bool take_row(struct sites *sites, const char *line)
{
	int64_t v[5];

	if (read_row(line, "site", v, 4)) {
		sites->item = with_room(sites->item, sites->n, sizeof(*sites->item));
		sites->item[sites->n++] =
			(struct site){.owner = (int)v[0], .observed_ms = v[3] * DAY_MS};
		return true;
	}
	if (sites->n == 0 || !read_row(line, "down", v, 5))
		return false;
	int64_t from_ms = EPOCH_MS + v[2] * 1000;
	int status = v[4] == STATUS_OK ? 500 : (int)v[4]; /* with 200, the content was wrong */
	spans_add(&sites->item[sites->n - 1].recorded,
		(struct span){from_ms, from_ms + v[3] * 1000, status});
	return true;
}

bool world_read(const char *path, struct sites *sites)
{
	FILE *file = fopen(path, "re");
	char line[256];
	int number = 0;
	bool ok = true;

	if (!file) {
		fprintf(stderr, "%s: %s\n", path, strerror(errno));
		return false;
	}
	for (; ok && fgets(line, sizeof(line), file); number++)
		ok = take_row(sites, line);
	(void)fclose(file);
	if (!ok || sites->n == 0)
		fprintf(stderr,
			"%s:%d: expected a row 'site' or 'down', as extract.py writes them\n", path,
			number);
	return ok && sites->n > 0;
}

/* ---- the worlds */

void world_as_recorded(struct sites *sites)
{
	for (struct site *s = sites->item; s < sites->item + sites->n; s++) {
		spans_clear(&s->everywhere);
		spans_clear(&s->local);
		for (size_t i = 0; i < s->recorded.n; i++)
			spans_add(&s->everywhere, s->recorded.item[i]);
		join(&s->everywhere);
	}
}

static double count_longer(const struct sites *sites, int64_t least_ms)
{
	double n = 0;

	for (const struct site *s = sites->item; s < sites->item + sites->n; s++)
		for (size_t i = 0; i < s->recorded.n; i++)
			n += s->recorded.item[i].to_ms - s->recorded.item[i].from_ms >= least_ms;
	return n;
}

double world_exponent(const struct sites *sites)
{
	const int64_t long_ms = 4 * HOUR_MS;

	return log(count_longer(sites, SHORT_MS) / count_longer(sites, long_ms)) /
	       log((double)long_ms / SHORT_MS);
}

static double uniform(struct rng *rng)
{
	return (double)(rng_next(rng) >> 11) / 0x1p53;
}

/* The quantile P of a Pareto distribution from SHORTEST_MS to SHORT_MS. */
static double short_ms(double exponent, double p)
{
	double beyond = pow((double)SHORTEST_MS / SHORT_MS, exponent);

	return SHORTEST_MS * pow(1 - p * (1 - beyond), -1 / exponent);
}

static double mean_short_ms(double exponent)
{
	const int steps = 100000;
	double sum_ms = 0;

	for (int i = 0; i < steps; i++)
		sum_ms += short_ms(exponent, (i + 0.5) / steps);
	return sum_ms / steps;
}

/* These statuses say that the site refuses the checker. */
static bool is_refusal(int status)
{
	return status == 403 || status == 405 || status == 406 || status == 415 || status == 429;
}

static void restore(
	struct site *s, struct span record, double exponent, double mean_ms, uint64_t seed)
{
	/* Sites that failed in one run get the same outages, so that they still fail together. */
	struct rng rng = {
		seed << 48 ^ (uint64_t)s->owner << 32 ^ (uint64_t)(record.from_ms / RUN_MS)};
	int64_t length_ms = record.to_ms - record.from_ms;
	bool of_path = rng_below(&rng, 2) && record.status == STATUS_NONE && length_ms < SHORT_MS;
	struct spans *list = of_path || is_refusal(record.status) ? &s->local : &s->everywhere;

	if (length_ms >= SHORT_MS) {
		spans_add(list, record);
		return;
	}
	for (int n = (int)((double)length_ms / mean_ms + uniform(&rng)); n > 0; n--) {
		int64_t from_ms = record.from_ms - SCATTER_MS + rng_ms(&rng, 2 * SCATTER_MS);
		int64_t to_ms = from_ms + (int64_t)short_ms(exponent, uniform(&rng));
		spans_add(list, (struct span){from_ms, to_ms, record.status});
	}
}

void world_restore(struct sites *sites, double exponent, uint64_t seed)
{
	double mean_ms = mean_short_ms(exponent);

	for (struct site *s = sites->item; s < sites->item + sites->n; s++) {
		spans_clear(&s->everywhere);
		spans_clear(&s->local);
		for (size_t i = 0; i < s->recorded.n; i++)
			restore(s, s->recorded.item[i], exponent, mean_ms, seed);
		join(&s->everywhere);
		join(&s->local);
	}
}

/* ---- checks */

/* The first fault that ends after AT_MS. */
static struct span fault_from(const struct spans *list, int64_t at_ms)
{
	size_t low = 0, high = list->n;

	while (low < high) {
		size_t middle = (low + high) / 2;
		if (list->item[middle].to_ms <= at_ms)
			low = middle + 1;
		else
			high = middle;
	}
	return low < list->n ? list->item[low] : (struct span){INT64_MAX, INT64_MAX, STATUS_OK};
}

static int status_at(const struct site *s, int place, int64_t at_ms)
{
	struct span fault = fault_from(&s->everywhere, at_ms);

	if (fault.from_ms > at_ms && place == 0)
		fault = fault_from(&s->local, at_ms);
	return fault.from_ms <= at_ms ? fault.status : STATUS_OK;
}

/* TCP repeats a connection attempt after 1, 3, 7, 15 and 31 s, so a check can outlast a fault. */
struct check world_check(const struct site *s, int place, int64_t at_ms, int64_t timeout_ms)
{
	for (int64_t after_ms = 0; after_ms < timeout_ms; after_ms = 2 * after_ms + 1000) {
		int status = status_at(s, place, at_ms + after_ms);
		if (status != STATUS_NONE)
			return (struct check){status, after_ms + LATENCY_MS};
	}
	return (struct check){STATUS_NONE, timeout_ms};
}

int64_t world_next_fault(const struct site *s, int64_t at_ms)
{
	int64_t everywhere_ms = fault_from(&s->everywhere, at_ms).from_ms;
	int64_t local_ms = fault_from(&s->local, at_ms).from_ms;
	int64_t first_ms = everywhere_ms < local_ms ? everywhere_ms : local_ms;

	return first_ms > at_ms ? first_ms : at_ms;
}
