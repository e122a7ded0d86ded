// SPDX-License-Identifier: MIT
/* The law that messages, explain, the status page and the report agree with each other, and with the world. */
#include "tests/whole/laws.h"

#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define UNWRITTEN_S                                                                                \
	30 /* from the first vote until the ledger surely has an outage (docs/reports.md) */
#define PAGE_AGE_S 125 /* of the bars of a status page */

static bool says(const json_t *saw, const char *path, const char *word)
{
	return strncmp(value_text(saw, path, ""), word, strlen(word)) == 0;
}

static void require_state(struct judge *j, int monitor, const json_t *saw)
{
	const struct knowledge *k = &j->of[monitor];
	const char *name = monitor_names[monitor];
	bool page = says(saw, "page", "down"), explain = says(saw, "explain", "down");

	if (k->timeline[j->now_s] == YES) {
		judge_require(j, LAW_AGREED, page, "%s is down, but the status page says %s", name,
			value_text(saw, "page", ""));
		judge_require(j, LAW_AGREED,
			explain || k->blind_s >= j->now_s - DETECT_S ||
				says(saw, "explain", "maintenance"),
			"%s is down, but explain says %s", name, value_text(saw, "explain", ""));
	}
	if (k->down == NO)
		judge_require(j, LAW_AGREED, !page && !explain,
			"%s is up, but explain or the status page say that it is down", name);
}

/* Marks the downtime of LEDGER in DOWN. */
static void read_ledger(const struct judge *j, const json_t *ledger, bool *down)
{
	const json_t *span;
	size_t i;

	json_array_foreach (ledger, i, span) {
		int from_s = message_second(value_text(span, "from", "")),
		    for_s = (int)value_int(span, "seconds", 0);
		if (!says(span, "state", "down"))
			continue;
		for (int s = from_s; s < from_s + for_s && s <= j->now_s; s++)
			down[s] = true;
	}
}

static int sum_of(const bool *down, int from_s, int to_s)
{
	int sum_s = 0;

	for (int s = from_s; s < to_s; s++)
		sum_s += down[s];
	return sum_s;
}

/* The ledger dates an outage from its first vote, and may lack the last seconds before a kill. */
static void require_ledger(struct judge *j, int monitor, const bool *down)
{
	const unsigned char *known = j->of[monitor].timeline;
	int wrong_s = -1;

	for (int s = 0; s + DETECT_S <= j->now_s && wrong_s == -1; s++)
		if (memchr(known + s, MAYBE, DETECT_S) == NULL && down[s] != (known[s] == YES))
			wrong_s = s;
	judge_require(j, LAW_AGREED, wrong_s == -1, "the ledger is wrong about %s at second %d",
		monitor_names[monitor], wrong_s);
}

/* An outage that was notified is in the ledger, from the time that the message names. */
static void require_messages(struct judge *j, int monitor, const bool *down, const json_t *record)
{
	struct message m[MESSAGES_MAX];
	const json_t *entry;
	size_t i;

	json_array_foreach (record, i, entry) {
		if (value_int(entry, "to", -1) != TO_LOG || message_read(entry, m) == 0 ||
			m->subject != monitor || m->kind != KIND_DOWN ||
			m->event != EVENT_OPENING || m->at_s >= j->now_s - SLACK_S ||
			m->since_s <= j->restored_s)
			continue;
		/* A dispute delays the ledger too, and the time of an excused report is undetermined. */
		bool disputed = j->of[monitor].checks[m->since_s] & SOME_WORK;
		if (memchr(j->killed + m->since_s, true,
			    UNWRITTEN_S + (disputed ? DISPUTE_S : 0)) ||
			strstr(m->reason, "excused once"))
			continue;
		judge_require(j, LAW_AGREED,
			memchr(down + m->since_s, true, (size_t)(m->at_s - m->since_s) + 2),
			"the alert %s says that %s was down from second %d, but the ledger does not",
			m->case_id, monitor_names[monitor], m->since_s);
	}
}

static void require_monitor(struct judge *j, int monitor, const json_t *saw, const json_t *record)
{
	bool down[HISTORY_MAX_S + 1] = {0};
	bool february = j->world.with[WITH_MONTH_END] && j->now_s >= MONTH_END_S;

	read_ledger(j, json_object_get(saw, "ledger"), down);
	int ledger_s = sum_of(down, february ? MONTH_END_S : 0, j->now_s + 1);
	int january_s = sum_of(down, 0, february ? MONTH_END_S : j->now_s + 1);
	int report_s = (int)value_int(saw, "report.down", 0);
	int page_s = (int)value_int(saw, "today.down_s", ledger_s);

	require_state(j, monitor, saw);
	require_ledger(j, monitor, down);
	laws_of_ledger(j, monitor, down);
	require_messages(j, monitor, down, record);
	judge_require(j, LAW_AGREED, report_s == ledger_s,
		"%s was down for %d s by the ledger, but for %d s by the report",
		monitor_names[monitor], ledger_s, report_s);
	judge_require(j, LAW_AGREED, value_int(saw, "january.down", 0) == january_s,
		"%s was down for %d s of January by the ledger, but not by the report",
		monitor_names[monitor], january_s);
	judge_require(j, LAW_AGREED,
		abs(page_s - ledger_s) <=
			(j->of[monitor].maybe_down_s < j->now_s - PAGE_AGE_S ? 0 : PAGE_AGE_S),
		"%s was down for %d s by the ledger, but for %d s by the status page",
		monitor_names[monitor], ledger_s, page_s);
}

/* The rest of the month counts as observed, also while the monitor is paused. */
static void require_budget(struct judge *j, const json_t *objective)
{
	const int january_s = j->world.with[WITH_MONTH_END] ? MONTH_END_S : (26 * 24 + 14) * 3600;
	int first_s = j->now_s < january_s ? 0 : january_s, observed_s = 0;
	int rest_s = january_s + (first_s ? 28 * 86400 : 0) - j->now_s;
	int budget_s = (int)value_int(objective, "standing.budget.seconds", -1);

	for (int s = first_s; s < j->now_s; s++)
		observed_s += (j->of[SHOP].checks[s] & (QUORUM_WORKS | QUORUM_FAILS)) != 0;
	if (budget_s != -1 && observed_s > INTERVAL_S && j->restored_s == NEVER)
		judge_require(j, LAW_AGREED,
			budget_s >= rest_s / 1000 - 1 &&
				budget_s <= (rest_s + j->now_s - first_s) / 1000 + 1,
			"the error budget is %d s, but the rest of the month allows %d s", budget_s,
			rest_s / 1000);
}

void laws_of_look(struct judge *j, int subject, const json_t *saw, const json_t *record)
{
	if (subject < MONITORS)
		require_monitor(j, subject, saw, record);
	else
		require_budget(j, saw);
}
