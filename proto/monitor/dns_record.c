// SPDX-License-Identifier: MIT
/* Reads the presentation format of RFC 1035, section 5.1, and of RFC 9460, section 2.1. */
#include "proto/monitor/dns_record.h"

#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/monitor/host_name.h"

#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DATA_MAX_BYTES 65535
#define WORD_MAX_BYTES (4 * (size_t)65536) /* each byte of the data may be escaped twice */
#define BLANKS         " \t\r\n()"         /* parentheses continue a record on the next line */

const struct dns_record_form dns_record_forms[RECORD_COUNT] = {
	[RECORD_A] = {1, "a", "192.0.2.1"},
	[RECORD_AAAA] = {28, "6", "2001:db8::1"},
	[RECORD_CNAME] = {5, "n", "www.example.com"},
	[RECORD_MX] = {15, "2n", "10 mail.example.com"},
	[RECORD_NS] = {2, "n", "ns1.example.com"},
	[RECORD_TXT] = {16, "t", "v=spf1 -all"},
	[RECORD_SOA] = {6, "nn4dddd",
		"ns1.example.com hostmaster.example.com 1 3600 600 86400 300"},
	[RECORD_SRV] = {33, "222n", "0 5 443 www.example.com"},
	[RECORD_PTR] = {12, "n", "www.example.com"},
	[RECORD_CAA] = {257, "1g", "0 issue \"ca.example.org\""},
	[RECORD_DS] = {43, "211h", "20326 8 2 e06d44b8…"},
	[RECORD_DNSKEY] = {48, "211b", "257 3 13 mdsswUyr3DPW…"},
	[RECORD_TLSA] = {52, "111h", "3 1 1 0d6fce3f…"},
	[RECORD_NAPTR] = {35, "22sssn", "100 10 \"s\" \"SIP+D2U\" \"\" _sip._udp.example.com"},
	[RECORD_SVCB] = {64, "2np", "1 dns.example.net alpn=dot port=853"},
	[RECORD_HTTPS] = {65, "2np", "1 . alpn=h2,h3"},
};

const char *const svcb_key_names[SVCB_KEY_COUNT] = {"mandatory", "alpn", "no-default-alpn", "port",
	"ipv4hint", "ech", "ipv6hint", "dohpath", "ohttp"};

/* ---- words */

struct reader {
	const char *at;  /* the unread text */
	struct buf word; /* the last word, without quotes and escapes; it may contain NUL */
};

static bool add_byte(struct buf *out, unsigned value)
{
	unsigned char byte = (unsigned char)value;
	return buf_add(out, &byte, 1) == 0;
}

/* Copies one character, which may be written as \X or \DDD. */
static bool read_character(struct reader *r, struct buf *out)
{
	const unsigned char *c = (const unsigned char *)r->at;
	if (c[0] != '\\')
		return add_byte(out, (unsigned char)*r->at++);
	if (c[1] == '\0')
		return false;
	if (!isdigit(c[1])) {
		r->at += 2;
		return add_byte(out, c[1]);
	}
	if (!isdigit(c[2]) || !isdigit(c[3]))
		return false;
	int value = (c[1] - '0') * 100 + (c[2] - '0') * 10 + (c[3] - '0');
	r->at += 4;
	return value <= UINT8_MAX && add_byte(out, (unsigned)value);
}

static bool has_more(struct reader *r)
{
	r->at += strspn(r->at, BLANKS);
	return *r->at != '\0';
}

static bool read_word(struct reader *r)
{
	bool quoted = false;
	buf_reset(&r->word);
	if (!has_more(r))
		return false;
	while (*r->at != '\0' && (quoted || strchr(BLANKS, *r->at) == NULL)) {
		if (*r->at == '"') {
			quoted = !quoted;
			r->at++;
		} else if (!read_character(r, &r->word)) {
			return false;
		}
	}
	return !quoted;
}

/* Reads a word that has no NUL. Returns NULL if there is none. */
static const char *read_text(struct reader *r)
{
	return read_word(r) && strlen(buf_text(&r->word)) == r->word.size_bytes ? buf_text(&r->word)
										: NULL;
}

static bool add_word(struct buf *out, const struct reader *r)
{
	return buf_add(out, buf_text(&r->word), r->word.size_bytes) == 0;
}

/* ---- values */

static bool add_integer(struct buf *out, uint64_t value, int bytes)
{
	bool ok = value >> (8 * bytes) == 0;
	while (ok && bytes-- > 0)
		ok = add_byte(out, (unsigned)(value >> (8 * bytes)));
	return ok;
}

static bool add_number(struct buf *out, const char *text, int bytes)
{
	return text != NULL && *text != '\0' && text[strspn(text, "0123456789")] == '\0' &&
	       add_integer(out, strtoull(text, NULL, 10), bytes);
}

