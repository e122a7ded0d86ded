// SPDX-License-Identifier: MIT
#include "coordinator/messages/seat_words.h"

#include "proto/base/mem.h"
#include "proto/seat_noun.h"

#include <stdlib.h>
#include <string.h>

// clang-format off
/*
 * Parts of the sentences of quorate/sentence.h, by the beginning of the reason's code. Only the
 * first occurrence of the first part that occurs is replaced, since a target's own text can follow.
 */
static const struct {
	const char *code, *part, *regions, *locations;
} rewordings[] = {
	{"same.", " seats see ", " regions see ", " locations see "},
	{"same.", " seats: ", " regions: ", " locations: "},
	{"same.differs", " regions see ", " regions see ", " locations see "},
	{"same.", "リージョン中", "リージョン中", "ロケーション中"},
	{"same.", "リージョンの過半数", "リージョンの過半数", "ロケーションの過半数"},
	{"slow.unusual", " seats have been ", " regions have been ", " locations have been "},
	{"slow.unusual", "リージョン中", "リージョン中", "ロケーション中"},
	{"addresses.", " seats say so", " regions say so", " locations say so"},
	/* This alert is about several monitors, whose seats can be of either kind. */
	{"probe.unproven", " the seats that ", " the locations that ", " the locations that "},
	{"probe.unproven", " fewer seats", " fewer locations", " fewer locations"},
	{"probe.unproven", "の投票数が", "のロケーションが", "のロケーションが"},
};
// clang-format on

static bool has_regions(const struct alert *alert)
{
	json_t *votes = json_block_load(&alert->votes);
	bool are_regions = seats_are_regions(votes);

	json_decref(votes);
	return are_regions;
}

char *seat_words_reword(const struct alert *alert, char *text)
{
	const char *code = alert->reason.code;

	for (size_t i = 0; text && code && i < ARRAY_LEN(rewordings); i++) {
		const char *at = strstr(text, rewordings[i].part);
		if (!at || strncmp(code, rewordings[i].code, strlen(rewordings[i].code)) != 0)
			continue;
		char *reworded = mem_printf("%.*s%s%s", (int)(at - text), text,
			has_regions(alert) ? rewordings[i].regions : rewordings[i].locations,
			at + strlen(rewordings[i].part));
		free(text);
		return reworded;
	}
	return text;
}
