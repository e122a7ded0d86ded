// SPDX-License-Identifier: MIT
#include "probe/checks/rdap.h"

#include "proto/base/url.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

/* ---- the list of servers: {"services": [[["com", "net"], ["https://…/"]], …]} */

/* The length of ENTRY if DOMAIN is below it, or 0. */
static size_t covers(const char *entry, const char *domain)
{
	size_t n = strlen(entry), m = strlen(domain);

	while (m > 0 && domain[m - 1] == '.')
		m--;
	if (n == 0 || m <= n || domain[m - n - 1] != '.')
		return 0;
	return strncasecmp(domain + m - n, entry, n) == 0 ? n : 0;
}

static const char *best_url(const json_t *urls)
{
	const char *best = NULL, *url;
	const json_t *item;
	size_t i;

	json_array_foreach (urls, i, item) {
		url = json_string_value(item);
		if (url_is_https(url))
			return url;
		if (!best && url_is_http(url))
			best = url;
	}
	return best;
}

bool rdap_query_url(const json_t *directory, const char *domain, char url[URL_MAX_BYTES + 1])
{
	const json_t *service, *entry;
	const char *found = NULL;
	size_t longest = 0, n = strlen(domain), i, k;

	json_array_foreach (json_object_get(directory, "services"), i, service) {
		json_array_foreach (json_array_get(service, 0), k, entry) {
			const char *text = json_string_value(entry);
			size_t length = text ? covers(text, domain) : 0;
			if (length <= longest || !best_url(json_array_get(service, 1)))
				continue;
			longest = length;
			found = best_url(json_array_get(service, 1));
		}
	}
	if (!found)
		return false;
	if (n > 0 && domain[n - 1] == '.')
		n--;
	return snprintf(url, URL_MAX_BYTES + 1, "%s%sdomain/%.*s", found,
		       found[strlen(found) - 1] == '/' ? "" : "/", (int)n, domain) <= URL_MAX_BYTES;
}

/* ---- a domain */

static bool has(const json_t *object, const char *key, const char *value)
{
	const char *text = json_string_value(json_object_get(object, key));

	return text && strcasecmp(text, value) == 0;
}

bool rdap_read(const json_t *answer, struct registration *out)
{
	const json_t *item;
	size_t i;

	*out = REGISTRATION_NONE;
	if (!has(answer, "objectClassName", "domain"))
		return false;
	json_array_foreach (json_object_get(answer, "status"), i, item)
		if (json_is_string(item))
			registration_add_status(out, json_string_value(item));
	json_array_foreach (json_object_get(answer, "events"), i, item) {
		const char *date = json_string_value(json_object_get(item, "eventDate"));
		if (date && has(item, "eventAction", "expiration"))
			out->ends_wall_ms = registration_parse_date(date);
		else if (date && has(item, "eventAction", "registrar expiration"))
			out->registrar_ends_wall_ms = registration_parse_date(date);
	}
	return true;
}

const char *rdap_registrar_url(const json_t *answer)
{
	const json_t *link;
	size_t i;

	json_array_foreach (json_object_get(answer, "links"), i, link)
		if (has(link, "rel", "related") && has(link, "type", "application/rdap+json"))
			return json_string_value(json_object_get(link, "href"));
	return NULL;
}
