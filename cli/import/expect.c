// SPDX-License-Identifier: MIT
/* Expectations that several systems have: values in JSON, the expiry of a domain, reports of a
 * job. */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/domain.h"

#include <stdlib.h>
#include <string.h>

#define DIGITS "0123456789"

char *import_regex_quote(const char *text, size_t n)
{
	char *out = mem_alloc(2 * n + 1), *to = out;

	for (size_t i = 0; i < n; i++) {
		if (strchr("\\^$.|?*+()[]{}", text[i]))
			*to++ = '\\';
		*to++ = text[i];
	}
	return out;
}

/* ---- values in JSON */

/* Finds the name or index with which PATH begins. Returns the rest of PATH, or NULL. */
static const char *path_step(const char *path, const char **name, size_t *n)
{
	bool bracket = *path == '[';
	const char *at = path + (bracket || *path == '.'), *end;

	if (*at && strchr("\"'`", *at)) {
		*name = at + 1;
		if (!(end = strchr(*name, *at)))
			return NULL;
		*n = (size_t)(end++ - *name);
	} else {
		*name = at;
		*n = bracket ? strspn(at, DIGITS) : strcspn(at, ".[]()*=<>!&|?,\"'`");
		end = at + *n;
	}
	if (*n == 0 || (bracket && *end++ != ']'))
		return NULL;
	return !*end || *end == '.' || *end == '[' ? end : NULL;
}

char *import_pointer(const char *path, size_t n)
{
	char *copy = mem_strndup(path, n), *out = mem_alloc(2 * n + 2), *to = out;
	const char *rest = copy + (copy[0] == '$' && strchr(".[", copy[1])), *name;

	while (rest && *rest && (rest = path_step(rest, &name, &n))) {
		*to++ = '/';
		for (size_t i = 0; i < n; i++)
			if (name[i] == '/' || name[i] == '~')
				to = stpcpy(to, name[i] == '/' ? "~1" : "~0");
			else
				*to++ = name[i];
	}
	if (!rest) {
		free(out);
		out = NULL;
	}
	free(copy);
	return out;
}

/* `equals` compares types, too, whereas `matches` sees the text of any value. The other systems
 * parse a number and print it again, so zeros at the end of a fraction do not count. */
void import_json_text(struct import *im, const char *pointer, const char *text, bool equal)
{
	json_t *typed = json_loads(text, JSON_DECODE_ANY, NULL), *rule;
	const char *zeros = !json_is_number(typed) ? "" : strchr(text, '.') ? "0*" : "(\\.0+)?";
	char *quoted = import_regex_quote(text, strlen(text));

	if (json_is_number(typed) || json_is_boolean(typed) || json_is_null(typed))
		rule = json_pack("{s:s, s:o}", "pointer", pointer, "matches",
			json_sprintf(equal ? "^%s%s$" : "^(?!%s%s$)", quoted, zeros));
	else
		rule = json_pack(
			"{s:s, s:s}", "pointer", pointer, equal ? "equals" : "not_equals", text);
	import_append(im, "expect.json", rule);
	json_decref(typed);
	free(quoted);
}

void import_json_bound(struct import *im, const char *pointer, const char *operator, double bound)
{
	bool less = operator[0] == '<';

	if (operator[1] == '=') /* an inclusive bound is moved by a millionth */
		bound += less ? 1e-6 : -1e-6;
	import_append(im, "expect.json",
		json_pack("{s:s, s:f}", "pointer", pointer, less ? "less" : "greater", bound));
}

/* ---- other types of monitors */

char *import_host(const char *target)
{
	const struct url_part host = url_split(target).host;

	return mem_strndup(host.at, host.n);
}

/* The registrable domain of TARGET, which points into NAME, or NULL. */
static const char *domain_of_target(const char *target, char name[DOMAIN_SIZE])
{
	char *host = import_host(target);
	bool is_name = strlen(host) < DOMAIN_SIZE && domain_normalize(host, name);

	free(host);
	return is_name ? domain_registrable(name) : NULL;
}

bool import_has_expiry_date(const char *target)
{
	char name[DOMAIN_SIZE];
	const char *domain = domain_of_target(target, name);

	return domain && domain_has_expiry_date(domain);
}

bool import_registration(struct import *im, const char *target, json_t *days)
{
	char name[DOMAIN_SIZE];
	const char *domain = domain_of_target(target, name);

	if (domain)
		import_companion(
			im, json_pack("{s:s+, s:s, s:o*}", "name", "registration of ", domain,
				    "registration", domain, "expect",
				    days ? json_pack("{s:O}", "registration_days", days) : NULL));
	json_decref(days);
	return domain != NULL;
}

void import_heartbeat(struct import *im, const char *field, json_t *period)
{
	if (!period) {
		import_skip(im, field,
			"the monitor is skipped: a heartbeat needs the time between two reports");
		return;
	}
	import_set(im, "heartbeat", period);
	import_remark(im, "Each job must report to a new URL: 'quorate monitor heartbeat NAME'.");
	import_report_field(im, IMPORT_APPROXIMATED, field, "heartbeat",
		"the job must report to a new URL, which 'quorate monitor heartbeat NAME' shows. A report may be late by expect.grace");
}
