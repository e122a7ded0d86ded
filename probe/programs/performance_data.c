// SPDX-License-Identifier: MIT
/*
 * 'label'=value[UOM];[warn];[crit];[min];[max]
 *
 * A label with blanks, = or ' is in quotes, in which '' is one quote. The value U means that it
 * could not be determined. Ranges are kept as they are written. A text that is longer than a result
 * may have is cut; a range that is longer is left out, since a part of it would have another
 * meaning.
 */
#include "probe/programs/performance_data.h"

#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define NUMBER_MAX_BYTES 40
#define RANGE_CHARACTERS "0123456789+-.eE:~@"

/* A part of the output. */
struct span {
	const char *at, *end;
};

static bool is_blank(char c)
{
	return c == ' ' || (c >= '\t' && c <= '\r') || c == '\0';
}

static void skip_blanks(struct span *s)
{
	while (s->at < s->end && is_blank(*s->at))
		s->at++;
}

/* ---- one value */

/* Reads the label and the = after it. Returns the label, or NULL. */
static char *read_name(struct span *s)
{
	char name[MEASURE_NAME_MAX + 1];
	size_t n = 0;
	bool quoted = s->at < s->end && *s->at == '\'';
	s->at += quoted;
	for (; s->at < s->end; s->at++) {
		if (quoted && *s->at == '\'') {
			if (s->end - s->at < 2 || s->at[1] != '\'')
				break;
			s->at++;
		} else if (!quoted && (*s->at == '=' || is_blank(*s->at))) {
			break;
		}
		if (n < MEASURE_NAME_MAX)
			name[n++] = *s->at;
	}
	s->at += quoted && s->at < s->end;
	n = utf8_whole(name, n);
	if (n == 0 || s->at == s->end || *s->at != '=')
		return NULL;
	s->at++;
	return utf8_clean(name, n, MEASURE_NAME_MAX);
}

/* Reads the number at the beginning of S. NAN: there is none. */
static double read_number(struct span *s)
{
	char text[NUMBER_MAX_BYTES + 1], *end;
	size_t n = 0;
	while (n < NUMBER_MAX_BYTES && s->at + n < s->end &&
		strchr("0123456789+-.,eE", s->at[n]) != NULL && s->at[n] != '\0')
		n++;
	memcpy(text, s->at, n);
	text[n] = '\0';
	/* Plugins that relay the output of another machine write its decimal comma. */
	char *comma = strchr(text, ',');
	if (comma != NULL && comma[1] >= '0' && comma[1] <= '9') {
		if (strchr(text, '.') != NULL || strchr(comma + 1, ',') != NULL)
			return NAN; /* a part of 1,234.5 would be another number */
		*comma = '.';
	}
	double value = strtod(text, &end);
	s->at += end - text;
	return end == text || !isfinite(value) ? NAN : value;
}

/* Cuts the text up to the next ; or the end of S. */
static struct span next_part(struct span *s)
{
	struct span part = *s;
	const char *semicolon = memchr(s->at, ';', (size_t)(s->end - s->at));
	if (semicolon != NULL)
		part.end = semicolon;
	s->at = semicolon != NULL ? semicolon + 1 : s->end;
	return part;
}

static char *read_range(struct span *s)
{
	struct span part = next_part(s);
	size_t n = (size_t)(part.end - part.at);
	if (n == 0 || n > MEASURE_RANGE_MAX)
		return NULL;
	for (size_t i = 0; i < n; i++)
		if (part.at[i] == '\0' || strchr(RANGE_CHARACTERS, part.at[i]) == NULL)
			return NULL;
	return mem_strndup(part.at, n);
}

static double read_limit(struct span *s)
{
	struct span part = next_part(s);
	double value = read_number(&part);
	return part.at == part.end ? value : NAN;
}

/* Reads the text after the =, up to a blank. Returns false if it is not a value. */
static bool read_value(struct span *s, struct measure *m)
{
	struct span all = *s;
	while (s->at < s->end && !is_blank(*s->at))
		s->at++;
	all.end = s->at;
	struct span first = next_part(&all);
	bool unknown = first.end - first.at == 1 && *first.at == 'U';
	m->value = unknown ? NAN : read_number(&first);
	if (!unknown && isnan(m->value))
		return false;
	size_t n = (size_t)(first.end - first.at);
	if (!unknown && n > 0)
		m->unit = utf8_clean(first.at, n, MEASURE_UNIT_MAX);
	m->warning = read_range(&all);
	m->critical = read_range(&all);
	m->min = read_limit(&all);
	m->max = read_limit(&all);
	return true;
}

/* ---- all values */

static void read_all(struct span s, struct list *measures)
{
	for (skip_blanks(&s); s.at < s.end && measures->n < MEASURES_MAX; skip_blanks(&s)) {
		struct measure m = {.name = read_name(&s)};
		if (m.name == NULL || !read_value(&s, &m)) {
			free(m.name);
			while (s.at < s.end && !is_blank(*s.at))
				s.at++;
			continue;
		}
		utf8_replace_controls(m.name, '?');
		if (m.unit != NULL)
			utf8_replace_controls(m.unit, '?');
		measures->item = mem_resize(measures->item, measures->n + 1, sizeof(m));
		((struct measure *)measures->item)[measures->n++] = m;
	}
}

void performance_data_read(const char *output, size_t n, struct list *measures)
{
	struct span all = {output, output + n}, first = all, rest = all;
	const char *line = n > 0 ? memchr(output, '\n', n) : NULL;
	first.end = line != NULL ? line : all.end;
	first.at = n > 0 ? memchr(output, '|', (size_t)(first.end - output)) : NULL;
	if (first.at != NULL)
		read_all((struct span){first.at + 1, first.end}, measures);
	rest.at = line != NULL ? memchr(line, '|', (size_t)(all.end - line)) : NULL;
	if (rest.at != NULL)
		read_all((struct span){rest.at + 1, all.end}, measures);
}

char *performance_data_text(const char *output, size_t n)
{
	struct span s = {output, output + n};
	skip_blanks(&s);
	size_t length = 0;
	while (s.at + length < s.end && s.at[length] != '\n' && s.at[length] != '|')
		length++;
	while (length > 0 && is_blank(s.at[length - 1]))
		length--;
	return utf8_replace_controls(utf8_clean(s.at, length, RESULT_DETAIL_MAX_BYTES), ' ');
}
