// SPDX-License-Identifier: MIT
/* Compares the answer with the expectations, the most general ones first. */
#include "probe/checks/dns_judge.h"

#include "probe/checks/dns_same.h"
#include "probe/engine/difference.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/monitor/dns_record.h"
#include "proto/monitor/monitor.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SHOWN_MAX 3 /* records in a message */

/* ---- facts */

static void add_text(struct strings *list, const char *text, size_t max_bytes)
{
	strings_add(list, utf8_clean(text, strlen(text), max_bytes));
}

static void keep_facts(struct dns_facts *f, const struct dns_answer *a)
{
	const struct {
		bool set;
		const char *name;
	} flags[] = {{a->aa, "aa"}, {a->tc, "tc"}, {a->rd, "rd"}, {a->ra, "ra"}, {a->ad, "ad"},
		{a->cd, "cd"}};
	char rcode[DNS_RCODE_SIZE];
	mem_set(&f->rcode, dns_rcode_name(a->rcode, rcode));
	for (size_t i = 0; i < ARRAY_LEN(flags); i++)
		if (flags[i].set)
			add_text(&f->flags, flags[i].name, 2);
	for (size_t i = 0; i < a->records.n && i < DNS_ANSWERS_MAX; i++)
		add_text(&f->answers, a->records.item[i], DNS_ANSWER_MAX_BYTES);
	f->answer_count = (int64_t)a->n_records;
	f->ttl_s = a->ttl_min_s;
}

/* ---- one record */

void dns_spelling_init(
	struct dns_spelling *s, enum dns_record record, const char *text, bool received)
{
	/* A received text has no quotes around it, so the quotes that it has belong to it. */
	bool quoted = received && record == RECORD_TXT && text[strspn(text, " ()")] == '"';
	char *escaped = quoted ? mem_printf("\\%s", text) : NULL;
	s->text = text;
	s->has_data = dns_record_read(record, quoted ? escaped : text, &s->data);
	free(escaped);
}

/* Names are also tried in lower case, since servers may change it. A pattern that ends with a dot
 * is for names as dig prints them. */
static enum pattern_found find_pattern(
	enum dns_record record, const char *text, const char *expected, int64_t *left_us)
{
	char why[PATTERN_WHY_SIZE];
	char *inner = mem_strndup(expected + 1, strlen(expected) - 2);
	struct pattern *p = pattern_new(inner, why); /* valid, since the schema has checked it */
	enum pattern_found found =
		p != NULL ? pattern_find(p, text, strlen(text), left_us, NULL, 0) : PATTERN_GAVE_UP;
	const char *fields = dns_record_forms[record].fields;
	if (found == PATTERN_ABSENT && fields[strspn(fields, "24dn")] == '\0') {
		bool dot = strstr(inner, "\\.$") != NULL && record != RECORD_SOA;
		char *other = mem_printf("%s%s", text, dot ? "." : "");
		for (char *c = other; *c != '\0'; c++)
			*c = (char)tolower((unsigned char)*c);
		if (strcmp(other, text) != 0)
			found = pattern_find(p, other, strlen(other), left_us, NULL, 0);
		free(other);
	}
	pattern_free(p);
	free(inner);
	return found;
}

enum pattern_found dns_record_matches(enum dns_record record, const struct dns_spelling *received,
	const struct dns_spelling *expected, int64_t *left_us)
{
	const struct buf *a = &received->data, *b = &expected->data;
	if (monitor_is_pattern(expected->text))
		return find_pattern(record, received->text, expected->text, left_us);
	bool same = received->has_data && expected->has_data && a->size_bytes == b->size_bytes &&
		    memcmp(buf_text(a), buf_text(b), a->size_bytes) == 0;
	return same || strcmp(received->text, expected->text) == 0 ? PATTERN_FOUND : PATTERN_ABSENT;
}

/* ---- the decision */

struct dns_evaluation {
	struct check *check;
	const struct expect *expect;
	const struct dns_question *question;
	const struct dns_answer *answer;
	struct dns_spelling *records; /* one for each record of the answer */
	const char *at;               /* name of the server */
	int64_t left_us;              /* remaining time for patterns */
	enum reason reason;
	char detail[RESULT_DETAIL_MAX_BYTES];
	char shown[200]; /* the records, formatted for messages */
};

