// SPDX-License-Identifier: MIT
/*
 * The text of an incident into markdown.c. Only the allowed elements and URL schemes come out, properly nested, and no letter is lost.
 */
#include "coordinator/statuspages/markdown.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <ctype.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

static bool skip(const char **at, const char *text)
{
	bool found = strncasecmp(*at, text, strlen(text)) == 0;

	*at += found ? strlen(text) : 0;
	return found;
}

/* AT follows the name of ELEMENT. Returns the place after its tag. */
static const char *check_attributes(const char *element, const char *at)
{
	if (strcmp(element, "a") == 0) {
		ensure(skip(&at, " href=\""));
		ensure(skip(&at, "http://") || skip(&at, "https://") || skip(&at, "mailto:"));
		at += strcspn(at, "\"<> \t\r\n");
		if (skip(&at, "\" title=\""))
			at += strcspn(at, "\"<>");
		ensure(skip(&at, "\""));
	} else if ((strcmp(element, "ol") == 0 && skip(&at, " start=\"")) ||
		   (strcmp(element, "li") == 0 && skip(&at, " value=\""))) {
		at += strspn(at, "0123456789");
		ensure(skip(&at, "\""));
	}
	ensure(skip(&at, ">"));
	return at;
}

static void check_elements(const char *at)
{
	static const char *const elements[] = {"br", "p", "ul", "ol", "li", "em", "strong", "a"};
	size_t *open = mem_array(strlen(at) + 1, sizeof(*open)), depth = 0;
	bool in_link = false;

	while (*(at += strcspn(at, "<>\""))) {
		size_t i = 0;
		ensure(skip(&at, "<"));
		bool closes = skip(&at, "/");
		while (!skip(&at, elements[i]))
			ensure(++i < ARRAY_LEN(elements));
		if (strcmp(elements[i], "a") == 0) {
			ensure(in_link == closes);
			in_link = !closes;
		}
		if (closes) {
			ensure(depth > 0 && open[--depth] == i && skip(&at, ">"));
			continue;
		}
		at = check_attributes(elements[i], at);
		if (i > 0)
			open[depth++] = i;
	}
	ensure(depth == 0);
	free(open);
}

/* Letters of the markup could make up for lost ones, so they do not count. */
static void check_letters(const char *text, const char *html)
{
	long count[128] = {0};

	for (; *text; text++)
		if ((unsigned char)*text < 128 && isalpha(*text))
			count[(int)*text]++;
	while (*html) {
		if (skip(&html, "<a href=\""))
			continue;
		if (*html == '<' || *html == '&')
			html += strcspn(html, *html == '<' ? ">" : ";");
		else if ((unsigned char)*html < 128)
			count[(int)*html]--;
		html++;
	}
	for (size_t i = 0; i < ARRAY_LEN(count); i++)
		ensure(count[i] <= 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	char *text = mem_strndup(size_bytes > 0 ? (const char *)data : "", size_bytes);

	for (int plain = 0; plain < 2 && utf8_is_text(text, strlen(text)); plain++) {
		struct buf html, lines;
		buf_init(&html, MARKDOWN_HTML_MAX_BYTES(strlen(text)));
		buf_init(&lines, strlen(text) + 2);
		if (plain)
			markdown_put_plain(&html, text);
		else
			markdown_put_both(&html, &lines, text);
		check_elements(buf_text(&html));
		check_letters(text, buf_text(&html));
		buf_clear(&html);
		buf_clear(&lines);
	}
	free(text);
	return 0;
}
