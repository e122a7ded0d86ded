// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/partial/share_evidence.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <string.h>

void share_evidence_record_status(
	struct watched_monitor *wd, const struct vote *vote, const struct result *r)
{
	if (vote->reason != REASON_HTTP_STATUS || !failure_share_counts(vote))
		return;
	seating_acquire_notes(wd);
	watch_notes(wd->w)->share.status = r->status > 0 ? (uint16_t)r->status : 0;
}

/* The region of voter I, if its seat has seen failures; otherwise NULL. */
static const char *failing_region(const struct watched_monitor *wd, int i)
{
	const struct watch_voter *voter = &wd->w->voter[i];
	const struct probe *probe = verdicts_voter(wd->v, voter->key);

	return probe && failure_share_of(wd->w)->seats >> voter->seat & 1 ? probe->region : NULL;
}

static bool is_region_listed(const struct watched_monitor *wd, int n, const char *region)
{
	for (int i = 0; i < n; i++) {
		const char *other = failing_region(wd, i);
		if (other && strcmp(other, region) == 0)
			return true;
	}
	return false;
}

void share_evidence_append(const struct watched_monitor *wd, char *text, size_t text_size)
{
	const struct failure_share *share = failure_share_of(wd->w);
	const char *separator = SAY_SEEN_FROM;
	size_t start = strlen(text), used = start;
	bool has_region = false;

	if (share->reason == REASON_HTTP_STATUS && share->status != 0)
		snprintf(text + used, text_size - used, ": " SAY_HTTP_STATUS, (long)share->status);
	else
		snprintf(text + used, text_size - used, ": %s",
			reason_text_en((enum reason)share->reason));
	for (int i = 0; i < wd->w->n_voters; i++) {
		const char *region = failing_region(wd, i);
		if (!region || is_region_listed(wd, i, region))
			continue;
		used = strlen(text);
		snprintf(text + used, text_size - used, "%s%s", has_region ? ", " : separator,
			region);
		has_region = true;
	}
	/* Only the complete sentence has a translation, so drop an incomplete one. */
	if (!has_region || share->reason == REASON_OK)
		text[start] = '\0';
}

void share_evidence_format_partial_outage(
	const struct watched_monitor *wd, char *text, size_t text_size)
{
	const struct partial *p = partial_of(wd->w);
	int failing = __builtin_popcount(p->seats), seats = wd->w->rule.quorum.seats;
	int status = p->reason == REASON_HTTP_STATUS ? failure_share_of(wd->w)->status : 0;
	char share[16], status_text[16];

	snprintf(share, sizeof(share), "%d %%", (100 * p->failed + p->checks / 2) / p->checks);
	snprintf(status_text, sizeof(status_text), SAY_BARE_STATUS, status);
	const char *why = status != 0 ? status_text : reason_text_en((enum reason)p->reason);
	if (seats == 1)
		snprintf(text, text_size, SAY_PARTIAL, share, why);
	else if (failing >= seats && seats > 2)
		snprintf(text, text_size, SAY_PARTIAL_ALL, share, seats, why);
	else
		snprintf(text, text_size, SAY_PARTIAL_SOME, share,
			failing < seats ? failing : seats, seats, why);
}
