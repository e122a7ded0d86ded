// SPDX-License-Identifier: MIT
#include "coordinator/explain/facts_ja.h"

#include "coordinator/calendar/recurrence.h"
#include "coordinator/explain/time_words.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/reason.h"
#include "quorate/sentence.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define VALUES_MAX     7
#define WORDS_SIZE     256
#define DEPTH_MAX      3
#define TEXT_MAX_BYTES 4096

struct form {
	const char *format, *ja;
	const char *code, *brief[NOTIFICATION_LANGUAGES];
	const char *shown_code, *en, *one[NOTIFICATION_LANGUAGES];
};

// clang-format off
#define SHORT(prefix, ...) .code = prefix, .brief = {__VA_ARGS__}
#define SHOWN(prefix, ...) .shown_code = prefix, __VA_ARGS__
#define ROW(...)           {.format = __VA_ARGS__},
#define NAMED(name, ...)   ROW(__VA_ARGS__)
static const struct form sentences[] = {SENTENCES(NAMED, ROW) {0}}, terms[] = {SENTENCE_TERMS(NAMED, ROW) {0}};

/* "ms" has to come before "m". */
static const struct unit {
	const char *symbol, *english, *ja;
} units[] = {{"ms", "millisecond", "ms"}, {"d", "day", "日"}, {"h", "hour", "時間"}, {"m", "minute", "分"}, {"s", "second", "秒"}, {0}};
// clang-format on

struct span {
	const char *at;
	size_t n;
};

/* Copies the text before the next conversion of *FORMAT to WORDS, and advances to that conversion.
 * Returns the length. */
static size_t read_words(const char **format, char words[WORDS_SIZE])
{
	const char *c = *format;
	size_t n = 0;

	for (; *c && (*c != '%' || c[1] == '%'); c += *c == '%' ? 2 : 1) {
		ensure(n < WORDS_SIZE);
		words[n++] = *c;
	}
	*format = c;
	return n;
}

/* Matches TEXT (all of it if WHOLE, else a prefix) against the printf FORMAT, and extracts the
 * VALUES. A value ends where the words after it first occur. */
static bool match(const char *format, const char *text, bool whole, struct span values[VALUES_MAX])
{
	char words[WORDS_SIZE] = "";
	size_t n = read_words(&format, words);

	if (strncmp(text, words, n) != 0)
		return false;
	for (int i = 0; *format; i++) {
		ensure(i < VALUES_MAX);
		while (*format == '%')
			format += 2 + strspn(format + 1, "0123456789.*lz");
		text += n;
		n = read_words(&format, words);
		size_t left = strlen(text);
		if (left < n)
			return false;
		bool ends_text = !*format && (whole || n == 0);
		const char *end = ends_text ? text + left - n : memmem(text, left, words, n);
		if (!end || memcmp(end, words, n) != 0)
			return false;
		values[i] = (struct span){text, (size_t)(end - text)};
		text = end;
	}
	return !whole || text[n] == '\0';
}

/* Returns the text of B if COMPLETE, else NULL. B is empty afterwards. */
static char *finish(struct buf *b, bool complete)
{
	if (complete)
		return buf_take(b);
	buf_clear(b);
	return NULL;
}

/* TEXT is a duration such as "3m 20s", "1h30m" or "4.0 s"; else the result is NULL. */
static char *spell_duration(const char *text, enum notification_language language)
{
	bool fits = *text != '\0', ja = language == NOTIFICATION_JAPANESE;
	struct buf out;

	buf_init(&out, TEXT_MAX_BYTES);
	while (fits && *text) {
		while (text[0] == '0' && isdigit((unsigned char)text[1]))
			text++;
		size_t digits = strspn(text, "0123456789.");
		const char *name = text + digits + (text[digits] == ' ');
		const struct unit *unit = units;
		while (unit->symbol && strncmp(name, unit->symbol, strlen(unit->symbol)) != 0)
			unit++;
		if (digits == 0 || !unit->symbol)
			return finish(&out, false);
		fits = buf_printf(&out, "%s%.*s %s%s", *buf_text(&out) ? " " : "", (int)digits,
			       text, ja ? unit->ja : unit->english,
			       ja || (digits == 1 && *text == '1') ? "" : "s") == 0;
		text = name + strlen(unit->symbol);
		text += *text == ' ';
	}
	return finish(&out, fits);
}

