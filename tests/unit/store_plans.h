// SPDX-License-Identifier: MIT
/* Checks the plans that a database makes for the queries that a customer can cause. Include store_fixture.h before. */
#ifndef QUORATE_TESTS_STORE_PLANS_H
#define QUORATE_TESTS_STORE_PLANS_H

#include "coordinator/store/sql.h"

struct plan {
	struct sql_reader real;
	const char *explain;
	int column;
	char text[4096];
};

static inline void plan_add_line(void *plan, const void *row)
{
	struct plan *p = plan;
	size_t n = strlen(p->text);
	snprintf(p->text + n, sizeof(p->text) - n, "%s\n", p->real.dialect->text(row, p->column));
}

static inline int plan_select(void *plan, bool at_start, const char *sql,
	const struct sql_args *args, sql_row_fn fn, void *arg)
{
	struct plan *p = plan;
	char *explained = mem_printf("%s %s", p->explain, sql);
	int rc = p->real.dialect->select(
		p->real.backend, at_start, explained, args, plan_add_line, p);
	(void)fn;
	(void)arg;
	free(explained);
	return rc;
}

/* EXPLAIN makes a statement return its plan, in COLUMN. FORBIDDEN is how a plan reads all events in their order. */
static inline void assert_plans(
	struct sql_reader real, const char *explain, int column, const char *forbidden)
{
	static char one[] = "quiet", two[] = "quiet\nnew", kind[] = "down";
	static const struct {
		struct query query;
		const char *index;
	} cases[] = {
		{{.kind = QUERY_ALERTS, .state = -1, .scope = one}, "alert_organization"},
		{{.kind = QUERY_ALERTS, .state = -1, .scope = two}, "alert_organization"},
		{{.kind = QUERY_ALERTS, .scope = one, .text = kind, .before = {{0xff}}},
			"alert_organization"},
		{{.kind = QUERY_ALERTS, .scope = two, .text = kind, .before = {{0xff}}},
			"alert_organization"},
		{{.kind = QUERY_ALERTS, .state = 1}, "alert_open"},
		{{.kind = QUERY_ALERT, .text = kind}, "alert_case"},
		{{.kind = QUERY_AUDIT, .scope = one}, "audit_organization"},
		{{.kind = QUERY_AUDIT, .scope = two, .after_sequence = 15000},
			"audit_organization"},
		{{.kind = QUERY_EVENTS, .scope = one}, "event_organization"},
		{{.kind = QUERY_EVENTS, .scope = two}, "event_organization"},
		{{.kind = QUERY_DELIVERIES}, "event_alert"},
	};
	struct sql_dialect dialect = *real.dialect;

	dialect.select = plan_select;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct plan p = {real, explain, column, ""};
		struct query q = cases[i].query;
		q.limit = 101;
		json_t *list = sql_query(&(struct sql_reader){&dialect, &p, real.key, true}, &q);
		assert_non_null(list);
		json_decref(list);
		if (!strstr(p.text, cases[i].index) || strstr(p.text, forbidden))
			fail_msg("case %zu should use only %s:\n%s", i, cases[i].index, p.text);
	}
}

#endif
