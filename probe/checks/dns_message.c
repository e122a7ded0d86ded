// SPDX-License-Identifier: MIT
/* DNS queries and responses (RFC 1035, RFC 6891). */
#include "probe/checks/dns_message.h"

#include "proto/base/buf.h"
#include "proto/base/encoding.h"
#include "proto/base/lists.h"
#include "proto/monitor/dns_record.h"

#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define TEXT_MAX_BYTES (8 * 65536) /* limit of one record, if each of its bytes is escaped */
#define ALIASES_MAX    16          /* resolvers have the same limit */

/* ---- questions */

static void reverse_v4(const unsigned char a[4], char name[DNS_NAME_SIZE])
{
	snprintf(name, DNS_NAME_SIZE, "%d.%d.%d.%d.in-addr.arpa", a[3], a[2], a[1], a[0]);
}

static void reverse_v6(const unsigned char a[16], char name[DNS_NAME_SIZE])
{
	size_t n = 0;
	for (int i = 15; i >= 0; i--)
		n += (size_t)snprintf(name + n, DNS_NAME_SIZE - n, "%x.%x.", a[i] & 0xf, a[i] >> 4);
	snprintf(name + n, DNS_NAME_SIZE - n, "ip6.arpa");
}

static void without_last_dot(char *name)
{
	size_t n = strlen(name);
	if (n > 0 && name[n - 1] == '.')
		name[n - 1] = '\0';
}

void dns_question_init(struct dns_question *q, const char *target, enum dns_record record)
{
	unsigned char address[16];
	memset(q, 0, sizeof(*q));
	q->record = record;
	if (record == RECORD_PTR && inet_pton(AF_INET, target, address) == 1)
		reverse_v4(address, q->name);
	else if (record == RECORD_PTR && inet_pton(AF_INET6, target, address) == 1)
		reverse_v6(address, q->name);
	else
		snprintf(q->name, sizeof(q->name), "%s", target);
	without_last_dot(q->name);
}

/* Returns the size; 0 when NAME is invalid. */
static size_t write_name(const char *name, unsigned char *out, size_t room)
{
	size_t at = 0;
	while (*name != '\0') {
		size_t n = strcspn(name, ".");
		if (n == 0 || n > 63 || at + 1 + n + 1 > room || at + 1 + n + 1 > NS_MAXCDNAME)
			return 0;
		out[at] = (unsigned char)n;
		memcpy(out + at + 1, name, n);
		at += n + 1;
		name += n + (name[n] == '.');
	}
	out[at++] = 0;
	return at;
}

static size_t put16(unsigned char *out, unsigned value)
{
	out[0] = (unsigned char)(value >> 8);
	out[1] = (unsigned char)value;
	return 2;
}

size_t dns_question_write(const struct dns_question *q, unsigned char out[DNS_QUERY_MAX])
{
	memset(out, 0, DNS_QUERY_MAX);
	size_t at;
	put16(out, q->id);
	out[2] = q->recursion ? 0x01 : 0;
	out[3] = q->authenticated ? 0x20 : 0;
	out[5] = 1;
	out[11] = q->edns ? 1 : 0;
	size_t n = write_name(q->name, out + NS_HFIXEDSZ, DNS_QUERY_MAX - 32);
	if (n == 0)
		return 0;
	at = NS_HFIXEDSZ + n;
	at += put16(out + at, (unsigned)dns_record_forms[q->record].type);
	at += put16(out + at, ns_c_in);
	if (q->edns) { /* the root as owner, type OPT and the accepted size; no flags and options */
		at += 1;
		at += put16(out + at, ns_t_opt);
		at += put16(out + at, DNS_UDP_PAYLOAD);
		at += 6;
	}
	return at;
}

/* ---- the data of a record as text */

/* The unread data of a record. Names in it may refer to any part of the message. */
struct cursor {
	const unsigned char *at, *end;
	const unsigned char *message, *message_end;
	struct buf *out;
};

static int put_number(struct cursor *c, int bytes)
{
	unsigned long value = 0;
	if (c->end - c->at < bytes)
		return -1;
	while (bytes-- > 0)
		value = value << 8 | *c->at++;
	return buf_printf(c->out, "%lu", value);
}

