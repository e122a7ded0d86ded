// SPDX-License-Identifier: MIT
#include "probe/dialogue/goodbye.h"

#include "probe/dialogue/starttls_internal.h"
#include "proto/base/mem.h"
#include "proto/monitor/login_services.h"

#include <string.h>

#define WORDS(text)       .words = (text), .words_bytes = sizeof(text) - 1
#define LDAP_UNBIND       "\x30\x05\x02\x01\x02\x42\x00" /* message 2; RFC 4511, section 4.3 */
#define MYSQL_REPLIES_MAX 4

static void close_xmpp(struct goodbye *g, const struct starttls *s, bool secured);
static void finish_mysql(struct goodbye *g, const struct starttls *s, bool secured);

/* How each protocol ends. A port only suggests the protocol, so nothing is sent there before the
 * greeting confirms it. */
static const struct {
	const char *words;
	size_t words_bytes;
	/* instead of WORDS */
	void (*write)(struct goodbye *g, const struct starttls *s, bool secured);
	const char *greeting;  /* the beginning of its last line */
	const char *continues; /* the beginning of its first line, if it has several */
	int ports[2], tls_port;
} endings[STARTTLS_COUNT] = {
	[STARTTLS_SMTP] = {WORDS("QUIT\r\n"), .greeting = "220 ", .continues = "220-",
		.ports = {25, 587}, .tls_port = 465},
	[STARTTLS_LMTP] = {WORDS("QUIT\r\n"), .ports = {24}},
	[STARTTLS_IMAP] = {WORDS("q2 LOGOUT\r\n"), .greeting = "* OK", .ports = {143},
		.tls_port = 993},
	[STARTTLS_POP3] = {WORDS("QUIT\r\n"), .greeting = "+OK", .ports = {110}, .tls_port = 995},
	[STARTTLS_FTP] = {WORDS("QUIT\r\n"), .greeting = "220 ", .continues = "220-", .ports = {21},
		.tls_port = 990},
	[STARTTLS_NNTP] = {WORDS("QUIT\r\n"), .ports = {119}},
	[STARTTLS_SIEVE] = {WORDS("LOGOUT\r\n"), .ports = {4190}},
	[STARTTLS_XMPP] = {.write = close_xmpp, .ports = {5222}},
	[STARTTLS_XMPP_SERVER] = {.write = close_xmpp, .ports = {5269}},
	[STARTTLS_LDAP] = {WORDS(LDAP_UNBIND), .ports = {389}},
	/* PostgreSQL needs no goodbye: it ignores a client that closes before its startup
	 * message. */
	[STARTTLS_POSTGRES] = {.ports = {5432, 5433}},
	[STARTTLS_MYSQL] = {.write = finish_mysql, .ports = {MYSQL_PORT}},
};

static void add(struct goodbye *g, const void *data, size_t n)
{
	ensure(n <= sizeof(g->out) - g->out_bytes);
	if (n > 0)
		memcpy(g->out + g->out_bytes, data, n);
	g->out_bytes += n;
}

/* TLS discards the stream (RFC 6120, section 5.4.3.3). A new one would make the server ask who the
 * client is. */
static void close_xmpp(struct goodbye *g, const struct starttls *s UNUSED, bool secured)
{
	static const char end[] = "</stream:stream>";
	if (!secured)
		add(g, end, strlen(end));
}

/* ---- mysql */

static void add_packet(struct goodbye *g, int number, const void *body, size_t n)
{
	const uint8_t head[MYSQL_HEAD] = {(uint8_t)n, 0, 0, (uint8_t)number};
	add(g, head, sizeof(head));
	add(g, body, n);
}

/*
 * The server blocks an address after max_connect_errors unfinished handshakes, but does not count
 * denied ones. So the handshake is finished with an empty user and no password. Changing names
 * would avoid the delays of the plugin connection_control, but MySQL's performance schema keeps
 * over 300 KiB for each name that it has seen.
 */
