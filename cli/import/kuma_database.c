// SPDX-License-Identifier: MIT
/* Database monitors of Uptime Kuma become checks of the server's port. A connection string has a
 * password, so it is never quoted. */
#include "cli/import/kuma_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define SQL_SERVER_PORT 1433

/* A new "HOST:PORT" for SERVER, whose port is optional. NULL for a socket's path or a named
 * instance. */
static json_t *target_of(char *take_server, int default_port)
{
	struct url url = url_split(take_server);
	int port = url_port(&url, default_port);
	json_t *target = url.host.n > 0 && port > 0 && !strpbrk(take_server, "%/\\(;=")
				 ? json_sprintf("%.*s:%d", URL_PART(url.written_host), port)
				 : NULL;

	free(take_server);
	return target;
}

/* The first server of a URL, or NULL. */
static json_t *target_of_url(const char *text)
{
	static const struct {
		const char *scheme;
		int port;
	} schemes[] = {{"postgres", 5432}, {"postgresql", 5432}, {"mysql", 3306}, {"mariadb", 3306},
		{"mssql", SQL_SERVER_PORT}, {"mongodb", 27017}, {"redis", 6379}, {"rediss", 6379}};
	struct url url = url_split(text);

	/* If a password has an unescaped '/', '?' or '#', a part of it is in the place of the
	 * host. */
	if (strchr(url.path.at, '@'))
		return NULL;
	for (size_t i = 0; i < ARRAY_LEN(schemes); i++)
		if (url_part_is(url.scheme, schemes[i].scheme))
			return target_of(
				mem_strndup(url.host_port.at, strcspn(url.host_port.at, ",/?#")),
				schemes[i].port);
	return NULL;
}

/* The text after PREFIX, in any letter case, or NULL. */
static const char *after(const char *text, const char *prefix)
{
	return strncasecmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix) : NULL;
}

/* The server of SQL Server's form "Server=tcp:HOST,PORT;Database=…", or NULL. */
static json_t *target_of_settings(const char *text)
{
	for (; *(text += strspn(text, "; ")); text += strcspn(text, ";")) {
		const char *value = after(text, "Server="), *host;

		if (!value && !(value = after(text, "Data Source=")))
			continue;
		host = after(value, "tcp:");
		host = host ? host : value;
		char *server = mem_strndup(host, strcspn(host, ";")), *comma = strchr(server, ',');

		if (comma)
			*comma = ':';
		return target_of(server, SQL_SERVER_PORT);
	}
	return NULL;
}

static void convert_connection(struct import *im, const char *field, const json_t *value)
{
	const char *text = value_text(value, "", "");
	json_t *target = url_has_scheme(text) ? target_of_url(text) : target_of_settings(text);

	if (!target) {
		import_skip(im, field,
			"the monitor is skipped: no host and port were found; "
			"a server can be checked by its port: quorate monitor add NAME --tcp HOST:PORT");
		return;
	}
	import_set(im, "tcp", target);
	import_report_field(im, IMPORT_APPROXIMATED, field, "tcp",
		"only the port of the first server is checked, without a login or a query");
}

const struct import_field kuma_database_fields[] = {
	{.name = "databaseConnectionString", .convert = convert_connection},
	IMPORT_ELSEWHERE("databaseQuery"),
	KUMA_NO_DOMAIN,
	{0},
};
