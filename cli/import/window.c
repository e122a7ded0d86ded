// SPDX-License-Identifier: MIT
/* Maintenance windows. They are no part of a file of monitors, so they become commands. */
#include "cli/import/import_internal.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <ctype.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define NAMES_PER_COMMAND 200 /* the command line accepts 256 words */

bool import_is_zone(const char *name)
{
	char *path = mem_printf("/usr/share/zoneinfo/%s", name), head[4];
	int fd = strchr(name, '.') ? -1 : open(path, O_RDONLY | O_CLOEXEC);
	bool known = fd != -1 && read(fd, head, sizeof(head)) == sizeof(head) &&
		     memcmp(head, "TZif", sizeof(head)) == 0;

	if (fd != -1)
		close(fd);
	free(path);
	return (known && name[0] != '/') || strcmp(name, "UTC") == 0;
}

/* Makes ZONE (NULL: that of the system) the local one, and returns the former, which the caller
 * frees. */
static char *switch_zone(const char *zone)
{
	char *before = mem_strdup(getenv("TZ"));

	if (zone)
		setenv("TZ", zone, 1);
	else
		unsetenv("TZ");
	tzset();
	return before;
}

void import_local_time(const struct import *im, int64_t start_s, struct tm *out)
{
	char *before = switch_zone(im->options.zone ? im->options.zone : "UTC");
	time_t at = (time_t)start_s;

	if (!localtime_r(&at, out))
		*out = (struct tm){.tm_mday = 1};
	free(switch_zone(before));
	free(before);
}

int64_t import_time_in_zone(const char *text, const char *zone)
{
	struct tm local = {0};
	const char *rest = strptime(text, "%Y-%m-%d", &local);

	if (!rest || !*rest || !strchr(" T", *rest) || !strptime(rest + 1, "%H:%M", &local) ||
		local.tm_year < 100 || local.tm_year > 8000)
		return -1;
	char *before = switch_zone(zone);

	local.tm_isdst = -1;
	time_t at = mktime(&local);
	free(switch_zone(before));
	free(before);
	return at;
}

static void add_time(char **line, const char *before, int64_t at_s)
{
	char text[TIME_TEXT_SIZE];

	time_format(at_s * 1000, text);
	strcpy(text + strlen("2026-12-24T02:00:00"), "Z"); /* without milliseconds */
	import_add_word(line, before, text);
}

static bool has_name_like_option(const json_t *names)
{
	for (size_t i = 0; i < json_array_size(names); i++)
		if (*value_text(json_array_get(names, i), "", "") == '-')
			return true;
	return false;
}

static void add_names(char **line, const char *before, const json_t *names)
{
	for (size_t i = 0; i < json_array_size(names); i++)
		import_add_word(line, before, value_text(json_array_get(names, i), "", ""));
}

static void add_scope(const struct import *im, const struct import_window *w, char **line)
{
	const char *organization = im->options.organization;
	bool all = json_array_size(w->monitors) + json_array_size(w->services) == 0;

	add_names(line, " --service ", w->services);
	if (organization || all)
		import_add_word(line, " --org ", organization ? organization : "default");
}

char *import_weekdays(const json_t *days)
{
	char *out = value_join(days, ",");

	for (char *c = out; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	return out;
}

static void add_recurrence(const struct import *im, const struct import_window *w, char **line)
{
	const char *zone = w->zone ? w->zone : im->options.zone;
	char at[8];
	struct tm local;

	import_local_time(im, w->start_s, &local);
	strftime(at, sizeof(at), "%H:%M", &local);
	import_add_word(line, " --every ", w->every);
	import_add_word(line, " --at ", w->at ? w->at : at);
	import_add_word(line, " --zone ", zone ? zone : "UTC"); /* the default is the local zone */
	if (w->until_s > 0)
		add_time(line, " --to ", w->until_s);
}

void import_window(struct import *im, const struct import_window *w)
{
	char *line = mem_strdup("quorate maintenance add"), minutes[32];
	/* Quotes do not keep quorate from reading a name such as --url=… as its option. */
	bool names_come_last = has_name_like_option(w->monitors);

	if (w->zone && im->options.zone && !text_same(w->zone, im->options.zone))
		import_remark(
			im, "Windows that name a time zone of their own keep it, despite --zone.");
	if (!names_come_last)
		add_names(&line, " ", w->monitors);
	add_scope(im, w, &line);
	if (!w->at || w->start_s > 0)
		add_time(&line, " --from ", w->start_s);
	if (w->every)
		add_recurrence(im, w, &line);
	snprintf(minutes, sizeof(minutes), "%lldm", (long long)w->minutes);
	import_add_word(&line, " --for ", w->length ? w->length : minutes);
	if (w->reason && *w->reason)
		import_add_word(&line, " --reason ", w->reason);
	if (names_come_last) {
		mem_append(&line, " --");
		add_names(&line, " ", w->monitors);
	}
	import_command(im, line);
}

void import_window_of(struct import *im, struct import_window w, json_t *names)
{
	size_t left = json_object_size(names);
	const char *name;
	json_t *unused;

	w.monitors = json_array();
	json_object_foreach (names, name, unused) {
		json_array_append_new(w.monitors, json_string(name));
		if (--left > 0 && json_array_size(w.monitors) < NAMES_PER_COMMAND)
			continue;
		import_window(im, &w);
		json_array_clear(w.monitors);
	}
	json_decref(w.monitors);
}
