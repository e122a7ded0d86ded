// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/markdown.h"

#include "coordinator/statuspages/markup.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define LIST_DEPTH_MAX  4
#define PAREN_DEPTH_MAX 8 /* in a URL; it bounds how often a byte is scanned */
#define DIGITS_MAX      9

/* ---- the inside of a paragraph: a scan gives each byte a role, and then the bytes are written in
 * order */

enum role : int {
	ROLE_TEXT,
	ROLE_SYNTAX,
	ROLE_BREAK,
	ROLE_EM,
	ROLE_EM_END,
	ROLE_STRONG,
	ROLE_STRONG_END,
	ROLE_LINK_END,
	ROLE_LINK,      /* the [ of a link */
	ROLE_URL,       /* the first byte of a bare URL */
	ROLE_ANGLE_URL, /* the < before a URL */
};

struct cell {
	enum role role;
	size_t url_at, url_bytes;     /* of the last three roles */
	size_t title_at, title_bytes; /* of ROLE_LINK */
};

/* The unused part of a run of * or _. Runs are numbered from 1, and 0 means none. */
struct run {
	size_t at, n, whole_n, previous;
	bool opens, closes;
};

struct bracket {
	size_t at, runs_before;
};

struct inlines {
	const char *text;
	struct cell *cell;
	struct run *run;
	size_t n_runs;
	struct bracket *bracket; /* a stack */
	size_t n_brackets;
};

static bool is_punctuation(char c)
{
	return (unsigned char)c < 0x80 && ispunct((unsigned char)c);
}

/* Whether the character that has the byte AT is punctuation, or a space beyond ASCII, in European
 * or East Asian text. */
static bool is_boundary(const char *text, size_t at)
{
	static const uint32_t ranges[][2] = {{0xa0, 0xa1}, {0xa7, 0xa7}, {0xab, 0xab}, {0xb6, 0xb7},
		{0xbb, 0xbb}, {0xbf, 0xbf}, {0x2000, 0x200a}, {0x2010, 0x2027}, {0x202f, 0x205f},
		{0x3000, 0x3003}, {0x3008, 0x3011}, {0x3014, 0x301f}, {0x30fb, 0x30fb},
		{0xff01, 0xff0f}, {0xff1a, 0xff20}, {0xff3b, 0xff40}, {0xff5b, 0xff65}};
	uint32_t c;

	if ((unsigned char)text[at] < 0x80)
		return is_punctuation(text[at]);
	while (at > 0 && ((unsigned char)text[at] & 0xc0) == 0x80)
		at--;
	utf8_decode(text + at, &c);
	for (size_t i = 0; i < ARRAY_LEN(ranges); i++)
		if (c >= ranges[i][0] && c <= ranges[i][1])
			return true;
	return false;
}

/* Whether TEXT begins with a character that ends a bare URL: one beyond ASCII, unless its script
 * has spaces between words. */
static bool ends_bare_url(const char *text)
{
	uint32_t c;

	if ((unsigned char)*text < 0xc0)
		return *text == '[' || *text == ']';
	utf8_decode(text, &c);
	return !(c >= 0xc0 && c < 0xe00) && !(c >= 0x1e00 && c < 0x2000);
}

static bool is_space(char c)
{
	return c == '\0' || c == ' ' || c == '\t' || c == '\n';
}

/* The length of the scheme that TEXT begins with; 0: it has none that is allowed. */
static size_t scheme_length(const char *text, bool mail)
{
	char head[9] = {0}; /* the search for a scheme must not go through the whole text */

	memcpy(head, text, strnlen(text, sizeof(head) - 1));
	if (url_is_http(head))
		return (size_t)(url_after_scheme(head) - head);
	return mail && strncasecmp(text, "mailto:", 7) == 0 ? 7 : 0;
}

/* The length of the URL that TEXT begins with; 0: there is none. A BARE one ends where Japanese
 * text follows without a space. */
