// SPDX-License-Identifier: MIT
#include "coordinator/store/backlog.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#define GAP_REPORTED_MS HOUR_MS

static bool has_message(const struct store_batch *b)
{
	for (size_t i = 0; i < b->n_ops; i++)
		if (b->ops[i].kind == OP_MESSAGE)
			return true;
	return false;
}

static size_t measure(const struct batches *list, bool with_messages)
{
	size_t size_bytes = 0;

	for (struct store_batch *b = list->first; b; b = b->next)
		if (with_messages || !has_message(b))
			size_bytes += store_batch_size(b);
	return size_bytes;
}

size_t backlog_limit(struct write_backlog *b, struct write_queue *queue)
{
	b->degraded = queue->degraded;
	b->size_bytes = queue->degraded ? measure(&queue->pending, true) : 0;
	if (!queue->degraded)
		b->left_bytes = 0;
	/* Open alerts and unsent messages may exceed the limit by themselves. Another pass is
	 * useless until more has come. */
	if (b->size_bytes <= b->limit_bytes || b->size_bytes <= b->left_bytes + b->limit_bytes / 4)
		return 0;

	size_t dropped = condense(&queue->pending, CONDENSE_EVENTS, &b->gap);

	if (measure(&queue->pending, false) > b->limit_bytes / 4 * 3)
		dropped += condense(&queue->pending, CONDENSE_ENDED, &b->gap);
	b->size_bytes = b->left_bytes = measure(&queue->pending, true);
	return dropped;
}

static enum backlog_phase next_phase(const struct write_backlog *b, int64_t now_ms)
{
	if (b->gap.events > 0 || b->gap.spans > 0)
		return b->degraded ? BACKLOG_CONDENSED : BACKLOG_GAP;
	if (b->degraded && (b->phase == BACKLOG_NEAR || b->size_bytes > b->limit_bytes / 2))
		return BACKLOG_NEAR;
	return now_ms < b->gap_ends_at_ms && b->phase == BACKLOG_GAP ? BACKLOG_GAP : BACKLOG_FINE;
}

static char *describe_gap(const struct gap *gap)
{
	char from[TIME_TEXT_SIZE], until[TIME_TEXT_SIZE];

	return mem_printf(
		"the history has a gap from %s to %s, when the store was unavailable: %lld events, %lld ended "
		"alerts and %lld states of monitors were not stored; no notification was dropped",
		time_format(gap->from_wall_ms, from), time_format(gap->until_wall_ms, until),
		(long long)gap->events, (long long)gap->alerts, (long long)gap->spans);
}

static char *describe(const struct write_backlog *b)
{
	switch (b->phase) {
	case BACKLOG_FINE:
		break;
	case BACKLOG_NEAR:
		return mem_printf(
			"the changes that wait for the store use more than half of their %zu MiB; beyond that, "
			"only the latest state of each alert is kept",
			b->limit_bytes >> 20);
	case BACKLOG_CONDENSED:
		return mem_printf(
			"the changes that wait for the store have exceeded their %zu MiB: only the latest state of "
			"each alert is kept, so the history will have a gap; no notification is dropped",
			b->limit_bytes >> 20);
	case BACKLOG_GAP:
		return describe_gap(&b->gap);
	}
	return NULL;
}

bool backlog_update_phase(struct write_backlog *b, int64_t now_ms, char **sentence)
{
	enum backlog_phase phase = next_phase(b, now_ms);

	if (phase == b->phase)
		return false;
	b->phase = phase;
	*sentence = describe(b);
	if (phase == BACKLOG_GAP) {
		b->gap = (struct gap){0};
		b->gap_ends_at_ms = now_ms + GAP_REPORTED_MS;
	}
	return true;
}