PRINTF_LIKE(3, 4)
static void report_mismatch(struct dns_evaluation *j, enum reason reason, const char *format, ...)
{
	va_list args;
	if (j->reason != REASON_OK)
		return; /* only the first failure counts */
	va_start(args, format);
	j->reason = reason;
	vsnprintf(j->detail, sizeof(j->detail), format, args);
	va_end(args);
}

static bool record_matches(struct dns_evaluation *j, size_t i, const struct dns_spelling *expected)
{
	enum pattern_found found =
		dns_record_matches(j->question->record, &j->records[i], expected, &j->left_us);
	if (found == PATTERN_GAVE_UP)
		report_mismatch(j, REASON_INTERNAL_LIMIT,
			"%.100s could not be matched " PATTERN_WITHIN_LIMITS, expected->text);
	return found == PATTERN_FOUND;
}

static bool is_among(struct dns_evaluation *j, const char *text)
{
	struct dns_spelling expected;
	bool found = false;
	dns_spelling_init(&expected, j->question->record, text, false);
	for (size_t i = 0; i < j->answer->records.n && !found; i++)
		found = record_matches(j, i, &expected);
	buf_clear(&expected.data);
	return found;
}

/* Sets LISTED for each record that matches an item of LIST. */
static void mark_listed(
	struct dns_evaluation *j, const struct strings *list, bool listed[DNS_RECORDS_MAX])
{
	for (size_t k = 0; k < list->n && j->reason == REASON_OK; k++) {
		struct dns_spelling expected;
		dns_spelling_init(&expected, j->question->record, list->item[k], false);
		for (size_t i = 0; i < j->answer->records.n; i++)
			listed[i] = listed[i] || record_matches(j, i, &expected);
		buf_clear(&expected.data);
	}
}

/* Writes, for example, "192.0.2.1, 192.0.2.2 and 3 more". */
static void list_records(struct dns_evaluation *j)
{
	const struct dns_answer *a = j->answer;
	size_t at = 0, room = sizeof(j->shown);
	for (size_t i = 0; i < a->records.n && i < SHOWN_MAX && at < room; i++)
		at += (size_t)snprintf(j->shown + at, room - at, "%s%.50s%s", i > 0 ? ", " : "",
			a->records.item[i], strlen(a->records.item[i]) > 50 ? "…" : "");
	if (a->n_records > SHOWN_MAX && at < room)
		snprintf(j->shown + at, room - at, " and %zu more", a->n_records - SHOWN_MAX);
}

enum reason dns_judge_rcode_reason(int rcode)
{
	switch (rcode) {
	case 2:
		return REASON_DNS_SERVFAIL;
	case 3:
		return REASON_DNS_NXDOMAIN;
	case 5:
		return REASON_DNS_REFUSED;
	default:
		return REASON_DNS_RCODE;
	}
}

static void evaluate_referral(struct dns_evaluation *j)
{
	const struct dns_answer *a = j->answer;
	if (!a->referral)
		return;
	if (a->aliases > 0)
		report_mismatch(j, REASON_DNS_REFERRAL,
			"%s does not resolve the alias %.100s; check the record CNAME, or use a resolver",
			j->at, a->owner);
	else if (a->zone[0] != '\0')
		report_mismatch(j, REASON_DNS_REFERRAL, "%s refers to the name servers of %.100s",
			j->at, a->zone);
	else
		report_mismatch(j, REASON_DNS_REFERRAL,
			"%s neither has authority for %.100s nor resolves it", j->at,
			j->check->monitor->target);
}

