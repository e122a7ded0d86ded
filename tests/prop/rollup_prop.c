// SPDX-License-Identifier: MIT
/*
 * Law: a roll-up says of results what a slow and simple calculation says that has all of them in an array: the same counts, and
 * quantiles that differ by 1/16 at most. It does not matter into how many roll-ups the results were divided, in which order these
 * were merged, and how often they were stored in between.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/store/rollup.h"
#include "tests/prop/rng.h"

#include <string.h>

#define RESULTS_MAX 400
#define PARTS_MAX   5
#define REASONS     6
#define TIME_MAX_US (INT64_C(1) << 32)

static struct rng rng;

/* Times of a check, from nothing to 71 minutes; many of them are close to the one before. */
static int64_t random_us(int64_t before_us)
{
	if (before_us > 0 && rng_below(&rng, 4) > 0)
		return (before_us + rng_ms(&rng, before_us / 8 + 1)) % TIME_MAX_US;
	return rng_ms(&rng, INT64_C(1) << rng_below(&rng, 33));
}

static struct rollup_facts random_facts(const struct rollup_facts *before)
{
	struct rollup_facts f = {.verdict = rng_below(&rng, 4), .reason = rng_below(&rng, REASONS)};

	for (int p = 0; p < ROLLUP_PHASE_COUNT; p++)
		f.phase_us[p] = rng_below(&rng, 5) == 0 ? -1 : random_us(before->phase_us[p]);
	return f;
}

static int by_size(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x > y) - (x < y);
}

/* The quantile by the nearest rank, of all times in order. */
static int64_t exact_us(const struct rollup_facts *f, size_t n, int phase, int percent)
{
	int64_t us[RESULTS_MAX];
	size_t count = 0;

	for (size_t i = 0; i < n; i++)
		if ((f[i].verdict == VERDICT_UP || f[i].verdict == VERDICT_WARNING) &&
			f[i].phase_us[phase] >= 0)
			us[count++] = f[i].phase_us[phase];
	if (count == 0)
		return -1;
	qsort(us, count, sizeof(*us), by_size);
	return us[(count * (size_t)percent + 99) / 100 - 1];
}

static void assert_same(const struct rollup *r, const struct rollup_facts *f, size_t n)
{
	int64_t verdicts[4] = {0}, reasons[REASONS] = {0};
	int worst = 0;

	for (size_t i = 0; i < n; i++) {
		verdicts[f[i].verdict]++;
		reasons[f[i].reason]++;
		worst = f[i].verdict > worst ? f[i].verdict : worst;
	}
	assert_int_equal(rollup_results(r), n);
	assert_int_equal(rollup_worst(r), worst);
	for (uint32_t v = 0; v < 4; v++)
		assert_int_equal(rollup_get(r, ROLLUP_VERDICT(v)), verdicts[v]);
	for (uint32_t i = 1; i < REASONS; i++)
		assert_int_equal(rollup_get(r, ROLLUP_REASON(i)), reasons[i]);
	for (int p = 0; p < ROLLUP_PHASE_COUNT; p++) {
		int percent = 1 + rng_below(&rng, 100);
		int64_t exact = exact_us(f, n, p, percent),
			found = rollup_quantile_us(r, (enum rollup_phase)p, percent);
		if (16 * llabs(found - exact) > exact + 1)
			fail_msg("phase %d, %d %% of %zu: %lld instead of %lld", p, percent, n,
				(long long)found, (long long)exact);
	}
}

static void store_and_read(struct rollup *r)
{
	size_t size_bytes;
	uint8_t *bytes = rollup_encode(r, &size_bytes);

	rollup_clear(r);
	assert_int_equal(rollup_decode(r, bytes, size_bytes), 0);
	free(bytes);
}

static void parts_together_are_the_whole(void **state)
{
	struct rollup_facts f[RESULTS_MAX + 1];

	(void)state;
	for (int round = 0; round < 300; round++) {
		struct rollup part[PARTS_MAX] = {{0}}, whole = {0};
		size_t n = (size_t)rng_below(&rng, RESULTS_MAX);
		memset(f, 0, sizeof(f[0]));
		for (size_t i = 0; i < n; i++) {
			f[i] = random_facts(&f[i ? i - 1 : 0]);
			rollup_add(&part[rng_below(&rng, PARTS_MAX)], &f[i]);
		}
		for (int i = 0; i < PARTS_MAX; i++) {
			store_and_read(&part[i]);
			rollup_merge(&whole, &part[i]);
			rollup_clear(&part[i]);
			store_and_read(&whole);
		}
		assert_same(&whole, f, n);
		rollup_clear(&whole);
	}
}

/* Whatever stands in a database is read, or refused. */
static void damaged_bytes_do_no_harm(void **state)
{
	uint8_t bytes[40];
	int refused = 0;

	(void)state;
	for (int round = 0; round < 5000; round++) {
		struct rollup r = {0};
		size_t n = (size_t)rng_below(&rng, sizeof(bytes) + 1);
		for (size_t i = 0; i < n; i++)
			bytes[i] = (uint8_t)(rng_next(&rng) & rng_next(&rng));
		uint8_t *exact =
			malloc(n ? n : 1); /* so that a sanitizer sees what is read behind it */
		assert_non_null(exact);
		memcpy(exact, bytes, n);
		int rc = rollup_decode(&r, exact, n);
		assert_int_equal(rollup_decode(NULL, exact, n), rc);
		refused += rc == -1;
		free(exact);
		rollup_clear(&r);
	}
	assert_in_range(refused, 100, 5000);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(parts_together_are_the_whole),
		cmocka_unit_test(damaged_bytes_do_no_harm),
	};

	rng.state = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