static int put_name(struct cursor *c)
{
	char name[DNS_NAME_SIZE];
	int n = ns_name_uncompress(c->message, c->message_end, c->at, name, sizeof(name));
	if (n < 0 || c->end - c->at < n)
		return -1;
	c->at += n;
	without_last_dot(name);
	return buf_printf(c->out, "%s", *name != '\0' ? name : ".");
}

static int put_address(struct cursor *c, int family)
{
	char text[INET6_ADDRSTRLEN];
	int n = family == AF_INET ? 4 : 16;
	if (c->end - c->at < n || inet_ntop(family, c->at, text, sizeof(text)) == NULL)
		return -1;
	c->at += n;
	return buf_printf(c->out, "%s", text);
}

/* Writes N bytes. Those that are not printable ASCII become \DDD (RFC 1035, section 5.1). */
static int put_bytes(struct cursor *c, size_t n, const char *escaped)
{
	if ((size_t)(c->end - c->at) < n)
		return -1;
	for (; n > 0; n--, c->at++) {
		unsigned char byte = *c->at;
		int rc = byte < ' ' || byte >= 0x7f      ? buf_printf(c->out, "\\%03d", byte)
			 : strchr(escaped, byte) != NULL ? buf_printf(c->out, "\\%c", byte)
							 : buf_add(c->out, &byte, 1);
		if (rc != 0)
			return -1;
	}
	return 0;
}

static int put_string(struct cursor *c)
{
	if (c->at == c->end)
		return -1;
	size_t n = *c->at++;
	if (buf_add(c->out, "\"", 1) != 0 || put_bytes(c, n, "\"\\") != 0)
		return -1;
	return buf_add(c->out, "\"", 1);
}

/* Writes the strings of a TXT record as a single text (RFC 7208, section 3.3). */
static int put_texts(struct cursor *c)
{
	if (c->at == c->end)
		return -1;
	while (c->at < c->end) {
		size_t n = *c->at++;
		if (put_bytes(c, n, "\\") != 0)
			return -1;
	}
	return 0;
}

static int put_tag_and_value(struct cursor *c)
{
	if (c->at == c->end)
		return -1;
	size_t n = *c->at++;
	if (n == 0 || put_bytes(c, n, "\\") != 0 || buf_add(c->out, " \"", 2) != 0 ||
		put_bytes(c, (size_t)(c->end - c->at), "\"\\") != 0)
		return -1;
	return buf_add(c->out, "\"", 1);
}

static int put_hex(struct cursor *c)
{
	for (; c->at < c->end; c->at++)
		if (buf_printf(c->out, "%02x", *c->at) != 0)
			return -1;
	return 0;
}

static int put_base64(struct cursor *c)
{
	while (c->at < c->end) {
		size_t left = (size_t)(c->end - c->at), n = left < 3 ? left : 3;
		char four[BASE64_SIZE(3)];
		if (buf_add(c->out, four, base64_encode(four, c->at, n)) != 0)
			return -1;
		c->at += n;
	}
	return 0;
}

/* ---- the parameters of SVCB and HTTPS (RFC 9460, sections 2.2 and 7) */

/* Returns the next two bytes as a number, or -1. */
static int read_u16(struct cursor *c)
{
	if (c->end - c->at < 2)
		return -1;
	c->at += 2;
	return c->at[-2] << 8 | c->at[-1];
}

static int put_key(struct cursor *c, int key)
{
	if (key == -1)
		return -1;
	return key < SVCB_KEY_COUNT ? buf_printf(c->out, "%s", svcb_key_names[key])
				    : buf_printf(c->out, "key%d", key);
}

/* Commas and backslashes are escaped twice: for the list, and for the string (RFC 9460, appendix
 * A.1). */
static int put_protocol(struct cursor *c)
{
	int n = *c->at++;
	if (n == 0 || c->end - c->at < n)
		return -1;
	for (; n > 0; n--)
		if (((*c->at == ',' || *c->at == '\\') && buf_add(c->out, "\\\\", 2) != 0) ||
			put_bytes(c, 1, "\"\\") != 0)
			return -1;
	return 0;
}

