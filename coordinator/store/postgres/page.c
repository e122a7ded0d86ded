// SPDX-License-Identifier: MIT
/*
 * Queries a page of a monitor's results, from rows and from packs. Packs are read newest first,
 * until the rest cannot belong to the page.
 */
#include "coordinator/store/postgres/results.h"
#include "coordinator/store/result_page.h"

static void add_pack_to_page(void *page, const PGresult *row)
{
	struct result_page *p = page;
	size_t size_bytes;
	const void *content = pg_bytes(row, 0, &size_bytes);

	if (result_page_is_full(p, pg_int(row, 1)))
		return;
	/* A damaged pack is left out: the others are of use without it. */
	(void)pack_decode(content, size_bytes, result_page_add, p);
	result_page_cut(p);
}

static enum pg_end read_rows(struct pg_session *s, struct result_page *p, char why[WHY_SIZE])
{
	const struct result_filter *f = p->filter;
	struct result_rows rows = {0};

	const struct sql_value args[] = {sql_id(&f->monitor), sql_int(f->from_wall_ms),
		sql_int(f->to_wall_ms), sql_int(f->after_started_wall_ms), sql_int(f->after_row),
		sql_int((int64_t)p->limit)};
	enum pg_end end = pg_query(s,
		SELECT_RESULTS "AND r.monitor = $1 AND r.started_wall_ms BETWEEN $2 AND $3 "
			       "AND (r.started_wall_ms, r.id) < ($4, $5) "
			       "ORDER BY r.started_wall_ms DESC, r.id DESC LIMIT $6",
		args, result_rows_add, &rows, why);
	if (end == PG_DONE)
		end = result_rows_drop_packed(s, &rows, why);
	for (size_t i = 0; i < rows.n; i++)
		result_page_add(p, &rows.row[i].result);
	result_rows_clear(&rows);
	result_page_cut(p);
	return end;
}

/* The response is read row by row, so that unneeded packs are not kept in memory. */
static enum pg_end read_packs(struct pg_session *s, struct result_page *p, char why[WHY_SIZE])
{
	const struct result_filter *f = p->filter;
	int64_t to_wall_ms =
		f->to_wall_ms < f->after_started_wall_ms ? f->to_wall_ms : f->after_started_wall_ms;
	const struct sql_value args[] = {
		sql_id(&f->monitor), sql_int(f->from_wall_ms), sql_int(to_wall_ms)};

	return pg_query(s,
		"SELECT content, to_wall_ms FROM pack WHERE monitor = $1 AND to_wall_ms >= $2 "
		"AND from_wall_ms <= $3 ORDER BY to_wall_ms DESC",
		args, add_pack_to_page, p, why);
}

/* ---- mapping sources to probes */

struct probes {
	json_t *of_source; /* the id of the probe, by the number of the source */
};

static void read_probe_row(void *probes, const PGresult *row)
{
	char number[24], text[ID_TEXT_SIZE];
	struct id probe = pg_id(row, 1);

	snprintf(number, sizeof(number), "%lld", (long long)pg_int(row, 0));
	json_object_set_new(
		((struct probes *)probes)->of_source, number, json_string(id_format(&probe, text)));
}

static enum pg_end read_probes(
	struct pg_session *s, const struct result_page *p, struct probes *out, char why[WHY_SIZE])
{
	enum pg_end end = PG_DONE;
	char number[24];

	for (size_t i = 0; end == PG_DONE && i < p->n; i++) {
		snprintf(number, sizeof(number), "%lld", (long long)p->found[i].source);
		if (json_object_get(out->of_source, number))
			continue;
		const struct sql_value args[] = {sql_int(p->found[i].source)};

		end = pg_query(s, "SELECT id, probe FROM source WHERE id = $1", args,
			read_probe_row, out, why);
	}
	return end;
}

static json_t *list_of(const struct result_page *p, const struct probes *probes)
{
	json_t *list = json_array();
	char number[24];

	for (size_t i = 0; i < p->n; i++) {
		const struct found_result *found = &p->found[i];
		struct id probe = {{0}};
		snprintf(number, sizeof(number), "%lld", (long long)found->source);
		const char *text = json_string_value(json_object_get(probes->of_source, number));
		if (text)
			(void)id_parse(text, &probe);
		(void)json_array_append_new(
			list, row_result(&probe, found->started_wall_ms, found->row, found->late,
				      found->document));
	}
	return list;
}

/* All parts are read from one snapshot; otherwise a result that is being packed could be missed. */
json_t *postgres_query_results(
	struct postgres_store *s, const struct result_filter *filter, int limit)
{
	struct pg_session *session = &s->reader[QUEUE_RESULTS];
	struct result_page page = {.filter = filter, .limit = (size_t)limit};
	struct probes probes = {json_object()};
	json_t *list = NULL;
	char why[WHY_SIZE];

	enum pg_end end = pg_run(session, "BEGIN ISOLATION LEVEL REPEATABLE READ", why);
	if (end == PG_DONE)
		end = read_rows(session, &page, why);
	if (end == PG_DONE)
		end = read_packs(session, &page, why);
	if (end == PG_DONE)
		end = read_probes(session, &page, &probes, why);
	if (end == PG_DONE)
		list = list_of(&page, &probes);
	if (session->conn)
		(void)pg_run(session, "COMMIT", why);
	result_page_clear(&page);
	json_decref(probes.of_source);
	return list;
}
