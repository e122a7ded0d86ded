// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/same_address.h"

#include "coordinator/verdicts/compact_result.h"
#include "proto/base/text.h"
#include "proto/base/url.h"

/* Each search visits all monitors, so only the first outages of a mass outage search. */
#define SEARCHES_MAX 100
#define VISITS_MAX   1000000 /* of these searches together */
#define READS_MAX    256     /* results that one search decodes */
/* At a time, which spares the budgets. Each monitor that is found down asks further ones. */
#define BURSTS_MAX 12
#define RECENT_MS  10000 /* so those do not ask the working ones again */

/* A result with an address in NETWORK, or in any if that is 0; NULL: WD has none. */
static const struct evidence *evidence_in(const struct watched_monitor *wd, uint64_t network)
{
	for (int i = 0; i < wd->n_seated; i++) {
		const struct evidence *e = &wd->evidence[i];
		if (e->compact && e->network != 0 && (network == 0 || e->network == network))
			return e;
	}
	return NULL;
}

static void read_address(
	const struct watched_monitor *wd, const struct evidence *e, char out[URL_HOST_SIZE])
{
	json_t *result = compact_result_load(e->compact, &wd->id);

	url_host(value_text(result, "address", ""), out);
	json_decref(result);
}

/* The time from the start of the outage of W to its wake-up, which earlier brief outages shorten. */
static int64_t wait_ms(const struct watch *w)
{
	int64_t left_ms =
		outage_clock_full_at(outage_clock_read(w), w->wake.after_ms) - w->down_since_ms;

	return left_ms < w->wake.after_ms ? left_ms : w->wake.after_ms;
}

void same_address_ask(const struct watched_monitor *wd)
{
	const struct evidence *own = evidence_in(wd, 0);
	int64_t n_down = wd->v->counts.by_state[STATE_DOWN],
		since_ms = wd->w->down_since_ms - RECENT_MS;
	char address[URL_HOST_SIZE], its[URL_HOST_SIZE];
	int reads = 0, bursts = 0;

	if (!own || !wd->w->wake.is_set || wd->w->wake.after_ms == 0 || n_down > SEARCHES_MAX ||
		n_down * HASH_COUNT(wd->v->watched) > VISITS_MAX)
		return;
	int64_t in_time_ms = wait_ms(wd->w) / 2;
	read_address(wd, own, address);
	for (struct watched_monitor *other = wd->v->watched;
		other && reads < READS_MAX && bursts < BURSTS_MAX; other = other->hh.next) {
		const struct evidence *e = evidence_in(other, own->network);
		if (!e || other->maintained || other->w->rule.interval_ms <= in_time_ms ||
			!watch_owes_look(other->w, since_ms) ||
			!text_same(monitor_organization(&other->entry->m),
				monitor_organization(&wd->entry->m)))
			continue;
		reads++;
		read_address(other, e, its);
		if (!text_same(its, address))
			continue;
		bursts++;
		if (watch_ask(other->w, since_ms))
			verdicts_evaluate(other);
	}
}