static size_t url_length(const char *text, bool bare)
{
	size_t scheme = scheme_length(text, !bare), n = scheme, depth = 0;

	if (scheme == 0)
		return 0;
	for (; (unsigned char)text[n] > ' ' && !strchr("<>\"\\`\x7f", text[n]); n++) {
		if (bare && ends_bare_url(text + n))
			break;
		if ((text[n] == ')' && depth-- == 0) ||
			(text[n] == '(' && ++depth > PAREN_DEPTH_MAX))
			break;
	}
	while (bare && n > scheme && strchr(".,:;!?*_~'", text[n - 1]))
		n--;
	return n > scheme ? n : 0;
}

/* Inside of the marks, only ASCII counts as punctuation, so that emphasis works beside Japanese
 * brackets, where CommonMark needs spaces. */
static size_t scan_run(struct inlines *s, size_t at)
{
	const char *text = s->text;
	size_t n = strspn(text + at, text[at] == '*' ? "*" : "_");
	char before = (char)(at > 0 ? text[at - 1] : ' '), after = text[at + n];
	bool apart_before = at > 0 && is_boundary(text, at - 1),
	     apart_after = is_boundary(text, at + n);
	bool left = !is_space(after) &&
		    (!is_punctuation(after) || is_space(before) || apart_before),
	     right = !is_space(before) &&
		     (!is_punctuation(before) || is_space(after) || apart_after),
	     in_words = text[at] == '*';

	if (isdigit((unsigned char)before) && isdigit((unsigned char)after))
		return n; /* 2*3*4 is a product, although CommonMark emphasizes the 3 */
	s->run[++s->n_runs] = (struct run){.at = at,
		.n = n,
		.whole_n = n,
		.opens = left && (in_words || !right || apart_before),
		.closes = right && (in_words || !left || apart_after)};
	return n;
}

static bool is_pair(const struct inlines *s, const struct run *opener, const struct run *closer)
{
	bool ambiguous = (opener->closes || closer->opens) && closer->whole_n % 3 != 0 &&
			 (opener->whole_n + closer->whole_n) % 3 == 0;

	return opener->opens && s->text[opener->at] == s->text[closer->at] && !ambiguous;
}

static void emphasize(struct inlines *s, struct run *opener, struct run *closer)
{
	size_t n = opener->n >= 2 && closer->n >= 2 ? 2 : 1;

	opener->n -= n;
	s->cell[opener->at + opener->n + n - 1].role = ROLE_SYNTAX;
	s->cell[closer->at + n - 1].role = ROLE_SYNTAX;
	s->cell[opener->at + opener->n].role = n == 2 ? ROLE_STRONG : ROLE_EM;
	s->cell[closer->at].role = n == 2 ? ROLE_STRONG_END : ROLE_EM_END;
	closer->at += n;
	closer->n -= n;
}

/* Pairs the runs after the first BOTTOM ones, and removes them ("process emphasis" in the appendix
 * of CommonMark). */
static void pair_runs(struct inlines *s, size_t bottom)
{
	size_t searched[2][2][3] = {0}, top = 0; /* no opener is at or below these runs */

	for (size_t i = bottom + 1; i <= s->n_runs; i++) {
		struct run *closer = &s->run[i];
		size_t *floor =
			&searched[s->text[closer->at] == '*'][closer->opens][closer->whole_n % 3];

		while (closer->closes && closer->n > 0) {
			size_t k = top;
			while (k > *floor && !is_pair(s, &s->run[k], closer))
				k = s->run[k].previous;
			if (k <= *floor) {
				*floor = i - 1;
				break;
			}
			emphasize(s, &s->run[k], closer);
			top = s->run[k].n > 0 ? k : s->run[k].previous;
		}
		if (closer->n > 0 && closer->opens) {
			closer->previous = top;
			top = i;
		}
	}
	s->n_runs = bottom;
}

/* Reads the title of LINK, if one follows its URL. Returns where the ) has to be. */
static size_t scan_title(const char *text, struct cell *link)
{
	size_t end = link->url_at + link->url_bytes, at = end + strspn(text + end, " \t");

	if (at == end || !text[at] || !strchr("\"'(", text[at]))
		return at;
	const char stops[] = {(char)(text[at] == '(' ? ')' : text[at]), text[at], '\\', '\n', '\0'};
	link->title_at = at + 1;
	link->title_bytes = strcspn(text + at + 1, stops);
	at += 1 + link->title_bytes;
	return text[at] == stops[0] ? at + 1 + strspn(text + at + 1, " \t") : end;
}

