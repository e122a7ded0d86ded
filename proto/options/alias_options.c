// SPDX-License-Identifier: MIT
/* The options of other programs, by check type: "-s" is a size for ping, a server for check_dns,
 * and a string for check_http. */
#include "proto/options/aliases_internal.h"

#include "proto/base/dump.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct alias;
/* Translates the option of ROW with VALUE (NULL: it has none). Returns 0, or -1 after
 * aliases_fail(). */
typedef int (*alias_fn)(struct aliases *h, const struct alias *row, const char *value);

/* The kind of argument that follows an option. */
enum argument {
	ALONE,
	VALUE,
	A_NUMBER, /* optional; only if the next word is a number */
	A_TEXT    /* optional; only if the next word is neither an option nor a URL */
};

struct alias {
	unsigned of; /* OF_PING … */
	const char *typed;
	enum argument argument;
	alias_fn fn;
	const char *ours;
};

static bool is_decimal(const char *text)
{
	return *text != '\0' && text[strspn(text, "0123456789.")] == '\0';
}

static int add(struct aliases *h, const char *option, const char *value)
{
	strings_add(&h->options,
		value != NULL ? mem_printf("%s=%s", option, value) : mem_strdup(option));
	return 0;
}

/* ---- translation functions */

static int rename_option(struct aliases *h, const struct alias *row, const char *value)
{
	return add(h, row->ours, value);
}

/* The option asks for what a check does anyway. */
static int implied(
	struct aliases *h UNUSED, const struct alias *row UNUSED, const char *value UNUSED)
{
	return 0;
}

static int ignore(struct aliases *h, const struct alias *row, const char *value UNUSED)
{
	strings_add(&h->ignored, mem_strdup(row->typed));
	return 0;
}

static int advise(struct aliases *h, const struct alias *row, const char *value UNUSED)
{
	return aliases_fail(h, "%s: %s", row->typed, row->ours);
}

/* In the other programs, a number without a unit means seconds. */
static int seconds(struct aliases *h, const struct alias *row, const char *value)
{
	char *with_unit = mem_printf("%s%s", value, is_decimal(value) ? "s" : "");

	add(h, row->ours, with_unit);
	free(with_unit);
	return 0;
}

static int header(struct aliases *h, const struct alias *row, const char *value)
{
	char *line = mem_printf("%s: %s", row->ours, value);

	add(h, "--header", line);
	free(line);
	return 0;
}

/* curl's header, or the host of the monitoring plugins. */
static int header_or_host(struct aliases *h, const struct alias *row, const char *value)
{
	if (strchr(value, ':') != NULL)
		return add(h, row->ours, value);
	return aliases_fail(h,
		"-H %.80s: the target is a separate argument; accepted: 'https://%.80s/'", value,
		value);
}

/* For a letter that another program uses without a value: -s silences curl, but is a search
 * string for check_http; -n selects numeric output in ping, but is the packet count on Windows. */
static int if_value(struct aliases *h, const struct alias *row, const char *value)
{
	return value != NULL ? add(h, row->ours, value) : 0;
}

/* Of the values of ping's -M, only "do" has an equivalent. */
static int path_mtu(struct aliases *h, const struct alias *row, const char *value)
{
	return strcmp(value, "do") == 0 ? add(h, row->ours, NULL) : ignore(h, row, value);
}

/* Codes of check_http, or curl's referer. */
static int status_or_referer(struct aliases *h, const struct alias *row, const char *value)
{
	return value[strspn(value, "0123456789,x")] == '\0' ? add(h, row->ours, value)
							    : add(h, "--header=Referer: ", value);
}

/* "--expect 200" is a status. Other values belong to the --expect of tcp checks, and are passed on
 * to be rejected. */
static int expected_status(struct aliases *h, const struct alias *row, const char *value)
{
	return add(h, value[0] >= '1' && value[0] <= '9' ? row->ours : row->typed, value);
}

