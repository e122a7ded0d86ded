// SPDX-License-Identifier: MIT
/* Plays each rule in each world, and counts. With FIGURES in the environment, it also prints the lines for tests/bench/page.py. */
#include "quorate/attr.h"
#include "tests/outages/outages.h"

#include <math.h>

#define MONITORS 50
#define MONTH_MS (365.25 / 12 * (double)DAY_MS)
#define AWAKE_MS (10 * MINUTE_MS) /* a further page within this time is no new wake-up */
#define LONG_MS  (5 * MINUTE_MS)  /* an outage of this length has to wake somebody */

// clang-format off
static const struct {
	const char *name;
	struct single_rule rule;
} singles[] = {
	{"Uptime Kuma, default (no retry)", {1, 1, 48000}},
	{"Uptime Kuma, 3 retries",          {4, 1, 48000}},
	{"Gatus, default (3 failures)",     {3, 2, 10000}},
	{"Gatus, 5 failures",               {5, 2, 10000}},
};

static const struct {
	const char *name;
	int64_t wake_after_ms;
} quorums[] = {
	{"quorate, `wake_after: 1m`",    MINUTE_MS},
	{"quorate, `wake_after: 2m`",    2 * MINUTE_MS},
	{"quorate, `wake_after: 5m`",    5 * MINUTE_MS},
};
// clang-format on

#define RULES (ARRAY_LEN(singles) + ARRAY_LEN(quorums))

struct score {
	struct spans pages; /* of the present owner */
	int64_t wake_ups, missed;
	struct spans chat_delays, pager_delays; /* of the long outages, in from_ms */
};

static const char *rule_name(size_t i)
{
	return i < ARRAY_LEN(singles) ? singles[i].name : quorums[i - ARRAY_LEN(singles)].name;
}

/* ---- counting */

/* Adds the delay with which OUTAGE was notified, which is 0 if an earlier alert stays open. False: not before its end. */
static bool add_delay(struct spans *delays, const struct spans *sent, const struct span *outage)
{
	for (const struct span *s = sent->item;
		s && s < sent->item + sent->n && s->from_ms < outage->to_ms; s++)
		if (s->to_ms >= outage->from_ms + LONG_MS) {
			int64_t delay_ms = s->from_ms - outage->from_ms;
			spans_add(delays, (struct span){.from_ms = delay_ms > 0 ? delay_ms : 0});
			return true;
		}
	return false;
}

static bool is_long(const struct span *outage)
{
	return outage->to_ms - outage->from_ms >= LONG_MS;
}

/* Clears SENT. */
static void score_site(struct score *score, const struct site *site, struct sent *sent)
{
	spans_sort(&sent->to_chat);
	spans_sort(&sent->to_pager);
	for (size_t i = 0; i < site->everywhere.n; i++) {
		const struct span *outage = &site->everywhere.item[i];
		if (!is_long(outage))
			continue;
		(void)add_delay(&score->chat_delays, &sent->to_chat, outage);
		score->missed += !add_delay(&score->pager_delays, &sent->to_pager, outage);
	}
	for (size_t i = 0; i < sent->to_pager.n; i++)
		spans_add(&score->pages, sent->to_pager.item[i]);
	spans_clear(&sent->to_chat);
	spans_clear(&sent->to_pager);
}

static void score_owner(struct score *score)
{
	int64_t awake_until_ms = 0;

	spans_sort(&score->pages);
	for (size_t i = 0; i < score->pages.n; i++)
		if (score->pages.item[i].from_ms >= awake_until_ms) {
			awake_until_ms = score->pages.item[i].from_ms + AWAKE_MS;
			score->wake_ups++;
		}
	spans_clear(&score->pages);
}

static void note_message(void *arg, enum routed_channel channel, int64_t sent_ms, int64_t now_ms)
{
	struct sent *out = arg;

	spans_add(channel == CHAT ? &out->to_chat : &out->to_pager,
		(struct span){.from_ms = sent_ms, .to_ms = now_ms});
}

static void play_site(const struct site *site, struct rng *rng, struct score scores[RULES])
{
	struct sent sent[RULES] = {0};

	for (size_t i = 0; i < ARRAY_LEN(singles); i++)
		single_play(site, &singles[i].rule, rng, &sent[i]);
	const struct rng start = *rng; /* each rule gets the same times of checks */
	for (size_t i = 0; i < ARRAY_LEN(quorums); i++) {
		struct routing routing = {.wake_after_ms = quorums[i].wake_after_ms,
			.outdated = note_message,
			.arg = &sent[ARRAY_LEN(singles) + i]};
		*rng = start;
		seats_play(site, rng, &routing);
	}
	for (size_t i = 0; i < RULES; i++)
		score_site(&scores[i], site, &sent[i]);
}

