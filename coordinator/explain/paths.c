// SPDX-License-Identifier: MIT
#include "coordinator/explain/paths.h"

#include "coordinator/explain/path_shape.h"
#include "coordinator/explain/stop_words.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

const char *const path_finding_names[] = {"reached", "common", "apart", "silent", "unclear", NULL};

bool paths_can_locate(enum reason reason)
{
	return reason == REASON_TCP_TIMEOUT || reason == REASON_L3_NO_ROUTE ||
	       reason == REASON_L3_HOST_UNREACHABLE || reason == REASON_L3_PROHIBITED ||
	       reason == REASON_L3_TTL_EXCEEDED;
}

static bool uses_tcp(const json_t *path)
{
	return member_int(path, "port") > 0;
}

bool path_is_complete_tcp(const json_t *path)
{
	return uses_tcp(path) && member_text(path, "address") && !member_text(path, "error");
}

static size_t length(const json_t *path)
{
	return json_array_size(json_object_get(path, "hops"));
}

const char *path_address_at(const json_t *path, size_t place)
{
	return member_text(json_array_get(json_object_get(path, "hops"), place - 1), "address");
}

static bool reaches(const json_t *path)
{
	return json_is_true(json_object_get(path, "reached"));
}

/* Why the path could not be traced, such as a failed lookup; NULL: it was traced. */
static const char *obstacle_of(const json_t *path)
{
	const char *error = member_text(path, "error");

	if (uses_tcp(path) && !path_is_complete_tcp(path))
		return error ? error : "it reported no destination";
	return member_text(path, "address") == NULL ? error : NULL;
}

size_t path_place_of(const json_t *path, const char *address)
{
	for (size_t place = 1; place <= length(path); place++)
		if (path_address_at(path, place) != NULL &&
			strcmp(path_address_at(path, place), address) == 0)
			return place;
	return 0;
}

/* The last router of PATH that responded, and is on OTHER, too, unless that is NULL. The target
 * itself is no router. */
static const char *last_router(const json_t *path, const json_t *other)
{
	for (size_t place = length(path) - (reaches(path) && length(path) > 0); place > 0;
		place--) {
		const char *address = path_address_at(path, place);
		if (address != NULL && (other == NULL || path_place_of(other, address) > 0))
			return address;
	}
	return NULL;
}

/* Whether both traces end at the same router, so that the end of the failing one proves nothing. */
static bool end_together(const json_t *failing, const json_t *passing)
{
	const char *a = last_router(failing, NULL), *b = last_router(passing, NULL);
	return !reaches(passing) && a != NULL && b != NULL && strcmp(a, b) == 0 &&
	       !path_shape_is_local(failing);
}

static const char *finding_of(const json_t *failing, const json_t *passing)
{
	if (failing == NULL || obstacle_of(failing) != NULL)
		return "unclear";
	/* Older versions describe "reached" as a result of pings. */
	if (reaches(failing))
		return uses_tcp(failing) ? "unclear" : "reached";
	if (last_router(failing, NULL) == NULL)
		return "silent";
	if (passing == NULL || end_together(failing, passing) || path_shape_is_local(failing))
		return "unclear";
	const char *common = last_router(failing, passing);

	if (common == NULL)
		return "apart";
	/* The bridges of two containers have the same address, but are not the same router. */
	return path_shape_is_local_hop(failing, path_place_of(failing, common)) ? "unclear"
										: "common";
}

/* How far packets of the failing probe get beyond COMMON, which may be NULL. The caller frees
 * it. */
static char *end_of(const json_t *failing, const char *common)
{
	const char *last = last_router(failing, NULL), *probe = member_text(failing, "probe");
	const struct path_loop loop = path_shape_find_loop(failing);

	if (loop.router[0] != NULL) {
		char *words = mem_printf("from %s, ", probe);
		stop_words_add_loop(&words, &loop, false);
		return words;
	}
	if (path_shape_is_local(failing))
		return mem_printf("the trace of %s sees nothing beyond its own network", probe);
	if (common != NULL && strcmp(common, last) == 0)
		return mem_printf("no later hop responds to %s", probe);
	return mem_printf("the last hop that responds to %s is %s (hop %zu)", probe, last,
		path_place_of(failing, last));
}