/* TEXT is a duration, or a date such as "2027-01-03"; else the result is NULL. */
static char *spell_time(const char *text, enum notification_language language)
{
	char *instant = mem_printf("%sT00:00:00Z", text), day[TIME_WORDS_SIZE];
	int64_t wall_ms;
	bool is_date = time_parse(instant, &wall_ms) == 0;

	free(instant);
	if (!is_date)
		return spell_duration(text, language);
	const struct wall_time t = wall_time("UTC", wall_ms);
	return mem_strdup(time_words_day(day, language, 0, t.month, t.day));
}

static char *translate(const struct form *forms, const char *english, const char *noun, int depth);
static char *normalize_japanese(char *text);

static char *translate_term(const char *english, int depth)
{
	char *ja = spell_time(english, NOTIFICATION_JAPANESE);

	for (enum reason reason = 0; !ja && reason < REASON_COUNT; reason++)
		if (strcmp(english, reason_text_en(reason)) == 0)
			ja = mem_strdup(reason_text_ja(reason));
	return ja || depth == DEPTH_MAX ? ja : translate(terms, english, NULL, depth + 1);
}

/* MARK precedes the value's number in the form: '@' translates it, '#' spells out a time in
 * English. */
static bool add_term(struct buf *out, char mark, struct span value, int depth)
{
	char *english = mem_printf("%.*s", (int)value.n, value.at),
	     *words = mark == '@' ? translate_term(english, depth)
				  : spell_time(english, NOTIFICATION_ENGLISH);
	bool added = words && buf_add(out, words, strlen(words)) == 0;

	free(words);
	free(english);
	return added;
}

static char *fill(const char *ja, const struct span values[VALUES_MAX], const char *noun, int depth)
{
	bool fits = true;
	struct buf out;

	buf_init(&out, TEXT_MAX_BYTES);
	for (; fits && *ja; ja++) {
		if (*ja == '@' || *ja == '#') {
			fits = add_term(&out, ja[0], values[ja[1] - '1'], depth);
			ja++;
		} else if (*ja == '$') {
			struct span value = values[*++ja - '1'];
			fits = buf_add(&out, value.at, value.n) == 0;
		} else if (*ja == '{' && noun) {
			fits = buf_add(&out, noun, strlen(noun)) == 0;
			ja = strchr(ja, '}');
		} else if (*ja != '{' && *ja != '}') {
			fits = buf_add(&out, ja, 1) == 0;
		}
	}
	return finish(&out, fits);
}

static char *translate(const struct form *forms, const char *english, const char *noun, int depth)
{
	struct span values[VALUES_MAX] = {0};
	char *ja = NULL;

	for (; !ja && forms->format; forms++)
		if (forms->ja && match(forms->format, english, true, values))
			ja = fill(forms->ja, values, noun, depth);
	return ja;
}

char *facts_japanese(const char *english, const char *noun)
{
	return translate(sentences, english, noun, 0);
}

char *facts_japanese_term(const char *english)
{
	char *ja = translate_term(english, 0);

	return ja ? normalize_japanese(ja) : NULL;
}

static bool has_prefix(const char *code, const char *prefix)
{
	return code && prefix && strncmp(code, prefix, strlen(prefix)) == 0;
}

char *facts_short(
	const struct alert_reason *reason, const char *noun, enum notification_language language)
{
	struct span values[VALUES_MAX] = {0};

	for (const struct form *f = sentences; f->format; f++) {
		if (!has_prefix(reason->code, f->code) ||
			!match(f->format, reason->text, false, values))
			continue;
		char *text = fill(f->brief[language], values, noun, 0);
		bool quoted = strcmp(f->brief[language], "$1") == 0;
		if (text)
			return language == NOTIFICATION_JAPANESE && !quoted
				       ? normalize_japanese(text)
				       : text;
	}
	return NULL;
}

char *facts_reword(const char *english, const char *format, const char *const *forms,
	enum notification_language language)
{
	struct span values[VALUES_MAX] = {0};
	char *text = match(format, english, true, values) ? fill(forms[language], values, NULL, 0)
							  : NULL;

	return text && language == NOTIFICATION_JAPANESE ? normalize_japanese(text) : text;
}

/* ---- sentences about seats */

bool facts_may_mention_seats(const char *code)
{
	for (const struct form *f = sentences; f->format; f++)
		if (has_prefix(code, f->shown_code))
			return true;
	return false;
}

