// SPDX-License-Identifier: MIT
/*
 * Turns a typed target into a monitor, for the dashboard, lists and `quorate monitor add`. The form
 * of the target selects the type, unless a column states it.
 */
#include "coordinator/lists/list_internal.h"

#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/nearest.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/base/url_keys.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define HTTP_PORT  80
#define HTTPS_PORT 443

#define QUOTED_MAX_BYTES 120

int target_find_kind(const char *text)
{
	static const struct {
		const char *name;
		int kind;
	} others[] = {{"https", CHECK_HTTP}, {"http(s)", CHECK_HTTP}, {"keyword", CHECK_HTTP},
		{"icmp", CHECK_PING}, {"port", CHECK_TCP}, {"ssl", CHECK_TLS},
		{"grpcs", CHECK_GRPC}};

	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++)
		if (strcasecmp(check_kind_names[kind], text) == 0)
			return kind;
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		if (strcasecmp(others[i].name, text) == 0)
			return others[i].kind;
	return -1;
}

/* The type that TEXT selects if it has a common form, or -1. */
static int kind_by_common_form(const struct forms *f, const char *text)
{
	static const struct {
		enum form form;
		int kind;
	} kinds[] = {{FORM_HTTP, CHECK_HTTP}, {FORM_WEBSOCKET, CHECK_WEBSOCKET},
		{FORM_HOST_PORT, CHECK_TCP}, {FORM_IP, CHECK_PING}, {FORM_HOST, CHECK_HTTP}};

	if (!strpbrk(text, ".:"))
		return -1;
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		if (forms_match(f, kinds[i].form, text))
			return kinds[i].kind;
	if (!forms_match(f, FORM_TYPED, text))
		return -1;
	char *scheme = mem_strndup(text, strcspn(text, ":"));
	int kind = target_find_kind(scheme);

	free(scheme);
	return kind;
}

static int kind_by_form(const struct forms *f, const char *text)
{
	int kind = kind_by_common_form(f, text);

	if (kind != -1 || !forms_match(f, FORM_RARE_HOST, text))
		return kind;
	return strchr(text, ':') && !strchr(text, '/') ? CHECK_TCP : CHECK_HTTP;
}

/* Full-width digits are converted only in the host and the port, because they mean something else
 * in a path. */
static char *narrowed(const char *text)
{
	struct url url = url_split(text);
	char *host = cell_narrowed(url.host_port.at, url.host_port.n);
	char *out = mem_printf("%.*s%s%s", (int)(url.host_port.at - text), text, host, url.path.at);

	free(host);
	return out;
}

bool target_is_valid(const struct forms *f, const char *text)
{
	char *narrow = narrowed(text);
	bool is_valid = kind_by_common_form(f, narrow) != -1 && !option_is_path(narrow);

	free(narrow);
	return is_valid;
}

bool target_is_possible(const struct forms *f, const char *text)
{
	char *narrow = narrowed(text);
	bool is_possible = kind_by_form(f, narrow) != -1 && !option_is_path(narrow);

	free(narrow);
	return is_possible;
}

bool target_is_mistyped(const char *text, char why[MESSAGE_SIZE])
{
	char *near = nearest_url(text);

	if (!near)
		return false;
	tr_format(why, MESSAGE_SIZE, "'%.*s' is not a URL; did you mean '%.*s'?",
		(int)utf8_whole(text, strnlen(text, QUOTED_MAX_BYTES)), text,
		(int)utf8_whole(near, strnlen(near, QUOTED_MAX_BYTES)), near);
	free(near);
	return true;
}

/* A port makes a bare host a TCP check, unless it is a name with a port of the web. */
static int kind_with_port(int kind, const struct url *url, int port)
{
	bool is_web = kind == CHECK_HTTP && (port == HTTP_PORT || port == HTTPS_PORT);

	return port == 0 || url->scheme.at || url->path.n > 0 || is_web ? kind : CHECK_TCP;
}

/* The host as it is written before a port or a path. */
static char *bracketed_host(const struct url *url)
{
	return mem_printf(
		memchr(url->host.at, ':', url->host.n) ? "[%.*s]" : "%.*s", URL_PART(url->host));
}

static int port_of_scheme(const struct url *url)
{
	if (url_part_is(url->scheme, "http") || url_part_is(url->scheme, "ws"))
		return HTTP_PORT;
	return url_part_is(url->scheme, "https") || url_part_is(url->scheme, "wss") ? HTTPS_PORT
										    : 0;
}

/* By convention, ports such as 8443 have TLS, and others such as 8080 do not. 0: none. */
static bool has_tls(int port)
{
	return port == 0 || port % 1000 == HTTPS_PORT;
}