static char *words_of(const char *finding, const json_t *failing, const json_t *passing)
{
	const char *a = member_text(failing, "probe"), *b = member_text(passing, "probe"), *common;
	char *end, *words;

	if (failing == NULL)
		return mem_strdup("the failing probe did not report its path");
	if (obstacle_of(failing) != NULL)
		return mem_printf("%s could not trace its path: %s", a, obstacle_of(failing));
	if (strcmp(finding, "reached") == 0)
		return mem_printf("pings of %s reach the target", a);
	if (strcmp(finding, "silent") == 0)
		return mem_printf("no router responds to %s", a);
	common = passing != NULL ? last_router(failing, passing) : NULL;
	if (strcmp(finding, "unclear") == 0 && passing != NULL && !end_together(failing, passing))
		return end_of(failing, NULL);
	if (strcmp(finding, "unclear") == 0 && passing != NULL)
		return mem_printf("the paths of %s and %s end at the same router, %s: they do not "
				  "show the fault",
			a, b, common);
	end = end_of(failing, passing != NULL ? common : NULL);
	if (passing == NULL)
		words = mem_printf("only one path is known; %s", end);
	else if (common == NULL)
		words = mem_printf(
			"the paths of %s and %s have no router in common; %s", a, b, end);
	else
		words = mem_printf(
			"the last router on both paths is %s (hop %zu of %s, hop %zu of %s); %s",
			common, path_place_of(failing, common), a, path_place_of(passing, common),
			b, end);
	free(end);
	return words;
}

/* Appends what the path of the passing probe adds to the traces by TCP. */
static void add_comparison(char **words, const json_t *paths, bool ja)
{
	const json_t *failing = json_object_get(paths, "failing"),
		     *passing = json_object_get(paths, "passing");
	const char *a = member_text(failing, "probe"), *b = member_text(passing, "probe"),
		   *common = member_text(paths, "last_common");

	if (common)
		mem_append(words,
			ja ? "。両方の経路にある最後のルーターは %s です（ホップ %zu: %s、ホップ %zu: %s）"
			   : "; the last router on both paths is %s (hop %zu of %s, hop %zu of %s)",
			common, path_place_of(failing, common), a, path_place_of(passing, common),
			b);
	else if (strcmp(member_text_or_empty(paths, "finding"), "apart") == 0)
		mem_append(words,
			ja ? "。%s と %s の経路に共通するルーターはありません"
			   : "; the paths of %s and %s have no router in common",
			a, b);
	else if (!reaches(failing) && end_together(failing, passing))
		mem_append(words,
			ja ? "。%s と %s の経路は同じルーターで終わります"
			   : "; the paths of %s and %s end at the same router",
			a, b);
}

void paths_set_stop(json_t *paths, enum notification_language language)
{
	if (!path_is_complete_tcp(json_object_get(paths, "failing")))
		return;
	char *words = stop_words(paths, NULL, language);
	bool is_conclusive = words != NULL;

	if (!is_conclusive)
		words = stop_words_inconclusive(paths, language);
	json_object_set_new(paths, "stop", json_string(words));
	if (is_conclusive)
		add_comparison(&words, paths, language == NOTIFICATION_JAPANESE);
	json_object_set_new(paths, "words", json_string(words));
	free(words);
}

json_t *paths_compare(json_t *failing, json_t *also_failing, json_t *passing)
{
	if (also_failing && (!failing || (!path_is_complete_tcp(failing) &&
						 path_is_complete_tcp(also_failing)))) {
		failing = also_failing;
		also_failing = NULL;
	}
	const json_t *other = obstacle_of(passing) == NULL ? passing : NULL;
	const char *finding = finding_of(failing, other);
	const char *common = strcmp(finding, "common") == 0 ? last_router(failing, other) : NULL;
	char *words = path_is_complete_tcp(failing) ? NULL : words_of(finding, failing, other);
	json_t *out = json_pack("{s:O?, s:O*, s:O?, s:s, s:s?, s:s?}", "failing", failing,
		"also_failing", path_is_complete_tcp(also_failing) ? also_failing : NULL, "passing",
		passing, "finding", finding, "last_common", common, "words", words);

	paths_set_stop(out, NOTIFICATION_ENGLISH);
	free(words);
	return out;
}

json_t *paths_correct(const json_t *paths)
{
	json_t *passing = json_object_get(paths, "passing");

	if (!strstr(member_text_or_empty(paths, "words"), ", so the fault is not on the path") ||
		!reaches(json_object_get(paths, "failing")))
		return NULL;
	return paths_compare(
		json_object_get(paths, "failing"), NULL, json_is_object(passing) ? passing : NULL);
}