/* Returns the number of bytes that the ] at AT ends. An image stays text, and so does a link
 * without words, which nobody would see. */
static size_t scan_link_end(struct inlines *s, size_t at)
{
	const char *text = s->text;

	if (s->n_brackets == 0)
		return 1;
	struct bracket open = s->bracket[--s->n_brackets];
	size_t n = text[at + 1] == '(' ? url_length(text + at + 2, false) : 0;
	bool image = open.at > 0 && text[open.at - 1] == '!' &&
		     (open.at < 2 || s->cell[open.at - 2].role != ROLE_SYNTAX);
	struct cell link = {.role = ROLE_LINK, .url_at = at + 2, .url_bytes = n};
	size_t end = n > 0 ? scan_title(text, &link) : at;

	if (text[end] != ')' || image || open.at + 1 + strspn(text + open.at + 1, " \t\n") == at)
		return 1;
	pair_runs(s, open.runs_before);
	s->n_brackets = 0; /* links do not nest */
	s->cell[open.at] = link;
	s->cell[at].role = ROLE_LINK_END;
	for (size_t i = at + 1; i <= end; i++)
		s->cell[i].role = ROLE_SYNTAX;
	return end + 1 - at;
}

/* The length of the code span that TEXT begins with, or of its backticks if nothing closes it. */
static size_t code_length(const char *text)
{
	size_t n = strspn(text, "`");

	for (const char *at = text + n; (at = strchr(at, '`')); at += strspn(at, "`"))
		if (strspn(at, "`") == n)
			return (size_t)(at - text) + n;
	return n;
}

/* Returns the number of bytes from AT on that belong together. */
static size_t scan_syntax(struct inlines *s, size_t at)
{
	const char *text = s->text + at;
	size_t n;

	if (text[0] == '\\' && is_punctuation(text[1])) {
		s->cell[at].role = ROLE_SYNTAX;
		return 2;
	}
	if (text[0] == '<' && (n = url_length(text + 1, false)) > 0 && text[1 + n] == '>') {
		s->cell[at] =
			(struct cell){.role = ROLE_ANGLE_URL, .url_at = at + 1, .url_bytes = n};
		return n + 2;
	}
	if (text[0] == '`') {
		n = code_length(text);
		for (size_t i = 0; i < n; i++)
			s->cell[at + i].role = text[i] == '\n' ? ROLE_BREAK : ROLE_TEXT;
		return n;
	}
	if (text[0] == '[')
		s->bracket[s->n_brackets++] = (struct bracket){at, s->n_runs};
	if (text[0] == '*' || text[0] == '_')
		return scan_run(s, at);
	return text[0] == ']' ? scan_link_end(s, at) : 1;
}

static void scan(struct inlines *s, bool markdown)
{
	for (size_t at = 0, n; s->text[at]; at += n) {
		n = at > 0 && isalnum((unsigned char)s->text[at - 1])
			    ? 0
			    : url_length(s->text + at, true);
		if (s->text[at] == '\n')
			s->cell[at].role = ROLE_BREAK;
		if (n > 0)
			s->cell[at] = (struct cell){.role = ROLE_URL, .url_at = at, .url_bytes = n};
		else
			n = markdown ? scan_syntax(s, at) : 1;
	}
	pair_runs(s, 0);
}

static void put_bytes(
	struct buf *out, const char *before, const char *text, size_t n, const char *after)
{
	char *copy = mem_strndup(text, n);

	markup_between(out, before, copy, after);
	free(copy);
}