/* In these two, PORT is that of the column or of the URL, or 0. */
static char *as_url(const char *text, const struct url *url, int kind, int port)
{
	int usual = port_of_scheme(url);
	bool is_websocket = url_part_is(url->scheme, "ws") || url_part_is(url->scheme, "wss");
	bool keeps_scheme = usual && is_websocket == (kind == CHECK_WEBSOCKET);
	char *out = NULL, *host;

	if (keeps_scheme && (url->port.at || port == 0 || port == usual))
		return mem_strdup(text);
	if (keeps_scheme) {
		mem_append(&out, "%.*s", (int)(url->host_port.at - text), text);
	} else {
		usual = usual ? usual : has_tls(port) ? HTTPS_PORT : HTTP_PORT;
		mem_append(&out, "%s%s://", kind == CHECK_WEBSOCKET ? "ws" : "http",
			usual == HTTPS_PORT ? "s" : "");
	}
	host = bracketed_host(url);
	mem_append(&out, "%s", host);
	if (port != 0 && port != usual)
		mem_append(&out, ":%d", port);
	mem_append(&out, "%s", url->path.at[0] ? url->path.at : "/");
	free(host);
	return out;
}

static char *as_host_port(const struct url *url, int port)
{
	port = port ? port : port_of_scheme(url);
	if (port == 0 || url->port.at)
		return mem_copy(url->host_port.at, url->host_port.n);
	char *out = bracketed_host(url);

	mem_append(&out, ":%d", port);
	return out;
}

/* Returns NULL if the type has no place for PORT. */
static char *in_form_of(int kind, const char *text, const struct url *url, int port)
{
	const struct check_traits *traits = check_traits(kind);

	switch (traits->target) {
	case TARGET_URL:
		return as_url(text, url, kind, port);
	case TARGET_HOST_PORT:
		return as_host_port(url, port);
	case TARGET_HOST:
	case TARGET_NAME:
		return port == 0 || port == traits->default_port
			       ? mem_copy(url->host.at, url->host.n)
			       : NULL;
	default:
		return port == 0 ? mem_strdup(text) : NULL;
	}
}

void target_say_missing(char why[MESSAGE_SIZE])
{
	tr_format(why, MESSAGE_SIZE,
		"no URL or host; accepted: https://example.com/, example.com, HOST:PORT, an IP "
		"address, or TYPE://HOST");
}

/* The port of the cell TEXT, or else that of URL; 0 if neither has one. Returns -1 and WHY if it is
 * invalid. */
static int read_port(const char *text, const struct url *url, char why[MESSAGE_SIZE])
{
	size_t n = strcspn(text, ".");
	/* A spreadsheet may write a whole number as 5432.0. */
	bool is_whole = n > 0 && text[n] && !text[n + 1 + strspn(text + n + 1, "0")];
	struct url of_cell = {.port = {text, is_whole ? n : strlen(text)}};
	int own = url->port.at ? url_port(url, 0) : 0, port = *text ? url_port(&of_cell, 0) : own;

	if (port == -1)
		tr_format(why, MESSAGE_SIZE, "the port '%.*s' is invalid; accepted: 1 to 65535",
			URL_PART(*text ? of_cell.port : url->port));
	else if (own != 0 && own != port)
		tr_format(why, MESSAGE_SIZE,
			"the target has another port than %d; accepted: one port", port);
	else
		return port;
	return -1;
}

/* Without a type and a port, the target stays as it was written, and the decoder of monitors
 * reports its faults. */
static char *by_form_alone(int kind, const char *text, const struct url *url)
{
	const char *host = url_after_scheme(text);

	if (check_traits(kind)->target != TARGET_URL)
		return mem_copy(host, strcspn(host, "/"));
	if (url->scheme.at)
		return mem_strdup(text);
	return mem_printf("%s://%s%s", has_tls(url_port(url, HTTPS_PORT)) ? "https" : "http", text,
		strchr(text, '/') ? "" : "/");
}

static json_t *monitor_of(int kind, char *take_target, bool tls)
{
	char *name = url_keys_omit(url_after_scheme(take_target));
	size_t n = strlen(name);
	json_t *monitor = json_pack("{s:s, s:s, s:s%}", "type", check_kind_names[kind], "target",
		take_target, "name", name, n - (n > 1 && name[n - 1] == '/'));

	if (tls && kind == CHECK_GRPC)
		json_object_set_new(monitor, "request", json_pack("{s:b}", "tls", true));
	free(name);
	free(take_target);
	return monitor;
}

/* Beside a type or a port, a name without a dot is a host too. Schedules and programs have forms of
 * their own. */
