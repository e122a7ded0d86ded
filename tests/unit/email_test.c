// SPDX-License-Identifier: MIT
/*
 * Mails, byte by byte, and what becomes of them when a mail server takes them, refuses them, or is cut off. The server of
 * this test answers as a table says; tests/e2e/notifications/test_email.py has a real one.
 */
#include "tests/unit/smtp_kit.h"
#include "tests/unit/bound.h"

#include "coordinator/notify/channels/email.h"
#include "coordinator/notify/channels/mail.h"
#include "coordinator/notify/channels/recipients.h"

#include <openssl/evp.h>

static char from[] = "quorate@example.com", first[] = "ops@example.com",
	    second[] = "boss@example.com";
static char *both[] = {first, second};

/* ---- the text */

#define NAME "shop\\r\\nBcc: all@example.com\\r\\n.\\r\\n<b>店</b>"
static const char opened[] =
	"{\"type\":\"alert.opened\",\"timestamp\":\"2026-11-21T18:30:53.156Z\",\"data\":{\"id\":"
	"\"0193\",\"case\":\"K7F-2QX\",\"kind\":\"down\",\"monitor\":{\"name\":\"" NAME
	"\"},\"started_at\":\"2026-11-21T18:30:49.310Z\"}}";

static char *compose(const char *body, int language)
{
	struct strings to = {.item = both, .n = 2};
	struct mail mail = {.from = from, .reply_to = second, .to = &to, .key = "0194_mail"};
	struct notification_style style = {
		.language = language, .audience = NOTIFICATION_FOR_OPERATORS};
	struct notification *notification = notification_new(body, &style);
	char *out = mail_compose(&mail, notification);
	notification_free(notification);
	return out;
}

static void headers_are_as_promised(void **state UNUSED)
{
	static const char expected[] =
		"Date: Sat, 21 Nov 2026 18:30:53 +0000\r\n"
		"From: quorate <quorate@example.com>\r\n"
		"Reply-To: boss@example.com\r\n"
		"To: ops@example.com,\r\n boss@example.com\r\n"
		"Subject: =?UTF-8?B?c2hvcCAgQmNjOiBhbGxAZXhhbXBsZS5jb20gIC4gIDxiPuW6lzwv?=\r\n"
		" =?UTF-8?B?Yj46IGRvd24gKEs3Ri0yUVgp?=\r\n"
		"Message-ID: <0194_mail@example.com>\r\n"
		"In-Reply-To: <alert-0193@example.com>\r\n"
		"References: <alert-0193@example.com>\r\n"
		"Auto-Submitted: auto-generated\r\n"
		"X-Auto-Response-Suppress: All\r\n"
		"MIME-Version: 1.0\r\n"
		"Content-Type: multipart/alternative;\r\n boundary=\"=_quorate\"\r\n"
		"\r\n"
		"--=_quorate\r\n"
		"Content-Type: text/plain; charset=utf-8\r\n"
		"Content-Transfer-Encoding: base64\r\n\r\n";
	char *mail = compose(opened, NOTIFICATION_ENGLISH);
	mail[sizeof(expected) - 1] = '\0';
	assert_string_equal(mail, expected);
	free(mail);
}

static void the_display_name_adds_no_header(void **state UNUSED)
{
	struct strings to = {.item = both, .n = 2};
	struct mail mail = {.from = from, .from_name = "監視\r\nBcc: <a@b>", .to = &to, .key = "1"};
	struct notification *notification =
		notification_new(opened, &(struct notification_style){0});
	char *text = mail_compose(&mail, notification);
	assert_non_null(strstr(text,
		"\r\nFrom: =?UTF-8?B?55uj6KaWICBCY2M6IDxhQGI+?=\r\n <quorate@example.com>\r\nTo: "));
	free(text);
	notification_free(notification);
}

#define TEN       "0123456789"
#define FULL_LINE TEN TEN TEN TEN TEN TEN TEN "012"