/* Returns the number of bytes that it has written, from AT on. */
static size_t put_cell(struct buf *out, const struct inlines *s, size_t at, bool in_link)
{
	static const char *const tags[] = {[ROLE_SYNTAX] = "",
		[ROLE_BREAK] = "<br>",
		[ROLE_EM] = "<em>",
		[ROLE_EM_END] = "</em>",
		[ROLE_STRONG] = "<strong>",
		[ROLE_STRONG_END] = "</strong>",
		[ROLE_LINK_END] = "</a>"};
	const struct cell *c = &s->cell[at];
	size_t n = 1;

	if (c->role == ROLE_TEXT || (in_link && c->role > ROLE_LINK)) {
		while (s->text[at + n] && c[n].role == ROLE_TEXT)
			n++;
		put_bytes(out, "", s->text + at, n, "");
		return n;
	}
	if (c->role < ROLE_LINK) {
		markup_put(out, "%s", tags[c->role]);
		return 1;
	}
	put_bytes(out, "<a href=\"", s->text + c->url_at, c->url_bytes, "");
	if (c->title_at > 0)
		put_bytes(out, "\" title=\"", s->text + c->title_at, c->title_bytes, "");
	markup_put(out, "\">");
	if (c->role == ROLE_LINK)
		return 1;
	put_bytes(out, "", s->text + c->url_at, c->url_bytes, "</a>");
	return c->url_bytes + (c->role == ROLE_ANGLE_URL ? 2 : 0);
}

/* Adds the scanned text without its syntax. The URL of a link follows its words, unless they are
 * that URL. */
static void put_without_syntax(struct buf *out, const struct inlines *s)
{
	for (size_t at = 0, link_at = 0; s->text[at]; at++) {
		enum role role = s->cell[at].role;
		if (role == ROLE_LINK) {
			link_at = at;
		} else if (role == ROLE_LINK_END) {
			const char *url = s->text + s->cell[link_at].url_at;
			size_t n = s->cell[link_at].url_bytes;
			if (at - link_at - 1 != n || memcmp(s->text + link_at + 1, url, n) != 0)
				markup_put(out, " <%.*s>", (int)n, url);
			if (s->cell[link_at].title_bytes > 0)
				markup_put(out, " (%.*s)", (int)s->cell[link_at].title_bytes,
					s->text + s->cell[link_at].title_at);
		} else if (role == ROLE_TEXT || role == ROLE_BREAK || role > ROLE_LINK) {
			ensure(buf_add(out, s->text + at, 1) == 0);
		}
	}
	markup_put(out, "\n");
}

/* PLAIN may be NULL. */
static void put_inlines(struct buf *out, struct buf *plain, const char *text, bool markdown)
{
	size_t n = strlen(text);
	struct inlines s = {.text = text,
		.cell = mem_array(n + 1, sizeof(*s.cell)),
		.run = mem_array(n + 1, sizeof(*s.run)),
		.bracket = mem_array(n + 1, sizeof(*s.bracket))};
	bool in_link = false;

	scan(&s, markdown);
	for (size_t at = 0; at < n;) {
		enum role role = s.cell[at].role;
		at += put_cell(out, &s, at, in_link);
		in_link = role == ROLE_LINK || (in_link && role != ROLE_LINK_END);
	}
	if (plain)
		put_without_syntax(plain, &s);
	free(s.cell);
	free(s.run);
	free(s.bracket);
}

void markdown_put_plain(struct buf *out, const char *text)
{
	put_inlines(out, NULL, text, false);
}

/* ---- paragraphs and lists */

struct marker {
	char sign;     /* one of - + * . ) */
	long number;   /* -1: it is a bullet */
	size_t length; /* with the spaces after it; 0: there is no marker */
};

struct blocks {
	struct buf *out;
	struct buf *plain; /* NULL: only HTML is written */
	struct buf paragraph;
	bool item_is_empty;
	struct level {
		struct marker first;
		long next;     /* the number that a browser gives the next item */
		size_t indent; /* of the content of the open item */
	} list[LIST_DEPTH_MAX];
	size_t depth;
};

/* LINE ends with a character that is no space. */
static struct marker read_marker(const char *line)
{
	size_t digits = strspn(line, "0123456789"), spaces;
	char sign = line[digits];