/* ---- output */

static double quantile_s(struct spans *delays, double p)
{
	spans_sort(delays);
	return delays->n > 0
		       ? (double)delays->item[(size_t)(p * (double)(delays->n - 1))].from_ms / 1000
		       : NAN;
}

static double observed_ms(const struct sites *sites)
{
	double sum_ms = 0;

	for (size_t i = 0; i < sites->n; i++)
		sum_ms += (double)sites->item[i].observed_ms;
	return sum_ms;
}

static void print_head(const struct sites *sites, const char *world)
{
	size_t all = 0, long_ones = 0, local = 0;

	for (const struct site *s = sites->item; s < sites->item + sites->n; s++) {
		all += s->everywhere.n;
		local += s->local.n;
		for (size_t i = 0; i < s->everywhere.n; i++)
			long_ones += is_long(&s->everywhere.item[i]);
	}
	printf("\n%s: %zu outages, %zu of five minutes or more; %zu faults of one place\n", world,
		all, long_ones, local);
	printf("%-32s %9s %14s %14s %7s\n", "", "wake-ups", "chat 50, 90 %", "pager 50, 90 %",
		"missed");
}

/* COLUMN is the only figure that goes into the table; NULL: all do. */
static void print_score(
	struct score *s, const char *rule, double monthly, const char *table, const char *column)
{
	double chat_s = quantile_s(&s->chat_delays, 0.5),
	       pager_s = quantile_s(&s->pager_delays, 0.5);
	double most_s = quantile_s(&s->pager_delays, 0.9);

	printf("%-32s %9.1f %7.0f %6.0f %7.0f %6.0f %7lld\n", rule, monthly, chat_s,
		quantile_s(&s->chat_delays, 0.9), pager_s, most_s, (long long)s->missed);
	if (!getenv("FIGURES"))
		return;
	printf("figures: {\"table\": \"%s\", \"rows\": {\"%s\": {\"%s\": %.0f", table, rule,
		column ? column : "wake-ups", monthly);
	if (!column)
		printf(", \"median to chat\": \"%.0f s\", \"median to page\": \"%.0f s\", \"90th percentile to page\": \"%.0f s\", \"not paged\": %lld",
			chat_s, pager_s, most_s, (long long)s->missed);
	puts("}}}");
}

static void play_world(
	const struct sites *sites, uint64_t seed, const char *table, const char *column)
{
	struct score scores[RULES] = {0};
	struct rng rng = {seed};

	print_head(sites, column ? column : table);
	for (size_t i = 0; i < sites->n; i++) {
		play_site(&sites->item[i], &rng, scores);
		if (i + 1 == sites->n || sites->item[i + 1].owner != sites->item[i].owner)
			for (size_t k = 0; k < RULES; k++)
				score_owner(&scores[k]);
	}
	for (size_t i = 0; i < RULES; i++) {
		double monthly =
			(double)scores[i].wake_ups * MONITORS * MONTH_MS / observed_ms(sites);
		print_score(&scores[i], rule_name(i), monthly, table, column);
		spans_clear(&scores[i].chat_delays);
		spans_clear(&scores[i].pager_delays);
	}
}

int main(int argc, char **argv)
{
	static struct sites sites;

	if (argc != 2) {
		fputs("usage: outages FILE   (the output of tests/outages/extract.py)\n", stderr);
		return 2;
	}
	if (!world_read(argv[1], &sites))
		return 1;
	uint64_t seed = rng_seed(0, NULL);
	double exponent = world_exponent(&sites);

	printf("%zu sites, %.0f site-years; exponent %.2f; wake-ups a month for %d monitors; delays in seconds\n",
		sites.n, observed_ms(&sites) / MONTH_MS / 12, exponent, MONITORS);
	world_as_recorded(&sites);
	play_world(&sites, seed, "recorded outages", NULL);
	if (!isfinite(exponent) || exponent <= 0) {
		fputs("the restored world needs outages of 20 minutes to 4 hours, and longer ones\n",
			stderr);
		return 1;
	}
	world_restore(&sites, exponent, seed);
	play_world(&sites, seed, "restored outages", NULL);
	world_restore(&sites, 0.4, seed);
	play_world(&sites, seed, "restored outages", "with exponent 0.4");
	world_restore(&sites, 1.1, seed);
	play_world(&sites, seed, "restored outages", "with exponent 1.1");
	return 0;
}