/* Adds seconds, which zone files may write with units: 1h30m. */
static bool add_time(struct buf *out, const char *text)
{
	static const char units[] = "smhdw";
	static const uint64_t unit_s[] = {1, 60, 3600, 86400, 604800};
	uint64_t sum_s = 0;
	do {
		char *end;
		if (text == NULL || !isdigit((unsigned char)*text))
			return false;
		uint64_t n = strtoull(text, &end, 10);
		const char *unit =
			*end != '\0' ? strchr(units, tolower((unsigned char)*end++)) : units;
		if (unit == NULL || n > UINT32_MAX || sum_s > UINT32_MAX)
			return false;
		sum_s += n * unit_s[unit - units];
		text = end;
	} while (*text != '\0');
	return add_integer(out, sum_s, 4);
}

static bool add_address(struct buf *out, const char *text, int family)
{
	unsigned char address[16];
	return text != NULL && inet_pton(family, text, address) == 1 &&
	       buf_add(out, address, family == AF_INET ? 4 : 16) == 0;
}

static bool add_string(struct buf *out, const struct buf *string)
{
	return add_integer(out, string->size_bytes, 1) &&
	       buf_add(out, buf_text(string), string->size_bytes) == 0;
}

/* Adds the bytes that TEXT encodes in BITS per character: 4 is hexadecimal, and 6 is base64. */
static bool add_encoded(struct buf *out, const char *text, int bits)
{
	static const char base64[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
	unsigned pending = 0;
	int n_bits = 0;
	for (; *text != '\0' && (*text != '=' || bits == 4); text++) {
		if (strchr(BLANKS, *text) != NULL)
			continue;
		const char *at = strchr(base64, *text);
		int value = bits == 4 ? hex_digit(*text) : at != NULL ? (int)(at - base64) : -1;
		if (value == -1)
			return false;
		pending = (pending << bits | (unsigned)value) & 0xffff;
		n_bits += bits;
		if (n_bits < 8)
			continue;
		n_bits -= 8;
		if (!add_byte(out, pending >> n_bits))
			return false;
	}
	return n_bits < bits && text[strspn(text, "=" BLANKS)] == '\0';
}

static void lower_from(struct buf *out, size_t from)
{
	for (size_t i = from; i < out->size_bytes; i++)
		out->data[i] = (char)tolower((unsigned char)out->data[i]);
}

/* ---- fields */

static bool read_name(struct reader *r, struct buf *out)
{
	unsigned char wire[NS_MAXCDNAME];
	const char *from = has_more(r) ? r->at : NULL;
	if (from == NULL || !read_word(r) || *from == '"' || *from == '@')
		return false;
	/* The text with its escapes is converted, since an escaped dot does not end a label. */
	char *ascii = host_name_to_ascii(from, (size_t)(r->at - from));
	bool ok = ascii != NULL && ns_name_pton(ascii, wire, sizeof(wire)) != -1;
	size_t n = 0, before = out->size_bytes;
	free(ascii);
	while (ok && wire[n] != 0)
		n += 1u + wire[n];
	ok = ok && buf_add(out, wire, n + 1) == 0;
	lower_from(out, before); /* the length of a label is below 'A' */
	return ok;
}

/* Without quotes the whole text is one string, with its blanks. */
static bool read_texts(struct reader *r, struct buf *out)
{
	bool ok = true;
	if (r->at[strspn(r->at, BLANKS)] != '"')
		while (ok && *r->at != '\0')
			ok = read_character(r, out);
	while (ok && has_more(r))
		ok = read_word(r) && add_word(out, r);
	return ok;
}

/* The case of a tag has no meaning (RFC 8659, section 4.1). */
static bool read_tag_and_value(struct reader *r, struct buf *out)
{
	if (!read_word(r) || r->word.size_bytes == 0)
		return false;
	lower_from(&r->word, 0);
	return add_string(out, &r->word) && read_word(r) && add_word(out, r);
}

static bool read_encoded(struct reader *r, struct buf *out, int bits)
{
	const char *text = r->at;
	r->at += strlen(text);
	return text[strspn(text, BLANKS)] != '\0' && add_encoded(out, text, bits);
}

/* ---- parameters of SVCB and HTTPS */

struct parameter {
	int key;
	struct buf value;
};

/* Returns the number of the key in the N bytes at NAME, or -1. */
static int find_key(const char *name, size_t n)
{
	for (int key = 0; key < SVCB_KEY_COUNT; key++)
		if (strlen(svcb_key_names[key]) == n &&
			strncasecmp(name, svcb_key_names[key], n) == 0)
			return key;
	if (n < 4 || strncasecmp(name, "key", 3) != 0 || strspn(name + 3, "0123456789") != n - 3)
		return -1;
	long key = strtol(name + 3, NULL, 10);
	return key <= UINT16_MAX ? (int)key : -1;
}

static bool add_item(struct buf *out, int key, const struct buf *item)
{
	const char *text = buf_text(item);
	if (key == SVCB_ALPN)
		return item->size_bytes > 0 && add_string(out, item);
	if (key == SVCB_MANDATORY)
		return add_integer(out, (uint64_t)find_key(text, item->size_bytes), 2);
	return add_address(out, text, key == SVCB_IPV4HINT ? AF_INET : AF_INET6);
}

static int compare_keys(const void *a, const void *b)
{
	return memcmp(a, b, 2);
}

/* Adds the items between commas. Inside of an item, a backslash escapes the next character. */
static bool add_list(struct buf *out, int key, const char *text, size_t n)
{
	struct buf item;
	bool ok = true;
	buf_init(&item, DATA_MAX_BYTES);
	for (size_t i = 0; ok && i <= n; i++) {
		if (i == n || text[i] == ',') {
			ok = add_item(out, key, &item);
			buf_reset(&item);
			continue;
		}
		i += text[i] == '\\';
		ok = i < n && buf_add(&item, text + i, 1) == 0;
	}
	buf_clear(&item);
	if (ok && key == SVCB_MANDATORY)
		qsort(out->data, out->size_bytes / 2, 2, compare_keys);
	return ok;
}

static bool read_parameter(struct reader *r, struct parameter *p)
{
	if (!read_word(r))
		return false;
	const char *word = buf_text(&r->word);
	size_t key_bytes = strcspn(word, "=");
	const char *value = word + key_bytes + (word[key_bytes] == '=');
	size_t n = r->word.size_bytes - (size_t)(value - word);
	p->key = find_key(word, key_bytes);
	/* The value of keyNNN is in the wire format, also if the key has a name. */
	switch (strncasecmp(word, "key", 3) == 0 && p->key != -1 ? SVCB_KEY_COUNT : p->key) {
	case -1:
		return false;
	case SVCB_MANDATORY:
	case SVCB_ALPN:
	case SVCB_IPV4HINT:
	case SVCB_IPV6HINT:
		return add_list(&p->value, p->key, value, n);
	case SVCB_PORT:
		return add_number(&p->value, value, 2);
	case SVCB_ECH:
		return add_encoded(&p->value, value, 6);
	case SVCB_NO_DEFAULT_ALPN:
	case SVCB_OHTTP:
		return n == 0;
	default:
		return buf_add(&p->value, value, n) == 0;
	}
}

static int compare_parameters(const void *a, const void *b)
{
	return ((const struct parameter *)a)->key - ((const struct parameter *)b)->key;
}

static bool read_parameters(struct reader *r, struct buf *out)
{
	/* A parameter needs three characters and a blank at least. */
	struct parameter *list = mem_array(strlen(r->at) / 4 + 2, sizeof(*list));
	size_t n = 0;
	bool ok = true;
	for (; ok && has_more(r); n++) {
		buf_init(&list[n].value, DATA_MAX_BYTES);
		ok = read_parameter(r, &list[n]);
	}
	qsort(list, n, sizeof(*list), compare_parameters);
	for (size_t i = 0; i < n; i++) {
		struct buf *value = &list[i].value;
		ok = ok && (i == 0 || list[i].key != list[i - 1].key) &&
		     add_integer(out, (uint64_t)list[i].key, 2) &&
		     add_integer(out, value->size_bytes, 2) &&
		     buf_add(out, buf_text(value), value->size_bytes) == 0;
		buf_clear(value);
	}
	free(list);
	return ok;
}

/* ---- records */

static bool read_field(struct reader *r, char field, struct buf *out)
{
	switch (field) {
	case 'n':
		return read_name(r, out);
	case 'a':
		return add_address(out, read_text(r), AF_INET);
	case '6':
		return add_address(out, read_text(r), AF_INET6);
	case 'd':
		return add_time(out, read_text(r));
	case 's':
		return read_word(r) && add_string(out, &r->word);
	case 't':
		return read_texts(r, out);
	case 'g':
		return read_tag_and_value(r, out);
	case 'h':
		return read_encoded(r, out, 4);
	case 'b':
		return read_encoded(r, out, 6);
	case 'p':
		return read_parameters(r, out);
	default:
		return add_number(out, read_text(r), field - '0');
	}
}

bool dns_record_read(enum dns_record record, const char *text, struct buf *out)
{
	struct reader r = {.at = text};
	bool ok = true;
	buf_init(out, WORD_MAX_BYTES);
	buf_init(&r.word, WORD_MAX_BYTES);
	for (const char *field = dns_record_forms[record].fields; ok && *field != '\0'; field++) {
		size_t before = out->size_bytes;
		ok = read_field(&r, *field, out);
		/* The flags and services of NAPTR ignore case (RFC 3403, section 4.1). */
		if (*field == 's' && field[1] == 's' && out->size_bytes > before)
			lower_from(out, before + 1);
	}
	buf_clear(&r.word);
	return ok && !has_more(&r);
}