	if (!sign || digits > DIGITS_MAX || !strchr(digits > 0 ? ".)" : "-+*", sign))
		return (struct marker){0};
	spaces = strspn(line + digits + 1, " \t");
	return (struct marker){.sign = sign,
		.number = digits > 0 ? strtol(line, NULL, 10) : -1,
		.length = spaces > 0 ? digits + 1 + spaces : 0};
}

/* The first paragraph of an item has no element, so that lists are compact without a style
 * sheet. */
static void end_paragraph(struct blocks *b)
{
	if (b->paragraph.size_bytes == 0)
		return;
	markup_put(b->out, "%s", b->item_is_empty ? "" : "<p>");
	put_inlines(b->out, b->plain, buf_text(&b->paragraph), true);
	markup_put(b->out, "%s", b->item_is_empty ? "" : "</p>");
	b->item_is_empty = false;
	buf_reset(&b->paragraph);
}

static void end_lists(struct blocks *b, size_t depth)
{
	end_paragraph(b);
	for (; b->depth > depth; b->depth--)
		markup_put(
			b->out, "</li></%s>", b->list[b->depth - 1].first.number < 0 ? "ul" : "ol");
}

/* Begins an item inside of DEPTH lists. A number is kept unless it repeats the first one, as in a
 * list of "1." only. */
static void begin_item(struct blocks *b, size_t depth, const struct marker *m, size_t indent)
{
	struct level *list = &b->list[depth];
	bool continues = b->depth > depth && list->first.sign == m->sign;

	end_lists(b, depth + continues);
	if (continues) {
		markup_put(b->out, "</li>");
	} else {
		*list = (struct level){.first = *m, .next = m->number};
		b->depth++;
		if (m->number < 0 || m->number == 1)
			markup_put(b->out, "<%s>", m->number < 0 ? "ul" : "ol");
		else
			markup_put(b->out, "<ol start=\"%ld\">", m->number);
	}
	if (m->number == list->next || m->number == list->first.number) {
		markup_put(b->out, "<li>");
	} else {
		markup_put(b->out, "<li value=\"%ld\">", m->number);
		list->next = m->number;
	}
	list->next++;
	list->indent = indent + m->length;
	b->item_is_empty = true;
}

static void add_line(struct blocks *b, const char *line)
{
	const char *start = line;
	size_t indent = 0, depth = 0;

	for (; *line == ' ' || *line == '\t'; line++)
		indent += *line == ' ' ? 1 : 4 - indent % 4;
	while (depth < b->depth && b->list[depth].indent <= indent)
		depth++;
	/* A line such as "* * *" is no list, and neither is a sentence that goes on with "2026.
	 * ". */
	bool has_words = line[strspn(line, "-+* \t")] != '\0';
	for (; has_words && depth < LIST_DEPTH_MAX; depth++) {
		struct marker m = read_marker(line);
		if (m.length == 0 || (b->paragraph.size_bytes > 0 && depth == b->depth &&
					     m.number >= 0 && m.number != 1))
			break;
		begin_item(b, depth, &m, indent);
		line += m.length;
		indent += m.length;
	}
	if (b->paragraph.size_bytes == 0)
		end_lists(b, depth);
	if (b->paragraph.size_bytes == 0 && b->plain) /* the indentation and the list markers */
		markup_put(b->plain, "%.*s", (int)(line - start), start);
	markup_put(&b->paragraph, "%s%s", b->paragraph.size_bytes > 0 ? "\n" : "", line);
}

void markdown_put_both(struct buf *out, struct buf *plain, const char *text)
{
	struct blocks b = {.out = out, .plain = plain};

	buf_init(&b.paragraph, strlen(text) + 1);
	while (*text) {
		size_t length = strcspn(text, "\n"), n = length;
		while (n > 0 && strchr(" \t\r", text[n - 1]))
			n--;
		char *line = mem_strndup(text, n);
		if (n == 0)
			end_paragraph(&b);
		else
			add_line(&b, line);
		if (n == 0 && plain)
			markup_put(plain, "\n");
		free(line);
		text += length + (text[length] == '\n');
	}
	end_lists(&b, 0);
	buf_clear(&b.paragraph);
}

void markdown_put(struct buf *out, const char *text)
{
	markdown_put_both(out, NULL, text);
}