static void finish_mysql(struct goodbye *g, const struct starttls *s, bool secured)
{
	static const char nobody[] = "\0\0mysql_native_password";
	uint8_t body[MYSQL_CLIENT_BYTES + sizeof(nobody)];
	if (s->reason == REASON_TCP_SERVICE_REFUSED)
		return; /* an error instead of a greeting has ended the conversation */
	starttls_mysql_client(body, secured);
	memcpy(body + MYSQL_CLIENT_BYTES, nobody, sizeof(nobody));
	add_packet(g, secured ? 2 : 1, body, sizeof(body));
	g->state = GOODBYE_REPLY;
}

/* Responds to the complete packet in G->head. */
static void reply_mysql(struct goodbye *g)
{
	static const uint8_t quit = 1, no_signature[64];
	static const char ed25519[] = "\xfe"
				      "client_ed25519";
	const uint8_t *body = g->head + MYSQL_HEAD;
	if (body[0] == 0xff || ++g->replies > MYSQL_REPLIES_MAX) {
		g->state = GOODBYE_LAST;
	} else if (body[0] == 0) { /* the server has an anonymous account */
		add_packet(g, 0, &quit, 1);
		g->state = GOODBYE_LAST;
	} else {
		/* The server asks for another method. To ed25519, a reply of the wrong length is an
		 * unfinished handshake. */
		bool signs = memcmp(body, ed25519, sizeof(ed25519)) == 0;
		add_packet(g, g->head[3] + 1, no_signature, signs ? sizeof(no_signature) : 0);
	}
}

static bool is_whole_packet(const struct goodbye *g)
{
	size_t n = (size_t)g->head[0] | (size_t)g->head[1] << 8 | (size_t)g->head[2] << 16;
	return g->n_received == MYSQL_HEAD + n;
}

/* ---- greetings */

static bool line_begins(const struct goodbye *g, const char *text)
{
	return text != NULL && memcmp(g->head, text, strlen(text)) == 0;
}

static void handle_greeting_line(struct goodbye *g)
{
	if (line_begins(g, endings[g->protocol].greeting))
		g->state = GOODBYE_LAST;
	else if (line_begins(g, endings[g->protocol].continues))
		g->continued = true;
	else if (!g->continued)
		*g = (struct goodbye){0};
}

/* ---- all protocols */

void goodbye_feed(struct goodbye *g, const void *data, size_t n)
{
	const uint8_t *byte = data;
	for (size_t i = 0; i < n && (g->state == GOODBYE_GREETING || g->state == GOODBYE_REPLY);
		i++) {
		if (g->n_received < sizeof(g->head))
			g->head[g->n_received] = byte[i];
		g->n_received++;
		if (g->state == GOODBYE_GREETING && byte[i] == '\n')
			handle_greeting_line(g);
		else if (g->state == GOODBYE_REPLY && is_whole_packet(g))
			reply_mysql(g);
		else
			continue;
		memset(g->head, 0, sizeof(g->head));
		g->n_received = 0;
	}
}

void goodbye_after_starttls(struct goodbye *g, const struct starttls *s, bool secured)
{
	*g = (struct goodbye){.state = GOODBYE_LAST, .protocol = s->protocol};
	if (s->reason == REASON_TLS_STARTTLS_UNEXPECTED) { /* the server speaks another protocol */
		g->state = GOODBYE_NONE;
		return;
	}
	if (endings[s->protocol].write != NULL)
		endings[s->protocol].write(g, s, secured);
	add(g, endings[s->protocol].words, endings[s->protocol].words_bytes);
	if (g->out_bytes == 0)
		g->state = GOODBYE_NONE;
}

int goodbye_protocol_at(int port, bool tls)
{
	for (int p = 0; p < STARTTLS_COUNT && port != 0; p++)
		if (tls ? port == endings[p].tls_port
			: port == endings[p].ports[0] || port == endings[p].ports[1])
			return p;
	return -1;
}

void goodbye_at_port(struct goodbye *g, int port, bool tls)
{
	int p = goodbye_protocol_at(port, tls);
	*g = (struct goodbye){0};
	if (p == -1 || endings[p].greeting == NULL)
		return;
	g->state = GOODBYE_GREETING;
	g->protocol = (enum starttls_protocol)p;
	add(g, endings[p].words, endings[p].words_bytes);
}