static void evaluate_rcode(struct dns_evaluation *j)
{
	const struct dns_answer *a = j->answer;
	const char *target = j->check->monitor->target,
		   *record = dns_record_names[j->question->record];
	int rcode = a->rcode == 0 && a->n_records == 0 ? DNS_NODATA : a->rcode;
	char name[DNS_RCODE_SIZE];
	dns_rcode_name(rcode, name);
	if (strings_have(&j->expect->rcode, name) || (j->expect->rcode.n == 0 && rcode == 0))
		return;
	if (rcode == DNS_NODATA && a->aliases > 0)
		report_mismatch(j, REASON_DNS_NO_RECORD,
			"%.90s has no %s record at its alias %.90s", target, record, a->owner);
	else if (rcode == DNS_NODATA)
		report_mismatch(j, REASON_DNS_NO_RECORD, "%.120s has no %s record, according to %s",
			target, record, j->at);
	else if (rcode == 0)
		report_mismatch(j, REASON_DNS_RCODE,
			"%.80s must not have such a record, but has %.120s", target, j->shown);
	else
		report_mismatch(j, dns_judge_rcode_reason(rcode), "%s from %s for %.120s %s", name,
			j->at, target, record);
}

static void evaluate_flags(struct dns_evaluation *j)
{
	if (j->expect->authoritative && !j->answer->aa)
		report_mismatch(
			j, REASON_DNS_NOT_AUTHORITATIVE, "%s responds without the flag AA", j->at);
	if (j->expect->authenticated && !j->answer->ad)
		report_mismatch(
			j, REASON_DNS_NOT_AUTHENTICATED, "%s responds without the flag AD", j->at);
}

/* An expectation may depend on the records that were not kept. */
static void need_all_records(struct dns_evaluation *j)
{
	if (j->answer->n_records > j->answer->records.n)
		report_mismatch(j, REASON_INTERNAL_LIMIT,
			"the response has %zu records, and the limit is %zu", j->answer->n_records,
			j->answer->records.n);
}

/* A TXT record is compared without its quotes and escapes. */
static struct difference_side side_of(const struct dns_evaluation *j, const struct dns_spelling *s)
{
	if (j->question->record == RECORD_TXT && s->has_data)
		return (struct difference_side){buf_text(&s->data), s->data.size_bytes, 0};
	return (struct difference_side){s->text, strlen(s->text), 0};
}

/* Moves both sides to their first difference. Blanks and case count only in an EXACT comparison,
 * because dig prints keys and digests in another way than a result. */
static void skip_equal(struct difference_side *a, struct difference_side *b, bool exact)
{
	while (a->at < a->n && b->at < b->n) {
		unsigned char x = (unsigned char)a->text[a->at], y = (unsigned char)b->text[b->at];
		bool same = x == y || (!exact && tolower(x) == tolower(y));
		if (!same && (exact || (x != ' ' && y != ' ')))
			return;
		a->at += same || x == ' ';
		b->at += same || y == ' ';
	}
}

/* Reports the record that shares the longest beginning with one of the N MISSING ones, if that
 * beginning is long. */
static void report_closest_record(struct dns_evaluation *j, char *const *missing, size_t n)
{
	char place[DIFFERENCE_SIZE];
	const char *closest = NULL;
	size_t least = DIFFERENCE_FAR_BYTES;
	for (size_t k = 0; k < n; k++) {
		struct dns_spelling expected;
		dns_spelling_init(&expected, j->question->record, missing[k], false);
		for (size_t i = 0; i < j->answer->records.n; i++) {
			struct difference_side a = side_of(j, &j->records[i]),
					       b = side_of(j, &expected);
			skip_equal(&a, &b, j->question->record == RECORD_TXT);
			if (a.at < least || (a.at == a.n && b.at == b.n))
				continue;
			least = a.at + 1;
			closest = j->records[i].text;
			difference_describe(a, b, place);
		}
		buf_clear(&expected.data);
	}
	if (closest != NULL)
		report_mismatch(j, REASON_DNS_ANSWER, "the record %.*s… %s",
			(int)utf8_whole(closest, strnlen(closest, 30)), closest, place);
}

static void evaluate_required(struct dns_evaluation *j, const struct strings *wanted)
{
	for (size_t i = 0; i < wanted->n && j->reason == REASON_OK; i++)
		if (!is_among(j, wanted->item[i])) {
			need_all_records(j);
			report_closest_record(j, &wanted->item[i], 1);
			report_mismatch(j, REASON_DNS_ANSWER, "%.80s is missing; found: %.150s",
				wanted->item[i], j->shown);
		}
}

