// SPDX-License-Identifier: MIT
#include "probe/checks/whois_message.h"

#include "proto/base/member.h"
#include "quorate/attr.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define JST_MS (9 * 3600 * 1000)

static bool is_under(const char *domain, const char *tld)
{
	const char *dot = strrchr(domain, '.');

	return dot != NULL && strcmp(dot + 1, tld) == 0;
}

void whois_query_write(const char *host, const char *domain, char out[WHOIS_QUERY_SIZE])
{
	bool root = strcasecmp(host, WHOIS_ROOT) == 0;

	/* JPRS responds in Japanese without "/e". DENIC needs the option for names with xn--. */
	snprintf(out, WHOIS_QUERY_SIZE, "%s%s%s\r\n",
		!root && is_under(domain, "de") ? "-T dn,ace " : "", domain,
		!root && is_under(domain, "jp") ? "/e" : "");
}

/* ---- lines */

#define IS_ONE_OF(text, ...) (name_index((const char *const[]){__VA_ARGS__, NULL}, text, -1) != -1)

/* Copies the N bytes at DATA in lower case, with single spaces between words and none around
 * them. */
static void copy_line(const char *data, size_t n, char line[WHOIS_LINE_SIZE])
{
	size_t length = 0;

	for (size_t i = 0; i < n && length < WHOIS_LINE_SIZE - 1; i++) {
		unsigned char c = (unsigned char)data[i];
		if (c > ' ')
			line[length++] = (char)tolower(c);
		else if (length > 0 && line[length - 1] != ' ')
			line[length++] = ' ';
	}
	line[length > 0 && line[length - 1] == ' ' ? length - 1 : length] = '\0';
}

/* Splits "key....: value", "a. [key] value" or "record expires on value" in place. Returns the key,
 * or NULL. */
static const char *split_line(char *line, const char **value)
{
	static const char sentence[] = "record expires on ";
	char *key = line, *end;

	if (strncmp(line, sentence, strlen(sentence)) == 0 &&
		isalnum((unsigned char)line[strlen(sentence)]))
		line[strlen(sentence) - 1] = ':';
	if (line[0] != '\0' && strncmp(line + 1, ". [", 3) == 0)
		key += 3;
	end = *key == '[' ? strchr(++key, ']') : strchr(key, ':');
	if (end == NULL)
		return NULL;
	*value = end + 1 + (end[1] == ' ');
	while (end > key && (end[-1] == '.' || end[-1] == ' '))
		end--;
	*end = '\0';
	return key;
}

/* Only the beginning of a line counts, since terms of use have such words, too. */
static bool is_unregistered_phrase(const char *line, const char *domain)
{
	static const char *const phrases[] = {"no match", "not found", "no entries found",
		"error:101: no entries found", "no data found", "no object found", "nothing found",
		"the queried object does not exist", "object does not exist", "no found",
		"nincs talalat", "the domain name is not registered",
		"the domain has not been registered", "this domain name has not been registered",
		"error:103: domain is not registered", "the requested domain was not found",
		"no information available about domain name", "query_status: 220 available"};
	size_t n = strlen(domain);

	line += strspn(line, "%#*> ");
	if (strncmp(line, "domain ", 7) == 0)
		line += 7 + (line[7] == '"');
	if (strncmp(line, domain, n) == 0 && (line[n] == ' ' || line[n] == '"'))
		line += n + strspn(line + n, "\" ");
	for (size_t i = 0; i < ARRAY_LEN(phrases); i++)
		if (strncmp(line, phrases[i], strlen(phrases[i])) == 0)
			return true;
	return IS_ONE_OF(line, "is free", "is available for registration");
}

/* ---- fields */

/* 03/04/2027 is ambiguous, unless the registry is known to put the day (.hk) or the month (.tk)
 * first. */
static int64_t parse_date(const char *text, const char *domain)
{
	bool day_first = is_under(domain, "hk");
	char iso[sizeof("2027-04-03")];

	if ((!day_first && !is_under(domain, "tk")) || strlen(text) != sizeof(iso) - 1 ||
		!ispunct((unsigned char)text[2]) || text[5] != text[2])
		return registration_parse_date(text);
	snprintf(iso, sizeof(iso), "%.4s-%.2s-%.2s", text + 6, day_first ? text + 3 : text,
		day_first ? text : text + 3);
	return registration_parse_date(iso);
}