static int put_list(struct cursor *c, int key)
{
	int rc = c->at < c->end ? 0 : -1;
	while (rc == 0 && c->at < c->end) {
		if (key == SVCB_MANDATORY)
			rc = put_key(c, read_u16(c));
		else if (key == SVCB_ALPN)
			rc = put_protocol(c);
		else
			rc = put_address(c, key == SVCB_IPV4HINT ? AF_INET : AF_INET6);
		if (rc == 0 && c->at < c->end)
			rc = buf_add(c->out, ",", 1);
	}
	return rc;
}

static int put_value(struct cursor *c, int key)
{
	switch (key) {
	case SVCB_MANDATORY:
	case SVCB_ALPN:
	case SVCB_IPV4HINT:
	case SVCB_IPV6HINT:
		return put_list(c, key);
	case SVCB_PORT:
		return put_number(c, 2);
	case SVCB_ECH:
		return put_base64(c);
	case SVCB_NO_DEFAULT_ALPN:
	case SVCB_OHTTP:
		return 0;
	default:
		return put_bytes(c, (size_t)(c->end - c->at), "\"\\");
	}
}

/* C has the value alone. Text is quoted, as dig does it. */
static int put_parameter(struct cursor *c, int key)
{
	bool empty = c->at == c->end;
	const char *quote = !empty && (key == SVCB_ALPN || key >= SVCB_DOHPATH) ? "\"" : "";
	if (buf_add(c->out, " ", 1) != 0 || put_key(c, key) != 0 ||
		buf_printf(c->out, "%s%s", empty ? "" : "=", quote) != 0 ||
		put_value(c, key) != 0 || c->at != c->end)
		return -1;
	return buf_printf(c->out, "%s", quote);
}

/* Clients reject a record whose keys do not increase, or whose values have another format. */
static int put_parameters(struct cursor *c)
{
	for (int last = -1; c->at < c->end;) {
		int key = read_u16(c), n = read_u16(c);
		if (key <= last || n == -1 || c->end - c->at < n)
			return -1;
		struct cursor value = *c;
		value.end = c->at += n;
		if (put_parameter(&value, key) != 0)
			return -1;
		last = key;
	}
	return 0;
}

/* ---- whole records */

static int put_part(struct cursor *c, char form)
{
	switch (form) {
	case 'n':
		return put_name(c);
	case 'a':
		return put_address(c, AF_INET);
	case '6':
		return put_address(c, AF_INET6);
	case 's':
		return put_string(c);
	case 't':
		return put_texts(c);
	case 'g':
		return put_tag_and_value(c);
	case 'h':
		return put_hex(c);
	case 'b':
		return put_base64(c);
	case 'd':
		return put_number(c, 4);
	case 'p':
		return put_parameters(c);
	default:
		return put_number(c, form - '0');
	}
}

/* Returns a new text, or NULL if the data does not have this form. */
static char *record_text(const ns_msg *m, const ns_rr *rr, const char *form)
{
	struct buf text;
	struct cursor c = {.at = ns_rr_rdata(*rr),
		.message = ns_msg_base(*m),
		.message_end = ns_msg_end(*m),
		.out = &text};
	c.end = c.at + ns_rr_rdlen(*rr);
	buf_init(&text, TEXT_MAX_BYTES);
	for (const char *f = form; *f != '\0'; f++) {
		int rc = f == form || *f == 'p' ? 0 : buf_add(&text, " ", 1);
		if (rc != 0 || put_part(&c, *f) != 0) {
			buf_clear(&text);
			return NULL;
		}
	}
	if (c.at == c.end)
		return buf_take(&text);
	buf_clear(&text);
	return NULL;
}

/* ---- answers */

static bool same_name(const char *a, const char *b)
{
	return strcasecmp(a, b) == 0;
}

/* The owner of RR, written like the name of a question. */
static const char *owner_of(const ns_rr *rr)
{
	const char *name = ns_rr_name(*rr);
	return strcmp(name, ".") == 0 ? "" : name;
}