/* "user:password" */
static int log_in(struct aliases *h, const struct alias *row, const char *value)
{
	size_t n = strcspn(value, ":");
	char *user = mem_strndup(value, n);

	add(h, "--auth-user", user);
	free(user);
	if (value[n] == '\0')
		return aliases_fail(h,
			"%s: accepted: USER:PASSWORD, or --auth-user and "
			"--auth-password '{secret: NAME}'",
			row->typed);
	return add(h, "--auth-password", value + n + 1);
}

/* A request body implies POST, unless a method is given. */
static int data(struct aliases *h, const struct alias *row, const char *value)
{
	if (!aliases_has(h, "method"))
		add(h, "--method", "POST");
	return add(h, row->ours, value);
}

/* "HOST:PORT:ADDRESS" */
static int resolve(struct aliases *h, const struct alias *row, const char *value)
{
	const char *port = strchr(value, ':'),
		   *address = port != NULL ? strchr(port + 1, ':') : NULL;

	if (address == NULL)
		return aliases_fail(h, "%s: accepted: HOST:PORT:ADDRESS", row->typed);
	char *to = mem_printf("%s:%.*s", address + 1, (int)(address - port - 1), port + 1);
	add(h, row->ours, to);
	free(to);
	return 0;
}

/* "21,7": days for a warning, and for a critical. */
static int days(struct aliases *h, const struct alias *row UNUSED, const char *value)
{
	size_t n = strcspn(value, ",");
	char *warning = mem_strndup(value, n);

	add(h, "--certificate-days-warning", warning);
	free(warning);
	return value[n] != '\0' ? add(h, "--certificate-days-critical", value + n + 1) : 0;
}

/* Thresholds of the plugins: seconds, and of pings "100.0,20%", milliseconds and lost packets. OURS
 * is the severity. */
static int threshold(struct aliases *h, const struct alias *row, const char *value)
{
	const char *comma = strchr(value, ',');
	char *text;

	if (comma == NULL && h->kind != CHECK_PING) {
		text = mem_printf(
			"--response-time-%s=%s%s", row->ours, value, is_decimal(value) ? "s" : "");
		strings_add(&h->options, text);
		return 0;
	}
	if (comma == NULL)
		return aliases_fail(h,
			"%s %.40s: accepted: --rtt-%s TIME, --loss-%s PERCENT, or "
			"both as in 100.0,20%%",
			row->typed, value, row->ours, row->ours);
	strings_add(&h->options,
		mem_printf("--rtt-%s=%.*sms", row->ours, (int)strcspn(value, ".,"), value));
	strings_add(&h->options, mem_printf("--loss-%s=%s", row->ours, comma + 1));
	return 0;
}

/* ping's deadline, or check_ping's thresholds. */
static int deadline_or_threshold(struct aliases *h, const struct alias *row, const char *value)
{
	static const struct alias deadline = {.ours = "--timeout"};

	return strchr(value, ',') != NULL ? threshold(h, row, value) : seconds(h, &deadline, value);
}

/* -c is the configuration, unless its value is a number and no file. */
static int count_or_threshold(struct aliases *h, const struct alias *row, const char *value)
{
	if (args_find_letter(h->own, h->common, 'c') != NULL &&
		(value[strspn(value, "0123456789.,%")] != '\0' || access(value, F_OK) == 0))
		return add(h, "--config", value);
	if (h->kind == CHECK_PING && strchr(value, ',') == NULL)
		return add(h, "--packets", value);
	if (h->kind == CHECK_PING || aliases_has(h, "response-time-warning"))
		return threshold(h, row, value);
	return aliases_fail(h,
		"-c %.40s: -c names the probe's configuration; accepted: --count %.40s for so many checks, "
		"--response-time-critical %.40ss for a threshold",
		value, value, value);
}

/* A step of a dialogue, in JSON, which is YAML. */
static int dialogue(struct aliases *h, const struct alias *row, const char *value)
{
	json_t *step = json_pack("{s:s}", row->ours, value);
	char *text = step != NULL ? dump_json(step, JSON_COMPACT) : NULL;

	if (text == NULL)
		return aliases_fail(h, "%s: accepted: UTF-8 text", row->typed);
	add(h, "--dialogue", text);
	free(text);
	json_decref(step);
	return 0;
}

