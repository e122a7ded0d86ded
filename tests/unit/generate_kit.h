// SPDX-License-Identifier: MIT
/* For the tests that generate parts of the manual. With PAGES=write they write the parts, otherwise they compare them. */
#ifndef TESTS_UNIT_GENERATE_KIT_H
#define TESTS_UNIT_GENERATE_KIT_H

#include "proto/base/buf.h"
#include "proto/schema/schema_internal.h"
#include "quorate/check_kind.h"
#include "tests/unit/page_kit.h"

#define PART_MAX_BYTES 1000000

PRINTF_LIKE(2, 3) static void say(struct buf *page, const char *format, ...)
{
	va_list args;
	char *text;
	va_start(args, format);
	assert_int_not_equal(vasprintf(&text, format, args), -1);
	va_end(args);
	assert_int_equal(buf_add(page, text, strlen(text)), 0);
	free(text);
}

/* ---- of one field */

/* What F accepts, as a part of a sentence. */
static inline char *accepted(const struct field *f)
{
	char text[ACCEPTS_SIZE], value[4096];
	const char *why = "";
	if (f->type != FIELD_CUSTOM) {
		field_accepts(f, text);
		return mem_strdup(text);
	}
	if (f->accepts)
		return mem_strdup(f->accepts);
	json_t *nonsense = json_pack("[{}]");
	f->custom->unset(value);
	if (f->custom->decode(nonsense, value, &why) == 0) { /* it accepts any list */
		f->custom->clear(value);
		f->custom->unset(value);
		assert_int_equal(f->custom->decode(json_false(), value, &why), -1);
	}
	if (f->custom->clear)
		f->custom->clear(value);
	json_decref(nonsense);
	return mem_strdup(why);
}

static inline char *kinds_of(uint32_t variants)
{
	const char *names[CHECK_KIND_COUNT];
	size_t n = 0;
	char text[256];
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++)
		if (variants & 1u << kind)
			names[n++] = check_kind_names[kind];
	size_t used = 0;
	for (size_t i = 0; i < n; i++)
		used += (size_t)snprintf(
			text + used, sizeof(text) - used, "%s%s", i ? ", " : "", names[i]);
	return mem_strndup(text, used);
}

static char *without_quotes(const char *json)
{
	char *text = mem_strdup(json), *to = text;
	for (const char *c = json; *c; c++)
		if (*c != '"')
			*to++ = *c;
	*to = '\0';
	return text;
}

/* ---- the generated parts of pages */

struct part {
	const char *page, *begin, *end; /* lines, or their beginnings */
	void (*make)(struct buf *page);
};

static void write_page(const char *path, const char *text)
{
	FILE *f = fopen(path, "w");
	if (!f)
		fail_msg("%s: cannot be written", path);
	else
		fputs(text, f);
	if (f)
		fclose(f);
}

static void compare(const struct part *part, const char *is, size_t n, const char *should)
{
	size_t i = 0, line = 0;
	while (i < n && is[i] == should[i])
		line = is[i++] == '\n' ? i : line;
	if (i < n || should[i])
		fail_msg("%s is out of date, run `make pages`:\nis:     %.*s\nshould: %.*s",
			part->page, (int)strcspn(is + line, "\n"), is + line,
			(int)strcspn(should + line, "\n"), should + line);
}

/* A generated part of a man page may contain handwritten notes, which its generator copies. */
#define NOTES_BEGIN ".\\\" notes on "
#define NOTES_END   ".\\\" end of notes\n"

static void require_notes(
	const struct part *part, const char *at, const char *end, const char *made)
{
	for (; (at = strstr(at, NOTES_BEGIN)) && at < end; at++) {
		char *head = mem_strndup(at, strcspn(at, "\n") + 1);
		if (!strstr(made, head) || strstr(at + 1, head))
			fail_msg("%s: these notes have no entry or no end, or occur twice: %s",
				part->page, head);
		free(head);
	}
}

static bool writes_pages(void)
{
	return getenv("PAGES") && strcmp(getenv("PAGES"), "write") == 0;
}

static void generate_parts(const struct part *parts, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const struct part *part = &parts[i];
		char *page = read_page(part->page), *at = strstr(page, part->begin), *end;
		struct buf made, whole;
		if (!at || !(end = strstr(at, part->end))) {
			fail_msg("%s: no part %s", part->page, part->begin);
			return;
		}
		at += strlen(part->begin);
		buf_init(&made, PART_MAX_BYTES);
		buf_init(&whole, PART_MAX_BYTES);
		part->make(&made);
		require_notes(part, at, end, buf_text(&made));
		if (writes_pages()) {
			say(&whole, "%.*s%s%s", (int)(at - page), page, buf_text(&made), end);
			write_page(part->page, buf_text(&whole));
		} else {
			compare(part, at, (size_t)(end - at), buf_text(&made));
		}
		buf_clear(&made);
		buf_clear(&whole);
		free(page);
	}
}

#endif