static void note_ttl(struct dns_answer *a, const ns_rr *rr)
{
	int64_t ttl_s = ns_rr_ttl(*rr);
	if (ttl_s > 0x7fffffff) /* larger values mean 0 (RFC 2181, section 8) */
		ttl_s = 0;
	if (a->ttl_min_s == UNSET || ttl_s < a->ttl_min_s)
		a->ttl_min_s = ttl_s;
	if (a->ttl_max_s == UNSET || ttl_s > a->ttl_max_s)
		a->ttl_max_s = ttl_s;
}

/* Follows one alias from A's owner. Returns 1 if there was one, 0 if not, or -1 for an invalid
 * answer. */
static int follow_alias(ns_msg *m, struct dns_answer *a)
{
	ns_rr rr;
	for (int i = 0; i < ns_msg_count(*m, ns_s_an); i++) {
		if (ns_parserr(m, ns_s_an, i, &rr) != 0)
			return -1;
		if (ns_rr_type(rr) != ns_t_cname || ns_rr_class(rr) != ns_c_in ||
			!same_name(owner_of(&rr), a->owner))
			continue;
		if (ns_name_uncompress(ns_msg_base(*m), ns_msg_end(*m), ns_rr_rdata(rr), a->owner,
			    sizeof(a->owner)) < 0)
			return -1;
		without_last_dot(a->owner);
		note_ttl(a, &rr);
		a->aliases++;
		return 1;
	}
	return 0;
}

static int follow_aliases(ns_msg *m, const struct dns_question *q, struct dns_answer *a)
{
	int rc = q->record == RECORD_CNAME ? 0 : 1;
	snprintf(a->owner, sizeof(a->owner), "%s", q->name);
	while (rc == 1 && a->aliases < ALIASES_MAX)
		rc = follow_alias(m, a);
	a->alias_loop = rc == 1;
	return rc < 0 ? -1 : 0;
}

static int collect_records(ns_msg *m, ns_sect section, enum dns_record wanted, struct dns_answer *a)
{
	ns_rr rr;
	for (int i = 0; i < ns_msg_count(*m, section); i++) {
		if (ns_parserr(m, section, i, &rr) != 0)
			return -1;
		if ((int)ns_rr_type(rr) != dns_record_forms[wanted].type ||
			ns_rr_class(rr) != ns_c_in || !same_name(owner_of(&rr), a->owner))
			continue;
		note_ttl(a, &rr);
		if (a->n_records++ >= DNS_RECORDS_MAX)
			continue;
		char *text = record_text(m, &rr, dns_record_forms[wanted].fields);
		if (text == NULL)
			return -1;
		strings_add(&a->records, text);
	}
	return 0;
}

/*
 * Distinguishes a referral from NODATA, which both have no records (RFC 2308, section 2.2). A
 * denial has an SOA record. Without one, only a resolver that names no other servers can deny, or
 * the authority of the name itself: the flag AA says nothing about the target of an alias.
 */
static int find_referral(ns_msg *m, struct dns_answer *a)
{
	bool names_servers = false;
	ns_rr rr;
	for (int i = 0; i < ns_msg_count(*m, ns_s_ns); i++) {
		if (ns_parserr(m, ns_s_ns, i, &rr) != 0)
			return -1;
		if (ns_rr_type(rr) == ns_t_soa)
			return 0;
		if (ns_rr_type(rr) != ns_t_ns)
			continue;
		names_servers = true;
		snprintf(a->zone, sizeof(a->zone), "%s", owner_of(&rr));
	}
	a->referral = (!a->aa || a->aliases > 0) && (names_servers || !a->ra);
	return 0;
}

static int read_records(ns_msg *m, const struct dns_question *q, struct dns_answer *a)
{
	if (collect_records(m, ns_s_an, q->record, a) != 0)
		return -1;
	if (a->rcode != ns_r_noerror || a->n_records > 0)
		return 0;
	if (find_referral(m, a) != 0)
		return -1;
	/* A query for NS without recursion is how a delegation is checked at the parent. */
	if (!a->referral || q->record != RECORD_NS || q->recursion)
		return 0;
	int rc = collect_records(m, ns_s_ns, RECORD_NS, a);
	a->referral = a->n_records == 0;
	return rc;
}

