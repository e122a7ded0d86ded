// SPDX-License-Identifier: MIT
/* Fields that several objects of Zabbix have. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

bool zabbix_flag(const json_t *object, const char *name, bool otherwise)
{
	int flag = import_flag(json_object_get(object, name));

	return flag == -1 ? otherwise : flag == 1;
}

bool zabbix_is_disabled(const json_t *object)
{
	const char *status = value_text(object, "status", "");

	return strcmp(status, "DISABLED") == 0 || strcmp(status, "1") == 0;
}

bool zabbix_is_type(const json_t *item, const char *type, const char *number)
{
	const char *given = value_text(item, "type", "");

	return text_same(given, type) || text_same(given, number);
}

bool zabbix_is_in_group(const char *name, const char *group)
{
	size_t n = strlen(group);

	return strncmp(name, group, n) == 0 && (!name[n] || name[n] == '/');
}

int64_t zabbix_duration_ms(struct import *im, const char *text)
{
	char *value = zabbix_expand(im, text), *unit = value + strspn(value, "0123456789");
	bool weeks = *unit == 'w';
	char *whole = mem_printf("%.*s%s",
		(int)(weeks ? (size_t)(unit - value) : strcspn(value, ";")), value,
		weeks                    ? "d"
		: !*unit || *unit == ';' ? "s"
					 : "");
	int64_t ms;

	if (duration_parse(whole, &ms) == -1 || ms > INT64_MAX / 7)
		ms = -1;
	free(value);
	free(whole);
	return ms > 0 && weeks ? ms * 7 : ms;
}

int zabbix_severity(const json_t *trigger)
{
	static const char *const names[] = {"NOT_CLASSIFIED", "INFO", "WARNING", "AVERAGE", "HIGH",
		"DISASTER", "0", "1", "2", "3", "4", "5", NULL};

	return name_index(names, value_text(trigger, "priority", ""), 0) % 6;
}

double zabbix_number(struct import *im, const char *text)
{
	static const char suffixes[] = "smhdwKMGT";
	static const double factors[] = {
		1, 60, 3600, 86400, 604800, 0x1p10, 0x1p20, 0x1p30, 0x1p40};
	char *written = zabbix_unquoted(text, strlen(text)), *value = zabbix_expand(im, written),
	     *end;
	double number = strtod(value, &end);
	const char *suffix = *end ? strchr(suffixes, *end) : NULL;

	if (end == value || end[suffix != NULL] || !(fabs(number) < 1e15))
		number = NAN;
	free(written);
	free(value);
	return suffix ? number * factors[suffix - suffixes] : number;
}

const char *zabbix_severity_name(int severity)
{
	static const char *const names[ZABBIX_DISASTER + 1] = {
		"not-classified", "information", "warning", "average", "high", "disaster"};

	return names[severity];
}

int64_t zabbix_integer(const json_t *object, const char *name)
{
	double number = import_number(json_object_get(object, name));

	return number >= 0 && number < 1e11 ? (int64_t)number : 0;
}

/* Version 6.2 has renamed the member. */
json_t *zabbix_groups_of(const json_t *object)
{
	json_t *groups = json_object_get(object, "hostgroups");

	return groups ? groups : json_object_get(object, "groups");
}

json_t *zabbix_index_by(json_t *index, const json_t *list, const char *name)
{
	json_t *one;
	size_t i;

	json_array_foreach (list, i, one)
		json_object_set(index, member_text_or_empty(one, name), one);
	return index;
}

void zabbix_delay(struct import *im, const char *field, const json_t *value)
{
	char *delay = zabbix_expand(im, value_text(value, "", "1m")), text[DURATION_TEXT_SIZE];
	int64_t ms = zabbix_duration_ms(im, delay);
	bool flexible = strchr(delay, ';') != NULL;

	if (ms > 0) {
		import_set(im, "interval", json_string(duration_format(ms, text)));
		import_report_field(im, flexible ? IMPORT_APPROXIMATED : IMPORT_MAPPED, field,
			"interval", "%s", flexible ? "one interval for all days and hours" : "");
	} else {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"the default of 60s applies; accepted: a duration above 0");
	}
	free(delay);
}

void zabbix_status(struct import *im, const char *field, const json_t *value UNUSED)
{
	if (zabbix_is_disabled(im->source))
		import_map(im, field, "enabled", json_false());
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "it is checked");
}