static void evaluate_any_of(struct dns_evaluation *j)
{
	const struct strings *any = &j->expect->answers.any;
	bool found = any->n == 0;
	for (size_t i = 0; i < any->n && !found; i++)
		found = is_among(j, any->item[i]);
	if (found)
		return;
	need_all_records(j);
	report_closest_record(j, any->item, any->n);
	report_mismatch(j, REASON_DNS_ANSWER,
		"none of the expected records is present; found: %.190s", j->shown);
}

static void evaluate_forbidden(struct dns_evaluation *j)
{
	const struct expected_answers *e = &j->expect->answers;
	const struct strings *records = &j->answer->records;
	bool forbidden[DNS_RECORDS_MAX] = {0}, expected[DNS_RECORDS_MAX] = {0};
	mark_listed(j, &e->none, forbidden);
	mark_listed(j, &e->exactly, expected);
	for (size_t i = 0; i < records->n && j->reason == REASON_OK; i++) {
		if (forbidden[i])
			report_mismatch(j, REASON_DNS_ANSWER, "%.120s must not be present",
				records->item[i]);
		else if (e->exactly.n > 0 && !expected[i])
			report_mismatch(j, REASON_DNS_ANSWER,
				"%.120s is present, but is not expected", records->item[i]);
	}
	if (e->exactly.n > 0 || e->none.n > 0)
		need_all_records(j);
}

static void evaluate_ttl(struct dns_evaluation *j)
{
	const struct expected_ttl *e = &j->expect->ttl;
	const struct dns_answer *a = j->answer;
	if (a->ttl_min_s == UNSET)
		return;
	if (e->min_ms != UNSET && a->ttl_min_s * 1000 < e->min_ms)
		report_mismatch(j, REASON_DNS_TTL, "the TTL is %lld s; expected: at least %lld s",
			(long long)a->ttl_min_s, (long long)e->min_ms / 1000);
	if (e->max_ms != UNSET && a->ttl_max_s * 1000 > e->max_ms)
		report_mismatch(j, REASON_DNS_TTL, "the TTL is %lld s; expected: at most %lld s",
			(long long)a->ttl_max_s, (long long)e->max_ms / 1000);
}

static void evaluate_records(struct dns_evaluation *j)
{
	const struct strings *records = &j->answer->records;
	j->records = mem_array(records->n, sizeof(*j->records));
	for (size_t i = 0; i < records->n; i++)
		dns_spelling_init(&j->records[i], j->question->record, records->item[i], true);
	evaluate_required(j, &j->expect->answers.all);
	evaluate_required(j, &j->expect->answers.exactly);
	evaluate_any_of(j);
	evaluate_forbidden(j);
	evaluate_ttl(j);
	for (size_t i = 0; i < records->n; i++)
		buf_clear(&j->records[i].data);
	free(j->records);
}

void dns_judge(struct check *check, const struct dns_question *q, const struct dns_answer *a,
	const char *at)
{
	struct dns_evaluation j = {.check = check,
		.expect = check->monitor->expect,
		.question = q,
		.answer = a,
		.at = at,
		.left_us = PATTERN_BUDGET_US,
		.reason = REASON_OK};
	char name[DNS_RCODE_SIZE];
	keep_facts(&check->result.dns, a);
	list_records(&j);
	if (a->alias_loop && a->n_records == 0)
		report_mismatch(&j, REASON_DNS_CNAME_LOOP, "the aliases of %.150s form a loop",
			check->monitor->target);
	evaluate_referral(&j);
	evaluate_rcode(&j);
	evaluate_flags(&j);
	if (a->rcode == 0 && a->n_records > 0)
		evaluate_records(&j);
	report_mismatch(&j, REASON_OK, "%s from %s",
		a->n_records > 0 ? j.shown : dns_rcode_name(a->rcode, name), at);
	if (j.expect->same.answers)
		dns_same_record(check, q->record, a);
	check_end(check, j.reason, "%s", j.detail);
}