static void ascii_is_not_in_base64(void **state UNUSED)
{
	static const struct {
		const char *text, *expected;
	} table[] = {
		{"Ops, Inc.", "\r\nFrom: \"Ops, Inc.\"\r\n <quorate@"},
		{"a\" <b>", "\r\nFrom: =?UTF-8?B?"},
		{"a\r\nBcc: b", "\r\nSubject: a  Bcc: b\r\n"},
		{"=?UTF-8?Q?a?=", "\r\nSubject: =?UTF-8?B?"},
		{"a \n.\n--=_quorate", "quoted-printable\r\n\r\na=20\r\n=2E\r\n--=3D_quorate\r\n"},
		{FULL_LINE ".a", "\r\n" FULL_LINE "=\r\n=2Ea\r\n"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *text = mem_strdup(table[i].text);
		char *mail = mail_compose_direct(&(struct mail){.from = from, .key = "1"},
			&(struct direct_mail){.sender = text, .subject = text, .text = text},
			&(struct direct_recipient){.address = first, .footer = first});
		if (!strstr(mail, table[i].expected))
			fail_msg("row %zu: %s", i, mail);
		free(mail);
		free(text);
	}
}

/* Lines are short ASCII, none begins with a dot, and each ends with CRLF. */
static void the_body_suits_every_server(void **state UNUSED)
{
	for (int language = 0; language < NOTIFICATION_LANGUAGES; language++) {
		char *mail = compose(opened, language);
		for (char *line = mail, *end; *line; line = end + 2) {
			end = strstr(line, "\r\n");
			assert_non_null(end);
			assert_in_range(end - line, 0, 78);
			assert_int_not_equal(*line, '.');
			for (char *c = line; c < end; c++)
				assert_in_range(*c, 0x20, 0x7e);
		}
		free(mail);
	}
}

/* The HTML part of MAIL; the caller frees it. */
static char *html_of(const char *mail)
{
	const char *at = strstr(mail, "text/html");
	assert_non_null(at);
	at = strstr(at, "\r\n\r\n") + 4;
	char *out = mem_alloc(strlen(at)), *end = out;
	for (; *at != '-'; at = strstr(at, "\r\n") + 2) {
		int n = (int)strcspn(at, "\r"),
		    padding = at[n - 1] == '=' ? 1 + (at[n - 2] == '=') : 0;
		end += EVP_DecodeBlock((unsigned char *)end, (const unsigned char *)at, n) -
		       padding;
	}
	*end = '\0';
	return out;
}

static void names_are_no_markup(void **state UNUSED)
{
	char *mail = compose(opened, NOTIFICATION_JAPANESE), *html = html_of(mail);
	assert_non_null(strstr(html, "&lt;b&gt;店&lt;/b&gt;が停止しています"));
	assert_null(strstr(html, "<b>"));
	assert_non_null(strstr(html, "<html lang=\"ja\">"));
	free(html);
	free(mail);
}

/* RFC 2046, 4.1.1 */
static void encoded_text_has_crlf(void **state UNUSED)
{
	char *mail = compose(opened, NOTIFICATION_ENGLISH), *html = html_of(mail);
	assert_non_null(strchr(html, '\n'));
	for (const char *c = html; *c; c++)
		assert_int_equal(*c == '\r', c[1] == '\n');
	free(html);
	free(mail);
}

static void receipts_are_read_back(void **state UNUSED)
{
	static char part[] = "s@example.com"; /* the end of both other addresses */
	char *three[] = {first, second, part}, *swapped[] = {second, first, part};
	for (int secret = 0; secret < 2; secret++) {
		struct recipients r;
		recipients_init(&r, &(struct strings){three, 3}, secret, NULL);
		r.item[0] = (struct recipient){first, RECIPIENT_DELIVERED, 250};
		r.item[1] = (struct recipient){second, RECIPIENT_REJECTED, 550};
		char *text = recipients_receipts(&r);
		assert_int_equal(strchr(text, '@') == NULL, secret);
		recipients_init(&r, &(struct strings){three, 3}, secret, text);
		char *again = recipients_receipts(&r);
		assert_string_equal(again, text);
		assert_int_equal(r.item[2].state, RECIPIENT_WAITING);
		recipients_init(&r, &(struct strings){swapped, 3}, secret, text);
		assert_int_equal(r.item[0].state, secret ? RECIPIENT_WAITING : RECIPIENT_REJECTED);
		free(again);
		free(text);
	}
}

static void only_plain_addresses_are_accepted(void **state UNUSED)
{
	static const struct {
		const char *text;
		bool fine;
	} cases[] = {{"ops@example.com", true}, {"a+b@x", true}, {"ops", false},
		{"@example.com", false}, {"ops@", false}, {"a@b@c", false},
		{"a@b\r\nBcc: c@d", false}, {"a@b,c@d", false}, {"Ops <a@b>", false},
		{"店@example.com", false}};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_int_equal(mail_is_address(cases[i].text), cases[i].fine);
}

/* ---- the mail server */

static void servers_answers_decide(void **state)
{
	static const struct {
		const char *what;
		struct script script[4];
		int mails, sent, failed, dead;
	} cases[] = {
		{"taken", {{0}}, 1, 1, 0, 0},
		{"taken, without a farewell", {{.mute = true}}, 1, 1, 0, 0},
		{"450 for the sender", {{.from = "450 later\r\n"}, {0}}, 1, 1, 1, 0},
		{"550 for the sender", {{.from = "550 never\r\n"}, {0}}, 1, 1, 1, 0},
		{"too large", {{.from = "552 5.3.4 too large\r\n"}, {0}}, 0, 0, 1, 1},
		{"quota, at DATA", {{.data = QUOTA}, {0}}, 1, 1, 1, 0},
		{"quota, for the recipients", {{.rcpt = QUOTA, .rcpt_boss = QUOTA}, {0}}, 1, 1, 1,
			0},
		{"quota, for the content", {{.dot = QUOTA}, {0}}, 2, 1, 1, 0},
		{"550 for one, and cut at DATA", {{.rcpt = NEVER, .data = CUT}, {0}}, 1, 1, 1, 0},
		{"too many connections", {{.dot = "432 4.3.2 too many\r\n"}, {0}}, 2, 1, 0, 0},
		{"550 for one recipient", {{.rcpt = "550 no such user\r\n"}, {0}}, 1, 1, 0, 0},
		{"530 for the sender", {{.from = "530 log in first\r\n"}, {0}}, 1, 1, 1, 0},
		{"530 for the recipients",
			{{.rcpt = "530 log in\r\n", .rcpt_boss = "530 log in\r\n"}, {0}}, 1, 1, 1,
			0},
		{"450 for one recipient", {{.rcpt = LATER}, {.rcpt = LATER}, {0}}, 2, 1, 2, 0},
		{"450, then 550 for one", {{.rcpt = LATER}, {.rcpt = NEVER}, {0}}, 1, 1, 1, 0},
		{"450 for one, 550 for the other",
			{{.rcpt = LATER, .rcpt_boss = NEVER}, {.rcpt_boss = NEVER}, {0}}, 1, 1, 1,
			0},
		{"550 for both", {{.rcpt = NEVER, .rcpt_boss = NEVER}, {0}}, 0, 0, 1, 1},
		{"452 for the content", {{.dot = "452 full\r\n"}, {0}}, 2, 1, 1, 0},
		{"554 for the content", {{.dot = "554 5.6.0 malformed\r\n"}, {0}}, 1, 0, 1, 1},
		{"an unknown 554 for the content", {{.dot = "554 no\r\n"}, {0}}, 2, 1, 1, 0},
		{"cut behind the final dot", {{.dot = CUT}, {0}}, 2, 1, 1, 0},
		{"554 as the greeting", {{.greeting = "554 no service\r\n"}, {0}}, 1, 1, 1, 0},
		{"cut at the greeting", {{.greeting = CUT}, {0}}, 1, 1, 1, 0},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char address[40];
		struct email_options options = {.email = {.item = both, .n = 2},
			.from = from,
			.server = address,
			.tls = 3 /* none */};
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		server_open(s);
		server.script = cases[i].script;
		snprintf(address, sizeof(address), "127.0.0.1:%d", server.port);
		s->channel[0].to = (struct schema_form){email_channel.options, &options};
		notify_configure(s->notify, s->channel, 1);
		send_one(s, 1, 1);
		fixture_wait(s->f, has_ended, s);
		struct notify_counts counts;
		notify_counts(s->notify, &counts);
		if (server.mails != cases[i].mails || counts.sent != cases[i].sent ||
			counts.failed_attempts != cases[i].failed || counts.dead != cases[i].dead)
			fail_msg("%s: %d mails, %d sent, %d failed, %d dead", cases[i].what,
				server.mails, (int)counts.sent, (int)counts.failed_attempts,
				(int)counts.dead);
		if (server.mail)
			assert_non_null(strstr(server.mail, "_1_chat@example.com>\r\n"));
		server_close();
		teardown(state);
	}
}

static void note_error(void *arg, const struct store_message *m)
{
	mem_set(arg, m->last_error);
}

static bool has_one_left(void *arg)
{
	struct stage *s = arg;
	struct notify_counts counts;
	notify_counts(s->notify, &counts);
	return counts.pending == 1 && counts.sent == 1;
}

/* A deferred recipient alone gets the mail later, after a restart, too. The next mail of the alert does not wait for that. */
static void a_deferred_recipient_is_retried_alone(void **state)
{
	static const struct script script[] = {{.rcpt_boss = LATER}, {0}, {0}, {0}};
	struct stage *s = *state;
	char address[40], *stored = NULL;
	struct email_options options = {.email = {.item = both, .n = 2},
		.from = from,
		.server = address,
		.tls = 3 /* none */};
	server_open(s);
	server.script = script;
	snprintf(address, sizeof(address), "127.0.0.1:%d", server.port);
	s->channel[0].to = (struct schema_form){email_channel.options, &options};
	notify_configure(s->notify, s->channel, 1);
	notify_set_times(s->notify, &idle);
	send_one(s, 1, 1);
	send_one(s, 1, 2);
	fixture_wait(s->f, has_one_left, s);
	assert_string_equal(server.got, "o ob ");
	assert_null(find_trouble(s).trouble);
	restart(s);
	assert_int_equal(store_each_pending_message(s->f->store, note_error, &stored), 0);
	assert_string_equal(stored,
		"450 later [recipients: ops@example.com: delivered, boss@example.com: waiting (450)]");
	fixture_wait(s->f, has_ended, s);
	assert_string_equal(server.got, "o ob b ");
	assert_non_null(strstr(server.mail, "_1_chat@example.com>\r\n"));
	free(stored);
	server_close();
}

static bool has_called(void *arg UNUSED)
{
	return server.line.fd > 0;
}

/* A server that does not answer holds up neither the loop nor the end of the program. */
static void a_silent_server_is_left_at_once(void **state)
{
	static const struct script silent[] = {{.greeting = "220-wait\r\n"}, {0}};
	struct stage *s = *state;
	char address[40];
	struct email_options options = {.email = {.item = both, .n = 1},
		.from = from,
		.server = address,
		.tls = 3 /* none */};
	server_open(s);
	server.script = silent;
	snprintf(address, sizeof(address), "127.0.0.1:%d", server.port);
	s->channel[0].to = (struct schema_form){email_channel.options, &options};
	notify_configure(s->notify, s->channel, 1);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_called, NULL);
	int64_t began_at_ms = clock_now_ms();
	notify_close(s->notify);
	s->notify = NULL;
	server_close();
	assert_bound("closing during a transfer, ms", clock_now_ms() - began_at_ms, 900);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(headers_are_as_promised),
		cmocka_unit_test(the_display_name_adds_no_header),
		cmocka_unit_test(the_body_suits_every_server),
		cmocka_unit_test(ascii_is_not_in_base64),
		cmocka_unit_test(names_are_no_markup),
		cmocka_unit_test(encoded_text_has_crlf),
		cmocka_unit_test(receipts_are_read_back),
		cmocka_unit_test(only_plain_addresses_are_accepted),
		cmocka_unit_test(servers_answers_decide),
		cmocka_unit_test_setup_teardown(
			a_deferred_recipient_is_retried_alone, setup, teardown),
		cmocka_unit_test_setup_teardown(a_silent_server_is_left_at_once, setup, teardown),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
