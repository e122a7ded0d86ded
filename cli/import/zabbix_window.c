// SPDX-License-Identifier: MIT
/*
 * Evaluates the functions of a trigger over an item's last values, such as max(…,#3) and
 * count(…,10m,"eq","0"), for a series that changes once from a good value to a bad one.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define COMPARISONS_MAX 8
#define WAIT_MAX_MS     (7 * (int64_t)DAY_MS) /* the limit of alert.after */

enum function { LAST, MINIMUM, MAXIMUM, AVERAGE, SUM, COUNT };
static const char *const function_names[] = {"last", "min", "max", "avg", "sum", "count", NULL};

struct comparison {
	enum function function;
	int64_t n_values;
	const char *operator;
	double bound;
	const char *count_operator; /* selects the values that count() counts */
	double count_bound;
};

static bool compares(double value, const char *operator, double bound)
{
	return strchr(operator, value<bound ? '<' : value> bound ? '>' : '=') != NULL;
}

/* The number of values in WINDOW, "#3" or "5m"; 0: it has another form. */
static int64_t count_values(struct import *im, const char *window, int64_t delay_ms)
{
	char *text = zabbix_expand(im, window), *end = text;
	int64_t n = !*text         ? 1
		    : *text == '#' ? strtol(text + 1, &end, 10)
				   : (zabbix_duration_ms(im, text) + delay_ms - 1) / delay_ms;
	bool is_whole = *text != '#' || !*end;

	free(text);
	return is_whole && n > 0 && n <= WAIT_MAX_MS / delay_ms + 1 ? n : 0;
}

static bool read_comparison(
	struct import *im, const json_t *term, int64_t delay_ms, struct comparison *c)
{
	static const char *const names[] = {"", "eq", "ne", "gt", "ge", "lt", "le", NULL},
				 *const operators[] = {"=", "=", "<>", ">", ">=", "<", "<="};
	const json_t *arguments = json_object_get(term, "arguments");
	int function = member_enum(term, "function", function_names, -1),
	    selects = name_index(names, value_text(json_array_get(arguments, 1), "", ""), -1);

	if (function == -1 || selects == -1) {
		zabbix_leave(im, "the function %s() is not converted%s",
			member_text_or_empty(term, "function"),
			function == -1 ? " for this item" : " with this operator");
		return false;
	}
	*c = (struct comparison){.function = (enum function)function,
		.n_values = count_values(
			im, value_text(json_array_get(arguments, 0), "", ""), delay_ms),
		.operator= member_text_or_empty(term, "operator"),
		.bound = zabbix_number(im, member_text_or_empty(term, "constant")),
		.count_operator = operators[selects],
		.count_bound = zabbix_number(im, value_text(json_array_get(arguments, 2), "", ""))};
	if (c->n_values == 0)
		zabbix_leave(im, "its period is no known duration or count of at most a week");
	else if (isnan(c->bound) || (function == COUNT && isnan(c->count_bound)))
		zabbix_leave(im, ZABBIX_NO_NUMBER);
	else
		return true;
	return false;
}

/* The result of the function if the newest N_BAD values are BAD, and the others GOOD. */
static double result_of(const struct comparison *c, int64_t n_bad, double good, double bad)
{
	double bads = (double)(n_bad < c->n_values ? n_bad : c->n_values),
	       goods = (double)c->n_values - bads;

	if (c->function == COUNT)
		return bads * compares(bad, c->count_operator, c->count_bound) +
		       goods * compares(good, c->count_operator, c->count_bound);
	if (c->function == SUM)
		return bads * bad + goods * good;
	if (bads == 0 || goods == 0 || c->function == LAST)
		return goods == 0 ? bad : good;
	if (c->function == AVERAGE)
		return (bads * bad + goods * good) / (bads + goods);
	return (c->function == MINIMUM) == (good < bad) ? good : bad;
}

struct conjunction {
	struct comparison comparison[COMPARISONS_MAX];
	size_t n;
	int64_t n_values; /* of the longest window */
};

static bool read_conjunction(
	struct import *im, const json_t *clause, int64_t delay_ms, struct conjunction *all)
{
	*all = (struct conjunction){.n = json_array_size(clause)};
	if (all->n > COMPARISONS_MAX) {
		zabbix_leave(im, "it joins more than %d comparisons", COMPARISONS_MAX);
		return false;
	}
	for (size_t i = 0; i < all->n; i++) {
		if (!read_comparison(im, json_array_get(clause, i), delay_ms, &all->comparison[i]))
			return false;
		if (all->comparison[i].n_values > all->n_values)
			all->n_values = all->comparison[i].n_values;
	}
	return true;
}

static bool all_hold(const struct conjunction *all, int64_t n_bad, double good, double bad)
{
	for (const struct comparison *c = all->comparison; c < all->comparison + all->n; c++)
		if (!compares(result_of(c, n_bad, good, bad), c->operator, c->bound))
			return false;
	return true;
}

int64_t zabbix_wait_ms(
	struct import *im, const json_t *clause, int64_t delay_ms, double good, double bad)
{
	struct conjunction all;

	if (!read_conjunction(im, clause, delay_ms, &all) || all_hold(&all, 0, good, bad) ||
		!all_hold(&all, all.n_values, good, bad))
		return -1;
	int64_t too_few = 0, enough = all.n_values;

	while (enough - too_few > 1) {
		int64_t middle = (too_few + enough) / 2;

		*(all_hold(&all, middle, good, bad) ? &enough : &too_few) = middle;
	}
	return (enough - 1) * delay_ms;
}

bool zabbix_evaluate(struct import *im, const json_t *clause, int64_t delay_ms, bool *fires, int n)
{
	struct conjunction all;

	if (!read_conjunction(im, clause, delay_ms, &all))
		return false;
	for (int value = 0; value < n; value++)
		fires[value] = all_hold(&all, 0, value, value);
	return true;
}