static void parse_date_field(
	struct whois_response *r, const char *value, const char *domain, int64_t *wall_ms)
{
	if (*wall_ms != UNSET) /* later dates are those of contacts or options */
		return;
	*wall_ms = parse_date(value, domain);
	r->unreadable_date |= *wall_ms == UNSET && strpbrk(value, "0123456789") != NULL;
}

static void parse_status_field(struct whois_response *r, const char *value, const char *domain)
{
	const char *date = strchr(value, '(');

	r->unregistered |=
		IS_ONE_OF(value, "free", "available", "not registered", "no object found");
	registration_add_status(&r->facts, value);
	/* Domains such as co.jp have their expiry date here: "Connected (2027/03/31)". */
	if (date != NULL && is_under(domain, "jp"))
		parse_date_field(r, date + 1, domain, &r->facts.ends_wall_ms);
}

static void parse_whois_field(
	struct whois_response *r, const char *key, const char *value, const char *domain)
{
	if (IS_ONE_OF(key, "status", "state", "domain status", "registration status"))
		parse_status_field(r, value, domain);
	else if (IS_ONE_OF(key, "registry expiry date", "expiry date", "expiration date",
			 "expiration time", "expire date", "expire-date", "expires", "expires on",
			 "expire", "expiry", "paid-till", "renewal date", "valid until",
			 "domain expires", "domain expiration date", "record expires on",
			 "record will expire on"))
		parse_date_field(r, value, domain, &r->facts.ends_wall_ms);
	else if (strcmp(key, "registrar registration expiration date") == 0)
		parse_date_field(r, value, domain, &r->facts.registrar_ends_wall_ms);
	else if (IS_ONE_OF(key, "refer", "whois") && r->referral[0] == '\0')
		snprintf(r->referral, sizeof(r->referral), "%s", value);
}

/* Whether TEXT is DOMAIN. Some registries show an international domain in its own letters only. */
static bool is_same_domain(const char *text, const char *domain)
{
	size_t n = strlen(domain);

	if (strncmp(text, domain, n) == 0)
		return text[n] == '\0' || text[n] == ' ' || strcmp(text + n, ".") == 0;
	return strstr(domain, "xn--") != NULL && strchr(text, '.') != NULL;
}

static void parse_whois_line(struct whois_response *r, char *line, const char *domain)
{
	const char *key, *value;
	size_t n = strlen(domain);

	if (!r->found && is_unregistered_phrase(line, domain))
		r->unregistered = true;
	/* The name is on the line below its key. */
	if (strncmp(line, domain, n) == 0 && IS_ONE_OF(line + n, "", " is active"))
		r->found = true;
	if ((key = split_line(line, &value)) == NULL)
		return;
	if (IS_ONE_OF(
		    key, "domain", "domain name", "domainname", "domain-name", "** domain name") ||
		(strcmp(key, "name") == 0 && is_under(domain, "ee")))
		r->found |= is_same_domain(value, domain);
	else
		parse_whois_field(r, key, value, domain);
}

void whois_response_read(const char *data, size_t n, const char *domain, struct whois_response *out)
{
	char line[WHOIS_LINE_SIZE] = "";

	*out = (struct whois_response){.facts = REGISTRATION_NONE};
	for (size_t at = 0, length; at < n; at += length + 1) {
		const char *end = memchr(data + at, '\n', n - at);
		length = end != NULL ? (size_t)(end - data) - at : n - at;
		copy_line(data + at, length, line);
		parse_whois_line(out, line, domain);
	}
	if (out->found && out->facts.ends_wall_ms != UNSET)
		out->unregistered = false;
	if (out->unregistered)
		out->found = false;
	if (!out->found)
		out->facts = REGISTRATION_NONE;
	else if (is_under(domain, "jp") && out->facts.ends_wall_ms >= JST_MS)
		out->facts.ends_wall_ms -= JST_MS;
}
