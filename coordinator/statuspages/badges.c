// SPDX-License-Identifier: MIT
/* Names and caches the badges of components. Other sites link to these names, so the rule for them
 * must not change. */
#include "coordinator/statuspages/badges.h"

#include "coordinator/statuspages/files.h"
#include "proto/base/clock.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"

#include <ctype.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define READABLE_MAX_BYTES 40
#define HASH_BYTES         4
#define STEM_SIZE          (READABLE_MAX_BYTES + 2 * HASH_BYTES + 8)
#define FILE_NAME_SIZE     (STEM_SIZE + 32)

static const int days_of[BADGES_OF_COMPONENT] = {0, 7, 30, STATUS_DAYS}; /* 0: the state */

struct stems {
	char of[STATUS_COMPONENTS_MAX][STEM_SIZE];
	int n_badges;
};

/* "europe-web-shop". A hash tells names apart that lose characters, such as C++ or Japanese
 * ones. */
static void make_stem(const char *group, const char *component, char out[STEM_SIZE])
{
	char *name = group ? mem_printf("%s %s", group, component) : mem_strdup(component);
	unsigned char hash[SHA256_DIGEST_LENGTH];
	bool is_whole = true;
	size_t n = 0;

	for (const unsigned char *at = (const unsigned char *)name; *at; at++) {
		if (n == READABLE_MAX_BYTES || *at >= 0x80 ||
			!(isalnum(*at) || strchr(" .-_", *at)))
			is_whole = false;
		else if (isalnum(*at))
			out[n++] = (char)tolower(*at);
		else if (n > 0 && out[n - 1] != '-')
			out[n++] = '-';
	}
	n -= n > 0 && out[n - 1] == '-';
	out[n] = '\0';
	if (!is_whole || n == 0) {
		if (n > 0)
			out[n++] = '-';
		SHA256((const unsigned char *)name, strlen(name), hash);
		hex_encode(out + n, hash, HASH_BYTES);
	}
	free(name);
}

/* The second component with the same stem gets "_2". */
static void make_stems(const struct status_page *page, struct stems *out)
{
	const struct status_component *component = page->components.item;

	out->n_badges = (int)page->components.n * BADGES_OF_COMPONENT;
	for (size_t i = 0; i < page->components.n; i++)
		make_stem(component[i].group, component[i].name, out->of[i]);
	for (size_t i = page->components.n; i-- > 0;) {
		size_t end = strlen(out->of[i]);
		int place = 1;
		for (size_t k = 0; k < i; k++)
			place += strcmp(out->of[k], out->of[i]) == 0;
		if (place > 1)
			snprintf(out->of[i] + end, STEM_SIZE - end, "_%d", place);
	}
}

static const char *name_of(const struct stems *stems, int number, char name[FILE_NAME_SIZE])
{
	const char *stem = stems->of[number / BADGES_OF_COMPONENT];
	int days = days_of[number % BADGES_OF_COMPONENT];

	if (days == 0)
		snprintf(name, FILE_NAME_SIZE, "badge.%.*s.svg", STEM_SIZE, stem);
	else
		snprintf(name, FILE_NAME_SIZE, "badge.%.*s.%dd.svg", STEM_SIZE, stem, days);
	return name;
}

/* The number of the only badge with NAME; -1: there is none, or more than one. */
static int find_only(const struct stems *stems, const char *name)
{
	char other[FILE_NAME_SIZE];
	int found = -1;

	for (int number = 0; number < stems->n_badges; number++) {
		if (strcmp(name_of(stems, number, other), name) != 0)
			continue;
		if (found >= 0)
			return -1;
		found = number;
	}
	return found;
}

int badges_find(const struct status_page *page, const char *name)
{
	const struct status_component *component = page->components.item;
	struct stems stems;

	make_stems(page, &stems);
	int number = find_only(&stems, name);
	if (number >= 0)
		return number;
	/* Other sites may still link to the name that a badge had before it joined a group. */
	for (size_t i = 0; i < page->components.n; i++)
		make_stem(NULL, component[i].name, stems.of[i]);
	return find_only(&stems, name);
}

static void write_badge(struct buf *out, const struct view *v, int number)
{
	size_t component = (size_t)number / BADGES_OF_COMPONENT;
	int days = days_of[number % BADGES_OF_COMPONENT];

	if (days == 0)
		status_component_badge_write(out, v, component);
	else
		status_uptime_badge_write(out, v, component, days);
}

const struct status_made *badges_file(
	struct statuspages *s, const struct status_page *page, int number)
{
	struct shown *shown = shown_of(s, page);
	struct view v;

	if (!shown_refresh(shown))
		return NULL;
	if (!shown->badges)
		shown->badges = mem_array((size_t)BADGES_MAX, sizeof(*shown->badges));
	struct status_made *made = &shown->badges[number];
	if (made->etag[0] && clock_now_ms() - made->made_at_ms < STATUS_FRESH_MS)
		return made;
	made_begin(made);
	view_take(shown, &v);
	write_badge(&made->text, &v, number);
	view_clear(&v);
	made_end(made);
	return made;
}

void badges_add_files(struct statuspages *s, const struct status_page *page, json_t *files)
{
	char name[FILE_NAME_SIZE];
	struct stems stems;
	struct buf text;
	struct view v;

	make_stems(page, &stems);
	view_take(shown_of(s, page), &v);
	buf_init(&text, STATUS_FILE_MAX_BYTES);
	for (int number = 0; number < stems.n_badges; number++) {
		buf_reset(&text);
		write_badge(&text, &v, number);
		json_object_set_new(
			files, name_of(&stems, number, name), json_string(buf_text(&text)));
	}
	buf_clear(&text);
	view_clear(&v);
}

json_t *badges_list(struct statuspages *s, const struct status_page *page)
{
	const struct status_component *components = page->components.item;
	char name[FILE_NAME_SIZE], *url = statuspages_url(s, page);
	json_t *list = json_array();
	struct stems stems;

	make_stems(page, &stems);
	for (int number = 0; number < stems.n_badges; number++) {
		const struct status_component *c = &components[number / BADGES_OF_COMPONENT];
		int days = days_of[number % BADGES_OF_COMPONENT];
		json_array_append_new(
			list, json_pack("{s:s, s:s*, s:o*, s:s+}", "component", c->name, "group",
				      c->group, "days", days ? json_integer(days) : NULL, "url",
				      url, name_of(&stems, number, name)));
	}
	free(url);
	return list;
}