static bool is_usable(const char *text, const struct url *url, int kind)
{
	enum target_form form = check_traits(kind)->target;

	if (form == TARGET_SCHEDULE || form == TARGET_PROGRAM)
		return *text != '\0';
	return url->host.n > 0 && !url->scheme.at && !url->user.at && !strchr(text, ' ');
}

/* Whether URL is only a name with a port of the web. A port check is up during a 502. */
static bool is_site_with_port(const struct forms *f, const struct url *url)
{
	int port = url->port.at && !url->scheme.at && url->path.n == 0 ? url_port(url, 0) : 0;
	char *host = mem_copy(url->host.at, url->host.n);
	bool is_site = (port == HTTP_PORT || port == HTTPS_PORT) && !forms_match(f, FORM_IP, host);

	free(host);
	return is_site;
}

/* The name keeps the port, so that ports 80 and 443 of one host make two monitors. */
static json_t *site_of(const char *text, const struct url *url)
{
	json_t *monitor =
		monitor_of(CHECK_HTTP, as_url(text, url, CHECK_HTTP, url_port(url, 0)), false);

	json_object_set_new(monitor, "name", json_string(text));
	return monitor;
}

static json_t *read_narrow(const struct forms *f, const char *text, const char *type,
	const char *port, char why[MESSAGE_SIZE])
{
	struct url url = url_split(text);
	int by_form = kind_by_form(f, text), kind = target_find_kind(type), number;
	bool tls = url_part_is(url.scheme, "grpcs") || strcasecmp(type, "grpcs") == 0;
	char *target;

	if (cell_has_invisible(text)) {
		tr_format(why, MESSAGE_SIZE,
			"the target contains an invisible character; type it again");
		return NULL;
	}
	if (by_form == CHECK_TCP && !*type && is_site_with_port(f, &url)) {
		if (read_port(port, &url, why) == -1)
			return NULL;
		return site_of(text, &url);
	}
	if (by_form != -1 && !*type && !*port)
		return monitor_of(by_form, by_form_alone(by_form, text, &url), tls);
	if (by_form == -1 && target_is_mistyped(text, why))
		return NULL;
	if (*type && kind == -1) {
		tr_format(why, MESSAGE_SIZE, "the type '%s' is unknown; accepted: %s", type,
			CHECK_KIND_NAMES);
		return NULL;
	}
	if (by_form == -1 && ((!*type && !*port) || !is_usable(text, &url, kind))) {
		target_say_missing(why);
		return NULL;
	}
	if ((number = read_port(port, &url, why)) == -1)
		return NULL;
	if (kind == -1)
		kind = kind_with_port(by_form == -1 ? CHECK_HTTP : by_form, &url, number);
	if ((target = in_form_of(kind, text, &url, number)))
		return monitor_of(kind, target, tls);
	tr_format(why, MESSAGE_SIZE, "a monitor of type %s has no port; remove %d",
		check_kind_names[kind], number);
	return NULL;
}

json_t *target_read(const struct forms *f, const char *text, const char *type, const char *port,
	char why[MESSAGE_SIZE])
{
	if (strlen(text) > URL_MAX_BYTES) {
		tr_format(why, MESSAGE_SIZE, "'%s' is %zu bytes long; accepted: at most %d",
			"target", strlen(text), URL_MAX_BYTES);
		return NULL;
	}
	char *target = narrowed(text), *number = cell_narrowed(port, strlen(port));
	json_t *monitor = read_narrow(f, target, type, number, why);

	free(target);
	free(number);
	return monitor;
}

json_t *list_read_target(const char *text, const char *type, char why[MESSAGE_SIZE])
{
	struct forms *f = forms_new();
	json_t *monitor = NULL;

	*why = '\0';
	if (*type || target_is_possible(f, text) || target_is_mistyped(text, why))
		monitor = target_read(f, text, type, "", why);
	forms_free(f);
	return monitor;
}

void list_keep_port_check(json_t *monitor, const char *typed)
{
	const struct url given = url_split(typed ? typed : ""),
			 url = url_split(member_text_or_empty(monitor, "target"));
	struct problems problems;

	if (typed && (given.scheme.at || !given.port.at || given.path.n > 0))
		return;
	if (!text_same(member_text(monitor, "type"), "http") || !text_same(url.path.at, "/") ||
		option_validate(monitor, &problems))
		return;
	char *target = as_host_port(&url, 0);
	json_t *port_check = json_copy(monitor);

	json_object_set_new(port_check, "type", json_string("tcp"));
	json_object_set_new(port_check, "target", json_string(target));
	if (option_validate(port_check, &problems))
		json_object_update(monitor, port_check);
	json_decref(port_check);
	free(target);
}