static int target(struct aliases *h, const struct alias *row UNUSED, const char *value)
{
	strings_add(&h->operands, mem_strdup(value));
	return 0;
}

static int record(struct aliases *h, const struct alias *row, const char *value)
{
	for (int i = 0; i < RECORD_COUNT; i++)
		if (strcasecmp(value, dns_record_names[i]) == 0)
			return add(h, row->ours, dns_record_names[i]);
	return add(h, row->ours, value);
}

#define ANY         (~0u)
#define OF_WEB      (OF_HTTP | OF_REDIRECT)
#define OF_SESSION  (OF_TCP | OF_TLS)
#define PORT_ADVICE "the port belongs to the target: HOST:PORT, or https://HOST:PORT/"

// clang-format off
static const struct alias aliases[] = {
	/* curl, and check_http */
	{OF_HTTP, "-L", ALONE, rename_option, "--follow"},
	{OF_HTTP, "--location", ALONE, rename_option, "--follow"},
	{OF_HTTP, "--follow-redirects", ALONE, rename_option, "--follow"},
	{OF_REDIRECT, "-L", ALONE, implied, NULL},
	{OF_WEB | OF_SESSION, "-k", ALONE, rename_option, "--no-verify"},
	{OF_WEB | OF_SESSION, "--insecure", ALONE, rename_option, "--no-verify"},
	{OF_WEB, "-I", ALONE, rename_option, "--method=HEAD"},
	{OF_WEB, "--head", ALONE, rename_option, "--method=HEAD"},
	{OF_WEB, "-X", VALUE, rename_option, "--method"},
	{OF_WEB, "--request", VALUE, rename_option, "--method"},
	{OF_WEB, "-d", VALUE, data, "--body"},
	{OF_WEB, "--data", VALUE, data, "--body"},
	{OF_WEB, "-P", VALUE, data, "--body"},
	{OF_WEB, "--post", VALUE, data, "--body"},
	{OF_WEB, "-H", VALUE, header_or_host, "--header"},
	{OF_WEB, "-A", VALUE, header, "User-Agent"},
	{OF_WEB, "--user-agent", VALUE, header, "User-Agent"},
	{OF_WEB, "--referer", VALUE, header, "Referer"},
	{OF_WEB, "-b", VALUE, header, "Cookie"},
	{OF_WEB, "--cookie", VALUE, header, "Cookie"},
	{OF_WEB, "-u", VALUE, log_in, NULL},
	{OF_WEB, "--user", VALUE, log_in, NULL},
	{OF_WEB, "--http1.1", ALONE, rename_option, "--http-version=1.1"},
	{OF_WEB, "--http2", ALONE, rename_option, "--http-version=2"},
	{OF_HTTP, "--compressed", ALONE, rename_option, "--compression"},
	{OF_WEB, "--resolve", VALUE, resolve, "--connect-to"},
	{OF_WEB, "-x", VALUE, advise, "a proxy is named in the probe's configuration (proxies), and chosen by --proxy NAME"},
	{OF_WEB, "-s", A_TEXT, if_value, "--body-contains"},
	{OF_HTTP, "--contains", VALUE, rename_option, "--body-contains"},
	{OF_HTTP, "--string", VALUE, rename_option, "--body-contains"},
	{OF_HTTP, "--not-contains", VALUE, rename_option, "--body-not-contains"},
	{OF_HTTP, "-r", VALUE, rename_option, "--body-regex"},
	{OF_HTTP, "--regex", VALUE, rename_option, "--body-regex"},
	{OF_HTTP, "-e", VALUE, status_or_referer, "--status"},
	{OF_HTTP, "--expect", VALUE, expected_status, "--status"},
	{OF_HTTP, "--status-code", VALUE, rename_option, "--status"},
	{OF_HTTP, "--expect-status", VALUE, rename_option, "--status"},
	{OF_WEB | OF_SESSION, "-C", VALUE, days, NULL},
	{OF_WEB, "-S", ALONE, implied, NULL},
	{OF_WEB, "-i", ALONE, ignore, NULL},
	/* check_tcp, nc, openssl s_client */
	{OF_TCP, "-s", VALUE, dialogue, "send"},
	{OF_TCP, "--send", VALUE, dialogue, "send"},
	{OF_TCP, "-e", VALUE, dialogue, "expect"},
	{OF_TCP, "-S", ALONE, rename_option, "--tls"},
	{OF_TCP, "--ssl", ALONE, rename_option, "--tls"},
	{OF_TCP, "-z", ALONE, implied, NULL},
	{OF_SESSION, "-D", VALUE, days, NULL},
	{OF_SESSION, "-connect", VALUE, target, NULL},
	{OF_SESSION, "-servername", VALUE, rename_option, "--server-name"},
	{OF_SESSION, "--sni", VALUE, rename_option, "--server-name"},
	{OF_SESSION, "-starttls", VALUE, rename_option, "--starttls"},
	{OF_SESSION, "-alpn", VALUE, rename_option, "--alpn"},
	{OF_SESSION, "-showcerts", ALONE, ignore, NULL},
	/* dig, nslookup, check_dns */
	{OF_DNS, "-t", VALUE, record, "--record"},
	{OF_DNS, "--type", VALUE, record, "--record"},
	{OF_DNS, "--record", VALUE, record, "--record"},
	{OF_DNS, "-type", VALUE, record, "--record"},
	{OF_DNS, "-query", VALUE, record, "--record"},
	{OF_DNS, "-q", VALUE, record, "--record"},
	{OF_DNS, "-x", VALUE, target, NULL},
	{OF_DNS, "-s", VALUE, rename_option, "--server"},
	{OF_DNS, "--resolver", VALUE, rename_option, "--server"},
	{OF_DNS, "--nameserver", VALUE, rename_option, "--server"},
	{OF_DNS, "-a", VALUE, rename_option, "--answers-all"},
	{OF_DNS, "--expect", VALUE, rename_option, "--answers-all"},
	{OF_DNS, "--answer", VALUE, rename_option, "--answers-all"},
	{OF_DNS, "-A", ALONE, rename_option, "--authoritative"},
	{OF_DNS, "--tcp", ALONE, rename_option, "--transport=tcp"},
	{OF_DNS, "-H", VALUE, target, NULL},
	/* ping, check_ping, check_icmp */
	{OF_PING, "-n", A_NUMBER, if_value, "--packets"},
	{OF_PING, "-p", VALUE, rename_option, "--packets"},
	{OF_PING, "-i", VALUE, seconds, "--packet-interval"},
	{OF_PING, "-s", VALUE, rename_option, "--size"},
	{OF_PING, "-l", VALUE, rename_option, "--size"},
	{OF_PING, "-t", VALUE, rename_option, "--ttl"},
	{OF_PING, "-W", VALUE, seconds, "--timeout"},
	{OF_PING, "-w", VALUE, deadline_or_threshold, "warning"},
	{OF_PING, "-M", VALUE, path_mtu, "--df"},
	{OF_PING, "-I", VALUE, rename_option, "--source"},
	{OF_PING | OF_SESSION, "-H", VALUE, target, NULL},
	/* all types */
	{ANY, "-c", VALUE, count_or_threshold, "critical"},
	{ANY, "-w", VALUE, threshold, "warning"},
	{ANY, "--warning", VALUE, threshold, "warning"},
	{ANY, "--critical", VALUE, threshold, "critical"},
	{ANY, "-m", VALUE, seconds, "--timeout"},
	{ANY, "-t", VALUE, seconds, "--timeout"},
	{ANY, "--max-time", VALUE, seconds, "--timeout"},
	{ANY, "--connect-timeout", VALUE, seconds, "--timeout"},
	{ANY, "-p", VALUE, advise, PORT_ADVICE},
	{ANY, "--port", VALUE, advise, PORT_ADVICE},
	{ANY, "-v", ALONE, rename_option, "--explain"},
	{ANY, "--verbose", ALONE, rename_option, "--explain"},
	{ANY & ~OF_WEB, "--json", ALONE, rename_option, "--output=json"}, /* http has a --json of its own */
	{ANY, "-q", ALONE, ignore, NULL},
};
// clang-format on

