// SPDX-License-Identifier: MIT
#include "coordinator/cluster/profiles.h"

#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>

/* A smaller change of the clock's offset may be only query latency. */
#define CLOCK_STEP_MS 3000

/* A profile outlasts its run, and an older version at the same address does not replace it. */
static void add_profile(void *all, const char *address, const struct id *boot, const char *text)
{
	json_t *profile = json_loads(text, 0, NULL);
	char id[ID_TEXT_SIZE];

	if (text_same(member_text(profile, "boot"), id_format(boot, id)))
		json_object_set(all, address, profile);
	json_decref(profile);
}

static bool is_current(const json_t *stored, const json_t *own)
{
	return json_equal(json_object_get(stored, "settings"), json_object_get(own, "settings")) &&
	       json_equal(json_object_get(stored, "reload"), json_object_get(own, "reload")) &&
	       llabs(member_int(stored, "clock_ms") - member_int(own, "clock_ms")) < CLOCK_STEP_MS;
}

static void update_own(
	struct runs *runs, json_t *all, const char *address, const char *facts, int64_t clock_ms)
{
	char id[ID_TEXT_SIZE];
	json_t *own = json_pack("{s:s, s:I}", "boot", id_format(&runs_me(runs)->boot, id),
		"clock_ms", (json_int_t)clock_ms);

	json_object_update_new(own, json_loads(facts, 0, NULL));
	if (!is_current(json_object_get(all, address), own)) {
		char *text = dump_json(own, JSON_COMPACT);

		runs_put_profile(runs, address, text);
		free(text);
	}
	json_object_set_new(all, address, own);
}

char *profiles_exchange(struct runs *runs, const char *address, const char *facts)
{
	json_t *all = json_object();
	int64_t database_wall_ms;
	char *text = NULL;

	if (runs_get_profiles(runs, add_profile, all, &database_wall_ms) == 0) {
		update_own(runs, all, address, facts, clock_wall_ms() - database_wall_ms);
		text = dump_json(all, JSON_COMPACT);
	}
	json_decref(all);
	return text;
}