/* Reads the upper bits of the response code from EDNS. */
static int read_opt(ns_msg *m, struct dns_answer *a)
{
	ns_rr rr;
	for (int i = 0; i < ns_msg_count(*m, ns_s_ar); i++) {
		if (ns_parserr(m, ns_s_ar, i, &rr) != 0)
			return -1;
		if (ns_rr_type(rr) != ns_t_opt)
			continue;
		a->edns = true;
		a->rcode |= (int)(ns_rr_ttl(rr) >> 24 << 4);
	}
	return 0;
}

/* Whether a server may respond with this code to a query that it does not understand. It may
 * then omit the question section. */
static bool is_refusal(int rcode)
{
	return rcode != ns_r_noerror && rcode != ns_r_nxdomain;
}

/* Whether the response repeats the question. */
static bool echoes_question(ns_msg *m, const struct dns_question *q, int rcode)
{
	ns_rr rr;
	int n = ns_msg_count(*m, ns_s_qd);
	if (n == 0)
		return is_refusal(rcode);
	return n == 1 && ns_parserr(m, ns_s_qd, 0, &rr) == 0 &&
	       (int)ns_rr_type(rr) == dns_record_forms[q->record].type &&
	       ns_rr_class(rr) == ns_c_in && same_name(owner_of(&rr), q->name);
}

static void read_flags(const unsigned char *h, struct dns_answer *a)
{
	a->aa = (h[2] & 0x04) != 0;
	a->tc = (h[2] & 0x02) != 0;
	a->rd = (h[2] & 0x01) != 0;
	a->ra = (h[3] & 0x80) != 0;
	a->ad = (h[3] & 0x20) != 0;
	a->cd = (h[3] & 0x10) != 0;
	a->rcode = h[3] & 0x0f;
}

enum dns_parsed dns_answer_parse(const struct dns_question *q, const void *data, size_t size_bytes,
	struct dns_answer *out, const char **why)
{
	const unsigned char *h = data;
	ns_msg m;
	memset(out, 0, sizeof(*out));
	out->ttl_min_s = out->ttl_max_s = UNSET;
	if (size_bytes < NS_HFIXEDSZ || size_bytes > NS_MAXMSG || (h[2] & 0x80) == 0 ||
		(h[0] << 8 | h[1]) != q->id)
		return DNS_FOREIGN;
	*why = "the message is truncated or malformed";
	read_flags(h, out);
	if (out->tc) /* a truncated answer may end anywhere, so its records are not read */
		return DNS_PARSED;
	if (size_bytes == NS_HFIXEDSZ && is_refusal(out->rcode))
		return DNS_PARSED; /* a header without records, whatever it says about a question */
	if ((h[2] & 0x78) != 0 || ns_initparse(data, (int)size_bytes, &m) != 0)
		return DNS_BAD;
	if (!echoes_question(&m, q, out->rcode))
		return DNS_FOREIGN;
	if (read_opt(&m, out) != 0 || follow_aliases(&m, q, out) != 0)
		return DNS_BAD;
	*why = "a record's data is not valid for its type";
	return read_records(&m, q, out) != 0 ? DNS_BAD : DNS_PARSED;
}

void dns_answer_clear(struct dns_answer *a)
{
	strings_clear(&a->records);
}

char *dns_rcode_name(int rcode, char out[DNS_RCODE_SIZE])
{
	static const char *const names[] = {"NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP",
		"REFUSED", "YXDOMAIN", "YXRRSET", "NXRRSET", "NOTAUTH", "NOTZONE"};
	if (rcode == DNS_NODATA)
		snprintf(out, DNS_RCODE_SIZE, "NODATA");
	else if ((size_t)rcode < ARRAY_LEN(names))
		snprintf(out, DNS_RCODE_SIZE, "%s", names[rcode]);
	else
		snprintf(out, DNS_RCODE_SIZE, "RCODE%d", rcode & 0xfff);
	return out;
}
