// SPDX-License-Identifier: MIT
#include "coordinator/explain/page_title.h"

#include "proto/base/html_references.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define BLANKS   " \t\r\n\f"
#define BOM      "\xef\xbb\xbf"
#define NO_BREAK "\xc2\xa0"
#define ELLIPSIS "..."

/* ---- the head */

static bool begins(const char *text, const char *prefix)
{
	return strncasecmp(text, prefix, strlen(prefix)) == 0;
}

static bool is_tag(const char *at, const char *name)
{
	return *at == '<' && begins(at + 1, name) && at[1 + strlen(name)] &&
	       strchr(BLANKS "/>", at[1 + strlen(name)]);
}

/* The text after the first END in TEXT, which may be NULL; NULL: there is none. */
static const char *after(const char *text, const char *end)
{
	const char *found = text ? strcasestr(text, end) : NULL;

	return found ? found + strlen(end) : NULL;
}

/* The text after the tag at AT, whose attributes may quote a '>'; NULL: it is incomplete. */
static const char *after_tag(const char *at)
{
	while (at && *at && *at != '>')
		at = *at == '"' ? after(at + 1, "\"") : *at == '\'' ? after(at + 1, "'") : at + 1;
	return at && *at ? at + 1 : NULL;
}

/* The text after the part of a head that begins at AT; NULL: AT is something else. */
static const char *skip_part(const char *at)
{
	static const char *const tags[] = {
		"!doctype", "?xml", "html", "head", "meta", "link", "base"};

	if (begins(at, "<!--"))
		return after(at + 2, "-->");
	if (is_tag(at, "script"))
		return after(after(at, "</script"), ">");
	if (is_tag(at, "style"))
		return after(after(at, "</style"), ">");
	for (size_t i = 0; i < ARRAY_LEN(tags); i++)
		if (is_tag(at, tags[i]))
			return after_tag(at);
	return NULL;
}

/* The content of the title element as it is written. The caller frees it. */
static char *raw_title(const char *at)
{
	at += begins(at, BOM) ? strlen(BOM) : 0;
	while (at && !is_tag(at += strspn(at, BLANKS), "title"))
		at = skip_part(at);
	const char *start = after_tag(at), *end = start ? strcasestr(start, "</title") : NULL;

	return end ? utf8_clean(start, (size_t)(end - start), (size_t)(end - start)) : NULL;
}

/* ---- the text */

/* No character is longer than its reference, so TEXT is changed in place. */
static void decode_references(char *text)
{
	struct buf decoded;

	buf_init(&decoded, strlen(text));
	if (html_references_decode(text, strlen(text), &decoded))
		memcpy(text, buf_text(&decoded), decoded.size_bytes + 1);
	buf_clear(&decoded);
	for (char *at = text; (at = strstr(at, NO_BREAK));)
		memset(at, ' ', strlen(NO_BREAK));
}

static void collapse_spaces(char *text)
{
	char *to = text;

	for (const char *at = text; *at; at++)
		if (*at != ' ' || (to > text && at[1] != ' ' && at[1] != '\0'))
			*to++ = *at;
	*to = '\0';
}

/* ---- titles that add nothing */

/* The phrases of RFC 9110, and those that common servers use instead, without their spaces. */
// clang-format off
static const struct {
	int status;
	const char *phrase;
} phrases[] = {
	{301, "movedpermanently"}, {302, "found"}, {303, "seeother"}, {307, "temporaryredirect"}, {308, "permanentredirect"},
	{400, "badrequest"}, {401, "unauthorized"}, {401, "authorizationrequired"}, {402, "paymentrequired"}, {403, "forbidden"},
	{404, "notfound"}, {404, "pagenotfound"}, {405, "methodnotallowed"}, {405, "notallowed"}, {406, "notacceptable"},
	{408, "requesttimeout"}, {409, "conflict"}, {410, "gone"}, {413, "contenttoolarge"}, {413, "requestentitytoolarge"},
	{421, "misdirectedrequest"}, {429, "toomanyrequests"}, {500, "internalserver"}, {500, "server"}, {501, "notimplemented"},
	{502, "badgateway"}, {503, "serviceunavailable"}, {503, "servicetemporarilyunavailable"}, {504, "gatewaytimeout"},
};
// clang-format on

static bool is_word_byte(char c)
{
	return isalnum((unsigned char)c) || (unsigned char)c >= 0x80;
}

/* Joins the words of TITLE, without the number STATUS and the words that usually surround it. */
static char *other_words(const char *title, int64_t status)
{
	char number[24], *out = mem_strdup("");
	const char *const usual[] = {number, "error", "http", "status"};

	snprintf(number, sizeof(number), "%lld", (long long)status);
	for (size_t n; *title; title += n > 0 ? n : 1) {
		for (n = 0; is_word_byte(title[n]);)
			n++;
		bool is_usual = false;
		for (size_t i = 0; i < ARRAY_LEN(usual); i++)
			is_usual |= n == strlen(usual[i]) && begins(title, usual[i]);
		if (!is_usual)
			mem_append(&out, "%.*s", (int)n, title);
	}
	return out;
}

static bool repeats_status(const char *title, int64_t status)
{
	char *words = other_words(title, status);
	bool repeats = *words == '\0';

	for (size_t i = 0; i < ARRAY_LEN(phrases); i++)
		repeats |= phrases[i].status == status && strcasecmp(words, phrases[i].phrase) == 0;
	free(words);
	return repeats;
}

char *page_title_find(const char *excerpt, int64_t status)
{
	char *title = raw_title(excerpt);

	if (!title)
		return NULL;
	decode_references(title);
	collapse_spaces(utf8_replace_controls(title, ' '));
	if (repeats_status(title, status)) {
		free(title);
		return NULL;
	}
	if (strlen(title) > PAGE_TITLE_MAX_BYTES)
		memcpy(title + utf8_whole(title, PAGE_TITLE_MAX_BYTES - strlen(ELLIPSIS)), ELLIPSIS,
			sizeof(ELLIPSIS));
	return title;
}