char *facts_with_noun(const char *code, const char *english, const char *noun)
{
	struct span values[VALUES_MAX] = {0};

	for (const struct form *f = sentences; english && noun && f->format; f++)
		if (f->en && has_prefix(code, f->shown_code) &&
			match(f->format, english, true, values))
			return fill(f->en, values, noun, 0);
	return NULL;
}

char *facts_of_one_seat(const char *code, const char *english, enum notification_language language)
{
	char *text = NULL;

	for (const struct form *f = sentences; !text && english && f->format; f++)
		if (f->one[language] && has_prefix(code, f->shown_code))
			text = facts_reword(english, f->format, f->one, language);
	return text;
}

/* ---- texts without English */

/* The length of the quotation with which TEXT begins; 0: it begins with none. A long one may have
 * lost its end. */
static size_t quotation_length(const char *text)
{
	size_t n = 1;

	if (*text != '"')
		return 0;
	while (text[n] && text[n] != '"')
		n += text[n] == '\\' && text[n + 1] ? 2 : 1;
	return n + (text[n] == '"');
}

/* Whether a message has no blank between the bytes BEFORE and AFTER. The dashboard, which shares
 * the forms, has one. */
static bool is_joined(char before, char after)
{
	bool wide_before = (unsigned char)before >= 0x80, wide_after = (unsigned char)after >= 0x80;

	return (wide_before || isdigit((unsigned char)before)) &&
	       (wide_after || isdigit((unsigned char)after)) && (wide_before || wide_after);
}

/* Takes ownership of TEXT, which is Japanese, and outside of quotations translates "ms" and
 * "(absent)" and removes the blanks around numbers. */
static char *normalize_japanese(char *text)
{
	char *out = mem_alloc(4 * strlen(text) + 1), *end = out;

	for (const char *c = text; *c;) {
		size_t n = quotation_length(c);
		if (c > text && isdigit((unsigned char)c[-1]) && strncmp(c, " ms", 3) == 0 &&
			!isalpha((unsigned char)c[3])) {
			end = stpcpy(end, "ミリ秒");
			c += strlen(" ms");
		} else if (strncmp(c, "(absent)", strlen("(absent)")) == 0) {
			end = stpcpy(end - (end > out && end[-1] == ' '), "（なし）");
			c += strlen("(absent)");
		} else if (*c == ' ' && end > out && is_joined(end[-1], c[1])) {
			c++;
		} else {
			n = n > 0 ? n : 1;
			end = mempcpy(end, c, n);
			c += n;
		}
	}
	free(text);
	return out;
}

/* Whether TEXT has English prose, as when a matched value includes the rest of a sentence. Commands
 * and names of steps are in single quotes. */
static bool has_prose(const char *text)
{
	bool quoted = false;

	for (const char *c = text; *c; c += quotation_length(c) ? quotation_length(c) : 1) {
		quoted ^= *c == '\'';
		if (!quoted && islower((unsigned char)c[0]) && c[1] == ' ' &&
			islower((unsigned char)c[2]))
			return true;
	}
	return false;
}

/* Whether the N bytes of WORD are a URL, a host name or an IP address. A number such as 3.5 is
 * none. */
static bool is_address(const char *word, size_t n)
{
	size_t marks = 0;

	for (size_t i = 0; i < n; i++)
		marks += word[i] == '.' || word[i] == ':';
	return marks > 1 || (marks == 1 && isalpha((unsigned char)*word));
}

static char *pick_values(const char *english)
{
	struct buf out;

	buf_init(&out, TEXT_MAX_BYTES);
	for (const char *c = english; *(c += strspn(c, " ("));) {
		size_t quoted = quotation_length(c), whole = quoted ? quoted : strcspn(c, " \""),
		       n = whole;
		while (!quoted && n > 0 && strchr(".,:;)", c[n - 1]))
			n--;
		if ((quoted || is_address(c, n)) &&
			buf_printf(&out, "%s%.*s", out.size_bytes ? "、" : "", (int)n, c) == -1)
			break;
		c += whole;
	}
	return finish(&out, out.size_bytes > 0);
}

char *facts_only_japanese(const char *english, const char *noun)
{
	char *ja = facts_japanese(english, noun);

	if (ja && !has_prose(ja))
		return normalize_japanese(ja);
	free(ja);
	return pick_values(english);
}
