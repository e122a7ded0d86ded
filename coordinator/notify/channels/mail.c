// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/mail.h"

#include "coordinator/messages/notification_template.h"
#include "coordinator/notify/channels/mail_html.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define MAIL_MAX_BYTES (4u << 20)
#define LINE_BYTES     57  /* they become 76 characters of base64 */
#define WORD_BYTES     39  /* of a text in an encoded word, which may have 75 characters */
#define PLAIN_BYTES    900 /* of a header that is not encoded; a line may have 998 */
#define QUOTED_COLUMNS 72  /* leaves room for one escape and the soft line break */

#define BOUNDARY "=_quorate" /* no encoded text contains "=_" */
#define RELATED  "=_related"

/* A mail is far shorter than the buffer, because the outbox limits its messages. */
#define put(out, ...) ensure(buf_printf((out), __VA_ARGS__) == 0)

bool mail_is_address(const char *text)
{
	static const char safe[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
				   "!#$%&'*+-/=?^_`{|}~.@";
	const char *at = strchr(text, '@');
	return at && at != text && at[1] != '\0' && !strchr(at + 1, '@') &&
	       text[strspn(text, safe)] == '\0';
}

/* ---- encodings. Spam filters penalize base64 for ASCII. */

static bool is_ascii(const char *text)
{
	while (*text && (unsigned char)*text < 0x7f)
		text++;
	return *text == '\0';
}

/* RFC 2045, 6.7. TEXT is ASCII with CRLF. */
static void put_quoted_printable(struct buf *out, const char *text)
{
	for (int column = 0; *text; text++) {
		bool is_break = *text == '\r' || *text == '\n';
		if (column > QUOTED_COLUMNS && !is_break) {
			put(out, "=\r\n");
			column = 0;
		}
		bool escaped = (*text < ' ' && !is_break) || *text == '=' ||
			       (*text == '.' && column == 0) || (*text == ' ' && text[1] < ' ');
		put(out, escaped ? "=%02X" : "%c", *text);
		column = is_break ? 0 : column + (escaped ? 3 : 1);
	}
	put(out, "\r\n");
}

static void put_base64(struct buf *out, const char *data, size_t n)
{
	char line[BASE64_SIZE(LINE_BYTES)];
	base64_encode(line, data, n);
	put(out, "%s", line);
}

/* A header with any text, as one line. Encoded words (RFC 2047) are not divided within a
 * character. */
static void put_header(struct buf *out, const char *name, const char *value)
{
	char *line = utf8_replace_controls(mem_strdup(value), ' ');
	bool quoted = strcmp(name, "From") == 0,
	     plain = is_ascii(line) && strlen(line) <= PLAIN_BYTES && !strstr(line, "=?") &&
		     !(quoted && strpbrk(line, "\"\\"));
	put(out, "%s:", name);
	if (plain)
		put(out, quoted ? " \"%s\"\r\n" : " %s\r\n", line);
	for (const char *text = line; !plain && *text;) {
		size_t n = strlen(text);
		if (n > WORD_BYTES)
			n = utf8_whole(text, WORD_BYTES);
		put(out, " =?UTF-8?B?");
		put_base64(out, text, n);
		put(out, "?=\r\n");
		text += n;
	}
	free(line);
}

/* TEXT with CRLF as its line breaks, which text has also inside of base64 (RFC 2046, 4.1.1). The
 * caller frees it. */
static char *with_crlf(const char *text)
{
	char *out = mem_alloc(2 * strlen(text) + 1), *end = out;
	for (; *text; text++) {
		if (text[0] == '\r' && text[1] == '\n')
			text++;
		if (*text == '\r' || *text == '\n')
			end = stpcpy(end, "\r\n");
		else
			*end++ = *text;
	}
	return out;
}

/* A part of the body. None of its lines begins with a dot. */
static void put_part(struct buf *out, const char *boundary, const char *type, const char *content)
{
	char *lines = with_crlf(content);
	const char *text = lines;
	size_t left = strlen(text);
	bool ascii = is_ascii(text);
	put(out,
		"--%s\r\nContent-Type: %s; charset=utf-8\r\nContent-Transfer-Encoding: "
		"%s\r\n\r\n",
		boundary, type, ascii ? "quoted-printable" : "base64");
	if (ascii)
		put_quoted_printable(out, text);
	while (!ascii && left > 0) {
		size_t n = left < LINE_BYTES ? left : LINE_BYTES;
		put_base64(out, text, n);
		put(out, "\r\n");
		text += n;
		left -= n;
	}
	free(lines);
}

/* ---- headers */

/* RFC 5322 wants English names. strftime() gives them, because the coordinator sets no locale. */
static void put_date(struct buf *out, int64_t wall_ms)
{
	char date[64];
	time_t wall_s = (time_t)(wall_ms / 1000);
	struct tm tm;
	gmtime_r(&wall_s, &tm);
	ensure(strftime(date, sizeof(date), "%a, %d %b %Y %H:%M:%S +0000", &tm) > 0);
	put(out, "Date: %s\r\n", date);
}

static void put_recipients(struct buf *out, const struct strings *to)
{
	for (size_t i = 0; i < to->n; i++)
		put(out, "%s%s", i == 0 ? "To: " : ",\r\n ", to->item[i]);
	put(out, "\r\n");
}

/*
 * All mails of an alert reply to a mail that was never sent. So they are one thread, whichever of
 * them arrive, and also when the alert is opened a second time.
 */
static void put_thread(struct buf *out, const struct mail *mail, const struct notification *b)
{
	const char *domain = strchr(mail->from, '@');
	put(out, "Message-ID: <%s%s>\r\n", mail->key, domain);
	if (b->alert)
		put(out, "In-Reply-To: <alert-%s%s>\r\nReferences: <alert-%s%s>\r\n", b->alert,
			domain, b->alert, domain);
}

static void put_subject(struct buf *out, const struct mail *mail, const struct notification *b)
{
	char *own = notification_fill(b, mail->subject, NOTIFICATION_PLAIN);
	put_header(out, "Subject", own ? own : b->subject);
	free(own);
}

/* The text as HTML; the caller frees it. NULL: the channel has a text of its own, and none in
 * HTML. */
static char *make_html(const struct mail *mail, const struct notification *b)
{
	char *own = mail_html_fill(b, mail->html);
	return own || b->own_text ? own : mail_html(b);
}

/* Mail programs block data URLs and remote images, but show a related part (RFC 2387). IMAGE is
 * "data:TYPE;base64,DATA". */
static void put_related(struct buf *out, const char *html, const char *image)
{
	const char *type = image + strlen("data:"), *data = strchr(image, ',') + 1;
	put(out, "--" BOUNDARY
		 "\r\nContent-Type: multipart/related; type=\"text/html\";\r\n boundary=\"" RELATED
		 "\"\r\n\r\n");
	put_part(out, RELATED, "text/html", html);
	put(out, "--" RELATED "\r\nContent-Type: %.*s\r\nContent-Transfer-Encoding: base64\r\n",
		(int)strcspn(type, ";"), type);
	put(out, "Content-ID: <" DIRECT_IMAGE ">\r\nContent-Disposition: inline\r\n\r\n");
	for (size_t i = 0, n = strlen(data); i < n; i += 76)
		put(out, "%.76s\r\n", data + i);
	put(out, "--" RELATED "--\r\n");
}

/* The last headers and the parts. HTML and IMAGE may be NULL. */
static void put_body(struct buf *out, const char *text, const char *html, const char *image)
{
	/* Prevents automatic replies, such as "out of office" (RFC 3834). */
	put(out, "Auto-Submitted: auto-generated\r\nX-Auto-Response-Suppress: All\r\n");
	put(out,
		"MIME-Version: 1.0\r\nContent-Type: multipart/alternative;\r\n boundary=\"" BOUNDARY
		"\"\r\n\r\n");
	put_part(out, BOUNDARY, "text/plain", text);
	if (html && image)
		put_related(out, html, image);
	else if (html)
		put_part(out, BOUNDARY, "text/html", html);
	put(out, "--" BOUNDARY "--\r\n");
}

char *mail_compose_direct(const struct mail *mail, const struct direct_mail *direct,
	const struct direct_recipient *to)
{
	char *text = mem_printf("%s\n%s", direct->text, to->footer);
	char *html = direct->html
			     ? mem_printf("%s%s%s", to->html_header, direct->html, to->html_footer)
			     : NULL;
	struct buf out;
	buf_init(&out, MAIL_MAX_BYTES);
	put_date(&out, clock_wall_ms());
	put_header(&out, "From", direct->sender);
	put(&out, " <%s>\r\nTo: %s\r\n", mail->from, to->address);
	if (mail->reply_to)
		put(&out, "Reply-To: %s\r\n", mail->reply_to);
	put_header(&out, "Subject", direct->subject);
	put(&out, "Message-ID: <%s%s>\r\n", mail->key, strchr(mail->from, '@'));
	if (to->unsubscribe_url)
		put(&out,
			"List-Unsubscribe: <%s>\r\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n",
			to->unsubscribe_url);
	put_body(&out, text, html, to->image);
	free(html);
	free(text);
	return buf_take(&out);
}

char *mail_compose(const struct mail *mail, const struct notification *b)
{
	char *text = notification_text(b), *html = make_html(mail, b);
	struct buf out;
	buf_init(&out, MAIL_MAX_BYTES);
	put_date(&out, b->wall_ms);
	if (mail->from_name)
		put_header(&out, "From", mail->from_name);
	put(&out, "%s <%s>\r\n", mail->from_name ? "" : "From: quorate", mail->from);
	if (mail->reply_to)
		put(&out, "Reply-To: %s\r\n", mail->reply_to);
	put_recipients(&out, mail->to);
	put_subject(&out, mail, b);
	put_thread(&out, mail, b);
	put_body(&out, text, html, NULL);
	free(html);
	free(text);
	return buf_take(&out);
}
