// SPDX-License-Identifier: MIT
#include "coordinator/core/availability/ledger.h"

#include "quorate/minmax.h"

#include <string.h>

const char *const ledger_state_names[] = {"not_watched", "up", "degraded", "down", "down_unseen",
	"undetermined", "maintenance", "paused", "excluded", NULL};

/*
 * Inserts S into the M spans of OUT, replacing what it overlaps. Returns the new number. New spans
 * nearly always come last, so the search begins at the end.
 */
static size_t overlay_span(struct span *out, size_t m, const struct span *s)
{
	struct span pieces[3];
	size_t first = m, end = m, n = 0;

	while (first > 0 && out[first - 1].to_s > s->from_s)
		first--;
	while (end > first && out[end - 1].from_s >= s->to_s)
		end--;
	if (first < end && out[first].from_s < s->from_s) {
		pieces[n] = out[first];
		pieces[n++].to_s = s->from_s;
	}
	pieces[n++] = *s;
	if (first < end && out[end - 1].to_s > s->to_s) {
		pieces[n] = out[end - 1];
		pieces[n++].from_s = s->to_s;
	}
	memmove(out + first + n, out + end, (m - end) * sizeof(*out));
	memcpy(out + first, pieces, n * sizeof(*out));
	return first + n + (m - end);
}

/* Whether span B continues span A. */
static bool is_continuation(const struct span *a, const struct span *b)
{
	return a->state == b->state && a->to_s == b->from_s &&
	       strcmp(a->alert_case, b->alert_case) == 0;
}

/* Merges spans that continue each other. Any state between them lasted for less than a second. */
static size_t merge_adjacent(struct span *span, size_t n)
{
	size_t m = 0;

	for (size_t i = 0; i < n; i++) {
		if (m > 0 && is_continuation(&span[m - 1], &span[i]))
			span[m - 1].to_s = span[i].to_s;
		else
			span[m++] = span[i];
	}
	return m;
}

size_t ledger_resolve(const struct span *written, size_t n, struct span *out)
{
	size_t m = 0;

	for (size_t i = 0; i < n; i++)
		if (written[i].from_s < written[i].to_s)
			m = overlay_span(out, m, &written[i]);
	return merge_adjacent(out, m);
}

bool ledger_is_down(const struct span *span)
{
	return span->state == LEDGER_DOWN || span->state == LEDGER_DOWN_UNSEEN;
}

bool ledger_is_same_outage(const struct span *earlier, const struct span *later)
{
	bool is_same_alert =
		earlier->alert_case[0] && strcmp(earlier->alert_case, later->alert_case) == 0;

	return ledger_is_down(earlier) && ledger_is_down(later) &&
	       (is_same_alert || later->from_s - earlier->to_s <= LEDGER_GAP_MAX_S);
}

int64_t ledger_down_s(const struct span *span, size_t n, int64_t from_s, int64_t to_s)
{
	struct availability a = {0};

	availability_add(&a, span, n, from_s, to_s);
	return a.seconds[LEDGER_DOWN] + a.seconds[LEDGER_DOWN_UNSEEN];
}

void availability_add(
	struct availability *a, const struct span *span, size_t n, int64_t from_s, int64_t to_s)
{
	int64_t rest_s = to_s > from_s ? to_s - from_s : 0;

	for (size_t i = 0; i < n; i++) {
		int64_t begin_s = max_i64(span[i].from_s, from_s);
		int64_t end_s = min_i64(span[i].to_s, to_s);
		if (begin_s >= end_s)
			continue;
		a->seconds[span[i].state] += end_s - begin_s;
		rest_s -= end_s - begin_s;
	}
	a->seconds[LEDGER_NOT_WATCHED] += rest_s;
}

static int64_t available_s(const struct availability *a)
{
	return a->seconds[LEDGER_UP] + a->seconds[LEDGER_DEGRADED];
}

static int64_t observed_s(const struct availability *a)
{
	return available_s(a) + a->seconds[LEDGER_DOWN] + a->seconds[LEDGER_DOWN_UNSEEN];
}

int64_t availability_share(const struct availability *a)
{
	return observed_s(a) > 0 ? available_s(a) * AVAILABILITY_WHOLE / observed_s(a) : -1;
}

int64_t availability_observed(const struct availability *a)
{
	int64_t all_s = 0;

	for (int state = 0; state < LEDGER_STATE_COUNT; state++)
		all_s += a->seconds[state];
	return all_s > 0 ? observed_s(a) * AVAILABILITY_WHOLE / all_s : 0;
}