/* ---- reading */

static const struct alias *find(const struct aliases *h, const char *typed, size_t n)
{
	unsigned of = h->kind == -1 ? ANY : 1u << h->kind;

	for (size_t i = 0; i < ARRAY_LEN(aliases); i++)
		if ((aliases[i].of & of) != 0 && strlen(aliases[i].typed) == n &&
			memcmp(aliases[i].typed, typed, n) == 0)
			return &aliases[i];
	return NULL;
}

/* Copies one of quorate's own options, with its value, as one word. Returns the number of words
 * consumed. */
static int copy_known(
	struct aliases *h, const struct cli_option *o, const char *inside, const char *next)
{
	bool optional = o->value != NULL && o->value[0] == '[';
	bool takes_next = inside == NULL && o->value != NULL && next != NULL &&
			  (!optional || next[strspn(next, "0123456789")] == '\0');
	const char *value = inside != NULL ? inside : takes_next ? next : NULL;

	strings_add(&h->options, value != NULL ? mem_printf("--%s=%s", o->name, value)
					       : mem_printf("--%s", o->name));
	return takes_next ? 2 : 1;
}

static bool fits(enum argument argument, const char *word)
{
	switch (argument) {
	case ALONE:
		return false;
	case VALUE:
		return true;
	case A_NUMBER:
		return word[strspn(word, "0123456789")] == '\0';
	case A_TEXT:
		return word[0] != '-' && !url_has_scheme(word);
	}
	return false;
}

/* INSIDE is the text after "=" in the same word, or NULL. Returns the number of words consumed, or
 * -1. */
static int apply_alias(
	struct aliases *h, const struct alias *row, const char *inside, const char *next)
{
	bool takes_next = inside == NULL && next != NULL && fits(row->argument, next);
	const char *value = inside != NULL ? inside : takes_next ? next : NULL;

	if (row->argument == VALUE && value == NULL)
		return aliases_fail(h, "%s needs a value", row->typed);
	if (row->fn(h, row, value) == -1)
		return -1;
	return takes_next ? 2 : 1;
}

static int translate_long_option(struct aliases *h, const char *word, const char *next)
{
	size_t n = strcspn(word, "=");
	const char *inside = word[n] == '=' ? word + n + 1 : NULL;
	const struct alias *row = find(h, word, n);
	const struct cli_option *known = args_find(h->own, h->common, word + 2, n - 2);

	if (row != NULL)
		return apply_alias(h, row, inside, next);
	if (known != NULL)
		return copy_known(h, known, inside, next);
	strings_add(&h->options, mem_strdup(word));
	h->has_unknown = true;
	return 1;
}

/* Short options such as "-kL" and "-m5". The first one with a value consumes the rest of the word,
 * or the next word. */
static int translate_short_options(struct aliases *h, const char *word, const char *next)
{
	for (const char *c = word + 1; *c != '\0'; c++) {
		const char typed[] = {'-', *c, '\0'}, *rest = c[1] != '\0' ? c + 1 : NULL;
		const struct alias *row = find(h, typed, 2);
		const struct cli_option *known = args_find_letter(h->own, h->common, *c);
		bool takes_value = row != NULL ? row->argument == VALUE : known && known->value;
		int read = 1;

		if (row != NULL)
			read = apply_alias(
				h, row, takes_value ? rest : NULL, rest != NULL ? NULL : next);
		else if (known != NULL)
			read = copy_known(
				h, known, takes_value ? rest : NULL, rest != NULL ? NULL : next);
		else {
			strings_add(&h->options, mem_strdup(typed));
			h->has_unknown = true;
		}
		if (read != 1 || takes_value)
			return read;
	}
	return 1;
}

int aliases_translate_option(struct aliases *h, int n, char *const *words)
{
	const char *word = words[0], *next = n > 1 ? words[1] : NULL;
	size_t length = strcspn(word, "=");
	const struct alias *row = length > 2 && word[1] != '-' ? find(h, word, length) : NULL;

	if (row != NULL) /* "-connect", "-type=MX" */
		return apply_alias(h, row, word[length] == '=' ? word + length + 1 : NULL, next);
	return word[1] == '-' ? translate_long_option(h, word, next)
			      : translate_short_options(h, word, next);
}
